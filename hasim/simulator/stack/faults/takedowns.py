"""Find the resources that a program takes down without the cluster's knowledge."""

from collections.abc import Callable, Iterator, Mapping

from hasim.simulator.linux.machine import Machine
from hasim.simulator.stack.primitive_lookup import list_primitives
from hasim.simulator.stack.status.cluster_status import get_current_cib, read_unique_instances
from hasim.simulator.stack.status.records import KillRecord, OperationResultRecord, OperationStartRecord, TakedownRecord
from hasim.simulator.stack.status.service_availability import ServicePart, has_same_resources, read_part
from hasim.simulator.stack.world import Simulation


class TakedownWatch:
    """Watches the machines that one program has changed. `victims` has each primitive that died, with its node."""

    def __init__(self, sim: Simulation) -> None:
        self.victims: list[tuple[str, str]] = []
        self._sim = sim
        self._record_count = len(sim.records)
        self._alive: dict[str, tuple[Machine, list[ServicePart]]] = {}

    def watch(self, machines: Mapping[str, Machine]) -> None:
        """Start watching machines, given their states before the program's first change."""
        for name, machine in machines.items():
            if name not in self._alive and machine.on:
                self._alive[name] = machine, [part for part in self._iter_parts() if _is_alive(part, machine)]

    def update(self, describe_program: Callable[[], tuple[str, int | None]]) -> None:
        """Add and record the primitives that have died since the last call, on machines that stayed on.

        `describe_program` returns the program's command and the last signal that it sent.
        """
        for node, (old, parts) in self._alive.items():
            machine = self._sim.machines.get(node, old)
            if not machine.on or machine.booted != old.booted or has_same_resources(old, machine):
                continue
            dead = [part for part in parts if not _is_alive(part, machine)]
            self._alive[node] = machine, [part for part in parts if part not in dead]
            for part in sorted(dead, key=lambda part: part.id):
                if not self._has_cluster_operated(part.id, node):
                    self.victims.append((part.id, node))
                    # A daemon that has only lost its PID file still serves.
                    if not part.is_serving(machine) and not self._has_kill_record(node):
                        self._record(part.id, node, *describe_program())

    def _record(self, resource: str, node: str, command: str, signal: int | None) -> None:
        text = f"{resource} on {node} was taken down by the {command} command"
        self._sim.record(TakedownRecord(self._sim.time, node, text, resource, command, signal))

    def _has_kill_record(self, node: str) -> bool:
        records = self._sim.records[self._record_count :]
        return any(isinstance(record, KillRecord) and record.node == node for record in records)

    def _iter_parts(self) -> Iterator[ServicePart]:
        sim = self._sim
        cib = get_current_cib(sim)
        if cib is None:
            return
        instances = read_unique_instances(cib, int(sim.now), sim.timezone)
        for primitive in list_primitives(cib):
            part = read_part(sim, cib, primitive, instances.get(primitive.id, ()))
            if part and not part.agent.in_executor:  # A fence device has no process.
                yield part

    def _has_cluster_operated(self, resource: str, node: str) -> bool:
        """Return whether the cluster stopped or migrated a primitive while the program waited."""
        return any(
            isinstance(record, OperationStartRecord | OperationResultRecord)
            and (record.resource.partition(":")[0], record.node) == (resource, node)
            and record.operation != "monitor"
            for record in self._sim.records[self._record_count :]
        )


def _is_alive(part: ServicePart, machine: Machine) -> bool:
    return part.is_running(machine) and part.is_serving(machine)
