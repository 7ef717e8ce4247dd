"""DRBD on the simulated machines: each has a copy of a device, a role, and the history of its data's generations.

A generation is a number; a Primary that writes without a connected peer begins a new one. Two copies are compatible if
the history of one is the beginning of the other's; the older copy is then brought up to date. If both have generations
of their own, that is a split brain: they stay disconnected until one is told to discard its data.
"""

from __future__ import annotations

import re
from dataclasses import dataclass

from hasim.linux.events import DrbdGenerationChanged
from hasim.linux.fast_replace import replace
from hasim.linux.log import syslog
from hasim.linux.machine import Machine
from hasim.linux.mutable_world import MutableWorld
from hasim.linux.world import EventRecord

FOLDER = "/var/lib/drbd"
CONFIGURATION = "/etc/drbd.d"
PRIMARY, SECONDARY, DOWN = "Primary", "Secondary", "Unconfigured"


@dataclass(frozen=True, slots=True)
class SplitBrainRecord(EventRecord):
    """Two replicas of a DRBD resource met after both had been written to."""

    kind = "split-brain"
    resource: str
    nodes: list[str]


@dataclass(frozen=True, slots=True)
class DrbdReplica:
    """One machine's copy of a DRBD resource.

    ``generations`` is the history of the data, newest last. ``fresh`` means that the copy is up to date as far as it
    can know, ``alone`` that it refuses to connect after a split brain, ``shared`` that a peer has its newest generation
    too. ``boot`` is the time (ms) of the machine's boot at which the role was set; after another boot the role no
    longer counts.
    """

    role: str = DOWN
    generations: tuple[int, ...] = (1,)
    fresh: bool = True
    alone: bool = False
    shared: bool = False
    boot: int = -1


def get_state_path(resource: str) -> str:
    """The file in which a machine keeps the state of its copy."""
    return f"{FOLDER}/drbd-{resource}.state"


def load(machine: Machine, resource: str) -> DrbdReplica:
    """A machine's copy of a resource; its role is Unconfigured if it was not brought up since the last boot."""
    if not machine.files.is_file(get_state_path(resource)):
        return DrbdReplica()
    role, generations, fresh, alone, shared, boot = machine.files.read(get_state_path(resource)).split()
    numbers = tuple(int(one) for one in generations.split(","))
    copy = DrbdReplica(role, numbers, fresh == "UpToDate", alone == "StandAlone", shared == "shared", int(boot))
    return copy if copy.boot == machine.booted else replace(copy, role=DOWN)


def save(machine: Machine, resource: str, copy: DrbdReplica, now: float) -> Machine:
    """The machine with the state of this copy written to its file."""
    numbers = ",".join(str(one) for one in copy.generations)
    disk, link = "UpToDate" if copy.fresh else "Outdated", "StandAlone" if copy.alone else "Connect"
    words = (copy.role, numbers, disk, link, "shared" if copy.shared else "own", str(machine.booted))
    return machine.with_file(get_state_path(resource), " ".join(words) + "\n", now=now)


def create(machine: Machine, resource: str, now: float) -> Machine:
    """The machine with new metadata for a resource: its copy is inconsistent until one is declared to be right."""
    return save(machine, resource, DrbdReplica(generations=(0,), fresh=False), now)


def read_config(machine: Machine, resource: str) -> str:
    """The configuration file of a resource; "" if it is not configured."""
    if not machine.files.is_dir(CONFIGURATION):
        return ""
    texts = (machine.files.read(f"{CONFIGURATION}/{name}") for name in _files(machine))
    pattern = re.compile(rf"^\s*resource\s+\"?{re.escape(resource)}\"?\s*\{{", re.MULTILINE)
    return next((text for text in texts if pattern.search(text)), "")


def get_device(machine: Machine, resource: str) -> str | None:
    """The block device that the configuration names for a resource; None if the resource is not configured."""
    text = read_config(machine, resource)
    if not text:
        return None
    found = re.search(r"\bdevice\s+(?:minor\s+(\d+)|(/dev/\S+?))\s*(?:minor\s+\d+\s*)?;", text)
    return (found[2] or f"/dev/drbd{found[1]}") if found else "/dev/drbd0"


def list_resources(machine: Machine) -> list[str]:
    """The names of the resources in the configuration, in the order of its files."""
    if not machine.files.is_dir(CONFIGURATION):
        return []
    texts = (machine.files.read(f"{CONFIGURATION}/{name}") for name in _files(machine))
    return [name for text in texts for name in re.findall(r"^\s*resource\s+\"?([\w.-]+)\"?\s*\{", text, re.MULTILINE)]


def _files(machine: Machine) -> list[str]:
    return [name for name in machine.files.listdir(CONFIGURATION) if name.endswith(".res")]


def find_resource(machine: Machine, device: str) -> str:
    """The resource whose device this is; "" if it belongs to none."""
    if not device.startswith("/dev/drbd"):
        return ""
    return next((name for name in list_resources(machine) if get_device(machine, name) == device), "")


def is_writable(machine: Machine, device: str) -> bool:
    """Whether a device can be mounted: a DRBD device only where its copy is Primary, any other device always."""
    if not machine.files.is_dir(CONFIGURATION) or not device.startswith("/dev/drbd"):
        return True
    name = find_resource(machine, device)
    return bool(name) and load(machine, name).role == PRIMARY


def list_peers(stage: MutableWorld, node: str, resource: str) -> list[str]:
    """The other machines whose copies are up and that this machine can reach."""
    return [
        name
        for name, machine in stage.machines.items()
        if name != node
        and machine.on
        and stage.network.is_connected(node, name)
        and load(machine, resource).role != DOWN
    ]


def list_connected_peers(stage: MutableWorld, node: str, resource: str) -> list[str]:
    """The peers with which this copy replicates.

    They are reachable, and neither side is disconnected after a split brain.
    """
    own = load(stage.machines[node], resource)
    if own.role == DOWN or own.alone:
        return []
    return [name for name in list_peers(stage, node, resource) if not load(stage.machines[name], resource).alone]


def synchronize(stage: MutableWorld, node: str, resource: str) -> None:
    """Compare a copy's generations with its connected peers': update the older copy, or record a split brain."""
    for name in list_connected_peers(stage, node, resource):
        own, other = load(stage.machines[node], resource), load(stage.machines[name], resource)
        if own.generations == other.generations:
            newest, fresh = own.generations, own.fresh or other.fresh
        elif other.generations[: len(own.generations)] == own.generations:
            newest, fresh = other.generations, True
        elif own.generations[: len(other.generations)] == other.generations:
            newest, fresh = own.generations, True
        else:
            _part(stage, node, name, resource)
            continue
        _store(stage, node, resource, replace(own, generations=newest, fresh=fresh, shared=True))
        _store(stage, name, resource, replace(other, generations=newest, fresh=fresh, shared=True))


def discard(stage: MutableWorld, node: str, resource: str) -> None:
    """Give up all that a copy has written since the beginning; the next peer that it meets brings it up to date."""
    copy = load(stage.machines[node], resource)
    _store(stage, node, resource, replace(copy, generations=copy.generations[:1], fresh=False, alone=False))


def _yielding(stage: MutableWorld, node: str, name: str, resource: str) -> str:
    """The copy that gives up its changes after a split brain, by the keys `after-sb-0pri` and `after-sb-1pri`."""
    text = read_config(stage.machines[node], resource)
    copies = {each: load(stage.machines[each], resource) for each in (node, name)}
    primaries = [each for each, copy in copies.items() if copy.role == PRIMARY]
    policy = re.search(rf"^\s*after-sb-{len(primaries)}pri\s+([\w-]+)\s*;", text, re.MULTILINE)
    by_age = sorted(copies, key=lambda each: copies[each].generations[-1])
    match (len(primaries), policy[1] if policy else ""):
        case (1, "discard-secondary"):
            return name if primaries == [node] else node
        case (0, "discard-younger-primary" | "discard-least-changes"):
            return by_age[1]
        case (0, "discard-older-primary"):
            return by_age[0]
    return ""


def _part(stage: MutableWorld, node: str, name: str, resource: str) -> None:
    if yielding := _yielding(stage, node, name, resource):
        discard(stage, yielding, resource)
        synchronize(stage, yielding, resource)
        return
    text = f"Split-Brain detected on {resource} between {node} and {name}, dropping connection"
    stage.record(SplitBrainRecord(stage.time, node, text, resource=resource, nodes=[node, name]))
    for each in (node, name):
        _store(stage, each, resource, replace(load(stage.machines[each], resource), alone=True))
        peer = name if each == node else node
        syslog(
            stage, each, "kernel", f"drbd {resource} {peer}: Split-Brain detected but unresolved, dropping connection!"
        )


def _store(stage: MutableWorld, node: str, resource: str, copy: DrbdReplica) -> None:
    if load(stage.machines[node], resource) != copy:
        stage.machines[node] = save(stage.machines[node], resource, copy, stage.now)


def set_role(stage: MutableWorld, node: str, resource: str, role: str) -> None:
    """Set the role of a copy. A Primary without a connected peer begins a new generation."""
    machine = stage.machines[node]
    copy = replace(load(machine, resource), role=role, boot=machine.booted)
    _store(stage, node, resource, copy)
    if role == PRIMARY and not list_connected_peers(stage, node, resource):
        diverge(stage, node, resource)


def diverge(stage: MutableWorld, node: str, resource: str) -> None:
    """Begin a new generation on a Primary whose writes reach no peer, unless its newest one is its own alone."""
    copy = load(stage.machines[node], resource)
    if not copy.shared and len(copy.generations) > 1:
        return
    newest = max(max(load(m, resource).generations) for m in stage.machines.values()) + 1
    _store(stage, node, resource, replace(copy, generations=(*copy.generations, newest), shared=False))
    stage.emit(DrbdGenerationChanged(resource=resource, old=copy.generations[-1], new=newest), node)
