"""The quantities that questions ask about, computed from a session and an earlier state of it."""

from math import inf
from typing import Final

from hasim.core.cib import INFINITY
from hasim.replay.history.timeline import PlacementInterval
from hasim.session import Session
from hasim.simulator.stack.status.records import FenceSuccessRecord, PanicRecord, WatchdogRecord
from hasim.simulator.stack.status.service_availability import ServicePartKind
from hasim.views.cluster import FENCE
from hasim.views.resource_hierarchy import list_primitives
from hasim.views.scores import build_score_matrix

RECOVERY_WAIT_SECONDS: Final = 1200
"""How long to wait for an automatic recovery, in seconds. It exceeds the default ``cluster-recheck-interval``."""


def list_quorate_nodes(session: Session) -> list[str]:
    """List the nodes on which Corosync has quorum."""
    world = session.world
    states = {node: world.stacks[node].corosync for node in session.nodes if world.machines[node].on}
    return [node for node, corosync in states.items() if corosync is not None and corosync.quorate]


def list_dc_nodes(session: Session) -> list[str]:
    """List the nodes that act as DC. Each partition has its own DC."""
    return [node for node in session.nodes if (view := session.view(node)) is not None and view.dc == node]


def list_promoted_nodes(session: Session, resource: str) -> list[str]:
    """List the nodes on which a primitive actually runs in the promoted role."""
    return [node for node, role in _read_roles(session, resource).items() if role == "Promoted"]


def read_role(session: Session, resource: str, node: str) -> str:
    """Return the role in which a primitive actually runs on a node, which can differ from what Pacemaker reports."""
    return _read_roles(session, resource).get(node, "Stopped")


def _read_roles(session: Session, resource: str) -> dict[str, str]:
    """Return the role of a primitive on each node where it actually runs."""
    rows = session.replay.timeline().placement
    return {row.node: row.role for row in rows if row.resource == resource and row.end is None}


def find_service_parts(session: Session, resource: str) -> dict[str, ServicePartKind]:
    """Map the primitives that make up a resource or, by default, the main service to their kinds."""
    timeline = session.replay.timeline()
    services = timeline.configuration.resources
    name = resource or timeline.main_resource
    if name:
        if name not in services:
            return {}
        return {part.id: part.kind for part in services[name].parts}
    # The main service is the website, which consists of the web servers and the addresses.
    parts = (part for service in services.values() for part in service.parts)
    return {part.id: part.kind for part in parts if part.is_web_server or part.kind is ServicePartKind.ADDRESS}


def list_fenced_nodes(session: Session, before: Session | None) -> list[str]:
    """List the nodes that were fenced, or that fenced themselves, after `before`."""
    first = len(before.records()) if before else 0
    records = session.records()[first:]
    fenced = [record.target for record in records if isinstance(record, FenceSuccessRecord)]
    return fenced + [record.node for record in records if isinstance(record, WatchdogRecord | PanicRecord)]


def list_running_services(session: Session) -> list[str]:
    """List the running primitives other than fence devices."""
    cib = session.cib()
    running = session.running()
    primitives = list_primitives(cib) if cib is not None else []
    return [primitive.id for primitive in primitives if primitive.kind != FENCE and running.get(primitive.id)]


def list_stopped_services(session: Session, before: Session | None) -> list[str]:
    """List the services that were running in `before` and have had an instance stop since, even temporarily."""
    stops = find_stops(session) - (find_stops(before) if before else set())
    services = list_running_services(before) if before else session.replay.timeline().primitives
    return [service for service in services if any(stop.resource == service for stop in stops)]


def find_stops(session: Session) -> set[PlacementInterval]:
    """Return the periods of activity that ended because an instance stopped or failed."""
    rows = session.replay.timeline().placement
    # A promotion or demotion also ends an interval, but the next one starts at the same time.
    starts = {(row.resource, row.node, row.start) for row in rows if row.start != row.end}
    return {row for row in rows if row.end is not None and (row.resource, row.node, row.end) not in starts}


def read_scores(session: Session, resource: str, viewer: str = "") -> dict[str, int] | None:
    """Return a primitive's final score on each node, or None if no cluster is running.

    For a clone, this is the highest score of any instance. The scores are those in the partition of `viewer`, if it
    runs Pacemaker.
    """
    has_own_view = viewer in session.nodes and session.cib(viewer)
    matrix = build_score_matrix(session, viewer if has_own_view else None)
    if matrix is None:
        return None
    rows = [row.scores for row in matrix.rows if resource in row.primitives and not row.is_promotion]
    best_scores = {}
    for node in matrix.nodes:
        instance_scores = [row.get(node, -INFINITY) for row in rows]
        best_scores[node] = max(instance_scores, default=-INFINITY)
    return best_scores


def measure_outage(session: Session, before: Session | None, resource: str = "") -> float | None:
    """Return the seconds of downtime since `before`, or None if the cluster does not recover by itself.

    Without `resource`, measure the main service: the website, or else the resource that clients most likely use.
    """
    total = sum(end - start for start, end in find_outages(session, before, resource))
    return total if total < inf else None


def find_outages(session: Session, before: Session | None, resource: str) -> list[tuple[float, float]]:
    """Return the disjoint outages after `before`, as (start, end) in seconds.

    An ongoing outage is simulated further on a copy. If the service does not recover, its end is infinite.
    """
    if is_down(session, resource):
        session = session.fork("")
        session.wait(RECOVERY_WAIT_SECONDS)
    outages = []
    counted_until = before.time if before else 0.0
    for start, end in _list_outages(session, resource):
        until = inf if end is None else end
        if until > counted_until:
            outages.append((max(start, counted_until), until))
            counted_until = until
    return outages


def is_down(session: Session, resource: str) -> bool:
    """Return whether a resource or, by default, the main service is in an outage that has not ended."""
    return any(end is None for _, end in _list_outages(session, resource))


def _list_outages(session: Session, resource: str) -> list[tuple[float, float | None]]:
    """List the outages of a resource or the main service, as (start, end) in seconds. An ongoing one has no end."""
    timeline = session.replay.timeline()
    has_never_run = resource in timeline.primitives and all(row.resource != resource for row in timeline.placement)
    if has_never_run:
        return [(timeline.start, None)]  # The timeline does not count the time before the first start.
    if resource:
        return [(row.start, row.end) for row in timeline.select_outages([resource])]
    # The main service is down while no node provides it. The times of these spans are in milliseconds.
    outages = (span for span in timeline.service_spans if not span.nodes)
    return [(span.start / 1000, None if span.is_current else span.end / 1000) for span in outages]
