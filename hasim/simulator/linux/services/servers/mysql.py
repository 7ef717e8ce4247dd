"""The option files and the data directory of MariaDB and MySQL. A database is an empty directory."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING

from hasim.core.cib import is_number
from hasim.i18n.notices import format_notice
from hasim.simulator.linux.filesystem import FileSystem, normalize_path
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.services.servers.config import (
    MAX_CONFIG_FILES,
    MAX_INCLUDE_DEPTH,
    ServerConfig,
    ServerError,
    list_included_files,
)
from hasim.simulator.linux.storage.mounting import propagate_changes

if TYPE_CHECKING:
    from hasim.simulator.linux.mutable_world import MutableWorld

PORT = 3306
DATADIR = "/var/lib/mysql"
SOCKETS = {"rhel": "/var/lib/mysql/mysql.sock", "suse": "/run/mysql/mysql.sock", "debian": "/run/mysqld/mysqld.sock"}
"""The default socket of the server and its clients, by OS family."""
SYSTEM_DATABASES = ("mysql", "performance_schema")
DATABASE_MARKER = "db.opt"
_OPTION_FILES = ("/etc/my.cnf", "/etc/mysql/my.cnf")
_SERVER_GROUPS = ("mysqld", "server", "mariadb", "mariadbd", "galera", "client-server")


@dataclass(frozen=True)
class MysqlConfig(ServerConfig):
    """The settings of a database server, whose `directory` is its data directory."""

    socket: str = ""
    is_replicated: bool = False

    @property
    def notice(self) -> str:
        """A notice that replication is not simulated, if the settings enable it."""
        text = format_notice("no-replication") + "\n"
        return text if self.is_replicated else ""


def read_options(machine: Machine, arguments: list[str], groups: Collection[str] = _SERVER_GROUPS) -> dict[str, str]:
    """Return the options in these groups of the option files, overridden by ``--NAME=VALUE`` arguments."""
    given = dict(_split_option(word[2:]) for word in arguments if word.startswith("--"))
    paths = [given["defaults-file"]] if "defaults-file" in given else _OPTION_FILES
    stored = dict(option for path in paths for option in _iter_options(machine.files, path, groups, 0, []))
    return {"socket": SOCKETS[machine.os.family], "datadir": DATADIR, "port": str(PORT), **stored, **given}


def _split_option(text: str) -> tuple[str, str]:
    name, _, value = text.partition("=")
    return name.strip().replace("_", "-"), value.strip().strip("\"'")


def _iter_options(
    files: FileSystem, path: str, groups: Collection[str], depth: int, opened: list[str]
) -> Iterator[tuple[str, str]]:
    if len(opened) >= MAX_CONFIG_FILES:
        return
    opened.append(path)
    if not files.is_file(path) or depth > MAX_INCLUDE_DEPTH:
        return
    group = ""
    for line in files.read(path).splitlines():
        text = line.partition("#")[0].strip()
        if text.startswith("!include"):
            pattern = text.split()[-1].rstrip("/") + ("/*.cnf" if text.startswith("!includedir") else "")
            for included in list_included_files(files, "/etc", pattern):
                yield from _iter_options(files, included, groups, depth + 1, opened)
        elif text.startswith("["):
            group = text.strip("[] ")
        elif text and group in groups:
            yield _split_option(text)


def normalize_socket(path: str) -> str:
    """Return the path of a socket in a form that can be compared."""
    return normalize_path(path).replace("/var/run/", "/run/", 1)


def read_config(machine: Machine, arguments: list[str]) -> MysqlConfig:
    """Return the settings of ``mysqld ARGUMENTS``. Raises ServerError without an initialized data directory."""
    options = read_options(machine, arguments)
    datadir, port, address = normalize_path(options["datadir"]), options["port"], options.get("bind-address", "")
    if not is_number(port):
        raise ServerError(f"[ERROR] Error while setting value '{port}' to 'port'")
    if not is_initialized(machine.files, datadir):
        raise ServerError(f"[ERROR] Fatal error: Can't open and lock privilege tables: {datadir}/mysql does not exist")
    socket = "" if address in ("*", "0.0.0.0", "::") else address, int(port[:9])
    return MysqlConfig(
        () if "skip-networking" in options else (socket,),
        normalize_path(options.get("pid-file") or f"{machine.name}.pid", datadir),
        datadir,
        normalize_socket(options["socket"]),
        "skip-slave-start" in options or options.get("wsrep-on", "").lower() in ("on", "1"),
    )


def is_initialized(files: FileSystem, datadir: str) -> bool:
    """Return whether a data directory has the system tables."""
    return files.is_dir(f"{datadir}/mysql")


def render_data_files(datadir: str, databases: Collection[str] = SYSTEM_DATABASES) -> dict[str, str]:
    """Return the files of empty databases by path."""
    return {f"{datadir}/{name}/{DATABASE_MARKER}": "" for name in databases}


def create_databases(sim: MutableWorld, node: str, datadir: str, names: Collection[str] = SYSTEM_DATABASES) -> None:
    """Create empty databases, by default the system databases of a new data directory. Raises OSError."""
    machine = sim.machines[node]
    for path, text in render_data_files(datadir, names).items():
        machine = machine.with_file(path, text, now=sim.now)
    update_data(sim, node, machine.files)


def update_data(sim: MutableWorld, node: str, files: FileSystem) -> None:
    """Replace a machine's files, and propagate the change to machines that mount the same cluster file system."""
    before = sim.machines[node].files
    sim.machines[node] = replace(sim.machines[node], files=files)
    propagate_changes(sim, node, before)


def list_databases(files: FileSystem, datadir: str) -> list[str]:
    """Return the names of all databases, sorted."""
    names = files.listdir(datadir) if files.is_dir(datadir) else []
    return sorted(
        ["information_schema", *(name for name in names if files.is_file(f"{datadir}/{name}/{DATABASE_MARKER}"))]
    )
