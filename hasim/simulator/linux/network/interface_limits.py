"""Errors for network interfaces and addresses that a tutorial uses but the session does not have."""

import re

from hasim.core.cib import Unsupported
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.shell.globbing import expand_pathnames

_DEVICE = re.compile(r"\b(?:eth|em|en[opsP]|bond|team|br|virbr|vmbr)\d\w*(?:\.\d+)?")
_ADDRESS = re.compile(r"(?:^\s*IPADDR\w*=['\"]?|^\s*address\s+|[\s\['\"](?=[\d.]+/\d))(\d+(?:\.\d+){3})", re.MULTILINE)
_SETTINGS = (
    "/etc/sysconfig/network*/ifcfg-*",
    "/etc/netplan/*.yaml",
    "/etc/network/interfaces",
    "/etc/network/interfaces.d/*",
)


def format_interface_arguments(machine: Machine, name: str) -> tuple[str, str]:
    """Return the `Session` arguments that would make `name` the first and the second interface, respectively."""
    first = next(interface.name for interface in machine.interfaces if interface.name != "lo")
    return f'interface="{name}"', f'links=2, interface=["{first}", "{name}"]'


def reject_other_interface(machine: Machine, text: str) -> None:
    """Raise Unsupported if a text, such as a connection name, mentions a typical interface that the machine lacks.

    Lesson servers have no OS profile and are exempt, because an unknown interface is a user error there.
    """
    if not machine.os.is_stock:
        return
    for name in _DEVICE.findall(text):
        if machine.find_interface(name) is None:
            only, second = format_interface_arguments(machine, name)
            raise Unsupported(
                f"the additional interface {name} (create the session with {only} if the cluster runs on it, "
                f"or with {second} if it is a second network)"
            )


def reject_changed_settings(machine: Machine) -> None:
    """Raise Unsupported if the ifcfg, netplan or ifupdown files configure a different interface or address."""
    own = {address.ip for each in machine.interfaces for address in (*each.addresses, *each.lacking)}
    paths = (path for pattern in _SETTINGS for path in expand_pathnames(machine.files, "/", pattern))
    for path in filter(machine.files.is_file, paths):
        if path.endswith((".bak", ".old", ".orig", "~")):
            continue
        text = re.sub(r"#.*|\bto:.*", "", machine.files.read(path))  # "to:" is the destination of a route.
        reject_other_interface(machine, f"{path} {text}")
        for address in _ADDRESS.findall(text):
            if address not in own:
                raise Unsupported(f"the address {address} in {path} (choose it with Session(addresses=[...]))")
