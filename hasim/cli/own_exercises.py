"""The ``--exercises`` option of ``hasim grade`` and ``hasim class``."""

from hasim.cli.arguments import CommandParser
from hasim.cli.console import CommandError, ExitStatus, print_error, report_read_errors
from hasim.course.errors import ExerciseError
from hasim.course.grading.assignment import GradingOptions
from hasim.course.grading.exercise_file import list_unbuilt_changes, load_exercise_file


def add_exercises_option(parser: CommandParser) -> None:
    """Add the ``--exercises`` option."""
    parser.add_argument(
        "--exercises",
        metavar="FILE",
        action="append",
        default=[],
        help="your own built lesson (.md or .lesson.json), never a learner's copy; can be repeated",
    )


def check_options(options: GradingOptions) -> None:
    """Raise CommandError for an unreadable lesson or an invalid assignment, and warn of a source that is not built."""
    for path in options.exercise_files:
        with report_read_errors(path, ExerciseError):
            load_exercise_file(path)
    try:
        options.check()
    except (ValueError, ExerciseError) as error:
        raise CommandError(str(error), ExitStatus.USAGE) from error
    for warning in list_unbuilt_changes(options.exercise_files, options.lang):
        print_error(warning)
