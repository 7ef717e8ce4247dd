"""Tests for the placement, fail count, and downtime tables."""

import pytest
from pandas.testing import assert_frame_equal

from hasim import Session
from hasim.lab.model.kill_and_move_targets import list_killable
from tests.support.client_outages import find_client_outages
from tests.support.input_strategies import start_session

pytestmark = pytest.mark.slow

NO_FENCING = "property stonith-enabled=false no-quorum-policy=ignore\n"


@pytest.mark.parametrize("agent", ["ocf:heartbeat:nginx", "ocf:heartbeat:pgsql", "ocf:pacemaker:Dummy"])
def test_service_is_down_while_all_nodes_are_off(agent: str) -> None:
    session = Session.from_config(f"{NO_FENCING}primitive app {agent} op monitor interval=10s")
    session.wait(20)
    assert session.downtime().empty
    for node in session.nodes:
        session.power(node, on=False, settle=False)
    session.wait(300)
    assert session.downtime()["seconds"].tolist() == session.downtime("app")["seconds"].tolist() == [300]
    assert session.downtime()["end"].isna().all()


@pytest.mark.parametrize(
    "command",
    [
        "pkill -9 httpd",
        "kill -9 $(cat /etc/httpd/run/httpd.pid)",
        "crm node standby",
        "crm resource stop web",
        "crm resource stop httpd",
    ],
)
def test_downtime_matches_polling_client(command: str) -> None:
    session = Session("tutorial")
    session.run("node1", command)
    session.wait(60)
    observed = sum((outage.end or session.time) - outage.start for outage in find_client_outages(session.records()))
    assert session.downtime("web")["seconds"].sum() == pytest.approx(observed, abs=1)


@pytest.mark.parametrize(
    ("fault", "reason"),
    [
        ({"fault": "cut", "between": ["node1", "node2"]}, "multiple active"),
        ({"fault": "unplug", "node": "node1"}, "unreachable"),
        ({"fault": "power-off", "node": "node1"}, "not running"),
    ],
)
def test_outage_reason_depends_on_fault(fault: dict[str, object], reason: str) -> None:
    session = Session("tutorial")
    session.apply(fault)
    session.settle()
    assert session.downtime()["reason"].tolist() == [reason]


def test_promotable_clone_is_down_without_promoted_instance() -> None:
    session = start_session("rich 2.1")
    [node] = session.placement().query("role == 'Promoted'")["node"]
    session.standby(node)
    assert session.downtime("states")["reason"].tolist() == ["not promoted"]


def test_never_started_resource_is_down_unless_disabled() -> None:
    configure = "primitive a ocf:pacemaker:Dummy\nprimitive b ocf:pacemaker:Dummy meta target-role=Stopped"
    session = Session("two-servers", configure=f"property stonith-enabled=false symmetric-cluster=false\n{configure}")
    session.wait(50)
    assert session.downtime()[["resource", "seconds"]].to_numpy().tolist() == [["a", 50]]


def test_downtime_of_unknown_resource_raises() -> None:
    with pytest.raises(ValueError, match="'web'"):
        Session("tutorial").downtime("wbe")


def test_fencing_resets_fail_count() -> None:
    session = start_session("fenced 2.1")
    session.kill("two")
    assert session.failcounts()[["fail_count", "cause"]].to_numpy().tolist() == [[1, "failure"], [0, "lost"]]
    assert [action.verb for action in session.replay.timeline().actions] == ["kill"]
    assert [event.node for event in session.replay.timeline().fencings] == [session.failcounts()["node"][0]]


def test_timeline_is_independent_of_step_size() -> None:
    coarse, fine = start_session("fenced 2.1"), start_session("fenced 2.1")
    for session in (coarse, fine):
        session.kill("two", settle=False)
    coarse.wait(40)
    rows = coarse.replay.timeline().placement
    for _ in range(80):
        fine.wait(0.5)
        active = {row[:2] for row in rows if row.start <= fine.time and (row.end is None or row.end > fine.time)}
        assert active == {(name, node) for name, nodes in fine.running().items() for node in nodes}
    assert_frame_equal(coarse.downtime(), fine.downtime())
    assert_frame_equal(coarse.failcounts(), fine.failcounts())


def test_cached_timeline_follows_undo_and_forks() -> None:
    session = Session("tutorial")
    session.kill("httpd")
    killed, fork = session.replay.timeline(), session.fork()
    session.reset()
    assert session.failcounts().empty
    session.standby("node1")
    assert session.replay.timeline() == Session.loads(session.dumps()).replay.timeline()
    assert fork.replay.timeline() == killed


def test_timeline_lists_only_commands_that_change_cluster() -> None:
    session = Session("tutorial")
    session.kill("vip", settle=False)
    session.run("node1", "sleep 30; crm_mon -1; grep kill /var/log/messages")
    session.cleanup("vip")
    assert [action.verb for action in session.replay.timeline().actions] == ["kill", "cleanup"]


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        ("kill -9 $(cat /etc/httpd/run/httpd.pid)", "kill httpd"),
        ("ip address del 192.168.0.203/24 dev ens33", "kill vip"),
        ("pkill -STOP corosync", "freeze corosync node1"),
        ("crm node standby", "standby node1"),
        ("ssh node2 systemctl stop pacemaker", "stop cluster node2"),
        ("pcs cluster stop --all", "stop cluster"),
        ("crm resource move web node2 force", "force-move web node2"),
        ("crm resource param httpd set envfiles hunter2", "configure httpd"),
        ("pcs resource update httpd op stop timeout=99s", "configure httpd"),
        ("pcs constraint order start clone_ping then start web", "order clone_ping web"),
        ("crm configure primitive db Dummy", "create db"),
        ("crm configure delete web_location", "delete-constraint web"),
        ("crm configure location never web -inf: node2", "location web node2"),
        ("pcs property set maintenance-mode=true", "maintenance-on"),
        ("cibadmin -Q > /root/a.xml; CIB_file=/root/a.xml crm resource stop web", "edit node1"),
        ("echo stop web > /root/notes", "edit"),
        ("TOKEN=hunter2 cp /etc/hosts /root", "copy-file node1"),
        ("TOKEN=hunter2 iptables -A INPUT -s 192.168.0.202 -j DROP", "set-firewall node1"),
        ("sudo systemctl -q disable pacemaker; systemctl status pacemaker | head", "autostart-off pacemaker node1"),
        ("ls; ssh node2 'touch a'; sleep 30", "edit"),
        ("echo hunter2 | passwd --stdin hacluster", "set-password node1"),
        ("pcs cluster disable --all", "autostart-off"),
        ("crm reso refresh web node2", "refresh web node2"),
        ("crm_resource --force-stop -r vip", "manual-stop vip"),
        ("echo 'touch b' > job; chmod +x job; ./job hunter2", "job node1"),
        ("reboot", "reboot node1"),
        ("pkill -STOP httpd", "freeze httpd"),
        ("pkill -9 corosync", "kill corosync node1"),
        ("sleep 5; pkill -9 httpd", "kill httpd"),
        ("crm_attribute -N node2 -n standby -v on", "standby node2"),
        ("pcs resource restart httpd", "restart httpd"),
        ("reboot -f", "reboot node1"),
        ("echo c > /proc/sysrq-trigger", "crash node1"),
        ("crm resource stop wbe", ""),
        ("curl -s http://192.168.0.203/; crm configure show; pcs status; journalctl -n 1", ""),
    ],
)
def test_action_is_named_by_verb_and_targets(line: str, expected: str) -> None:
    session = Session("tutorial")
    session.run("node1", line)
    assert (
        " ".join(word for action in session.replay.timeline().actions for word in (action.verb, *action.targets))
        == expected
    )


@pytest.mark.parametrize("table", ["placement", "failcounts", "downtime"])
def test_empty_tables_keep_dtypes(table: str) -> None:
    session = Session("tutorial")
    session.kill("httpd")
    assert_frame_equal(getattr(Session("bare"), table)(), getattr(session, table)().iloc[:0])


def test_kill_that_stops_several_resources_names_all_of_them() -> None:
    session = Session("tutorial")
    session.run("node1", "ip address del 192.168.0.203/24 dev ens33 && pkill -9 httpd")
    assert {*session.replay.timeline().actions[0].targets} == {"vip", "httpd"}


def test_call_with_several_commands_is_one_action() -> None:
    session = Session("tutorial")
    session.kill("web")
    session.move("web", "node2", force=True)
    session.remove_resource("httpd")
    actions = session.replay.timeline().actions
    assert [" ".join([each.verb, *each.targets]) for each in actions] == [
        "kill web",
        "force-move web node2",
        "delete httpd",
    ]
    assert [position for each in actions for position in each.steps] == [0, 1, 3, 5, 6, 7]


def test_first_kill_after_status_import_is_detected() -> None:
    session = Session.from_config(Session("tutorial").run("node1", "cibadmin -Q").stdout)
    session.kill("httpd")
    assert session.failcounts()["fail_count"].tolist() == [1]
    assert session.running()["httpd"] == ["node1"]


@pytest.mark.parametrize("agent", ["ocf:heartbeat:Dummy", "ocf:pacemaker:Stateful", "ocf:vendor:app"])
def test_unique_clone_instances_run_and_can_be_killed(agent: str) -> None:
    session = Session.from_config(
        f"{NO_FENCING}primitive app {agent} op monitor interval=10s\n"
        "clone apps app meta globally-unique=true clone-max=4 clone-node-max=2"
    )
    assert session.running()["app"] == session.placement()["node"].tolist() == ["node1", "node2"]
    assert list_killable(session, "node2") == ["app"]
    session.kill("app", "node2", settle=False)
    assert session.running()["app"] == ["node1"]
    session.settle()
    assert session.running()["app"] == ["node1", "node2"]
    assert session.downtime().empty


@pytest.mark.parametrize("network", ["control-port=3122", "ip-range-start=192.168.0.50"])
@pytest.mark.parametrize("member", ["", "pcs resource create app ocf:heartbeat:Dummy bundle box"])
def test_bundle_is_down_only_if_all_replicas_are_down(network: str, member: str) -> None:
    session = Session.from_config(
        "pcs property set stonith-enabled=false\n"
        f"pcs resource bundle create box container podman image=app replicas=2 network {network}\n{member}"
    )
    assert session.failcounts().empty
    session.kill("box", "node1")
    assert session.downtime("box").empty
    session.kill("box")
    assert session.downtime().dropna()["resource"].tolist() == ["box"]


def test_lost_connection_fails_each_monitor_once() -> None:
    session = Session.from_config(
        "pcs property set stonith-enabled=false\n"
        "pcs resource bundle create box container podman image=app network control-port=3122\n"
        "pcs resource create app ocf:heartbeat:Dummy bundle box"
    )
    session.kill("app", settle=False)
    session.settle()  # The connection's monitor must be the next one to run.
    session.kill("box")
    assert session.failcounts().query("resource == 'app'")["fail_count"].tolist() == [1, 2, 0]
