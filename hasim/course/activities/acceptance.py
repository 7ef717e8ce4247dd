"""The acceptance test of a project: the faults that its goals inject, and the downtime that each one causes."""

from __future__ import annotations

from collections import defaultdict
from dataclasses import dataclass
from functools import cached_property

from hasim.course.activities.task import Task
from hasim.course.goals.conditions import FaultTrial
from hasim.replay.sandbox import hide_history, simulate
from hasim.session import Session


@dataclass(frozen=True)
class AcceptanceCase:
    """A trial and the cluster that it ran on. The trial is replayed when its states are first needed."""

    trial: FaultTrial
    origin: Session

    @cached_property
    def before(self) -> Session:
        """A copy of the cluster just before the fault."""
        return simulate(self.origin, *self.trial.preparation, settle=False)

    @cached_property
    def after(self) -> Session:
        """A copy of the cluster after it has reacted to the fault."""
        return simulate(self.before, *self.trial.inputs, settle=False)

    @cached_property
    def downtime_seconds(self) -> float:
        """The total downtime of the service that the fault affected most."""
        timeline = self.after.timeline()
        totals: dict[str, float] = defaultdict(float)
        for resource, _, start, end in timeline.select_outages(timeline.services):
            if start >= self.before.time:
                totals[resource] += timeline.resolve_end(end) - start
        return max(totals.values(), default=0.0)


def list_cases(task: Task, session: Session, lang: str) -> list[AcceptanceCase]:
    """List the trials that decide a task's goals, up to the first fault that the cluster does not survive.

    The list is empty if the first unmet goal is not due to a fault.
    """
    origin = hide_history(session, len(session.history))
    origin.header.pop("exercise", None)  # The copy is neither saved nor graded.
    cases = []
    for goal in task.goals:
        is_met = goal.examine(session, lang).met
        for trial in goal.list_trials(session, lang):
            if trial.is_survived:
                cases.append(AcceptanceCase(trial, origin))
            elif not is_met:
                return [*cases, AcceptanceCase(trial, origin)]
        if not is_met:
            return []
    return cases
