"""Detection of constraints that form a cycle, which Pacemaker logs only as "Transition failed: terminated"."""

from collections.abc import Callable, Collection, Iterator, Mapping
from dataclasses import replace
from itertools import groupby
from typing import Final

from hasim.core.cib import Element
from hasim.core.resource import Primitive
from hasim.core.scheduler import Decision
from hasim.core.scheduler.actions.action import split_key
from hasim.core.scheduler.transition import GraphAction
from hasim.core.scheduler.working_set import WorkingSet
from hasim.explain.cause import Cause, CauseDepth
from hasim.explain.remedies import changes
from hasim.explain.remedies.candidates import iter_lineage, list_lineage_ids, list_referenced_ids
from hasim.explain.scheduling.what_if import CibEdit

TASKS: Final = {
    "start": "start",
    "running": "start",
    "stop": "stop",
    "stopped": "stop",
    "promote": "promote",
    "promoted": "promote",
    "demote": "demote",
    "demoted": "demote",
}
"""The verb for each task, including the pseudo-actions before and after the members of a group or clone."""
MAX_TRIALS: Final = 12
"""The maximum number of constraints whose removal is tried."""

CycleStep = tuple[str, str]
"""A step in a cycle, as a (task, resource) pair."""


def find_ordering_cycle(
    decision: Decision, leaf: Primitive, schedule_edited: Callable[[CibEdit], Decision | None]
) -> Iterator[Cause]:
    """Yield a cause if a primitive's actions wait for a cycle, naming the constraints whose removal breaks it."""
    steps = _find_cycle_steps(decision, leaf)
    cluster = decision.cluster
    constraints = [child for child in cluster.cib.constraints.children if _is_in_cycle(child, steps, cluster)]
    # Keep only the constraints without which the cycle changes or disappears.
    removals = []
    for constraint in constraints[:MAX_TRIALS]:
        removal = changes.remove_constraint(constraint)
        edited = schedule_edited(removal.edit)
        if edited is not None and _find_cycle_steps(edited, leaf) != steps:
            removals.append(removal)
    if removals:
        ids = tuple(removal.fields["id"] for removal in removals)
        chain = " → ".join(f"{task} {resource}" for task, resource in steps)
        fields = {"resource": leaf.name, "chain": chain, "ids": ", ".join(ids)}
        yield Cause(
            "ordering-cycle", fields, removals[0].edit, remedies=tuple(removals), elements=ids, depth=CauseDepth.RULE
        )


def _is_in_cycle(constraint: Element, steps: Collection[CycleStep], cluster: WorkingSet) -> bool:
    """Return whether a constraint relates two resources of a cycle."""
    if constraint.tag not in ("rsc_order", "rsc_colocation"):
        return False
    referenced = list_referenced_ids(constraint)
    # For each resource of the cycle, collect the ids by which the constraint names it or its parents.
    endpoints = set()
    for name in {resource for _, resource in steps}:
        member = cluster.resource(name)
        owners = list_lineage_ids(member) if member is not None else {name}
        endpoint = owners & referenced
        if endpoint:
            endpoints.add(frozenset(endpoint))
    # Members that are named only through their common group count as one endpoint.
    return len(endpoints) > 1


def _find_cycle_steps(decision: Decision, leaf: Primitive) -> tuple[CycleStep, ...]:
    """Return the steps that lead from an action of the primitive into and around a cycle, or () if there is none."""
    inputs = _find_deadlocked_actions(decision)
    names = (leaf.id, leaf.attribute_name)
    for first in inputs:
        action = decision.graph.actions[first]
        if action.primitive is not None and action.primitive.id in names and _to_step(action) is not None:
            return _summarize_path(decision, _trace_cycle(inputs, first))
    return ()


def _find_deadlocked_actions(decision: Decision) -> dict[int, list[int]]:
    """Map the id of each action that a cycle blocks to the ids of the blocked actions that it waits for.

    In a transition graph, a synapse holds actions together with their inputs, the ids of the actions they wait for.
    """
    graph = decision.graph
    # Drop the inputs that are not part of the transition, so that only a cycle can block an action.
    synapses = []
    for synapse in graph.synapses:
        present = tuple(other for other in synapse.inputs if other in graph.actions)
        synapses.append(replace(synapse, inputs=present))
    executable = replace(graph, synapses=tuple(synapses)).list_executable_actions()
    done = {action.id for action in executable}
    inputs = {}
    for synapse in synapses:
        for action in synapse.actions:
            if action.id not in done:
                inputs[action.id] = [other for other in synapse.inputs if other not in done]
    return inputs


def _trace_cycle(inputs: Mapping[int, list[int]], first: int) -> list[int]:
    """Return the shortest path from a deadlocked action to a cycle and once around it.

    `inputs` maps each action to those that it waits for. From action 1, {1: [2], 2: [3], 3: [2]} gives [1, 2, 3, 2].
    """
    import networkx as nx

    graph: nx.DiGraph[int] = nx.DiGraph([(action, other) for action, others in inputs.items() for other in others])
    # Visit the actions nearest first. An action is on a cycle if a path from it leads back to it.
    for entry, approach in nx.single_source_shortest_path(graph, first).items():
        for last, path in nx.single_source_shortest_path(graph, entry).items():
            if graph.has_edge(last, entry):
                return [*approach, *path[1:], entry]
    raise AssertionError("a deadlocked action always leads to a cycle")


def _to_step(action: GraphAction) -> CycleStep | None:
    """Return the task and resource of an action, or None for tasks such as monitor."""
    resource, task, _ = split_key(action.operation_key)
    if task not in TASKS:
        return None
    if action.primitive is not None:
        return TASKS[task], action.primitive.id
    return TASKS[task], resource


def _summarize_path(decision: Decision, path: list[int]) -> tuple[CycleStep, ...]:
    """Convert actions to steps, omitting a group or clone action if a member has the same action.

    For example, if vip is in the group web, the actions "start web" and "start vip" give only ("start", "vip").
    """
    lineages = {leaf.id: [ancestor.id for ancestor in iter_lineage(leaf)] for leaf in decision.cluster.leaves()}
    candidates = []  # Each step with its primitive, which is None for the action of a group or clone.
    covered_by_members: set[CycleStep] = set()
    for action_id in path:
        action = decision.graph.actions[action_id]
        step = _to_step(action)
        if step is None:
            continue
        candidates.append((step, action.primitive))
        if action.primitive:
            task, _ = step
            # A clone instance may have its full id, such as ping:0, in long_id.
            owners = lineages.get(action.primitive.long_id or action.primitive.id, ())
            covered_by_members.update((task, owner) for owner in owners)
    steps = [step for step, primitive in candidates if primitive or step not in covered_by_members]
    return tuple(step for step, _ in groupby(steps))  # Merge consecutive duplicates.
