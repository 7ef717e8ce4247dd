"""The programs for kernel modules: modprobe, lsmod and rmmod."""

from __future__ import annotations

from hasim.linux.kernel_modules import KNOWN, list_boot_modules, with_modules
from hasim.linux.programs.machine_context import MachineContext
from hasim.linux.programs.program_base import CommandUsageError, command, getopt


@command("modprobe")
def modprobe(context: MachineContext, arguments: list[str]) -> int:
    """modprobe [-r] MODULE [PARAMETER=VALUE...]"""
    parsed = getopt("modprobe", arguments, "r", ("remove",), idle="q quiet f", refused="v verbose a n")
    if not parsed.operands:
        raise CommandUsageError("modprobe: ERROR: missing parameters. See -h.")
    name = parsed.operands[0].replace("-", "_")
    if name not in KNOWN:
        raise CommandUsageError(f"modprobe: FATAL: Module {parsed.operands[0]} not found.")
    machine = context.machine
    modules = machine.modules - {name} if parsed.has("r", "remove") else machine.modules | {name}
    context.stage.machines[context.node] = with_modules(machine, modules, context.now)
    return 0


@command("systemd-modules-load")
def load_configured(context: MachineContext, arguments: list[str]) -> int:
    """systemd-modules-load"""
    modules = context.machine.modules | list_boot_modules(context.tree)
    context.stage.machines[context.node] = with_modules(context.machine, modules, context.now)
    return 0


@command("rmmod")
def rmmod(context: MachineContext, arguments: list[str]) -> int:
    """rmmod MODULE"""
    if arguments and arguments[0] not in context.machine.modules:
        raise CommandUsageError(f"rmmod: ERROR: Module {arguments[0]} is not currently loaded")
    return modprobe(context, ["-r", *arguments])


@command("lsmod")
def lsmod(context: MachineContext, arguments: list[str]) -> int:
    """lsmod"""
    context.out("Module                  Size  Used by\n")
    for name in sorted(context.machine.modules):
        context.out(f"{name:<20} {16384:8d}  0 \n")
    return 0
