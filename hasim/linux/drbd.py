"""DRBD replication: each machine has a replica with a role and a history of data generations.

A Primary that writes without a connected peer starts a new generation. If one replica's history is a prefix of
the other's, the older replica is resynchronized. Otherwise they are in split brain and stay disconnected until
one discards its data.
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
    """One machine's replica of a DRBD resource.

    ``generations`` is the data history, newest last. ``fresh``: up to date as far as it knows. ``alone``:
    StandAlone after a split brain. ``shared``: a peer also has the newest generation. ``boot`` is the boot time
    (ms) for which the role is valid.
    """

    role: str = DOWN
    generations: tuple[int, ...] = (1,)
    fresh: bool = True
    alone: bool = False
    shared: bool = False
    boot: int = -1

    @property
    def disk_state(self) -> str:
        """The disk state as ``drbdadm`` reports it."""
        return "UpToDate" if self.fresh else "Inconsistent" if self.generations == (0,) else "Outdated"


def get_state_path(resource: str) -> str:
    """Return the path of the file that stores a replica's state."""
    return f"{FOLDER}/drbd-{resource}.state"


def load(machine: Machine, resource: str) -> DrbdReplica:
    """Load a replica. Its role is Unconfigured unless it was brought up since the last boot."""
    if not machine.files.is_file(get_state_path(resource)):
        return DrbdReplica()
    role, generations, fresh, alone, shared, boot = machine.files.read(get_state_path(resource)).split()
    numbers = tuple(int(generation) for generation in generations.split(","))
    copy = DrbdReplica(role, numbers, fresh == "UpToDate", alone == "StandAlone", shared == "shared", int(boot))
    return copy if copy.boot == machine.booted else replace(copy, role=DOWN)


def save(machine: Machine, resource: str, copy: DrbdReplica, now: float) -> Machine:
    """Return a copy with the replica's state written to its file."""
    numbers = ",".join(str(generation) for generation in copy.generations)
    disk, link = "UpToDate" if copy.fresh else "Outdated", "StandAlone" if copy.alone else "Connect"
    words = (copy.role, numbers, disk, link, "shared" if copy.shared else "own", str(machine.booted))
    return machine.with_file(get_state_path(resource), " ".join(words) + "\n", now=now)


def create(machine: Machine, resource: str, now: float) -> Machine:
    """Return a copy with new metadata for a resource. The replica starts out inconsistent."""
    return save(machine, resource, DrbdReplica(generations=(0,), fresh=False), now)


def read_config(machine: Machine, resource: str) -> str:
    """Return the configuration file of a resource, or "" if it is not configured."""
    if not machine.files.is_dir(CONFIGURATION):
        return ""
    texts = (machine.files.read(f"{CONFIGURATION}/{name}") for name in _read_config_files(machine))
    pattern = re.compile(rf"^\s*resource\s+\"?{re.escape(resource)}\"?\s*\{{", re.MULTILINE)
    return next((text for text in texts if pattern.search(text)), "")


def get_device(machine: Machine, resource: str) -> str | None:
    """Return the block device of a resource, or None if the resource is not configured."""
    text = read_config(machine, resource)
    if not text:
        return None
    match = re.search(r"\bdevice\s+(?:minor\s+(\d+)|(/dev/\S+?))\s*(?:minor\s+\d+\s*)?;", text)
    return (match[2] or f"/dev/drbd{match[1]}") if match else "/dev/drbd0"


def list_resources(machine: Machine) -> list[str]:
    """Return the names of the resources in the configuration, in the order of its files."""
    if not machine.files.is_dir(CONFIGURATION):
        return []
    texts = (machine.files.read(f"{CONFIGURATION}/{name}") for name in _read_config_files(machine))
    return [name for text in texts for name in re.findall(r"^\s*resource\s+\"?([\w.-]+)\"?\s*\{", text, re.MULTILINE)]


def _read_config_files(machine: Machine) -> list[str]:
    return [name for name in machine.files.listdir(CONFIGURATION) if name.endswith(".res")]


def find_resource(machine: Machine, device: str) -> str:
    """Return the resource whose device this is, or "" if it belongs to none."""
    if not device.startswith("/dev/drbd"):
        return ""
    return next((name for name in list_resources(machine) if get_device(machine, name) == device), "")


def is_writable(machine: Machine, device: str) -> bool:
    """Return whether a device can be mounted. A DRBD device must be Primary."""
    if not machine.files.is_dir(CONFIGURATION) or not device.startswith("/dev/drbd"):
        return True
    name = find_resource(machine, device)
    return bool(name) and load(machine, name).role == PRIMARY


def list_peers(stage: MutableWorld, node: str, resource: str) -> list[str]:
    """Return the reachable machines whose replicas are up."""
    return [
        name
        for name, machine in stage.machines.items()
        if name != node
        and machine.on
        and stage.network.is_connected(node, name)
        and load(machine, resource).role != DOWN
    ]


def list_connected_peers(stage: MutableWorld, node: str, resource: str) -> list[str]:
    """Return the reachable peers that replicate with this machine, excluding any in split brain."""
    own = load(stage.machines[node], resource)
    if own.role == DOWN or own.alone:
        return []
    return [name for name in list_peers(stage, node, resource) if not load(stage.machines[name], resource).alone]


def synchronize(stage: MutableWorld, node: str, resource: str) -> None:
    """Compare generations with the connected peers, then update the older replica or record a split brain."""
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
    """Discard a replica's changes, so that the next connected peer resynchronizes it."""
    copy = load(stage.machines[node], resource)
    _store(stage, node, resource, replace(copy, generations=copy.generations[:1], fresh=False, alone=False))


def _choose_victim(stage: MutableWorld, node: str, name: str, resource: str) -> str:
    """Choose the split-brain victim according to `after-sb-0pri` and `after-sb-1pri`."""
    text = read_config(stage.machines[node], resource)
    copies = {host: load(stage.machines[host], resource) for host in (node, name)}
    primaries = [host for host, copy in copies.items() if copy.role == PRIMARY]
    policy = re.search(rf"^\s*after-sb-{len(primaries)}pri\s+([\w-]+)\s*;", text, re.MULTILINE)
    by_age = sorted(copies, key=lambda host: copies[host].generations[-1])
    match (len(primaries), policy[1] if policy else ""):
        case (1, "discard-secondary"):
            return name if primaries == [node] else node
        case (0, "discard-younger-primary" | "discard-least-changes"):
            return by_age[1]
        case (0, "discard-older-primary"):
            return by_age[0]
    return ""


def _part(stage: MutableWorld, node: str, name: str, resource: str) -> None:
    if yielding := _choose_victim(stage, node, name, resource):
        discard(stage, yielding, resource)
        synchronize(stage, yielding, resource)
        return
    text = f"Split-Brain detected on {resource} between {node} and {name}, dropping connection"
    stage.record(SplitBrainRecord(stage.time, node, text, resource=resource, nodes=[node, name]))
    for host in (node, name):
        _store(stage, host, resource, replace(load(stage.machines[host], resource), alone=True))
        peer = name if host == node else node
        syslog(
            stage, host, "kernel", f"drbd {resource} {peer}: Split-Brain detected but unresolved, dropping connection!"
        )


def _store(stage: MutableWorld, node: str, resource: str, copy: DrbdReplica) -> None:
    if load(stage.machines[node], resource) != copy:
        stage.machines[node] = save(stage.machines[node], resource, copy, stage.now)


def set_role(stage: MutableWorld, node: str, resource: str, role: str) -> None:
    """Set a replica's role. A Primary without a connected peer starts a new generation."""
    machine = stage.machines[node]
    copy = replace(load(machine, resource), role=role, boot=machine.booted)
    _store(stage, node, resource, copy)
    if role == PRIMARY and not list_connected_peers(stage, node, resource):
        diverge(stage, node, resource)


def diverge(stage: MutableWorld, node: str, resource: str) -> None:
    """Start a new generation on a disconnected Primary, unless its newest one is already unshared."""
    copy = load(stage.machines[node], resource)
    if not copy.shared and len(copy.generations) > 1:
        return
    newest = max(max(load(m, resource).generations) for m in stage.machines.values()) + 1
    _store(stage, node, resource, replace(copy, generations=(*copy.generations, newest), shared=False))
    stage.emit(DrbdGenerationChanged(resource=resource, old=copy.generations[-1], new=newest), node)
