"""Render a configuration dry run as HTML: the diff, the impact on resources and the output of the tools."""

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


def render_dry_run(dry_run: DryRun, lang: str) -> str:
    """Render the complete report."""
    parts = [_render_accepted(dry_run, lang)] if dry_run.accepted else [_render_rejected(dry_run, lang)]
    return f'<div class="hasim-trial" lang="{lang}" style="{PANEL_STYLE}">{"".join(parts)}</div>'


def _render_rejected(dry_run: DryRun, lang: str) -> str:
    """Render the error and the lines that caused it."""
    rows = [
        f"<div>{escape(translate('panel.configure.line', lang, number=number))}: "
        f"<code>{escape(text.strip())}</code></div>"
        for number, text in find_error_lines(dry_run)
    ]
    head = escape(translate("panel.configure.refused", lang))
    alert = f'<div role="alert" style="{ALERT_STYLE}">{head}{"".join(rows)}</div>'
    changes = (
        _render_section("changes", render_diff(diff_lines(dry_run.before, dry_run.text)), lang)
        if dry_run.path.endswith(".crm")
        else ""
    )
    return alert + _render_output("said", dry_run.output, lang) + changes


def _render_accepted(dry_run: DryRun, lang: str) -> str:
    """Render the diff and its effects."""
    changes = render_diff(diff_lines(dry_run.before, dry_run.after)) or escape(translate("panel.configure.same", lang))
    return "".join(
        [
            _render_section("changes", changes, lang),
            _render_section("fates", _render_impacts(dry_run.impacts, lang), lang) if dry_run.impacts else "",
            _render_output("transition", dry_run.transition, lang),
            _render_output("verdict", dry_run.verify_output or translate("panel.configure.sound", lang), lang),
            _render_output("said", dry_run.output, lang),
        ]
    )


def _render_impacts(impacts: tuple[ResourceImpact, ...], lang: str) -> str:
    """Render a table of each resource's placement before and after, and the actions on it."""
    names = [translate(f"panel.configure.{name}", lang) for name in ("resource", "now", "then", "what")]
    rows, styles = zip(*(_format_impact(impact, lang) for impact in impacts), strict=True)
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
