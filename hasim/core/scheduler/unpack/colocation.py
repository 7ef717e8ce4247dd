"""Unpack colocation constraints, and sort each resource's colocations in the order in which they are applied.

Corresponds to `pcmk__unpack_colocation` and `pcmk__new_colocation` in Pacemaker.
"""

from collections.abc import Iterable, Sequence

from hasim.core.cib.element import Element
from hasim.core.cib.score import INFINITY, parse_score
from hasim.core.cib.value_parsing import parse_boolean
from hasim.core.constraints import Colocation
from hasim.core.resource import Bundle, Clone, Group, Primitive, Resource
from hasim.core.roles import Role
from hasim.core.scheduler.constraint_targets import (
    find_resource,
    is_collective_name,
    iter_sets,
    list_members,
    resolve,
)
from hasim.core.scheduler.working_set import WorkingSet

DEFAULT_ATTRIBUTE = "#uname"
GROUP_COLOCATION_ID = "#group-members"
"""The id of the colocations between the members of a group."""


def unpack_colocation(cluster: WorkingSet, element: Element) -> None:
    """Unpack one ``rsc_colocation`` element."""
    score = parse_score(element.get("score"))
    sets = list(iter_sets(cluster, element))
    if sets:
        _unpack_sets(cluster, element, score, sets)
        return
    names = element.get("rsc") or "", element.get("with-rsc") or ""
    is_tag_or_template = [is_collective_name(cluster, name) for name in names]
    if all(is_tag_or_template):  # A tag or template is allowed on one side only.
        return
    if any(is_tag_or_template):
        _unpack_collective(cluster, element, score, names)
        return
    dependent, primary = (find_resource(cluster, name) for name in names)
    if dependent is not None and primary is not None:
        roles = _parse_role(element.get("rsc-role")), _parse_role(element.get("with-rsc-role"))
        attribute = element.get("node-attribute") or DEFAULT_ATTRIBUTE
        _add_configured(cluster, element, score, dependent, primary, roles, attribute)


def _parse_role(text: str | None) -> Role:
    """Parse a colocation role. Started is returned as UNKNOWN, which matches any role."""
    role = Role.parse(text)
    return Role.UNKNOWN if role is Role.STARTED else role


def _unpack_collective(cluster: WorkingSet, element: Element, score: int, names: tuple[str, str]) -> None:
    """Unpack a colocation with a template or tag on one side, applying it to each referenced resource."""
    roles = _parse_role(element.get("rsc-role")), _parse_role(element.get("with-rsc-role"))
    for dependent in resolve(cluster, names[0]):
        for primary in resolve(cluster, names[1]):
            _add_configured(cluster, element, score, dependent, primary, roles)


def _unpack_sets(cluster: WorkingSet, element: Element, score: int, sets: Sequence[Element]) -> None:
    """Colocate the members within each resource set, and each set with the next one."""
    previous: Element | None = None
    for resource_set in sets:
        _colocate_within_set(cluster, element, score, resource_set)
        if previous is not None:
            _colocate_sets(cluster, element, score, previous, resource_set)
        previous = resource_set


def _is_sequential(resource_set: Element) -> bool:
    return parse_boolean(resource_set.get("sequential")) is not False


def _colocate_within_set(cluster: WorkingSet, element: Element, score: int, resource_set: Element) -> None:
    """Chain each member of a set to its neighbor. With a negative score, keep every pair of members apart."""
    own_score = resource_set.get("score")
    score = score if own_score is None else parse_score(own_score)
    if score == 0 or not _is_sequential(resource_set):
        return
    members = list_members(cluster, resource_set)
    role = _parse_role(resource_set.get("role"))
    later_follows_earlier = resource_set.get("ordering") in (None, "group")
    for index, later in enumerate(members):
        if score < 0:
            for earlier in members[:index]:
                _add_configured(cluster, element, score, later, earlier, (role, role), id=resource_set.id)
        elif index > 0:
            earlier = members[index - 1]
            dependent, primary = (later, earlier) if later_follows_earlier else (earlier, later)
            _add_configured(
                cluster, element, score, dependent, primary, (role, role), id=resource_set.id, influenced_by=later
            )


def _colocate_sets(cluster: WorkingSet, element: Element, score: int, first: Element, second: Element) -> None:
    """Colocate the set `first` with the set `second`. A sequential set is a chain, so one end stands for all of it."""
    dependents, primaries = list_members(cluster, first), list_members(cluster, second)
    if _is_sequential(first):
        dependents = dependents[:1]
    if _is_sequential(second):
        primaries = primaries[-1:]
    roles = _parse_role(first.get("role")), _parse_role(second.get("role"))
    for dependent in dependents:
        for primary in primaries:
            _add_configured(cluster, element, score, dependent, primary, roles)


def _add_configured(
    cluster: WorkingSet,
    element: Element,
    score: int,
    dependent: Resource,
    primary: Resource,
    roles: tuple[Role, Role],
    attribute: str = DEFAULT_ATTRIBUTE,
    *,
    id: str = "",
    influenced_by: Resource | None = None,
) -> None:
    """Add a colocation from the configuration. `roles` holds the roles of the dependent and the primary.

    Its ``influence`` defaults to the ``critical`` option of `influenced_by`, or else to that of the dependent.
    """
    configured = parse_boolean(element.get("influence"))
    influence = (influenced_by or dependent).critical if configured is None else configured
    colocation = Colocation(id or element.id, dependent, primary, score, *roles, attribute, influence)
    if add_colocation(cluster, colocation):
        cluster.constraint_log.append(colocation)


def add_colocation(cluster: WorkingSet, colocation: Colocation) -> bool:
    """Add a colocation to the cluster and to its two resources; return False if it has no effect (score 0)."""
    if colocation.score == 0:
        return False
    cluster.colocations.append(colocation)
    insert(colocation.dependent.this_with, colocation, as_dependent=True)
    insert(colocation.primary.with_this, colocation, as_dependent=False)
    return True


def add_group_colocations(cluster: WorkingSet, group: Group) -> None:
    """Colocate each member of a group with the previous member."""
    if not group.colocated:
        return
    for previous, member in zip(group.children, group.children[1:], strict=False):
        add_colocation(
            cluster,
            Colocation(GROUP_COLOCATION_ID, member, previous, INFINITY, influence=member.critical, explicit=False),
        )


# Colocation processing order

_KINDS = ((Group, 1), (Clone, 2), (Bundle, 3))
_Key = tuple[int, int, bool, str]


def _rank(resource: Resource) -> _Key:
    """Return a sort key: highest priority first, then bundles, clones (promotable first), groups, and primitives."""
    kind = next((rank for resource_type, rank in _KINDS if isinstance(resource, resource_type)), 0)
    return -resource.priority, -kind, not resource.promotable, resource.id


def insert(colocations: list[Colocation], new: Colocation, *, as_dependent: bool) -> None:
    """Insert `new` into a list that is sorted by the resource on the other side, before those of the same rank."""
    rank = _rank(new.primary if as_dependent else new.dependent)
    for index, other in enumerate(colocations):
        if _rank(other.primary if as_dependent else other.dependent) >= rank:
            colocations.insert(index, new)
            return
    colocations.append(new)


def list_this_with(resource: Resource) -> list[Colocation]:
    """Return the colocations in which `resource` is the dependent, including those inherited from its ancestors."""
    colocations: list[Colocation] = []
    _collect(resource, resource, colocations, as_dependent=True)
    return colocations


def list_with_this(resource: Resource) -> list[Colocation]:
    """Return the colocations in which `resource` is the primary, including those inherited from its ancestors."""
    colocations: list[Colocation] = []
    _collect(resource, resource, colocations, as_dependent=False)
    return colocations


def _collect(resource: Resource, origin: Resource, collected: list[Colocation], *, as_dependent: bool) -> None:
    """Add the colocations of `resource` that affect `origin`, which is that resource, a descendant, or a relative.

    `as_dependent` selects the colocations in which `resource` is the dependent rather than the primary.
    """
    own = resource.this_with if as_dependent else resource.with_this
    if resource is not origin:
        if isinstance(resource, Primitive):  # Another member of the group contributes only what is configured.
            for colocation in own:
                if colocation.explicit:
                    insert(collected, colocation, as_dependent=as_dependent)
            return
        # A group follows other resources with its first member, and is followed at its last member.
        if isinstance(resource, Group) and origin is not resource.children[0 if as_dependent else -1]:
            if as_dependent:
                _collect_behind_unmanaged(resource, origin, collected)
            return
        if isinstance(resource, Bundle) and not _is_placed_by(resource, origin):
            return
    _merge(collected, own, as_dependent)
    if resource.parent is not None:
        _collect(resource.parent, origin, collected, as_dependent=as_dependent)
    if isinstance(resource, Group) and resource.colocated:
        for member in resource.children:
            if member is not origin:
                _collect(member, origin, collected, as_dependent=as_dependent)


def _is_placed_by(bundle: Bundle, origin: Resource) -> bool:
    """Return whether a bundle's colocations apply to `origin`. They apply to containers, and during promotion."""
    if origin is bundle or (isinstance(origin, Primitive) and origin.is_container):
        return True
    clone = bundle.inner
    if clone is None or not clone.promotable:
        return False
    if origin is clone:
        return clone.promotion_started
    return clone.contains(origin) and origin.assignment_final


def _collect_behind_unmanaged(group: Group, origin: Resource, collected: list[Colocation]) -> None:
    """Add a group's mandatory colocations if a member before `origin` is unmanaged."""
    for member in group.children:
        if member is origin:
            return
        if not member.managed:  # An unmanaged member cannot move, so `origin` must apply these colocations itself.
            for colocation in group.this_with:
                if colocation.score >= INFINITY:
                    insert(collected, colocation, as_dependent=True)
            return


def _merge(collected: list[Colocation], extra: Iterable[Colocation], as_dependent: bool) -> None:
    """Merge `extra` into `collected`.

    If `collected` is not empty, the first element of `extra` is added once per element of `extra`, and the others are
    dropped. This reproduces a bug in Pacemaker 3.0 (``pcmk__add_this_with_list`` and ``pcmk__add_with_this_list``)
    that affects scores. If a resource has its own colocations and its group or clone has several, the first inherited
    colocation is applied repeatedly. Pacemaker 2.1.5 added each colocation once.
    """
    added = list(extra)
    if not collected:
        collected.extend(added)
        return
    for _ in added:
        insert(collected, added[0], as_dependent=as_dependent)


def has_influence(colocation: Colocation, primary: Resource | None = None) -> bool:
    """Return whether the dependent's scores influence where `primary` (by default, the colocation's primary) runs."""
    primary = primary or colocation.primary
    dependent = colocation.dependent
    if isinstance(dependent, Primitive) and dependent.may_nest and not primary.failed and len(primary.active_on) == 1:
        return False  # A healthy, active container does not move to follow its connection.
    # Without influence, a dependent cannot move its primary, but still has a say in where it starts.
    return colocation.influence or not primary.active_on
