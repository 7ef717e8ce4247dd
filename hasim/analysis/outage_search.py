"""A whole check: every single fault first, then series of events for as long as there is time.

What has been found can be asked for at any moment, so a check can be interrupted.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import Executor
from dataclasses import dataclass, replace
from typing import Final

from hasim.analysis.advisories import ConfigAdvisory, find_advisories
from hasim.analysis.diagnosis import Diagnosis, diagnose_trace
from hasim.analysis.failover_table import FailoverRow
from hasim.analysis.fault_injection import ServiceVerdict
from hasim.analysis.faults import Disturbance, iter_major_faults, iter_minor_faults
from hasim.analysis.state_space import InjectionRunner, InjectionSummary
from hasim.analysis.trace_search import FaultTrace, TraceSearch
from hasim.pacemaker.services import PartKind, find_unserved
from hasim.pacemaker.world import World
from hasim.session import Session
from hasim.session.inputs import SessionInput, format_session_file

WARMUP_SECONDS: Final = 60
"""A cluster that has just been taken in may still wait for an attribute."""
MAX_DEPTH: Final = 4
"""Events in a series. Longer ones than that nobody calls an accident."""


@dataclass(frozen=True, slots=True)
class OutageFinding:
    """A way to an outage, with others `like` it: they begin with the same kind of thing and end as badly."""

    trace: FaultTrace
    similar: tuple[FaultTrace, ...] = ()

    @property
    def is_single_fault(self) -> bool:
        """Whether one fault is enough."""
        return len(self.trace.events) == 1

    @property
    def key(self) -> str:
        """Names the finding in a baseline. For a series only its kind counts: which of them is found first may vary."""
        ends = ",".join(f"{each.service}={each.verdict}" for each in self.trace.outcomes)
        if self.is_single_fault:
            return f"{self.trace.events[0].key} {ends}"
        return f"{'+'.join(each.kind for each in self.trace.events[:-1])}+... {ends}"


class OutageSearch:
    """What takes this cluster down? `session` is the cluster; it is left in peace for :data:`WARMUP_SECONDS` seconds first.

    The work can be done by an `executor` of :mod:`concurrent.futures` in processes that can import hasim: those of a
    ``ProcessPoolExecutor``, or of a Dask cluster (``distributed.Client(...).get_executor()``). It finds the same.

    >>> from hasim import Session
    >>> check = Check(Session("tutorial"))
    >>> next(check.run(lambda: True)).event.text("en")
    'node1 loses power'
    """

    def __init__(self, session: Session, executor: Executor | None = None) -> None:
        self.session = session = session.fork()
        session.wait(WARMUP_SECONDS)
        session.settle()
        self._runner = InjectionRunner(session, executor)
        self.nodes = session.nodes
        self.services = self._runner.state_space.services
        self.inactive = find_unserved(session.world)
        """What is configured and runs nowhere: nothing can be said of it."""
        self.trace_search = TraceSearch(self._runner)
        self.max_depth = 1
        """Events in the longest series that is to be tried."""
        self.fault_count = 0
        """How many single faults there are."""
        self._single_faults: dict[Disturbance, InjectionSummary] = {}

    @property
    def initial_world(self) -> World:
        """The cluster at rest, before anything happens to it."""
        return self.session.world

    @property
    def failover_table(self) -> tuple[FailoverRow, ...]:
        """The failover table, as far as it has been made."""
        return tuple(FailoverRow(event, reached.outcomes) for event, reached in self._single_faults.items())

    def run(self, more: Callable[[], bool], longest: int = MAX_DEPTH) -> Iterator[InjectionSummary | FaultTrace]:
        """Play every single fault, whatever `more` says, then series of events while it is true.

        Gives what each event does, first those of the table, and each way to an outage, as they come. Between two of
        them the check may rest for as long as one likes.
        """
        world = self.session.world
        single = [*iter_major_faults(world), *iter_minor_faults(world)]
        self.fault_count, self.max_depth = len(single), longest
        for _, event, reached in self._runner.inject_all((FaultTrace(), event) for event in single):
            if reached is not None:
                self._single_faults[event] = reached
                yield reached
        if self.services and longest > 1:
            yield from self.trace_search.iter_steps(longest, more)

    def list_findings(self) -> list[OutageFinding]:
        """What was found until now: single faults first; of series that are alike the first stands for all."""
        single = [
            FaultTrace((each.event,), each.outages, (each.inputs,))
            for each in self._single_faults.values()
            if each.outages
        ]
        alike: dict[tuple[object, ...], list[FaultTrace]] = {}
        for way in self.trace_search.traces:
            if len(way.events) > 1 or way.events[0] not in self._single_faults:
                kinds = tuple(each.kind for each in way.events[:-1] or way.events)
                ends = tuple((each.service, each.verdict, each.conflict) for each in way.outcomes)
                alike.setdefault((kinds, ends), []).append(way)
        # Whoever reads one of them believes it sooner if it ends with a fault than with what somebody did.
        series = (sorted(ways, key=lambda way: not way.events[-1].is_fault) for ways in alike.values())
        return [*map(OutageFinding, single), *(OutageFinding(first, tuple(more)) for first, *more in series)]

    def diagnose(self, findings: Iterable[OutageFinding], lang: str) -> Iterator[Diagnosis]:
        """For each finding its true cause, and what would have prevented it."""
        return self._runner.map(diagnose_trace, ((each.trace, lang) for each in findings))

    def iter_advisories(self) -> Iterator[list[ConfigAdvisory]]:
        """What settings cost when nothing is down: first for each machine, then of clones."""
        return self._runner.map(find_advisories, (*self.nodes, ""))

    def list_worlds(self, finding: OutageFinding) -> tuple[World, ...]:
        """The worlds before each event of a finding, and the last one."""
        return self._runner.state_space.list_worlds(finding.trace.events)

    def dump_trace(self, way: FaultTrace) -> str:
        """A way from the start of this check as the text of a session file."""
        inputs = [each.input for each in self.session.history]
        inputs += [each for event in way.inputs for each in event]
        return format_session_file(self.session.header, [SessionInput(each.action) for each in inputs])


HARMLESS_CONFLICTS: Final = (PartKind.PROGRAM,)
"""What may run twice without harm to users."""


def rank_findings(findings: Iterable[OutageFinding]) -> list[OutageFinding]:
    """The most frightening first; single faults of one kind that end in the same way are told as one."""
    found: dict[object, OutageFinding] = {}
    for each in findings:
        alike = _similarity_key(each)
        first = found.get(alike)
        found[alike] = each if first is None else replace(first, similar=(*first.similar, each.trace, *each.similar))
    return sorted(found.values(), key=_severity_key)


def _severity_key(finding: OutageFinding) -> tuple[bool, bool, int]:
    """Less is worse: first what destroys data, then what users notice, each with the fewest events first."""
    ends = finding.trace.outcomes
    torn = any(each.conflict is PartKind.DATA for each in ends)
    mild = all(each.verdict is ServiceVerdict.MULTIPLE_ACTIVE and each.conflict in HARMLESS_CONFLICTS for each in ends)
    return not torn, mild, len(finding.trace.events)


def _similarity_key(finding: OutageFinding) -> object:
    """What single faults have in common that are told as one; nothing else is like a series."""
    ends = tuple((each.service, each.verdict, each.conflict) for each in finding.trace.outcomes)
    return (finding.trace.events[0].kind, ends) if finding.is_single_fault else finding.trace.events
