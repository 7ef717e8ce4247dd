"""Search for everything that may keep a resource from running, starting from the scheduler's decision."""

from collections.abc import Iterable, Iterator
from functools import partial

from hasim.core.cib import INFINITY, Cib, Element
from hasim.core.cib.edits.nvpairs import find_pairs
from hasim.core.cib.value_parsing import is_true, parse_boolean, parse_integer
from hasim.core.constraints import Colocation
from hasim.core.moves import is_from_move
from hasim.core.node import Node
from hasim.core.resource import Clone, Group, Primitive, Resource
from hasim.core.roles import OnFail, Requires, Role
from hasim.core.scheduler import Decision
from hasim.core.scheduler.actions.action import Action
from hasim.core.scheduler.history.mark_active import is_multiply_active
from hasim.core.scores import CauseKind, ScoreCause, ScoreRecord
from hasim.explain.cause import Cause, CauseDepth, ResourceDependency
from hasim.explain.causes.failed_operation import FailureCauseBuilder
from hasim.explain.causes.location_rule import blame_attribute, blame_unknown_attribute, find_unknown_attribute
from hasim.explain.causes.lost_node import LostNodeCauseBuilder
from hasim.explain.remedies import changes, cib_edits
from hasim.explain.remedies.candidates import (
    CandidateGenerator,
    find_constraint,
    find_ordering_id,
    iter_lineage,
    list_lineage_ids,
    list_referenced_ids,
)
from hasim.explain.runtime_facts import NO_FACTS, RuntimeFacts
from hasim.explain.scheduling.what_if import keep_cib
from hasim.simulator.stack.agents.stub import can_promote


class BlockerSearch:
    """A search for candidate causes in a decision that was computed with ``explain=True``."""

    def __init__(self, decision: Decision, facts: RuntimeFacts = NO_FACTS) -> None:
        self.decision = decision
        self.cluster = decision.cluster
        self.facts = facts
        self.cib: Cib = decision.cluster.cib
        self.candidates = CandidateGenerator(self.cluster)
        self.lost_nodes = LostNodeCauseBuilder(self.cluster, self.cib, facts)
        self.failures = FailureCauseBuilder(self.cluster, self.cib, self.candidates)
        self.scores = self.candidates.scores
        # Allocation scores name the scheduler function that computed them. Promotion scores do not.
        self._promotions = {record.resource: record for record in decision.scores if not record.function}
        self._visited: set[tuple[str, bool]] = set()  # (primitive id, promoted)
        self._visited_pairs: set[tuple[str, str]] = set()  # (resource id, node name)

    def find_blockers(self, leaf: Primitive, *, promoted: bool = False) -> Iterator[Cause]:
        """Yield the causes that may keep a primitive from running or being promoted, visiting each resource once."""
        if (leaf.id, promoted) in self._visited:
            return
        self._visited.add((leaf.id, promoted))
        yield from self._find_global_blockers(leaf)
        if leaf.assigned is None:  # No node takes it, so look for a reason on each.
            for node in self.cluster.nodes:
                yield from self.find_blockers_on_node(leaf, node)
        else:  # It has a node, but its actions may be blocked.
            yield from list(self._trace_orderings(leaf, "start")) or self._trace_blocked_primaries(leaf)
            if promoted:
                yield from self._find_promotion_blockers(leaf)
                yield from self._trace_orderings(leaf, "promote")

    def reset(self) -> BlockerSearch:
        """Clear the set of visited resources and return self."""
        self._visited.clear()
        self._visited_pairs.clear()
        return self

    # -- cluster-wide causes --

    def _find_global_blockers(self, leaf: Primitive) -> Iterator[Cause]:
        """Yield the causes that keep a primitive from running on any node."""
        options = self.cluster.options
        if options.stop_all_resources:
            yield self._blame_property("stop-all", name="stop-all-resources", remedy_value="false")
        if options.fencing_enabled and not self.cluster.has_fence_device:
            yield self._blame_missing_device()
        needs_quorum = options.no_quorum_policy != "ignore" and leaf.requires is not Requires.NOTHING
        if needs_quorum and not self.cluster.quorate:
            yield self.lost_nodes.blame_quorum()
        yield from self._find_disabling_settings(leaf)
        yield from self.find_unmanaged_parent(leaf)
        if isinstance(leaf.in_clone, Clone) and not leaf.in_clone.clone_max:
            yield from self.blame_clone_limit(leaf)
        if leaf.blocked:
            yield from self._find_block_causes(leaf, key="blocked-other")

    def find_unmanaged_parent(self, leaf: Primitive) -> Iterator[Cause]:
        """Yield the settings that unmanage the group or clone of a managed primitive, which must then wait for it."""
        parent = next((item for item in iter_lineage(leaf) if not item.managed), leaf)
        if leaf.managed and not parent.managed:
            yield from (cause for cause in self._find_disabling_settings(parent) if cause.key != "target-role")

    def _blame_missing_device(self) -> Cause:
        fix = changes.add_fence_device(self.cib)
        return Cause("no-fence-device", {}, fix.edit, remedies=(fix,), settings=("stonith-enabled",))

    def _blame_property(self, key: str, name: str, remedy_value: str) -> Cause:
        fix = changes.set_property(name, remedy_value)
        return Cause(key, {}, fix.edit, remedies=(fix,), settings=(name,))

    def _find_disabling_settings(self, leaf: Resource) -> Iterator[Cause]:
        """Yield the settings that stop or unmanage the resource."""
        options = self.cluster.options
        if options.maintenance_mode:
            yield self._blame_property("maintenance-mode", name="maintenance-mode", remedy_value="false")
        if Role.parse(leaf.meta.get("target-role")) is Role.STOPPED:
            yield self._blame_meta_attribute("target-role", leaf, name="target-role", remedy_value="Started")
        if parse_boolean(leaf.meta.get("is-managed")) is False:
            yield self._blame_meta_attribute("unmanaged", leaf, name="is-managed", remedy_value="true")
        if is_true(leaf.meta.get("maintenance")):
            yield self._blame_meta_attribute("resource-maintenance", leaf, name="maintenance", remedy_value="false")

    def find_unmanaged_causes(self, leaf: Primitive) -> Iterator[Cause]:
        """Yield the reasons why the cluster does not manage a resource."""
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
        """Yield the reasons why a resource cannot stop: a failed stop or an unclean node that is not fenced."""
        for failure in self.cluster.failures:
            if failure.resource is leaf and failure.operation.operation == "stop":
                yield self.failures.blame_operation(failure, "failed")
        for node in leaf.active_on:
            if node.unclean:
                yield from self.find_node_problems(node)

    def _blame_meta_attribute(self, key: str, leaf: Resource, name: str, remedy_value: str) -> Cause:
        """Return the cause for a meta-attribute, with a remedy for each resource that sets it.

        `key` is the message key. The remedies set the attribute `name` to `remedy_value`, such as target-role to
        Started. The holders are those of the resource and its parents that set the current value themselves.
        """
        current = leaf.meta.get(name)
        holders = [
            ancestor.configured_id
            for ancestor in iter_lineage(leaf)
            if any(own.value == current for own in cib_edits.find_meta_pairs(self.cib, ancestor.configured_id, name))
        ]
        if holders:
            holder = holders[0]
            fixes = [changes.restore_meta_attribute(self.cib, each, name, remedy_value) for each in holders]
            edit = changes.combine_edits(fixes)
        else:  # The value comes from somewhere else, such as the resource defaults.
            holder = self.candidates.find_meta_holder(leaf, name)
            fixes = [changes.set_meta_attribute(holder, name, remedy_value)]
            override = changes.set_meta_attribute(leaf.configured_id, name, remedy_value)
            edit = changes.combine_edits([*fixes, override])
            if find_pairs(self.cib.rsc_defaults, "meta_attributes", name):
                fixes.insert(0, changes.set_default(name, remedy_value))
        return Cause(key, {"resource": holder}, edit, remedies=tuple(fixes), settings=(name,))

    def _find_block_causes(self, leaf: Primitive, key: str = "blocked") -> Iterator[Cause]:
        """Yield the causes that block a resource: a failure, a multiple-active state or a lost ticket.

        `key` is the message key for a failure.
        """
        failures = [failure for failure in self.cluster.failures if failure.resource is leaf]
        for failure in failures:
            is_unfenced = failure.operation.operation == "stop" and not self.cluster.options.fencing_enabled
            yield self.failures.blame_operation(failure, "stop-unfenced" if is_unfenced else key)
        if not failures:
            yield from self.find_multiple_active(leaf)
            for owner in iter_lineage(leaf):
                for constraint in owner.tickets:
                    yield from self._blame_ticket(constraint.id)

    def find_multiple_active(self, leaf: Primitive) -> Iterator[Cause]:
        """Yield a cause if a resource or a member of its group is active on several nodes."""
        group = leaf.parent if isinstance(leaf.parent, Group) else None
        members = [member for member in (group or leaf).leaves() if is_multiply_active(member)]
        if not members:
            return
        reported = leaf if leaf in members else members[0]
        nodes = tuple(node.name for node in reported.active_on)

        # Each remedy stops the member on one node, or the whole group if several members are affected.
        history_names: set[str] = set()
        for member in members:  # The status may record a history under any of these names.
            history_names |= {member.id, member.configured_id, member.attribute_name}
        target = reported.configured_id
        if group is not None and len(members) > 1:
            target = group.configured_id
        fixes = tuple(changes.stop_manually(target, node, frozenset(history_names)) for node in nodes)
        fields = {"resource": reported.name, "value": reported.multiple_active.value}
        edit = changes.combine_edits(fixes[1:])  # Leave it running on the first node.
        yield Cause("multiple-active", fields, edit, nodes, fixes, settings=("multiple-active",))

    # -- causes on one node --

    def find_instance(self, leaf: Primitive, node: Node) -> Primitive | None:
        """Return the instance of a cloned primitive that is assigned to a node, if any."""
        if leaf.in_clone is None:
            return None
        for instance in leaf.in_clone.leaves():
            if instance.assigned is node and instance.configured_id == leaf.configured_id:
                return instance
        return None

    def find_blockers_on_node(self, leaf: Primitive, node: Node, *, promoted: bool = False) -> Iterator[Cause]:
        """Yield the causes that keep a primitive off a node or, if `promoted`, keep its instance there unpromoted."""
        instance = self.find_instance(leaf, node)
        if instance:  # Nothing keeps the clone off this node.
            if promoted:
                yield from self._find_promotion_blockers(instance)
            return
        yield from self.find_node_problems(node)
        breakdown = self.scores.get_breakdown(leaf.id, node.name)
        if breakdown.score is None:  # The node was never a candidate.
            yield from self._blame_opt_in(leaf, node)
            return
        entry = leaf.scores.get(node)
        if breakdown.score < 0:
            yield from self._trace_negative_scores(breakdown.causes, leaf, node)
        elif entry is not None and entry.score < 0:  # The score became negative during assignment.
            yield from self._trace_negative_scores(entry.causes, leaf, node)

    def find_own_bans(self, leaf: Primitive, node: Node) -> Iterator[Cause]:
        """Yield the causes that keep a primitive off a node, other than the resources that it must run with."""
        terms = self.scores.get_breakdown(leaf.id, node.name).causes
        return self._trace_negative_scores((t for t in terms if t.kind is not CauseKind.COLOCATION), leaf, node)

    def find_node_problems(self, node: Node) -> Iterator[Cause]:
        """Yield the reasons why a node cannot run any resource.

        Of the states remote, unclean, offline, shutting down, pending and standby, only the first that applies is
        reported. Maintenance is reported in addition.
        """
        # Even where this is not a remedy, its edit tests the cause by marking the node online in a copy of the CIB.
        start = changes.start_node(node.name)
        nodes = (node.name,)
        if node.is_remote and not node.available and node.connection is not None:
            if not node.online:
                link = ResourceDependency("remote", node.name, node.connection.id)
                yield Cause("remote-down", {}, start.edit, nodes, depth=CauseDepth.RELATION)
                for cause in self.find_blockers(node.connection):
                    yield cause.with_link(link)
        elif node.unclean:
            yield self.lost_nodes.blame_unclean(node)
        elif not node.online:
            key = self._classify_offline(node)
            yield Cause(key, {}, start.edit, nodes, self.lost_nodes.suggest_rejoin(node))
        elif node.shutting_down:
            yield Cause("shutting-down", {}, start.edit, nodes, (start,))
        elif node.pending:
            yield Cause("pending", {}, start.edit, nodes, (start,))
        elif node.standby:
            yield from self._blame_standby(node)
        if node.maintenance and not self.cluster.options.maintenance_mode:
            fix = changes.end_maintenance(node.name)
            yield Cause("node-maintenance", {}, fix.edit, nodes, (fix,), elements=("maintenance",))

    def _classify_offline(self, node: Node) -> str:
        """Return the message key for an offline node, which names the actual reason if that is known."""
        problem = self.facts.missing_nodes.get(node.name)
        if node.pending or problem == "joining":
            return "pending"
        # An ignored node looks cut off, but Corosync rather than the network is at fault.
        if problem and node.name not in self.facts.ignored_nodes:
            return f"offline-{problem}"
        return "offline"

    def _blame_standby(self, node: Node) -> Iterator[Cause]:
        """Yield what has put a node in standby: failures with ``on-fail=standby``, or else its attribute."""
        if not node.standby_on_fail:
            fix = changes.end_standby(node.name)
            yield Cause("standby", {}, fix.edit, (node.name,), (fix,), elements=("standby",))
            return
        for failure in self.cluster.failures:
            if failure.node is node and failure.on_fail is OnFail.STANDBY:
                yield self.failures.blame_operation(failure, "standby-on-fail")

    def _blame_opt_in(self, leaf: Primitive, node: Node) -> Iterator[Cause]:
        """Yield a cause if the cluster is opt-in and no constraint allows a primitive on a node.

        In an opt-in cluster (``symmetric-cluster=false``), a resource runs only where a location constraint allows it.
        """
        if self.cluster.options.symmetric:
            return
        top = leaf.top.configured_id
        allow = changes.allow_node(self.cib, top, node.name)
        # A rule might allow the node after all if it reads an attribute whose real value is unknown.
        unknown = find_unknown_attribute(self.cluster, leaf, node, self.facts)
        if unknown:
            attribute, constraint_id = unknown
            yield blame_unknown_attribute(attribute, constraint_id, node, allow.edit, self.facts)
            return
        # A rule for one role can match without allowing the resource. Any other rule must have failed to match.
        allowing, unmatched = self._list_opt_in_rules(top)
        if unmatched:
            key = "opt-in.rule"
            fields = {"id": unmatched[0], "resource": top}
        else:
            key = "opt-in"
            fields = {"resource": top}
        fixes = (allow, changes.set_property("symmetric-cluster", "true"))
        settings = ("symmetric-cluster",)
        yield Cause(key, fields, allow.edit, (node.name,), fixes, elements=tuple(allowing), settings=settings)

    def _list_opt_in_rules(self, resource: str) -> tuple[list[str], list[str]]:
        """Return the ids of a resource's location constraints that have a rule whose score is not negative.

        The first list covers all such rules, and the second only those that are not limited to a role.
        """
        allowing = []
        for_all_roles = []
        for location in self.cib.constraints.all("rsc_location"):
            if location.get("rsc") != resource:
                continue
            for rule in location.all("rule"):
                is_negative = (rule.get("score") or "").startswith("-")
                if is_negative:
                    continue
                allowing.append(location.id)
                if not (location.get("role") or rule.get("role")):
                    for_all_roles.append(location.id)
        return allowing, for_all_roles

    def _trace_negative_scores(self, causes: Iterable[ScoreCause], owner: Resource, node: Node) -> Iterator[Cause]:
        """Yield the causes behind the -INFINITY terms of a score or, if there are none, behind all negative terms."""
        negative = [cause for cause in causes if cause.score < 0]
        fatal = [cause for cause in negative if cause.score <= -INFINITY]
        for cause in fatal or negative:
            yield from self._trace_score_cause(cause, owner, node)

    def _trace_score_cause(self, cause: ScoreCause, owner: Resource, node: Node) -> Iterator[Cause]:
        """Yield the causes behind one negative term of the score of `owner`."""
        source = self.candidates.find_term_resource(cause, owner)
        match cause.kind:
            case CauseKind.LOCATION:
                yield from self._blame_location(cause, owner, node)
            case CauseKind.THRESHOLD:
                yield self.failures.blame_threshold(source, node)
            case CauseKind.MULTIPLE_ACTIVE:
                yield from self.find_multiple_active(next(source.leaves()))
            case CauseKind.FAILURE:
                yield from self.failures.find_banning_failures(cause, source, node)
            case CauseKind.COLOCATION:
                yield from self._trace_colocation(cause.id, owner, source, node)
            case CauseKind.DEPENDENT:
                link = ResourceDependency("dependent", owner.name, source.name, cause.id)
                for blocker in self._trace_negative_scores(cause.because, source, node):
                    yield blocker.with_link(link)
            case CauseKind.TICKET:
                yield from self._blame_ticket(cause.id)
            case CauseKind.HEALTH:
                yield from self._blame_health(node)
            case CauseKind.CAPACITY:
                yield self._blame_capacity(owner, node)
            case CauseKind.LIMIT if _is_limit_reached(owner, node):
                yield from self.blame_clone_limit(owner)
            case CauseKind.DISCOVERY:
                yield from self._blame_exclusive_discovery(owner, node)
            case CauseKind.SHUTDOWN_LOCK:
                yield self._blame_shutdown_lock(owner)
            case CauseKind.TARGET_ROLE if isinstance(source, Primitive):
                yield from self._find_disabling_settings(source)
            case CauseKind.PROMOTION:
                yield self._blame_promotion_score(owner, node)

    def _blame_shutdown_lock(self, owner: Resource) -> Cause:
        """Return the cause for a resource that is locked to a node that was shut down."""
        lock = owner.lock_node.name if owner.lock_node is not None else ""
        unlock = changes.set_property("shutdown-lock", "false")
        fix = changes.start_node(lock) if lock else unlock
        return Cause("shutdown-lock", {"resource": owner.name, "other": lock}, unlock.edit, remedies=(fix,))

    def _blame_exclusive_discovery(self, owner: Resource, node: Node) -> Iterator[Cause]:
        """Yield one cause for all of a resource's constraints with ``resource-discovery=exclusive``, if it has any."""
        fixes = tuple(self.candidates.suggest_discovery_fixes(owner))
        if fixes:
            fields = {"resource": owner.top.configured_id}
            yield Cause("exclusive", fields, changes.combine_edits(fixes), (node.name,), fixes, depth=CauseDepth.RULE)

    def _blame_location(self, cause: ScoreCause, owner: Resource, node: Node) -> Iterator[Cause]:
        """Yield the location constraint behind a negative term, or the node attribute that makes its rule match."""
        constraint = find_constraint(self.cib, cause.id)
        if constraint is None:
            return
        removal = changes.remove_constraint(constraint)
        rule = self.cib.by_id(cause.rule) if cause.rule else None
        attribute = blame_attribute(self.cluster, constraint, rule, node, self.facts)
        if attribute:
            yield attribute
            return
        bans_promotion = any(
            location.id == constraint.id and location.role is Role.PROMOTED for location in self.cluster.locations
        )
        fields = {"id": constraint.id, "resource": constraint.get("rsc") or owner.top.configured_id}
        if bans_promotion:
            key = "promotion-ban"
        elif is_from_move(constraint.id):
            key = "cli-ban"
        elif cause.score > -INFINITY:
            key = "location-negative"
            fields["score"] = str(cause.score)
        else:
            key = "location"
        fixes = () if changes.is_written_rule(constraint) else (changes.unmove(constraint, self.cib),)
        yield Cause(key, fields, removal.edit, (node.name,), fixes, elements=(constraint.id,), depth=CauseDepth.RULE)

    def _blame_ticket(self, id: str) -> Iterator[Cause]:
        """Yield the ticket that the constraint with this id requires."""
        constraint = find_constraint(self.cib, id)
        if constraint is not None:
            name = constraint.get("ticket") or ""
            fix = changes.grant_ticket(name)
            is_recorded = any(state.tag == "ticket_state" and state.id == name for state in self.cib.status.walk())
            # Without a real status, an unrecorded ticket may well be granted.
            key = "unknown-ticket" if self.facts.is_status_assumed and not is_recorded else "ticket"
            yield Cause(key, {"ticket": name, "id": constraint.id}, fix.edit, remedies=(fix,), elements=(id,))

    def _blame_health(self, node: Node) -> Iterator[Cause]:
        """Yield a cause for each health attribute of a node that is neither green nor 0."""
        for name, value in node.attributes.items():
            is_healthy = value.lower() in ("green", "0", "")
            if name.startswith("#health") and not is_healthy:
                edit = partial(cib_edits.override_node_attribute, node=node.name, name=name, value="green")
                fixes = tuple(self.candidates.suggest_health_fixes(node))
                fields = {"name": name, "value": value}
                yield Cause("health", fields, edit, (node.name,), fixes, elements=(name,))

    def _blame_capacity(self, owner: Resource, node: Node) -> Cause:
        """Return the cause for a node that has too little capacity left for a resource."""
        # The last suggestion turns capacity checks off. It helps to test the cause, but is not offered as a remedy.
        *fixes, disable_checks = self.candidates.suggest_capacity(owner, node)
        exhausted: list[str] = []
        for leaf in owner.leaves():
            exhausted += [name for name, needed in leaf.utilization.items() if node.capacity.get(name, 0) < needed]
        names = ", ".join(dict.fromkeys(exhausted))
        fields = {"resource": owner.name, "name": names or "utilization"}
        edit = changes.combine_edits([*fixes, disable_checks])
        return Cause("capacity", fields, edit, (node.name,), tuple(fixes), elements=("utilization",))

    def blame_clone_limit(self, owner: Resource) -> Iterator[Cause]:
        """Yield the instance limits of the clone that contains a resource."""
        clone = owner.in_clone
        if isinstance(clone, Clone):
            fixes = tuple(self.candidates.suggest_clone_limits(owner))
            fields = {"resource": clone.configured_id, "most": str(clone.clone_max), "here": str(clone.clone_node_max)}
            edit = changes.combine_edits(fixes)
            yield Cause("limit", fields, edit, remedies=fixes, settings=("clone-max",), depth=CauseDepth.RULE)

    # -- causes in other resources --

    def _trace_colocation(self, id: str, owner: Resource, other: Resource, node: Node) -> Iterator[Cause]:
        """Yield what keeps the primary `other` off a node, then the colocation through which that affects `owner`.

        `id` names a colocation that places `owner` with `other`, or apart from it if the score is negative.
        """
        colocation = self._find_colocation(id, owner)
        constraint = find_constraint(self.cib, id)
        fields = {"resource": owner.name, "other": other.name}

        # With a negative score, the constraint itself is the cause, so there is nothing to trace.
        if colocation is not None and colocation.score < 0 and constraint is not None:
            key = _classify_anti_colocation(colocation)
            yield _blame_colocation(key, fields, constraint, element=id, nodes=(node.name,), depth=CauseDepth.RULE)
            return

        primary_role = colocation.primary_role if colocation is not None else None
        promoted = primary_role is Role.PROMOTED
        yield from self._trace_primary(id, owner, other, node, promoted=promoted, is_implicit=constraint is None)

        if constraint is None:  # An implicit colocation, as in a group, cannot be removed.
            yield Cause("colocation-elsewhere", fields, keep_cib, (node.name,), depth=CauseDepth.RELATION)
        else:
            key = "colocation-unpromoted" if primary_role is Role.UNPROMOTED else "colocation"
            yield _blame_colocation(key, fields, constraint, element=id, nodes=(), depth=CauseDepth.RELATION)

    def _trace_primary(
        self, id: str, owner: Resource, primary: Resource, node: Node, *, promoted: bool, is_implicit: bool
    ) -> Iterator[Cause]:
        """Yield what keeps the primary of the colocation `id` off a node, linked to its dependent `owner`.

        In "httpd with vip", httpd is the dependent and vip the primary. An implicit colocation has no constraint in the
        CIB, as between the members of a group.
        """
        link = ResourceDependency("with-promoted" if promoted else "with", owner.name, primary.name, id)
        own_ids = list_lineage_ids(owner)
        for blocker in self._trace_absence(primary, node, promoted=promoted):
            if is_implicit and blocker.fields.get("resource") in own_ids:
                yield blocker  # It affects the resource directly, for example through its group.
            else:
                yield blocker.with_link(link)

    def find_primary(self, leaf: Primitive, node: Node) -> tuple[Primitive, ResourceDependency] | None:
        """Return the running primitive that keeps `leaf` off a node through a mandatory colocation, and the link.

        For example, if httpd must run with vip, and vip runs on another node, return vip and the link "httpd with vip".
        """
        for term in self.scores.get_breakdown(leaf.id, node.name).causes:
            other = self.cluster.resource(term.resource)
            is_colocation_ban = term.kind is CauseKind.COLOCATION and term.score <= -INFINITY
            if not is_colocation_ban or other is None:
                continue
            colocation = self._find_colocation(term.id, leaf)
            promoted = colocation is not None and colocation.primary_role is Role.PROMOTED
            running = [instance for instance in other.leaves() if instance.assigned]
            if promoted:
                running = [instance for instance in running if instance.next_role is Role.PROMOTED]
            if running:
                link = ResourceDependency("with-promoted" if promoted else "with", leaf.name, other.name, term.id)
                # Of a clone's instances, prefer the one that `leaf` runs with.
                on_same_node = (instance for instance in running if instance.assigned is leaf.assigned)
                return next(on_same_node, running[0]), link
        return None

    def _find_colocation(self, id: str, owner: Resource) -> Colocation | None:
        """Return the colocation with an id. Of those from one resource set, prefer the one that places `owner`."""
        matching = [colocation for colocation in self.cluster.colocations if colocation.id == id]
        lineage = set(iter_lineage(owner))
        for colocation in matching:
            if colocation.dependent in lineage:
                return colocation
        return matching[0] if matching else None

    def _trace_absence(self, other: Resource, node: Node, *, promoted: bool) -> Iterator[Cause]:
        """Yield the reasons why a required resource is stopped or cannot run on a node."""
        leaves = list(other.leaves())
        for leaf in leaves:
            if leaf.in_clone and leaf.blocked and node in leaf.active_on:  # Nothing is placed with such an instance.
                yield from self._find_block_causes(leaf, key="blocked-other")
                return
        running = [leaf for leaf in leaves if leaf.assigned is not None and leaf.next_role > Role.STOPPED]
        if promoted:
            running = [leaf for leaf in running if leaf.next_role is Role.PROMOTED]
        if not running:
            for leaf in leaves:
                yield from self.find_blockers(leaf, promoted=promoted)
            return
        runs_elsewhere = all(leaf.assigned is not node for leaf in running)
        # Visit each pair only once, because colocations can form a cycle.
        if runs_elsewhere and (other.id, node.name) not in self._visited_pairs:
            self._visited_pairs.add((other.id, node.name))
            yield from self.find_blockers_on_node(running[0], node, promoted=promoted)

    def get_promotion_score(self, leaf: Primitive) -> tuple[Resource, ScoreRecord | None]:
        """Return the clone instance that contains a primitive, and its promotion score."""
        instance: Resource = leaf
        while instance.parent is not None and not isinstance(instance.parent, Clone):
            instance = instance.parent
        return instance, self._promotions.get(instance.id)

    def _find_promotion_blockers(self, leaf: Primitive) -> Iterator[Cause]:
        """Yield the reasons why a running instance is not promoted."""
        instance, record = self.get_promotion_score(leaf)
        if leaf.next_role is Role.PROMOTED or record is None or leaf.assigned is None:
            return
        if Role.parse(leaf.meta.get("target-role")) is Role.UNPROMOTED:
            yield self._blame_meta_attribute("unpromoted", leaf, name="target-role", remedy_value="Promoted")
        if record.score < 0:
            yield from self._trace_negative_scores(record.causes, instance, leaf.assigned)

    def _blame_promotion_score(self, owner: Resource, node: Node) -> Cause:
        """Return the cause for an instance whose agent has set a negative promotion score, or none.

        The score is a node attribute such as ``master-db``, or ``master-db:0`` in a globally unique clone.
        """
        leaf = next(owner.leaves())
        scored_name = leaf.attribute_name if leaf.unique else leaf.configured_id
        name = f"master-{scored_name}"
        value = node.attributes.get(name)
        fields = {"resource": leaf.configured_id, "name": f"master-{leaf.configured_id}"}
        # The cause is tested by giving the instance a positive score.
        edit = partial(cib_edits.override_node_attribute, node=node.name, name=name, value="1")
        if value is None:
            is_set_elsewhere = any(name in other.attributes for other in self.cluster.nodes)
            supports_promotion = is_set_elsewhere or can_promote(leaf.provider, leaf.type)
            key = "no-promotion-score" if supports_promotion else "no-promote-action"
            return Cause(key, fields, edit, (node.name,), elements=(name,))
        return Cause("promotion-score", {**fields, "value": value}, edit, (node.name,), elements=(name,))

    # -- orderings --

    def _blame_pending_probe(self, leaf: Primitive, node: Node) -> Cause:
        """Return the cause for a start that waits for a probe on an unavailable node."""
        start = changes.start_node(node.name)
        return Cause("unprobed", {"resource": leaf.name}, start.edit, (node.name,), (start,))

    def _trace_orderings(self, leaf: Primitive, task: str) -> Iterator[Cause]:
        """Yield the causes that block the actions ordered before a start or promotion, then the orderings."""
        actions = [action for action in self.decision.actions if action.resource is leaf and action.task == task]
        blocked = [action for action in actions if action.required and not action.runnable]
        if not blocked:
            return
        for action in _find_root_actions(blocked):
            yield from self._trace_awaited_action(leaf, action)
        ids = list_lineage_ids(leaf)
        for ordering in self.cib.constraints.all("rsc_order"):
            if list_referenced_ids(ordering) & ids:
                yield self._blame_ordering(leaf, ordering)

    def _trace_blocked_primaries(self, leaf: Primitive) -> Iterator[Cause]:
        """Yield what blocks the start of the resources that a primitive must run with, which blocks its own too."""
        if not self._is_start_blocked(leaf):
            return
        lineage = set(iter_lineage(leaf))
        for colocation in self.cluster.colocations:
            if colocation.dependent in lineage and colocation.score >= INFINITY:
                link = ResourceDependency("with", leaf.name, colocation.primary.name, colocation.id)
                for primary in filter(self._is_start_blocked, colocation.primary.leaves()):
                    yield from (blocker.with_link(link) for blocker in self.find_blockers(primary))

    def _is_start_blocked(self, leaf: Primitive) -> bool:
        starts = (action for action in self.decision.actions if action.resource is leaf and action.task == "start")
        return any(not action.runnable for action in starts)

    def _trace_awaited_action(self, leaf: Primitive, action: Action) -> Iterator[Cause]:
        """Yield the reasons why an action that a primitive waits for cannot run."""
        other = action.resource
        if other is None:
            return
        if other is leaf:  # Of its own actions, only a probe is reported.
            if action.task == "monitor" and action.node is not None:
                yield self._blame_pending_probe(leaf, action.node)
            return

        # Choose the wording of the dependency. "stopped" and "promoted" are pseudo-actions of a group or clone.
        if action.task in ("stop", "stopped"):
            kind = "stops-after"
        elif other.top is not leaf.top and _read_clone_min(other.top) > 1:
            kind = "after-min"  # It waits for clone-min instances of another clone.
        else:
            kind = "after"
        other_name = other.name if isinstance(other, Primitive) else other.configured_id
        link = ResourceDependency(kind, leaf.name, other_name, find_ordering_id(other, leaf))
        # Blame whatever blocks the other resource, including its promotion if it has one.
        promoted = action.task in ("promote", "promoted") or other.promotable
        for part in other.leaves():
            for blocker in self.find_blockers(part, promoted=promoted):
                yield blocker.with_link(link)

    def _blame_ordering(self, leaf: Primitive, ordering: Element) -> Cause:
        """Return an ordering constraint as the cause of a blocked start or promotion."""
        removal = changes.remove_constraint(ordering)
        first = self.cluster.resource(ordering.get("first") or "")
        shortage = _find_instance_shortage(first) if first is not leaf.top else {}
        key = "order-min" if shortage else "order"
        fields = {"id": ordering.id, "resource": leaf.name, **shortage}
        return Cause(key, fields, removal.edit, remedies=(removal,), elements=(ordering.id,), depth=CauseDepth.RELATION)


def _blame_colocation(
    key: str, fields: dict[str, str], constraint: Element, *, element: str, nodes: tuple[str, ...], depth: CauseDepth
) -> Cause:
    """Return a colocation constraint as a cause whose remedy is to remove it. `element` is the id of the evidence."""
    removal = changes.remove_constraint(constraint)
    fields = {**fields, "id": constraint.id}
    return Cause(key, fields, removal.edit, nodes, remedies=(removal,), elements=(element,), depth=depth)


def blame_influence(cib: Cib, colocation: Colocation) -> Cause:
    """Return the option that keeps a resource from moving its primary. Being a choice, it has no remedy."""
    dependent = colocation.dependent.configured_id
    constraint = find_constraint(cib, colocation.id)
    if constraint is not None and constraint.get("influence"):
        option = "influence"
        edit = partial(cib_edits.put_constraint, constraint=constraint.with_attributes({option: "true"}))
    else:
        option = "critical"
        edit = partial(cib_edits.set_meta_attribute, resource=dependent, name=option, value="true")
    fields = {"resource": dependent, "other": colocation.primary.configured_id, "name": option}
    return Cause("no-influence", fields, edit, elements=(colocation.id,), depth=CauseDepth.RULE, settings=(option,))


def _classify_anti_colocation(colocation: Colocation) -> str:
    """Return the message key for a colocation with a negative score."""
    if colocation.score > -INFINITY:
        return "anti-colocation-promoted" if colocation.primary_role is Role.PROMOTED else "anti-colocation-optional"
    if max(colocation.dependent_role, colocation.primary_role) >= Role.UNPROMOTED:
        return "anti-colocation-role"
    return "anti-colocation"


def _read_clone_min(resource: Resource) -> int:
    return parse_integer(resource.meta.get("clone-min")) or 0


def _find_instance_shortage(clone: Resource | None) -> dict[str, str]:
    """Return the message fields for a clone that has some instances, but fewer than its ``clone-min``."""
    if not isinstance(clone, Clone):
        return {}
    least = _read_clone_min(clone)
    placed = [instance for instance in clone.children if all(leaf.assigned for leaf in instance.leaves())]
    if 0 < len(placed) < least:
        return {"other": clone.configured_id, "least": str(least), "placed": str(len(placed))}
    return {}


def _is_limit_reached(owner: Resource, node: Node) -> bool:
    """Return whether a clone has all of its instances assigned, in total or on a node."""
    clone = owner.in_clone
    if not isinstance(clone, Clone):
        return False
    name = next(owner.leaves()).configured_id
    hosts = [leaf.assigned for leaf in clone.leaves() if leaf.configured_id == name and leaf.assigned]
    return len(hosts) >= clone.clone_max or hosts.count(node) >= clone.clone_node_max


def _find_root_actions(actions: Iterable[Action]) -> list[Action]:
    """Return the unrunnable actions that wait for no other unrunnable action."""
    stack = list(actions)
    seen: set[int] = set()
    roots = []
    while stack:
        action = stack.pop()
        if id(action) in seen:
            continue
        seen.add(id(action))
        blocked = [edge.action for edge in action.before if not edge.action.runnable]
        if blocked:
            stack += blocked
        else:
            roots.append(action)
    return roots
