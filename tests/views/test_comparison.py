"""Tests of what a comparison says: it agrees with `running` and `downtime`, and credits no setting with chance."""

import re
from random import Random
from typing import Any

import pytest

from hasim import Cluster, Session
from hasim.i18n import split_sentences, translate
from hasim.i18n.display import format_duration
from tests.support import generate_seeds
from tests.support.lesson_cards import list_cards, list_scenes
from tests.support.stories import SETTINGS, agree, make_story, measure, play

pytestmark = pytest.mark.slow

CHANGES: list[dict[str, Any]] = [
    *SETTINGS,
    {"fencing": True},
    {"no_quorum_policy": "ignore"},
    {"no_quorum_policy": "freeze"},
    {"node_count": 2},
    {"stickiness": 1_000_000},
    {"command": "crm configure op_defaults on-fail=stop"},
    {"fencing": True, "migration_threshold": 1, "failure_timeout": 60},
]
PROXY = """property stonith-enabled=false
primitive addr IPaddr2 params ip=192.0.2.10 cidr_netmask=24 op monitor interval=10s
primitive proxy ocf:heartbeat:nginx op monitor interval=60s
clone proxies proxy
colocation addr-with-proxy inf: addr proxies
"""


def create_cluster(**settings: Any) -> Cluster:
    cluster = Cluster(["n1", "n2", "n3"], **settings)
    cluster.add_resource("vip")
    cluster.add_resource("web")
    cluster.add_colocation("web", "vip")
    return cluster


def format_downtime(session: Session, resource: str) -> str:
    return format_duration(session.downtime(resource)["seconds"].sum(), "en")


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("seed", generate_seeds(45))
def test_text_is_short_and_agrees_with_placement_and_downtime(seed: int) -> None:
    cluster, _ = play(make_story(seed))
    comparison = cluster.what_if(**CHANGES[seed % len(CHANGES)])
    text, sessions = comparison.explanation, (comparison.original, comparison.alternative)
    before, after = map(measure, sessions)
    differing = {name for name in before if not agree({name: before[name]}, after)}
    if "No difference" in text or "Same final placement" in text:
        assert not differing, text
        assert [each.node for each in sessions[0].replay.timeline().fencings] == [
            each.node for each in sessions[1].replay.timeline().fencings
        ]
    words = text.split()
    assert 0 < len(words) <= 50, text
    runs = [tuple(words[start : start + 8]) for start in range(len(words) - 7)]
    assert len(runs) == len(set(runs)), text
    for session, outcome, seconds in zip(sessions, comparison.outcomes, comparison.summary()["downtime"], strict=True):
        assert seconds == pytest.approx(session.downtime(comparison.resource)["seconds"].sum())
        total = format_downtime(session, comparison.resource)
        # A total that includes a split brain is followed by its parts.
        assert not seconds or any(text in outcome for text in (f"down for {total}", f"total {total} "))


def test_subject_is_resource_that_differs_and_not_last_one_affected() -> None:
    cluster = create_cluster()
    cluster.kill("web")
    cluster.kill("web")
    cluster.power("n1", on=False)
    comparison = cluster.what_if(monitor_interval=60)
    assert "the monitor runs every 60 s: detecting failures takes" in comparison.explanation
    assert comparison.primitive == "web"
    assert "highest fail count was 2 (web)" in cluster.what_if(migration_threshold=5).explanation
    assert "With the change, the recovery waits 1 s for fencing" in cluster.what_if(fencing=True).explanation


def test_failback_is_credited_to_expiry_and_not_to_kill() -> None:
    cluster = create_cluster(preferred_node="n1", migration_threshold=1)
    cluster.kill("web")
    cluster.wait(300)
    text = cluster.what_if(failure_timeout=120).explanation
    assert "expired" in text
    assert "killed" not in text


def test_moment_of_failure_is_not_credited_to_setting() -> None:
    session = Session("tutorial")
    session.wait(8)
    session.run("node1", "pkill -9 httpd")
    session.settle()
    comparison = session.what_if(command="sleep 4")
    old, new = comparison.summary()["downtime"]
    assert new == pytest.approx(old, abs=0.01)
    assert "No difference" in comparison.explanation


def test_address_that_moves_is_preferred_to_clone_that_failed() -> None:
    session = Session.from_config(PROXY, nodes=["ash", "elm"])
    session.kill("proxy", "ash")
    summary = session.what_if(migration_threshold=1).summary()
    assert summary[["resource", "nodes"]].to_numpy().tolist() == [["addr", ("ash",)], ["addr", ("elm",)]]


def test_split_brain_does_not_read_as_better_in_either_direction() -> None:
    cluster = create_cluster()
    cluster.partition(["n1"])
    cluster.wait(100)
    comparison = cluster.what_if(no_quorum_policy="ignore")
    assert comparison.summary()["duplicated"].tolist() == pytest.approx([0, 160], abs=2)
    for each in (comparison, comparison.alternative.what_if(no_quorum_policy="stop")):
        assert "(split brain)" in " ".join(each.outcomes)
        assert "risking data corruption" in split_sentences(each.explanation)[0]
        assert "no downtime" not in str(each)


def test_lowering_clone_max_makes_no_earlier_instance_a_duplicate() -> None:
    session = Session.from_config(
        "property stonith-enabled=false\nprimitive job Dummy\nclone jobs job", nodes=["a", "b"]
    )
    session.wait(30)
    session.run("a", "crm resource meta jobs set clone-max 1")
    session.settle()
    assert session.what_if(stickiness=7).summary()["duplicated"].tolist() == [0, 0]


def test_missing_unpromoted_instance_and_deleted_resource_are_named() -> None:
    configuration = """property stonith-enabled=false
primitive db ocf:pacemaker:Stateful op monitor interval=10s role=Promoted op monitor interval=11s role=Unpromoted
clone dbs db meta promotable=true
primitive job Dummy
"""
    session = Session.from_config(configuration, nodes=["ash", "elm"])
    session.kill("db", "ash")
    assert "promoted on elm and unpromoted on ash" in session.what_if(migration_threshold=1).outcomes[0]
    assert session.what_if(command="pcs resource delete job").outcomes[1] == "job is not configured"


@pytest.mark.parametrize("is_followed_by_unrelated_action", [False, True])
def test_first_differing_decision_has_its_reason(is_followed_by_unrelated_action: bool) -> None:
    cluster = create_cluster(migration_threshold=2)
    cluster.kill("web")
    cluster.kill("web")
    if is_followed_by_unrelated_action:
        cluster.standby("n3")
    text = cluster.what_if(migration_threshold=3).explanation
    assert text.startswith("With the change, web ends up on n1 instead of n2. ")
    assert "After “kill web” no. 2 with the change, web restarts on n1: the monitor" in text
    assert text.endswith("fail count (2) was below migration-threshold (3).")


@pytest.mark.parametrize(
    ("change", "reason"), [({"node_count": 5}, "1 of 3"), ({"no_quorum_policy": "ignore"}, "=stop")]
)
def test_quorum_and_not_fencing_explains_why_resource_keeps_running(change: dict[str, Any], reason: str) -> None:
    cluster = create_cluster(fencing=True, preferred_node="n1")
    cluster.power("n3", on=False)
    cluster.power("n2", on=False)
    assert reason in cluster.what_if(**change).explanation


def test_subject_is_resource_that_user_acted_on() -> None:
    cluster = Cluster(["n1", "n2"], stickiness=0)
    for name in ("a", "b", "c"):
        cluster.add_resource(name)
    cluster.kill("a")
    cluster.standby("n2")
    cluster.online("n2")
    assert cluster.what_if(preferred_node="n2").resource == "a"


def test_placement_before_first_action_is_first_difference() -> None:
    cluster = create_cluster(preferred_node="n1")
    cluster.power("n1", on=False)
    text = cluster.what_if(preferred_node="n3").explanation
    assert "With the change, at first, vip starts out on n3" in text
    assert "prefer n3" in text


def test_stop_after_different_start_is_explained() -> None:
    cluster = Cluster(["n1", "n2"])
    cluster.add_resource("web")
    cluster.standby("n2")
    explanation = cluster.what_if(command="crm resource ban web n1").explanation
    assert explanation.startswith("Originally, “standby n2” missed web, which did not run on n2.")
    assert "With the change, web ends up down instead of running normally" in explanation
    assert "n2 is in standby" in explanation


def test_restart_is_no_reason_for_ineffective_stickiness() -> None:
    cluster = create_cluster()
    cluster.kill("web")
    assert cluster.what_if(stickiness=100).explanation.endswith(translate("what_if.why.stickiness", "en"))


def test_second_failed_start_is_named() -> None:
    session = Session("tutorial")
    session.run("node1", "echo Bogus >> /etc/httpd/conf/httpd.conf")
    session.kill("httpd")
    text = session.what_if(command="crm configure property start-failure-is-fatal=false").explanation
    assert "with the change, 2 attempts to start httpd on node1 fail: start-failure-is-fatal=false" in text


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize(("loser", "winner"), [("node1", "node2"), ("node2", "node1")])
def test_delay_on_device_that_is_created_later_decides_fence_race(loser: str, winner: str) -> None:
    session = Session("tutorial")
    session.kill("httpd")
    session.run(
        "node1",
        "crm configure primitive switch stonith:fence_apc params ip=192.168.0.250 username=apc password=apc "
        "pcmk_host_map='node1:1;node2:2' pcmk_reboot_action=off",
    )
    session.run("node1", "crm configure property stonith-enabled=true")
    session.partition(["node1"])
    comparison = session.what_if(command=f"crm resource param switch set pcmk_delay_base {winner}:15s")
    assert comparison.alternative.running()["httpd"] == [winner]
    assert f"pcmk_delay_base made {loser} wait 15 s longer" in comparison.explanation.rpartition("With the change")[2]


@pytest.mark.parametrize("change", [{"fencing": False}, {"command": "crm configure property stonith-enabled=false"}])
def test_gain_from_disabling_fencing_names_its_risk(change: dict[str, Any]) -> None:
    cluster = Cluster(["n1", "n2", "n3"])
    cluster.add_resource("web")
    cluster.power("n1", on=False)
    fenced = cluster.what_if(fencing=True)
    assert "risking data corruption" in fenced.explanation
    assert "risking data corruption" in fenced.alternative.what_if(**change).explanation


def test_failure_that_calls_for_fencing_is_named() -> None:
    cluster = create_cluster(fencing=True)
    cluster.kill("web")
    assert "has on-fail=fence" in cluster.what_if(command="crm configure op_defaults on-fail=fence").explanation


def test_gain_from_another_takeover_without_fencing_names_its_risk() -> None:
    cluster = create_cluster()
    cluster.power("n1", on=False)
    cluster.power("n2", on=False)
    for change in ({"no_quorum_policy": "ignore"}, {"node_count": 5}):
        text = cluster.what_if(**change).explanation
        assert "2 takeovers without fencing (risking data corruption) instead of 1" in text


def test_policy_is_named_if_node_is_fenced_either_way() -> None:
    cluster = create_cluster(fencing=True)
    cluster.partition(cluster.running()["web"])
    text = cluster.what_if(no_quorum_policy="freeze").explanation
    assert "with the change, vip is not stopped on n2: n2 lost quorum, and no-quorum-policy=freeze" in text


def test_second_primary_is_subject() -> None:
    configuration = """property stonith-enabled=false
primitive db ocf:pacemaker:Stateful op monitor interval=10s role=Promoted op monitor interval=11s role=Unpromoted
clone dbs db meta promotable=true
primitive vip Dummy
colocation together inf: vip dbs:Promoted
"""
    cluster = Cluster.from_config(configuration, nodes=["n1", "n2", "n3"])
    cluster.partition(["n1"])
    outcome = cluster.what_if(no_quorum_policy="ignore").outcomes[1]
    assert re.match(r"db is promoted on n1 and n\d \(split brain\)", outcome)


def test_starting_fence_device_does_not_shift_kill_against_monitor() -> None:
    session = Session("tutorial")
    session.kill("httpd")
    old, new = session.what_if(fencing=True).summary()["downtime"]
    assert new == pytest.approx(old, abs=0.01)


def test_scores_are_those_at_time_of_move() -> None:
    cluster = Cluster(["n1", "n2"])
    cluster.add_resource("web")
    cluster.add_location("web", "n1", 100)
    cluster.standby("n1")
    cluster.online("n1")
    cluster.add_resource("unrelated")
    assert "total score 100, compared with 50 on n2" in cluster.what_if(stickiness=50).explanation


def test_detection_is_told_apart_from_waiting() -> None:
    session = next(card.session for card in list_cards("02-status-and-logs") if card.name.endswith("/kill-now"))
    comparison = session.what_if(monitor_interval="2s")
    assert "depends on the moment of the failure, and averages 1 s instead of 5 s" in comparison.explanation
    assert "wait" not in comparison.explanation


def test_unchanged_result_reports_the_outage_that_clients_saw() -> None:
    session = Session("tutorial")
    session.partition(["node1"], ["node2"])
    session.wait(60)
    session.heal()
    comparison = session.what_if(no_quorum_policy="stop")
    seconds = session.downtime(comparison.summary()["resource"].iloc[0])["seconds"].sum()
    assert seconds == pytest.approx(session.downtime()["seconds"].sum(), abs=0.5)
    assert f"total {format_duration(seconds, 'en')} (down " in str(comparison)


def test_a_change_that_leaves_a_resource_stopped_names_the_obstacle_on_each_node() -> None:
    session = Session("tutorial")
    for _ in range(3):
        session.kill("httpd")
    text = session.what_if(migration_threshold=1).explanation
    assert text.startswith("With the change, web ends up down instead of running normally")
    assert "With the change, httpd reached its migration threshold on node1 and node2" in text
    assert "node2 is in standby" in session.what_if(command="crm node standby node2").explanation


def test_a_change_that_saves_a_resource_names_what_kept_it_down() -> None:
    cluster = create_cluster()
    cluster.power("n1", False)
    cluster.power("n2", False)
    assert "no quorum" in cluster.what_if(node_count=5).explanation


def test_a_preference_that_changes_nothing_names_what_outweighed_it() -> None:
    session = Session("tutorial")
    session.power("node1", False)
    assert "stickiness keeps" in session.what_if(preferred_node="node2").explanation


def test_an_alternative_says_why_a_resource_stays_after_its_failure_has_expired() -> None:
    cluster = create_cluster(migration_threshold=1)
    cluster.kill("vip")
    cluster.wait(200)
    assert "it stays on n2" in cluster.what_if(failure_timeout=60).alternative.why("vip").summary


def test_resource_that_failed_to_stop_is_blocked_and_has_the_larger_total() -> None:
    session = Session("tutorial")
    session.run("node1", "pkill -STOP -x httpd")
    session.settle()
    comparison = session.what_if(fencing=True)
    assert comparison.summary()["state"].tolist() == ["blocked", "running"]
    old, new = comparison.summary()["downtime"]
    assert old - new == pytest.approx(60, abs=1)
    assert comparison.explanation.startswith("With the change, web ends up running normally instead of down")
    assert comparison.outcomes[0].startswith("web is blocked on node1")


def test_blocked_resource_without_a_process_is_not_called_stopped() -> None:
    cluster = Cluster(["node1", "node2"])
    cluster.add_resource("web", on_fail="block")
    cluster.kill("web")
    assert cluster.running() == {"web": []}
    comparison = cluster.what_if(on_fail="restart")
    assert comparison.summary()["state"].tolist() == ["blocked", "running"]
    assert comparison.outcomes[0].startswith("web is blocked on node1")


def test_slower_monitor_that_is_lucky_does_not_read_as_better() -> None:
    session = Session("tutorial")
    session.kill("httpd")
    detection = session.what_if(monitor_interval=60).alternative.downtime("httpd")["detection"].sum()
    session.undo()
    session.wait(detection - 0.5)  # Just before the slower monitor.
    session.kill("httpd")
    comparison = session.what_if(monitor_interval=60)
    old, new = comparison.summary()["downtime"]
    assert new < old
    assert split_sentences(comparison.explanation)[0].endswith("but only by chance.")
    assert "averages 30 s instead of 5 s" in comparison.explanation


def test_resource_that_is_about_to_start_is_not_called_down() -> None:
    cluster = Cluster(["n1", "n2"])
    for name in ("fs", "db", "app"):
        cluster.run("n1", f"pcs resource create {name} ocf:pacemaker:Dummy --group stack")
    cluster.settle()
    for line in ("pcs resource disable db", "pcs node standby n1", "pcs resource enable db"):
        cluster.run("n1", line)
        cluster.settle()
    assert "with the change, app starts on n2" in cluster.what_if(preferred_node="n2").explanation


def test_reason_is_about_the_dependency_that_moved() -> None:
    cluster = Cluster(["n1", "n2", "n3"])
    cluster.add_resource("web", migration_threshold=1)
    cluster.add_resource("db", start_time=20)
    cluster.add_resource("api", preferred_node="n3")
    cluster.add_order("db", "api")
    cluster.kill("web")
    assert "db runs on n2: stickiness keeps db" in cluster.what_if(stickiness=100).explanation


def test_run_that_is_still_down_has_its_obstacle_named_although_the_other_risks_data() -> None:
    cluster = Cluster(["n1", "n2", "n3"])
    cluster.add_resource("web")
    cluster.partition(["n1"])
    cluster.heal()
    cluster.power("n2", on=False)
    text = cluster.what_if(fencing=True).explanation
    assert "web ends up down instead of running normally" in text
    assert "without quorum (1 of 3 votes" in text


def test_cluster_without_resources_has_no_ending() -> None:
    assert "In both runs" not in Cluster(["n1", "n2"]).what_if(fencing=True).explanation


@pytest.mark.parametrize("fencing", [False, True])
def test_fencing_and_not_its_race_or_quorum_explains_a_split_brain(fencing: bool) -> None:
    cluster = Cluster(["node1", "node2"], fencing=fencing)
    cluster.add_resource("files")
    cluster.partition(["node1"], ["node2"])
    cluster.wait(90)
    cluster.heal()
    explanation = cluster.what_if(fencing=not fencing).explanation
    assert "fencing" in explanation
    assert not re.search("two_node grants|pcmk_delay", explanation)


def test_ignored_failure_is_not_blamed_on_the_nodes() -> None:
    cluster = Cluster(["node1", "node2"], on_fail="ignore")
    cluster.add_resource("cache")
    cluster.kill("cache")
    explanation = cluster.what_if(on_fail="restart").explanation
    assert ("on-fail=ignore" in explanation, "no node" in explanation) == (True, False)


def test_obstacle_from_a_later_step_is_not_told_as_the_first_difference() -> None:
    session = Session("tutorial")
    for _ in range(3):
        session.kill("httpd")
    session.cleanup("httpd")
    session.move("web", "node1", force=True)
    for _ in range(3):
        session.kill("httpd")
    *_, reason = split_sentences(session.what_if(migration_threshold=4).explanation)
    assert "cli-ban" not in reason or reason.startswith("Originally, ")  # It names no step.


@pytest.mark.slow
def test_running_address_does_not_stand_for_a_website_that_is_down() -> None:
    session = Session("tutorial")
    for _ in range(3):
        session.kill("httpd")
    session.power("node2", on=False)
    comparison = session.what_if(fencing=True)
    assert (comparison.primitive, comparison.summary()["state"].tolist()) == ("httpd", ["stopped"] * 2)
    assert "In both runs, web ends up down." in comparison.explanation
    assert [patch.get_gid() for patch in comparison.plot().axes[0].patches].count("open-end") == 2


@pytest.mark.slow
@pytest.mark.exhaustive(sample=3)
@pytest.mark.parametrize("seed", range(40))
def test_every_service_that_ends_down_is_named(seed: int) -> None:
    rng = Random(seed)
    names = ["web", "db", "mail"]
    cluster = Cluster(["ash", "elm"], migration_threshold=rng.randint(1, 2))
    for name in names:
        cluster.add_resource(name)
    for name in rng.choices(names, [3, 2, 1], k=6):
        if cluster.running()[name]:
            cluster.kill(name)
    comparison = cluster.what_if(
        **rng.choice([{"migration_threshold": 3}, {"monitor_interval": 30}, {"fencing": True}])
    )
    for name in names:
        ends_down = not (comparison.original.running()[name] and comparison.alternative.running()[name])
        assert (
            bool(
                re.search(rf"\b{name}\b[^.]* ends? up (down|running normally instead of down)", comparison.explanation)
            )
            == ends_down
        )
    assert len(comparison.explanation.split()) <= 50


@pytest.mark.slow
@pytest.mark.parametrize("timeout", [3600, 7 * 86_400])
def test_distant_expiry_is_awaited_only_if_it_tells_the_runs_apart(timeout: int) -> None:
    cluster = Cluster(["a"], migration_threshold=1)
    cluster.add_resource("web")
    cluster.kill("web")
    comparison = cluster.what_if(failure_timeout=timeout)
    assert comparison.explanation.startswith("With the change, web ends up running normally instead of down")
    assert "instead of at least" in comparison.explanation
    cluster.configure(failure_timeout=timeout)
    assert cluster.what_if(stickiness=100).summary()["state"].tolist() == ["stopped"] * 2


@pytest.mark.slow
def test_added_node_has_its_side_of_a_cut_link_named() -> None:
    cluster = Cluster(["node1", "node2"])
    cluster.add_resource("web")
    assert cluster.what_if(node_count=3).notes == ()
    cluster.fault("cut", between=["node1", "node2"])
    cluster.settle()
    comparison = cluster.what_if(node_count=3)
    assert comparison.notes == ("The added node3 is on node2's side of each cut link.",)
    assert [comparison.alternative.has_quorum(node) for node in cluster.nodes] == [False, True]


@pytest.mark.parametrize("node", ["node1", "node2"])
def test_resource_that_was_created_later_is_not_said_to_stay_down(node: str) -> None:
    for scene in list_scenes("22-centos7-walkthrough"):
        if scene.session.running().get("httpd"):
            assert "stays down" not in scene.session.what_if(preferred_node=node).explanation, scene.name


@pytest.mark.parametrize("demo", ["06-failure-handling", "09-maintenance", "13-network-monitoring", "14-your-cluster"])
def test_nothing_favors_a_failback_in_the_demos_that_say_so(demo: str) -> None:
    for scene in list_scenes(demo):
        comparison = scene.session.what_if(stickiness=0)
        assert comparison.original.running() == comparison.alternative.running(), scene.name
