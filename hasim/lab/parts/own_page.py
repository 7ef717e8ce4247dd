"""The findings about one's own configuration, and what the scheduler would do with it, as HTML."""

from collections.abc import Iterable, Mapping
from html import escape

from hasim.i18n import join, say
from hasim.importers import Forecast, Mode, Taken
from hasim.importers.cib_explainer import Asked
from hasim.lab.panels.base import SHEET
from hasim.views.palette import LIGHT

CELL = f"border:1px solid {LIGHT.divider};padding:3px 8px;text-align:left;vertical-align:top"

MOST_CAUSES = 5
"""The number of resources that run nowhere for which the cause is given; finding each of them takes time."""


def findings_page(taken: Taken, lang: str) -> str:
    """The kind of the configuration, whether it can run, and everything that is different in hasim."""
    mode = "own.live" if taken.mode is Mode.LIVE else "own.static"
    nodes, resources = len(taken.nodes), taken.resources
    told = f"{say(f'own.kind.{taken.kind}', lang)} {say(mode, lang, nodes=nodes, resources=resources)}"
    names = [say(f"own.column.{name}", lang) for name in ("element", "done", "means")]
    rows = [(each.where(lang), each.done(lang), each.means(lang)) for each in taken.findings]
    title = say("own.findings", lang)
    body = f"<p><b>{escape(told)}</b></p><details open><summary>{escape(title)}</summary>{table(names, rows)}</details>"
    return f'<div class="hasim-own-findings" role="status" lang="{lang}" style="{SHEET}">{body}</div>'


def forecast_page(found: Forecast, lang: str) -> str:
    """The scheduler's actions, where each resource would run after them, and why some would run nowhere."""
    actions = "".join(f"<li><code>{escape(line)}</code></li>" for line in found.actions)
    did = f"<ul>{actions}</ul>" if actions else f"<p>{escape(say('own.actions.none', lang))}</p>"
    names = [say(f"own.places.{name}", lang) for name in ("resource", "before", "after", "moved")]
    moved = {name: say("own.places.yes", lang) for name in found.moved}
    if found.nowhere:
        asked = Asked(found.cib, lang)
        moved |= {name: asked.why(name).cause for name in found.nowhere[:MOST_CAUSES]}
    rows = [
        (name, _place(found.before[name], lang), _place(found.after.get(name, {}), lang), moved.get(name, ""))
        for name in sorted(found.before, key=lambda name: (name not in moved, name))
    ]
    parts = [f"<p><b>{escape(say('own.actions', lang))}</b></p>", did]
    parts += [f"<p><b>{escape(say('own.places', lang))}</b></p>", table(names, rows)]
    return f'<div class="hasim-own-forecast" role="status" lang="{lang}" style="{SHEET}">{"".join(parts)}</div>'


def _place(roles: Mapping[str, str], lang: str) -> str:
    shown = [node if role == "Started" else f"{node} ({role})" for node, role in sorted(roles.items())]
    return join(shown, lang) if shown else say("own.nowhere", lang)


def table(names: Iterable[str], rows: Iterable[Iterable[str]]) -> str:
    """A table with a heading for each column, which scrolls if it is long."""
    head = "".join(f'<th scope="col" style="{CELL}">{escape(name)}</th>' for name in names)
    body = "".join(
        "<tr>" + "".join(f'<td style="{CELL}">{escape(cell)}</td>' for cell in row) + "</tr>" for row in rows
    )
    whole = f'<table style="border-collapse:collapse"><thead><tr>{head}</tr></thead><tbody>{body}</tbody></table>'
    return f'<div tabindex="0" style="max-height:360px;overflow:auto">{whole}</div>'
