"""Property-based tests for the layered layout of arbitrary graphs."""

from itertools import combinations, pairwise

import networkx as nx
import pytest
from hypothesis import given
from hypothesis import strategies as st

from hasim.plotting._sugiyama import compute_layout

pytestmark = pytest.mark.slow

EPSILON = 1e-9


@st.composite
def generate_graphs(draw: st.DrawFn) -> nx.DiGraph[int]:
    graph: nx.DiGraph[int] = nx.DiGraph()
    for node in range(12):
        graph.add_node(node, size=(draw(st.floats(0.5, 15)), draw(st.floats(0.5, 6))), lane=draw(st.integers(0, 2)))
    graph.add_edges_from(draw(st.lists(st.tuples(st.integers(0, 11), st.integers(0, 11)), max_size=24)))
    return graph


@given(generate_graphs(), st.sampled_from([0, 1]))
def test_boxes_are_disjoint_and_inside_lanes(graph: nx.DiGraph[int], along: int) -> None:
    layout = compute_layout(graph, vertical=bool(along))
    centers, sizes = layout.positions, nx.get_node_attributes(graph, "size")
    for a, b in combinations(graph, 2):
        assert any(abs(centers[a][i] - centers[b][i]) > (sizes[a][i] + sizes[b][i]) / 2 for i in (0, 1))
    for node, data in graph.nodes.items():
        for axis, (low, high) in ((along, (0, layout.size[along])), (1 - along, layout.lanes[data["lane"]])):
            half = sizes[node][axis] / 2 - EPSILON
            assert low + half <= centers[node][axis] <= high - half
    assert all(a[1] <= b[0] for a, b in pairwise(layout.lanes.values()))


@given(generate_graphs())
def test_routes_connect_endpoints_without_crossing_boxes(graph: nx.DiGraph[int]) -> None:
    layout, sizes = compute_layout(graph), nx.get_node_attributes(graph, "size")
    assert set(layout.routes) == set(graph.edges) - set(nx.selfloop_edges(graph))
    for (a, b), route in layout.routes.items():
        assert route[0][0] < route[-1][0] or nx.has_path(graph, b, a)
        for node, (x, y) in ((a, route[0]), (b, route[-1])):
            assert abs(x - layout.positions[node][0]) == pytest.approx(sizes[node][0] / 2)
            assert abs(y - layout.positions[node][1]) < sizes[node][1] / 2
        for (x1, y1), (x2, y2) in pairwise(route):
            for node, (x, y) in layout.positions.items():
                width, height = sizes[node]
                overlap = min(max(x1, x2), x + width / 2) - max(min(x1, x2), x - width / 2)
                assert overlap < EPSILON or (y1 == y2 and abs(y - y1) > height / 2)


def test_avoidable_crossings_are_removed() -> None:
    graph: nx.DiGraph[int] = nx.DiGraph()
    graph.add_nodes_from(range(8), size=(4, 2))
    graph.add_edges_from((node, 7 - node) for node in range(4))
    assert all(route[0][1] == pytest.approx(route[-1][1]) for route in compute_layout(graph).routes.values())
