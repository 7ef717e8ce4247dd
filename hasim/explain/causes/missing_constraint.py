"""Detection of starts that failed because a colocation or ordering with a prerequisite is missing."""

from __future__ import annotations

from enum import Enum, auto

from hasim.cib import INFINITY, Cib, Element
from hasim.cib.score import parse_score
from hasim.cib.status import HistoryEntry
from hasim.explain.remedies.candidates import iter_lineage, list_referenced_ids
from hasim.pacemaker.agents.prerequisites import read_prerequisites
from hasim.pacemaker.scheduler.cluster import FailedOperation, WorkingSet
from hasim.pacemaker.scheduler.resource import Resource

_ENDPOINT_ATTRIBUTES = {"rsc_colocation": ("rsc", "with-rsc"), "rsc_order": ("then", "first")}
"""The attributes of a constraint that name the resource and the one that it follows."""


class ConstraintPresence(Enum):
    """Whether a mandatory constraint makes a resource depend on another."""

    PRESENT = auto()
    MISSING = auto()
    CONFLICTING = auto()
    """A different constraint relates the two resources."""


def find_missing_constraints(cluster: WorkingSet, failure: FailedOperation) -> tuple[Resource, tuple[str, ...]] | None:
    """Return the prerequisite that a failed start lacked and the tags of the missing constraints.

    Return None if the failure had another cause, the prerequisite may have been running, or a different
    constraint
    relates the two resources.
    """
    leaf, node, operation = failure.resource, failure.node.name, failure.operation
    prerequisites = read_prerequisites(cluster.cib.configuration).get(leaf.configured_id, ())
    if operation.operation != "start" or any(prerequisite.promoted for prerequisite in prerequisites):
        return None
    for footing in prerequisites:
        ids = {provider.id for provider in footing.on}
        providers = [leaf for leaf in cluster.leaves() if leaf.configured_id in ids]
        if (
            footing.missing.rc != operation.rc
            or not providers
            or any(provider.top is leaf.top for provider in providers)
        ):
            continue
        if any(_has_started_before(cluster.cib, node, provider.attribute_name, operation) for provider in providers):
            continue
        presence = {tag: _check_constraint(cluster.cib, tag, leaf, providers[0]) for tag in _ENDPOINT_ATTRIBUTES}
        missing = tuple(tag for tag, state in presence.items() if state is ConstraintPresence.MISSING)
        if missing and ConstraintPresence.CONFLICTING not in presence.values():
            return providers[0].top, missing
    return None


def _check_constraint(cib: Cib, tag: str, dependent: Resource, primary: Resource) -> ConstraintPresence:
    sides = [{ancestor.configured_id for ancestor in iter_lineage(resource)} for resource in (dependent, primary)]
    presence = ConstraintPresence.MISSING
    for constraint in cib.constraints.all(tag):
        referenced = list_referenced_ids(constraint)
        if not all(referenced & side for side in sides):
            continue
        if _is_mandatory(constraint) and all(
            constraint.get(name) in side for name, side in zip(_ENDPOINT_ATTRIBUTES[tag], sides, strict=True)
        ):
            return ConstraintPresence.PRESENT
        presence = ConstraintPresence.CONFLICTING
    return presence


def _is_mandatory(constraint: Element) -> bool:
    """Return whether an ordering or colocation is mandatory."""
    if constraint.tag == "rsc_order":
        return constraint.get("kind", "Mandatory") == "Mandatory" and constraint.get("score", "1") != "0"
    return (parse_score(constraint.get("score")) or 0) >= INFINITY


def _has_started_before(cib: Cib, node: str, resource: str, failure: HistoryEntry) -> bool:
    """Return whether a resource had started on a node before the failed operation began.

    Timestamps have a resolution of one second, so operations of the same transition count as simultaneous.
    """
    for state in cib.status.all("node_state"):
        for history in state.walk() if state.get("uname") == node else ():
            if history.tag == "lrm_resource" and history.id == resource:
                operations = [HistoryEntry.from_element(entry) for entry in history.all("lrm_rsc_op")]
                successful = [
                    entry
                    for entry in operations
                    if not entry.interval_ms and entry.rc == 0 and entry.operation != "stop"
                ]
                earlier = (entry for entry in successful if entry.last_rc_change <= failure.last_rc_change)
                return any(_get_transition_id(entry) != _get_transition_id(failure) for entry in earlier)
    return False


def _get_transition_id(operation: HistoryEntry) -> str:
    """Return the transition number and DC UUID of an operation."""
    _, _, rest = operation.transition_key.partition(":")
    number, _, rest = rest.partition(":")
    return f"{number}:{rest.partition(':')[2]}"
