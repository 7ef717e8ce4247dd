"""What runs where, and the constraints that hold it there, as a networkx graph."""

from __future__ import annotations

from collections import deque
from collections.abc import Collection, Iterator
from typing import TYPE_CHECKING, Any, Final

from hasim.core.cib import INFINITY, CibError, Unsupported
from hasim.core.cib.score import add as add_scores
from hasim.core.scheduler.placement.assign_all import prepare
from hasim.core.scheduler.unpack.cib import unpack_cluster
from hasim.simulator.linux.time_formats import get_timezone
from hasim.simulator.stack.status.cluster_status import read_cib_status
from hasim.util.caching import make_recent_results
from hasim.views.cluster import FENCE, PROMOTED_ROLES, ClusterView, ResourceView
from hasim.views.cluster_builder import ViewSource, build_cluster_view
from hasim.views.constraints import iter_constraints
from hasim.views.session_protocol import SchedulerInput
from hasim.views.states import classify_node

if TYPE_CHECKING:
    import networkx as nx

RESOURCE_KINDS: Final = ("colocation", "apart", "order")
"""The kinds of edges whose target is a resource. All others point to a node."""
_Constraints = list[tuple[str, str | None, dict[str, Any]]]
_RECENT: Final[deque[tuple[object, _Constraints]]] = make_recent_results(8)


def build_placement_graph(
    source: ViewSource, *, constraints: bool = False, only: Collection[str] | None = None
) -> nx.DiGraph[str]:
    """Build the placement graph of a session, cluster, world, CIB, or view. See `hasim.Session.placement_graph`.

    `only` limits it to some of the primitives.
    """
    import networkx as nx

    view = build_cluster_view(source)
    graph: nx.DiGraph[str] = nx.DiGraph()
    for node in view.nodes:
        graph.add_node(
            node.name,
            is_node=True,
            is_resource=False,
            state=node.state,
            fencing=node.fencing,
            dc=node.dc,
            quorate=node.quorate,
            partition=node.partition,
            node_type=node.kind or "member",
        )

    node_names = set(graph)
    resources = {index: each for index, each in enumerate(view.resources) if only is None or each.id in only}
    for position, resource in resources.items():
        graph.add_node(
            resource.id,
            is_node=resource.id in node_names,  # A remote node has the name of its connection resource.
            is_resource=True,
            position=position,
            parents=resource.parents,
            group=resource.group or None,
            cloned=resource.cloned,
            managed=resource.managed,
            orphan=resource.orphan,
            migration_threshold=resource.threshold,
            fail_counts=dict(resource.fail_counts),
        )
        for name, state in resource.classify_instances().items():
            # With constraints, the graph also has the instances that are only believed to run.
            if name in resource.running or (constraints and name in node_names):
                count = resource.fail_counts.get(name, 0)
                graph.add_edge(resource.id, name, role=resource.roles.get(name), state=state, fail_count=count)
    if constraints:
        for node in view.nodes:
            graph.nodes[node.name]["shown_state"] = classify_node(view, node)
        for resource in resources.values():
            graph.nodes[resource.id].update(is_helper=resource.is_helper, is_fence_device=resource.kind == FENCE)
            _add_status_kinds(graph, resource, node_names)
        _add_constraints(graph, view)
    return graph


def _add_kind(graph: nx.DiGraph[str], source: str, target: str, kind: str, score: int | None = None) -> None:
    """Add a relation, such as "running" or "ban", to the ``kinds`` of an edge. Scores of the same kind add up."""
    if not graph.nodes.get(source, {}).get("is_resource") or target not in graph or source == target:
        return
    graph.add_edge(source, target)
    edge = graph.edges[source, target]
    kinds = edge.get("kinds", ())
    if kind not in kinds:
        edge["kinds"] = (*kinds, kind)
    if score is not None:
        scores = edge.setdefault("scores", {})
        scores[kind] = add_scores(scores.get(kind, 0), score)


def iter_instance_kinds(resource: ResourceView, nodes: Collection[str]) -> Iterator[tuple[str, str]]:
    """Yield the (node, kind) pairs that say where a resource runs, or on which of the `nodes` it is believed to."""
    for node, state in resource.classify_instances().items():
        if node in resource.running:
            yield node, "running"
        elif node not in nodes:
            continue
        # At most one more kind says what is special about the instance.
        if state != "running":
            yield node, state
        elif node not in resource.running:  # Only the cluster says that it runs.
            yield node, "reported"
        elif resource.roles.get(node) in PROMOTED_ROLES:
            yield node, "promoted"


def _add_status_kinds(graph: nx.DiGraph[str], resource: ResourceView, nodes: Collection[str]) -> None:
    """Add the kinds that describe a resource's state on each node."""
    for node, kind in iter_instance_kinds(resource, nodes):
        _add_kind(graph, resource.id, node, kind)
        if kind == "pending":
            graph.edges[resource.id, node]["operation"] = resource.pending[node]
    for node in filter(resource.has_reached_threshold, resource.fail_counts):
        _add_kind(graph, resource.id, node, "threshold")


def _add_constraints(graph: nx.DiGraph[str], view: ClusterView) -> None:
    """Add the constraints, attaching those of groups and clones to their members."""
    constraints = _read_constraints(view.scheduler_input) if view.scheduler_input else []
    members: dict[str, list[str]] = {}  # The primitives of each primitive, group, clone and bundle.
    for resource in view.resources:
        for name in (resource.id, *resource.parents):
            members.setdefault(name, []).append(resource.id)

    # Bans are known even if the scheduler cannot read the configuration.
    evaluated_ids = {data["id"] for _, _, data in constraints}
    for resource in view.resources:
        for node, constraint_id in resource.banned.items():
            if constraint_id not in evaluated_ids:
                _add_kind(graph, resource.id, node, "ban")

    has_rules = any(target and data.get("rule") for _, target, data in constraints)
    usable = _find_usable_nodes(view) if has_rules else set()
    for source, target, data in constraints:
        if source in members and target is not None:
            _add_scored_constraint(graph, members, usable, source, target, data)
    # Orderings come last, because they take the direction of a colocation between the same resources.
    _add_orders(graph, members, constraints)


def _add_scored_constraint(
    graph: nx.DiGraph[str],
    members: dict[str, list[str]],
    usable: set[str],
    source: str,
    target: str,
    data: dict[str, Any],
) -> None:
    """Add a location or an explicit colocation, unless its score is 0. A rule counts only on the `usable` nodes.

    `source` is a resource, and `target` is a node or another resource. `members` has the primitives of each resource,
    and `data` has the attributes of the constraint.
    """
    score = data.get("score")
    if not score:
        return
    if data["kind"] == "location" and (not data["rule"] or target in usable):
        _add_location(graph, members[source], target, data)
    elif data["kind"] == "colocation" and target in members and not data["implicit"]:
        # The first primitive stands for a group or a clone.
        dependent = members[source][0]
        primary = members[target][0]
        kind = "colocation" if score > 0 else "apart"
        _add_kind(graph, dependent, primary, kind, score)


def _add_location(graph: nx.DiGraph[str], resources: list[str], node: str, data: dict[str, Any]) -> None:
    """Add the edges of a location constraint on a resource whose primitives are `resources`.

    A preference is drawn once, from the first primitive. A ban (-INFINITY) is drawn from each of them.
    """
    score = data["score"]
    if data["role"] in PROMOTED_ROLES:
        _add_kind(graph, resources[0], node, "promotion", score)
    elif score > -INFINITY:
        _add_kind(graph, resources[0], node, "prefers" if score > 0 else "avoids", score)
    else:
        for name in resources:
            _add_kind(graph, name, node, "ban")
            if data["rule"] and graph.has_edge(name, node):
                graph.edges[name, node]["rule"] = data["rule"]


def _add_orders(graph: nx.DiGraph[str], members: dict[str, list[str]], constraints: _Constraints) -> None:
    """Add each ordering between the last member of one resource and the first member of the other."""
    for source, target, data in constraints:
        if data["kind"] != "order" or source not in members or target not in members:
            continue
        first = members[source][-1]
        then = members[target][0]
        # If the two are already linked in the other direction, share that edge. "first" records the real order.
        reverse_kinds = graph.get_edge_data(then, first, {}).get("kinds", ())
        has_reverse_edge = any(kind in RESOURCE_KINDS for kind in reverse_kinds)
        pair = (then, first) if has_reverse_edge else (first, then)
        _add_kind(graph, *pair, "order")
        if graph.has_edge(*pair):
            graph.edges[pair].setdefault("first", first)


def _find_usable_nodes(view: ClusterView) -> set[str]:
    """Return the nodes that are online and do not lack quorum.

    A rule such as "not_defined pingd" also matches the other nodes, but it is not what keeps resources off them.
    """
    current = view.scheduler_input
    cib_states = read_cib_status(current.cib, current.now, current.timezone).nodes if current else {}
    usable = set()
    for node in view.nodes:
        is_online = node.state == "online" and cib_states.get(node.name) == "online"
        if is_online and node.quorate is not False:
            usable.add(node.name)
    return usable


def _read_constraints(source: SchedulerInput) -> _Constraints:
    """Evaluate the constraints, or reuse a recent result if nothing that they depend on has changed.

    This is usually the case between the events of a step.
    """
    cib = source.cib
    node_names = [node.get("uname") for node in cib.nodes.children]
    tags = {element.tag for element in cib.constraints.walk()}
    # Only rules depend on properties and node attributes, and only their date expressions on the time.
    has_rules = "rule" in tags
    ignored = ("nodes",) if has_rules else ("nodes", "crm_config")
    sections = [section for section in cib.configuration.children if section.tag not in ignored]
    attributes = read_cib_status(cib, source.now, source.timezone).attributes if has_rules else None
    now = source.now if "date_expression" in tags else None
    cache_key = (sections, node_names, attributes, now)
    for cached_key, cached_constraints in tuple(_RECENT):
        if cached_key == cache_key:
            return cached_constraints
    try:
        cluster = unpack_cluster(cib, source.now, zone=get_timezone(source.timezone))
        prepare(cluster)  # The rest of the scheduler's work adds no constraints.
        constraints = list(iter_constraints(cib, cluster))
    except CibError, Unsupported:  # The placement is still known.
        constraints = []
    _RECENT.append((cache_key, constraints))
    return constraints
