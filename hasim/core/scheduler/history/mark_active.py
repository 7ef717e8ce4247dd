"""Record that a resource is active on a node.

Corresponds to `native_add_running` in Pacemaker.
"""

from hasim.core.cib.score import INFINITY
from hasim.core.cib.value_parsing import is_true, parse_boolean
from hasim.core.node import Node
from hasim.core.resource import Bundle, Group, Primitive, Resource
from hasim.core.roles import MultipleActive
from hasim.core.scheduler.ban_scores import reset_to_banned
from hasim.core.scores import CauseDetail, CauseKind


def add_running(resource: Resource, node: Node) -> None:
    """Record that `resource` and its ancestors are active on `node`.

    An unmanaged resource and its descendants are pinned to the node with a score of INFINITY. An unmanaged ancestor
    also pins a managed descendant.
    """
    if node in resource.active_on:
        return
    resource.active_on.append(node)
    if isinstance(resource, Primitive):
        node.running.append(resource)
        if node.maintenance:
            resource.managed = False
            resource.maintenance = True
    if not resource.managed:
        detail = _explain_unmanaged(resource, node) if resource.cluster.explain else None
        cause = resource.cluster.cause(CauseKind.UNMANAGED, INFINITY, detail=detail)
        for part in resource.walk():
            part.scores.add(node, INFINITY, cause)
        ancestor = resource.parent
        while ancestor is not None:
            ancestor.active_on.append(node)
            ancestor = ancestor.parent
        return
    if isinstance(resource, Primitive) and is_multiply_active(resource):
        _apply_multiple_active(resource)
    if resource.parent is not None:
        add_running(resource.parent, node)


def _explain_unmanaged(resource: Resource, node: Node) -> CauseDetail:
    """Return the options and attributes that make the resource unmanaged on the node."""
    meta, options = resource.meta, resource.cluster.options
    settings = {
        "maintenance-mode=true": options.maintenance_mode,
        f"{node.name}: maintenance={node.attributes.get('maintenance')}": node.maintenance,
        "maintenance=true": is_true(meta.get("maintenance")),
        "is-managed=false": parse_boolean(meta.get("is-managed")) is False,
        "blocked": resource.blocked,
    }
    return CauseDetail.of("unmanaged", by=", ".join(name for name, holds in settings.items() if holds) or "-")


def is_multiply_active(resource: Primitive) -> bool:
    """Return whether a resource is multiply active. Offline and unclean nodes count only if it requires fencing."""
    places = resource.active_on
    if not resource.needs_fencing:
        places = [node for node in places if node.online and not node.unclean]
    return len(places) > 1


def _apply_multiple_active(resource: Primitive) -> None:
    """Apply ``stop_only`` or ``block``. The policies that restart the resource take effect when actions are created."""
    if resource.multiple_active is MultipleActive.STOP_ONLY:
        reset_to_banned(resource, CauseKind.MULTIPLE_ACTIVE)
    elif resource.multiple_active is MultipleActive.BLOCK:
        _block(resource)
        parent = resource.parent
        if isinstance(parent, (Group, Bundle)) and parent.multiple_active is MultipleActive.BLOCK:
            for member in parent.children:
                _block(member)


def _block(resource: Resource) -> None:
    resource.managed = False
    resource.blocked = True
