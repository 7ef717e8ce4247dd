"""The state of each node as the timeline shows it, read quickly enough to be sampled after every event."""

from collections import deque
from collections.abc import Iterable, Mapping
from itertools import product
from math import inf
from typing import NamedTuple

from hasim.core.cib import Cib, Element
from hasim.core.scheduler.failure_expiry import apply_failure_timeout
from hasim.core.scheduler.history.status import find_state_node
from hasim.core.scheduler.unpack.cib import unpack_cluster
from hasim.replay.history.node_facts import extract_node_facts, remove_routine_histories
from hasim.simulator.linux.time_formats import get_timezone
from hasim.simulator.stack import Simulation, World
from hasim.simulator.stack.fencing.state import FencePhase
from hasim.simulator.stack.status.cluster_nodes import list_cluster_nodes
from hasim.simulator.stack.status.cluster_status import get_node_cib, read_node_state
from hasim.simulator.stack.status.fencing_status import is_retry, list_current_operations
from hasim.simulator.stack.status.viewpoint import find_viewpoint
from hasim.util.caching import CACHES_ARE_ON, make_recent_results


class _Report(NamedTuple):
    """The states of the nodes according to a CIB, which hold from `start` until `end` in epoch seconds."""

    root: Element
    states: dict[str, str]
    offline_ids: frozenset[str]
    start: int
    end: float

    def is_valid_at(self, time: int) -> bool:
        return self.start <= time < self.end


class NodeStateReader:
    """A reader that unpacks a CIB only if something has changed that the states of its nodes depend on."""

    def __init__(self) -> None:
        self._unpacked: deque[_Report] = make_recent_results(8)
        self._last_read: list[tuple[Cib, _Report]] = []
        self.recheck_by = inf
        """The epoch time at which the states last read can change by themselves, as when a failure expires."""

    def read(self, world: World | Simulation) -> dict[str, str]:
        """Return the state of each machine, according to its own CIB if it has one.

        The state is the first of these that applies: "off", "offline" (on, but not a cluster member), "inquorate",
        "split" (another partition also has quorum), "standby", "maintenance", or "online".
        """
        cibs = {name: get_node_cib(world, name) for name in list_cluster_nodes(world)}
        viewpoint = find_viewpoint(world)

        main_cib = viewpoint.cib if viewpoint else None
        reports = self._read_reports([*cibs.values(), main_cib], world)
        partitions = _find_quorate_partitions(world)
        states = {}
        for name, machine in world.machines.items():
            own_cib = cibs.get(name)
            report = reports.get(id(own_cib or main_cib))
            reported = report.states.get(name, "offline") if report else "offline"
            if not machine.on:  # It is powered off or has not finished booting.
                states[name] = "off" if machine.power == "off" else "offline"
            elif own_cib is None:  # It has no CIB, so rely on what the main partition reports about it.
                states[name] = reported if reported in ("online", "standby", "maintenance") else "offline"
            else:
                states[name] = _classify_member(name, reported, partitions)
        return states

    def read_fencing(self, sim: Simulation) -> dict[str, str]:
        """Return what the cluster knows about the fencing of its lost nodes, as the diagram shows it.

        A node is "fenced" until it rejoins or the cluster forgets the operation, and "unfenced" once an attempt has
        failed. Otherwise, it is "unclean" if it is on and its own CIB, or else that of the main partition, says so.
        """
        cibs = {name: cib for name in sorted(list_cluster_nodes(sim)) if (cib := get_node_cib(sim, name))}
        viewpoint = find_viewpoint(sim)
        if viewpoint is None:
            return {}
        quorate = _find_quorate_partitions(sim)
        names = sorted(cibs, key=lambda name: (name != viewpoint.node, name not in quorate))
        reports = {name: self._get_report(cibs[name], sim).states for name in names}

        states = {}
        for name in sim.stacks:
            # Until a starting node has a DC, its own CIB lists every node as UNCLEAN, so the others must agree.
            witnesses = [name] if name in cibs else []
            if name not in cibs or not cibs[name].root.get("dc-uuid"):
                witnesses.append(viewpoint.node)
            if name in cibs and not cibs[witnesses[-1]].root.get("dc-uuid"):
                continue  # No DC has judged the node yet.
            if sim.machines[name].on and all(reports[each].get(name) == "unclean" for each in witnesses):
                states[name] = "unclean"
        for operation in list_current_operations(sim, reports):
            if operation.phase is FencePhase.DONE:
                states.setdefault(operation.target, "fenced")
            elif operation.phase is FencePhase.FAILED or is_retry(sim, operation):
                states[operation.target] = "unfenced"
        return states

    def _read_reports(self, cibs: Iterable[Cib | None], world: World | Simulation) -> dict[int, _Report]:
        """Return the report of each distinct CIB by its ``id()``, and update `recheck_by`."""
        distinct = {id(cib): cib for cib in cibs if cib is not None}
        reports = {key: self._get_report(cib, world) for key, cib in distinct.items()}
        self._last_read = [(distinct[key], report) for key, report in reports.items()]
        self.recheck_by = min((report.end for report in reports.values()), default=inf)
        return reports

    def _get_report(self, cib: Cib, world: World | Simulation) -> _Report:
        """Return the node states according to a CIB. Unpacking is slow, so a valid earlier report is reused."""
        now = int(world.now)
        for last_cib, last_report in self._last_read:
            if CACHES_ARE_ON and last_cib is cib and last_report.is_valid_at(now):
                return last_report

        facts = extract_node_facts(cib)
        report = self._find_report(remove_routine_histories(facts, ()), now, world.timezone)
        if not report.offline_ids:
            return report
        # A node that is not online is unclean if anything is active there.
        return self._find_report(remove_routine_histories(facts, report.offline_ids), now, world.timezone)

    def _find_report(self, root: Element, now: int, timezone: str) -> _Report:
        for report in self._unpacked:
            if report.is_valid_at(now) and report.root == root:
                return report
        report = _unpack(root, now, timezone)
        self._unpacked.appendleft(report)
        return report


def _unpack(root: Element, now: int, timezone: str) -> _Report:
    """Return the node states according to a CIB, and the time until which they are valid."""
    cluster = unpack_cluster(Cib(root), now, zone=get_timezone(timezone))
    states = {}
    for node in cluster.nodes:
        states[node.name] = read_node_state(node)
        if cluster.options.maintenance_mode and states[node.name] == "online":
            states[node.name] = "maintenance"

    # A standby caused by on-fail=standby ends when the failure expires. This enters that time in `recheck_by`.
    in_standby = [node for node in cluster.nodes if node.standby]
    for leaf, node in product(cluster.leaves(), in_standby):
        apply_failure_timeout(leaf, node)
    found = ((state.id, find_state_node(cluster, state)) for state in cluster.node_states)
    offline_ids = frozenset(id_ for id_, node in found if node is None or not node.online)
    return _Report(root, states, offline_ids, start=now, end=cluster.recheck_by or inf)


def _find_quorate_partitions(world: World | Simulation) -> dict[str, set[str]]:
    """Return the members of each running node's partition, for the nodes that have quorum."""
    partitions = {}
    for name in list_cluster_nodes(world):
        stack = world.stacks[name]
        if world.machines[name].on and stack.corosync is not None and stack.corosync.quorate:
            partitions[name] = set(stack.corosync.members)
    return partitions


def _classify_member(name: str, reported: str, partitions: Mapping[str, set[str]]) -> str:
    """Return the state of a node that runs Pacemaker. `reported` is the state in its own CIB."""
    if name not in partitions:
        return "inquorate"
    if any(members.isdisjoint(partitions[name]) for members in partitions.values()):
        return "split"
    return {"pending": "offline", "unclean": "online"}.get(reported, reported)
