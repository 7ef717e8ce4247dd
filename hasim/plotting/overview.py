"""The two-plot figures that are shown after each step.

They set their margins directly, because a layout engine would draw everything twice.
"""

from __future__ import annotations

from collections.abc import Collection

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
_MIN_COUNT_HEIGHT, _COUNT_HEIGHT, _MIN_TIME_WIDTH, _MAX_PLACEMENT_HEIGHT = 10, 14, 23, 100

_Box = tuple[float, float, float, float]
"""The left, bottom, right and top edges in points."""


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
    """Plot the current placement and the fail-count timeline, side by side or stacked.

    While all fail counts are zero, their plot is a strip below the placement history or the scores. Items that do not
    fit are counted in a note, and text keeps its size.

    Parameters
    ----------
    session : Session
        The session to plot.
    figure : matplotlib.figure.Figure, optional
        An empty figure. By default, a new one is created.
    width, height : float, optional
        The size in inches. A missing length fits the cluster, but if both are missing, `figure` keeps its size.
    title : str, optional
        A title above both plots.
    lang : {"en", "ja"}, optional
        The language of the labels. Defaults to the session's language.
    legend : bool, default True
        Whether to show the legends.
    recent : bool, default False
        Whether to limit the timeline to the last 12 actions.
    scores_of : str, optional
        A resource whose scores replace the placement history.

    Returns
    -------
    matplotlib.figure.Figure
        The first Axes shows the placement, and the last one shows the fail counts.

    Examples
    --------
    >>> from hasim import Session
    >>> plot_overview(Session("tutorial"), width=6, height=3).axes[0].get_title()
    'Resource placement'
    """
    timeline, lang = resolve_source(session, lang, 0.04 if session.timeline().fail_counts else LEAD_IN_FRACTION)
    timeline = crop_to_recent(timeline) if recent else timeline
    view, em, header = build_cluster_view(session), get_font_size(), _measure_title()
    focus = [item.id for item in view.resources if scores_of in (item.id, *item.parents)]
    layout, padding = PlacementLayout(view, lang, legend=legend), _PADDING * em
    if figure and not (width or height):
        width, height = figure.get_figwidth(), figure.get_figheight()
    width = 72 * width if width else max(_WIDTH, layout.suggest_size()[0] + 1) * em
    time_height = _COUNT_HEIGHT * em if timeline.fail_counts else _measure_history(timeline) + (STRIP_HEIGHT + 1) * em
    time_height += 2 * em if focus and not timeline.fail_counts else 0
    banner = 1.3 * header if title else 0
    time_height += header + _measure_bottom_margin()

    def measure_placement(available: float, *, compact: bool = False) -> float:
        return (
            min(layout.measure_height((available - padding) / em, compact=compact), _MAX_PLACEMENT_HEIGHT) * em + header
        )

    widest = max(0.4 * width, min(0.6 * width, width - _MIN_TIME_WIDTH * em))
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
    cards = (
        (padding, height - stacked, width - padding, height - header)
        if is_stacked
        else (padding, 0, split, height - header)
    )
    with keep_font_size():
        plot_placement(view, ax=_add_axes(figure, *cards), lang=lang, legend=legend)
        box = (0, 0, width, height - stacked) if is_stacked else (split, 0, width, height)
        _draw_timelines(figure, box, timeline, lang, legend=legend, scores=(session, focus) if focus else None)
    return figure


def plot_timelines(
    source: Replay | Timeline, *, figure: Figure | None = None, lang: str | None = None, recent: bool = False
) -> Figure:
    """Plot placement over time above the fail counts, on a shared time axis.

    Parameters
    ----------
    source : Session or Timeline
        The history to plot.
    figure : matplotlib.figure.Figure, optional
        An empty figure, whose size is kept. By default, a new one is created.
    lang : {"en", "ja"}, optional
        The language of the labels. Defaults to the session's language.
    recent : bool, default False
        Whether to show only the last 12 actions.

    Returns
    -------
    matplotlib.figure.Figure
        The Axes drawn by `plot_history` and `plot_failcounts`. A low figure shows only nonzero fail counts.

    Examples
    --------
    >>> from hasim import Session
    >>> upper, lower = plot_timelines(Session("tutorial")).axes
    >>> upper.get_xlim() == lower.get_xlim()
    True
    """
    timeline, lang = resolve_source(source, lang, LEAD_IN_FRACTION)
    timeline = crop_to_recent(timeline) if recent else timeline
    em = get_font_size()
    height = _measure_history(timeline) + _COUNT_HEIGHT * em + 2 * _measure_title() + _measure_bottom_margin()
    figure = figure or create_figure((6.0, height / 72), layout="none")
    width, height = 72 * figure.get_size_inches()
    _draw_timelines(figure, (0, 0, width, height), timeline, lang)
    return figure


def _draw_timelines(
    figure: Figure,
    box: _Box,
    timeline: Timeline,
    lang: str,
    *,
    legend: bool = True,
    scores: tuple[Replay, Collection[str]] | None = None,
) -> None:
    """Draw the fail counts, and the scores or the history in the space that they leave."""
    em, title, votes = get_font_size(), _measure_title(), _has_vote_changes(timeline)
    bottom, right, top = box[1] + _measure_bottom_margin(), box[2] - 1.3 * em, box[3] - title
    labels = _list_count_labels(timeline) if timeline.fail_counts else ["0"]
    left = (
        box[0]
        + _measure_labels(labels)
        + bool(timeline.fail_counts) * (get_font_size(mpl.rcParams["axes.labelsize"]) + 5)
    )
    if timeline.fail_counts:
        split = max(bottom + _COUNT_HEIGHT * em, top - _measure_history(timeline) - title)
        upper_bottom, scores = split + title, None
    else:
        split = bottom + STRIP_HEIGHT * em
        upper_bottom = split + _PADDING * em
    upper = None
    if scores:
        upper = _add_axes(figure, box[0] + em, split + 2, box[2], top)
        plot_scores(scores[0], ax=upper, lang=lang, legend=False, focus=scores[1])
    elif top - upper_bottom >= get_action_height() + 3 * em:
        names = [*timeline.primitives, *(timeline.nodes if votes else ())]
        is_crowded = top - upper_bottom < get_action_height() + 1.3 * em * len(names)
        left = max(left, box[0] + _measure_labels([f"{name} +0" if is_crowded else name for name in names]))
        upper = _add_axes(figure, left, upper_bottom, right, top)
        plot_history(timeline, ax=upper, lang=lang, legend=False, votes=votes)
        upper.xaxis.set_visible(False)
    lower = _add_axes(figure, left, bottom, right, split if upper else top)
    has_history = upper is not None and upper.axison
    if upper and has_history:
        lower.sharex(upper)
    plot_failcounts(timeline, ax=lower, lang=lang, legend=legend, label_actions=not (has_history or scores))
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
