"""The plot of the expected downtime and its causes, and the diagram of its Markov chain."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from math import ceil, floor, log10
from typing import Any, Final, Literal

import networkx as nx
from matplotlib import rc_context
from matplotlib.axes import Axes
from matplotlib.figure import Figure, SubFigure
from matplotlib.lines import Line2D
from matplotlib.patches import Patch
from matplotlib.text import Text

from hasim.analysis.failure_model import EventKind
from hasim.analysis.outage_causes import OutageCause
from hasim.i18n import join_sentences, translate
from hasim.plotting import _axes
from hasim.views.expected_downtime import (
    DowntimeRow,
    PlotText,
    describe_cause,
    describe_row,
    format_availability,
    format_downtime,
    format_rounded,
    list_main_causes,
    name_cause,
)
from hasim.views.labels import join_with_commas

_WIDTH_INCHES: Final = 8.0
_ROW_INCHES: Final = 0.42
_MARGIN_INCHES: Final = 1.5
_LINE_INCHES: Final = 0.17
_BAR_HEIGHT: Final = 0.66
_MIN_SHARE: Final = 0.02
"""The share of a row's downtime below which a cause would be too thin to see."""
_TICK_POINTS: Final = 52
_HATCHES: Final = ("", "///", "...", "xxx", "\\\\\\", "|||")
_COLORS: Final = {
    "accent": (
        OutageCause.FAILOVER,
        OutageCause.PROCESS_RECOVERY,
        OutageCause.CRASH_LOOP_FAILOVER,
        OutageCause.FAILBACK,
        OutageCause.RESTART,
    ),
    "warning": (
        OutageCause.WAIT_FOR_ALL,
        OutageCause.FAIL_COUNT,
        OutageCause.UNFENCED,
        OutageCause.CRASH_LOOP,
        OutageCause.RELAPSE,
        OutageCause.EXPIRING_COUNT,
        OutageCause.UNCOUNTED_LOOP,
        OutageCause.FENCING_LOOP,
    ),
    "error": (OutageCause.SPLIT_BRAIN, OutageCause.NO_MONITOR, OutageCause.NEVER_RECOVERS),
}
"""Blue outages end by themselves, amber ones although enough nodes are up, and red ones do harm. The rest are gray."""
_COMPACT_NINES: Final = (1, 7)
"""The usual scale of `plot_compact`, which in a year is from 37 days to 3 seconds."""
_MAX_CHAIN_STATES: Final = 8
_MIN_STATE_SECONDS: Final = 0.1
_STATE_INCHES: Final = 1.2
"""The height of a state of the chain, with the space around it."""


def plot_expected_downtime(
    rows: Sequence[DowntimeRow],
    duration: float,
    text: PlotText,
    examples: Sequence[str],
    lang: str,
    *,
    figsize: tuple[float, float] | None = None,
    figure: Figure | None = None,
) -> Figure:
    """Plot the downtime of each row on the left, and the shares of its causes on the right.

    `examples` are the sentences about the largest causes.
    """
    size = _axes.get_font_size()
    if figure is None:
        paragraphs = text.warnings, *([sentence] for sentence in examples), text.assumptions
        line_count = sum(len(_wrap(each, 72 * _WIDTH_INCHES, size, lang)) for each in paragraphs)
        label_lines = max((len(_axes.wrap_text(row.label, 72 * _WIDTH_INCHES / 4, size)) for row in rows), default=1)
        row_height = max(_ROW_INCHES, _LINE_INCHES * label_lines)
        height = _MARGIN_INCHES + row_height * max(len(rows), 2) + _LINE_INCHES * line_count
        figure = _axes.create_figure(_axes.resolve_figsize(figsize) or (_WIDTH_INCHES, height))
    width = 72 * figure.get_figwidth()
    figure.set_layout_engine("constrained")
    # The legend and the examples each have a subfigure, because they would cover a text at the bottom of the same one.
    frame = figure.add_subfigure(figure.add_gridspec(1, 1)[0], facecolor="none")
    panel = frame.add_subfigure(frame.add_gridspec(1, 1)[0], facecolor="none")
    total_ax, share_ax = panel.subplots(1, 2, sharey=True, width_ratios=(3, 2))

    _label_rows(total_ax, rows, max_width=width / 4)
    _draw_totals(total_ax, rows, duration, _choose_nines(rows, duration), 0.45 * width, lang)
    cause_styles = _draw_shares(share_ax, rows, lang, by_service=True)
    _add_legend(panel, cause_styles, width, "outside lower center")

    # The warnings go above the plots, and the examples and the assumptions below them.
    palette = _axes.get_palette(total_ax)
    small = _axes.get_font_size("small")
    if text.warnings:
        lines = _wrap(text.warnings, width, size, lang)
        _axes.select_fonts([figure.suptitle("\n".join(lines), fontsize=size, color=palette.warning)])
    if examples:
        lines = [line for sentence in examples for line in _wrap([sentence], width, size, lang)]
        _axes.select_fonts([frame.supxlabel("\n".join(lines), x=0.02, ha="left", fontsize=size, color=palette.text)])
    lines = _wrap(text.assumptions, width, small, lang)
    _axes.select_fonts([figure.supxlabel("\n".join(lines), fontsize=small, color=palette.muted)])
    title = "\n".join(_axes.wrap_text(text.title, 0.6 * width, size))
    alt_text = " ".join(
        [_describe_rows(rows, duration, text.title, lang), *examples, *text.warnings, *text.assumptions]
    )
    _finish(total_ax, share_ax, title, alt_text, lang)
    return figure


def plot_compact(rows: Sequence[DowntimeRow], duration: float, title: str, lang: str, *, figure: Figure) -> None:
    """Plot one or two rows without notes, for a panel that draws them again whenever a slider moves.

    The legend does not name services, because the panel lists the causes of each service below the plot.

    The layout is computed directly, which is twice as fast as a layout engine. The scale changes only if a result does
    not fit, so that it is the dot that moves.
    """
    size = _axes.get_font_size()
    width, height = 72 * figure.get_size_inches()
    total_ax = figure.add_axes((0, 0, 1, 1))
    share_ax = figure.add_axes((0, 0, 1, 1))
    label_width = _label_rows(total_ax, rows, width / 2)  # A row is not tall enough for a wrapped label.
    share_ax.set(yticks=[], ylim=total_ax.get_ylim())
    cause_styles = _draw_shares(share_ax, rows, lang, by_service=False)
    legend_lines = _add_legend(figure, cause_styles, width, "lower center")

    # Position the two Axes, now that the sizes of the labels and the legend are known. Lengths are in points.
    left = label_width + size
    middle = 0.74 * width
    bottom = (3.6 + 1.4 * max(legend_lines, 1)) * size
    top = height - 1.8 * size
    total_ax.set_position(_axes.convert_bounds(figure, left, bottom, middle, top))
    share_ax.set_position(_axes.convert_bounds(figure, middle + size, bottom, width - 2 * size, top))

    fewest_nines, most_nines = _COMPACT_NINES
    fewest_needed, most_needed = _choose_nines(rows, duration)
    fewest_nines = min(fewest_nines, fewest_needed)
    if all(row.solution.is_reliable for row in rows):  # A lower bound can be zero.
        most_nines = max(most_nines, most_needed)
    _draw_totals(total_ax, rows, duration, (fewest_nines, most_nines), 0.8 * (middle - left), lang)
    alt_text = _describe_rows(rows, duration, title, lang)
    _finish(total_ax, share_ax, _axes.shorten_text(title, middle - left, size), alt_text, lang)


def _label_rows(ax: Axes, rows: Sequence[DowntimeRow], max_width: float) -> float:
    """Label the vertical axis, and return the width of the labels in points."""
    size = _axes.get_font_size()
    labels = [_axes.wrap_text(row.label, max_width, size) for row in rows]
    ax.set_yticks(range(len(rows)), ["\n".join(lines) for lines in labels])
    ax.set_ylim(len(rows) - 0.5, -0.5)
    return max(_axes.measure_text(line, size) for lines in labels for line in lines)


def _describe_rows(rows: Sequence[DowntimeRow], duration: float, title: str, lang: str) -> str:
    sentences = [f"{title}:"]
    for row in rows:
        sentences.append(describe_row(row, duration, lang))
        sentences += [describe_cause(row, cause, duration, lang) for cause in list_main_causes(row, rows)]
    return " ".join(sentences)


def _finish(total_ax: Axes, share_ax: Axes, title: str, alt_text: str, lang: str) -> None:
    """Set the titles and the alternative text, and remove the needless ticks and spines."""
    with rc_context({"axes.titlesize": "medium"}):  # The title was measured in this size.
        _axes.finish_axes(total_ax, title, alt_text)
        _axes.finish_axes(share_ax, translate("plot.downtime.causes", lang), "")
    for ax in (total_ax, share_ax):
        ax.tick_params(axis="y", length=0)
        ax.spines[["top", "right"]].set_visible(False)


def _wrap(sentences: Sequence[str], width: float, size: float, lang: str) -> list[str]:
    return _axes.wrap_text(join_sentences(sentences, lang), 0.92 * width, size) if sentences else []


def _choose_nines(rows: Sequence[DowntimeRow], duration: float) -> tuple[int, int]:
    """Return the fewest and the most nines of availability that a scale needs to show all rows.

    n nines allow a downtime of ``duration / 10**n``, so three nines are 99.9%. The downtime of a row lies between the
    `low` and `high` of its solution.
    """
    shortest = max(min(row.solution.low for row in rows), duration / 10**8)
    longest = max(shortest, *(row.solution.high for row in rows))
    most_nines = max(ceil(log10(duration / shortest) + 0.1), 1)
    fewest_nines = min(floor(log10(duration / longest)), most_nines - 2)  # The scale spans at least two nines.
    return max(fewest_nines, 0), most_nines


def _set_nines_axis(ax: Axes, duration: float, nines: tuple[int, int], width: float, lang: str) -> float:
    """Set up a logarithmic x axis with ticks at whole nines, and return the downtime at its first tick.

    n nines of availability allow a downtime of ``duration / 10**n``, so three nines are 99.9%.
    """
    fewest_nines, most_nines = nines
    left: float = duration / 10**most_nines
    right = duration / 10**fewest_nines
    tick_count = most_nines - fewest_nines + 1
    stride = ceil(tick_count * _TICK_POINTS / width)  # Skip ticks if their labels would overlap.
    ticks = [duration / 10**count for count in range(most_nines, fewest_nines - 1, -stride)]
    ax.set_xscale("log")
    ax.minorticks_off()
    ax.set_xticks(ticks, [_format_tick(seconds, duration, lang) for seconds in ticks], fontsize="small")
    ax.set_xlim(left / 1.3, right * (right / left) ** 0.2)  # The labels of the dots need room on the right.
    return left


def _draw_totals(
    ax: Axes, rows: Sequence[DowntimeRow], duration: float, nines: tuple[int, int], width: float, lang: str
) -> None:
    """Draw a dot, or a range for an incomplete result, on a scale of `nines` that is about `width` points wide."""
    palette = _axes.get_palette(ax)
    min_downtime = _set_nines_axis(ax, duration, nines, width, lang)  # Shorter downtimes are drawn here.
    ax.grid(axis="x", color=palette.divider, linewidth=0.5)

    for position, row in enumerate(rows):
        solution = row.solution
        style: dict[str, Any] = {"textcoords": "offset points", "fontweight": "bold"}
        if solution.is_reliable:
            x = max(solution.downtime, min_downtime)
            ax.plot(x, position, "o", color=palette.text)
            style |= {"xytext": (7, 0), "va": "center"}
        else:
            x = max(solution.low, min_downtime)
            ax.plot([x, solution.high], [position] * 2, "|-", color=palette.text)
            style |= {"xytext": (4, 3), "va": "bottom"}
        ax.annotate(format_downtime(solution, lang), (x, position), **style)


def _format_tick(seconds: float, duration: float, lang: str) -> str:
    return f"{format_rounded(seconds, lang)}\n{format_availability(1 - seconds / duration)}"


def _sum_shares(row: DowntimeRow, lang: str, *, by_service: bool) -> dict[tuple[OutageCause, str], float]:
    """Return the share of a row's downtime for each cause and its name, in the order of `OutageCause`."""
    order = list(OutageCause)
    shares: dict[tuple[OutageCause, str], float] = defaultdict(float)
    for total in sorted(row.solution.causes, key=lambda each: order.index(each.cause)):
        if by_service:
            name = name_cause(total, row.chain.services, lang)
        else:
            name = translate(f"downtime.cause.{total.cause}", lang)
        shares[total.cause, name] += total.downtime / row.solution.downtime
    return shares


def _draw_shares(ax: Axes, rows: Sequence[DowntimeRow], lang: str, *, by_service: bool) -> dict[str, dict[str, Any]]:
    """Draw a stacked bar of each row's downtime by cause, and return the style of each cause for the legend."""
    palette = _axes.get_palette(ax)
    styles: dict[str, dict[str, Any]] = {}
    color_counts: Counter[str] = Counter()  # Causes of the same color get different hatches.
    for position, row in enumerate(rows):
        if not row.solution.is_reliable:
            text = translate("plot.downtime.incomplete", lang)
            ax.text(0.5, position, text, ha="center", va="center", color=palette.muted)
            continue
        left = 0.0
        for (cause, name), share in _sum_shares(row, lang, by_service=by_service).items():
            if share < _MIN_SHARE:
                continue
            if name not in styles:
                color = next((key for key, causes in _COLORS.items() if cause in causes), "border")
                hatch = _HATCHES[color_counts[color] % len(_HATCHES)]
                color_counts[color] += 1
                background = _axes.get_background(ax)
                styles[name] = {"facecolor": getattr(palette, color), "hatch": hatch, "edgecolor": background}
            ax.barh(position, share, _BAR_HEIGHT, left=left, **styles[name])
            left += share
    ax.set_xlim(0, 1)
    ax.set_xticks([0, 0.5, 1], ["0", "50%", "100%"], fontsize="small")
    return styles


def _add_legend(
    figure: Figure | SubFigure,
    styles: Mapping[str, Mapping[str, Any]],
    width: float,
    loc: Literal["lower center", "outside lower center"],
) -> int:
    """Add a legend of at most `width` points, and return its number of lines."""
    if not styles:
        return 0
    size = _axes.get_font_size("small")
    entry_width = max(_axes.measure_text(name, size) for name in styles) + 5 * size
    columns = max(1, min(len(styles), int(width / entry_width)))
    handles = [Patch(label=name, **style) for name, style in styles.items()]
    legend = figure.legend(handles=handles, loc=loc, ncols=columns, frameon=False, fontsize=size)
    _axes.select_fonts(legend.get_texts())
    return ceil(len(styles) / columns)


def plot_chain(graph: nx.MultiDiGraph[int], title: str, lang: str, ax: Axes | None) -> Axes:
    """Draw the likeliest states of a chain, merging those with the same numbers of nodes and the same cause."""
    merged = _merge_states(graph)
    # There is one column for each number of faults.
    column_sizes = Counter(data["faults"] for _, data in merged.nodes(data=True))
    column_count = len(column_sizes)
    row_count = max(*column_sizes.values(), 2)
    height = 0.8 + _STATE_INCHES * row_count
    ax = _axes.create_axes((_WIDTH_INCHES, height)) if ax is None else _axes.check_axes(ax)
    axes_width, _ = _axes.get_size(ax)
    text_width = min(160, 0.85 * axes_width / column_count)

    palette = _axes.get_palette(ax)
    positions = nx.multipartite_layout(merged, subset_key="faults")
    boxes = {}
    descriptions = []
    for state, (x, y) in positions.items():
        lines = _describe_state(merged.nodes[state], lang)
        color = palette.error if merged.nodes[state]["cause"] else palette.ok
        style = {"boxstyle": "round,pad=0.5", "facecolor": _axes.blend(ax, color, 0.12), "edgecolor": color}
        wrapped = (part for line in lines for part in _axes.wrap_text(line, text_width, _axes.get_font_size()))
        boxes[state] = ax.text(x, -y, "\n".join(wrapped), ha="center", va="center", bbox=style)
        descriptions.append(join_with_commas(lines, lang))
    _draw_transitions(ax, merged, boxes, lang)

    # Leave half a column and half a row around the outermost states.
    ax.update_datalim([(x, -y) for x, y in positions.values()])
    ax.margins(x=0.5 / max(column_count - 1, 1), y=0.5 / (row_count - 1))
    ax.autoscale_view()
    ax.set_axis_off()
    return _axes.finish_axes(ax, title, "; ".join([title, *descriptions]))


def _draw_transitions(ax: Axes, chain: nx.DiGraph[Any], boxes: Mapping[Any, Text], lang: str) -> None:
    """Draw an arrow for each failure and repair between the boxes of the states, and a legend."""
    palette = _axes.get_palette(ax)
    failure_style: dict[str, Any] = {"color": palette.error, "linestyle": "-"}
    repair_style: dict[str, Any] = {"color": palette.muted, "linestyle": "--"}
    for source, target, data in chain.edges(data=True):
        style = failure_style if data["is_failure"] else repair_style
        ends = {"patchA": boxes[source].get_bbox_patch(), "patchB": boxes[target].get_bbox_patch()}
        arrow = {"arrowstyle": "-|>", "connectionstyle": "arc3,rad=0.1", **ends, **style}
        ax.annotate("", boxes[target].get_position(), boxes[source].get_position(), arrowprops=arrow, zorder=1)
    failure = Line2D([], [], label=translate("plot.downtime.failure", lang), **failure_style)
    repair = Line2D([], [], label=translate("plot.downtime.repair", lang), **repair_style)
    ax.legend(handles=[failure, repair], loc="lower left", frameon=False)


def _merge_states(graph: nx.MultiDiGraph[int]) -> nx.DiGraph[Any]:
    """Merge the states with the same numbers of nodes and the same cause, and keep those that last longest."""
    keys = {}
    seconds: Counter[Any] = Counter()
    downtimes: Counter[Any] = Counter()
    for state, data in graph.nodes(data=True):
        keys[state] = (data["nodes_up"], data["isolated"], data["cause"])
        seconds[keys[state]] += data["seconds"]
        downtimes[keys[state]] += data["downtime"]

    merged: nx.DiGraph[Any] = nx.DiGraph()
    for key, total in seconds.most_common(_MAX_CHAIN_STATES):
        nodes_up, isolated, cause = key
        nodes_down = graph.nodes[0]["nodes_up"] - nodes_up  # State 0 is the initial one.
        faults = nodes_down + isolated
        merged.add_node(key, nodes_up=nodes_up, isolated=isolated, cause=cause, seconds=total, faults=faults)
        merged.nodes[key]["downtime"] = downtimes[key]
    for source, target, data in graph.edges(data=True):
        if keys[source] != keys[target] and keys[source] in merged and keys[target] in merged:
            merged.add_edge(keys[source], keys[target], is_failure=EventKind(data["event"]).is_failure)
    # With strings in the keys, the layout would depend on the hash seed.
    return nx.DiGraph(nx.convert_node_labels_to_integers(merged))


def _describe_state(state: Mapping[str, Any], lang: str) -> list[str]:
    """Return the lines in the box of a state: its nodes, whether the service is up, and the time spent in it."""
    nodes = translate("plot.downtime.nodes_up", lang, count=state["nodes_up"])
    if state["isolated"]:
        nodes = translate("plot.downtime.isolated", lang, nodes=nodes, number=state["isolated"])
    if state["cause"]:
        outcome = translate("plot.downtime.down", lang, cause=state["cause"])
    else:
        outcome = translate("plot.downtime.up", lang)
    time, downtime = format_rounded(state["seconds"], lang), format_rounded(state["downtime"], lang)
    if state["downtime"] >= _MIN_STATE_SECONDS and downtime != time:  # The recoveries, or a part of each retry
        time = translate("plot.downtime.including", lang, time=time, downtime=downtime)
    return [nodes, outcome, time]
