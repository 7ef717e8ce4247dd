"""The process table, and process start, signals and exit.

Programs are simulated by handlers of the events `ProcessStarted`, `ProcessSignaled` and `ProcessEnded` that
filter by process name. Unhandled signals have their default Linux effect.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from types import MappingProxyType
from typing import TYPE_CHECKING, Any

from hasim.simulator.linux.events import ProcessContinued, ProcessEnded, ProcessSignaled, ProcessStarted, ProcessStopped

if TYPE_CHECKING:
    from hasim.simulator.linux.mutable_world import MutableWorld

SIGNALS: Mapping[str, int] = MappingProxyType(
    {
        "HUP": 1, "INT": 2, "QUIT": 3, "ILL": 4, "TRAP": 5, "ABRT": 6, "BUS": 7, "FPE": 8, "KILL": 9, "USR1": 10,
        "SEGV": 11, "USR2": 12, "PIPE": 13, "ALRM": 14, "TERM": 15, "STKFLT": 16, "CHLD": 17, "CONT": 18,
        "STOP": 19, "TSTP": 20, "TTIN": 21, "TTOU": 22, "URG": 23, "XCPU": 24, "XFSZ": 25, "VTALRM": 26, "PROF": 27,
        "WINCH": 28, "IO": 29, "PWR": 30, "SYS": 31,
    }
)  # fmt: skip
"""Signal names and numbers of Linux on x86 (signal(7))."""

KILL, TERM, HUP, INT, QUIT, WINCH, STOP, CONT = 9, 15, 1, 2, 3, 28, 19, 18
_HARMLESS = frozenset({0, SIGNALS["CHLD"], CONT, SIGNALS["URG"], WINCH})
_TERMINAL_STOPS = frozenset({SIGNALS["TSTP"], SIGNALS["TTIN"], SIGNALS["TTOU"]})
"""The terminal stop signals, which the kernel discards for daemons because their process groups are orphaned."""
_NOTHING: Mapping[str, Any] = MappingProxyType({})


@dataclass(frozen=True, slots=True)
class Process:
    """An entry in the process table.

    ``started`` is in simulated milliseconds; ``unit`` is the service whose control group the process is in. While the
    process is ``stopped`` (since ``stopped_at``), signals other than KILL and CONT wait in ``pending``.
    """

    pid: int
    parent: int
    name: str
    command: str
    user: str = "root"
    started: int = 0
    unit: str = ""
    stopped: bool = False
    stopped_at: int = 0
    pending: tuple[int, ...] = ()
    data: Mapping[str, Any] = field(default_factory=lambda: _NOTHING)


@dataclass(frozen=True, slots=True)
class ExitStatus:
    """The exit status of a process: its exit code ``status``, or the ``signal`` that killed it (0 for none)."""

    status: int = 0
    signal: int = 0

    @property
    def clean(self) -> bool:
        """Whether systemd considers the exit clean (status 0, or the signal HUP, INT, TERM, or PIPE)."""
        return self.signal in (HUP, INT, TERM, SIGNALS["PIPE"]) if self.signal else self.status == 0


@dataclass(frozen=True, slots=True)
class ProcessTable:
    """The processes of one machine and the next process id."""

    by_pid: Mapping[int, Process] = field(default_factory=dict)
    next_pid: int = 1200

    def add(self, process: Process) -> ProcessTable:
        """Return a copy with a process added. Later processes get higher IDs."""
        return ProcessTable({**self.by_pid, process.pid: process}, max(self.next_pid, process.pid + 1))

    def remove(self, pid: int) -> ProcessTable:
        """Return a copy without a process; its children become children of process 1."""
        rest = {p: replace(q, parent=1) if q.parent == pid else q for p, q in self.by_pid.items() if p != pid}
        return ProcessTable(rest, self.next_pid)

    def find_by_name(self, name: str) -> list[Process]:
        """Return the processes with that name, oldest first."""
        return [process for process in self.by_pid.values() if process.name == name]

    def list_children(self, pid: int) -> list[Process]:
        """Return the children of the process with that id, oldest first."""
        return [process for process in self.by_pid.values() if process.parent == pid]


SIGNAL_HANDLING_PROGRAMS = frozenset(
    {"corosync", "pacemakerd", "httpd", "apache2", "pacemaker-remoted", "pacemaker_remoted"}
)
"""Programs that handle signals through `ProcessSignaled` events and decide for themselves when to exit."""


def spawn(
    sim: MutableWorld,
    node: str,
    name: str,
    command: str = "",
    *,
    parent: int = 1,
    user: str = "root",
    unit: str = "",
    data: Mapping[str, Any] = _NOTHING,
) -> int:
    """Start a process, emit `ProcessStarted` and return the PID.

    Without ``unit``, the process inherits its parent's unit. An event handler may end the process before this function
    returns.
    """
    machine = sim.machines[node]
    above = machine.processes.by_pid.get(parent)
    pid = machine.processes.next_pid
    unit = unit or (above.unit if above else "")
    process = Process(pid, parent, name, command or name, user, sim.time, unit, data=data)
    sim.machines[node] = replace(machine, processes=machine.processes.add(process))
    sim.emit(ProcessStarted(pid=pid, name=name), node)
    return pid


def find_pids(sim: MutableWorld, node: str, name: str) -> list[int]:
    """Return the ids of the processes with that name, oldest first."""
    return [process.pid for process in sim.machines[node].processes.find_by_name(name)]


def finish(sim: MutableWorld, node: str, pid: int, status: int = 0) -> None:
    """Make a process exit with a status, ignoring an unknown PID."""
    reap(sim, node, pid, ExitStatus(status))


def reap(sim: MutableWorld, node: str, pid: int, outcome: ExitStatus) -> None:
    """Remove a process from the table and emit `ProcessEnded` with its exit status."""
    machine = sim.machines[node]
    process = machine.processes.by_pid.get(pid)
    if process is None:
        return
    sim.machines[node] = replace(machine, processes=machine.processes.remove(pid))
    status = None if outcome.signal else outcome.status
    sim.emit(ProcessEnded(pid, process.name, process, outcome, outcome.signal or None, status), node)


def kill(sim: MutableWorld, node: str, pid: int, signal: int = TERM) -> None:
    """Send a signal to a process; raise ProcessLookupError for an unknown PID.

    KILL ends any process immediately. Servers and the programs in :data:`SIGNAL_HANDLING_PROGRAMS` receive other
    signals as `ProcessSignaled` events. Signals to a stopped process are delivered when it continues.
    """
    machine = sim.machines[node]
    process = machine.processes.by_pid.get(pid)
    if process is None:
        raise ProcessLookupError(3, "No such process")
    if signal in _TERMINAL_STOPS or signal == (STOP if process.stopped else CONT):
        return
    if signal == KILL:
        reap(sim, node, pid, ExitStatus(signal=KILL))
    elif signal == CONT:
        _change(sim, node, replace(process, stopped=False, stopped_at=0, pending=()))
        sim.emit(ProcessContinued(process.name, sim.time - process.stopped_at), node)
        for waiting in process.pending:
            if pid in sim.machines[node].processes.by_pid:
                kill(sim, node, pid, waiting)
    elif signal == STOP:
        _change(sim, node, replace(process, stopped=True, stopped_at=sim.time))
        sim.emit(ProcessStopped(process.name), node)
    elif signal and process.stopped:
        _change(sim, node, replace(process, pending=(*process.pending, signal)))
    elif signal and (process.name in SIGNAL_HANDLING_PROGRAMS or "server" in process.data):
        sim.emit(ProcessSignaled(pid=pid, name=process.name, signal=signal), node)
    elif signal not in _HARMLESS:
        reap(sim, node, pid, ExitStatus(signal=signal))


def _change(sim: MutableWorld, node: str, process: Process) -> None:
    machine = sim.machines[node]
    sim.machines[node] = replace(machine, processes=machine.processes.add(process))
