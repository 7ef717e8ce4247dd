"""Actions, the ordering edges between them, and orderings that have not been applied yet.

Corresponds to `pcmk_action_t` and `order_actions` in Pacemaker.
"""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from hasim.core.cib import is_number
from hasim.core.roles import Requires
from hasim.core.scheduler.actions.flags import OPTIONAL, PSEUDO, RUNNABLE
from hasim.util.caching import cache_by_value

if TYPE_CHECKING:
    from hasim.core.cib.element import Element
    from hasim.core.node import Node
    from hasim.core.resource import Resource
    from hasim.core.scheduler.reason import ActionReason


class OrderingEdge:
    """An ordering edge as stored by one of its two actions: the other action and the edge flags.

    Each action has its own copy, because the "then" action may clear or modify the flags.
    """

    __slots__ = ("action", "flags")

    def __init__(self, action: Action, flags: int) -> None:
        self.action = action
        self.flags = flags


@dataclass(slots=True, eq=False)
class Action:
    """An action that the cluster may have to run. Actions compare by identity, and list their edges oldest first."""

    id: int
    key: str
    task: str
    resource: Resource | None
    node: Node | None
    flags: int
    interval: int = 0
    """The interval in milliseconds, or 0 for a non-recurring action."""
    config: Element | None = None
    """The operation's configuration, even if it is disabled."""
    needs: Requires = Requires.NOTHING
    meta: dict[str, str] = field(default_factory=dict)
    """Meta-attributes set during scheduling, which take precedence over the configuration."""
    reason: ActionReason | None = None
    priority: int = 0
    cancel_task: str = ""
    """The task of the recurring operation to cancel."""
    required_runnable: int = 0
    """The minimum number of runnable predecessors among the MIN_RUNNABLE edges, or 0 for no minimum."""
    runnable_count: int = 0
    before: list[OrderingEdge] = field(default_factory=list)
    after: list[OrderingEdge] = field(default_factory=list)
    successors: dict[int, int] = field(default_factory=dict)
    """The combined edge flags for each action in `after`, keyed by action ID."""

    @property
    def optional(self) -> bool:
        """Whether the action is optional."""
        return bool(self.flags & OPTIONAL)

    @property
    def required(self) -> bool:
        """Whether the action is required."""
        return not self.flags & OPTIONAL

    @property
    def runnable(self) -> bool:
        """Whether the action is runnable."""
        return bool(self.flags & RUNNABLE)

    @property
    def pseudo(self) -> bool:
        """Whether this is a pseudo-action, which serves as an ordering point and executes nothing."""
        return bool(self.flags & PSEUDO)

    def __repr__(self) -> str:
        return f"<Action {self.id} {self.key} on {self.node.name if self.node else None}>"


def connect(first: Action | None, then: Action | None, flags: int) -> bool:
    """Add an ordering edge. Return False if either action is None or an edge with any of these flags already exists."""
    if not flags or first is None or then is None:
        return False
    existing_flags = first.successors.get(then.id, 0)
    if existing_flags & flags:
        return False
    first.successors[then.id] = existing_flags | flags
    first.after.append(OrderingEdge(then, flags))
    then.before.append(OrderingEdge(first, flags))
    return True


@dataclass(slots=True, eq=False)
class PendingOrdering:
    """An ordering that has not been applied yet. Each side is an action, or a resource and an operation key."""

    first_resource: Resource | None
    first_key: str
    first_action: Action | None
    then_resource: Resource | None
    then_key: str
    then_action: Action | None
    flags: int


@cache_by_value(16_384)
def make_key(resource: str, task: str, interval: int = 0) -> str:
    """Return the key of an operation, such as ``web_monitor_10000``."""
    return f"{resource}_{task}_{interval}"


def make_notify_key(resource: str, kind: str, task: str) -> str:
    """Return the key of a notification, such as ``web_pre_notify_start_0``."""
    return f"{resource}_{kind}_notify_{task}_0"


def split_key(key: str) -> tuple[str, str, int]:
    """Split an operation key into (resource, task, interval in ms). The task is empty for an invalid key.

    >>> split_key("db:0_confirmed-post_notify_start_0")
    ('db:0', 'confirmed-post_notify_start', 0)
    """
    head, _, interval = key.rpartition("_")
    if not is_number(interval) or not head:
        return key, "", 0
    # Resource IDs can contain underscores, so the tasks that also do must be recognized by name.
    for migration in ("migrate_to", "migrate_from"):
        if head.endswith("_" + migration):
            return head[: -len(migration) - 1], migration, int(interval)
    resource, _, task = head.rpartition("_")
    for kind in ("confirmed-post_notify", "confirmed-pre_notify", "post_notify", "pre_notify"):
        if resource.endswith("_" + kind):
            return resource[: -len(kind) - 1], f"{kind}_{task}", int(interval)
    return resource, task, int(interval)
