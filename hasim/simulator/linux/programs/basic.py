"""Basic programs (echo, seq, sleep), program launchers (env, xargs, bash), and programs that need a terminal."""

import re
from decimal import Decimal, InvalidOperation

from hasim.core.cib import Unsupported
from hasim.simulator.linux.programs.editing import edit_file
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.printf import unescape
from hasim.simulator.linux.programs.program_base import (
    CommandUsageError,
    ParsedOptions,
    command,
    getopt,
    parse_integer,
    resolve_operand,
    split_lines,
)
from hasim.simulator.linux.shell.parser import parse_lines
from hasim.simulator.linux.shell.scripts import prepare_script
from hasim.simulator.linux.shell.state import CommandStreams, InputStream
from hasim.simulator.linux.shell.tty import TERMINAL_HINT
from hasim.simulator.linux.shell.word_parser import ShellSyntaxError
from hasim.util.execution_budget import measure_format, spend


@command("echo")
def echo(context: MachineContext, arguments: list[str]) -> int:
    """Print the arguments (``echo [-neE] [TEXT...]``)."""
    words, newline, escapes = list(arguments), True, False
    while words and re.fullmatch(r"-[neE]+", words[0]):
        letters = words.pop(0)
        newline = newline and "n" not in letters
        escapes = "e" in letters or (escapes and "E" not in letters)
    text = " ".join(words)
    if escapes:
        match = re.match(r"((?:[^\\]|\\[^c])*)\\c", text, re.DOTALL)
        newline = newline and match is None
        text = unescape(match[1] if match else text)
    context.out(text + ("\n" if newline else ""))
    return 0


@command("pwd")
def pwd(context: MachineContext, arguments: list[str]) -> int:
    """Print the working directory (``pwd [-P]``)."""
    context.out((context.tree.resolve(context.cwd) if "-P" in arguments else context.cwd) + "\n")
    return 0


@command("true")
def true(context: MachineContext, arguments: list[str]) -> int:
    """Exit with status 0."""
    return 0


@command("false")
def false(context: MachineContext, arguments: list[str]) -> int:
    """Exit with status 1."""
    return 1


@command("yes")
def yes(context: MachineContext, arguments: list[str]) -> int:
    """Print 24 lines, then stop (``yes [TEXT...]``)."""
    context.out(f"{' '.join(arguments) or 'y'}\n" * 24)
    return 0


@command("sleep")
def sleep(context: MachineContext, arguments: list[str]) -> int:
    """Advance simulated time (``sleep NUMBER[smhd]...``)."""
    context.wait(parse_sleep_arguments(arguments))
    return 0


def parse_sleep_arguments(arguments: list[str]) -> float:
    """Return the duration in seconds that the arguments of sleep add up to."""
    seconds = 0.0
    if not arguments:
        raise CommandUsageError("sleep: missing operand\nTry 'sleep --help' for more information.")
    for argument in arguments:
        duration = _FOREVER_SECONDS if argument in ("inf", "infinity") else _parse_seconds(argument)
        if duration is None:
            raise CommandUsageError(
                f"sleep: invalid time interval '{argument}'\nTry 'sleep --help' for more information."
            )
        seconds += duration
    return min(seconds, _FOREVER_SECONDS)


@command("nohup")
def nohup(context: MachineContext, arguments: list[str]) -> int:
    """Run the command (``nohup COMMAND...``). Terminal hangups are not simulated."""
    if not arguments:
        raise CommandUsageError("nohup: missing operand\nTry 'nohup --help' for more information.", 125)
    return context.execute(arguments, context.stdin)


@command("printenv")
def printenv(context: MachineContext, arguments: list[str]) -> int:
    """Print environment variables (``printenv [NAME...]``)."""
    names = getopt("printenv", arguments, "", refused="0 null", status=2).operands
    found = [context.environment[name] for name in names if name in context.environment]
    lines = found if names else [f"{name}={value}" for name, value in context.environment.items()]
    context.out("".join(f"{line}\n" for line in lines))
    return int(len(found) < len(names))


@command("env")
def env(context: MachineContext, arguments: list[str]) -> int:
    """Print the environment, or run a command in a modified environment (``env [NAME=VALUE...] [COMMAND...]``)."""
    words = getopt("env", arguments, "", status=125, permute=False).operands
    while words and "=" in words[0]:
        name, _, value = words.pop(0).partition("=")
        context.environment[name] = value
    if words:
        return context.execute(words, context.stdin)
    for name, value in context.environment.items():
        context.out(f"{name}={value}\n")
    return 0


_WATCH_WIDTH = 72
_FOREVER_SECONDS = 1e10
"""A duration in seconds beyond the end of simulated time."""
_UNITS = {"": 1, "s": 1, "m": 60, "h": 3600, "d": 86400}


def _parse_seconds(text: str) -> float | None:
    """Parse a time span such as ``90``, ``1.5m`` or ``2h`` into seconds, or return None."""
    match = re.fullmatch(r"(\d+(?:\.\d*)?|\.\d+)([smhd]?)", text)
    return float(match[1]) * _UNITS[match[2]] if match else None


@command("timeout")
def timeout(context: MachineContext, arguments: list[str]) -> int:
    """Run a command to completion (``timeout SECONDS COMMAND...``).

    Raises Unsupported if the command exceeded the limit, because it cannot be interrupted.
    """
    parsed = getopt("timeout", arguments, "", ignored="s= signal= k= kill-after=", permute=False)
    if len(parsed.operands) < 2:
        return 125
    limit = _parse_seconds(parsed.operands[0])
    if limit is None:
        raise CommandUsageError(f"timeout: invalid time interval '{parsed.operands[0]}'", 125)
    begin = context.now
    context.terminal = None  # With a terminal, a continuously updating program would never exit.
    status = context.execute(parsed.operands[1:], context.stdin)
    if limit and round(context.now - begin, 3) > limit:
        raise Unsupported(f"timeout interrupting a command (it ran for more than {parsed.operands[0]} and completed)")
    return status


@command("watch")
def watch(context: MachineContext, arguments: list[str]) -> int:
    """Run a command once (``watch [-n SECONDS] [-t] COMMAND...``). A terminal repeats it on copies of the world."""
    parsed = getopt(
        "watch", arguments, "n:t", ("interval=", "no-title"), ignored="c color d differences?", permute=False
    )
    given, text = parsed.get_either("n", "interval", default="2"), " ".join(parsed.operands)
    interval = _parse_seconds(given)
    if interval is None:
        raise CommandUsageError(f"watch: failed to parse argument: '{given}'")
    if not text:
        raise CommandUsageError("\nUsage:\n watch [options] command")

    def render(later: MachineContext) -> None:
        if not parsed.has("t", "no-title"):
            host = "" if later.dialect.has_centos_7_programs else f"{later.node}: "
            title, time = f"Every {interval:.1f}s: {text}  ", host + later.format_ctime(later.now)
            later.out(f"{title}{time.rjust(_WATCH_WIDTH - len(title))}\n\n")
        later.execute(["bash", "-c", text], "")

    context.follow(render, full_screen=True)
    return context.execute(["bash", "-c", text], "")


def _split_items(text: str) -> tuple[list[str], str]:
    """Split text into words, honoring quotes and backslashes. Also return an error for an unclosed quote, or ""."""
    items: list[str] = []
    for match in re.finditer(r"""(?:'[^'\n]*'|"[^"\n]*"|\\.|[^\s'"\\])+|['"]""", text, re.DOTALL):
        if text[match.end() : match.end() + 1] in ("'", '"') or match[0] in ("'", '"'):
            kind = "single" if "'" in (match[0], text[match.end() : match.end() + 1]) else "double"
            return items, f"unmatched {kind} quote; by default quotes are special to xargs unless you use the -0 option"
        items.append(re.sub(r"""'([^']*)'|"([^"]*)"|\\(.)""", lambda m: next(filter(None, m.groups()), ""), match[0]))
    return items, ""


@command("xargs")
def xargs(context: MachineContext, arguments: list[str]) -> int:
    """Run a command with arguments from standard input."""
    if arguments[:1] == ["-i"]:
        arguments = ["-I{}", *arguments[1:]]
    parsed = getopt("xargs", arguments, "n:rI:0td:L:", permute=False)
    words, fault = parsed.operands or ["echo"], ""
    if parsed.get("I"):
        runs = [[word.replace(parsed.get("I"), line) for word in words] for line in split_lines(context.stdin) if line]
    else:
        groups, fault = _group_items(parsed, context.stdin)
        runs = [[*words, *group] for group in groups]
    status = 0
    for run in runs:
        if "t" in parsed:
            context.err(" ".join(run) + "\n")
        status = 123 if context.execute(run, "") else status
    return context.fail(f"xargs: {fault}") if fault else status


def _group_items(parsed: ParsedOptions, text: str) -> tuple[list[list[str]], str]:
    """Return the arguments for each command that xargs runs, and the error that ended its input, if any."""
    fault = ""
    separator = "\0" if "0" in parsed else unescape(parsed.get("d"))
    if separator:
        items = text.removesuffix(separator).split(separator) if text else []
    else:
        items, fault = _split_items(text)
    if "L" in parsed:
        raise Unsupported("xargs -L")
    size = parse_integer("xargs", parsed.get("n") or str(len(items) or 1), "invalid number for -n option") or 1
    groups = [items[i : i + size] for i in range(0, len(items), size)]
    if fault:
        return groups[: len(items) // size], fault
    if not groups and "r" not in parsed:
        groups = [[]]
    return groups, ""


@command("bash")
def bash(context: MachineContext, arguments: list[str]) -> int:
    """Run a shell script (``bash [-enux] -c TEXT [NAME [ARGUMENT...]] | FILE [ARGUMENT...] | -s``)."""
    return _run_shell(context, arguments, is_posix=False)


@command("sh")
def sh(context: MachineContext, arguments: list[str]) -> int:
    """Run bash in POSIX mode (``sh ARGUMENT...``)."""
    return _run_shell(context, arguments, is_posix=True)


def _run_shell(context: MachineContext, arguments: list[str], *, is_posix: bool) -> int:
    parsed = getopt("bash", arguments, "c:exsun", ignored="l login i", status=2, permute=False)
    state = context.fresh_state(context.node)
    prepare_script(state, context.environment, context.cwd, is_posix=is_posix)
    operands = list(parsed.operands)
    if "c" in parsed:
        text, state.name = parsed.get("c"), operands.pop(0) if operands else "bash"
    elif operands and "s" not in parsed:
        state.name = operands.pop(0)
        try:
            text = context.tree.read(resolve_operand(context, state.name))
        except OSError as error:
            return context.fail(f"bash: {state.name}: {error.strerror}", 127)
    else:
        text, state.name = context.stdin, "bash"
    if "n" in parsed:
        try:
            list(parse_lines(text))
        except ShellSyntaxError as error:
            return context.fail(f"{state.name}: {error}", 2)
        return 0
    state.positional = operands
    state.options |= {
        name for letter, name in (("e", "errexit"), ("x", "xtrace"), ("u", "nounset")) if letter in parsed
    }
    stdin = context.stdin if "c" in parsed or (parsed.operands and "s" not in parsed) else ""
    streams = CommandStreams(InputStream(stdin, terminal=context.terminal), {1: context.out, 2: context.err})
    return context.run_text(context.node, text, state, streams)


@command("clear", "reset")
def clear(context: MachineContext, arguments: list[str]) -> int:
    """Clear the terminal, if there is one (``clear``, ``reset``)."""
    if context.terminal:
        context.terminal.clear()
    return 0


@command("nano")
def nano(context: MachineContext, arguments: list[str]) -> int:
    """Open each file in the terminal's editor, without the modes of ``vi``."""
    return _open_editor(context, arguments, is_modal=False)


@command("vi", "view", "vim", "sudoedit")
def editor(context: MachineContext, arguments: list[str]) -> int:
    """Open each file in the terminal's editor (``vi``, ``vim``)."""
    return _open_editor(context, arguments, is_modal=True)


def _open_editor(context: MachineContext, arguments: list[str], is_modal: bool) -> int:
    paths = [context.resolve_path(argument) for argument in arguments if not argument.startswith(("-", "+"))]
    if context.terminal is None:
        path = paths[0] if paths else "/FILE"
        lines = [
            f"not simulated by hasim: an editor in a cell. {TERMINAL_HINT}",
            "To write the whole file, put its text in a new cell below this line:",
            f"    %%write {context.node} {path}",
        ]
        if context.tree.is_file(path):
            lines.append(f"That replaces the file. To see it, run: cat {path}")
            lines.append(f"To change a part, run: sed -i 's/OLD/NEW/' {path} or echo 'LINE' >> {path}")
        return context.fail("\n".join(lines), 3)
    for path in paths or [""]:
        edit_file(context, context.terminal, path, is_modal)
    return 0


_MOST, _MAX_DECIMAL_PLACES = Decimal("1e30"), 30
_TRY = "\nTry 'seq --help' for more information."


@command("seq")
def seq(context: MachineContext, arguments: list[str]) -> int:
    """Print a sequence of numbers (``seq [-w] [-s SEPARATOR] [-f FORMAT] [FIRST [STEP]] LAST``)."""
    begin = next((n for n, word in enumerate(arguments) if re.match(r"-[.\d]", word)), len(arguments))
    parsed = getopt("seq", arguments[:begin], "ws:f:", ("equal-width", "separator=", "format="), permute=False)
    first, step, last = _parse_sequence(parsed.operands + arguments[begin:])
    count = max(int((last - first) / step) + 1, 0) if (last - first) / step >= 0 else 0
    places = max(_count_decimals(first), _count_decimals(step))
    width = max(len(f"{value:.{places}f}") for value in (first, last)) if parsed.has("w", "equal-width") else 0
    form = parsed.get("f") or parsed.get("format")
    if form and not re.fullmatch(r"(?:[^%]|%%)*%[-+ 0#]*\d*(?:\.\d*)?[aefgAEFG](?:[^%]|%%)*", form):
        raise CommandUsageError(
            f"seq: format '{form}' has no % directive" if "%" not in form else f"seq: format '{form}'"
        )
    spend(count, count * measure_format(*re.findall(r"\d+", form)))
    numbers = [first + step * number for number in range(count)]
    formatted = [form % value if form else f"{value:.{places}f}".zfill(width) for value in numbers]
    separator = parsed.get("s") or parsed.get("separator", "\n")
    context.out(separator.join(formatted) + "\n" if formatted else "")
    return 0


def _parse_sequence(words: list[str]) -> tuple[Decimal, Decimal, Decimal]:
    """Parse ``[FIRST [STEP]] LAST``."""
    numbers = [_parse_number(word) for word in words]
    if not 1 <= len(numbers) <= 3:
        raise CommandUsageError(f"seq: extra operand '{words[3]}'{_TRY}" if numbers else f"seq: missing operand{_TRY}")
    first = numbers[0] if len(numbers) > 1 else Decimal(1)
    step = numbers[1] if len(numbers) > 2 else Decimal(1)
    if not step:
        raise CommandUsageError(f"seq: invalid Zero increment value: '{words[1]}'{_TRY}")
    return first, step, numbers[-1]


def _parse_number(text: str) -> Decimal:
    try:
        number = Decimal(text)
    except InvalidOperation:
        number = Decimal("nan")
    if not number.is_finite() or abs(number) > _MOST or _count_decimals(number) > _MAX_DECIMAL_PLACES:
        raise CommandUsageError(f"seq: invalid floating point argument: '{text}'{_TRY}")
    return number


def _count_decimals(number: Decimal) -> int:
    """Count the decimal places in a number as written."""
    exponent = number.as_tuple().exponent
    return max(-exponent, 0) if isinstance(exponent, int) else 0
