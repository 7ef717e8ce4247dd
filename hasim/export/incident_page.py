"""The film of a recorded incident as one HTML page, which needs no kernel and no network."""

from __future__ import annotations

import json
from collections.abc import Iterator, Sequence
from datetime import UTC, datetime, tzinfo
from html import escape
from typing import Any

from hasim.i18n import translate
from hasim.importers.pe_inputs import RecordedIncident
from hasim.lab.libraries import get_plot_status
from hasim.lab.styles import load_css
from hasim.lab.widgets.cluster_view import SCRIPT, STATIC, get_labels
from hasim.linux.shell_quoting import quote_command
from hasim.plotting.rendering import encode_figure, open_figure
from hasim.session.timeline import FailCountChange, ThresholdInterval, Timeline, find_intervals
from hasim.views.animation import AnimationFrame
from hasim.views.animation.incident import AnimatedTransition, animate_incident
from hasim.views.collect import build_cluster_view


def render_incident_page(incident: RecordedIncident, lang: str, zone: tzinfo = UTC) -> str:
    """The page's text, with the times of `zone`. ValueError for an incident without decisions."""
    if not incident.transitions:
        raise ValueError("no decisions")
    return "".join(_parts(incident, list(animate_incident(incident, lang, zone)), lang, zone))


def _parts(incident: RecordedIncident, told: Sequence[AnimatedTransition], lang: str, zone: tzinfo) -> Iterator[str]:
    busy = [each for each in told if each.frames]
    times = [f"{datetime.fromtimestamp(incident.transitions[at].now, zone):%Y-%m-%d %H:%M:%S}" for at in (0, -1)]
    title = escape(translate("incident.title", lang))
    style = load_css("live", "incident")
    yield f'<!DOCTYPE html>\n<html lang="{lang}"><head><meta charset="utf-8">'
    yield '<meta name="viewport" content="width=device-width, initial-scale=1">'
    yield f"<title>{title}</title><style>{style}</style></head><body><header><h1>{title}</h1>"
    span = translate("incident.span", lang, count=len(told), first=times[0], last=times[1], busy=len(busy))
    yield f"<p>{escape(span)} {escape(translate('incident.keys', lang))}</p></header>"
    yield '<main><div id="stage"></div><div id="decisions">'
    first, leader = 0, ""
    for each in busy:
        yield _decision(each, first, lang, new="" if each.transition.node == leader else each.transition.node)
        first, leader = first + len(each.frames), each.transition.node
    yield from _rest(incident, [each for each in told if not each.frames], lang, zone)
    yield f'</div></main><div id="plot">{_render_plot(incident, lang)}</div>'
    frames = [frame for each in busy for frame in each.frames]
    film = json.dumps(_film(frames, lang), ensure_ascii=False).replace("<", "\\u003c")
    yield f'<script type="application/json" id="film">{film}</script>'
    script = SCRIPT.replace("export default { render };", "")
    yield f'<script type="module">{script}{STATIC.joinpath("incident.js").read_text(encoding="utf-8")}</script>'
    yield "</body></html>\n"


def _film(frames: Sequence[AnimationFrame], lang: str) -> dict[str, Any]:
    """What live.js plays; see `hasim.lab.widgets.cluster_view.ClusterWidget`."""
    told = {"number": 1, "film": "", "session": "incident", "lang": lang, "sentence": "", "also": ""}
    state = {"still": True, "open": False, "veil": "", "question": "", "moved": {}}
    said = get_labels(lang) | {"again": translate("incident.play", lang)}
    return {**told, **state, "frames": [each.to_json(lang) for each in frames], "words": said}


def _render_plot(incident: RecordedIncident, lang: str) -> str:
    if status := get_plot_status(lang):
        return escape(status)
    from hasim.plotting.failcounts import plot_failcounts

    with open_figure((6.8, 2.3)) as figure:
        figure.set_layout_engine("constrained")
        ax = plot_failcounts(build_timeline(incident), ax=figure.add_subplot(), lang=lang)
        ax.xaxis.label.set_text(translate("incident.time_axis", lang))
        return encode_figure(figure).to_html()


def build_timeline(incident: RecordedIncident) -> Timeline:
    """Return the fail counts and thresholds in the scheduler inputs, in seconds since the first one."""
    begin = incident.transitions[0].now
    views = [(float(each.now - begin), build_cluster_view(each.cib)) for each in incident.transitions]
    previous: dict[tuple[str, str], int] = {}
    changes = []
    for time, view in views:
        counts = {(node, each.id): count for each in view.resources for node, count in each.fail_counts.items()}
        for key in previous | counts:
            if counts.get(key, 0) != previous.get(key, 0):
                # A CIB does not record why a count changed.
                changes.append(FailCountChange(time, *key, counts.get(key, 0), "synchronized" if time else "initial"))
        previous = counts
    thresholds = find_intervals(
        (time, {each.id: each.threshold for each in view.resources if each.threshold}) for time, view in views
    )
    return Timeline(
        start=0,
        end=views[-1][0],
        nodes=tuple(dict.fromkeys(node.name for _, view in views for node in view.nodes)),
        primitives=tuple(dict.fromkeys(each.id for _, view in views for each in view.resources)),
        fail_counts=tuple(changes),
        thresholds=tuple(ThresholdInterval(*row) for row in thresholds),
    )


def _decision(each: AnimatedTransition, first: int, lang: str, new: str) -> str:
    """A decision in the list; `first` is the number of its first picture, `new` the DC if it is another one now."""
    decided = each.transition
    frame = each.frames[0]
    causes = "".join(f'<p class="cause">{escape(answer.cause)}</p>' for answer in each.explanations)
    evidence = "\n".join(dict.fromkeys(line for answer in each.explanations for line in answer.evidence))
    parts = [
        ("incident.shows", evidence),
        ("incident.actions", "\n".join(decided.forecast.actions) or translate("incident.nothing", lang)),
        ("incident.on", quote_command("hasim", "lab", "--cib", decided.file)),
    ]
    body = "".join(f"<h2>{escape(translate(key, lang))}</h2><pre>{escape(text)}</pre>" for key, text in parts if text)
    by = f" <small>({escape(translate('incident.by', lang, node=new))})</small>" if new else ""
    head = f"<time>{frame.view.clock}</time><strong>{escape(frame.text)}</strong>{by}"
    return f'<details data-first="{first}"><summary>{head}</summary>{causes}{body}</details>\n'


def _rest(incident: RecordedIncident, quiet: Sequence[AnimatedTransition], lang: str, zone: tzinfo) -> Iterator[str]:
    """The decisions in which nothing was new, and the files that were left out."""
    if quiet:
        lines = [f"{datetime.fromtimestamp(e.transition.now, zone):%m-%d %H:%M:%S}  {e.transition.file}" for e in quiet]
        yield _folded(translate("incident.quiet", lang, count=len(quiet)), lines)
    if incident.skipped:
        yield _folded(translate("incident.left_out", lang), [f"{name}: {reason}" for name, reason in incident.skipped])


def _folded(title: str, lines: Sequence[str]) -> str:
    return f"<details><summary>{escape(title)}</summary><pre>{escape(chr(10).join(lines))}</pre></details>\n"
