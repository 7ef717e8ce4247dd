"""The role of each code cell of a lesson, which the build stores in the cell's metadata.

The page does not trust the metadata: ``cell_kinds.ts`` hides or runs a cell only if its source is on an allow-list.
"""

import re
from typing import Final, Literal, TypeAlias, TypedDict

METADATA_KEY: Final = "hasim"
CellKind: TypeAlias = Literal["setup", "step", "question", "exercise", "shell", "python"]
CARD_KINDS: Final = ("step", "question")
"""The kinds of cells that wait for the learner instead of applying their inputs at once."""
_PATTERNS: Final[dict[CellKind, str]] = {
    "setup": r"from hasim\.lab import [\w, ]+(; (session, board = )?\w+\(.*\))?$",
    "step": r"your_turn\(.*\)$",
    "exercise": r"(exercise|incident)\(\"[\w/-]+\"(, \w+=\w+)*\)$|on_call\(\)$",
    "question": r"%%predict ",
    "shell": r"%%(on|write) ",
}


class CellMetadata(TypedDict):
    """The value of `METADATA_KEY` in the metadata of a code cell."""

    kind: CellKind


def classify_cell(source: str) -> CellKind:
    r"""Return the kind of a code cell.

    Examples
    --------
    >>> classify_cell("%%on node1\ncrm_mon -1"), classify_cell("session.plot()")
    ('shell', 'python')
    """
    return next((kind for kind, pattern in _PATTERNS.items() if re.match(pattern, source.strip())), "python")
