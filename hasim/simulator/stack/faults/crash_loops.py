"""Crash loops: a fault of one machine that makes a primitive crash soon after every start there."""

from typing import Final, NamedTuple

from hasim.simulator.engine import ScheduledEvent, on
from hasim.simulator.linux.services.exec_lines import UnitCommand
from hasim.simulator.stack.agents.ocf import OK
from hasim.simulator.stack.daemons.events import OperationCompleted
from hasim.simulator.stack.faults.kill_commands import build_kill_command, find_kill_targets, index_resources
from hasim.simulator.stack.status.cluster_status import get_current_cib, unpack_cached
from hasim.simulator.stack.status.records import CrashRecord
from hasim.simulator.stack.world import Simulation

CRASH_DELAY_MS: Final = 500
"""The time from a successful start until the crash."""


class CrashDue(NamedTuple):
    """A primitive crashes if it is still running and in a crash loop."""

    resource: str


@on(OperationCompleted)
def _schedule_crash(sim: Simulation, event: ScheduledEvent[OperationCompleted]) -> None:
    result = event.data.result
    name = result.request.resource.partition(":")[0]
    has_started = result.request.operation in ("start", "migrate_from") and result.rc == OK
    if has_started and name in sim.machines[event.node].crash_loops:
        sim.schedule(CRASH_DELAY_MS, CrashDue(name), event.node)


@on(CrashDue)
def _crash(sim: Simulation, event: ScheduledEvent[CrashDue]) -> None:
    """Run the commands of `Session.kill`, without leaving them in the shell's history."""
    node, name, world = event.node, event.data.resource, sim.freeze()
    cib = get_current_cib(world)
    if cib is None or name not in world.machines[node].crash_loops:
        return
    resource = index_resources(unpack_cached(cib, int(world.now), world.timezone)).get(name)
    if resource is None:  # It has been deleted.
        return
    for target in find_kill_targets(world, resource, [node]):
        sim.record(CrashRecord(sim.time, node, f"{name} crashed on {node}", resource=name))
        host, line = build_kill_command(world, target)
        sim.request(UnitCommand(("sh", "-c", line), {}), host)
