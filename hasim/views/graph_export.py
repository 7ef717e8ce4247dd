"""Conversion of graph attributes to the types that file formats such as GraphML can store."""

from __future__ import annotations

import json
from typing import TYPE_CHECKING, Any, TypeVar

if TYPE_CHECKING:
    import networkx as nx

_Graph = TypeVar("_Graph", bound="nx.Graph[Any]")


def flatten_attributes(graph: _Graph) -> _Graph:
    """Remove unset attributes, join lists of names with spaces, and convert other containers to JSON, in place."""
    for attributes in (graph.graph, *graph.nodes.values(), *graph.edges.values()):
        for name, value in list(attributes.items()):
            if value is None or (isinstance(value, list | tuple | dict) and not value):
                del attributes[name]
            elif isinstance(value, list | tuple) and all(isinstance(item, str) for item in value):
                attributes[name] = " ".join(value)
            elif not isinstance(value, int | float):
                attributes[name] = str(value) if isinstance(value, str) else json.dumps(value)
    return graph
