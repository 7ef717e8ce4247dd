"""Tests of `Session.simulate_failures`, against calculations that do not use the simulator."""

from collections.abc import Iterator
from concurrent.futures import ProcessPoolExecutor, ThreadPoolExecutor
from datetime import timedelta
from multiprocessing import get_context
from threading import Event
from typing import Any

import numpy as np
import pandas as pd
import pytest

from hasim import Cluster, Session
from hasim import study as study_module
from hasim.analysis.availability_estimate import estimate_availability
from hasim.analysis.random_failures import FailureModel, measure_run
from hasim.replay.log.inputs import FaultAction
from hasim.study import FailureStudy

HOUR, DAY = 3600, 86_400
NODE_FAILURES: dict[str, Any] = {"node_mttf": 10 * DAY, "node_mttr": 3 * DAY}
PARTS = ["detection", "fencing", "recovery", "waiting", "split_brain"]
MAX_RECOVERY_SECONDS = 90
"""An upper limit for booting a node, forming a cluster, and starting a resource."""
WITHOUT_WAIT_FOR_ALL = "sed -i 's/two_node: 1/two_node: 1\\n    wait_for_all: 0/' /etc/corosync/corosync.conf"


@pytest.fixture
def cluster() -> Cluster:
    cluster = Cluster(["node1", "node2"], stickiness=100)
    cluster.add_resource("web")
    return cluster


def list_faults(session: Session) -> list[tuple[float, str, str]]:
    """Return the (seconds into the run, kind, node) of each injected fault."""
    start = session.replay.timeline().start
    return [
        (round(step.world.time / 1000 - start, 3), action.kind, action.where["node"])
        for step in session.history
        if isinstance(action := step.input.action, FaultAction) and not step.input.is_initial
    ]


def measure_time_below(session: Session, needed: int, duration: float) -> float:
    """Return the seconds in which fewer than `needed` nodes were intact, from the inputs alone."""
    faults = list_faults(session)
    times = np.array([0, *(time for time, _, _ in faults), duration])
    intact = len(session.nodes) + np.cumsum([0, *(-1 if kind == "broken" else 1 for _, kind, _ in faults)])
    return float(np.diff(times)[intact < needed].sum())


@pytest.mark.slow
@pytest.mark.parametrize(("node_count", "needed"), [(1, 1), (3, 2), (5, 3)])
def test_downtime_is_k_out_of_n_plus_failovers(cluster: Cluster, node_count: int, needed: int) -> None:
    study = cluster.simulate_failures(90 * DAY, **NODE_FAILURES, node_count=node_count)
    row = study.runs.iloc[0]
    ideal = measure_time_below(study.session(0), needed, 90 * DAY)
    assert ideal > HOUR
    assert row.ideal_downtime == pytest.approx(ideal, abs=0.1)
    assert 0 < row.downtime - ideal < row.outages * MAX_RECOVERY_SECONDS
    assert row[PARTS].sum() == pytest.approx(row.downtime)


@pytest.mark.slow
def test_two_node_excess_comes_from_wait_for_all(cluster: Cluster) -> None:
    commands = ["true", WITHOUT_WAIT_FOR_ALL]
    runs = cluster.simulate_failures(180 * DAY, **NODE_FAILURES, command=commands).runs
    excess = runs.downtime - runs.ideal_downtime
    assert excess[0] > DAY
    assert 0 < excess[1] < runs.outages[1] * MAX_RECOVERY_SECONDS


@pytest.mark.parametrize(("node_count", "needed"), [(1, 1), (3, 2), (5, 3)])
def test_interval_usually_contains_closed_formula(node_count: int, needed: int) -> None:
    nodes = [f"node{number}" for number in range(node_count)]
    hits = 0
    for seed in range(100):
        model = FailureModel(365 * DAY, 30 * DAY, 2 * DAY, None, HOUR, seed)
        estimate = estimate_availability([model.compute_ideal_downtime(run, nodes, needed) for run in range(20)], model)
        hits += estimate.low <= model.compute_textbook_availability(node_count, needed) <= estimate.high
    assert 85 <= hits < 100


def test_short_quiet_study_claims_few_nines(cluster: Cluster) -> None:
    study = cluster.simulate_failures(DAY, node_mttf=3650 * DAY, node_mttr=HOUR, runs=2)
    (row,) = study.summary().itertuples()
    assert (row.availability, row.nines) == (1, 1)
    assert "100%" not in str(study)


@pytest.mark.slow
def test_designs_meet_same_failures_and_fenced_node_stays_off(cluster: Cluster) -> None:
    study = cluster.simulate_failures(30 * DAY, **NODE_FAILURES, node_count=[2, 3], fencing=True, seed=1)
    small, large = study.session(0), study.session(1)
    assert list_faults(small) == [fault for fault in list_faults(large) if fault[2] != "node3"]
    assert large.replay.timeline().fencings
    assert "never fail" in small.what_if(node_count=3).notes[-1]
    assert not any(each.broken and each.on for step in large.history for each in step.world.machines.values())
    assert study.runs.fencing.all()
    assert study.runs.fencing_time.sum() > 0


@pytest.mark.slow
def test_management_controller_of_failed_node_still_fences() -> None:
    lines = ["primitive app ocf:pacemaker:Dummy op monitor interval=10s"]
    for number, node in enumerate("abc", 1):
        lines.append(f"primitive f{node} stonith:fence_ipmilan params ip=10.0.0.{number} pcmk_host_list={node}")
    session = Session.from_config("\n".join(lines), nodes=list("abc"))
    row = session.simulate_failures(60 * DAY, node_mttf=20 * DAY, node_mttr=DAY).runs.iloc[0]
    assert row.fencing > 0
    assert row.downtime - row.ideal_downtime < row.outages * MAX_RECOVERY_SECONDS


@pytest.mark.slow
def test_session_reproduces_its_row_and_original_is_unchanged() -> None:
    original = Session("tutorial")
    original.kill("httpd")
    original.power("node2", False)
    before = original.dumps()
    study = original.simulate_failures(20 * DAY, **NODE_FAILURES, resource_mttf=5 * DAY, runs=2, seed=3)
    index = study.runs.downtime.idxmax()
    row, session = study.runs.loc[index], study.session(index)
    for copy in (session, Session.loads(session.dumps())):
        outages = copy.downtime()
        assert (copy.availability(), len(outages)) == (row.availability, row.outages)
        assert list(outages[["seconds", *PARTS[:4]]].sum()) == pytest.approx(list(row[["downtime", *PARTS[:4]]]))
    assert original.dumps() == before
    assert study.summary().textbook.isna().all()


@pytest.mark.slow
def test_fail_counts_add_up_until_administrator_cleans_up(cluster: Cluster) -> None:
    cluster.configure(migration_threshold=1)
    arguments: dict[str, Any] = {"duration": 20 * DAY, "resource_mttf": 2 * DAY}
    attended = cluster.simulate_failures(**arguments, response_time=timedelta(hours=2)).session(0).downtime()
    long_outages = attended[attended.seconds > 60]
    assert len(long_outages) == len(attended) // 2 > 1
    assert list(long_outages.seconds) == pytest.approx([2 * HOUR] * len(long_outages), abs=10)
    study = cluster.simulate_failures(**arguments, response_time=None, failure_timeout=[0, timedelta(minutes=10)])
    assert study.runs.availability[0] < 0.5 < 0.999 < study.runs.availability[1]


def test_frequent_failures_do_not_delay_administrator(cluster: Cluster) -> None:
    study = cluster.simulate_failures(3 * HOUR, resource_mttf=300, migration_threshold=1, failure_timeout="2h")
    assert study.session(0).downtime().seconds.max() == pytest.approx(HOUR, abs=10)


def test_split_brain_is_not_available(cluster: Cluster) -> None:
    cluster.partition(["node1"], ["node2"])
    cluster.wait(HOUR)
    assert cluster.running() == {"web": ["node1", "node2"]}
    assert cluster.availability() < 0.01
    with pytest.warns(UserWarning, match="network link is down"):
        row = cluster.simulate_failures(DAY, node_mttf=3650 * DAY, node_mttr=HOUR).runs.iloc[0]
    assert (row.availability, row.split_brain, row.downtime) == (0, DAY, DAY)


@pytest.mark.parametrize("command", ["crm node standby node2", "crm resource ban web node2"])
@pytest.mark.filterwarnings("ignore:Some nodes are not online")
def test_textbook_value_needs_every_node(cluster: Cluster, command: str) -> None:
    summary = cluster.simulate_failures(HOUR, **NODE_FAILURES, command=["true", command]).summary()
    assert summary.textbook.isna().tolist() == [False, True]


@pytest.mark.parametrize(
    "change",
    [
        *({"duration": value} for value in (0, -1, float("nan"), float("inf"), "1d", True, 1e12)),
        *({"node_mttr": None}, {"node_mttf": None}, {"node_mttf": None, "node_mttr": None}, {"resource_mttf": 0}),
        *({"node_mttf": 3, "node_mttr": 2}, {"runs": 0}, {"runs": 1.5}, {"seed": "x"}, {"resource": "wbe"}),
        *({"node_count": []}, {"node_count": [2, 0]}, {"stickyness": 1}, {"command": ["true", "false"]}),
        {"executor": 4},
    ],
    ids=str,
)
def test_invalid_argument_raises_before_any_run(
    cluster: Cluster, change: dict[str, Any], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(study_module, "measure_run", lambda *_: pytest.fail("a run was started"))
    with pytest.raises(ValueError, match=r"\w"):
        cluster.simulate_failures(**{"duration": DAY, **NODE_FAILURES, **change})


def test_stopped_node_is_started_and_maintenance_is_reported(cluster: Cluster) -> None:
    cluster.run("node2", "systemctl stop pacemaker")
    assert cluster.simulate_failures(10, **NODE_FAILURES).session(0).get_node_state("node2") == "online"
    with pytest.warns(UserWarning, match="maintenance mode"):
        cluster.simulate_failures(10, **NODE_FAILURES, command="crm configure property maintenance-mode=true")


@pytest.mark.parametrize("duration", [np.timedelta64(2, "h"), np.timedelta64(7200 * 10**9, "ns"), pd.Timedelta("2h")])
def test_numpy_and_pandas_durations_keep_their_unit(cluster: Cluster, duration: Any) -> None:
    assert repr(cluster.simulate_failures(duration, **NODE_FAILURES)).endswith("of 2 h>")


@pytest.mark.slow
@pytest.mark.exhaustive
def test_endless_retries_are_reported() -> None:
    text = """primitive app ocf:pacemaker:Dummy op monitor interval=10s
primitive r1 ocf:pacemaker:remote params server=r1 reconnect_interval=60s op monitor interval=30s
property stonith-enabled=false"""
    session = Session.from_config(text, nodes=["a", "b"])
    with pytest.warns(UserWarning, match="reconnect_interval"):
        study = session.simulate_failures(12 * DAY, node_mttf=10 * DAY, node_mttr=2 * DAY)
    assert study.runs.availability.isna().all()


def test_cluster_without_service_is_rejected() -> None:
    for session in (Cluster(["a"]), Session("bare")):
        with pytest.raises(ValueError, match="no service"):
            session.simulate_failures(DAY, **NODE_FAILURES)


def test_interrupt_keeps_runs_and_failed_run_is_reported(cluster: Cluster, monkeypatch: pytest.MonkeyPatch) -> None:
    def measure(design: Any, model: FailureModel, run: int) -> Any:
        if run in (1, 3):
            raise RuntimeError("broken run") if run == 1 else KeyboardInterrupt
        return measure_run(design, model, run)

    monkeypatch.setattr(study_module, "measure_run", measure)
    with pytest.warns(UserWarning, match=r"(?s)3 of 5 runs.*broken run"):
        study = cluster.simulate_failures(DAY, **NODE_FAILURES, runs=5)
    assert study.runs.downtime.isna().tolist() == [False, True, False]
    assert study.summary()[["runs", "failed_runs"]].to_numpy().tolist() == [[2, 1]]
    assert "broken run" in str(study.plot().axes[0].get_label())


def test_run_that_overtakes_another_is_kept(cluster: Cluster, monkeypatch: pytest.MonkeyPatch) -> None:
    release = Event()

    def measure(design: Any, model: FailureModel, run: int) -> Any:
        if run == 0:
            release.wait(10)
        return measure_run(design, model, run)

    monkeypatch.setattr(study_module, "measure_run", measure)
    study = FailureStudy(cluster, DAY, **NODE_FAILURES, runs=2)
    with ThreadPoolExecutor(2) as pool:
        next(done for done, _ in study.simulate(pool) if done)
        release.set()
    assert study.runs.run.tolist() == [1]


@pytest.mark.parametrize("lang", ["en", "ja"])
def test_plot_shows_the_table(cluster: Cluster, lang: str) -> None:
    study = FailureStudy(cluster, 10 * DAY, **NODE_FAILURES, runs=2, settings={"node_count": [1, 2]}, lang=lang)
    study.plot()  # Before the first run
    list(study.simulate())
    (ax,) = study.plot().axes
    hours = study.summary().downtime * 36.5 / HOUR
    assert [bar.get_window_extent().transformed(ax.transData.inverted()).width for bar in ax.patches] == pytest.approx(
        list(hours)
    )


@pytest.fixture(params=["threads", "processes", "dask"])
def executor(request: pytest.FixtureRequest) -> Iterator[Any]:
    if request.param == "dask":
        distributed = pytest.importorskip("distributed", reason="requires the 'dask' extra")
        with distributed.Client(n_workers=1, threads_per_worker=2, dashboard_address=None) as client:
            yield client.get_executor()
    else:
        is_threaded = request.param == "threads"
        with ThreadPoolExecutor(2) if is_threaded else ProcessPoolExecutor(2, get_context("spawn")) as pool:
            yield pool


@pytest.mark.slow
def test_results_do_not_depend_on_executor(cluster: Cluster, executor: Any) -> None:
    arguments = {"duration": 20 * DAY, **NODE_FAILURES, "resource_mttf": 5 * DAY, "runs": 2, "node_count": [2, 3]}
    expected = cluster.simulate_failures(**arguments).runs
    assert expected.downtime.nunique() == 4
    pd.testing.assert_frame_equal(cluster.simulate_failures(**arguments, executor=executor).runs, expected)
