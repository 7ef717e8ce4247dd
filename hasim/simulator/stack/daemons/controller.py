"""The controller of one node: starting, waiting for a DC, and shutting down."""

from collections.abc import Mapping

from hasim.core.cib import Element
from hasim.core.cib.duration import parse_duration
from hasim.core.cib.ids import ElementIdIndex
from hasim.core.cib.rule import RuleContext
from hasim.core.cib.value_parsing import parse_integer
from hasim.core.properties import DEFAULTS, get_flag, get_property, read_properties
from hasim.simulator.engine import ScheduledEvent, on
from hasim.simulator.linux.process import finish
from hasim.simulator.linux.time_formats import get_timezone
from hasim.simulator.stack.corosync.totem import is_entry_for
from hasim.simulator.stack.daemons import attributes, events
from hasim.simulator.stack.daemons.backlog import is_frozen, requires
from hasim.simulator.stack.daemons.cibstore import FEATURE_SETS, get_cib, store
from hasim.simulator.stack.daemons.daemon_log import log_pacemaker
from hasim.simulator.stack.daemons.daemon_state import (
    ControllerState,
    get_controller,
    get_corosync,
    list_peers,
    set_controller,
    update_stack,
)
from hasim.simulator.stack.daemons.membership_log import log_initial_membership
from hasim.simulator.stack.daemons.pacemakerd import daemon_name, fail_controller, get_child_pid
from hasim.simulator.stack.remote.router_node import find_router_node
from hasim.simulator.stack.uuids import derive_uuid
from hasim.simulator.stack.world import Simulation

STARTUP_MS, CIB_RETRY_MS = 130, 1100
"""Time in ms until a new controller is connected, and the additional time if the CIB manager is not yet running."""
EXIT_DELAY_MS = 20
SHUTDOWN_ESCALATION_MS = parse_duration(DEFAULTS["shutdown-escalation"])
"""Time in ms that a controller waits for the DC's permission to exit, unless shutdown-escalation is set."""
DC_STATES = frozenset(
    {"S_INTEGRATION", "S_FINALIZE_JOIN", "S_POLICY_ENGINE", "S_TRANSITION_ENGINE", "S_IDLE", "S_RELEASE_DC"}
)


def log(sim: Simulation, node: str, function: str, text: str, severity: str = "notice") -> None:
    """Write a log line of the controller."""
    controller = sim.stacks[node].controller
    name = daemon_name(sim.dialect, "controld")
    log_pacemaker(sim, node, name, controller.pid if controller else 0, function, text, severity)


_STATE_CHANGES: Mapping[tuple[str, str], str] = {
    ("S_STARTING", "S_PENDING"): "I_PENDING C_FSA_INTERNAL do_started",
    ("S_IDLE", "S_POLICY_ENGINE"): "I_PE_CALC C_FSA_INTERNAL abort_transition_graph",
    ("S_TRANSITION_ENGINE", "S_IDLE"): "I_TE_SUCCESS C_FSA_INTERNAL notify_crmd",
    ("S_PENDING", "S_ELECTION"): "I_DC_TIMEOUT C_TIMER_POPPED crm_timer_popped",
    ("S_NOT_DC", "S_ELECTION"): "I_ELECTION C_FSA_INTERNAL reap_dead_nodes",
    ("S_ELECTION", "S_INTEGRATION"): "I_ELECTION_DC C_FSA_INTERNAL election_win_cb",
    ("S_ELECTION", "S_RELEASE_DC"): "I_RELEASE_DC C_FSA_INTERNAL do_election_count_vote",
    ("S_IDLE", "S_INTEGRATION"): "I_NODE_JOIN C_FSA_INTERNAL peer_update_callback",
    ("S_PENDING", "S_NOT_DC"): "I_NOT_DC C_HA_MESSAGE do_cl_join_finalize_respond",
}
"""The input, cause and origin of each state change that is logged as a notice. Other changes are logged as info."""


def set_state(sim: Simulation, node: str, state: str, why: str = "") -> None:
    """Change the controller's state and log it. ``why``, as "INPUT CAUSE ORIGIN", overrides `_STATE_CHANGES`."""
    controller = sim.stacks[node].controller
    if controller is None or controller.state == state:
        return
    set_controller(sim, node, state=state)
    reason = why or _STATE_CHANGES.get((controller.state, state))
    text = f"State transition {controller.state} -> {state}"
    if reason is None:
        log(sim, node, "do_state_transition", text, "info")
    else:
        fsa_input, cause, origin = reason.split()
        log(sim, node, "do_state_transition", f"{text} | input={fsa_input} cause={cause} origin={origin}")


def is_dc(sim: Simulation, node: str) -> bool:
    """Return whether the controller of this node is the DC."""
    controller = sim.stacks[node].controller
    return controller is not None and controller.state in DC_STATES


def list_controllers(sim: Simulation, node: str) -> list[str]:
    """Return the nodes of the partition whose controllers have started, by node id."""
    started = []
    for name in list_peers(sim, node):
        controller = sim.stacks[name].controller
        if controller is not None and controller.state != "S_STARTING":
            started.append(name)
    return started


def find_dc(sim: Simulation, node: str) -> str:
    """Return the DC of the node's partition, or "" if there is none."""
    for name in list_peers(sim, node):
        if is_dc(sim, name):
            return name
    return ""


def list_event_dc(sim: Simulation, event: ScheduledEvent[object]) -> list[str]:
    """Return the DC of an event's partition, for :func:`hasim.simulator.stack.daemons.backlog.requires`."""
    return [find_dc(sim, find_router_node(sim, event.node) or event.node)]


def list_event_controllers(sim: Simulation, event: ScheduledEvent[object]) -> list[str]:
    """Return the nodes with a controller in an event's partition, for `backlog.requires`."""
    return list_controllers(sim, event.node)


def read_cluster_options(sim: Simulation, node: str) -> dict[str, str]:
    """Return the cluster properties that are set in the node's CIB, or none if it has no CIB."""
    cib = sim.stacks[node].cib
    if cib is None:
        return {}
    return read_properties(cib, RuleContext(int(sim.now), ElementIdIndex(cib.root), zone=get_timezone(sim.timezone)))


def get_cluster_option(sim: Simulation, node: str, name: str, default: str | None = None) -> str:
    """Return the effective value of a cluster property in the node's CIB. `default` replaces Pacemaker's default."""
    return get_property(read_cluster_options(sim, node), name, default)


def announce_action_limit(sim: Simulation, node: str) -> None:
    """Set a controller's announced node-action-limit to the configured value.

    A controller reports its limit to the DC at startup and again only when its load changes, which is not simulated
    (`throttle_send_command` in daemons/controld/controld_throttle.c).
    """
    set_controller(sim, node, action_limit=parse_integer(get_cluster_option(sim, node, "node-action-limit")) or 0)


def is_shutdown_lock_enabled(sim: Simulation, node: str) -> bool:
    """Return whether resources stay locked to a node that shuts down cleanly."""
    return get_flag(read_cluster_options(sim, node), "shutdown-lock")


def must_self_fence(sim: Simulation, node: str) -> bool:
    """Return whether a node has lost quorum and no-quorum-policy requires it to be fenced.

    A cluster that is still waiting for its first quorum is never fenced (`ever_had_quorum` in
    daemons/controld/controld_membership.c).
    """
    controller, corosync = sim.stacks[node].controller, sim.stacks[node].corosync
    if controller is None or corosync is None or corosync.quorate or not controller.had_quorum:
        return False
    policy = get_cluster_option(sim, node, "no-quorum-policy").lower()
    return policy == "suicide" or (policy == "fence" and sim.dialect.accepts_fence_policy)


def track_quorum(sim: Simulation, node: str) -> bool:
    """Track quorum, resetting the node if it must self-fence and runs sbd. Return whether the node stays up."""
    if get_corosync(sim, node).quorate:
        set_controller(sim, node, had_quorum=True)
    elif sim.stacks[node].sbd is not None and must_self_fence(sim, node):
        sim.schedule(0, events.SbdWatchdogExpired(booted=sim.machines[node].booted, why="quorum"), node)
        return False
    return True


@on(events.ControllerStarted)
def on_start(sim: Simulation, event: ScheduledEvent[events.ControllerStarted]) -> None:
    """Initialize a new controller process and schedule its connection to the other daemons."""
    node = event.node
    uuid = derive_uuid(f"{node} {sim.time} {event.data.pid}")
    update_stack(sim, node, controller=ControllerState(event.data.pid, sim.time, uuid))
    log(sim, node, "main", "Starting Pacemaker controller")
    log(sim, node, "crm_cluster_connect", "Connecting to corosync cluster infrastructure")
    delay_ms = STARTUP_MS + (CIB_RETRY_MS if _is_cib_manager_restarting(sim, node) else 0)
    sim.schedule(delay_ms, events.ControllerReady(pid=event.data.pid), node)


def _is_cib_manager_restarting(sim: Simulation, node: str) -> bool:
    """Return whether the CIB manager died together with the controller and is still restarting."""
    launcher = sim.stacks[node].launcher
    based = sim.machines[node].find_process(get_child_pid(sim, node, "based"))
    was_respawned = launcher is not None and launcher.respawns.get("based", 0) > 0
    return was_respawned and (based is None or sim.time - based.started < STARTUP_MS)


@on(events.ControllerReady)
@requires("controld", "corosync", "based", "execd")
def on_ready(sim: Simulation, event: ScheduledEvent[events.ControllerReady]) -> None:
    """Complete the controller's startup by announcing it to its peers and waiting for a DC.

    Without membership data from Corosync, the controller waits indefinitely.
    """
    node = event.node
    controller, corosync = sim.stacks[node].controller, sim.stacks[node].corosync
    if controller is None or controller.pid != event.data.pid or corosync is None or sim.stacks[node].cib is None:
        return
    add_nodes(sim, node)
    if not corosync.conf.provider or not corosync.conf.votes:
        log(sim, node, "do_started", "Delaying start, no membership data (0000000000100000)")
        return
    announce_action_limit(sim, node)
    log_initial_membership(sim, node)
    track_quorum(sim, node)
    log(sim, node, "do_started", "Pacemaker controller successfully started and accepting connections")
    set_state(sim, node, "S_PENDING")
    sim.emit(events.ControllerAppeared(), node)


def add_nodes(sim: Simulation, node: str) -> None:
    """Add a node entry to the configuration for every node that Corosync knows.

    If the nodelist has changed, each entry is renamed to match its ID, and an entry is removed if its name now belongs
    to another ID (``populate_cib_nodes`` in Pacemaker's controller).
    """
    corosync = sim.stacks[node].corosync
    if corosync is None:
        return
    cib = get_cib(sim, node)
    configured_ids = {element.id for element in cib.nodes.children}
    names_by_id = {peer.node_id: name for name, peer in corosync.seen.items()}
    for entry in corosync.conf.nodes:
        if entry.node_id:
            matching_machines = (name for name in sim.nodes if is_entry_for(sim, node, entry, name))
            names_by_id.setdefault(entry.node_id, next(matching_machines, entry.name or entry.address))
    added = [
        Element("node", {"id": str(node_id), "uname": names_by_id[node_id]})
        for node_id in sorted(names_by_id)
        if str(node_id) not in configured_ids
    ]
    machines_by_id = {str(node_id): name for node_id, name in names_by_id.items() if name in sim.machines}
    kept = []
    for element in cib.nodes.children:
        if element.id in machines_by_id:
            kept.append(element.with_attributes({"uname": machines_by_id[element.id]}))
        elif element.get("uname") not in machines_by_id.values():
            kept.append(element)
    if added or tuple(kept) != cib.nodes.children:
        section = cib.nodes.with_children((*kept, *added))
        _, epoch, _ = cib.version
        store(sim, node, cib.with_section(section).with_root_attributes({"epoch": str(epoch + 1), "num_updates": "0"}))


def get_dc_deadtime(sim: Simulation, node: str) -> int:
    """Return how long (ms) a controller waits for a DC before it starts an election."""
    return parse_duration(get_cluster_option(sim, node, "dc-deadtime")) or parse_duration(DEFAULTS["dc-deadtime"])


def announce_features(sim: Simulation, node: str) -> None:
    """Publish a joining node's feature set as a node attribute, except in dialect 1.1."""
    if sim.dialect.publishes_feature_sets:
        attributes.update(sim, node, node, "#feature-set", FEATURE_SETS[sim.dialect])


@on(events.SchedulerdExited)
def on_scheduler_exit(sim: Simulation, event: ScheduledEvent[events.SchedulerdExited]) -> None:
    """Terminate the DC's controller when its scheduler exits.

    Only the DC is connected to its scheduler (`handle_disconnect` in daemons/controld/controld_schedulerd.c).
    """
    if is_dc(sim, event.node):
        fail_controller(sim, event.node, "schedulerd", "save_cib_contents")


@on(events.ControllerShutdownRequested)
@requires("controld", "attrd")
def shutdown(sim: Simulation, event: ScheduledEvent[events.ControllerShutdownRequested]) -> None:
    """Shut down the controller at pacemakerd's request, after the DC has stopped all resources on the node.

    The request is deferred during an election or a join round. If there is neither a DC nor an election, the controller
    exits immediately.
    """
    node = event.node
    controller = sim.stacks[node].controller
    if controller is None or controller.stopping:
        return
    escalation_ms = parse_duration(get_cluster_option(sim, node, "shutdown-escalation")) or SHUTDOWN_ESCALATION_MS
    log(sim, node, "crm_shutdown", f"Initiating controller shutdown sequence | limit={escalation_ms}ms")
    sim.schedule(escalation_ms, events.ShutdownEscalationDue(controller.pid), node)
    set_controller(sim, node, stopping=True)
    if sim.stacks[node].attributes is not None:
        # A frozen Corosync hides the DC, but the request is delivered when it resumes.
        if controller.joined and (find_dc(sim, node) or is_frozen(sim, node, "corosync")):
            request_shutdown(sim, node)
            return
        if controller.state == "S_ELECTION" or is_dc(sim, node):
            return  # The request is made at the end of the join round.
    sim.schedule(EXIT_DELAY_MS, events.ControllerExitDue(controller.pid), node)


@on(events.ShutdownEscalationDue)
def escalate(sim: Simulation, event: ScheduledEvent[events.ShutdownEscalationDue]) -> None:
    """Terminate the controller without the DC's permission because the shutdown has timed out.

    This happens, for example, if a resource cannot be stopped.
    """
    controller = sim.stacks[event.node].controller
    # After a reboot, a new controller can have the PID of the one that shut down.
    if controller is not None and controller.stopping and controller.pid == event.data.pid:
        set_controller(sim, event.node, escalated=True)
        sim.schedule(EXIT_DELAY_MS, events.ControllerExitDue(controller.pid), event.node)


def request_shutdown(sim: Simulation, node: str) -> None:
    """Set the attribute `shutdown`, which asks the DC to stop everything on the node and let it leave."""
    attributes.update(sim, node, node, "shutdown", str(int(sim.now)))


@on(events.ControllerExitDue)
@requires("controld")
def leave(sim: Simulation, event: ScheduledEvent[events.ControllerExitDue]) -> None:
    """Exit the controller process cleanly."""
    controller = sim.stacks[event.node].controller
    if controller is None or controller.pid != event.data.pid:
        return
    log(sim, event.node, "do_exit", "Disconnected from the executor")
    set_controller(sim, event.node, stopping=True)
    finish(sim, event.node, controller.pid, 0)


def schedule_exit(sim: Simulation, node: str) -> None:
    """Schedule the exit of a controller that has the DC's permission to shut down."""
    sim.schedule(EXIT_DELAY_MS, events.ControllerExitDue(get_controller(sim, node).pid), node)
