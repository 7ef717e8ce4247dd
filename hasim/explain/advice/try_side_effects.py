"""What the trial of a repair has done besides solving the problem, which decides its rank."""

from hasim.core.moves import is_from_move
from hasim.explain.cause import (
    join_clauses,
    merge_by_kind,
)
from hasim.explain.causes.resource import ResourceExplainer
from hasim.explain.cluster_copy import Trial, list_leaves
from hasim.explain.mistakes.dependencies import LOCAL_STORAGE_AGENTS
from hasim.explain.remedies import Assessment, SideEffect
from hasim.explain.remedies.cib_edits import override_node_attribute
from hasim.explain.runtime_facts import NO_FACTS, create_scheduler
from hasim.simulator.stack.status.cluster_status import find_running
from hasim.simulator.stack.status.service_availability import ADDRESS_AGENTS, MONITORING_AGENTS
from hasim.simulator.stack.status.viewpoint import find_viewpoint
from hasim.simulator.stack.world import World


def assess_trial(baseline: Trial, trial: Trial, resource: str, lang: str) -> Assessment:
    """Compare the trial of a remedy for a resource with `baseline`, the trial in which nothing is changed."""
    viewpoint = find_viewpoint(trial.world)
    constraints = viewpoint.cib.constraints.children if viewpoint else ()
    return Assessment(
        interrupted=tuple(_list_interrupted(baseline, trial, resource)),
        leftovers=tuple(constraint.id for constraint in constraints if is_from_move(constraint.id)),
        failover_obstacle=_describe_failover_obstacle(trial.world, resource, lang),
    )


def _list_interrupted(baseline: Trial, trial: Trial, resource: str) -> list[str]:
    """Return the running services that only the trial stops, if only for a moment."""
    before = find_running(baseline.world)
    after = find_running(trial.world)
    interrupted = []
    for name, nodes in before.items():
        # Another instance, or a duplicate copy, keeps serving while one stops.
        if len(nodes) != 1 or _count_stops(trial, name, nodes[0]) <= _count_stops(baseline, name, nodes[0]):
            continue
        leaves = list_leaves(baseline.world, name)
        if not leaves or leaves[0].is_fence_device or leaves[0].type in MONITORING_AGENTS:
            continue
        # An address or a file system serves nobody while the resource that it moves with is down.
        is_auxiliary = leaves[0].type in ADDRESS_AGENTS | LOCAL_STORAGE_AGENTS
        awaits_resource = not before.get(resource) and after.get(name) == after.get(resource)
        if not (is_auxiliary and awaits_resource):
            interrupted.append(name)
    return interrupted


def list_restarts(baseline: Trial, trial: Trial) -> list[SideEffect]:
    """Return the stops that only the trial causes, and that its final placement does not show."""
    after = find_running(trial.world)
    restarts = []
    for name, nodes in find_running(baseline.world).items():
        for node in nodes:
            if node in after.get(name, ()) and _count_stops(trial, name, node) > _count_stops(baseline, name, node):
                restarts.append(SideEffect(name, node, node))
    return restarts


def _count_stops(trial: Trial, name: str, node: str) -> int:
    return sum(result.operation == "stop" for result in trial.list_results(name, node))


def _describe_failover_obstacle(world: World, resource: str, lang: str) -> str:
    """Say what would keep a resource down if its node could no longer run it, or return "" if nothing would."""
    viewpoint = find_viewpoint(world)
    leaves = list_leaves(world, resource)
    if viewpoint is None or not leaves or any(leaf.in_clone or leaf.bundle or leaf.is_fence_device for leaf in leaves):
        return ""
    if len(leaves[0].active_on) != 1:
        return ""
    host = leaves[0].active_on[0].name
    without_host = override_node_attribute(viewpoint.cib, host, "standby", "on")
    scheduler = create_scheduler(without_host, world)
    explainer = ResourceExplainer(scheduler, resource, lang, NO_FACTS)
    if not explainer.has_problem:
        return ""
    causes, is_proven = explainer.find_causes()
    # The standby is only the assumption of this test.
    obstacles = [cause for cause in causes if cause.nodes and host not in cause.nodes]
    if not is_proven:
        return ""
    return join_clauses((cause.describe(lang, brief=True) for cause in merge_by_kind(obstacles)), lang)
