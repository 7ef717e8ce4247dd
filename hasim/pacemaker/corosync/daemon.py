"""Corosync as a daemon: how it starts, stops and dies."""

from __future__ import annotations

from hasim.linux.fast_replace import replace
from hasim.linux.log import syslog
from hasim.linux.mutable_world import on
from hasim.linux.process import finish
from hasim.linux.world import Event
from hasim.pacemaker.corosync.conf import LOOPBACK, ConfError, CorosyncConf, is_loopback
from hasim.pacemaker.corosync.startup import StartError, read_files
from hasim.pacemaker.corosync.totem import form_ring, link_works, links_of, recheck
from hasim.pacemaker.corosync.votequorum import may_shrink, shrunk
from hasim.pacemaker.daemon_log import corosync_log
from hasim.pacemaker.daemon_state import Corosync, NodeStack, change
from hasim.pacemaker.world import Stage

STARTUP = 400
"""Ms from the start of the process until it forms a ring of its own."""
STOPPING = 100
"""Ms from SIGTERM to the end of an orderly shutdown."""
SOFTDOG = 6000
"""The watchdog's timeout in ms: it resets the machine this long after the death of a Corosync that had opened it."""

CONFIG_ERROR, SERVICE_ERROR = 8, 20
"""Corosync's exit statuses for an invalid configuration, and for a service that fails to load."""


@on("process-started")
def start(stage: Stage, event: Event) -> None:
    """Read the configuration of a new corosync process, which then exits with an error or goes on starting."""
    if event.data["name"] != "corosync":
        return
    node, pid = event.node, event.data["pid"]
    try:
        corosync = read_files(stage, node, pid)
    except (ConfError, StartError) as error:
        _give_up(stage, node, pid, str(error), error.status if isinstance(error, ConfError) else CONFIG_ERROR)
        return
    change(stage, node, corosync=corosync)
    _log_start(stage, node)
    stage.after(STARTUP, "corosync-up", node, pid=pid)


def _give_up(stage: Stage, node: str, pid: int, reason: str, status: int) -> None:
    syslog(stage, node, "corosync", f"[MAIN  ] {reason}", pid)
    place = "service.c:356" if status == SERVICE_ERROR else "main.c:1417"
    last = f"[MAIN  ] Corosync Cluster Engine exiting with status {status} at {place}."
    syslog(stage, node, "corosync", last, pid)
    finish(stage, node, pid, status)


def _log_start(stage: Stage, node: str) -> None:
    package = stage.machines[node].packages.get("corosync", "")
    version = package.partition("-")[0] or ("2.4.5" if stage.dialect.has_corosync_2 else "3.1.7")
    corosync_log(stage, node, "MAIN", f"Corosync Cluster Engine {version} starting up")
    corosync = stage.stacks[node].corosync
    bound = corosync.bound if corosync else ""
    if corosync and is_loopback(bound) and corosync.conf.transport != "knet":
        bound = LOOPBACK
    corosync_log(stage, node, "TOTEM", f"The network interface [{bound}] is now up.")
    conf = _conf(stage.stacks[node])
    if conf and conf.provider:
        corosync_log(stage, node, "QUORUM", f"Using quorum provider {conf.provider}")


def _conf(stack: NodeStack) -> CorosyncConf | None:
    return stack.corosync.conf if stack.corosync else None


@on("corosync-up")
def up(stage: Stage, event: Event) -> None:
    """Form a ring of this node alone when Corosync has started; from then on it hears other nodes."""
    corosync = stage.stacks[event.node].corosync
    if corosync is None or corosync.pid != event.data["pid"]:
        return
    if _rejects_itself(stage, corosync):
        return
    form_ring(stage, (event.node,))
    stage.tell("process-ready", event.node, pid=corosync.pid)
    recheck(stage)


def _rejects_itself(stage: Stage, corosync: Corosync) -> bool:
    """Whether Corosync waits forever for its own token.

    With udp and udpu, Corosync 3 sends from 127.0.0.1 if the nodelist gives its node any loopback address, but drops
    packets from an address that is not in the nodelist.
    """
    by_socket = not stage.dialect.has_corosync_2 and corosync.conf.transport != "knet"
    return by_socket and is_loopback(corosync.bound) and corosync.bound != LOOPBACK


@on("process-signalled")
def signalled(stage: Stage, event: Event) -> None:
    """Begin an orderly shutdown on SIGTERM, SIGINT, SIGHUP or SIGQUIT; the other nodes are told at once."""
    corosync = stage.stacks[event.node].corosync
    if event.data["name"] != "corosync" or event.data["signal"] not in (1, 2, 3, 15) or corosync is None:
        return
    corosync_log(stage, event.node, "MAIN", "Node was shut down by a signal")
    corosync_log(stage, event.node, "SERV", "Unloading all Corosync service engines.")
    stage.after(STOPPING, "corosync-exit", event.node, pid=corosync.pid)


@on("corosync-exit")
def leave(stage: Stage, event: Event) -> None:
    """End the process after an orderly shutdown."""
    corosync = stage.stacks[event.node].corosync
    if corosync is None or corosync.pid != event.data["pid"]:
        return
    corosync_log(stage, event.node, "MAIN", "Corosync Cluster Engine exiting normally")
    finish(stage, event.node, corosync.pid, 0)


@on("process-ended")
def ended(stage: Stage, event: Event) -> None:
    """Drop the state of a corosync process that has ended; a watchdog that was not closed will reset the machine."""
    corosync = stage.stacks[event.node].corosync
    if event.data["name"] != "corosync" or corosync is None or corosync.pid != event.data["pid"]:
        return
    orderly = event.data["signal"] is None and event.data["status"] == 0
    change(stage, event.node, corosync=None)
    if not orderly:
        stage.record("killed", event.node, f"corosync on {event.node} died", process="corosync", died=True)
    if corosync.watchdog and not orderly:
        stage.after(SOFTDOG, "watchdog", event.node, booted=stage.machines[event.node].booted)
    recheck(stage, orderly=event.node if orderly else "")
    stage.tell("corosync-gone", event.node, orderly=orderly)


@on("machine-off")
def power_lost(stage: Stage, event: Event) -> None:
    """Drop everything that a machine's daemons had in memory when it loses power; files are kept."""
    stack = stage.stacks[event.node]
    stage.stacks[event.node] = NodeStack(disk=stack.disk, inputs=stack.inputs, ring_sequence=stack.ring_sequence)
    recheck(stage)


@on("network-changed")
def network_changed(stage: Stage, event: Event) -> None:
    """Check again which nodes hear each other after a change of a cable, network split, firewall or interface."""
    for node in stage.nodes:
        _note_links(stage, node)
    recheck(stage)


def _note_links(stage: Stage, node: str) -> None:
    """Log the links that have failed or are back, if a node has several: the membership then goes on without a word."""
    corosync = stage.stacks[node].corosync
    links = links_of(stage, node)
    if corosync is None or links < 2:
        return
    others = [name for name in corosync.members if name != node]
    dead = frozenset(
        (name, link) for name in others for link in range(links) if not link_works(stage, node, name, link)
    )
    for name, link in sorted(dead ^ corosync.dead):
        down = (name, link) in dead
        if stage.dialect.has_corosync_2:
            own = stage.network.links[link].addresses[node]
            text = f"Marking ringid {link} interface {own} FAULTY" if down else f"Automatically recovered ring {link}"
            corosync_log(stage, node, "TOTEM", text)
        elif name in corosync.seen:
            text = f"host: {corosync.seen[name].node_id} link: {link} is {'down' if down else 'up'}"
            corosync_log(stage, node, "KNET", f"link: {text}" if down else f"rx: {text}")
    change(stage, node, corosync=replace(corosync, dead=dead))


@on("shrink-expected")
def shrink(stage: Stage, event: Event) -> None:
    """Reduce the expected votes when the last_man_standing window has passed."""
    corosync = stage.stacks[event.node].corosync
    if corosync and may_shrink(corosync):
        change(stage, event.node, corosync=shrunk(corosync))
