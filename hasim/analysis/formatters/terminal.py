"""Lay out paragraphs and tables for an 80-column terminal.

Rich is imported lazily, because the widgets also use these formatters and the JupyterLite site lacks Rich.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from hasim.i18n.display import UNIT_PATTERN

if TYPE_CHECKING:
    from rich.console import Console, ConsoleOptions
    from rich.measure import Measurement
    from rich.segment import Segment
    from rich.table import Table

WIDTH: Final = 80


def wrap_text(text: str, indent: int = 0, width: int = WIDTH) -> list[str]:
    """Wrap text at spaces and between wide characters. Rich's own wrapping ignores the Japanese line-breaking rules."""
    from rich.cells import cell_len

    lines, line, word = [], " " * indent, ""
    spaces_before_units = {match.start() for match in re.finditer(UNIT_PATTERN, text)}
    for index, character in enumerate(text):
        word += character
        following = text[index + 1 : index + 2]
        is_gap = character == " " or cell_len(character) > 1 or cell_len(following) > 1
        can_break = is_gap and index not in spaces_before_units
        if following and (not can_break or following in "、。）」 " or character in "（「"):
            continue
        if cell_len(line + word.rstrip()) > width and line.strip():
            lines.append(line.rstrip())
            line, word = " " * indent, word.lstrip()
        line, word = line + word, ""
    return [*lines, line.rstrip()]


@dataclass(frozen=True)
class _WrappedCell:
    """A Rich renderable that wraps each of its lines with `wrap_text`."""

    text: str

    def __rich_measure__(self, console: Console, options: ConsoleOptions) -> Measurement:
        from rich.cells import cell_len
        from rich.measure import Measurement

        return Measurement(1, max(map(cell_len, self.text.split("\n"))))

    def __rich_console__(self, console: Console, options: ConsoleOptions) -> Iterator[Segment]:
        from rich.cells import chop_cells
        from rich.segment import Segment

        for paragraph in self.text.split("\n"):
            for line in wrap_text(paragraph, width=options.max_width):
                yield from (Segment(f"{part}\n") for part in chop_cells(line, options.max_width))


def format_table(rows: Iterable[Sequence[str]], *, gap: int = 2) -> list[str]:
    """Render rows as borderless plain text. The last column wraps."""
    from rich.table import Column, Table
    from rich.text import Text

    rows = list(rows)
    if not rows:
        return []
    columns = [Column(max_width=30, overflow="fold") for _ in rows[0][1:]]
    table = Table.grid(*columns, Column(ratio=1), padding=(0, gap, 0, 0), expand=True)
    for *cells, last in rows:
        table.add_row(*map(Text, cells), _WrappedCell(last))
    return _render(table)


def format_item(number: int, paragraphs: Iterable[str]) -> list[str]:
    """Render one entry of a numbered list."""
    return format_table([(f"{number:2}.", "\n".join(paragraphs))], gap=1)


def _render(table: Table) -> list[str]:
    from rich.console import Console

    lines = Console(width=WIDTH, legacy_windows=False).render_lines(table, pad=False)
    return ["".join(segment.text for segment in line).rstrip() for line in lines]


def format_columns(rows: Sequence[Sequence[str]]) -> list[str]:
    """Render rows with each column as wide as its content. If they do not fit, the widest columns wrap."""
    from rich.table import Column, Table

    table = Table.grid(*(Column(overflow="fold") for _ in rows[0]), padding=(0, 2, 0, 0))
    for row in rows:
        table.add_row(*map(_WrappedCell, row))
    return _render(table)
