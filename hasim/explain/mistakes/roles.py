"""Detection of constraints that name a role which their resource can never have."""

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
        # Each reference is (resources, attribute name, value), such as ([db], "with-rsc-role", "Promoted").
        references = list(_iter_references(cluster, constraint))
        related = frozenset(resource.top.id for resources, _, _ in references for resource in resources)
        for resources, name, value in references:
            role = Role.parse(value)
            needs_promotable = role in (Role.UNPROMOTED, Role.PROMOTED) or value in _PROMOTION_ACTIONS
            if not needs_promotable:
                continue
            mistaken = [resource for resource in resources if not _is_promotable(resource)]
            if constraint.get("rsc-pattern") and len(mistaken) < len(resources):
                continue  # Here the role only filters the matching resources.
            message = "explanation.impossible-role"
            if _is_ignored(constraint, name, role):
                message = "explanation.impossible-role.ignored"
            fields = {"setting": f"{name}={value}"}
            is_inherited = name == "then-action" and not constraint.get(name)
            if is_inherited and not _has_mistaken_first(cluster, constraint):
                message = "explanation.impossible-role.inherited"
                fields = {"action": str(value), "intended": "start" if value == "promote" else "stop"}
            elif is_inherited:  # The correction of first-action also corrects this one.
                continue
            for resource in mistaken:
                yield Mistake(
                    key=f"constraint:{constraint.id} {resource.id}=not-promotable",
                    subject=constraint.id,
                    related=related,
                    message=message,
                    fields={"resource": resource.id, **fields},
                    symptom=Symptom.PLACEMENT,
                    correction=changes.remove_constraint(constraint).edit,
                )


def _has_mistaken_first(cluster: WorkingSet, order: Element) -> bool:
    return not all(map(_is_promotable, resolve(cluster, order.get("first") or "")))


def _is_ignored(constraint: Element, attribute: str, role: Role) -> bool:
    """Return whether a role that its resource cannot have leaves a constraint without any effect."""
    if constraint.tag == "rsc_colocation":
        return attribute == "rsc-role"
    # A location constraint for the unpromoted role applies to every role.
    return constraint.tag == "rsc_location" and role is Role.PROMOTED and len(constraint.all("rule")) < 2


def _is_promotable(resource: Resource) -> bool:
    top = resource.top
    if isinstance(top, Bundle):
        return top.inner is not None and top.inner.promotable
    return top.promotable


def _iter_references(cluster: WorkingSet, constraint: Element) -> Iterator[tuple[list[Resource], str, str | None]]:
    """Yield (resources, attribute name, value) for each role or action that a constraint can specify."""

    def resolve_side(side: str) -> list[Resource]:
        return resolve(cluster, constraint.get(side) or "")

    set_attribute = "action" if constraint.tag == "rsc_order" else "role"
    for element in iter_sets(cluster, constraint):
        yield list_members(cluster, element), set_attribute, element.get(set_attribute)
    if constraint.tag == "rsc_order":
        first_action = constraint.get("first-action")
        yield resolve_side("first"), "first-action", first_action
        # then-action defaults to first-action.
        yield resolve_side("then"), "then-action", constraint.get("then-action") or first_action
    elif constraint.tag == "rsc_location":
        resources = resolve_side("rsc")
        pattern = constraint.get("rsc-pattern")
        if pattern and not resources:
            resources = [target.resource for target in match_pattern(cluster, pattern)]
        for element in (constraint, *constraint.all("rule")):
            yield resources, "role", element.get("role")
    else:  # A colocation or a ticket constraint.
        for side in ("rsc", "with-rsc"):
            yield resolve_side(side), f"{side}-role", constraint.get(f"{side}-role")


def check_promotion(cluster: WorkingSet) -> Iterator[Mistake]:
    """Yield possible errors for clones that cannot be promoted, and for colocations that omit the promoted role."""
    yield from _check_promoted_operations(cluster)
    yield from _check_promotion_limits(cluster)
    yield from _check_colocation_roles(cluster)


def _check_promoted_operations(cluster: WorkingSet) -> Iterator[Mistake]:
    """Yield a possible error for each clone that is not promotable, but has an operation for the promoted role."""
    for leaf in cluster.leaves():
        roles = {Role.parse(operation.get("role")) for operation in leaf.operation_by_key.values()}
        if leaf.in_clone and Role.PROMOTED in roles and not _is_promotable(leaf):
            name = leaf.top.id
            message = "check.error.promotable"
            yield Mistake(f"resource:{name} promotable", name, frozenset({name}), message, is_certain=False)


def _check_promotion_limits(cluster: WorkingSet) -> Iterator[Mistake]:
    """Yield a possible error for each promotable clone that allows no promoted instance."""
    for top in cluster.resources:
        if not (isinstance(top, Clone) and top.promotable and top.clone_max):
            continue
        if top.promoted_max and top.promoted_node_max:
            continue
        limit = "promoted-node-max" if top.promoted_max else "promoted-max"
        fix = changes.set_meta_attribute(top.id, limit, "1")
        yield Mistake(
            key=f"resource:{top.id} {limit}",
            subject=top.id,
            related=frozenset({top.id}),
            message="check.error.promoted-max",
            fields={"name": limit},
            symptom=Symptom.PLACEMENT,
            is_certain=False,
            correction=fix.edit,
            fix=fix,
        )


def _check_colocation_roles(cluster: WorkingSet) -> Iterator[Mistake]:
    """Yield a possible error for each colocation with a promotable clone that seems to lack the Promoted role.

    The sign is that the dependent resource is not on the node of the promoted instance.
    """
    for item in cluster.colocations:
        dependent = item.dependent.top
        clone = item.primary.top
        promoted_nodes = {leaf.assigned for leaf in clone.leaves() if leaf.next_role is Role.PROMOTED}
        is_apart_from_promoted = promoted_nodes and promoted_nodes.isdisjoint(dependent.assigned_nodes)
        if item.score <= 0 or not is_apart_from_promoted:
            continue
        own_colocations = (other for other in cluster.colocations if other.dependent.top is dependent)
        if any(other.primary_role in (Role.UNPROMOTED, Role.PROMOTED) for other in own_colocations):
            continue  # One of its colocations does name a role.
        yield Mistake(
            key=f"constraint:{item.id} role",
            subject=item.id,
            related=frozenset({dependent.id}),
            message="check.error.role",
            fields={"resource": dependent.id, "clone": clone.id},
            symptom=Symptom.PLACEMENT if dependent.assigned_nodes else Symptom.FAILURE,
            is_certain=False,
        )
