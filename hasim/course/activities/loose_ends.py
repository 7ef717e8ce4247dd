"""The steps that remain after a change: a restart, a reload, the other node, a cleanup, or the end of a standby."""

from collections.abc import Iterator, Sequence
from contextlib import suppress
from typing import Any, Final, NamedTuple

from hasim.course.activities.site_settings import Settings, SiteSetting, list_changed_settings, name_setting
from hasim.explain.runtime_facts import unpack_now
from hasim.i18n import format_list, translate
from hasim.session import Session
from hasim.simulator.linux.filesystem import FileType
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.network.firewall import read_permanent_settings
from hasim.simulator.linux.process import Process
from hasim.simulator.linux.services.postgres import belongs_to_root
from hasim.simulator.stack.corosync.conf import ConfError
from hasim.simulator.stack.corosync.startup import StartupError, read_files
from hasim.simulator.stack.sbd.state import read_settings, read_sysconfig
from hasim.simulator.stack.status.cluster_status import read_fail_counts
from hasim.simulator.stack.status.viewpoint import find_viewpoint
from hasim.simulator.stack.world import Simulation, World

_RESTART_CLUSTER: Final = "systemctl stop pacemaker corosync; systemctl start pacemaker"
_READERS: Final = {
    "/etc/httpd/": ("httpd", "pkill -HUP -o httpd"),
    "/etc/nginx/": ("nginx", "systemctl restart nginx"),
    "/etc/my.cnf": ("mariadbd", "systemctl restart mariadb"),
    "/var/lib/pgsql/": ("postgres", ""),
    "/etc/sysconfig/sbd": ("sbd", _RESTART_CLUSTER),
}
"""For the paths that begin with each key, the process that reads them, and a command that makes it do so on a copy."""


class LooseEnd(NamedTuple):
    """A step that is missing on a node. Its message is ``repair.<key>``, and `inputs` take the step on a copy."""

    key: str
    name: str = ""
    node: str = ""
    detail: str = ""
    inputs: tuple[dict[str, Any], ...] = ()
    setting: SiteSetting | None = None


def describe_loose_ends(ends: Sequence[LooseEnd], lang: str) -> list[str]:
    """Return a sentence for each missing step, which names all the nodes on which it is missing."""
    nodes_by_step: dict[tuple[str, str, str], list[str]] = {}
    for end in ends:
        name = name_setting(end.setting, lang) if end.setting and end.key in ("value", "no_value") else end.name
        nodes_by_step.setdefault((end.key, name, end.detail), []).append(end.node)
    sentences = []
    for (key, name, detail), nodes in nodes_by_step.items():
        places = format_list(sorted(set(nodes)), lang)
        sentences.append(translate(f"repair.{key}", lang, name=name, nodes=places, detail=detail))
    return sentences


def list_unloaded_firewalls(start: World, world: World) -> list[str]:
    """List the nodes on which a change to the saved firewall rules since `start` is not in effect."""
    nodes = []
    for node in world.nodes:
        machine = world.machines[node]
        if machine.on and machine.is_active("firewalld.service"):
            saved = read_permanent_settings(machine.files)
            changed = saved ^ read_permanent_settings(start.machines[node].files)
            if changed & (saved ^ machine.zones):
                nodes.append(node)
    return nodes


def find_unread_changes(session: Session, changed: Sequence[SiteSetting]) -> Iterator[LooseEnd]:
    """Yield the `changed` files and the firewall rules that the running software has not read."""
    world = session.world
    for node in list_unloaded_firewalls(session.replay.initial_world, world):
        yield LooseEnd("unloaded", node=node, inputs=_run(node, "firewall-cmd --reload"))
    files = [setting for setting in changed if setting.kind == "file" and world.machines[setting.place].on]
    for _, path, node in files:
        if path.startswith("/etc/corosync/") and _has_outdated_corosync(world, node):
            yield LooseEnd("unread", "Corosync", node, path, _run(node, _RESTART_CLUSTER))
        for prefix, (program, command) in _READERS.items():
            if path.startswith(prefix) and _is_unread(session, node, path, program):
                yield LooseEnd("unread", program, node, path, _run(node, command))


def _has_outdated_corosync(world: World, node: str) -> bool:
    running = world.stacks[node].corosync
    with suppress(ConfError, StartupError):  # A restart would not help.
        saved = read_files(Simulation(world), node, pid=0)
        return running is not None and (saved.conf, saved.key) != (running.conf, running.key)
    return False


def _is_unread(session: Session, node: str, path: str, program: str) -> bool:
    """Return whether a program has neither restarted nor reloaded since the input that last changed a file."""
    machine = session.world.machines[node]
    process = _find_main_process(machine, program)
    worlds = [session.replay.initial_world, *(step.world for step in session.history)]
    earlier = (world.machines[node] for world in reversed(worlds))
    before = next((each for each in earlier if each.find_file(path) != machine.find_file(path)), None)
    old = _find_main_process(before, program) if before else None
    if process is None or old is None:
        return False
    is_same_process = (old.pid, old.started) == (process.pid, process.started)
    return is_same_process and old.data.get("server") is process.data.get("server")


def _find_main_process(machine: Machine, program: str) -> Process | None:
    return next((process for process in machine.processes.by_pid.values() if process.name == program), None)


def find_uneven_files(session: Session, start: Settings, now: Settings) -> Iterator[LooseEnd]:
    """Yield the files that were the same on all nodes, and that have been changed on only some of them."""
    for setting in list_changed_settings(start, now):
        entry = session.world.machines[setting.place].find_file(setting.name) if setting.kind == "file" else None
        if entry is None or entry.kind is not FileType.FILE:
            continue
        for node in session.nodes:
            other = setting._replace(place=node)
            if session.world.machines[node].on and now.get(other) == start.get(other) == start.get(setting):
                copy = {"at": node, "write": setting.name, "text": str(entry.content)}
                yield LooseEnd("file" if other in start else "no_file", setting.name, node, inputs=(copy,))


def find_foreign_data(world: World, changed: Sequence[SiteSetting]) -> Iterator[LooseEnd]:
    """Yield the `changed` data directories that PostgreSQL cannot use, because root has created them."""
    for kind, path, node in changed:
        if kind == "data" and belongs_to_root(world.machines[node], path):
            yield LooseEnd("owner", path, node, inputs=_run(node, f"chown -R postgres:postgres {path}"))


def find_failures(world: World) -> Iterator[LooseEnd]:
    """Yield each resource that has a failure on record."""
    viewpoint = find_viewpoint(world)
    if viewpoint is None:
        return
    failures = unpack_now(viewpoint.cib, world).failures
    failed = {(failure.resource.configured_id, failure.node.name) for failure in failures}
    for name, node in sorted(failed | read_fail_counts(world).keys()):
        yield LooseEnd("failure", name, node, inputs=_run(viewpoint.node, "crm_resource --cleanup"))


def find_temporary_state(setting: SiteSetting, world: World, now: Settings, solved: Settings) -> LooseEnd | None:
    """Return the step that brings a temporary setting to its value in `solved`, or None if it needs none."""
    kind, name, place = setting
    if now.get(setting) == solved.get(setting) or kind == "resumed":
        return None
    if kind == "switch":
        return _end_switch(setting, world, str(now[setting])) if setting in now else None
    if kind == "power":
        return None if setting in now else LooseEnd(kind, node=place, inputs=({"fault": "power-on", "node": place},))
    if place not in world.machines or not world.machines[place].on:
        return None
    if setting in now:
        # In the default start mode, sbd clears its slot by itself.
        is_barred = kind == "slot" and read_settings(read_sysconfig(world.machines[place].files)).clean
        return LooseEnd(kind, name, place, str(now[setting])) if is_barred or kind == "replica" else None
    if kind == "module":
        return LooseEnd(kind, name, place, inputs=_run(place, f"modprobe {name}"))
    # The cluster starts the other units itself, and Pacemaker starts Corosync and sbd.
    is_started_by_hand = name == "pacemaker" or SiteSetting("boot", name, place) in solved
    if kind == "active" and is_started_by_hand and name not in ("corosync", "sbd"):
        return LooseEnd(kind, name, place, inputs=_run(place, f"systemctl start {name}"))
    return None


def _end_switch(setting: SiteSetting, world: World, value: str) -> LooseEnd:
    _, name, owner = setting
    if owner in world.nodes:
        command = f"crm_attribute --node {owner} --name {name} --delete"
    elif owner in ("", "rsc_defaults"):
        command = f"crm_attribute --type {owner or 'crm_config'} --name {name} --delete"
    else:
        command = f"crm_resource --resource {owner} --meta --delete-parameter {name}"
    viewpoint = find_viewpoint(world)
    inputs = _run(viewpoint.node, command) if viewpoint else ()
    key = name if name in ("standby", "target-role") else "switch"
    return LooseEnd(key if owner else "cluster_switch", owner, detail=f"{name}={value}", inputs=inputs)


def _run(node: str, command: str) -> tuple[dict[str, Any], ...]:
    return ({"at": node, "run": command},) if command else ()
