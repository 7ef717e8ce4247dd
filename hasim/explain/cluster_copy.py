"""Run commands, faults, and time on a copy of a simulated cluster. Explanations and advice both use this."""

from collections import Counter
from collections.abc import Iterable, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import NamedTuple

from hasim.core.resource import Primitive
from hasim.core.scheduler import Decision
from hasim.explain.mistakes.checks import Mistake, find_config_errors
from hasim.explain.runtime_facts import create_scheduler, unpack_now
from hasim.explain.scheduling.transition_prediction import resolve_primitives, strip_instance
from hasim.replay.history.episodes import list_fencings
from hasim.simulator.stack import Simulation, World, apply_fault, settle
from hasim.simulator.stack.agents import ocf
from hasim.simulator.stack.status.cluster_nodes import list_cluster_nodes
from hasim.simulator.stack.status.records import OperationResultRecord, PanicRecord, WatchdogRecord
from hasim.simulator.stack.status.service_availability import find_services
from hasim.simulator.stack.status.viewpoint import find_viewpoint
from hasim.simulator.tools.runtime.shell_runner import run_line
from hasim.util.execution_budget import BudgetExceeded, limit_execution

MAX_FAILURES = 4
"""The number of failures of one resource on one node that ends a trial, because it would never settle."""


class TrialStep(NamedTuple):
    """A command line and the node that runs it. An empty `node` is any member; an empty `line` powers the node on."""

    node: str
    line: str


def run_scheduler(world: World) -> Decision | None:
    """Return the scheduler's decision for the present CIB, or None if no node runs the cluster."""
    view = find_viewpoint(world)
    if view is None:
        return None
    return create_scheduler(view.cib, world).schedule()


def list_mistakes(world: World) -> Sequence[Mistake]:
    """Return the mistakes in the present CIB, or [] if no node runs the cluster."""
    decision = run_scheduler(world)
    return find_config_errors(decision) if decision else []


def list_leaves(world: World, resource: str) -> list[Primitive]:
    """Return the primitives of a resource according to the present CIB, or [] if no node runs the cluster."""
    view = find_viewpoint(world)
    return resolve_primitives(unpack_now(view.cib, world), resource) if view else []


def find_promoted(world: World) -> dict[str, list[str]]:
    """Map each running primitive to the nodes on which it is actually promoted, regardless of the CIB status."""
    parts = [part for service in find_services(world) for part in service.parts]
    machines = [machine for machine in world.machines.values() if machine.on]
    return {part.id: [machine.name for machine in machines if part.is_promoted(machine)] for part in parts}


def list_start_steps(node: str) -> list[TrialStep]:
    """Return the steps that power a node on and start its cluster services."""
    return [TrialStep(node, ""), TrialStep(node, "systemctl start pacemaker")]


@dataclass(frozen=True, slots=True)
class Trial:
    """The world after a trial, whose records are those of the trial, and whether every command succeeded."""

    world: World
    has_succeeded: bool

    def list_failures(self, resource: str, node: str = "") -> list[OperationResultRecord]:
        """Return the failed operations of a primitive on one node, or on all of them."""
        return list(filter(is_failure, self.list_results(resource, node)))

    def find_reset_nodes(self) -> set[str]:
        """Return the nodes that were fenced, or that reset themselves."""
        records = self.world.records
        self_resets = {record.node for record in records if isinstance(record, PanicRecord | WatchdogRecord)}
        return self_resets.union(fencing.node for fencing in list_fencings(records))

    def list_results(self, resource: str, node: str = "") -> list[OperationResultRecord]:
        """Return the results of a primitive's operations on one node, or on all of them."""
        results = (record for record in self.world.records if isinstance(record, OperationResultRecord))
        return [item for item in results if strip_instance(item.resource) == resource and node in ("", item.node)]


def is_failure(record: OperationResultRecord) -> bool:
    """Return whether an operation failed. A probe that finds its resource active only has an unexpected result."""
    is_probe = record.operation == "monitor" and not record.interval
    is_found_active = is_probe and not record.status and record.rc in (ocf.OK, ocf.PROMOTED)
    return record.failed and not is_found_active


class _LimitedSimulation(Simulation):
    """A simulation that is interrupted once a resource has failed too often."""

    def __init__(self, world: World) -> None:
        super().__init__(world)
        self._examined = 0
        self._failures: Counter[tuple[str, str]] = Counter()

    def step(self) -> bool:
        """Count the failures since the last step, and then advance. Raises BudgetExceeded at the limit."""
        new_records = self.records[self._examined :]
        self._examined = len(self.records)
        for record in new_records:
            if isinstance(record, OperationResultRecord) and is_failure(record):
                self._failures[record.resource, record.node] += 1
                # The count is never reset, so each further series of failures interrupts again.
                if self._failures[record.resource, record.node] % MAX_FAILURES == 0:
                    raise BudgetExceeded
        return super().step()


def run_trial(world: World, steps: Iterable[TrialStep], *, quick: bool = False, is_pasted: bool = False) -> Trial:
    """Run steps on a copy of the world until one fails. The cluster settles after each, and once if there are none.

    With `quick`, it does not wait for the monitors that will find nothing new. With `is_pasted`, it settles only after
    a power-on and at the end.
    """
    sim = _LimitedSimulation(world)
    steps = list(steps)
    for node, line in steps:
        if not line:  # A step without a command powers the node on.
            apply_fault(sim, "power-on", {"node": node})
        else:
            if node:
                _wait_for_boot(sim, node)
            result = run_line(sim, node or _choose_node(sim), line)
            if result.exit:
                return Trial(sim.freeze(), has_succeeded=False)
        if not (is_pasted and line):
            _settle(sim, quick=quick)
    if is_pasted or not steps:
        _settle(sim, quick=quick)
    return Trial(sim.freeze(), has_succeeded=True)


def run_until(world: World, time_ms: int, *, should_settle: bool = False) -> Trial:
    """Continue a copy of the world up to a simulated time and, with `should_settle`, until it has reacted."""
    sim = _LimitedSimulation(world)
    sim.logs = False
    with suppress(BudgetExceeded), limit_execution():
        sim.run_until(time_ms)
        if should_settle:
            settle(sim, quick=True)
    return Trial(sim.freeze(), has_succeeded=True)


def continue_trial(trial: Trial, time_ms: int) -> Trial:
    """Return a trial that has lasted at least until a simulated time, with the records of its whole duration."""
    if trial.world.time >= time_ms:
        return trial
    later = run_until(trial.world, time_ms, should_settle=True).world
    return replace(trial, world=replace(later, records=(*trial.world.records, *later.records)))


def repair_network(world: World) -> World:
    """Return the world at the moment when all cables and links have been repaired."""
    sim = Simulation(world)
    for node in sorted(world.network.unplugged):
        apply_fault(sim, "plug", {"node": node})
    for pair in sorted(map(sorted, world.network.cuts)):
        apply_fault(sim, "heal", {"between": pair})
    return sim.freeze()


def restore_cluster(world: World) -> World:
    """Return the world after the network has been repaired, and the missing nodes have been started."""
    without_pacemaker = (node for node in list_cluster_nodes(world) if world.stacks[node].launcher is None)
    steps = [step for node in without_pacemaker for step in list_start_steps(node)]
    return run_trial(repair_network(world), steps).world


def isolate_node(world: World, node: str) -> World:
    """Return the world after a node has been cut off from the others."""
    sim = Simulation(world)
    for other in world.nodes:
        if other != node:
            apply_fault(sim, "cut", {"between": [node, other]})
    return run_trial(sim.freeze(), steps=[]).world


def _wait_for_boot(sim: Simulation, node: str) -> None:
    while sim.machines[node].power == "booting":
        if not sim.step():
            return


def _choose_node(sim: Simulation) -> str:
    viewpoint = find_viewpoint(sim)
    return viewpoint.node if viewpoint else sim.nodes[0]


def _settle(sim: Simulation, *, quick: bool) -> None:
    try:
        with limit_execution():
            settle(sim, quick=quick)
    except BudgetExceeded:
        return  # The state that was reached is judged like any other.
