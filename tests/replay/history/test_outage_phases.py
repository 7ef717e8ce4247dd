"""The phases of an outage add up, and each setting lengthens only the phase that it is about."""

import random

import pytest

from hasim import Cluster, Session
from hasim.replay.history.outage_phases import PHASES

NODES = ["node1", "node2", "node3"]


def build_cluster(nodes=NODES, **settings):
    cluster = Cluster(nodes, stickiness=100, **settings)
    cluster.add_resource("web")
    return cluster


def read_phases(session, resource="web"):
    (row,) = session.downtime(resource).to_dict("records")
    return {phase: row[phase] for phase in PHASES}


def list_changed(first, second):
    return [phase for phase in PHASES if abs(first[phase] - second[phase]) > 0.05]


def power_off_host(cluster):
    cluster.power(cluster.running()["web"][0], on=False)


@pytest.mark.slow
@pytest.mark.exhaustive(sample=4)
@pytest.mark.parametrize("seed", range(20))
def test_phases_add_up_in_random_stories(seed):
    rng = random.Random(seed)
    cluster = build_cluster(fencing=rng.random() < 0.5, migration_threshold=rng.choice([1, 3]))
    power_off_host(cluster)
    for _ in range(8):
        node, settle = rng.choice(NODES), rng.random() < 0.7
        actions = [
            ("kill", ["web"], {}),
            ("cleanup", ["web"], {}),
            ("standby", [node], {}),
            ("online", [node], {}),
            ("power", [node], {"on": rng.random() < 0.6}),
            ("partition", [[node], [other for other in NODES if other != node]], {}),
            ("heal", [], {}),
        ]
        verb, arguments, options = rng.choice(actions)
        try:
            getattr(cluster, verb)(*arguments, **options, settle=settle)
        except ValueError:  # The action is not possible in this state.
            continue
        cluster.wait(rng.choice([0, 2, 100]))
    outages = cluster.downtime()
    assert (outages[list(PHASES)] >= 0).all(axis=None)
    assert outages[list(PHASES)].sum(axis=1).tolist() == pytest.approx(outages["seconds"].tolist())
    assert (outages["trigger"] != "").all()
    # Nothing in this cluster takes long, except for waiting.
    assert (outages[["detection", "fencing", "recovery"]] < 60).all(axis=None)


def test_longer_monitor_interval_changes_only_detection():
    results = []
    for interval in (10, 60):
        cluster = build_cluster(monitor_interval=interval)
        cluster.kill("web")
        results.append(read_phases(cluster))
    assert list_changed(*results) == ["detection"]
    assert results[0]["waiting"] == results[0]["fencing"] == 0


@pytest.mark.slow
def test_fence_delay_changes_only_fencing():
    results = []
    for delay in (0, 15):
        cluster = build_cluster(fencing=True)
        for device in sorted(set(cluster.running()) - {"web"}):
            assert cluster.run("node1", f"crm_resource -r {device} -p pcmk_delay_base -v {delay}").exit == 0
        cluster.settle()
        power_off_host(cluster)
        results.append(read_phases(cluster))
    assert list_changed(*results) == ["fencing"]
    assert results[1]["fencing"] - results[0]["fencing"] == pytest.approx(15, abs=0.1)
    assert results[0]["waiting"] == 0


def test_later_cleanup_changes_only_waiting():
    results = []
    for pause in (20, 500):
        cluster = build_cluster(["node1"], migration_threshold=1)
        cluster.kill("web")
        cluster.wait(pause)
        cluster.cleanup("web")
        results.append(read_phases(cluster))
    assert list_changed(*results) == ["waiting"]


@pytest.mark.slow
def test_lost_quorum_is_waiting():
    cluster = build_cluster()
    others = [node for node in NODES if node not in cluster.running()["web"]]
    for node in others:
        cluster.power(node, on=False)
    cluster.wait(1000)
    cluster.power(others[0], on=True)
    phases = read_phases(cluster)
    assert phases["detection"] == 0
    assert phases["waiting"] > 1000
    assert others[1] in cluster.downtime("web")["trigger"][0]


def test_failure_that_no_node_is_left_to_detect_is_waiting():
    cluster = build_cluster(["node1"])
    power_off_host(cluster)
    cluster.wait(1000)
    cluster.power("node1", on=True)
    assert read_phases(cluster)["detection"] == 0


def test_planned_stop_has_no_detection():
    session = Session("tutorial")
    session.standby("node1")
    phases = read_phases(session)
    assert [phase for phase in PHASES if phases[phase]] == ["recovery"]


@pytest.mark.slow
def test_loss_of_another_node_does_not_end_detection():
    cluster = build_cluster(monitor_interval=600)
    other = next(node for node in NODES if node not in cluster.running()["web"])
    cluster.kill("web", settle=False)
    cluster.power(other, on=False, settle=False)
    cluster.wait(30)
    phases = read_phases(cluster)
    assert [phase for phase in PHASES if phases[phase]] == ["detection"]
    assert "killed" in cluster.downtime("web")["trigger"][0]


@pytest.mark.parametrize(("lang", "ending"), [("en", "lost power"), ("ja", "ました")])
def test_trigger_is_a_complete_statement(lang, ending):
    session = Session("tutorial", lang=lang)
    session.power("node1", on=False)
    (trigger,) = session.downtime("web")["trigger"]
    assert "node1" in trigger
    assert trigger.endswith(ending)


def test_availability_counts_overlapping_outages_once():
    cluster = build_cluster(["node1"])
    cluster.add_resource("db")
    assert cluster.availability() == 1
    cluster.wait(1000)
    cluster.power("node1", on=False)
    cluster.wait(1000)
    assert cluster.availability() == pytest.approx(cluster.availability("web"))
    assert cluster.availability() == pytest.approx(0.5, abs=0.05)


def test_resource_that_has_never_run_has_no_detection():
    session = Session("two-servers", configure="primitive web ocf:pacemaker:Dummy")  # It lacks a fence device.
    session.wait(30)
    phases = read_phases(session)
    assert phases["detection"] == 0
    assert phases["waiting"] > 20
