"""Fencing and quorum devices that look healthy in the status, but would not work when they are needed."""

from __future__ import annotations

from collections.abc import Iterator

from hasim.cluster.fencing.devices import build_call, list_capable_devices, read_topology
from hasim.cluster.fencing.state import list_fencers
from hasim.cluster.status.cluster_status import unpack_cached
from hasim.cluster.status.viewpoint import Viewpoint
from hasim.cluster.world import Simulation, World
from hasim.explain.cause import merge_causes
from hasim.explain.causes.membership import diagnose_quorum_device
from hasim.explain.mistakes.resources import check_fence_targets
from hasim.explain.runtime_facts import FencingProblem, find_fencing_obstacle
from hasim.i18n import format_list, translate


def find_missing_protection(world: World, view: Viewpoint, lang: str) -> Iterator[tuple[str, str]]:
    """Yield a node and a sentence for each reason why members cannot be fenced or get no vote from a quorum device."""
    sim, cluster = Simulation(world), unpack_cached(view.cib, int(world.now), world.timezone)
    members = list_fencers(sim, view.node)  # The status still lists a node whose loss has not been detected.
    online = [node.name for node in cluster.nodes if node.online and not node.unclean and node.name in members]
    is_reported = any(check_fence_targets(cluster))  # Two nodes on one outlet are a mistake of the configuration.
    problems: dict[FencingProblem, list[str]] = {}
    for node in online if cluster.options.fencing_enabled and cluster.has_fence_device and len(online) > 1 else ():
        peer = next(name for name in online if name != node)
        if problem := find_fencing_obstacle(sim, peer, node):
            problems.setdefault(problem, []).append(node)
        elif not is_reported and not read_topology(sim, peer, node):
            yield from ((node, text) for text in _describe_wrong_victim(sim, peer, node, lang))
    for problem, nodes in problems.items():
        fields = {"nodes": format_list(nodes, lang), "devices": ", ".join(problem.devices), "reason": problem.reason}
        yield nodes[0], translate(f"unprotected.{problem.key}", lang, **fields)
    for cause in merge_causes(cause for node in online for cause in diagnose_quorum_device(world, node)):
        yield cause.nodes[0], translate("unprotected.no-vote", lang, cause=cause.describe(lang))


def _describe_wrong_victim(sim: Simulation, peer: str, node: str, lang: str) -> Iterator[str]:
    for device in list_capable_devices(sim, peer, node):
        call = build_call(sim, peer, device, node)
        if device.agent is None or not device.agent.list_addresses(sim) or device.agent.find_problem(call):
            continue
        if not (victim := device.agent.find_victim(call)):
            yield translate("hidden_cause.no-plug", lang, device=device.id, node=node, plug=call.plug)
        elif victim != node:
            yield translate("hidden_cause.wrong-victim", lang, device=device.id, node=node, victim=victim)
