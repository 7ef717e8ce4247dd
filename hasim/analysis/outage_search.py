"""Search a cluster for outages: all single faults first, then sequences of events."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import Executor
from dataclasses import dataclass, replace
from itertools import chain
from typing import Final

from hasim.analysis.avoidable_interruptions import AvoidableInterruption, find_advisories
from hasim.analysis.diagnosis import Diagnosis, diagnose_trace
from hasim.analysis.failover_table import FailoverRow
from hasim.analysis.fault_injection import ServiceVerdict
from hasim.analysis.faults import Disturbance, iter_major_faults, iter_minor_faults
from hasim.analysis.state_space import InjectionRunner, InjectionSummary
from hasim.analysis.trace_search import FaultTrace, TraceSearch
from hasim.pacemaker.service_availability import ServicePartKind, find_unserved
from hasim.pacemaker.world import World
from hasim.session import Session
from hasim.session.inputs import SessionInput, format_session_file

WARMUP_SECONDS: Final = 60
"""Time for a freshly imported cluster to set its node attributes."""
MAX_DEPTH: Final = 4
"""Default maximum number of events in a sequence."""


@dataclass(frozen=True, slots=True)
class OutageFinding:
    """An outage, with the sequence of events that causes it.

    Attributes
    ----------
    trace : FaultTrace
        A representative sequence.
    similar : tuple of FaultTrace
        Other sequences that start with the same kinds of events and have the same outcome.
    """

    trace: FaultTrace
    similar: tuple[FaultTrace, ...] = ()

    @property
    def is_single_fault(self) -> bool:
        """Whether one event is enough."""
        return len(self.trace.events) == 1

    @property
    def key(self) -> str:
        """The identifier in a baseline. For a sequence it has only the kinds of events, which are stable across
        runs.
        """
        outcomes = ",".join(f"{item.service}={item.verdict}" for item in self.trace.outcomes)
        if self.is_single_fault:
            return f"{self.trace.events[0].key} {outcomes}"
        return f"{'+'.join(item.kind for item in self.trace.events[:-1])}+... {outcomes}"


class OutageSearch:
    """Find the faults, and sequences of events, that take a service down or run it twice.

    The search can be stopped at any time and keeps its results so far.

    Parameters
    ----------
    session : Session
        The cluster to analyze. It is not modified.
    executor : concurrent.futures.Executor, optional
        Runs the simulations in processes that can import hasim, for example a ``ProcessPoolExecutor`` or
        ``distributed.Client(...).get_executor()``. The results do not depend on it.

    Attributes
    ----------
    session : Session
        A fork of the given session after 60 more seconds and settling. All traces start from it.
    services : tuple
        The top-level resources that serve clients.
    inactive : tuple of str
        Services that are configured but not running, and therefore not analyzed.
    fault_count : int
        The number of single faults; 0 until `run` starts.

    Examples
    --------
    >>> from hasim import Session
    >>> search = OutageSearch(Session("tutorial"))
    >>> _ = list(search.run(lambda: False, max_depth=1))
    >>> search.list_findings()[0].key
    'cut:node1:node2 web=twice'
    """

    def __init__(self, session: Session, executor: Executor | None = None) -> None:
        self.session = session = session.fork()
        session.wait(WARMUP_SECONDS)
        session.settle()
        self._runner = InjectionRunner(session, executor)
        self.nodes = session.nodes
        self.services = self._runner.state_space.services
        self.inactive = find_unserved(session.world)
        self.trace_search = TraceSearch(self._runner)
        self.max_depth = 1
        self.fault_count = 0
        self._single_faults: dict[Disturbance, InjectionSummary] = {}

    @property
    def initial_world(self) -> World:
        """The settled cluster before any event."""
        return self.session.world

    @property
    def failover_table(self) -> tuple[FailoverRow, ...]:
        """One `FailoverRow` for each single fault injected so far."""
        return tuple(FailoverRow(event, summary.outcomes) for event, summary in self._single_faults.items())

    def run(
        self, should_continue: Callable[[], bool], max_depth: int = MAX_DEPTH
    ) -> Iterator[InjectionSummary | FaultTrace]:
        """Inject every single fault, then search sequences of events, shortest first.

        This is a generator: nothing happens until it is iterated.

        Parameters
        ----------
        should_continue : callable
            Called without arguments during the sequence search, which stops when it returns False. Single faults are
            injected regardless.
        max_depth : int, default 4
            Maximum number of events in a sequence; 1 skips the sequence search.

        Yields
        ------
        InjectionSummary or FaultTrace
            The result of each injected event, and each sequence that ends in an outage.

        Examples
        --------
        >>> from hasim import Session
        >>> summary = next(OutageSearch(Session("tutorial")).run(lambda: True))
        >>> summary.event.key, summary.outcomes[0].nodes
        ('power-off:node1', ('node2',))
        """
        world = self.session.world
        single = [*iter_major_faults(world), *iter_minor_faults(world)]
        self.fault_count, self.max_depth = len(single), max_depth
        for _, event, summary in self._runner.inject_all((FaultTrace(), event) for event in single):
            if summary is not None:
                self._single_faults[event] = summary
                yield summary
        if self.services and max_depth > 1:
            yield from self.trace_search.iter_steps(max_depth, should_continue)

    def list_findings(self) -> list[OutageFinding]:
        """Return the outages found so far.

        Returns
        -------
        list of OutageFinding
            Single faults first, then sequences, of which similar ones are merged.
        """
        single = [
            FaultTrace((item.event,), item.outages, (item.inputs,))
            for item in self._single_faults.values()
            if item.outages
        ]
        groups: dict[tuple[object, ...], list[FaultTrace]] = {}
        for trace in self.trace_search.traces:
            if len(trace.events) > 1 or trace.events[0] not in self._single_faults:
                kinds = tuple(item.kind for item in trace.events[:-1] or trace.events)
                outcomes = tuple((item.service, item.verdict, item.conflict) for item in trace.outcomes)
                groups.setdefault((kinds, outcomes), []).append(trace)
        # Prefer a representative that ends with a fault: it is more plausible than an administrator action.
        sequences = (sorted(traces, key=lambda trace: not trace.events[-1].is_fault) for traces in groups.values())
        return [*map(OutageFinding, single), *(OutageFinding(first, tuple(similar)) for first, *similar in sequences)]

    def diagnose(self, findings: Iterable[OutageFinding], lang: str) -> Iterator[Diagnosis]:
        """Determine the cause of each finding and a verified way to prevent it.

        Parameters
        ----------
        findings : iterable of OutageFinding
            Results of `list_findings`.
        lang : str
            Language of the text.

        Returns
        -------
        iterator of Diagnosis
            One per finding, with the strings ``cause`` and ``prevention``; empty where none is known.
        """
        return self._runner.map(diagnose_trace, ((finding.trace, lang) for finding in findings))

    def iter_advisories(self) -> Iterator[list[AvoidableInterruption]]:
        """Find settings that interrupt a service unnecessarily, such as a lack of stickiness.

        Returns
        -------
        iterator of list of AvoidableInterruption
            One list per node, then one for clones and addresses.
        """
        return self._runner.map(find_advisories, (*self.nodes, ""))

    def list_worlds(self, finding: OutageFinding) -> tuple[World, ...]:
        """Return the world before each event of `finding`, and the final one."""
        return self._runner.state_space.list_worlds(finding.trace.events)

    def dump_trace(self, trace: FaultTrace) -> str:
        """Serialize a trace as a session file.

        Parameters
        ----------
        trace : FaultTrace
            For example, the ``trace`` of a finding.

        Returns
        -------
        str
            JSON Lines for `Session.loads` or ``hasim play``, including the history before the search.
        """
        inputs = [*(step.input for step in self.session.history), *chain.from_iterable(trace.inputs)]
        return format_session_file(self.session.header, [SessionInput(entry.action) for entry in inputs])


HARMLESS_CONFLICTS: Final = (ServicePartKind.PROGRAM,)
"""Kinds of resources that can be active twice without affecting clients."""


def rank_findings(findings: Iterable[OutageFinding]) -> list[OutageFinding]:
    """Sort findings by severity, merging single faults of the same kind and outcome."""
    groups: dict[object, OutageFinding] = {}
    for finding in findings:
        key = _similarity_key(finding)
        first = groups.get(key)
        groups[key] = (
            finding if first is None else replace(first, similar=(*first.similar, finding.trace, *finding.similar))
        )
    return sorted(groups.values(), key=_severity_key)


def _severity_key(finding: OutageFinding) -> tuple[bool, bool, int]:
    """Order data corruption first, then outages that clients notice, then shorter traces."""
    outcomes = finding.trace.outcomes
    corrupts = any(outcome.conflict is ServicePartKind.DATA for outcome in outcomes)
    harmless = all(
        outcome.verdict is ServiceVerdict.MULTIPLE_ACTIVE and outcome.conflict in HARMLESS_CONFLICTS
        for outcome in outcomes
    )
    return not corrupts, harmless, len(finding.trace.events)


def _similarity_key(finding: OutageFinding) -> object:
    """Return a key that is shared by similar single faults and unique for a sequence."""
    outcomes = tuple((outcome.service, outcome.verdict, outcome.conflict) for outcome in finding.trace.outcomes)
    return (finding.trace.events[0].kind, outcomes) if finding.is_single_fault else finding.trace.events
