"""Describe how the state after a sequence of steps differs from the state before it.

Every statement is read from the final state. The outcomes of the episodes decide the wording of a start.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial
from itertools import combinations, takewhile
from typing import Final, Literal, NamedTuple, cast

from hasim.i18n.display import format_seconds
from hasim.simulator.stack import Simulation, World
from hasim.simulator.stack.corosync.totem import count_links, is_link_up
from hasim.simulator.stack.settle import is_only_monitoring
from hasim.simulator.stack.status.cluster_status import read_statuses
from hasim.views.captions.claims import CAUSE, HINT, MINOR, RESULT, START_KEYS, STEP, Claim
from hasim.views.captions.event_captions import caption_misplaced_server
from hasim.views.captions.keys import ClaimFamily, ClaimKey
from hasim.views.captions.narrative import Narrative
from hasim.views.cluster import MEMBER_STATES, PROMOTED_ROLES, ROLE_OPERATIONS, ClusterView, ResourceView
from hasim.views.service import is_website_down, measure_step_downtime

PROBLEM_KEYS: Final[tuple[ClaimKey, ...]] = (
    "result.split_brain",
    "result.multiple_active",
    "result.blocked",
    "result.awaiting_fencing",
    "result.unrecovered",
    "result.undetected",
)
"""The results that need attention, which take precedence over moves."""
RUNNING_KEYS: Final[tuple[ClaimKey, ...]] = (*START_KEYS, "result.returned", "result.single", "result.one_of_two")
SPREAD_KEYS: Final[tuple[ClaimKey, ...]] = ("result.single", "result.running")
"""The results with a separate message for resources that are on different nodes."""
DOWN_KEYS: Final[tuple[ClaimFamily, ...]] = ("fault.power-off", "fault.broken", "fault.crash", "fenced", "reset")
"""The keys and families of the events that stop a machine without warning."""
LOSS_KEYS: Final[tuple[ClaimFamily, ...]] = (*DOWN_KEYS, "killed", "crashed", "service.stopped")
"""The keys and families of the events that end an instance without a stop operation."""
DAMAGE_KEYS: Final[tuple[ClaimKey, ...]] = ("double_mount", "data_diverged")
DAMAGE: Final = CAUSE + 1
"""The priority of data corruption, which is always the main result."""
_DUPLICATE_KEYS: Final[tuple[ClaimKey, ...]] = ("result.split_brain", "result.multiple_active")
_MAY_MOVE_KEYS: Final[tuple[ClaimFamily, ...]] = (
    "fault",
    "move_requested",
    "ban",
    "ban_removed",
    "cleared",
    "cleanup",
    "fail_count_set",
    "expired",
    "constraint",
    "node.standby.on",
    "node.standby.off",
)
"""The keys and families of the events after which a resource may move."""
_JOIN_KEYS: Final[tuple[ClaimKey, ...]] = ("joined", "cluster_formed")
_RECOVERY_KEYS: Final[tuple[ClaimKey, ...]] = (
    "cleanup",
    "cleanup.count",
    "expired",
    "move_requested",
    "cleared",
    "role.started",
    "node.standby.off",
    "joined",
    "fault.host-up",
    "fault.host-up.gateway",
    "fault.host-up.qdevice",
    "fault.reachable",
    "fault.reachable.gateway",
    "fault.disk-found",
)
_RESTART_KEYS: Final[tuple[ClaimKey, ...]] = (
    "rebooted",
    "fault.power-on",
    "machine.restarted",
    "software.started",
    "software.restarted",
)


class ResourceStatus(NamedTuple):
    """A resource's status: "running", "pending" or a message key, and the nodes to which it applies."""

    key: ClaimKey | Literal["running", "pending"]
    nodes: tuple[str, ...] = ()


def list_results(episode: Narrative, narrative: Narrative) -> list[Claim]:
    """Return the results of the last episode of a narrative in chronological order.

    A resource that only an earlier episode changed is reported with its final state. Ongoing states are dated at the
    end of the last step.
    """
    results = [*_list_promotions(episode), *_list_resource_results(episode), *_list_node_results(episode)]
    if episode is not narrative:  # There were earlier episodes.
        results = _restate_omitted_starts(results, episode, narrative)
        named = {name for result in results for name in result.resources}
        for earlier in _list_resource_results(narrative):
            if earlier.priority > MINOR and named.isdisjoint(earlier.resources):
                results.append(replace(_restate_earlier(earlier), time=narrative.last.time))
    results += _list_damage(narrative)
    misplaced = caption_misplaced_server(narrative.last) if narrative.claims else None
    if misplaced:
        # That the web server runs apart from its address replaces the plain statements that something runs.
        results = [result for result in results if result.key not in ("started", "result.running")]
        results.append(misplaced)
    # If no service has changed, report those that are still down.
    if all(result.priority < RESULT for result in results):
        results += _list_lasting_outages(episode)
    if not results:
        return _explain_no_change(episode, narrative)
    # Clones and fence devices are mentioned only if nothing else has changed.
    major = [result for result in results if result.priority > MINOR]
    return sorted(major or results, key=lambda claim: claim.time)


def _restate_omitted_starts(results: list[Claim], episode: Narrative, narrative: Narrative) -> list[Claim]:
    """Reword the starts that came before the first cause of the last episode, and so are not among its claims."""
    omitted = {claim.resources for claim in narrative.claims if claim.key in START_KEYS}
    omitted -= {claim.resources for claim in episode.claims if claim.key in START_KEYS}
    return [restate_start(each) if each.key == "started" and each.resources in omitted else each for each in results]


def _list_damage(narrative: Narrative) -> list[Claim]:
    """Return the last claim of each kind of data corruption on each set of nodes."""
    latest = {(claim.key, claim.nodes): claim for claim in narrative.claims if claim.key in DAMAGE_KEYS}
    return [replace(claim, priority=DAMAGE) for claim in latest.values()]


def _list_lasting_outages(episode: Narrative) -> Iterator[Claim]:
    """Yield the services that remain stopped after an attempt to recover them, a repair, or the return of a node."""
    attempts = [claim for claim in episode.claims if claim.key in _RECOVERY_KEYS]
    # While the cluster is still busy, a service may yet start.
    if not attempts or not is_only_monitoring(Simulation(episode.steps[-1].world)):
        return
    unclean = _find_unclean_nodes(episode.steps[-1].world)
    for resource in episode.last.resources:
        names = {resource.id, *resource.parents}
        # An attempt that names no resource, such as the return of a node, concerns all of them.
        is_concerned = any(not claim.resources or names.intersection(claim.resources) for claim in attempts)
        if resource.running or resource.is_helper or not is_concerned:
            continue
        status = _classify_resource(resource, episode.last, unclean)
        if status.key == "result.awaiting_fencing":
            yield Claim(status.key, RESULT, resources=(resource.id,), nodes=status.nodes, time=episode.last.time)
        elif not resource.roles:  # Otherwise, the cluster believes that it runs.
            yield Claim("result.inactive.still", RESULT, resources=(resource.id,), time=episode.last.time)


def _explain_no_change(episode: Narrative, narrative: Narrative) -> list[Claim]:
    """Return a claim that nothing has changed, if a change was to be expected."""
    if _has_spare_link(episode):
        return [Claim("result.redundant", HINT, time=narrative.last.time)]
    if _has_placement_stayed(narrative):
        return [Claim("result.unchanged", HINT, time=narrative.last.time)]
    return []


def restate_start(result: Claim) -> Claim:
    """Reword a start as "is running", so that it does not read as a result of the stated causes."""
    if result.key not in RUNNING_KEYS:
        return result
    return replace(result, key="result.running.spread" if result.is_spread else "result.running")


def unify_moves(results: Sequence[Claim]) -> list[Claim]:
    """Restate live migrations and the other moves to the same nodes as plain moves, so that they share one clause."""
    migration_targets = {result.nodes for result in results if result.key == "migrated"}
    other_targets = {result.nodes for result in results if result.key in ("moved", "failed_over")}
    shared_targets = migration_targets & other_targets
    unified = []
    for result in results:
        if result.key in ("migrated", "failed_over") and result.nodes in shared_targets:
            unified.append(replace(result, key="moved"))
        else:
            unified.append(result)
    return unified


def _restate_earlier(result: Claim) -> Claim:
    """Reword the result of an earlier episode so that it does not read as a result of the last one."""
    return replace(result, key="result.inactive.still") if result.key == "result.inactive" else restate_start(result)


def merge_results(results: Sequence[Claim], *, across_nodes: bool) -> list[Claim]:
    """Merge equivalent results for the same nodes or, with `across_nodes`, for any nodes."""
    groups: dict[object, list[Claim]] = {}
    for result in results:
        ignores_nodes = across_nodes and result.key not in DAMAGE_KEYS
        nodes = () if ignores_nodes else result.nodes
        groups.setdefault((result.key, nodes), []).append(result)
    return sorted(map(_merge_group, groups.values()), key=lambda claim: claim.time)


def _merge_group(group: Sequence[Claim]) -> Claim:
    """Return one claim with the resources and nodes of results that have the same key."""
    key = group[0].key
    # A spread claim does not name the nodes, because each resource is on only some of them.
    is_spread = any(result.nodes != group[0].nodes for result in group)
    if is_spread and key in SPREAD_KEYS:
        key = cast("ClaimKey", f"{key}.spread")
    resources = dict.fromkeys(name for result in group for name in result.resources)
    nodes = dict.fromkeys(node for result in group for node in result.nodes)
    return replace(group[-1], key=key, resources=tuple(resources), nodes=tuple(nodes), is_spread=is_spread)


def _find_unclean_nodes(world: World) -> set[str]:
    """Return the nodes that any node reports as UNCLEAN."""
    unclean: set[str] = set()
    for status in read_statuses(world).values():
        unclean.update(name for name, state in status.nodes.items() if state == "unclean")
    return unclean


def _classify_resource(resource: ResourceView, view: ClusterView, unclean: set[str]) -> ResourceStatus:
    """Return the first status that applies: pending, a clone, duplicated, blocked, running, or running nowhere.

    `unclean` are the nodes that are UNCLEAN in `view`.
    """
    states = resource.classify_instances()
    active = tuple(node for node, state in states.items() if node in resource.running or state == "running")
    is_changing_role = any(operation in ROLE_OPERATIONS for operation in resource.pending.values())
    if is_changing_role:
        return ResourceStatus("pending", active)
    if resource.cloned:
        return ResourceStatus("running", active)
    if len(active) > 1:
        is_split = _count_partitions(view, active) > 1
        return ResourceStatus("result.split_brain" if is_split else "result.multiple_active", active)
    failed = sorted(node for node in resource.blocked if resource.fail_counts.get(node))
    if failed:
        return ResourceStatus("result.blocked", tuple(failed))
    if active:
        return ResourceStatus("running", active)
    # It runs nowhere. On the dead nodes, the cluster still believes that it does.
    dead = [node for node, state in states.items() if state == "dead"]
    if dead and _is_left_down(resource, view, unclean):
        return ResourceStatus("result.unrecovered")
    return _classify_absence(dead, unclean)


def _is_left_down(resource: ResourceView, view: ClusterView, unclean: set[str]) -> bool:
    """Return whether detection or fencing alone may not bring a dead resource back."""
    has_quorum = any(node.quorate for node in view.nodes)
    return resource.is_unmanaged or resource.failure_ignored or (bool(unclean) and not has_quorum)


def _count_partitions(view: ClusterView, names: Sequence[str]) -> int:
    """Return the number of partitions that contain the nodes, or 0 if the cluster is not split."""
    return len({node.partition for node in view.nodes if node.name in names and node.partition})


def _classify_absence(dead: Sequence[str], unclean: set[str]) -> ResourceStatus:
    """Return the status of a resource that runs nowhere, although the cluster believes it to run on `dead`."""
    waiting = tuple(node for node in dead if node in unclean)
    if waiting:
        return ResourceStatus("result.awaiting_fencing", waiting)
    return ResourceStatus("result.undetected" if dead else "result.inactive")


def list_states(world: World, view: ClusterView) -> list[Claim]:
    """Return where each service other than a clone runs, or why it does not. `view` is that of `world`."""
    unclean = _find_unclean_nodes(world)
    states = []
    for resource in view.resources:
        status = _classify_resource(resource, view, unclean)
        if not (resource.is_helper or resource.cloned or status.key == "pending"):
            key = "result.running" if status.key == "running" else status.key
            states.append(Claim(key, RESULT, resources=(resource.id,), nodes=status.nodes))
    return merge_results(states, across_nodes=True)


def _list_resource_results(narrative: Narrative) -> Iterator[Claim]:
    """Yield one claim for each resource whose status changed or that was started."""
    first = narrative.first
    last = narrative.last
    was_unclean = _find_unclean_nodes(narrative.before)
    unclean = _find_unclean_nodes(narrative.steps[-1].world)
    old_statuses = {resource.id: _classify_resource(resource, first, was_unclean) for resource in first.resources}
    starts_by_resource: dict[str, list[Claim]] = {}
    for claim in narrative.claims:
        if claim.key in START_KEYS:
            starts_by_resource.setdefault(claim.resources[0], []).append(claim)

    for resource in last.resources:
        old = old_statuses.get(resource.id, ResourceStatus("result.inactive"))
        new = _classify_resource(resource, last, unclean)
        starts = starts_by_resource.get(resource.id, [])
        if new.key == "pending" or (new == old and not starts):
            continue
        # A start is dated when it happened, and any other state at the end.
        time = starts[-1].time if starts and new.key == "running" else last.time
        create_claim = partial(Claim, resources=(resource.id,), time=time)
        # Clones and fence devices get the lowest priority, and problems such as a split brain the highest.
        if narrative.context.is_background(resource.id) or resource.cloned:
            change = _find_background_change(resource, old, new, starts, last)
            if change:
                yield create_claim(cast("ClaimKey", change.key), priority=MINOR, nodes=change.nodes)
        elif new.key in PROBLEM_KEYS:
            yield create_claim(new.key, priority=CAUSE, nodes=new.nodes)
        elif key := _name_change(narrative, old, new, starts):
            yield create_claim(key, priority=RESULT, nodes=new.nodes)


def _find_background_change(
    resource: ResourceView, old: ResourceStatus, new: ResourceStatus, starts: Sequence[Claim], view: ClusterView
) -> ResourceStatus | None:
    """Return where a clone or fence device has started or, failing that, on which members it has stopped."""
    start_nodes = {node for start in starts for node in start.nodes}
    started_on = tuple(node for node in new.nodes if node in start_nodes and node in resource.running)
    if started_on:
        has_only_restarts = all(start.key == "restarted" for start in starts)
        is_restart = has_only_restarts and not resource.cloned and started_on == old.nodes
        return ResourceStatus("restarted" if is_restart else "started", started_on)
    return _find_stops(old, new, view)


def _find_stops(old: ResourceStatus, new: ResourceStatus, view: ClusterView) -> ResourceStatus | None:
    """Return the cluster members on which a resource no longer runs, if there are any."""
    members = {node.name for node in view.nodes if node.state in MEMBER_STATES}
    stopped_on = tuple(node for node in old.nodes if node in members and node not in new.nodes)
    return ResourceStatus("result.stopped", stopped_on) if stopped_on else None


def _name_change(narrative: Narrative, old: ResourceStatus, new: ResourceStatus, starts: Sequence[Claim]) -> ClaimKey:
    """Return the message key for a resource that went from `old` to `new`, or "" if there is nothing to say.

    "result.single" says that a duplicate has ended, and "result.returned" that the resource moved away and back.
    """
    if new.key != "running":  # Any other status is a message key already.
        return cast("ClaimKey", new.key)
    if old.key in _DUPLICATE_KEYS:
        # If the cluster stopped nothing, the stated causes may be unrelated to the end of the other instance.
        has_ended = any(claim.matches(("stops", *LOSS_KEYS)) for claim in narrative.claims)
        return "result.single" if has_ended else "result.running"

    # It runs now, and did not run twice at the beginning.
    if new.nodes == old.nodes:
        if _was_duplicated(narrative, starts, new.nodes):
            return "result.single"
        if any(start.nodes != new.nodes for start in starts):
            return "result.returned"
    # After starts on node1, node2 and node2, the second brought it to its final node. The third was only a restart.
    arrivals = list(takewhile(lambda start: start.nodes == new.nodes, reversed(starts)))
    if not arrivals:
        return "" if new.nodes == old.nodes else "started"
    first_arrival = arrivals[-1]
    if old.key != "result.inactive":
        return first_arrival.key
    return "result.one_of_two" if _has_replaced_two_copies(narrative, starts) else "started"


def _has_replaced_two_copies(narrative: Narrative, starts: Sequence[Claim]) -> bool:
    """Return whether the only start of a resource came after the cluster had stopped it on two nodes."""
    start, *later = starts
    stops = [claim for claim in narrative.claims if claim.key == "stops" and claim.resources == start.resources]
    return not later and len({claim.nodes for claim in stops if claim.time < start.time}) == 2


def _was_duplicated(narrative: Narrative, starts: Sequence[Claim], home: tuple[str, ...]) -> bool:
    """Return whether a resource also ran elsewhere for a while, but never moved away from its node.

    `home` is where it runs both before and after the narrative, and `starts` are its starts in between.
    """
    elsewhere = [start for start in starts if start.nodes != home]
    if not elsewhere:
        return False
    if len(elsewhere) == len(starts):
        return True  # It is at home without having started there, so it has never left.
    # It started at home, too. It has moved if it stopped there, or its node went down, before its last start elsewhere.
    for claim in narrative.claims:
        if claim.nodes == home and claim.time <= elsewhere[-1].time:
            is_stop = claim.key == "stops" and claim.resources == starts[0].resources
            if is_stop or claim.matches(DOWN_KEYS):
                return False
    return True


def _list_promotions(narrative: Narrative) -> Iterator[Claim]:
    """Yield the instances that were promoted and still have that role."""
    promoted = {(*item.resources, *item.nodes): item for item in narrative.claims if item.key == "promoted"}
    for instance in narrative.last.instances:
        claim = promoted.get((instance.resource.id, instance.node.name))
        if claim is not None and instance.state == "running" and instance.role in PROMOTED_ROLES:
            yield claim


def _list_node_results(narrative: Narrative) -> Iterator[Claim]:
    """Yield the nodes that joined, rebooted, became UNCLEAN or ended up without quorum."""
    joined = _find_joins(narrative)
    rebooted = _find_claimed_nodes(narrative, "rebooted")
    if joined:
        yield joined
        rebooted -= set(joined.nodes)
    up = tuple(node.name for node in narrative.last.nodes if node.is_up and node.name in rebooted)
    if up:
        yield Claim("rebooted", HINT, nodes=up, time=_find_last_time(narrative, "rebooted"))
    unclean = _list_newly_unclean(narrative)
    if unclean:
        yield Claim("result.unclean", HINT, nodes=unclean, time=narrative.last.time)
    quorum_loss = _find_quorum_loss(narrative)
    if quorum_loss:
        yield quorum_loss


def _find_claimed_nodes(narrative: Narrative, *keys: ClaimKey) -> set[str]:
    """Return the nodes of all claims that have one of the keys."""
    return {node for claim in narrative.claims if claim.key in keys for node in claim.nodes}


def _find_last_time(narrative: Narrative, *keys: ClaimKey) -> int:
    """Return the time of the last claim that has one of the keys, or else the start of the narrative."""
    return max((claim.time for claim in narrative.claims if claim.key in keys), default=narrative.before.time)


def _find_joins(narrative: Narrative) -> Claim | None:
    """Return the claim for the nodes that joined and still share a partition with another member, if any."""
    # `quorate` is None for a node that reports no status of its own.
    members = [node for node in narrative.last.nodes if node.state in MEMBER_STATES and node.quorate is not None]
    partitions = [node.partition for node in members]
    arrived = _find_claimed_nodes(narrative, *_JOIN_KEYS)
    joined = tuple(node.name for node in members if node.name in arrived and partitions.count(node.partition) > 1)
    if not joined:
        return None
    is_split = any(partitions)  # The numbers are 0 unless the cluster is split.
    is_whole = len(joined) == len(members) and not is_split
    time = _find_last_time(narrative, *_JOIN_KEYS)
    return Claim("cluster_formed" if is_whole else "joined", STEP, nodes=joined, time=time)


def _list_newly_unclean(narrative: Narrative) -> tuple[str, ...]:
    """Return the absent nodes that became UNCLEAN and that no other result mentions."""
    unclean = _find_unclean_nodes(narrative.steps[-1].world) - _find_unclean_nodes(narrative.before)
    # The resources on these nodes are reported as waiting instead.
    unclean -= {item.node.name for item in narrative.last.instances if not item.resource.cloned}
    # A running node in another partition appears UNCLEAN only to the nodes outside that partition.
    return tuple(node.name for node in narrative.last.nodes if node.name in unclean and node.quorate is None)


def _find_quorum_loss(narrative: Narrative) -> Claim | None:
    """Return the claim for the nodes without quorum, unless they all lacked it before."""
    # None, unlike False, means that the node reported no status.
    was_quorate = {node.name: node.quorate for node in narrative.first.nodes}
    inquorate = tuple(node.name for node in narrative.last.nodes if node.quorate is False)
    if all(was_quorate.get(name) is False for name in inquorate):  # This includes the case that there are none.
        return None
    # A node that has just started has not lost quorum. It has yet to gain it.
    newcomers = _find_claimed_nodes(narrative, *_RESTART_KEYS, *_JOIN_KEYS)
    if all(was_quorate.get(name) and name not in newcomers for name in inquorate):
        time = _find_last_time(narrative, "contact_lost", "node_left", "split", "split.multiple")
        return Claim("quorum.lost", RESULT, nodes=inquorate, time=time)
    return Claim("result.quorum", STEP, nodes=inquorate, time=narrative.last.time)


def _has_spare_link(narrative: Narrative) -> bool:
    """Return whether a link has failed and Corosync still reaches every node."""
    # These keys end in ".link" only in a cluster with two links. They include repairs, so the last one decides.
    link_changes = [claim.key for claim in narrative.claims if claim.key.endswith(".link")]
    if not link_changes or link_changes[-1] not in ("fault.cut.link", "fault.unplug.link"):
        return False
    sim = Simulation(narrative.steps[-1].world)
    running_nodes = [node.name for node in narrative.last.nodes if node.quorate is not None]
    for node, other in combinations(running_nodes, 2):
        if not any(is_link_up(sim, node, other, link) for link in range(count_links(sim, node))):
            return False
    return len(running_nodes) > 1


def _has_placement_stayed(narrative: Narrative) -> bool:
    """Return whether running resources stayed in place despite an event that could have moved them."""
    keys = {claim.key for claim in narrative.claims}
    could_move = any(claim.matches(_MAY_MOVE_KEYS) for claim in narrative.claims)
    before = {resource.id: resource.running for resource in narrative.first.resources if not resource.cloned}
    after = {resource.id: resource.running for resource in narrative.last.resources if not resource.cloned}
    is_busy = any(instance.state == "pending" for instance in narrative.last.instances)
    is_unchanged = before == after and keys.isdisjoint((*START_KEYS, "stops")) and not is_busy
    return could_move and is_unchanged and any(after.values())


def find_client_impact(narrative: Narrative, *, with_downtime: bool) -> Claim | None:
    """Return the remark that gives the duration of the client's outage, or states that the outage is ongoing."""
    old_client = narrative.first.client
    new_client = narrative.last.client
    if new_client is None or new_client.misplaced:  # A misplaced web server is reported as a result.
        return None
    if any(instance.state == "dead" for instance in narrative.last.instances):
        # The cluster has yet to react, so only say whether child processes still answer.
        return Claim("impact.workers", HINT) if new_client.is_served_by_workers else None
    if not new_client.served:
        # An address on several nodes is a conflict rather than a plain outage.
        has_several_servers = len(new_client.servers) > 1
        return None if has_several_servers else Claim("impact.down", HINT)

    # The client is served now, but a website that runs twice still counts as down.
    has_copy = any(len(resource.running) > 1 and not resource.cloned for resource in narrative.last.resources)
    if has_copy and is_website_down(narrative.steps[-1].world):
        return None
    if old_client is not None and not old_client.served:
        return Claim("impact.restored", HINT)
    if old_client is None or not with_downtime:
        return None
    seconds = measure_step_downtime(narrative.before, narrative.steps).down
    return Claim("impact.downtime", HINT, values={"seconds": format_seconds(seconds)}) if seconds else None
