"""Finds the CIB that a figure is about, and the scheduler's decision on it, which is cached."""

from dataclasses import dataclass
from functools import lru_cache
from typing import TypeAlias

from hasim.cib import Cib
from hasim.cib.moment import moment_of
from hasim.linux.clock import zone
from hasim.pacemaker import World
from hasim.pacemaker.scheduler import Decision, schedule
from hasim.views.source import Glance, Source

Decidable: TypeAlias = Source | World | Cib
"""A session, a world, or a bare configuration with its status."""


@dataclass(frozen=True, eq=False)
class Moment:
    """A CIB at a time (epoch seconds), as `node` has it ("" for a bare CIB).

    Equal for the same CIB object, time and time zone.
    """

    cib: Cib
    now: int
    node: str = ""
    timezone: str = "UTC"

    def __hash__(self) -> int:
        return hash((id(self.cib), self.now))

    def __eq__(self, other: object) -> bool:
        if not isinstance(other, Moment):
            return False
        return self.cib is other.cib and (self.now, self.timezone) == (other.now, other.timezone)

    @property
    def decision(self) -> Decision:
        """The scheduler's decision. Raises Unsupported if the CIB contains something that it does not model."""
        return _decision(self)


def moment(source: Decidable) -> Moment | None:
    """The CIB and time to draw: those of the DC, preferably of one with quorum; None if no cluster is running."""
    if isinstance(source, Cib):
        return Moment(source, moment_of(source))
    session = Glance(source) if isinstance(source, World) else source
    world = session.world
    seen = {name: found for name in world.nodes if (found := session.view(name)) is not None}
    ranked = sorted(seen, key=lambda name: (seen[name].dc != name, not seen[name].quorate))
    cib = session.cib(ranked[0]) if ranked else None
    return Moment(cib, int(world.now), ranked[0], world.timezone) if cib is not None else None


@lru_cache(maxsize=4)
def _decision(which: Moment) -> Decision:
    return schedule(which.cib, which.now, zone=zone(which.timezone))
