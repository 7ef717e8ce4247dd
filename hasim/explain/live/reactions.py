"""The cluster's reaction in an episode, as two sentences: what set it off, and what decided how it ended.

The episode names the trigger and the transition. The scheduler's explanation of that transition names the decider.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import Final

from hasim.core.roles import OnFail
from hasim.explain import categories
from hasim.explain.cause import format_names
from hasim.explain.causes.membership import diagnose_link
from hasim.explain.explanation import Explanation, Reaction
from hasim.explain.live.deciders import DeciderFinder, find_previous_hosts
from hasim.explain.live.history import describe_fencing_reason, find_last_placement, format_time
from hasim.explain.live.triggers import describe_trigger
from hasim.explain.live.wording import Clause
from hasim.replay.history.effects import Effect
from hasim.replay.history.episodes import KILLS, NODE_LOSSES, Episode, Outcome
from hasim.simulator.stack.status import records
from hasim.simulator.stack.status.cluster_status import find_running, get_current_cib
from hasim.simulator.stack.world import World

DOWN_SITUATIONS: Final = ("stopped", "waiting", "blocked", "stop-blocked")
"""The situations of a resource that does not come back by itself."""
_RETURNS: Final = (
    "node.standby.off",
    "fault.power-on",
    "fault.heal",
    "fault.plug",
    "software.started",
    "cleanup",
    "expired",
)
"""The prefixes of the triggers that can make a node eligible again."""
_PROBE_FINDINGS: Final = ("not-installed", "no-agent")
_PAST_FENCINGS: Final = ("actual_state.fenced", "actual_state.fenced.no_reason")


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


class ReactionExplainer(DeciderFinder):
    """Chooses the event that explains a state, and tells it with its trigger and its decider."""

    def explain_placement(self, present: Explanation) -> Reaction | None:
        """Explain how a running resource came to be where it is, or return None if the episodes do not tell.

        The reason is that of the decision. The present matters only if that reason is gone or has been challenged.
        """
        running = find_running(self.world).get(present.primitive, [])
        if request := self._find_vain_move(present):
            return self.explain_stay(present, request)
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
            reason = reasons[0].brief if past else reasons[0].text
            clauses = [
                *past[:1],
                self._word("stays", reasons[0].setting, node=outcome.node, reason=reason),
                *reasons[1:],
            ]
        elif changed:
            clauses = [self._word("outdated", id=changed, resource=outcome.resource)]
        return self._tell_outcome(episode, outcome, clauses)

    def _find_vain_move(self, present: Explanation) -> Effect | None:
        """Return the last trigger if it asked to move a healthy resource to a node on which that does not run."""
        cib = get_current_cib(self.world)
        if cib is None or not self.episodes or present.actual_state or present.symptom:
            return None
        episode = self.episodes[-1]
        for trigger in episode.triggers[-1:]:
            if trigger.kind == "move_requested" and not episode.outcomes and trigger.nodes[0] not in present.nodes:
                moved = cib.by_id(trigger.resources[0])
                if moved is not None and any(each.id == present.primitive for each in moved.walk()):
                    return trigger
        return None

    def explain_stay(self, present: Explanation, trigger: Effect) -> Reaction:
        """Explain why a trigger has not moved a running resource."""
        node = present.nodes[0]
        if trigger.kind.startswith((*NODE_LOSSES, "node.standby.on")) and trigger.kind != "fault.unreachable":
            # The scores do not matter. The resource only needs its node, and that node needs quorum.
            key, clauses = "unaffected", self.describe_quorum(node)
        else:
            target = trigger.nodes[0] if trigger.kind == "move_requested" else ""
            key, clauses = "stayed", self.list_reasons_to_stay(present, target)
        event = self._say(key, resource=present.subject, node=node, trigger=describe_trigger(trigger, self.lang))
        return replace(self.tell(event, (), clauses), event=event)

    def explain_start(self, name: str, running: Sequence[str], *, is_duplicate: bool) -> Reaction | None:
        """Explain the outcome that left a primitive on the nodes `running`, regardless of what followed."""
        if (placement := self._find_placement(name, running)) is None:
            return None
        return self._explain_duplicate(*placement, running) if is_duplicate else self.explain_outcome(*placement)

    def _list_later_reasons(self, present: Explanation, episode: Episode, outcome: Outcome) -> list[Clause]:
        """Say why a resource stays although it prefers another node, or although its previous node is back."""
        # The scheduler places a new resource before its probes show where it cannot run.
        was_premature = outcome.kind == "started" and not present.cause_keys.isdisjoint(_PROBE_FINDINGS)
        is_held_back = "sticky" in present.cause_keys and present.cause_keys & {"outweighed", "tied"}
        if was_premature or (is_held_back and outcome.kind != "restarted"):
            return self.list_reasons_to_stay(present)
        later = (each for past in self.episodes for each in past.triggers if each.time > outcome.time)
        returned = {node for each in later if each.kind.startswith(_RETURNS) for node in each.nodes}
        for host in find_previous_hosts(episode, outcome):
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
        obstacles = self.list_obstacles(present, episode.triggers)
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
            decider = self.format_sentence([self._word("fenced.necessary", node=node)])
            return Reaction(first, decider, (self._name_setting(fencing),), tuple(triggers))
        return self.tell(event, triggers, self._list_fencing_deciders(episode, fencing, triggers), about=(node,))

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

    def _explain_duplicate(self, episode: Episode, outcome: Outcome, running: Sequence[str]) -> Reaction | None:
        """Explain a split brain: why the old node has kept its copy, and why nothing has stopped it."""
        old_node = next(node for node in running if node != outcome.node)
        options = self._unpack(outcome.decision).options
        ring = self.world.stacks[old_node].corosync
        nodes = format_names(running, self.lang)
        was_declared_off = any(fencing.node == old_node and fencing.request is None for fencing in episode.fencings)
        if was_declared_off:
            return self._tell_outcome(
                episode,
                outcome,
                [self._word("split_brain.confirmed", node=old_node, resource=outcome.resource, nodes=nodes)],
            )
        is_frozen = "corosync" in self.world.stacks[old_node].frozen  # It still has the members and votes of the past.
        # The only other case to explain is a node that is cut off while fencing is disabled.
        if options.fencing_enabled or ring is None or (outcome.node in ring.members and not is_frozen):
            return None
        clauses = [self._word("split_brain", "stonith-enabled", node=old_node, resource=outcome.resource, nodes=nodes)]
        is_quorum_irrelevant = is_frozen or (ring.quorate and options.no_quorum_policy == "ignore")
        if not is_quorum_irrelevant:
            clauses += self.describe_quorum(old_node)
        return self._tell_outcome(episode, outcome, clauses)
