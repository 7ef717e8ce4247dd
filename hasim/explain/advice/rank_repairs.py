"""Rank repairs by what each has done in its trial."""

from collections.abc import Collection, Iterable
from functools import partial
from typing import NamedTuple

from hasim.explain.cluster_copy import list_mistakes
from hasim.explain.explanation import Explanation, select_statements
from hasim.explain.remedies import Assessment, Remedy, RemedyChange
from hasim.explain.remedies.changes import OVERRIDES
from hasim.explain.statement import MISTAKE
from hasim.simulator.stack.world import World


class RemedyRank(NamedTuple):
    """What speaks against a remedy, starting with the worst. The smallest value comes first."""

    risks_data: bool
    disables_safeguard: bool
    leaves_mistake: bool
    is_untried: bool
    interrupts_service: bool
    leftover_count: int
    prevents_failover: bool
    override_count: int


def sort_remedies(remedies: Iterable[Remedy], corrections: Collection[RemedyChange] = ()) -> list[Remedy]:
    """Return the remedies, most advisable first. Those of equal rank keep their order.

    `corrections` are the fixes of the mistake that decides the problem. A remedy without one only works around it.
    """
    return sorted(remedies, key=partial(_rank_remedy, corrections=corrections))


def _rank_remedy(remedy: Remedy, corrections: Collection[RemedyChange]) -> RemedyRank:
    result = remedy.assessment or Assessment()
    targets = {change.target for change in remedy.changes}
    return RemedyRank(
        risks_data=remedy.is_destructive or remedy.risk == "data",
        disables_safeguard=bool(remedy.risk),
        leaves_mistake=bool(corrections) and all(fix.target not in targets for fix in corrections),
        is_untried=remedy.assessment is None,
        interrupts_service=bool(result.interrupted),
        leftover_count=len(result.leftovers),
        prevents_failover=bool(result.failover_obstacle),
        override_count=sum(change.category in OVERRIDES for change in remedy.changes),
    )


def list_corrections(explanation: Explanation, world: World) -> list[RemedyChange]:
    """Return the fix of the mistake with which an explanation starts, if it has one."""
    mistakes = select_statements(explanation, MISTAKE)
    errors = list_mistakes(world) if mistakes else []
    return [error.fix for error in errors if error.fix and error.to_statement() in mistakes]
