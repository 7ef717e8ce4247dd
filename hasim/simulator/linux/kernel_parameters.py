"""Kernel parameters, which are the files below /proc/sys, and the SysRq trigger."""

from __future__ import annotations

import re
from dataclasses import replace
from typing import TYPE_CHECKING

from hasim.core.cib import Unsupported
from hasim.simulator.engine import on
from hasim.simulator.linux.events import MachineBooted, MachineCrashed
from hasim.simulator.linux.power import power_off, power_reset

if TYPE_CHECKING:
    from hasim.simulator.engine import ScheduledEvent
    from hasim.simulator.linux.filesystem import FileSystem
    from hasim.simulator.linux.machine import Machine
    from hasim.simulator.linux.mutable_world import MutableWorld

ROOT, SYSRQ_TRIGGER = "/proc/sys", "/proc/sysrq-trigger"
CONF, CONF_DIRECTORY = "/etc/sysctl.conf", "/etc/sysctl.d"
DEFAULTS = {
    "kernel.panic": "0",
    "kernel.sysrq": "16",
    "net.ipv4.conf.all.arp_ignore": "0",
    "net.ipv4.ip_forward": "0",
    "net.ipv4.ip_nonlocal_bind": "0",
    "net.ipv6.conf.all.disable_ipv6": "0",
    "vm.swappiness": "60",
}
"""The parameters that exist after a boot. Others are created when they are set."""
EFFECTIVE = frozenset({"kernel.panic", "net.ipv4.ip_nonlocal_bind"})
"""The parameters that the simulation reads."""


def get_path(name: str) -> str:
    """Return the file of a parameter such as ``vm.swappiness``."""
    return f"{ROOT}/{name.replace('.', '/')}"


def get_parameter(machine: Machine, name: str) -> str:
    """Return the value of a parameter, or "" if it is unknown."""
    path = get_path(name)
    return machine.files.read(path).strip() if machine.files.is_file(path) else DEFAULTS.get(name, "")


def with_parameter(machine: Machine, name: str, value: str) -> Machine:
    """Return a copy with a parameter set. Raise KeyError if the name is not a valid kernel parameter name."""
    if not re.fullmatch(r"(fs|kernel|net|sunrpc|vm)([./][\w-]+)+", name):
        raise KeyError(name)
    try:
        return machine.with_file(get_path(name), value + "\n")
    except OSError:
        raise KeyError(name) from None


def parse_settings(text: str) -> list[tuple[str, str]]:
    """Return the names and values in the text of a sysctl.conf file."""
    return re.findall(r"^[ \t]*-?([^#;=\s]+)[ \t]*=[ \t]*(.*?)[ \t]*$", text, re.MULTILINE)


def list_conf_files(files: FileSystem) -> list[str]:
    """Return the files that are applied at boot, in order."""
    names = files.listdir(CONF_DIRECTORY) if files.is_dir(CONF_DIRECTORY) else []
    paths = [*(f"{CONF_DIRECTORY}/{name}" for name in names if name.endswith(".conf")), CONF]
    return [path for path in paths if files.is_file(path)]


@on(MachineBooted)
def _reset_parameters(sim: MutableWorld, event: ScheduledEvent[MachineBooted]) -> None:
    machine = sim.machines[event.node]
    configured = [pair for path in list_conf_files(machine.files) for pair in parse_settings(machine.files.read(path))]
    if machine.files.is_dir(ROOT):
        current = [path for path in machine.files.list_tree(ROOT) if machine.files.is_file(path)]
        is_default = all(get_parameter(machine, name) == value for name, value in DEFAULTS.items())
        if is_default and not configured and len(current) == len(DEFAULTS):
            return
        machine = replace(machine, files=machine.files.remove_tree(ROOT))
    for name, value in (*DEFAULTS.items(), *configured):
        try:
            machine = with_parameter(machine, name, value)
        except KeyError:
            continue
    sim.machines[event.node] = machine


def trigger_sysrq(sim: MutableWorld, node: str, key: str) -> None:
    """Act on a key written to /proc/sysrq-trigger: ``b`` resets, ``o`` powers off and ``c`` crashes the machine.

    A crashed machine stays down, unless ``kernel.panic`` or the watchdog of sbd restarts it.
    """
    machine = sim.machines[node]
    restarts = get_parameter(machine, "kernel.panic") != "0" or machine.is_active("sbd.service")
    if key not in "bcos":
        raise Unsupported(f"the SysRq key {key!r}")
    if key != "s":
        sim.emit(MachineCrashed(), node)
        (power_reset if key == "b" or (key == "c" and restarts) else power_off)(sim, node)
