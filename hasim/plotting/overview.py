"""The two-plot figures that are shown after each step.

They set their margins directly, because a layout engine would draw everything twice.
"""

from __future__ import annotations

import matplotlib as mpl
from matplotlib.axes import Axes
from matplotlib.figure import Figure

from hasim.cib import INFINITY
from hasim.i18n import translate
from hasim.plotting import placement
from hasim.plotting._axes import DescribedFigure, create_figure, finish_axes, get_font_size, measure_text
from hasim.plotting._time_axis import get_action_height, resolve_source
from hasim.plotting.failcounts import plot_failcounts
from hasim.plotting.history import LEAD_IN_FRACTION, MAX_LABEL_WIDTH, plot_history
from hasim.replay.replay import Replay
from hasim.replay.timeline import Timeline
from hasim.views.timeline_series import crop_to_recent

_WIDTH_POINTS = 7.2 * 72
_PADDING_POINTS = 6.0


def plot_overview(
    session: Replay, *, figure: Figure | None = None, lang: str | None = None, recent: bool = False
) -> Figure:
    """Plot the current placement and the fail-count timeline.

    Parameters
    ----------
    session : Session
        The session to plot.
    figure : matplotlib.figure.Figure, optional
        An empty figure, which is resized to fit the cluster. By default, a new one is created.
    lang : {"en", "ja"}, optional
        The language of the labels. Defaults to the session's language.
    recent : bool, default False
        Whether to limit the timeline to the last 12 actions.

    Returns
    -------
    matplotlib.figure.Figure
        Its two Axes are side by side, or stacked for a wide cluster.

    Examples
    --------
    >>> from hasim import Session
    >>> len(plot_overview(Session("tutorial")).axes)
    2
    """
    timeline, lang = resolve_source(session, lang)
    timeline = crop_to_recent(timeline) if recent else timeline
    title, bottom = get_font_size(mpl.rcParams["axes.titlesize"]) + 12, _measure_bottom_margin()
    left, plot_height = _measure_left_margin(_list_count_labels(timeline)), 14 * get_font_size()
    width, height = (72 * inches for inches in placement.suggest_size(session))
    if width <= 0.55 * _WIDTH_POINTS:
        split = min(width, 0.44 * _WIDTH_POINTS)
        width, height = _WIDTH_POINTS, max(height, bottom + plot_height + title)
        boxes = (
            (_PADDING_POINTS, _PADDING_POINTS, split, height - title),
            (split + left, bottom, width - 2 * _PADDING_POINTS, height - title),
        )
    else:
        split = bottom + plot_height + title
        width, height = max(width, _WIDTH_POINTS), height + split
        boxes = (
            (_PADDING_POINTS, split, width - _PADDING_POINTS, height - title),
            (left, bottom, width - 2 * _PADDING_POINTS, split - title),
        )
    figure = figure or create_figure((width / 72, height / 72))
    if isinstance(figure, DescribedFigure):
        figure.overview_of = session.world
    figure.set_size_inches(width / 72, height / 72)
    placement.plot_placement(session, ax=_add_axes(figure, *boxes[0]), lang=lang)
    plot_failcounts(timeline, ax=_add_axes(figure, *boxes[1]), lang=lang)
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
        A figure with two Axes, drawn by `plot_history` and `plot_failcounts`.

    Examples
    --------
    >>> from hasim import Session
    >>> upper, lower = plot_timelines(Session("tutorial")).axes
    >>> upper.get_xlim() == lower.get_xlim()
    True
    """
    timeline, lang = resolve_source(source, lang, LEAD_IN_FRACTION)
    timeline = crop_to_recent(timeline) if recent else timeline
    rows = max(3, len(timeline.primitives))
    figure = figure or create_figure((6.4, 2.6 + 0.22 * min(rows, 12)))
    width, height = 72 * figure.get_size_inches()
    names = [f"{name} +00" if rows > 3 else name for name in timeline.primitives]
    left, bottom = _measure_left_margin([*names, *_list_count_labels(timeline)]), _measure_bottom_margin()
    split = height - min(get_action_height() + 1.5 * get_font_size() * rows, 0.5 * (height - bottom))
    upper = _add_axes(figure, left, split, width - 2 * _PADDING_POINTS, height - 1)
    lower = _add_axes(figure, left, bottom, width - 2 * _PADDING_POINTS, split - _PADDING_POINTS)
    lower.sharex(upper)
    plot_history(timeline, ax=upper, lang=lang, legend=False)
    plot_failcounts(timeline, ax=lower, lang=lang, label_actions=not timeline.primitives)
    upper.xaxis.set_visible(False)
    upper.set_ylabel(translate("plot.history.axis", lang))
    for ax in (upper, lower):
        ax.yaxis.set_label_coords((get_font_size(mpl.rcParams["axes.labelsize"]) + 3 - left) / (width - left), 0.45)
        finish_axes(ax, "", str(ax.get_label()))
    return figure


def _add_axes(figure: Figure, left: float, bottom: float, right: float, top: float) -> Axes:
    """Add Axes whose edges are given in points."""
    width, height = 72 * figure.get_size_inches()
    return figure.add_axes((left / width, bottom / height, (right - left) / width, (top - bottom) / height))


def _list_count_labels(timeline: Timeline) -> list[str]:
    values = {0, *(row.fail_count for row in timeline.fail_counts), *(row.threshold for row in timeline.thresholds)}
    return ["INFINITY" if value >= INFINITY else str(value) for value in values]


def _measure_left_margin(labels: list[str]) -> float:
    size = get_font_size(mpl.rcParams["ytick.labelsize"])
    widest = min(max(measure_text(label, size) for label in labels), MAX_LABEL_WIDTH * size)
    return widest + get_font_size(mpl.rcParams["axes.labelsize"]) + 17


def _measure_bottom_margin() -> float:
    return get_font_size(mpl.rcParams["xtick.labelsize"]) + get_font_size(mpl.rcParams["axes.labelsize"]) + 14
