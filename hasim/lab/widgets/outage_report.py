"""Findings and the failover table as HTML."""

from __future__ import annotations

from collections.abc import Iterable
from html import escape

from hasim.analysis.failover_table import FailoverRow, group_rows
from hasim.analysis.formatters.outages_text import describe_faults, describe_finding, describe_outcomes
from hasim.analysis.outage_report import ExplainedFinding
from hasim.export.templating import render_table
from hasim.i18n import translate
from hasim.lab.model.background_search import BackgroundSearch


def render_search_status(search: BackgroundSearch, lang: str, *more: str) -> str:
    """Render the progress. Screen readers announce it only when the search is not running."""
    parts = (_describe_progress(search, lang), _describe_all_clear(search, lang), *more)
    role = "" if search.is_running else ' role="status"'
    return f'<div lang="{lang}"{role}>{"".join(f"<p>{escape(part)}</p>" for part in parts if part)}</div>'


def _describe_progress(background: BackgroundSearch, lang: str) -> str:
    analysis = background.analysis
    if analysis is None:
        return translate("weak.begins", lang)
    if not analysis.services:
        return translate("weak.idle", lang)
    search = analysis.trace_search
    if background.is_finished:
        return translate("weak.ended", lang, count=analysis.max_depth)
    if not search.injection_count:
        key = "weak.faults" if background.is_running else "weak.stopped.faults"
        return translate(key, lang, done=len(analysis.failover_table), count=analysis.fault_count)
    return translate(
        "weak.series" if background.is_running else "weak.stopped.series",
        lang,
        length=search.depth,
        count=search.injection_count,
    )


def _describe_all_clear(search: BackgroundSearch, lang: str) -> str:
    """Return the message that no single fault causes an outage, once all have been tried."""
    analysis = search.analysis
    if analysis is None or not analysis.services or not (analysis.trace_search.injection_count or search.is_finished):
        return ""
    return (
        "" if any(explained.finding.is_single_fault for explained in search.findings) else translate("check.safe", lang)
    )


def render_finding(explained: ExplainedFinding, lang: str) -> str:
    """Render a finding with its cause and prevention."""
    parts = [f'<p class="hasim-outages-summary">{escape(describe_finding(explained.finding, lang))}</p>']
    if explained.cause:
        parts.append(f"<p>{escape(explained.cause)}</p>")
    if explained.prevention:
        parts.append(f"<p>{escape(translate('check.prevent', lang, words=explained.prevention))}</p>")
    if explained.finding.similar:
        parts.append(f"<p>{escape(translate('check.like', lang, count=len(explained.finding.similar)))}</p>")
    return f'<div lang="{lang}">{"".join(parts)}</div>'


def render_failover_table(rows: Iterable[FailoverRow], lang: str) -> str:
    """Render the failover table, with the harmless faults in one line below it."""
    lines = group_rows(rows)
    quiet = [describe_faults(line, lang) for line in lines if line.rows[0].is_harmless]
    harmful = [group for group in lines if not group.rows[0].is_harmless]
    table = render_table(
        [translate(f"weak.table.{key}", lang) for key in ("fault", "end")],
        [(describe_faults(group, lang), describe_outcomes(group.outcomes, lang, named=False)) for group in harmful],
        caption=translate("weak.table.caption", lang),
        row_attributes=[
            {"class": "hasim-outages-lost"} if any(outcome.verdict.is_outage for outcome in group.outcomes) else {}
            for group in harmful
        ],
        lang=lang,
    )
    below = translate("check.quiet", lang, faults=translate("check.semicolon", lang).join(quiet)) if quiet else ""
    return f"{table}<p>{escape(below)}</p>"
