"""The XML output of crm_mon."""

from collections.abc import Callable, Iterator

from hasim.core.cib import Element, HistoryEntry
from hasim.core.cib.duration import parse_duration
from hasim.core.cib.value_parsing import parse_integer
from hasim.core.cib.xml import escape_like_pacemaker
from hasim.core.failcount import FailCount, get_fail_count
from hasim.core.scheduler.model import FailedOperation, Node, Primitive
from hasim.simulator.tools.common.xml_output import format_boolean
from hasim.simulator.tools.pacemaker.crm_mon.status_report import StatusReport, get_unique_value, has_no_dc
from hasim.simulator.tools.pacemaker.fencing_history import build_fencing_elements
from hasim.simulator.tools.pacemaker.status_format.bans_and_tickets import get_grant_time, list_bans, sort_tickets
from hasim.simulator.tools.pacemaker.status_format.failures import get_recorded_value, list_failures
from hasim.simulator.tools.pacemaker.status_format.labels import (
    RECORDED_TASK,
    describe_agent_exit,
    describe_execution_status,
    get_recorded_rc,
    get_recorded_task,
)
from hasim.simulator.tools.pacemaker.status_format.nodes import (
    compute_expected_score,
    has_mixed_versions,
    list_attribute_nodes,
    list_visible_attributes,
)
from hasim.simulator.tools.pacemaker.status_format.operation_history import (
    get_last_change,
    has_history,
    list_history_nodes,
    list_operations,
    list_resource_histories,
)
from hasim.simulator.tools.pacemaker.status_format.resources import list_visible_resources
from hasim.simulator.tools.pacemaker.status_format.xml import build_node_element, build_resource_element


def build_sections(report: StatusReport) -> list[Element]:
    """Return the content of the document: one element per section."""
    return [element for make in _SECTIONS if (element := make(report)) is not None]


def _build_summary(report: StatusReport) -> Element | None:
    shows, cluster = report.screen.has_section, report.cluster
    elements = []
    if shows("stack"):
        elements.append(Element("stack", {"type": get_unique_value(cluster, "cluster-infrastructure") or "unknown"}))
    if shows("dc") or has_no_dc(report):
        elements.append(_build_dc(report))
    if shows("times") and not report.quiet:
        elements += _build_times(report)
    if shows("counts"):
        counts = report.counts
        elements.append(Element("nodes_configured", {"number": str(len(cluster.nodes))}))
        attributes = {"number": counts.instances, "disabled": counts.disabled, "blocked": counts.blocked}
        elements.append(Element("resources_configured", {name: str(value) for name, value in attributes.items()}))
    if shows("options"):
        elements.append(_build_options(report))
    return Element("summary", {}, tuple(elements)) if elements else None


def _build_dc(report: StatusReport) -> Element:
    dc = next((node for node in report.cluster.nodes if node.is_dc), None)
    if dc is None:
        return Element("current_dc", {"present": "false"})
    attributes = {
        "present": "true",
        "version": get_unique_value(report.cluster, "dc-version"),
        "name": dc.name,
        "id": dc.id,
        "with_quorum": format_boolean(report.cluster.quorate),
        "mixed_version": format_boolean(has_mixed_versions(report.cluster)),
    }
    return Element("current_dc", attributes)


def _build_times(report: StatusReport) -> Iterator[Element]:
    root = report.cluster.cib.root
    yield Element("last_update", {"time": report.calendar(report.now)})
    names = (("time", "cib-last-written"), ("user", "update-user"), ("client", "update-client"))
    attributes = {name: root.get(source) or "" for name, source in (*names, ("origin", "update-origin"))}
    yield Element("last_change", attributes)


def _build_options(report: StatusReport) -> Element:
    options = report.cluster.options
    policy = {"fence": "suicide"}.get(options.no_quorum_policy, options.no_quorum_policy)
    attributes = {
        "stonith-enabled": format_boolean(options.fencing_enabled),
        "symmetric-cluster": format_boolean(options.symmetric),
        "no-quorum-policy": policy,
        "maintenance-mode": format_boolean(options.maintenance_mode),
        "stop-all-resources": format_boolean(options.stop_all_resources),
        "stonith-timeout-ms": _format_milliseconds(report, "stonith-timeout", "60s"),
        "priority-fencing-delay-ms": _format_milliseconds(report, "priority-fencing-delay", "0"),
    }
    return Element("cluster_options", attributes)


def _format_milliseconds(report: StatusReport, option: str, default: str) -> str:
    return str(parse_duration(report.cluster.options.values.get(option, default)))


def _build_nodes(report: StatusReport) -> Element | None:
    if not report.screen.has_section("nodes"):
        return None
    shown = (node for node in report.cluster.nodes if report.style.is_node_visible(node.name))
    return Element("nodes", {}, tuple(build_node_element(node, report.cluster, report.style) for node in shown))


def _build_resources(report: StatusReport) -> Element | None:
    if not report.screen.has_section("resources"):
        return None
    shown = list_visible_resources(report.cluster, report.style)
    elements = (build_resource_element(resource, report.style) for resource in shown)
    return Element("resources", {}, tuple(element for element in elements if element is not None)) if shown else None


def _build_attributes(report: StatusReport) -> Element | None:
    if not report.screen.has_section("attributes"):
        return None
    elements = []
    for node in list_attribute_nodes(report.cluster, report.style):
        below = tuple(
            _build_attribute(name, value, node) for name, value in list_visible_attributes(node, report.style)
        )
        elements.append(Element("node", {"name": node.name}, below))
    return Element("node_attributes", {}, tuple(elements)) if elements else None


def _build_attribute(name: str, value: str, node: Node) -> Element:
    expected = compute_expected_score(name, node)
    more = {"expected": str(expected)} if expected is not None else {}
    return Element("attribute", {"name": name, "value": value, **more})


def _build_history(report: StatusReport) -> Element | None:
    shows = report.screen.has_section
    if not shows("operations") and not shows("failcounts"):
        return None
    elements = []
    for node in list_history_nodes(report.cluster, report.style):
        below = tuple(_build_resource_histories(node, report))
        if below:
            elements.append(Element("node", {"name": node.name}, below))
    return Element("node_history", {}, tuple(elements)) if has_history(report.cluster, report.style) else None


def _build_resource_histories(node: Node, report: StatusReport) -> Iterator[Element]:
    operations = report.screen.has_section("operations")
    for name, resource, history in list_resource_histories(node, report.cluster, report.style):
        counted = get_fail_count(resource, node, effective=False) if isinstance(resource, Primitive) else FailCount()
        listed = list_operations(history) if operations else []
        if not listed if operations else not counted.count:
            continue
        attributes = {
            "id": resource.name if operations else name,
            "orphan": "false",
            "migration-threshold": str(resource.migration_threshold),
        }
        if counted.count > 0:
            attributes["fail-count"] = str(counted.count)
            if counted.last > 0:
                attributes["last-failure"] = report.calendar(counted.last)
        below = tuple(_build_operation(*item, report) for item in listed)
        yield Element("resource_history", attributes, below)


def _build_operation(operation: HistoryEntry, entry: Element, report: StatusReport) -> Element:
    rc = get_recorded_rc(operation)
    attributes = {
        "call": entry.get("call-id") or "",
        "task": get_recorded_task(operation),
        "rc": str(rc),
        "rc_text": describe_agent_exit(rc, report.style.dialect),
    }
    if operation.interval_ms > 0:
        attributes["interval"] = f"{operation.interval_ms}ms"
    if get_last_change(entry) > 0:
        attributes["last-rc-change"] = report.calendar(get_last_change(entry))
    times = ("exec-time", "queue-time")
    attributes |= {name: f"{entry.get(name)}ms" for name in times if name in entry.attributes}
    return Element("operation_history", attributes)


def _build_failures(report: StatusReport) -> Element | None:
    if not report.screen.has_section("failures"):
        return None
    elements = []
    for failure in list_failures(report.cluster, report.style):
        operation = failure.operation
        key = {"op_key": operation.operation_key} if operation.operation_key else {"id": operation.id}
        attributes = {
            **key,
            "node": failure.node.name,
            "exitstatus": describe_agent_exit(max(operation.rc, 0), report.style.dialect),
            "exitreason": _get_exit_reason(failure),
            "exitcode": str(max(operation.rc, 0)),
            "call": get_recorded_value(failure, "call-id") or "",
            "status": describe_execution_status(max(operation.status, 0), report.style.dialect),
        }
        changed = parse_integer(get_recorded_value(failure, "last-rc-change")) or 0
        if changed > 0:
            attributes["last-rc-change"] = report.date(changed)
            times = (
                ("queued", get_recorded_value(failure, "queue-time")),
                ("exec", get_recorded_value(failure, "exec-time")),
            )
            attributes |= {name: value for name, value in times if value is not None}
            task = operation.other.get(RECORDED_TASK, operation.operation)
            attributes |= {"interval": str(operation.interval_ms), "task": task}
        elements.append(Element("failure", attributes))
    return Element("failures", {}, tuple(elements)) if elements else None


def _get_exit_reason(failure: FailedOperation) -> str:
    """Return the exit reason of a failure, escaped twice as in the real tool."""
    reason = get_recorded_value(failure, "exit-reason")
    return "none" if reason is None else escape_like_pacemaker(reason)


def _build_fencing(report: StatusReport) -> Element | None:
    shows = report.screen.has_section
    if not any(shows(f"fencing-{category}") for category in ("failed", "pending", "succeeded")):
        return None
    elements = build_fencing_elements(report.fencing)
    included = report.launcher and not report.style.dialect.omits_empty_fencing_history
    return Element("fence_history", {"status": "0"}, tuple(elements)) if included or elements else None


def _build_tickets(report: StatusReport) -> Element | None:
    if not report.screen.has_section("tickets"):
        return None
    elements = []
    for ticket in sort_tickets(report.cluster):
        status = "granted" if ticket.granted else "revoked"
        attributes = {"id": ticket.id, "status": status, "standby": format_boolean(ticket.standby)}
        granted = get_grant_time(ticket.attributes)
        if granted >= 0:
            attributes["last-granted"] = report.calendar(granted)
        elements.append(Element("ticket", attributes))
    return Element("tickets", {}, tuple(elements)) if elements else None


def _build_bans(report: StatusReport) -> Element | None:
    if not report.screen.has_section("bans"):
        return None
    elements = []
    for ban in list_bans(report.cluster, report.style, report.screen.ban_prefix):
        promoted = format_boolean(ban.promoted)
        names = {"promoted-only": promoted, "master_only": promoted}
        attributes = {"id": ban.id, "resource": ban.resource, "node": ban.node.name, "weight": str(ban.score), **names}
        elements.append(Element("ban", attributes))
    return Element("bans", {}, tuple(elements)) if elements else None


_SECTIONS: tuple[Callable[[StatusReport], Element | None], ...] = (
    _build_summary,
    _build_nodes,
    _build_resources,
    _build_attributes,
    _build_history,
    _build_failures,
    _build_fencing,
    _build_tickets,
    _build_bans,
)
