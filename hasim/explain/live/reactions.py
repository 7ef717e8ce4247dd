"""The cluster's reaction in an episode, as two sentences: what set it off, and what decided how it ended.

The episode names the trigger and the transition. The scheduler's explanation of that transition names the decider.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import Final, NamedTuple

from hasim.core.cib.score import INFINITY
from hasim.core.roles import OnFail
from hasim.core.scheduler.working_set import WorkingSet
from hasim.explain import categories
from hasim.explain.cause import Cause, CauseDepth, format_names
from hasim.explain.causes.membership import diagnose_link
from hasim.explain.causes.resource import ResourceExplainer, explain_resource
from hasim.explain.explanation import Explanation, Reaction, describe_links
from hasim.explain.live.history import describe_fencing_reason, find_last_placement, format_time, to_epoch
from hasim.explain.remedies.cib_edits import set_meta_attribute
from hasim.explain.runtime_facts import NO_FACTS
from hasim.explain.scheduling.transition_prediction import TransitionPrediction, resolve_primitives
from hasim.explain.scheduling.what_if import CibEdit, WhatIfScheduler
from hasim.i18n import has_message, translate
from hasim.replay.history.effects import Effect
from hasim.replay.history.episodes import KILLS, NODE_LOSSES, Episode, Fencing, Outcome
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
_LINK_LOSSES: Final = ("fault.unplug", "fault.cut", "interface.down", "contact_lost", "command")
_RELEASES: Final = ("cleanup", "cleared", "ban_removed", "role.started")
"""The triggers that remove an obstacle."""
_RETURNS: Final = ("node.standby.off", "fault.power-on", "fault.heal", "fault.plug", "software.started", "cleanup")
"""The prefixes of the triggers that can make a node eligible again."""
_HIGH_SCORE: Final = str(INFINITY // 10)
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
    """A part of the second sentence, the Pacemaker option that it is about, and the ids that it rests on."""

    text: str
    setting: str = ""
    elements: tuple[str, ...] = ()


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


def _select_instance_outcome(outcomes: Sequence[Outcome], ran: Sequence[str], running: Sequence[str]) -> Outcome | None:
    """Return the outcome of a clone that most needs explaining. It was on the nodes `ran`, and is now on `running`."""
    lost = [each for each in outcomes if each.kind == "stopped" and each.node in ran and each.node not in running]
    placed = [each for each in outcomes if each.kind not in ("stopped", "demoted") and each.node in running]
    for kinds in (("promoted",), ("stopped",), ("restarted",), ("started", "moved")):
        if matching := [each for each in (*lost, *placed) if each.kind in kinds]:
            return matching[-1]
    return None


def _was_active(episode: Episode, name: str) -> bool:
    """Return whether a primitive ran at the beginning of an episode, or the cluster tried to start it."""
    starts = (each for each in episode.select(records.OperationStartRecord) if each.operation == "start")
    was_started = any(each.resource.partition(":")[0] == name for each in starts)
    return was_started or bool(find_running(episode.before).get(name))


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

        The reason is that of the decision. The present matters only if that reason is gone or has been challenged.
        """
        running = find_running(self.world).get(present.primitive, [])
        if (placement := self._find_placement(present.primitive, running)) is None:
            return None
        episode, outcome = placement
        is_clone = self._is_clone(outcome)
        if not is_clone and len(running) > 1:
            return self._explain_duplicate(episode, outcome, running)
        if outcome.kind != "stopped" and (present.actual_state or present.hidden_cause or present.symptom):
            return None  # The cluster's reasons matter less than what it does not know.
        clauses = self._list_deciders(episode, outcome)
        changed = self._find_changed_constraint(outcome, clauses)
        if is_clone:
            return None if changed else self._tell_outcome(episode, outcome, clauses)
        if reasons := self._list_later_reasons(present, episode, outcome):
            # A failure that drove the resource away still explains the move after it has been cleaned up.
            past = [clause for clause in clauses if clause.setting == "migration-threshold" and outcome.origin]
            stay = self._say("stays", node=outcome.node, reason=self._join(reasons))
            clauses = [*past[:1], Clause(stay, reasons[0].setting)]
        elif changed:
            clauses = [Clause(self._say("outdated", id=changed, resource=outcome.resource))]
        return self._tell_outcome(episode, outcome, clauses)

    def _list_later_reasons(self, present: Explanation, episode: Episode, outcome: Outcome) -> list[Clause]:
        """Say why a resource stays although it prefers another node, or although its previous node is back."""
        # The scheduler places a new resource before its probes show where it cannot run.
        was_premature = outcome.kind == "started" and not present.cause_keys.isdisjoint(_PROBE_FINDINGS)
        is_held_back = "sticky" in present.cause_keys and present.cause_keys & {"outweighed", "tied"}
        if was_premature or (is_held_back and outcome.kind != "restarted"):
            return self.list_reasons_to_stay(present)
        later = (each for past in self.episodes for each in past.triggers if each.time > outcome.time)
        returned = {node for each in later if each.kind.startswith(_RETURNS) for node in each.nodes}
        for host in _find_previous_hosts(episode, outcome):
            for cause in present.causes:
                if host in returned and host in cause.nodes and cause.key in {"sticky", *categories.EQUAL_SCORES}:
                    return [self._describe_cause(replace(cause, nodes=(host,)))]
        return []

    def _find_placement(self, name: str, running: Sequence[str]) -> tuple[Episode, Outcome] | None:
        """Return the outcome that left a primitive on the nodes `running`, and its episode."""
        for episode in reversed(self.episodes):
            ran = find_running(episode.before).get(name, [])
            outcomes = [each for each in episode.outcomes if each.resource == name]
            if outcomes and self._is_clone(outcomes[-1]):
                outcome = _select_instance_outcome(outcomes, ran, running)
            else:
                outcome = find_last_placement(outcomes, name)
            if outcome:
                return (episode, outcome) if outcome.kind == "stopped" or outcome.node in running else None
            if len(ran) > len(running) and not outcomes:
                return None  # An instance was lost with its node, which no earlier outcome explains.
        return None

    def _find_changed_constraint(self, outcome: Outcome, clauses: Sequence[Clause]) -> str:
        """Return a constraint that decided an outcome and has since been changed or removed, or ""."""
        cib = get_current_cib(self.world)
        ids = {name for clause in clauses for name in clause.elements}
        constraints = (each for each in outcome.decision.cib.constraints.children if each.id in ids)
        return next((each.id for each in constraints if cib and cib.by_id(each.id) != each), "")

    def explain_outcome(self, episode: Episode, outcome: Outcome) -> Reaction:
        """Explain an outcome with the reason that the scheduler had for it."""
        return self._tell_outcome(episode, outcome, self._list_deciders(episode, outcome))

    def explain_loss(self, present: Explanation) -> Reaction | None:
        """Say what took a resource down, and what keeps it down."""
        name = present.primitive
        episode = next((each for each in reversed(self.episodes) if _was_active(each, name)), None)
        if episode is None or not episode.triggers or find_running(self.world).get(name):
            return None
        if not find_running(episode.before).get(name):
            return None  # It was already down, and an attempt to start it has failed.
        obstacles = self.list_obstacles(present)
        stops = [outcome for outcome in episode.outcomes if (outcome.resource, outcome.kind) == (name, "stopped")]
        if stops:
            return self._tell_outcome(episode, stops[0], obstacles)
        # It went down without a stop by the cluster. An episode that is stuck also collects the later actions.
        faults = [trigger for trigger in episode.triggers if trigger.kind.startswith((*KILLS, *NODE_LOSSES))]
        return self.tell(self._say("event.down", resource=name), faults or episode.triggers, obstacles, about=(name,))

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
        follows_silence = triggers and all(trigger.kind.startswith(_SILENCES) for trigger in triggers)
        # A node that fences itself for lack of quorum has not been silent.
        was_lost = fencing.decision is not None and is_outside_partition(fencing.decision.cib, node)
        if ring is not None and follows_silence and was_lost:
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
        triggers = episode.find_triggers(outcome)
        lost = {node for trigger in triggers if trigger.kind.startswith(NODE_LOSSES) for node in trigger.nodes}
        # A move away from a healthy node must not read as a failover from the lost one.
        key = "moved.from" if outcome.origin and lost and outcome.origin not in lost else outcome.kind
        fields = {"resource": outcome.resource, "node": outcome.node, "origin": outcome.origin, "when": when}
        about = (outcome.resource, outcome.node, outcome.origin)
        return self.tell(self._say(f"event.{key}", **fields), triggers, clauses, about)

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

    def _describe_cause(self, cause: Cause, *, is_past: bool = False) -> Clause:
        """Describe a cause briefly, together with the dependency through which it applies.

        With `is_past`, what may have changed without a change of the configuration is put in the past tense.
        """
        text = cause.describe(self.lang)
        # The totals matter if the other node has a score too, or if the total names a larger term.
        can_omit_totals = cause.fields.get("rival") == "0" and _SCORE.fullmatch(cause.fields["score"])
        key = f"reaction.cause.{cause.key}" if can_omit_totals else f"reaction.past.{cause.key}"
        if (can_omit_totals or is_past) and has_message(key):
            text = translate(key, self.lang, **cause.fields, nodes=format_names(cause.nodes, self.lang))
        texts = describe_links([cause], self.lang)[:1]
        if not (is_past and cause.links and cause.key in _TIES):  # How a tie placed the other resource is a detail.
            texts.append(text)
        setting = cause.settings[0].name if cause.settings else ""
        elements = (*cause.elements, *(link.id for link in cause.links))
        return Clause(translate("why.separator", self.lang).join(texts), setting, elements)

    # Deciders

    def list_reasons_to_stay(self, present: Explanation) -> list[Clause]:
        """Return what keeps a running resource on its node. A preference that loses comes with what beats it."""
        causes = [cause for cause in present.causes if cause.key not in _PAST_FAILURES]
        reasons = causes[:1]
        if len(causes) > 1 and causes[1].key in ("tied", "outweighed"):
            reasons.append(replace(causes[1], links=()))
        return [self._describe_cause(cause) for cause in reasons]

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
            return [Clause(self._say("clone", resource=outcome.resource))]
        # The resource had to wait until its previous node was fenced.
        hosts, is_stop = _find_previous_hosts(episode, outcome), outcome.kind in ("stopped", "demoted")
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
            choice = [Clause(self._say("tried", resource=outcome.resource, node=failed_node))]
        # A takeover from a node that has left the partition.
        for host in hosts:
            if is_outside_partition(outcome.decision.cib, host):
                return self._list_takeover_deciders(episode, outcome, host, choice)
        if not self._unpack(outcome.decision).quorate:
            return self._describe_past_quorum(outcome)
        if not choice and then.cause_keys & _NODE_STATES:
            return [Clause(self._say("only_node", node=outcome.node))]
        if cause and not cause.links and outcome.origin in cause.nodes and self._lacked_stickiness(outcome):
            choice.append(Clause(self._say("no_stickiness", node=outcome.origin), "resource-stickiness"))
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
                return Clause(self._say("former_obstacle", obstacle=obstacle.text), obstacle.setting)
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
        text = self._say(key, seconds=f"{failures[-1].interval / 1000:g}", failures=fail_count, limit=threshold)
        clauses = [Clause(text, "migration-threshold")]
        changes = (each for past in self.episodes for each in past.select(records.FailCountRecord) if is_own(each))
        resets = [each.cause for each in changes if each.cause != "failure"]
        if threshold < INFINITY and resets[-1:] == ["expired"]:
            clauses.append(Clause(self._say("recovered.expired"), "failure-timeout"))
        return clauses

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
        text = self._say(f"{prefix}.{key}", node=node, total=ring.total, expected=ring.expected, needed=ring.quorum)
        return [Clause(text, "" if ring.quorate else "no-quorum-policy")]
