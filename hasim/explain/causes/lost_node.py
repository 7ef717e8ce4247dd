"""Why nodes that are lost hold up the others: without their votes there is no quorum, and they are not fenced."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, replace

from hasim.cib import Cib
from hasim.explain.cause import Cause
from hasim.explain.remedies import changes
from hasim.explain.runtime_facts import RuntimeFacts
from hasim.pacemaker.scheduler.cluster import WorkingSet
from hasim.pacemaker.scheduler.node import Node
from hasim.pacemaker.scheduler.resource import Primitive
from hasim.pacemaker.scheduler.unclean_nodes import can_fence


@dataclass(frozen=True, slots=True)
class LostNodeCauses:
    """The causes that have to do with lost nodes."""

    cluster: WorkingSet
    cib: Cib
    facts: RuntimeFacts

    def blame_quorum(self) -> Cause:
        """The cause that this partition has no quorum, with the votes that are here and how to get the others back."""
        down = [node for node in self.cluster.nodes if not node.online and not node.is_remote]
        key, fields = "no-quorum", {"policy": self.cluster.options.no_quorum_policy}
        votes = self.facts.votes
        if votes is not None:
            fields |= {"present": str(votes.present), "expected": str(votes.expected)}
            key = "no-quorum-votes"
            if votes.waiting:
                key = "no-quorum-two-node" if votes.two_node else "no-quorum-waiting"
        return Cause(
            key,
            fields,
            lambda cib: cib.with_root_attributes({"have-quorum": "1"}),
            remedies=tuple(mend for node in down for mend in self.suggest_rejoin(node)),
            elements=("no-quorum-policy",),
        )

    def suggest_rejoin(self, node: Node) -> tuple[changes.RemedyChange, ...]:
        """The change that brings a missing node back; none if only its network is cut, as no command helps then."""
        really = self.facts.missing_nodes.get(node.name)
        is_member = really is None and self.facts.votes is not None
        if really == "network" or is_member:
            return ()
        return (changes.power_on(node.name) if really == "power" else changes.start_node(node.name),)

    def blame_pending_fencing(self, node: Node, leaf: Primitive) -> Cause:
        """The cause that a node must be fenced first, with the reason why this does not happen."""
        known = self.facts.fencing.get(node.name)
        key, fields = "unfenced", {"resource": leaf.name}
        if known is not None:
            key, fields = (
                f"unfenced-{known.key}",
                fields | {"devices": ", ".join(known.devices), "reason": known.reason},
            )
        mend = changes.confirm_fencing(node.name)
        mends = (*self._suggest_device_changes(node), mend)
        return Cause(key, fields, mend.edit, (node.name,), mends, elements=known.devices if known else ())

    def _suggest_device_changes(self, node: Node) -> Iterator[changes.RemedyChange]:
        """The change that adds the node's name to a fence device that does not know it."""
        known = self.facts.fencing.get(node.name)
        for device in known.devices[:1] if known is not None and known.key == "unknown" else ():
            mend = changes.add_fence_target(self.cib, device, node.name)
            if mend is not None:
                yield mend

    def blame_unclean(self, node: Node) -> Cause:
        """The cause that a node is unclean, with the reason why it is not fenced."""
        start, known = changes.start_node(node.name), self.facts.fencing.get(node.name)
        mends = (*self._suggest_device_changes(node), changes.confirm_fencing(node.name), *self.suggest_rejoin(node))
        if not self.cluster.options.fencing_enabled:
            return Cause("unclean-no-fencing", {}, start.edit, (node.name,), mends, elements=("stonith-enabled",))
        if not self.cluster.has_fence_device:
            return Cause(
                "unclean-no-device", {}, start.edit, (node.name,), (*mends, changes.add_fence_device(self.cib))
            )
        if not can_fence(self.cluster, node) and not node.is_guest:
            quorum = self.blame_quorum()
            key = "unclean-no-quorum-votes" if self.facts.votes is not None else "unclean-no-quorum"
            return replace(quorum, key=key, nodes=(node.name,), remedies=(*quorum.remedies, *mends))
        if known is None:
            return Cause("unclean", {}, start.edit, (node.name,), mends)
        fields = {"devices": ", ".join(known.devices), "reason": known.reason}
        return Cause(f"unclean-{known.key}", fields, start.edit, (node.name,), mends, elements=known.devices)
