"""The three languages in which an administrator can give commands, and one command line in one of them."""

from __future__ import annotations

from dataclasses import dataclass
from enum import StrEnum

from hasim.tools.quoting import typed

__all__ = ["Command", "Language", "command"]


class Language(StrEnum):
    """The tools to which a command belongs."""

    CRM = "crm"
    PCS = "pcs"
    LOW_LEVEL = "low-level"


@dataclass(frozen=True, slots=True)
class Command:
    """One command line, quoted for the shell."""

    line: str
    native: bool = True
    """False if the language has no command for the change, so that a low-level tool or plain XML takes its place."""

    def __str__(self) -> str:
        return self.line


def command(*words: str, native: bool = True) -> Command:
    """Make a command from its words, quoting them for the shell."""
    return Command(typed(*words), native)
