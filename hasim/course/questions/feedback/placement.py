"""The reasons for the answers about locations, scores and roles."""

from collections.abc import Iterator, Sequence

from hasim.core.cib import INFINITY, Cib
from hasim.core.cib.score import format_score
from hasim.core.resource import Clone, Primitive
from hasim.core.roles import Role
from hasim.core.scheduler.unpack.colocation import GROUP_COLOCATION_ID
from hasim.core.scores import ScoreCause
from hasim.course.questions import measurements
from hasim.course.questions.feedback.base import Explainer
from hasim.course.questions.question import ClusterQuestion
from hasim.explain import describe_score_cause
from hasim.explain.causes.blockers import BlockerSearch
from hasim.explain.causes.placement import select_deciding
from hasim.explain.causes.preference import explain_absence
from hasim.explain.explanation import Explanation
from hasim.explain.live.history import find_last_placement
from hasim.simulator.stack.status import records
from hasim.simulator.stack.status.viewpoint import find_viewpoint

POLICY_CAUSES = ("no-quorum", "maintenance", "unmanaged")
"""The prefixes of the keys of the causes that keep a resource from starting without lowering any score."""
NODE_CAUSES = ("offline", "unclean", "pending", "standby", "shutdown")
"""The prefixes of the keys of the causes that make a node unavailable, which lowers only some of its scores."""


class PlacementExplainer(Explainer):
    """Explains questions about where resources run."""

    def _describe_ban(self, search: BlockerSearch, name: str, key: str = "banned", skip: tuple[str, ...] = ()) -> str:
        """Describe the most direct cause that rules out the node `name`, except those with a prefix in `skip`.

        `key` selects the message: "banned" for the present, or "banned.then" for an earlier decision of the scheduler.
        """
        node = search.cluster.node(name)
        if not node:
            return ""
        bans = []
        for cause in search.reset().find_blockers_on_node(self._find_leaf(search), node):
            applies_here = not cause.nodes or name in cause.nodes
            if applies_here and not cause.key.startswith(("colocation", *skip)):
                bans.append(cause)
        if key == "banned":  # A statement about the present must agree with the actual state.
            if not self._knows_all_instances(search, name):
                return ""
            bans = [ban for ban in bans if self._still_holds(ban)]
        bans.sort(key=lambda cause: (cause.depth, len(cause.links)))
        return self._say(key, node=name, causes=self._join_causes(bans[:1])) if bans else ""

    def _describe_score(self, search: BlockerSearch, leaf: Primitive, node: str) -> str:
        """Describe a score, with its terms if they account for it."""
        total = search.scores.get_breakdown(leaf.id, node)
        score = total.score
        if score is None:
            return ""
        terms = [term for term in total.causes if term.score]
        if abs(score) >= INFINITY:  # One infinite term decides.
            terms = [term for term in terms if term.score == score][:1]
        texts = []
        if sum(term.score for term in terms) == score:
            texts = [self._describe_term(term, score) for term in terms]
        key = "score" if texts else "score.plain"
        return self._say(key, resource=leaf.configured_id, node=node, score=format_score(score), terms=texts)

    def _describe_term(self, term: ScoreCause, total: int) -> str:
        """Describe where one term of a score comes from, with its value unless that is the total."""
        # A term with a single underlying cause is described by that cause.
        root = term.because[0] if len(term.because) == 1 else term
        # This id marks the implicit colocation between the members of a group.
        if root.id == GROUP_COLOCATION_ID:
            reason = self._say("group", other=root.resource)
        else:
            reason = describe_score_cause(root, self.lang)
            # The underlying cause names no resource, so say which one it applies to: "REASON for RESOURCE".
            if root is not term and not root.resource:
                reason = self._say("for", term=reason, resource=term.resource)
        if term.score == total:
            return reason
        return self._say("term", term=reason, score=term.score)

    def _explain_where(self, node: str) -> Iterator[str]:
        """Explain why the resource does or does not run on a node.

        The first reason that applies is given: the node runs neither the resource nor Pacemaker, the resource runs only
        once, something excludes the node, the scheduler has chosen this placement, a copy runs unseen, or there is
        another problem.
        """
        runs_here = node in self.actual
        if not runs_here and not self._has_pacemaker(node):
            yield self._describe_absence(node)
            return
        search = self._run_scheduler(node)
        leaf = self._find_leaf(search, node)
        state = self._diagnose(search, self.resource)
        # The resource runs normally, and where the cluster believes that it does.
        is_steady = state.situation in ("running", "instance", "unpromoted") and set(state.nodes) == set(self.actual)
        expects_copies = len(self.actual) == 1 and len(self.chosen) > 1  # The learner has named several nodes.
        yield self._describe_merge()
        if is_steady and expects_copies and not leaf.in_clone:
            yield self._say("single")
        elif not runs_here and (exclusion := self._describe_exclusion(search, state, node)):
            yield exclusion
        elif is_steady:
            yield from self._explain_steady_placement(search, leaf, node)
        elif not leaf.in_clone and (other := self._find_unseen_copy(state)):
            yield from self._explain_unseen_copy(node, other)
        else:
            yield self._describe_problem(search)

    def _describe_exclusion(self, search: BlockerSearch, state: Explanation, node: str) -> str:
        """Describe what keeps the resource off a node: no quorum, a ban, or the cause of its being stopped."""
        causes = self._select_causes(state.causes, node)
        quorum_causes = [cause for cause in causes if cause.key.startswith("no-quorum")]
        if quorum_causes:
            return self._say("banned", node=node, causes=self._join_causes(quorum_causes[:1]))
        if ban := self._describe_ban(search, node):
            return ban
        if state.situation == "stopped" and causes and self._knows_all_instances(search):
            return self._say("banned", node=node, causes=self._join_causes(causes[:1]))
        return ""

    def _find_unseen_copy(self, state: Explanation) -> str:
        """Return a node that runs the resource in addition to those that the scheduler knows of, or ""."""
        if state.situation != "running" or not set(state.nodes) <= set(self.actual):
            return ""
        return next((name for name in self.actual if name not in state.nodes), "")

    def _explain_steady_placement(self, search: BlockerSearch, leaf: Primitive, node: str) -> Iterator[str]:
        """Explain a placement on which the scheduler and the actual state agree.

        `node` is the one that the learner was wrong about, and ``self.actual`` lists those that run the resource.
        """
        if isinstance(leaf.in_clone, Clone):
            if node in self.actual or len(self.actual) == leaf.in_clone.clone_max:
                yield self._say("clone", count=leaf.in_clone.clone_max, nodes=self.actual)
            return
        if not self.actual or not self._has_pacemaker(self.actual[0]):
            return
        host = self.actual[0]
        count = ClusterQuestion("fail_count", self.resource, host).solve(self.after)
        has_failed = self._select_events(records.MonitorFailureRecord, resource=self.resource, node=host)
        if has_failed and count.isdecimal() and 0 < int(count) < leaf.migration_threshold < INFINITY:
            # It has failed, but not often enough to move.
            yield self._say("below_threshold", node=host, failures=count, limit=leaf.migration_threshold)
        if node in self.actual:
            yield self._say("allowed", node=node)
        else:
            yield from self._compare_with_host(search, node)

    def _describe_merge(self) -> str:
        """Say whose configuration was kept if two partitions have merged since the question, or else return ""."""
        cibs = {}  # The CIB of each partition before the question, by its DC.
        for dc in measurements.list_dc_nodes(self.before):
            if cib := self.before.cib(dc):
                cibs[dc] = cib
        merged = self.after.cib() if len(cibs) == 2 else None
        if not merged:
            return ""

        # The higher version wins. Of (admin_epoch, epoch, num_updates), the last counts only status updates.
        epochs = {dc: cibs[dc].version[:2] for dc in cibs}
        loser, winner = sorted(cibs, key=lambda dc: epochs[dc])
        has_taken_winner = _has_same_content(merged, cibs[winner]) and not _has_same_content(cibs[loser], cibs[winner])
        is_replaced = epochs[loser] < epochs[winner] and has_taken_winner
        if is_replaced and loser in self._list_partition(winner):
            return self._say("merged", node=winner)
        return ""

    def _explain_unseen_copy(self, asked: str, other: str) -> Iterator[str]:
        """Explain a copy on `other` that the partition of the node `asked` does not know about."""
        partition = (asked, *self._list_partition(asked))
        # Prefer the node of this partition that runs the resource.
        node = next((name for name in partition if name in self.actual), asked)
        if not self._has_pacemaker(other) and (self._describe_absence(other) or not self._list_partition(other)):
            # Pacemaker no longer runs on that node, but the resource was not stopped.
            yield self._say("left_running", other=other)
        elif other in self._list_partition(node) or self.world.stacks[other].remoted:
            # The node is within reach, but the copy is not tracked.
            yield self._say("untracked", other=other)
        elif node in self.actual:  # Each partition may run its own copy.
            view = self.after.view(other)
            if view and other in view.resources.get(self.resource, ()):
                yield self._say("split", node=node, other=other)
                has_fencing = any(self._run_scheduler(name).cluster.options.fencing_enabled for name in (node, other))
                if not has_fencing:
                    yield self._say("no_fencing")

    def _compare_with_host(self, search: BlockerSearch, node: str) -> Iterator[str]:
        """Explain why the scheduler preferred the resource's present node to `node` when it made that decision."""
        host = self.actual[0]
        # If the resource was placed after the question, use the scheduler's input of that time.
        outcomes = (outcome for episode in self.episodes for outcome in self._list_outcomes(episode))
        placement = find_last_placement(outcomes, self.resource, [host])
        past = placement.decision if placement else None
        if past:
            search = self._run_scheduler(past=past)
            if ban := self._describe_ban(search, node, key="banned.then"):
                yield ban
                return
        leaf = self._find_leaf(search)
        rival = search.cluster.node(node)
        # The scheduler's reasons apply only if it has chosen the node on which the resource actually runs.
        if rival is None or leaf.assigned is None or leaf.assigned.name != host:
            return
        yield from self._explain_misleading_orders(search, node)
        causes = select_deciding(explain_absence(search, leaf, rival, self.lang))
        if causes:
            yield self._say("chosen.then" if past else "chosen", node=host, causes=self._join_causes(causes))

    def _explain_misleading_orders(self, search: BlockerSearch, node: str) -> Iterator[str]:
        """Point out each ordering with a resource on `node`, which the learner may have taken for a colocation."""
        for order in search.cib.constraints.all("rsc_order"):
            others = {order.get("first"), order.get("then")} - {self.resource}
            if len(others) != 1:  # The ordering is between two other resources.
                continue
            other = others.pop() or ""
            if node in self.after.running().get(other, ()):
                yield self._say("order", id=order.id)

    def _describe_final_score(self, node: str, viewer: str = "") -> str:
        """Describe the score that the question counts, which for a clone is that of its best instance.

        The score is that on `node`, as the partition of the node `viewer` computes it. Return "" if no reason is known.
        """
        search = self._run_scheduler(viewer)
        scores = measurements.read_scores(self.after, self.resource, viewer) or {}
        score = scores.get(node, -INFINITY)
        if score <= -INFINITY:
            # Look first for a ban of the resource itself, and then also for a cause such as standby. Policies such as
            # maintenance mode lower no score, so they are always skipped.
            for skip in ((*POLICY_CAUSES, *NODE_CAUSES, "limit"), POLICY_CAUSES):
                if ban := self._describe_ban(search, node, skip=skip):
                    return ban
            member = search.cluster.node(node)
            if member and any(search.find_node_problems(member)):
                return ""
        for leaf in self._list_instances(search):
            if search.scores.get_breakdown(leaf.id, node).score == score:
                return self._describe_score(search, leaf, node)
        return ""

    def _describe_viewpoint(self) -> str:
        """Say whose scores are shown if the cluster is partitioned, or return ""."""
        view = find_viewpoint(self.world, None)
        return self._say("score.partition", node=view.node) if view and view.is_partitioned else ""

    def _explain_highest_score(self, node: str) -> Iterator[str]:
        yield self._describe_viewpoint()
        yield from map(self._describe_final_score, (node, *self.actual[:2]))

    def _explain_score(self, node: str) -> Iterator[str]:
        """Explain the resource's score on a node. A sentence that would only repeat the number is left out."""
        # A node without a CIB has no scores of its own, so say whose are used.
        if not (node in self.after.nodes and self.after.cib(node)):
            yield self._describe_viewpoint()
        reason = self._describe_final_score(node, viewer=node)
        only_repeats_number = reason == self._say("score.plain", node=node, score=self.truth)
        if not only_repeats_number:
            yield reason
        elif self.truth == "0":
            search = self._run_scheduler(node)
            terms = search.scores.get_breakdown(self._find_leaf(search, node).id, node).causes
            if not any(term.score for term in terms):
                yield self._say("score.none", node=node)
        if self.truth == "-INFINITY":
            yield self._say("ban_wins")

    def _explain_promoted(self, node: str) -> Iterator[str]:
        """Explain the role on a node: the resource is absent, not promotable, or blocked, or the scores decide."""
        search = self._run_scheduler(node)
        leaf = self._find_leaf(search, node)
        promoted = measurements.list_promoted_nodes(self.after, self.resource)
        # `_explain_where` reads this as the nodes on which the resource runs, in any role.
        self.actual = self.after.running().get(self.resource, [])
        is_promotable = leaf.in_clone and leaf.in_clone.promotable
        if node not in self.actual and (is_promotable or self.question.kind == "role"):
            yield from self._explain_where(node)
        elif not is_promotable:
            yield self._say("not_promotable")
        elif self._knows_all_instances(search) and self._is_promoted_as_planned(search, promoted):
            # The scheduler's reasons apply only if its view matches the actual state.
            yield from self._explain_promotion_choice(search, leaf, node, promoted)

    def _explain_promotion_choice(
        self, search: BlockerSearch, leaf: Primitive, node: str, promoted: Sequence[str]
    ) -> Iterator[str]:
        """Explain what prevents a promotion on `node`, or else why the scheduler preferred the promoted node."""
        blockers = [] if node in promoted else list(search.find_blockers(leaf, promoted=True))
        if blockers:
            causes = self._select_causes(blockers, node)
            if causes:
                yield self._say("not_promoted", node=node, causes=self._join_causes(causes[:1]))
            return

        # Compare the promoted node with `node` or, if that is promoted itself, with another that runs the resource.
        unpromoted = [name for name in (node, *self.actual) if name not in promoted]
        if not promoted:
            return
        if not unpromoted:
            yield self._say("promoted.unrivaled", node=node)
            return
        winner = self._find_leaf(search, promoted[0])
        rival = search.cluster.node(unpromoted[0])
        if not rival:
            return
        reasons = explain_absence(search, winner, rival, self.lang, promoted=True)
        if reasons:
            yield self._say("promoted", node=promoted[0], causes=self._join_causes(reasons[:1]))

    def _is_promoted_as_planned(self, search: BlockerSearch, promoted: Sequence[str]) -> bool:
        leaves = self._list_instances(search)
        planned = {leaf.assigned.name for leaf in leaves if leaf.assigned and leaf.next_role is Role.PROMOTED}
        return planned == {*promoted} and all(leaf.managed for leaf in leaves)

    def _explain_role(self, node: str) -> Iterator[str]:
        self.actual = self.after.running().get(self.resource, [])
        self.chosen = []
        return self._explain_where(node) if self.answer == "Stopped" else self._explain_promoted(node)


def _has_same_content(cib: Cib, other: Cib) -> bool:
    return (cib.resources, cib.constraints, cib.nodes) == (other.resources, other.constraints, other.nodes)
