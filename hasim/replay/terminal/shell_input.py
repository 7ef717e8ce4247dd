"""Split typed text into shell commands, and complete a command line."""

import re
from dataclasses import dataclass

from hasim.simulator.linux.shell.parser import parse
from hasim.simulator.linux.shell.tty import ReplCheckpoint
from hasim.simulator.linux.shell.typed_lines import is_commented_command
from hasim.simulator.linux.shell.word_parser import IncompleteInputError, ShellSyntaxError, UnsupportedSyntaxError
from hasim.simulator.stack import World
from hasim.util.execution_budget import BudgetExceeded, NestingTooDeep, isolate_execution

HEREDOC = re.compile(r"(?<!<)<<-?\s*\\?(['\"]?)([A-Za-z_][\w.-]*|!)\1")


def format_prompt(world: World, node: str) -> str:
    """Return the prompt of a node's login shell."""
    cwd = world.machines[node].shell.cwd
    if cwd == "/root":
        folder = "~"
    else:
        folder = cwd.rsplit("/", 1)[-1] or "/"
    return f"[root@{node} {folder}]# "


def is_blank_or_comment(line: str) -> bool:
    """Return whether a line can be skipped. A command that was pasted with root's ``#`` prompt runs to get a hint."""
    return not line.strip() or (line.lstrip().startswith("#") and not is_commented_command(line))


def split_commands(text: str) -> list[str]:
    """Split text into commands, keeping quotes, loops and here-documents together."""
    commands: list[str] = []
    pending: list[str] = []
    for line in text.splitlines():
        if not pending and is_blank_or_comment(line):
            continue
        pending.append(line)
        command = "\n".join(pending)
        if is_complete_command(command):
            commands.append(command)
            pending = []
    return [*commands, "\n".join(pending)] if pending else commands


def is_complete_command(command: str) -> bool:
    """Return whether a shell would run the command rather than wait for more lines."""
    if re.search(r"(?<!\\)(\\\\)*\\$", command):  # It ends with an unescaped backslash.
        return False
    heredoc = HEREDOC.search(command)
    if heredoc:
        delimiter = heredoc[2]  # For example, EOF in "cat <<'EOF'".
        later_lines = command.split("\n")[1:]
        if not any(line.strip() == delimiter for line in later_lines):
            return False
    try:
        with isolate_execution():
            parse(command)
    except IncompleteInputError:
        return False
    except ShellSyntaxError, UnsupportedSyntaxError, NestingTooDeep, BudgetExceeded:
        return True  # Running the command reports the problem.
    return True


@dataclass(frozen=True, slots=True)
class LineCompletion:
    """The completed line, the cursor position in it, and the candidates if there are several."""

    line: str
    cursor: int
    candidates: tuple[str, ...] = ()


def _find_common_prefix(first: str, second: str) -> str:
    """Return the longest text with which both strings begin."""
    prefix = ""
    for character, other in zip(first, second, strict=False):
        if character != other:
            break
        prefix += character
    return prefix


def complete_line(
    world: World, node: str, line: str, cursor: int, checkpoint: ReplCheckpoint | None = None
) -> LineCompletion:
    """Complete the word that ends at the cursor, at a shell prompt or a program's prompt."""
    from hasim.simulator.tools.completion import NodeCompletionSource, complete  # Loads all of crm and pcs.

    before = line[:cursor]
    after = line[cursor:]
    # At a program's prompt, complete the line as if it followed the program's name in the shell.
    program, uncommitted_cib = "", None
    if checkpoint:
        program, uncommitted_cib = checkpoint.prefix, checkpoint.cib
    word_start, offered = complete(
        program + line, len(program) + cursor, NodeCompletionSource(world, node, uncommitted_cib)
    )
    word_start -= len(program)
    texts = [candidate.text for candidate in offered]
    if not texts:
        return LineCompletion(line, cursor)

    # The texts are sorted, so what the first and the last share is common to all.
    prefix = _find_common_prefix(texts[0], texts[-1])
    is_ambiguous = len(texts) > 1
    # A finished word gets a space, but a directory or a "name=" is to be continued.
    separator = "" if is_ambiguous or prefix.endswith(("/", "=")) else " "
    completed = before[:word_start] + prefix + separator
    candidates = tuple(texts) if is_ambiguous else ()
    return LineCompletion(completed + after.removeprefix(separator), len(completed), candidates)
