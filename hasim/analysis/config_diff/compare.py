"""What a change of the configuration makes better and worse: two failover tables, fault by fault.

Faults are matched by the names of machines, resources and hosts. Where a service has moved its home, what happens to
the new one is compared with what happened to the old one: that it is somewhere else is no harm.
"""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterable, Iterator
from dataclasses import dataclass, replace
from enum import StrEnum
from typing import Final

from hasim.analysis.config_diff.evaluators import (
    MONITORED_KINDS,
    STARTUP,
    ConfigEvaluator,
    SchedulerEvaluator,
    SimulatedEvaluator,
    WorstOutcome,
)
from hasim.analysis.failover_table import location_key
from hasim.analysis.fault_injection import ServiceOutcome, ServiceVerdict
from hasim.analysis.faults import Disturbance
from hasim.importers import ImportedConfig, ImportMode

MIN_INTERRUPTION: Final = 0.2
"""Seconds without the service after which connections are lost."""
MIN_DIFFERENCE: Final = 5
"""Seconds by which a wait has to change before anybody speaks of it,"""
MIN_RATIO: Final = 1.5
"""and how many times as long the longer one has to be."""


class ChangeKind(StrEnum):
    """What a change does to a service. `ADDED` and `GONE`: harm by a fault that the other configuration cannot have."""

    WORSE = "worse"
    BETTER = "better"
    SLOWER = "slower"
    FASTER = "faster"
    ADDED = "added"
    GONE = "gone"


@dataclass(frozen=True, slots=True)
class OutcomeChange:
    """What becomes of services after a fault, in the old and in the new configuration.

    `events` are faults of one place with the same end. What was played is None where the fault cannot happen.
    """

    kind: ChangeKind
    services: tuple[str, ...]
    events: tuple[Disturbance, ...]
    old: WorstOutcome | None
    new: WorstOutcome | None

    @property
    def harm(self) -> int:
        """How bad the worse of the two outcomes is."""
        return max(each.harm for each in (self.old, self.new) if each is not None)


@dataclass(frozen=True, slots=True)
class ServiceRelocation:
    """A service that another machine serves to begin with."""

    service: str
    old: str
    new: str

    def map_event(self, event: Disturbance, known: Iterable[Disturbance]) -> Disturbance:
        """What the event was in the old configuration, of those `known`: the service's home keeps its part."""
        if event.site_nodes:
            hit = self.new in event.site_nodes
            alike = (one for one in (event, *known) if one.kind == event.kind and (self.old in one.site_nodes) is hit)
            return next(alike, event)
        names = {self.old: self.new, self.new: self.old}
        node, other = names.get(event.node, event.node), names.get(event.other, event.other)
        return replace(event, node=node, other=other)


@dataclass(frozen=True, slots=True)
class ConfigComparison:
    """All that differs, the worst first."""

    old: ConfigEvaluator
    new: ConfigEvaluator
    changes: tuple[OutcomeChange, ...]
    relocations: tuple[ServiceRelocation, ...]
    faults: tuple[Disturbance, ...]
    """The faults that were played on both."""
    skipped_count: int = 0
    """How many were not, because it was interrupted."""

    def select(self, kind: ChangeKind) -> tuple[OutcomeChange, ...]:
        """The changes of a kind."""
        return tuple(each for each in self.changes if each.kind is kind)

    @property
    def only_old(self) -> tuple[str, ...]:
        """The machines and services that only the old configuration has."""
        return _list_missing(self.old, self.new)

    @property
    def only_new(self) -> tuple[str, ...]:
        """Those that only the new one has."""
        return _list_missing(self.new, self.old)

    @property
    def inactive(self) -> tuple[str, ...]:
        """What both configure and neither starts."""
        return tuple(name for name in self.new.inactive if name in self.old.inactive)


def _list_missing(one: ConfigEvaluator, other: ConfigEvaluator) -> tuple[str, ...]:
    there = {*other.nodes, *other.services, *other.inactive}
    return tuple(name for name in (*one.nodes, *one.services, *one.inactive) if name not in there)


def create_evaluators(old: ImportedConfig, new: ImportedConfig, lang: str) -> tuple[ConfigEvaluator, ConfigEvaluator]:
    """Both configurations, asked in the same way: where one of them cannot run here, the scheduler answers for both."""
    if old.mode is new.mode is ImportMode.LIVE:
        return SimulatedEvaluator(old, lang), SimulatedEvaluator(new, lang)
    return SchedulerEvaluator(old), SchedulerEvaluator(new)


def compare_configs(
    old: ConfigEvaluator, new: ConfigEvaluator, progress: Callable[[int, int], None]
) -> ConfigComparison:
    """Play every fault of either configuration on both of them. `progress` is called with (faults played, all).

    KeyboardInterrupt ends it; what was found until then is told.
    """
    homes = {
        name: ServiceRelocation(name, old.homes[name], new.homes[name])
        for name in new.services
        if _has_moved(name, old, new)
    }
    faults = list(dict.fromkeys([*new.events, *old.events]))
    found = list(_compare_startup(old, new))
    done = 0
    try:
        for event in faults:
            for name in new.services:
                before = homes[name].map_event(event, old.events) if name in homes else event
                player = _bind_evaluation(old, before, name) if name in old.services else _evaluate_absent
                change = _compare_outcomes(name, event, player, _bind_evaluation(new, event, name))
                # Whether the new home leads the cluster is no part of the configuration, and shows when a daemon dies.
                if change is not None and (name not in homes or event.kind != "killed" or change.harm):
                    found.append(change)
            done += 1
            progress(done, len(faults))
    except KeyboardInterrupt:
        pass
    order = list(ChangeKind)
    told = sorted(
        _merge_similar(_reclassify_one_sided(found, frozenset(old.services))), key=lambda one: order.index(one.kind)
    )
    return ConfigComparison(old, new, tuple(told), tuple(homes.values()), tuple(faults[:done]), len(faults) - done)


def _has_moved(name: str, old: ConfigEvaluator, new: ConfigEvaluator) -> bool:
    one, other = old.homes.get(name), new.homes.get(name)
    return one is not None and other is not None and one != other and one in new.nodes and other in old.nodes


def _compare_startup(old: ConfigEvaluator, new: ConfigEvaluator) -> Iterator[OutcomeChange]:
    """Services that one configuration starts and the other one does not, although both have them."""
    for kind, serves, fails in ((ChangeKind.WORSE, old, new), (ChangeKind.BETTER, new, old)):
        for name in serves.services:
            if name in fails.inactive:
                served, nobody = WorstOutcome(ServiceOutcome(name, ServiceVerdict.STAYS)), fails.evaluate_inactive(name)
                pair = (served, nobody) if kind is ChangeKind.WORSE else (nobody, served)
                yield OutcomeChange(kind, (name,), (STARTUP,), *pair)


def _bind_evaluation(side: ConfigEvaluator, event: Disturbance, service: str) -> Callable[[bool], WorstOutcome | None]:
    """Plays an event on a configuration: once, or at whatever moment it may happen."""
    return lambda often: side.evaluate(event, often=often).get(service)


def _evaluate_absent(_: bool) -> None:
    """The player for a service that is not there."""


def _compare_outcomes(
    service: str,
    event: Disturbance,
    old: Callable[[bool], WorstOutcome | None],
    new: Callable[[bool], WorstOutcome | None],
) -> OutcomeChange | None:
    """What is different for a service after a fault. A difference counts only if it is not one of the moment."""
    often = event.kind in MONITORED_KINDS
    pair = old(often), new(often)
    if not often and _classify(*pair) is not None:
        pair = old(True), new(True)
    kind = _classify(*pair)
    return OutcomeChange(kind, (service,), (event,), *pair) if kind is not None else None


def _classify(old: WorstOutcome | None, new: WorstOutcome | None) -> ChangeKind | None:
    """What kind of change it is from one outcome to the other; None for none that anybody notices."""
    if old is None or new is None:
        if new is not None and new.harm:
            return ChangeKind.ADDED
        return ChangeKind.GONE if old is not None and old.harm else None
    if new.harm != old.harm:
        return ChangeKind.WORSE if new.harm > old.harm else ChangeKind.BETTER
    before, after = old.outcome.downtime, new.outcome.downtime
    if new.harm or before is None or after is None or not _is_noticeable(*sorted((before, after))):
        return None
    return ChangeKind.SLOWER if after > before else ChangeKind.FASTER


def _is_noticeable(shorter: float, longer: float) -> bool:
    """Whether anybody notices the difference between two waits (s); that there is one at all, everybody does."""
    if not shorter:
        return longer >= MIN_INTERRUPTION
    return longer - shorter >= MIN_DIFFERENCE and longer >= MIN_RATIO * shorter


def _reclassify_one_sided(found: list[OutcomeChange], known: frozenset[str]) -> Iterator[OutcomeChange]:
    """Harm that only one configuration can have counts, unless the other one has as bad a fault of the same kind.

    So a resource that was added may make things worse; one that has another name now, or a machine, does not. `known`
    are the services that both have.
    """
    worst: dict[Hashable, int] = {}
    for each in found:
        key = each.kind, each.services, each.events[0].kind
        worst[key] = max(worst.get(key, 0), each.harm)
    for each in found:
        counts, other = _ONE_SIDED.get(each.kind, (each.kind, each.kind))
        alone = counts is not each.kind and known.issuperset(each.services)
        if alone and each.harm > worst.get((other, each.services, each.events[0].kind), 0):
            yield replace(each, kind=counts)
        else:
            yield each


_ONE_SIDED: Final = {
    ChangeKind.ADDED: (ChangeKind.WORSE, ChangeKind.GONE),
    ChangeKind.GONE: (ChangeKind.BETTER, ChangeKind.ADDED),
}


def _merge_similar(found: Iterable[OutcomeChange]) -> Iterator[OutcomeChange]:
    """Changes that are alike as one: several faults of one place, and then several services."""
    by_place = _merge_by(found, lambda one: (one.services, location_key(one.events[0])))
    yield from _merge_by(by_place, lambda one: one.events)


def _merge_by(found: Iterable[OutcomeChange], same: Callable[[OutcomeChange], Hashable]) -> list[OutcomeChange]:
    groups: dict[Hashable, list[OutcomeChange]] = {}
    for each in found:
        groups.setdefault((each.kind, same(each), _outcome_key(each.old), _outcome_key(each.new)), []).append(each)
    return [
        OutcomeChange(
            one[0].kind,
            tuple(dict.fromkeys(name for each in one for name in each.services)),
            tuple(dict.fromkeys(event for each in one for event in each.events)),
            _pick_worst([each.old for each in one]),
            _pick_worst([each.new for each in one]),
        )
        for one in groups.values()
    ]


def _outcome_key(played: WorstOutcome | None) -> Hashable:
    return played and (played.outcome.verdict, played.outcome.nodes, played.outcome.conflict)


def _pick_worst(played: Iterable[WorstOutcome | None]) -> WorstOutcome | None:
    return max((each for each in played if each is not None), key=lambda each: each.severity, default=None)
