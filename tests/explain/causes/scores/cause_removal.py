"""Remove the source of a score term from a CIB, and predict the remaining score.

Only terms that stem from a constraint, option, attribute or history entry can be removed.
"""

import re
from collections.abc import Iterable

from hasim.core.cib import Cib, Element
from hasim.core.cib.score import add
from hasim.core.resource import Resource
from hasim.core.scheduler.working_set import WorkingSet
from hasim.core.scores import CauseKind, ScoreCause, sum_causes
from hasim.explain import ScoreBreakdown
from hasim.explain.remedies import cib_edits
from hasim.explain.remedies.candidates import iter_lineage

CONSTRAINTS = (CauseKind.LOCATION, CauseKind.COLOCATION, CauseKind.DEPENDENT, CauseKind.TICKET)


def remove_cause(cluster: WorkingSet, cause: ScoreCause, owner: str, node: str) -> Cib | None:
    """Return a copy of the CIB without the source of `cause`, or None if the source cannot be removed.

    `cause` is a term in the score of the resource `owner` on `node`.
    """
    cib = cluster.cib
    resource = cluster.resource(cause.resource or owner)
    if resource is None:
        return None
    match cause.kind:
        case CauseKind.LOCATION | CauseKind.COLOCATION | CauseKind.DEPENDENT | CauseKind.TICKET:
            return _without_constraint(cib, cause.id)
        case CauseKind.STICKINESS:
            return _with_meta(cib, resource, "resource-stickiness", "0")
        case CauseKind.THRESHOLD:
            return _without_attributes(
                cib, node, rf"(fail-count|last-failure)-{re.escape(_get_status_name(resource))}(#.*)?"
            )
        case CauseKind.FAILURE:
            return _without_entry(cib, _get_status_name(resource), cause.id)
        case CauseKind.TARGET_ROLE:
            return _with_meta(cib, resource, "target-role", "Started")
        case CauseKind.UNMANAGED:
            return _make_managed(cib, resource, node, cause)
        case CauseKind.HEALTH:
            return _without_attributes(cib, node, "#health.*")
        case CauseKind.PROMOTION:
            return _without_attributes(cib, node, rf"master-{re.escape(_get_status_name(resource))}")
        case CauseKind.SHUTDOWN_LOCK:
            return cib_edits.set_property(cib, "shutdown-lock", "false")
        case CauseKind.DISCOVERY:
            return _without_exclusive(cib, resource)
        case CauseKind.NODE if cause.detail is None:
            return _without_node_score(cib, node)
        case CauseKind.LAUNCHER:
            return _without_meta(cib, resource, "container")
    return None


def _make_managed(cib: Cib, resource: Resource, node: str, cause: ScoreCause) -> Cib | None:
    """Remove every setting that keeps a resource unmanaged."""
    for reason in dict(cause.detail.values)["by"].split(", ") if cause.detail is not None else ():
        match reason.split("=")[0]:
            case "maintenance-mode":
                cib = cib_edits.set_property(cib, "maintenance-mode", "false")
            case "maintenance":
                cib = _with_meta(cib, resource, "maintenance", "false")
            case "is-managed":
                cib = _with_meta(cib, resource, "is-managed", "true")
            case name if name.endswith(": maintenance"):
                cib = cib_edits.remove_node_attribute(cib, node, "maintenance")
            case _:
                return None
    return cib


def predict_score(breakdown: ScoreBreakdown, removed: ScoreCause) -> int | None:
    """Return the expected score after the source of `removed` is deleted, or None if it cannot be predicted."""
    dependents = _find_dependents(breakdown, removed)
    kept = [cause for cause in breakdown.causes if _get_intermediary(cause) not in dependents]
    return _sum(_predict_term(cause, breakdown.resource, removed, breakdown.resource) for cause in kept)


def _get_intermediary(cause: ScoreCause) -> str:
    known = cause.detail is not None and cause.detail.key == "through"
    return dict(cause.detail.values)["resource"] if known and cause.detail is not None else ""


def _find_dependents(breakdown: ScoreBreakdown, removed: ScoreCause) -> set[str]:
    """Return the resources that affect the score through the removed colocation."""
    dependents = {removed.resource} if removed.kind is CauseKind.DEPENDENT else set()
    while more := {cause.resource for cause in breakdown.causes if _get_intermediary(cause) in dependents} - dependents:
        dependents |= more
    return dependents


def _sum(parts: Iterable[int | None]) -> int | None:
    total = 0
    for part in parts:
        if part is None:
            return None
        total = add(total, part)
    return total


def _predict_term(cause: ScoreCause, owner: str, removed: ScoreCause, removed_owner: str) -> int | None:
    """Return the value of a term after the removal, or None if it cannot be predicted."""
    if _has_same_source(cause, owner, removed, removed_owner):
        return 0
    key = cause.detail.key if cause.detail is not None else ""
    if key == "set-aside" or (key == "not-available" and removed.kind is CauseKind.UNMANAGED):
        return None  # The term may become active, or both terms may come from node maintenance.
    inner = cause.resource or owner
    rest = _sum(_predict_term(term, inner, removed, removed_owner) for term in cause.because)
    if rest == sum_causes(cause.because):
        return cause.score
    if rest is not None and cause.kind is CauseKind.LIMIT:
        return cause.score if rest < 0 else 0
    return rest if cause.score == sum_causes(cause.because) else None  # the breakdown does not show weights


def _has_same_source(cause: ScoreCause, owner: str, removed: ScoreCause, removed_owner: str) -> bool:
    """Return whether two terms have the same source."""
    if removed.kind in CONSTRAINTS and removed.id:
        return cause.id == removed.id and cause.kind in CONSTRAINTS
    return (cause.kind, cause.id, cause.resource or owner) == (
        removed.kind,
        removed.id,
        removed.resource or removed_owner,
    )


def _get_status_name(resource: Resource) -> str:
    return resource.attribute_name if resource.unique else resource.configured_id


def _without_constraint(cib: Cib, id: str) -> Cib | None:
    for child in cib.constraints.children:
        if child.id == id:
            return cib_edits.remove_element(cib, id)
    return None


def _with_meta(cib: Cib, resource: Resource, name: str, value: str) -> Cib:
    """Set a meta-attribute directly on the resource, overriding any value inherited from its parents."""
    return cib_edits.set_meta_attribute(cib, resource.configured_id, name, value)


def _without_meta(cib: Cib, resource: Resource, name: str) -> Cib | None:
    element = cib.by_id(resource.configured_id)
    for block in element.all("meta_attributes") if element is not None else ():
        for pair in block.all("nvpair"):
            if pair.get("name") == name:
                return cib.edit(pair, None)
    return None


def _without_attributes(cib: Cib, node: str, pattern: str) -> Cib | None:
    """Remove a node's matching attributes, transient or permanent."""
    matching = re.compile(pattern)
    changed = cib
    for holder in [*cib.status.all("node_state"), *cib.nodes.all("node")]:
        if holder.get("uname") == node:
            for element in list(holder.walk()):
                if element.tag == "nvpair" and matching.fullmatch(element.get("name") or ""):
                    changed = changed.edit(element, None)
    return None if changed is cib else changed


def _without_entry(cib: Cib, resource: str, entry: str) -> Cib | None:
    for operation in _entries(cib, resource):
        if operation.id == entry:
            return cib.edit(operation, None)
    return None


def _entries(cib: Cib, resource: str) -> Iterable[Element]:
    for history in cib.status.walk():
        if history.tag == "lrm_resource" and history.id == resource:
            yield from history.all("lrm_rsc_op")


def _without_exclusive(cib: Cib, resource: Resource) -> Cib | None:
    names = {ancestor.configured_id for ancestor in iter_lineage(resource)}
    for location in cib.constraints.all("rsc_location"):
        if location.get("rsc") in names and location.get("resource-discovery") == "exclusive":
            return cib.edit(location, None)
    return None


def _without_node_score(cib: Cib, node: str) -> Cib | None:
    for element in cib.nodes.all("node"):
        if element.get("uname") == node and element.get("score") is not None:
            return cib.edit(element, element.with_attributes({"score": None}))
    return None
