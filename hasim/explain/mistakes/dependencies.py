"""Detection of resources that belong on the same node although no constraint keeps them there."""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from itertools import combinations, pairwise, product
from typing import Final

from hasim.core.cib import INFINITY, Element
from hasim.core.cib.value_parsing import parse_boolean
from hasim.core.node import Node
from hasim.core.resource import Bundle, Clone, Group, Primitive, Resource
from hasim.core.roles import Role
from hasim.core.scheduler.constraint_targets import iter_sets, list_members, resolve
from hasim.core.scheduler.ordering.configured import OrderKind, read_order_kind
from hasim.core.scheduler.resource_attributes import get_parameters
from hasim.core.scheduler.working_set import WorkingSet
from hasim.explain.mistakes.mistake import Mistake, Symptom
from hasim.explain.mistakes.resources import is_exclusive_mount, list_enabled
from hasim.explain.remedies import RemedyChange, changes
from hasim.explain.remedies.candidates import list_location_entries
from hasim.simulator.stack.agents.storage_prerequisites import read_prerequisites
from hasim.simulator.stack.status.service_availability import ADDRESS_AGENTS, MONITORING_AGENTS, is_server

LOCAL_STORAGE_AGENTS: Final = frozenset({"Filesystem", "LVM", "LVM-activate", "ZFS", "Raid1", "drbd"})
"""Agent types that provide storage only to their own node."""
Components = Mapping[Resource, set[Resource]]


def _find_components(cluster: WorkingSet, links: Iterable[Iterable[Resource]]) -> Components:
    """Map each top-level resource to those that a chain of links connects it to, including itself.

    For example, the links (a, b) and (b, c) map each of a, b and c to {a, b, c}.
    """
    components = {item.top: {item.top} for top in cluster.resources for item in top.walk()}
    for link in links:
        # All resources that a link joins share one set from now on.
        merged = {member for item in link for member in components[item.top]}
        components.update(dict.fromkeys(merged, merged))
    return components


def _find_linked(cluster: WorkingSet, tag: str) -> Components:
    """Map each top-level resource to those that constraints with this tag connect it to, in any direction."""
    links = []
    for constraint in cluster.cib.constraints.all(tag):
        resources: list[Resource] = []
        for attribute in ("first", "then", "rsc", "with-rsc"):
            name = constraint.get(attribute)
            if name:
                resources += resolve(cluster, name)
        for resource_set in iter_sets(cluster, constraint):
            resources += list_members(cluster, resource_set)
        links.append(resources)
    return _find_components(cluster, links)


def _list_provided_kinds(resources: Iterable[Resource]) -> set[str]:
    """Return what the resources provide: "address", "storage" and "program"."""
    kinds = set()
    for resource in resources:
        for leaf in resource.leaves():
            if leaf.is_fence_device or leaf.is_remote_connection or leaf.type in MONITORING_AGENTS:
                continue
            if leaf.type in ADDRESS_AGENTS:
                kinds.add("address")
            elif leaf.type in LOCAL_STORAGE_AGENTS:
                kinds.add("storage")
            else:
                kinds.add("program")
    return kinds


def _colocate(cluster: WorkingSet, resource: Resource, other: Resource) -> RemedyChange:
    """Return the change that keeps a resource with another one, in place of any constraint that keeps them apart."""
    apart = _find_anti_colocation(cluster, resource, other)
    if apart is not None:
        return changes.replace_colocation(cluster.cib, apart, resource.top.id, other.top.id)
    return changes.add_colocation(cluster.cib, resource.top.id, other.top.id, promoted=other.top.promotable)


def _is_replicated(resource: Resource) -> bool:
    return isinstance(resource.top, Clone | Bundle) or resource.bundle is not None


def _is_placement_fixed(first: Resource, second: Resource) -> bool:
    """Return whether location constraints keep two resources always together or always apart."""
    first_nodes = _list_allowed_nodes(first.top)
    second_nodes = _list_allowed_nodes(second.top)
    return first_nodes.isdisjoint(second_nodes) or len(first_nodes | second_nodes) == 1


def _list_allowed_nodes(top: Resource) -> set[Node]:
    """Return the nodes on which the location constraints let a top-level resource run."""
    entries = list_location_entries(top)
    banned = {entry.node for entry in entries if entry.score <= -INFINITY}
    if top.cluster.options.symmetric:
        return set(top.cluster.nodes) - banned
    return {entry.node for entry in entries} - banned


def _find_anti_colocation(cluster: WorkingSet, first: Resource, second: Resource) -> Element | None:
    """Return the constraint, without resource sets, that forbids two resources to share a node."""
    for item in cluster.colocations:
        relates_both = {item.dependent.top, item.primary.top} == {first.top, second.top}
        if relates_both and item.score <= -INFINITY:
            constraint = cluster.cib.by_id(item.id)
            # A constraint with resource sets has no with-rsc attribute.
            if constraint is not None and constraint.get("with-rsc") and not _is_replicated(second):
                return constraint
    return None


def _find_separation_symptom(first: Resource, second: Resource) -> Symptom | None:
    """Return a symptom if both resources will run, but not on the same node."""
    nodes = set(first.assigned_nodes)
    others = second.assigned_nodes
    return Symptom.PLACEMENT if nodes and others and nodes.isdisjoint(others) else None


def check_shared_devices(cluster: WorkingSet) -> Iterator[Mistake]:
    """Yield an error for each pair of resources that can mount a single-node file system on different nodes."""
    mounts_by_device: dict[str, list[Primitive]] = defaultdict(list)
    for leaf in list_enabled(cluster):
        if leaf.type == "Filesystem":
            parameters = get_parameters(leaf)
            if is_exclusive_mount(parameters):
                mounts_by_device[parameters.get("device", "")].append(leaf)
    together = _find_components(cluster, _iter_inseparable_pairs(cluster))
    for device, leaves in mounts_by_device.items():
        for other, leaf in combinations(leaves, 2):
            if device and leaf.top not in together[other.top] and not _is_placement_fixed(leaf, other):
                yield Mistake(
                    key=f"resource:{leaf.configured_id} device",
                    subject=leaf.configured_id,
                    related=frozenset({leaf.top.id, other.top.id}),
                    message="check.error.device",
                    fields={"other": other.configured_id, "device": device},
                    symptom=_find_separation_symptom(leaf, other),
                )


def _iter_inseparable_pairs(cluster: WorkingSet) -> Iterator[tuple[Resource, Resource]]:
    """Yield the dependent and the primary of each mandatory colocation whose primary is on a single node."""
    for colocation in cluster.colocations:
        is_on_one_node = not _is_replicated(colocation.primary) or colocation.primary_role is Role.PROMOTED
        if colocation.score >= INFINITY and is_on_one_node:
            yield colocation.dependent, colocation.primary


def check_drbd_colocation(cluster: WorkingSet) -> Iterator[Mistake]:
    """Yield an error for each mount of a DRBD device if the DRBD resources appear in no colocation constraint."""
    leaves = list_enabled(cluster)
    linked = _find_linked(cluster, "rsc_colocation")
    replicas = [leaf.top for leaf in leaves if leaf.type == "drbd" and leaf.top.promotable]
    is_colocated = any(len(linked[top]) > 1 for top in replicas)  # Each set includes the resource itself.
    if not replicas or is_colocated:
        return
    for leaf in leaves:
        is_mount = leaf.type == "Filesystem" and not isinstance(leaf.top, Clone)
        if is_mount and get_parameters(leaf).get("device", "").startswith("/dev/drbd"):
            yield Mistake(
                key=f"resource:{leaf.configured_id} colocation",
                subject=leaf.configured_id,
                related=frozenset({leaf.top.id}),
                message="check.error.drbd",
                symptom=Symptom.FAILURE,
                fix=_colocate(cluster, leaf, replicas[0]) if len(replicas) == 1 else None,
            )


def check_clone_colocations(cluster: WorkingSet) -> Iterator[Mistake]:
    """Yield a possible error for each clone that a colocation with a single resource confines to one node."""
    for item in cluster.colocations:
        clone = item.dependent
        constraint = cluster.cib.by_id(item.id)
        if not isinstance(clone, Clone) or clone.clone_max <= clone.clone_node_max or constraint is None:
            continue  # Only a clone that needs several nodes can be confined.
        if item.score < INFINITY or constraint.get("rsc-role") or _is_replicated(item.primary):
            continue  # The colocation is optional, limited to a role, or with something on several nodes.
        # The fix is to colocate the single resource with the clone instead.
        reversal = None
        if constraint.get("with-rsc") and not clone.promotable:
            reversal = changes.replace_colocation(cluster.cib, constraint, item.primary.id, clone.id)
        yield Mistake(
            key=f"constraint:{item.id} {clone.id}=confined",
            subject=item.id,
            related=frozenset({clone.id}),
            message="check.error.confined",
            fields={"clone": clone.id, "other": item.primary.id},
            symptom=Symptom.PLACEMENT,
            is_certain=False,
            fix=reversal,
        )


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
            are_placements_related = then.top in linked[first.top] or _is_placement_fixed(first, then)
            if not are_placements_related:
                yield from _check_ordered_pair(cluster, constraint, first, then, linked)


def _check_ordered_pair(
    cluster: WorkingSet, constraint: Element, first: Resource, then: Resource, colocated: Components
) -> Iterator[Mistake]:
    """Yield an error if two resources that are ordered but not colocated need to share a node.

    For example, a database that starts after its file system needs the same node. A web server that starts after a
    database with a floating address does not. `colocated` maps each top-level resource to those colocated with it.
    """
    if not _list_provided_kinds([first]) or not _list_provided_kinds([then]):
        return  # One of them provides nothing, such as a fence device.
    # What each side provides, including everything that is colocated with it.
    first_kinds = _list_provided_kinds(colocated[first.top])
    then_kinds = _list_provided_kinds(colocated[then.top])
    # Two addresses do not depend on each other's node.
    if first_kinds | then_kinds == {"address"}:
        return
    error = Mistake(
        key=f"constraint:{constraint.id} {then.id}=not-colocated",
        subject=constraint.id,
        related=frozenset({first.top.id, then.top.id}),
        message="check.error.order",
        fields={"first": first.id, "then": then.id},
    )
    lacks_address = "address" not in first_kinds
    is_local_storage = lacks_address and _list_provided_kinds([first]) == {"storage"}
    separation = _find_separation_symptom(first, then)
    # Storage or an address without a program is of no use to another node, nor is a lone address.
    must_share_node = "program" not in first_kinds or then_kinds == {"address"} or is_local_storage
    if must_share_node:
        yield replace(error, symptom=separation, fix=_colocate(cluster, then, first))
    elif lacks_address and separation:  # A program without a floating address may still be reachable.
        yield replace(error, message="check.error.order.possible", is_certain=False)


def _iter_ordered_pairs(cluster: WorkingSet, constraint: Element) -> Iterator[tuple[Resource, Resource]]:
    """Yield (first, then) if a mandatory ordering starts `then` after `first`, and each is active on one node."""
    if read_order_kind(constraint) is not OrderKind.MANDATORY:
        return
    for (firsts, first_action), (thens, then_action) in pairwise(_list_stages(cluster, constraint)):
        if then_action not in (None, "start"):
            continue
        for first, then in product(firsts, thens):
            # Of a clone, only the promoted instance is on one node. An omitted action means start.
            expected = ("promote",) if _is_replicated(first) else ("start", None)
            if first_action in expected and not _is_replicated(then):
                yield first, then


def _list_stages(cluster: WorkingSet, constraint: Element) -> list[tuple[list[Resource], str | None]]:
    """Return the consecutive stages of an ordering, each as the resources that act together and their action.

    For example, "promote drbd, then start fs" gives [([drbd], "promote"), ([fs], "start")].
    """
    stages = []
    # An ordering has either these two attributes or resource sets. With sets, these two stages are empty.
    for side in ("first", "then"):
        resources = resolve(cluster, constraint.get(side) or "")
        stages.append((resources, constraint.get(f"{side}-action")))
    for element in iter_sets(cluster, constraint):
        members = list_members(cluster, element)
        action = element.get("action")
        if parse_boolean(element.get("sequential")) is False:
            stages.append((members, action))
        else:
            stages += [([member], action) for member in members]
    return stages


def find_later_storage(leaf: Primitive, rc: int) -> str:
    """Return the id of the storage that a primitive needs, but that is wrongly ordered to start after it, or "".

    An example is a group that lists a database before its file system. `rc` is the exit status of the failed start,
    which must be the one that the agent returns when that storage is missing.
    """
    cluster = leaf.cluster
    group = leaf.parent
    # Each pair is (first, then), from an ordering or from the order within a group.
    pairs: list[tuple[Resource, Resource]] = []
    for constraint in cluster.cib.constraints.all("rsc_order"):
        pairs += _iter_ordered_pairs(cluster, constraint)
    if isinstance(group, Group) and group.ordered:
        pairs += combinations(group.children, 2)
    successors = [then for first, then in pairs if leaf in first.leaves()]
    later_ids = {other.configured_id for successor in successors for other in successor.leaves()}

    # Any one provider would do, so the order is wrong only if all of them start later.
    for prerequisite in read_prerequisites(cluster.cib.configuration).get(leaf.configured_id, ()):
        providers = prerequisite.on
        rc_without_storage = prerequisite.missing.rc
        if rc_without_storage == rc and all(storage.id in later_ids for storage in providers):
            return providers[0].id
    return ""


def find_stranded_addresses(cluster: WorkingSet) -> Iterator[Mistake]:
    """Yield an error for each floating address on a node where none of the servers that it is meant for runs.

    An address is meant for the programs that it is colocated with or, if there are none, for those without an address.
    """
    links = ((item.dependent, item.primary) for item in cluster.colocations if item.score > 0)
    together = _find_components(cluster, links)
    programs = [top for top in cluster.resources if "program" in _list_provided_kinds([top]) and not top.removed]
    for top in cluster.resources:
        is_lone_address = "address" in _list_provided_kinds([top]) and top not in programs
        if not is_lone_address or _is_replicated(top):
            continue
        intended = _list_intended_programs(top, programs, together)
        server = next(filter(_contains_server, intended), None)
        if not server:
            continue
        runs_apart = all(_find_separation_symptom(top, other) and not isinstance(other, Bundle) for other in intended)
        if runs_apart:
            yield _build_stranded_error(cluster, top, server, together)


def _list_intended_programs(address: Resource, programs: list[Resource], together: Components) -> list[Resource]:
    colocated = [program for program in programs if program in together[address]]
    return colocated or [program for program in programs if "address" not in _list_provided_kinds(together[program])]


def _contains_server(resource: Resource) -> bool:
    return any(is_server(leaf.type) for leaf in resource.leaves())


def _build_stranded_error(cluster: WorkingSet, address: Resource, server: Resource, together: Components) -> Mistake:
    """Return the error for an address that runs apart from its server, with the fix that suits the configuration."""
    message = "check.error.stranded"
    fields = {"server": server.id, "node": address.assigned_nodes[0].name}
    fix = _colocate(cluster, address, server)
    apart = _find_anti_colocation(cluster, address, server)
    if apart is not None:
        message = "check.error.stranded.apart"
        fields["constraint"] = apart.id
    elif isinstance(address, Group) and isinstance(server, Primitive) and len(together[server]) == 1:
        # Nothing is colocated with the server, so it can simply join the group of the address.
        message = "check.error.stranded.group"
        fix = changes.add_to_group(server.id, address.id)
    return Mistake(
        key=f"resource:{address.id} stranded",
        subject=address.id,
        related=frozenset({address.id, server.id}),
        message=message,
        fields=fields,
        symptom=Symptom.PLACEMENT,
        fix=fix,
    )


def check_storage(cluster: WorkingSet) -> Iterator[Mistake]:
    """Yield a possible error for each resource that no chain of constraints connects to the storage that it needs.

    Orderings and colocations are checked separately, because a resource needs both.
    """
    yield from _check_storage_constraints(cluster, "order")
    yield from _check_storage_constraints(cluster, "colocation")


def _check_storage_constraints(cluster: WorkingSet, kind: str) -> Iterator[Mistake]:
    """Yield a possible error for each resource that no constraints of one kind connect to its storage.

    `kind` is "order" or "colocation".
    """
    top_by_id = {leaf.configured_id: leaf.top for leaf in cluster.leaves()}
    linked = _find_linked(cluster, f"rsc_{kind}")
    for name, prerequisites in read_prerequisites(cluster.cib.configuration).items():
        if name not in top_by_id:
            continue
        top = top_by_id[name]
        for prerequisite in prerequisites:
            # `on` lists the primitives that can provide the storage, any one of which is enough.
            providers = [top_by_id[element.id] for element in prerequisite.on if element.id in top_by_id]
            # Cloned storage needs no colocation, unless only its promoted instance is usable, as with DRBD.
            may_run_everywhere = not prerequisite.promoted and any(map(_is_replicated, providers))
            if kind == "colocation" and may_run_everywhere:
                continue
            if providers and linked[top].isdisjoint(providers):
                yield Mistake(
                    key=f"resource:{name} no-{kind}",
                    subject=name,
                    related=frozenset({top.id}),
                    message=f"check.error.storage.{kind}",
                    fields={"storage": prerequisite.on[0].id},
                    is_certain=False,
                )
