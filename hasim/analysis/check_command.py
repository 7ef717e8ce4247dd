"""The command ``hasim check``, without files: what it is asked, and what it answers."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from concurrent.futures import Executor
from contextlib import suppress
from dataclasses import dataclass, field, replace
from typing import Final

from hasim.analysis.formatters.outages_json_junit import format_json, format_junit
from hasim.analysis.formatters.outages_text import format_text
from hasim.analysis.outage_report import OutageReport, build_report, build_static_report
from hasim.analysis.outage_search import MAX_DEPTH, OutageSearch
from hasim.i18n import LANGUAGES, translate
from hasim.importers import ImportedConfig, ImportMode

FORMATS: Final = ("text", "json", "junit")
LONG: Final = ["seconds=", "lang=", "format=", "baseline=", "save="]
USAGE_TEXT: Final = (
    "usage: hasim check FILE [--seconds N] [--lang en|ja] [--format text|json|junit] [--baseline FILE] [--save FOLDER]"
    "\n"
    "       hasim check OLD NEW [--lang en|ja] [--format text|json|junit] [--save FOLDER]"
)
FOR_ONE: Final = frozenset({"--seconds", "--baseline"})
"""Options that say nothing of two files: only single faults are compared, and the old file is the baseline."""
DEFAULT_SEARCH_SECONDS: Final = 15
DIAGNOSIS_SECONDS: Final = 60
"""Seconds for causes, and for what settings cost, unless more are asked for. Small clusters need a few."""


@dataclass(frozen=True, slots=True)
class CheckOptions:
    """What is asked for. `seconds` are for series of events; single faults are always tried."""

    seconds: float = DEFAULT_SEARCH_SECONDS
    lang: str = "en"
    format: str = "text"
    baseline: str = ""
    save: str = ""


@dataclass(frozen=True, slots=True)
class CheckOutput:
    """What is printed, the files that were asked for, and what the check fails for."""

    text: str
    files: Mapping[str, str] = field(default_factory=dict)
    failures: tuple[str, ...] = ()


def parse_options(given: Mapping[str, str]) -> CheckOptions:
    """The options as typed. ValueError for one that makes no sense."""
    words = {name.removeprefix("--"): value for name, value in given.items()}
    found = CheckOptions(float(words.pop("seconds", DEFAULT_SEARCH_SECONDS)), **words)
    if found.lang not in LANGUAGES or found.format not in FORMATS or not found.seconds >= 0:
        raise ValueError
    return found


def run_check(
    taken: ImportedConfig,
    chosen: CheckOptions,
    known: frozenset[str] | None,
    limit: Callable[[float], Callable[[], bool]],
    status: Callable[[str], None],
    executor: Executor | None = None,
) -> CheckOutput:
    """Check a configuration. KeyboardInterrupt ends the search, a second one the explanations; what was found is told.

    `limit` makes a question "is there time left?" of seconds, `status` is told what is being done. `known` are the
    keys that a baseline accepts.
    """
    result = (
        _search_outages(taken, chosen, limit, status, executor)
        if taken.mode is ImportMode.LIVE
        else build_static_report(taken)
    )
    files = {}
    if chosen.save:
        told = []
        for number, each in enumerate(result.findings, 1):
            name = f"{chosen.save}/{number:02}-{slugify_key(each.finding.key)}.jsonl"
            files[name] = each.session
            told.append(replace(each, file=name))
        result = replace(result, findings=tuple(told))
    lang = chosen.lang
    result = replace(result, warnings=tuple(taken.list_warnings(lang)))
    made = {
        "text": lambda: format_text(result, lang, result.list_failures(known) if known is not None else ()),
        "json": lambda: format_json(result, lang),
        "junit": lambda: format_junit(result, lang, known),
    }
    return CheckOutput(made[chosen.format](), files, result.list_failures(known))


def _search_outages(
    taken: ImportedConfig,
    chosen: CheckOptions,
    limit: Callable[[float], Callable[[], bool]],
    status: Callable[[str], None],
    executor: Executor | None,
) -> OutageReport:
    lang = chosen.lang
    status(translate("check.doing.start", lang))
    check = OutageSearch(taken.create_session(lang), executor)
    search = check.trace_search

    def tell() -> None:
        if search.injection_count:
            status(translate("check.doing.series", lang, tried=search.injection_count, length=search.depth))
        else:
            status(translate("check.doing.faults", lang, done=len(check.failover_table), count=check.fault_count))

    search.runner.on_wait = tell
    with suppress(KeyboardInterrupt):
        for _ in check.run(limit(chosen.seconds), MAX_DEPTH if chosen.seconds else 1):
            tell()
    return build_report(check, lang, limit(max(DIAGNOSIS_SECONDS, chosen.seconds)), status)


def slugify_key(key: str) -> str:
    """A finding's key as part of a file's name."""
    return re.sub(r"[^A-Za-z0-9]+", "-", key.partition(" ")[0]).strip("-")
