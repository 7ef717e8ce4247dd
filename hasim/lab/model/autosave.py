"""Autosave: writes a Board's session to a file after each input, and offers to resume an earlier one."""

from collections.abc import Callable, Mapping
from dataclasses import replace
from pathlib import Path
from typing import Any, Protocol
from weakref import WeakValueDictionary

from hasim.i18n import translate
from hasim.lab.model.branches import BranchSet
from hasim.lab.model.errors import report_error
from hasim.lab.model.state import BoardState
from hasim.session import ReplayError, Session, SessionError
from hasim.session.autosave_journal import (
    LEARNER_KEYS,
    AutosaveJournal,
    BranchLog,
    JournalConflictError,
    JournalContents,
    SavedState,
    has_same_start,
)
from hasim.session.inputs import CHECKSUM_KEY

ProgressCallback = Callable[[int, int], None]


class Predictions(Protocol):
    """The learner's predictions, which are saved with the session."""

    def to_json(self) -> list[list[Any]]:
        """All predictions as JSON values."""

    def load_json(self, rows: Any) -> None:
        """Restore saved predictions."""


_autosaves_by_path: "WeakValueDictionary[str, Autosave]" = WeakValueDictionary()
"""The autosave that writes to each file; if a cell is run again, its new Board takes the file over."""


class Autosave:
    """Keeps the session of a Board in a file.

    `offer` is an earlier session that was found in the file, as long as it can be resumed. `notes` are messages for the
    learner. `stopped` is the reason why nothing can be saved, "" while saving works.
    """

    def __init__(self, state: BoardState, path: str, predictions: Predictions) -> None:
        self._state = state
        self._predictions = predictions
        self._lang = state.lang
        self.journal = AutosaveJournal(path)
        self.resumable: JournalContents | None = None
        self.messages: list[str] = []
        self.error = ""
        self._watched: list[Session] = []
        self._written = False
        earlier = _autosaves_by_path.get(path)
        if earlier is not None:
            earlier.close()
        _autosaves_by_path[path] = self
        self._read_existing()
        self.watch_branches()

    @property
    def has_other_start(self) -> bool:
        """Whether the earlier session has a different starting point from the one on the Board."""
        return self.resumable is not None and not has_same_start(self.resumable.header, self._state.session.header)

    @property
    def file_name(self) -> str:
        """The name of the file, without its folder."""
        return Path(self.journal.path).name

    # -- what is there already --------------------------------------------------------------------------------------

    def _read_existing(self) -> None:
        """Read the file: an earlier session becomes the `offer`, a broken file is set aside."""
        try:
            found = self.journal.read()
        except OSError as error:
            self._record_error(error)
            return
        except SessionError as error:
            self._set_aside("keep.aside.broken", error=error)
            return
        if found is None or not (found.input_count or found.learner_metadata):
            return
        self.resumable = found

    def _set_aside(self, key: str, **fields: object) -> None:
        try:
            name = Path(self.journal.back_up()).name
        except OSError as error:
            self._record_error(error)
        else:
            self.resumable = None
            self.messages.append(translate(key, self._lang, file=name, **fields))

    # -- keeping ----------------------------------------------------------------------------------------------------

    def watch_branches(self) -> None:
        """Save the Board's present branches and watch them; needed after a fork or a switch."""
        sessions = list(self._state.branches.sessions.values())
        self.close()
        self._watched = sessions
        for session in sessions:
            session.add_listener(self.save)
        self.save()

    def close(self) -> None:
        """Stop watching the sessions, so that nothing more is written to the file."""
        for session in self._watched:
            session.remove_listener(self.save)
        self._watched.clear()

    def save(self) -> None:
        """Save the session after an input was done, undone or redone, unless the file has the same inputs and more."""
        now = replace(
            build_saved_state(self._state.branches, self._state.session.header), predictions=self._predictions.to_json()
        )
        if self.resumable is not None:
            if is_prefix_of(now, self.resumable):
                return  # the file already has all of this
            if _is_same(now, self.resumable):
                self.resumable = None
            elif _has_inputs(now):
                self._set_aside("keep.aside")
            else:
                return
        if self.resumable is None and (self._written or _has_inputs(now)):
            self._write(now)

    def _write(self, now: SavedState) -> None:
        try:
            self._write_journal(now)
        except (OSError, ValueError) as error:  # ValueError: a text that cannot be encoded
            self._record_error(error)
        else:
            self.error, self._written = "", True

    def _write_journal(self, now: SavedState) -> None:
        """Write the file, or one of another name if another kernel saves its session in this one."""
        try:
            self.journal.save(now)
        except JournalConflictError:
            self.journal = self.journal.save_to_sibling(now)
            self.messages.append(translate("keep.claimed", self._lang, file=self.file_name))

    def _record_error(self, error: Exception) -> None:
        self.error = str(getattr(error, "strerror", None) or error)

    def archive(self) -> None:
        """Copy the session's file to another name, before the Board shows another session."""
        if self._written:
            self._set_aside("keep.aside")
        self._written = False

    # -- the learner's choice ---------------------------------------------------------------------------------------

    def resume(self, progress: ProgressCallback) -> None:
        """Restore the earlier session on the Board. If not all of it can be replayed, its file is set aside."""
        found, self.resumable = self.resumable, None
        if found is None:
            return
        try:
            head = {**found.header, "lang": self._state.session.lang}
            branches = restore_branches(found, head, self._lang, progress)
        except ReplayError as error:  # as after an upgrade: resume what can be replayed
            self._set_aside("keep.aside.part", error=error, count=len(error.partial_session.history))
            branches = BranchSet.from_sessions(
                {found.current_name: error.partial_session}, found.current_name, self._lang
            )
        except Exception as error:  # the file must survive, and the Board must work
            report_error(error)
            self._set_aside("keep.aside.broken", error=error)
            return
        if found.is_truncated:
            self.messages.append(translate("keep.cut", self._lang))
        self.messages += describe_replay_mismatch(branches.current, self._lang)
        self._written = True
        self._predictions.load_json(list(found.predictions))
        self._state.replace_branches(branches)

    def decline_resume(self) -> None:
        """Decline the earlier session, which stays in a file of its own."""
        if self.resumable is not None:
            self._set_aside("keep.aside")
            if self.resumable is None and not self.error:
                self._written = True
                self.save()


def describe_replay_mismatch(session: Session, lang: str) -> list[str]:
    """A warning about a session whose replay ended differently from when it was saved; empty for any other."""
    found = session.replay_mismatch
    return (
        [translate("keep.differs", lang, version=found.version, count=found.input_count)] if found is not None else []
    )


def build_saved_state(branches: BranchSet, head: Mapping[str, Any]) -> SavedState:
    """The branches of a Board in the form in which they are saved."""
    courses = {name: _build_branch_log(name, session) for name, session in branches.sessions.items()}
    shown = courses.pop(branches.name)
    return SavedState(head, shown, tuple(courses.values()))


def _build_branch_log(name: str, session: Session) -> BranchLog:
    done, undone = (tuple(step.input for step in steps) for steps in (session.history, session.redo_stack))
    return BranchLog(name, done, undone)


def _has_inputs(now: SavedState) -> bool:
    courses = (now.current, *now.others)
    return any(name in now.header for name in LEARNER_KEYS) or any(each.done or each.undone for each in courses)


def is_prefix_of(now: SavedState, found: JournalContents) -> bool:
    """Whether the inputs so far are the first ones of the file, which has more: as when all cells are run again.

    An answer or a verdict that only the file has is more, too.
    """
    done = [one.to_json() for one in now.current.done]
    more = len(done) < found.input_count or any(name not in now.header for name in found.learner_metadata)
    later = has_same_start(now.header, found.header) and more
    return not now.others and later and done == list(found.done[: len(done)])


def _is_same(now: SavedState, found: JournalContents) -> bool:
    return (
        has_same_start(now.header, found.header)
        and not now.others
        and [one.to_json() for one in now.current.done] == list(found.done)
    )


def restore_branches(
    found: JournalContents, head: Mapping[str, Any], lang: str, progress: ProgressCallback
) -> BranchSet:
    """Replay the branches of a file.

    Raises Unplayable if at least a beginning of the shown branch could be replayed, else SessionError or any other
    error that an input can raise.
    """
    shown = Session.from_header(head)
    done, undone = found.branches[found.current_name]
    played = 0
    for data, end in zip((*done, *undone), (*found.checksums, *[""] * len(undone)), strict=False):
        try:
            shown.apply({**data, CHECKSUM_KEY: end})
        except Exception as error:
            if played:
                raise ReplayError(str(error), shown) from error
            raise
        played += 1
        progress(played, found.input_count)
    sessions = {found.current_name: shown}
    for name, (other_done, other_undone) in found.branches.items():
        if name != found.current_name:
            sessions[name] = _restore_branch(shown, name, (*other_done, *other_undone), (*done, *undone))
            sessions[name].seek(len(other_done))
            played += len(other_done) + len(other_undone)
            progress(played, found.input_count)
    shown.seek(len(done))
    return BranchSet.from_sessions(sessions, found.current_name, lang)


def _restore_branch(first: Session, name: str, inputs: tuple[Any, ...], known: tuple[Any, ...]) -> Session:
    """Restore a branch: fork `first` after the inputs that both share, and replay the others."""
    shared = 0
    while shared < min(len(inputs), len(known)) and inputs[shared] == known[shared]:
        shared += 1
    first.seek(shared)
    session = first.fork(name)
    for data in inputs[shared:]:
        session.apply(data)
    return session
