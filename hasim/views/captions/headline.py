"""Compose a headline for a sequence of steps, with one sentence for the cause and one for the result.

A headline tells only the last episode, and says so if there were others. The first sentence selects from its events
and keeps their order. The second describes the final state. Claims are added by priority for as long as the headline
fits into two lines.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from functools import partial
from itertools import product
from typing import Final

from hasim.i18n import join_sentences
from hasim.i18n.display import measure_width
from hasim.replay.log.steps import Step
from hasim.simulator.stack import Simulation, World
from hasim.simulator.stack.settle import is_only_monitoring
from hasim.views.captions.claims import CAUSE, HINT, MINOR, RESULT, START_KEYS, STEP, Claim
from hasim.views.captions.context import MAX_NAMES, CaptionContext
from hasim.views.captions.event_captions import drop_outdated_count
from hasim.views.captions.narrative import Narrative, build_narrative, find_last_episode
from hasim.views.captions.results import (
    DOWN_KEYS,
    find_client_impact,
    list_results,
    merge_results,
    restate_start,
    unify_moves,
)
from hasim.views.captions.sentences import MAX_WIDTH, format_sentence, select_fitting

MAX_CLAUSES, MAX_CLAUSES_PER_SENTENCE = 4, 3
SETTING_KEYS: Final = (
    "set",
    "unset",
    "resource.",
    "operation.",
    "node.set",
    "node.unset",
    "constraint.",
    "changed",
    "cleanup",
)
"""The key prefixes of the causes that are left out first."""
REACTION_KEYS: Final = ("failed.", "fencing.failed", "fenced", "reset", "fatal")
"""The prefixes of the events that explain how a cause led to the result."""
REACTION: Final = RESULT + 1
ESSENTIAL: Final = CAUSE + 1
"""The priority of the causes that are kept even at the expense of an input."""
MONITOR_KEYS: Final = {
    "detected": "failure",
    "detected.no_threshold": "failure.no_count",
    "detected.threshold": "failure.threshold",
}
"""The keys of the shorter messages that headlines use for failed monitors."""


@dataclass(frozen=True, slots=True)
class Headline:
    """The text of a headline, and the claims in each of its two sentences.

    `impact` is the closing remark about the website. `is_abridged` is true if
    the text says that it leaves out earlier episodes.
    """

    text: str
    causes: Sequence[Claim]
    results: Sequence[Claim]
    impact: Claim | None = None
    is_abridged: bool = False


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
    >>> build_headline(session.replay.initial_world, session.history, "en")
    'node2 lost power. No resources moved.'
    """
    return compose_headline(build_narrative(before, steps), lang).text if steps else ""


def compose_headline(narrative: Narrative, lang: str) -> Headline:
    """Return the most detailed headline that fits and has all essential clauses, falling back to the most compact."""
    episode = find_last_episode(narrative)
    causes, results, is_abridged = _list_causes(episode), list_results(episode, narrative), episode is not narrative
    if not causes and not results:
        return Headline("", (), ())
    has_input = any(claim.priority == CAUSE for claim in episode.claims)
    if has_input and not is_abridged and not is_only_monitoring(Simulation(narrative.before)):
        # The cluster was still reacting to something else, which may be the real cause.
        results = [restate_start(result) for result in results]
    impact, candidates = find_client_impact(narrative, with_downtime=not is_abridged), []
    if impact and impact.key == "impact.down" and not results and not ((old := narrative.first.client) and old.served):
        impact = None  # Next to the causes alone, an older outage would read as their result.
    starts = [claim for claim in episode.claims if claim.key in START_KEYS]
    layouts = ((False, MAX_NAMES), (True, MAX_NAMES), (True, 2), (True, 1))
    for wording, (across_nodes, max_names) in product((results, unify_moves(results)), layouts):
        merged = merge_results(wording, across_nodes=across_nodes)
        context = replace(narrative.context, max_names=max_names)
        headline = _fit_headline(Headline("", causes, merged, impact, is_abridged), starts, context, lang)
        omitted = sum(len(result.resources) for result in merged if result not in headline.results)
        essential = sum(cause.priority >= RESULT for cause in headline.causes)
        candidates.append(((measure_width(headline.text) > MAX_WIDTH, max_names == 1, omitted, -essential), headline))
    return min(candidates, key=lambda candidate: candidate[0])[1]


def _fit_headline(full: Headline, starts: Sequence[Claim], context: CaptionContext, lang: str) -> Headline:
    """Select the main cause, the main result, and as many other clauses as fit.

    A resource with one of its `starts` before the first selected cause is only said to be running.
    """
    causes, results = full.causes, full.results

    def compose(selected: Sequence[Claim], remark: str = "") -> Headline:
        selected = _add_rejoins(selected, results)
        first, second = ([item for item in items if item in selected] for items in (causes, results))
        if first and not first[0].key.startswith("fail"):  # Merged failures are dated at the last one.
            early = {name for start in starts if start.time < first[0].time for name in start.resources}
            second = [item if early.isdisjoint(item.resources) else restate_start(item) for item in second]
        sentences = [
            format_sentence(first, context, lang, "" if second else remark, is_abridged=full.is_abridged),
            format_sentence(second, context, lang, remark),
        ]
        return Headline(
            join_sentences(sentences, lang), first, second, full.impact if remark else None, full.is_abridged
        )

    def fits(selected: Sequence[Claim], remark: str = "") -> bool:
        headline = compose(selected, remark)
        longest = max(len(headline.causes), len(headline.results))
        is_simple = len(headline.causes) + len(headline.results) <= MAX_CLAUSES and longest <= MAX_CLAUSES_PER_SENTENCE
        return is_simple and measure_width(headline.text) <= MAX_WIDTH

    # Prefer the later of two equal causes, because it may have reverted the earlier one.
    # A failover precedes the other results of its priority.
    ranked = sorted([*results, *reversed(causes)], key=lambda claim: (-claim.priority, claim.key != "failed_over"))
    main = [next(item for item in ranked if item in items) for items in (causes, results) if items]
    if main[0].side and not fits(main):
        main = main[:1]
    essential = select_fitting(main, [item for item in ranked if item.priority >= RESULT], fits)
    impact = full.impact.format(context, lang) if full.impact else ""
    remark = impact if fits(essential, impact) else ""
    return compose(select_fitting(essential, ranked, partial(fits, remark=remark)), remark)


def _add_rejoins(selected: Sequence[Claim], results: Sequence[Claim]) -> list[Claim]:
    """Add the return of a node that the selected claims both take down and start a resource on."""
    down = {node for claim in selected if claim.key.startswith(DOWN_KEYS) for node in claim.nodes}
    hosts = {node for claim in selected if claim in results and claim.resources for node in claim.nodes}
    rejoins = (claim for claim in results if claim.key in ("joined", "cluster_formed"))
    return [*selected, *(claim for claim in rejoins if down & hosts & set(claim.nodes))]


def _list_causes(narrative: Narrative) -> list[Claim]:
    """Return the inputs and the decisive events in chronological order, with their priorities in the headline."""
    causes: list[Claim] = []
    running = {resource.id: resource.running for resource in narrative.last.resources}
    for event in _rank_events(narrative):
        claim = event
        for earlier in tuple(causes):
            key = _find_combined_key(earlier, event)
            if key == "failure.restart" and event.nodes[0] in running.get(event.resources[0], ()):
                continue  # A later attempt succeeded.
            if key.endswith(".links") and earlier is not causes[-1]:
                continue
            if key == "fenced.stop_failed":
                claim = replace(claim, resources=tuple(dict.fromkeys((*claim.resources, *earlier.resources))))
            if key:
                causes.remove(earlier)
                claim = replace(claim, key=key, priority=max(earlier.priority, claim.priority))
        causes.append(claim)
    merged: list[Claim] = []
    for cause in (
        drop_outdated_count(cause, narrative.last) for cause in causes
    ):  # Only neighbors are merged, which preserves the order.
        if merged and (both := merged[-1].merge(cause) or _count_constraints(merged[-1], cause)):
            merged[-1] = replace(both, priority=max(merged[-1].priority, cause.priority))
        else:
            merged.append(cause)
    return merged


def _count_constraints(earlier: Claim, later: Claim) -> Claim | None:
    """Merge the claims of several created or deleted constraints, which would not all fit by name."""
    key = f"{later.key}.several"
    if not later.key.startswith("constraint.") or earlier.key not in (later.key, key) or earlier.side != later.side:
        return None
    return replace(later, key=key, values={"number": earlier.values.get("number", 1) + 1})


def _rank_events(narrative: Narrative) -> Iterator[Claim]:
    """Yield the claims that may explain the result. A symptom counts as a cause only if nothing precedes it."""
    has_cause = has_started = False
    down: set[str] = set()
    triggers = (trigger for episode in narrative.episodes for trigger in episode.triggers)
    attribute_triggers = {trigger.time for trigger in triggers if trigger.kind == "attribute"}
    for claim in narrative.claims:
        key = MONITOR_KEYS.get(claim.key, claim.key)
        is_secondary = has_cause and any(map(narrative.context.is_background, claim.resources))
        has_started = has_started or key in START_KEYS
        if key == "attribute" and claim.time in attribute_triggers:
            priority = CAUSE
        elif key == "attribute" and has_started:
            continue  # An agent sets its attributes when it starts.
        elif claim.priority == CAUSE:
            priority = STEP if key.startswith(SETTING_KEYS) else CAUSE
        elif claim.resources and down.issuperset(claim.resources):
            continue  # Skip the connection to a remote node that is off.
        elif key == "fenced.confirmed" and down.issuperset(claim.nodes):
            priority = HINT
        elif key == "fenced" and has_cause:
            priority = ESSENTIAL
        elif key.startswith(REACTION_KEYS) or claim.key in MONITOR_KEYS:
            if is_secondary:
                priority = MINOR
            elif has_cause:
                priority = REACTION if key.startswith(REACTION_KEYS) else HINT
            else:
                priority = CAUSE
        elif key.startswith("split") or (key in ("contact_lost", "node_left", "attribute") and not has_cause):
            priority = MINOR if has_cause else CAUSE
        else:
            continue
        if key.startswith(DOWN_KEYS) and not key.startswith("fenced"):
            down.update(claim.nodes)
        has_cause = has_cause or (priority == CAUSE and key not in ("maintenance.off", "managed"))
        yield replace(claim, key=key, priority=priority)


def _find_combined_key(earlier: Claim, later: Claim) -> str:
    """Return the message key that combines two claims, or an empty string."""
    is_same_resource = earlier.resources == later.resources
    is_same_object = is_same_resource and earlier.nodes == later.nodes
    if is_same_object and (earlier.key, later.key) == ("software.stopped", "software.started"):
        return "software.restarted"
    if is_same_object and earlier.key.startswith("failure") and later.key == "failed.start":
        return "failure.restart"
    if (earlier.key, later.key) == ("failed.stop", "fenced") and earlier.nodes == later.nodes:
        return "fenced.stop_failed"
    is_same_fault = earlier.key == later.key and set(earlier.nodes) == set(later.nodes)
    if is_same_fault and later.key.endswith(".link") and earlier.values != later.values:
        return f"{later.key}s"
    if later.key.startswith("failure"):
        is_covered = (is_same_object and earlier.key.startswith("failure")) or (
            earlier.key in ("killed", "killed.resource") and earlier.nodes == later.nodes
        )
    elif earlier.key == "fencing.failed" and later.key in ("fenced", "fenced.confirmed"):
        is_covered = is_same_object
    elif later.key.startswith("split"):
        is_covered = earlier.key.startswith(("fault.cut", "split"))
    elif earlier.key == "cleared" and later.key in ("move_requested", "ban"):
        is_covered = is_same_resource
    else:
        is_repeated = earlier.key == later.key or (earlier.key, later.key) == ("constraint.removed", "constraint.added")
        is_covered = is_repeated and is_same_object and (earlier.values, earlier.side) == (later.values, later.side)
    return later.key if is_covered else ""
