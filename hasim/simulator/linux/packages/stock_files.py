"""Configuration files and drop-in directories of a fresh server that tutorials edit, but that hasim does not read."""

from dataclasses import replace
from hashlib import md5

from hasim.simulator.linux.machine import InterfaceAddress, Machine
from hasim.simulator.linux.os_profile import OsProfile
from hasim.simulator.linux.packages.agent_files import render_init_script
from hasim.simulator.linux.packages.config_files import PLACEHOLDER
from hasim.simulator.linux.packages.distributions import list_entries

_NETWORK_SCRIPTS = {"rhel": "network", "debian": "networking"}


def add_stock_files(machine: Machine, now: float) -> Machine:
    """Return a copy with the files and directories that all servers of its OS profile have."""
    for path in list_entries(machine.os, "stock_directories"):
        machine = replace(machine, files=machine.files.mkdir(path, now=now, parents=True))
    for path in list_entries(machine.os, "stock_files"):
        if not machine.files.exists(path):
            machine = machine.with_file(path, PLACEHOLDER, now=now)
    if name := _NETWORK_SCRIPTS.get(machine.os.family):
        machine = machine.with_file(f"/etc/init.d/{name}", render_init_script(name), now=now, mode=0o755)
    return machine


def add_host_files(machine: Machine, now: float) -> Machine:
    """Return a copy with the files that differ between servers: the machine ID and the interface settings."""
    machine_id = md5(machine.name.encode(), usedforsecurity=False).hexdigest()
    machine = machine.with_file("/etc/machine-id", f"{machine_id}\n", now=now)
    for interface in machine.interfaces[1:]:
        path, text = _render_interface(machine.os, interface.name, interface.addresses[0])
        machine = machine.with_file(path, text, now=now)
    return machine


def _render_interface(os: OsProfile, name: str, address: InterfaceAddress) -> tuple[str, str]:
    cidr = f"{address.ip}/{address.prefix}"
    if os.name == "ubuntu":
        text = f"network:\n  version: 2\n  ethernets:\n    {name}:\n      addresses: [{cidr}]\n"
        return f"/etc/netplan/50-{name}.yaml", text
    if os.family == "debian":
        return f"/etc/network/interfaces.d/{name}", f"auto {name}\niface {name} inet static\n    address {cidr}\n"
    if os.family == "suse":
        return f"/etc/sysconfig/network/ifcfg-{name}", f"BOOTPROTO='static'\nSTARTMODE='auto'\nIPADDR='{cidr}'\n"
    text = f"DEVICE={name}\nBOOTPROTO=none\nONBOOT=yes\nIPADDR={address.ip}\nPREFIX={address.prefix}\n"
    return f"/etc/sysconfig/network-scripts/ifcfg-{name}", text
