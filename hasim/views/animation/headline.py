"""Compose a headline for a sequence of steps, with one sentence for the cause and one for the result.

The first sentence selects from the events and keeps their order. The second describes the final state. Clauses are
added by priority for as long as the headline fits into two lines.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import Final

from hasim.cluster import World
from hasim.i18n import join_sentences
from hasim.i18n.display import measure_width
from hasim.replay.steps import Step
from hasim.views.animation.caption_context import MAX_NAMES, CaptionContext
from hasim.views.animation.captions import CAUSE, HINT, MINOR, RESULT, START_KEYS, STEP, Caption
from hasim.views.animation.narrative import Narrative, build_narrative
from hasim.views.animation.results import describe_client_impact, list_results, merge_results
from hasim.views.animation.sentences import MAX_WIDTH, format_sentence, select_fitting

MAX_CLAUSES, MAX_CLAUSES_PER_SENTENCE = 4, 3
MAX_SETTINGS: Final = 2
"""The maximum number of option and constraint changes to describe. Beyond this, only the count is reported."""
SETTING_KEYS: Final = (
    "set",
    "unset",
    "resource.set",
    "resource.unset",
    "constraint.added",
    "constraint.removed",
    "changed",
)
REACTION_KEYS: Final = ("failed.", "fencing.failed", "fenced", "reset", "fatal")
"""The prefixes of the events that explain how a cause led to the result."""
REACTION: Final = RESULT + 1
MONITOR_KEYS: Final = {
    "detected": "failure",
    "detected.no_threshold": "failure.no_threshold",
    "detected.threshold": "failure.threshold",
}
"""The keys of the shorter messages that headlines use for failed monitors."""


@dataclass(frozen=True, slots=True)
class Headline:
    """The text of a headline, and the captions in each of its two sentences."""

    text: str
    causes: Sequence[Caption]
    results: Sequence[Caption]


def build_headline(before: World, steps: Sequence[Step], lang: str) -> str:
    """Describe the cause and the result of consecutive steps, without building their animation.

    Parameters
    ----------
    before : World
        The state before the first step.
    steps : sequence of Step
        A slice of ``Session.history``.
    lang : str
        The language of the text.

    Returns
    -------
    str
        At most two sentences, or "" if nothing notable happened.

    Examples
    --------
    >>> from hasim import Session
    >>> session = Session("tutorial")
    >>> session.power("node2", on=False)
    >>> build_headline(session.initial_world, session.history, "en")
    'node2 lost power. No resources moved.'
    """
    return compose_headline(build_narrative(before, steps), lang).text if steps else ""


def compose_headline(narrative: Narrative, lang: str) -> Headline:
    """Return the most detailed headline that fits and has all essential clauses, falling back to the most compact."""
    causes, results = _list_causes(narrative), list_results(narrative)
    if not causes and not results:
        return Headline("", (), ())
    impact, candidates = describe_client_impact(narrative, lang), []
    for across_nodes, max_names in ((False, MAX_NAMES), (True, MAX_NAMES), (True, 2), (True, 1)):
        merged = merge_results(results, across_nodes=across_nodes)
        headline = _fit_headline(causes, merged, impact, replace(narrative.context, max_names=max_names), lang)
        omitted = sum(len(result.resources) for result in merged if result not in headline.results)
        essential = sum(cause.priority >= RESULT for cause in headline.causes)
        candidates.append(((measure_width(headline.text) > MAX_WIDTH, max_names == 1, omitted, -essential), headline))
    return min(candidates, key=lambda candidate: candidate[0])[1]


def _fit_headline(
    causes: Sequence[Caption], results: Sequence[Caption], impact: str, context: CaptionContext, lang: str
) -> Headline:
    """Select the main cause, the main result, and as many other clauses as fit."""

    def compose(selected: Sequence[Caption], remark: str = "") -> Headline:
        first, second = ([item for item in items if item in selected] for items in (causes, results))
        sentences = [
            format_sentence(first, context, lang, "" if second else remark),
            format_sentence(second, context, lang, remark),
        ]
        return Headline(join_sentences(sentences, lang), first, second)

    def fits(selected: Sequence[Caption], remark: str = "") -> bool:
        headline = compose(selected, remark)
        longest = max(len(headline.causes), len(headline.results))
        is_simple = len(selected) <= MAX_CLAUSES and longest <= MAX_CLAUSES_PER_SENTENCE
        return is_simple and measure_width(headline.text) <= MAX_WIDTH

    # Prefer the later of two equal causes, because it may have reverted the earlier one.
    ranked = sorted([*results, *reversed(causes)], key=lambda caption: -caption.priority)
    main = [next(item for item in ranked if item in items) for items in (causes, results) if items]
    essential = select_fitting(main, [item for item in ranked if item.priority >= RESULT], fits)
    remark = impact if fits(essential, impact) else ""
    return compose(select_fitting(essential, ranked, partial(fits, remark=remark)), remark)


def _list_causes(narrative: Narrative) -> list[Caption]:
    """Return the inputs and the decisive events in chronological order, with their priorities in the headline."""
    causes: list[Caption] = []
    for event in _count_settings(list(_rank_events(narrative))):
        caption = event
        for earlier in tuple(causes):
            if key := _find_combined_key(earlier, event):
                causes.remove(earlier)
                caption = replace(caption, key=key, priority=max(earlier.priority, caption.priority))
        causes.append(caption)
    merged: list[Caption] = []
    for cause in causes:  # Only neighbors are merged, which preserves the order.
        if merged and (both := merged[-1].merge(cause)):
            merged[-1] = replace(both, priority=max(merged[-1].priority, cause.priority))
        else:
            merged.append(cause)
    return merged


def _rank_events(narrative: Narrative) -> Iterator[Caption]:
    """Yield the captions that may explain the result. A symptom counts as a cause only if nothing precedes it."""
    has_cause = has_started = False
    down: set[str] = set()
    for caption in narrative.captions:
        key = MONITOR_KEYS.get(caption.key, caption.key)
        is_secondary = has_cause and any(map(narrative.context.is_background, caption.resources))
        has_started = has_started or key in START_KEYS
        if key == "attribute" and has_started:
            continue  # An agent sets its attributes when it starts.
        if caption.priority == CAUSE:
            priority = STEP if key in (*SETTING_KEYS, "cleanup") else CAUSE
        elif caption.resources and down.issuperset(caption.resources):
            continue  # Skip the connection to a remote node that is off.
        elif key == "fenced.confirmed" and down.issuperset(caption.nodes):
            priority = HINT
        elif key.startswith(REACTION_KEYS):
            if is_secondary:
                priority = MINOR
            elif has_cause:
                priority = REACTION
            else:
                priority = CAUSE
        elif caption.key in MONITOR_KEYS:
            if is_secondary:
                priority = MINOR
            elif has_cause:
                priority = HINT
            else:
                priority = CAUSE
        elif key.startswith("split") or (key in ("contact_lost", "node_left", "attribute") and not has_cause):
            priority = MINOR if has_cause else CAUSE
        else:
            continue
        if key.startswith(("reset", "fault.power-off", "fault.broken", "fault.crash")):
            down.update(caption.nodes)
        has_cause = has_cause or (priority == CAUSE and key not in ("maintenance.off", "managed"))
        yield replace(caption, key=key, priority=priority)


def _find_combined_key(earlier: Caption, later: Caption) -> str:
    """Return the message key that combines two captions, or an empty string."""
    is_same_resource = earlier.resources == later.resources
    is_same_object = is_same_resource and earlier.nodes == later.nodes
    if is_same_object and (earlier.key, later.key) == ("software.stopped", "software.started"):
        return "software.restarted"
    if is_same_object and earlier.key.startswith("failure") and later.key == "failed.start":
        return "failure.restart"
    if later.key.startswith("failure"):
        is_covered = (is_same_object and earlier.key.startswith("failure")) or (
            earlier.key == "killed" and earlier.nodes == later.nodes
        )
    elif earlier.key == "fencing.failed" and later.key in ("fenced", "fenced.confirmed"):
        is_covered = is_same_object
    elif later.key.startswith("split"):
        is_covered = earlier.key.startswith(("fault.cut", "split"))
    elif earlier.key == "cleared" and later.key in ("move_requested", "ban"):
        is_covered = is_same_resource
    else:
        is_repeated = earlier.key == later.key or (earlier.key, later.key) == ("constraint.removed", "constraint.added")
        is_covered = is_repeated and is_same_object and earlier.values == later.values
    return later.key if is_covered else ""


def _count_settings(captions: list[Caption]) -> list[Caption]:
    """Replace a long series of option and constraint changes with a count, at the position of the last change."""
    settings = [caption for caption in captions if caption.key in SETTING_KEYS]
    if len(settings) <= MAX_SETTINGS and sum(caption.key == "changed" for caption in settings) < 2:
        return captions
    count = sum(caption.values.get("count", 1) for caption in settings)
    total = replace(settings[-1], key="changed", resources=(), values={"count": count})
    return [
        total if caption is settings[-1] else caption
        for caption in captions
        if caption is settings[-1] or caption.key not in SETTING_KEYS
    ]
