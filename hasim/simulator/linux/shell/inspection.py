"""Reading the commands of a line without running it."""

from __future__ import annotations

from hasim.simulator.linux.shell.parser import parse
from hasim.simulator.linux.shell.syntax_tree import AndOrList, LiteralText, Pipeline, SimpleCommand, Word
from hasim.simulator.linux.shell.word_parser import ShellSyntaxError
from hasim.util.execution_budget import BudgetExceeded


def list_pipelines(line: str) -> list[list[list[str]]]:
    """Return the words of each command of each pipeline, or nothing if the line is invalid or has a compound command.

    An expansion appears as "$". Of the redirections, only those that write the standard output to a file are kept.

    >>> list_pipelines("A=1 echo ';' $x > f 2>&1; ls | wc")
    [[['A=1', 'echo', ';', '$', '>', 'f']], [['ls'], ['wc']]]
    """
    pipelines = []
    for item in _parse_items(line):
        for pipeline in _list_members(item):
            commands = [command for command in pipeline.commands if isinstance(command, SimpleCommand)]
            if len(commands) < len(pipeline.commands):
                return []
            pipelines.append([words for command in commands if (words := _read_words(command))])
    return pipelines


def split_line(line: str) -> list[list[str]]:
    """Return the pipelines of each ``&&`` list as lines of their own, or nothing if they might then behave differently.

    >>> split_line("cd /tmp && echo 'a b' > f; ls | wc")
    [['cd /tmp', "echo 'a b' > f"], ['ls | wc']]
    >>> split_line("false; echo $?")
    []
    """
    items = _parse_items(line)
    chains = [[_format_pipeline(pipeline) for pipeline in _list_members(item)] for item in items]
    # Whatever the formatting cannot express, such as an expansion or ||, results in a different tree.
    rebuilt = "; ".join(" && ".join(chain) for chain in chains)
    return chains if items and _parse_items(rebuilt) == items and not parse(line).background else []


def _parse_items(line: str) -> tuple[AndOrList, ...]:
    try:
        return parse(line).items
    except (ShellSyntaxError, BudgetExceeded):
        return ()


def _list_members(item: AndOrList) -> list[Pipeline]:
    return [item.first, *(pipeline for _, pipeline in item.rest)]


def _read_words(command: SimpleCommand) -> list[str]:
    words = [f"{item.name}={_read_word(item.value)}" for item in command.assignments]
    words += map(_read_word, command.words)
    for redirect in command.redirects:
        target = _read_word(redirect.target)
        if redirect.fd == 1 and redirect.operator in (">", ">>") and target != "/dev/null":
            words += [redirect.operator, target]
    return words


def _read_word(word: Word) -> str:
    return "".join(part.text if isinstance(part, LiteralText) else "$" for part in word)


def _format_pipeline(pipeline: Pipeline) -> str:
    return " | ".join(_format_command(item) for item in pipeline.commands if isinstance(item, SimpleCommand))


def _format_command(command: SimpleCommand) -> str:
    words = [f"{item.name}={_format_word(item.value)}" for item in command.assignments]
    words += map(_format_word, command.words)
    for redirect in command.redirects:
        fd = redirect.fd if redirect.fd > 1 else ""
        words.append(f"{fd}{redirect.operator} {_format_word(redirect.target)}")
    return " ".join(words)


def _format_word(word: Word) -> str:
    literals = (part for part in word if isinstance(part, LiteralText))
    return "".join(f"'{part.text}'" if part.quoted else part.text for part in literals)
