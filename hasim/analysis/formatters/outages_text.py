"""A check as text for a terminal of 80 columns."""

from __future__ import annotations

import unicodedata
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Final

from hasim.analysis.failover_table import Line, lines, shortened
from hasim.analysis.fault_injection import Outcome, Verdict
from hasim.analysis.outage_report import Result, Told
from hasim.analysis.outage_search import Finding
from hasim.i18n import join, say

WIDTH: Final = 80
LEFT: Final = 38
"""Columns for what happens, in the table."""
MOST_NAMES: Final = 5
"""Services that are named at once."""
MOST_ENDS: Final = 3
"""Ways in which services end that are told of one fault."""
MOST_TOLD: Final = 8
"""Findings of several events that are told; the others stand in the JSON."""
MOST_ALIKE: Final = 6
"""Findings with the same cause that are told in a line below the first."""
MOST_BITES: Final = 3
"""Services of which it is told what a setting costs them."""


def text(result: Result, lang: str, refused: Sequence[str] = ()) -> str:
    """The whole check: findings first, then the table, then what was left out, and what a baseline has `refused`."""
    new = [say("check.refused", lang), *(f"    {key}" for key in refused)] if refused else []
    return "\n".join([*_lines(result, lang), *new]) + "\n"


def _lines(result: Result, lang: str) -> Iterator[str]:
    names = names_told(list(result.services), lang) or say("check.none", lang)
    head = say("check.head", lang, machines=len(result.nodes), services=names, faults=len(result.table))
    yield from wrapped(head, 0)
    if result.silent:
        yield from wrapped(say("check.silent", lang, names=names_told(list(result.silent), lang)), 0)
    if result.silent_why.why:
        yield from wrapped(say("check.why", lang, words=result.silent_why.why), 4)
    if result.silent_why.prevention:
        yield from wrapped(say("check.helps", lang, words=result.silent_why.prevention), 4)
    shown = [each for each in result.told if not each.like]
    single = [each for each in shown if each.finding.single]
    series = [each for each in shown if not each.finding.single]
    complete = len(result.table) == result.faults and result.left >= 0
    if complete and result.services and not result.lost and not result.silent:
        yield from wrapped(say("check.safe", lang), 0)
    for title, found in (("single", single), ("series", series[:MOST_TOLD])):
        if found:
            yield from ["", say(f"check.title.{title}", lang)]
            for each in found:
                yield from _finding(each, result, lang)
    kinds = {each.kind: [one for one in result.bites if one.kind == each.kind] for each in result.bites}
    costs = [each for some in kinds.values() for each in some[:MOST_BITES]]
    if costs:
        yield from ["", say("check.title.bites", lang)]
    for number, bite in enumerate(costs, len(shown) + 1):
        first, *rest = wrapped(bite.text(lang), 4)
        yield f"{number:2}. {first.lstrip()}"
        yield from [*rest, *wrapped(say("check.bite.tried", lang, line=bite.line), 4)]
    if result.services:
        yield from ["", say("check.title.table", lang)]
        yield from _table(result, lang)
    yield ""
    for words in result.left_out(lang):
        yield from wrapped(words, 0)
    more = len(shown) - len(single) - len(series[:MOST_TOLD]) + len(result.bites) - len(costs)
    if more:
        yield from wrapped(say("check.more", lang, count=more), 0)


def _finding(told: Told, result: Result, lang: str) -> Iterator[str]:
    number = f"{result.told.index(told) + 1:2}. "
    first, *rest = wrapped(sentence(told.finding, lang), 4)
    yield number + first.lstrip()
    yield from rest
    for key, words in (("why", told.why), ("prevent", told.prevention)):
        if words:
            yield from wrapped(say(f"check.{key}", lang, words=words), 4)
    others = [happens(each.finding, lang) for each in result.told if each.like == told.finding.key]
    if others:
        yield from wrapped(say("check.too", lang, events=say("check.semicolon", lang).join(others[:MOST_ALIKE])), 4)
    like = len(told.finding.like) + len(others[MOST_ALIKE:])
    if like:
        yield from wrapped(say("check.like", lang, count=like), 4)
    if told.file:
        yield "    " + say("check.file", lang, file=told.file)


def sentence(finding: Finding, lang: str) -> str:
    """What happens, and what it ends in."""
    return f"{happens(finding, lang)}{say('check.colon', lang)}{ends_of(finding.way.outcomes, lang, named=True)}"


def happens(finding: Finding, lang: str) -> str:
    """What happens, one after the other."""
    return say("check.then", lang).join(each.text(lang) for each in finding.way.events)


def _table(result: Result, lang: str) -> Iterator[str]:
    quiet: list[str] = []
    for line in shortened(lines(result.table)):
        if line.rows[0].quiet:
            quiet.append(faults_of(line, lang))
            continue
        left = wrapped(faults_of(line, lang), 0, LEFT)
        right = wrapped(ends_of(line.outcomes, lang, named=False), 0, WIDTH - LEFT - 2)
        for index in range(max(len(left), len(right))):
            one = left[index] if index < len(left) else ""
            other = right[index] if index < len(right) else ""
            yield (one + " " * (LEFT + 2 - width(one)) + other).rstrip()
    if quiet:
        yield from wrapped(say("check.quiet", lang, faults=say("check.semicolon", lang).join(quiet)), 0)


def faults_of(line: Line, lang: str) -> str:
    """What happens in the rows of a line, said once."""
    first = line.rows[0].event
    *names, last = [row.event.other for row in line.rows]
    others = say("check.or", lang, names=", ".join(names), last=last) if names else last
    words = replace(first, other=others).text(lang)
    return say("check.row.like", lang, faults=words, count=line.like) if line.like else words


def ends_of(outcomes: Sequence[Outcome], lang: str, *, named: bool) -> str:
    """What becomes of services, the worst first: those with the same end together, those that stay not at all.

    Where all of them end in the same way, they need no names unless they are to be `named`.
    """
    ends: dict[str, list[Outcome]] = {}
    for each in sorted(outcomes, key=lambda one: not one.verdict.lost):
        if each.verdict is not Verdict.STAYS:
            ends.setdefault(outcome(each, lang), []).append(each)
    if not named and list(map(len, ends.values())) == [len(outcomes)]:
        return next(iter(ends))
    told = [_end_of(some, lang) for some in ends.values()]
    rest = sum(map(len, list(ends.values())[MOST_ENDS:]))
    more = [say("check.of.more", lang, count=rest)] if rest else []
    return say("check.semicolon", lang).join([*told[:MOST_ENDS], *more])


def _end_of(alike: Sequence[Outcome], lang: str) -> str:
    """The names of services, and the end that all of them come to."""
    end = outcome(alike[0], lang, many=len(alike) > 1)
    return say("check.of", lang, names=names_told([each.service for each in alike], lang), end=end)


def names_told(names: list[str], lang: str) -> str:
    """The names of services; of many only the first, and how many more there are."""
    if len(names) <= MOST_NAMES:
        return join(names, lang)
    return say("check.names", lang, names=", ".join(names[: MOST_NAMES - 1]), count=len(names) - MOST_NAMES + 1)


def outcome(given: Outcome, lang: str, *, many: bool = False) -> str:
    """What becomes of a service, in a few words; `many` for several that end alike."""
    number = ".many" if many else ""
    nodes = join(list(given.nodes), lang)
    if given.verdict is Verdict.TWICE:
        return say(f"check.end.twice.{given.kind}{number}", lang, nodes=nodes)
    if given.waited is None and given.verdict is Verdict.MOVES:
        return say(f"check.end.moves.untimed{number}", lang, nodes=nodes)
    return say(f"check.end.{given.verdict}{number}", lang, nodes=nodes, seconds=max(1, round(given.waited or 0)))


# -- columns ---------------------------------------------------------------------------------------------------------


def width(words: str) -> int:
    """The columns that a text takes on a terminal."""
    return sum(2 if unicodedata.east_asian_width(letter) in "WF" else 1 for letter in words)


def wrapped(words: str, indent: int, columns: int = WIDTH) -> list[str]:
    """A text in lines that fit; between wide letters it may break anywhere."""
    found, line = [], " " * indent
    for piece in _pieces(words):
        if width(line + piece.rstrip()) > columns and line.strip():
            found.append(line.rstrip())
            line = " " * indent
            piece = piece.lstrip()
        line += piece
    return [*found, line.rstrip()]


def _pieces(words: str) -> Iterator[str]:
    """The smallest parts that a line is made of: words with the space after them, and single wide letters.

    No line begins with what closes a sentence or a bracket, or ends with what opens one.
    """
    piece = ""
    for letter in words:
        apart = piece and (piece[-1] == " " or width(letter) > 1 or width(piece[-1]) > 1)
        if apart and letter not in "、。）」 " and piece[-1] not in "（「":
            yield piece
            piece = ""
        piece += letter
    yield piece
