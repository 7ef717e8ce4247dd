"""Helpers that read what a Board displays, without a browser."""

import json
from collections.abc import Iterator
from typing import Any
from xml.etree.ElementTree import Element

import ipywidgets as widgets

from hasim.lab import Board


def get_items(board: Board) -> dict[str, dict[str, str]]:
    """Return {node: {resource: note}} from the last frame of the diagram."""
    nodes = board.view.cluster_widget.view_data["frames"][-1]["nodes"]
    return {node["name"]: {item["id"]: item["note"] for item in node["resources"]} for node in nodes}


def get_restrictions(board: Board) -> dict[str, list[str]]:
    """Return {node: ["resource: note"]} for failed and banned resources in the last frame."""
    nodes = board.view.cluster_widget.view_data["frames"][-1]["nodes"]
    return {
        node["name"]: [f"{item['id']}: {item['note']}" for item in node["restrictions"]]
        for node in nodes
        if node["restrictions"]
    }


def get_selectable(board: Board) -> list[str]:
    """Return everything that can be selected in the diagram, except links."""
    scene = board.view.cluster_widget.view_data["frames"][-1]
    here = [item for node in scene["nodes"] for item in node["resources"]]
    away = [item for node in scene["nodes"] for item in node["restrictions"]]
    return [
        item["selection"]
        for item in (*scene["nodes"], *here, *scene["devices"], *scene["inactive"], *away)
        if item["selection"]
    ]


def get_widget_states(board: Board) -> set[str]:
    """Return the state of every widget of a Board, including hidden ones, as JSON strings."""
    states = (widget.get_state().items() for widget in _walk_widgets(board.view.widget))
    plain = ({name: value for name, value in state if name[0] != "_"} for state in states)
    return {json.dumps(state, default=str, ensure_ascii=False) for state in plain}


def request_plot(board: Board, page: int | None = None, width: int = 640, only: str = "") -> dict[str, Any]:
    """Request the plots, by default at the size that they have on a laptop, and return the reply."""
    request = {"width": width, "height": 245, "dark": False, "only": only, "version": 0, "page": page}
    return dict(board.view.plots.create_reply(request))


def iter_visible(element: Element, index: int) -> Iterator[Element]:
    """Yield the elements of the plots that are visible at a moment."""
    if (mask := element.get("data-moments")) is None or mask[index] == "1":
        yield element
        for child in element:
            yield from iter_visible(child, index)


def _walk_widgets(widget: Any) -> Iterator[widgets.Widget]:
    """Yield a widget and all its descendants."""
    yield widget
    for child in getattr(widget, "children", ()):
        yield from _walk_widgets(child)
