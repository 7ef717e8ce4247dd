"""Format an outage report as terminal text."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Final

from hasim.analysis.config_errors import UNFENCED_MESSAGE
from hasim.analysis.fault_injection import ServiceOutcome, ServiceVerdict
from hasim.analysis.formatters.fault_matrix import format_fault_matrix
from hasim.analysis.formatters.terminal import format_item, format_table, wrap_text
from hasim.analysis.outage_report import ExplainedFinding, OutageReport
from hasim.analysis.outage_search import OutageFinding
from hasim.analysis.verdict import CheckResult
from hasim.explain.mistakes.checks import Mistake
from hasim.i18n import format_list, translate
from hasim.i18n.display import format_seconds

MAX_NAMES: Final = 5
"""The maximum number of service names per list."""
MAX_OUTCOMES: Final = 3
"""The maximum number of distinct outcomes per fault."""
MAX_FINDINGS: Final = 3
"""The maximum number of root causes in the short report. It also limits the keys listed as not in the baseline."""


def format_text(report: OutageReport, lang: str, *, verbose: bool = False, has_baseline: bool = False) -> str:
    """Format the verdict, the assumptions, the findings, the failover table and the limits of the search."""
    limit = None if verbose else MAX_FINDINGS
    lines = format_preamble(report.result.describe(lang), report.result, report.assumptions, lang)
    if has_baseline and report.result.failures:
        lines += [translate("check.not_in_baseline", lang), *_format_bullets(report.result.failures[:limit])]
    findings = list(_iter_findings(report, lang, verbose))
    lines += [""] if findings else []
    for number, (paragraphs, files) in enumerate(findings[:limit], 1):
        lines += format_item(number, paragraphs)
        # These lines are not wrapped, so that the paths can be copied.
        lines += ["    " + translate("check.file", lang, file=file) for file in files]
    if omitted := len(findings) - len(findings[:limit]):
        lines += wrap_text(translate("check.more", lang, count=omitted))
    if report.services and report.table:
        lines += ["", *_format_placement(report, lang, limit)]
        lines += format_fault_matrix(report.table, report.services, lang, verbose=verbose)
    for text in report.describe_limits(lang):
        lines += wrap_text(text)
    return "\n".join(lines) + "\n"


def format_preamble(headline: str, result: CheckResult, assumptions: Sequence[str], lang: str) -> list[str]:
    """Format the headline, the reasons for an inconclusive verdict, and the assumptions."""
    lines = [*wrap_text(headline), *_format_bullets(result.gaps)]
    return [*lines, translate("check.title.assumptions", lang), *_format_bullets(assumptions)] if assumptions else lines


def _format_placement(report: OutageReport, lang: str, limit: int | None) -> list[str]:
    """Format the table's legend, which includes the initial node of each single-node service."""
    places = [f"{name} ({nodes[0]})" for name, nodes in report.placement.items() if len(nodes) == 1]
    names = ", ".join(places[:limit]) + (", ..." if places[:limit] != places else "")
    return wrap_text(translate("check.table.start", lang, names=names)) if places else []


def _format_bullets(items: Sequence[str]) -> list[str]:
    return format_table([(" -", item) for item in items], gap=1)


def _iter_findings(report: OutageReport, lang: str, verbose: bool) -> Iterator[tuple[list[str], list[str]]]:
    """Yield the paragraphs and saved files of each root cause. Advisories precede outages that need several events."""
    unfenced = [error for error in report.config_errors if error.message == UNFENCED_MESSAGE]
    unmonitored = [error for error in report.config_errors if error.message == "check.error.monitor"]
    yield from (([error.describe(lang)], []) for error in report.config_errors if error not in unfenced + unmonitored)
    yield from _merge_errors(unmonitored, lang)
    if report.inactive:
        diagnosis = report.inactive_diagnosis
        parts = (("check.label.cause", diagnosis.cause), ("check.label.fix", diagnosis.prevention))
        summary = translate("check.not_checked", lang, names=format_names(list(report.inactive), lang))
        yield [summary, *(translate(key, lang, words=text) for key, text in parts if text)], []
    leaders = [entry for entry in report.findings if not entry.grouped_under]
    yield from (_format_finding(entry, report, lang, verbose) for entry in leaders if entry.finding.is_single_fault)
    yield from _merge_errors(unfenced, lang)  # These follow the outages, whose diagnoses name the specific cause.
    commands = set()
    for advisory in report.advisories:
        if verbose or advisory.command not in commands:
            commands.add(advisory.command)
            yield [advisory.describe(lang), translate("check.label.prevention", lang, words=advisory.command)], []
    yield from (_format_finding(entry, report, lang, verbose) for entry in leaders if not entry.finding.is_single_fault)


def _merge_errors(errors: Sequence[Mistake], lang: str) -> Iterator[tuple[list[str], list[str]]]:
    """Yield one finding for errors that differ only in their subject."""
    for first in errors[:1]:
        yield [replace(first, subject=format_names([error.subject for error in errors], lang)).describe(lang)], []


def _format_finding(
    explained: ExplainedFinding, report: OutageReport, lang: str, verbose: bool
) -> tuple[list[str], list[str]]:
    grouped = [other for other in report.findings if other.grouped_under == explained.finding.key]
    paragraphs = [describe_finding(explained.finding, lang)]
    listed = grouped if verbose else []
    if omitted := len(grouped) - len(listed) + sum(len(entry.finding.similar) for entry in (explained, *grouped)):
        similar = translate("check.similar", lang, count=omitted)
        paragraphs[0] = translate("sentence.pair", lang, first=paragraphs[0], second=similar)
    paragraphs += format_diagnosis(explained.cause, explained.prevention, lang)
    paragraphs += [
        translate("check.same_cause", lang, finding=describe_finding(other.finding, lang)) for other in listed
    ]
    return paragraphs, [entry.file for entry in (explained, *listed) if entry.file]


def format_diagnosis(cause: str, prevention: str, lang: str) -> list[str]:
    """Return labeled paragraphs for the cause and the prevention, if known."""
    parts = (("check.label.cause", cause), ("check.label.prevention", prevention))
    return [translate(key, lang, words=text) for key, text in parts if text]


def describe_finding(finding: OutageFinding, lang: str) -> str:
    """Describe the events of a finding and their outcome."""
    outcomes = describe_outcomes(finding.trace.outcomes, lang)
    return describe_events(finding, lang) + translate("check.colon", lang) + outcomes


def describe_events(finding: OutageFinding, lang: str) -> str:
    """Describe the events of a finding in order."""
    return translate("check.then", lang).join(event.describe(lang) for event in finding.trace.events)


def describe_outcomes(outcomes: Sequence[ServiceOutcome], lang: str) -> str:
    """Describe the affected services, grouped by outcome and worst first."""
    groups: dict[str, list[ServiceOutcome]] = {}
    for outcome in sorted(outcomes, key=lambda item: not item.verdict.is_outage):
        if outcome.verdict is not ServiceVerdict.STAYS:
            groups.setdefault(describe_outcome(outcome, lang), []).append(outcome)
    clauses = [_describe_shared_outcome(group, lang) for group in groups.values()]
    rest = sum(map(len, list(groups.values())[MAX_OUTCOMES:]))
    more = [translate("check.outcome.more", lang, count=rest)] if rest else []
    return translate("check.semicolon", lang).join([*clauses[:MAX_OUTCOMES], *more])


def _describe_shared_outcome(outcomes: Sequence[ServiceOutcome], lang: str) -> str:
    """Describe several services that have the same outcome."""
    end = describe_outcome(outcomes[0], lang, count=len(outcomes))
    return translate(
        "check.outcome", lang, names=format_names([outcome.service for outcome in outcomes], lang), end=end
    )


def format_names(names: list[str], lang: str) -> str:
    """Join service names, abbreviating a long list."""
    if len(names) <= MAX_NAMES:
        return format_list(names, lang)
    return translate("check.names", lang, names=", ".join(names[: MAX_NAMES - 1]), count=len(names) - MAX_NAMES + 1)


def describe_outcome(outcome: ServiceOutcome, lang: str, *, count: int = 1) -> str:
    """Describe in a few words the outcome that `count` services share."""
    nodes = format_list(list(outcome.nodes), lang)
    if outcome.verdict is ServiceVerdict.MULTIPLE_ACTIVE:
        return translate(f"check.outcome.twice.{outcome.conflict}", lang, count=count, nodes=nodes)
    if outcome.downtime is None and outcome.verdict is ServiceVerdict.MOVES:
        return translate("check.outcome.moves.untimed", lang, count=count, nodes=nodes)
    return translate(
        f"check.outcome.{outcome.verdict}",
        lang,
        count=count,
        nodes=nodes,
        seconds=format_seconds(outcome.downtime or 0),
    )
