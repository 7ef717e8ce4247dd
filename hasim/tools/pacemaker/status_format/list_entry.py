"""Lists as trees of lines (`ListEntry`), and their indentation in each dialect."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass

from hasim.cib import Dialect


@dataclass(frozen=True, slots=True)
class ListEntry:
    """One line of a list without its indentation, and the entries below it.

    `heading` marks a line that gets a colon at its end since 2.0, even if nothing is below. An entry without a string
    only indents the entries below it.
    """

    text: str
    below: tuple[ListEntry, ...] = ()
    heading: bool = False
    css: str = ""
    """The CSS class of the line in HTML output."""


def render_entries(entries: Iterable[ListEntry], dialect: Dialect, depth: int = 0) -> list[str]:
    """Return the entries as indented lines.

    Since 2.0 every line begins with `* ` and is indented by two spaces per level. In 1.1 it is indented by one space,
    and four more per level below the first.
    """
    lines = []
    for entry in entries:
        if not entry.text:
            pass
        elif dialect.has_plain_lists:
            lines.append(" " + "    " * depth + entry.text)
        else:
            lines.append("  " * (depth + 1) + "* " + entry.text + (":" if entry.heading else ""))
        lines += render_entries(entry.below, dialect, depth + 1)
    return lines
