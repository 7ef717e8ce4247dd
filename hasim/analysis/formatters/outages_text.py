"""Format an outage report as terminal text."""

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
"""Service names per list."""
MAX_OUTCOMES: Final = 3
"""Distinct outcomes per fault."""
MAX_SEQUENCE_FINDINGS: Final = 8
"""Findings with several events; the JSON output has all of them."""
MAX_GROUPED_FINDINGS: Final = 6
"""Findings listed under an earlier one with the same cause."""
MAX_ADVISORIES: Final = 3
"""Advisories per kind."""


def format_text(report: OutageReport, lang: str, failures: Sequence[str] = ()) -> str:
    """Format the findings, the failover table, the limits of the search, and the `failures` against a baseline."""
    new = [translate("check.refused", lang), *(f"    {key}" for key in failures)] if failures else []
    return "\n".join([*_iter_lines(report, lang), *new]) + "\n"


def _iter_lines(report: OutageReport, lang: str) -> Iterator[str]:
    names = format_names(list(report.services), lang) or translate("check.none", lang)
    head = translate(
        "check.head",
        lang,
        machines=translate("check.machines", lang, count=len(report.nodes)),
        services=names,
        count=len(report.table),
    )
    yield from wrap_text(head)
    if report.inactive:
        yield from wrap_text(translate("check.silent", lang, names=format_names(list(report.inactive), lang)))
    if report.inactive_diagnosis.cause:
        yield from wrap_text(translate("check.why", lang, words=report.inactive_diagnosis.cause), 4)
    if report.inactive_diagnosis.prevention:
        yield from wrap_text(translate("check.helps", lang, words=report.inactive_diagnosis.prevention), 4)
    shown = [entry for entry in report.findings if not entry.grouped_under]
    single = [entry for entry in shown if entry.finding.is_single_fault]
    sequences = [entry for entry in shown if not entry.finding.is_single_fault]
    complete = len(report.table) == report.fault_count and report.unexpanded >= 0
    if complete and report.services and not report.single_fault_keys and not report.inactive:
        yield from wrap_text(translate("check.safe", lang))
    for title, findings in (("single", single), ("series", sequences[:MAX_SEQUENCE_FINDINGS])):
        if findings:
            yield from ["", translate(f"check.title.{title}", lang)]
            for entry in findings:
                yield from _format_finding(entry, report, lang)
    kinds = dict.fromkeys(advisory.kind for advisory in report.advisories)
    by_kind = ([advisory for advisory in report.advisories if advisory.kind == kind] for kind in kinds)
    advisories = [advisory for group in by_kind for advisory in group[:MAX_ADVISORIES]]
    if advisories:
        yield from ["", translate("check.title.advisories", lang)]
    for number, advisory in enumerate(advisories, len(shown) + 1):
        yield from format_item(
            number, [advisory.describe(lang), translate("check.bite.tried", lang, line=advisory.command)]
        )
    if report.services:
        yield from ["", translate("check.title.table", lang)]
        yield from _format_table(report, lang)
    yield ""
    for limit in report.describe_limits(lang):
        yield from wrap_text(limit)
    more = len(shown) - len(single) - len(sequences[:MAX_SEQUENCE_FINDINGS]) + len(report.advisories) - len(advisories)
    if more:
        yield from wrap_text(translate("check.more", lang, count=more))


def _format_finding(explained: ExplainedFinding, report: OutageReport, lang: str) -> Iterator[str]:
    key = explained.finding.key
    grouped = [describe_events(other.finding, lang) for other in report.findings if other.grouped_under == key]
    notes = []
    if grouped:
        events = translate("check.semicolon", lang).join(grouped[:MAX_GROUPED_FINDINGS])
        notes.append(translate("check.too", lang, events=events))
    if omitted := len(explained.finding.similar) + len(grouped[MAX_GROUPED_FINDINGS:]):
        notes.append(translate("check.like", lang, count=omitted))
    summary, diagnosis = (
        describe_finding(explained.finding, lang),
        format_diagnosis(explained.cause, explained.prevention, lang),
    )
    yield from format_item(report.findings.index(explained) + 1, [summary, *diagnosis, *notes])
    if explained.file:  # Not wrapped, so that the command can be copied.
        yield "    " + translate("check.file", lang, file=explained.file)


def format_diagnosis(cause: str, prevention: str, lang: str) -> list[str]:
    """Return a labelled paragraph each for the cause and the prevention, if known."""
    parts = (("check.why", cause), ("check.prevent", prevention))
    return [translate(key, lang, words=text) for key, text in parts if text]


def describe_finding(finding: OutageFinding, lang: str) -> str:
    """Describe the events of a finding and their outcome."""
    outcomes = describe_outcomes(finding.trace.outcomes, lang, named=True)
    return describe_events(finding, lang) + translate("check.colon", lang) + outcomes


def describe_events(finding: OutageFinding, lang: str) -> str:
    """Describe the events of a finding in order."""
    return translate("check.then", lang).join(event.describe(lang) for event in finding.trace.events)


def _format_table(report: OutageReport, lang: str) -> Iterator[str]:
    rows, harmless = [], []
    for group in condense_groups(group_rows(report.table)):
        if group.rows[0].is_harmless:
            harmless.append(describe_faults(group, lang))
        else:
            rows.append((describe_faults(group, lang), describe_outcomes(group.outcomes, lang, named=False)))
    yield from format_table(rows, first_width=FAULT_COLUMN_WIDTH)
    if harmless:
        yield from wrap_text(translate("check.quiet", lang, faults=translate("check.semicolon", lang).join(harmless)))


def describe_faults(group: FailoverRowGroup, lang: str) -> str:
    """Describe the faults of a row group in one clause."""
    first = group.rows[0].event
    *names, last = [row.event.other for row in group.rows]
    others = translate("check.or", lang, names=", ".join(names), last=last) if names else last
    description = replace(first, other=others).describe(lang)
    return (
        translate("check.row.like", lang, faults=description, count=group.similar_count)
        if group.similar_count
        else description
    )


def describe_outcomes(outcomes: Sequence[ServiceOutcome], lang: str, *, named: bool) -> str:
    """Describe the affected services, grouped by outcome and worst first.

    Unless `named` is true, the names are omitted if all services have the same outcome.
    """
    groups: dict[str, list[ServiceOutcome]] = {}
    for outcome in sorted(outcomes, key=lambda item: not item.verdict.is_outage):
        if outcome.verdict is not ServiceVerdict.STAYS:
            groups.setdefault(describe_outcome(outcome, lang), []).append(outcome)
    if not named and list(map(len, groups.values())) == [len(outcomes)]:
        return next(iter(groups))
    clauses = [_describe_shared_outcome(group, lang) for group in groups.values()]
    rest = sum(map(len, list(groups.values())[MAX_OUTCOMES:]))
    more = [translate("check.of.more", lang, count=rest)] if rest else []
    return translate("check.semicolon", lang).join([*clauses[:MAX_OUTCOMES], *more])


def _describe_shared_outcome(outcomes: Sequence[ServiceOutcome], lang: str) -> str:
    """Describe several services that have the same outcome."""
    end = describe_outcome(outcomes[0], lang, count=len(outcomes))
    return translate("check.of", lang, names=format_names([outcome.service for outcome in outcomes], lang), end=end)


def format_names(names: list[str], lang: str) -> str:
    """Join service names, abbreviating a long list."""
    if len(names) <= MAX_NAMES:
        return format_list(names, lang)
    return translate("check.names", lang, names=", ".join(names[: MAX_NAMES - 1]), count=len(names) - MAX_NAMES + 1)


def describe_outcome(outcome: ServiceOutcome, lang: str, *, count: int = 1) -> str:
    """Describe in a few words the outcome that `count` services share."""
    nodes = format_list(list(outcome.nodes), lang)
    if outcome.verdict is ServiceVerdict.MULTIPLE_ACTIVE:
        return translate(f"check.end.twice.{outcome.conflict}", lang, count=count, nodes=nodes)
    if outcome.downtime is None and outcome.verdict is ServiceVerdict.MOVES:
        return translate("check.end.moves.untimed", lang, count=count, nodes=nodes)
    return translate(
        f"check.end.{outcome.verdict}", lang, count=count, nodes=nodes, seconds=max(1, round(outcome.downtime or 0))
    )
