"""The brief list of resources (-b): their numbers by agent and node."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable

from hasim.pacemaker.scheduler.model import Node, Primitive
from hasim.tools.status_format.display_options import DisplayOptions
from hasim.tools.status_format.labels import format_agent
from hasim.tools.status_format.list_entry import ListEntry


def build_brief_entries(
    resources: Iterable[Primitive], style: DisplayOptions, *, totals: bool = False
) -> list[ListEntry]:
    """Build one line per agent and node with the number of active resources; `totals` adds the agent's total.

    In the list of a node, a resource that is also active elsewhere gives a line for each place, as in the real tool.
    """
    configured: Counter[str] = Counter()
    active: dict[str, Counter[Node]] = {}
    for resource in resources:
        agent = format_agent(resource, style.dialect)
        configured[agent] += 1
        for place in resource.active_on:
            if resource.managed and not place.online and not place.unclean:
                continue
            active.setdefault(agent, Counter())[place] += 1
    totals = totals or (style.inactive and not style.by_node)
    return [
        entry
        for agent in sorted(configured)
        for entry in _format_agent(agent, configured, active.get(agent), style, totals)
    ]


def _format_agent(
    agent: str, configured: Counter[str], active: Counter[Node] | None, style: DisplayOptions, totals: bool
) -> list[ListEntry]:
    of_all = f"/{configured[agent]}" if totals else ""
    if not active:
        return [ListEntry(f"0{of_all}\t{agent}:\tActive")] if totals else []
    ordered = sorted(active, key=lambda node: node.position)
    names = {node: node.name if style.node_names else "" for node in ordered}
    return [ListEntry(f"{active[node]}{of_all}\t{agent}:\tActive {names[node]}") for node in ordered]
