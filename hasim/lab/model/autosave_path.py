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

from hasim.lab.notebook import asking, cell_id

SETTING = "HASIM_AUTOSAVE"
"""The environment variable: ``off``, ``on``, or the folder to keep sessions in."""
OFF, ON = frozenset({"off", "0", "no", "false"}), frozenset({"", "on", "1", "yes", "true"})
ENDING = ".hasim.jsonl"
HIDDEN = ".hasim"
"""The hidden folder beside the notebook in which sessions are saved."""

_made: dict[str, tuple[str, int]] = {}
"""For each cell: the last run in which a Board was created there, and how many were created in that run."""


def place(wanted: bool | str | None, head: Mapping[str, Any]) -> str | None:
    """The path of the file for a new Board; None if its session is not saved.

    `wanted` is the Board's `autosave`: True, False, a folder, or None to follow the variable `HASIM_AUTOSAVE`. Without
    either, a session is saved in a notebook, but not in Voila, where many visitors share one folder.
    """
    folder = _folder(wanted)
    if folder is None:
        return None
    cell, run = _cell(head)
    last, number = _made.get(cell, ("", 0))
    number = number + 1 if run == last else 1
    _made[cell] = (run, number)
    again = "" if number == 1 else f"-{number}"
    end = f".{cell}{again}{ENDING}"
    path = folder / f"{_notebook(elsewhere=folder != _beside() / HIDDEN)}{end}"
    with suppress(OSError):  # an error is reported when the file is written
        if folder.name == HIDDEN:
            folder.mkdir(exist_ok=True)
        if not path.exists():
            _renamed(folder, end, path)
    return str(path)


def kept() -> Path | None:
    """The folder in which sessions are saved beside this notebook; None where none are."""
    return _folder(None)


def _renamed(folder: Path, end: str, path: Path) -> None:
    """If the notebook was renamed, rename the file of the same cell: the one whose notebook does not exist."""
    there = {_plain(each.stem) for each in _beside().glob("*.ipynb")}
    for other in sorted(folder.glob(f"*{end}")):
        if other.name.removesuffix(end) not in there:
            other.rename(path)
            return


def _folder(wanted: bool | str | None) -> Path | None:
    setting = os.environ.get(SETTING, "")
    if wanted is None:
        lowered = setting.lower()
        if lowered in OFF or (not setting and (in_voila() or not _in_notebook())):
            return None
        return _beside() / HIDDEN if lowered in ON else Path(setting).expanduser()
    if wanted is False:
        return None
    return _beside() / HIDDEN if wanted is True else Path(wanted).expanduser()


def in_voila(environment: Mapping[str, str] = os.environ) -> bool:
    """Whether this kernel serves a Voila dashboard, which sets SERVER_SOFTWARE in the kernel's environment."""
    return environment.get("SERVER_SOFTWARE", "").startswith("voila")


def _in_notebook() -> bool:
    return hasattr(get_ipython(), "kernel")


def _beside() -> Path:
    """The folder of the notebook, in which its kernel starts."""
    shell: Any = get_ipython()
    return Path(getattr(shell, "starting_dir", None) or os.getcwd())


def _notebook(*, elsewhere: bool) -> str:
    """The notebook's name; with `elsewhere`, for a folder shared by several notebooks, also a hash of its path."""
    shell: Any = get_ipython()
    named = os.environ.get("JPY_SESSION_NAME") or getattr(shell, "user_ns", {}).get("__vsc_ipynb_file__") or ""
    stem = _plain(Path(str(named)).stem) or "session"
    return f"{stem}-{_mark(f'{_beside()}/{named}')}" if elsewhere else stem


def _plain(name: str) -> str:
    return re.sub(r"[^\w-]", "_", name)


def _cell(head: Mapping[str, Any]) -> tuple[str, str]:
    """An id of the running cell, and one of this run of it; without a cell id, the session's head identifies it."""
    if cell := cell_id():
        return _mark(cell), str((asking().get("header") or {}).get("msg_id", ""))
    start = {name: value for name, value in head.items() if name != "lang"}
    return _mark(json.dumps(start, sort_keys=True)), "one"


def _mark(text: str) -> str:
    return f"{zlib.crc32(text.encode()):08x}"
