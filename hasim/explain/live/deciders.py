"""Find the setting, constraint, or obstacle that decided a placement or a fencing."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from typing import Final

from hasim.core.cib.score import INFINITY
from hasim.core.roles import OnFail
from hasim.core.scheduler.working_set import WorkingSet
from hasim.explain import categories
from hasim.explain.cause import Cause, CauseDepth
from hasim.explain.causes.placement import select_deciding
from hasim.explain.causes.resource import ResourceExplainer, explain_resource
from hasim.explain.explanation import Explanation, describe_links
from hasim.explain.live.history import describe_fencing_reason, to_epoch
from hasim.explain.live.wording import Clause, ReactionWriter
from hasim.explain.remedies.cib_edits import set_meta_attribute
from hasim.explain.runtime_facts import NO_FACTS
from hasim.explain.scheduling.transition_prediction import TransitionPrediction, resolve_primitives
from hasim.explain.scheduling.what_if import CibEdit, WhatIfScheduler
from hasim.replay.history.effects import Effect
from hasim.replay.history.episodes import Episode, Fencing, Outcome
from hasim.simulator.linux.time_formats import get_timezone
from hasim.simulator.stack.daemons.daemon_state import CorosyncState
from hasim.simulator.stack.status import records
from hasim.simulator.stack.status.cluster_status import find_running, get_current_cib, unpack_cached
from hasim.simulator.stack.status.viewpoint import is_outside_partition

_ABSENCES: Final = categories.OFFLINE | {"standby"}
_NODE_STATES: Final = categories.UNAVAILABLE_NODE - {"standby-on-fail"} | {"shutting-down", "pending"}
"""The causes that only repeat a trigger such as "node1 lost power"."""
_LINK_LOSSES: Final = ("fault.unplug", "fault.cut", "interface.down", "contact_lost", "command")
_RELEASES: Final = ("cleanup", "cleared", "ban_removed", "role.started")
"""The triggers that remove an obstacle."""
_HIGH_SCORE: Final = str(INFINITY // 10)
_SILENCES: Final = ("fault.power-off", "fault.crash", "fault.unplug", "fault.cut", "interface.down", "frozen.corosync")
"""The prefixes of the triggers that the other nodes notice only when Corosync's token times out."""
_PAST_FAILURES: Final = categories.RECOVERING | {"restarted", "recovered"}


def find_previous_hosts(episode: Episode, outcome: Outcome) -> list[str]:
    """Return the other nodes on which a resource ran before an outcome."""
    hosts = [outcome.origin] if outcome.origin else find_running(episode.before).get(outcome.resource, [])
    return [node for node in hosts if node != outcome.node]


def _find_main_cause(placement: Explanation, hosts: Sequence[str]) -> Cause | None:
    """Return the cause that best explains a placement. Why a resource left `hosts` comes before where it went."""
    causes = [cause for cause in placement.causes if cause.key not in _PAST_FAILURES | _NODE_STATES]
    for cause in causes:
        if any(node in hosts for node in cause.nodes):
            return cause
    return causes[0] if causes else None


def _find_last_failed_start(episode: Episode, outcome: Outcome) -> str:
    """Return the node on which a resource last failed to start before an outcome, or ""."""
    for record in reversed(episode.select(records.OperationRecord)):
        is_earlier_start = record.operation == "start" and record.time < outcome.time
        if is_earlier_start and record.resource == outcome.resource and record.failed:
            return record.node
    return ""


def _name_quorum_rule(ring: CorosyncState, policy: str) -> str:
    """Return the message key of the rule that gives a partition quorum, or of what happens without it."""
    is_tie = 2 * ring.total == ring.expected and ring.conf.auto_tie_breaker
    if ring.quorate:
        if ring.two_node and ring.total == 1:
            return "two_node"
        if is_tie:
            return "tie_won"
        return "device" if ring.has_device_vote else "majority"
    # The partition has no quorum. A policy that lets resources run anyway matters more than the reason.
    if policy in ("ignore", "freeze"):
        return policy
    if ring.is_quorum_withheld:
        return "waiting"
    return "tie_lost" if is_tie else "minority"


class DeciderFinder(ReactionWriter):
    """Returns deciders as clauses, the most decisive first."""

    def list_reasons_to_stay(self, present: Explanation, target: str = "") -> list[Clause]:
        """Return what keeps a resource on its node, or off the node `target`."""
        causes = [cause for cause in present.causes if cause.key not in _PAST_FAILURES]
        if target:
            causes = [cause for cause in causes if target in cause.nodes or not cause.nodes]
        reasons = select_deciding(causes)
        beaten = [Clause(cause.describe(self.lang)) for cause in reasons[1:]]
        return [*map(self._describe_cause, reasons[:1]), *beaten]

    def list_obstacles(self, present: Explanation, triggers: Sequence[Effect] = ()) -> list[Clause]:
        """Return what keeps a resource down, the main obstacle in full and the next one briefly.

        The absence of a node that the last of `triggers` names is left out, unless there is no other obstacle.
        """
        named = {node for trigger in triggers[-1:] for node in trigger.nodes}
        causes = [cause for cause in present.causes if cause.depth is not CauseDepth.DETAIL]
        causes = [each for each in causes if each.key not in _ABSENCES or not named.issuperset(each.nodes)] or causes
        causes.sort(key=lambda cause: cause.key in categories.OFFLINE)  # What rules out a live node is less evident.
        clauses = [self._describe_cause(cause) for cause in causes[:1]]
        # A lack of quorum, or a cause on all nodes, stops a resource whatever else is wrong.
        if causes[1:] and causes[0].nodes and causes[0].key not in categories.LACKS_QUORUM:
            second = self._describe_cause(causes[1])
            has_votes = causes[1].key == "no-quorum-votes"  # The brief wording would omit them.
            clauses.append(second._replace(text=causes[1].describe(self.lang, brief=not has_votes)))
        return clauses

    def _unpack(self, transition: records.TransitionRecord) -> WorkingSet:
        return unpack_cached(transition.cib, to_epoch(self.world, transition.time), self.world.timezone)

    def _is_clone(self, outcome: Outcome) -> bool:
        leaves = resolve_primitives(self._unpack(outcome.decision), outcome.resource)
        return any(leaf.in_clone or leaf.bundle for leaf in leaves)

    def _list_deciders(self, episode: Episode, outcome: Outcome) -> list[Clause]:
        """Return what decided an outcome, from the records up to it and the scheduler's input. No later state is read.

        An event is more specific than scores: a recovery in place, a removed obstacle, or the previous node's fencing.
        """
        if outcome.kind == "restarted" and (recovery := self._describe_recovery(episode, outcome)):
            return recovery
        is_placement = outcome.kind in ("started", "moved")
        if is_placement and self._needed_new_quorum(episode, outcome):
            return self._describe_past_quorum(outcome)
        if is_placement and (obstacle := self._describe_former_obstacle(episode, outcome)):
            return [obstacle]
        if outcome.kind == "started" and self._is_clone(outcome):
            return [self._word("clone", resource=outcome.resource)]
        # The resource had to wait until its previous node was fenced.
        hosts, is_stop = find_previous_hosts(episode, outcome), outcome.kind in ("stopped", "demoted")
        for fencing in episode.fencings:
            if not is_stop and fencing.node in hosts and outcome.decision.time <= fencing.time <= outcome.time:
                return [self._describe_takeover(episode, fencing)]
        then = self._explain_decision(outcome)
        if then.situation.startswith("restarts"):
            return [Clause(then.fields["reason"])]
        if is_stop:
            return self._list_stop_deciders(outcome, then)
        if then.is_problem or outcome.kind == "restarted":  # Of the reasons for a placement, only a dependency applies.
            return [Clause(link) for link in describe_links(then.causes[:1], self.lang)[:1]]
        return self._list_placement_deciders(episode, outcome, then, hosts)

    def _restore_scheduler(self, outcome: Outcome) -> WhatIfScheduler:
        """Return the scheduler with the input from which it planned an outcome."""
        decided = to_epoch(self.world, outcome.decision.time)
        return WhatIfScheduler(outcome.decision.cib, decided, get_timezone(self.world.timezone))

    def _explain_decision(self, outcome: Outcome) -> Explanation:
        """Explain the plan for the resource of an outcome or, in a clone, for the instance on its node."""
        rows = (row for row in outcome.decision.actions if outcome.node in (row.origin, row.destination))
        name = next((row.resource for row in rows if row.resource.startswith(f"{outcome.resource}:")), outcome.resource)
        return ResourceExplainer(self._restore_scheduler(outcome), name, self.lang, NO_FACTS).explain()

    def _predict_nodes(self, outcome: Outcome, edit: CibEdit) -> list[str]:
        """Return the nodes on which the scheduler would have placed the resource of an outcome after an edit."""
        decision = self._restore_scheduler(outcome).schedule(edit)
        return list(TransitionPrediction(decision).get_state(outcome.resource).planned)

    def _list_stop_deciders(self, outcome: Outcome, then: Explanation) -> list[Clause]:
        """Say what kept a resource from staying on its node, unless that is only the state of the node."""
        if then.cause_keys & categories.NO_QUORUM:
            return self._describe_past_quorum(outcome)
        local = [cause for cause in then.causes if outcome.node in cause.nodes or not cause.nodes]
        return [self._describe_cause(cause, is_past=True) for cause in local[:1] if cause.key not in _NODE_STATES]

    def _list_placement_deciders(
        self, episode: Episode, outcome: Outcome, then: Explanation, hosts: Sequence[str]
    ) -> list[Clause]:
        """Say why a resource went to its node. `then` explains that decision, and `hosts` are its previous nodes."""
        cause = _find_main_cause(then, hosts)
        choice = [self._describe_cause(cause, is_past=True)] if cause else []
        # The scheduler's causes omit a failed start that has not led to a ban.
        failed_node = _find_last_failed_start(episode, outcome)
        if failed_node and failed_node != outcome.node and then.cause_keys.isdisjoint(categories.CANNOT_START):
            choice = [self._word("tried", resource=outcome.resource, node=failed_node)]
        # A takeover from a node that has left the partition.
        for host in hosts:
            if is_outside_partition(outcome.decision.cib, host):
                return self._list_takeover_deciders(episode, outcome, host, choice)
        if not self._unpack(outcome.decision).quorate:
            return self._describe_past_quorum(outcome)
        if not choice and then.cause_keys & _NODE_STATES:
            return [self._word("only_node", node=outcome.node)]
        if cause and not cause.links and outcome.origin in cause.nodes and self._lacked_stickiness(outcome):
            choice.append(self._word("no_stickiness", "resource-stickiness"))
        return choice

    def _describe_former_obstacle(self, episode: Episode, outcome: Outcome) -> Clause | None:
        """Name the failure, ban, or dependency that had kept a resource off its node, if the only trigger ended it."""
        triggers = episode.find_triggers(outcome)
        cib = get_current_cib(episode.before)
        if cib is None or len(triggers) != 1 or triggers[0].kind not in _RELEASES:
            return None
        if cib.by_id(outcome.resource) is None:
            return None  # The resource did not exist yet.
        now, zone = int(episode.before.now), get_timezone(self.world.timezone)
        before_trigger = explain_resource(cib, now, outcome.resource, lang=self.lang, zone=zone)
        for cause in before_trigger.causes:
            if outcome.node in cause.nodes and cause.key in (*categories.FAILURE_BAN, "cli-ban"):
                obstacle = self._describe_cause(replace(cause, nodes=(outcome.node,)))
                return self._word("former_obstacle", obstacle.setting, obstacle=obstacle.text)
            if cause.key == "target-role" and cause.links:
                return Clause(cause.links[0].describe(self.lang), elements=(cause.links[0].id,))
        return None

    def _lacked_stickiness(self, outcome: Outcome) -> bool:
        """Return whether a resource had no stickiness, and would not have moved with a finite one."""
        leaves = resolve_primitives(self._unpack(outcome.decision), outcome.resource)
        if any(member.stickiness for leaf in leaves for member in leaf.top.leaves()):
            return False
        edit = partial(set_meta_attribute, resource=outcome.resource, name="resource-stickiness", value=_HIGH_SCORE)
        return outcome.origin in self._predict_nodes(outcome, edit)

    def _needed_new_quorum(self, episode: Episode, outcome: Outcome) -> bool:
        """Return whether quorum had just been gained, and a resource would have stayed down without it."""
        gains = [each for each in episode.select(records.QuorumRecord) if each.quorate]
        if not gains or gains[0].time > outcome.decision.time or find_running(episode.before).get(outcome.resource):
            return False
        return not self._predict_nodes(outcome, lambda cib: cib.with_root_attributes({"have-quorum": "0"}))

    def _describe_recovery(self, episode: Episode, outcome: Outcome) -> list[Clause]:
        """Say why a failed resource could restart on its node."""

        def is_own(record: records.MonitorFailureRecord | records.FailCountRecord) -> bool:
            is_here = record.resource.partition(":")[0] == outcome.resource and record.node == outcome.node
            return is_here and record.time <= outcome.time

        failures = [each for each in episode.select(records.MonitorFailureRecord) if is_own(each)]
        counts = [each for each in episode.select(records.FailCountRecord) if is_own(each) and each.cause == "failure"]
        leaves = resolve_primitives(self._unpack(outcome.decision), outcome.resource)
        if not (failures and counts and leaves):
            return []
        fail_count = counts[-1].value
        threshold = leaves[0].migration_threshold or INFINITY  # 0 means no limit.
        if fail_count >= threshold:
            return []
        key = "recovered" if threshold < INFINITY else "recovered.no_threshold"
        clauses = [
            self._word(
                key,
                "migration-threshold",
                seconds=f"{failures[-1].interval / 1000:g}",
                failures=fail_count,
                limit=threshold,
            )
        ]
        changes = (each for past in self.episodes for each in past.select(records.FailCountRecord) if is_own(each))
        resets = [each.cause for each in changes if each.cause != "failure"]
        if threshold < INFINITY and resets[-1:] == ["expired"]:
            clauses.append(self._word("recovered.expired", "failure-timeout"))
        return clauses

    def _describe_takeover(self, episode: Episode, fencing: Fencing) -> Clause:
        """Say how the previous node of a resource was fenced: in a race, by its watchdog, or by a plain request."""
        if race := self._describe_race(episode, fencing):
            return race
        if any(reset.node == fencing.node for reset in episode.select(records.WatchdogRecord)):
            return self._word("takeover.watchdog", node=fencing.node)
        # The scheduler's reason is only given if no user asked for the fencing.
        reason = describe_fencing_reason(fencing, self.world, self.lang)
        is_requested = any(trigger.kind == "fence_requested" for trigger in episode.triggers)
        key = "takeover.fenced" if reason and not is_requested else "takeover.confirmed"
        return self._word(key, self._name_setting(fencing), node=fencing.node, reason=reason)

    def _name_setting(self, fencing: Fencing) -> str:
        """Return the option that called for a fencing."""
        failures = self._unpack(fencing.decision).failures if fencing.decision else []
        # A failed stop needs no on-fail setting: it leads to fencing whenever fencing is enabled.
        others = [each for each in failures if each.operation.operation != "stop"]
        is_policy = any(each.node.name == fencing.node and each.on_fail is OnFail.FENCE for each in others)
        return "on-fail" if is_policy else "stonith-enabled"

    def _describe_race(self, episode: Episode, fencing: Fencing) -> Clause | None:
        """Say who won, if two nodes tried to fence each other.

        Either both requests succeeded, or a delay held the loser back, or the winner was merely first.
        """
        winner, loser = fencing.request, fencing.rival
        if winner is None or winner.asker == fencing.node:
            return None  # No other node asked for this fencing.
        names = {"node": fencing.node, "other": winner.asker}
        completed = [(each.request.asker, each.node) for each in episode.fencings if each.request]
        has_fenced_back = (fencing.node, winner.asker) in completed
        if has_fenced_back:
            return self._word("fenced.both", "no-quorum-policy", **names)
        if loser is None:
            return None  # The fenced node made no request, so there was no race.
        # The milliseconds that each option added to a request.
        winner_delays, loser_delays = Counter(dict(winner.delays)), Counter(dict(loser.delays))
        winner_wait_ms, loser_wait_ms = winner_delays.total(), loser_delays.total()
        waited_longer = loser_wait_ms > winner_wait_ms
        # A delay that ended before the winner's did not hold the loser back.
        ended_later = loser.time + loser_wait_ms > winner.time + winner_wait_ms
        if waited_longer and ended_later:
            extra_delays = loser_delays - winner_delays
            option, delay_ms = extra_delays.most_common(1)[0]
            return self._word("fenced.delayed", option, **names, option=option, seconds=f"{delay_ms / 1000:g}")
        if not winner.delays and not loser.delays:
            return self._word("fenced.race.no_delay", **names)
        return self._word("fenced.race", **names)

    def _list_takeover_deciders(
        self, episode: Episode, outcome: Outcome, lost: str, choice: list[Clause]
    ) -> list[Clause]:
        """Say what allowed a takeover from the node `lost`, which was not fenced.

        The clauses are about quorum, and then either `choice`, the reason for the new node, or disabled fencing.
        """
        options, ring = self._unpack(outcome.decision).options, outcome.decision.ring
        clauses = []
        if ring is not None:
            # Quorum needs explaining if the lost node lives on, or if the rest has no plain majority.
            is_partitioned = any(trigger.kind.startswith(_LINK_LOSSES) for trigger in episode.find_triggers(outcome))
            has_majority = 2 * ring.total > ring.expected and not ring.has_device_vote
            is_quorum_irrelevant = ring.quorate and options.no_quorum_policy == "ignore"
            if (is_partitioned or not has_majority) and not is_quorum_irrelevant:
                clauses += self._describe_past_quorum(outcome)
        if not choice and not options.fencing_enabled:
            clauses.append(self._word("takeover.unfenced", "stonith-enabled", resource=outcome.resource, node=lost))
        return clauses + choice

    def _list_fencing_deciders(self, episode: Episode, fencing: Fencing, triggers: Sequence[Effect]) -> list[Clause]:
        """Say who or what had a node fenced, if that is known.

        The first that applies is named: a user's request, the watchdog, a fence race, the token timeout, or
        the scheduler's reason.
        """
        node = fencing.node
        if any(trigger.kind == "fence_requested" for trigger in triggers):
            return [self._word("fenced.requested")]
        if any(reset.node == node for reset in episode.select(records.WatchdogRecord)):
            return [self._word("takeover.watchdog", node=node)]
        race = self._describe_race(episode, fencing)
        ring = episode.before.stacks[node].corosync if node in episode.before.stacks else None
        follows_silence = triggers and all(trigger.kind.startswith(_SILENCES) for trigger in triggers)
        # A node that fences itself for lack of quorum has not been silent.
        was_lost = fencing.decision is not None and is_outside_partition(fencing.decision.cib, node)
        if race:
            return [race]
        if ring is not None and follows_silence and was_lost:
            silence = self._word("fenced.silent", node=node, seconds=f"{ring.conf.token / 1000:g}")
            return [silence, self._word("fenced.necessary", "stonith-enabled", node=node)]
        if reason := describe_fencing_reason(fencing, self.world, self.lang):
            return [self._word("fenced.reason", self._name_setting(fencing), node=node, reason=reason)]
        return []

    def describe_quorum(self, node: str) -> list[Clause]:
        """Count the present votes of a node's partition, and name the rule that decides its quorum (votequorum(5))."""
        if (cib := get_current_cib(self.world)) is None:
            return []
        cluster = unpack_cached(cib, int(self.world.now), self.world.timezone)
        return self._describe_votes("votes", node, self.world.stacks[node].corosync, cluster)

    def _describe_past_quorum(self, outcome: Outcome) -> list[Clause]:
        """Count the votes with which an outcome was decided."""
        return self._describe_votes("past_votes", outcome.node, outcome.decision.ring, self._unpack(outcome.decision))

    def _describe_votes(self, prefix: str, node: str, ring: CorosyncState | None, cluster: WorkingSet) -> list[Clause]:
        if ring is None or not ring.expected:
            return []
        key = _name_quorum_rule(ring, cluster.options.no_quorum_policy)
        return [
            self._word(
                f"{prefix}.{key}",
                "" if ring.quorate else "no-quorum-policy",
                node=node,
                total=ring.total,
                expected=ring.expected,
                needed=ring.quorum,
            )
        ]
