"""Assign the instances of a clone to nodes.

Corresponds to `pcmk__clone_assign` and `pcmk__assign_instances` in Pacemaker.
"""

from dataclasses import replace
from functools import cmp_to_key

from hasim.core.cib.score import INFINITY
from hasim.core.node import Node
from hasim.core.resource import Clone, Resource
from hasim.core.scheduler.ban_scores import ban_everywhere
from hasim.core.scheduler.placement.colocated_scores import add_dependent_scores
from hasim.core.scheduler.placement.instance_order import InstanceOrder
from hasim.core.scheduler.placement.node_assignment import assign, record_tables, unassign
from hasim.core.scheduler.placement.promotable import add_promotion_scores, choose_promoted
from hasim.core.scheduler.unpack.colocation import list_this_with, list_with_this
from hasim.core.scores import CauseDetail, CauseKind, ScoreTable

SCORE_LABEL = "pcmk__clone_assign"


def assign_clone(resource: Clone, prefer: Node | None = None, stop_if_fail: bool = True) -> Node | None:
    """Assign the instances of a clone, and choose those to be promoted."""
    if resource.assignment_final or resource.assigning:
        return None
    resource.assigning = True
    if resource.promotable:
        add_promotion_scores(resource)
    # Only place the primaries here. Each instance applies the colocations when it is assigned.
    for colocation in list_this_with(resource):
        assign(colocation.primary, prefer, stop_if_fail)
    for colocation in list_with_this(resource):
        add_dependent_scores(colocation, resource)
    record_tables(resource, SCORE_LABEL)
    resource.children.sort(key=cmp_to_key(InstanceOrder().compare))
    InstanceAssigner(resource, resource.children, resource.clone_max, resource.clone_node_max).run()
    if resource.promotable:
        choose_promoted(resource)
    resource.assigning, resource.assignment_final = False, True
    return None


class InstanceAssigner:
    """An assigner of clone instances to nodes. Instances that can stay on their current node are assigned first.

    At most `maximum` instances are assigned in total, and at most `per_node` to each node. The score table of
    `collective` (the clone or bundle) determines the allowed nodes.
    """

    def __init__(self, collective: Resource, instances: list[Resource], maximum: int, per_node: int) -> None:
        self.collective = collective
        self.instances = instances
        self.maximum = maximum
        self.per_node = per_node
        self.assigned = 0

    def run(self) -> None:
        """Keep active instances where they are, up to an even share per node, and then place the rest."""
        available_nodes = 0
        for entry in self.collective.scores.values():
            entry.count = 0
            available_nodes += entry.node.available
        fair_share = max(1, self.maximum // available_nodes) if available_nodes else 1
        for instance in self.instances:
            if self.assigned >= self.maximum:
                break
            self._keep_in_place(instance, fair_share)
        for instance in self.instances:
            if instance.assignment_final:
                continue
            if self.assigned >= self.maximum:
                ban_everywhere(instance, CauseKind.LIMIT, detail=CauseDetail.of("clone-max", most=self.maximum))
            elif self._try_assign(instance, None) is not None:
                self.assigned += 1

    def _keep_in_place(self, instance: Resource, fair_share: int) -> None:
        """Keep an active instance on its current node, unless that node would exceed its share of instances."""
        if instance.assignment_final or not instance.active_on or instance.failed:
            return
        current = instance.current_node
        if current is None or not current.available or current.default_entry.score < 0:
            return
        entry = self.collective.scores.get(current)
        if entry is not None and entry.count < fair_share and self._assign_to_current_node(instance, current):
            entry.count += 1
            self.assigned += 1

    def _assign_to_current_node(self, instance: Resource, current: Node) -> bool:
        """Try to assign `instance` to its current node, and return whether that succeeded.

        If another node is chosen, a slot on that node is reserved for another instance and the assignment is retried.
        """
        entry = instance.scores.get(current)
        if entry is None or entry.score < 0:
            return False
        # Reservations are counted in a copy of the clone's table, so that they last only for this attempt.
        saved_scores = {part: part.scores.copy() for part in instance.walk()}
        saved_collective_scores = self.collective.scores
        self.collective.scores = saved_collective_scores.copy()
        kept = False
        for _ in range(self.maximum - self.assigned):
            chosen = self._try_assign(instance, current)
            if chosen is current:
                kept = True
                break
            # Undo the attempt, except for the slot that it reserved.
            for part, scores in saved_scores.items():
                part.scores = scores.copy()
            if chosen is None:
                instance.assignment_final = False
                break
            unassign(instance)
        self.collective.scores = saved_collective_scores
        return kept

    def _try_assign(self, instance: Resource, prefer: Node | None) -> Node | None:
        """Ban an instance from the nodes that cannot take another one, and assign it to the best remaining node."""
        if instance.assigning:
            return None
        limits = self.collective.scores
        for node in instance.scores:
            if not self._can_take_instance(instance, node, limits):
                detail = explain_limit(self.per_node, limits, node) if instance.cluster.explain else None
                cause = instance.cluster.cause(CauseKind.LIMIT, -INFINITY, detail=detail)
                # If the clone itself is banned from the node, its causes explain the ban of the instance.
                clone_entry = limits.get(node)
                if cause is not None and clone_entry is not None and clone_entry.score < 0 and node.available:
                    cause = replace(cause, because=clone_entry.causes)
                for part in instance.walk():
                    if node in part.scores:
                        part.scores[node].ban(cause)
        # An instance that cannot keep its current node gets a second attempt, so it is not stopped yet.
        chosen = assign(instance, prefer, stop_if_fail=prefer is None)
        if chosen is not None:
            limits.entry(chosen).count += 1
        return chosen

    def _can_take_instance(self, instance: Resource, node: Node, limits: ScoreTable) -> bool:
        """Return whether a node is available, allowed for the clone, and not full. No node takes an orphan."""
        entry = limits.get(node)
        if instance.removed or entry is None or not node.available:
            return False
        return entry.score >= 0 and entry.count < self.per_node


def explain_limit(per_node: int, limits: ScoreTable, node: Node) -> CauseDetail:
    """Return the reason why no further instance can be assigned to `node`."""
    entry = limits.get(node)
    if not node.available:
        return CauseDetail.of("not-available")
    if entry is not None and entry.score >= 0:
        return CauseDetail.of("clone-node-max", most=per_node)
    return CauseDetail.of("clone-not-allowed")
