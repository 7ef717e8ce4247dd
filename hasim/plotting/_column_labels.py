"""The layout of the labels under the columns of the timeline, in at most two lines. Lengths are in ems.

A label stays within its column if every verb can. Otherwise, the verbs take turns on the two lines, so that each may be
wider than its column, and a run of one verb may share a caption. A page is that crowded only if no verb needs details.
"""

import re
from collections.abc import Sequence
from itertools import groupby
from math import inf
from typing import Final, NamedTuple

from hasim.plotting._time_chart import measure_label
from hasim.util.caching import cache_by_value
from hasim.views.timeline_labels import ColumnLabel, Wording

_WORD_GAP_EM: Final = 0.45
_MIN_COLUMN_EM, _MAX_LIST_EM, _MAX_LEAD_EM = 1.2, 16, 3
_MAX_DETAILS_EM: Final = 4.2
"""The width up to which a page has fewer columns for the sake of a name."""
_MAX_OVERHANG_COLUMNS: Final = 0.75
"""How far a name may reach under each of its neighbors."""
_VERB_PART: Final = re.compile(r".+?(?:[ 、をの](?!$)|(?<=[ァ-ー])(?=[一-龥]|アップ|ループ)|$)")
"""A word of a verb. A Japanese one ends after a particle, between katakana and kanji, or within a compound."""
type Lines = tuple[str, ...]


class Caption(NamedTuple):
    """The lines under the columns from the index `first` to `last`. A verb that stands lower has an empty first line.

    `shift` is how far the last line is moved to the right.
    """

    first: int
    last: int
    lines: Lines
    shift: float = 0

    def locate(self, row: int, width: float) -> tuple[float, float]:
        """Return the left and the right end of a line, from the middle of the first of the columns of a width."""
        x = (self.first + self.last) / 2 * width + (self.shift if row == len(self.lines) - 1 else 0)
        half = _measure_lines((self.lines[row],)) / 2
        return x - half, x + half


@cache_by_value(maxsize=1024)
def _list_breaks(wording: Wording) -> list[Lines]:
    """Return the ways to write a wording in one or two lines, from the best."""
    verb_parts = _VERB_PART.findall(wording.verb)
    parts = [*verb_parts, *(f" {text}" for text in wording.details)]
    natural: list[Lines] = []
    others: list[Lines] = []
    for index in range(1, len(parts)):
        lines = "".join(parts[:index]).strip(), "".join(parts[index:]).strip()
        is_natural = index == len(verb_parts) or lines[0].endswith((",", "、"))
        (natural if is_natural else others).append(lines)
    return [("".join(parts),), *natural, *others]


def _measure_lines(lines: Lines) -> float:
    return max(map(measure_label, lines)) + _WORD_GAP_EM


def _measure_wording(wording: Wording) -> float:
    """Return the width of the narrowest column that has room for a wording."""
    return min(map(_measure_lines, _list_breaks(wording)))


def measure_words(labels: Sequence[ColumnLabel]) -> float:
    """Return the width of a column in which every label has all its words, apart from a long list of them."""
    widths = [_MIN_COLUMN_EM]
    for label in labels:
        fullest = label.wordings[0]
        limit = max([_MAX_LIST_EM, *(_measure_lines((text,)) for text in fullest.details)])
        widths += [min(_measure_wording(fullest), limit), _measure_wording(label.wordings[-1])]
    return max(widths)


def _measure_least(label: ColumnLabel) -> float:
    """Return the width of a column that has room for a label's verb, and for short details that it needs."""
    widths = [_measure_wording(wording) for wording in label.wordings]
    modest = (width for width in widths if width <= _MAX_DETAILS_EM and label.needs_details)
    return max(widths[-1], next(modest, 0))


def has_room(labels: Sequence[ColumnLabel], width: float, *, shares: bool = True) -> bool:
    """Return whether columns of a width are wide enough. With `shares`, a run of one verb may have one caption."""
    width -= 0.01  # The limits of an Axes are rounded.
    if width < _MIN_COLUMN_EM:
        return False
    if all(_measure_least(label) <= width for label in labels):
        return True
    return not any(label.needs_details for label in labels) and _stagger_verbs(labels, width, shares=shares)[1]


def count_fitting(
    sides: Sequence[Sequence[ColumnLabel]], width: float, start: float = 1, *, shares: bool = True
) -> int:
    """Return how many of the last columns fit into a width, after `start` columns for the state before them.

    `sides` has the labels of each chart that shares the columns. The last column always counts.
    """
    total = len(sides[0])
    for count in range(min(total, int(width / _MIN_COLUMN_EM)), 1, -1):
        if all(has_room(labels[-count:], width / (count + start), shares=shares) for labels in sides):
            return count
    return min(total, 1)


def format_columns(
    labels: Sequence[ColumnLabel], width: float, *, is_low: bool = False, shares: bool = True
) -> list[Caption]:
    """Return the captions of columns of a width. With `is_low`, the details give way if that saves the second line."""
    fitted = {label: _fit_label(label, width, max_lines=1 if is_low else 2) for label in set(labels)}
    if all(fitted.values()):
        return [Caption(index, index, fitted[label]) for index, label in enumerate(labels) if any(fitted[label])]
    captions, is_complete = _stagger_verbs(labels, width, shares=False)
    if is_low and not (is_complete and all(len(caption.lines) == 1 for caption in captions)):
        return format_columns(labels, width, shares=shares)
    return captions if is_complete or not shares else _stagger_verbs(labels, width, shares=True)[0]


def _fit_label(label: ColumnLabel, width: float, max_lines: int) -> Lines:
    """Return the lines of the fullest wording that fits into a column, or () if there is none."""
    candidates = (lines for wording in label.wordings for lines in _list_breaks(wording) if len(lines) <= max_lines)
    return next((lines for lines in candidates if _measure_lines(lines) <= width), ())


def _stagger_verbs(labels: Sequence[ColumnLabel], width: float, *, shares: bool) -> tuple[list[Caption], bool]:
    """Put each verb on the first line that has room for it. Return the captions, and whether none is left out."""
    verbs = [label.wordings[-1].verb for label in labels]
    wanted = []
    for _, run in groupby(range(len(verbs)), key=lambda index: verbs[index] if shares else index):
        indexes = list(run)
        verb = verbs[indexes[0]]
        counted = f"{verb} ×{len(indexes)}"
        has_count = len(indexes) > 1 and "×" not in verb and _measure_lines((counted,)) <= len(indexes) * width
        if verb:
            wanted.append(Caption(indexes[0], indexes[-1], (counted if has_count else verb,)))

    ends = [-inf, -inf]
    placed = []
    for caption in sorted(wanted, key=lambda caption: caption.locate(0, width)):
        left, right = caption.locate(0, width)
        row = next((row for row, end in enumerate(ends) if end <= left), None)
        if row is not None:
            ends[row] = right
            placed.append(caption._replace(lines=("", *caption.lines)) if row else caption)
    if shares and len(placed) < len(wanted):
        placed = _slide_verbs(wanted, width)
    return sorted(placed), len(placed) == len(wanted)


def _slide_verbs(captions: Sequence[Caption], width: float) -> list[Caption]:
    """Place verbs from the last, each on the line where it must move least to the left. It stays under its columns."""
    starts = [inf, inf]
    placed = []
    for caption in reversed(captions):
        left, right = caption.locate(0, width)
        distance, row = min((max(0, right - start), row) for row, start in enumerate(starts))
        if distance <= (right - left) / 2 - _WORD_GAP_EM and left - distance >= -_MAX_LEAD_EM - width:
            starts[row] = left - distance
            placed.append(caption._replace(lines=("",) * row + caption.lines, shift=-distance))
    return placed


def add_overhangs(
    labels: Sequence[ColumnLabel], captions: Sequence[Caption], width: float, margin: float
) -> list[Caption]:
    """Add the details that are too wide for their column, where the second lines of its neighbors are free.

    Those of the last column may instead reach into the `margin` on the right.
    """
    # Among verbs on the second line, a name would look like one of them.
    if any(not caption.lines[0] or caption.first < caption.last or caption.shift for caption in captions):
        return list(captions)
    taken = [caption.locate(1, width) for caption in captions if len(caption.lines) > 1]

    def is_free(caption: Caption) -> bool:
        left, right = caption.locate(1, width)
        is_inside = left >= -width and right <= (len(labels) - 0.5) * width + margin
        return is_inside and all(right <= start or end <= left for start, end in taken)

    result = []
    for caption in reversed(captions):  # The latest steps matter most.
        verb, details = labels[caption.last].wordings[0]
        centered = caption._replace(lines=(verb, " ".join(details)))
        overhang = (_measure_lines(centered.lines) - width) / 2
        candidates = [centered] if overhang <= _MAX_OVERHANG_COLUMNS * width else []
        if caption.last == len(labels) - 1:
            candidates.append(centered._replace(shift=overhang))
        extended = next(filter(is_free, candidates), None) if details and caption.lines == (verb,) else None
        if extended:
            taken.append(extended.locate(1, width))
        result.append(extended or caption)
    return result[::-1]
