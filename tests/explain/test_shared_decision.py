"""The explanations of one CIB share a scheduler run."""

from math import inf

from hasim import Session
from hasim.explain.scheduling.what_if import WhatIfScheduler
from hasim.util.execution_budget import limit_work


def test_shared_decision_counts_as_much_work_as_a_new_one() -> None:
    session = Session("tutorial")
    cib = session.cib()
    assert cib is not None
    scheduler = WhatIfScheduler(cib, now=12345)
    with limit_work(inf) as first:
        decision = scheduler.schedule(explain=True)
    with limit_work(inf) as second:
        assert scheduler.schedule(explain=True) is decision
    assert second.steps == first.steps > 0
