"""The failover table: what each fault does to each service."""

from __future__ import annotations

from collections.abc import Hashable, Iterable, Sequence
from dataclasses import dataclass, replace
from typing import Final

from hasim.analysis.fault_injection import Outcome, Verdict
from hasim.analysis.faults import Event

MOST_LINES: Final = 30
"""Nobody reads a longer table: then lines that are alike are told as one."""


@dataclass(frozen=True, slots=True)
class Row:
    """A line of the failover table: a fault, and what becomes of each service."""

    event: Event
    outcomes: tuple[Outcome, ...]

    @property
    def quiet(self) -> bool:
        """Whether no user notices."""
        return all(each.verdict is Verdict.STAYS for each in self.outcomes)


@dataclass(frozen=True, slots=True)
class Line:
    """Rows that are told as one: the same kind of fault at the same place with the same end.

    `like` is how many more faults this line stands for, elsewhere in the cluster.
    """

    rows: tuple[Row, ...]
    like: int = 0

    @property
    def outcomes(self) -> tuple[Outcome, ...]:
        """What becomes of each service, with the longest wait of all rows."""
        return tuple(
            max(each, key=lambda one: one.waited or 0) for each in zip(*(r.outcomes for r in self.rows), strict=True)
        )


def lines(rows: Iterable[Row]) -> list[Line]:
    """The rows in their order, those that are alike put together."""
    found: dict[Hashable, list[Row]] = {}
    for row in rows:
        ends = tuple((each.service, each.verdict, each.nodes, each.kind) for each in row.outcomes)
        found.setdefault((place(row.event), ends), []).append(row)
    return [Line(tuple(each)) for each in found.values()]


def place(event: Event) -> Hashable:
    """What has to be the same to be told at once: several processes or resources of one machine are."""
    return (event.kind, event.node, event.times) if event.kind in ("killed", "fails") else event


def likeness(event: Event, outcomes: Iterable[Outcome]) -> Hashable:
    """Equal for faults that take services down in the same way, and differ only in the machines that they happen to.

    Which services run twice depends on those machines; one that is lost in another way has a reason of its own.
    """
    ends = (
        (one.verdict, one.kind, one.verdict is not Verdict.TWICE and one.service)
        for one in outcomes
        if one.verdict.lost
    )
    return event.kind, event.kind != "cut" and event.other, event.times, frozenset(ends)


def shortened(found: Sequence[Line]) -> Sequence[Line]:
    """The same lines unless there are too many; then of those that are alike the one with the longest wait.

    Who takes over from whom is always told.
    """
    if len(found) <= MOST_LINES:
        return found
    alike: dict[Hashable, list[Line]] = {}
    for line in found:
        alike.setdefault(_likeness(line), []).append(line)
    return [_one_for_all(each) for each in alike.values()]


def _likeness(line: Line) -> Hashable:
    event, ends = line.rows[0].event, line.rows[0].outcomes
    if any(each.verdict.lost for each in ends):
        return likeness(event, ends)
    if any(each.verdict is Verdict.MOVES for each in ends):
        return event
    processes = frozenset(row.event.other for row in line.rows if event.kind == "killed")
    return event.kind, event.times, processes, line.rows[0].quiet


def _one_for_all(alike: Sequence[Line]) -> Line:
    """The first of those that take services down, else the one with the longest wait."""
    lost = any(each.verdict.lost for each in alike[0].outcomes)
    told = alike[0] if lost else max(alike, key=lambda line: max(each.waited or 0 for each in line.outcomes))
    return replace(told, like=sum(len(line.rows) for line in alike) - len(told.rows))
