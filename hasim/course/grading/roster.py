"""Match submissions to the class roster."""

from __future__ import annotations

import csv
from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from unicodedata import normalize

from hasim.course.grading.submitted_files import LearnerSubmission
from hasim.i18n import translate

NAME_COLUMNS = ("learner", "name", "fullname", "student", "学習者", "氏名", "名前", "フルネーム", "受講者")
ID_COLUMNS = ("id", "identifier", "username", "学籍番号")
"""The recognized column headings, normalized. They include those of Moodle's worksheet and Canvas's gradebook."""
_CANVAS_SUBHEADING = "Points Possible"


@dataclass(frozen=True, slots=True)
class RosterEntry:
    """A learner's name, and an optional number or user name."""

    name: str
    id: str = ""


def parse_roster(text: str) -> list[RosterEntry]:
    """Parse a CSV file with a name column, or a list with one name per line. Raise ValueError if it is invalid."""
    lines = [line.strip() for line in text.splitlines() if line.strip()]
    try:
        heading, *rows = list(csv.reader(lines)) or [[]]
    except csv.Error as error:
        raise ValueError(str(error)) from None
    columns = [_normalize(cell) or "-" for cell in heading]
    name_column, id_column = (next(filter(columns.__contains__, names), "") for names in (NAME_COLUMNS, ID_COLUMNS))
    if name_column:
        cells = (dict(zip(columns, map(str.strip, row), strict=False)) for row in rows)
        # Moodle writes "Participant 123".
        entries = [RosterEntry(row.get(name_column, ""), row.get(id_column, "").rpartition(" ")[2]) for row in cells]
    else:
        entries = [] if id_column or len(heading) > 2 else [RosterEntry(line) for line in lines]
    entries = [entry for entry in dict.fromkeys(entries) if entry.name not in ("", _CANVAS_SUBHEADING)]
    if not entries:
        raise ValueError('no learners found; list one name per line, or use a CSV file with a column "name"')
    return entries


def apply_roster(
    submissions: Iterable[LearnerSubmission], roster: Sequence[RosterEntry], lang: str
) -> list[LearnerSubmission]:
    """Return one submission per roster entry, in order, followed by the submissions that match no single entry."""
    counts = Counter(entry.name for entry in roster)
    by_entry = {
        entry: LearnerSubmission(entry.name if counts[entry.name] == 1 else f"{entry.name} ({entry.id})")
        for entry in roster
    }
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
            submission.remarks.insert(0, translate("grade.not-on-roster", lang))
            unmatched.append(submission)
    return [*by_entry.values(), *unmatched]


def _normalize(name: str) -> str:
    """Drop case, spaces and punctuation, as Canvas does in file names."""
    return "".join(filter(str.isalnum, normalize("NFKC", name).casefold()))
