"""Options that control what the status output shows."""

from dataclasses import dataclass

from hasim.core.cib import Dialect


@dataclass(frozen=True, slots=True)
class DisplayOptions:
    """The dialect and content of the status output, as selected by the options of crm_mon and similar tools."""

    dialect: Dialect = Dialect.V2_1
    inactive: bool = False
    """Whether to show inactive resources (-r)."""
    by_node: bool = False
    """Whether to group resources by node (-n)."""
    brief: bool = False
    """Whether to show only resource counts per agent and node (-b)."""
    detail: bool = False
    """Whether to show every clone instance and the node IDs (-R)."""
    timing: bool = False
    """Whether to show operation timing (-t)."""
    pending: bool = True
    """Whether to show pending operations. Pacemaker 1.1 requires -j for this."""
    node_names: bool = True
    """Whether to show the nodes where each resource is active."""
    nodes: frozenset[str] | None = None
    """The nodes to show, or None for all."""
    resources: frozenset[str] | None = None
    """The resources to show, or None for all."""

    def is_node_visible(self, name: str) -> bool:
        """Return whether a node is shown."""
        return self.nodes is None or name in self.nodes

    def is_resource_visible(self, *names: str) -> bool:
        """Return whether a resource with any of these names is shown."""
        return self.resources is None or not self.resources.isdisjoint(names)
