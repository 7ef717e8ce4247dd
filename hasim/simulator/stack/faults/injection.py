"""External faults that a learner can inject into power, cables, connections, hosts, shared disks, and resources."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from typing import Any

from hasim.i18n import translate
from hasim.simulator.engine import ScheduledEvent, on
from hasim.simulator.linux.events import MachineCrashed, NetworkChanged
from hasim.simulator.linux.network.state import Network
from hasim.simulator.linux.power import power_off, power_on
from hasim.simulator.linux.storage.disks import SHARED_DISKS
from hasim.simulator.linux.storage.mounting import save
from hasim.simulator.stack.faults.crash_loops import CrashDue
from hasim.simulator.stack.sbd.disk import ALL_SHARED_DISKS
from hasim.simulator.stack.status.records import FaultRecord
from hasim.simulator.stack.world import Simulation


def _read_node(sim: Simulation, where: Mapping[str, Any]) -> str:
    name = where.get("node")
    if name not in sim.machines:
        raise ValueError(f"unknown node {name!r}; choose from: {', '.join(sim.machines)}")
    return str(name)


def _read_node_pair(sim: Simulation, where: Mapping[str, Any]) -> tuple[str, str]:
    pair = where.get("between")
    if not isinstance(pair, Sequence) or isinstance(pair, str) or len(pair) != 2 or pair[0] == pair[1]:
        raise ValueError("'between' needs the names of two nodes")
    return _read_node(sim, {"node": pair[0]}), _read_node(sim, {"node": pair[1]})


def _read_host(where: Mapping[str, Any]) -> str:
    host = where.get("host")
    if not isinstance(host, str) or not host:
        raise ValueError("'host' needs an address")
    return host


def _power_off(sim: Simulation, where: Mapping[str, Any]) -> None:
    node = _read_node(sim, where)
    sim.record(FaultRecord(sim.time, node, f"{node} lost power", fault="power-off"))
    power_off(sim, node)
    sim.wake_dormant()


@on(MachineCrashed)
def _record_crash(sim: Simulation, event: ScheduledEvent[MachineCrashed]) -> None:
    sim.record(FaultRecord(sim.time, event.node, f"{event.node} crashed", fault="crash"))


def _break_down(sim: Simulation, where: Mapping[str, Any]) -> None:
    """Fail a machine until ``power-on`` repairs it. Its BMC fails too, unless ``keep_bmc`` is set."""
    node = _read_node(sim, where)
    sim.record(FaultRecord(sim.time, node, f"{node} had a hardware failure", fault="broken"))
    power_off(sim, node)
    sim.machines[node] = replace(sim.machines[node], broken=True, is_bmc_down=not where.get("keep_bmc"))
    sim.wake_dormant()


def _power_on(sim: Simulation, where: Mapping[str, Any]) -> None:
    node = _read_node(sim, where)
    sim.record(FaultRecord(sim.time, node, f"{node} was powered on", fault="power-on"))
    if sim.machines[node].broken:
        sim.machines[node] = replace(sim.machines[node], broken=False, is_bmc_down=False)
    power_on(sim, node)


def _make_network_fault(
    change: Callable[[Network, Simulation, Mapping[str, Any]], Network], fault: str
) -> Callable[..., None]:
    """Wrap a network change as a fault. It applies to the second network if ``where`` has a nonzero ``link``."""

    def apply(sim: Simulation, where: Mapping[str, Any]) -> None:
        second = sim.network.second
        if where.get("link"):
            if second is None:
                raise ValueError("there is no second network; create the session with links=2")
            sim.network = replace(sim.network, second=change(second, sim, where))
        else:
            sim.network = change(sim.network, sim, where)
        node = str(where.get("node", ""))
        details = ", ".join(f"link {value}" if key == "link" else str(value) for key, value in where.items())
        text = translate(f"event.fault.{fault}", "en", where=details)
        sim.record(FaultRecord(sim.time, node, text, fault=fault, where=details))
        sim.emit(NetworkChanged(), node)

    return apply


def _read_disk(sim: Simulation, where: Mapping[str, Any]) -> tuple[str, str]:
    disk = where.get("disk", SHARED_DISKS[0])
    if disk not in ALL_SHARED_DISKS:
        raise ValueError(f"unknown shared disk {disk!r}; choose from: {', '.join(ALL_SHARED_DISKS)}")
    return _read_node(sim, where), str(disk)


def _lose_disk(sim: Simulation, where: Mapping[str, Any]) -> None:
    """Cut a machine's path to a shared disk, keeping the data written so far."""
    node, disk = _read_disk(sim, where)
    for name, directory in sim.storage.attached:
        if name == node:
            save(sim, name, directory)
    sim.storage = sim.storage.disconnect_disk(node, disk)
    sim.record(FaultRecord(sim.time, node, f"{node} lost access to {disk}", fault="disk-lost", disk=disk))


def _restore_disk(sim: Simulation, where: Mapping[str, Any]) -> None:
    node, disk = _read_disk(sim, where)
    sim.storage = sim.storage.reconnect_disk(node, disk)
    sim.record(FaultRecord(sim.time, node, f"{node} regained access to {disk}", fault="disk-found", disk=disk))


def _begin_crash_loop(sim: Simulation, where: Mapping[str, Any]) -> None:
    node, resource = _read_node(sim, where), where["resource"]
    machine = sim.machines[node]
    sim.machines[node] = replace(machine, crash_loops=machine.crash_loops | {resource})
    text = translate("event.fault.crash-loop", "en", node=node, where=resource)
    sim.record(FaultRecord(sim.time, node, text, fault="crash-loop", where=resource))
    sim.emit(CrashDue(resource), node)


def _end_crash_loop(sim: Simulation, where: Mapping[str, Any]) -> None:
    node, resource = _read_node(sim, where), where["resource"]
    machine = sim.machines[node]
    sim.machines[node] = replace(machine, crash_loops=machine.crash_loops - {resource})
    text = translate("event.fault.crash-loop-end", "en", node=node, where=resource)
    sim.record(FaultRecord(sim.time, node, text, fault="crash-loop-end", where=resource))


FAULTS: Mapping[str, Callable[..., None]] = {
    "power-off": _power_off,
    "power-on": _power_on,
    "broken": _break_down,
    "unplug": _make_network_fault(lambda net, sim, where: net.unplug(_read_node(sim, where)), "unplug"),
    "plug": _make_network_fault(lambda net, sim, where: net.plug(_read_node(sim, where)), "plug"),
    "cut": _make_network_fault(lambda net, sim, where: net.cut(*_read_node_pair(sim, where)), "cut"),
    "heal": _make_network_fault(lambda net, sim, where: net.heal(*_read_node_pair(sim, where)), "heal"),
    "unreachable": _make_network_fault(
        lambda net, sim, where: net.block_address(_read_node(sim, where), _read_host(where)), "unreachable"
    ),
    "reachable": _make_network_fault(
        lambda net, sim, where: net.unblock_address(_read_node(sim, where), _read_host(where)), "reachable"
    ),
    "host-down": _make_network_fault(lambda net, sim, where: net.switch_off(_read_host(where)), "host-down"),
    "host-up": _make_network_fault(lambda net, sim, where: net.switch_on(_read_host(where)), "host-up"),
    "disk-lost": _lose_disk,
    "disk-found": _restore_disk,
    "crash-loop": _begin_crash_loop,
    "crash-loop-end": _end_crash_loop,
}
"""All faults by their names in session files."""


def apply_fault(sim: Simulation, fault: str, where: Mapping[str, Any]) -> None:
    """Inject a fault, or raise ValueError if it is invalid.

    ``where`` specifies the location with the keys ``node``, ``between``, ``host``, ``disk``, or ``resource``.
    """
    if fault not in FAULTS:
        raise ValueError(f"unknown fault {fault!r}; choose from: {', '.join(FAULTS)}")
    FAULTS[fault](sim, where)
