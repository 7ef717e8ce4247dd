"""Say why two sessions end differently or do not, from their episodes and other recorded facts."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, Final

from hasim.core.cib import INFINITY
from hasim.core.settings import list_topic
from hasim.explain.explanation import Explanation
from hasim.explain.live.forecast import PLANS
from hasim.explain.live.history import format_time
from hasim.explain.live.reactions import ReactionExplainer, add_reaction, describe_triggers
from hasim.explain.live.remedy_trials import Verifier
from hasim.explain.live.subject import explain_subject
from hasim.i18n import format_list, join_sentences, translate
from hasim.i18n.display import format_duration
from hasim.replay.editing.alternative import AlternativeBuilder, SettingChange
from hasim.replay.editing.settings import read_setting
from hasim.replay.history.episodes import Episode, Fencing, Outcome
from hasim.replay.history.timeline import FailCountChange, Timeline
from hasim.replay.replay import Replay
from hasim.simulator.stack.status.records import OperationRecord
from hasim.views.decisions import Branch
from hasim.views.differences import find_longest_interval
from hasim.views.timeline_series import list_failed

FAILURE_SETTINGS: Final = list_topic("failures")
"""The settings that are about the failures of resources."""
_JOIN_SECONDS: Final = 10
"""A node that has just booted has no quorum for up to this long, until it meets the others."""


def _explain_present(session: Replay, resource: str, lang: str) -> Explanation | None:
    """Return the explanation of a resource's current state, or None if there is none."""
    try:
        explanation = explain_subject(session.world, session.records(), resource, lang)
    except KeyError:  # The cluster is down, or does not have the resource.
        return None
    if explanation.situation in PLANS:
        return Verifier(session.world, session.records(), lang).verify(explanation)
    return explanation


def explain_problem(session: Replay, resource: str, lang: str) -> str:
    """Say what keeps a resource down, or why it runs twice. "" means unknown."""
    present = _explain_present(session, resource, lang)
    if present is None:
        return ""
    if present.situation == "running":
        reaction = add_reaction(present, session.replay.timeline().episodes, session.world).reaction
        if reaction or len(session.running().get(resource, ())) > 1:  # Its place would not explain a second copy.
            return reaction.decider if reaction else ""
    return present.cause


def explain_state(session: Replay, resource: str, lang: str) -> str:
    """Say what keeps a resource on its node, or else what is wrong with it. "" means unknown."""
    present = _explain_present(session, resource, lang)
    running = session.running().get(resource, [])
    if present is None or present.situation != "running" or len(running) != 1:
        return explain_problem(session, resource, lang)
    explainer = ReactionExplainer(session.replay.timeline().episodes, session.world, lang)
    reasons = explainer.format_sentence(explainer.list_reasons_to_stay(present))
    return join_sentences([translate("what_if.decision.stays", lang, resource=resource, node=running[0]), reasons], lang)


def locate_divergence(original: Branch, alternative: Branch, lang: str) -> str:
    """Say when two sessions first differ and after which event, by the clock of the one that decided first."""
    decisions = [branch.decision for branch in (original, alternative) if branch.decision]
    if not decisions:
        return translate("what_if.first.start", lang)
    _, time, episode, event = min(decisions, key=lambda decision: decision.time)
    if isinstance(event, Outcome):
        triggers = episode.find_triggers(event)
    else:
        triggers = [trigger for trigger in episode.triggers if trigger.time <= time]
    trigger = describe_triggers(triggers, lang)
    key = "what_if.first.trigger" if trigger else "what_if.first.time"
    return translate(key, lang, when=format_time(original.session.world, time), trigger=trigger)


def explain_branch(branch: Branch, other: Branch, resource: str, lang: str) -> str:
    """Say what a session did where it first differs from the other, and why. `resource` is the subject by default."""
    session = branch.session
    if branch.decision is None:
        event = other.decision.event if other.decision else None
        if isinstance(event, Fencing):
            return translate("what_if.decision.not_fenced", lang, node=event.node)
        past = session.fork()
        past.replay.seek(branch.end)
        return explain_state(past, event.resource.partition(":")[0] if event else resource, lang)

    event, episode = branch.decision.event, branch.decision.episode
    episodes = session.replay.timeline().episodes
    explainer = ReactionExplainer(episodes[: episodes.index(episode) + 1], session.world, lang)
    if isinstance(event, Outcome):
        text = translate(f"what_if.decision.{event.kind}", lang, resource=event.resource, node=event.node)
        return join_sentences([text, explainer.explain_outcome(episode, event).decider], lang)
    if isinstance(event, Fencing):
        reaction = explainer.explain_fencing(event.node)
        text = translate("what_if.decision.fenced", lang, node=event.node)
        return join_sentences([text, reaction.decider if reaction else ""], lang)
    return _explain_failed_start(session.replay.timeline(), episode, event, lang)


def _explain_failed_start(timeline: Timeline, episode: Episode, start: OperationRecord, lang: str) -> str:
    """Say how often a start failed on a node in an episode, and which fail count allowed the attempt `start`."""
    name, node = start.resource.partition(":")[0], start.node
    starts = [each for each in episode.select(OperationRecord) if each.operation == "start" and each.failed]
    attempts = sum((each.resource, each.node) == (start.resource, node) for each in starts)
    sentences = [translate("what_if.decision.failed", lang, resource=name, node=node, count=attempts)]
    counts = [row for row in timeline.fail_counts if (row.resource, row.node) == (name, node)]
    earlier = [row.fail_count for row in counts if row.time < start.time / 1000]
    if earlier and earlier[-1]:
        sentences.append(translate("what_if.why.retry", lang, failures=earlier[-1]))
    return join_sentences(sentences, lang)


def describe_unfenced_risk(session: Replay, other: Replay, lang: str) -> str:
    """Name the risk that `session` takes if it has fencing disabled where `other` fences a node, or return ""."""
    fenced = sorted({event.node for event in other.replay.timeline().fencings})
    if not fenced or session.replay.timeline().fencings or read_setting(session.world, "fencing").get(""):
        return ""
    return translate("what_if.risk.fencing", lang, nodes=format_list(fenced, lang))


def list_acting_without_quorum(session: Replay) -> list[str]:
    """Return the nodes that decided without quorum to take over a resource or to fence a node."""
    decisions = []
    for episode in session.replay.timeline().episodes:
        decisions += [each.decision for each in episode.outcomes if each.kind in ("started", "moved", "promoted")]
        decisions += [each.decision for each in episode.fencings if each.decision]
    return sorted({each.node for each in decisions if each.cib.root.get("have-quorum") == "0"})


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
            return explain_state(session, resource, lang)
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
            return describe_intervals(original, alternative, lang)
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


def describe_intervals(first: Timeline, second: Timeline, lang: str) -> str:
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
