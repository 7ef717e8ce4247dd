"""What the learner sees beside the notebook. It is saved with the record, but is not work: it never decides between
two copies, and is never graded.
"""

from typing import Any, TypedDict


class SavedBoard(TypedDict):
    """An open Board. No two have the same title."""

    title: str
    cell: str
    """The ID of the cell that opens it."""
    selected: str
    followed: str
    scored: str
    uncommitted: list[str]
    """The changes that were typed at a crm prompt and not committed."""


class Screen(TypedDict):
    """The open Boards, in the order of their tabs. The other entries name them by title."""

    boards: list[SavedBoard]
    front: str
    lesson: str
    """The Board of the lesson's variables ``session`` and ``board``."""
    cells: dict[str, str]
    """The Board that each cell used last, by cell ID."""


def parse_screen(data: Any = None) -> Screen:
    """Parse untrusted JSON data. Whatever is missing or damaged is empty."""
    cells = _read(data, "cells", dict)
    return {
        "boards": [_parse_board(board) for board in _read(data, "boards", list)],
        "front": _read(data, "front", str),
        "lesson": _read(data, "lesson", str),
        "cells": {cell: title for cell, title in cells.items() if isinstance(title, str)},
    }


def _parse_board(data: Any) -> SavedBoard:
    return {
        "title": _read(data, "title", str),
        "cell": _read(data, "cell", str),
        "selected": _read(data, "selected", str),
        "followed": _read(data, "followed", str),
        "scored": _read(data, "scored", str),
        "uncommitted": [line for line in _read(data, "uncommitted", list) if isinstance(line, str)],
    }


def _read(data: Any, key: str, kind: type) -> Any:
    value = data.get(key) if isinstance(data, dict) else None
    return value if isinstance(value, kind) else kind()


def has_choices(screen: Screen) -> bool:
    """Return whether a screen has more than a notebook's first cell shows by itself."""
    boards = screen["boards"]
    return len(boards) > 1 or any(board["followed"] or board["scored"] or board["uncommitted"] for board in boards)
