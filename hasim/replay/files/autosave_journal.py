"""The autosave file: a valid session file that is updated after every input.

New inputs are appended; any other change rewrites the file. Undone inputs, other branches, and replaced sessions are
stored in the header under ``kept``. A partial last line, left by a killed process, is dropped on reading. If another
process has modified the file, writing raises `JournalConflictError` instead of overwriting its session.
"""

import json
import zlib
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, NamedTuple, Protocol

from hasim.replay.editions import FIRST_SIMULATOR_KEY, RULES_KEY
from hasim.replay.log.inputs import AUTOSAVE_KEY, CHECKSUM_KEY, SessionInput, format_session_file, parse_session_file

FIRST_ANSWER_KEY = "first_answer"
"""The header key of the first answer to a quiz that the learner checked, which is the one that is graded."""
EDITION_KEY = "edition"
"""The header key of the tool, such as "pcs", in whose terms a quiz was asked. It is absent for crmsh."""
ATTEMPT_KEY = "attempt"
"""The header key of the help that a learner has had: the number of hints, and whether the solution was shown."""
RESULT_KEY = "verdict"
"""The header key of the last result of Check. It never earns points."""
OPEN_STEP_KEY = "open_step"
"""The session header key for the cell id of the unfinished step, and the number of inputs before that step."""
ACCEPTED_KEY = "accepted"
"""The header key for hashes of the configurations that correct answers have led to, by lesson position."""
WARNED_KEY = "warned"
"""The header key of the steps that passed with a warning: the lengths of the history before and after each, by id."""
VERSION_KEY = "version"
"""The header key of the version of hasim with which an attempt began."""
REVISION_KEY = "revision"
"""The header key of the revision of the exercise with which an attempt began."""
STAMP_KEYS = (VERSION_KEY, REVISION_KEY, RULES_KEY, FIRST_SIMULATOR_KEY)
LEARNER_KEYS = (
    "answer",
    OPEN_STEP_KEY,
    ACCEPTED_KEY,
    WARNED_KEY,
    FIRST_ANSWER_KEY,
    EDITION_KEY,
    ATTEMPT_KEY,
    RESULT_KEY,
)
"""Header keys for a learner's answers and results, which do not affect the initial world."""


@dataclass(frozen=True, slots=True)
class BranchLog:
    """The applied inputs of a branch, oldest first, and its undone inputs in redo order."""

    name: str
    done: tuple[SessionInput, ...] = ()
    undone: tuple[SessionInput, ...] = ()


class ReplacedSession(NamedTuple):
    """The file of a session that an adoption has replaced, and the number of inputs that were adopted instead."""

    text: str
    adopted_count: int


@dataclass(frozen=True, slots=True)
class SavedState:
    """All branches of a session, and the learner's predictions as JSON data."""

    header: Mapping[str, Any]
    current: BranchLog
    others: tuple[BranchLog, ...] = ()
    predictions: list[Any] = field(default_factory=list)
    replaced: tuple[ReplacedSession, ...] = ()

    def dumps(self) -> str:
        """Return the text of the session file."""
        return format_session_file(self.build_header(), self.current.done)

    def build_header(self) -> dict[str, Any]:
        """Return the header, including the autosave data."""
        extra: dict[str, Any] = {}
        if self.current.undone:
            extra["undone"] = [session_input.to_json() for session_input in self.current.undone]
        if self.others:
            extra["branch"] = self.current.name
            extra["others"] = [_serialize_branch(other) for other in self.others]
        if self.predictions:
            extra["predictions"] = self.predictions
        if self.replaced:
            extra["replaced"] = [list(session) for session in self.replaced]
        return {**self.header, AUTOSAVE_KEY: extra} if extra else dict(self.header)


def _serialize_branch(branch: BranchLog) -> dict[str, Any]:
    return {
        "name": branch.name,
        "done": [session_input.to_json() for session_input in branch.done],
        "undone": [session_input.to_json() for session_input in branch.undone],
    }


@dataclass(frozen=True, slots=True)
class JournalContents:
    """A parsed autosave file. `branches` maps names to (applied, undone) inputs as JSON data."""

    header: Mapping[str, Any]
    current_name: str
    branches: Mapping[str, tuple[tuple[Any, ...], tuple[Any, ...]]] = field(default_factory=dict)
    is_truncated: bool = False
    predictions: tuple[Any, ...] = ()
    checksums: tuple[Any, ...] = ()
    replaced: tuple[ReplacedSession, ...] = ()

    @property
    def done(self) -> tuple[Any, ...]:
        """The applied inputs of the current branch."""
        done, _ = self.branches[self.current_name]
        return done

    @property
    def learner_metadata(self) -> dict[str, Any]:
        """The header entries listed in `LEARNER_KEYS`."""
        return {name: self.header[name] for name in LEARNER_KEYS if name in self.header}

    @property
    def input_count(self) -> int:
        """The number of inputs in all branches, including undone ones."""
        return sum(len(done) + len(undone) for done, undone in self.branches.values())


def drop_partial_line(text: str) -> str:
    """Remove the last line if it is truncated."""
    complete, newline, rest = text.rpartition("\n")
    if not rest.strip():
        return text
    try:
        json.loads(rest)
    except ValueError, RecursionError:
        return complete + newline
    return text


def parse_journal(text: str) -> JournalContents | None:
    """Parse an autosave file. Return None if the header is truncated, and raise SessionError if it is invalid."""
    complete = drop_partial_line(text)
    if not complete.strip():
        return None
    header, rows = parse_session_file(complete)
    # The rows are the applied inputs of the current branch. Undone inputs and other branches are in the header.
    autosave_data = header.get(AUTOSAVE_KEY)
    if not isinstance(autosave_data, dict):
        autosave_data = {}
    current = str(autosave_data.get("branch", ""))
    done = tuple(data for _, data in rows)
    # Move the checksums out of the inputs. An invalid input is left for the replay to report.
    checksums = tuple(data.pop(CHECKSUM_KEY, "") if isinstance(data, dict) else "" for data in done)
    branches = {current: (done, _get_list(autosave_data, "undone"))}
    for other in _get_list(autosave_data, "others"):
        if isinstance(other, dict):
            branch_name = str(other.get("name", ""))
            branch_inputs = _get_list(other, "done"), _get_list(other, "undone")
            branches.setdefault(branch_name, branch_inputs)

    session_header = {name: value for name, value in header.items() if name != AUTOSAVE_KEY}
    is_truncated = complete != text
    return JournalContents(
        header=session_header,
        current_name=current,
        branches=branches,
        is_truncated=is_truncated,
        predictions=_get_list(autosave_data, "predictions"),
        checksums=checksums,
        replaced=tuple(_parse_replaced(_get_list(autosave_data, "replaced"))),
    )


def _parse_replaced(items: Sequence[Any]) -> Iterator[ReplacedSession]:
    for item in items:
        match item:
            case [str(text), int(adopted_count)]:
                yield ReplacedSession(text, adopted_count)


def _get_list(data: Mapping[str, Any], name: str) -> tuple[Any, ...]:
    """Return the items of the list under a key, or () if the value is missing or not a list."""
    value = data.get(name, [])
    return tuple(value) if isinstance(value, list) else ()


def has_same_start(first: Mapping[str, Any], second: Mapping[str, Any]) -> bool:
    """Return whether two headers describe the same initial world."""
    ignored = ("lang", *STAMP_KEYS, *LEARNER_KEYS, AUTOSAVE_KEY)
    first_start = {name: value for name, value in first.items() if name not in ignored}
    second_start = {name: value for name, value in second.items() if name not in ignored}
    return first_start == second_start


class JournalConflictError(Exception):
    """Another process has modified the autosave file."""


class Storage(Protocol):
    """An interface for reading and writing text by path. All methods raise OSError on failure."""

    def read(self, path: str) -> str:
        """Return the text at `path`."""

    def write(self, path: str, text: str) -> None:
        """Replace the text at `path` atomically."""

    def append(self, path: str, text: str) -> None:
        """Append to the text at `path`. A crash may leave a partial write."""


class AutosaveJournal:
    """An autosave file. After an OSError, the next `save` rewrites it completely."""

    def __init__(self, path: str, storage: Storage) -> None:
        self.path = path
        self._storage = storage
        self._header: dict[str, Any] | None = None
        self._done: tuple[SessionInput, ...] = ()
        self._signature: tuple[int, int] | None = None
        """The length and checksum of the file at the last read or write, or None if the file did not exist."""

    def save(self, state: SavedState) -> None:
        """Update the file. Raises JournalConflictError if it has changed since it was last read or written.

        If only inputs were added, they are appended. Any other change rewrites the file.
        """
        signature = self._read_signature()  # None if the file does not exist.
        if signature is not None and signature != self._signature:
            raise JournalConflictError(self.path)
        header = state.build_header()
        previous_header = self._header
        self._header = None  # The header is unknown until the file has been written.
        try:
            only_adds_inputs = previous_header == header and _starts_with(state.current.done, self._done)
            if signature is not None and only_adds_inputs:
                added = state.current.done[len(self._done) :]
                self._append("".join(session_input.to_line() for session_input in added), signature)
            else:
                self.write_text(state.dumps())
        except OSError:
            # A partial write of our own must not look like a conflict at the next save.
            self._signature = self._read_signature()
            raise
        self._header = header
        self._done = state.current.done

    def _append(self, text: str, signature: tuple[int, int]) -> None:
        if text:
            self._storage.append(self.path, text)
            self._signature = compute_signature(text, signature)

    def write_text(self, text: str) -> None:
        """Replace the file, whatever it contains. Raises OSError."""
        self._header = None
        self._storage.write(self.path, text)
        self._signature = compute_signature(text)

    def _read_signature(self) -> tuple[int, int] | None:
        """Return the signature of the file, or None if it does not exist."""
        try:
            return compute_signature(self._storage.read(self.path))
        except FileNotFoundError:
            return None

    def read(self) -> JournalContents | None:
        """Parse the file; return None if it is missing or empty. Raises OSError or SessionError."""
        return parse_journal(self.read_text())

    def read_text(self) -> str:
        """Return the text of the file, or "" if it is missing. Raises OSError."""
        try:
            text = self._storage.read(self.path)
        except FileNotFoundError:
            return ""
        self._signature = compute_signature(text)
        return text

    def back_up(self) -> str:
        """Copy the file to a sibling path and return that path, reusing an identical backup if one exists.

        The original file can then be overwritten.
        """
        text = self._storage.read(self.path)
        self._signature = compute_signature(text)
        for name in iter_sibling_paths(self.path, "earlier"):
            try:
                if self._storage.read(name) == text:
                    return name
            except FileNotFoundError:
                self._storage.write(name, text)
                return name
        raise OSError(f"{self.path}: too many earlier sessions are saved in this folder; delete some")

    def save_to_sibling(self, state: SavedState) -> AutosaveJournal:
        """Save to an unused sibling path and return its journal. Raises OSError."""
        for name in iter_sibling_paths(self.path, "other"):
            journal = AutosaveJournal(name, self._storage)
            try:
                journal.save(state)
            except JournalConflictError:
                continue
            return journal
        raise OSError(f"{self.path}: too many other sessions are saved in this folder; delete some")


def compute_signature(text: str, prefix: tuple[int, int] = (0, 0)) -> tuple[int, int]:
    """Return the length and CRC-32 of a string. `prefix` is the signature of any text that precedes it."""
    data = text.encode("utf-8", "surrogatepass")
    length, checksum = prefix
    return length + len(data), zlib.crc32(data, checksum)


def iter_sibling_paths(path: str, label: str) -> Iterator[str]:
    """Yield numbered variants of `path`."""
    stem, suffix, _ = path.rpartition(".hasim.jsonl")
    for number in range(1, 10_000):
        yield f"{stem}.{label}-{number}.hasim.jsonl" if suffix else f"{path}.{label}-{number}"


def _starts_with(inputs: Sequence[SessionInput], prefix: Sequence[SessionInput]) -> bool:
    """Return whether `inputs` starts with `prefix`, comparing by identity because inputs are never copied."""
    return len(inputs) >= len(prefix) and all(a is b for a, b in zip(inputs, prefix, strict=False))
