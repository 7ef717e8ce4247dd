"""Find what the instructor has typed into a gradebook."""

import re
from collections.abc import Mapping, Sequence
from dataclasses import replace
from functools import cache
from html import unescape
from statistics import mode

from hasim.course.grading.file_names import split_words
from hasim.course.grading.gradebook import sum_points
from hasim.course.grading.records import Record, Review
from hasim.course.grading.roster_columns import Row
from hasim.course.grading.saved_tables import format_cells, is_same_cell, is_same_row, normalize_cell
from hasim.course.grading.scores import Scores, match_learners
from hasim.course.grading.tables import parse_number
from hasim.i18n import LANGUAGES, translate
from hasim.i18n.catalog import load_catalog

_NAME, _TOTAL, _MAXIMUM = "grade.learner", "grade.total", "grade.maximum"
_MISCONCEPTIONS, _SAME, _REMARKS = "grade.misconceptions", "grade.same", "grade.remarks"
_TEXTS = (_MISCONCEPTIONS, _SAME, _REMARKS)
_TASK = re.compile(r"[^\s/]+/[^\s/]+")
_SHORTENED_REMARK = re.compile(r"[^;]{100,}…(; |\Z)")
_REPORTED_TOTAL = re.compile(r'<th scope="row">([^<]*)</th>\s*<td class="progress">.*\s*<td><b>([^<]*)</b>')
_REMARK_KEYS = ("grade.", "course.progress", "explanation.more")
Cells = Mapping[str, str]
"""A learner's cells by column, whose key is the same in every language."""


def review_gradebook(saved: Sequence[Row], record: Record | None, new: Record, report: str, lang: str) -> Review | None:
    """Compare the `saved` rows with their `record` and with the `new` gradebook. Return None if they are no gradebook.

    What the new gradebook also has is not lost, and neither is a row or column that the instructor has deleted.
    Without a record, the totals in the earlier class `report` show which ones hasim wrote.
    """
    start = next((number for number, row in enumerate(saved) if _NAME in _list_keys(row)), None)
    if start is None:
        return None
    heading, *body = saved[start:]
    keys = _list_keys(heading)
    rows = [dict(zip(keys, row, strict=True)) for row in body]
    if record and len(record.rows) == len(record.scores) + 1:
        written = record
    else:
        written = _infer_record(keys, rows, new, _read_totals(report))
    old_rows, new_rows = _list_cells(written), _list_cells(new)
    matches = match_learners(written.scores, new.scores)
    edits = [translate("regrade.row", lang, row=format_cells(row)) for row in saved[:start]]
    known = {*_list_keys(written.rows[0]), *_list_keys(new.rows[0])}
    added = [text for key, text in zip(keys, heading, strict=True) if key not in known and text.strip()]
    edits += [translate("regrade.column", lang, column=format_cells([text])) for text in added]
    scores = list(written.scores)
    for row, index in zip(rows, _match_rows(rows, old_rows), strict=True):
        if index is None:
            edits.append(translate("regrade.row", lang, row=format_cells(list(row.values()))))
            continue
        typed = _list_typed_cells(row, old_rows[index], new_rows[matches[index]] if index in matches else {})
        for key in typed:
            column = heading[keys.index(key)].strip() or keys.index(key) + 1
            fields = {"name": scores[index].name, "column": column, "text": format_cells([row[key]])}
            edits.append(translate("regrade.cell", lang, **fields))
        scores[index] = _read_scores(row, scores[index])
    expected = written.rows if written is record else new.rows
    is_intact = len(saved) == len(expected) and all(map(is_same_row, saved, expected, strict=True))
    return Review(scores, edits, is_doubtful=not is_intact)


def _list_keys(heading: Row) -> list[str]:
    """Return a distinct key for each column."""
    translated = {translate(key, lang): key for key in (_NAME, _TOTAL, _MAXIMUM, *_TEXTS) for lang in LANGUAGES}
    keys: list[str] = []
    for number, text in enumerate(map(normalize_cell, heading)):
        key = translated.get(text, text)
        keys.append(key if key and key not in keys else f" {number}")
    return keys


def _list_cells(record: Record) -> list[Cells]:
    heading, *rows = record.rows
    keys = _list_keys(heading)
    return [dict(zip(keys, row, strict=False)) for row in rows]


def _match_rows(saved: Sequence[Cells], written: Sequence[Cells]) -> list[int | None]:
    """Return the index of the written row that has the name of each saved one, which may have been sorted."""
    unused = {index: row.get(_NAME, "") for index, row in enumerate(written)}
    indexes = []
    for row in saved:
        same = [index for index, name in unused.items() if name == row[_NAME]]
        # Names that have lost their letters are told apart by the rest of the row.
        same = same or sorted(
            (index for index, name in unused.items() if is_same_cell(row[_NAME], name)),
            key=lambda index: len(_list_typed_cells(row, written[index], {})),
        )
        indexes.append(same[0] if same else None)
        if same:
            del unused[same[0]]
    return indexes


def _list_typed_cells(saved: Cells, old: Cells, new: Cells) -> list[str]:
    """List the columns in which a row differs from both of hasim's. Clearing points is a decision too."""
    return [
        key
        for key, cell in saved.items()
        if (cell.strip() or key not in _TEXTS) and not any(is_same_cell(cell, own.get(key, "")) for own in (old, new))
    ]


def _read_scores(row: Cells, written: Scores) -> Scores:
    """Return the points that a row shows now."""
    cells = {task: parse_number(row[task]) if task in row else points for task, points in written.points.items()}
    points = {task: number for task, number in cells.items() if number is not None}
    return replace(written, points=points, total=parse_number(row[_TOTAL]) if _TOTAL in row else written.total)


def _read_totals(report: str) -> dict[str, float | None]:
    """Return the totals in a class report, by name."""
    return {normalize_cell(unescape(name)): parse_number(total) for name, total in _REPORTED_TOTAL.findall(report)}


def _infer_record(
    keys: Sequence[str], rows: Sequence[Cells], new: Record, totals: Mapping[str, float | None]
) -> Record:
    """Return those cells of a gradebook without a record that hasim can have written."""
    tasks = [key for key in keys[: keys.index(_TOTAL) if _TOTAL in keys else 0] if _TASK.fullmatch(key)]
    rows = [row for row in rows if row[_NAME].strip() and parse_number(row.get(_MAXIMUM, "")) is not None]
    maximum = mode([parse_number(row[_MAXIMUM]) or 0 for row in rows] or [0])
    table = [[_NAME, *tasks, _TOTAL, _MAXIMUM, *(key for key in _TEXTS if key in keys)]]
    scores = []
    for row in rows:
        learner = _infer_scores(row, tasks, maximum)
        learner = replace(learner, total=totals.get(normalize_cell(learner.name), learner.total))
        numbers = (*map(learner.points.get, tasks), learner.total, maximum)
        texts = [row[key] if _is_own_text(key, row[key], tasks) else "" for key in _TEXTS if key in row]
        table.append([row[_NAME], *("" if number is None else f"{number:g}" for number in numbers), *texts])
        scores.append(learner)
    return Record(_infer_ids(scores, new.scores), table)


def _infer_scores(row: Cells, tasks: Sequence[str], maximum: float) -> Scores:
    """Return the points in a row, with the total that follows from them."""
    points = {task: number for task in tasks if (number := parse_number(row[task])) is not None}
    # If a total is unknown, a remark says why.
    has_total = row.get(_TOTAL, "").strip() or (sum_points(points) and not row.get(_REMARKS))
    total = sum_points(points) if has_total and points else None
    return Scores(row[_NAME].strip().removeprefix("'"), {}, points, total, maximum)


def _infer_ids(earlier: Sequence[Scores], later: Sequence[Scores]) -> list[Scores]:
    """Follow a name that has lost letters in saving, or has partly changed while the points have not."""
    matches = match_learners(earlier, later)
    unmatched = [new for index, new in enumerate(later) if index not in matches.values()]
    learners = list(earlier)
    for index, old in enumerate(earlier):
        if index in matches:
            continue
        for new in unmatched:
            is_renamed = new.ids and new.points == old.points and {*split_words(old.name)} & {*split_words(new.name)}
            if is_renamed or is_same_cell(old.name, new.name):
                learners[index] = replace(old, name=old.name if is_renamed else new.name, ids=new.ids)
                unmatched.remove(new)
                break
    return learners


def _is_own_text(key: str, cell: str, tasks: Sequence[str]) -> bool:
    """Return whether each part of a cell has a form that hasim writes in its column."""
    for part in normalize_cell(_SHORTENED_REMARK.sub("", cell)).split("; "):
        task, _, text = part.partition(": ")
        if key == _REMARKS:
            is_own = any(pattern.fullmatch(part) for pattern in _compile_remarks())
        else:
            is_own = task in tasks and (key == _SAME or " " not in text)
        if part and not is_own:
            return False
    return True


@cache
def _compile_remarks() -> list[re.Pattern[str]]:
    """Return a pattern for each part of each remark. It may follow the name of a file or task."""
    patterns = []
    for lang in LANGUAGES:
        for template in load_catalog(lang).list_templates(_REMARK_KEYS):
            for part in normalize_cell(template).split("; "):
                pattern = ".+".join(map(re.escape, re.split(r"\{\w+\}", part)))
                patterns.append(re.compile(f"(.+: )?{pattern}( [✔?])?;?"))
    return patterns
