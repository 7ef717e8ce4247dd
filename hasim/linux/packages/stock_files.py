"""Configuration files and drop-in directories of a fresh server that tutorials edit, but that hasim does not read."""

from __future__ import annotations

from hashlib import md5

from hasim.linux.machine import InterfaceAddress, Machine
from hasim.linux.os_profile import OsProfile
from hasim.linux.packages.agent_files import render_init_script
from hasim.util.fast_replace import replace

_NOTE = "# hasim does not read this file.\n"

# A path with a trailing slash is a directory.
_COMMON_PATHS = """
    /etc/bash_completion.d/ /etc/chrony.d/ /etc/cron.d/ /etc/cron.daily/ /etc/cron.hourly/ /etc/init.d/
    /etc/ld.so.conf.d/ /etc/logrotate.d/ /etc/pam.d/ /etc/profile.d/ /etc/rsyslog.d/ /etc/security/limits.d/
    /etc/ssh/ssh_config.d/ /etc/ssh/sshd_config.d/ /etc/ssl/certs/ /etc/ssl/private/ /etc/tmpfiles.d/
    /etc/udev/rules.d/ /usr/local/etc/ /usr/local/sbin/ /usr/local/src/ /usr/src/
    /etc/cloud/cloud.cfg /etc/default/grub /etc/environment /etc/hosts.allow /etc/hosts.deny /etc/logrotate.conf
    /etc/motd /etc/nsswitch.conf /etc/resolv.conf /etc/rsyslog.conf /etc/security/limits.conf /etc/ssh/ssh_config
    /etc/systemd/journald.conf /etc/systemd/logind.conf /etc/systemd/system.conf
"""
_FAMILY_PATHS = {
    "rhel": """
        /etc/NetworkManager/conf.d/ /etc/NetworkManager/system-connections/ /etc/pki/rpm-gpg/ /etc/pki/tls/certs/
        /etc/pki/tls/private/ /etc/NetworkManager/NetworkManager.conf /etc/bashrc /etc/locale.conf
        /etc/logrotate.d/syslog /etc/sysconfig/chronyd /etc/sysconfig/network /etc/sysconfig/ntpd
        /etc/sysconfig/rsyslog
    """,
    "suse": """
        /etc/bash.bashrc /etc/sysconfig/network/config /etc/sysconfig/network/dhcp /etc/sysconfig/network/routes
    """,
    "debian": """
        /etc/apt/apt.conf.d/ /etc/apt/preferences.d/ /etc/cloud/cloud.cfg.d/ /etc/network/interfaces.d/
        /etc/bash.bashrc /etc/chrony/chrony.conf /etc/logrotate.d/rsyslog /etc/network/interfaces
        /etc/rsyslog.d/50-default.conf /etc/systemd/resolved.conf /etc/systemd/timesyncd.conf
    """,
}
_NETWORK_SCRIPTS = {"rhel": "network", "debian": "networking"}


def add_stock_files(machine: Machine, now: float) -> Machine:
    """Return a copy with the files and directories that all servers of its OS profile have."""
    family = machine.os.family
    for path in (_COMMON_PATHS + _FAMILY_PATHS[family]).split():
        if path.endswith("/"):
            machine = replace(machine, files=machine.files.mkdir(path.rstrip("/"), now=now, parents=True))
        elif not machine.files.exists(path):
            machine = machine.with_file(path, _NOTE, now=now)
    if name := _NETWORK_SCRIPTS.get(family):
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
    if os.family == "debian":
        text = f"network:\n  version: 2\n  ethernets:\n    {name}:\n      addresses: [{cidr}]\n"
        return f"/etc/netplan/50-{name}.yaml", text
    if os.family == "suse":
        return f"/etc/sysconfig/network/ifcfg-{name}", f"BOOTPROTO='static'\nSTARTMODE='auto'\nIPADDR='{cidr}'\n"
    text = f"DEVICE={name}\nBOOTPROTO=none\nONBOOT=yes\nIPADDR={address.ip}\nPREFIX={address.prefix}\n"
    return f"/etc/sysconfig/network-scripts/ifcfg-{name}", text
