"""The help texts of pcs, made from the definitions of its commands."""

from __future__ import annotations

from collections.abc import Sequence
from textwrap import wrap

from hasim.tools.pcs.command_registry import NOUNS, PcsCommand, list_commands
from hasim.tools.pcs.options import OPTIONS

_ABOUT = {
    "resource": "resources: create, change, move, start and stop them",
    "cluster": "the cluster as a whole: set up, start and stop it, its configuration file",
    "stonith": "fence devices and fencing levels",
    "property": "cluster properties",
    "constraint": "where resources run, together with what, in which order",
    "status": "what is going on",
    "config": "the whole configuration",
    "node": "nodes: standby, maintenance, attributes",
    "quorum": "votes",
    "host": "who may command which host",
    "tag": "names for sets of resources",
    "pcsd": "the daemon through which nodes are reached",
    "acl": "who may see and change what",
    "alert": "programs that are run when something happens",
}


def format_main_usage() -> str:
    """Return the usage of pcs itself."""
    lines = ["", "Usage: pcs [-f file] [-h] [commands]...", "Controls and configures a Pacemaker cluster.", ""]
    lines += ["Commands:", *(f"    {noun:<12}{_ABOUT[noun]}" for noun in NOUNS), "", "Options:"]
    for option in OPTIONS:
        names = ", ".join([f"-{option.short}"] * bool(option.short) + [f"--{option.long}"] * bool(option.long))
        lines.append(f"    {names:<26}{option.help}")
    return "\n".join(lines)


def format_usage(path: Sequence[str]) -> str:
    """Return the usage of all commands that begin with these words; if there are none, of all commands of the noun."""
    chosen = [
        command for command in list_commands(path[0]) if command.path[: len(path)] == tuple(path)
    ] or list_commands(path[0])
    title = " ".join(path) if len(path) > 1 and chosen and len(chosen) < len(list_commands(path[0])) else path[0]
    lines = ["", f"Usage: pcs {title}..."]
    for command in chosen:
        lines += [*_describe_command(command), ""]
    return "\n".join(lines)


def _describe_command(command: PcsCommand) -> list[str]:
    head = " ".join([*(word for word in command.path[1:] if word != "*"), command.arguments])
    options = " ".join(f"[{name}]" for name in command.options if name not in ("-f", "--wait") and name not in head)
    text = wrap(f"{head} {options}".strip(), 76, initial_indent="    ", subsequent_indent="            ")
    return text + wrap(command.help, 72, initial_indent="        ", subsequent_indent="        ")
