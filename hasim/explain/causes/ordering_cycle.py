"""Constraints that contradict each other: what the cluster has planned then waits for itself, and never begins.

The real cluster says "Transition failed: terminated" in its log, and nothing more.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Mapping
from dataclasses import replace
from itertools import groupby, islice
from typing import Final

from hasim.cib import Element
from hasim.explain.cause import Cause, CauseDepth
from hasim.explain.remedies import changes
from hasim.explain.remedies.candidates import iter_lineage, list_referenced_ids
from hasim.explain.what_if import CibEdit
from hasim.pacemaker.scheduler import Decision
from hasim.pacemaker.scheduler.actions.action import split_key
from hasim.pacemaker.scheduler.cluster import WorkingSet
from hasim.pacemaker.scheduler.resource import Primitive
from hasim.pacemaker.scheduler.transition import GraphAction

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
"""What is said of a task; groups and clones have a milestone before and one after what their members do."""
MAX_TRIALS: Final = 12
"""Constraints that are taken away in turn, to see whether the circle is gone."""

CycleStep = tuple[str, str]
"""A task and the resource that it is for."""


def find_ordering_cycle(
    decision: Decision, leaf: Primitive, decide: Callable[[CibEdit], Decision | None]
) -> Iterator[Cause]:
    """That what is planned for a primitive waits for itself, or for others that do.

    `decide` gives the decision after an edit: so those constraints are found without which there is no such circle.
    """
    steps = _find_cycle_steps(decision, leaf)
    between = [one for one in decision.cluster.cib.constraints.children if _is_in_cycle(one, steps, decision.cluster)]
    drops = []
    for drop in islice(map(changes.remove_constraint, between), MAX_TRIALS):
        without = decide(drop.edit)
        if without is not None and _find_cycle_steps(without, leaf) != steps:
            drops.append(drop)
    if drops:
        ids = tuple(drop.fields["id"] for drop in drops)
        chain = " → ".join(f"{task} {resource}" for task, resource in steps)
        fields = {"resource": leaf.name, "chain": chain, "ids": ", ".join(ids)}
        yield Cause("circle", fields, drops[0].edit, (), tuple(drops), elements=ids, depth=CauseDepth.RULE)


def _is_in_cycle(constraint: Element, steps: Collection[CycleStep], cluster: WorkingSet) -> bool:
    """Whether a constraint is between two resources of a circle."""
    if constraint.tag not in ("rsc_order", "rsc_colocation"):
        return False
    named = list_referenced_ids(constraint)
    held = set()
    for name in {resource for _, resource in steps}:
        found = cluster.resource(name)
        owners = {each.configured_id for each in iter_lineage(found)} if found is not None else {name}
        held.add(frozenset(owners & named))
    return len(held - {frozenset()}) > 1


def _find_cycle_steps(decision: Decision, leaf: Primitive) -> tuple[CycleStep, ...]:
    """The steps from one that is planned for the primitive into a circle and once around it; () if there is none."""
    graph = decision.graph
    # Without the inputs that are absent from the transition, only a cycle can keep an action from running.
    synapses = tuple(replace(s, inputs=tuple(i for i in s.inputs if i in graph.actions)) for s in graph.synapses)
    done = {action.id for action in replace(graph, synapses=synapses).carried_out()}
    inputs = {
        action.id: [each for each in synapse.inputs if each not in done]
        for synapse in synapses
        for action in synapse.actions
        if action.id not in done
    }
    own = (leaf.id, leaf.attribute_name)
    for first in inputs:
        action = graph.actions[first]
        if action.primitive is not None and action.primitive.id in own and _to_step(action) is not None:
            return _summarize_path(decision, _trace_cycle(inputs, first))
    return ()


def _trace_cycle(inputs: Mapping[int, list[int]], first: int) -> list[int]:
    """Return the shortest path from a deadlocked action to a cycle and once around it."""
    import networkx as nx

    graph: nx.DiGraph[int] = nx.DiGraph([(action, other) for action, others in inputs.items() for other in others])
    return next(
        [*approach, *path[1:], entry]
        for entry, approach in nx.single_source_shortest_path(graph, first).items()
        for last, path in nx.single_source_shortest_path(graph, entry).items()
        if graph.has_edge(last, entry)
    )


def _to_step(action: GraphAction) -> CycleStep | None:
    """What an action does to which resource; None for anything else, such as a monitor."""
    resource, task, _ = split_key(action.operation_key)
    told = TASKS.get(task)
    return (told, action.primitive.id if action.primitive is not None else resource) if told else None


def _summarize_path(decision: Decision, way: list[int]) -> tuple[CycleStep, ...]:
    """The steps of a way; those of a group or clone only where none of its members does the same."""
    found = [(step, one.primitive) for number in way if (step := _to_step(one := decision.graph.actions[number]))]
    owners = {leaf.id: [each.id for each in iter_lineage(leaf)] for leaf in decision.cluster.leaves()}
    by_members = {(step[0], each) for step, own in found if own for each in owners.get(own.long_id or own.id, ())}
    steps = [step for step, own in found if own or step not in by_members]
    return tuple(step for step, _ in groupby(steps))
