"""What a change of the configuration makes better and worse: two failover tables, fault by fault.

Faults are matched by the names of machines, resources and hosts. Where a service has moved its home, what happens to
the new one is compared with what happened to the old one: that it is somewhere else is no harm.
"""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterable, Iterator
from dataclasses import dataclass, replace
from enum import StrEnum
from typing import Final

from hasim.analysis.config_diff.evaluators import BEGINS, FOUND_BY_MONITORS, Decided, Played, Running, Side
from hasim.analysis.failover_table import place
from hasim.analysis.fault_injection import Outcome, Verdict
from hasim.analysis.faults import Event
from hasim.importers import Mode, Taken

INTERRUPTED: Final = 0.2
"""Seconds without the service after which connections are lost."""
NOTICED: Final = 5
"""Seconds by which a wait has to change before anybody speaks of it,"""
FACTOR: Final = 1.5
"""and how many times as long the longer one has to be."""


class Kind(StrEnum):
    """What a change does to a service. `ADDED` and `GONE`: harm by a fault that the other configuration cannot have."""

    WORSE = "worse"
    BETTER = "better"
    SLOWER = "slower"
    FASTER = "faster"
    ADDED = "added"
    GONE = "gone"


@dataclass(frozen=True, slots=True)
class Change:
    """What becomes of services after a fault, in the old and in the new configuration.

    `events` are faults of one place with the same end. What was played is None where the fault cannot happen.
    """

    kind: Kind
    services: tuple[str, ...]
    events: tuple[Event, ...]
    old: Played | None
    new: Played | None

    @property
    def harm(self) -> int:
        """How bad the worse of the two outcomes is."""
        return max(each.harm for each in (self.old, self.new) if each is not None)


@dataclass(frozen=True, slots=True)
class Moved:
    """A service that another machine serves to begin with."""

    service: str
    old: str
    new: str

    def before(self, event: Event, known: Iterable[Event]) -> Event:
        """What the event was in the old configuration, of those `known`: the service's home keeps its part."""
        if event.among:
            hit = self.new in event.among
            alike = (one for one in (event, *known) if one.kind == event.kind and (self.old in one.among) is hit)
            return next(alike, event)
        names = {self.old: self.new, self.new: self.old}
        node, other = names.get(event.node, event.node), names.get(event.other, event.other)
        return replace(event, node=node, other=other)


@dataclass(frozen=True, slots=True)
class Comparison:
    """All that differs, the worst first."""

    old: Side
    new: Side
    changes: tuple[Change, ...]
    moved: tuple[Moved, ...]
    faults: tuple[Event, ...]
    """The faults that were played on both."""
    left: int = 0
    """How many were not, because it was interrupted."""

    def of(self, kind: Kind) -> tuple[Change, ...]:
        """The changes of a kind."""
        return tuple(each for each in self.changes if each.kind is kind)

    @property
    def only_old(self) -> tuple[str, ...]:
        """The machines and services that only the old configuration has."""
        return _missing(self.old, self.new)

    @property
    def only_new(self) -> tuple[str, ...]:
        """Those that only the new one has."""
        return _missing(self.new, self.old)

    @property
    def silent(self) -> tuple[str, ...]:
        """What both configure and neither starts."""
        return tuple(name for name in self.new.silent if name in self.old.silent)


def _missing(one: Side, other: Side) -> tuple[str, ...]:
    there = {*other.nodes, *other.services, *other.silent}
    return tuple(name for name in (*one.nodes, *one.services, *one.silent) if name not in there)


def sides(old: Taken, new: Taken, lang: str) -> tuple[Side, Side]:
    """Both configurations, asked in the same way: where one of them cannot run here, the scheduler answers for both."""
    if old.mode is new.mode is Mode.LIVE:
        return Running(old, lang), Running(new, lang)
    return Decided(old), Decided(new)


def compared(old: Side, new: Side, progress: Callable[[int, int], None]) -> Comparison:
    """Play every fault of either configuration on both of them. `progress` is called with (faults played, all).

    KeyboardInterrupt ends it; what was found until then is told.
    """
    homes = {name: Moved(name, old.homes[name], new.homes[name]) for name in new.services if _has_moved(name, old, new)}
    faults = list(dict.fromkeys([*new.events, *old.events]))
    found = list(_begun(old, new))
    done = 0
    try:
        for event in faults:
            for name in new.services:
                before = homes[name].before(event, old.events) if name in homes else event
                player = _player(old, before, name) if name in old.services else _nobody
                change = _compared(name, event, player, _player(new, event, name))
                # Whether the new home leads the cluster is no part of the configuration, and shows when a daemon dies.
                if change is not None and (name not in homes or event.kind != "killed" or change.harm):
                    found.append(change)
            done += 1
            progress(done, len(faults))
    except KeyboardInterrupt:
        pass
    order = list(Kind)
    told = sorted(_put_together(_judged(found, frozenset(old.services))), key=lambda one: order.index(one.kind))
    return Comparison(old, new, tuple(told), tuple(homes.values()), tuple(faults[:done]), len(faults) - done)


def _has_moved(name: str, old: Side, new: Side) -> bool:
    one, other = old.homes.get(name), new.homes.get(name)
    return one is not None and other is not None and one != other and one in new.nodes and other in old.nodes


def _begun(old: Side, new: Side) -> Iterator[Change]:
    """Services that one configuration starts and the other one does not, although both have them."""
    for kind, serves, fails in ((Kind.WORSE, old, new), (Kind.BETTER, new, old)):
        for name in serves.services:
            if name in fails.silent:
                served, nobody = Played(Outcome(name, Verdict.STAYS)), fails.idle(name)
                pair = (served, nobody) if kind is Kind.WORSE else (nobody, served)
                yield Change(kind, (name,), (BEGINS,), *pair)


def _player(side: Side, event: Event, service: str) -> Callable[[bool], Played | None]:
    """Plays an event on a configuration: once, or at whatever moment it may happen."""
    return lambda often: side.play(event, often=often).get(service)


def _nobody(_: bool) -> None:
    """The player for a service that is not there."""


def _compared(
    service: str, event: Event, old: Callable[[bool], Played | None], new: Callable[[bool], Played | None]
) -> Change | None:
    """What is different for a service after a fault. A difference counts only if it is not one of the moment."""
    often = event.kind in FOUND_BY_MONITORS
    pair = old(often), new(often)
    if not often and _kind(*pair) is not None:
        pair = old(True), new(True)
    kind = _kind(*pair)
    return Change(kind, (service,), (event,), *pair) if kind is not None else None


def _kind(old: Played | None, new: Played | None) -> Kind | None:
    """What kind of change it is from one outcome to the other; None for none that anybody notices."""
    if old is None or new is None:
        if new is not None and new.harm:
            return Kind.ADDED
        return Kind.GONE if old is not None and old.harm else None
    if new.harm != old.harm:
        return Kind.WORSE if new.harm > old.harm else Kind.BETTER
    before, after = old.outcome.waited, new.outcome.waited
    if new.harm or before is None or after is None or not _noticed(*sorted((before, after))):
        return None
    return Kind.SLOWER if after > before else Kind.FASTER


def _noticed(shorter: float, longer: float) -> bool:
    """Whether anybody notices the difference between two waits (s); that there is one at all, everybody does."""
    if not shorter:
        return longer >= INTERRUPTED
    return longer - shorter >= NOTICED and longer >= FACTOR * shorter


def _judged(found: list[Change], known: frozenset[str]) -> Iterator[Change]:
    """Harm that only one configuration can have counts, unless the other one has as bad a fault of the same kind.

    So a resource that was added may make things worse; one that has another name now, or a machine, does not. `known`
    are the services that both have.
    """
    worst: dict[Hashable, int] = {}
    for each in found:
        key = each.kind, each.services, each.events[0].kind
        worst[key] = max(worst.get(key, 0), each.harm)
    for each in found:
        counts, other = _ALONE.get(each.kind, (each.kind, each.kind))
        alone = counts is not each.kind and known.issuperset(each.services)
        if alone and each.harm > worst.get((other, each.services, each.events[0].kind), 0):
            yield replace(each, kind=counts)
        else:
            yield each


_ALONE: Final = {Kind.ADDED: (Kind.WORSE, Kind.GONE), Kind.GONE: (Kind.BETTER, Kind.ADDED)}


def _put_together(found: Iterable[Change]) -> Iterator[Change]:
    """Changes that are alike as one: several faults of one place, and then several services."""
    by_place = _merged(found, lambda one: (one.services, place(one.events[0])))
    yield from _merged(by_place, lambda one: one.events)


def _merged(found: Iterable[Change], same: Callable[[Change], Hashable]) -> list[Change]:
    groups: dict[Hashable, list[Change]] = {}
    for each in found:
        groups.setdefault((each.kind, same(each), _end(each.old), _end(each.new)), []).append(each)
    return [
        Change(
            one[0].kind,
            tuple(dict.fromkeys(name for each in one for name in each.services)),
            tuple(dict.fromkeys(event for each in one for event in each.events)),
            _worst([each.old for each in one]),
            _worst([each.new for each in one]),
        )
        for one in groups.values()
    ]


def _end(played: Played | None) -> Hashable:
    return played and (played.outcome.verdict, played.outcome.nodes, played.outcome.kind)


def _worst(played: Iterable[Played | None]) -> Played | None:
    return max((each for each in played if each is not None), key=lambda each: each.severity, default=None)
