"""The current placement as a networkx graph."""

from __future__ import annotations

from typing import TYPE_CHECKING

from hasim.views.cluster_builder import ViewSource, build_cluster_view

if TYPE_CHECKING:
    import networkx as nx


def build_placement_graph(source: ViewSource) -> nx.DiGraph[str]:
    """Build the placement graph of a session, world, CIB, or view. See `hasim.Session.placement_graph`."""
    import networkx as nx

    view = build_cluster_view(source)
    graph: nx.DiGraph[str] = nx.DiGraph()
    for node in view.nodes:
        graph.add_node(
            node.name,
            is_node=True,
            is_resource=False,
            state=node.state,
            dc=node.dc,
            quorate=node.quorate,
            partition=node.partition,
            node_type=node.kind or "member",
        )
    names = set(graph)
    for resource in view.resources:
        graph.add_node(
            resource.id,
            is_node=resource.id in names,
            is_resource=True,
            parents=resource.parents,
            managed=resource.managed,
            migration_threshold=resource.threshold,
            fail_counts=dict(resource.fail_counts),
        )
        states = resource.classify_instances()
        for name in resource.running:
            count = resource.fail_counts.get(name, 0)
            graph.add_edge(resource.id, name, role=resource.roles.get(name), state=states[name], fail_count=count)
    return graph
