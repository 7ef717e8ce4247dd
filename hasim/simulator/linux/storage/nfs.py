"""The NFS export table, which is in effect while the server runs, and the clients' access to it."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from ipaddress import ip_address, ip_network
from typing import TYPE_CHECKING

from hasim.simulator.linux.filesystem import normalize_path
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.network.reachability import find_machine, get_source_address, passes_firewalls, resolve

if TYPE_CHECKING:
    from hasim.simulator.linux.mutable_world import MutableWorld

TABLE = "/var/lib/nfs/etab"
SERVER = "nfs-server.service"
SERVER_ALIASES = ("nfs.service", "nfs-kernel-server.service", "nfsserver.service")
"""The names of the NFS server unit on EL 7, Debian and SUSE."""
PORT = 2049


@dataclass(frozen=True, slots=True)
class NfsExport:
    """An exported directory, its client (``*`` for any) and its options."""

    directory: str
    client: str
    options: str = ""


def list_exports(machine: Machine) -> list[NfsExport]:
    """Return the exports, oldest first."""
    text = machine.files.read(TABLE) if machine.files.is_file(TABLE) else ""
    rows = (line.partition("\t") for line in text.splitlines())
    return [NfsExport(directory, *rest.rstrip(")").split("(", 1)) for directory, _, rest in rows if "(" in rest]


def set_exports(sim: MutableWorld, node: str, exports: Sequence[NfsExport]) -> None:
    """Replace the export table."""
    machine = sim.machines[node]
    if list(exports) != list_exports(machine):
        text = "".join(f"{entry.directory}\t{entry.client}({entry.options})\n" for entry in exports)
        sim.machines[node] = machine.with_file(TABLE, text, now=sim.now)


def export(sim: MutableWorld, node: str, entry: NfsExport) -> None:
    """Add an export, replacing one with the same directory and client."""
    rest = [
        other
        for other in list_exports(sim.machines[node])
        if (other.directory, other.client) != (entry.directory, entry.client)
    ]
    set_exports(sim, node, [*rest, entry])


def unexport(sim: MutableWorld, node: str, directory: str, client: str) -> None:
    """Remove an export."""
    rest = [
        entry for entry in list_exports(sim.machines[node]) if (entry.directory, entry.client) != (directory, client)
    ]
    set_exports(sim, node, rest)


def is_serving(machine: Machine) -> bool:
    """Return whether the NFS server is running."""
    return any(map(machine.is_active, (SERVER, *SERVER_ALIASES)))


def find_server(sim: MutableWorld, node: str, host: str) -> str:
    """Return the machine whose NFS server a client reaches under a name or address, or ""."""
    address = resolve(sim, node, host)
    if address is None or not passes_firewalls(sim, node, address, "tcp", PORT):
        return ""
    server = find_machine(sim, node, address)
    return server if server and is_serving(sim.machines[server]) else ""


def _admits(sim: MutableWorld, server: str, pattern: str, address: str) -> bool:
    try:
        return ip_address(address) in ip_network(resolve(sim, server, pattern) or pattern, strict=False)
    except ValueError:
        return "*" in pattern


def find_export(sim: MutableWorld, node: str, source: str) -> tuple[str, str, NfsExport] | None:
    """Return the server, directory and export behind ``HOST:PATH``, or None if the client has no access to it.

    The path is either absolute or, as in NFSv4, relative to the export with ``fsid=0``.
    """
    host, _, path = source.partition(":")
    server = find_server(sim, node, host)
    if not server:
        return None
    machine, address = sim.machines[server], get_source_address(sim, node, resolve(sim, node, host) or "")
    exports = [entry for entry in list_exports(machine) if _admits(sim, server, entry.client, address)]
    roots = [entry.directory for entry in exports if {"fsid=0", "fsid=root"} & {*entry.options.split(",")}]
    for directory in (normalize_path(f"{root}/{path}") for root in (*roots, "")):
        around = [entry for entry in exports if f"{directory}/".startswith(entry.directory.rstrip("/") + "/")]
        if around and machine.files.is_dir(directory):
            return server, machine.files.resolve(directory), max(around, key=lambda entry: len(entry.directory))
    return None
