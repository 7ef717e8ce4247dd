"""Tests for availability estimates, against analytic results and uncached simulation."""

from __future__ import annotations

from collections import defaultdict
from itertools import count, islice

import pytest

from hasim.analysis.availability import monte_carlo
from hasim.analysis.availability.estimate import apply_setting, estimate_availability, estimate_interval
from hasim.analysis.availability.failure_rates import HOUR, YEAR, FailureModel, FailureRates, parse_rates
from hasim.analysis.availability.monte_carlo import MonteCarloRun, SteadyStateGraph
from hasim.analysis.outage_search import OutageSearch
from hasim.importers import parse_config
from hasim.session import Session

ALONE = """\
node 1: a
primitive app Dummy op monitor interval=10s
property stonith-enabled=false no-quorum-policy=ignore
"""
NEVER = FailureModel(0, 0)
MTTF, MTTR = 1000 * HOUR, 10 * HOUR
ONLY_MACHINES = FailureRates(
    machine=FailureModel(MTTF, MTTR), program=NEVER, link=NEVER, host=NEVER, call=FailureModel(0, 1000 * YEAR)
)
BUSY = parse_rates("machine=200d/4h,program=60d/1d,link=300d/1h")


def build_state_graph(session: Session) -> SteadyStateGraph:
    search = OutageSearch(session)
    return SteadyStateGraph(search.initial_world, search.services)


def test_single_node_matches_analytic_availability() -> None:
    """Availability is MTTF / (MTTF + MTTR), and about 95 % of the intervals cover it."""
    truth = MTTR / (MTTF + MTTR) * YEAR / HOUR
    graph = build_state_graph(parse_config(ALONE).create_session())
    covered = 0
    for seed in range(100):
        years = islice(MonteCarloRun(graph, ONLY_MACHINES, seed).iter_years(), 10)
        interval = estimate_interval([sum(year.downtime[0].values()) / HOUR for year in years])
        covered += interval.low <= truth <= interval.high
    assert 87 <= covered <= 100


def test_cached_states_match_full_simulation(monkeypatch: pytest.MonkeyPatch) -> None:
    def lived() -> dict[str, float]:
        down: defaultdict[str, float] = defaultdict(float)
        for year in islice(MonteCarloRun(build_state_graph(Session("tutorial")), BUSY, 3).iter_years(), 2):
            for cause, seconds in year.downtime[0].items():
                down[cause] += seconds
        return down

    looked_up = lived()
    numbers = count()
    monkeypatch.setattr(monte_carlo, "_compute_key", lambda world: next(numbers))
    played = lived()
    assert looked_up.keys() == played.keys()
    for cause, seconds in played.items():
        assert looked_up[cause] == pytest.approx(seconds, rel=0.15, abs=60), cause


@pytest.mark.slow
def test_seed_makes_estimate_reproducible() -> None:
    first, second = (estimate_availability(Session("tutorial"), 5, BUSY, seed=7) for _ in range(2))
    assert first == second
    assert first.years == 5
    assert list(first.to_frame()["service"]) == ["web"]
    assert sum(first.causes_to_frame()["share"]) == pytest.approx(1)


def test_interrupt_keeps_completed_years() -> None:
    def stop(done: int, of: int) -> None:
        if done == 3:
            raise KeyboardInterrupt

    assert estimate_availability(Session("tutorial"), 50, progress=stop).years == 3
    assert estimate_availability(Session("tutorial"), 50, should_continue=lambda: False).years == 1


def test_interval_without_outages_has_upper_bound() -> None:
    interval = estimate_interval([0.0] * 100, rare=1)
    assert (interval.mean, interval.low) == (0, 0)
    assert interval.high == pytest.approx(0.03, rel=0.01)


def test_parse_rates() -> None:
    rates = parse_rates("machine=1y/2h,link=never,call=30min")
    assert (rates.machine, rates.link, rates.call.mttr) == (FailureModel(YEAR, 2 * HOUR), NEVER, 1800)
    assert rates.program == FailureRates().program
    assert str(rates.machine) == "1y/2h"


@pytest.mark.parametrize("text", ["disk=1y/2h", "machine=1y", "machine=soon/2h", "call=1y/2h", "machine=0s/1h"])
def test_parse_rates_rejects_invalid_text(text: str) -> None:
    with pytest.raises(ValueError, match=text.partition("=")[0]):
        parse_rates(text)


def test_apply_setting() -> None:
    cib = parse_config(ALONE.replace("interval=10s", "interval=10s meta migration-threshold=5")).cib
    text = apply_setting(cib, "migration-threshold", "1").text()
    assert 'value="5"' not in text
    assert 'name="migration-threshold" value="1"' in text
    assert 'interval="30000ms"' in apply_setting(cib, "monitor-interval", "30s").text()
    names = [element.get("uname") for element in apply_setting(cib, "nodes", "3").nodes.children]
    assert names == ["a", "a1", "a2"]
    assert parse_config(apply_setting(cib, "nodes", "3").text()).nodes == ("a", "a1", "a2")
    for setting, value in (("colour", "red"), ("nodes", "0"), ("monitor-interval", "often")):
        with pytest.raises(ValueError, match=setting if setting == "colour" else value):
            apply_setting(cib, setting, value)
