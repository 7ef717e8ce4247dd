"""LVM reports (pvs, vgs, lvs, and the display and scan commands) in the format of LVM 2.03.16."""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass

from hasim.core.cib import Unsupported
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import ParsedOptions, command, getopt
from hasim.simulator.linux.programs.storage.lvm import check_conf
from hasim.simulator.linux.storage.device_paths import can_reach, get_size, list_reachable_groups, resolve_device
from hasim.simulator.linux.storage.disks import DRBD_MEMBER, EXTENT_MIB, LVM_MEMBER, VolumeGroup, count_extents
from hasim.simulator.linux.storage.lvm import LvmError, format_foreign_error, get_group, is_active, is_foreign, is_open

UNITS = (("t", 1024 * 1024), ("g", 1024), ("m", 1))


@dataclass(frozen=True, slots=True)
class ReportRow:
    """The subject of a report line: a volume group, a logical volume or a physical volume."""

    context: MachineContext
    group: VolumeGroup | None = None
    volume: str = ""
    device: str = ""

    @property
    def volume_group(self) -> VolumeGroup:
        """The row's volume group, which must be set."""
        assert self.group is not None
        return self.group


@dataclass(frozen=True, slots=True)
class ReportColumn:
    """A report column: its heading, minimum width, value function and alignment."""

    heading: str
    value: Callable[[ReportRow], str]
    width: int = 0
    right: bool = False


def format_size(mib: int) -> str:
    """Format a size as LVM does, such as ``452.00m``, or ``<10.00g`` for slightly less than 10 GiB."""
    if not mib:
        return "0 "
    letter, unit = next((letter, unit) for letter, unit in UNITS if mib >= unit)
    shown = f"{mib / unit:.2f}"
    return f"{'<' if float(shown) * unit > mib else ''}{shown}{letter}"


def _vg_attr(row: ReportRow) -> str:
    if row.volume_group.lock_type:
        return "wz--ns"
    return "wz--nc" if row.volume_group.clustered else "wz--n-"


def _lv_attr(row: ReportRow) -> str:
    context, group = row.context, row.volume_group
    active = is_active(context.machine, group, row.volume)
    busy = active and is_open(context.sim, context.node, group, row.volume)
    return f"-wi-{'a' if active else '-'}{'o' if busy else '-'}----"


def _active(row: ReportRow) -> str:
    return "active" if is_active(row.context.machine, row.volume_group, row.volume) else ""


def _devices(row: ReportRow) -> str:
    group, first = row.volume_group, 0
    for name in group.volumes:
        if name == row.volume:
            break
        first += group.volumes[name]
    return f"{next(iter(group.places)).rpartition(':')[2]}({first})"


def _pv_size(row: ReportRow) -> int:
    size = get_size(row.context.sim, row.context.node, row.device)
    return count_extents(size) * EXTENT_MIB if row.group else size


def _pv_free(row: ReportRow) -> int:
    """Return the free space on a physical volume, assuming that a group fills its physical volumes in order."""
    if row.group is None:
        return _pv_size(row)
    used = sum(row.group.volumes.values())
    for volume_key, extents in row.group.places.items():
        if volume_key.rpartition(":")[2] == row.device:
            return (extents - min(used, extents)) * EXTENT_MIB
        used -= min(used, extents)
    return 0


GROUP_FIELDS: Mapping[str, ReportColumn] = {
    "vg_name": ReportColumn("VG", lambda row: row.group.name if row.group else ""),
    "pv_count": ReportColumn("#PV", lambda row: str(len(row.volume_group.places)), right=True),
    "lv_count": ReportColumn("#LV", lambda row: str(len(row.volume_group.volumes)), right=True),
    "snap_count": ReportColumn("#SN", lambda row: "0", right=True),
    "vg_attr": ReportColumn("Attr", _vg_attr, 6),
    "vg_size": ReportColumn("VSize", lambda row: format_size(row.volume_group.extents * EXTENT_MIB), right=True),
    "vg_free": ReportColumn("VFree", lambda row: format_size(row.volume_group.free * EXTENT_MIB), right=True),
    "vg_systemid": ReportColumn("System ID", lambda row: row.volume_group.system_id),
    "vg_tags": ReportColumn("VG Tags", lambda row: ",".join(sorted(row.volume_group.tags))),
    "vg_uuid": ReportColumn("VG UUID", lambda row: row.volume_group.uuid),
    "vg_lock_type": ReportColumn("LockType", lambda row: row.volume_group.lock_type),
    "vg_autoactivation": ReportColumn("AutoAct", lambda row: "enabled" if row.volume_group.autoactivation else ""),
}
VOLUME_FIELDS: Mapping[str, ReportColumn] = {
    "lv_name": ReportColumn("LV", lambda row: row.volume),
    "lv_attr": ReportColumn("Attr", _lv_attr, 10),
    "lv_size": ReportColumn(
        "LSize", lambda row: format_size(row.volume_group.volumes[row.volume] * EXTENT_MIB), right=True
    ),
    "pool_lv": ReportColumn("Pool", lambda row: "", 4),
    "origin": ReportColumn("Origin", lambda row: "", 6),
    "data_percent": ReportColumn("Data%", lambda row: "", 6),
    "metadata_percent": ReportColumn("Meta%", lambda row: "", 6),
    "move_pv": ReportColumn("Move", lambda row: "", 4),
    "mirror_log": ReportColumn("Log", lambda row: "", 3),
    "copy_percent": ReportColumn("Cpy%Sync", lambda row: "", 8),
    "convert_lv": ReportColumn("Convert", lambda row: "", 7),
    "lv_active": ReportColumn("Active", _active),
    "lv_path": ReportColumn("Path", lambda row: f"/dev/{row.volume_group.name}/{row.volume}"),
    "devices": ReportColumn("Devices", _devices),
}
DEVICE_FIELDS: Mapping[str, ReportColumn] = {
    "pv_name": ReportColumn("PV", lambda row: row.device, 10),
    "pv_fmt": ReportColumn("Fmt", lambda row: "lvm2", 4),
    "pv_used": ReportColumn("Used", lambda row: format_size(_pv_size(row) - _pv_free(row)), right=True),
    "pv_attr": ReportColumn("Attr", lambda row: "a--" if row.group else "---", 4),
    "pv_size": ReportColumn("PSize", lambda row: format_size(_pv_size(row)), right=True),
    "pv_free": ReportColumn("PFree", lambda row: format_size(_pv_free(row)), right=True),
}
FIELDS = {**GROUP_FIELDS, **VOLUME_FIELDS, **DEVICE_FIELDS}
USUAL = {
    "vgs": "vg_name pv_count lv_count snap_count vg_attr vg_size vg_free",
    "lvs": "lv_name vg_name lv_attr lv_size pool_lv origin data_percent metadata_percent move_pv mirror_log"
    " copy_percent convert_lv",
    "pvs": "pv_name vg_name pv_fmt pv_attr pv_size pv_free",
}
PREFIXES = {"vgs": "vg_", "lvs": "lv_", "pvs": "pv_"}


def _parse_columns(report: str, wanted: Sequence[str]) -> list[ReportColumn]:
    """Parse the columns requested with -o. Raises LvmError for an unknown column."""
    names = USUAL[report].split()
    for text in wanted:
        added = text.startswith("+")
        chosen = [_resolve_column(report, name) for name in text.lstrip("+").split(",") if name]
        names = [*names, *chosen] if added else chosen
    return [FIELDS[name] for name in names]


def _resolve_column(report: str, name: str) -> str:
    prefix = PREFIXES[report]
    column = next(
        (candidate for candidate in (name, prefix + name, f"vg_{name}", f"lv_{name}") if candidate in FIELDS), ""
    )
    if not column:
        raise Unsupported(f"{report} -o {name}")
    return column


def _list_rows(context: MachineContext, report: str, parsed: ParsedOptions) -> Iterator[ReportRow]:
    """List the named objects, or all that the machine can use. Raises LvmError."""
    others = parsed.has("foreign")
    if report == "pvs":
        yield from _list_device_rows(context, parsed, others)
        return
    for operand in parsed.operands or [group.name for group in list_reachable_groups(context.sim, context.node)]:
        name, _, volume = operand.removeprefix("/dev/").partition("/")
        group = get_group(context.sim, context.node, name, others=others or not parsed.operands)
        if is_foreign(context.machine, group) and not others:
            if "unknown" in format_foreign_error(context.machine, group):
                context.err(f"  {format_foreign_error(context.machine, group)}\n")
            continue
        if volume and volume not in group.volumes:
            raise LvmError(f'Failed to find logical volume "{operand}"')
        yield from [ReportRow(context, group)] if report == "vgs" else _list_volume_rows(context, group, volume)


def _list_volume_rows(context: MachineContext, group: VolumeGroup, only: str) -> Iterator[ReportRow]:
    return (ReportRow(context, group, name) for name in sorted(group.volumes) if only in ("", name))


def _list_device_rows(context: MachineContext, parsed: ParsedOptions, others: bool) -> Iterator[ReportRow]:
    sim, node = context.sim, context.node
    owners = {volume_key: group for group in sim.storage.groups.values() for volume_key in group.places}
    for volume_key, volume in sorted(sim.storage.volumes.items()):
        host, _, device = volume_key.rpartition(":")
        if volume.fstype != LVM_MEMBER or host not in ("", node, DRBD_MEMBER) or not can_reach(sim, node, volume_key):
            continue
        group = owners.get(volume_key)
        hidden = group is not None and is_foreign(context.machine, group) and not others
        named = [resolve_device(context.machine, operand) for operand in parsed.operands]
        if not hidden and (not named or device in named):
            yield ReportRow(context, group, device=device)


def _format_cell(field: ReportColumn, row: ReportRow) -> str:
    """Format a cell, or return "" if the column does not apply to the row."""
    lacking = (row.group is None and field in GROUP_FIELDS.values()) or (
        not row.volume and field in VOLUME_FIELDS.values()
    )
    return "" if lacking else field.value(row)


def _build_report(report: str) -> Callable[[MachineContext, list[str]], int]:
    def run(context: MachineContext, arguments: list[str]) -> int:
        if status := check_conf(context):
            return status
        ignored = "quiet q verbose v config= nolocking ignorelockingfailure partial P all a"
        refused = "units= select= S= sort= O= rows nameprefixes reportformat= segments unquoted"
        long = ["options=", "noheadings", "foreign", "separator=", "shared"]
        parsed = getopt(report, arguments, "o:", long, ignored=ignored, refused=refused, status=3)
        try:
            fields = _parse_columns(report, [*parsed.get_all("o"), *parsed.get_all("options")])
            rows = [[_format_cell(field, row) for field in fields] for row in _list_rows(context, report, parsed)]
        except LvmError as error:
            return context.fail(f"  {error}", error.status)
        if rows:
            _print(context, fields, rows, parsed)
        return 0

    return run


def _print(context: MachineContext, fields: list[ReportColumn], rows: list[list[str]], parsed: ParsedOptions) -> None:
    headings = [] if parsed.has("noheadings") else [[field.heading for field in fields]]
    columns = list(zip(*headings, *rows, strict=True))
    widths = [max(field.width, *map(len, column)) for field, column in zip(fields, columns, strict=True)]
    if parsed.has("separator"):
        context.out("".join(f"  {parsed.get('separator').join(row)}\n" for row in (*headings, *rows)))
        return
    for row in headings:
        context.out("  " + " ".join(text.ljust(width) for text, width in zip(row, widths, strict=True)) + "\n")
    for row in rows:
        cells = zip(row, widths, fields, strict=True)
        line = " ".join(text.rjust(width) if field.right else text.ljust(width) for text, width, field in cells)
        context.out(f"  {line}\n")


for _name in USUAL:
    command(_name)(_build_report(_name))


def _format_mib(mib: int) -> str:
    shown = format_size(mib)
    return f"{shown[:-1]} {shown[-1].upper()}iB"


@command("vgdisplay")
def vgdisplay(context: MachineContext, arguments: list[str]) -> int:
    """Print the properties of the volume groups that the machine may use (``vgdisplay [NAME...]``)."""
    parsed = getopt("vgdisplay", arguments, "", ignored="foreign v", status=3)
    try:
        rows = list(_list_rows(context, "vgs", parsed))
    except LvmError as error:
        return context.fail(f"  {error}", error.status)
    for group in (row.volume_group for row in rows):
        used = group.extents - group.free
        pairs = {
            "VG Name": group.name,
            "System ID": group.system_id,
            "Format": "lvm2",
            "VG Access": "read/write",
            "VG Status": "resizable",
            "Cur LV": str(len(group.volumes)),
            "Cur PV": str(len(group.places)),
            "VG Size": _format_mib(group.extents * EXTENT_MIB),
            "PE Size": f"{EXTENT_MIB}.00 MiB",
            "Total PE": str(group.extents),
            "Alloc PE / Size": f"{used} / {_format_mib(used * EXTENT_MIB) if used else '0   '}",
            "Free  PE / Size": f"{group.free} / {_format_mib(group.free * EXTENT_MIB) if group.free else '0   '}",
            "VG UUID": group.uuid,
        }
        context.out("  --- Volume group ---\n")
        context.out("".join(f"  {name:<21} {value}\n" for name, value in pairs.items()) + "   \n")
    return 0


@command("lvdisplay")
def lvdisplay(context: MachineContext, arguments: list[str]) -> int:
    """Print the properties of logical volumes (``lvdisplay [GROUP[/NAME]...]``)."""
    parsed = getopt("lvdisplay", arguments, "", ignored="foreign v", status=3)
    try:
        rows = list(_list_rows(context, "lvs", parsed))
    except LvmError as error:
        return context.fail(f"  {error}", error.status)
    for row in rows:
        group, extents = row.volume_group, row.volume_group.volumes[row.volume]
        pairs = {
            "LV Path": f"/dev/{group.name}/{row.volume}",
            "LV Name": row.volume,
            "VG Name": group.name,
            "LV Write Access": "read/write",
            "LV Status": "available" if _active(row) else "NOT available",
            "LV Size": _format_mib(extents * EXTENT_MIB),
            "Current LE": str(extents),
        }
        context.out("  --- Logical volume ---\n")
        context.out("".join(f"  {name:<22} {value}\n" for name, value in pairs.items()) + "   \n")
    return 0


@command("pvdisplay")
def pvdisplay(context: MachineContext, arguments: list[str]) -> int:
    """Print the properties of physical volumes (``pvdisplay [DEVICE...]``)."""
    for row in _list_rows(context, "pvs", getopt("pvdisplay", arguments, "", ignored="foreign v", status=3)):
        pairs = {
            "PV Name": row.device,
            "VG Name": row.group.name if row.group else "",
            "PV Size": _format_mib(_pv_size(row)),
            "Total PE": _pv_size(row) // EXTENT_MIB if row.group else 0,
            "Free PE": _pv_free(row) // EXTENT_MIB if row.group else 0,
        }
        context.out(f"  --- {'' if row.group else 'NEW '}Physical volume ---\n")
        context.out("".join(f"  {name:<21} {value}\n" for name, value in pairs.items()) + "   \n")
    return 0


@command("pvscan")
def pvscan(context: MachineContext, arguments: list[str]) -> int:
    """List the physical volumes. Every machine sees changes at once, so there is nothing to refresh."""
    parsed = getopt("pvscan", arguments, "", ignored="cache a= activate= v", status=3)
    if parsed.has("cache"):
        return 0
    for row in _list_rows(context, "pvs", parsed):
        group = f"VG {row.group.name}" if row.group else ""
        context.out(f"  PV {row.device}   {group:<18} lvm2 [{_format_mib(_pv_size(row))}]\n")
    return 0


@command("vgscan")
def vgscan(context: MachineContext, arguments: list[str]) -> int:
    """List the volume groups."""
    getopt("vgscan", arguments, "", ignored="cache mknodes v", status=3)
    for group in list_reachable_groups(context.sim, context.node):
        if not is_foreign(context.machine, group):
            context.out(f'  Found volume group "{group.name}" using metadata type lvm2\n')
    return 0


@command("lvscan")
def lvscan(context: MachineContext, arguments: list[str]) -> int:
    """List the logical volumes and whether they are active."""
    getopt("lvscan", arguments, "", ignored="cache a all v", status=3)
    for row in _list_rows(context, "lvs", ParsedOptions()):
        size = _format_mib(row.volume_group.volumes[row.volume] * EXTENT_MIB)
        state = "ACTIVE" if _active(row) else "inactive"
        context.out(f"  {state:<17} '/dev/{row.volume_group.name}/{row.volume}' [{size}] inherit\n")
    return 0
