"""The table of the preventions that Why? offers. Each row proposes changes, and names the trial that they must pass."""

from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace
from functools import partial
from typing import Any, Final

from hasim.explain.advice import propose_preventions, try_preventions
from hasim.explain.advice.fault_history import FaultHistory
from hasim.explain.explanation import Explanation
from hasim.explain.remedies import Remedy
from hasim.explain.remedies.gate import Protection
from hasim.explain.runtime_facts import create_scheduler
from hasim.replay.history.episodes import Episode
from hasim.replay.log.steps import Step
from hasim.simulator.stack.status.viewpoint import Viewpoint
from hasim.simulator.stack.world import World

Proposer = Callable[[FaultHistory], Iterable[Any]]
Tester = Callable[[FaultHistory, Any], Remedy | None]
"""A function that tries one candidate of its proposer, and returns the remedy to offer if it passes."""

PREVENTIONS: Final[tuple[tuple[Proposer, Tester], ...]] = (
    (propose_preventions.propose_disabled_units, try_preventions.try_disabled_units),
    (propose_preventions.propose_fencing, try_preventions.try_fencing),
    (propose_preventions.propose_settings, try_preventions.try_setting),
    (propose_preventions.propose_warning_fixes, try_preventions.try_warning_fix),
    (propose_preventions.propose_fencing_delay, try_preventions.try_fencing_delay),
)
"""The order is the rank: only the first candidate that passes is offered."""


def add_prevention(
    explanation: Explanation, world: World, viewpoint: Viewpoint, episodes: Sequence[Episode], steps: Sequence[Step]
) -> Explanation:
    """Append to the remedies a change with which the fault behind the explained state does less harm, if there is one.

    `episodes` and `steps` are the history that has led to `world`.
    """
    history = FaultHistory(explanation, world, viewpoint, episodes, steps)
    return replace(explanation, find_remedies=partial(_list_with_prevention, history))


def _list_with_prevention(history: FaultHistory) -> list[Remedy]:
    """Return the repairs and the first prevention that passes. The fix of a mere warning is only a candidate."""
    explanation = history.explanation
    repairs = [remedy for remedy in explanation.remedies if remedy not in history.warning_fixes]
    protection = Protection(create_scheduler(history.viewpoint.cib, history.world))
    for propose, try_candidate in PREVENTIONS:
        for candidate in propose(history):
            prevention = try_candidate(history, candidate)
            if prevention and protection.allows(prevention):
                return [*repairs, replace(prevention, lang=explanation.lang, is_prevention=True)]
    return repairs
