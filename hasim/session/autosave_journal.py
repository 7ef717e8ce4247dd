"""The autosave: a session file to which every finished input is added at once.

`hasim play` can replay the file at any time. An input is appended as a line. Other changes, such as Undo or a change of
branch, rewrite the whole file or leave it as it is. The key ``kept`` of the head has what a list of inputs cannot
express: the inputs that were taken back, and the other branches.

If the process is killed while it writes, the last line may be incomplete; :func:`drop_partial_line` drops it when the file is read.
Two processes may use the same file, for example two kernels of one notebook. A process that finds the file changed by
another one does not write to it (:class:`JournalConflictError`), so neither destroys the other's session.
"""

from __future__ import annotations

import json
import zlib
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from hasim.session.inputs import (
    AUTOSAVE_KEY,
    CHECKSUM_KEY,
    SessionError,
    SessionInput,
    format_session_file,
    parse_session_file,
)
from hasim.session.storage import get_storage

LEARNER_KEYS = ("answer", "asked", "verdict")
"""Keys of a head that say what a learner has answered, asked for, and been told; the initial world is the same."""


@dataclass(frozen=True, slots=True)
class BranchLog:
    """The inputs of one branch: those done, oldest first, and those taken back, the next to redo first."""

    name: str
    done: tuple[SessionInput, ...] = ()
    undone: tuple[SessionInput, ...] = ()


@dataclass(frozen=True, slots=True)
class SavedState:
    """A session with all its branches: the shown one, the others, and the learner's predictions as JSON data."""

    header: Mapping[str, Any]
    current: BranchLog
    others: tuple[BranchLog, ...] = ()
    predictions: list[Any] = field(default_factory=list)

    def dumps(self) -> str:
        """The text of the session file."""
        return format_session_file(self.build_header(), self.current.done)

    def build_header(self) -> dict[str, Any]:
        """The head, including the key ``kept``."""
        extra: dict[str, Any] = {}
        if self.current.undone:
            extra["undone"] = [one.to_json() for one in self.current.undone]
        if self.others:
            extra["branch"] = self.current.name
            extra["others"] = [_serialize_branch(one) for one in self.others]
        if self.predictions:
            extra["predictions"] = self.predictions
        return {**self.header, AUTOSAVE_KEY: extra} if extra else dict(self.header)


def _serialize_branch(course: BranchLog) -> dict[str, Any]:
    done, undone = ([one.to_json() for one in inputs] for inputs in (course.done, course.undone))
    return {"name": course.name, "done": done, "undone": undone}


@dataclass(frozen=True, slots=True)
class JournalContents:
    """The content of a file; inputs are JSON data, and ``cut`` says that an incomplete last line was dropped.

    ``ends`` has the remark :data:`hasim.session.inputs.CHECKSUM_KEY` of each input of the branch that was shown.
    """

    header: Mapping[str, Any]
    current_name: str
    branches: Mapping[str, tuple[tuple[Any, ...], tuple[Any, ...]]] = field(default_factory=dict)
    is_truncated: bool = False
    predictions: tuple[Any, ...] = ()
    checksums: tuple[Any, ...] = ()

    @property
    def done(self) -> tuple[Any, ...]:
        """The inputs of the branch that was shown."""
        return self.branches[self.current_name][0]

    @property
    def learner_metadata(self) -> dict[str, Any]:
        """What the head has of :data:`LEARNER_KEYS`."""
        return {name: self.header[name] for name in LEARNER_KEYS if name in self.header}

    @property
    def input_count(self) -> int:
        """The number of inputs in all branches, including those that were taken back."""
        return sum(len(done) + len(undone) for done, undone in self.branches.values())


def drop_partial_line(text: str) -> str:
    """Return a session file's text without an incomplete last line, which a killed process may leave."""
    ended, newline, rest = text.rpartition("\n")
    if not rest.strip():
        return text
    try:
        json.loads(rest)
    except (ValueError, RecursionError):
        return ended + newline
    return text


def parse_journal(text: str) -> JournalContents | None:
    """Parse the text of a file; None if not even its head is complete. Raises SessionError for other damage."""
    kept = drop_partial_line(text)
    if not kept.strip():
        return None
    head, rows = parse_session_file(kept)
    extra = head.get(AUTOSAVE_KEY)
    extra = extra if isinstance(extra, dict) else {}
    shown = str(extra.get("branch", ""))
    ends = tuple(data.pop(CHECKSUM_KEY, "") if isinstance(data, dict) else "" for _, data in rows)
    courses = {shown: (tuple(data for _, data in rows), _get_list(extra, "undone"))}
    for other in _get_list(extra, "others"):
        if isinstance(other, dict):
            courses.setdefault(str(other.get("name", "")), (_get_list(other, "done"), _get_list(other, "undone")))
    plain = {name: value for name, value in head.items() if name != AUTOSAVE_KEY}
    return JournalContents(plain, shown, courses, kept != text, _get_list(extra, "predictions"), ends)


def _get_list(data: Mapping[str, Any], name: str) -> tuple[Any, ...]:
    value = data.get(name, [])
    return tuple(value) if isinstance(value, list) else ()


def has_same_start(one: Mapping[str, Any], other: Mapping[str, Any]) -> bool:
    """Whether two heads describe the same initial world; language and remarks do not matter."""
    ignored = ("lang", *LEARNER_KEYS, AUTOSAVE_KEY)
    return {k: v for k, v in one.items() if k not in ignored} == {k: v for k, v in other.items() if k not in ignored}


class JournalConflictError(Exception):
    """Raised if another process has changed the file, because it keeps its own session there."""


class AutosaveJournal:
    """A file that is kept up to date with a session. If a method raises OSError, the next one writes the whole file."""

    def __init__(self, path: str) -> None:
        self.path = path
        self._header: dict[str, Any] | None = None
        self._done: tuple[SessionInput, ...] = ()
        self._signature: tuple[int, int] | None = None
        """The length and checksum of the file when it was last read or written; None if there was none."""

    def save(self, now: SavedState) -> None:
        """Bring the file up to date; if only inputs were added, they are appended.

        Raises Claimed, and writes nothing, if the file has changed since this object last read or wrote it.
        """
        there = self._read_signature()
        if there is not None and there != self._signature:
            raise JournalConflictError(self.path)
        head = now.build_header()
        old, self._header = self._header, None  # unknown until the file is written
        try:
            if there is not None and old == head and _starts_with(now.current.done, self._done):
                self._append("".join(one.to_line() for one in now.current.done[len(self._done) :]), there)
            else:
                self._write(now.dumps())
        except OSError:
            self._signature = self._read_signature()
            raise
        self._header, self._done = head, now.current.done

    def _append(self, text: str, there: tuple[int, int]) -> None:
        if text:
            get_storage().append(self.path, text)
            self._signature = compute_signature(text, there)

    def _write(self, text: str) -> None:
        get_storage().write(self.path, text)
        self._signature = compute_signature(text)

    def _read_signature(self) -> tuple[int, int] | None:
        """The length and checksum of the present file; None if there is none."""
        try:
            return compute_signature(get_storage().read(self.path))
        except FileNotFoundError:
            return None

    def read(self) -> JournalContents | None:
        """Read the file; None if there is none or it is empty. Raises OSError, SessionError."""
        try:
            text = get_storage().read(self.path)
        except FileNotFoundError:
            return None
        self._signature = compute_signature(text)
        return parse_journal(text)

    def back_up(self) -> str:
        """Copy the file next to itself under a free name, unless such a copy exists; return the copy's name.

        After that the file may be overwritten, whoever wrote it.
        """
        text = get_storage().read(self.path)
        self._signature = compute_signature(text)
        for name in iter_sibling_paths(self.path, "earlier"):
            try:
                if get_storage().read(name) == text:
                    return name
            except FileNotFoundError:
                get_storage().write(name, text)
                return name
        raise OSError(f"{self.path}: too many earlier sessions are kept beside it")

    def save_to_sibling(self, now: SavedState) -> AutosaveJournal:
        """Create a journal with the whole session in another file next to this one. Raises OSError."""
        for name in iter_sibling_paths(self.path, "other"):
            journal = AutosaveJournal(name)
            try:
                journal.save(now)
            except JournalConflictError:
                continue
            return journal
        raise OSError(f"{self.path}: too many other sessions are kept beside it")


def compute_signature(text: str, before: tuple[int, int] = (0, 0)) -> tuple[int, int]:
    """The length and checksum of a text; with `before`, those of the text with that mark plus this one."""
    data = text.encode("utf-8", "surrogatepass")
    return before[0] + len(data), zlib.crc32(data, before[1])


def iter_sibling_paths(path: str, why: str) -> Iterator[str]:
    """Possible names for further files next to `path`."""
    stem, dot, _ = path.rpartition(".hasim.jsonl")
    for number in range(1, 10_000):
        yield f"{stem}.{why}-{number}.hasim.jsonl" if dot else f"{path}.{why}-{number}"


def _starts_with(inputs: Sequence[SessionInput], beginning: Sequence[SessionInput]) -> bool:
    """Whether the inputs begin with these; compared by identity, as a session's inputs stay the same objects."""
    return len(inputs) >= len(beginning) and all(a is b for a, b in zip(inputs, beginning, strict=False))


__all__ = [
    "AutosaveJournal",
    "BranchLog",
    "JournalConflictError",
    "JournalContents",
    "SavedState",
    "SessionError",
    "drop_partial_line",
    "has_same_start",
    "parse_journal",
]
