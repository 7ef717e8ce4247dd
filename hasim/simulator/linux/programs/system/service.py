"""The SysV front ends of systemctl: service, chkconfig and update-rc.d."""

from hasim.core.cib import Unsupported
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import CommandUsageError, command

_VERBS = {"on": "enable", "off": "disable", "defaults": "enable", "remove": "disable"}


@command("service")
def service(context: MachineContext, arguments: list[str]) -> int:
    """Run ``systemctl VERB NAME`` (``service NAME VERB``)."""
    if arguments == ["--status-all"]:
        raise Unsupported("service --status-all")
    if len(arguments) != 2:
        raise CommandUsageError(
            "Usage: service < option > | --status-all | [ service_name [ command | --full-restart ] ]", 2
        )
    name, verb = arguments
    if arguments == ["iptables", "save"]:
        return context.execute(["sh", "-c", "iptables-save > /etc/sysconfig/iptables"], "")
    if context.machine.os.family == "rhel":
        context.err(f"Redirecting to /bin/systemctl {verb} {name}.service\n")
    return context.execute(["systemctl", verb, name], "")


@command("chkconfig", "update-rc.d")
def set_boot_start(context: MachineContext, arguments: list[str]) -> int:
    """Enable or disable a service at boot (``chkconfig``, ``update-rc.d``). Run levels are ignored."""
    words = [word for word in arguments if word not in ("-f", "--level") and not word.isdecimal()]
    verb = _VERBS.get(words[1], words[1]) if len(words) > 1 else ""
    if verb not in ("enable", "disable"):
        raise Unsupported(f"managing SysV init scripts with {' '.join(arguments)!r} (use systemctl)")
    return context.execute(["systemctl", verb, words[0]], "")
