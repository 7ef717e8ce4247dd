"""Where a Board's session is saved: in a file beside the notebook, found again after a restart of the kernel."""

import json
import os
import re
import zlib
from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any

from IPython.core.getipython import get_ipython

from hasim.lab.notebook import get_cell_id, get_parent_message

ENV_VARIABLE = "HASIM_AUTOSAVE"
"""The environment variable: ``off``, ``on``, or the folder to keep sessions in."""
OFF, ON = frozenset({"off", "0", "no", "false"}), frozenset({"", "on", "1", "yes", "true"})
AUTOSAVE_SUFFIX = ".hasim.jsonl"
HIDDEN_FOLDER = ".hasim"
"""The hidden folder beside the notebook in which sessions are saved."""

_boards_per_cell: dict[str, tuple[str, int]] = {}
"""For each cell: the last run in which a Board was created there, and how many were created in that run."""


def choose_autosave_path(wanted: bool | str | None, head: Mapping[str, Any]) -> str | None:
    """The path of the file for a new Board; None if its session is not saved.

    `wanted` is the Board's `autosave`: True, False, a folder, or None to follow the variable `HASIM_AUTOSAVE`. Without
    either, a session is saved in a notebook, but not in Voila, where many visitors share one folder.
    """
    folder = _resolve_folder(wanted)
    if folder is None:
        return None
    cell, run = _identify_cell(head)
    last, number = _boards_per_cell.get(cell, ("", 0))
    number = number + 1 if run == last else 1
    _boards_per_cell[cell] = (run, number)
    again = "" if number == 1 else f"-{number}"
    end = f".{cell}{again}{AUTOSAVE_SUFFIX}"
    path = folder / f"{_get_notebook_name(elsewhere=folder != _get_notebook_folder() / HIDDEN_FOLDER)}{end}"
    with suppress(OSError):  # an error is reported when the file is written
        if folder.name == HIDDEN_FOLDER:
            folder.mkdir(exist_ok=True)
        if not path.exists():
            _adopt_orphaned_file(folder, end, path)
    return str(path)


def get_autosave_folder() -> Path | None:
    """The folder in which sessions are saved beside this notebook; None where none are."""
    return _resolve_folder(None)


def _adopt_orphaned_file(folder: Path, end: str, path: Path) -> None:
    """If the notebook was renamed, rename the file of the same cell: the one whose notebook does not exist."""
    there = {_sanitize(each.stem) for each in _get_notebook_folder().glob("*.ipynb")}
    for other in sorted(folder.glob(f"*{end}")):
        if other.name.removesuffix(end) not in there:
            other.rename(path)
            return


def _resolve_folder(wanted: bool | str | None) -> Path | None:
    setting = os.environ.get(ENV_VARIABLE, "")
    if wanted is None:
        lowered = setting.lower()
        if lowered in OFF or (not setting and (is_voila() or not _is_notebook())):
            return None
        return _get_notebook_folder() / HIDDEN_FOLDER if lowered in ON else Path(setting).expanduser()
    if wanted is False:
        return None
    return _get_notebook_folder() / HIDDEN_FOLDER if wanted is True else Path(wanted).expanduser()


def is_voila(environment: Mapping[str, str] = os.environ) -> bool:
    """Whether this kernel serves a Voila dashboard, which sets SERVER_SOFTWARE in the kernel's environment."""
    return environment.get("SERVER_SOFTWARE", "").startswith("voila")


def _is_notebook() -> bool:
    return hasattr(get_ipython(), "kernel")


def _get_notebook_folder() -> Path:
    """The folder of the notebook, in which its kernel starts."""
    shell: Any = get_ipython()
    return Path(getattr(shell, "starting_dir", None) or os.getcwd())


def _get_notebook_name(*, elsewhere: bool) -> str:
    """The notebook's name; with `elsewhere`, for a folder shared by several notebooks, also a hash of its path."""
    shell: Any = get_ipython()
    named = os.environ.get("JPY_SESSION_NAME") or getattr(shell, "user_ns", {}).get("__vsc_ipynb_file__") or ""
    stem = _sanitize(Path(str(named)).stem) or "session"
    return f"{stem}-{_hash(f'{_get_notebook_folder()}/{named}')}" if elsewhere else stem


def _sanitize(name: str) -> str:
    return re.sub(r"[^\w-]", "_", name)


def _identify_cell(head: Mapping[str, Any]) -> tuple[str, str]:
    """An id of the running cell, and one of this run of it; without a cell id, the session's head identifies it."""
    if cell := get_cell_id():
        return _hash(cell), str((get_parent_message().get("header") or {}).get("msg_id", ""))
    start = {name: value for name, value in head.items() if name != "lang"}
    return _hash(json.dumps(start, sort_keys=True)), "one"


def _hash(text: str) -> str:
    return f"{zlib.crc32(text.encode()):08x}"
