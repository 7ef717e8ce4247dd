"""System information commands such as date, hostname, uname and uptime, and the ``logger`` command."""

import re

from hasim.core.cib import Dialect, Unsupported
from hasim.simulator.linux.filesystem import FileType, normalize_path
from hasim.simulator.linux.log import syslog
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.network.reachability import lookup_hosts_file
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import CommandUsageError, command, getopt
from hasim.simulator.linux.time_formats import DAYS, MONTHS, format_date, resolve_tz_variable, to_local_time


@command("date")
def date(context: MachineContext, arguments: list[str]) -> int:
    """Print the date and time (``date [-u] [+FORMAT] [-d @SECONDS]``)."""
    parsed = getopt("date", arguments, "ud:RIs:", ("utc", "date=", "iso-8601", "set="), refused="r=")
    if parsed.has("s", "set"):
        return context.report_no_effect(kind="clock")
    name = "UTC" if parsed.has("u", "utc") else resolve_tz_variable(context.environment.get("TZ", context.sim.timezone))
    date_spec = parsed.get_either("d", "date")
    if date_spec and not re.fullmatch(r"@\d+|now", date_spec):
        raise CommandUsageError(f"not simulated by hasim: the date {date_spec}", 3)
    epoch = float(date_spec[1:]) if date_spec.startswith("@") else context.now
    form = next((operand[1:] for operand in parsed.operands if operand.startswith("+")), "")
    if parsed.has("I", "iso-8601"):
        form = "%Y-%m-%d"
    if "R" in parsed:
        form = "%a, %d %b %Y %T %z"
    context.out((_strftime(form, epoch, name) if form else format_date(epoch, name)) + "\n")
    return 0


def _strftime(form: str, epoch: float, name: str) -> str:
    moment = to_local_time(epoch, name)
    special = {
        "s": str(int(epoch)), "a": DAYS[moment.weekday()],
        "b": MONTHS[moment.month - 1], "h": MONTHS[moment.month - 1],
        "e": f"{moment.day:2d}", "F": f"{moment:%Y-%m-%d}", "T": f"{moment:%H:%M:%S}", "R": f"{moment:%H:%M}",
        "D": f"{moment:%m/%d/%y}", "N": f"{round(epoch % 1 * 1e9):09d}",
        "Z": moment.tzname() or "", "n": "\n", "t": "\t",
        "c": f"{DAYS[moment.weekday()]} {MONTHS[moment.month - 1]} {moment.day:2d} {moment:%H:%M:%S} {moment.year}",
    }  # fmt: skip
    return re.sub(r"%(.)", lambda m: special.get(m[1], "%" if m[1] == "%" else moment.strftime(m[0])), form)


def _find_fqdn(context: MachineContext) -> str:
    """Return the node's name with its domain, from /etc/hostname or /etc/hosts."""
    lines = "\n".join(context.tree.read(path) for path in ("/etc/hostname", "/etc/hosts") if context.tree.is_file(path))
    return next((name for name in lines.split() if name.startswith(context.node + ".")), context.node)


def _set_hostname(context: MachineContext, name: str) -> int:
    """Accept the node's own name with any domain, or its alias in /etc/hosts. Raises Unsupported for other names."""
    is_alias = lookup_hosts_file(context.sim, context.node, name) == context.sim.network.addresses[context.node]
    if name.partition(".")[0] != context.node.partition(".")[0] and not is_alias:
        raise Unsupported(f"renaming {context.node} to {name} (choose the names with Session(nodes=[...]))")
    context.files.write("/etc/hostname", name + "\n")
    return 0 if name == context.node else context.report_no_effect(context.node, kind="hostname")


@command("hostname")
def hostname(context: MachineContext, arguments: list[str]) -> int:
    """Print or set the host name (``hostname [-s|-f|-d|-i|-I] | NAME``)."""
    parsed = getopt("hostname", arguments, "sfdiI", ("short", "fqdn", "long"))
    if parsed.operands:
        return _set_hostname(context, parsed.operands[0])
    fqdn = _find_fqdn(context)
    answers = {"s": context.node.partition(".")[0], "f": fqdn, "l": fqdn, "d": fqdn.partition(".")[2]}
    answers |= {"i": context.sim.network.addresses[context.node], "I": " ".join(context.machine.addresses) + " "}
    context.out((answers[parsed.options[-1][0][0]] if parsed.options else context.node) + "\n")
    return 0


@command("hostnamectl")
def hostnamectl(context: MachineContext, arguments: list[str]) -> int:
    """Show or set the host name (``hostnamectl [status | hostname [NAME] | set-hostname NAME]``)."""
    parsed = getopt("hostnamectl", arguments, "", ("static",), ignored="transient")
    verb, *names = parsed.operands or ["status"]
    if verb in ("hostname", "set-hostname") and len(names) == 1:
        return _set_hostname(context, names[0])
    if verb not in ("status", "hostname"):
        raise Unsupported(f"hostnamectl {' '.join(parsed.operands)}")
    static = context.tree.read("/etc/hostname").strip()
    context.out(f"{static}\n" if verb == "hostname" or "static" in parsed else f"   Static hostname: {static}\n")
    return 0


@command("timedatectl")
def timedatectl(context: MachineContext, arguments: list[str]) -> int:
    """Show the time settings, or set the time zone or NTP. All nodes share one clock and one time zone."""
    if arguments[:1] in (["set-timezone"], ["set-ntp"], ["set-local-rtc"]):
        return context.report_no_effect(f"timedatectl {arguments[0]}")
    if arguments not in ([], ["status"]):
        raise Unsupported(f"timedatectl {arguments[0]}")
    moment = to_local_time(context.now, context.sim.timezone)
    context.out(f"      Local time: {DAYS[moment.weekday()]} {moment:%Y-%m-%d %H:%M:%S} {moment.tzname()}\n")
    context.out(f"       Time zone: {context.sim.timezone} ({moment.tzname()}, {moment:%z})\n")
    return 0


_KERNELS = {"1.1": "3.10.0-1127.el7.x86_64", "2.1": "5.14.0-162.el9.x86_64", "3.0": "6.12.0-55.el10.x86_64"}


def get_kernel_release(machine: Machine) -> str:
    """Return the version of the machine's kernel, as ``uname -r`` prints it."""
    return machine.os.kernel or _KERNELS[machine.dialect]


@command("uname")
def uname(context: MachineContext, arguments: list[str]) -> int:
    """Print system information (``uname [-snrma]``)."""
    parsed = getopt("uname", arguments, "snrvmpioa", ("all",))
    values = {
        "s": "Linux",
        "n": context.node,
        "r": get_kernel_release(context.machine),
        "v": "#1 SMP",
        "m": "x86_64",
        "p": "x86_64",
        "i": "x86_64",
        "o": "GNU/Linux",
    }
    selected = list(values) if parsed.has("a", "all") else [field for field in values if field in parsed] or ["s"]
    context.out(" ".join(values[field] for field in selected) + "\n")
    return 0


@command("which")
def which(context: MachineContext, arguments: list[str]) -> int:
    """Print the paths of programs (``which NAME...``)."""
    status = 0
    path = context.environment.get("PATH", "")
    for name in getopt("which", arguments, "", refused="a").operands:
        candidates = [name] if "/" in name else [f"{folder}/{name}" for folder in path.split(":")]
        executable = next((candidate for candidate in candidates if _is_executable(context, candidate)), None)
        if executable:
            context.out(executable + "\n")
        else:
            context.err(f"/usr/bin/which: no {name} in ({path})\n")
            status = 1
    return status


def _is_executable(context: MachineContext, path: str) -> bool:
    entry = context.tree.find(normalize_path(path, context.cwd))
    return entry is not None and entry.kind is FileType.FILE and bool(entry.mode & 0o111)


@command("uptime")
def uptime(context: MachineContext, arguments: list[str]) -> int:
    """Print how long the machine has been running."""
    if arguments:
        raise Unsupported(f"uptime {' '.join(arguments)}")
    minutes = (context.sim.time - context.machine.booted) // 60_000
    up = f"{minutes // 60}:{minutes % 60:02d}" if minutes >= 60 else f"{minutes} min"
    moment = to_local_time(context.now, context.sim.timezone)
    context.out(f" {moment:%H:%M:%S} up {up},  1 user,  load average: 0.00, 0.01, 0.05\n")
    return 0


_MEMORY = {"Mem:": (1014756, 178216, 617900, 6832, 218640, 686108), "Swap:": (2097148, 0, 2097148)}
"""The fixed memory figures that ``free`` reports, in KiB: total, used, free, shared, buff/cache and available."""
_UNITS = {"b": 1, "k": 2**10, "m": 2**20, "g": 2**30}


@command("free")
def free(context: MachineContext, arguments: list[str]) -> int:
    """Print the memory usage (``free [-b|-k|-m|-g|-h]``)."""
    parsed = getopt("free", arguments, "bkmgh", ("bytes", "kibi", "mebi", "gibi", "human"))
    unit = parsed.options[-1][0] if parsed.options else "k"
    heads = ("total", "used", "free", "shared", "buff/cache", "available")
    margin = 7 if context.dialect.has_centos_7_programs else 8
    context.out(" " * margin + "".join(f"{head:>12}" for head in heads) + "\n")
    for name, values in _MEMORY.items():
        shown = [_format_bytes(value * 1024, unit[0], context.dialect) for value in values]
        context.out(f"{name:{margin}}" + "".join(f"{text:>12}" for text in shown) + "\n")
    return 0


def _format_bytes(size: int, unit: str, dialect: Dialect) -> str:
    """Format a byte count in the given unit, rounded down.

    The unit "h" selects the largest unit in which the number is at least 1.
    """
    if unit != "h":
        return str(size // _UNITS[unit])
    last = "" if dialect.has_centos_7_programs else "i"
    for letter in "gmk":
        amount = size / _UNITS[letter]
        if amount >= 1:
            return f"{amount:.1f}{letter.upper()}{last}" if amount < 10 else f"{int(amount)}{letter.upper()}{last}"
    return f"{size}B"


@command("logger")
def logger(context: MachineContext, arguments: list[str]) -> int:
    """Write a message to the system log (``logger [-t TAG] TEXT...``)."""
    parsed = getopt("logger", arguments, "t:", ("tag=",), ignored="p= priority=", refused="i s")
    tag = parsed.get_either("t", "tag", default=context.user)
    syslog(context.sim, context.node, tag, " ".join(parsed.operands) or context.stdin.strip())
    return 0
