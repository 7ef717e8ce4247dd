"""Schedule live migrations, which move an active resource without stopping it, and adjust orderings for them.

Corresponds to `pcmk__rsc_can_migrate`, `pcmk__create_migration_actions`, `pcmk__abort_dangling_migration` and
`pcmk__order_migration_equivalents` in Pacemaker.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from hasim.core.scheduler.actions.action import Action, PendingOrdering, make_key
from hasim.core.scheduler.actions.flags import (
    FIRST_ELSE_THEN,
    IF_FIRST_UNMIGRATABLE,
    MIGRATABLE,
    ORDERED,
    PSEUDO,
    UNMIGRATABLE_THEN_BLOCKS,
)

if TYPE_CHECKING:
    from hasim.core.node import Node
    from hasim.core.resource import Primitive, Resource
    from hasim.core.scheduler.actions.plan import ActionPlan


def can_migrate(plan: ActionPlan, resource: Primitive, current: Node | None, target: Node | None) -> bool:
    """Return whether a resource that moves can be migrated live."""
    if current is None or target is None or current.unclean or target.unclean:
        return False
    starting = resource.start_pending or resource in plan.start_pending
    return resource.allow_migrate and resource.managed and not resource.failed and not starting


def create_migration(plan: ActionPlan, resource: Primitive, current: Node, target: Node) -> None:
    """Turn the stop and start of a moving resource into a live migration.

    The sequence is ``migrate_to`` on the source, ``migrate_from`` on the target, and a stop on the source. The start
    remains as a pseudo-action for other resources to wait for, and becomes real again if the migration cannot run.
    """
    start = plan.get(resource, "start", target, optional=True)
    stop = plan.get(resource, "stop", current, optional=True)
    # In a partial migration, an earlier transition has already run migrate_to.
    partial = resource.partial_target is not None
    migrate_to = None if partial else plan.get(resource, "migrate_to", current, optional=start.optional)
    migrate_from = plan.get(resource, "migrate_from", target, optional=start.optional)
    start.flags |= MIGRATABLE | PSEUDO
    stop.flags |= MIGRATABLE
    migrate_from.flags |= MIGRATABLE
    meta = {"migrate_source": current.name, "migrate_target": target.name}
    migrate_from.meta |= meta
    if migrate_to is None:
        migrate_from.needs = start.needs
        plan.order_tasks(resource, "monitor", resource, "migrate_from", ORDERED)
    else:
        migrate_to.flags |= MIGRATABLE
        migrate_to.needs = start.needs
        migrate_to.meta |= meta
        if not resource.is_remote_connection:
            migrate_to.meta["record-pending"] = "true"
        plan.order_tasks(resource, "monitor", resource, "migrate_to", ORDERED)
        plan.order_tasks(resource, "migrate_to", resource, "migrate_from", ORDERED | UNMIGRATABLE_THEN_BLOCKS)
    plan.order_tasks(resource, "migrate_from", resource, "stop", ORDERED | UNMIGRATABLE_THEN_BLOCKS)
    plan.order_tasks(resource, "migrate_from", resource, "start", ORDERED | UNMIGRATABLE_THEN_BLOCKS | FIRST_ELSE_THEN)


def add_migration_orderings(plan: ActionPlan, relation: PendingOrdering, first: Resource, then: Resource) -> None:
    """Add the orderings that are equivalent to `relation` when its resources are live-migrated."""
    if first.contains(then) or then.contains(first):
        return
    first_task = _get_task(first, relation.first_key, relation.first_action)
    then_task = _get_task(then, relation.then_key, relation.then_action)
    tasks = (first_task, then_task)
    if tasks == ("start", "start"):
        _order_migration_starts(plan, first, then)
    elif tasks == ("stop", "stop") and then.allow_migrate:
        _order_before_migration(plan, first, "stop", then, _get_unmigrated_flags(first))
    elif tasks == ("promote", "start") and then.allow_migrate:
        plan.order_tasks(first, "promote", then, "migrate_to", ORDERED)
    elif tasks == ("demote", "stop") and then.allow_migrate:
        _order_before_migration(plan, first, "demote", then, ORDERED)


def _get_task(resource: Resource, key: str, action: Action | None) -> str:
    """Return the task on one side of an ordering, or "" for a key that does not name a role change."""
    if action is not None:
        return action.task
    for task in ("start", "stop", "promote", "demote"):
        if key == make_key(resource.id, task):
            return task
    return ""


def _order_migration_starts(plan: ActionPlan, first: Resource, then: Resource) -> None:
    """Let `then` migrate only after `first` has arrived on its node, whether by migration or by a start."""
    if first.allow_migrate and then.allow_migrate:
        plan.order_tasks(first, "migrate_from", then, "migrate_to", ORDERED)
    if then.allow_migrate:
        plan.order_tasks(first, "start", then, "migrate_to", _get_unmigrated_flags(first))


def _get_unmigrated_flags(first: Resource) -> int:
    """Return the flags of an ordering that holds only as long as `first` does not migrate."""
    return ORDERED | (IF_FIRST_UNMIGRATABLE if first.allow_migrate else 0)


def _order_before_migration(plan: ActionPlan, first: Resource, task: str, then: Resource, flags: int) -> None:
    """Order a task of `first` before the steps that remain of the migration of `then`."""
    plan.order_tasks(first, task, then, "migrate_to", flags)
    if then.partial_target is not None:
        plan.order_tasks(first, task, then, "migrate_from", flags)
