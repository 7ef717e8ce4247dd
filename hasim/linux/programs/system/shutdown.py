"""The programs reboot, poweroff, halt and shutdown."""

from __future__ import annotations

from hasim.linux.power import power_off, power_reset, shut_down
from hasim.linux.programs.command import CommandUsageError, command, getopt
from hasim.linux.programs.machine_context import MachineContext


def _shut_down(context: MachineContext, again: bool, at_once: bool) -> int:
    if not at_once:
        shut_down(context.stage, context.node, again=again)
    elif again:
        power_reset(context.stage, context.node)
    else:
        power_off(context.stage, context.node)
    context.check_power()
    return 0


@command("reboot")
def reboot(context: MachineContext, arguments: list[str]) -> int:
    """reboot [-f]"""
    parsed = getopt("reboot", arguments, "f", ("force",), idle="n", refused="p w")
    return _shut_down(context, True, parsed.has("f", "force"))


@command("poweroff", "halt")
def poweroff(context: MachineContext, arguments: list[str]) -> int:
    """poweroff [-f]"""
    parsed = getopt("poweroff", arguments, "f", ("force",), idle="n p", refused="w")
    return _shut_down(context, False, parsed.has("f", "force"))


@command("shutdown")
def shutdown(context: MachineContext, arguments: list[str]) -> int:
    """shutdown [-h|-r] now"""
    parsed = getopt("shutdown", arguments, "r", idle="h P", refused="H c k")
    if parsed.operands[:1] not in (["now"], ["+0"]):
        raise CommandUsageError("shutdown: hasim models only 'shutdown now'", 3)
    return _shut_down(context, "r" in parsed, False)
