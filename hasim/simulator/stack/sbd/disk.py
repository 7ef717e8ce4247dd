"""The shared SBD disks, each with a header that holds the timeouts and one message slot per node.

Each disk is on a separate network storage host, as with iSCSI. The ``disk-lost``, ``unreachable`` and ``unplug``
faults disconnect one node from a disk, and ``host-down`` disconnects all nodes. Disks for file systems and volume
groups are in :mod:`hasim.simulator.linux.storage`.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Final

from hasim.simulator.linux.storage.device_paths import can_reach, get_volume_key
from hasim.simulator.linux.storage.disks import SHARED_DISKS
from hasim.simulator.linux.storage.mount_table import is_block_device
from hasim.simulator.stack.daemons import events
from hasim.simulator.stack.uuids import derive_uuid

if TYPE_CHECKING:
    from hasim.simulator.stack.world import Simulation

STORAGE_HOSTS: Final[Mapping[str, str]] = {
    "/dev/sde": "192.168.0.241",
    "/dev/sdf": "192.168.0.242",
    "/dev/sdg": "192.168.0.243",
}
"""The storage host address of each shared SBD disk. Every world has these disks."""
ALL_SHARED_DISKS: Final = (*SHARED_DISKS, *STORAGE_HOSTS)
"""The data disks and the SBD disks."""
SLOT_COUNT: Final = 255
CLEAR, TEST, RESET, OFF, EXIT, CRASHDUMP = "clear", "test", "reset", "off", "exit", "crashdump"
MESSAGES: Final = (CLEAR, TEST, RESET, OFF, EXIT, CRASHDUMP)
FENCING_MESSAGES: Final = frozenset({RESET, OFF, CRASHDUMP})


@dataclass(frozen=True, slots=True)
class SbdTimeouts:
    """The timeouts in a disk's header, in seconds.

    A node is reset if it cannot read its disks for ``watchdog`` seconds. A message counts as delivered after
    ``msgwait``. ``allocate`` is the delay after allocating a slot, and ``loop`` is the polling interval.
    """

    watchdog: int = 5
    allocate: int = 2
    loop: int = 1
    msgwait: int = 10


@dataclass(frozen=True, slots=True)
class MessageSlot:
    """A node's message slot, which holds the last message and its sender."""

    node: str
    message: str = CLEAR
    sender: str = ""


@dataclass(frozen=True, slots=True)
class SbdDisk:
    """A shared disk. ``uuid`` is empty if the disk has not been initialized for SBD."""

    storage: str
    uuid: str = ""
    times: SbdTimeouts = SbdTimeouts()
    slots: tuple[MessageSlot, ...] = ()

    def slot(self, node: str) -> MessageSlot | None:
        """Return a node's slot, ignoring case, or None if it has no slot."""
        return next((slot for slot in self.slots if slot.node.lower() == node.lower()), None)

    def with_slot(self, slot: MessageSlot) -> SbdDisk:
        """Return a copy with the slot added or replaced."""
        owners = [other.node for other in self.slots]
        if slot.node not in owners:
            return replace(self, slots=(*self.slots, slot))
        return replace(self, slots=tuple(slot if other.node == slot.node else other for other in self.slots))


def create_shared_disks() -> dict[str, SbdDisk]:
    """Create the uninitialized disks of a new world."""
    return {path: SbdDisk(storage) for path, storage in STORAGE_HOSTS.items()}


def resolve_disk_path(sim: Simulation, node: str, path: str) -> str | None:
    """Resolve a path or symbolic link to a shared disk. Return None if there is no such block device."""
    machine = sim.machines[node]
    try:
        real = machine.files.resolve(path)
    except OSError:
        return None
    if not is_block_device(machine, real):
        return None
    return real if real in sim.disks or get_volume_key(sim, node, real).startswith(SHARED_DISKS) else None


def get_disk(sim: Simulation, path: str) -> SbdDisk:
    """Return the disk at a resolved path. A data disk not yet used by SBD is on the first storage host."""
    return sim.disks.get(path) or SbdDisk(STORAGE_HOSTS["/dev/sde"])


def find_readable_disk(sim: Simulation, node: str, path: str) -> SbdDisk | None:
    """Return the disk at a path, or None if the node cannot reach its storage host."""
    real = resolve_disk_path(sim, node, path)
    if real is None or not sim.machines[node].on or not can_reach(sim, node, real):
        return None
    disk = get_disk(sim, real)
    return disk if sim.network.is_host_reachable(node, disk.storage) else None


def find_initialized_disk(sim: Simulation, node: str, path: str) -> SbdDisk | None:
    """Return the disk at a path, or None if it is unreachable or has no SBD header."""
    disk = find_readable_disk(sim, node, path)
    return disk if disk is not None and disk.uuid else None


def write(sim: Simulation, node: str, path: str, disk: SbdDisk) -> None:
    """Replace the contents of the disk at a path, and emit `SbdDiskWritten`."""
    real = resolve_disk_path(sim, node, path)
    assert real is not None, path
    sim.disks[real] = disk
    sim.emit(events.SbdDiskWritten(), node)


def initialize(sim: Simulation, node: str, path: str, times: SbdTimeouts) -> SbdDisk:
    """Write a new header and empty slots. The disk must be reachable from the node."""
    old = find_readable_disk(sim, node, path)
    assert old is not None, path
    uuid = derive_uuid(f"{sim.time} {path} {old.uuid}")
    new = SbdDisk(old.storage, uuid, times)
    write(sim, node, path, new)
    return new


def send(sim: Simulation, node: str, path: str, target: str, message: str, sender: str = "") -> bool:
    """Write a message to the target's slot on one disk, and return whether the write succeeded."""
    disk = find_initialized_disk(sim, node, path)
    slot = disk.slot(target) if disk is not None else None
    if disk is None or slot is None or message not in MESSAGES:
        return False
    write(sim, node, path, disk.with_slot(MessageSlot(slot.node, message, sender or node)))
    return True


def is_majority(good: int, disks: int) -> bool:
    """Return whether ``good`` is a majority of the disks, which is required to deliver a message."""
    return good > disks // 2
