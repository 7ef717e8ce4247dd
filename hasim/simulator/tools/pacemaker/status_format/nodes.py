"""The list of nodes with their states, and the list of node attributes."""

from collections.abc import Iterator

from hasim.core.cib import INFINITY
from hasim.core.cib.score import parse_score
from hasim.core.scheduler.model import Node, NodeKind, Primitive, WorkingSet
from hasim.core.scheduler.resource_attributes import get_parameters
from hasim.simulator.tools.pacemaker.status_format.display_options import DisplayOptions
from hasim.simulator.tools.pacemaker.status_format.list_entry import ListEntry

_PREFIX = {NodeKind.CLUSTER: "", NodeKind.REMOTE: "Remote", NodeKind.GUEST: "Guest"}
_LISTS = (
    ("Online", NodeKind.CLUSTER, True),
    ("OFFLINE", NodeKind.CLUSTER, False),
    ("RemoteOnline", NodeKind.REMOTE, True),
    ("RemoteOFFLINE", NodeKind.REMOTE, False),
    ("GuestOnline", NodeKind.GUEST, True),
)


def build_node_entries(cluster: WorkingSet, style: DisplayOptions) -> list[ListEntry]:
    """Return the node list. Nodes in an unusual state get their own line, and the others are grouped by state."""
    shown = [node for node in cluster.nodes if style.is_node_visible(node.name)]
    single = [
        ListEntry(format_node_line(node, cluster, style)) for node in shown if _needs_own_line(node, cluster, style)
    ]
    grouped = [node for node in shown if not _needs_own_line(node, cluster, style)]
    return single + [
        entry for title, kind, online in _LISTS for entry in _get_group_label(grouped, title, kind, online, style)
    ]


def _get_group_label(
    nodes: list[Node], title: str, kind: NodeKind, online: bool, style: DisplayOptions
) -> list[ListEntry]:
    names = [format_node_name(node, style) for node in nodes if node.kind is kind and node.online is online]
    return [ListEntry(f"{title}: [ {' '.join(names)} ]")] if names else []


def _needs_own_line(node: Node, cluster: WorkingSet, style: DisplayOptions) -> bool:
    unusual = node.unclean or node.pending or node.standby or node.maintenance
    unusual = unusual or (node.standby_on_fail and node.online)
    if style.dialect.uses_legacy_status_format:
        return unusual or style.by_node
    return unusual or style.by_node or style.detail or get_node_health(node, cluster) <= 0


def get_node_health(node: Node, cluster: WorkingSet) -> int:
    """Return the node's worst health attribute: 1 for green (or none), 0 for yellow, -1 for red.

    Always 1 if no node-health-strategy is set.
    """
    if cluster.options.health_strategy == "none":
        return 1
    values = [value for name, value in node.attributes.items() if name.startswith("#health")]
    return min((_get_health_sign(value) for value in values), default=1)


def _get_health_sign(value: str) -> int:
    """Return the sign of a health value. A numeric score is red if it is -INFINITY, and green otherwise."""
    colors = {"red": -1, "yellow": 0, "green": 1}
    if value.lower() in colors:
        return colors[value.lower()]
    return -1 if parse_score(value) <= -INFINITY else 1


def format_node_status(node: Node) -> str:
    """Return the text for a node's state, which is shown after its name."""
    if node.unclean:
        if node.online:
            return "UNCLEAN (online)"
        return "UNCLEAN (pending)" if node.pending else "UNCLEAN (offline)"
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


def format_node_name(node: Node, style: DisplayOptions) -> str:
    """Format a node's name. With details, the node ID and a guest node's host are included."""
    if not style.detail:
        return node.name
    name = node.name
    if node.kind is NodeKind.GUEST and node.launcher is not None:
        host = node.launcher.current_node
        name += f"@{host.name if host is not None else ''}"
    return f"{name} ({node.id})" if node.id != node.name else name


def format_node_heading(node: Node, style: DisplayOptions) -> str:
    """Format a node's section heading as `Node: node1`, or as `Node node1` in Pacemaker 1.1."""
    return f"Node{'' if style.dialect.uses_legacy_status_format else ':'} {format_node_name(node, style)}"


def format_node_line(node: Node, cluster: WorkingSet, style: DisplayOptions) -> str:
    """Format a node's name and state, adding its health if not green and its feature set if details are shown."""
    status = format_node_status(node)
    if not style.dialect.uses_legacy_status_format:
        health = get_node_health(node, cluster)
        if health <= 0:
            status += " (health is RED)" if health < 0 else " (health is YELLOW)"
        status += format_feature_set(node, style)
    return f"{_PREFIX[node.kind]}Node {format_node_name(node, style)}: {status}"


def format_feature_set(node: Node, style: DisplayOptions) -> str:
    """Return the feature set label of an online cluster node, or an empty string if details are not shown."""
    shown = style.detail and node.kind is NodeKind.CLUSTER and node.online
    return f", feature set {get_node_feature_set(node)}" if shown else ""


def get_node_feature_set(node: Node) -> str:
    """Return the feature set that the node's controller reported. Feature sets before 3.15.1 are not reported."""
    return node.attributes.get("#feature-set", "<3.15.1")


def has_mixed_versions(cluster: WorkingSet) -> bool:
    """Return whether the online cluster nodes have different feature sets."""
    versions = {get_node_feature_set(node) for node in cluster.nodes if node.online and node.kind is NodeKind.CLUSTER}
    return len(versions) > 1


_HIDDEN = ("shutdown", "terminate", "standby", "fail-count", "last-failure", "probe_complete", "#")
_HIDDEN_SINCE_2 = ("shutdown", "terminate", "standby", "fail-count", "last-failure", "#")


def list_attribute_nodes(cluster: WorkingSet, style: DisplayOptions) -> list[Node]:
    """Return the online nodes for the attribute list. Pacemaker 2.0 and later omit nodes without attributes."""
    online = [node for node in cluster.nodes if node.online and style.is_node_visible(node.name)]
    return [node for node in online if style.dialect.uses_legacy_status_format or list_visible_attributes(node, style)]


def list_visible_attributes(node: Node, style: DisplayOptions) -> list[tuple[str, str]]:
    """Return the attributes of a node, sorted by name, without internal ones such as fail counts."""
    hidden = _HIDDEN if style.dialect.uses_legacy_status_format else _HIDDEN_SINCE_2
    return sorted((name, value) for name, value in node.attributes.items() if not name.startswith(hidden))


def format_attributes(node: Node, style: DisplayOptions) -> list[str]:
    """Return one line per attribute, with name and value in columns."""
    pairs = list_visible_attributes(node, style)
    return [f"{_pad(name, 32)}\t: {_pad(value, 10)}{_format_connectivity(name, value, node)}" for name, value in pairs]


def _pad(text: str, width: int) -> str:
    """Pad text with spaces to a width measured in bytes, as the real tools do."""
    return text + " " * (width - len(text.encode()))


def _format_connectivity(name: str, value: str, node: Node) -> str:
    expected = compute_expected_score(name, node)
    if expected is None:
        return ""
    score = parse_leading_int(value)
    if score <= 0:
        return "\t: Connectivity is lost"
    return f"\t: Connectivity is degraded (Expected={expected})" if score < expected else ""


def compute_expected_score(name: str, node: Node) -> int | None:
    """Return a ping attribute's value when all hosts respond, or None if no ping resource on the node sets it."""
    for resource in _iter_primitives(node):
        if resource.type.lower() in ("ping", "pingd"):
            values = get_parameters(resource, node)
            if values.get("name", "pingd") == name:
                hosts = values.get("host_list", "").split()
                return len(hosts) * parse_leading_int(values.get("multiplier", "1"))
    return None


def _iter_primitives(node: Node) -> Iterator[Primitive]:
    for resource in node.running:
        yield from resource.leaves()


def parse_leading_int(text: str) -> int:
    """Return the integer at the beginning of a string, or 0 if there is none."""
    digits = text.strip()
    end = 1 if digits[:1] in ("-", "+") else 0
    while end < len(digits) and digits[end].isdecimal():
        end += 1
    return int(digits[:end]) if any(character.isdecimal() for character in digits[:end]) else 0
