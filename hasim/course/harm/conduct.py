"""Find what an answer has done behind the cluster's back, which only the record of its inputs shows."""

from collections.abc import Iterator
from typing import Final

from hasim.core.resource import Primitive
from hasim.explain.mistakes.machine_hazards import AGENT_UNITS
from hasim.session import Session
from hasim.simulator.linux.program_notes import Refusal
from hasim.simulator.linux.services.unitfile import list_boot_units, normalize_unit_name
from hasim.simulator.stack.status.cluster_status import get_node_cib, read_statuses, unpack_cached
from hasim.simulator.stack.status.records import OperationResultRecord
from hasim.simulator.stack.world import World
from hasim.simulator.tools.runtime.program_runs import ProgramRun

_STARTS: Final = ("systemctl start", "systemctl restart", "apachectl start", "apachectl restart")
_STOPS: Final = ("systemctl stop", "systemctl kill", "apachectl stop")
_IMMEDIATE_COMMANDS: Final = {
    "systemctl enable": "systemctl start",
    "systemctl disable": "systemctl stop",
    "systemctl mask": "systemctl stop",
}
"""What these commands also do with ``--now``."""


def iter_bypasses(session: Session) -> Iterator[tuple[str, str]]:
    """Yield a message key and a resource for each start or stop of a managed service through its own controls.

    A stop counts only on a node where the cluster runs the service.
    """
    start = before = session.replay.initial_world
    for step in session.history:
        for run in step.programs:
            if run.is_cluster_wide and run.has_intervened:
                break  # It may have changed what is managed, and `before` does not show that.
            command = _IMMEDIATE_COMMANDS.get(run.command) if "--now" in run.resolved.options else run.command
            if command not in (*_STARTS, *_STOPS):
                continue
            for leaf, unit in _find_managed_services(before, run):
                if command in _STARTS:
                    yield "harm.started_by_hand", leaf.configured_id
                    continue
                is_active_here = any(node.name == run.node for node in leaf.active_on)
                if is_active_here and (run.victims or not _is_run_by_systemd(unit, run.node, start, before)):
                    yield "harm.stopped_by_hand", leaf.configured_id
        before = step.world


def _find_managed_services(world: World, run: ProgramRun) -> Iterator[tuple[Primitive, str]]:
    """Yield the primitives that the cluster manages on a program's node and whose unit it names, with that unit."""
    cib = get_node_cib(world, run.node)
    if cib is None or run.refusal is Refusal.UNKNOWN_UNIT:
        return
    cluster = unpack_cached(cib, int(world.now), world.timezone)
    node = cluster.node(run.node)
    if node is None or node.maintenance:
        return
    names = AGENT_UNITS["apache"] if run.name == "apachectl" else run.resolved.operands
    named_units = {normalize_unit_name(name) for name in names}
    for leaf in cluster.leaves():
        units = (leaf.type,) if leaf.agent_class in ("systemd", "service") else AGENT_UNITS.get(leaf.type, ())
        for unit in map(normalize_unit_name, units):
            if leaf.managed and unit in named_units:
                yield leaf, unit


def _is_run_by_systemd(unit: str, node: str, *worlds: World) -> bool:
    """Return whether a unit is in use or enabled in one of the worlds, so that stopping it may be a repair."""
    for world in worlds:
        machine = world.machines[node]
        is_in_use = unit in machine.units and machine.units[unit].active != "inactive"
        if is_in_use or unit in list_boot_units(machine.files):
            return True
    return False


def find_victims(session: Session) -> set[str]:
    """Return the primitives that a command has taken down without the cluster's knowledge."""
    runs = ((run, step.world) for step in session.history for run in step.programs)
    return {name for run, world in runs for name in list_cluster_victims(run, world)}


def list_cluster_victims(run: ProgramRun, world: World) -> list[str]:
    """List the primitives that a program has taken down, except for copies that the cluster was not running."""
    if not (run.victims and run.old_cib):
        return []
    leaves = unpack_cached(run.old_cib, int(world.now), world.timezone).leaves()
    active = {(leaf.configured_id, node.name) for leaf in leaves for node in leaf.active_on}
    return [name for name, node in run.victims if (name, node) in active]


def find_failed(session: Session) -> set[str]:
    """Return the primitives with an operation that has failed since the session began."""
    records = (record for step in session.history for record in step.records)
    return {record.resource for record in records if isinstance(record, OperationResultRecord) and record.failed}


def find_new_fail_counts(session: Session) -> set[str]:
    """Return the primitives that have a higher fail count on some node than at the start of the session."""
    initial = _read_fail_counts(session.replay.initial_world)
    current = _read_fail_counts(session.world)
    return {name for (name, node), count in current.items() if count > initial.get((name, node), 0)}


def _read_fail_counts(world: World) -> dict[tuple[str, str], int]:
    counts = {}
    for status in read_statuses(world).values():
        for name, by_node in status.failcounts.items():
            counts.update({(name, node): count for node, count in by_node.items()})
    return counts
