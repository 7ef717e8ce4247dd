"""Tests that quiet time and a long history cost nothing, and that the shortcuts for this change no result."""

import cProfile
import re
from collections.abc import Callable
from math import inf

import pytest

from hasim import Cluster, Session
from hasim.simulator.stack.daemons import transition_engine

HOUR_SECONDS = 3600
DAY_SECONDS = 24 * HOUR_SECONDS
NIGHT_BAN = "crm configure location night web rule -inf: date spec hours=2-3"


def build_cluster(failure_timeout: int) -> Cluster:
    cluster = Cluster(["node1", "node2", "node3"], failure_timeout=failure_timeout)
    cluster.add_resource("web")
    return cluster


def count_calls(action: Callable[[], object]) -> int:
    profile = cProfile.Profile()
    profile.runcall(action)
    return sum(entry.callcount for entry in profile.getstats())


def read_decisions(session: Session) -> list[str]:
    """Return the log lines that have the time, the number and the input file of each transition."""
    journal = "".join(str(machine.journal) for machine in session.world.machines.values())
    return re.findall(r".*Calculated transition.*", journal)


def test_cost_of_a_wait_is_independent_of_its_length() -> None:
    events = []
    for days in (1, 30):
        cluster = build_cluster(days * DAY_SECONDS)
        cluster.kill("web")
        before = cluster.world.number
        assert cluster.wait(2 * days * DAY_SECONDS).settled
        assert cluster.view().failcounts == {}
        events.append(cluster.world.number - before)
    assert events[0] == events[1]


@pytest.mark.slow
def test_cost_of_a_failure_is_independent_of_the_history() -> None:
    cluster = build_cluster(DAY_SECONDS)

    def fail_and_recover() -> None:
        cluster.kill("web")
        cluster.wait(3 * DAY_SECONDS)

    calls = [count_calls(fail_and_recover) for _ in range(20)]
    assert calls[-1] < 1.04 * calls[2]
    assert count_calls(cluster.replay.timeline) < 1.5 * sum(calls)


def test_actions_are_not_replayed() -> None:
    cluster = build_cluster(DAY_SECONDS)
    cluster.replay.timeline()
    action_calls = count_calls(lambda: cluster.power("node1", on=False))
    assert count_calls(cluster.replay.timeline) < action_calls / 3


def test_short_wait_logs_every_recheck() -> None:
    cluster = build_cluster(DAY_SECONDS)
    cluster.kill("web")
    before = len(read_decisions(cluster))
    cluster.wait(2 * HOUR_SECONDS)
    assert len(read_decisions(cluster)) == before + 8


def fail_twice(session: Session) -> None:
    session.configure(failure_timeout=5 * HOUR_SECONDS + 77, migration_threshold=1)
    for seconds in (3 * HOUR_SECONDS + 5, 9 * HOUR_SECONDS):
        session.kill("httpd")
        session.wait(seconds)


def lose_dc(session: Session) -> None:
    session.configure(failure_timeout=8 * HOUR_SECONDS)
    session.kill("httpd")
    session.wait(4 * HOUR_SECONDS)
    session.power(session.view().dc, on=False, settle=False)
    session.wait(HOUR_SECONDS)


def ban_temporarily(session: Session) -> None:
    assert session.run("node1", "crm_resource --ban -r web -N node1 --lifetime PT4H").exit == 0
    session.wait(5 * HOUR_SECONDS)


@pytest.mark.exhaustive(sample=1)
@pytest.mark.slow
@pytest.mark.parametrize("dialect", ["1.1", "2.1", "3.0"])
@pytest.mark.parametrize("play", [fail_twice, lose_dc, ban_temporarily])
def test_skipping_rechecks_changes_no_result(
    play: Callable[[Session], None], dialect: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    skipped, complete = Session("tutorial", dialect=dialect), Session("tutorial", dialect=dialect)
    play(skipped)
    timeline = skipped.replay.timeline()
    monkeypatch.setattr(transition_engine, "MIN_SKIPPED_MS", inf)
    play(complete)
    assert skipped.dumps() == complete.dumps()
    assert skipped.records() == complete.records()
    assert skipped.cib() == complete.cib()
    assert timeline == complete.replay.timeline()
    assert set(read_decisions(skipped)) < set(read_decisions(complete))
    assert read_decisions(skipped)[-2:] == read_decisions(complete)[-2:]


@pytest.mark.slow
def test_recurring_date_rule_is_applied_during_a_long_wait() -> None:
    cluster = build_cluster(2 * DAY_SECONDS)
    cluster.kill("web")
    assert cluster.run("node1", NIGHT_BAN).exit == 0
    cluster.wait(DAY_SECONDS)
    assert cluster.downtime("web")["seconds"].max() == pytest.approx(2 * HOUR_SECONDS, abs=1)


@pytest.mark.slow
def test_replay_without_logs_gives_the_same_timeline() -> None:
    sampled = Session("tutorial")
    sampled.kill("httpd")
    sampled.power("node1", on=False)
    sampled.power("node1", on=True, settle=False)
    sampled.wait(HOUR_SECONDS)
    replayed = Session.loads(sampled.dumps())
    assert replayed.replay.timeline() == sampled.replay.timeline()
