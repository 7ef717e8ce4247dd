"""The interface through which a program on one node reaches the fencer."""

from __future__ import annotations

from collections.abc import Callable
from typing import TYPE_CHECKING

from hasim.simulator.stack.daemons.backlog import reject_hanging_command
from hasim.simulator.stack.fencing import devices
from hasim.simulator.stack.fencing.operation import confirm_manually, request
from hasim.simulator.stack.fencing.state import FenceOperation, FencerState, clear_history, find_operation

if TYPE_CHECKING:
    from hasim.simulator.stack.world import Simulation

NOT_CONNECTED_MESSAGE = "Transport endpoint is not connected"


class FencerClient:
    """The fencing methods of a live cluster. Every method raises ``error`` if the fencer is not running."""

    sim: Simulation
    node: str
    error: Callable[[str, str], Exception]

    def _require_fencer(self) -> FencerState:
        reject_hanging_command(self.sim, self.node, "fenced")
        fencer = self.sim.stacks[self.node].fencer
        if fencer is None:
            raise self.error("fenced", NOT_CONNECTED_MESSAGE)
        return fencer

    def fence_devices(self, target: str = "") -> list[str]:
        """Return the devices registered with the local fencer; with ``target``, only those that can fence it."""
        self._require_fencer()
        if not target:
            return [device.id for device in devices.list_registered_devices(self.sim, self.node)]
        return [device.id for device in devices.list_capable_devices(self.sim, self.node, target)]

    def fence_targets(self, device: str) -> list[str] | None:
        """Return the nodes that a device can fence, or None if the device is unknown or cannot be queried."""
        self._require_fencer()
        known = devices.find_device(self.sim, self.node, device)
        return devices.list_device_targets(self.sim, self.node, known) if known is not None else None

    def fence_device_problem(self, device: str) -> str | None:
        """Return a device's error message, "" if the device works, or None if it is unknown."""
        self._require_fencer()
        known = devices.find_device(self.sim, self.node, device)
        return devices.find_device_problem(self.sim, self.node, known) if known is not None else None

    def fence_history(self, target: str = "") -> list[FenceOperation]:
        """Return the fencing operations, optionally only for ``target``. Pending ones come first, then the newest."""
        return self._require_fencer().history(target)

    def clear_fence_history(self, target: str = "") -> None:
        """Delete completed operations from the history."""
        self._require_fencer()
        clear_history(self.sim, self.node, target)

    def request_fencing(
        self, target: str, action: str, client: str, *, timeout: int, delay: int = 0, tolerance: int = 0
    ) -> str:
        """Request a reboot, off or on action, and return the operation's id. Times are in ms."""
        self._require_fencer()
        reject_hanging_command(self.sim, self.node, "corosync")
        return request(
            self.sim, self.node, target, action, client, timeout=timeout, delay=delay, tolerance=tolerance
        ).id

    def fencing(self, number: str) -> FenceOperation | None:
        """Return the operation with this id, as the local fencer knows it."""
        return find_operation(self.sim, self.node, number)

    def confirm_fencing(self, target: str, client: str) -> None:
        """Record a manual confirmation that a node is down."""
        self._require_fencer()
        confirm_manually(self.sim, self.node, target, client)
