"""drbdadm: brings replicated devices up and down, changes their roles, and repairs a split brain.

A device that is brought up to date here has its peer's data at once. The messages are those of drbd-utils 9.
"""

from __future__ import annotations

import re
from collections.abc import Callable

from hasim.cib import Unsupported
from hasim.linux import drbd
from hasim.linux.drbd import DOWN, PRIMARY, SECONDARY, DrbdReplica
from hasim.linux.fast_replace import replace
from hasim.linux.mount_table import list_mounts, with_device
from hasim.linux.programs.machine_context import MachineContext
from hasim.linux.programs.program_base import CommandUsageError, command, getopt

_FAILED = 17
"""The exit status for a change that the device refuses."""
_IDLE = "verbose v max-peers= dry-run d"
Verb = Callable[[MachineContext, str, frozenset[str]], int]


@command("drbdadm")
def drbdadm(context: MachineContext, arguments: list[str]) -> int:
    """drbdadm create-md|up|down|primary|secondary|connect|disconnect|status|role|dstate|cstate|invalidate RESOURCE"""
    long = ("force", "discard-my-data", "clear-bitmap")
    parsed = getopt("drbdadm", arguments, "", long, idle=_IDLE)
    verb, *names = parsed.operands or [""]
    if verb not in _VERBS:
        is_known = verb in _REFUSED
        if is_known:
            raise Unsupported(f"drbdadm {verb}")
        raise CommandUsageError(f"drbdadm: Unknown command '{verb}'", 20)
    configured = drbd.list_resources(context.machine)
    if names == ["all"] or (not names and verb in ("status", "role", "adjust")):
        names = configured
    if not names:
        raise CommandUsageError(
            f"drbdadm: missing arguments for '{verb}'" if configured else "no resources defined!", 20
        )
    for name in names:
        name = name.partition("/")[0]
        if name not in configured:
            return context.fail(f"'{name}' not defined in your config (for this host).", 10)
        status = _VERBS[verb](context, name, frozenset(option for option, _ in parsed.options))
        if status:
            return status
    return 0


_REFUSED = frozenset(
    [
        "verify",
        "resize",
        "detach",
        "attach",
        "outdate",
        "pause-sync",
        "resume-sync",
        "wait-connect",
        "wait-sync",
        "dump",
        "show-gi",
        "get-gi",
    ]
)


def _get_replica(context: MachineContext, name: str) -> DrbdReplica:
    return drbd.load(context.machine, name)


def _store(context: MachineContext, name: str, copy: DrbdReplica) -> None:
    context.stage.machines[context.node] = drbd.save(context.machine, name, copy, context.now)


def _has_metadata(context: MachineContext, name: str) -> bool:
    return context.tree.is_file(drbd.get_state_path(name))


def _refuse(context: MachineContext, name: str, text: str) -> int:
    return context.fail(f"{name}: State change failed: {text}", _FAILED)


def _create(context: MachineContext, name: str, options: frozenset[str]) -> int:
    if _get_replica(context, name).role != DOWN:
        return context.fail(f"Device '{_get_minor(context, name)}' is configured!", 20)
    context.out("initializing activity log\nWriting meta data...\nNew drbd meta data block successfully created.\n")
    context.stage.machines[context.node] = drbd.create(context.machine, name, context.now)
    return 0


def _get_minor(context: MachineContext, name: str) -> str:
    return (drbd.get_device(context.machine, name) or "").removeprefix("/dev/drbd")


def _up(context: MachineContext, name: str, options: frozenset[str]) -> int:
    if not _has_metadata(context, name):
        return context.fail(f"{name}: Failure: (119) No valid meta-data signature found.", 10)
    if _get_replica(context, name).role == DOWN:
        device = drbd.get_device(context.machine, name)
        if device and not context.tree.exists(device):
            context.stage.machines[context.node] = with_device(context.machine, device)
        drbd.set_role(context.stage, context.node, name, SECONDARY)
    drbd.synchronize(context.stage, context.node, name)
    return 0


def _is_busy(context: MachineContext, name: str) -> bool:
    return any(mount.device == drbd.get_device(context.machine, name) for mount in list_mounts(context.machine))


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
    linked = drbd.list_connected_peers(context.stage, context.node, name)
    if any(drbd.load(context.stage.machines[peer], name).role == PRIMARY for peer in linked):
        return _refuse(context, name, "(-1) Multiple primaries not allowed by config")
    if not copy.fresh and "force" not in options:
        return _refuse(context, name, "(-2) Need access to UpToDate data")
    if not copy.fresh:
        newest = max(copy.generations) + 1
        _store(context, name, replace(copy, fresh=True, generations=(*copy.generations, newest)))
    drbd.set_role(context.stage, context.node, name, PRIMARY)
    drbd.synchronize(context.stage, context.node, name)
    return 0


def _secondary(context: MachineContext, name: str, options: frozenset[str]) -> int:
    if _is_busy(context, name):
        return _refuse(context, name, "(-12) Device is held open by someone")
    if _get_replica(context, name).role == PRIMARY:
        drbd.set_role(context.stage, context.node, name, SECONDARY)
    return 0


def _connect(context: MachineContext, name: str, options: frozenset[str]) -> int:
    copy = _get_replica(context, name)
    if copy.role == DOWN:
        return context.fail(f"{name}: Failure: (158) Unknown resource", 10)
    if "discard-my-data" in options:
        if copy.role == PRIMARY:
            return context.fail(f"{name}: Failure: (123) --discard-my-data not allowed when primary.", 10)
        drbd.discard(context.stage, context.node, name)
    elif copy.alone:
        _store(context, name, replace(copy, alone=False))
    drbd.synchronize(context.stage, context.node, name)
    return 0


def _disconnect(context: MachineContext, name: str, options: frozenset[str]) -> int:
    _store(context, name, replace(_get_replica(context, name), alone=True))
    return 0


def _invalidate(context: MachineContext, name: str, options: frozenset[str]) -> int:
    drbd.discard(context.stage, context.node, name)
    drbd.synchronize(context.stage, context.node, name)
    return 0


def _clear(context: MachineContext, name: str, options: frozenset[str]) -> int:
    """Mark two new, empty replicas as synchronized."""
    if "clear-bitmap" not in options:
        raise Unsupported("drbdadm new-current-uuid without --clear-bitmap")
    for node in (context.node, *drbd.list_connected_peers(context.stage, context.node, name)):
        copy = drbd.load(context.stage.machines[node], name)
        context.stage.machines[node] = drbd.save(
            context.stage.machines[node], name, replace(copy, fresh=True), context.now
        )
    return 0


# Status queries


def _list_peer_hosts(context: MachineContext, name: str) -> list[str]:
    """List the other hosts in the resource's ``on NAME`` sections."""
    text = drbd.read_config(context.machine, name)
    named = re.findall(r"^\s*on\s+([\w.-]+)\s*\{", text, re.MULTILINE) or list(context.stage.machines)
    return [host for host in named if host != context.node]


def _status(context: MachineContext, name: str, options: frozenset[str]) -> int:
    copy = _get_replica(context, name)
    if copy.role == DOWN:
        return context.fail(f"{name}: No such resource", 10)
    drbd.synchronize(context.stage, context.node, name)
    copy = _get_replica(context, name)
    context.out(f"{name} role:{copy.role}\n  disk:{copy.disk_state}\n")
    linked = drbd.list_connected_peers(context.stage, context.node, name)
    for peer in _list_peer_hosts(context, name):
        if peer in linked:
            other = drbd.load(context.stage.machines[peer], name)
            context.out(f"  {peer} role:{other.role}\n    peer-disk:{other.disk_state}\n")
        else:
            context.out(f"  {peer} connection:{'StandAlone' if copy.alone else 'Connecting'}\n")
    context.out("\n")
    return 0


def _role(context: MachineContext, name: str, options: frozenset[str]) -> int:
    context.out(f"{_get_replica(context, name).role}\n")
    return 0


def _dstate(context: MachineContext, name: str, options: frozenset[str]) -> int:
    linked = drbd.list_connected_peers(context.stage, context.node, name)
    others = [drbd.load(context.stage.machines[peer], name).disk_state for peer in linked] or ["DUnknown"]
    context.out("/".join((_get_replica(context, name).disk_state, *others)) + "\n")
    return 0


def _cstate(context: MachineContext, name: str, options: frozenset[str]) -> int:
    linked = drbd.list_connected_peers(context.stage, context.node, name)
    context.out(("Connected" if linked else "StandAlone" if _get_replica(context, name).alone else "Connecting") + "\n")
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
    "new-current-uuid": _clear,
    "status": _status,
    "role": _role,
    "dstate": _dstate,
    "cstate": _cstate,
}


@command("drbdsetup")
def drbdsetup(context: MachineContext, arguments: list[str]) -> int:
    """drbdsetup status [RESOURCE]: the same as `drbdadm status`."""
    if arguments[:1] != ["status"]:
        raise Unsupported(f"drbdsetup {' '.join(arguments[:1])}")
    return drbdadm(context, arguments)
