"""Choose an autosave file that the same cell finds again after a kernel restart."""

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


def choose_autosave_path(setting: bool | str | None, header: Mapping[str, Any]) -> str | None:
    """Return the autosave file for a new Board, or None. `setting` is the Board's `autosave` argument."""
    folder = _resolve_folder(setting)
    if folder is None:
        return None
    cell, run = _identify_cell(header)
    last, number = _boards_per_cell.get(cell, ("", 0))
    number = number + 1 if run == last else 1
    _boards_per_cell[cell] = (run, number)
    counter = "" if number == 1 else f"-{number}"
    suffix = f".{cell}{counter}{AUTOSAVE_SUFFIX}"
    path = folder / f"{_get_notebook_name(elsewhere=folder != _get_notebook_folder() / HIDDEN_FOLDER)}{suffix}"
    with suppress(OSError):  # an error is reported when the file is written
        if folder.name == HIDDEN_FOLDER:
            folder.mkdir(exist_ok=True)
        if not path.exists():
            _adopt_orphaned_file(folder, suffix, path)
    return str(path)


def get_autosave_folder() -> Path | None:
    """Return the default autosave folder, or None if autosave is off."""
    return _resolve_folder(None)


def _adopt_orphaned_file(folder: Path, suffix: str, path: Path) -> None:
    """Take over the file of the same cell in a notebook that no longer exists, as after a rename."""
    notebooks = {_sanitize(notebook.stem) for notebook in _get_notebook_folder().glob("*.ipynb")}
    for other in sorted(folder.glob(f"*{suffix}")):
        if other.name.removesuffix(suffix) not in notebooks:
            other.rename(path)
            return


def _resolve_folder(argument: bool | str | None) -> Path | None:
    setting = os.environ.get(ENV_VARIABLE, "")
    if argument is None:
        lowered = setting.lower()
        if lowered in OFF or (not setting and (is_voila() or not _is_notebook())):
            return None
        return _get_notebook_folder() / HIDDEN_FOLDER if lowered in ON else Path(setting).expanduser()
    if argument is False:
        return None
    return _get_notebook_folder() / HIDDEN_FOLDER if argument is True else Path(argument).expanduser()


def is_voila(environment: Mapping[str, str] = os.environ) -> bool:
    """Return whether the kernel serves a Voila dashboard, whose visitors share one folder."""
    return environment.get("SERVER_SOFTWARE", "").startswith("voila")


def _is_notebook() -> bool:
    return hasattr(get_ipython(), "kernel")


def _get_notebook_folder() -> Path:
    """Return the folder in which the kernel started."""
    shell: Any = get_ipython()
    return Path(getattr(shell, "starting_dir", None) or os.getcwd())


def _get_notebook_name(*, elsewhere: bool) -> str:
    """Return the notebook's name. With `elsewhere`, append a hash of its path for use in a shared folder."""
    shell: Any = get_ipython()
    path = os.environ.get("JPY_SESSION_NAME") or getattr(shell, "user_ns", {}).get("__vsc_ipynb_file__") or ""
    stem = _sanitize(Path(str(path)).stem) or "session"
    return f"{stem}-{_hash(f'{_get_notebook_folder()}/{path}')}" if elsewhere else stem


def _sanitize(name: str) -> str:
    return re.sub(r"[^\w-]", "_", name)


def _identify_cell(header: Mapping[str, Any]) -> tuple[str, str]:
    """Return ids of the running cell and of this execution. Without a cell id, the session header is hashed."""
    if cell := get_cell_id():
        return _hash(cell), str((get_parent_message().get("header") or {}).get("msg_id", ""))
    start = {name: value for name, value in header.items() if name != "lang"}
    return _hash(json.dumps(start, sort_keys=True)), "one"


def _hash(text: str) -> str:
    return f"{zlib.crc32(text.encode()):08x}"
