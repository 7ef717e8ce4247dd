"""Match the faults of two configurations and classify the differences in their outcomes.

Faults are matched by the names of nodes, resources and hosts. If a service starts on a different node, faults of its
new node are compared with those of its old one, so that a relocation alone is not a regression.
"""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterable, Iterator
from dataclasses import dataclass, replace
from enum import StrEnum
from typing import Final

from hasim.analysis.config_diff import evaluators
from hasim.analysis.config_errors import ConfigError
from hasim.analysis.failover_table import location_key
from hasim.analysis.fault_injection import ServiceOutcome, ServiceVerdict
from hasim.analysis.faults import Disturbance
from hasim.importers import ImportedConfig, ImportMode

MIN_INTERRUPTION: Final = 0.2
"""Seconds of downtime after which clients lose their connections."""
MIN_DIFFERENCE: Final = 5
"""Seconds by which two downtimes must differ to be reported."""
MIN_RATIO: Final = 1.5
"""Factor by which two downtimes must differ to be reported."""


class ChangeKind(StrEnum):
    """How the outcome of a fault differs in the new configuration.

    `WORSE` and `BETTER` compare outages, `SLOWER` and `FASTER` the downtime of a recovery. `ADDED` and `GONE` are
    outages from a fault that is possible in only one of the configurations.
    """

    WORSE = "worse"
    BETTER = "better"
    SLOWER = "slower"
    FASTER = "faster"
    ADDED = "added"
    GONE = "gone"


@dataclass(frozen=True, slots=True)
class OutcomeChange:
    """A difference in how services respond to a fault.

    Attributes
    ----------
    kind : ChangeKind
        The classification.
    services : tuple of str
        The affected services.
    events : tuple of Disturbance
        Faults in one location that have the same outcome.
    old, new : WorstOutcome or None
        The result in each configuration; None where the fault is not possible.
    """

    kind: ChangeKind
    services: tuple[str, ...]
    events: tuple[Disturbance, ...]
    old: evaluators.WorstOutcome | None
    new: evaluators.WorstOutcome | None

    @property
    def harm(self) -> int:
        """The severity of the worse outcome, from 0 (recovered) to 5 (concurrent writes)."""
        return max(worst.harm for worst in (self.old, self.new) if worst is not None)


@dataclass(frozen=True, slots=True)
class ServiceRelocation:
    """A service that initially runs on a different node in the new configuration."""

    service: str
    old: str
    new: str

    def map_event(self, event: Disturbance, old_events: Iterable[Disturbance]) -> Disturbance:
        """Return the event that plays the same role for this service in the old configuration."""
        if event.site_nodes:
            hit = self.new in event.site_nodes
            matches = (
                candidate
                for candidate in (event, *old_events)
                if candidate.kind == event.kind and (self.old in candidate.site_nodes) is hit
            )
            return next(matches, event)
        names = {self.old: self.new, self.new: self.old}
        node, other = names.get(event.node, event.node), names.get(event.other, event.other)
        return replace(event, node=node, other=other)


@dataclass(frozen=True, slots=True)
class ConfigComparison:
    """The result of `compare_configs`.

    Attributes
    ----------
    old, new : ConfigEvaluator
        The compared configurations.
    changes : tuple of OutcomeChange
        The differences, regressions first.
    relocations : tuple of ServiceRelocation
        Services that start on a different node.
    faults : tuple of Disturbance
        The faults that were evaluated.
    skipped_count : int
        The number of faults skipped after a KeyboardInterrupt.
    """

    old: evaluators.ConfigEvaluator
    new: evaluators.ConfigEvaluator
    changes: tuple[OutcomeChange, ...]
    relocations: tuple[ServiceRelocation, ...]
    faults: tuple[Disturbance, ...]
    skipped_count: int = 0

    def select(self, kind: ChangeKind) -> tuple[OutcomeChange, ...]:
        """Return the changes of the given `ChangeKind`."""
        return tuple(change for change in self.changes if change.kind is kind)

    @property
    def new_errors(self) -> tuple[ConfigError, ...]:
        """The configuration errors that only the new configuration has."""
        return tuple(error for key, error in self.new.errors.items() if key not in self.old.errors)

    @property
    def only_old(self) -> tuple[str, ...]:
        """The nodes and services that exist only in the old configuration."""
        return _list_missing(self.old, self.new)

    @property
    def only_new(self) -> tuple[str, ...]:
        """The nodes and services that exist only in the new configuration."""
        return _list_missing(self.new, self.old)

    @property
    def inactive(self) -> tuple[str, ...]:
        """The services that both configurations define and neither starts."""
        return tuple(name for name in self.new.inactive if name in self.old.inactive)


def _list_missing(evaluator: evaluators.ConfigEvaluator, other: evaluators.ConfigEvaluator) -> tuple[str, ...]:
    present = {*other.nodes, *other.services, *other.inactive}
    return tuple(name for name in (*evaluator.nodes, *evaluator.services, *evaluator.inactive) if name not in present)


def create_evaluators(
    old: ImportedConfig, new: ImportedConfig, lang: str
) -> tuple[evaluators.ConfigEvaluator, evaluators.ConfigEvaluator]:
    """Prepare two configurations for `compare_configs`.

    Parameters
    ----------
    old, new : hasim.importers.ImportedConfig
        The configurations.
    lang : str
        Language of explanations.

    Returns
    -------
    tuple of ConfigEvaluator
        Both are simulated if possible. Otherwise both use only the scheduler, which cannot measure downtime.
    """
    if old.mode is new.mode is ImportMode.LIVE:
        return evaluators.SimulatedEvaluator(old, lang), evaluators.SimulatedEvaluator(new, lang)
    return evaluators.SchedulerEvaluator(old), evaluators.SchedulerEvaluator(new)


def compare_configs(
    old: evaluators.ConfigEvaluator, new: evaluators.ConfigEvaluator, progress: Callable[[int, int], None]
) -> ConfigComparison:
    r"""Inject every single fault of either configuration into both, and compare the outcomes.

    KeyboardInterrupt stops the comparison and returns the partial result.

    Parameters
    ----------
    old, new : ConfigEvaluator
        The result of `create_evaluators`.
    progress : callable
        Called after each fault with the number of faults done and their total.

    Returns
    -------
    ConfigComparison
        Downtimes count as different if they differ by at least 5 seconds and 50%, or if only one is zero.

    Examples
    --------
    >>> from hasim.importers import parse_config
    >>> text = "node a\nnode b\nprimitive app Dummy\nproperty stonith-enabled=false no-quorum-policy=ignore\n"
    >>> old, new = parse_config(text), parse_config(text + "location ban app -inf: b")
    >>> comparison = compare_configs(*create_evaluators(old, new, "en"), lambda done, total: None)
    >>> comparison.select(ChangeKind.WORSE)[0].events[0].key
    'power-off:a'
    """
    relocations = {
        name: ServiceRelocation(name, old.homes[name], new.homes[name])
        for name in new.services
        if _has_moved(name, old, new)
    }
    faults = list(dict.fromkeys([*new.events, *old.events]))
    changes = list(_compare_startup(old, new))
    done = 0
    try:
        for event in faults:
            for name in new.services:
                before = relocations[name].map_event(event, old.events) if name in relocations else event
                evaluate_old = _bind_evaluation(old, before, name) if name in old.services else _evaluate_absent
                change = _compare_outcomes(name, event, evaluate_old, _bind_evaluation(new, event, name))
                # Killing a daemon has a different effect on the DC, and the configuration does not choose the DC.
                if change is not None and (name not in relocations or event.kind != "killed" or change.harm):
                    changes.append(change)
            done += 1
            progress(done, len(faults))
    except KeyboardInterrupt:
        pass
    order = list(ChangeKind)
    merged = sorted(
        _merge_similar(_reclassify_one_sided(changes, frozenset(old.services))), key=lambda item: order.index(item.kind)
    )
    return ConfigComparison(
        old, new, tuple(merged), tuple(relocations.values()), tuple(faults[:done]), len(faults) - done
    )


def _has_moved(name: str, old: evaluators.ConfigEvaluator, new: evaluators.ConfigEvaluator) -> bool:
    old_home, new_home = old.homes.get(name), new.homes.get(name)
    return (
        old_home is not None
        and new_home is not None
        and old_home != new_home
        and old_home in new.nodes
        and new_home in old.nodes
    )


def _compare_startup(old: evaluators.ConfigEvaluator, new: evaluators.ConfigEvaluator) -> Iterator[OutcomeChange]:
    """Yield changes for services that both configurations define but only one starts."""
    for kind, working, broken in ((ChangeKind.WORSE, old, new), (ChangeKind.BETTER, new, old)):
        for name in working.services:
            if name in broken.inactive:
                served, inactive = (
                    evaluators.WorstOutcome(ServiceOutcome(name, ServiceVerdict.STAYS)),
                    broken.evaluate_inactive(name),
                )
                pair = (served, inactive) if kind is ChangeKind.WORSE else (inactive, served)
                yield OutcomeChange(kind, (name,), (evaluators.STARTUP,), *pair)


def _bind_evaluation(
    evaluator: evaluators.ConfigEvaluator, event: Disturbance, service: str
) -> Callable[[bool], evaluators.WorstOutcome | None]:
    """Return a function that evaluates an event for one service, at one phase or at all of them."""
    return lambda all_phases: evaluator.evaluate(event, all_phases=all_phases).get(service)


def _evaluate_absent(_: bool) -> None:
    """Stand in for the evaluation of a service that does not exist."""


def _compare_outcomes(
    service: str,
    event: Disturbance,
    old: Callable[[bool], evaluators.WorstOutcome | None],
    new: Callable[[bool], evaluators.WorstOutcome | None],
) -> OutcomeChange | None:
    """Compare one service after one fault. A difference counts only if it persists across monitor phases."""
    all_phases = event.kind in evaluators.MONITORED_KINDS
    pair = old(all_phases), new(all_phases)
    if not all_phases and _classify(*pair) is not None:
        pair = old(True), new(True)
    kind = _classify(*pair)
    return OutcomeChange(kind, (service,), (event,), *pair) if kind is not None else None


def _classify(old: evaluators.WorstOutcome | None, new: evaluators.WorstOutcome | None) -> ChangeKind | None:
    """Classify the difference between two outcomes; None if it is insignificant."""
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
    """Return whether two downtimes (seconds) differ significantly."""
    if not shorter:
        return longer >= MIN_INTERRUPTION
    return longer - shorter >= MIN_DIFFERENCE and longer >= MIN_RATIO * shorter


def _reclassify_one_sided(changes: list[OutcomeChange], old_services: frozenset[str]) -> Iterator[OutcomeChange]:
    """Count an added or removed outage as worse or better, unless the other side has an equally bad one of its kind.

    Thus a new resource can be a regression, but renaming a resource or node cannot.
    """
    worst: dict[Hashable, int] = {}
    for change in changes:
        key = change.kind, change.services, change.events[0].kind
        worst[key] = max(worst.get(key, 0), change.harm)
    for change in changes:
        promoted, opposite = _ONE_SIDED.get(change.kind, (change.kind, change.kind))
        one_sided = promoted is not change.kind and old_services.issuperset(change.services)
        if one_sided and change.harm > worst.get((opposite, change.services, change.events[0].kind), 0):
            yield replace(change, kind=promoted)
        else:
            yield change


_ONE_SIDED: Final = {
    ChangeKind.ADDED: (ChangeKind.WORSE, ChangeKind.GONE),
    ChangeKind.GONE: (ChangeKind.BETTER, ChangeKind.ADDED),
}


def _merge_similar(changes: Iterable[OutcomeChange]) -> Iterator[OutcomeChange]:
    """Merge equal changes, first across faults in one location and then across services."""
    by_location = _merge_by(changes, lambda change: (change.services, location_key(change.events[0])))
    yield from _merge_by(by_location, lambda change: change.events)


def _merge_by(changes: Iterable[OutcomeChange], key: Callable[[OutcomeChange], Hashable]) -> list[OutcomeChange]:
    groups: dict[Hashable, list[OutcomeChange]] = {}
    for change in changes:
        groups.setdefault((change.kind, key(change), _outcome_key(change.old), _outcome_key(change.new)), []).append(
            change
        )
    return [
        OutcomeChange(
            group[0].kind,
            tuple(dict.fromkeys(name for change in group for name in change.services)),
            tuple(dict.fromkeys(event for change in group for event in change.events)),
            _pick_worst([change.old for change in group]),
            _pick_worst([change.new for change in group]),
        )
        for group in groups.values()
    ]


def _outcome_key(worst: evaluators.WorstOutcome | None) -> Hashable:
    return worst and (worst.outcome.verdict, worst.outcome.nodes, worst.outcome.conflict)


def _pick_worst(candidates: Iterable[evaluators.WorstOutcome | None]) -> evaluators.WorstOutcome | None:
    return max(
        (candidate for candidate in candidates if candidate is not None),
        key=lambda candidate: candidate.severity,
        default=None,
    )
