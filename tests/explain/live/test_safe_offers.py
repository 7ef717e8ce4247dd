"""Tests that no offer in the Python examples and the demos leaves the cluster less protected."""

import warnings
from collections.abc import Callable, Iterator
from contextlib import suppress
from itertools import product

import pytest

from hasim import Cluster, Session
from hasim.core.errors import VerbError
from hasim.core.moves import is_from_move, read_bans
from hasim.course.lessons import compiled
from hasim.course.lessons.demos import build_demo
from hasim.course.variants import omit_keys
from hasim.explain.cluster_copy import list_leaves
from hasim.explain.live.subject import needs_setup
from hasim.explain.remedies import Remedy, RemedyChange
from hasim.replay.history.episodes import list_outcomes
from hasim.simulator.stack.status.viewpoint import find_viewpoint

pytestmark = pytest.mark.slow

DEMOS = {name: table for lesson in compiled.LESSONS for name, table in lesson.demos.items()}
STORIES = ["README", "first-lesson", *DEMOS]
OBSERVED_SECONDS = 120
RECHECK_SECONDS = 900
Story = Iterator[Session]
"""A session at its start, and after each fault or command."""


def play_readme() -> Story:
    cluster = Cluster(["node1", "node2", "node3"])
    cluster.add_resource("vip")
    cluster.add_resource("web", migration_threshold=3)
    cluster.add_colocation("web", "vip")
    yield cluster
    for _ in range(3):
        cluster.kill("web")
        yield cluster
    cluster.configure(stickiness=100, no_quorum_policy="stop")
    cluster.partition(["node2"], ["node1", "node3"])
    yield cluster
    rates = {"node_mttf": "8760h", "node_mttr": "4h", "partition_mttf": "8760h", "partition_mttr": "1h"}
    yield cluster.expected_downtime(**rates, node_count=2, fencing=[False, True]).session(0)


def play_first_lesson() -> Story:
    session = Session("tutorial")
    yield session
    for _ in range(3):
        session.kill("httpd")
        yield session
    session.cleanup("httpd")
    session.fault("unreachable", node="node1", host="192.168.0.1")
    session.wait(90)
    yield session


def play(name: str) -> Story:
    return {"README": play_readme, "first-lesson": play_first_lesson}.get(name, lambda: play_demo(name))()


def play_demo(name: str) -> Story:
    session, rows = build_demo(DEMOS[name], "en", "crm")
    yield session
    for row in rows:
        data = omit_keys(row, "note", "hide", "running")
        if data:
            session.apply(data)
            yield session


def list_states(story: Story) -> Iterator[Session]:
    """Yield a settled copy whenever the cluster has reacted, or the network has changed."""
    previous = None
    for session in story:
        copy = session.fork()
        copy.settle()
        events = [record for record in copy.records() if record.kind in ("fault", "operation", "transition")]
        if len(events) != previous:
            yield copy
        previous = len(events)


def list_offers(session: Session) -> list[Remedy]:
    """Return the distinct offers for all resources and nodes."""
    cib = session.cib()
    kinds = ("primitive", "group", "clone", "master", "bundle")
    resources = [element.id for element in cib.resources.walk() if element.tag in kinds] if cib else []
    offers = (remedy for name in (*resources, *session.nodes) for remedy in session.why(name).remedies)
    return list({(remedy.changes, str(remedy)): remedy for remedy in offers}.values())


def apply_change(session: Session, change: RemedyChange, tools: str) -> bool:
    """Make a change as its description says, and return whether it has a command or method that succeeded."""
    if "call" in change.fields:
        eval(f"session.{change.fields['call']}", {"session": session})
    elif change.crm:
        members = [node for node in session.nodes if session.view(node)]
        if session.run(change.node or members[0], change.get_command(tools)).exit:
            return False
    else:
        return False
    session.settle()
    return True


def apply_offer(session: Session, offer: Remedy, tools: str = "crm") -> Session | None:
    """Return a copy with the changes up to the first one that cannot be made, or None if that is the first."""
    copy = session.fork()
    for index, change in enumerate(offer.changes):
        if not apply_change(copy, change, tools):
            return copy if index else None
    return copy


def find_fenced(start: Session, later: Session) -> set[str]:
    """Return the nodes that were healthy at the start, and are fenced or reset until soon after `later`."""
    copy = later.fork()
    copy.wait(OBSERVED_SECONDS)
    records = copy.records()[len(start.records()) :]
    victims = {record.node for record in records if record.kind in ("fenced", "panic", "watchdog")}
    status = start.view()
    return {node for node in victims if status and status.nodes.get(node) in ("online", "standby", "maintenance")}


def find_failovers(session: Session, seconds: int) -> set[tuple[str, str]]:
    """Return each resource that another node takes over within `seconds`, with the fault after which it does."""
    failovers = set()
    for name, nodes in session.running().items():
        leaves = list_leaves(session.world, name)
        if len(nodes) != 1 or not leaves or leaves[0].in_clone or leaves[0].is_fence_device:
            continue
        if leaves[0].blocked:  # It is on its way out, and a repair completes that move.
            continue
        for fault, where in {"crash-loop": {"resource": name}, "power-off": {}}.items():
            copy = session.fork()
            copy.fault(fault, node=nodes[0], **where)
            copy.wait(seconds)
            # A fenced node boots again, and the resource may have returned to it by now.
            outcomes = list_outcomes(copy.records()[len(session.records()) :])
            arrivals = {each.node for each in outcomes if each.resource == name and each.kind in ("started", "moved")}
            if arrivals.difference(nodes):
                failovers.add((name, fault))
    return failovers


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("name", STORIES)
def test_offers_fence_no_healthy_node_and_keep_failovers(name: str, record_property: Callable[..., None]) -> None:
    earlier, *states = list_states(play(name))
    violations = []
    offer_count = 0
    applied_count = 0
    for session in states:
        offers = list_offers(session)
        offer_count += len(offers)
        # After a fault, there may be no node left to fail over to, so a prevention is also applied before it.
        for start in (session, earlier):
            selected = [offer for offer in offers if start is session or offer.is_prevention]
            results = [(offer, changed) for offer in selected if (changed := apply_offer(start, offer))]
            if not results:
                continue
            applied_count += len(results) if start is session else 0
            failovers = find_failovers(start, OBSERVED_SECONDS)
            unavoidable = find_fenced(start, start)
            for offer, changed in results:
                fenced = find_fenced(start, changed) - unavoidable
                lost = failovers - find_failovers(changed, OBSERVED_SECONDS) if failovers else set()
                if lost:  # After a cleanup, it takes more failures to reach the threshold.
                    lost -= find_failovers(changed, 3 * OBSERVED_SECONDS)
                if fenced or lost:
                    violations.append((session.time, str(offer), fenced, lost))
        earlier = session
    record_property("offers", offer_count)
    record_property("applied", applied_count)
    assert violations == []


def list_routes(session: Session) -> Iterator[tuple[Session, str, str, Remedy]]:
    """Yield a state, a resource, a target node or "", and an offer, also after each move that has no effect."""
    cib = session.cib()
    tops = [top for top in cib.resources.children if top.get("class") != "stonith"] if cib else []
    for top, node in product(tops, session.nodes):
        name = [element.id for element in top.walk() if element.tag == "primitive"][-1]
        for offer in session.remedies(name, node):
            yield session, name, node, offer
        refused = session.fork()
        with warnings.catch_warnings(record=True) as caught, suppress(VerbError):
            warnings.simplefilter("always")
            refused.move(top.id, node)
        if caught:
            for offer in refused.remedies(name):
                yield refused, name, "", offer


def list_losses(start: Session, changed: Session) -> list[object]:
    """Return the new bans, and the lost rules and instances."""

    def read(session: Session) -> tuple[set[str], set[str]]:
        cib = session.cib()
        bans = {id for by_node in read_bans(cib).values() for id in by_node.values()}
        rules = {each.id for each in cib.constraints.children if each.first("rule") is not None}
        return bans, {id for id in rules if not is_from_move(id)}

    (old_bans, old_rules), (new_bans, new_rules) = read(start), read(changed)
    losses: list[object] = [*(new_bans - old_bans), *(old_rules - new_rules)]
    members = {node for node, state in start.view().nodes.items() if state not in ("offline", "unclean")}
    for name, nodes in start.running().items():
        leaves = list_leaves(start.world, name)
        # An instance on a node that is cut off stops with the fencing of that node.
        needed = len(members.intersection(nodes)) if leaves and leaves[0].in_clone else min(len(nodes), 1)
        if len(changed.running()[name]) < needed:
            losses.append(name)
    return losses


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("name", STORIES)
def test_ways_to_each_node_keep_the_protection(name: str, record_property: Callable[..., None]) -> None:
    violations = []
    offer_count = 0
    applied_count = 0
    failovers: dict[object, set[tuple[str, str]]] = {}

    def get_failovers(session: Session) -> set[tuple[str, str]]:
        """Both tools normally lead to the same state, whose faults are then simulated once."""
        constraints = sorted(each.id for each in session.cib().constraints.children)
        key = repr((constraints, session.running(), session.view()))
        if key not in failovers:
            failovers[key] = find_failovers(session, OBSERVED_SECONDS)
        return failovers[key]

    for state in list_states(play(name)):
        failovers.clear()
        for start, resource, node, offer in list_routes(state):
            offer_count += 1
            for tools in ("crm", "pcs"):
                changed = apply_offer(start, offer, tools)
                if changed is None or offer.is_prevention:
                    continue
                applied_count += 1
                lost = get_failovers(start) - get_failovers(changed)
                if lost:  # Without fencing, the cluster takes over from a lost remote node only at the next recheck.
                    lost -= find_failovers(changed, RECHECK_SECONDS + 3 * OBSERVED_SECONDS)
                is_route = (
                    node
                    and not offer.is_manual
                    and not needs_setup(start.world, start.records(), find_viewpoint(start.world), node)
                )
                has_missed = is_route and node not in changed.running()[resource]
                losses = list_losses(start, changed)
                if lost or losses or has_missed:
                    violations.append((start.time, str(offer), tools, lost, losses, has_missed))
    record_property("offers", offer_count)
    record_property("applied", applied_count)
    assert violations == []
