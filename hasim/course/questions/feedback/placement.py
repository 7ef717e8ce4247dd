"""The reasons for the answers about locations, scores and roles."""

from collections.abc import Iterator, Sequence

from hasim.core.cib import INFINITY
from hasim.core.cib.score import format_score
from hasim.core.resource import Clone, Primitive
from hasim.core.roles import Role
from hasim.core.scheduler.unpack.colocation import GROUP_COLOCATION_ID
from hasim.course.questions import measurements
from hasim.course.questions.feedback.base import Explainer
from hasim.course.questions.question import ClusterQuestion
from hasim.explain import describe_score_cause
from hasim.explain.causes.blockers import BlockerSearch
from hasim.explain.live.history import find_colocation_root, find_last_placement
from hasim.simulator.stack.status import records
from hasim.simulator.stack.status.viewpoint import find_viewpoint

POLICY_CAUSES = ("no-quorum", "maintenance", "unmanaged")
"""The prefixes of the keys of the causes that keep a resource from starting without lowering any score."""
NODE_CAUSES = ("offline", "unclean", "pending", "standby", "shutdown")
"""The prefixes of the keys of the causes that make a node unavailable, which lowers only some of its scores."""


class PlacementExplainer(Explainer):
    """Explains questions about where resources run."""

    def _describe_ban(self, search: BlockerSearch, name: str, key: str = "banned", skip: tuple[str, ...] = ()) -> str:
        node = search.cluster.node(name)
        causes = search.reset().find_blockers_on_node(self._find_leaf(search), node) if node else ()
        bans = [each for each in causes if name in (each.nodes or [name])]
        bans = [each for each in bans if not each.key.startswith(("colocation", *skip))]
        if key == "banned":
            bans = list(filter(self._is_current, bans)) if self._is_informed(search, name) else []
        bans.sort(key=lambda cause: (cause.depth, len(cause.links)))
        return self._say(key, node=name, causes=self._join(bans[:1])) if bans else ""

    def _describe_score(self, search: BlockerSearch, leaf: Primitive, node: str, *, is_past: bool = False) -> str:
        """Describe a score, with its terms if they account for it."""
        total = search.scores.get_breakdown(leaf.id, node)
        if (score := total.score) is None:
            return ""
        terms, texts = [term for term in total.causes if term.score], []
        if abs(score) >= INFINITY:
            terms = [term for term in terms if term.score == score][:1]
        for term in terms if sum(term.score for term in terms) == score else ():
            root = term.because[0] if len(term.because) == 1 else term
            reason = describe_score_cause(root, self.lang)
            reason = reason if root.resource or root is term else self._say("for", term=reason, resource=term.resource)
            reason = self._say("group", other=root.resource) if root.id == GROUP_COLOCATION_ID else reason
            texts.append(reason if term.score == score else self._say("term", term=reason, score=term.score))
        key = ("score" if texts else "score.plain") + (".then" if is_past else "")
        return self._say(key, resource=leaf.configured_id, node=node, score=format_score(score), terms=texts)

    def _explain_where(self, node: str) -> Iterator[str]:
        if node not in self.actual and not self._has_pacemaker(node):
            yield self._describe_absence(node)
            return
        search = self._search(node)
        leaf, state = self._find_leaf(search, node), self._diagnose(search, self.resource)
        is_steady = state.situation in ("running", "instance", "unpromoted") and {*state.nodes} == {*self.actual}
        causes = [each for each in state.causes if node in (each.nodes or [node]) and self._is_current(each)]
        yield self._describe_merge()
        if is_steady and len(self.actual) == 1 < len(self.chosen) and not leaf.in_clone:
            yield self._say("single")
        elif node not in self.actual and (votes := [each for each in causes if each.key.startswith("no-quorum")]):
            yield self._say("banned", node=node, causes=self._join(votes[:1]))
        elif node not in self.actual and (ban := self._describe_ban(search, node)):
            yield ban
        elif node not in self.actual and state.situation == "stopped" and causes and self._is_informed(search):
            yield self._say("banned", node=node, causes=self._join(causes[:1]))
        elif not is_steady:
            others = [name for name in self.actual if name not in state.nodes]
            is_unseen = (
                others and not leaf.in_clone and state.situation == "running" and {*state.nodes} <= {*self.actual}
            )
            yield from self._explain_copy(node, others[0]) if is_unseen else [self._describe_problem(search)]
        elif isinstance(leaf.in_clone, Clone):
            if node in self.actual or len(self.actual) == leaf.in_clone.clone_max:
                yield self._say("clone", count=leaf.in_clone.clone_max, nodes=self.actual)
        elif self.actual and self._has_pacemaker(self.actual[0]):
            count = ClusterQuestion("fail_count", self.resource, self.actual[0]).solve(self.after)
            has_failed = self._select(records.MonitorFailureRecord, resource=self.resource, node=self.actual[0])
            if has_failed and count.isdecimal() and 0 < int(count) < leaf.migration_threshold < INFINITY:
                yield self._say("below_threshold", node=self.actual[0], failures=count, limit=leaf.migration_threshold)
            yield from [self._say("allowed", node=node)] if node in self.actual else self._compare(search, node)

    def _describe_merge(self) -> str:
        """Name the partition whose configuration replaced that of another one, if there is one."""
        cibs = {name: cib for name in measurements.list_dc_nodes(self.before) if (cib := self.before.cib(name))}
        if len(cibs) != 2 or not (merged := self.after.cib()):
            return ""
        loser, winner = sorted(cibs, key=lambda name: cibs[name].version[:2])
        lost, kept, now = ((cib.resources, cib.constraints, cib.nodes) for cib in (cibs[loser], cibs[winner], merged))
        is_replaced = cibs[loser].version[:2] < cibs[winner].version[:2] and lost != kept == now
        return self._say("merged", node=winner) if is_replaced and loser in self._list_members(winner) else ""

    def _explain_copy(self, node: str, other: str) -> Iterator[str]:
        """Explain a copy on `other` that `node` does not know about."""
        node = next((name for name in (node, *self._list_members(node)) if name in self.actual), node)
        if not self._has_pacemaker(other) and (self._describe_absence(other) or not self._list_members(other)):
            yield self._say("left_running", other=other)
        elif other in self._list_members(node) or self.world.stacks[other].remoted:
            yield self._say("untracked", other=other)
        elif (
            node in self.actual and (view := self.after.view(other)) and other in view.resources.get(self.resource, ())
        ):
            yield self._say("split", node=node, other=other)
            is_fenced = any(self._search(name).cluster.options.fencing_enabled for name in (node, other))
            yield "" if is_fenced else self._say("no_fencing")

    def _compare(self, search: BlockerSearch, node: str) -> Iterator[str]:
        """Compare an eligible node with the chosen one, at the time when the scheduler chose."""
        host = self.actual[0]
        outcomes = (outcome for episode in self.episodes for outcome in self._list_outcomes(episode))
        placement = find_last_placement(outcomes, self.resource, [host])
        past = placement.decision if placement else None
        search = self._search(past=past) if past else search
        if past and (ban := self._describe_ban(search, node, "banned.then")):
            yield ban
            return
        leaf = find_colocation_root(self._find_leaf(search))
        if leaf.in_clone or not leaf.assigned or leaf.assigned.name != host:
            is_missing = leaf.configured_id != self.resource and node not in self.after.running()[leaf.configured_id]
            yield self._say("follows", other=leaf.configured_id) if is_missing else ""
            return
        own, best = (search.scores.get_breakdown(leaf.id, name).score for name in (node, host))
        if own is None or best is None or own > best:
            return
        for order in search.cib.constraints.all("rsc_order"):
            others = {order.get("first"), order.get("then")} - {self.resource}
            if len(others) == 1 and node in self.after.running().get(others.pop() or "", ()):
                yield self._say("order", id=order.id)
        is_staying = leaf.current_node and leaf.current_node.name == host
        if own == best and (search.cluster.options.placement_strategy == "default" or (is_staying and best > 0)):
            key = "tie" if not is_staying else "tie.stays" if best > 0 else "tie.current"
            yield self._say(key, resource=leaf.configured_id, node=node, other=host)
        yield self._say("follows", other=leaf.configured_id) if leaf.configured_id != self.resource else ""
        for name in (host, node) if own or best else ():
            yield self._describe_score(search, leaf, name, is_past=past is not None)

    def _describe_final_score(self, node: str, viewer: str = "") -> str:
        """Describe the score that the question counts, which for a clone is that of its best instance."""
        search = self._search(viewer)
        score = (measurements.read_scores(self.after, self.resource, viewer) or {}).get(node, -INFINITY)
        for skip in ((*POLICY_CAUSES, *NODE_CAUSES, "limit"), POLICY_CAUSES) if score <= -INFINITY else ():
            if ban := self._describe_ban(search, node, skip=skip):
                return ban
        if score <= -INFINITY and (member := search.cluster.node(node)) and any(search.find_node_problems(member)):
            return ""
        for leaf in search.cluster.leaves():
            if leaf.configured_id == self.resource and search.scores.get_breakdown(leaf.id, node).score == score:
                return self._describe_score(search, leaf, node)
        return ""

    def _describe_viewpoint(self) -> str:
        view = find_viewpoint(self.world, None)
        return self._say("score.partition", node=view.node) if view and view.is_partitioned else ""

    def _explain_highest_score(self, node: str) -> Iterator[str]:
        yield self._describe_viewpoint()
        yield from map(self._describe_final_score, (node, *self.actual[:2]))

    def _explain_score(self, node: str) -> Iterator[str]:
        yield "" if node in self.after.nodes and self.after.cib(node) else self._describe_viewpoint()
        reason = self._describe_final_score(node, node)
        if reason != self._say("score.plain", node=node, score=self.truth):
            yield reason
        elif self.truth == "0":
            search = self._search(node)
            terms = search.scores.get_breakdown(self._find_leaf(search, node).id, node).causes
            yield "" if any(term.score for term in terms) else self._say("score.none", node=node)
        yield self._say("ban_wins") if self.truth == "-INFINITY" else ""

    def _explain_promoted(self, node: str) -> Iterator[str]:
        search, promoted = self._search(node), measurements.list_promoted_nodes(self.after, self.resource)
        leaf, self.actual = self._find_leaf(search, node), self.after.running().get(self.resource, [])
        is_promotable = leaf.in_clone and leaf.in_clone.promotable
        if node not in self.actual and (is_promotable or self.question.kind == "role"):
            yield from self._explain_where(node)
        elif not is_promotable:
            yield self._say("not_promotable")
        elif not (self._is_informed(search) and self._is_promoted_as_planned(search, promoted)):
            return
        elif node not in promoted and (causes := list(search.find_blockers(leaf, promoted=True))):
            causes = [each for each in causes if node in (each.nodes or [node]) and self._is_current(each)]
            yield self._say("not_promoted", node=node, causes=self._join(causes[:1])) if causes else ""
        else:
            found = {name: search.get_promotion_score(self._find_leaf(search, name))[1] for name in (node, *promoted)}
            scores = {name: record.score for name, record in found.items() if record}
            if promoted and len(scores) == len(found) and all(scores[name] >= scores[node] for name in promoted):
                for name, score in scores.items():
                    yield self._say("promotion_score", node=name, score=format_score(score))
                yield self._say("promotion_wins")

    def _is_promoted_as_planned(self, search: BlockerSearch, promoted: Sequence[str]) -> bool:
        leaves = [leaf for leaf in search.cluster.leaves() if leaf.configured_id == self.resource]
        planned = {leaf.assigned.name for leaf in leaves if leaf.assigned and leaf.next_role is Role.PROMOTED}
        return planned == {*promoted} and all(leaf.managed for leaf in leaves)

    def _explain_role(self, node: str) -> Iterator[str]:
        self.actual, self.chosen = self.after.running().get(self.resource, []), []
        return self._explain_where(node) if self.answer == "Stopped" else self._explain_promoted(node)
