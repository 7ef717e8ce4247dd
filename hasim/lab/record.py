"""Keep the learner's work in the notebook that the browser saves.

``frontend/src/extension/record.ts`` stores the record in the notebook's metadata after each change, and passes it to
every new kernel. That record is the authority: `choose_record` decides what becomes of any other copy. Front ends
without the extension save the entries in invisible outputs instead.
"""

import json
import os
import time
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from dataclasses import replace
from pathlib import Path
from typing import Any, Final, TypedDict
from uuid import uuid4

from IPython.core.getipython import get_ipython

from hasim.course.learner.copies import (
    Age,
    RecordChoice,
    RecordCopy,
    choose_record,
    compare_age,
    includes,
    parse_copy,
    parse_version,
)
from hasim.course.learner.record import (
    DONE_PREFIX,
    MAX_SESSION_CHARACTERS,
    MIME_TYPE,
    RECORD_SUFFIX,
    NotebookRecord,
    RecordData,
    compute_digest,
)
from hasim.course.learner.screen import Screen, has_choices
from hasim.host_files import HIDDEN_FOLDER, read_saved
from hasim.lab.autosave_folder import get_autosave_folder, get_notebook_folder
from hasim.lab.notebook import display_output, send_to_page
from hasim.lab.record_folder import RecordFolder, create_id, load_json

COMM_TARGET: Final = "hasim.record"


class BackupNotice(TypedDict):
    """The backup of a copy that differs from the notebook's record."""

    file: str
    can_switch: bool
    """False if the copy is damaged."""
    age: Age
    """The age of the copy, compared with the record."""
    error: str
    """The reason why no backup could be written, or ""."""


class RecordMessage(TypedDict):
    """The state of the record, which the kernel sends after every handshake and every change."""

    pages: list[str]
    """The IDs of the pages whose notebook has this work. Any other page must ignore the message."""
    record: RecordData | None
    """The record to store in the notebook, or None if it need not change."""
    is_replaced: bool
    """Whether the kernel's Boards and cards show other work than the record now has."""
    backup: BackupNotice | None


class RecordKeeper:
    """The record of this kernel's notebook. The first attempt or answer stored under a key is never replaced."""

    def __init__(self) -> None:
        self.reset()

    def reset(self) -> None:
        """Forget everything, as a new kernel would."""
        self.is_connected = False
        self.generation = 0
        """The number of times that other work has replaced the record. A Board of an earlier one must not save."""
        self._record = NotebookRecord()
        self._writer = create_id()
        self._saved: Mapping[str, int] = {}
        self._pages: list[str] = []
        self._notice: BackupNotice | None = None
        self._display_ids: dict[tuple[str, ...], str] = {}
        self._is_in_use = False
        self._batch_depth = 0
        self._has_changed = False

    # -- the page's calls -------------------------------------------------------------------------------------------

    def connect(self, saved_json: str, pages: Sequence[str] = (), unsaved_json: str = "") -> None:
        """Continue from the record in the notebook's metadata, and send changes to the page.

        `pages` has the ID of the page, followed by those that it had before a reload. `unsaved_json` is the record
        that it could not save before that reload.
        """
        if pages and pages[0] in self._pages:  # The page has only missed messages.
            self._send(has_record=True)
            return
        notebook = parse_copy(load_json(saved_json))
        is_witnessed = not self.is_connected or any(page in self._pages for page in pages)
        live = RecordCopy(self._record, saved=self._saved, is_witnessed=is_witnessed)
        # The source of a copy is its file or its text.
        copies: dict[RecordCopy, Path | str] = {live: _dump(self._record)}
        if unsaved_json:
            copies[replace(parse_copy(load_json(unsaved_json)), is_witnessed=bool(pages[1:]))] = unsaved_json
        if folder := _open_folder():
            copies |= folder.read_journals(pages)
            known = [copy.record for copy in (notebook, *copies) if copy.owner == "this"]
            loose = folder.read_loose_work(known)
            copies[loose] = _dump(loose.record)

        choice = choose_record(notebook, list(copies))
        saved_screen = notebook.record.screen
        is_replaced = self._adopt(choice.chosen.record)
        if is_replaced:
            self._pages = []
        self._pages += pages[:1]
        self._saved = notebook.claimed if notebook.is_damaged else notebook.record.changes
        self.is_connected = True
        self._store_choice(choice, copies | {notebook: saved_json})
        has_news = choice.chosen is not notebook or notebook.is_damaged or self.screen != saved_screen
        self._send(has_record=has_news, is_replaced=is_replaced)

    def mark_saved(self, version: object) -> None:
        """Note that the page has saved a version of the record in the notebook's file."""
        saved = parse_version(version)
        if includes(self._record.changes, saved) and not includes(self._saved, saved):
            self._saved = saved
            with suppress(OSError):
                self._write_journal()

    def switch_to_backup(self, file: str) -> None:
        """Replace the record with an announced backup, after backing up the record."""
        folder = _open_backup_folder()
        path = _find_backup(folder, file)
        other = parse_copy(load_json(folder.read(path))).record if path else NotebookRecord()
        if path is None or other.is_empty:
            self._announce_backup()
            self._send()
            return
        previous_journal = folder.get_journal_path(self._writer)
        try:
            if not self._record.is_empty:
                folder.back_up(_dump(self._record))
        except OSError as error:
            self._announce_error(error)
            self._send()
            return
        self._adopt(other)
        self._saved = other.changes
        with suppress(OSError):  # Both records are in backups.
            previous_journal.unlink(missing_ok=True)
            self._write_journal()
            folder.mark_read(path)
            folder.replace_loose_work(other)
        self._announce_backup()
        self._send(has_record=True, is_replaced=True)

    def dismiss_backup(self, file: str) -> None:
        """Stop announcing a backup, and announce the next one."""
        folder = _open_backup_folder()
        if path := _find_backup(folder, file):
            with suppress(OSError):
                folder.mark_read(path)
        self._announce_backup()
        self._send()

    def remove_work(self) -> None:
        """Forget the record, of which the caller has a backup, and delete the files that would bring it back."""
        if folder := _open_folder():
            with suppress(OSError):  # A file that stays is only offered as a backup.
                folder.get_journal_path(self._writer).unlink(missing_ok=True)
                folder.replace_loose_work(NotebookRecord())
        self._adopt(NotebookRecord())
        self._saved, self._pages = {}, []

    def _adopt(self, record: NotebookRecord) -> bool:
        """Continue from a record, and return whether the kernel's Boards and cards now show other work."""
        is_replaced = self._is_in_use and record != self._record
        if is_replaced:
            self.generation += 1
            self._is_in_use = False
        elif self._is_in_use:  # The kernel's Boards stay.
            record.screen = self.screen
        if record.changes != self._record.changes:
            self._writer = create_id()  # The counts of the previous ID must not be used a second time.
        self._record = record
        return is_replaced

    def _store_choice(self, choice: RecordChoice, sources: Mapping[RecordCopy, Path | str]) -> None:
        """Write the backups and the journal, and only then delete the files that they replace."""
        folder = _open_backup_folder()
        try:
            for copy in choice.backups:
                folder.back_up(sources[copy])
        except OSError as error:
            self._announce_error(error)
            return
        self._announce_backup()
        if get_autosave_folder() is None:
            return
        journal = folder.get_journal_path(self._writer)
        with suppress(OSError):  # The Board reports an unwritable folder.
            self._write_journal()
            for copy in choice.obsolete:
                path = sources[copy]
                if not isinstance(path, Path) or path == journal:
                    continue
                if copy.record.changes == self._record.changes:  # Opening a lesson does not make it the latest one.
                    _copy_times(path, journal)
                path.unlink()
            folder.replace_loose_work(self._record)

    def _announce_backup(self) -> None:
        folder = _open_backup_folder()
        self._notice = None
        for path in folder.list_unread_backups()[:1]:
            backup = parse_copy(load_json(folder.read(path))).record
            age = compare_age(backup, self._record)
            self._notice = {"file": _format_path(path), "can_switch": not backup.is_empty, "age": age, "error": ""}

    def _announce_error(self, error: OSError) -> None:
        self._notice = {"file": "", "can_switch": False, "age": "unknown", "error": str(error.strerror or error)}

    # -- the entries ------------------------------------------------------------------------------------------------

    def attach(self, *prefixes: str) -> None:
        """Without the extension, save the entries whose keys have these prefixes in an output of the running cell."""
        if prefixes and not self.is_connected and hasattr(get_ipython(), "kernel"):
            self._display_ids[prefixes] = uuid4().hex
            self._display(prefixes, update=False)

    def get_answer(self, key: str) -> Any:
        """Return the first answer to a question, or None."""
        self._load(key)
        return self._record.answers.get(key)

    def list_answered(self, prefix: str) -> list[str]:
        """List the keys of the answers that start with a prefix."""
        self._load(prefix)
        return list(self._record.select(prefix).answers)

    def keep_answer(self, key: str, answer: Any) -> Any:
        """Store an answer (JSON data) unless the question already has one, and return the first answer."""
        self._keep(key, NotebookRecord(answers={key: answer}))
        return self._record.answers[key]

    def get_attempt(self, key: str) -> str:
        """Return the session file of an exercise's frozen attempt, or ""."""
        self._load(key)
        return self._record.attempts.get(key, "")

    def keep_attempt(self, key: str, text: str) -> None:
        """Freeze a session file as the attempt that counts, unless the exercise already has one."""
        self._keep(key, NotebookRecord(attempts={key: text}, ids={key: create_id()}))

    def list_attempts(self, prefix: str) -> list[str]:
        """List the keys of the frozen attempts that start with a prefix."""
        self._load(prefix)
        return list(self._record.select(prefix).attempts)

    def discard_attempt(self, key: str) -> None:
        """Remove a frozen attempt, after a better one has been stored under another key."""
        if self._record.attempts.pop(key, None) is None:
            return
        self._record.ids.pop(key, None)
        self._publish(key)
        if not self.is_connected and (folder := _open_folder()):
            stored = folder.read_shared()
            stored.attempts.pop(key, None)
            with suppress(OSError):  # An attempt that returns from this file only takes up space.
                folder.write(folder.shared_path, _dump(stored))

    def get_session(self, key: str, file_text: str = "") -> str:
        """Return the session file of a Board, or "". A large one is `file_text`, if that is what was last saved."""
        self._is_in_use = True
        if self._record.large_sessions.get(key) == compute_digest(file_text):
            return file_text
        return self._record.sessions.get(key, "")

    def is_large(self, key: str) -> bool:
        """Return whether a Board's session has outgrown the record, which keeps its digest and an earlier version."""
        return key in self._record.large_sessions

    def list_sessions(self) -> list[str]:
        """List the keys of the Boards' sessions."""
        return list(self._record.sessions)

    def update_session(self, key: str, text: str) -> None:
        """Store the current session file of a Board."""
        self._is_in_use = True
        record = self._record
        before = record.sessions.get(key), record.large_sessions.pop(key, None)
        if len(text) > MAX_SESSION_CHARACTERS:
            record.large_sessions[key] = compute_digest(text)
        else:
            record.note_inputs(key, text, self._writer)
            record.sessions[key] = text
        if "\n" in text.strip():  # The inputs follow the header.
            record.ids.setdefault(key, create_id())
        else:
            record.ids.pop(key, None)
        if before != (record.sessions.get(key), record.large_sessions.get(key)):
            self._publish(key)

    @property
    def screen(self) -> Screen:
        """The Boards that are open, or that were when the notebook was left. It must not be modified."""
        return self._record.screen

    def update_screen(self, screen: Screen) -> None:
        """Replace the screen. The journal gets it with the next change to the work."""
        if screen != self.screen:
            self._record.screen = screen
            if self.is_connected and not (self._batch_depth and self._has_changed):
                self._send(has_record=True)

    @contextmanager
    def batch(self) -> Iterator[None]:
        """Save everything that is stored in a block as one change, so that no copy has only a part of it."""
        self._batch_depth += 1
        try:
            yield
        finally:
            self._batch_depth -= 1
            self._commit()

    def _keep(self, key: str, entry: NotebookRecord) -> None:
        """Add an entry unless its key has one. Without the extension, also save it in the file that kernels share."""
        self._load(key)
        self._add(key, entry)
        if not self.is_connected and (folder := _open_folder()):
            stored = folder.read_shared()
            stored.add_missing(self._record.select(key))
            with suppress(OSError):  # The notebook has the entry, and the Board reports an unwritable folder.
                folder.write(folder.shared_path, _dump(stored))

    def _load(self, key: str) -> None:
        """Without the extension, adopt the entries for a key that other kernels of the notebook have stored."""
        self._is_in_use = True
        if not self.is_connected and (folder := _open_folder()):
            self._add(key, folder.read_shared().select(key))

    def _add(self, key: str, entries: NotebookRecord) -> None:
        known = self._record.select(key)
        self._record.add_missing(entries)
        if self._record.select(key) != known:
            self._publish(key)

    def _publish(self, key: str) -> None:
        """Save a changed entry in the notebook, through the extension or in the outputs that `attach` made."""
        self._has_changed = True
        self._commit()
        for prefixes in self._display_ids:
            if key.startswith(prefixes):
                self._display(prefixes, update=True)

    def _commit(self) -> None:
        """Count the pending change, write the journal, and send the record to the page."""
        if self._batch_depth or not self._has_changed:
            return
        self._has_changed = False
        changes = self._record.changes
        self._record.changes = changes | {self._writer: changes.get(self._writer, 0) + 1}
        self._record.changed_at = int(time.time())
        if self.is_connected:
            with suppress(OSError):  # The Board reports an unwritable folder.
                self._write_journal()
            self._send(has_record=True)

    def _write_journal(self) -> None:
        if not self._record.is_empty and (folder := _open_folder()):
            folder.write_journal(self._writer, self._record, self._saved, self._pages)

    def _send(self, *, has_record: bool = False, is_replaced: bool = False) -> None:
        is_worth_storing = not self._record.is_empty or has_choices(self.screen)
        message: RecordMessage = {
            "pages": list(self._pages),
            "record": self._record.to_json() if has_record and is_worth_storing else None,
            "is_replaced": is_replaced,
            "backup": self._notice,
        }
        send_to_page(COMM_TARGET, message)

    def _display(self, prefixes: tuple[str, ...], *, update: bool) -> None:
        bundle = {MIME_TYPE: self._record.select(*prefixes).to_json(), "text/plain": ""}
        display_output(bundle, display_id=self._display_ids[prefixes], update=update)


def read_done_keys(folder: Path, browser_records: Sequence[object] = ()) -> list[str]:
    """List the keys of the finished cards in an autosave folder and in the browser, with the most recent one last."""
    found: list[tuple[float, list[str]]] = []
    for data in browser_records:
        record = parse_copy(data).record
        found.append((record.changed_at, list(record.select(DONE_PREFIX).answers)))
    for path in folder.glob(f"*{RECORD_SUFFIX}"):
        with suppress(OSError, ValueError):
            record = NotebookRecord.from_json(load_json(read_saved(str(path), regular_only=True)))
            found.append((path.stat().st_mtime, list(record.select(DONE_PREFIX).answers)))
    return [key for _, keys in sorted(found) for key in keys]


def _dump(record: NotebookRecord) -> str:
    return json.dumps(record.to_json(), ensure_ascii=False)


def _copy_times(source: Path, target: Path) -> None:
    with suppress(OSError):  # Not every file system can set them.
        status = source.stat()
        os.utime(target, (status.st_atime, status.st_mtime))


def _open_folder() -> RecordFolder | None:
    """Return the notebook's files in the autosave folder, or None if autosave is off."""
    path = get_autosave_folder()
    return RecordFolder(path) if path else None


def _open_backup_folder() -> RecordFolder:
    """Return the folder for backups, which are made even if autosave is off."""
    return _open_folder() or RecordFolder(get_notebook_folder() / HIDDEN_FOLDER)


def _find_backup(folder: RecordFolder, file: str) -> Path | None:
    """Return the announced backup that the page has named. The name itself is never used as a path."""
    return next((path for path in folder.list_unread_backups() if _format_path(path) == file), None)


def _format_path(path: Path) -> str:
    """Return a path as the learner sees it: relative to the notebook, if it is in its folder."""
    folder = get_notebook_folder()
    return (path.relative_to(folder) if path.is_relative_to(folder) else path).as_posix()


RECORD = RecordKeeper()
"""The record of this kernel's notebook."""
