"""The text output of crm_mon in the form of Pacemaker 1.1."""

from __future__ import annotations

from collections.abc import Iterator

from hasim.tools.crm_mon.fencing_history import format_legacy_failed_fencing, format_legacy_fencing_history
from hasim.tools.crm_mon.status_report import (
    StatusReport,
    build_attribute_tree,
    build_node_tree,
    format_dc,
    format_last_change,
    format_management_warning,
    format_no_resources,
    has_no_dc,
)
from hasim.tools.status_format.bans_and_tickets import format_bans, format_tickets
from hasim.tools.status_format.counts import format_node_count, format_resource_count
from hasim.tools.status_format.failures import format_failure, list_failures
from hasim.tools.status_format.list_entry import ListEntry, render_entries
from hasim.tools.status_format.nodes import build_node_entries
from hasim.tools.status_format.operation_history import build_migration_summary, build_operation_entries
from hasim.tools.status_format.resources import build_resource_entries

__all__ = ["render_legacy_text"]


def render_legacy_text(page: StatusReport) -> str:
    """Render the status as text."""
    return "".join(line + "\n" for line in _iter_lines(page))


def _iter_lines(page: StatusReport) -> Iterator[str]:
    shows = page.screen.has_section
    if shows("stack"):
        yield f"Stack: {page.cluster.options.values.get('cluster-infrastructure', 'unknown')}"
    if shows("dc") or has_no_dc(page):
        yield f"Current DC: {format_dc(page)}"
    if shows("times"):
        yield from _format_times(page)
    if shows("counts"):
        yield from ("", format_node_count(page.cluster), format_resource_count(page.counts, page.style))
    if shows("maint-mode"):
        yield from format_management_warning(page.cluster)
    if shows("nodes"):
        yield from ("", *_format_nodes(page))
    if shows("resources"):
        yield from _format_resources(page)
    if shows("attributes"):
        yield from _format_tree("Node Attributes", build_attribute_tree(page), "    + ")
    if shows("operations"):
        yield from _format_tree("Operations", build_operation_entries(page.cluster, page.style, page.calendar), "   ")
    elif shows("failcounts"):
        yield from _format_tree(
            "Migration Summary", build_migration_summary(page.cluster, page.style, page.calendar), "   "
        )
    if shows("failures"):
        yield from _format_failures(page)
    yield from format_legacy_failed_fencing(page)
    if shows("tickets"):
        yield from _format_list("Tickets", format_tickets(page.cluster, page.calendar, page.style))
    if shows("bans"):
        bans = format_bans(page.cluster, page.style, page.screen.ban_prefix)
        yield from _format_list("Negative Location Constraints", bans)
    yield from format_legacy_fencing_history(page)


def _format_times(page: StatusReport) -> list[str]:
    updated, change = f"Last updated: {page.calendar(page.now)}", format_last_change(page.cluster)
    known = any(page.cluster.cib.root.get(name) for name in ("update-user", "update-client", "update-origin"))
    return [updated, f"Last change: {change}"] if known else [f"{updated}\t\tLast change: {change}"]


def _format_nodes(page: StatusReport) -> Iterator[str]:
    if not page.style.by_node:
        for entry in build_node_entries(page.cluster, page.style):
            yield entry.text
        return
    for entry in build_node_tree(page):
        yield entry.text
        yield from (f"\t{below.text}" for below in entry.below)


def _format_resources(page: StatusReport) -> list[str]:
    style = page.style
    if style.by_node and not style.inactive:
        return []
    lines = render_entries(build_resource_entries(page.cluster, style), style.dialect)
    title = (
        "Inactive resources" if style.by_node else "Full list of resources" if style.inactive else "Active resources"
    )
    return ["", f"{title}:", "", *lines] if lines else ["", format_no_resources(style), ""]


def _format_tree(title: str, entries: list[ListEntry], indent: str) -> Iterator[str]:
    yield from ("", f"{title}:")
    for entry in entries:
        yield f"* {entry.text}:"
        for below in entry.below:
            yield indent + below.text
            yield from (f"    + {operation.text}" for operation in below.below)


def _format_failures(page: StatusReport) -> list[str]:
    failures = list_failures(page.cluster, page.style)
    lines = []
    for failure in failures:
        first, *more = format_failure(failure, page.style, page.calendar)
        lines += [f"* {first}", *more]
    return ["", "Failed Resource Actions:", *lines] if lines else []


def _format_list(title: str, lines: list[str]) -> list[str]:
    return ["", f"{title}:", *(f" {line}" for line in lines)] if lines else []
