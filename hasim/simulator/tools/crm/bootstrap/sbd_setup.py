"""The SBD stage of the bootstrap, and the timeouts that crmsh derives from SBD and Corosync."""

import re

from hasim.i18n.notices import format_notice
from hasim.simulator.linux.kernel_modules import AT_BOOT, WATCHDOG, WATCHDOGS, has_watchdog
from hasim.simulator.linux.storage.device_paths import explain_missing_disk
from hasim.simulator.stack.sbd.disk import STORAGE_HOSTS, find_initialized_disk, resolve_disk_path
from hasim.simulator.stack.sbd.state import PATH, read_settings, read_sysconfig
from hasim.simulator.tools.crm.bootstrap.corosync_setup import get_failure_detection_time, load_conf
from hasim.simulator.tools.crm.bootstrap.dialog import Dialog
from hasim.simulator.tools.crm.command_tree import CommandError
from hasim.simulator.tools.crm.hosts import Host, connect_all

WATCHDOG_CONF = f"{AT_BOOT}/watchdog.conf"
UNIT_OVERRIDES = "/etc/systemd/system/sbd.service.d"
QDEVICE_WATCHDOG_SECONDS = 35
"""The diskless SBD watchdog timeout in seconds, which must exceed the quorum device's 30-second timeout."""
_RESOURCE = "stonith-sbd"
_WATCHDOG_SECONDS, _DELAY_MAX_SECONDS, _STONITH_TIMEOUT_SECONDS, _UNIT_TIMEOUT_SECONDS = 15, 30, 60, 90
"""Default times in seconds. The first two come from crmsh, the third from Pacemaker, and the last from systemd."""


def init_sbd(dialog: Dialog) -> None:
    """Initialize the disks and enable SBD, on this node or on all nodes of a running cluster."""
    local = dialog.local
    is_running = local.is_active("pacemaker")
    disks = _choose_disks(dialog)
    if disks is None:
        dialog.warn("Not configuring SBD - STONITH will be disabled.")
        local.run("systemctl disable sbd.service")
        return
    hosts = connect_all(dialog.shell) if is_running else [local]
    for host in hosts:
        if not host.has_unit("sbd.service"):
            raise CommandError(f'Package "sbd" is not installed on {host.name}')
        load_watchdog(host, dialog.options.get("watchdog"))
    has_device = "qnetd-hostname" in dialog.options or (is_running and load_conf(local).count("quorum.device"))
    if not disks and len(hosts) < 3 and not has_device:
        dialog.warn("Diskless SBD needs at least three nodes, or two nodes and a quorum device.")
    timeout = QDEVICE_WATCHDOG_SECONDS if has_device and not disks else _WATCHDOG_SECONDS
    dialog.inform("Initializing SBD" if disks else "Configuring diskless SBD")
    for path in disks:
        local.check("sbd", "-4", str(2 * timeout), "-1", str(timeout), "-d", path, "create")
    update_sysconfig(hosts, SBD_DEVICE=";".join(disks), SBD_WATCHDOG_DEV=WATCHDOG, SBD_WATCHDOG_TIMEOUT=str(timeout))
    for host in hosts:
        host.check("systemctl", "enable", "sbd.service")
    if not is_running:
        return
    if restart_cluster(dialog, hosts, "sbd.service") or disks:
        configure_fencing(dialog)
        adjust_timeouts(dialog, hosts)
    else:
        dialog.warn('Then run "crm configure property stonith-enabled=true stonith-watchdog-timeout=-1" on any node')


def _choose_disks(dialog: Dialog) -> list[str] | None:
    """Return the disks, an empty list for diskless SBD, or None if SBD is not wanted."""

    def validate(text: str) -> None:
        if text != "none":
            validate_disks(dialog.local, text.replace(";", " ").split() or [""])

    if dialog.get_list("sbd-device") or "enable-sbd" in dialog.options:
        return dialog.get_list("sbd-device")
    if not dialog.local.has_unit("sbd.service") or not dialog.confirm("Do you wish to use SBD", default=False):
        return None
    while True:
        text = dialog.ask('Path to storage device (several separated by ";"), or "none" for diskless sbd', "", validate)
        if text == "none":
            return []
        dialog.warn(f"All data on {text} will be destroyed!")
        if dialog.confirm("Are you sure you wish to use this device"):
            return text.replace(";", " ").split()


def validate_disks(host: Host, paths: list[str]) -> None:
    """Raise CommandError unless the paths are at most three shared disks."""
    if len(paths) > 3:
        raise CommandError("Maximum number of SBD device is 3")
    for path in paths:
        if not path or resolve_disk_path(host.context.sim, host.name, path) is None:
            hint = format_notice("sbd-disks", disks=", ".join(STORAGE_HOSTS))
            problem = "is not a shared disk" if path and host.files.exists(path) else "doesn't look like a block device"
            raise CommandError(f"{path} {problem}\n{hint}{explain_missing_disk(host.machine, path)}")


def load_watchdog(host: Host, choice: str = "") -> None:
    """Load a watchdog driver now and at boot if the host has no watchdog. `choice` is a device or driver name."""
    if choice not in ("", WATCHDOG, *WATCHDOGS) or (choice == WATCHDOG and not has_watchdog(host.machine)):
        raise CommandError("Should provide valid watchdog device or driver name by -w option")
    if not has_watchdog(host.machine):
        host.write(WATCHDOG_CONF, f"{choice or 'softdog'}\n")
        host.check("modprobe", choice or "softdog")


def update_sysconfig(hosts: list[Host], **variables: str) -> None:
    """Set variables in the SBD configuration of the first host, and copy it to the others."""
    text = hosts[0].files.read(PATH)
    for name, value in variables.items():
        line = f"{name}={value}" if re.fullmatch(r"[\w/-]+", value) else f'{name}="{value}"'
        old = re.search(rf"^{name}=.*", text, re.M) or re.search(rf"^#{name}=.*", text, re.M)
        text = f"{text}{line}\n" if old is None else text[: old.start()] + line + text[old.end() :]
    hosts[0].write(PATH, text)
    hosts[0].copy_to(hosts, PATH)


def restart_cluster(dialog: Dialog, hosts: list[Host], service: str) -> bool:
    """Restart the cluster to start or stop a service. If resources are running, only warn and return False."""
    if dialog.has_running_resources():
        dialog.warn(f"To apply the change to {service}, need to restart cluster service manually on each node")
        return False
    dialog.inform("Restarting cluster service")
    dialog.local.check("crm", "cluster", "restart", *(host.name for host in hosts))
    dialog.wait_for_cluster()
    return True


def configure_fencing(dialog: Dialog) -> None:
    """Enable fencing, with a fence device for the SBD disks or with the watchdog alone."""
    local = dialog.local
    devices = read_settings(read_sysconfig(local.machine.files)).devices
    if not devices:
        local.check("crm", "configure", "property", "stonith-watchdog-timeout=-1", "stonith-enabled=true")
        return
    if disk := find_initialized_disk(local.context.sim, local.name, devices[0]):
        # The plugin would set this value itself, but its first start would then fail.
        dialog.raise_stonith_timeout(disk.times.msgwait * 12 // 10 * 12 // 10)
    if not _has_fence_device(dialog):
        local.check("crm", "configure", "primitive", _RESOURCE, "stonith:external/sbd")
    local.check("crm", "configure", "property", "stonith-enabled=true")


def _has_fence_device(dialog: Dialog) -> bool:
    return any(element.id == _RESOURCE for element in dialog.shell.live.query().resources.walk())


def adjust_timeouts(dialog: Dialog, hosts: list[Host]) -> None:
    """Adapt stonith-timeout and, with SBD, pcmk_delay_max and the start delay to a cluster of these hosts.

    The formulas are those of crmsh 4.4 for virtual machines, which can reboot before their fencing is confirmed.
    """
    local = dialog.local
    detection = get_failure_detection_time(local)
    if not local.is_enabled("sbd"):
        if dialog.get_property("stonith-enabled") == "true":
            dialog.raise_stonith_timeout(_STONITH_TIMEOUT_SECONDS + detection)
        return
    settings = read_settings(read_sysconfig(local.machine.files))
    fencing = 2 * settings.timeout
    if settings.devices and (disk := find_initialized_disk(local.context.sim, local.name, settings.devices[0])):
        can_race = len(hosts) == 2 and not load_conf(local).count("quorum.device")
        fencing = disk.times.msgwait + (_DELAY_MAX_SECONDS if can_race else 0)
        if _has_fence_device(dialog):
            change = f"set pcmk_delay_max {_DELAY_MAX_SECONDS}s" if can_race else "delete pcmk_delay_max"
            local.run(f"crm resource param {_RESOURCE} {change}")
    dialog.raise_stonith_timeout(max(fencing * 12 // 10, _STONITH_TIMEOUT_SECONDS) + detection)
    delay = max(detection + fencing, (settings.delay or 0) // 1000)
    update_sysconfig(hosts, SBD_DELAY_START=str(delay))
    if delay >= _UNIT_TIMEOUT_SECONDS:
        for host in hosts:
            host.write(f"{UNIT_OVERRIDES}/sbd_delay_start.conf", f"[Service]\nTimeoutSec={delay * 12 // 10}\n")
            host.check("systemctl", "daemon-reload")
