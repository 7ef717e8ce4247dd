"""Kernel module commands: modprobe, lsmod, rmmod and wdctl."""

from hasim.simulator.linux.kernel_modules import (
    KNOWN,
    WATCHDOG,
    WATCHDOGS,
    has_watchdog,
    list_boot_modules,
    with_modules,
)
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import CommandUsageError, command, getopt

_UNRELATED = ("br_netfilter", "dm_", "ip_", "ipmi_", "iscsi_", "nf_", "overlay", "sctp", "target_core", "xt_")
"""The name prefixes of real modules that have no effect on the simulation."""


@command("modprobe")
def modprobe(context: MachineContext, arguments: list[str]) -> int:
    """Load or unload a kernel module (``modprobe [-r] MODULE [PARAMETER=VALUE...]``)."""
    parsed = getopt("modprobe", arguments, "rv", ("remove",), ignored="q quiet f", refused="a n")
    if not parsed.operands:
        raise CommandUsageError("modprobe: ERROR: missing parameters. See -h.")
    name = parsed.operands[0].replace("-", "_")
    if name.startswith(_UNRELATED):
        return context.report_no_effect(name, kind="module")
    if name not in KNOWN:
        raise CommandUsageError(f"modprobe: FATAL: Module {parsed.operands[0]} not found.")
    machine = context.machine
    if "v" in parsed and name not in machine.modules:
        context.out(f"insmod {name}.ko\n")
    modules = machine.modules - {name} if parsed.has("r", "remove") else machine.modules | {name}
    context.sim.machines[context.node] = with_modules(machine, modules, context.now)
    return 0


@command("systemd-modules-load")
def load_configured(context: MachineContext, arguments: list[str]) -> int:
    """Load the configured kernel modules (``systemd-modules-load``)."""
    modules = context.machine.modules | list_boot_modules(context.tree)
    context.sim.machines[context.node] = with_modules(context.machine, modules, context.now)
    return 0


@command("rmmod")
def rmmod(context: MachineContext, arguments: list[str]) -> int:
    """Unload a kernel module (``rmmod MODULE``)."""
    if arguments and arguments[0] not in context.machine.modules:
        raise CommandUsageError(f"rmmod: ERROR: Module {arguments[0]} is not currently loaded")
    return modprobe(context, ["-r", *arguments])


@command("lsmod")
def lsmod(context: MachineContext, arguments: list[str]) -> int:
    """List the loaded kernel modules."""
    context.out("Module                  Size  Used by\n")
    for name in sorted(context.machine.modules):
        context.out(f"{name:<20} {16384:8d}  0 \n")
    return 0


@command("wdctl")
def wdctl(context: MachineContext, arguments: list[str]) -> int:
    """Print the status of a watchdog device (``wdctl [DEVICE]``)."""
    device = next(iter(getopt("wdctl", arguments, "").operands), WATCHDOG)
    if not has_watchdog(context.machine, device):
        return context.fail(f"wdctl: cannot read information about {device}: No such file or directory")
    identity = WATCHDOGS[min(context.machine.modules & WATCHDOGS.keys())]
    context.out(f"Device:        {device}\nIdentity:      {identity} [version 0]\n")
    return 0
