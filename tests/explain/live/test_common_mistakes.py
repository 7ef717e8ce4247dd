"""Tests that the first line of an explanation names the mistake, not only its symptom."""

import pytest

from hasim import Session
from hasim.util.execution_budget import WorkLimitExceeded, limit_work

CONF = "/etc/corosync/corosync.conf"
HTTPD_CONF = "/etc/httpd/conf/httpd.conf"
STATUS_CONF = "/etc/httpd/conf.d/server-status.conf"
NO_FENCING = "property stonith-enabled=false\n"
FENCING = (
    'primitive f stonith:fence_apc params ip=192.168.0.250 username=apc password=apc pcmk_host_map="node1:1;node2:2"\n'
)
APP = "primitive app ocf:pacemaker:Dummy op monitor interval=10\n"
DB = "primitive db ocf:pacemaker:Stateful op monitor interval=10 role=Promoted\n"
UNIT = "primitive app systemd:httpd op monitor interval=10\n"
APACHE = "primitive app apache params statusurl=http://127.0.0.1/server-status op monitor interval=10\n"
VIP = "primitive app IPaddr2 params ip=192.168.0.50 nic=eth7 op monitor interval=10\n"


def build(text: str, *, fencing: bool = False) -> Session:
    return Session("two-servers", configure=(FENCING if fencing else NO_FENCING) + text)


def run(session: Session, line: str, *nodes: str) -> None:
    for node in nodes or session.nodes:
        session.run(node, line)
    session.settle()


@pytest.mark.slow
@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize(
    ("text", "line", "cause"),
    [
        (APACHE, f"rm {STATUS_CONF}", "404 Not Found"),
        (APACHE, f"sed -i /Allow.from/d {STATUS_CONF}", "403 Forbidden"),
        (APACHE, f"sed -i 's/^Listen 80/Listen 81/' {HTTPD_CONF}", "Listen"),
        (APACHE, f"echo Lisen 80 >> {HTTPD_CONF}", "Invalid command 'Lisen'"),
        (UNIT, f"echo Lisen 80 >> {HTTPD_CONF}", "Invalid command 'Lisen'"),
        (UNIT, "systemctl mask httpd", "is masked"),
        (VIP, "true", "Invalid interface name [eth7]"),
    ],
)
def test_error_behind_failed_start_comes_first(text: str, line: str, cause: str) -> None:
    session = build("")
    run(session, line)
    run(session, f"crm -F configure {text}", "node1")
    for lang in ("en", "ja"):
        assert cause in session.why("app", lang=lang).agent_error


def test_mask_now_stops_unit() -> None:
    line = "systemctl start httpd; systemctl mask --now httpd; systemctl is-active httpd"
    assert build("").run("node1", line).stdout == "inactive\n"


@pytest.mark.exhaustive
def test_enabled_unit_explains_restart() -> None:
    session = build(UNIT)
    run(session, "systemctl enable httpd pacemaker; reboot", "node2")
    session.wait(90)
    assert session.why("app").cause.startswith("httpd.service is enabled on node2")


def test_failback_in_aborted_transition_names_stickiness() -> None:
    session = build(APP + "location home app 50: node1\nrsc_defaults migration-threshold=1 failure-timeout=60")
    session.kill("app")
    session.wait(120)
    assert "it had no stickiness" in session.why("app").cause


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    ("policy", "subject", "cause"),
    [
        ("restart", "app", "no migration-threshold forces it to leave"),
        ("ignore", "app", "on-fail=ignore"),
        ("fence", "node2", "on-fail=fence"),
    ],
)
def test_failure_policy_is_named(policy: str, subject: str, cause: str) -> None:
    session = build(f"{APP.strip()} on-fail={policy}\nlocation home app 9: node2", fencing=True)
    session.kill("app")
    session.wait(20)
    assert cause in session.why(subject).cause


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    ("text", "cause"),
    [
        (DB + "clone app db", "set promotable=true"),
        ("primitive pool ZFS params pool=tank\nclone app pool meta promotable=true", "does not support promotion"),
        (
            (
                f"{APP}{DB}clone dbs db meta promotable=true\ncolocation c inf: app dbs\n"
                "location near app 10: node2\nlocation primary dbs role=Promoted 100: node1"
            ),
            "must name the promoted role of dbs",
        ),
    ],
)
@pytest.mark.filterwarnings("ignore::UserWarning")
def test_promotion_mistake_is_named(text: str, cause: str) -> None:
    assert cause in Session.from_config(NO_FENCING + text, nodes=["node1", "node2"]).why("app").cause


@pytest.mark.exhaustive
def test_ping_without_rule_is_named_once_connectivity_is_lost() -> None:
    session = Session("tutorial")
    run(session, "crm configure delete web_location", "node1")
    assert not session.why("web").mistake
    session.fault("unreachable", node="node1", host="192.168.0.1")
    session.wait(45)
    assert "no location rule tests default_ping_set" in session.why("web").mistake


@pytest.mark.exhaustive
def test_missing_two_node_is_named() -> None:
    session = build(APP)
    run(session, f"sed -i /two_node/d {CONF}; systemctl restart corosync pacemaker")
    session.power("node1", on=False)
    assert "runs without two_node: 1" in session.why("app").cause


def test_corosync_needs_node_list_or_expected_votes() -> None:
    session = Session("two-servers", dialect="1.1")
    run(session, "systemctl stop pacemaker corosync")
    totem = "totem {\nversion: 2\ninterface {\nbindnetaddr: 192.168.0.0\nmcastaddr: 239.1.1.2\n}\n}\n"
    session.write("node1", CONF, totem + "quorum {\nprovider: corosync_votequorum\n}\n")
    assert session.run("node1", "systemctl start corosync").exit
    assert "nodelist or quorum.expected_votes must be configured" in session.why("node1").cause


@pytest.mark.exhaustive
def test_disabled_fencing_explains_copy_on_crashed_node() -> None:
    session = build(APP)
    run(session, "systemctl mask corosync; killall -9 corosync", "node1")
    assert session.running()["app"] == ["node1", "node2"]
    assert session.why("app").cause.startswith("Fencing is disabled")


@pytest.mark.exhaustive
def test_fencing_loop_names_quorum_policy() -> None:
    session = build(APP + "property no-quorum-policy=ignore", fencing=True)
    run(session, "systemctl enable pacemaker")
    session.fault("cut", between=["node1", "node2"])
    session.wait(200)
    assert "have been fencing each other: with no-quorum-policy=ignore" in session.why("app").cause


@pytest.mark.exhaustive
def test_stopped_cluster_names_failure_that_fenced_last_node() -> None:
    session = build(f"{APP.strip()} on-fail=fence", fencing=True)
    run(session, "systemctl stop pacemaker corosync", "node2")
    session.kill("app")
    assert session.why("app").cause.startswith("node1 requested its own fencing because the monitor operation of app")


def test_slow_start_explains_delayed_recovery() -> None:
    session = build(APP + "op_defaults record-pending=false")
    session.run("node1", "crm -F configure primitive slow Delay params startdelay=90 mondelay=0 op start timeout=200")
    session.wait(10)
    session.kill("app", settle=False)
    session.wait(20)
    assert "waiting for the start operation of slow" in session.why("app").hidden_cause
    assert not session.why("slow").hidden_cause


@pytest.mark.exhaustive
def test_membership_change_in_large_cluster_counts_as_work() -> None:
    session = Session("two-servers", nodes=[f"n{number}" for number in range(16)])
    session.fault("unplug", node="n9")
    with pytest.raises(WorkLimitExceeded), limit_work(30_000):
        session.settle()
