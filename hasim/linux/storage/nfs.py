"""The NFS export table, which is in effect while the server runs."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING

from hasim.linux.machine import Machine

if TYPE_CHECKING:
    from hasim.linux.mutable_world import MutableWorld

TABLE = "/var/lib/nfs/etab"
SERVER = "nfs-server.service"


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


def set_exports(stage: MutableWorld, node: str, exports: Sequence[NfsExport]) -> None:
    """Replace the export table."""
    machine = stage.machines[node]
    if list(exports) != list_exports(machine):
        text = "".join(f"{entry.directory}\t{entry.client}({entry.options})\n" for entry in exports)
        stage.machines[node] = machine.with_file(TABLE, text, now=stage.now)


def export(stage: MutableWorld, node: str, entry: NfsExport) -> None:
    """Add an export, replacing one with the same directory and client."""
    rest = [
        other
        for other in list_exports(stage.machines[node])
        if (other.directory, other.client) != (entry.directory, entry.client)
    ]
    set_exports(stage, node, [*rest, entry])


def unexport(stage: MutableWorld, node: str, directory: str, client: str) -> None:
    """Remove an export."""
    rest = [
        entry for entry in list_exports(stage.machines[node]) if (entry.directory, entry.client) != (directory, client)
    ]
    set_exports(stage, node, rest)


def is_serving(machine: Machine) -> bool:
    """Return whether the NFS server is running."""
    return machine.is_active(SERVER)
