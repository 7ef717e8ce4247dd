"""Which instance of an anonymous clone a node's history belongs to.

Corresponds to `find_anonymous_clone` in Pacemaker.
"""

from __future__ import annotations

from hasim.pacemaker.scheduler.node import Node
from hasim.pacemaker.scheduler.resource import Clone, Primitive, Resource
from hasim.pacemaker.scheduler.unpack.resources import ResourceBuilder


def instance_for(builder: ResourceBuilder, clone: Clone, node: Node, base_id: str) -> Primitive | None:
    """Return the primitive with the configured id `base_id` in the instance to which the history on `node` belongs.

    This is an instance already known to be on the node, else the first one on no node, else a new one beyond clone-max.
    """
    chosen = _known_or_spare(clone, node, base_id)
    if chosen is not None and not chosen.needs_fencing and (not node.online or node.unclean):
        universal = clone.clone_max == len(clone.cluster.nodes)
        if not universal:
            chosen = None
    if chosen is None:
        instance = builder.add_instance(clone, len(clone.children), removed=True)
        chosen = _member(instance, base_id)
    return chosen


def _known_or_spare(clone: Clone, node: Node, base_id: str) -> Primitive | None:
    spare: Primitive | None = None
    duplicate = False
    for instance in clone.children:
        places = _places(instance)
        if places and places[0] is node:
            member = _member(instance, base_id)
            if member is not None and not member.active_on:
                return member
            duplicate = duplicate or member is not None
        elif not places and not duplicate and spare is None and not instance.blocked:
            spare = _member(instance, base_id)
            if spare is not None and spare.pending_node not in (None, node):
                spare = None
    return None if duplicate else spare


def _places(instance: Resource) -> list[Node]:
    """Return the nodes where a member is active or has a pending operation, in the order of members."""
    nodes: list[Node] = []
    for leaf in instance.leaves():
        nodes.extend(leaf.active_on)
        if leaf.pending_node is not None:
            nodes.append(leaf.pending_node)
    return nodes


def _member(instance: Resource, base_id: str) -> Primitive | None:
    for leaf in instance.leaves():
        if base_id in (leaf.configured_id, leaf.id):
            return leaf
    return None
