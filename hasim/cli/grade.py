"""``hasim grade``: grade the notebooks and session files of a class."""

import os
import sys
from argparse import ArgumentTypeError, Namespace
from dataclasses import replace
from pathlib import Path
from typing import NamedTuple

from hasim.cli.arguments import CommandParser, make_number_type
from hasim.cli.console import (
    CommandError,
    ExitStatus,
    escape_control_characters,
    print_error,
    report_read_errors,
    show_progress,
    use_utf8_output,
)
from hasim.cli.grade_outputs import (
    Output,
    Replacement,
    list_backups,
    plan_feedback,
    plan_gradebook,
    plan_report,
    write_outputs,
)
from hasim.cli.grade_upload import Upload, check_upload_options
from hasim.cli.output_files import check_output
from hasim.cli.own_exercises import add_exercises_option, check_options
from hasim.course.grading.assignment import CPU_SECONDS, NO_LESSONS, GradingOptions, parse_lessons
from hasim.course.grading.autograde import GradeStatus
from hasim.course.grading.exercise_file import find_compiled_file
from hasim.course.grading.feedback_pages import render_feedback, translate_grades
from hasim.course.grading.former_tasks import FormerTasks
from hasim.course.grading.gradebook import (
    BOM,
    LearnerGrades,
    format_gradebook,
    list_notices,
    list_warnings,
    summarize_learning_gain,
)
from hasim.course.grading.records import read_record
from hasim.course.grading.report import ClassReport
from hasim.course.grading.roster import Roster, read_roster
from hasim.course.grading.runner import grade_class
from hasim.course.grading.scores import add_aliases, add_former_names, build_scores
from hasim.course.grading.submissions import ClassSubmissions, find_submissions
from hasim.course.grading.submitted_files import get_file_kind
from hasim.course.grading.workers import TIMEOUT_FACTOR
from hasim.course.lessons.registry import PRACTICE_EXAM
from hasim.i18n import translate

EXAMPLES = (
    "hasim grade submissions.zip --roster roster.csv --lessons 1-4,7 -o grades.csv",
    "hasim grade submissions.zip late --roster roster.xlsx --lessons 1-4,7",
    'hasim grade submissions.zip --roster canvas.csv --lessons 1 --assignment "Homework 1" -o grades.csv',
    "hasim grade submissions --exam 7",
    "hasim grade submissions --exercises week3.md",
)


class _OutputPaths(NamedTuple):
    """Where the outputs go. The path of one that is not written is ""."""

    gradebook: str
    report: str
    feedback: str
    upload: str


def add_arguments(parser: CommandParser) -> None:
    """Define the arguments of the command."""
    parser.add_argument("paths", metavar="PATH", nargs="+", help="a folder, zip archive, or file with learners' work")
    parser.add_argument(
        "--roster", metavar="FILE", help="the learners: a list, a CSV or .xlsx file, or an export of Moodle or Canvas"
    )
    parser.add_argument("--encoding", metavar="NAME", default="", help="the roster's encoding, such as cp932")
    parser.add_argument("--assignment", metavar="NAME", help="the assignment in a Canvas export that gets the grades")
    parser.add_argument(
        "--upload-all", action="store_true", help="also upload the grades of learners who have a mark or are excused"
    )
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
    parser.add_argument(
        "--replace", action="store_true", help="replace files even if edits or points are lost, and keep backups"
    )
    parser.add_argument(
        "--report", metavar="FILE", help="HTML class report (default: NAME.html if the output is NAME.csv)"
    )
    parser.add_argument(
        "--feedback", metavar="FOLDER", help="one HTML page per learner (default: NAME-feedback for NAME.csv)"
    )
    parser.add_language_option()
    statuses = "exit status: 0 all work graded, 2 a file has no owner or some work could not be graded"
    statuses += ", 73 an output would lose edits or points, or cannot be written"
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
    check_upload_options(args, roster)
    paths = _choose_paths(args, roster)
    record = read_record(paths.gradebook) if paths.gradebook else None
    earlier = record.scores if record else ()
    if roster:
        roster = replace(roster, entries=add_aliases(roster.entries, earlier))
    found = _collect_submissions(args, roster, list(paths))
    roster = _describe_learners(args, roster, found)
    sources = list({str(path) for submission in found.submissions for path in submission.files})
    sources += _list_own_inputs(args)
    _check_outputs([paths.gradebook, paths.report, paths.upload], sources)
    with show_progress("Grading") as progress:
        learners = grade_class(found.submissions, options, progress)
    report = ClassReport(learners, options)
    status = _report_problems(found, learners, args.lang)
    if summary := summarize_learning_gain(learners, args.lang):
        print(summary, file=sys.stderr)
    scores = [build_scores(learner, ids, report.max_points) for learner, ids in zip(learners, found.ids, strict=True)]
    scores = add_former_names(scores, earlier)
    text = format_gradebook(learners, report.max_points, args.lang)
    gradebook = plan_gradebook(paths.gradebook, text, scores, paths.report, args.lang)
    others = []
    upload = Upload(args, roster, options, paths.upload) if roster else None
    if upload:
        upload.choose_rows(scores, report.max_points, has_unowned=bool(found.unowned))
        others += upload.plan(gradebook.review.scores, scores)
    if paths.report:
        others.append(plan_report(paths.report, report.to_html(), scores, args.lang))
    if paths.feedback:
        pages = _render_pages(found, learners, options, report.max_points)
        # A folder that the instructor has named may have the pages of another gradebook.
        is_shared = bool(args.feedback) and not args.replace
        others += plan_feedback(paths.feedback, pages, scores, args.lang, is_shared=is_shared)
    replacement = Replacement([gradebook, *others], scores, FormerTasks(options).renamed, args.lang)
    if not args.replace:
        replacement.refuse_losses()
    replacement.back_up(also=paths.gradebook if args.replace else "")
    if not _write_gradebook(gradebook, sources):
        return ExitStatus.CANNOT_WRITE
    replacement.print_changes()
    write_outputs(others, sources)
    _print_results(paths, upload, args.lang)
    return status


def _choose_paths(args: Namespace, roster: Roster | None) -> _OutputPaths:
    return _OutputPaths(
        args.output or "",
        args.report or _derive_path(args.output, ".html"),
        args.feedback or _derive_path(args.output, "-feedback"),
        _derive_path(args.output, "-upload.csv") if roster and roster.system else "",
    )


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
    exclude += list_backups(outputs)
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
    return ExitStatus.INCONCLUSIVE if warnings or found.unowned or found.other_users else ExitStatus.OK


def _render_pages(
    found: ClassSubmissions, learners: list[LearnerGrades], options: GradingOptions, max_points: dict[str, int]
) -> list[str]:
    """Return each learner's feedback, in their own language."""
    with show_progress("Translating feedback") as progress:
        translated = translate_grades(found.submissions, learners, options, progress)
    return [render_feedback(learner, max_points, lang) for learner, lang in translated]


def _print_results(paths: _OutputPaths, upload: Upload | None, lang: str) -> None:
    if upload:
        upload.print_result()
    if paths.report:
        print(translate("class_report.written", lang, path=paths.report), file=sys.stderr)
    elif sys.stderr.isatty():
        print(translate("class_report.offer", lang), file=sys.stderr)
    if paths.feedback:
        print(translate("feedback_page.written", lang, path=paths.feedback), file=sys.stderr)


def _write_gradebook(gradebook: Output, sources: list[str]) -> bool:
    """Write or print the gradebook, and return whether it went where the user wanted."""
    if gradebook.path:
        try:
            write_outputs([gradebook], sources)
            return True
        except CommandError as error:
            print_error(f"{error}; printing the table instead")
    text = gradebook.text or ""
    use_utf8_output()
    print(text.removeprefix(BOM) if sys.stdout.isatty() else text, end="")
    return not gradebook.path
