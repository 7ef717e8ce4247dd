"""The film of a recorded incident as one HTML page, which needs no kernel and no network."""

from __future__ import annotations

import json
from collections.abc import Iterator, Sequence
from datetime import UTC, datetime, tzinfo
from html import escape
from typing import Any

from hasim.draw.history.failcounts import Timeline, changes_to_lines
from hasim.intake.incident import Incident
from hasim.lab.live import STATIC, counts_of, words
from hasim.lab.styles import load_css
from hasim.text import say
from hasim.text.typed import typed
from hasim.views.animation import Frame
from hasim.views.animation.recorded import Chapter, chapters
from hasim.views.collect import build_cluster_view


def page(incident: Incident, lang: str, zone: tzinfo = UTC) -> str:
    """The page's text, with the times of `zone`. ValueError for an incident without decisions."""
    if not incident.decisions:
        raise ValueError("no decisions")
    return "".join(_parts(incident, list(chapters(incident, lang, zone)), lang, zone))


def _parts(incident: Incident, told: Sequence[Chapter], lang: str, zone: tzinfo) -> Iterator[str]:
    busy = [each for each in told if each.frames]
    times = [f"{datetime.fromtimestamp(incident.decisions[at].now, zone):%Y-%m-%d %H:%M:%S}" for at in (0, -1)]
    title = escape(say("incident.title", lang))
    style = load_css("live", "incident")
    yield f'<!DOCTYPE html>\n<html lang="{lang}"><head><meta charset="utf-8">'
    yield '<meta name="viewport" content="width=device-width, initial-scale=1">'
    yield f"<title>{title}</title><style>{style}</style></head><body><header><h1>{title}</h1>"
    span = say("incident.span", lang, count=len(told), first=times[0], last=times[1], busy=len(busy))
    yield f"<p>{escape(span)} {escape(say('incident.keys', lang))}</p></header>"
    yield '<main><div id="stage"></div><div id="decisions">'
    first, leader = 0, ""
    for each in busy:
        yield _decision(each, first, lang, new="" if each.decided.node == leader else each.decided.node)
        first, leader = first + len(each.frames), each.decided.node
    yield from _rest(incident, [each for each in told if not each.frames], lang, zone)
    yield "</div></main>"
    frames = [frame for each in busy for frame in each.frames]
    film = json.dumps(_film(incident, frames, lang), ensure_ascii=False).replace("<", "\\u003c")
    yield f'<script type="application/json" id="film">{film}</script>'
    script = STATIC.joinpath("live.js").read_text(encoding="utf-8").replace("export default { render };", "")
    yield f'<script type="module">{script}{STATIC.joinpath("incident.js").read_text(encoding="utf-8")}</script>'
    yield "</body></html>\n"


def _film(incident: Incident, frames: Sequence[Frame], lang: str) -> dict[str, Any]:
    """What live.js plays; see `hasim.lab.live.Live`."""
    told = {"number": 1, "film": "", "session": "incident", "lang": lang, "sentence": "", "also": ""}
    state = {"still": True, "open": False, "veil": "", "question": "", "moved": {}}
    counts = counts_of(_failures(incident), lang)
    said = words(lang) | {"again": say("incident.play", lang)}
    return {**told, **state, "frames": [each.to_json(lang) for each in frames], "counts": counts, "words": said}


def _failures(incident: Incident) -> Timeline:
    """The fail counts over time, as the decisions knew them."""
    begin, last = incident.decisions[0].now, incident.decisions[-1].now
    seen: dict[tuple[str, str], int] = {}
    changes = []
    limits: set[int] = set()
    for each in incident.decisions:
        shots = build_cluster_view(each.cib).resources
        limits |= {shot.threshold for shot in shots if shot.threshold and shot.fail_counts}
        found = {(shot.id, node): count for shot in shots for node, count in shot.fail_counts.items()}
        for place in dict.fromkeys((*seen, *found)):
            if found.get(place, 0) != seen.get(place, 0):
                changes.append((float(each.now - begin), place[1], place[0], found.get(place, 0), ""))
        seen = found
    return Timeline(changes_to_lines(changes), tuple(sorted(limits)), float(last - begin))


def _decision(each: Chapter, first: int, lang: str, new: str) -> str:
    """A decision in the list; `first` is the number of its first picture, `new` the DC if it is another one now."""
    decided = each.decided
    frame = each.frames[0]
    causes = "".join(f'<p class="cause">{escape(answer.cause)}</p>' for answer in each.answers)
    evidence = "\n".join(dict.fromkeys(line for answer in each.answers for line in answer.evidence))
    parts = [
        ("incident.shows", evidence),
        ("incident.actions", "\n".join(decided.forecast.actions) or say("incident.nothing", lang)),
        ("incident.on", typed("hasim", "lab", "--cib", decided.file)),
    ]
    body = "".join(f"<h2>{escape(say(key, lang))}</h2><pre>{escape(text)}</pre>" for key, text in parts if text)
    by = f" <small>({escape(say('incident.by', lang, node=new))})</small>" if new else ""
    head = f"<time>{frame.view.clock}</time><strong>{escape(frame.text)}</strong>{by}"
    return f'<details data-first="{first}"><summary>{head}</summary>{causes}{body}</details>\n'


def _rest(incident: Incident, quiet: Sequence[Chapter], lang: str, zone: tzinfo) -> Iterator[str]:
    """The decisions in which nothing was new, and the files that were left out."""
    if quiet:
        lines = [f"{datetime.fromtimestamp(e.decided.now, zone):%m-%d %H:%M:%S}  {e.decided.file}" for e in quiet]
        yield _folded(say("incident.quiet", lang, count=len(quiet)), lines)
    if incident.left_out:
        yield _folded(say("incident.left_out", lang), [f"{name}: {reason}" for name, reason in incident.left_out])


def _folded(title: str, lines: Sequence[str]) -> str:
    return f"<details><summary>{escape(title)}</summary><pre>{escape(chr(10).join(lines))}</pre></details>\n"
