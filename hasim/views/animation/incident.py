"""The film of a real cluster's decisions: what each found, what it decided, and why."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from datetime import UTC, datetime, tzinfo
from functools import partial
from typing import Final

from hasim.cib import INFINITY, Cib, Unsupported
from hasim.explain.cause import Cause
from hasim.explain.explanation import Answer
from hasim.i18n import say
from hasim.importers.cib_explainer import Asked
from hasim.importers.pe_inputs import Decided, Incident
from hasim.pacemaker.cluster_status import view_of
from hasim.views.animation.caption_context import Cast, cast
from hasim.views.animation.captions import CAUSE, RESULT, STEP, Line
from hasim.views.animation.frames import LETTER, Frame
from hasim.views.animation.input_captions import configured
from hasim.views.animation.sentences import sentences, text
from hasim.views.cluster import MEMBER_STATES, ClusterView
from hasim.views.collect import build_cluster_view

ASKED: Final = 3
"""So many causes are looked for of one decision: what moves together has one."""
SHORTEST, LONGEST = 1500, 6000
"""Ms for which a picture is shown at least and at most."""


@dataclass(frozen=True, slots=True)
class Chapter:
    """A decision with its pictures: what the cluster knew, and what it would be like if all was carried out.

    There are none where nothing was new and nothing was to be done. `answers` say why.
    """

    decided: Decided
    frames: tuple[Frame, ...]
    answers: tuple[Answer, ...] = ()


def chapters(incident: Incident, lang: str, zone: tzinfo = UTC) -> Iterator[Chapter]:
    """The film, decision by decision; the pictures' times are in ms since the first decision."""
    last: Decided | None = None
    for each in incident.decisions:
        begin = incident.decisions[0].now
        answers = tuple(_answers(each, lang, zone))
        told = _news(last, each, lang) if last is not None else say("incident.begins", lang)
        time, clock = (each.now - begin) * 1000, f"{datetime.fromtimestamp(each.now, zone):%m-%d %H:%M:%S}"
        frames = [
            Frame(replace(build_cluster_view(cib), time=time, clock=clock), words, _pause(words, lang))
            for cib, words in _pictures(each, told, text((answer.cause for answer in answers), lang))
        ]
        yield Chapter(each, tuple(frames), answers)
        last = each


def _pictures(decided: Decided, news: str, why: str) -> Iterator[tuple[Cib, str]]:
    """The CIBs to show with their words: what the cluster knew, if that was new, and what it made of it."""
    if news or why:
        yield decided.cib, news or why
    if why:
        yield decided.forecast.cib, why


def _pause(words: str, lang: str) -> int:
    return min(LONGEST, max(SHORTEST, LETTER[lang] * len(words)))


def _answers(decided: Decided, lang: str, zone: tzinfo) -> Iterator[Answer]:
    """Why the decision is what it is: an answer for each way on which something goes."""
    summary = decided.forecast.summary
    ways: dict[tuple[str, ...], str] = {("fence", row.node): row.node for row in summary.fencing}
    for row in summary.resources:
        ways.setdefault((row.origin, row.destination), row.resource)
    if not ways:
        return
    asked = Asked(decided.cib, lang, zone)
    known: list[tuple[Cause, ...]] = []
    for name in list(ways.values())[:ASKED]:
        try:
            answer = asked.why(name)
        except (KeyError, Unsupported):  # an orphan of which the configuration knows nothing
            continue
        if not answer.causes or answer.causes not in known:
            known.append(answer.causes)
            yield answer


def _news(before: Decided, after: Decided, lang: str) -> str:
    """What was done and what happened between two decisions, as far as the second one knew."""
    known = cast(before.cib, after.cib)
    found = configured(before.cib, after.cib, partial(Line, weight=CAUSE))
    old, new = build_cluster_view(before.cib), build_cluster_view(after.cib)
    found += [*_members(old, new, after.node), *_failures(old, new, known), *_attributes(before, after, known)]
    names = {name for line in found for name in line.names}
    return sentences(dict.fromkeys(line.words(known, lang) for line in found), lang, names)


def _members(old: ClusterView, new: ClusterView, witness: str) -> Iterator[Line]:
    """Nodes that came and went."""
    states = {node.name: node.state for node in old.nodes}
    for node in new.nodes:
        was = states.get(node.name, "offline")
        if was in MEMBER_STATES and node.state == "unclean":
            yield Line("left", STEP, (), (witness,), {"others": (node.name,)})
        elif was in MEMBER_STATES and node.state not in MEMBER_STATES:
            yield Line("leaves", STEP, (), (node.name,))
        elif was not in MEMBER_STATES and node.state in MEMBER_STATES:
            yield Line("joined", STEP, (), (node.name,))


def _failures(old: ClusterView, new: ClusterView, known: Cast) -> Iterator[Line]:
    """Fail counts that rose or were forgotten."""
    counts = {shot.id: shot.fail_counts for shot in old.resources}
    for shot in new.resources:
        earlier: Mapping[str, int] = counts.get(shot.id, {})
        for node in dict.fromkeys((*earlier, *shot.fail_counts)):
            was, now = earlier.get(node, 0), shot.fail_counts.get(node, 0)
            limit = known.limits.get(shot.id)
            if now >= INFINITY > was:
                yield Line("failed.stop" if node in shot.blocked else "failed.start", RESULT, (shot.id,), (node,))
            elif now > was:
                values = {"count": now, "limit": limit} if limit else {"count": now}
                yield Line("noticed" if limit else "noticed.any", RESULT, (shot.id,), (node,), values)
            elif was and not now:
                yield Line("cleaned.on", CAUSE, (shot.id,), (node,))


def _attributes(before: Decided, after: Decided, known: Cast) -> Iterator[Line]:
    """New values of the attributes that a rule of the configuration asks for."""
    old, new = (view_of(each.cib, each.now).attributes for each in (before, after))
    for node, values in new.items():
        for name, value in values.items():
            if name in known.attributes and value != old.get(node, {}).get(name, value):
                yield Line("attribute", STEP, (), (node,), {"name": name, "value": value})
