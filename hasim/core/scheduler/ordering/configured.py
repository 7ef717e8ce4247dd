"""Create orderings from ``rsc_order`` constraints and mandatory anti-colocations.

Corresponds to `pcmk__unpack_ordering` in Pacemaker.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from enum import StrEnum
from itertools import pairwise
from typing import TYPE_CHECKING

from hasim.core.cib.score import parse_score
from hasim.core.cib.value_parsing import is_true, parse_boolean, parse_integer
from hasim.core.resource import Clone, Resource
from hasim.core.roles import Role
from hasim.core.scheduler.actions.action import Action, make_key
from hasim.core.scheduler.actions.flags import (
    ASYMMETRIC,
    FIRST_IMPLIES_THEN,
    FIRST_IMPLIES_THEN_GRAPHED,
    IF_REQUIRED_ON_SAME_NODE,
    MIN_RUNNABLE,
    ORDERED,
    SERIALIZE,
    THEN_IMPLIES_FIRST,
    UNRUNNABLE_FIRST_BLOCKS,
)
from hasim.core.scheduler.constraint_targets import can_expand_sets, find_resource, iter_sets, list_members, resolve

if TYPE_CHECKING:
    from hasim.core.cib.element import Element
    from hasim.core.constraints import Colocation
    from hasim.core.scheduler.actions.plan import ActionPlan


class OrderKind(StrEnum):
    """The ``kind`` of an ordering constraint."""

    OPTIONAL = "Optional"
    MANDATORY = "Mandatory"
    SERIALIZE = "Serialize"


class OrderSymmetry(StrEnum):
    """The direction in which an ordering is applied. INVERSE orders the opposite tasks in reverse."""

    ASYMMETRIC = "asymmetric"
    SYMMETRIC = "symmetric"
    INVERSE = "inverse"


INVERSE = {
    "start": "stop",
    "stop": "start",
    "promote": "demote",
    "demote": "promote",
    "promoted": "demoted",
    "demoted": "promoted",
    "running": "stopped",
    "stopped": "running",
}


def order_anti_colocated(plan: ActionPlan, colocation: Colocation) -> None:
    """Order two anti-colocated resources so that each leaves a node before the other starts there."""
    dependent = (colocation.dependent, colocation.dependent_role)
    primary = (colocation.primary, colocation.primary_role)
    for (first, first_role), (then, then_role) in ((dependent, primary), (primary, dependent)):
        for down in _get_tasks_leaving_role(first_role):
            for up in _get_tasks_entering_role(then_role):
                plan.order_tasks(first, down, then, up, IF_REQUIRED_ON_SAME_NODE)


def _get_tasks_leaving_role(role: Role) -> Sequence[str]:
    if role is Role.PROMOTED:
        return ("demote",)
    return ("stop", "promote") if role is Role.UNPROMOTED else ("stop",)


def _get_tasks_entering_role(role: Role) -> Sequence[str]:
    if role is Role.PROMOTED:
        return ("promote",)
    return ("start", "demote") if role is Role.UNPROMOTED else ("start",)


def order_configured(plan: ActionPlan, element: Element) -> None:
    """Add the orderings for one ``rsc_order`` element."""
    kind = read_order_kind(element)
    symmetric = _is_symmetric(element, kind)
    if element.all("resource_set"):
        _order_sets(plan, element, kind, symmetric=symmetric)
        return
    first, then = element.get("first") or "", element.get("then") or ""
    first_set = _expand_side(plan, first, element.get("first-action") or "")
    then_set = _expand_side(plan, then, element.get("then-action") or "")
    if not first_set.members or not then_set.members:
        return
    # A tag or template stands for a set of resources.
    if first_set.expanded or then_set.expanded:
        _order_two_sets(plan, first_set, then_set, kind, symmetric=symmetric)
        return
    first_task = first_set.task or "start"
    pair = _OrderedPair(first_set.members[0], first_task, then_set.members[0], then_set.task or first_task)
    _order_simple(plan, element, pair, kind, symmetric=symmetric)


def read_order_kind(element: Element) -> OrderKind:
    """Return the kind of an ordering or resource set; older configurations express it as a score."""
    text = element.get("kind")
    if text is not None:
        matches = [kind for kind in OrderKind if kind.lower() == text.lower()]
        return matches[0] if matches else OrderKind.MANDATORY
    score = element.get("score")
    return OrderKind.OPTIONAL if score is not None and parse_score(score) == 0 else OrderKind.MANDATORY


def _is_symmetric(element: Element, kind: OrderKind) -> bool:
    """Return whether an ordering also applies in reverse, which is the default for all kinds but Serialize."""
    return parse_boolean(element.get("symmetrical")) is not False and kind is not OrderKind.SERIALIZE


def _get_flags(kind: OrderKind, first_task: str, symmetry: OrderSymmetry) -> int:
    """Translate the kind and direction of an ordering into edge flags."""
    if kind is OrderKind.OPTIONAL:
        return ORDERED
    if kind is OrderKind.SERIALIZE:
        return SERIALIZE
    if symmetry is OrderSymmetry.ASYMMETRIC:
        return ORDERED | ASYMMETRIC
    if symmetry is OrderSymmetry.INVERSE:
        return ORDERED | THEN_IMPLIES_FIRST
    blocking = UNRUNNABLE_FIRST_BLOCKS if first_task in ("start", "promote", "migrate_from") else 0
    return ORDERED | FIRST_IMPLIES_THEN | blocking


@dataclass(frozen=True, slots=True)
class _OrderedPair:
    """The "first" and "then" resources of an ordering, with their tasks."""

    first: Resource
    first_task: str
    then: Resource
    then_task: str


def _order_simple(plan: ActionPlan, element: Element, pair: _OrderedPair, kind: OrderKind, *, symmetric: bool) -> None:
    """Order two resources. If symmetric, "start A, then start B" also means "stop B, then stop A"."""
    flags = _get_flags(kind, pair.first_task, OrderSymmetry.SYMMETRIC if symmetric else OrderSymmetry.ASYMMETRIC)
    minimum = _get_min_instances(element, pair.first)
    if minimum:
        _order_minimum(plan, element.id, pair, flags, minimum)
    else:
        plan.order_tasks(pair.first, pair.first_task, pair.then, pair.then_task, flags)
    if symmetric and pair.first_task in INVERSE and pair.then_task in INVERSE:
        first_inverse, then_inverse = INVERSE[pair.first_task], INVERSE[pair.then_task]
        inverse_flags = _get_flags(kind, first_inverse, OrderSymmetry.INVERSE)
        plan.order_tasks(pair.then, then_inverse, pair.first, first_inverse, inverse_flags)


def _get_min_instances(element: Element, first: Resource) -> int:
    """Return how many instances of `first` must be active before the other resource can start, or 0 for all."""
    if not isinstance(first, Clone):
        return 0
    minimum = first.meta.get("clone-min")
    if minimum is not None:
        return max(parse_integer(minimum) or 0, 0)
    return 1 if parse_boolean(element.get("require-all")) is False else 0


def _order_minimum(plan: ActionPlan, id: str, pair: _OrderedPair, flags: int, minimum: int) -> None:
    """Make "then" wait for a pseudo-action that becomes runnable once `minimum` instances of "first" are."""
    counter = plan.get_pseudo(f"clone-one-or-more:{id}")
    counter.required_runnable = minimum
    for child in pair.first.children:
        first_key = make_key(child.id, pair.first_task)
        plan.order(child, first_key, None, counter, MIN_RUNNABLE | FIRST_IMPLIES_THEN_GRAPHED)
    then_key = make_key(pair.then.id, pair.then_task)
    plan.order(None, counter, pair.then, then_key, flags | UNRUNNABLE_FIRST_BLOCKS)


# Resource sets


@dataclass(frozen=True, slots=True)
class _ResourceSet:
    """One side of an ordering: several resources with the same task."""

    id: str
    members: Sequence[Resource]
    task: str
    """The set's action, or an empty string if it is not specified."""
    sequential: bool | None = None
    """Whether the members form a chain. If unset, they do, but adjacent sets are still ordered with every member."""
    require_all: bool = True
    expanded: bool = False
    """Whether the set was expanded from a tag or template."""
    kind: OrderKind | None = None
    """The kind of the orderings within the set, or None for that of the constraint."""


def _expand_side(plan: ActionPlan, name: str, task: str) -> _ResourceSet:
    """Return one side of a simple ordering as a resource set, which is empty if `name` is unknown."""
    resource = find_resource(plan.cluster, name)
    if resource is not None:
        return _ResourceSet(name, [_get_outermost(resource)], task)
    return _ResourceSet(name, resolve(plan.cluster, name), task, sequential=False, expanded=True)


def _get_outermost(resource: Resource) -> Resource:
    """Return the clone that contains `resource`, or `resource` itself if it is not cloned."""
    return resource.in_clone if resource.instance is not None and resource.in_clone is not None else resource


def _read_set(plan: ActionPlan, element: Element) -> _ResourceSet:
    """Parse a ``resource_set`` element. An unset ``sequential`` or ``kind`` is None."""
    members = list_members(plan.cluster, element)
    task = element.get("action") or ""
    # require-all=false does not apply to stopping or demoting, which always waits for every member.
    require_all = parse_boolean(element.get("require-all")) is not False or task in ("stop", "demote")
    sequential = element.get("sequential")
    return _ResourceSet(
        element.id,
        members,
        task,
        sequential=None if sequential is None else is_true(sequential),
        require_all=require_all,
        kind=read_order_kind(element) if element.get("kind") is not None else None,
    )


def _order_sets(plan: ActionPlan, element: Element, kind: OrderKind, *, symmetric: bool) -> None:
    """Order the members within each resource set, and each set after the previous one."""
    previous: _ResourceSet | None = None
    is_expanded = can_expand_sets(plan.cluster, element)
    for child in iter_sets(plan.cluster, element):
        resources = (find_resource(plan.cluster, reference.id) for reference in child.all("resource_ref"))
        if not is_expanded and None in resources:
            return  # The ordering ends before the first set with an unknown resource (`unpack_order_set`).
        resource_set = _read_set(plan, child)
        if not resource_set.members:
            continue
        set_kind = resource_set.kind or kind
        _order_inside(plan, resource_set, set_kind, symmetric=_is_set_symmetric(child, element, set_kind))
        if previous is not None:
            _order_two_sets(plan, previous, resource_set, kind, symmetric=symmetric)
        previous = resource_set


def _is_set_symmetric(element: Element, constraint: Element, kind: OrderKind) -> bool:
    """Return whether a set's members are also ordered in reverse. Its own option overrides the constraint's."""
    text = element.get("symmetrical", constraint.get("symmetrical"))
    symmetrical = parse_boolean(text)
    return (symmetrical is not False) and kind is not OrderKind.SERIALIZE


def _order_inside(plan: ActionPlan, resource_set: _ResourceSet, kind: OrderKind, *, symmetric: bool) -> None:
    """Order the members of one set: every pair if it is serialized, or each after the previous one if sequential."""
    members = resource_set.members
    task = resource_set.task or "start"
    if len(members) < 2:
        return
    flags = _get_flags(kind, task, OrderSymmetry.SYMMETRIC if symmetric else OrderSymmetry.ASYMMETRIC)
    if kind is OrderKind.SERIALIZE:
        for index, first in enumerate(members):
            for then in members[index + 1 :]:
                plan.order_tasks(first, task, then, task, flags)
        return
    if resource_set.sequential is False:
        return
    for first, then in pairwise(members):
        plan.order_tasks(first, task, then, task, flags)
    if symmetric and task in INVERSE:
        task = INVERSE[task]
        flags = _get_flags(kind, task, OrderSymmetry.INVERSE)
        for first, then in pairwise(members):
            plan.order_tasks(then, task, first, task, flags)


def _order_two_sets(
    plan: ActionPlan, first: _ResourceSet, then: _ResourceSet, kind: OrderKind, *, symmetric: bool
) -> None:
    _order_set_pair(plan, first, then, kind, OrderSymmetry.SYMMETRIC if symmetric else OrderSymmetry.ASYMMETRIC)
    if symmetric:
        _order_set_pair(plan, then, first, kind, OrderSymmetry.INVERSE)


def _get_set_task(resource_set: _ResourceSet, symmetry: OrderSymmetry) -> str:
    task = resource_set.task or "start"
    return INVERSE.get(task, task) if symmetry is OrderSymmetry.INVERSE else task


def _order_set_pair(
    plan: ActionPlan, first: _ResourceSet, then: _ResourceSet, kind: OrderKind, symmetry: OrderSymmetry
) -> None:
    """Order the set `then` after the set `first`, in one direction."""
    first_task, then_task = _get_set_task(first, symmetry), _get_set_task(then, symmetry)
    flags = _get_flags(kind, first_task, symmetry)
    # With require-all=false, one started member is enough. Stopping always waits for all of them.
    if not (first.require_all or first_task in ("stop", "demote")):
        counter = _create_one_or_more(plan, first, first_task)
        for member in then.members:
            plan.order(None, counter, member, make_key(member.id, then_task), flags | UNRUNNABLE_FIRST_BLOCKS)
        return
    # A sequential set is already a chain, so only the ends that meet need an ordering.
    inverse = symmetry is OrderSymmetry.INVERSE
    firsts = _get_boundary_members(first, last=not inverse)
    thens = _get_boundary_members(then, last=inverse)
    for first_resource in firsts:
        for then_resource in thens:
            plan.order_tasks(first_resource, first_task, then_resource, then_task, flags)


def _get_boundary_members(resource_set: _ResourceSet, *, last: bool) -> Sequence[Resource]:
    """Return the first or last member of an explicitly sequential set, or all members of any other set."""
    if not resource_set.sequential:
        return resource_set.members
    return resource_set.members[-1:] if last else resource_set.members[:1]


def _create_one_or_more(plan: ActionPlan, first: _ResourceSet, task: str) -> Action:
    """Return a pseudo-action that is runnable as soon as one member of the set can perform `task`."""
    counter = plan.get_pseudo(f"one-or-more:{first.id}")
    counter.required_runnable = 1
    for member in first.members:
        plan.order(member, make_key(member.id, task), None, counter, MIN_RUNNABLE | FIRST_IMPLIES_THEN_GRAPHED)
    return counter
