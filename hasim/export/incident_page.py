"""Export a recorded incident as a self-contained HTML page that needs no kernel or network."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import UTC, datetime, tzinfo
from functools import partial
from html import escape
from itertools import accumulate
from typing import Any

from hasim.export.templating import render_template
from hasim.i18n import translate
from hasim.importers.pe_inputs import RecordedIncident
from hasim.linux.shell.quoting import quote_command
from hasim.plotting.rendering import encode_figure, open_figure
from hasim.replay.timeline import FailCountChange, ThresholdInterval, Timeline, find_intervals
from hasim.views.animation import AnimationFrame
from hasim.views.animation.incident import animate_incident
from hasim.views.cluster_builder import build_cluster_view
from hasim.views.static_assets import CLUSTER_VIEW_CSS, CLUSTER_VIEW_SCRIPT, get_labels


def render_incident_page(incident: RecordedIncident, lang: str, zone: tzinfo = UTC) -> str:
    """Render the recorded transitions of a real cluster as an interactive HTML page.

    Parameters
    ----------
    incident : RecordedIncident
        The scheduler inputs, from `hasim.importers.pe_inputs.read_incident`.
    lang : str
        The language of the page.
    zone : datetime.tzinfo, default UTC
        The time zone of the timestamps.

    Returns
    -------
    str
        The HTML document.

    Raises
    ------
    ValueError
        If the incident has no transitions.
    """
    if not incident.transitions:
        raise ValueError("at least one transition is required")
    items = list(animate_incident(incident, lang, zone))
    animated = [item for item in items if item.frames]
    uneventful = [item.transition for item in items if not item.frames]
    first, last = (datetime.fromtimestamp(incident.transitions[index].now, zone) for index in (0, -1))
    return render_template(
        "incident.html",
        lang=lang,
        translate=partial(translate, lang=lang),
        quote_command=quote_command,
        first=f"{first:%Y-%m-%d %H:%M:%S}",
        last=f"{last:%Y-%m-%d %H:%M:%S}",
        animated=animated,
        first_frames=list(accumulate((len(item.frames) for item in animated), initial=0)),
        uneventful=[f"{datetime.fromtimestamp(item.now, zone):%m-%d %H:%M:%S}  {item.file}" for item in uneventful],
        skipped_files=[f"{name}: {reason}" for name, reason in incident.skipped],
        plot=_render_plot(incident, lang),
        view_data=_build_view_data([frame for item in animated for frame in item.frames], lang),
        cluster_view_css=CLUSTER_VIEW_CSS,
        cluster_view_script=CLUSTER_VIEW_SCRIPT.replace("export default { render };", ""),
    )


def _build_view_data(frames: Sequence[AnimationFrame], lang: str) -> dict[str, Any]:
    """Return the data for ``cluster_view.js``, as described for the cluster widget."""
    unused = dict.fromkeys(("animation_id", "summary", "translation", "placeholder", "question"), "")
    state = {"number": 1, "session": "incident", "lang": lang, "skip_animation": True, "incomplete": False, "moved": {}}
    labels = get_labels(lang) | {"replay": translate("incident.play", lang)}
    return {**unused, **state, "frames": [frame.to_json(lang) for frame in frames], "labels": labels}


def _render_plot(incident: RecordedIncident, lang: str) -> str:
    try:
        from hasim.plotting.failcounts import plot_failcounts
    except ModuleNotFoundError as error:
        return escape(translate("libraries.not_installed", lang, names=error.name))

    with open_figure((6.8, 2.3)) as figure:
        figure.set_layout_engine("constrained")
        ax = plot_failcounts(build_timeline(incident), ax=figure.add_subplot(), lang=lang)
        ax.xaxis.label.set_text(translate("incident.time_axis", lang))
        return encode_figure(figure).to_html()


def build_timeline(incident: RecordedIncident) -> Timeline:
    """Return the fail counts and thresholds in the scheduler inputs, in seconds since the first one."""
    start = incident.transitions[0].now
    views = [(float(item.now - start), build_cluster_view(item.cib)) for item in incident.transitions]
    previous: dict[tuple[str, str], int] = {}
    changes = []
    for time, view in views:
        counts = {(node, item.id): count for item in view.resources for node, count in item.fail_counts.items()}
        for key in previous | counts:
            if counts.get(key, 0) != previous.get(key, 0):
                # A CIB does not record why a count changed.
                changes.append(FailCountChange(time, *key, counts.get(key, 0), "synchronized" if time else "initial"))
        previous = counts
    thresholds = find_intervals(
        (time, {item.id: item.threshold for item in view.resources if item.threshold}) for time, view in views
    )
    return Timeline(
        start=0,
        end=views[-1][0],
        nodes=tuple(dict.fromkeys(node.name for _, view in views for node in view.nodes)),
        primitives=tuple(dict.fromkeys(item.id for _, view in views for item in view.resources)),
        fail_counts=tuple(changes),
        thresholds=tuple(ThresholdInterval(*row) for row in thresholds),
    )
