"""The fail count timelines of a session and its alternative, in the same columns.

Lengths are multiples of the font size, and y points down.
"""

from collections import Counter
from collections.abc import Sequence
from math import inf
from typing import Final, Protocol

from matplotlib.figure import Figure

from hasim.plotting._axes import create_figure, get_font_size, resolve_figsize, select_fonts, wrap_text
from hasim.plotting._block_chart import BlockChart, fit_charts, measure_full_column, measure_margin
from hasim.plotting._column_labels import count_fitting
from hasim.plotting._marks import LINE_HEIGHT, Label, Mark
from hasim.plotting._row_names import RowNames, measure_names
from hasim.plotting._time_axis import set_column_limits
from hasim.plotting._time_chart import KeyEntry
from hasim.plotting.failcounts import count_hidden_steps
from hasim.replay.replay import Replay
from hasim.views.alt_text import describe_failcounts
from hasim.views.timeline_blocks import build_blocks, list_affected_services
from hasim.views.timeline_columns import align_steps, merge_repeats
from hasim.views.timeline_labels import LabelContext, label_columns

_DEFAULT_WIDTH_EM, _MAX_WIDTH_EM, _MARGIN_EM, _TEXT_LINE_EM = 50, 100, 0.4, 1.3
_WRAP_SHARE: Final = 0.95
"""Font hinting can make a line a few percent wider than measured."""


class ComparisonLike(Protocol):
    """The part of `hasim.comparison.Comparison` that the plot reads."""

    lang: str
    primitive: str
    explanation: str
    notes: tuple[str, ...]
    action_times: tuple[tuple[float, float], ...]

    @property
    def original(self) -> Replay:
        """The upper session."""

    @property
    def alternative(self) -> Replay:
        """The lower session."""

    @property
    def titles(self) -> tuple[str, str]:
        """The title of each session."""


def plot_comparison(
    comparison: ComparisonLike,
    size: tuple[float, float] | None = None,
    *,
    figure: Figure | None = None,
    with_notes: bool = True,
) -> Figure:
    """Plot both timelines at `size` inches. See `Comparison.plot`."""
    em_inches = get_font_size() / 72
    size = resolve_figsize(size)
    figure = figure or create_figure(size or (1, 1), layout="none")
    charts, notes = _create_charts(comparison, figure, size[0] / em_inches if size else None)
    upper = charts[0]  # The charts share their Axes, indent and palette.

    # The text takes the height that it needs, and the charts and the key get the rest.
    text_width = _WRAP_SHARE * (upper.indent + upper.width)
    titles = [wrap_text(title, text_width, 1, bold=True) for title in comparison.titles]
    paragraphs = [comparison.explanation, *comparison.notes] if with_notes else []
    note_lines = [line for paragraph in paragraphs for line in wrap_text(paragraph, text_width, 1)]
    text_height = _TEXT_LINE_EM * sum(map(len, [*titles, note_lines])) + (2 * _MARGIN_EM if note_lines else 0)
    room = size[1] / em_inches - text_height if size else inf
    key = fit_charts(charts, notes, room).rows

    # From top to bottom: each title with its chart, the key, and the notes.
    marks: list[Mark] = []
    y = 0.0
    for chart, title, color in zip(charts, titles, (None, upper.palette.accent), strict=True):
        marks += _list_lines(title, Label(-chart.indent, y, "", color, align="left", scale=1, bold=True, gid="title"))
        chart.place_rows(y + len(title) * _TEXT_LINE_EM)
        y = chart.bottom + chart.measure_labels()
    marks += upper.list_key_marks(key, y)
    y += len(key) * LINE_HEIGHT
    marks += _list_lines(note_lines, Label(-upper.indent, y + _MARGIN_EM, "", align="left", scale=1, gid="note"))
    if note_lines:
        y += len(note_lines) * _TEXT_LINE_EM + 2 * _MARGIN_EM
    height = max(y, size[1] / em_inches if size else 0)
    figure.set_figheight(height * em_inches)
    for chart in charts:
        chart.height = height
        marks += chart.list_marks() + chart.list_column_marks()

    for artist in upper.draw([marks]):
        artist.set_in_layout(True)  # Notebooks crop the figure to these artists.
    select_fonts(upper.ax.texts)
    lines = [note.text for note in notes]
    for heading, chart in zip(comparison.titles, charts, strict=True):
        lines += [heading, describe_failcounts(chart.timeline, chart.lang, chart.all_blocks, chart.steps)]
    upper.ax.set_label("\n".join([*lines, *paragraphs]))
    return figure


def _create_charts(
    comparison: ComparisonLike, figure: Figure, width: float | None
) -> tuple[list[BlockChart], list[KeyEntry]]:
    """Add one Axes to a figure, and return both charts on it and a note that counts the steps that do not fit.

    Without a `width`, the figure grows until the columns have their words.
    """
    lang = comparison.lang
    timelines = comparison.original.replay.timeline(), comparison.alternative.replay.timeline()
    ends = [timeline.end for timeline in timelines]
    sides = merge_repeats(*align_steps([timeline.steps for timeline in timelines], comparison.action_times, ends))
    services = [name for each in timelines for name in list_affected_services(each, comparison.primitive)]
    services.append(comparison.primitive)
    blocks_by_side = [
        build_blocks(timeline, services, selected=comparison.primitive, folds=True) for timeline in timelines
    ]

    pairs = zip(timelines, blocks_by_side, strict=True)
    indent = max(measure_names(timeline.nodes, blocks, lang, width or inf) for timeline, blocks in pairs)
    margin = max(measure_margin(blocks, lang) for blocks in blocks_by_side)
    contexts = map(LabelContext, blocks_by_side, (timeline.resources for timeline in timelines), strict=True)
    labels = [label_columns(steps, lang, context) for steps, context in zip(sides, contexts, strict=True)]
    count = len(sides[0])
    if width is None:
        needed = (count + 1) * max(map(measure_full_column, labels)) + indent + margin + 2 * _MARGIN_EM
        width = min(max(needed, _DEFAULT_WIDTH_EM), _MAX_WIDTH_EM)
    axes_width = width - 2 * _MARGIN_EM - indent
    first = count - count_fitting(labels, axes_width - margin)

    figure.set_figwidth(width * get_font_size() / 72)
    ax = figure.add_axes(((_MARGIN_EM + indent) / width, 0, axes_width / width, 1))
    ax.set_axis_off()
    set_column_limits(ax, 0, count - first, axes_width, margin)
    charts = []
    for timeline, blocks, steps, words in zip(timelines, blocks_by_side, sides, labels, strict=True):
        shown = [block.crop(steps[first].time if first else -inf, inf) for block in blocks]
        names = RowNames(timeline.nodes, shown, lang, indent)
        charts.append(
            BlockChart(
                ax,
                timeline,
                lang,
                shown,
                steps[first:],
                words[first:],
                names,
                indent=indent,
                selected=comparison.primitive,
            )
        )

    # Equal outages and fail counts must look equal in both charts.
    upper, lower = charts
    upper.is_compared = lower.is_compared = True
    upper.has_counts = lower.has_counts = upper.has_counts or lower.has_counts
    upper.longest_downtime = lower.longest_downtime = max(upper.longest_downtime, lower.longest_downtime)
    upper.highest_counts = lower.highest_counts = Counter(upper.highest_counts) | Counter(lower.highest_counts)
    return charts, count_hidden_steps([step for step in sides[0][:first] if step.verb], "earlier", lang)


def _list_lines(lines: Sequence[str], style: Label) -> list[Label]:
    """Return lines of text below the position of `style`."""
    return [style._replace(y=style.y + (index + 0.5) * _TEXT_LINE_EM, text=line) for index, line in enumerate(lines)]
