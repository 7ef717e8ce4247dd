"""Read a class roster as people save it: a list, a table, or the export of a learning management system."""

from __future__ import annotations

import csv
import re
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass, replace
from io import BytesIO, StringIO
from statistics import mode

from hasim.course.grading.roster_columns import RosterColumns, classify_heading, find_columns, is_code
from hasim.host_files import read_bytes
from hasim.i18n import format_list, translate
from hasim.util.decoding import DecodedText, UnknownEncodingError, decode_bytes

CANVAS_SUBHEADING = "Points Possible"
MAX_ROWS, MAX_TITLE_ROWS, MAX_ROSTER_MB = 20_000, 30, 8
_FORMAT_ADVICE = 'list one name per line, or use a CSV or .xlsx file with a column "name"'
_FOOTERS = ("total", "sum", "合計", "計")
_DELIMITERS = "\t;|,"
_XLSX_SIGNATURE, _XLS_SIGNATURE = b"PK\x03\x04", b"\xd0\xcf\x11\xe0"
_INVERTED_NAME = re.compile(r'[^,;|\t\d@"]+, [^,;|\t\d@"]+')
Row = list[str]


@dataclass(frozen=True, slots=True)
class RosterEntry:
    """A learner, with the name for the gradebook and the index of the learner's row in `Roster.rows`.

    A path can spell one of `names` or `logins`, which include e-mail addresses. `numbers` tell namesakes apart.
    """

    label: str
    names: tuple[str, ...] = ()
    logins: tuple[str, ...] = ()
    numbers: frozenset[str] = frozenset()
    row: int = 0


@dataclass(frozen=True, slots=True)
class Roster:
    """The learners, and the table from which they were read. `heading` is empty if the table has none."""

    entries: list[RosterEntry]
    heading: Row
    rows: list[Row]
    columns: RosterColumns
    legacy_encoding: str = ""

    def describe(self, lang: str) -> str:
        """Say what was read, so that the instructor can see a mistake."""
        used = sorted({*self.columns.name, *self.columns.aliases, *self.columns.logins})
        if self.heading:
            headings = [self.heading[column] or str(column + 1) for column in used]
            source = translate("roster.columns", lang, count=len(used), columns=format_list(headings, lang))
        else:
            source = translate("roster.no-heading", lang, name=self.entries[0].label)
        text = translate("roster.read", lang, count=len(self.entries), source=source)
        if self.legacy_encoding:
            text += translate("roster.encoding", lang, encoding=self.legacy_encoding)
        return text


def read_roster(path: str, encoding: str = "") -> Roster:
    """Read a text or .xlsx file. Raise OSError if it is unreadable, and ValueError if it is no roster."""
    data = read_bytes(path)
    if len(data) > MAX_ROSTER_MB * 2**20:
        raise ValueError(f"larger than {MAX_ROSTER_MB} MiB")
    if data.startswith(_XLSX_SIGNATURE):
        return _build_roster(_read_workbook(data))
    if data.startswith(_XLS_SIGNATURE):
        raise ValueError("this kind of workbook cannot be read; save it as .xlsx or CSV, without a password")
    try:
        decoded = DecodedText(data.decode(encoding)) if encoding else decode_bytes(data)
    except (UnknownEncodingError, UnicodeError) as error:
        problem = f"not text in {encoding or 'a known encoding'}"
        raise ValueError(f"{problem}; save it as UTF-8, or name its encoding with --encoding") from error
    except LookupError as error:
        raise ValueError(f"unknown encoding: {encoding}") from error
    return replace(parse_roster(decoded.text), legacy_encoding=decoded.legacy_encoding)


def parse_roster(text: str) -> Roster:
    """Parse a table, or a list with one name per line. Raise ValueError if it has no learners."""
    text = text.lstrip("\ufeff").rstrip("\x1a\0")
    text = re.sub(r'\A"?sep=.*', "", text.replace("\r\n", "\n").replace("\r", "\n"))  # A hint for Excel.
    try:
        return _build_roster(_split_cells(text))
    except csv.Error as error:
        raise ValueError(f"not a valid CSV file: {error}") from None


def _read_workbook(data: bytes) -> list[Row]:
    """Return the cells of the only sheet that has any, or else of the only one with a heading for names."""
    import pandas as pd

    try:
        frames = pd.read_excel(
            BytesIO(data), None, header=None, dtype=str, na_filter=False, nrows=MAX_ROWS + 1, engine="openpyxl"
        )
    except Exception as error:  # openpyxl raises many types for damaged data.
        raise ValueError(f"not a valid .xlsx file ({error}); save it as CSV") from error
    sheets: dict[str, list[Row]] = {name: frame.to_numpy().tolist() for name, frame in frames.items() if frame.size}
    if len(sheets) > 1:
        sheets = {name: rows for name, rows in sheets.items() if _find_known_heading(rows) is not None} or sheets
    if len(sheets) > 1:
        raise ValueError(f"several sheets could be the roster ({', '.join(sheets)}); save that one by itself")
    return next(iter(sheets.values()), [])


def _split_cells(text: str) -> list[Row]:
    """Split a text at the delimiter that gives the most known headings, or else the most rows of equal width."""

    def split(delimiter: str, *, strict: bool = False) -> list[Row]:
        return list(csv.reader(StringIO(text), delimiter=delimiter, skipinitialspace=True, strict=strict))

    def score(delimiter: str) -> tuple[int, int]:
        rows = [row for row in split(delimiter) if row]
        known = max(map(_count_known_headings, rows[:MAX_TITLE_ROWS]), default=0)
        widths = Counter(len(row) for row in rows if len(row) > 1)
        return known, max(widths.values(), default=0)

    # csv.Sniffer is misled by the commas in names such as "Lee, Ann".
    delimiter = max(_DELIMITERS, key=score)
    rows = split(delimiter)
    if any("\n" in cell for row in rows for cell in row):
        split(delimiter, strict=True)  # A quotation mark that is never closed would swallow the rows after it.
    lines = [line.strip() for line in text.split("\n") if line.strip()]
    has_only_names = all(_INVERTED_NAME.fullmatch(line) for line in lines if "," in line)
    if delimiter == "," and has_only_names and score(delimiter)[0] < 2:
        return [[line.strip('"')] for line in lines]
    return rows


def _build_roster(table: list[Row]) -> Roster:
    if len(table) > MAX_ROWS:
        raise ValueError(f"more than {MAX_ROWS} rows")
    width = max(map(len, table), default=0)
    rows = [row + [""] * (width - len(row)) for row in table if _has_content(row)]
    index = _find_known_heading(rows)
    if index is None:
        index = _find_unknown_heading(rows)
    heading = [] if index is None else rows[index]
    rows = rows if index is None else rows[index + 1 :]
    if rows and next(filter(str.strip, rows[-1])).strip().casefold() in _FOOTERS:
        rows = rows[:-1]
    # A long table may repeat its heading, and Canvas describes each assignment below it.
    cells_by_row = {
        number: list(map(_clean_cell, row))
        for number, row in enumerate(rows)
        if row != heading and not is_canvas_subheading(row)
    }
    columns = find_columns(heading, list(cells_by_row.values()))
    entries = [_build_entry(cells, columns, number) for number, cells in cells_by_row.items()]
    entries = [entry for entry in entries if entry.label]
    if not entries:
        raise ValueError(f"no learners found; {_FORMAT_ADVICE}")
    return Roster(_label_namesakes(entries), [cell.strip() for cell in heading], rows, columns)


def is_canvas_subheading(row: Row) -> bool:
    """Return whether a row is the one in which Canvas gives the maximum of each assignment."""
    return any(cell.split() == CANVAS_SUBHEADING.split() for cell in row)


def _clean_cell(cell: str) -> str:
    """Normalize spaces, and restore a whole number that a spreadsheet has formatted, unless it has lost digits."""
    text = " ".join(cell.split())
    if whole := re.fullmatch(r"(\d+)\.0+", text):
        return whole[1]
    scientific = re.fullmatch(r"(\d)\.(\d+)E\+?(\d\d?)", text, re.IGNORECASE)
    if scientific and len(scientific[2]) == int(scientific[3]):
        return scientific[1] + scientific[2]
    return text


def _has_content(row: Row) -> bool:
    """Return whether a row is more than blanks, a rule of dashes, or a comment."""
    filled = [cell for cell in row if any(map(str.isalnum, cell))]
    return bool(filled) and not filled[0].lstrip().startswith("# ")


def _count_known_headings(row: Row) -> int:
    return sum(bool(classify_heading(cell)) for cell in row)


def _find_known_heading(rows: Sequence[Row]) -> int | None:
    """Return the index of the first row with the most known headings, of which one must be for a name or an ID."""
    counts = {}
    for index, row in enumerate(rows[:MAX_TITLE_ROWS]):
        others = [other for other in rows if other != row]
        for column, cell in enumerate(row):
            # "Student" is no heading if it is also the role of others.
            if classify_heading(cell) not in ("", "other") and all(other[column] != cell for other in others):
                counts[index] = _count_known_headings(row)
    return max(counts, key=counts.__getitem__, default=None)


def _find_unknown_heading(rows: Sequence[Row]) -> int | None:
    """Return the index of the row that has a word above a column of numbers or addresses.

    Without that evidence, the first row counts as a learner, because an extra blank row does no harm.
    """
    for index, row in enumerate(rows[:MAX_TITLE_ROWS]):
        below = rows[index + 1 :]
        filled_count = mode(sum(map(bool, other)) for other in below) if below else 0
        if sum(map(bool, row)) < max(2, filled_count):
            continue  # A title.
        for column, cell in enumerate(row):
            values = [other[column] for other in below if other[column].strip()]
            if cell.strip() and not is_code(cell) and values and all(map(is_code, values)):
                return index
        return None
    return None


def _build_entry(cells: Row, columns: RosterColumns, row: int) -> RosterEntry:
    name = " ".join(cells[column] for column in columns.name if cells[column])
    names = tuple(filter(None, (name, *(cells[column] for column in columns.aliases))))
    logins = tuple(cells[column] for column in columns.logins if cells[column])
    # Moodle writes "Participant 123".
    numbers = frozenset(number for login in logins for number in re.findall(r"\d+$", login))
    return RosterEntry(next(iter(names + logins), ""), names, logins, numbers, row)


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
