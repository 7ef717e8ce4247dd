"""Diagnostics for statements and edits, which crm collects and prints later."""

from __future__ import annotations

from dataclasses import dataclass
from enum import StrEnum


class Severity(StrEnum):
    """The severity of a message."""

    ERROR = "ERROR"
    WARNING = "WARNING"
    INFO = "INFO"


@dataclass(frozen=True, slots=True)
class Diagnostic:
    """A diagnostic message. `line` is the 1-based input line number, or 0 if it is unknown."""

    level: Severity
    text: str
    line: int = 0
    hint: str = ""
    """A line of advice from hasim, which follows the message on a simulated node."""


class DiagnosticList(list[Diagnostic]):
    """A list of messages in the order in which they were added."""

    line = 0
    """The current input line number, which is attached to new messages."""

    def error(self, text: str, hint: str = "") -> None:
        """Add an error."""
        self.append(Diagnostic(Severity.ERROR, text, self.line, hint))

    def warning(self, text: str) -> None:
        """Add a warning."""
        self.append(Diagnostic(Severity.WARNING, text, self.line))

    def info(self, text: str) -> None:
        """Add an informational message."""
        self.append(Diagnostic(Severity.INFO, text, self.line))
