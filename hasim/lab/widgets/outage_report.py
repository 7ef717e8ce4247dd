"""Findings and the failover table as HTML."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from html import escape

from hasim.analysis.failover_table import Line, Row, lines
from hasim.analysis.formatters.outages_text import ends_of, faults_of, sentence
from hasim.i18n import say
from hasim.lab.model.background_search import Hunt, Told


def state_html(hunt: Hunt, lang: str, *more: str) -> str:
    """How far the search is; numbers that still change are not read aloud."""
    parts = (_state(hunt, lang), _relief(hunt, lang), *more)
    role = "" if hunt.busy else ' role="status"'
    return f'<div lang="{lang}"{role}>{"".join(f"<p>{escape(each)}</p>" for each in parts if each)}</div>'


def _state(hunt: Hunt, lang: str) -> str:
    check = hunt.check
    if check is None:
        return say("weak.begins", lang)
    if not check.services:
        return say("weak.idle", lang)
    search = check.search
    if hunt.ended:
        return say("weak.ended", lang, length=check.longest)
    if not search.tried:
        key = "weak.faults" if hunt.busy else "weak.stopped.faults"
        return say(key, lang, done=len(check.table), count=check.faults)
    return say("weak.series" if hunt.busy else "weak.stopped.series", lang, length=search.length, tried=search.tried)


def _relief(hunt: Hunt, lang: str) -> str:
    """That no single fault does any harm, once all have been tried."""
    check = hunt.check
    if check is None or not check.services or not (check.search.tried or hunt.ended):
        return ""
    return "" if any(each.finding.single for each in hunt.found) else say("check.safe", lang)


def finding_html(told: Told, lang: str) -> str:
    """What happens and what it ends in, the cause, and what would have prevented it."""
    parts = [f'<p class="hasim-weak-what">{escape(sentence(told.finding, lang))}</p>']
    if told.why:
        parts.append(f"<p>{escape(told.why)}</p>")
    if told.prevention:
        parts.append(f"<p>{escape(say('check.prevent', lang, words=told.prevention))}</p>")
    if told.finding.like:
        parts.append(f"<p>{escape(say('check.like', lang, count=len(told.finding.like)))}</p>")
    return f'<div lang="{lang}">{"".join(parts)}</div>'


def table_html(rows: Iterable[Row], lang: str) -> str:
    """The failover table; what no user notices stands in one line below it."""
    known = lines(rows)
    quiet = [faults_of(each, lang) for each in known if each.rows[0].quiet]
    heads = "".join(f"<th>{escape(say(f'weak.table.{key}', lang))}</th>" for key in ("fault", "end"))
    body = "".join(_rows((each for each in known if not each.rows[0].quiet), lang))
    below = say("check.quiet", lang, faults=say("check.semicolon", lang).join(quiet)) if quiet else ""
    title = escape(say("weak.table.caption", lang))
    return f'<table lang="{lang}"><caption>{title}</caption><tr>{heads}</tr>{body}</table><p>{escape(below)}</p>'


def _rows(known: Iterable[Line], lang: str) -> Iterator[str]:
    for each in known:
        bad = any(one.verdict.lost for one in each.outcomes)
        mark = ' class="hasim-weak-lost"' if bad else ""
        end = escape(ends_of(each.outcomes, lang, named=False))
        yield f"<tr{mark}><td>{escape(faults_of(each, lang))}</td><td>{end}</td></tr>"
