"""What a check has found, as plain values: what every format is made of."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Collection, Hashable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Final

from hasim.analysis.advisories import Bite
from hasim.analysis.diagnosis import Reason, why_silent
from hasim.analysis.failover_table import Row, likeness
from hasim.analysis.fault_injection import Verdict
from hasim.analysis.outage_search import Check, Finding
from hasim.analysis.static_failover import decided, parts
from hasim.cib.timestamp import moment_of
from hasim.i18n import say
from hasim.importers import Taken
from hasim.pacemaker.services import stopped

MOST_SINGLE: Final = 20
"""Nobody reads more findings of single faults: then those that are alike are told as one."""
MOST_ASKED: Final = 20
"""Series whose causes are worked out."""


@dataclass(frozen=True, slots=True)
class Told:
    """A finding with its cause and what would have prevented it. `session` plays it; `file` is where that was saved.

    `like` is the key of a finding before it with which it is told, as it has the same cause or differs only in its
    machines.
    """

    finding: Finding
    why: str = ""
    prevention: str = ""
    session: str = ""
    file: str = ""
    like: str = ""


@dataclass(frozen=True, slots=True)
class Result:
    """A check that has ended, or was ended. `length` is that of the series that were tried last, `left` how many worlds
    nobody went on from; `left` is -1 where nothing could run here and only the scheduler was asked."""

    nodes: tuple[str, ...]
    services: tuple[str, ...]
    silent: tuple[str, ...]
    table: tuple[Row, ...]
    told: tuple[Told, ...] = ()
    faults: int = 0
    tried: int = 0
    length: int = 1
    left: int = 0
    longest: int = 1
    remarks: tuple[str, ...] = ()
    """What somebody has to know of how the configuration was taken in."""
    bites: tuple[Bite, ...] = ()
    silent_why: Reason = field(default_factory=Reason)
    """The cause for the first of `silent`, and what helps."""
    unexplained: int = 0
    """How many causes, and costs of settings, were not worked out, because there was no time."""

    @property
    def lost(self) -> tuple[str, ...]:
        """What a baseline would have to accept for the single faults that take a service down.

        What does not even start needs no fault.
        """
        single = [each.finding.key for each in self.told if each.finding.single]
        begun = [f"begins {name}={Verdict.DOWN}" for name in self.silent]
        return (*begun, *(single if self.left >= 0 else filter(None, map(_key, self.table))))

    def keys(self) -> tuple[str, ...]:
        """Everything that a baseline may accept."""
        return tuple(dict.fromkeys([*self.lost, *(each.finding.key for each in self.told)]))

    def refused(self, accepted: Collection[str] | None) -> tuple[str, ...]:
        """What the check fails for: all of `lost`; with a baseline, all that is not in it."""
        return self.lost if accepted is None else tuple(key for key in self.keys() if key not in accepted)

    def left_out(self, lang: str) -> list[str]:
        """What was not tried."""
        if self.left < 0:
            return [say("check.left.static", lang)]
        found = []
        if len(self.table) < self.faults:
            found.append(say("check.left.faults", lang, count=self.faults - len(self.table)))
        elif self.left:
            found.append(say("check.left.series", lang, tried=self.tried, length=self.length, left=self.left))
        if self.unexplained:
            found.append(say("check.left.causes", lang, count=self.unexplained))
        return [*found, say("check.left.always", lang, longest=self.longest)]


def _key(row: Row) -> str:
    lost = ",".join(f"{each.service}={each.verdict}" for each in row.outcomes if each.verdict.lost)
    return f"{row.event.key} {lost}" if lost else ""


def _alike(found: Sequence[Finding]) -> Mapping[int, int]:
    """Which single faults are told with an earlier one, by their places; none unless there are too many."""
    single = [(number, each.way) for number, each in enumerate(found) if each.single]
    firsts: dict[Hashable, int] = {}
    alike = {number: firsts.setdefault(likeness(way.events[0], way.outcomes), number) for number, way in single}
    return {number: first for number, first in alike.items() if number != first} if len(single) > MOST_SINGLE else {}


def _same_trouble(found: Sequence[Finding], causes: Mapping[int, Reason]) -> Mapping[int, int]:
    """Which findings have a cause that an earlier one has too, and take down the same services, by their places."""
    firsts: dict[Hashable, int] = {}
    same: dict[int, int] = {}
    losses: dict[int, set[Hashable]] = {}
    for number in sorted(causes, key=lambda one: (len(found[one].way.events), one)):
        lost: set[Hashable] = {(each.service, each.verdict, each.kind) for each in found[number].way.outcomes}
        keys = causes[number].facts
        first = next((firsts[key] for key in keys if key in firsts and lost <= losses[firsts[key]]), number)
        losses[number] = lost
        if first != number:
            same[number] = first
        for key in keys:
            firsts.setdefault(key, first)
    return same


def _asked(found: Sequence[Finding], alike: Collection[int]) -> list[int]:
    """The places of the findings whose causes are worked out: first one of each kind, then the second ones."""
    order, kinds = [], Counter[str]()
    for number, each in enumerate(found):
        if number not in alike:
            kind = each.way.events[0].kind if each.single else ""
            kinds[kind] += 1
            if each.single or kinds[kind] <= MOST_ASKED:
                order.append((kinds[kind], number))
    return [number for _, number in sorted(order)]


def result_of(check: Check, lang: str, more: Callable[[], bool], status: Callable[[str], None]) -> Result:
    """What a check has found until now, with causes and what settings cost.

    These are worked out here while `more` says so; KeyboardInterrupt ends that too. `status` is told how far it is.
    """
    found = check.findings()
    alike = _alike(found)
    asked = _asked(found, alike)
    causes: dict[int, Reason] = {}
    bites: dict[str, Bite] = {}

    def explained() -> Iterator[None]:
        for number, cause in zip(asked, check.causes((found[number] for number in asked), lang), strict=True):
            causes[number] = cause
            yield
        for some in check.bites():
            for each in some:
                bites.setdefault(each.key, each)
            yield

    def go_on() -> None:
        status(say("check.doing.causes", lang, done=done, count=count))
        if not more():
            raise TimeoutError

    done, count = 0, len(asked) + len(check.nodes) + 1
    check.search.player.waiting = go_on
    with suppress(KeyboardInterrupt, TimeoutError):
        go_on()
        for _ in explained():
            done += 1
            go_on()
    told = []
    same = _same_trouble(found, causes)
    alike = {**same, **{number: same.get(first, first) for number, first in alike.items()}}
    for number in sorted(range(len(found)), key=lambda one: (one in alike, not found[one].single)):
        like = found[alike[number]].key if number in alike else ""
        reason = causes.get(number, Reason())
        told.append(Told(found[number], reason.why, reason.prevention, check.saved(found[number]), like=like))
    search = check.search
    return Result(
        nodes=check.nodes,
        services=tuple(each.name for each in check.services),
        silent=check.silent,
        table=check.table,
        told=tuple(told),
        faults=check.faults,
        tried=search.tried,
        length=search.length,
        left=search.left,
        longest=check.longest,
        bites=tuple(bites.values()),
        silent_why=why_silent(check.start, check.silent, lang),
        unexplained=count - done,
    )


def result_of_file(taken: Taken) -> Result:
    """What the scheduler says of a configuration that cannot run here."""
    table = decided(taken)
    names = tuple(each.service for each in table[0].outcomes) if table else ()
    idle = {*names, *stopped(taken.cib, moment_of(taken.cib))}
    silent = tuple(name for name in parts(taken) if name not in idle)
    return Result(taken.nodes, names, silent, table, faults=len(table), left=-1)
