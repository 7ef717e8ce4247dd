"""Candidate changes for placing a resource on a node, derived from the causes of its scores."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from hasim.core.breakdown import ScoreIndex
from hasim.core.cib import INFINITY, Cib, Element
from hasim.core.cib.value_parsing import is_true
from hasim.core.constraints import NodeScore
from hasim.core.node import Node
from hasim.core.properties import find_effective_name
from hasim.core.resource import Bundle, Clone, Primitive, Resource
from hasim.core.roles import OnFail, Role
from hasim.core.scheduler.placement.node_criteria import count_failures
from hasim.core.scheduler.working_set import WorkingSet
from hasim.core.scores import CauseKind, ScoreCause
from hasim.explain.remedies import changes
from hasim.explain.remedies.changes import RemedyChange
from hasim.explain.scheduling.transition_prediction import resolve_primitives, select_instances

_NEGATED_OPERATIONS = ("ne", "not_defined")
"""The rule expression operations that become false when the attribute is set to the expression's value."""
_STATELESS_AGENTS = frozenset({"Dummy", "IPaddr", "IPaddr2", "apache", "haproxy", "httpd", "nginx", "ping"})
"""The agent types that are known to write no shared data. Disabling fencing is suggested only for them."""


def list_candidates(cluster: WorkingSet, resource: str, node: Node) -> list[RemedyChange]:
    """Return the distinct changes that may place a primitive on a node."""
    generator = CandidateGenerator(cluster)
    leaves = list_instances(cluster, resource)
    return list(dict.fromkeys(change for leaf in leaves for change in generator.suggest_for_resource(leaf, node)))


def list_instances(cluster: WorkingSet, resource: str) -> list[Primitive]:
    """Return all instances of a primitive. A group is represented by its last member, a bundle by its containers."""
    leaves = resolve_primitives(cluster, resource)
    if isinstance(cluster.resource(resource), Bundle):
        return [leaf for leaf in leaves if leaf.is_container]
    if not leaves:
        return []
    return select_instances(cluster, leaves[-1].configured_id)


class CandidateGenerator:
    """A generator of changes that remove the obstacles to placing a resource on a node, following colocations."""

    def __init__(self, cluster: WorkingSet) -> None:
        self.cluster = cluster
        self.cib: Cib = cluster.cib
        self.scores = ScoreIndex(cluster.records)
        self._visited: set[tuple[Resource, Node]] = set()

    def suggest_for_resource(self, leaf: Primitive, node: Node) -> Iterator[RemedyChange]:
        """Yield the changes that may place a primitive on a node."""
        if (leaf, node) in self._visited:
            return
        self._visited.add((leaf, node))
        yield from self._fix_properties()
        yield from self._fix_meta_attributes(leaf)
        yield from self._fix_node(node)
        breakdown = self.scores.get_breakdown(leaf.id, node.name)
        if breakdown.score is None:  # The node was never a candidate.
            yield from self._fix_opt_in(leaf, node)
        elif breakdown.score < 0:
            yield from self._fix_negative_scores(breakdown.causes, leaf, node)
        else:
            yield from self._outscore_winner(leaf, node, breakdown.score, breakdown.causes)

    # -- cluster and node settings --

    def _fix_properties(self) -> Iterator[RemedyChange]:
        """Yield the changes that lift cluster-wide obstacles: properties, a lack of quorum, and missing fencing."""
        options = self.cluster.options
        if options.stop_all_resources:
            yield changes.set_property("stop-all-resources", "false")
        if options.maintenance_mode:
            yield changes.set_property("maintenance-mode", "false")
        if not self.cluster.quorate and options.no_quorum_policy != "ignore":
            offline = [node for node in self.cluster.nodes if not node.online and not node.is_remote]
            yield from (changes.start_node(node.name) for node in offline)
        yield from self.suggest_disabling_fencing()

    def suggest_disabling_fencing(self) -> Iterator[RemedyChange]:
        """Yield the change that does without a missing fence device, unless there is shared data to corrupt."""
        options = self.cluster.options
        if options.fencing_enabled and not self.cluster.has_fence_device and not self._has_shared_data():
            yield changes.set_property(find_effective_name(options.values, "stonith-enabled"), "false")

    def _has_shared_data(self) -> bool:
        """Return whether any resource may corrupt data if it is active, or promoted, on two nodes."""
        return any(leaf.top.promotable or leaf.type not in _STATELESS_AGENTS for leaf in self.cluster.leaves())

    def _fix_node(self, node: Node) -> Iterator[RemedyChange]:
        """Yield the changes that make a node available. A remote node needs its connection to run somewhere."""
        if node.is_remote:
            if not node.online and node.connection is not None:
                for other in self.cluster.nodes:
                    if other.available and not other.is_remote:
                        yield from self.suggest_for_resource(node.connection, other)
            return
        if not node.online or node.unclean or node.shutting_down:
            yield changes.start_node(node.name)
        elif node.standby_on_fail:  # No node attribute is set, so only a cleanup ends it.
            for failure in self.cluster.failures:
                if failure.node is node and failure.on_fail is OnFail.STANDBY:
                    yield self.suggest_cleanup(failure.resource, node)
        elif node.standby and not node.pending:
            yield changes.end_standby(node.name)
        if node.maintenance and not self.cluster.options.maintenance_mode:
            yield changes.end_maintenance(node.name)

    # -- settings of the resource and its parents --

    def _fix_meta_attributes(self, leaf: Primitive) -> Iterator[RemedyChange]:
        """Yield the changes that enable, manage, and clean up a primitive."""
        for ancestor in iter_lineage(leaf):
            if ancestor.meta.get("target-role", "").lower() == "stopped":
                yield self._set_meta_attribute(ancestor, "target-role", "Started")
            if ancestor.meta.get("is-managed") is not None and not is_true(ancestor.meta["is-managed"]):
                yield self._set_meta_attribute(ancestor, "is-managed", "true")
            if is_true(ancestor.meta.get("maintenance")) and not self.cluster.options.maintenance_mode:
                yield self._set_meta_attribute(ancestor, "maintenance", "false")
        if leaf.blocked or leaf.failed:
            for node in leaf.active_on:
                yield self.suggest_cleanup(leaf, node)

    def _set_meta_attribute(self, resource: Resource, name: str, value: str) -> RemedyChange:
        """Return a change that sets a meta-attribute where it takes effect for a resource."""
        return changes.set_meta_attribute(self.find_meta_holder(resource, name), name, value)

    def find_meta_holder(self, resource: Resource, name: str) -> str:
        """Return the id of the innermost resource that sets a meta-attribute, or else of the resource to set it on."""
        for ancestor in iter_lineage(resource):
            element = self.cib.by_id(ancestor.configured_id)
            if element is not None and any(pair.get("name") == name for pair in _iter_meta_pairs(element)):
                return ancestor.configured_id
        outer = resource.top if resource.in_clone is not None else resource
        return outer.configured_id

    # -- causes of a negative score --

    def _fix_opt_in(self, leaf: Primitive, node: Node) -> Iterator[RemedyChange]:
        if not self.cluster.options.symmetric:
            yield self.suggest_preference(leaf, node, self._get_best_score(leaf) + 1)
            yield self.suggest_preference(leaf, node, INFINITY)
            yield changes.set_property("symmetric-cluster", "true")

    def _fix_negative_scores(self, causes: Iterable[ScoreCause], owner: Resource, node: Node) -> Iterator[RemedyChange]:
        """Yield the changes against each negative term of a score, including terms from dependent resources."""
        for cause in causes:
            if cause.score >= 0:
                continue
            source = self.find_term_resource(cause, owner)
            yield from self._fix_score_cause(cause, owner, source, node)
            if cause.kind is CauseKind.DEPENDENT:
                yield from self._fix_negative_scores(cause.because, source, node)

    def find_term_resource(self, cause: ScoreCause, owner: Resource) -> Resource:
        """Return the resource that a term of a score names, or else the owner of the score."""
        if not cause.resource:
            return owner
        return self.cluster.resource(cause.resource) or owner

    def _fix_score_cause(
        self, cause: ScoreCause, owner: Resource, source: Resource, node: Node
    ) -> Iterator[RemedyChange]:
        """Yield the changes against one negative term of the score of `owner`. The term comes from `source`."""
        match cause.kind:
            case CauseKind.LOCATION:
                yield from self._remove_constraint(cause.id)
                yield from self._avoid_banning_rule(cause.rule, node)
            case CauseKind.THRESHOLD:
                yield self.suggest_cleanup(source, node)
                yield from self._raise_threshold(source, node)
            case CauseKind.FAILURE | CauseKind.MULTIPLE_ACTIVE:
                yield self.suggest_cleanup(source, node)
            case CauseKind.COLOCATION:
                yield from self._remove_constraint(cause.id)
                yield from self._relocate(source, node)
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
                for leaf in source.leaves():
                    yield from self._fix_meta_attributes(leaf)

    def _remove_constraint(self, id: str) -> Iterator[RemedyChange]:
        """Yield a change that removes the constraint that has or contains the given id."""
        constraint = find_constraint(self.cib, id)
        if constraint is not None:
            clear = changes.unmove(constraint, self.cib)
            removes_only_this = clear.fields["id"] == constraint.id
            yield clear if removes_only_this else changes.remove_constraint(constraint)

    def _avoid_banning_rule(self, rule: str, node: Node) -> Iterator[RemedyChange]:
        """Yield changes that set a node attribute so that the rule with the id `rule` no longer bans the node.

        For example, a ban on ``site ne tokyo`` ends with site=tokyo, and one on ``not_defined site`` with any value.
        """
        element = self.cib.by_id(rule) if rule else None
        if element is None:
            return
        for expression in element.all("expression"):
            name = expression.get("attribute") or ""
            operation = expression.get("operation") or ""
            # Built-in attributes start with "#" and cannot be set. Transient ones are left to whatever sets them.
            is_transient = any(name in other.transient for other in self.cluster.nodes)
            is_settable = name and not name.startswith("#") and not is_transient
            if operation in _NEGATED_OPERATIONS and is_settable:
                yield changes.set_node_attribute(node.name, name, expression.get("value") or "1")

    def suggest_cleanup(self, resource: Resource, node: Node) -> RemedyChange:
        """Return a change that cleans up a resource and the rest of its group or clone on a node."""
        # The status may record a member under any of these names. Map each to whether the member runs on the node.
        active: dict[str, bool] = {}
        for leaf in resource.top.leaves():
            for name in {leaf.attribute_name, leaf.configured_id, leaf.id}:
                active[name] = active.get(name, False) or node in leaf.active_on
        members = set(resource.top.leaves())
        failed = tuple(
            failure.element
            for failure in self.cluster.failures
            if failure.node is node and failure.resource in members and failure.element is not None
        )
        return changes.clean_up(next(resource.leaves()).configured_id, node.name, active, failed)

    def _raise_threshold(self, resource: Resource, node: Node) -> Iterator[RemedyChange]:
        for leaf in resource.leaves():
            count = count_failures(leaf, node)
            if 0 < leaf.migration_threshold <= count < INFINITY:
                yield self._set_meta_attribute(leaf, "migration-threshold", str(count + 1))

    def _relocate(self, other: Resource, node: Node) -> Iterator[RemedyChange]:
        """Yield changes that move another resource to the node, or ban it from the node if it is already there.

        `other` is the target of a colocation that keeps a resource off the node. If it is already there, the colocation
        may be one that keeps the two apart.
        """
        leaf = next(other.leaves(), None)
        if leaf is None:
            return
        yield from self._remove_promotion_constraints(other, node)
        if leaf.assigned is node:
            yield changes.ban(leaf.top.configured_id, node.name)
        else:
            yield from self.suggest_for_resource(leaf, node)

    def _remove_promotion_constraints(self, resource: Resource, node: Node) -> Iterator[RemedyChange]:
        """Yield changes that remove the location constraints that may keep a resource from being promoted on `node`.

        These are the constraints that lower its promotion score on `node`, and all that apply to another node without
        lowering the score there. They are only candidates, which the search verifies with the scheduler.
        """
        instance_ids = {child.id for child in resource.walk()}
        for record in self.cluster.records:
            # Allocation scores name the scheduler function that computed them. Promotion scores do not.
            is_promotion_score = not record.function
            if not is_promotion_score or record.resource not in instance_ids:
                continue
            for cause in record.causes:
                if record.node == node.name:
                    may_favor_other_node = cause.score < 0
                else:
                    may_favor_other_node = cause.score >= 0
                if cause.kind is CauseKind.LOCATION and may_favor_other_node:
                    yield from self._remove_constraint(cause.id)

    def _fix_ticket(self, id: str) -> Iterator[RemedyChange]:
        constraint = self.cib.by_id(id)
        if constraint is not None and constraint.get("ticket"):
            yield changes.grant_ticket(constraint.get("ticket") or "")
            yield changes.remove_constraint(constraint)

    def suggest_health_fixes(self, node: Node) -> Iterator[RemedyChange]:
        """Yield changes that mark a node healthy, followed by a change that disables health checks."""
        for name in node.permanent:
            if name.startswith("#health") and name not in node.transient:
                yield changes.set_node_attribute(node.name, name, "green", "health")
        yield changes.set_property("node-health-strategy", "none")

    def suggest_capacity(self, owner: Resource, node: Node) -> Iterator[RemedyChange]:
        """Yield changes that raise a node's capacity, followed by a change that disables capacity checks."""
        for leaf in owner.leaves():
            for name, amount in leaf.utilization.items():
                remaining = node.capacity.get(name, 0)
                if remaining < amount:
                    needed = _read_capacity(self.cib, node, name) + amount - remaining
                    yield changes.set_capacity(node.name, name, str(needed))
        yield changes.set_property("placement-strategy", "default")

    def suggest_clone_limits(self, owner: Resource) -> Iterator[RemedyChange]:
        """Yield changes that raise the instance limits of a clone."""
        clone = owner.in_clone
        if isinstance(clone, Clone):
            holder = clone.configured_id
            if clone.clone_max < len(self.cluster.nodes):
                yield changes.set_meta_attribute(holder, "clone-max", str(clone.clone_max + 1))
            # Only a globally unique clone can run more than one instance on a node.
            if clone.unique or not clone.clone_node_max:
                yield changes.set_meta_attribute(holder, "clone-node-max", str(clone.clone_node_max + 1))

    def suggest_discovery_fixes(self, owner: Resource) -> Iterator[RemedyChange]:
        """Yield changes that remove constraints with ``resource-discovery=exclusive``."""
        for ancestor in iter_lineage(owner):
            for location in ancestor.locations:
                constraint = self.cib.by_id(location.id)
                if constraint is not None and constraint.get("resource-discovery") == "exclusive":
                    yield changes.remove_constraint(constraint)

    # -- causes for the choice of another node --

    def _outscore_winner(
        self, leaf: Primitive, node: Node, score: int, causes: tuple[ScoreCause, ...]
    ) -> Iterator[RemedyChange]:
        """Yield changes for a resource that is allowed on the node but not assigned to it.

        `score` is its score on `node`, and `causes` are the terms of that score. The winner is the node chosen instead.
        """
        winner = leaf.assigned
        if winner is None or winner is node:  # There is no other node to outscore.
            entry = leaf.scores.get(node)
            if entry is not None and entry.score < 0:  # The score became negative during assignment.
                yield from self._fix_negative_scores(entry.causes, leaf, node)
            yield from self.suggest_clone_limits(leaf)
            return
        yield from self.suggest_clone_limits(leaf)
        top = leaf.top
        best = self.scores.get_breakdown(leaf.id, winner.name)
        best_score = best.score or 0
        # With finite scores, the smallest preference that wins is enough.
        if -INFINITY < score < INFINITY and best_score < INFINITY:
            yield self.suggest_preference(leaf, node, best_score - score + 1)
        yield changes.move(top.configured_id, node.name)
        if leaf.in_clone is None and leaf.active_on:  # A forced move also bans the node that runs the resource.
            yield changes.move(top.configured_id, node.name, away_from=winner.name)
        yield changes.ban(top.configured_id, winner.name)
        yield from self._remove_preferences(best.causes, leaf)
        yield from self._fix_negative_scores(causes, leaf, node)

    def _remove_preferences(self, causes: Iterable[ScoreCause], owner: Resource) -> Iterator[RemedyChange]:
        """Yield changes that remove the positive terms of another node's score."""
        for cause in causes:
            if cause.score <= 0:
                continue
            source = self.find_term_resource(cause, owner)
            match cause.kind:
                case CauseKind.LOCATION | CauseKind.COLOCATION:
                    yield from self._remove_constraint(cause.id)
                case CauseKind.STICKINESS:
                    yield self._set_meta_attribute(owner, "resource-stickiness", "0")
                case CauseKind.DEPENDENT:
                    yield from self._remove_constraint(cause.id)
                    yield from self._remove_preferences(cause.because, source)

    def suggest_preference(self, leaf: Primitive, node: Node, score: int) -> RemedyChange:
        """Return a change that adds a location constraint for a primitive, or for its group or clone."""
        value = "INFINITY" if score >= INFINITY else str(score)
        return changes.prefer_node(leaf.top.configured_id, node.name, value, lambda id: self.cib.by_id(id) is not None)

    def _get_best_score(self, leaf: Primitive) -> int:
        scores = [entry.score for entry in leaf.scores.values() if entry.node.available and entry.score < INFINITY]
        return max([*scores, 0])

    # -- orderings --

    def suggest_for_orderings(self, leaf: Primitive, blocking: Iterable[Resource]) -> Iterator[RemedyChange]:
        """Yield changes for an assigned resource that is ordered after resources that cannot start."""
        parts = [part for other in blocking for part in other.leaves()]
        blocking_ids = {ancestor.id for part in parts for ancestor in iter_lineage(part)}
        own_ids = list_lineage_ids(leaf)
        # Either let the blocking resources run on some node, or remove the orderings that wait for them.
        for part in parts:
            if part.assigned is None or part.effective_next_role is Role.STOPPED:
                for node in self.cluster.nodes:
                    yield from self.suggest_for_resource(part, node)
        for ordering in self.cib.constraints.all("rsc_order"):
            names = {ordering.get("first"), ordering.get("then")}
            names |= {element.id for element in ordering.walk() if element.tag == "resource_ref"}
            if names & own_ids and names & blocking_ids:
                yield changes.remove_constraint(ordering)


def iter_lineage(resource: Resource | None) -> Iterator[Resource]:
    """Yield a resource and its ancestors, innermost first."""
    while resource is not None:
        yield resource
        resource = resource.parent


def list_lineage_ids(resource: Resource) -> set[str]:
    """Return the configured ids of a resource and its ancestors, by any of which a constraint may refer to it."""
    return {item.configured_id for item in iter_lineage(resource)}


def list_location_entries(top: Resource) -> list[NodeScore]:
    """Return the node scores from the location constraints of a resource and its descendants."""
    locations = [location for item in top.walk() for location in item.locations]
    return [entry for location in locations for entry in location.entries]


def find_constraint(cib: Cib, id: str) -> Element | None:
    """Return the constraint that has the given id or contains an element with that id."""
    for constraint in cib.constraints.children:
        if constraint.id == id or any(element.id == id for element in constraint.walk()):
            return constraint
    return None


def find_ordering_id(first: Resource, then: Resource) -> str:
    """Return the id of an ordering constraint that names two resources, or their groups or clones, or ""."""
    first_ids = list_lineage_ids(first)
    then_ids = list_lineage_ids(then)
    for ordering in first.cluster.cib.constraints.all("rsc_order"):
        named = list_referenced_ids(ordering)
        if named & (first_ids - then_ids) and named & (then_ids - first_ids):
            return ordering.id
    return ""


def list_referenced_ids(constraint: Element) -> set[str | None]:
    """Return the id of an ordering or colocation and all ids that it references, including in resource sets."""
    return {element.get(name) for element in constraint.walk() for name in ("first", "then", "rsc", "with-rsc", "id")}


def _iter_meta_pairs(element: Element) -> Iterator[Element]:
    for block in element.all("meta_attributes"):
        yield from block.all("nvpair")


def _read_capacity(cib: Cib, node: Node, name: str) -> int:
    """Return a node's configured capacity for a utilization attribute."""
    for element in cib.nodes.all("node"):
        if element.id != node.id:
            continue
        for block in element.all("utilization"):
            for pair in block.all("nvpair"):
                value = pair.get("value") or ""
                if pair.get("name") == name and value.isdecimal():
                    return int(value)
    return 0
