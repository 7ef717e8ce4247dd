"""The part of ``hasim grade`` that writes the file for Moodle or Canvas, and says what to do with it."""

import sys
from argparse import Namespace
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from hasim.cli.console import CommandError, ExitStatus, escape_control_characters, print_error, report_write_errors
from hasim.course.grading.assignment import GradingOptions
from hasim.course.grading.file_names import CANVAS, MOODLE
from hasim.course.grading.gradebook import LearnerGrades, compute_total, is_in_total, list_counted_grades, sum_points
from hasim.course.grading.roster import Roster
from hasim.course.grading.upload import (
    NoUploadError,
    UploadLayout,
    find_layout,
    format_upload,
    list_assignments,
    match_assignments,
    scale_totals,
)
from hasim.host_files import write_text
from hasim.i18n import translate


def check_assignment(args: Namespace, roster: Roster | None) -> None:
    """Reject an ``--assignment`` that does not name exactly one assignment of a Canvas export."""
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


@dataclass(frozen=True, slots=True)
class Upload:
    """The file for a roster. `path` is "" if it has no place, and `assignment` names the column for Canvas."""

    roster: Roster
    options: GradingOptions
    path: str
    assignment: str | None

    def write(
        self, learners: Sequence[LearnerGrades], max_points: Mapping[str, int], sources: list[str], *, has_unowned: bool
    ) -> None:
        """Write the file and print the next step, or print why there is none."""
        totals = [compute_total(learner, list_counted_grades(learner, max_points)) for learner in learners]
        try:
            layout = find_layout(self.roster, self.assignment or self.options.format_title(), sum_points(max_points))
            self._check_totals(totals, max_points, has_unowned=has_unowned)
        except NoUploadError as error:
            self._report_obstacle(translate(str(error), self.options.lang))
            return
        grades = scale_totals(totals, sum_points(max_points), layout)
        with report_write_errors(self.path):
            write_text(self.path, format_upload(self.roster, grades, layout), sources=sources)
        self._print_next_steps(grades, layout)

    def _check_totals(self, totals: list[float | None], max_points: Mapping[str, int], *, has_unowned: bool) -> None:
        """Raise NoUploadError if the totals are not fit for an upload."""
        assigned = self.options.list_tasks() or self.options.list_own_tasks()
        is_named = all(task in assigned for task in max_points if is_in_total(task))
        if has_unowned:
            raise NoUploadError("upload.no-owner")
        if not (is_named and sum_points(max_points)):
            raise NoUploadError("upload.no-assignment")
        if set(totals) == {None}:
            raise NoUploadError("upload.no-grades")
        if not self.path:
            raise NoUploadError("upload.no-output")

    def _report_obstacle(self, reason: str) -> None:
        if self.path:
            with report_write_errors(self.path):
                Path(self.path).unlink(missing_ok=True)  # That of an earlier run disagrees with the gradebook.
        if self.roster.system:
            print_error(translate("upload.none", self.options.lang, reason=reason))
        else:  # Most such rosters are not meant for an upload, so this is no warning.
            self._say("upload.none", reason=reason)

    def _print_next_steps(self, grades: list[str], layout: UploadLayout) -> None:
        self._say("upload.written", path=self.path, count=sum(map(bool, grades)))
        self._say(f"upload.next.{self.roster.system}", name=layout.heading, maximum=f"{layout.maximum:g}")
        if layout.is_new and (names := list_assignments(self.roster)):
            self._say("upload.new-column", names=_quote(names))
        zeros = [entry.label for entry, grade in zip(self.roster.entries, grades, strict=True) if grade == "0.00"]
        if zeros and self.roster.system == MOODLE:
            self._say("upload.zeros", names="; ".join(zeros))

    def _say(self, key: str, **fields: object) -> None:
        print(escape_control_characters(translate(key, self.options.lang, **fields)), file=sys.stderr)


def _quote(names: Sequence[str]) -> str:
    return ", ".join(f'"{name}"' for name in names)
