"""The cluster's reaction in an episode, as two sentences: what set it off, and what decided how it ended.

The episode names the trigger and the transition. The scheduler's explanation of that transition names the decider.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial
from typing import Final

from hasim.core.resource import Primitive
from hasim.core.roles import Role
from hasim.explain import categories
from hasim.explain.cause import format_names, list_cause_nodes, select_causes
from hasim.explain.causes.membership import diagnose_link
from hasim.explain.explanation import NODE_SITUATIONS, Explanation, Reaction, add_statements
from hasim.explain.live.deciders import DeciderFinder, find_previous_hosts
from hasim.explain.live.history import describe_fencing_reason, find_last_placement, format_time
from hasim.explain.live.triggers import describe_trigger
from hasim.explain.live.wording import Clause
from hasim.explain.remedies.cib_edits import remove_stickiness
from hasim.explain.runtime_facts import create_scheduler, is_running, unpack_now
from hasim.explain.scheduling.transition_prediction import TransitionPrediction, resolve_primitives, strip_instance
from hasim.explain.situations import Situation
from hasim.explain.statement import NOTE, Statement
from hasim.i18n import translate
from hasim.replay.history.effects import Effect
from hasim.replay.history.episodes import KILLS, NODE_LOSSES, Episode, Outcome, find_ended_constraints
from hasim.replay.history.kinds import EffectKind
from hasim.simulator.stack.status import records
from hasim.simulator.stack.status.cluster_status import find_running, get_current_cib, read_fail_counts
from hasim.simulator.stack.world import World

DOWN_SITUATIONS: Final[tuple[Situation, ...]] = ("stopped", "waiting", "blocked", "stop-blocked")
"""The situations of a resource that does not come back by itself."""
_RETURNS: Final[tuple[EffectKind, ...]] = (
    "node.standby.off",
    "fault.power-on",
    "fault.heal",
    "fault.plug",
    "software.started",
    "cleanup",
    "expired",
)
"""The prefixes of the triggers that can make a node eligible again."""
_PAST_FENCINGS: Final = ("actual_state.fenced", "actual_state.fenced.no_reason")


def add_reaction(explanation: Explanation, episodes: Sequence[Episode], world: World) -> Explanation:
    """Start the explanation of a resource or node with the reaction that led to its state, if one was recorded."""
    explainer = ReactionExplainer(episodes, world, explanation.lang)
    if explanation.situation in NODE_SITUATIONS:
        reaction = explainer.explain_fencing(explanation.subject, is_present=explanation.is_problem)
        if reaction:
            # The reaction already tells when and why the node was fenced.
            explanation = _omit_statements(explanation, *_PAST_FENCINGS)
    elif explanation.situation == "running":
        reaction = explainer.explain_placement(explanation)
    elif explanation.situation in DOWN_SITUATIONS:
        reaction = explainer.explain_loss(explanation)
    else:
        reaction = None
    if reaction and reaction.decider:  # A failure that is not among the causes decides nothing, but reads like one.
        explanation = _omit_statements(explanation, "explanation.failed")
    explanation = replace(explanation, reaction=reaction)
    if explanation.situation != "running":
        return explanation
    notes = (Statement(NOTE, "reaction.text", {"text": text}) for text in explainer.list_remarks(explanation))
    return add_statements(explanation, *notes)


def _omit_statements(explanation: Explanation, *keys: str) -> Explanation:
    return replace(explanation, statements=tuple(each for each in explanation.statements if each.key not in keys))


def _is_held_by_constraint(present: Explanation) -> bool:
    """Return whether a constraint, rather than a tie or stickiness, now keeps a resource off all other nodes."""
    keys = present.cause_keys - categories.UNAVAILABLE_NODE - categories.RECOVERED
    return bool(keys) and keys <= categories.CONSTRAINT_BAN | {"preferred"}


def _select_instance_outcome(outcomes: Sequence[Outcome], ran: Sequence[str], running: Sequence[str]) -> Outcome | None:
    """Return the outcome of a clone that most needs explaining. It was on the nodes `ran`, and is now on `running`."""
    lost_nodes = set(ran).difference(running)
    stops = [outcome for outcome in outcomes if outcome.kind == "stopped" and outcome.node in lost_nodes]
    current = [outcome for outcome in outcomes if outcome.node in running]
    promotions = [outcome for outcome in current if outcome.kind == "promoted"]
    restarts = [outcome for outcome in current if outcome.kind == "restarted"]
    starts = [outcome for outcome in current if outcome.kind in ("started", "moved")]
    for candidates in (promotions, stops, restarts, starts):
        if candidates:
            return candidates[-1]
    return None


def _find_restart(episode: Episode, name: str, running: Sequence[str]) -> Outcome | None:
    """Return the last restart of a primitive in an episode, on one of the nodes `running`."""
    restarts = [each for each in episode.outcomes if (each.resource, each.kind) == (name, "restarted")]
    return next((each for each in reversed(restarts) if each.node in running), None)


def _was_active(episode: Episode, name: str) -> bool:
    """Return whether a primitive ran at the beginning of an episode, or the cluster tried to start it."""
    starts = (each for each in episode.select(records.OperationStartRecord) if each.operation == "start")
    was_started = any(strip_instance(each.resource) == name for each in starts)
    return was_started or is_running(episode.before, name)


class ReactionExplainer(DeciderFinder):
    """Chooses the event that explains a state, and tells it with its trigger and its decider."""

    def explain_placement(self, present: Explanation) -> Reaction | None:
        """Explain how a running resource came to be where it is, or return None if the episodes do not tell.

        It gives the reason that the scheduler had at the time, unless that no longer explains why the resource stays.
        """
        running = find_running(self.world).get(present.primitive, [])
        ineffective_move = self._find_ineffective_move(present)
        if ineffective_move:
            return replace(self.explain_stay(present, ineffective_move), requested_node=ineffective_move.nodes[0])

        # Find the start, move, or other outcome that led to the present placement.
        placement = self._find_placement(present.primitive, running)
        if placement is None:
            return None
        episode, outcome = placement
        is_clone = self._is_clone(outcome)
        if not is_clone and len(running) > 1:
            return self._explain_duplicate(episode, outcome, running)
        has_undetected_problem = present.actual_state or present.hidden_cause or present.symptom
        if has_undetected_problem and outcome.kind != "stopped":
            return None  # That problem matters more than the placement.

        if is_clone:
            return self._explain_instance(episode, outcome, running)

        # Give the reasons at that time, and replace them if they are out of date.
        clauses = self._list_deciders(episode, outcome)
        outdated = self._describe_outdated_constraint(outcome, clauses)
        clauses = [self._update_failures(clause) for clause in clauses]
        later_reasons = self._list_later_reasons(present, episode, outcome)
        is_tie_outdated = any(clause.is_tie for clause in clauses) and _is_held_by_constraint(present)
        if is_tie_outdated and not later_reasons:
            later_reasons = self.list_reasons_to_stay(present)
        if later_reasons:
            clauses = self._update_reasons(outcome, clauses, later_reasons)
        elif outdated:
            clauses = [outdated]
        return self._describe_outcome(episode, outcome, clauses)

    def _explain_instance(self, episode: Episode, outcome: Outcome, running: Sequence[str]) -> Reaction | None:
        """Explain an outcome of a clone that now runs on the nodes `running`, unless its reason is out of date."""
        clauses = self._list_deciders(episode, outcome)
        restart = _find_restart(episode, outcome.resource, running)
        if outcome.kind == "stopped" and not clauses and restart:
            # The trigger accounts for the stop, but not for the interruption on the healthy nodes.
            outcome = restart
            clauses = self._list_deciders(episode, outcome)
        if self._describe_outdated_constraint(outcome, clauses):
            return None
        return self._describe_outcome(episode, outcome, [self._update_failures(clause) for clause in clauses])

    def _update_reasons(self, outcome: Outcome, original: Sequence[Clause], later: Sequence[Clause]) -> list[Clause]:
        """Replace the original reasons for a placement with the later reasons why the resource stays there."""
        main, *others = later
        # A failure that drove the resource away still explains the move after it has been cleaned up.
        failures = [clause for clause in original if clause.cause and clause.cause.key in categories.COUNTED_FAILURE]
        reason = main.brief if failures else main.text
        stay = self._build_clause("stays", setting=main.setting, node=outcome.node, reason=reason)
        return [*failures[:1], stay, *others]

    def _update_failures(self, clause: Clause) -> Clause:
        """Reword a clause about past failures if any of their fail counts is back to 0."""
        cause = clause.cause
        if cause is None or cause.key not in categories.COUNTED_FAILURE:
            return clause
        resource = strip_instance(cause.fields["resource"])
        fail_counts = read_fail_counts(self.world)
        cleared = [node for node in cause.nodes if (resource, node) not in fail_counts]
        if not cleared:
            return clause
        reason = self._translate(f"cleared.{cause.key}", **cause.fields, nodes=format_names(cause.nodes, self.lang))
        key = "cleared.all" if len(cleared) == len(cause.nodes) else "cleared.some"
        text = self._translate(key, reason=reason, nodes=format_names(cleared, self.lang))
        return Clause(text, clause.setting, cause=cause)

    def list_remarks(self, present: Explanation) -> list[str]:
        """Return sentences with the facts about a running resource that its main reason leaves out."""
        cib = get_current_cib(self.world)
        if cib is None:
            return []
        remarks = list(self._describe_fenced_origin(present))
        leaves = resolve_primitives(unpack_now(cib, self.world), present.primitive)
        if any(leaf.in_clone for leaf in leaves):  # The main reason is about one instance only.
            remarks += [self._describe_instances(present), self._describe_promotion(present, leaves)]
        elif self._is_stickiness_redundant(present):
            remarks.append(self._translate("stays_anyway", resource=present.primitive, node=present.nodes[0]))
        if not present.reaction and not present.actual_state:
            remarks += self._describe_survival(present)
        return [remark for remark in remarks if remark]

    def _describe_fenced_origin(self, present: Explanation) -> Iterator[str]:
        """Say that the node which a resource has left was fenced for a failure, unless the reaction tells of it."""
        placement = self._find_placement(present.primitive, present.nodes)
        if placement is None or present.reaction is None:
            return
        episode, outcome = placement
        for fencing in episode.fencings:
            # If the move was planned first, its reason says nothing about the fencing.
            is_during_move = fencing.decision is not None and fencing.decision.time > outcome.decision.time
            if is_during_move and fencing.node == outcome.origin and self._list_failures_behind(fencing):
                reason = describe_fencing_reason(fencing, self.world, self.lang)
                fields = {"node": fencing.node, "when": format_time(self.world, fencing.time), "reason": reason}
                yield translate("actual_state.fenced.instance", self.lang, **fields) if reason else ""

    def _describe_survival(self, present: Explanation) -> Iterator[str]:
        """Say why a resource that has not moved may run without quorum, and which missing nodes were fenced."""
        for node in present.nodes[:1]:
            corosync = self.world.stacks[node].corosync if node in self.world.stacks else None
            if corosync is not None and not corosync.quorate:
                yield self.format_sentence(self.describe_quorum(node))
        for node in list_cause_nodes(select_causes(present.causes, *categories.OFFLINE)):
            fencing = self.explain_fencing(node, is_present=True)
            if fencing:
                yield fencing.event

    def _describe_promotion(self, present: Explanation, instances: Sequence[Primitive]) -> str:
        """Say where a clone is promoted, or return "" if it is not, or if the main reason already tells."""
        nodes = sorted(node.name for each in instances if each.role is Role.PROMOTED for node in each.active_on)
        if not nodes or not present.reaction or present.actual_state:
            return ""
        return self._translate("promoted", resource=present.primitive, nodes=format_names(nodes, self.lang))

    def _describe_instances(self, present: Explanation) -> str:
        """Say what keeps a clone off the nodes that have no instance and that the main reason does not name."""
        if present.reaction:
            told = {node for trigger in present.reaction.triggers for node in trigger.nodes}
        else:
            told = set(list_cause_nodes(present.causes[:1]))
        missing = tuple(cause for cause in present.causes if not told.union(present.nodes).issuperset(cause.nodes))
        return self.format_sentence(self.list_obstacles(replace(present, causes=missing)))

    def _is_stickiness_redundant(self, present: Explanation) -> bool:
        """Return whether stickiness is the main reason for a resource to stay, but it would stay without any."""
        cib = get_current_cib(self.world)
        named = present.reaction.settings if present.reaction else present.settings[:1]
        if cib is None or "sticky" not in present.cause_keys or "resource-stickiness" not in named:
            return False
        names = {leaf.configured_id for leaf in unpack_now(cib, self.world).leaves() if not leaf.in_clone}
        decision = create_scheduler(cib, self.world).schedule(partial(remove_stickiness, names=sorted(names)))
        return tuple(TransitionPrediction(decision).get_state(present.primitive).planned) == present.nodes

    def _find_ineffective_move(self, present: Explanation) -> Effect | None:
        """Return the last trigger if it asked to move a healthy resource to a node on which that does not run."""
        cib = get_current_cib(self.world)
        if cib is None or not self.episodes or present.actual_state or present.symptom:
            return None
        episode = self.episodes[-1]
        if episode.outcomes or not episode.triggers:  # The cluster did react, or nothing was requested.
            return None
        trigger = episode.triggers[-1]
        # A move request names one resource and one node, which is the destination.
        if trigger.kind != "move_requested" or trigger.nodes[0] in present.nodes:
            return None
        moved = cib.by_id(trigger.resources[0])  # This may be a group that contains the primitive.
        includes_primitive = moved is not None and any(element.id == present.primitive for element in moved.walk())
        return trigger if includes_primitive else None

    def explain_stay(self, present: Explanation, trigger: Effect) -> Reaction:
        """Explain why a trigger has not moved a running resource."""
        node = present.nodes[0]
        removes_node = trigger.kind.startswith((*NODE_LOSSES, "node.standby.on"))
        # With "fault.unreachable", a node only loses a host such as the gateway, so the scores still decide.
        if removes_node and trigger.kind != "fault.unreachable":
            # The scores do not matter. The resource only needs its node, and that node needs quorum.
            key = "unaffected"
            clauses = self.describe_quorum(node)
        else:
            target = trigger.nodes[0] if trigger.kind == "move_requested" else ""
            key = "stayed"
            clauses = self.list_reasons_to_stay(present, target)
        event = self._translate(key, resource=present.subject, node=node, trigger=describe_trigger(trigger, self.lang))
        reaction = self.tell(event, triggers=(), clauses=clauses)
        return replace(reaction, event=event)  # `event` is already a full sentence that names the trigger.

    def explain_start(self, name: str, running: Sequence[str], *, is_duplicate: bool) -> Reaction | None:
        """Explain the outcome that left a primitive on the nodes `running`, regardless of what followed."""
        placement = self._find_placement(name, running)
        if placement is None:
            return None
        episode, outcome = placement
        if is_duplicate:
            return self._explain_duplicate(episode, outcome, running)
        return self.explain_outcome(episode, outcome)

    def _list_later_reasons(self, present: Explanation, episode: Episode, outcome: Outcome) -> list[Clause]:
        """Say why a resource stays although it prefers another node, or although its previous node is back."""
        # The scheduler places a new resource before its probes show where it cannot run.
        was_premature = outcome.kind == "started" and not present.cause_keys.isdisjoint(categories.PROBE_FINDING)
        # Stickiness outweighs, or ties with, a preference for another node.
        is_held_back = "sticky" in present.cause_keys and present.cause_keys & {"outweighed", "tied"}
        if was_premature or (is_held_back and outcome.kind != "restarted"):
            return self.list_reasons_to_stay(present)

        # A previous node is back, but stickiness or equal scores keep the resource from returning to it.
        returned = self._find_returned_nodes(since_ms=outcome.time)
        reasons_to_stay = select_causes(present.causes, "sticky", *categories.EQUAL_SCORES)
        for host in find_previous_hosts(episode, outcome):
            for cause in reasons_to_stay:
                if host in returned and host in cause.nodes:
                    return [self._describe_cause(replace(cause, nodes=(host,)))]
        return []

    def _find_returned_nodes(self, since_ms: int) -> set[str]:
        """Return the nodes that a later trigger, such as a power-on or a cleanup, may have made eligible again."""
        nodes: set[str] = set()
        for episode in self.episodes:
            for trigger in episode.triggers:
                if trigger.time > since_ms and trigger.kind.startswith(_RETURNS):
                    nodes.update(trigger.nodes)
        return nodes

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
                # Only a clone gives a stop here, which explains why one of its instances is missing.
                is_still_in_effect = outcome.kind == "stopped" or outcome.node in running
                return (episode, outcome) if is_still_in_effect else None
            if len(ran) > len(running) and not outcomes:
                return None  # An instance was lost with its node, which no earlier outcome explains.
        return None

    def _describe_outdated_constraint(self, outcome: Outcome, clauses: Sequence[Clause]) -> Clause | None:
        """Name a constraint that decided an outcome and has since been changed or removed, or has ended."""
        cib = get_current_cib(self.world)
        if cib is None:
            return None
        ids = {name for clause in clauses for name in clause.elements}
        ended = find_ended_constraints(cib, outcome.decision.time, self.world.time, self.world)
        for constraint in outcome.decision.cib.constraints.children:
            if constraint.id in ids and (cib.by_id(constraint.id) != constraint or constraint.id in ended):
                key = "outdated.ended" if constraint.id in ended else "outdated"
                return self._build_clause(key, id=constraint.id, resource=outcome.resource)
        return None

    def explain_outcome(self, episode: Episode, outcome: Outcome) -> Reaction:
        """Explain an outcome with the reason that the scheduler had for it."""
        return self._describe_outcome(episode, outcome, self._list_deciders(episode, outcome))

    def explain_loss(self, present: Explanation) -> Reaction | None:
        """Say what took a resource down, and what keeps it down."""
        name = present.primitive
        episode = next((each for each in reversed(self.episodes) if _was_active(each, name)), None)
        if episode is None or not episode.triggers or is_running(self.world, name):
            return None
        if not is_running(episode.before, name):
            return None  # It was already down, and an attempt to start it has failed.
        obstacles = self.list_obstacles(present, episode.triggers)
        stops = [outcome for outcome in episode.outcomes if (outcome.resource, outcome.kind) == (name, "stopped")]
        if stops:
            return self._describe_outcome(episode, stops[0], obstacles)
        # The cluster did not stop it. Prefer the faults, because the episode may also contain later commands.
        faults = [trigger for trigger in episode.triggers if trigger.kind.startswith((*KILLS, *NODE_LOSSES))]
        event = self._translate("event.down", resource=name)
        return self.tell(event, faults or episode.triggers, obstacles, about=(name,))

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
        if is_present and self._has_rejoined(node, since_ms=fencing.time):
            return None

        event = self._translate("event.fenced", node=node, when=format_time(self.world, fencing.time))
        triggers = [trigger for trigger in episode.triggers if trigger.time <= fencing.request.time]
        reason = describe_fencing_reason(fencing, self.world, self.lang)
        if reason and self._list_failures_behind(fencing):
            # The trigger, such as a standby, would not have led to fencing without the failed operation.
            first = self._translate("because", event=event, trigger=self._join([Clause(reason)]))
            decider = self.format_sentence([self._build_clause("fenced.necessary", node=node)])
            return Reaction(first, decider, settings=(self._name_setting(fencing),), triggers=tuple(triggers))
        deciders = self._list_fencing_deciders(episode, fencing, triggers)
        reaction = self.tell(event, triggers, deciders, about=(node,))
        # A fence race decides which node is fenced, but the token timeout decides whether any is.
        silence = self._describe_silence(episode, fencing, triggers)
        return (
            replace(reaction, rest=self.format_sentence([silence])) if silence and silence not in deciders else reaction
        )

    def _has_rejoined(self, node: str, since_ms: int) -> bool:
        """Return whether a node has recorded a membership after a given time."""
        memberships = (record for episode in self.episodes for record in episode.select(records.MembershipRecord))
        return any(record.node == node and record.time > since_ms for record in memberships)

    def _list_membership_triggers(self, node: str) -> list[Effect]:
        """Return the triggers that preceded the last change of a node's membership in the same episode."""
        for episode in reversed(self.episodes):
            times = [record.time for record in episode.select(records.MembershipRecord) if record.node == node]
            if times:
                return [trigger for trigger in episode.triggers if trigger.time <= times[-1]]
        return []

    def explain_membership(self, event: str, node: str, kinds: tuple[EffectKind, ...]) -> Reaction:
        """Explain the last change of a node's membership or quorum.

        `event` is the clause that states the change. Only the triggers whose kind starts with one of `kinds` are named.
        """
        triggers = [trigger for trigger in self._list_membership_triggers(node) if trigger.kind.startswith(kinds)]
        clauses = self.describe_quorum(node)
        # If quorum is missing, a faulty link to another node comes before the count of votes.
        corosync = self.world.stacks[node].corosync
        if corosync is not None and not corosync.quorate:
            mistakes = [cause for other in self.world.nodes for cause in diagnose_link(self.world, node, other)]
            if mistakes:
                clauses.insert(0, self._describe_cause(mistakes[0]))
        return self.tell(event, triggers, clauses, about=(node,))

    def _explain_duplicate(self, episode: Episode, outcome: Outcome, running: Sequence[str]) -> Reaction | None:
        """Explain a split brain: why the old node has kept its copy, and why nothing has stopped it."""
        old_node = next(node for node in running if node != outcome.node)
        options = self._unpack(outcome.decision).options
        corosync = self.world.stacks[old_node].corosync
        fields = {"node": old_node, "resource": outcome.resource, "nodes": format_names(running, self.lang)}

        # A fencing without a request was only confirmed by an administrator, so the node may still be running.
        was_declared_off = any(fencing.node == old_node and fencing.request is None for fencing in episode.fencings)
        if was_declared_off:
            return self._describe_outcome(episode, outcome, [self._build_clause("split_brain.confirmed", **fields)])
        # The only other case to explain is a node that is cut off while fencing is disabled.
        if options.fencing_enabled or corosync is None:
            return None
        is_frozen = "corosync" in self.world.stacks[old_node].frozen  # Its members and votes are then out of date.
        is_cut_off = is_frozen or outcome.node not in corosync.members
        if not is_cut_off:
            return None
        clauses = [self._build_clause("split_brain", setting="stonith-enabled", **fields)]
        is_quorum_irrelevant = is_frozen or (corosync.quorate and options.no_quorum_policy == "ignore")
        if not is_quorum_irrelevant:
            clauses += self.describe_quorum(old_node)
        return self._describe_outcome(episode, outcome, clauses)
