"""Compute a line diff and render it as HTML."""

from collections.abc import Iterator
from dataclasses import dataclass
from difflib import SequenceMatcher
from html import escape
from itertools import groupby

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
    old, new = before.splitlines(), after.splitlines()
    lines: list[DiffLine] = []
    for kind, a, b, c, d in SequenceMatcher(None, old, new, autojunk=False).get_opcodes():
        if kind == "equal":
            lines += [DiffLine(" ", text) for text in old[a:b]]
        elif kind == "replace" and b - a == d - c:
            lines += [line for pair in zip(old[a:b], new[c:d], strict=True) for line in _diff_line(*pair)]
        else:
            lines += [DiffLine("-", text) for text in old[a:b]] + [DiffLine("+", text) for text in new[c:d]]
    return lines


def _diff_line(old: str, new: str) -> list[DiffLine]:
    if max(len(old), len(new)) > MAX_MARKED_LENGTH:
        return [DiffLine("-", old), DiffLine("+", new)]
    opcodes = [
        opcode for opcode in SequenceMatcher(None, old, new, autojunk=False).get_opcodes() if opcode[0] != "equal"
    ]
    removed = tuple((a, b) for _, a, b, _, _ in opcodes if b > a)
    added = tuple((c, d) for _, _, _, c, d in opcodes if d > c)
    return [DiffLine("-", old, removed), DiffLine("+", new, added)]


def render_diff(lines: list[DiffLine]) -> str:
    """Render the changes with `CONTEXT_LINES` lines around each, or "" if there are none."""
    near = {
        index + step
        for index, line in enumerate(lines)
        if line.sign != " "
        for step in range(-CONTEXT_LINES, CONTEXT_LINES + 1)
    }
    parts: list[str] = []
    for shown, group in groupby(enumerate(lines), lambda pair: pair[0] in near):
        parts += [_render_line(line) for _, line in group] if shown else ['<div aria-hidden="true">⋮</div>']
    return f'<div class="hasim-difference" style="{MONOSPACE_STYLE}">{"".join(parts)}</div>' if near else ""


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
