"""Fill the totals into a Moodle grading worksheet or a Canvas gradebook export, for upload to that system."""

from __future__ import annotations

import csv
import re
from collections.abc import Sequence
from io import StringIO

from hasim.course.grading.roster import CANVAS_SUBHEADING, Roster, Row
from hasim.course.grading.roster_columns import has_participant_ids

_MOODLE_MAXIMUM_HEADINGS = ("maximum grade", "最大評点")
_NUMBER = re.compile(r"\d+([.,]\d+)?")
_MOODLE_NUMBER = re.compile(r"\d+[.,]\d\d")


def is_canvas_export(roster: Roster) -> bool:
    """Return whether a roster has the columns that Canvas requires for an import."""
    starts_right = roster.heading[:2] == ["Student", "ID"] or roster.heading[:3] == ["LastName", "FirstName", "ID"]
    return starts_right and "Section" in roster.heading


def find_moodle_maximum(roster: Roster) -> int | None:
    """Return the index of the column "Maximum grade" of a Moodle worksheet in any language, or None."""
    if not roster.heading or not has_participant_ids([row[0] for row in roster.rows]):
        return None
    for column in range(2, len(roster.heading)):
        values = {row[column].strip() for row in roster.rows}
        is_named = roster.heading[column].strip().casefold() in _MOODLE_MAXIMUM_HEADINGS
        # A class can have equal grades, too, but then the maximum follows them.
        is_last_number = not _NUMBER.fullmatch("".join(roster.rows[0][column + 1 : column + 2]))
        if len(values) == 1 and _parse_number(value := values.pop()):
            if is_named or (_MOODLE_NUMBER.fullmatch(value) and is_last_number):
                return column
    return None


def is_uploadable(roster: Roster) -> bool:
    """Return whether `format_upload` can fill in a roster."""
    return is_canvas_export(roster) or find_moodle_maximum(roster) is not None


def format_upload(roster: Roster, totals: Sequence[float | None], maximum: float, title: str) -> str:
    """Return the roster as CSV, with the total of each entry that has one. `title` names a new column for Canvas."""
    heading = list(roster.heading)
    rows = [list(row) for row in roster.rows]
    learner_rows = [rows[entry.row] for entry in roster.entries]
    if (maximum_column := find_moodle_maximum(roster)) is not None:
        column = maximum_column - 1
        system_maximum = _parse_number(rows[0][maximum_column])
    else:
        column, system_maximum = _prepare_canvas_column(heading, rows, title, maximum)
    for row, total in zip(learner_rows, totals, strict=True):
        if total is not None:
            row[column] = f"{total / maximum * system_maximum:.2f}"  # Both accept a point in any language.
    out = StringIO()
    csv.writer(out, lineterminator="\n").writerows([heading, *rows])
    return out.getvalue()


def _prepare_canvas_column(heading: Row, rows: list[Row], title: str, maximum: float) -> tuple[int, float]:
    """Return the index and the maximum of the assignment's column, which is added unless an earlier upload has."""
    subheading = next((row for row in rows if row[0].strip() == CANVAS_SUBHEADING), None)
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
    """Return a number with a decimal point or comma, and perhaps groups of thousands, or 0 if it is none."""
    digits = re.sub(r"[.,](?=\d{3}[.,])", "", text.strip())
    return float(digits.replace(",", ".")) if _NUMBER.fullmatch(digits) else 0
