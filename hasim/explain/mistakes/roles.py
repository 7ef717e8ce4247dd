"""Detection of constraints that name a role which their resource can never have."""

from __future__ import annotations

from collections.abc import Iterator

from hasim.core.cib import Element
from hasim.core.resource import Bundle, Clone, Resource
from hasim.core.roles import Role
from hasim.core.scheduler.constraint_targets import iter_sets, list_members, resolve
from hasim.core.scheduler.unpack.location import match_pattern
from hasim.core.scheduler.working_set import WorkingSet
from hasim.explain.mistakes.mistake import Mistake, Symptom
from hasim.explain.remedies import changes

_PROMOTION_ACTIONS = ("promote", "demote")


def check_roles(cluster: WorkingSet) -> Iterator[Mistake]:
    """Yield an error for each constraint that applies a promotion role or action to a resource without roles."""
    for constraint in cluster.cib.constraints.children:
        references = list(_iter_references(cluster, constraint))
        related = frozenset(resource.top.id for resources, _, _ in references for resource in resources)
        for resources, name, value in references:
            role = Role.parse(value)
            if role < Role.UNPROMOTED and value not in _PROMOTION_ACTIONS:
                continue
            # A location constraint for the unpromoted role applies to every role.
            is_ignored = (constraint.tag == "rsc_colocation" and name == "rsc-role") or (
                constraint.tag == "rsc_location" and role is Role.PROMOTED and len(constraint.all("rule")) < 2
            )
            mistaken = [resource for resource in resources if not _is_promotable(resource)]
            if constraint.get("rsc-pattern") and len(mistaken) < len(resources):
                continue  # Here the role only filters the matching resources.
            message = "explanation.impossible-role.ignored" if is_ignored else "explanation.impossible-role"
            for resource in mistaken:
                key = f"constraint:{constraint.id} {resource.id}=not-promotable"
                fields = {"resource": resource.id, "setting": f"{name}={value}"}
                removal = changes.remove_constraint(constraint).edit
                yield Mistake(key, constraint.id, related, message, fields, Symptom.PLACEMENT, correction=removal)


def _is_promotable(resource: Resource) -> bool:
    top = resource.top
    return (top.inner is not None and top.inner.promotable) if isinstance(top, Bundle) else top.promotable


def _iter_references(cluster: WorkingSet, constraint: Element) -> Iterator[tuple[list[Resource], str, str | None]]:
    """Yield (resources, attribute name, value) for each role or action that a constraint can specify."""
    sets = [(list_members(cluster, element), element) for element in iter_sets(cluster, constraint)]
    name = "action" if constraint.tag == "rsc_order" else "role"
    yield from ((members, name, element.get(name)) for members, element in sets)
    if constraint.tag == "rsc_order":
        first = constraint.get("first-action")
        yield resolve(cluster, constraint.get("first") or ""), "first-action", first
        yield resolve(cluster, constraint.get("then") or ""), "then-action", constraint.get("then-action") or first
    elif constraint.tag == "rsc_location":
        pattern = constraint.get("rsc-pattern")
        targets = [target.resource for target in match_pattern(cluster, pattern)] if pattern else []
        for element in (constraint, *constraint.all("rule")):
            yield resolve(cluster, constraint.get("rsc") or "") or targets, "role", element.get("role")
    else:
        for side in ("rsc", "with-rsc"):
            yield resolve(cluster, constraint.get(side) or ""), f"{side}-role", constraint.get(f"{side}-role")


def check_promotion(cluster: WorkingSet) -> Iterator[Mistake]:
    """Yield possible errors for clones that cannot be promoted, and for colocations that omit the promoted role."""
    for leaf in cluster.leaves():
        roles = {Role.parse(operation.get("role")) for operation in leaf.operation_by_key.values()}
        if leaf.in_clone and Role.PROMOTED in roles and not _is_promotable(leaf):
            name, message = leaf.top.id, "check.error.promotable"
            yield Mistake(f"resource:{name} promotable", name, frozenset({name}), message, is_certain=False)
    for top in cluster.resources:
        if not (isinstance(top, Clone) and top.promotable and top.clone_max):
            continue
        if not (top.promoted_max and top.promoted_node_max):
            name = "promoted-node-max" if top.promoted_max else "promoted-max"
            key, fix = f"resource:{top.id} {name}", changes.set_meta_attribute(top.id, name, "1")
            related, message = frozenset({top.id}), "check.error.promoted-max"
            yield Mistake(key, top.id, related, message, {"name": name}, Symptom.PLACEMENT, False, fix.edit, fix)
    for item in cluster.colocations:
        own, clone = item.dependent.top, item.primary.top
        promoted = {leaf.assigned for leaf in clone.leaves() if leaf.next_role is Role.PROMOTED}
        has_role = any(c.primary_role >= Role.UNPROMOTED for c in cluster.colocations if c.dependent.top is own)
        if item.score > 0 and promoted and not has_role and promoted.isdisjoint(own.assigned_nodes):
            key, fields = f"constraint:{item.id} role", {"resource": own.id, "clone": clone.id}
            symptom = Symptom.PLACEMENT if own.assigned_nodes else Symptom.FAILURE
            yield Mistake(key, item.id, frozenset({own.id}), "check.error.role", fields, symptom, is_certain=False)
