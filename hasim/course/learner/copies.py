"""Decide between the record in a notebook and its other copies, such as the journals in the autosave folder.

Each record carries a version vector, which counts the changes that each kernel has made to it. A kernel counts under
a random ID, so the copies of one handout differ from their first change on.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any, Literal

from hasim.core.errors import SessionError
from hasim.course.learner.record import NotebookRecord
from hasim.replay.files.autosave_journal import parse_journal

Owner = Literal["this", "missing", "other"]
"""The notebook under whose name a copy was made: the one being opened, one that no longer exists, or another one."""
Age = Literal["newer", "older", "unknown"]


@dataclass(frozen=True, slots=True, eq=False)
class RecordCopy:
    """A copy of a record, and what is known about its origin."""

    record: NotebookRecord
    """The entries that are intact."""
    is_damaged: bool = False
    claimed: Mapping[str, int] = field(default_factory=dict)
    """The version that the copy states, which its entries may no longer match."""
    saved: Mapping[str, int] = field(default_factory=dict)
    """The last version that is known to have reached the notebook's file."""
    owner: Owner = "this"
    is_witnessed: bool = False
    """Whether the copy was made in the page that now has the notebook open, or in that page before a reload."""


@dataclass(frozen=True, slots=True)
class RecordChoice:
    """The copy to continue from, and what to do with the others. Any that are not listed must be left alone."""

    chosen: RecordCopy
    backups: list[RecordCopy]
    """The copies to back up and announce."""
    obsolete: list[RecordCopy]
    """The copies that can be deleted once the chosen one and the backups are stored."""


def choose_record(notebook: RecordCopy, copies: Sequence[RecordCopy]) -> RecordChoice:
    """Choose the notebook's record, or the one copy that continues exactly that work."""
    continuations = [copy for copy in copies if _continues(copy, notebook)]
    latest = [
        copy
        for copy in continuations
        if all(includes(copy.record.changes, other.record.changes) for other in continuations)
    ]
    chosen = latest[0] if latest else notebook

    backups = [notebook] if notebook.is_damaged else []
    obsolete = []
    related = [copy for copy in copies if _is_related(copy, notebook)]
    # Later versions come first, so that a backup makes its own predecessors obsolete.
    related.sort(key=lambda copy: sum(copy.record.changes.values()), reverse=True)
    for copy in related:
        if not copy.is_damaged and any(contains(kept.record, copy.record) for kept in (chosen, *backups)):
            obsolete.append(copy)
        else:
            backups.append(copy)
    return RecordChoice(chosen, backups, obsolete)


def _continues(copy: RecordCopy, notebook: RecordCopy) -> bool:
    """Return whether a copy is the notebook's own work, with changes that it has missed or entries that it has lost."""
    version = copy.record.changes
    notebook_version = notebook.claimed if notebook.is_damaged else notebook.record.changes
    if copy.owner != "this" or copy.is_damaged:
        return False
    if not notebook.is_damaged and version == notebook_version:
        return False
    # A kernel that the notebook has never heard of may have worked on another copy of the same handout.
    has_known_writers = copy.is_witnessed or version.keys() <= notebook_version.keys()
    # If a later version has been saved, this file is not the one that the copy was made for.
    is_same_file = includes(notebook_version, copy.saved)
    is_identified = bool(notebook_version) or not notebook.is_damaged
    return is_identified and has_known_writers and is_same_file and includes(version, notebook_version)


def _is_related(copy: RecordCopy, notebook: RecordCopy) -> bool:
    """Return whether a copy has the notebook's name, or may have been made before the notebook was renamed."""
    writers = notebook.record.changes.keys() | notebook.claimed.keys()
    shares_history = not writers.isdisjoint(copy.record.changes)
    return copy.owner == "this" or (copy.owner == "missing" and shares_history)


def includes(version: Mapping[str, int], other: Mapping[str, int]) -> bool:
    """Return whether a version has every change of another one."""
    return all(version.get(writer, 0) >= count for writer, count in other.items())


def contains(record: NotebookRecord, other: NotebookRecord) -> bool:
    """Return whether a record descends from another one, or has all of its entries."""
    if other.changes and includes(record.changes, other.changes):
        return True
    has_sessions = all(record.sessions.get(key, "").startswith(text) for key, text in other.sessions.items())
    return (
        has_sessions
        and other.large_sessions.items() <= record.large_sessions.items()
        and other.attempts.items() <= record.attempts.items()
        and other.answers.items() <= record.answers.items()
    )


def compare_age(record: NotebookRecord, other: NotebookRecord) -> Age:
    """Return whether a record is newer or older than another one. The clocks matter only if the two have diverged."""
    is_descendant, is_ancestor = contains(record, other), contains(other, record)
    if is_descendant != is_ancestor:
        return "newer" if is_descendant else "older"
    if not record.changed_at or not other.changed_at or record.changed_at == other.changed_at:
        return "unknown"
    return "newer" if record.changed_at > other.changed_at else "older"


def parse_copy(data: Any) -> RecordCopy:
    """Parse untrusted JSON data, in which None stands for a notebook without a record. Never raises."""
    if data is None:
        return RecordCopy(NotebookRecord())
    try:
        return _parse_record(data)
    except ValueError, RecursionError:
        return RecordCopy(NotebookRecord(), is_damaged=True)


def _parse_record(data: Any) -> RecordCopy:
    record = NotebookRecord.from_json(data)
    record.sessions = {key: text for key, text in record.sessions.items() if is_session_file(text)}
    record.attempts = {key: text for key, text in record.attempts.items() if is_session_file(text)}
    sections = {"sessions": record.sessions, "attempts": record.attempts, "answers": record.answers}
    is_damaged = any(data.get(name, {}) != section for name, section in sections.items())

    claimed = parse_version(data.get("changes"))
    changed_at = data.get("changed_at")
    record = replace(record, changes=claimed, changed_at=changed_at if type(changed_at) is int else 0)
    if not claimed or data.get("checksum") != record.compute_checksum():
        record = reset_history(record)  # It was written without the extension, edited, or damaged.
    return RecordCopy(record, is_damaged=is_damaged, claimed=claimed, saved=parse_version(data.get("saved")))


def reset_history(record: NotebookRecord) -> NotebookRecord:
    """Give a record of unknown origin a version that only a record with the same entries can have."""
    checksum = replace(record, changes={}).compute_checksum()
    return replace(record, changes={} if record.is_empty else {checksum: 1})


def parse_version(data: Any) -> dict[str, int]:
    """Return the valid counts of a version vector in untrusted JSON data."""
    counts = data if isinstance(data, dict) else {}
    return {writer: count for writer, count in counts.items() if type(count) is int and count > 0}


def is_session_file(text: str) -> bool:
    """Return whether a text can be read as a session file, apart from a partial last line."""
    try:
        return parse_journal(text) is not None
    except SessionError:
        return False
