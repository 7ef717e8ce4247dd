"""Apply a colocation to its dependent after its primary has been assigned.

Corresponds to `pcmk__colocation_affects`, `pcmk__apply_coloc_to_scores` and `pcmk__apply_coloc_to_priority` in
Pacemaker.
Also corresponds to `pcmk__find_compatible_instance` in Pacemaker.
"""

from enum import Enum

from hasim.core.cib.score import INFINITY, format_score
from hasim.core.constraints import Colocation
from hasim.core.node import Node
from hasim.core.resource import Bundle, Clone, Group, Primitive, Replica, Resource
from hasim.core.roles import Role
from hasim.core.scheduler.placement.colocated_scores import get_colocation_value
from hasim.core.scheduler.placement.node_assignment import place
from hasim.core.scheduler.placement.node_order import sort_by_preference
from hasim.core.scores import CauseDetail, CauseKind, ScoreCause


def find_compatible_instance(
    resource: Resource, clone: Resource, role: Role = Role.UNKNOWN, attribute: str = "#uname"
) -> Resource | None:
    """Return the instance of `clone` on the node of `resource`, or on a node with the same `attribute` value.

    If `resource` is not assigned yet, its allowed nodes are tried in order of preference. If a role is given, it must
    match the instance's next role.
    """
    assigned = resource.assigned_nodes
    if len(assigned) == 1:
        nodes = assigned
    else:
        nodes = [entry.node for entry in sort_by_preference(resource.cluster, resource.scores.values())]
    for node in nodes:
        for instance in clone.instances:
            if _is_compatible(resource, instance, node, role, attribute):
                return instance
    return None


def _is_compatible(resource: Resource, instance: Resource, node: Node, role: Role, attribute: str) -> bool:
    """Return whether an unblocked instance will have `role` on `node`, or on a node with the same attribute value."""
    if (role is not Role.UNKNOWN and instance.effective_next_role is not role) or instance.is_blocked:
        return False
    host = get_single_node(instance)
    if host is None:
        return False
    host_value = get_colocation_value(host, attribute, instance)
    return host is node or host_value == get_colocation_value(node, attribute, resource)


class ColocationEffect(Enum):
    """The effect of a colocation on its dependent: none, its location, or its role."""

    NOTHING = "nothing"
    LOCATION = "location"
    ROLE = "role"


def get_colocation_effect(
    dependent: Resource, primary: Resource, colocation: Colocation, *, preview: bool = False
) -> ColocationEffect:
    """Return the effect of `colocation`. If `preview` is true, ignore whether the resources have been assigned."""
    if not preview and not primary.assignment_final:
        return ColocationEffect.NOTHING
    dependent_with_role, primary_with_role = _get_role_resource(dependent), _get_role_resource(primary)
    # A promotable instance gets its node first and its role later, so the colocation can still affect the role.
    by_role = colocation.dependent_role >= Role.UNPROMOTED and dependent_with_role.parent is not None
    if by_role and dependent_with_role.top.promotable and dependent_with_role.assignment_final:
        return ColocationEffect.ROLE
    if not preview and dependent.assignment_final:
        return ColocationEffect.NOTHING
    if colocation.dependent_role not in (Role.UNKNOWN, dependent_with_role.next_role):
        return ColocationEffect.NOTHING
    if colocation.primary_role not in (Role.UNKNOWN, primary_with_role.next_role):
        return ColocationEffect.NOTHING
    return ColocationEffect.LOCATION


def _get_role_resource(resource: Resource) -> Resource:
    """Return the resource whose role a colocation refers to. For a container, this is the bundled resource."""
    return resource.bundled_or_self if isinstance(resource, Primitive) else resource


def apply_colocation(dependent: Resource, primary: Resource, colocation: Colocation) -> int:
    """Apply `colocation` to the scores of `dependent`, and return the amount added to its promotion score."""
    if isinstance(dependent, Group):
        return _apply_to_group(dependent, primary, colocation)
    match primary:
        case Group():
            return _colocate_with_group(dependent, primary, colocation)
        case Clone():
            return _colocate_with_clone(dependent, primary, colocation)
        case Bundle():
            return _colocate_with_bundle(dependent, primary, colocation)
    effect = get_colocation_effect(dependent, primary, colocation)
    if effect is ColocationEffect.LOCATION:
        _apply_to_scores(dependent, primary, colocation)
    return _compute_promotion_delta(dependent, primary, colocation) if effect is ColocationEffect.ROLE else 0


def _build_cause(dependent: Resource, primary: Resource, colocation: Colocation, score: int) -> ScoreCause | None:
    detail = CauseDetail.of("apart") if colocation.score < 0 and dependent.cluster.explain else None
    return dependent.cluster.cause(CauseKind.COLOCATION, score, colocation.id, primary.id, detail=detail)


def _apply_to_group(group: Group, primary: Resource, colocation: Colocation) -> int:
    """Colocate a group through its first member, which the other members follow."""
    if not group.children:
        return 0
    if group.colocated:
        return apply_colocation(group.children[0], primary, colocation)
    # A group whose members may run apart can take part only in a colocation below INFINITY.
    if colocation.score < INFINITY:
        return sum(apply_colocation(member, primary, colocation) for member in group.children)
    return 0


def _colocate_with_group(dependent: Resource, group: Group, colocation: Colocation) -> int:
    """Colocate with the last member if the whole group must be running (INFINITY), or else with the first."""
    if not group.assignment_final or not group.children:
        return 0
    if group.colocated:
        member = group.children[-1 if colocation.score >= INFINITY else 0]
        return apply_colocation(dependent, member, colocation)
    if colocation.score < INFINITY:
        return sum(apply_colocation(dependent, member, colocation) for member in group.children)
    return 0


# Colocation with a primitive


def _apply_to_scores(dependent: Resource, primary: Resource, colocation: Colocation) -> None:
    """Add the colocation score on the primary's node. If the score is INFINITY, ban all other nodes instead."""
    score, attribute = colocation.score, colocation.node_attribute
    new_scores = dependent.scores.copy()
    primary_node = primary.assigned
    if primary_node is None:
        # The primary will not run. That satisfies an anti-colocation, and counts against every node otherwise.
        if score < 0:
            return
        cause = _build_cause(dependent, primary, colocation, -score)
        for entry in new_scores.values():
            entry.add(-score, cause)
    else:
        primary_value = get_colocation_value(primary_node, attribute, primary)
        for node, entry in new_scores.items():
            if get_colocation_value(node, attribute, dependent) == primary_value:
                if score < INFINITY:
                    entry.add(score, _build_cause(dependent, primary, colocation, score))
            elif score >= INFINITY:
                entry.ban(_build_cause(dependent, primary, colocation, -INFINITY))
    if colocation.mandatory or new_scores.has_usable_node():
        dependent.scores = new_scores
    else:
        record_ignored(dependent, primary, colocation)


def record_ignored(dependent: Resource, primary: Resource, colocation: Colocation) -> None:
    """Record that a colocation is ignored because it would leave the dependent with no allowed node."""
    if dependent.cluster.explain:
        detail = CauseDetail.of("ignored", score=format_score(colocation.score))
        cause = dependent.cluster.cause(CauseKind.COLOCATION, 0, colocation.id, primary.id, detail=detail)
        for entry in dependent.scores.values():
            entry.add(0, cause)


def _compute_promotion_delta(dependent: Resource, primary: Resource, colocation: Colocation) -> int:
    """Return the amount that a role-specific colocation adds to the dependent's promotion score."""
    dependent_node, primary_node = dependent.assigned, primary.assigned
    if dependent_node is None:
        return 0
    if primary_node is not None and colocation.primary_role not in (
        Role.UNKNOWN,
        _get_role_resource(primary).next_role,
    ):
        return 0  # The primary will run, but not in the role that the colocation is about.
    score, attribute = colocation.score, colocation.node_attribute
    primary_value = get_colocation_value(primary_node, attribute, primary) if primary_node is not None else None
    if get_colocation_value(dependent_node, attribute, dependent) != primary_value:
        # Away from its primary, a mandatory dependent cannot be promoted.
        return -score if score >= INFINITY and colocation.dependent_role is Role.PROMOTED else 0
    # A preference for being unpromoted on this node is a preference against promotion.
    return -score if colocation.dependent_role is Role.UNPROMOTED else score


# Colocation with a bundle


def _colocate_with_bundle(dependent: Resource, bundle: Bundle, colocation: Colocation) -> int:
    """Colocate with a bundle's containers. An instance of a clone or bundle is paired with a single container."""
    if not bundle.assignment_final:
        return 0
    if isinstance(colocation.dependent, (Clone, Bundle)):
        container = find_compatible_instance(dependent, bundle)
        if container is not None:
            return apply_colocation(dependent, container, colocation)
        if colocation.score >= INFINITY:
            place(dependent, None)
        return 0
    if colocation.score < INFINITY:
        return sum(apply_colocation(dependent, replica.container, colocation) for replica in bundle.replicas)
    hosts = {
        replica.container.assigned
        for replica in bundle.replicas
        if _replica_matches_role(replica, colocation.primary_role)
    }
    for node, entry in dependent.scores.items():
        if node not in hosts:
            entry.ban(_build_cause(dependent, bundle, colocation, -INFINITY))
    return 0


def _replica_matches_role(replica: Replica, role: Role) -> bool:
    """Return whether a replica satisfies a colocation with its bundle in the given role."""
    if replica.container.is_blocked:
        return False
    return role < Role.PROMOTED or (replica.child is not None and replica.child.next_role >= Role.PROMOTED)


# Colocation with a clone


def _colocate_with_clone(dependent: Resource, clone: Clone, colocation: Colocation) -> int:
    """Colocate with the instances that have a given role, with one interleaved partner, or with any instance."""
    if not clone.assignment_final:
        return 0
    if clone.promotable and colocation.primary_role is not Role.UNKNOWN:
        if not dependent.assignment_final:
            _apply_to_scores_by_role(dependent, clone, colocation)
            return 0
        if colocation.dependent_role is Role.PROMOTED:
            return _promote_with(dependent, clone, colocation)
    if _interleaves(colocation.dependent, clone):
        instance = find_compatible_instance(dependent, clone)
        if instance is not None:
            return apply_colocation(dependent, instance, colocation)
        if colocation.score >= INFINITY:
            place(dependent, None)
        return 0
    if colocation.score >= INFINITY:
        _ban_without_instance(dependent, clone, colocation)
        return 0
    return sum(apply_colocation(dependent, instance, colocation) for instance in clone.children)


def _interleaves(dependent: Resource, clone: Clone) -> bool:
    return isinstance(dependent, Clone) and dependent.interleave and dependent.clone_node_max == clone.clone_node_max


def _ban_without_instance(dependent: Resource, clone: Clone, colocation: Colocation) -> None:
    """Ban the dependent from every node that gets no unblocked instance of the clone."""
    hosts = {get_single_node(instance) for instance in clone.children if not instance.is_blocked}
    for node, entry in dependent.scores.items():
        if node not in hosts:
            entry.ban(_build_cause(dependent, clone, colocation, -INFINITY))


def get_single_node(instance: Resource) -> Node | None:
    """Return the node that `instance` is assigned to, or None unless there is exactly one."""
    hosts = instance.assigned_nodes
    return hosts[0] if len(hosts) == 1 else None


def _apply_to_scores_by_role(dependent: Resource, clone: Clone, colocation: Colocation) -> None:
    """Add the colocation score on each node whose instance will have the role required of the primary."""
    score, attribute = colocation.score, colocation.node_attribute
    instance_scores: dict[Node, int] = {}
    for instance in clone.children:
        node = get_single_node(instance)
        if node is None or instance.effective_next_role is not colocation.primary_role:
            continue
        first_member = next(instance.leaves())
        instance_scores[node] = first_member.assigned_score
        if score < INFINITY:
            for other, entry in dependent.scores.items():
                if get_colocation_value(other, attribute, dependent) == get_colocation_value(node, attribute, instance):
                    entry.add(score, _build_cause(dependent, instance, colocation, score))
    # "Promoted with promoted" restricts only promotion, so unpromoted instances may still run elsewhere.
    both_promoted = colocation.dependent_role is Role.PROMOTED and colocation.primary_role is Role.PROMOTED
    if score >= INFINITY and not both_promoted:
        for node, entry in dependent.scores.items():
            # The dependent takes on the score of the matching instance, and is banned where there is none.
            delta = instance_scores.get(node, -INFINITY)
            entry.add(delta, _build_cause(dependent, clone, colocation, delta))


def _promote_with(dependent: Resource, clone: Clone, colocation: Colocation) -> int:
    """Return what a colocation adds to a promotion score. A mandatory one forbids promotion without a partner."""
    instance = find_compatible_instance(dependent, clone, colocation.primary_role, colocation.node_attribute)
    if instance is not None:
        return colocation.score
    return -INFINITY if colocation.score >= INFINITY else 0
