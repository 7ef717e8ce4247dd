"""Conversion of graph attributes to the types that file formats such as GraphML can store."""

import json
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    import networkx as nx


def flatten_attributes[Graph: nx.Graph[Any]](graph: Graph) -> Graph:
    """Remove unset attributes, join lists of names with spaces, and convert other containers to JSON, in place."""
    for attributes in (graph.graph, *graph.nodes.values(), *graph.edges.values()):
        for name, value in list(attributes.items()):
            is_empty_container = isinstance(value, list | tuple | dict) and not value
            if value is None or is_empty_container:
                del attributes[name]
            elif isinstance(value, list | tuple) and all(isinstance(item, str) for item in value):
                attributes[name] = " ".join(value)
            elif isinstance(value, str):
                attributes[name] = str(value)  # Turn a subclass, such as a string enum, into a plain string.
            elif not isinstance(value, int | float):
                attributes[name] = json.dumps(value)
    return graph
