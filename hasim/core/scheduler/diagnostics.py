"""Scheduler diagnostics that Pacemaker writes to its log. They do not affect the decision.

Corresponds to the warnings and errors of `pe_fence_node` and `unpack_rsc_op` in Pacemaker.
"""

from __future__ import annotations

from dataclasses import dataclass
from enum import Enum, auto
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from hasim.core.cib.status import HistoryEntry
    from hasim.core.node import Node
    from hasim.core.resource import Primitive
    from hasim.core.scheduler.reason import ActionReason

NO_FENCE_DEVICE = (
    "Resource start-up disabled since no STONITH resources have been defined",
    "Either configure some or disable STONITH with the stonith-enabled option",
    "NOTE: Clusters with shared data need STONITH to ensure data integrity",
)
"""The error messages for a cluster that has fencing enabled but no fence device."""


class FailureEffect(Enum):
    """The effect of a recorded operation failure on its resource."""

    RECORDED = auto()
    BANNED_FROM_NODE = auto()
    BANNED_EVERYWHERE = auto()
    UNRECOVERABLE = auto()


@dataclass(frozen=True, slots=True)
class FailureDiagnostic:
    """A failed operation and one of its effects."""

    effect: FailureEffect
    resource: Primitive
    node: Node
    operation: HistoryEntry


@dataclass(frozen=True, slots=True)
class FencingDiagnostic:
    """A diagnostic that a node needs fencing for ``reason``. ``is_possible`` is false if it cannot be fenced."""

    node: Node
    reason: ActionReason
    is_possible: bool


@dataclass(frozen=True, slots=True)
class TieDiagnostic:
    """A diagnostic that ``node`` was chosen for an active resource from ``count`` nodes tied at INFINITY."""

    resource: Primitive
    node: Node
    count: int


Diagnostic = FailureDiagnostic | FencingDiagnostic | TieDiagnostic
