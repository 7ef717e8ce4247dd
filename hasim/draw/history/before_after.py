"""A small picture of what some steps did: where everything was before, where it is after, and what has failed.

A column is a machine, a row a resource. A resource that has moved is shown dashed where it was, with an arrow to where
it is.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from itertools import pairwise
from typing import Any, Final

from hasim.draw.drawing import style
from hasim.draw.drawing.artists import FancyBboxPatch, Figure
from hasim.draw.drawing.canvas import Plane, look, sheet
from hasim.draw.drawing.measure import fit, squeeze, strong, width
from hasim.draw.history.failcounts import Timeline
from hasim.draw.history.timeline import count_line, highest
from hasim.text import join, say

Scene = Mapping[str, Any]
"""A moment in plain values, as `hasim.views.animation.serialize` gives it."""

# all lengths in inches
WIDE: Final = 5.0
GAP: Final = 0.3
HEAD: Final = 0.27
ROW: Final = 0.23
COUNTS: Final = 0.44
MOST_NODES: Final = 3
MOST_ROWS: Final = 5
FAINT: Final = "#767676"
"""A grey that is readable on white and on black."""
LOOKS: Final = {
    "": ("●", style.GREEN),
    "busy": ("○", style.ORANGE),
    "dead": ("✗", style.VERMILLION),
    "twice": ("⚠", style.VERMILLION),
}


@dataclass(frozen=True, slots=True)
class Cell:
    """One resource on one machine, before and after the steps; None if it was, or is, not there."""

    was: Scene | None
    now: Scene | None

    @property
    def changed(self) -> bool:
        """Whether its state differs before and after."""
        if self.was is None or self.now is None:
            return self.was is not self.now
        return any(self.was[each] != self.now[each] for each in ("look", "note", "role"))


Table = Mapping[str, Mapping[str, Cell]]
"""The cells by resource and machine."""


def table(before: Scene, after: Scene) -> Table:
    """The cells of all resources that were or are on a machine."""
    was, now = ({(i["id"], node["name"]): i for node in s["nodes"] for i in node["items"]} for s in (before, after))
    now = {place: item for place, item in now.items() if item["look"] != "gone"}
    found: dict[str, dict[str, Cell]] = {}
    order = max((*before["nodes"], *after["nodes"]), key=lambda node: len(node["items"]), default={"items": ()})
    found |= {item["id"]: {} for item in order["items"]}
    for place in dict.fromkeys((*was, *now)):
        found.setdefault(place[0], {})[place[1]] = Cell(was.get(place), now.get(place))
    return found


def differ(before: Scene, after: Scene) -> bool:
    """Whether anything moved, or a machine or a resource is in another state."""
    states = [[node["words"] for node in seen["nodes"]] for seen in (before, after)]
    return states[0] != states[1] or any(cell.changed for row in table(before, after).values() for cell in row.values())


def before_and_after(before: Scene, after: Scene, counts: Timeline | None, lang: str) -> Figure:
    """The picture; `counts` are the fail counts to show below it, None where none has changed."""
    cells = table(before, after)
    rows = _first([(each, any(cell.changed for cell in cells[each].values())) for each in cells], MOST_ROWS)
    old = {node["name"]: node for node in before["nodes"]}
    nodes = [(old.get(node["name"], node), node) for node in after["nodes"]]
    touched = {name for row in cells.values() for name, cell in row.items() if cell.changed}
    shown = _first(
        [(pair, pair[0]["words"] != pair[1]["words"] or pair[1]["name"] in touched) for pair in nodes], MOST_NODES
    )
    left_out = len(cells) - len(rows), len(nodes) - len(shown)
    high = HEAD + ROW * max(1, len(rows)) + 0.08
    feet = [_apart(after, [now["name"] for _, now in shown])]
    if any(left_out):
        feet.append(say("still.more", lang, resources=left_out[0], nodes=left_out[1]))
    feet = [each for each in feet if each]
    with look():
        plane = sheet(WIDE, high + ROW * len(feet) + (COUNTS + 0.1 if counts else 0.0) + 0.04)
        wide = (WIDE - 0.04 - GAP * (len(shown) - 1)) / max(1, len(shown))
        lefts = {now["name"]: 0.02 + index * (wide + GAP) for index, (_, now) in enumerate(shown)}
        for was, now in shown:
            _machine(plane, was, now, (lefts[now["name"]], 0.02), (wide, high))
        for (_, one), (_, other) in pairwise(shown):
            if {one["name"], other["name"]} in map(set, after["cut"]):
                plane.text(lefts[other["name"]] - GAP / 2, 0.2, "✂", fontsize=12, color=style.VERMILLION, ha="center")
        for index, name in enumerate(rows):
            _row(plane, cells[name], lefts, wide, HEAD + ROW * (index + 0.5) + 0.02)
        for index, words in enumerate(feet):
            plane.text(0.04, high + 0.19 + ROW * index, fit(words, WIDE - 0.08, 8), fontsize=8, color=FAINT)
        if counts:
            _counts(plane.figure, counts, plane.y[0], lang)
    return plane.figure


def _apart(after: Scene, shown: Sequence[str]) -> str:
    """Which machines hear each other, where scissors between those that are `shown` do not tell it; else ""."""
    sides = after.get("sides") or []
    told = [name for side in sides for name in side] == list(shown) and not after["broken"]
    return "" if told or not after["cut"] else heard(after)


def _first(found: Sequence[tuple[Any, bool]], most: int) -> list[Any]:
    """At most `most` of the items, in their order, preferring those that have changed."""
    ranked = sorted(range(len(found)), key=lambda place: (not found[place][1], place))
    return [found[place][0] for place in sorted(ranked[:most])]


def _machine(plane: Plane, was: Scene, now: Scene, corner: tuple[float, float], size: tuple[float, float]) -> None:
    (x, y), (wide, high) = corner, size
    up = now["state"] == "online"
    colour, dashes = (style.GREEN, "-") if up else (style.VERMILLION, "--")
    shape = "round,pad=0,rounding_size=0.07"
    frame = FancyBboxPatch(
        corner, wide, high, boxstyle=shape, facecolor="none", edgecolor=colour, linewidth=1.4, linestyle=dashes
    )
    plane.shape(frame)
    changed = was["words"] != now["words"]
    name = squeeze(now["name"], wide * 0.55, 9.5, bold=True)
    plane.text(x + 0.08, y + 0.18, name, fontsize=9.5, **strong(name))
    room = wide - width(name, 9.5, bold=True) - 0.25
    ways = [*([f"{was['words']} → {now['words']}"] if changed else []), now["words"], now["brief"]]
    words = next((each for each in ways if width(each, 8) <= room), now["brief"])
    letters, ink = 8 if width(words, 8) <= room else 7, style.BLACK if changed else FAINT
    plane.text(x + wide - 0.08, y + 0.18, fit(words, room, letters), fontsize=letters, ha="right", color=ink)


def _row(plane: Plane, row: Mapping[str, Cell], lefts: Mapping[str, float], wide: float, y: float) -> None:
    """A resource on each machine, and an arrow from where it was to where it is."""
    for node, cell in row.items():
        if node in lefts:
            _item(plane, cell, lefts[node], wide, y)
    gone = [lefts[node] for node, cell in row.items() if cell.now is None and node in lefts]
    come = [lefts[node] for node, cell in row.items() if cell.was is None and node in lefts]
    for start, end in zip(gone, come, strict=False):
        ends = (start + wide - 0.07, end + 0.01) if start < end else (start + 0.07, end + wide - 0.01)
        plane.line(ends, [y, y], color=style.BLUE, linewidth=1.8, zorder=4)
        tip: dict[str, Any] = {"marker": 5 if start < end else 4, "markersize": 6, "linestyle": ""}
        plane.line([ends[1] + (0.06 if start < end else -0.06)], [y], color=style.BLUE, zorder=4, **tip)


def _item(plane: Plane, cell: Cell, x: float, wide: float, y: float) -> None:
    item = cell.now or cell.was or {}
    sign, colour = LOOKS.get(item["look"], LOOKS["dead"])
    ink, note = style.BLACK, item["note"] or item["role"]
    if cell.now is None:
        sign, colour, ink, note = "○", FAINT, FAINT, ""
    if cell.changed:
        edge = style.VERMILLION if item["look"] == "twice" else style.BLUE
        frame = {"facecolor": "none", "edgecolor": FAINT if cell.now is None else edge}
        dashes = "--" if cell.now is None else "-"
        plane.rectangle((x + 0.07, y - 0.1), wide - 0.14, 0.2, linewidth=1.0, linestyle=dashes, **frame)
    plane.text(x + 0.12, y + 0.045, sign, fontsize=8, color=colour)
    note = fit(note, wide * 0.55, 8) if note else ""
    name = squeeze(item["id"], wide - 0.42 - width(note, 8), 9)
    plane.text(x + 0.27, y + 0.045, name, fontsize=9, color=ink)
    plane.text(x + wide - 0.11, y + 0.045, note, fontsize=8, color=ink, ha="right")


def _counts(figure: Figure, counts: Timeline, high: float, lang: str) -> None:
    """The fail counts that have changed, as steps against the time, with the migration-threshold."""
    top = highest(counts)
    first = min(line.changes[0][0] for line in counts.lines)
    span = (max(0.0, first - 10), max(counts.now, first + 20))
    plane = Plane(figure, (0.45, 0.06 / high, 0.5, COUNTS / high), span, (-0.2, top + 0.4))
    plane.line(span, [0, 0], color=FAINT, linewidth=0.8)
    for limit in counts.thresholds:
        plane.line(span, [limit, limit], color=FAINT, linestyle="--", linewidth=0.8)
        plane.text(span[1] + (span[1] - span[0]) * 0.02, limit, str(limit), fontsize=8, color=FAINT, va="center")
    words = Plane(figure, (0, 0.06 / high, 1, COUNTS / high), (0, WIDE), (COUNTS, 0))
    words.text(0.04, 0.1, say("timeline.title", lang), fontsize=8, color=FAINT)
    for index, line in enumerate(counts.lines[:2]):
        whole = replace(line, changes=((span[0], 0, ""), *line.changes))
        drawn = count_line(plane, whole, index, counts.now, top)
        y = 0.26 + 0.16 * index
        words.line([0.06, 0.2], [y - 0.04] * 2, color=drawn.get_color(), linestyle=drawn.get_linestyle(), linewidth=2)
        label = say("timeline.line", lang, resource=line.resource, node=line.node)
        words.text(0.27, y, fit(label, WIDE * 0.45 - 0.35, 8.5), fontsize=8.5)


def in_words(before: Scene, after: Scene, lang: str) -> str:
    """The picture in words, for screen readers."""
    told = []
    for key, seen in (("still.before", before), ("still.after", after)):
        places = []
        for node in seen["nodes"]:
            items = [" ".join(filter(None, (i["id"], i["note"]))) for i in node["items"] if i["look"] != "gone"]
            places.append(f"{node['name']} ({node['words']}): {join(items, lang) or '–'}")
        told.append(say(key, lang, places="; ".join(places)))
    return " ".join(told)


def heard(scene: Any) -> str:
    """The sides of a scene in one line, with scissors between them: "[node1 – node2] ✂ [node3]"."""
    whole = " ✂ ".join(f"[{' – '.join(side)}]" for side in scene["sides"])
    return ", ".join((whole, *(f"{one} ✂ {other}" for one, other in scene["broken"])))
