"""A check as text for a terminal of 80 columns."""

from __future__ import annotations

import unicodedata
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Final

from hasim.analysis.failover_table import FailoverRowGroup, condense_groups, group_rows
from hasim.analysis.fault_injection import ServiceOutcome, ServiceVerdict
from hasim.analysis.outage_report import ExplainedFinding, OutageReport
from hasim.analysis.outage_search import OutageFinding
from hasim.i18n import format_list, translate

WIDTH: Final = 80
FAULT_COLUMN_WIDTH: Final = 38
"""Columns for what happens, in the table."""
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
    yield from wrap_text(head, 0)
    if result.inactive:
        yield from wrap_text(translate("check.silent", lang, names=format_names(list(result.inactive), lang)), 0)
    if result.inactive_diagnosis.cause:
        yield from wrap_text(translate("check.why", lang, words=result.inactive_diagnosis.cause), 4)
    if result.inactive_diagnosis.prevention:
        yield from wrap_text(translate("check.helps", lang, words=result.inactive_diagnosis.prevention), 4)
    shown = [each for each in result.findings if not each.grouped_under]
    single = [each for each in shown if each.finding.is_single_fault]
    series = [each for each in shown if not each.finding.is_single_fault]
    complete = len(result.table) == result.fault_count and result.unexpanded >= 0
    if complete and result.services and not result.single_fault_keys and not result.inactive:
        yield from wrap_text(translate("check.safe", lang), 0)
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
        first, *rest = wrap_text(bite.describe(lang), 4)
        yield f"{number:2}. {first.lstrip()}"
        yield from [*rest, *wrap_text(translate("check.bite.tried", lang, line=bite.command), 4)]
    if result.services:
        yield from ["", translate("check.title.table", lang)]
        yield from _format_table(result, lang)
    yield ""
    for words in result.describe_limits(lang):
        yield from wrap_text(words, 0)
    more = len(shown) - len(single) - len(series[:MAX_SEQUENCE_FINDINGS]) + len(result.advisories) - len(costs)
    if more:
        yield from wrap_text(translate("check.more", lang, count=more), 0)


def _format_finding(told: ExplainedFinding, result: OutageReport, lang: str) -> Iterator[str]:
    number = f"{result.findings.index(told) + 1:2}. "
    first, *rest = wrap_text(describe_finding(told.finding, lang), 4)
    yield number + first.lstrip()
    yield from rest
    for key, words in (("why", told.cause), ("prevent", told.prevention)):
        if words:
            yield from wrap_text(translate(f"check.{key}", lang, words=words), 4)
    others = [describe_events(each.finding, lang) for each in result.findings if each.grouped_under == told.finding.key]
    if others:
        yield from wrap_text(
            translate("check.too", lang, events=translate("check.semicolon", lang).join(others[:MAX_GROUPED_FINDINGS])),
            4,
        )
    like = len(told.finding.similar) + len(others[MAX_GROUPED_FINDINGS:])
    if like:
        yield from wrap_text(translate("check.like", lang, count=like), 4)
    if told.file:
        yield "    " + translate("check.file", lang, file=told.file)


def describe_finding(finding: OutageFinding, lang: str) -> str:
    """What happens, and what it ends in."""
    return f"{describe_events(finding, lang)}{translate('check.colon', lang)}{describe_outcomes(finding.trace.outcomes, lang, named=True)}"


def describe_events(finding: OutageFinding, lang: str) -> str:
    """What happens, one after the other."""
    return translate("check.then", lang).join(each.describe(lang) for each in finding.trace.events)


def _format_table(result: OutageReport, lang: str) -> Iterator[str]:
    quiet: list[str] = []
    for line in condense_groups(group_rows(result.table)):
        if line.rows[0].is_harmless:
            quiet.append(describe_faults(line, lang))
            continue
        left = wrap_text(describe_faults(line, lang), 0, FAULT_COLUMN_WIDTH)
        right = wrap_text(describe_outcomes(line.outcomes, lang, named=False), 0, WIDTH - FAULT_COLUMN_WIDTH - 2)
        for index in range(max(len(left), len(right))):
            one = left[index] if index < len(left) else ""
            other = right[index] if index < len(right) else ""
            yield (one + " " * (FAULT_COLUMN_WIDTH + 2 - width(one)) + other).rstrip()
    if quiet:
        yield from wrap_text(translate("check.quiet", lang, faults=translate("check.semicolon", lang).join(quiet)), 0)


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


# -- columns ---------------------------------------------------------------------------------------------------------


def width(words: str) -> int:
    """The columns that a text takes on a terminal."""
    return sum(2 if unicodedata.east_asian_width(letter) in "WF" else 1 for letter in words)


def wrap_text(words: str, indent: int, columns: int = WIDTH) -> list[str]:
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
