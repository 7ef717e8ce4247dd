"""Schedule unfencing, which restores a node's access to shared devices before resources use them.

Corresponds to `trigger_unfencing` and `pcmk__order_vs_unfence` in Pacemaker.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from hasim.core.roles import Requires
from hasim.core.scheduler.actions.action import connect
from hasim.core.scheduler.reason import ActionReason, ReasonKind

if TYPE_CHECKING:
    from hasim.core.node import Node
    from hasim.core.resource import Primitive
    from hasim.core.scheduler.actions.action import Action
    from hasim.core.scheduler.actions.plan import ActionPlan


def get_unfence_action(plan: ActionPlan, node: Node, *, optional: bool, reason: ActionReason | None = None) -> Action:
    """Return the action that unfences a node."""
    return plan.get_fencing(node, optional=optional, reason=reason, operation="on")


def order_unfencing(plan: ActionPlan, resource: Primitive, node: Node | None, action: Action, flags: int) -> None:
    """Order an action of a resource after the unfencing of its node, if the resource requires unfencing."""
    if node is None:
        return
    is_affected_device = resource.is_fence_device and plan.cluster.unfencing_used
    if not is_affected_device and resource.requires is not Requires.UNFENCING:
        return
    unfence = get_unfence_action(plan, node, optional=True)
    connect(unfence, action, flags)
    never_unfenced = node.attributes.get("#node-unfenced", "0") in ("", "0")
    if never_unfenced:
        trigger_unfencing(plan, node, ActionReason(ReasonKind.REQUIRED_BY, resource.id, action.task))


def trigger_unfencing(plan: ActionPlan, node: Node, reason: ActionReason) -> None:
    """Schedule the unfencing of a node, unless it is offline, unclean, or shutting down."""
    if node.online and not node.unclean and not node.shutting_down:
        get_unfence_action(plan, node, optional=False, reason=reason)
