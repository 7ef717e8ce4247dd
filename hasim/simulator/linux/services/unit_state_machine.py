"""The state machine of a systemd service, driven by the jobs in :mod:`hasim.simulator.linux.services.systemd`.

The defaults are systemd's: 90 s to start or stop, 100 ms before a restart, and at most five starts in 10 s.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import replace
from typing import TYPE_CHECKING, Any

from hasim.simulator.linux.events import UnitChanged, UnitCommandDue, UnitEvent, UnitRestartDue, UnitTimeout
from hasim.simulator.linux.filesystem import FileSystem
from hasim.simulator.linux.log import syslog
from hasim.simulator.linux.machine import UnitState
from hasim.simulator.linux.process import CONT, KILL, SIGNALS, ExitStatus, Process, kill
from hasim.simulator.linux.services.exec_lines import (
    EXEC_FAILED,
    LaunchRequest,
    LaunchResult,
    launch,
    run_command,
    run_resumable_command,
)
from hasim.simulator.linux.services.unitfile import UnitFile

if TYPE_CHECKING:
    from hasim.simulator.linux.mutable_world import MutableWorld

_TIMEOUT_MS = 90_000
_RESTART_DELAY_MS = 100
_RESTARTS: Mapping[str, frozenset[str]] = {
    "always": frozenset({"success", "exit-code", "signal", "timeout"}),
    "on-success": frozenset({"success"}),
    "on-failure": frozenset({"exit-code", "signal", "timeout"}),
    "on-abnormal": frozenset({"signal", "timeout"}),
    "on-abort": frozenset({"signal"}),
}
_COMMAND_SETTINGS = {
    "start-pre": "ExecStartPre",
    "start": "ExecStart",
    "start-post": "ExecStartPost",
    "stop": "ExecStop",
}
"""The setting with the commands that run in each state."""
_STATUS_WORDS = "SUCCESS FAILURE INVALIDARGUMENT NOTIMPLEMENTED NOPERMISSION NOTINSTALLED NOTCONFIGURED NOTRUNNING"
_STATUS_NAMES = {**dict(enumerate(_STATUS_WORDS.split())), EXEC_FAILED: "EXEC"}
_SIGNAL_NAMES = {number: name for name, number in SIGNALS.items()}


def log_message(sim: MutableWorld, node: str, text: str) -> None:
    """Write a systemd message to the journal."""
    syslog(sim, node, "systemd", text, 1)


def _get_state(sim: MutableWorld, node: str, name: str) -> UnitState:
    return sim.machines[node].units.get(name, UnitState())


def _update_state(sim: MutableWorld, node: str, name: str, **changes: Any) -> None:
    machine = sim.machines[node]
    old = machine.units.get(name, UnitState())
    if "active" in changes and changes["active"] != old.active:
        changes.setdefault("since", sim.time)
    sim.machines[node] = replace(machine, units={**machine.units, name: replace(old, **changes)})
    if changes.get("active", old.active) != old.active:
        sim.emit(UnitChanged(unit=name), node)


def _stop_timer(sim: MutableWorld, node: str, name: str) -> None:
    """Cancel a unit's timeout or restart, and abandon the command that it is waiting for."""
    state = _get_state(sim, node, name)
    if state.command_timer:
        sim.cancel(state.command_timer)
    if state.timer:
        sim.cancel(state.timer)
    if state.timer or state.command_timer:
        _update_state(sim, node, name, timer=0, command_timer=0)


def _set_timer(sim: MutableWorld, node: str, name: str, event_type: type[UnitEvent], milliseconds: int | None) -> None:
    _stop_timer(sim, node, name)
    if milliseconds is not None:
        _update_state(sim, node, name, timer=sim.schedule(milliseconds, event_type(name), node))


def begin_start(sim: MutableWorld, node: str, unit: UnitFile) -> None:
    """Run ExecStartPre and ExecStart, leaving the unit active, activating, failed or, if oneshot, inactive."""
    name = unit.name
    _stop_timer(sim, node, name)
    if not unit.name.endswith(".service"):
        _update_state(sim, node, name, active="active", sub="active", result="success")
        return
    burst, window = unit.start_limit
    recent = tuple(
        started for started in _get_state(sim, node, name).starts if window is None or started > sim.time - window
    )
    if len(recent) >= burst > 0:
        log_message(sim, node, f"{name}: Start request repeated too quickly.")
        _update_state(sim, node, name, active="failed", sub="failed", result="start-limit-hit")
        return
    log_message(sim, node, f"Starting {unit.description}...")
    _update_state(
        sim, node, name, active="activating", sub="start-pre", result="success", main_pid=0, status=0, signal=0
    )
    _update_state(sim, node, name, starts=(*recent, sim.time))
    run_state_commands(sim, node, unit)


def run_state_commands(sim: MutableWorld, node: str, unit: UnitFile, index: int = 0, continuation: Any = None) -> None:
    """Run the commands of a unit's present state, from `index` on, and then enter the next state.

    A command that waits is resumed by a `UnitCommandDue` event. Each has its own timeout; see systemd.service(5).
    """
    state = _get_state(sim, node, unit.name)
    environment = _read_environment(sim.machines[node].files, unit)
    commands = unit.get_commands(_COMMAND_SETTINGS[state.sub])
    status = 0
    while index < len(commands) and not status:
        words = _expand_words(commands[index].words, environment, state.main_pid)
        run = run_resumable_command(sim, node, words, environment, continuation)
        if _get_state(sim, node, unit.name).sub != state.sub:
            return  # The command has ended the main process.
        if run.continuation is not None:
            if continuation is None:
                _set_timeout(sim, node, unit)
            timer = sim.schedule(run.delay, UnitCommandDue(unit.name, index, run.continuation), node)
            _update_state(sim, node, unit.name, command_timer=timer)
            return
        status = 0 if commands[index].ignore else run.status
        index, continuation = index + 1, None
    _stop_timer(sim, node, unit.name)
    if state.sub == "stop":
        _terminate(sim, node, unit)
    elif status:
        _mark_failed(sim, node, unit, ExitStatus(status))
    elif state.sub == "start-pre":
        _exec_start(sim, node, unit, environment)
    elif state.sub == "start":
        _exec_start_post(sim, node, unit)
    else:
        _mark_started(sim, node, unit)


def _set_timeout(sim: MutableWorld, node: str, unit: UnitFile) -> None:
    """Limit the time that a unit spends in its present state. By default, a oneshot unit has no limit to start."""
    if _get_state(sim, node, unit.name).active == "deactivating":
        milliseconds = unit.get_timeout("TimeoutStopSec", _TIMEOUT_MS)
    else:
        milliseconds = unit.get_timeout("TimeoutStartSec", 0 if _is_oneshot(unit) else _TIMEOUT_MS)
    _set_timer(sim, node, unit.name, UnitTimeout, milliseconds)


def _is_oneshot(unit: UnitFile) -> bool:
    return unit.type == "oneshot" or not unit.get_commands("ExecStart")


def _exec_start(sim: MutableWorld, node: str, unit: UnitFile, environment: Mapping[str, str]) -> None:
    _update_state(sim, node, unit.name, sub="start")
    if _is_oneshot(unit):
        run_state_commands(sim, node, unit)
        return
    words = _expand_words(unit.get_commands("ExecStart")[0].words, environment, 0)
    launched = launch(sim, node, LaunchRequest(unit, words, environment))
    if _get_state(sim, node, unit.name).sub != "start":
        return  # the process has already exited
    if launched.pid and sim.machines[node].find_process(launched.pid):
        _update_state(sim, node, unit.name, main_pid=launched.pid)
        _await_readiness(sim, node, unit, launched)
    else:
        _mark_failed(sim, node, unit, ExitStatus(launched.status))


def _await_readiness(sim: MutableWorld, node: str, unit: UnitFile, launched: LaunchResult) -> None:
    if launched.ready or unit.type not in ("notify", "forking"):
        _exec_start_post(sim, node, unit)
    else:
        _set_timeout(sim, node, unit)


def reload_service(sim: MutableWorld, node: str, unit: UnitFile) -> int:
    """Run the ExecReload commands of an active service, and return the exit status of the first that fails, or 0."""
    return _run_all(sim, node, unit, "ExecReload")


def _run_all(sim: MutableWorld, node: str, unit: UnitFile, key: str) -> int:
    """Run the commands of an Exec setting without a timeout. Return the status of the first that fails, or 0."""
    environment = _read_environment(sim.machines[node].files, unit)
    for command in unit.get_commands(key):
        words = _expand_words(command.words, environment, _get_state(sim, node, unit.name).main_pid)
        status = run_command(sim, node, words, environment).status
        if status and not command.ignore:
            return status
    return 0


def _read_environment(files: FileSystem, unit: UnitFile) -> dict[str, str]:
    """Return the variables from Environment and EnvironmentFile, ignoring missing files."""
    settings = " ".join(unit.get_all("Service", "Environment"))
    pairs = re.findall(r"(?<![^\s\"])[^\s\"]+=[^\s\"]*", settings)
    for path in unit.get_all("Service", "EnvironmentFile"):
        path = path.removeprefix("-")
        lines = files.read(path).splitlines() if files.is_file(path) else []
        pairs += [line.strip() for line in lines if "=" in line and not line.lstrip().startswith("#")]
    return {name: value.strip("\"'") for name, _, value in (pair.partition("=") for pair in pairs)}


def _expand_words(words: tuple[str, ...], environment: Mapping[str, str], main_pid: int) -> tuple[str, ...]:
    """Expand variables. ``$NAME`` is split into words, whereas ``${NAME}`` remains a single word."""
    variables = {**environment, "MAINPID": str(main_pid)}
    result: list[str] = []
    for word in words:
        if re.fullmatch(r"\$\w+", word):
            result += variables.get(word[1:], "").split()
        else:
            result.append(re.sub(r"\$\{(\w+)\}", lambda match: variables.get(match[1], ""), word))
    return tuple(result)


def _exec_start_post(sim: MutableWorld, node: str, unit: UnitFile) -> None:
    _update_state(sim, node, unit.name, sub="start-post")
    run_state_commands(sim, node, unit)


def _mark_started(sim: MutableWorld, node: str, unit: UnitFile) -> None:
    if _is_oneshot(unit) and not unit.get_boolean("RemainAfterExit"):
        _update_state(sim, node, unit.name, active="inactive", sub="dead")
        _clean_up(sim, node, unit)
        return
    _update_state(sim, node, unit.name, active="active", sub="exited" if _is_oneshot(unit) else "running")
    log_message(sim, node, f"Started {unit.description}.")


def mark_ready(sim: MutableWorld, node: str, process: Process) -> None:
    """Activate a starting service whose main process has reported readiness."""
    state = _get_state(sim, node, process.unit)
    if state.sub == "start" and state.main_pid == process.pid:
        _exec_start_post(sim, node, sim.machines[node].loaded[process.unit])


def begin_stop(sim: MutableWorld, node: str, unit: UnitFile) -> None:
    """Run ExecStop and signal the remaining processes, leaving the unit inactive or deactivating."""
    name = unit.name
    _stop_timer(sim, node, name)
    is_started = _list_processes(sim, node, name) or _get_state(sim, node, name).sub == "exited"
    if not name.endswith(".service") or not is_started:
        _update_state(sim, node, name, active="inactive", sub="dead")
        return
    log_message(sim, node, f"Stopping {unit.description}...")
    _update_state(sim, node, name, active="deactivating", sub="stop")
    run_state_commands(sim, node, unit)


def _terminate(sim: MutableWorld, node: str, unit: UnitFile) -> None:
    """Signal the processes that ExecStop has left."""
    state, mode = _get_state(sim, node, unit.name), _get_kill_mode(unit)
    if mode == "none" or sim.machines[node].find_process(state.main_pid) is None:
        _mark_stopped(sim, node, unit, ExitStatus(state.status, state.signal))
        return
    _update_state(sim, node, unit.name, sub="stop-sigterm")
    _set_timeout(sim, node, unit)
    pids = [state.main_pid]
    if mode == "control-group":
        pids += [process.pid for process in _list_processes(sim, node, unit.name) if process.pid != state.main_pid]
    for pid in pids:
        _signal(sim, node, pid, unit.kill_signal)
        _signal(sim, node, pid, CONT)  # so that a frozen process can handle the signal


def _list_processes(sim: MutableWorld, node: str, name: str) -> list[Process]:
    return [process for process in sim.machines[node].processes.by_pid.values() if process.unit == name]


def _signal(sim: MutableWorld, node: str, pid: int, number: int) -> None:
    if sim.machines[node].find_process(pid):
        kill(sim, node, pid, number)


def _get_kill_mode(unit: UnitFile) -> str:
    return unit.get("Service", "KillMode", "control-group")


def _clean_up(sim: MutableWorld, node: str, unit: UnitFile) -> None:
    """Kill the remaining processes as systemd.kill(5) describes, then run ExecStopPost."""
    mode, sends_sigkill = _get_kill_mode(unit), unit.get_boolean("SendSIGKILL", True)
    if mode == "control-group" or (mode == "mixed" and sends_sigkill):
        for process in _list_processes(sim, node, unit.name):
            _signal(sim, node, process.pid, KILL if sends_sigkill else unit.kill_signal)
    _run_all(sim, node, unit, "ExecStopPost")


# -- exits --


def handle_process_exit(sim: MutableWorld, node: str, process: Process, outcome: ExitStatus) -> bool:
    """Update a unit after a process exits; return whether it was the main process."""
    unit = sim.machines[node].loaded.get(process.unit)
    state = _get_state(sim, node, process.unit)
    starting = state.active == "activating" and not state.main_pid
    if unit is None or state.active not in ("active", "activating", "deactivating"):
        return False
    if (not starting and state.main_pid != process.pid) or state.sub == "auto-restart":
        return False
    _update_state(sim, node, unit.name, main_pid=process.pid)
    if state.sub == "stop":  # The unit has not stopped until ExecStop has ended.
        _update_state(sim, node, unit.name, status=outcome.status, signal=outcome.signal)
    elif state.active == "deactivating":
        _mark_stopped(sim, node, unit, outcome)
    elif outcome.clean or (outcome.status in unit.success_statuses and not outcome.signal):
        _mark_succeeded(sim, node, unit, outcome)
    else:
        _mark_failed(sim, node, unit, outcome)
    return True


def _mark_stopped(sim: MutableWorld, node: str, unit: UnitFile, outcome: ExitStatus) -> None:
    _stop_timer(sim, node, unit.name)
    _update_state(sim, node, unit.name, active="inactive", sub="dead", status=outcome.status, signal=outcome.signal)
    _clean_up(sim, node, unit)
    if _get_state(sim, node, unit.name).result == "timeout":
        _update_state(sim, node, unit.name, active="failed", sub="failed")
        log_message(sim, node, f"{unit.name}: Failed with result 'timeout'.")
    log_message(sim, node, f"Stopped {unit.description}.")


def _mark_succeeded(sim: MutableWorld, node: str, unit: UnitFile, outcome: ExitStatus) -> None:
    _stop_timer(sim, node, unit.name)
    _update_state(sim, node, unit.name, active="inactive", sub="dead", status=outcome.status, signal=outcome.signal)
    _clean_up(sim, node, unit)
    _maybe_restart(sim, node, unit, "success")


def _mark_failed(sim: MutableWorld, node: str, unit: UnitFile, outcome: ExitStatus, result: str = "") -> None:
    _stop_timer(sim, node, unit.name)
    result = result or ("signal" if outcome.signal else "exit-code")
    state = {"active": "failed", "sub": "failed", "result": result}
    _update_state(sim, node, unit.name, **state, status=outcome.status, signal=outcome.signal)
    _clean_up(sim, node, unit)
    code = f"killed, status={outcome.signal}/{get_signal_name(outcome.signal)}" if outcome.signal else ""
    code = code or f"exited, status={outcome.status}/{get_status_name(outcome.status)}"
    if not outcome.clean:
        log_message(sim, node, f"{unit.name}: Main process exited, code={code}")
    log_message(sim, node, f"{unit.name}: Failed with result '{result}'.")
    _maybe_restart(sim, node, unit, result)


def _maybe_restart(sim: MutableWorld, node: str, unit: UnitFile, result: str) -> None:
    if result not in _RESTARTS.get(unit.get("Service", "Restart", "no"), frozenset()):
        return
    _update_state(sim, node, unit.name, active="activating", sub="auto-restart")
    _set_timer(sim, node, unit.name, UnitRestartDue, unit.get_time_span("RestartSec", _RESTART_DELAY_MS))


def cancel_restart(sim: MutableWorld, node: str, name: str) -> None:
    """Cancel a pending automatic restart."""
    state = _get_state(sim, node, name)
    if state.sub == "auto-restart":
        _stop_timer(sim, node, name)
        succeeded = state.result == "success"
        _update_state(
            sim, node, name, active="inactive" if succeeded else "failed", sub="dead" if succeeded else "failed"
        )


def handle_timeout(sim: MutableWorld, node: str, unit: UnitFile) -> None:
    """Fail a unit whose start or stop timed out, and kill its main process if allowed.

    The unit is never restarted after a stop timeout.
    """
    state = _get_state(sim, node, unit.name)
    if state.sub == "stop":
        log_message(sim, node, f"{unit.name}: Stopping timed out. Terminating.")
        _update_state(sim, node, unit.name, result="timeout")
        _terminate(sim, node, unit)
        return
    killing = unit.get_boolean("SendSIGKILL", True) and _get_kill_mode(unit) != "none"
    if state.active == "deactivating":
        message = f"State 'stop-sigterm' timed out. {'Killing' if killing else 'Skipping SIGKILL'}."
        unit = replace(unit, text=f"{unit.text}\n[Service]\nRestart=no\n")
    else:
        message = f"{state.sub} operation timed out. Terminating."
    log_message(sim, node, f"{unit.name}: {message}")
    _mark_failed(sim, node, unit, ExitStatus(signal=KILL) if killing else ExitStatus(), "timeout")
    if killing:
        _signal(sim, node, state.main_pid, KILL)


def get_signal_name(number: int) -> str:
    """Return the name of a signal, such as ``KILL`` for 9."""
    return _SIGNAL_NAMES.get(number, str(number))


def get_status_name(status: int) -> str:
    """Return systemd's name for an exit status, or "n/a"."""
    return _STATUS_NAMES.get(status, "n/a")
