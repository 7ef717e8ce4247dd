"""systemd's manager: units, their dependencies, and the queue of jobs.

A request queues jobs for a unit and for the units that it needs (or that need it). A job waits for the jobs that it is
ordered after, then runs. What a running job does to the processes of the service is in
:mod:`hasim.linux.services.lifecycle`.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import TYPE_CHECKING, Any

from hasim.linux.events import ProcessEnded, ProcessReady, UnitRestartDue, UnitTimeout
from hasim.linux.fast_replace import replace
from hasim.linux.machine import Machine, SystemdJob, UnitState
from hasim.linux.mutable_world import on
from hasim.linux.process import ExitStatus, Process
from hasim.linux.services import lifecycle
from hasim.linux.services.unitfile import UnitFile, list_boot_units, read_unit

if TYPE_CHECKING:
    from hasim.linux.mutable_world import MutableWorld
    from hasim.linux.world import ScheduledEvent

_NO_STATE = UnitState()

Check = Callable[[Any, str], None]
"""A function ``(stage, node)`` that raises Unsupported if the unit would start with something that is not modelled."""
_checks: dict[str, Check] = {}


def before_start(unit: str) -> Callable[[Check], Check]:
    """Register a check that is called before jobs are queued that would start this unit."""

    def register(function: Check) -> Check:
        _checks[unit] = function
        return function

    return register


class UnknownUnitError(LookupError):
    """There is no unit file of that name (``str()`` is the full unit name)."""


class MaskedUnitError(Exception):
    """The unit is masked (``str()`` is the full unit name)."""


# -- what is known of units ----------------------------------------------------------------------------------------


def get_state(machine: Machine, unit: str) -> UnitState:
    """The state of a unit; a unit that has none yet is inactive."""
    return machine.units.get(unit, _NO_STATE)


def get_unit_file(machine: Machine, unit: str) -> UnitFile | None:
    """The unit file as systemd has loaded it or, if it has not, as it is on the disk."""
    return machine.loaded.get(unit) or read_unit(machine.files, unit)


def has_changed_on_disk(machine: Machine, unit: str) -> bool:
    """Whether the unit's file differs from the one that systemd has loaded, so that a daemon-reload is needed."""
    return unit in machine.loaded and machine.loaded[unit] != read_unit(machine.files, unit)


def is_busy(stage: MutableWorld, node: str) -> bool:
    """Whether a unit job is queued or running; a unit that waits for its RestartSec has none."""
    return bool(stage.machines[node].jobs)


def reload(stage: MutableWorld, node: str) -> None:
    """Read the files of enabled and active units, and of those they need, again, as ``systemctl daemon-reload``."""
    stage.machines[node] = reload_unit_files(stage.machines[node])


def reload_unit_files(machine: Machine) -> Machine:
    """The machine with its unit files read again."""
    in_use = [name for name, state in machine.units.items() if state.active != "inactive"]
    queue = [*list_boot_units(machine.files), *in_use, *machine.jobs]
    loaded: dict[str, UnitFile] = {}
    while queue:
        name = queue.pop()
        unit = read_unit(machine.files, name)
        if unit is not None and name not in loaded:
            loaded[name] = unit
            queue += _needs(unit)
    return replace(machine, loaded=loaded)


def _needs(unit: UnitFile) -> list[str]:
    return [*unit.get_unit_names("Requires"), *unit.get_unit_names("BindsTo"), *unit.get_unit_names("Wants")]


def _loaded(stage: MutableWorld, node: str, name: str) -> UnitFile:
    """The unit's file, which is then kept as loaded; raises UnknownUnit if there is none, or MaskedUnit."""
    machine = stage.machines[node]
    unit = get_unit_file(machine, name)
    if unit is None:
        raise UnknownUnitError(name)
    if unit.path == "/dev/null":
        raise MaskedUnitError(name)
    if name not in machine.loaded:
        stage.machines[node] = replace(machine, loaded={**machine.loaded, name: unit})
    return unit


def _dependents(machine: Machine, name: str) -> list[str]:
    """The units that are stopped or restarted together with ``name``."""
    keys = ("Requires", "BindsTo", "PartOf", "Requisite")
    return [u.name for u in machine.loaded.values() if any(name in u.get_unit_names(key) for key in keys)]


# -- requests ------------------------------------------------------------------------------------------------------


def start(stage: MutableWorld, node: str, name: str) -> None:
    """Queue start jobs for a unit and all that it requires or wants; raises UnknownUnit or MaskedUnit."""
    _loaded(stage, node, name)
    _refuse(stage, node, name)
    _queue_start(stage, node, name, set())
    _dispatch(stage, node)


def _refuse(stage: MutableWorld, node: str, name: str) -> None:
    """Raise Unsupported, before anything is queued, if a unit would start with something that is not modelled."""
    needed, queue = {name}, [name]
    while queue:
        unit = get_unit_file(stage.machines[node], queue.pop())
        new = set(_needs(unit)) - needed if unit is not None else set()
        needed |= new
        queue += new
    for each in sorted(_checks.keys() & needed):
        if each == name or not _running(stage.machines[node], each):
            _checks[each](stage, node)


def stop(stage: MutableWorld, node: str, name: str) -> None:
    """Queue stop jobs for a unit and all that require it; raises UnknownUnit or MaskedUnit."""
    _loaded(stage, node, name)
    _queue_stop(stage, node, name, set())
    _dispatch(stage, node)


def restart(stage: MutableWorld, node: str, name: str) -> None:
    """Queue restart jobs for a unit, which is started if it does not run, and for the running units that require it."""
    _loaded(stage, node, name)
    _refuse(stage, node, name)
    _queue_start(stage, node, name, set(), kind="restart")
    seen: set[str] = {name}
    queue = _dependents(stage.machines[node], name)
    while queue:
        other = queue.pop()
        if other not in seen and _running(stage.machines[node], other):
            _put_job(stage, node, other, "restart")
            queue += _dependents(stage.machines[node], other)
        seen.add(other)
    _dispatch(stage, node)


def start_all(stage: MutableWorld, node: str, names: Iterable[str]) -> None:
    """Queue start jobs for several units at once, as at boot; unknown ones are skipped."""
    for name in names:
        if get_unit_file(stage.machines[node], name) is not None:
            _queue_start(stage, node, name, set())
    _dispatch(stage, node)


def stop_all(stage: MutableWorld, node: str, names: Iterable[str]) -> None:
    """Queue stop jobs for several units at once, as at shutdown, so that they are stopped in order."""
    for name in names:
        _queue_stop(stage, node, name, set())
    _dispatch(stage, node)


def reset_failed(stage: MutableWorld, node: str, names: Iterable[str] = ()) -> None:
    """Reset the state of failed units, with their count of starts: of those in ``names``, or of all without names."""
    wanted = frozenset(names)
    machine = stage.machines[node]
    failed = {name for name, state in machine.units.items() if state.active == "failed" and name in (wanted or (name,))}
    stage.machines[node] = replace(
        machine, units={n: _NO_STATE if n in failed else s for n, s in machine.units.items()}
    )


def finish_jobs(stage: MutableWorld, node: str, names: Iterable[str]) -> None:
    """Let time pass until none of these units has a job, or until no event is left."""
    waited = frozenset(names)
    while waited & stage.machines[node].jobs.keys() and stage.step():
        pass


def _running(machine: Machine, name: str) -> bool:
    return get_state(machine, name).active in ("active", "activating", "reloading") or name in machine.jobs


def _queue_start(stage: MutableWorld, node: str, name: str, seen: set[str], kind: str = "start") -> None:
    if name in seen:
        return
    seen.add(name)
    try:
        unit = _loaded(stage, node, name)
    except (UnknownUnitError, MaskedUnitError):
        return
    for needed in _needs(unit):
        _queue_start(stage, node, needed, seen)
    for enemy in unit.get_unit_names("Conflicts"):
        if get_state(stage.machines[node], enemy).active == "active":
            _queue_stop(stage, node, enemy, set())
    if kind == "restart" or get_state(stage.machines[node], name).active != "active":
        _put_job(stage, node, name, kind)


def _queue_stop(stage: MutableWorld, node: str, name: str, seen: set[str]) -> None:
    if name in seen:
        return
    seen.add(name)
    for other in _dependents(stage.machines[node], name):
        _queue_stop(stage, node, other, seen)
    if get_state(stage.machines[node], name).active not in ("inactive", "failed") or name in stage.machines[node].jobs:
        _put_job(stage, node, name, "stop")


def _put_job(stage: MutableWorld, node: str, name: str, kind: str) -> None:
    machine = stage.machines[node]
    old = machine.jobs.get(name)
    if old is not None and old.kind == kind:
        return
    stage.machines[node] = replace(machine, jobs={**machine.jobs, name: SystemdJob(kind)})


# -- the queue -----------------------------------------------------------------------------------------------------


def _dispatch(stage: MutableWorld, node: str) -> None:
    """Run every job that does not have to wait for another one, until no more can be run."""
    progress = True
    while progress:
        progress = False
        for name, job in list(stage.machines[node].jobs.items()):
            if stage.machines[node].jobs.get(name) is job and not job.running and _may_run(stage, node, name, job):
                _run(stage, node, name, job)
                progress = True


def _may_run(stage: MutableWorld, node: str, name: str, job: SystemdJob) -> bool:
    machine = stage.machines[node]
    if get_state(machine, name).active == "deactivating" and job.kind != "stop":
        return False
    others = [other for other in machine.jobs if other != name]
    return not any(_goes_first(machine, other, machine.jobs[other], name, job) for other in others)


def _goes_first(machine: Machine, other: str, theirs: SystemdJob, name: str, mine: SystemdJob) -> bool:
    """Whether the job of ``other`` has to end before that of ``name`` can run, by the rules of systemd.

    If one of two ordered units is stopped, that comes first. If both are started, After decides; if both are stopped,
    the order is reversed.
    """
    we_follow, they_follow = _is_after(machine, name, other), _is_after(machine, other, name)
    if not we_follow and not they_follow:
        return False
    if mine.kind == "start":
        return theirs.kind != "start" or we_follow
    return theirs.kind != "start" and they_follow


def _is_after(machine: Machine, name: str, other: str) -> bool:
    mine, theirs = machine.loaded.get(name), machine.loaded.get(other)
    return bool(mine and other in mine.get_unit_names("After")) or bool(
        theirs and name in theirs.get_unit_names("Before")
    )


def _run(stage: MutableWorld, node: str, name: str, job: SystemdJob) -> None:
    machine = stage.machines[node]
    state = get_state(machine, name)
    if job.kind == "start" and _lacks_requirement(machine, name):
        _end_job(stage, node, name, "dependency")
        lifecycle.log_message(stage, node, f"Dependency failed for {machine.loaded[name].description}.")
        return
    stage.machines[node] = replace(machine, jobs={**machine.jobs, name: replace(job, running=True)})
    if job.kind == "start":
        if state.active != "active":
            lifecycle.begin_start(stage, node, machine.loaded[name])
    elif state.active == "active" or (state.active == "activating" and state.sub != "auto-restart"):
        lifecycle.begin_stop(stage, node, machine.loaded[name])
    elif state.active != "deactivating":
        lifecycle.cancel_restart(stage, node, name)
    _settle_job(stage, node, name)


def _lacks_requirement(machine: Machine, name: str) -> bool:
    """Whether a required unit does not exist, or should have been started first and is not active."""
    unit = machine.loaded[name]
    for needed in (*unit.get_unit_names("Requires"), *unit.get_unit_names("BindsTo")):
        if get_unit_file(machine, needed) is None:
            return True
        if _is_after(machine, name, needed) and get_state(machine, needed).active != "active":
            return True
    return False


def _settle_job(stage: MutableWorld, node: str, name: str) -> None:
    """End the running job of a unit if the unit has reached the state that the job leads to."""
    machine = stage.machines[node]
    job, state = machine.jobs.get(name), get_state(machine, name)
    if job is None or not job.running:
        return
    if job.kind == "start":
        if state.active == "active":
            _end_job(stage, node, name, "done")
        elif state.active in ("failed", "inactive") or state.sub == "auto-restart":
            _end_job(stage, node, name, "failed" if state.result != "timeout" else "timeout")
    elif state.active in ("inactive", "failed"):
        if job.kind == "restart":
            stage.machines[node] = replace(machine, jobs={**machine.jobs, name: SystemdJob("start")})
        else:
            _end_job(stage, node, name, "done")


def _end_job(stage: MutableWorld, node: str, name: str, outcome: str) -> None:
    machine = stage.machines[node]
    jobs = {other: job for other, job in machine.jobs.items() if other != name}
    units = {**machine.units, name: replace(get_state(machine, name), outcome=outcome)}
    stage.machines[node] = _tidied(replace(machine, jobs=jobs, units=units), name)


def _tidied(machine: Machine, name: str) -> Machine:
    """Unload the file of an inactive unit that nothing refers to, as systemd's garbage collection does."""
    if get_state(machine, name).active != "inactive" or name in machine.jobs:
        return machine
    held = {name for unit in machine.loaded.values() for name in (*_needs(unit), *unit.get_unit_names("After"))}
    if name in held or name in list_boot_units(machine.files):
        return machine
    return replace(machine, loaded={other: unit for other, unit in machine.loaded.items() if other != name})


# -- what happens to services --------------------------------------------------------------------------------------


def _went_on(stage: MutableWorld, node: str, name: str) -> None:
    _settle_job(stage, node, name)
    _dispatch(stage, node)


@on(ProcessReady)
def _process_ready(stage: MutableWorld, event: ScheduledEvent[ProcessReady]) -> None:
    process = stage.machines[event.node].find_process(event.data.pid)
    if process is not None and process.unit:
        lifecycle.mark_ready(stage, event.node, process)
        _went_on(stage, event.node, process.unit)


@on(ProcessEnded)
def _process_ended(stage: MutableWorld, event: ScheduledEvent[ProcessEnded]) -> None:
    process: Process = event.data.process
    outcome: ExitStatus = event.data.outcome
    if process.unit and lifecycle.handle_process_exit(stage, event.node, process, outcome):
        _stop_bound(stage, event.node, process.unit)
        _went_on(stage, event.node, process.unit)


def _stop_bound(stage: MutableWorld, node: str, name: str) -> None:
    """Queue stop jobs for units with BindsTo to a unit that has ended by itself."""
    machine = stage.machines[node]
    if get_state(machine, name).active in ("inactive", "failed"):
        for unit in list(machine.loaded.values()):
            if name in unit.get_unit_names("BindsTo"):
                _queue_stop(stage, node, unit.name, set())


@on(UnitTimeout)
def _unit_timeout(stage: MutableWorld, event: ScheduledEvent[UnitTimeout]) -> None:
    name = event.data.unit
    lifecycle.handle_timeout(stage, event.node, stage.machines[event.node].loaded[name])
    _went_on(stage, event.node, name)


@on(UnitRestartDue)
def _unit_restart(stage: MutableWorld, event: ScheduledEvent[UnitRestartDue]) -> None:
    """Restart a unit whose RestartSec is over, together with the units that require it."""
    name = event.data.unit
    lifecycle.cancel_restart(stage, event.node, name)
    restart(stage, event.node, name)
