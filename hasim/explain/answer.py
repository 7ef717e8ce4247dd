"""The answer to Why?: an explanation whose claims have been checked on copies of the cluster, and its advice."""

from collections.abc import Sequence
from dataclasses import replace
from functools import partial

from hasim.explain.advice.repairs import RepairAdvisor
from hasim.explain.explanation import Explanation
from hasim.explain.fault_verification import FaultVerifier
from hasim.explain.live.forecast import forecast_resource
from hasim.explain.live.plan_verification import verify_plan
from hasim.simulator.engine import EventRecord
from hasim.simulator.stack.status.viewpoint import find_viewpoint
from hasim.simulator.stack.world import World


class AnswerBuilder:
    """Completes the explanations of one world, and shares the trials between them."""

    def __init__(self, world: World, records: Sequence[EventRecord], lang: str, seen_from: str | None = None) -> None:
        self._world = world
        self._records = records
        self._viewpoint = find_viewpoint(world, seen_from)
        self.advisor = RepairAdvisor(world, records, lang, seen_from)
        self._faults = FaultVerifier(self.advisor.cleanups, lang)

    def complete(self, explanation: Explanation, others: Sequence[Explanation] = ()) -> Explanation:
        """Verify the faults and the planned action of an explanation, and add its forecast and its repairs.

        If it explains an outage that its own remedies do not end, those of `others` are tried too.
        """
        # The remedy for a refused command has been tried already, and it may be meant to stop something.
        if explanation.situation == "refused":
            return explanation
        verified = verify_plan(self._faults.verify(explanation), self._world, self._records, self._viewpoint)
        return replace(
            verified,
            find_forecast=partial(forecast_resource, verified, self._world),
            find_remedies=partial(self.advisor.list_repairs, explanation, verified.situation, others),
        )
