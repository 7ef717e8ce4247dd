"""SELinux mode commands: getenforce, setenforce and sestatus."""

from dataclasses import replace

from hasim.simulator.linux.machine import SELinuxMode
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import CommandUsageError, command


@command("getenforce")
def getenforce(context: MachineContext, arguments: list[str]) -> int:
    """Print the SELinux mode."""
    context.out(f"{context.machine.selinux}\n")
    return 0


@command("setenforce")
def setenforce(context: MachineContext, arguments: list[str]) -> int:
    """Set the SELinux mode (``setenforce [ Enforcing | Permissive | 1 | 0 ]``)."""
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
    context.sim.machines[context.node] = replace(context.machine, selinux=modes[arguments[0].lower()])
    return 0


@command("sestatus")
def sestatus(context: MachineContext, arguments: list[str]) -> int:
    """Print the SELinux status."""
    mode = context.machine.selinux
    if mode is SELinuxMode.DISABLED:
        context.out("SELinux status:                 disabled\n")
    else:
        context.out(f"SELinux status:                 enabled\nCurrent mode:                   {mode.lower()}\n")
    return 0
