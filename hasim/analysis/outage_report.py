"""What a check has found, as plain values: what every format is made of."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Collection, Hashable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Final

from hasim.analysis.advisories import ConfigAdvisory
from hasim.analysis.diagnosis import Diagnosis, diagnose_inactive
from hasim.analysis.failover_table import FailoverRow, similarity_key
from hasim.analysis.fault_injection import ServiceVerdict
from hasim.analysis.outage_search import OutageFinding, OutageSearch
from hasim.analysis.static_failover import build_static_table, map_service_primitives
from hasim.cib.timestamp import read_timestamp
from hasim.i18n import translate
from hasim.importers import ImportedConfig
from hasim.pacemaker.services import find_stopped_ids

MAX_UNGROUPED_FINDINGS: Final = 20
"""Nobody reads more findings of single faults: then those that are alike are told as one."""
MAX_DIAGNOSED_TRACES: Final = 20
"""Series whose causes are worked out."""


@dataclass(frozen=True, slots=True)
class ExplainedFinding:
    """A finding with its cause and what would have prevented it. `session` plays it; `file` is where that was saved.

    `like` is the key of a finding before it with which it is told, as it has the same cause or differs only in its
    machines.
    """

    finding: OutageFinding
    cause: str = ""
    prevention: str = ""
    session: str = ""
    file: str = ""
    grouped_under: str = ""


@dataclass(frozen=True, slots=True)
class OutageReport:
    """A check that has ended, or was ended. `length` is that of the series that were tried last, `left` how many worlds
    nobody went on from; `left` is -1 where nothing could run here and only the scheduler was asked."""

    nodes: tuple[str, ...]
    services: tuple[str, ...]
    inactive: tuple[str, ...]
    table: tuple[FailoverRow, ...]
    findings: tuple[ExplainedFinding, ...] = ()
    fault_count: int = 0
    injection_count: int = 0
    depth: int = 1
    unexpanded: int = 0
    max_depth: int = 1
    warnings: tuple[str, ...] = ()
    """What somebody has to know of how the configuration was taken in."""
    advisories: tuple[ConfigAdvisory, ...] = ()
    inactive_diagnosis: Diagnosis = field(default_factory=Diagnosis)
    """The cause for the first of `silent`, and what helps."""
    unexplained: int = 0
    """How many causes, and costs of settings, were not worked out, because there was no time."""

    @property
    def single_fault_keys(self) -> tuple[str, ...]:
        """What a baseline would have to accept for the single faults that take a service down.

        What does not even start needs no fault.
        """
        single = [each.finding.key for each in self.findings if each.finding.is_single_fault]
        begun = [f"begins {name}={ServiceVerdict.DOWN}" for name in self.inactive]
        return (*begun, *(single if self.unexpanded >= 0 else filter(None, map(_build_row_key, self.table))))

    def list_keys(self) -> tuple[str, ...]:
        """Everything that a baseline may accept."""
        return tuple(dict.fromkeys([*self.single_fault_keys, *(each.finding.key for each in self.findings)]))

    def list_failures(self, accepted: Collection[str] | None) -> tuple[str, ...]:
        """What the check fails for: all of `lost`; with a baseline, all that is not in it."""
        return (
            self.single_fault_keys
            if accepted is None
            else tuple(key for key in self.list_keys() if key not in accepted)
        )

    def describe_limits(self, lang: str) -> list[str]:
        """What was not tried."""
        if self.unexpanded < 0:
            return [translate("check.left.static", lang)]
        found = []
        if len(self.table) < self.fault_count:
            found.append(translate("check.left.faults", lang, count=self.fault_count - len(self.table)))
        elif self.unexpanded:
            found.append(
                translate(
                    "check.left.series",
                    lang,
                    count=self.injection_count,
                    length=self.depth,
                    left=translate("check.situations", lang, count=self.unexpanded),
                )
            )
        if self.unexplained:
            found.append(translate("check.left.causes", lang, count=self.unexplained))
        return [*found, translate("check.left.always", lang, count=self.max_depth)]


def _build_row_key(row: FailoverRow) -> str:
    lost = ",".join(f"{each.service}={each.verdict}" for each in row.outcomes if each.verdict.is_outage)
    return f"{row.event.key} {lost}" if lost else ""


def _group_similar(found: Sequence[OutageFinding]) -> Mapping[int, int]:
    """Which single faults are told with an earlier one, by their places; none unless there are too many."""
    single = [(number, each.trace) for number, each in enumerate(found) if each.is_single_fault]
    firsts: dict[Hashable, int] = {}
    alike = {number: firsts.setdefault(similarity_key(way.events[0], way.outcomes), number) for number, way in single}
    return (
        {number: first for number, first in alike.items() if number != first}
        if len(single) > MAX_UNGROUPED_FINDINGS
        else {}
    )


def _group_by_cause(found: Sequence[OutageFinding], causes: Mapping[int, Diagnosis]) -> Mapping[int, int]:
    """Which findings have a cause that an earlier one has too, and take down the same services, by their places."""
    firsts: dict[Hashable, int] = {}
    same: dict[int, int] = {}
    losses: dict[int, set[Hashable]] = {}
    for number in sorted(causes, key=lambda one: (len(found[one].trace.events), one)):
        lost: set[Hashable] = {(each.service, each.verdict, each.conflict) for each in found[number].trace.outcomes}
        keys = causes[number].facts
        first = next((firsts[key] for key in keys if key in firsts and lost <= losses[firsts[key]]), number)
        losses[number] = lost
        if first != number:
            same[number] = first
        for key in keys:
            firsts.setdefault(key, first)
    return same


def _select_for_diagnosis(found: Sequence[OutageFinding], alike: Collection[int]) -> list[int]:
    """The places of the findings whose causes are worked out: first one of each kind, then the second ones."""
    order, kinds = [], Counter[str]()
    for number, each in enumerate(found):
        if number not in alike:
            kind = each.trace.events[0].kind if each.is_single_fault else ""
            kinds[kind] += 1
            if each.is_single_fault or kinds[kind] <= MAX_DIAGNOSED_TRACES:
                order.append((kinds[kind], number))
    return [number for _, number in sorted(order)]


def build_report(
    check: OutageSearch, lang: str, more: Callable[[], bool], status: Callable[[str], None]
) -> OutageReport:
    """What a check has found until now, with causes and what settings cost.

    These are worked out here while `more` says so; KeyboardInterrupt ends that too. `status` is told how far it is.
    """
    found = check.list_findings()
    alike = _group_similar(found)
    asked = _select_for_diagnosis(found, alike)
    causes: dict[int, Diagnosis] = {}
    bites: dict[str, ConfigAdvisory] = {}

    def explained() -> Iterator[None]:
        for number, cause in zip(asked, check.diagnose((found[number] for number in asked), lang), strict=True):
            causes[number] = cause
            yield
        for some in check.iter_advisories():
            for each in some:
                bites.setdefault(each.key, each)
            yield

    def go_on() -> None:
        status(translate("check.doing.causes", lang, done=done, count=count))
        if not more():
            raise TimeoutError

    done, count = 0, len(asked) + len(check.nodes) + 1
    check.trace_search.runner.on_wait = go_on
    with suppress(KeyboardInterrupt, TimeoutError):
        go_on()
        for _ in explained():
            done += 1
            go_on()
    told = []
    same = _group_by_cause(found, causes)
    alike = {**same, **{number: same.get(first, first) for number, first in alike.items()}}
    for number in sorted(range(len(found)), key=lambda one: (one in alike, not found[one].is_single_fault)):
        like = found[alike[number]].key if number in alike else ""
        reason = causes.get(number, Diagnosis())
        told.append(
            ExplainedFinding(
                found[number],
                reason.cause,
                reason.prevention,
                check.dump_trace(found[number].trace),
                grouped_under=like,
            )
        )
    search = check.trace_search
    return OutageReport(
        nodes=check.nodes,
        services=tuple(each.name for each in check.services),
        inactive=check.inactive,
        table=check.failover_table,
        findings=tuple(told),
        fault_count=check.fault_count,
        injection_count=search.injection_count,
        depth=search.depth,
        unexpanded=search.unexpanded,
        max_depth=check.max_depth,
        advisories=tuple(bites.values()),
        inactive_diagnosis=diagnose_inactive(check.initial_world, check.inactive, lang),
        unexplained=count - done,
    )


def build_static_report(taken: ImportedConfig) -> OutageReport:
    """What the scheduler says of a configuration that cannot run here."""
    table = build_static_table(taken)
    names = tuple(each.service for each in table[0].outcomes) if table else ()
    idle = {*names, *find_stopped_ids(taken.cib, read_timestamp(taken.cib))}
    silent = tuple(name for name in map_service_primitives(taken) if name not in idle)
    return OutageReport(taken.nodes, names, silent, table, fault_count=len(table), unexpanded=-1)
