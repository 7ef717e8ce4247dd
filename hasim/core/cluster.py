"""`ClusterModel`: build a cluster, break it, and read its state, without XML or shell commands.

All state is in the Cluster Information Base (CIB), as in Pacemaker. Each method makes a changed copy of the CIB and
passes it to the scheduler until nothing is left to do. The result is stored last, so an error changes nothing.
"""

from collections.abc import Iterable, Mapping, Sequence
from copy import copy
from warnings import warn

from hasim.core import configuration, moves
from hasim.core.cib import INFINITY, Cib, Element
from hasim.core.cib.edits.nvpairs import build_set, set_pair
from hasim.core.configuration import (
    MONITOR_SECONDS,
    append,
    convert_names,
    remove_constraints,
)
from hasim.core.errors import VerbError, check_name
from hasim.core.failcount import get_fail_count, sum_fail_counts
from hasim.core.node import Node
from hasim.core.resource import Resource
from hasim.core.scheduler.history.result_codes import AgentStatus
from hasim.core.settings import convert_settings, write_settings
from hasim.core.simulate.injection import Injections, inject
from hasim.core.simulate.partition import (
    SettledPartition,
    clear_failures,
    merge_copies,
    settle_partition,
    take_down_all,
)
from hasim.i18n import LANGUAGES, translate


class ClusterModel:
    """A cluster without a clock or machines, which reacts to each call at once.

    Fencing is off, and a partition without quorum stops its resources. The rules are the ones that every
    `hasim.Cluster` runs, and tests check that the two classes agree.

    For everyday use, take `hasim.Cluster`, which adds time, plots, and the Board, and documents the parameters of the
    methods that both classes have.

    Parameters
    ----------
    nodes : list of str
        The node names. Each node has one vote.
    lang : {"en", "ja"}, default "en"
        The language of explanations and errors.

    Raises
    ------
    ValueError
        From any method, if a name is unknown, invalid, or in use, or if an action is impossible. Nothing is changed.

    Examples
    --------
    The examples of the methods use ``hasim.core.cluster.make_example``: vip runs on a, web on b, and nothing on c.

    >>> cluster = ClusterModel(["node1", "node2", "node3"])
    >>> cluster.add_resource("vip")
    >>> cluster.add_resource("web", migration_threshold=3)
    >>> cluster.add_colocation("web", "vip")
    >>> for _ in range(3):
    ...     cluster.kill("web")
    >>> cluster
    <ClusterModel: vip on node2, web on node2>
    """

    def __init__(self, nodes: Iterable[str], *, lang: str = "en") -> None:
        check_name("language", lang, LANGUAGES, "en")
        self.lang = lang
        self._names = names = convert_names(nodes, lang)
        entries = [Element("node", {"id": str(number), "uname": name}) for number, name in enumerate(names, 1)]
        options = build_set("cluster_property_set", "cib-bootstrap-options", {"stonith-enabled": "false"})
        cib = append(append(Cib.empty(), "nodes", *entries), "crm_config", options)
        self._partitions = [self._settle(names, merge_copies(dict.fromkeys(names, cib)))]
        self._network = [names]  # The groups of nodes that can reach each other while they are powered on.
        self._off: frozenset[str] = frozenset()
        self._waiting: frozenset[str] = frozenset()  # The nodes that have not seen all nodes since they were off.

    # Building

    def add_resource(self, id: str, *, migration_threshold: float = INFINITY, stickiness: float = 0) -> None:
        """Add a monitored resource, and start it.

        Parameters
        ----------
        id : str
            The name of the resource.
        migration_threshold : int, default INFINITY
            The number of failures on a node that bans the resource from it, or 0 for no limit.
        stickiness : int, default 0
            The score that is added for the node on which the resource is running.

        Examples
        --------
        >>> cluster = ClusterModel(["a", "b"])
        >>> cluster.add_resource("web", stickiness=100)
        >>> cluster.running()
        {'web': ['a']}
        """
        settings = {"migration_threshold": migration_threshold, "stickiness": stickiness}
        values = convert_settings(settings, self._names, self.lang)
        cib = configuration.add_primitive(self.cib(), id, self.lang)
        self._configure(write_settings(cib, values, id))

    def add_group(self, id: str, members: Iterable[str]) -> None:
        """Group existing resources, so that they run on one node and start in the order of `members`.

        >>> cluster = make_example()
        >>> cluster.add_group("site", ["vip", "web"])
        >>> cluster.running()
        {'vip': ['a'], 'web': ['a']}
        """
        self._configure(configuration.add_group(self.cib(), id, members, self.lang))

    def add_location(self, resource: str, node: str, score: float) -> None:
        """Add `score` to a resource on a node. The highest total wins, and a negative total excludes the node.

        >>> cluster = make_example()
        >>> cluster.add_location("web", "c", 50)
        >>> cluster.running()["web"]
        ['c']
        """
        check_name("node", node, self._names, self.lang)
        self._configure(configuration.add_location(self.cib(), resource, node, score, self.lang))

    def add_colocation(self, resource: str, with_resource: str, score: float = INFINITY) -> None:
        """Place `resource` with `with_resource`, or apart if `score` is negative. A finite score is a preference.

        >>> cluster = make_example()
        >>> cluster.add_colocation("web", "vip")
        >>> cluster.running()
        {'vip': ['a'], 'web': ['a']}
        """
        self._configure(configuration.add_colocation(self.cib(), resource, with_resource, score, self.lang))

    def add_order(self, first: str, then: str) -> None:
        """Let `then` start only after `first` has started, on any node.

        >>> cluster = make_example()
        >>> cluster.add_order("vip", "web")
        >>> cluster.running()
        {'vip': ['a'], 'web': ['b']}
        """
        self._configure(configuration.add_order(self.cib(), first, then, self.lang))

    # Breaking and repairing

    def kill(self, resource: str, node: str | None = None) -> None:
        """Make a running resource fail on `node` or wherever it runs.

        In a group, only the first member's failure is counted, because its recovery restarts the later members.

        >>> cluster = make_example()
        >>> cluster.kill("web")
        >>> cluster.running()["web"], cluster.fail_count("web", "b")
        (['b'], 1)
        """
        nodes = self._select_nodes(node)
        first = next(iter(self._get_resource(resource).leaves())).id
        hosts = [name for name in self.running()[first] if name in nodes]
        # The cluster learns of the failure as it would in reality: from a monitor that finds nothing running.
        monitor = f"{first}_monitor_{MONITOR_SECONDS * 1000}"
        changes = {}
        for partition in self._partitions:
            failures = [f"{monitor}@{name}={AgentStatus.NOT_RUNNING}" for name in hosts if name in partition.members]
            if failures:
                changes[partition] = inject(partition.state, Injections(operations=failures)).cib
        if not changes:
            raise self._create_error("not_running_on" if node else "not_running", resource=resource, node=node)
        self._update(changes)

    def cleanup(self, resource: str, node: str | None = None) -> None:
        """Clear the failures of a resource, and of the rest of its group, on `node` or on all reachable nodes.

        >>> cluster = make_example()
        >>> cluster.kill("web")
        >>> cluster.cleanup("web")
        >>> cluster.fail_count("web", "b")
        0
        """
        names = [leaf.id for leaf in self._get_resource(resource).top.leaves()]
        self._update({self._main: clear_failures(self.cib(), names, self._select_nodes(node))})

    def move(self, resource: str, node: str, force: bool = False) -> None:
        """Prefer `node` until `unmove`. `force` also bans the current node. A move without effect gives a warning.

        >>> cluster = make_example()
        >>> cluster.move("web", "c")
        >>> cluster.running()["web"]
        ['c']
        """
        check_name("node", node, self._names, self.lang)
        current = [host.name for host in self._get_resource(resource).current_nodes]
        if node in current and not force:
            raise self._create_error("already_there", resource=resource, node=node)
        away_from = [name for name in current if force and name != node]
        self._configure(moves.add_move(self.cib(), resource, node, away_from))
        if node not in (host.name for host in self._get_resource(resource).current_nodes):
            warn(translate("session.not_moved", self.lang, resource=resource, node=node), stacklevel=2)

    def unmove(self, resource: str) -> None:
        """Remove the location constraints that `move` added. Without stickiness, the resource may move again.

        >>> cluster = make_example()
        >>> cluster.move("web", "c")
        >>> cluster.unmove("web")
        >>> cluster.cib().constraints.children
        ()
        """
        self._get_resource(resource)  # Rejects an unknown name.
        self._configure(remove_constraints(self.cib(), moves.list_clearable(self.cib(), resource)))

    def standby(self, node: str) -> None:
        """Put a node into standby mode, in which it keeps its vote but runs no resources.

        >>> cluster = make_example()
        >>> cluster.standby("b")
        >>> cluster.running()["web"]
        ['c']
        """
        self._set_standby(node, "on")

    def online(self, node: str) -> None:
        """Take a node out of standby mode.

        >>> cluster = make_example()
        >>> cluster.standby("b")
        >>> cluster.online("b")
        >>> cluster.get_node_state("b")
        'online'
        """
        self._set_standby(node, "off")

    def power(self, node: str, on: bool) -> None:
        """Switch a node on, or cut its power without a shutdown.

        A node that is off has no vote and runs nothing, and its fail counts are lost. When it is switched on, it joins
        the nodes that it can reach. In a cluster of two nodes, it has no quorum until it has seen the other node
        (``wait_for_all``).

        Parameters
        ----------
        node : str
            The name of the node.
        on : bool
            The new power state.

        Examples
        --------
        >>> cluster = make_example()
        >>> cluster.power("b", on=False)
        >>> cluster
        <ClusterModel: vip on a, web on c; b off>
        >>> cluster.power("c", on=False)
        >>> cluster.has_quorum("a"), cluster.running()
        (False, {'vip': [], 'web': []})
        """
        check_name("node", node, self._names, self.lang)
        if on not in (True, False):  # A string such as "off" would be truthy.
            raise self._create_error("boolean", name="on", value=on)
        self._regroup(self._network, self._off - {node} if on else self._off | {node})

    def partition(self, *groups: Iterable[str]) -> None:
        """Split the network into lists of nodes that reach only each other. Unlisted nodes form one more partition.

        Until `heal`, changes to the configuration reach only the largest partition.

        >>> cluster = make_example()
        >>> cluster.partition(["b"], ["a", "c"])
        >>> cluster.running()["web"]
        ['c']
        """
        self._regroup(configuration.complete_partitions(groups, self._names, self.lang), self._off)

    def heal(self) -> None:
        """Rejoin all partitions. Nodes that are powered off stay off.

        >>> cluster = make_example()
        >>> cluster.partition(["b"])
        >>> cluster.heal()
        >>> cluster.has_quorum("b")
        True
        """
        self.partition(self._names)

    # Reading

    @property
    def nodes(self) -> tuple[str, ...]:
        """The names of the nodes."""
        return tuple(self._names)

    def running(self) -> dict[str, list[str]]:
        """Return the sorted nodes on which each primitive runs: none if it is stopped, and two in a split brain.

        >>> make_example().running()
        {'vip': ['a'], 'web': ['b']}
        """
        running: dict[str, list[str]] = {}
        for leaf in (leaf for partition in self._partitions for leaf in partition.state.leaves()):
            running[leaf.id] = sorted([*running.get(leaf.id, ()), *(node.name for node in leaf.active_on)])
        return running

    def fail_count(self, resource: str, node: str) -> int:
        """Return how often a resource, or the members of a group, have failed on a node since the last cleanup.

        >>> make_example().fail_count("web", "a")
        0
        """
        names = [leaf.id for leaf in self._get_resource(resource).leaves()]
        state = self._get_partition(node).state
        host = self._get_node(node)
        return sum_fail_counts(get_fail_count(leaf, host).count for leaf in state.leaves() if leaf.id in names)

    def has_quorum(self, node: str) -> bool:
        """Return whether a node's partition has a majority of the votes. Of two nodes, one is enough (``two_node``).

        >>> cluster = make_example()
        >>> cluster.partition(["a"])
        >>> cluster.has_quorum("a"), cluster.has_quorum("b")
        (False, True)
        """
        return self._get_partition(node).state.quorate

    def get_node_state(self, node: str) -> str:
        """Return "online", "standby", or "off".

        >>> cluster = make_example()
        >>> cluster.partition(["a"])
        >>> cluster.power("b", on=False)
        >>> cluster.get_node_state("a"), cluster.get_node_state("b")
        ('online', 'off')
        """
        state = self._get_node(node).state
        return "off" if node in self._off else state

    def cib(self) -> Cib:
        """Return the CIB of the largest partition. Its ``text()`` is XML that Pacemaker's tools can read.

        >>> make_example().cib().by_id("web").tag
        'primitive'
        """
        return self._main.cib

    def __repr__(self) -> str:
        places = [f"{id} on {' and '.join(on)}" if on else f"{id} stopped" for id, on in self.running().items()]
        off = ", ".join(f"{name} off" for name in self._names if name in self._off)
        return f"<ClusterModel: {', '.join(places) or 'no resources'}{off and '; '}{off}>"

    def __deepcopy__(self, memo: object) -> ClusterModel:
        return copy(self)  # The partitions are replaced, never modified.

    @property
    def _main(self) -> SettledPartition:
        """The largest partition, in which the administrator works."""
        return self._partitions[0]

    def _settle(self, members: Sequence[str], cib: Cib) -> SettledPartition:
        if (partition := settle_partition(members, cib)) is None:
            raise self._create_error("unsettled")
        return partition

    def _regroup(self, network: list[list[str]], off: frozenset[str]) -> None:
        """Form the partitions. Each node that is off comes last, in a partition that only keeps its copy of the CIB."""
        copies = {name: self._get_partition(name).cib for name in self._names}
        powered = [name for name in self._names if name not in off]
        reachable = ([name for name in powered if name in segment] for segment in network)
        groups = [members for members in reachable if members]
        # wait_for_all: a node that has been off keeps waiting until all nodes are together again.
        all_together = self._names in groups
        waiting = frozenset() if all_together else self._waiting | off
        partitions = [
            self._settle(members, merge_copies({name: copies[name] for name in members}, waiting=members[0] in waiting))
            for members in groups
        ]
        # The main partition comes first: one with quorum, then the largest, then the one with the first node.
        partitions.sort(key=lambda p: (not p.state.quorate, -len(p.members), self._names.index(p.members[0])))
        powered_off = [self._settle([name], take_down_all(copies[name])) for name in self._names if name in off]
        partitions += sorted(powered_off, key=lambda partition: partition.cib.version, reverse=True)
        self._partitions, self._network, self._off, self._waiting = partitions, network, off, waiting

    def _update(self, cibs: Mapping[SettledPartition, Cib]) -> None:
        """Give some partitions a new CIB, and let them react to it."""
        if len(self._off) == len(self._names):
            raise self._create_error("cluster_down")
        self._partitions = [self._settle(old.members, cibs[old]) if old in cibs else old for old in self._partitions]

    def _configure(self, cib: Cib) -> None:
        """Apply a new configuration. Its higher epoch makes it replace the older copies when partitions merge."""
        _, epoch, _ = cib.version
        self._update({self._main: cib.with_root_attributes({"epoch": str(epoch + 1)})})

    def _set_standby(self, node: str, value: str) -> None:
        # crmsh also skips a node that it cannot reach.
        if self._get_partition(node) is not self._main and len(self._off) < len(self._names):
            warn(translate("session.unreachable", self.lang, node=node), stacklevel=3)
            return
        cib, set_id = self.cib(), f"nodes-{self._get_node(node).id}"
        entry = cib.nodes.children[self._names.index(node)]
        self._configure(set_pair(cib, entry, "instance_attributes", "standby", value, set_id=set_id)[0])

    def _get_resource(self, id: str) -> Resource:
        check_name("resource", id, self._main.state.by_id, self.lang)
        return self._main.state.by_id[id]

    def _get_partition(self, node: str) -> SettledPartition:
        check_name("node", node, self._names, self.lang)
        return next(partition for partition in self._partitions if node in partition.members)

    def _get_node(self, name: str) -> Node:
        """Return a node as it sees itself."""
        return next(node for node in self._get_partition(name).state.nodes if node.name == name)

    def _select_nodes(self, node: str | None) -> list[str]:
        return self._names if node is None else [self._get_node(node).name]

    def _create_error(self, key: str, **fields: object) -> VerbError:
        return VerbError(translate(f"session.{key}", self.lang, **fields))


def make_example() -> ClusterModel:
    """Return the cluster of the examples in this module: vip on the node a, web on b, and nothing on c."""
    cluster = ClusterModel(["a", "b", "c"])
    cluster.add_resource("vip")
    cluster.add_resource("web")
    return cluster
