"""Read a class roster as people save it: a list, a table, or the export of a learning management system."""

import re
from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace

from hasim.course.grading.file_names import CANVAS, MOODLE
from hasim.course.grading.roster_columns import RosterColumns, Row, classify_heading, find_columns, has_participant_ids
from hasim.course.grading.roster_rows import check_one_person_per_row, find_heading, format_row, is_footer
from hasim.course.grading.tables import MAX_ROWS, fill_rows, parse_table, read_table
from hasim.i18n import format_list, translate

CANVAS_SUBHEADING = "Points Possible"
MAX_DESCRIBING_ROWS = 2
"""How many rows below a heading may describe the columns, however small the class is."""
_NO_LEARNERS = 'no learners found; list one name per line, or use a CSV or .xlsx file with a column "name"'
_NO_VALUE = re.compile(r"#?N/A|#[A-Z/0]+[!?]|\W*", re.IGNORECASE)
"""Matches a spreadsheet's errors, such as "#REF!", and a dash or a rule."""


@dataclass(frozen=True, slots=True)
class RosterEntry:
    """A learner, with the name for the gradebook and the `cells` of the learner's row.

    A path can spell one of `names` or `logins`, which include e-mail addresses. `numbers` tell namesakes apart. If the
    roster is an export, `user` has the system and the learner's number in it, and `group` the group in Moodle.
    `ids` has what stays the same if the name changes, by system or heading. An entry that `lacks_id`, unlike the
    others, may be no learner.
    """

    label: str
    names: tuple[str, ...] = ()
    logins: tuple[str, ...] = ()
    numbers: frozenset[str] = frozenset()
    cells: Sequence[str] = ()
    user: tuple[str, str] = ("", "")
    group: str = ""
    ids: Mapping[str, str] = field(default_factory=dict)
    lacks_id: bool = False


@dataclass(frozen=True, slots=True)
class Roster:
    """The learners, and what else is known about their table. `heading` is empty if it has none.

    `system` has exported the table and written `user_column`, or is "". `maximums` is the row in which Canvas gives
    the maximum of each assignment. `omitted` describes the titles and the other rows that name nobody.
    """

    entries: list[RosterEntry]
    heading: Row
    columns: RosterColumns
    system: str
    user_column: int
    maximums: Row
    omitted: list[str]
    legacy_encoding: str

    def describe(self, lang: str) -> str:
        """Say what was read, so that the instructor can see a mistake."""
        used = sorted({*self.columns.name, *self.columns.aliases, *self.columns.logins})
        if self.heading:
            headings = [self.heading[column] or str(column + 1) for column in used]
            source = translate("roster.columns", lang, count=len(used), columns=format_list(headings, lang))
        else:
            source = translate("roster.no-heading", lang, name=self.entries[0].label)
        text = translate("roster.read", lang, count=len(self.entries), source=source)
        if self.omitted:
            text += translate("roster.omitted", lang, count=len(self.omitted), rows=format_list(self.omitted, lang))
        if self.legacy_encoding:
            text += translate("roster.encoding", lang, encoding=self.legacy_encoding)
        return text


def read_roster(path: str, encoding: str = "") -> Roster:
    """Read a text or .xlsx file. Raise OSError if it is unreadable, and ValueError if it is no roster."""
    return _build_roster(*read_table(path, encoding))


def parse_roster(text: str) -> Roster:
    """Parse a table, or a list with one name per line. Raise ValueError if it has no learners or an unclear row."""
    return _build_roster(parse_table(text))


def _build_roster(table: list[Row], legacy_encoding: str = "") -> Roster:
    if len(table) > MAX_ROWS:
        raise ValueError(f"more than {MAX_ROWS} rows")
    table = fill_rows(table)
    cleaned = {number: list(map(_clean_cell, row)) for number, row in enumerate(table, 1)}
    rows = {number: row for number, row in cleaned.items() if _has_content(row)}
    if not rows:
        raise ValueError(_NO_LEARNERS)
    heading_number = find_heading(rows)
    heading = rows.get(heading_number, [])
    maximums = next((row for row in rows.values() if CANVAS_SUBHEADING in row), [])
    # A long table may repeat its heading.
    rows = {number: row for number, row in rows.items() if row not in (heading, maximums)}
    body = {number: row for number, row in rows.items() if number > heading_number}
    if body and is_footer(*max(body.items())):
        body.popitem()
    columns = find_columns(heading, list(body.values()))
    system, user_column = _detect_system(heading, body.values(), maximums, columns.logins)
    if not system:
        check_one_person_per_row(heading, body)
    id_columns = _find_id_columns(heading, body.values(), columns)
    entries = {
        number: replace(entry, ids=_read_ids(row, id_columns, entry.user))
        for number, row in body.items()
        if (entry := _build_entry(row, table[number - 1], columns, (system, row[user_column]))).label
    }
    if not entries:
        raise ValueError(_NO_LEARNERS)
    omitted = [format_row(number, row) for number, row in rows.items() if number not in entries]
    learners = _label_namesakes(_mark_missing_ids(_merge_repeats(entries.values())))
    return Roster(learners, heading, columns, system, user_column, maximums, omitted, legacy_encoding)


def _detect_system(heading: Row, rows: Collection[Row], maximums: Row, logins: Sequence[int]) -> tuple[str, int]:
    """Return the system that has exported a table, or "", and the column of its user numbers."""
    has_canvas_names = {"Student", "LastName"} & {*heading} and {"Section", "SIS Login ID"} & {*heading}
    if "ID" in heading and (maximums or has_canvas_names):
        return CANVAS, heading.index("ID")
    for column in logins:
        if heading and has_participant_ids([row[column] for row in rows]):
            return MOODLE, column
    return "", 0


def _find_id_columns(heading: Row, rows: Collection[Row], columns: RosterColumns) -> dict[str, int]:
    """Return the columns of IDs and addresses, by heading. Those that only look like logins may have grades."""
    found = {}
    for column in columns.logins:
        cells = [row[column] for row in rows if row[column]]
        is_row_number = cells == [str(number) for number in range(1, len(cells) + 1)]
        if not is_row_number:
            found[heading[column] if heading else str(column + 1)] = column
    certain = {
        text: column
        for text, column in found.items()
        if classify_heading(text) or any("@" in row[column] for row in rows)
    }
    return certain or found


def _read_ids(row: Row, id_columns: Mapping[str, int], user: tuple[str, str]) -> dict[str, str]:
    """Return a learner's IDs, the most lasting one first. A spreadsheet drops leading zeros."""
    cells = [user, *((text, row[column]) for text, column in id_columns.items())]
    return {kind: cell.casefold().lstrip("0") for kind, cell in cells if kind and cell}


def _mark_missing_ids(entries: list[RosterEntry]) -> list[RosterEntry]:
    """Mark the entries without an ID, unless that is usual in this roster."""
    count = sum(bool(entry.ids) for entry in entries)
    if not count or len(entries) - count > max(count, MAX_DESCRIBING_ROWS):
        return entries
    return [replace(entry, lacks_id=not entry.ids) for entry in entries]


def _clean_cell(cell: str) -> str:
    """Normalize spaces, and restore a whole number that a spreadsheet has formatted, unless it has lost digits."""
    text = " ".join(cell.split())
    if _NO_VALUE.fullmatch(text):
        return ""
    if whole := re.fullmatch(r"(\d+)\.0+", text):
        return whole[1]
    scientific = re.fullmatch(r"(\d)\.(\d+)E\+?(\d\d?)", text, re.IGNORECASE)
    if scientific and len(scientific[2]) == int(scientific[3]):
        return scientific[1] + scientific[2]
    return text


def _has_content(row: Row) -> bool:
    """Return whether a row is neither blank nor a comment."""
    return not next(filter(None, row), "# ").startswith("# ")


def _build_entry(row: Row, cells: Row, columns: RosterColumns, user: tuple[str, str]) -> RosterEntry:
    """Return the learner in a cleaned row, whose original is `cells`. `user` has the system and its user's ID."""
    name = " ".join(row[column] for column in columns.name if row[column])
    names = tuple(filter(None, (name, *(row[column] for column in columns.aliases))))
    logins = tuple(row[column] for column in columns.logins if row[column])
    # Moodle writes "Participant 123".
    numbers = frozenset(re.findall(r"(?m)\d+$", "\n".join(logins)))
    system, user_id = user
    group = row[columns.group] if system == MOODLE and columns.group else ""
    user = system, re.sub(r"\D", "", user_id)
    return RosterEntry((*names, *logins, "")[0], names, logins, numbers, cells, user, group)


def _merge_repeats(entries: Iterable[RosterEntry]) -> list[RosterEntry]:
    """Keep one of the entries that have the same name, e-mail address, and IDs, as after a form was sent twice."""
    merged: dict[object, RosterEntry] = {}
    for index, entry in enumerate(entries):
        has_address = any("@" in login for login in entry.logins)
        merged.setdefault((entry.names, entry.logins) if has_address else index, entry)
    return list(merged.values())


def _label_namesakes(entries: Sequence[RosterEntry]) -> list[RosterEntry]:
    """Add a login to the label of each namesake, and a running number if that is not enough."""
    counts = Counter(entry.label for entry in entries)
    labels = [
        f"{entry.label} ({entry.logins[0]})" if counts[entry.label] > 1 and entry.logins else entry.label
        for entry in entries
    ]
    counts = Counter(labels)
    seen: Counter[str] = Counter()
    labeled = []
    for entry, label in zip(entries, labels, strict=True):
        seen[label] += 1
        labeled.append(replace(entry, label=f"{label} ({seen[label]})" if counts[label] > 1 else label))
    return labeled
