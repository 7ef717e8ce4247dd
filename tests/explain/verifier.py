"""Verify explanations by checking that removing their causes solves the problem."""

from collections import Counter
from dataclasses import dataclass, field
from pathlib import Path

from hasim.core.cib import Cib
from hasim.core.roles import Role
from hasim.core.scheduler import schedule
from hasim.core.scheduler.version_policy import PACEMAKER_3_0, VersionPolicy
from hasim.explain.causes.resource import explain_resource
from hasim.explain.explanation import Explanation
from hasim.explain.scheduling.transition_prediction import PredictedResourceRoles, TransitionPrediction
from hasim.i18n import LANGUAGES
from tests.explain.remedies.oracle import simulate_placement

MAX_HEADLINE_LENGTH = 420
"""The maximum length of an explanation's first line, allowing for 50-character names."""


def remove_causes(explanation: Explanation, cib: Cib) -> Cib:
    """Return the CIB without the causes of an explanation."""
    for cause in explanation.causes:
        cib = cause.edit(cib)
    return cib


def is_resolved(situation: str, before: PredictedResourceRoles, after: PredictedResourceRoles) -> bool:
    """Return whether the problem is solved, independently of the implementation under test."""
    match situation:
        case "stopped" | "stopping":
            return bool(after.planned)
        case "waiting":
            return bool(after.planned) and not after.awaited_fencing
        case "unpromoted":
            return Role.PROMOTED in after.planned.values()
        case "stop-blocked":
            return not after.current
        case "blocked":
            return not after.blocked
        case "unmanaged":
            return after.managed
        case _:
            return len(after.planned) > len(before.planned)


@dataclass(slots=True)
class ExplanationVerifier:
    """A verifier for explanations. `tally` counts the results by situation and verdict."""

    tally: Counter[tuple[str, str]] = field(default_factory=Counter)
    wrong: list[tuple[str, str, str]] = field(default_factory=list)

    def ask(
        self, name: str, cib: Cib, now: int, resource: str, *, policy: VersionPolicy = PACEMAKER_3_0
    ) -> Explanation:
        """Explain a resource and verify the explanation with hasim's scheduler."""
        explanation = explain_resource(cib, now, resource, policy=policy)
        situation = explanation.situation.partition(".")[0]
        assert 0 < len(explanation.cause) <= MAX_HEADLINE_LENGTH, explanation.cause
        if not explanation.is_problem:
            self.tally[situation, "well"] += 1
        elif not explanation.is_proven or not explanation.causes:
            self.tally[situation, "not proven"] += 1
        else:
            leaf = explanation.primitive
            before = TransitionPrediction(schedule(cib, now, policy=policy)).get_state(leaf)
            after = TransitionPrediction(schedule(remove_causes(explanation, cib), now, policy=policy)).get_state(leaf)
            is_correct = is_resolved(situation, before, after)
            if any(link.key == "stops-after" for cause in explanation.causes for link in cause.links):
                # These causes may say what holds up a stop, rather than why the resource has to stop.
                is_correct = is_correct or ("stop" in after.tasks and "stop" not in before.tasks)
            self.tally[situation, "true" if is_correct else "wrong"] += 1
            if not is_correct:
                self.wrong.append((name, resource, explanation.cause))
        return explanation

    def confirm(self, explanation: Explanation, cib: Cib, path: Path) -> None:
        """Verify an explanation with the real program, unless that program disagrees about the initial state."""
        if explanation.situation not in ("stopped", "stopping") or not explanation.is_proven:
            return
        if simulate_placement(cib, path)[explanation.primitive]:
            self.tally["real", "other version"] += 1
            return
        is_correct = bool(simulate_placement(remove_causes(explanation, cib), path)[explanation.primitive])
        self.tally["real", "true" if is_correct else "wrong"] += 1
        if not is_correct:
            self.wrong.append(("real", explanation.subject, explanation.cause))


def list_texts(explanation: Explanation) -> list[str]:
    """Return the full explanation in every language."""
    from dataclasses import replace

    return [str(replace(explanation, lang=lang)) for lang in LANGUAGES]
