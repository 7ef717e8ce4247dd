"""The reasons for the answers about quorum, the DC, online nodes and fencing."""

from collections.abc import Iterable, Iterator

from hasim.course.questions.feedback.base import Explainer
from hasim.explain.cause import Cause
from hasim.explain.causes.membership import diagnose_link
from hasim.explain.explanation import Reaction
from hasim.explain.live.reactions import ReactionExplainer
from hasim.i18n import translate
from hasim.simulator.stack.status import records
from hasim.simulator.stack.status.event_text import translate_record


class MembershipExplainer(Explainer):
    """Explains questions about nodes."""

    def _explain_quorum(self, node: str) -> Iterator[str]:
        """Explain the quorum of a node: Corosync does not run, has no quorum provider, or has counted the votes."""
        state = self.world.stacks[node].corosync if self.world.machines[node].on else None
        if state is None:
            yield self._describe_absence(node)
        elif not state.conf.provider:
            yield self._say("votes.none", node=node)
        else:
            explainer = ReactionExplainer(self.episodes, self.world, self.lang)
            yield explainer.format_sentence(explainer.describe_quorum(node))

    def _explain_dc(self, node: str) -> Iterator[str]:
        """Explain why a node is or is not a DC. Say nothing if its view disagrees with the DCs in its partition."""
        view = self.after.view(node)
        members = self._list_partition(node)
        # `actual` lists the DCs of all partitions.
        partition_dcs = [name for name in self.actual if name in members]
        if view is None:
            yield self._describe_absence(node)
        elif not (view.dc or partition_dcs):
            yield self._say("dc.none", node=node)
        elif partition_dcs == [view.dc]:
            if view.dc != node:
                key = "dc.other"
            elif len(self.actual) == 1:
                key = "dc.elected"
            elif self._are_apart(self.actual):
                key = "dc.split"
            else:
                return
            yield self._say(key, node=node, dc=view.dc, nodes=self.actual)

    def _are_apart(self, nodes: list[str]) -> bool:
        """Return whether each node is the only one of `nodes` in its partition."""
        return all(set(self._list_partition(node)) & set(nodes) == {node} for node in nodes)

    def _explain_online(self, node: str) -> Iterator[str]:
        """Explain why the node in the question (the viewer) does or does not see `node` online."""
        viewer = self.question.node
        viewer_corosync = self.world.stacks[viewer].corosync
        search = self._run_scheduler(viewer)
        member = search.cluster.node(node)
        if node in self.actual:  # The viewer sees it online.
            if member and member.is_remote:
                yield self._say("online.remote", node=node)
            else:
                yield self._describe_membership(node, viewer)
        elif absence := self._describe_absence(node):
            yield absence
        elif viewer_corosync and not viewer_corosync.conf.provider:  # corosync.conf has no quorum provider.
            yield self._say("votes.none", node=viewer)
        elif viewer_corosync and self.after.cib(node) and node not in viewer_corosync.members:
            # Both run Pacemaker, but in different partitions.
            yield self._say("online.unreachable", node=node, viewer=viewer)
            if obstacles := list(diagnose_link(self.world, viewer, node)):
                yield translate("actual_state.separate", self.lang, cause=self._join_causes(obstacles[:1]))
        elif member:  # Only the scheduler's view of the node can explain it.
            yield self._describe_node_problem(node, search.find_node_problems(member))

    def _describe_membership(self, node: str, viewer: str) -> str:
        """Say that a node is in the viewer's partition, and whether another link has replaced a failed one."""
        state = self.world.stacks[viewer].corosync
        if state is None or node not in self._list_partition(viewer):
            return ""
        down = {number for name, number in state.down_links if name == node}
        up = {number for number, link in enumerate(self.world.network.links) if link.is_connected(viewer, node)}
        if node == viewer:
            key = "online.self"
        elif len(down) == 1 and up - down and self._list_partition(node):  # One link is down, and another one works.
            key = "online.link"
        else:
            key = "online.member"
        return self._say(key, node=node, viewer=viewer)

    def _describe_node_problem(self, node: str, problems: Iterable[Cause]) -> str:
        """Describe the last of the reasons why Pacemaker does not report a node as online, or return ""."""
        causes = [cause.describe(self.lang) for cause in problems if cause.key != "offline-network"]
        return self._say("online.not", node=node, causes=causes[-1:]) if causes else ""

    def _explain_fenced(self, node: str) -> Iterator[str]:
        """Explain why a node was or was not fenced, from the most informative evidence that exists."""
        self_resets = self._select_events(records.WatchdogRecord, records.PanicRecord, node=node)
        attempts = self._select_events(records.FenceRequestRecord, records.FenceResultRecord, target=node)
        earlier_views = [self.before.view(name) for name in self.before.nodes]
        was_unclean = any(view and view.nodes.get(node) == "unclean" for view in earlier_views)
        if reaction := self._find_fencing(node):
            yield from (reaction.event, reaction.decider)  # What happened, and what decided the reaction.
        elif self_resets or attempts:
            event = self_resets[0] if self_resets else attempts[-1]
            yield self._say("event", event=translate_record(event, self.lang))
        elif not any(self._run_scheduler(name).cluster.options.fencing_enabled for name in self.after.nodes):
            yield self._say("fenced.off", node=node)
        elif not was_unclean:
            yield self._say("fenced.not", node=node)

    def _find_fencing(self, node: str) -> Reaction | None:
        """Explain the fencing of a node after the question or, if it fenced its challenger instead, that one."""
        for episode in self.episodes:
            was_target = any(request.target == node for request in episode.select(records.FenceRequestRecord))
            has_survived = was_target and node not in self.actual  # `actual` lists the fenced nodes.
            for fencing in episode.fencings:
                has_won = has_survived and fencing.request is not None and fencing.request.asker == node
                if fencing.time > self.before.world.time and (fencing.node == node or has_won):
                    return ReactionExplainer([episode], self.world, self.lang).explain_fencing(fencing.node)
        return None
