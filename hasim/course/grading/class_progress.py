"""The class progress table, built from the learners' autosaved sessions."""

import re
from collections.abc import Iterable
from dataclasses import dataclass
from io import StringIO
from typing import Any

from rich.console import Console
from rich.table import Table
from rich.text import Text

from hasim.core.errors import SessionError
from hasim.course.grading.autograde import MAX_INPUTS, SessionGrade
from hasim.course.lessons.progress import Progress
from hasim.i18n import translate
from hasim.replay.files.autosave_journal import parse_journal

_MAX_CELL_WIDTH, _MAX_PROBLEM_WIDTH = 40, 120
"""The maximum widths of a cell and of a problem description, in terminal columns."""
_MAX_TABLE_WIDTH = 500
"""More than all cells together, so that the table is never squeezed."""
_COLUMNS = ("idle", "learner", "notebook", "progress", "solved", "open", "last")


@dataclass(frozen=True, slots=True)
class SavedSessionFile:
    """A session file's base name, age in seconds, and grade."""

    name: str
    age: float
    grade: SessionGrade


@dataclass(frozen=True, slots=True)
class LearnerProgress:
    """A row of the progress table. `idle_minutes` is None if the learner has no sessions.

    `unsolved` lists started exercises that are not done, each with its misconception if one was detected.
    `problems` says which files could not be used, and why. `progress` is that of `notebook`.
    """

    learner: str
    idle_minutes: float | None = None
    notebook: str = ""
    solved: int = 0
    unsolved: tuple[str, ...] = ()
    last_action: str = ""
    problems: tuple[str, ...] = ()
    progress: Progress | None = None


def summarize_progress(learner: str, files: Iterable[SavedSessionFile], newest_text: str) -> LearnerProgress:
    """Summarize a learner's progress. `newest_text` is the content of the newest session file.

    Each exercise counts by its newest file, unless another one holds a passed task or the first answer to a quiz.
    """
    newest_first = sorted(files, key=lambda file: file.age)
    if not newest_first:
        return LearnerProgress(learner)
    by_exercise: dict[str, SessionGrade] = {}
    # The first file of each exercise wins. The stable sort puts final results first, and keeps the order of age.
    for file in sorted(newest_first, key=lambda file: not _is_final(file.grade)):
        if file.grade.exercise and not file.grade.status.is_inconclusive:
            by_exercise.setdefault(file.grade.exercise, file.grade)
    grades = by_exercise.values()
    unsolved = [
        f"{result.exercise}: {result.misconception}" if result.misconception else result.exercise
        for result in grades
        if not result.done
    ]
    newest = newest_first[0]
    notebook, _, _ = newest.name.partition(".")  # A session file's name starts with that of its notebook.
    return LearnerProgress(
        learner,
        idle_minutes=newest.age / 60,
        notebook=notebook,
        solved=sum(result.done for result in grades),
        unsolved=tuple(unsolved),
        last_action=_find_last_action(newest_text),
    )


def _is_final(grade: SessionGrade) -> bool:
    return grade.is_first_answer if grade.is_quiz else grade.done


def _find_last_action(text: str) -> str:
    """Return the last command, written file or fault in the text of a session file, or "" if it is unusable."""
    if text.count("\n") > MAX_INPUTS:  # Each line is an input, and a file this long is not graded either.
        return ""
    try:
        journal = parse_journal(text)
    except SessionError:
        return ""
    if journal is None:
        return ""
    for data in reversed(journal.done):  # The inputs that have not been undone.
        if description := _describe_input(data):
            return description
    return ""


def _describe_input(data: Any) -> str:
    if not isinstance(data, dict):
        return ""
    return str(data.get("run") or data.get("write") or data.get("fault") or "")


def format_progress_table(rows: Iterable[LearnerProgress], lang: str) -> str:
    """Format the progress table. Learners without sessions come first, then those idle the longest."""

    def rank(row: LearnerProgress) -> tuple[bool, float, str]:
        has_sessions = row.idle_minutes is not None
        idle_minutes = row.idle_minutes or 0
        return has_sessions, -idle_minutes, row.learner

    table = Table(box=None, pad_edge=False)
    for name in _COLUMNS:
        table.add_column(translate(f"class.{name}", lang), no_wrap=True)
    for row in sorted(rows, key=rank):
        cells = [*_format_row(row, lang), _format_problems(row, lang)]
        table.add_row(*map(Text, cells))  # A string would be read as markup.
    output = StringIO()
    Console(file=output, width=_MAX_TABLE_WIDTH, color_system=None, force_jupyter=False).print(table)
    return re.sub(" +$", "", output.getvalue(), flags=re.MULTILINE)


def _format_problems(row: LearnerProgress, lang: str) -> str:
    """Format the first problem, followed by the number of remaining problems."""
    if not row.problems:
        return ""
    first, *others = row.problems
    text = f"! {_truncate(first, _MAX_PROBLEM_WIDTH)}"
    if others:
        text += f" ({translate('explanation.more', lang, count=len(others))})"
    return text


def _format_row(row: LearnerProgress, lang: str) -> list[str]:
    if row.idle_minutes is None:
        return ["-", _truncate(row.learner), translate("class.nothing", lang), "", "", "", ""]
    progress = row.progress.render(lang) if row.progress else ""
    texts = [row.learner, row.notebook, progress, str(row.solved or ""), "; ".join(row.unsolved), row.last_action]
    return [f"{row.idle_minutes:.0f}", *map(_truncate, texts)]


def _truncate(text: str, width: int = _MAX_CELL_WIDTH) -> str:
    """Truncate text to the cell width and replace control characters, which could affect the terminal."""
    line = Text("".join(char if char.isprintable() else " " for char in text[: width + 1]))
    line.truncate(width, overflow="ellipsis")
    return line.plain
