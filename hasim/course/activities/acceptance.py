"""The acceptance test of a project: the faults that its goals inject, and the downtime that each one causes."""

import re
import shlex
from collections import defaultdict
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import cached_property
from typing import Final, NamedTuple

from hasim.core.cib.duration import read_duration
from hasim.course.activities.task import Task
from hasim.course.goals.conditions import FaultTrial
from hasim.i18n import translate
from hasim.replay.editing.alternative import AlternativeBuilder
from hasim.replay.editing.config_editor import ConfigEditor
from hasim.replay.editing.setting_changes import COMMAND, SettingChange
from hasim.replay.editing.settings import FENCE_DELAY_SECONDS
from hasim.replay.history.actions import describe_action
from hasim.replay.sandbox import hide_history, simulate
from hasim.session import Session, SessionError
from hasim.simulator.stack.primitive_lookup import list_primitives, read_parameters

SHORT_MONITOR_SECONDS: Final = 5
"""The monitor interval that is tried as an improvement."""
STICKINESS_SCORE: Final = 100
"""The stickiness that is tried as an improvement."""
MIN_SAVING_SECONDS: Final = 1.0
"""A change that saves less is not worth mentioning."""
_DELAY: Final = re.compile(r"(?:^|(?<=:))\d+[a-z]*(?=$|[;,\s])")
"""A duration in ``pcmk_delay_base``, alone or after the name of a node."""


@dataclass(frozen=True)
class AcceptanceCase:
    """A trial and the cluster that it ran on. The trial is replayed when its states are first needed."""

    trial: FaultTrial
    origin: Session

    @cached_property
    def _prepared(self) -> Session:
        return simulate(self.origin, *self.trial.preparation, settle=False)

    @cached_property
    def before(self) -> Session:
        """A copy of the cluster just before the fault.

        A resource is killed halfway between two monitors, so that its downtime is the average and not a matter of luck.
        """
        start = self._prepared
        session = start.fork()

        # Try the fault on a copy to find out whether it kills a resource, and which one.
        history = simulate(start, self.trial.inputs[0], settle=False).history
        fault_positions = range(len(start.history), len(history))
        action = describe_action(start.world, history, fault_positions)
        # A trial that was not survived must be shown exactly as it was graded.
        if not self.trial.is_survived or not action:
            return session
        if action.is_kill and action.verb != "freeze" and action.targets:
            # `pause` advances the session to the middle of the target's monitor interval.
            with suppress(SessionError):  # The target is not a resource.
                ConfigEditor(session, {}).pause({"verb": "pause", "target": action.targets[0], "node": None})
        return session

    @cached_property
    def after(self) -> Session:
        """A copy of the cluster after it has reacted to the fault."""
        return simulate(self.before, *self.trial.inputs, settle=False)

    @cached_property
    def downtime_seconds(self) -> float:
        """The total downtime of the service that the fault affected most."""
        return _measure_downtime(self.after, self._prepared.time)

    def measure_downtime_with(self, change: SettingChange) -> float | None:
        """Return the downtime of `Session.what_if` with a change, or None if the service does not recover."""
        fault_only = hide_history(self.after, len(self._prepared.history))
        builder = AlternativeBuilder(fault_only, [change], logs=False)
        for _ in builder.build():  # Run the generator to its end.
            pass
        timeline = builder.alternative.replay.timeline()
        is_down = any(outage.end is None for outage in timeline.select_outages(timeline.services))
        if is_down or builder.skipped:
            return None
        return _measure_downtime(builder.alternative, self._prepared.time)


class Improvement(NamedTuple):
    """A change as a translated phrase, and the total downtime of the test with it."""

    description: str
    downtime_seconds: float


def _measure_downtime(session: Session, since_seconds: float) -> float:
    """Return the highest total downtime of any service, counting the outages that began at or after a time."""
    timeline = session.replay.timeline()
    totals: dict[str, float] = defaultdict(float)
    for resource, _, start, end in timeline.select_outages(timeline.services):
        if start >= since_seconds:
            totals[resource] += timeline.resolve_end(end) - start
    return max(totals.values(), default=0.0)


def sum_downtime(cases: Sequence[AcceptanceCase]) -> float:
    """Return the total downtime in seconds, which is the sum of the rounded figures that the learner sees."""
    return sum(round(case.downtime_seconds, 1) for case in cases)


def find_improvement(cases: Sequence[AcceptanceCase], lang: str) -> Improvement | None:
    """Repeat a passed test with each of a few changes, and return the one that saves most, if any saves a second."""
    improvements = []
    for change, description in _iter_candidates(cases[0].origin, lang):
        with suppress(SessionError):  # The change does not apply to this cluster.
            downtimes = [case.measure_downtime_with(change) for case in cases]
            recovered = [round(seconds, 1) for seconds in downtimes if seconds is not None]
            always_recovers = len(recovered) == len(cases)
            if always_recovers and sum(recovered) <= sum_downtime(cases) - MIN_SAVING_SECONDS:
                improvements.append(Improvement(description, sum(recovered)))
    return min(improvements, key=lambda each: each.downtime_seconds, default=None)


def _iter_candidates(session: Session, lang: str) -> Iterator[tuple[SettingChange, str]]:
    """Yield the changes that could shorten an outage without giving up a requirement of the project."""
    yield (
        SettingChange("monitor_interval", SHORT_MONITOR_SECONDS),
        translate("acceptance.change.monitor", lang, seconds=SHORT_MONITOR_SECONDS),
    )
    yield (
        SettingChange("stickiness", STICKINESS_SCORE),
        translate("acceptance.change.stickiness", lang, score=STICKINESS_SCORE),
    )
    cib = session.cib()
    if cib is None:
        return
    for device in list_primitives(cib):
        # A shorter random delay (pcmk_delay_max) is not tried, because both nodes would more often fence at once.
        delays = read_parameters(device, cib.configuration).get("pcmk_delay_base", "")
        # The value is one duration, or one per node, as in "node1:30s;node2:0s".
        shorter = _DELAY.sub(_shorten_delay, delays)
        if shorter != delays:
            line = shlex.join(["crm_resource", "-r", device.id, "-p", "pcmk_delay_base", "-v", shorter])
            description = translate("acceptance.change.delay", lang, device=device.id, value=shorter)
            yield SettingChange(COMMAND, line), description


def _shorten_delay(match: re.Match[str]) -> str:
    if (read_duration(match[0]) or 0) > FENCE_DELAY_SECONDS * 1000:
        return f"{FENCE_DELAY_SECONDS}s"
    return match[0]


def list_cases(task: Task, session: Session, lang: str) -> list[AcceptanceCase]:
    """List the trials that decide a task's goals, up to the first fault that the cluster does not survive.

    The list is empty if the first unmet goal is not due to a fault.
    """
    origin = hide_history(session, len(session.history))
    origin.replay.header.pop("exercise", None)  # The copy is neither saved nor graded.
    cases = []
    for goal in task.goals:
        is_met = goal.examine(session, lang).met
        for trial in goal.list_trials(session, lang):
            if trial.is_survived:
                cases.append(AcceptanceCase(trial, origin))
            elif not is_met:  # This fault is why the goal is unmet.
                return [*cases, AcceptanceCase(trial, origin)]
        if not is_met:
            return []
    return cases
