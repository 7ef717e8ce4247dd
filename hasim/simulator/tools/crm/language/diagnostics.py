"""Diagnostics for statements and edits, which crm collects and prints later."""

from dataclasses import dataclass
from enum import StrEnum

from hasim.simulator.linux.program_notes import Refusal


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
    reason: Refusal = Refusal.OTHER
    names: tuple[str, ...] = ()
    """For an error, what its `reason` concerns."""


class DiagnosticList(list[Diagnostic]):
    """A list of messages in the order in which they were added."""

    line = 0
    """The current input line number, which is attached to new messages."""

    def error(self, text: str, hint: str = "", *, reason: Refusal = Refusal.OTHER, names: tuple[str, ...] = ()) -> None:
        """Add an error."""
        self.append(Diagnostic(Severity.ERROR, text, self.line, hint, reason, names))

    def warning(self, text: str) -> None:
        """Add a warning."""
        self.append(Diagnostic(Severity.WARNING, text, self.line))

    def info(self, text: str) -> None:
        """Add an informational message."""
        self.append(Diagnostic(Severity.INFO, text, self.line))
