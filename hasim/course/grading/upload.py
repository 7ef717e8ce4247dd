"""Make the file that brings one grade per learner back to Moodle or Canvas.

Both systems import every column that they know, so the file repeats only what identifies a learner.
"""

import csv
import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from io import StringIO
from unicodedata import normalize

from hasim.course.grading.file_names import CANVAS, MOODLE
from hasim.course.grading.gradebook import sanitize_cell
from hasim.course.grading.moodle_dates import convert_date
from hasim.course.grading.roster import CANVAS_SUBHEADING, Roster, RosterEntry
from hasim.course.grading.roster_columns import Row
from hasim.course.grading.saved_tables import is_same_row, normalize_cell
from hasim.course.grading.scores import Scores
from hasim.course.grading.tables import parse_number

_CANVAS_IDENTITY = (
    *("Student", "LastName", "FirstName", "ID"),
    *("SIS User ID", "SIS Login ID", "Integration ID", "Root Account", "Section"),
)
"""The columns that precede the grades, in the order that Canvas requires."""
_CANVAS_ASSIGNMENT = re.compile(r"(?P<title>.+) \(\d+\)")
_MOODLE_NUMBER = re.compile(r"(\d+([.,]\d+)?)?")
_MOODLE_CHANGEABLE = "Grade can be changed"
_MOODLE_NO = ("no", "いいえ", "nein", "non", "não", "nee", "nej", "nei", "nie", "ne", "ei", "нет", "否", "아니오")
"""In any other language, a locked learner is sent, and Moodle skips the row, as the next step says."""


class NoUploadError(ValueError):
    """No file can be made for an upload. The argument is the key of the message that says why."""


@dataclass(frozen=True, slots=True)
class UploadLayout:
    """The roster's columns that go before the grade, the grade's heading and maximum, and the `dates` that follow it.

    `column` has the present marks, and is None if Canvas does not have the assignment yet. `locked` has the indexes of
    the learners whose marks cannot be changed.
    """

    before: Sequence[int]
    heading: str
    maximum: float
    column: int | None = None
    dates: Sequence[int] = ()
    locked: frozenset[int] = frozenset()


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
        if points := parse_number(dict(zip(roster.heading, roster.maximums, strict=False)).get(heading, "")):
            return UploadLayout(identity, heading, points, roster.heading.index(heading))
        raise NoUploadError("upload.no-maximum")
    return UploadLayout(identity, assignment, maximum)


def _find_moodle_grades(roster: Roster) -> tuple[int, float]:
    """Return the column of the grades and their maximum, which is the same in every row and follows the grade."""
    columns = list(zip(*(entry.cells for entry in roster.entries), strict=True))
    if {"Grade", "Maximum grade"} <= {*roster.heading}:
        pairs = [(roster.heading.index("Grade"), roster.heading.index("Maximum grade"))]
    elif "Scale" in roster.heading:
        pairs = []
    else:
        numeric = [index for index, cells in enumerate(columns[:-1]) if all(map(_MOODLE_NUMBER.fullmatch, cells))]
        pairs = [(index, index + 1) for index in numeric[::-1] if index + 1 not in roster.columns.logins]
    for column, maximum_column in pairs:
        maximum, *others = set(map(parse_number, columns[maximum_column]))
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
    first_time = next((index for index in times if index > column), len(roster.heading))
    locked = _find_locked_rows(roster, range(column + 1, first_time))
    return UploadLayout(sorted({roster.user_column, *names}), heading, maximum, column, (named or times)[-1:], locked)


def _find_locked_rows(roster: Roster, candidates: Iterable[int]) -> frozenset[int]:
    """Return the entries with a "No" in the column "Grade can be changed", which is one of the `candidates`."""
    columns = [index for index, text in enumerate(roster.heading) if text == _MOODLE_CHANGEABLE] or list(candidates)
    return frozenset(
        index
        for index, entry in enumerate(roster.entries)
        if any(entry.cells[column].strip().casefold() in _MOODLE_NO for column in columns)
    )


@dataclass(frozen=True, slots=True)
class UploadRow:
    """A learner's `grade` on the system's scale, and the `mark` that the export has, such as "19.00" or "EX"."""

    entry: RosterEntry
    grade: str
    mark: str
    is_locked: bool

    @property
    def is_open(self) -> bool:
        """Whether the grade would replace nothing."""
        return not (self.mark or self.is_locked)

    @property
    def is_unchanged(self) -> bool:
        """Whether the export already has this grade."""
        return parse_number(self.mark) == float(self.grade)


def list_rows(roster: Roster, scores: Mapping[int, Scores], layout: UploadLayout) -> list[UploadRow]:
    """Return a row for each learner with a total. `scores` has them by their index in the roster."""
    rows = []
    for index, learner in scores.items():
        if learner.total is not None and learner.maximum:
            entry = roster.entries[index]
            mark = "" if layout.column is None else entry.cells[layout.column].strip()
            # Both systems accept a decimal point in any language.
            grade = f"{learner.total / learner.maximum * layout.maximum:.2f}"
            rows.append(UploadRow(entry, grade, "" if mark == "-" else mark, index in layout.locked))
    return rows


def build_upload(roster: Roster, rows: Iterable[UploadRow], layout: UploadLayout) -> list[Row]:
    """Return the cells of the upload. Both systems find a learner by ID, so a name may be marked as text."""

    def build_row(cells: Sequence[str], grade: str, dates: Iterable[str]) -> Row:
        return [*(sanitize_cell(cells[column]) for column in layout.before), grade, *dates]

    table = [build_row(roster.heading, sanitize_cell(layout.heading), (roster.heading[each] for each in layout.dates))]
    if roster.system == CANVAS:
        table.append([CANVAS_SUBHEADING, *[""] * len(layout.before[1:]), f"{layout.maximum:.2f}"])
    for row in rows:
        dates = [row.entry.cells[column] for column in layout.dates]
        table.append(
            build_row(row.entry.cells, row.grade, (convert_date(each) or sanitize_cell(each) for each in dates))
        )
    return table


def has_unknown_dates(rows: Iterable[UploadRow], layout: UploadLayout) -> bool:
    """Return whether Moodle would skip a row, because it cannot parse its date."""
    return any(convert_date(row.entry.cells[column]) is None for row in rows for column in layout.dates)


def format_upload(table: Iterable[Row]) -> str:
    """Return the upload as CSV."""
    out = StringIO()
    csv.writer(out, lineterminator="\n").writerows(table)
    return out.getvalue()


def infer_written_rows(
    saved: Sequence[Row], roster: Roster, rows: Iterable[UploadRow], layout: UploadLayout
) -> list[Row]:
    """Return those rows of an upload without a record that give a learner their grade in `rows`."""
    heading, *expected = build_upload(roster, rows, layout)
    id_column, grade_column = layout.before.index(roster.user_column), len(layout.before)
    if not is_same_row(saved[0][:grade_column], heading[:grade_column]) or len(saved[0]) < len(heading):
        return []

    def read_grade(row: Row) -> tuple[str, str]:
        return normalize_cell(row[id_column]), normalize_cell(row[grade_column])

    grades = set(map(read_grade, [heading, *expected]))
    # Another assignment has another maximum, so its grades cannot be checked.
    is_other = read_grade(saved[0]) != read_grade(heading)
    return [row[: len(heading)] for row in saved if is_other or read_grade(row) in grades]
