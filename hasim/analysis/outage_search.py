"""A whole check: every single fault first, then series of events for as long as there is time.

What has been found can be asked for at any moment, so a check can be interrupted.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import Executor
from dataclasses import dataclass
from typing import Final

from hasim.analysis.advisories import Bite, bites
from hasim.analysis.diagnosis import Reason, caused
from hasim.analysis.failover_table import Row
from hasim.analysis.faults import Event, faults, small_faults
from hasim.analysis.state_space import Player, Reached
from hasim.analysis.trace_search import Search, Way
from hasim.pacemaker.services import silent
from hasim.pacemaker.world import World
from hasim.session import Session
from hasim.session.inputs import Input, write_lines

QUIET: Final = 60
"""A cluster that has just been taken in may still wait for an attribute."""
LONGEST: Final = 4
"""Events in a series. Longer ones than that nobody calls an accident."""


@dataclass(frozen=True, slots=True)
class Finding:
    """A way to an outage, with others `like` it: they begin with the same kind of thing and end as badly."""

    way: Way
    like: tuple[Way, ...] = ()

    @property
    def single(self) -> bool:
        """Whether one fault is enough."""
        return len(self.way.events) == 1

    @property
    def key(self) -> str:
        """Names the finding in a baseline. For a series only its kind counts: which of them is found first may vary."""
        ends = ",".join(f"{each.service}={each.verdict}" for each in self.way.outcomes)
        if self.single:
            return f"{self.way.events[0].key} {ends}"
        return f"{'+'.join(each.kind for each in self.way.events[:-1])}+... {ends}"


class Check:
    """What takes this cluster down? `session` is the cluster; it is left in peace for :data:`QUIET` seconds first.

    The work can be done by an `executor` of :mod:`concurrent.futures` in processes that can import hasim: those of a
    ``ProcessPoolExecutor``, or of a Dask cluster (``distributed.Client(...).get_executor()``). It finds the same.

    >>> from hasim import Session
    >>> check = Check(Session("tutorial"))
    >>> next(check.run(lambda: True)).event.text("en")
    'node1 loses power'
    """

    def __init__(self, session: Session, executor: Executor | None = None) -> None:
        session.wait(QUIET)
        session.settle()
        self._session = session
        self._player = Player(session, executor)
        self.nodes = session.nodes
        self.services = self._player.worlds.services
        self.silent = silent(session.world)
        """What is configured and runs nowhere: nothing can be said of it."""
        self.search = Search(self._player)
        self.longest = 1
        """Events in the longest series that is to be tried."""
        self.faults = 0
        """How many single faults there are."""
        self._single: dict[Event, Reached] = {}

    @property
    def start(self) -> World:
        """The cluster at rest, before anything happens to it."""
        return self._session.world

    @property
    def table(self) -> tuple[Row, ...]:
        """The failover table, as far as it has been made."""
        return tuple(Row(event, reached.outcomes) for event, reached in self._single.items())

    def run(self, more: Callable[[], bool], longest: int = LONGEST) -> Iterator[Reached | Way]:
        """Play every single fault, whatever `more` says, then series of events while it is true.

        Gives what each event does, first those of the table, and each way to an outage, as they come. Between two of
        them the check may rest for as long as one likes.
        """
        world = self._session.world
        single = [*faults(world), *small_faults(world)]
        self.faults, self.longest = len(single), longest
        for _, event, reached in self._player.tried((Way(), event) for event in single):
            if reached is not None:
                self._single[event] = reached
                yield reached
        if self.services and longest > 1:
            yield from self.search.trials(longest, more)

    def findings(self) -> list[Finding]:
        """What was found until now: single faults first; of series that are alike the first stands for all."""
        single = [Way((each.event,), each.lost, (each.inputs,)) for each in self._single.values() if each.lost]
        alike: dict[tuple[object, ...], list[Way]] = {}
        for way in self.search.ways:
            if len(way.events) > 1 or way.events[0] not in self._single:
                kinds = tuple(each.kind for each in way.events[:-1] or way.events)
                ends = tuple((each.service, each.verdict, each.kind) for each in way.outcomes)
                alike.setdefault((kinds, ends), []).append(way)
        # Whoever reads one of them believes it sooner if it ends with a fault than with what somebody did.
        series = (sorted(ways, key=lambda way: not way.events[-1].fault) for ways in alike.values())
        return [*map(Finding, single), *(Finding(first, tuple(more)) for first, *more in series)]

    def causes(self, findings: Iterable[Finding], lang: str) -> Iterator[Reason]:
        """For each finding its true cause, and what would have prevented it."""
        return self._player.each(caused, ((each.way, lang) for each in findings))

    def bites(self) -> Iterator[list[Bite]]:
        """What settings cost when nothing is down: first for each machine, then of clones."""
        return self._player.each(bites, (*self.nodes, ""))

    def worlds(self, finding: Finding) -> tuple[World, ...]:
        """The worlds before each event of a finding, and the last one."""
        return self._player.worlds.along(finding.way.events)

    def saved(self, finding: Finding) -> str:
        """The finding as the text of a session file, to be played, filmed, or tried on real machines."""
        return self.played(finding.way)

    def played(self, way: Way) -> str:
        """A way from the start of this check as the text of a session file."""
        inputs = [each.input for each in self._session.history]
        inputs += [each for event in way.inputs for each in event]
        return write_lines(self._session.head, [Input(each.action) for each in inputs])
