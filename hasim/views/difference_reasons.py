"""Say why two sessions end differently or do not, from their episodes and other recorded facts."""

from collections.abc import Collection, Sequence
from dataclasses import replace
from itertools import takewhile
from math import inf
from typing import Final, NamedTuple

from hasim.core.cib import INFINITY
from hasim.core.settings import list_topic
from hasim.explain.answer import AnswerBuilder
from hasim.explain.explanation import Explanation, Reaction
from hasim.explain.live.deciders import RELEASES
from hasim.explain.live.history import describe_fencing_reason
from hasim.explain.live.plan_verification import PLANS
from hasim.explain.live.reactions import ReactionExplainer, add_reaction
from hasim.explain.live.subject import explain_subject
from hasim.explain.live.wording import Clause
from hasim.i18n import format_list, join_sentences, translate
from hasim.replay.editing.divergence import Branch
from hasim.replay.editing.setting_changes import SettingChange
from hasim.replay.editing.settings import read_setting
from hasim.replay.history.episodes import Episode, Fencing, Outcome
from hasim.replay.history.timeline import FailCountChange, Timeline
from hasim.replay.replay import Replay
from hasim.simulator.stack.status.cluster_status import find_running
from hasim.simulator.stack.status.records import FenceRequestRecord, OperationRecord
from hasim.simulator.stack.status.viewpoint import is_outside_partition
from hasim.views.differences import find_longest_interval

FAILURE_SETTINGS: Final = list_topic("failures")
"""The settings that are about the failures of resources."""
_UNPLANNED_STATES: Final = ("off", "unclean", "unfenced", "fenced", "split")
"""The states of a lost node that a planned stop or reboot does not cause."""
_JOIN_SECONDS: Final = 10
"""A node that has just booted has no quorum for up to this long, until it meets the others."""


class Reason(NamedTuple):
    """The two wordings of a reason, which may be "", and the Pacemaker options that it is about."""

    full: str = ""
    brief: str = ""
    settings: tuple[str, ...] = ()


def _explain_present(session: Replay, resource: str, lang: str) -> Explanation | None:
    """Return the explanation of a resource's current state, or None if there is none."""
    records = session.records()
    try:
        explanation = explain_subject(session.world, records, resource, lang)
    except KeyError:  # The cluster is down, or does not have the resource.
        return None
    # If it announces an action, such as a start, test on a copy of the world whether that would happen.
    if explanation.situation in PLANS:
        return AnswerBuilder(session.world, records, lang).complete(explanation)
    return explanation


def explain_state(session: Replay, resource: str, lang: str, *, is_past: bool = False) -> Reason:
    """Return what keeps a resource on its node, keeps it down, or lets it run twice.

    `is_past` asks what put it there instead.
    """
    explanation = _explain_present(session, resource, lang)
    if explanation is None:
        return Reason()
    episodes = session.replay.timeline().episodes
    explainer = ReactionExplainer(episodes, session.world, lang)
    if explanation.situation != "running":
        clauses = explainer.list_obstacles(explanation)
    elif not is_past and len(session.running().get(resource, ())) == 1:
        clauses = explainer.list_reasons_to_stay(explanation)
    else:  # It runs twice, or the question is about the past, so explain the decision that started it.
        reaction = add_reaction(explanation, episodes, session.world).reaction
        if reaction and any(trigger.kind in RELEASES for trigger in reaction.triggers):
            return Reason()  # Its reason begins with "That removed", which needs the event before it.
        return _get_reason(reaction)
    settings = tuple(clause.setting for clause in clauses)
    return Reason(explainer.format_sentence(clauses), explainer.format_sentence(clauses, brief=True), settings)


def _get_reason(reaction: Reaction | None) -> Reason:
    return Reason(reaction.decider, reaction.brief, reaction.settings) if reaction else Reason()


def explain_expiry(branch: Branch, other: Branch, primitives: Sequence[str], lang: str) -> Reason:
    """Name the failures that had expired in one session, but still counted in the other, when the two first differ."""
    expired = _find_expired(_list_fail_counts(branch, primitives), _list_fail_counts(other, primitives))
    if not expired:
        return Reason()
    resources = format_list(sorted({row.resource for row in expired}), lang)
    nodes = format_list(sorted({row.node for row in expired}), lang)
    text = translate("what_if.why.had_expired", lang, resource=resources, nodes=nodes)
    return Reason(text, settings=("failure-timeout",))


def _list_fail_counts(branch: Branch, primitives: Sequence[str]) -> list[FailCountChange]:
    """Return the changes in the fail counts of some primitives up to a branch's decision, or else to its end."""
    end_ms = branch.decision.event.time if branch.decision else branch.world.time
    rows = branch.session.replay.timeline().fail_counts
    return [row for row in rows if row.resource in primitives and row.time <= end_ms / 1000]


def _find_expired(rows: Sequence[FailCountChange], others: Sequence[FailCountChange]) -> list[FailCountChange]:
    """Return the expiries among `rows` that have left a fail count lower than it is in the `others`."""
    counts = {(row.resource, row.node): row.fail_count for row in rows}
    other_counts = {(row.resource, row.node): row.fail_count for row in others}
    lower = {pair for pair, count in counts.items() if count < other_counts.get(pair, 0)}
    return [row for row in rows if row.cause == "expired" and (row.resource, row.node) in lower]


def _rewind(branch: Branch) -> Replay:
    """Return a copy of a session that ends just before the action that follows the first difference."""
    past = branch.session.fork()
    past.replay.seek(branch.end)
    return past


def explain_branch(branch: Branch, other: Branch, resource: str, lang: str) -> tuple[str, Reason]:
    """Return what a session did where it first differs from the other, and the reason.

    `resource` is the subject of the text if the decisions do not provide one.
    """
    session = branch.session
    counterpart = other.decision.event if other.decision else None
    # If this session has no comparable decision, say what it did not do.
    if branch.decision is None or _is_unrelated(branch.decision.event, counterpart):
        return _explain_omission(branch, counterpart, resource, lang)
    event = branch.decision.event
    episode = branch.decision.episode
    match event:
        case Outcome():
            return _explain_outcome(branch, other, episode, event, lang)
        case Fencing():
            text = translate("what_if.decision.fenced", lang, node=event.node)
            reason = _explain_fencing(session, episode, event, lang)
            if event.rival and read_setting(other.world, "fencing").get("") is False:  # Only one run races.
                reason = Reason(translate("what_if.why.must_fence", lang, node=event.node), "", ("stonith-enabled",))
            return text, reason

    # The event is a failed start.
    failed_starts = [each for each in episode.select(OperationRecord) if each.operation == "start" and each.failed]
    attempts = sum((each.resource, each.node) == (event.resource, event.node) for each in failed_starts)
    name, _, _ = event.resource.partition(":")  # Remove the number of a clone instance.
    text = translate("what_if.decision.failed", lang, resource=name, node=event.node, count=attempts)
    if attempts > 1 and read_setting(branch.world, "start_failure_is_fatal").get("") is False:
        return text, Reason(translate("what_if.why.retries", lang), settings=("start-failure-is-fatal",))
    return text, Reason()


def _explain_outcome(branch: Branch, other: Branch, episode: Episode, event: Outcome, lang: str) -> tuple[str, Reason]:
    """Return what only one session did to a resource, and the reason."""
    session = branch.session
    explainer = ReactionExplainer(session.replay.timeline().episodes, session.world, lang)
    text = translate(f"what_if.decision.{event.kind}", lang, resource=event.resource, node=event.node)
    reason = _get_reason(explainer.explain_outcome(episode, event))
    if event.kind == "stopped" and not (past := _rewind(branch)).running().get(event.resource):
        reason = explain_state(past, event.resource, lang)  # It matters more why no other node took over.
    elif event.kind == "stopped" and "no-quorum-policy" in reason.settings and _differ_in_policy(branch, other):
        reason = Reason(_describe_policy(past, lang), settings=reason.settings)  # Both runs have lost quorum.
    elif "stonith-enabled" in reason.settings and read_setting(branch.world, "fencing").get("") is False:
        reason = reason._replace(brief=translate("what_if.why.no_wait", lang))  # Quorum is the same in both.
    return text, reason


def _differ_in_policy(branch: Branch, other: Branch) -> bool:
    return read_setting(branch.world, "no_quorum_policy") != read_setting(other.world, "no_quorum_policy")


def _is_unrelated(event: object, counterpart: object) -> bool:
    """Return whether one session fenced a node where the other stopped a resource on a different one."""
    match event, counterpart:
        case Fencing(node=fenced), Outcome(kind="stopped", node=host):
            return fenced != host
    return False


def _explain_omission(
    branch: Branch, omitted: Outcome | Fencing | OperationRecord | None, resource: str, lang: str
) -> tuple[str, Reason]:
    """Return what happened instead of the `omitted` event, which only the other session had, and the reason."""
    past = _rewind(branch)
    timeline = past.replay.timeline()
    inquorate = list_inquorate(timeline)
    if isinstance(omitted, Outcome | OperationRecord):
        resource, _, _ = omitted.resource.partition(":")  # Remove the number of a clone instance.
    match omitted:
        case Fencing(node=node) if all(each.node != node for each in timeline.fencings):
            return translate("what_if.decision.not_fenced", lang, node=node), Reason()
        case Outcome(kind="stopped", node=node) if node in (*past.running().get(resource, ()), *inquorate):
            text = translate("what_if.decision.not_stopped", lang, resource=resource, node=node)
            policy = _describe_policy(past, lang) if node in inquorate else ""
            return text, Reason(policy, settings=("no-quorum-policy",))
        case Outcome(kind="restarted") if past.running().get(resource):  # Its placement is not what differs.
            return translate("what_if.decision.not_restarted", lang, resource=resource), Reason()
        case Outcome(kind="promoted", node=node):
            return translate("what_if.decision.not_promoted", lang, resource=resource, node=node), Reason()

    # In any other case, say where the resource is.
    nodes = past.running().get(resource, [])
    roles = {row.role for row in timeline.placement if row.resource == resource and row.end is None}
    if not nodes:
        key = "down"
    elif resource in timeline.configuration.promotable and "Promoted" not in roles:
        key = "no_primary"
    elif omitted:
        key = "stays"
    else:
        key = "starts_out"  # Neither session acted, so this is the initial placement.
    text = translate(f"what_if.decision.{key}", lang, resource=resource, node=format_list(nodes, lang))
    return text, explain_state(past, resource, lang)


def _explain_fencing(session: Replay, episode: Episode, fencing: Fencing, lang: str) -> Reason:
    """Return why a node is fenced, regardless of the later rounds of a fence loop."""
    # Cut the episode off at the first fencing request after this fencing.
    records = takewhile(lambda each: each.time <= fencing.time or each.kind != FenceRequestRecord.kind, episode.records)
    explainer = ReactionExplainer([replace(episode, records=tuple(records))], session.world, lang)
    reaction = explainer.explain_fencing(fencing.node)
    if reaction and fencing.decision and not is_outside_partition(fencing.decision.cib, fencing.node):
        # The node is still a member, so a failure has called for fencing.
        failure = describe_fencing_reason(fencing, session.world, lang)
        return Reason(explainer.format_sentence([Clause(failure)] if failure else []), settings=reaction.settings)
    if reaction and "stonith-enabled" in reaction.settings:  # Its reason is the loss of the node, which both runs have.
        return Reason(translate("what_if.why.must_fence", lang, node=fencing.node))
    return _get_reason(reaction)


def describe_setting(
    session: Replay, start: int | None, change: SettingChange, resource: str, lang: str, is_on_board: bool
) -> str:
    """Return a sentence on why a changed setting does not matter in one run, or "" if no reason is known.

    `start` is the run's number of inputs before the first action, or None if there was no action.
    """
    timeline = session.replay.timeline()
    # A change that names no resource concerns all primitives.
    concerned = timeline.configuration.members.get(change.resource or "", timeline.primitives)
    counts = [row for row in timeline.fail_counts if row.resource in concerned]
    match change.name:
        case "no_quorum_policy" | "node_count":
            return _describe_quorum(session, lang, is_policy_changed=change.name == "no_quorum_policy")
        case "preferred_node" if start is not None and session.running().get(resource) == [change.value]:
            # It has ended up there without the preference too, so explain only where it ran initially.
            branch = Branch(session, None, start)
            if not find_running(branch.world).get(resource):  # It was created or started only later.
                return ""
            text, reason = _explain_omission(branch, omitted=None, resource=resource, lang=lang)
            return join_sentences([text + translate("sentence.end", lang), reason.full], lang)
        case "stickiness" | "preferred_node" if resource not in timeline.cloned:
            return _describe_placement_setting(session, timeline, change, resource, lang)
        case "fencing" if not timeline.fencings and not _has_lost_node(timeline):
            return translate("what_if.why.not_fenced", lang)
        case name if name in FAILURE_SETTINGS and not counts:  # Nothing failed, so the setting never applied.
            return _describe_unmonitored(timeline, concerned, lang) or _describe_no_failure(timeline, change, lang)
        case "monitor_interval" if not find_longest_interval(timeline):
            return _describe_unmonitored(timeline, concerned, lang)
        case "migration_threshold":
            return _describe_threshold(counts, change.value, lang)
        case "failure_timeout":
            return _describe_failure_timeout(change.value, counts, session.time, resource, lang, is_on_board)
    return ""


def _describe_no_failure(timeline: Timeline, change: SettingChange, lang: str) -> str:
    """Say that no failure was detected and, if a node was lost, that this is none."""
    if change.resource:
        return translate("what_if.why.no_failure.resource", lang, resource=change.resource)
    return translate("what_if.why.no_failure.lost" if _has_lost_node(timeline) else "what_if.why.no_failure", lang)


def _has_lost_node(timeline: Timeline) -> bool:
    """Return whether a fault has taken a node away from the others."""
    # Nodes also come and go while the cluster is being set up.
    since = min((action.time for action in timeline.actions if action.is_fault), default=inf)
    is_lost = any(row.state in _UNPLANNED_STATES and row.start >= since for row in timeline.node_states)
    return is_lost or (since < inf and bool(list_inquorate(timeline)))


def _describe_unmonitored(timeline: Timeline, primitives: Collection[str], lang: str) -> str:
    """Say that one of the primitives was killed while its monitor was not running, or return "" if none was."""
    for action in timeline.actions:
        names = [name for name in action.unmonitored if name in primitives]
        if names:
            periods = (row for row in timeline.node_states if row.state == "maintenance")
            is_in_maintenance = any(row.start <= action.time <= timeline.resolve_end(row.end) for row in periods)
            key = "what_if.why.maintenance" if is_in_maintenance else "what_if.why.unmonitored"
            return translate(key, lang, resource=names[0])
    return ""


def _describe_placement_setting(
    session: Replay, timeline: Timeline, change: SettingChange, resource: str, lang: str
) -> str:
    """Say why a stickiness or a preference has not changed where a resource runs."""
    sets_stickiness = change.name == "stickiness" and change.value
    if not sets_stickiness:
        return explain_state(session, resource, lang).full
    rule = translate("what_if.why.stickiness", lang)
    outcomes = (outcome for episode in timeline.episodes for outcome in episode.outcomes)
    has_moved = any(outcome.resource == resource and outcome.kind == "moved" for outcome in outcomes)
    if not has_moved:
        return rule
    # Explain the move itself, because the current scores count the stickiness for the new node.
    return join_sentences([rule, explain_state(session, resource, lang, is_past=True).full], lang)


def _describe_threshold(counts: Sequence[FailCountChange], threshold: int, lang: str) -> str:
    """Say that the highest fail count was INFINITY or stayed below the threshold, or else return ""."""
    highest = max(counts, key=lambda row: row.fail_count)
    if highest.fail_count >= INFINITY:
        return translate("what_if.why.infinite", lang, resource=highest.resource)
    if highest.fail_count < threshold:
        return translate("what_if.why.below", lang, resource=highest.resource, highest=highest.fail_count)
    return ""


def _describe_failure_timeout(
    seconds: float,
    counts: Sequence[FailCountChange],
    now: float,
    resource: str,
    lang: str,
    is_on_board: bool,
) -> str:
    """Say whether a failure has expired. `counts` are the run's fail counts that the change concerns."""
    if not seconds:  # With a timeout of 0, failures never expire.
        return ""
    if any(row.cause == "expired" for row in counts):
        return translate("what_if.why.expired", lang, resource=resource)

    latest = {(row.resource, row.node): row for row in counts}
    remaining = [row for row in latest.values() if row.fail_count]
    if any(now - row.time > seconds + 1 for row in remaining):
        return ""  # The time has passed, so something else keeps the failure, such as on-fail=block.

    # Nothing has expired yet. If a failure still can, say how to wait for it.
    sentences = [translate("what_if.why.not_expired", lang, seconds=seconds)]
    if remaining:
        key = "what_if.wait.board" if is_on_board else "what_if.wait.python"
        sentences.append(translate(key, lang, seconds=seconds))
    return join_sentences(sentences, lang)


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


def _describe_policy(session: Replay, lang: str) -> str:
    """Say which nodes lost quorum, and what no-quorum-policy made of that."""
    timeline = session.replay.timeline()
    policy = read_setting(session.world, "no_quorum_policy").get("")  # A cluster property has the key "".
    key = policy if policy in ("ignore", "freeze", "stop") else "other"
    nodes = format_list(list_inquorate(timeline), lang)
    return translate(f"what_if.why.quorum.{key}", lang, nodes=nodes, policy=policy)


def _describe_quorum(session: Replay, lang: str, *, is_policy_changed: bool) -> str:
    """Say which nodes lost quorum and what the policy did, or why none lost it."""
    world = session.world
    timeline = session.replay.timeline()
    if list_inquorate(timeline):
        return _describe_policy(session, lang)

    has_two_node = any(stack.corosync and stack.corosync.two_node for stack in world.stacks.values())
    if has_two_node and any(row.state in ("split", "off") for row in timeline.node_states):
        return translate("what_if.why.two_node", lang)  # A node was alone, but two_node let it keep quorum.
    return translate("what_if.why.quorate", lang) if is_policy_changed else ""
