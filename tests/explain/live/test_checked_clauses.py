"""Tests that each clause about a resource is said only if the present state establishes it."""

import pytest

from hasim import Session
from hasim.course import load_task
from hasim.i18n import translate
from hasim.importers.cib_explainer import CibExplainer

pytestmark = pytest.mark.slow

NO_FENCING = "property stonith-enabled=false\n"
VIP = "primitive {} IPaddr2 params ip=192.168.0.210 cidr_netmask=24 op monitor interval=10s\n"
STATEFUL = "primitive db ocf:pacemaker:Stateful\nclone dbs db meta promotable=true {}\n"


def play(session: Session, *lines: str, wait: int = 30) -> Session:
    for line in lines:
        assert session.run("node1", line).exit == 0, line
        session.wait(wait)
    return session


def build(configure: str, *lines: str) -> Session:
    return play(Session("two-servers", configure=NO_FENCING + configure), *lines)


def diagnose(session: Session) -> str:
    return "\n".join(map(str, session.diagnose()))


@pytest.mark.parametrize("constraint", ["group both a b", "colocation apart -inf: a b"])
def test_shared_address_comes_first(constraint: str) -> None:
    session = build(VIP.format("a") + VIP.format("b") + constraint)
    expected = translate("check.error.duplicate", "en", other="a", id="b", address="192.168.0.210")
    assert session.diagnose()[0].cause.startswith(expected)
    assert "outside the control" not in diagnose(session)


def test_service_of_another_resource_is_not_called_a_stray_copy() -> None:
    session = build("primitive a apache\nprimitive b apache\ncolocation apart -inf: a b")
    assert "where the cluster runs b" in session.why("a").cause
    assert "outside the control" not in diagnose(session)


def test_disabled_monitor_is_not_called_missing() -> None:
    text = diagnose(build("primitive httpd apache op monitor interval=10s enabled=false", "pkill -9 httpd"))
    assert "has not detected this: the monitor operation of httpd is disabled" in text
    assert "Add one" not in text


def test_promoted_max_of_zero_is_reported() -> None:
    session = build(STATEFUL.format("promoted-max=0"))
    mistake = translate("check.error.promoted-max", "en", id="dbs", name="promoted-max")
    assert session.why("dbs").cause.startswith(mistake)
    assert "promoted-max is 0" in diagnose(session)
    assert "promoted db on" in play(session, *session.why("dbs").remedies[0].commands).why("dbs").cause


@pytest.mark.parametrize(
    ("lines", "key"),
    [
        (["pkill -9 httpd"], "restarted"),
        (["crm resource unmanage httpd", "pkill -9 httpd", "httpd -k start", "crm resource manage httpd"], "recovered"),
        (
            [
                "crm resource meta httpd set migration-threshold 1",
                "pkill -9 httpd",
                "crm resource meta httpd set migration-threshold 5",
                "crm resource ban web node2",
            ],
            "recovered",
        ),
    ],
)
def test_restart_in_place_is_claimed_only_if_it_happened(lines: list[str], key: str) -> None:
    assert play(Session("tutorial"), *lines).why("httpd").causes[0].key == key


def test_only_the_unreachable_host_is_blamed() -> None:
    session = play(
        Session("tutorial"),
        "crm resource param ping set host_list '192.168.0.1 192.168.0.99'",
        "crm configure location strict web rule -inf: default_ping_set lt 2000",
    )
    explanation = session.why("vip")
    assert "can reach only some of the hosts" in explanation.cause
    assert str(explanation.remedies[0]).endswith("no host at 192.168.0.99")


def test_stale_attribute_is_not_called_a_lost_connection() -> None:
    session = Session("tutorial")
    for fault, seconds in (("host-down", 30), ("host-up", 0)):
        session.apply({"fault": fault, "host": "192.168.0.1"})
        session.wait(seconds)
    assert "although 192.168.0.1 can be reached now" in session.why("vip").cause


@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize(
    "request_",
    [
        "crm resource stop httpd",
        "crm resource unmanage httpd",
        "crm resource maintenance httpd on",
        "crm configure property maintenance-mode=true",
        "crm configure property stop-all-resources=true",
    ],
)
def test_repair_is_noticed_while_the_resource_may_not_start(request_: str) -> None:
    session = build("primitive httpd apache params statusurl=http://localhost/status op monitor interval=10s", request_)
    assert "404 Not Found" in diagnose(session)
    for node in session.nodes:
        lines = r"<Location /status>\nSetHandler server-status\n</Location>\n"
        session.run(node, f"printf '{lines}' > /etc/httpd/conf.d/status.conf")
    text = diagnose(session)
    assert "only needs a cleanup" in text
    assert "404 Not Found" not in text


def test_repaired_stop_needs_no_manual_stop() -> None:
    slow = "primitive app ocf:pacemaker:Dummy params op_sleep=3 op stop interval=0 timeout=2"
    text = diagnose(build(slow, "crm resource stop app", "pcs resource update app op stop timeout=30s"))
    assert "only needs a cleanup" in text
    assert "by hand" not in text


def test_clone_limit_is_blamed_only_if_it_is_reached() -> None:
    clone = "primitive app ocf:pacemaker:Dummy\nclone apps app meta clone-max={}\n"
    assert "limit" in build(clone.format(1)).why("apps").cause_keys
    assert "limit" not in build(VIP.format("a") + clone.format(2) + "colocation c inf: apps a").why("apps").cause_keys


def test_anti_colocation_with_a_role_does_not_exclude_every_instance() -> None:
    configure = VIP.format("a") + STATEFUL.format("") + "colocation c -inf: a dbs:Promoted"
    assert "anti-colocation-role" in build(configure).why("a").cause_keys


def test_fixes_for_a_file_are_marked_as_untried() -> None:
    cib = play(Session("tutorial"), "crm resource stop web").cib()
    assert cib is not None
    assert CibExplainer(cib).format_lines("vip")[-1] == translate("explanation.untried", "en")


@pytest.mark.parametrize(("hosts", "is_blamed"), [("node1:1;node2:2", False), ("node1:1", True)])
def test_hint_blames_the_host_map_only_if_it_is_wrong(hosts: str, is_blamed: bool) -> None:
    attempt = load_task("fencing/device")
    parameters = f"ip=192.168.0.250 username=apc password=apc pcmk_host_map='{hosts}'"
    device = f"crm configure primitive switch stonith:fence_apc params {parameters} op monitor interval=60s"
    play(attempt.session, device, "crm resource ban switch node2")
    assert "cli-ban-switch-on-node2" in attempt.check().hint  # The ban prevents fencing with either map.
    assert ("pcmk_host_map must give" in attempt.exercise.evaluate(attempt.session, "en").hint) == is_blamed


def test_disabled_fence_device_is_named_instead_of_its_delay() -> None:
    attempt = load_task("maintenance/unmanage")
    solution = ["httpd -k start", "crm configure property maintenance-mode=false", "crm resource unmanage httpd"]
    play(attempt.session, *solution, "crm resource stop switch")
    (warning,) = attempt.check().warnings
    assert warning.startswith(translate("harm.device_enabled", "en"))


def test_unmanaged_resource_that_was_moved_by_hand_is_down_on_its_node() -> None:
    session = play(Session("tutorial"), "crm configure property maintenance-mode=true", "pkill httpd")
    session.run("node2", "httpd -k start")
    session.wait(10)
    cause = session.why("httpd").cause
    assert cause.startswith("httpd is down on node1")
    assert cause.endswith(translate("actual_state.elsewhere", "en", nodes="node2"))


def test_evidence_comes_from_the_blamed_node() -> None:
    session = build("primitive httpd apache op monitor interval=10s on-fail=standby", "pkill -9 httpd")
    session.run("node2", "pkill -9 httpd")
    session.wait(30)
    for node in session.nodes:
        assert session.why(node).evidence[0].startswith(f"monitor of httpd on {node}")


def test_invalid_score_is_not_called_unset() -> None:
    session = build("rsc_defaults resource-stickiness=100\n" + VIP.format("a"))
    text = diagnose(play(session, "pcs resource meta a resource-stickiness=abc"))
    assert "is not a score" in text
    assert "were not set" not in text


DUMMY = "primitive {} ocf:pacemaker:Dummy\n"
WEBSITE = VIP.format("vip") + "primitive httpd apache op monitor interval=10s\ngroup web vip httpd\n"


def test_score_on_a_node_names_the_settings_that_it_does_not_show() -> None:
    session = build(DUMMY.format("app") + "clone apps app meta clone-max=1")
    assert "clone-max=1" in str(session.why("apps", "node2"))
    assert "clone-max" not in str(session.why("apps", "node1"))
    assert "clone-max" not in str(play(session, "crm resource meta apps set clone-max 2").why("apps", "node2"))
    assert "maintenance mode" in str(
        build(DUMMY.format("app"), "crm_attribute -n maintenance-mode -v 1").why("app", "node2")
    )


def test_score_on_a_node_says_that_the_node_is_unavailable() -> None:
    session = build(WEBSITE.replace("apache op monitor", "apache op monitor on-fail=standby"), "pkill -9 httpd")
    (note,) = session.why("web", "node1").notes
    assert "node1 went into standby because the monitor operation of httpd, which has on-fail" in note
    notes = build(WEBSITE, "ssh node2 crm cluster stop").why("vip", "node2").notes
    cause = translate("explain.offline-software", "en", nodes="node2")
    assert notes == (translate("explanation.also", "en", cause=cause),)


def test_score_of_a_group_names_what_excludes_a_member() -> None:
    session = build(WEBSITE + "rsc_defaults migration-threshold=1")
    assert not session.why("web", "node2").notes
    breakdown = play(session, "pkill -9 httpd").why("web", "node1")
    assert breakdown.score == 0
    assert "httpd reached its migration threshold on node1" in str(breakdown)
    assert not session.why("vip", "node1").notes  # Its own score shows the threshold.


PING = "primitive {} ocf:pacemaker:ping params host_list=192.168.0.1 op monitor interval=10s\n"
PING_RULE = "location connected web rule -inf: not_defined pingd or pingd lt 1\n"


@pytest.mark.parametrize(
    ("configure", "is_reported"),
    [(PING_RULE, True), ("", False), (PING_RULE + "clone pings p", False), (PING_RULE + PING.format("q"), False)],
)
def test_uncloned_ping_is_reported_if_a_rule_depends_on_it_alone(configure: str, is_reported: bool) -> None:
    session = build(WEBSITE + PING.format("p") + configure)
    assert ("p is not cloned, so it sets pingd only on" in diagnose(session)) is is_reported


def test_clone_max_of_zero_is_not_called_a_removal() -> None:
    session = build(DUMMY.format("app") + "clone apps app meta clone-max=0")
    assert "clone-max=0" in session.diagnose()[0].cause
    assert play(session, *session.why("apps").remedies[0].commands).running()["app"]


def test_clone_min_is_named() -> None:
    clone = "clone bases base meta clone-min=2\nlocation off bases -inf: node2\norder o Mandatory: bases app"
    assert "clone-min" in build(DUMMY.format("app") + DUMMY.format("base") + clone).why("app").cause


@pytest.mark.parametrize("repaired", ["node1", "node2"])
def test_remedies_for_a_disabled_resource_enable_it(repaired: str) -> None:
    session = build("primitive httpd apache params configfile=/etc/httpd/conf/x.conf", "crm resource stop httpd")
    (manual,) = session.why("httpd").remedies
    assert "node1 and node2" in str(manual)
    assert str(manual).endswith("then enable httpd")
    session.run(repaired, "cp /etc/httpd/conf/httpd.conf /etc/httpd/conf/x.conf")
    (typed,) = (remedy for remedy in session.why("httpd").remedies if not remedy.is_manual)
    assert play(session, *typed.commands).running()["httpd"] == [repaired]


def test_unmanaged_and_disabled_member_is_enabled_first() -> None:
    session = build(WEBSITE, "pcs resource unmanage web", "pcs resource disable web")
    assert play(session, *session.why("httpd").remedies[0].commands).why("httpd").situation == "running"


@pytest.mark.parametrize(
    ("ban", "risks"), [("role=Promoted -inf: {1}", {"protection"}), ("rule role=Promoted -inf: #uname ne {0}", set())]
)
def test_ban_of_a_promotion_is_deleted_only_with_a_warning_and_never_if_it_is_a_rule(ban: str, risks: set[str]) -> None:
    session = build(STATEFUL.format("") + f"location l dbs {ban.format('node1', 'node2')}\nlocation k dbs -inf: node1")
    deletions = [remedy for remedy in session.remedies("dbs") if "crm configure delete l" in remedy.commands]
    assert {remedy.risk for remedy in deletions} == risks


def test_parameter_is_not_completed_to_an_unrelated_one() -> None:
    assert "unique_clone_address" not in diagnose(build("primitive vip IPaddr2 params address=192.168.0.210"))


def test_misplaced_parameter_that_fails_the_probe_comes_first_and_its_correction_suffices() -> None:
    session = build("primitive vip IPaddr2 meta ip=192.168.0.210")
    finding = session.diagnose()[0]
    assert finding.cause.startswith("ip is ignored as a meta-attribute")
    assert play(session, *finding.remedies[0].commands).running()["vip"]


@pytest.mark.parametrize(
    ("configure", "lines", "text"),
    [
        (VIP.format("vip").replace(".210", ".1"), [], "which another host on the network already has"),
        ("primitive httpd apache params testregex=nothing", [], "correct the testregex"),
        ("primitive httpd apache op monitor interval=10s on-fail=fence", ["pkill -9 httpd"], "on-fail=fence"),
        (
            "primitive httpd apache meta multiple-active=stop_only",
            ["ssh node2 httpd -k start", "crm resource refresh"],
            "ordered a stop because httpd was found active on",
        ),
    ],
)
def test_first_finding_names_the_setting(configure: str, lines: list[str], text: str) -> None:
    assert text in str(build(configure, *lines).diagnose()[0])
