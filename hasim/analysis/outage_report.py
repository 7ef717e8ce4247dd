"""Collect the results of an outage search as plain data for the formatters."""

from collections import Counter
from collections.abc import Callable, Collection, Hashable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from typing import Final

from hasim.analysis.avoidable_interruptions import AvoidableInterruption
from hasim.analysis.diagnosis import NO_FENCING, NO_MONITOR, Diagnosis, diagnose_inactive
from hasim.analysis.failover_table import FailoverRow, build_static_table, map_service_primitives, similarity_key
from hasim.analysis.outage_search import (
    OutageFinding,
    OutageSearch,
    compute_severity_key,
    format_inactive_key,
)
from hasim.analysis.verdict import CheckResult, Verdict, apply_baseline
from hasim.core.cib.timestamp import read_timestamp
from hasim.core.scheduler import schedule
from hasim.explain.mistakes.checks import Mistake, find_config_errors
from hasim.i18n import translate
from hasim.importers import ImportedConfig
from hasim.simulator.stack.status.service_availability import ServiceMonitor, find_stopped_ids

MAX_UNGROUPED_FINDINGS: Final = 20
"""Above this number of single-fault findings, similar ones are grouped."""
MAX_DIAGNOSED_TRACES: Final = 20
"""Maximum number of sequences to diagnose."""


@dataclass(frozen=True, slots=True)
class ExplainedFinding:
    """A finding with its cause and prevention.

    `session` is the text of a session file that reproduces the finding, and `file` is the name of that file.
    `grouped_under` is the key of an earlier finding that has the same cause or differs only in its nodes.
    """

    finding: OutageFinding
    cause: str = ""
    prevention: str = ""
    session: str = ""
    file: str = ""
    grouped_under: str = ""


@dataclass(frozen=True, slots=True)
class OutageReport:
    """The results of a finished or interrupted search. `unexpanded` is -1 if only the scheduler was consulted."""

    nodes: tuple[str, ...]
    services: tuple[str, ...]
    inactive: tuple[str, ...]
    table: tuple[FailoverRow, ...]
    result: CheckResult
    keys: tuple[str, ...] = ()
    """All keys that a baseline can accept."""
    findings: tuple[ExplainedFinding, ...] = ()
    injection_count: int = 0
    depth: int = 1
    unexpanded: int = 0
    max_depth: int = 1
    warnings: tuple[str, ...] = ()
    """Warnings from importing the configuration."""
    config_errors: tuple[Mistake, ...] = ()
    assumptions: tuple[str, ...] = ()
    advisories: tuple[AvoidableInterruption, ...] = ()
    inactive_diagnosis: Diagnosis = field(default_factory=Diagnosis)
    """The cause and remedy for the first inactive service."""
    placement: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    """The nodes that provide each service before any fault; empty if only the scheduler was consulted."""
    unexplained: int = 0
    """The number of diagnoses and advisory checks skipped for lack of time."""

    def describe_limits(self, lang: str) -> list[str]:
        """Describe what the search did not cover."""
        if self.unexpanded < 0:
            return [translate("check.limit.static", lang)]
        limits = []
        if self.unexpanded:
            limits.append(translate("check.limit.sequences", lang, count=self.injection_count, length=self.depth))
        if self.unexplained:
            limits.append(translate("check.limit.causes", lang, count=self.unexplained))
        return [*limits, translate("check.limit.always", lang, count=self.max_depth)]


def _build_row_key(row: FailoverRow) -> str:
    lost = ",".join(f"{outcome.service}={outcome.verdict}" for outcome in row.outcomes if outcome.verdict.is_outage)
    return f"{row.event.key} {lost}" if lost else ""


def _group_similar(findings: Sequence[OutageFinding]) -> Mapping[int, int]:
    """Map the index of each single-fault finding to the index of an earlier, similar finding.

    Findings are grouped only if there are too many to list.
    """
    single = [(index, finding.trace) for index, finding in enumerate(findings) if finding.is_single_fault]
    firsts: dict[Hashable, int] = {}
    leaders = {
        index: firsts.setdefault(similarity_key(trace.events[0], trace.outcomes), index) for index, trace in single
    }
    return (
        {index: first for index, first in leaders.items() if index != first}
        if len(single) > MAX_UNGROUPED_FINDINGS
        else {}
    )


def _compute_rank(finding: OutageFinding) -> tuple[object, ...]:
    """Return a sort key that puts single faults before sequences, and then orders by severity."""
    return not finding.is_single_fault, *compute_severity_key(finding)


def _group_by_cause(findings: Sequence[OutageFinding], diagnoses: Mapping[int, Diagnosis]) -> Mapping[int, int]:
    """Map the index of each finding to the index of an earlier finding with the same cause and lost services."""
    firsts: dict[Hashable, int] = {}
    leaders: dict[int, int] = {}
    losses: dict[int, set[Hashable]] = {}
    for index in sorted(diagnoses, key=lambda position: _compute_rank(findings[position])):
        lost: set[Hashable] = {
            (outcome.service, outcome.verdict, outcome.conflict) for outcome in findings[index].trace.outcomes
        }
        keys = diagnoses[index].facts
        if NO_MONITOR in keys:  # These two causes are the same for every service.
            lost = set()
        elif NO_FENCING in keys:
            lost = {item.service for item in findings[index].trace.outcomes if item.conflict is None}
        first = next((firsts[key] for key in keys if key in firsts and lost <= losses[firsts[key]]), index)
        losses[index] = lost
        if first != index:
            leaders[index] = first
        for key in keys:
            firsts.setdefault(key, first)
    return leaders


def _select_for_diagnosis(findings: Sequence[OutageFinding], grouped: Collection[int]) -> list[int]:
    """Return the indices of the findings to diagnose, alternating between the kinds of findings."""
    order, kinds = [], Counter[str]()
    for index, finding in enumerate(findings):
        if index not in grouped:
            kind = finding.trace.events[0].kind if finding.is_single_fault else ""
            kinds[kind] += 1
            if finding.is_single_fault or kinds[kind] <= MAX_DIAGNOSED_TRACES:
                order.append((kinds[kind], index))
    return [index for _, index in sorted(order)]


def build_report(
    search: OutageSearch,
    lang: str,
    should_continue: Callable[[], bool],
    status: Callable[[str], None],
    baseline: frozenset[str] | None = None,
) -> OutageReport:
    """Diagnose the findings so far and collect advisories.

    The work stops early on KeyboardInterrupt or when `should_continue` returns False. `status` receives progress text.
    """
    findings = search.list_findings()
    leaders = _group_similar(findings)
    selected = _select_for_diagnosis(findings, leaders)
    diagnoses: dict[int, Diagnosis] = {}
    advisories: dict[str, AvoidableInterruption] = {}

    def explained() -> Iterator[None]:
        for index, cause in zip(selected, search.diagnose((findings[index] for index in selected), lang), strict=True):
            diagnoses[index] = cause
            yield
        for batch in search.iter_advisories():
            for advisory in batch:
                advisories.setdefault(advisory.key, advisory)
            yield

    def go_on() -> None:
        status(translate("check.progress.causes", lang, done=done, count=count))
        if not should_continue():
            raise TimeoutError

    done, count = 0, len(selected) + len(search.nodes) + 1
    search.trace_search.runner.on_wait = go_on
    with suppress(KeyboardInterrupt, TimeoutError):
        go_on()
        for _ in explained():
            done += 1
            go_on()
    explained_findings = []
    same_cause = _group_by_cause(findings, diagnoses)
    leaders = {**same_cause, **{index: same_cause.get(first, first) for index, first in leaders.items()}}
    for index in sorted(
        range(len(findings)), key=lambda position: (position in leaders, _compute_rank(findings[position]))
    ):
        leader_key = findings[leaders[index]].key if index in leaders else ""
        diagnosis = diagnoses.get(index, Diagnosis())
        explained_findings.append(
            ExplainedFinding(
                findings[index],
                diagnosis.cause,
                diagnosis.prevention,
                search.dump_trace(findings[index].trace),
                grouped_under=leader_key,
            )
        )
    trace_search, inactive = search.trace_search, (*search.inactive, *search.inactive_members)
    states = ServiceMonitor(search.services).assess(search.initial_world.machines, search.initial_world.network)
    return OutageReport(
        nodes=search.nodes,
        services=tuple(service.name for service in search.services),
        inactive=inactive,
        table=search.failover_table,
        result=search.assess(lang, baseline),
        keys=search.assess(lang, baseline=()).failures,
        findings=tuple(explained_findings),
        injection_count=trace_search.injection_count,
        depth=trace_search.depth,
        unexpanded=trace_search.unexpanded,
        max_depth=search.max_depth if trace_search.injection_count or trace_search.unexpanded else 1,
        config_errors=search.config_errors,
        advisories=tuple(advisories.values()),
        inactive_diagnosis=diagnose_inactive(search.initial_world, inactive, lang),
        placement={service.name: state.by for service, state in zip(search.services, states, strict=True)},
        unexplained=count - done,
    )


def build_static_report(config: ImportedConfig, lang: str, baseline: frozenset[str] | None) -> OutageReport:
    """Build the report for a configuration that only the scheduler can evaluate. The verdict is never PASS."""
    table = build_static_table(config)
    names = tuple(outcome.service for outcome in table[0].outcomes) if table else ()
    accounted = {*names, *find_stopped_ids(config.cib, read_timestamp(config.cib))}
    inactive = tuple(name for name in map_service_primitives(config) if name not in accounted)
    decision = schedule(config.cib, read_timestamp(config.cib))
    errors = tuple(error for error in find_config_errors(decision) if error.is_certain)
    keys = (
        *(error.key for error in errors),
        *map(format_inactive_key, inactive),
        *filter(None, map(_build_row_key, table)),
    )
    gaps = [translate("check.gap.import", lang, reason=reason) for reason in config.list_gaps(lang)]
    gaps += [] if names else [translate("check.gap.idle", lang)]
    result = apply_baseline(keys, (), tuple(gaps), baseline)
    if result.verdict is Verdict.PASS:
        result = replace(result, gaps=(translate("check.gap.static", lang),))
    return OutageReport(config.nodes, names, inactive, table, result, keys, config_errors=errors, unexpanded=-1)
