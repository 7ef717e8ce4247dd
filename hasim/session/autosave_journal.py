"""The autosave: a session file to which every finished input is added at once.

`hasim play` can replay the file at any time. An input is appended as a line. Other changes, such as Undo or a change of
branch, rewrite the whole file or leave it as it is. The key ``kept`` of the head has what a list of inputs cannot
express: the inputs that were taken back, and the other branches.

If the process is killed while it writes, the last line may be incomplete; :func:`whole` drops it when the file is read.
Two processes may use the same file, for example two kernels of one notebook. A process that finds the file changed by
another one does not write to it (:class:`Claimed`), so neither destroys the other's session.
"""

from __future__ import annotations

import json
import zlib
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from hasim.session.inputs import END, KEPT, Input, SessionError, read_lines, write_lines
from hasim.session.storage import storage

REMARKS = ("answer", "asked", "verdict")
"""Keys of a head that say what a learner has answered, asked for, and been told; the initial world is the same."""


@dataclass(frozen=True, slots=True)
class Course:
    """The inputs of one branch: those done, oldest first, and those taken back, the next to redo first."""

    name: str
    done: tuple[Input, ...] = ()
    undone: tuple[Input, ...] = ()


@dataclass(frozen=True, slots=True)
class Kept:
    """A session with all its branches: the shown one, the others, and the learner's predictions as JSON data."""

    head: Mapping[str, Any]
    shown: Course
    others: tuple[Course, ...] = ()
    predictions: list[Any] = field(default_factory=list)

    def text(self) -> str:
        """The text of the session file."""
        return write_lines(self.full_head(), self.shown.done)

    def full_head(self) -> dict[str, Any]:
        """The head, including the key ``kept``."""
        extra: dict[str, Any] = {}
        if self.shown.undone:
            extra["undone"] = [one.to_json() for one in self.shown.undone]
        if self.others:
            extra["branch"] = self.shown.name
            extra["others"] = [_course_json(one) for one in self.others]
        if self.predictions:
            extra["predictions"] = self.predictions
        return {**self.head, KEPT: extra} if extra else dict(self.head)


def _course_json(course: Course) -> dict[str, Any]:
    done, undone = ([one.to_json() for one in inputs] for inputs in (course.done, course.undone))
    return {"name": course.name, "done": done, "undone": undone}


@dataclass(frozen=True, slots=True)
class Found:
    """The content of a file; inputs are JSON data, and ``cut`` says that an incomplete last line was dropped.

    ``ends`` has the remark :data:`hasim.session.inputs.END` of each input of the branch that was shown.
    """

    head: Mapping[str, Any]
    shown: str
    courses: Mapping[str, tuple[tuple[Any, ...], tuple[Any, ...]]] = field(default_factory=dict)
    cut: bool = False
    predictions: tuple[Any, ...] = ()
    ends: tuple[Any, ...] = ()

    @property
    def done(self) -> tuple[Any, ...]:
        """The inputs of the branch that was shown."""
        return self.courses[self.shown][0]

    @property
    def remarks(self) -> dict[str, Any]:
        """What the head has of :data:`REMARKS`."""
        return {name: self.head[name] for name in REMARKS if name in self.head}

    @property
    def size(self) -> int:
        """The number of inputs in all branches, including those that were taken back."""
        return sum(len(done) + len(undone) for done, undone in self.courses.values())


def whole(text: str) -> str:
    """Return a session file's text without an incomplete last line, which a killed process may leave."""
    ended, newline, rest = text.rpartition("\n")
    if not rest.strip():
        return text
    try:
        json.loads(rest)
    except (ValueError, RecursionError):
        return ended + newline
    return text


def find(text: str) -> Found | None:
    """Parse the text of a file; None if not even its head is complete. Raises SessionError for other damage."""
    kept = whole(text)
    if not kept.strip():
        return None
    head, rows = read_lines(kept)
    extra = head.get(KEPT)
    extra = extra if isinstance(extra, dict) else {}
    shown = str(extra.get("branch", ""))
    ends = tuple(data.pop(END, "") if isinstance(data, dict) else "" for _, data in rows)
    courses = {shown: (tuple(data for _, data in rows), _list(extra, "undone"))}
    for other in _list(extra, "others"):
        if isinstance(other, dict):
            courses.setdefault(str(other.get("name", "")), (_list(other, "done"), _list(other, "undone")))
    plain = {name: value for name, value in head.items() if name != KEPT}
    return Found(plain, shown, courses, kept != text, _list(extra, "predictions"), ends)


def _list(data: Mapping[str, Any], name: str) -> tuple[Any, ...]:
    value = data.get(name, [])
    return tuple(value) if isinstance(value, list) else ()


def same_start(one: Mapping[str, Any], other: Mapping[str, Any]) -> bool:
    """Whether two heads describe the same initial world; language and remarks do not matter."""
    ignored = ("lang", *REMARKS, KEPT)
    return {k: v for k, v in one.items() if k not in ignored} == {k: v for k, v in other.items() if k not in ignored}


class Claimed(Exception):
    """Raised if another process has changed the file, because it keeps its own session there."""


class Journal:
    """A file that is kept up to date with a session. If a method raises OSError, the next one writes the whole file."""

    def __init__(self, path: str) -> None:
        self.path = path
        self._head: dict[str, Any] | None = None
        self._done: tuple[Input, ...] = ()
        self._left: tuple[int, int] | None = None
        """The length and checksum of the file when it was last read or written; None if there was none."""

    def keep(self, now: Kept) -> None:
        """Bring the file up to date; if only inputs were added, they are appended.

        Raises Claimed, and writes nothing, if the file has changed since this object last read or wrote it.
        """
        there = self._mark()
        if there is not None and there != self._left:
            raise Claimed(self.path)
        head = now.full_head()
        old, self._head = self._head, None  # unknown until the file is written
        try:
            if there is not None and old == head and _begins_with(now.shown.done, self._done):
                self._append("".join(one.to_line() for one in now.shown.done[len(self._done) :]), there)
            else:
                self._write(now.text())
        except OSError:
            self._left = self._mark()
            raise
        self._head, self._done = head, now.shown.done

    def _append(self, text: str, there: tuple[int, int]) -> None:
        if text:
            storage().append(self.path, text)
            self._left = mark(text, there)

    def _write(self, text: str) -> None:
        storage().write(self.path, text)
        self._left = mark(text)

    def _mark(self) -> tuple[int, int] | None:
        """The length and checksum of the present file; None if there is none."""
        try:
            return mark(storage().read(self.path))
        except FileNotFoundError:
            return None

    def read(self) -> Found | None:
        """Read the file; None if there is none or it is empty. Raises OSError, SessionError."""
        try:
            text = storage().read(self.path)
        except FileNotFoundError:
            return None
        self._left = mark(text)
        return find(text)

    def set_aside(self) -> str:
        """Copy the file next to itself under a free name, unless such a copy exists; return the copy's name.

        After that the file may be overwritten, whoever wrote it.
        """
        text = storage().read(self.path)
        self._left = mark(text)
        for name in names(self.path, "earlier"):
            try:
                if storage().read(name) == text:
                    return name
            except FileNotFoundError:
                storage().write(name, text)
                return name
        raise OSError(f"{self.path}: too many earlier sessions are kept beside it")

    def elsewhere(self, now: Kept) -> Journal:
        """Create a journal with the whole session in another file next to this one. Raises OSError."""
        for name in names(self.path, "other"):
            journal = Journal(name)
            try:
                journal.keep(now)
            except Claimed:
                continue
            return journal
        raise OSError(f"{self.path}: too many other sessions are kept beside it")


def mark(text: str, before: tuple[int, int] = (0, 0)) -> tuple[int, int]:
    """The length and checksum of a text; with `before`, those of the text with that mark plus this one."""
    data = text.encode("utf-8", "surrogatepass")
    return before[0] + len(data), zlib.crc32(data, before[1])


def names(path: str, why: str) -> Iterator[str]:
    """Possible names for further files next to `path`."""
    stem, dot, _ = path.rpartition(".hasim.jsonl")
    for number in range(1, 10_000):
        yield f"{stem}.{why}-{number}.hasim.jsonl" if dot else f"{path}.{why}-{number}"


def _begins_with(inputs: Sequence[Input], beginning: Sequence[Input]) -> bool:
    """Whether the inputs begin with these; compared by identity, as a session's inputs stay the same objects."""
    return len(inputs) >= len(beginning) and all(a is b for a, b in zip(inputs, beginning, strict=False))


__all__ = ["Claimed", "Course", "Found", "Journal", "Kept", "SessionError", "find", "same_start", "whole"]
