"""Say why two sessions end differently or do not, from their episodes and other recorded facts."""

from __future__ import annotations

from bisect import bisect_right
from collections.abc import Sequence
from typing import Any, Final, NamedTuple

from hasim.core.cib import INFINITY
from hasim.core.settings import list_topic
from hasim.explain.causes.resource import explain_resource
from hasim.explain.explanation import Explanation, describe_links
from hasim.explain.live.forecast import PLANS
from hasim.explain.live.history import format_time, to_epoch
from hasim.explain.live.reactions import ReactionExplainer, add_reaction, describe_triggers
from hasim.explain.live.remedy_trials import Verifier
from hasim.explain.live.subject import explain_subject
from hasim.explain.statement import SITUATION
from hasim.i18n import format_list, join_sentences, translate
from hasim.i18n.display import format_duration
from hasim.replay.editing.alternative import AlternativeBuilder, SettingChange
from hasim.replay.editing.settings import read_setting
from hasim.replay.history.episodes import Episode, Outcome
from hasim.replay.history.timeline import FailCountChange, Timeline
from hasim.replay.replay import Replay
from hasim.simulator.linux.time_formats import get_timezone
from hasim.views.differences import find_longest_interval
from hasim.views.timeline_series import list_failed

FAILURE_SETTINGS: Final = list_topic("failures")
"""The settings that are about the failures of resources."""
_LONG_OUTAGE_SECONDS: Final = 30
"""From this length, an outage is more than a failover, and the decisions before it do not explain it."""
_JOIN_SECONDS: Final = 10
"""A node that has just booted has no quorum for up to this long, until it meets the others."""


class _OutcomeKey(NamedTuple):
    """What must match for two sessions to have the same outcome."""

    earlier_actions: int
    kind: str
    node: str


def _explain_present(session: Replay, resource: str, lang: str) -> Explanation | None:
    """Return the explanation of a resource's current state, or None if there is none."""
    try:
        explanation = explain_subject(session.world, session.records(), resource, lang)
    except KeyError:  # The cluster is down, or does not have the resource.
        return None
    if explanation.situation in PLANS:
        return Verifier(session.world, session.records(), lang).verify(explanation)
    return explanation


def explain_problem(session: Replay, resource: str, changes: Sequence[SettingChange], lang: str) -> str:
    """Say what keeps a resource down, starting with a changed setting, or why it runs twice. "" means unknown."""
    present = _explain_present(session, resource, lang)
    if present is None:
        return ""
    if present.situation == "running":
        return add_reaction(present, session.replay.timeline().episodes, session.world).cause
    changed_options = {change.name.replace("_", "-") for change in changes}
    from_changes = [
        cause for cause in present.causes if any(setting.name in changed_options for setting in cause.settings)
    ]
    if present.situation != "stopped" or not from_changes:
        return present.cause

    # Rebuild the sentence, so that the causes that involve a changed setting come first.
    other_causes = [cause for cause in present.causes if cause not in from_changes]
    causes = from_changes + other_causes
    clauses = [cause.describe(lang) for cause in causes]
    clauses += describe_links(causes, lang)
    return translate("situation.stopped", lang, subject=resource, causes=translate("why.separator", lang).join(clauses))


def explain_place(session: Replay, resource: str, lang: str) -> str:
    """Say which preference last moved a running resource or, if none did, what keeps it on its node."""
    present = _explain_present(session, resource, lang)
    if present is None or present.situation != "running" or len(present.nodes) != 1:
        return ""
    outcomes = _list_outcomes(session, resource)
    placements = [(episode, outcome) for episode, outcome in outcomes if outcome.kind != "restarted"]
    if placements:
        episode, outcome = placements[-1]
        # After such a move, stickiness adds to the preference that it lost to, so the present scores would mislead.
        was_moved_by_preference = bool(_compare_scores(session, outcome, lang))
        if was_moved_by_preference:
            return _explain_outcome(session, episode, outcome, lang)
    sentences = [statement.describe(lang) for statement in present.headline if statement.role is SITUATION]
    return join_sentences(sentences, lang)


def _compare_scores(session: Replay, outcome: Outcome, lang: str) -> str:
    """Return the scores at the time of a move that a preference decided, or "" for any other outcome."""
    if outcome.kind != "moved":
        return ""
    decided_at = to_epoch(session.world, outcome.decision.time)
    zone = get_timezone(session.world.timezone)
    explanation = explain_resource(outcome.decision.cib, decided_at, outcome.resource, lang=lang, zone=zone)
    if not explanation.causes:
        return ""
    cause = explanation.causes[0]
    if cause.key == "preferred" and outcome.origin in cause.nodes:
        return translate("what_if.why.scores", lang, cause=cause.describe(lang))
    return ""


def _explain_outcome(session: Replay, episode: Episode, outcome: Outcome, lang: str) -> str:
    """Say what happened, followed by the scores or whatever else decided it."""
    explainer = ReactionExplainer(session.replay.timeline().episodes, session.world, lang)
    reaction = explainer.explain_outcome(episode, outcome)
    return join_sentences([reaction.event, _compare_scores(session, outcome, lang) or reaction.decider], lang)


def explain_longest_outage(session: Replay, resource: str, seconds: float, lang: str) -> str:
    """Name the trigger of a finished outage that accounts for most of `seconds` of added downtime, if there is one."""
    timeline = session.replay.timeline()
    outages = [outage for outage in timeline.select_outages([resource]) if outage.end is not None]
    if len(outages) < 2 or seconds < _LONG_OUTAGE_SECONDS:
        return ""
    longest = max(outages, key=lambda outage: timeline.resolve_end(outage.end) - outage.start)
    length = timeline.resolve_end(longest.end) - longest.start
    trigger = describe_triggers(timeline.split_outage(resource, longest.start, longest.end).triggers, lang)
    matches_added_downtime = seconds / 2 < length < 2 * seconds
    if not trigger or not matches_added_downtime:
        return ""
    return translate("what_if.why.longest", lang, time=format_duration(length, lang), trigger=trigger)


def explain_last_decision(
    builder: AlternativeBuilder[Any], resource: str, lang: str, *, must_be_final: bool = False
) -> str:
    """Explain the last placement that only the alternative has, or return "" if there is none.

    With `must_be_final`, the result is also "" if a later action of the user had an outcome only in the original.
    """
    original_times = [action.original.time for action in builder.actions]
    alternative_times = [action.alternative.time for action in builder.actions]
    original = _index_outcomes(builder.original, resource, original_times)
    alternative = _index_outcomes(builder.alternative, resource, alternative_times)
    new_placements = [key for key in alternative if key not in original and key.kind not in ("stopped", "demoted")]
    if not new_placements:
        return ""
    last = new_placements[-1]
    only_in_original = original.keys() - alternative.keys()
    if must_be_final and any(key.earlier_actions > last.earlier_actions for key in only_in_original):
        return ""
    episode, outcome = alternative[last]
    return _explain_outcome(builder.alternative, episode, outcome, lang)


def _list_outcomes(session: Replay, resource: str) -> list[tuple[Episode, Outcome]]:
    episodes = session.replay.timeline().episodes
    return [(episode, outcome) for episode in episodes for outcome in episode.outcomes if outcome.resource == resource]


def _index_outcomes(
    session: Replay, resource: str, action_times_ms: Sequence[int]
) -> dict[_OutcomeKey, tuple[Episode, Outcome]]:
    """Return the outcomes of a resource, keyed so that they can be compared with those of another session."""
    outcomes = {}
    for episode, outcome in _list_outcomes(session, resource):
        kind = "started" if outcome.kind == "moved" else outcome.kind  # Only the destination matters.
        node = "" if kind == "restarted" else outcome.node  # A restart does not choose a node.
        earlier_actions = bisect_right(action_times_ms, outcome.decision.time)
        outcomes[_OutcomeKey(earlier_actions, kind, node)] = episode, outcome
    return outcomes


def explain_added_fencing(builder: AlternativeBuilder[Any], lang: str) -> str:
    """Say why the alternative fences the last node that the original does not."""
    fenced_in_original = {event.node for event in builder.original.replay.timeline().fencings}
    for episode in reversed(builder.alternative.replay.timeline().episodes):
        for fencing in episode.fencings:
            if fencing.node not in fenced_in_original:
                reaction = ReactionExplainer([episode], builder.alternative.world, lang).explain_fencing(fencing.node)
                return reaction.decider if reaction else ""
    return ""


def describe_setting(
    builder: AlternativeBuilder[Any], change: SettingChange, resource: str, lang: str, is_on_board: bool
) -> str:
    """Return a recorded fact that decides whether a setting comes into play, or "" if there is none."""
    session = builder.alternative
    original, alternative = builder.original.replay.timeline(), session.replay.timeline()
    # A change that names no resource concerns all primitives.
    concerned = alternative.configuration.members.get(change.resource, alternative.primitives)
    counts = [row for row in alternative.fail_counts if row.resource in concerned]
    match change.name:
        case "no_quorum_policy" | "node_count":
            return _describe_quorum(builder, lang, is_policy_changed=change.name == "no_quorum_policy")
        case "stickiness" | "preferred_node":
            return explain_place(session, resource, lang)
        case "fencing" if not original.fencings and not alternative.fencings:
            return translate("what_if.why.not_fenced", lang)
        case name if name in FAILURE_SETTINGS and not counts:  # Nothing failed, so the setting never applied.
            key = "what_if.why.no_failure.resource" if change.resource else "what_if.why.no_failure"
            return translate(key, lang, resource=change.resource)
        case "migration_threshold":
            return _describe_threshold(counts, change.value, lang)
        case "failure_timeout":
            return _describe_failure_timeout(builder, change, counts, resource, lang, is_on_board)
        case "monitor_interval":
            return _describe_intervals(original, alternative, lang)
    return ""


def _describe_threshold(counts: Sequence[FailCountChange], threshold: int, lang: str) -> str:
    """Say that the highest fail count was INFINITY or stayed below the threshold, or else return ""."""
    highest = max(counts, key=lambda row: row.fail_count)
    if highest.fail_count >= INFINITY:
        return translate("what_if.why.infinite", lang, resource=highest.resource)
    if highest.fail_count < threshold:
        return translate("what_if.why.below", lang, resource=highest.resource, highest=highest.fail_count)
    return ""


def _describe_failure_timeout(
    builder: AlternativeBuilder[Any],
    change: SettingChange,
    counts: Sequence[FailCountChange],
    resource: str,
    lang: str,
    is_on_board: bool,
) -> str:
    """Say whether a failure has expired. `counts` are the alternative's fail counts that the change concerns."""
    session, seconds = builder.alternative, change.value
    if not seconds:  # The change turns expiry off, which matters only if a failure expired in the original.
        has_expired = any(row.cause == "expired" for row in builder.original.replay.timeline().fail_counts)
        return "" if has_expired else translate("what_if.why.never_expired", lang)

    expired = [row for row in counts if row.cause == "expired"]
    if expired:
        # Report the last expiry, preferably one of `resource` itself.
        own = [row for row in expired if row.resource == resource]
        last = (own or expired)[-1]
        when = format_time(session.world, round(last.time * 1000))
        fields = {"resource": last.resource, "nodes": last.node, "seconds": seconds, "when": when}
        return translate("what_if.why.expired", lang, **fields)

    # Nothing has expired yet. If a failure still can, say how to wait for it.
    sentences = [translate("what_if.why.not_expired", lang, seconds=seconds)]
    still_failed = list_failed(session.replay.timeline())
    if any(row.resource in still_failed for row in counts):
        key = "what_if.wait.board" if is_on_board else "what_if.wait.python"
        sentences.append(translate(key, lang, seconds=seconds))
    return join_sentences(sentences, lang)


def _describe_intervals(first: Timeline, second: Timeline, lang: str) -> str:
    """Give the intervals of the monitors that found failures in the two sessions, or return "" unless they differ."""
    old, new = find_longest_interval(first), find_longest_interval(second)
    if not old or not new or old == new:
        return ""
    return translate("what_if.why.interval", lang, before=format_duration(old, lang), after=format_duration(new, lang))


def list_inquorate(timeline: Timeline) -> list[str]:
    """Return the nodes that were ever without quorum, except briefly while they joined."""
    states = timeline.node_states
    # The times at which a node came back, as (node, seconds) pairs.
    boots = {(row.node, row.end) for row in states if row.state in ("off", "offline")}
    lost = set()
    for row in states:
        is_brief = row.end is not None and row.end - row.start < _JOIN_SECONDS
        is_joining = is_brief and (row.node, row.start) in boots
        if row.state == "inquorate" and not is_joining:
            lost.add(row.node)
    return sorted(lost)


def _describe_quorum(builder: AlternativeBuilder[Any], lang: str, *, is_policy_changed: bool) -> str:
    """Say which nodes of the alternative lost quorum and what the policy did, or why none lost it."""
    world, timeline = builder.alternative.world, builder.alternative.replay.timeline()
    inquorate = list_inquorate(timeline)
    if inquorate:
        policy = read_setting(world, "no_quorum_policy").get("")
        key = policy if policy in ("ignore", "freeze", "stop") else "other"
        if policy == "ignore" and timeline.fencings:
            key = "ignore.fencing"
        return translate(f"what_if.why.quorum.{key}", lang, nodes=format_list(inquorate, lang), policy=policy)

    # No node of the alternative lost quorum.
    has_two_node = any(stack.corosync and stack.corosync.two_node for stack in world.stacks.values())
    if has_two_node and any(row.state in ("split", "off") for row in timeline.node_states):
        return translate("what_if.why.two_node", lang)  # A node was alone, but two_node let it keep quorum.
    if list_inquorate(builder.original.replay.timeline()):
        return translate("what_if.why.quorum.kept", lang)  # The change has prevented the loss.
    return translate("what_if.why.quorate", lang) if is_policy_changed else ""
