"""The action plan, which holds the actions of one scheduler run and determines whether they are runnable.

All actions are created through `ActionPlan.get`. If the action already exists, that method updates its node and its
optional and runnable flags instead.

Corresponds to `custom_action` in Pacemaker.
"""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from hasim.core.node import Node
from hasim.core.resource import Primitive, Resource
from hasim.core.roles import Requires, Role
from hasim.core.scheduler.actions.action import Action, PendingOrdering, make_key
from hasim.core.scheduler.actions.flags import MIGRATABLE, ON_DC, OPTIONAL, PSEUDO, RUNNABLE
from hasim.core.scheduler.actions.migration import add_migration_orderings
from hasim.core.scheduler.configured_operations import find_operation
from hasim.core.scheduler.history.parameter_changes import compute_device_digests
from hasim.core.scheduler.reason import ActionReason, ReasonKind
from hasim.core.scheduler.unclean_nodes import can_fence, is_unstarted_guest, mark_unclean

if TYPE_CHECKING:
    from hasim.core.cib.status import HistoryEntry
    from hasim.core.scheduler.actions.notify import CloneNotifications
    from hasim.core.scheduler.working_set import WorkingSet


@dataclass(slots=True, eq=False)
class ActionPlan:
    """All actions and orderings of a scheduler run, in creation order."""

    cluster: WorkingSet
    actions: list[Action] = field(default_factory=list)
    relations: list[PendingOrdering] = field(default_factory=list)
    reloading: set[Resource] = field(default_factory=set)
    """Resources that are to be reloaded rather than restarted."""
    restarting: set[Resource] = field(default_factory=set)
    """Resources whose stop and start are being scheduled as a restart."""
    stop_unexpected: set[Resource] = field(default_factory=set)
    """Multiply active resources that are stopped only on the unexpected nodes."""
    start_pending: set[Resource] = field(default_factory=set)
    """Resources with a pending start, either recorded in the history or caused by a definition change."""
    notifications: dict[Resource, CloneNotifications] = field(default_factory=dict)
    """The notification actions of each clone that has notifications enabled."""
    deferred: list[tuple[Primitive, Node, HistoryEntry]] = field(default_factory=list)
    """Recorded operations whose parameters can be compared only after assignment."""
    sanitized: bool = False
    """Whether to ignore changes to private parameters."""
    _index: dict[tuple[Resource | None, str], list[Action]] = field(default_factory=dict)

    # Action lookup

    def find(self, resource: Resource | None, key: str, node: Node | None = None) -> list[Action]:
        """Return the actions with the given key, oldest first.

        If `node` is given, actions on other nodes are omitted, and actions without a node are assigned to it.
        """
        actions = self._index.get((resource, key))
        if not actions:
            return []
        if node is None:
            return list(actions)
        matches = []
        for action in actions:
            if action.node is None:
                action.node = node
            if action.node is node:
                matches.append(action)
        return matches

    def find_exact(self, resource: Resource | None, key: str, node: Node | None) -> list[Action]:
        """Return the actions with the given key on `node`, oldest first. The result is empty if `node` is None."""
        return [action for action in self._index.get((resource, key), ()) if node is not None and action.node is node]

    def find_newest(self, resource: Resource, task: str, node: Node | None = None) -> Action | None:
        """Return a resource's most recent action for a task, optionally restricted to a node."""
        for action in reversed(resource.actions):
            if action.task == task and (node is None or action.node is node):
                return action
        return None

    # Action creation

    def get(
        self,
        resource: Resource | None,
        task: str,
        node: Node | None,
        *,
        optional: bool,
        interval: int = 0,
        key: str = "",
    ) -> Action:
        """Return the action with the given task or `key`, creating it if necessary."""
        if not key:
            assert resource is not None
            key = make_key(resource.id, task, interval)
        existing = self.find(resource, key, node)
        action = existing[0] if existing else self._create_action(resource, key, task, node, optional, interval)
        # An action becomes required on request, unless it is a one-time operation of an unmanaged resource.
        is_unmanaged = resource is not None and not resource.managed
        if is_unmanaged and action.node is not None and not action.pseudo and not action.interval:
            action.flags |= OPTIONAL
        elif not optional:
            action.flags &= ~OPTIONAL
        self.update_runnable(action)
        return action

    def get_pseudo(self, task: str, *, key: str = "") -> Action:
        """Return a runnable pseudo-action that has no resource, creating it if necessary."""
        action = self.get(None, task, None, optional=True, key=key or task)
        action.flags |= PSEUDO | RUNNABLE
        return action

    def _create_action(
        self, resource: Resource | None, key: str, task: str, node: Node | None, optional: bool, interval: int
    ) -> Action:
        flags = RUNNABLE | (OPTIONAL if optional else 0) | (ON_DC if task == "lrm_delete" else 0)
        action = Action(len(self.actions) + 1, key, task, resource, node, flags, interval)
        if isinstance(resource, Primitive):
            action.config = find_operation(resource, "notify" if "_notify_" in key else task, interval)
            # Only these tasks wait for quorum or fencing. A resource can be stopped or monitored without them.
            if task in ("start", "promote"):
                action.needs = _get_requirement(resource)
        self.actions.append(action)
        if resource is not None:
            resource.actions.append(action)
        self._index.setdefault((resource, key), []).append(action)
        return action

    # Runnability

    def update_runnable(self, action: Action) -> None:
        """Update a resource action's runnable flag based on quorum and the state of its node."""
        resource, node = action.resource, action.node
        if resource is None or action.flags & PSEUDO:
            return
        if node is None:
            action.flags &= ~RUNNABLE
        elif not action.flags & ON_DC and not node.online and not is_unstarted_guest(node):
            action.flags &= ~RUNNABLE
            # Fencing is the only way to stop a resource on a node that cannot be reached.
            if resource.managed and action.task == "stop" and not node.unclean:
                self.mark_for_fencing(node, ActionReason(ReasonKind.STOP_UNRUNNABLE))
        elif not action.flags & ON_DC and node.pending:
            action.flags &= ~RUNNABLE
        elif action.needs is Requires.NOTHING:
            action.reason = None
            if node.is_guest and not can_fence(self.cluster, node):
                action.flags &= ~RUNNABLE
            else:
                action.flags |= RUNNABLE
        else:
            self._apply_quorum(action, resource)

    def _apply_quorum(self, action: Action, resource: Resource) -> None:
        """Decide whether no-quorum-policy lets a start or promotion run."""
        policy = self.get_quorum_policy(resource)
        if policy == "stop":
            action.flags &= ~RUNNABLE
            set_reason(action, ActionReason(ReasonKind.NO_QUORUM), overwrite=True)
        elif policy == "freeze":
            # A frozen partition may recover what it already runs, but not start or promote anything else.
            if not resource.is_active(fully=True) or resource.effective_next_role > resource.current_role:
                action.flags &= ~RUNNABLE
                set_reason(action, ActionReason(ReasonKind.QUORUM_FREEZE), overwrite=True)
        else:
            action.flags |= RUNNABLE

    def get_quorum_policy(self, resource: Resource) -> str:
        """Return the no-quorum-policy that applies to a resource, or ``ignore`` if the partition has quorum.

        With ``demote``, this also changes the next role of a promotable resource from promoted to unpromoted.
        """
        if self.cluster.quorate:
            return "ignore"
        policy = self.cluster.options.no_quorum_policy
        if policy == "demote":
            if resource.role not in (Role.PROMOTED, Role.UNPROMOTED):
                return "stop"
            if resource.next_role > Role.UNPROMOTED:
                resource.next_role = Role.UNPROMOTED
            return "ignore"
        return policy

    def mark_for_fencing(self, node: Node, reason: ActionReason) -> None:
        """Mark a node as unclean and schedule its fencing, unless it is already marked."""
        if mark_unclean(self.cluster, node, reason):
            self.get_fencing(node, optional=True, reason=reason)

    def get_fencing(
        self, node: Node, *, optional: bool, reason: ActionReason | None = None, operation: str = ""
    ) -> Action:
        """Return the action that fences a node. `operation` defaults to the cluster's fencing-action."""
        operation = operation or self.cluster.options.fencing_action
        key = f"stonith-{node.name}-{operation}"
        existing = self._index.get((None, key))
        if existing:
            action = existing[0]
        else:
            action = self.get(None, "stonith", node, optional=True, key=key)
            action.meta |= {"on_node": node.name, "on_node_uuid": node.id, "stonith_action": operation}
            if self.cluster.unfencing_used and not node.is_remote:
                digests = compute_device_digests(self.cluster, node)
                action.meta |= {"digests_all": digests.everything, "digests_secure": digests.public}
                # A node must be unfenced again after the definition of a device has changed.
                optional = optional and not digests.changed
        if not optional:
            action.flags &= ~OPTIONAL
        set_reason(action, reason)
        return action

    # Orderings

    def order(
        self,
        first: Resource | None,
        first_key: str | Action,
        then: Resource | None,
        then_key: str | Action,
        flags: int,
    ) -> None:
        """Add an ordering between two actions or operation keys, and its equivalents for live migration."""
        first_action: Action | None = None
        then_action: Action | None = None
        if isinstance(first_key, Action):
            first_action, first_key = first_key, ""
        if isinstance(then_key, Action):
            then_action, then_key = then_key, ""
        relation = PendingOrdering(first, first_key, first_action, then, then_key, then_action, flags)
        self.relations.append(relation)
        if first is not None and then is not None and first is not then:
            if first.allow_migrate or then.allow_migrate:
                add_migration_orderings(self, relation, first, then)

    def order_tasks(self, first: Resource, first_task: str, then: Resource, then_task: str, flags: int) -> None:
        """Add an ordering between non-recurring tasks of two resources."""
        self.order(first, make_key(first.id, first_task), then, make_key(then.id, then_task), flags)


def _get_requirement(resource: Primitive) -> Requires:
    return Requires.FENCING if resource.needs_fencing else resource.requires


def set_reason(action: Action, reason: ActionReason | None, *, overwrite: bool = False) -> None:
    """Set an action's reason. An existing reason is replaced only if `overwrite` is true."""
    if reason is not None and (overwrite or action.reason is None):
        action.reason = reason


_REASON_BY_FLAG = {OPTIONAL: ReasonKind.REQUIRED, RUNNABLE: ReasonKind.UNRUNNABLE, MIGRATABLE: ReasonKind.UNMIGRATEABLE}


def clear(action: Action, flag: int, because: Action) -> bool:
    """Clear an action's flag because of another action, and return whether the flag was set.

    The reason names the other action only if it belongs to another resource.
    """
    if not action.flags & flag:
        return False
    action.flags &= ~flag
    if action.resource is not because.resource and flag in _REASON_BY_FLAG:
        resource_id = because.resource.id if because.resource is not None else ""
        set_reason(action, ActionReason(_REASON_BY_FLAG[flag], resource_id, because.task))
    return True
