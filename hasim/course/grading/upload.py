"""Make the file that brings one grade per learner back to Moodle or Canvas.

Both systems import every column that they know, so the file repeats only what identifies a learner.
"""

import csv
import re
from collections.abc import Sequence
from dataclasses import dataclass
from io import StringIO
from math import isfinite
from unicodedata import normalize

from hasim.course.grading.file_names import CANVAS, MOODLE
from hasim.course.grading.roster import CANVAS_SUBHEADING, Roster

_CANVAS_IDENTITY = (
    *("Student", "LastName", "FirstName", "ID"),
    *("SIS User ID", "SIS Login ID", "Integration ID", "Root Account", "Section"),
)
"""The columns that precede the grades, in the order that Canvas requires."""
_CANVAS_ASSIGNMENT = re.compile(r"(?P<title>.+) \(\d+\)")
_MOODLE_NUMBER = re.compile(r"(\d+([.,]\d+)?)?")


class NoUploadError(ValueError):
    """No file can be made for an upload. The argument is the key of the message that says why."""


@dataclass(frozen=True, slots=True)
class UploadLayout:
    """The roster's columns that go before and after the grade, and the grade's heading and maximum."""

    before: Sequence[int]
    heading: str
    maximum: float
    after: Sequence[int] = ()
    is_new: bool = False
    """Whether Canvas does not have the assignment yet."""


def list_assignments(roster: Roster) -> list[str]:
    """List the headings of the assignments in a Canvas export."""
    return [text for text in roster.heading if roster.system == CANVAS and _CANVAS_ASSIGNMENT.fullmatch(text)]


def match_assignments(roster: Roster, name: str) -> list[str]:
    """List the headings that have a name, with or without the number that Canvas appends."""
    pattern = re.escape(normalize("NFKC", " ".join(name.split()))) + r"( \(\d+\))?"
    return [text for text in roster.heading if re.fullmatch(pattern, normalize("NFKC", text), re.IGNORECASE)]


def find_layout(roster: Roster, assignment: str, maximum: float) -> UploadLayout:
    """Return the layout of the upload. In Canvas, a new `assignment` is worth `maximum`. Raise NoUploadError."""
    if roster.system == MOODLE:
        return _find_moodle_layout(roster)
    if roster.system != CANVAS:
        raise NoUploadError("upload.no-export")
    if "Section" not in roster.heading or not {"Student", "LastName"} & {*roster.heading}:
        raise NoUploadError("upload.no-column")
    identity = [roster.heading.index(text) for text in _CANVAS_IDENTITY if text in roster.heading]
    for heading in match_assignments(roster, assignment):
        if points := _parse_number(dict(zip(roster.heading, roster.maximums, strict=False)).get(heading, "")):
            return UploadLayout(identity, heading, points)
        raise NoUploadError("upload.no-maximum")
    return UploadLayout(identity, assignment, maximum, is_new=True)


def _find_moodle_grades(roster: Roster) -> tuple[int, float]:
    """Return the column of the grades and their maximum, which is the same in every row and follows the grade."""
    columns = list(zip(*(entry.cells for entry in roster.entries), strict=True))
    if {"Grade", "Maximum grade"} <= {*roster.heading}:
        pairs = [(roster.heading.index("Grade"), roster.heading.index("Maximum grade"))]
    else:
        numeric = [index for index, cells in enumerate(columns[:-1]) if all(map(_MOODLE_NUMBER.fullmatch, cells))]
        pairs = [(index, index + 1) for index in numeric[::-1]]
    for column, maximum_column in pairs:
        maximum, *others = set(map(_parse_number, columns[maximum_column]))
        if maximum and not others:
            return column, maximum
    raise NoUploadError("upload.no-maximum")


def _find_moodle_layout(roster: Roster) -> UploadLayout:
    """Find the columns of a worksheet in any language."""
    column, maximum = _find_moodle_grades(roster)
    # Moodle requires "Last modified (grade)", which follows "Last modified (submission)".
    heading = roster.heading[column]
    times = [index for index, text in enumerate(roster.heading) if text.endswith((")", "）"))]
    named = [index for index in times if heading.casefold() in roster.heading[index].casefold()]
    if not times:
        raise NoUploadError("upload.no-column")
    names = [index for index in roster.columns.name if index < column]  # What follows may be feedback.
    return UploadLayout(sorted({roster.user_column, *names}), heading, maximum, (named or times)[-1:])


def scale_totals(totals: Sequence[float | None], maximum: float, layout: UploadLayout) -> list[str]:
    """Return each total out of `maximum` as the system's grade, or "". Both systems accept a point in any language."""
    return ["" if total is None else f"{total / maximum * layout.maximum:.2f}" for total in totals]


def format_upload(roster: Roster, grades: Sequence[str], layout: UploadLayout) -> str:
    """Return the upload as CSV, with a row for each entry of the roster that has a grade."""

    def build_row(cells: Sequence[str], grade: str) -> list[str]:
        return [*(cells[column] for column in layout.before), grade, *(cells[column] for column in layout.after)]

    rows = [build_row(roster.heading, layout.heading)]
    if roster.system == CANVAS:
        rows.append([CANVAS_SUBHEADING, *[""] * len(layout.before[1:]), f"{layout.maximum:.2f}"])
    rows += [build_row(entry.cells, grade) for entry, grade in zip(roster.entries, grades, strict=True) if grade]
    out = StringIO()
    csv.writer(out, lineterminator="\n").writerows(rows)
    return out.getvalue()


def _parse_number(text: str) -> float:
    """Return a positive number with a decimal point or comma, and perhaps groups of thousands, or 0 if it is none."""
    digits = re.sub(r"[.,](?=\d{3}[.,])|\s", "", normalize("NFKC", text)).replace(",", ".")
    try:
        number = float(digits)
    except ValueError:
        return 0
    return number if isfinite(number) and number > 0 else 0
