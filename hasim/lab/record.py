"""Keep the learner's work in the notebook that the browser saves.

``frontend/src/extension/record.ts`` stores each change in the notebook's metadata, and passes the stored record to
every new kernel. Front ends without the extension save it in invisible outputs instead.
"""

from __future__ import annotations

import json
from contextlib import suppress
from pathlib import Path
from typing import Any, Final
from uuid import uuid4

from IPython.core.getipython import get_ipython

from hasim.course.learner.record import DONE_PREFIX, MIME_TYPE, RECORD_SUFFIX, NotebookRecord
from hasim.host_files import create_autosave_folder, read_text, write_text
from hasim.lab.autosave_folder import get_autosave_folder, get_notebook_name, get_notebook_path, list_orphaned_files
from hasim.lab.notebook import display_output, send_to_page

COMM_TARGET: Final = "hasim.record"
MAX_SESSION_CHARACTERS: Final = 2_000_000
"""Larger sessions are kept only in their autosave files, because the notebook is saved after every input."""


class RecordKeeper:
    """The record of this kernel's notebook. The first attempt or answer stored under a key is never replaced."""

    def __init__(self) -> None:
        self.reset()

    def reset(self) -> None:
        """Forget everything, as a new kernel would."""
        self._record = NotebookRecord()
        self._saved_sessions: dict[str, str] = {}
        self._display_ids: dict[tuple[str, ...], str] = {}
        self._is_connected = False

    def connect(self, saved_json: str) -> None:
        """Adopt the record in the notebook's metadata and send changes to the page. The extension calls this."""
        try:
            saved = NotebookRecord.from_json(json.loads(saved_json))
        except ValueError:
            saved = NotebookRecord()
        # Set the saved sessions aside until their Boards ask for them, except those that this kernel already has.
        self._saved_sessions = {key: text for key, text in saved.sessions.items() if key not in self._record.sessions}
        saved.sessions = {}
        # The notebook's answers and attempts take precedence, because the first one counts.
        saved.add_missing(self._record)
        self._record = saved
        self._is_connected = True
        self._send(saved)

    def attach(self, *prefixes: str) -> None:
        """Without the extension, save the entries whose keys have these prefixes in an output of the running cell."""
        if prefixes and not self._is_connected and hasattr(get_ipython(), "kernel"):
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
        self._keep(key, NotebookRecord(attempts={key: text}))

    def update_session(self, key: str, text: str) -> None:
        """Store the current session file of a Board."""
        if len(text) <= MAX_SESSION_CHARACTERS and self._record.sessions.get(key) != text:
            self._record.sessions[key] = text
            self._publish(key)

    def pop_saved_session(self, key: str) -> str:
        """Return the session file that a Board had when the notebook was saved, or "" after the first call."""
        return self._saved_sessions.pop(key, "")

    def _keep(self, key: str, entry: NotebookRecord) -> None:
        """Add an entry unless its key has one, and save it in the notebook and in the file that kernels share."""
        stored = self._load(key)
        self._record.add_missing(entry)
        self._publish(key)
        if path := _get_record_path():
            stored.add_missing(self._record.select(key, DONE_PREFIX))  # Cards may have been done on another computer.
            with suppress(OSError):  # The notebook has the entry, and the Board reports an unwritable folder.
                create_autosave_folder(path.parent)
                write_text(str(path), json.dumps(stored.to_json(), ensure_ascii=False), sources=[get_notebook_path()])

    def _load(self, key: str) -> NotebookRecord:
        """Adopt the entries for a key that other kernels have stored, even under the notebook's former name.

        Return everything that the record files contain, including the entries for other keys.
        """
        stored = NotebookRecord()
        known = self._record.select(key)
        if path := _get_record_path():
            for file in (path, *list_orphaned_files(path.parent, RECORD_SUFFIX)):
                with suppress(OSError, ValueError):
                    stored.add_missing(_read_record(file))
        self._record.add_missing(stored.select(key))
        if self._record.select(key) != known:
            self._publish(key)
        return stored

    def _publish(self, key: str) -> None:
        """Save the entries for a key in the notebook, through the extension or in the outputs that `attach` made."""
        if self._is_connected:
            self._send(self._record.select(key))
        for prefixes in self._display_ids:
            if key.startswith(prefixes):
                self._display(prefixes, update=True)

    def _send(self, change: NotebookRecord) -> None:
        send_to_page(COMM_TARGET, change.to_json())

    def _display(self, prefixes: tuple[str, ...], *, update: bool) -> None:
        bundle = {MIME_TYPE: self._record.select(*prefixes).to_json(), "text/plain": ""}
        display_output(bundle, display_id=self._display_ids[prefixes], update=update)


def read_done_keys(folder: Path) -> list[str]:
    """List the keys of the finished cards of all notebooks in an autosave folder, with the most recent one last."""
    found = []
    for path in folder.glob(f"*{RECORD_SUFFIX}"):
        with suppress(OSError, ValueError):
            record = _read_record(path)
            found.append((path.stat().st_mtime, list(record.select(DONE_PREFIX).answers)))
    return [key for _, keys in sorted(found) for key in keys]


def _read_record(path: Path) -> NotebookRecord:
    return NotebookRecord.from_json(json.loads(read_text(str(path))))


def _get_record_path() -> Path | None:
    """Return the file through which a notebook's kernels share attempts and answers, or None if autosave is off."""
    folder = get_autosave_folder()
    return folder / f"{get_notebook_name(folder)}{RECORD_SUFFIX}" if folder else None


RECORD = RecordKeeper()
"""The record of this kernel's notebook."""
