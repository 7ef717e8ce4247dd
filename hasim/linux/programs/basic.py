"""Small programs such as echo, pwd, sleep and yes, and programs that run others, such as env, xargs and bash."""

from __future__ import annotations

import re

from hasim.cib import Unsupported
from hasim.linux.programs.command import CommandUsageError, command, getopt, parse_integer, resolve_operand, split_lines
from hasim.linux.programs.machine_context import MachineContext
from hasim.linux.programs.printf import unescape
from hasim.linux.shell.state import CommandStreams, InputStream


@command("echo")
def echo(context: MachineContext, arguments: list[str]) -> int:
    """echo [-neE] [TEXT...]"""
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
    """pwd [-P]"""
    context.out((context.tree.resolve(context.cwd) if "-P" in arguments else context.cwd) + "\n")
    return 0


@command("true")
def true(context: MachineContext, arguments: list[str]) -> int:
    """Succeed."""
    return 0


@command("false")
def false(context: MachineContext, arguments: list[str]) -> int:
    """Fail."""
    return 1


@command("yes")
def yes(context: MachineContext, arguments: list[str]) -> int:
    """yes [TEXT...]: prints 24 lines, then stops."""
    context.out(f"{' '.join(arguments) or 'y'}\n" * 24)
    return 0


@command("sleep")
def sleep(context: MachineContext, arguments: list[str]) -> int:
    """sleep NUMBER[smhd]...: lets simulated time pass."""
    seconds = 0.0
    if not arguments:
        raise CommandUsageError("sleep: missing operand\nTry 'sleep --help' for more information.")
    for each in arguments:
        match = re.fullmatch(r"(\d+(?:\.\d+)?)([smhd]?)", each)
        if match is None:
            raise CommandUsageError(f"sleep: invalid time interval '{each}'\nTry 'sleep --help' for more information.")
        seconds += float(match[1]) * {"": 1, "s": 1, "m": 60, "h": 3600, "d": 86400}[match[2]]
    context.wait(seconds)
    return 0


@command("env")
def env(context: MachineContext, arguments: list[str]) -> int:
    """env [NAME=VALUE...] [COMMAND...]"""
    words = list(arguments)
    while words and "=" in words[0]:
        name, _, value = words.pop(0).partition("=")
        context.environment[name] = value
    if words:
        return context.execute(words, context.stdin)
    for name, value in context.environment.items():
        context.out(f"{name}={value}\n")
    return 0


@command("sudo")
def sudo(context: MachineContext, arguments: list[str]) -> int:
    """sudo COMMAND...: only runs the command, since every user is root already."""
    given = getopt("sudo", arguments, "", idle="E H n", permute=False)
    if not given.operands:
        raise CommandUsageError("usage: sudo [-EHn] command")
    return context.execute(given.operands, context.stdin)


@command("passwd")
def passwd(context: MachineContext, arguments: list[str]) -> int:
    """passwd [--stdin] [USER]: accepts any password, since nothing here asks for one."""
    given = getopt("passwd", arguments, "", idle="stdin", refused="l u d S e lock unlock delete status expire")
    user = given.operands[0] if given.operands else "root"
    passwords = context.tree.read("/etc/passwd") if context.tree.is_file("/etc/passwd") else ""
    if not any(line.startswith(f"{user}:") for line in passwords.splitlines()):
        return context.fail(f"passwd: Unknown user name '{user}'.")
    context.out(f"Changing password for user {user}.\npasswd: all authentication tokens updated successfully.\n")
    return 0


@command("su")
def su(context: MachineContext, arguments: list[str]) -> int:
    """su [-] [USER] [-c COMMAND]: runs the command, or goes on as before, since every user is root here."""
    given = getopt("su", [word for word in arguments if word != "-"], "c:", ("command=",), idle="l login s= m p")
    text = given.get("c") or given.get("command")
    return context.execute(["sh", "-c", text], context.stdin) if text else 0


@command("service")
def service(context: MachineContext, arguments: list[str]) -> int:
    """service NAME VERB: the same as systemctl VERB NAME."""
    if len(arguments) != 2:
        raise CommandUsageError(
            "Usage: service < option > | --status-all | [ service_name [ command | --full-restart ] ]", 2
        )
    name, verb = arguments
    context.err(f"Redirecting to /bin/systemctl {verb} {name}.service\n")
    return context.execute(["systemctl", verb, f"{name}.service"], "")


_UNITS = {"": 1, "s": 1, "m": 60, "h": 3600, "d": 86400}


def _seconds(text: str) -> float | None:
    """The seconds in a time span such as ``90``, ``1.5m`` or ``2h``; None if the text is not a time span."""
    match = re.fullmatch(r"(\d+(?:\.\d*)?|\.\d+)([smhd]?)", text)
    return float(match[1]) * _UNITS[match[2]] if match else None


@command("timeout")
def timeout(context: MachineContext, arguments: list[str]) -> int:
    """timeout SECONDS COMMAND...: runs the command to its end.

    Raises Unsupported if the command took longer than that, since it cannot be stopped.
    """
    given = getopt("timeout", arguments, "", idle="s= signal= k= kill-after=", permute=False)
    if len(given.operands) < 2:
        return 125
    limit = _seconds(given.operands[0])
    if limit is None:
        raise CommandUsageError(f"timeout: invalid time interval '{given.operands[0]}'", 125)
    begin = context.stage.time
    status = context.execute(given.operands[1:], context.stdin)
    if limit and context.stage.time - begin > limit * 1000:
        raise Unsupported(f"timeout ending a command, which took more than {given.operands[0]} and is done")
    return status


@command("watch")
def watch(context: MachineContext, arguments: list[str]) -> int:
    """watch [-n SECONDS] COMMAND...: runs the command once."""
    given = getopt("watch", arguments, "", idle="n= interval= d differences", permute=False)
    return context.execute(["bash", "-c", " ".join(given.operands)], "")


def _items(text: str) -> tuple[list[str], str]:
    """The words of a text, and an error message, or "", for a quote that is not closed.

    Quotes and backslashes keep whitespace in a word.
    """
    found: list[str] = []
    for match in re.finditer(r"""(?:'[^'\n]*'|"[^"\n]*"|\\.|[^\s'"\\])+|['"]""", text, re.DOTALL):
        if text[match.end() : match.end() + 1] in ("'", '"') or match[0] in ("'", '"'):
            kind = "single" if "'" in (match[0], text[match.end() : match.end() + 1]) else "double"
            return found, f"unmatched {kind} quote; by default quotes are special to xargs unless you use the -0 option"
        found.append(re.sub(r"""'([^']*)'|"([^"]*)"|\\(.)""", lambda m: next(filter(None, m.groups()), ""), match[0]))
    return found, ""


@command("xargs")
def xargs(context: MachineContext, arguments: list[str]) -> int:
    """xargs [-n NUMBER] [-L LINES] [-r] [-0] [-d SEPARATOR] [-I NAME] COMMAND..."""
    given = getopt("xargs", arguments, "n:rI:0td:L:", permute=False)
    words, fault = given.operands or ["echo"], ""
    if given.get("I"):
        runs = [[word.replace(given.get("I"), line) for word in words] for line in split_lines(context.stdin) if line]
    else:
        separator = "\0" if "0" in given else unescape(given.get("d"))
        if separator:
            items = context.stdin.removesuffix(separator).split(separator) if context.stdin else []
        else:
            items, fault = _items(context.stdin)
        if "L" in given:
            raise Unsupported("xargs -L")
        size = parse_integer("xargs", given.get("n") or str(len(items) or 1), "invalid number for -n option") or 1
        groups = [items[i : i + size] for i in range(0, len(items), size)] or ([] if "r" in given or fault else [[]])
        groups = groups[: len(items) // size] if fault else groups
        runs = [[*words, *group] for group in groups]
    status = 0
    for run in runs:
        if "t" in given:
            context.err(" ".join(run) + "\n")
        status = 123 if context.execute(run, "") else status
    return context.fail(f"xargs: {fault}") if fault else status


@command("bash", "sh")
def bash(context: MachineContext, arguments: list[str]) -> int:
    """bash -c TEXT [NAME [ARGUMENT...]] | FILE [ARGUMENT...] | -s"""
    given = getopt("bash", arguments, "c:exsu", idle="l login i", status=2, permute=False)
    state = context.fresh_state(context.node)
    state.variables.update(context.environment)
    state.exported |= set(context.environment)
    state.cwd, state.aliases = context.cwd, {}
    operands = list(given.operands)
    if "c" in given:
        text, state.name = given.get("c"), operands.pop(0) if operands else "bash"
    elif operands and "s" not in given:
        state.name = operands.pop(0)
        try:
            text = context.tree.read(resolve_operand(context, state.name))
        except OSError as error:
            return context.fail(f"bash: {state.name}: {error.strerror}", 127)
    else:
        text, state.name = context.stdin, "bash"
    state.positional = operands
    state.options |= {name for letter, name in (("e", "errexit"), ("x", "xtrace"), ("u", "nounset")) if letter in given}
    stdin = context.stdin if "c" in given or (given.operands and "s" not in given) else ""
    return context.run_text(
        context.node, text, state, CommandStreams(InputStream(stdin), {1: context.out, 2: context.err})
    )
