"""The plot of a study of random failures: the downtime per year of each design."""

from __future__ import annotations

from collections.abc import Sequence
from math import isnan
from typing import Any, Final

from matplotlib.axes import Axes
from matplotlib.figure import Figure

from hasim.analysis.random_failures import FailureModel
from hasim.i18n import translate
from hasim.i18n.display import UNIT_SECONDS
from hasim.plotting import _axes
from hasim.views.study import (
    YEAR_SECONDS,
    StudyRow,
    describe_row,
    format_availability,
    format_parameters,
    format_yearly_downtime,
)

_WIDTH_INCHES: Final = 7.6
_ROW_INCHES: Final = 0.5
_MARGIN_INCHES: Final = 1.6
_LABEL_POINTS: Final = 130
_BAR_HEIGHT: Final = 0.62


def plot_study(
    rows: Sequence[StudyRow],
    model: FailureModel,
    problems: Sequence[str],
    lang: str,
    *,
    figsize: tuple[float, float] | None = None,
    figure: Figure | None = None,
) -> Figure:
    """Plot one bar per design. `problems` are sentences that say why the results are incomplete."""
    height = _MARGIN_INCHES + _ROW_INCHES * max(len(rows), 2) + 0.2 * len(problems)
    figure = figure or _axes.create_figure(_axes.resolve_figsize(figsize) or (_WIDTH_INCHES, height))
    figure.set_layout_engine("constrained")
    ax = figure.add_subplot()
    longest = max(((1 - value) * YEAR_SECONDS for row in rows for value in row.availabilities), default=0)
    unit = "minutes" if 0 < longest < 2 * UNIT_SECONDS["hours"] else "hours"
    for position, row in enumerate(rows):
        if row.availabilities:
            _draw_row(ax, position, row, YEAR_SECONDS / UNIT_SECONDS[unit], lang)

    size = _axes.get_font_size()
    ax.set_yticks(range(len(rows)), ["\n".join(_axes.wrap_text(row.label, _LABEL_POINTS, size)) for row in rows])
    ax.set_ylim(max(len(rows), 1) - 0.5, -0.5)
    ax.set_xlim(left=0)
    ax.set_xlabel(translate(f"plot.study.axis.{unit}", lang))
    ax.tick_params(axis="y", length=0)
    ax.spines[["top", "right"]].set_visible(False)
    _add_figures(ax, rows, lang)
    _add_legend(ax)

    width = 72 * figure.get_figwidth() - 2 * size
    lines = [translate("plot.study.title", lang, means=format_parameters(model, lang)), *problems]
    title = "\n".join(part for line in lines for part in _axes.wrap_text(line, width, size))
    _axes.select_fonts([figure.suptitle(title, fontsize=size)])
    _axes.finish_axes(ax, "", " ".join([*lines, *(describe_row(row, lang) for row in rows)]))
    return figure


def _draw_row(ax: Axes, position: int, row: StudyRow, year: float, lang: str) -> None:
    """Draw a design. `year` is the length of a year in the unit of the axis."""
    palette = _axes.get_palette(ax)
    mean, low, high = (year * (1 - value) for value in row.estimate)
    color = _axes.blend(ax, palette.error, 0.45)
    ax.barh(position, mean, _BAR_HEIGHT, color=color, label=translate("plot.study.mean", lang))
    if not isnan(low):
        label = translate("plot.study.interval", lang)
        ax.plot([high, low], [position - 0.12] * 2, "|-", color=palette.error, label=label)
    runs = [year * (1 - value) for value in row.availabilities]
    label = translate("plot.study.run", lang)
    ax.plot(runs, [position + 0.14] * len(runs), ".", color=palette.muted, alpha=0.7, clip_on=False, label=label)
    if not isnan(row.textbook):
        label = translate("plot.study.textbook", lang)
        style: dict[str, Any] = {"markersize": 26, "markeredgewidth": 2, "clip_on": False}
        ax.plot(year * (1 - row.textbook), position, "|", color=palette.text, label=label, **style)


def _add_figures(ax: Axes, rows: Sequence[StudyRow], lang: str) -> None:
    """Write the mean downtime and the availability to the right of each row."""
    for position, row in enumerate(rows):
        lines = [translate("plot.study.availability", lang, value=format_availability(row.estimate, lang))]
        if row.availabilities:
            downtime = format_yearly_downtime(row.estimate.mean, lang)
            lines.insert(0, translate("plot.study.per_year", lang, downtime=downtime))
        ax.text(1.02, position, "\n".join(lines), transform=ax.get_yaxis_transform(), va="center")


def _add_legend(ax: Axes) -> None:
    handles, labels = ax.get_legend_handles_labels()
    if entries := dict(zip(labels, handles, strict=True)):
        style = {"loc": "outside lower center", "ncols": len(entries), "frameon": False, "fontsize": "small"}
        legend = ax.figure.legend(entries.values(), entries, **style)  # type: ignore[call-overload]
        for handle in legend.get_lines():
            handle.set_markersize(min(handle.get_markersize(), 12))
        _axes.select_fonts(legend.get_texts())
