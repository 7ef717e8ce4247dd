"""A stand-in for the page, ``record_state.ts`` and ``file_guard.ts``, with a real `RecordKeeper`."""

import json
import os
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any
from unittest.mock import patch
from uuid import uuid4

from hasim.course.learner.record import METADATA_KEY, format_autosave_name
from hasim.lab import autosave_folder, record
from hasim.lab.record import RecordKeeper, RecordMessage

HEADER = '{"hasim": 1, "scenario": "bare"}\n'


def read_record(path: Path) -> Any:
    """Return the record in a notebook's file, or None."""
    return json.loads(path.read_text("utf-8"))["metadata"].get(METADATA_KEY)


def write_record(path: Path, data: Any) -> None:
    """Write a notebook with a record, or without one if `data` is None. Like Jupyter, sort the keys."""
    path.parent.mkdir(exist_ok=True)
    metadata = {} if data is None else {METADATA_KEY: data}
    path.write_text(json.dumps({"cells": [], "metadata": metadata}, sort_keys=True), "utf-8")


class RecordPage:
    """An open notebook, with a new kernel unless one is given. `previous` is its page before a reload."""

    def __init__(self, path: Path, keeper: RecordKeeper | None = None, previous: RecordPage | None = None) -> None:
        if not path.exists():
            write_record(path, None)
        self.path = path
        self.keeper = keeper or RecordKeeper()
        self.record = self._in_file = read_record(path)
        self.messages: list[RecordMessage] = []
        self._id = uuid4().hex
        pages, unsaved_json = [self._id], ""
        self.is_stale = False
        """Whether the page has found that its server or its file has changed."""
        if previous and previous.path == path:  # A page leaves its work under the real path.
            pages += [] if previous.is_stale else [previous._id]
            unsaved_json = previous._format_unsaved()
        with self.use_kernel() as kernel:
            kernel.connect(json.dumps(self.record), pages, unsaved_json)

    @property
    def backup(self) -> Any:
        """The notice that the page shows, or None."""
        return self.messages[-1]["backup"]

    @contextmanager
    def use_kernel(self, *, is_delivered: bool = True) -> Iterator[RecordKeeper]:
        """Act in the notebook's kernel, whose messages reach the page if `is_delivered`."""

        def receive(_: str, message: RecordMessage) -> None:
            if is_delivered and self._id in message["pages"]:
                self.messages.append(json.loads(json.dumps(message)))
                self.record = self.messages[-1]["record"] or self.record

        with (
            patch.dict(os.environ, HASIM_AUTOSAVE="on", JPY_SESSION_NAME=self.path.name),
            patch.object(autosave_folder, "get_notebook_folder", lambda: self.path.parent),
            patch.object(record, "get_notebook_folder", lambda: self.path.parent),
            patch.object(record, "send_to_page", receive),
        ):
            yield self.keeper

    def type_command(self, word: str, *, is_delivered: bool = True) -> None:
        """Add an input to a session, and save it in the record and in a file as a Board does."""
        with self.use_kernel(is_delivered=is_delivered) as kernel:
            text = (kernel.get_session("cell") or HEADER) + json.dumps({"at": "node1", "run": f"echo {word}"}) + "\n"
            kernel.update_session("cell", text)
        name = format_autosave_name(self.path.stem)
        (self.path.parent / ".hasim" / f"{name}.cell.hasim.jsonl").write_text(text, "utf-8")

    def save(self, *, tells_kernel: bool = True) -> None:
        """Save the notebook."""
        write_record(self.path, self.record)
        self._in_file = self.record
        if tells_kernel:
            with self.use_kernel() as kernel:
                kernel.mark_saved(_get_version(self.record))

    def reconnect(self, keeper: RecordKeeper) -> None:
        """Repeat the handshake, with the same kernel or a new one."""
        self.keeper = keeper
        with self.use_kernel() as kernel:
            kernel.connect(json.dumps(self.record), [self._id])

    def read_backup(self) -> str:
        """Return the text of the backup that the notice names."""
        return Path(self.path.parent, self.backup["file"]).read_text("utf-8", errors="replace")

    def dismiss(self) -> None:
        """Close the notice."""
        with self.use_kernel() as kernel:
            kernel.dismiss_backup(self.backup["file"])

    def switch(self) -> None:
        """Switch to the backup that the notice names."""
        with self.use_kernel() as kernel:
            kernel.switch_to_backup(self.backup["file"])

    def _format_unsaved(self) -> str:
        if self.record == self._in_file:
            return ""
        return json.dumps(self.record | {"saved": _get_version(self._in_file)})


def _get_version(data: Any) -> Any:
    return data.get("changes") if isinstance(data, dict) else None
