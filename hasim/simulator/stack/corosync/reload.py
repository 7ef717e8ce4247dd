"""Reloading of corosync.conf by running Corosync daemons, as requested by ``corosync-cfgtool -R``."""

from dataclasses import fields, replace

from hasim.core.cib import Unsupported
from hasim.simulator.stack.corosync.conf import CorosyncConf
from hasim.simulator.stack.corosync.qdevice import gives_vote
from hasim.simulator.stack.corosync.startup import read_files, reject_unsupported
from hasim.simulator.stack.corosync.totem import find_partitions, is_entry_for, update_membership
from hasim.simulator.stack.corosync.votequorum import recalculate_quorum
from hasim.simulator.stack.daemons import events
from hasim.simulator.stack.daemons.daemon_log import log_corosync
from hasim.simulator.stack.daemons.daemon_state import CorosyncState, get_corosync, update_stack
from hasim.simulator.stack.world import Simulation

_RELOADABLE = frozenset({"nodes", "token", "consensus", "warning", "expected", "two_node", "device", "logfile", "tree"})
"""The fields of `CorosyncConf` that a reload can change."""


def reload_configuration(sim: Simulation, node: str) -> None:
    """Make every member of a node's partition read its own corosync.conf again.

    Parameters
    ----------
    sim : Simulation
        The cluster. Corosync must be running on `node`.
    node : str
        The node that requests the reload.

    Raises
    ------
    StartupError, ConfError
        If a file is missing or invalid. No node is changed.
    Unsupported
        If a setting other than the node list, votes, quorum device, timeouts or logging has changed.
    """
    requester = get_corosync(sim, node)
    new_confs = {name: _read_new_conf(sim, name) for name in requester.members if sim.stacks[name].corosync}
    changed_nodes = [name for name, conf in new_confs.items() if conf != get_corosync(sim, name).conf]
    for name, conf in new_confs.items():
        log_corosync(sim, name, "CFG", f"Config reload requested by node {requester.node_id}")
        if name in changed_nodes:
            update_stack(sim, name, corosync=_with_conf(sim, name, conf))
    if not changed_nodes:
        return
    expected = max(conf.votes for conf in new_confs.values())
    for name in new_confs:
        old = get_corosync(sim, name)
        has_vote = gives_vote(sim, name, old.members, find_partitions(sim))
        new = recalculate_quorum(replace(old, expected=expected, has_device_vote=has_vote), old.members, old.member_ids)
        update_stack(sim, name, corosync=new)
        sim.emit(events.MembershipChanged(joined=(), left=(), quorum_changed=new.quorate != old.quorate), name)
    update_membership(sim)


def _with_conf(sim: Simulation, node: str, conf: CorosyncConf) -> CorosyncState:
    """Return a node's Corosync state with a new configuration, dropping former members that are no longer listed."""
    corosync = get_corosync(sim, node)
    seen = {
        name: peer
        for name, peer in corosync.seen.items()
        if peer.joined or not conf.nodes or any(is_entry_for(sim, node, entry, name) for entry in conf.nodes)
    }
    return replace(corosync, conf=conf, seen=seen)


def _read_new_conf(sim: Simulation, node: str) -> CorosyncConf:
    """Return a node's configuration after the reload, or raise Unsupported if reloading a change is not simulated."""
    reject_unsupported(sim, node)
    corosync = get_corosync(sim, node)
    old, new = corosync.conf, read_files(sim, node, corosync.pid).conf
    if new.cluster_name != old.cluster_name:  # Corosync keeps the name, and its multicast group, until it restarts.
        new = replace(new, cluster_name=old.cluster_name, group=old.group)
    changed = {field.name for field in fields(old) if getattr(old, field.name) != getattr(new, field.name)}
    old_setting, new_setting = (conf.tree.first("quorum").keys.get("wait_for_all") for conf in (old, new))
    if old_setting == new_setting:
        changed.discard("wait_for_all")  # The change was implied by two_node.
    if needs_restart := sorted(changed - _RELOADABLE):
        raise Unsupported(
            f"changing {', '.join(needs_restart)} in corosync.conf on {node} without a restart of Corosync"
        )
    return new
