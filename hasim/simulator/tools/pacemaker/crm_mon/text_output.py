"""The text output of crm_mon for Pacemaker 2.1 and later, and the one-line status for monitoring systems (-s)."""

from hasim.core.scheduler.model import Node, WorkingSet
from hasim.simulator.tools.pacemaker.crm_mon import status_report
from hasim.simulator.tools.pacemaker.crm_mon.fencing_history import build_failed_fencing, build_fencing_history
from hasim.simulator.tools.pacemaker.status_format.bans_and_tickets import format_bans, format_tickets
from hasim.simulator.tools.pacemaker.status_format.counts import (
    count_resources,
    format_node_count,
    format_resource_count,
)
from hasim.simulator.tools.pacemaker.status_format.display_options import DisplayOptions
from hasim.simulator.tools.pacemaker.status_format.failures import format_failure, list_failures
from hasim.simulator.tools.pacemaker.status_format.list_entry import render_entries
from hasim.simulator.tools.pacemaker.status_format.operation_history import (
    build_migration_summary,
    build_operation_entries,
    has_history,
)
from hasim.simulator.tools.pacemaker.status_format.resources import build_resource_entries


def render_text(report: status_report.StatusReport) -> str:
    """Render the status as text."""
    sections = [section for make in _SECTIONS if (section := make(report)) is not None]
    return "\n".join("".join(line + "\n" for line in lines) for lines in sections)


def _build_section(title: str, lines: list[str]) -> list[str] | None:
    return [f"{title}:", *lines] if lines else None


def _build_items(texts: list[str]) -> list[str]:
    return [f"  * {text}" for text in texts]


def _build_summary(report: status_report.StatusReport) -> list[str] | None:
    shows = report.screen.has_section
    texts = []
    if shows("stack"):
        launcher = (
            f" ({report.launcher})" if report.launcher and report.style.dialect.uses_extended_status_format else ""
        )
        texts.append(
            f"Stack: {status_report.get_unique_value(report.cluster, 'cluster-infrastructure') or 'unknown'}{launcher}"
        )
    if shows("dc") or status_report.has_no_dc(report):
        texts.append(f"Current DC: {status_report.format_dc(report)}")
    if shows("times") and not report.quiet:
        texts += _format_times(report)
    if shows("counts"):
        texts += [format_node_count(report.cluster), format_resource_count(report.counts, report.style)]
    lines = _build_items(texts)
    if shows("options"):
        lines += _build_items(format_cluster_options(report.cluster))
    if shows("maint-mode"):
        lines += status_report.format_management_warning(report.cluster)
    return _build_section("Cluster Summary", lines)


def _format_times(report: status_report.StatusReport) -> list[str]:
    updated = f"Last updated: {report.calendar(report.now)}"
    if report.style.dialect.uses_extended_status_format and report.node:
        updated += f" on {report.node}"
    return [updated, f"Last change:  {status_report.format_last_change(report.cluster)}"]


def format_cluster_options(cluster: WorkingSet) -> list[str]:
    """Return the descriptions of the cluster options."""
    options = cluster.options
    policies = {
        "freeze": "Freeze resources",
        "stop": "Stop ALL resources",
        "demote": "Demote promotable resources and stop all other resources",
        "ignore": "Ignore",
        "fence": "Suicide",
    }
    texts = ["STONITH of failed nodes enabled" if options.fencing_enabled else "STONITH of failed nodes disabled"]
    texts.append("Cluster is symmetric" if options.symmetric else "Cluster is asymmetric")
    texts.append(f"No quorum policy: {policies[options.no_quorum_policy]}")
    return texts


def _build_nodes(report: status_report.StatusReport) -> list[str] | None:
    if not report.screen.has_section("nodes"):
        return None
    lines = render_entries(status_report.build_node_tree(report), report.style.dialect)
    return (
        ["Node List:", *lines]
        if any(report.style.is_node_visible(node.name) for node in report.cluster.nodes)
        else None
    )


def get_resource_title(style: DisplayOptions) -> str:
    """Return the title of the list of resources."""
    if style.by_node:
        return "Inactive Resources"
    return "Full List of Resources" if style.inactive else "Active Resources"


def _build_resources(report: status_report.StatusReport) -> list[str] | None:
    style = report.style
    if not report.screen.has_section("resources") or (style.by_node and not style.inactive):
        return None
    lines = render_entries(build_resource_entries(report.cluster, style), style.dialect)
    return _build_section(get_resource_title(style), lines or [f"  * {status_report.format_no_resources(style)}"])


def _build_attributes(report: status_report.StatusReport) -> list[str] | None:
    if not report.screen.has_section("attributes"):
        return None
    return _build_section(
        "Node Attributes", render_entries(status_report.build_attribute_tree(report), report.style.dialect)
    )


def _build_history(report: status_report.StatusReport) -> list[str] | None:
    dialect = report.style.dialect
    if report.screen.has_section("operations"):
        tree = build_operation_entries(report.cluster, report.style, report.calendar)
        return _build_history_section("Operations", report, render_entries(tree, dialect))
    if report.screen.has_section("failcounts"):
        tree = build_migration_summary(report.cluster, report.style, report.calendar)
        return _build_history_section("Migration Summary", report, render_entries(tree, dialect))
    return None


def _build_history_section(title: str, report: status_report.StatusReport, lines: list[str]) -> list[str] | None:
    return [f"{title}:", *lines] if has_history(report.cluster, report.style) else None


def _build_failures(report: status_report.StatusReport) -> list[str] | None:
    if not report.screen.has_section("failures"):
        return None
    failures = list_failures(report.cluster, report.style)
    texts = [line for failure in failures for line in format_failure(failure, report.style, report.calendar)]
    return _build_section("Failed Resource Actions", _build_items(texts))


def _build_tickets(report: status_report.StatusReport) -> list[str] | None:
    if not report.screen.has_section("tickets"):
        return None
    return _build_section("Tickets", _build_items(format_tickets(report.cluster, report.calendar, report.style)))


def _build_bans(report: status_report.StatusReport) -> list[str] | None:
    if not report.screen.has_section("bans"):
        return None
    return _build_section(
        "Negative Location Constraints",
        _build_items(format_bans(report.cluster, report.style, report.screen.ban_prefix)),
    )


_SECTIONS = (
    _build_summary,
    _build_nodes,
    _build_resources,
    _build_attributes,
    _build_history,
    _build_failures,
    build_failed_fencing,
    _build_tickets,
    _build_bans,
    build_fencing_history,
)


_STATES = ("online", "standby", "maintenance")


def render_one_line(cluster: WorkingSet) -> tuple[str, bool]:
    """Return the one-line status and whether it is a warning."""
    offline = " ".join(f"offline node: {node.name}" for node in cluster.nodes if not node.online)
    warnings = [] if any(node.is_dc for node in cluster.nodes) else ["No DC"]
    warnings += [offline] if offline else []
    if warnings:
        return f"CLUSTER WARN: {', '.join(warnings)}", True
    return f"CLUSTER OK: {', '.join(_format_nodes(cluster))}, {_format_resources(cluster)}", False


def _format_nodes(cluster: WorkingSet) -> list[str]:
    numbers = {state: sum(_get_state(node) == state for node in cluster.nodes) for state in _STATES}
    parts = [f"{numbers['online']} node{_pluralize(numbers['online'])} online"]
    return parts + [f"{n} {state} node{_pluralize(n)}" for state, n in numbers.items() if n and state != "online"]


def _format_resources(cluster: WorkingSet) -> str:
    instances = count_resources(cluster).instances
    return f"{instances} resource instance{_pluralize(instances)} configured"


def _get_state(node: Node) -> str:
    if node.standby:
        return "standby"
    return "maintenance" if node.maintenance else "online"


def _pluralize(number: int) -> str:
    return "" if number == 1 else "s"
