"""What a program reports about its own run, so that nothing has to be read back from its output."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field
from enum import Enum, auto
from typing import TYPE_CHECKING, NamedTuple

if TYPE_CHECKING:
    from hasim.core.cib import Cib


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


class CrmSubcommand(NamedTuple):
    """A command that crm ran, whether from its arguments, its prompt, or a script."""

    path: tuple[str, ...]
    """The levels and the command, without abbreviations and aliases, such as ``("crm", "resource", "move")``."""
    arguments: tuple[str, ...]
    """The remaining words. They begin with the command if that is unknown."""
    status: int
    """0 or 1. A change at the ``configure`` prompt succeeds before it is committed."""
    shadow: str = ""
    """The shadow CIB that was in use."""


class SimulatedCib(NamedTuple):
    """A CIB for which ``crm_simulate`` computed a transition, and the node's live CIB at that moment."""

    cib: Cib
    live: Cib | None


@dataclass(slots=True)
class ProgramNotes:
    """The facts that a running program reports."""

    refusal: Refusal | None = None
    refused_names: list[str] = field(default_factory=list)
    signals: list[SentSignal] = field(default_factory=list)
    subcommands: list[CrmSubcommand] = field(default_factory=list)
    simulations: list[SimulatedCib] = field(default_factory=list)
    read_live_cib: Callable[[], Cib | None] = lambda: None

    def note_simulation(self, cib: Cib) -> None:
        """Report that the program has shown what the cluster would do with a CIB."""
        self.simulations.append(SimulatedCib(cib, self.read_live_cib()))

    def refuse(self, reason: Refusal, *names: str) -> None:
        """Report a reason for failing, and what it concerns. The first specific reason is kept."""
        if self.refusal in (None, Refusal.OTHER):
            self.refusal = reason
        if self.refusal is reason:
            self.refused_names += names
