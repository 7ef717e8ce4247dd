"""Partitioning with parted, fdisk and related programs. Partitions are primary and aligned to 1 MiB."""

import re
from collections.abc import Callable
from dataclasses import replace

from hasim.core.cib import Unsupported
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import CommandUsageError, command, getopt
from hasim.simulator.linux.storage.device_paths import explain_missing_disk, is_in_use, read_volume, resolve_device
from hasim.simulator.linux.storage.disks import DISKS, Partition, PartitionTable, get_parent_disk
from hasim.simulator.linux.storage.layout import claim_disk, read_used_table, write_table
from hasim.simulator.linux.storage.mount_table import is_block_device

_MIB = 1024 * 1024
_SECTORS_PER_MIB = 2048
"""The number of sectors in 1 MiB."""
_UNITS = {"b": 1, "s": 512, "kb": 10**3, "mb": 10**6, "gb": 10**9, "kib": 1024, "mib": _MIB, "gib": 1024 * _MIB}
_POSITION = re.compile(r"(-?\d{1,20}(?:\.\d+)?)(%|s|b|[kmg](?:i?b)?)?", re.IGNORECASE)
_WRITTEN = "The partition table has been altered.\nSyncing disks.\n"
_GPT_WRITTEN = "The operation has completed successfully.\n"
Ask = Callable[[str], str | None]


def read_answers(context: MachineContext) -> Ask:
    """Return a function that reads an answer from standard input or the terminal, or gives None at end of input."""
    lines = iter(context.stdin.splitlines())
    return (lambda prompt: next(lines, None)) if context.stdin else context.ask


def report_local_disk(context: MachineContext, disk: str) -> None:
    """Tell the user that a disk is no longer shared."""
    context.report_notice("local-disk", disk=disk)


def claim_device(context: MachineContext, device: str) -> None:
    """Record that this machine is initializing a device, and report if its disk becomes local as a result."""
    path = resolve_device(context.machine, device)
    if is_block_device(context.machine, path) and claim_disk(context.sim, context.node, path):
        report_local_disk(context, get_parent_disk(path))


class TableEditor:
    """An editor that holds the unwritten changes to a disk's partition table."""

    def __init__(self, context: MachineContext, program: str, device: str) -> None:
        self.context, self.program = context, program
        self.disk = resolve_device(context.machine, device)
        if not is_block_device(context.machine, self.disk):
            hint = explain_missing_disk(context.machine, device)
            raise CommandUsageError(f"{program}: cannot open {device}: No such file or directory{hint}")
        if self.disk not in DISKS:
            raise Unsupported(f"{program} on {device}; only {', '.join(DISKS)} can be partitioned")
        self.size = DISKS[self.disk]
        self.table = context.sim.storage.get_table(context.node, self.disk)
        self._is_claimed = False

    def prepare(self) -> None:
        """Claim the disk before the first change."""
        if not self._is_claimed:
            claim_device(self.context, self.disk)
            self.table = read_used_table(self.context.sim, self.context.node, self.disk)
            self._is_claimed = True

    @property
    def next_number(self) -> int:
        """The lowest unused partition number."""
        used = {part.number for part in self.table.partitions}
        return min(set(range(1, len(used) + 2)) - used)

    @property
    def next_start(self) -> int:
        """The end of the last partition, in MiB."""
        return max((part.start + part.size for part in self.table.partitions), default=1)

    def add_sectors(self, number: int, first: str, last: str) -> None:
        """Add a partition between two fdisk positions, such as ``2048`` and ``+1G``. Use "" for the default."""

        def convert(text: str) -> int:
            return _parse_position(re.sub("(?i)([kmg])b?$", r"\1ib", text.lstrip("+")), self.size, "s")

        start = convert(first) + self.next_start * first.startswith("+") if first else self.next_start
        self.add(number, start, convert(last or "100%") + start * last.startswith("+"))

    def add(self, number: int, start: int, end: int) -> None:
        """Add a partition from `start` to `end`, in MiB."""
        start = max(start, 1)
        overlaps = any(start < part.start + part.size and part.start < end for part in self.table.partitions)
        if overlaps or not start < end <= self.size or any(part.number == number for part in self.table.partitions):
            raise CommandUsageError(f"{self.program}: the partition does not fit into the free space on {self.disk}")
        parts = sorted([*self.table.partitions, Partition(number, start, end - start)], key=lambda part: part.number)
        self.table = PartitionTable(self.table.label or "msdos", tuple(parts))

    def change(self, number: str, *, lvm: bool | None) -> None:
        """Set the LVM flag of a partition, or delete the partition if `lvm` is None."""
        if number not in [str(part.number) for part in self.table.partitions]:
            raise CommandUsageError(f"{self.program}: Partition {number} does not exist.")
        parts = (
            replace(part, lvm=bool(lvm)) if str(part.number) == number else part
            for part in self.table.partitions
            if str(part.number) != number or lvm is not None
        )
        self.table = replace(self.table, partitions=tuple(parts))

    def write(self) -> None:
        """Write the table, unless that would remove a partition that is in use."""
        sim, node = self.context.sim, self.context.node
        kept = {(part.number, part.start) for part in self.table.partitions}
        for path, part in sim.storage.list_partitions(node, self.disk).items():
            if (part.number, part.start) not in kept and is_in_use(sim, node, path):
                raise CommandUsageError(f"{self.program}: Partition(s) on {self.disk} are being used.")
        if self._is_claimed:
            write_table(sim, node, self.disk, self.table)


def _parse_position(text: str, size: int, unit: str) -> int:
    """Convert a position such as ``50%``, ``1GiB`` or ``-1`` to MiB from the start of a disk of `size` MiB."""
    match = _POSITION.fullmatch(text)
    if not match:
        raise CommandUsageError(f"Error: Invalid number: {text}")
    unit = (match[2] or unit).lower()
    factor = size / 100 if unit == "%" else _UNITS.get(unit, _UNITS.get(f"{unit}b", 10**6)) / _MIB
    position = round(float(match[1]) * factor)
    return size + position if text.startswith("-") else position


def _format_decimal(mib: int) -> str:
    size = mib * _MIB
    if size >= 1e10:
        return f"{size / 1e9:.1f}GB"
    return f"{size / 1e6:.0f}MB" if size >= 1e7 else f"{size / 1e3:.0f}kB"


def _format_parted_table(editor: TableEditor) -> str:
    lines = [
        f"Disk {editor.disk}: {_format_decimal(editor.size)}",
        f"Partition Table: {editor.table.label or 'unknown'}",
    ]
    lines += ["", "Number  Start   End     Size    Flags"]
    for part in editor.table.partitions:
        sizes = "".join(f"{_format_decimal(mib):<8}" for mib in (part.start, part.start + part.size, part.size))
        lines.append(f"{part.number:>2}      {sizes}{'lvm' if part.lvm else ''}".rstrip())
    return "\n".join(lines) + "\n\n"


def _run_parted_commands(editor: TableEditor, words: list[str]) -> None:
    """Run a sequence of parted commands, each of which takes effect at once."""

    def take() -> str:
        if not words:
            raise Unsupported("parted's prompts for missing arguments; pass them on the command line")
        return words.pop(0)

    unit = "mb"
    while words:
        verb = take()
        if verb in ("mklabel", "mktable", "mkpart", "rm", "set"):
            editor.prepare()
        match verb:
            case "mklabel" | "mktable":
                editor.table = PartitionTable(take())
            case "mkpart":
                while not _POSITION.fullmatch(start := take()):
                    if start in ("extended", "logical"):
                        raise Unsupported(f"{start} partitions")
                editor.add(editor.next_number, *(_parse_position(text, editor.size, unit) for text in (start, take())))
            case "rm":
                editor.change(take(), lvm=None)
            case "set":
                editor.change(take(), lvm=(take(), take()) == ("lvm", "on"))
            case "unit":
                unit = take()
            case "print" | "p":
                editor.context.out(_format_parted_table(editor))
            case "free" | "quit" | "q":
                pass
            case _:
                raise Unsupported(f"parted {verb}")
        editor.write()


@command("parted")
def parted(context: MachineContext, arguments: list[str]) -> int:
    """List or edit partition tables with the commands mklabel, mkpart, set, rm and print."""
    parsed = getopt("parted", arguments, "l", ("list",), ignored="s script a= align=")
    if parsed.has("l", "list"):
        context.out("".join(_format_parted_table(TableEditor(context, "parted", disk)) for disk in DISKS))
        return 0
    device, *words = parsed.operands or [next(iter(DISKS))]
    editor, ask = TableEditor(context, "parted", device), read_answers(context)
    if words:
        _run_parted_commands(editor, " ".join(words).split())
        return 0
    if not _has_input(context):
        return _partition_whole_disk(editor)
    while (line := ask("(parted) ")) is not None and line.strip() not in ("quit", "q"):
        _run_parted_commands(editor, line.split())
    return 0


def _has_input(context: MachineContext) -> bool:
    return bool(context.stdin) or context.terminal is not None


def _partition_whole_disk(editor: TableEditor, label: str = "msdos") -> int:
    """Create one partition on a blank disk, as a substitute for an interactive dialog."""
    context = editor.context
    editor.prepare()
    if editor.table.partitions or read_volume(context.sim, context.node, editor.disk).fstype:
        raise Unsupported(
            f"the dialog of {editor.program} for a disk that is not blank; use parted -s, or the Board's Terminal"
        )
    editor.table = PartitionTable(editor.table.label or label)
    editor.add_sectors(1, "", "")
    editor.write()
    context.report_notice("one-partition", program=editor.program, disk=editor.disk)
    return 0


def _format_binary(mib: int, *, long: bool = False) -> str:
    number, unit = (f"{mib / 1024:.1f}".removesuffix(".0"), "G") if mib >= 1024 else (str(mib), "M")
    return f"{number} {unit}iB" if long else number + unit


def _format_fdisk_table(editor: TableEditor) -> str:
    size = editor.size
    lines = [
        f"Disk {editor.disk}: {_format_binary(size, long=True)}, {size * _MIB} bytes, {size * _SECTORS_PER_MIB} sectors"
    ]
    lines.append("Units: sectors of 1 * 512 = 512 bytes")
    if editor.table.label:
        lines.append(f"Disklabel type: {editor.table.label.replace('msdos', 'dos')}")
    if editor.table.partitions:
        lines += ["", f"{'Device':<9} {'Start':>9} {'End':>9} {'Sectors':>9}  Size Type"]
    for part in editor.table.partitions:
        first, count = part.start * _SECTORS_PER_MIB, part.size * _SECTORS_PER_MIB
        extent = f"{first:>9} {first + count - 1:>9} {count:>9} {_format_binary(part.size):>5}"
        lines.append(f"{editor.disk}{part.number} {extent} Linux{' LVM' if part.lvm else ''}")
    return "\n".join(lines) + "\n\n"


def _parse_number(text: str) -> int:
    if not re.fullmatch(r"[1-9][0-9]{0,2}", text):
        raise CommandUsageError("Value out of range.")
    return int(text)


def _ask_number(ask: Ask, prompt: str, default: int) -> int:
    return _parse_number((ask(f"{prompt} (default {default}): ") or "").strip() or str(default))


def _is_lvm_type(code: str | None) -> bool:
    return (code or "").strip().lower() in ("8e", "8e00", "lvm", "v")


def _confirm(editor: TableEditor, ask: Ask) -> bool:
    """Ask for the confirmation that gdisk, unlike fdisk, requires for a destructive command."""
    return editor.program != "gdisk" or (ask("Do you want to proceed? (Y/N): ") or "").lower().startswith("y")


def _add_partition(editor: TableEditor, ask: Ask) -> None:
    if editor.table.label != "gpt":
        editor.context.out("Partition type\n   p   primary\n   e   extended (container for logical partitions)\n")
        if (ask("Select (default p): ") or "").strip() == "e":
            raise Unsupported("extended partitions")
    number = _ask_number(ask, "Partition number", editor.next_number)
    first = (ask(f"First sector (default {editor.next_start * _SECTORS_PER_MIB}): ") or "").strip()
    last = (ask(f"Last sector or +size{{K,M,G}} (default {editor.size * _SECTORS_PER_MIB - 1}): ") or "").strip()
    code = ask("Hex code or GUID (Enter = 8300): ") if editor.program == "gdisk" else ""
    editor.add_sectors(number, first, last)
    editor.change(str(number), lvm=_is_lvm_type(code))
    size = _format_binary(next(part.size for part in editor.table.partitions if part.number == number), long=True)
    editor.context.out(f"\nCreated a new partition {number} of type 'Linux' and of size {size}.\n\n")


def _select_partition(editor: TableEditor, ask: Ask) -> str:
    numbers = [part.number for part in editor.table.partitions]
    if not numbers:
        raise CommandUsageError("No partition is defined yet!")
    return str(numbers[0] if len(numbers) == 1 else _ask_number(ask, "Partition number", numbers[-1]))


def _run_fdisk_command(editor: TableEditor, ask: Ask, letter: str) -> None:
    if letter in ("n", "d", "t", "g", "o"):
        editor.prepare()
    if editor.program == "gdisk":
        editor.table = replace(editor.table, label="gpt")
    match letter:
        case "n":
            _add_partition(editor, ask)
        case "d":
            editor.change(_select_partition(editor, ask), lvm=None)
        case "t":
            number = _select_partition(editor, ask)
            editor.change(number, lvm=_is_lvm_type(ask("Hex code or alias: ")))
        case "g" | "o":
            if _confirm(editor, ask):
                editor.table = PartitionTable("gpt" if letter == "g" or editor.program == "gdisk" else "msdos")
        case "p":
            editor.context.out(_format_fdisk_table(editor))
        case _ if letter:
            subject = f"the {editor.program} command {letter}"
            raise CommandUsageError(f"not simulated by hasim: {subject} (use d, n, o, p, q, t, w)")


def _list_tables(context: MachineContext, program: str, disks: list[str]) -> int:
    context.out("".join(_format_fdisk_table(TableEditor(context, program, disk)) for disk in disks or DISKS))
    return 0


def _open_disk(context: MachineContext, program: str, operands: list[str]) -> TableEditor:
    if len(operands) != 1:
        raise CommandUsageError(f"{program}: bad usage")
    return TableEditor(context, program, operands[0])


def _run_dialog(editor: TableEditor, label: str) -> int:
    """Run the command loop of fdisk or gdisk."""
    context, ask = editor.context, read_answers(editor.context)
    if not _has_input(context):
        return _partition_whole_disk(editor, label)
    while (line := ask("Command (m for help): ")) is not None and line.strip() != "q":
        if line.strip() not in ("w", "wq"):
            try:
                _run_fdisk_command(editor, ask, line.strip())
            except CommandUsageError as error:
                context.err(f"{error}\n")
        elif _confirm(editor, ask):
            editor.write()
            context.out(_GPT_WRITTEN if editor.program == "gdisk" else _WRITTEN)
            break
    return 0


@command("fdisk")
def fdisk(context: MachineContext, arguments: list[str]) -> int:
    """Edit a partition table with the commands d, g, n, o, p, q, t and w, or list tables with ``-l``."""
    parsed = getopt("fdisk", arguments, "l", ("list",), ignored="c u")
    if parsed.has("l", "list"):
        return _list_tables(context, "fdisk", parsed.operands)
    return _run_dialog(_open_disk(context, "fdisk", parsed.operands), "msdos")


@command("gdisk")
def run_gdisk(context: MachineContext, arguments: list[str]) -> int:
    """Edit a partition table with the commands d, n, o, p, q, t and w, or list it with ``-l``."""
    parsed = getopt("gdisk", arguments, "l")
    if "l" in parsed:
        return _list_tables(context, "gdisk", parsed.operands)
    return _run_dialog(_open_disk(context, "gdisk", parsed.operands), "gpt")


@command("cfdisk")
def run_cfdisk(context: MachineContext, arguments: list[str]) -> int:
    """Create one partition on a blank disk, without the full-screen dialog (``cfdisk DISK``)."""
    return _partition_whole_disk(_open_disk(context, "cfdisk", getopt("cfdisk", arguments, "").operands))


@command("sgdisk")
def run_sgdisk(context: MachineContext, arguments: list[str]) -> int:
    """Edit a GPT (``sgdisk [-Z] [-o] [-n NUMBER:START:END] [-t NUMBER:CODE] [-d NUMBER] [-p] DISK``)."""
    long = ("zap-all", "clear", "new=", "typecode=", "delete=", "print")
    parsed = getopt("sgdisk", arguments, "Zon:t:d:p", long, ignored="g mbrtogpt c= change-name=")
    editor, latest = _open_disk(context, "sgdisk", parsed.operands), 0
    for name, value in parsed.options:
        # 0 selects the default of a field.
        number, first, last = ("" if field == "0" else field for field in f"{value}::".split(":")[:3])
        if name in ("p", "print"):
            context.out(_format_fdisk_table(editor))
        elif name in ("Z", "zap-all", "o", "clear"):
            editor.prepare()
            editor.table = PartitionTable("gpt" if name in ("o", "clear") else "")
        elif name in ("n", "new"):
            editor.prepare()
            editor.table = replace(editor.table, label="gpt")
            latest = _parse_number(number or str(editor.next_number))
            editor.add_sectors(latest, first, last)
        elif name in ("t", "typecode", "d", "delete"):
            editor.prepare()
            editor.change(number or str(latest), lvm=_is_lvm_type(first) if name.startswith("t") else None)
    editor.write()
    context.out(_GPT_WRITTEN if any(name not in ("p", "print") for name, _ in parsed.options) else "")
    return 0


@command("sfdisk")
def run_sfdisk(context: MachineContext, arguments: list[str]) -> int:
    """Partition a disk from START,SIZE,TYPE or start=,size=,type= lines on standard input, or list with ``-l``."""
    parsed = getopt("sfdisk", arguments, "l", ("list",), ignored="f force q quiet", refused="d dump J json a append")
    if parsed.has("l", "list"):
        return _list_tables(context, "sfdisk", parsed.operands)
    editor = _open_disk(context, "sfdisk", parsed.operands)
    if not context.stdin:
        return _partition_whole_disk(editor)
    editor.prepare()
    editor.table = PartitionTable("msdos")
    for line in filter(None, (line.partition("#")[0].strip() for line in context.stdin.splitlines())):
        if header := re.fullmatch(r"([a-z-]+): *(\S+)", line):
            if header[1] == "label":
                editor.table = replace(editor.table, label="gpt" if header[2] == "gpt" else "msdos")
            continue
        named = dict(re.findall(r"(\w+)= *([^\s,]+)", line))
        fields = named or dict(zip(("start", "size", "type"), re.split(r" *[,;] *| +", line), strict=False))
        start, size, code = (fields.get(name, "").strip("+-") for name in ("start", "size", "type"))
        if code.lower() in ("5", "e", "ex", "extended"):
            raise Unsupported("extended partitions")
        number = editor.next_number
        editor.add_sectors(number, start, size and f"+{size}")
        editor.change(str(number), lvm=_is_lvm_type(code))
    editor.write()
    context.out(_format_fdisk_table(editor) + _WRITTEN)
    return 0
