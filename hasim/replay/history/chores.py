"""The verbs of commands that look after a machine, such as "install" or "manual-stop"; see ``data/chores.toml``."""

from functools import cache
from typing import Final, NamedTuple

from hasim.data import load_toml
from hasim.simulator.tools.runtime.program_runs import ProgramRun

_SCRIPT_ACTIONS: Final = ("start", "stop", "restart", "promote", "demote")
"""The only argument of a resource agent or an init script that is run by hand."""


class _Pattern(NamedTuple):
    verb: str
    path: tuple[str, ...]
    argument: str


@cache
def _load_patterns() -> list[_Pattern]:
    patterns = []
    for verb, commands in load_toml("chores").items():
        for command in commands:
            path, _, argument = command.partition(" + ")
            patterns.append(_Pattern(verb, tuple(path.split()), argument))
    return patterns


def find_chore(program: ProgramRun) -> str:
    """Return the verb of a program, or "" if it has none."""
    if program.is_on_file:
        return "edit"
    path = program.resolved.path
    for verb, start, argument in _load_patterns():
        if path[: len(start)] == start and (not argument or argument in program.arguments):
            return verb
    if len(program.arguments) == 1 and program.arguments[0] in _SCRIPT_ACTIONS:
        return f"manual-{program.arguments[0]}"
    writes_file = program.redirection and not program.redirection[1].startswith("/dev/")
    return "edit" if writes_file else ""
