"""What `hasim check OLD NEW` answers, without files."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Any, Final, Literal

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
from hasim.analysis.formatters.outages_json_junit import build_testcase, format_testsuite
from hasim.analysis.formatters.outages_text import describe_faults, format_diagnosis, format_names
from hasim.analysis.formatters.terminal import format_item, wrap_text
from hasim.i18n import format_list, translate
from hasim.importers import ImportedConfig

HARMFUL: Final = (ChangeKind.WORSE, ChangeKind.ADDED)
"""The kinds of changes of which the cause is told."""


@dataclass(frozen=True, slots=True)
class ExplainedChange:
    """A change with the cause of the new outcome and what would have prevented it. `session` plays it."""

    change: OutcomeChange
    cause: str = ""
    prevention: str = ""
    session: str = ""
    file: str = ""


def run_comparison(
    old: ImportedConfig, new: ImportedConfig, chosen: CheckOptions, progress: Callable[[int, int], None]
) -> CheckOutput:
    """Compare two configurations; the answer is refused for each thing that becomes worse.

    KeyboardInterrupt ends it, and what was found is told.
    """
    found = compare_configs(*create_evaluators(old, new, chosen.lang), progress)
    files: dict[str, str] = {}
    told = []
    for each in found.changes:
        file, session = "", _dump_session(each, found)
        if chosen.save and session and each.kind in HARMFUL:
            file = f"{chosen.save}/{len(files) + 1:02}-{slugify_key(each.events[0].key)}.jsonl"
            files[file] = session
        told.append(ExplainedChange(each, *_diagnose(each, found, chosen.lang), session, file))
    lang, both = chosen.lang, (("OLD", old), ("NEW", new))
    remarks = [f"{name}: {line}" for name, taken in both for line in taken.list_warnings(lang)]
    made = {
        "text": lambda: _format_text(found, told, lang),
        "json": lambda: _format_json(found, told, lang, remarks),
        "junit": lambda: _format_junit(found, told, lang, remarks),
    }
    worse = tuple(each.events[0].key for each in found.select(ChangeKind.WORSE))
    return CheckOutput(made[chosen.format](), files, worse)


def _diagnose(change: OutcomeChange, found: ConfigComparison, lang: str) -> tuple[str, str]:
    """Why it is so in the new configuration, and what would have prevented it; for what is harmful there only."""
    new = change.new
    if new is None or new.trace is None or change.kind not in HARMFUL or not isinstance(found.new, SimulatedEvaluator):
        return "", ""
    cause = TraceDiagnoser(new.trace, new.worlds, found.new.search.services, lang)
    return cause.cause, cause.prevention if new.trace.events != (STARTUP,) else ""


def _dump_session(change: OutcomeChange, found: ConfigComparison) -> str:
    way = change.new.trace if change.new is not None else None
    return found.new.search.dump_trace(way) if way is not None and isinstance(found.new, SimulatedEvaluator) else ""


# -- for people --------------------------------------------------------------------------------------------------------


def _format_text(found: ConfigComparison, told: list[ExplainedChange], lang: str) -> str:
    return "\n".join(_iter_lines(found, told, lang)) + "\n"


def _iter_lines(found: ConfigComparison, told: list[ExplainedChange], lang: str) -> Iterator[str]:
    yield from wrap_text(_format_summary(found, lang))
    yield from wrap_text(translate("change.faults", lang, count=len(found.faults)))
    for one in found.relocations:
        yield from wrap_text(translate("change.moved", lang, service=one.service, old=one.old, new=one.new))
    number = 0
    for kind in ChangeKind:
        group = [each for each in told if each.change.kind is kind]
        if group:
            yield from ["", translate(f"change.title.{kind}", lang)]
        for each in group:
            number += 1
            yield from _format_change(each, number, lang)
    yield ""
    yield from _format_limits(found, lang)


def _format_limits(found: ConfigComparison, lang: str) -> Iterator[str]:
    """What is in one of them only, and what was not compared."""
    for key, names in (("only.old", found.only_old), ("only.new", found.only_new), ("silent", found.inactive)):
        if names:
            yield from wrap_text(translate(f"change.{key}", lang, names=format_names(list(names), lang)))
    if found.skipped_count:
        yield from wrap_text(translate("change.interrupted", lang, count=found.skipped_count))
    yield from wrap_text(
        translate("change.left.static" if isinstance(found.new, SchedulerEvaluator) else "change.left", lang)
    )


def _format_summary(found: ConfigComparison, lang: str) -> str:
    worse, better = (len(found.select(kind)) for kind in (ChangeKind.WORSE, ChangeKind.BETTER))
    things = [translate("change.things", lang, count=count) for count in (worse, better)]
    if worse and better:
        second = translate("change.things.again", lang, count=better)
        return translate("change.head.both", lang, worse=things[0], better=second)
    if worse:
        return translate("change.head.worse", lang, worse=things[0])
    if better:
        return translate("change.head.better", lang, better=things[1])
    return translate(
        "change.head.waits"
        if found.select(ChangeKind.SLOWER) or found.select(ChangeKind.FASTER)
        else "change.head.same",
        lang,
    )


def _format_change(told: ExplainedChange, number: int, lang: str) -> Iterator[str]:
    yield from format_item(
        number, [describe_change(told.change, lang), *format_diagnosis(told.cause, told.prevention, lang)]
    )
    if told.file:
        yield "    " + translate("check.file", lang, file=told.file)


def describe_change(change: OutcomeChange, lang: str) -> str:
    """A change in a line: the fault, the service, and both outcomes."""
    services = format_names(list(change.services), lang)
    faults = describe_faults(FailoverRowGroup(tuple(FailoverRow(event, ()) for event in change.events)), lang)
    old, new = _describe_outcome("was", change.old, lang), _describe_outcome("is", change.new, lang)
    if change.kind in (ChangeKind.ADDED, ChangeKind.GONE):
        return translate(
            "change.alone", lang, faults=faults, services=services, end=new if change.kind is ChangeKind.ADDED else old
        )
    return translate("change.line", lang, faults=faults, services=services, old=old, new=new)


def _describe_outcome(tense: Literal["was", "is"], played: WorstOutcome | None, lang: str) -> str:
    if played is None:
        return translate(f"change.{tense}.never", lang)
    given = played.outcome
    key = f"change.{tense}.{given.verdict}"
    if given.verdict is ServiceVerdict.MULTIPLE_ACTIVE:
        key += f".{given.conflict}"
    elif given.verdict is ServiceVerdict.MOVES and given.downtime is None:
        key += ".untimed"
    return translate(key, lang, nodes=format_list(list(given.nodes), lang), seconds=max(1, round(given.downtime or 0)))


# -- for programs ------------------------------------------------------------------------------------------------------


def _format_json(found: ConfigComparison, told: list[ExplainedChange], lang: str, remarks: list[str]) -> str:
    data: dict[str, Any] = {"summary": _format_summary(found, lang)}
    for kind in ChangeKind:
        data[kind] = [_serialize_change(each, lang) for each in told if each.change.kind is kind]
    data["moved"] = [{"service": each.service, "old": each.old, "new": each.new} for each in found.relocations]
    data |= {"only_old": found.only_old, "only_new": found.only_new, "silent": found.inactive}
    data |= {"faults": len(found.faults), "remarks": remarks, "left_out": list(_format_limits(found, lang))}
    return json.dumps(data, ensure_ascii=False, indent=1) + "\n"


def _serialize_change(told: ExplainedChange, lang: str) -> dict[str, Any]:
    change = told.change
    return {
        "services": change.services,
        "faults": [each.key for each in change.events],
        "text": describe_change(change, lang),
        "old": _serialize_outcome(change.old),
        "new": _serialize_outcome(change.new),
        "why": told.cause,
        "prevention": told.prevention,
        "session": told.session,
    }


def _serialize_outcome(played: WorstOutcome | None) -> dict[str, Any] | None:
    if played is None:
        return None
    given = played.outcome
    return {"outcome": given.verdict, "nodes": given.nodes, "seconds": given.downtime, "twice": given.conflict}


def _format_junit(found: ConfigComparison, told: list[ExplainedChange], lang: str, remarks: list[str]) -> str:
    """A test for each fault and each service of the new configuration; what becomes worse has failed."""
    worse = {
        (name, event): each
        for each in told
        if each.change.kind is ChangeKind.WORSE
        for name in each.change.services
        for event in each.change.events
    }
    cases = []
    begun = [event for _, event in worse if event not in found.faults]
    for event in dict.fromkeys([*begun, *found.faults]):
        for name in found.new.services if event in found.faults else [one for one, other in worse if other == event]:
            failed = worse.get((name, event))
            words = describe_change(failed.change, lang) if failed is not None else ""
            cases.append(
                build_testcase(
                    f"change.{name}", event.describe(lang), words, failed.cause if failed is not None else ""
                )
            )
    return format_testsuite(cases, "hasim check OLD NEW", remarks)
