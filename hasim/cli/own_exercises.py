"""The ``--exercises`` option of ``hasim grade`` and ``hasim class``."""

from __future__ import annotations

import sys
from contextlib import redirect_stdout

from hasim.cli.arguments import CommandParser
from hasim.cli.console import report_read_errors
from hasim.course.errors import ExerciseError
from hasim.course.grading.exercise_file import load_exercise_file
from hasim.session import SessionError


def add_exercises_option(parser: CommandParser) -> None:
    """Add the ``--exercises`` option."""
    parser.add_argument(
        "--exercises",
        metavar="FILE",
        default="",
        help="Python file or notebook with your own exercises; it is executed, so never use a learner's copy",
    )


def validate_exercise_file(path: str, lang: str) -> list[str]:
    """Return the exercise ids in a file, or [] if `path` is empty. Raise CommandError if an exercise is invalid."""
    with report_read_errors(path, ExerciseError, SessionError), redirect_stdout(sys.stderr):
        exercises = load_exercise_file(path, lang) if path else []
    return [exercise.name for exercise in exercises]
