"""The ``crm cluster init`` command, which creates a one-node cluster or runs a single setup stage."""

import shlex
from collections.abc import Callable
from functools import partial

from hasim.core.cib import Unsupported
from hasim.simulator.linux.network.hosts_file import is_address
from hasim.simulator.tools import csync2
from hasim.simulator.tools.common.options import load_options
from hasim.simulator.tools.crm.bootstrap.corosync_setup import can_ping_host, init_corosync, list_default_addresses
from hasim.simulator.tools.crm.bootstrap.dialog import Dialog, parse_options
from hasim.simulator.tools.crm.bootstrap.node_setup import (
    REMOTE_KEY,
    create_ssh_key,
    require_bootstrap,
    start_node,
    write_csync2_config,
)
from hasim.simulator.tools.crm.bootstrap.qdevice_setup import init_qdevice, read_device_options
from hasim.simulator.tools.crm.bootstrap.sbd_setup import configure_fencing, init_sbd, validate_disks
from hasim.simulator.tools.crm.command_tree import CommandError
from hasim.simulator.tools.crm.hosts import Host, connect, list_cluster_nodes
from hasim.simulator.tools.crm.shell import CrmShell

_OPTIONS = load_options("crm cluster init")


def _init_csync2(dialog: Dialog) -> None:
    local = dialog.local
    if not local.files.exists("/usr/sbin/csync2"):
        return
    dialog.inform("Configuring csync2")
    if local.files.exists(csync2.KEY) and not dialog.confirm("csync2 is already configured - overwrite"):
        return
    local.run(f"rm -f {csync2.KEY} {csync2.CONFIG}")
    write_csync2_config(local, list_cluster_nodes(dialog.shell) if local.is_active("pacemaker") else [local.name])
    local.check("csync2", "-k", csync2.KEY)


def _init_cluster(dialog: Dialog) -> None:
    local = dialog.local
    if not local.files.exists(REMOTE_KEY):
        local.check("mkdir", "-p", REMOTE_KEY.rpartition("/")[0])
        local.check("corosync-keygen", "-l", "-k", REMOTE_KEY)
    start_node(dialog)
    if sum(member.state == "member" for member in dialog.shell.live.members()) > 1:
        raise CommandError("Joined existing cluster - will not reconfigure.")
    dialog.inform("Loading initial cluster configuration")
    configure = partial(local.check, "crm", "configure")
    configure("property", "stonith-enabled=false")
    configure("op_defaults", "op-options:", "timeout=600", "record-pending=true")
    has_stickiness = "resource-stickiness" in configure("show")
    configure("rsc_defaults", "rsc-options:", *["resource-stickiness=1"][has_stickiness:], "migration-threshold=3")
    if local.is_enabled("sbd"):
        configure_fencing(dialog)


def _validate_admin_ip(host: Host, address: str) -> None:
    if not is_address(address):
        raise CommandError(f"{address!r} does not appear to be an IPv4 address")
    if can_ping_host(host, address):
        raise CommandError(f"Address already in use: {address}")


def _init_admin(dialog: Dialog) -> None:
    local, address = dialog.local, dialog.options.get("admin-ip")
    if not address and dialog.confirm("Do you wish to configure a virtual IP address", default=False):
        address = dialog.ask("Virtual IP", "", partial(_validate_admin_ip, local))
    if address:
        statement = f"primitive admin-ip IPaddr2 params ip={address} op monitor interval=10 timeout=20"
        local.check("crm", "--force", "configure", *statement.split())
        dialog.wait_for(f"Configuring virtual IP ({address})", lambda: dialog.shell.is_running("admin-ip"))


_STAGES: dict[str, Callable[[Dialog], None]] = {
    "ssh": create_ssh_key,
    "csync2": _init_csync2,
    "corosync": init_corosync,
    "sbd": init_sbd,
    "cluster": _init_cluster,
    "admin": _init_admin,
    "qdevice": init_qdevice,
}
_REQUIRED_OPTIONS = {
    "sbd": (("sbd-device", "enable-sbd"), "Stage sbd should specify sbd device by -s or diskless sbd by -S option"),
    "admin": (("admin-ip",), "Stage admin needs an address (use -A option)"),
    "qdevice": (("qnetd-hostname",), "Option --qnetd-hostname is required if want to configure qdevice"),
}
"""Maps each stage to the options that satisfy it in non-interactive mode, and the error shown if none is given."""


def init_cluster(shell: CrmShell, arguments: list[str]) -> bool:
    """Create a cluster, or run one setup stage: init [OPTION...] [ssh|csync2|corosync|sbd|cluster|admin|qdevice]."""
    options = parse_options(shell, f"Create a cluster, or run one stage: {', '.join(_STAGES)}.", _OPTIONS, arguments)
    if options is None:
        return True
    dialog = Dialog(shell, options)
    stage = options.words[0] if options.words else ""
    if not stage:
        require_bootstrap(dialog.local)
    _validate_stage(dialog, stage)
    others = _validate_options(dialog, stage)
    if not stage and "yes" not in options and not dialog.is_interactive:
        shell.context.report_notice("default-answers")
    if stage:
        _STAGES[stage](dialog)
    else:
        for run_stage in _STAGES.values():
            run_stage(dialog)
    dialog.finish()
    for host in others:
        interfaces = [word for name in dialog.get_list("interface") for word in ("-i", name)]
        line = shlex.join(["crm", "cluster", "join", "-y", "-c", dialog.local.name, *interfaces])
        dialog.inform(f"Adding node {host.name} to cluster")
        if shell.run_program("ssh", host.name, line):
            return False
    return True


def _validate_stage(dialog: Dialog, stage: str) -> None:
    if stage in ("ocfs2", "vgfs", "gfs2", "firewalld"):
        raise Unsupported(f"crm cluster init {stage}")
    if stage and stage not in _STAGES:
        raise CommandError(f"Invalid stage ({stage})")
    names, error = _REQUIRED_OPTIONS.get(stage, ((), ""))
    if names and not dialog.is_interactive and not any(name in dialog.options for name in names):
        raise CommandError(error)
    is_running = dialog.local.is_active("pacemaker")
    if is_running and stage in ("", "corosync", "cluster"):
        raise CommandError(f"Cluster is currently active - can't run{stage and f' {stage} stage'}")
    if not is_running and stage in ("admin", "qdevice"):
        raise CommandError(f"Cluster is inactive - can't run {stage} stage")
    if stage == "sbd" and dialog.local.is_active("sbd"):
        raise CommandError("Cannot configure stage sbd: sbd.service already running!")


def _validate_options(dialog: Dialog, stage: str) -> list[Host]:
    """Validate the options before making any changes, and return the additional nodes given with ``-N``."""
    local, options = dialog.local, dialog.options
    if "sbd-device" in options and "enable-sbd" in options:
        raise CommandError("Can't use -s and -S options together")
    validate_disks(local, dialog.get_list("sbd-device"))
    if "admin-ip" in options:
        _validate_admin_ip(local, options.get("admin-ip"))
    list_default_addresses(dialog)
    read_device_options(dialog)
    hosts = [connect(dialog.shell, name.rpartition("@")[2]) for name in dict.fromkeys(dialog.get_list("node"))]
    others = [host for host in hosts if host.name != local.name]
    if others and stage:
        raise CommandError(f"Can't use -N/--nodes option and stage({stage}) together")
    for host in others:
        if host.is_active("pacemaker"):
            raise CommandError(f"Cluster is currently active on {host.name} - can't run")
    return others
