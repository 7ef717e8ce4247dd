"""Availability of matplotlib, networkx and pandas, which the JupyterLite site downloads in the background."""

from __future__ import annotations

import asyncio
import re
import sys
from collections.abc import Callable
from importlib import import_module
from importlib.util import find_spec
from typing import Any, Final

from hasim.i18n import translate

LIBRARIES: Final = ("matplotlib", "networkx", "pandas")
FONT_PACKAGE: Final = "matplotlib-fontja"
DOWNLOAD_DELAY_SECONDS: Final = 2.0
"""The delay in seconds between the first cell and the download, so that the live view can load first."""
LIBRARY_USE: Final = re.compile(
    r"\b(matplotlib|networkx|pandas|plotting)\b|\.plot\b"
    r"|\.(downtime|events|failcounts|placement|predictions|scores|\w*to_(data)?frame|\w+_graph)\b"
)
"""Matches cells that must wait for the download. Imports are synchronous, so they cannot wait for it themselves."""
EXTENSION_CALL_PREFIX: Final = "def _hasim_call():"
"""The start of the code that the extension runs. It never waits, although its arguments may quote cells."""

_download: asyncio.Future[None] | None = None
_callbacks: list[Callable[[], object]] = []


def get_plot_status(lang: str) -> str:
    """Return the reason why plots are unavailable, or "" if they are available. Imports none of the libraries."""
    if _is_loading():
        return translate("libraries.loading", lang)
    missing = _find_missing()
    if not missing:
        return ""
    key = "libraries.download_failed" if sys.platform == "emscripten" else "libraries.not_installed"
    return translate(key, lang, names=", ".join(missing))


def call_when_loaded(callback: Callable[[], object]) -> None:
    """Call `callback` once, after the download succeeds or fails. Do nothing if no download is pending."""
    if _is_loading() and callback not in _callbacks:
        _callbacks.append(callback)


async def prepare_cell(source: str) -> None:
    """Wait for the libraries if a cell uses them. The site's ``start.mjs`` calls this before every cell."""
    if source.startswith(EXTENSION_CALL_PREFIX):
        return
    if LIBRARY_USE.search(source) and not source.lstrip().startswith(("%%on", "%%write")):
        await _start_download()
    elif _download is None:
        from IPython.core.getipython import get_ipython

        shell: Any = get_ipython()
        shell.events.register("post_run_cell", _schedule_download)


def _find_missing() -> list[str]:
    return [name for name in LIBRARIES if find_spec(name) is None]


def _is_loading() -> bool:
    if _download is None:
        return sys.platform == "emscripten" and bool(_find_missing())
    return not _download.done()


def _schedule_download(_: object) -> None:
    if _download is None:
        asyncio.get_event_loop().call_later(DOWNLOAD_DELAY_SECONDS, _start_download)


def _start_download() -> asyncio.Future[None]:
    global _download
    if _download is None:
        _download = asyncio.ensure_future(_load_packages())
    return _download


async def _load_packages() -> None:
    pyodide, ffi, console = import_module("pyodide_js"), import_module("pyodide.ffi"), import_module("js").console
    try:
        # Pyodide reports a failed download to errorCallback and does not raise.
        names = ffi.to_js([*LIBRARIES, FONT_PACKAGE])
        await pyodide.loadPackage(names, messageCallback=console.debug, errorCallback=console.warn)
    finally:
        while _callbacks:
            asyncio.get_running_loop().call_soon(_callbacks.pop(0))
