"""A start that failed because another resource was not there yet, and no constraint says that it has to be."""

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
    """Whether a constraint lets a resource follow another one."""

    PRESENT = auto()
    MISSING = auto()
    CONFLICTING = auto()
    """There is one between them that says something else, which somebody has to look at."""


def find_missing_constraints(cluster: WorkingSet, failure: FailedOperation) -> tuple[Resource, tuple[str, ...]] | None:
    """What a resource needed for its start and did not have, and the missing kinds of constraints.

    The file system of a database is known, and the volume group of a file system. None if the failure was not that, if
    the other resource may have been there, and if constraints between the two say anything but that.
    """
    leaf, node, operation = failure.resource, failure.node.name, failure.operation
    needed = read_prerequisites(cluster.cib.configuration).get(leaf.configured_id, ())
    if operation.operation != "start" or any(each.promoted for each in needed):
        return None
    for footing in needed:
        ids = {each.id for each in footing.on}
        givers = [each for each in cluster.leaves() if each.configured_id in ids]
        if footing.missing.rc != operation.rc or not givers or any(each.top is leaf.top for each in givers):
            continue
        if any(_has_started_before(cluster.cib, node, each.attribute_name, operation) for each in givers):
            continue
        bonds = {tag: _check_constraint(cluster.cib, tag, leaf, givers[0]) for tag in _ENDPOINT_ATTRIBUTES}
        missing = tuple(tag for tag, bond in bonds.items() if bond is ConstraintPresence.MISSING)
        if missing and ConstraintPresence.CONFLICTING not in bonds.values():
            return givers[0].top, missing
    return None


def _check_constraint(cib: Cib, tag: str, one: Resource, other: Resource) -> ConstraintPresence:
    sides = [{each.configured_id for each in iter_lineage(resource)} for resource in (one, other)]
    found = ConstraintPresence.MISSING
    for constraint in cib.constraints.all(tag):
        named = list_referenced_ids(constraint)
        if not all(named & side for side in sides):
            continue
        if _is_mandatory(constraint) and all(
            constraint.get(name) in side for name, side in zip(_ENDPOINT_ATTRIBUTES[tag], sides, strict=True)
        ):
            return ConstraintPresence.PRESENT
        found = ConstraintPresence.CONFLICTING
    return found


def _is_mandatory(constraint: Element) -> bool:
    """Whether it has to be kept, not only if it can be."""
    if constraint.tag == "rsc_order":
        return constraint.get("kind", "Mandatory") == "Mandatory" and constraint.get("score", "1") != "0"
    return (parse_score(constraint.get("score")) or 0) >= INFINITY


def _has_started_before(cib: Cib, node: str, resource: str, failure: HistoryEntry) -> bool:
    """Whether a resource had been started on the node before the operation began that failed, as far as that is known.

    Times have whole seconds. In the same transition both began at once, as no order keeps them apart.
    """
    for state in cib.status.all("node_state"):
        for history in state.walk() if state.get("uname") == node else ():
            if history.tag == "lrm_resource" and history.id == resource:
                last = [HistoryEntry.from_element(each) for each in history.all("lrm_rsc_op")]
                up = [each for each in last if not each.interval_ms and each.rc == 0 and each.operation != "stop"]
                before = (each for each in up if each.last_rc_change <= failure.last_rc_change)
                return any(_get_transition_id(each) != _get_transition_id(failure) for each in before)
    return False


def _get_transition_id(operation: HistoryEntry) -> str:
    """The number of the transition that an operation belongs to, with the id of its DC."""
    _, _, rest = operation.transition_key.partition(":")
    number, _, rest = rest.partition(":")
    return f"{number}:{rest.partition(':')[2]}"
