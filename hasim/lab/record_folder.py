"""The copies of a notebook's record in the autosave folder. The folder is untrusted, so no link in it is followed.

========================== =============================================================================
``NAME.ID.record.json``    The journal of one kernel: the whole record, and the version last saved
``NAME.record.json``       The attempts and answers of kernels without the extension
``NAME.KEY.hasim.jsonl``   The session of one Board
``NAME.ID.backup.json``    A copy that differed from the notebook's record
``NAME.ID.backup.unread``  Exists until the learner has responded to the notice about that backup
========================== =============================================================================
"""

import json
import os
from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from pathlib import Path
from typing import Any, Final
from uuid import uuid4

from hasim.course.learner.copies import Owner, RecordCopy, contains, is_session_file, parse_copy, reset_history
from hasim.course.learner.record import MAX_SESSION_CHARACTERS, RECORD_SUFFIX, NotebookRecord
from hasim.host_files import HostStorage, create_autosave_folder, refuse_links
from hasim.lab.autosave_folder import AUTOSAVE_SUFFIX, get_notebook_name, get_notebook_path, is_notebook_missing

BACKUP_SUFFIX: Final = ".backup.json"
UNREAD_SUFFIX: Final = ".backup.unread"


def create_id() -> str:
    """Return a random ID for a kernel's changes, a piece of work, or a file."""
    return uuid4().hex[:12]


def load_json(text: str) -> Any:
    """Parse JSON, or return the text itself, which is no valid record, if it is damaged."""
    try:
        return json.loads(text)
    except ValueError, RecursionError:
        return text


class RecordFolder:
    """The files of this kernel's notebook in an autosave folder. Methods that write raise OSError on failure."""

    def __init__(self, path: Path) -> None:
        self._path = path
        self._name = get_notebook_name(path)
        self._storage = HostStorage([get_notebook_path()])
        self.shared_path = path / f"{self._name}{RECORD_SUFFIX}"
        """The file through which kernels without the extension share attempts and answers."""

    def _list_files(self, suffix: str, name: str = "") -> list[Path]:
        """List the regular files of one or all notebooks that have a suffix."""
        with suppress(OSError):
            refuse_links(str(self._path / suffix))
            paths = sorted(self._path.glob(f"{name}.*{suffix}" if name else f"*{suffix}"))
            return [path for path in paths if path.is_file() and not path.is_symlink()]
        return []

    def read(self, path: Path) -> str:
        """Return the text of a file, or "" if it cannot be read."""
        try:
            return self._storage.read(str(path))
        except OSError:
            return ""

    def write(self, path: Path, text: str) -> None:
        """Replace a file atomically."""
        create_autosave_folder(self._path)
        self._storage.write(str(path), text)

    # -- journals ---------------------------------------------------------------------------------------------------

    def get_journal_path(self, writer: str) -> Path:
        """Return the path of a kernel's journal."""
        return self._path / f"{self._name}.{writer}{RECORD_SUFFIX}"

    def write_journal(self, writer: str, record: NotebookRecord, saved: Mapping[str, int], pages: list[str]) -> None:
        """Write a kernel's journal."""
        data = {**record.to_json(), "saved": saved, "pages": pages}
        self.write(self.get_journal_path(writer), json.dumps(data, ensure_ascii=False))

    def read_journals(self, pages: Sequence[str]) -> dict[RecordCopy, Path]:
        """Read the journals that may belong to this notebook. `pages` has the IDs of its page."""
        journals = {}
        for path in self._list_files(RECORD_SUFFIX):
            name = path.name.partition(".")[0]
            if path == self.shared_path:
                continue
            if name != self._name and not is_notebook_missing(self._path, name):
                continue
            owner: Owner = "this" if name == self._name else "missing"
            data = load_json(self.read(path))
            witnesses = data.get("pages") if isinstance(data, dict) else None
            is_witnessed = isinstance(witnesses, list) and any(page in witnesses for page in pages)
            journals[replace(parse_copy(data), owner=owner, is_witnessed=is_witnessed)] = path
        return journals

    # -- the files that kernels without the extension use -----------------------------------------------------------

    def read_shared(self) -> NotebookRecord:
        """Return the attempts and answers that any kernel has stored under this notebook's name."""
        stored = NotebookRecord()
        for path in (*self._list_files(RECORD_SUFFIX, self._name), self.shared_path):
            with suppress(ValueError):
                stored.add_missing(NotebookRecord.from_json(load_json(self.read(path))))
        return NotebookRecord(attempts=stored.attempts, answers=stored.answers, ids=stored.ids)

    def _read_sessions(self) -> list[tuple[Path, str, str]]:
        """Return the path, key, and text of each Board's file that a record could hold."""
        sessions = []
        for path in self._list_files(AUTOSAVE_SUFFIX, self._name):
            key = path.name.removesuffix(AUTOSAVE_SUFFIX).partition(".")[2]
            if "." in key:  # This is a Board's own backup.
                continue
            text = self.read(path)
            if len(text) <= MAX_SESSION_CHARACTERS and is_session_file(text):
                sessions.append((path, key, text))
        return sessions

    def read_loose_work(self, known: Iterable[NotebookRecord]) -> RecordCopy:
        """Collect the work that a kernel without the extension has left, and that `known` lacks."""
        known = list(known)
        record = parse_copy(load_json(self.read(self.shared_path))).record
        files = {key: text for _, key, text in self._read_sessions()}
        for key, text in files.items():
            if not any(other.sessions.get(key, "").startswith(text) for other in known):
                record.sessions[key] = text
        has_new_entries = not any(contains(other, reset_history(record)) for other in known)
        if not has_new_entries:
            return RecordCopy(NotebookRecord())
        # Complete the copy, so that the learner can switch to it.
        record.add_missing(self.read_shared())
        record.sessions = files
        return RecordCopy(reset_history(record))

    def replace_loose_work(self, record: NotebookRecord) -> None:
        """Make the files of the Boards match a record. Their contents must be stored elsewhere."""
        if not parse_copy(load_json(self.read(self.shared_path))).is_damaged:
            self.shared_path.unlink(missing_ok=True)
        for path, key, text in self._read_sessions():
            if key not in record.sessions:
                path.unlink()
            elif text != record.sessions[key]:
                self.write(path, record.sessions[key])

    # -- backups ----------------------------------------------------------------------------------------------------

    def back_up(self, source: Path | str) -> None:
        """Move a file or write a text to a new backup, unless an unread one has that text."""
        if any(self.read(path) == source for path in self.list_unread_backups()):
            return
        stem = f"{self._name}.{create_id()}"
        path = self._path / f"{stem}{BACKUP_SUFFIX}"
        self.write(self._path / f"{stem}{UNREAD_SUFFIX}", "")  # First, so that a crash cannot hide the backup.
        if isinstance(source, Path):
            os.rename(source, path)
        else:
            self.write(path, source)

    def list_unread_backups(self) -> list[Path]:
        """List the backups whose notice the learner has not responded to, with the most recent one first."""
        unread = []
        for path in self._list_files(BACKUP_SUFFIX, self._name):
            with suppress(OSError):
                unread.append((_get_marker(path).lstat().st_mtime_ns, path))
        return [path for _, path in sorted(unread, reverse=True)]

    def mark_read(self, backup: Path) -> None:
        """Stop announcing a backup."""
        _get_marker(backup).unlink(missing_ok=True)


def _get_marker(backup: Path) -> Path:
    return backup.with_name(backup.name.removesuffix(BACKUP_SUFFIX) + UNREAD_SUFFIX)
