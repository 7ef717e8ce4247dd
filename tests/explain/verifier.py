"""Whether an answer to "why?" is true: without its causes, what was missing is there."""

from __future__ import annotations

from collections import Counter
from dataclasses import dataclass, field
from pathlib import Path

from hasim.cib import Cib
from hasim.explain.explanation import Answer
from hasim.explain.predicted_state import Outcome, State
from hasim.explain.resource import why
from hasim.i18n import LANGUAGES
from hasim.pacemaker.scheduler import schedule
from hasim.pacemaker.scheduler.roles import Role
from hasim.pacemaker.scheduler.version_policy import PACEMAKER_3_0, ReadingPolicy
from tests.explain.remedies.oracle import running_after

FIRST_LINE = 420
"""Characters that a first line may have at most, names of fifty letters included."""


def without_causes(answer: Answer, cib: Cib) -> Cib:
    """The document with all that the answer names taken away."""
    for cause in answer.causes:
        cib = cause.edit(cib)
    return cib


def reached(situation: str, before: State, after: State) -> bool:
    """Whether what was missing is there: what that is follows from the question alone."""
    match situation:
        case "nowhere" | "stopping":
            return bool(after.coming)
        case "waiting":
            return bool(after.coming) and not after.waiting
        case "unpromoted":
            return Role.PROMOTED in after.coming.values()
        case "stuck":
            return not after.now
        case "blocked":
            return not after.blocked
        case "unmanaged":
            return after.managed
        case _:
            return len(after.coming) > len(before.coming)


@dataclass(slots=True)
class Judge:
    """Asks and judges; `tally` counts answers by situation and by how they came out."""

    tally: Counter[tuple[str, str]] = field(default_factory=Counter)
    wrong: list[tuple[str, str, str]] = field(default_factory=list)

    def ask(self, name: str, cib: Cib, now: int, resource: str, *, policy: ReadingPolicy = PACEMAKER_3_0) -> Answer:
        """Ask about one resource, and take what the answer names away."""
        answer = why(cib, now, resource, policy=policy)
        situation = answer.situation.partition(".")[0]
        assert 0 < len(answer.cause) <= FIRST_LINE, answer.cause
        if not answer.troubled:
            self.tally[situation, "well"] += 1
        elif not answer.proven or not answer.causes:
            self.tally[situation, "not proven"] += 1
        else:
            leaf = answer.primitive
            before = Outcome(schedule(cib, now, policy=policy)).state(leaf)
            after = Outcome(schedule(without_causes(answer, cib), now, policy=policy)).state(leaf)
            right = reached(situation, before, after)
            self.tally[situation, "true" if right else "wrong"] += 1
            if not right:
                self.wrong.append((name, resource, answer.cause))
        return answer

    def confirm(self, answer: Answer, cib: Cib, path: Path) -> None:
        """Ask the real program, where it agrees about what is, whether the resource runs without the causes."""
        if answer.situation not in ("nowhere", "stopping") or not answer.proven:
            return
        if running_after(cib, path)[answer.primitive]:
            self.tally["real", "other version"] += 1
            return
        right = bool(running_after(without_causes(answer, cib), path)[answer.primitive])
        self.tally["real", "true" if right else "wrong"] += 1
        if not right:
            self.wrong.append(("real", answer.subject, answer.cause))


def spoken(answer: Answer) -> list[str]:
    """The whole answer in every language."""
    from dataclasses import replace

    return [str(replace(answer, lang=lang)) for lang in LANGUAGES]
