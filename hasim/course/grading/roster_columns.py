"""Find the columns of a roster that identify a learner, by their headings or else by their contents."""

import re
from collections.abc import Sequence
from dataclasses import dataclass
from functools import cache

from hasim.course.grading.file_names import split_words
from hasim.data import load_toml

_PARTICIPANT = re.compile(r"(?![a-z_.-]+\d|[A-Z_.-]+\d)(?P<word>[^\d@]{3,}?) ?[1-9]\d*")
"""Unlike a login or a student number, such as "stu101", it has a word and no leading zeros."""
_LOGIN = re.compile(r"[a-z][a-z._-]+|\S*[\d@]\S*")
_DECIMAL_OR_DATE = re.compile(r"\d+[.,:/-][\d.,:/-]+")
_FULL_NAME = re.compile(r" |\A[\u3040-\u9fff\uac00-\ud7af]{4,}\Z")
IDENTIFYING_KINDS = ("name", "given", "family", "alias", "login")
Column = list[str]
Row = list[str]


@dataclass(frozen=True, slots=True)
class RosterColumns:
    """The indexes of the columns that together make the name, that have other forms of it, and that have logins.

    `group` is the column of the groups, or 0.
    """

    name: tuple[int, ...] = ()
    aliases: tuple[int, ...] = ()
    logins: tuple[int, ...] = ()
    group: int = 0


@cache
def _load_headings() -> dict[str, str]:
    return {"".join(split_words(text)): kind for kind, texts in load_toml("roster_headings").items() for text in texts}


def classify_heading(heading: str) -> str:
    """Return the key in ``roster_headings.toml`` for a column heading, or "" if it is unknown."""
    return _load_headings().get("".join(split_words(heading[:100])), "")


def count_known_headings(row: Row) -> int:
    """Count the cells that `classify_heading` knows."""
    return sum(bool(classify_heading(cell)) for cell in row)


def is_full_name(cell: str) -> bool:
    """Return whether a cell is long enough to have both parts of a name."""
    return _FULL_NAME.search(cell) is not None


def is_code(cell: str) -> bool:
    """Return whether a cell has a digit or is an e-mail address, as no name does."""
    return re.search(r"[\d@]", cell) is not None


def has_participant_ids(cells: Sequence[str]) -> bool:
    """Return whether all cells are like Moodle's "Participant 123", in one language."""
    matches = [_PARTICIPANT.fullmatch(cell) for cell in cells]
    return all(matches) and len({match["word"] for match in matches if match}) == 1


def find_columns(heading: Sequence[str], rows: Sequence[Sequence[str]]) -> RosterColumns:
    """Return the columns that identify the learners. `heading` may be empty, and all rows have the same width."""
    columns = {index: list(cells) for index, cells in enumerate(zip(*rows, strict=True)) if any(cells)}
    if len(columns) == 1:
        return RosterColumns(tuple(columns))
    kinds = {index: classify_heading(heading[index]) if heading else "" for index in columns}
    unknown = {index: cells for index, cells in columns.items() if not kinds[index]}
    name = _find_name_by_heading(kinds, unknown) or _find_name_by_content(unknown)
    aliases = [index for index, kind in kinds.items() if kind in ("name", "alias") and index not in name]
    group = next((index for index, kind in kinds.items() if kind == "group"), 0)
    return RosterColumns(name, tuple(aliases), _find_logins(kinds, unknown, name), group)


def _find_logins(kinds: dict[int, str], unknown: dict[int, Column], name: tuple[int, ...]) -> tuple[int, ...]:
    logins = [index for index, kind in kinds.items() if kind == "login"]
    for index, cells in unknown.items():
        is_moodle_id = index == 0 and has_participant_ids(cells)
        # What follows an ID may be a grade, but an e-mail address is unmistakable.
        is_address = all("@" in cell for cell in cells if cell)
        if index not in name and (is_moodle_id or is_address or _has_logins(cells, allow_numbers=not logins)):
            logins.append(index)
    return tuple(sorted(logins))


def _find_name_by_heading(kinds: dict[int, str], unknown: dict[int, Column]) -> tuple[int, ...]:
    first_of = {kind: index for index, kind in reversed(kinds.items())}
    full, given, family = (first_of.get(kind) for kind in ("name", "given", "family"))
    if full is not None and (given is None) == (family is None):
        return (full,)
    # Beside "Vorname" or "Surname", the heading "Name" stands for the other part.
    parts = [index for index in (full, given, family) if index is not None]
    if len(parts) == 1:
        parts += [index for index in (parts[0] + 1, parts[0] - 1) if _has_words(unknown.get(index, []))][:1]
    return tuple(sorted(parts))


def _find_name_by_content(unknown: dict[int, Column]) -> tuple[int, ...]:
    """Return the most varied column of words. If it has only one part of each name, add the one beside it."""
    variety = {index: len(set(cells)) for index, cells in unknown.items() if _has_words(cells)}
    if not variety:
        return ()
    best = max(variety, key=variety.__getitem__)
    neighbors = [index for index in (best + 1, best - 1) if index in variety and not _has_full_names(unknown[index])]
    if _has_full_names(unknown[best]) or not neighbors:
        # A status, as in an anonymous worksheet, has only a few values.
        return (best,) if 2 * variety[best] > len(unknown[best]) else ()
    return tuple(sorted((best, max(neighbors, key=variety.__getitem__))))


def _has_words(cells: Column) -> bool:
    """Return whether most cells could be names, rather than codes, logins, or the letters of classes."""
    words = [cell for cell in cells if cell and not _LOGIN.fullmatch(cell) and not is_code(cell)]
    return 2 * sum(len(word) > 1 or not word.isascii() for word in words) > len(cells)


def _has_full_names(cells: Column) -> bool:
    return 2 * sum(map(is_full_name, cells)) >= len(cells)


def _has_logins(cells: Column, *, allow_numbers: bool) -> bool:
    """Return whether most learners have a login or a number of their own. The numbers of the rows do not count."""
    filled = [cell for cell in cells if cell]
    if len(set(filled)) < len(filled) or 2 * len(filled) <= len(cells):
        return False
    if all(map(str.isdecimal, filled)):
        return allow_numbers and filled != [str(number) for number in range(1, len(filled) + 1)]
    return all(_LOGIN.fullmatch(cell) and not _DECIMAL_OR_DATE.fullmatch(cell) for cell in filled)
