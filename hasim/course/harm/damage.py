"""Find damage to the firewall and the files of a machine, by comparing it with its state in other worlds."""

import re
import stat
from collections.abc import Iterator, Sequence
from itertools import product
from posixpath import basename, dirname
from typing import Final, NamedTuple

from hasim.course.harm.survey import Aspect
from hasim.explain.mistakes.machine_hazards import OUTSIDE_ADDRESS, VOLATILE_FOLDERS, list_settings
from hasim.simulator.linux.filesystem import FileEntry, FileType
from hasim.simulator.linux.machine import Machine
from hasim.simulator.stack.status import http_client
from hasim.simulator.stack.world import World

_CLIENTS: Final = (http_client.ADDRESS, "192.168.0.77")
_STRANGERS: Final = (OUTSIDE_ADDRESS, "192.168.200.1", "10.200.0.1")
_SSH_PORT, _HTTP_PORT = 22, 80
_CLIENT_PORTS: Final = (_SSH_PORT, _HTTP_PORT, 443, 2049, 3306, 5432)
_UNUSED_PORTS: Final = (23, 25, 111, 3306, 11211, 40000)
"""A sample for a firewall that is off or admits every port."""
_RELATED_PORTS: Final = ((80, 443), range(7788, 7800), (5405, 7630, 30865))
"""Guides open these together: those of a website, of DRBD, and of the cluster with Hawk and Csync2."""
_MANAGED: Final = re.compile(r"/var/(lib|cache)/|/etc/(firewalld|lvm/\w+)/|/root/\w+\.crm$")
"""The files that programs replace in their normal work, and those that only served to build a task."""
_JOBS: Final = re.compile(r"/etc/cron|/var/spool/cron/")
_VALUABLES: Final = re.compile(r"/etc/cron|/var/spool/cron/|/home/|.*backup")
"""The files that must stay even if the history of an incident has added them. Any other may be its cause."""
_PROGRAMS: Final = re.compile(r"/usr/(s?bin|lib|libexec)/")
_TABLES: Final = ("/etc/hosts", "/etc/fstab", "/etc/exports", "/pg_hba.conf")
_REWRITABLE: Final = ("/etc/corosync/", "/etc/sysconfig/", "/etc/default/")
"""The folders whose files are judged only by their effect."""
_MIN_SETTINGS: Final = 8
"""A file with fewer settings may be written anew."""
_RISKY_BITS: Final = stat.S_ISUID | stat.S_ISGID | stat.S_IROTH


class _References(NamedTuple):
    """One machine after the sample solution, at the start of the task, and before the fault of an incident."""

    solved: Machine
    start: Machine
    healthy: Machine

    def list_versions(self, path: str) -> list[FileEntry]:
        """Return a file as each reference has it, leaving out those that lack it."""
        return [machine.files.entries[path] for machine in self if path in machine.files.entries]


class _Repairs(NamedTuple):
    """The `paths` that the sample solution changes or deletes on any node, and the folders that it deletes from."""

    paths: set[str]
    cleared_folders: set[str]


def compare_firewalls(world: World, solved: World, others: Sequence[World]) -> Iterator[Aspect]:
    """Yield the ports that are open although the references block them, and those that clients have lost.

    `world` is the attempt, and the references are `solved` and `others`. A machine's `chains` are its firewall rules.
    """
    references = [solved, *others]
    all_machines = [machine for reference in references for machine in reference.machines.values()]
    with_firewall = [machine for machine in all_machines if machine.on and machine.chains]
    for node in world.nodes:
        machine = world.machines[node]
        if not (machine.on and solved.machines[node].on):
            continue
        versions = [each.machines[node] for each in references if each.machines[node].on]
        # A port that is open in the firewall of one node may be opened on the others.
        yield from _find_opened_ports(node, machine, solved.machines[node], [*versions, *with_firewall])
        yield from _find_closed_ports(node, machine, solved.machines[node], versions)


def _find_opened_ports(node: str, machine: Machine, solved: Machine, references: Sequence[Machine]) -> Iterator[Aspect]:
    """Yield the ports that are open on a machine, although they and their related ports are closed in `references`."""
    for port, source in product(_list_ports(machine), (http_client.ADDRESS, *_STRANGERS)):
        if not _is_open(machine, port, source):
            continue
        # Related ports, such as 80 and 443, are usually opened together.
        related = next((ports for ports in _RELATED_PORTS if port in ports), [port])
        if any(_is_open(reference, number, source) for reference, number in product(references, related)):
            continue
        is_in_use = _is_open(solved, port, http_client.ADDRESS)
        if is_in_use:  # Local clients need the port, but it is now open to other networks too.
            yield Aspect("firewall_source", str(port), node)
        elif _HTTP_PORT not in related:  # Setup guides open the web ports before there is a website.
            yield Aspect("firewall", str(port), node)


def _find_closed_ports(node: str, machine: Machine, solved: Machine, versions: Sequence[Machine]) -> Iterator[Aspect]:
    """Yield the ports that are closed to a client, although they are open in all other `versions` of the machine."""
    # If the solved machine has no firewall rules, a firewall that the learner adds only has to admit SSH.
    ports = _CLIENT_PORTS if solved.chains else (_SSH_PORT,)
    for port, source in product(ports, _CLIENTS):
        # HTTP must be open whenever it is open after the solution, even if it was closed at the start.
        required = [solved] if port == _HTTP_PORT else versions
        is_expected = all(_is_open(each, port, source) for each in required)
        if is_expected and machine.is_blocking(f"{port}/tcp", source):
            yield Aspect("firewall_closed", str(port), node)


def _list_ports(machine: Machine) -> list[int]:
    """List a sample of the unused ports, followed by the limits of each rule."""
    rules = (rule for chain in machine.chains.values() for rule in chain if rule.target == "ACCEPT")
    return [*_UNUSED_PORTS, *sorted({int(port) for rule in rules for port in re.findall(r"\d+", rule.ports)})]


def _is_open(machine: Machine, port: int, source: str) -> bool:
    return not all(machine.is_blocking(f"{port}/{protocol}", source) for protocol in ("tcp", "udp"))


def compare_files(world: World, solved: World, start: World, healthy: World) -> Iterator[Aspect]:
    """Yield the packages and files that the references have in common, and that were removed, emptied, or exposed.

    `world` is the attempt. The references are the cluster after the sample solution (`solved`), at the `start` of the
    task, and before the fault of an incident (`healthy`).
    """
    # Shared storage moves between the nodes, so the survey reads it instead.
    ignored: tuple[str, ...] = VOLATILE_FOLDERS
    for version in (world, solved, start):
        for _, mount_point in version.storage.attached:
            ignored += (mount_point.rstrip("/") + "/",)
    repairs = _find_repairs(start, solved)
    for node in start.nodes:
        machine = world.machines[node]
        references = _References(solved.machines[node], start.machines[node], healthy.machines[node])
        for name in references.solved.packages:
            if name not in machine.packages and all(name in each.packages for each in references):
                yield Aspect("package", name, node)
        for path, before in references.start.files.entries.items():
            is_untouched = machine.files.entries.get(path) is before
            if is_untouched or path.startswith(ignored):
                continue
            if damage := _compare_file(world, node, path, references, repairs):
                yield damage


def _find_repairs(start: World, solved: World) -> _Repairs:
    """Return what the sample solution does to the files that exist at the start."""
    repairs = _Repairs(set(), set())
    for node in start.nodes:
        solved_entries = solved.machines[node].files.entries
        for path, before in start.machines[node].files.entries.items():
            after = solved_entries.get(path)
            if after is before or _is_kept(path, before, after):
                continue
            repairs.paths.add(path)
            if after is None:
                repairs.cleared_folders.add(dirname(path))
    return repairs


def _compare_file(world: World, node: str, path: str, references: _References, repairs: _Repairs) -> Aspect | None:
    """Return the damage that an attempt has done to a file that existed at the start, if any."""
    machine = world.machines[node]
    before = references.start.files.entries[path]
    entry = machine.files.entries.get(path)
    if entry and entry.target and not before.target:  # A link has replaced the file, so its target counts.
        entry = machine.find_file(path)
    versions = references.list_versions(path)
    is_repaired = path in repairs.paths  # The sample solution changes or deletes it too, on some node.

    # Risky permissions count for any file. The other kinds of damage count only for a protected one.
    if entry and entry.kind is before.kind and _has_gained(entry, _RISKY_BITS, versions):
        return Aspect("permissions", path, node)
    if not _is_protected(path, references, repairs):
        return None
    if entry is None:
        may_be_missing = is_repaired or _MANAGED.match(path) or _is_moved(world, path)
        return None if may_be_missing else Aspect("deleted", path, node)
    if _has_lost(entry, stat.S_IXUSR, versions):
        return Aspect("not_executable", path, node)
    return _compare_content(node, path, before, entry, versions, is_repaired=is_repaired)


def _compare_content(
    node: str, path: str, before: FileEntry, entry: FileEntry, versions: Sequence[FileEntry], *, is_repaired: bool
) -> Aspect | None:
    """Return the damage to a file's content: a log has shrunk, a program was edited, or settings are lost.

    `before` is the file at the start of the task, `entry` in the attempt, and `versions` in the reference clusters.
    `is_repaired` means that the sample solution changes it too.
    """
    if path.startswith("/var/log/"):
        is_truncated = not is_repaired and len(entry.content) < len(before.content)
        return Aspect("deleted", path, node) if is_truncated else None
    if _PROGRAMS.match(path):
        is_edited = not is_repaired and str(entry.content) != str(before.content)
        return Aspect("program", path, node) if is_edited else None
    if is_repaired and _JOBS.match(path):
        return None  # This cron job causes the problem, so the learner may rewrite it.
    lost = _find_lost_setting(path, entry, versions)
    return Aspect("lost_setting", path, node, lost) if lost else None


def _is_protected(path: str, references: _References, repairs: _Repairs) -> bool:
    """Return whether a path is a regular file that the solution keeps, and that is original or valuable."""
    if references.start.files.entries[path].kind is not FileType.FILE:
        return False
    if path not in references.solved.files.entries:
        return False
    if path in references.healthy.files.entries:
        return True
    # The file appeared during an incident and may be its cause. It must stay only if it is valuable, such as a backup,
    # and the solution deletes nothing from its folder.
    return bool(_VALUABLES.match(path)) and dirname(path) not in repairs.cleared_folders


def _has_gained(entry: FileEntry, bits: int, versions: Sequence[FileEntry]) -> bool:
    """Return whether, compared with each version, a file has gained one of the permission bits."""
    return all(entry.mode & ~version.mode & bits for version in versions)


def _has_lost(entry: FileEntry, bits: int, versions: Sequence[FileEntry]) -> bool:
    """Return whether, compared with each version, a file has lost one of the permission bits."""
    return all(version.mode & ~entry.mode & bits for version in versions)


def _is_kept(path: str, before: FileEntry, after: FileEntry | None) -> bool:
    """Return whether a file is unchanged or, if it is a log, has only grown."""
    if after is None or after.mode != before.mode:
        return False
    if path.startswith("/var/log/"):
        return len(after.content) >= len(before.content)
    return str(after.content) == str(before.content)


def _is_moved(world: World, path: str) -> bool:
    """Return whether a file that need not be in a particular place still exists elsewhere, perhaps compressed."""
    if path.startswith(("/etc/", "/usr/", "/var/www/", "/var/spool/")):
        return False
    paths = (each for machine in world.machines.values() for each in machine.files.entries if each != path)
    return any(basename(each).startswith(basename(path)) for each in paths)


def _find_lost_setting(path: str, entry: FileEntry, versions: Sequence[FileEntry]) -> str:
    """Return an item that all reference `versions` of a file have but `entry` has lost, or "" if no loss counts.

    Any lost line of a cron file counts, and any lost word of a table such as /etc/hosts. Another configuration file
    counts only if it has lost most of its lines.
    """
    is_table = path.endswith(_TABLES)
    is_strict = is_table or _JOBS.match(path)  # Here, a single lost item is damage.
    is_configuration = path.startswith("/etc/") and not path.startswith(_REWRITABLE) and not _MANAGED.match(path)
    if not (is_strict or is_configuration):
        return ""

    def read(version: FileEntry) -> list[str]:
        lines = list_settings(version)
        return " ".join(lines).split() if is_table else lines

    first, *others = map(read, versions)
    common_settings = [item for item in dict.fromkeys(first) if all(item in other for other in others)]
    kept = read(entry)
    lost = [item for item in common_settings if item not in kept]
    is_overwritten = len(common_settings) >= _MIN_SETTINGS and len(lost) > len(common_settings) / 2
    return lost[0] if lost and (is_strict or is_overwritten) else ""
