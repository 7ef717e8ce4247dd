"""``hasim grade``: grade the notebooks and session files of a class."""

import os
import sys
from argparse import ArgumentTypeError, Namespace
from collections.abc import Collection
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

from hasim.cli.arguments import CommandParser, make_number_type
from hasim.cli.console import (
    CommandError,
    ExitStatus,
    escape_control_characters,
    print_error,
    report_read_errors,
    report_write_errors,
    show_progress,
    use_utf8_output,
)
from hasim.cli.grade_upload import Upload, check_assignment
from hasim.cli.output_files import check_output
from hasim.cli.own_exercises import add_exercises_option, check_options
from hasim.course.grading.assignment import CPU_SECONDS, NO_LESSONS, GradingOptions, parse_lessons
from hasim.course.grading.autograde import GradeStatus
from hasim.course.grading.exercise_file import find_compiled_file
from hasim.course.grading.feedback_pages import format_page_mark, name_pages, render_feedback, translate_grades
from hasim.course.grading.gradebook import (
    BOM,
    LearnerGrades,
    format_gradebook,
    list_dropped_learners,
    list_notices,
    list_warnings,
    summarize_learning_gain,
)
from hasim.course.grading.report import ClassReport
from hasim.course.grading.roster import Roster, read_roster
from hasim.course.grading.runner import grade_class
from hasim.course.grading.submissions import ClassSubmissions, find_submissions
from hasim.course.grading.submitted_files import get_file_kind
from hasim.course.grading.tables import parse_table, read_table
from hasim.course.grading.workers import TIMEOUT_FACTOR
from hasim.course.lessons.registry import PRACTICE_EXAM
from hasim.host_files import read_allowed_mode, read_bytes, write_text
from hasim.i18n import translate

EXAMPLES = (
    "hasim grade submissions.zip --roster roster.csv --lessons 1-4,7 -o grades.csv",
    "hasim grade submissions.zip late --roster roster.xlsx --lessons 1-4,7",
    'hasim grade submissions.zip --roster canvas.csv --lessons 1 --assignment "Homework 1" -o grades.csv',
    "hasim grade submissions --exam 7",
    "hasim grade submissions --exercises week3.md",
)


def add_arguments(parser: CommandParser) -> None:
    """Define the arguments of the command."""
    parser.add_argument("paths", metavar="PATH", nargs="+", help="a folder, zip archive, or file with learners' work")
    parser.add_argument(
        "--roster", metavar="FILE", help="the learners: a list, a CSV or .xlsx file, or an export of Moodle or Canvas"
    )
    parser.add_argument("--encoding", metavar="NAME", default="", help="the roster's encoding, such as cp932")
    parser.add_argument("--assignment", metavar="NAME", help="the assignment in a Canvas export that gets the grades")
    parser.add_argument(
        "--lessons",
        metavar="NUMBERS",
        type=_parse_lessons,
        help=f"the assigned lessons, such as 1-4,7, or {NO_LESSONS} for only your own; other work is left out",
    )
    parser.add_argument("--exam", metavar="NUMBER", type=int, help="grade the exam with this number, not the exercises")
    parser.add_argument(
        "--seconds",
        type=make_number_type(int),
        default=CPU_SECONDS,
        help=f"CPU time limit per session; the timeout is {TIMEOUT_FACTOR} times as long (default: %(default)s)",
    )
    add_exercises_option(parser)
    parser.add_argument("-o", "--output", metavar="FILE", help="output file (default: standard output)")
    parser.add_argument("--replace", action="store_true", help="write the output even if it loses grades that it has")
    parser.add_argument(
        "--report", metavar="FILE", help="HTML class report (default: NAME.html if the output is NAME.csv)"
    )
    parser.add_argument(
        "--feedback", metavar="FOLDER", help="one HTML page per learner (default: NAME-feedback for NAME.csv)"
    )
    parser.add_language_option()
    statuses = "exit status: 0 all work graded, 2 a file has no owner or some work could not be graded"
    statuses += ", 73 the output would lose grades or cannot be written"
    parser.epilog = f"{statuses}\n\n{parser.epilog}"


def _parse_lessons(text: str) -> tuple[int, ...]:
    try:
        return parse_lessons(text)
    except ValueError as error:
        raise ArgumentTypeError(str(error)) from None


def run(args: Namespace) -> ExitStatus:
    """Write the gradebook and the files beside it. If the gradebook cannot be written, print it instead."""
    exam = PRACTICE_EXAM if args.exam == 0 else args.exam
    options = GradingOptions(exam, args.lang, args.seconds, tuple(args.exercises), args.lessons)
    check_options(options)
    roster = _load_roster(args)
    check_assignment(args, roster)
    report_path = args.report or _derive_path(args.output, ".html")
    feedback_folder = args.feedback or _derive_path(args.output, "-feedback")
    upload_path = _derive_path(args.output, "-upload.csv") if roster and roster.system else ""
    found = _collect_submissions(args, roster, [args.output, report_path, feedback_folder, upload_path])
    roster = _describe_learners(args, roster, found)
    sources = list({str(path) for submission in found.submissions for path in submission.files})
    sources += _list_own_inputs(args)
    _check_outputs([args.output, report_path, upload_path], sources)
    with show_progress("Grading") as progress:
        learners = grade_class(found.submissions, options, progress)
    report = ClassReport(learners, options)
    status = _report_problems(found, learners, args.lang)
    if summary := summarize_learning_gain(learners, args.lang):
        print(summary, file=sys.stderr)
    gradebook = format_gradebook(learners, report.max_points, args.lang)
    if args.output and not args.replace:
        _refuse_dropped_grades(gradebook, args.output, args.lang)
    if not _write_gradebook(gradebook, args.output, sources):
        return ExitStatus.CANNOT_WRITE
    if roster:
        upload = Upload(roster, options, upload_path, args.assignment)
        upload.write(learners, report.max_points, sources, has_unowned=bool(found.unowned))
    if report_path:
        with report_write_errors(report_path):
            write_text(report_path, report.to_html(), sources=sources)
        print(translate("class_report.written", args.lang, path=report_path), file=sys.stderr)
    elif sys.stderr.isatty():
        print(translate("class_report.offer", args.lang), file=sys.stderr)
    if feedback_folder:
        with show_progress("Translating feedback") as progress:
            translated = translate_grades(found.submissions, learners, options, progress)
        # A folder that the instructor has named may have the pages of another gradebook.
        is_shared = bool(args.feedback) and not args.replace
        _write_feedback(translated, report.max_points, feedback_folder, sources, is_shared=is_shared)
        print(translate("feedback_page.written", args.lang, path=feedback_folder), file=sys.stderr)
    return status


def _derive_path(output: str | None, ending: str) -> str:
    """Return the gradebook's path with `ending` in place of ``.csv``, or "" if it is not a CSV file."""
    stem, suffix = os.path.splitext(output or "")
    return stem + ending if suffix.lower() == ".csv" else ""


def _load_roster(args: Namespace) -> Roster | None:
    """Read the roster if there is one."""
    if not args.roster:
        if args.encoding:
            raise CommandError("--encoding applies only to --roster", ExitStatus.USAGE)
        return None
    with report_read_errors(args.roster, ValueError):
        return read_roster(args.roster, args.encoding)


def _describe_learners(args: Namespace, roster: Roster | None, found: ClassSubmissions) -> Roster | None:
    """Print who was taken as the class, and return the roster with only their entries."""
    if roster:
        roster = replace(roster, entries=[entry for entry in roster.entries if entry not in found.omitted])
    text = f"{args.roster}: {roster.describe(args.lang)}" if roster else found.describe_learners(args.lang)
    print(escape_control_characters(text), file=sys.stderr)
    return roster


def _list_own_inputs(args: Namespace) -> list[str]:
    """Return the paths of the instructor's input files."""
    compiled_files = [str(find_compiled_file(path)) for path in args.exercises]
    return [*args.exercises, *compiled_files, *filter(None, [args.roster])]


def _collect_submissions(args: Namespace, roster: Roster | None, outputs: list[str]) -> ClassSubmissions:
    """Read the work of the class. The instructor's inputs and outputs may be in the class folder."""
    # A file that could hold work stays an input, which no output may overwrite.
    exclude = _list_own_inputs(args) + [path for path in outputs if path and not get_file_kind(Path(path).name)]
    found = find_submissions(args.paths, args.lang, roster=roster.entries if roster else (), exclude=exclude)
    if not found.submissions:
        problem = "no notebooks, session files, or learner folders found"
        raise CommandError(f"{args.paths[0]}: {problem}", ExitStatus.NO_INPUT)
    return found


def _check_outputs(outputs: list[str], sources: list[str]) -> None:
    """Reject unusable output paths before the grading starts."""
    paths = list(filter(None, outputs))
    if len(set(map(os.path.realpath, paths))) < len(paths):
        raise CommandError("--report and --output must be different files", ExitStatus.USAGE)
    for path in paths:
        check_output(path, sources)


def _report_problems(found: ClassSubmissions, learners: list[LearnerGrades], lang: str) -> ExitStatus:
    """Print what was not counted, the errors in the exercises, and the warnings. Return the resulting exit status."""
    errors = {
        grade.remark for learner in learners for grade in learner.grades if grade.status is GradeStatus.EXERCISE_ERROR
    }
    warnings = list_warnings(learners, lang)
    for message in (*found.list_notices(lang), *list_notices(learners, lang), *sorted(errors), *warnings):
        print_error(message)
    if errors:
        return ExitStatus.INVALID_DATA
    return ExitStatus.INCONCLUSIVE if warnings or found.unowned or found.possible_groups else ExitStatus.OK


def _refuse_dropped_grades(gradebook: str, path: str, lang: str) -> None:
    """Raise a CommandError if the file at `path` has a grade that the new gradebook lacks."""
    earlier: list[list[str]] = []
    if os.path.isfile(path):
        with suppress(OSError, ValueError):  # It is no gradebook.
            earlier, _ = read_table(path)
    if names := list_dropped_learners(earlier, parse_table(gradebook)):
        message = translate("grade.would-drop", lang, path=path, names="; ".join(names))
        raise CommandError(message, ExitStatus.CANNOT_WRITE)


def _write_feedback(
    learners: list[tuple[LearnerGrades, str]],
    max_points: dict[str, int],
    folder: str,
    sources: list[str],
    *,
    is_shared: bool,
) -> None:
    """Write the pages. In a folder that `is_shared`, a page is replaced only by one with grades."""
    names = list(name_pages(learner.name for learner, _ in learners))
    with report_write_errors(folder):
        os.makedirs(folder, exist_ok=True)
        if not is_shared:
            _remove_old_pages(Path(folder), set(names))
    # Comparing every page with every source would take quadratic time.
    allowed_mode = read_allowed_mode(sources)
    real_sources = set(map(os.path.realpath, sources))
    for name, (learner, lang) in zip(names, learners, strict=True):
        path = os.path.join(folder, name)
        if is_shared and not learner.grades and os.path.exists(path):
            continue
        with report_write_errors(path):
            page = f"{render_feedback(learner, max_points, lang)}\n{format_page_mark(name)}"
            write_text(path, page, sources=real_sources & {os.path.realpath(path)}, allowed_mode=allowed_mode)


def _remove_old_pages(folder: Path, kept: Collection[str]) -> None:
    """Remove the other pages that an earlier run wrote. A page that the instructor has renamed stays."""
    for path in folder.glob("*.html"):
        content = b""
        if path.name not in kept:
            with suppress(OSError):
                content = read_bytes(str(path), regular_only=True)
        if content.endswith(format_page_mark(path.name).encode(errors="replace")):
            path.unlink()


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
