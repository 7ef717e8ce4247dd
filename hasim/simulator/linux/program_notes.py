"""What a program reports about its own run, so that nothing has to be read back from its output."""

from __future__ import annotations

from dataclasses import dataclass, field
from enum import Enum, auto
from typing import NamedTuple


class Refusal(Enum):
    """The reason why a program did not do what it was asked to."""

    OTHER = auto()
    """The program printed an error for which no reason below is recorded."""
    NOT_SIMULATED = auto()
    UNKNOWN_PROGRAM = auto()
    UNKNOWN_UNIT = auto()
    JOB_FAILED = auto()
    """systemd could not start the named units."""
    UNREACHABLE = auto()
    """The named hosts did not answer."""
    ALREADY_EXISTS = auto()
    MISSING_MEMBER = auto()
    """The named resources do not exist. crmsh creates a group without them, and exits with status 0."""
    MISSING_CIB_FILE = auto()
    MISSING_KEY = auto()
    INVALID_XML = auto()
    """The changed configuration violates the schema."""


class SentSignal(NamedTuple):
    """A signal that a program sent to a process on its own machine."""

    number: int
    process: str
    pid: int


@dataclass(slots=True)
class ProgramNotes:
    """The facts that a running program reports."""

    refusal: Refusal | None = None
    refused_names: list[str] = field(default_factory=list)
    signals: list[SentSignal] = field(default_factory=list)
    script: str = ""

    def refuse(self, reason: Refusal, *names: str) -> None:
        """Report a reason for failing, and what it concerns. The first specific reason is kept."""
        if self.refusal in (None, Refusal.OTHER):
            self.refusal = reason
        if self.refusal is reason:
            self.refused_names += names
