"""Fill the totals into a Moodle grading worksheet or a Canvas gradebook export, for upload to that system."""

from __future__ import annotations

import csv
import re
from collections.abc import Sequence
from io import StringIO
from math import isfinite
from unicodedata import normalize

from hasim.course.grading.roster import CANVAS_SUBHEADING, Roster, Row, is_canvas_subheading
from hasim.course.grading.roster_columns import has_participant_ids

_MOODLE_HEADINGS = (("grade", "maximum grade"), ("評点", "最大評点"))
_MOODLE_NUMBER = re.compile(r"\d+[.,]\d\d")


def is_export(roster: Roster) -> bool:
    """Return whether a roster comes from Moodle or Canvas, even if it is not fit for an upload."""
    has_moodle_ids = "identifier" in map(str.casefold, roster.heading) and _has_participant_column(roster)
    return is_uploadable(roster) or has_moodle_ids or any(map(is_canvas_subheading, roster.rows))


def is_uploadable(roster: Roster) -> bool:
    """Return whether `format_upload` can fill in a roster."""
    starts_right = roster.heading[:2] == ["Student", "ID"] or roster.heading[:3] == ["LastName", "FirstName", "ID"]
    fits_canvas = starts_right and "Section" in roster.heading
    return fits_canvas or _find_moodle_column(roster) is not None


def _has_participant_column(roster: Roster) -> bool:
    return any(has_participant_ids([row[column] for row in roster.rows]) for column in roster.columns.logins)


def _find_moodle_column(roster: Roster) -> tuple[int, float] | None:
    """Return the index of the grades and their maximum, if the roster is a Moodle worksheet in any language."""
    if not _has_participant_column(roster):
        return None
    headings = [text.casefold() for text in roster.heading]
    pairs = [
        (headings.index(grade), headings.index(most))
        for grade, most in _MOODLE_HEADINGS
        if {grade, most} <= {*headings}
    ]
    if not pairs:
        # In another language, the maximum is the last column of such numbers, and follows the grade.
        numeric = [
            column
            for column in range(2, len(headings))
            if all(_MOODLE_NUMBER.fullmatch(row[column]) for row in roster.rows)
        ]
        pairs = [(column - 1, column) for column in numeric[-1:]]
    for grade_column, maximum_column in pairs:
        maximums = {_parse_number(row[maximum_column]) for row in roster.rows}
        if len(maximums) == 1 and (maximum := maximums.pop()):
            return grade_column, maximum
    return None


def format_upload(roster: Roster, totals: Sequence[float | None], maximum: float, title: str) -> str:
    """Return the roster as CSV, with the total of each entry that has one. `title` names a new column for Canvas."""
    heading = list(roster.heading)
    rows = [list(row) for row in roster.rows]
    learner_rows = [rows[entry.row] for entry in roster.entries]
    column, system_maximum = _find_moodle_column(roster) or _prepare_canvas_column(heading, rows, title, maximum)
    for row, total in zip(learner_rows, totals, strict=True):
        if total is not None:
            row[column] = f"{total / maximum * system_maximum:.2f}"  # Both accept a point in any language.
    out = StringIO()
    csv.writer(out, lineterminator="\n").writerows([heading, *rows])
    return out.getvalue()


def _prepare_canvas_column(heading: Row, rows: list[Row], title: str, maximum: float) -> tuple[int, float]:
    """Return the index and the maximum of the assignment's column, which is added unless an earlier upload has."""
    subheading = next(filter(is_canvas_subheading, rows), None)
    if subheading is None:
        subheading = [CANVAS_SUBHEADING, *[""] * (len(heading) - 1)]
        rows.insert(0, subheading)
    for column, text in enumerate(heading):
        if re.fullmatch(rf"{re.escape(title)}( \(\d+\))?", text):  # Canvas appends the assignment's number.
            return column, _parse_number(subheading[column]) or maximum
    heading.append(title)
    for row in rows:
        row.append(f"{maximum:.2f}" if row is subheading else "")
    return len(heading) - 1, maximum


def _parse_number(text: str) -> float:
    """Return a positive number with a decimal point or comma, and perhaps groups of thousands, or 0 if it is none."""
    digits = re.sub(r"[.,](?=\d{3}[.,])", "", normalize("NFKC", text)).replace(",", ".")
    try:
        number = float(digits)
    except ValueError:
        return 0
    return number if isfinite(number) and number > 0 else 0
