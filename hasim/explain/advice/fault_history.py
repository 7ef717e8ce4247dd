"""The past faults behind an explained state, which preventions are proposed for and tried against."""

from collections.abc import Sequence
from dataclasses import dataclass
from functools import cached_property

from hasim.core.resource import Primitive
from hasim.core.scheduler.working_set import WorkingSet
from hasim.explain.advice.try_same_fault import Damage, RepeatableFault, find_repeatable_fault
from hasim.explain.cause import (
    list_cause_nodes,
)
from hasim.explain.cluster_copy import list_mistakes, restore_cluster
from hasim.explain.explanation import Explanation, select_statements
from hasim.explain.live.fence_race import has_fencing
from hasim.explain.remedies import Remedy
from hasim.explain.runtime_facts import unpack_now
from hasim.explain.scheduling.transition_prediction import (
    resolve_primitives,
)
from hasim.explain.statement import MISTAKE, Statement
from hasim.replay.history.episodes import Episode
from hasim.replay.log.steps import Step
from hasim.simulator.stack.status.viewpoint import Viewpoint
from hasim.simulator.stack.world import World


@dataclass(frozen=True)
class FaultHistory:
    """An explanation, the present cluster, and the episodes and steps that have led to it."""

    explanation: Explanation
    world: World
    viewpoint: Viewpoint
    episodes: Sequence[Episode]
    steps: Sequence[Step]

    @cached_property
    def cluster(self) -> WorkingSet:
        """The present configuration and status."""
        return unpack_now(self.viewpoint.cib, self.world)

    @property
    def leaf(self) -> Primitive | None:
        """The explained primitive, or None if the subject is a node."""
        return next(iter(resolve_primitives(self.cluster, self.explanation.primitive)), None)

    def select_statements(self, key: str) -> list[Statement]:
        """Return the statements of the explanation that have a key."""
        return [statement for statement in self.explanation.statements if statement.key == key]

    @cached_property
    def episode(self) -> Episode | None:
        """The episode that the explanation tells or, for a node that is missing, the last one that it began in."""
        explanation = self.explanation
        triggers = explanation.reaction.triggers if explanation.reaction else ()
        for episode in reversed(self.episodes):
            if triggers:
                if triggers[0] in episode.triggers:
                    return episode
            elif explanation.is_problem and explanation.subject in episode.before.nodes:
                if episode.before.stacks[explanation.subject].launcher:
                    return episode
        return None

    @cached_property
    def fault(self) -> RepeatableFault | None:
        """The fault that began `episode`, if it can be repeated."""
        if self.episode is None:
            return None
        return find_repeatable_fault(self.episode, self.episodes, self.steps, is_lasting=self.explanation.is_problem)

    @cached_property
    def duplicating_fault(self) -> RepeatableFault | None:
        """The fault that made the primitive run, or be promoted, twice: a dead cluster stack or a healed partition."""
        name = self.explanation.primitive
        if self.select_statements("hidden_cause.stray"):
            placements = [each for each in self.episodes if any(outcome.resource == name for outcome in each.outcomes)]
            fault = (
                find_repeatable_fault(placements[-1], self.episodes, self.steps, is_lasting=True)
                if placements
                else None
            )
        else:
            fault = self._find_healed_partition()
        return fault if fault and Damage("duplicated", name) in fault.harm else None

    def _find_healed_partition(self) -> RepeatableFault | None:
        """Return the last partition if only its repair has affected the resource since, and there is no fencing."""
        world = self.world
        if world.network.unplugged or world.network.cuts or has_fencing(world):
            return None
        for episode in reversed(self.episodes):
            kinds = {trigger.kind for trigger in episode.triggers}
            if any(kind.startswith(("fault.unplug", "fault.cut")) for kind in kinds):
                return find_repeatable_fault(episode, self.episodes, self.steps, is_lasting=False)
            is_repair = any(kind.startswith(("fault.plug", "fault.heal")) for kind in kinds)
            if not is_repair and any(outcome.resource == self.explanation.primitive for outcome in episode.outcomes):
                break
        return None

    @cached_property
    def race_loser(self) -> str:
        """The explained node, or a missing one among the causes, if it has lost a fence race. Otherwise, ""."""
        missing = {node for node in list_cause_nodes(self.explanation.causes) if node not in self.viewpoint.members}
        concerned = {self.explanation.subject, *missing}
        last_fencings = {fencing.node: fencing for episode in self.episodes for fencing in episode.fencings}
        return next((node for node, fencing in last_fencings.items() if fencing.rival and node in concerned), "")

    @cached_property
    def restored_world(self) -> World:
        """The present cluster, with its network repaired and its missing nodes started."""
        return restore_cluster(self.world)

    @cached_property
    def warning_fixes(self) -> list[Remedy]:
        """The remedies for a healthy resource that only correct a mistake which has not decided its state."""
        explanation = self.explanation
        if self.episode is None or explanation.is_problem or not explanation.warnings:
            return []
        errors = list_mistakes(self.world)
        deciding = select_statements(explanation, MISTAKE)
        targets = {error.fix.target for error in errors if error.fix and error.to_statement() not in deciding}
        fixes = [remedy for remedy in explanation.remedies if {change.target for change in remedy.changes} <= targets]
        return [fix for fix in fixes if not any(cause.is_addressed_by(fix.changes) for cause in explanation.causes)]
