"""The DC: waiting for one, electing one, letting nodes join it, and recording nodes that are lost."""

from __future__ import annotations

from hasim.cib import Cib, Dialect, Element
from hasim.linux.mutable_world import on
from hasim.linux.world import ScheduledEvent
from hasim.pacemaker import events
from hasim.pacemaker.backlog import requires
from hasim.pacemaker.daemon_state import get_controller, get_corosync, set_controller
from hasim.pacemaker.daemons import cibstore, status_edits
from hasim.pacemaker.daemons.attributes import FAIL_COUNT, merge, write_all
from hasim.pacemaker.daemons.controller import (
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
from hasim.pacemaker.daemons.membership_log import log_peers
from hasim.pacemaker.daemons.operation_history import get_node_id
from hasim.pacemaker.daemons.transition_engine import abort, fail_actions_on
from hasim.pacemaker.records import DcElectionRecord, FailCountRecord, JoinRecord, NodeLossRecord, QuorumRecord
from hasim.pacemaker.remote.router_node import is_remote
from hasim.pacemaker.world import MutableCluster

ELECTION = 30
"""Time in ms from the first vote to the result of the election."""
JOIN, QUICK_JOIN = 1050, 110
"""Time in ms from a node's appearance to the end of its join; the short time is for controllers that are not new."""
SETTLED_IN = 2000
AFTER_JOIN, AFTER_TAKEOVER, AFTER_LOSS = 60, 1000, 1000
"""Time in ms until the scheduler runs after a join, after a takeover by a new DC, and after the loss of a node."""
BUILDS = {Dialect.V1_1: "f14e36f", Dialect.V2_1: "2.1.5-a3f44794f94", Dialect.V3_0: "3.0.2"}
_PACKAGES = {Dialect.V1_1: "1.1.21-1.el7"}
"""The usual release of the package, where versions begin with it."""


@on(events.ControllerAppeared)
@requires("controld", nodes=list_event_dc)
def on_controller_ready(stage: MutableCluster, event: ScheduledEvent[events.ControllerAppeared]) -> None:
    """Let a new controller join the DC; if there is none, it waits for one."""
    node = event.node
    if stage.stacks[node].controller is None:
        return
    dc = find_dc(stage, node)
    if dc:
        _integrate(stage, dc)
        return
    number = stage.schedule(
        get_dc_deadtime(stage, node), events.DcDeadtimeExpired(get_controller(stage, node).pid), node
    )
    set_controller(stage, node, timer=number)


@on(events.DcDeadtimeExpired)
@requires("controld", "corosync")
def on_deadtime_expired(stage: MutableCluster, event: ScheduledEvent[events.DcDeadtimeExpired]) -> None:
    """Start an election if a controller has waited for a DC for as long as `dc-deadtime`."""
    controller = stage.stacks[event.node].controller
    if controller and controller.timer == event.number and controller.state == "S_PENDING":
        log(
            stage,
            event.node,
            "do_log",
            "Input I_DC_TIMEOUT received in state S_PENDING from crm_timer_popped",
            "warning",
        )
        hold_election(stage, event.node)


def hold_election(stage: MutableCluster, node: str, why: str = "") -> None:
    """Start an election among all controllers of the partition; ``why`` is for their logs."""
    for name in list_controllers(stage, node):
        stage.cancel(get_controller(stage, name).timer)
        if not is_dc(stage, name):
            set_state(stage, name, "S_ELECTION", why)
    if not any(event.node in list_controllers(stage, node) for event in stage.list_pending(events.ElectionCountDue)):
        stage.schedule(ELECTION, events.ElectionCountDue(), node)


@on(events.ElectionCountDue)
@requires("controld", "corosync", nodes=list_event_controllers)
def count_votes(stage: MutableCluster, event: ScheduledEvent[events.ElectionCountDue]) -> None:
    """End an election: the controller that has been running longest wins, then the first name in alphabetical order."""
    candidates = list_controllers(stage, event.node)
    if candidates:
        winner = min(candidates, key=lambda name: (get_controller(stage, name).started // 1000, name.lower()))
        _take_over(stage, winner)


@on(events.StatusReplaced)
def restart_election(stage: MutableCluster, event: ScheduledEvent[events.StatusReplaced]) -> None:
    """Restore a status section that was erased or overwritten, as by ``pcs cluster cib-push`` of an old copy.

    All nodes join again and report their histories (`do_cib_replaced` in daemons/controld), and the attribute
    daemon writes all attributes (`attrd_cib_replaced_cb` in daemons/attrd).
    """
    if find_dc(stage, event.node):
        hold_election(stage, event.node)
        write_all(stage, event.node)


def _take_over(stage: MutableCluster, dc: str) -> None:
    members = list_controllers(stage, dc)
    fresh = any(stage.time - get_controller(stage, name).started < SETTLED_IN for name in members)
    for name in members:
        if is_dc(stage, name) and name != dc:
            set_state(stage, name, "S_RELEASE_DC")
        if name != dc:
            set_state(stage, name, "S_PENDING")
            _drop_dc_work(stage, name)
        set_controller(stage, name, joined=False, dc="")
    set_state(stage, dc, "S_INTEGRATION")
    _drop_dc_work(stage, dc)
    stage.record(DcElectionRecord(stage.time, dc, f"{dc} was elected DC", dc=dc))
    stage.schedule(JOIN if fresh else QUICK_JOIN, events.JoinRoundEndDue(takeover=True), dc)


def _drop_dc_work(stage: MutableCluster, node: str) -> None:
    """Drop a former DC's transition and timers, which mean nothing to the next DC."""
    controller = get_controller(stage, node)
    stage.cancel(controller.due)
    stage.cancel(controller.recheck)
    set_controller(stage, node, run=None, due=0, recheck=0)


def _integrate(stage: MutableCluster, dc: str) -> None:
    """Start a join round for nodes that a present DC has to take in."""
    set_state(stage, dc, "S_INTEGRATION")
    abort(stage, dc, "Node join", delay=None)
    fresh = any(stage.time - get_controller(stage, n).started < SETTLED_IN for n in list_controllers(stage, dc))
    stage.schedule(JOIN if fresh else QUICK_JOIN, events.JoinRoundEndDue(takeover=False), dc)


@on(events.JoinRoundEndDue)
@requires("controld", "corosync", "based", nodes=list_event_controllers)
def join(stage: MutableCluster, event: ScheduledEvent[events.JoinRoundEndDue]) -> None:
    """End a join round: all members get the newest CIB, and the DC writes their states."""
    dc = event.node
    if not is_dc(stage, dc):
        return
    members = [name for name in list_controllers(stage, dc) if stage.stacks[name].cib is not None]
    new = [name for name in members if not get_controller(stage, name).joined]
    set_state(stage, dc, "S_FINALIZE_JOIN")
    source = cibstore.find_newest(stage, members, dc)
    replaced = len({id(stage.stacks[name].cib) for name in members}) > 1
    if replaced:
        text = f"Finalizing join for {len(members)} nodes (sync'ing CIB from {source})"
        log(stage, dc, "do_dc_join_finalize", text)
        cibstore.synchronise(stage, members, source)
    set_controller(stage, dc, expects=get_controller(stage, dc).expects | set(members))
    for name in new:
        set_controller(stage, name, joined=True, dc=dc, expects=get_controller(stage, name).expects | {dc})
        if name != dc:
            set_state(stage, name, "S_NOT_DC")
            stage.record(JoinRecord(stage.time, name, f"{name} joined the cluster (DC: {dc})", dc=dc))
    add_nodes(stage, dc)
    bare = not cibstore.get_cib(stage, dc).status.children
    _announce_dc(stage, dc, event.data.takeover)
    _write_states(stage, dc, members, members if source != dc else new)
    _write_attributes(stage, dc, new, replaced or bare)
    abort(stage, dc, "Peer Cancelled", delay=AFTER_TAKEOVER if event.data.takeover else AFTER_JOIN)


def _announce_dc(stage: MutableCluster, dc: str, takeover: bool) -> None:
    """Write the DC and whether there is quorum to the CIB's root, and set the DC's cluster properties."""
    quorum = "1" if get_corosync(stage, dc).quorate else "0"
    if takeover or get_controller(stage, dc).transitions == 0:
        cibstore.update_configuration(stage, dc, _add_dc_properties(stage, dc), "crmd", "hacluster")
    cibstore.update_root(stage, dc, have_quorum=quorum, dc_uuid=get_node_id(stage, dc))


def _add_dc_properties(stage: MutableCluster, dc: str) -> Cib:
    cib = cibstore.get_cib(stage, dc)
    wanted = {
        "have-watchdog": "false" if stage.stacks[dc].sbd is None else "true",
        "dc-version": _format_dc_version(stage, dc),
        "cluster-infrastructure": "corosync",
    }
    if get_controller(stage, dc).transitions == 0:  # a later transition does not check the name again
        wanted["cluster-name"] = get_corosync(stage, dc).conf.cluster_name
    config = cib.crm_config
    for name, value in wanted.items():
        if value:
            config = put_property(config, name, value)
    return cib if config is cib.crm_config else cib.with_section(config)


def _format_dc_version(stage: MutableCluster, dc: str) -> str:
    """Return the DC's version and build; in dialect 1.1 it includes the package's release."""
    build, release = BUILDS[stage.dialect], _PACKAGES.get(stage.dialect)
    return build if release is None else f"{stage.machines[dc].packages.get('pacemaker', release)}-{build}"


def put_property(config: Element, name: str, value: str) -> Element:
    """Return a crm_config section with a cluster property set: where it is already, else in the first set."""
    sets = config.all("cluster_property_set")
    first = sets[0] if sets else Element("cluster_property_set", {"id": "cib-bootstrap-options"})
    holder = next((element for element in sets if any(p.get("name") == name for p in element.all("nvpair"))), first)
    old = next((pair for pair in holder.all("nvpair") if pair.get("name") == name), None)
    if old is not None and old.get("value") == value:
        return config
    new = Element("nvpair", {"id": f"{holder.id}-{name}", "name": name, "value": value})
    if old is not None:
        new = old.with_attributes({"value": value})
    pairs = holder.with_children(new if element is old else element for element in holder.children)
    changed = pairs if old is not None else holder.with_child(new)
    if holder in sets:
        return config.with_children(changed if element is holder else element for element in config.children)
    return config.with_child(changed)


def _write_states(stage: MutableCluster, dc: str, members: list[str], new: list[str]) -> None:
    """Write the states of all nodes: members are online, all others down; new members get the history that they report.

    An entry is created once and keeps its place. If several nodes are new, the DC's entry usually comes last, because
    the attribute daemons of the others publish their feature sets before the DC confirms itself (in 15 of 20 cold
    starts of real nodes; in dialect 1.1 they publish none).

    A node that left together with the old DC, and was never a member under the new one, is expected to be down: it is
    not unclean, and is fenced only if something may run there (`join_make_offer` in
    daemons/controld/controld_join_dc.c).
    """
    last = dc if stage.dialect.publishes_feature_sets else ""
    ids = {get_node_id(stage, name): name for name in sorted(members, key=lambda name: name == last)}
    others = [
        element
        for element in cibstore.get_cib(stage, dc).status.all("node_state")
        if element.id not in ids and not is_remote(element)
    ]
    for state in others:
        _record_lost_counts(stage, state)
    own = get_controller(stage, dc)
    unexpected = own.lost - own.expects

    def edit(section: Element) -> Element:
        for node_id, name in ids.items():
            values = (
                {"uname": name} | _build_presence_attributes(stage, True) | {"join": "member", "expected": "member"}
            )
            section = status_edits.put_state(section, node_id, values)
            if name in new:
                history = get_controller(stage, name).history
                if is_shutdown_lock_enabled(stage, dc):
                    history = {**status_edits.find_locked_histories(section, node_id), **history}
                section = status_edits.put_section(section, node_id, "lrm", status_edits.build_lrm(node_id, history))
        for state in others:
            section = _mark_down(stage, dc, section, state, state.get("uname") in unexpected)
        return section

    cibstore.update_status(stage, dc, edit)


def _build_presence_attributes(stage: MutableCluster, present: bool) -> dict[str, str | None]:
    """Return the attributes of a node's state for membership and controller: words, or in dialect 3.0 times."""
    if stage.dialect.dates_membership:
        since = str(int(stage.now)) if present else "0"
        return {"in_ccm": since, "crmd": since, "crm-debug-origin": "do_state_transition"}
    word = {"in_ccm": "true" if present else "false", "crmd": "online" if present else "offline"}
    return {**word, "crm-debug-origin": "do_state_transition"}


def _mark_down(stage: MutableCluster, dc: str, section: Element, state: Element, unexpected: bool) -> Element:
    """Record that a node has no controller; it stays a member as long as its Corosync is one."""
    values = _build_presence_attributes(stage, False) | {"join": "down"} | ({"expected": "down"} if unexpected else {})
    if state.get("uname") in get_corosync(stage, dc).members and state.get("in_ccm"):
        del values["in_ccm"]
    section = status_edits.put_state(section, state.id, values)
    return status_edits.put_section(section, state.id, "transient_attributes", None)


def _write_attributes(stage: MutableCluster, dc: str, new: list[str], replaced: bool) -> None:
    """Publish the attributes of new members; the daemons write all others again only if the CIB was replaced.

    So if only the controller of a node was away, its attributes are missing in the CIB until one of them changes.
    """
    merge(stage, dc)
    if replaced:
        write_all(stage, dc)
    for name in new:
        announce_features(stage, name)
        if get_controller(stage, name).stopping and stage.stacks[name].attributes is not None:
            request_shutdown(stage, name)


@on(events.MembershipChanged)
@requires("controld")
def on_membership_change(stage: MutableCluster, event: ScheduledEvent[events.MembershipChanged]) -> None:
    """Handle a new ring of Corosync in the controller of one node."""
    node = event.node
    controller = stage.stacks[node].controller
    if controller is None or controller.state == "S_STARTING" or stage.stacks[node].corosync is None:
        return
    log_peers(stage, event)
    lost = (controller.lost | set(event.data.left)) - set(event.data.joined)
    set_controller(stage, node, lost=lost)
    if not track_quorum(stage, node):
        return
    if is_dc(stage, node):
        _handle_as_dc(stage, node, event)
    elif controller.dc and controller.dc in event.data.left:
        log(stage, node, "reap_dead_nodes", f"Our DC node ({controller.dc}) left the cluster", "warning")
        hold_election(stage, node)
    elif controller.state in ("S_PENDING", "S_ELECTION") and find_dc(stage, node):
        _integrate(stage, find_dc(stage, node))


def _handle_as_dc(stage: MutableCluster, dc: str, event: ScheduledEvent[events.MembershipChanged]) -> None:
    rivals = [name for name in event.data.joined if name != dc and is_dc(stage, name)]
    for name in rivals:
        log(stage, dc, "crmd_ha_msg_filter", f"Another DC detected: {name} (op=noop)", "warning")
    for name in event.data.left:
        record_node_loss(stage, dc, name)
    if event.data.quorum_changed:
        quorate = get_corosync(stage, dc).quorate
        stage.record(
            QuorumRecord(
                stage.time, dc, f"the partition with {dc} has {'quorum' if quorate else 'no quorum'}", quorate=quorate
            )
        )
        cibstore.update_root(stage, dc, have_quorum="1" if quorate else "0")
        abort(stage, dc, "Quorum change", delay=AFTER_JOIN)
    if rivals:
        hold_election(stage, dc)
    elif any(n in list_controllers(stage, dc) and not get_controller(stage, n).joined for n in event.data.joined):
        _integrate(stage, dc)


def record_node_loss(
    stage: MutableCluster, dc: str, name: str, *, process_only: bool = False, orderly: bool = False
) -> None:
    """Record in the CIB that a node, or only its controller, is gone, and schedule again.

    The DC also waits if only a controller is gone: that is usually back before anything is done about its node.
    """
    node_id = _find_node_id(stage, dc, name)
    state = status_edits.find_node_state(cibstore.get_cib(stage, dc).status, node_id) if stage.stacks[dc].cib else None
    if state is None:
        return
    was_up = state.get("join") == "member"
    _record_lost_counts(stage, state)
    values = _build_presence_attributes(stage, False) | {"join": "down"} | ({"expected": "down"} if orderly else {})
    if process_only:
        values["in_ccm"] = state.get("in_ccm") or "true"

    def edit(section: Element) -> Element:
        section = status_edits.put_state(section, node_id, values)
        return status_edits.put_section(section, node_id, "transient_attributes", None)

    cibstore.update_status(stage, dc, edit)
    fail_actions_on(stage, dc, name)
    if (was_up or state.get("expected") == "member") and not orderly:
        text = f"Stonith/shutdown of node {name} was not expected"
        log(stage, dc, "peer_update_callback", text, "warning")
    if was_up:
        stage.record(
            NodeLossRecord(
                stage.time,
                name,
                f"{dc} confirmed that {name} left the cluster" if orderly else f"{dc} detected the loss of {name}",
                orderly=orderly,
                dc=dc,
            )
        )
    abort(stage, dc, "Node failure", delay=AFTER_LOSS if was_up else 10)


def _find_node_id(stage: MutableCluster, dc: str, name: str) -> str:
    seen = get_corosync(stage, dc).seen.get(name)
    return str(seen.node_id) if seen else name


def _record_lost_counts(stage: MutableCluster, state: Element) -> None:
    """Record that the fail counts of a lost node are forgotten."""
    pairs = state.find("transient_attributes", "instance_attributes")
    host = state.get("uname") or ""
    names = [pair.get("name") or "" for pair in pairs.children] if pairs is not None else []
    counts = [name.removeprefix(FAIL_COUNT) for name in names if name.startswith(FAIL_COUNT)]
    for resource in dict.fromkeys(count.partition("#")[0] for count in counts):
        text = f"fail count of {resource} on {host} was discarded"
        stage.record(FailCountRecord(stage.time, host, text, resource=resource, value=0, cause="lost", forgotten=True))


@on(events.ControllerExited)
@requires("controld", "corosync", nodes=list_event_dc)
def on_controller_exit(stage: MutableCluster, event: ScheduledEvent[events.ControllerExited]) -> None:
    """Handle the end of a controller process whose node is still a member; the other controllers notice immediately."""
    node, gone = event.node, event.data.controller
    rest = list_controllers(stage, node)
    if not rest:
        return
    dc = find_dc(stage, node)
    if dc:
        if gone.joined:
            record_node_loss(stage, dc, node, process_only=True, orderly=gone.stopping and not gone.escalated)
        return
    if any(get_controller(stage, name).dc == node for name in rest):
        for name in rest:
            log(stage, name, "peer_update_callback", f"Our peer on the DC ({node}) is dead")
        hold_election(stage, rest[0], "I_ELECTION C_CRMD_STATUS_CALLBACK peer_update_callback")
