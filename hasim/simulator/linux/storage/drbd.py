"""DRBD replication: each machine has a replica with a role and a history of data generations.

A Primary that writes without a connected peer starts a new generation. If one replica's history is a prefix of
the other's, the older replica is resynchronized. Otherwise they are in split brain and stay disconnected until
one discards its data.
"""

from dataclasses import dataclass, replace

from hasim.simulator.engine import EventRecord
from hasim.simulator.linux.events import DrbdGenerationChanged
from hasim.simulator.linux.log import syslog
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.mutable_world import MutableWorld
from hasim.simulator.linux.network.reachability import passes_firewalls
from hasim.simulator.linux.storage.drbd_config import DrbdConfigError, DrbdResource, DrbdVolume, read_resources
from hasim.simulator.linux.storage.mount_table import with_device

FOLDER = "/var/lib/drbd"
PRIMARY, SECONDARY, DOWN = "Primary", "Secondary", "Unconfigured"


@dataclass(frozen=True, slots=True)
class SplitBrainRecord(EventRecord):
    """A record that two DRBD replicas reconnected after both had been written to."""

    kind = "split-brain"
    resource: str
    nodes: list[str]


@dataclass(frozen=True, slots=True)
class DrbdReplica:
    """One machine's replica of a DRBD resource.

    ``generations`` is the data history, newest last. ``up_to_date`` is True if the disk state is UpToDate. ``alone`` is
    True if the replica is StandAlone after a split brain. ``shared`` is True if a peer also has the newest generation.
    ``boot`` is the boot time (ms) for which the role is valid. ``dual`` is True if ``allow-two-primaries`` is in
    effect. ``automatic`` is True if a mount promoted the replica.
    """

    role: str = DOWN
    generations: tuple[int, ...] = (1,)
    up_to_date: bool = True
    alone: bool = False
    shared: bool = False
    boot: int = -1
    dual: bool = False
    automatic: bool = False

    @property
    def disk_state(self) -> str:
        """The disk state as ``drbdadm`` reports it."""
        if self.up_to_date:
            return "UpToDate"
        return "Inconsistent" if self.generations == (0,) else "Outdated"


def get_state_path(resource: str) -> str:
    """Return the path of the file that stores a replica's state."""
    return f"{FOLDER}/drbd-{resource}.state"


def load(machine: Machine, resource: str) -> DrbdReplica:
    """Load a replica. Its role is Unconfigured unless it was brought up since the last boot."""
    if not machine.files.is_file(get_state_path(resource)):
        return DrbdReplica()
    role, generations, disk, alone, shared, boot, *flags = machine.files.read(get_state_path(resource)).split()
    numbers = tuple(int(generation) for generation in generations.split(","))
    copy = DrbdReplica(role, numbers, disk == "UpToDate", alone == "StandAlone", shared == "shared", int(boot))
    copy = replace(copy, dual="dual" in flags, automatic="automatic" in flags)
    return copy if copy.boot == machine.booted else replace(copy, role=DOWN)


def save(machine: Machine, resource: str, copy: DrbdReplica, now: float) -> Machine:
    """Return a copy with the replica's state written to its file."""
    numbers = ",".join(str(generation) for generation in copy.generations)
    disk, link = "UpToDate" if copy.up_to_date else "Outdated", "StandAlone" if copy.alone else "Connect"
    words = (copy.role, numbers, disk, link, "shared" if copy.shared else "own", str(machine.booted))
    flags = [name for name, is_set in (("dual", copy.dual), ("automatic", copy.automatic)) if is_set]
    return machine.with_file(get_state_path(resource), " ".join([*words, *flags]) + "\n", now=now)


def create(machine: Machine, resource: str, now: float) -> Machine:
    """Return a copy with new metadata for a resource. The replica starts out inconsistent."""
    return save(machine, resource, DrbdReplica(generations=(0,), up_to_date=False), now)


def list_resources(machine: Machine) -> dict[str, DrbdResource]:
    """Return the configured resources by name, or an empty dict if the configuration is invalid."""
    try:
        return read_resources(machine)
    except DrbdConfigError:
        return {}


def list_devices(machine: Machine, resource: str) -> list[str]:
    """Return the block devices of a resource; the list is empty if the resource is not configured."""
    config = list_resources(machine).get(resource)
    return [volume.device for volume in config.volumes] if config else []


def find_volume(machine: Machine, device: str) -> tuple[str, DrbdVolume] | None:
    """Return the resource name and the volume of a DRBD device, or None for any other device."""
    resources = list_resources(machine).values() if device.startswith("/dev/drbd") else ()
    return next(((item.name, volume) for item in resources for volume in item.volumes if volume.device == device), None)


def is_writable(machine: Machine, device: str) -> bool:
    """Return whether a device can be opened for writing. A DRBD device must be Primary."""
    if not device.startswith("/dev/drbd") or not machine.files.is_dir("/etc/drbd.d"):
        return True
    found = find_volume(machine, device)
    return found is not None and load(machine, found[0]).role == PRIMARY


def has_version_9(machine: Machine) -> bool:
    """Return whether the kernel module is DRBD 9 rather than 8.4."""
    return not machine.os.has_drbd_8 or any(name.startswith(("kmod-drbd9", "drbd-dkms")) for name in machine.packages)


def _can_dial(sim: MutableWorld, node: str, peer: str, resource: str) -> bool:
    """Return whether the firewalls let a machine open a connection to a peer's port."""
    if not (sim.machines[node].chains or sim.machines[peer].chains):
        return True
    config = list_resources(sim.machines[peer]).get(resource)
    address = sim.network.addresses.get(peer)
    return config is None or address is None or passes_firewalls(sim, node, address, "tcp", config.port)


def list_peers(sim: MutableWorld, node: str, resource: str) -> list[str]:
    """Return the reachable machines whose replicas are up. Both sides connect, so one open firewall is enough."""
    return [
        name
        for name, machine in sim.machines.items()
        if name != node
        and machine.on
        and sim.network.is_connected(node, name)
        and load(machine, resource).role != DOWN
        and (_can_dial(sim, node, name, resource) or _can_dial(sim, name, node, resource))
    ]


def list_connected_peers(sim: MutableWorld, node: str, resource: str) -> list[str]:
    """Return the reachable peers that replicate with this machine, excluding any in split brain."""
    own = load(sim.machines[node], resource)
    if own.role == DOWN or own.alone:
        return []
    return [name for name in list_peers(sim, node, resource) if not load(sim.machines[name], resource).alone]


def bring_up(sim: MutableWorld, node: str, resource: str) -> None:
    """Apply the configuration of a resource, as ``drbdadm adjust`` does, and connect to its peers."""
    machine = sim.machines[node]
    config = list_resources(machine)[resource]
    for volume in config.volumes:
        if not machine.files.exists(volume.device):
            machine = with_device(machine, volume.device)
        link = config.get_link(volume)
        if machine.files.find(link, follow=False) is None:
            folder = link.rpartition("/")[0]
            files = (machine if machine.files.is_dir(folder) else machine.without_file(folder)).files
            files = files.mkdir(folder, parents=True)
            machine = replace(machine, files=files.link(link, volume.device, now=sim.now))
    sim.machines[node] = machine if "drbd" in machine.modules else replace(machine, modules=machine.modules | {"drbd"})
    if load(machine, resource).role == DOWN:
        set_role(sim, node, resource, SECONDARY)
    store(sim, node, resource, replace(load(sim.machines[node], resource), dual=config.allows_two_primaries))
    synchronize(sim, node, resource)


def has_conflicting_primary(sim: MutableWorld, node: str, resource: str) -> bool:
    """Return whether a Primary peer prevents promotion. Two Primaries need ``allow-two-primaries`` on both nodes."""
    peers = (load(sim.machines[name], resource) for name in list_connected_peers(sim, node, resource))
    primaries = [peer for peer in peers if peer.role == PRIMARY]
    if len(primaries) == 1:
        return not (primaries[0].dual and load(sim.machines[node], resource).dual)
    return bool(primaries)


def open_device(sim: MutableWorld, node: str, device: str) -> bool:
    """Return whether a device can be opened for writing, after trying DRBD 9's ``auto-promote``.

    The servers of the lessons have ``auto-promote`` turned off, so that only the cluster assigns roles.
    """
    machine = sim.machines[node]
    if machine.os.name and has_version_9(machine) and (found := find_volume(machine, device)):
        name = found[0]
        synchronize(sim, node, name)
        copy = load(sim.machines[node], name)
        enabled = list_resources(machine)[name].options.get("auto-promote") != "no"
        roles = {load(sim.machines[peer], name).role for peer in list_connected_peers(sim, node, name)}
        if enabled and copy.role == SECONDARY and copy.up_to_date and PRIMARY not in roles:
            set_role(sim, node, name, PRIMARY, automatic=True)
    return is_writable(sim.machines[node], device)


def synchronize(sim: MutableWorld, node: str, resource: str) -> None:
    """Compare generations with the connected peers, then update the older replica or record a split brain."""
    for name in list_connected_peers(sim, node, resource):
        own, other = load(sim.machines[node], resource), load(sim.machines[name], resource)
        if own.generations == other.generations:
            newest, up_to_date = own.generations, own.up_to_date or other.up_to_date
        elif other.generations[: len(own.generations)] == own.generations:
            newest, up_to_date = other.generations, True
        elif own.generations[: len(other.generations)] == other.generations:
            newest, up_to_date = own.generations, True
        else:
            _part(sim, node, name, resource)
            continue
        store(sim, node, resource, replace(own, generations=newest, up_to_date=up_to_date, shared=True))
        store(sim, name, resource, replace(other, generations=newest, up_to_date=up_to_date, shared=True))


def discard(sim: MutableWorld, node: str, resource: str) -> None:
    """Discard a replica's changes, so that the next connected peer resynchronizes it."""
    copy = load(sim.machines[node], resource)
    store(sim, node, resource, replace(copy, generations=copy.generations[:1], up_to_date=False, alone=False))


def _choose_victim(sim: MutableWorld, node: str, name: str, resource: str) -> str:
    """Choose the split-brain victim according to `after-sb-0pri` and `after-sb-1pri`."""
    config = list_resources(sim.machines[node]).get(resource)
    copies = {host: load(sim.machines[host], resource) for host in (node, name)}
    primaries = [host for host, copy in copies.items() if copy.role == PRIMARY]
    policy = config.options.get(f"after-sb-{len(primaries)}pri") if config else None
    by_age = sorted(copies, key=lambda host: copies[host].generations[-1])
    match (len(primaries), policy):
        case (1, "discard-secondary"):
            return name if primaries == [node] else node
        case (0, "discard-younger-primary" | "discard-least-changes"):
            return by_age[1]
        case (0, "discard-older-primary"):
            return by_age[0]
    return ""


def _part(sim: MutableWorld, node: str, name: str, resource: str) -> None:
    if yielding := _choose_victim(sim, node, name, resource):
        discard(sim, yielding, resource)
        synchronize(sim, yielding, resource)
        return
    text = f"Split-Brain detected on {resource} between {node} and {name}, dropping connection"
    sim.record(SplitBrainRecord(sim.time, node, text, resource=resource, nodes=[node, name]))
    for host in (node, name):
        store(sim, host, resource, replace(load(sim.machines[host], resource), alone=True))
        peer = name if host == node else node
        syslog(
            sim, host, "kernel", f"drbd {resource} {peer}: Split-Brain detected but unresolved, dropping connection!"
        )


def store(sim: MutableWorld, node: str, resource: str, copy: DrbdReplica) -> None:
    """Save the state of a replica if it has changed."""
    if load(sim.machines[node], resource) != copy:
        sim.machines[node] = save(sim.machines[node], resource, copy, sim.now)


def set_role(sim: MutableWorld, node: str, resource: str, role: str, *, automatic: bool = False) -> None:
    """Set a replica's role. A Primary without a connected peer starts a new generation."""
    machine = sim.machines[node]
    copy = replace(load(machine, resource), role=role, boot=machine.booted, automatic=automatic)
    store(sim, node, resource, copy)
    if role == PRIMARY and not list_connected_peers(sim, node, resource):
        diverge(sim, node, resource)


def diverge(sim: MutableWorld, node: str, resource: str) -> None:
    """Start a new generation on a disconnected Primary, unless its newest generation is already unshared."""
    copy = load(sim.machines[node], resource)
    if not copy.shared and len(copy.generations) > 1:
        return
    # A discarded generation keeps its number, or its data would come back.
    stored = (key.rpartition(":") for key in sim.storage.volumes)
    used = [int(number) for volume, _, number in stored if volume.partition("/")[0] == f"drbd:{resource}"]
    newest = max(used + [max(load(m, resource).generations) for m in sim.machines.values()]) + 1
    store(sim, node, resource, replace(copy, generations=(*copy.generations, newest), shared=False))
    sim.emit(DrbdGenerationChanged(resource=resource, old=copy.generations[-1], new=newest), node)
