"""The text output of ``crm_simulate``: cluster status (as in Pacemaker 3.0), scores, utilization and executed steps."""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass

from hasim.core.cib import Dialect
from hasim.core.node import Node
from hasim.core.resource import Primitive
from hasim.core.scheduler.decision import Decision
from hasim.core.scheduler.working_set import WorkingSet
from hasim.core.scores import ScoreRecord
from hasim.core.simulate.transition import SimulatedAction
from hasim.simulator.tools.pacemaker.status_format import (
    DisplayOptions,
    ListEntry,
    build_node_entries,
    build_resource_entries,
    render_entries,
)
from hasim.simulator.tools.pacemaker.status_format.failures import format_failure, list_failures
from hasim.simulator.tools.pacemaker.status_format.nodes import format_attributes, list_attribute_nodes
from hasim.simulator.tools.pacemaker.status_format.operation_history import build_migration_summary


@dataclass(frozen=True, slots=True)
class StatusSections:
    """The optional parts of the status."""

    pending: bool = True
    """Whether to show pending operations."""
    attributes: bool = False
    failures: bool = False
    """Whether to show fail counts and failed operations."""


def format_status(cluster: WorkingSet, shown: StatusSections, calendar: Callable[[float], str]) -> Sequence[str]:
    """Format the cluster status without its title. `calendar` converts epoch seconds to text."""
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


def format_steps(steps: Iterable[SimulatedAction]) -> Iterator[tuple[str, bool]]:
    """Yield a (text, is list item) pair for each line that describes the executed steps."""
    for step in steps:
        yield _format_step(step), True
        if step.failed is not None:
            yield f"Pretending action {step.action.id} failed with rc={step.failed.rc}", False
            for attribute, value, id in step.notes:
                yield f"Injecting attribute {attribute}={value} into /node_state '{id}'", True


def _format_step(step: SimulatedAction) -> str:
    action = step.action
    if action.kind == "pseudo_event":
        where = f" on {action.node}" if action.node else ""
        return f"Pseudo action:   {action.operation_key}{where}"
    if action.operation == "stonith":
        return f"Fencing {action.node} ({action.attributes.get('CRM_meta_stonith_action', '')})"
    if action.kind == "crm_event":
        target = f"for {action.primitive.id} " if action.primitive else ""
        return f"Cluster action:  {action.operation} {target}on {action.node}"
    interval = f"={action.interval_ms}" if action.interval_ms and action.operation != "delete" else ""
    return f"Resource action: {step.resource:<15} {action.operation}{interval} on {action.node}"


_ASSIGN_LABEL = "pcmk__assign_resource"


@dataclass(frozen=True, slots=True)
class CapacityRow:
    """The capacity of a node; `comment` is Original or Remaining."""

    comment: str
    node: str
    amounts: Mapping[str, int]


@dataclass(frozen=True, slots=True)
class UtilizationRow:
    """The utilization of a resource on the node that it was assigned to."""

    resource: str
    node: str
    amounts: Mapping[str, int]


Row = ScoreRecord | CapacityRow | UtilizationRow


def collect_score_rows(decision: Decision, *, scores: bool, utilization: bool) -> Iterator[Row]:
    """Yield the requested rows in the order in which the scheduler recorded them."""
    if not utilization:
        yield from decision.scores
        return
    cluster = decision.cluster
    last = {record.resource: number for number, record in enumerate(decision.scores) if record.function}
    yield from (CapacityRow("Original", node.name, _get_original_capacity(cluster, node)) for node in cluster.nodes)
    for number, record in enumerate(decision.scores):
        if scores:
            yield record
        leaf = cluster.by_id.get(record.resource)
        if isinstance(leaf, Primitive) and leaf.assigned is not None and last.get(record.resource) == number:
            yield UtilizationRow(leaf.id, leaf.assigned.name, leaf.utilization)
    yield from (CapacityRow("Remaining", node.name, node.capacity) for node in cluster.nodes)


def _get_original_capacity(cluster: WorkingSet, node: Node) -> dict[str, int]:
    """Return the capacity of a node before any resource was assigned."""
    placed = [leaf.utilization for leaf in cluster.leaves() if leaf.assigned is node]
    return {name: left + sum(used.get(name, 0) for used in placed) for name, left in node.capacity.items()}


def format_score_row(row: Row) -> str:
    """Return the text of a row."""
    if isinstance(row, ScoreRecord):
        return row.text()
    amounts = "".join(f" {name}={value}" for name, value in row.amounts.items())
    if isinstance(row, CapacityRow):
        return f"{row.comment}: {row.node} capacity:{amounts}"
    return f"{_ASSIGN_LABEL}: {row.resource} utilization on {row.node}:{amounts}"
