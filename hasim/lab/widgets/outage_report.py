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


def render_search_status(hunt: BackgroundSearch, lang: str, *more: str) -> str:
    """How far the search is; numbers that still change are not read aloud."""
    parts = (_describe_progress(hunt, lang), _describe_all_clear(hunt, lang), *more)
    role = "" if hunt.is_running else ' role="status"'
    return f'<div lang="{lang}"{role}>{"".join(f"<p>{escape(each)}</p>" for each in parts if each)}</div>'


def _describe_progress(hunt: BackgroundSearch, lang: str) -> str:
    check = hunt.analysis
    if check is None:
        return translate("weak.begins", lang)
    if not check.services:
        return translate("weak.idle", lang)
    search = check.trace_search
    if hunt.is_finished:
        return translate("weak.ended", lang, count=check.max_depth)
    if not search.injection_count:
        key = "weak.faults" if hunt.is_running else "weak.stopped.faults"
        return translate(key, lang, done=len(check.failover_table), count=check.fault_count)
    return translate(
        "weak.series" if hunt.is_running else "weak.stopped.series",
        lang,
        length=search.depth,
        count=search.injection_count,
    )


def _describe_all_clear(hunt: BackgroundSearch, lang: str) -> str:
    """That no single fault does any harm, once all have been tried."""
    check = hunt.analysis
    if check is None or not check.services or not (check.trace_search.injection_count or hunt.is_finished):
        return ""
    return "" if any(each.finding.is_single_fault for each in hunt.findings) else translate("check.safe", lang)


def render_finding(told: ExplainedFinding, lang: str) -> str:
    """What happens and what it ends in, the cause, and what would have prevented it."""
    parts = [f'<p class="hasim-outages-summary">{escape(describe_finding(told.finding, lang))}</p>']
    if told.cause:
        parts.append(f"<p>{escape(told.cause)}</p>")
    if told.prevention:
        parts.append(f"<p>{escape(translate('check.prevent', lang, words=told.prevention))}</p>")
    if told.finding.similar:
        parts.append(f"<p>{escape(translate('check.like', lang, count=len(told.finding.similar)))}</p>")
    return f'<div lang="{lang}">{"".join(parts)}</div>'


def render_failover_table(rows: Iterable[FailoverRow], lang: str) -> str:
    """The failover table; what no user notices stands in one line below it."""
    known = group_rows(rows)
    quiet = [describe_faults(each, lang) for each in known if each.rows[0].is_harmless]
    harmful = [group for group in known if not group.rows[0].is_harmless]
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
