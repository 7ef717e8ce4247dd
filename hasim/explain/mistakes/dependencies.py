"""Detection of resources that belong on the same node although no constraint keeps them there."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from itertools import combinations, pairwise, product
from typing import Final

from hasim.core.cib import INFINITY, Element
from hasim.core.cib.value_parsing import parse_boolean
from hasim.core.resource import Bundle, Clone, Group, Primitive, Resource
from hasim.core.roles import Role
from hasim.core.scheduler.constraint_targets import iter_sets, list_members, resolve
from hasim.core.scheduler.ordering.configured import OrderKind, read_order_kind
from hasim.core.scheduler.resource_attributes import get_parameters
from hasim.core.scheduler.working_set import WorkingSet
from hasim.explain.mistakes.mistake import Mistake, Symptom
from hasim.explain.mistakes.resources import is_exclusive_mount, list_enabled
from hasim.explain.remedies import RemedyChange, changes
from hasim.simulator.stack.agents.storage_prerequisites import read_prerequisites
from hasim.simulator.stack.status.service_availability import ADDRESS_AGENTS, MONITORING_AGENTS, is_server

LOCAL_STORAGE_AGENTS: Final = frozenset({"Filesystem", "LVM", "LVM-activate", "ZFS", "Raid1", "drbd"})
"""Agent types that provide storage only to their own node."""
Components = Mapping[Resource, set[Resource]]


def _find_components(cluster: WorkingSet, links: Iterable[Iterable[Resource]]) -> Components:
    """Map each top-level resource to those that a chain of links connects it to, including itself."""
    components = {item.top: {item.top} for top in cluster.resources for item in top.walk()}
    for link in links:
        merged = {member for item in link for member in components[item.top]}
        components.update(dict.fromkeys(merged, merged))
    return components


def _find_linked(cluster: WorkingSet, tag: str) -> Components:
    """Connect the resources that constraints with this tag name, whatever their direction, roles and scores."""
    links = []
    for constraint in cluster.cib.constraints.all(tag):
        names = filter(None, map(constraint.get, ("first", "then", "rsc", "with-rsc")))
        links.append([resource for name in names for resource in resolve(cluster, name)])
        links[-1] += (member for item in iter_sets(cluster, constraint) for member in list_members(cluster, item))
    return _find_components(cluster, links)


def _list_kinds(resources: Iterable[Resource]) -> set[str]:
    """Return what the resources provide: "address", "storage" and "program"."""
    return {
        "address" if leaf.type in ADDRESS_AGENTS else "storage" if leaf.type in LOCAL_STORAGE_AGENTS else "program"
        for resource in resources
        for leaf in resource.leaves()
        if not (leaf.is_fence_device or leaf.is_remote_connection or leaf.type in MONITORING_AGENTS)
    }


def _colocate(cluster: WorkingSet, resource: Resource, other: Resource) -> RemedyChange:
    if (apart := _find_anti_colocation(cluster, resource, other)) is not None:
        return changes.replace_colocation(cluster.cib, apart, resource.top.id, other.top.id)
    return changes.add_colocation(cluster.cib, resource.top.id, other.top.id, promoted=other.top.promotable)


def _is_replicated(resource: Resource) -> bool:
    return isinstance(resource.top, Clone | Bundle) or resource.bundle is not None


def _is_placement_fixed(first: Resource, second: Resource) -> bool:
    """Return whether location constraints keep two resources always together or always apart."""
    allowed = []
    for top in (first.top, second.top):
        entries = [entry for item in top.walk() for location in item.locations for entry in location.entries]
        nodes = set(top.cluster.nodes) if top.cluster.options.symmetric else {entry.node for entry in entries}
        allowed.append(nodes - {entry.node for entry in entries if entry.score <= -INFINITY})
    return allowed[0].isdisjoint(allowed[1]) or len(allowed[0] | allowed[1]) == 1


def _find_anti_colocation(cluster: WorkingSet, first: Resource, second: Resource) -> Element | None:
    """Return the constraint, without resource sets, that forbids two resources to share a node."""
    for item in cluster.colocations:
        if item.score <= -INFINITY and {item.dependent.top, item.primary.top} == {first.top, second.top}:
            constraint = cluster.cib.by_id(item.id)
            if constraint is not None and constraint.get("with-rsc") and not _is_replicated(second):
                return constraint
    return None


def _find_separation(first: Resource, second: Resource) -> Symptom | None:
    """Return a symptom if both resources will run, but not on the same node."""
    nodes, others = set(first.assigned_nodes), second.assigned_nodes
    return Symptom.PLACEMENT if nodes and others and nodes.isdisjoint(others) else None


def check_shared_devices(cluster: WorkingSet) -> Iterator[Mistake]:
    """Yield an error for each pair of resources that can mount a single-node file system on different nodes."""
    mounts: dict[str, list[Primitive]] = defaultdict(list)
    for leaf in list_enabled(cluster):
        if leaf.type == "Filesystem" and is_exclusive_mount(values := get_parameters(leaf)):
            mounts[values.get("device", "")].append(leaf)
    links = (
        (item.dependent, item.primary)
        for item in cluster.colocations
        if item.score >= INFINITY and (not _is_replicated(item.primary) or item.primary_role is Role.PROMOTED)
    )
    together = _find_components(cluster, links)
    for device, leaves in mounts.items():
        for other, leaf in combinations(leaves, 2):
            if device and leaf.top not in together[other.top] and not _is_placement_fixed(leaf, other):
                name, fields = leaf.configured_id, {"other": other.configured_id, "device": device}
                related, symptom = frozenset({leaf.top.id, other.top.id}), _find_separation(leaf, other)
                yield Mistake(f"resource:{name} device", name, related, "check.error.device", fields, symptom)


def check_drbd_colocation(cluster: WorkingSet) -> Iterator[Mistake]:
    """Yield an error for each mount of a DRBD device if the DRBD resources appear in no colocation constraint."""
    leaves, linked = list_enabled(cluster), _find_linked(cluster, "rsc_colocation")
    replicas = [leaf.top for leaf in leaves if leaf.type == "drbd" and leaf.top.promotable]
    for leaf in leaves if replicas and all(len(linked[top]) == 1 for top in replicas) else ():
        is_mount = leaf.type == "Filesystem" and not isinstance(leaf.top, Clone)
        if is_mount and get_parameters(leaf).get("device", "").startswith("/dev/drbd"):
            name, related = leaf.configured_id, frozenset({leaf.top.id})
            key, fix = (
                f"resource:{name} colocation",
                _colocate(cluster, leaf, replicas[0]) if len(replicas) == 1 else None,
            )
            yield Mistake(key, name, related, "check.error.drbd", {}, Symptom.FAILURE, fix=fix)


def check_clone_colocations(cluster: WorkingSet) -> Iterator[Mistake]:
    """Yield a possible error for each clone that a colocation with a single resource confines to one node."""
    for item in cluster.colocations:
        clone, constraint = item.dependent, cluster.cib.by_id(item.id)
        if not isinstance(clone, Clone) or clone.clone_max <= clone.clone_node_max or constraint is None:
            continue
        if item.score >= INFINITY and not constraint.get("rsc-role") and not _is_replicated(item.primary):
            fields = {"clone": clone.id, "other": item.primary.id}
            can_reverse = constraint.get("with-rsc") and not clone.promotable
            fix = (
                changes.replace_colocation(cluster.cib, constraint, item.primary.id, clone.id) if can_reverse else None
            )
            key, related = f"constraint:{item.id} {clone.id}=confined", frozenset({clone.id})
            yield Mistake(key, item.id, related, "check.error.confined", fields, Symptom.PLACEMENT, False, fix=fix)


def check_orders_and_addresses(cluster: WorkingSet) -> Iterator[Mistake]:
    """Yield errors for orderings without a colocation, and for other IP addresses separated from their servers."""
    orders = list(_check_orders(cluster))
    covered = {name for error in orders if error.is_certain for name in error.related}
    yield from orders
    yield from (error for error in find_stranded_addresses(cluster) if error.subject not in covered)


def _check_orders(cluster: WorkingSet) -> Iterator[Mistake]:
    """Yield an error for each mandatory ordering whose resources are useless on different nodes.

    An ordering alone is correct if the second resource can reach the first one through a floating address.
    """
    linked = _find_linked(cluster, "rsc_colocation")
    for constraint in cluster.cib.constraints.all("rsc_order"):
        for first, then in _iter_ordered_pairs(cluster, constraint):
            if then.top in linked[first.top] or _is_placement_fixed(first, then):
                continue
            provided, using = _list_kinds(linked[first.top]), _list_kinds(linked[then.top])
            if not _list_kinds([first]) or not _list_kinds([then]) or provided | using == {"address"}:
                continue
            is_local = "address" not in provided
            is_certain = "program" not in provided or using == {"address"}
            is_certain |= is_local and _list_kinds([first]) == {"storage"}
            symptom = _find_separation(first, then)
            if is_certain or (is_local and symptom):
                yield Mistake(
                    f"constraint:{constraint.id} {then.id}=not-colocated",
                    constraint.id,
                    frozenset({first.top.id, then.top.id}),
                    "check.error.order" if is_certain else "check.error.order.possible",
                    {"first": first.id, "then": then.id},
                    symptom if is_certain else None,
                    is_certain,
                    fix=_colocate(cluster, then, first) if is_certain else None,
                )


def _iter_ordered_pairs(cluster: WorkingSet, constraint: Element) -> Iterator[tuple[Resource, Resource]]:
    """Yield (first, then) if a mandatory ordering starts `then` after `first`, and each is active on one node."""
    stages = [
        (resolve(cluster, constraint.get(side) or ""), constraint.get(f"{side}-action")) for side in ("first", "then")
    ]
    for element in iter_sets(cluster, constraint):
        members, action = list_members(cluster, element), element.get("action")
        is_parallel = parse_boolean(element.get("sequential")) is False
        stages += [(members, action)] if is_parallel else [([member], action) for member in members]
    for (firsts, action), (thens, then_action) in pairwise(stages):
        if read_order_kind(constraint) is OrderKind.MANDATORY and then_action in (None, "start"):
            for first, then in product(firsts, thens):
                expected = ("promote",) if _is_replicated(first) else ("start", None)
                if action in expected and not _is_replicated(then):
                    yield first, then


def find_later_storage(leaf: Primitive, rc: int) -> str:
    """Return the storage that a primitive needs but is ordered before, if its absence gives this exit status, or ""."""
    cluster, group = leaf.cluster, leaf.parent
    pairs = [pair for item in cluster.cib.constraints.all("rsc_order") for pair in _iter_ordered_pairs(cluster, item)]
    pairs += combinations(group.children, 2) if isinstance(group, Group) and group.ordered else ()
    later = {other.configured_id for first, then in pairs if leaf in first.leaves() for other in then.leaves()}
    needed = read_prerequisites(cluster.cib.configuration).get(leaf.configured_id, ())
    return next((item.on[0].id for item in needed if item.missing.rc == rc and {e.id for e in item.on} <= later), "")


def find_stranded_addresses(cluster: WorkingSet) -> Iterator[Mistake]:
    """Yield an error for each floating address on a node where none of the servers that it is meant for runs.

    An address is meant for the programs that it is colocated with or, if there are none, for those without an address.
    """
    together = _find_components(cluster, ((c.dependent, c.primary) for c in cluster.colocations if c.score > 0))
    programs = [top for top in cluster.resources if "program" in _list_kinds([top]) and not top.removed]
    for top in cluster.resources:
        if "address" not in _list_kinds([top]) or top in programs or _is_replicated(top):
            continue
        intended = [other for other in programs if other in together[top]]
        intended = intended or [other for other in programs if "address" not in _list_kinds(together[other])]
        servers = [other for other in intended if any(is_server(leaf.type) for leaf in other.leaves())]
        if servers and all(_find_separation(top, other) and not isinstance(other, Bundle) for other in intended):
            related, fields = frozenset({top.id, servers[0].id}), {"server": servers[0].id}
            fields["node"] = top.assigned_nodes[0].name
            key, fix = f"resource:{top.id} stranded", _colocate(cluster, top, servers[0])
            message = "check.error.stranded"
            if (apart := _find_anti_colocation(cluster, top, servers[0])) is not None:
                message, fields["constraint"] = f"{message}.apart", apart.id
            elif isinstance(top, Group) and isinstance(servers[0], Primitive) and len(together[servers[0]]) == 1:
                message, fix = f"{message}.group", changes.add_to_group(servers[0].id, top.id)
            yield Mistake(key, top.id, related, message, fields, Symptom.PLACEMENT, fix=fix)


def check_storage(cluster: WorkingSet) -> Iterator[Mistake]:
    """Yield a possible error for each resource that no chain of constraints connects to the storage that it needs."""
    tops = {leaf.configured_id: leaf.top for leaf in cluster.leaves()}
    for kind in ("order", "colocation"):
        linked = _find_linked(cluster, f"rsc_{kind}")
        for name, prerequisites in read_prerequisites(cluster.cib.configuration).items():
            for prerequisite in prerequisites if name in tops else ():
                providers = [tops[element.id] for element in prerequisite.on if element.id in tops]
                if kind == "colocation" and not prerequisite.promoted and any(map(_is_replicated, providers)):
                    continue  # A clone may run on every node.
                if providers and linked[tops[name]].isdisjoint(providers):
                    related, fields = frozenset({tops[name].id}), {"storage": prerequisite.on[0].id}
                    key, message = f"resource:{name} no-{kind}", f"check.error.storage.{kind}"
                    yield Mistake(key, name, related, message, fields, is_certain=False)
