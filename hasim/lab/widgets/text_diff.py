"""Compute a line diff and render it as HTML."""

from collections.abc import Iterator
from dataclasses import dataclass
from difflib import SequenceMatcher
from html import escape

from hasim.views.palette import THEME

MAX_MARKED_LENGTH = 1000
"""The maximum length of a line in which changes are highlighted, because highlighting takes quadratic time."""
CONTEXT_LINES = 2
"""The number of unchanged lines that are shown before and after a change."""
MONOSPACE_STYLE = "font-family:'DejaVu Sans Mono','Noto Sans Mono CJK JP',monospace;font-size:12.5px;line-height:1.4"
COLORS = {
    "+": (THEME.accent_surface, THEME.accent),
    "-": (THEME.error_surface, THEME.error),
    " ": (THEME.background, THEME.text),
}
"""The background and text colors of added, removed, and unchanged lines, by diff marker."""


@dataclass(frozen=True, slots=True)
class DiffLine:
    """A diff line, marked ``+`` (added), ``-`` (removed) or with a space. `marks` holds the changed ranges."""

    sign: str
    text: str
    marks: tuple[tuple[int, int], ...] = ()


def diff_lines(before: str, after: str) -> list[DiffLine]:
    """Return all lines of both texts. A changed line appears as removed and added, with the changes marked."""
    old = before.splitlines()
    new = after.splitlines()
    lines: list[DiffLine] = []
    for kind, old_start, old_end, new_start, new_end in SequenceMatcher(None, old, new, autojunk=False).get_opcodes():
        old_block = old[old_start:old_end]
        new_block = new[new_start:new_end]
        if kind == "equal":
            lines += [DiffLine(" ", text) for text in old_block]
        elif kind == "replace" and len(old_block) == len(new_block):
            for old_line, new_line in zip(old_block, new_block, strict=True):
                lines += _diff_line(old_line, new_line)
        else:
            lines += [DiffLine("-", text) for text in old_block]
            lines += [DiffLine("+", text) for text in new_block]
    return lines


def _diff_line(old: str, new: str) -> list[DiffLine]:
    """Return a changed line as a removed and an added line, with the characters that differ marked."""
    if max(len(old), len(new)) > MAX_MARKED_LENGTH:
        return [DiffLine("-", old), DiffLine("+", new)]
    removed: list[tuple[int, int]] = []
    added: list[tuple[int, int]] = []
    for kind, old_start, old_end, new_start, new_end in SequenceMatcher(None, old, new, autojunk=False).get_opcodes():
        if kind in ("replace", "delete"):
            removed.append((old_start, old_end))
        if kind in ("replace", "insert"):
            added.append((new_start, new_end))
    return [DiffLine("-", old, tuple(removed)), DiffLine("+", new, tuple(added))]


def render_diff(lines: list[DiffLine]) -> str:
    """Render the changes with `CONTEXT_LINES` lines around each, or "" if there are none."""
    shown: set[int] = set()
    for index, line in enumerate(lines):
        if line.sign != " ":
            shown.update(range(index - CONTEXT_LINES, index + CONTEXT_LINES + 1))
    if not shown:
        return ""
    body = ""
    for index, line in enumerate(lines):
        if index in shown:
            body += _render_line(line)
        elif index == 0 or index - 1 in shown:  # The first of the omitted lines
            body += '<div aria-hidden="true">⋮</div>'
    return f'<div class="hasim-difference" style="{MONOSPACE_STYLE}">{body}</div>'


def _render_line(line: DiffLine) -> str:
    background, color = COLORS[line.sign]
    style = f"background:{background};color:{color};white-space:pre-wrap;overflow-wrap:anywhere"
    return f'<div style="{style}">{line.sign} {"".join(_iter_fragments(line))}</div>'


def _iter_fragments(line: DiffLine) -> Iterator[str]:
    """Yield the escaped text, with the changed ranges in bold."""
    position = 0
    for begin, end in line.marks:
        yield escape(line.text[position:begin])
        yield f"<b>{escape(line.text[begin:end])}</b>"
        position = end
    yield escape(line.text[position:])
