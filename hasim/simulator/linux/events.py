"""The types of the events that machines, processes and services exchange through the event queue.

They are named tuples because dataclasses take five times as long to define, which would slow down the import.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, NamedTuple

if TYPE_CHECKING:
    from hasim.simulator.linux.process import ExitStatus, Process


class ProcessTimer(NamedTuple):
    """Base class of events that concern one process and are ignored if it has exited."""

    pid: int


class UnitEvent(NamedTuple):
    """Base class of events that concern one systemd unit."""

    unit: str


class BootCompletionDue(NamedTuple):
    """The machine has been powered on long enough to boot."""


class MachineBooted(NamedTuple):
    """The machine has booted."""


class ShutdownCheckDue(NamedTuple):
    """A shutdown is due to check whether all units have stopped. ``again`` is True for a reboot."""

    again: bool


class MachineCrashed(NamedTuple):
    """The kernel is about to stop without a shutdown."""


class MachineOff(NamedTuple):
    """The machine has lost power."""


class NetworkChanged(NamedTuple):
    """A cable, address, route or firewall rule has changed."""


class ProcessStarted(NamedTuple):
    """A process was spawned."""

    pid: int
    name: str


class ProcessReady(ProcessTimer):
    """A daemon has notified systemd that it is ready."""


class ProcessSignaled(NamedTuple):
    """A process that handles signals has received one."""

    pid: int
    name: str
    signal: int


class FreezeRequested(NamedTuple):
    """A command is about to send SIGSTOP to processes with these names; a handler may raise `Unsupported`."""

    names: tuple[str, ...]


class ProcessStopped(NamedTuple):
    """A process was frozen by SIGSTOP."""

    name: str


class ProcessContinued(NamedTuple):
    """A process that was frozen for ``paused`` ms has received SIGCONT."""

    name: str
    paused: int


class ProcessEnded(NamedTuple):
    """A process has ended, either by ``signal`` or with the exit ``status``."""

    pid: int
    name: str
    process: Process
    outcome: ExitStatus
    signal: int | None
    status: int | None


class UnitChanged(UnitEvent):
    """The state of a unit has changed."""


class UnitTimeout(UnitEvent):
    """A unit has taken too long to start or stop."""


class UnitCommandDue(NamedTuple):
    """An Exec command of a unit has finished waiting. `position` is its index among the commands of its setting."""

    unit: str
    position: int
    continuation: object


class UnitRestartDue(UnitEvent):
    """The ``RestartSec`` delay of a unit has elapsed."""


class SleepEndDue(ProcessTimer):
    """A background ``sleep`` process is due to exit."""


class HttpdStopDue(ProcessTimer):
    """An httpd process is due to finish stopping."""


class HttpdRespawnDue(ProcessTimer):
    """The httpd parent process is due to replace a dead worker."""


class DomainShutdownDue(NamedTuple):
    """A libvirt domain is due to finish shutting down."""

    name: str


class DrbdGenerationChanged(NamedTuple):
    """A DRBD replica has moved to a new data generation."""

    resource: str
    old: int
    new: int
