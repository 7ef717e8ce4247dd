"""Compare a table that a spreadsheet may have saved again with the one that hasim has written."""

import re
from collections.abc import Iterable, Sequence
from contextlib import suppress
from math import isclose
from unicodedata import normalize

from hasim.course.grading.roster_columns import Row
from hasim.course.grading.tables import XLSX_SIGNATURE, fill_rows, parse_number, read_table
from hasim.host_files import read_bytes
from hasim.util.decoding import LEGACY_ENCODINGS

_TIMESTAMP = re.compile(r"\d+[-/.]\d+[-/.]\d+ \d+:\d+(:\d+)?( [AP]M)?")
_SCIENTIFIC = re.compile(r"\d([.,]\d+)?E\+\d+")


def read_saved_table(path: str, known: Iterable[Row]) -> list[Row] | None:
    """Return the rows that are not blank, or None if the file is no text. A workbook has more than its cells.

    A few names are too little to detect an encoding, so the letters of the `known` rows decide.
    """
    try:
        data = read_bytes(path, regular_only=True)
        if data.startswith(XLSX_SIGNATURE):
            return None
        rows, _ = read_table(path, _choose_encoding(data, {char for row in known for char in "".join(row)}))
    except OSError, ValueError:
        return None
    return fill_rows([row for row in rows if any(map(str.strip, row))])


def _choose_encoding(data: bytes, letters: set[str]) -> str:
    """Return the legacy encoding that gives the most of some letters, or "" if none gives any."""
    counts = {"": 0}
    for encoding in ("utf-8", *LEGACY_ENCODINGS):
        with suppress(UnicodeError):
            counts[encoding] = sum(not char.isascii() for char in letters.intersection(data.decode(encoding)))
    is_unicode = "utf-8" in counts or b"\0" in data
    return "" if is_unicode else max(counts, key=counts.__getitem__)


def normalize_cell(cell: str) -> str:
    """Return a cell without what a spreadsheet may change: spaces, the mark of a text, and the format of a value."""
    text = " ".join(normalize("NFKC", cell).split()).lstrip("' ")
    if (number := parse_number(text)) is not None:
        return f"{number:.15g}"
    return "(time)" if _TIMESTAMP.fullmatch(text) else text


def is_same_cell(saved: str, written: str) -> bool:
    """Return whether a cell is unchanged. Saving may cut off a long number, or put "?" for a foreign letter."""
    text, original = normalize_cell(saved), normalize_cell(written)
    if _SCIENTIFIC.fullmatch(text) and (number := parse_number(original)) is not None:
        return isclose(float(text.replace(",", ".")), number, rel_tol=0.005)
    if "?" in text and len(text) == len(original):
        return all(new == old or (new == "?" and not old.isascii()) for new, old in zip(text, original, strict=True))
    return text == original


def is_same_row(saved: Row, written: Row) -> bool:
    """Return whether all cells of a row are unchanged."""
    return all(map(is_same_cell, *fill_rows([saved, written]), strict=True))


def compare_rows(saved: Sequence[Row], written: Sequence[Row]) -> tuple[list[Row], list[Row]]:
    """Return the rows that are only in the saved table, and those that are only in the written one."""
    common = set(map(_normalize_row, saved)).intersection(map(_normalize_row, written))
    added, deleted = ([row for row in table if _normalize_row(row) not in common] for table in (saved, written))
    return (
        [row for row in added if not any(is_same_row(row, own) for own in deleted)],
        [own for own in deleted if not any(is_same_row(row, own) for row in added)],
    )


def _normalize_row(row: Row) -> str:
    return "\n".join(map(normalize_cell, row)).rstrip()


def format_cells(row: Row) -> str:
    """Return the filled cells of a row on one line."""
    return ", ".join(" ".join(cell.split()) for cell in row if cell.strip())
