"""Find the compiled form of an instructor's lesson, and the definitions of the activities to grade."""

from __future__ import annotations

from os import PathLike
from pathlib import Path

from hasim.course.activities.revisions import list_graded_ids, read_revisions
from hasim.course.errors import ExerciseError
from hasim.course.lessons.compiled import COMPILED_SUFFIX, STUDENT_COPY_KEY, Lesson, list_own_lessons, read_compiled
from hasim.course.lessons.registry import find_revisions, list_gradable_ids
from hasim.course.variants import Table


def find_compiled_file(path: str | PathLike[str]) -> Path:
    """Return the compiled lesson beside a source or a notebook. Return any other path unchanged."""
    file = Path(path)
    return file.with_suffix(COMPILED_SUFFIX) if file.suffix in (".md", ".ipynb") else file


def list_lessons_beside(path: str) -> list[Lesson]:
    """List the instructor's lessons in the folder of a file, or none if `path` is ""."""
    return list_own_lessons(Path(path).parent) if path else []


def load_exercise_file(path: str | PathLike[str]) -> Table:
    """Read the last build of a lesson. Raise OSError or ExerciseError."""
    compiled = read_compiled(find_compiled_file(path))
    if compiled.get(STUDENT_COPY_KEY):
        raise ExerciseError("this is a student copy; grade with the lesson from which you built it")
    return compiled


def find_newest_table(own_lesson: Table, name: str) -> Table:
    """Return the latest definition of an activity of an instructor's lesson or of the course, or {} if it has none."""
    revisions = read_revisions(own_lesson, name) or find_revisions(name)
    return next(reversed(revisions.values()), {})


def list_exam_ids(own_lesson: Table) -> list[str]:
    """List the activities of the course and of an instructor's lesson that are graded only for an exam number."""
    names = (*list_gradable_ids(), *list_graded_ids(own_lesson))
    return [name for name in names if find_newest_table(own_lesson, name).get("exam")]
