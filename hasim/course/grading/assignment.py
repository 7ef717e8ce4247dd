"""What a class was assigned: some of the lessons, an instructor's own, or the exam."""

import re
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import PurePath

from hasim.course.activities.revisions import list_graded_ids
from hasim.course.errors import ExerciseError
from hasim.course.grading.exercise_file import list_exam_ids, load_exercise_file
from hasim.course.lessons.compiled import load_builtin
from hasim.course.lessons.graded_work import list_present_ids
from hasim.course.lessons.selections import build_exam
from hasim.course.variants import Table

CPU_SECONDS = 10
"""The CPU time limit per session. A long real session takes one or two seconds."""
NO_LESSONS = "none"


@dataclass(frozen=True, slots=True)
class GradingOptions:
    """The exam number, remark language, CPU limit per session, instructor's own lessons, and assigned lessons.

    Unless the assignment `is_named`, everything but the exam is graded.
    """

    exam: int | None = None
    lang: str = "en"
    seconds: int = CPU_SECONDS
    exercise_files: tuple[str, ...] = ()
    lessons: tuple[int, ...] | None = None

    @property
    def is_named(self) -> bool:
        """Whether an exam, built-in lessons, or the instructor's own say what is graded."""
        return self.exam is not None or self.lessons is not None or bool(self.exercise_files)

    def check(self) -> None:
        """Raise ValueError if the assignment is contradictory or empty, and what `load_own_lessons` raises."""
        self.load_own_lessons()
        if self.lessons is not None and self.exam is not None:
            raise ValueError("grade the lessons and the exam in separate runs")
        if self.lessons is not None and not self.list_tasks():
            raise ValueError("the assignment has nothing to grade")

    def load_own_lessons(self) -> list[Table]:
        """Return the instructor's compiled lessons. Raise OSError or ExerciseError."""
        lessons = [load_exercise_file(path) for path in self.exercise_files]
        defined_by: dict[str, Table] = {}
        for lesson in lessons:
            for name in list_graded_ids(lesson):
                if defined_by.setdefault(name, lesson) != lesson:
                    raise ExerciseError(f"two different lessons define {name}")
        return lessons

    def list_own_tasks(self) -> list[str]:
        """List the graded activities that the instructor's lessons have now, including the built-in ones."""
        return [name for lesson in self.load_own_lessons() for name in list_present_ids(lesson)]

    def list_tasks(self) -> list[str]:
        """List the ids of the assigned activities in course order, or none if the assignment is not named."""
        if self.exam is not None:
            names = [*(task.name for task in build_exam(self.exam)), *self.list_own_tasks()]
        else:
            by_number = _list_ids_by_lesson()
            names = [name for number in self.lessons or () for name in by_number[number]] + self.list_own_tasks()
            exam_ids = list_exam_ids(self.load_own_lessons())
            names = [name for name in names if name not in exam_ids]
        return list(dict.fromkeys(names))

    def list_builtin_lessons(self) -> list[Table]:
        """List the assigned lessons of the course, as they are compiled."""
        prefixes = tuple(f"{number:02}-" for number in self.lessons or ())
        return [lesson for name, lesson in load_builtin().items() if name.startswith(prefixes)]

    def format_title(self) -> str:
        """Return a name for the assignment, such as "hasim lessons 1-4,7". It is the same in every language."""
        words = ["hasim"]
        if self.exam is not None:
            words += ["exam", str(self.exam)]
        if self.lessons:
            words += ["lessons" if len(self.lessons) > 1 else "lesson", _format_ranges(self.lessons)]
        own_names = {PurePath(path).name.partition(".")[0] for path in self.exercise_files}
        return " ".join([*words, *sorted(own_names)])


def parse_lessons(text: str) -> tuple[int, ...]:
    """Return the numbers in a text such as "1-4,7". Raise ValueError unless each is a lesson with graded work."""
    if text == NO_LESSONS:
        return ()
    numbers: set[int] = set()
    for item in text.split(","):
        match = re.fullmatch(r"\s*(\d{1,3})\s*(?:[-–]\s*(\d{1,3})\s*)?", item)
        span = range(int(match[1]), int(match[2] or match[1]) + 1) if match else ()
        if not span:
            raise ValueError(f"expected lesson numbers such as 1-4,7, got {text!r}")
        numbers.update(span)
    return check_lessons(numbers)


def check_lessons(numbers: Iterable[int]) -> tuple[int, ...]:
    """Return the numbers in order. Raise ValueError unless each is a lesson with graded work."""
    ordered = tuple(sorted(set(numbers)))
    known = _list_ids_by_lesson()
    for number in ordered:
        if number not in known:
            raise ValueError(f"lesson {number} has no homework; choose from {_format_ranges(known)}, or use --exam")
    return ordered


def _list_ids_by_lesson() -> dict[int, list[str]]:
    """Return the homework of each built-in notebook that has some, by its number."""
    exam_ids = list_exam_ids([])
    by_number = {}
    for name, lesson in load_builtin().items():
        number, _, _ = name.partition("-")
        if number.isdigit() and (ids := [each for each in list_present_ids(lesson) if each not in exam_ids]):
            by_number[int(number)] = ids
    return by_number


def _format_ranges(numbers: Iterable[int]) -> str:
    runs: list[list[int]] = []
    for number in numbers:
        if runs and runs[-1][-1] == number - 1:
            runs[-1].append(number)
        else:
            runs.append([number])
    return ",".join(f"{run[0]}-{run[-1]}" if len(run) > 1 else str(run[0]) for run in runs)
