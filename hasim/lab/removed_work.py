"""The work that Remove My Work has taken out of a notebook.

It is kept outside the notebook's folder, which is about to be handed out. Each removal has a numbered folder with the
notebook as it was, and with the files that the notebook had in the autosave folder.
"""

import re
import shutil
import sys
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from typing import Final, TypedDict

from hasim.course.learner.record import compute_digest, sanitize_name
from hasim.course.lessons.notebooks import BACKUP_FOLDER
from hasim.host_files import (
    HIDDEN_FOLDER,
    create_autosave_folder,
    read_bytes,
    read_saved,
    refuse_links,
    write_bytes,
    write_text,
)
from hasim.lab.autosave_folder import get_autosave_folder, get_notebook_folder, get_notebook_name

NOTEBOOK_FILE: Final = "notebook.json"
UNREAD_FILE: Final = "unread"
"""The file that exists until the user has closed the notice about the last removal."""
PRIVATE_MODE: Final = 0o700


class RemovalReport(TypedDict):
    """Whether a notebook has removed work that can be restored, and whether its notice is still open."""

    can_restore: bool
    is_unread: bool


class RemovedWork:
    """The removals from a notebook in this kernel's folder. Methods that write raise OSError on failure."""

    def __init__(self, file_name: str) -> None:
        self._notebook = get_notebook_folder() / Path(file_name).name
        name = sanitize_name(self._notebook.stem)[:40]
        self._folder = _find_store() / f"{name}-{compute_digest(str(self._notebook.resolve()))}"

    def report(self) -> RemovalReport:
        """Return what the page may offer."""
        return {"can_restore": bool(self._list_numbers()), "is_unread": (self._folder / UNREAD_FILE).exists()}

    def keep(self, text: str, *, is_displaced: bool) -> None:
        """Keep the notebook `text`, and copies of its autosave files.

        Work that `is_displaced` by restoring other work is restored last, so that every removal gets its turn.
        """
        numbers = self._list_numbers() or [0]
        folder = self._folder / str(numbers[0] - 1 if is_displaced else numbers[-1] + 1)
        self._folder.mkdir(PRIVATE_MODE, parents=True, exist_ok=True)
        for kind, path in self._list_autosaves():
            (folder / kind).mkdir(parents=True, exist_ok=True)
            _copy_file(path, folder / kind)
        folder.mkdir(exist_ok=True)
        write_text(str(folder / NOTEBOOK_FILE), text)  # Last, because it marks the folder as complete.
        if not is_displaced:
            write_text(str(self._folder / UNREAD_FILE), "")

    def delete_autosaves(self) -> None:
        """Delete the files that `keep` has copied."""
        for _, path in self._list_autosaves():
            path.unlink(missing_ok=True)

    def read_last(self) -> tuple[int, str]:
        """Return the number and the notebook of the removal to restore next, or an empty text."""
        for number in self._list_numbers()[-1:]:
            return number, read_saved(str(self._folder / str(number) / NOTEBOOK_FILE))
        return 0, ""

    def restore_autosaves(self, number: int) -> None:
        """Put back the autosave files of a removal. Only they have a session that is too large for the record."""
        for kind, (target, _) in self._describe_places().items():
            for path in (self._folder / str(number) / kind).glob("*"):
                refuse_links(str(target / path.name))
                create_autosave_folder(target.parent if kind == BACKUP_FOLDER.name else target)
                target.mkdir(exist_ok=True)
                _copy_file(path, target)

    def discard(self, number: int) -> None:
        """Delete a removal whose work is in the notebook again."""
        self.mark_read()
        shutil.rmtree(self._folder / str(number))
        with suppress(OSError):  # It has other removals.
            self._folder.rmdir()

    def mark_read(self) -> None:
        """Stop announcing the last removal."""
        (self._folder / UNREAD_FILE).unlink(missing_ok=True)

    def _list_numbers(self) -> list[int]:
        names = [path.parent.name for path in self._folder.glob(f"*/{NOTEBOOK_FILE}")]
        return sorted(int(name) for name in names if re.fullmatch("-?[0-9]+", name))

    def _describe_places(self) -> dict[str, tuple[Path, str]]:
        """Return each folder that can have the notebook's work, with a pattern for the names of its files."""
        hidden = get_notebook_folder() / HIDDEN_FOLDER
        # The hidden folder has backups even if autosave is off, or elsewhere.
        folders = {"hidden": hidden, "autosave": get_autosave_folder() or hidden}
        places = {kind: (path, rf"{re.escape(get_notebook_name(path))}\..+") for kind, path in folders.items()}
        if folders["autosave"] == hidden:
            del places["autosave"]
        replaced = rf"{re.escape(self._notebook.stem)}\.[0-9a-f]{{8}}\.(ipynb\.bak|txt)"
        return places | {BACKUP_FOLDER.name: (get_notebook_folder() / BACKUP_FOLDER, replaced)}

    def _list_autosaves(self) -> Iterator[tuple[str, Path]]:
        """Yield the notebook's files in each place. The folder is untrusted, so no link is followed."""
        for kind, (folder, pattern) in self._describe_places().items():
            for path in sorted(folder.glob("*")):
                try:
                    refuse_links(str(path))
                except OSError:
                    continue
                if re.fullmatch(pattern, path.name) and path.is_file():
                    yield kind, path


def _copy_file(path: Path, folder: Path) -> None:
    """Copy a file to a folder, where it is as private as before."""
    write_bytes(str(folder / path.name), read_bytes(str(path), regular_only=True), sources=[str(path)])


def _find_store() -> Path:
    if sys.platform == "emscripten":  # JupyterLite keeps only the notebooks' folders, and nobody can hand them out.
        return get_notebook_folder() / HIDDEN_FOLDER / "removed"
    from jupyter_core.paths import jupyter_data_dir  # JupyterLite does not have this package.

    return Path(jupyter_data_dir(), "hasim", "removed-work")
