"""The logic of ``hasim check FILE``, without file access."""

import re
from collections.abc import Callable, Mapping
from concurrent.futures import Executor
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import Final

from hasim.analysis.formatters.outages_json_junit import format_json, format_junit
from hasim.analysis.formatters.outages_text import format_text
from hasim.analysis.outage_report import OutageReport, build_report, build_static_report
from hasim.analysis.outage_search import MAX_DEPTH, OutageSearch
from hasim.analysis.verdict import DEFAULT_MAX_DOWNTIME_SECONDS, CheckResult
from hasim.explain.live.fence_race import describe_fence_race
from hasim.i18n import translate
from hasim.importers import ImportedConfig, ImportMode
from hasim.replay.replay import Replay

FORMATS: Final = ("text", "json", "junit")
DEFAULT_SEARCH_SECONDS: Final = 15
DIAGNOSIS_SECONDS: Final = 60
"""Minimum time budget for diagnoses and advisories."""


@dataclass(frozen=True, slots=True)
class CheckOptions:
    """Options of ``hasim check``. `seconds` limits only the sequence search."""

    seconds: float = DEFAULT_SEARCH_SECONDS
    lang: str = "en"
    format: str = "text"
    baseline: str = ""
    save: str = ""
    verbose: bool = False
    max_downtime: float = DEFAULT_MAX_DOWNTIME_SECONDS


@dataclass(frozen=True, slots=True)
class CheckOutput:
    """The output of a check: the text to print, the files to save (keyed by path), and the verdict."""

    text: str
    files: Mapping[str, str]
    result: CheckResult


def run_check(
    config: ImportedConfig,
    options: CheckOptions,
    baseline: frozenset[str] | None,
    limit: Callable[[float], Callable[[], bool]],
    status: Callable[[str], None],
    executor: Executor | None = None,
) -> CheckOutput:
    """Check a configuration and format the report.

    The first KeyboardInterrupt stops the search; a second stops the diagnosis. `limit` takes a number of seconds and
    returns a predicate that is true until that time has elapsed. `status` receives progress messages, and `baseline`
    holds the keys of accepted findings.
    """
    report = (
        _search_outages(config, options, baseline, limit, status, executor)
        if config.mode is ImportMode.LIVE
        else build_static_report(config, options.lang, baseline)
    )
    files = {}
    if options.save:
        findings = []
        for number, explained in enumerate(report.findings, 1):
            name = f"{options.save}/{number:02}-{slugify_key(explained.finding.key)}.jsonl"
            files[name] = explained.session
            findings.append(replace(explained, file=name))
        report = replace(report, findings=tuple(findings))
    lang = options.lang
    assumptions = (*report.assumptions, *config.list_assumptions(lang, verbose=options.verbose))
    report = replace(report, warnings=tuple(config.list_warnings(lang)), assumptions=assumptions)
    formatters = {
        "text": lambda: format_text(report, lang, verbose=options.verbose, has_baseline=baseline is not None),
        "json": lambda: format_json(report, lang),
        "junit": lambda: format_junit(report, lang),
    }
    return CheckOutput(formatters[options.format](), files, report.result)


def _search_outages(
    config: ImportedConfig,
    options: CheckOptions,
    baseline: frozenset[str] | None,
    limit: Callable[[float], Callable[[], bool]],
    status: Callable[[str], None],
    executor: Executor | None,
) -> OutageReport:
    lang = options.lang
    try:
        status(translate("check.progress.start", lang))
        search = OutageSearch(Replay(config.build_header(lang)), executor, max_downtime=options.max_downtime)
    except KeyboardInterrupt:
        return OutageReport(config.nodes, (), (), (), CheckResult(gaps=(translate("check.gap.start", lang),)))
    trace_search = search.trace_search

    def report_progress() -> None:
        if trace_search.injection_count:
            status(
                translate(
                    "check.progress.sequences", lang, tried=trace_search.injection_count, length=trace_search.depth
                )
            )
        else:
            status(translate("check.progress.faults", lang, done=len(search.failover_table), count=search.fault_count))

    trace_search.runner.on_wait = report_progress
    with suppress(KeyboardInterrupt):
        for _ in search.run(limit(options.seconds), MAX_DEPTH if options.seconds else 1):
            report_progress()
    report = build_report(search, lang, limit(max(DIAGNOSIS_SECONDS, options.seconds)), status, baseline)
    races = describe_fence_race(search.initial_world, lang)
    return replace(report, assumptions=tuple(race for race in races if race not in report.result.gaps))


def slugify_key(key: str) -> str:
    """Convert a finding key to a part of a file name."""
    return re.sub(r"[^A-Za-z0-9]+", "-", key.partition(" ")[0]).strip("-")
