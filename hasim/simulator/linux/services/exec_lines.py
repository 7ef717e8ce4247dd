"""Execution of a unit's Exec lines.

Daemons are registered by program path. Other commands are passed to the shell as a `UnitCommand` request.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING, NamedTuple

from hasim.simulator.linux.process import spawn
from hasim.simulator.linux.services.unitfile import UnitFile

if TYPE_CHECKING:
    from hasim.simulator.linux.mutable_world import MutableWorld

EXEC_FAILED = 203
"""The exit status that systemd reports for a command that it cannot execute."""


@dataclass(frozen=True, slots=True)
class LaunchResult:
    """The result of ExecStart: the main PID (0 if none), readiness and exit status."""

    pid: int = 0
    ready: bool = True
    status: int = 0


@dataclass(frozen=True, slots=True)
class LaunchRequest:
    """An ExecStart command with its variables expanded."""

    unit: UnitFile
    words: tuple[str, ...]
    environment: Mapping[str, str]


class UnitCommand(NamedTuple):
    """A request to run a short command, such as ExecReload, to its end. The handler returns a `UnitCommandResult`."""

    words: tuple[str, ...]
    environment: Mapping[str, str]


class ResumableCommand(NamedTuple):
    """A request to run or resume a command until it waits. The handler returns a `UnitCommandResult`."""

    words: tuple[str, ...]
    environment: Mapping[str, str]
    continuation: object = None


class UnitCommandResult(NamedTuple):
    """The exit status and standard error of a command. One that waits has a `continuation`, due in `delay` ms."""

    status: int
    stderr: str = ""
    continuation: object = None
    delay: int = 0


Daemon = Callable[["MutableWorld", str, LaunchRequest], LaunchResult]
_daemons: dict[str, Daemon] = {}


def daemon(*paths: str) -> Callable[[Daemon], Daemon]:
    """Register a function that starts the programs at these paths."""

    def register(function: Daemon) -> Daemon:
        _daemons.update(dict.fromkeys(paths, function))
        return function

    return register


def run_command(
    sim: MutableWorld, node: str, words: tuple[str, ...], environment: Mapping[str, str]
) -> UnitCommandResult:
    """Run a short command and return its result."""
    if not sim.machines[node].files.is_file(words[0]):
        return UnitCommandResult(EXEC_FAILED)
    result: UnitCommandResult = sim.request(UnitCommand(words, environment), node)
    return result


def run_resumable_command(
    sim: MutableWorld, node: str, words: tuple[str, ...], environment: Mapping[str, str], continuation: object
) -> UnitCommandResult:
    """Run a command, or resume it from a continuation, until it ends or waits."""
    if not sim.machines[node].files.is_file(words[0]):
        return UnitCommandResult(EXEC_FAILED)
    result: UnitCommandResult = sim.request(ResumableCommand(words, environment, continuation), node)
    return result


def launch(sim: MutableWorld, node: str, request: LaunchRequest) -> LaunchResult:
    """Start a unit's main process. An unregistered program becomes an idle process."""
    path = request.words[0]
    if not sim.machines[node].files.is_file(path):
        return LaunchResult(status=EXEC_FAILED)
    if path in _daemons:
        return _daemons[path](sim, node, request)
    return launch_idle_process(sim, node, request)


def launch_idle_process(sim: MutableWorld, node: str, request: LaunchRequest) -> LaunchResult:
    """Start a process that does nothing."""
    name = request.words[0].rpartition("/")[2]
    user = request.unit.get("Service", "User", "root")
    return LaunchResult(spawn(sim, node, name, " ".join(request.words), user=user, unit=request.unit.name))


@daemon("/usr/sbin/corosync", "/usr/share/corosync/corosync")
def _launch_corosync(sim: MutableWorld, node: str, request: LaunchRequest) -> LaunchResult:
    """Start Corosync, which reports readiness later."""
    return LaunchResult(spawn(sim, node, "corosync", "corosync -f", unit=request.unit.name), ready=False)
