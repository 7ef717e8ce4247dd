"""Tests that the diagram shows a cluster's mechanisms and that its countdowns match the simulation."""

from random import Random
from typing import Any

import pytest

from hasim.cluster import Cluster
from hasim.session import Session
from hasim.simulator.stack.status import records
from hasim.views.cluster_builder import build_cluster_view
from hasim.views.diagram import obstacles
from hasim.views.diagram.score_overlay import build_score_overlay
from hasim.views.diagram.serialize import serialize_view
from hasim.views.mechanisms import Mechanisms
from tests.support.fence_race import FENCE_RACE_SETUP

THREE = ["node1", "node2", "node3"]
DUMMY = "ocf:pacemaker:Dummy op monitor interval=10s"
SWITCH = 'stonith:fence_apc params ip=192.168.0.250 username=apc password=apc pcmk_host_map="node1:1;node2:2"'


def start(configuration: str, **options: Any) -> Session:
    session = Session("two-servers", configure=configuration, **options)
    session.settle()
    return session


def draw(session: Session) -> dict[str, Any]:
    return serialize_view(build_cluster_view(session), "en")


def read(session: Session) -> Mechanisms:
    return build_cluster_view(session).mechanisms


def list_facts(session: Session, node: str) -> list[str]:
    return [fact["text"] for fact in draw(session)["facts"].get(node, ())]


def find_time(session: Session, kind: type) -> int:
    return next(record.time for step in session.history for record in step.records if isinstance(record, kind))


def test_healthy_cluster_shows_no_countdowns_or_warnings() -> None:
    frame = draw(Session("tutorial"))
    nodes = ["node1", "node2"]
    assert frame["partitions"] == [{"nodes": nodes, "members": nodes, "votes": None, "countdown": None}]
    assert [device["icon"] for device in frame["devices"]] == ["gateway"]
    assert not any(frame[key] for key in ("facts", "fencing", "monitors"))
    resources = frame["nodes"][0]["resources"]
    assert [(item["group"], bool(item["clone"])) for item in resources] == [("web", False), ("web", False), ("", True)]


def test_settings_follow_the_configuration() -> None:
    def list_settings() -> list[tuple[str, str]]:
        return [(each["value"], each["tone"]) for each in draw(session)["settings"]]

    session = Session("tutorial")
    assert not list_settings()  # Both mechanisms are off, and nothing calls for them.
    session.fault("power-off", node="node2")
    assert list_settings() == [("off", "warning"), ("ignore", "warning")]
    session.run("node1", "crm -F configure property stonith-enabled=true no-quorum-policy=freeze")
    assert list_settings() == [("no device", "warning"), ("freeze", "")]
    session.run("node1", f"crm configure primitive switch {SWITCH}")
    assert list_settings() == [("on", ""), ("freeze", "")]
    assert not draw(Session("bare"))["settings"]


def test_partition_names_its_policy_only_if_it_has_diverged() -> None:
    session = start("property stonith-enabled=false", nodes=THREE)
    session.fault("unplug", node="node3")
    session.settle()
    assert not draw(session)["partitions"][1]["votes"]["note"]
    session.run("node3", "crm configure property no-quorum-policy=ignore")
    frame = draw(session)
    assert frame["settings"][1]["value"] == "stop"
    assert frame["partitions"][1]["votes"]["note"] == "no-quorum-policy=ignore"


def test_gateway_recedes_unless_it_has_a_fault() -> None:
    session = Session("tutorial")
    session.fault("unplug", node="node2")
    assert not draw(session)["devices"][0]["is_needed"]
    session.fault("host-down", host="192.168.0.1")
    assert draw(session)["devices"][0]["is_needed"]


def test_gateway_is_drawn_only_if_it_is_used_or_has_a_fault() -> None:
    session = start("property stonith-enabled=false", nodes=THREE)
    session.fault("unplug", node="node3")
    assert not draw(session)["devices"]
    session.fault("unreachable", node="node1", host="192.168.0.1")
    assert [device["note"] for device in draw(session)["devices"]] == ["✂ node1"]


def test_web_server_is_a_fact_until_the_cluster_has_a_service() -> None:
    session = Session("two-servers")
    assert not draw(session)["facts"]
    session.run("node2", "systemctl start httpd")
    facts = draw(session)["facts"]
    assert [(node, fact["text"]) for node in facts for fact in facts[node]] == [
        ("node2", "web server (httpd) running outside the cluster")
    ]
    session.run("node1", "crm -F configure primitive httpd ocf:heartbeat:apache")
    session.settle()
    assert not draw(session)["facts"]


def test_standby_node_claims_to_run_nothing_only_if_that_is_true() -> None:
    slow = "primitive slow ocf:pacemaker:Dummy params op_sleep=15 op start timeout=30s op stop timeout=10s op monitor"
    session = start(f"property stonith-enabled=false\n{slow} interval=30s timeout=30s")
    session.standby("node2")
    session.standby("node1")
    assert [node["short_label"] for node in draw(session)["nodes"]] == ["standby", "standby: runs no resources"]


def test_fence_device_is_on_a_card_only_if_its_resource_has_failed() -> None:
    def list_resources() -> list[str]:
        return [item["id"] for node in draw(session)["nodes"] for item in node["resources"]]

    session = start(f"primitive switch {SWITCH} op monitor interval=60s")
    assert list_resources() == []
    session.run("node1", "crm_resource --fail --resource switch --node node1")
    session.settle()
    assert list_resources() == ["switch"]


def test_helper_recedes_unless_it_has_failed() -> None:
    session = Session("tutorial")
    assert [item["is_helper"] for item in draw(session)["nodes"][0]["resources"]] == [False, False, True]
    session.kill("ping", node="node1")
    assert not any(item["is_helper"] for item in draw(session)["nodes"][0]["resources"])


def test_failure_stays_with_a_resource_until_it_is_cleaned_up() -> None:
    def list_failed() -> list[str]:
        return [item["id"] for node in draw(session)["nodes"] for item in node["resources"] if item["has_failed"]]

    session = Session("tutorial")
    for _ in range(3):
        session.kill("httpd")
    assert session.running()["httpd"] == ["node2"]
    assert list_failed() == ["httpd"]
    session.cleanup("httpd")
    assert list_failed() == []


def test_even_split_says_no_quorum_once_for_each_partition() -> None:
    session = start("property stonith-enabled=true", nodes=[*THREE, "node4"])
    session.partition(["node1", "node2"], ["node3", "node4"])
    frame = draw(session)
    assert [part["votes"]["verdict"] for part in frame["partitions"]] == ["no quorum"] * 2
    assert {node["short_label"] for node in frame["nodes"]} == {"online"}
    assert not frame["facts"]


def test_node_that_stays_off_is_not_said_to_reboot() -> None:
    session = start(f"property stonith-enabled=true\nprimitive switch {SWITCH}")
    session.apply({"fault": "broken", "node": "node2", "keep_bmc": True})
    session.settle()
    assert draw(session)["nodes"][1]["label"] == "hardware failure"
    assert list_facts(session, "node2") == ["fenced by node1 with switch"]


def test_monitor_countdown_ends_when_failure_is_detected() -> None:
    session = Session("tutorial")
    session.wait(123)
    dormant = session.world.time + read(session).monitors["httpd", "node1"].left
    session.kill("httpd", settle=False)
    assert list(draw(session)["monitors"]) == ["resource:httpd@node1"]
    assert session.world.time + read(session).monitors["httpd", "node1"].left == dormant
    session.settle()
    assert 0 <= find_time(session, records.FailCountRecord) - dormant < 500


def test_token_timeout_precedes_new_membership() -> None:
    session = start("property stonith-enabled=false", nodes=THREE)
    session.fault("power-off", node="node3")
    token = read(session).membership["node1"]
    assert token.kind == "token"
    assert list_facts(session, "node3") == ["node1 still sees node3 as online"]
    session.wait(token.left / 1000 + 0.1)
    consensus = read(session).membership["node1"]
    due = session.world.time + consensus.left
    session.settle()
    assert (consensus.kind, find_time(session, records.MembershipRecord)) == ("consensus", due)
    assert not read(session).membership
    assert not list_facts(session, "node3")


def test_wait_for_quorum_device_follows_consensus_timeout() -> None:
    session = start("property stonith-enabled=false")
    session.run("node1", "pcs quorum device add model net host=192.168.0.252 algorithm=ffsplit")
    session.settle()
    session.fault("power-off", node="node2")
    session.wait(3)
    countdown = read(session).membership["node1"]
    assert (countdown.kind, countdown.left) == ("device", 5000)


def test_votes_are_shown_per_partition() -> None:
    session = start("property stonith-enabled=false", nodes=THREE)
    session.fault("unplug", node="node3")
    session.settle()
    frame = draw(session)
    votes = [(part["nodes"], part["votes"]["own"], part["votes"]["quorate"]) for part in frame["partitions"]]
    assert votes == [(["node1", "node2"], 2, True), (["node3"], 1, False)]
    assert list_facts(session, "node3") == ["cable unplugged", "node1 assumes node3 is down"]


def test_votes_do_not_apply_to_node_without_corosync() -> None:
    session = start("property stonith-enabled=false", nodes=THREE)
    session.run("node3", "systemctl stop pacemaker corosync")
    assert [(part["nodes"], part["members"]) for part in draw(session)["partitions"]] == [(THREE, THREE[:2])]


def test_node_of_another_cluster_is_shown_as_unclean() -> None:
    session = Session("two-servers")
    session.run("node2", "sed -i 's/cluster_name:.*/cluster_name: other/' /etc/corosync/corosync.conf")
    for node in session.nodes:
        session.run(node, "systemctl stop pacemaker corosync")
    for node in session.nodes:
        session.run(node, "systemctl start pacemaker")
    session.run("node2", "corosync-quorumtool -e 1")
    session.settle()
    assert list_facts(session, "node2") == ["node1 sees node2 as UNCLEAN"]


@pytest.mark.slow
def test_unmanaged_resource_keeps_its_label_after_a_failure() -> None:
    session = Session("tutorial")
    session.kill("httpd")
    session.run("node1", "crm resource unmanage httpd")
    assert draw(session)["nodes"][0]["resources"][1]["note"] == "fail count 1/3, unmanaged"
    session.kill("httpd")
    assert [(item["id"], item["note"]) for item in draw(session)["inactive"]] == [("httpd", "unmanaged")]


def test_cut_link_is_shown_while_a_node_is_off() -> None:
    session = start("property stonith-enabled=false")
    session.fault("cut", between=["node1", "node2"])
    session.fault("power-off", node="node2")
    session.settle()
    assert draw(session)["links"] == [[["node1", "node2"]]]


@pytest.mark.slow
def test_losing_one_of_two_links_does_not_split_cluster() -> None:
    session = start("property stonith-enabled=false", links=2)
    session.fault("cut", between=["node1", "node2"])
    session.settle()
    frame = draw(session)
    assert (frame["links"], len(frame["partitions"])) == ([[["node1", "node2"]], []], 1)
    session.fault("cut", between=["node1", "node2"], link=1)
    session.settle()
    assert len(draw(session)["partitions"]) == 2


def test_fencing_is_shown_from_delay_until_target_rejoins() -> None:
    session = start(f"property stonith-enabled=true\nprimitive switch {SWITCH} pcmk_delay_base=20s")
    session.fault("power-off", node="node2")
    session.wait(10)
    frame = draw(session)
    assert [device["title"] for device in frame["devices"]] == ["Fence device switch"]
    route = {"origin": "node1", "target": "node2"}
    assert frame["fencing"] == [route | {"phase": "pending", "request": "request: fence node2"}]
    assert "UNCLEAN" in list_facts(session, "node2")[0]
    delay = read(session).fencing[0].countdown
    assert delay is not None
    assert session.world.time + delay.left == pytest.approx(
        find_time(session, records.FenceRequestRecord) + 20_000, abs=200
    )
    session.wait(delay.left / 1000 + 10)
    assert list_facts(session, "node2") == ["fenced (reboot) by node1 with switch"]
    session.settle()
    assert not draw(session)["fencing"]
    session.run("node2", "systemctl stop pacemaker corosync")
    session.settle()
    assert not draw(session)["fencing"]


def list_fenced(cluster: Cluster) -> list[str]:
    return [each.target for each in read(cluster).fencing if each.phase == "done"]


def test_old_fencing_does_not_return_when_its_requester_is_down() -> None:
    cluster = Cluster(THREE, fencing=True)
    cluster.power("node1", on=False)
    assert list_fenced(cluster) == ["node1"]
    cluster.power("node1", on=True)
    cluster.power("node2", on=False)
    cluster.power("node1", on=False)
    assert "node1: UNCLEAN" in cluster.run("node3", "crm_mon -1").stdout
    assert list_fenced(cluster) == ["node2"]


@pytest.mark.slow
@pytest.mark.exhaustive(sample=10)
@pytest.mark.parametrize("seed", range(100))
def test_node_that_is_shown_as_fenced_has_not_been_online_since(seed: int) -> None:
    random = Random(seed)
    nodes = list("abcde"[: random.randint(2, 5)])
    cluster = Cluster(nodes, fencing=True)
    cluster.add_resource("web")
    for _ in range(8):
        node = random.choice(nodes)
        (action,) = random.choices(["power", "partition", "heal"], weights=[6, 1, 1])
        if action == "power":
            cluster.power(node, on=not cluster.world.machines[node].on)
        elif action == "partition":
            cluster.partition([node], [other for other in nodes if other != node])
        else:
            cluster.heal()
        timeline = cluster.replay.timeline()
        for target in list_fenced(cluster):
            fenced_at = max(event.time for event in timeline.fencings if event.node == target)
            later = [row.state for row in timeline.node_states if row.node == target and row.start > fenced_at]
            assert "online" not in later


@pytest.mark.slow
@pytest.mark.parametrize(("fault", "reason"), [("unplug", "quorum"), ("freeze", "killed")])
def test_watchdog_countdown_ends_at_reset(fault: str, reason: str) -> None:
    session = start("property stonith-enabled=true", nodes=THREE)
    for line in (
        "modprobe softdog; systemctl enable sbd; systemctl stop pacemaker corosync",
        "systemctl start pacemaker",
    ):
        for node in THREE:
            session.run(node, line)
    session.settle()
    session.run("node1", "crm configure property stonith-watchdog-timeout=10")
    session.settle()
    assert list_facts(session, "node3") == ["watchdog armed, timeout 5 s"]
    if fault == "unplug":
        session.fault("unplug", node="node3")
    else:
        session.run("node3", "pkill -STOP sbd")
    predictions = []
    while session.world.machines["node3"].on:
        watchdog = read(session).watchdogs["node3"]
        if watchdog.countdown:
            assert watchdog.reason == reason
            predictions.append(session.world.time + watchdog.countdown.left)
        session.wait(0.7)
    assert len(predictions) > 4
    assert predictions == pytest.approx([find_time(session, records.WatchdogRecord)] * len(predictions), abs=1000)


def test_double_mount_and_lost_disk_are_shown() -> None:
    session = Session("two-servers")
    session.run("node1", "mkfs.xfs /dev/sdb1; mkdir /data; mount /dev/sdb1 /data")
    assert draw(session)["devices"][0]["wires"] == {"node1": "mounted", "node2": ""}
    session.run("node2", "mkdir /data; mount /dev/sdb1 /data")
    assert draw(session)["devices"][0]["wires"] == {"node1": "conflict", "node2": "conflict"}
    session.fault("disk-lost", node="node2", disk="/dev/sdb")
    assert list_facts(session, "node2") == ["/data mounted (xfs)", "no path to /dev/sdb"]


def test_drbd_state_is_shown() -> None:
    session = Session("two-servers")
    for node in session.nodes:
        session.run(node, "yum install -y drbd-utils")
        session.write(node, "/etc/drbd.d/r0.res", "resource r0 {\n  device /dev/drbd0;\n}\n")
        session.run(node, "drbdadm create-md r0; drbdadm up r0")
    assert "DRBD r0: Secondary, Inconsistent, Connected" in list_facts(session, "node1")
    session.run("node1", "drbdadm primary --force r0")
    session.fault("cut", between=["node1", "node2"])
    assert "DRBD r0: Primary, UpToDate, Connecting" in list_facts(session, "node1")


def test_overlay_shows_scores() -> None:
    lines = ["property stonith-enabled=false", f"primitive db {DUMMY}", f"primitive app {DUMMY}"]
    lines += ["location home db 100: node2", "colocation together inf: app db", "order first Mandatory: db app"]
    world = start("\n".join(lines)).world
    overlay = build_score_overlay(world, "db", "en")
    assert overlay["nodes"]["node2"] == {
        "total": "100",
        "negative": False,
        "chosen": True,
        "terms": [["+100", "location constraint home"]],
    }
    assert build_score_overlay(world, "app", "en")["nodes"]["node1"]["total"] == "−INF"
    assert build_score_overlay(world, "unknown", "en") is None


@pytest.mark.slow
def test_group_member_shows_the_totals_of_its_group() -> None:
    session = Session("tutorial")
    session.configure(stickiness=50)
    session.add_location("web", "node2", 80)
    overlay = build_score_overlay(session.world, "httpd", "en")
    assert overlay["title"] == "Score of web"
    assert ["+50", "from member httpd"] in overlay["nodes"]["node1"]["terms"]
    assert {node: score["total"] for node, score in overlay["nodes"].items()} == {"node1": "100", "node2": "80"}
    session.move("web", "node2", force=True)
    banned = build_score_overlay(session.world, "httpd", "en")["nodes"]["node1"]
    assert (banned["total"], banned["negative"]) == ("−INF", True)
    assert "cli-ban-web-on-node1" in banned["terms"][0][1]


@pytest.mark.slow
def test_earlier_fencing_does_not_hide_a_request_in_a_fence_race() -> None:
    session = Session("tutorial")
    for node, command in (("node1", FENCE_RACE_SETUP), ("node2", "stonith_admin --reboot node1")):
        session.run(node, command)
        session.settle()
    session.fault("cut", between=["node1", "node2"])
    session.wait(4)
    assert [item["phase"] for item in draw(session)["fencing"]] == ["pending", "pending"]


def test_manual_confirmation_has_no_fence_arrow() -> None:
    session = Session("tutorial")
    session.power("node2", on=False)
    session.run("node1", "stonith_admin --confirm node2")
    frame = draw(session)
    assert "fence" in str(frame["facts"]["node2"])
    assert not frame["fencing"]


@pytest.mark.slow
def test_failed_fencing_is_one_line_with_the_unclean_state() -> None:
    session = Session("tutorial")
    session.configure(fencing=True)
    session.fault("host-down", host="192.168.0.250")
    session.power("node1", on=False)
    (fact,) = list_facts(session, "node1")
    assert fact.startswith("UNCLEAN: ")
    assert "node2" in fact
    (row,) = (row for row in draw(session)["nodes"][1]["restrictions"] if row["id"] == "power-switch")
    assert (row["note"], list_facts(session, "node2")) == ("start failed", [])
    assert row["detail"].startswith("(fail count INFINITY): Fence agent did not complete")


def test_obstacles_do_not_depend_on_earlier_questions() -> None:
    cluster = Cluster(["a", "b"])
    for name in ("db", "app", "web"):
        cluster.add_resource(name)
    cluster.run("a", "crm configure colocation one inf: app db; crm configure colocation two inf: web app")
    cluster.stop("db")
    source = build_cluster_view(cluster).scheduler_input
    assert source is not None

    def ask(*names: str) -> dict[tuple[str, str], str]:
        obstacles._start_search.cache_clear()
        obstacles._find_obstacles.cache_clear()
        return {(name, node): obstacles.label_obstacle(source, name, node, "en") for name in names for node in "ab"}

    labels = ask("db", "app", "web")
    assert labels == ask("web") | ask("app") | ask("db")
    assert labels["db", "a"] == ""  # Its target role stops it on every node.
    assert "db" in labels["app", "a"]
    assert "app" in labels["web", "b"]
