"""The reasons for the answers about fail counts, downtime and stopped resources."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from hasim.cluster.status import records
from hasim.cluster.status.service_availability import ServicePartKind
from hasim.cluster.status.viewpoint import is_outside_partition
from hasim.course.questions import measurements
from hasim.course.questions.feedback.base import Explainer
from hasim.course.questions.question import MANUAL
from hasim.explain.causes.unnoticed_failure import find_unnoticed_failure
from hasim.explain.scheduling.reason_text import TIMED_OUT
from hasim.i18n.display import format_seconds


class FailureExplainer(Explainer):
    """Explains questions about what happened to resources."""

    def _explain_fail_count(self, node: str) -> Iterator[str]:
        """Tell the events that changed the count, if they add up to it. Other partitions keep their own counts."""
        search, old = self._search(node), self.question.solve(self.before)
        leaf = self._find_leaf(search, node)
        events = self._select(records.FailCountRecord, records.OperationResultRecord, resource=self.resource, node=node)
        resets = [event for event in events if event.kind == "fail-count" and (event.forgotten or not event.value)]
        if resets and (resets[-1].cause != "lost" or self.truth == "0" or not self._was_cut_off(node)):
            cause = resets[-1].cause if resets[-1].cause != "expired" or leaf.failure_timeout else ""
            yield self._say(
                f"reset.{cause}" if cause in ("expired", "lost") else "reset", node=node, seconds=leaf.failure_timeout
            )
            events, old = events[events.index(resets[-1]) + 1 :], "0"
        else:
            resets = []
        results = [event for event in events if isinstance(event, records.OperationResultRecord)]
        failed = [result.operation for result in results if result.failed]
        fatal = [name for name in failed if name in ("start", "stop")]
        unnoticed = None if leaf.failed else find_unnoticed_failure(self.world, search.cib, self.resource, self.lang)
        if fatal and self.truth == "INFINITY":
            yield self._say("count.infinite", node=node, operation=fatal[-1])
        elif failed and old.isdecimal() and str(int(old) + len(failed)) == self.truth:
            yield self._say("count.added", node=node, old=old, count=len(failed))
            yield self._say("count.finite") if self.answer == "INFINITY" else ""
        elif old != self.truth or resets:
            return
        elif unnoticed and node in unnoticed.nodes and not failed and self.after.cib(node):
            causes = [*search.find_unmanaged_causes(leaf), *unnoticed.causes]
            yield self._say("count.undetected", node=node, causes=self._join(causes[:1]))
        else:
            yield self._say("count.uncounted" if failed else "count.unchanged", node=node, old=old)
            cleaned = {event.node for event in self._select(records.CleanupRecord, resource=self.resource)}
            if old != "0" and node not in cleaned:
                yield self._say("count.cleaned_elsewhere" if cleaned else "count.kept", nodes=sorted(cleaned))
            elif not failed and any(result.operation == "stop" for result in results):
                yield self._say("count.stopped")

    def _was_cut_off(self, node: str) -> bool:
        """Return whether a node lost other members, which then discard only their own copy of its fail counts."""
        return any(event.left for event in self._select(records.MembershipRecord, node=node))

    def _explain_downtime(self, _: str) -> Iterator[str]:
        kinds = measurements.find_service_parts(self.after, self.resource)
        parts = list(kinds)
        if self.truth == MANUAL:
            yield self._describe_lasting_outage(kinds)
            return
        session, outages = measurements.find_outages(self.after, self.before, self.resource)
        if len(outages) != 1:
            is_up = parts and all(each.running().get(name) for each in (self.before, self.after) for name in parts)
            yield self._say("total", count=len(outages)) if outages else self._say("no_outage") if is_up else ""
            return
        start, end = (round(time * 1000) for time in outages[0])
        if end > self.world.time:  # The rest of the outage has been simulated on a copy.
            yield self._say("recovers", seconds=format_seconds((end - self.world.time) / 1000))
        elif start == round(self.before.time * 1000) and measurements.is_down(self.before, self.resource):
            yield self._say("already_down")  # Its cause precedes the question, so later events do not explain it.
        else:
            self.events = [event for event in session.records() if event.time <= end]
            yield from self._explain_outage(parts, start, end)

    def _describe_lasting_outage(self, parts: Mapping[str, ServicePartKind]) -> str:
        running, timeline = self.after.running(), self.after.timeline()
        answers = [each for each in self.after.records() if isinstance(each, records.ClientRecord)]
        is_website = not (self.resource or timeline.main_resource)
        for name, kind in parts.items() if not is_website or (answers and answers[-1].servers[1:]) else ():
            if kind is not ServicePartKind.PROGRAM and name not in timeline.cloned and running.get(name, [])[1:]:
                return self._say("duplicate", resource=name, nodes=running[name])
        problems = (self._describe_problem(self._search(), name) for name in parts if not running.get(name))
        return next(filter(None, problems), "")

    def _explain_outage(self, parts: Sequence[str], start: int, end: int) -> Iterator[str]:
        """Tell the consecutive phases of an outage, which is given in milliseconds."""
        results = [each for each in self._select(records.OperationRecord) if each.resource in parts]
        begun = [each for each in self._select(records.OperationStartRecord) if each.resource in parts]
        stops = [each for each in begun if each.operation in ("stop", "demote") and each.time <= start]
        is_stopping = any(
            not any((each.resource, each.node) == (stop.resource, stop.node) for each in done)
            for stop in stops[-len(parts) :]
            if self.before.time * 1000 <= stop.time + 1
            for done in [[each for each in results if stop.time < each.time < start]]
        )
        self.events = [event for event in self.events if event.time >= start]
        faults = self._select(records.FaultRecord, records.KillRecord)
        if is_stopping and not any(fault.time == start for fault in faults):
            yield self._say("phase.planned")
        elif (sign := self._find_detection(parts, start)) and not any(
            start < each.time <= sign.time for each in faults
        ):
            details = {"left": sign.node, **sign.details, "period": f"{sign.details.get('interval', 0) / 1000:g}"}
            key = "timeout" if details.get("status") == TIMED_OUT else sign.kind
            key = key if key != "node-lost" else "membership" if sign.time - start >= 50 else "instant"
            yield self._say(f"phase.{key}", **details, seconds=format_seconds((sign.time - start) / 1000))
            time = sign.time
            for fenced in self._select(records.FenceSuccessRecord)[:1]:
                if fenced.time > time and fenced.target in sign.details.get("left", [sign.node]):
                    time, seconds = fenced.time, format_seconds((fenced.time - time) / 1000)
                    yield self._say("phase.fencing", node=fenced.target, seconds=seconds)
            yield self._say("phase.end", seconds=format_seconds((end - time) / 1000)) if end - time >= 100 else ""
        for failed in [each for each in results if each.failed and each.time >= start and each.operation == "start"][
            :1
        ]:
            yield self._say("phase.failed", **failed.details, node=failed.node)

    def _find_detection(self, parts: Sequence[str], start: int) -> Any:
        """Return the first record with which the cluster noticed the loss of a part or of its node, or None."""
        rows = [row for row in self.after.timeline().placement if row.resource in parts and row.role != "Unpromoted"]
        hosts = {row.node for row in rows if row.start * 1000 < start - 0.5 < (row.end or self.after.time) * 1000}
        is_killed = any(event.pid for event in self._select(records.KillRecord))
        signs = [each for each in self._select(records.MonitorFailureRecord) if each.resource in parts]
        signs = [each for each in signs if each.node in hosts and each.interval]
        if hosts and not is_killed:
            signs += [each for each in self._select(records.MembershipRecord) if hosts <= {*each.left}]
            signs += [each for each in self._select(records.NodeLossRecord, orderly=False) if hosts == {each.node}]
        sign = min(signs, key=lambda sign: (sign.time, -len(getattr(sign, "members", ()))), default=None)
        acted = [each.time for each in self._select(records.OperationStartRecord) if each.resource in parts]
        return sign if sign and all(time >= sign.time for time in acted) else None

    def _explain_restarted(self, resource: str) -> Iterator[str]:
        self.resource = resource
        if resource not in self.actual:
            yield self._describe_survival()
            return
        rows = measurements.find_stops(self.after) - measurements.find_stops(self.before)
        first = min((row for row in rows if row.resource == resource), key=lambda row: (row.end, row.node))
        stops = self._select(records.OperationStartRecord, records.OperationRecord, resource=resource, operation="stop")
        if not (stops := [stop for stop in stops if stop.node == first.node]):
            yield self._say("stopped.outside", node=first.node)
        elif stops[0].kind == "operation-begin" and any(stop.kind == "operation" and not stop.failed for stop in stops):
            yield self._describe_stop(stops[0])

    def _describe_stop(self, stop: records.OperationStartRecord) -> str:
        """Give the reason of the transition that began a stop operation."""
        earlier = [
            each for each in self.events[: self.events.index(stop)] if isinstance(each, records.TransitionRecord)
        ]
        if not (own := [each for each in earlier if not is_outside_partition(each.cib, stop.node)]):
            return ""
        search = self._search(past=own[-1])
        state = self._diagnose(search, self.resource)
        if not state.situation.startswith(("stopping", "moves", "restarts", "instance.", "failed")):
            return ""
        # Why a resource went to its next node does not explain why it left this one.
        causes = [each for each in state.causes if stop.node in (each.nodes or [stop.node])]
        reason = state.fields.get("reason") if state.situation.startswith("restarts") else self._join(causes[:1])
        return self._say("stopped", node=stop.node, reason=reason) if reason else ""

    def _describe_survival(self) -> str:
        """Explain why a resource that ran before the question has not stopped."""
        running = self.after.running()
        nodes = [node for node in running.get(self.resource, ()) if node in self.before.running()[self.resource]]
        if not nodes or not all(map(self._has_pacemaker, nodes)):
            return ""
        searches = [self._search(node) for node in nodes]
        for node, search in zip(nodes, searches, strict=True):
            state = self._diagnose(search, self.resource)
            if state.situation not in ("running", "instance") or node not in state.nodes:
                return self._describe_problem(search)
        leaf = self._find_leaf(searches[0])
        if [each.meta.get("target-role", "").lower() for each in (leaf, leaf.top)] == ["started", "stopped"]:
            return self._say("kept.override", parent=leaf.top.id)
        if stopped := [name for name in self.actual if not running.get(name)]:
            return self._say("kept.independent", others=stopped)
        is_spared = not self._select(records.OperationStartRecord, resource=self.resource, operation="stop")
        return self._say("kept", nodes=nodes) if is_spared else ""
