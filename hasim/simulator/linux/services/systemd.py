"""The systemd manager: unit dependencies and the job queue.

A request queues jobs for a unit and its dependencies. Each job runs once the jobs ordered before it have
finished, and drives the state machine in :mod:`hasim.simulator.linux.services.unit_state_machine`.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from contextlib import suppress
from dataclasses import replace
from typing import TYPE_CHECKING, Any

from hasim.core.cib import Unsupported
from hasim.simulator.engine import on
from hasim.simulator.linux.events import ProcessEnded, ProcessReady, UnitCommandDue, UnitRestartDue, UnitTimeout
from hasim.simulator.linux.machine import Machine, SystemdJob, UnitState
from hasim.simulator.linux.process import ExitStatus, Process
from hasim.simulator.linux.services import unit_state_machine
from hasim.simulator.linux.services.unitfile import UnitFile, list_boot_units, read_unit

if TYPE_CHECKING:
    from hasim.simulator.engine import ScheduledEvent
    from hasim.simulator.linux.mutable_world import MutableWorld

_NO_STATE = UnitState()

Check = Callable[[Any, str], None]
"""A function ``(sim, node)`` that raises Unsupported if the unit would start with something that is not modeled."""
_checks: dict[str, Check] = {}


def before_start(unit: str) -> Callable[[Check], Check]:
    """Register a check that runs before a unit's start job is queued."""

    def register(function: Check) -> Check:
        _checks[unit] = function
        return function

    return register


class UnknownUnitError(LookupError):
    """Raised for a unit that has no file. The message is the full unit name."""


class MaskedUnitError(Exception):
    """Raised for a masked unit. The message is the full unit name."""


# -- unit state --


def get_state(machine: Machine, unit: str) -> UnitState:
    """Return the state of a unit, which is inactive by default."""
    return machine.units.get(unit, _NO_STATE)


def get_unit_file(machine: Machine, unit: str) -> UnitFile | None:
    """Return the loaded unit file, falling back to the file on disk."""
    return machine.loaded.get(unit) or read_unit(machine.files, unit)


def has_changed_on_disk(machine: Machine, unit: str) -> bool:
    """Return whether a loaded unit needs a daemon-reload."""
    return unit in machine.loaded and machine.loaded[unit] != read_unit(machine.files, unit)


def is_busy(sim: MutableWorld, node: str) -> bool:
    """Return whether any job is queued or running. A pending automatic restart is not a job."""
    return bool(sim.machines[node].jobs)


def reload(sim: MutableWorld, node: str) -> None:
    """Perform ``systemctl daemon-reload``."""
    sim.machines[node] = reload_unit_files(sim.machines[node])


def reload_unit_files(machine: Machine) -> Machine:
    """Return a copy with the unit files reloaded for all enabled or active units and their dependencies.

    A unit whose file has been deleted stays loaded while it is in use, so that it can still be stopped.
    """
    in_use = [name for name, state in machine.units.items() if state.active != "inactive"]
    queue = [*list_boot_units(machine.files), *in_use, *machine.jobs]
    loaded: dict[str, UnitFile] = {}
    while queue:
        name = queue.pop()
        is_needed = name in machine.jobs or get_state(machine, name).active not in ("inactive", "failed")
        unit = read_unit(machine.files, name) or (machine.loaded.get(name) if is_needed else None)
        if unit is not None and name not in loaded:
            loaded[name] = unit
            queue += _list_dependencies(unit)
    return replace(machine, loaded=loaded)


def _list_dependencies(unit: UnitFile) -> list[str]:
    return [*unit.get_unit_names("Requires"), *unit.get_unit_names("BindsTo"), *unit.get_unit_names("Wants")]


def _load(sim: MutableWorld, node: str, name: str) -> UnitFile:
    """Load a unit file. Raises UnknownUnitError or MaskedUnitError."""
    machine = sim.machines[node]
    unit = get_unit_file(machine, name)
    if unit is None:
        raise UnknownUnitError(name)
    if unit.path == "/dev/null":
        raise MaskedUnitError(name)
    if name not in machine.loaded:
        sim.machines[node] = replace(machine, loaded={**machine.loaded, name: unit})
    return unit


def _list_dependents(machine: Machine, name: str) -> list[str]:
    """Return the units that stop or restart together with a unit."""
    keys = ("Requires", "BindsTo", "PartOf", "Requisite")
    return [unit.name for unit in machine.loaded.values() if any(name in unit.get_unit_names(key) for key in keys)]


# -- requests ------------------------------------------------------------------------------------------------------


def start(sim: MutableWorld, node: str, name: str) -> None:
    """Queue start jobs for a unit and its dependencies. Raises UnknownUnitError or MaskedUnitError."""
    _load(sim, node, name)
    _run_start_checks(sim, node, name)
    _queue_start(sim, node, name, set())
    _dispatch(sim, node)


def _run_start_checks(sim: MutableWorld, node: str, name: str) -> None:
    """Run the registered checks for a unit and its dependencies before any job is queued."""
    needed, queue = {name}, [name]
    while queue:
        unit = get_unit_file(sim.machines[node], queue.pop())
        new = set(_list_dependencies(unit)) - needed if unit is not None else set()
        needed |= new
        queue += new
    for checked in sorted(_checks.keys() & needed):
        if checked == name or not _is_running(sim.machines[node], checked):
            _checks[checked](sim, node)


def stop(sim: MutableWorld, node: str, name: str) -> None:
    """Queue stop jobs for a unit and all units that require it. Raises UnknownUnitError."""
    with suppress(MaskedUnitError):  # Masking only prevents starts.
        _load(sim, node, name)
    _queue_stop(sim, node, name, set())
    _dispatch(sim, node)


def restart(sim: MutableWorld, node: str, name: str) -> None:
    """Queue restart jobs for a unit and its running dependents; a stopped unit is started."""
    _load(sim, node, name)
    _run_start_checks(sim, node, name)
    _queue_start(sim, node, name, set(), kind="restart")
    seen: set[str] = {name}
    queue = _list_dependents(sim.machines[node], name)
    while queue:
        other = queue.pop()
        if other not in seen and _is_running(sim.machines[node], other):
            _put_job(sim, node, other, "restart")
            queue += _list_dependents(sim.machines[node], other)
        seen.add(other)
    _dispatch(sim, node)


def start_all(sim: MutableWorld, node: str, names: Iterable[str]) -> None:
    """Queue start jobs for several units at once, as at boot. Unknown units are skipped."""
    for name in names:
        if get_unit_file(sim.machines[node], name) is not None:
            _queue_start(sim, node, name, set())
    _dispatch(sim, node)


def stop_all(sim: MutableWorld, node: str, names: Iterable[str]) -> None:
    """Queue stop jobs for several units at once, as at shutdown, so that they are stopped in order."""
    for name in names:
        _queue_stop(sim, node, name, set())
    _dispatch(sim, node)


def reset_failed(sim: MutableWorld, node: str, names: Iterable[str] = ()) -> None:
    """Reset the state and start count of the named failed units, or of all failed units if `names` is empty."""
    selected = frozenset(names)
    machine = sim.machines[node]
    failed = {
        name for name, state in machine.units.items() if state.active == "failed" and name in (selected or (name,))
    }
    sim.machines[node] = replace(
        machine, units={name: _NO_STATE if name in failed else state for name, state in machine.units.items()}
    )


def finish_jobs(sim: MutableWorld, node: str, names: Iterable[str]) -> None:
    """Advance time until these units have no jobs or no events remain."""
    pending = frozenset(names)
    while pending & sim.machines[node].jobs.keys() and sim.step():
        pass


def _is_running(machine: Machine, name: str) -> bool:
    return get_state(machine, name).active in ("active", "activating", "reloading") or name in machine.jobs


def _queue_start(sim: MutableWorld, node: str, name: str, seen: set[str], kind: str = "start") -> None:
    if name in seen:
        return
    seen.add(name)
    try:
        unit = _load(sim, node, name)
    except UnknownUnitError, MaskedUnitError:
        return
    for needed in _list_dependencies(unit):
        _queue_start(sim, node, needed, seen)
    for conflicting in unit.get_unit_names("Conflicts"):
        if get_state(sim.machines[node], conflicting).active == "active":
            _queue_stop(sim, node, conflicting, set())
    if kind == "restart" or get_state(sim.machines[node], name).active != "active":
        _put_job(sim, node, name, kind)


def _queue_stop(sim: MutableWorld, node: str, name: str, seen: set[str]) -> None:
    if name in seen:
        return
    seen.add(name)
    for other in _list_dependents(sim.machines[node], name):
        _queue_stop(sim, node, other, seen)
    if get_state(sim.machines[node], name).active not in ("inactive", "failed") or name in sim.machines[node].jobs:
        _put_job(sim, node, name, "stop")


def _put_job(sim: MutableWorld, node: str, name: str, kind: str) -> None:
    machine = sim.machines[node]
    old = machine.jobs.get(name)
    if old is not None and old.kind == kind:
        return
    sim.machines[node] = replace(machine, jobs={**machine.jobs, name: SystemdJob(kind)})


# -- the queue -----------------------------------------------------------------------------------------------------


def _dispatch(sim: MutableWorld, node: str) -> None:
    """Run jobs until all remaining ones are waiting."""
    progress = True
    while progress:
        progress = False
        for name, job in list(sim.machines[node].jobs.items()):
            if sim.machines[node].jobs.get(name) is job and not job.running and _can_run(sim, node, name, job):
                _run(sim, node, name, job)
                progress = True


def _can_run(sim: MutableWorld, node: str, name: str, job: SystemdJob) -> bool:
    machine = sim.machines[node]
    if get_state(machine, name).active == "deactivating" and job.kind != "stop":
        return False
    others = [other for other in machine.jobs if other != name]
    return not any(_must_precede(machine, other, machine.jobs[other], name, job) for other in others)


def _must_precede(machine: Machine, other: str, other_job: SystemdJob, name: str, job: SystemdJob) -> bool:
    """Return whether another job must finish first.

    For units with an ordering, a stop job precedes a start job. Two start jobs run in ``After`` order, and two stop
    jobs run in the reverse order.
    """
    is_after, is_before = _is_after(machine, name, other), _is_after(machine, other, name)
    if not is_after and not is_before:
        return False
    if job.kind == "start":
        return other_job.kind != "start" or is_after
    return other_job.kind != "start" and is_before


def _is_after(machine: Machine, name: str, other: str) -> bool:
    unit, other_unit = machine.loaded.get(name), machine.loaded.get(other)
    return bool(unit and other in unit.get_unit_names("After")) or bool(
        other_unit and name in other_unit.get_unit_names("Before")
    )


def _run(sim: MutableWorld, node: str, name: str, job: SystemdJob) -> None:
    machine = sim.machines[node]
    state = get_state(machine, name)
    if job.kind == "start" and _lacks_requirement(machine, name):
        _end_job(sim, node, name, "dependency")
        unit_state_machine.log_message(sim, node, f"Dependency failed for {machine.loaded[name].description}.")
        return
    sim.machines[node] = replace(machine, jobs={**machine.jobs, name: replace(job, running=True)})
    if job.kind == "start":
        if state.active != "active":
            unit_state_machine.begin_start(sim, node, machine.loaded[name])
    elif state.active == "active" or (state.active == "activating" and state.sub != "auto-restart"):
        unit_state_machine.begin_stop(sim, node, machine.loaded[name])
    elif state.active != "deactivating":
        unit_state_machine.cancel_restart(sim, node, name)
    _update_job(sim, node, name)


def _lacks_requirement(machine: Machine, name: str) -> bool:
    """Return whether a required unit is missing, or is ordered before this unit and is not active."""
    unit = machine.loaded[name]
    for needed in (*unit.get_unit_names("Requires"), *unit.get_unit_names("BindsTo")):
        if get_unit_file(machine, needed) is None:
            return True
        if _is_after(machine, name, needed) and get_state(machine, needed).active != "active":
            return True
    return False


def _update_job(sim: MutableWorld, node: str, name: str) -> None:
    """Complete a unit's running job if the unit has reached its target state."""
    machine = sim.machines[node]
    job, state = machine.jobs.get(name), get_state(machine, name)
    if job is None or not job.running:
        return
    if job.kind == "start":
        if state.active == "active":
            _end_job(sim, node, name, "done")
        elif state.active in ("failed", "inactive") or state.sub == "auto-restart":
            _end_job(sim, node, name, "failed" if state.result != "timeout" else "timeout")
    elif state.active in ("inactive", "failed"):
        if job.kind == "restart":
            sim.machines[node] = replace(machine, jobs={**machine.jobs, name: SystemdJob("start")})
        else:
            _end_job(sim, node, name, "done")


def _end_job(sim: MutableWorld, node: str, name: str, outcome: str) -> None:
    machine = sim.machines[node]
    jobs = {other: job for other, job in machine.jobs.items() if other != name}
    units = {**machine.units, name: replace(get_state(machine, name), outcome=outcome)}
    sim.machines[node] = _collect_garbage(replace(machine, jobs=jobs, units=units), name)


def _collect_garbage(machine: Machine, name: str) -> Machine:
    """Unload an inactive unit that nothing references, like systemd's garbage collection."""
    if get_state(machine, name).active != "inactive" or name in machine.jobs:
        return machine
    referenced = {
        name for unit in machine.loaded.values() for name in (*_list_dependencies(unit), *unit.get_unit_names("After"))
    }
    if name in referenced or name in list_boot_units(machine.files):
        return machine
    return replace(machine, loaded={other: unit for other, unit in machine.loaded.items() if other != name})


# -- event handlers --


def _advance_jobs(sim: MutableWorld, node: str, name: str) -> None:
    _update_job(sim, node, name)
    _dispatch(sim, node)


@on(ProcessReady)
def _on_process_ready(sim: MutableWorld, event: ScheduledEvent[ProcessReady]) -> None:
    process = sim.machines[event.node].find_process(event.data.pid)
    if process is not None and process.unit:
        unit_state_machine.mark_ready(sim, event.node, process)
        _advance_jobs(sim, event.node, process.unit)


@on(ProcessEnded)
def _on_process_exit(sim: MutableWorld, event: ScheduledEvent[ProcessEnded]) -> None:
    process: Process = event.data.process
    outcome: ExitStatus = event.data.outcome
    if process.unit and unit_state_machine.handle_process_exit(sim, event.node, process, outcome):
        _stop_bound(sim, event.node, process.unit)
        _advance_jobs(sim, event.node, process.unit)


def _stop_bound(sim: MutableWorld, node: str, name: str) -> None:
    """Queue stop jobs for the units that are bound to an exited unit."""
    machine = sim.machines[node]
    if get_state(machine, name).active in ("inactive", "failed"):
        for unit in list(machine.loaded.values()):
            if name in unit.get_unit_names("BindsTo"):
                _queue_stop(sim, node, unit.name, set())


@on(UnitCommandDue)
def _on_command_due(sim: MutableWorld, event: ScheduledEvent[UnitCommandDue]) -> None:
    name, position, continuation = event.data
    unit = sim.machines[event.node].loaded[name]
    unit_state_machine.run_state_commands(sim, event.node, unit, position, continuation)
    _advance_jobs(sim, event.node, name)


@on(UnitTimeout)
def _on_timeout(sim: MutableWorld, event: ScheduledEvent[UnitTimeout]) -> None:
    name = event.data.unit
    unit_state_machine.handle_timeout(sim, event.node, sim.machines[event.node].loaded[name])
    _advance_jobs(sim, event.node, name)


@on(UnitRestartDue)
def _on_restart_due(sim: MutableWorld, event: ScheduledEvent[UnitRestartDue]) -> None:
    """Restart a unit and its dependents after RestartSec."""
    name = event.data.unit
    unit_state_machine.cancel_restart(sim, event.node, name)
    try:
        restart(sim, event.node, name)
    except (UnknownUnitError, MaskedUnitError, Unsupported) as error:
        state = "is masked" if isinstance(error, MaskedUnitError) else "not found"
        reason = error if isinstance(error, Unsupported) else f"Unit {name} {state}."
        unit_state_machine.log_message(sim, event.node, f"{name}: Failed to schedule restart job: {reason}")
