"""What `hasim check OLD NEW` answers, without files."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Any, Final, Literal

from hasim.analysis.check_command import Answer, Options, file_name
from hasim.analysis.config_diff.compare import Change, Comparison, Kind, compared, sides
from hasim.analysis.config_diff.evaluators import BEGINS, Decided, Played, Running
from hasim.analysis.diagnosis import Cause
from hasim.analysis.failover_table import Line, Row
from hasim.analysis.fault_injection import Verdict
from hasim.analysis.formatters.outages_json_junit import case, suite
from hasim.analysis.formatters.outages_text import faults_of, names_told, wrapped
from hasim.i18n import join, say
from hasim.importers import Taken

HARMFUL: Final = (Kind.WORSE, Kind.ADDED)
"""The kinds of changes of which the cause is told."""


@dataclass(frozen=True, slots=True)
class Told:
    """A change with the cause of the new outcome and what would have prevented it. `session` plays it."""

    change: Change
    why: str = ""
    prevention: str = ""
    session: str = ""
    file: str = ""


def answered(old: Taken, new: Taken, chosen: Options, progress: Callable[[int, int], None]) -> Answer:
    """Compare two configurations; the answer is refused for each thing that becomes worse.

    KeyboardInterrupt ends it, and what was found is told.
    """
    found = compared(*sides(old, new, chosen.lang), progress)
    files: dict[str, str] = {}
    told = []
    for each in found.changes:
        file, session = "", _session(each, found)
        if chosen.save and session and each.kind in HARMFUL:
            file = f"{chosen.save}/{len(files) + 1:02}-{file_name(each.events[0].key)}.jsonl"
            files[file] = session
        told.append(Told(each, *_causes(each, found, chosen.lang), session, file))
    lang, both = chosen.lang, (("OLD", old), ("NEW", new))
    remarks = [f"{name}: {line}" for name, taken in both for line in taken.remarks(lang)]
    made = {
        "text": lambda: _text(found, told, lang),
        "json": lambda: _json(found, told, lang, remarks),
        "junit": lambda: _junit(found, told, lang, remarks),
    }
    worse = tuple(each.events[0].key for each in found.of(Kind.WORSE))
    return Answer(made[chosen.format](), files, worse)


def _causes(change: Change, found: Comparison, lang: str) -> tuple[str, str]:
    """Why it is so in the new configuration, and what would have prevented it; for what is harmful there only."""
    new = change.new
    if new is None or new.way is None or change.kind not in HARMFUL or not isinstance(found.new, Running):
        return "", ""
    cause = Cause(new.way, new.worlds, found.new.check.services, lang)
    return cause.why, cause.prevention if new.way.events != (BEGINS,) else ""


def _session(change: Change, found: Comparison) -> str:
    way = change.new.way if change.new is not None else None
    return found.new.check.played(way) if way is not None and isinstance(found.new, Running) else ""


# -- for people --------------------------------------------------------------------------------------------------------


def _text(found: Comparison, told: list[Told], lang: str) -> str:
    return "\n".join(_lines(found, told, lang)) + "\n"


def _lines(found: Comparison, told: list[Told], lang: str) -> Iterator[str]:
    yield from wrapped(_head(found, lang), 0)
    yield from wrapped(say("change.faults", lang, faults=len(found.faults)), 0)
    for one in found.moved:
        yield from wrapped(say("change.moved", lang, service=one.service, old=one.old, new=one.new), 0)
    number = 0
    for kind in Kind:
        group = [each for each in told if each.change.kind is kind]
        if group:
            yield from ["", say(f"change.title.{kind}", lang)]
        for each in group:
            number += 1
            yield from _told(each, number, lang)
    yield ""
    yield from _rest(found, lang)


def _rest(found: Comparison, lang: str) -> Iterator[str]:
    """What is in one of them only, and what was not compared."""
    for key, names in (("only.old", found.only_old), ("only.new", found.only_new), ("silent", found.silent)):
        if names:
            yield from wrapped(say(f"change.{key}", lang, names=names_told(list(names), lang)), 0)
    if found.left:
        yield from wrapped(say("change.interrupted", lang, count=found.left), 0)
    yield from wrapped(say("change.left.static" if isinstance(found.new, Decided) else "change.left", lang), 0)


def _head(found: Comparison, lang: str) -> str:
    worse, better = (len(found.of(kind)) for kind in (Kind.WORSE, Kind.BETTER))
    things = [
        say("change.thing", lang) if count == 1 else say("change.things", lang, count=count)
        for count in (worse, better)
    ]
    if worse and better:
        second = things[1] if lang != "en" else str(better)
        return say("change.head.both", lang, worse=things[0], better=second)
    if worse:
        return say("change.head.worse", lang, worse=things[0])
    if better:
        return say("change.head.better", lang, better=things[1])
    return say("change.head.waits" if found.of(Kind.SLOWER) or found.of(Kind.FASTER) else "change.head.same", lang)


def _told(told: Told, number: int, lang: str) -> Iterator[str]:
    first, *rest = wrapped(sentence(told.change, lang), 4)
    yield f"{number:2}. {first.lstrip()}"
    yield from rest
    for key, words in (("why", told.why), ("prevent", told.prevention)):
        if words:
            yield from wrapped(say(f"check.{key}", lang, words=words), 4)
    if told.file:
        yield "    " + say("check.file", lang, file=told.file)


def sentence(change: Change, lang: str) -> str:
    """A change in a line: the fault, the service, and both outcomes."""
    services = names_told(list(change.services), lang)
    faults = faults_of(Line(tuple(Row(event, ()) for event in change.events)), lang)
    old, new = _end("was", change.old, lang), _end("is", change.new, lang)
    if change.kind in (Kind.ADDED, Kind.GONE):
        return say(
            "change.alone", lang, faults=faults, services=services, end=new if change.kind is Kind.ADDED else old
        )
    return say("change.line", lang, faults=faults, services=services, old=old, new=new)


def _end(tense: Literal["was", "is"], played: Played | None, lang: str) -> str:
    if played is None:
        return say(f"change.{tense}.never", lang)
    given = played.outcome
    key = f"change.{tense}.{given.verdict}"
    if given.verdict is Verdict.TWICE:
        key += f".{given.kind}"
    elif given.verdict is Verdict.MOVES and given.waited is None:
        key += ".untimed"
    return say(key, lang, nodes=join(list(given.nodes), lang), seconds=max(1, round(given.waited or 0)))


# -- for programs ------------------------------------------------------------------------------------------------------


def _json(found: Comparison, told: list[Told], lang: str, remarks: list[str]) -> str:
    data: dict[str, Any] = {"summary": _head(found, lang)}
    for kind in Kind:
        data[kind] = [_plain(each, lang) for each in told if each.change.kind is kind]
    data["moved"] = [{"service": each.service, "old": each.old, "new": each.new} for each in found.moved]
    data |= {"only_old": found.only_old, "only_new": found.only_new, "silent": found.silent}
    data |= {"faults": len(found.faults), "remarks": remarks, "left_out": list(_rest(found, lang))}
    return json.dumps(data, ensure_ascii=False, indent=1) + "\n"


def _plain(told: Told, lang: str) -> dict[str, Any]:
    change = told.change
    return {
        "services": change.services,
        "faults": [each.key for each in change.events],
        "text": sentence(change, lang),
        "old": _outcome(change.old),
        "new": _outcome(change.new),
        "why": told.why,
        "prevention": told.prevention,
        "session": told.session,
    }


def _outcome(played: Played | None) -> dict[str, Any] | None:
    if played is None:
        return None
    given = played.outcome
    return {"outcome": given.verdict, "nodes": given.nodes, "seconds": given.waited, "twice": given.kind}


def _junit(found: Comparison, told: list[Told], lang: str, remarks: list[str]) -> str:
    """A test for each fault and each service of the new configuration; what becomes worse has failed."""
    worse = {
        (name, event): each
        for each in told
        if each.change.kind is Kind.WORSE
        for name in each.change.services
        for event in each.change.events
    }
    cases = []
    begun = [event for _, event in worse if event not in found.faults]
    for event in dict.fromkeys([*begun, *found.faults]):
        for name in found.new.services if event in found.faults else [one for one, other in worse if other == event]:
            failed = worse.get((name, event))
            words = sentence(failed.change, lang) if failed is not None else ""
            cases.append(case(f"change.{name}", event.text(lang), words, failed.why if failed is not None else ""))
    return suite(cases, "hasim check OLD NEW", remarks)
