"""Rename the autosaves of earlier versions, which gave notebooks such as ``a.b`` and ``a_b`` the same file names."""

import json
from contextlib import suppress
from functools import cache
from pathlib import Path

from hasim.course.learner.copies import parse_copy
from hasim.course.learner.record import RECORD_SUFFIX, find_record_data, format_autosave_name, sanitize_name
from hasim.host_files import HIDDEN_FOLDER, read_text, refuse_links
from hasim.lab.autosave_folder import AUTOSAVE_SUFFIX, get_notebook_path


def rename_old_autosaves(folder: Path) -> None:
    """Give the old autosaves of this kernel's notebook, and of any that shared them, their current names."""
    notebook = Path(get_notebook_path())
    if folder == notebook.parent / HIDDEN_FOLDER:  # In any other folder, the names have always had a hash.
        with suppress(OSError):  # The Board reports an unwritable folder.
            _rename_files(folder, sanitize_name(notebook.stem))


@cache
def _rename_files(folder: Path, old_name: str) -> None:
    """Rename the files of each notebook that had `old_name`, unless it already has files under its current name."""
    if "_" not in old_name:
        return
    refuse_links(str(folder))
    notebooks = [path for path in folder.parent.glob("*.ipynb") if sanitize_name(path.stem) == old_name]
    for notebook in notebooks:
        name = format_autosave_name(notebook.stem)
        if name == old_name or any(folder.glob(f"{name}.*")):
            continue
        files = [path for path in folder.glob(f"{old_name}.*") if not path.is_symlink()]
        if len(notebooks) > 1:
            files = _select_own_files(files, notebook, notebooks)
        for path in files:
            path.rename(folder / (name + path.name.removeprefix(old_name)))


def _select_own_files(files: list[Path], notebook: Path, notebooks: list[Path]) -> list[Path]:
    """Select the journals that share their history with only this notebook, and the Boards' files that match them."""
    records = {path: parse_copy(find_record_data(_read_json(path))).record for path in notebooks}
    journals = []
    sessions: set[str] = set()
    for path in files:
        if not path.name.endswith(RECORD_SUFFIX):
            continue
        journal = parse_copy(_read_json(path)).record
        owners = [owner for owner, record in records.items() if record.changes.keys() & journal.changes.keys()]
        if owners == [notebook]:
            journals.append(path)
            sessions.update(journal.sessions.values())
    return journals + [path for path in files if path.name.endswith(AUTOSAVE_SUFFIX) and _read(path) in sessions]


def _read(path: Path) -> str:
    try:
        return read_text(str(path), regular_only=True)
    except (OSError, ValueError):
        return ""


def _read_json(path: Path) -> object:
    try:
        return json.loads(_read(path))
    except (ValueError, RecursionError):
        return None
