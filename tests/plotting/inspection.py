"""Read the text of a rendered figure and find layout defects in it."""

import re
import warnings
from collections.abc import Iterator
from itertools import combinations
from unittest.mock import patch

from matplotlib.axes import Axes
from matplotlib.backend_bases import RendererBase
from matplotlib.backends.backend_agg import FigureCanvasAgg
from matplotlib.figure import Figure
from matplotlib.text import Text

from hasim.i18n import translate
from hasim.views.states import RESOURCE_STATES
from hasim.views.timeline_series import LANE_STATES

TOLERANCE_PX = 3
"""The allowed overlap between text boxes, in pixels. The boxes include some space around the glyphs."""


def _render(figure: Figure) -> list[Text]:
    """Draw the figure and return the texts that were drawn. Hidden tick labels are excluded."""
    drawn: dict[Text, None] = {}
    draw = Text.draw

    def record(text: Text, renderer: RendererBase) -> None:
        drawn[text] = None
        draw(text, renderer)

    with patch.object(Text, "draw", record):
        FigureCanvasAgg(figure).draw()
    return [text for text in drawn if text.get_visible() and text.get_text().strip()]


def read_texts(figure: Figure) -> list[str]:
    """Return all visible text."""
    return [text.get_text() for text in _render(figure)]


def find_defects(figure: Figure, min_text_pixels: float = 0) -> list[str]:
    """Return rendering warnings (such as missing glyphs), and texts that are clipped, overlapping or too small."""
    with warnings.catch_warnings(record=True) as caught:
        warnings.simplefilter("always", UserWarning)
        texts = _render(figure)
        boxes = [(text.get_text(), *Text.get_window_extent(text).extents) for text in texts]
    defects = [str(warning.message) for warning in caught if warning.category is UserWarning]
    min_points = min_text_pixels * 72 / figure.dpi
    defects += [f"{text.get_text()!r} is too small" for text in texts if float(text.get_fontsize()) < min_points]
    width, height = figure.bbox.size
    for text, left, bottom, right, top in boxes:
        if max(-left, -bottom, right - width, top - height) > TOLERANCE_PX:
            defects.append(f"{text!r} is outside the figure")
    for a, b in combinations(boxes, 2):
        if min(a[3], b[3]) - max(a[1], b[1]) > TOLERANCE_PX and min(a[4], b[4]) - max(a[2], b[2]) > TOLERANCE_PX:
            defects.append(f"{a[0]!r} overlaps {b[0]!r}")
    return defects


def read_columns(ax: Axes) -> list[list[str]]:
    """Return the lines under each labeled column of an Axes without ticks."""
    columns: dict[str, list[str]] = {}
    for text in ax.texts:
        if text.get_gid().startswith("column:"):
            columns.setdefault(text.get_gid(), []).append(text.get_text())
    return list(columns.values())


def read_words(ax: Axes) -> list[str]:
    """Return the names of the marks, whether they stand beside them or in the key."""
    return [text.get_text() for text in ax.texts if text.get_gid() in ("key", "word", "state", "banned")]


def _find_unlabeled_shapes(ax: Axes, words: list[str], lang: str) -> Iterator[str]:
    shapes = {str(patch.get_gid()).removeprefix("current-") for patch in ax.patches}
    for kind, styles in (("state", LANE_STATES), ("role", RESOURCE_STATES)):
        for value in {gid.partition("=")[2] for gid in shapes if gid.startswith(f"{kind}:")}:
            word = styles[value].format_word(lang)
            if value in ("duplicate", "overpromoted") and "outage:conflict" in shapes:
                word = translate("plot.conflict", lang)  # A split brain has one entry.
            if word not in " ".join(words):
                yield f"the {kind} {value} has no label"


def find_omissions(ax: Axes, lang: str) -> Iterator[str]:
    """Yield what the Board's timeline draws without a word beside it or in its key, and whether the key is too long."""
    words = read_words(ax)
    yield from _find_unlabeled_shapes(ax, words, lang)
    has_threshold = any(str(line.get_gid()).startswith("threshold:") for line in ax.lines)
    if has_threshold and translate("plot.threshold_line", lang) not in words:
        yield "the threshold line has no label"
    has_count = any(str(patch.get_gid()).startswith("failcount:") for patch in ax.patches)
    if has_count and not any(text.get_gid().startswith("count:") for text in ax.texts):
        yield "the fail counts have no number"
    for lines in read_columns(ax):
        if len(lines) > 2 or not re.search(r"\w", lines[0]):
            yield f"the label {lines} is not one or two lines of words"
    key_lines = {text.get_position()[1] for text in ax.texts if text.get_gid() in ("key", "verb", "omitted", "earlier")}
    if len(key_lines) > 3:
        yield f"the key has {len(key_lines)} lines"
    gids = {text.get_gid() for text in ax.texts}
    if "duration" in gids and "total" not in gids:
        yield "the outages have no total"
