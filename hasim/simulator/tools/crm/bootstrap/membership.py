"""The ``crm cluster join`` and ``remove`` commands, which add and remove nodes in a running cluster."""

import shlex

from hasim.core.cib import Cib, Unsupported
from hasim.simulator.linux.kernel_modules import WATCHDOGS
from hasim.simulator.linux.machine import COROSYNC_PORT
from hasim.simulator.linux.network.firewall import describe_bypass
from hasim.simulator.stack.corosync.conf import AUTHKEY, PATH
from hasim.simulator.stack.sbd.state import read_settings, read_sysconfig
from hasim.simulator.tools import csync2
from hasim.simulator.tools.common.options import load_options
from hasim.simulator.tools.crm.bootstrap.corosync_setup import add_node, apply_conf, ask_ring_address, load_conf
from hasim.simulator.tools.crm.bootstrap.dialog import Dialog, parse_options
from hasim.simulator.tools.crm.bootstrap.node_setup import (
    CIB_FILES,
    SHARED_FILES,
    create_ssh_key,
    require_bootstrap,
    start_node,
    write_csync2_config,
)
from hasim.simulator.tools.crm.bootstrap.qdevice_setup import remove_qdevice
from hasim.simulator.tools.crm.bootstrap.sbd_setup import adjust_timeouts, load_watchdog, validate_disks
from hasim.simulator.tools.crm.command_tree import CommandError
from hasim.simulator.tools.crm.hosts import Host, connect, connect_all
from hasim.simulator.tools.crm.shell import CrmShell

_JOIN_OPTIONS = load_options("crm cluster join")
_REMOVE_OPTIONS = load_options("crm cluster remove")
_JOIN_STAGES = ("ssh", "csync2", "ssh_merge", "cluster")
_NO_NODE = "No existing IP/hostname specified (use -c option)"


def join_cluster(shell: CrmShell, arguments: list[str]) -> None:
    """Add this node to the cluster of another node: ``join -c NODE``."""
    options = parse_options(
        shell, f"Join a cluster, or run one stage: {', '.join(_JOIN_STAGES)}.", _JOIN_OPTIONS, arguments
    )
    if options is None:
        return
    dialog = Dialog(shell, options)
    local, stages = dialog.local, options.words[:1] or list(_JOIN_STAGES)
    require_bootstrap(local)
    if stages[0] not in _JOIN_STAGES:
        raise CommandError(f"Invalid stage ({stages[0]})")
    if local.is_active("corosync") and stages != ["ssh"]:
        raise CommandError("Abort: Cluster is currently active. Run this command on a node joining the cluster.")
    name = dialog.require("cluster-node", "IP address or hostname of existing node", _NO_NODE).rpartition("@")[2]
    seed = connect(shell, name)
    create_ssh_key(dialog)
    if {"csync2", "cluster"} & set(stages):
        if not seed.is_active("pacemaker"):
            raise CommandError(f"Cluster is inactive on {name}")
        cib = Cib.parse(seed.check("cibadmin", "--query"))
        states = [state for state in cib.status.all("node_state") if state.get("remote_node") != "true"]
        online = [state.get("uname") or "" for state in states if state.get("crmd") not in (None, "offline", "0")]
        hosts = [seed, *(Host(local.context, node) for node in online if node != seed.name), local]
        _copy_configuration(dialog, hosts, cib)
        if "cluster" in stages:
            _add_local_node(dialog, hosts, cib)
    dialog.finish()


def _copy_configuration(dialog: Dialog, hosts: list[Host], cib: Cib) -> None:
    seed, local = hosts[0], dialog.local
    if seed.files.exists(csync2.KEY):
        dialog.inform("Configuring csync2")
        names = [node.get("uname") or "" for node in cib.nodes.all("node") if node.get("type") != "remote"]
        write_csync2_config(seed, list(dict.fromkeys([*names, local.name])))
        seed.copy_to(hosts, csync2.CONFIG)
    seed.copy_to([local], *SHARED_FILES)


def _add_local_node(dialog: Dialog, hosts: list[Host], cib: Cib) -> None:
    """Add this node (the last item of `hosts`) to the cluster that runs on the first host."""
    seed, local = hosts[0], dialog.local
    conf = load_conf(seed)
    if not conf.count("nodelist.node"):
        raise Unsupported("joining a cluster whose corosync.conf has no nodelist")
    addresses: list[str] = []
    for ring in range(2 if conf.count("nodelist.node.ring1_addr") else 1):
        addresses.append(ask_ring_address(dialog, ring, addresses))
    if seed.is_enabled("sbd"):
        disks = read_settings(read_sysconfig(local.machine.files)).devices
        validate_disks(local, list(disks))
        load_watchdog(local, min(seed.machine.modules & WATCHDOGS.keys(), default=""))
        local.check("systemctl", "enable", "sbd.service")
        dialog.inform(f"Got {'' if disks else 'diskless '}SBD configuration")
    for primitive in (element for element in cib.resources.walk() if element.get("type") == "Filesystem"):
        for pair in (element for element in primitive.walk() if element.get("name") == "directory"):
            local.run(shlex.join(["mkdir", "-p", pair.get("value") or ""]))
    if not {addresses[0], local.name} & set(conf.get_all("nodelist.node.ring0_addr")):
        add_node(conf, local.name, addresses)
    dialog.inform("Reloading cluster configuration")
    apply_conf(conf, hosts)
    start_node(dialog)
    if (
        dialog.shell.live.designated_controller() == local.name
        and len(dialog.local.check("crm_node", "-p").split()) < 2
    ):
        local.run("systemctl stop corosync")
        raise CommandError(f'Cannot see peer node "{seed.name}", please check the communication IP')
    for host in hosts:
        local.context.err(describe_bypass(local.context.sim, host.name, f"{COROSYNC_PORT}/udp"))
    if conf.count("quorum.device"):
        dialog.inform("Starting corosync-qdevice.service")
        local.check("systemctl", "enable", "--now", "corosync-qdevice")
    adjust_timeouts(dialog, hosts)
    if dialog.get_property("no-quorum-policy") == "ignore":
        local.check("crm_attribute", "--delete", "--name", "no-quorum-policy")


def remove_nodes(shell: CrmShell, arguments: list[str]) -> None:
    """Remove nodes from the cluster or, with --qdevice, remove the quorum device."""
    options = parse_options(shell, "Remove nodes or the quorum device from the cluster.", _REMOVE_OPTIONS, arguments)
    if options is None:
        return
    dialog = Dialog(shell, options)
    if not dialog.local.is_active("corosync"):
        raise CommandError("Cluster is not active - can't execute removing action")
    names = [*options.words, *options.get_all("cluster-node")]
    if "qdevice" in options:
        if names:
            raise CommandError("Either remove node or qdevice")
        remove_qdevice(dialog)
        return
    force = "force" in options or shell.preferences.force
    for name in names or [dialog.require("cluster-node", "IP address or hostname of cluster node", _NO_NODE)]:
        host = connect(shell, name)
        if not force and not dialog.confirm(f'Removing node "{host.name}" from the cluster: Are you sure'):
            return
        if host.name == dialog.local.name and not force:
            raise CommandError("Removing self requires --force")
        _remove_node(dialog, host)
    dialog.finish()


def _remove_node(dialog: Dialog, host: Host) -> None:
    hosts = connect_all(dialog.shell)
    others = [other for other in hosts if other.name != host.name]
    if len(others) == len(hosts):
        raise CommandError(f"Specified node {host.name} is not configured in cluster! Unable to remove.")
    dialog.inform(f"Removing the node {host.name}")
    if others and host.name == dialog.local.name:
        others[0].check("crm", "cluster", "remove", "-y", host.name)
        return
    for unit in ("pacemaker", "corosync-qdevice", "corosync", "hawk", "csync2.socket"):
        host.run(f"systemctl disable --now {unit}")
    host.run(f"systemctl disable sbd; rm -f {PATH} {AUTHKEY} {csync2.CONFIG} {csync2.KEY} {CIB_FILES}")
    if not others:
        return
    dialog.wait_for(
        "Waiting for the node to leave", lambda: host.name not in dialog.local.run("crm_node -p")[1].split()
    )
    conf = load_conf(dialog.local)
    for address in (host.name, *host.machine.addresses):
        conf.remove_section("nodelist.node", "ring0_addr", address)
    apply_conf(conf, others)
    dialog.local.check("crm", "node", "delete", host.name)
    if dialog.local.files.exists(csync2.KEY):
        write_csync2_config(dialog.local, [other.name for other in others])
        dialog.local.copy_to(others, csync2.CONFIG)
    adjust_timeouts(dialog, others)
