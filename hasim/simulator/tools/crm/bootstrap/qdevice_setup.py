"""The qdevice stage of the bootstrap, and the removal of a quorum device."""

from hasim.core.cib import Unsupported
from hasim.simulator.linux.network.firewall import describe_bypass
from hasim.simulator.linux.network.reachability import find_machine, resolve
from hasim.simulator.stack.sbd.state import read_settings, read_sysconfig
from hasim.simulator.tools.crm.bootstrap.corosync_setup import apply_conf, can_ping_host, load_conf
from hasim.simulator.tools.crm.bootstrap.dialog import Dialog
from hasim.simulator.tools.crm.bootstrap.sbd_setup import (
    QDEVICE_WATCHDOG_SECONDS,
    adjust_timeouts,
    restart_cluster,
    update_sysconfig,
)
from hasim.simulator.tools.crm.command_tree import CommandError
from hasim.simulator.tools.crm.hosts import Host, connect, connect_all

_SETTINGS = {
    "port": ("qdevice-port", "TCP PORT of QNetd server", "5403"),
    "algorithm": ("qdevice-algo", "QNetd decision ALGORITHM (ffsplit/lms)", "ffsplit"),
    "tie_breaker": ("qdevice-tie-breaker", "QNetd TIE_BREAKER (lowest/highest/valid node id)", "lowest"),
    "tls": ("qdevice-tls", "Whether using TLS on QDevice/QNetd (on/off/required)", "on"),
}
"""The option, prompt, and default for each ``quorum.device.net`` key."""


def read_device_options(dialog: Dialog) -> dict[str, str]:
    """Return the validated ``quorum.device.net`` settings, which are empty without ``--qnetd-hostname``."""
    options = dialog.options
    if "qnetd-hostname" not in options:
        if any(name.startswith("qdevice-") for name, _ in options.given):
            raise CommandError("Option --qnetd-hostname is required if want to configure qdevice")
        return {}
    keys = {key: options.get(option, default) for key, (option, _, default) in _SETTINGS.items()}
    return _validate(dialog.local, {"host": options.get("qnetd-hostname").rpartition("@")[2], **keys})


def _validate(local: Host, keys: dict[str, str]) -> dict[str, str]:
    _require_package(local, "corosync-qdevice")
    if not can_ping_host(local, keys["host"]):
        raise CommandError(f'host "{keys["host"]}" is unreachable')
    if _find_qnetd_machine(local, keys["host"]) == local.name:
        raise CommandError("host for qnetd must be a remote one")
    is_valid = {
        "port": keys["port"].isdecimal() and 1024 <= int(keys["port"]) < 65536,
        "algorithm": keys["algorithm"] in ("ffsplit", "lms"),
        "tie_breaker": keys["tie_breaker"] in ("lowest", "highest") or keys["tie_breaker"].isdecimal(),
        "tls": keys["tls"] in ("on", "off", "required"),
    }
    for key, (_, question, _) in _SETTINGS.items():
        if not is_valid[key]:
            raise CommandError(f"invalid value {keys[key]!r}: {question}")
    return keys


def _require_package(host: Host, package: str) -> None:
    if not host.has_unit(f"{package}.service"):
        raise CommandError(f'Package "{package}" not installed on {host.name}')


def _find_qnetd_machine(local: Host, name: str) -> str:
    """Return the machine with the given name or address, or "" for an external host (assumed to be ready)."""
    return find_machine(local.context.sim, local.name, resolve(local.context.sim, local.name, name) or "")


def _ask_device_options(dialog: Dialog) -> dict[str, str]:
    if not dialog.confirm("Do you want to configure QDevice", default=False):
        return {}
    host = dialog.require("qnetd-hostname", "HOST or IP of the QNetd server to be used", "Address of QNetd is required")
    keys = {key: dialog.ask(question, default) for key, (_, question, default) in _SETTINGS.items()}
    if dialog.ask("Heuristics COMMAND to run with absolute path"):
        raise Unsupported("quorum device heuristics")
    return _validate(dialog.local, {"host": host, **keys})


def init_qdevice(dialog: Dialog) -> None:
    """Start qnetd on its host, and add the quorum device to all nodes."""
    local = dialog.local
    keys = read_device_options(dialog) or _ask_device_options(dialog)
    if not keys:
        return
    conf, hosts = load_conf(local), connect_all(dialog.shell)
    if conf.count("quorum.device") and not dialog.confirm("Qdevice is already configured - overwrite"):
        return
    if not conf.count("nodelist.node"):
        raise Unsupported("adding a quorum device to a corosync.conf without a nodelist")
    dialog.inform("Configure Qdevice/Qnetd:")
    for host in hosts:
        _require_package(host, "corosync-qdevice")
    if _find_qnetd_machine(local, keys["host"]):
        server = connect(dialog.shell, keys["host"])
        server.context.err(describe_bypass(server.context.sim, server.name, "5403/tcp"))
        _require_package(server, "corosync-qnetd")
        dialog.inform(f"Starting corosync-qnetd.service on {keys['host']}")
        server.check("systemctl", "enable", "--now", "corosync-qnetd")
    sbd = read_settings(read_sysconfig(local.machine.files))
    slows_sbd = local.is_active("sbd") and not sbd.devices and sbd.timeout < QDEVICE_WATCHDOG_SECONDS
    if slows_sbd:
        update_sysconfig(hosts, SBD_WATCHDOG_TIMEOUT=str(QDEVICE_WATCHDOG_SECONDS))
    conf.remove_section("quorum.device")
    conf.add_section("quorum.device", {"votes": "1", "model": "net"})
    conf.add_section("quorum.device.net", keys)
    apply_conf(conf, hosts, reload=not slows_sbd)
    dialog.inform("Starting corosync-qdevice.service in cluster")
    for host in hosts:
        host.check("systemctl", "enable", "corosync-qdevice")
        if not slows_sbd:
            host.check("systemctl", "restart", "corosync-qdevice")
    if slows_sbd:
        restart_cluster(dialog, hosts, "corosync-qdevice.service")
    adjust_timeouts(dialog, hosts)


def remove_qdevice(dialog: Dialog) -> None:
    """Stop the quorum device on all nodes and remove it from corosync.conf."""
    conf = load_conf(dialog.local)
    if not conf.remove_section("quorum.device"):
        raise CommandError("No QDevice configuration in this cluster")
    if not dialog.confirm("Removing QDevice service and configuration from cluster: Are you sure"):
        return
    hosts = connect_all(dialog.shell)
    dialog.inform("Removing QDevice configuration from cluster")
    apply_conf(conf, hosts)
    for host in hosts:
        host.run("systemctl disable --now corosync-qdevice")
    adjust_timeouts(dialog, hosts)
