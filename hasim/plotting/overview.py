"""The figure that is shown after each step.

It sets its margins directly, because a layout engine would draw everything twice.
"""

from __future__ import annotations

import matplotlib as mpl
from matplotlib.axes import Axes
from matplotlib.figure import Figure

from hasim.cib import INFINITY
from hasim.plotting._axes import (
    DescribedFigure,
    create_figure,
    get_font_size,
    keep_font_size,
    measure_text,
    select_fonts,
)
from hasim.plotting._placement_layout import PlacementLayout
from hasim.plotting._sugiyama import Point
from hasim.plotting._time_axis import get_action_height, resolve_source
from hasim.plotting.failcounts import STRIP_HEIGHT, plot_failcounts
from hasim.plotting.history import LEAD_IN_FRACTION, MAX_LABEL_WIDTH, plot_history
from hasim.plotting.placement import plot_placement
from hasim.plotting.scores import plot_scores
from hasim.replay.replay import Replay
from hasim.replay.timeline import Timeline
from hasim.views.cluster_builder import build_cluster_view
from hasim.views.timeline_series import crop_to_recent

# These lengths are multiples of the font size.
_WIDTH, _PADDING, _ROW_HEIGHT = 52, 0.4, 1.6
_MIN_COUNT_HEIGHT, _COUNT_HEIGHT, _MIN_TIME_WIDTH, _MAX_PLACEMENT_HEIGHT = 10, 14, 21, 100


def plot_overview(
    session: Replay,
    *,
    figure: Figure | None = None,
    width: float | None = None,
    height: float | None = None,
    title: str | None = None,
    lang: str | None = None,
    legend: bool = True,
    recent: bool = False,
    scores_of: str = "",
) -> Figure:
    """Plot the current placement and the fail-count timeline. See `PlotAccessor.__call__`.

    `width` and `height` are in inches. A missing length fits the cluster, but if both are missing, `figure` keeps its
    size. `recent` limits the timeline to the last actions. `scores_of` names a resource whose scores replace the
    placement history.
    """
    timeline, lang = resolve_source(session, lang, 0.04 if session.timeline().fail_counts else LEAD_IN_FRACTION)
    timeline = crop_to_recent(timeline) if recent else timeline
    view, em, header = build_cluster_view(session), get_font_size(), _measure_title()
    focus = [item.id for item in view.resources if scores_of in (item.id, *item.parents)]
    layout, padding = PlacementLayout(view, lang, legend=legend), _PADDING * em
    if figure and not (width or height):
        width, height = figure.get_figwidth(), figure.get_figheight()
    width = 72 * width if width else max(_WIDTH, layout.suggest_size()[0] + 1) * em
    banner = 1.3 * header if title else 0
    quiet_height = _measure_history(timeline) + (STRIP_HEIGHT + (3 if focus else 1)) * em
    time_height = header + (_COUNT_HEIGHT * em if timeline.fail_counts else quiet_height) + _measure_bottom_margin()

    def measure_placement(available: float, *, compact: bool = False) -> float:
        needed = layout.measure_height((available - padding) / em, compact=compact)
        return min(needed, _MAX_PLACEMENT_HEIGHT) * em + header

    spare = width - _MIN_TIME_WIDTH * em - _measure_labels(_list_count_labels(timeline))
    widest = max(0.4 * width, min(0.6 * width, spare))
    one_row = max(0.36 * width, len(view.nodes) * layout.column_width * em + padding + 1)
    split, stacked = min(one_row, widest), measure_placement(width - padding)
    if height:
        height = 72 * height - banner
        smallest = header + _MIN_COUNT_HEIGHT * em + _measure_bottom_margin()
        is_stacked = height - measure_placement(width - padding, compact=True) >= smallest and width < 2 * height
        stacked = min(stacked, height - smallest)
    else:
        is_stacked = one_row > widest
        height = stacked + time_height if is_stacked else max(measure_placement(split), time_height)
    figure = figure or create_figure((width / 72, (height + banner) / 72), layout="none")
    if isinstance(figure, DescribedFigure):
        figure.overview_of = session.world
    figure.set_size_inches(width / 72, (height + banner) / 72)
    if title:
        select_fonts([figure.suptitle(title, y=1 - padding / (height + banner))])
    bottom, right = (height - stacked, width - padding) if is_stacked else (0, split)
    with keep_font_size():
        plot_placement(view, ax=_add_axes(figure, padding, bottom, right, height - header), lang=lang, legend=legend)
        left, top = (0, bottom - header) if is_stacked else (split, height - header)
        _draw_timelines(figure, (left, top), timeline, lang, (session, focus), legend=legend)
    return figure


def _draw_timelines(
    figure: Figure, corner: Point, timeline: Timeline, lang: str, scores: tuple[Replay, list[str]], *, legend: bool
) -> None:
    """Draw the fail counts, and the scores or the history in the space that they leave, below and right of `corner`."""
    em, header, votes, (edge, top) = get_font_size(), _measure_title(), _has_vote_changes(timeline), corner
    bottom, right = _measure_bottom_margin(), 72 * figure.get_figwidth() - 1.3 * em
    if timeline.fail_counts:
        left = edge + _measure_labels(_list_count_labels(timeline)) + get_font_size(mpl.rcParams["axes.labelsize"]) + 5
        split, gap = max(bottom + _COUNT_HEIGHT * em, top - _measure_history(timeline) - header), header
    else:
        left, split, gap = edge + _measure_labels(["0"]), bottom + STRIP_HEIGHT * em, _PADDING * em
    upper, rows_height = None, top - split - gap - get_action_height()
    if scores[1] and not timeline.fail_counts:
        upper = _add_axes(figure, edge + em, split + 2, right + em, top)
        plot_scores(scores[0], ax=upper, lang=lang, legend=False, focus=scores[1])
    elif rows_height >= 3 * em:
        names = [*timeline.primitives, *(timeline.nodes if votes else ())]
        suffix = " +00" if rows_height < 1.3 * em * len(names) else ""
        left = max(left, edge + _measure_labels([name + suffix for name in names]))
        upper = _add_axes(figure, left, split + gap, right, top)
        plot_history(timeline, ax=upper, lang=lang, legend=False, votes=votes)
        upper.xaxis.set_visible(False)
    lower = _add_axes(figure, left, bottom, right, split if upper else top)
    if upper and upper.axison:
        lower.sharex(upper)
    plot_failcounts(timeline, ax=lower, lang=lang, legend=legend, label_actions=upper is None)
    if upper and not timeline.fail_counts:
        lower.set_title("")


def _has_vote_changes(timeline: Timeline) -> bool:
    return any(row.end is not None for row in timeline.membership)


def _measure_history(timeline: Timeline) -> float:
    rows = len(timeline.primitives) + _has_vote_changes(timeline) * len(timeline.nodes)
    return get_action_height() + _ROW_HEIGHT * get_font_size() * min(max(3, rows), 12)


def _measure_title() -> float:
    return get_font_size(mpl.rcParams["axes.titlesize"]) + float(mpl.rcParams["axes.titlepad"]) + 2


def _add_axes(figure: Figure, left: float, bottom: float, right: float, top: float) -> Axes:
    """Add Axes whose edges are given in points."""
    width, height = 72 * figure.get_size_inches()
    return figure.add_axes((left / width, bottom / height, (right - left) / width, (top - bottom) / height))


def _list_count_labels(timeline: Timeline) -> list[str]:
    values = {0, *(row.fail_count for row in timeline.fail_counts), *(row.threshold for row in timeline.thresholds)}
    return ["INFINITY" if value >= INFINITY else str(value) for value in values]


def _measure_labels(labels: list[str]) -> float:
    size = get_font_size(mpl.rcParams["ytick.labelsize"])
    return min(max((measure_text(label, size) for label in labels), default=0), MAX_LABEL_WIDTH * size) + 11


def _measure_bottom_margin() -> float:
    return get_font_size(mpl.rcParams["xtick.labelsize"]) + get_font_size(mpl.rcParams["axes.labelsize"]) + 14
