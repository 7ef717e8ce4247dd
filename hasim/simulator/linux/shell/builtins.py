"""Shell builtins, which read or change the shell's own state."""

import re

from hasim.core.cib import is_number
from hasim.simulator.linux.command_history import CommandHistory
from hasim.simulator.linux.filesystem import normalize_path
from hasim.simulator.linux.shell.arithmetic import ShellArithmeticError, evaluate
from hasim.simulator.linux.shell.expansion import compile_separators
from hasim.simulator.linux.shell.interpreter import BUILTINS, ShellInterpreter, builtin
from hasim.simulator.linux.shell.state import CommandStreams, ExpansionError, FunctionReturn, LoopJump, ShellExit
from hasim.simulator.linux.shell.tokens import RESERVED
from hasim.simulator.linux.shell.word_parser import UnsupportedSyntaxError

_OPTIONS = {"e": "errexit", "u": "nounset", "x": "xtrace", "f": "noglob", "a": "allexport"}
UNSUPPORTED_BUILTINS = (
    *("mapfile", "readarray", "coproc", "times", "pushd", "popd", "dirs"),
    *("bg", "fg", "suspend", "fc", "bind", "caller", "compgen", "complete", "compopt", "enable", "builtin", "help"),
)
_UNSUPPORTED_OPTIONS = frozenset({"C", "noclobber", "n", "noexec", "k", "keyword", "t", "onecmd", "posix"})
_ALSO_BUILT_IN = frozenset({"echo", "printf", "test", "[", "pwd", "true", "false", "kill"})
"""Programs that are also bash builtins. Both forms behave identically."""
_NAME = re.compile(r"[A-Za-z_]\w*")


def _report_error(shell: ShellInterpreter, streams: CommandStreams, text: str, status: int = 1) -> int:
    streams.err(f"{shell.state.name}: {text}\n")
    return status


@builtin(":")
def _nothing(shell: ShellInterpreter, arguments: list[str], streams: CommandStreams) -> int:
    return 0


@builtin("cd")
def _cd(shell: ShellInterpreter, arguments: list[str], streams: CommandStreams) -> int:
    state = shell.state
    if len(arguments) > 1 and re.fullmatch(r"-[LPe@]+|--", arguments[1]):
        if arguments[1] not in ("-L", "--"):
            raise UnsupportedSyntaxError(f"cd {arguments[1]}")
        arguments = arguments[1:]
    target = arguments[1] if len(arguments) > 1 else state.variables.get("HOME", "/root")
    if len(arguments) > 2:
        return _report_error(shell, streams, "cd: too many arguments")
    if target == "-":
        if not state.previous:
            return _report_error(shell, streams, "cd: OLDPWD not set")
        target = state.previous
        streams.out(target + "\n")
    path = normalize_path(target, state.cwd)
    if not shell.host.tree.is_dir(path):
        reason = "Not a directory" if shell.host.tree.exists(path) else "No such file or directory"
        return _report_error(shell, streams, f"cd: {target}: {reason}")
    state.previous, state.cwd = state.cwd, path
    return 0


@builtin("export", "declare", "typeset", "local", "readonly")
def _declare(shell: ShellInterpreter, arguments: list[str], streams: CommandStreams) -> int:
    state, verb = shell.state, arguments[0]
    if verb == "local" and not shell.saved:
        return _report_error(shell, streams, "local: can only be used in a function")
    letters = "".join(argument[1:] for argument in arguments[1:] if argument.startswith("-"))
    letters += {"readonly": "r", "export": "x"}.get(verb, "")
    supported = "xpngr-" if verb == "export" else "xpgr-"
    if set(letters) - set(supported) or ("r" in letters and not state.is_script):
        raise UnsupportedSyntaxError(" ".join(arguments[:2]))
    names = [argument for argument in arguments[1:] if not argument.startswith("-")]
    if not names:
        for name in sorted(state.exported & state.variables.keys()):
            streams.out(f'declare -x {name}="{state.variables[name]}"\n')
    status = 0
    for argument in names:
        if problem := _declare_variable(shell, verb, letters, argument):
            status = _report_error(shell, streams, problem)
    return status


def _declare_variable(shell: ShellInterpreter, verb: str, letters: str, argument: str) -> str:
    """Declare ``NAME[=VALUE]`` with the options in `letters`, and return an error message or ""."""
    state = shell.state
    is_local = bool(shell.saved) and verb in ("local", "declare", "typeset") and "g" not in letters
    name, equals, value = argument.partition("=")
    if not _NAME.fullmatch(name):
        return f"{verb}: `{argument}': not a valid identifier"
    if name in state.readonly and (equals or is_local):
        return f"{name}: readonly variable"
    if is_local and name not in shell.saved[-1]:
        shell.saved[-1][name] = state.variables.pop(name, None)
    if equals:
        state.assign(name, value)
    if "r" in letters:
        state.readonly |= {name}
    if "n" in letters:
        state.exported.discard(name)
    elif "x" in letters:
        state.exported.add(name)
    return ""


@builtin("unset")
def _unset(shell: ShellInterpreter, arguments: list[str], streams: CommandStreams) -> int:
    for name in arguments[1:]:
        if name in ("-f", "-v"):
            continue
        if "[" in name:
            raise UnsupportedSyntaxError("unsetting single elements of arrays")
        if name in shell.state.readonly:
            return _report_error(shell, streams, f"unset: {name}: cannot unset: readonly variable")
        if name in shell.state.variables and "-f" not in arguments:
            shell.state.set_elements(name, [])
        else:
            shell.state.functions.pop(name, None)
        shell.state.exported.discard(name)
    return 0


@builtin("set")
def _set(shell: ShellInterpreter, arguments: list[str], streams: CommandStreams) -> int:
    state = shell.state
    if len(arguments) == 1:
        for name in sorted(state.variables):
            if _NAME.fullmatch(name):
                streams.out(f"{name}={state.variables[name]}\n")
        return 0
    words = iter(arguments[1:])
    for word in words:
        if word == "--" or not re.match(r"[-+][a-zA-Z]", word):
            state.positional = [*([] if word == "--" else [word]), *words]
        else:
            for letter in word[1:]:
                _switch(state.options, word[0], next(words, "") if letter == "o" else _OPTIONS.get(letter, letter))
    return 0


def _switch(options: set[str], sign: str, name: str) -> None:
    if sign == "-":
        if name in _UNSUPPORTED_OPTIONS:
            raise UnsupportedSyntaxError(f"the shell option {name}")
        options.add(name)
    else:
        options.discard(name)


@builtin("exit", "logout")
def _exit(shell: ShellInterpreter, arguments: list[str], streams: CommandStreams) -> int:
    if len(arguments) > 1 and not re.fullmatch(r"-?\d+", arguments[1]):
        _report_error(shell, streams, f"exit: {arguments[1]}: numeric argument required")
        raise ShellExit(2)
    state = shell.state
    status = int(arguments[1]) & 255 if len(arguments) > 1 else state.status
    if state.outer_logins:
        (state.cwd, state.variables["HOME"]), state.outer_logins = state.outer_logins[-1], state.outer_logins[:-1]
        if streams.stdin.terminal is None:  # The terminal tracks its nested logins itself.
            return status
    raise ShellExit(status)


def _count(arguments: list[str], default: int) -> int:
    """Return a builtin's first argument as a number, or `default` if there are no arguments."""
    if len(arguments) < 2:
        return default
    if not re.fullmatch(r"-?\d+", arguments[1]):
        raise ExpansionError(f"{arguments[0]}: {arguments[1]}: numeric argument required")
    return int(arguments[1])


@builtin("return")
def _return(shell: ShellInterpreter, arguments: list[str], streams: CommandStreams) -> int:
    if not shell.saved and not shell.sourced:
        status = _report_error(shell, streams, "return: can only `return' from a function or sourced script", 2)
        if shell.state.is_posix:  # The failure of a special builtin ends `sh`.
            raise ShellExit(status)
        return status
    raise FunctionReturn(_count(arguments, shell.state.status) & 255)


@builtin("break", "continue")
def _jump(shell: ShellInterpreter, arguments: list[str], streams: CommandStreams) -> int:
    if not shell.loops:
        only = "only meaningful in a `for', `while', or `until' loop"
        return _report_error(shell, streams, f"{arguments[0]}: {only}", 0)
    raise LoopJump(_count(arguments, 1), again=arguments[0] == "continue")


@builtin("shift")
def _shift(shell: ShellInterpreter, arguments: list[str], streams: CommandStreams) -> int:
    count = _count(arguments, 1)
    if count > len(shell.state.positional):
        return 1
    del shell.state.positional[:count]
    return 0


@builtin("eval")
def _eval(shell: ShellInterpreter, arguments: list[str], streams: CommandStreams) -> int:
    return shell.run_text(" ".join(arguments[1:]), streams) if arguments[1:] else 0


@builtin("source", ".")
def _source(shell: ShellInterpreter, arguments: list[str], streams: CommandStreams) -> int:
    if len(arguments) < 2:
        return _report_error(shell, streams, f"{arguments[0]}: filename argument required", 2)
    name, state = arguments[1], shell.state
    path = shell.find_program(name, executable=False) or normalize_path(name, state.cwd)
    if shell.host.tree.is_dir(path):
        return _report_error(shell, streams, f"{arguments[0]}: {name}: is a directory")
    try:
        text = shell.host.tree.read(path)
    except OSError as error:
        _report_error(shell, streams, f"{name}: {error.strerror}")
        if state.is_posix:
            raise ShellExit(1) from None
        return 1
    positional = state.positional
    if arguments[2:]:
        state.positional = arguments[2:]
    shell.sourced += 1
    try:
        return shell.run_text(text, streams)
    except FunctionReturn as end:
        return end.status
    finally:
        shell.sourced -= 1
        if arguments[2:]:
            state.positional = positional


@builtin("alias")
def _alias(shell: ShellInterpreter, arguments: list[str], streams: CommandStreams) -> int:
    status, aliases = 0, shell.state.aliases
    for argument in arguments[1:] or sorted(aliases):
        name, equals, value = argument.partition("=")
        if equals:
            aliases[name] = value
        elif name in aliases:
            streams.out(f"alias {name}='{aliases[name]}'\n")
        else:
            status = _report_error(shell, streams, f"alias: {name}: not found")
    return status


@builtin("unalias")
def _unalias(shell: ShellInterpreter, arguments: list[str], streams: CommandStreams) -> int:
    for name in arguments[1:]:
        if shell.state.aliases.pop(name, None) is None:
            return _report_error(shell, streams, f"unalias: {name}: not found")
    return 0


@builtin("read")
def _read(shell: ShellInterpreter, arguments: list[str], streams: CommandStreams) -> int:
    names, letters, prompt, words = [], "", "", iter(arguments[1:])
    for word in words:
        if not word.startswith("-"):
            names.append(word)
            continue
        if set(word) - set("-rsp"):
            raise UnsupportedSyntaxError(f"read {word}")
        letters += word
        prompt = next(words, "") if word.endswith("p") else prompt
    names, raw, terminal = names or ["REPLY"], "r" in letters, streams.stdin.terminal
    is_complete = terminal is not None or streams.stdin.text.find("\n", streams.stdin.place) >= 0
    line = terminal.read_line(prompt, echo="s" not in letters) if terminal else streams.stdin.read_line()
    text = line or "" if raw else re.sub(r"\\(.)", r"\1", line or "")
    fields = _split_fields(text, shell.state.variables.get("IFS", " \t\n"), len(names))
    for index, name in enumerate(names):
        shell.state.variables[name] = fields[index] if index < len(fields) else ""
    return int(line is None or not is_complete)


def _split_fields(text: str, marks: str, count: int) -> list[str]:
    """Split a line into at most ``count`` fields like ``read``. The last field takes the remainder."""
    text = text.strip("".join(mark for mark in marks if mark in " \t\n"))
    return re.split(compile_separators(marks), text, maxsplit=count - 1) if count > 1 else [text]


@builtin("history")
def _history(shell: ShellInterpreter, arguments: list[str], streams: CommandStreams) -> int:
    if arguments[1:] == ["-c"]:
        shell.state.history = CommandHistory()
    elif len(arguments) > 1 and arguments[1].startswith("-"):
        raise UnsupportedSyntaxError(f"history {arguments[1]}")
    lines = list(enumerate(shell.state.history, 1))
    count = int(arguments[1]) if len(arguments) > 1 and is_number(arguments[1]) else len(lines)
    for number, line in lines[max(len(lines) - count, 0) :]:
        streams.out(f"{number:5d}  {line}\n")
    return 0


def _classify_command(shell: ShellInterpreter, name: str) -> str:
    """Classify a command name like ``type -t``, or return "" if it is not found."""
    if name in shell.state.aliases:
        return "alias"
    if name in RESERVED:
        return "keyword"
    if name in shell.state.functions:
        return "function"
    if name in BUILTINS or name in _ALSO_BUILT_IN:
        return "builtin"
    return "file" if shell.find_program(name) else ""


@builtin("type")
def _type(shell: ShellInterpreter, arguments: list[str], streams: CommandStreams) -> int:
    status, short = 0, arguments[1:2] == ["-t"]
    if not short and len(arguments) > 1 and arguments[1].startswith("-"):
        raise UnsupportedSyntaxError(f"type {arguments[1]}")
    for name in arguments[2 if short else 1 :]:
        kind = _classify_command(shell, name)
        if not kind:
            status = 1 if short else _report_error(shell, streams, f"{arguments[0]}: {name}: not found")
        elif short:
            streams.out(f"{kind}\n")
        elif kind == "alias":
            streams.out(f"{name} is aliased to `{shell.state.aliases[name]}'\n")
        elif kind == "file":
            streams.out(f"{name} is {shell.find_program(name)}\n")
        else:
            streams.out(f"{name} is a {'' if kind == 'function' else 'shell '}{kind}\n")
    return status


@builtin("command")
def _command(shell: ShellInterpreter, arguments: list[str], streams: CommandStreams) -> int:
    words = arguments[1:]
    if words[:1] == ["-V"]:
        return _type(shell, ["command", *words[1:]], streams)
    if words[:1] == ["-v"]:
        kinds = [(name, _classify_command(shell, name)) for name in words[1:]]
        for name, kind in kinds:
            if kind == "alias":
                streams.out(f"alias {name}='{shell.state.aliases[name]}'\n")
            elif kind:
                streams.out(f"{shell.find_program(name) if kind == 'file' else name}\n")
        return int(not any(kind for _, kind in kinds))
    if not words:
        return 0
    return BUILTINS[words[0]](shell, words, streams) if words[0] in BUILTINS else shell.run_external(words, streams)


@builtin("exec")
def _exec(shell: ShellInterpreter, arguments: list[str], streams: CommandStreams) -> int:
    if len(arguments) > 1:
        shell.state.exit_trap = ""
        raise ShellExit(shell.run_external(arguments[1:], streams))
    raise UnsupportedSyntaxError("exec without a command")


@builtin("let")
def _let(shell: ShellInterpreter, arguments: list[str], streams: CommandStreams) -> int:
    value, variables = 0, shell.state.variables
    try:
        for expression in arguments[1:]:
            value = evaluate(expression, lambda name: variables.get(name, ""), variables.__setitem__)
    except ShellArithmeticError as fault:
        return _report_error(shell, streams, f"let: {fault}")
    return int(value == 0)


@builtin("trap")
def _trap(shell: ShellInterpreter, arguments: list[str], streams: CommandStreams) -> int:
    """Set the EXIT trap of a script. Signal traps never run, because no signal is delivered to a running script."""
    words = arguments[2:] if arguments[1:2] == ["--"] else arguments[1:]
    conditions = {word.upper() for word in words[1:] or words}
    if not shell.state.is_script or not words or words[0] in ("-p", "-l") or conditions & {"ERR", "DEBUG", "RETURN"}:
        raise UnsupportedSyntaxError("the shell's trap, except for EXIT and signals in a script")
    if conditions & {"EXIT", "0"}:
        shell.state.exit_trap = "" if words[0] == "-" or len(words) == 1 else words[0]
    return 0


@builtin("getopts")
def _getopts(shell: ShellInterpreter, arguments: list[str], streams: CommandStreams) -> int:
    if len(arguments) < 3:
        return _report_error(shell, streams, "getopts: usage: getopts optstring name [arg ...]", 2)
    (_, letters, name), variables = arguments[:3], shell.state.variables
    words, given = arguments[3:] or shell.state.positional, variables.get("OPTIND", "")
    index = max(int(given[:9]), 1) if given.isdecimal() else 1
    # The position within a word such as -abc is valid only while OPTIND is unchanged.
    offset = int(variables.pop(f"getopts {index}", "1"))
    word = words[index - 1] if index <= len(words) else ""
    variables.pop("OPTARG", None)
    if word == "--" or not word.startswith("-") or offset >= len(word):
        variables.update({name: "?", "OPTIND": str(index + (word == "--"))})
        return 1
    letter, rest, problem = word[offset], word[offset + 1 :], ""
    if letter == ":" or letter not in letters:
        problem = "illegal option"
    elif f"{letter}:" in letters:
        if rest:
            variables["OPTARG"], rest = rest, ""
        elif index < len(words):
            variables["OPTARG"] = words[index]
            index += 1
        else:
            problem = "option requires an argument"
    if rest:
        variables[f"getopts {index}"] = str(offset + 1)
    variables.update({name: "?" if problem else letter, "OPTIND": str(index + (not rest))})
    if problem and letters.startswith(":"):
        variables.update({name: "?" if problem == "illegal option" else ":", "OPTARG": letter})
    elif problem:
        _report_error(shell, streams, f"{problem} -- {letter}")
    return 0


@builtin(*UNSUPPORTED_BUILTINS)
def _refused(shell: ShellInterpreter, arguments: list[str], streams: CommandStreams) -> int:
    raise UnsupportedSyntaxError(f"the shell's {arguments[0]}")


@builtin("umask", "wait", "jobs", "disown", "hash", "shopt", "ulimit")
def _ignored(shell: ShellInterpreter, arguments: list[str], streams: CommandStreams) -> int:
    """Accept builtins that have no effect here, as background jobs and limits are not simulated."""
    if arguments[0] in ("wait", "jobs") and "!" in shell.state.variables:
        raise UnsupportedSyntaxError(f"{arguments[0]} after a command in the background")
    if arguments[0] == "shopt" and "-s" in arguments and shell.state.is_script:
        raise UnsupportedSyntaxError(" ".join(arguments))
    if arguments[0] in ("ulimit", "shopt") and all(word.startswith("-") for word in arguments[1:]):
        raise UnsupportedSyntaxError(" ".join(arguments))
    if arguments[0] == "umask" and len(arguments) == 1:
        streams.out("0022\n")
    return 0
