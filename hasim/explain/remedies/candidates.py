"""Finds changes that may bring a resource to a node, from the causes that keep it away.

`hasim.explain.remedies.search` tries whether they are sufficient.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from hasim.cib import INFINITY, Cib, Element
from hasim.cib.values import is_true
from hasim.explain.bills import Bills
from hasim.explain.remedies import changes
from hasim.explain.remedies.changes import Change
from hasim.pacemaker.scheduler.cluster import Cluster
from hasim.pacemaker.scheduler.node import Node
from hasim.pacemaker.scheduler.placement.node_criteria import failures
from hasim.pacemaker.scheduler.resource import Clone, Primitive, Resource
from hasim.pacemaker.scheduler.roles import Role
from hasim.pacemaker.scheduler.scores import CauseKind, ScoreCause

_EXPRESSIONS = {"ne": "value", "not_defined": "any"}
"""Operations of a rule's expression that become false when the attribute is set to the expression's value."""


def candidates(cluster: Cluster, resource: str, node: Node) -> list[Change]:
    """The changes that may bring the primitive `resource` to `node`, without repetitions."""
    finder = Finder(cluster)
    found: dict[Change, None] = {}
    for leaf in instances(cluster, resource):
        for each in finder.for_resource(leaf, node):
            found.setdefault(each)
    return list(found)


def instances(cluster: Cluster, resource: str) -> list[Primitive]:
    """The primitive with this id, or all its instances; the name of one instance also means all of them."""
    named = cluster.resource(resource)
    wanted = named.configured_id if isinstance(named, Primitive) else resource
    return [leaf for leaf in cluster.leaves() if leaf.configured_id == wanted]


class Finder:
    """Finds what keeps a resource off a node, and follows colocations to other resources."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.cib: Cib = cluster.cib
        self.bills = Bills(cluster.records)
        self._asked: set[tuple[Resource, Node]] = set()

    def for_resource(self, leaf: Primitive, node: Node) -> Iterator[Change]:
        """The changes that may bring a primitive to a node."""
        if (leaf, node) in self._asked:
            return
        self._asked.add((leaf, node))
        yield from self._of_options()
        yield from self._of_lineage(leaf)
        yield from self._of_node(node)
        bill = self.bills.receipt(leaf.id, node.name)
        if bill.score is None:
            yield from self._not_considered(leaf, node)
        elif bill.score < 0:
            yield from self._against(bill.causes, leaf, node)
        else:
            yield from self._outbid(leaf, node, bill.score, bill.causes)

    # -- causes that concern all resources --

    def _of_options(self) -> Iterator[Change]:
        options = self.cluster.options
        if options.stop_all_resources:
            yield changes.option("stop-all-resources", "false")
        if options.maintenance_mode:
            yield changes.option("maintenance-mode", "false")
        if not self.cluster.quorate and options.no_quorum_policy != "ignore":
            yield from (changes.start_node(node.name) for node in self._down())
            yield changes.option("no-quorum-policy", "ignore")
        if options.fencing_enabled and not self.cluster.has_fence_device:
            yield changes.option("stonith-enabled", "false")

    def _down(self) -> list[Node]:
        return [node for node in self.cluster.nodes if not node.online and not node.is_remote]

    def _of_node(self, node: Node) -> Iterator[Change]:
        if node.is_remote:
            if not node.online and node.connection is not None:
                for other in self.cluster.nodes:
                    if other.available and not other.is_remote:
                        yield from self.for_resource(node.connection, other)
            return
        if not node.online or node.unclean or node.shutting_down:
            yield changes.start_node(node.name)
        elif node.standby and not node.pending:
            yield changes.online(node.name)
        if node.maintenance and not self.cluster.options.maintenance_mode:
            yield changes.ready(node.name)

    # -- settings of the resource and its parents --

    def _of_lineage(self, leaf: Primitive) -> Iterator[Change]:
        for each in lineage(leaf):
            if each.meta.get("target-role", "").lower() == "stopped":
                yield changes.meta(self.holder(each, "target-role"), "target-role", "Started")
            if each.meta.get("is-managed") is not None and not is_true(each.meta["is-managed"]):
                yield changes.meta(self.holder(each, "is-managed"), "is-managed", "true")
            if is_true(each.meta.get("maintenance")) and not self.cluster.options.maintenance_mode:
                yield changes.meta(self.holder(each, "maintenance"), "maintenance", "false")
        if leaf.blocked or leaf.failed:
            for node in leaf.active_on:
                yield self.cleanup(leaf, node)

    def holder(self, resource: Resource, name: str) -> str:
        """The id of the resource that has, or should get, a meta-attribute: itself or the innermost parent with it."""
        for each in lineage(resource):
            found = self.cib.by_id(each.configured_id)
            if found is not None and any(pair.get("name") == name for pair in _pairs(found)):
                return each.configured_id
        outer = resource.top if resource.in_clone is not None else resource
        return outer.configured_id

    # -- causes of a negative score --

    def _not_considered(self, leaf: Primitive, node: Node) -> Iterator[Change]:
        if not self.cluster.options.symmetric:
            yield self._prefer(leaf, node, self._best(leaf) + 1)
            yield self._prefer(leaf, node, INFINITY)
            yield changes.option("symmetric-cluster", "true")

    def _against(self, causes: Iterable[ScoreCause], owner: Resource, node: Node) -> Iterator[Change]:
        for cause in causes:
            if cause.score >= 0:
                continue
            inner = (self.cluster.resource(cause.resource) or owner) if cause.resource else owner
            yield from self._undo(cause, owner, inner, node)
            if cause.kind is CauseKind.DEPENDENT:
                yield from self._against(cause.because, inner, node)

    def _undo(self, cause: ScoreCause, owner: Resource, inner: Resource, node: Node) -> Iterator[Change]:
        match cause.kind:
            case CauseKind.LOCATION:
                yield from self._drop(cause.id)
                yield from self._satisfy(cause.rule, node)
            case CauseKind.THRESHOLD:
                yield self.cleanup(inner, node)
                yield from self._raise_threshold(inner, node)
            case CauseKind.FAILURE | CauseKind.MULTIPLE_ACTIVE:
                yield self.cleanup(inner, node)
            case CauseKind.COLOCATION:
                yield from self._drop(cause.id)
                yield from self._bring(inner, node)
            case CauseKind.DEPENDENT:
                yield from self._drop(cause.id)
            case CauseKind.TICKET:
                yield from self._ticket(cause.id)
            case CauseKind.SHUTDOWN_LOCK:
                yield changes.option("shutdown-lock", "false")
            case CauseKind.HEALTH:
                yield from self.heal(node)
            case CauseKind.CAPACITY:
                yield from self.more_room(owner, node)
            case CauseKind.LIMIT:
                yield from self.more_instances(owner)
            case CauseKind.DISCOVERY:
                yield from self.drop_exclusive(owner)
            case CauseKind.TARGET_ROLE:
                for leaf in inner.leaves():
                    yield from self._of_lineage(leaf)

    def _drop(self, id: str) -> Iterator[Change]:
        """The removal of the constraint with this id, or with a part that has it."""
        for constraint in self.cib.constraints.children:
            if constraint.id == id or any(each.id == id for each in constraint.walk()):
                together = changes.unmove(constraint, self.cib)
                yield together if together.fields["id"] == constraint.id else changes.drop(constraint)
                return

    def _satisfy(self, rule: str, node: Node) -> Iterator[Change]:
        """Other values for permanent attributes that a rule tests."""
        found = self.cib.by_id(rule) if rule else None
        for each in found.all("expression") if found is not None else ():
            name, operation = each.get("attribute") or "", each.get("operation") or ""
            by_agents = any(name in other.transient for other in self.cluster.nodes)
            if operation in _EXPRESSIONS and name and not name.startswith("#") and not by_agents:
                yield changes.attribute(node.name, name, each.get("value") or "1")

    def cleanup(self, resource: Resource, node: Node) -> Change:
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
        return changes.cleanup(next(resource.leaves()).configured_id, node.name, active, failed)

    def _raise_threshold(self, resource: Resource, node: Node) -> Iterator[Change]:
        for leaf in resource.leaves():
            count = failures(leaf, node)
            if 0 < leaf.migration_threshold <= count < INFINITY:
                yield changes.meta(self.holder(leaf, "migration-threshold"), "migration-threshold", str(count + 1))

    def _bring(self, other: Resource, node: Node) -> Iterator[Change]:
        """The changes that bring another resource to the node, or ban it from there if it is already there."""
        leaf = next(other.leaves(), None)
        if leaf is None:
            return
        if leaf.assigned is node:
            yield changes.ban(leaf.top.configured_id, node.name)
        else:
            yield from self.for_resource(leaf, node)

    def _ticket(self, id: str) -> Iterator[Change]:
        found = self.cib.by_id(id)
        if found is not None and found.get("ticket"):
            yield changes.ticket(found.get("ticket") or "")
            yield changes.drop(found)

    def heal(self, node: Node) -> Iterator[Change]:
        """Changes that declare a node healthy; the last one disables the health check."""
        for name in node.permanent:
            if name.startswith("#health") and name not in node.transient:
                yield changes.attribute(node.name, name, "green", "health")
        yield changes.option("node-health-strategy", "none")

    def more_room(self, owner: Resource, node: Node) -> Iterator[Change]:
        """Changes that give a node more capacity; the last one disables the capacity check."""
        for leaf in owner.leaves():
            for name, amount in leaf.utilization.items():
                left = node.capacity.get(name, 0)
                if left < amount:
                    yield changes.capacity(node.name, name, str(_configured(self.cib, node, name) + amount - left))
        yield changes.option("placement-strategy", "default")

    def more_instances(self, owner: Resource) -> Iterator[Change]:
        """Higher limits for the clone to which an instance belongs."""
        clone = owner.in_clone
        if isinstance(clone, Clone):
            holder = clone.configured_id
            if clone.clone_max < len(self.cluster.nodes):
                yield changes.meta(holder, "clone-max", str(clone.clone_max + 1))
            if clone.unique:
                yield changes.meta(holder, "clone-node-max", str(clone.clone_node_max + 1))

    def drop_exclusive(self, owner: Resource) -> Iterator[Change]:
        """The removal of constraints that restrict a resource to the nodes that they name."""
        for each in lineage(owner):
            for location in each.locations:
                found = self.cib.by_id(location.id)
                if found is not None and found.get("resource-discovery") == "exclusive":
                    yield changes.drop(found)

    # -- causes for the choice of another node --

    def _outbid(self, leaf: Primitive, node: Node, score: int, causes: tuple[ScoreCause, ...]) -> Iterator[Change]:
        """The changes for a resource that may run on the node, but is assigned to another node or to none."""
        winner = leaf.assigned
        if winner is None or winner is node:
            entry = leaf.scores.get(node)
            if entry is not None and entry.score < 0:  # became negative during the assignment
                yield from self._against(entry.causes, leaf, node)
            yield from self.more_instances(leaf)
            return
        yield from self.more_instances(leaf)
        top = leaf.top
        best = self.bills.receipt(leaf.id, winner.name)
        gap = (best.score or 0) - score
        if -INFINITY < score < INFINITY and (best.score or 0) < INFINITY:
            yield self._prefer(leaf, node, gap + 1)
        yield changes.move(top.configured_id, node.name)
        if leaf.in_clone is None:
            yield changes.move(top.configured_id, node.name, winner.name)
        yield changes.ban(top.configured_id, winner.name)
        yield from self._in_favour(best.causes, leaf)
        yield from self._against(causes, leaf, node)

    def _in_favour(self, causes: Iterable[ScoreCause], owner: Resource) -> Iterator[Change]:
        """The removal of what favours another node."""
        for cause in causes:
            if cause.score <= 0:
                continue
            inner = (self.cluster.resource(cause.resource) or owner) if cause.resource else owner
            match cause.kind:
                case CauseKind.LOCATION | CauseKind.COLOCATION:
                    yield from self._drop(cause.id)
                case CauseKind.STICKINESS:
                    yield changes.meta(self.holder(owner, "resource-stickiness"), "resource-stickiness", "0")
                case CauseKind.DEPENDENT:
                    yield from self._drop(cause.id)
                    yield from self._in_favour(cause.because, inner)

    def _prefer(self, leaf: Primitive, node: Node, score: int) -> Change:
        value = "INFINITY" if score >= INFINITY else str(score)
        return changes.prefer(leaf.top.configured_id, node.name, value, lambda id: self.cib.by_id(id) is not None)

    def _best(self, leaf: Primitive) -> int:
        scores = [entry.score for entry in leaf.scores.values() if entry.node.available and entry.score < INFINITY]
        return max([*scores, 0])

    # -- orderings --

    def for_orderings(self, leaf: Primitive, barred_by: Iterable[Resource]) -> Iterator[Change]:
        """The changes for a resource that has its node but cannot start, because others that come first cannot."""
        blockers = list(barred_by)
        ids = {each.id for other in blockers for part in other.leaves() for each in lineage(part)}
        own = {each.configured_id for each in lineage(leaf)}
        for other in blockers:
            for part in other.leaves():
                for node in self.cluster.nodes:
                    if part.assigned is None or part.coming_role is Role.STOPPED:
                        yield from self.for_resource(part, node)
        for ordering in self.cib.constraints.all("rsc_order"):
            names = {ordering.get("first"), ordering.get("then")}
            names |= {each.id for each in ordering.walk() if each.tag == "resource_ref"}
            if names & own and names & ids:
                yield changes.drop(ordering)


def lineage(resource: Resource | None) -> Iterator[Resource]:
    """A resource and its parents, from the inside out."""
    while resource is not None:
        yield resource
        resource = resource.parent


def named_in(constraint: Element) -> set[str | None]:
    """The ids that an order or a colocation names, its own included; also those in its resource sets."""
    return {one.get(name) for one in constraint.walk() for name in ("first", "then", "rsc", "with-rsc", "id")}


def _pairs(element: Element) -> Iterator[Element]:
    for sets in element.all("meta_attributes"):
        yield from sets.all("nvpair")


def _configured(cib: Cib, node: Node, name: str) -> int:
    """The node's configured capacity of this name."""
    for element in cib.nodes.all("node"):
        if element.id == node.id:
            for sets in element.all("utilization"):
                for pair in sets.all("nvpair"):
                    if pair.get("name") == name and (pair.get("value") or "").isdecimal():
                        return int(pair.get("value") or "0")
    return 0
