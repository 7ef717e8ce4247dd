"""Process commands: ps, pidof, pgrep, pkill, kill and killall."""

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace

from hasim.core.cib import Unsupported, is_number
from hasim.simulator.linux.events import FreezeRequested
from hasim.simulator.linux.process import SIGNALS, STOP, TERM, Process
from hasim.simulator.linux.process import kill as send
from hasim.simulator.linux.program_notes import SentSignal
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import (
    CommandUsageError,
    ParsedOptions,
    command,
    getopt,
    resolve_operand,
)
from hasim.simulator.linux.time_formats import to_local_time

_NAMES = {number: name for name, number in SIGNALS.items()}


def _list_processes(context: MachineContext) -> list[Process]:
    return sorted(context.machine.processes.by_pid.values(), key=lambda process: process.pid)


_HEADINGS = {
    "pid": "  PID", "ppid": " PPID", "user": "USER    ", "comm": "COMMAND", "args": "COMMAND", "cmd": "CMD",
    "etime": "    ELAPSED",
    "etimes": "ELAPSED", "stat": "STAT", "tty": "TT      ", "time": "    TIME", "lstart": "                 STARTED",
}  # fmt: skip


_COMM_LENGTH = 15
"""The length to which the kernel truncates a process name."""


@command("ps")
def ps(context: MachineContext, arguments: list[str]) -> int:
    """List processes (``ps [aux | axf | -ef | -eo LIST | -C NAME | -p LIST]``).

    Without options, nothing is listed, because the shell's processes are not simulated.
    """
    is_bsd = bool(arguments) and bool(re.fullmatch(r"[a-zA-Z]+|-\w*x\w*", arguments[0]))
    letters, columns, names, pids = _parse_ps_options(["-H" if word == "--forest" else word for word in arguments])
    chosen = _list_processes(context)
    if names:
        chosen = [process for process in chosen if process.name in names]
    elif pids:
        chosen = [process for process in chosen if str(process.pid) in pids]
    elif not set(letters) & set("aexA"):
        chosen = []
    if "H" in letters or (is_bsd and "f" in letters):
        chosen = _arrange_as_tree(chosen)
    if columns:
        _print_custom_format(context, chosen, columns)
    elif "u" in letters:
        _print_user_format(context, chosen)
    elif is_bsd:
        context.out("  PID TTY      STAT   TIME COMMAND\n")
        for process in chosen:
            context.out(f"{process.pid:5d} ?        {_state(process):<4}   0:00 {process.command}\n")
    elif set(letters) & set("fF"):
        _print_full_format(context, chosen)
    else:
        context.out("  PID TTY          TIME CMD\n")
        for process in chosen:
            context.out(f"{process.pid:5d} ?        00:00:00 {_comm(process)}\n")
    return 0 if chosen or not (names or pids) else 1


def _arrange_as_tree(processes: list[Process]) -> list[Process]:
    """Order processes so that children follow their parents, and prefix their commands with tree branches."""

    def visit(siblings: list[Process], indent: str | None) -> Iterator[Process]:
        for process in siblings:
            yield process if indent is None else replace(process, command=f"{indent} \\_ {process.command}")
            below = "" if indent is None else indent + ("    " if process is siblings[-1] else " |  ")
            yield from visit([child for child in processes if child.parent == process.pid != 1], below)

    parents = {process.pid for process in processes} - {1}
    return list(visit([process for process in processes if process.parent not in parents], None))


def _parse_ps_options(arguments: Sequence[str]) -> tuple[str, list[str], list[str], list[str]]:
    letters = ""
    columns: list[str] = []
    names: list[str] = []
    pids: list[str] = []
    words = list(arguments)
    while words:
        word = words.pop(0)
        match = re.fullmatch(r"-?([^oCp]*)([oCp]?)(.*)", word)
        if word.startswith("--") or match is None or not re.fullmatch("[a-zA-Z]*", match[1]):
            raise Unsupported(f"ps {word}")
        letters += match[1]
        if match[2]:
            value = match[3] or (words.pop(0) if words else "")
            {"o": columns, "C": names, "p": pids}[match[2]].extend(re.split(r"[,\s]+", value))
    return letters, columns, names, pids


def _comm(process: Process) -> str:
    """Return a process name truncated to the length that the kernel stores."""
    return process.name[:_COMM_LENGTH]


def _state(process: Process) -> str:
    if process.stopped:
        return "T"
    return "Ss" if process.parent == 1 else "S"


def _format_start_time(context: MachineContext, process: Process) -> str:
    moment = to_local_time(context.sim.start + process.started / 1000, context.sim.timezone)
    return f"{moment:%H:%M}"


def _print_user_format(context: MachineContext, chosen: list[Process]) -> None:
    context.out("USER       PID %CPU %MEM    VSZ   RSS TTY      STAT START   TIME COMMAND\n")
    for process in chosen:
        head = (
            f"{_format_user(process):<8} {process.pid:5d}  0.0  0.3 {120000 + process.pid * 4:6d} {6000:5d} ?        "
        )
        context.out(f"{head}{_state(process):<4} {_format_start_time(context, process)}   0:00 {process.command}\n")


def _print_full_format(context: MachineContext, chosen: list[Process]) -> None:
    context.out("UID        PID  PPID  C STIME TTY          TIME CMD\n")
    for process in chosen:
        started = _format_start_time(context, process)
        head = f"{_format_user(process):<8} {process.pid:5d} {process.parent:5d}  0 {started} ?"
        context.out(f"{head}        00:00:00 {process.command}\n")


def _format_user(process: Process) -> str:
    """Format a process's user name as ps does, truncating a name over eight characters and appending ``+``."""
    return process.user if len(process.user) <= 8 else process.user[:7] + "+"


def _print_custom_format(context: MachineContext, chosen: list[Process], columns: list[str]) -> None:
    names = [column.partition("=")[0] for column in columns]
    unknown = [name for name in names if name not in _HEADINGS]
    if unknown:
        raise Unsupported(f"ps -o {unknown[0]}")
    titles = [column.partition("=")[2] if "=" in column else _HEADINGS[column] for column in columns]
    if any(titles):
        context.out(" ".join(titles) + "\n")
    for process in chosen:
        context.out(" ".join(_format_cell(context, process, name) for name in names).rstrip() + "\n")


def _format_cell(context: MachineContext, process: Process, name: str) -> str:
    seconds = (context.sim.time - process.started) // 1000
    elapsed = f"{seconds // 60 % 60:02d}:{seconds % 60:02d}"
    if seconds >= 3600:
        elapsed = f"{seconds // 3600:02d}:{elapsed}"
    values = {
        "pid": f"{process.pid:5d}", "ppid": f"{process.parent:5d}", "user": f"{_format_user(process):<8}",
        "comm": f"{_comm(process):<15}",
        "args": process.command, "cmd": process.command, "etime": f"{elapsed:>11}", "etimes": f"{seconds:7d}",
        "stat": f"{_state(process):<4}", "tty": "?       ", "time": "00:00:00",
        "lstart": context.format_ctime(context.sim.start + process.started / 1000),
    }  # fmt: skip
    return values[name]


@command("pidof")
def pidof(context: MachineContext, arguments: list[str]) -> int:
    """List process IDs, newest first (``pidof [-s] NAME...``)."""
    parsed = getopt("pidof", arguments, "so:", ignored="x c")
    names = {operand.rpartition("/")[2] for operand in parsed.operands}
    pids = [str(process.pid) for process in reversed(_list_processes(context)) if process.name in names]
    omitted = {pid for value in parsed.get_all("o") for pid in value.split(",")}
    pids = [pid for pid in pids if pid not in omitted]
    if pids:
        context.out(" ".join(pids[:1] if "s" in parsed else pids) + "\n")
    return int(not pids)


def _read_pid_file(context: MachineContext, name: str, operand: str) -> int:
    path = resolve_operand(context, operand)
    match = re.match(r"\s*(\d{1,9})(\s|$)", context.tree.read(path)) if context.tree.is_file(path) else None
    if match is None:
        raise CommandUsageError(f"{name}: pidfile not valid\nTry `{name} --help' for more information.", 1)
    return int(match[1])


def _find_matching(context: MachineContext, name: str, parsed: ParsedOptions) -> list[Process]:
    pattern = _compile_pattern(context, name, parsed)
    pid_file = parsed.get("F") or parsed.get("pidfile")
    pid = _read_pid_file(context, name, pid_file) if pid_file else None
    matches = []
    for process in _list_processes(context):
        if pid is not None and process.pid != pid:
            continue
        text = process.command if parsed.has("f", "full") else _comm(process)
        hit = pattern.fullmatch(text) if parsed.has("x", "exact") else pattern.search(text)
        if bool(hit) == parsed.has("v") or (parsed.get("u") and process.user not in parsed.get("u").split(",")):
            continue
        if parsed.get("P") and str(process.parent) not in parsed.get("P").split(","):
            continue
        matches.append(process)
    if "n" in parsed:
        return matches[-1:]
    return matches[:1] if "o" in parsed else matches


def _compile_pattern(context: MachineContext, name: str, parsed: ParsedOptions) -> re.Pattern[str]:
    """Check the operands of pgrep or pkill, and return the pattern."""
    advice = f"Try `{name} --help' for more information."
    if not parsed.operands and not parsed.has("u", "P", "F", "pidfile"):
        raise CommandUsageError(f"{name}: no matching criteria specified\n{advice}", 2)
    if len(parsed.operands) > 1:
        raise CommandUsageError(f"{name}: only one pattern can be provided\n{advice}", 2)
    try:
        pattern = re.compile(parsed.operands[0] if parsed.operands else "")
    except re.error:
        raise CommandUsageError(f"{name}: invalid regular expression", 2) from None
    if (
        len(pattern.pattern) > _COMM_LENGTH
        and not parsed.has("f", "full")
        and not context.dialect.has_centos_7_programs
    ):
        context.err(
            f"{name}: pattern that searches for process name longer than {_COMM_LENGTH} characters will result in zero"
        )
        context.err(f" matches\nTry `{name} -f' option to match against the complete command line.\n")
    return pattern


@command("pgrep")
def pgrep(context: MachineContext, arguments: list[str]) -> int:
    """List matching processes (``pgrep [-flaxcvno] [-u USER] [-P PID] [-F PIDFILE] PATTERN``)."""
    parsed = getopt("pgrep", arguments, "flaxcvnou:P:d:F:", ("full", "exact", "pidfile="), status=2)
    matches = _find_matching(context, "pgrep", parsed)
    if "c" in parsed:
        context.out(f"{len(matches)}\n")
        return int(not matches)
    lines = []
    for process in matches:
        if "a" in parsed:
            text = f" {process.command}"
        elif "l" in parsed:
            text = f" {_comm(process)}"
        else:
            text = ""
        lines.append(f"{process.pid}{text}")
    if lines:
        context.out((parsed.get("d") or "\n").join(lines) + "\n")
    return int(not matches)


def _extract_signal(arguments: Sequence[str]) -> tuple[list[str], int | None]:
    """Extract a signal option such as ``-9`` or ``-s KILL``.

    Return the other arguments and the signal, which is None if it is unknown.
    """
    words, signal, rest = list(arguments), TERM, []
    while words:
        word = words.pop(0)
        if word in ("-s", "-n", "--signal") and words:
            signum = parse_signal(words.pop(0))
        elif re.fullmatch(r"-([^ -/:-~]+|(SIG)?[A-Z][A-Z0-9]+)", word) or (word[:1] == "-" and parse_signal(word[1:])):
            signum = parse_signal(word[1:])
        elif word.startswith("--signal="):
            signum = parse_signal(word.partition("=")[2])
        else:
            rest.append(word)
            continue
        if signum is None:
            return rest, None
        signal = signum
    return rest, signal


def parse_signal(text: str) -> int | None:
    """Parse a signal such as ``9``, ``KILL`` or ``SIGKILL``, or return None."""
    if is_number(text):
        return int(text) if int(text) in _NAMES or text == "0" else None
    return SIGNALS.get(text.upper().removeprefix("SIG"))


@command("pkill")
def pkill(context: MachineContext, arguments: list[str]) -> int:
    """Signal matching processes (``pkill [-SIGNAL] [-fxno] [-u USER] [-F PIDFILE] PATTERN``)."""
    rest, signal = _extract_signal(arguments)
    parsed = getopt("pkill", rest, "fxvnou:P:eF:", ("full", "exact", "pidfile="), status=2)
    if signal is None:
        raise CommandUsageError("pkill: unknown signal", 2)
    matches = _find_matching(context, "pkill", parsed)
    _check_freeze(context, matches, signal)
    for process in matches:
        _deliver(context, process.pid, signal)
        if "e" in parsed:
            context.out(f"{process.name} killed (pid {process.pid})\n")
    if not matches:
        _report_stubs(context)
    return int(not matches)


@command("killall")
def killall(context: MachineContext, arguments: list[str]) -> int:
    """Signal processes by name (``killall [-SIGNAL] [-q] NAME...``)."""
    rest, signal = _extract_signal(arguments)
    parsed = getopt("killall", rest, "qvw", ignored="e")
    if signal is None:
        raise CommandUsageError("killall: unknown signal; killall -l lists signals.", 1)
    _check_freeze(context, (process for process in _list_processes(context) if process.name in parsed.operands), signal)
    status = 0
    for name in parsed.operands:
        matches = [process for process in _list_processes(context) if process.name == name]
        for process in matches:
            _deliver(context, process.pid, signal)
            if "v" in parsed:
                context.err(f"Killed {name}({process.pid}) with signal {signal}\n")
        if "w" in parsed:
            pids = [process.pid for process in matches]
            context.wait_until(lambda pids=pids: not any(map(context.machine.find_process, pids)), _MAX_WAIT_SECONDS)  # type: ignore[misc]
        if not matches:
            status = 1
            if "q" not in parsed:
                context.err(f"{name}: no process found\n")
    if status and "q" not in parsed:
        _report_stubs(context)
    return status


def _report_stubs(context: MachineContext) -> None:
    """Name the processes of stubs, because the user may have meant the real program that one of them replaces."""
    names = {process.name for process in _list_processes(context) if "resource" in process.data}
    if names:
        context.report_notice("stub-processes", names=", ".join(sorted(names)))


def _check_freeze(context: MachineContext, targets: Iterable[Process], signal: int) -> None:
    """Raise Unsupported if the signal would freeze a process whose frozen state is not simulated."""
    if signal == STOP:
        names = tuple(dict.fromkeys(process.name for process in targets if process.pid != 1))
        context.sim.emit(FreezeRequested(names), context.node)


def _deliver(context: MachineContext, pid: int, signal: int) -> bool:
    """Send a signal to a process, and return whether the process exists. Process 1 ignores the signal."""
    process = context.machine.find_process(pid)
    if process is None:
        return False
    if pid != 1 and signal:
        context.notes.signals.append(SentSignal(signal, process.name, pid))
        send(context.sim, context.node, pid, signal)
        context.check_power()
    return True


_MAX_WAIT_SECONDS = 600.0
"""The number of seconds that ``killall -w`` waits. The real program would wait indefinitely."""
_KILL_USAGE = "kill: usage: kill [-s sigspec | -n signum | -sigspec] pid | jobspec ... or kill -l [sigspec]"


@command("kill")
def kill(context: MachineContext, arguments: list[str]) -> int:
    """Signal processes by ID (``kill [-SIGNAL] PID...``), or list the signals with ``-l``."""
    if arguments[:1] == ["-l"]:
        return _list_signals(context, arguments[1:])
    rest, signal = _extract_signal(arguments)
    if signal is None:
        wrong = next(argument for argument in arguments if argument.startswith("-"))
        raise CommandUsageError(f"-bash: kill: {wrong.lstrip('-')}: invalid signal specification")
    pids = [argument for argument in rest if argument != "--"]
    if not pids:
        raise CommandUsageError(_KILL_USAGE, 2)
    numbers = {text.lstrip("-0") for text in pids}
    _check_freeze(context, (process for process in _list_processes(context) if str(process.pid) in numbers), signal)
    status = 0
    for text in pids:
        if not re.fullmatch(r"-?\d+", text):
            context.err(f"-bash: kill: {text}: arguments must be process or job IDs\n")
            status = 1
        elif not _deliver(context, abs(int(text)), signal):
            context.err(f"-bash: kill: ({text}) - No such process\n")
            status = 1
    return status


def _list_signals(context: MachineContext, wanted: list[str]) -> int:
    if not wanted:
        rows = [f"{number:2d}) SIG{name}" for number, name in sorted(_NAMES.items())]
        context.out("".join("\t".join(rows[i : i + 5]) + "\n" for i in range(0, len(rows), 5)))
        return 0
    for text in wanted:
        number = int(text) & 127 if is_number(text) else 0
        context.out(f"{_NAMES.get(number, '') if number else SIGNALS.get(text.upper().removeprefix('SIG'), '')}\n")
    return 0
