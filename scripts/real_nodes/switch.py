"""What can cut the hosts' power: fence agents ask it over the network to switch nodes off and on.

There is one power switch, whose outlets are the nodes' names or their numbers from 1, and a board in each node, which
switches that node whatever the outlet is called.
"""

from __future__ import annotations

import ctypes
import os
import socket
import threading
from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

PORT = 23
NEW_NETWORK = 0x40000000


@dataclass(frozen=True)
class PowerOutlets:
    """The machines, and what can be done with them."""

    boards: Mapping[str, str]
    """The address of each machine's board."""
    on: Callable[[str], bool]
    """Whether an outlet has power."""
    turn: Callable[[str, str], None]
    """Switch a machine `off` or `on`."""


def listen_in_namespace(first: int) -> socket.socket:
    """A socket that waits for fence agents in the network of the process `first`."""
    found: list[socket.socket] = []

    def open_it() -> None:
        network = os.open(Path(f"/proc/{first}/ns/net"), os.O_RDONLY)
        if not ctypes.CDLL(None, use_errno=True).setns(network, NEW_NETWORK):
            found.append(socket.create_server(("", PORT), backlog=16))
        os.close(network)

    # A thread of its own enters the network, so that the others stay where they are.
    entering = threading.Thread(target=open_it)
    entering.start()
    entering.join()
    if not found:
        raise RuntimeError("the power switch cannot enter the network")
    return found[0]


class PowerSwitchServer:
    """Serves who comes to the door until `close` is called."""

    def __init__(self, door: socket.socket, outlets: PowerOutlets) -> None:
        self._outlets = outlets
        self._door = door
        self._doing = threading.Lock()
        threading.Thread(target=self._serve, daemon=True).start()

    def close(self) -> None:
        """Answer nobody any more."""
        with suppress(OSError):  # Only Linux can shut down a listening socket.
            self._door.shutdown(socket.SHUT_RDWR)
        self._door.close()

    def _serve(self) -> None:
        while True:
            try:
                line, _ = self._door.accept()
            except OSError:
                return
            threading.Thread(target=self._answer, args=(line,), daemon=True).start()

    def _answer(self, line: socket.socket) -> None:
        """Serve one after the other. Who has lost its power by then does not answer the greeting."""
        with line, self._doing:
            line.settimeout(1)
            try:
                line.sendall(b"ready\n")
                plug, _, command = line.makefile().readline().strip().partition(" ")
                answer = self._do(self._machine(plug, line.getsockname()[0]), command)
                line.sendall(f"{answer}\n".encode())
            except OSError:
                return  # who asked has lost its power, or the way to it is cut

    def _machine(self, plug: str, address: str) -> str:
        """The machine that an outlet belongs to, for who came to this address; "" if there is none."""
        names = tuple(self._outlets.boards)
        own = [name for name, board in self._outlets.boards.items() if board == address]
        if own:
            return own[0]
        if plug.isdecimal():
            return names[int(plug) - 1] if 1 <= int(plug) <= len(names) else ""
        return plug if plug in names else ""

    def _do(self, name: str, command: str) -> str:
        if command == "list":
            return " ".join(f"{number},{one}" for number, one in enumerate(self._outlets.boards, 1))
        if not name:
            return "unknown"
        if command == "status":
            return "on" if self._outlets.on(name) else "off"
        self._outlets.turn(name, command)
        return "ok"
