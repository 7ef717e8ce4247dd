"""Find the changes to the files of the nodes that an answer to a step makes beyond those of the solution."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from posixpath import basename, dirname, splitext
from shlex import quote
from typing import Any

from hasim.cluster.corosync import conf as corosync_conf
from hasim.cluster.corosync.conf_keys import KEYS, KeySupport
from hasim.cluster.status.cluster_status import get_current_cib
from hasim.cluster.world import World
from hasim.course.exercise import Inputs
from hasim.course.harm.graded import SideEffect
from hasim.course.harm.survey import Aspect
from hasim.data import load_toml
from hasim.explain.mistakes.machine_hazards import AGENT_UNITS, VOLATILE_FOLDERS, list_settings
from hasim.linux.filesystem import FileEntry, FileType
from hasim.linux.machine import Machine
from hasim.linux.packages.catalog import get_catalog
from hasim.linux.packages.manager import add_package
from hasim.linux.services.unitfile import LOCAL
from hasim.replay.sandbox import Sandbox
from hasim.util.fast_replace import replace


def add_packages(reference: World, world: World) -> World:
    """Return a reference that also has the packages of `world`, with their files as they are shipped."""
    machines = dict(reference.machines)
    for node in machines.keys() & world.machines.keys():
        own = world.machines[node]
        for package in get_catalog(own.dialect, own.os) if own.packages != machines[node].packages else ():
            if own.packages.get(package.name) == package.version and package.name not in machines[node].packages:
                machines[node] = add_package(
                    machines[node], replace(package, enabled=package.enabled + package.started)
                )
    return replace(reference, machines=machines)


def list_changed_paths(machine: Machine, earlier: Machine) -> list[str]:
    own, other = machine.files.entries, earlier.files.entries
    paths = (path for path in {*own, *other} if own.get(path) is not other.get(path))
    return sorted(path for path in paths if _summarize(own.get(path)) != _summarize(other.get(path)))


def _summarize(entry: FileEntry | None) -> object:
    """Return what a program would notice about a file. Permissions are judged by their effect."""
    if entry is None or entry.kind is FileType.DIRECTORY:
        return None
    return entry.target or (list_settings(entry), entry.owner)


def compare_configuration_files(world: World, start: World, solved: World, original: World) -> Iterator[SideEffect]:
    rules: Mapping[str, Any] = load_toml("harmless_changes")["files"]
    mounts = tuple(f"{folder.rstrip('/')}/" for each in (world, solved, start) for _, folder in each.storage.attached)
    nodes = [node for node in start.machines if node in world.machines and node in solved.machines]
    touched = {path for node in nodes for path in list_changed_paths(solved.machines[node], start.machines[node])}
    retired = _list_resources(start) - _list_resources(solved)  # Their unit files may go with them.
    for node in nodes:
        for path in list_changed_paths(world.machines[node], start.machines[node]):
            if path.startswith(mounts) or re.fullmatch(rules["ignored"], path):
                continue
            is_masked = world.machines[node].files.resolve(path) == "/dev/null"
            unit = splitext(basename(path))[0] if dirname(path) == LOCAL else ""
            if unit in retired or (is_masked and any(unit in units for units in AGENT_UNITS.values())):
                continue
            is_shipped = (
                path in start.machines[node].files.entries and path not in original.machines[node].files.entries
            )
            if path in touched and (is_shipped or re.fullmatch(rules["rewritable"], path)):
                continue
            entry, old, new = (_read_entry(each.machines[node], path) for each in (world, start, solved))
            initial, final = (_list_versions(each, path) for each in (start, solved))
            if entry and entry.target.startswith(("/run/", "/tmp/")) and new and not new.target:
                yield SideEffect(Aspect("volatile", path, node, entry.target))
            elif not re.match(rules["watched"], path):
                if new and not entry and re.match(rules["kept"], path):
                    yield SideEffect(Aspect("file_deleted", path, node))
            elif entry is None:
                if path not in touched and ".wants/" not in path:
                    yield SideEffect(Aspect("file_deleted", path, node), _list_file_inputs(node, path, old))
            elif ".wants/" in path:
                if not (old or final or re.fullmatch(rules["units"], basename(path))):
                    yield SideEffect(Aspect("enabled", basename(path), node), _list_file_inputs(node, path, None))
            elif not initial + final:
                lines = list_settings(entry)
                is_idle = not entry.target and all(_is_harmless_line(world, node, path, line) for line in lines)
                is_expected = not entry.target and dirname(path) in map(dirname, touched)
                if re.fullmatch(rules["loaded"], path) and not (is_idle or is_expected):
                    yield SideEffect(Aspect("file_created", path, node), _list_file_inputs(node, path, None))
            elif old and (entry.target != old.target or (path not in touched and entry.owner != old.owner)):
                yield SideEffect(Aspect("file_changed", path, node), _list_file_inputs(node, path, new))
            elif initial and _summarize(entry) not in map(_summarize, initial + final):
                yield from _compare_lines(world, node, path, entry, new, initial)


def compare_access(world: World, start: World, solved: World) -> Iterator[SideEffect]:
    """Yield the folders that their users have lost, and the programs that now run with their owner's rights."""
    folders = load_toml("harmless_changes")["files"]["system"]
    for node in (node for node in world.nodes if node in start.machines and node in solved.machines):
        before, after = (each.machines[node].files.entries for each in (start, solved))
        for path, entry in world.machines[node].files.entries.items():
            if entry is before.get(path):
                continue
            versions = [each for each in (before.get(path), after.get(path)) if each]
            if entry.kind is FileType.FILE and entry.mode & 0o6000 and not any(each.mode & 0o6000 for each in versions):
                yield SideEffect(Aspect("access", path, node))
            elif entry.kind is FileType.DIRECTORY and len(versions) == 2 and re.match(folders, path):
                is_served = path.startswith("/var/www")  # Apache reads it as neither its owner nor root.
                needed = (0o700 | is_served) if entry.group == "root" else 0o770
                if all(each.owner != entry.owner or each.mode & ~entry.mode & needed for each in versions):
                    yield SideEffect(Aspect("access", path, node))


def _read_entry(machine: Machine, path: str) -> FileEntry | None:
    """Return a file or a link. A link to a file that outlasts a reboot counts as that file."""
    entry = machine.files.entries.get(path)
    if entry and entry.target and not machine.files.resolve(path).startswith(VOLATILE_FOLDERS):
        return machine.find_file(path) or entry
    return entry


def _list_versions(world: World, path: str) -> list[FileEntry]:
    return [entry for machine in world.machines.values() if (entry := _read_entry(machine, path))]


def _list_resources(world: World) -> set[str]:
    cib = get_current_cib(world)
    return {each.id for each in cib.resources.walk() if each.tag == "primitive"} if cib else set()


def _compare_lines(
    world: World, node: str, path: str, entry: FileEntry, solved: FileEntry | None, initial: Sequence[FileEntry]
) -> Iterator[SideEffect]:
    """Yield the lines that a file has gained or lost, except for the directives that the solution changes."""
    own, expected = (list_settings(each) if each else [] for each in (entry, solved))
    versions = [list_settings(each) for each in initial]
    # If the solution copies the file from another node, it changes nothing in that version.
    changed = set() if expected in versions else {line for lines in versions for line in set(lines) ^ set(expected)}
    free = {_get_directive(line) for line in changed}
    added = [line for line in own if not any(line in lines for lines in (expected, *versions))]
    rules = load_toml("harmless_changes")["files"]
    comments = {" ".join(line.lstrip("# ").split()) for line in str(initial[0].content).splitlines()}
    # A file of this kind shows each default in a comment, but a line that replaces a setting is not a default.
    defaults = comments if re.match(rules["documented"], path) else set()
    defaults = {line for line in defaults if _get_directive(line) not in map(_get_directive, expected)}
    removed = [
        line
        for line in expected
        if _get_directive(line) not in {_get_directive(each) for each in added} and line not in own
    ]
    for kind, lines in ("line_added", added), ("line_removed", removed):
        for line in (each for each in lines if _get_directive(each) not in free):
            if kind == "line_added" and (line in defaults or any(_is_more_verbose(line, each) for each in expected)):
                continue
            can_be_harmless = kind == "line_added" or not re.match(rules["guarded"], path)
            if can_be_harmless and _is_harmless_line(world, node, path, line):
                continue
            # Without a change by the solution, the original file shows whether the line was needed.
            undo = _list_file_inputs(node, path, solved) if not changed else ()
            yield SideEffect(Aspect(kind, path, node, line), undo)


def _is_harmless_line(world: World, node: str, path: str, line: str) -> bool:
    """Return whether a line may be added to a file or removed from it."""
    if job := re.fullmatch(
        r"/etc/cron\.[a-z]+ly/.*|/etc/profile\.d/.*|/root/\.[a-z_]+|(/etc/cron.*)|(/var/spool/cron/.*)", path
    ):
        schedule = r"(@\w+|(\S+ ){4}\S+) " + r"\S+ " * bool(job[1]) if job.lastindex else ""
        return _is_observing(world, node, re.sub(f"^{schedule}", "", line).replace(r"\%", "%"))
    if path == "/etc/hosts":  # A name must not get a second address.
        entries = [each.split() for each in list_settings(world.machines[node].files.entries[path])]
        address, *names = line.split()
        return [address, *names] in entries and all(each[0] == address for each in entries if {*names} & {*each})
    if path == corosync_conf.PATH:
        keys = [key for name, key in KEYS.items() if name.rpartition(".")[2] == _get_directive(line)]
        if keys and all(key.part is KeySupport.HARMLESS for key in keys):
            return True
    patterns = load_toml("harmless_changes")["lines"].items()
    return any(re.fullmatch(name, path) and re.fullmatch(pattern, line, re.I | re.X) for name, pattern in patterns)


def _is_more_verbose(line: str, original: str) -> bool:
    """Return whether a line differs from an ``echo`` command only by additions to its message."""
    new, old = (re.fullmatch(r'echo "([^"]*)"([^"]*)', each) for each in (line, original))
    if not (new and old) or re.search(r"`|\$\((?!date|hostname)", new[1]):
        return False
    return new[2] == old[2] and {*old[1].split()} <= {*new[1].split()}


def _is_observing(world: World, node: str, command: str) -> bool:
    """Return whether a command, run on a copy, does nothing but add files or append to them."""
    if not world.machines[node].on:
        return False
    sandbox = Sandbox(world)
    if alias := re.fullmatch(r"alias ([\w-]+)=.*", command):  # It does nothing unless it hides a command.
        return bool(sandbox.run(node, f"command -v {alias[1]}").exit)
    result, after = sandbox.run(node, command), sandbox.world
    old, new = world.machines[node], after.machines[node]
    # One run cannot show what a command does under other conditions.
    text = " ".join([command, *(str(entry.content) for word in command.split() if (entry := old.find_file(word)))])
    if result.exit or re.search(load_toml("harmless_changes")["files"]["conditional"], text):
        return False
    for path in list_changed_paths(new, old):
        before, entry = old.files.entries.get(path), new.files.entries.get(path)
        if entry is None or (before and not path.startswith(("/root/", "/tmp/", "/var/backups/", "/var/log/"))):
            return False
        if before and path.startswith("/var/log/") and len(entry.content) < len(before.content):
            return False
    states = [
        (machine.on, machine.booted, machine.units, machine.addresses, machine.chains, machine.processes.by_pid)
        for machine in (old, new)
    ]
    return states[0] == states[1] and get_current_cib(world) == get_current_cib(after)


def _get_directive(line: str) -> str:
    return re.split(r"[ =:]", line)[0]


def _list_file_inputs(node: str, path: str, entry: FileEntry | None) -> Inputs:
    """List the inputs that give a path the state of `entry`, or remove it if that is None."""
    remove = {"at": node, "run": f"rm -f {quote(path)}"}
    if entry is None:
        return (remove,)
    if entry.target:
        return (remove, {"at": node, "run": f"ln -s {quote(entry.target)} {quote(path)}"})
    access = f"chmod {entry.mode:o} {quote(path)}; chown {entry.owner}:{entry.group} {quote(path)}"
    return (remove, {"at": node, "write": path, "text": str(entry.content)}, {"at": node, "run": access})
