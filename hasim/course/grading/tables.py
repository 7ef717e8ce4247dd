"""Read the cells of a table as people save it: a workbook, or text with any delimiter."""

import csv
import re
from collections import Counter
from io import BytesIO, StringIO
from unicodedata import normalize

from hasim.course.grading.roster_columns import Row, count_known_headings
from hasim.course.grading.roster_rows import MAX_TITLE_ROWS, is_known_heading
from hasim.host_files import read_bytes
from hasim.util.decoding import DecodedText, UnknownEncodingError, decode_bytes

MAX_ROWS, MAX_TABLE_MB = 20_000, 8
_DELIMITERS = "\t;|,"
XLSX_SIGNATURE, _XLS_SIGNATURE = b"PK\x03\x04", b"\xd0\xcf\x11\xe0"
_GROUPED_NUMBER = re.compile(r"(\d{1,3}(?:[ ']\d{3})+|\d{1,3}(?:[.,]\d{3})+(?=[.,])|\d+)(?:[.,](\d+))?")
_INVERTED_NAME = re.compile(r'[^,;|\t\d@"]+, [^,;|\t\d@"]+')


def read_table(path: str, encoding: str = "") -> tuple[list[Row], str]:
    """Return the rows of a text or .xlsx file, and the encoding if it was detected. Raise OSError or ValueError."""
    data = read_bytes(path)
    if len(data) > MAX_TABLE_MB * 2**20:
        raise ValueError(f"larger than {MAX_TABLE_MB} MiB")
    if data.startswith(XLSX_SIGNATURE):
        return _read_workbook(data), ""
    if data.startswith(_XLS_SIGNATURE):
        raise ValueError("this kind of workbook cannot be read; save it as .xlsx or CSV, without a password")
    try:
        decoded = DecodedText(data.decode(encoding)) if encoding else decode_bytes(data)
    except (UnknownEncodingError, UnicodeError) as error:
        problem = f"not text in {encoding or 'a known encoding'}"
        raise ValueError(f"{problem}; save it as UTF-8, or name its encoding with --encoding") from error
    except LookupError as error:
        raise ValueError(f"unknown encoding: {encoding}") from error
    return parse_table(decoded.text), decoded.legacy_encoding


def parse_table(text: str) -> list[Row]:
    """Split a text at the delimiter that gives the most known headings, or else the most rows of equal width."""
    text = re.sub(r"\r\n?", "\n", text)
    text = re.sub(r'\A\ufeff*("?sep=.*)?', "", text.rstrip("\x1a\0"))  # A hint for Excel.

    def split(delimiter: str, *, strict: bool = False) -> list[Row]:
        try:
            return list(csv.reader(StringIO(text), delimiter=delimiter, skipinitialspace=True, strict=strict))
        except csv.Error as error:
            raise ValueError(f"not a valid CSV file: {error}") from None

    def score(delimiter: str) -> tuple[int, int]:
        rows = [row for row in split(delimiter) if row]
        known = max(map(count_known_headings, rows[:MAX_TITLE_ROWS]), default=0)
        widths = Counter(len(row) for row in rows if len(row) > 1)
        return known, max(widths.values(), default=0)

    # csv.Sniffer is misled by the commas in names such as "Lee, Ann".
    delimiter = max(_DELIMITERS, key=score)
    rows = split(delimiter)
    if any("\n" in cell for row in rows for cell in row):
        split(delimiter, strict=True)  # A quotation mark that is never closed would swallow the rows after it.
    lines = text.split("\n")
    has_only_names = all(_INVERTED_NAME.fullmatch(line) for line in lines if "," in line)
    if delimiter == "," and has_only_names and score(delimiter)[0] < 2:
        return [[line.strip(' \t"')] for line in lines]
    return rows


def parse_number(cell: str) -> float | None:
    """Return a number with a decimal point or comma, and perhaps groups of thousands, or None if it is none."""
    match = _GROUPED_NUMBER.fullmatch(normalize("NFKC", cell).strip())
    return float(f"{re.sub(r'\D', '', match[1])}.{match[2] or 0}") if match else None


def fill_rows(table: list[Row]) -> list[Row]:
    """Return the rows with blank cells added, so that all have the same width."""
    width = max(map(len, table), default=0)
    return [row + [""] * (width - len(row)) for row in table]


def _read_workbook(data: bytes) -> list[Row]:
    """Return the cells of the only sheet that has any, or else of the only one with a known heading."""
    import pandas as pd

    try:
        frames = pd.read_excel(
            BytesIO(data), None, header=None, dtype=str, na_filter=False, nrows=MAX_ROWS + 1, engine="openpyxl"
        )
    except Exception as error:  # openpyxl raises many types for damaged data.
        raise ValueError(f"not a valid .xlsx file ({error}); save it as CSV") from error
    # pandas has no value for a cell with an error.
    sheets = {name: frame.to_numpy(na_value="#N/A").tolist() for name, frame in frames.items() if frame.size}
    sheets = {name: rows for name, rows in sheets.items() if any(map(is_known_heading, rows))} or sheets
    if len(sheets) > 1:
        raise ValueError(f"several sheets could be the roster ({', '.join(sheets)}); save that one by itself")
    return next(iter(sheets.values()), [])
