"""The attribute daemons, which dampen transient node attributes and write them to the CIB.

All daemons in a partition hold the same values. Changing an attribute with a dampening delay restarts its timer, and
the values of all nodes are written together when the timer expires. Without a delay, they are written immediately.

One daemon is the writer. When it is lost, the others elect a new writer, which first writes all values in memory. This
restores values that had been removed from the CIB, such as those of a node whose controller died.
"""

from collections.abc import Mapping
from dataclasses import replace

from hasim.core.cib import INFINITY, Cib, Element, is_number
from hasim.core.failcount import parse_name, read_node_fail_counts, sum_fail_counts
from hasim.simulator.engine import ScheduledEvent, on
from hasim.simulator.stack.corosync.totem import get_delivery_delay
from hasim.simulator.stack.daemons import events, status_edits
from hasim.simulator.stack.daemons.backlog import is_frozen, requires
from hasim.simulator.stack.daemons.cibstore import update_status
from hasim.simulator.stack.daemons.daemon_log import log_pacemaker
from hasim.simulator.stack.daemons.daemon_state import AttrdState, TransientAttribute, list_peers, update_stack
from hasim.simulator.stack.daemons.pacemakerd import daemon_name
from hasim.simulator.stack.remote.router_node import find_router_node, is_remote
from hasim.simulator.stack.status.records import AttributeRecord, FailCountRecord
from hasim.simulator.stack.world import Simulation


def list_attrd_nodes(sim: Simulation, node: str) -> list[str]:
    """Return the nodes of the partition that have a running attribute daemon, this node included."""
    return [name for name in list_peers(sim, node) if sim.stacks[name].attributes is not None]


def get_value(sim: Simulation, node: str, host: str, name: str) -> str | None:
    """Return the value of an attribute for ``host`` according to the daemon on ``node``, or None if it is unset."""
    daemon = sim.stacks[node].attributes
    attribute = daemon.attributes.get(name) if daemon else None
    return attribute.values.get(host) if attribute else None


def expand(text: str, old: str | None) -> str:
    """Calculate ``value++`` and ``value+=n`` from the old value, limited to plus or minus INFINITY.

    >>> expand("value++", "2"), expand("value+=5", None), expand("value++", "INFINITY")
    ('3', '5', 'INFINITY')
    """
    if text == "value++":
        step = 1
    elif text.startswith("value+="):
        operand = text.removeprefix("value+=")
        if not is_number(operand.removeprefix("-")):
            return text
        step = int(operand)
    else:
        return text
    base = {"INFINITY": INFINITY, "+INFINITY": INFINITY, "-INFINITY": -INFINITY}.get(old or "0")
    if base is None:
        base = int(old) if old and is_number(old.removeprefix("-")) else 0
    total = max(-INFINITY, min(INFINITY, base + step))
    return {INFINITY: "INFINITY", -INFINITY: "-INFINITY"}.get(total, str(total))


def update(
    sim: Simulation,
    node: str,
    host: str,
    name: str,
    text: str | None,
    *,
    delay: int | None = None,
    set_delay: bool = False,
    cause: str = "cleanup",
) -> None:
    """Set an attribute of ``host`` through the daemon on ``node``, or delete it if the value is None.

    ``delay`` (ms) applies if the attribute is new or ``set_delay`` is true. If only the delay changes, the values are
    written immediately. ``cause`` is recorded for a fail count; the default stands for a user's change.

    The daemon sends the change to all members, including itself. If the ring has lost its token, the change is
    delivered to the remaining members once a new ring forms.
    """
    node = find_router_node(sim, node)
    daemon = sim.stacks[node].attributes if node else None
    if daemon is None:
        return
    if (delivery_ms := get_delivery_delay(sim, node)) or is_frozen(sim, node, "attrd", "corosync"):
        sim.schedule(
            delivery_ms, events.AttributeUpdateDelivered(daemon.pid, host, name, text, delay, set_delay, cause), node
        )
        return
    attribute = daemon.attributes.get(name) or TransientAttribute(delay or 0)
    old_text = attribute.values.get(host)
    new_text = None if text is None else expand(text, old_text)
    has_new_delay = set_delay and delay is not None and delay != attribute.delay
    if has_new_delay and delay is not None:
        attribute = replace(attribute, delay=delay)
    # An unchanged value does not restart the timer, so a monitor that repeats it cannot postpone the write.
    if new_text != old_text:
        _log_update(sim, node, host, name, old_text, new_text, attribute.delay)
        _set_value(sim, node, host, name, new_text, attribute, cause)
    elif has_new_delay:
        _store(sim, node, name, attribute)
        write(sim, node, name)


@on(events.AttributeUpdateDelivered)
@requires("attrd", "corosync")
def on_update_delivered(sim: Simulation, event: ScheduledEvent[events.AttributeUpdateDelivered]) -> None:
    """Deliver an update that was delayed by token loss, if the sending daemon is still running."""
    daemon, data = sim.stacks[event.node].attributes, event.data
    if daemon is not None and daemon.pid == data.pid:
        update(
            sim,
            event.node,
            data.host,
            data.name,
            data.text,
            delay=data.delay,
            set_delay=data.set_delay,
            cause=data.cause,
        )


def _set_value(
    sim: Simulation, node: str, host: str, name: str, text: str | None, current: TransientAttribute, cause: str
) -> None:
    """Store a changed value. Write it to the CIB at once or, if it is dampened, restart the attribute's timer."""
    values = {owner: value for owner, value in current.values.items() if owner != host}
    if text is not None:
        values[host] = text
    if current.delay == 0:
        _store(sim, node, name, replace(current, values=values))
        write(sim, node, name, cause)
        return
    sim.cancel(current.timer)
    timer = sim.schedule(current.delay, events.DampeningExpired(name), node)
    _store(sim, node, name, replace(current, values=values, timer=timer))


def _store(sim: Simulation, node: str, name: str, attribute: TransientAttribute) -> None:
    """Store an attribute in every daemon of the partition."""
    for peer in list_attrd_nodes(sim, node):
        daemon = sim.stacks[peer].attributes
        if daemon is not None:
            update_stack(sim, peer, attributes=replace(daemon, attributes={**daemon.attributes, name: attribute}))


def _log_update(sim: Simulation, node: str, host: str, name: str, old: str | None, new: str | None, delay: int) -> None:
    wait = f"{delay // 1000}s" if delay else "no"
    text = f"Setting {name}[{host}]: {old or '(unset)'} -> {new or '(unset)'} | from {host} with {wait} write delay"
    for peer in list_attrd_nodes(sim, node):
        daemon = sim.stacks[peer].attributes
        pid = daemon.pid if daemon else 0
        log_pacemaker(sim, peer, daemon_name(sim.dialect, "attrd"), pid, "update_attr_on_host", text)


@on(events.DampeningExpired)
@requires("corosync")
def on_dampening_expired(sim: Simulation, event: ScheduledEvent[events.DampeningExpired]) -> None:
    """Write an attribute when its dampening expires.

    This is simplified: only the node that made the last change runs the timer, so nothing is written if its daemon has
    exited. In Pacemaker, every daemon runs the timer.
    """
    if sim.stacks[event.node].attributes is not None:
        write(sim, event.node, event.data.name)


def write(sim: Simulation, node: str, name: str, cause: str = "lost") -> None:
    """Write all values of an attribute to the CIB, and emit `AttributeWritten` if any value changed.

    For a node without a daemon, the value in the CIB is kept unless the other daemons hold a value for that node.
    ``cause`` is as in :func:`update`.
    """
    daemon = sim.stacks[node].attributes
    cib = sim.stacks[node].cib
    if daemon is None or cib is None or _is_writer_frozen(sim, node):
        return
    values = daemon.attributes.get(name, TransientAttribute()).values
    known_hosts = {*values, *list_attrd_nodes(sim, node)}
    states = [state for state in cib.status.all("node_state") if state.get("uname") in known_hosts or is_remote(state)]
    node_ids: dict[str, str] = {state.get("uname") or "": state.id for state in states}
    old_values = _read_from_cib(states, name)
    new_values = {host: values.get(host) for host in node_ids}
    if old_values == new_values:
        return

    def edit(section: Element) -> Element:
        for host, node_id in node_ids.items():
            section = status_edits.put_attribute(section, node_id, name, new_values[host])
        return section

    update_status(sim, node, edit)
    changes = {host: text for host, text in new_values.items() if old_values[host] != text}
    _record_changes(sim, node, name, changes, cause)
    sim.emit(events.AttributeWritten(name=name, changes=changes), node)


def _is_writer_frozen(sim: Simulation, node: str) -> bool:
    """Return whether the elected writer is frozen. All values are written when it resumes or is replaced."""
    frozen = (sim.stacks[name].attributes for name in list_peers(sim, node) if is_frozen(sim, name, "attrd"))
    return any(daemon is not None and daemon.writer for daemon in frozen)


def _read_from_cib(states: list[Element], name: str) -> dict[str, str | None]:
    """Return the values of an attribute in the CIB, by node."""
    values: dict[str, str | None] = {}
    for state in states:
        pairs = state.find("transient_attributes", "instance_attributes")
        children = pairs.children if pairs is not None else ()
        values[state.get("uname") or ""] = next(
            (pair.get("value") for pair in children if pair.get("name") == name), None
        )
    return values


def _record_changes(sim: Simulation, node: str, name: str, changes: Mapping[str, str | None], cause: str) -> None:
    """Add changed attributes to the event records, except for the times of last failures."""
    failure = parse_name(name)
    if failure and failure.is_count:
        for host, text in changes.items():
            record_fail_count(sim, node, host, failure.resource, _classify_count(text, cause))
    elif failure is None:
        for host, text in changes.items():
            message = f"attribute {name} of {host} " + ("was deleted" if text is None else f"is now {text}")
            sim.record(AttributeRecord(sim.time, host, message, name=name, value=text))


def _classify_count(text: str | None, cause: str) -> str:
    """Return why a fail count has its new value. A user who sets it to 0 clears it, as a deletion does."""
    if text is None:
        return cause
    if cause == "cleanup":
        return "cleanup" if text == "0" else "set"
    return "failure"


def record_fail_count(sim: Simulation, node: str, host: str, resource: str, cause: str) -> None:
    """Record a resource's new total fail count on a host, after one of its attributes was written or deleted."""
    cib = sim.stacks[node].cib
    total = _read_fail_count(cib, host, resource) if cib else 0
    text = f"fail count of {resource} on {host} is now {'INFINITY' if total >= INFINITY else total}"
    sim.record(FailCountRecord(sim.time, host, text, resource=resource, value=total, cause=cause))


def _read_fail_count(cib: Cib, host: str, resource: str) -> int:
    states = (state for state in cib.status.all("node_state") if state.get("uname") == host)
    return sum_fail_counts(read_node_fail_counts(state).get(resource, 0) for state in states)


def write_all(sim: Simulation, node: str) -> None:
    """Write all attributes that the daemon holds, for example after the CIB was replaced or on a refresh."""
    daemon = sim.stacks[node].attributes
    if daemon is None:
        return
    for name in list(daemon.attributes):
        write(sim, node, name)


def forget_host(sim: Simulation, node: str, host: str) -> None:
    """Remove all attributes of a host from the daemons in the partition of ``node``."""
    for peer in list_attrd_nodes(sim, node):
        daemon = sim.stacks[peer].attributes
        if daemon is None or peer == host:
            continue
        kept = {name: _remove_host(attribute, host) for name, attribute in daemon.attributes.items()}
        update_stack(sim, peer, attributes=replace(daemon, attributes=kept))


def _remove_host(attribute: TransientAttribute, host: str) -> TransientAttribute:
    if host not in attribute.values:
        return attribute
    return replace(attribute, values={owner: text for owner, text in attribute.values.items() if owner != host})


def _elect_writer(sim: Simulation, node: str) -> None:
    """Elect a writer unless there is exactly one.

    The longest-running daemon wins, with ties broken alphabetically by node name (`attrd_election_cb` in
    daemons/attrd/attrd_elections.c).
    """
    running = {
        name: daemon for name in list_attrd_nodes(sim, node) if (daemon := sim.stacks[name].attributes) is not None
    }
    if not running or sum(daemon.writer for daemon in running.values()) == 1:
        return

    def rank(name: str) -> tuple[int, str]:
        process = sim.machines[name].processes.by_pid.get(running[name].pid)
        started_ms = process.started if process else sim.time
        return started_ms // 1000, name.lower()

    winner = min(running, key=rank)
    for name, daemon in running.items():
        update_stack(sim, name, attributes=replace(daemon, writer=name == winner))
    write_all(sim, winner)


@on(events.AttrdStarted)
def on_start(sim: Simulation, event: ScheduledEvent[events.AttrdStarted]) -> None:
    """Initialize a new attribute daemon.

    It copies the values that its peers hold and removes all other attributes of its node from the CIB, because they may
    be stale. Agents on the node will set their attributes again.
    """
    merge(sim, event.node)
    _remove_stale_values(sim, event.node)
    _elect_writer(sim, event.node)
    sim.wake_dormant(event.node)


def _remove_stale_values(sim: Simulation, node: str) -> None:
    """Rewrite all of a node's attributes in the CIB, which removes any that no daemon holds."""
    cib = sim.stacks[node].cib
    if cib is None:
        return
    for state in cib.status.all("node_state"):
        if state.get("uname") != node:
            continue
        pairs = state.find("transient_attributes", "instance_attributes")
        if pairs is None:
            continue
        for pair in pairs.children:
            write(sim, node, pair.get("name") or "")


def merge(sim: Simulation, node: str) -> None:
    """Synchronize the daemons of a partition. Each daemon is authoritative for the values of its node."""
    peers = list_attrd_nodes(sim, node)
    merged: dict[str, TransientAttribute] = {}
    for peer in peers:
        daemon = sim.stacks[peer].attributes
        for name, attribute in (daemon.attributes if daemon else {}).items():
            known = merged.get(name, TransientAttribute(attribute.delay, {}, attribute.timer))
            # Values of hosts without a daemon, such as remote nodes, are accepted from any peer.
            trusted = {host: text for host, text in attribute.values.items() if host == peer or host not in peers}
            merged[name] = replace(known, values={**known.values, **trusted})
    for peer in peers:
        daemon = sim.stacks[peer].attributes
        if daemon is not None:
            update_stack(sim, peer, attributes=replace(daemon, attributes=merged))


@on(events.AttrdExited)
def on_exit(sim: Simulation, event: ScheduledEvent[events.AttrdExited]) -> None:
    """Make the remaining daemons discard the attributes of a node whose daemon has exited.

    The node's attributes remain in the CIB until a new daemon clears them, so a node that is shutting down is not asked
    to shut down again.
    """
    if peers := list_attrd_nodes(sim, event.node):
        # Both calls act on the whole partition.
        forget_host(sim, peers[0], event.node)
        _elect_writer(sim, peers[0])


@on(events.MembershipChanged)
def on_membership_change(sim: Simulation, event: ScheduledEvent[events.MembershipChanged]) -> None:
    """Drop the in-memory attributes of nodes that have left, and add the attributes of nodes that have joined."""
    daemon: AttrdState | None = sim.stacks[event.node].attributes
    if daemon is None:
        return
    for host in event.data.left:
        forget_host(sim, event.node, host)
    if event.data.joined:
        merge(sim, event.node)
    _elect_writer(sim, event.node)
