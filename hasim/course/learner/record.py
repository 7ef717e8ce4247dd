"""The record of a learner's work, which is saved inside the notebook and graded when the notebook is submitted."""

import json
import re
from dataclasses import dataclass, field
from hashlib import sha256
from typing import Any, Final, NotRequired, TypedDict

from hasim.course.learner.screen import Screen, parse_screen
from hasim.replay.log.inputs import CHECKSUM_KEY

METADATA_KEY: Final = "hasim_record"
"""The key of the record in the notebook's metadata."""
MIME_TYPE: Final = "application/vnd.hasim.record+json"
"""The type of the invisible outputs that hold the record in front ends without hasim's extension."""
RECORD_SUFFIX: Final = ".record.json"
"""The suffix of the copy of a record in the autosave folder."""
PREDICTION_PREFIX: Final = "predict:"
"""The start of the key of each answer to a prediction."""
DONE_PREFIX: Final = "done:"
"""The start of the key that marks a card of a lesson as done."""
RECORD_VERSION: Final = 1
MAX_SESSION_CHARACTERS: Final = 2_000_000
"""Larger sessions are kept only in their autosave files, because the notebook is saved after every input."""
_CHECKSUM: Final = re.compile(rf', ?"{CHECKSUM_KEY}": ?"[^"]*"')


class RecordData(TypedDict):
    """A `NotebookRecord` as JSON data."""

    version: int
    sessions: dict[str, str]
    attempts: dict[str, str]
    answers: dict[str, Any]
    large_sessions: NotRequired[dict[str, str]]
    changes: NotRequired[dict[str, int]]
    checksum: NotRequired[str]
    changed_at: NotRequired[int]
    screen: NotRequired[Screen]
    ids: NotRequired[dict[str, str]]
    starts: NotRequired[dict[str, dict[str, int]]]


@dataclass(slots=True)
class NotebookRecord:
    """The sessions, frozen attempts and first answers of one notebook. Its contents are untrusted.

    Attributes
    ----------
    sessions : dict of str to str
        The latest session file of each Board.
    attempts : dict of str to str
        The session files of the best checked attempt at each task, and of the first answer to each quiz.
    answers : dict of str to object
        The first answer to each question that is not graded, such as a prediction, as JSON data.
    large_sessions : dict of str to str
        The digest of each session file that is too large for `sessions`.
    changes : dict of str to int
        The version vector: the number of changes that each kernel has made. See `hasim.course.learner.copies`.
    changed_at : int
        The time of the last change in Unix seconds, or 0 if it is unknown. A file's time changes when it is copied.
    screen : Screen
        The open Boards. It is replaced as a whole, and a change to it is not counted in `changes`.
    ids : dict of str to str
        The random ID that each attempt gets, and each session with its first input, by which a copy is recognized.
        One for the whole record would join all learners whose handout has a single input. Older records have none.
    starts : dict of str to dict
        For each session with an ID, the number of inputs that precede those of each kernel. It tells the inputs
        that came with a copy from those that were added to it. Older records have none.
    """

    sessions: dict[str, str] = field(default_factory=dict)
    attempts: dict[str, str] = field(default_factory=dict)
    answers: dict[str, Any] = field(default_factory=dict)
    large_sessions: dict[str, str] = field(default_factory=dict)
    changes: dict[str, int] = field(default_factory=dict, compare=False)
    changed_at: int = field(default=0, compare=False)
    screen: Screen = field(default_factory=parse_screen, compare=False)
    ids: dict[str, str] = field(default_factory=dict, compare=False)
    starts: dict[str, dict[str, int]] = field(default_factory=dict, compare=False)

    @property
    def is_empty(self) -> bool:
        """Whether the record has no entries."""
        return not (self.sessions or self.attempts or self.answers or self.large_sessions)

    @classmethod
    def from_json(cls, data: Any) -> NotebookRecord:
        """Parse the entries of `to_json`, skipping damaged ones. Raise ValueError if it has another format."""
        if not isinstance(data, dict) or data.get("version") != RECORD_VERSION:
            raise ValueError("the record is damaged or was written by a newer version of hasim")

        def read_section(name: str) -> dict[str, Any]:
            section = data.get(name)
            return dict(section) if isinstance(section, dict) else {}

        def read_files(name: str) -> dict[str, str]:
            return {key: text for key, text in read_section(name).items() if isinstance(text, str)}

        entries = read_files("sessions"), read_files("attempts"), read_section("answers"), read_files("large_sessions")
        starts = {
            key: {writer: count for writer, count in counts.items() if type(count) is int and count >= 0}
            for key, counts in read_section("starts").items()
            if isinstance(counts, dict)
        }
        return cls(*entries, screen=parse_screen(data.get("screen")), ids=read_files("ids"), starts=starts)

    @classmethod
    def from_notebook(cls, notebook: Any) -> NotebookRecord:
        """Extract the record from the JSON data of a notebook, without executing anything.

        The metadata takes precedence over outputs. Raises ValueError if the notebook or its record is invalid.
        """
        try:
            metadata = notebook.get("metadata", {})
            parts = [metadata[METADATA_KEY]] if METADATA_KEY in metadata else []
            for cell in notebook["cells"]:
                for output in cell.get("outputs", ()):
                    bundle = output.get("data", {})
                    if MIME_TYPE in bundle:
                        parts.append(bundle[MIME_TYPE])
        except AttributeError, KeyError, TypeError:
            raise ValueError("not a Jupyter notebook") from None
        record = cls()
        for part in parts:
            record.add_missing(cls.from_json(part))
        return record

    def to_json(self) -> RecordData:
        """Return the record as JSON data."""
        data: RecordData = {
            "version": RECORD_VERSION,
            "sessions": dict(self.sessions),
            "attempts": dict(self.attempts),
            "answers": dict(self.answers),
        }
        if self.large_sessions:
            data["large_sessions"] = dict(self.large_sessions)
        if self.changes:
            data["changes"] = dict(self.changes)
            data["checksum"] = self.compute_checksum()
        if self.changed_at:
            data["changed_at"] = self.changed_at
        if self.screen["boards"]:
            data["screen"] = self.screen
        if ids := {key: value for key, value in self.ids.items() if key in self.sessions or key in self.attempts}:
            data["ids"] = ids
        if starts := {key: dict(counts) for key, counts in self.starts.items() if key in ids}:
            data["starts"] = starts
        return data

    def note_inputs(self, key: str, text: str, writer: str) -> None:
        """Note where the inputs of the kernel `writer` start, before `text` replaces a session."""
        kept = count_common_inputs(self.sessions.get(key, ""), text)
        count = len(list_input_lines(text))
        # A kernel whose inputs have all been undone has no part in the session.
        starts = {other: start for other, start in self.starts.get(key, {}).items() if start < kept}
        if count > kept:
            starts.setdefault(writer, kept)
        self.starts[key] = starts

    def compute_checksum(self) -> str:
        """Return a digest of the entries and the version, which does not depend on the order of their keys."""
        parts = [self.sessions, self.attempts, self.answers, self.large_sessions, self.changes]
        return compute_digest(json.dumps(parts, sort_keys=True))

    def add_missing(self, other: NotebookRecord) -> None:
        """Add the entries of `other` whose keys this record lacks."""
        for own, added in (
            (self.sessions, other.sessions),
            (self.attempts, other.attempts),
            (self.answers, other.answers),
            (self.ids, other.ids),
        ):
            for key, value in added.items():
                own.setdefault(key, value)
        self.starts = other.starts | self.starts

    def select(self, *prefixes: str) -> NotebookRecord:
        """Return a record of the entries whose keys start with one of the prefixes."""

        def keep(section: dict[str, Any]) -> dict[str, Any]:
            return {key: value for key, value in section.items() if key.startswith(prefixes)}

        entries = keep(self.sessions), keep(self.attempts), keep(self.answers)
        return NotebookRecord(*entries, ids=keep(self.ids), starts=keep(self.starts))


def list_input_lines(text: str) -> list[str]:
    """Return the lines of a session file that follow its header."""
    return text.strip().split("\n")[1:]


def count_common_inputs(text: str, other: str) -> int:
    """Count the inputs with which two session files begin. Another version of hasim writes other checksums."""
    count = 0
    for line, other_line in zip(list_input_lines(text), list_input_lines(other), strict=False):
        if line != other_line and _CHECKSUM.sub("", line) != _CHECKSUM.sub("", other_line):
            break
        count += 1
    return count


def find_record_data(notebook: object) -> object:
    """Return the JSON data of the record in a notebook's metadata, or None. The notebook may be any JSON data."""
    metadata = notebook.get("metadata") if isinstance(notebook, dict) else None
    return metadata.get(METADATA_KEY) if isinstance(metadata, dict) else None


def sanitize_name(name: str) -> str:
    """Replace the dots and other characters in a notebook's name that cannot be part of an autosave file's name."""
    return re.sub(r"[^\w-]", "_", name)


def format_autosave_name(stem: str) -> str:
    """Return the start of the names of a notebook's autosave files, which differs for "a.b" and "a_b"."""
    name = sanitize_name(stem)
    return name if name == stem else f"{name}~{compute_digest(stem)[:8]}"


def compute_digest(text: str) -> str:
    """Return a short hash of a text, which reveals accidental changes."""
    return sha256(text.encode(errors="surrogatepass")).hexdigest()[:16]
