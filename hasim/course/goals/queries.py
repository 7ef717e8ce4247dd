"""Queries and predicates for exercise goals.

They inspect the simulated state rather than the commands typed, so any valid solution is accepted.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from itertools import pairwise
from typing import TYPE_CHECKING, Any, Final

from hasim.core.cib import Cib, Element
from hasim.course.exercise import NoClusterError
from hasim.replay.log.steps import Step
from hasim.replay.sandbox import Sandbox
from hasim.replay.scenarios.site_network import VIRTUAL_ADDRESS
from hasim.session import Session
from hasim.simulator.engine import EventRecord
from hasim.simulator.linux.time_formats import get_timezone
from hasim.simulator.stack.status.cluster_status import ClusterStatus, find_running, read_statuses
from hasim.simulator.stack.status.http_client import ADDRESS, OK, request_page
from hasim.simulator.stack.status.records import ClientRecord
from hasim.simulator.stack.world import Simulation, World

if TYPE_CHECKING:
    from hasim.analysis.failover_trial import TrialOutcome

_MAX_CACHED_TRIALS: Final = 16
_trials: dict[tuple[int, str], tuple[object, TrialOutcome]] = {}
"""Recent results by world id and options. Each entry keeps its world, so that the id is not reused."""


def get_view(session: Session) -> ClusterStatus:
    """Return the status from the default viewpoint, or raise NoClusterError."""
    view = session.view()
    if view is None:
        raise NoClusterError
    return view


def get_cib(session: Session) -> Cib:
    """Return the CIB, or raise NoClusterError."""
    cib = session.cib()
    if cib is None:
        raise NoClusterError
    return cib


def fork_at_start(session: Session) -> Session:
    """Return a fork of a session with all its inputs undone."""
    start = session.fork()
    start.reset()
    return start


def iter_records(steps: Iterable[Step]) -> Iterator[EventRecord]:
    """Yield the events that occurred during some steps of a history, in order."""
    for step in steps:
        yield from step.records


def list_inputs(steps: Iterable[Step]) -> list[dict[str, Any]]:
    """List the inputs of some steps of a history, in the form that `Session.apply` accepts."""
    return [step.input.to_json() for step in steps]


def has_fields(record: EventRecord, fields: Mapping[str, object]) -> bool:
    """Return whether an event has all of these field values."""
    return all(getattr(record, name) == value for name, value in fields.items())


def find_tied_nodes(session: Session, resource: str, since: float) -> frozenset[str]:
    """Return the nodes whose score tied with the chosen node when the resource last started after `since` (seconds)."""
    from hasim.explain.live.history import find_tied_nodes  # Not needed for the first cluster view.

    records = [record for record in session.records() if record.time >= since * 1000]
    return find_tied_nodes(records, resource, session.world.start, get_timezone(session.world.timezone))


def get_fail_count(session: Session, resource: str, node: str) -> int:
    """Return the resource's fail count on a node. INFINITY is 1000000."""
    return get_view(session).failcounts.get(resource, {}).get(node, 0)


def get_node_state(session: Session, node: str) -> str:
    """Return "online", "standby", "maintenance", "offline", "unclean" or "pending"."""
    return get_view(session).nodes.get(node, "offline")


def find_element(session: Session, name: str) -> Element | None:
    """Return the configuration element with the given id, or None."""
    return get_cib(session).by_id(name)


def list_constraints(session: Session, tag: str = "", *ids: str) -> list[Element]:
    """List the constraints with the given tag (any if empty) that refer to all `ids`."""
    constraints = [constraint for constraint in get_cib(session).constraints.children if tag in ("", constraint.tag)]
    return [constraint for constraint in constraints if set(ids) <= _list_referenced_ids(constraint)]


def _list_referenced_ids(constraint: Element) -> set[str]:
    keys = ("rsc", "with-rsc", "first", "then", "node", "id")
    direct = {value for key in keys if (value := constraint.get(key))}
    return direct | {element.id for element in constraint.walk() if element.tag == "resource_ref"}


def get_serving_node(session: Session, address: str = VIRTUAL_ADDRESS, client: str = "") -> str:
    """Return the node that answers an HTTP request to the address, or "". The default client is a local one."""
    response = request_page(Simulation(session.world), address, client or ADDRESS)
    return response.servers[0] if response.seen == OK else ""


def get_site_node(session: Session) -> str:
    """Return the node that runs vip and httpd and serves the page, or ""."""
    node = get_serving_node(session)
    running = session.running()
    return node if node and running["vip"] == running["httpd"] == [node] else ""


def measure_downtime(session: Session) -> float:
    """Return the seconds in which the virtual IP address served no page. The site must be up initially."""
    start_ms = session.replay.initial_world.time
    # Subtracting the uptime also counts the periods in which the address was deleted or changed.
    timeline = session.replay.timeline()
    uptime_ms = 0
    for period in timeline.responses:
        if period.address == VIRTUAL_ADDRESS and period.seen == OK:
            since_ms = max(round(period.start * 1000), start_ms)
            until_ms = round(timeline.resolve_end(period.end) * 1000)
            uptime_ms += max(0, until_ms - since_ms)
    elapsed_ms = session.world.time - start_ms
    return (elapsed_ms - uptime_ms) / 1000


def find_standby_in_outage(session: Session) -> str:
    """Return a node that was in standby mode when the website went down on another node, or ""."""
    server = get_serving_node(fork_at_start(session))
    before = session.replay.initial_world
    for step in session.history:
        for record in step.records:
            if not isinstance(record, ClientRecord) or record.address != VIRTUAL_ADDRESS:
                continue
            if record.seen == OK:
                server = record.servers[0]
            # A step can end the standby mode of a node before it causes the outage.
            elif idle := (_find_standby_nodes(before) & _find_standby_nodes(step.world)) - {server}:
                return min(idle)
        before = step.world
    return ""


def _find_standby_nodes(world: World) -> set[str]:
    statuses = read_statuses(world).values()
    return {node for status in statuses for node, state in status.nodes.items() if state == "standby"}


def was_multiple_active(session: Session, resource: str) -> bool:
    """Return whether the resource ran on several nodes after any input."""
    return any(len(find_running(step.world).get(resource, ())) > 1 for step in session.history)


def has_event(session: Session, kind: type[EventRecord], *, since: int = 0, **details: object) -> bool:
    """Return whether a matching event occurred from history index `since` onward."""
    records = iter_records(session.history[since:])
    return any(isinstance(record, kind) and has_fields(record, details) for record in records)


def can_be_fenced(world: World, node: str) -> bool:
    """Return whether isolating the node actually powers it off, whatever the fence agent reports."""
    sandbox = Sandbox(world)
    sandbox.apply({"fault": "unplug", "node": node})
    sandbox.apply({"wait": 60})
    before = world.machines[node]
    after = sandbox.world.machines[node]
    has_booted_again = after.booted > before.booted
    return not after.on or has_booted_again


def has_rebooted(session: Session, node: str) -> bool:
    """Return whether the machine is on and has booted since the session began."""
    machine = session.world.machines[node]
    return machine.on and machine.booted > session.replay.initial_world.machines[node].booted


def has_rebooted_into_cluster(session: Session, node: str, unit: str = "") -> bool:
    """Return whether the machine has booted since the session began, at a time when another node ran Pacemaker.

    With `unit`, only a boot that started this systemd unit counts.
    """
    worlds = (session.replay.initial_world, *(step.world for step in session.history))
    for before, after in pairwise(worlds):
        peers = (after.machines[peer] for peer in session.nodes if peer != node)
        boots = after.machines[node].boots[len(before.machines[node].boots) :]
        has_booted = any(not unit or unit in boot.units for boot in boots)
        if has_booted and any(peer.is_active("pacemaker.service") for peer in peers):
            return True
    return False


def run_trial(session: Session, **options: Any) -> TrialOutcome:
    """Return the outcome of a trial with the options of `FailoverTrial`. It is cached."""
    from hasim.analysis.failover_trial import FailoverTrial  # Not needed for the first cluster view.

    key = id(session.world), repr(sorted(options.items()))
    if key not in _trials:
        if len(_trials) >= _MAX_CACHED_TRIALS:
            oldest_key = next(iter(_trials))
            del _trials[oldest_key]
        # The entry keeps the world alive, so that no other world can get its id.
        _trials[key] = session.world, FailoverTrial(**options).run(session.world)
    _, outcome = _trials[key]
    return outcome
