"""LVM commands that modify state: pvcreate, vgcreate, vgchange, lvcreate and related commands.

The messages follow LVM 2.03.16.
"""

import re
from collections.abc import Callable, Sequence
from dataclasses import replace

from hasim.core.cib import Unsupported
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import ParsedOptions, command, getopt
from hasim.simulator.linux.programs.storage.partitions import claim_device
from hasim.simulator.linux.storage import device_paths
from hasim.simulator.linux.storage.disks import (
    DRBD_MEMBER,
    EXTENT_MIB,
    LVM_MEMBER,
    PartitionTable,
    Volume,
    VolumeGroup,
    count_extents,
)
from hasim.simulator.linux.storage.drbd import is_writable
from hasim.simulator.linux.storage.layout import read_used_table, write_table
from hasim.simulator.linux.storage.lvm import (
    LvmError,
    activate,
    deactivate,
    format_foreign_error,
    get_group,
    get_system_id,
    is_active,
    is_foreign,
    is_listed,
    make_uuid,
    start_locks,
)
from hasim.simulator.linux.storage.lvm_conf import PATH, USE_LVMLOCKD, VOLUME_LIST, read_conf, read_setting
from hasim.simulator.linux.storage.mount_table import is_block_device

YES = "yes y force f quiet q verbose v noudevsync config= debug d"
UNITS = {"": 1, "m": 1, "g": 1024, "t": 1024 * 1024, "k": 1 / 1024, "e": EXTENT_MIB}

Verb = Callable[[MachineContext, list[str]], None]
_verbs: dict[str, Verb] = {}


def _register_command(name: str) -> Callable[[Verb], Verb]:
    """Register a function both as an ``lvm`` subcommand and as a program."""

    def register(function: Verb) -> Verb:
        _verbs[name] = function

        @command(name)
        def run(context: MachineContext, arguments: list[str]) -> int:
            return _run(context, name, arguments)

        return function

    return register


def check_conf(context: MachineContext) -> int:
    """Report the problems of lvm.conf, as every LVM command does first. Return its exit status if they are fatal."""
    if context.is_first_edition:
        return 0
    conf = read_conf(context.machine)
    if conf.error:
        return context.fail(f"{conf.error}\n  Failed to load config file {PATH}", 4)
    for warning in conf.warnings:
        context.err(f"{warning}\n")
    return 0


def _run(context: MachineContext, name: str, arguments: list[str]) -> int:
    if status := check_conf(context):
        return status
    try:
        _verbs[name](context, arguments)
    except LvmError as error:
        return context.fail(f"  {error}", error.status)
    return 0


@command("lvm")
def lvm(context: MachineContext, arguments: list[str]) -> int:
    """Run any LVM command, including `systemid` and `version` (``lvm COMMAND [ARGUMENTS]``)."""
    name = arguments[0] if arguments else ""
    if name == "systemid":
        if status := check_conf(context):
            return status
        context.out(f"  system ID: {get_system_id(context.machine)}\n")
        return 0
    if name == "version":
        context.out("  LVM version:     2.03.16(2) (2022-05-18)\n")
        return 0
    if name in ("config", "dumpconfig"):
        name = "lvmconfig"
    if name not in _verbs and re.match("pv|vg|lv", name):
        return context.execute([name, *arguments[1:]], "")
    if name in ("devtypes", "formats", "fullreport", "help", "lastlog", "segtypes", "tags"):
        raise Unsupported(f"lvm {name}")
    if name not in _verbs:
        return context.fail(f"  No such command '{name}'.  Try 'help'.", 2)
    return _run(context, name, arguments[1:])


def _parse_options(
    name: str, arguments: list[str], short: str, long: Sequence[str] = (), ignored: str = ""
) -> ParsedOptions:
    return getopt(name, arguments, short, long, ignored=f"{YES} {ignored}", status=3)


def _print_message(context: MachineContext, text: str) -> None:
    context.out(f"  {text}\n")


def _make_syntax_error(name: str) -> LvmError:
    return LvmError(f"No command with matching syntax recognised.  Run '{name} --help' for more information.", 3)


# -- physical volumes --------------------------------------------------------------------------------------------------


def _get_device_key(context: MachineContext, device: str) -> str:
    """Return the volume key of a device that can become a physical volume. Raises LvmError."""
    path = device_paths.resolve_device(context.machine, device)
    if not is_block_device(context.machine, path):
        raise LvmError(f"No device found for {device}.{device_paths.explain_missing_disk(context.machine, device)}")
    if path.startswith(device_paths.MAPPER):
        raise LvmError(f"Cannot use {device}: device is an LV")
    if not is_writable(context.machine, path):
        raise LvmError(f"Cannot use {device}: Wrong medium type")
    volume_key = device_paths.get_volume_key(context.sim, context.node, path)
    if not device_paths.can_reach(context.sim, context.node, volume_key):
        raise LvmError(
            f"Error reading device {device} at 0 length 4096.\n  Cannot use {device}: device is not readable"
        )
    table = context.sim.storage.get_table(context.node, path)
    if (read_used_table(context.sim, context.node, path) if context.machine.os.name else table).partitions:
        raise LvmError(f"Cannot use {device}: device is partitioned")
    if device_paths.is_system(path):
        raise LvmError(f"Can't open {device} exclusively.  Mounted filesystem?")
    return f"{DRBD_MEMBER}:{path}" if volume_key.startswith("drbd:") else volume_key


def _find_owning_group(context: MachineContext, place: str) -> VolumeGroup | None:
    return next((group for group in context.sim.storage.groups.values() if place in group.places), None)


@_register_command("pvcreate")
def pvcreate(context: MachineContext, arguments: list[str]) -> None:
    """Initialize devices as physical volumes (``pvcreate [-y] DEVICE...``)."""
    parsed = _parse_options("pvcreate", arguments, "M:Z:u:", ["norestorefile", "metadatasize=", "dataalignment="])
    if not parsed.operands:
        raise LvmError("Please enter a physical volume path.", 3)
    for device in parsed.operands:
        claim_device(context, device)
        _initialize(context, device)
        _print_message(context, f'Physical volume "{device}" successfully created.')


def _initialize(context: MachineContext, device: str) -> str:
    volume_key = _get_device_key(context, device)
    owner = _find_owning_group(context, volume_key)
    if owner is not None:
        text = f'Can\'t initialize physical volume "{device}" of volume group "{owner.name}" without -ff'
        raise LvmError(f"{text}\n  {device}: physical volume not initialized.")
    path = device_paths.resolve_device(context.machine, device)
    if device_paths.is_in_use(context.sim, context.node, path):
        raise LvmError(f"Can't open {device} exclusively.  Mounted filesystem?")
    if context.sim.storage.list_partitions(context.node, path):
        write_table(context.sim, context.node, path, PartitionTable())
    volume = Volume(LVM_MEMBER, make_uuid(volume_key, context.sim.time))
    context.sim.storage = context.sim.storage.with_volume(volume_key, volume)
    return volume_key


@_register_command("pvremove")
def pvremove(context: MachineContext, arguments: list[str]) -> None:
    """Remove the labels of physical volumes that no volume group uses (``pvremove DEVICE...``)."""
    for device in _parse_options("pvremove", arguments, "").operands:
        volume_key = _get_device_key(context, device)
        owner = _find_owning_group(context, volume_key)
        if owner is not None:
            raise LvmError(f"PV {device} is used by VG {owner.name} so please use vgreduce first.")
        if device_paths.read_volume(context.sim, context.node, device).fstype != LVM_MEMBER:
            raise LvmError(f"No PV found on device {device}.")
        context.sim.storage = context.sim.storage.without_volumes(volume_key)
        _print_message(context, f'Labels on physical volume "{device}" successfully wiped.')


@_register_command("lvmdevices")
def lvmdevices(context: MachineContext, arguments: list[str]) -> None:
    """List the devices that LVM uses, which are all reachable devices (``lvmdevices [--adddev DEVICE]``)."""
    parsed = _parse_options(
        "lvmdevices", arguments, "", ["adddev=", "deldev="], ignored="addpvid= delpvid= check update"
    )
    device = parsed.get("adddev")
    if device and not is_block_device(context.machine, device_paths.resolve_device(context.machine, device)):
        raise LvmError(f"No device found for {device}.")


# -- volume groups -----------------------------------------------------------------------------------------------------


@_register_command("vgcreate")
def vgcreate(context: MachineContext, arguments: list[str]) -> None:
    """Create a volume group (``vgcreate [--setautoactivation y|n] [--shared] [--systemid ID] NAME DEVICE...``)."""
    long = ["setautoactivation=", "shared", "systemid=", "addtag=", "locktype=", "clustered="]
    ignored = "physicalextentsize= lock-opt= lockopt= A= autobackup="
    parsed = _parse_options("vgcreate", arguments, "s:c:p:l:", long, ignored=ignored)
    if len(parsed.operands) < 2:
        raise _make_syntax_error("vgcreate")
    name, *devices = parsed.operands
    for device in devices:
        claim_device(context, device)
    if any(existing.name == name for existing in device_paths.list_reachable_groups(context.sim, context.node)):
        raise LvmError(f"A volume group called {name} already exists.")
    shared = parsed.has("shared") or parsed.get("locktype") == "dlm"
    if shared:
        _require_lockd(context)
    places = dict(_prepare_member(context, device) for device in devices)
    host = context.node if any(key.startswith(f"{context.node}:") for key in places) else ""
    owner_id = "" if shared else parsed.get("systemid", get_system_id(context.machine))
    automatic = parsed.get("setautoactivation", "y") != "n"
    group = VolumeGroup(
        name,
        make_uuid(name, *places, context.sim.time),
        places,
        host,
        system_id=owner_id,
        lock_type="dlm" if shared else "",
        autoactivation=automatic,
        tags=frozenset(parsed.get_all("addtag")),
        clustered="y" in (parsed.get("c"), parsed.get("clustered")),
    )
    context.sim.storage = context.sim.storage.with_group(group)
    suffix = f" with system ID {owner_id}" if owner_id else ""
    _print_message(context, f'Volume group "{name}" successfully created{suffix}')
    if shared:
        start_locks(context.sim, context.node, group)
        _print_message(context, f"VG {name} starting dlm lockspace")
        _print_message(context, "Starting locking.  Waiting until locks are ready...")


def _prepare_member(context: MachineContext, device: str) -> tuple[str, int]:
    """Prepare a device for a volume group, initializing it if needed. Return its volume key and extent count."""
    volume_key = _get_device_key(context, device)
    owner = _find_owning_group(context, volume_key)
    if owner is not None:
        lines = (
            f"Physical volume '{device}' is already in volume group '{owner.name}'",
            f"Unable to add physical volume '{device}' to volume group '{owner.name}'",
            f"{device}: physical volume not initialized.",
        )
        raise LvmError("\n  ".join(lines))
    if device_paths.read_volume(context.sim, context.node, device).fstype != LVM_MEMBER:
        _initialize(context, device)
        _print_message(context, f'Physical volume "{device}" successfully created.')
    return volume_key, count_extents(device_paths.get_size(context.sim, context.node, device))


def _require_lockd(context: MachineContext) -> None:
    """Raise LvmError unless lvmlockd is enabled in lvm.conf and running."""
    if read_setting(context.machine, USE_LVMLOCKD, "0") != "1":
        text = "Using a shared lock type requires lvmlockd (lvm.conf use_lvmlockd.)"
        raise LvmError(f"{text}\n  Run `vgcreate --help' for more information.", 3)
    if not context.machine.processes.find_by_name("lvmlockd"):
        raise LvmError("Using a shared lock type requires lvmlockd.\n  Run `vgcreate --help' for more information.", 3)


@_register_command("vgchange")
def vgchange(context: MachineContext, arguments: list[str]) -> None:
    """Change the activation, system ID, autoactivation, tags or lockspace of volume groups."""
    long = ["activate=", "systemid=", "setautoactivation=", "addtag=", "deltag=", "lockstart", "lockstop", "locktype="]
    arguments = [re.sub("^--lock-(start|stop)$", r"--lock\1", word) for word in arguments]
    parsed = _parse_options(
        "vgchange", arguments, "a:", long, ignored="partial P sysinit ignorelockingfailure lock-opt= lockopt= nolocking"
    )
    names = parsed.operands or [
        candidate.name for candidate in device_paths.list_reachable_groups(context.sim, context.node)
    ]
    extra = re.findall(r'"([^"]*)"', " ".join(value for name, value in parsed.options if name == "config"))
    for name in names:
        group = get_group(context.sim, context.node, name, others=not parsed.operands or bool(extra))
        if is_foreign(context.machine, group) and group.system_id not in extra:
            if parsed.operands:
                raise LvmError(format_foreign_error(context.machine, group))
            continue
        _change(context, parsed, group)


def _change(context: MachineContext, parsed: ParsedOptions, group: VolumeGroup) -> None:
    mode = parsed.get_either("a", "activate")
    if parsed.has("lockstart"):
        if group.lock_type:
            _require_lockd(context)
            start_locks(context.sim, context.node, group)
            _print_message(context, f"VG {group.name} starting dlm lockspace")
            _print_message(context, "Starting locking.  Waiting until locks are ready...")
    elif parsed.has("lockstop"):
        start_locks(context.sim, context.node, group, start=False)
    elif mode:
        _activate_all(context, group, mode)
    else:
        changed = _apply_group_options(context, parsed, group)
        context.sim.storage = context.sim.storage.with_group(changed)
        _print_message(context, f'Volume group "{group.name}" successfully changed')


def _apply_group_options(context: MachineContext, parsed: ParsedOptions, group: VolumeGroup) -> VolumeGroup:
    if parsed.has("systemid"):
        requested_id, local_id = parsed.get("systemid"), get_system_id(context.machine)
        if requested_id != local_id:
            text = (
                f"Requested system ID {requested_id} does not match local system ID {local_id}."
                if local_id
                else "No local system ID is set."
            )
            _print_message(context, f"WARNING: {text}")
            _print_message(context, f"WARNING: Volume group {group.name} might become inaccessible from this machine.")
            if not parsed.has("yes", "y"):
                raise LvmError(f"Volume group {group.name} system ID not changed.")
        return replace(group, system_id=requested_id)
    if parsed.has("setautoactivation"):
        return replace(group, autoactivation=parsed.get("setautoactivation") != "n")
    if parsed.has("addtag", "deltag"):
        return replace(group, tags=(group.tags | {*parsed.get_all("addtag")}) - {*parsed.get_all("deltag")})
    raise _make_syntax_error("vgchange")


def _activate_all(context: MachineContext, group: VolumeGroup, mode: str) -> None:
    """Activate (``y``, ``ey``, ``sy``, ``ay``) or deactivate (``n``) a group's volumes, and report the count."""
    busy = 0
    for volume in group.volumes:
        try:
            _switch(context, group, volume, mode)
        except LvmError as error:
            context.err(f"  {error}\n")
            busy += 1
    if busy and mode.endswith("n"):
        raise LvmError(f'Can\'t deactivate volume group "{group.name}" with {busy} open logical volume(s)')
    count = sum(is_active(context.machine, group, volume) for volume in group.volumes)
    _print_message(context, f'{count} logical volume(s) in volume group "{group.name}" now active')
    if busy:
        raise LvmError("")


def _switch(context: MachineContext, group: VolumeGroup, volume: str, mode: str) -> None:
    if mode.endswith("n"):
        deactivate(context.sim, context.node, group, volume)
    elif (mode != "ay" or group.autoactivation) and is_listed(context.machine, VOLUME_LIST, group, volume):
        activate(context.sim, context.node, group, volume, shared=mode.startswith("s"))


@_register_command("vgextend")
def vgextend(context: MachineContext, arguments: list[str]) -> None:
    """Add physical volumes to a group (``vgextend NAME DEVICE...``)."""
    parsed = _parse_options("vgextend", arguments, "")
    if len(parsed.operands) < 2:
        raise _make_syntax_error("vgextend")
    group = get_group(context.sim, context.node, parsed.operands[0])
    places = dict(_prepare_member(context, device) for device in parsed.operands[1:])
    context.sim.storage = context.sim.storage.with_group(replace(group, places={**group.places, **places}))
    _print_message(context, f'Volume group "{group.name}" successfully extended')


def _confirm(context: MachineContext, question: str) -> bool:
    """Ask a question; without a terminal the answer is no."""
    while (answer := context.ask(f"{question} [y/n]: ")) is not None:
        if answer.strip().lower() in ("y", "yes", "n", "no"):
            return answer.strip().lower().startswith("y")
    context.err(f"{question} [y/n]: [n]\n")
    return False


@_register_command("vgremove")
def vgremove(context: MachineContext, arguments: list[str]) -> None:
    """Remove volume groups (``vgremove [-f] NAME...``). A group that contains volumes requires -f or -y."""
    parsed = _parse_options("vgremove", arguments, "")
    for name in parsed.operands:
        group = get_group(context.sim, context.node, name)
        if group.volumes and not parsed.has("f", "force", "y", "yes"):
            question = (
                f'Do you really want to remove volume group "{name}" containing {len(group.volumes)} logical volumes?'
            )
            if not _confirm(context, question):
                raise LvmError(f'Volume group "{name}" not removed')
        for volume in group.volumes:
            _remove_volume(context, get_group(context.sim, context.node, name), volume)
        context.sim.storage = context.sim.storage.without_group(group)
        _print_message(context, f'Volume group "{name}" successfully removed')


# -- logical volumes ---------------------------------------------------------------------------------------------------


@_register_command("lvcreate")
def lvcreate(context: MachineContext, arguments: list[str]) -> None:
    """Create a logical volume (``lvcreate -L SIZE|-l EXTENTS [-n NAME] GROUP``). Only linear volumes are simulated."""
    long = ["size=", "extents=", "name=", "activate=", "setautoactivation="]
    ignored = "zero= Z= wipesignatures= W= addtag= contiguous= type= stripes= i= stripesize= I="
    parsed = _parse_options("lvcreate", arguments, "L:l:n:a:", long, ignored=ignored)
    if not parsed.operands:
        raise _make_syntax_error("lvcreate")
    if parsed.get("type", "linear") not in ("linear", "striped"):
        raise Unsupported(f"lvcreate --type {parsed.get('type')}")
    name = parsed.get_either("n", "name")
    group_name = parsed.operands[0].removeprefix("/dev/mapper/").removeprefix("/dev/").partition("/")[0]
    group = get_group(context.sim, context.node, group_name)
    size = parsed.get_either("L", "size").removeprefix("+")
    extents = _parse_size(context, size) if size else _parse_extents(group, parsed.get_either("l", "extents"))
    name = name or next(f"lvol{number}" for number in range(999) if f"lvol{number}" not in group.volumes)
    if name in group.volumes:
        raise LvmError(f'Logical Volume "{name}" already exists in volume group "{group.name}"')
    if extents > group.free:
        text = f"insufficient free space ({group.free} extents): {extents} required."
        raise LvmError(f'Volume group "{group.name}" has {text}')
    group = replace(group, volumes={**group.volumes, name: extents})
    context.sim.storage = context.sim.storage.with_group(group)
    mode = parsed.get_either("a", "activate") or "y"
    _switch(context, group, name, mode)
    for node, machine in context.sim.machines.items():
        if group.clustered and machine.processes.find_by_name("clvmd"):
            activate(context.sim, node, group, name)
    _print_message(context, f'Logical volume "{name}" created.')


def _parse_size(context: MachineContext, text: str) -> int:
    """Convert a size such as ``450M`` or ``1.5G`` to extents, rounding up. Raises LvmError."""
    match = re.fullmatch(r"(\d+(?:\.\d+)?)([kmgte]?)(?:i?b)?", text.lower())
    if not match:
        raise LvmError(f"Invalid argument for --size: {text}\n  Error during parsing of command line.", 3)
    size = float(match[1]) * UNITS[match[2]]
    extents = int(-(-size // EXTENT_MIB))
    if extents * EXTENT_MIB != size:
        _print_message(context, f"Rounding up size to full physical extent {extents * EXTENT_MIB:.2f} MiB")
    return extents


def _parse_extents(group: VolumeGroup, text: str) -> int:
    """Convert an extent count or a percentage such as ``100%FREE`` to extents."""
    match = re.fullmatch(r"(\d+)(?:%(FREE|VG|PVS))?", text.upper())
    if not match:
        raise LvmError("Please specify either size or extents.\n  Run `lvcreate --help' for more information.", 3)
    whole = {"FREE": group.free, "VG": group.extents, "PVS": group.extents}
    return int(match[1]) * whole[match[2]] // 100 if match[2] else int(match[1])


def _parse_volume_name(context: MachineContext, text: str) -> tuple[VolumeGroup, str]:
    """Parse ``vg/lv`` or ``/dev/vg/lv`` into the volume group and the volume name. Raises LvmError."""
    name, _, volume = text.removeprefix("/dev/").partition("/")
    group = get_group(context.sim, context.node, name)
    if volume and volume not in group.volumes:
        raise LvmError(f'Failed to find logical volume "{name}/{volume}"')
    return group, volume


@_register_command("lvchange")
def lvchange(context: MachineContext, arguments: list[str]) -> None:
    """Activate or deactivate logical volumes (``lvchange -ay|-an GROUP[/NAME]...``)."""
    parsed = _parse_options("lvchange", arguments, "a:", ["activate="], ignored="partial P K ignoreactivationskip")
    mode = parsed.get_either("a", "activate")
    if not mode or not parsed.operands:
        raise _make_syntax_error("lvchange")
    for operand in parsed.operands:
        group, volume = _parse_volume_name(context, operand)
        names = [volume] if volume else list(group.volumes)
        for name in names:
            _switch(context, group, name, mode)


def _remove_volume(context: MachineContext, group: VolumeGroup, name: str) -> None:
    for node in context.sim.machines:
        if is_active(context.sim.machines[node], group, name) and (node == context.node or group.lock_type):
            deactivate(context.sim, node, group, name)
    rest = {key: size for key, size in group.volumes.items() if key != name}
    storage = context.sim.storage.without_volumes(f"lv:{group.key}/{name}")
    context.sim.storage = storage.with_group(replace(group, volumes=rest))
    _print_message(context, f'Logical volume "{name}" successfully removed.')


@_register_command("lvremove")
def lvremove(context: MachineContext, arguments: list[str]) -> None:
    """Remove logical volumes (``lvremove [-y] GROUP[/NAME]...``). An active volume requires -f or -y."""
    parsed = _parse_options("lvremove", arguments, "")
    for operand in parsed.operands:
        group, volume = _parse_volume_name(context, operand)
        names = [volume] if volume else list(group.volumes)
        for name in names:
            if is_active(context.machine, group, name) and not parsed.has("f", "force", "y", "yes"):
                question = f"Do you really want to remove active logical volume {group.name}/{name}?"
                if not _confirm(context, question):
                    raise LvmError(f"Logical volume {group.name}/{name} not removed.")
            _remove_volume(context, get_group(context.sim, context.node, group.name), name)


@_register_command("lvextend")
def lvextend(context: MachineContext, arguments: list[str]) -> None:
    """Extend a logical volume (``lvextend -L [+]SIZE|-l [+]EXTENTS GROUP/NAME``)."""
    parsed = _parse_options("lvextend", arguments, "L:l:r", ["size=", "extents=", "resizefs"])
    if not parsed.operands:
        raise _make_syntax_error("lvextend")
    group, name = _parse_volume_name(context, parsed.operands[0])
    if not name:
        raise _make_syntax_error("lvextend")
    size, extents = parsed.get_either("L", "size"), parsed.get_either("l", "extents")
    amount = _parse_size(context, size.lstrip("+")) if size else _parse_extents(group, extents.lstrip("+"))
    old = group.volumes[name]
    new = old + amount if (size or extents).startswith("+") else amount
    if new - old > group.free:
        raise LvmError(f"Insufficient free space: {new - old} extents needed, but only {group.free} available")
    if new <= old:
        raise LvmError(f"New size given ({new} extents) not larger than existing size ({old} extents)")
    context.sim.storage = context.sim.storage.with_group(replace(group, volumes={**group.volumes, name: new}))
    sizes = f"from {_format_mib(old)} ({old} extents) to {_format_mib(new)} ({new} extents)"
    _print_message(context, f"Size of logical volume {group.name}/{name} changed {sizes}.")
    _print_message(context, f"Logical volume {group.name}/{name} successfully resized.")


def _format_mib(extents: int) -> str:
    size = extents * EXTENT_MIB
    return f"{size:.2f} MiB" if size < 1024 else f"{size / 1024:.2f} GiB"
