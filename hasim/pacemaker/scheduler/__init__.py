"""The scheduler: ``schedule(cib, now) -> Decision`` decides where resources run and which actions lead there.

`decide` runs all phases in order. They change one set of objects in place, the working set (`cluster`, `node`,
`resource`, `constraints`, `scores`; `model` exports them all):

========= ==========================================================================================
unpack    reads the CIB into the working set: options, nodes, resources, constraints
history   reads recorded operations: where resources are active, what failed, which nodes must be fenced
placement assigns each primitive to a node, by scores with their causes
actions   plans the actions that lead from the current state to the assigned one
ordering  turns orderings into edges between actions, and adapts the actions along these edges
graph     builds the transition from the actions and edges; `transition` has its types
summary   makes the rows of the transition summary; `summary_text` formats them
========= ==========================================================================================

docs/explanation/scheduler.md lists the functions of Pacemaker that each module corresponds to.
"""

from hasim.pacemaker.scheduler.decide import Decision, schedule
from hasim.pacemaker.scheduler.transition import GraphAction, PrimitiveReference, Synapse, Transition
from hasim.pacemaker.scheduler.unpack.cib import unpack_cluster

__all__ = [
    "Decision",
    "GraphAction",
    "PrimitiveReference",
    "Synapse",
    "Transition",
    "schedule",
    "unpack_cluster",
]
