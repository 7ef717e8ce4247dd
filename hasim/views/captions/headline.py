"""Compose a headline for a sequence of steps, with a sentence each for the cause, the result and the reason.

A headline tells only the last episode. The first sentence selects from its events and keeps their order. The second
describes the final state. A short third one may say what decided it. Claims are added by priority for as long as the
headline fits into two lines.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from functools import partial
from itertools import product
from math import ceil
from typing import Final, NamedTuple, cast

from hasim.i18n import has_message, join_sentences, translate
from hasim.i18n.display import measure_width
from hasim.replay.log.steps import Step
from hasim.simulator.stack import Simulation, World
from hasim.simulator.stack.settle import is_only_monitoring
from hasim.views.captions.claims import CAUSE, HINT, MINOR, RESULT, START_KEYS, STEP, Claim
from hasim.views.captions.context import MAX_NAMES, CaptionContext, build_caption_context
from hasim.views.captions.event_captions import drop_outdated_count
from hasim.views.captions.keys import ClaimFamily, ClaimKey
from hasim.views.captions.narrative import Narrative, build_narrative, find_last_episode
from hasim.views.captions.reasons import describe_futile_click, find_obstacle, find_reason
from hasim.views.captions.results import (
    DOWN_KEYS,
    find_client_impact,
    list_results,
    list_states,
    merge_results,
    restate_start,
    unify_moves,
)
from hasim.views.captions.sentences import MAX_WIDTH, format_sentence, select_fitting
from hasim.views.captions.subjects import find_subject_result, find_subjects, order_results, rank_result
from hasim.views.cluster_builder import build_cluster_view

MAX_CLAUSES, MAX_CLAUSES_PER_SENTENCE = 4, 3
SETTING_KEYS: Final[tuple[ClaimFamily, ...]] = (
    "set",
    "unset",
    "resource",
    "operation",
    "node.set",
    "node.unset",
    "constraint",
    "changed",
    "cleanup",
)
"""The keys and families of the causes that are left out first."""
REACTION_KEYS: Final[tuple[ClaimFamily, ...]] = ("failed", "fencing.failed", "fenced", "reset", "fatal")
"""The keys and families of the events that explain how a cause led to the result."""
REACTION: Final = RESULT + 1
ESSENTIAL: Final = CAUSE + 1
"""The priority of the causes that are kept even at the expense of an input."""
MONITOR_KEYS: Final[dict[ClaimKey, ClaimKey]] = {
    "detected": "failure",
    "detected.no_threshold": "failure.no_count",
    "detected.threshold": "failure.threshold",
}
"""The keys of the shorter messages that headlines use for failed monitors."""


class _Layout(NamedTuple):
    """Whether results on different nodes share a clause, and how many names are listed before they are counted."""

    across_nodes: bool
    max_names: int


_LAYOUTS: Final = (_Layout(False, MAX_NAMES), _Layout(True, MAX_NAMES), _Layout(True, 2), _Layout(True, 1))
"""The layouts to try, from the most detailed to the most compact."""
_SUBJECT_LAYOUTS: Final = (_Layout(False, 2), _Layout(False, 1))
"""The further layouts to try with a subject, which keep its node."""


class _Flaws(NamedTuple):
    """What is wrong with a candidate for the headline, starting with the worst. The smallest value wins."""

    omits_subject_node: bool
    extra_lines: int
    omits_obstacle: bool
    counts_subject: bool
    counts_all_names: bool
    omitted_resources: int
    omitted_causes: int
    omits_reason: bool


@dataclass(frozen=True, slots=True)
class Headline:
    """The text of a headline, and the claims in its first two sentences.

    `impact` is the closing remark about the website. `is_abridged` is true if
    the text leaves out earlier episodes. `reason` is the last sentence, if there is one. The results about the
    primitives in `subjects` come first.
    """

    text: str
    causes: Sequence[Claim]
    results: Sequence[Claim]
    impact: Claim | None = None
    is_abridged: bool = False
    reason: str = ""
    subjects: frozenset[str] = frozenset()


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
        At most three sentences, or "" if nothing notable happened.

    Examples
    --------
    >>> from hasim import Session
    >>> session = Session("tutorial")
    >>> session.power("node2", on=False)
    >>> build_headline(session.replay.initial_world, session.history, "en")
    'node2 lost power. No resources moved.'
    """
    return compose_headline(build_narrative(before, steps), lang).text if steps else ""


def describe_adoption(world: World, lang: str) -> str:
    """Return the headline of an alternative that has replaced a session: where its services are now."""
    states = list_states(world, build_cluster_view(world))
    sentence = format_sentence(states, build_caption_context(world), lang)
    return join_sentences([translate("caption.adopted", lang), sentence], lang)


def compose_headline(narrative: Narrative, lang: str) -> Headline:
    """Return the most detailed headline that fits and has all essential clauses, falling back to the most compact."""
    # Only the last cause and its consequences are told. Without earlier ones, that is the narrative itself.
    episode = find_last_episode(narrative)
    is_abridged = episode is not narrative
    causes = _list_causes(episode)
    results = list_results(episode, narrative)
    if not causes and not results:
        return Headline(describe_futile_click(narrative, lang), (), ())

    has_input = any(claim.priority == CAUSE for claim in episode.claims)
    if has_input and not is_abridged and not is_only_monitoring(Simulation(narrative.before)):
        # The cluster was still reacting to something else, which may be the real cause.
        results = [restate_start(result) for result in results]

    # Add the effect on the website's clients.
    impact = find_client_impact(narrative, with_downtime=not is_abridged)
    old_client = narrative.first.client
    was_served = old_client is not None and old_client.served
    if impact and impact.key == "impact.down" and not results and not was_served:
        impact = None  # Next to the causes alone, an older outage would read as their result.
    subjects = find_subjects(causes, episode)
    full = Headline(text="", causes=causes, results=results, impact=impact, is_abridged=is_abridged, subjects=subjects)
    claims = _rank_claims(full)
    obstacle = find_obstacle(episode, claims, lang)
    reason = obstacle or find_reason(episode, claims, lang)
    return _choose_layout(replace(full, reason=reason), episode, lang, has_obstacle=bool(obstacle))


def _choose_layout(full: Headline, episode: Narrative, lang: str, *, has_obstacle: bool) -> Headline:
    """Fit the claims of `full` in each wording and layout, and return the first headline with the least flaws.

    `full` has everything that could be said. With `has_obstacle`, its reason says what keeps a service down or in
    place. Flaws compare as tuples, so an earlier field outweighs all later ones.
    """
    starts = [claim for claim in episode.claims if claim.key in START_KEYS]
    candidates: dict[_Flaws, Headline] = {}
    unified = unify_moves(full.results)
    wordings = [unified] if unified == list(full.results) else [full.results, unified]
    reasons = dict.fromkeys((full.reason, ""))  # With the reason, if there is one, and without it.
    contexts = [(layout, frozenset[str]()) for layout in _LAYOUTS]
    if len(full.subjects) == 1:
        contexts += [(layout, full.subjects) for layout in (*_SUBJECT_LAYOUTS, *_LAYOUTS)]
    for results, (layout, subjects), reason in product(wordings, contexts, reasons):
        merged = order_results(merge_results(results, across_nodes=layout.across_nodes), full.subjects)
        context = replace(episode.context, max_names=layout.max_names, subjects=subjects)
        headline = _fit_headline(replace(full, results=merged, reason=reason), starts, context, lang)
        lead = find_subject_result(headline.results, full.subjects)
        flaws = _Flaws(
            omits_subject_node=lead is not None and lead.is_spread,
            extra_lines=max(ceil(2 * measure_width(headline.text) / MAX_WIDTH) - 2, 0),
            omits_obstacle=has_obstacle and not reason,
            counts_subject=lead is not None and len(lead.resources) > layout.max_names and not subjects,
            counts_all_names=layout.max_names == 1,
            omitted_resources=sum(len(result.resources) for result in merged if result not in headline.results),
            omitted_causes=len(_select_essential(full.causes)) - len(_select_essential(headline.causes)),
            omits_reason=not reason,
        )
        candidates.setdefault(flaws, headline)
    return candidates[min(candidates)]


def _select_essential(claims: Sequence[Claim]) -> list[Claim]:
    """Return the claims that take precedence over the remark about the website."""
    return [claim for claim in claims if claim.priority >= RESULT]


def _format_headline(
    full: Headline, selected: Sequence[Claim], remark: str, starts: Sequence[Claim], context: CaptionContext, lang: str
) -> Headline:
    """Return the headline that has only the `selected` claims of `full`, in their original order.

    `remark` is the closing note about the website, or "". `starts` are the claims of all resource starts.
    """
    selected = _add_rejoins(selected, full.results)
    causes = [cause for cause in full.causes if cause in selected]
    results = [result for result in full.results if result in selected]
    results = _restate_earlier_starts(results, causes, starts)

    # The last sentence ends with the remark.
    cause_sentence = ""
    if causes:
        worded = [_shorten(cause) for cause in causes] if full.reason else causes
        cause_remark = "" if results else remark
        cause_sentence = format_sentence(worded, context, lang, cause_remark)
    result_sentence = format_sentence(results, context, lang, remark)
    text = join_sentences([cause_sentence, result_sentence, full.reason], lang)
    impact = full.impact if remark else None
    return replace(full, text=text, causes=causes, results=results, impact=impact)


def _fit_headline(full: Headline, starts: Sequence[Claim], context: CaptionContext, lang: str) -> Headline:
    """Return a headline with the main cause, the main result, and as many other claims of `full` as fit.

    `starts` are the claims of all resource starts in the episode; see `_restate_earlier_starts`.
    """

    def fits(selected: Sequence[Claim], remark: str = "") -> bool:
        """Return whether the headline of the selected claims has few enough clauses and is short enough."""
        headline = _format_headline(full, selected, remark, starts, context, lang)
        clause_counts = len(headline.causes), len(headline.results)
        is_simple = sum(clause_counts) <= MAX_CLAUSES and max(clause_counts) <= MAX_CLAUSES_PER_SENTENCE
        return is_simple and measure_width(headline.text) <= MAX_WIDTH

    # The main cause and the main result come first.
    ranked = _rank_claims(full)
    ranked_causes = [claim for claim in ranked if claim in full.causes]
    ranked_results = [claim for claim in ranked if claim in full.results]
    main = ranked_causes[:1] + ranked_results[:1]
    if main[0].side and not fits(main):  # A change that reached only one partition takes more words.
        main = main[:1]

    # The remaining room goes to the essential claims, the remark about the website, and the other claims, in turn.
    essential = select_fitting(main, _select_essential(ranked), fits)
    impact = full.impact.format(context, lang) if full.impact else ""
    remark = impact if fits(essential, impact) else ""
    selected = select_fitting(essential, ranked, partial(fits, remark=remark))

    return _format_headline(full, selected, remark, starts, context, lang)


def _shorten(cause: Claim) -> Claim:
    """Reword a cause to make room for the reason, leaving out what the diagram shows."""
    key = cast("ClaimKey", f"{cause.key}.brief")
    return replace(cause, key=key) if cause.priority > MINOR and has_message(f"caption.{key}") else cause


def _rank_claims(full: Headline) -> list[Claim]:
    """Return the causes and results, starting with the most important."""
    # Prefer the later of two equal causes, because it may have reverted the earlier one.
    claims = [*full.results, *reversed(full.causes)]

    def rank(claim: Claim) -> tuple[int, tuple[bool, bool], bool]:
        # Among the results of one priority, the leading ones come first, and then a failover.
        lead = rank_result(claim, full.subjects) if claim in full.results else (True, True)
        return -claim.priority, lead, claim.key != "failed_over"

    return sorted(claims, key=rank)


def _restate_earlier_starts(results: list[Claim], causes: Sequence[Claim], starts: Sequence[Claim]) -> list[Claim]:
    """Say "is running" instead of "started" for resources that started before the first cause, and so not due to it."""
    # Repeated failures are merged and have the time of the last one, so an earlier start may still be their result.
    if not causes or causes[0].family in ("failure", "failed"):
        return results
    started_earlier = {name for start in starts if start.time < causes[0].time for name in start.resources}
    restated = []
    for result in results:
        if started_earlier.intersection(result.resources):
            restated.append(restate_start(result))
        else:
            restated.append(result)
    return restated


def _add_rejoins(selected: Sequence[Claim], results: Sequence[Claim]) -> list[Claim]:
    """Return the selected claims, plus the join of any node that they report both as down and as hosting a resource.

    Otherwise, a headline could say that node1 was fenced and that httpd started on node1, with nothing in between.
    """
    down: set[str] = set()
    hosts: set[str] = set()
    for claim in selected:
        if claim.matches(DOWN_KEYS):
            down.update(claim.nodes)
        if claim in results and claim.resources:
            hosts.update(claim.nodes)
    returned = down & hosts
    joins = [claim for claim in results if claim.key in ("joined", "cluster_formed")]
    return [*selected, *(join for join in joins if returned.intersection(join.nodes))]


def _list_causes(narrative: Narrative) -> list[Claim]:
    """Return the inputs and the decisive events in chronological order, with their priorities in the headline.

    If one message covers both an event and an earlier cause, as "restarted" covers a stop and a start, they are merged.
    """
    causes: list[Claim] = []
    running = {resource.id: resource.running for resource in narrative.last.resources}
    for event in _rank_events(narrative):
        combined = event
        for earlier in tuple(causes):
            key = _find_combined_key(earlier, event)
            if not key:
                continue
            if key == "failure.restart" and event.nodes[0] in running.get(event.resources[0], ()):
                continue  # "Could not be restarted" would be wrong, because a later attempt succeeded.
            if key.endswith(".links") and earlier is not causes[-1]:
                continue  # The faults of two links are combined only if nothing came between them.
            if key == "fenced.stop_failed":  # The message names every resource that failed to stop.
                resources = dict.fromkeys((*combined.resources, *earlier.resources))
                combined = replace(combined, resources=tuple(resources))
            causes.remove(earlier)
            combined = replace(combined, key=key, priority=max(earlier.priority, combined.priority))
        causes.append(combined)
    return _merge_neighbors([drop_outdated_count(cause, narrative.last) for cause in causes])


def _merge_neighbors(causes: Sequence[Claim]) -> list[Claim]:
    """Merge similar causes. Only neighbors are merged, which preserves the order."""
    merged = list(causes[:1])
    for cause in causes[1:]:
        previous = merged[-1]
        both = previous.merge(cause) or _count_constraints(previous, cause)
        if both:
            merged[-1] = replace(both, priority=max(previous.priority, cause.priority))
        else:
            merged.append(cause)
    return merged


def _count_constraints(earlier: Claim, later: Claim) -> Claim | None:
    """Merge two claims about constraints into a count, as in "3 constraints were created", or return None."""
    # Changes that were made in different partitions stay separate.
    if later.family != "constraint" or earlier.side != later.side:
        return None
    several_key = cast("ClaimKey", f"{later.key}.several")
    if earlier.key not in (later.key, several_key):
        return None
    earlier_count = earlier.values.get("number", 1)  # The earlier claim may already stand for several.
    return replace(later, key=several_key, values={"number": earlier_count + 1})


def _rank_events(narrative: Narrative) -> Iterator[Claim]:
    """Yield the claims that may explain the result, with the keys and priorities that they have in the headline."""
    attribute_trigger_times: set[int] = set()  # When a changed node attribute triggered an episode.
    for episode in narrative.episodes:
        attribute_trigger_times.update(trigger.time for trigger in episode.triggers if trigger.kind == "attribute")

    # What the claims so far have established.
    has_cause = False
    has_started = False  # Whether any resource has started.
    down: set[str] = set()  # The nodes that went down other than by fencing.
    for claim in narrative.claims:
        key = MONITOR_KEYS.get(claim.key, claim.key)
        if key in START_KEYS:
            has_started = True
        priority: int | None
        if key == "attribute" and claim.time in attribute_trigger_times:
            priority = CAUSE
        elif key == "attribute" and has_started:
            priority = None  # An agent sets its attributes when it starts.
        else:
            priority = _rank_event(claim, narrative.context, down, has_cause)
        if priority is None:
            continue

        if claim.matches(DOWN_KEYS) and claim.family != "fenced":
            down.update(claim.nodes)
        # Resuming management only reveals an existing problem, so a later symptom may still become the cause.
        if priority == CAUSE and key not in ("maintenance.off", "managed"):
            has_cause = True
        yield replace(claim, key=key, priority=priority)


def _rank_event(claim: Claim, context: CaptionContext, down: set[str], has_cause: bool) -> int | None:
    """Return the priority of a claim in the headline, or None to leave it out.

    `down` are the nodes that went down earlier, and `has_cause` is whether an earlier claim counts as a cause.
    """
    key = claim.key
    if claim.priority == CAUSE:  # An input or a fault.
        return STEP if claim.matches(SETTING_KEYS) else CAUSE
    if claim.resources and down.issuperset(claim.resources):
        return None  # A resource with the name of a lost node is the connection to that remote node.
    if key == "fenced.confirmed" and down.issuperset(claim.nodes):
        return HINT  # The loss of the node is already reported.
    if has_cause:
        return _rank_consequence(claim, context)
    # No cause is known so far, so the first sign of trouble stands in for it.
    is_symptom = key in ("contact_lost", "node_left", "attribute", *MONITOR_KEYS)
    if is_symptom or claim.matches((*REACTION_KEYS, "split")):
        return CAUSE
    return None


def _rank_consequence(claim: Claim, context: CaptionContext) -> int | None:
    """Return the priority of an event that follows a cause, or None to leave it out.

    The priorities are, from high to low, ESSENTIAL, REACTION, HINT and MINOR.
    """
    is_clone_or_fence_device = any(map(context.is_background, claim.resources))
    if claim.key == "fenced":
        return ESSENTIAL
    if claim.matches(REACTION_KEYS):
        return MINOR if is_clone_or_fence_device else REACTION
    if claim.key in MONITOR_KEYS:
        return MINOR if is_clone_or_fence_device else HINT
    if claim.family == "split":
        return MINOR
    return None


def _find_combined_key(earlier: Claim, later: Claim) -> ClaimKey:
    """Return the key of one message that can replace both claims, or "" if there is none.

    For example, stopping and then starting the cluster software on a node is "software.restarted".
    """
    keys = (earlier.key, later.key)
    is_same_node = earlier.nodes == later.nodes
    is_same_object = is_same_node and earlier.resources == later.resources
    if is_same_object and keys == ("software.stopped", "software.started"):
        return "software.restarted"
    if is_same_object and earlier.family == "failure" and later.key == "failed.start":
        return "failure.restart"
    if is_same_node and keys == ("failed.stop", "fenced"):
        return "fenced.stop_failed"
    is_same_fault = earlier.key == later.key and set(earlier.nodes) == set(later.nodes)
    if is_same_fault and later.key.endswith(".link") and earlier.values != later.values:
        return cast("ClaimKey", f"{later.key}s")  # The same fault on two links has a key that ends in ".links".
    return later.key if _is_superseded(earlier, later) else ""


def _is_superseded(earlier: Claim, later: Claim) -> bool:
    """Return whether the later claim makes the earlier one unnecessary."""
    is_same_node = earlier.nodes == later.nodes
    is_same_resource = earlier.resources == later.resources
    is_same_object = is_same_node and is_same_resource
    # A detected failure replaces the kill on that node, and an earlier failure of the same instance.
    if later.family == "failure":
        if earlier.key in ("killed", "killed.resource", "killed.indirectly", "crashed"):
            return is_same_node
        return is_same_object and earlier.family == "failure"
    # A successful fencing replaces a failed attempt.
    if earlier.key == "fencing.failed" and later.key in ("fenced", "fenced.confirmed"):
        return is_same_object
    # A split replaces the cut links and the splits before it.
    if later.family == "split":
        return earlier.family == "split" or earlier.key.startswith("fault.cut")
    # A new move or ban replaces the removal of the previous one.
    if earlier.key == "cleared" and later.key in ("move_requested", "move_requested.promoted", "ban"):
        return is_same_resource
    # Otherwise, only a repetition does, or a constraint that is created again.
    is_repeated = earlier.key == later.key or (earlier.key, later.key) == ("constraint.removed", "constraint.added")
    return is_repeated and is_same_object and (earlier.values, earlier.side) == (later.values, later.side)
