"""Describe how the state after a sequence of steps differs from the state before it.

Every statement is read from the final state. Events affect only the wording, such as "moved" and "failed over".
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial
from itertools import combinations, takewhile
from typing import Final

from hasim.i18n.display import format_seconds
from hasim.simulator.stack import Simulation, World
from hasim.simulator.stack.corosync.totem import count_links, is_link_up
from hasim.simulator.stack.status.cluster_status import read_statuses
from hasim.views.captions.claims import CAUSE, HINT, MINOR, RESULT, START_KEYS, STEP, Claim
from hasim.views.captions.event_captions import caption_misplaced_server
from hasim.views.captions.narrative import Narrative
from hasim.views.cluster import MEMBER_STATES, ROLE_OPERATIONS, ClusterView, ResourceView
from hasim.views.service import measure_step_downtime

PROBLEM_KEYS: Final = (
    "result.split_brain",
    "result.multiple_active",
    "result.blocked",
    "result.awaiting_fencing",
    "result.undetected",
)
"""The results that need attention, which take precedence over moves."""
RUNNING_KEYS: Final = (*START_KEYS, "result.returned", "result.single")
SPREAD_KEYS: Final = ("result.single", "result.running")
"""The results with a separate message for resources that are on different nodes."""
DOWN_KEYS: Final = ("fault.power-off", "fault.broken", "fault.crash", "fenced", "reset")
"""The key prefixes of the events that stop a machine without warning."""
LOSS_KEYS: Final = (*DOWN_KEYS, "killed", "service.stopped")
"""The key prefixes of the events that end an instance without a stop operation."""
DAMAGE_KEYS: Final = ("double_mount", "data_diverged")
DAMAGE: Final = CAUSE + 1
"""The priority of data corruption, which is always the main result."""
PROMOTED_ROLES: Final = ("Promoted", "Master")
ResourceStatus = tuple[str, tuple[str, ...]]
"""A resource's status as a pair of a message key ("running" or "pending") and the nodes to which it applies."""


def list_results(episode: Narrative, narrative: Narrative) -> list[Claim]:
    """Return the results of the last episode of a narrative in chronological order.

    A resource that only an earlier episode changed is reported with its final state. Ongoing states are dated at the
    end of the last step.
    """
    results = [*_list_promotions(episode), *_list_resource_results(episode), *_list_node_results(episode)]
    if episode is not narrative:
        named = {name for result in results for name in result.resources}
        results += [
            replace(_restate_earlier(item), time=narrative.last.time)
            for item in _list_resource_results(narrative)
            if item.priority > MINOR and named.isdisjoint(item.resources)
        ]
    damage = {(claim.key, claim.nodes): claim for claim in narrative.claims if claim.key in DAMAGE_KEYS}
    results += [replace(claim, priority=DAMAGE) for claim in damage.values()]
    if narrative.claims and (misplaced := caption_misplaced_server(narrative.last)):
        results = [*(item for item in results if item.key not in ("started", "result.running")), misplaced]
    # Clones and fence devices are mentioned only if nothing else has changed.
    results = [claim for claim in results if claim.priority > MINOR] or results
    if not results and _has_spare_link(episode):
        return [Claim("result.redundant", HINT, time=narrative.last.time)]
    if not results and _has_placement_stayed(narrative):
        return [Claim("result.unchanged", HINT, time=narrative.last.time)]
    return sorted(results, key=lambda claim: claim.time)


def restate_start(result: Claim) -> Claim:
    """Reduce a start that the stated causes did not lead to, to the fact that the resource is running."""
    if result.key not in RUNNING_KEYS:
        return result
    return replace(result, key="result.running.spread" if result.is_spread else "result.running")


def unify_moves(results: Sequence[Claim]) -> list[Claim]:
    """Restate live migrations and the other moves to the same nodes as plain moves, so that they share one clause."""
    keys = ("migrated", "moved", "failed_over")
    migrated, moved, failed_over = ({item.nodes for item in results if item.key == key} for key in keys)
    shared = migrated & (moved | failed_over)
    return [replace(item, key="moved") if item.key in keys and item.nodes in shared else item for item in results]


def _restate_earlier(result: Claim) -> Claim:
    """Reword the result of an earlier episode so that it does not read as a result of the last one."""
    return replace(result, key="result.inactive.still") if result.key == "result.inactive" else restate_start(result)


def merge_results(results: Sequence[Claim], *, across_nodes: bool) -> list[Claim]:
    """Merge equivalent results for the same nodes or, with `across_nodes`, for any nodes."""
    groups: dict[object, list[Claim]] = {}
    for result in results:
        any_nodes = across_nodes and result.key not in DAMAGE_KEYS
        groups.setdefault((result.key, any_nodes or result.nodes), []).append(result)
    merged = []
    for group in groups.values():
        is_spread = any(result.nodes != group[0].nodes for result in group)
        merged.append(
            replace(
                group[-1],
                key=group[0].key + (".spread" if is_spread and group[0].key in SPREAD_KEYS else ""),
                resources=tuple(dict.fromkeys(name for result in group for name in result.resources)),
                nodes=tuple(dict.fromkeys(node for result in group for node in result.nodes)),
                is_spread=is_spread,
            )
        )
    return sorted(merged, key=lambda claim: claim.time)


def _find_unclean_nodes(world: World) -> set[str]:
    return {
        name for status in read_statuses(world).values() for name, state in status.nodes.items() if state == "unclean"
    }


def _classify_resource(resource: ResourceView, view: ClusterView, unclean: set[str]) -> ResourceStatus:
    states = resource.classify_instances()
    active = tuple(node for node, state in states.items() if node in resource.running or state == "running")
    dead = tuple(node for node, state in states.items() if state == "dead")
    if not ROLE_OPERATIONS.isdisjoint(resource.pending.values()):
        return "pending", active
    if resource.cloned:
        return "running", active
    if len(active) > 1:
        partitions = {node.partition for node in view.nodes if node.name in active}
        return "result.split_brain" if len(partitions - {0}) > 1 else "result.multiple_active", active
    if failed := tuple(sorted(node for node in resource.blocked if resource.fail_counts.get(node))):
        return "result.blocked", failed
    if active:
        return "running", active
    if waiting := tuple(node for node in dead if node in unclean):
        return "result.awaiting_fencing", waiting
    return "result.undetected" if dead else "result.inactive", ()


def _list_resource_results(narrative: Narrative) -> Iterator[Claim]:
    """Yield one claim for each resource whose status changed or that was started."""
    first, last = narrative.first, narrative.last
    was_unclean, unclean = _find_unclean_nodes(narrative.before), _find_unclean_nodes(narrative.steps[-1].world)
    before = {resource.id: _classify_resource(resource, first, was_unclean) for resource in first.resources}
    starts: dict[str, list[Claim]] = {}
    for claim in narrative.claims:
        if claim.key in START_KEYS:
            starts.setdefault(claim.resources[0], []).append(claim)
    members = {node.name for node in last.nodes if node.state in MEMBER_STATES}
    for resource in last.resources:
        name, (key, nodes) = resource.id, _classify_resource(resource, last, unclean)
        old_key, old_nodes = before.get(name, ("result.inactive", ()))
        if key == "pending" or ((key, nodes) == (old_key, old_nodes) and name not in starts):
            continue
        own_starts = starts.get(name, [])
        time = own_starts[-1].time if own_starts and key == "running" else last.time
        make = partial(Claim, resources=(name,), time=time)
        if narrative.context.is_background(name) or resource.cloned:
            started = {node for start in own_starts for node in start.nodes}
            if here := tuple(node for node in nodes if node in started and node in resource.running):
                is_restart = not resource.cloned and {start.key for start in own_starts} == {"restarted"}
                yield make("restarted" if is_restart and here == old_nodes else "started", MINOR, nodes=here)
            elif stopped := tuple(node for node in old_nodes if node in members and node not in nodes):
                yield make("result.stopped", MINOR, nodes=stopped)
        elif key != "running":
            yield make(key, CAUSE if key in PROBLEM_KEYS else RESULT, nodes=nodes)
        elif old_key in ("result.split_brain", "result.multiple_active"):
            # If the cluster stopped nothing, the stated causes may be unrelated to the end of the other instance.
            has_ended = any(claim.key == "stops" or claim.key.startswith(LOSS_KEYS) for claim in narrative.claims)
            yield make("result.single" if has_ended else "result.running", RESULT, nodes=nodes)
        elif nodes == old_nodes and _was_duplicated(narrative, own_starts, nodes):
            yield make("result.single", RESULT, nodes=nodes)
        elif own_starts or nodes != old_nodes:
            start_key = "started" if old_key == "result.inactive" else _name_start(own_starts, nodes == old_nodes)
            is_elsewhere = old_key == "running" and nodes != old_nodes
            yield make("started" if start_key == "restarted" and is_elsewhere else start_key, RESULT, nodes=nodes)


def _was_duplicated(narrative: Narrative, starts: Sequence[Claim], home: tuple[str, ...]) -> bool:
    """Return whether a resource also ran elsewhere for a while, but never moved away from its node."""
    elsewhere = [start for start in starts if start.nodes != home]
    if not elsewhere or len(elsewhere) == len(starts):
        return bool(elsewhere)
    earlier = (claim for claim in narrative.claims if claim.nodes == home and claim.time <= elsewhere[-1].time)
    return not any(
        claim.key.startswith(DOWN_KEYS) or (claim.key, claim.resources) == ("stops", starts[0].resources)
        for claim in earlier
    )


def _name_start(starts: Sequence[Claim], is_same_node: bool) -> str:
    """Return the message key for a resource that is running after these starts."""
    if is_same_node:
        return "restarted" if {start.key for start in starts} <= {"restarted", "started"} else "result.returned"
    # An earlier failover may have led to another node.
    latest = takewhile(lambda start: start.nodes == starts[-1].nodes, reversed(starts))
    keys = {"failed_over" if start.key == "also_started" else start.key for start in latest}
    return next((key for key in ("failed_over", "moved", "migrated", "restarted") if key in keys), "started")


def _list_promotions(narrative: Narrative) -> Iterator[Claim]:
    """Yield the instances that were promoted and still have that role."""
    promoted = {(*item.resources, *item.nodes): item for item in narrative.claims if item.key == "promoted"}
    for instance in narrative.last.instances:
        claim = promoted.get((instance.resource.id, instance.node.name))
        if claim is not None and instance.state == "running" and instance.role in PROMOTED_ROLES:
            yield claim


def _list_node_results(narrative: Narrative) -> Iterator[Claim]:
    """Yield the nodes that joined, rebooted, became UNCLEAN or ended up without quorum."""

    def find_nodes(*keys: str) -> set[str]:
        return {node for claim in narrative.claims if claim.key in keys for node in claim.nodes}

    def find_time(*keys: str) -> int:
        return max((claim.time for claim in narrative.claims if claim.key in keys), default=narrative.before.time)

    nodes, old = narrative.last.nodes, {node.name: node for node in narrative.first.nodes}
    members = [node for node in nodes if node.state in MEMBER_STATES and node.quorate is not None]
    arrived = find_nodes("joined", "cluster_formed")
    joined = tuple(
        node.name
        for node in members
        if node.name in arrived and any(other is not node and other.partition == node.partition for other in members)
    )
    if joined:
        is_whole = len(joined) == len(members) and not any(node.partition for node in members)
        yield Claim(
            "cluster_formed" if is_whole else "joined", STEP, nodes=joined, time=find_time("joined", "cluster_formed")
        )
    rebooted = find_nodes("rebooted") - set(joined)
    if up := tuple(node.name for node in nodes if node.name in rebooted and node.state not in ("off", "booting")):
        yield Claim("rebooted", HINT, nodes=up, time=find_time("rebooted"))
    unclean = _find_unclean_nodes(narrative.steps[-1].world) - _find_unclean_nodes(narrative.before)
    # The resources on these nodes are reported as waiting instead.
    unclean -= {item.node.name for item in narrative.last.instances if not item.resource.cloned}
    # A running node in another partition appears UNCLEAN only to the nodes outside that partition.
    if absent := tuple(node.name for node in nodes if node.name in unclean and node.quorate is None):
        yield Claim("result.unclean", HINT, nodes=absent, time=narrative.last.time)
    inquorate = tuple(node.name for node in nodes if node.quorate is False)
    if any(name not in old or old[name].quorate is not False for name in inquorate):
        restarted = find_nodes(
            "rebooted", "fault.power-on", "machine.restarted", "software.started", "software.restarted"
        )
        has_lost = all(name in old and old[name].quorate and name not in restarted | arrived for name in inquorate)
        if has_lost:
            yield Claim(
                "quorum.lost",
                RESULT,
                nodes=inquorate,
                time=find_time("contact_lost", "node_left", "split", "split.multiple"),
            )
        else:
            yield Claim("result.quorum", STEP, nodes=inquorate, time=narrative.last.time)


def _has_spare_link(narrative: Narrative) -> bool:
    """Return whether a link has failed and Corosync still reaches every node."""
    faults = [claim.key for claim in narrative.claims if claim.key.endswith(".link")]
    if not faults or faults[-1] not in ("fault.cut.link", "fault.unplug.link"):
        return False
    sim = Simulation(narrative.steps[-1].world)
    nodes = [node.name for node in narrative.last.nodes if node.quorate is not None]
    return len(nodes) > 1 and all(
        any(is_link_up(sim, node, other, link) for link in range(count_links(sim, node)))
        for node, other in combinations(nodes, 2)
    )


def _has_placement_stayed(narrative: Narrative) -> bool:
    """Return whether running resources stayed in place despite an event that could have moved them."""
    keys = {claim.key for claim in narrative.claims}
    could_move = any(
        key.startswith(
            ("fault", "move_requested", "ban", "ban_removed", "cleared", "cleanup", "constraint", "node.standby")
        )
        for key in keys
    )
    before, after = (
        {resource.id: resource.running for resource in view.resources if not resource.cloned}
        for view in (narrative.first, narrative.last)
    )
    is_busy = any(instance.state == "pending" for instance in narrative.last.instances)
    is_unchanged = before == after and keys.isdisjoint((*START_KEYS, "stops")) and not is_busy
    return could_move and is_unchanged and any(after.values())


def find_client_impact(narrative: Narrative, *, with_downtime: bool) -> Claim | None:
    """Return the remark that gives the duration of the client's outage, or states that the outage is ongoing."""
    old, new = narrative.first.client, narrative.last.client
    if new is None or new.misplaced:
        return None
    if any(instance.state == "dead" for instance in narrative.last.instances):
        return Claim("impact.workers", HINT) if new.is_served_by_workers else None
    if not new.served:
        return None if len(new.servers) > 1 else Claim("impact.down", HINT)
    if old is not None and not old.served:
        return Claim("impact.restored", HINT)
    seconds = measure_step_downtime(narrative.before, narrative.steps) if old and with_downtime else 0
    return Claim("impact.downtime", HINT, values={"seconds": format_seconds(seconds)}) if seconds else None
