"""Access to the inputs of views: a session's world and language, the CIB, and the cached scheduler decision."""

from dataclasses import dataclass
from typing import Protocol

from hasim.core.cib import Cib
from hasim.core.cib.timestamp import read_timestamp
from hasim.core.scheduler import Decision, schedule
from hasim.simulator.linux.time_formats import get_timezone
from hasim.simulator.stack import World
from hasim.simulator.stack.status.cluster_status import read_status
from hasim.simulator.stack.status.viewpoint import find_viewpoint
from hasim.util.caching import cache_by_value


class SessionLike(Protocol):
    """An object that has a current world, such as a session or one of its steps."""

    @property
    def world(self) -> World:
        """The current state of the simulation."""


def get_world(source: SessionLike | World) -> World:
    """Return the current world of a session, or the given world."""
    return source if isinstance(source, World) else source.world


def get_language(source: object) -> str:
    """Return the language of a session, or "en" for a source that has none."""
    return str(getattr(source, "lang", "en"))


type SchedulerSource = SessionLike | World | Cib
"""A session, a world, or a CIB."""


@dataclass(frozen=True, eq=False)
class SchedulerInput:
    """A CIB, the time in epoch seconds at which it is evaluated, and the node that holds it, if any.

    CIBs are compared by identity, which makes instances cheap cache keys.
    """

    cib: Cib
    now: int
    node: str = ""
    timezone: str = "UTC"
    seen_from: str = ""
    """The viewpoint, if the cluster is partitioned."""

    def __hash__(self) -> int:
        return hash((id(self.cib), self.now))

    def __eq__(self, other: object) -> bool:
        if not isinstance(other, SchedulerInput):
            return False
        return self.cib is other.cib and (self.now, self.timezone) == (other.now, other.timezone)

    @property
    def decision(self) -> Decision:
        """The scheduler's decision. Raises Unsupported if the CIB uses a feature that is not simulated."""
        return _schedule(self)


def find_scheduler_input(source: SchedulerSource, seen_from: str | None = None) -> SchedulerInput | None:
    """Return the scheduler input of the DC in the viewpoint's partition, or None if no cluster is running."""
    if isinstance(source, Cib):
        return SchedulerInput(source, read_timestamp(source))
    world = get_world(source)
    viewpoint = find_viewpoint(world, seen_from)
    if viewpoint is None:
        return None
    dc = viewpoint.node  # This node stands in until the partition has elected a DC.
    for name in viewpoint.members:
        status = read_status(world, name)
        if status and status.dc == name:
            dc = name
            break
    leader = find_viewpoint(world, dc) or viewpoint
    return SchedulerInput(leader.cib, int(world.now), leader.node, world.timezone, viewpoint.label)


@cache_by_value(4)
def _schedule(source: SchedulerInput) -> Decision:
    return schedule(source.cib, source.now, zone=get_timezone(source.timezone))
