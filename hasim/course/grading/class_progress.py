"""The class progress table, built from the learners' autosaved sessions."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any

from hasim.core.errors import SessionError
from hasim.course.grading.autograde import MAX_INPUTS, SessionGrade
from hasim.course.lessons.progress import Progress
from hasim.i18n import translate
from hasim.i18n.display import measure_width
from hasim.replay.files.autosave_journal import parse_journal

_MAX_CELL_WIDTH, _MAX_PROBLEM_WIDTH = 40, 120
"""The maximum widths of a cell and of a problem description, in terminal columns."""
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

    ordered = sorted(rows, key=rank)
    headings = [translate(f"class.{name}", lang) for name in _COLUMNS]
    table = [headings, *(_format_row(row, lang) for row in ordered)]
    notes = ["", *(_format_problems(row, lang) for row in ordered)]
    columns = zip(*table, strict=True)
    widths = [max(map(measure_width, column)) for column in columns]
    lines = []
    for cells, note in zip(table, notes, strict=True):
        padded = map(_pad, cells, widths)
        lines.append("  ".join([*padded, note]).rstrip() + "\n")
    return "".join(lines)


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
    line = "".join(char if char.isprintable() else " " for char in text[: width + 1])
    while measure_width(line) > width:
        # Wide characters can make a line too wide even if it has no more characters than columns.
        kept = line[: width - 1] if len(line) > width else line[:-2]
        line = kept + "…"
    return line


def _pad(text: str, width: int) -> str:
    return text + " " * (width - measure_width(text))
