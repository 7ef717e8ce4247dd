"""The facts about a session on which exercises are judged: the state of its cluster, and what happened or would happen.

They read the state of the model, never what was typed, because there is more than one way to reach a goal.
"""

from __future__ import annotations

from collections.abc import Iterable

from hasim.cib import INFINITY, Cib, Element
from hasim.course.exercise import NoClusterError
from hasim.explain import history
from hasim.linux.time_formats import get_timezone
from hasim.linux.world import EventRecord
from hasim.pacemaker.cluster_status import ClusterStatus, find_running
from hasim.pacemaker.http_client import OK, request_page
from hasim.pacemaker.records import ClientRecord
from hasim.pacemaker.world import MutableCluster
from hasim.session import Session
from hasim.session.sandbox import simulate
from hasim.session.scenarios.options import VIRTUAL_ADDRESS

__all__ = [
    "are_all_online",
    "can_be_fenced",
    "find_element",
    "find_tied_nodes",
    "get_cluster_option",
    "get_fail_count",
    "get_location",
    "get_meta_attribute",
    "get_node_attribute",
    "get_node_state",
    "get_roles",
    "get_serving_node",
    "get_site_node",
    "get_view",
    "gone",
    "has_event",
    "has_rebooted",
    "infinite",
    "list_cli_constraints",
    "list_constraints",
    "list_locations",
    "measure_downtime",
    "score_between",
    "simulate_crash",
    "simulate_crash_and_return",
    "survives_node_loss",
    "was_multiple_active",
]


def get_view(session: Session) -> ClusterStatus:
    """The cluster as the first node that has a view sees it. Raises NoCluster if there is none."""
    found = session.view()
    if found is None:
        raise NoClusterError
    return found


def get_cib(session: Session) -> Cib:
    """The configuration and status. Raises NoCluster if no node has one."""
    found = session.cib()
    if found is None:
        raise NoClusterError
    return found


def list_locations(session: Session, resource: str) -> list[str]:
    """The nodes where the resource really runs, sorted. Raises KeyError for one that is not configured."""
    return sorted(session.running()[resource])


def get_location(session: Session, resource: str) -> str:
    """The nodes where the resource really runs, joined by commas, or "nowhere"."""
    return ",".join(list_locations(session, resource)) or "nowhere"


def find_tied_nodes(session: Session, resource: str, since: float) -> frozenset[str]:
    """The nodes that were as good as the one on which the resource was last started since that time (seconds)."""
    records = [each for each in session.records() if each.time >= since * 1000]
    return history.find_tied_nodes(records, resource, session.world.start, get_timezone(session.world.timezone))


def get_roles(session: Session, resource: str) -> dict[str, str]:
    """The role of the resource on each node, as the cluster believes: Started, Promoted, Unpromoted, ..."""
    return dict(get_view(session).resources[resource])


def get_fail_count(session: Session, resource: str, node: str) -> int:
    """Its fail count on the node; INFINITY is 1000000."""
    return get_view(session).failcounts.get(resource, {}).get(node, 0)


def get_node_state(session: Session, node: str) -> str:
    """The node's state: online, standby, maintenance, offline, unclean, pending."""
    return get_view(session).nodes.get(node, "offline")


def get_node_attribute(session: Session, node: str, name: str) -> str:
    """A transient attribute of a node, "" if it is not set."""
    return get_view(session).attributes.get(node, {}).get(name, "")


def find_element(session: Session, name: str) -> Element | None:
    """The object of the configuration with that id: a resource, a constraint, a fencing level, ..."""
    return next((each for each in get_cib(session).configuration.walk() if each.get("id") == name), None)


def get_cluster_option(session: Session, name: str) -> str:
    """A cluster option (property), "" if it is not set."""
    return _get_nvpair_value(get_cib(session).configuration.all("crm_config"), name)


def get_meta_attribute(session: Session, resource: str, name: str) -> str:
    """A meta attribute of the resource or from rsc_defaults, "" if not set. Raises KeyError for an unknown name."""
    found = find_element(session, resource)
    if found is None:
        raise KeyError(resource)
    own = _get_nvpair_value(found.all("meta_attributes"), name)
    return own or _get_nvpair_value(get_cib(session).rsc_defaults.all("meta_attributes"), name)


def _get_nvpair_value(places: Iterable[Element], name: str) -> str:
    pairs = (pair for each in places for pair in each.walk() if pair.tag == "nvpair" and pair.get("name") == name)
    return next((pair.get("value") or "" for pair in pairs), "")


def list_constraints(session: Session, tag: str = "", *about: str) -> list[Element]:
    """The constraints of a kind (``rsc_location``, ``rsc_colocation``, ``rsc_order``) that name all of `about`."""
    found = [each for each in get_cib(session).constraints.children if tag in ("", each.tag)]
    return [each for each in found if set(about) <= _list_referenced_ids(each)]


def _list_referenced_ids(constraint: Element) -> set[str]:
    keys = ("rsc", "with-rsc", "first", "then", "node", "id")
    own = {value for key in keys if (value := constraint.get(key))}
    return own | {each.get("id") or "" for each in constraint.walk() if each.tag == "resource_ref"}


def list_cli_constraints(session: Session) -> list[str]:
    """The ids of the constraints that a move or a ban has created and nobody has cleared."""
    return [each.id for each in list_constraints(session, "rsc_location") if each.id.startswith("cli-")]


def score_between(session: Session, resource: str, node: str, low: int, high: int) -> bool:
    """Whether the scheduler's score of the resource on the node lies in [low, high]."""
    found = session.why(resource, node).score
    return found is not None and low <= found <= high


def get_serving_node(session: Session, address: str = VIRTUAL_ADDRESS) -> str:
    """The node that would send the web page to a client of the address at this moment; "" if there is none."""
    answer = request_page(MutableCluster(session.world), address)
    return answer.servers[0] if answer.seen == OK else ""


def get_site_node(session: Session) -> str:
    """The node where the tutorial's whole site runs and serves its users; "" for none.

    It is not enough that resources of these names run, because they may be of any type.
    """
    node = get_serving_node(session)
    return node if node and get_location(session, "vip") == get_location(session, "httpd") == node else ""


def measure_downtime(session: Session) -> float:
    """The seconds for which a client missed the page at the site's address since the session began.

    A page at another address does not count, because users do not know it. The site must be up at the start.
    """
    missed, lost = 0.0, None
    for record in (record for step in session.history for record in step.records if isinstance(record, ClientRecord)):
        served = (record.seen, record.address) == (OK, VIRTUAL_ADDRESS)
        if served and lost is not None:
            missed, lost = missed + record.time / 1000 - lost, None
        elif not served and lost is None:
            lost = record.time / 1000
    return missed if lost is None else missed + session.time - lost


def was_multiple_active(session: Session, resource: str) -> bool:
    """Whether the resource really ran on two nodes after any of the inputs."""
    return any(len(find_running(step.world).get(resource, ())) > 1 for step in session.history)


def has_event(session: Session, kind: type[EventRecord], *, since: int = 0, **details: object) -> bool:
    """Whether an event of that kind with those details was seen during the inputs from number `since` on."""
    records = [record for step in session.history[since:] for record in step.records]
    return any(
        isinstance(record, kind) and all(getattr(record, name) == value for name, value in details.items())
        for record in records
    )


def simulate_crash(session: Session, node: str) -> Session:
    """The session after a crash of the node, tried on a branch."""
    return simulate(session, {"fault": "power-off", "node": node})


def simulate_crash_and_return(session: Session, node: str) -> Session:
    """The session after a crash of the node and its return, tried on a branch."""
    return simulate(session, {"fault": "power-off", "node": node}, {"fault": "power-on", "node": node})


def can_be_fenced(session: Session, node: str) -> bool:
    """Whether the node really loses its power when it is cut off, whatever a fence device claims to have done."""
    branch = simulate(session, {"fault": "unplug", "node": node}, {"wait": 60}, settle=False)
    before, after = (each.world.machines[node] for each in (session, branch))
    return not after.on or after.booted > before.booted


def has_rebooted(session: Session, node: str) -> bool:
    """Whether the machine runs, and has booted since the session began."""
    machine = session.world.machines[node]
    return machine.on and machine.booted > session.initial_world.machines[node].booted


def are_all_online(session: Session) -> bool:
    """Whether every node is online."""
    return all(get_node_state(session, node) == "online" for node in session.nodes)


def survives_node_loss(session: Session) -> bool:
    """Whether users still get the page after the death of either node."""
    return all(get_site_node(simulate_crash(session, node)) for node in session.nodes)


def gone(session: Session) -> bool:
    """Whether the cluster runs on no node."""
    return session.view() is None


def infinite(value: int) -> bool:
    """Whether a score or a count is INFINITY."""
    return abs(value) >= INFINITY
