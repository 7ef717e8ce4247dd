"""Lists as trees of lines (`ListEntry`), and their indentation in each dialect."""

from collections.abc import Iterable
from dataclasses import dataclass

from hasim.core.cib import Dialect


@dataclass(frozen=True, slots=True)
class ListEntry:
    """A list line without its indentation, and its child entries.

    A `heading` ends with a colon in 2.0 and later, even if it has no children. An entry without text only indents its
    children.
    """

    text: str
    below: tuple[ListEntry, ...] = ()
    heading: bool = False


def render_entries(entries: Iterable[ListEntry], dialect: Dialect, depth: int = 0) -> list[str]:
    """Return the entries as indented lines.

    Since 2.0 every line begins with `* ` and is indented by two spaces per level. In 1.1 it is indented by one space,
    and four more per level below the first.
    """
    lines = []
    for entry in entries:
        if not entry.text:
            pass
        elif dialect.uses_legacy_status_format:
            lines.append(" " + "    " * depth + entry.text)
        else:
            lines.append("  " * (depth + 1) + "* " + entry.text + (":" if entry.heading else ""))
        lines += render_entries(entry.below, dialect, depth + 1)
    return lines
