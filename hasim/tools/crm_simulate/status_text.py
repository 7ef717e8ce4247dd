"""The status of the cluster as text, as ``crm_simulate`` of Pacemaker 3.0 prints it."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass

from hasim.cib import Dialect
from hasim.pacemaker.scheduler.cluster import WorkingSet
from hasim.tools.status_format import (
    DisplayOptions,
    ListEntry,
    build_node_entries,
    build_resource_entries,
    render_entries,
)
from hasim.tools.status_format.failures import format_failure, list_failures
from hasim.tools.status_format.node_attributes import format_attributes, list_attribute_nodes
from hasim.tools.status_format.operation_history import build_migration_summary


@dataclass(frozen=True, slots=True)
class StatusSections:
    """The optional parts of the status."""

    pending: bool = True
    """Pending operations."""
    attributes: bool = False
    failures: bool = False
    """Fail counts and failed operations."""


def format_status(cluster: WorkingSet, shown: StatusSections, calendar: Callable[[float], str]) -> Sequence[str]:
    """Return the lines below the title; `calendar` turns epoch seconds into text."""
    style = DisplayOptions(Dialect.V3_0, inactive=True, pending=shown.pending)
    lines: list[str] = []
    if cluster.nodes:
        lines += _format_section("Node List", build_node_entries(cluster, style))
        lines.append("")
    lines += _format_section(
        "Full List of Resources", build_resource_entries(cluster, style) or [ListEntry("No resources")]
    )
    if shown.attributes:
        nodes = list_attribute_nodes(cluster, style)
        entries = [
            ListEntry(
                f"Node: {node.name}", tuple(ListEntry(line) for line in format_attributes(node, style)), heading=True
            )
            for node in nodes
        ]
        lines += ["", *_format_section("Node Attributes", entries)] if entries else []
    if shown.failures:
        counts = build_migration_summary(cluster, style, calendar)
        lines += ["", *_format_section("Migration Summary", counts)] if counts else []
        detailed = DisplayOptions(Dialect.V3_0, inactive=True, detail=True)
        listed = list_failures(cluster, style)
        failed = [ListEntry(line) for entry in listed for line in format_failure(entry, detailed, calendar)]
        lines += ["", *_format_section("Failed Resource Actions", failed)] if failed else []
    return lines


def _format_section(title: str, entries: Sequence[ListEntry]) -> list[str]:
    return [f"  * {title}:", *render_entries(entries, Dialect.V3_0, depth=1)]
