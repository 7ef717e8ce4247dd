"""Every use of an API that the kernel or anywidget does not promise to keep. A test keeps them out of other modules."""

from collections.abc import Callable
from typing import Any


def wrap_inspection(kernel: Any, get_help: Callable[[str, int], str]) -> None:
    """Answer Shift+Tab with ``get_help(code, cursor)`` unless it is empty. Do nothing in an unknown kernel.

    IPython's own hook sees only the Python name at the cursor, so this replaces the kernel's handler, which is named
    differently in ipykernel and in JupyterLite.
    """
    name = next((name for name in ("do_inspect", "inspect") if hasattr(kernel, name)), "")
    if not name:
        return
    original = getattr(kernel, name)

    def inspect(code: str, cursor_pos: int, *arguments: Any, **options: Any) -> Any:
        text = get_help(code, cursor_pos)
        if not text:
            return original(code, cursor_pos, *arguments, **options)
        return {"status": "ok", "found": True, "data": {"text/plain": text}, "metadata": {}}

    setattr(kernel, name, inspect)


def read_anywidget_traits() -> dict[str, str]:
    """Return the traits that name anywidget's model and view.

    A widget cannot inherit them, because it chooses between anywidget and the extension when it is created. If the
    page cannot load what they name, `hasim.lab.inline_board` shows a message in place of the Board.
    """
    from anywidget import AnyWidget

    prototype = AnyWidget()
    names = (f"_{part}_{key}" for part in ("model", "view") for key in ("name", "module", "module_version"))
    return {name: getattr(prototype, name) for name in names if hasattr(prototype, name)}
