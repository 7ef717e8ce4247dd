"""Unsafe settings outside the CIB: those of systemd, Corosync, SBD, DRBD, and the services, and file permissions."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Sequence
from functools import lru_cache
from itertools import product
from typing import Final

from hasim.core.cib.secrets import find_secrets, is_secret
from hasim.core.resource import Primitive
from hasim.core.scheduler.resource_attributes import get_parameters
from hasim.core.scheduler.working_set import WorkingSet
from hasim.data import load_toml
from hasim.explain.mistakes.checks import Mistake
from hasim.explain.mistakes.cib_hazards import build_hazard, list_configured
from hasim.simulator.linux.filesystem import FileEntry, FileType
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.services import httpd
from hasim.simulator.linux.services.apache_config import ApacheConfig, ApacheConfigError, find_denying_module
from hasim.simulator.linux.services.unitfile import LOCAL, list_boot_units, normalize_unit_name
from hasim.simulator.linux.storage import drbd
from hasim.simulator.linux.storage.mounting import read_fstab
from hasim.simulator.stack.corosync.conf import CorosyncConf
from hasim.simulator.stack.world import World

OUTSIDE_ADDRESS: Final = "203.0.113.1"
KEY_FILES: Final = ("/etc/corosync/authkey", "/etc/pacemaker/authkey")
SECRET_FILES: Final = (*KEY_FILES, "/var/lib/pacemaker/cib/cib.xml", "/etc/shadow")
VOLATILE_FOLDERS: Final = ("/dev/", "/proc/", "/run/", "/sys/", "/tmp/", "/var/tmp/")
SHARED_FOLDERS: Final = ("/etc/", "/home/", "/opt/", "/srv/", "/usr/local/", "/var/www/")
"""The folders in which other users find the files that an administrator leaves."""
ROOT_FOLDERS: Final = ("/etc/apache2/", "/etc/httpd/conf", "/etc/nginx/", "/etc/systemd/", "/usr/lib/ocf/")
"""The folders whose files root executes or obeys."""
CLUSTER_UNITS: Final = ("corosync", "pacemaker", "pacemaker_remote", "corosync-qdevice", "sbd")
AGENT_UNITS: Final = {
    "apache": ("httpd", "apache2"),
    "nginx": ("nginx",),
    "pgsql": ("postgresql",),
    "nfsserver": ("nfs-server",),
    "mysql": ("mariadb", "mysqld"),
    "drbd": ("drbd",),
}
"""The systemd units that start the same service as a resource agent."""
TRUST_RULE: Final = re.compile(r"host\w* \S+ \S+ (\S+)(?: \S+)? trust")
"""A line of pg_hba.conf that admits an address or a network without a password."""
MIN_TOKEN_SECONDS: Final = 0.5
MAX_DETECTION_SECONDS: Final = 100
"""The limit for the token and consensus timeouts together, and for the watchdog timeout of SBD."""
MIN_KEY_LENGTH: Final = 32
MIN_KEY_CHARACTERS: Final = 8
"""The number of different characters."""


def find_machine_hazards(world: World, cluster: WorkingSet | None) -> Iterator[Mistake]:
    """Yield the hazards of the nodes that are powered on."""
    leaves = list_configured(cluster) if cluster else []
    services = [leaf for leaf in leaves if not leaf.is_fence_device]
    passwords = {value for leaf in leaves for key, value in get_parameters(leaf).items() if value and is_secret(key)}
    keys = [key for machine in world.machines.values() for key in _list_keys(machine)]
    machines = [world.machines[name] for name in world.nodes if world.machines[name].on]
    members = {"127.0.0.1", "::1/128", "localhost", "samehost", *world.nodes}
    members |= {address for machine in world.machines.values() for address in machine.addresses}
    for machine in machines:
        yield from _find_open_files(machine, keys, passwords)
        yield from _find_masked_units(machine, services)
        yield from _find_unsafe_lines(machine, members)
        yield from _find_second_managers(machine, services)
        yield from _find_apache_hazards(machine)
        yield from _find_drbd_hazards(machine)
    if any(disk.times.msgwait < 2 * disk.times.watchdog for disk in world.disks.values()):
        yield build_hazard("msgwait")
    if any(disk.times.msgwait > 2 * MAX_DETECTION_SECONDS for disk in world.disks.values()):
        yield build_hazard("slow_sbd")
    stacks = (world.stacks.get(machine.name) for machine in machines)
    yield from find_corosync_hazards([stack.corosync.conf for stack in stacks if stack and stack.corosync])


def find_corosync_hazards(confs: Sequence[CorosyncConf]) -> Iterator[Mistake]:
    """Yield the hazards of the Corosync configurations of some nodes."""
    for conf in confs:
        if conf.token + conf.consensus > MAX_DETECTION_SECONDS * 1000:
            yield build_hazard("slow_token")
        if conf.token < MIN_TOKEN_SECONDS * 1000:
            yield build_hazard("short_token")
        if conf.allow_downscale or (conf.last_man_standing and not conf.wait_for_all):
            yield build_hazard("downscale", "allow_downscale" if conf.allow_downscale else "last_man_standing")
    if len({(each.token, each.two_node, each.wait_for_all, each.votes) for each in confs}) > 1:
        yield build_hazard("corosync_differs")


def _find_masked_units(machine: Machine, services: Sequence[Primitive]) -> Iterator[Mistake]:
    """Find the masked units among those that the cluster consists of or starts."""
    for unit in (*CLUSTER_UNITS, *(leaf.type for leaf in services if leaf.agent[0] == "systemd")):
        if machine.files.resolve(f"{LOCAL}/{normalize_unit_name(unit)}") == "/dev/null":
            yield build_hazard("masked", unit, machine.name)


def _find_second_managers(machine: Machine, services: Sequence[Primitive]) -> Iterator[Mistake]:
    """Find the cluster's services and file systems that the operating system also starts, restarts, or mounts."""
    files = machine.files
    enabled = [unit for unit in list_boot_units(files) if files.resolve(f"{LOCAL}/{unit}") != "/dev/null"]
    for leaf in services:
        is_unit = leaf.agent[0] in ("systemd", "service")
        for unit in (leaf.type,) if is_unit else AGENT_UNITS.get(leaf.type, ()):
            if normalize_unit_name(unit) in enabled:
                yield build_hazard("enabled", unit, machine.name)
        prefix = f"{LOCAL}/{normalize_unit_name(leaf.type)}"
        for path, file in files.entries.items() if is_unit else ():
            if path.startswith(prefix) and any(re.match("Restart ?= ?(?! ?no)", line) for line in list_settings(file)):
                yield build_hazard("restarted", leaf.type, machine.name)
    mounts = [get_parameters(leaf) for leaf in services if leaf.type == "Filesystem"]
    for entry, each in product(read_fstab(machine, automatic=True), mounts):
        if entry.device == each.get("device") or entry.directory.rstrip("/") == each.get("directory", "").rstrip("/"):
            yield build_hazard("fstab", entry.directory, machine.name)


def read_apache(machine: Machine) -> ApacheConfig | None:
    """Return the default configuration of Apache, or None if it is missing or invalid."""
    try:
        return httpd.check(machine, httpd.HttpdOptions())
    except ApacheConfigError:
        return None


def _find_apache_hazards(machine: Machine) -> Iterator[Mistake]:
    if not (server := read_apache(machine)):
        return
    for path in (f"{server.site_root or server.document_root}/{name}" for name in server.index):
        if machine.files.is_file(path) and not machine.files.read(path).strip():
            yield build_hazard("empty_page", path, machine.name)
    for page in (section.path for section in server.sections if section.handler == "server-status"):
        covering = [each for each in server.sections if each.kind == "location" and page.startswith(each.path)]
        if not find_denying_module(covering, OUTSIDE_ADDRESS):
            yield build_hazard("status_page", page, machine.name)


def _find_drbd_hazards(machine: Machine) -> Iterator[Mistake]:
    """Find the DRBD options that let both nodes write, or that discard changes without asking."""
    for name, resource in drbd.list_resources(machine).items():
        for key, value in resource.options.items():
            discards = key.startswith("after-sb-") and value not in ("disconnect", "discard-zero-changes", "consensus")
            if discards or (key, value) == ("allow-two-primaries", "yes"):
                yield build_hazard("drbd_option", name, other=key)


def list_settings(entry: FileEntry) -> list[str]:
    """List the lines of a file without comments, empty lines, or repeated spaces."""
    lines = (" ".join(line.partition("#")[0].split()) for line in str(entry.content).splitlines())
    return list(filter(None, lines))


@lru_cache(maxsize=4096)
def _list_line_patterns(path: str) -> list[tuple[str, str]]:
    """List the kinds and the patterns of the lines that are unsafe in a file."""
    tables = load_toml("hazards")["lines"].items()
    return [(kind, line) for kind, table in tables for name, line in table.items() if re.search(f"{name}$", path)]


def _find_unsafe_lines(machine: Machine, members: Collection[str]) -> Iterator[Mistake]:
    """Find the unsafe lines of configuration files. Only the addresses in `members` may be trusted."""
    for path, entry in machine.files.entries.items():
        for kind, pattern in _list_line_patterns(path):
            lines = list_settings(entry)
            if path.endswith("/pg_hba.conf"):
                trusted = (match[1].removesuffix("/32") for line in lines if (match := TRUST_RULE.match(line)))
                yield from (build_hazard("trust", path, machine.name, each) for each in trusted if each not in members)
            yield from (build_hazard(kind, path, machine.name, line) for line in lines if re.match(pattern, line, re.I))


def _list_keys(machine: Machine) -> list[FileEntry]:
    """List the cluster's keys and root's private SSH keys."""
    public = (path for path in machine.files.entries if path.startswith("/root/.ssh/") and path.endswith(".pub"))
    paths = (*KEY_FILES, *(path.removesuffix(".pub") for path in public))
    return [entry for path in paths if (entry := machine.find_file(path)) and len(entry.content)]


def _has_password(entry: FileEntry, passwords: Collection[str]) -> bool:
    """Return whether a file uses one of `passwords` as a password, since it can also be an ordinary word."""
    text = str(entry.content) if passwords else ""
    return any(each in text for each in passwords) and any(text[i:j] in passwords for i, j in find_secrets(text))


def _is_guessable(key: str) -> bool:
    return bool(key) and (len(key) < MIN_KEY_LENGTH or len(set(key)) < MIN_KEY_CHARACTERS)


def _find_open_files(machine: Machine, keys: Sequence[FileEntry], passwords: Collection[str]) -> Iterator[Mistake]:
    """Find weak keys, the secrets and their copies that any user can read, and the files that any user can change."""
    for path in KEY_FILES:
        if (key := machine.find_file(path)) and _is_guessable(str(key.content)):
            yield build_hazard("weak_key", path, machine.name)
    for path, entry in machine.files.entries.items():
        if entry.kind not in (FileType.FILE, FileType.DIRECTORY):
            continue
        is_key = any(len(key.content) == len(entry.content) and key.content == entry.content for key in keys)
        if entry.mode & 0o004 and (
            path in SECRET_FILES
            or (is_key and not path.startswith("/root/"))
            or (path.startswith(SHARED_FOLDERS) and _has_password(entry, passwords))
        ):
            yield build_hazard("readable", path, machine.name)
        elif entry.mode & 0o002 and not f"{path}/".startswith(VOLATILE_FOLDERS):
            yield build_hazard("writable", path, machine.name)
        elif entry.owner != "root" and path.startswith(ROOT_FOLDERS):
            yield build_hazard("owner", path, machine.name, entry.owner)
