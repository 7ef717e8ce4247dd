"""The single line for monitoring systems (-s)."""

from __future__ import annotations

from hasim.pacemaker.scheduler.model import Node, WorkingSet
from hasim.tools.status_format.counts import count_resources

_STATES = ("online", "standby", "maintenance")


def render_one_line(cluster: WorkingSet) -> tuple[str, bool]:
    """Return the line, and whether it is a warning."""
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
