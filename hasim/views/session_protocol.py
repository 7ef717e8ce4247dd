"""Access to the inputs of views: a session's world and language, the CIB, and the cached scheduler decision."""

from dataclasses import dataclass
from functools import lru_cache
from typing import Protocol, TypeAlias

from hasim.cib import Cib
from hasim.cib.timestamp import read_timestamp
from hasim.cluster import World
from hasim.cluster.status.cluster_status import get_node_cib, read_status
from hasim.core.scheduler import Decision, schedule
from hasim.linux.time_formats import get_timezone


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


SchedulerSource: TypeAlias = SessionLike | World | Cib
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


def find_scheduler_input(source: SchedulerSource) -> SchedulerInput | None:
    """Return the DC's scheduler input, preferring a partition with quorum, or None if no cluster is running."""
    if isinstance(source, Cib):
        return SchedulerInput(source, read_timestamp(source))
    world = get_world(source)
    reports = {name: report for name in world.nodes if (report := read_status(world, name)) is not None}
    node = min(reports, key=lambda name: (reports[name].dc != name, not reports[name].quorate), default="")
    copy = get_node_cib(world, node)
    return SchedulerInput(copy, int(world.now), node, world.timezone) if copy is not None else None


@lru_cache(maxsize=4)
def _schedule(source: SchedulerInput) -> Decision:
    return schedule(source.cib, source.now, zone=get_timezone(source.timezone))
