"""The command ``hasim check``, without files: what it is asked, and what it answers."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from concurrent.futures import Executor
from contextlib import suppress
from dataclasses import dataclass, field, replace
from typing import Final

from hasim.analysis.formatters.outages_json_junit import as_json, as_junit
from hasim.analysis.formatters.outages_text import text
from hasim.analysis.outage_report import Result, result_of, result_of_file
from hasim.analysis.outage_search import LONGEST, Check
from hasim.i18n import LANGUAGES, say
from hasim.importers import Mode, Taken

FORMATS: Final = ("text", "json", "junit")
LONG: Final = ["seconds=", "lang=", "format=", "baseline=", "save="]
USAGE_TEXT: Final = (
    "usage: hasim check FILE [--seconds N] [--lang en|ja] [--format text|json|junit] [--baseline FILE] [--save FOLDER]"
    "\n"
    "       hasim check OLD NEW [--lang en|ja] [--format text|json|junit] [--save FOLDER]"
)
FOR_ONE: Final = frozenset({"--seconds", "--baseline"})
"""Options that say nothing of two files: only single faults are compared, and the old file is the baseline."""
SECONDS: Final = 15
EXPLAINING: Final = 60
"""Seconds for causes, and for what settings cost, unless more are asked for. Small clusters need a few."""


@dataclass(frozen=True, slots=True)
class Options:
    """What is asked for. `seconds` are for series of events; single faults are always tried."""

    seconds: float = SECONDS
    lang: str = "en"
    format: str = "text"
    baseline: str = ""
    save: str = ""


@dataclass(frozen=True, slots=True)
class Answer:
    """What is printed, the files that were asked for, and what the check fails for."""

    text: str
    files: Mapping[str, str] = field(default_factory=dict)
    refused: tuple[str, ...] = ()


def options(given: Mapping[str, str]) -> Options:
    """The options as typed. ValueError for one that makes no sense."""
    words = {name.removeprefix("--"): value for name, value in given.items()}
    found = Options(float(words.pop("seconds", SECONDS)), **words)
    if found.lang not in LANGUAGES or found.format not in FORMATS or not found.seconds >= 0:
        raise ValueError
    return found


def checked(
    taken: Taken,
    chosen: Options,
    known: frozenset[str] | None,
    limit: Callable[[float], Callable[[], bool]],
    status: Callable[[str], None],
    executor: Executor | None = None,
) -> Answer:
    """Check a configuration. KeyboardInterrupt ends the search, a second one the explanations; what was found is told.

    `limit` makes a question "is there time left?" of seconds, `status` is told what is being done. `known` are the
    keys that a baseline accepts.
    """
    result = _live(taken, chosen, limit, status, executor) if taken.mode is Mode.LIVE else result_of_file(taken)
    files = {}
    if chosen.save:
        told = []
        for number, each in enumerate(result.told, 1):
            name = f"{chosen.save}/{number:02}-{file_name(each.finding.key)}.jsonl"
            files[name] = each.session
            told.append(replace(each, file=name))
        result = replace(result, told=tuple(told))
    lang = chosen.lang
    result = replace(result, remarks=tuple(taken.remarks(lang)))
    made = {
        "text": lambda: text(result, lang, result.refused(known) if known is not None else ()),
        "json": lambda: as_json(result, lang),
        "junit": lambda: as_junit(result, lang, known),
    }
    return Answer(made[chosen.format](), files, result.refused(known))


def _live(
    taken: Taken,
    chosen: Options,
    limit: Callable[[float], Callable[[], bool]],
    status: Callable[[str], None],
    executor: Executor | None,
) -> Result:
    lang = chosen.lang
    status(say("check.doing.start", lang))
    check = Check(taken.session(lang), executor)
    search = check.search

    def tell() -> None:
        if search.tried:
            status(say("check.doing.series", lang, tried=search.tried, length=search.length))
        else:
            status(say("check.doing.faults", lang, done=len(check.table), count=check.faults))

    search.player.waiting = tell
    with suppress(KeyboardInterrupt):
        for _ in check.run(limit(chosen.seconds), LONGEST if chosen.seconds else 1):
            tell()
    return result_of(check, lang, limit(max(EXPLAINING, chosen.seconds)), status)


def file_name(key: str) -> str:
    """A finding's key as part of a file's name."""
    return re.sub(r"[^A-Za-z0-9]+", "-", key.partition(" ")[0]).strip("-")
