"""The reasons for the answers about fail counts, downtime and stopped resources."""

from collections.abc import Iterator, Mapping
from typing import Any

from hasim.course.questions import measurements
from hasim.course.questions.feedback.base import Explainer
from hasim.course.questions.question import MANUAL
from hasim.explain.causes.blockers import BlockerSearch
from hasim.explain.causes.unnoticed_failure import find_unnoticed_failure
from hasim.explain.live.reactions import ReactionExplainer
from hasim.explain.scheduling.reason_text import TIMED_OUT
from hasim.i18n.display import format_seconds
from hasim.replay.history.outage_phases import OutagePhases, split_outage
from hasim.simulator.stack.status import records
from hasim.simulator.stack.status.service_availability import ServicePartKind

_MIN_PHASE_SECONDS = 0.1


class FailureExplainer(Explainer):
    """Explains questions about what happened to resources."""

    def _explain_fail_count(self, node: str) -> Iterator[str]:
        """Explain a fail count by the resets and failures since the question, if they account for its value."""
        search = self._run_scheduler(node)
        old_count = self.question.solve(self.before)
        leaf = self._find_leaf(search, node)
        events = self._select_events(
            records.FailCountRecord, records.OperationResultRecord, resource=self.resource, node=node
        )
        reset = self._find_reset(events, node)
        if reset is not None:
            # Two causes have their own message: the node left the cluster ("lost"), or failure-timeout passed.
            has_reason = reset.cause == "lost" or (reset.cause == "expired" and leaf.failure_timeout)
            key = f"reset.{reset.cause}" if has_reason else "reset"
            yield self._say(key, node=node, seconds=leaf.failure_timeout)
            # Counting starts again from here.
            events = events[events.index(reset) + 1 :]
            old_count = "0"
        results = [event for event in events if isinstance(event, records.OperationResultRecord)]
        failed = [result.operation for result in results if result.failed]
        if sentences := self._describe_increase(node, old_count, failed):
            yield from sentences
        elif reset is None and old_count == self.truth:
            yield from self._explain_unchanged_count(search, node, results)

    def _find_reset(self, events: list[Any], node: str) -> Any:
        """Return the last event that cleared the node's own fail count, or None."""
        # A count is cleared when it becomes 0, or is `forgotten` because the node left the cluster (cause "lost").
        resets = [event for event in events if event.kind == "fail-count" and (event.forgotten or not event.value)]
        if not resets:
            return None
        last = resets[-1]
        # When a node is cut off, only the other partition forgets its fail count.
        is_only_elsewhere = last.cause == "lost" and self.truth != "0" and self._was_cut_off(node)
        return None if is_only_elsewhere else last

    def _describe_increase(self, node: str, old_count: str, failed: list[str]) -> list[str]:
        """Describe how the `failed` operations have raised the fail count, if they account for the result."""
        # By default, a failed start or stop sets the count to INFINITY. Any other failure adds 1.
        fatal = [operation for operation in failed if operation in ("start", "stop")]
        if fatal and self.truth == "INFINITY":
            return [self._say("count.infinite", node=node, operation=fatal[-1])]
        adds_up = old_count.isdecimal() and str(int(old_count) + len(failed)) == self.truth
        if not (failed and adds_up):
            return []
        sentences = [self._say("count.added", node=node, old=old_count, count=len(failed))]
        if self.answer == "INFINITY":  # The learner has taken these failures for fatal ones.
            sentences.append(self._say("count.finite"))
        return sentences

    def _explain_unchanged_count(
        self, search: BlockerSearch, node: str, results: list[records.OperationResultRecord]
    ) -> Iterator[str]:
        """Explain why a fail count is the same as before the question, given the operations since then."""
        leaf = self._find_leaf(search, node)
        has_failed = any(result.failed for result in results)
        # The cluster knows of no failure, but the resource may have died without a monitor noticing it.
        if not (has_failed or leaf.failed):
            unnoticed = find_unnoticed_failure(self.world, search.cib, self.resource, self.lang)
            if unnoticed and node in unnoticed.nodes and self.after.cib(node):
                causes = [*search.find_unmanaged_causes(leaf), *unnoticed.causes]
                yield self._say("count.undetected", node=node, causes=self._join_causes(causes[:1]))
                return
        yield self._say("count.uncounted" if has_failed else "count.unchanged", node=node, old=self.truth)
        # Add why a count was not cleared, or else that a clean stop is not a failure.
        cleaned = {event.node for event in self._select_events(records.CleanupRecord, resource=self.resource)}
        if self.truth != "0" and node not in cleaned:
            yield self._say("count.cleaned_elsewhere" if cleaned else "count.kept", nodes=sorted(cleaned))
        elif not has_failed and any(result.operation == "stop" for result in results):
            yield self._say("count.stopped")

    def _was_cut_off(self, node: str) -> bool:
        """Return whether a node lost other members, which then discard only their own copy of its fail counts."""
        return any(event.left for event in self._select_events(records.MembershipRecord, node=node))

    def _explain_downtime(self, _: str) -> Iterator[str]:
        """Explain the downtime. Only a single outage within the question is split into phases."""
        parts = measurements.find_service_parts(self.after, self.resource)
        if self.truth == MANUAL:  # The service does not recover by itself.
            yield self._describe_lasting_outage(parts)
            return
        outages = measurements.find_outages(self.after, self.before, self.resource)
        if not outages:
            ran_before = self.before.running()
            runs_now = self.after.running()
            if parts and all(ran_before.get(name) and runs_now.get(name) for name in parts):
                yield self._say("no_outage")
            return
        start, end = outages[0]
        if len(outages) > 1:
            yield self._say("total", count=len(outages))
        elif end > self.after.time:  # The rest of the outage has been simulated on a copy.
            yield self._say("recovers", seconds=format_seconds(end - self.after.time))
        elif start == self.before.time and measurements.is_down(self.before, self.resource):
            yield self._say("already_down")  # Its cause precedes the question, so later events do not explain it.
        else:
            phases = split_outage(self.episodes, parts, start, end)
            yield self._describe_detection(phases)
            for phase in ("fencing", "recovery", "waiting"):
                if phases.seconds[phase] >= _MIN_PHASE_SECONDS:
                    yield self._say(f"phase.{phase}", seconds=format_seconds(phases.seconds[phase]))

    def _describe_lasting_outage(self, parts: Mapping[str, ServicePartKind]) -> str:
        """Describe why a service stays down: one of its parts runs twice, or does not run."""
        running = self.after.running()
        timeline = self.after.replay.timeline()
        for name in parts:
            if timeline.is_multiple_active(name) and name not in timeline.cloned:
                return self._say("duplicate", resource=name, nodes=running[name])
        stopped = [name for name in parts if not running.get(name)]
        for name in stopped:
            if problem := self._describe_problem(self._run_scheduler(), name):
                return problem
        return ""

    def _describe_detection(self, phases: OutagePhases) -> str:
        """Say how the cluster noticed the outage, or that it was planned. Return "" if neither is known."""
        seconds = format_seconds(phases.detection)
        match phases.detected_by:
            case records.MonitorFailureRecord(resource=resource, status=status) if status == TIMED_OUT:
                return self._say("phase.timeout", resource=resource, seconds=seconds)
            case records.MonitorFailureRecord(resource=resource, interval=interval) if interval:
                return self._say("phase.monitor", resource=resource, period=f"{interval / 1000:g}", seconds=seconds)
            case records.MembershipRecord(left=left) | records.NodeLossRecord(node=left):
                return self._say("phase.membership", left=left, seconds=seconds)
        return self._say("phase.planned") if phases.is_planned else ""

    def _explain_restarted(self, resource: str) -> Iterator[str]:
        """Explain why a resource has or has not stopped. It becomes the subject of the following sentences."""
        self.resource = resource
        if resource not in self.actual:  # `actual` lists the resources that have stopped.
            yield self._describe_survival()
            return
        new_stops = measurements.find_stops(self.after) - measurements.find_stops(self.before)
        times_and_nodes = [(stop.end, stop.node) for stop in new_stops if stop.resource == resource]
        _, node = min(times_and_nodes)  # The node of its first stop.
        for episode in self.episodes:
            for outcome in self._list_outcomes(episode):
                if (outcome.resource, outcome.kind, outcome.node) == (resource, "stopped", node):
                    reaction = ReactionExplainer([episode], self.world, self.lang).explain_outcome(episode, outcome)
                    yield from (reaction.event, reaction.decider)  # What happened, and what decided the reaction.
                    return
        # No reaction of the cluster accounts for the stop.
        operations = (records.OperationStartRecord, records.OperationRecord)
        if not self._select_events(*operations, resource=resource, node=node, operation="stop"):
            yield self._say("stopped.outside", node=node)

    def _describe_survival(self) -> str:
        """Explain why a resource that ran before the question has not stopped.

        In order of precedence: a problem keeps the cluster from acting on it, its own target-role overrides that of its
        parent, it is independent of what has stopped, or no stop was attempted. Return "" if none applies.
        """
        running = self.after.running()
        nodes = [node for node in running.get(self.resource, ()) if node in self.before.running()[self.resource]]
        if not nodes or not all(map(self._has_pacemaker, nodes)):
            return ""
        searches = [self._run_scheduler(node) for node in nodes]
        for node, search in zip(nodes, searches, strict=True):
            state = self._diagnose(search, self.resource)
            # "instance" is healthy too: it means that a clone has a spare instance.
            if state.situation not in ("running", "instance") or node not in state.nodes:
                return self._describe_problem(search)
        leaf = self._find_leaf(searches[0])
        own_role = leaf.meta.get("target-role", "").lower()
        parent_role = leaf.top.meta.get("target-role", "").lower()
        if own_role == "started" and parent_role == "stopped":
            return self._say("kept.override", parent=leaf.top.id)
        stopped = [name for name in self.actual if not running.get(name)]
        if stopped:
            return self._say("kept.independent", others=stopped)
        is_spared = not self._select_events(records.OperationStartRecord, resource=self.resource, operation="stop")
        return self._say("kept", nodes=nodes) if is_spared else ""
