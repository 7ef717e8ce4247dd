"""Causes that keep machines from forming a cluster: addresses, firewalls, pcsd, and Corosync's configuration."""

import re
from collections.abc import Iterable, Iterator
from dataclasses import replace
from itertools import permutations
from operator import attrgetter

from hasim.explain.cause import Cause, select_causes
from hasim.explain.remedies import changes
from hasim.explain.runtime_facts import has_conflicting_settings
from hasim.explain.scheduling.what_if import keep_cib
from hasim.simulator.linux.accounts import check_password
from hasim.simulator.linux.kernel_modules import has_watchdog
from hasim.simulator.linux.machine import COROSYNC_PORT
from hasim.simulator.linux.network.reachability import lookup_hosts_file, passes_firewalls
from hasim.simulator.linux.services import systemd
from hasim.simulator.linux.services.unitfile import get_enablement, read_unit
from hasim.simulator.stack.corosync.conf import PATH, ConfError, is_loopback
from hasim.simulator.stack.corosync.qdevice import can_reach_qnetd, is_registered
from hasim.simulator.stack.corosync.startup import StartupError, read_files
from hasim.simulator.stack.corosync.totem import (
    can_communicate,
    find_mismatch,
    has_foreign_address,
    is_entry_for,
    is_listed,
)
from hasim.simulator.stack.daemons import cibstore
from hasim.simulator.stack.daemons.daemon_state import CorosyncState
from hasim.simulator.stack.sbd.disk import find_initialized_disk, find_readable_disk
from hasim.simulator.stack.sbd.state import NO_WATCHDOG, read_settings, read_sysconfig
from hasim.simulator.stack.status.cluster_nodes import has_packaged_conf, list_cluster_nodes
from hasim.simulator.stack.status.viewpoint import Viewpoint
from hasim.simulator.stack.world import Simulation, World
from hasim.simulator.tools.pcs.cluster import pcsd_client

CLUSTER_UNITS = ("corosync.service", "pacemaker.service")
PROGRAMS = {"Pacemaker": "/usr/sbin/pacemakerd", "Corosync": "/usr/sbin/corosync"}
_UNUSUAL_SPACE = re.compile(r"(?m)^[^#\n]*?([^\S \t\r\n])")
"""White space outside a comment that is not a space, a tab, or a line break, such as a full-width space."""
_RESTART = "systemctl restart corosync pacemaker"
_ALLOW_CLUSTER = "firewall-cmd --permanent --add-service=high-availability && firewall-cmd --reload"


def _blame(key: str, node: str, command: str = "", **fields: str) -> Cause:
    """Return a cause with the message ``explain.join.<key>`` and a remedy with the message ``fix.join.<key>``."""
    fix = changes.advise(f"join.{key}", {"node": node, **fields}, keep_cib, command)
    return Cause(f"join.{key}", fields, fix.edit, (node,), (fix,))


def is_starting(world: World, view: Viewpoint) -> bool:
    """Return whether Pacemaker has started in a partition, but no node has joined a DC yet."""
    launcher = world.stacks[view.node].launcher
    has_joined = any(state.get("join") == "member" for state in view.cib.status.children)
    return launcher is not None and not launcher.stopping and not has_joined


def diagnose_packaged(world: World) -> Iterator[Cause]:
    """Yield the machines whose one-node cluster from Debian's packages keeps pcs from setting up a cluster."""
    if len(world.nodes) < 2:
        return
    for node in list_cluster_nodes(world):
        if _has_packaged_cluster(world, node):
            yield _blame("packaged", node, "pcs cluster destroy")


def _has_packaged_cluster(world: World, node: str) -> bool:
    """Return whether a machine with pcs still has the one-node cluster that Debian's packages set up.

    A cluster with resources does not count, because the remedy is to destroy it.
    """
    machine = world.machines[node]
    if not machine.on or "pcs" not in machine.packages or not has_packaged_conf(machine):
        return False
    # Look for resources in the live CIB or, if Pacemaker is not running, in the saved one.
    live_cib = world.stacks[node].cib
    if live_cib:
        return not live_cib.resources.children
    saved_cib = machine.find_file(cibstore.PATH)
    return saved_cib is None or "<primitive" not in str(saved_cib.content)


def diagnose_node(world: World, node: str) -> Iterator[Cause]:
    """Yield the first thing that a machine lacks to run the cluster services, if any."""
    machine = world.machines[node]
    stack = world.stacks[node]
    address = world.network.addresses[node]
    if machine.power == "booting":
        yield Cause("offline-booting", {}, keep_cib, (node,))
    elif not machine.on:
        yield Cause("offline-power", {}, keep_cib, (node,), (changes.power_on(node),))
    elif address not in machine.addresses:
        yield _blame("address", node, address=address)
    elif stack.corosync is not None and stack.launcher is not None:
        return  # Corosync and Pacemaker's launcher, pacemakerd, are both running.
    elif len(world.nodes) > 1 and _has_packaged_cluster(world, node):
        return  # Debian's default one-node cluster has to go first, which diagnose_packaged reports.
    else:
        yield from _diagnose_software(world, node)


def _diagnose_software(world: World, node: str) -> list[Cause]:
    """Return why the cluster services do not run on a machine that is on and has its address."""
    missing_programs = list(_diagnose_programs(world, node))
    if missing_programs:
        return missing_programs
    machine = world.machines[node]
    if not machine.find_file(PROGRAMS["Pacemaker"]):
        return []  # A remote node needs no cluster services.
    conf_file = machine.find_file(PATH)
    if conf_file is None:
        return [_blame("no-conf", node)]
    return _diagnose_startup(world, node, str(conf_file.content))


def _diagnose_startup(world: World, node: str, conf_text: str) -> list[Cause]:
    """Return why the cluster services do not run on a machine that has the programs and a corosync.conf."""
    try:
        saved = read_files(Simulation(world), node, pid=0)
    except (ConfError, StartupError) as error:
        return [_blame_conf(node, conf_text, str(error))]
    if has_foreign_address(Simulation(world), node, saved):
        return [_blame("own-address", node, listed=saved.bind_address, address=world.network.addresses[node])]
    obstacles = list(diagnose_pacemaker(world, node)) or list(_diagnose_sbd(world, node))
    if obstacles:
        return obstacles
    # Nothing is wrong with the services, so they only have to be started.
    return [Cause("offline-software", {}, keep_cib, (node,), (changes.start_node(node),))]


def _diagnose_programs(world: World, node: str) -> Iterator[Cause]:
    """Yield a cause if Corosync or Pacemaker is not installed on a machine, or is masked there."""
    machine = world.machines[node]
    missing = [name for name, path in PROGRAMS.items() if not machine.find_file(path)]
    if missing:
        if "pacemaker-remote" in machine.packages:
            return  # A remote node needs neither program.
        if len(missing) > 1:
            yield _blame("packages", node)
        else:
            yield _blame("package", node, name=missing[0])
        return
    masked = [unit for unit in CLUSTER_UNITS if read_enablement(world, node, unit) == "masked"]
    if masked:
        command = f"systemctl unmask {' '.join(masked)} && systemctl start pacemaker"
        yield _blame("masked", node, command, unit=masked[0])


def read_enablement(world: World, node: str, name: str) -> str:
    """Return whether a unit starts at boot, as a state such as "enabled" or "masked", or "" if it does not exist."""
    files = world.machines[node].files
    unit = read_unit(files, name)
    return get_enablement(files, unit) if unit else ""


def has_idle_sbd(world: World, node: str) -> bool:
    """Return whether sbd is enabled on a node, which makes Pacemaker require it, but is not guarding the node."""
    sbd = world.stacks[node].sbd
    return not (sbd and sbd.armed) and read_enablement(world, node, "sbd.service") == "enabled"


def _diagnose_sbd(world: World, node: str) -> Iterator[Cause]:
    """Yield what keeps an enabled sbd, and therefore Pacemaker, from starting."""
    if not has_idle_sbd(world, node):
        return
    machine = world.machines[node]
    sim = Simulation(world)
    settings = read_settings(read_sysconfig(machine.files))
    if settings.devices and not any(find_initialized_disk(sim, node, path) for path in settings.devices):
        is_readable = find_readable_disk(sim, node, settings.devices[0]) is not None
        yield _blame("sbd-header" if is_readable else "sbd-disk", node, device=settings.devices[0])
    if settings.watchdog != NO_WATCHDOG and not has_watchdog(machine, settings.watchdog):
        yield _blame("watchdog", node, device=settings.watchdog)


def diagnose_pacemaker(world: World, node: str) -> Iterator[Cause]:
    """Yield the causes if a node runs Corosync without Pacemaker."""
    stack = world.stacks[node]
    is_pacemaker_running = stack.launcher is not None
    if stack.corosync is None or is_pacemaker_running:
        return
    obstacles = list(_diagnose_programs(world, node)) or list(_diagnose_sbd(world, node))
    if obstacles:
        yield from obstacles
    elif not systemd.is_busy(Simulation(world), node):  # Otherwise, systemd may be about to start it.
        yield _blame("pacemaker", node, "systemctl start pacemaker")


def _blame_conf(node: str, text: str, error: str) -> Cause:
    """Return the cause of a startup error, and name its origin if Corosync's message does not reveal it.

    `text` is the content of corosync.conf, and `error` is Corosync's message.
    """
    # A character such as a full-width space looks harmless, but breaks the parser.
    space = _UNUSUAL_SPACE.search(text)
    if space and "parser error" in error:
        line_number = text.count("\n", 0, space.end()) + 1
        code_point = ord(space[1])
        return _blame("space", node, line=str(line_number), code=f"U+{code_point:04X}")
    unresolved = re.fullmatch(r"failed to parse node address '(?P<name>[A-Za-z][\w.-]*)'", error)
    if unresolved:
        return _blame("unresolved", node, name=unresolved["name"])
    if "No valid name found for local host" in error:
        return _blame("not-listed", node, error=error)
    key = "no-key" if "authkey: No such file" in error else "bad-conf"
    return _blame(key, node, error=error)


def diagnose_hosts(world: World, node: str, names: Iterable[str]) -> Iterator[Cause]:
    """Yield the machines among `names` that /etc/hosts on a node lacks, or maps to an address that is not theirs."""
    for name in names:
        found = lookup_hosts_file(Simulation(world), node, name)
        address = world.network.addresses[name]
        if found is None and name != node:
            yield _blame("no-host", node, name=name, address=address)
        elif found and found not in (address, *world.machines[name].addresses):
            # Mapping a machine's own name to a loopback address is common, as with Debian's 127.0.1.1.
            is_own_loopback = name == node and is_loopback(found)
            if not is_own_loopback:
                yield _blame("wrong-host", node, name=name, address=address, wrong=found)


def diagnose_link(world: World, node: str, peer: str) -> Iterator[Cause]:
    """Yield the reasons why two nodes that both run Corosync do not form one cluster.

    A frozen Corosync, a packaged one-node cluster and a pending restart each end the search, in this order. Otherwise,
    both sides are examined, and then their settings are compared.
    """
    sim = Simulation(world)
    own = world.stacks[node].corosync
    other = world.stacks[peer].corosync
    if own is None or other is None or can_communicate(sim, node, peer):
        return
    frozen = [name for name in (node, peer) if "corosync" in world.stacks[name].frozen]
    if frozen:
        for name in frozen:
            yield _blame("frozen", name, "pkill -CONT -x corosync")
        return
    if _has_packaged_cluster(world, node) or _has_packaged_cluster(world, peer):
        return
    if has_conflicting_settings(sim, node, peer):
        outdated = [name for name in (node, peer) if _has_unread_changes(world, name)]
        for name in outdated:
            yield _blame("restart", name, _RESTART)
        if outdated:
            return  # The other causes would describe files that have changed since.
    yield from _diagnose_direction(world, node, own, peer)
    yield from _diagnose_direction(world, peer, other, node)
    setting = _name_mismatch(own, other)
    if setting:
        yield _blame("mismatch", peer, peer=node, setting=setting)


def _diagnose_direction(world: World, node: str, corosync: CorosyncState, peer: str) -> Iterator[Cause]:
    """Yield what separates a node from a peer on the node's side: its node list, its address, and its firewall."""
    conf = corosync.conf
    if not is_listed(Simulation(world), node, peer):
        cause = _blame("unlisted", node, peer=peer, address=world.network.addresses[peer])
        if any(entry.address == peer for entry in conf.peers):  # It is listed by name, so /etc/hosts may be wrong.
            cause = next(diagnose_hosts(world, node, [peer]), cause)
        yield cause
    elif has_foreign_address(Simulation(world), node, corosync):
        yield _blame("own-address", node, listed=corosync.bind_address, address=world.network.addresses[node])
    elif is_loopback(corosync.bind_address):
        # Unless the node list itself has a loopback address, either no interface matches bindnetaddr (conf.network) or
        # /etc/hosts maps the node's name to one.
        if conf.network and not conf.nodes:
            yield _blame("bindnetaddr", node, network=conf.network)
        elif not any(is_loopback(entry.address) for entry in conf.nodes):
            yield _blame("loopback", node)
    yield from _diagnose_firewall(world, node, peer, "Corosync", "udp", COROSYNC_PORT)


def _name_mismatch(own: CorosyncState, other: CorosyncState) -> str:
    """Return the setting that the user must make equal on two nodes, or "" if their settings match."""
    setting = find_mismatch(own, other)
    if setting.startswith("mcast") and own.conf.cluster_name != other.conf.cluster_name:
        return "cluster_name"  # The default multicast address is derived from it.
    if setting == "crypto_cipher" and own.conf.hash != other.conf.hash:
        return "crypto_cipher/crypto_hash"  # Corosync refuses to start with a cipher but no hash.
    return setting


def _read_corosync_files(world: World, node: str) -> CorosyncState | None:
    """Return the state with which Corosync would start now, or None if it would fail."""
    try:
        return read_files(Simulation(world), node, pid=0)
    except ConfError, StartupError:
        return None


def _has_unread_changes(world: World, node: str) -> bool:
    """Return whether a restart would change the peers, the address, or the encryption that a running Corosync uses."""
    running = world.stacks[node].corosync
    saved = _read_corosync_files(world, node)
    if running is None or saved is None:
        return False
    has_moved = saved.conf.nodes != running.conf.nodes or saved.bind_address != running.bind_address
    return has_moved or bool(find_mismatch(saved, running))


def diagnose_quorum(world: World, node: str) -> Iterator[Cause]:
    """Yield the faults of a running node's Corosync and quorum device that keep it from having quorum.

    Only the first that applies is reported: a pending restart, no quorum provider, too many expected votes, node list
    entries without a machine, or a missing vote of the quorum device.
    """
    corosync = world.stacks[node].corosync
    if corosync is None or (corosync.quorate and corosync.conf.provider):
        return
    conf = corosync.conf
    on_disk = _read_corosync_files(world, node)
    get_quorum_settings = attrgetter("provider", "two_node", "wait_for_all", "votes")
    listed_votes = replace(conf, expected=0).votes  # The votes without the expected_votes setting.
    expects_too_many = _is_majority(corosync.total, listed_votes) and not _is_majority(corosync.total, conf.expected)
    if on_disk is not None and get_quorum_settings(on_disk.conf) != get_quorum_settings(conf):
        yield _blame("restart", node, _RESTART)  # The other causes would describe a file that has changed since.
    elif not conf.provider:
        yield _blame("no-provider", node)
    elif conf.nodes and expects_too_many:
        fix = changes.advise("join.expected-votes", {}, keep_cib)  # The highest value of any node applies.
        fields = {"expected": str(conf.expected), "listed": str(listed_votes)}
        yield Cause("join.expected-votes", fields, fix.edit, (node,), (fix,))
    elif len(conf.nodes) > len(world.nodes) and not conf.expected:
        yield from _diagnose_stale_entries(world, node, corosync)
    elif conf.device is not None and _is_majority(corosync.total + conf.device.votes, corosync.expected):
        yield from diagnose_quorum_device(world, node)


def _is_majority(votes: int, expected: int) -> bool:
    return 2 * votes > expected


def _diagnose_stale_entries(world: World, node: str, corosync: CorosyncState) -> Iterator[Cause]:
    """Yield the node list entries that match no machine, if the partition would have a majority without them."""
    sim = Simulation(world)
    stale = []
    for entry in corosync.conf.nodes:
        if not any(is_entry_for(sim, node, entry, name) for name in world.nodes):
            stale.append(entry)
    real_votes = corosync.expected - sum(entry.votes for entry in stale)
    if _is_majority(corosync.total, real_votes) and not _is_majority(corosync.total, corosync.expected):
        fields = {"entries": ", ".join(entry.name or entry.address for entry in stale)}
        fix = changes.advise("join.stale", fields, keep_cib)
        yield Cause("join.stale", fields, fix.edit, (node,), (fix,))


def diagnose_quorum_device(world: World, node: str) -> Iterator[Cause]:
    """Yield the reason why a node that is configured with a quorum device cannot ask for its vote."""
    corosync = world.stacks[node].corosync
    sim = Simulation(world)
    if corosync is None or corosync.conf.device is None or can_reach_qnetd(sim, node):
        return
    device = corosync.conf.device
    saved = _read_corosync_files(world, node)
    if saved is not None and saved.conf.device != device:  # corosync.conf has changed since Corosync read it.
        yield _blame("restart", node, f"{_RESTART} && systemctl start corosync-qdevice")
    elif not is_registered(sim, node):
        yield _blame("qdevice", node, "systemctl start corosync-qdevice")
    else:  # The local daemon runs, but its server does not answer.
        yield _blame("qnetd", node, host=device.host, port=str(device.port))


def diagnose_pcsd(world: World) -> Iterator[Cause]:
    """Yield the reasons why pcs cannot reach the nodes. Once a cluster is set up, only firewalls are reported."""
    is_set_up = _is_set_up(world)
    powered = [world.machines[node] for node in world.nodes if world.machines[node].on]
    running = [machine.name for machine in powered if machine.is_active("pcsd.service")]
    if is_set_up:
        nodes = running
    else:
        nodes = [machine.name for machine in powered if "pcs" in machine.packages]
    causes = [_blame("pcsd", node, "systemctl enable --now pcsd") for node in nodes if node not in running]
    for node, peer in permutations(nodes, 2):
        causes += _diagnose_firewall(world, node, peer, "pcsd", "tcp", pcsd_client.PORT)
    if not causes and not is_set_up:
        causes = _diagnose_authentication(world, nodes)
    yield from causes


def _is_set_up(world: World) -> bool:
    """Return whether a cluster has been set up on the machines."""
    if world.has_implicit_pcsd:  # Only the prebuilt scenarios, which start with a cluster, have this flag.
        return True
    # On Debian and Ubuntu, the packages start a separate one-node cluster on each machine.
    is_separate = all(stack.corosync and len(stack.corosync.conf.nodes) == 1 for stack in world.stacks.values())
    if is_separate and len(world.nodes) > 1:
        return False
    return any(world.machines[node].find_file(PATH) for node in world.nodes)


def _diagnose_authentication(world: World, nodes: list[str]) -> list[Cause]:
    """Return what keeps pcs from authenticating to the nodes or, if nothing does, the nodes that have yet to do so."""
    host_faults = (cause for node in nodes for cause in diagnose_hosts(world, node, world.nodes))
    causes = select_causes(host_faults, "join.wrong-host")
    # The nodes that have not authenticated yet have no tokens.
    unauthenticated = [node for node in nodes if not pcsd_client.read_tokens(world.machines[node])]
    for node in unauthenticated:
        if not check_password(world.machines[node], "hacluster", password=None):  # No password has been set.
            causes.append(_blame("password", node))
    return causes or [_blame("auth", node) for node in unauthenticated]


def diagnose_peer_pcsd(world: World, node: str, peer: str) -> Iterator[Cause]:
    """Yield the reason why pcs on a node gets no answer from the pcsd of a peer."""
    machine = world.machines[peer]
    if not machine.on or world.has_implicit_pcsd:
        return
    if "pcs" not in machine.packages:
        yield _blame("package", peer, name="pcs")
    elif not machine.is_active("pcsd.service"):
        yield _blame("pcsd", peer, "systemctl enable --now pcsd")
    elif peer != node:
        yield from _diagnose_firewall(world, peer, node, "pcsd", "tcp", pcsd_client.PORT)


def _diagnose_firewall(world: World, node: str, peer: str, daemon: str, protocol: str, port: int) -> Iterator[Cause]:
    """Yield a cause if the firewall of `node`, regardless of the peer's, blocks a port in either direction."""
    sim = Simulation(world)
    # Test in a scratch simulation in which the peer has no packet filter rules.
    sim.machines[peer] = replace(world.machines[peer], chains={})

    def can_send(source: str, target: str) -> bool:
        return passes_firewalls(sim, source, world.network.addresses[target], protocol, port)

    if can_send(node, peer) and can_send(peer, node):
        return
    # firewalld is responsible if the port stays closed without the rules that iptables or ufw added.
    chains = {name: rules for name, rules in world.machines[node].chains.items() if name.startswith("firewalld")}
    sim.machines[node] = replace(world.machines[node], chains=chains)
    command = "" if can_send(peer, node) else _ALLOW_CLUSTER
    yield _blame("firewall", node, command, daemon=daemon, port=f"{port}/{protocol}")
