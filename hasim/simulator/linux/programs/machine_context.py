"""The context of a program on a simulated machine, with access to the simulation and its time."""

import errno
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace

from hasim.simulator.linux.filesystem import FileEntry, FileSystem, make_file_error
from hasim.simulator.linux.kernel_parameters import SYSRQ_TRIGGER, trigger_sysrq
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.mutable_world import MutableWorld
from hasim.simulator.linux.programs.context import ProgramContext
from hasim.simulator.linux.services.systemd import finish_jobs
from hasim.simulator.linux.shell.state import CommandStreams, ShellState
from hasim.simulator.linux.storage.mounting import propagate_changes
from hasim.util.execution_budget import get_cached, spend

_MAX_DISK_CHARACTERS = 50_000_000
"""The maximum total size of a machine's files, in characters."""
_ENTRIES_PER_STEP = 100
"""The number of file system entries that can be copied per budget step."""
_NO_FILE = FileEntry()


class PowerLostError(Exception):
    """Raised when the machine loses power while a command is running."""


@dataclass
class MachineFiles:
    """A :class:`hasim.simulator.linux.programs.context.FileAccess` implementation for a simulated machine.

    Use ``tree`` for all other file system operations.
    """

    sim: MutableWorld
    node: str

    @property
    def machine(self) -> Machine:
        """The current state of the machine."""
        return self.sim.machines[self.node]

    @property
    def tree(self) -> FileSystem:
        """The machine's file system as a frozen value."""
        return self.machine.files

    def change(self, tree: FileSystem) -> None:
        """Replace the machine's file system. Raise OSError if the disk lacks space for it."""
        spend(1 + len(tree.entries) // _ENTRIES_PER_STEP)
        before = self.tree
        if tree is not before:
            if not self.machine.is_first_edition:
                self._check_growth(tree)
            self.sim.machines[self.node] = replace(self.machine, files=tree)
            if self.sim.storage.attached:
                propagate_changes(self.sim, self.node, before)

    def read(self, path: str) -> str:
        """Return the contents of a file. Like Pacemaker's tools, decompress it if its name ends in ``.bz2``."""
        return self.tree.read(path, decompress=path.endswith(".bz2"))

    def write(self, path: str, text: str) -> None:
        """Create or overwrite a file."""
        self._check_sysrq(path, text)
        self._charge_write(path, len(text))
        self.change(self.tree.write(path, text, now=self.sim.now))

    def append(self, path: str, text: str) -> None:
        """Append text to a file, which is created if it is missing."""
        self._check_sysrq(path, text)
        self._charge_write(path, len(text))
        self.change(self.tree.append(path, text, now=self.sim.now))

    def _check_sysrq(self, path: str, text: str) -> None:
        """Handle a write to the SysRq trigger. Raise PowerLostError if it stops the machine."""
        if path == SYSRQ_TRIGGER and text.strip():
            trigger_sysrq(self.sim, self.node, text[0])
            if not self.machine.on:
                raise PowerLostError(self.node)

    def _charge_write(self, path: str, size: int) -> None:
        spend(1, size)
        if self.machine.is_first_edition:
            self._check_free_space(path, size)

    def _check_growth(self, tree: FileSystem) -> None:
        """Raise OSError if `tree` is larger than the present file system, and too large for the disk."""
        old, new = self.tree.entries, tree.entries
        growth = {
            path: len(new.get(path, _NO_FILE).content) - len(old.get(path, _NO_FILE).content)
            for path in new.list_changed_keys(old)
        }
        size = sum(growth.values())
        if size > 0:
            self._check_free_space(max(growth, key=lambda path: (growth[path], path)), size)

    def _check_free_space(self, path: str, size: int) -> None:
        """Raise OSError if the disk lacks space for this many more characters."""
        used = get_cached(("disk", self.node), lambda: [self._used()])
        used[0] += size
        if used[0] > _MAX_DISK_CHARACTERS:
            used[0] = self._used() + size
            if used[0] > _MAX_DISK_CHARACTERS:
                raise make_file_error(errno.ENOSPC, path)

    def _used(self) -> int:
        return sum(len(entry.content) for entry in self.tree.entries.values())

    def exists(self, path: str) -> bool:
        """Return whether a file or directory exists at the path."""
        return self.tree.exists(path)

    def is_dir(self, path: str) -> bool:
        """Return whether the path is a directory."""
        return self.tree.is_dir(path)

    def listdir(self, path: str) -> list[str]:
        """Return the sorted names in a directory."""
        return self.tree.listdir(path)

    def remove(self, path: str) -> None:
        """Delete a file."""
        self.change(self.tree.remove(path))


Execute = Callable[[Sequence[str], str], int]
RunText = Callable[[str, str, ShellState, CommandStreams], int]


@dataclass(kw_only=True)
class MachineContext(ProgramContext):
    """A program context on a simulated machine, with access to the simulation.

    ``execute`` runs another command, given its words and standard input, with the same output streams and
    ``environment``. ``shell`` is the state of the shell that started the program. ``fresh_state`` returns the state of
    a new root login shell on a machine. ``run_text`` runs shell source on a machine with a given shell state and
    streams.
    """

    sim: MutableWorld
    disk: MachineFiles
    shell: ShellState
    execute: Execute
    fresh_state: Callable[[str], ShellState]
    run_text: RunText

    @property
    def machine(self) -> Machine:
        """The current state of the local machine."""
        return self.sim.machines[self.node]

    @property
    def is_first_edition(self) -> bool:
        """Whether the local machine behaves as in hasim 0.3.0."""
        return self.machine.is_first_edition

    @property
    def tree(self) -> FileSystem:
        """The local machine's file system as a frozen value."""
        return self.disk.tree

    def wait_until(self, condition: Callable[[], bool], limit: float) -> None:
        """Process events until a condition holds or ``limit`` seconds have passed.

        Raises PowerLostError if the machine loses power.
        """
        end = self.sim.time + round(limit * 1000)
        while not condition():
            due = self.sim.peek_time()
            if due is None or due > end:
                self.sim.run_until(end)
                break
            self.sim.step()
            self.check_power()

    def wait_for_jobs(self, units: Sequence[str]) -> None:
        """Process events until systemd has finished the jobs of the given units."""
        finish_jobs(self.sim, self.node, units)

    def run_once[T](self, effect: Callable[[], T]) -> T:
        """Return ``effect()``. The call is not repeated when a program, such as an agent, reruns after a wait."""
        return effect()

    def check_power(self) -> None:
        """Raise PowerLostError if the machine is not powered on."""
        if not self.machine.on:
            raise PowerLostError(self.node)
