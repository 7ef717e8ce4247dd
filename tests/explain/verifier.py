"""Whether an answer to "why?" is true: without its causes, what was missing is there."""

from __future__ import annotations

from collections import Counter
from dataclasses import dataclass, field
from pathlib import Path

from hasim.cib import Cib
from hasim.explain.explanation import Explanation
from hasim.explain.predicted_state import PredictedState, TransitionPrediction
from hasim.explain.resource import explain_resource
from hasim.i18n import LANGUAGES
from hasim.pacemaker.scheduler import schedule
from hasim.pacemaker.scheduler.roles import Role
from hasim.pacemaker.scheduler.version_policy import PACEMAKER_3_0, VersionPolicy
from tests.explain.remedies.oracle import simulate_placement

FIRST_LINE = 420
"""Characters that a first line may have at most, names of fifty letters included."""


def remove_causes(answer: Explanation, cib: Cib) -> Cib:
    """The document with all that the answer names taken away."""
    for cause in answer.causes:
        cib = cause.edit(cib)
    return cib


def is_resolved(situation: str, before: PredictedState, after: PredictedState) -> bool:
    """Whether what was missing is there: what that is follows from the question alone."""
    match situation:
        case "nowhere" | "stopping":
            return bool(after.planned)
        case "waiting":
            return bool(after.planned) and not after.awaited_fencing
        case "unpromoted":
            return Role.PROMOTED in after.planned.values()
        case "stuck":
            return not after.current
        case "blocked":
            return not after.blocked
        case "unmanaged":
            return after.managed
        case _:
            return len(after.planned) > len(before.planned)


@dataclass(slots=True)
class ExplanationVerifier:
    """Asks and judges; `tally` counts answers by situation and by how they came out."""

    tally: Counter[tuple[str, str]] = field(default_factory=Counter)
    wrong: list[tuple[str, str, str]] = field(default_factory=list)

    def ask(
        self, name: str, cib: Cib, now: int, resource: str, *, policy: VersionPolicy = PACEMAKER_3_0
    ) -> Explanation:
        """Ask about one resource, and take what the answer names away."""
        answer = explain_resource(cib, now, resource, policy=policy)
        situation = answer.situation.partition(".")[0]
        assert 0 < len(answer.cause) <= FIRST_LINE, answer.cause
        if not answer.is_problem:
            self.tally[situation, "well"] += 1
        elif not answer.is_proven or not answer.causes:
            self.tally[situation, "not proven"] += 1
        else:
            leaf = answer.primitive
            before = TransitionPrediction(schedule(cib, now, policy=policy)).get_state(leaf)
            after = TransitionPrediction(schedule(remove_causes(answer, cib), now, policy=policy)).get_state(leaf)
            right = is_resolved(situation, before, after)
            self.tally[situation, "true" if right else "wrong"] += 1
            if not right:
                self.wrong.append((name, resource, answer.cause))
        return answer

    def confirm(self, answer: Explanation, cib: Cib, path: Path) -> None:
        """Ask the real program, where it agrees about what is, whether the resource runs without the causes."""
        if answer.situation not in ("nowhere", "stopping") or not answer.is_proven:
            return
        if simulate_placement(cib, path)[answer.primitive]:
            self.tally["real", "other version"] += 1
            return
        right = bool(simulate_placement(remove_causes(answer, cib), path)[answer.primitive])
        self.tally["real", "true" if right else "wrong"] += 1
        if not right:
            self.wrong.append(("real", answer.subject, answer.cause))


def list_texts(answer: Explanation) -> list[str]:
    """The whole answer in every language."""
    from dataclasses import replace

    return [str(replace(answer, lang=lang)) for lang in LANGUAGES]
