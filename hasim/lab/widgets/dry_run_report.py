"""The result of a trial as HTML: what would change, what would happen to the resources, and the output of the tools."""

from html import escape

from hasim.analysis.dry_run import Fate, Places, Trial, wrong_lines
from hasim.i18n import join, say
from hasim.lab.panels.base import ALERT, SHEET
from hasim.lab.widgets.text_diff import MONO, difference, html
from hasim.views.palette import LIGHT

PRINTED = (
    f"{MONO};background:{LIGHT.surface};border:1px solid {LIGHT.divider};border-radius:4px;margin:2px 0;"
    f"padding:4px 8px;"
    "white-space:pre-wrap;overflow-wrap:anywhere"
)
CELL = 'style="text-align:left;vertical-align:top;padding:1px 12px 1px 0"'
PLAIN_ROLES = ("Started",)


def trial_page(trial: Trial, lang: str) -> str:
    """The whole result of a trial."""
    parts = [accepted(trial, lang)] if trial.accepted else [refused(trial, lang)]
    return f'<div class="hasim-trial" lang="{lang}" style="{SHEET}">{"".join(parts)}</div>'


def refused(trial: Trial, lang: str) -> str:
    """Why the configuration would be refused, and the lines that cause it."""
    rows = [
        f"<div>{escape(say('panel.configure.line', lang, number=number))}: <code>{escape(text.strip())}</code></div>"
        for number, text in wrong_lines(trial)
    ]
    head = escape(say("panel.configure.refused", lang))
    alert = f'<div role="alert" style="{ALERT}">{head}{"".join(rows)}</div>'
    changes = _part("changes", html(difference(trial.before, trial.text)), lang) if trial.path.endswith(".crm") else ""
    return alert + _printed("said", trial.said, lang) + changes


def accepted(trial: Trial, lang: str) -> str:
    """What would change in the configuration, and the effects."""
    changes = html(difference(trial.before, trial.after)) or escape(say("panel.configure.same", lang))
    return "".join(
        [
            _part("changes", changes, lang),
            _part("fates", fates(trial.fates, lang), lang) if trial.fates else "",
            _printed("transition", trial.transition, lang),
            _printed("verdict", trial.verdict or say("panel.configure.sound", lang), lang),
            _printed("said", trial.said, lang),
        ]
    )


def fates(found: tuple[Fate, ...], lang: str) -> str:
    """A table: where each resource runs before and after, the actions on it, and their reasons."""
    names = [say(f"panel.configure.{name}", lang) for name in ("resource", "now", "then", "what")]
    head = "".join(f'<th scope="col" {CELL}>{escape(name)}</th>' for name in names)
    return f"<table><thead><tr>{head}</tr></thead><tbody>{''.join(_fate(each, lang) for each in found)}</tbody></table>"


def _fate(fate: Fate, lang: str) -> str:
    what = [f"{each.verb} {' → '.join(filter(None, (each.origin, each.destination)))}".strip() for each in fate.deeds]
    reasons = join(fate.reasons(lang), lang)
    text = ", ".join(dict.fromkeys(what)) + (f" ({reasons})" if reasons else "")
    if fate.failed:
        text = "; ".join(filter(None, [text, say("panel.configure.fails", lang, nodes=join(list(fate.failed), lang))]))
    quiet = not text and fate.now == fate.then
    text = say("panel.configure.stays", lang) if quiet else text
    cells = [fate.resource, _places(fate.now, lang), _places(fate.then, lang), text]
    ink = f"color:{LIGHT.muted}" if quiet else "font-weight:bold" if fate.now != fate.then else ""
    return f'<tr style="{ink}">' + "".join(f"<td {CELL}>{escape(cell)}</td>" for cell in cells) + "</tr>"


def _places(places: Places, lang: str) -> str:
    shown = [node if role in PLAIN_ROLES else f"{node} ({role})" for node, role in sorted(places.items())]
    return ", ".join(shown) or say("panel.configure.nowhere", lang)


def _part(title: str, body: str, lang: str) -> str:
    return f'<div style="margin-top:6px"><b>{escape(say(f"panel.configure.{title}", lang))}</b>{body}</div>'


def _printed(title: str, text: str, lang: str) -> str:
    """The output of a tool; "" if there is none."""
    printed = text.strip("\n")
    return _part(title, f'<pre style="{PRINTED}">{escape(printed)}</pre>', lang) if printed.strip() else ""
