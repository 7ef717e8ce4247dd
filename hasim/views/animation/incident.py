"""Animate the recorded transitions of a real cluster: what changed, what the scheduler decided, and why."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from datetime import UTC, datetime, tzinfo
from functools import partial
from typing import Final

from hasim.cib import INFINITY, Cib, Unsupported
from hasim.cluster.status.cluster_status import read_cib_status
from hasim.explain.cause import Cause
from hasim.explain.explanation import Explanation
from hasim.i18n import join_sentences, translate
from hasim.importers.cib_explainer import CibExplainer
from hasim.importers.pe_inputs import RecordedIncident, RecordedTransition
from hasim.views.animation.caption_context import CaptionContext, build_caption_context
from hasim.views.animation.captions import CAUSE, RESULT, STEP, Caption, caption_failure
from hasim.views.animation.frames import AnimationFrame, estimate_reading_time
from hasim.views.animation.input_captions import caption_config_changes
from hasim.views.animation.sentences import format_sentences
from hasim.views.cluster import MEMBER_STATES, ClusterView
from hasim.views.cluster_builder import build_cluster_view

MAX_EXPLANATIONS: Final = 3
"""The maximum number of explanations per transition. Resources that move together share one."""
MIN_FRAME_MS, MAX_FRAME_MS = 1500, 6000


@dataclass(frozen=True, slots=True)
class AnimatedTransition:
    """A transition with frames for its input and predicted result, or none if nothing changed or was scheduled."""

    transition: RecordedTransition
    frames: tuple[AnimationFrame, ...]
    explanations: tuple[Explanation, ...] = ()


def animate_incident(incident: RecordedIncident, lang: str, zone: tzinfo = UTC) -> Iterator[AnimatedTransition]:
    """Animate each transition. Frame times are in milliseconds since the first one."""
    previous: RecordedTransition | None = None
    for transition in incident.transitions:
        start = incident.transitions[0].now
        explanations = tuple(_explain_transition(transition, lang, zone))
        changes = (
            _describe_changes(previous, transition, lang)
            if previous is not None
            else translate("incident.begins", lang)
        )
        time, clock = (transition.now - start) * 1000, f"{datetime.fromtimestamp(transition.now, zone):%m-%d %H:%M:%S}"
        frames = [
            AnimationFrame(
                replace(build_cluster_view(cib), time=time, clock=clock), text, _compute_duration(text, lang)
            )
            for cib, text in _select_cibs(
                transition, changes, join_sentences((explanation.cause for explanation in explanations), lang)
            )
        ]
        yield AnimatedTransition(transition, tuple(frames), explanations)
        previous = transition


def _select_cibs(transition: RecordedTransition, changes: str, causes: str) -> Iterator[tuple[Cib, str]]:
    """Yield the CIB and the caption of each frame."""
    if changes or causes:
        yield transition.cib, changes or causes
    if causes:
        yield transition.forecast.cib, causes


def _compute_duration(text: str, lang: str) -> int:
    return min(MAX_FRAME_MS, max(MIN_FRAME_MS, estimate_reading_time(text, lang)))


def _explain_transition(transition: RecordedTransition, lang: str, zone: tzinfo) -> Iterator[Explanation]:
    """Yield one explanation per fenced node and per pair of source and destination."""
    summary = transition.forecast.summary
    routes: dict[tuple[str, ...], str] = {("fence", row.node): row.node for row in summary.fencing}
    for row in summary.resources:
        routes.setdefault((row.origin, row.destination), row.resource)
    if not routes:
        return
    explainer = CibExplainer(transition.cib, lang, zone)
    seen: list[tuple[Cause, ...]] = []
    for name in list(routes.values())[:MAX_EXPLANATIONS]:
        try:
            explanation = explainer.why(name)
        except (KeyError, Unsupported):  # an orphaned resource
            continue
        if not explanation.causes or explanation.causes not in seen:
            seen.append(explanation.causes)
            yield explanation


def _describe_changes(before: RecordedTransition, after: RecordedTransition, lang: str) -> str:
    """Describe the differences between the inputs of two transitions."""
    context = build_caption_context(before.cib, after.cib)
    captions = caption_config_changes(before.cib, after.cib, partial(Caption, priority=CAUSE))
    old, new = build_cluster_view(before.cib), build_cluster_view(after.cib)
    captions += [
        *_caption_membership(old, new, after.node),
        *_caption_failures(old, new, context),
        *_caption_attributes(before, after, context),
    ]
    return format_sentences(captions, context, lang)


def _caption_membership(old: ClusterView, new: ClusterView, observer: str) -> Iterator[Caption]:
    """Caption nodes that joined or left."""
    states = {node.name: node.state for node in old.nodes}
    for node in new.nodes:
        old_state = states.get(node.name, "offline")
        if old_state in MEMBER_STATES and node.state == "unclean":
            yield Caption("left", STEP, (), (observer,), {"others": (node.name,)})
        elif old_state in MEMBER_STATES and node.state not in MEMBER_STATES:
            yield Caption("leaves", STEP, (), (node.name,))
        elif old_state not in MEMBER_STATES and node.state in MEMBER_STATES:
            yield Caption("joined", STEP, (), (node.name,))


def _caption_failures(old: ClusterView, new: ClusterView, context: CaptionContext) -> Iterator[Caption]:
    """Caption fail counts that increased or were cleared."""
    counts = {resource.id: resource.fail_counts for resource in old.resources}
    for resource in new.resources:
        earlier: Mapping[str, int] = counts.get(resource.id, {})
        for node in dict.fromkeys((*earlier, *resource.fail_counts)):
            old_count, count = earlier.get(node, 0), resource.fail_counts.get(node, 0)
            if count >= INFINITY > old_count:
                yield Caption(
                    "failed.stop" if node in resource.blocked else "failed.start", RESULT, (resource.id,), (node,)
                )
            elif count > old_count:
                yield caption_failure(resource.id, node, count, context)
            elif old_count and not count:
                yield Caption("cleaned.on", CAUSE, (resource.id,), (node,))


def _caption_attributes(
    before: RecordedTransition, after: RecordedTransition, context: CaptionContext
) -> Iterator[Caption]:
    """Caption changed node attributes that a rule refers to."""
    old, new = (read_cib_status(transition.cib, transition.now).attributes for transition in (before, after))
    for node, values in new.items():
        for name, value in values.items():
            if name in context.attributes and value != old.get(node, {}).get(name, value):
                yield Caption("attribute", STEP, (), (node,), {"name": name, "value": value})
