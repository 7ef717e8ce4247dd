"""Options that control what the status output shows."""

from __future__ import annotations

from dataclasses import dataclass

from hasim.cib import Dialect


@dataclass(frozen=True, slots=True)
class DisplayOptions:
    """The dialect and content of the status output, as selected by the options of crm_mon and similar tools."""

    dialect: Dialect = Dialect.V2_1
    inactive: bool = False
    """Also show inactive resources (-r)."""
    by_node: bool = False
    """Group resources by node (-n)."""
    brief: bool = False
    """Count resources of the same agent and node (-b)."""
    detail: bool = False
    """Show every instance of clones, and node ids (-R)."""
    timing: bool = False
    """Show the times of operations (-t)."""
    pending: bool = True
    """Show pending operations; in 1.1 only with -j."""
    node_names: bool = True
    """Show the nodes where each resource is active."""
    nodes: frozenset[str] | None = None
    """Show only these nodes; None for all."""
    resources: frozenset[str] | None = None
    """Show only these resources; None for all."""

    def is_node_visible(self, name: str) -> bool:
        """Return whether a node is shown."""
        return self.nodes is None or name in self.nodes

    def is_resource_visible(self, *names: str) -> bool:
        """Return whether a resource with any of these names is shown."""
        return self.resources is None or not self.resources.isdisjoint(names)
