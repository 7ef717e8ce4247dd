"""Decide which autosave files in a submission count, by the rule with which a notebook resumes."""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from pathlib import PurePath

from hasim.course.learner.copies import RecordCopy, choose_record
from hasim.course.learner.record import RECORD_SUFFIX, NotebookRecord, compute_digest, format_autosave_name
from hasim.host_files import HIDDEN_FOLDER

SESSION_SUFFIX, NOTEBOOK_SUFFIX = ".jsonl", ".ipynb"


@dataclass(frozen=True, slots=True)
class SubmittedFile:
    """A notebook, journal, or session file. `kind` is its suffix, and `modified` its time in Unix seconds."""

    path: PurePath
    kind: str
    modified: float
    work: NotebookRecord
    """The entries to grade."""
    copy: RecordCopy
    """The record by which a notebook or a journal is compared with other copies."""


def select_work(files: Sequence[SubmittedFile], notebooks: Sequence[PurePath]) -> list[SubmittedFile]:
    """Return the files that count, each with the work that it contributes.

    An autosave folder beside one of the `notebooks` counts only where it continues a notebook's record, because
    another learner's kernel may have written to it. Any other file was submitted by itself, and counts.
    """
    autosave_folders = {notebook.parent / HIDDEN_FOLDER for notebook in notebooks}
    selected = []
    for file in files:
        if file.kind == NOTEBOOK_SUFFIX:
            autosaves = [other for other in files if other.path.parent == file.path.parent / HIDDEN_FOLDER]
            selected += _resume_notebook(file, autosaves)
        elif autosave_folders.isdisjoint(file.path.parents):
            # The files beside a journal have the same sessions, each with its own modification time.
            is_journal = file.kind == RECORD_SUFFIX
            selected.append(replace(file, work=replace(file.work, sessions={})) if is_journal else file)
    return selected


def _resume_notebook(notebook: SubmittedFile, autosaves: Sequence[SubmittedFile]) -> list[SubmittedFile]:
    """Return a notebook with the work that it would resume, followed by the Boards' files that have that work."""
    prefix = f"{format_autosave_name(notebook.path.stem)}."
    journals = [file.copy for file in autosaves if file.kind == RECORD_SUFFIX and file.path.name.startswith(prefix)]
    chosen = choose_record(notebook.copy, journals).chosen
    work = notebook.work if chosen is notebook.copy else chosen.record

    # A record has only the digest of a large session, and does not say when each session was last used.
    digests = {*map(compute_digest, work.sessions.values()), *chosen.record.large_sessions.values()}
    boards = [
        file
        for file in autosaves
        if file.kind == SESSION_SUFFIX and digests.issuperset(map(compute_digest, file.work.sessions.values()))
    ]
    return [replace(notebook, work=work), *boards]
