"""`Cluster`, a session that starts with running nodes and no resources. Its methods are those of `hasim.session`."""

from collections.abc import Iterable, Mapping
from html import escape
from numbers import Integral
from typing import Any, ClassVar, Unpack

from hasim.core import configuration
from hasim.core.errors import VerbError, check_name
from hasim.core.setting_keywords import ClusterSettings, show_keywords
from hasim.i18n import LANGUAGES, translate
from hasim.replay.history.node_states import NodeStateReader
from hasim.replay.log.inputs import CLUSTER_KEY
from hasim.replay.scenarios.header_validation import MAX_NODES
from hasim.session import Session
from hasim.simulator.stack.status import cluster_status

__all__ = ["Cluster"]


class Cluster(Session):
    """Your own cluster: build it, break it, plot it, and show it on a Board.

    A `Cluster` is a `Session` that starts with running nodes and no resources, so it has all methods of a session.
    Fencing is off, and a partition without quorum stops its resources; `configure` changes both. Each method runs the
    real commands on simulated machines and lets simulated time pass until the cluster has reacted. `undo` reverts it.

    The plots and tables of the history start when the cluster has been built, which is at the first call that does
    not change the configuration, such as `kill` or `wait`.

    `kill` strikes halfway between two monitor operations, also after a `wait`, so that its downtime is the average one.
    To strike at once, pass ``settle=False``.

    Parameters
    ----------
    nodes : int or list of str
        The number of nodes, from 1 to 16, or their names. ``Cluster(3)`` has the nodes node1, node2, and node3.
        Each node has one vote.
    lang : {"en", "ja"}, default "en"
        The language of explanations, plots, and errors.
    **settings
        Settings for the cluster and all its resources, as in `configure`.

    Raises
    ------
    ValueError
        If the number of nodes is out of range, a name is invalid or used twice, or a setting is unknown or invalid.

    See Also
    --------
    hasim.lab.Board : Buttons that kill, clean up, and move the resources of this cluster.

    Examples
    --------
    The web server restarts in place twice. Its third failure moves it and its address to another node.

    >>> cluster = Cluster(["node1", "node2", "node3"])
    >>> cluster.add_resource("vip")
    >>> cluster.add_resource("web", migration_threshold=3)
    >>> cluster.add_colocation("web", "vip")
    >>> for _ in range(3):
    ...     cluster.kill("web")
    >>> cluster
    <Cluster: vip on node2, web on node2>
    >>> cluster.failcounts()["fail_count"].tolist(), len(cluster.downtime("web"))
    ([1, 2, 3], 3)
    >>> figure = cluster.plot()
    """

    _HEADER: ClassVar[Mapping[str, Any]] = {CLUSTER_KEY: True}

    @show_keywords(ClusterSettings)
    def __init__(self, nodes: int | Iterable[str], *, lang: str = "en", **settings: Unpack[ClusterSettings]) -> None:
        """Start the nodes."""
        check_name("language", lang, LANGUAGES, "en")
        names = _list_node_names(nodes, lang)
        super().__init__("two-servers", nodes=names, configure="property stonith-enabled=false", lang=lang)
        if settings:
            self.configure(**settings)

    def __repr__(self) -> str:
        places = [f"{id} on {' and '.join(on)}" if on else f"{id} stopped" for id, on in self.running().items()]
        off = ", ".join(f"{name} off" for name in self.nodes if not self.world.machines[name].on)
        return f"<Cluster: {', '.join(places) or 'no resources'}{off and '; '}{off}>"

    __str__ = __repr__

    def _repr_html_(self) -> str:
        """Return a table with one row per node, and the stopped resources as its caption."""
        running, counts = self.running(), cluster_status.read_fail_counts(self.world)
        head = "".join(f"<th>{label}</th>" for label in translate("cluster.columns", self.lang).split("|"))
        body = ""
        for name, state in NodeStateReader().read(self.world).items():
            hosted = ", ".join(id for id, nodes in running.items() if name in nodes)
            failures = ", ".join(f"{id}: {count}" for (id, node), count in counts.items() if node == name)
            cells = name, translate(f"cluster.node.{state}", self.lang), hosted, failures
            body += "<tr>" + "".join(f"<td>{escape(cell)}</td>" for cell in cells) + "</tr>"
        stopped = escape(", ".join(id for id, nodes in running.items() if not nodes))
        caption = stopped and f"<caption>{translate('cluster.stopped', self.lang, names=stopped)}</caption>"
        return f"<table>{caption}<thead><tr>{head}</tr></thead><tbody>{body}</tbody></table>"


def _list_node_names(nodes: Any, lang: str) -> list[str]:
    """Return valid node names for a number of nodes or a list of names. Raises VerbError."""
    if not isinstance(nodes, Integral):
        return configuration.convert_names(nodes, lang)
    count = int(nodes)
    if not 1 <= count <= MAX_NODES:
        raise VerbError(translate("cluster.node_count", lang, limit=MAX_NODES, value=count))
    return [f"node{number}" for number in range(1, count + 1)]
