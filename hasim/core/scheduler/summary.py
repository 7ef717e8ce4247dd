"""The transition summary, which lists the scheduled changes for each resource and node.

Corresponds to `pcmk__output_actions` and `pcmk__output_resource_actions` in Pacemaker.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from typing import TYPE_CHECKING

from hasim.core.resource import Bundle, Primitive, Resource
from hasim.core.roles import Role
from hasim.core.scheduler.actions.action import Action, make_key
from hasim.core.scheduler.actions.primitive import find_main_node

if TYPE_CHECKING:
    from hasim.core.node import Node
    from hasim.core.scheduler.actions.plan import ActionPlan
    from hasim.core.scheduler.reason import ActionReason


@dataclass(frozen=True, slots=True)
class FencingRow:
    """A summary row for a node that will be fenced, with the reason."""

    node: str
    operation: str
    reason: ActionReason
    launcher: str = ""
    """The resource whose recovery fences a guest node."""


@dataclass(frozen=True, slots=True)
class ResourceRow:
    """A summary row for one resource. `origin` and `destination` are node names or empty strings.

    `verb` is Start, Stop, Move, Migrate, Recover, Restart, Reload, Promote, Demote or Re-promote.
    """

    verb: str
    resource: str
    origin: str
    destination: str
    role: Role
    next_role: Role
    reason: ActionReason | None = None
    runnable: bool = True
    """Whether the action that makes this change is runnable."""


@dataclass(frozen=True, slots=True)
class TransitionSummary:
    """The rows of a transition summary, in display order."""

    fencing: tuple[FencingRow, ...] = ()
    resources: tuple[ResourceRow, ...] = ()


def summarize(plan: ActionPlan) -> TransitionSummary:
    """Return the summary of a plan whose orderings have been applied."""
    fencing = [
        FencingRow(action.node.name, action.meta["stonith_action"], action.reason, _get_launcher_name(action.node))
        for action in reversed(plan.actions)
        if action.task == "stonith" and action.required and action.reason and action.node is not None
    ]
    rows: list[ResourceRow] = []
    for resource in plan.cluster.resources:
        _add_rows(plan, resource, rows)
    return TransitionSummary(tuple(fencing), tuple(rows))


def _get_launcher_name(node: Node) -> str:
    launcher = node.launcher if node.is_guest else None
    return launcher.id if launcher is not None else ""


def _add_rows(plan: ActionPlan, resource: Resource, rows: list[ResourceRow]) -> None:
    if isinstance(resource, Primitive):
        if not _is_left_alone(plan, resource):
            rows.extend(_RowBuilder(plan, resource).build_rows())
        return
    for child in _iter_children(resource):
        _add_rows(plan, child, rows)


def _is_left_alone(plan: ActionPlan, resource: Primitive) -> bool:
    """Return whether a resource stays started with nothing to do, as most resources of a large cluster do."""
    if not resource.role is resource.next_role is Role.STARTED or resource in plan.reloading:
        return False
    for action in resource.actions:
        if action.required or action.node is None or action.task == "migrate_from":
            return False
    return True


def _iter_children(resource: Resource) -> Iterator[Resource]:
    """Iterate over a resource's children in summary order. A bundle's children are grouped by replica."""
    if not isinstance(resource, Bundle):
        yield from resource.children
        return
    for replica in resource.replicas:
        for part in (replica.ip, replica.container, replica.connection, replica.child):
            if part is not None:
                yield part


class _RowBuilder:
    """A builder that creates a primitive's summary rows from its actions."""

    def __init__(self, plan: ActionPlan, resource: Primitive) -> None:
        self.plan = plan
        self.resource = resource
        self.current = resource.current_node
        self.next = resource.assigned
        if resource.partial_source is None:
            self.current = find_main_node(resource)[0]
        self.moving = self.current is not None and self.next is not None and self.current is not self.next

    def build_rows(self) -> list[ResourceRow]:
        """Return no row for a resource that does not change, one per node for a stop, and otherwise a single row."""
        resource = self.resource
        if resource.removed and resource.role <= Role.STOPPED and not resource.active_on:
            return []
        if resource.active_on and resource.role is Role.STOPPED:
            resource.role = Role.STARTED
        if not resource.managed or (self.current is None and self.next is None):
            return []
        start, stop, promote, demote = self._find_actions()
        if resource.role is resource.next_role:
            return self._summarize_same_role(start, stop, promote, demote)
        return self._summarize_role_change(start, stop, promote, demote)

    def _find_actions(self) -> tuple[Action | None, Action | None, Action | None, Action | None]:
        """Return the start, stop, promote, and demote that the summary is based on."""
        start = self._find_oldest("start", self.next)
        if start is not None and start.runnable:
            stop = self._find_oldest("stop", self.current)
            if stop is None and self.resource in self.plan.stop_unexpected:
                stop = self._find_oldest("stop", None)
        else:
            stop = self._find_oldest("stop", None)
        return start, stop, self._find_oldest("promote", self.next), self._find_oldest("demote", self.next)

    def _find_oldest(self, task: str, node: Node | None) -> Action | None:
        actions = self.plan.find(self.resource, make_key(self.resource.id, task), node)
        return actions[0] if actions else None

    def _build_row(
        self, verb: str, action: Action | None, reason_from: Action | None = None, stopped_on: Node | None = None
    ) -> ResourceRow:
        """Return a summary row for `action`, with the reason of `reason_from` if that is given.

        With `stopped_on`, the row describes a stop on that node and has no destination.
        """
        origin, destination = (stopped_on, None) if stopped_on is not None else (self.current, self.next)
        explained = reason_from or action
        return ResourceRow(
            verb,
            self.resource.id,
            origin.name if origin else "",
            destination.name if destination else "",
            self.resource.role,
            self.resource.next_role,
            explained.reason if explained else None,
            runnable=action is None or action.runnable,
        )

    def _summarize_same_role(
        self, start: Action | None, stop: Action | None, promote: Action | None, demote: Action | None
    ) -> list[ResourceRow]:
        """Describe a resource that keeps its role. There is no row if it is left alone."""
        migrate = self._find_oldest("migrate_from", self.next)
        if migrate is not None and migrate.runnable and self.current is not None:
            return [self._build_row("Migrate", start)]
        if self.resource in self.plan.reloading:
            return [self._build_row("Reload", start)]
        if start is None or start.optional:
            if demote is not None and demote.required and promote is not None and promote.required:
                return [self._build_row("Re-promote", promote, reason_from=demote)]
            return []
        if not start.runnable:
            reason_from = stop if stop is not None and stop.reason else start
            return [self._build_row("Stop", stop, reason_from, stopped_on=self.current)]
        if self.moving:
            return [self._build_row("Recover" if self.resource.failed else "Move", stop)]
        if self.resource.failed:
            return [self._build_row("Recover", stop)]
        return [self._build_row("Restart", start)]

    def _summarize_role_change(
        self, start: Action | None, stop: Action | None, promote: Action | None, demote: Action | None
    ) -> list[ResourceRow]:
        """Describe a resource that changes its role. A stop, recovery, or move takes precedence."""
        resource = self.resource
        if stop is not None and (resource.next_role is Role.STOPPED or (start is not None and not start.runnable)):
            return [self._build_stop_row(node, start) for node in resource.active_on]
        if stop is not None and resource.failed and resource.stop_if_failed:
            return [self._build_row("Recover", stop, reason_from=start)]
        if self.moving:
            return [self._build_row("Move", stop)]
        if resource in self.plan.reloading:
            return [self._build_row("Reload", start)]
        if stop is not None and stop.required:
            return [self._build_row("Restart", start)]
        if resource.role is Role.PROMOTED:
            return [self._build_row("Demote", demote)]
        if resource.next_role is Role.PROMOTED:
            return [self._build_row("Promote", promote)]
        if resource.role is Role.STOPPED and resource.next_role > Role.STOPPED:
            return [self._build_row("Start", start)]
        return []

    def _build_stop_row(self, node: Node, start: Action | None) -> ResourceRow:
        stop = self._find_oldest("stop", node)
        reason_from = stop if stop is not None and stop.reason else start
        return self._build_row("Stop", stop, reason_from, stopped_on=node)
