"""The XML output of crm_simulate: the status before and after, the requested changes, and the transition.

The names of the scheduler's functions match Pacemaker 3.0, like the rest of this tool's output.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from hasim.core.cib import Element
from hasim.core.roles import Role
from hasim.core.scheduler.summary import ResourceRow, TransitionSummary
from hasim.core.scheduler.working_set import WorkingSet
from hasim.core.simulate.injection import InjectedChange
from hasim.core.simulate.transition import SimulatedAction
from hasim.simulator.linux.programs.context import ProgramContext
from hasim.simulator.tools.common.options import ParsedArgs
from hasim.simulator.tools.pacemaker.crm_mon.options import MonitorOptions, Section
from hasim.simulator.tools.pacemaker.crm_mon.status_report import StatusReport
from hasim.simulator.tools.pacemaker.crm_mon.xml_output import build_sections
from hasim.simulator.tools.pacemaker.crm_simulate.text_output import StatusSections
from hasim.simulator.tools.pacemaker.status_format import DisplayOptions
from hasim.simulator.tools.pacemaker.status_format.labels import format_role


def build_status_element(name: str, cluster: WorkingSet, shown: StatusSections, context: ProgramContext) -> Element:
    """Build the cluster status element in the format that crm_mon uses in this dialect."""
    sections: set[Section] = {"nodes", "resources"}
    if shown.attributes:
        sections.add("attributes")
    if shown.failures:
        sections |= {"failcounts", "failures"}
    style = DisplayOptions(context.dialect, inactive=True, pending=shown.pending)
    screen = MonitorOptions(ParsedArgs(), frozenset(sections), form="xml")
    page = StatusReport(cluster, screen, style, context.format_ctime, context.format_iso_date, context.now)
    wanted = ("nodes", "resources", "node_attributes", "node_history", "failures")
    return Element(name, {}, tuple(element for element in build_sections(page) if element.tag in wanted))


def build_modifications_element(injections: Iterable[InjectedChange]) -> Element:
    """Build the element that lists the changes injected into the CIB before scheduling."""
    attributes, elements = {}, []
    for injection in injections:
        if injection.kind in ("quorum", "watchdog"):
            attributes[injection.kind] = injection.name
        elif injection.kind == "operation":
            elements.append(Element("inject_spec", {"spec": injection.name}))
        elif injection.kind == "attribute":
            elements.append(_build_attribute(injection.name, injection.value, injection.node))
        else:
            elements.append(
                Element(f"modify_{injection.kind}", {"action": injection.word, injection.kind: injection.name})
            )
    return Element("modifications", attributes, tuple(elements))


def _build_attribute(name: str, value: str, node: str) -> Element:
    return Element("inject_attr", {"name": name, "value": value, "node_path": "/node_state", "cib_node": node})


def build_actions_element(summary: TransitionSummary, context: ProgramContext) -> Element:
    """Build the element that lists the transition's planned actions."""
    elements = []
    for fence in summary.fencing:
        node = fence.node + (f" (resource: {fence.launcher})" if fence.launcher else "")
        attributes = {"task": f"Fence ({fence.operation})", "node": node, "reason": str(fence.reason)}
        elements.append(Element("node_action", attributes))
    for row in summary.resources:
        attributes = {"action": row.verb.lower(), "resource": row.resource, **_get_node_attributes(row, context)}
        if row.reason:
            attributes["reason"] = str(row.reason)
        if not row.runnable:
            attributes["blocked"] = "true"
        elements.append(Element("rsc_action", attributes))
    return Element("actions", {}, tuple(elements))


def _get_node_attributes(row: ResourceRow, context: ProgramContext) -> dict[str, str]:
    """Return the attributes for the nodes and roles before and after an action."""
    role, then = ({name: format_role(role, context.dialect)} for name, role in _get_role_attributes(row))
    with_roles = row.role > Role.STARTED or row.next_role > Role.UNPROMOTED
    same_role, same_host = row.role is row.next_role, row.origin == row.destination
    source, dest = {"source": row.origin}, {"dest": row.destination}
    recovered = row.verb == "Recover" and same_role and same_host
    if not row.origin:
        return role | then | dest if with_roles else {"node": row.destination}
    if not row.destination or recovered:
        return (role if with_roles else {}) | {"node": row.origin}
    if same_role and same_host:
        return (role if with_roles else {}) | source
    if same_role:
        return source | dest | (role if with_roles else {})
    if same_host:
        return role | then | source
    return role | source | then | dest


def _get_role_attributes(row: ResourceRow) -> tuple[tuple[str, Role], tuple[str, Role]]:
    return ("role", row.role), ("next-role", row.next_role)


def build_steps_element(steps: Iterable[SimulatedAction]) -> Element:
    """Build the element that lists the transition's executed steps."""
    return Element("transition", {}, tuple(element for step in steps for element in _build_step(step)))


def _build_step(step: SimulatedAction) -> Iterator[Element]:
    action = step.action
    if action.kind == "pseudo_event":
        yield Element("pseudo_action", {"task": action.operation_key, **({"node": action.node} if action.node else {})})
    elif action.operation == "stonith":
        fencing = action.attributes.get("CRM_meta_stonith_action", "")
        yield Element("fencing_action", {"target": action.node, "op": fencing})
    elif action.kind == "crm_event":
        about = {"id": action.primitive.id} if action.primitive else {}
        yield Element("cluster_action", {"task": action.operation, "node": action.node, **about})
    else:
        repeated = action.interval_ms and action.operation != "delete"
        interval = {"interval": str(action.interval_ms)} if repeated else {}
        yield Element(
            "rsc_action", {"resource": step.resource, "op": action.operation, "node": action.node, **interval}
        )
    if step.failed is not None:
        for attribute, value, id in step.notes:
            yield _build_attribute(attribute, value, id)
