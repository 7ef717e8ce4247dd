"""``hasim grade``: grade the notebooks and session files of a class."""

from __future__ import annotations

import os
import sys
from argparse import Namespace
from pathlib import Path

from hasim.cli.arguments import CommandParser, make_number_type
from hasim.cli.console import (
    CommandError,
    ExitStatus,
    print_error,
    report_write_errors,
    show_progress,
    use_utf8_output,
)
from hasim.cli.output_files import check_output
from hasim.cli.own_exercises import add_exercises_option, list_own_exercises
from hasim.course.grading.autograde import GradeStatus
from hasim.course.grading.exercise_file import find_compiled_file
from hasim.course.grading.feedback_pages import name_pages, render_feedback, translate_grades
from hasim.course.grading.gradebook import (
    BOM,
    LearnerGrades,
    format_gradebook,
    list_file_notices,
    list_warnings,
    summarize_learning_gain,
)
from hasim.course.grading.report import ClassReport, list_exam_tasks
from hasim.course.grading.roster import apply_roster, parse_roster
from hasim.course.grading.runner import CPU_SECONDS, TIMEOUT_FACTOR, GradingOptions, grade_class
from hasim.course.grading.submissions import find_submissions, flag_missing_submissions, list_omitted_submissions
from hasim.course.grading.submitted_files import LearnerSubmission
from hasim.course.lessons.registry import PRACTICE_EXAM
from hasim.host_files import read_text, write_text
from hasim.i18n import translate

EXAMPLES = (
    "hasim grade submissions -o grades.csv",
    "hasim grade submissions.zip --roster roster.csv",
    "hasim grade submissions --exam 7",
    "hasim grade submissions --exercises week3.md",
)


def add_arguments(parser: CommandParser) -> None:
    """Define the arguments of the command."""
    parser.add_argument(
        "paths", metavar="PATH", nargs="+", help="a folder or zip archive with one file or subfolder per learner"
    )
    parser.add_argument("--roster", metavar="FILE", help="a list or CSV file of the learners, each of whom gets a row")
    parser.add_argument("--exam", metavar="NUMBER", type=int, help="grade the exam with this number, not the exercises")
    parser.add_argument(
        "--seconds",
        type=make_number_type(int),
        default=CPU_SECONDS,
        help=f"CPU time limit per session; the timeout is {TIMEOUT_FACTOR} times as long (default: %(default)s)",
    )
    add_exercises_option(parser)
    parser.add_argument("-o", "--output", metavar="FILE", help="output file (default: standard output)")
    parser.add_argument(
        "--report", metavar="FILE", help="HTML class report (default: NAME.html if the output is NAME.csv)"
    )
    parser.add_argument(
        "--feedback", metavar="FOLDER", help="one HTML page per learner (default: NAME-feedback for NAME.csv)"
    )
    parser.add_language_option()
    parser.epilog = f"exit status: 0 all work graded, 2 some grades left blank\n\n{parser.epilog}"


def run(args: Namespace) -> ExitStatus:
    """Write the gradebook, the class report, and the feedback. If the gradebook cannot be written, print it instead."""
    options = GradingOptions(args.exam or PRACTICE_EXAM, args.lang, args.seconds, args.exercises)
    own = list_own_exercises(args.exercises)
    report_path = args.report or _derive_path(args.output, ".html")
    feedback_folder = args.feedback or _derive_path(args.output, "-feedback")
    submissions, skipped = _collect_submissions(args, feedback_folder)
    sources = _list_sources(args, submissions)
    _check_outputs(args.output, report_path, sources)
    own_files = {os.path.abspath(path) for path in (*sources, args.output, report_path) if path}
    skipped = [path for path in skipped if str(path) not in own_files]
    flag_missing_submissions(submissions, skipped + list_omitted_submissions(args.paths), args.lang)
    exam_tasks = list_exam_tasks(args.exam, own)
    with show_progress("Grading") as progress:
        learners = grade_class(submissions, options, exam_tasks, progress)
    report = ClassReport(learners, options, exam_tasks)
    for message in list_file_notices(learners, skipped, args.lang):
        print_error(message)
    status = _report_problems(args, learners)
    if summary := summarize_learning_gain(learners, args.lang):
        print(summary, file=sys.stderr)
    if not _write_gradebook(format_gradebook(learners, report.max_points, args.lang), args.output, sources):
        return ExitStatus.CANNOT_WRITE
    if report_path:
        with report_write_errors(report_path):
            write_text(report_path, report.to_html(), sources=sources)
        print(translate("class_report.written", args.lang, path=report_path), file=sys.stderr)
    elif sys.stderr.isatty():
        print(translate("class_report.offer", args.lang), file=sys.stderr)
    if feedback_folder:
        with show_progress("Writing feedback") as progress:
            translated = translate_grades(submissions, learners, options, exam_tasks, progress)
        _write_feedback(translated, report.max_points, feedback_folder, sources)
        print(translate("feedback_page.written", args.lang, path=feedback_folder), file=sys.stderr)
    return status


def _derive_path(output: str | None, ending: str) -> str:
    """Return the gradebook's path with `ending` in place of ``.csv``, or "" if it is not a CSV file."""
    stem, suffix = os.path.splitext(output or "")
    return stem + ending if suffix.lower() == ".csv" else ""


def _collect_submissions(args: Namespace, feedback_folder: str) -> tuple[list[LearnerSubmission], list[Path]]:
    """Return the submissions, matched to the roster if there is one, and the files that belong to no learner."""
    try:
        roster = parse_roster(read_text(args.roster)) if args.roster else []
    except ValueError as error:
        raise CommandError(f"{args.roster}: {error}", ExitStatus.INVALID_DATA) from error
    skipped: list[Path] = []
    submissions = [
        submission
        for submission in find_submissions(args.paths, args.lang, exclude=args.exercises, on_skip=skipped.append)
        if submission.files or submission.learner != Path(feedback_folder).name  # It may be in the class folder.
    ]
    if not submissions:
        problem = "no notebooks, session files, or learner folders found"
        raise CommandError(f"{args.paths[0]}: {problem}", ExitStatus.NO_INPUT)
    if roster:
        submissions = apply_roster(submissions, roster)
    return submissions, skipped


def _list_sources(args: Namespace, submissions: list[LearnerSubmission]) -> list[str]:
    """Return the paths of the input files, which no output may overwrite."""
    sources = list({str(path) for submission in submissions for path in submission.files})
    if args.exercises:
        sources += [args.exercises, str(find_compiled_file(args.exercises))]
    if args.roster:
        sources.append(args.roster)
    return sources


def _check_outputs(output: str | None, report_path: str, sources: list[str]) -> None:
    """Reject unusable output paths before the grading starts."""
    if output and report_path and os.path.realpath(output) == os.path.realpath(report_path):
        raise CommandError("--report and --output must be different files", ExitStatus.USAGE)
    for path in (output, report_path):
        if path:
            check_output(path, sources)


def _report_problems(args: Namespace, learners: list[LearnerGrades]) -> ExitStatus:
    """Print the errors in the exercises and the gradebook's warnings, and return the resulting exit status."""
    errors = {
        grade.remark for learner in learners for grade in learner.grades if grade.status is GradeStatus.EXERCISE_ERROR
    }
    for message in sorted(errors):
        print_error(f"{args.exercises}: {message}")
    warnings = list_warnings(learners, args.lang)
    for message in warnings:
        print_error(message)
    if errors:
        return ExitStatus.INVALID_DATA
    return ExitStatus.INCONCLUSIVE if warnings else ExitStatus.OK


def _write_feedback(
    learners: list[tuple[LearnerGrades, str]], max_points: dict[str, int], folder: str, sources: list[str]
) -> None:
    with report_write_errors(folder):
        os.makedirs(folder, exist_ok=True)
    for name, (learner, lang) in zip(name_pages(learner.name for learner, _ in learners), learners, strict=True):
        with report_write_errors(path := os.path.join(folder, name)):
            write_text(path, render_feedback(learner, max_points, lang), sources=sources)


def _write_gradebook(text: str, path: str | None, sources: list[str]) -> bool:
    """Write or print the gradebook, and return whether it went where the user wanted."""
    if path:
        try:
            write_text(path, text, sources=sources)
            return True
        except OSError as error:
            print_error(f"{path}: {error.strerror or error}; printing the table instead")
    use_utf8_output()
    print(text.removeprefix(BOM) if sys.stdout.isatty() else text, end="")
    return not path
