"""The list of nodes with their states."""

from __future__ import annotations

from hasim.cib import INFINITY
from hasim.cib.score import parse_score
from hasim.pacemaker.scheduler.model import Cluster, Node, NodeKind
from hasim.tools.status_format.display_options import Style
from hasim.tools.status_format.list_entry import Entry

__all__ = [
    "display_name",
    "feature_set",
    "feature_set_text",
    "mixed_versions",
    "node_entries",
    "node_heading",
    "node_line",
    "node_status",
]

_PREFIX = {NodeKind.CLUSTER: "", NodeKind.REMOTE: "Remote", NodeKind.GUEST: "Guest"}
_LISTS = (
    ("Online", NodeKind.CLUSTER, True),
    ("OFFLINE", NodeKind.CLUSTER, False),
    ("RemoteOnline", NodeKind.REMOTE, True),
    ("RemoteOFFLINE", NodeKind.REMOTE, False),
    ("GuestOnline", NodeKind.GUEST, True),
)


def node_entries(cluster: Cluster, style: Style) -> list[Entry]:
    """The node list: a line for each node in an unusual state, then a line per state for the rest."""
    shown = [node for node in cluster.nodes if style.shows_node(node.name)]
    single = [Entry(node_line(node, cluster, style)) for node in shown if _stands_alone(node, cluster, style)]
    grouped = [node for node in shown if not _stands_alone(node, cluster, style)]
    return single + [entry for title, kind, online in _LISTS for entry in _group(grouped, title, kind, online, style)]


def _group(nodes: list[Node], title: str, kind: NodeKind, online: bool, style: Style) -> list[Entry]:
    names = [display_name(node, style) for node in nodes if node.kind is kind and node.online is online]
    return [Entry(f"{title}: [ {' '.join(names)} ]")] if names else []


def _stands_alone(node: Node, cluster: Cluster, style: Style) -> bool:
    unusual = node.unclean or node.pending or node.standby or node.maintenance
    unusual = unusual or (node.standby_on_fail and node.online)
    if style.dialect.has_plain_lists:
        return unusual or style.by_node
    return unusual or style.by_node or style.detail or node_health(node, cluster) <= 0


def node_health(node: Node, cluster: Cluster) -> int:
    """The node's worst health attribute: 1 for green (or none), 0 for yellow, -1 for red.

    Always 1 if no node-health-strategy is set.
    """
    if cluster.options.health_strategy == "none":
        return 1
    values = [value for name, value in node.attributes.items() if name.startswith("#health")]
    return min((_health_sign(value) for value in values), default=1)


def _health_sign(value: str) -> int:
    """The sign of a health value. A score counts as red if it is -INFINITY, else as green."""
    colours = {"red": -1, "yellow": 0, "green": 1}
    if value.lower() in colours:
        return colours[value.lower()]
    return -1 if parse_score(value) <= -INFINITY else 1


def node_status(node: Node) -> str:
    """The text for a node's state, which is shown after its name."""
    if node.unclean:
        return f"UNCLEAN ({'online' if node.online else 'pending' if node.pending else 'offline'})"
    if node.pending:
        return "pending"
    if node.standby_on_fail and node.online:
        return "standby (on-fail)"
    if node.standby:
        active = " (with active resources)" if node.running else ""
        return f"standby{active}" if node.online else "OFFLINE (standby)"
    if node.maintenance:
        return "maintenance" if node.online else "OFFLINE (maintenance)"
    return "online" if node.online else "OFFLINE"


def display_name(node: Node, style: Style) -> str:
    """A node's name; with details also its id, and for a guest node its host."""
    if not style.detail:
        return node.name
    name = node.name
    if node.kind is NodeKind.GUEST and node.launcher is not None:
        host = node.launcher.current_node
        name += f"@{host.name if host is not None else ''}"
    return f"{name} ({node.id})" if node.id != node.name else name


def node_heading(node: Node, style: Style) -> str:
    """The heading of a node's section: `Node: node1`, in 1.1 `Node node1`."""
    return f"Node{'' if style.dialect.has_plain_lists else ':'} {display_name(node, style)}"


def node_line(node: Node, cluster: Cluster, style: Style) -> str:
    """A node's name and state, with its health if it is not green, and with details its feature set."""
    status = node_status(node)
    if not style.dialect.has_plain_lists:
        health = node_health(node, cluster)
        if health <= 0:
            status += " (health is RED)" if health < 0 else " (health is YELLOW)"
        status += feature_set_text(node, style)
    return f"{_PREFIX[node.kind]}Node {display_name(node, style)}: {status}"


def feature_set_text(node: Node, style: Style) -> str:
    """The text for the feature set of an online cluster node, if details are shown; else empty."""
    shown = style.detail and node.kind is NodeKind.CLUSTER and node.online
    return f", feature set {feature_set(node)}" if shown else ""


def feature_set(node: Node) -> str:
    """The feature set that the node's controller reported; nodes older than 3.15.1 report none."""
    return node.attributes.get("#feature-set", "<3.15.1")


def mixed_versions(cluster: Cluster) -> bool:
    """Whether the online cluster nodes have different feature sets."""
    found = {feature_set(node) for node in cluster.nodes if node.online and node.kind is NodeKind.CLUSTER}
    return len(found) > 1
