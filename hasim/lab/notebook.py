"""Showing something as an output of the cell that is running."""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

import ipywidgets
from IPython import display as _display
from IPython.core.getipython import get_ipython

_ipython: Any = _display  # IPython.display is untyped.


@dataclass(slots=True)
class CellState:
    """Whether the kernel is running a cell, as opposed to a widget callback."""

    is_running: bool = False


CELL = CellState()


def display_output(thing: ipywidgets.Widget | Mapping[str, Any], **options: Any) -> None:
    """Display a widget, or data in several media types, of which the front end uses one that it knows."""
    _ipython.display(thing, raw=isinstance(thing, Mapping), **options)


def get_parent_message() -> Mapping[str, Any]:
    """The message of the front end that the kernel is processing; empty if there is none."""
    shell: Any = get_ipython()
    return (shell.get_parent() if hasattr(shell, "get_parent") else None) or {}


def get_cell_id() -> str:
    """The id of the cell that is running, "" where the front end does not tell it."""
    return str((get_parent_message().get("metadata") or {}).get("cellId") or "")


def find_variable_name(session: object, otherwise: str) -> str:
    """The name of the notebook's variable that holds a session, or `otherwise` if there is none."""
    names = getattr(get_ipython(), "user_ns", {})
    return next((name for name, value in names.items() if value is session and name[0] != "_"), otherwise)


def rebind_variables(before: object, now: object) -> None:
    """Assign `now` to all variables of the notebook that hold `before`."""
    names = getattr(get_ipython(), "user_ns", {})
    names.update({name: now for name, value in names.items() if value is before and name[0] != "_"})
