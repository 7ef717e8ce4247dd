"""The film of a real cluster's decisions: what each found, what it decided, and why."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from datetime import UTC, datetime, tzinfo
from functools import partial
from typing import Final

from hasim.cib import INFINITY, Cib, Unsupported
from hasim.explain.cause import Cause
from hasim.explain.explanation import Explanation
from hasim.i18n import join_sentences, translate
from hasim.importers.cib_explainer import CibExplainer
from hasim.importers.pe_inputs import RecordedIncident, RecordedTransition
from hasim.pacemaker.cluster_status import read_cib_status
from hasim.views.animation.caption_context import CaptionContext, build_caption_context
from hasim.views.animation.captions import CAUSE, RESULT, STEP, Caption
from hasim.views.animation.frames import AnimationFrame
from hasim.views.animation.input_captions import caption_config_changes
from hasim.views.animation.sentences import join_clauses
from hasim.views.cluster import MEMBER_STATES, ClusterView
from hasim.views.collect import build_cluster_view

MAX_EXPLANATIONS: Final = 3
"""So many causes are looked for of one decision: what moves together has one."""
MIN_FRAME_MS, MAX_FRAME_MS = 1500, 6000
"""Ms for which a picture is shown at least and at most."""


@dataclass(frozen=True, slots=True)
class AnimatedTransition:
    """A decision with its pictures: what the cluster knew, and what it would be like if all was carried out.

    There are none where nothing was new and nothing was to be done. `answers` say why.
    """

    transition: RecordedTransition
    frames: tuple[AnimationFrame, ...]
    explanations: tuple[Explanation, ...] = ()


def animate_incident(incident: RecordedIncident, lang: str, zone: tzinfo = UTC) -> Iterator[AnimatedTransition]:
    """The film, decision by decision; the pictures' times are in ms since the first decision."""
    last: RecordedTransition | None = None
    for each in incident.transitions:
        begin = incident.transitions[0].now
        answers = tuple(_explain_transition(each, lang, zone))
        told = _describe_changes(last, each, lang) if last is not None else translate("incident.begins", lang)
        time, clock = (each.now - begin) * 1000, f"{datetime.fromtimestamp(each.now, zone):%m-%d %H:%M:%S}"
        frames = [
            AnimationFrame(
                replace(build_cluster_view(cib), time=time, clock=clock), words, _compute_duration(words, lang)
            )
            for cib, words in _select_cibs(each, told, join_sentences((answer.cause for answer in answers), lang))
        ]
        yield AnimatedTransition(each, tuple(frames), answers)
        last = each


def _select_cibs(decided: RecordedTransition, news: str, why: str) -> Iterator[tuple[Cib, str]]:
    """The CIBs to show with their words: what the cluster knew, if that was new, and what it made of it."""
    if news or why:
        yield decided.cib, news or why
    if why:
        yield decided.forecast.cib, why


def _compute_duration(words: str, lang: str) -> int:
    return min(MAX_FRAME_MS, max(MIN_FRAME_MS, int(translate("film.ms_per_character", lang)) * len(words)))


def _explain_transition(decided: RecordedTransition, lang: str, zone: tzinfo) -> Iterator[Explanation]:
    """Why the decision is what it is: an answer for each way on which something goes."""
    summary = decided.forecast.summary
    ways: dict[tuple[str, ...], str] = {("fence", row.node): row.node for row in summary.fencing}
    for row in summary.resources:
        ways.setdefault((row.origin, row.destination), row.resource)
    if not ways:
        return
    asked = CibExplainer(decided.cib, lang, zone)
    known: list[tuple[Cause, ...]] = []
    for name in list(ways.values())[:MAX_EXPLANATIONS]:
        try:
            answer = asked.why(name)
        except (KeyError, Unsupported):  # an orphan of which the configuration knows nothing
            continue
        if not answer.causes or answer.causes not in known:
            known.append(answer.causes)
            yield answer


def _describe_changes(before: RecordedTransition, after: RecordedTransition, lang: str) -> str:
    """What was done and what happened between two decisions, as far as the second one knew."""
    known = build_caption_context(before.cib, after.cib)
    found = caption_config_changes(before.cib, after.cib, partial(Caption, weight=CAUSE))
    old, new = build_cluster_view(before.cib), build_cluster_view(after.cib)
    found += [
        *_caption_membership(old, new, after.node),
        *_caption_failures(old, new, known),
        *_caption_attributes(before, after, known),
    ]
    names = {name for line in found for name in line.names}
    return join_clauses(dict.fromkeys(line.format(known, lang) for line in found), lang, names)


def _caption_membership(old: ClusterView, new: ClusterView, witness: str) -> Iterator[Caption]:
    """Nodes that came and went."""
    states = {node.name: node.state for node in old.nodes}
    for node in new.nodes:
        was = states.get(node.name, "offline")
        if was in MEMBER_STATES and node.state == "unclean":
            yield Caption("left", STEP, (), (witness,), {"others": (node.name,)})
        elif was in MEMBER_STATES and node.state not in MEMBER_STATES:
            yield Caption("leaves", STEP, (), (node.name,))
        elif was not in MEMBER_STATES and node.state in MEMBER_STATES:
            yield Caption("joined", STEP, (), (node.name,))


def _caption_failures(old: ClusterView, new: ClusterView, known: CaptionContext) -> Iterator[Caption]:
    """Fail counts that rose or were forgotten."""
    counts = {shot.id: shot.fail_counts for shot in old.resources}
    for shot in new.resources:
        earlier: Mapping[str, int] = counts.get(shot.id, {})
        for node in dict.fromkeys((*earlier, *shot.fail_counts)):
            was, now = earlier.get(node, 0), shot.fail_counts.get(node, 0)
            limit = known.thresholds.get(shot.id)
            if now >= INFINITY > was:
                yield Caption("failed.stop" if node in shot.blocked else "failed.start", RESULT, (shot.id,), (node,))
            elif now > was:
                values = {"count": now, "limit": limit} if limit else {"count": now}
                yield Caption("noticed" if limit else "noticed.any", RESULT, (shot.id,), (node,), values)
            elif was and not now:
                yield Caption("cleaned.on", CAUSE, (shot.id,), (node,))


def _caption_attributes(
    before: RecordedTransition, after: RecordedTransition, known: CaptionContext
) -> Iterator[Caption]:
    """New values of the attributes that a rule of the configuration asks for."""
    old, new = (read_cib_status(each.cib, each.now).attributes for each in (before, after))
    for node, values in new.items():
        for name, value in values.items():
            if name in known.attributes and value != old.get(node, {}).get(name, value):
                yield Caption("attribute", STEP, (), (node,), {"name": name, "value": value})
