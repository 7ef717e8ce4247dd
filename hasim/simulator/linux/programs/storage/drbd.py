"""The ``drbdadm`` command, which starts and stops replicated devices, changes roles, and resolves split brain.

Resynchronization is instantaneous. The messages follow drbd-utils 9.
"""

from collections.abc import Callable
from dataclasses import replace

from hasim.core.cib import Unsupported
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import CommandUsageError, ParsedOptions, command, getopt
from hasim.simulator.linux.programs.storage.partitions import report_local_disk
from hasim.simulator.linux.storage import drbd
from hasim.simulator.linux.storage.device_paths import (
    explain_missing_disk,
    get_size,
    is_drbd_in_use,
    is_in_use,
    resolve_device,
)
from hasim.simulator.linux.storage.drbd import DOWN, PRIMARY, SECONDARY, DrbdReplica
from hasim.simulator.linux.storage.drbd_config import DrbdConfigError, DrbdResource, read_resources
from hasim.simulator.linux.storage.layout import list_shared_disks, make_local
from hasim.simulator.linux.storage.mount_table import is_block_device, list_mounts

_FAILED = 17
"""The exit status for a state change that the device rejects."""
_IGNORED_OPTIONS = "verbose v max-peers= all-volumes resync-rate= c-plan-ahead= c-max-rate= c-min-rate="
_REFUSED = """
    apply-al attach check-resize detach dump-md dump-xml forget-peer get-gi hidden-commands outdate
    pause-sync resize resource-options resume-sync show-gi wait-con-int wipe-md
"""
Verb = Callable[[MachineContext, str, frozenset[str]], int]


@command("drbdadm")
def drbdadm(context: MachineContext, arguments: list[str]) -> int:
    """Manage DRBD resources."""
    long = ("force", "overwrite-data-of-peer", "discard-my-data", "clear-bitmap", "allow-two-primaries?", "version")
    words = [word for word in arguments if word != "--"]  # DRBD 8.3 puts the options of the backend after "--"
    parsed = getopt(
        "drbdadm", words, "oV", long, ignored=_IGNORED_OPTIONS, refused="dry-run d stacked S config-file= c= protocol="
    )
    if parsed.has("V", "version"):
        version = context.machine.packages.get("drbd-utils", "9.25.0").partition("-")[0]
        context.out(f"DRBD_KERNEL_VERSION={_get_version(context)}\nDRBDADM_VERSION={version}\n")
        return 0
    verb, *names = parsed.operands or [""]
    if verb in _REFUSED.split() or verb.startswith("sh-"):
        raise Unsupported(f"drbdadm {verb}")
    if verb not in _VERBS:
        raise CommandUsageError(f"drbdadm: Unknown command '{verb}'", 20)
    return _run_verb(context, parsed, verb, names)


def _run_verb(context: MachineContext, parsed: ParsedOptions, verb: str, names: list[str]) -> int:
    """Apply a drbdadm command to each resource, until it fails for one."""
    try:
        configured = read_resources(context.machine)
    except DrbdConfigError as error:
        return context.fail(str(error), 10)
    if names == ["all"] or (not names and verb in ("status", "role", "adjust", "dump")):
        names = [name for name in configured if verb != "status" or _get_replica(context, name).role != DOWN]
        if configured and not names:
            context.out("# No currently configured DRBD found.\n")
            return 0
    if not names:
        raise CommandUsageError(
            f"drbdadm: missing arguments for '{verb}'" if configured else "no resources defined!", 20
        )
    options = frozenset(option if value in ("", "yes") else f"{option}={value}" for option, value in parsed.options)
    for operand in names:
        name = operand.partition("/")[0].partition(":")[0]
        if name not in configured:
            return context.fail(f"'{name}' not defined in your config (for this host).", 10)
        if status := _VERBS[verb](context, name, options):
            return status
    return 0


def _get_version(context: MachineContext) -> str:
    return "9.1.16" if drbd.has_version_9(context.machine) else "8.4.11"


def _get_config(context: MachineContext, name: str) -> DrbdResource:
    return drbd.list_resources(context.machine)[name]


def _get_replica(context: MachineContext, name: str) -> DrbdReplica:
    return drbd.load(context.machine, name)


def _store(context: MachineContext, name: str, copy: DrbdReplica) -> None:
    drbd.store(context.sim, context.node, name, copy)


def _has_metadata(context: MachineContext, name: str) -> bool:
    return context.tree.is_file(drbd.get_state_path(name))


def _refuse(context: MachineContext, name: str, text: str) -> int:
    return context.fail(f"{name}: State change failed: {text}", _FAILED)


def _create(context: MachineContext, name: str, options: frozenset[str]) -> int:
    config = _get_config(context, name)
    if _get_replica(context, name).role != DOWN:
        return context.fail(f"Device '{config.volumes[0].device.removeprefix('/dev/drbd')}' is configured!", 20)
    for device in (volume.disk for volume in config.volumes if volume.disk not in ("", "none")):
        if not is_block_device(context.machine, device):
            hint = explain_missing_disk(context.machine, device)
            return context.fail(f"open({device}) failed: No such file or directory{hint}", 20)
        if is_in_use(context.sim, context.node, device):
            return context.fail(f"open({device}) failed: Device or resource busy", 20)
        for disk in list_shared_disks(context.sim, context.node, device):
            make_local(context.sim, context.node, disk)
            report_local_disk(context, disk)
    context.out("initializing activity log\nWriting meta data...\nNew drbd meta data block successfully created.\n")
    context.sim.machines[context.node] = drbd.create(context.machine, name, context.now)
    if "fence-peer" in config.options:
        context.report_notice("drbd-handlers")
    return 0


def _up(context: MachineContext, name: str, options: frozenset[str]) -> int:
    if not _has_metadata(context, name):
        return context.fail(f"{name}: Failure: (119) No valid meta-data signature found.", 10)
    drbd.bring_up(context.sim, context.node, name)
    return 0


def _set_net_options(context: MachineContext, name: str, options: frozenset[str]) -> int:
    is_allowed = "allow-two-primaries" in options or _get_config(context, name).allows_two_primaries
    dual = is_allowed and "allow-two-primaries=no" not in options
    _store(context, name, replace(_get_replica(context, name), dual=dual))
    return 0


def _tune(context: MachineContext, name: str, options: frozenset[str]) -> int:
    return context.report_no_effect(kind="sync-rate")


def _is_busy(context: MachineContext, name: str) -> bool:
    return is_drbd_in_use(context.sim, context.node, name)


def _down(context: MachineContext, name: str, options: frozenset[str]) -> int:
    if _is_busy(context, name):
        return _refuse(context, name, "(-12) Device is held open by someone")
    if _get_replica(context, name).role != DOWN:
        _store(context, name, replace(_get_replica(context, name), role=DOWN, alone=False))
    return 0


def _primary(context: MachineContext, name: str, options: frozenset[str]) -> int:
    copy = _get_replica(context, name)
    if copy.role == DOWN:
        return context.fail(f"{name}: Failure: (158) Unknown resource", 10)
    drbd.synchronize(context.sim, context.node, name)
    copy = _get_replica(context, name)
    if drbd.has_conflicting_primary(context.sim, context.node, name):
        return _refuse(context, name, "(-1) Multiple primaries not allowed by config")
    if not copy.up_to_date and not options & {"force", "overwrite-data-of-peer", "o"}:
        return _refuse(context, name, "(-2) Need access to UpToDate data")
    if not copy.up_to_date:
        newest = max(copy.generations) + 1
        _store(context, name, replace(copy, up_to_date=True, generations=(*copy.generations, newest)))
    drbd.set_role(context.sim, context.node, name, PRIMARY)
    drbd.synchronize(context.sim, context.node, name)
    return 0


def _secondary(context: MachineContext, name: str, options: frozenset[str]) -> int:
    if _is_busy(context, name):
        return _refuse(context, name, "(-12) Device is held open by someone")
    if _get_replica(context, name).role == PRIMARY:
        drbd.set_role(context.sim, context.node, name, SECONDARY)
    return 0


def _connect(context: MachineContext, name: str, options: frozenset[str]) -> int:
    copy = _get_replica(context, name)
    if copy.role == DOWN:
        return context.fail(f"{name}: Failure: (158) Unknown resource", 10)
    if "discard-my-data" in options:
        if copy.role == PRIMARY:
            return context.fail(f"{name}: Failure: (123) --discard-my-data not allowed when primary.", 10)
        drbd.discard(context.sim, context.node, name)
    elif copy.alone:
        _store(context, name, replace(copy, alone=False))
    drbd.synchronize(context.sim, context.node, name)
    return 0


def _disconnect(context: MachineContext, name: str, options: frozenset[str]) -> int:
    _store(context, name, replace(_get_replica(context, name), alone=True))
    return 0


def _invalidate(context: MachineContext, name: str, options: frozenset[str]) -> int:
    drbd.discard(context.sim, context.node, name)
    drbd.synchronize(context.sim, context.node, name)
    return 0


def _invalidate_remote(context: MachineContext, name: str, options: frozenset[str]) -> int:
    for peer in drbd.list_connected_peers(context.sim, context.node, name):
        drbd.discard(context.sim, peer, name)
    drbd.synchronize(context.sim, context.node, name)
    return 0


def _require_peer(context: MachineContext, name: str, options: frozenset[str]) -> int:
    """Succeed if a peer is connected. Connected replicas are always identical here."""
    drbd.synchronize(context.sim, context.node, name)
    if drbd.list_connected_peers(context.sim, context.node, name):
        return 0
    return _refuse(context, name, "(-15) Need a connection to start verify or resync")


def _verify(context: MachineContext, name: str, options: frozenset[str]) -> int:
    if "verify-alg" not in _get_config(context, name).options:
        return _refuse(context, name, "(-14) Need a verify algorithm to start online verify")
    return _require_peer(context, name, options)


def _wait(context: MachineContext, name: str, options: frozenset[str]) -> int:
    if not drbd.list_connected_peers(context.sim, context.node, name):
        raise Unsupported("waiting for a DRBD peer that is not connected")
    return _require_peer(context, name, options)


def _clear(context: MachineContext, name: str, options: frozenset[str]) -> int:
    """Mark two new, empty replicas as synchronized."""
    if "clear-bitmap" not in options:
        raise Unsupported("drbdadm new-current-uuid without --clear-bitmap")
    for node in (context.node, *drbd.list_connected_peers(context.sim, context.node, name)):
        copy = drbd.load(context.sim.machines[node], name)
        machines = context.sim.machines
        machines[node] = drbd.save(machines[node], name, replace(copy, up_to_date=True), context.now)
    return 0


# Status queries


def _list_peer_hosts(context: MachineContext, name: str) -> list[str]:
    """List the other hosts in the resource's ``on NAME`` sections."""
    hosts = _get_config(context, name).peers or [host for host in context.sim.machines if host != context.node]
    nodes = {node.partition(".")[0]: node for node in context.sim.machines}
    return [nodes.get(host.partition(".")[0], host) for host in hosts]


def _status(context: MachineContext, name: str, options: frozenset[str]) -> int:
    copy = _get_replica(context, name)
    if copy.role == DOWN:
        return context.fail(f"{name}: No such resource", 10)
    drbd.synchronize(context.sim, context.node, name)
    copy = _get_replica(context, name)
    context.out(f"{name} role:{copy.role}\n  disk:{copy.disk_state}\n")
    linked = drbd.list_connected_peers(context.sim, context.node, name)
    for peer in _list_peer_hosts(context, name):
        if peer in linked:
            other = drbd.load(context.sim.machines[peer], name)
            context.out(f"  {peer} role:{other.role}\n    peer-disk:{other.disk_state}\n")
        else:
            context.out(f"  {peer} connection:{'StandAlone' if copy.alone else 'Connecting'}\n")
    context.out("\n")
    return 0


def _query_states(context: MachineContext, name: str) -> tuple[str, str, str]:
    """Return the connection state, and the roles and disk states in the form ``local/peer``."""
    drbd.synchronize(context.sim, context.node, name)
    own = _get_replica(context, name)
    linked = drbd.list_connected_peers(context.sim, context.node, name)
    peers = [drbd.load(context.sim.machines[peer], name) for peer in linked]
    waiting = "Connecting" if drbd.has_version_9(context.machine) else "WFConnection"
    return (
        "Connected" if peers else "StandAlone" if own.alone else waiting,
        "/".join([own.role, *([peer.role for peer in peers] or ["Unknown"])]),
        "/".join([own.disk_state, *([peer.disk_state for peer in peers] or ["DUnknown"])]),
    )


def _role(context: MachineContext, name: str, options: frozenset[str]) -> int:
    role = _get_replica(context, name).role
    context.out(f"{role if role == DOWN or drbd.has_version_9(context.machine) else _query_states(context, name)[1]}\n")
    return 0


def _dstate(context: MachineContext, name: str, options: frozenset[str]) -> int:
    context.out(f"{_query_states(context, name)[2]}\n")
    return 0


def _cstate(context: MachineContext, name: str, options: frozenset[str]) -> int:
    context.out(f"{_query_states(context, name)[0]}\n")
    return 0


def _dump(context: MachineContext, name: str, options: frozenset[str]) -> int:
    context.out(f"# resource {name} on {context.node}: not ignored, not stacked\n")
    context.out(_get_config(context, name).section.format() + "\n")
    return 0


_VERBS: dict[str, Verb] = {
    "create-md": _create,
    "up": _up,
    "adjust": _up,
    "down": _down,
    "primary": _primary,
    "secondary": _secondary,
    "connect": _connect,
    "disconnect": _disconnect,
    "invalidate": _invalidate,
    "invalidate-remote": _invalidate_remote,
    "net-options": _set_net_options,
    "disk-options": _tune,
    "peer-device-options": _tune,
    "verify": _verify,
    "wait-connect": _wait,
    "wait-sync": _wait,
    "dump": _dump,
    "new-current-uuid": _clear,
    "status": _status,
    "role": _role,
    "dstate": _dstate,
    "cstate": _cstate,
}


@command("drbdsetup")
def drbdsetup(context: MachineContext, arguments: list[str]) -> int:
    """Show the DRBD status or, as in DRBD 8, set a device's role (``drbdsetup DEVICE primary|secondary``)."""
    words = ["-v" if word in ("-vs", "-sv") else word for word in arguments if word not in ("--statistics", "-s")]
    found = next(filter(None, (drbd.find_volume(context.machine, word) for word in words)), None)
    if found and {"primary", "secondary"} & set(words):
        return drbdadm(context, [found[0] if word == found[1].device else word for word in sorted(words, key=_is_path)])
    if words[:1] != ["status"]:
        raise Unsupported(f"drbdsetup {' '.join(words[:1])}")
    return drbdadm(context, words)


def _is_path(word: str) -> bool:
    return word.startswith("/")


@command("drbd-overview")
def drbd_overview(context: MachineContext, arguments: list[str]) -> int:
    """Print one line for each DRBD volume."""
    mounts = {resolve_device(context.machine, mount.device): mount for mount in list_mounts(context.machine)}
    for name, config in drbd.list_resources(context.machine).items():
        states = (DOWN, ".", ".") if _get_replica(context, name).role == DOWN else _query_states(context, name)
        for volume in config.volumes:
            mount = mounts.get(volume.device)
            size = get_size(context.sim, context.node, volume.device)
            use = f" {mount.directory} {mount.fstype} {size}M" if mount else ""
            minor = volume.device.removeprefix("/dev/drbd")
            context.out(f"{minor:>2}:{name}/{volume.number}  {' '.join(states)}{use}\n")
    return 0


@command("drbdmon")
def drbdmon(context: MachineContext, arguments: list[str]) -> int:
    """Report that drbdmon is not simulated."""
    raise Unsupported("drbdmon (use drbdadm status)")


def format_proc_drbd(context: MachineContext) -> str:
    """Return the text of /proc/drbd, which lists the devices only in DRBD 8.4."""
    if drbd.has_version_9(context.machine):
        return f"version: {_get_version(context)} (api:2/proto:86-121)\nTransports (api:18): tcp\n"
    lines = [f"version: {_get_version(context)} (api:1/proto:86-101)"]
    for name, config in drbd.list_resources(context.machine).items():
        if _get_replica(context, name).role != DOWN:
            connection, roles, disks = _query_states(context, name)
            state = f"cs:{connection} ro:{roles} ds:{disks} {config.options.get('protocol', 'C')} r-----"
            lines += [f"{volume.device.removeprefix('/dev/drbd'):>2}: {state}" for volume in config.volumes]
    return "\n".join(lines) + "\n"
