"""Describe how a session and its alternative ended, and why they differ or do not."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any, NamedTuple

from hasim.cib import INFINITY
from hasim.cib.edits.nvpairs import find_pairs
from hasim.cib.score import format_score
from hasim.cluster.status.cluster_status import find_running
from hasim.core.resource import Resource
from hasim.core.scheduler import schedule
from hasim.i18n import format_list, translate
from hasim.i18n.display import format_seconds
from hasim.linux.time_formats import get_timezone
from hasim.replay.action_markers import ActionMarker
from hasim.replay.alternative import AlternativeBuilder, SettingChange, get_alternative_settings
from hasim.replay.replay import Replay
from hasim.replay.settings import read_setting
from hasim.replay.timeline import OutageInterval, Timeline
from hasim.views.timeline_series import choose_resource, format_action

_JOIN_SECONDS = 10


class SessionOutcome(NamedTuple):
    """What became of one primitive and of the service that contains it. `Comparison.summary` describes the fields."""

    resource: str
    nodes: tuple[str, ...]
    fail_count: int
    outages: int
    downtime: float
    fenced: tuple[str, ...]
    skipped: int


def format_value(name: str, value: Any, lang: str) -> str:
    """Return the value of a setting as a control shows it.

    >>> [format_value(*pair, "en") for pair in [("failure_timeout", 0), ("stickiness", INFINITY), ("fencing", True)]]
    ['never', 'INFINITY', 'on']
    """
    unit = get_alternative_settings()[name].unit
    if value is None or isinstance(value, bool):
        return translate(f"setting.value.{str(value).lower()}", lang)
    if unit == "seconds":
        return translate("setting.value.seconds" if value else "setting.value.never", lang, seconds=value)
    return format_score(value) if unit else str(value)


def format_setting(change: SettingChange, lang: str) -> str:
    """Return a label such as "Migration threshold (httpd)"."""
    label = translate(f"setting.name.{change.name}", lang)
    if change.resource and get_alternative_settings()[change.name].scope != "property":
        label = f"{label} ({change.resource})"
    return label


def format_change(change: SettingChange, lang: str) -> str:
    """Return a label such as "Migration threshold: 1"."""
    if change.name == "command":
        return str(change.value)
    return f"{format_setting(change, lang)}: {format_value(change.name, change.value, lang)}"


def choose_subject(builder: AlternativeBuilder[Any]) -> str:
    """Return the primitive that the user acted on, unless the changes name other resources or affect only others."""
    timeline = builder.original.timeline()
    members = timeline.configuration.members
    named = [name for change in builder.changes for name in members.get(change.resource, ())]
    candidates = named or _list_differing(builder)
    acted_on = choose_resource(timeline)
    return candidates[-1] if candidates and acted_on not in candidates else acted_on


def _list_outages(timeline: Timeline, resource: str) -> list[OutageInterval]:
    members = timeline.configuration.members
    services = [name for name in timeline.configuration.services if resource in members[name]]
    return timeline.select_outages(services or [resource])


def measure_outcome(session: Replay, resource: str) -> SessionOutcome:
    """Return the outcome for a primitive."""
    timeline = session.timeline()
    outages = _list_outages(timeline, resource)
    counts = {row.node: row.fail_count for row in timeline.fail_counts if row.resource == resource}
    return SessionOutcome(
        resource,
        tuple(session.running().get(resource, ())),
        min(sum(counts.values()), INFINITY),
        len(outages),
        round(sum((timeline.resolve_end(each.end) - each.start for each in outages), 0.0), 3),
        tuple(dict.fromkeys(event.node for event in timeline.fencings)),
        sum(action.is_skipped for action in timeline.actions),
    )


def measure_outage_range(session: Replay, resource: str) -> tuple[float, float] | None:
    """Return the seconds that the first recovered failure would cost just before and just after a monitor runs."""
    timeline = session.timeline()
    detections = [row.time for row in timeline.fail_counts if row.resource == resource and row.cause == "failure"]
    for outage in _list_outages(timeline, resource):
        for time in detections:
            if outage.end is not None and outage.start <= time <= outage.end:
                if any(time < action.time < outage.end for action in timeline.actions):
                    continue  # The user repaired this outage, so its length says nothing about the monitor.
                steps = (*session.setup_steps, *session.history)
                world = next(step.world for step in steps if step.world.time >= round(time * 1000))
                interval = read_setting(world, "monitor_interval", resource).get(resource)
                return (outage.end - time, outage.end - time + interval) if interval else None
    return None


def describe_outcome(session: Replay, resource: str, lang: str, *, with_range: bool = False) -> str:
    """Return one line, such as "httpd runs on node2, 3 outages"."""
    if not resource:
        return translate("what_if.outcome.empty", lang)
    outcome = measure_outcome(session, resource)
    parts = [_describe_placement(session, resource, outcome.nodes, lang)]
    subject = _schedule_resource(session, resource) if outcome.fail_count else None
    if subject and subject.failed and subject.blocked and len(outcome.nodes) == 1:
        parts = [translate("what_if.outcome.blocked", lang, resource=resource, nodes=outcome.nodes[0])]
    elif not _is_duplicate(session, resource, outcome.nodes):
        key = {0: "none", 1: "one"}.get(outcome.outages, "several")
        parts.append(translate(f"what_if.outages.{key}", lang, number=outcome.outages))
    if outcome.fenced:
        parts.append(translate("what_if.outcome.fenced", lang, nodes=format_list(outcome.fenced, lang)))
    if with_range and (limits := measure_outage_range(session, resource)):
        parts.append(
            translate("what_if.outcome.range", lang, low=format_seconds(limits[0]), high=format_seconds(limits[1]))
        )
    return translate("list.separator", lang).join(parts)


def _schedule_resource(session: Replay, resource: str) -> Resource | None:
    """Return the scheduler's current view of a resource."""
    cib = session.cib()
    if cib is None:
        return None
    return schedule(cib, int(session.timestamp()), zone=get_timezone(session.world.timezone)).cluster.resource(resource)


def _is_duplicate(session: Replay, resource: str, nodes: tuple[str, ...]) -> bool:
    return len(nodes) > 1 and resource not in session.timeline().cloned


def _describe_placement(session: Replay, resource: str, nodes: tuple[str, ...], lang: str) -> str:
    key = "running" if nodes else "stopped"
    if _is_duplicate(session, resource, nodes):
        is_split = any(row.state in ("split", "inquorate") for row in session.timeline().node_states)
        key = "split" if is_split else "running"
    return translate(f"what_if.outcome.{key}", lang, resource=resource, nodes=format_list(nodes, lang))


def _name_action(builder: AlternativeBuilder[Any], action: ActionMarker, lang: str) -> str:
    marker = next((each for each in builder.original.timeline().actions if each.time == action.time), action)
    marker = marker if action.name in ("cut", "heal") else action
    label = " ".join([format_action(marker._replace(is_skipped=False), lang), *marker.targets])
    same = [each.action for each in builder.actions if each.action[1:3] == action[1:3]]
    if len(same) > 1 and action in same:
        return translate("what_if.action.numbered", lang, action=label, number=same.index(action) + 1)
    return translate("what_if.action.single", lang, action=label)


def list_notes(builder: AlternativeBuilder[Any], lang: str) -> list[str]:
    """Return a sentence for each overridden setting and each action that was not possible."""
    notes = []
    for change, command in builder.overrides.items():
        notes.append(translate("what_if.enforced", lang, command=command, change=format_change(change, lang)))
    for action, reason in builder.skipped:
        notes.append(translate("what_if.skipped", lang, action=_name_action(builder, action, lang), reason=reason))
    return notes


def _list_differing(builder: AlternativeBuilder[Any]) -> list[str]:
    """Return the primitives with clients whose placements or fail counts differ, regardless of their timing."""
    first, second = builder.original.timeline(), builder.alternative.timeline()
    shared_nodes = set(first.nodes) & set(second.nodes)

    def summarize(timeline: Timeline, name: str) -> object:
        nodes = shared_nodes if name in timeline.cloned else timeline.nodes
        places = [
            (row.node, row.role, row.end is None)
            for row in timeline.placement
            if row.resource == name and row.node in nodes
        ]
        return places, [(row.node, row.fail_count) for row in timeline.fail_counts if row.resource == name]

    names = [name for service in first.configuration.services for name in first.configuration.members[service]]
    return [name for name in names if summarize(first, name) != summarize(second, name)]


def explain_comparison(builder: AlternativeBuilder[Any], resource: str, lang: str) -> list[str]:
    """Return sentences that say where the sessions first differ, or why they do not."""
    original, alternative = builder.original, builder.alternative
    if not builder.commands and original.nodes == alternative.nodes:
        return [translate("what_if.unchanged", lang)]
    names = [change.name for change in builder.changes if change.name != "command"]
    fenced = [[event.node for event in each.timeline().fencings] for each in (original, alternative)]
    if _list_differing(builder) or fenced[0] != fenced[1]:
        sentences = [
            _describe_first_difference(builder, resource, lang),
            _describe_exclusion(alternative, resource, lang, with_fencing=fenced[0] != fenced[1]),
        ]
        if "failure_timeout" in names and any(row.cause == "expired" for row in alternative.timeline().fail_counts):
            sentences.append(translate("what_if.why.expired", lang))
        names = [name for name in names if name in ("no_quorum_policy", "node_count", "monitor_interval")]
    elif "monitor_interval" in names and measure_outage_range(alternative, resource):
        sentences = []
    else:
        sentences = [translate("what_if.same", lang)]
        if not builder.actions and "preferred_node" not in names:
            return [*sentences, translate("what_if.no_actions", lang)]
    outcomes = [measure_outcome(each, resource) for each in (original, alternative)]
    is_same_recovery = outcomes[0]._replace(downtime=0) == outcomes[1]._replace(downtime=0) and outcomes[0].fail_count
    if is_same_recovery and abs(outcomes[0].downtime - outcomes[1].downtime) > 1 and "monitor_interval" not in names:
        sentences.append(translate("what_if.why.chance", lang))
    for name in names:
        sentences += _explain_setting(name, alternative, resource, lang)
    return list(dict.fromkeys(filter(None, sentences)))


def _describe_first_difference(builder: AlternativeBuilder[Any], resource: str, lang: str) -> str:
    states = [(each.original, each.alternative) for each in builder.actions]
    states.append((builder.original.world, builder.alternative.world))
    causes = [None, *(each.action for each in builder.actions)]
    for cause, (first, second) in zip(causes, states, strict=True):
        nodes = find_running(second).get(resource, [])
        if nodes != find_running(first).get(resource, []):
            state = _describe_placement(builder.alternative, resource, tuple(nodes), lang)
            if cause is None:
                return translate("what_if.differs_initially", lang, state=state)
            return translate("what_if.differs", lang, action=_name_action(builder, cause, lang), state=state)
    return translate("what_if.same_placement", lang, resource=resource)


def _describe_exclusion(session: Replay, resource: str, lang: str, *, with_fencing: bool) -> str:
    """Say so if a resource has reached its threshold on every node, or else which nodes were fenced."""
    timeline = session.timeline()
    counts = {row.node: row.fail_count for row in timeline.fail_counts if row.resource == resource}
    threshold = timeline.configuration.thresholds.get(resource, INFINITY)
    if all(counts.get(node, 0) >= threshold for node in session.nodes):
        return translate("what_if.why.exhausted", lang)
    if not with_fencing:
        return ""
    fenced = list(dict.fromkeys(event.node for event in timeline.fencings))
    if len(fenced) == 1 and any(row.state == "split" for row in timeline.node_states) and (cib := session.cib()):
        for option in ("pcmk_delay_base", "pcmk_delay_max"):
            if find_pairs(cib.resources, "instance_attributes", option, deep=True):
                return translate("what_if.why.fence_delay", lang, option=option)
    return translate("what_if.why.fenced", lang, nodes=format_list(fenced, lang)) if fenced else ""


def _explain_setting(name: str, session: Replay, resource: str, lang: str) -> Iterator[str]:
    """Yield the facts about the alternative that decide whether a setting matters. There may be none."""
    timeline = session.timeline()
    highest = max((row.fail_count for row in timeline.fail_counts if row.resource == resource), default=0)
    if name in ("no_quorum_policy", "node_count"):
        yield from _explain_quorum(session, lang, is_policy_changed=name == "no_quorum_policy")
    elif name in ("stickiness", "preferred_node"):
        yield from _explain_scores(session, resource, lang)
    elif name == "fencing":
        if not timeline.fencings:
            yield translate("what_if.why.not_fenced", lang)
    elif not highest:
        yield translate(
            "what_if.why.no_failure", lang, setting=translate(f"setting.name.{name}", lang), resource=resource
        )
    elif name == "monitor_interval":
        yield translate("what_if.why.phase", lang)
    elif name == "failure_timeout":
        if not any(row.cause == "expired" for row in timeline.fail_counts):
            yield translate("what_if.why.not_expired", lang)
    elif highest >= INFINITY:
        yield translate("what_if.why.infinite", lang)
    elif highest < timeline.configuration.thresholds.get(resource, INFINITY):
        yield translate("what_if.why.below", lang, highest=highest)


def _explain_quorum(session: Replay, lang: str, *, is_policy_changed: bool) -> Iterator[str]:
    timeline = session.timeline()
    # A node has no quorum while it joins, which matters only if it has to wait for the others.
    boots = {(row.node, row.end) for row in timeline.node_states if row.state in ("off", "offline")}
    lost = set()
    for row in timeline.node_states:
        is_brief = row.end is not None and row.end - row.start < _JOIN_SECONDS
        if row.state == "inquorate" and not (is_brief and (row.node, row.start) in boots):
            lost.add(row.node)
    if lost:
        policy = read_setting(session.world, "no_quorum_policy").get("")
        key = policy if policy in ("ignore", "freeze", "stop") else "other"
        yield translate(f"what_if.why.quorum.{key}", lang, nodes=format_list(sorted(lost), lang), policy=policy)
        has_overlapped = any(row.reason == "multiple active" for row in timeline.outage_reasons)
        if policy == "stop" and has_overlapped and not timeline.fencings:
            yield translate("what_if.why.overlap", lang)
    elif len(session.nodes) == 2 and any(row.state in ("split", "off") for row in timeline.node_states):
        yield translate("what_if.why.two_node", lang)
    elif is_policy_changed:
        yield translate("what_if.why.quorate", lang)


def _explain_scores(session: Replay, resource: str, lang: str) -> Iterator[str]:
    subject = _schedule_resource(session, resource)
    if subject is None or subject.in_clone or len(session.running().get(resource, ())) != 1:
        return
    # The resource that the others must follow has the scores of them all.
    leader, seen = next(subject.top.leaves()), set()
    while leader not in seen:
        seen.add(leader)
        primaries = [each.primary for each in (*leader.this_with, *leader.top.this_with) if each.score >= INFINITY]
        leader = next((next(each.top.leaves()) for each in primaries), leader)
    scores = {entry.node.name: entry.score for entry in leader.scores.values() if entry.node.available}
    (node,) = session.running()[resource]
    if node not in scores or leader.in_clone:
        return
    own = scores.pop(node)
    rival = max(scores, key=scores.__getitem__, default="")
    if not rival or scores[rival] < 0:
        yield translate("what_if.why.only_node", lang, resource=resource)
    elif own == scores[rival] == INFINITY:
        yield translate("what_if.why.tie_infinite", lang, resource=resource, node=node, rival=rival)
    elif own >= scores[rival]:
        key = "what_if.why.tie" if own == scores[rival] else "what_if.why.highest"
        yield translate(
            key,
            lang,
            resource=resource,
            node=node,
            rival=rival,
            own=format_score(own),
            other=format_score(scores[rival]),
        )
