"""The state of a replay log, which forks, copies, and pickles share."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING, Any, Self

from hasim.replay.files.autosave_journal import ReplacedSession
from hasim.replay.files.masking import mask_header
from hasim.replay.log.inputs import format_session_file
from hasim.replay.log.size import SessionSize, SessionSizeError, measure_work
from hasim.replay.log.steps import Step, run_setup_steps
from hasim.replay.scenarios import build_initial_world
from hasim.simulator.stack import World
from hasim.util.execution_budget import BudgetExceeded, limit_execution

if TYPE_CHECKING:
    from hasim.replay.history.timeline_builder import TimelineBuilder

_HEADER_BUDGET_INPUTS = 20
"""The execution budget for building the initial world, as a multiple of the budget of one input."""
_TOO_LARGE = "the configuration is too large to simulate in a session"


@dataclass(frozen=True, slots=True)
class ReplayMismatch:
    """The first point at which a replayed session differs from the saved one.

    Attributes
    ----------
    input_count : int
        Number of inputs applied when the difference appeared.
    version : str
        The hasim version that saved the session.
    """

    input_count: int
    version: str


@dataclass(frozen=True, slots=True)
class ReplayOptions:
    """What a session file does not contain. Every session that is derived from another one inherits it."""

    tools: str = ""
    allowed_mode: int = 0o777
    """The broadest permissions of a saved copy, which are those of the files that the session was read from."""


@dataclass(frozen=True, slots=True)
class Adoption:
    """The last `adopt`, which `undo` can revert."""

    steps: tuple[Step, ...]
    """The history that was adopted."""
    saved: tuple[ReplacedSession, ...]
    """The session that it replaced, followed by those that earlier adoptions did."""
    replaced: ReplayState | None = None
    """The state of the first of them, unless it was saved by another kernel. It is replayed only if it is needed."""


@dataclass(slots=True)
class ReplayState:
    """Everything about a session except for its name, its listeners, and the ``with`` blocks that are open."""

    header: dict[str, Any]
    options: ReplayOptions
    scenario_world: World
    setup_steps: tuple[Step, ...]
    initial_size: SessionSize
    steps: list[Step] = field(default_factory=list)
    undone: list[Step] = field(default_factory=list)
    mismatch: ReplayMismatch | None = None
    timeline: TimelineBuilder | None = None
    hides_setup: bool = False
    """Whether the timeline leaves out the `setup_steps`, as those of a comparison do."""
    adoption: Adoption | None = None
    undone_adoption: tuple[ReplayState, World] | None = None
    """The adopted state that `undo` last reverted, and the world to which that returned."""

    @classmethod
    def from_header(cls, header: Mapping[str, Any]) -> Self:
        """Return the state before the first input. Raise ValueError if the header is invalid or too large."""
        masked = mask_header(header)
        try:
            with limit_execution(_HEADER_BUDGET_INPUTS), measure_work(lambda: _TOO_LARGE) as meter:
                world = build_initial_world(masked)
                setup_steps = run_setup_steps(world, masked)
        except BudgetExceeded:
            raise SessionSizeError(_TOO_LARGE) from None
        size = SessionSize(cluster_size=meter.size, file_bytes=len(format_session_file(masked, ()).encode()))
        return cls(masked, ReplayOptions(), world, setup_steps, size)

    @property
    def initial_world(self) -> World:
        """The world before the first input."""
        return self.setup_steps[-1].world if self.setup_steps else self.scenario_world

    def copy(self) -> Self:
        """Return an independent state. Steps and worlds are immutable, so they are shared."""
        timeline = self.timeline.copy() if self.timeline else None
        return replace(
            self, header=dict(self.header), steps=list(self.steps), undone=list(self.undone), timeline=timeline
        )

    def discard_adoption(self) -> None:
        """Make `undo` and `redo` stay within the present history."""
        self.adoption = None
        self.undone_adoption = None
