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
_SILENCES: Final = ("fault.power-off", "fault.crash", "fault.unplug", "fault.cut", "interface.down", "frozen.corosync")
"""The prefixes of the triggers that the other nodes notice only when Corosync's token times out."""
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
        reaction = explainer.explain_fencing(explanation.subject, is_present=explanation.is_problem)
        if reaction:
            # The reaction already tells when and why the node was fenced.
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
    what = format_names(trigger.resources, lang)
    node = format_names(trigger.nodes, lang)
    count = len(trigger.resources or trigger.nodes)
    clause = translate(f"caption.{trigger.kind}", lang, **{"what": what, "node": node, "count": count, **fields})
    return clause.replace("|", "")


def is_current(cause: Cause, world: World) -> bool:
    """Return whether a cause still holds. A ping attribute keeps its value until the next monitor operation."""
    if cause.key != "unreachable":
        return True
    hosts = cause.fields["hosts"].split()
    wired_nodes = [node for node in cause.nodes if hosts and world.machines[node].addresses]
    reconnected = (node for node in wired_nodes if all(world.network.is_host_reachable(node, host) for host in hosts))
    return next(reconnected, None) is None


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
    # The partition has no quorum. A policy that lets resources run anyway matters more than the reason.
    if policy in ("ignore", "freeze"):
        return policy
    if ring.is_quorum_withheld:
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
        """Explain how a running resource came to be where it is, or return None if the episodes do not tell.

        In order of precedence, the reaction is about a clone instance that has just been stopped, a second copy of a
        resource that must run once, or the outcome that last placed the resource.
        """
        running = find_running(self.world).get(present.primitive, [])
        if reaction := self._explain_lost_instance(present, running):
            return reaction
        if (placement := self._find_placement(present.primitive, running)) is None:
            return None
        episode, outcome = placement
        is_clone = self._is_clone(outcome)
        if is_clone and episode is not self._find_last_reaction():
            return None  # The instances were placed at different times.
        runs_twice = not is_clone and len(running) > 1
        if runs_twice:
            return self._explain_duplicate(episode, outcome, running)
        if present.actual_state or present.hidden_cause or present.symptom:
            return None  # The cluster's reasons matter less than what it does not know.
        return self._explain_with_best_reason(present, episode, outcome, is_clone=is_clone)

    def _explain_with_best_reason(
        self, present: Explanation, episode: Episode, outcome: Outcome, *, is_clone: bool
    ) -> Reaction:
        """Explain a placement with the scheduler's reason of that time or, if it may be outdated, the present one."""
        # The scheduler places a new resource before its probes show where it cannot run.
        was_premature = outcome.kind == "started" and not present.cause_keys.isdisjoint(_PROBE_FINDINGS)
        is_up_to_date = episode is self.episodes[-1] and not was_premature
        if is_clone or is_up_to_date:
            return self.explain_outcome(episode, outcome)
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
            return None  # No instance was lost, or it is back.
        causes_on_node = [cause for cause in present.causes if outcome.node in cause.nodes]
        causes = causes_on_node or present.causes
        clauses = [self._describe_cause(cause) for cause in causes[:1]]
        return self._tell_outcome(episode, outcome, clauses)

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
            return None  # No trigger is known, or the resource was already down.
        obstacles = self.list_obstacles(present)
        stops = [outcome for outcome in episode.outcomes if (outcome.resource, outcome.kind) == (name, "stopped")]
        if stops:
            return self._tell_outcome(episode, stops[0], obstacles)
        # It went down without a stop by the cluster.
        return self.tell(self._say("event.down", resource=name), episode.triggers, obstacles, about=(name,))

    def explain_fencing(self, node: str, *, is_present: bool = False) -> Reaction | None:
        """Explain a node's last fencing, or return None if it was never fenced.

        With `is_present`, the fencing must be why the node is missing now, so the node must not have rejoined since.
        """
        fencings = [(episode, each) for episode in self.episodes for each in episode.fencings if each.node == node]
        if not fencings:
            return None
        episode, fencing = fencings[-1]
        if fencing.request is None:
            return None  # An administrator only declared the node to be off.
        memberships = (record for each in self.episodes for record in each.select(records.MembershipRecord))
        if is_present and any(record.node == node and record.time > fencing.time for record in memberships):
            return None
        event = self._say("event.fenced", node=node, when=format_time(self.world, fencing.time))
        triggers = [trigger for trigger in episode.triggers if trigger.time <= fencing.request.time]
        reason = describe_fencing_reason(fencing, self.world, self.lang)
        failures = self._unpack(fencing.decision).failures if fencing.decision else []
        if reason and any(each.node.name == node and each.on_fail is OnFail.FENCE for each in failures):
            # The trigger, such as a standby, would not have led to fencing without the failed operation.
            first = self._say("because", event=event, trigger=self._join([Clause(reason)]))
            decider = self.format_sentence([Clause(self._say("fenced.necessary", node=node))])
            return Reaction(first, decider, (self._name_setting(fencing),), tuple(triggers))
        return self.tell(event, triggers, self._list_fencing_deciders(episode, fencing, triggers), about=(node,))

    def _list_fencing_deciders(self, episode: Episode, fencing: Fencing, triggers: Sequence[Effect]) -> list[Clause]:
        """Say who or what had a node fenced, if that is known.

        The first that applies is named: a user's request, the watchdog, the token timeout and a fence race, or
        the scheduler's reason.
        """
        node = fencing.node
        if any(trigger.kind == "fence_requested" for trigger in triggers):
            return [Clause(self._say("fenced.requested"))]
        if any(reset.node == node for reset in episode.select(records.WatchdogRecord)):
            return [Clause(self._say("takeover.watchdog", node=node))]
        race = self._describe_race(episode, fencing)
        ring = episode.before.stacks[node].corosync if node in episode.before.stacks else None
        if ring is not None and triggers and all(trigger.kind.startswith(_SILENCES) for trigger in triggers):
            silence = Clause(self._say("fenced.silent", node=node, seconds=f"{ring.conf.token / 1000:g}"))
            return [silence, race or Clause(self._say("fenced.necessary", node=node), "stonith-enabled")]
        if race:
            return [race]
        if reason := describe_fencing_reason(fencing, self.world, self.lang):
            return [Clause(self._say("fenced.reason", node=node, reason=reason), self._name_setting(fencing))]
        return []

    def explain_membership(self, event: str, node: str, kinds: tuple[str, ...]) -> Reaction:
        """Explain the last change of a node's membership or quorum.

        `event` is the clause that states the change. Only the triggers whose kind starts with one of `kinds` are named.
        """
        # Take the triggers that preceded the last change.
        triggers = []
        for episode in reversed(self.episodes):
            change_times = [each.time for each in episode.select(records.MembershipRecord) if each.node == node]
            if change_times:
                earlier = (trigger for trigger in episode.triggers if trigger.time <= change_times[-1])
                triggers = [trigger for trigger in earlier if trigger.kind.startswith(kinds)]
                break
        clauses = self.describe_quorum(node)
        # If quorum is missing, a faulty link to another node comes before the count of votes.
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
        """Describe a cause briefly, together with the dependency through which it applies.

        If a tie placed the resource on which this one depends, the tie is only mentioned `with_tie`.
        """
        text = cause.describe(self.lang)
        # The totals matter if the other node has a score too, or if the total names a larger term.
        can_omit_totals = cause.fields.get("rival") == "0" and _SCORE.fullmatch(cause.fields["score"])
        if can_omit_totals and has_message(key := f"reaction.cause.{cause.key}"):
            text = translate(key, self.lang, **cause.fields, nodes=format_names(cause.nodes, self.lang))
        first_link = describe_links([cause], self.lang)[:1]
        texts = [*first_link, text]
        if cause.links and cause.key in _TIES and not with_tie:  # How a tie placed the other resource is a detail.
            return Clause(texts[0])
        setting = cause.settings[0].name if cause.settings else ""
        return Clause(translate("why.separator", self.lang).join(texts), setting)

    # Deciders

    def list_reasons_to_stay(self, present: Explanation) -> list[Clause]:
        """Return what keeps a running resource on its node. A preference that loses comes with what beats it."""
        causes = [cause for cause in present.causes if cause.key not in _PAST_FAILURES]
        reasons = causes[:1]
        if len(causes) > 1 and causes[1].key in ("tied", "outweighed"):
            reasons.append(replace(causes[1], links=()))
        return [self._describe_cause(cause, with_tie=True) for cause in reasons]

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
        """Return what decided an outcome: an event of the episode or, failing that, the scheduler's reason.

        Events come first because they are more specific than scores. The first of these that applies is named: a
        recovery in place, a removed obstacle, a new clone instance, the fencing of the previous node, and a promotion.
        """
        # A monitor found a failure, and the fail count allowed a restart on the same node.
        if outcome.kind == "restarted" and (recovery := self._describe_recovery(episode, outcome)):
            return [recovery]
        # A cleanup or a lifted ban has opened the node again.
        if outcome.kind in ("started", "moved") and (obstacle := self._describe_former_obstacle(episode, outcome)):
            return [obstacle]
        if outcome.kind == "started" and self._is_clone(outcome):
            return [Clause(self._say("clone", resource=outcome.resource))]
        # The resource had to wait until its previous node was fenced.
        hosts = _find_previous_hosts(episode, outcome)
        for fencing in episode.fencings:
            if fencing.node in hosts and outcome.decision.time <= fencing.time <= outcome.time:
                return [self._describe_takeover(episode, fencing)]
        if outcome.kind == "promoted":
            return [Clause(self._say("promotion", node=outcome.node))]
        return self._list_scheduler_deciders(episode, outcome, hosts)

    def _list_scheduler_deciders(self, episode: Episode, outcome: Outcome, hosts: Sequence[str]) -> list[Clause]:
        """Return the reason that the scheduler had when it planned an outcome. `hosts` are the previous nodes."""
        decided = to_epoch(self.world, outcome.decision.time)
        zone = get_timezone(self.world.timezone)
        then = explain_resource(outcome.decision.cib, decided, outcome.resource, lang=self.lang, zone=zone)
        if then.situation.startswith("restarts"):
            return [Clause(then.fields["reason"])]
        if then.is_problem or outcome.kind == "restarted":
            return []  # The reasons for a placement would not explain this outcome.
        return self._list_placement_deciders(episode, outcome, then, hosts)

    def _list_placement_deciders(
        self, episode: Episode, outcome: Outcome, then: Explanation, hosts: Sequence[str]
    ) -> list[Clause]:
        """Say why a resource went to its node. `then` explains that decision, and `hosts` are its previous nodes."""
        cause = _find_main_cause(then, hosts)
        if cause and not is_current(cause, self.world):
            return []  # The cause no longer holds.
        choice = self._describe_choice(episode, outcome, then, cause)
        # A takeover from a node that has left the partition.
        for host in hosts:
            if is_outside_partition(outcome.decision.cib, host):
                return self._list_takeover_deciders(outcome, host, choice)
        # Quorum decided if it has just been gained, or if the cluster acted without it.
        has_gained_quorum = any(trigger.kind == "quorum.gained" for trigger in episode.triggers)
        was_quorate = self._unpack(outcome.decision).quorate
        if has_gained_quorum or not was_quorate:
            ring = self.world.stacks[outcome.node].corosync
            if ring is None or ring.quorate != was_quorate:
                return []  # The present votes would contradict those of the decision.
            return self.describe_quorum(outcome.node)
        # There was nothing to choose, because the other nodes were unavailable.
        if not choice and then.cause_keys & _NODE_STATES:
            return self._describe_only_node(episode, outcome, then)
        # An ordinary choice by scores, which stickiness could have prevented if it was a move.
        if then.situation == "moves" and cause and self._lacked_stickiness(outcome, cause):
            choice.append(Clause(self._say("no_stickiness", node=outcome.origin), "resource-stickiness"))
        return choice

    def _describe_choice(
        self, episode: Episode, outcome: Outcome, then: Explanation, cause: Cause | None
    ) -> list[Clause]:
        """Name a failed start on another node that the scheduler's causes omit, or else the main cause."""
        failed_node = _find_last_failed_start(episode, outcome)
        if failed_node and failed_node != outcome.node and then.cause_keys.isdisjoint(categories.CANNOT_START):
            return [Clause(self._say("tried", resource=outcome.resource, node=failed_node))]
        return [self._describe_cause(cause)] if cause else []

    def _describe_only_node(self, episode: Episode, outcome: Outcome, then: Explanation) -> list[Clause]:
        """Say that one node was left, after the state of another one that the triggers do not mention."""
        only_node = Clause(self._say("only_node", node=outcome.node))
        departures = [trigger for trigger in episode.triggers if trigger.kind.startswith(_DEPARTURES)]
        departed = {node for trigger in departures for node in trigger.nodes}
        for cause in then.causes:
            if cause.key in _NODE_STATES and departed.isdisjoint(cause.nodes):
                return [self._describe_cause(cause), only_node]
        return [only_node]

    def _describe_former_obstacle(self, episode: Episode, outcome: Outcome) -> Clause | None:
        """Name the failure or the ban that had kept a resource off its node, if the only trigger has removed one."""
        triggers = episode.find_triggers(outcome)
        cib = get_current_cib(episode.before)
        if cib is None or len(triggers) != 1 or triggers[0].kind not in ("cleanup", "cleared", "ban_removed"):
            return None
        if cib.by_id(outcome.resource) is None:
            return None  # The resource did not exist yet.
        now, zone = int(episode.before.now), get_timezone(self.world.timezone)
        before_trigger = explain_resource(cib, now, outcome.resource, lang=self.lang, zone=zone)
        for cause in before_trigger.causes:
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
        threshold = leaves[0].migration_threshold or INFINITY  # 0 means no limit.
        if fail_count >= threshold:
            return None
        key = "recovered" if threshold < INFINITY else "recovered.no_threshold"
        text = self._say(key, seconds=f"{failures[-1].interval / 1000:g}", failures=fail_count, limit=threshold)
        return Clause(text, "migration-threshold")

    def _describe_takeover(self, episode: Episode, fencing: Fencing) -> Clause:
        """Say how the previous node of a resource was fenced: in a race, by its watchdog, or by a plain request."""
        if race := self._describe_race(episode, fencing):
            return race
        if any(reset.node == fencing.node for reset in episode.select(records.WatchdogRecord)):
            return Clause(self._say("takeover.watchdog", node=fencing.node))
        # The scheduler's reason is only given if no user asked for the fencing.
        reason = describe_fencing_reason(fencing, self.world, self.lang)
        is_requested = any(trigger.kind == "fence_requested" for trigger in episode.triggers)
        key = "takeover.fenced" if reason and not is_requested else "takeover.confirmed"
        return Clause(self._say(key, node=fencing.node, reason=reason), self._name_setting(fencing))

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
            return Clause(self._say("fenced.both", **names), "no-quorum-policy")
        if loser is None:
            return None  # The fenced node made no request, so there was no race.
        # The milliseconds that each option added to a request.
        winner_delays, loser_delays = Counter(dict(winner.delays)), Counter(dict(loser.delays))
        waited_longer = loser_delays.total() > winner_delays.total()
        # A delay that ended before the winner's did not hold the loser back.
        ended_later = loser.time + loser_delays.total() > winner.time + winner_delays.total()
        if waited_longer and ended_later:
            extra_delays = loser_delays - winner_delays
            option, delay_ms = extra_delays.most_common(1)[0]
            text = self._say("fenced.delayed", **names, option=option, seconds=f"{delay_ms / 1000:g}")
            return Clause(text, option)
        if not winner.delays and not loser.delays:
            return Clause(self._say("fenced.race.no_delay", **names))
        return Clause(self._say("fenced.race", **names))

    def _list_takeover_deciders(self, outcome: Outcome, lost: str, choice: list[Clause]) -> list[Clause]:
        """Say what allowed a takeover from the node `lost`, which was not fenced.

        The clauses are about quorum, and then either `choice`, the reason for the new node, or disabled fencing.
        """
        options = self._unpack(outcome.decision).options
        clauses = []
        ring = self.world.stacks[outcome.node].corosync
        if ring is not None and lost not in ring.members:
            # Quorum needs explaining if the lost node lives on, or if the rest has no plain majority.
            is_partitioned = self.world.machines[lost].on and self.world.stacks[lost].corosync is not None
            has_majority = 2 * ring.total > ring.expected and not ring.has_device_vote
            is_quorum_irrelevant = ring.quorate and options.no_quorum_policy == "ignore"
            if (is_partitioned or not has_majority) and not is_quorum_irrelevant:
                clauses += self.describe_quorum(outcome.node)
        if not choice and not options.fencing_enabled:
            text = self._say("takeover.unfenced", resource=outcome.resource, node=lost)
            clauses.append(Clause(text, "stonith-enabled"))
        return clauses + choice

    def _explain_duplicate(self, episode: Episode, outcome: Outcome, running: Sequence[str]) -> Reaction | None:
        """Explain a split brain: why the old node has kept its copy, and why nothing has stopped it."""
        old_node = next(node for node in running if node != outcome.node)
        options = self._unpack(outcome.decision).options
        ring = self.world.stacks[old_node].corosync
        nodes = format_names(running, self.lang)
        was_declared_off = any(fencing.node == old_node and fencing.request is None for fencing in episode.fencings)
        if was_declared_off:
            text = self._say("split_brain.confirmed", node=old_node, resource=outcome.resource, nodes=nodes)
            return self._tell_outcome(episode, outcome, [Clause(text)])
        is_frozen = "corosync" in self.world.stacks[old_node].frozen  # It still has the members and votes of the past.
        # The only other case to explain is a node that is cut off while fencing is disabled.
        if options.fencing_enabled or ring is None or (outcome.node in ring.members and not is_frozen):
            return None
        text = self._say("split_brain", node=old_node, resource=outcome.resource, nodes=nodes)
        clauses = [Clause(text, "stonith-enabled")]
        if is_frozen or (ring.quorate and options.no_quorum_policy == "ignore"):
            return self._tell_outcome(episode, outcome, clauses)  # Quorum would not have stopped it either way.
        return self._tell_outcome(episode, outcome, [*clauses, *self.describe_quorum(old_node)])

    def describe_quorum(self, node: str) -> list[Clause]:
        """Count the present votes of a node's partition, and name the rule that decides its quorum (votequorum(5))."""
        ring, cib = self.world.stacks[node].corosync, get_current_cib(self.world)
        if ring is None or not ring.expected or cib is None:
            return []
        policy = unpack_cached(cib, int(self.world.now), self.world.timezone).options.no_quorum_policy
        key = _name_quorum_rule(ring, policy)
        text = self._say(f"votes.{key}", node=node, total=ring.total, expected=ring.expected, needed=ring.quorum)
        return [Clause(text, "" if ring.quorate else "no-quorum-policy")]
