"""Shows what the scheduler's scores are made of.

Pacemaker places a resource on the node with the highest score. A :class:`Receipt` lists the additions to that score,
each with its cause, so that the lines add up to the score.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from datetime import UTC, tzinfo

from hasim.cib import Cib
from hasim.cib.score import score_text
from hasim.i18n import CATALOGUE, say
from hasim.i18n.display import display_text
from hasim.pacemaker.scheduler import schedule
from hasim.pacemaker.scheduler.scores import Fact, ScoreCause, ScoreRecord


@dataclass(frozen=True, slots=True)
class Receipt:
    """The additions that make up one score; `score` is None if the node is not considered for the resource."""

    resource: str
    node: str
    score: int | None
    causes: tuple[ScoreCause, ...] = ()
    lang: str = "en"

    def lines(self, lang: str = "") -> list[str]:
        """The receipt in the learner's language: a heading, then one line for each cause, its own causes below it."""
        lang = lang or self.lang
        if self.score is None:
            return [say("receipt.not_considered", lang, resource=self.resource, node=self.node)]
        head = say("receipt.head", lang, resource=self.resource, node=self.node, score=score_text(self.score))
        bill = [f"{'  ' * depth}{score_text(cause.score):>9}  {reason(cause, lang)}" for depth, cause in self.entries()]
        return [head, *(bill or ["  " + say("receipt.nothing", lang)])]

    def entries(self) -> list[tuple[int, ScoreCause]]:
        """(depth, cause) for each line: depth 1 for the additions, more for the causes behind the line above."""
        return list(_entries(self.causes, 1))

    def __str__(self) -> str:
        return "\n".join(self.lines())

    _repr_pretty_ = display_text

    def __repr__(self) -> str:
        return f"<Receipt: {self.lines()[0]}>"


def _entries(causes: Iterable[ScoreCause], depth: int) -> Iterator[tuple[int, ScoreCause]]:
    for cause in causes:
        yield depth, cause
        yield from _entries(cause.because, depth + 1)


def reason(cause: ScoreCause, lang: str = "en") -> str:
    """A cause as text, without its score."""
    if cause.detail is not None and cause.detail.key == "apart":
        return say("cause.apart", lang, id=cause.id, resource=cause.resource)
    through = f"cause.{cause.kind}.of"
    key = through if cause.resource and through in CATALOGUE else f"cause.{cause.kind}"
    words = say(key, lang, id=cause.id, resource=cause.resource)
    detail = fact_text(cause.detail, lang) if cause.detail is not None else ""
    rule = say("cause.rule", lang, rule=cause.rule) if cause.rule else ""
    notes = say("cause.and", lang).join(note for note in (rule, detail) if note)
    return words + (say("cause.notes", lang, notes=notes) if notes else "")


def fact_text(fact: Fact, lang: str = "en") -> str:
    """A fact as text."""
    return say(f"fact.{fact.key}", lang, **dict(fact.values))


def score_rows(cib: Cib, now: int, *, zone: tzinfo = UTC) -> list[tuple[str, str, str, int]]:
    """All scores that the scheduler computes for `cib` at `now` (epoch seconds), as (step, resource, node, score)."""
    return [(r.function, r.resource, r.node, r.score) for r in schedule(cib, now, zone=zone).scores]


def receipt(cib: Cib, now: int, resource: str, node: str, *, zone: tzinfo = UTC) -> Receipt:
    """The receipt for `resource` on `node`. Raises KeyError if the CIB has no such resource or node.

    The scheduler may compute several scores for a pair; the last one counts.
    """
    decision = schedule(cib, now, explain=True, zone=zone)
    if decision.cluster.resource(resource) is None:
        raise KeyError(f"no such resource: {resource}")
    if decision.cluster.node(node) is None:
        raise KeyError(f"no such node: {node}")
    found = _last(decision.scores, resource, node)
    return Receipt(resource, node, None) if found is None else Receipt(resource, node, found.score, found.causes)


def _last(records: Iterable[ScoreRecord], resource: str, node: str) -> ScoreRecord | None:
    matching = [r for r in records if r.function and r.resource == resource and r.node == node]
    return matching[-1] if matching else None
