"""Script startup, including the ``#!`` line and the initial shell state."""

import re
from collections.abc import Mapping
from typing import NamedTuple

from hasim.simulator.linux.filesystem import FileSystem
from hasim.simulator.linux.shell.state import ShellState
from hasim.simulator.linux.shell.word_parser import UnsupportedSyntaxError

_SHEBANG = re.compile(r"#![ \t]*([^ \t\n]+)[ \t]*([^\n]*)")
_OPTIONS = {"e": "errexit", "u": "nounset", "x": "xtrace"}
_SCRIPT_PID = "4194303"
"""The value of ``$$`` in a script. Scripts are not in the process table, and no process gets this ID."""


class BadInterpreterError(Exception):
    """Raised when the interpreter in a ``#!`` line does not exist. The message is its path."""


class Shebang(NamedTuple):
    """The shell (``sh`` or ``bash``) and options that a ``#!`` line selects."""

    is_posix: bool = False
    options: frozenset[str] = frozenset()


def parse_shebang(text: str, files: FileSystem) -> Shebang:
    """Parse a script's ``#!`` line.

    Raise BadInterpreterError if the interpreter is missing, or UnsupportedSyntaxError if it is not sh or bash.
    """
    match = _SHEBANG.match(text)
    if match is None:
        return Shebang()
    path, argument = match[1], match[2].strip(" \t")
    name = path.rpartition("/")[2]
    if name == "env":
        name, argument = argument, ""
    if name.rstrip("\r") not in ("sh", "bash"):
        raise UnsupportedSyntaxError(f"scripts for {name!r}; only sh and bash scripts run")
    if not files.is_file(path) or name.endswith("\r"):
        raise BadInterpreterError(path.replace("\r", "^M"))
    if argument and not re.fullmatch(r"-[eux]*", argument):
        raise UnsupportedSyntaxError(f"the shell option {argument!r} in a #! line")
    return Shebang(name == "sh", frozenset(_OPTIONS[letter] for letter in argument[1:]))


def prepare_script(state: ShellState, environment: Mapping[str, str], cwd: str, *, is_posix: bool) -> None:
    """Convert the state of a new login shell into the initial state of a script."""
    state.variables.update(environment)
    state.variables.update({"$": _SCRIPT_PID, "OPTIND": "1"})
    state.exported |= set(environment)
    state.cwd, state.aliases = cwd, {}
    state.is_script, state.is_posix = True, is_posix
