"""Find the compiled form of an instructor's lesson, and the definitions of the activities to grade."""

from collections.abc import Iterable, Sequence
from contextlib import suppress
from functools import cache
from os import PathLike
from pathlib import Path

from hasim.course.activities.revisions import list_graded_ids, read_revisions
from hasim.course.errors import ExerciseError
from hasim.course.lessons.compiled import COMPILED_SUFFIX, STUDENT_COPY_KEY, Lesson, list_own_lessons, read_compiled
from hasim.course.lessons.graded_work import SOURCE_KEY, hash_source
from hasim.course.lessons.registry import find_revisions, list_gradable_ids
from hasim.course.variants import Table
from hasim.host_files import read_text
from hasim.i18n import translate


def find_compiled_file(path: str | PathLike[str]) -> Path:
    """Return the compiled lesson beside a source or a notebook. Return any other path unchanged."""
    file = Path(path)
    return file.with_suffix(COMPILED_SUFFIX) if file.suffix in (".md", ".ipynb") else file


def list_lessons_beside(paths: Iterable[str]) -> list[Lesson]:
    """List the instructor's lessons in the folders of some files."""
    folders = dict.fromkeys(Path(path).parent for path in paths)
    return [lesson for folder in folders for lesson in list_own_lessons(folder)]


def load_exercise_file(path: str | PathLike[str]) -> Table:
    """Read the last build of a lesson. Raise OSError or ExerciseError."""
    compiled = read_compiled(find_compiled_file(path))
    if compiled.get(STUDENT_COPY_KEY):
        raise ExerciseError("this is a student copy; grade with the lesson from which you built it")
    return compiled


def list_unbuilt_changes(paths: Iterable[str], lang: str) -> list[str]:
    """Return a warning for each lesson whose source has changed since its last build."""
    warnings = []
    for compiled_file in map(find_compiled_file, paths):
        source = compiled_file.with_name(compiled_file.name.removesuffix(COMPILED_SUFFIX) + ".md")
        with suppress(OSError):  # Grading does not need the source.
            if _has_changed(source, compiled_file):
                warnings.append(translate("grade.not-built", lang, source=source))
    return warnings


def _has_changed(source: Path, compiled_file: Path) -> bool:
    # Copying a folder changes the times, so they decide only for a build that has no digest.
    if digest := read_compiled(compiled_file).get(SOURCE_KEY):
        return bool(digest != hash_source(read_text(str(source))))
    return source.stat().st_mtime > compiled_file.stat().st_mtime


def find_newest_table(own_lessons: Sequence[Table], name: str) -> Table:
    """Return the latest definition of an activity of an instructor's lessons or of the course, or {} if it has none."""
    own_revisions = (read_revisions(lesson, name) for lesson in own_lessons)
    revisions = next(filter(None, own_revisions), None) or find_revisions(name)
    return next(reversed(revisions.values()), {})


def list_exam_ids(own_lessons: Sequence[Table]) -> list[str]:
    """List the activities of the course and of an instructor's lessons that are graded only for an exam number."""
    own_ids = [name for lesson in own_lessons for name in list_graded_ids(lesson)]
    own_exam_ids = [name for name in own_ids if find_newest_table(own_lessons, name).get("exam")]
    return [*_list_builtin_exam_ids(), *own_exam_ids]


@cache
def _list_builtin_exam_ids() -> tuple[str, ...]:
    return tuple(name for name in list_gradable_ids() if find_newest_table([], name).get("exam"))
