"""Alternative text for the placement plot and the time plots."""

from collections.abc import Iterator, Sequence
from math import inf
from typing import Final

from hasim.core.cib import INFINITY
from hasim.core.cib.score import format_score
from hasim.i18n import format_list, has_message, join_sentences, translate
from hasim.i18n.display import format_duration
from hasim.replay.history.timeline import Timeline
from hasim.replay.history.timeline_steps import TimelineStep
from hasim.views.cluster import ClusterView, NodeView, ResourceView
from hasim.views.connectivity import label_sides
from hasim.views.labels import join_with_commas
from hasim.views.states import RESOURCE_STATES
from hasim.views.timeline_blocks import Lane, ServiceBlock, build_blocks
from hasim.views.timeline_columns import label_steps, merge_repeats
from hasim.views.timeline_series import (
    LANE_STATES,
    ClientSeries,
    PlacementSegment,
    StepSeries,
    build_client_series,
    build_placement,
    build_placement_series,
    format_reason,
    format_service,
    format_threshold,
)

_MAX_DESCRIBED: Final = 8
_MAX_DESCRIBED_STEPS: Final = 20


def describe_placement(view: ClusterView, lang: str) -> str:
    """Describe the nodes, the resources, the network and the client in the language `lang`."""
    separator = translate("sentence.join", lang)
    end = translate("sentence.end", lang)
    if all(node.state in ("off", "booting", "stopped") for node in view.nodes):
        # No node runs the cluster software, so only what actually runs can be described.
        names = format_list([node.name for node in view.nodes], lang)
        sentences = [translate("placement.sentence.no_cluster", lang, nodes=names)]
        sentences += [_describe_location(resource, lang) + end for resource in view.resources if resource.running]
        return join_sentences(sentences, lang)
    clauses = [_describe_node(node, lang) for node in view.nodes]
    for resource in view.resources:
        clauses += _describe_resource(resource, lang)
    clauses += _describe_network(view, lang)
    clauses += _describe_client(view, lang)
    return separator.join(clauses) + end


def _describe_node(node: NodeView, lang: str) -> str:
    dc = translate("placement.sentence.dc", lang) if node.dc else ""
    key = f"placement.state.{node.state}"  # Some state labels do not fit into a sentence.
    state = translate(key if has_message(key) else f"node.{node.state}", lang)
    return translate("placement.sentence.node", lang, node=node.name, state=state, dc=dc)


def _describe_resource(resource: ResourceView, lang: str) -> Iterator[str]:
    """Yield a clause for the location of a resource, and one for each notable condition."""
    yield _describe_location(resource, lang)
    for node, state in resource.classify_instances().items():
        if state == "untracked":
            yield translate("placement.sentence.untracked", lang, resource=resource.id, node=node)
        elif state == "running" and resource.roles[node] in ("Promoted", "Master"):
            yield translate("placement.sentence.promoted", lang, resource=resource.id, node=node)
    for node in sorted(resource.dead):
        key = "placement.sentence.ignored" if resource.failure_ignored else "placement.sentence.dead"
        yield translate(key, lang, resource=resource.id, node=node)
    for node in sorted(resource.blocked):
        yield translate("placement.sentence.blocked", lang, resource=resource.id, node=node)
    for node in sorted(resource.failed):
        yield translate("placement.sentence.failed_now", lang, resource=resource.id, node=node)
    for node, operation in sorted(resource.pending.items()):
        yield translate("placement.sentence.pending", lang, resource=resource.id, node=node, operation=operation)
    if not resource.managed:
        yield translate("placement.sentence.unmanaged", lang, resource=resource.id)
    if resource.orphan:
        yield translate("placement.sentence.orphan", lang, resource=resource.id)
    for node, count in sorted(resource.fail_counts.items()):
        yield _describe_failures(resource.id, node, count, lang)
    for node, constraint in sorted(resource.banned.items()):
        yield translate("placement.sentence.banned", lang, resource=resource.id, node=node, constraint=constraint)


def _describe_location(resource: ResourceView, lang: str) -> str:
    # Orphans cannot be observed directly, so use the state that the cluster reports.
    reported = resource.roles.keys() - resource.dead - resource.pending.keys()
    nodes = sorted(reported.union(resource.running))
    if not nodes:
        return translate("placement.sentence.stopped", lang, resource=resource.id)
    return translate("placement.sentence.runs", lang, resource=resource.id, nodes=format_list(nodes, lang))


def _describe_failures(resource: str, node: str, count: int, lang: str) -> str:
    if count >= INFINITY:
        return translate("placement.sentence.failed_permanently", lang, resource=resource, node=node)
    return translate("placement.sentence.failed", lang, resource=resource, node=node, count=count)


def _describe_network(view: ClusterView, lang: str) -> Iterator[str]:
    """Yield the clauses about cut links, partitions, fencing and quorum."""
    for host in view.hosts:
        for name in host.unreachable_from:
            if host.gateway:
                yield translate("placement.sentence.unreachable", lang, node=name)
            else:
                yield translate("placement.sentence.cut", lang, one=name, other=host.name)
    for first, second in view.cut_within_partitions:
        yield translate("placement.sentence.cut", lang, one=first, other=second)
    sides = label_sides(view)  # For example, {"node1": "A", "node2": "B"}.
    for side in dict.fromkeys(sides.values()):
        names = [name for name in sides if sides[name] == side]
        yield translate("placement.sentence.partition", lang, side=side, nodes=format_list(names, lang))
    for node in view.nodes:
        if node.fencing:
            yield translate("placement.sentence.fencing", lang, node=node.name)
    inquorate = [node.name for node in view.nodes if node.quorate is False]
    if inquorate:
        yield translate("placement.sentence.no_quorum", lang, nodes=format_list(inquorate, lang))


def _describe_client(view: ClusterView, lang: str) -> Iterator[str]:
    client = view.client
    if client is not None:
        key = "placement.sentence.client" if client.servers else "placement.sentence.client.no_server"
        servers = format_list(client.servers, lang)
        seen = describe_client_result(client.result, lang)
        yield translate(key, lang, address=client.address, seen=seen, servers=servers)


def describe_client_result(result: str, lang: str) -> str:
    """Return the localized text for a request result, or for the comma-separated results of an outage."""
    return format_list([translate(f"client.{word}", lang) for word in result.split(", ")], lang)


def describe_failcounts(
    timeline: Timeline, lang: str, blocks: Sequence[ServiceBlock] = (), steps: Sequence[TimelineStep] | None = None
) -> str:
    """Return the alternative text of the timeline, with some `blocks` and `steps` or else the default ones."""
    blocks = blocks or build_blocks(timeline)
    start = steps[0].time if steps else timeline.start
    clauses = _describe_steps(timeline, steps, lang)
    for block in blocks[:_MAX_DESCRIBED]:
        placement = build_placement(timeline, block.primitive).crop(start, timeline.end)
        clauses += _describe_lanes(block, placement, lang)
        clauses += _describe_outages(block.client, timeline.start, lang)
    omitted = blocks[_MAX_DESCRIBED:]
    if omitted:
        clauses.append(translate("plot.more_services", lang, number=len(omitted)))
    lane_by_node = {lane.node: lane for block in blocks for lane in block.lanes}  # Any lane has its node's states.
    not_always_online = [lane for lane in lane_by_node.values() if lane.state.values != ["online"]]
    clauses += _truncate([_describe_states(lane, lang) for lane in not_always_online], lang)
    return _join_clauses(translate("plot.failcounts.title", lang), clauses, lang)


def _describe_lanes(block: ServiceBlock, placement: StepSeries[PlacementSegment], lang: str) -> Iterator[str]:
    """Yield the clauses about the placement, the fail counts and the threshold of a service."""
    # `block.primitive` is the member that represents the service, or "" if there are no resources.
    own_lanes = [lane for lane in block.lanes if lane.resource == block.primitive]
    if not block.primitive or not own_lanes:
        return
    yield translate("plot.alt.placement", lang, resource=block.primitive, steps=_describe_placements(placement, lang))
    # The lanes with failures come first, so that they survive the truncation.
    lanes = sorted(block.lanes, key=lambda lane: not lane.has_failed)
    yield from _truncate([_describe_counts(lane, lang) for lane in lanes], lang)
    banned = [lane.node for lane in own_lanes if lane.is_banned.current]
    if banned:
        yield translate("plot.alt.banned", lang, resource=block.primitive, nodes=format_list(banned, lang))
    yield format_threshold(own_lanes[0].threshold.current, lang)


def _describe_states(lane: Lane, lang: str) -> str:
    states = [LANE_STATES[state].format_word(lang) for state in lane.state.values]
    return f"{lane.node}: {_join_steps(states)}"


def _describe_steps(timeline: Timeline, steps: Sequence[TimelineStep] | None, lang: str) -> list[str]:
    """Return a clause that lists the latest of some steps, by default those of the whole session, if there are any."""
    if steps is None:
        (steps,) = merge_repeats(timeline.steps)
    words = [str(label) for label in label_steps(steps, lang) if label.verb]
    earlier_count = sum(step.repeats for step in steps[:-_MAX_DESCRIBED_STEPS])
    if earlier_count:
        words[:-_MAX_DESCRIBED_STEPS] = [translate("plot.page.earlier", lang, count=earlier_count)]
    return [translate("plot.alt.actions", lang, steps=" → ".join(words))] if words else []


def _describe_counts(lane: Lane, lang: str) -> str:
    """Return a clause with the sequence of a lane's fail counts, in which expiries are marked."""
    steps = []
    for time, count in lane.fail_count.changes:
        text = format_score(count)
        if time in lane.expiries:
            text += f" ({translate('plot.action.expired', lang)})"
        steps.append(text)
    return translate("plot.alt.fail_count", lang, resource=lane.resource, node=lane.node, steps=_join_steps(steps))


def _describe_placements(series: StepSeries[PlacementSegment], lang: str) -> str:
    """Return the sequence of a resource's placements, as in "node1 → stopped → node2"."""
    steps = []
    for nodes, promoted in series.values:
        names = [translate("plot.history.promoted", lang, nodes=node) if node in promoted else node for node in nodes]
        steps.append(format_list(names, lang) or RESOURCE_STATES["stopped"].format_word(lang))
    return _join_steps(steps)


def _describe_outages(client: ClientSeries, start: float, lang: str) -> Iterator[str]:
    """Yield a clause with the durations of the finished outages, and one with the current status."""
    durations = []
    for outage in client.split_outages(start):
        if outage.end < inf:
            text = format_duration(outage.seconds, lang)
            is_conflict = outage.state == "conflict"
            durations.append(translate("duration.duplicated", lang, duration=text) if is_conflict else text)
    if durations:
        text = join_with_commas(_keep_latest(durations), lang)
        yield translate("plot.alt.outages", lang, durations=text)
    if client.status.current:  # The status is "" while the service is not offered.
        service = format_service(client.service, lang)
        reason = format_reason(client.reason.current, lang)
        yield translate(f"plot.alt.{client.get_state()}", lang, service=service, reason=reason)


def describe_history(timeline: Timeline, lang: str) -> str:
    """Return the alternative text of the placement-history plot."""
    clauses = []
    for name, series in build_placement_series(timeline).items():
        clauses.append(f"{name}: {_describe_placements(series, lang)}")
    clauses = _truncate(clauses, lang) or [translate("plot.history.empty", lang)]
    clauses += _describe_steps(timeline, None, lang)
    clauses += _describe_outages(build_client_series(timeline), timeline.start, lang)
    return _join_clauses(translate("plot.history.title", lang), clauses, lang)


def _join_steps(values: list[str]) -> str:
    return " → ".join(_keep_latest(values))


def _keep_latest(values: list[str]) -> list[str]:
    """Replace the beginning of a long list with an ellipsis."""
    if len(values) <= _MAX_DESCRIBED:
        return values
    return ["…", *values[-_MAX_DESCRIBED:]]


def _truncate(clauses: list[str], lang: str) -> list[str]:
    """Replace the end of a long list with the number of omitted clauses."""
    omitted = len(clauses) - _MAX_DESCRIBED
    if omitted <= 0:
        return clauses
    return [*clauses[:_MAX_DESCRIBED], translate("plot.more", lang, count=omitted)]


def _join_clauses(title: str, clauses: list[str], lang: str) -> str:
    details = translate("sentence.join", lang).join(filter(None, clauses)) or translate("plot.history.empty", lang)
    return translate("plot.alt_text", lang, title=title, details=details)
