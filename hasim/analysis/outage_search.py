"""Search a cluster for outages: all single faults first, then sequences of events."""

from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import Executor
from dataclasses import dataclass, replace
from functools import cached_property
from itertools import chain
from typing import Final

from hasim.analysis.avoidable_interruptions import AvoidableInterruption, find_advisories
from hasim.analysis.config_errors import build_unfenced_error, find_slow_recoveries, find_watchdog_errors
from hasim.analysis.diagnosis import Diagnosis, diagnose_trace
from hasim.analysis.failover_table import FailoverRow
from hasim.analysis.fault_injection import ServiceVerdict
from hasim.analysis.faults import Disturbance, iter_major_faults, iter_minor_faults
from hasim.analysis.state_space import InjectionRunner, InjectionSummary
from hasim.analysis.trace_search import FaultTrace, TraceSearch
from hasim.analysis.verdict import DEFAULT_MAX_DOWNTIME_SECONDS, CheckResult, apply_baseline
from hasim.core.cib import Cib
from hasim.core.scheduler import schedule
from hasim.explain.live.fence_race import describe_fence_race
from hasim.explain.mistakes.checks import Mistake, find_config_errors
from hasim.i18n import format_list, translate
from hasim.importers.forecast_comparison import ForecastComparison, ForecastDifference
from hasim.replay.log.inputs import INCOMPLETE_KEY, SessionInput, format_session_file
from hasim.replay.replay import Replay
from hasim.simulator.stack.settle import is_busy
from hasim.simulator.stack.status.cluster_status import get_current_cib, read_unsimulated_settings
from hasim.simulator.stack.status.service_availability import (
    Service,
    ServicePartKind,
    find_missing_members,
    find_unserved,
)
from hasim.simulator.stack.support.settings import SettingSupport
from hasim.simulator.stack.world import Simulation, World

WARMUP_SECONDS: Final = 60
"""Time for a freshly imported cluster to set its node attributes."""
MAX_DEPTH: Final = 4
"""Default maximum number of events in a sequence."""
MAX_NAMED_FAULTS: Final = 3
"""The maximum number of faults named in one sentence."""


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
        """Whether a single event causes the outage."""
        return len(self.trace.events) == 1

    @property
    def key(self) -> str:
        """The identifier in a baseline. A sequence is identified by its event kinds, which are stable across runs."""
        outcomes = ",".join(f"{item.service}={item.verdict}" for item in self.trace.outcomes)
        if self.is_single_fault:
            return f"{self.trace.events[0].key} {outcomes}"
        return f"{'+'.join(item.kind for item in self.trace.events[:-1])}+... {outcomes}"


class OutageSearch:
    """Find the faults, and sequences of events, that take a service down or run it on several nodes.

    The search can be stopped at any time and keeps its results so far.

    Parameters
    ----------
    session : Session
        The cluster to analyze. It is not modified.
    executor : concurrent.futures.Executor, optional
        Runs the simulations in processes that can import hasim, for example a ``ProcessPoolExecutor`` or
        ``distributed.Client(...).get_executor()``. The results do not depend on it.
    max_downtime : float, default 300
        The seconds within which each service must recover from a single fault.

    Attributes
    ----------
    session : Session
        A fork of the given session that has run for 60 more seconds and settled. All traces start from it.
    services : tuple
        The top-level resources that serve clients.
    inactive : tuple of str
        Services that are configured but not running, and therefore not analyzed.
    inactive_members : tuple of str
        Group members that are not running although the rest of their service is.
    fault_count : int
        The number of single faults.

    Examples
    --------
    >>> from hasim import Session
    >>> search = OutageSearch(Session("tutorial"))
    >>> _ = list(search.run(lambda: False, max_depth=1))
    >>> search.list_findings()[0].key
    'cut:node1:node2 web=twice'
    >>> search.assess().verdict
    <Verdict.FAIL: 'fail'>
    """

    def __init__(
        self, session: Replay, executor: Executor | None = None, *, max_downtime: float = DEFAULT_MAX_DOWNTIME_SECONDS
    ) -> None:
        self.max_downtime = max_downtime
        self.session = session = session.fork()
        session.apply({"wait": WARMUP_SECONDS})
        session.apply({"settle": True})
        self._runner = InjectionRunner(session, executor)
        self.nodes = session.nodes
        self.services = self._runner.state_space.services
        self.inactive = find_unserved(session.world)
        self.trace_search = TraceSearch(self._runner)
        self.max_depth = 1
        self.inactive_members = find_missing_members(session.world, self.services)
        cib = get_current_cib(session.world)
        self._static_errors: tuple[Mistake, ...] = ()
        self._watchdog_errors = find_watchdog_errors(session.world, cib) if cib is not None else ()
        if cib is not None:
            errors = find_config_errors(schedule(cib, int(session.world.now)))
            self._static_errors = (*(error for error in errors if error.is_certain), *self._watchdog_errors)
        self._faults = (*iter_major_faults(session.world), *iter_minor_faults(session.world))
        self._failed_faults = set(_iter_impossible_failures(session.world, self.services, self._faults))
        self.fault_count = len(self._faults) + len(self._failed_faults)
        self._is_busy = is_busy(Simulation(session.world))
        self._single_faults: dict[Disturbance, InjectionSummary] = {}

    @property
    def initial_world(self) -> World:
        """The settled cluster before any event."""
        return self.session.world

    @property
    def config_errors(self) -> tuple[Mistake, ...]:
        """The errors found so far, such as invalid parameters and slow recoveries. Each has ``describe(lang)``."""
        if self._watchdog_errors:  # The watchdog errors already explain why no node is fenced.
            return self._static_errors
        unfenced = (event.node for event, summary in self._single_faults.items() if summary.hides_failed_fencing)
        slow = find_slow_recoveries(self.initial_world, self.failover_table, self.max_downtime)
        return (*self._static_errors, *map(build_unfenced_error, unfenced if self.services else ()), *slow)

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
        self.max_depth = max_depth
        for _, event, summary in self._runner.inject_all((FaultTrace(), event) for event in self._faults):
            if summary is None:
                self._failed_faults.add(event)
            else:
                self._single_faults[event] = summary
                yield summary
        if self.services and max_depth > 1:
            yield from self.trace_search.iter_steps(max_depth, should_continue)

    def assess(self, lang: str = "en", baseline: Iterable[str] | None = None) -> CheckResult:
        """Return the verdict for the results so far.

        The check fails for an entry of `config_errors`, a service that does not start, or an outage after one fault.
        It is inconclusive until every single fault has been simulated. It is also inconclusive if part of the
        configuration was lost on import, no service runs, the cluster does not settle or differs from the scheduler's
        forecast for an unknown reason, or a worker fails. A check without failures is inconclusive if two nodes would
        race to fence each other.

        Parameters
        ----------
        lang : str, default "en"
            Language of the text.
        baseline : iterable of str, optional
            Keys of accepted findings. If given, every other finding fails the check, even if it needs several events.

        Returns
        -------
        CheckResult
            The verdict, with the failures and the reasons for being inconclusive.

        Examples
        --------
        >>> from hasim import Session
        >>> OutageSearch(Session("tutorial")).assess().verdict
        <Verdict.INCONCLUSIVE: 'inconclusive'>
        """
        findings = self.list_findings()
        required = (
            *(error.key for error in self.config_errors),
            *map(format_inactive_key, (*self.inactive, *self.inactive_members)),
            *(finding.key for finding in findings if finding.is_single_fault),
        )
        sequences = tuple(finding.key for finding in findings if not finding.is_single_fault)
        gaps = (*self.list_import_gaps(lang), *self._iter_search_gaps(lang))
        result = apply_baseline(required, sequences, gaps, None if baseline is None else frozenset(baseline))
        result = replace(result, max_downtime=self.max_downtime)
        # A possible race must not hide a proven failure. With two links, no single fault can cause a race.
        if not result.failures and self.initial_world.network.second is None:
            return replace(result, gaps=(*gaps, *describe_fence_race(self.initial_world, lang)))
        return result

    def list_import_gaps(self, lang: str = "en") -> list[str]:
        """Describe in the language `lang` why the simulated cluster may differ from the imported one."""
        lost = self.session.replay.header.get(INCOMPLETE_KEY) or []
        gaps = [translate("check.gap.import", lang, reason=reason) for reason in lost]
        # A command in the session may have added a setting after the import.
        uses = read_unsimulated_settings(self.session.world).items()
        ignored = [str(use) for use, support in uses if support is SettingSupport.IGNORED]
        if added := [text for text in ignored if not any(text in reason for reason in lost)]:
            gaps.append(translate("check.gap.settings", lang, settings=", ".join(added)))
        if differences := self._unexplained_differences:
            example, reason = differences[0].describe(lang), differences[0].describe_reason(lang)
            gaps.append(translate("check.gap.forecast", lang, count=len(differences), example=example, reason=reason))
        return [*gaps, translate("check.gap.unsettled", lang)] if self._is_busy else gaps

    @cached_property
    def _unexplained_differences(self) -> list[ForecastDifference]:
        header = self.session.replay.header
        if self.session.replay.scenario != "own" or not header.get("cib"):
            return []
        if self._watchdog_errors and not self.services:  # Pacemaker has shut down, for a known reason.
            return []
        comparison = ForecastComparison(Cib.parse(header["cib"]), self.session.replay.scenario_world)
        return [difference for difference in comparison.differences if not difference.explained]

    def _iter_search_gaps(self, lang: str) -> Iterator[str]:
        if not self.services:
            yield translate("check.gap.idle", lang)
        elif untried := self.fault_count - len(self._single_faults) - len(self._failed_faults):
            yield translate("check.gap.untested", lang, count=untried)
        if failed := sorted(self._failed_faults):
            examples = format_list([event.describe(lang) for event in failed[:MAX_NAMED_FAULTS]], lang)
            yield translate("check.gap.failed", lang, count=len(failed), faults=examples)
        if self._runner.worker_error:
            yield translate("check.gap.worker", lang, error=self._runner.worker_error)

    def list_findings(self) -> list[OutageFinding]:
        """Return the outages found so far.

        Returns
        -------
        list of OutageFinding
            Single faults come first, followed by sequences. Similar sequences are merged.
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
        return format_session_file(self.session.replay.header, [SessionInput(entry.action) for entry in inputs])


def _iter_impossible_failures(
    world: World, services: Iterable[Service], faults: Iterable[Disturbance]
) -> Iterator[Disturbance]:
    """Yield a failure event for each running resource that has no failure event in `faults`."""
    breakable = {event.other for event in faults if event.kind == "fails"}
    for part in (part for service in services for part in service.parts if part.id not in breakable):
        running = (name for name, machine in world.machines.items() if machine.on and part.is_running(machine))
        yield Disturbance("fails", next(running, ""), part.id)


def format_inactive_key(name: str) -> str:
    """Return the baseline key of a resource that does not start."""
    return f"begins {name}={ServiceVerdict.DOWN}"


HARMLESS_CONFLICTS: Final = (ServicePartKind.PROGRAM,)
"""The kinds of resources that can be multiple-active without affecting clients."""


def compute_severity_key(finding: OutageFinding) -> tuple[bool, bool, int]:
    """Return a sort key that puts data corruption first, then outages that clients notice, then shorter traces."""
    outcomes = finding.trace.outcomes
    corrupts = any(outcome.conflict is ServicePartKind.DATA for outcome in outcomes)
    harmless = all(
        outcome.verdict is ServiceVerdict.MULTIPLE_ACTIVE and outcome.conflict in HARMLESS_CONFLICTS
        for outcome in outcomes
    )
    return not corrupts, harmless, len(finding.trace.events)
