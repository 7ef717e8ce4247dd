"""Read the text of a rendered figure and find layout defects in it."""

from __future__ import annotations

import warnings
from collections.abc import Iterator
from itertools import combinations
from unittest.mock import patch

from matplotlib.axes import Axes
from matplotlib.backend_bases import RendererBase
from matplotlib.backends.backend_agg import FigureCanvasAgg
from matplotlib.figure import Figure
from matplotlib.text import Text

from hasim import Session
from hasim.views.states import NODE_STATES, RESOURCE_STATES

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


def find_omissions(ax: Axes, session: Session, lang: str) -> Iterator[str]:
    """Yield what the Board's timeline draws without a label or a key, or does not draw although it must."""
    texts = [(text.get_gid(), text.get_text()) for text in ax.texts]
    gids, words = [gid for gid, _ in texts], [word for _, word in texts]
    shapes = [str(patch.get_gid()) for patch in ax.patches]
    key = " / ".join(word for gid, word in texts if gid == "key")
    for kind, styles in (("state", NODE_STATES), ("role", RESOURCE_STATES)):
        values = [gid.partition("=")[2] for gid in shapes if gid.removeprefix("current-").startswith(f"{kind}:")]
        for value in set(values):
            label = styles[value].format_word(lang)
            if label not in key and words.count(label) < (values.count(value) if kind == "state" else 1):
                yield f"the {kind} {value} has no label"
    if "status" not in gids:
        yield "the client has no label"
    if session.replay.timeline().actions and "last-action" not in gids:
        yield "the last action has no label"
    if any(gid.startswith("select:") for gid in gids):  # Several services have totals, and fewer lanes.
        if gids.count("status") != sum(gid.startswith("current-client:") for gid in shapes):
            yield "a service has no total"
        return
    if gids.count("duration") != shapes.count("client:down"):
        yield "an outage has no duration"
    counts = {gid for gid in gids if gid.startswith("current-count:")}
    has_counts = counts or "threshold" in gids or any(gid.startswith("failcount:") for gid in shapes)
    if has_counts and ("threshold" not in gids or len(counts) < len(session.world.machines)):
        yield "the threshold or a current fail count is missing"
