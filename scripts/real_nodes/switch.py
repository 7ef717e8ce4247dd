"""A network power switch through which fence agents turn the hosts off and on.

Its outlets are addressed by node name or by number from 1. Each node also has a BMC, which switches that node
regardless of the outlet requested. The switch has the Telnet interface that the real fence_apc expects, and the BMCs
use the protocol of `fence_agent.py`.
"""

import ctypes
import os
import re
import socket
import threading
from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

PORT = 23
LOGIN = ("apc", "apc")
TELNET_COMMAND = re.compile(rb"\xff\xfa.*?\xff\xf0|\xff[\xfb-\xfe].|\0", re.DOTALL)
CLONE_NEWNET = 0x40000000


@dataclass(frozen=True)
class PowerOutlets:
    """The machines and their power controls."""

    bmc_addresses: Mapping[str, str]
    """The address of each machine's BMC."""
    is_on: Callable[[str], bool]
    """A function that returns whether a machine's outlet has power."""
    set_power: Callable[[str, str], None]
    """A function that switches a machine on or off."""


def listen_in_namespace(pid: int) -> socket.socket:
    """Return a socket that listens for fence agents in the network namespace of the given process."""
    sockets: list[socket.socket] = []

    def open_socket() -> None:
        network = os.open(Path(f"/proc/{pid}/ns/net"), os.O_RDONLY)
        if not ctypes.CDLL(None, use_errno=True).setns(network, CLONE_NEWNET):
            sockets.append(socket.create_server(("", PORT), backlog=16))
        os.close(network)

    # Enter the namespace in a separate thread so that the other threads are not affected.
    thread = threading.Thread(target=open_socket)
    thread.start()
    thread.join()
    if not sockets:
        raise RuntimeError("the power switch cannot enter the network namespace")
    return sockets[0]


def _read_lines(connection: socket.socket) -> Iterator[str]:
    """Yield the lines that a Telnet client sends, without empty lines and option negotiation."""
    pending = b""
    while received := connection.recv(1024):
        *lines, pending = re.split(rb"[\r\n]", TELNET_COMMAND.sub(b"", pending + received))
        yield from (line.decode(errors="replace") for line in lines if line)


class PowerSwitchServer:
    """A server that handles requests from fence agents until `close` is called.

    Connections to `apc_address` use Telnet. `is_connected` returns whether the client at an address still has power.
    """

    def __init__(
        self,
        listener: socket.socket,
        outlets: PowerOutlets,
        apc_address: str = "",
        is_connected: Callable[[str], bool] = lambda _: True,
    ) -> None:
        self._apc_address = apc_address
        self._is_connected = is_connected
        self._outlets = outlets
        self._listener = listener
        self._lock = threading.Lock()
        threading.Thread(target=self._serve, daemon=True).start()

    def close(self) -> None:
        """Stop serving."""
        with suppress(OSError):  # Only Linux can shut down a listening socket.
            self._listener.shutdown(socket.SHUT_RDWR)
        self._listener.close()

    def _serve(self) -> None:
        while True:
            try:
                connection, _ = self._listener.accept()
            except OSError:
                return
            is_apc = connection.getsockname()[0] == self._apc_address
            handler = self._handle_apc_client if is_apc else self._handle_client
            threading.Thread(target=handler, args=(connection,), daemon=True).start()

    def _handle_apc_client(self, connection: socket.socket) -> None:
        """Serve a Telnet session. Commands run one at a time, so only one node wins a fence race."""
        with connection, suppress(OSError, StopIteration):
            connection.settimeout(60)
            client, lines = connection.getpeername()[0], _read_lines(connection)

            def ask(prompt: str) -> str:
                connection.sendall(prompt.encode())
                return next(lines)

            while (ask("\r\nUser Name : "), ask("\r\nPassword  : ")) != LOGIN:
                pass
            reply = "Network Management Card AOS v6.0"
            while True:
                command, _, plug = ask(f"\r\n{reply}\r\napc>").partition(" ")
                with self._lock:
                    if not self._is_connected(client):
                        return
                    reply = self._execute_apc(command, plug)

    def _execute_apc(self, command: str, plug: str) -> str:
        if command == "olStatus":
            states = {name: "On" if self._outlets.is_on(name) else "Off" for name in self._outlets.bmc_addresses}
            return "\r\n".join(f" {number}: {name}: {states[name]}" for number, name in enumerate(states, 1))
        if command in ("olOn", "olOff") and (name := self._find_machine(plug, self._apc_address)):
            self._outlets.set_power(name, command.removeprefix("ol").lower())
            return "E000: Success"
        return "E102: Parameter Error"

    def _handle_client(self, connection: socket.socket) -> None:
        """Serve clients one at a time. A client that has lost power does not respond to the greeting."""
        with connection, self._lock:
            connection.settimeout(1)
            try:
                connection.sendall(b"ready\n")
                plug, _, command = connection.makefile().readline().strip().partition(" ")
                reply = self._execute(self._find_machine(plug, connection.getsockname()[0]), command)
                connection.sendall(f"{reply}\n".encode())
            except OSError:
                return  # The client has lost power or network connectivity.

    def _find_machine(self, plug: str, address: str) -> str:
        """Return the machine that `plug` refers to on the device at `address`, or "" if there is none."""
        names = tuple(self._outlets.bmc_addresses)
        machines = [name for name, bmc_address in self._outlets.bmc_addresses.items() if bmc_address == address]
        if machines:
            return machines[0]
        if plug.isdecimal():
            return names[int(plug) - 1] if 1 <= int(plug) <= len(names) else ""
        return plug if plug in names else ""

    def _execute(self, name: str, command: str) -> str:
        if command == "list":
            return " ".join(f"{number},{machine}" for number, machine in enumerate(self._outlets.bmc_addresses, 1))
        if not name:
            return "unknown"
        if command == "status":
            return "on" if self._outlets.is_on(name) else "off"
        self._outlets.set_power(name, command)
        return "ok"
