"""Availability of matplotlib, networkx and pandas, which the JupyterLite site downloads when they are needed."""

import asyncio
import re
import sys
from collections.abc import Callable, Iterable
from importlib import import_module
from importlib.util import find_spec
from types import TracebackType
from typing import Any, Final

from IPython.core.getipython import get_ipython

from hasim.course.lessons.notebooks import language
from hasim.i18n import translate
from hasim.i18n.display import measure_width
from hasim.lab import import_path
from hasim.lab.import_path import ignore_local_matplotlibrc
from hasim.lab.notebook import get_cell_text
from hasim.lab.preload import preload_modules

PLOT_LIBRARIES: Final = ("matplotlib", "networkx")
PLOT_MODULES: Final = (
    "numpy",
    "numpy.ma",
    "pyparsing",
    "PIL.Image",
    "matplotlib",
    "matplotlib.font_manager",
    "matplotlib.patches",
    "matplotlib.text",
    "matplotlib.collections",
    "matplotlib.axis",
    "matplotlib.image",
    "matplotlib.legend",
    "matplotlib.axes",
    "matplotlib.figure",
    "matplotlib.style",
    "matplotlib.backends.backend_agg",
    "matplotlib.backends.backend_svg",
    "networkx",
    "hasim.plotting.overview",
)
"""The modules that the first plot needs. Dependencies come first, so that each import is short."""
TABLE_LIBRARY: Final = "pandas"
LIBRARIES: Final = (*PLOT_LIBRARIES, TABLE_LIBRARY)
FONT_PACKAGE: Final = "matplotlib-fontja"
DOWNLOAD_DELAY_SECONDS: Final = 2.0
"""The delay in seconds between a cell and the background download, so that the live view can load first."""
EXTENSION_CALL_PREFIX: Final = "def _hasim_call():"
"""The start of the code with which the extension calls `hasim.lab.page`."""
_PLOT_USE: Final = re.compile(r"\b(matplotlib|networkx|plotting)\b|\.(plot(_chain)?|\w+_graph|expected_downtime)\b")
_TABLE_USE: Final = re.compile(
    r"\b(pandas|list_incidents)\b"
    r"|(?<!\.plot)\.(downtime|events|failcounts|placement|predictions|scores|\w*to_(data)?frame)\b"
)

_plot_packages: set[str] = set(PLOT_LIBRARIES)
"""The packages that the plots of this notebook need. The font is added when Japanese is first used."""
_downloads: dict[str, asyncio.Future[None]] = {}
_callbacks: list[Callable[[], object]] = []


def get_plot_status(lang: str) -> str:
    """Return the reason why plots are unavailable, or "" if they are available. Imports none of the libraries."""
    if _is_loading():
        return translate("libraries.loading", lang)
    missing = [name for name in PLOT_LIBRARIES if find_spec(name) is None]
    if not missing:
        return ""
    key = "libraries.download_failed" if sys.platform == "emscripten" else "libraries.not_installed"
    return translate(key, lang, names=", ".join(missing))


def call_when_loaded(callback: Callable[[], object]) -> None:
    """Call `callback` once, after the download for plots succeeds or fails. Do nothing if it is not pending."""
    if _is_loading() and callback not in _callbacks:
        _callbacks.append(callback)


def list_required_packages(source: str) -> set[str]:
    """Return the packages that a cell must wait for. Imports are synchronous, so they cannot wait themselves."""
    if source.lstrip().startswith(("%%on", "%%write")):
        return set()
    plots = _plot_packages if _PLOT_USE.search(source) else set()
    return plots | ({TABLE_LIBRARY} if _TABLE_USE.search(source) else set())


async def prepare_cell(source: str) -> None:
    """Wait for the packages that a cell uses. The site's ``start.mjs`` calls this before every cell."""
    if source.startswith(EXTENSION_CALL_PREFIX):
        return
    source = get_cell_text(source)
    shell: Any = get_ipython()
    import_path.load_ipython_extension(shell)  # A notebook that does not use hasim needs it too.
    if _schedule_download not in shell.events.callbacks["post_run_cell"]:
        shell.events.register("post_run_cell", _schedule_download)
        shell.set_custom_exc((ModuleNotFoundError,), _show_import_error)

    # Plots need an extra font if the cell has lang="ja" or Japanese text.
    names_japanese = re.search(r"""["']ja["']""", source)
    has_wide_characters = measure_width(source) > len(source)
    if language() == "ja" or names_japanese or has_wide_characters:
        _plot_packages.add(FONT_PACKAGE)
    required = list_required_packages(source)
    _start_download(required)
    await asyncio.gather(*(_downloads[name] for name in required))


def _show_import_error(
    shell: Any, kind: type, error: ModuleNotFoundError, traceback: TracebackType, tb_offset: int | None = None
) -> None:
    """Say why a library is unavailable, in place of a traceback."""
    name = (error.name or "").replace("_", "-")
    lang = language()
    if name == "numpy":  # It is downloaded with matplotlib.
        name = "matplotlib"
    if name not in (*LIBRARIES, FONT_PACKAGE):
        shell.showtraceback((kind, error, traceback), tb_offset=tb_offset)
    elif not _has_download_ended(name):  # The cell's source did not reveal that it needs it.
        _start_download([name])
        print(translate("libraries.run_again", lang, name=name))
    elif name == TABLE_LIBRARY:
        print(translate("libraries.table_download_failed", lang))
    else:
        print(get_plot_status(lang) or translate("libraries.download_failed", lang, names=name))


def _has_download_ended(name: str) -> bool:
    return name in _downloads and _downloads[name].done()


def _is_loading() -> bool:
    return sys.platform == "emscripten" and not all(map(_has_download_ended, _plot_packages))


def _schedule_download(_: object) -> None:
    if _is_loading():
        asyncio.get_event_loop().call_later(DOWNLOAD_DELAY_SECONDS, _start_download, _plot_packages)


def _start_download(names: Iterable[str]) -> None:
    if new := sorted(set(names) - _downloads.keys()):
        download = asyncio.ensure_future(_load_packages(new))
        download.add_done_callback(_run_callbacks)
        _downloads.update(dict.fromkeys(new, download))


def _run_callbacks(_: object) -> None:
    while _callbacks and not _is_loading():
        asyncio.get_event_loop().call_soon(_callbacks.pop(0))


async def _load_packages(names: list[str]) -> None:
    pyodide, ffi, console = import_module("pyodide_js"), import_module("pyodide.ffi"), import_module("js").console
    # Pyodide reports a failed download to errorCallback and does not raise.
    await pyodide.loadPackage(ffi.to_js(names), messageCallback=console.debug, errorCallback=console.warn)
    if set(PLOT_LIBRARIES) & set(names):
        ignore_local_matplotlibrc()
        await preload_modules(PLOT_MODULES)
