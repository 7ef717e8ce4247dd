"""The ``journalctl`` command, which prints a machine's journal, optionally filtered by boot, unit, time or content."""

import re
from hashlib import md5
from itertools import groupby
from operator import itemgetter

from hasim.core.cib import Unsupported, is_number
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import CommandUsageError, ParsedOptions, command, getopt, split_lines
from hasim.simulator.linux.programs.system.timespec import parse_log_time, parse_timespec
from hasim.simulator.linux.services import systemd
from hasim.simulator.linux.services.unitfile import UnitFile, normalize_unit_name
from hasim.simulator.linux.time_formats import format_systemd_time

_LONG = (
    "unit=",
    "lines=",
    "follow",
    "reverse",
    "boot?",
    "list-boots",
    "since=",
    "until=",
    "quiet",
    "grep=",
    "identifier=",
    "priority=",
)
_IGNORED_OPTIONS = "x catalog e pager-end a all l full no-pager"
_REFUSED = "k dmesg o= output="
_BOOT_DESCRIPTOR = re.compile(r"all|[0-9a-f]{32}|[+-]?[0-9]{1,9}")
_PRIORITIES = ("emerg", "alert", "crit", "err", "warning", "notice", "info", "debug")


@command("journalctl")
def journalctl(context: MachineContext, arguments: list[str]) -> int:
    """Print the journal."""
    arguments = _attach_boot_descriptors(arguments)
    parsed = getopt("journalctl", arguments, "u:n:frbqS:U:g:p:t:", _LONG, ignored=_IGNORED_OPTIONS, refused=_REFUSED)
    if parsed.operands:
        raise Unsupported(f"the journal match {parsed.operands[0]} (use -u, -t or grep)")
    boots, is_quiet = _split_journal(context.machine), parsed.has("q", "quiet")
    if "list-boots" in parsed:
        context.out(_format_boot_list(context, boots, is_quiet))
        return 0
    entries = [
        (boot_id, line)
        for boot_id in _select_boots(context, parsed, list(boots))
        for line in _filter_by_content(
            parsed, _filter_by_unit(context, parsed, _filter_by_time(context, parsed, boots[boot_id]))
        )
    ]
    count = parsed.get("n") or parsed.get("lines") or ("10" if parsed.has("f", "follow") else "")
    if is_number(count):
        entries = entries[len(entries) - min(int(count[:9]), len(entries)) :]
    known = len(context.machine.journal)

    def render(later: MachineContext) -> None:
        if later.dialect.has_systemd_219 and not is_quiet:
            later.out(f"-- Logs begin at {format_systemd_time(later.sim.start, later.sim.timezone)}. --\n")
        added = _filter_by_unit(later, parsed, split_lines(str(later.machine.journal)[known:]))
        later.out("".join(f"{line}\n" for line in (*(line for _, line in entries), *_filter_by_content(parsed, added))))

    if parsed.has("f", "follow"):
        context.follow(render)
    _print_entries(context, entries[::-1] if parsed.has("r", "reverse") else entries, is_quiet)
    return 0


def _print_entries(context: MachineContext, entries: list[tuple[str, str]], is_quiet: bool) -> None:
    """Print (boot ID, line) pairs, with a separator between boots."""
    if context.dialect.has_systemd_219 and not is_quiet:
        start, end = (format_systemd_time(t, context.sim.timezone) for t in (context.sim.start, context.now))
        context.out(f"-- Logs begin at {start}, end at {end}. --\n")
    if not entries and not is_quiet:
        context.out("-- No entries --\n")
    groups = groupby(entries, key=itemgetter(0))
    for index, (boot_id, group) in enumerate(groups):
        if index and not is_quiet:
            context.out("-- Reboot --\n" if context.dialect.has_systemd_219 else f"-- Boot {boot_id} --\n")
        context.out("".join(f"{line}\n" for _, line in group))


def _attach_boot_descriptors(arguments: list[str]) -> list[str]:
    """Rewrite ``-b -1``, ``-b-1`` and ``-xb -1`` with ``--boot=-1``, because the value of ``-b`` is optional."""
    words, rest = [], list(arguments)
    while rest:
        word = rest.pop(0)
        if match := re.fullmatch(r"--boot|-([xealfrq]*)b(.*)", word):
            value = match[2] or (rest.pop(0) if rest and _BOOT_DESCRIPTOR.fullmatch(rest[0]) else "0")
            words += [*([f"-{match[1]}"] if match[1] else []), f"--boot={value}"]
        else:
            words.append(word)
    return words


def _split_journal(machine: Machine) -> dict[str, list[str]]:
    """Return the lines of the journal by boot ID, oldest first."""
    text = str(machine.journal)
    ends = [*(boot.journal_offset for boot in machine.boots[1:]), len(text)]
    ids = (md5(f"{machine.name} {boot.time}".encode(), usedforsecurity=False).hexdigest() for boot in machine.boots)
    return {
        boot_id: split_lines(text[boot.journal_offset : end])
        for boot_id, boot, end in zip(ids, machine.boots, ends, strict=True)
    }


def _select_boots(context: MachineContext, parsed: ParsedOptions, ids: list[str]) -> list[str]:
    """Return the IDs that --boot selects. A positive offset counts from the first boot, and any other from the last."""
    value = parsed.get("boot", "all") or "0"
    if not _BOOT_DESCRIPTOR.fullmatch(value):
        raise CommandUsageError(f"Failed to parse boot descriptor '{value}'")
    if value == "all":
        return ids
    if value in ids:
        return [value]
    if len(value) < len(ids[0]):
        offset = int(value)
        if -len(ids) < offset <= len(ids):
            return [ids[offset - 1]]
        value = f"{offset:+d}"
    if context.dialect.has_systemd_219:
        raise CommandUsageError(f"Failed to look up boot {value}: No such boot ID in journal")
    raise CommandUsageError(f"Data from the specified boot ({value}) is not available: No such boot ID in journal")


def _format_boot_list(context: MachineContext, boots: dict[str, list[str]], is_quiet: bool) -> str:
    """Format the offset, the ID, and the times of the first and last entries of each boot."""
    is_old, timezone, rows = context.dialect.has_systemd_219, context.sim.timezone, []
    has_header = not (is_old or is_quiet)
    width = max(len(str(1 - len(boots))), 3 if has_header else 0)
    for index, (boot, (boot_id, lines)) in enumerate(zip(context.machine.boots, boots.items(), strict=True), 1):
        start = context.sim.start + boot.time // 1000
        end = parse_log_time(lines[-1], context.now, timezone) if lines else start
        first, last = format_systemd_time(start, timezone), format_systemd_time(end, timezone)
        rows.append(f"{index - len(boots):{width}} {boot_id} {first}{'—' if is_old else ' '}{last}\n")
    header = f"{'IDX':>{width}} {'BOOT ID':32} {'FIRST ENTRY':{len(first)}} LAST ENTRY\n"
    return header * has_header + "".join(rows)


def _filter_by_unit(context: MachineContext, parsed: ParsedOptions, lines: list[str]) -> list[str]:
    """Filter lines by --unit."""
    names = [normalize_unit_name(name) for name in (*parsed.get_all("u"), *parsed.get_all("unit"))]
    if not names:
        return lines
    unit_files = [systemd.get_unit_file(context.machine, name) for name in names]
    unit_lines = {line for unit in unit_files if unit for line in filter_unit_lines(context, unit)}
    return [line for line in lines if line in unit_lines]


def _filter_by_content(parsed: ParsedOptions, lines: list[str]) -> list[str]:
    """Filter lines by --identifier, --grep and --priority. A message without a severity label has the priority info."""
    if tags := (*parsed.get_all("t"), *parsed.get_all("identifier")):
        lines = [line for line in lines if re.split(r"[\[:]", line.split(" ", 4)[-1])[0] in tags]
    if text := parsed.get_either("g", "grep"):
        if not re.fullmatch(r"[\w |:-]+", text):
            raise Unsupported("journalctl --grep with a regular expression (use grep)")
        lines = [line for line in lines if re.search(text, line, re.IGNORECASE if text.islower() else 0)]
    if level := parsed.get_either("p", "priority"):
        if level not in (*_PRIORITIES, *"01234567"):
            raise Unsupported(f"journalctl --priority={level}")
        shown = _PRIORITIES[: 1 + (int(level) if is_number(level) else _PRIORITIES.index(level))]
        labels = (re.search(r":\s+(crit|err|warning|notice)(?:or)?: ", line) for line in lines)
        lines = [line for line, label in zip(lines, labels, strict=True) if (label[1] if label else "info") in shown]
    return lines


def _filter_by_time(context: MachineContext, parsed: ParsedOptions, lines: list[str]) -> list[str]:
    """Filter lines by --since and --until."""
    since = _parse_time(context, parsed.get_either("S", "since"))
    until = _parse_time(context, parsed.get_either("U", "until"))
    if since is None and until is None:
        return lines
    early, late = since or 0, context.now if until is None else until
    times = (parse_log_time(line, context.now, context.sim.timezone) for line in lines)
    return [line for line, time in zip(lines, times, strict=True) if int(early) <= time <= late]


def _parse_time(context: MachineContext, text: str) -> float | None:
    if not text:
        return None
    timestamp = parse_timespec(text, context.now, context.sim.timezone)
    if timestamp is None:
        raise CommandUsageError(f"Failed to parse timestamp: {text}")
    return timestamp


def filter_unit_lines(context: MachineContext, unit: UnitFile) -> list[str]:
    """Return the journal lines from a unit's programs, and systemd's messages about the unit."""
    stem = unit.name.rpartition(".")[0]
    programs = {stem, *(exec_start.path.rpartition("/")[2] for exec_start in unit.get_commands("ExecStart"))}
    if stem == "pacemaker":
        programs |= {"attrd", "cib", "crmd", "lrmd", "pengine", "stonith-ng", "stonithd"}
    return [line for line in split_lines(str(context.machine.journal)) if _is_about_unit(line, unit, programs)]


def _is_about_unit(line: str, unit: UnitFile, programs: set[str]) -> bool:
    fields = line.split(" ", 5)
    sender = fields[4].rstrip(":").partition("[")[0] if len(fields) > 5 else ""
    if sender == "systemd":
        return unit.name in line or unit.description in line
    return sender in programs or (unit.name == "pacemaker.service" and sender.startswith("pacemaker"))


@command("tailf")
def tailf(context: MachineContext, arguments: list[str]) -> int:
    """Run ``tail -f`` (``tailf FILE``)."""
    return context.execute(["tail", "-f", *arguments], "")
