"""Tab completion, and help with Shift-Tab, in `%%on` cells.

`hasim.tools.completion` knows the options of every tool, so it is loaded only when one of the keys is first pressed.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from IPython.core.completer import CompletionContext, SimpleCompletion, context_matcher
from IPython.core.getipython import get_ipython

from hasim.lab import kernel
from hasim.session import Session

if TYPE_CHECKING:
    from hasim.tools.completion import CompletionSource

MAGIC = "%%on"
_COMPLETION_TYPES = {"command": "function", "option": "param", "node": "instance", "name": "instance", "path": "path"}
"""The notebook's icon for each kind of completion."""


def locate_cursor(text: str, cursor: int) -> tuple[list[str], str, int] | None:
    """The nodes of an `%%on` cell, the line with the cursor, and the cursor's position in it; None for any other cell.

    On the first line, which names the nodes, it is None too.
    """
    head, newline, _ = text.partition("\n")
    if not head.startswith(MAGIC) or not newline or cursor <= len(head):
        return None
    begin = text.rfind("\n", 0, cursor) + 1
    end = text.find("\n", cursor)
    return head.split()[1:], text[begin : end if end >= 0 else len(text)], cursor - begin


def _create_context(session: Session, nodes: list[str]) -> CompletionSource | None:
    from hasim.tools.completion import CompletionSource

    node = next((name for name in nodes if name in session.machines), None)
    return CompletionSource(session.world, node) if node is not None else None


def match_completions(context: CompletionContext) -> Any:
    """The completions for the word at the cursor of a ``%%on`` cell; on its first line, the nodes."""
    text, session = context.full_text, kernel.CURRENT.session
    before = text.split("\n")[: context.cursor_line]
    cursor = sum(len(line) + 1 for line in before) + context.cursor_position
    if session is None or not text.startswith(MAGIC):
        return {"completions": []}
    here = locate_cursor(text, cursor)
    if here is None:
        word = text[:cursor].rpartition(" ")[2]
        nodes = [SimpleCompletion(name, type="instance") for name in session.machines if name.startswith(word)]
        return {"completions": nodes, "matched_fragment": word, "suppress": True}
    from hasim.tools.completion import complete

    names, line, place = here
    scene = _create_context(session, names)
    start, found = complete(line, place, scene) if scene is not None else (place, [])
    completions = [SimpleCompletion(each.text, type=_COMPLETION_TYPES.get(each.kind, each.kind)) for each in found]
    return {"completions": completions, "matched_fragment": line[start:place], "suppress": True}


matcher: Any = context_matcher()(match_completions)


def get_help(code: str, cursor: int) -> str:
    """Help on the word at the cursor of a ``%%on`` cell; "" if there is none."""
    from hasim.tools.completion import get_help_at

    here, session = locate_cursor(code, cursor), kernel.CURRENT.session
    scene = _create_context(session, here[0]) if here is not None and session is not None else None
    return get_help_at(here[1], here[2], scene) if here is not None and scene is not None else ""


def register_completer() -> None:
    """Add the completion and the help to the running IPython, if there is one; further calls have no effect."""
    shell: Any = get_ipython()
    completer = getattr(shell, "Completer", None)
    if completer is None or matcher in completer.custom_matchers:
        return
    completer.custom_matchers.append(matcher)
    kernel = getattr(shell, "kernel", None)
    if kernel is not None:
        _patch_inspect(kernel)


def _patch_inspect(kernel: Any) -> None:
    """Let the kernel look for help here first when Shift-Tab is pressed.

    The method has another name in JupyterLite's kernel than in ipykernel; a kernel that has neither is not changed.
    """
    name = next((name for name in ("do_inspect", "inspect") if hasattr(kernel, name)), "")
    if not name:
        return
    ask = getattr(kernel, name)

    def inspect(code: str, cursor_pos: int, *arguments: Any, **options: Any) -> Any:
        text = get_help(code, cursor_pos)
        if not text:
            return ask(code, cursor_pos, *arguments, **options)
        return {"status": "ok", "found": True, "data": {"text/plain": text}, "metadata": {}}

    setattr(kernel, name, inspect)
