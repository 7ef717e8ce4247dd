"""The state of each node as the timeline shows it, read quickly enough to be sampled after every event."""

from __future__ import annotations

from collections import deque
from itertools import product
from math import inf
from typing import NamedTuple

from hasim.core.cib import Cib, Element
from hasim.core.scheduler.failure_expiry import apply_failure_timeout
from hasim.core.scheduler.unpack.cib import unpack_cluster
from hasim.simulator.linux.time_formats import get_timezone
from hasim.simulator.stack import Simulation, World
from hasim.simulator.stack.status.cluster_status import get_node_cib, read_node_state
from hasim.simulator.stack.status.viewpoint import find_viewpoint


class _Report(NamedTuple):
    """The states of the nodes according to a CIB, which hold from `start` until `end` in epoch seconds."""

    root: Element
    states: dict[str, str]
    start: int
    end: float


class NodeStateReader:
    """A reader that unpacks a CIB only if something has changed that the states of its nodes depend on."""

    def __init__(self) -> None:
        self._unpacked: deque[_Report] = deque(maxlen=8)
        self._last_read: list[tuple[Cib, _Report]] = []
        self._configuration: Element | None = None
        self._needs_history = False
        self.recheck_by = inf
        """The epoch time at which the states last read can change by themselves, as when a failure expires."""

    def read(self, world: World | Simulation) -> dict[str, str]:
        """Return the state of each machine, according to its own CIB if it has one.

        The state is the first of these that applies: "off", "offline" (on, but not a cluster member), "inquorate",
        "split" (another partition also has quorum), "standby", "maintenance", or "online".
        """
        copies = {name: get_node_cib(world, name) for name in world.nodes}
        fallback = viewpoint.cib if (viewpoint := find_viewpoint(world)) else None
        distinct = {id(cib): cib for cib in (*copies.values(), fallback) if cib is not None}
        reports = {key: self._unpack(cib, world) for key, cib in distinct.items()}
        self._last_read = [(distinct[key], report) for key, report in reports.items()]
        self.recheck_by = min((report.end for report in reports.values()), default=inf)
        rings = {name: stack.corosync for name, stack in world.stacks.items() if world.machines[name].on}
        quorate = {name: set(ring.members) for name, ring in rings.items() if ring is not None and ring.quorate}
        states = {}
        for name, machine in world.machines.items():
            own = copies.get(name)
            report = reports.get(id(own or fallback))
            state = report.states.get(name, "offline") if report else "offline"
            if machine.power == "off":
                state = "off"
            elif not machine.on or (own is None and state not in ("online", "standby", "maintenance")):
                state = "offline"
            elif own is not None and name not in quorate:
                state = "inquorate"
            elif own is not None and any(members.isdisjoint(quorate[name]) for members in quorate.values()):
                state = "split"
            elif state in ("pending", "unclean"):
                state = "offline" if state == "pending" else "online"
            states[name] = state
        return states

    def _unpack(self, cib: Cib, world: World | Simulation) -> _Report:
        now = int(world.now)
        for last_cib, last_report in self._last_read:
            if last_cib is cib and last_report.start <= now < last_report.end:
                return last_report
        if cib.configuration is not self._configuration:
            self._configuration = cib.configuration
            self._needs_history = any(map(_affects_nodes, cib.configuration.walk()))
        root = (cib if self._needs_history else _remove_resources(cib)).root.with_attributes({"num_updates": "0"})
        report = next((each for each in self._unpacked if each.start <= now < each.end and each.root == root), None)
        if report is None:
            cluster = unpack_cluster(Cib(root), now, zone=get_timezone(world.timezone))
            states = {node.name: read_node_state(node) for node in cluster.nodes}
            if cluster.options.maintenance_mode:
                states = {name: "maintenance" if state == "online" else state for name, state in states.items()}
            for leaf, node in product(cluster.leaves(), (node for node in cluster.nodes if node.standby)):
                apply_failure_timeout(leaf, node)  # Unpacking alone does not tell when on-fail=standby ends.
            report = _Report(root, states, now, cluster.recheck_by or inf)
            self._unpacked.appendleft(report)
        return report


def _affects_nodes(element: Element) -> bool:
    """Return whether an element lets the operations of a resource decide the state of a node."""
    is_remote = element.tag == "bundle" or element.get("type") == "remote" or element.get("name") == "remote-node"
    return is_remote or "standby" in (element.get("on-fail"), element.get("name") == "on-fail" and element.get("value"))


def _remove_resources(cib: Cib) -> Cib:
    entries = (state.with_children(state.all("transient_attributes")) for state in cib.status.all("node_state"))
    for section in (cib.status.with_children(entries), Element("resources"), Element("constraints")):
        cib = cib.with_section(section)
    return cib
