"""A network power switch through which fence agents turn the hosts off and on.

Its outlets are addressed by node name or by number from 1. Each node also has a BMC, which switches that node
regardless of the outlet requested.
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
    """The machines and their power controls."""

    boards: Mapping[str, str]
    """The address of each machine's BMC."""
    on: Callable[[str], bool]
    """A function that returns whether a machine's outlet has power."""
    turn: Callable[[str, str], None]
    """A function that switches a machine `off` or `on`."""


def listen_in_namespace(first: int) -> socket.socket:
    """Return a socket that listens for fence agents in the network namespace of the given process."""
    sockets: list[socket.socket] = []

    def open_it() -> None:
        network = os.open(Path(f"/proc/{first}/ns/net"), os.O_RDONLY)
        if not ctypes.CDLL(None, use_errno=True).setns(network, NEW_NETWORK):
            sockets.append(socket.create_server(("", PORT), backlog=16))
        os.close(network)

    # Enter the namespace in a separate thread so that the other threads are not affected.
    entering = threading.Thread(target=open_it)
    entering.start()
    entering.join()
    if not sockets:
        raise RuntimeError("the power switch cannot enter the network")
    return sockets[0]


class PowerSwitchServer:
    """Serves fence agents until `close` is called."""

    def __init__(self, door: socket.socket, outlets: PowerOutlets) -> None:
        self._outlets = outlets
        self._door = door
        self._doing = threading.Lock()
        threading.Thread(target=self._serve, daemon=True).start()

    def close(self) -> None:
        """Stop serving."""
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
        """Serve clients one at a time. A client that has lost power does not respond to the greeting."""
        with line, self._doing:
            line.settimeout(1)
            try:
                line.sendall(b"ready\n")
                plug, _, command = line.makefile().readline().strip().partition(" ")
                answer = self._do(self._machine(plug, line.getsockname()[0]), command)
                line.sendall(f"{answer}\n".encode())
            except OSError:
                return  # The client has lost power or network connectivity.

    def _machine(self, plug: str, address: str) -> str:
        """Return the machine for an outlet requested at this address, or "" if there is none."""
        names = tuple(self._outlets.boards)
        machines = [name for name, board in self._outlets.boards.items() if board == address]
        if machines:
            return machines[0]
        if plug.isdecimal():
            return names[int(plug) - 1] if 1 <= int(plug) <= len(names) else ""
        return plug if plug in names else ""

    def _do(self, name: str, command: str) -> str:
        if command == "list":
            return " ".join(f"{number},{machine}" for number, machine in enumerate(self._outlets.boards, 1))
        if not name:
            return "unknown"
        if command == "status":
            return "on" if self._outlets.on(name) else "off"
        self._outlets.turn(name, command)
        return "ok"
