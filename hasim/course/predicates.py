"""The facts about a session on which exercises are judged: the state of its cluster, and what happened or would happen.

They read the state of the model, never what was typed, because there is more than one way to reach a goal.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from hasim.cib import INFINITY, Cib, Element
from hasim.course.exercise import NoCluster
from hasim.explain import chance
from hasim.linux.time_formats import zone
from hasim.pacemaker.cluster_status import View, running
from hasim.pacemaker.http_client import OK, asked
from hasim.pacemaker.world import Stage
from hasim.session import Session
from hasim.session.scenarios.options import VIRTUAL_ADDRESS

__all__ = [
    "all_online",
    "as_good",
    "attribute",
    "configured",
    "constraints",
    "count",
    "crashed",
    "downtime",
    "fenced",
    "gone",
    "happened",
    "infinite",
    "meta",
    "move_leftovers",
    "option",
    "page",
    "place",
    "places",
    "rebooted",
    "returned",
    "roles",
    "score_between",
    "site",
    "state",
    "survives",
    "tried",
    "twice",
    "view",
]


def view(session: Session) -> View:
    """The cluster as the first node that has a view sees it. Raises NoCluster if there is none."""
    found = session.view()
    if found is None:
        raise NoCluster
    return found


def cib(session: Session) -> Cib:
    """The configuration and status. Raises NoCluster if no node has one."""
    found = session.cib()
    if found is None:
        raise NoCluster
    return found


def places(session: Session, resource: str) -> list[str]:
    """The nodes where the resource really runs, sorted. Raises KeyError for one that is not configured."""
    return sorted(session.running()[resource])


def place(session: Session, resource: str) -> str:
    """The nodes where the resource really runs, joined by commas, or "nowhere"."""
    return ",".join(places(session, resource)) or "nowhere"


def as_good(session: Session, resource: str, since: float) -> frozenset[str]:
    """The nodes that were as good as the one on which the resource was last started since that time (seconds)."""
    records = [each for each in session.records() if each.time >= since * 1000]
    return chance.as_good(records, resource, session.world.start, zone(session.world.timezone))


def roles(session: Session, resource: str) -> dict[str, str]:
    """The role of the resource on each node, as the cluster believes: Started, Promoted, Unpromoted, ..."""
    return dict(view(session).resources[resource])


def count(session: Session, resource: str, node: str) -> int:
    """Its fail count on the node; INFINITY is 1000000."""
    return view(session).failcounts.get(resource, {}).get(node, 0)


def state(session: Session, node: str) -> str:
    """The node's state: online, standby, maintenance, offline, unclean, pending."""
    return view(session).nodes.get(node, "offline")


def attribute(session: Session, node: str, name: str) -> str:
    """A transient attribute of a node, "" if it is not set."""
    return view(session).attributes.get(node, {}).get(name, "")


def configured(session: Session, name: str) -> Element | None:
    """The object of the configuration with that id: a resource, a constraint, a fencing level, ..."""
    return next((each for each in cib(session).configuration.walk() if each.get("id") == name), None)


def option(session: Session, name: str) -> str:
    """A cluster option (property), "" if it is not set."""
    return _pair(cib(session).configuration.all("crm_config"), name)


def meta(session: Session, resource: str, name: str) -> str:
    """A meta attribute of the resource or from rsc_defaults, "" if not set. Raises KeyError for an unknown name."""
    found = configured(session, resource)
    if found is None:
        raise KeyError(resource)
    own = _pair(found.all("meta_attributes"), name)
    return own or _pair(cib(session).rsc_defaults.all("meta_attributes"), name)


def _pair(places: Iterable[Element], name: str) -> str:
    pairs = (pair for each in places for pair in each.walk() if pair.tag == "nvpair" and pair.get("name") == name)
    return next((pair.get("value") or "" for pair in pairs), "")


def constraints(session: Session, tag: str = "", *about: str) -> list[Element]:
    """The constraints of a kind (``rsc_location``, ``rsc_colocation``, ``rsc_order``) that name all of `about`."""
    found = [each for each in cib(session).constraints.children if tag in ("", each.tag)]
    return [each for each in found if set(about) <= _named(each)]


def _named(constraint: Element) -> set[str]:
    keys = ("rsc", "with-rsc", "first", "then", "node", "id")
    own = {value for key in keys if (value := constraint.get(key))}
    return own | {each.get("id") or "" for each in constraint.walk() if each.tag == "resource_ref"}


def move_leftovers(session: Session) -> list[str]:
    """The ids of the constraints that a move or a ban has created and nobody has cleared."""
    return [each.id for each in constraints(session, "rsc_location") if each.id.startswith("cli-")]


def score_between(session: Session, resource: str, node: str, low: int, high: int) -> bool:
    """Whether the scheduler's score of the resource on the node lies in [low, high]."""
    found = session.why(resource, node).score
    return found is not None and low <= found <= high


def page(session: Session, address: str = VIRTUAL_ADDRESS) -> str:
    """The node that would send the web page to a client of the address at this moment; "" if there is none."""
    answer = asked(Stage(session.world), address)
    return answer.servers[0] if answer.seen == OK else ""


def site(session: Session) -> str:
    """The node where the tutorial's whole site runs and serves its users; "" for none.

    It is not enough that resources of these names run, because they may be of any type.
    """
    node = page(session)
    return node if node and place(session, "vip") == place(session, "httpd") == node else ""


def downtime(session: Session) -> float:
    """The seconds for which a client missed the page at the site's address since the session began.

    A page at another address does not count, because users do not know it. The site must be up at the start.
    """
    missed, lost = 0.0, None
    for record in (record for step in session.history for record in step.records if record.kind == "client"):
        served = (record.details["seen"], record.details["address"]) == (OK, VIRTUAL_ADDRESS)
        if served and lost is not None:
            missed, lost = missed + record.time / 1000 - lost, None
        elif not served and lost is None:
            lost = record.time / 1000
    return missed if lost is None else missed + session.time - lost


def twice(session: Session, resource: str) -> bool:
    """Whether the resource really ran on two nodes after any of the inputs."""
    return any(len(running(step.world).get(resource, ())) > 1 for step in session.history)


def happened(session: Session, kind: str, *, since: int = 0, **details: object) -> bool:
    """Whether an event of that kind with those details was seen during the inputs from number `since` on."""
    records = [record for step in session.history[since:] for record in step.records]
    return any(
        record.kind == kind and all(record.details.get(name) == value for name, value in details.items())
        for record in records
    )


def tried(session: Session, *inputs: Mapping[str, Any]) -> Session:
    """The session after these inputs, on a branch where the cluster settles after each of them.

    With it, a goal can be about the future ("when node1 dies, ...") and still be judged by the model.
    """
    branch = session.fork("tried")
    for each in inputs:
        branch.input(each)
        branch.settle()
    return branch


def crashed(session: Session, node: str) -> Session:
    """The session after a crash of the node, tried on a branch."""
    return tried(session, {"fault": "power-off", "node": node})


def returned(session: Session, node: str) -> Session:
    """The session after a crash of the node and its return, tried on a branch."""
    return tried(session, {"fault": "power-off", "node": node}, {"fault": "power-on", "node": node})


def fenced(session: Session, node: str) -> bool:
    """Whether the node really loses its power when it is cut off, whatever a fence device claims to have done."""
    branch = session.fork("cut off")
    branch.input({"fault": "unplug", "node": node})
    branch.input({"wait": 60})
    before, after = (each.world.machines[node] for each in (session, branch))
    return not after.on or after.booted > before.booted


def rebooted(session: Session, node: str) -> bool:
    """Whether the machine runs, and has booted since the session began."""
    machine = session.world.machines[node]
    return machine.on and machine.booted > session.origin.machines[node].booted


def all_online(session: Session) -> bool:
    """Whether every node is online."""
    return all(state(session, node) == "online" for node in session.nodes)


def survives(session: Session) -> bool:
    """Whether users still get the page after the death of either node."""
    return all(site(crashed(session, node)) for node in session.nodes)


def gone(session: Session) -> bool:
    """Whether the cluster runs on no node."""
    return session.view() is None


def infinite(value: int) -> bool:
    """Whether a score or a count is INFINITY."""
    return abs(value) >= INFINITY
