"""Layered layout of directed graphs with sized nodes (Sugiyama, Tagawa and Toda, 1981).

The steps are cycle removal, layer assignment, dummy vertices for long edges, crossing reduction by barycenters, and
coordinate assignment. Internally, x runs along the edges and y across them.
"""

from __future__ import annotations

from collections.abc import Hashable
from dataclasses import dataclass, field
from itertools import accumulate, combinations, groupby, pairwise
from statistics import fmean
from typing import Any, Final

import networkx as nx

Point = tuple[float, float]
SWEEPS: Final = 7


@dataclass(frozen=True)
class LayeredLayout:
    """A computed layout: node centers, edge routes, the total size, and the extent of each lane."""

    positions: dict[Hashable, Point]
    routes: dict[tuple[Hashable, Hashable], list[Point]]
    size: Point
    lanes: dict[int, Point]


@dataclass(eq=False)
class _Vertex:
    layer: int
    lane: int
    width: float = 0.0
    height: float = 0.0
    y: float = 0.0
    predecessors: list[_Vertex] = field(default_factory=list)
    successors: list[_Vertex] = field(default_factory=list)

    def compute_barycenter(self, sweep: int) -> float:
        """Return the mean y of the neighbors in the layer that a sweep comes from."""
        neighbors = self.successors if sweep % 2 else self.predecessors
        return fmean(vertex.y for vertex in neighbors) if neighbors else self.y


def compute_layout(
    graph: nx.DiGraph[Any], *, vertical: bool = False, layer_gap: float = 2.4, node_gap: float = 1.0
) -> LayeredLayout:
    """Lay out a graph. Nodes have a ``size`` (width, height) and an optional ``lane``. Self-loops are not routed."""

    def orient(point: Point) -> Point:
        """Convert between the internal coordinates, in which x runs along the edges, and those of the result."""
        x, y = point
        return (y, x) if vertical else point

    # Put each node into a layer. An edge that skips layers gets a dummy vertex in each of them.
    dag = _remove_cycles(graph)
    ranks = _assign_layers(dag)
    vertices = {}
    for node, data in graph.nodes.items():
        width, height = orient(data["size"])
        vertices[node] = _Vertex(ranks[node], data.get("lane", 0), width, height)
    chains = {(source, target): _insert_dummies(vertices[source], vertices[target]) for source, target in dag.edges}
    dummies = [vertex for chain in chains.values() for vertex in chain[1:-1]]
    # Order the vertices within each layer, and compute the coordinates.
    layers = _reduce_crossings(_group_by_layer([*vertices.values(), *dummies]))
    lanes = _assign_coordinates(layers, node_gap)
    spans, length = _place_layers(layers, layer_gap)
    breadth = max((end for _, end in lanes.values()), default=0)

    # Convert the result back to the nodes and edges of `graph`.
    positions = {node: orient((fmean(spans[vertex.layer]), vertex.y)) for node, vertex in vertices.items()}
    dag_routes = {edge: list(map(orient, _route(chain, spans))) for edge, chain in chains.items()}
    routes: dict[tuple[Hashable, Hashable], list[Point]] = {}
    for source, target in graph.edges:
        if (source, target) in dag_routes:
            routes[source, target] = dag_routes[source, target]
        elif source != target:  # The edge was reversed to remove a cycle.
            routes[source, target] = dag_routes[target, source][::-1]
    return LayeredLayout(positions, routes, orient((length, breadth)), lanes)


def _group_by_layer(vertices: list[_Vertex]) -> list[list[_Vertex]]:
    """Return the vertices of each layer, sorted by lane."""
    ordered = sorted(vertices, key=lambda vertex: (vertex.layer, vertex.lane))
    return [list(layer) for _, layer in groupby(ordered, lambda vertex: vertex.layer)]


def _place_layers(layers: list[list[_Vertex]], gap: float) -> tuple[dict[int, Point], float]:
    """Return the left and right side of each layer by its number, and the total length."""
    spans = {}
    right = -gap
    for layer in layers:
        left = right + gap
        right = left + max(vertex.width for vertex in layer)
        spans[layer[0].layer] = (left, right)
    return spans, max(right, 0)


def _remove_cycles(graph: nx.DiGraph[Any]) -> nx.DiGraph[Any]:
    """Reverse the back edges of a depth-first search."""
    finished = {node: index for index, node in enumerate(nx.dfs_postorder_nodes(graph))}
    dag: nx.DiGraph[Any] = nx.DiGraph()
    dag.add_nodes_from(graph)
    dag.add_edges_from((a, b) if finished[a] > finished[b] else (b, a) for a, b in graph.edges if a != b)
    return dag


def _assign_layers(dag: nx.DiGraph[Any]) -> dict[Any, int]:
    """Return the number of each node's layer, such that every edge points to a later layer."""
    ranks = {node: rank for rank, nodes in enumerate(nx.topological_generations(dag)) for node in nodes}
    for node in reversed(ranks):
        if len(dag.succ[node]) > len(dag.pred[node]):  # Moving the node forward shortens more edges than it lengthens.
            ranks[node] = min(ranks[successor] for successor in dag.succ[node]) - 1
    return ranks


def _insert_dummies(source: _Vertex, target: _Vertex) -> list[_Vertex]:
    """Link two vertices through a dummy vertex in each layer between them, and return the whole chain."""
    chain = [source, *(_Vertex(layer, target.lane) for layer in range(source.layer + 1, target.layer)), target]
    for a, b in pairwise(chain):
        a.successors.append(b)
        b.predecessors.append(a)
    return chain


def _order_for_sweep(groups: list[list[_Vertex]], sweep: int) -> list[list[_Vertex]]:
    """Return the groups in the direction of a sweep: forward if it is even, and backward if it is odd."""
    return groups[::-1] if sweep % 2 else groups


def _reduce_crossings(layers: list[list[_Vertex]]) -> list[list[_Vertex]]:
    """Sort the layers by their barycenters in several sweeps, and return the order with the fewest crossings.

    The barycenter of a vertex is the mean position of its neighbors in the layer that the sweep has just left.
    """
    for layer in layers:
        _number_vertices(layer)
    best_order = [list(layer) for layer in layers]
    fewest_crossings = _count_crossings(layers)
    for sweep in range(SWEEPS):
        for layer in _order_for_sweep(layers, sweep):
            layer.sort(key=lambda vertex: (vertex.lane, vertex.compute_barycenter(sweep)))
            _number_vertices(layer)
        crossings = _count_crossings(layers)
        if crossings < fewest_crossings:
            best_order = [list(layer) for layer in layers]
            fewest_crossings = crossings
    return best_order


def _number_vertices(layer: list[_Vertex]) -> None:
    for index, vertex in enumerate(layer):
        vertex.y = index


def _count_crossings(layers: list[list[_Vertex]]) -> int:
    """Return the number of pairs of edges whose targets are in the opposite order of their sources."""
    crossings = 0
    for layer in layers:
        target_ys: list[float] = []
        for vertex in layer:
            target_ys += sorted(target.y for target in vertex.successors)
        crossings += sum(earlier > later for earlier, later in combinations(target_ys, 2))
    return crossings


def _assign_coordinates(layers: list[list[_Vertex]], gap: float) -> dict[int, Point]:
    """Move each vertex toward its neighbors, and return the extent of each lane."""
    groups: list[list[_Vertex]] = []  # The vertices that share both a layer and a lane.
    for layer in layers:
        groups += [list(group) for _, group in groupby(layer, lambda vertex: vertex.lane)]
    lanes = _stack_lanes(groups, gap)
    for group in groups:  # Start in the middle of the lane.
        extent = lanes[group[0].lane]
        _pack(group, [fmean(extent)] * len(group), gap, extent)
    for sweep in range(SWEEPS):
        for group in _order_for_sweep(groups, sweep):
            targets = [vertex.compute_barycenter(sweep) for vertex in group]
            _pack(group, targets, gap, lanes[group[0].lane])
    return lanes


def _stack_lanes(groups: list[list[_Vertex]], gap: float) -> dict[int, Point]:
    """Return the top and bottom of each lane, which is as tall as its tallest group of vertices."""
    heights: dict[int, float] = {}
    for group in groups:
        lane = group[0].lane
        group_height = sum(vertex.height + gap for vertex in group)
        heights[lane] = max(group_height, heights.get(lane, 0))
    extents = {}
    top = 0.0
    for lane in sorted(heights):
        extents[lane] = (top, top + heights[lane])
        top += heights[lane]
    return extents


def _pack(group: list[_Vertex], targets: list[float], gap: float, extent: Point) -> None:
    """Place vertices in order near their targets without overlap (pool adjacent violators algorithm)."""
    # Each y is a base plus the vertex's offset in a tight stack. Nothing overlaps as long as the bases never decrease.
    distances = [(upper.height + lower.height) / 2 + gap for upper, lower in pairwise(group)]
    offsets = list(accumulate(distances, initial=0.0))

    # Neighbors whose ideal bases decrease are pooled into a block, and share the mean of those bases.
    blocks: list[list[float]] = []
    for target, offset in zip(targets, offsets, strict=True):
        block = [target - offset]
        while blocks and fmean(blocks[-1]) > fmean(block):
            block += blocks.pop()
        blocks.append(block)

    top, bottom = extent
    min_base = top + (group[0].height + gap) / 2
    max_base = bottom - (group[-1].height + gap) / 2 - offsets[-1]
    bases: list[float] = []
    for block in blocks:
        base = min(max(fmean(block), min_base), max_base)
        bases += [base] * len(block)
    for vertex, base, offset in zip(group, bases, offsets, strict=True):
        vertex.y = base + offset


def _route(chain: list[_Vertex], spans: dict[int, Point]) -> list[Point]:
    """Route an edge straight through each layer and bend it only between layers, so that it crosses no box.

    `chain` has the edge's vertex in each layer, and `spans` has the left and right x of each layer.
    """
    source, *dummies, target = chain
    start_x = fmean(spans[source.layer]) + source.width / 2
    start_y = _locate_port(source, source.successors, neighbor=chain[1])
    end_x = fmean(spans[target.layer]) - target.width / 2
    end_y = _locate_port(target, target.predecessors, neighbor=chain[-2])
    _, source_layer_right = spans[source.layer]
    target_layer_left, _ = spans[target.layer]

    points = [(start_x, start_y), (source_layer_right, start_y)]
    for dummy in dummies:
        left, right = spans[dummy.layer]
        points += [(left, dummy.y), (right, dummy.y)]
    return [*points, (target_layer_left, end_y), (end_x, end_y)]


def _locate_port(vertex: _Vertex, neighbors: list[_Vertex], neighbor: _Vertex) -> float:
    """Return where an edge attaches to a box. Edges are spread along the side so that arrowheads do not overlap."""
    index = sum(other.y < neighbor.y for other in neighbors)
    return vertex.y + 0.8 * vertex.height * ((index + 0.5) / len(neighbors) - 0.5)
