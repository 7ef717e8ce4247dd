"""An IPython extension that makes the modules in a notebook's folder importable once the user runs a cell.

The kernel of ``hasim lab`` starts without that folder on `sys.path`. Even as the last entry, it would supply the
optional modules that libraries try to import while a notebook opens.
"""

import re
import sys
from typing import Any, Final

IMPORTED_PACKAGE: Final = re.compile(r"^[ \t]*(?:from|import) +(\w+)", re.MULTILINE)


def load_ipython_extension(shell: Any) -> None:
    """Register the event handler. IPython does not call it for the silent requests of the front end."""
    shell.events.register("pre_run_cell", _add_working_directory)


def _add_working_directory(info: Any) -> None:
    # A cell that imports only hasim may be a set-up cell that was run automatically.
    if "" not in sys.path and set(IMPORTED_PACKAGE.findall(info.raw_cell)) != {"hasim"}:
        sys.path.append("")
