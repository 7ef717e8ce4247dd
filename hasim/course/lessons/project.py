"""The final project, as the learner built it or as its sample solution builds it."""

from collections.abc import Iterator
from contextlib import suppress
from typing import Final

from hasim.course.learner.record import NotebookRecord
from hasim.course.lessons.checkpoints import parse_cells, replay_cells
from hasim.course.lessons.compiled import get_lesson
from hasim.export.script import ClusterScript, NothingToExportError, export_script
from hasim.replay.editions import copy_simulator
from hasim.replay.files.autosave_journal import has_same_start, parse_journal
from hasim.session import Session, SessionError

PROJECT: Final = get_lesson(10)


def export_own_project(record: NotebookRecord, tools: str, lang: str) -> ClusterScript | None:
    """Export the cluster in the record of the project's notebook, or return None if it has none.

    If the latest state cannot be exported, for example because the cluster is stopped, the best attempt is used.
    """
    for session in _iter_sessions(record, tools):
        with suppress(NothingToExportError):
            return export_script(session.world, tools, lang)
    return None


def _iter_sessions(record: NotebookRecord, tools: str) -> Iterator[Session]:
    """Replay and yield the record's sessions, and then its attempts, if they start from the project's cluster."""
    header = PROJECT.setups[tools].create_session("en").replay.header
    for text in (*record.sessions.values(), *record.attempts.values()):
        with suppress(SessionError):
            contents = parse_journal(text)
            if contents and has_same_start(contents.header, header):
                session = Session._from_header(copy_simulator(header, contents.header))
                for line in contents.done:
                    session.apply(line)
                yield session


def build_sample_project(tools: str) -> Session:
    """Return the cluster that the solutions of the project's steps build."""
    cells = parse_cells(PROJECT.get_checkpoints_path(tools).read_text(encoding="utf-8"))
    return replay_cells(cells[0].header, cells)
