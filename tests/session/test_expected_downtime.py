"""Tests of `expected_downtime` and `simulate_failures`, against formulas and against each other."""

from collections.abc import Iterator
from concurrent.futures import ProcessPoolExecutor
from datetime import timedelta
from math import comb, e, inf
from multiprocessing import get_context
from typing import Any

import networkx as nx
import numpy as np
import pandas as pd
import pytest

from hasim import INFINITY, Cluster, Session, expected_downtime
from hasim.analysis import counter_chain, occupancy, reaction, resting_states
from hasim.analysis.resting_states import RestingStateSpace
from hasim.expected_downtime import ExpectedDowntime
from hasim.plotting._axes import get_alt_text
from hasim.replay.log.inputs import FaultAction
from scripts.check_expected_downtime import (
    ADD_QUORUM_DEVICE,
    DESIGNS,
    build_cluster,
    build_group,
    build_slow_start,
    compare,
    solve_task,
)

HOUR, DAY, YEAR = 3600, 86_400, 365 * 86_400
RARE: dict[str, Any] = {"node_mttf": YEAR, "node_mttr": 4 * HOUR}
FREQUENT: dict[str, Any] = {"node_mttf": 27 * DAY, "node_mttr": 3 * DAY}
PARTITIONS: dict[str, Any] = {**RARE, "partition_mttf": YEAR, "partition_mttr": HOUR}


def compute(session: Session, **arguments: Any) -> float:
    (downtime,) = session.expected_downtime(**arguments).summary()["downtime"]
    return float(downtime)


def read_causes(result: ExpectedDowntime[Any], column: str = "downtime") -> dict[str, float]:
    return {cause.cause: getattr(cause, column) for _, cause in result._list_causes()}


def list_faults(session: Session) -> list[tuple[float, str, str]]:
    """Return the (seconds into the history, kind, node) of each injected fault."""
    start = session.replay.timeline().start
    return [
        (round(step.world.time / 1000 - start, 3), action.kind, action.where.get("node", ""))
        for step in session.history
        if isinstance(action := step.input.action, FaultAction) and not step.input.is_initial
    ]


# Formulas


@pytest.mark.parametrize(("node_count", "needed"), [(1, 1), (3, 2), pytest.param(5, 3, marks=pytest.mark.slow)])
def test_long_run_follows_k_out_of_n(node_count: int, needed: int) -> None:
    too_few = sum(comb(node_count, up) * 0.9**up * 0.1 ** (node_count - up) for up in range(needed))
    downtime = compute(build_cluster(node_count, stickiness=100), **FREQUENT, duration=100 * YEAR)
    assert downtime == pytest.approx(too_few * 100 * YEAR, rel=0.005)


def test_wait_for_all_makes_two_nodes_equal_to_three() -> None:
    result = build_cluster(2).expected_downtime(**FREQUENT, duration=100 * YEAR)
    fractions = {cause: seconds / (100 * YEAR) for cause, seconds in read_causes(result).items()}
    assert fractions == pytest.approx({"all_nodes_down": 0.01, "wait_for_all": 0.018}, rel=0.005)


def test_period_starts_healthy_whatever_the_session_has_been_through() -> None:
    cluster = build_cluster(2, migration_threshold=1)
    cluster.kill("web")
    cluster.partition(["node1"], ["node2"])
    cluster.power("node2", on=False)
    history = cluster.history
    downtime = compute(cluster, node_mttf=30 * DAY, node_mttr=2 * DAY, duration=30 * DAY)
    assert downtime * 365 / 30 == pytest.approx(85 * HOUR, rel=0.01)  # From a chain that was made by hand.
    assert cluster.history == history


@pytest.mark.slow
def test_fencing_prevents_split_brain_only_if_the_network_can_split() -> None:
    cluster = build_cluster(2)
    result = cluster.expected_downtime(**PARTITIONS, fencing=[False, True])
    unfenced, fenced = result.summary()["downtime"]
    assert unfenced == pytest.approx(2 * HOUR, rel=0.01)
    assert fenced < 60
    assert "cannot show the benefit" not in str(result)
    result._set_rates(partition_mttf=None, partition_mttr=None)
    result.refine()
    assert "cannot show the benefit" in str(result)
    assert "Left out: network partitions" in str(result)


@pytest.mark.slow
def test_quorum_device_ends_the_wait_for_all_but_slows_each_failover() -> None:
    result = build_cluster(2).expected_downtime(**RARE, command=[None, ADD_QUORUM_DEVICE])
    plain, device = ({cause.cause: cause.downtime for cause in row.solution.causes} for row in result._rows)
    assert plain["wait_for_all"] > 10
    assert "wait_for_all" not in device
    assert device["failover"] > 2 * plain["failover"]


def test_each_sixth_kill_waits_for_the_administrator() -> None:
    result = build_cluster(2, migration_threshold=3).expected_downtime(resource_mttf=30 * DAY, duration=100 * YEAR)
    kills = 100 * YEAR / (30 * DAY)
    assert read_causes(result)["fail_count"] == pytest.approx(kills / 6 * HOUR, rel=0.01)
    assert read_causes(result)["process_recovery"] == pytest.approx(kills * 5 / 6 * 5.1, rel=0.02)


@pytest.mark.parametrize("timeout", [HOUR, DAY])
def test_failure_timeout_follows_the_erlang_loss_formula(timeout: int) -> None:
    """Each kill bans a node for the timeout. The formula holds for any distribution of that time."""
    load = timeout / (2 * DAY)
    both_banned = load**2 / 2 / (1 + load + load**2 / 2)
    cluster = build_cluster(2, migration_threshold=1, failure_timeout=timeout)
    result = cluster.expected_downtime(resource_mttf=2 * DAY, response_time=None, duration=10 * YEAR)
    assert read_causes(result)["fail_count"] == pytest.approx(both_banned * 10 * YEAR, rel=0.01)


def test_fixed_timeout_races_with_the_next_failure() -> None:
    """A second kill within the timeout bans the only node for that long, which makes a renewal process."""
    mttf, timeout = 2 * DAY, 2 * DAY
    banned = (1 - e ** (-timeout / mttf)) * timeout
    cycle = mttf + (1 - e ** (-timeout / mttf)) * mttf + banned
    cluster = build_cluster(1, migration_threshold=2, failure_timeout=timeout)
    downtime = compute(cluster, resource_mttf=mttf, response_time=None, duration=10 * YEAR)
    assert downtime == pytest.approx(banned / cycle * 10 * YEAR, rel=0.01)


def sample_downtime(threshold: int, timeout: float, mttf: float, response_time: float) -> tuple[float, float]:
    """Return the mean downtime in a year of two nodes with real timers, and its standard error."""
    random, size = np.random.default_rng(0), 20_000
    runs, host = np.arange(size), np.zeros(size, int)
    time, downtime = np.zeros(size), np.zeros(size)
    counts, failed_at = np.zeros((size, 2), int), np.full((size, 2), -inf)
    while (time < YEAR).any():
        time += random.exponential(mttf, size)
        counts[time[:, None] - failed_at > timeout] = 0
        counts[runs, host] += 1
        failed_at[runs, host] = time
        is_banned = counts[runs, host] >= threshold
        is_down = is_banned & (counts[runs, 1 - host] >= threshold)
        visit, expiry = response_time * random.exponential(1, size), failed_at[runs, 1 - host] + timeout - time
        seconds = np.where(is_down, np.minimum(visit, expiry), 5.1)
        downtime += np.clip(YEAR - time, 0, seconds)
        time += seconds
        counts[is_down & (visit < expiry)] = 0
        counts[runs[is_down], 1 - host[is_down]] = 0
        host = np.where(is_banned, 1 - host, host)
    return downtime.mean(), downtime.std() / np.sqrt(size)


@pytest.mark.slow
@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize(
    ("threshold", "timeout_days", "mttf_days", "response_time"),
    [(1, 1, 5, HOUR), (2, 2, 2, HOUR), (3, 2, 2, None), (3, 7, 7, HOUR), (5, 10, 2, None), (5, 4, 2, HOUR)],
)
def test_bounds_contain_the_downtime_with_real_timers(
    threshold: int, timeout_days: int, mttf_days: int, response_time: int | None
) -> None:
    cluster = build_cluster(2, migration_threshold=threshold, failure_timeout=timeout_days * DAY)
    result = cluster.expected_downtime(resource_mttf=mttf_days * DAY, response_time=response_time).summary().iloc[0]
    mean, error = sample_downtime(threshold, timeout_days * DAY, mttf_days * DAY, response_time or inf)
    assert result["downtime_low"] - 3 * error < mean < result["downtime_high"] + 3 * error
    assert result["downtime_high"] < 1.02 * result["downtime_low"]


def test_nodes_that_are_never_repaired_follow_the_mission_formula() -> None:
    cluster = build_cluster(3)
    result = cluster.expected_downtime(node_mttf=2 * YEAR, node_mttr=inf)
    mean_reliability = 3 * (1 - e**-1) - 2 * (1 - e**-1.5) / 1.5
    assert result.summary()["availability"][0] == pytest.approx(mean_reliability, abs=0.001)
    assert "never_recovers" not in read_causes(result)
    history = cluster.simulate_failures(YEAR, node_mttf=10 * DAY, node_mttr=inf)
    assert [kind for _, kind, _ in list_faults(history)] == ["broken"] * 3


@pytest.mark.parametrize("interval", [10, 60, 120, 900, 7200])
def test_process_failure_costs_half_a_monitor_interval(interval: int) -> None:
    cluster = build_cluster(1, monitor_interval=interval)
    assert compute(cluster, resource_mttf=YEAR) == pytest.approx(interval / 2, abs=1)


def test_short_failure_timeout_is_a_part_of_the_recovery() -> None:
    cluster = build_cluster(1, migration_threshold=1, failure_timeout=60)
    assert compute(cluster, resource_mttf=YEAR) == pytest.approx(5 + 60, abs=3)


@pytest.mark.parametrize(("settings", "failbacks"), [({}, 0), ({"preferred_node": "node2"}, 1)])
def test_preferred_node_is_not_taken_for_another(settings: dict[str, Any], failbacks: int) -> None:
    frequencies = read_causes(build_cluster(3).expected_downtime(**RARE, **settings), "frequency")
    assert frequencies["failover"] == pytest.approx(1, abs=0.01)
    assert frequencies.get("failback", 0) == pytest.approx(failbacks, abs=0.01)


def test_node_with_another_file_is_not_taken_for_its_twin() -> None:
    session = Session("tutorial")
    session.configure(stickiness=100)
    session.run("node2", "echo Nonsense >> /etc/httpd/conf/httpd.conf")
    assert compute(session, **RARE) == pytest.approx(4 * HOUR, rel=0.02)


@pytest.mark.slow
@pytest.mark.parametrize("nodes", [["node1"], ["node1", "node2"]])
def test_corosync_setting_takes_effect_at_the_next_boot(nodes: list[str]) -> None:
    """Once a node has rebooted without two_node, after a month on average, each failure of its peer stops web."""
    cluster = build_cluster(2, fencing=True)
    for node in nodes:
        cluster.run(node, "crm corosync set quorum.two_node 0")
    result = cluster.expected_downtime(node_mttf=30 * DAY, node_mttr=4 * HOUR)
    assert result.summary()["downtime"][0] == pytest.approx(len(nodes) * (365 / 30 - 1) * 4 * HOUR, rel=0.03)
    assert ("corosync.conf was changed only on node1" in str(result)) is (len(nodes) == 1)


@pytest.mark.slow
def test_attribute_that_a_reboot_loses_is_a_part_of_the_state() -> None:
    """Without the attribute, node2 cannot take over."""
    cluster = build_cluster(2, preferred_node="node1")
    cluster.run("node2", "attrd_updater --name ready --update 1")
    cluster.run("node1", "crm configure location needs-ready web rule -inf: not_defined ready and '#uname' eq node2")
    downtime = compute(cluster, node_mttf=30 * DAY, node_mttr=4 * HOUR)
    assert downtime == pytest.approx((365 / 30 - 1) * 4 * HOUR, rel=0.03)


# Process failures


@pytest.mark.slow
def test_moderate_threshold_wins_only_with_crash_loops() -> None:
    cluster = build_cluster(2, failure_timeout=DAY)
    result = cluster.expected_downtime(resource_mttf=7 * DAY, migration_threshold=[1, 3, INFINITY])
    assert result.summary()["downtime"].idxmin() == 2
    assert "Pass crash_loop_mttf" in str(result)
    result._set_rates(crash_loop_mttf=30 * DAY)
    result.refine()
    eager, moderate, never = result.summary()["downtime"]
    assert 10 * moderate < eager < never
    assert never == pytest.approx(365 / 30 * HOUR * 9.5 / 10, rel=0.02)  # It runs for 0.5 s of each interval.
    assert "Pass crash_loop_mttf" not in str(result)


@pytest.mark.slow
def test_group_with_a_threshold_has_a_figure_and_an_example_with_every_kill() -> None:
    result = build_group(migration_threshold=3).expected_downtime(resource_mttf=30 * DAY)
    assert result.summary()["downtime"][0] == pytest.approx(3.23 * HOUR, rel=0.01)  # From a chain made by hand.
    assert "Without a failure_timeout" in str(result)
    example = result.session(0)
    assert example.running()["web"] == []
    assert len(example.downtime("site")) == 6


@pytest.mark.slow
@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize(
    ("settings", "rates"),
    [
        ({"preferred_node": "node2"}, FREQUENT),
        ({}, {"partition_mttf": 10 * DAY, "partition_mttr": DAY}),
        ({"fencing": True}, {"partition_mttf": 20 * DAY, "partition_mttr": HOUR}),
        ({"node_count": 3, "migration_threshold": 2}, {"partition_mttf": 20 * DAY, "partition_mttr": HOUR}),
        ({}, {"crash_loop_mttf": 20 * DAY}),
    ],
)
def test_counters_give_the_same_as_simulating_every_fail_count(
    settings: dict[str, Any], rates: dict[str, Any], monkeypatch: pytest.MonkeyPatch
) -> None:
    cluster = build_cluster(2, migration_threshold=3)
    fast = cluster.expected_downtime(resource_mttf=7 * DAY, **rates, **settings)
    monkeypatch.setattr(resting_states, "read_count_rules", lambda *_: {})
    full = cluster.expected_downtime(resource_mttf=7 * DAY, **rates, **settings)
    assert len(fast.graph()) < len(full.graph())
    assert read_causes(fast)["fail_count"] == pytest.approx(read_causes(full)["fail_count"], rel=0.02)


@pytest.mark.slow
def test_too_many_counters_give_no_figure(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(counter_chain, "MAX_COUNTER_STATES", 4)
    with pytest.warns(UserWarning, match="lower migration thresholds"):
        assert np.isnan(compute(build_cluster(2, migration_threshold=5), resource_mttf=7 * DAY))


@pytest.mark.parametrize("seed", range(3))
def test_solver_for_large_chains_agrees_with_the_dense_one(seed: int, monkeypatch: pytest.MonkeyPatch) -> None:
    random = np.random.default_rng(seed)
    sources = list(range(20)) * 3
    targets = random.integers(20, size=60).tolist()
    rates = np.tile(1 / random.choice([HOUR, DAY, 30 * DAY], size=20), 3)
    dense = occupancy.compute_occupancy(20, sources, targets, rates, YEAR)
    monkeypatch.setattr(occupancy, "MAX_DENSE_STATES", 0)
    assert occupancy.compute_occupancy(20, sources, targets, rates, YEAR) == pytest.approx(dense, rel=0.02, abs=HOUR)


@pytest.mark.slow
def test_each_member_has_its_own_rate_and_cause() -> None:
    result = build_group().expected_downtime(resource_mttf={"db": 30 * DAY, "web": 7 * DAY})
    frequencies = result.causes().set_index("cause")["frequency"].to_dict()
    assert frequencies == pytest.approx(
        {"recovery of a process (db)": 365 / 30, "recovery of a process (web)": 365 / 7}
    )
    assert "db 30 d, web 7 d" in str(result)


@pytest.mark.slow
def test_each_failback_costs_a_start() -> None:
    result = build_slow_start().expected_downtime(**RARE, stickiness=[0, INFINITY])
    assert read_causes(result)["failback"] == pytest.approx(120, rel=0.02)
    assert "start time, which is 120" in str(result)


@pytest.mark.slow
def test_crash_loop_during_a_slow_start_never_reaches_the_threshold() -> None:
    cluster = build_cluster(2, failure_timeout=DAY)
    cluster.add_resource("app", start_time=30)
    cluster.add_group("site", ["web", "app"])
    result = cluster.expected_downtime(crash_loop_mttf={"web": YEAR}, migration_threshold=[1, 3])
    assert result.causes()["cause"][0] == "uncounted crash loop (web)"
    assert "does not count" in str(result)
    assert "never recovers" not in str(result)


@pytest.mark.slow
@pytest.mark.parametrize("timeout", [300, HOUR])
def test_return_to_a_broken_node_has_one_name_whatever_the_timeout(timeout: int) -> None:
    cluster = build_cluster(2, preferred_node="node1", migration_threshold=2, failure_timeout=timeout)
    result = cluster.expected_downtime(crash_loop_mttf=YEAR, response_time=8 * HOUR)
    assert result.causes()["cause"][0] == "return to a broken node"
    story = "expired (failure-timeout), web moved to node1, and web crashed on node1 again."
    for text in (str(result), get_alt_text(result.plot())):
        assert story in text
        assert ".session(0).plot()" in text
    assert "prefer node1" in str(result)


@pytest.mark.slow
@pytest.mark.parametrize(("threshold", "cause"), [(3, "expiring_count"), (INFINITY, "crash_loop")])
def test_count_that_expires_between_two_monitors_is_named(threshold: int, cause: str) -> None:
    cluster = build_cluster(2, migration_threshold=threshold, failure_timeout=30, monitor_interval=60)
    result = cluster.expected_downtime(crash_loop_mttf=30 * DAY)
    assert list(read_causes(result)) == [cause]
    assert "another resource" not in str(result)


@pytest.mark.slow
def test_small_cause_is_told_if_it_makes_the_difference() -> None:
    cluster = build_cluster(2, migration_threshold=3)
    text = str(cluster.expected_downtime(resource_mttf=7 * DAY, monitor_interval=[10, 60]))
    assert "web was killed on node1 3 times, web moved to node2, and web was killed on node2 3 times." in text
    assert "usually until an administrator comes" in text
    assert "recovery of a process (4%)" in text
    assert "detection 30.1 s" in text


@pytest.mark.slow
@pytest.mark.parametrize("rates", [PARTITIONS, {"resource_mttf": 7 * DAY, "crash_loop_mttf": 30 * DAY}])
def test_states_add_up_to_the_headline(rates: dict[str, Any]) -> None:
    result = build_cluster(2, failure_timeout=DAY).expected_downtime(**rates)
    total = sum(seconds for _, seconds in result.graph().nodes(data="downtime"))
    assert total == pytest.approx(result.summary()["downtime"][0], rel=0.01)
    assert "including" in str(result.plot_chain().get_label())
    assert ("on two nodes 2 h" in str(result)) is (rates is PARTITIONS)


@pytest.mark.slow
@pytest.mark.parametrize(("node", "has_downtime"), [("node1", False), ("node2", True)])
def test_fence_race_is_named_where_the_placement_decides(node: str, has_downtime: bool) -> None:
    result = build_slow_start().expected_downtime(partition_mttf=YEAR, partition_mttr=HOUR, preferred_node=node)
    assert (result.summary()["downtime"][0] > 1) == has_downtime
    assert "fence race" in str(result)


@pytest.mark.slow
def test_blocked_resource_and_its_command_are_named() -> None:
    command = "pcs resource update web op monitor interval=10s timeout=20s on-fail=block"
    result = build_cluster(2).expected_downtime(resource_mttf=YEAR, command=[None, command])
    assert result.causes()["cause"][0] == "no recovery because of on-fail"
    assert "on-fail=block: " in str(result)


def test_missing_monitor_is_the_cause() -> None:
    cluster = Cluster.from_config("primitive web Dummy\nproperty stonith-enabled=false")
    assert list(read_causes(cluster.expected_downtime(resource_mttf=90 * DAY))) == ["no_monitor"]


@pytest.mark.slow
def test_fixed_rates_and_compared_durations_are_readable() -> None:
    result = build_cluster(1).expected_downtime(node_mttf=9 * DAY, node_mttr=[HOUR, DAY], failure_timeout=[0, 30 * DAY])
    assert "Node MTTF: 9 d." in result.notes
    assert "Failure timeout: 30 d" in str(result)


# Lessons


@pytest.mark.slow
def test_lock_file_makes_the_second_failover_final() -> None:
    result = solve_task("clones/follow").expected_downtime("vip", **RARE)
    assert result.summary()["downtime"][0] == pytest.approx((3 / e - 1) * YEAR, rel=0.02)
    assert "never recovers vip" in str(result)
    assert "PGSQL.lock" in str(result.session(0).why("vip"))


@pytest.mark.slow
def test_largest_cause_names_its_service() -> None:
    result = solve_task("own/weak-point").expected_downtime(**RARE)
    assert result.causes()["service"][0] == "backup"
    assert "for backup" in str(result)


@pytest.mark.slow
def test_endless_retries_are_measured_and_reported() -> None:
    result = solve_task("remote/retry").expected_downtime(**RARE)
    assert result.summary()["downtime"][0] == pytest.approx(4 * HOUR, rel=0.02)
    assert "web1 failed to start on node1 again" in str(result)
    assert list(read_causes(result)) == ["failed_start"]


def test_disabled_service_is_refused_or_reported() -> None:
    cluster = build_cluster(2)
    cluster.add_resource("other")
    with pytest.raises(ValueError, match="web is disabled"):
        cluster.expected_downtime("web", command="pcs resource disable web", **RARE)
    result = cluster.expected_downtime(command=[None, "pcs resource disable web"], **RARE)
    assert "not counted: web" in str(result)


def test_service_that_cannot_start_is_always_down() -> None:
    cluster = build_cluster(1)
    cluster.add_location("web", "node1", "-INFINITY")
    assert compute(cluster, **RARE) == pytest.approx(YEAR)


# Results


@pytest.mark.slow
def test_each_cause_opens_as_a_session_that_shows_it() -> None:
    result = Session("tutorial").expected_downtime(**PARTITIONS, no_quorum_policy="stop")
    causes = result.causes()
    assert causes["downtime"].sum() == pytest.approx(result.summary()["downtime"][0], rel=0.001)
    assert causes["downtime"].is_monotonic_decreasing
    expected_copies = {"split_brain": 2, "wait_for_all": 0, "all_nodes_down": 0, "failover": 1}
    assert read_causes(result).keys() >= expected_copies.keys()
    for index, cause in enumerate(read_causes(result)):
        session = result.session(index)
        assert len(session.running()["httpd"]) == expected_copies.get(cause, 1)
        assert session.availability() < 1
        assert Session.loads(session.dumps()).replay.mismatch is None
    with pytest.raises(IndexError):
        result.session(len(causes))


def test_graph_has_the_rates_and_the_times() -> None:
    graph = build_cluster(2, stickiness=100).expected_downtime(**FREQUENT).graph()
    assert nx.is_strongly_connected(graph)
    assert graph.out_degree(0, weight="rate") == pytest.approx(2 / FREQUENT["node_mttf"])
    assert sum(seconds for _, seconds in graph.nodes(data="seconds")) == pytest.approx(YEAR)


def test_list_of_rates_gives_the_same_as_separate_calls() -> None:
    cluster = build_cluster(2)
    summary = cluster.expected_downtime(node_mttf=YEAR, node_mttr=[HOUR, timedelta(days=1)]).summary()
    assert summary["node_mttr"].tolist() == [HOUR, DAY]
    separate = [compute(cluster, node_mttf=YEAR, node_mttr=seconds) for seconds in (HOUR, DAY)]
    assert summary["downtime"].tolist() == pytest.approx(separate, rel=0.001)


@pytest.mark.slow
@pytest.mark.parametrize("lang", ["en", "ja"])
def test_plots_show_the_tables(lang: str) -> None:
    cluster = Cluster(["node1", "node2"], lang=lang)
    cluster.add_resource("web")
    result = cluster.expected_downtime(**FREQUENT, node_count=[1, 2])
    totals, shares = result.plot().axes
    assert [line.get_xdata()[0] for line in totals.lines] == pytest.approx(list(result.summary()["downtime"]))
    assert [bar.get_width() for bar in shares.patches] == pytest.approx([1, 10 / 28, 18 / 28], abs=0.01)
    assert len([text for text in result.plot_chain(1).texts if text.get_text()]) == 4


def test_bounds_contain_the_result_at_every_step() -> None:
    cluster = build_cluster(3, stickiness=100)
    truth = compute(cluster, **RARE)
    result = ExpectedDowntime(cluster, RARE)
    for _ in result._explore():
        solution = result._rows[0].solution
        assert solution.low <= solution.downtime <= solution.high
        assert solution.low <= truth * 1.001
        assert truth <= solution.high * 1.001
        assert ("between" in str(result)) is not solution.is_reliable


@pytest.mark.slow
def test_interrupt_gives_bounds_that_refine_narrows(monkeypatch: pytest.MonkeyPatch) -> None:
    simulate = RestingStateSpace.simulate

    def interrupt(space: RestingStateSpace, task: Any) -> Any:
        if len(task[0]) > 1:
            raise KeyboardInterrupt
        return simulate(space, task)

    monkeypatch.setattr(RestingStateSpace, "simulate", interrupt)
    with pytest.warns(UserWarning, match="only bounds"):
        result = build_cluster(2).expected_downtime(**RARE)
    monkeypatch.undo()
    assert "between" in get_alt_text(result.plot())
    assert result.summary()[["downtime", "availability"]].isna().all(axis=None)
    result.refine()
    assert result.is_complete


def test_limit_gives_bounds(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(expected_downtime, "MAX_WORK", 1)
    with pytest.warns(UserWarning, match=r"refine\(\)"):
        assert "between" in repr(build_cluster(2).expected_downtime(**RARE))


def test_reaction_without_an_end_stays_unknown(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(reaction, "_MAX_WAITS", 1)
    cluster = build_cluster(1, monitor_interval=600)
    with pytest.warns(UserWarning, match="never comes to rest"):
        summary = cluster.expected_downtime(resource_mttf=DAY).summary()
    assert summary["downtime_high"][0] > 0.99 * YEAR


@pytest.fixture(params=["processes", pytest.param("dask", marks=pytest.mark.exhaustive)])
def executor(request: pytest.FixtureRequest) -> Iterator[Any]:
    if request.param == "dask":
        distributed = pytest.importorskip("distributed", reason="requires the 'dask' extra")
        with distributed.Client(n_workers=1, threads_per_worker=2, dashboard_address=None) as client:
            yield client.get_executor()
    else:
        with ProcessPoolExecutor(2, get_context("spawn")) as pool:
            yield pool


@pytest.mark.exhaustive
@pytest.mark.slow
def test_results_do_not_depend_on_executor(executor: Any) -> None:
    cluster = build_cluster(2, stickiness=100)
    arguments = {**PARTITIONS, "node_count": [2, 3]}
    expected, result = cluster.expected_downtime(**arguments), cluster.expected_downtime(**arguments, executor=executor)
    pd.testing.assert_frame_equal(result.causes(), expected.causes(), check_exact=True)
    assert str(result) == str(expected)  # It would mention a worker that failed.


# Arguments


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        ({}, "Nothing would fail"),
        ({"node_mttf": YEAR}, "both node_mttf and node_mttr"),
        ({**RARE, "partition_mttr": HOUR}, "both partition_mttf and partition_mttr"),
        ({"node_mttf": 30, "node_mttr": 2}, "Plain numbers are seconds"),
        ({**RARE, "response_time": -1}, "response_time must be"),
        ({**RARE, "node_mttr": "4 hours"}, "node_mttr must be"),
        ({**RARE, "node_mttr": [HOUR, float("nan")]}, "node_mttr must be"),
        ({**RARE, "duration": 0}, "duration must be"),
        ({**RARE, "node_count": []}, "is empty"),
        ({**RARE, "node_count": [2, 99]}, "99"),
        ({**RARE, "stikiness": 1}, "stickiness"),
        ({**RARE, "resource": "wbe"}, "wbe"),
        ({"resource_mttf": {"web": DAY}}, r"primitives .*vip, httpd"),
        ({"crash_loop_mttf": {"httpd": 30}}, "Plain numbers are seconds"),
        ({**RARE, "executor": 4}, "executor must be"),
    ],
)
def test_invalid_argument_raises_before_any_work(
    arguments: dict[str, Any], message: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(expected_downtime, "prepare_cluster", pytest.fail)
    with pytest.raises(ValueError, match=message):
        Session("tutorial").expected_downtime(**arguments)


def test_cluster_without_service_is_rejected() -> None:
    with pytest.raises(ValueError, match="no service"):
        Cluster(["node1"]).expected_downtime(**RARE)


@pytest.mark.parametrize("duration", [np.timedelta64(2, "h"), np.timedelta64(7200 * 10**9, "ns"), pd.Timedelta("2h")])
def test_numpy_and_pandas_durations_keep_their_unit(duration: Any) -> None:
    timeline = build_cluster(1).simulate_failures(duration, **RARE).replay.timeline()
    assert timeline.end - timeline.start == pytest.approx(2 * HOUR)


# Random histories


@pytest.mark.slow
def test_history_is_down_exactly_while_its_only_node_is() -> None:
    history = build_cluster(1).simulate_failures(60 * DAY, node_mttf=10 * DAY, node_mttr=DAY)
    times = [time for time, _, _ in list_faults(history)]
    periods = list(zip(times[::2], [*times[1::2], 60 * DAY], strict=False))
    broken = sum(end - start for start, end in periods)
    assert 0 < (1 - history.availability()) * 60 * DAY - broken < 60 * len(periods)


@pytest.mark.slow
def test_clusters_meet_the_same_failures_for_the_same_seed() -> None:
    rates = {"node_mttf": 10 * DAY, "node_mttr": DAY}
    plain, sticky = build_cluster(2), build_cluster(2, stickiness=100)
    history = plain.simulate_failures(20 * DAY, seed=1, **rates)
    assert isinstance(history, Cluster)
    assert list_faults(history) == list_faults(sticky.simulate_failures(20 * DAY, seed=1, **rates))
    assert list_faults(history) != list_faults(plain.simulate_failures(20 * DAY, seed=2, **rates))
    assert Cluster.loads(history.dumps()).availability() == history.availability() < 1


def test_history_with_too_many_failures_is_refused() -> None:
    with pytest.raises(ValueError, match="limit is"):
        build_cluster(1).simulate_failures(10 * YEAR, resource_mttf=HOUR)


@pytest.mark.slow
@pytest.mark.exhaustive
@pytest.mark.parametrize(
    "name", ["fencing", "threshold", "qdevice", "drbd", "loop", "loop-threshold", "group", "slow-start", "remote"]
)
def test_random_histories_agree(name: str) -> None:
    assert abs(compare(DESIGNS[name], history_count=25).deviation) < 3


@pytest.mark.slow
def test_remote_node_without_fencing_agrees_with_recorded_histories() -> None:
    design = DESIGNS["remote"]
    result = design.build().expected_downtime(duration=30 * DAY, **design.rates)
    # The mean of 600 histories, with two standard errors. Without the recheck, the result is twice as high, and
    # without the order of the operation history, a third lower.
    assert result.summary()["downtime"][0] == pytest.approx(44.2 * HOUR, abs=3 * HOUR)


@pytest.mark.slow
def test_each_instance_of_a_clone_crashes_at_the_given_rate() -> None:
    cluster = Cluster(["a", "b", "c"])
    cluster.add_resource("cache")
    cluster.add_clone("caches", "cache")
    graph = cluster.expected_downtime(resource_mttf=DAY).graph()
    assert sum(rate for _, _, rate in graph.out_edges(0, data="rate")) == pytest.approx(3 / DAY)
    history = cluster.simulate_failures(30 * DAY, resource_mttf=DAY)
    assert [history.fail_count("cache", node) for node in cluster.nodes] == pytest.approx([30] * 3, abs=14)


@pytest.mark.slow
def test_example_of_a_failover_has_no_needless_failure() -> None:
    cluster = Cluster(["a", "b", "c"], fencing=True, stickiness=100)
    cluster.add_resource("web")
    result = cluster.expected_downtime(node_mttf=30 * DAY, node_mttr=600)
    (index,) = result.causes().query("cause == 'failover'").index
    assert [node for _, _, node in list_faults(result.session(index))] == cluster.running()["web"]


@pytest.mark.slow
@pytest.mark.exhaustive
def test_lower_bound_keeps_the_causes_that_no_failure_timeout_affects() -> None:
    cluster = Cluster(["a", "b", "c"], fencing=True, stickiness=100, migration_threshold=3, failure_timeout=DAY)
    for name, seconds in (("vip", 0), ("db", 60), ("web", 0)):
        cluster.add_resource(name, start_time=seconds)
    cluster.add_group("stack", ["vip", "db", "web"])
    result = cluster.expected_downtime(**PARTITIONS, resource_mttf=30 * DAY)
    assert result.summary()["downtime_low"].item() > 0.95 * result.causes()["downtime"].sum()
