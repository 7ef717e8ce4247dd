"""Say why two sessions differ or do not, from their episodes and other recorded facts."""

from __future__ import annotations

from bisect import bisect_right
from collections import defaultdict
from collections.abc import Sequence
from itertools import zip_longest
from typing import Any, Final, NamedTuple

from hasim.cib import INFINITY
from hasim.cluster.status.records import MonitorFailureRecord
from hasim.engine import EventRecord
from hasim.explain.explanation import Explanation, Reaction
from hasim.explain.live.reactions import ReactionExplainer, add_reaction
from hasim.explain.live.subject import explain_subject
from hasim.explain.statement import SITUATION
from hasim.i18n import format_list, join_sentences, translate
from hasim.i18n.display import format_duration
from hasim.replay.alternative import AlternativeBuilder, SettingChange
from hasim.replay.episodes import Episode, Outcome
from hasim.replay.replay import Replay
from hasim.replay.settings import read_setting
from hasim.replay.timeline import Timeline
from hasim.views.differences import TOLERANCE_SECONDS
from hasim.views.timeline_series import list_failed

FAILURE_SETTINGS: Final = ("migration_threshold", "failure_timeout", "monitor_interval")
"""The settings that are about the failures of resources."""
_MAIN_SHARE: Final = 0.75
"""The part of a difference in downtime that one phase must account for to be called its reason."""
_JOIN_SECONDS: Final = 10
"""A node that has just booted has no quorum for up to this long, until it meets the others."""


class _Change(NamedTuple):
    """An outcome, after the given number of the user's actions."""

    action_count: int
    episode: Episode
    outcome: Outcome

    @property
    def key(self) -> tuple[int, str, bool]:
        """What must match in two sessions. A start and a move to the same node have the same result."""
        return self.action_count, self.outcome.node, self.outcome.kind == "promoted"


def find_differing_phase(first: Timeline, second: Timeline, resource: str) -> str:
    """Return the phase of the outages that explains a difference in downtime, "chance", or "" if there is none."""
    before, after = first.select_outages([resource]), second.select_outages([resource])
    if len(before) != len(after) or any(outage.end is None for outage in (*before, *after)):
        return ""
    seconds: defaultdict[str, float] = defaultdict(float)
    for timeline, outages, sign in ((first, before, -1), (second, after, 1)):
        for outage in outages:
            phases = timeline.split_outage(resource, outage.start, outage.end)
            for phase, length in phases.seconds.items():
                is_periodic = (
                    phase == "detection" and 0 < length <= _get_interval(phases.detected_by) + TOLERANCE_SECONDS
                )
                seconds["monitor" if is_periodic else phase] += sign * length
    total = sum(seconds.values())
    phase = max(seconds, key=lambda name: seconds[name] / total)
    if seconds[phase] / total < _MAIN_SHARE:
        return ""
    if phase != "monitor":
        return phase
    # The interval is the reason only if it has changed in the same direction as the downtime.
    old, new = (_find_longest_interval(timeline) for timeline in (first, second))
    return "detection" if (new - old) * total > 0 else "chance"


def _get_interval(record: EventRecord | None) -> float:
    """Return the interval in seconds of a monitor that found a failure as soon as it ran, or 0 for any other event."""
    return record.interval / 1000 if isinstance(record, MonitorFailureRecord) and not record.status else 0


def _find_longest_interval(timeline: Timeline) -> float:
    return max((_get_interval(record) for episode in timeline.episodes for record in episode.records), default=0)


def _explain_present(session: Replay, resource: str, lang: str) -> Explanation | None:
    try:
        return explain_subject(session.world, session.records(), resource, lang)
    except KeyError:  # The cluster is down, or does not have the resource.
        return None


def explain_final_state(session: Replay, resource: str, lang: str) -> str:
    """Say what keeps a resource down, or why it runs twice."""
    present = _explain_present(session, resource, lang)
    if present is None:
        return ""
    if present.situation == "running":
        present = add_reaction(present, session.timeline().episodes, session.world)
    return present.cause


def explain_staying(session: Replay, resource: str, lang: str) -> str:
    """Say what keeps a running resource on its node."""
    present = _explain_present(session, resource, lang)
    if present is None or present.situation != "running" or len(present.nodes) != 1:
        return ""
    return join_sentences((each.describe(lang) for each in present.headline if each.role is SITUATION), lang)


def explain_added_fencing(builder: AlternativeBuilder[Any], lang: str) -> str:
    """Say why the alternative fences the first node that the original does not."""
    known = {event.node for event in builder.original.timeline().fencings}
    for episode in builder.alternative.timeline().episodes:
        for fencing in episode.fencings:
            if fencing.node not in known:
                reaction = ReactionExplainer([episode], builder.alternative.world, lang).explain_fencing(fencing.node)
                return reaction.decider if reaction else ""
    return ""


def explain_first_difference(builder: AlternativeBuilder[Any], resource: str, lang: str) -> str:
    """Describe the first time that the cluster placed a primitive differently, or return "" if it never did."""
    original, alternative = builder.original, builder.alternative
    before = _list_changes(original, resource, [action.original.time for action in builder.actions])
    after = _list_changes(alternative, resource, [action.alternative.time for action in builder.actions])
    for old, new in zip_longest(before, after):
        if old and new and old.key == new.key:
            continue
        if new and (not old or new.action_count <= old.action_count):
            reaction = _explain_change(alternative, new, lang)
            return translate("what_if.why.first", lang, text=join_sentences([reaction.event, reaction.decider], lang))
        omitted = translate("what_if.why.omitted", lang, text=_explain_change(original, old, lang).event)
        # The present reason for staying was the reason then only if the resource has not been placed since.
        return join_sentences([omitted, "" if new else explain_staying(alternative, resource, lang)], lang)
    return ""


def _explain_change(session: Replay, change: _Change, lang: str) -> Reaction:
    explainer = ReactionExplainer(session.timeline().episodes, session.world, lang)
    return explainer.explain_outcome(change.episode, change.outcome)


def _list_changes(session: Replay, resource: str, action_times_ms: Sequence[int]) -> list[_Change]:
    """Return the outcomes that put a primitive on a node. A stop or demotion is only the first half of one."""
    changes = []
    for episode in session.timeline().episodes:
        for outcome in episode.outcomes:
            if outcome.resource == resource and outcome.kind not in ("stopped", "demoted"):
                changes.append(_Change(bisect_right(action_times_ms, outcome.decision.time), episode, outcome))
    return changes


def describe_setting(
    builder: AlternativeBuilder[Any], change: SettingChange, resource: str, lang: str, is_on_board: bool
) -> str:
    """Return a recorded fact that decides whether a setting comes into play, or "" if there is none."""
    session = builder.alternative
    first, second = builder.original.timeline(), session.timeline()
    concerned = second.configuration.members.get(change.resource, second.primitives)
    counts = [row for row in second.fail_counts if row.resource in concerned]
    match change.name:
        case "no_quorum_policy" | "node_count":
            return _describe_quorum(builder, lang, is_policy_changed=change.name == "no_quorum_policy")
        case "stickiness" | "preferred_node":
            return explain_staying(session, resource, lang)
        case "fencing" if not first.fencings and not second.fencings:
            return translate("what_if.why.not_fenced", lang)
        case name if name in FAILURE_SETTINGS and not counts:
            key = "what_if.why.no_failure.resource" if change.resource else "what_if.why.no_failure"
            return translate(key, lang, resource=change.resource)
        case "migration_threshold":
            highest = max(counts, key=lambda row: row.fail_count)
            if highest.fail_count >= INFINITY:
                return translate("what_if.why.infinite", lang, resource=highest.resource)
            if highest.fail_count < change.value:
                return translate("what_if.why.below", lang, resource=highest.resource, highest=highest.fail_count)
        case "failure_timeout" if change.value:
            if any(row.cause == "expired" for row in counts):
                return translate("what_if.why.expired", lang)
            sentences = [translate("what_if.why.not_expired", lang, seconds=change.value)]
            if set(list_failed(second)).intersection(concerned):
                key = "what_if.wait.board" if is_on_board else "what_if.wait.python"
                sentences.append(translate(key, lang, seconds=change.value))
            return join_sentences(sentences, lang)
        case "monitor_interval":
            old, new = _find_longest_interval(first), _find_longest_interval(second)
            if old and new and old != new:
                times = {"before": format_duration(old, lang), "after": format_duration(new, lang)}
                return translate("what_if.why.interval", lang, **times)
    return ""


def _list_inquorate(timeline: Timeline) -> list[str]:
    """Return the nodes that were ever without quorum, except briefly while they joined."""
    states = timeline.node_states
    boots = {(row.node, row.end) for row in states if row.state in ("off", "offline")}
    lost = set()
    for row in states:
        is_brief = row.end is not None and row.end - row.start < _JOIN_SECONDS
        if row.state == "inquorate" and not (is_brief and (row.node, row.start) in boots):
            lost.add(row.node)
    return sorted(lost)


def _describe_quorum(builder: AlternativeBuilder[Any], lang: str, *, is_policy_changed: bool) -> str:
    session = builder.alternative
    if lost := _list_inquorate(session.timeline()):
        policy = read_setting(session.world, "no_quorum_policy").get("")
        key = policy if policy in ("ignore", "freeze", "stop") else "other"
        if policy == "ignore" and session.timeline().fencings:
            key = "ignore.fencing"
        return translate(f"what_if.why.quorum.{key}", lang, nodes=format_list(lost, lang), policy=policy)
    has_two_node = any(stack.corosync and stack.corosync.two_node for stack in session.world.stacks.values())
    if has_two_node and any(row.state in ("split", "off") for row in session.timeline().node_states):
        return translate("what_if.why.two_node", lang)
    if _list_inquorate(builder.original.timeline()):
        return translate("what_if.why.quorum.kept", lang)
    return translate("what_if.why.quorate", lang) if is_policy_changed else ""
