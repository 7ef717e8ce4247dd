"""Open the lesson, the page, or the task that a cell names, without executing the cell."""

import os
from importlib import import_module
from typing import Any

from IPython.core.error import UsageError

from hasim.course.lessons.cell_parser import CellSyntaxError, Variable, parse_lesson_cell
from hasim.course.lessons.notebooks import language
from hasim.i18n import translate
from hasim.lab.board import Board
from hasim.lab.notebook import get_namespace


def open_lesson_cell(source: str) -> object:
    """Define the names that a cell would define, and return what it would display. Raise UsageError if it is code."""
    try:
        cell = parse_lesson_cell(source)
    except CellSyntaxError:
        raise UsageError(translate("lesson.own_code", language())) from None
    values = [*cell.call.arguments, *cell.call.keywords.values()] if cell.call else []
    if any(isinstance(value, str) and os.path.islink(value) for value in values):  # It could be anyone's session.
        raise UsageError(translate("lesson.linked_file", language()))
    lab = import_module("hasim.lab")  # It imports this module.
    namespace = get_namespace()
    namespace.update({name: getattr(lab, name) for name in cell.imports})
    namespace.update(cell.numbers)
    if cell.call is None:
        return None
    arguments = [_resolve(value) for value in cell.call.arguments]
    keywords = {name: _resolve(value) for name, value in cell.call.keywords.items()}
    result = getattr(lab, cell.call.function)(*arguments, **keywords)
    if cell.assigns_cluster:
        namespace["session"], namespace["board"] = result
        return None
    return None if source.rstrip().endswith(";") else result


def _resolve(value: Any) -> Any:
    if not isinstance(value, Variable):
        return value
    found = get_namespace().get(value.name)
    if not isinstance(found, int | Board):
        raise UsageError(translate("lesson.no_variable", language(), name=value.name))
    return found
