"""The reasons for the answers about quorum, the DC, online nodes and fencing."""

from collections.abc import Iterator
from typing import Any

from hasim.cluster.status import records
from hasim.cluster.status.event_text import translate_record
from hasim.course.questions.feedback.base import Explainer
from hasim.explain.causes.membership import diagnose_link
from hasim.explain.causes.node import explain_fencing
from hasim.i18n import translate


class MembershipExplainer(Explainer):
    """Explains questions about nodes."""

    def _explain_quorum(self, node: str) -> Iterator[str]:
        state = self.world.stacks[node].corosync if self.world.machines[node].on else None
        if state is None or not state.expected:
            has_no_provider = state and not state.conf.provider
            yield self._say("votes.none", node=node) if has_no_provider else self._describe_absence(node)
            return
        key = "waiting" if state.waiting and not state.quorate else "two_node" if state.two_node else "majority"
        is_tie = state.quorate and state.conf.auto_tie_breaker and state.total < state.quorum
        if key == "waiting" or is_tie or state.quorate == (state.total >= state.quorum):
            votes = {"total": state.total, "expected": state.expected, "needed": state.quorum}
            yield self._say(f"votes.{key}", nodes=sorted(state.members), **votes)
            if state.device_connected:
                yield self._say("votes.device" if state.has_device_vote else "votes.no_device")
            yield self._say("votes.tie") if is_tie else ""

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
        requests = self._select(records.FenceRequestRecord, target=node)
        results = self._select(records.FenceResultRecord, target=node)
        outcomes = self._select(records.WatchdogRecord, records.PanicRecord, node=node)
        outcomes += self._select(records.FenceSuccessRecord, target=node)
        if outcomes:
            first = min(outcomes, key=lambda event: event.time)
            success = next(iter(self._select(records.FenceSuccessRecord, target=node)), None)
            earlier = [
                each for each in requests if success and each.time <= first.time and each.client == success.client
            ]
            yield (earlier and self._describe_request(earlier[-1])) or self._describe_event(first)
        elif requests and not results and self._select(records.FenceSuccessRecord, target=requests[-1].asker):
            lost = self._select(records.FenceSuccessRecord, target=requests[-1].asker)[-1].time >= requests[-1].time
            yield self._say("fenced.race", node=node, other=requests[-1].asker) if lost else ""
        elif requests or results:
            yield self._describe_event(max([*requests, *results], key=lambda event: event.time))
        elif not any(self._search(name).cluster.options.fencing_enabled for name in self.after.nodes):
            yield self._say("fenced.off", node=node)
        elif not any(
            (view := self.before.view(name)) and view.nodes.get(node) == "unclean" for name in self.before.nodes
        ):
            yield self._say("fenced.not", node=node)

    def _describe_event(self, event: Any) -> str:
        return self._say("event", event=translate_record(event, self.lang))

    def _describe_request(self, request: records.FenceRequestRecord) -> str:
        """Give the reason of the transition that requested fencing, or "" if a command requested it."""
        own = [each for each in self._select(records.TransitionRecord, node=request.asker) if each.time <= request.time]
        if not own or not request.client.startswith(("pacemaker-controld", "crmd")):
            return ""
        now = int(self.world.start + own[-1].time / 1000)
        reason = explain_fencing(own[-1].cib, now, request.target, self.lang, zone=self.zone)
        return reason and self._say("fenced", node=request.target, reason=reason)
