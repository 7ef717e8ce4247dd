"""The faults that a learner can cause from outside: power, cables, connections, hosts, paths to shared disks."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from hasim.i18n import translate
from hasim.linux.events import NetworkChanged
from hasim.linux.fast_replace import replace
from hasim.linux.network import Network
from hasim.linux.power import power_off, power_on
from hasim.linux.storage.disks import SHARED
from hasim.linux.storage.mounting import save
from hasim.pacemaker.records import FaultRecord
from hasim.pacemaker.world import MutableCluster


def _read_node(stage: MutableCluster, where: Mapping[str, Any]) -> str:
    name = where.get("node")
    if name not in stage.machines:
        raise ValueError(f"unknown node {name!r}; choose from: {', '.join(stage.machines)}")
    return str(name)


def _read_node_pair(stage: MutableCluster, where: Mapping[str, Any]) -> tuple[str, str]:
    pair = where.get("between")
    if not isinstance(pair, Sequence) or isinstance(pair, str) or len(pair) != 2 or pair[0] == pair[1]:
        raise ValueError("'between' needs the names of two nodes")
    return _read_node(stage, {"node": pair[0]}), _read_node(stage, {"node": pair[1]})


def _read_host(where: Mapping[str, Any]) -> str:
    host = where.get("host")
    if not isinstance(host, str) or not host:
        raise ValueError("'host' needs an address")
    return host


def _power_off(stage: MutableCluster, where: Mapping[str, Any]) -> None:
    node = _read_node(stage, where)
    stage.record(FaultRecord(stage.time, node, f"{node} lost power", fault="power-off"))
    power_off(stage, node)
    stage.wake_dormant()


def _break_down(stage: MutableCluster, where: Mapping[str, Any]) -> None:
    """Fail a machine together with its BMC, so that it cannot be started until ``power-on`` repairs it."""
    node = _read_node(stage, where)
    stage.record(FaultRecord(stage.time, node, f"{node} had a hardware failure", fault="broken"))
    power_off(stage, node)
    stage.machines[node] = replace(stage.machines[node], broken=True)
    stage.wake_dormant()


def _power_on(stage: MutableCluster, where: Mapping[str, Any]) -> None:
    node = _read_node(stage, where)
    stage.record(FaultRecord(stage.time, node, f"{node} was powered on", fault="power-on"))
    if stage.machines[node].broken:
        stage.machines[node] = replace(stage.machines[node], broken=False)
    power_on(stage, node)


def _make_network_fault(
    change: Callable[[Network, MutableCluster, Mapping[str, Any]], Network], fault: str
) -> Callable[..., None]:
    """Wrap a function that changes the network as a fault."""

    def apply(stage: MutableCluster, where: Mapping[str, Any]) -> None:
        second = stage.network.second
        if where.get("link"):
            if second is None:
                raise ValueError("there is no second network; create the session with links=2")
            stage.network = replace(stage.network, second=change(second, stage, where))
        else:
            stage.network = change(stage.network, stage, where)
        node = str(where.get("node", ""))
        details = ", ".join(f"link {value}" if key == "link" else str(value) for key, value in where.items())
        stage.record(
            FaultRecord(
                stage.time, node, translate(f"event.fault.{fault}", "en", where=details), fault=fault, where=details
            )
        )
        stage.emit(NetworkChanged(), node)

    return apply


def _read_disk(stage: MutableCluster, where: Mapping[str, Any]) -> tuple[str, str]:
    disk = where.get("disk", SHARED[0])
    if disk not in SHARED:
        raise ValueError(f"unknown shared disk {disk!r}; choose from: {', '.join(SHARED)}")
    return _read_node(stage, where), str(disk)


def _lose_disk(stage: MutableCluster, where: Mapping[str, Any]) -> None:
    """Cut a machine's path to a shared disk, keeping the data written so far."""
    node, disk = _read_disk(stage, where)
    for name, directory in stage.storage.attached:
        if name == node:
            save(stage, name, directory)
    stage.storage = stage.storage.disconnect_disk(node, disk)
    stage.record(FaultRecord(stage.time, node, f"{node} lost access to {disk}", fault="disk-lost", disk=disk))


def _restore_disk(stage: MutableCluster, where: Mapping[str, Any]) -> None:
    node, disk = _read_disk(stage, where)
    stage.storage = stage.storage.reconnect_disk(node, disk)
    stage.record(FaultRecord(stage.time, node, f"{node} regained access to {disk}", fault="disk-found", disk=disk))


FAULTS: Mapping[str, Callable[..., None]] = {
    "power-off": _power_off,
    "power-on": _power_on,
    "broken": _break_down,
    "unplug": _make_network_fault(lambda net, stage, where: net.unplug(_read_node(stage, where)), "unplug"),
    "plug": _make_network_fault(lambda net, stage, where: net.plug(_read_node(stage, where)), "plug"),
    "cut": _make_network_fault(lambda net, stage, where: net.cut(*_read_node_pair(stage, where)), "cut"),
    "heal": _make_network_fault(lambda net, stage, where: net.heal(*_read_node_pair(stage, where)), "heal"),
    "unreachable": _make_network_fault(
        lambda net, stage, where: net.block_address(_read_node(stage, where), _read_host(where)), "unreachable"
    ),
    "reachable": _make_network_fault(
        lambda net, stage, where: net.unblock_address(_read_node(stage, where), _read_host(where)), "reachable"
    ),
    "host-down": _make_network_fault(lambda net, stage, where: net.switch_off(_read_host(where)), "host-down"),
    "host-up": _make_network_fault(lambda net, stage, where: net.switch_on(_read_host(where)), "host-up"),
    "disk-lost": _lose_disk,
    "disk-found": _restore_disk,
}
"""All faults by their names in session files."""


def apply_fault(stage: MutableCluster, fault: str, where: Mapping[str, Any]) -> None:
    """Cause a fault; ``where`` has its ``node``, ``between``, ``host`` or ``disk``. Raises ValueError."""
    if fault not in FAULTS:
        raise ValueError(f"unknown fault {fault!r}; choose from: {', '.join(FAULTS)}")
    FAULTS[fault](stage, where)
