"""Match submissions to the class roster."""

from __future__ import annotations

import csv
import re
from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from unicodedata import normalize

from hasim.course.grading.submitted_files import LearnerSubmission

NAME_COLUMNS = ("learner", "name", "fullname", "student", "学習者", "氏名", "名前", "フルネーム", "受講者")
ID_COLUMNS = ("id", "identifier", "username", "学籍番号")
"""The recognized column headings, normalized. They include those of Moodle's worksheet and Canvas's gradebook."""
_CANVAS_SUBHEADING = "Points Possible"
_FORMAT_ADVICE = 'list one name per line, or use a CSV file with a column "name"'
_DELIMITERS = ",;\t|"


@dataclass(frozen=True, slots=True)
class RosterEntry:
    """A learner's name, and an optional number or user name."""

    name: str
    id: str = ""


def parse_roster(text: str) -> list[RosterEntry]:
    """Parse a CSV file with a name column, or a list with one name per line. Raise ValueError if it is invalid."""
    lines = [line for line in text.splitlines() if line.strip()]
    if lines and lines[0].startswith("sep="):  # A hint for Excel.
        del lines[0]
    entries = dict.fromkeys(_read_entries(lines))
    learners = [entry for entry in entries if entry.name not in ("", _CANVAS_SUBHEADING)]
    if not learners:
        raise ValueError(f"no learners found; {_FORMAT_ADVICE}")
    return learners


def _read_entries(lines: list[str]) -> list[RosterEntry]:
    """Return an entry for each row of a table, or for each line of a list. A table without names has none."""
    heading, *rows = _split_table(lines)
    columns = [_normalize(cell) or "-" for cell in heading]
    name_column = _find_column(NAME_COLUMNS, columns)
    id_column = _find_column(ID_COLUMNS, columns)
    if name_column and len(columns) > 1:  # A table.
        entries = []
        for row in rows:
            cells = dict(zip(columns, map(str.strip, row), strict=False))
            identifier = cells.get(id_column, "").rpartition(" ")[2]  # Moodle writes "Participant 123".
            entries.append(RosterEntry(cells.get(name_column, ""), identifier))
        return entries
    if id_column:  # A table without names.
        return []
    # A list, which may have a heading.
    names = lines[1:] if name_column else lines
    return [RosterEntry(_parse_name(line)) for line in names]


def _find_column(headings: Iterable[str], columns: Sequence[str]) -> str:
    """Return the first of the recognized headings that a table has, or ""."""
    return next((heading for heading in headings if heading in columns), "")


def _split_table(lines: list[str]) -> list[list[str]]:
    """Return at least one row of cells, split at the delimiter that gives the most known column headings."""
    if not lines:
        return [[]]
    try:
        # csv.Sniffer is misled by the commas in names such as "Lee, Ann".
        tables = [list(csv.reader(lines, delimiter=delimiter, skipinitialspace=True)) for delimiter in _DELIMITERS]
    except csv.Error as error:
        raise ValueError(str(error)) from None
    return max(tables, key=lambda table: _count_known_columns(table[0]))


def _count_known_columns(heading: Iterable[str]) -> int:
    return sum(_normalize(cell) in (*NAME_COLUMNS, *ID_COLUMNS) for cell in heading)


def _parse_name(line: str) -> str:
    """Return the name on a line of a list. Raise ValueError if the line looks like a row of a table."""
    name = line.strip().strip(_DELIMITERS)
    if quoted := re.fullmatch(r'"([^"]*)"', name):
        return quoted[1]
    is_inverted_name = re.fullmatch(rf"[^{_DELIMITERS}\d@]+, [^{_DELIMITERS}\d@]+", name)  # Lee, Ann
    if set(name) & set(_DELIMITERS) and not is_inverted_name:
        raise ValueError(f"{name!r} has several columns; {_FORMAT_ADVICE}")
    return name


def apply_roster(submissions: Iterable[LearnerSubmission], roster: Sequence[RosterEntry]) -> list[LearnerSubmission]:
    """Return one submission per roster entry, in order, followed by the submissions that match no single entry."""
    counts = Counter(entry.name for entry in roster)
    by_entry = {}
    for entry in roster:
        has_unique_name = counts[entry.name] == 1
        by_entry[entry] = LearnerSubmission(entry.name if has_unique_name else f"{entry.name} ({entry.id})")
    unmatched = []
    for submission in submissions:
        name = _normalize(submission.learner)
        # Names come first, because the roster's numbers may not be those of the learning management system.
        matches = [entry for entry in roster if _normalize(entry.name) == name]
        if len(matches) != 1:
            matches = [entry for entry in roster if entry.id and _normalize(entry.id) in (name, submission.lms_id)]
        if len(matches) == 1:
            by_entry[matches[0]].extend(submission)
        else:
            submission.is_on_roster = False
            unmatched.append(submission)
    return [*by_entry.values(), *unmatched]


def _normalize(name: str) -> str:
    """Drop case, spaces and punctuation, as Canvas does in file names."""
    return "".join(filter(str.isalnum, normalize("NFKC", name).casefold()))
