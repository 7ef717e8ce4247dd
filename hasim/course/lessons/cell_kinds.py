"""The role of each code cell of a lesson. It decides how the page shows the cell, and permits nothing."""

from functools import lru_cache
from typing import Final, Literal, TypedDict

from hasim.course.lessons.cell_parser import (
    CARD_FUNCTIONS,
    SHELL_MAGICS,
    CellSyntaxError,
    parse_lesson_cell,
    split_magic,
)

METADATA_KEY: Final = "hasim"
type CellKind = Literal["setup", "step", "question", "exercise", "shell", "python"]
CARD_KINDS: Final = ("step", "question")
"""The kinds of cells that wait for the learner instead of applying their inputs at once."""


class CellMetadata(TypedDict):
    """The value of `METADATA_KEY` in the metadata of a code cell. The page uses it until the kernel has started."""

    kind: CellKind


def classify_cell(source: str) -> CellKind:
    r"""Return the kind of a code cell.

    Examples
    --------
    >>> classify_cell("%%on node1\ncrm_mon -1"), classify_cell("session.plot()")
    ('shell', 'python')
    """
    return classify_data_cell(source) or "python"


@lru_cache(maxsize=1024)
def classify_data_cell(source: str) -> CellKind | None:
    """Return the kind of a cell that hasim can open without executing it, or None if only the user can run it."""
    if magic := split_magic(source):
        if magic.name == "predict":
            return "question"
        return "shell" if magic.name in SHELL_MAGICS else None
    try:
        cell = parse_lesson_cell(source)
    except CellSyntaxError:
        return None
    if cell.numbers or len(source.strip().splitlines()) > 1:  # The learner is meant to read or edit it.
        return "python"
    if cell.imports:
        return "setup"
    if cell.call and cell.call.function in CARD_FUNCTIONS:
        return "step" if cell.call.function == "your_turn" else "exercise"
    return "python"
