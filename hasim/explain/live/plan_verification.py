"""The check that an action which an explanation announces does happen when the simulation continues."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Final

from hasim.core.resource import Primitive
from hasim.core.scheduler.actions.action import Action
from hasim.explain.cause import ResourceDependency, join_clauses
from hasim.explain.causes.blockers import BlockerSearch
from hasim.explain.causes.ordering_cycle import find_ordering_cycle
from hasim.explain.cluster_copy import Trial, list_leaves, run_trial
from hasim.explain.context import Context
from hasim.explain.explanation import Explanation, add_statements
from hasim.explain.scheduling.transition_prediction import is_active_on, select_instances
from hasim.explain.situations import Situation
from hasim.explain.statement import ACTUAL_STATE, Statement
from hasim.i18n import translate
from hasim.simulator.engine import EventRecord
from hasim.simulator.stack.status.cluster_status import read_cib_status
from hasim.simulator.stack.status.viewpoint import Viewpoint, find_viewpoint
from hasim.simulator.stack.world import World

PLANS: Final[dict[Situation, str]] = {
    **dict.fromkeys(("stopping", "stopping.unknown", "instance.stops", "instance.leaves", "moves.instance"), "stop"),
    **dict.fromkeys(("starts", "moves", "restarts.multiple-active"), "start"),
    "restarts.stop-unexpected": "stop",
    "restarts": "restart",
    "promotes": "promote",
    "demotes": "demote",
    "reloads": "reload",
}
"""The action that each situation announces for the nodes in `Explanation.targets`."""
_OPERATIONS: Final = {
    "start": ("start", "migrate_from"),
    "restart": ("start", "promote"),
    "reload": ("reload", "reload-agent"),
}
"""The operations that complete an action, if they differ from its name."""


def verify_plan(
    explanation: Explanation, world: World, records: Sequence[EventRecord], viewpoint: Viewpoint | None
) -> Explanation:
    """Continue a copy of the simulation. If the announced action does not happen, say so and name any obstacle."""
    plan = PLANS.get(explanation.situation)  # Such as "start" or "promote".
    if plan is None or viewpoint is None:
        return explanation
    lang = explanation.lang
    trial = run_trial(world, steps=[])
    missed_nodes = [node for node in explanation.targets if not _has_happened(plan, explanation.primitive, node, trial)]
    if not missed_nodes:
        return explanation

    # Reword the explanation as "The cluster plans to ACTION, but cannot: OBSTACLE."
    fields = {"subject": explanation.subject, "nodes": missed_nodes}
    action = Statement(ACTUAL_STATE, f"plan.{plan}", fields).describe(lang)
    context = Context(world, records, viewpoint, lang)
    obstacle = next(_describe_obstacles(explanation.primitive, context, trial), "")
    # Why the cluster wants the action becomes a statement of its own.
    reason = explanation.fields.get("reason")
    if not reason and explanation.causes:
        reason = explanation.causes[0].describe(lang)
    situation: Situation = "stalled" if obstacle else "stalled.unknown"
    stalled = replace(explanation, situation=situation, fields={"action": action, "obstacle": obstacle})
    motive = Statement(ACTUAL_STATE, "plan.reason", {"reason": reason}) if reason else None
    # Drop the notes, which only say why the other nodes were not chosen, and often repeat the obstacle.
    kept = tuple(item for item in stalled.statements if item.key != "explanation.also")
    return add_statements(replace(stalled, statements=kept), motive)


def _has_happened(plan: str, name: str, node: str, trial: Trial) -> bool:
    """Return whether a trial has carried out the planned action for a primitive on a node."""
    operations = _OPERATIONS.get(plan, (plan,))
    if any(result.operation in operations and not result.failed for result in trial.list_results(name, node)):
        return True
    if plan not in ("stop", "demote"):
        return False
    # Fencing ends a resource without any operation.
    world = trial.world
    viewpoint = find_viewpoint(trial.world)
    if viewpoint is None:  # No node runs the cluster any longer.
        return True
    status = read_cib_status(viewpoint.cib, int(world.now), world.timezone)
    # The status also omits a resource that has failed, although its stop is still due.
    is_node_active = status.nodes.get(node) in ("online", "standby", "maintenance")
    has_failed_there = any(leaf.failed and is_active_on([leaf], node) for leaf in list_leaves(world, name))
    return node not in status.resources.get(name, ()) and not (is_node_active and has_failed_there)


def _describe_obstacles(name: str, context: Context, trial: Trial) -> Iterator[str]:
    """Describe a cycle, or what fails or cannot run, among the actions of a primitive and those that they wait for."""
    search = BlockerSearch(context.decision, context.facts)
    lang = context.lang
    own_leaves = select_instances(search.cluster, name)
    for instance in own_leaves:
        for cause in find_ordering_cycle(context.decision, instance, context.scheduler.try_schedule):
            yield cause.describe(lang)
    own_actions = [action for action in search.decision.actions if action.resource in own_leaves]
    for action in _list_awaited(own_actions):
        leaf = action.resource
        if not isinstance(leaf, Primitive) or action.node is None or action.task == "monitor":
            continue
        obstacle = _describe_obstacle(leaf, action.task, action.node.name, search, trial, lang)
        if obstacle is None:
            continue
        if leaf in own_leaves:
            yield obstacle
        else:
            # The obstacle is another resource's, so say first that this one waits for it.
            dependency = ResourceDependency("waits", name, leaf.name).describe(lang)
            yield join_clauses([dependency, obstacle], lang)
    # A managed primitive also has to wait if its group or clone is unmanaged.
    if own_leaves:
        for cause in search.find_unmanaged_parent(own_leaves[0]):
            yield cause.describe(lang)


def _describe_obstacle(
    leaf: Primitive, task: str, node: str, search: BlockerSearch, trial: Trial, lang: str
) -> str | None:
    """Say that an operation failed in a trial, or that it never ran because its resource is unmanaged."""
    results = [result for result in trial.list_results(leaf.configured_id, node) if result.operation == task]
    if not results:
        cause = next(search.find_unmanaged_causes(leaf), None)
        return cause.describe(lang) if cause else None
    if results[0].failed:
        return translate("plan.fails", lang, operation=task, resource=leaf.name, node=results[0].node)
    return None


def _list_awaited(actions: list[Action]) -> list[Action]:
    """Return the required actions and everything that they wait for, nearest first."""
    awaited = [action for action in actions if action.required]
    for action in awaited:  # A breadth-first search: the loop also visits the actions that it appends.
        for edge in action.before:
            if edge.action.required and edge.action not in awaited:
                awaited.append(edge.action)
    return awaited
