"""DC election, the join process, and the handling of lost nodes."""

from hasim.core.cib import Cib, Dialect, Element
from hasim.core.failcount import parse_name
from hasim.core.properties import DC_BUILDS
from hasim.simulator.engine import ScheduledEvent, on
from hasim.simulator.stack.daemons import cibstore, events, status_edits
from hasim.simulator.stack.daemons.attributes import merge, write_all
from hasim.simulator.stack.daemons.backlog import requires
from hasim.simulator.stack.daemons.controller import (
    add_nodes,
    announce_features,
    find_dc,
    get_dc_deadtime,
    is_dc,
    is_shutdown_lock_enabled,
    list_controllers,
    list_event_controllers,
    list_event_dc,
    log,
    request_shutdown,
    set_state,
    track_quorum,
)
from hasim.simulator.stack.daemons.daemon_state import get_controller, get_corosync, set_controller
from hasim.simulator.stack.daemons.membership_log import log_peers
from hasim.simulator.stack.daemons.operation_history import get_node_id
from hasim.simulator.stack.daemons.transition_engine import abort, fail_actions_on, skip_remaining_actions
from hasim.simulator.stack.remote.router_node import is_remote
from hasim.simulator.stack.status.records import (
    DcElectionRecord,
    FailCountRecord,
    JoinRecord,
    NodeLossRecord,
    QuorumRecord,
)
from hasim.simulator.stack.world import Simulation

ELECTION_DELAY_MS = 30
"""Time in ms from the first vote to the result of the election."""
JOIN_DELAY_MS, REJOIN_DELAY_MS = 1050, 110
"""Duration in ms of the join process for a newly started controller and for an established controller."""
NEW_CONTROLLER_AGE_MS = 2000
POST_JOIN_DELAY_MS, POST_TAKEOVER_DELAY_MS, POST_LOSS_DELAY_MS = 60, 1000, 1000
"""Time in ms until the scheduler runs after a join, after a takeover by a new DC, and after the loss of a node."""
POST_NONMEMBER_LOSS_DELAY_MS = 10
"""The same after the loss of a node that had not joined the DC, or had already left it."""
_PACKAGES = {Dialect.V1_1: "1.1.21-1.el7"}
"""The default package release for dialects whose version string includes it."""


@on(events.ControllerAppeared)
@requires("controld", nodes=list_event_dc)
def on_controller_ready(sim: Simulation, event: ScheduledEvent[events.ControllerAppeared]) -> None:
    """Join a new controller to the DC, or wait for a DC if there is none."""
    node = event.node
    if sim.stacks[node].controller is None:
        return
    dc = find_dc(sim, node)
    if dc:
        _integrate(sim, dc)
        return
    timer = sim.schedule(get_dc_deadtime(sim, node), events.DcDeadtimeExpired(get_controller(sim, node).pid), node)
    set_controller(sim, node, timer=timer)


@on(events.DcDeadtimeExpired)
@requires("controld", "corosync")
def on_deadtime_expired(sim: Simulation, event: ScheduledEvent[events.DcDeadtimeExpired]) -> None:
    """Start an election if a controller has found no DC within `dc-deadtime`."""
    controller = sim.stacks[event.node].controller
    if controller and controller.timer == event.number and controller.state == "S_PENDING":
        text = "Input I_DC_TIMEOUT received in state S_PENDING from crm_timer_popped"
        log(sim, event.node, "do_log", text, "warning")
        hold_election(sim, event.node)


def hold_election(sim: Simulation, node: str, why: str = "") -> None:
    """Start an election among all controllers in the partition, passing ``why`` to `set_state` for the log."""
    for name in list_controllers(sim, node):
        sim.cancel(get_controller(sim, name).timer)
        if not is_dc(sim, name):
            set_state(sim, name, "S_ELECTION", why)
    # Several nodes may call for the election, but its votes are counted once.
    if not any(event.node in list_controllers(sim, node) for event in sim.list_pending(events.ElectionCountDue)):
        sim.schedule(ELECTION_DELAY_MS, events.ElectionCountDue(), node)


@on(events.ElectionCountDue)
@requires("controld", "corosync", nodes=list_event_controllers)
def count_votes(sim: Simulation, event: ScheduledEvent[events.ElectionCountDue]) -> None:
    """Conclude an election. The controller with the longest uptime wins, with ties broken by node name."""
    candidates = list_controllers(sim, event.node)
    if candidates:
        winner = min(candidates, key=lambda name: (get_controller(sim, name).started // 1000, name.lower()))
        _take_over(sim, winner)


@on(events.StatusReplaced)
def restart_election(sim: Simulation, event: ScheduledEvent[events.StatusReplaced]) -> None:
    """Restore a status section that was erased or overwritten, as by ``pcs cluster cib-push`` of an old copy.

    All nodes join again and report their histories (`do_cib_replaced` in daemons/controld), and the attribute
    daemon writes all attributes (`attrd_cib_replaced_cb` in daemons/attrd).
    """
    if find_dc(sim, event.node):
        hold_election(sim, event.node)
        write_all(sim, event.node)


def _get_join_delay(sim: Simulation, dc: str) -> int:
    """Return the duration in ms of a join round, which is longer if a controller has just started."""
    ages = (sim.time - get_controller(sim, name).started for name in list_controllers(sim, dc))
    return JOIN_DELAY_MS if any(age < NEW_CONTROLLER_AGE_MS for age in ages) else REJOIN_DELAY_MS


def _take_over(sim: Simulation, dc: str) -> None:
    """Make the winner of an election the DC. Any other DC steps down, and all controllers must join again."""
    members = list_controllers(sim, dc)
    for name in members:
        if name != dc:
            if is_dc(sim, name):
                set_state(sim, name, "S_RELEASE_DC")
            set_state(sim, name, "S_PENDING")
            _drop_dc_work(sim, name)
        set_controller(sim, name, joined=False, dc="")
    set_state(sim, dc, "S_INTEGRATION")
    _drop_dc_work(sim, dc)
    sim.record(DcElectionRecord(sim.time, dc, f"{dc} was elected DC", dc=dc))
    sim.schedule(_get_join_delay(sim, dc), events.JoinRoundEndDue(takeover=True), dc)


def _drop_dc_work(sim: Simulation, node: str) -> None:
    """Discard the transition and timers of a former DC."""
    controller = get_controller(sim, node)
    sim.cancel(controller.scheduler_timer)
    sim.cancel(controller.recheck)
    set_controller(sim, node, run=None, scheduler_timer=0, recheck=0)


def _integrate(sim: Simulation, dc: str) -> None:
    """Start a join round to integrate nodes under an existing DC."""
    set_state(sim, dc, "S_INTEGRATION")
    skip_remaining_actions(sim, dc, "Node join", logs_if_idle=False)  # `join` runs the scheduler again.
    sim.schedule(_get_join_delay(sim, dc), events.JoinRoundEndDue(takeover=False), dc)


@on(events.JoinRoundEndDue)
@requires("controld", "corosync", "based", nodes=list_event_controllers)
def join(sim: Simulation, event: ScheduledEvent[events.JoinRoundEndDue]) -> None:
    """Complete a join round by distributing the newest CIB and writing the members' states."""
    dc = event.node
    if not is_dc(sim, dc):
        return
    members = [name for name in list_controllers(sim, dc) if sim.stacks[name].cib is not None]
    newcomers = [name for name in members if not get_controller(sim, name).joined]
    set_state(sim, dc, "S_FINALIZE_JOIN")
    source = cibstore.find_newest(sim, members, dc)
    # Synchronized copies are one object.
    have_copies_diverged = len({id(sim.stacks[name].cib) for name in members}) > 1
    if have_copies_diverged:
        text = f"Finalizing join for {len(members)} nodes (sync'ing CIB from {source})"
        log(sim, dc, "do_dc_join_finalize", text)
        cibstore.synchronize(sim, members, source)
    set_controller(sim, dc, expected_members=get_controller(sim, dc).expected_members | set(members))
    for name in newcomers:
        expected = get_controller(sim, name).expected_members | {dc}
        set_controller(sim, name, joined=True, dc=dc, expected_members=expected)
        if name != dc:
            set_state(sim, name, "S_NOT_DC")
            sim.record(JoinRecord(sim.time, name, f"{name} joined the cluster (DC: {dc})", dc=dc))
    add_nodes(sim, dc)
    was_status_empty = not cibstore.get_cib(sim, dc).status.children
    _announce_dc(sim, dc, event.data.takeover)
    # If the DC has adopted another node's CIB, the histories in it may be stale for any member.
    reporting = members if source != dc else newcomers
    _write_states(sim, dc, members, reporting)
    _write_attributes(sim, dc, newcomers, have_copies_diverged or was_status_empty)
    delay_ms = POST_TAKEOVER_DELAY_MS if event.data.takeover else POST_JOIN_DELAY_MS
    abort(sim, dc, "Peer Cancelled", delay=delay_ms, adds_transition_delay=False)


def _announce_dc(sim: Simulation, dc: str, takeover: bool) -> None:
    """Write the DC and quorum state to the CIB root, and set the DC's cluster properties."""
    quorum = "1" if get_corosync(sim, dc).quorate else "0"
    if takeover or get_controller(sim, dc).transitions == 0:
        cibstore.update_configuration(sim, dc, _add_dc_properties(sim, dc), "crmd", "hacluster")
    cibstore.update_root(sim, dc, have_quorum=quorum, dc_uuid=get_node_id(sim, dc))


def _add_dc_properties(sim: Simulation, dc: str) -> Cib:
    """Return the CIB with the cluster properties that the DC itself maintains."""
    cib = cibstore.get_cib(sim, dc)
    wanted = {
        "have-watchdog": "false" if sim.stacks[dc].sbd is None else "true",
        "dc-version": _format_dc_version(sim, dc),
        "cluster-infrastructure": "corosync",
    }
    if get_controller(sim, dc).transitions == 0:  # Later transitions do not check the name again.
        wanted["cluster-name"] = get_corosync(sim, dc).conf.cluster_name
    config = cib.crm_config
    for name, value in wanted.items():
        if value:
            config = put_property(config, name, value)
    return cib if config is cib.crm_config else cib.with_section(config)


def _format_dc_version(sim: Simulation, dc: str) -> str:
    """Return the DC's version and build; in dialect 1.1 it includes the package's release."""
    build, release = DC_BUILDS[sim.dialect], _PACKAGES.get(sim.dialect)
    return build if release is None else f"{sim.machines[dc].packages.get('pacemaker', release)}-{build}"


def put_property(config: Element, name: str, value: str) -> Element:
    """Return a crm_config section with a property updated in place, or added to the first set."""
    sets = config.all("cluster_property_set")
    default_set = sets[0] if sets else Element("cluster_property_set", {"id": "cib-bootstrap-options"})
    defining_sets = (element for element in sets if any(pair.get("name") == name for pair in element.all("nvpair")))
    target_set = next(defining_sets, default_set)
    old_pair = next((pair for pair in target_set.all("nvpair") if pair.get("name") == name), None)
    if old_pair is None:
        new_set = target_set.with_child(
            Element("nvpair", {"id": f"{target_set.id}-{name}", "name": name, "value": value})
        )
    elif old_pair.get("value") == value:
        return config
    else:
        new_pair = old_pair.with_attributes({"value": value})
        new_set = target_set.with_children(
            new_pair if element is old_pair else element for element in target_set.children
        )
    if target_set in sets:
        return config.with_children(new_set if element is target_set else element for element in config.children)
    return config.with_child(new_set)


def _write_states(sim: Simulation, dc: str, members: list[str], reporting: list[str]) -> None:
    """Mark members as online and all other nodes as down, and store the histories of the `reporting` members.

    Each entry keeps its position once it is created. If several nodes are new, the DC's entry usually comes last,
    because the other nodes publish their feature sets before the DC confirms its own join. This was observed in 15 of
    20 cold starts of real nodes. In dialect 1.1, nodes do not publish feature sets.

    A node that left together with the old DC and never joined the new DC is expected to be down. It is not unclean, and
    is fenced only if resources may be running there (`join_make_offer` in daemons/controld/controld_join_dc.c).
    """
    last_member = dc if sim.dialect.publishes_feature_sets else ""
    names_by_id = {get_node_id(sim, name): name for name in sorted(members, key=lambda name: name == last_member)}
    absent_states = [
        element
        for element in cibstore.get_cib(sim, dc).status.all("node_state")
        if element.id not in names_by_id and not is_remote(element)
    ]
    for state in absent_states:
        _record_lost_counts(sim, state)
    controller = get_controller(sim, dc)
    never_joined = controller.lost - controller.expected_members

    def edit(section: Element) -> Element:
        for node_id, name in names_by_id.items():
            presence = _build_presence_attributes(sim, present=True)
            values = {"uname": name} | presence | {"join": "member", "expected": "member"}
            section = status_edits.put_state(section, node_id, values)
            if name in reporting:
                history = get_controller(sim, name).history
                if is_shutdown_lock_enabled(sim, dc):
                    history = {**status_edits.find_locked_histories(section, node_id), **history}
                section = status_edits.put_section(section, node_id, "lrm", status_edits.build_lrm(node_id, history))
        for state in absent_states:
            section = _mark_down(sim, dc, section, state, state.get("uname") in never_joined)
        return section

    cibstore.update_status(sim, dc, edit)


def _build_presence_attributes(sim: Simulation, present: bool) -> dict[str, str | None]:
    """Return the node_state attributes for membership and controller state. Dialect 3.0 uses timestamps as values."""
    if sim.dialect.records_membership_time:
        since = str(int(sim.now)) if present else "0"
        return {"in_ccm": since, "crmd": since, "crm-debug-origin": "do_state_transition"}
    values = {"in_ccm": "true" if present else "false", "crmd": "online" if present else "offline"}
    return {**values, "crm-debug-origin": "do_state_transition"}


def _build_down_attributes(sim: Simulation, is_expected_down: bool) -> dict[str, str | None]:
    """Return the node_state attributes of a node that has left."""
    values = _build_presence_attributes(sim, present=False) | {"join": "down"}
    if is_expected_down:
        values["expected"] = "down"
    return values


def _mark_down(sim: Simulation, dc: str, section: Element, state: Element, is_expected_down: bool) -> Element:
    """Record that a node has no controller. It remains a member while its Corosync is in the ring."""
    values = _build_down_attributes(sim, is_expected_down)
    if state.get("uname") in get_corosync(sim, dc).members and state.get("in_ccm"):
        del values["in_ccm"]
    section = status_edits.put_state(section, state.id, values)
    return status_edits.put_section(section, state.id, "transient_attributes", None)


def _write_attributes(sim: Simulation, dc: str, newcomers: list[str], was_cib_replaced: bool) -> None:
    """Publish the attributes of new members. Other attributes are rewritten only if the CIB was replaced.

    If only a node's controller restarted, the node's attributes are missing from the CIB until one of them changes.
    """
    merge(sim, dc)
    if was_cib_replaced:
        write_all(sim, dc)
    for name in newcomers:
        announce_features(sim, name)
        if get_controller(sim, name).stopping and sim.stacks[name].attributes is not None:
            request_shutdown(sim, name)


@on(events.MembershipChanged)
@requires("controld")
def on_membership_change(sim: Simulation, event: ScheduledEvent[events.MembershipChanged]) -> None:
    """Handle a Corosync membership change in one node's controller."""
    node = event.node
    controller = sim.stacks[node].controller
    if controller is None or controller.state == "S_STARTING" or sim.stacks[node].corosync is None:
        return
    log_peers(sim, event)
    lost = (controller.lost | set(event.data.left)) - set(event.data.joined)
    set_controller(sim, node, lost=lost)
    if not track_quorum(sim, node):
        return
    if is_dc(sim, node):
        _handle_as_dc(sim, node, event)
    elif controller.dc and controller.dc in event.data.left:
        log(sim, node, "reap_dead_nodes", f"Our DC node ({controller.dc}) left the cluster", "warning")
        hold_election(sim, node)
    elif controller.state in ("S_PENDING", "S_ELECTION") and find_dc(sim, node):
        _integrate(sim, find_dc(sim, node))


def _handle_as_dc(sim: Simulation, dc: str, event: ScheduledEvent[events.MembershipChanged]) -> None:
    """Record lost nodes and the quorum, and integrate new nodes. If partitions have merged, elect a single DC."""
    rivals = [name for name in event.data.joined if name != dc and is_dc(sim, name)]
    for name in rivals:
        log(sim, dc, "crmd_ha_msg_filter", f"Another DC detected: {name} (op=noop)", "warning")
    for name in event.data.left:
        record_node_loss(sim, dc, name)
    if event.data.quorum_changed:
        quorate = get_corosync(sim, dc).quorate
        quorum = "quorum" if quorate else "no quorum"
        sim.record(QuorumRecord(sim.time, dc, f"the partition with {dc} has {quorum}", quorate=quorate))
        cibstore.update_root(sim, dc, have_quorum="1" if quorate else "0")
        abort(sim, dc, "Quorum change", delay=POST_JOIN_DELAY_MS)
    if rivals:
        hold_election(sim, dc)
    elif any(node in list_controllers(sim, dc) and not get_controller(sim, node).joined for node in event.data.joined):
        _integrate(sim, dc)


def record_node_loss(sim: Simulation, dc: str, name: str, *, process_only: bool = False, orderly: bool = False) -> None:
    """Record the loss of a node or its controller in the CIB, and trigger a scheduler run.

    The run is delayed even if only the controller was lost, so the controller usually respawns before the DC acts.
    ``process_only`` means that only the controller was lost, and ``orderly`` that it shut down as requested.
    """
    node_id = _find_node_id(sim, dc, name)
    state = status_edits.find_node_state(cibstore.get_cib(sim, dc).status, node_id) if sim.stacks[dc].cib else None
    if state is None:
        return
    had_joined = state.get("join") == "member"
    _record_lost_counts(sim, state)
    values = _build_down_attributes(sim, is_expected_down=orderly)
    if process_only:  # Corosync still runs there, so the node stays a member.
        values["in_ccm"] = state.get("in_ccm") or "true"

    def edit(section: Element) -> Element:
        section = status_edits.put_state(section, node_id, values)
        return status_edits.put_section(section, node_id, "transient_attributes", None)

    cibstore.update_status(sim, dc, edit)
    fail_actions_on(sim, dc, name)
    if (had_joined or state.get("expected") == "member") and not orderly:
        text = f"Stonith/shutdown of node {name} was not expected"
        log(sim, dc, "peer_update_callback", text, "warning")
    if had_joined:
        text = f"{dc} confirmed that {name} left the cluster" if orderly else f"{dc} detected the loss of {name}"
        sim.record(NodeLossRecord(sim.time, name, text, orderly=orderly, dc=dc))
    abort(sim, dc, "Node failure", delay=POST_LOSS_DELAY_MS if had_joined else POST_NONMEMBER_LOSS_DELAY_MS)


def _find_node_id(sim: Simulation, dc: str, name: str) -> str:
    peer = get_corosync(sim, dc).seen.get(name)
    return str(peer.node_id) if peer else name


def _record_lost_counts(sim: Simulation, state: Element) -> None:
    """Record that the fail counts of a lost node were cleared."""
    pairs = state.find("transient_attributes", "instance_attributes")
    host = state.get("uname") or ""
    names = [pair.get("name") or "" for pair in pairs.children] if pairs is not None else []
    fail_counts = [failure for failure in map(parse_name, names) if failure and failure.is_count]
    for resource in dict.fromkeys(failure.resource for failure in fail_counts):
        text = f"fail count of {resource} on {host} was discarded"
        sim.record(FailCountRecord(sim.time, host, text, resource=resource, value=0, cause="lost", forgotten=True))


@on(events.ControllerExited)
@requires("controld", "corosync", nodes=list_event_dc)
def on_controller_exit(sim: Simulation, event: ScheduledEvent[events.ControllerExited]) -> None:
    """Handle the exit of a controller whose node is still a member. Its peers detect the exit immediately."""
    node, exited = event.node, event.data.controller
    survivors = list_controllers(sim, node)
    if not survivors:
        return
    dc = find_dc(sim, node)
    if dc:
        if exited.joined:
            is_orderly = exited.stopping and not exited.escalated
            record_node_loss(sim, dc, node, process_only=True, orderly=is_orderly)
        return
    was_dc = any(get_controller(sim, name).dc == node for name in survivors)
    if was_dc:
        for name in survivors:
            log(sim, name, "peer_update_callback", f"Our peer on the DC ({node}) is dead")
        hold_election(sim, survivors[0], "I_ELECTION C_CRMD_STATUS_CALLBACK peer_update_callback")
