"""The three command languages, and a command line in one of them."""

from dataclasses import dataclass
from enum import StrEnum

from hasim.simulator.linux.shell.quoting import quote_command


class CommandLanguage(StrEnum):
    """The family of tools that a command belongs to."""

    CRM = "crm"
    PCS = "pcs"
    LOW_LEVEL = "low-level"


@dataclass(frozen=True, slots=True)
class ShellCommand:
    """One command line, quoted for the shell."""

    line: str
    native: bool = True
    """False if the language cannot express the change and a low-level tool or raw XML is used instead."""

    def __str__(self) -> str:
        return self.line


def make_command(*words: str, native: bool = True) -> ShellCommand:
    """Make a command from its words, quoting them for the shell."""
    return ShellCommand(quote_command(*words), native)
