"""Bar chart of the estimated downtime per year."""

from __future__ import annotations

from collections.abc import Sequence

import matplotlib as mpl
from matplotlib.axes import Axes

from hasim.analysis.availability.estimate import AvailabilityEstimate
from hasim.analysis.availability.report import format_downtime
from hasim.i18n import translate
from hasim.plotting._axes import blend, check_axes, create_axes, finish_axes, get_palette, shorten_text, show_message


def plot_availability(
    source: Sequence[tuple[str, AvailabilityEstimate]], *, ax: Axes | None = None, lang: str | None = None
) -> Axes:
    """Plot the mean downtime of each service in hours per year, with its confidence interval.

    Parameters
    ----------
    source : sequence of (str, AvailabilityEstimate)
        Results of `hasim.analysis.availability.estimate_availability`, each with a label such as a setting's value.
    ax : matplotlib.axes.Axes, optional
        The Axes to draw on. By default, a new figure is created.
    lang : {"en", "ja"}, default "en"
        The language of the labels.

    Returns
    -------
    matplotlib.axes.Axes
        Its label is the alternative text. Very wide intervals run off the axis; the tick labels give their bounds.

    Examples
    --------
    >>> from hasim import Session
    >>> from hasim.analysis.availability import estimate_availability
    >>> estimate = estimate_availability(Session("tutorial"), years=2)
    >>> len(plot_availability([("tutorial", estimate)]).get_yticks())
    1
    """
    lang = lang or "en"
    ax = create_axes(suggest_size(source)) if ax is None else check_axes(ax)
    title = translate("availability.title", lang)
    bars = [
        (f"{label}: {service.name}" if len(source) > 1 else service.name, service.hours_down)
        for label, estimate in source
        for service in estimate.services
    ]
    if not bars:
        return show_message(ax, title, translate("years.none", lang))
    intervals = [hours for _, hours in bars]
    limit = 1.05 * max(min(hours.high, 3 * hours.mean) or hours.high for hours in intervals)
    limit = limit if 0 < limit < float("inf") else 1
    below = [max(0, hours.mean - hours.low) for hours in intervals]
    above = [max(0, min(hours.high, 2 * limit) - hours.mean) for hours in intervals]
    color = get_palette(ax).accent
    ax.barh(
        range(len(bars)),
        [hours.mean for hours in intervals],
        height=0.55,
        xerr=[below, above],
        color=blend(ax, color, 0.45),
        edgecolor=color,
        ecolor=mpl.rcParams["text.color"],
        capsize=3,
    )
    ax.set_yticks(
        range(len(bars)), [f"{shorten_text(name, 22, 1)}\n{format_downtime(hours, lang)}" for name, hours in bars]
    )
    ax.set(xlim=(0, limit), ylim=(len(bars) - 0.5, -0.5), xlabel=translate("availability.axis", lang))
    ax.spines[["top", "right"]].set_visible(False)
    alt_text = " ".join(
        translate("years.sentence", lang, label=name, down=format_downtime(hours, lang)) for name, hours in bars
    )
    return finish_axes(ax, title, alt_text)


def suggest_size(source: Sequence[tuple[str, AvailabilityEstimate]]) -> tuple[float, float]:
    """Return a suitable figure width and height in inches."""
    return 7.2, 1.1 + 0.5 * sum(len(estimate.services) for _, estimate in source)
