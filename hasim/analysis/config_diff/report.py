"""The logic and output formats of ``hasim check OLD NEW``, without file access."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Any, Final

from hasim.analysis.check_command import CheckOptions, CheckOutput, slugify_key
from hasim.analysis.config_diff.compare import (
    ChangeKind,
    ConfigComparison,
    OutcomeChange,
    compare_configs,
    create_evaluators,
)
from hasim.analysis.config_diff.evaluators import STARTUP, SchedulerEvaluator, SimulatedEvaluator, WorstOutcome
from hasim.analysis.diagnosis import TraceDiagnoser
from hasim.analysis.failover_table import FailoverRow, FailoverRowGroup
from hasim.analysis.fault_injection import ServiceVerdict
from hasim.analysis.fence_race import describe_fence_race
from hasim.analysis.formatters.fault_matrix import describe_faults
from hasim.analysis.formatters.outages_json_junit import build_testcase, dump_json, format_testsuite, serialize_result
from hasim.analysis.formatters.outages_text import format_diagnosis, format_names, format_preamble
from hasim.analysis.formatters.terminal import format_item, wrap_text
from hasim.analysis.verdict import CheckResult, Verdict
from hasim.cib import Element
from hasim.i18n import format_list, translate
from hasim.importers import ImportedConfig

HARMFUL: Final = (ChangeKind.WORSE, ChangeKind.ADDED)
"""The kinds of changes that are diagnosed."""


@dataclass(frozen=True, slots=True)
class ExplainedOutcomeChange:
    """A change with its cause and prevention, and the text of a session file that reproduces it."""

    change: OutcomeChange
    cause: str = ""
    prevention: str = ""
    session: str = ""
    file: str = ""


def run_comparison(
    old: ImportedConfig, new: ImportedConfig, options: CheckOptions, progress: Callable[[int, int], None]
) -> CheckOutput:
    """Compare two configurations and format the result. Every regression fails the check."""
    comparison = compare_configs(*create_evaluators(old, new, options.lang), progress)
    files: dict[str, str] = {}
    changes = []
    for change in comparison.changes:
        file, session = "", _dump_session(change, comparison)
        if options.save and session and change.kind in HARMFUL:
            file = f"{options.save}/{len(files) + 1:02}-{slugify_key(change.events[0].key)}.jsonl"
            files[file] = session
        changes.append(ExplainedOutcomeChange(change, *_diagnose(change, comparison, options.lang), session, file))
    lang, both = options.lang, (("OLD", old), ("NEW", new))
    warnings = [f"{name}: {line}" for name, config in both for line in config.list_warnings(lang)]
    result = _assess(comparison, old, new, lang)
    assumptions = new.list_assumptions(lang, verbose=options.verbose)
    if options.format == "json":
        text = dump_json(serialize_result(result, assumptions) | _serialize(comparison, changes, lang, warnings))
    elif options.format == "junit":
        cases = [
            build_testcase("configuration", item.subject, item.describe(lang), "") for item in comparison.new_errors
        ]
        cases += _build_testcases(comparison, changes, lang)
        text = format_testsuite(cases, "hasim check OLD NEW", result, assumptions, warnings)
    else:
        headline = f"{result.verdict.name}: {_format_summary(comparison, lang)}"
        headline = result.describe(lang) if result.verdict is Verdict.INCONCLUSIVE else headline
        lines = [*format_preamble(headline, result, assumptions, lang), *_iter_lines(comparison, changes, lang)]
        text = "\n".join(lines) + "\n"
    return CheckOutput(text, files, result)


def _assess(comparison: ConfigComparison, old: ImportedConfig, new: ImportedConfig, lang: str) -> CheckResult:
    """Return the verdict of a comparison. One that only the scheduler has evaluated can fail, but never pass."""
    worse = tuple(change.events[0].key for change in comparison.select(ChangeKind.WORSE))
    worse += tuple(error.key for error in comparison.new_errors)
    gaps = []
    for name, config, side in (("OLD", old, comparison.old), ("NEW", new, comparison.new)):
        if isinstance(side, SimulatedEvaluator):
            reasons = side.search.list_import_gaps(lang)
        else:
            reasons = [translate("check.gap.import", lang, reason=reason) for reason in config.list_gaps(lang)]
        gaps += [f"{name}: {reason}" for reason in reasons]
    if comparison.skipped_count:
        gaps.append(translate("check.gap.untried", lang, count=comparison.skipped_count))
    if not worse and not _describe_race(comparison.old, lang):
        gaps += [f"NEW: {race}" for race in _describe_race(comparison.new, lang)]
    if not worse and not comparison.new.services:
        gaps.append(translate("check.gap.idle", lang))
    if not worse and isinstance(comparison.new, SchedulerEvaluator):
        gaps.append(translate("check.gap.static", lang))
    return CheckResult(worse, tuple(gaps))


def _describe_race(side: object, lang: str) -> list[str]:
    return describe_fence_race(side.search.initial_world, lang) if isinstance(side, SimulatedEvaluator) else []


def _diagnose(change: OutcomeChange, comparison: ConfigComparison, lang: str) -> tuple[str, str]:
    """Return the cause and prevention of a harmful change."""
    new = change.new
    if (
        new is None
        or new.trace is None
        or change.kind not in HARMFUL
        or not isinstance(comparison.new, SimulatedEvaluator)
    ):
        return "", ""
    diagnoser = TraceDiagnoser(new.trace, new.worlds, comparison.new.search.services, lang)
    return diagnoser.cause, diagnoser.prevention if new.trace.events != (STARTUP,) else ""


def _dump_session(change: OutcomeChange, comparison: ConfigComparison) -> str:
    trace = change.new.trace if change.new is not None else None
    return (
        comparison.new.search.dump_trace(trace)
        if trace is not None and isinstance(comparison.new, SimulatedEvaluator)
        else ""
    )


def _iter_lines(comparison: ConfigComparison, changes: list[ExplainedOutcomeChange], lang: str) -> Iterator[str]:
    yield from wrap_text(translate("change.faults", lang, count=len(comparison.faults)))
    for relocation in comparison.relocations:
        yield from wrap_text(
            translate("change.moved", lang, service=relocation.service, old=relocation.old, new=relocation.new)
        )
    number = 0
    for number, error in enumerate(comparison.new_errors, 1):
        yield from format_item(number, [error.describe(lang)])
    for kind in ChangeKind:
        group = [explained for explained in changes if explained.change.kind is kind]
        if group:
            yield from ["", translate(f"change.title.{kind}", lang)]
        for explained in group:
            number += 1
            yield from _format_change(explained, number, lang)
    yield ""
    yield from _format_limits(comparison, lang)


def _format_limits(comparison: ConfigComparison, lang: str) -> Iterator[str]:
    """Describe what exists on only one side, and what was not compared."""
    for key, names in (
        ("only.old", comparison.only_old),
        ("only.new", comparison.only_new),
        ("silent", comparison.inactive),
    ):
        if names:
            yield from wrap_text(translate(f"change.{key}", lang, names=format_names(list(names), lang)))
    yield from wrap_text(
        translate("change.left.static" if isinstance(comparison.new, SchedulerEvaluator) else "change.left", lang)
    )


def _format_summary(comparison: ConfigComparison, lang: str) -> str:
    worse, better = (len(comparison.select(kind)) for kind in (ChangeKind.WORSE, ChangeKind.BETTER))
    worse += len(comparison.new_errors)
    regressions = translate("change.regressions", lang, count=worse)
    improvements = translate("change.improvements", lang, count=better)
    if worse and better:
        return translate("change.head.both", lang, worse=regressions, better=improvements)
    if worse:
        return translate("change.head.worse", lang, worse=regressions)
    if better:
        return translate("change.head.better", lang, better=improvements)
    return translate(
        "change.head.waits"
        if comparison.select(ChangeKind.SLOWER) or comparison.select(ChangeKind.FASTER)
        else "change.head.same",
        lang,
    )


def _format_change(explained: ExplainedOutcomeChange, number: int, lang: str) -> Iterator[str]:
    yield from format_item(
        number,
        [describe_change(explained.change, lang), *format_diagnosis(explained.cause, explained.prevention, lang)],
    )
    if explained.file:
        yield "    " + translate("check.file", lang, file=explained.file)


def describe_change(change: OutcomeChange, lang: str) -> str:
    """Describe the fault, the services and both outcomes."""
    services = format_names(list(change.services), lang)
    faults = describe_faults(FailoverRowGroup(tuple(FailoverRow(event, ()) for event in change.events)), lang)
    old, new = _describe_outcome(change.old, lang), _describe_outcome(change.new, lang)
    if change.kind in (ChangeKind.ADDED, ChangeKind.GONE):
        return translate(
            "change.alone", lang, faults=faults, services=services, end=new if change.kind is ChangeKind.ADDED else old
        )
    return translate("change.line", lang, faults=faults, services=services, old=old, new=new)


def _describe_outcome(worst: WorstOutcome | None, lang: str) -> str:
    if worst is None:
        return translate("change.outcome.never", lang)
    outcome = worst.outcome
    key = f"change.outcome.{outcome.verdict}"
    if outcome.verdict is ServiceVerdict.MULTIPLE_ACTIVE:
        key += f".{outcome.conflict}"
    elif outcome.verdict is ServiceVerdict.MOVES and outcome.downtime is None:
        key += ".untimed"
    return translate(
        key, lang, nodes=format_list(list(outcome.nodes), lang), seconds=max(1, round(outcome.downtime or 0))
    )


def _serialize(
    comparison: ConfigComparison, changes: list[ExplainedOutcomeChange], lang: str, warnings: list[str]
) -> dict[str, Any]:
    data: dict[str, Any] = {"summary": _format_summary(comparison, lang)}
    for kind in ChangeKind:
        data[kind] = [_serialize_change(item, lang) for item in changes if item.change.kind is kind]
    data["moved"] = [{"service": item.service, "old": item.old, "new": item.new} for item in comparison.relocations]
    data |= {"only_old": comparison.only_old, "only_new": comparison.only_new, "silent": comparison.inactive}
    data |= {"faults": len(comparison.faults), "remarks": warnings, "left_out": list(_format_limits(comparison, lang))}
    return data


def _serialize_change(explained: ExplainedOutcomeChange, lang: str) -> dict[str, Any]:
    change = explained.change
    return {
        "services": change.services,
        "faults": [event.key for event in change.events],
        "text": describe_change(change, lang),
        "old": _serialize_outcome(change.old),
        "new": _serialize_outcome(change.new),
        "why": explained.cause,
        "prevention": explained.prevention,
    }


def _serialize_outcome(worst: WorstOutcome | None) -> dict[str, Any] | None:
    if worst is None:
        return None
    outcome = worst.outcome
    return {"outcome": outcome.verdict, "nodes": outcome.nodes, "seconds": outcome.downtime, "twice": outcome.conflict}


def _build_testcases(comparison: ConfigComparison, changes: list[ExplainedOutcomeChange], lang: str) -> list[Element]:
    """Build one test case per fault and service of the new configuration; regressions fail."""
    worse = {
        (name, event): explained
        for explained in changes
        if explained.change.kind is ChangeKind.WORSE
        for name in explained.change.services
        for event in explained.change.events
    }
    cases = []
    at_startup = [event for _, event in worse if event not in comparison.faults]
    for event in dict.fromkeys([*at_startup, *comparison.faults]):
        for name in (
            comparison.new.services
            if event in comparison.faults
            else [service for service, fault in worse if fault == event]
        ):
            failed = worse.get((name, event))
            message = describe_change(failed.change, lang) if failed is not None else ""
            cases.append(
                build_testcase(
                    f"change.{name}", event.describe(lang), message, failed.cause if failed is not None else ""
                )
            )
    return cases
