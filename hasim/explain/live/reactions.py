"""The cluster's reaction in an episode, as two sentences: what set it off, and what decided how it ended.

The episode names the trigger and the transition. The scheduler's explanation of that transition names the decider.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Final, NamedTuple

from hasim.core.cib.score import INFINITY
from hasim.core.roles import OnFail
from hasim.core.scheduler.working_set import WorkingSet
from hasim.explain import categories
from hasim.explain.cause import Cause, CauseDepth, format_names
from hasim.explain.causes.membership import diagnose_link
from hasim.explain.causes.resource import explain_resource
from hasim.explain.explanation import Explanation, Reaction, describe_links
from hasim.explain.live.history import describe_fencing_reason, find_last_placement, format_time, to_epoch
from hasim.explain.scheduling.transition_prediction import resolve_primitives
from hasim.i18n import has_message, translate
from hasim.replay.history.effects import Effect
from hasim.replay.history.episodes import NODE_LOSSES, Episode, Fencing, Outcome
from hasim.simulator.linux.time_formats import get_timezone
from hasim.simulator.stack.daemons.daemon_state import CorosyncState
from hasim.simulator.stack.status import records
from hasim.simulator.stack.status.cluster_status import find_running, get_current_cib, unpack_cached
from hasim.simulator.stack.status.viewpoint import is_outside_partition
from hasim.simulator.stack.world import World

MAX_TRIGGERS: Final = 2
MAX_CLAUSES: Final = 2
DOWN_SITUATIONS: Final = ("stopped", "waiting", "blocked", "stop-blocked")
"""The situations of a resource that does not come back by itself."""
_NODE_STATES: Final = categories.UNAVAILABLE_NODE - {"standby-on-fail"} | {"shutting-down", "pending"}
"""The causes that only repeat a trigger such as "node1 lost power"."""
_DEPARTURES: Final = (*NODE_LOSSES, "node.standby.on")
_TIES: Final = categories.EQUAL_SCORES | {"allowed"}
_PAST_FAILURES: Final = categories.RECOVERING | {"restarted", "recovered"}
_PROBE_FINDINGS: Final = ("not-installed", "no-agent")
_PAST_FENCINGS: Final = ("actual_state.fenced", "actual_state.fenced.no_reason")
_SCORE: Final = re.compile(r"-?(\d+|INFINITY)")
_ORIGINAL_WORDING: Final = re.compile(r" ?[\[［][a-z][^]］]*[]］]")
"""Pacemaker's own words for a reason, which only the details need."""


class Clause(NamedTuple):
    """A part of the second sentence, and the Pacemaker option that it is about."""

    text: str
    setting: str = ""


def add_reaction(explanation: Explanation, episodes: Sequence[Episode], world: World) -> Explanation:
    """Start the explanation of a resource or node with the reaction that led to its state, if one was recorded."""
    explainer = ReactionExplainer(episodes, world, explanation.lang)
    if explanation.situation.startswith(("node", "missing")):
        if reaction := explainer.explain_fencing(explanation.subject):
            others = (each for each in explanation.statements if each.key not in _PAST_FENCINGS)
            explanation = replace(explanation, statements=tuple(others))
    elif explanation.situation == "running":
        reaction = explainer.explain_placement(explanation)
    elif explanation.situation in DOWN_SITUATIONS:
        reaction = explainer.explain_loss(explanation)
    else:
        reaction = None
    return replace(explanation, reaction=reaction)


def describe_trigger(trigger: Effect, lang: str) -> str:
    """Return a trigger as a clause, in the words of the captions."""
    fields = dict(trigger.values)
    for name, value in fields.items():
        if isinstance(value, tuple):
            fields[name] = format_names(value, lang)
    what, node = format_names(trigger.resources, lang), format_names(trigger.nodes, lang)
    count = len(trigger.resources or trigger.nodes)
    clause = translate(f"caption.{trigger.kind}", lang, **{"what": what, "node": node, "count": count, **fields})
    return clause.replace("|", "")


def is_current(cause: Cause, world: World) -> bool:
    """Return whether a cause still holds. A ping attribute keeps its value until the next monitor operation."""
    if cause.key != "unreachable":
        return True
    hosts = cause.fields["hosts"].split()
    wired = [node for node in cause.nodes if hosts and world.machines[node].addresses]
    return not any(all(world.network.is_host_reachable(node, host) for host in hosts) for node in wired)


def _merge_triggers(triggers: Sequence[Effect]) -> list[Effect]:
    """Merge consecutive triggers that differ only in their nodes, such as the start of the cluster on each."""
    merged: list[Effect] = []
    for trigger in triggers:
        if merged and _can_merge(merged[-1], trigger):
            nodes = sorted({*merged[-1].nodes, *trigger.nodes})
            merged[-1] = replace(trigger, nodes=tuple(nodes))
        else:
            merged.append(trigger)
    return merged


def _can_merge(first: Effect, second: Effect) -> bool:
    if second.kind.startswith(("fault.cut", "fault.heal")):  # Its nodes are the two ends of one link.
        return False
    return (first.kind, first.resources, first.values) == (second.kind, second.resources, second.values)


def _select_triggers(triggers: Sequence[Effect], about: Sequence[str]) -> list[Effect]:
    """Return the triggers to name, in their order: preferably those that concern `about`, and then the latest."""

    def rank(trigger: Effect) -> tuple[bool, int]:
        is_relevant = any(name in about for name in (*trigger.resources, *trigger.nodes))
        return is_relevant, trigger.time

    best = sorted(triggers, key=rank)[-MAX_TRIGGERS:]
    return [trigger for trigger in triggers if trigger in best]


def _find_previous_hosts(episode: Episode, outcome: Outcome) -> list[str]:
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
    if policy in ("ignore", "freeze"):
        return policy
    if ring.waiting:
        return "waiting"
    return "tie_lost" if is_tie else "minority"


def describe_triggers(triggers: Sequence[Effect], lang: str) -> str:
    """Return the last triggers as a statement that can stand alone, such as in a table, or "" if there are none."""
    distinct = dict.fromkeys(describe_trigger(each, lang) for each in _merge_triggers(triggers))
    texts = list(distinct)[-MAX_TRIGGERS:]
    if not texts:
        return ""
    return translate("reaction.trigger", lang, trigger=_join_triggers(texts, lang))


def _join_triggers(texts: Sequence[str], lang: str) -> str:
    """Join the clauses of one or two triggers."""
    if len(texts) == 1:
        return texts[0]
    return translate("reaction.both", lang, first=texts[0], second=texts[1])


@dataclass(frozen=True, slots=True)
class ReactionExplainer:
    """Words the outcomes of the episodes that led to `world`."""

    episodes: Sequence[Episode]
    world: World
    lang: str

    def explain_placement(self, present: Explanation) -> Reaction | None:
        """Explain how a running resource came to be where it is."""
        running = find_running(self.world).get(present.primitive, [])
        if reaction := self._explain_lost_instance(present, running):
            return reaction
        if (placement := self._find_placement(present.primitive, running)) is None:
            return None
        episode, outcome = placement
        is_clone = self._is_clone(outcome)
        if is_clone and episode is not self._find_last_reaction():
            return None  # The instances were placed at different times.
        if not is_clone and len(running) > 1:
            return self._explain_duplicate(episode, outcome, running)
        if present.actual_state or present.hidden_cause or present.symptom:
            return None  # The cluster's reasons matter less than what it does not know.
        # The scheduler places a new resource before its probes show where it cannot run.
        was_premature = outcome.kind == "started" and not present.cause_keys.isdisjoint(_PROBE_FINDINGS)
        if is_clone or (episode is self.episodes[-1] and not was_premature):
            return self.explain_outcome(episode, outcome)
        # The reason of that time may be gone, so the present one follows.
        return self._tell_outcome(episode, outcome, self._describe_stay(present))

    def _explain_lost_instance(self, present: Explanation, running: Sequence[str]) -> Reaction | None:
        """Explain why an instance of a clone was stopped, if that is its latest outcome in the last reaction."""
        name = present.primitive
        if (episode := self._find_last_reaction()) is None:
            return None
        outcome = next((each for each in reversed(episode.outcomes) if each.resource == name), None)
        if outcome is None or outcome.kind != "stopped" or not self._is_clone(outcome):
            return None
        was_running = outcome.node in find_running(episode.before).get(name, ())
        if not was_running or outcome.node in running:
            return None
        causes = [cause for cause in present.causes if outcome.node in cause.nodes] or present.causes
        return self._tell_outcome(episode, outcome, [self._describe_cause(cause) for cause in causes[:1]])

    def _find_placement(self, name: str, running: Sequence[str]) -> tuple[Episode, Outcome] | None:
        """Return the outcome that last placed a primitive and its episode, if the primitive still runs there."""
        for episode in reversed(self.episodes):
            outcome = find_last_placement(episode.outcomes, name)
            if outcome is None:
                continue
            if outcome.node not in running:
                return None
            if outcome.kind == "started" and episode is self._find_last_reaction() and self._is_clone(outcome):
                # That an instance of a clone was restarted needs explaining more than that another one started.
                restarts = [each for each in episode.outcomes if each.kind == "restarted" and each.node in running]
                return episode, find_last_placement(restarts, name) or outcome
            return episode, outcome
        return None

    def _describe_stay(self, present: Explanation) -> list[Clause]:
        """Return the reasons why a resource stays on its node as one clause, or no clause if there are none."""
        reasons = self.list_reasons_to_stay(present)
        if not reasons:
            return []
        return [Clause(self._say("stays", reason=self._join(reasons)), reasons[0].setting)]

    def explain_outcome(self, episode: Episode, outcome: Outcome) -> Reaction:
        """Explain an outcome with the reason that the scheduler had for it."""
        return self._tell_outcome(episode, outcome, self._list_deciders(episode, outcome))

    def explain_loss(self, present: Explanation) -> Reaction | None:
        """Say what took a resource down in the last episode, and what keeps it down."""
        name = present.primitive
        if not self.episodes or find_running(self.world).get(name):
            return None
        episode = self.episodes[-1]
        if not episode.triggers or not find_running(episode.before).get(name):
            return None
        obstacles = self.list_obstacles(present)
        stops = [outcome for outcome in episode.outcomes if (outcome.resource, outcome.kind) == (name, "stopped")]
        if stops:
            return self._tell_outcome(episode, stops[0], obstacles)
        return self.tell(self._say("event.down", resource=name), episode.triggers, obstacles, about=(name,))

    def explain_fencing(self, node: str) -> Reaction | None:
        """Explain why a node was fenced in the cluster's last reaction, if it was."""
        if (episode := self._find_last_reaction()) is None:
            return None
        fencing = next((each for each in reversed(episode.fencings) if each.node == node), None)
        if fencing is None or fencing.request is None:
            return None
        event = self._say("event.fenced", node=node, when=format_time(self.world, fencing.time))
        triggers = [trigger for trigger in episode.triggers if trigger.time <= fencing.request.time]
        return self.tell(event, triggers, self._list_fencing_deciders(episode, fencing, triggers), about=(node,))

    def _list_fencing_deciders(self, episode: Episode, fencing: Fencing, triggers: Sequence[Effect]) -> list[Clause]:
        """Say who or what had a node fenced, if that is known."""
        node = fencing.node
        if any(trigger.kind == "fence_requested" for trigger in triggers):
            return [Clause(self._say("fenced.requested"))]
        if any(reset.node == node for reset in episode.select(records.WatchdogRecord)):
            return [Clause(self._say("takeover.watchdog", node=node))]
        if race := self._describe_race(episode, fencing):
            return [race]
        if reason := describe_fencing_reason(fencing, self.world, self.lang):
            return [Clause(self._say("fenced.reason", node=node, reason=reason), self._name_setting(fencing))]
        return []

    def explain_membership(self, event: str, node: str, kinds: tuple[str, ...]) -> Reaction:
        """Explain the last change of a node's membership or quorum by the triggers with these prefixes."""
        triggers = []
        for episode in reversed(self.episodes):
            changes = [each.time for each in episode.select(records.MembershipRecord) if each.node == node]
            if changes:
                earlier = (trigger for trigger in episode.triggers if trigger.time <= changes[-1])
                triggers = [trigger for trigger in earlier if trigger.kind.startswith(kinds)]
                break
        clauses = self.describe_quorum(node)
        ring = self.world.stacks[node].corosync
        if ring is not None and not ring.quorate:
            mistakes = [cause for other in self.world.nodes for cause in diagnose_link(self.world, node, other)]
            if mistakes:
                clauses.insert(0, self._describe_cause(mistakes[0]))
        return self.tell(event, triggers, clauses, about=(node,))

    def _find_last_reaction(self) -> Episode | None:
        return next((episode for episode in reversed(self.episodes) if episode.has_reacted), None)

    # Sentences

    def tell(
        self,
        event: str,
        triggers: Sequence[Effect],
        clauses: Sequence[Clause],
        about: Sequence[str] = (),
        *,
        is_cause: bool = True,
    ) -> Reaction:
        """Compose the two sentences. Of many triggers, those that concern the names in `about` are kept.

        Without `is_cause`, even a single trigger is only said to have come before the event.
        """
        merged = _merge_triggers(triggers)
        named = _select_triggers(merged, about)
        texts = [describe_trigger(trigger, self.lang) for trigger in named]
        if not texts:
            first = self._say("without_trigger", event=event)
        elif is_cause and len(merged) == 1 and merged[0].kind != "command":
            first = self._say("because", event=event, trigger=texts[0])
        else:  # Which of them was necessary is not known, so only the order is stated.
            first = self._say("after", event=event, trigger=_join_triggers(texts, self.lang))
        clauses = clauses[:MAX_CLAUSES]
        settings = [clause.setting for clause in clauses if clause.setting]
        if any(trigger.kind == "expired" for trigger in named):
            settings.insert(0, "failure-timeout")
        return Reaction(self._capitalize(first), self.format_sentence(clauses), tuple(settings), tuple(triggers))

    def format_sentence(self, clauses: Sequence[Clause]) -> str:
        """Join clauses into a sentence, which is empty if there are none."""
        if not clauses:
            return ""
        return self._capitalize(self._join(clauses)) + translate("sentence.end", self.lang)

    def _tell_outcome(self, episode: Episode, outcome: Outcome, clauses: Sequence[Clause]) -> Reaction:
        when = format_time(self.world, outcome.time)
        event = self._say(f"event.{outcome.kind}", resource=outcome.resource, node=outcome.node, when=when)
        about = (outcome.resource, outcome.node, outcome.origin)
        return self.tell(event, episode.find_triggers(outcome), clauses, about)

    def _say(self, key: str, **fields: object) -> str:
        return translate(f"reaction.{key}", self.lang, **fields)

    def _join(self, clauses: Sequence[Clause]) -> str:
        texts = (_ORIGINAL_WORDING.sub("", clause.text) for clause in clauses)
        return translate("why.separator", self.lang).join(texts)

    def _capitalize(self, text: str) -> str:
        """Capitalize the first word, unless it is the name of a node, resource, or option."""
        word = text.partition(" ")[0].rstrip(",")
        cib = get_current_cib(self.world)
        is_name = word in self.world.machines or (cib is not None and cib.by_id(word) is not None)
        if is_name or not word.isalpha() or self.lang == "ja":
            return text
        return text[0].upper() + text[1:]

    def _describe_cause(self, cause: Cause, *, with_tie: bool = False) -> Clause:
        """Describe a cause briefly, together with the dependency through which it applies."""
        text = cause.describe(self.lang)
        # The totals matter if the other node has a score too, or if the total names a larger term.
        is_plain = cause.fields.get("rival") == "0" and _SCORE.fullmatch(cause.fields["score"])
        if is_plain and has_message(key := f"reaction.cause.{cause.key}"):
            text = translate(key, self.lang, **cause.fields, nodes=format_names(cause.nodes, self.lang))
        texts = [*describe_links([cause], self.lang)[:1], text]
        if cause.links and cause.key in _TIES and not with_tie:  # How a tie placed the other resource is a detail.
            return Clause(texts[0])
        setting = cause.settings[0].name if cause.settings else ""
        return Clause(translate("why.separator", self.lang).join(texts), setting)

    # Deciders

    def list_reasons_to_stay(self, present: Explanation) -> list[Clause]:
        """Return what keeps a running resource on its node. A preference that loses comes with what beats it."""
        causes = [cause for cause in present.causes if cause.key not in _PAST_FAILURES]
        contested = [replace(cause, links=()) for cause in causes[1:2] if cause.key in ("tied", "outweighed")]
        return [self._describe_cause(cause, with_tie=True) for cause in (*causes[:1], *contested)]

    def list_obstacles(self, present: Explanation) -> list[Clause]:
        """Return what keeps a resource down, unless a fault outside the cluster's view explains that better."""
        causes = [cause for cause in present.causes if cause.depth is not CauseDepth.DETAIL]
        if causes and causes[0].key in categories.LACKS_QUORUM:  # This stops a resource whatever else is wrong.
            return [self._describe_cause(causes[0])]
        if present.hidden_cause or present.agent_error or present.mistake:
            return []
        return [self._describe_cause(cause) for cause in causes]

    def _unpack(self, transition: records.TransitionRecord) -> WorkingSet:
        return unpack_cached(transition.cib, to_epoch(self.world, transition.time), self.world.timezone)

    def _is_clone(self, outcome: Outcome) -> bool:
        leaves = resolve_primitives(self._unpack(outcome.decision), outcome.resource)
        return any(leaf.in_clone or leaf.bundle for leaf in leaves)

    def _list_deciders(self, episode: Episode, outcome: Outcome) -> list[Clause]:
        """Return what decided an outcome: an event of the episode or, failing that, the scheduler's reason."""
        if outcome.kind == "restarted" and (recovery := self._describe_recovery(episode, outcome)):
            return [recovery]
        if outcome.kind in ("started", "moved") and (obstacle := self._describe_former_obstacle(episode, outcome)):
            return [obstacle]
        if outcome.kind == "started" and self._is_clone(outcome):
            return [Clause(self._say("clone", resource=outcome.resource))]
        hosts = _find_previous_hosts(episode, outcome)
        for fencing in episode.fencings:
            if fencing.node in hosts and outcome.decision.time <= fencing.time <= outcome.time:
                return [self._describe_takeover(episode, fencing)]
        if outcome.kind == "promoted":
            return [Clause(self._say("promotion", node=outcome.node))]
        now, zone = to_epoch(self.world, outcome.decision.time), get_timezone(self.world.timezone)
        then = explain_resource(outcome.decision.cib, now, outcome.resource, lang=self.lang, zone=zone)
        if then.situation.startswith("restarts"):
            return [Clause(then.fields["reason"])]
        if then.is_problem or outcome.kind == "restarted":
            return []
        return self._list_placement_deciders(episode, outcome, then, hosts)

    def _list_placement_deciders(
        self, episode: Episode, outcome: Outcome, then: Explanation, hosts: Sequence[str]
    ) -> list[Clause]:
        """Say why a resource went to its node. `then` explains that decision, and `hosts` are its previous nodes."""
        cause = _find_main_cause(then, hosts)
        if cause and not is_current(cause, self.world):
            return []
        choice = self._describe_choice(episode, outcome, then, cause)
        for host in hosts:
            if is_outside_partition(outcome.decision.cib, host):
                return self._list_takeover_deciders(outcome, host, choice)
        has_gained_quorum = any(trigger.kind == "quorum.gained" for trigger in episode.triggers)
        if has_gained_quorum or not self._unpack(outcome.decision).quorate:
            return self.describe_quorum(outcome.node)
        if not choice and then.cause_keys & _NODE_STATES:
            return self._describe_only_node(episode, outcome, then)
        if then.situation == "moves" and cause and self._lacked_stickiness(outcome, cause):
            choice.append(Clause(self._say("no_stickiness", node=outcome.origin), "resource-stickiness"))
        return choice

    def _describe_choice(
        self, episode: Episode, outcome: Outcome, then: Explanation, cause: Cause | None
    ) -> list[Clause]:
        """Name a failed start on another node that the scheduler's causes omit, or else the main cause."""
        tried = _find_last_failed_start(episode, outcome)
        if tried and tried != outcome.node and then.cause_keys.isdisjoint(categories.CANNOT_START):
            return [Clause(self._say("tried", resource=outcome.resource, node=tried))]
        return [self._describe_cause(cause)] if cause else []

    def _describe_only_node(self, episode: Episode, outcome: Outcome, then: Explanation) -> list[Clause]:
        """Say that one node was left, after the state of another one that the triggers do not mention."""
        only_node = Clause(self._say("only_node", node=outcome.node))
        departed = {node for each in episode.triggers if each.kind.startswith(_DEPARTURES) for node in each.nodes}
        for cause in then.causes:
            if cause.key in _NODE_STATES and departed.isdisjoint(cause.nodes):
                return [self._describe_cause(cause), only_node]
        return [only_node]

    def _describe_former_obstacle(self, episode: Episode, outcome: Outcome) -> Clause | None:
        """Name the failure or the ban that had kept a resource off its node, if the only trigger has removed one."""
        triggers, cib = episode.find_triggers(outcome), get_current_cib(episode.before)
        if cib is None or len(triggers) != 1 or triggers[0].kind not in ("cleanup", "cleared", "ban_removed"):
            return None
        if cib.by_id(outcome.resource) is None:
            return None
        now, zone = int(episode.before.now), get_timezone(self.world.timezone)
        for cause in explain_resource(cib, now, outcome.resource, lang=self.lang, zone=zone).causes:
            if outcome.node in cause.nodes and cause.key in (*categories.FAILURE_BAN, "cli-ban"):
                obstacle = self._describe_cause(replace(cause, nodes=(outcome.node,)))
                return Clause(self._say("former_obstacle", obstacle=obstacle.text), obstacle.setting)
        return None

    def _lacked_stickiness(self, outcome: Outcome, cause: Cause) -> bool:
        """Return whether a resource without stickiness moved for a mere preference."""
        is_preference = cause.depth is CauseDepth.DETAIL or cause.key == "preferred"
        is_forced = bool(cause.links) or cause.fields.get("score") == "INFINITY"
        leaves = resolve_primitives(self._unpack(outcome.decision), outcome.resource)
        is_sticky = any(member.stickiness for leaf in leaves for member in leaf.top.leaves())
        return is_preference and not is_forced and not is_sticky

    def _describe_recovery(self, episode: Episode, outcome: Outcome) -> Clause | None:
        """Say why a failed resource could restart on its node."""

        def is_own(record: records.MonitorFailureRecord | records.FailCountRecord) -> bool:
            return record.resource.partition(":")[0] == outcome.resource and record.node == outcome.node

        failures = [each for each in episode.select(records.MonitorFailureRecord) if is_own(each)]
        counts = [each for each in episode.select(records.FailCountRecord) if is_own(each) and each.cause == "failure"]
        leaves = resolve_primitives(self._unpack(outcome.decision), outcome.resource)
        if not (failures and counts and leaves):
            return None
        fail_count = counts[-1].value
        threshold = leaves[0].migration_threshold or INFINITY
        if fail_count >= threshold:
            return None
        key = "recovered" if threshold < INFINITY else "recovered.no_threshold"
        text = self._say(key, seconds=f"{failures[-1].interval / 1000:g}", failures=fail_count, limit=threshold)
        return Clause(text, "migration-threshold")

    def _describe_takeover(self, episode: Episode, fencing: Fencing) -> Clause:
        """Say how the previous node of a resource was fenced."""
        if race := self._describe_race(episode, fencing):
            return race
        if any(reset.node == fencing.node for reset in episode.select(records.WatchdogRecord)):
            return Clause(self._say("takeover.watchdog", node=fencing.node))
        reason = describe_fencing_reason(fencing, self.world, self.lang)
        is_requested = any(trigger.kind == "fence_requested" for trigger in episode.triggers)
        key = "takeover.fenced" if reason and not is_requested else "takeover.confirmed"
        return Clause(self._say(key, node=fencing.node, reason=reason), self._name_setting(fencing))

    def _name_setting(self, fencing: Fencing) -> str:
        """Return the option that called for a fencing."""
        failures = self._unpack(fencing.decision).failures if fencing.decision else []
        is_policy = any(each.node.name == fencing.node and each.on_fail is OnFail.FENCE for each in failures)
        return "on-fail" if is_policy else "stonith-enabled"

    def _describe_race(self, episode: Episode, fencing: Fencing) -> Clause | None:
        """Say who won, if two nodes tried to fence each other."""
        won, lost = fencing.request, fencing.rival
        if won is None or won.asker == fencing.node:
            return None
        names = {"node": fencing.node, "other": won.asker}
        completed = [(each.request.asker, each.node) for each in episode.fencings if each.request]
        if (fencing.node, won.asker) in completed:
            return Clause(self._say("fenced.both", **names), "no-quorum-policy")
        if lost is None:
            return None
        winner_delays, loser_delays = Counter(dict(won.delays)), Counter(dict(lost.delays))
        waited_longer = loser_delays.total() > winner_delays.total()
        # A delay that ended before the winner's did not hold the loser back.
        ended_later = lost.time + loser_delays.total() > won.time + winner_delays.total()
        if waited_longer and ended_later:
            option, delay_ms = (loser_delays - winner_delays).most_common(1)[0]
            return Clause(self._say("fenced.delayed", **names, option=option, seconds=f"{delay_ms / 1000:g}"), option)
        if not won.delays and not lost.delays:
            return Clause(self._say("fenced.race.no_delay", **names))
        return Clause(self._say("fenced.race", **names))

    def _list_takeover_deciders(self, outcome: Outcome, lost: str, choice: list[Clause]) -> list[Clause]:
        """Say what allowed a takeover from a node that was not fenced."""
        options = self._unpack(outcome.decision).options
        clauses = []
        ring = self.world.stacks[outcome.node].corosync
        if ring is not None and lost not in ring.members:
            is_partitioned = self.world.machines[lost].on and self.world.stacks[lost].corosync is not None
            has_majority = 2 * ring.total > ring.expected and not ring.has_device_vote
            is_irrelevant = ring.quorate and options.no_quorum_policy == "ignore"
            if (is_partitioned or not has_majority) and not is_irrelevant:
                clauses += self.describe_quorum(outcome.node)
        if not choice and not options.fencing_enabled:
            text = self._say("takeover.unfenced", resource=outcome.resource, node=lost)
            clauses.append(Clause(text, "stonith-enabled"))
        return clauses + choice

    def _explain_duplicate(self, episode: Episode, outcome: Outcome, running: Sequence[str]) -> Reaction | None:
        """Explain a split brain: why the old node has kept its copy, and why nothing has stopped it."""
        old = next(node for node in running if node != outcome.node)
        options = self._unpack(outcome.decision).options
        ring = self.world.stacks[old].corosync
        nodes = format_names(running, self.lang)
        if any(fencing.node == old and fencing.request is None for fencing in episode.fencings):
            text = self._say("split_brain.confirmed", node=old, resource=outcome.resource, nodes=nodes)
            return self._tell_outcome(episode, outcome, [Clause(text)])
        is_frozen = "corosync" in self.world.stacks[old].frozen  # It still has the members and votes of the past.
        if options.fencing_enabled or ring is None or (outcome.node in ring.members and not is_frozen):
            return None
        text = self._say("split_brain", node=old, resource=outcome.resource, nodes=nodes)
        clauses = [Clause(text, "stonith-enabled")]
        if is_frozen or (ring.quorate and options.no_quorum_policy == "ignore"):
            return self._tell_outcome(episode, outcome, clauses)  # Quorum would not have stopped it either way.
        return self._tell_outcome(episode, outcome, [*clauses, *self.describe_quorum(old)])

    def describe_quorum(self, node: str) -> list[Clause]:
        """Count the present votes of a node's partition, and name the rule that decides its quorum (votequorum(5))."""
        ring, cib = self.world.stacks[node].corosync, get_current_cib(self.world)
        if ring is None or not ring.expected or cib is None:
            return []
        policy = unpack_cached(cib, int(self.world.now), self.world.timezone).options.no_quorum_policy
        key = _name_quorum_rule(ring, policy)
        text = self._say(f"votes.{key}", node=node, total=ring.total, expected=ring.expected, needed=ring.quorum)
        return [Clause(text, "" if ring.quorate else "no-quorum-policy")]
