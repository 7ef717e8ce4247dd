"""Propose preventions: for each cause that an explanation names, the changes that may keep its harm from recurring.

These are candidates. The table in `hasim.explain.advice.preventions` gives each the trial that it must pass.
"""

from collections.abc import Iterator
from dataclasses import replace
from typing import Final, NamedTuple

from hasim.core.cib.score import INFINITY, parse_score
from hasim.core.resource import Clone, Primitive
from hasim.explain import categories
from hasim.explain.advice.fault_history import FaultHistory
from hasim.explain.advice.propose_safeguards import Prevention, prevent_fence_race, prevent_split_brain
from hasim.explain.advice.try_same_fault import RepeatableFault
from hasim.explain.cause import (
    select_causes,
)
from hasim.explain.causes.unnoticed_failure import read_enabled_units
from hasim.explain.mistakes.dependencies import LOCAL_STORAGE_AGENTS
from hasim.explain.remedies import Remedy, RemedyChange, changes
from hasim.explain.remedies.candidates import find_ordering_id
from hasim.explain.runtime_facts import unpack_now
from hasim.explain.scheduling.transition_prediction import (
    resolve_primitives,
    strip_instance,
)
from hasim.simulator.stack.status.records import MonitorFailureRecord
from hasim.simulator.stack.status.service_availability import STORAGE_AGENTS
from hasim.simulator.stack.status.viewpoint import find_viewpoint

FAILURE_TIMEOUT_SECONDS: Final = 600
MIGRATION_THRESHOLD: Final = 3
MIN_STICKINESS: Final = 100
_DRASTIC_RESPONSES: Final = ("block", "fence", "standby", "stop")
"""The values of ``on-fail`` that do more, or less, than recover the resource."""
_STORAGE_WORDS: Final = ("mount", "lvm", "iscsi", "nfs", "exportfs", "dlm", "controld", "crypt", "rbd", "disk", "vol")
"""The parts of the names of other agents and units that provide storage, or may do so."""


class Edit(NamedTuple):
    """A change that may prevent a repeat, and the time that it takes to help."""

    change: RemedyChange
    delay_seconds: int = 0


def propose_disabled_units(history: FaultHistory) -> Iterator[tuple[RemedyChange, ...]]:
    """Keep systemd from starting the explained service at boot."""
    if history.leaf and history.select_statements("hazard.enabled"):
        units = read_enabled_units(history.world, history.leaf)
        yield tuple(changes.disable_unit(node, unit) for node, unit in units.items())


def propose_fencing(history: FaultHistory) -> Iterator[Prevention]:
    """Fence the node on which a second copy of the resource was left running."""
    if history.duplicating_fault:
        yield from prevent_split_brain(history.duplicating_fault.episode.before)


def propose_fencing_delay(history: FaultHistory) -> Iterator[Prevention]:
    """Decide a fence race with a delay."""
    if history.race_loser:
        yield from prevent_fence_race(history.restored_world)


def propose_warning_fixes(history: FaultHistory) -> list[Remedy]:
    """Correct a mistake that the explanation only warns about, if that is safe."""
    return [fix for fix in history.warning_fixes if not fix.risk and not fix.is_manual]


def propose_settings(history: FaultHistory) -> Iterator[Edit]:
    """Change a setting. Those that avoid the harm altogether come first."""
    if history.fault:
        for propose in (_restart_on_failure, _interleave_clone, _add_stickiness, _expire_failures, _start_at_boot):
            yield from propose(history, history.fault)


def _restart_on_failure(history: FaultHistory, fault: RepeatableFault) -> Iterator[Edit]:
    """Recover from a failed monitor with a restart. The response to a failure of storage protects data, and stays.

    Without a finite ``migration-threshold``, a resource that keeps failing would never leave its node.
    """
    for failure in fault.episode.select(MonitorFailureRecord):
        for leaf in resolve_primitives(history.cluster, strip_instance(failure.resource))[:1]:
            monitor = leaf.operation_by_key.get(("monitor", failure.interval))
            if monitor is not None and monitor.get("on-fail") in _DRASTIC_RESPONSES and not _is_storage(leaf):
                has_threshold = 0 < leaf.migration_threshold < INFINITY
                threshold = leaf.migration_threshold if has_threshold else MIGRATION_THRESHOLD
                yield Edit(changes.restart_on_failure(leaf.configured_id, monitor, threshold))


def _interleave_clone(history: FaultHistory, fault: RepeatableFault) -> Iterator[Edit]:
    """Make each instance of a clone wait only for the instance of another clone on its own node."""
    leaf = history.leaf
    if leaf is None or not isinstance(leaf.top, Clone) or leaf.top.interleave:
        return
    affected = {outcome.resource for outcome in fault.episode.outcomes}
    others = (other for other in history.cluster.leaves() if other.configured_id in affected and other.in_clone)
    if leaf.configured_id in affected and any(find_ordering_id(other, leaf) for other in others):
        yield Edit(changes.set_meta_attribute(leaf.top.id, "interleave", "true"))


def _add_stickiness(history: FaultHistory, fault: RepeatableFault) -> Iterator[Edit]:
    """Keep a running resource, or its promoted role, from moving to a node that has returned."""
    leaf = history.leaf
    before = fault.episode.before
    viewpoint = find_viewpoint(before)
    if leaf is None or viewpoint is None or history.explanation.is_problem:
        return
    outcomes = (each for each in fault.episode.outcomes if each.resource == leaf.configured_id)
    destinations = {each.node for each in outcomes if each.kind in ("moved", "promoted")}
    absent = {node.name for node in unpack_now(viewpoint.cib, before).nodes if node.standby or not node.online}
    if destinations.isdisjoint(absent):
        return
    scores = [parse_score(each.get("score") or "0") for each in history.cluster.cib.constraints.walk()]
    preference = max((abs(score) for score in scores if abs(score) < INFINITY), default=0)
    stickiness = MIN_STICKINESS
    while stickiness <= preference:
        stickiness *= 10
    if leaf.stickiness < stickiness < INFINITY:
        yield Edit(changes.set_meta_attribute(leaf.top.id, "resource-stickiness", str(stickiness)))
        if leaf.top.promotable:  # The promoted role may be held only by the stickiness of its dependents.
            change = changes.set_default("resource-stickiness", str(stickiness))
            yield Edit(replace(change, key="prevent.default-stickiness"))


def _expire_failures(history: FaultHistory, _fault: RepeatableFault) -> Iterator[Edit]:
    """Let the failures that keep a resource down expire."""
    if not history.explanation.is_problem:
        return
    for cause in select_causes(history.explanation.causes, *categories.COUNTED_FAILURE):
        for leaf in resolve_primitives(history.cluster, cause.fields["resource"])[:1]:
            if not leaf.failure_timeout:
                change = changes.set_meta_attribute(
                    leaf.configured_id, "failure-timeout", f"{FAILURE_TIMEOUT_SECONDS}s"
                )
                yield Edit(change, delay_seconds=FAILURE_TIMEOUT_SECONDS)


def _start_at_boot(history: FaultHistory, _fault: RepeatableFault) -> Iterator[Edit]:
    """Start the cluster services at boot on a node that came back without them."""
    for statement in history.select_statements("hidden_cause.not-enabled"):
        yield Edit(changes.enable_at_boot(str(statement.fields["node"])))


def _is_storage(leaf: Primitive) -> bool:
    """Return whether a primitive provides storage or replicates data, erring on the side of caution."""
    is_known = leaf.type in STORAGE_AGENTS | LOCAL_STORAGE_AGENTS
    return is_known or leaf.top.promotable or any(word in leaf.type.lower() for word in _STORAGE_WORDS)
