"""The transition graph, which holds the actions that the cluster must run and their order.

All types are immutable. The controller (or `crm_simulate`) fires a synapse once all of its inputs are confirmed. The
transition of a stable cluster has no synapses.

Corresponds to `pcmk__graph_t` and `pcmk__unpack_graph` in Pacemaker.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import cached_property
from typing import TYPE_CHECKING

from hasim.core.cib import is_number
from hasim.util.value_class import value_class

if TYPE_CHECKING:
    from hasim.core.scheduler.reason import ActionReason


@value_class
class PrimitiveReference:
    """The id and agent of the resource that an operation applies to."""

    id: str
    agent_class: str
    type: str
    provider: str = ""
    long_id: str = ""
    """The instance id (``ping:0``) if it differs from the id in the history (``ping``), or an empty string."""


@value_class
class GraphAction:
    """An action in a transition.

    `kind` is ``rsc_op`` for a resource operation, ``pseudo_event`` for a pseudo-action, or ``crm_event`` for a cluster
    action such as fencing or shutdown. String attributes that do not apply are empty.
    """

    id: int
    kind: str
    operation: str
    operation_key: str
    internal_operation_key: str = ""
    node: str = ""
    node_id: str = ""
    router_node: str = ""
    mode: str = ""
    shutdown_lock: str = ""
    """The Unix time at which a shutdown locked the resource to its node."""
    primitive: PrimitiveReference | None = None
    attributes: Mapping[str, str] = field(default_factory=dict)
    """The agent parameters and ``CRM_meta_*`` attributes, sorted by name."""
    downed: tuple[str, ...] = ()
    """Ids of the nodes that are down once this action has succeeded."""
    maintenance: tuple[tuple[str, bool], ...] = ()
    """(node id, in maintenance) pairs, for ``maintenance_nodes`` only."""
    reason: ActionReason | None = None
    """The reason for the action, or None if it needs no explanation."""

    @property
    def interval_ms(self) -> int:
        """The interval of a recurring operation in milliseconds, or 0 for a one-time operation."""
        text = self.attributes.get("CRM_meta_interval", "0")
        return int(text) if is_number(text) else 0

    @property
    def timeout_ms(self) -> int:
        """The timeout in milliseconds, or 0 if there is none."""
        text = self.attributes.get("CRM_meta_timeout", "0")
        return int(text) if is_number(text) else 0

    @property
    def target_rc(self) -> int:
        """The exit status that the operation is expected to return."""
        text = self.attributes.get("CRM_meta_op_target_rc", "0")
        return int(text) if is_number(text) else 0


@value_class
class Synapse:
    """A set of actions that can start when all of its inputs have completed."""

    id: int
    actions: tuple[GraphAction, ...]
    inputs: tuple[int, ...] = ()
    """Ids of the actions that must complete first, in ascending order."""
    priority: int = 0


@dataclass(frozen=True)
class Transition:
    """A transition graph. `attributes` holds its options, such as ``cluster-delay`` and ``batch-limit``."""

    attributes: Mapping[str, str] = field(default_factory=dict)
    synapses: tuple[Synapse, ...] = ()
    absent: tuple[GraphAction, ...] = ()
    """Required actions that are missing from the transition. Synapses that depend on them never start."""

    @cached_property
    def actions(self) -> Mapping[int, GraphAction]:
        """All actions by id, in the order of the synapses."""
        return {action.id: action for synapse in self.synapses for action in synapse.actions}

    def list_executable_actions(self) -> list[GraphAction]:
        """Return the actions that will run if nothing fails, omitting actions with circular or missing dependencies."""
        waiting, done = list(self.synapses), set[int]()
        started: list[GraphAction] = []
        while ready := [synapse for synapse in waiting if done.issuperset(synapse.inputs)]:
            waiting = [synapse for synapse in waiting if not done.issuperset(synapse.inputs)]
            for synapse in ready:
                started += synapse.actions
                done |= {action.id for action in synapse.actions}
        return started
