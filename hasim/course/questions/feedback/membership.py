"""The reasons for the answers about quorum, the DC, online nodes and fencing."""

from collections.abc import Iterator

from hasim.course.questions.feedback.base import Explainer
from hasim.explain.causes.membership import diagnose_link
from hasim.explain.explanation import Reaction
from hasim.explain.live.reactions import ReactionExplainer
from hasim.i18n import translate
from hasim.simulator.stack.status import records
from hasim.simulator.stack.status.event_text import translate_record


class MembershipExplainer(Explainer):
    """Explains questions about nodes."""

    def _explain_quorum(self, node: str) -> Iterator[str]:
        state = self.world.stacks[node].corosync if self.world.machines[node].on else None
        if state is None:
            yield self._describe_absence(node)
        elif not state.conf.provider:
            yield self._say("votes.none", node=node)
        else:
            explainer = ReactionExplainer(self.episodes, self.world, self.lang)
            yield explainer.format_sentence(explainer.describe_quorum(node))

    def _explain_dc(self, node: str) -> Iterator[str]:
        view, members = self.after.view(node), self._list_members(node)
        leaders = [name for name in self.actual if name in members]
        if view is None:
            yield self._describe_absence(node)
        elif not (view.dc or leaders):
            yield self._say("dc.none", node=node)
        elif leaders == [view.dc]:
            key = "other" if view.dc != node else "split" if self.actual[1:] else "elected"
            is_apart = all({*self._list_members(name)} & {*self.actual} == {name} for name in self.actual)
            yield self._say(f"dc.{key}", node=node, dc=view.dc, nodes=self.actual) if key != "split" or is_apart else ""

    def _explain_online(self, node: str) -> Iterator[str]:
        viewer = self.question.node
        state, search = self.world.stacks[viewer].corosync, self._search(viewer)
        member, links = search.cluster.node(node), self.world.network.links
        if node in self.actual:
            down = {number for name, number in state.down_links if name == node} if state else set()
            up = {number for number, link in enumerate(links) if link.is_connected(viewer, node)}
            if member and member.is_remote:
                yield self._say("online.remote", node=node)
            elif node in self._list_members(viewer):
                is_rerouted = len(down) == 1 and up - down and self._list_members(node)
                key = "self" if node == viewer else "link" if is_rerouted else "member"
                yield self._say(f"online.{key}", node=node, viewer=viewer)
        elif absence := self._describe_absence(node):
            yield absence
        elif state and not state.conf.provider:
            yield self._say("votes.none", node=viewer)
        elif state and self.after.cib(node) and node not in state.members:
            yield self._say("online.unreachable", node=node, viewer=viewer)
            if obstacles := list(diagnose_link(self.world, viewer, node))[:1]:
                yield translate("actual_state.separate", self.lang, cause=self._join(obstacles))
        elif member:
            causes = [
                each.describe(self.lang) for each in search.find_node_problems(member) if each.key != "offline-network"
            ][-1:]
            yield self._say("online.not", node=node, causes=causes) if causes else ""

    def _explain_fenced(self, node: str) -> Iterator[str]:
        resets = self._select(records.WatchdogRecord, records.PanicRecord, node=node)
        attempts = self._select(records.FenceRequestRecord, records.FenceResultRecord, target=node)
        views = [view for name in self.before.nodes if (view := self.before.view(name))]
        if reaction := self._find_fencing(node):
            yield from (reaction.event, reaction.decider)
        elif events := resets[:1] or attempts[-1:]:
            yield self._say("event", event=translate_record(events[0], self.lang))
        elif not any(self._search(name).cluster.options.fencing_enabled for name in self.after.nodes):
            yield self._say("fenced.off", node=node)
        elif all(view.nodes.get(node) != "unclean" for view in views):
            yield self._say("fenced.not", node=node)

    def _find_fencing(self, node: str) -> Reaction | None:
        """Explain the fencing of a node after the question or, if it was spared, that of the node that it beat."""
        for episode in self.episodes:
            for fencing in episode.fencings:
                has_won = node not in self.actual and fencing.rival is not None and fencing.rival.target == node
                if fencing.time > self.before.world.time and (fencing.node == node or has_won):
                    return ReactionExplainer([episode], self.world, self.lang).explain_fencing(fencing.node)
        return None
