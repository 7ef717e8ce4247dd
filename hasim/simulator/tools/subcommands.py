"""Split the arguments of a program into its subcommand, its operands, and its options."""

from collections.abc import Sequence
from itertools import pairwise
from typing import Final, NamedTuple

from hasim.core.cib import Dialect

_PACKAGE_SUBCOMMANDS: Final = ("install", "reinstall", "remove", "update", "upgrade")
_SERVICE_SUBCOMMANDS: Final = ("start", "stop", "restart", "reload")
_SUBCOMMANDS: Final = {
    "apachectl": ("start", "stop", "restart", "graceful"),
    "apt": _PACKAGE_SUBCOMMANDS,
    "apt-get": _PACKAGE_SUBCOMMANDS,
    "dnf": _PACKAGE_SUBCOMMANDS,
    "drbdadm": ("up", "down", "primary", "secondary", "connect", "disconnect", "create-md"),
    "ip": ("address", "link", "route"),
    "nft": ("add", "delete", "flush"),
    "nmcli": ("connection", "con", "device", "dev"),
    "pg_ctl": (*_SERVICE_SUBCOMMANDS, "promote"),
    "sbd": ("create", "message"),
    "stonith_admin": ("--confirm", "-C"),
    "systemctl": (
        *_SERVICE_SUBCOMMANDS,
        *("enable", "disable", "mask", "unmask", "edit", "kill", "daemon-reload", "reboot", "poweroff", "halt"),
    ),
    "ufw": ("enable", "disable", "allow", "deny", "delete"),
    "virsh": ("start", "shutdown", "destroy", "reboot", "define", "undefine"),
    "yum": _PACKAGE_SUBCOMMANDS,
    "zypper": ("install", "remove", "update"),
}
"""The subcommands that change something, for the programs that have no command tree. None takes a password."""
_OPTIONS_WITH_VALUE: Final = {
    "fence_virsh": ("-p",),
    "ssh-keygen": ("-f", "-t"),
    "systemctl": ("-p", "-s", "-t"),
}
"""The options whose values could be mistaken for operands, for the programs that have no command tree."""


class ResolvedCommand(NamedTuple):
    """The words of a command, by their meaning.

    Attributes
    ----------
    path : tuple of str
        The program and its subcommand, without abbreviations and aliases. It has no passwords.
    operands : tuple of str
        The remaining words that are not options. They begin with the subcommand if that is unknown.
    options : tuple of str
        The options, as they were typed.
    """

    path: tuple[str, ...]
    operands: tuple[str, ...]
    options: tuple[str, ...]


def resolve_command(program: str, arguments: Sequence[str], dialect: Dialect) -> ResolvedCommand:
    """Return the meaning of a program's arguments.

    >>> resolve_command("pcs", ["-p", "secret", "host", "auth", "node1"], Dialect.V2_1)
    ResolvedCommand(path=('pcs', 'host', 'auth'), operands=('node1',), options=('-p',))
    """
    if program == "crm":
        path, operands = _resolve_crm(arguments, dialect)
    elif program == "pcs":
        path, operands = _resolve_pcs(arguments, dialect)
    else:
        path, operands = _resolve_other(program, arguments)
    options = tuple(word for word in arguments if word.startswith("-"))
    return ResolvedCommand((program, *path), tuple(word for word in operands if word not in options), options)


def _resolve_other(program: str, arguments: Sequence[str]) -> tuple[list[str], list[str]]:
    with_value = _OPTIONS_WITH_VALUE.get(program, ())
    words = [word for previous, word in pairwise(["", *arguments]) if previous not in with_value]
    for index, word in enumerate(words):
        for name in _SUBCOMMANDS.get(program, ()):
            if word == name or (program == "ip" and word and name.startswith(word)):
                return [name], [*words[:index], *words[index + 1 :]]
    return [], words


# The command trees are slow to import, so each is loaded only when it is needed.


def _resolve_crm(arguments: Sequence[str], dialect: Dialect) -> tuple[list[str], list[str]]:
    from hasim.simulator.tools.crm.command_tree import CommandLevel
    from hasim.simulator.tools.crm.program import split_arguments
    from hasim.simulator.tools.crm.root_level import ROOT

    _, words = split_arguments(list(arguments))
    level = ROOT
    path = []
    while words and (entry := level.find(words[0], old=dialect.has_crmsh_2)):
        path.append(entry.name)
        words = words[1:]
        if not isinstance(entry, CommandLevel):
            break
        level = entry
    return path, words


def _resolve_pcs(arguments: Sequence[str], dialect: Dialect) -> tuple[list[str], list[str]]:
    from hasim.simulator.tools.pcs.command_registry import find_command
    from hasim.simulator.tools.pcs.options import strip_options
    from hasim.simulator.tools.pcs.releases import PcsRelease

    release = PcsRelease.from_dialect(dialect)
    words = strip_options(list(arguments), release)
    command, rest = find_command(words, release)
    if command is None:
        return [], words
    return [word for word in command.path if word != "*"], rest
