"""Random stories on small clusters, for relations that must hold whatever the wording of an answer."""

import warnings
from collections.abc import Sequence
from contextlib import suppress
from itertools import pairwise
from random import Random
from typing import Any, NamedTuple

from hasim import Cluster, Session
from hasim.session import VerbError

TOLERANCE_SECONDS = 1.5
SETTINGS: list[dict[str, Any]] = [
    {"migration_threshold": 1},
    {"migration_threshold": 5},
    {"monitor_interval": 30},
    {"monitor_interval": 60},
    {"stickiness": 0},
    {"failure_timeout": 300},
    {"preferred_node": "elm"},
]
ACTION_WEIGHTS = {
    "kill": 6,
    "cleanup": 1,
    "wait": 1,
    "standby": 1,
    "reboot": 2,
    "partition": 1,
    "move": 1,
    "typed-standby": 1,
    "typed-restart": 1,
    "kill-clone": 1,
}
CLONE_COMMAND = "pcs resource create cache ocf:pacemaker:Dummy op monitor interval={seconds}s clone"
Outcome = dict[str, tuple[list[str], float]]
"""The final nodes and the downtime in seconds of each primitive."""


class Story(NamedTuple):
    """The nodes, the calls that build the cluster, and the actions as pairs of a kind and a resource."""

    nodes: list[str]
    building: list[tuple[Any, ...]]
    actions: list[tuple[str, str]]

    @property
    def kinds(self) -> list[str]:
        """The kind of each action."""
        return [kind for kind, _ in self.actions]

    @property
    def has_chosen_moment(self) -> bool:
        """Whether a kill follows a wait, so that the phase of the monitor decides the downtime."""
        return any(first == "wait" and second.startswith("kill") for first, second in pairwise(self.kinds))


def make_story(seed: int, without: Sequence[str] = ()) -> Story:
    """Return a story that has none of the kinds of action in `without`."""
    random = Random(seed)
    nodes = ["ash", "elm", "fir", "oak", "yew"][: random.randint(3, 5)]
    names = ["vip", "web", "db"][: random.randint(2, 3)]
    building: list[tuple[Any, ...]] = [("add_resource", name) for name in names]
    building.append(random.choice([("add_group", "site", ["vip", "web"]), ("add_colocation", "web", "vip")]))
    if "db" in names and random.random() < 0.5:
        building.append(("add_order", "db", "web"))
    weights = {kind: weight for kind, weight in ACTION_WEIGHTS.items() if kind not in without}
    kinds = random.choices(list(weights), list(weights.values()), k=random.randint(2, 6))
    return Story(nodes, building, [(kind, random.choice(names)) for kind in kinds])


def play(story: Story, hosts: Sequence[str] = (), **settings: Any) -> tuple[Cluster, list[str]]:
    """Play a story, and return the cluster and the node of each action. An impossible action is left out.

    An action concerns the node that runs web, unless `hosts` repeats the nodes of another play.
    """
    cluster = Cluster(story.nodes, **{"migration_threshold": 3, "stickiness": 100, **settings})
    for method, *arguments in story.building:
        getattr(cluster, method)(*arguments)
    if "kill-clone" in story.kinds:
        _type(cluster, CLONE_COMMAND.format(seconds=settings.get("monitor_interval", 10)))
    used: list[str] = []
    for index, (kind, resource) in enumerate(story.actions):
        used.append(hosts[index] if hosts else (cluster.running()["web"] or story.nodes)[0])
        with suppress(VerbError), warnings.catch_warnings(action="ignore", category=UserWarning):
            _act(cluster, kind, resource, used[-1])
    return cluster, used


def _type(cluster: Cluster, line: str) -> None:
    cluster.run(cluster.nodes[0], line)
    cluster.settle()


def _act(cluster: Cluster, kind: str, resource: str, host: str) -> None:
    match kind:
        case "kill":
            cluster.kill(resource)
        case "kill-clone":
            cluster.kill("cache", host)
        case "cleanup":
            cluster.cleanup(resource)
        case "wait":
            cluster.wait(1000)
        case "standby":
            cluster.standby(host)
            cluster.online(host)
        case "reboot":
            cluster.power(host, on=False)
            cluster.power(host, on=True)
        case "partition":
            cluster.partition([host])
            cluster.heal()
        case "move":
            with suppress(VerbError):
                cluster.move(resource, cluster.nodes[cluster.nodes.index(host) - 1])
            cluster.unmove(resource)
        case "typed-standby":
            _type(cluster, f"crm node standby {host}")
            _type(cluster, f"crm node online {host}")
        case "typed-restart":
            _type(cluster, f"pcs resource restart {resource}")


def measure(session: Session) -> Outcome:
    """Return the outcome of a story, without the fence device."""
    running = {name: nodes for name, nodes in session.running().items() if name != "power-switch"}
    return {name: (nodes, round(float(session.downtime(name).seconds.sum()), 1)) for name, nodes in running.items()}


def agree(first: Outcome, second: Outcome) -> bool:
    """Return whether every resource ends on the same nodes, after about the same downtime."""
    pairs = ((first[name], second[name]) for name in first)
    return all(one[0] == other[0] and abs(one[1] - other[1]) <= TOLERANCE_SECONDS for one, other in pairs)
