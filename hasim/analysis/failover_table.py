"""The failover table: what each fault does to each service."""

from __future__ import annotations

from collections.abc import Hashable, Iterable, Sequence
from dataclasses import dataclass, replace
from typing import Final

from hasim.analysis.fault_injection import ServiceOutcome, ServiceVerdict
from hasim.analysis.faults import Disturbance

MAX_GROUPS: Final = 30
"""Nobody reads a longer table: then lines that are alike are told as one."""


@dataclass(frozen=True, slots=True)
class FailoverRow:
    """A line of the failover table: a fault, and what becomes of each service."""

    event: Disturbance
    outcomes: tuple[ServiceOutcome, ...]

    @property
    def is_harmless(self) -> bool:
        """Whether no user notices."""
        return all(each.verdict is ServiceVerdict.STAYS for each in self.outcomes)


@dataclass(frozen=True, slots=True)
class FailoverRowGroup:
    """Rows that are told as one: the same kind of fault at the same place with the same end.

    `like` is how many more faults this line stands for, elsewhere in the cluster.
    """

    rows: tuple[FailoverRow, ...]
    similar_count: int = 0

    @property
    def outcomes(self) -> tuple[ServiceOutcome, ...]:
        """What becomes of each service, with the longest wait of all rows."""
        return tuple(
            max(each, key=lambda one: one.downtime or 0) for each in zip(*(r.outcomes for r in self.rows), strict=True)
        )


def group_rows(rows: Iterable[FailoverRow]) -> list[FailoverRowGroup]:
    """The rows in their order, those that are alike put together."""
    found: dict[Hashable, list[FailoverRow]] = {}
    for row in rows:
        ends = tuple((each.service, each.verdict, each.nodes, each.conflict) for each in row.outcomes)
        found.setdefault((location_key(row.event), ends), []).append(row)
    return [FailoverRowGroup(tuple(each)) for each in found.values()]


def location_key(event: Disturbance) -> Hashable:
    """What has to be the same to be told at once: several processes or resources of one machine are."""
    return (event.kind, event.node, event.times) if event.kind in ("killed", "fails") else event


def similarity_key(event: Disturbance, outcomes: Iterable[ServiceOutcome]) -> Hashable:
    """Equal for faults that take services down in the same way, and differ only in the machines that they happen to.

    Which services run twice depends on those machines; one that is lost in another way has a reason of its own.
    """
    ends = (
        (one.verdict, one.conflict, one.verdict is not ServiceVerdict.MULTIPLE_ACTIVE and one.service)
        for one in outcomes
        if one.verdict.is_outage
    )
    return event.kind, event.kind != "cut" and event.other, event.times, frozenset(ends)


def condense_groups(found: Sequence[FailoverRowGroup]) -> Sequence[FailoverRowGroup]:
    """The same lines unless there are too many; then of those that are alike the one with the longest wait.

    Who takes over from whom is always told.
    """
    if len(found) <= MAX_GROUPS:
        return found
    alike: dict[Hashable, list[FailoverRowGroup]] = {}
    for line in found:
        alike.setdefault(_group_similarity_key(line), []).append(line)
    return [_pick_representative(each) for each in alike.values()]


def _group_similarity_key(line: FailoverRowGroup) -> Hashable:
    event, ends = line.rows[0].event, line.rows[0].outcomes
    if any(each.verdict.is_outage for each in ends):
        return similarity_key(event, ends)
    if any(each.verdict is ServiceVerdict.MOVES for each in ends):
        return event
    processes = frozenset(row.event.other for row in line.rows if event.kind == "killed")
    return event.kind, event.times, processes, line.rows[0].is_harmless


def _pick_representative(alike: Sequence[FailoverRowGroup]) -> FailoverRowGroup:
    """The first of those that take services down, else the one with the longest wait."""
    lost = any(each.verdict.is_outage for each in alike[0].outcomes)
    told = alike[0] if lost else max(alike, key=lambda line: max(each.downtime or 0 for each in line.outcomes))
    return replace(told, similar_count=sum(len(line.rows) for line in alike) - len(told.rows))
