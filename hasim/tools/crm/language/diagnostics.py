"""Messages about statements and edits, which crm prints later."""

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
    """One message; `line` is the number of the input line that it is about, from 1, or 0 for none."""

    level: Severity
    text: str
    line: int = 0


class DiagnosticList(list[Diagnostic]):
    """A list of messages in the order in which they were added."""

    line = 0
    """The number of the line that is being read; new messages get it."""

    def error(self, text: str) -> None:
        """Add an error."""
        self.append(Diagnostic(Severity.ERROR, text, self.line))

    def warning(self, text: str) -> None:
        """Add a warning."""
        self.append(Diagnostic(Severity.WARNING, text, self.line))

    def info(self, text: str) -> None:
        """Add an information message."""
        self.append(Diagnostic(Severity.INFO, text, self.line))
