"""Tests that a short answer leaves nothing out: the obstacles, what happens next, and what to do first."""

import random
import re

import pytest

from hasim import INFINITY, Cluster, Session
from hasim.course import load_task
from hasim.explain.live.history import format_time
from hasim.lab import Board
from hasim.simulator.stack.status.records import FailCountRecord
from hasim.util.execution_budget import MAX_STEPS, limit_work
from hasim.views.cluster_builder import build_cluster_view
from hasim.views.diagram.serialize import serialize_view

pytestmark = pytest.mark.slow

NODES = ["ash", "elm", "fir", "oak"]
OBSTACLE_WORDS = {"ban": "ban", "standby": "standby", "threshold": "threshold", "off": "power"}


def exclude_every_node(seed: int) -> tuple[Cluster, dict[str, str]]:
    """Return a cluster in which web has nowhere to run, and the kind of obstacle on each node."""
    rng = random.Random(seed)
    cluster = Cluster(NODES[: rng.randint(2, 4)], no_quorum_policy="ignore", stickiness=100)
    cluster.add_resource("web", migration_threshold=1)
    obstacles: dict[str, str] = {}
    while hosts := cluster.running()["web"]:
        (node,) = hosts
        kinds = [kind for kind in OBSTACLE_WORDS if kind != "off" or "off" not in obstacles.values()]
        obstacles[node] = rng.choice(kinds)
        match obstacles[node]:
            case "ban":
                cluster.add_location("web", node, -INFINITY)
            case "standby":
                cluster.standby(node)
            case "threshold":
                cluster.kill("web")
            case "off":
                cluster.power(node, on=False)
    return cluster, obstacles


def read_rows(cluster: Cluster, lang: str = "en") -> dict[str, list[str]]:
    nodes = serialize_view(build_cluster_view(cluster), lang)["nodes"]
    return {node["name"]: [f"{row['id']}: {row['note']}" for row in node["restrictions"]] for node in nodes}


@pytest.mark.parametrize("seed", range(12))
def test_summary_accounts_for_every_node(seed: int) -> None:
    cluster, obstacles = exclude_every_node(seed)
    summary = cluster.why("web").summary
    assert len(summary.split()) <= 50
    for node, kind in obstacles.items():
        assert node in summary
        assert OBSTACLE_WORDS[kind] in summary


def test_obstacles_of_one_kind_share_a_clause() -> None:
    cluster = Cluster(NODES[:3], migration_threshold=1)
    cluster.add_resource("web")
    for node in ("elm", "fir"):
        cluster.add_location("web", node, -INFINITY)
    cluster.kill("web")
    assert cluster.why("web").summary.endswith("migration-threshold 1); constraints ban web from elm and fir.")
    assert "constraints ban web from elm and fir" in cluster.diagnose()[0].summary


def test_unfenced_node_comes_before_the_rule_that_waits_for_ping() -> None:
    session = Session("tutorial")
    session.configure(fencing=True, no_quorum_policy="stop")
    session.run("node2", "systemctl enable corosync pacemaker")
    session.run("node1", "systemctl disable corosync pacemaker")
    session.power("node1", on=False)
    session.run("node2", "reboot")
    session.settle()
    summary = session.why("httpd").summary
    assert "UNCLEAN" in summary.partition("ping")[0]
    assert "without ping running, a rule excludes" in session.diagnose()[0].cause


def test_diagram_shows_a_colocation_and_an_ordering() -> None:
    cluster = Cluster(NODES[:3], migration_threshold=1)
    for name in ("vip", "db", "web"):
        cluster.add_resource(name)
    cluster.add_location("vip", "ash", INFINITY)
    cluster.add_colocation("db", "vip", -INFINITY)
    cluster.add_order("db", "web")
    cluster.standby("fir")
    assert not any(read_rows(cluster).values())
    cluster.kill("db")
    assert read_rows(cluster) == {
        "ash": ["db: must not run with vip", "web: starts only after db"],
        "elm": ["db: migration threshold reached", "web: starts only after db"],
        "fir": [],
    }
    assert read_rows(cluster, "ja")["ash"][0] == "db: vip と同居できない"


def test_diagram_blames_no_node_for_a_disabled_group() -> None:
    cluster = Cluster(NODES[:2])
    cluster.add_resource("vip")
    cluster.add_resource("web")
    cluster.add_group("site", ["vip", "web"])
    cluster.stop("site")
    assert not any(read_rows(cluster).values())


def test_blocked_stop_names_the_resource_that_holds_it() -> None:
    cluster = Cluster(NODES[:2])
    cluster.add_resource("disk")
    cluster.add_resource("app")
    cluster.add_group("stack", ["disk", "app"])
    for line in ("pcs resource unmanage app", "pcs cluster stop elm --force", "systemctl stop --no-block pacemaker"):
        cluster.run("ash", line)
        cluster.wait(30)
    assert cluster.why("disk").summary.endswith("app (is-managed=false); disk stops only after app.")
    assert cluster.remedies("disk")[0].pcs == ("pcs resource manage app",)


def test_fence_race_names_the_token_timeout() -> None:
    cluster = Cluster(NODES[:2], fencing=True)
    cluster.partition(["ash"], ["elm"])
    (fenced,) = (fencing.node for fencing in cluster.replay.timeline().fencings)
    text = str(cluster.why(fenced))
    assert "each asked to fence the other" in text
    assert "token timeout" in text


@pytest.mark.parametrize("seed", range(8))
def test_forecast_of_an_expiry_comes_true(seed: int) -> None:
    rng = random.Random(seed)
    threshold = rng.randint(1, 3)
    cluster = Cluster(NODES[: rng.randint(2, 3)], stickiness=rng.choice([0, INFINITY]))
    cluster.add_resource(
        "web", migration_threshold=threshold, failure_timeout=rng.choice([90, 86_400]), preferred_node="ash"
    )
    for _ in range(rng.randint(1, threshold + 1)):
        cluster.kill("web")
    match = re.match(
        r"If you do nothing, .*? on (\w+) expires .*?(\d\d:\d\d:\d\d), and web \w+ \w+ (\w+)\.",
        cluster.why("web").forecast,
    )
    assert match
    failed_node, clock, host = match.groups()
    board = Board(cluster, autosave=False)
    hours, minutes, seconds = map(int, clock.split(":"))
    is_tomorrow = "2026" in match[0]
    cluster.wait(86_400 * is_tomorrow + (hours - 9) * 3600 + minutes * 60 + seconds - 1 - cluster.world.time / 1000)
    assert cluster.fail_count("web", failed_node)
    cluster.wait(5)
    assert not cluster.fail_count("web", failed_node)
    assert cluster.running()["web"] == [host]
    board.settle()
    assert "expired" in board.caption


def add_slow_monitor(session: Session) -> None:
    """Add a resource whose monitor writes a file, so that none of its runs can be skipped."""
    line = "crm configure primitive slow ocf:pacemaker:Dummy params op_sleep=5 op monitor interval=30s"
    assert session.run("node1", line).exit == 0
    session.settle()


@pytest.mark.exhaustive(sample=4)
@pytest.mark.parametrize("seed", range(24))
def test_forecast_of_distant_expiries_matches_waiting_for_them(seed: int) -> None:
    rng = random.Random(seed)
    session = Session("tutorial", dialect=rng.choice(["1.1", "2.1", "3.0"]))
    timeout = rng.randint(2000, 9000)
    session.configure(failure_timeout=timeout, migration_threshold=1)
    session.run("node1", f"crm_attribute --name cluster-recheck-interval --update {rng.choice([70, 300, 900])}s")
    if rng.random() < 0.5:
        add_slow_monitor(session)
    for _ in range(rng.randint(1, 2)):
        session.kill("httpd")
        session.wait(rng.randint(1, 900))
    session.settle()
    times = re.findall(r"\d\d:\d\d:\d\d", session.why("httpd").forecast)

    session.wait(timeout + 1000)
    changes = [record for record in session.records() if isinstance(record, FailCountRecord)]
    expiries = {format_time(session.world, record.time) for record in changes if record.cause == "expired"}
    assert times
    assert times == sorted(expiries)


def test_forecast_of_two_days_takes_little_work_despite_a_slow_monitor() -> None:
    session = load_task("failures/return-node").session
    with limit_work(MAX_STEPS):
        assert "the fail count of httpd on node2 expires" in session.why("httpd").forecast


def test_wait_that_ends_early_says_how_much_time_has_passed() -> None:
    session = Session("tutorial")
    add_slow_monitor(session)
    start = session.time
    with pytest.warns(UserWarning, match="Only .* passed") as caught:
        session.wait("48h")
    assert f"{round((session.time - start) / 3600, 1):g} h" in str(caught[0].message)
    session.undo()
    controller = Board(session, autosave=False).controller
    controller.wait(48 * 3600)
    assert controller.outcome.error == str(caught[0].message)


def test_forecast_that_is_out_of_reach_says_so_and_does_not_delay_a_diagnosis() -> None:
    session = Session("tutorial")
    add_slow_monitor(session)
    session.configure(failure_timeout="240h")
    session.run("node1", "crm_attribute --name cluster-recheck-interval --update 240h")
    session.kill("httpd")
    with limit_work(MAX_STEPS):
        assert session.diagnose()
    assert "cannot simulate that far ahead" in session.why("httpd").forecast


def test_forecast_does_not_say_that_a_rule_without_a_date_ends() -> None:
    session = Session("tutorial")
    session.configure("httpd", on_fail="standby", failure_timeout=600)
    session.kill("httpd")  # ping stops on node1, so that web_location excludes the node until the expiry.
    forecast = session.why("httpd").forecast
    assert "expires" in forecast
    assert "web_location" not in forecast


def test_forecast_names_the_end_of_a_move() -> None:
    cluster = Cluster(NODES[:2], stickiness=0)
    cluster.add_resource("web", preferred_node="ash")
    assert not cluster.why("web").forecast
    cluster.run("ash", "crm resource move web elm PT5M")
    cluster.settle()
    expected = "If you do nothing, the constraint cli-prefer-web stops applying at 09:05:02, and web moves to ash."
    assert cluster.why("web").forecast == expected


def test_forecast_reveals_a_lifetime_of_months_in_place_of_minutes() -> None:
    cluster = Cluster(NODES[:2], stickiness=0)
    cluster.add_resource("web", preferred_node="ash")
    cluster.run("ash", "crm resource move web elm P5M")
    cluster.settle()
    assert "stops applying at 2026-10-03" in cluster.why("web").forecast


def test_forecast_waits_for_the_recheck_interval_of_an_old_pacemaker() -> None:
    session = Session("tutorial", dialect="1.1")
    session.configure(failure_timeout=60)
    session.kill("httpd")
    session.wait(240)
    assert session.fail_count("httpd", "node1") == 1
    forecast = session.why("httpd").forecast
    assert "at 09:15:" in forecast
    assert "cluster-recheck-interval" in forecast


def test_failures_without_a_timeout_are_said_to_add_up() -> None:
    session = Session("tutorial")
    assert not session.why("httpd").forecast
    session.kill("httpd")
    assert "no failure-timeout is set" in session.why("httpd").forecast


def test_move_below_the_threshold_names_the_setting_that_overrode_it() -> None:
    session = Session("tutorial")
    session.run("node1", "echo Nonsense >> /etc/httpd/conf/httpd.conf")
    session.kill("httpd")
    assert "start-failure-is-fatal=true" in str(session.why("httpd")).partition("Evidence:")[0]


@pytest.mark.parametrize("seed", range(12))
def test_first_remedy_brings_the_resource_back(seed: int) -> None:
    cluster, obstacles = exclude_every_node(seed)
    (change,) = cluster.remedies("web")[0].changes
    if change.key == "power-on":
        cluster.power(change.fields["node"], on=True)
    else:
        cluster.run(next(node for node, kind in obstacles.items() if kind != "off"), change.crm)
    cluster.settle()
    assert cluster.running()["web"]


@pytest.mark.parametrize("kills", [0, 1])
def test_split_brain_is_repaired_before_an_earlier_failure(kills: int) -> None:
    cluster = Cluster(NODES[:2], no_quorum_policy="ignore")
    cluster.add_resource("web")
    for _ in range(kills):
        cluster.kill("web")
    cluster.partition(["ash"], ["elm"])
    assert str(cluster.remedies("web")[0]).startswith("restore the network connection from elm to ash, then")


def test_even_split_is_ended_by_repairing_the_network() -> None:
    cluster = Cluster(NODES)
    cluster.add_resource("web")
    cluster.partition(NODES[:2], NODES[2:])
    assert str(cluster.why("web").remedies[0]) == "restore the network connection from fir and oak to ash and elm"


def test_manual_repair_shows_the_cleanup_that_follows() -> None:
    session = Session("tutorial")
    session.run("node1", "echo Nonsense >> /etc/httpd/conf/httpd.conf")
    session.kill("httpd")
    remedy = session.remedies("httpd")[0]
    assert not remedy.commands
    assert remedy.format_lines("en")[1:3] == [
        "    Afterward:",
        "    # crm resource cleanup httpd    |    pcs resource cleanup httpd",
    ]


def test_first_step_is_offered_although_another_fault_follows() -> None:
    session = Session("two-servers", os="el9")
    session.run("node1", "pcs property set stonith-enabled=false; pcs resource create db ocf:heartbeat:pgsql")
    session.settle()
    text = str(session.remedies("db")[0])
    assert text.startswith("install the package postgresql-server")
    assert "more is needed" in text


def test_ignored_setting_is_corrected_before_a_cleanup() -> None:
    cluster = Cluster(NODES[:2])
    cluster.run("ash", "pcs resource create web ocf:pacemaker:Dummy migration-threshold=2 --force")
    cluster.settle()
    for _ in range(3):
        cluster.kill("web")
    assert "meta web migration-threshold=2" in cluster.remedies("web")[0].pcs[0]


def test_cloned_fence_device_is_allowed_as_a_whole() -> None:
    session = Session.from_config(
        """
        node 1: ash
        node 2: elm
        node 3: fir
        primitive web ocf:pacemaker:Dummy
        primitive switch stonith:null params hostlist="ash elm fir"
        clone switches switch
        location first web 10: ash
        location second web 0: elm
        property stonith-enabled=true symmetric-cluster=false
    """.replace("        ", "")
    )
    session.power("ash", on=False)
    session.run("elm", *session.remedies("ash")[0].commands)
    session.settle()
    assert session.running()["web"] == ["elm"]


@pytest.mark.parametrize(
    ("line", "trigger"),
    [("httpd -k stop", "the command httpd took httpd down on node1"), ("pkill -9 httpd", "httpd was killed on node1")],
)
def test_trigger_is_a_kill_only_if_the_user_killed(line: str, trigger: str) -> None:
    session = Session("tutorial")
    session.run("node1", line)
    session.settle()
    assert f"because {trigger}." in session.why("httpd").summary


def test_deleted_address_is_a_kill_only_if_the_user_chose_kill() -> None:
    typed, clicked = Session("tutorial"), Session("tutorial")
    typed.run("node1", "ip addr del 192.168.0.203/24 dev ens33")
    typed.settle()
    clicked.kill("vip")
    assert "took vip down on node1" in typed.why("vip").summary
    assert "vip was killed on node1" in clicked.why("vip").summary


def test_move_off_a_healthy_node_after_a_fencing_has_a_reason() -> None:
    cluster = Cluster(NODES[:3], fencing=True)
    cluster.add_resource("web")
    cluster.add_resource("db")
    cluster.partition(["ash"], ["elm", "fir"])
    text = str(cluster.why("web"))
    assert "moved web from elm to fir" in text
    assert "had the same score on elm" in text
    assert "no stickiness" in text


def test_tie_is_named_only_while_it_decides() -> None:
    cluster = Cluster(NODES[:2])
    cluster.run("ash", "pcs resource create web ocf:pacemaker:Dummy")
    cluster.settle()
    assert "tie" in cluster.why("web").summary
    cluster.add_location("web", "ash", 100)
    assert cluster.why("web").summary.endswith("makes web prefer ash.")


def test_failure_that_decides_nothing_is_not_appended() -> None:
    cluster = Cluster(NODES[:2], migration_threshold=3)
    cluster.add_resource("web")
    cluster.kill("web")
    cluster.standby("ash")
    assert "failed" not in str(cluster.why("web")).partition("Evidence:")[0]


def test_what_if_says_how_the_changed_run_ends() -> None:
    cluster = Cluster(NODES[:2])
    cluster.add_resource("web", migration_threshold=1, failure_timeout=120, preferred_node="ash")
    cluster.kill("web")
    cluster.wait(240)
    cluster.kill("web")
    assert cluster.what_if(failure_timeout=600).explanation.startswith("With the change, web ends up down instead")


def test_new_board_captions_the_last_action() -> None:
    cluster = Cluster(NODES[:2])
    cluster.add_resource("web")
    assert not Board(cluster, autosave=False).caption
    cluster.kill("web")
    assert Board(cluster, autosave=False).caption.startswith("web failed on ash")


def test_healed_partition_reports_no_old_failure() -> None:
    cluster = Cluster(NODES, no_quorum_policy="freeze")
    cluster.add_resource("web", preferred_node="fir")
    board = Board(cluster, autosave=False)
    board.partition(NODES[:2], NODES[2:])
    board.kill("web")
    board.heal()
    assert board.caption.startswith("All cut links were restored.")


def test_running_service_gets_no_partial_remedy() -> None:
    cluster = Cluster(["node1", "node2"])
    cluster.add_resource("web", preferred_node="node1")
    cluster.move("web", "node2")
    assert not [remedy for remedy in cluster.why("web").remedies if remedy.is_partial]
