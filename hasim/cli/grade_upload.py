"""The part of ``hasim grade`` that makes the file for Moodle or Canvas, and says what to do with it."""

import sys
from argparse import Namespace
from collections.abc import Mapping, Sequence
from functools import partial

from hasim.cli.console import CommandError, ExitStatus, escape_control_characters, print_error
from hasim.cli.grade_outputs import Output, plan_table
from hasim.course.grading.assignment import GradingOptions
from hasim.course.grading.file_names import CANVAS, MOODLE
from hasim.course.grading.gradebook import is_in_total, sum_points
from hasim.course.grading.records import Record, Review
from hasim.course.grading.roster import Roster
from hasim.course.grading.roster_columns import Row
from hasim.course.grading.saved_tables import compare_rows, format_cells
from hasim.course.grading.scores import Scores, match_learners
from hasim.course.grading.upload import (
    NoUploadError,
    UploadLayout,
    UploadRow,
    build_upload,
    find_layout,
    format_upload,
    has_unknown_dates,
    infer_written_rows,
    list_assignments,
    list_rows,
    match_assignments,
)
from hasim.i18n import translate


def check_upload_options(args: Namespace, roster: Roster | None) -> None:
    """Reject the options that do not fit the roster. ``--assignment`` must name one assignment of a Canvas export."""
    if args.upload_all and not (roster and roster.system):
        raise CommandError("--upload-all applies only if --roster is an export of Moodle or Canvas", ExitStatus.USAGE)
    if args.assignment is None:
        return
    if not roster or roster.system != CANVAS:
        raise CommandError("--assignment applies only if --roster is a Canvas gradebook export", ExitStatus.USAGE)
    names = list_assignments(roster)
    matches = [name for name in match_assignments(roster, args.assignment) if name in names]
    if len(matches) != 1:
        problem = "names several assignments" if matches else "names no assignment"
        choices = _quote(matches or names) or "none"
        raise CommandError(f'--assignment "{args.assignment}" {problem}; the export has {choices}', ExitStatus.USAGE)


class Upload:
    """The file for a roster, with the grades of the learners whose cell in the export is empty.

    `path` is "" if it has no place. Call `choose_rows` first.
    """

    def __init__(self, args: Namespace, roster: Roster, options: GradingOptions, path: str) -> None:
        self._roster = roster
        self._options = options
        self._path = path
        self._assignment: str | None = args.assignment
        self._sends_all: bool = args.upload_all
        self._layout: UploadLayout | None = None
        self._rows: list[UploadRow] = []
        self._sent: list[UploadRow] = []
        self._table: list[Row] = []
        self._obstacle = ""
        self._repeated_count = 0
        self._is_kept = False

    def choose_rows(self, scores: Sequence[Scores], max_points: Mapping[str, int], *, has_unowned: bool) -> None:
        """Decide whose grades are sent, or why there is no file. `scores` is in the order of the roster."""
        try:
            title = self._assignment or self._options.format_title()
            self._layout = find_layout(self._roster, title, sum_points(max_points))
            self._check_totals(scores, max_points, has_unowned=has_unowned)
        except NoUploadError as error:
            self._obstacle = str(error)
            return
        self._rows = list_rows(self._roster, dict(enumerate(scores)), self._layout)
        self._sent = [row for row in self._rows if row.is_open or (self._sends_all and not row.is_unchanged)]
        if self._sent:
            self._table = build_upload(self._roster, self._sent, self._layout)
        else:
            self._obstacle = "upload.all-marked"

    def _check_totals(self, scores: Sequence[Scores], max_points: Mapping[str, int], *, has_unowned: bool) -> None:
        """Raise NoUploadError if the totals are not fit for an upload."""
        assigned = self._options.list_tasks()
        is_named = all(task in assigned for task in max_points if is_in_total(task))
        if has_unowned:
            raise NoUploadError("upload.no-owner")
        if not (is_named and sum_points(max_points)):
            raise NoUploadError("upload.no-assignment")
        if all(learner.total is None for learner in scores):
            raise NoUploadError("upload.no-grades")
        if not self._path:
            raise NoUploadError("upload.no-output")

    def plan(self, earlier: Sequence[Scores], scores: Sequence[Scores]) -> list[Output]:
        """Return the file to write, or that of an earlier run to remove. `earlier` has the points of that run."""
        if not self._path:
            return []
        by_index = {index: earlier[old_index] for old_index, index in match_learners(earlier, scores).items()}
        text = format_upload(self._table) if self._table else None
        review = partial(self._review, earlier=by_index)
        output = plan_table(self._path, text, Record(rows=self._table), review, self._options.lang)
        self._is_kept = text is None and bool(output.review.edits)
        return [] if self._is_kept else [output]

    def _review(self, saved: list[Row], record: Record | None, earlier: Mapping[int, Scores]) -> Review | None:
        """Compare the saved upload with what hasim has written. A deleted row says not to send that grade."""
        written = record.rows if record else []
        if not record and self._layout:
            rows = [*list_rows(self._roster, earlier, self._layout), *self._rows]
            written = infer_written_rows(saved, self._roster, rows, self._layout)
        if not written:
            return None
        lang = self._options.lang
        changed, missing = compare_rows(saved, written)
        added, _ = compare_rows(changed, self._table)
        # A row that was only changed still has its learner's ID, in whichever column.
        changed_cells = {cell for row in changed for cell in row}
        deleted = [row for row in missing if self._get_user(row) not in changed_cells]
        if self._rows:  # Otherwise, this run has no upload, and a later one may send any of them.
            deleted = list(filter(self._is_sent, deleted))
        edits = [translate("regrade.row", lang, row=format_cells(row)) for row in added]
        edits += [translate("regrade.deleted", lang, row=format_cells(row)) for row in deleted]
        self._repeated_count = sum(map(self._is_sent, written))
        return Review(edits=edits, is_doubtful=not record and saved != self._table)

    def _is_sent(self, row: Row) -> bool:
        """Return whether the new file has the learner in a row of an earlier one."""
        return any(self._get_user(row) == sent.entry.cells[self._roster.user_column] for sent in self._sent)

    def _get_user(self, row: Row) -> str:
        """Return the ID in a row of an upload."""
        column = self._layout.before.index(self._roster.user_column) if self._layout else 0
        return row[column] if column < len(row) else ""

    def print_result(self) -> None:
        """Print the next step, or why there is no file, and whose marks differ from their grades."""
        lang = self._options.lang
        if self._layout and not self._obstacle:
            self._print_next_steps(self._layout)
        elif self._roster.system:
            print_error(translate("upload.none", lang, reason=translate(self._obstacle, lang)))
        else:  # Most such rosters are not meant for an upload, so this is no warning.
            self._say("upload.none", reason=translate(self._obstacle, lang))
        if self._is_kept:
            self._say("upload.kept", path=self._path)
        differences = [
            f"{row.entry.label} ({row.mark or translate('upload.locked', lang)} -> {row.grade})"
            for row in self._rows
            if not (row.is_open or row.is_unchanged)
        ]
        if differences:
            self._say("upload.replaces" if self._sends_all else "upload.left-out", names="; ".join(differences))

    def _print_next_steps(self, layout: UploadLayout) -> None:
        self._say("upload.written", path=self._path, count=len(self._sent))
        if self._repeated_count:
            self._say("upload.repeated", count=self._repeated_count)
        self._say(f"upload.next.{self._roster.system}", name=layout.heading, maximum=f"{layout.maximum:g}")
        if has_unknown_dates(self._sent, layout):
            self._say("upload.unknown-dates")
        if layout.column is None and (names := list_assignments(self._roster)):
            self._say("upload.new-column", names=_quote(names))
        zeros = [row.entry.label for row in self._sent if not float(row.grade)]
        if zeros and self._roster.system == MOODLE:
            self._say("upload.zeros", names="; ".join(zeros))

    def _say(self, key: str, **fields: object) -> None:
        print(escape_control_characters(translate(key, self._options.lang, **fields)), file=sys.stderr)


def _quote(names: Sequence[str]) -> str:
    return ", ".join(f'"{name}"' for name in names)
