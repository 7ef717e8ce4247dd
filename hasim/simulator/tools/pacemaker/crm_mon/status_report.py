"""The data for one crm_mon report (`StatusReport`), and helpers shared by the output formats."""

from collections.abc import Callable
from dataclasses import dataclass, field, replace

from hasim.core.cib import Dialect
from hasim.core.scheduler.model import Node, WorkingSet
from hasim.simulator.tools.pacemaker.crm_mon.options import MonitorOptions
from hasim.simulator.tools.pacemaker.fencing_history import FencingHistory
from hasim.simulator.tools.pacemaker.status_format.counts import ResourceCounts
from hasim.simulator.tools.pacemaker.status_format.display_options import DisplayOptions
from hasim.simulator.tools.pacemaker.status_format.list_entry import ListEntry
from hasim.simulator.tools.pacemaker.status_format.nodes import (
    build_node_entries,
    format_attributes,
    format_node_heading,
    format_node_line,
    format_node_name,
    has_mixed_versions,
    list_attribute_nodes,
)
from hasim.simulator.tools.pacemaker.status_format.resources import build_node_resource_entries

Clock = Callable[[float], str]


@dataclass(frozen=True, slots=True)
class StatusReport:
    """The data from which crm_mon renders one status report."""

    cluster: WorkingSet
    screen: MonitorOptions
    style: DisplayOptions
    calendar: Clock
    date: Clock
    now: float
    node: str = ""
    """The name of the node on which crm_mon runs."""
    launcher: str = ""
    """The state that the local pacemakerd reports; empty if there is no live cluster."""
    fencing: FencingHistory = field(default_factory=FencingHistory)

    counts: ResourceCounts = field(default_factory=lambda: ResourceCounts(0, 0, 0))
    """The resource instance counts. They are computed before unpacking constraints, which can block resources."""
    quiet: bool = False
    checked: str = ""
    """The time at which pacemakerd reported its state, or an empty string if the dialect omits it."""


def format_dc(report: StatusReport) -> str:
    """Format the DC's name and version, and the quorum state of its partition."""
    dc = next((node for node in report.cluster.nodes if node.is_dc), None)
    if dc is None:
        return "NONE"
    version = get_unique_value(report.cluster, "dc-version") or "unknown"
    mixed = (
        "MIXED-VERSION "
        if not report.style.dialect.uses_legacy_status_format and has_mixed_versions(report.cluster)
        else ""
    )
    quorum = "with quorum" if report.cluster.quorate else "WITHOUT quorum"
    return f"{format_node_name(dc, report.style)} (version {version}) - {mixed}partition {quorum}"


def format_pacemakerd_status(state: str, checked: str) -> str:
    """Format the pacemakerd status line, which Pacemaker 2.1.5 prints first on a live cluster."""
    return f"Status of pacemakerd: '{state}' (last updated {checked})"


def get_unique_value(cluster: WorkingSet, name: str) -> str:
    """Return the value of the named nvpair if it occurs exactly once in the CIB, or an empty string otherwise."""
    pairs = [element for element in cluster.cib.root.walk() if element.tag == "nvpair" and element.get("name") == name]
    return pairs[0].get("value", "") or "" if len(pairs) == 1 else ""


def has_no_dc(report: StatusReport) -> bool:
    """Return whether the cluster has no DC. crm_mon reports this even if the DC section is not selected."""
    return not any(node.is_dc for node in report.cluster.nodes)


def format_last_change(cluster: WorkingSet) -> str:
    """Format the time, user, client, and node of the last configuration change, omitting any that are not recorded."""
    root = cluster.cib.root
    words = (("by", "update-user"), ("via", "update-client"), ("on", "update-origin"))
    more = [f" {word} {value}" for word, name in words if (value := root.get(name)) is not None]
    return (root.get("cib-last-written") or "") + "".join(more)


def format_management_warning(cluster: WorkingSet) -> list[str]:
    """Return the warning about maintenance mode or stop-all-resources, or an empty list if neither is set."""
    if cluster.options.maintenance_mode:
        return [
            "",
            "              *** Resource management is DISABLED ***",
            "  The cluster will not attempt to start, stop or recover services",
        ]
    if cluster.options.stop_all_resources:
        return ["", "    *** Resource management is DISABLED ***", "  The cluster will keep all resources stopped"]
    return []


def build_node_tree(report: StatusReport) -> list[ListEntry]:
    """Return the entries of the node list. If the output is grouped by node, each entry includes its resources."""
    if not report.style.by_node:
        return build_node_entries(report.cluster, report.style)
    shown = (node for node in report.cluster.nodes if report.style.is_node_visible(node.name))
    return [entry for node in shown if (entry := _add_resources(node, report)) is not None]


def _add_resources(node: Node, report: StatusReport) -> ListEntry | None:
    running = tuple(build_node_resource_entries(node, report.style))
    if report.style.brief and not node.running and not report.style.dialect.uses_legacy_status_format:
        return None
    below = (
        running if report.style.dialect.uses_legacy_status_format else (ListEntry("Resources", running, heading=True),)
    )
    return ListEntry(format_node_line(node, report.cluster, report.style), below, heading=True)


def format_no_resources(style: DisplayOptions) -> str:
    """Return the text for an empty resource list."""
    if style.by_node:
        which = "inactive "
    elif style.inactive:
        which = ""
    else:
        which = "active "
    return f"No {which}resources"


def build_attribute_tree(report: StatusReport) -> list[ListEntry]:
    """Return one entry per node, with the node's attributes as child entries."""
    nodes = list_attribute_nodes(report.cluster, report.style)
    lines = {node: format_attributes(node, report.style) for node in nodes}
    return [
        ListEntry(format_node_heading(node, report.style), tuple(map(ListEntry, lines[node])), heading=True)
        for node in nodes
    ]


def make_display_options(screen: MonitorOptions, dialect: Dialect, cluster: WorkingSet) -> DisplayOptions:
    """Derive the display options from the command line."""
    parsed = screen.parsed
    style = DisplayOptions(
        dialect,
        inactive="inactive" in parsed or screen.form == "xml",
        by_node="by-node" in parsed,
        brief="brief" in parsed,
        detail="detail" in parsed or screen.form == "xml",
        timing="timing" in parsed,
        pending=dialect.records_pending or "pending" in parsed,
    )
    if parsed.get("node", "*") not in ("", "*"):
        style = replace(style, nodes=_select_nodes(parsed.get("node"), cluster))
    if parsed.get("resource"):
        style = replace(style, resources=_select_resources(parsed.get("resource"), cluster))
    return style


def _select_nodes(name: str, cluster: WorkingSet) -> frozenset[str]:
    """Return the node names that --node selects, given a node name or a tag."""
    if any(node.name == name for node in cluster.nodes):
        return frozenset([name])
    return frozenset([name, *(node.name for node in cluster.nodes if node.id in cluster.tags.get(name, ()))])


def _select_resources(name: str, cluster: WorkingSet) -> frozenset[str]:
    """Return the IDs that --resource selects by ID or tag. A match on a unique resource selects only that one."""
    parts = [part for top in cluster.resources for part in top.walk()]
    match = next((part for part in parts if name in (part.id, part.configured_id)), None)
    return frozenset([match.id]) if match is not None and match.unique else _list_tagged(name, cluster)


def _list_tagged(name: str, cluster: WorkingSet) -> frozenset[str]:
    return frozenset([name, *cluster.tags.get(name, ())])
