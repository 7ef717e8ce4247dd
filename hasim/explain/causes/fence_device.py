"""Faults of a fence device that its agent does not report, or reports only vaguely."""

from collections.abc import Sequence
from dataclasses import replace

from hasim.core.cib import Cib
from hasim.explain.categories import DEVICE_FAILURE, LOST_CONTACT, OFFLINE
from hasim.explain.cause import list_cause_nodes, select_causes
from hasim.explain.explanation import Explanation, add_statements
from hasim.explain.mistakes.cib_hazards import find_long_fence_delay
from hasim.explain.statement import HIDDEN_CAUSE, Statement
from hasim.simulator.engine import EventRecord
from hasim.simulator.linux.network.reachability import resolve
from hasim.simulator.stack.fencing.devices import FenceDevice, build_call, read_devices
from hasim.simulator.stack.fencing.hardware import find_server_by_bmc
from hasim.simulator.stack.status.records import FenceRequestRecord
from hasim.simulator.stack.support.agent_notices import find_missing_hardware
from hasim.simulator.stack.world import Simulation, World


def add_device_fault(
    explanation: Explanation, world: World, records: Sequence[EventRecord], cib: Cib, members: Sequence[str]
) -> Explanation:
    """Start an explanation with the fault of a fence device that it concerns, as `members` would find it now."""
    devices = read_devices(cib, int(world.now))
    fault = (
        _find_wrong_address(explanation, world, devices)
        or _find_wrong_login(explanation, world, devices)
        or _find_silent_device(explanation, world, devices, members)
        or _find_delay(explanation, world)
    )
    wrong_victim = _find_wrong_victim(explanation, world, records, devices)
    return add_statements(explanation, wrong_victim, fault, first=True)


def _find_wrong_address(explanation: Explanation, world: World, devices: Sequence[FenceDevice]) -> Statement | None:
    """Name a device that has failed to start or to fence, and at whose address there is no hardware."""
    failed = select_causes(explanation.causes, *DEVICE_FAILURE)
    # The elements of a fencing cause are device ids. After a failed start, the subject itself may be the device.
    suspect_ids = {name for cause in failed for name in cause.elements}
    if "start-failed" in explanation.cause_keys:
        suspect_ids.add(explanation.primitive)
    # Any running node will do for calling the agent.
    node = next((name for name in world.nodes if world.machines[name].on), "")
    if not suspect_ids or not node:
        return None
    for device in devices:
        if device.id in suspect_ids:
            notice = find_missing_hardware(device.id, device.type, build_call(Simulation(world), node, device))
            if notice is not None:
                return Statement(HIDDEN_CAUSE, f"agent-notice.{notice.key}", notice.fields)
    return None


def _find_wrong_login(explanation: Explanation, world: World, devices: Sequence[FenceDevice]) -> Statement | None:
    """Name a device whose login is wrong, which its agent reports in the same words as a wrong address."""
    # The device is either cited as evidence by a cause, or is the explained resource itself.
    suspect_ids = {name for cause in explanation.causes for name in cause.elements} | {explanation.primitive}
    connected = [name for name in world.nodes if world.machines[name].on and name not in world.network.unplugged]
    if not connected or not world.network.power_switch_login:
        return None  # No node could try the login, or the hardware does not check it.
    for device in devices:
        if device.id in suspect_ids and _is_login_refused(world, connected[0], device):
            return Statement(HIDDEN_CAUSE, "hidden_cause.login", {"device": device.id})
    return None


def _is_login_refused(world: World, node: str, device: FenceDevice) -> bool:
    """Return whether a device fails on a node, but would work if its hardware did not check the login."""
    if device.agent is None:
        return False
    sim = Simulation(world)
    call = build_call(sim, node, device)
    # Without the login check, wrong parameters would pass too.
    if not device.agent.find_problem(call) or device.agent.find_parameter_error(call):
        return False
    sim.network = replace(world.network, power_switch_login=None)
    return not device.agent.find_problem(build_call(sim, node, device))


def _find_silent_device(
    explanation: Explanation, world: World, devices: Sequence[FenceDevice], members: Sequence[str]
) -> Statement | None:
    """Name a failed fence device whose hardware exists but answers none of the nodes in `members`."""
    failed = select_causes(explanation.causes, *DEVICE_FAILURE)
    # A failed fencing names its devices in `elements`, and a failed start names its device in the field "resource".
    suspect_ids = {name for cause in failed for name in (*cause.elements, cause.fields.get("resource"))}
    nodes = [node for node in members if world.machines[node].on]
    if not suspect_ids or not nodes or not explanation.is_problem:
        return None
    sim = Simulation(world)
    for device in devices:
        if device.id in suspect_ids and device.agent is not None:
            fault = _diagnose_silence(sim, world, device, nodes)
            if fault:
                return fault
    return None


def _diagnose_silence(sim: Simulation, world: World, device: FenceDevice, nodes: list[str]) -> Statement | None:
    """Say why the hardware at a device's address answers none of the nodes, or return None."""
    given = build_call(sim, nodes[0], device).get_parameter("ip", "ipaddr")
    address = resolve(sim, nodes[0], given) or ""
    if address not in world.network.hosts:  # There is no hardware at all.
        return None
    fields = {"device": device.id, "address": given}
    server = find_server_by_bmc(world.network, address)
    if server and world.machines[server].is_bmc_down:
        return Statement(HIDDEN_CAUSE, "hidden_cause.dead-bmc", {"node": server, **fields})
    if address in world.network.down:
        return Statement(HIDDEN_CAUSE, "hidden_cause.device-off", fields)
    if not any(world.network.is_host_reachable(node, address) for node in nodes):
        return Statement(HIDDEN_CAUSE, "hidden_cause.no-route", {"nodes": nodes, **fields})
    return None


def _find_delay(explanation: Explanation, world: World) -> Statement | None:
    """Name the long delay of a fencing that is due and has no other known obstacle."""
    targets = list_cause_nodes(select_causes(explanation.causes, "unfenced", "unclean"))
    for node in targets:
        seconds = find_long_fence_delay(world, node)
        if seconds:
            return Statement(HIDDEN_CAUSE, "hidden_cause.fence-delay", {"node": node, "seconds": seconds})
    return None


def _find_wrong_victim(
    explanation: Explanation, world: World, records: Sequence[EventRecord], devices: Sequence[FenceDevice]
) -> Statement | None:
    """If a node is missing, name a device that maps a fencing target to another machine's plug, or to no machine."""
    if not explanation.cause_keys & (OFFLINE | LOST_CONTACT):
        return None
    last_requests = {record.target: record for record in records if isinstance(record, FenceRequestRecord)}
    for request in last_requests.values():
        for device in devices:
            fault = _diagnose_plug(explanation, world, request, device)
            if fault:
                return fault
    return None


def _diagnose_plug(
    explanation: Explanation, world: World, request: FenceRequestRecord, device: FenceDevice
) -> Statement | None:
    """Say so if a device maps the target of a request to another machine's plug, or to a plug that does not exist."""
    agent = device.agent
    targets = device.hosts or device.aliases  # pcmk_host_list, or else pcmk_host_map.
    if agent is None or request.target not in targets:
        return None
    call = build_call(Simulation(world), request.asker, device, request.target)
    victim = agent.find_victim(call)  # The machine that the device would actually switch.
    fields = {"device": device.id, "node": request.target}
    if victim and victim != request.target:
        return Statement(HIDDEN_CAUSE, "hidden_cause.wrong-victim", {**fields, "victim": victim})
    # Blame a missing plug only if an attempt has reported it, and the device works otherwise.
    errors = [cause.fields.get("reason", "") for cause in explanation.causes if device.id in cause.elements]
    unknown_plug_message = agent.no_plug
    can_list_plugs = agent.lists
    lacks_plug = not victim and any(unknown_plug_message in error for error in errors)
    if lacks_plug and can_list_plugs and not agent.find_problem(call):
        return Statement(HIDDEN_CAUSE, "hidden_cause.no-plug", {**fields, "plug": call.plug})
    return None
