"""The ``--exercises`` option of ``hasim grade`` and ``hasim class``."""

from __future__ import annotations

from hasim.cli.arguments import CommandParser
from hasim.cli.console import report_read_errors
from hasim.course.activities.revisions import list_graded_ids
from hasim.course.errors import ExerciseError
from hasim.course.grading.exercise_file import load_exercise_file


def add_exercises_option(parser: CommandParser) -> None:
    """Add the ``--exercises`` option."""
    parser.add_argument(
        "--exercises",
        metavar="FILE",
        default="",
        help="your own built lesson (.md or .lesson.json); never use a learner's copy",
    )


def list_own_exercises(path: str) -> list[str]:
    """Return the graded ids of a lesson, or [] if `path` is empty. Raise CommandError if it cannot be read."""
    with report_read_errors(path, ExerciseError):
        return list_graded_ids(load_exercise_file(path)) if path else []
