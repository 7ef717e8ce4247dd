"""A set of nodes that can reach each other, and therefore share one copy of the CIB and one scheduler."""

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from typing import Final

from hasim.core.cib import Cib
from hasim.core.failcount import parse_name
from hasim.core.quorum import calculate_quorum
from hasim.core.scheduler import schedule
from hasim.core.scheduler.working_set import WorkingSet
from hasim.core.simulate.status_builder import UP, StatusBuilder
from hasim.core.simulate.transition import simulate_transition

NOW_SECONDS: Final = 1_777_798_800
"""The Unix time of every event. Any constant would do, because no time passes."""
MAX_TRANSITIONS: Final = 20


@dataclass(frozen=True, slots=True)
class SettledPartition:
    """The names of a partition's members, and the result of a scheduler run that found nothing left to do."""

    members: tuple[str, ...]
    state: WorkingSet

    @property
    def cib(self) -> Cib:
        """The partition's copy of the CIB."""
        return self.state.cib


def settle_partition(members: Sequence[str], cib: Cib) -> SettledPartition | None:
    """Schedule and execute transitions until nothing changes. Return None if the resources never come to rest."""
    for _ in range(MAX_TRANSITIONS):
        decision = schedule(cib, NOW_SECONDS)
        if not any(action.kind == "rsc_op" for synapse in decision.graph.synapses for action in synapse.actions):
            return SettledPartition(tuple(members), decision.cluster)
        cib = simulate_transition(cib, decision.graph, known=decision.cluster.by_id, now=NOW_SECONDS).cib
    return None


def merge_copies(copies: dict[str, Cib], *, waiting: bool = False) -> Cib:
    """Return the CIB of a new partition, given the copy that each member brings.

    The newest configuration wins, each member reports its own resources and fail counts, and all other nodes are
    assumed to be down. A cluster of two nodes uses ``two_node``, as crmsh and pcs configure it. That implies
    ``wait_for_all``, so a node that is `waiting` to see the other one for the first time has no quorum.
    """
    cib = max(copies.values(), key=lambda copy: copy.version)
    status = StatusBuilder(cib)
    node_ids = {str(node.get("uname")): node.id for node in cib.nodes.children}
    for name, node_id in node_ids.items():
        state = status.node(name, node_id)
        if name in copies:
            state.attributes |= UP
            state.children = StatusBuilder(copies[name]).node(name).children
        else:
            state.take_down()
    two_node = len(node_ids) == 2
    quorum = calculate_quorum(len(copies), len(node_ids), two_node=two_node, waiting=waiting and two_node)
    first_member = next(iter(copies))
    attributes = {"have-quorum": str(int(quorum.is_quorate)), "dc-uuid": node_ids[first_member]}
    return status.cib().with_root_attributes(attributes)


def take_down_all(cib: Cib) -> Cib:
    """Return what remains of a CIB after a power failure: the configuration, with every node down."""
    status = StatusBuilder(cib)
    for node in cib.nodes.children:
        status.node(str(node.get("uname")), node.id).take_down()
    return status.cib().with_root_attributes({"have-quorum": "0", "dc-uuid": None})


def clear_failures(cib: Cib, resources: Collection[str], nodes: Collection[str]) -> Cib:
    """Delete the fail counts and the failed operations of primitives on some nodes."""
    failure_entry_ids = {f"{name}_last_failure_0" for name in resources}
    for state in cib.status.children:
        if state.get("uname") not in nodes:
            continue
        for element in state.walk():
            attribute = parse_name(element.get("name") or "")
            if (attribute and attribute.resource in resources) or element.id in failure_entry_ids:
                cib = cib.edit(element, None)
    return cib
