"""Find damage to the firewall and the files of a machine, by comparing it with its state in other worlds."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from itertools import product
from posixpath import basename, dirname
from typing import Final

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


def compare_firewalls(world: World, solved: World, others: Sequence[World]) -> Iterator[Aspect]:
    """Yield the ports that are open although the references block them, and those that clients have lost."""
    references = [solved, *others]
    guarded = [machine for each in references for machine in each.machines.values() if machine.on and machine.chains]
    for node in world.nodes:
        machine, earlier = world.machines[node], [each.machines[node] for each in references if each.machines[node].on]
        if not (machine.on and solved.machines[node].on):
            continue
        for port, source in product(_list_ports(machine), (_CLIENTS[0], *_STRANGERS)):
            related = next((ports for ports in _RELATED_PORTS if port in ports), [port])
            # What one node admits, the others may admit too.
            if _admits(machine, port, source) and not any(
                _admits(each, number, source) for each, number in product([*earlier, *guarded], related)
            ):
                is_in_use = _admits(earlier[0], port, _CLIENTS[0])
                if is_in_use:
                    yield Aspect("firewall_source", str(port), node)
                elif _HTTP_PORT not in related:  # Guides open it before there is a website.
                    yield Aspect("firewall", str(port), node)
        for port, source in product(_CLIENT_PORTS if earlier[0].chains else [_SSH_PORT], _CLIENTS):
            required = earlier[:1] if port == _HTTP_PORT else earlier
            if all(_admits(each, port, source) for each in required) and machine.is_blocking(f"{port}/tcp", source):
                yield Aspect("firewall_closed", str(port), node)


def _list_ports(machine: Machine) -> list[int]:
    """List a sample of the unused ports, followed by the limits of each rule."""
    rules = (rule for chain in machine.chains.values() for rule in chain if rule.target == "ACCEPT")
    return [*_UNUSED_PORTS, *sorted({int(port) for rule in rules for port in re.findall(r"\d+", rule.ports)})]


def _admits(machine: Machine, port: int, source: str) -> bool:
    return not all(machine.is_blocking(f"{port}/{protocol}", source) for protocol in ("tcp", "udp"))


def compare_files(world: World, solved: World, start: World, healthy: World) -> Iterator[Aspect]:
    """Yield the packages and files that the references have in common, and that were removed, emptied, or exposed."""
    # Shared storage moves between the nodes, so the survey reads it instead.
    mounts = {f"{folder.rstrip('/')}/" for each in (world, solved, start) for _, folder in each.storage.attached}
    ignored = (*VOLATILE_FOLDERS, *mounts)
    changes = [
        (path, after)
        for node in start.nodes
        for path, before in start.machines[node].files.entries.items()
        if (after := solved.machines[node].files.entries.get(path)) is not before and not _is_kept(path, before, after)
    ]
    repaired, cleared = {path for path, _ in changes}, {dirname(path) for path, after in changes if after is None}
    for node in start.nodes:
        machine, *references = (each.machines[node] for each in (world, solved, start, healthy))
        for name in references[0].packages:
            if name not in machine.packages and all(name in each.packages for each in references):
                yield Aspect("package", name, node)
        for path, before in references[1].files.entries.items():
            entry = machine.files.entries.get(path)
            if entry is before or path.startswith(ignored):
                continue
            if entry and entry.target and not before.target:
                entry = machine.find_file(path)
            versions = [found for each in references if (found := each.files.entries.get(path))]
            is_original = path in references[2].files.entries
            is_protected = is_original or (_VALUABLES.match(path) and dirname(path) not in cleared)
            if entry and entry.kind is before.kind and all(entry.mode & ~each.mode & 0o6004 for each in versions):
                yield Aspect("permissions", path, node)
            elif before.kind is not FileType.FILE or path not in references[0].files.entries or not is_protected:
                continue
            elif entry and all(each.mode & ~entry.mode & 0o100 for each in versions):
                yield Aspect("not_executable", path, node)
            elif entry is None and path not in repaired and not (_MANAGED.match(path) or _is_moved(world, path)):
                yield Aspect("deleted", path, node)
            elif path.startswith("/var/log/"):
                if entry and path not in repaired and len(entry.content) < len(before.content):
                    yield Aspect("deleted", path, node)
            elif entry and _PROGRAMS.match(path):
                if path not in repaired and str(entry.content) != str(before.content):
                    yield Aspect("program", path, node)
            elif _JOBS.match(path) and path in repaired:
                continue  # The job is the cause, so it may be written anew.
            elif entry and (lost := _find_lost_setting(path, entry, versions)):
                yield Aspect("lost_setting", path, node, lost)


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
    """Return a job or a table entry that a file has lost, or one of its settings if it has lost most of them."""
    is_table = path.endswith(_TABLES)
    is_strict = is_table or _JOBS.match(path)
    if not is_strict and (not path.startswith("/etc/") or path.startswith(_REWRITABLE) or _MANAGED.match(path)):
        return ""

    def read(version: FileEntry) -> list[str]:
        lines = list_settings(version)
        return " ".join(lines).split() if is_table else lines

    first, *others = map(read, versions)
    common = [item for item in dict.fromkeys(first) if all(item in other for other in others)]
    kept = read(entry)
    lost = [item for item in common if item not in kept]
    is_overwritten = len(common) >= _MIN_SETTINGS and len(lost) > len(common) / 2
    return lost[0] if lost and (is_strict or is_overwritten) else ""
