"""``hasim class``: show each learner's progress, from the autosaved sessions."""

import time
from argparse import Namespace
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import replace

from rich.console import Console

from hasim.cli.arguments import CommandParser, make_number_type
from hasim.cli.console import (
    ExitStatus,
)
from hasim.cli.own_exercises import add_exercises_option, check_options
from hasim.course.grading.assignment import CPU_SECONDS, GradingOptions
from hasim.course.grading.autograde import GradeStatus, SessionGrade
from hasim.course.grading.autosaves import SESSION_SUFFIX
from hasim.course.grading.class_progress import (
    LearnerProgress,
    SavedSessionFile,
    format_progress_table,
    summarize_progress,
)
from hasim.course.grading.exercise_file import list_lessons_beside
from hasim.course.grading.runner import SessionGrader
from hasim.course.grading.submissions import find_submissions
from hasim.course.grading.submitted_files import LearnerSubmission, SubmittedSession
from hasim.course.grading.workers import TIMEOUT_FACTOR
from hasim.course.lessons.compiled import Lesson, load_builtin
from hasim.course.lessons.progress import count_started

WATCH_INTERVAL_SECONDS = 15
"""Seconds between updates with ``--watch``."""

EXAMPLES = (
    "hasim class autosaves",
    "hasim class autosaves --watch",
)


def add_arguments(parser: CommandParser) -> None:
    """Define the arguments of the command."""
    parser.add_argument(
        "folder", metavar="FOLDER", help="a folder with one subfolder of autosaved sessions per learner"
    )
    parser.add_argument(
        "--watch", action="store_true", help=f"update every {WATCH_INTERVAL_SECONDS} seconds until you press Ctrl+C"
    )
    parser.add_argument(
        "--exam", metavar="NUMBER", type=int, help="report work under any other exam number (default: accept any)"
    )
    parser.add_argument(
        "--seconds",
        type=make_number_type(int),
        default=CPU_SECONDS,
        help=f"CPU time limit per session; the timeout is {TIMEOUT_FACTOR} times as long (default: %(default)s)",
    )
    add_exercises_option(parser)
    parser.add_language_option()


def run(args: Namespace) -> ExitStatus:
    """Print the progress table once, or repeatedly with ``--watch``."""
    options = GradingOptions(args.exam, args.lang, args.seconds, tuple(args.exercises))
    check_options(options)
    own = list_lessons_beside(args.exercises)
    grader = SessionGrader(options)
    with suppress(KeyboardInterrupt):
        while True:
            submissions = find_submissions([args.folder], args.lang, exclude=args.exercises).submissions
            rows = [
                _summarize_submission(submission, grades, own)
                for submission, grades in zip(submissions, grader.grade_all(submissions), strict=True)
            ]
            if args.watch:
                Console().clear()
            print(format_progress_table(rows, args.lang), end="", flush=True)
            if not args.watch:
                break
            time.sleep(WATCH_INTERVAL_SECONDS)
    return ExitStatus.OK


def _summarize_submission(
    submission: LearnerSubmission, grades: Mapping[SubmittedSession, SessionGrade], own: list[Lesson]
) -> LearnerProgress:
    """Build a learner's row from the sessions and their grades."""
    now = time.time()
    sessions = submission.sessions[::-1]  # A notebook's present sessions then precede its checked attempts.
    # Only autosave files show which of a notebook's sessions was used last.
    newest = max(sessions, key=lambda item: (item.name.endswith(SESSION_SUFFIX), item.modified), default=None)
    files = [
        SavedSessionFile(item.name, max(0, now - item.modified), grades.get(item, SessionGrade("")))
        for item in sessions
    ]
    text = newest.text if newest else ""
    problems = [
        f"{item.name}: {grade.remark}"
        for item, grade in grades.items()
        if grade.status not in (GradeStatus.GRADED, GradeStatus.UNANSWERED)
    ]
    problems += dict.fromkeys(
        f"{each.exercise}: {each.revision_remark}" for each in grades.values() if each.revision_remark
    )
    row = summarize_progress(submission.learner, files, text)
    started = count_started(submission.done_keys, own)
    # The name of a file can have additions, such as the learner's name or the edition.
    lesson = max((name for name in started if name in row.notebook), key=len, default="")
    if not lesson and len(started) == 1 and not any(name in row.notebook for name in load_builtin()):
        (lesson,) = started  # The notebook has been renamed.
    problems = [*submission.remarks, *problems]
    return replace(row, notebook=lesson or row.notebook, progress=started.get(lesson), problems=tuple(problems))
