"""Choose a Board's autosave file, save its branches after each input, and resume an earlier session.

With the extension, the earlier session comes from the notebook's record, and the file is only a copy of it.
"""

import json
from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import replace
from pathlib import Path
from typing import Any
from weakref import WeakValueDictionary

from hasim.course.learner.copies import is_session_file
from hasim.course.questions.predictions import PredictionLog
from hasim.host_files import HIDDEN_FOLDER, HostStorage, create_autosave_folder
from hasim.i18n import join_sentences, translate
from hasim.lab.autosave_folder import (
    AUTOSAVE_SUFFIX,
    get_autosave_folder,
    get_notebook_name,
    get_notebook_path,
    hash_text,
)
from hasim.lab.model.branches import BranchSet
from hasim.lab.model.errors import report_error
from hasim.lab.model.state import ObservableBoardState
from hasim.lab.notebook import get_cell_id, get_parent_message
from hasim.lab.record import RECORD
from hasim.replay.files import autosave_journal
from hasim.replay.log.inputs import CHECKSUM_KEY
from hasim.replay.log.size import SessionSizeError
from hasim.replay.log.steps import SETUP_KEY
from hasim.session import ReplayError, Session, SessionError
from hasim.views.progress import show_replay_progress

ProgressCallback = Callable[[int, int], None]

EXAMPLE_KEY = "example"
"""The header entry that identifies the example of an outage, which must not replace the user's cluster in the file."""

_autosaves_by_path: WeakValueDictionary[str, Autosave] = WeakValueDictionary()
"""The autosave that writes to each file. Rerunning a cell transfers the file to its new Board."""


class Autosave:
    """A writer that saves the branches of a Board to a file.

    `resumable` is an earlier session of the same cell, `message` is the latest notice for the user, and `error`
    is the reason why saving fails, or "".
    """

    def __init__(self, state: ObservableBoardState, path: str, predictions: PredictionLog) -> None:
        self._state = state
        self._predictions = predictions
        self._lang = state.lang
        self.journal = autosave_journal.AutosaveJournal(path, HostStorage([get_notebook_path(), path]))
        self.record_key = self.file_name.partition(".")[2].removesuffix(AUTOSAVE_SUFFIX)
        """The key of the session in the notebook's record. It stays the same if the notebook is renamed."""
        self._generation = RECORD.generation
        self.resumable: autosave_journal.JournalContents | None = None
        self.message = ""
        self.is_quiet = False
        """Whether `message` is withheld, as in a lesson."""
        self.error = ""
        self._watched: list[Session] = []
        self._written = False
        # Rerunning a cell creates a new Board, which takes the file over from the previous one.
        earlier = _autosaves_by_path.get(path)
        if earlier is not None:
            earlier.close()
        _autosaves_by_path[path] = self
        self._has_unsaved_changes = False
        state.observe(self._on_refresh, "revision")
        self._read_existing()
        self.watch_branches()

    @property
    def has_other_start(self) -> bool:
        """Whether the resumable session has a different initial state from the current session."""
        return self.resumable is not None and not autosave_journal.has_same_start(
            self.resumable.header, self._state.session.replay.header
        )

    @property
    def is_only_in_file(self) -> bool:
        """Whether the session is too large for the notebook, so that a copy of the notebook lacks its last inputs."""
        return RECORD.is_large(self.record_key)

    @property
    def has_notice(self) -> bool:
        """Whether there is anything to tell the user."""
        return bool(self.message or self.resumable or self.error or self.is_only_in_file)

    @property
    def file_name(self) -> str:
        """The name of the file, without its folder."""
        return Path(self.journal.path).name

    # -- reading an existing file -----------------------------------------------------------------------------------

    def _read_existing(self) -> None:
        """Offer an earlier session for resuming, or archive its file if it is corrupt."""
        try:
            contents = self._read_record() if RECORD.is_connected else self.journal.read()
        except OSError as error:
            self._record_error(error)
            return
        except SessionError as error:
            self._back_up("save.backup.unreadable", error=error)
            return
        if contents is None or not (contents.input_count or contents.learner_metadata or contents.replaced):
            return
        self.resumable = contents

    def _read_record(self) -> autosave_journal.JournalContents | None:
        """Return the session in the notebook's record, and copy it to the file after backing up any other content."""
        text = RECORD.get_session(self.record_key)
        try:
            existing = self.journal.read_text()
            text = RECORD.get_session(self.record_key, existing)
            if not text.startswith(existing):
                backup = Path(self.journal.back_up())
                if is_session_file(existing):
                    self.message = translate("save.backup", self._lang, file=backup.name)
            if text and text != existing:
                self.journal.write_text(text)
        except OSError as error:
            self._record_error(error)
        return autosave_journal.parse_journal(text)

    def _back_up(self, key: str, **fields: object) -> None:
        """Copy the file to a backup, and tell the user with the message `key`."""
        try:
            name = Path(self.journal.back_up()).name
        except OSError as error:
            self._record_error(error)
        else:
            self.resumable = None
            self.message = translate(key, self._lang, file=name, **fields)

    # -- saving -----------------------------------------------------------------------------------------------------

    def watch_branches(self) -> None:
        """Save the branches now and after every change. Call this again when the set of branches changes."""
        sessions = list(self._state.branches.sessions.values())
        self.close()
        self._watched = sessions
        for session in sessions:
            session.replay.add_listener(self._on_change)
        self.save()

    def close(self) -> None:
        """Stop watching the sessions, so that nothing more is written to the file."""
        for session in self._watched:
            session.replay.remove_listener(self._on_change)
        self._watched.clear()

    def _on_change(self) -> None:
        """Save now or, during a step or a tick of the clock, at the next refresh."""
        if self._state.is_in_step:  # A new action dismisses the last notice.
            self.message = ""
        # Each tick would rewrite the file, and saving during a step would delay its first frame.
        if self._state.is_ticking or self._state.is_in_step:
            self._has_unsaved_changes = True
        else:
            self.save()

    def _on_refresh(self, _: object) -> None:
        if self._has_unsaved_changes and self._watched:
            self.save()

    def save(self) -> None:
        """Write the branches to the file, without losing an earlier session that the user can still resume."""
        self._has_unsaved_changes = False
        if self._generation != RECORD.generation:
            self.error = translate("save.replaced", self._lang)
            return
        if _is_temporary_branch(self._state.session, self._state.branches):
            return
        saved = replace(
            build_saved_state(self._state.branches, self._state.session.replay.header),
            predictions=self._predictions.to_json(),
        )
        if self.resumable is not None:
            if is_prefix_of(saved, self.resumable):
                return  # The file already contains these inputs.
            if _is_same(saved, self.resumable):
                self.resumable = None  # The session has caught up with the file.
            elif _has_inputs(saved):
                self._back_up("save.backup")  # They have diverged. A successful backup clears `resumable`.
            else:
                return
        # An untouched session creates no file.
        if self.resumable is None and (self._written or _has_inputs(saved)):
            self._write(saved)

    def _write(self, saved: autosave_journal.SavedState) -> None:
        """Write the notebook's record and the file. If writing fails, keep the reason in `error`."""
        RECORD.update_session(self.record_key, saved.dumps())
        try:
            self._write_journal(saved)
        except (OSError, ValueError) as error:  # ValueError is raised for text that cannot be encoded.
            self._record_error(error)
        else:
            self.error = ""
            self._written = True

    def _write_journal(self, saved: autosave_journal.SavedState) -> None:
        """Write the file, or switch to another name if another kernel is using it."""
        try:
            self.journal.save(saved)
        except autosave_journal.JournalConflictError:
            self.journal = self.journal.save_to_sibling(saved)
            self.message = translate("save.locked", self._lang, file=self.file_name)

    def _record_error(self, error: Exception) -> None:
        self.error = str(getattr(error, "strerror", None) or error)

    def keep_start(self) -> None:
        """Save the session even before its first input, because no cell can create its cluster again."""
        self._written = True
        self.save()

    def archive(self) -> None:
        """Copy the file to another name before the Board opens another session."""
        if self._written:
            self._back_up("save.backup")
        self._written = False

    # -- resuming ---------------------------------------------------------------------------------------------------

    def resume(self, progress: ProgressCallback | None = None) -> None:
        """Restore the earlier session. Its file is archived if it cannot be replayed completely.

        By default, a long replay shows its progress below the running cell.
        """
        contents = self.resumable
        self.resumable = None
        if contents is None:
            return
        try:
            header = {**contents.header, "lang": self._state.session.lang}
            with show_replay_progress(self._lang) as show_progress:
                branches = restore_branches(contents, header, self._lang, progress or show_progress)
        except ReplayError as error:  # This can happen after an upgrade. Resume the part that can be replayed.
            self._back_up("save.backup.partial", error=error, count=len(error.partial_session.history))
            branches = BranchSet.from_sessions(
                {contents.current_name: error.partial_session}, contents.current_name, self._lang
            )
        except Exception as error:  # Preserve the file and keep the Board usable.
            report_error(error)
            self._back_up("save.backup.unreadable", error=error)
            return
        problems = [self.message]
        if contents.is_truncated:
            problems.append(translate("save.step_skipped", self._lang))
        problems += describe_replay_mismatch(branches.current, self._lang)
        self.message = join_sentences(problems, self._lang)
        self._written = True
        self._predictions.load_json(list(contents.predictions))
        self._state.replace_branches(branches)

    def resume_quietly(self) -> None:
        """Resume the earlier session if it has the same initial state, or else archive it, and show no notices."""
        self.is_quiet = True
        if self.has_other_start:
            self.decline_resume()
        self.resume()

    def decline_resume(self) -> None:
        """Archive the earlier session and start a new file."""
        if self.resumable is not None:
            self._back_up("save.backup")
            if self.resumable is None and not self.error:
                self._written = True
                self.save()


def describe_replay_mismatch(session: Session, lang: str) -> list[str]:
    """Return a warning if a replay ended differently from the saved session, or an empty list."""
    mismatch = session.replay.mismatch
    if mismatch is None:
        return []
    return [translate("save.diverged", lang, version=mismatch.version, count=mismatch.input_count)]


def _is_temporary_branch(session: Session, branches: BranchSet) -> bool:
    """Return whether a branch is a setup, a solution, or an example. It is not saved, as a file has one header."""
    first = branches.sessions[branches.names[0]]
    keys = SETUP_KEY, "exercise", EXAMPLE_KEY
    return any(session.replay.header.get(key) != first.replay.header.get(key) for key in keys)


def build_saved_state(branches: BranchSet, header: Mapping[str, Any]) -> autosave_journal.SavedState:
    """Convert the branches to the form in which they are saved."""
    others: list[autosave_journal.BranchLog] = []
    for name, session in branches.sessions.items():
        # The file has one header, so it can hold only branches of the same cluster.
        has_same_nodes = session.nodes == branches.current.nodes
        if name != branches.name and has_same_nodes and not _is_temporary_branch(session, branches):
            others.append(_build_branch_log(name, session))
    current = _build_branch_log(branches.name, branches.current)
    return autosave_journal.SavedState(header, current, tuple(others), replaced=branches.current._list_replaced())


def _build_branch_log(name: str, session: Session) -> autosave_journal.BranchLog:
    done = tuple(step.input for step in session.history)
    undone = tuple(step.input for step in session.replay.redo_stack)
    return autosave_journal.BranchLog(name, done, undone)


def _has_inputs(saved: autosave_journal.SavedState) -> bool:
    logs = (saved.current, *saved.others)
    has_learner_metadata = any(name in saved.header for name in autosave_journal.LEARNER_KEYS)
    return has_learner_metadata or bool(saved.replaced) or any(log.done or log.undone for log in logs)


def is_prefix_of(saved: autosave_journal.SavedState, contents: autosave_journal.JournalContents) -> bool:
    """Return whether the file extends `saved` with more inputs or metadata, as happens after Run All."""
    has_more_inputs = len(saved.current.done) < contents.input_count
    has_more_metadata = any(name not in saved.header for name in contents.learner_metadata)
    return (has_more_inputs or has_more_metadata) and _starts_with(contents, saved)


def _is_same(saved: autosave_journal.SavedState, contents: autosave_journal.JournalContents) -> bool:
    return len(saved.current.done) == len(contents.done) and _starts_with(contents, saved)


def _starts_with(contents: autosave_journal.JournalContents, saved: autosave_journal.SavedState) -> bool:
    """Return whether `saved` has a single branch, and the file begins with its initial state and its inputs."""
    if not autosave_journal.has_same_start(saved.header, contents.header) or saved.others:
        return False
    done = [session_input.to_json() for session_input in saved.current.done]
    return done == list(contents.done[: len(done)])


def restore_branches(
    contents: autosave_journal.JournalContents, header: Mapping[str, Any], lang: str, progress: ProgressCallback
) -> BranchSet:
    """Replay the branches of a file. Raises ReplayError if only part of the current branch can be replayed."""
    current = Session._from_header(header)
    done, undone = contents.branches[contents.current_name]
    played = 0
    # Undone inputs are replayed too. Seeking back afterward puts them on the redo stack.
    inputs = (*done, *undone)
    no_checksums = [""] * len(undone)
    for data, checksum in zip(inputs, (*contents.checksums, *no_checksums), strict=False):
        try:
            with current._sample_inputs():  # Otherwise the Board's timeline would replay each input again.
                current.apply({**data, CHECKSUM_KEY: checksum})
            if not current._size.allows(len(inputs)):
                raise SessionSizeError(translate("session.too_large", lang))
        except Exception as error:
            if played:
                raise ReplayError(str(error), current) from error
            raise
        played += 1
        progress(played, contents.input_count)
    sessions = {contents.current_name: current}
    for name, (other_done, other_undone) in contents.branches.items():
        if name != contents.current_name:
            sessions[name] = _restore_branch(current, name, (*other_done, *other_undone), inputs)
            sessions[name].replay.seek(len(other_done))
            played += len(other_done) + len(other_undone)
            progress(played, contents.input_count)
    current.replay.seek(len(done))
    current._restore_replaced(contents.replaced)
    return BranchSet.from_sessions(sessions, contents.current_name, lang)


def _restore_branch(base: Session, name: str, inputs: tuple[Any, ...], base_inputs: tuple[Any, ...]) -> Session:
    """Restore a branch by forking `base` after their common inputs and replaying the rest."""
    shared = 0
    while shared < min(len(inputs), len(base_inputs)) and inputs[shared] == base_inputs[shared]:
        shared += 1
    base.replay.seek(shared)
    session = base.fork(name)
    for data in inputs[shared:]:
        session.apply(data)
    return session


_boards_per_cell: dict[str, tuple[str, int]] = {}
"""The last run in which each cell created a Board, and the number of Boards created in that run."""


def choose_autosave_path(setting: bool | str | None, header: Mapping[str, Any]) -> str | None:
    """Return the autosave file for a new Board, or None. `setting` is the Board's `autosave` argument.

    The name is ``NOTEBOOK.CELL.hasim.jsonl``, with ``CELL-2`` for the second Board that one run of a cell creates.
    In an exam, ``CELL`` also depends on the exam number, so that the work on each exam is kept.
    """
    folder = get_autosave_folder(setting)
    if folder is None:
        return None
    cell, run = _identify_cell(header)
    last_run, board_count = _boards_per_cell.get(cell, ("", 0))
    number = board_count + 1 if run == last_run else 1
    _boards_per_cell[cell] = (run, number)
    counter = "" if number == 1 else f"-{number}"
    if "exam" in header:
        cell = hash_text(f"{cell} exam {header['exam']}")
    path = folder / f"{get_notebook_name(folder)}.{cell}{counter}{AUTOSAVE_SUFFIX}"
    with suppress(OSError):  # an error is reported when the file is written
        if folder.name == HIDDEN_FOLDER:
            create_autosave_folder(folder)
    return str(path)


def _identify_cell(header: Mapping[str, Any]) -> tuple[str, str]:
    """Return the ids of the running cell and its execution. If the cell has no id, hash the session header."""
    if cell := get_cell_id():
        message_header = get_parent_message().get("header") or {}
        return hash_text(cell), str(message_header.get("msg_id", ""))
    # With a constant execution id, Boards with equal headers are numbered in order of creation.
    return hash_start(header), "one"


def hash_start(header: Mapping[str, Any]) -> str:
    """Return the key under which a Board that belongs to no cell is saved."""
    ignored = ("lang", *autosave_journal.STAMP_KEYS)
    start = {name: value for name, value in header.items() if name not in ignored}
    return hash_text(json.dumps(start, sort_keys=True))
