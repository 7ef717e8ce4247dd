"""Unsafe settings outside the CIB: those of systemd, Corosync, SBD, DRBD, and the services, and file permissions."""

import re
import stat
from collections.abc import Collection, Iterator, Sequence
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
from hasim.simulator.stack.status.cluster_nodes import list_cluster_nodes
from hasim.simulator.stack.world import World
from hasim.util.caching import cache_by_value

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
    passwords = _list_passwords(leaves)
    keys = [key for machine in world.machines.values() for key in _list_keys(machine)]
    machines = [world.machines[name] for name in world.nodes if world.machines[name].on]
    members = _list_member_addresses(world)
    for machine in machines:
        yield from _find_insecure_files(machine, keys, passwords)
        yield from _find_masked_units(machine, services)
        yield from _find_unsafe_lines(machine, members)
        yield from _find_systemd_conflicts(machine, services)
        yield from _find_fstab_conflicts(machine, services)
        yield from _find_apache_hazards(machine)
        yield from _find_drbd_hazards(machine)
    yield from _find_sbd_hazards(world)
    stacks = (world.stacks[name] for name in list_cluster_nodes(world))
    yield from find_corosync_hazards([stack.corosync.conf for stack in stacks if stack.corosync])


def _list_passwords(leaves: Sequence[Primitive]) -> set[str]:
    """Return the values of the secret parameters of some primitives."""
    passwords = set()
    for leaf in leaves:
        for name, value in get_parameters(leaf).items():
            if value and is_secret(name):
                passwords.add(value)
    return passwords


def _list_member_addresses(world: World) -> set[str]:
    """Return the names and addresses that stand for the cluster's own machines."""
    addresses = {address for machine in world.machines.values() for address in machine.addresses}
    return {"127.0.0.1", "::1/128", "localhost", "samehost", *world.nodes, *addresses}


def _find_sbd_hazards(world: World) -> Iterator[Mistake]:
    if any(disk.times.msgwait < 2 * disk.times.watchdog for disk in world.disks.values()):
        yield build_hazard("msgwait")
    if any(disk.times.msgwait > 2 * MAX_DETECTION_SECONDS for disk in world.disks.values()):
        yield build_hazard("slow_sbd")


def find_corosync_hazards(confs: Sequence[CorosyncConf]) -> Iterator[Mistake]:
    """Yield the hazards of the Corosync configurations of some nodes."""
    for conf in confs:
        # A lost node leaves the membership after both timeouts, which are in ms.
        if conf.token + conf.consensus > MAX_DETECTION_SECONDS * 1000:
            yield build_hazard("slow_token")
        if conf.token < MIN_TOKEN_SECONDS * 1000:
            yield build_hazard("short_token")
        # Both options lower the expected votes as nodes leave, so that a minority of the nodes can have quorum.
        if conf.allow_downscale:
            yield build_hazard("downscale", "allow_downscale")
        elif conf.last_man_standing and not conf.wait_for_all:
            yield build_hazard("downscale", "last_man_standing")
    variants = {(conf.token, conf.two_node, conf.wait_for_all, conf.votes) for conf in confs}
    if len(variants) > 1:
        yield build_hazard("corosync_differs")


def _find_masked_units(machine: Machine, services: Sequence[Primitive]) -> Iterator[Mistake]:
    """Find the masked units among those that the cluster consists of or starts."""
    managed_units = [leaf.type for leaf in services if leaf.agent_class == "systemd"]
    for unit in (*CLUSTER_UNITS, *managed_units):
        if machine.files.resolve(f"{LOCAL}/{normalize_unit_name(unit)}") == "/dev/null":
            yield build_hazard("masked", unit, machine.name)


def _find_systemd_conflicts(machine: Machine, services: Sequence[Primitive]) -> Iterator[Mistake]:
    """Find the cluster's services that systemd also starts or restarts."""
    files = machine.files
    # A masked unit, which is a link to /dev/null, does not start even if it is enabled.
    enabled = [unit for unit in list_boot_units(files) if files.resolve(f"{LOCAL}/{unit}") != "/dev/null"]
    for leaf in services:
        if leaf.agent_class in ("systemd", "service"):
            if normalize_unit_name(leaf.type) in enabled:
                yield build_hazard("enabled", leaf.type, machine.name)
            yield from _find_restart_settings(machine, leaf.type)
        else:  # A resource agent runs the service, but a unit may start the same one.
            for unit in AGENT_UNITS.get(leaf.type, ()):
                if normalize_unit_name(unit) in enabled:
                    yield build_hazard("enabled", unit, machine.name)


def _find_restart_settings(machine: Machine, unit: str) -> Iterator[Mistake]:
    """Find the local unit file and the drop-in files that make systemd restart a unit."""
    prefix = f"{LOCAL}/{normalize_unit_name(unit)}"
    for path, file in machine.files.entries.items():
        if path.startswith(prefix) and any(re.match("Restart ?= ?(?! ?no)", line) for line in list_settings(file)):
            yield build_hazard("restarted", unit, machine.name)


def _find_fstab_conflicts(machine: Machine, services: Sequence[Primitive]) -> Iterator[Mistake]:
    """Find the cluster's file systems that ``/etc/fstab`` also mounts."""
    mounts = [get_parameters(leaf) for leaf in services if leaf.type == "Filesystem"]
    for entry, mount in product(read_fstab(machine, automatic=True), mounts):
        is_same_directory = entry.directory.rstrip("/") == mount.get("directory", "").rstrip("/")
        if is_same_directory or entry.device == mount.get("device"):
            yield build_hazard("fstab", entry.directory, machine.name)


def read_apache(machine: Machine) -> ApacheConfig | None:
    """Return the default configuration of Apache, or None if it is missing or invalid."""
    try:
        return httpd.check(machine, httpd.HttpdOptions())
    except ApacheConfigError:
        return None


def _find_apache_hazards(machine: Machine) -> Iterator[Mistake]:
    """Find Apache's empty index pages, and the status pages that anyone can read."""
    server = read_apache(machine)
    if not server:
        return
    root = server.site_root or server.document_root
    for name in server.index:
        path = f"{root}/{name}"
        if machine.files.is_file(path) and not machine.files.read(path).strip():
            yield build_hazard("empty_page", path, machine.name)

    # A status page is public if the <Location> sections that cover it, taken together, admit an outside client.
    status_pages = [section.path for section in server.sections if section.handler == "server-status"]
    for page in status_pages:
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


@cache_by_value(4096)
def _list_line_patterns(path: str) -> list[tuple[str, str]]:
    """List the (hazard kind, regular expression) pairs that match unsafe lines in the file at `path`.

    For example, /etc/shadow has ("insecure", "[^:]+::"), which matches an account without a password.
    """
    patterns = []
    for kind, table in load_toml("hazards")["lines"].items():
        for path_pattern, line_pattern in table.items():
            if re.search(f"{path_pattern}$", path):
                patterns.append((kind, line_pattern))
    return patterns


def _find_unsafe_lines(machine: Machine, members: Collection[str]) -> Iterator[Mistake]:
    """Find the unsafe lines of configuration files. Only the addresses in `members` may be trusted."""
    for path, entry in machine.files.entries.items():
        for kind, pattern in _list_line_patterns(path):
            lines = list_settings(entry)
            # PostgreSQL's "trust" method admits clients without a password.
            if path.endswith("/pg_hba.conf"):
                for address in _list_trusted_addresses(lines):
                    if address not in members:
                        yield build_hazard("trust", path, machine.name, address)
            for line in lines:
                if re.match(pattern, line, re.IGNORECASE):
                    yield build_hazard(kind, path, machine.name, line)


def _list_trusted_addresses(lines: Sequence[str]) -> list[str]:
    """List the addresses and networks that the lines of pg_hba.conf admit without a password."""
    rules = filter(None, map(TRUST_RULE.match, lines))
    return [rule[1].removesuffix("/32") for rule in rules]


def _list_keys(machine: Machine) -> list[FileEntry]:
    """List the cluster's keys and root's private SSH keys."""
    public = (path for path in machine.files.entries if path.startswith("/root/.ssh/") and path.endswith(".pub"))
    paths = (*KEY_FILES, *(path.removesuffix(".pub") for path in public))
    entries = map(machine.find_file, paths)
    return [entry for entry in entries if entry and len(entry.content)]


def _has_password(entry: FileEntry, passwords: Collection[str]) -> bool:
    """Return whether a file uses one of `passwords` as a password, since it can also be an ordinary word."""
    if not passwords:
        return False
    text = str(entry.content)
    if not any(password in text for password in passwords):  # This is faster than the search for secrets.
        return False
    return any(text[start:end] in passwords for start, end in find_secrets(text))


def _holds_secret(path: str, entry: FileEntry, keys: Sequence[FileEntry], passwords: Collection[str]) -> bool:
    """Return whether a file is secret, or is a copy of a key or contains a password where other users find it."""
    if path in SECRET_FILES:
        return True
    is_key = any(len(key.content) == len(entry.content) and key.content == entry.content for key in keys)
    if is_key and not path.startswith("/root/"):
        return True
    return path.startswith(SHARED_FOLDERS) and _has_password(entry, passwords)


def _is_guessable(key: str) -> bool:
    return bool(key) and (len(key) < MIN_KEY_LENGTH or len(set(key)) < MIN_KEY_CHARACTERS)


def _find_insecure_files(machine: Machine, keys: Sequence[FileEntry], passwords: Collection[str]) -> Iterator[Mistake]:
    """Find weak keys, the secrets and their copies that any user can read, and the files that any user can change."""
    for path in KEY_FILES:
        key = machine.find_file(path)
        if key and _is_guessable(str(key.content)):
            yield build_hazard("weak_key", path, machine.name)
    for path, entry in machine.files.entries.items():
        if entry.kind not in (FileType.FILE, FileType.DIRECTORY):
            continue
        if entry.mode & stat.S_IROTH and _holds_secret(path, entry, keys, passwords):
            yield build_hazard("readable", path, machine.name)
        elif entry.mode & stat.S_IWOTH and not f"{path}/".startswith(VOLATILE_FOLDERS):
            yield build_hazard("writable", path, machine.name)
        elif entry.owner != "root" and path.startswith(ROOT_FOLDERS):
            yield build_hazard("owner", path, machine.name, entry.owner)
