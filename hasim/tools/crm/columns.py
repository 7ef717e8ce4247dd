"""Column layout of name lists, as crm prints them on an 80-column terminal."""

from __future__ import annotations

from collections.abc import Sequence

_WIDTH = 80


def format_columns(names: Sequence[str]) -> list[str]:
    """Return the lines of such a list, filled row by row with as many columns of equal width as fit."""
    columns = max(1, _WIDTH // (max([8, *map(len, names)]) + 2))
    width = _WIDTH // columns
    lines: list[str] = []
    for start in range(0, len(names), columns):
        row = names[start : start + columns]
        last = len(row) == columns and columns > 1
        cells = [f"{name:<{width}}" for name in row[:-1]] + [row[-1] if last else f"{row[-1]:<{width}}"]
        lines.append("".join(cells))
    return lines
