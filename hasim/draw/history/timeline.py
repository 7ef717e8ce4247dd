"""The fail-count timeline: how often each resource has failed on each node, over time."""

from typing import Final

from hasim.cib import INFINITY
from hasim.draw.drawing import style
from hasim.draw.drawing.artists import Figure, Line2D
from hasim.draw.drawing.axes import SMALL, against_time, key
from hasim.draw.drawing.canvas import Plane, look
from hasim.draw.drawing.measure import fit
from hasim.draw.history.failcounts import Line, Recorded, Timeline, expiry_text, read_timeline
from hasim.text import say
from hasim.views.source import get_language

LEAD: Final = 30.0
"""Seconds shown before the first failure."""


def failcount_timeline(source: Recorded | Timeline, lang: str | None = None) -> Figure:
    """The fail-count timeline of a session (or of a `Timeline`); `lang` is "en" or "ja", by default the session's."""
    timeline = source if isinstance(source, Timeline) else read_timeline(source)
    return _draw(timeline, lang or get_language(source))


def _draw(timeline: Timeline, lang: str) -> Figure:
    with look():
        figure = Figure(figsize=(5.2, 2.9))
        first = min((line.changes[0][0] for line in timeline.lines), default=timeline.now)
        start = max(0.0, first - LEAD)
        last = max((at for at, _, _ in timeline.expiries), default=0.0)
        last = min(last + 5, timeline.now + max(2 * LEAD, timeline.now - start))
        end = max(timeline.now, start + 2 * LEAD, last)
        top = highest(timeline)
        title, label = say("timeline.title", lang), say("timeline.axis", lang)
        plane = against_time(figure, (start, end), _heights(top), title, label)
        for limit in timeline.thresholds:
            _threshold(plane, limit, lang)
        lines = [count_line(plane, line, index, timeline.now, top) for index, line in enumerate(timeline.lines)]
        _cleanups(plane, timeline, top, lang)
        _now(plane, timeline, end, lang)
        _bans(plane, timeline, top)
        _expiries(plane, timeline, end, top, lang)
        key(figure, lines, [say("timeline.line", lang, resource=x.resource, node=x.node) for x in timeline.lines])
        if not lines:
            plane.text((start + end) / 2, top / 2, say("timeline.none", lang), ha="center", color=style.GREY)
    return figure


def highest(timeline: Timeline) -> int:
    """The highest finite count or threshold, at least 3; an infinite count is drawn one above it."""
    finite = [count for line in timeline.lines for count in line.counts if count < INFINITY]
    return max([3, *timeline.thresholds, *finite])


def _heights(top: int) -> dict[float, str]:
    """The counts to label at the side."""
    marked = {float(count): str(count) for count in range(0, top + 1, max(1, -(-top // 6)))}
    return marked | {top + 1.0: "∞"}


def _threshold(plane: Plane, limit: int, lang: str) -> None:
    left, right = plane.x
    plane.line([left, right], [limit, limit], color=style.GREY, linestyle=(0, (4, 3)), linewidth=1.2, zorder=1)
    label = say("timeline.threshold", lang, threshold=limit)
    # On the left, where the counts are still low: on the right their lines would cross the words.
    plane.text(left + (right - left) * 0.01, limit - 0.08, label, fontsize=8, color=style.GREY, ha="left", va="top")


def count_line(plane: Plane, line: Line, index: int, end: float, top: int) -> Line2D:
    """Draw steps with a marker at each change; lines are shifted a little so that equal ones are all visible."""
    shift = 0.06 * ((index + 1) // 2) * (-1 if index % 2 else 1)
    times = [time for time, _, _ in line.changes]
    heights = [(top + 1 if count >= INFINITY else count) + shift for count in line.counts]
    return plane.line(
        [*times, end],
        [*heights, heights[-1]],
        drawstyle="steps-post",
        color=style.SERIES[index % len(style.SERIES)],
        linestyle=style.SERIES_DASHES[index % len(style.SERIES_DASHES)],
        marker=style.SERIES_MARKS[index % len(style.SERIES_MARKS)],
        markevery=list(range(len(times))),
        markersize=5.5,
        linewidth=2,
        label=f"{line.resource} {line.node}",
    )


def _now(plane: Plane, timeline: Timeline, end: float, lang: str) -> None:
    """Mark the present moment, if the axis goes beyond it."""
    if timeline.now < end:
        plane.line([timeline.now] * 2, plane.y, color=style.BLACK, linewidth=1.0, zorder=1)
        at = timeline.now + (plane.x[1] - plane.x[0]) * 0.012
        if at + (plane.x[1] - plane.x[0]) * 0.08 < plane.x[1]:
            plane.text(at, plane.y[1], say("lanes.now", lang), fontsize=8, va="top")


def _level(line: Line, top: int, time: float) -> float:
    """The height of a line at a time."""
    counts = [count for at, count, _ in line.changes if at <= time] or [0]
    return float(min(counts[-1], top + 1))


def _bans(plane: Plane, timeline: Timeline, top: int) -> None:
    """Draw a sign at each moment from which a resource may not run on a node."""
    for time, resource, node in timeline.bans:
        for line in timeline.lines:
            if (line.resource, line.node) == (resource, node):
                height = _level(line, top, time) + 0.36
                plane.text(time, height, "⊘", fontsize=11, color=style.PURPLE, ha="center", va="center", zorder=5)


def _expiries(plane: Plane, timeline: Timeline, end: float, top: int, lang: str) -> None:
    """Draw dots from now to when failures may be forgotten, and write below the figure how long that takes."""
    for at, resource, node in timeline.expiries:
        for index, line in enumerate(timeline.lines):
            if (line.resource, line.node) == (resource, node) and at > timeline.now:
                height, colour = _level(line, top, timeline.now), style.SERIES[index % len(style.SERIES)]
                dots = {"color": colour, "linestyle": (0, (1, 2)), "linewidth": 2.0}
                plane.line([timeline.now, min(at, end)], [height] * 2, marker="v", markevery=[1], markersize=6, **dots)
    if timeline.expiries:
        first = expiry_text(timeline.expiries[0], timeline.now, lang)
        more = len(timeline.expiries) - 1
        words = first + (f" (+{more})" if more else "")
        plane.figure.text(0.02, 0.01, fit(words, 3.9, SMALL), fontsize=SMALL, color=style.BLUE, va="bottom")


def _cleanups(plane: Plane, timeline: Timeline, top: int, lang: str) -> None:
    """Draw a dotted line with a marker at each clean-up, and a label if there is room."""
    times = sorted({time for line in timeline.lines for time, _, cause in line.changes if cause == "cleanup"})
    left, right = plane.x
    last = left
    for time in times:
        plane.line([time, time], plane.y, color=style.GREEN, linestyle=":", linewidth=1.2, zorder=1)
        if time - last >= (right - left) * 0.1:
            word = say("timeline.cleanup", lang)
            plane.text(time, top + 1.75, word, fontsize=8, color=style.GREEN, ha="center", va="bottom")
            last = time
    if times:
        plane.line(times, [top + 1.6] * len(times), linestyle="", marker="v", color=style.GREEN, markersize=6)
