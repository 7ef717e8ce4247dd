"""Name a command by its program and subcommand. Any other argument could be a password."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from hasim.core.cib import Dialect

_MAX_SUBCOMMAND_WORDS: Final = 2
_PACKAGE_SUBCOMMANDS: Final = ("install", "reinstall", "remove", "update", "upgrade")
_SERVICE_SUBCOMMANDS: Final = ("start", "stop", "restart", "reload")
_SUBCOMMANDS: Final = {
    "apachectl": ("start", "stop", "restart", "graceful"),
    "apt": _PACKAGE_SUBCOMMANDS,
    "apt-get": _PACKAGE_SUBCOMMANDS,
    "dnf": _PACKAGE_SUBCOMMANDS,
    "drbdadm": ("up", "down", "primary", "secondary", "connect", "disconnect", "create-md"),
    "ip": ("address", "addr", "a", "link", "route"),
    "nft": ("add", "delete", "flush"),
    "nmcli": ("connection", "con", "device", "dev"),
    "pg_ctl": (*_SERVICE_SUBCOMMANDS, "promote"),
    "sbd": ("create", "message"),
    "service": _SERVICE_SUBCOMMANDS,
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


def format_command_name(program: str, arguments: Sequence[str], dialect: Dialect) -> str:
    """Return the program, followed by its subcommand if it has a known one.

    >>> format_command_name("pcs", ["-p", "secret", "host", "auth", "node1"], Dialect.V2_1)
    'pcs host auth'
    """
    if program == "crm":
        words = _find_crm_subcommand(arguments, dialect)
    elif program == "pcs":
        words = _find_pcs_subcommand(arguments, dialect)
    else:
        known = _SUBCOMMANDS.get(program, ())
        words = [word for word in arguments if word in known][:1]
    return " ".join([program, *words[:_MAX_SUBCOMMAND_WORDS]])


# The command trees are slow to import, so each is loaded only after its program has run.


def _find_crm_subcommand(arguments: Sequence[str], dialect: Dialect) -> list[str]:
    from hasim.simulator.tools.crm.command_tree import CommandLevel
    from hasim.simulator.tools.crm.root_level import ROOT

    level = ROOT
    words = []
    for argument in arguments:
        if argument.startswith("-"):
            continue
        entry = level.find(argument, old=dialect.has_crmsh_2)
        if entry is not None:
            words.append(entry.name)
        if not isinstance(entry, CommandLevel):
            break
        level = entry
    return words


def _find_pcs_subcommand(arguments: Sequence[str], dialect: Dialect) -> list[str]:
    from hasim.simulator.tools.pcs.command_registry import find_command
    from hasim.simulator.tools.pcs.options import strip_options
    from hasim.simulator.tools.pcs.releases import PcsRelease

    release = PcsRelease.from_dialect(dialect)
    command, _ = find_command(strip_options(list(arguments), release), release)
    if command is None:
        return []
    return [word for word in command.path if word != "*"]
