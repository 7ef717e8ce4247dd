"""Find the rows of a roster that are not one learner each. A heading, title, or footer is what cannot be a learner."""

import re
from collections import Counter
from collections.abc import Iterable, Mapping
from statistics import mode

from hasim.course.grading.roster_columns import (
    IDENTIFYING_KINDS,
    Row,
    classify_heading,
    count_known_headings,
    is_code,
    is_full_name,
)

MAX_TITLE_ROWS = 30
_FOOTERS = ("total", "sum", "合計", "計")
_ALSO_NAMES = ("nimi", "last", "sum", "計")
"""The headings and footers that are also people's names."""
_WORD_FOR_NAME = re.compile(r"\bname\b|氏名|名前|者名", re.IGNORECASE)
"""Matches a heading that is as long as a person's name, such as "Your name"."""
_CODE, _FULL_NAME, _WORD = "code", "full name", "word"
_HEADING_ADVICE = 'start the file with a heading that has a column "name"'
_ADDRESS = re.compile(r"<?[^\s,;<>]+@[^\s,;<>]+>?")
_PEOPLE_SEPARATOR = re.compile("[;；、&＆/／]")
_KANJI = re.compile("[\u3400-\u9fff]")
NumberedRows = Mapping[int, Row]


def is_known_heading(row: Row) -> bool:
    """Return whether a row has a heading for names or IDs that is nobody's name, and no e-mail address."""
    words = [cell for cell in row if cell.casefold() not in _ALSO_NAMES]
    return any(classify_heading(word) in IDENTIFYING_KINDS for word in words) and "@" not in "".join(row)


def find_heading(rows: NumberedRows) -> int:
    """Return the number of the heading's row, or 0. Raise ValueError if it or a row above it may be a learner."""
    counts = {}
    for number, row in list(rows.items())[:MAX_TITLE_ROWS]:
        others = [other for other in rows.values() if other != row]
        # "Student" is no heading if it is also the role of others.
        if is_known_heading([cell for column, cell in enumerate(row) if all(cell != each[column] for each in others)]):
            counts[number] = count_known_headings(row)
    heading = max(counts, key=counts.__getitem__) if counts else _find_unknown_heading(rows)
    shapes = _list_shapes(rows, heading)
    for number, row in rows.items():
        fitting = [cell for cell, column in zip(row, shapes, strict=True) if _classify_cell(cell) in column]
        # A title may look like a name. Two cells that look like a learner's, or two lines of a list, are no title.
        is_in_list = len(row) == 1 and fitting and number == heading - 2 and number + 1 in rows
        if number < heading and (is_in_list or len(fitting) == sum(map(bool, row)) > 1):
            raise _create_error(number, row, "title", "delete it, or move it below the heading")
    return heading


def _find_unknown_heading(rows: NumberedRows) -> int:
    """Return the number of the first full row if two of its cells do not fit a learner, or 0 if they all do."""
    widths = {number: sum(map(bool, row)) for number, row in rows.items()}
    usual_width = mode(reversed(widths.values()))
    number = next(number for number, width in widths.items() if width >= usual_width)
    misfits, short_names, has_name = set(), set(), False
    for cell, column in zip(rows[number], _list_shapes(rows, number), strict=True):
        shape = _classify_cell(cell)
        has_heading_word = cell.casefold() in _ALSO_NAMES or _WORD_FOR_NAME.search(cell)
        if has_heading_word or (column == {_CODE} and shape in (_WORD, _FULL_NAME)):
            misfits.add(cell)
        elif column == {_FULL_NAME} and shape == _WORD:
            short_names.add(cell)
        else:
            has_name |= shape == _FULL_NAME and shape in column
    logins = set(filter(str.islower, misfits | short_names))  # A login needs no digits.
    if not misfits or (has_name and misfits <= logins):
        return 0
    if has_name or len((misfits | short_names) - logins) < 2:
        raise _create_error(number, rows[number], "heading", _HEADING_ADVICE)
    return number


def is_footer(number: int, row: Row) -> bool:
    """Return whether the last row has only a word such as "Total" and numbers. Raise ValueError if that is unclear."""
    first, *rest = filter(None, row)
    if first.casefold() not in _FOOTERS or not all(re.match(r"[\d-][^@]*\Z", cell) for cell in rest):
        return False
    if first.casefold() in _ALSO_NAMES:
        raise _create_error(number, row, "footer", "delete it, or move it up")
    return True


def check_one_person_per_row(heading: Row, rows: NumberedRows) -> None:
    """Raise ValueError if a row seems to list several people, of whom only one would be read."""
    columns = _list_people_columns(heading, rows)
    is_only_line = not heading and len(rows) == 1
    for number, row in rows.items():
        cells = [cell for column, cell in enumerate(row) if column in columns or {"@", ";"} <= {*cell}]
        if _has_several_people(cells) or (is_only_line and _is_list(row)):
            advice = f"put each learner on a line of their own, or {_HEADING_ADVICE}"
            raise ValueError(f"row {format_row(number, row)} may have several people; {advice}")


def _list_people_columns(heading: Row, rows: NumberedRows) -> list[int]:
    """List the columns in which each name or address would be a learner's, unlike those of partners or subjects."""
    kinds = list(map(classify_heading, heading))
    name_column = kinds.index("name") if "name" in kinds else -1
    columns = []
    for column, cells in enumerate(zip(*rows.values(), strict=True)):
        filled = list(filter(None, cells))
        is_explained = sum(map(bool, heading)) > 1 and heading[column]
        is_repeated = column > 0 and len(set(filled)) < len(filled)
        if column == name_column or not (is_explained or is_repeated):
            columns.append(column)
    return columns


def _has_several_people(cells: Row) -> bool:
    """Return whether the cells have two full names in one script, or more addresses than one person has."""
    names: list[str] = []
    for cell in cells:
        text = _ADDRESS.sub(";", cell)
        if text.count(",") > 1:  # One comma may follow a family name.
            text = text.replace(",", ";")
        names += filter(_is_personal_name, map(str.strip, _PEOPLE_SEPARATOR.split(text)))
    # A Japanese name may be followed by its reading, in kana or in Latin letters.
    scripts = Counter((max(name) < "\u3000", bool(_KANJI.search(name))) for name in set(names))
    addresses = {address for cell in cells for address in _ADDRESS.findall(cell)}
    return max(scripts.values(), default=0) > 1 or len(addresses) > (2 if names else 1)


def _is_personal_name(text: str) -> bool:
    """Return whether a text is like a full name, unlike "Section A" or "joined late"."""
    words = text.split()
    return _classify_cell(text) == _FULL_NAME and not words[-1][0].islower() and not re.search(r" [A-Z]\Z", text)


def _is_list(row: Row) -> bool:
    """Return whether a roster's only line has more cells of one shape than one person needs."""
    pieces = [piece.strip() for cell in row for piece in re.split("[,，;；、]", cell) if piece.strip()]
    shapes = Counter(map(_classify_cell, pieces))
    return shapes[_FULL_NAME] > 1 or max(shapes.values(), default=0) > 2 or shapes[_CODE] == len(pieces) > 1


def format_row(number: int, row: Iterable[str]) -> str:
    """Return the number and the contents of a row, as in "3 (Total, 2)"."""
    return f"{number} ({', '.join(filter(None, row))})"


def _create_error(number: int, row: Row, role: str, advice: str) -> ValueError:
    return ValueError(f"row {format_row(number, row)} may be a learner or a {role}; {advice}")


def _classify_cell(cell: str) -> str:
    """Return the shape of a cell, or "" if it is blank or a label such as "Course:"."""
    if cell[-1:] in ":：":
        return ""
    if is_code(cell):
        return _CODE
    return _FULL_NAME if is_full_name(cell) else _WORD


def _list_shapes(rows: NumberedRows, heading: int) -> list[set[str]]:
    """Return the shapes of the cells in each column, below the row with the number `heading`."""
    return [
        {_classify_cell(cell) for number, cell in zip(rows, cells, strict=True) if number > heading} - {""}
        for cells in zip(*rows.values(), strict=True)
    ]
