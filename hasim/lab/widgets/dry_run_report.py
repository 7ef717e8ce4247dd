"""The result of a trial as HTML: what would change, what would happen to the resources, and the output of the tools."""

from html import escape

from hasim.analysis.dry_run import DryRun, NodeRoles, ResourceImpact, find_error_lines
from hasim.export.templating import render_table
from hasim.i18n import format_list, translate
from hasim.lab.widgets.base import ALERT_STYLE, PANEL_STYLE
from hasim.lab.widgets.text_diff import MONOSPACE_STYLE, diff_lines, render_diff
from hasim.views.palette import LIGHT

OUTPUT_STYLE = (
    f"{MONOSPACE_STYLE};background:{LIGHT.surface};border:1px solid {LIGHT.divider};border-radius:4px;margin:2px 0;"
    f"padding:4px 8px;"
    "white-space:pre-wrap;overflow-wrap:anywhere"
)
CELL = "text-align:left;vertical-align:top;padding:1px 12px 1px 0"
PLAIN_ROLES = ("Started",)


def render_dry_run(trial: DryRun, lang: str) -> str:
    """The whole result of a trial."""
    parts = [_render_accepted(trial, lang)] if trial.accepted else [_render_rejected(trial, lang)]
    return f'<div class="hasim-trial" lang="{lang}" style="{PANEL_STYLE}">{"".join(parts)}</div>'


def _render_rejected(trial: DryRun, lang: str) -> str:
    """Why the configuration would be refused, and the lines that cause it."""
    rows = [
        f"<div>{escape(translate('panel.configure.line', lang, number=number))}: <code>{escape(text.strip())}</code></div>"
        for number, text in find_error_lines(trial)
    ]
    head = escape(translate("panel.configure.refused", lang))
    alert = f'<div role="alert" style="{ALERT_STYLE}">{head}{"".join(rows)}</div>'
    changes = (
        _render_section("changes", render_diff(diff_lines(trial.before, trial.text)), lang)
        if trial.path.endswith(".crm")
        else ""
    )
    return alert + _render_output("said", trial.output, lang) + changes


def _render_accepted(trial: DryRun, lang: str) -> str:
    """What would change in the configuration, and the effects."""
    changes = render_diff(diff_lines(trial.before, trial.after)) or escape(translate("panel.configure.same", lang))
    return "".join(
        [
            _render_section("changes", changes, lang),
            _render_section("fates", _render_impacts(trial.impacts, lang), lang) if trial.impacts else "",
            _render_output("transition", trial.transition, lang),
            _render_output("verdict", trial.verify_output or translate("panel.configure.sound", lang), lang),
            _render_output("said", trial.output, lang),
        ]
    )


def _render_impacts(found: tuple[ResourceImpact, ...], lang: str) -> str:
    """A table: where each resource runs before and after, the actions on it, and their reasons."""
    names = [translate(f"panel.configure.{name}", lang) for name in ("resource", "now", "then", "what")]
    rows, styles = zip(*(_format_impact(impact, lang) for impact in found), strict=True)
    return render_table(names, rows, cell_style=CELL, row_attributes=[{"style": style} for style in styles])


def _format_impact(fate: ResourceImpact, lang: str) -> tuple[list[str], str]:
    """Return the cells and the style of a row."""
    what = [f"{each.verb} {' → '.join(filter(None, (each.origin, each.destination)))}".strip() for each in fate.actions]
    reasons = format_list(fate.list_reasons(lang), lang)
    text = ", ".join(dict.fromkeys(what)) + (f" ({reasons})" if reasons else "")
    if fate.failed:
        text = "; ".join(
            filter(None, [text, translate("panel.configure.fails", lang, nodes=format_list(list(fate.failed), lang))])
        )
    quiet = not text and fate.before == fate.after
    text = translate("panel.configure.stays", lang) if quiet else text
    cells = [fate.resource, _format_roles(fate.before, lang), _format_roles(fate.after, lang), text]
    ink = f"color:{LIGHT.muted}" if quiet else "font-weight:bold" if fate.before != fate.after else ""
    return cells, ink


def _format_roles(places: NodeRoles, lang: str) -> str:
    shown = [node if role in PLAIN_ROLES else f"{node} ({role})" for node, role in sorted(places.items())]
    return ", ".join(shown) or translate("panel.configure.nowhere", lang)


def _render_section(title: str, body: str, lang: str) -> str:
    return f'<div style="margin-top:6px"><b>{escape(translate(f"panel.configure.{title}", lang))}</b>{body}</div>'


def _render_output(title: str, text: str, lang: str) -> str:
    """The output of a tool; "" if there is none."""
    printed = text.strip("\n")
    return (
        _render_section(title, f'<pre style="{OUTPUT_STYLE}">{escape(printed)}</pre>', lang) if printed.strip() else ""
    )
