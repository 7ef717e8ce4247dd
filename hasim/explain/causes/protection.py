"""Fencing and quorum devices that look healthy in the status, but would not work when they are needed."""

from collections.abc import Iterator

from hasim.core.scheduler.working_set import WorkingSet
from hasim.explain.cause import merge_causes
from hasim.explain.causes.membership import diagnose_quorum_device
from hasim.explain.context import Context
from hasim.explain.mistakes.resources import check_fence_targets
from hasim.explain.runtime_facts import FencingProblem, find_fencing_obstacle
from hasim.explain.statement import MISTAKE, Statement
from hasim.simulator.stack.fencing.devices import build_call, list_capable_devices, read_topology
from hasim.simulator.stack.fencing.state import list_fencers
from hasim.simulator.stack.world import Simulation


def find_missing_protection(context: Context) -> Iterator[tuple[str, Statement]]:
    """Yield a node and each reason why members cannot be fenced or get no vote from a quorum device."""
    sim = Simulation(context.world)
    cluster = context.cluster
    members = list_fencers(sim, context.viewpoint.node)  # The status lists a lost node until the loss is detected.
    online = [node.name for node in cluster.nodes if node.online and not node.unclean and node.name in members]
    if cluster.options.fencing_enabled and cluster.has_fence_device and len(online) > 1:
        yield from _find_fencing_faults(sim, cluster, online)
    causes = [cause for node in online for cause in diagnose_quorum_device(context.world, node)]
    for cause in merge_causes(causes):
        yield cause.nodes[0], Statement(MISTAKE, "unprotected.no-vote", {"cause": cause})


def _find_fencing_faults(sim: Simulation, cluster: WorkingSet, online: list[str]) -> Iterator[tuple[str, Statement]]:
    """Yield a node and each reason why another of the online nodes could not fence it."""
    # Do not repeat a wrong plug that the configuration check already reports.
    is_plug_reported = any(check_fence_targets(cluster))
    # Nodes with the same problem share one statement.
    problems: dict[FencingProblem, list[str]] = {}
    for node in online:
        peer = next(name for name in online if name != node)
        problem = find_fencing_obstacle(sim, peer, node)
        if problem:
            problems.setdefault(problem, []).append(node)
        elif not is_plug_reported and not read_topology(sim, peer, node):
            for fault in _find_wrong_victim(sim, peer, node):
                yield node, fault
    for problem, nodes in problems.items():
        fields = {"nodes": nodes, "devices": ", ".join(problem.devices), "reason": problem.reason}
        yield nodes[0], Statement(MISTAKE, f"unprotected.{problem.key}", fields)


def _find_wrong_victim(sim: Simulation, peer: str, node: str) -> Iterator[Statement]:
    """Yield the working devices that would switch no machine, or the wrong one, if `peer` fenced `node`."""
    for device in list_capable_devices(sim, peer, node):
        call = build_call(sim, peer, device, node)
        if device.agent is None or not device.agent.list_addresses(sim) or device.agent.find_problem(call):
            continue  # The agent is missing, controls no hardware with an address, or fails anyway.
        fields = {"device": device.id, "node": node}
        victim = device.agent.find_victim(call)
        if not victim:
            yield Statement(MISTAKE, "hidden_cause.no-plug", {**fields, "plug": call.plug})
        elif victim != node:
            yield Statement(MISTAKE, "hidden_cause.wrong-victim", {**fields, "victim": victim})
