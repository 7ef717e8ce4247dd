"""Find the learner's copies of the lessons by what they say about themselves, whatever their files are called."""

import json
from collections.abc import Iterable, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Final, NamedTuple

from hasim.course.learner.copies import parse_copy
from hasim.course.learner.record import DONE_PREFIX, NotebookRecord, find_record_data
from hasim.course.lessons.compiled import EXAM, GUIDED_NOTEBOOKS, Edition, Lesson
from hasim.course.lessons.notebooks import parse_edition, read_lesson_name
from hasim.course.lessons.progress import list_cards
from hasim.host_files import read_bytes

NOTEBOOK_PATTERN = "[!.]*.ipynb"
COURSEWORK: Final[dict[str, Lesson]] = {lesson.name: lesson for lesson in (*GUIDED_NOTEBOOKS, EXAM)}
"""The notebooks that a learner returns to, by name. A visit to another one, such as a demo, leaves the place as is."""


class SavedLesson(NamedTuple):
    """A copy of a built-in notebook. `changed_at` is the time of its last work in Unix seconds."""

    path: Path
    name: str
    edition: Edition
    record: NotebookRecord
    changed_at: float

    @property
    def has_work(self) -> bool:
        """Whether the learner has changed a cluster or given an answer in it."""
        return not self.record.is_empty

    @property
    def done_keys(self) -> list[str]:
        """The record keys of its finished cards."""
        return list(self.record.select(DONE_PREFIX).answers)

    @property
    def is_finished(self) -> bool:
        """Whether it is a lesson whose last card is done. The exam has no last card: its tasks have no order."""
        if self.name == EXAM.name or self.name not in COURSEWORK:
            return False
        *_, last_key = list_cards(COURSEWORK[self.name]).values()
        return last_key in self.record.answers


def read_saved_lessons(paths: Iterable[Path]) -> list[SavedLesson]:
    """Return the lessons among some notebooks: first the blank ones, and then the others with the latest work last."""
    lessons = []
    for path in sorted(paths):
        with suppress(OSError, ValueError, RecursionError):  # Damaged files must not keep the learner from the others.
            notebook = json.loads(read_bytes(str(path), regular_only=True))
            name = read_lesson_name(notebook) or path.with_suffix("")
            record = parse_copy(find_record_data(notebook)).record
            if edition := parse_edition(name.parent.name):
                lessons.append(SavedLesson(path, name.name, edition, record, record.changed_at or path.stat().st_mtime))
    return sorted(lessons, key=lambda lesson: (lesson.has_work, lesson.changed_at))


def find_latest_coursework(lessons: Sequence[SavedLesson]) -> SavedLesson | None:
    """Return the lesson or exam that was worked on last, given the result of `read_saved_lessons`."""
    return next((saved for saved in reversed(lessons) if saved.has_work and saved.name in COURSEWORK), None)


def list_renamed(folder: Path, names: Iterable[str]) -> list[Path]:
    """List the notebooks in a folder that have none of these names. A browser's file system is too slow to read all."""
    known = set(names)
    return [path for path in folder.glob(NOTEBOOK_PATTERN) if path.stem not in known]
