"""The state of a cluster as text and XML elements in the form of each dialect, for crm_mon and other tools.

========== ==============================================================
entry      `ListEntry`, a line with lines below it, and its indentation
style      `DisplayOptions`: the dialect and the parts to show
words      the texts for agents, roles, exit statuses and durations
nodes      the states of nodes: a line for each, or lists by state
primitive  the line of a single resource
collective groups and clones
resources  the list of all resources, or of those on a node
counts     the numbers of nodes and resources
attributes node attributes, with the remark about lost connectivity
history    the operation history, and the fail counts by node
failures   failed resource actions
bans       negative location constraints, and tickets
========== ==============================================================
"""

from hasim.tools.status_format.display_options import DisplayOptions
from hasim.tools.status_format.list_entry import ListEntry, render_entries
from hasim.tools.status_format.nodes import build_node_entries
from hasim.tools.status_format.resources import build_resource_entries

__all__ = ["DisplayOptions", "ListEntry", "build_node_entries", "build_resource_entries", "render_entries"]
