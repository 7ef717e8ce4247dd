"""Tests for the correctness and overhead of recording score causes."""

import cProfile

import pytest
from hypothesis import given

from hasim.core.cib import Cib
from hasim.core.scheduler import schedule
from hasim.core.scores import sum_causes
from tests.support.cib_strategies import NOW, ClusterFeatures, clusters, make_settings

pytestmark = pytest.mark.slow


@make_settings(150)
@given(clusters())
def test_causes_sum_to_score_and_do_not_affect_decision(cib: Cib) -> None:
    plain, explained = schedule(cib, NOW), schedule(cib, NOW, explain=True)
    assert [record.text() for record in plain.scores] == [record.text() for record in explained.scores]
    for record in explained.scores:
        assert sum_causes(record.causes) == record.score, (record, cib.text())
    assert plain.graph == explained.graph
    assert plain.summary == explained.summary


@make_settings(150)
@given(clusters(ClusterFeatures(max_resources=2)))
def test_causes_are_not_recorded_by_default(cib: Cib) -> None:
    assert not any(record.causes for record in schedule(cib, NOW).scores)


def test_explain_overhead_is_bounded() -> None:
    """Scheduling with explanations makes fewer than three times as many function calls as scheduling without."""
    cibs: list[Cib] = []

    @make_settings(60)
    @given(clusters())
    def collect(cib: Cib) -> None:
        cibs.append(cib)

    collect()
    assert count_calls(cibs, explain=True) < 3 * count_calls(cibs, explain=False)


def count_calls(cibs: list[Cib], *, explain: bool) -> int:
    with cProfile.Profile() as profile:
        for cib in cibs:
            schedule(cib, NOW, explain=explain)
    return sum(entry.callcount for entry in profile.getstats())
