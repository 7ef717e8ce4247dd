"""An IPython extension that keeps the notebook's folder off `sys.path` until the user imports a module from it.

Even as the last entry, the folder would supply the optional modules that libraries try to import. The kernel of
``hasim lab`` starts with this extension, and the page loads it in any other kernel that has yet to run a cell.
"""

import os
import re
import sys
from contextlib import chdir, suppress
from importlib import import_module
from importlib.machinery import PathFinder
from importlib.util import find_spec
from pathlib import Path
from typing import Any, Final

IMPORT_STATEMENT: Final = re.compile(r"(?:^|[;:])[ \t]*(?:from +(\w+)|(?:import|%load_ext) +([\w., ]+))", re.MULTILINE)


def load_ipython_extension(shell: Any) -> None:
    """Remove the folder from `sys.path`, and watch the cells that the user runs."""
    if _add_working_directory not in shell.events.callbacks["pre_run_cell"]:
        sys.path[:] = [entry for entry in sys.path if entry not in ("", ".")]
        shell.events.register("pre_run_cell", _add_working_directory)
        ignore_local_matplotlibrc()


def ignore_local_matplotlibrc() -> None:
    """Import matplotlib elsewhere if the folder has settings for it. They can run LaTeX and even Python."""
    if os.path.lexists("matplotlibrc"):
        with chdir(Path(__file__).parent), suppress(ImportError):  # JupyterLite downloads matplotlib later.
            import_module("matplotlib")


def _add_working_directory(info: Any) -> None:
    is_simulated = info.raw_cell.lstrip().startswith(("%%on ", "%%write ", "%%predict "))
    if "" in sys.path or is_simulated:
        return
    if any(map(_is_only_local, _list_imports(info.raw_cell))):
        sys.path.append("")


def _list_imports(source: str) -> list[str]:
    """List the top-level packages that a cell imports."""
    packages = []
    for package, modules in IMPORT_STATEMENT.findall(source):
        packages += re.findall(r"(?:^|,) *(\w+)", package or modules)
    return packages


def _is_only_local(name: str) -> bool:
    is_installed = name in sys.modules or find_spec(name) is not None
    return not is_installed and PathFinder.find_spec(name, [""]) is not None
