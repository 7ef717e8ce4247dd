"""How available a cluster is: against what can be worked out by hand, and against playing every failure anew."""

from __future__ import annotations

from collections import defaultdict
from itertools import count, islice

import pytest

from hasim.analysis.availability import state_graph
from hasim.analysis.availability.estimate import availability, interval
from hasim.analysis.availability.failure_rates import HOUR, YEAR, Rate, Rates, read_rates
from hasim.analysis.availability.monte_carlo import Life
from hasim.analysis.availability.sensitivity import changed
from hasim.analysis.availability.state_graph import States
from hasim.analysis.outage_search import Check
from hasim.importers import take
from hasim.session import Session

ALONE = """\
node 1: a
primitive app Dummy op monitor interval=10s
property stonith-enabled=false no-quorum-policy=ignore
"""
NEVER = Rate(0, 0)
EVERY, LASTS = 1000 * HOUR, 10 * HOUR
ONLY_MACHINES = Rates(machine=Rate(EVERY, LASTS), program=NEVER, link=NEVER, host=NEVER, call=Rate(0, 1000 * YEAR))
BUSY = read_rates("machine=200d/4h,program=60d/1d,link=300d/1h")


def states_of(session: Session) -> States:
    check = Check(session)
    return States(check.start, check.services)


def test_one_machine_with_one_resource_is_down_while_the_machine_is() -> None:
    """Its availability is MTBF / (MTBF + MTTR); and the intervals hold that in about 95 of 100 cases."""
    truth = LASTS / (EVERY + LASTS) * YEAR / HOUR
    known = states_of(take(ALONE).session())
    held = 0
    for seed in range(100):
        years = islice(Life(known, ONLY_MACHINES, seed).years(), 10)
        found = interval([sum(year.down[0].values()) / HOUR for year in years])
        held += found.low <= truth <= found.high
    assert 87 <= held <= 100


def test_what_is_looked_up_is_what_is_played(monkeypatch: pytest.MonkeyPatch) -> None:
    def lived() -> dict[str, float]:
        down: defaultdict[str, float] = defaultdict(float)
        for year in islice(Life(states_of(Session("tutorial")), BUSY, 3).years(), 2):
            for cause, seconds in year.down[0].items():
                down[cause] += seconds
        return down

    looked_up = lived()
    numbers = count()
    monkeypatch.setattr(state_graph, "_known_of", lambda world: next(numbers))
    played = lived()
    assert looked_up.keys() == played.keys()
    for cause, seconds in played.items():
        assert looked_up[cause] == pytest.approx(seconds, rel=0.15, abs=60), cause


@pytest.mark.slow
def test_the_same_seed_gives_the_same_years() -> None:
    one, other = (availability(Session("tutorial"), 5, BUSY, seed=7) for _ in range(2))
    assert one == other
    assert one.years == 5
    assert list(one.table()["service"]) == ["web"]
    assert sum(one.causes()["share"]) == pytest.approx(1)


def test_interrupting_keeps_the_years_until_then() -> None:
    def stop(done: int, of: int) -> None:
        if done == 3:
            raise KeyboardInterrupt

    assert availability(Session("tutorial"), 50, progress=stop).years == 3
    assert availability(Session("tutorial"), 50, more=lambda: False).years == 1


def test_an_interval_without_any_outage_does_not_claim_that_there_is_none() -> None:
    found = interval([0.0] * 100, rare=1)
    assert (found.mean, found.low) == (0, 0)
    assert found.high == pytest.approx(0.03, rel=0.01)


def test_rates_are_read_as_they_are_written() -> None:
    found = read_rates("machine=1y/2h,link=never,call=30min")
    assert (found.machine, found.link, found.call.lasts) == (Rate(YEAR, 2 * HOUR), NEVER, 1800)
    assert found.program == Rates().program
    assert str(found.machine) == "1y/2h"


@pytest.mark.parametrize("text", ["disk=1y/2h", "machine=1y", "machine=soon/2h", "call=1y/2h", "machine=0s/1h"])
def test_rates_that_make_no_sense(text: str) -> None:
    with pytest.raises(ValueError, match=text.partition("=")[0]):
        read_rates(text)


def test_a_setting_is_changed_everywhere() -> None:
    given = take(ALONE.replace("interval=10s", "interval=10s meta migration-threshold=5")).cib
    found = changed(given, "migration-threshold", "1").text()
    assert 'value="5"' not in found
    assert 'name="migration-threshold" value="1"' in found
    assert 'interval="30000ms"' in changed(given, "monitor-interval", "30s").text()
    names = [one.get("uname") for one in changed(given, "nodes", "3").nodes.children]
    assert names == ["a", "a1", "a2"]
    assert take(changed(given, "nodes", "3").text()).nodes == ("a", "a1", "a2")
    for setting, value in (("colour", "red"), ("nodes", "0"), ("monitor-interval", "often")):
        with pytest.raises(ValueError, match=setting if setting == "colour" else value):
            changed(given, setting, value)
