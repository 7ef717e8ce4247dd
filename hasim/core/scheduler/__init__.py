"""The scheduler, which decides where resources run and which actions are needed.

`schedule` unpacks a CIB into a working set, assigns resources to nodes, creates and orders the actions, and builds
the transition graph. ``docs/explanation/scheduler.md`` describes these phases and the module that implements each.
"""

from hasim.core.scheduler.decision import Decision, schedule
from hasim.core.scheduler.transition import GraphAction, PrimitiveReference, Synapse, Transition
from hasim.core.scheduler.unpack.cib import unpack_cluster

__all__ = [
    "Decision",
    "GraphAction",
    "PrimitiveReference",
    "Synapse",
    "Transition",
    "schedule",
    "unpack_cluster",
]
