"""Find the setting, constraint, or obstacle that decided a placement or a fencing."""

from collections import Counter
from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from itertools import takewhile
from typing import Final

from hasim.core.cib.score import INFINITY
from hasim.core.resource import Group, Primitive
from hasim.core.roles import OnFail
from hasim.core.scheduler.working_set import WorkingSet
from hasim.explain import categories
from hasim.explain.cause import Cause, CauseDepth, ResourceDependency, format_names, list_cause_nodes, merge_by_kind
from hasim.explain.causes.blockers import BlockerSearch
from hasim.explain.causes.placement import explain_first_restart, select_deciding
from hasim.explain.causes.resource import ResourceExplainer
from hasim.explain.explanation import RESTART_SITUATIONS, Explanation, describe_links
from hasim.explain.live.history import STOP_OUTCOMES, describe_fencing_reason, to_epoch
from hasim.explain.live.wording import Clause, ReactionWriter
from hasim.explain.remedies.cib_edits import set_meta_attribute
from hasim.explain.runtime_facts import NO_FACTS, create_scheduler, is_running, unpack_now
from hasim.explain.scheduling.transition_prediction import (
    TransitionPrediction,
    is_active_on,
    resolve_primitives,
    select_instances,
    strip_instance,
)
from hasim.explain.scheduling.what_if import CibEdit, WhatIfScheduler
from hasim.i18n import translate
from hasim.replay.history.effects import Effect
from hasim.replay.history.episodes import Episode, Fencing, Outcome
from hasim.replay.history.kinds import EffectKind
from hasim.simulator.linux.time_formats import get_timezone
from hasim.simulator.stack.daemons.daemon_state import CorosyncState
from hasim.simulator.stack.status import records
from hasim.simulator.stack.status.cluster_status import find_running, get_current_cib, unpack_cached
from hasim.simulator.stack.status.viewpoint import is_outside_partition

_LINK_LOSSES: Final[tuple[EffectKind, ...]] = ("fault.unplug", "fault.cut", "interface.down", "contact_lost", "command")
RELEASES: Final[tuple[EffectKind, ...]] = ("cleanup", "cleanup.count", "cleared", "ban_removed", "role.started")
"""The triggers that remove an obstacle."""
_HIGH_SCORE: Final = str(INFINITY // 10)
_SILENCES: Final[tuple[EffectKind, ...]] = (
    "fault.power-off",
    "fault.crash",
    "fault.unplug",
    "fault.cut",
    "interface.down",
    "frozen.corosync",
)
"""The prefixes of the triggers that the other nodes notice only when Corosync's token times out."""


def find_previous_hosts(episode: Episode, outcome: Outcome) -> list[str]:
    """Return the other nodes on which a resource ran before an outcome."""
    if outcome.origin:
        hosts = [outcome.origin]
    else:
        hosts = find_running(episode.before).get(outcome.resource, [])
    return [node for node in hosts if node != outcome.node]


def _find_main_cause(placement: Explanation, hosts: Sequence[str]) -> Cause | None:
    """Return the first cause other than a node state or a past failure, preferably one on the previous `hosts`."""
    causes = [cause for cause in placement.causes if cause.key not in categories.PAST_FAILURE | categories.NODE_STATE]
    for cause in causes:
        if any(node in hosts for node in cause.nodes):
            return cause
    return causes[0] if causes else None


def rank_obstacles(present: Explanation, triggers: Sequence[Effect]) -> list[Cause]:
    """Return the causes that keep a resource down, starting with those that are the only obstacle on a node.

    Offline nodes come last because they are the most evident. The absence of a node that the last trigger names is
    left out, unless there is no other cause.
    """
    trigger_nodes = set(triggers[-1].nodes if triggers else ())

    def repeats_trigger(cause: Cause) -> bool:
        return cause.key in categories.ABSENCE and trigger_nodes.issuperset(cause.nodes)

    causes = [cause for cause in present.causes if cause.depth is not CauseDepth.DETAIL]
    informative = [cause for cause in causes if not repeats_trigger(cause)]
    obstacle_counts = Counter(list_cause_nodes(causes))

    def rank(cause: Cause) -> tuple[bool, bool]:
        blocks_all_nodes = not cause.nodes or cause.key in categories.AWAITS_FENCING
        is_alone = blocks_all_nodes or any(obstacle_counts[node] == 1 for node in cause.nodes)
        return cause.key in categories.OFFLINE, not is_alone

    return sorted(informative or causes, key=rank)


def _find_last_failed_start(episode: Episode, outcome: Outcome) -> str:
    """Return the node on which a resource last failed to start before an outcome, or ""."""
    for record in reversed(episode.select(records.OperationRecord)):
        is_earlier_start = record.operation == "start" and record.time < outcome.time
        if is_earlier_start and record.resource == outcome.resource and record.failed:
            return record.node
    return ""


def _name_quorum_rule(ring: CorosyncState, policy: str) -> str:
    """Return the message key of the rule that gives a partition quorum, or of what happens without it.

    `ring` is the Corosync state of a member, with its vote counts. `policy` is the value of ``no-quorum-policy``.
    """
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


def _precedes(record: records.MonitorFailureRecord | records.FailCountRecord, outcome: Outcome) -> bool:
    """Return whether a record is about the resource and the node of an outcome, and is not newer than it."""
    is_same_instance = strip_instance(record.resource) == outcome.resource and record.node == outcome.node
    return is_same_instance and record.time <= outcome.time


def _find_deciding_delay(
    winner: records.FenceRequestRecord, loser: records.FenceRequestRecord
) -> tuple[str, int] | None:
    """Return the option that delayed the loser of a fence race most, and its extra ms. None if no delay decided."""
    # Each counter maps an option to its delay in ms, such as {"pcmk_delay_base": 5000}.
    winner_delays = Counter(dict(winner.delays))
    loser_delays = Counter(dict(loser.delays))
    winner_wait_ms = winner_delays.total()
    loser_wait_ms = loser_delays.total()
    waited_longer = loser_wait_ms > winner_wait_ms
    # A delay that ended before the winner's did not hold the loser back.
    ended_later = loser.time + loser_wait_ms > winner.time + winner_wait_ms
    if waited_longer and ended_later:
        extra_delays = loser_delays - winner_delays
        return extra_delays.most_common(1)[0]
    return None


def _was_reset_by_watchdog(episode: Episode, node: str) -> bool:
    return any(reset.node == node for reset in episode.select(records.WatchdogRecord))


def _has_fence_request(triggers: Sequence[Effect]) -> bool:
    """Return whether one of the triggers is a user's request to fence a node."""
    return any(trigger.kind == "fence_requested" for trigger in triggers)


class DeciderFinder(ReactionWriter):
    """A finder of the reasons for the cluster's decisions. It returns them as clauses, the most decisive first."""

    def list_reasons_to_stay(self, present: Explanation, target: str = "") -> list[Clause]:
        """Return what keeps a resource on its node, or off the node `target`."""
        causes = [cause for cause in present.causes if cause.key not in categories.PAST_FAILURE]
        if target:
            causes = [cause for cause in causes if cause.applies_to(target)]
        if not causes:
            return []
        deciding, *outweighed = select_deciding(causes)
        details = [Clause(cause.describe(self.lang)) for cause in outweighed]
        clause = self._describe_cause(deciding)
        shares_scores = deciding.dependency is None or deciding.dependency.key == "with"
        if deciding.key == "preferred" and outweighed and shares_scores:
            preference = deciding.describe(self.lang, brief=True)  # A caption has no room for the colocation too.
            clause = clause._replace(brief=translate("brief.preference_tie", self.lang, reason=preference))
        return [clause, *details]

    def list_obstacles(self, present: Explanation, triggers: Sequence[Effect] = ()) -> list[Clause]:
        """Return what keeps a resource down, with one clause for each kind of obstacle."""
        causes = merge_by_kind(rank_obstacles(present, triggers))
        if causes and causes[0].key in categories.LACKS_QUORUM:
            causes = causes[:1]  # The missing nodes are the reason for that, and no further obstacle.
        clauses = []
        named_links: set[ResourceDependency | None] = set()
        for cause in causes:
            is_link_named = cause.dependency in named_links
            named_links.add(cause.dependency)
            clause = self._describe_cause(replace(cause, links=()) if is_link_named else cause)
            clauses.append(clause._replace(is_obstacle=True))
        return clauses

    def _unpack(self, transition: records.TransitionRecord) -> WorkingSet:
        return unpack_cached(transition.cib, to_epoch(self.world, transition.time), self.world.timezone)

    def _list_leaves(self, outcome: Outcome) -> list[Primitive]:
        """Return the instances of an outcome's resource as they were when the scheduler planned it."""
        return resolve_primitives(self._unpack(outcome.decision), outcome.resource)

    def _is_clone(self, outcome: Outcome) -> bool:
        return any(leaf.in_clone or leaf.bundle for leaf in self._list_leaves(outcome))

    def _list_deciders(self, episode: Episode, outcome: Outcome) -> list[Clause]:
        """Return the reasons for an outcome, from the records up to it and the scheduler's input at that time.

        An event is preferred to scores: a recovery in place, new quorum, a removed obstacle, or a fencing.
        """
        joint_restart = self._describe_joint_restart(episode, outcome)
        if joint_restart:
            return [joint_restart]
        if outcome.kind == "restarted":
            recovery = self._describe_recovery(episode, outcome)
            if recovery:
                return recovery
        if outcome.kind in ("started", "moved"):
            if self._needed_new_quorum(episode, outcome):
                return self._describe_past_quorum(outcome)
            obstacle = self._describe_former_obstacle(episode, outcome)
            if obstacle:
                return [obstacle]
        if outcome.kind == "started" and self._is_clone(outcome):
            return [self._build_clause("clone", resource=outcome.resource)]
        # If a previous node was fenced between the plan and the outcome, the takeover had to wait for that.
        previous_hosts = find_previous_hosts(episode, outcome)
        for fencing in episode.fencings:
            was_awaited = fencing.node in previous_hosts and outcome.decision.time <= fencing.time <= outcome.time
            if was_awaited and outcome.kind not in STOP_OUTCOMES:
                return [self._describe_takeover(episode, fencing)]
        return self._list_scheduler_deciders(episode, outcome, previous_hosts)

    def _list_scheduler_deciders(self, episode: Episode, outcome: Outcome, hosts: Sequence[str]) -> list[Clause]:
        """Return the reasons that the scheduler had for an outcome. `hosts` are the resource's previous nodes."""
        if outcome.kind == "restarted" and self._is_clone(outcome):  # Other instances may start or stop meanwhile.
            search = BlockerSearch(self._restore_scheduler(outcome).schedule(explain=True))
            instances = select_instances(search.cluster, outcome.resource)
            local = [instance for instance in instances if is_active_on([instance], outcome.node)]
            reason = explain_first_restart(search, local, self.lang)
            if reason:
                return [Clause(reason)]
        past = self._explain_decision(outcome)
        if past.situation in RESTART_SITUATIONS:
            return [Clause(past.fields["reason"])]
        if outcome.kind in STOP_OUTCOMES:
            return self._list_stop_deciders(outcome, past)
        if past.is_problem or outcome.kind == "restarted":
            # No node was chosen, so only a dependency on another resource can be the reason.
            dependencies = describe_links(past.causes[:1], self.lang)
            return [Clause(dependencies[0])] if dependencies else []
        return self._list_placement_deciders(episode, outcome, past, hosts)

    def _restore_scheduler(self, outcome: Outcome) -> WhatIfScheduler:
        """Return the scheduler with the input from which it planned an outcome."""
        decided = to_epoch(self.world, outcome.decision.time)
        return WhatIfScheduler(outcome.decision.cib, decided, get_timezone(self.world.timezone))

    def _explain_decision(self, outcome: Outcome) -> Explanation:
        """Explain the plan for the resource of an outcome or, in a clone, for the instance on its node."""
        name = outcome.resource
        for row in outcome.decision.actions:
            is_instance = row.resource.startswith(f"{outcome.resource}:")  # Such as "ping:0".
            if is_instance and outcome.node in (row.origin, row.destination):
                name = row.resource
                break
        explainer = ResourceExplainer(self._restore_scheduler(outcome), name, self.lang, NO_FACTS)
        # The outcome shows that a wait for fencing has ended. It did not choose the node.
        return explainer.explain_destination() if explainer.is_waiting else explainer.explain()

    def _predict_nodes(self, outcome: Outcome, edit: CibEdit) -> list[str]:
        """Return the nodes on which the scheduler would have placed the resource of an outcome after an edit."""
        decision = self._restore_scheduler(outcome).schedule(edit)
        return list(TransitionPrediction(decision).get_state(outcome.resource).planned)

    def _list_stop_deciders(self, outcome: Outcome, past: Explanation) -> list[Clause]:
        """Return the first reason why a resource had to leave its node, unless that is a node state such as standby.

        `past` explains the resource's placement at the time when the scheduler planned the stop.
        """
        if past.cause_keys & categories.NO_QUORUM:
            return self._describe_past_quorum(outcome)
        local = [cause for cause in past.causes if cause.applies_to(outcome.node)]
        if not local or local[0].key in categories.NODE_STATE:
            return []
        return [self._describe_cause(local[0], is_past=True)]

    def _list_placement_deciders(
        self, episode: Episode, outcome: Outcome, past: Explanation, hosts: Sequence[str]
    ) -> list[Clause]:
        """Say why a resource went to its node. `past` explains that decision, and `hosts` are its previous nodes."""
        cause = _find_main_cause(past, hosts)
        failed_node = _find_last_failed_start(episode, outcome)
        has_failed_elsewhere = failed_node and failed_node != outcome.node
        node_reasons: list[Clause] = []
        if has_failed_elsewhere and past.cause_keys.isdisjoint(categories.CANNOT_START):
            # The scheduler's causes omit a failed start that has not led to a ban.
            node_reasons = [self._build_clause("tried", resource=outcome.resource, node=failed_node)]
        elif cause:
            node_reasons = [self._describe_cause(cause, is_past=True)]

        # A takeover from a node that has left the partition, or a lack of quorum, needs explaining first.
        for host in hosts:
            if is_outside_partition(outcome.decision.cib, host):
                return self._list_takeover_deciders(episode, outcome, host, node_reasons)
        if not self._unpack(outcome.decision).quorate:
            return self._describe_past_quorum(outcome)

        if not node_reasons and past.cause_keys & categories.NODE_STATE:
            # The other nodes were unavailable, for example offline or in standby.
            return [self._build_clause("only_node", node=outcome.node)]
        # A cause with links applies only through a dependency on another resource.
        was_driven_off_directly = cause and not cause.links and outcome.origin in cause.nodes
        if was_driven_off_directly and self._lacked_stickiness(outcome):
            node_reasons.append(self._build_clause("no_stickiness", setting="resource-stickiness"))
        return node_reasons

    def _describe_former_obstacle(self, episode: Episode, outcome: Outcome) -> Clause | None:
        """Name the failure, ban, or dependency that had kept a resource off its node, if the only trigger ended it."""
        triggers = episode.find_triggers(outcome)
        cib = get_current_cib(episode.before)
        has_removed_obstacle = len(triggers) == 1 and triggers[0].kind in RELEASES
        if cib is None or not has_removed_obstacle:
            return None
        if cib.by_id(outcome.resource) is None:
            return None  # The resource did not exist yet.

        # Explain the state before the trigger, in which the obstacle still existed.
        scheduler = create_scheduler(cib, episode.before)
        before_trigger = ResourceExplainer(scheduler, outcome.resource, self.lang, NO_FACTS).explain()
        for cause in before_trigger.causes:
            if outcome.node in cause.nodes and cause.key in (*categories.FAILURE_BAN, "cli-ban"):
                obstacle = self._describe_cause(replace(cause, nodes=(outcome.node,), links=()))
                # The full wording of a failed start quotes its error, which no longer matters.
                text = obstacle.brief if cause.key == "start-failed" else obstacle.text
                return self._build_clause("former_obstacle", setting=obstacle.setting, obstacle=text)
            if cause.key == "target-role" and cause.links:  # A resource that it depends on was disabled.
                dependency = cause.links[0]
                return Clause(dependency.describe(self.lang), elements=(dependency.id,))
        return None

    def _describe_joint_restart(self, episode: Episode, outcome: Outcome) -> Clause | None:
        """Name the group that made a resource stop and start with a member whose restart was requested."""
        if outcome.kind not in ("started", "restarted"):
            return None
        requested = [each.resources[0] for each in episode.find_triggers(outcome) if each.kind == "restart_requested"]
        leaves = self._list_leaves(outcome) if requested else []
        group = leaves[0].parent if leaves else None
        if not isinstance(group, Group):
            return None
        members = (member.configured_id for member in group.leaves())
        for other in takewhile(lambda name: name != outcome.resource, members):
            if other in requested:
                return Clause(ResourceDependency("after-member", outcome.resource, other).describe(self.lang))
        return None

    def _lacked_stickiness(self, outcome: Outcome) -> bool:
        """Return whether a resource had no stickiness, and would not have moved with a finite one."""
        leaves = self._list_leaves(outcome)
        if any(member.stickiness for leaf in leaves for member in leaf.top.leaves()):
            return False
        edit = partial(set_meta_attribute, resource=outcome.resource, name="resource-stickiness", value=_HIGH_SCORE)
        return outcome.origin in self._predict_nodes(outcome, edit)

    def _needed_new_quorum(self, episode: Episode, outcome: Outcome) -> bool:
        """Return whether quorum had just been gained, and a resource would have stayed down without it."""
        gains = [each for each in episode.select(records.QuorumRecord) if each.quorate]
        was_gained_in_time = gains and gains[0].time <= outcome.decision.time
        if not was_gained_in_time or is_running(episode.before, outcome.resource):
            return False
        return not self._predict_nodes(outcome, lambda cib: cib.with_root_attributes({"have-quorum": "0"}))

    def _describe_recovery(self, episode: Episode, outcome: Outcome) -> list[Clause]:
        """Say why a failed resource could restart on its node: its fail count was below the migration threshold."""
        failures = [record for record in episode.select(records.MonitorFailureRecord) if _precedes(record, outcome)]
        count_changes = [record for record in episode.select(records.FailCountRecord) if _precedes(record, outcome)]
        increases = [record for record in count_changes if record.cause == "failure"]
        leaves = self._list_leaves(outcome)
        if not failures or not increases or not leaves:
            return []
        fail_count = increases[-1].value
        threshold = leaves[0].migration_threshold or INFINITY  # 0 means no limit.
        if fail_count >= threshold:
            return []
        has_threshold = threshold < INFINITY
        key = "recovered" if has_threshold else "recovered.no_threshold"
        fields = {"seconds": f"{failures[-1].interval / 1000:g}", "failures": fail_count, "limit": threshold}
        clauses = [self._build_clause(key, setting="migration-threshold", **fields)]
        if has_threshold and self._has_fail_count_expired(outcome):
            clauses.append(self._build_clause("recovered.expired", setting="failure-timeout"))
        return clauses

    def _has_fail_count_expired(self, outcome: Outcome) -> bool:
        """Return whether the last reset of the fail count before an outcome was due to ``failure-timeout``."""
        last_reset = ""
        for episode in self.episodes:
            for record in episode.select(records.FailCountRecord):
                if _precedes(record, outcome) and record.cause != "failure":
                    last_reset = record.cause
        return last_reset == "expired"

    def _describe_takeover(self, episode: Episode, fencing: Fencing) -> Clause:
        """Say how the previous node of a resource was fenced: in a race, by its watchdog, or by a plain request."""
        race = self._describe_race(episode, fencing)
        if race:
            return race
        if _was_reset_by_watchdog(episode, fencing.node):
            return self._build_clause("takeover.watchdog", node=fencing.node)
        # The scheduler's reason is only given if no user asked for the fencing.
        reason = describe_fencing_reason(fencing, self.world, self.lang)
        is_requested = _has_fence_request(episode.triggers)
        key = "takeover.fenced" if reason and not is_requested else "takeover.confirmed"
        return self._build_clause(key, setting=self._name_setting(fencing), node=fencing.node, reason=reason)

    def _list_failures_behind(self, fencing: Fencing) -> list[str]:
        """Return the names of the failed operations for which the scheduler had a node fenced."""
        if not fencing.decision:
            return []
        return [
            failure.operation.operation
            for failure in self._unpack(fencing.decision).failures
            if failure.node.name == fencing.node and failure.on_fail is OnFail.FENCE
        ]

    def _name_setting(self, fencing: Fencing) -> str:
        """Return the option that called for a fencing."""
        # A failed stop needs no on-fail setting: it leads to fencing whenever fencing is enabled.
        is_policy = any(operation != "stop" for operation in self._list_failures_behind(fencing))
        return "on-fail" if is_policy else "stonith-enabled"

    def _describe_race(self, episode: Episode, fencing: Fencing) -> Clause | None:
        """Say who won, if two nodes tried to fence each other.

        Either both requests succeeded, or a delay held the loser back, or the winner was merely first.
        """
        winner = fencing.request  # The request that got the node fenced.
        loser = fencing.rival  # The fenced node's own request to fence the winner.
        if winner is None or winner.asker == fencing.node:
            return None  # No other node asked for this fencing.
        names = {"node": fencing.node, "other": winner.asker}
        completed = [(each.request.asker, each.node) for each in episode.fencings if each.request]
        has_fenced_back = (fencing.node, winner.asker) in completed
        if has_fenced_back:
            return self._build_clause("fenced.both", setting="no-quorum-policy", **names)
        if loser is None:
            return None  # The fenced node made no request that could have succeeded, so there was no race.
        delay = _find_deciding_delay(winner, loser)
        if delay:
            option, delay_ms = delay
            return self._build_clause("fenced.delayed", option, **names, option=option, seconds=f"{delay_ms / 1000:g}")
        if not winner.delays and not loser.delays:
            return self._build_clause("fenced.race.no_delay", **names)
        return self._build_clause("fenced.race", **names)

    def _list_takeover_deciders(
        self, episode: Episode, outcome: Outcome, lost: str, node_reasons: list[Clause]
    ) -> list[Clause]:
        """Say what allowed a takeover from the node `lost`, which was not fenced.

        The clauses are about quorum, followed by `node_reasons` for the new node or else by disabled fencing.
        """
        options = self._unpack(outcome.decision).options
        ring = outcome.decision.ring  # Corosync's vote counts at the time of the decision.
        clauses = []
        if ring is not None:
            # Quorum needs explaining if the lost node lives on, or if the rest has no plain majority.
            is_partitioned = any(trigger.kind.startswith(_LINK_LOSSES) for trigger in episode.find_triggers(outcome))
            has_majority = 2 * ring.total > ring.expected and not ring.has_device_vote
            is_quorum_irrelevant = ring.quorate and options.no_quorum_policy == "ignore"
            if (is_partitioned or not has_majority) and not is_quorum_irrelevant:
                clauses += self._describe_past_quorum(outcome)
        if not node_reasons and not options.fencing_enabled:
            unfenced = self._build_clause(
                "takeover.unfenced", setting="stonith-enabled", resource=outcome.resource, node=lost
            )
            clauses.append(unfenced)
        return clauses + node_reasons

    def _list_fencing_deciders(self, episode: Episode, fencing: Fencing, triggers: Sequence[Effect]) -> list[Clause]:
        """Say who or what had a node fenced, if that is known.

        The first that applies is named: a user's request, the watchdog, a fence race, the token timeout, or
        the scheduler's reason.
        """
        node = fencing.node
        if _has_fence_request(triggers):
            return [self._build_clause("fenced.requested")]
        if _was_reset_by_watchdog(episode, node):
            return [self._build_clause("takeover.watchdog", node=node)]
        race = self._describe_race(episode, fencing)
        if race:
            return [race]
        silence = self._describe_silence(episode, fencing, triggers)
        if silence:
            return [silence, self._build_clause("fenced.necessary", setting="stonith-enabled", node=node)]
        reason = describe_fencing_reason(fencing, self.world, self.lang)
        if reason:
            return [self._build_clause("fenced.reason", setting=self._name_setting(fencing), node=node, reason=reason)]
        return []

    def _describe_silence(self, episode: Episode, fencing: Fencing, triggers: Sequence[Effect]) -> Clause | None:
        """Name Corosync's token timeout if the fenced node had fallen silent, as it does after a power loss."""
        node = fencing.node
        stack = episode.before.stacks.get(node)
        corosync = stack.corosync if stack is not None else None
        follows_silence = triggers and all(trigger.kind.startswith(_SILENCES) for trigger in triggers)
        # A node that fences itself for lack of quorum has not been silent.
        was_lost = fencing.decision is not None and is_outside_partition(fencing.decision.cib, node)
        if corosync is None or not follows_silence or not was_lost:
            return None
        return self._build_clause("fenced.silent", node=node, seconds=f"{corosync.conf.token / 1000:g}")

    def describe_quorum(self, node: str) -> list[Clause]:
        """Count the present votes of a node's partition, and name the rule that decides its quorum (votequorum(5))."""
        cib = get_current_cib(self.world)
        if cib is None:
            return []
        cluster = unpack_now(cib, self.world)
        return self._describe_votes("votes", node, self.world.stacks[node].corosync, cluster)

    def _describe_past_quorum(self, outcome: Outcome) -> list[Clause]:
        """Count the votes with which an outcome was decided."""
        return self._describe_votes("past_votes", outcome.node, outcome.decision.ring, self._unpack(outcome.decision))

    def _describe_votes(self, prefix: str, node: str, ring: CorosyncState | None, cluster: WorkingSet) -> list[Clause]:
        """Return a clause with a partition's votes and quorum rule, if known. `prefix` selects the message's tense."""
        if ring is None or not ring.expected:
            return []
        rule = _name_quorum_rule(ring, cluster.options.no_quorum_policy)
        setting = "" if ring.quorate else "no-quorum-policy"
        votes = {"total": ring.total, "expected": ring.expected, "needed": ring.quorum}
        members = {"nodes": format_names(ring.members, self.lang), "count": len(ring.members)}
        return [self._build_clause(f"{prefix}.{rule}", setting=setting, node=node, **votes, **members)]
