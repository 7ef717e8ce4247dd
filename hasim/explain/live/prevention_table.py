"""The table from the causes that an explanation names to the edits that may keep their harm from recurring.

These are candidates. `hasim.explain.live.recurrence` repeats the fault before it offers one.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import replace
from typing import Final, NamedTuple

from hasim.core.cib import Element
from hasim.core.cib.score import INFINITY, parse_score
from hasim.core.resource import Clone, Primitive, Resource
from hasim.core.scheduler.ordering.configured import OrderKind, read_order_kind
from hasim.core.scheduler.working_set import WorkingSet
from hasim.explain import categories
from hasim.explain.cause import select_causes
from hasim.explain.explanation import Explanation
from hasim.explain.mistakes.dependencies import LOCAL_STORAGE_AGENTS
from hasim.explain.remedies import RemedyChange, changes
from hasim.explain.remedies.candidates import list_lineage_ids, list_referenced_ids
from hasim.explain.runtime_facts import unpack_now
from hasim.explain.scheduling.transition_prediction import resolve_primitives, strip_instance
from hasim.replay.history.episodes import Episode
from hasim.simulator.stack.status.records import MonitorFailureRecord
from hasim.simulator.stack.status.service_availability import ADDRESS_AGENTS, STORAGE_AGENTS
from hasim.simulator.stack.status.viewpoint import find_viewpoint

FAILURE_TIMEOUT_SECONDS: Final = 600
MIN_STICKINESS: Final = 100
_DRASTIC_RESPONSES: Final = ("block", "fence", "standby", "stop")
"""The values of ``on-fail`` that do more, or less, than recover the resource."""
_STORAGE_WORDS: Final = ("mount", "lvm", "iscsi", "nfs", "exportfs", "dlm", "controld", "crypt", "rbd", "disk", "vol")
"""The parts of the names of other agents and units that provide storage, or may do so."""


class Evidence(NamedTuple):
    """An explanation, the present configuration, and the episode that led to the explained state."""

    explanation: Explanation
    cluster: WorkingSet
    episode: Episode

    @property
    def leaf(self) -> Primitive | None:
        """The explained primitive, or None if the subject is a node."""
        return next(iter(resolve_primitives(self.cluster, self.explanation.primitive)), None)


class Edit(NamedTuple):
    """A change that may prevent a repeat.

    `sacrifice` is the primitive that the change lets stay down, and `delay_seconds` the time that it takes to help.
    """

    change: RemedyChange
    sacrifice: str = ""
    delay_seconds: int = 0


def _expire_failures(evidence: Evidence) -> Iterator[Edit]:
    """Let the failures that keep a resource down expire."""
    if not evidence.explanation.is_problem:
        return
    for cause in select_causes(evidence.explanation.causes, *categories.COUNTED_FAILURE):
        for leaf in resolve_primitives(evidence.cluster, cause.fields["resource"])[:1]:
            if not leaf.failure_timeout:
                change = changes.set_meta_attribute(
                    leaf.configured_id, "failure-timeout", f"{FAILURE_TIMEOUT_SECONDS}s"
                )
                yield Edit(change, delay_seconds=FAILURE_TIMEOUT_SECONDS)


def _release_primary(evidence: Evidence) -> Iterator[Edit]:
    """Keep a dependent resource that has failed from dragging its primary to another node."""
    primary = evidence.leaf
    # An address or storage exists for its dependents, so it should follow them.
    if primary is None or primary.type in ADDRESS_AGENTS or _is_storage(primary):
        return
    if not evidence.episode.before.dialect.has_critical_option:
        return
    for cause in select_causes(evidence.explanation.causes, *categories.COUNTED_FAILURE):
        dependent = strip_instance(cause.fields["resource"])
        if dependent != primary.configured_id and any(link.key == "dependent" for link in cause.links):
            yield Edit(changes.set_meta_attribute(dependent, "critical", "false"), sacrifice=dependent)


def _interleave_clone(evidence: Evidence) -> Iterator[Edit]:
    """Make each instance of a clone wait only for the instance of another clone on its own node."""
    leaf = evidence.leaf
    if leaf is None or not isinstance(leaf.top, Clone) or leaf.top.interleave:
        return
    if any(isinstance(first.top, Clone) for _, first in _list_deciding_orderings(evidence)):
        yield Edit(changes.set_meta_attribute(leaf.top.id, "interleave", "true"))


def _relax_ordering(evidence: Evidence) -> Iterator[Edit]:
    """Make an ordering optional, unless it makes a resource wait for storage."""
    for constraint, first in _list_deciding_orderings(evidence):
        # The commands write a plain ordering, so any other option would be lost.
        options = {value for name, value in constraint.attributes.items() if name.endswith(("-action", "symmetrical"))}
        if options <= {"start", "true"} and not _leads_to_storage(evidence.cluster, first):
            yield Edit(changes.make_optional(constraint))


def _restart_on_failure(evidence: Evidence) -> Iterator[Edit]:
    """Recover from a failed monitor with a restart. The response to a failure of storage protects data, and stays."""
    for failure in evidence.episode.select(MonitorFailureRecord):
        for leaf in resolve_primitives(evidence.cluster, strip_instance(failure.resource))[:1]:
            monitor = leaf.operation_by_key.get(("monitor", failure.interval))
            if monitor is not None and monitor.get("on-fail") in _DRASTIC_RESPONSES and not _is_storage(leaf):
                yield Edit(changes.restart_on_failure(leaf.configured_id, monitor))


def _add_stickiness(evidence: Evidence) -> Iterator[Edit]:
    """Keep a running resource, or its promoted role, from moving to a node that has returned."""
    leaf = evidence.leaf
    before = evidence.episode.before
    viewpoint = find_viewpoint(before)
    if leaf is None or viewpoint is None or evidence.explanation.is_problem:
        return
    outcomes = (each for each in evidence.episode.outcomes if each.resource == leaf.configured_id)
    destinations = {each.node for each in outcomes if each.kind in ("moved", "promoted")}
    absent = {node.name for node in unpack_now(viewpoint.cib, before).nodes if node.standby or not node.online}
    if destinations.isdisjoint(absent):
        return
    scores = [parse_score(each.get("score") or "0") for each in evidence.cluster.cib.constraints.walk()]
    preference = max((abs(score) for score in scores if abs(score) < INFINITY), default=0)
    stickiness = MIN_STICKINESS
    while stickiness <= preference:
        stickiness *= 10
    if leaf.stickiness < stickiness < INFINITY:
        change = changes.set_meta_attribute(leaf.top.id, "resource-stickiness", str(stickiness))
        yield Edit(replace(change, key="prevent.stickiness"))
        if leaf.top.promotable:  # The promoted role may be held only by the stickiness of its dependents.
            change = changes.set_default("resource-stickiness", str(stickiness))
            yield Edit(replace(change, key="prevent.default-stickiness"))


def _start_at_boot(evidence: Evidence) -> Iterator[Edit]:
    """Start the cluster services at boot on a node that came back without them."""
    for statement in evidence.explanation.statements:
        if statement.key == "hidden_cause.not-enabled":
            yield Edit(changes.enable_at_boot(str(statement.fields["node"])))


EDITS: Final[tuple[Callable[[Evidence], Iterator[Edit]], ...]] = (
    _restart_on_failure,
    _interleave_clone,
    _relax_ordering,
    _release_primary,
    _add_stickiness,
    _expire_failures,
    _start_at_boot,
)
"""The functions that each recognize one cause and yield its edits. Those that avoid the harm altogether come first."""


def _list_deciding_orderings(evidence: Evidence) -> Iterator[tuple[Element, Resource]]:
    """Yield each mandatory ordering of the explained primitive after a resource that the episode has affected."""
    leaf = evidence.leaf
    affected = {outcome.resource for outcome in evidence.episode.outcomes}
    if leaf is None or leaf.configured_id not in affected:
        return
    for constraint in evidence.cluster.cib.constraints.all("rsc_order"):
        first = evidence.cluster.resource(constraint.get("first") or "")
        is_own = constraint.get("then") in list_lineage_ids(leaf)
        if first is None or not is_own or read_order_kind(constraint) is not OrderKind.MANDATORY:
            continue
        if any(other.configured_id in affected for other in first.leaves()):
            yield constraint, first


def _leads_to_storage(cluster: WorkingSet, first: Resource) -> bool:
    """Return whether a resource is storage, or starts after storage through a group or further orderings."""
    tops = [first.top]
    for top in tops:  # A breadth-first search: the loop also visits the resources that it appends.
        if any(map(_is_storage, top.leaves())):
            return True
        own_ids = {part.configured_id for part in top.walk()}
        for constraint in cluster.cib.constraints.all("rsc_order"):
            names = list_referenced_ids(constraint)
            if names & own_ids and constraint.get("first") not in own_ids:
                others = (other for other in cluster.resources if any(part.id in names for part in other.walk()))
                tops += [other for other in others if other not in tops]
    return False


def _is_storage(leaf: Primitive) -> bool:
    """Return whether a primitive provides storage or replicates data, erring on the side of caution."""
    is_known = leaf.type in STORAGE_AGENTS | LOCAL_STORAGE_AGENTS
    return is_known or leaf.top.promotable or any(word in leaf.type.lower() for word in _STORAGE_WORDS)
