"""The output of crm_mon as HTML (`--output-as=html`), in the form of Pacemaker 2.1.5."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import replace

from hasim.cib import Dialect, Unsupported
from hasim.cib.duration import parse_duration
from hasim.core.scheduler.model import Node
from hasim.tools.html_tree import HtmlElement, make_element, make_span, serialize_html
from hasim.tools.pacemaker.crm_mon.fencing_history import build_failed_fencing, build_fencing_history
from hasim.tools.pacemaker.crm_mon.options import MonitorOptions
from hasim.tools.pacemaker.crm_mon.status_report import (
    StatusReport,
    format_last_change,
    format_no_resources,
    format_pacemakerd_status,
    get_unique_value,
    has_no_dc,
)
from hasim.tools.pacemaker.crm_mon.text_output import format_cluster_options, get_resource_title
from hasim.tools.pacemaker.status_format import nodes
from hasim.tools.pacemaker.status_format.bans_and_tickets import format_bans, format_tickets
from hasim.tools.pacemaker.status_format.counts import format_node_count
from hasim.tools.pacemaker.status_format.failures import format_failure, list_failures
from hasim.tools.pacemaker.status_format.list_entry import ListEntry
from hasim.tools.pacemaker.status_format.operation_history import (
    build_migration_summary,
    build_operation_entries,
    has_history,
)
from hasim.tools.pacemaker.status_format.resources import build_node_resource_entries, build_resource_entries

_MODELLED = (Dialect.V2_1,)

_STYLE = """\
.bold { font-weight: bold }
.online { color: green }
.offline { color: red }
.maint { color: blue }
.standby { color: blue }
.health_red { color: red }
.health_yellow { color: GoldenRod }
.rsc-failed { color: red }
.rsc-failure-ignored { color: DarkGreen }
.rsc-managed { color: blue }
.rsc-multiple { color: orange }
.rsc-ok { color: green }
.warning { color: red; font-weight: bold }"""
"""The style sheet of the page."""


def render_html(report: StatusReport) -> str:
    """Render the HTML page. Raises Unsupported if it would include a fencing history."""
    if build_failed_fencing(report) or build_fencing_history(report):
        raise Unsupported("the fencing history in HTML output", "crm_mon", "")
    body = [make_element("li", format_pacemakerd_status(report.launcher, report.checked))] if report.checked else []
    body += [item for make in _SECTIONS for item in make(report)]
    return wrap_page(report.screen, body, report.style.dialect)


def wrap_page(screen: MonitorOptions, body: Iterable[HtmlElement], dialect: Dialect) -> str:
    """Wrap a body in a page with the requested head. Raises Unsupported except in dialect 2.1."""
    if dialect not in _MODELLED:
        raise Unsupported("crm_mon --output-as=html outside dialect 2.1", "crm_mon", "")
    parsed = screen.parsed
    head = [make_element("title", parsed.get("html-title", "Cluster Status")), make_element("meta", charset="utf-8")]
    if screen.target != "-":
        seconds = str(parse_duration(parsed.get("interval", "5s")) // 1000)
        head.append(HtmlElement("meta", {"http-equiv": "refresh", "content": seconds}))
    head.append(make_element("style", _STYLE))
    if parsed.get("html-stylesheet"):
        head.append(make_element("link", rel="stylesheet", href=parsed.get("html-stylesheet")))
    start = "Content-Type: text/html\n\n" if screen.cgi else ""
    return start + serialize_html(
        make_element("html", make_element("head", *head), make_element("body", *body), lang="en")
    )


def _build_section(title: str, items: Iterable[HtmlElement]) -> list[HtmlElement]:
    return [make_element("h2", title), make_element("ul", *items)]


def _build_optional_section(title: str, items: list[HtmlElement]) -> list[HtmlElement]:
    return _build_section(title, items) if items else []


def _build_text_items(texts: Iterable[str]) -> list[HtmlElement]:
    return [make_element("li", text) for text in texts]


def _build_items(entries: Iterable[ListEntry], colon: str = "") -> list[HtmlElement]:
    """Build list items. Children become a nested list, or siblings if their parent has no text."""
    items = []
    for entry in entries:
        items += [_build_item(entry, colon)] if entry.text else _build_items(entry.below)
    return items


def _build_item(entry: ListEntry, colon: str) -> HtmlElement:
    if not entry.heading and not entry.below:
        return make_element("li", make_span(entry.text, entry.css) if entry.css else entry.text)
    return make_element("li", make_element("h3", entry.text + colon), make_element("ul", *_build_items(entry.below)))


def _build_summary(report: StatusReport) -> list[HtmlElement]:
    shows, items = report.screen.has_section, []
    if shows("stack"):
        items.append(
            _build_labelled_item(
                "Stack", make_span(get_unique_value(report.cluster, "cluster-infrastructure") or "unknown")
            )
        )
    if shows("dc") or has_no_dc(report):
        items.append(_build_labelled_item("Current DC", *_build_dc(report)))
    if shows("times") and not report.quiet:
        items.append(_build_labelled_item("Last updated", make_span(report.calendar(report.now))))
        items.append(_build_labelled_item("Last change", make_span(format_last_change(report.cluster))))
    if shows("counts"):
        items += [
            make_element("li", make_span(format_node_count(report.cluster))),
            make_element("li", *_build_resource_count(report)),
        ]
    options = (
        [*_build_text_items(format_cluster_options(report.cluster)), _build_management(report)]
        if shows("options")
        else []
    )
    return _build_optional_section("Cluster Summary", items) + _build_optional_section("Config Options", options)


def _build_labelled_item(name: str, *values: HtmlElement) -> HtmlElement:
    return make_element("li", make_span(f"{name}: ", "bold"), *values)


def _build_dc(report: StatusReport) -> list[HtmlElement]:
    dc = next((node for node in report.cluster.nodes if node.is_dc), None)
    if dc is None:
        return [make_span("NONE", "warning")]
    version = get_unique_value(report.cluster, "dc-version") or "unknown"
    mixed = [make_span(" MIXED-VERSION", "warning")] if nodes.has_mixed_versions(report.cluster) else []
    quorum = make_span(" with") if report.cluster.quorate else make_span(" WITHOUT", "warning")
    name = f"{nodes.format_node_name(dc, report.style)} (version {version}) -"
    return [make_span(name), *mixed, make_span(" partition"), quorum, make_span(" quorum")]


def _build_resource_count(report: StatusReport) -> list[HtmlElement]:
    """Return the number of resource instances, and how many are disabled or blocked."""
    counts = report.counts
    text = f"{counts.instances} resource instance{'' if counts.instances == 1 else 's'} configured"
    end = " from further action due to failure)" if counts.blocked else ")"
    held = [(counts.disabled, "DISABLED"), (counts.blocked, "BLOCKED")]
    items: list[HtmlElement] = []
    for number, word in held:
        if number:
            items += [make_span(f", {number} " if items else f"{text} ({number} "), make_span(word, "bold")]
    return [*items, make_span(end)] if items else [make_span(text)]


def _build_management(report: StatusReport) -> HtmlElement:
    options = report.cluster.options
    label = make_span("Resource management: ")
    if options.maintenance_mode:
        text = " (the cluster will not attempt to start, stop, or recover services)"
        return make_element("li", label, make_span("DISABLED", "bold"), make_span(text))
    if options.stop_all_resources:
        return make_element(
            "li", label, make_span("STOPPED", "bold"), make_span(" (the cluster will keep all resources stopped)")
        )
    return make_element("li", "Resource management: enabled")


def _build_nodes(report: StatusReport) -> list[HtmlElement]:
    if not report.screen.has_section("nodes"):
        return []
    shown = [node for node in report.cluster.nodes if report.style.is_node_visible(node.name)]
    return _build_optional_section("Node List", [_build_node(node, report) for node in shown])


def _build_node(node: Node, report: StatusReport) -> HtmlElement:
    name = f"{nodes.format_node_name(node, report.style)}:"
    if not report.style.by_node:
        return make_element("li", make_span(name, "bold"), *_build_status(node, report))
    running = build_node_resource_entries(node, report.style)
    below = (
        [make_element("li", make_element("h3", "Resources"), make_element("ul", *_build_items(running)))]
        if running
        else []
    )
    return make_element(
        "li",
        make_element("h3", name),
        make_element("ul", make_element("li", make_span("Status:"), *_build_status(node, report), *below)),
    )


def _build_status(node: Node, report: StatusReport) -> list[HtmlElement]:
    spans = [make_span(" online", "online") if node.online else make_span(" OFFLINE", "offline")]
    active = ", with active resources" if node.running else ""
    if node.standby_on_fail:
        spans.append(make_span(f" (in standby due to on-fail{active})", "standby"))
    elif node.standby:
        spans.append(make_span(f" (in standby{active})", "standby"))
    if node.maintenance:
        spans.append(make_span(" (in maintenance mode)", "maint"))
    health = nodes.get_node_health(node, report.cluster)
    if health <= 0:
        spans.append(make_span(" (health is RED)", "health_red") if health < 0 else make_span(_YELLOW, "health_yellow"))
    feature_set = nodes.format_feature_set(node, report.style)
    return [*spans, make_span(feature_set)] if feature_set else spans


_YELLOW = " (health is YELLOW)"


def _build_resources(report: StatusReport) -> list[HtmlElement]:
    style = report.style
    if not report.screen.has_section("resources") or (style.by_node and not style.inactive):
        return []
    items = _build_items(build_resource_entries(report.cluster, style))
    return _build_section(get_resource_title(style), items or _build_text_items([format_no_resources(style)]))


def _build_attributes(report: StatusReport) -> list[HtmlElement]:
    if not report.screen.has_section("attributes"):
        return []
    sections = []
    for node in nodes.list_attribute_nodes(report.cluster, report.style):
        items = [
            _build_attribute(name, value, node) for name, value in nodes.list_visible_attributes(node, report.style)
        ]
        sections.append(
            make_element(
                "li", make_element("h3", f"{nodes.format_node_name(node, report.style)}:"), make_element("ul", *items)
            )
        )
    return _build_optional_section("Node Attributes", sections)


def _build_attribute(name: str, value: str, node: Node) -> HtmlElement:
    """Build the item for a node attribute. As in the real tool, the connectivity note lacks its ``)``."""
    text, expected, score = f"{name}: {value}", nodes.compute_expected_score(name, node), nodes.parse_leading_int(value)
    if expected is None or score >= max(expected, 1):
        return make_element("li", text if expected is None else make_span(text))
    remark = "(connectivity is lost)" if score <= 0 else f"(connectivity is degraded -- expected {expected}"
    return make_element("li", make_span(text), make_span(remark, "bold"))


def _build_history(report: StatusReport) -> list[HtmlElement]:
    shows = report.screen.has_section
    if not has_history(report.cluster, report.style) or not (shows("operations") or shows("failcounts")):
        return []
    if shows("operations"):
        return _build_section(
            "Operations", _build_node_items(build_operation_entries(report.cluster, report.style, report.calendar))
        )
    return _build_section(
        "Migration Summary", _build_node_items(build_migration_summary(report.cluster, report.style, report.calendar))
    )


def _build_node_items(entries: Iterable[ListEntry]) -> list[HtmlElement]:
    """Return items for entries of nodes, which are called `name:` here instead of `Node: name`."""
    return [_build_item(replace(entry, text=entry.text.removeprefix("Node: ")), ":") for entry in entries]


def _build_failures(report: StatusReport) -> list[HtmlElement]:
    if not report.screen.has_section("failures"):
        return []
    failures = list_failures(report.cluster, report.style)
    lines = [line for failure in failures for line in format_failure(failure, report.style, report.calendar)]
    return _build_optional_section("Failed Resource Actions", _build_text_items(lines))


def _build_tickets(report: StatusReport) -> list[HtmlElement]:
    if not report.screen.has_section("tickets"):
        return []
    lines = format_tickets(report.cluster, report.calendar, report.style, gap="\t")
    return _build_optional_section("Tickets", _build_text_items(lines))


def _build_bans(report: StatusReport) -> list[HtmlElement]:
    if not report.screen.has_section("bans"):
        return []
    return _build_optional_section(
        "Negative Location Constraints",
        _build_text_items(format_bans(report.cluster, report.style, report.screen.ban_prefix)),
    )


_SECTIONS: tuple[Callable[[StatusReport], list[HtmlElement]], ...] = (
    _build_summary,
    _build_nodes,
    _build_resources,
    _build_attributes,
    _build_history,
    _build_failures,
    _build_tickets,
    _build_bans,
)
