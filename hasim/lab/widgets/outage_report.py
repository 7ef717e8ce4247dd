"""Findings and the failover table as HTML."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from html import escape

from hasim.analysis.failover_table import FailoverRow, FailoverRowGroup, group_rows
from hasim.analysis.formatters.outages_text import describe_faults, describe_finding, describe_outcomes
from hasim.analysis.outage_report import ExplainedFinding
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
    heads = "".join(f"<th>{escape(translate(f'weak.table.{key}', lang))}</th>" for key in ("fault", "end"))
    body = "".join(_render_rows((each for each in known if not each.rows[0].is_harmless), lang))
    below = translate("check.quiet", lang, faults=translate("check.semicolon", lang).join(quiet)) if quiet else ""
    title = escape(translate("weak.table.caption", lang))
    return f'<table lang="{lang}"><caption>{title}</caption><tr>{heads}</tr>{body}</table><p>{escape(below)}</p>'


def _render_rows(known: Iterable[FailoverRowGroup], lang: str) -> Iterator[str]:
    for each in known:
        bad = any(one.verdict.is_outage for one in each.outcomes)
        mark = ' class="hasim-outages-lost"' if bad else ""
        end = escape(describe_outcomes(each.outcomes, lang, named=False))
        yield f"<tr{mark}><td>{escape(describe_faults(each, lang))}</td><td>{end}</td></tr>"
