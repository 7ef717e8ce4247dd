"""Autosave: writes a Board's session to a file after each input, and offers to resume an earlier one."""

from collections.abc import Callable, Mapping
from dataclasses import replace
from pathlib import Path
from typing import Any, Protocol
from weakref import WeakValueDictionary

from hasim.i18n import say
from hasim.lab.model.branches import Branches
from hasim.lab.model.controller import Verbs
from hasim.session import Session, SessionError, Unplayable
from hasim.session.autosave_journal import REMARKS, Claimed, Course, Found, Journal, Kept, same_start
from hasim.session.inputs import END

Progress = Callable[[int, int], None]


class Predictions(Protocol):
    """The learner's predictions, which are saved with the session."""

    def to_json(self) -> list[list[Any]]:
        """All predictions as JSON values."""

    def recall(self, rows: Any) -> None:
        """Restore saved predictions."""


_open: "WeakValueDictionary[str, Autosave]" = WeakValueDictionary()
"""The autosave that writes to each file; if a cell is run again, its new Board takes the file over."""


class Autosave:
    """Keeps the session of a Board in a file.

    `offer` is an earlier session that was found in the file, as long as it can be resumed. `notes` are messages for the
    learner. `stopped` is the reason why nothing can be saved, "" while saving works.
    """

    def __init__(self, board: Verbs, path: str, predictions: Predictions) -> None:
        self._board = board
        self._predictions = predictions
        self._lang = board.lang
        self.journal = Journal(path)
        self.offer: Found | None = None
        self.notes: list[str] = []
        self.stopped = ""
        self._watched: list[Session] = []
        self._written = False
        earlier = _open.get(path)
        if earlier is not None:
            earlier.close()
        _open[path] = self
        self._look()
        self.follow()

    @property
    def other_start(self) -> bool:
        """Whether the earlier session has a different starting point from the one on the Board."""
        return self.offer is not None and not same_start(self.offer.head, self._board.session.head)

    @property
    def file(self) -> str:
        """The name of the file, without its folder."""
        return Path(self.journal.path).name

    # -- what is there already --------------------------------------------------------------------------------------

    def _look(self) -> None:
        """Read the file: an earlier session becomes the `offer`, a broken file is set aside."""
        try:
            found = self.journal.read()
        except OSError as error:
            self._stop(error)
            return
        except SessionError as error:
            self._set_aside("keep.aside.broken", error=error)
            return
        if found is None or not (found.size or found.remarks):
            return
        self.offer = found

    def _set_aside(self, key: str, **fields: object) -> None:
        try:
            name = Path(self.journal.set_aside()).name
        except OSError as error:
            self._stop(error)
        else:
            self.offer = None
            self.notes.append(say(key, self._lang, file=name, **fields))

    # -- keeping ----------------------------------------------------------------------------------------------------

    def follow(self) -> None:
        """Save the Board's present branches and watch them; needed after a fork or a switch."""
        sessions = list(self._board.branches.all.values())
        self.close()
        self._watched = sessions
        for session in sessions:
            session.watch(self.changed)
        self.changed()

    def close(self) -> None:
        """Stop watching the sessions, so that nothing more is written to the file."""
        for session in self._watched:
            session.unwatch(self.changed)
        self._watched.clear()

    def changed(self) -> None:
        """Save the session after an input was done, undone or redone, unless the file has the same inputs and more."""
        now = replace(kept(self._board.branches, self._board.session.head), predictions=self._predictions.to_json())
        if self.offer is not None:
            if retraces(now, self.offer):
                return  # the file already has all of this
            if _same(now, self.offer):
                self.offer = None
            elif _has_inputs(now):
                self._set_aside("keep.aside")
            else:
                return
        if self.offer is None and (self._written or _has_inputs(now)):
            self._write(now)

    def _write(self, now: Kept) -> None:
        try:
            self._keep(now)
        except (OSError, ValueError) as error:  # ValueError: a text that cannot be encoded
            self._stop(error)
        else:
            self.stopped, self._written = "", True

    def _keep(self, now: Kept) -> None:
        """Write the file, or one of another name if another kernel saves its session in this one."""
        try:
            self.journal.keep(now)
        except Claimed:
            self.journal = self.journal.elsewhere(now)
            self.notes.append(say("keep.claimed", self._lang, file=self.file))

    def _stop(self, error: Exception) -> None:
        self.stopped = str(getattr(error, "strerror", None) or error)

    def put_away(self) -> None:
        """Copy the session's file to another name, before the Board shows another session."""
        if self._written:
            self._set_aside("keep.aside")
        self._written = False

    # -- the learner's choice ---------------------------------------------------------------------------------------

    def resume(self, progress: Progress) -> None:
        """Restore the earlier session on the Board. If not all of it can be replayed, its file is set aside."""
        found, self.offer = self.offer, None
        if found is None:
            return
        try:
            head = {**found.head, "lang": self._board.session.lang}
            branches = restored(found, head, self._lang, progress)
        except Unplayable as error:  # as after an upgrade: resume what can be replayed
            self._set_aside("keep.aside.part", error=error, count=len(error.beginning.history))
            branches = Branches.of({found.shown: error.beginning}, found.shown, self._lang)
        except Exception as error:  # the file must survive, and the Board must work
            self._set_aside("keep.aside.broken", error=error)
            return
        if found.cut:
            self.notes.append(say("keep.cut", self._lang))
        self.notes += differing(branches.present, self._lang)
        self._written = True
        self._predictions.recall(list(found.predictions))
        self._board.take_up(branches)

    def afresh(self) -> None:
        """Decline the earlier session, which stays in a file of its own."""
        if self.offer is not None:
            self._set_aside("keep.aside")
            if self.offer is None and not self.stopped:
                self._written = True
                self.changed()


def differing(session: Session, lang: str) -> list[str]:
    """A warning about a session whose replay ended differently from when it was saved; empty for any other."""
    found = session.differs
    return [say("keep.differs", lang, version=found.version, count=found.inputs)] if found is not None else []


def kept(branches: Branches, head: Mapping[str, Any]) -> Kept:
    """The branches of a Board in the form in which they are saved."""
    courses = {name: _course(name, session) for name, session in branches.all.items()}
    shown = courses.pop(branches.name)
    return Kept(head, shown, tuple(courses.values()))


def _course(name: str, session: Session) -> Course:
    done, undone = (tuple(step.input for step in steps) for steps in (session.history, session.future))
    return Course(name, done, undone)


def _has_inputs(now: Kept) -> bool:
    courses = (now.shown, *now.others)
    return any(name in now.head for name in REMARKS) or any(each.done or each.undone for each in courses)


def retraces(now: Kept, found: Found) -> bool:
    """Whether the inputs so far are the first ones of the file, which has more: as when all cells are run again.

    An answer or a verdict that only the file has is more, too.
    """
    done = [one.to_json() for one in now.shown.done]
    more = len(done) < found.size or any(name not in now.head for name in found.remarks)
    later = same_start(now.head, found.head) and more
    return not now.others and later and done == list(found.done[: len(done)])


def _same(now: Kept, found: Found) -> bool:
    return (
        same_start(now.head, found.head)
        and not now.others
        and [one.to_json() for one in now.shown.done] == list(found.done)
    )


def restored(found: Found, head: Mapping[str, Any], lang: str, progress: Progress) -> Branches:
    """Replay the branches of a file.

    Raises Unplayable if at least a beginning of the shown branch could be replayed, else SessionError or any other
    error that an input can raise.
    """
    shown = Session.start(head)
    done, undone = found.courses[found.shown]
    played = 0
    for data, end in zip((*done, *undone), (*found.ends, *[""] * len(undone)), strict=False):
        try:
            shown.input({**data, END: end})
        except Exception as error:
            if played:
                raise Unplayable(str(error), shown) from error
            raise
        played += 1
        progress(played, found.size)
    sessions = {found.shown: shown}
    for name, (other_done, other_undone) in found.courses.items():
        if name != found.shown:
            sessions[name] = _branch(shown, name, (*other_done, *other_undone), (*done, *undone))
            sessions[name].travel(len(other_done))
            played += len(other_done) + len(other_undone)
            progress(played, found.size)
    shown.travel(len(done))
    return Branches.of(sessions, found.shown, lang)


def _branch(first: Session, name: str, inputs: tuple[Any, ...], known: tuple[Any, ...]) -> Session:
    """Restore a branch: fork `first` after the inputs that both share, and replay the others."""
    shared = 0
    while shared < min(len(inputs), len(known)) and inputs[shared] == known[shared]:
        shared += 1
    first.travel(shared)
    session = first.fork(name)
    for data in inputs[shared:]:
        session.input(data)
    return session
