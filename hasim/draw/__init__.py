"""Figures of a session, each with a sentence that says the same.

============================ ==================================================================================
`lanes`                      where each resource ran over time, what happened, when the client was not served
`failcount_timeline`         the fail counts over time, the migration-threshold, the clean-ups
`..._sentence`               each of these figures in words
`PICTURES`                   all of them by name
`save`, `svg`, `png`         a figure as a file, as an SVG element for a page, as a PNG image
============================ ==================================================================================

Each figure function takes a session and returns a `matplotlib.figure.Figure`. All except those of the past also accept
a world, and those of decisions a bare `Cib`. None of them uses pyplot.
"""

from importlib import import_module
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from hasim.draw.drawing.canvas import png, svg
    from hasim.draw.history.failcounts import failcount_sentence
    from hasim.draw.history.lanes_figure import lanes, lanes_sentence
    from hasim.draw.history.timeline import failcount_timeline
    from hasim.draw.pictures import PICTURES, Picture, save

__all__ = [
    "PICTURES",
    "Picture",
    "failcount_sentence",
    "failcount_timeline",
    "lanes",
    "lanes_sentence",
    "png",
    "save",
    "svg",
]

_PLACES = {
    "PICTURES": "hasim.draw.pictures",
    "Picture": "hasim.draw.pictures",
    "failcount_sentence": "hasim.draw.history.failcounts",
    "failcount_timeline": "hasim.draw.history.timeline",
    "lanes": "hasim.draw.history.lanes_figure",
    "lanes_sentence": "hasim.draw.history.lanes_figure",
    "png": "hasim.draw.drawing.canvas",
    "save": "hasim.draw.pictures",
    "svg": "hasim.draw.drawing.canvas",
}


def __getattr__(name: str) -> Any:
    """Import a public name on first use, because matplotlib takes longer to load than everything else together."""
    if name in _PLACES:
        return getattr(import_module(_PLACES[name]), name)
    raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
