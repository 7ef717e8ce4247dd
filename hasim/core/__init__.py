"""The cluster model: nodes, quorum, resources, constraints, fail counts, and the scheduler.

This package is pure Python and has no notion of machines, daemons, or commands. `hasim.Cluster` reaches its
rules through the daemons in `hasim.simulator`. Read the modules in this order:

1. `configuration`: the edits that add resources and constraints.
2. `node` and `quorum`: the state of a node, and whether a partition has enough votes to run resources.
3. `resource` and `roles`: primitives, groups, clones, and bundles, and the roles that they can have.
4. `scores` and `constraints`: where a resource prefers to run, with which others, and in which order. `moves`
   has the constraints that a move or a ban leaves behind.
5. `failcount`: how failures are stored, and when they expire. `properties` reads the cluster-wide options, and
   `settings` has those options and meta-attributes that can be changed from Python.
6. `scheduler.placement.node_criteria`: how stickiness and fail counts change the scores.
7. `scheduler.placement.primitive`: how the scores decide which node runs a resource.
8. `scheduler.decision`: the function `schedule`, which turns the Cluster Information Base (CIB), the XML document that
   holds the configuration and the status, into a placement and a list of actions.
9. `cluster`: `ClusterModel`, which applies the same rules that every `hasim.Cluster` runs, but without the clock.
   Tests make the same random calls on both, and check that they agree.

These modules are about a sixth of the package. ``docs/explanation/scheduler.md`` describes the rest of `scheduler`, and
`simulate` executes actions on a copy of the CIB.

Examples
--------
A web server with a migration threshold of 3 restarts in place twice, and its third failure causes a failover.

>>> from hasim.core import ClusterModel
>>> cluster = ClusterModel(["node1", "node2"])
>>> cluster.add_resource("web", migration_threshold=3)
>>> for _ in range(3):
...     cluster.kill("web")
...     print(cluster.fail_count("web", "node1"), cluster.running())
1 {'web': ['node1']}
2 {'web': ['node1']}
3 {'web': ['node2']}
"""

from typing import TYPE_CHECKING

from hasim.util.lazy_imports import defer_imports

if TYPE_CHECKING:
    from hasim.core.cib import INFINITY
    from hasim.core.cluster import ClusterModel
    from hasim.core.constraints import Colocation, Location, OrderingConstraint
    from hasim.core.node import Node
    from hasim.core.resource import Group, Primitive, Resource

__all__ = [
    "INFINITY",
    "ClusterModel",
    "Colocation",
    "Group",
    "Location",
    "Node",
    "OrderingConstraint",
    "Primitive",
    "Resource",
]

_MODULES = {
    "INFINITY": "hasim.core.cib",
    "ClusterModel": "hasim.core.cluster",
    "Colocation": "hasim.core.constraints",
    "Location": "hasim.core.constraints",
    "OrderingConstraint": "hasim.core.constraints",
    "Node": "hasim.core.node",
    "Group": "hasim.core.resource",
    "Primitive": "hasim.core.resource",
    "Resource": "hasim.core.resource",
}
# The command line imports `hasim.core.cib`, and starts without the scheduler.
__getattr__, __dir__ = defer_imports(__name__, _MODULES)
