"""The flags of actions and of the edges between them.

The flags are plain integers rather than an enumeration for speed, because they are tested hundreds of times per action.

Corresponds to `pcmk__action_relation_flags` in Pacemaker.
"""

from typing import Final

# Action flags. Without OPTIONAL, an action is "required": `flags &= ~OPTIONAL` makes it so.
OPTIONAL: Final = 1 << 0
"""The action is not needed unless an ordering makes it required."""
RUNNABLE: Final = 1 << 1
"""Nothing prevents the action, such as an offline node, lost quorum, or a predecessor that cannot run."""
PSEUDO: Final = 1 << 2
"""The action serves as an ordering point and executes nothing."""
FORCED: Final = 1 << 3
"""The action is added to the graph even if it is optional."""
MIGRATABLE: Final = 1 << 4
"""The action is part of a live migration."""
ON_DC: Final = 1 << 5
"""The action runs on the DC, regardless of the state of its own node."""
RESCHEDULE: Final = 1 << 6
"""A recurring operation whose parameters changed."""
ABORTS_MIGRATION: Final = 1 << 7
"""A stop that cleans up the source node of a dangling migration."""
IN_GRAPH: Final = 1 << 8

# Flags of an ordering edge from action `first` to action `then`, named as in pcmk__action_relation_flags.
NONE: Final = 0
ORDERED: Final = 1 << 0
"""The actions are ordered, but neither affects the flags of the other."""
IF_FIRST_UNMIGRATABLE: Final = 1 << 1
"""The edge is ignored if `first` is part of a live migration."""
THEN_IMPLIES_FIRST: Final = 1 << 2
"""A required `then` needs `first`, as in the reverse (stop) direction of a mandatory ordering."""
FIRST_IMPLIES_THEN: Final = 1 << 3
"""If `first` is required, so is `then`. This is how a restart spreads to the resources that are ordered after it."""
PROMOTED_THEN_IMPLIES_FIRST: Final = 1 << 4
"""If `then` is required and its resource is currently promoted, `first` is required."""
UNMIGRATABLE_THEN_BLOCKS: Final = 1 << 5
"""`first` is runnable only if `then` is runnable and migratable."""
UNRUNNABLE_FIRST_BLOCKS: Final = 1 << 6
"""`then` is runnable only if `first` is runnable."""
FIRST_ELSE_THEN: Final = 1 << 7
"""If `first` is unrunnable, `then` becomes a real action instead of a pseudo-action."""
FIRST_IMPLIES_SAME_NODE_THEN: Final = 1 << 8
"""If `first` is required, the instances of `then` on the same node are required."""
NESTED_REMOTE_PROBE: Final = 1 << 9
"""`first` starts a container, and `then` probes the connection to it."""
INTERMEDIATE_STOP: Final = 1 << 10
"""The actions are the stop and start of one restart, and depend on each other."""
SERIALIZE: Final = 1 << 11
"""The actions must not overlap (``kind=Serialize``)."""
IF_ON_SAME_NODE: Final = 1 << 12
"""The edge is dropped if the actions are on different nodes."""
THEN_IMPLIES_FIRST_GRAPHED: Final = 1 << 13
"""If `then` is required, `first` is added to the graph."""
FIRST_IMPLIES_THEN_GRAPHED: Final = 1 << 14
"""If `first` is required and runnable, `then` is added to the graph."""
ASYMMETRIC: Final = 1 << 15
"""A mandatory ordering that has no reverse direction (``symmetrical=false``)."""
IF_ON_SAME_NODE_OR_TARGET: Final = 1 << 16
"""Like IF_ON_SAME_NODE, but a ``migrate_to`` counts as being on its target node."""
MIN_RUNNABLE: Final = 1 << 17
"""`then` is runnable if enough of its predecessors with this flag are runnable."""
IF_REQUIRED_ON_SAME_NODE: Final = 1 << 18
"""The edge applies only if `first` is required and both actions are on the same node."""
GUEST_ALLOWED: Final = 1 << 19
"""The edge applies even if `first` runs on the guest node launched by the resource of `then`."""
THEN_CANCELS_FIRST: Final = 1 << 20
"""If `then` is required, `first` becomes optional."""
