"""The folder in which a notebook's work is saved, and the name under which it is saved."""

import os
import sys
import zlib
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from IPython.core.getipython import get_ipython

from hasim.course.learner.record import format_autosave_name, sanitize_name
from hasim.host_files import HIDDEN_FOLDER

ENV_VARIABLE = "HASIM_AUTOSAVE"
"""The environment variable: ``off``, ``on``, or the folder to keep sessions in."""
AUTOSAVE_SUFFIX = ".hasim.jsonl"
"""The suffix of a Board's session file."""
OFF, ON = frozenset({"off", "0", "no", "false"}), frozenset({"on", "1", "yes", "true"})


def get_autosave_folder(argument: bool | str | None = None) -> Path | None:
    """Return the folder for a Board's `autosave` argument, or None if autosave is off."""
    setting = _read_default_setting() if argument is None else argument
    if setting is False:
        return None
    if setting is True:
        return get_notebook_folder() / HIDDEN_FOLDER
    return Path(setting).expanduser()


def _read_default_setting() -> bool | str:
    """Return the environment variable as a Boolean or a path. If it is unset, only notebooks outside Voila save."""
    setting = os.environ.get(ENV_VARIABLE, "")
    if not setting:
        return not is_voila() and _is_notebook()
    if setting.lower() in OFF:
        return False
    if setting.lower() in ON:
        return True
    return setting


def is_voila(environment: Mapping[str, str] = os.environ) -> bool:
    """Return whether the kernel serves a Voila dashboard, whose users share one folder."""
    return environment.get("SERVER_SOFTWARE", "").startswith("voila")


def _is_notebook() -> bool:
    return hasattr(get_ipython(), "kernel")


def get_notebook_folder() -> Path:
    """Return the folder in which the kernel started."""
    if sys.platform == "emscripten":  # JupyterLite enters the notebook's folder only after IPython has started.
        return Path.cwd()
    shell: Any = get_ipython()
    return Path(getattr(shell, "starting_dir", None) or os.getcwd())


def get_notebook_path() -> str:
    """Return the path of the kernel's notebook, or of its folder if the front end does not name the notebook."""
    return str(get_notebook_folder() / Path(_get_session_name()).name)


def _get_session_name() -> str:
    shell: Any = get_ipython()
    return str(os.environ.get("JPY_SESSION_NAME") or getattr(shell, "user_ns", {}).get("__vsc_ipynb_file__") or "")


def get_notebook_name(folder: Path) -> str:
    """Return the notebook's name in an autosave folder. In a shared folder, it ends with a hash of the path."""
    path = _get_session_name()
    stem = Path(path).stem or "session"
    if folder == get_notebook_folder() / HIDDEN_FOLDER:
        return format_autosave_name(stem)
    return f"{sanitize_name(stem)}-{hash_text(f'{get_notebook_folder()}/{path}')}"


def is_notebook_missing(folder: Path, name: str) -> bool:
    """Return whether the notebook with a name in an autosave folder no longer exists, as after a rename."""
    if folder != get_notebook_folder() / HIDDEN_FOLDER:  # A shared folder also has the files of notebooks elsewhere.
        return False
    return all(name != format_autosave_name(notebook.stem) for notebook in folder.parent.glob("*.ipynb"))


def hash_text(text: str) -> str:
    """Return a short hash that is the same in every kernel."""
    return f"{zlib.crc32(text.encode()):08x}"
