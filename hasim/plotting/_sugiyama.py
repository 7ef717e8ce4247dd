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
        neighbors = self.successors if sweep % 2 else self.predecessors
        return fmean(vertex.y for vertex in neighbors) if neighbors else self.y


def compute_layout(
    graph: nx.DiGraph[Any], *, vertical: bool = False, layer_gap: float = 2.4, node_gap: float = 1.0
) -> LayeredLayout:
    """Lay out a graph. Nodes have a ``size`` (width, height) and an optional ``lane``. Self-loops are not routed."""

    def orient(point: Point) -> Point:
        return (point[1], point[0]) if vertical else point

    dag = _remove_cycles(graph)
    ranks = _assign_layers(dag)
    vertices = {n: _Vertex(ranks[n], data.get("lane", 0), *orient(data["size"])) for n, data in graph.nodes.items()}
    chains = {(a, b): _insert_dummies(vertices[a], vertices[b]) for a, b in dag.edges}
    everything = [*vertices.values(), *(vertex for chain in chains.values() for vertex in chain[1:-1])]
    everything.sort(key=lambda vertex: (vertex.layer, vertex.lane))
    layers = _reduce_crossings([list(layer) for _, layer in groupby(everything, lambda vertex: vertex.layer)])
    lanes = _assign_coordinates(layers, node_gap)

    spans, right = {}, -layer_gap
    for layer in layers:
        left = right + layer_gap
        right = left + max(vertex.width for vertex in layer)
        spans[layer[0].layer] = (left, right)
    routes = {edge: [orient(point) for point in _route(chain, spans)] for edge, chain in chains.items()}
    return LayeredLayout(
        positions={node: orient((fmean(spans[vertex.layer]), vertex.y)) for node, vertex in vertices.items()},
        routes={(a, b): routes.get((a, b)) or routes[b, a][::-1] for a, b in graph.edges if a != b},
        size=orient((max(right, 0), max((end for _, end in lanes.values()), default=0))),
        lanes=lanes,
    )


def _remove_cycles(graph: nx.DiGraph[Any]) -> nx.DiGraph[Any]:
    """Reverse the back edges of a depth-first search."""
    finished = {node: index for index, node in enumerate(nx.dfs_postorder_nodes(graph))}
    dag: nx.DiGraph[Any] = nx.DiGraph()
    dag.add_nodes_from(graph)
    dag.add_edges_from((a, b) if finished[a] > finished[b] else (b, a) for a, b in graph.edges if a != b)
    return dag


def _assign_layers(dag: nx.DiGraph[Any]) -> dict[Any, int]:
    ranks = {node: rank for rank, nodes in enumerate(nx.topological_generations(dag)) for node in nodes}
    for node in reversed(ranks):
        if len(dag.succ[node]) > len(dag.pred[node]):  # Moving the node forward shortens more edges than it lengthens.
            ranks[node] = min(ranks[successor] for successor in dag.succ[node]) - 1
    return ranks


def _insert_dummies(source: _Vertex, target: _Vertex) -> list[_Vertex]:
    chain = [source, *(_Vertex(layer, target.lane) for layer in range(source.layer + 1, target.layer)), target]
    for a, b in pairwise(chain):
        a.successors.append(b)
        b.predecessors.append(a)
    return chain


def _order_for_sweep(groups: list[list[_Vertex]], sweep: int) -> list[list[_Vertex]]:
    """Return the groups in the direction of a sweep: forward if it is even, and backward if it is odd."""
    return groups[::-1] if sweep % 2 else groups


def _reduce_crossings(layers: list[list[_Vertex]]) -> list[list[_Vertex]]:
    for layer in layers:
        _number_vertices(layer)
    candidates = [(_count_crossings(layers), [list(layer) for layer in layers])]
    for sweep in range(SWEEPS):
        for layer in _order_for_sweep(layers, sweep):
            layer.sort(key=lambda vertex: (vertex.lane, vertex.compute_barycenter(sweep)))
            _number_vertices(layer)
        candidates.append((_count_crossings(layers), [list(layer) for layer in layers]))
    return min(candidates, key=lambda candidate: candidate[0])[1]


def _number_vertices(layer: list[_Vertex]) -> None:
    for index, vertex in enumerate(layer):
        vertex.y = index


def _count_crossings(layers: list[list[_Vertex]]) -> int:
    targets = ([y for vertex in layer for y in sorted(end.y for end in vertex.successors)] for layer in layers)
    return sum(a > b for ends in targets for a, b in combinations(ends, 2))


def _assign_coordinates(layers: list[list[_Vertex]], gap: float) -> dict[int, Point]:
    """Move each vertex toward its neighbors, and return the extent of each lane."""
    groups = [list(group) for layer in layers for _, group in groupby(layer, lambda vertex: vertex.lane)]
    numbers = sorted({group[0].lane for group in groups})
    heights = [max(sum(v.height + gap for v in group) for group in groups if group[0].lane == n) for n in numbers]
    lanes = dict(zip(numbers, pairwise(accumulate(heights, initial=0.0)), strict=True))
    for group in groups:
        _pack(group, [fmean(lanes[group[0].lane])] * len(group), gap, lanes[group[0].lane])
    for sweep in range(SWEEPS):
        for group in _order_for_sweep(groups, sweep):
            _pack(group, [vertex.compute_barycenter(sweep) for vertex in group], gap, lanes[group[0].lane])
    return lanes


def _pack(group: list[_Vertex], targets: list[float], gap: float, extent: Point) -> None:
    """Place vertices in order near their targets without overlap (pool adjacent violators algorithm)."""
    offsets = list(accumulate(((a.height + b.height) / 2 + gap for a, b in pairwise(group)), initial=0.0))
    blocks: list[list[float]] = []
    for target, offset in zip(targets, offsets, strict=True):
        block = [target - offset]
        while blocks and fmean(blocks[-1]) > fmean(block):
            block += blocks.pop()
        blocks.append(block)
    low = extent[0] + (group[0].height + gap) / 2
    high = extent[1] - (group[-1].height + gap) / 2 - offsets[-1]
    bases = [min(max(fmean(block), low), high) for block in blocks for _ in block]
    for vertex, base, offset in zip(group, bases, offsets, strict=True):
        vertex.y = base + offset


def _route(chain: list[_Vertex], spans: dict[int, Point]) -> list[Point]:
    """Route an edge straight through each layer and bend it only between layers, so that it crosses no box."""
    source, target = chain[0], chain[-1]
    points = [(x, vertex.y) for vertex in chain for x in spans[vertex.layer]]
    start, end = _locate_port(source, source.successors, chain[1]), _locate_port(target, target.predecessors, chain[-2])
    points[:2] = [(fmean(spans[source.layer]) + source.width / 2, start), (points[1][0], start)]
    points[-2:] = [(points[-2][0], end), (fmean(spans[target.layer]) - target.width / 2, end)]
    return points


def _locate_port(vertex: _Vertex, neighbors: list[_Vertex], neighbor: _Vertex) -> float:
    """Return where an edge attaches to a box. Edges are spread along the side so that arrowheads do not overlap."""
    index = sum(other.y < neighbor.y for other in neighbors)
    return vertex.y + 0.8 * vertex.height * ((index + 0.5) / len(neighbors) - 0.5)
