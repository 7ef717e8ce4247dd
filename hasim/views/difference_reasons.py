"""Say why two sessions differ or do not, from their episodes and other recorded facts."""

from __future__ import annotations

from bisect import bisect_right
from collections import Counter
from collections.abc import Sequence
from itertools import zip_longest
from typing import Any, Final, NamedTuple

from hasim.cib import INFINITY
from hasim.cluster.status.records import MonitorFailureRecord
from hasim.explain.explanation import Explanation
from hasim.explain.live.reactions import ReactionExplainer, add_reaction
from hasim.explain.live.subject import explain_subject
from hasim.i18n import format_list, join_sentences, translate
from hasim.i18n.display import format_duration
from hasim.replay.alternative import AlternativeBuilder, SettingChange
from hasim.replay.episodes import Episode, Outcome
from hasim.replay.replay import Replay
from hasim.replay.settings import read_setting
from hasim.replay.timeline import Timeline

_MAIN_SHARE: Final = 0.75
"""The part of a difference in downtime that one phase must account for to be called its reason."""
_JOIN_SECONDS: Final = 10
"""A node that has just booted has no quorum for up to this long, until it meets the others."""


class _Change(NamedTuple):
    """An outcome, after the given number of the user's actions."""

    action_count: int
    episode: Episode
    outcome: Outcome


def find_differing_phase(first: Timeline, second: Timeline, resource: str) -> str:
    """Return the phase of the outages that explains a difference in downtime, "chance", or "" if there is none."""
    before, after = first.select_outages([resource]), second.select_outages([resource])
    if len(before) != len(after) or any(outage.end is None for outage in (*before, *after)):
        return ""
    seconds: Counter[str] = Counter()
    for timeline, outages, sign in ((first, before, -1), (second, after, 1)):
        for outage in outages:
            phases = timeline.split_outage(outage)._asdict()
            if any(outage.start <= each.time / 1000 <= outage.end for each in _list_periodic_detections(timeline)):
                phases["monitor"] = phases.pop("detection")
            seconds.update({phase: sign * length for phase, length in phases.items()})
    total = seconds.total()
    phase = max(seconds, key=lambda name: seconds[name] / total)
    if seconds[phase] / total < _MAIN_SHARE:
        return ""
    if phase != "monitor":
        return phase
    # The interval is the reason only if it has changed in the same direction as the downtime.
    old, new = (_find_longest_interval(timeline) for timeline in (first, second))
    return "detection" if (new - old) * total > 0 else "chance"


def _list_periodic_detections(timeline: Timeline) -> list[MonitorFailureRecord]:
    """Return the failures that a monitor operation found as soon as it ran, rather than by timing out."""
    failures = [record for episode in timeline.episodes for record in episode.select(MonitorFailureRecord)]
    return [record for record in failures if not record.status]


def _find_longest_interval(timeline: Timeline) -> float:
    return max((record.interval / 1000 for record in _list_periodic_detections(timeline)), default=0)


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
    explainer = ReactionExplainer(session.timeline().episodes, session.world, lang)
    clauses = [clause.text for clause in explainer.list_reasons_to_stay(present)]
    if not clauses:
        return ""
    reason = translate("why.separator", lang).join(clauses)
    return translate("what_if.why.stays", lang, resource=resource, node=present.nodes[0], reason=reason)


def explain_first_difference(builder: AlternativeBuilder[Any], resource: str, lang: str) -> str:
    """Describe the first time that the cluster treated a primitive differently, or return "" if it never did."""
    original, alternative = builder.original, builder.alternative
    before = _list_changes(original, resource, [action.original.time for action in builder.actions])
    after = _list_changes(alternative, resource, [action.alternative.time for action in builder.actions])
    for old, new in zip_longest(before, after):
        if old and new and (old.outcome.kind, old.outcome.node) == (new.outcome.kind, new.outcome.node):
            continue
        if new and (not old or new.action_count <= old.action_count):
            explainer = ReactionExplainer(alternative.timeline().episodes, alternative.world, lang)
            reaction = explainer.explain_outcome(new.episode, new.outcome)
            return translate("what_if.why.first", lang, text=join_sentences([reaction.event, reaction.decider], lang))
        outcome = old.outcome
        omitted = translate(f"what_if.why.omitted.{outcome.kind}", lang, resource=resource, node=outcome.node)
        return join_sentences([omitted, explain_staying(alternative, resource, lang)], lang)
    return ""


def _list_changes(session: Replay, resource: str, action_times_ms: Sequence[int]) -> list[_Change]:
    """Return the outcomes that put a primitive on a node. A stop or demotion is only the first half of one."""
    changes = []
    for episode in session.timeline().episodes:
        for outcome in episode.outcomes:
            if outcome.resource == resource and outcome.kind not in ("stopped", "demoted"):
                changes.append(_Change(bisect_right(action_times_ms, outcome.decision.time), episode, outcome))
    return changes


def describe_setting(
    builder: AlternativeBuilder[Any], change: SettingChange, resource: str, lang: str, *, is_on_board: bool
) -> str:
    """Return a recorded fact that decides whether a setting comes into play, or "" if there is none."""
    session = builder.alternative
    first, second = builder.original.timeline(), session.timeline()
    concerned = second.configuration.members.get(change.resource, second.primitives)
    counts = [row for row in second.fail_counts if row.resource in concerned]
    match change.name:
        case "no_quorum_policy" | "node_count":
            return _describe_quorum(session, lang, is_policy_changed=change.name == "no_quorum_policy")
        case "stickiness" | "preferred_node":
            return explain_staying(session, resource, lang)
        case "fencing" if not first.fencings and not second.fencings:
            return translate("what_if.why.not_fenced", lang)
        case "migration_threshold" | "failure_timeout" | "monitor_interval" if not counts:
            return translate("what_if.why.no_failure", lang, names=change.resource or translate("what_if.any", lang))
        case "migration_threshold":
            highest = max(row.fail_count for row in counts)
            if highest >= INFINITY:
                return translate("what_if.why.infinite", lang)
            if highest < change.value:
                return translate("what_if.why.below", lang, highest=highest)
        case "failure_timeout" if change.value:
            if any(row.cause == "expired" for row in counts):
                return translate("what_if.why.expired", lang)
            key = "what_if.why.not_expired.board" if is_on_board else "what_if.why.not_expired"
            return translate(key, lang, seconds=change.value)
        case "monitor_interval":
            old, new = _find_longest_interval(first), _find_longest_interval(second)
            if old and new and old != new:
                times = {"before": format_duration(old, lang), "after": format_duration(new, lang)}
                return translate("what_if.why.interval", lang, **times)
    return ""


def _describe_quorum(session: Replay, lang: str, *, is_policy_changed: bool) -> str:
    states = session.timeline().node_states
    boots = {(row.node, row.end) for row in states if row.state in ("off", "offline")}
    lost = set()
    for row in states:
        is_brief = row.end is not None and row.end - row.start < _JOIN_SECONDS
        if row.state == "inquorate" and not (is_brief and (row.node, row.start) in boots):
            lost.add(row.node)
    if lost:
        policy = read_setting(session.world, "no_quorum_policy").get("")
        key = policy if policy in ("ignore", "freeze", "stop") else "other"
        return translate(f"what_if.why.quorum.{key}", lang, nodes=format_list(sorted(lost), lang), policy=policy)
    if len(session.nodes) == 2 and any(row.state == "split" for row in states):
        return translate("what_if.why.two_node", lang)
    return translate("what_if.why.quorate", lang) if is_policy_changed else ""
