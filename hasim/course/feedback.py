"""The reason why the result of a question differs from a wrong answer.

It names a cause only if the scheduler or the event records provide one, and otherwise states the deciding facts.
"""

from collections.abc import Iterator, Sequence
from math import inf
from typing import Any

from hasim.cib import INFINITY, Unsupported
from hasim.cib.score import format_score
from hasim.cluster.status import records
from hasim.cluster.status.event_text import translate_record
from hasim.core.resource import Clone, Primitive
from hasim.core.scheduler import schedule
from hasim.course import measurements
from hasim.course.question import MANUAL, NOWHERE, SEVERAL, ClusterQuestion
from hasim.explain import describe_score_cause, live_cluster
from hasim.explain.cause import Cause
from hasim.explain.causes.blockers import BlockerSearch
from hasim.explain.causes.membership import diagnose_link
from hasim.explain.causes.unnoticed_failure import find_unnoticed_failure
from hasim.explain.explanation import Explanation, describe_links
from hasim.explain.node import explain_fencing
from hasim.explain.reason_text import TIMED_OUT
from hasim.explain.resource import explain_resource
from hasim.explain.runtime_facts import collect_runtime_facts
from hasim.i18n import format_list, join_sentences, translate
from hasim.i18n.display import format_seconds
from hasim.linux.time_formats import get_timezone
from hasim.session import Session


def explain_answer(question: ClusterQuestion, answer: str, before: Session, after: Session, lang: str) -> str:
    """Explain why the result differs from a wrong answer. Return "" for a custom question or an unknown result.

    >>> before, after = Session("tutorial"), Session("tutorial")
    >>> after.standby("node1")
    >>> explain_answer(ClusterQuestion("where", "httpd"), "node1", before, after, "en")
    'node1 is ruled out: node1 is in standby.'
    """
    if type(question) is not ClusterQuestion or not (truth := question.solve(after, before)):
        return ""
    try:
        return join_sentences(dict.fromkeys(_Explainer(question, answer, truth, before, after, lang).explain()), lang)
    except (LookupError, Unsupported):  # No cluster is running, or it does not know the resource.
        return ""


class _Explainer:
    """Each ``_explain_<kind>`` method yields sentences, which may be empty."""

    def __init__(self, question: ClusterQuestion, answer: str, truth: str, before: Session, after: Session, lang: str):
        self.question, self.answer, self.truth, self.lang = question, answer, truth, lang
        self.before, self.after, self.world, self.resource = before, after, after.world, question.resource
        self.events, self.zone = after.records()[len(before.records()) :], get_timezone(after.world.timezone)
        self.chosen, self.actual = ([] if names == NOWHERE else names.split(",") for names in (answer, truth))
        if answer == SEVERAL or answer.startswith("#"):
            names = measurements.list_running_services(before) if question.kind == "restarted" else after.machines
            self.chosen = list(names) if answer == SEVERAL or int(answer[1:]) > len(self.actual) else []

    def explain(self) -> Iterator[str]:
        """Explain the subject of the question or, if the answer is a set, the names on which it is wrong."""
        kind = self.question.kind
        extra = [name for name in self.chosen if name not in self.actual]
        omitted = [name for name in self.actual if name not in self.chosen]
        names = extra[:1] + omitted[:1] if kind in ("fenced", "restarted") else extra[:2] or omitted[:1]
        for name in [self.question.node] if kind in ("fail_count", "score", "role", "downtime") else names:
            yield from getattr(self, f"_explain_{kind}")(name)

    def _say(self, key: str, **fields: object) -> str:
        lists = {name: format_list(value, self.lang) for name, value in fields.items() if isinstance(value, list)}
        return translate(f"feedback.{key}", self.lang, **{"resource": self.resource, **fields, **lists})

    def _join(self, causes: Sequence[Cause]) -> str:
        clauses = [*(cause.describe(self.lang) for cause in causes), *describe_links(causes, self.lang)[:1]]
        return translate("why.separator", self.lang).join(clauses)

    def _select(self, *kinds: type, **fields: object) -> list[Any]:
        """List the events since the question that have one of these types and all of these field values."""
        events = (event for event in self.events if isinstance(event, kinds))
        return [event for event in events if all(getattr(event, name) == value for name, value in fields.items())]

    def _search(self, node: str = "", past: live_cluster.PastTransition | None = None) -> BlockerSearch:
        """Run the scheduler on the input of a past transition, or on the present CIB as `node` sees it."""
        node = node if node in self.after.nodes and self.after.cib(node) else ""
        if (cib := past.cib if past else self.after.cib(node or None)) is None:
            raise LookupError("no cluster is running")
        now = int(self.world.start + past.decided_ms / 1000 if past else self.world.now)
        decision = schedule(cib, now, explain=True, zone=self.zone)
        return BlockerSearch(decision) if past else BlockerSearch(decision, collect_runtime_facts(self.world, node))

    def _diagnose(self, search: BlockerSearch, resource: str) -> Explanation:
        now = search.cluster.now
        return explain_resource(search.cib, now, resource, lang=self.lang, facts=search.facts, zone=self.zone)

    def _find_leaf(self, search: BlockerSearch, node: str = "") -> Primitive:
        """Return the primitive in question. For a clone, prefer the instance on `node`."""
        leaves = [leaf for leaf in search.cluster.leaves() if leaf.configured_id == self.resource]
        return next((leaf for leaf in leaves if leaf.assigned and leaf.assigned.name == node), leaves[0])

    def _describe_ban(self, search: BlockerSearch, name: str, key: str = "banned") -> str:
        node = search.cluster.node(name)
        causes = search.reset().find_blockers_on_node(self._find_leaf(search), node) if node else ()
        bans = [each for each in causes if name in (each.nodes or [name]) and not each.key.startswith("colocation")]
        bans.sort(key=lambda cause: (cause.depth, len(cause.links)))
        return self._say(key, node=name, causes=self._join(bans[:1])) if bans else ""

    def _describe_absence(self, node: str) -> str:
        if not self.world.machines[node].on:
            return self._say("powered_off" if self.world.machines[node].power == "off" else "booting", node=node)
        member = self.after.cib() and self._search().cluster.node(node)
        return "" if self.after.cib(node) or (member and member.is_remote) else self._say("services_off", node=node)

    def _describe_score(self, search: BlockerSearch, leaf: Primitive, node: str, *, is_past: bool = False) -> str:
        total = search.scores.get_breakdown(leaf.id, node)
        score, texts = -INFINITY if total.score is None else total.score, []
        decisive = [term for term in total.causes if term.score == score and abs(score) >= INFINITY]
        for term in decisive[:1] or [term for term in total.causes if term.score]:
            root = term.because[0] if len(term.because) == 1 else term
            reason = describe_score_cause(root, self.lang)
            reason = reason if root.resource or root is term else self._say("for", term=reason, resource=term.resource)
            texts.append(reason if term.score == score else self._say("term", term=reason, score=term.score))
        key = ("score" if texts else "score.plain") + (".then" if is_past else "")
        return self._say(key, resource=leaf.configured_id, node=node, score=format_score(score), terms=texts)

    def _explain_where(self, node: str) -> Iterator[str]:
        if node not in self.actual and (absence := self._describe_absence(node)):
            yield absence
            return
        search, leaders = self._search(node), measurements.list_dc_nodes(self.after)
        leaf, state = self._find_leaf(search, node), self._diagnose(search, self.resource)
        cibs = {name: self.before.cib(name) for name in measurements.list_dc_nodes(self.before)}
        versions = {name: cib.version[:2] for name, cib in cibs.items() if cib}
        if len(set(versions.values())) > 1 == len(leaders) and self._select(records.JoinRecord):
            yield self._say("merged", node=max(versions, key=versions.__getitem__))
        if len(self.actual) == len(leaders) == 1 < len(self.chosen) and not (leaf.in_clone or state.is_problem):
            yield self._say("single")
        elif node not in self.actual and (votes := [each for each in state.causes if each.key.startswith("no-quorum")]):
            yield self._say("banned", node=node, causes=self._join(votes[:1]))
        elif node not in self.actual and (ban := self._describe_ban(search, node)):
            yield ban
        elif state.situation == "stopped" and node not in self.actual:
            yield self._say("banned", node=node, causes=self._join(state.causes[:1]))
        elif (state.is_problem and state.situation != "unpromoted") or not self.actual:
            yield self._describe_problem(search, self.resource)
        elif isinstance(leaf.in_clone, Clone):
            yield self._say("clone", count=leaf.in_clone.clone_max, nodes=self.actual)
        elif other := next((name for name in self.actual if name not in state.nodes), ""):
            key = "left_running" if self._describe_absence(other) else "split" if leaders[1:] else "untracked"
            yield self._say(key, node=node, other=other)
            yield self._say("no_fencing") if key == "split" and not search.cluster.options.fencing_enabled else ""
        else:
            count = ClusterQuestion("fail_count", self.resource, self.actual[0]).solve(self.after)
            has_failed = self._select(records.MonitorFailureRecord, resource=self.resource, node=self.actual[0])
            if has_failed and count.isdecimal() and int(count) < leaf.migration_threshold < INFINITY:
                yield self._say("below_threshold", node=self.actual[0], failures=count, limit=leaf.migration_threshold)
            yield from [self._say("allowed", node=node)] if node in self.actual else self._compare(search, node)

    def _describe_problem(self, search: BlockerSearch, resource: str) -> str:
        state = self._diagnose(search, resource)
        if state.situation == "unmanaged" and not self.after.running().get(state.primitive):
            return self._say("unmanaged", resource=state.primitive, causes=self._join(state.causes[:1]))
        state = (
            state if state.is_problem else find_unnoticed_failure(self.world, search.cib, resource, self.lang) or state
        )
        return state.cause if state.is_problem else ""

    def _compare(self, search: BlockerSearch, node: str) -> Iterator[str]:
        """Compare an eligible node with the chosen one, at the time when the scheduler chose."""
        past, host = live_cluster.find_last_placement(self.events, self.resource), self.actual[0]
        search = self._search(past=past) if past else search
        if ban := self._describe_ban(search, node, "banned.then"):
            yield ban
            return
        leaf = live_cluster.find_colocation_root(self._find_leaf(search))
        own, best = (search.scores.get_breakdown(leaf.id, name).score or 0 for name in (node, host))
        for order in search.cib.constraints.all("rsc_order"):
            others = {order.get("first"), order.get("then")} - {self.resource}
            if len(others) == 1 and node in self.after.running().get(others.pop() or "", ()):
                yield self._say("order", id=order.id)
        if own == best > 0 and leaf.current_node and leaf.current_node.name == host:
            yield self._say("tie.stays", resource=leaf.configured_id, node=node, other=host)
        elif own == best and search.cluster.options.placement_strategy == "default":
            yield self._say("tie", resource=leaf.configured_id, node=node, other=host)
        yield self._say("follows", other=leaf.configured_id) if leaf.configured_id != self.resource else ""
        for name in (host, node) if own or best else ():
            yield self._describe_score(search, leaf, name, is_past=past is not None)

    def _explain_highest_score(self, node: str) -> Iterator[str]:
        search = self._search()
        for name in (node, *self.actual[:2]):
            yield self._describe_ban(search, name) or self._describe_score(search, self._find_leaf(search, name), name)

    def _explain_score(self, node: str) -> Iterator[str]:
        search = self._search()
        ban = self._describe_ban(search, node) if self.truth == "-INFINITY" else ""
        yield ban or self._describe_score(search, self._find_leaf(search, node), node)
        yield self._say("ban_wins") if ban else self._say("score.complete")

    def _explain_promoted(self, node: str) -> Iterator[str]:
        search, promoted = self._search(node), measurements.list_promoted_nodes(self.after, self.resource)
        leaf, self.actual = self._find_leaf(search, node), self.after.running().get(self.resource, [])
        is_promotable = leaf.in_clone and leaf.in_clone.promotable
        if node not in self.actual and (is_promotable or self.question.kind == "role"):
            yield from self._explain_where(node)
        elif not is_promotable:
            yield self._say("not_promotable")
        elif node not in promoted and (causes := list(search.find_blockers(leaf, promoted=True))):
            yield self._say("not_promoted", node=node, causes=self._join(causes[:1]))
        else:
            scores = {name: search.get_promotion_score(self._find_leaf(search, name))[1] for name in (node, *promoted)}
            for name, record in scores.items():
                yield self._say("promotion_score", node=name, score=format_score(record.score)) if record else ""
            yield self._say("promotion_wins") if promoted else ""

    def _explain_role(self, node: str) -> Iterator[str]:
        self.actual, self.chosen = self.after.running().get(self.resource, []), []
        return self._explain_where(node) if self.answer == "Stopped" else self._explain_promoted(node)

    def _explain_fail_count(self, node: str) -> Iterator[str]:
        search, old = self._search(node), self.question.solve(self.before) or "0"
        leaf = self._find_leaf(search, node)
        changes = self._select(records.FailCountRecord, resource=self.resource, node=node)
        results = self._select(records.OperationResultRecord, resource=self.resource, node=node)
        failed = [result.operation for result in results if result.failed]
        if resets := [change for change in changes if change.cause != "failure"]:
            key = f"reset.{resets[-1].cause}" if resets[-1].cause in ("expired", "lost") else "reset"
            yield self._say(key, node=node, seconds=leaf.failure_timeout)
            changes, old = changes[changes.index(resets[-1]) + 1 :], "0"
        unnoticed = None if leaf.failed else find_unnoticed_failure(self.world, search.cib, self.resource, self.lang)
        if changes and self.truth == "INFINITY" and (fatal := [name for name in failed if name in ("start", "stop")]):
            yield self._say("count.infinite", node=node, operation=fatal[-1])
        elif changes:
            yield self._say("count.added", node=node, old=old, count=len(changes))
            yield self._say("count.finite") if self.answer == "INFINITY" else ""
        elif unnoticed and node in unnoticed.nodes:
            causes = [*search.find_unmanaged_causes(leaf), *unnoticed.causes]
            yield self._say("count.undetected", causes=self._join(causes[:1]))
        elif not resets:
            yield self._say("count.uncounted" if failed else "count.unchanged", node=node, old=old)
            cleaned = {event.node for event in self._select(records.CleanupRecord, resource=self.resource)} - {node}
            if old != "0":
                yield self._say("count.cleaned_elsewhere" if cleaned else "count.kept", nodes=sorted(cleaned))
            elif not failed and any(result.operation == "stop" for result in results):
                yield self._say("count.stopped")

    def _explain_downtime(self, _: str) -> Iterator[str]:
        if self.truth == MANUAL:
            search, names = self._search(), [self.resource] if self.resource else self.after.timeline().services
            yield next(filter(None, (self._describe_problem(search, name) for name in names)), self._say("unseen"))
            return
        session, outages = measurements.find_outages(self.after, self.before, self.resource)
        if not outages:
            yield self._say("no_outage")
            return
        start, end = (round(time * 1000) for time in max(outages, key=lambda outage: outage[1] - outage[0]))
        self.events, time = [event for event in session.records() if start <= event.time <= end], start
        if end > self.world.time:  # The rest of the outage has been simulated on a copy.
            yield self._say("recovers", seconds=format_seconds((end - self.world.time) / 1000))
            return
        if start == round(self.before.time * 1000) and measurements.is_down(self.before, self.resource):
            yield self._say("already_down")  # Its cause precedes the question, so later events do not explain it.
            return
        yield self._say("longest", count=len(outages)) if outages[1:] else ""
        if sign := self._find_detection():
            key = "phase.timeout" if sign.details.get("status") == TIMED_OUT else f"phase.{sign.kind}"
            time, period = sign.time, f"{sign.details.get('interval', 0) / 1000:g}"
            yield self._say(key, **sign.details, period=period, seconds=format_seconds((time - start) / 1000))
        for fenced in self._select(records.FenceSuccessRecord)[:1]:
            for request in self._select(records.FenceRequestRecord, target=fenced.target)[:1]:
                time, seconds = fenced.time, format_seconds((fenced.time - request.time) / 1000)
                yield self._say("phase.fencing", node=fenced.target, seconds=seconds)
        failed = self._select(records.OperationRecord, failed=True)
        is_planned = time == start and not (failed or self._select(records.KillRecord, records.FaultRecord))
        is_planned &= bool(self._select(records.OperationRecord, operation="stop"))
        if end - time >= 100:
            yield self._say(
                "phase.planned" if is_planned else "phase.recovery", seconds=format_seconds((end - time) / 1000)
            )
        yield self._say("phase.failed", **failed[0].details, node=failed[0].node) if failed else ""

    def _find_detection(self) -> Any:
        """Return the record with which the cluster noticed an outage before it had stopped anything, or None."""
        stopped = min((item.time for item in self._select(records.OperationRecord, operation="stop")), default=inf)
        hosts = {node for name, on in self.before.running().items() for node in on if len(on) == 1}
        signs = self._select(records.MonitorFailureRecord, records.MembershipRecord)
        return min(
            (sign for sign in signs if getattr(sign, "left", True) and sign.time <= stopped),
            # Both sides of a partition report a loss. The side that takes over counts.
            key=lambda sign: (sign.time, -len(getattr(sign, "members", ())), sign.node in hosts),
            default=None,
        )

    def _explain_quorum(self, node: str) -> Iterator[str]:
        state = self.world.stacks[node].corosync if self.world.machines[node].on else None
        if state is None or not state.expected:
            yield self._say("votes.none", node=node) if state else self._describe_absence(node)
            return
        key = "waiting" if state.waiting and not state.quorate else "two_node" if state.two_node else "majority"
        votes = {"total": state.total, "expected": state.expected, "needed": state.quorum}
        yield self._say(f"votes.{key}", nodes=sorted(state.members), **votes)
        yield (
            self._say("votes.device" if state.has_device_vote else "votes.no_device") if state.device_connected else ""
        )
        yield self._say("votes.tie") if state.quorate and state.total < state.quorum else ""

    def _explain_dc(self, node: str) -> Iterator[str]:
        leader = view.dc if (view := self.after.view(node)) else None
        key = "none" if not leader else "other" if leader != node else "split" if self.actual[1:] else "elected"
        yield self._describe_absence(node) or self._say(f"dc.{key}", node=node, dc=leader, nodes=self.actual)

    def _explain_online(self, node: str) -> Iterator[str]:
        viewer = self.question.node
        state, search = self.world.stacks[viewer].corosync, self._search(viewer)
        member = search.cluster.node(node)
        if node in self.actual:
            key = "self" if node == viewer else "link" if state and state.down_links else "member"
            yield self._say(
                "online.remote" if member and member.is_remote else f"online.{key}", node=node, viewer=viewer
            )
        elif absence := self._describe_absence(node):
            yield absence
        elif state and not state.expected:
            yield self._say("votes.none", node=viewer)
        elif state and self.after.cib(node) and node not in state.members:
            yield self._say("online.unreachable", node=node, viewer=viewer)
            if obstacles := list(diagnose_link(self.world, viewer, node))[:1]:
                yield translate("actual_state.separate", self.lang, cause=self._join(obstacles))
        else:
            causes = [cause.describe(self.lang) for cause in search.find_node_problems(member)][-1:] if member else []
            yield self._say("online.not" if causes else "online.not_joined", node=node, causes=causes)

    def _explain_fenced(self, node: str) -> Iterator[str]:
        requests = self._select(records.FenceRequestRecord, target=node)
        resets = self._select(records.WatchdogRecord, records.PanicRecord, node=node)
        if node in self.actual:
            is_requested = requests and not (resets and resets[0].time < requests[0].time)
            for past in live_cluster.find_fencing_transitions(self.events if is_requested else (), node):
                now = int(self.world.start + past.decided_ms / 1000)
                if reason := explain_fencing(past.cib, now, node, self.lang, zone=self.zone):
                    yield self._say("fenced", node=node, reason=reason)
                    return
        if requests and node not in self.actual and requests[0].asker in self.actual:
            yield self._say("fenced.race", node=node, other=requests[0].asker)
        elif events := resets or self._select(records.FenceResultRecord, target=node)[::-1] or requests:
            yield self._say("event", event=translate_record(events[0], self.lang))
        else:
            yield self._say("fenced.not" if self._search().cluster.options.fencing_enabled else "fenced.off", node=node)

    def _explain_restarted(self, resource: str) -> Iterator[str]:
        self.resource, running, earlier = resource, self.after.running(), self.before.running().get(resource, [])
        if resource not in self.actual:
            leaf = self._find_leaf(search := self._search())
            if [each.meta.get("target-role", "").lower() for each in (leaf, leaf.top)] == ["started", "stopped"]:
                yield self._say("kept.override", parent=leaf.top.id)
            elif leaf.managed and (stopped := [name for name in self.actual if not running.get(name)]):
                yield self._say("kept.independent", others=stopped, count=len(stopped))
            elif leaf.managed and (nodes := [node for node in running.get(resource, ()) if node in earlier]):
                yield self._say("kept", nodes=nodes)
                yield "" if self.actual or leaf.in_clone else self._describe_score(search, leaf, nodes[0])
            else:
                yield self._describe_problem(search, resource)
            return
        stops = self._select(records.OperationStartRecord, resource=resource, operation="stop")
        for event in reversed(
            [each for each in self._select(records.TransitionRecord) if stops and each.time <= stops[0].time]
        ):
            search = self._search(past=live_cluster.PastTransition("", event.time, event.time, event.cib))
            if (state := self._diagnose(search, resource)).situation != "running":
                yield self._say("stopped", reason=state.fields.get("reason") or self._join(state.causes[:1]))
                return
        # A clone may have kept running on its other nodes.
        lost = [node for node in earlier if node not in running.get(resource, ()) or len(earlier) == 1]
        yield self._say("stopped.outside", nodes=lost) if lost and not stops else ""
