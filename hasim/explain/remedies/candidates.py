"""Finds changes that may bring a resource to a node, from the causes that keep it away.

`hasim.explain.remedies.search` tries whether they are sufficient.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from hasim.cib import INFINITY, Cib, Element
from hasim.cib.values import is_true
from hasim.explain.remedies import changes
from hasim.explain.remedies.changes import RemedyChange
from hasim.explain.scores import ScoreIndex
from hasim.pacemaker.scheduler.cluster import WorkingSet
from hasim.pacemaker.scheduler.node import Node
from hasim.pacemaker.scheduler.placement.node_criteria import failures
from hasim.pacemaker.scheduler.resource import Clone, Primitive, Resource
from hasim.pacemaker.scheduler.roles import Role
from hasim.pacemaker.scheduler.scores import CauseKind, ScoreCause

_EXPRESSIONS = {"ne": "value", "not_defined": "any"}
"""Operations of a rule's expression that become false when the attribute is set to the expression's value."""


def list_candidates(cluster: WorkingSet, resource: str, node: Node) -> list[RemedyChange]:
    """The changes that may bring the primitive `resource` to `node`, without repetitions."""
    finder = CandidateGenerator(cluster)
    found: dict[RemedyChange, None] = {}
    for leaf in list_instances(cluster, resource):
        for each in finder.suggest_for_resource(leaf, node):
            found.setdefault(each)
    return list(found)


def list_instances(cluster: WorkingSet, resource: str) -> list[Primitive]:
    """The primitive with this id, or all its instances; the name of one instance also means all of them."""
    named = cluster.resource(resource)
    wanted = named.configured_id if isinstance(named, Primitive) else resource
    return [leaf for leaf in cluster.leaves() if leaf.configured_id == wanted]


class CandidateGenerator:
    """Finds what keeps a resource off a node, and follows colocations to other resources."""

    def __init__(self, cluster: WorkingSet) -> None:
        self.cluster = cluster
        self.cib: Cib = cluster.cib
        self.scores = ScoreIndex(cluster.records)
        self._visited: set[tuple[Resource, Node]] = set()

    def suggest_for_resource(self, leaf: Primitive, node: Node) -> Iterator[RemedyChange]:
        """The changes that may bring a primitive to a node."""
        if (leaf, node) in self._visited:
            return
        self._visited.add((leaf, node))
        yield from self._fix_properties()
        yield from self._fix_meta_attributes(leaf)
        yield from self._fix_node(node)
        bill = self.scores.get_breakdown(leaf.id, node.name)
        if bill.score is None:
            yield from self._fix_opt_in(leaf, node)
        elif bill.score < 0:
            yield from self._fix_negative_scores(bill.causes, leaf, node)
        else:
            yield from self._outscore_winner(leaf, node, bill.score, bill.causes)

    # -- causes that concern all resources --

    def _fix_properties(self) -> Iterator[RemedyChange]:
        options = self.cluster.options
        if options.stop_all_resources:
            yield changes.set_property("stop-all-resources", "false")
        if options.maintenance_mode:
            yield changes.set_property("maintenance-mode", "false")
        if not self.cluster.quorate and options.no_quorum_policy != "ignore":
            yield from (changes.start_node(node.name) for node in self._list_offline_nodes())
            yield changes.set_property("no-quorum-policy", "ignore")
        if options.fencing_enabled and not self.cluster.has_fence_device:
            yield changes.set_property("stonith-enabled", "false")

    def _list_offline_nodes(self) -> list[Node]:
        return [node for node in self.cluster.nodes if not node.online and not node.is_remote]

    def _fix_node(self, node: Node) -> Iterator[RemedyChange]:
        if node.is_remote:
            if not node.online and node.connection is not None:
                for other in self.cluster.nodes:
                    if other.available and not other.is_remote:
                        yield from self.suggest_for_resource(node.connection, other)
            return
        if not node.online or node.unclean or node.shutting_down:
            yield changes.start_node(node.name)
        elif node.standby and not node.pending:
            yield changes.end_standby(node.name)
        if node.maintenance and not self.cluster.options.maintenance_mode:
            yield changes.end_maintenance(node.name)

    # -- settings of the resource and its parents --

    def _fix_meta_attributes(self, leaf: Primitive) -> Iterator[RemedyChange]:
        for each in iter_lineage(leaf):
            if each.meta.get("target-role", "").lower() == "stopped":
                yield changes.set_meta_attribute(self.find_meta_holder(each, "target-role"), "target-role", "Started")
            if each.meta.get("is-managed") is not None and not is_true(each.meta["is-managed"]):
                yield changes.set_meta_attribute(self.find_meta_holder(each, "is-managed"), "is-managed", "true")
            if is_true(each.meta.get("maintenance")) and not self.cluster.options.maintenance_mode:
                yield changes.set_meta_attribute(self.find_meta_holder(each, "maintenance"), "maintenance", "false")
        if leaf.blocked or leaf.failed:
            for node in leaf.active_on:
                yield self.suggest_cleanup(leaf, node)

    def find_meta_holder(self, resource: Resource, name: str) -> str:
        """The id of the resource that has, or should get, a meta-attribute: itself or the innermost parent with it."""
        for each in iter_lineage(resource):
            found = self.cib.by_id(each.configured_id)
            if found is not None and any(pair.get("name") == name for pair in _iter_meta_pairs(found)):
                return each.configured_id
        outer = resource.top if resource.in_clone is not None else resource
        return outer.configured_id

    # -- causes of a negative score --

    def _fix_opt_in(self, leaf: Primitive, node: Node) -> Iterator[RemedyChange]:
        if not self.cluster.options.symmetric:
            yield self._prefer(leaf, node, self._get_best_score(leaf) + 1)
            yield self._prefer(leaf, node, INFINITY)
            yield changes.set_property("symmetric-cluster", "true")

    def _fix_negative_scores(self, causes: Iterable[ScoreCause], owner: Resource, node: Node) -> Iterator[RemedyChange]:
        for cause in causes:
            if cause.score >= 0:
                continue
            inner = (self.cluster.resource(cause.resource) or owner) if cause.resource else owner
            yield from self._fix_score_cause(cause, owner, inner, node)
            if cause.kind is CauseKind.DEPENDENT:
                yield from self._fix_negative_scores(cause.because, inner, node)

    def _fix_score_cause(
        self, cause: ScoreCause, owner: Resource, inner: Resource, node: Node
    ) -> Iterator[RemedyChange]:
        match cause.kind:
            case CauseKind.LOCATION:
                yield from self._remove_constraint(cause.id)
                yield from self._satisfy_rule(cause.rule, node)
            case CauseKind.THRESHOLD:
                yield self.suggest_cleanup(inner, node)
                yield from self._raise_threshold(inner, node)
            case CauseKind.FAILURE | CauseKind.MULTIPLE_ACTIVE:
                yield self.suggest_cleanup(inner, node)
            case CauseKind.COLOCATION:
                yield from self._remove_constraint(cause.id)
                yield from self._relocate(inner, node)
            case CauseKind.DEPENDENT:
                yield from self._remove_constraint(cause.id)
            case CauseKind.TICKET:
                yield from self._fix_ticket(cause.id)
            case CauseKind.SHUTDOWN_LOCK:
                yield changes.set_property("shutdown-lock", "false")
            case CauseKind.HEALTH:
                yield from self.suggest_health_fixes(node)
            case CauseKind.CAPACITY:
                yield from self.suggest_capacity(owner, node)
            case CauseKind.LIMIT:
                yield from self.suggest_clone_limits(owner)
            case CauseKind.DISCOVERY:
                yield from self.suggest_discovery_fixes(owner)
            case CauseKind.TARGET_ROLE:
                for leaf in inner.leaves():
                    yield from self._fix_meta_attributes(leaf)

    def _remove_constraint(self, id: str) -> Iterator[RemedyChange]:
        """The removal of the constraint with this id, or with a part that has it."""
        for constraint in self.cib.constraints.children:
            if constraint.id == id or any(each.id == id for each in constraint.walk()):
                together = changes.unmove(constraint, self.cib)
                yield together if together.fields["id"] == constraint.id else changes.remove_constraint(constraint)
                return

    def _satisfy_rule(self, rule: str, node: Node) -> Iterator[RemedyChange]:
        """Other values for permanent attributes that a rule tests."""
        found = self.cib.by_id(rule) if rule else None
        for each in found.all("expression") if found is not None else ():
            name, operation = each.get("attribute") or "", each.get("operation") or ""
            by_agents = any(name in other.transient for other in self.cluster.nodes)
            if operation in _EXPRESSIONS and name and not name.startswith("#") and not by_agents:
                yield changes.set_node_attribute(node.name, name, each.get("value") or "1")

    def suggest_cleanup(self, resource: Resource, node: Node) -> RemedyChange:
        """The clean-up of a resource, and of everything in the same group or clone, on a node."""
        active: dict[str, bool] = {}
        for leaf in resource.top.leaves():
            for name in {leaf.attribute_name, leaf.configured_id, leaf.id}:
                active[name] = active.get(name, False) or node in leaf.active_on
        members = set(resource.top.leaves())
        failed = tuple(
            each.element
            for each in self.cluster.failures
            if each.node is node and each.resource in members and each.element is not None
        )
        return changes.clean_up(next(resource.leaves()).configured_id, node.name, active, failed)

    def _raise_threshold(self, resource: Resource, node: Node) -> Iterator[RemedyChange]:
        for leaf in resource.leaves():
            count = failures(leaf, node)
            if 0 < leaf.migration_threshold <= count < INFINITY:
                yield changes.set_meta_attribute(
                    self.find_meta_holder(leaf, "migration-threshold"), "migration-threshold", str(count + 1)
                )

    def _relocate(self, other: Resource, node: Node) -> Iterator[RemedyChange]:
        """The changes that bring another resource to the node, or ban it from there if it is already there."""
        leaf = next(other.leaves(), None)
        if leaf is None:
            return
        if leaf.assigned is node:
            yield changes.ban(leaf.top.configured_id, node.name)
        else:
            yield from self.suggest_for_resource(leaf, node)

    def _fix_ticket(self, id: str) -> Iterator[RemedyChange]:
        found = self.cib.by_id(id)
        if found is not None and found.get("ticket"):
            yield changes.grant_ticket(found.get("ticket") or "")
            yield changes.remove_constraint(found)

    def suggest_health_fixes(self, node: Node) -> Iterator[RemedyChange]:
        """Changes that declare a node healthy; the last one disables the health check."""
        for name in node.permanent:
            if name.startswith("#health") and name not in node.transient:
                yield changes.set_node_attribute(node.name, name, "green", "health")
        yield changes.set_property("node-health-strategy", "none")

    def suggest_capacity(self, owner: Resource, node: Node) -> Iterator[RemedyChange]:
        """Changes that give a node more capacity; the last one disables the capacity check."""
        for leaf in owner.leaves():
            for name, amount in leaf.utilization.items():
                left = node.capacity.get(name, 0)
                if left < amount:
                    yield changes.set_capacity(
                        node.name, name, str(_read_capacity(self.cib, node, name) + amount - left)
                    )
        yield changes.set_property("placement-strategy", "default")

    def suggest_clone_limits(self, owner: Resource) -> Iterator[RemedyChange]:
        """Higher limits for the clone to which an instance belongs."""
        clone = owner.in_clone
        if isinstance(clone, Clone):
            holder = clone.configured_id
            if clone.clone_max < len(self.cluster.nodes):
                yield changes.set_meta_attribute(holder, "clone-max", str(clone.clone_max + 1))
            if clone.unique:
                yield changes.set_meta_attribute(holder, "clone-node-max", str(clone.clone_node_max + 1))

    def suggest_discovery_fixes(self, owner: Resource) -> Iterator[RemedyChange]:
        """The removal of constraints that restrict a resource to the nodes that they name."""
        for each in iter_lineage(owner):
            for location in each.locations:
                found = self.cib.by_id(location.id)
                if found is not None and found.get("resource-discovery") == "exclusive":
                    yield changes.remove_constraint(found)

    # -- causes for the choice of another node --

    def _outscore_winner(
        self, leaf: Primitive, node: Node, score: int, causes: tuple[ScoreCause, ...]
    ) -> Iterator[RemedyChange]:
        """The changes for a resource that may run on the node, but is assigned to another node or to none."""
        winner = leaf.assigned
        if winner is None or winner is node:
            entry = leaf.scores.get(node)
            if entry is not None and entry.score < 0:  # became negative during the assignment
                yield from self._fix_negative_scores(entry.causes, leaf, node)
            yield from self.suggest_clone_limits(leaf)
            return
        yield from self.suggest_clone_limits(leaf)
        top = leaf.top
        best = self.scores.get_breakdown(leaf.id, winner.name)
        gap = (best.score or 0) - score
        if -INFINITY < score < INFINITY and (best.score or 0) < INFINITY:
            yield self._prefer(leaf, node, gap + 1)
        yield changes.move(top.configured_id, node.name)
        if leaf.in_clone is None:
            yield changes.move(top.configured_id, node.name, winner.name)
        yield changes.ban(top.configured_id, winner.name)
        yield from self._remove_preferences(best.causes, leaf)
        yield from self._fix_negative_scores(causes, leaf, node)

    def _remove_preferences(self, causes: Iterable[ScoreCause], owner: Resource) -> Iterator[RemedyChange]:
        """The removal of what favours another node."""
        for cause in causes:
            if cause.score <= 0:
                continue
            inner = (self.cluster.resource(cause.resource) or owner) if cause.resource else owner
            match cause.kind:
                case CauseKind.LOCATION | CauseKind.COLOCATION:
                    yield from self._remove_constraint(cause.id)
                case CauseKind.STICKINESS:
                    yield changes.set_meta_attribute(
                        self.find_meta_holder(owner, "resource-stickiness"), "resource-stickiness", "0"
                    )
                case CauseKind.DEPENDENT:
                    yield from self._remove_constraint(cause.id)
                    yield from self._remove_preferences(cause.because, inner)

    def _prefer(self, leaf: Primitive, node: Node, score: int) -> RemedyChange:
        value = "INFINITY" if score >= INFINITY else str(score)
        return changes.prefer_node(leaf.top.configured_id, node.name, value, lambda id: self.cib.by_id(id) is not None)

    def _get_best_score(self, leaf: Primitive) -> int:
        scores = [entry.score for entry in leaf.scores.values() if entry.node.available and entry.score < INFINITY]
        return max([*scores, 0])

    # -- orderings --

    def suggest_for_orderings(self, leaf: Primitive, barred_by: Iterable[Resource]) -> Iterator[RemedyChange]:
        """The changes for a resource that has its node but cannot start, because others that come first cannot."""
        blockers = list(barred_by)
        ids = {each.id for other in blockers for part in other.leaves() for each in iter_lineage(part)}
        own = {each.configured_id for each in iter_lineage(leaf)}
        for other in blockers:
            for part in other.leaves():
                for node in self.cluster.nodes:
                    if part.assigned is None or part.coming_role is Role.STOPPED:
                        yield from self.suggest_for_resource(part, node)
        for ordering in self.cib.constraints.all("rsc_order"):
            names = {ordering.get("first"), ordering.get("then")}
            names |= {each.id for each in ordering.walk() if each.tag == "resource_ref"}
            if names & own and names & ids:
                yield changes.remove_constraint(ordering)


def iter_lineage(resource: Resource | None) -> Iterator[Resource]:
    """A resource and its parents, from the inside out."""
    while resource is not None:
        yield resource
        resource = resource.parent


def list_referenced_ids(constraint: Element) -> set[str | None]:
    """The ids that an order or a colocation names, its own included; also those in its resource sets."""
    return {one.get(name) for one in constraint.walk() for name in ("first", "then", "rsc", "with-rsc", "id")}


def _iter_meta_pairs(element: Element) -> Iterator[Element]:
    for sets in element.all("meta_attributes"):
        yield from sets.all("nvpair")


def _read_capacity(cib: Cib, node: Node, name: str) -> int:
    """The node's configured capacity of this name."""
    for element in cib.nodes.all("node"):
        if element.id == node.id:
            for sets in element.all("utilization"):
                for pair in sets.all("nvpair"):
                    if pair.get("name") == name and (pair.get("value") or "").isdecimal():
                        return int(pair.get("value") or "0")
    return 0
