"""Splits the text of a cell into shell commands."""

import re
from dataclasses import dataclass
from itertools import takewhile

from hasim.linux.shell.parser import parse
from hasim.linux.shell.word_parser import ShellSyntaxError
from hasim.pacemaker import World
from hasim.tools.completion import CompletionSource
from hasim.tools.completion import complete as candidates

HEREDOC = re.compile(r"(?<!<)<<-?\s*(['\"]?)(\w+)\1")
INCOMPLETE_ERRORS = ("unexpected EOF while looking for", "syntax error: unexpected end of file")


def split_commands(text: str) -> list[str]:
    """The commands in a text; one that goes on over several lines (quotes, loops, here-documents) stays one."""
    found: list[str] = []
    pending: list[str] = []
    for line in text.splitlines():
        if not pending and (not line.strip() or line.lstrip().startswith("#")):
            continue
        pending.append(line)
        if is_complete_command("\n".join(pending)):
            found.append("\n".join(pending))
            pending = []
    return [*found, "\n".join(pending)] if pending else found


def is_complete_command(command: str) -> bool:
    """Whether a shell would run the command, rather than wait for more lines."""
    if re.search(r"(?<!\\)(\\\\)*\\$", command):
        return False
    document = HEREDOC.search(command)
    if document and not any(line.strip() == document[2] for line in command.split("\n")[1:]):
        return False
    try:
        parse(command)
    except ShellSyntaxError as error:
        return not str(error).startswith(INCOMPLETE_ERRORS)
    return True


@dataclass(frozen=True, slots=True)
class LineCompletion:
    """The completed line, the cursor position in it, and the candidates if there are several."""

    line: str
    cursor: int
    candidates: tuple[str, ...] = ()


def complete_line(world: World, node: str, line: str, at: int) -> LineCompletion:
    """Complete the word that ends at the cursor."""
    before, after = line[:at], line[at:]
    start, offered = candidates(line, at, CompletionSource(world, node))
    found = [each.text for each in offered]
    if not found:
        return LineCompletion(line, at)
    same = takewhile(lambda pair: pair[0] == pair[1], zip(found[0], found[-1], strict=False))
    sure = "".join(first for first, _ in same)
    end = "" if len(found) > 1 or sure.endswith(("/", "=")) else " "
    whole = before[:start] + sure + end
    return LineCompletion(whole + after.removeprefix(end), len(whole), tuple(found) if len(found) > 1 else ())
