"""What a machine exports by NFS: a table in a file, which counts while the server runs."""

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
    """A directory, who may mount it (``*`` for everybody), and the options that were given."""

    directory: str
    client: str
    options: str = ""


def list_exports(machine: Machine) -> list[NfsExport]:
    """The exported directories, the newest last."""
    text = machine.files.read(TABLE) if machine.files.is_file(TABLE) else ""
    rows = (line.partition("\t") for line in text.splitlines())
    return [NfsExport(directory, *rest.rstrip(")").split("(", 1)) for directory, _, rest in rows if "(" in rest]


def set_exports(stage: MutableWorld, node: str, wanted: Sequence[NfsExport]) -> None:
    """Replace the table of a machine."""
    machine = stage.machines[node]
    if list(wanted) != list_exports(machine):
        text = "".join(f"{one.directory}\t{one.client}({one.options})\n" for one in wanted)
        stage.machines[node] = machine.with_file(TABLE, text, now=stage.now)


def export(stage: MutableWorld, node: str, wanted: NfsExport) -> None:
    """Export a directory; the options of one that is exported to this client already are replaced."""
    rest = [
        one
        for one in list_exports(stage.machines[node])
        if (one.directory, one.client) != (wanted.directory, wanted.client)
    ]
    set_exports(stage, node, [*rest, wanted])


def unexport(stage: MutableWorld, node: str, directory: str, client: str) -> None:
    """End an export."""
    rest = [one for one in list_exports(stage.machines[node]) if (one.directory, one.client) != (directory, client)]
    set_exports(stage, node, rest)


def is_serving(machine: Machine) -> bool:
    """Whether the NFS server runs."""
    return machine.is_active(SERVER)
