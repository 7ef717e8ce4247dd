"""Format the cluster status as text and XML in each dialect, for crm_mon and other tools."""

from hasim.simulator.tools.pacemaker.status_format.display_options import DisplayOptions
from hasim.simulator.tools.pacemaker.status_format.list_entry import ListEntry, render_entries
from hasim.simulator.tools.pacemaker.status_format.nodes import build_node_entries
from hasim.simulator.tools.pacemaker.status_format.resources import build_resource_entries

__all__ = ["DisplayOptions", "ListEntry", "build_node_entries", "build_resource_entries", "render_entries"]
