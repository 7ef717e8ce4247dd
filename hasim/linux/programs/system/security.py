"""The programs for SELinux's mode and the firewall: getenforce, setenforce, sestatus and firewall-cmd."""

from __future__ import annotations

from hasim.linux.events import NetworkChanged
from hasim.linux.fast_replace import replace
from hasim.linux.firewall import SERVICES, ZONE, format_zone_file, read_permanent_rules
from hasim.linux.machine import SELinuxMode
from hasim.linux.programs.machine_context import MachineContext
from hasim.linux.programs.program_base import CommandUsageError, ParsedOptions, command, getopt


@command("getenforce")
def getenforce(context: MachineContext, arguments: list[str]) -> int:
    """getenforce"""
    context.out(f"{context.machine.selinux}\n")
    return 0


@command("setenforce")
def setenforce(context: MachineContext, arguments: list[str]) -> int:
    """setenforce [ Enforcing | Permissive | 1 | 0 ]"""
    modes = {
        "1": SELinuxMode.ENFORCING,
        "enforcing": SELinuxMode.ENFORCING,
        "0": SELinuxMode.PERMISSIVE,
        "permissive": SELinuxMode.PERMISSIVE,
    }
    if len(arguments) != 1 or arguments[0].lower() not in modes:
        raise CommandUsageError("usage:  setenforce [ Enforcing | Permissive | 1 | 0 ]")
    if context.machine.selinux is SELinuxMode.DISABLED:
        raise CommandUsageError("setenforce: SELinux is disabled")
    context.stage.machines[context.node] = replace(context.machine, selinux=modes[arguments[0].lower()])
    return 0


@command("sestatus")
def sestatus(context: MachineContext, arguments: list[str]) -> int:
    """sestatus"""
    mode = context.machine.selinux
    if mode is SELinuxMode.DISABLED:
        context.out("SELinux status:                 disabled\n")
    else:
        context.out(f"SELinux status:                 enabled\nCurrent mode:                   {mode.lower()}\n")
    return 0


@command("firewall-cmd")
def firewall_cmd(context: MachineContext, arguments: list[str]) -> int:
    """firewall-cmd --state | --reload | [--permanent] --list-all|--add-service=S|--remove-service=S|..."""
    long = (
        "state",
        "reload",
        "permanent",
        "runtime-to-permanent",
        "list-all",
        "list-services",
        "list-ports",
        "add-service=",
        "remove-service=",
        "add-port=",
        "remove-port=",
        "get-default-zone",
        "query-service=",
    )
    parsed = getopt("firewall-cmd", arguments, "", long, refused="q quiet zone=", status=2)
    running = context.machine.is_active("firewalld.service")
    if "state" in parsed:
        (context.out if running else context.err)("running\n" if running else "not running\n")
        return 0 if running else 252
    if not running:
        context.err("FirewallD is not running\n")
        return 252
    if "reload" in parsed:
        _set_open(context, read_permanent_rules(context.tree))
    elif "runtime-to-permanent" in parsed:
        _save_permanent(context, context.machine.opened)
    elif "get-default-zone" in parsed:
        context.out("public\n")
        return 0
    elif parsed.has("list-all", "list-services", "list-ports", "query-service"):
        return _list(context, parsed)
    elif not _change(context, parsed):
        raise CommandUsageError("usage: see firewall-cmd man page\nNo option specified.", 2)
    context.out("success\n")
    return 0


def _set_open(context: MachineContext, opened: frozenset[str]) -> None:
    context.stage.machines[context.node] = replace(context.machine, opened=opened)
    context.stage.emit(NetworkChanged(), context.node)


def _save_permanent(context: MachineContext, opened: frozenset[str]) -> None:
    machine = context.machine.with_file(ZONE, format_zone_file(opened), now=context.now)
    context.stage.machines[context.node] = machine


def _change(context: MachineContext, parsed: ParsedOptions) -> bool:
    added = {*parsed.get_all("add-service"), *parsed.get_all("add-port")}
    removed = {*parsed.get_all("remove-service"), *parsed.get_all("remove-port")}
    for name in (*parsed.get_all("add-service"), *parsed.get_all("remove-service")):
        if name not in SERVICES:
            raise CommandUsageError(f"Error: INVALID_SERVICE: '{name}' not among existing services", 101)
    if "permanent" in parsed:
        _save_permanent(context, (read_permanent_rules(context.tree) | added) - removed)
    elif added or removed:
        _set_open(context, (context.machine.opened | added) - removed)
    return bool(added or removed)


def _list(context: MachineContext, parsed: ParsedOptions) -> int:
    opened = read_permanent_rules(context.tree) if "permanent" in parsed else context.machine.opened
    services = " ".join(sorted(rule for rule in opened if "/" not in rule))
    ports = " ".join(sorted(rule for rule in opened if "/" in rule))
    if parsed.get("query-service"):
        is_open = parsed.get("query-service") in opened
        context.out("yes\n" if is_open else "no\n")
        return int(not is_open)
    if "list-services" in parsed:
        context.out(services + "\n")
    elif "list-ports" in parsed:
        context.out(ports + "\n")
    else:
        interface = context.stage.network.interface
        context.out(
            f"public (active)\n  target: default\n  interfaces: {interface}\n  services: {services}\n  ports: {ports}\n"
        )
    return 0
