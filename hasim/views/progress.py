"""A progress line for long work that is started from Python."""

import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from time import monotonic
from typing import Any, Final

from hasim.i18n import translate

_INTERVAL_SECONDS: Final = 1.0


class ProgressLine:
    """A line in a notebook or a terminal that appears once the work has taken a second."""

    def __init__(self) -> None:
        self._updated_at = monotonic()
        self._handle: Any = None
        self._text = ""

    def update(self, text: str) -> None:
        """Show the text, unless the line has just been updated."""
        if monotonic() - self._updated_at >= _INTERVAL_SECONDS:
            self._updated_at = monotonic()
            self._show(text)

    def clear(self) -> None:
        """Remove the line, if it has appeared."""
        if self._text:
            self._show("")

    def _show(self, text: str) -> None:
        """Replace the text of the line. Nothing is shown outside a notebook or a terminal."""
        ipython = sys.modules.get("IPython")
        is_notebook = ipython and hasattr(ipython.get_ipython(), "kernel")
        if is_notebook:
            from IPython.display import display

            bundle = {"text/plain": text}
            if self._handle:
                self._handle.update(bundle, raw=True)
            else:
                self._handle = display(bundle, raw=True, display_id=True)  # type: ignore[no-untyped-call]
        elif sys.stderr.isatty():
            # Return to the start of the line and erase it first.
            print(f"\r\x1b[K{text}", end="", file=sys.stderr, flush=True)
        self._text = text


@contextmanager
def show_replay_progress(lang: str) -> Iterator[Callable[[int, int], None]]:
    """Yield a callback that takes the number of replayed inputs and their total, and shows them in a `ProgressLine`."""
    line = ProgressLine()
    try:
        yield lambda done, total: line.update(translate("save.resuming", lang, done=done, all=total))
    finally:
        line.clear()
