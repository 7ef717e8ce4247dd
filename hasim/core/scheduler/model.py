"""Re-export the types that make up the scheduler's working set.

=========== ===================================================================
roles       `Role`, `OnFail`, `Requires`, `MultipleActive`
scores      `ScoreTable`, `ScoreEntry`, `ScoreCause`, `ScoreRecord`
node        `Node`, `NodeKind`
resource    `Resource`, `Primitive`, `Group`, `Clone`, `Bundle`, `Replica`
constraints `Location`, `Colocation`, `TicketConstraint`, `OrderingConstraint`
cluster     `WorkingSet`, `ClusterOptions`, `RequestedAction`, `ResourceHistory`, `FailedOperation`
=========== ===================================================================
"""

from hasim.core.constraints import (
    Colocation,
    Location,
    NodeScore,
    OrderingConstraint,
    Ticket,
    TicketConstraint,
)
from hasim.core.node import Node, NodeKind
from hasim.core.resource import Bundle, Clone, Group, Primitive, Replica, Resource
from hasim.core.roles import MultipleActive, OnFail, Requires, Role
from hasim.core.scheduler.working_set import (
    ClusterOptions,
    FailedOperation,
    RequestedAction,
    RequestedActionKind,
    ResourceHistory,
    WorkingSet,
)
from hasim.core.scores import (
    CauseKind,
    ResourceDiscovery,
    ScoreCause,
    ScoreEntry,
    ScoreRecord,
    ScoreTable,
)

__all__ = [
    "Bundle",
    "CauseKind",
    "Clone",
    "ClusterOptions",
    "Colocation",
    "FailedOperation",
    "Group",
    "Location",
    "MultipleActive",
    "Node",
    "NodeKind",
    "NodeScore",
    "OnFail",
    "OrderingConstraint",
    "Primitive",
    "Replica",
    "RequestedAction",
    "RequestedActionKind",
    "Requires",
    "Resource",
    "ResourceDiscovery",
    "ResourceHistory",
    "Role",
    "ScoreCause",
    "ScoreEntry",
    "ScoreRecord",
    "ScoreTable",
    "Ticket",
    "TicketConstraint",
    "WorkingSet",
]
