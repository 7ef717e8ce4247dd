"""All figures by name, each with its sentence, and a function to save a figure as a file."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from importlib import import_module
from pathlib import Path
from typing import Any, Final

from hasim.draw.drawing.artists import Figure
from hasim.draw.drawing.canvas import png, svg
from hasim.draw.history.failcounts import failcount_sentence
from hasim.draw.history.lanes_figure import lanes, lanes_sentence
from hasim.draw.history.timeline import failcount_timeline


@dataclass(frozen=True, slots=True)
class Picture:
    """A figure of a session and its description in words; both are called with (session, language)."""

    draw: Callable[[Any, str], Figure]
    sentence: Callable[[Any, str], str]


def wrap_plot(name: str, *args: Any) -> Picture:
    """Adapt a module of `hasim.plotting`."""

    def draw(source: Any, lang: str) -> Figure:
        module = import_module(f"hasim.plotting.{name}")
        figure = Figure(figsize=module.suggest_size(source, *args, lang=lang), layout="constrained")
        getattr(module, f"plot_{name}")(source, *args, ax=figure.add_subplot(), lang=lang)
        return figure

    return Picture(draw, lambda source, lang: str(draw(source, lang).axes[0].get_label()))


PICTURES: Final[Mapping[str, Picture]] = {
    "lanes": Picture(lanes, lanes_sentence),
    "node_lanes": Picture(lambda session, lang: lanes(session, lang, by="node"), lanes_sentence),
    "failcounts": Picture(failcount_timeline, failcount_sentence),
    **{name: wrap_plot(name) for name in ("transition", "constraints", "scores")},
}
"""All figures by name, in the order in which they are offered; their titles are messages ``picture.name.<name>``."""


def save(figure: Figure, path: str | Path, alt: str = "") -> None:
    """Save a figure as a .png or .svg file. Raises ValueError for any other suffix, OSError if writing fails."""
    target = Path(path)
    kind = target.suffix.lower()
    if kind not in (".png", ".svg"):
        raise ValueError(f"a picture is kept as .png or .svg, not as {kind or 'a file without an ending'}")
    target.write_bytes(png(figure) if kind == ".png" else svg(figure, alt, target.stem).encode())
