"""Read the text of a rendered figure and find layout defects in it."""

from __future__ import annotations

import warnings
from itertools import combinations
from unittest.mock import patch

from matplotlib.backends.backend_agg import FigureCanvasAgg
from matplotlib.figure import Figure
from matplotlib.text import Text

TOLERANCE_PX = 3
"""The allowed overlap between text boxes, in pixels. The boxes include some space around the glyphs."""


def _render(figure: Figure) -> list[Text]:
    """Draw the figure and return the texts that were drawn. Hidden tick labels are excluded."""
    with patch.object(Text, "draw", autospec=True, side_effect=Text.draw) as draw:
        FigureCanvasAgg(figure).draw()
    drawn = dict.fromkeys(call.args[0] for call in draw.call_args_list)
    return [text for text in drawn if text.get_visible() and text.get_text().strip()]


def read_texts(figure: Figure) -> list[str]:
    """Return all visible text."""
    return [text.get_text() for text in _render(figure)]


def find_defects(figure: Figure) -> list[str]:
    """Return rendering warnings (such as missing glyphs), clipped texts and overlapping texts."""
    with warnings.catch_warnings(record=True) as caught:
        warnings.simplefilter("always", UserWarning)
        boxes = [(text.get_text(), *Text.get_window_extent(text).extents) for text in _render(figure)]
    defects = [str(warning.message) for warning in caught if warning.category is UserWarning]
    width, height = figure.bbox.size
    for text, left, bottom, right, top in boxes:
        if max(-left, -bottom, right - width, top - height) > TOLERANCE_PX:
            defects.append(f"{text!r} is outside the figure")
    for a, b in combinations(boxes, 2):
        if min(a[3], b[3]) - max(a[1], b[1]) > TOLERANCE_PX and min(a[4], b[4]) - max(a[2], b[2]) > TOLERANCE_PX:
            defects.append(f"{a[0]!r} overlaps {b[0]!r}")
    return defects
