"""The text output of crm_mon in Pacemaker 1.1 format."""

from collections.abc import Iterator

from hasim.simulator.tools.pacemaker.crm_mon import status_report
from hasim.simulator.tools.pacemaker.crm_mon.fencing_history import (
    format_legacy_failed_fencing,
    format_legacy_fencing_history,
)
from hasim.simulator.tools.pacemaker.status_format.bans_and_tickets import format_bans, format_tickets
from hasim.simulator.tools.pacemaker.status_format.counts import format_node_count, format_resource_count
from hasim.simulator.tools.pacemaker.status_format.failures import format_failure, list_failures
from hasim.simulator.tools.pacemaker.status_format.list_entry import ListEntry, render_entries
from hasim.simulator.tools.pacemaker.status_format.nodes import build_node_entries
from hasim.simulator.tools.pacemaker.status_format.operation_history import (
    build_migration_summary,
    build_operation_entries,
)
from hasim.simulator.tools.pacemaker.status_format.resources import build_resource_entries


def render_legacy_text(report: status_report.StatusReport) -> str:
    """Render the status as text."""
    return "".join(line + "\n" for line in _iter_lines(report))


def _iter_lines(report: status_report.StatusReport) -> Iterator[str]:
    shows = report.screen.has_section
    if shows("stack"):
        yield f"Stack: {report.cluster.options.values.get('cluster-infrastructure', 'unknown')}"
    if shows("dc") or status_report.has_no_dc(report):
        yield f"Current DC: {status_report.format_dc(report)}"
    if shows("times"):
        yield from _format_times(report)
    if shows("counts"):
        yield from ("", format_node_count(report.cluster), format_resource_count(report.counts, report.style))
    if shows("maint-mode"):
        yield from status_report.format_management_warning(report.cluster)
    if shows("nodes"):
        yield from ("", *_format_nodes(report))
    if shows("resources"):
        yield from _format_resources(report)
    if shows("attributes"):
        yield from _format_tree("Node Attributes", status_report.build_attribute_tree(report), "    + ")
    if shows("operations"):
        yield from _format_tree(
            "Operations", build_operation_entries(report.cluster, report.style, report.calendar), "   "
        )
    elif shows("failcounts"):
        yield from _format_tree(
            "Migration Summary", build_migration_summary(report.cluster, report.style, report.calendar), "   "
        )
    if shows("failures"):
        yield from _format_failures(report)
    yield from format_legacy_failed_fencing(report)
    if shows("tickets"):
        yield from _format_list("Tickets", format_tickets(report.cluster, report.calendar, report.style))
    if shows("bans"):
        bans = format_bans(report.cluster, report.style, report.screen.ban_prefix)
        yield from _format_list("Negative Location Constraints", bans)
    yield from format_legacy_fencing_history(report)


def _format_times(report: status_report.StatusReport) -> list[str]:
    updated, change = f"Last updated: {report.calendar(report.now)}", status_report.format_last_change(report.cluster)
    known = any(report.cluster.cib.root.get(name) for name in ("update-user", "update-client", "update-origin"))
    return [updated, f"Last change: {change}"] if known else [f"{updated}\t\tLast change: {change}"]


def _format_nodes(report: status_report.StatusReport) -> Iterator[str]:
    if not report.style.by_node:
        for entry in build_node_entries(report.cluster, report.style):
            yield entry.text
        return
    for entry in status_report.build_node_tree(report):
        yield entry.text
        yield from (f"\t{below.text}" for below in entry.below)


def _format_resources(report: status_report.StatusReport) -> list[str]:
    style = report.style
    if style.by_node and not style.inactive:
        return []
    lines = render_entries(build_resource_entries(report.cluster, style), style.dialect)
    if style.by_node:
        title = "Inactive resources"
    elif style.inactive:
        title = "Full list of resources"
    else:
        title = "Active resources"
    return ["", f"{title}:", "", *lines] if lines else ["", status_report.format_no_resources(style), ""]


def _format_tree(title: str, entries: list[ListEntry], indent: str) -> Iterator[str]:
    yield from ("", f"{title}:")
    for entry in entries:
        yield f"* {entry.text}:"
        for below in entry.below:
            yield indent + below.text
            yield from (f"    + {operation.text}" for operation in below.below)


def _format_failures(report: status_report.StatusReport) -> list[str]:
    failures = list_failures(report.cluster, report.style)
    lines = []
    for failure in failures:
        first, *more = format_failure(failure, report.style, report.calendar)
        lines += [f"* {first}", *more]
    return ["", "Failed Resource Actions:", *lines] if lines else []


def _format_list(title: str, lines: list[str]) -> list[str]:
    return ["", f"{title}:", *(f" {line}" for line in lines)] if lines else []
