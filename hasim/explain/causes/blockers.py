"""Finds everything that may prevent a resource from running, by following the scheduler's decision back to the causes.

The results are only suspects: `hasim.explain.counterfactual` removes them from a copy of the CIB to see whether that changes
anything.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator

from hasim.cib import INFINITY, Cib, Element
from hasim.cib.values import is_true, parse_boolean
from hasim.explain.cause import Cause, CauseDepth, CauseLink
from hasim.explain.causes.failed_operation import FailureCauses
from hasim.explain.causes.location_rule import find_deciding_attribute
from hasim.explain.causes.lost_node import LostNodeCauses
from hasim.explain.remedies import changes, cib_edits
from hasim.explain.remedies.candidates import CandidateGenerator, iter_lineage, list_referenced_ids
from hasim.explain.runtime_facts import NO_FACTS, RuntimeFacts
from hasim.pacemaker.scheduler import Decision
from hasim.pacemaker.scheduler.actions.action import Action
from hasim.pacemaker.scheduler.constraints import Colocation
from hasim.pacemaker.scheduler.history.running import is_on_several
from hasim.pacemaker.scheduler.node import Node
from hasim.pacemaker.scheduler.parameters import parameters
from hasim.pacemaker.scheduler.resource import Clone, Group, Primitive, Resource
from hasim.pacemaker.scheduler.roles import Requires, Role
from hasim.pacemaker.scheduler.scores import CauseKind, ScoreCause, ScoreRecord


class BlockerSearch:
    """Finds the suspects in one decision, which must have been made with `explain`."""

    def __init__(self, decision: Decision, facts: RuntimeFacts = NO_FACTS) -> None:
        self.decision, self.cluster, self.facts = decision, decision.cluster, facts
        self.cib: Cib = decision.cluster.cib
        self.candidates = CandidateGenerator(self.cluster)
        self.lost_nodes = LostNodeCauses(self.cluster, self.cib, facts)
        self.failures = FailureCauses(self.cluster, self.cib, self.candidates)
        self.scores = self.candidates.scores
        self._promotions = {each.resource: each for each in decision.scores if not each.function}
        self._visited: set[tuple[str, bool]] = set()
        self._visited_pairs: set[tuple[str, str]] = set()

    def find_blockers(self, leaf: Primitive, *, promoted: bool = False) -> Iterator[Cause]:
        """Everything that may prevent a primitive from running or being promoted; it examines each resource once."""
        if (leaf.id, promoted) in self._visited:
            return
        self._visited.add((leaf.id, promoted))
        yield from self._find_global_blockers(leaf)
        if leaf.assigned is None:
            for node in self.cluster.nodes:
                yield from self.find_blockers_on_node(leaf, node)
        else:
            yield from self._trace_orderings(leaf, "start")
            if promoted:
                yield from self._find_promotion_blockers(leaf)
                yield from self._trace_orderings(leaf, "promote")

    def reset(self) -> BlockerSearch:
        """Forget which resources were examined, so that the next question is answered in full."""
        self._visited.clear()
        self._visited_pairs.clear()
        return self

    # -- causes that matter on every node --

    def _find_global_blockers(self, leaf: Primitive) -> Iterator[Cause]:
        options = self.cluster.options
        if options.stop_all_resources:
            yield self._blame_property("stop-all", "stop-all-resources", "false")
        if options.fencing_enabled and not self.cluster.has_fence_device:
            yield self._blame_missing_device()
        if not self.cluster.quorate and options.no_quorum_policy != "ignore" and leaf.requires is not Requires.NOTHING:
            yield self.lost_nodes.blame_quorum()
        yield from self._find_disabling_settings(leaf)
        if isinstance(leaf.in_clone, Clone) and not leaf.in_clone.clone_max:
            yield from self._blame_clone_limit(leaf)
        if leaf.blocked:
            yield from self._find_block_causes(leaf, "blocked-other")

    def _blame_missing_device(self) -> Cause:
        mend = changes.add_fence_device(self.cib)
        return Cause("no-fence-device", {}, mend.edit, remedies=(mend,), elements=("stonith-enabled",))

    def _blame_property(self, key: str, name: str, value: str) -> Cause:
        mend = changes.set_property(name, value)
        return Cause(key, {}, mend.edit, remedies=(mend,), elements=(name,))

    def _find_disabling_settings(self, leaf: Primitive) -> Iterator[Cause]:
        """Settings by which somebody has the resource stopped or unmanaged."""
        options = self.cluster.options
        if options.maintenance_mode:
            yield self._blame_property("maintenance-mode", "maintenance-mode", "false")
        for name, key, value, holds in (
            ("target-role", "target-role", "Started", lambda text: Role.parse(text) is Role.STOPPED),
            ("is-managed", "unmanaged", "true", lambda text: parse_boolean(text) is False),
            ("maintenance", "resource-maintenance", "false", is_true),
        ):
            if holds(leaf.meta.get(name)):
                yield self._blame_meta_attribute(key, leaf, name, value)

    def find_unmanaged_causes(self, leaf: Primitive) -> Iterator[Cause]:
        """Why the cluster does not control a resource."""
        options = self.cluster.options
        if options.fencing_enabled and not self.cluster.has_fence_device:
            yield self._blame_missing_device()
        if leaf.blocked:
            yield from self._find_block_causes(leaf)
        yield from self._find_disabling_settings(leaf)
        for node in leaf.active_on:
            if node.unclean or (node.maintenance and not options.maintenance_mode):
                yield from self.find_node_problems(node)

    def find_stop_blockers(self, leaf: Primitive) -> Iterator[Cause]:
        """Why a resource that should stop does not: its stop failed or its node is lost, without any fencing."""
        for each in self.cluster.failures:
            if each.resource is leaf and each.operation.operation == "stop":
                yield self.failures.blame_operation(each, "failed")
        for node in leaf.active_on:
            if node.unclean:
                yield from self.find_node_problems(node)

    def _blame_meta_attribute(self, key: str, leaf: Resource, name: str, value: str) -> Cause:
        """A meta-attribute that affects the resource; the remedies change it wherever it is set."""
        said = leaf.meta.get(name)
        holders = [each.configured_id for each in iter_lineage(leaf) if self._has_meta_attribute(each, name, said)]
        mends = tuple(
            changes.set_meta_attribute(holder, name, value)
            for holder in holders or [self.candidates.find_meta_holder(leaf, name)]
        )
        own = changes.set_meta_attribute(leaf.configured_id, name, value)
        edit = changes.combine_edits(mends) if holders else changes.combine_edits((*mends, own))
        return Cause(key, {"resource": mends[0].fields["resource"]}, edit, remedies=mends, elements=(name,))

    def _has_meta_attribute(self, resource: Resource, name: str, value: str | None) -> bool:
        """Whether a resource's own element sets a meta-attribute to this value."""
        found = self.cib.by_id(resource.configured_id)
        sets = found.all("meta_attributes") if found is not None else []
        return any(pair.get("name") == name and pair.get("value") == value for each in sets for pair in each.children)

    def _find_block_causes(self, leaf: Primitive, key: str = "blocked") -> Iterator[Cause]:
        """Why the cluster has given up on a resource: a failure, a lost ticket, or it is active on several nodes.

        `key` selects the message of a failure.
        """
        found = [each for each in self.cluster.failures if each.resource is leaf]
        for each in found:
            yield self.failures.blame_operation(each, key)
        if not found:
            yield from self.find_multiple_active(leaf)
        for constraint in (each for owner in iter_lineage(leaf) for each in owner.tickets) if not found else ():
            yield from self._blame_ticket(constraint.id)

    def find_multiple_active(self, leaf: Primitive) -> Iterator[Cause]:
        """That a resource is active on several nodes at once, or another member of its group is."""
        group = leaf.parent if isinstance(leaf.parent, Group) else None
        members = [each for each in (group or leaf).leaves() if is_on_several(each)]
        if not members:
            return
        first = leaf if leaf in members else members[0]
        names = frozenset(name for each in members for name in (each.id, each.configured_id, each.attribute_name))
        whole = group.configured_id if group is not None and len(members) > 1 else first.configured_id
        mends = tuple(changes.stop_manually(whole, node.name, names) for node in first.active_on)
        places = tuple(node.name for node in first.active_on)
        fields = {"resource": first.name, "value": first.multiple_active.value}
        yield Cause(
            "runs-twice", fields, changes.combine_edits(mends[1:]), places, mends, elements=("multiple-active",)
        )

    # -- causes that matter on one node --

    def find_blockers_on_node(self, leaf: Primitive, node: Node) -> Iterator[Cause]:
        """What keeps a primitive off a node; nothing if another instance of it is already there."""
        if leaf.in_clone is not None and any(
            each.assigned is node and each.configured_id == leaf.configured_id for each in leaf.in_clone.leaves()
        ):
            return
        yield from self.find_node_problems(node)
        bill = self.scores.get_breakdown(leaf.id, node.name)
        if bill.score is None:
            yield from self._blame_opt_in(leaf, node)
            return
        yield from self._trace_negative_scores(bill.causes, leaf, node)
        entry = leaf.scores.get(node)
        if bill.score >= 0 and entry is not None and entry.score < 0:  # it became negative during the assignment
            yield from self._trace_negative_scores(entry.causes, leaf, node)

    def find_node_problems(self, node: Node) -> Iterator[Cause]:
        """Why a node cannot run any resource."""
        start, name = changes.start_node(node.name), (node.name,)
        if node.is_remote and not node.available and node.connection is not None:
            if not node.online:
                link = CauseLink("remote", node.name, node.connection.id)
                yield Cause("remote-down", {}, start.edit, name, depth=CauseDepth.RELATION)
                for each in self.find_blockers(node.connection):
                    yield each.with_link(link)
        elif node.unclean:
            yield self.lost_nodes.blame_unclean(node)
        elif not node.online:
            really = self.facts.missing_nodes.get(node.name)
            key = "pending" if node.pending else f"offline-{really}" if really else "offline"
            yield Cause(key, {}, start.edit, name, self.lost_nodes.suggest_rejoin(node))
        elif node.shutting_down:
            yield Cause("shutting-down", {}, start.edit, name, (start,))
        elif node.pending:
            yield Cause("pending", {}, start.edit, name, (start,))
        elif node.standby:
            yield from self._blame_standby(node)
        if node.maintenance and not self.cluster.options.maintenance_mode:
            mend = changes.end_maintenance(node.name)
            yield Cause("node-maintenance", {}, mend.edit, name, (mend,), elements=("maintenance",))

    def _blame_standby(self, node: Node) -> Iterator[Cause]:
        if not node.standby_on_fail:
            mend = changes.end_standby(node.name)
            yield Cause("standby", {}, mend.edit, (node.name,), (mend,), elements=("standby",))
            return
        for each in self.cluster.failures:
            if each.node is node and each.on_fail.name == "STANDBY":
                yield self.failures.blame_operation(each, "standby-on-fail")

    def _blame_opt_in(self, leaf: Primitive, node: Node) -> Iterator[Cause]:
        if not self.cluster.options.symmetric:
            top = leaf.top.configured_id
            allow = changes.prefer_node(top, node.name, "0", lambda id: self.cib.by_id(id) is not None)
            mends = (allow, changes.set_property("symmetric-cluster", "true"))
            yield Cause("opt-in", {"resource": top}, allow.edit, (node.name,), mends, elements=("symmetric-cluster",))

    def _trace_negative_scores(self, causes: Iterable[ScoreCause], owner: Resource, node: Node) -> Iterator[Cause]:
        """What makes a score negative: the causes with -INFINITY or, without any, all negative ones."""
        against = [cause for cause in causes if cause.score < 0]
        fatal = [cause for cause in against if cause.score <= -INFINITY]
        for cause in fatal or against:
            yield from self._trace_score_cause(cause, owner, node)

    def _trace_score_cause(self, cause: ScoreCause, owner: Resource, node: Node) -> Iterator[Cause]:
        inner = (self.cluster.resource(cause.resource) or owner) if cause.resource else owner
        match cause.kind:
            case CauseKind.LOCATION:
                yield from self._blame_location(cause, owner, node)
            case CauseKind.THRESHOLD:
                yield self.failures.blame_threshold(inner, node)
            case CauseKind.MULTIPLE_ACTIVE:
                yield from self.find_multiple_active(next(inner.leaves()))
            case CauseKind.FAILURE:
                yield from self.failures.find_banning_failures(cause, inner, node)
            case CauseKind.COLOCATION:
                yield from self._trace_colocation(cause.id, owner, inner, node)
            case CauseKind.DEPENDENT:
                link = CauseLink("along", owner.name, inner.name, cause.id)
                yield from (each.with_link(link) for each in self._trace_negative_scores(cause.because, inner, node))
            case CauseKind.TICKET:
                yield from self._blame_ticket(cause.id)
            case CauseKind.HEALTH:
                yield from self._blame_health(node)
            case CauseKind.CAPACITY:
                yield self._blame_capacity(owner, node)
            case CauseKind.LIMIT:
                yield from self._blame_clone_limit(owner)
            case CauseKind.DISCOVERY:
                yield from self._blame_constraints(
                    "exclusive", owner, node, self.candidates.suggest_discovery_fixes(owner)
                )
            case CauseKind.SHUTDOWN_LOCK:
                lock = owner.lock_node.name if owner.lock_node is not None else ""
                mend = changes.start_node(lock) if lock else changes.set_property("shutdown-lock", "false")
                edit = changes.set_property("shutdown-lock", "false").edit
                yield Cause("shutdown-lock", {"resource": owner.name, "other": lock}, edit, (), (mend,))
            case CauseKind.TARGET_ROLE if isinstance(inner, Primitive):
                yield from self._find_disabling_settings(inner)
            case CauseKind.PROMOTION:
                yield self._blame_promotion_score(owner, node, cause.score)

    def _blame_constraints(
        self, key: str, owner: Resource, node: Node, mends: Iterable[changes.RemedyChange]
    ) -> Iterator[Cause]:
        found = tuple(mends)
        if found:
            name = owner.top.configured_id
            yield Cause(
                key, {"resource": name}, changes.combine_edits(found), (node.name,), found, depth=CauseDepth.RULE
            )

    def _blame_location(self, cause: ScoreCause, owner: Resource, node: Node) -> Iterator[Cause]:
        constraint = self.find_constraint(cause.id)
        if constraint is None:
            return
        drop = changes.remove_constraint(constraint)
        at_work = find_deciding_attribute(self.cluster, self.cib.by_id(cause.rule) if cause.rule else None, node)
        if at_work is not None:
            name, value, other = at_work
            known = name in node.permanent and name not in node.transient
            mends = (changes.set_node_attribute(node.name, name, other),) if known and other is not None else ()
            fields = {"name": name, "id": constraint.id}
            writer = self._find_ping_resource(name, node) if value is not None else None
            if value is not None:
                fields["value"] = value
            if writer is not None:
                fields |= {"writer": writer.configured_id, "hosts": parameters(writer).get("host_list", "")}
            yield Cause(
                "unreachable" if writer is not None else "attribute" if value is not None else "attribute-unset",
                fields,
                lambda cib: cib_edits.override_node_attribute(cib, node.name, name, other),
                (node.name,),
                mends,
                elements=(constraint.id, *([writer.configured_id] if writer is not None else [])),
            )
            return
        promoted = any(each.id == constraint.id and each.role is Role.PROMOTED for each in self.cluster.locations)
        kind = "promotion-ban" if promoted else "cli-ban" if constraint.id.startswith("cli-") else "location"
        fields = {"id": constraint.id, "resource": owner.top.configured_id}
        mends = (changes.unmove(constraint, self.cib),)
        yield Cause(kind, fields, drop.edit, (node.name,), mends, elements=(constraint.id,), depth=CauseDepth.RULE)

    def _find_ping_resource(self, name: str, node: Node) -> Primitive | None:
        """The ping resource that sets this attribute on the node; None if there is none."""
        for leaf in self.cluster.leaves():
            if (
                leaf.type in cib_edits.PING_AGENTS
                and node in leaf.active_on
                and parameters(leaf).get("name", "pingd") == name
            ):
                return leaf
        return None

    def find_constraint(self, id: str) -> Element | None:
        """The constraint with this id, or with a part that has it."""
        for constraint in self.cib.constraints.children:
            if constraint.id == id or any(each.id == id for each in constraint.walk()):
                return constraint
        return None

    def _blame_ticket(self, id: str) -> Iterator[Cause]:
        constraint = self.find_constraint(id)
        if constraint is not None:
            name = constraint.get("ticket") or ""
            mend = changes.grant_ticket(name)
            yield Cause("ticket", {"ticket": name, "id": constraint.id}, mend.edit, (), (mend,), elements=(id,))

    def _blame_health(self, node: Node) -> Iterator[Cause]:
        for name, value in node.attributes.items():
            if name.startswith("#health") and value.lower() != "green" and value not in ("0", ""):
                yield Cause(
                    "health",
                    {"name": name, "value": value},
                    lambda cib, name=name: cib_edits.override_node_attribute(cib, node.name, name, "green"),  # type: ignore[misc]
                    (node.name,),
                    tuple(self.candidates.suggest_health_fixes(node))[:-1],
                    elements=(name,),
                )

    def _blame_capacity(self, owner: Resource, node: Node) -> Cause:
        mends = tuple(self.candidates.suggest_capacity(owner, node))
        short = [
            name
            for leaf in owner.leaves()
            for name in leaf.utilization
            if node.capacity.get(name, 0) < leaf.utilization[name]
        ]
        fields = {"resource": owner.name, "name": ", ".join(dict.fromkeys(short)) or "utilization"}
        return Cause(
            "capacity", fields, changes.combine_edits(mends), (node.name,), mends[:-1], elements=("utilization",)
        )

    def _blame_clone_limit(self, owner: Resource) -> Iterator[Cause]:
        clone = owner.in_clone
        if isinstance(clone, Clone):
            mends = tuple(self.candidates.suggest_clone_limits(owner))
            fields = {"resource": clone.configured_id, "most": str(clone.clone_max), "here": str(clone.clone_node_max)}
            yield Cause(
                "limit", fields, changes.combine_edits(mends), (), mends, elements=("clone-max",), depth=CauseDepth.RULE
            )

    # -- causes in other resources --

    def _trace_colocation(self, id: str, owner: Resource, other: Resource, node: Node) -> Iterator[Cause]:
        relation = self._find_colocation(id, owner, other)
        constraint = self.find_constraint(id)
        score = relation.score if relation is not None else INFINITY
        if score < 0 and constraint is not None:
            drop = changes.remove_constraint(constraint)
            fields = {"resource": owner.name, "other": other.name, "id": constraint.id}
            yield Cause("apart", fields, drop.edit, (node.name,), (drop,), elements=(id,), depth=CauseDepth.RULE)
            return
        promoted = relation is not None and relation.primary_role is Role.PROMOTED
        link = CauseLink("with-promoted" if promoted else "with", owner.name, other.name, id)
        yield from (each.with_link(link) for each in self._trace_absence(other, node, promoted=promoted))
        if constraint is None:
            fields = {"resource": owner.name, "other": other.name}
            yield Cause("together", fields, lambda cib: cib, (node.name,), depth=CauseDepth.RELATION)
        else:
            drop = changes.remove_constraint(constraint)
            fields = {"resource": owner.name, "other": other.name, "id": constraint.id}
            yield Cause("bond", fields, drop.edit, (), (drop,), elements=(id,), depth=CauseDepth.RELATION)

    def _find_colocation(self, id: str, owner: Resource, other: Resource) -> Colocation | None:
        same = [each for each in self.cluster.colocations if each.id == id]
        own = set(iter_lineage(owner))
        return next((each for each in same if each.dependent in own), same[0] if same else None)

    def _trace_absence(self, other: Resource, node: Node, *, promoted: bool) -> Iterator[Cause]:
        """Why another resource is not where it is needed: it runs nowhere, or cannot run on that node."""
        leaves = list(other.leaves())
        there = [leaf for leaf in leaves if leaf.assigned is not None and leaf.next_role > Role.STOPPED]
        if promoted:
            there = [leaf for leaf in there if leaf.next_role is Role.PROMOTED]
        if not there:
            for leaf in leaves:
                yield from self.find_blockers(leaf, promoted=promoted)
        elif all(leaf.assigned is not node for leaf in there) and (other.id, node.name) not in self._visited_pairs:
            self._visited_pairs.add((other.id, node.name))
            for leaf in there[:1]:
                yield from self.find_blockers_on_node(leaf, node)

    def get_promotion_score(self, leaf: Primitive) -> tuple[Resource, ScoreRecord | None]:
        """The instance of a clone to which a primitive belongs, and the score that decides about its promotion."""
        instance: Resource = leaf
        while instance.parent is not None and not isinstance(instance.parent, Clone):
            instance = instance.parent
        return instance, self._promotions.get(instance.id)

    def _find_promotion_blockers(self, leaf: Primitive) -> Iterator[Cause]:
        """Why a running instance is not promoted."""
        instance, found = self.get_promotion_score(leaf)
        if leaf.next_role is Role.PROMOTED or found is None or leaf.assigned is None:
            return
        if Role.parse(leaf.meta.get("target-role")) is Role.UNPROMOTED:
            yield self._blame_meta_attribute("unpromoted", leaf, "target-role", "Promoted")
        yield from self._trace_negative_scores(found.causes, instance, leaf.assigned)

    def _blame_promotion_score(self, owner: Resource, node: Node, score: int) -> Cause:
        leaf = next(owner.leaves())
        name = f"master-{leaf.attribute_name if leaf.unique else leaf.configured_id}"
        value = node.attributes.get(name)
        fields = {"resource": leaf.configured_id, "name": f"master-{leaf.configured_id}"}
        edit: Callable[[Cib], Cib] = lambda cib: cib_edits.override_node_attribute(cib, node.name, name, "1")  # noqa: E731
        if value is None:
            return Cause("no-promotion-score", fields, edit, (node.name,), elements=(name,))
        return Cause("promotion-score", {**fields, "value": value}, edit, (node.name,), elements=(name,))

    # -- actions that must come first --

    def _blame_pending_probe(self, leaf: Primitive, node: Node) -> Cause:
        """That a node cannot be asked yet whether the resource runs there, without which it is started nowhere."""
        start = changes.start_node(node.name)
        return Cause("unprobed", {"resource": leaf.name}, start.edit, (node.name,), (start,))

    def _trace_orderings(self, leaf: Primitive, task: str) -> Iterator[Cause]:
        """The causes that keep actions from running for which a start or a promotion waits."""
        wanted = [each for each in self.decision.actions if each.resource is leaf and each.task == task]
        for action in _find_root_actions(each for each in wanted if each.required and not each.runnable):
            other = action.resource
            if other is leaf and action.task == "monitor" and action.node is not None:
                yield self._blame_pending_probe(leaf, action.node)
            if other is None or other is leaf:
                continue
            kind = "stops-after" if action.task in ("stop", "stopped") else "after"
            link = CauseLink(kind, leaf.name, other.name if isinstance(other, Primitive) else other.configured_id)
            promoted = action.task in ("promote", "promoted") or other.promotable
            for part in other.leaves():
                yield from (each.with_link(link) for each in self.find_blockers(part, promoted=promoted))
        own = {each.configured_id for each in iter_lineage(leaf)}
        for ordering in self.cib.constraints.all("rsc_order"):
            if list_referenced_ids(ordering) & own and any(each.required and not each.runnable for each in wanted):
                drop = changes.remove_constraint(ordering)
                fields = {"id": ordering.id, "resource": leaf.name}
                yield Cause("order", fields, drop.edit, (), (drop,), elements=(ordering.id,), depth=CauseDepth.RELATION)


def _find_root_actions(actions: Iterable[Action]) -> list[Action]:
    """The first actions that cannot be executed, behind those that wait for them."""
    stack, seen, found = list(actions), set[int](), list[Action]()
    while stack:
        action = stack.pop()
        if id(action) in seen:
            continue
        seen.add(id(action))
        behind = [edge.action for edge in action.before if not edge.action.runnable]
        if behind:
            stack += behind
        else:
            found.append(action)
    return found
