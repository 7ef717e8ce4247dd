"""The clusters that an attempt is compared with, and the qualities that it must share with them."""

import operator
from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass, replace
from functools import cached_property
from typing import Any, Final

from hasim.course.harm.survey import EITHER_NODE, Aspect, Survey

_IS_AS_GOOD: Final[Mapping[str, Callable[[Any, Any], bool]]] = {
    **dict.fromkeys(("votes", "links", "running", "connectivity"), operator.ge),
    "monitor": lambda actual, expected: actual >= expected / 2,
    "unit": lambda actual, expected: True,
    "stickiness": lambda actual, expected: actual > 0,
    "fence_delay": lambda actual, expected: actual == expected or (bool(actual) and EITHER_NODE in (actual, expected)),
}
"""How the value of an attempt is compared with the expected one, if they need not be equal."""
_LASTING_KINDS: Final = ("online", "running", "served", "unit", "replication", "encryption", "qnetd")
"""What the learner has started must return after a reboot, if it does with the solution."""
_ACTIVITY_KINDS: Final = ("online", "running", "served", "devices_running", "replication")
"""What depends on which of several equivalent faults the learner has chosen."""
_MACHINE_KINDS: Final = ("apache", "page", "unit", "selinux", "disk_name")
"""What only a running machine has."""
_PREFERENCE_KINDS: Final = ("preference", "failback", "stickiness", "expiry")
"""What decides where a service runs, but neither whether it runs nor whether it is protected."""


@dataclass(frozen=True)
class SurveyComparison:
    """The arguments of `find_harm`. After a reboot, `original` is the comparison before it."""

    start: Survey
    solved: Survey
    attempt: Survey
    healthy: Survey | None = None
    removable: Collection[str] = ()
    is_step: bool = False
    is_exam: bool = False
    original: SurveyComparison | None = None

    def reboot(self) -> SurveyComparison:
        """Return the comparison after a reboot of all nodes in each cluster."""
        return replace(
            self,
            start=self.start.rebooted,
            solved=self.solved.rebooted,
            attempt=self.attempt.rebooted,
            healthy=self.healthy.rebooted if self.healthy else None,
            original=self,
        )

    @property
    def references(self) -> list[Survey]:
        """The clusters that are known to be correct: the solved one and any healthy one, also before a reboot."""
        surveys = [self.solved]
        if self.healthy:
            surveys.append(self.healthy)
        if self.original:
            surveys += self.original.references
        return surveys

    @property
    def injects_fault(self) -> bool:
        """Whether the solution cuts a connection or powers off a node."""
        return bool(self.solved.faults - self.start.faults or self.solved.powered_off - self.start.powered_off)

    def is_required(self, aspect: Aspect) -> bool:
        """Return whether the attempt must have a quality of the solved cluster.

        A quality, such as "fencing is enabled", is required if the cluster had it before and the sample solution keeps
        it unchanged. A quality whose value in the solved cluster is false is never required.
        """
        expected = self.solved.qualities[aspect]
        if not expected or self._may_differ(aspect):
            return False
        surveys = [self.start, self.healthy] if self.healthy else [self.start]
        earlier_values = {survey.qualities[aspect] for survey in surveys if aspect in survey.qualities}
        if earlier_values:  # What the task or the solution changes is left to the goals.
            return earlier_values == {expected}
        return self._is_addition_required(aspect)

    def _is_addition_required(self, aspect: Aspect) -> bool:
        """Return whether the attempt must have a quality that the cluster has only after the sample solution."""
        if self.original:  # This is the comparison after a reboot.
            # What the learner had working before the reboot, such as a running resource, must come back.
            return aspect.kind in _LASTING_KINDS and aspect in self.original.attempt.qualities
        # In graded work, the goals alone decide what must be added.
        if not self.is_step:
            return False
        # A step has few goals, so what it sets up must also work as it does in the solution.
        if aspect.kind in ("allowed", "running"):
            return aspect.name in self.attempt.services
        if aspect.kind in ("fence_monitor", "fence_action"):
            return aspect in self.attempt.qualities
        return aspect.kind in ("served", "encryption", "qnetd")

    def is_kept(self, aspect: Aspect) -> bool:
        """Return whether a quality is at least as good in the attempt as in the solved cluster."""
        actual = self.attempt.qualities.get(aspect)
        expected = self.solved.qualities[aspect]
        if actual is None:  # A parameter may be left at its default, and a fence device may be replaced.
            return aspect.kind in ("parameter", "device_monitor")
        if aspect.kind == "page":  # Only an incident has real content. Elsewhere, any test page will do.
            is_incident = self.healthy is not None
            return not is_incident or expected.strip() in actual
        if aspect.kind == "threshold" and self.is_exam:  # With any limit, a service that keeps crashing fails over.
            return bool(actual)
        if aspect.kind in ("threshold", "expiry"):  # migration-threshold and failure-timeout.
            # The learner may have set as a default for all resources what the solution sets on only one.
            changes = self.solved.qualities.items() - self.start.qualities.items()
            new_values = [value for changed, value in changes if changed.kind == aspect.kind]
            if actual in new_values:
                return True
        if is_as_good := _IS_AS_GOOD.get(aspect.kind):
            return is_as_good(actual, expected)
        return bool(actual == expected)

    @cached_property
    def _replaces_order(self) -> bool:
        """Whether the solution removes an ordering that the cluster had."""
        lost = (self.healthy or self.start).qualities.items() - self.solved.qualities.items()
        return any(aspect.kind == "order" and value for aspect, value in lost)

    def _may_differ(self, aspect: Aspect) -> bool:
        """Return whether a quality is exempt from the comparison, because correct answers can differ in it."""
        if aspect.name in self.removable or aspect.other in self.removable:
            return True
        if aspect.node in self.attempt.powered_off & self.start.powered_off:
            return True
        if aspect.kind in ("order", "stop_order", "promotion_order"):
            # If the solution removes an ordering, the learner may arrange the resources in another way too.
            return self._replaces_order
        if not self.is_step:
            return self.is_exam and aspect.kind in _PREFERENCE_KINDS
        if aspect.kind == "votes":  # Lowering the expected votes is one way to let a node run alone.
            return bool(self.solved.powered_off)
        if aspect.kind == "parameter":  # A resource that the step repairs may be defined anew.
            changes = self.solved.qualities.items() ^ self.start.qualities.items()
            return any(each.kind == "parameter" and each.name == aspect.name for each, _ in changes)
        if aspect.kind in _MACHINE_KINDS:
            return aspect.node in self.attempt.powered_off
        if aspect.kind == "allowed" and self.injects_fault:  # A rule can exclude whichever node has been lost.
            return aspect._replace(kind="banned") not in self.attempt.qualities
        # If the step asks for a fault, what still runs depends on which one the learner has chosen.
        return self.injects_fault and aspect.kind in _ACTIVITY_KINDS
