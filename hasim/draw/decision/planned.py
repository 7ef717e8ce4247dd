"""Chooses the transition to draw: the one under way, else the planned one, else the last one that was carried out."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from hasim.cib import Cib
from hasim.draw.decision.plan import Plan, read_plan
from hasim.linux.world import Record
from hasim.pacemaker import World
from hasim.pacemaker.scheduler import Decision, Transition
from hasim.views.scheduler_input import Decidable, Moment, moment


@dataclass(frozen=True)
class Planned:
    """A transition to draw. `kind` is "wanted", "under_way" or "past", `time` seconds since the start (past ones).

    `impossible` are (operation, resource, node, reason) of required actions that cannot run.
    """

    kind: str
    plan: Plan
    node: str = ""
    number: int = 0
    time: float = 0.0
    impossible: tuple[tuple[str, str, str, str], ...] = ()


def read_planned(source: Decidable, number: int | None = None) -> Planned | None:
    """The transition to draw, or the one with that number; None if no cluster is running.

    Raises KeyError for an unknown number.
    """
    if number is not None:
        return _past(source, number)
    found = moment(source)
    if found is None:
        return None
    under_way = _under_way(source, found)
    if under_way is not None:
        return under_way
    decision = found.decision
    wanted = Planned("wanted", read_plan(decision.graph), found.node, impossible=_impossible(decision))
    if wanted.plan.tasks or wanted.impossible or isinstance(source, Cib):
        return wanted
    try:
        return _past(source, None)
    except KeyError:
        return wanted


def _under_way(source: Decidable, found: Moment) -> Planned | None:
    """The transition that the DC is carrying out."""
    if isinstance(source, Cib):
        return None
    world = source if isinstance(source, World) else source.world
    controller = world.stacks[found.node].controller
    run = controller.run if controller is not None else None
    if run is None or not run.graph.synapses:
        return None
    states = dict.fromkeys(run.confirmed, "done") | dict.fromkeys(run.flying, "flying")
    states |= dict.fromkeys(run.failed, "failed")
    return Planned("under_way", read_plan(run.graph, states), found.node, run.number)


def _past(source: Decidable, number: int | None) -> Planned:
    """A past transition, computed again from the CIB that its DC had; without a number, the last one with actions."""
    records = _records(source)
    for place in range(len(records) - 1, -1, -1):
        record = records[place]
        if record.kind != "transition" or number not in (None, record.details["number"]):
            continue
        world = source if isinstance(source, World) else source.world  # type: ignore[union-attr]
        at = int(world.start + record.time / 1000)
        decision = Moment(record.details["cib"], at, record.node, world.timezone).decision
        if decision.graph.synapses:
            plan = read_plan(decision.graph, _states(decision.graph, records[place:]))
            return Planned("past", plan, record.node, record.details["number"], record.time / 1000)
    raise KeyError(f"no such transition: {number}")


def _records(source: Decidable) -> Sequence[Record]:
    """All records that the source has; a world has only those of its last input."""
    if isinstance(source, Cib):
        return ()
    history = getattr(source, "history", None)
    if history is None:
        return source.records if isinstance(source, World) else source.world.records
    return [record for step in history for record in step.records]


def _states(graph: Transition, records: Sequence[Record]) -> Mapping[int, str]:
    """The states of the actions of the transition in the first record, derived from the records after it."""
    told: dict[tuple[str, str, str, int], str] = {}
    complete = False
    for record in records[1:]:
        if record.kind == "transition" or record.kind == "transition-end":
            complete = record.kind == "transition-end" and "complete" in record.text
            break
        details = record.details
        if record.kind in ("operation", "monitor-failed"):
            key = (details["resource"], details["operation"], record.node, details["interval"])
            told.setdefault(key, "failed" if details["failed"] else "done")
        elif record.kind in ("fenced", "fencing-failed"):
            told["", "stonith", record.node, 0] = "done" if record.kind == "fenced" else "failed"
    found = {}
    for number, action in graph.actions.items():
        resource = action.primitive.id if action.primitive is not None else ""
        key = (resource, action.operation, action.node, action.interval_ms)
        found[number] = told.get(key, "done" if complete else "")
    return found


def _impossible(decision: Decision) -> tuple[tuple[str, str, str, str], ...]:
    """The required actions on resources that cannot run."""
    return tuple(
        (action.task, action.resource.id, action.node.name if action.node is not None else "", str(action.reason or ""))
        for action in decision.actions
        if action.resource is not None and action.required and not (action.runnable or action.pseudo or action.interval)
    )
