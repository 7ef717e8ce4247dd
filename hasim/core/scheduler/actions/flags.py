"""The flags of actions and of the edges between them.

They are plain integers rather than an enumeration for speed: they are tested some hundred times for each action.

Corresponds to `pcmk__action_relation_flags` in Pacemaker.
"""

from __future__ import annotations

from typing import Final

# Flags of an action.
OPTIONAL: Final = 1 << 0
"""Not needed in the current state; an ordering can make it required."""
RUNNABLE: Final = 1 << 1
PSEUDO: Final = 1 << 2
"""A pseudo-action: a milestone that executes nothing."""
FORCED: Final = 1 << 3
"""Goes into the graph even if optional."""
MIGRATABLE: Final = 1 << 4
"""Part of a live migration as long as this is set."""
ON_DC: Final = 1 << 5
"""Done by the DC: the state of its node does not matter."""
RESCHEDULE: Final = 1 << 6
"""A recurring operation whose parameters changed."""
ABORTS_MIGRATION: Final = 1 << 7
IN_GRAPH: Final = 1 << 8

# Flags of an edge from the action "first" to the action "then", named as in Pacemaker's pcmk__action_relation_flags.
NONE: Final = 0
ORDERED: Final = 1 << 0
"""Plain sequence, nothing is passed on."""
IF_FIRST_UNMIGRATABLE: Final = 1 << 1
"""Void while first is part of a live migration."""
THEN_IMPLIES_FIRST: Final = 1 << 2
FIRST_IMPLIES_THEN: Final = 1 << 3
PROMOTED_THEN_IMPLIES_FIRST: Final = 1 << 4
"""A required then makes first required, if then's resource is promoted now."""
UNMIGRATABLE_THEN_BLOCKS: Final = 1 << 5
"""First is runnable only while then is runnable and migratable."""
UNRUNNABLE_FIRST_BLOCKS: Final = 1 << 6
"""Then is runnable only while first is."""
FIRST_ELSE_THEN: Final = 1 << 7
"""If first cannot run, then becomes a real action instead of a milestone."""
FIRST_IMPLIES_SAME_NODE_THEN: Final = 1 << 8
"""A required first makes those instances of then required that are on its node."""
NESTED_REMOTE_PROBE: Final = 1 << 9
INTERMEDIATE_STOP: Final = 1 << 10
"""Stop and start of one resource: one needs the other."""
SERIALIZE: Final = 1 << 11
IF_ON_SAME_NODE: Final = 1 << 12
THEN_IMPLIES_FIRST_GRAPHED: Final = 1 << 13
"""A required then brings first into the graph."""
FIRST_IMPLIES_THEN_GRAPHED: Final = 1 << 14
ASYMMETRIC: Final = 1 << 15
IF_ON_SAME_NODE_OR_TARGET: Final = 1 << 16
MIN_RUNNABLE: Final = 1 << 17
"""Then is runnable once enough such firsts are."""
IF_REQUIRED_ON_SAME_NODE: Final = 1 << 18
"""Only if first is required and on the same node."""
GUEST_ALLOWED: Final = 1 << 19
"""Valid although first runs on the guest node that then's resource launches."""
THEN_CANCELS_FIRST: Final = 1 << 20
"""A required then makes first optional."""
