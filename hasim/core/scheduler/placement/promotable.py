"""Choose which instances of a promotable clone to promote.

Corresponds to `pcmk__set_instance_roles`, `pcmk__add_promotion_scores` and `pcmk__require_promotion_tickets` in
Pacemaker.
"""

import re
from functools import cmp_to_key

from hasim.core.cib import score as arithmetic
from hasim.core.cib.score import INFINITY, parse_score
from hasim.core.constraints import Ticket
from hasim.core.node import Node
from hasim.core.resource import Clone, Primitive, Resource
from hasim.core.roles import Role
from hasim.core.scheduler.ban_scores import ban_everywhere
from hasim.core.scheduler.placement.colocate import apply_colocation, get_single_node
from hasim.core.scheduler.placement.colocated_scores import ScoreMergeOptions, add_colocated_scores, get_host_attribute
from hasim.core.scheduler.placement.instance_order import InstanceOrder
from hasim.core.scheduler.unpack.colocation import has_influence, list_this_with, list_with_this
from hasim.core.scores import CauseDetail, CauseKind, ScoreCause, ScoreEntry, ScoreRecord

_INSTANCE_SUFFIX = re.compile(r":[0-9]+$")


def add_promotion_scores(clone: Clone) -> None:
    """Add each instance's positive promotion scores to its node scores."""
    for instance in clone.children:
        for node, entry in instance.scores.items():
            if not node.available:
                continue
            score, _ = get_promotion_score(instance, node)
            if score > 0:
                entry.add(score, clone.cluster.cause(CauseKind.PROMOTION, score))
                instance.priority = max(instance.priority, score)


def get_promotion_score(resource: Resource, node: Node) -> tuple[int, bool]:
    """Return the promotion score of an instance or member on `node`, and whether it defaulted to 0."""
    if not isinstance(resource, Primitive):
        parts = [get_promotion_score(child, node) for child in resource.children]
        return sum(score for score, _ in parts), all(is_unset for _, is_unset in parts)
    if not _does_score_apply(resource, node):
        return 0, True
    # The agent sets this attribute to say how suitable its instance is for promotion.
    name = resource.attribute_name
    value = _get_attribute(resource, node, f"master-{name}")
    if value is None and not resource.unique:
        value = _get_attribute(resource, node, f"master-{_INSTANCE_SUFFIX.sub('', name)}")
    return (0, True) if value is None else (parse_score(value), False)


def _get_attribute(resource: Primitive, node: Node, name: str) -> str | None:
    """Return a node attribute, using a guest node's host if the resource has ``container-attribute-target=host``."""
    if node.is_guest and resource.meta.get("container-attribute-target", "").lower() == "host":
        return get_host_attribute(node, name, assigned=resource.assignment_final)
    return node.attributes.get(name)


def _does_score_apply(resource: Primitive, node: Node) -> bool:
    """Return whether the promotion score on `node` applies to this instance rather than to a sibling instance."""
    entry = resource.scores.get(node)
    if entry is None or entry.score < 0:
        return False
    if not resource.unique:
        # Anonymous instances share one attribute per node. It belongs to the instance that is active there, if any.
        siblings = [leaf for leaf in resource.top.leaves() if leaf.configured_id == resource.configured_id]
        active_sibling = next((leaf for leaf in siblings if node in leaf.active_on), None)
        if active_sibling is resource:
            return True
        if active_sibling is None and any(node in leaf.known_on for leaf in siblings):
            return True
    # Before any probe, as when the cluster starts, the stored score is all there is to go by.
    if not resource.active_on and not resource.known_on:
        return True
    return node in resource.known_on or node in resource.active_on


def choose_promoted(clone: Clone) -> None:
    """Promote the best instances up to the limit, and set the others to unpromoted."""
    promotion = _PromotionChooser(clone)
    promotion.rate()
    promotion.sort()
    promotion.choose()
    # Restore the priorities, which held the promotion scores in the meantime.
    for instance in clone.children:
        instance.priority = clone.priority


class _PromotionChooser:
    """A selector for the clone instances to promote. `scores` holds each instance's promotion score."""

    def __init__(self, clone: Clone) -> None:
        self.clone = clone
        self.cluster = clone.cluster
        self.scores: dict[Resource, ScoreEntry] = {}

    def rate(self) -> None:
        """Calculate the promotion score of each instance on its assigned node."""
        for entry in self.clone.scores.values():
            entry.count = 0
        for instance in self.clone.children:
            for part in instance.walk():
                if part.role is Role.STARTED:
                    part.role = Role.UNPROMOTED
            node = get_single_node(instance)
            if node is not None:
                self._rate_on(instance, node)

    def _rate_on(self, instance: Resource, node: Node) -> None:
        """Add up the score from the agent and those from the locations and colocations of the promoted role."""
        rating = ScoreEntry(node)
        next_role = instance.effective_next_role
        if next_role in (Role.UNKNOWN, Role.STARTED):
            score, is_unset = get_promotion_score(instance, node)
            # An instance whose agent has set no score is promoted only if a constraint favors it.
            score = -1 if is_unset else score
            detail = CauseDetail.of("not-set") if is_unset else None
            rating.put(score, self.cluster.cause(CauseKind.PROMOTION, score, detail=detail))
        elif next_role in (Role.UNPROMOTED, Role.STOPPED):
            rating.put(-INFINITY, self.cluster.cause(CauseKind.TARGET_ROLE, -INFINITY))
        else:
            rating.put(instance.priority, self.cluster.cause(CauseKind.PROMOTION, instance.priority))
        self._add_locations(instance, rating)
        instance.priority = rating.score
        for colocation in list_this_with(instance):
            delta = apply_colocation(instance, colocation.primary, colocation)
            rating.add(delta, self._build_cause(colocation.id, colocation.primary, delta) if delta else None)
        instance.priority = rating.score
        if next_role is Role.PROMOTED:
            rating.put(INFINITY, self.cluster.cause(CauseKind.TARGET_ROLE, INFINITY))
        self.scores[instance] = rating

    def _build_cause(self, id: str, primary: Resource, delta: int) -> ScoreCause | None:
        return self.cluster.cause(CauseKind.COLOCATION, delta, id, primary.id)

    def _add_locations(self, instance: Resource, rating: ScoreEntry) -> None:
        """Add the scores that location constraints for the promoted role give the instance's node."""
        for location in (*instance.locations, *self.clone.locations):
            if location.role is Role.PROMOTED:
                for node_score in location.entries:
                    if node_score.node is rating.node:
                        cause = self.cluster.cause(
                            CauseKind.LOCATION, node_score.score, location.id, rule=node_score.rule
                        )
                        rating.add(node_score.score, cause)

    def sort(self) -> None:
        """Merge the clone's node scores into the promotion scores, and sort the instances by the result."""
        clone = self.clone
        clone.merging_scores = clone.promotion_started = True
        for rating in self.scores.values():
            entry = clone.scores.get(rating.node)
            if rating.score >= 0 and entry is not None:
                entry.score = arithmetic.add(entry.score, rating.score)
                entry.causes += rating.causes
        # Resources that run with the promoted instance have a say in where it is.
        for colocation in list_with_this(clone):
            if colocation.primary_role is Role.PROMOTED and has_influence(colocation):
                options = ScoreMergeOptions(clone, active=True, nonnegative=True)
                clone.scores = add_colocated_scores(
                    colocation.dependent, clone.scores, colocation, colocation.score / INFINITY, options
                )
        self._check_tickets()
        for instance in clone.children:
            self._finalize_score(instance)
        order = InstanceOrder()
        clone.children.sort(key=cmp_to_key(lambda left, right: self._compare(order, left, right)))
        clone.merging_scores = False

    def _check_tickets(self) -> None:
        """Prevent all promotions if the promoted role depends on a ticket that this site cannot use."""
        for constraint in self.clone.tickets:
            ticket = self.cluster.tickets.get(constraint.ticket, Ticket(constraint.ticket))
            if constraint.role is Role.PROMOTED and (ticket.standby or not ticket.granted):
                ban_everywhere(
                    self.clone,
                    CauseKind.TICKET,
                    id=constraint.id,
                    detail=CauseDetail.of("ticket", ticket=constraint.ticket),
                )

    def _finalize_score(self, instance: Resource) -> None:
        """Give a candidate the merged score of its node. An unmanaged instance that is promoted stays promoted."""
        node = get_single_node(instance)
        rating = self.scores.get(instance)
        if not instance.managed and instance.effective_next_role is Role.PROMOTED and node is not None:
            final = ScoreEntry(node)
            final.put(INFINITY, self.cluster.cause(CauseKind.UNMANAGED, INFINITY))
            self.scores[instance] = final
        elif node is None:
            self.scores.pop(instance, None)
        elif rating is not None and rating.score >= 0:
            entry = self.clone.scores.get(node)
            if entry is not None:
                rating.score, rating.causes = entry.score, entry.causes

    def _get_score(self, instance: Resource) -> int:
        rating = self.scores.get(instance)
        return -INFINITY if rating is None else rating.score

    def _compare(self, order: InstanceOrder, left: Resource, right: Resource) -> int:
        """Prefer the higher score and then the higher current role, so that a tie does not move the promoted role."""
        by_score = self._get_score(right) - self._get_score(left)
        return by_score or right.current_role - left.current_role or order.compare(left, right)

    def choose(self) -> None:
        """Promote up to promoted-max instances in sorted order."""
        promoted_count = 0
        for instance in self.clone.children:
            self._record(instance)
            below_limit = promoted_count < self.clone.promoted_max or not self.clone.managed
            is_candidate = below_limit and self._get_score(instance) >= 0
            entry = self._find_promotion_entry(instance) if is_candidate else None
            if entry is None or (self.cluster.frozen_without_quorum and instance.current_role is not Role.PROMOTED):
                _leave_unpromoted(instance)
                continue
            entry.count += 1
            promoted_count += 1
            for part in instance.walk():
                if part.next_role is Role.UNKNOWN:
                    part.next_role = Role.PROMOTED

    def _record(self, instance: Resource) -> None:
        """Record an instance's promotion score for ``crm_simulate -s``."""
        rating = self.scores.get(instance)
        if rating is not None:
            record = ScoreRecord("", instance.id, rating.node.name, rating.score, rating.causes)
        else:
            cause = self.cluster.cause(CauseKind.NODE, -INFINITY, detail=CauseDetail.of("not-active"))
            record = ScoreRecord("", instance.id, "", -INFINITY, (cause,) if cause else ())
        self.cluster.records.append(record)

    def _find_promotion_entry(self, resource: Resource) -> ScoreEntry | None:
        """Return the clone's score entry for the node on which `resource` can be promoted, or None."""
        if not all(self._find_promotion_entry(child) for child in resource.children):
            return None
        node = get_single_node(resource)
        if node is None:
            return None
        if not resource.managed:
            if resource.current_role is not Role.PROMOTED:
                return None
        # At this stage, an instance's `priority` holds its promotion score.
        elif resource.priority < 0 or not _is_available_for_promotion(node):
            return None
        entry = self.clone.scores.get(node)
        if entry is None:
            return None
        return entry if entry.count < self.clone.promoted_node_max or not resource.managed else None


def _is_available_for_promotion(node: Node) -> bool:
    """Return whether a node is available. A guest node also requires its launcher to be assigned."""
    launcher = node.launcher if node.is_guest else None
    return node.available and (launcher is None or launcher.assigned is not None)


def _leave_unpromoted(resource: Resource) -> None:
    for part in resource.walk():
        part.next_role = Role.UNPROMOTED if part.assigned_nodes else Role.STOPPED
