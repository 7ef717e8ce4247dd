"""The configured constraints as a networkx graph."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from itertools import pairwise, product
from typing import TYPE_CHECKING, Any

from hasim.core.cib import INFINITY, Cib, Element
from hasim.core.cib.score import parse_score
from hasim.core.cib.value_parsing import parse_boolean
from hasim.core.resource import Clone, Group, Resource
from hasim.core.roles import Role
from hasim.core.scheduler.constraint_targets import iter_sets, list_members, resolve
from hasim.core.scheduler.ordering.configured import OrderKind, read_order_kind
from hasim.core.scheduler.unpack.resources import RESOURCE_TAGS
from hasim.core.scheduler.working_set import WorkingSet
from hasim.core.scores import CauseKind
from hasim.simulator.tools.crm.language.formatter.clauses import FormatContext, format_rule
from hasim.views.session_protocol import SchedulerSource, find_scheduler_input

if TYPE_CHECKING:
    import networkx as nx

_Edges = Iterator[tuple[str, str | None, dict[str, Any]]]


def build_constraint_graph(source: SchedulerSource, seen_from: str | None = None) -> nx.MultiDiGraph[str]:
    """Build the constraint graph of a session, world, or CIB.

    Parameters
    ----------
    source : Session, World or Cib
        The cluster whose configuration to read.
    seen_from : str, optional
        The viewpoint. If the cluster is partitioned, the graph attribute ``seen_from`` names it.

    Returns
    -------
    networkx.MultiDiGraph
        Nodes are resource ids, node names, and ticket names. A name that is already taken gets a prefix, as in
        ``"node:remote1"``. All have ``name`` and ``kind`` (primitive, group, clone, promotable, bundle, node, or
        ticket). Tickets have ``state`` (granted, standby, or revoked). Resources have ``parent``, ``children``, and
        ``unmatched_rules``, the edge attributes of location rules that currently match no node.

        Edges have the constraint's ``id`` and a ``kind``, which determines the direction and the other attributes:

        * location, resource to node: ``score``, ``rule`` (crmsh syntax), ``role``, ``resource_discovery``.
        * colocation, dependent to primary: ``score``, ``rsc_role``, ``with_rsc_role``, ``node_attribute``.
        * order, first to then: ``order_kind``, ``first_action``, ``then_action``, ``symmetrical``, ``require_all``.
        * ticket, resource to ticket: ``role``, ``loss_policy``.

        Scores are integers (INFINITY is 1000000) and unset options are None. The order and colocation between
        adjacent members of a group have the group's ``id`` and ``implicit=True``. If no cluster is running, the graph
        is empty and its attribute ``available`` is False.

    Examples
    --------
    >>> from hasim import Session
    >>> session = Session("tutorial")
    >>> _ = session.run("node1", "crm configure location prefer web 50: node2")
    >>> list(build_constraint_graph(session).edges("web", data="score"))
    [('web', 'node2', 50)]
    """
    import networkx as nx

    current = find_scheduler_input(source, seen_from)
    graph: nx.MultiDiGraph[str] = nx.MultiDiGraph(available=current is not None)
    if current is None:
        return graph
    if current.seen_from:
        graph.graph["seen_from"] = current.seen_from
    cluster = current.decision.cluster
    _add_resources(graph, current.cib.resources, cluster)
    for node in cluster.nodes:
        _add_target(graph, "node", node.name)
    _add_tickets(graph, cluster)

    for resource, target, options in iter_constraints(current.cib, cluster):
        _add_constraint(graph, resource, target, options)
    return graph


def _add_tickets(graph: nx.MultiDiGraph[str], cluster: WorkingSet) -> None:
    """Add each ticket with its state."""
    for name, ticket in cluster.tickets.items():
        if not ticket.granted:
            state = "revoked"
        elif ticket.standby:
            state = "standby"
        else:
            state = "granted"
        key = _add_target(graph, "ticket", name)
        graph.nodes[key]["state"] = state


def iter_constraints(cib: Cib, cluster: WorkingSet) -> _Edges:
    """Yield the source, target and attributes of each edge of the constraint graph."""
    readers = {"location": _read_location, "colocation": _read_colocation, "order": _read_order, "ticket": _read_ticket}
    for element in cib.constraints.all(*(f"rsc_{kind}" for kind in readers)):
        kind = element.tag.removeprefix("rsc_")
        for resource, target, options in readers[kind](element, cluster):
            yield resource, target, {"id": element.id, "kind": kind, "implicit": False, **options}
    # A group implies constraints between its members.
    groups = (item for top in cluster.resources for item in top.walk() if isinstance(item, Group))
    for group in groups:
        for resource, target, options in _read_group(group):
            yield resource, target, {"id": group.configured_id, "implicit": True, **options}


def _add_resources(
    graph: nx.MultiDiGraph[str], element: Element, cluster: WorkingSet, parent: str | None = None
) -> None:
    """Add the resources in `element` and their descendants."""
    for child in element.all(*RESOURCE_TAGS):
        resource = cluster.resource(child.id)
        promotable = child.tag == "master" or (isinstance(resource, Clone) and resource.promotable)
        _add_resource(graph, child.id, "promotable" if promotable else child.tag, parent)
        _add_resources(graph, child, cluster, child.id)


def _add_resource(graph: nx.MultiDiGraph[str], name: str, kind: str = "primitive", parent: str | None = None) -> str:
    """Add a resource unless the graph has it, and return its key."""
    is_name_taken = name in graph and "parent" not in graph.nodes[name]  # Only resources have this attribute.
    key = f"resource:{name}" if is_name_taken else name
    if key not in graph:
        graph.add_node(key, name=name, kind=kind, parent=parent, children=[], unmatched_rules=[])
        if parent:
            graph.nodes[parent]["children"].append(key)
    return key


def _add_target(graph: nx.MultiDiGraph[str], kind: str, name: str) -> str:
    """Add a cluster node or a ticket, and return its key."""
    # Names are not unique across kinds: a remote node is named after its connection resource.
    is_name_taken = name in graph and graph.nodes[name]["kind"] != kind
    key = f"{kind}:{name}" if is_name_taken else name
    graph.add_node(key, name=name, kind=kind)
    return key


def _add_constraint(graph: nx.MultiDiGraph[str], resource: str, target: str | None, data: dict[str, Any]) -> None:
    """Add an edge unless the graph has an equal one. A `target` of None stands for a rule that matches no node."""
    source_key = _add_resource(graph, resource)  # Implicit resources, as in bundles, have no element.
    if target is None:
        graph.nodes[source_key]["unmatched_rules"].append(data)
        return
    if data["kind"] == "location":
        target_key = _add_target(graph, "node", target)
    elif data["kind"] == "ticket":
        target_key = _add_target(graph, "ticket", target)
    else:
        target_key = _add_resource(graph, target)

    edges: Mapping[Any, Any] = graph.get_edge_data(source_key, target_key, default={})
    if data in edges.values():
        return
    # GraphML stores the key as the edge's id, and one constraint can have several rules for a node. The keys are
    # therefore "ID", "ID#2", and so on.
    siblings = [key for key in edges if str(key).partition("#")[0] == data["id"]]
    edge_key = f"{data['id']}#{len(siblings) + 1}" if siblings else data["id"]
    graph.add_edge(source_key, target_key, edge_key, **data)


def _read_group(group: Group) -> _Edges:
    """Yield the implicit order and colocation between adjacent members."""
    unset = dict.fromkeys(("rsc_role", "with_rsc_role"))
    for first, then in pairwise(list_configured_ids(group.children)):
        if group.ordered:
            yield first, then, {"kind": "order", **_read_order_options(group.element, "start", "start")}
        if group.colocated:
            yield then, first, {"kind": "colocation", "score": INFINITY, "node_attribute": "#uname", **unset}


def _read_location(element: Element, cluster: WorkingSet) -> _Edges:
    """Yield an edge to each node that a location constraint scores, and one to None for each unmatched rule."""
    locations = [item for item in cluster.locations if item.id == element.id and item.kind is CauseKind.LOCATION]
    rules = _resolve_rules(element, cluster)
    defaults = {"score": None, "rule": None, "role": None, "resource_discovery": element.get("resource-discovery")}

    matched = set()  # The (resource, rule) pairs that score at least one node.
    for location in locations:
        resource = location.resource.configured_id
        for entry in location.entries:
            matched.add((resource, entry.rule))
            text = _format_rule(rules[entry.rule]) if entry.rule in rules else None
            options = {"score": entry.score, "rule": text, "role": _format_role(location.role)}
            yield resource, entry.node.name, {**defaults, **options}

    # Add the rules that currently match no node.
    resources = list_configured_ids(location.resource for location in locations)
    for resource, rule in product(resources, rules.values()):
        if (resource, rule.id) not in matched:
            yield resource, None, {**defaults, "rule": _format_rule(rule), "role": rule.get("role")}

    node = element.get("node")
    if node and not locations:  # Keep a constraint with a misspelled node name visible.
        for resource in _resolve_ids(element, "rsc", cluster):
            yield resource, node, {**defaults, "score": parse_score(element.get("score") or "0")}


def _resolve_rules(element: Element, cluster: WorkingSet) -> dict[str, Element]:
    """Return the rules of a location constraint by id. A constraint that names a node has none."""
    if element.get("node"):
        return {}
    rules = [cluster.rules.references.resolve(child) for child in element.all("rule")]
    return {rule.id: rule for rule in rules if rule is not None}


def _resolve_ids(element: Element, attribute: str, cluster: WorkingSet) -> list[str]:
    """Return the ids of the resources that an attribute of a constraint refers to."""
    return list_configured_ids(resolve(cluster, element.get(attribute) or ""))


def _read_colocation(element: Element, cluster: WorkingSet) -> _Edges:
    """Yield an edge from the dependent to the primary for each colocation that a constraint or its sets create."""
    # A colocation within a resource set has the id of that set.
    ids = {element.id, *(child.id for child in iter_sets(cluster, element))}
    for item in cluster.colocations:
        if item.explicit and item.id in ids:
            options = {
                "score": item.score,
                "rsc_role": _format_role(item.dependent_role),
                "with_rsc_role": _format_role(item.primary_role),
                "node_attribute": item.node_attribute,
            }
            yield item.dependent.configured_id, item.primary.configured_id, options


def _read_ticket(element: Element, cluster: WorkingSet) -> _Edges:
    for item in cluster.ticket_constraints:
        if item.id == element.id:
            options = {"role": _format_role(item.role), "loss_policy": item.loss_policy}
            yield item.resource.configured_id, item.ticket, options


def _read_order(element: Element, cluster: WorkingSet) -> _Edges:
    """Yield an edge from each "first" resource of an order constraint to each "then" resource."""
    if element.all("resource_set"):
        yield from _read_order_sets(element, cluster)
        return
    first_action = element.get("first-action") or "start"
    then_action = element.get("then-action") or first_action
    options = _read_order_options(element, first_action, then_action)
    firsts = _resolve_ids(element, "first", cluster)
    thens = _resolve_ids(element, "then", cluster)
    for first, then in product(firsts, thens):
        yield first, then, options


def _read_order_sets(element: Element, cluster: WorkingSet) -> _Edges:
    """Yield the orderings between consecutive resource sets, and those within each set."""
    # These three describe the previous set.
    awaited: list[str] = []  # Its members that the next set waits for.
    previous_action = "start"
    require_all = True
    for resource_set in iter_sets(cluster, element):
        members = list_configured_ids(list_members(cluster, resource_set))
        if not members:
            continue
        action = resource_set.get("action") or "start"
        is_sequential = parse_boolean(resource_set.get("sequential")) is not False

        # From the previous set to this one. In a sequential set, the other members follow the first anyway.
        between = {**_read_order_options(element, previous_action, action), "require_all": require_all}
        waiting = members[:1] if is_sequential else members
        for first, then in product(awaited, waiting):
            yield first, then, between

        # Within this set, whose own options override those of the constraint.
        overrides = {name: resource_set.get(name) for name in ("kind", "symmetrical") if resource_set.get(name)}
        within = _read_order_options(element.with_attributes(overrides), action, action)
        if is_sequential or within["order_kind"] == OrderKind.SERIALIZE:
            for first, then in pairwise(members):
                yield first, then, within

        # For the next set. If it needs all members of a sequential set, waiting for the last one is enough.
        require_all = parse_boolean(resource_set.get("require-all")) is not False or action in ("stop", "demote")
        awaited = members[-1:] if is_sequential and require_all else members
        previous_action = action


def _read_order_options(element: Element, first_action: str, then_action: str) -> dict[str, Any]:
    """Return the attributes of the edges of an order constraint."""
    kind = read_order_kind(element)
    return {
        "order_kind": kind.value,
        "first_action": first_action,
        "then_action": then_action,
        "symmetrical": kind is not OrderKind.SERIALIZE and parse_boolean(element.get("symmetrical")) is not False,
        "require_all": parse_boolean(element.get("require-all")) is not False,
    }


def list_configured_ids(resources: Iterable[Resource]) -> list[str]:
    """Return the ids of resources in order. All instances of a clone share one."""
    return list(dict.fromkeys(resource.configured_id for resource in resources))


def _format_role(role: Role) -> str | None:
    return None if role is Role.UNKNOWN else role.text


def _format_rule(element: Element) -> str:
    """Format a rule in crmsh syntax, including the default score that crmsh omits."""
    text = format_rule(element.with_attributes({"role": None}), FormatContext())
    return f"inf: {text}" if element.get("score") == "INFINITY" else text
