"""Find and mask the passwords in a command that was typed on a simulated machine."""

from hasim.core.cib.secrets import MASK, Span, find_secrets, replace_spans
from hasim.simulator.linux.programs.registry import list_programs
from hasim.simulator.linux.shell.interpreter import BUILTINS


def find_command_secrets(text: str) -> list[Span]:
    """Find the secrets in a command or script. A simulated program's ``-p`` is not assumed to take a password."""
    return find_secrets(text, {*list_programs(), *BUILTINS})


def mask_command(line: str) -> str:
    """Replace the secrets in a command line with asterisks.

    >>> mask_command("mkdir -p /x; mysql -phunter2")
    'mkdir -p /x; mysql -p********'
    """
    return replace_spans(line, find_command_secrets(line), lambda _: MASK)
