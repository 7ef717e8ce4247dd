"""A check as text for a terminal of 80 columns."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Final

from hasim.analysis.failover_table import FailoverRowGroup, condense_groups, group_rows
from hasim.analysis.fault_injection import ServiceOutcome, ServiceVerdict
from hasim.analysis.formatters.terminal import format_item, format_table, wrap_text
from hasim.analysis.outage_report import ExplainedFinding, OutageReport
from hasim.analysis.outage_search import OutageFinding
from hasim.i18n import format_list, translate

FAULT_COLUMN_WIDTH: Final = 38
MAX_NAMES: Final = 5
"""Services that are named at once."""
MAX_OUTCOMES: Final = 3
"""Ways in which services end that are told of one fault."""
MAX_SEQUENCE_FINDINGS: Final = 8
"""Findings of several events that are told; the others stand in the JSON."""
MAX_GROUPED_FINDINGS: Final = 6
"""Findings with the same cause that are told in a line below the first."""
MAX_ADVISORIES: Final = 3
"""Services of which it is told what a setting costs them."""


def format_text(result: OutageReport, lang: str, refused: Sequence[str] = ()) -> str:
    """The whole check: findings first, then the table, then what was left out, and what a baseline has `refused`."""
    new = [translate("check.refused", lang), *(f"    {key}" for key in refused)] if refused else []
    return "\n".join([*_iter_lines(result, lang), *new]) + "\n"


def _iter_lines(result: OutageReport, lang: str) -> Iterator[str]:
    names = format_names(list(result.services), lang) or translate("check.none", lang)
    head = translate(
        "check.head",
        lang,
        machines=translate("check.machines", lang, count=len(result.nodes)),
        services=names,
        count=len(result.table),
    )
    yield from wrap_text(head)
    if result.inactive:
        yield from wrap_text(translate("check.silent", lang, names=format_names(list(result.inactive), lang)))
    if result.inactive_diagnosis.cause:
        yield from wrap_text(translate("check.why", lang, words=result.inactive_diagnosis.cause), 4)
    if result.inactive_diagnosis.prevention:
        yield from wrap_text(translate("check.helps", lang, words=result.inactive_diagnosis.prevention), 4)
    shown = [each for each in result.findings if not each.grouped_under]
    single = [each for each in shown if each.finding.is_single_fault]
    series = [each for each in shown if not each.finding.is_single_fault]
    complete = len(result.table) == result.fault_count and result.unexpanded >= 0
    if complete and result.services and not result.single_fault_keys and not result.inactive:
        yield from wrap_text(translate("check.safe", lang))
    for title, found in (("single", single), ("series", series[:MAX_SEQUENCE_FINDINGS])):
        if found:
            yield from ["", translate(f"check.title.{title}", lang)]
            for each in found:
                yield from _format_finding(each, result, lang)
    kinds = {each.kind: [one for one in result.advisories if one.kind == each.kind] for each in result.advisories}
    costs = [each for some in kinds.values() for each in some[:MAX_ADVISORIES]]
    if costs:
        yield from ["", translate("check.title.bites", lang)]
    for number, bite in enumerate(costs, len(shown) + 1):
        yield from format_item(number, [bite.describe(lang), translate("check.bite.tried", lang, line=bite.command)])
    if result.services:
        yield from ["", translate("check.title.table", lang)]
        yield from _format_table(result, lang)
    yield ""
    for words in result.describe_limits(lang):
        yield from wrap_text(words)
    more = len(shown) - len(single) - len(series[:MAX_SEQUENCE_FINDINGS]) + len(result.advisories) - len(costs)
    if more:
        yield from wrap_text(translate("check.more", lang, count=more))


def _format_finding(told: ExplainedFinding, result: OutageReport, lang: str) -> Iterator[str]:
    key = told.finding.key
    grouped = [describe_events(other.finding, lang) for other in result.findings if other.grouped_under == key]
    notes = []
    if grouped:
        events = translate("check.semicolon", lang).join(grouped[:MAX_GROUPED_FINDINGS])
        notes.append(translate("check.too", lang, events=events))
    if omitted := len(told.finding.similar) + len(grouped[MAX_GROUPED_FINDINGS:]):
        notes.append(translate("check.like", lang, count=omitted))
    summary, diagnosis = describe_finding(told.finding, lang), format_diagnosis(told.cause, told.prevention, lang)
    yield from format_item(result.findings.index(told) + 1, [summary, *diagnosis, *notes])
    if told.file:  # Not wrapped, so that the command can be copied.
        yield "    " + translate("check.file", lang, file=told.file)


def format_diagnosis(cause: str, prevention: str, lang: str) -> list[str]:
    """Return a labelled paragraph each for the cause and the prevention, if known."""
    parts = (("check.why", cause), ("check.prevent", prevention))
    return [translate(key, lang, words=text) for key, text in parts if text]


def describe_finding(finding: OutageFinding, lang: str) -> str:
    """What happens, and what it ends in."""
    outcomes = describe_outcomes(finding.trace.outcomes, lang, named=True)
    return describe_events(finding, lang) + translate("check.colon", lang) + outcomes


def describe_events(finding: OutageFinding, lang: str) -> str:
    """What happens, one after the other."""
    return translate("check.then", lang).join(each.describe(lang) for each in finding.trace.events)


def _format_table(result: OutageReport, lang: str) -> Iterator[str]:
    rows, quiet = [], []
    for line in condense_groups(group_rows(result.table)):
        if line.rows[0].is_harmless:
            quiet.append(describe_faults(line, lang))
        else:
            rows.append((describe_faults(line, lang), describe_outcomes(line.outcomes, lang, named=False)))
    yield from format_table(rows, first_width=FAULT_COLUMN_WIDTH)
    if quiet:
        yield from wrap_text(translate("check.quiet", lang, faults=translate("check.semicolon", lang).join(quiet)))


def describe_faults(line: FailoverRowGroup, lang: str) -> str:
    """What happens in the rows of a line, said once."""
    first = line.rows[0].event
    *names, last = [row.event.other for row in line.rows]
    others = translate("check.or", lang, names=", ".join(names), last=last) if names else last
    words = replace(first, other=others).describe(lang)
    return translate("check.row.like", lang, faults=words, count=line.similar_count) if line.similar_count else words


def describe_outcomes(outcomes: Sequence[ServiceOutcome], lang: str, *, named: bool) -> str:
    """What becomes of services, the worst first: those with the same end together, those that stay not at all.

    Where all of them end in the same way, they need no names unless they are to be `named`.
    """
    ends: dict[str, list[ServiceOutcome]] = {}
    for each in sorted(outcomes, key=lambda one: not one.verdict.is_outage):
        if each.verdict is not ServiceVerdict.STAYS:
            ends.setdefault(describe_outcome(each, lang), []).append(each)
    if not named and list(map(len, ends.values())) == [len(outcomes)]:
        return next(iter(ends))
    told = [_describe_shared_outcome(some, lang) for some in ends.values()]
    rest = sum(map(len, list(ends.values())[MAX_OUTCOMES:]))
    more = [translate("check.of.more", lang, count=rest)] if rest else []
    return translate("check.semicolon", lang).join([*told[:MAX_OUTCOMES], *more])


def _describe_shared_outcome(alike: Sequence[ServiceOutcome], lang: str) -> str:
    """The names of services, and the end that all of them come to."""
    end = describe_outcome(alike[0], lang, count=len(alike))
    return translate("check.of", lang, names=format_names([each.service for each in alike], lang), end=end)


def format_names(names: list[str], lang: str) -> str:
    """The names of services; of many only the first, and how many more there are."""
    if len(names) <= MAX_NAMES:
        return format_list(names, lang)
    return translate("check.names", lang, names=", ".join(names[: MAX_NAMES - 1]), count=len(names) - MAX_NAMES + 1)


def describe_outcome(given: ServiceOutcome, lang: str, *, count: int = 1) -> str:
    """Describe in a few words the outcome that `count` services share."""
    nodes = format_list(list(given.nodes), lang)
    if given.verdict is ServiceVerdict.MULTIPLE_ACTIVE:
        return translate(f"check.end.twice.{given.conflict}", lang, count=count, nodes=nodes)
    if given.downtime is None and given.verdict is ServiceVerdict.MOVES:
        return translate("check.end.moves.untimed", lang, count=count, nodes=nodes)
    return translate(
        f"check.end.{given.verdict}", lang, count=count, nodes=nodes, seconds=max(1, round(given.downtime or 0))
    )
