"""The registry of pcs commands, which is used for parsing, option checking, help, and completion."""

from __future__ import annotations

from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass
from functools import wraps
from importlib import import_module
from textwrap import wrap
from typing import TYPE_CHECKING, Any

from hasim.core.cib import Unsupported
from hasim.data import load_table
from hasim.simulator.tools.pcs.errors import PcsUsageError
from hasim.simulator.tools.pcs.options import list_options
from hasim.simulator.tools.pcs.releases import PcsRelease

if TYPE_CHECKING:
    from hasim.simulator.tools.pcs.invocation import Invocation


Function = Callable[["Invocation", list[str]], None]


@dataclass(frozen=True, slots=True)
class PcsCommand:
    """A pcs command.

    `path` holds the words of its name, `arguments` describes its arguments, and `options` lists the accepted options.
    """

    path: tuple[str, ...]
    arguments: str
    help: str
    options: tuple[str, ...]
    function: Function
    simulated: bool = True
    """False for a real pcs command that is not simulated."""


_commands: dict[PcsRelease, dict[tuple[str, ...], PcsCommand]] = {release: {} for release in PcsRelease}
_defaults: dict[PcsRelease, dict[tuple[str, ...], str]] = {release: {} for release in PcsRelease}
_OVERRIDES = {
    PcsRelease.V0_9: ("release_0_9.cluster", "release_0_9.resource", "release_0_9.settings"),
    PcsRelease.V0_12: ("release_0_12.constraint", "release_0_12.settings"),
}
"""The modules that define release-specific commands."""
NOUNS: dict[str, dict[str, Any]] = load_table("pcs", "commands")
"""The summary of each top-level pcs command, and the modules of its subcommands, which are imported on first use."""
UNSUPPORTED_NOUNS = ("acl", "booth", "dr")


def command(
    path: str,
    arguments: str = "",
    *,
    options: str = "",
    default_of: str | None = None,
    only: Collection[PcsRelease] = (),
    nargs: int | None = None,
    min_args: int = 0,
    max_args: int | None = None,
) -> Callable[[Function], Function]:
    """Return a decorator that registers a command. The first paragraph of the function's docstring is the help text.

    The last word of the path may list alternatives (`a|b`). `default_of` makes this the default subcommand of that
    path. A command is available in all releases unless `PcsRelease.lacks` excludes it. If `only` lists
    releases, it is available only in those, where it overrides a general command of the same name.

    `nargs` is the exact number of arguments, and `min_args` and `max_args` are limits. The decorated function raises
    PcsUsageError for any other number, also when another command calls it.
    """
    low, high = (min_args, max_args) if nargs is None else (nargs, nargs)

    def register(handler: Function) -> Function:
        @wraps(handler)
        def function(run: Invocation, words: list[str]) -> None:
            if len(words) < low or (high is not None and len(words) > high):
                raise PcsUsageError
            handler(run, words)

        *head, last = path.split()
        summary = (function.__doc__ or "").split("\n\n")[0].strip()
        for index, name in enumerate(last.split("|")):
            entry = PcsCommand((*head, name), arguments, summary, tuple(options.split()), function)
            _add(entry, only, None if index else default_of)
        return function

    return register


def _add(entry: PcsCommand, only: Collection[PcsRelease] = (), default_of: str | None = None) -> None:
    """Add a command to its releases. The result does not depend on the order in which modules are imported."""
    for release in only or [release for release in PcsRelease if not release.lacks(" ".join(entry.path))]:
        if only or entry.path not in _commands[release]:
            _commands[release][entry.path] = entry
        if default_of is not None and (only or tuple(default_of.split()) not in _defaults[release]):
            _defaults[release][tuple(default_of.split())] = entry.path[-1]


def register_deprecated(path: str, newer: str) -> None:
    """Register a pcs 0.9 command name that 0.11 deprecates and 0.12 rejects. Use `a|b` for alternatives."""
    meant = _commands[PcsRelease.V0_11][tuple(newer.split())]

    def run_it(run: Invocation, words: list[str]) -> None:
        run.deprecate_command(newer)
        meant.function(run, words)

    run_it.__doc__ = f"Deprecated alias for `{newer}`."
    options, parent = " ".join(meant.options), newer.rpartition(" ")[0]
    command(path, meant.arguments, options=options, only=[PcsRelease.V0_11, PcsRelease.V0_12])(run_it)
    command(path, meant.arguments, options=options, default_of=parent)(meant.function)


def register_unsupported(path: str, help: str, options: str = "") -> None:
    """Register a real pcs command that is not simulated. The last word may list alternatives (`a|b`).

    `options` lists the options that the real pcs accepts for it. Other options get the usual pcs error message.
    """
    *head, last = path.split()
    for name in last.split("|"):
        full_path = (*head, name)

        def run_it(run: Invocation, words: list[str], full_path: tuple[str, ...] = full_path) -> None:
            raise Unsupported(f"pcs {' '.join(full_path)}")

        _add(PcsCommand(full_path, "...", help, tuple(options.split()), run_it, simulated=False))


def _load(noun: str, release: PcsRelease) -> dict[tuple[str, ...], PcsCommand]:
    """Import the modules for a top-level command, and return the release's commands by path."""
    for module in (*NOUNS.get(noun, {}).get("modules", ()), *_OVERRIDES.get(release, ())):
        import_module(f"hasim.simulator.tools.pcs.{module}")
    return _commands[release]


def list_nouns(release: PcsRelease) -> list[str]:
    """Return the words that can follow `pcs`."""
    return [noun for noun in NOUNS if not release.lacks(noun)]


def list_commands(noun: str, release: PcsRelease = PcsRelease.V0_11) -> list[PcsCommand]:
    """Return all subcommands of a top-level command, sorted by name."""
    return [command for path, command in sorted(_load(noun, release).items()) if path[0] == noun]


def find_command(words: Sequence[str], release: PcsRelease = PcsRelease.V0_11) -> tuple[PcsCommand | None, list[str]]:
    """Return the command that matches the start of `words`, and the remaining words.

    If no command matches, return None and the longest prefix of the words that can start a command.
    """
    commands = _load(words[0] if words else "", release)
    path: tuple[str, ...] = ()
    rest = list(words)
    while True:
        if rest and any(known[: len(path) + 1] == (*path, rest[0]) for known in commands):
            path = (*path, rest.pop(0))
        elif path in commands:
            return commands[path], rest
        elif not rest and path in _defaults[release]:
            path = (*path, _defaults[release][path])
        elif (*path, "*") in commands:
            return commands[(*path, "*")], rest
        else:
            return None, list(path)


def list_next_words(words: Sequence[str], release: PcsRelease) -> dict[str, str]:
    """Return the subcommands that can follow `words`, mapped to their help text."""
    if not words:
        return dict.fromkeys(list_nouns(release), "")
    next_words: dict[str, str] = {}
    for command in list_commands(words[0], release):
        at = len(words)
        if command.path[:at] == tuple(words) and len(command.path) > at and command.path[at] != "*":
            next_words.setdefault(command.path[at], command.help if len(command.path) == at + 1 else "")
    return next_words


def is_simulated(words: Sequence[str], release: PcsRelease) -> bool:
    """Return whether any command that starts with `words` is simulated."""
    commands = list_commands(words[0], release)
    return any(command.simulated and command.path[: len(words)] == tuple(words) for command in commands)


def format_main_usage(release: PcsRelease) -> str:
    """Return the top-level usage text of pcs."""
    lines = ["", "Usage: pcs [-f file] [-h] [commands]...", "Controls and configures a Pacemaker cluster.", ""]
    lines += ["Commands:", *(f"    {noun:<12}{NOUNS[noun]['summary']}" for noun in list_nouns(release)), "", "Options:"]
    for option in list_options(release):
        names = ", ".join([f"-{option.short}"] * bool(option.short) + [f"--{option.long}"] * bool(option.long))
        lines.append(f"    {names:<26}{option.help}")
    return "\n".join(lines)


def format_usage(path: Sequence[str], release: PcsRelease) -> str:
    """Return the usage text for the commands that start with `path`, falling back to its top-level command."""
    commands = list_commands(path[0], release)
    chosen = [command for command in commands if command.path[: len(path)] == tuple(path)] or commands
    title = " ".join(path) if len(path) > 1 and chosen and len(chosen) < len(commands) else path[0]
    lines = ["", f"Usage: pcs {title}..."]
    for command in chosen:
        lines += [*_describe_command(command), ""]
    return "\n".join(lines)


def _describe_command(command: PcsCommand) -> list[str]:
    head = " ".join([*(word for word in command.path[1:] if word != "*"), command.arguments])
    options = " ".join(f"[{name}]" for name in command.options if name not in ("-f", "--wait") and name not in head)
    text = wrap(f"{head} {options}".strip(), 76, initial_indent="    ", subsequent_indent="            ")
    summary = command.help if command.simulated else f"{command.help} Not simulated by hasim."
    return text + wrap(summary, 72, initial_indent="        ", subsequent_indent="        ")
