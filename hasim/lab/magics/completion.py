"""Tab completion and Shift-Tab help in ``%%on`` cells. `hasim.simulator.tools.completion` is imported on first use."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from IPython.core import completer
from IPython.core.getipython import get_ipython

from hasim.lab import kernel
from hasim.lab.private_api import wrap_inspection
from hasim.session import Session

if TYPE_CHECKING:
    from hasim.simulator.tools.completion import NodeCompletionSource

MAGIC = "%%on"
_COMPLETION_TYPES = {"command": "function", "option": "param", "node": "instance", "name": "instance", "path": "path"}
"""The notebook's icon for each kind of completion."""


def locate_cursor(text: str, cursor: int) -> tuple[list[str], str, int] | None:
    """Return the nodes, the current line and the column in the body of an ``%%on`` cell, or None elsewhere."""
    header, newline, _ = text.partition("\n")
    if not header.startswith(MAGIC) or not newline or cursor <= len(header):
        return None
    nodes = header.split()[1:]
    line_start = text.rfind("\n", 0, cursor) + 1
    line, _, _ = text[line_start:].partition("\n")
    return nodes, line, cursor - line_start


def _create_source(session: Session, nodes: list[str]) -> NodeCompletionSource | None:
    """Return the source of completions for the first known node of an ``%%on`` line, or None."""
    from hasim.simulator.tools.completion import NodeCompletionSource

    for node in nodes:
        if node in session.world.machines:
            return NodeCompletionSource(session.world, node)
    if nodes == ["all"]:
        return NodeCompletionSource(session.world, session.nodes[0])
    return None


def match_completions(context: completer.CompletionContext) -> Any:
    """Return the completions at the cursor of an ``%%on`` cell: node names on its first line, commands below."""
    text, session = context.full_text, kernel.CURRENT.session
    before = text.split("\n")[: context.cursor_line]
    cursor = sum(len(line) + 1 for line in before) + context.cursor_position
    if session is None or not text.startswith(MAGIC):
        return {"completions": []}
    location = locate_cursor(text, cursor)
    if location is None:  # The cursor is on the `%%on` line.
        word = text[:cursor].rpartition(" ")[2]
        names = [name for name in session.world.machines if name.startswith(word)]
        nodes = [completer.SimpleCompletion(name, type="instance") for name in names]
        # "suppress" hides IPython's own completions.
        return {"completions": nodes, "matched_fragment": word, "suppress": True}
    from hasim.simulator.tools.completion import complete

    names, line, column = location
    source = _create_source(session, names)
    start, candidates = complete(line, column, source) if source is not None else (column, [])
    completions = [
        completer.SimpleCompletion(candidate.text, type=_COMPLETION_TYPES.get(candidate.kind, candidate.kind))
        for candidate in candidates
    ]
    return {"completions": completions, "matched_fragment": line[start:column], "suppress": True}


matcher: Any = completer.context_matcher()(match_completions)


def get_help(code: str, cursor: int) -> str:
    """Return help for the word at the cursor of an ``%%on`` cell, or ""."""
    from hasim.simulator.tools.completion import get_help_at

    location = locate_cursor(code, cursor)
    session = kernel.CURRENT.session
    if location is None or session is None:
        return ""
    nodes, line, column = location
    source = _create_source(session, nodes)
    return get_help_at(line, column, source) if source is not None else ""


def register_completer() -> None:
    """Add completion and help to the running IPython shell. Further calls have no effect."""
    shell: Any = get_ipython()
    if not hasattr(shell, "Completer") or matcher in shell.Completer.custom_matchers:
        return
    shell.Completer.custom_matchers.append(matcher)
    wrap_inspection(getattr(shell, "kernel", None), get_help)
