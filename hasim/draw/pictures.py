"""All figures by name, each with its sentence, and a function to save a figure as a file."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Final

from hasim.draw.decision.constraints import constraint_graph, constraint_sentence
from hasim.draw.decision.scores import score_map, score_sentence
from hasim.draw.decision.transition_figure import transition, transition_sentence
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


PICTURES: Final[Mapping[str, Picture]] = {
    "lanes": Picture(lanes, lanes_sentence),
    "node_lanes": Picture(lambda session, lang: lanes(session, lang, by="node"), lanes_sentence),
    "failcounts": Picture(failcount_timeline, failcount_sentence),
    "transition": Picture(transition, transition_sentence),
    "constraints": Picture(constraint_graph, constraint_sentence),
    "scores": Picture(score_map, score_sentence),
}
"""All figures by name, in the order in which they are offered; their titles are messages ``picture.name.<name>``."""


def save(figure: Figure, path: str | Path, alt: str = "") -> None:
    """Save a figure as a .png or .svg file. Raises ValueError for any other suffix, OSError if writing fails."""
    target = Path(path)
    kind = target.suffix.lower()
    if kind not in (".png", ".svg"):
        raise ValueError(f"a picture is kept as .png or .svg, not as {kind or 'a file without an ending'}")
    target.write_bytes(png(figure) if kind == ".png" else svg(figure, alt, target.stem).encode())
