"""Causes and remedies for lost nodes: missing quorum and pending fencing."""

from collections.abc import Iterator
from dataclasses import dataclass, replace
from functools import partial

from hasim.core.cib import Cib
from hasim.core.cib.score import parse_score
from hasim.core.node import Node
from hasim.core.resource import Primitive
from hasim.core.scheduler.unclean_nodes import can_fence
from hasim.core.scheduler.working_set import WorkingSet
from hasim.explain.cause import Cause
from hasim.explain.remedies import changes, cib_edits
from hasim.explain.remedies.candidates import list_location_entries
from hasim.explain.runtime_facts import FencingProblem, QuorumVotes, RuntimeFacts
from hasim.explain.scheduling.what_if import compose_edits


@dataclass(frozen=True, slots=True)
class LostNodeCauseBuilder:
    """A builder of causes for lost nodes."""

    cluster: WorkingSet
    cib: Cib
    facts: RuntimeFacts

    def blame_quorum(self) -> Cause:
        """Return the cause for a partition without quorum."""
        offline = [node for node in self.cluster.nodes if not node.online and not node.is_remote]
        key = "no-quorum"
        fields = {"policy": self.cluster.options.no_quorum_policy}
        votes = self.facts.votes
        if votes is not None:
            fields |= {"present": str(votes.present), "expected": str(votes.expected)}
            key = _classify_votes(votes)
        return Cause(
            key,
            fields,
            lambda cib: cib.with_root_attributes({"have-quorum": "1"}),
            remedies=tuple(fix for node in offline for fix in self.suggest_rejoin(node)),
            settings=("no-quorum-policy",),
        )

    def suggest_rejoin(self, node: Node) -> tuple[changes.RemedyChange, ...]:
        """Suggest a change that makes a node rejoin. Suggest nothing for a network fault, which no command repairs."""
        problem = self.facts.missing_nodes.get(node.name)
        is_live = self.facts.votes is not None  # Only a simulation has votes and knows why a node is missing.
        is_member = is_live and problem is None
        if problem in ("network", "joining", "booting") or is_member:
            return ()
        if problem == "power":
            return (changes.power_on(node.name),)
        return (changes.start_node(node.name),)

    def blame_pending_fencing(self, node: Node, leaf: Primitive) -> Cause:
        """Return the cause for a resource that waits for a node to be fenced."""
        problem = self.facts.fencing.get(node.name)
        key = "unfenced"
        fields = {"resource": leaf.name}
        if problem is not None:
            key = f"unfenced-{self._name_problem(problem)}"
            fields |= {"devices": ", ".join(problem.devices), "reason": problem.reason}
        edit = changes.confirm_fencing(node.name).edit
        fixes = (*self._suggest_device_changes(node), *self._suggest_manual_fencing(node))
        return Cause(key, fields, edit, (node.name,), fixes, elements=problem.devices if problem else ())

    def _suggest_manual_fencing(self, node: Node) -> tuple[changes.RemedyChange, ...]:
        """Suggest what to do by hand about a node that the cluster cannot fence.

        If the node is off, confirm the fencing. If it is cut off from the network, power it off. A CIB file does not
        tell which applies, so the user has to verify that it is off before confirming.
        """
        if self.facts.votes is None:  # Only a simulation has votes, so this is a CIB file.
            return (changes.confirm_fencing(node.name),)
        absence_reason = self.facts.missing_nodes.get(node.name)
        has_fencing_problem = node.name in self.facts.fencing
        if absence_reason == "power" and (has_fencing_problem or not can_fence(self.cluster, node)):
            return (changes.confirm_fencing(node.name),)
        is_stuck = has_fencing_problem and self.cluster.options.fencing_enabled
        # A member, or a node whose services are merely stopped, only has to start them.
        is_cut_off = absence_reason == "network" or (absence_reason is None and node.is_remote)
        return (changes.power_off(node.name),) if is_stuck and is_cut_off else ()

    def _suggest_device_changes(self, node: Node) -> Iterator[changes.RemedyChange]:
        """Yield the changes that may let a node be fenced: another attempt, a repair, or a change to a device."""
        problem = self.facts.fencing.get(node.name)
        if problem is None:
            return
        # The scheduler does not know that fencing succeeds after a change, so the change's edit has to say so.
        mark_fenced = partial(cib_edits.mark_fenced, node=node.name)
        if problem.may_work:
            yield changes.fence_again(node.name)
        elif problem.reason:
            fields = {"node": node.name, "devices": ", ".join(problem.devices)}
            yield changes.advise("restore-device", fields, mark_fenced)
        if problem.key == "unknown" and problem.devices:  # No device lists the node as a target.
            new_target = changes.add_fence_target(self.cib, problem.devices[0], node.name)
            if new_target is not None:
                yield new_target
        for fix in self._suggest_enabling(problem, node):
            yield replace(fix, edit=compose_edits(fix.edit, mark_fenced))

    def _suggest_enabling(self, problem: FencingProblem, node: Node) -> list[changes.RemedyChange]:
        """Return the changes that let the cluster use the fence devices that are banned or disabled."""
        if problem.key == "banned":
            return [fix for device in problem.devices for fix in self._suggest_allowing(device)]
        if problem.key == "disabled" and can_fence(self.cluster, node):
            return [changes.restore_meta_attribute(self.cib, id, "target-role", "Started") for id in problem.devices]
        return []

    def _suggest_allowing(self, device: str) -> Iterator[changes.RemedyChange]:
        """Yield the changes that allow a fence device on an online node."""
        online = [node.name for node in self.cluster.nodes if node.online and not node.unclean and not node.is_remote]
        leaves = (leaf for leaf in self.cluster.leaves() if leaf.configured_id == device)
        top = next((leaf.top.configured_id for leaf in leaves), device)  # A clone is placed as a whole.
        bans = [
            constraint
            for constraint in self.cib.constraints.all("rsc_location")
            if constraint.get("rsc") in (device, top)
            and constraint.get("node") in online
            and parse_score(constraint.get("score")) < 0
        ]
        yield from (changes.unmove(constraint, self.cib) for constraint in bans)
        # In an opt-in cluster, a device needs a constraint that allows it.
        if online and not bans and not self.cluster.options.symmetric:
            yield changes.allow_node(self.cib, top, online[0])

    def _suggest_node_changes(self, node: Node) -> tuple[changes.RemedyChange, ...]:
        """Suggest fencing an unclean node by hand and making it rejoin, with the more suitable one first."""
        manual = self._suggest_manual_fencing(node)
        rejoin = self.suggest_rejoin(node)
        # A node whose services are merely stopped does not have to be switched off.
        is_stopped = self.facts.missing_nodes.get(node.name) == "software"
        return rejoin + manual if is_stopped else manual + rejoin

    def blame_unclean(self, node: Node) -> Cause:
        """Return the cause for an unclean node, including why it has not been fenced.

        The first obstacle that applies is named: disabled fencing, maintenance mode, no device, no quorum, or a
        problem of the devices.
        """
        # Only its edit is used, which tests the cause by marking the node online in a copy of the CIB.
        start = changes.start_node(node.name)
        problem = self.facts.fencing.get(node.name)
        fixes = (*self._suggest_device_changes(node), *self._suggest_node_changes(node))
        settings = ("stonith-enabled",)
        if not self.cluster.options.fencing_enabled:
            return Cause("unclean-no-fencing", {}, start.edit, (node.name,), fixes, settings=settings)
        if self.cluster.options.maintenance_mode:
            return Cause("unclean-maintenance", {}, start.edit, (node.name,), fixes, settings=("maintenance-mode",))
        if not self.cluster.has_fence_device:
            if can_fence(replace(self.cluster, has_fence_device=True), node):  # A device is useless without quorum.
                fixes = (*fixes, changes.add_fence_device(self.cib))
            return Cause("unclean-no-device", {}, start.edit, (node.name,), fixes, settings=settings)
        if not can_fence(self.cluster, node) and not node.is_guest:
            # Fencing is enabled and has a device, so what it lacks is quorum.
            quorum = self.blame_quorum()
            key = "unclean-no-quorum-votes" if self.facts.votes is not None else "unclean-no-quorum"
            if quorum.key in ("no-quorum-pair", "no-quorum-two-node"):
                key = f"unclean-{quorum.key}"
            return replace(quorum, key=key, nodes=(node.name,), remedies=(*quorum.remedies, *fixes))
        if problem is None:  # Nothing is known to prevent the fencing.
            return Cause("unclean", {}, start.edit, (node.name,), fixes)
        fields = {"devices": ", ".join(problem.devices), "reason": problem.reason}
        key = f"unclean-{self._name_problem(problem)}"
        return Cause(key, fields, start.edit, (node.name,), fixes, elements=problem.devices)

    def _name_problem(self, problem: FencingProblem) -> str:
        """Return the suffix of the message key for a fencing problem.

        This is the problem's own key, except that "banned" becomes "opt-in" if the device merely lacks the location
        constraint that ``symmetric-cluster=false`` requires.
        """
        if problem.key != "banned" or self.cluster.options.symmetric:
            return problem.key
        # It is a real ban only if a location constraint of a device names a surviving node.
        devices = (leaf.top for leaf in self.cluster.leaves() if leaf.configured_id in problem.devices)
        nodes = (entry.node for device in devices for entry in list_location_entries(device))
        is_mentioned_for_survivor = any(node.online and not node.unclean for node in nodes)
        return "banned" if is_mentioned_for_survivor else "opt-in"


def _classify_votes(votes: QuorumVotes) -> str:
    """Return the message key for a vote count that gives no quorum."""
    if votes.waiting:
        return "no-quorum-two-node" if votes.two_node else "no-quorum-waiting"
    if votes.is_tie:
        return "no-quorum-tie"
    if (votes.present, votes.expected) == (1, 2) and not votes.two_node:
        return "no-quorum-pair"
    return "no-quorum-votes"
