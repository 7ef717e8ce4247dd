"""The mutable form of a world. An input is applied to a `MutableWorld`, which is then frozen into the next `World`.

The components of a world are immutable and shared between worlds, so a change is detected by comparing identity.
"""

from dataclasses import replace
from typing import TYPE_CHECKING, Any

from hasim.simulator.engine import EventLoop
from hasim.simulator.linux.world import World

if TYPE_CHECKING:
    from hasim.simulator.linux.machine import Machine
    from hasim.simulator.linux.network.state import Network
    from hasim.simulator.linux.storage.disks import DiskStorage


class MutableWorld(EventLoop):
    """A mutable copy of a world. Create one per input and :meth:`freeze` it afterwards.

    :class:`hasim.simulator.stack.world.Simulation` adds the cluster software.
    """

    logs = True
    """Whether logs are written. They do not affect the simulation, so bulk runs can disable them."""
    has_latency = True
    """Whether programs take time to start and to exit."""
    installs_at_once = False
    """Whether installing a package takes no time."""

    def __init__(self, world: World) -> None:
        super().__init__(world.time, world.number, world.agenda, world.dormant)
        self.world = world
        self.start = world.start
        self.timezone = world.timezone
        self.dialect = world.dialect
        self.nodes = world.nodes
        self.network: Network = world.network
        self.storage: DiskStorage = world.storage
        self.machines: dict[str, Machine] = dict(world.machines)
        self._seen = dict(world.machines)
        self._seen_around = world.network, world.storage

    @property
    def now(self) -> float:
        """The wall-clock time in epoch seconds."""
        return self.start + self.time / 1000

    def freeze(self, **more: Any) -> World:
        """Return the current state as a `World`. ``more`` holds the extra fields of a subclass."""
        self._wake_changed()
        agenda = sorted(event for event in self._agenda if event.number not in self._canceled)
        return replace(
            self.world,
            time=self.time,
            network=self.network,
            storage=self.storage,
            machines=dict(self.machines),
            number=self._number,
            agenda=tuple(agenda),
            dormant=dict(self._dormant),
            records=tuple(self.records),
            **more,
        )

    def _wake_changed(self) -> None:
        around = self.network, self.storage
        if not self._dormant:
            self._seen.update(self.machines)
            self._seen_around = around
            return
        changed = {name for name, machine in self.machines.items() if self._seen.get(name) is not machine}
        moved = self._seen_around[0] is not around[0] or self._seen_around[1] is not around[1]
        if not changed and not moved:
            return
        self._seen = dict(self.machines)
        self._seen_around = around
        for number, event in list(self._dormant.items()):
            if moved or event.wide or event.node in changed:
                self._wake(number, event)

    def has_cluster_data(self, device: str) -> bool:
        """Return whether cluster software keeps data on a device that `storage` does not describe."""
        return False
