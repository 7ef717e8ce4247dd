"""What a learner finds on a Board, without a browser."""

from __future__ import annotations

import json
from collections.abc import Iterator
from typing import Any
from unittest.mock import patch

import ipywidgets as widgets

from hasim.lab import Board


def get_items(board: Board) -> dict[str, dict[str, str]]:
    """What the picture shows at the end of its film: {node: {resource: the note beside it}}."""
    nodes = board.view.cluster_widget.view_data["frames"][-1]["nodes"]
    return {node["name"]: {item["id"]: item["note"] for item in node["resources"]} for node in nodes}


def get_barred(board: Board) -> dict[str, list[str]]:
    """What the picture says of things that failed on a node or may not run there: {node: ["resource: note"]}."""
    nodes = board.view.cluster_widget.view_data["frames"][-1]["nodes"]
    return {
        node["name"]: [f"{each['id']}: {each['note']}" for each in node["restrictions"]]
        for node in nodes
        if node["restrictions"]
    }


def get_selectable(board: Board) -> list[str]:
    """All that can be chosen in the picture, but for the links between its machines."""
    scene = board.view.cluster_widget.view_data["frames"][-1]
    here = [item for node in scene["nodes"] for item in node["resources"]]
    away = [each for node in scene["nodes"] for each in node["restrictions"]]
    return [each["selection"] for each in (*scene["nodes"], *here, *scene["hosts"], *scene["inactive"], *away)]


def get_widget_states(board: Board) -> set[str]:
    """All that the page knows of the Board as it is: the state of every widget in it, hidden ones too."""
    states = (each.get_state().items() for each in _walk_widgets(board.view.widget))
    plain = ({name: value for name, value in state if name[0] != "_"} for state in states)
    return {json.dumps(state, default=str, ensure_ascii=False) for state in plain}


def request_plot(board: Board) -> dict[str, str]:
    """Return the reply to the side panel's request for its plot."""
    request = {
        "revision": board.view.cluster_widget.view_data["plot"],
        "width": 550,
        "height": 200,
        "ratio": 1,
        "dark": False,
    }
    with patch.object(board.view.cluster_widget, "send") as send:
        board.view.cluster_widget._handle_custom_msg({"plot": request}, [])
    return dict(send.call_args.args[0])


def _walk_widgets(widget: Any) -> Iterator[widgets.Widget]:
    """A widget and all that are in it."""
    yield widget
    for child in getattr(widget, "children", ()):
        yield from _walk_widgets(child)
