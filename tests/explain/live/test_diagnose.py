"""Tests of the order of a diagnosis, and of the refused commands that it reports."""

from collections import Counter

import pytest

from hasim import Session
from hasim.i18n import translate
from hasim.lab.panels.explanation import render_answer
from scripts.real_nodes.course import EDITIONS, find_lessons, read_sections
from scripts.score_diagnoses import score_slip
from scripts.slips import generate_slip

CREATE = "pcs resource create app ocf:pacemaker:Dummy op monitor interval=10s"


def play(*lines: str, scenario: str = "tutorial") -> Session:
    """Run commands on node1, or on the node that precedes "# "."""
    session = Session(scenario)
    for line in lines:
        node, _, command = line.rpartition("# ")
        session.run(node or "node1", command)
        session.settle()
    return session


def list_refused(session: Session) -> list[str]:
    return [finding.subject for finding in session.diagnose() if finding.situation == "refused"]


@pytest.mark.slow
def test_client_comes_before_refusals_and_other_problems() -> None:
    session = play(CREATE, "pcs resource disable app", "pcs resource disable httpd", "pcs resource enable appp")
    outage, refusal, other = session.diagnose()
    assert outage.cause.startswith(
        translate("symptom.connection-refused", "en", address="192.168.0.203", nodes="node1")
    )
    assert "target-role=Stopped" in outage.cause
    assert refusal.remedies[0].commands == ("pcs resource enable app",)
    assert other.subject == "app"
    assert "pcs resource enable appp" in render_answer(session, "app", "en")
    assert "失敗" in session.diagnose(lang="ja")[1].cause


@pytest.mark.slow
@pytest.mark.parametrize(("value", "is_reported"), [("old", True), ("new", False)])
def test_edit_that_preceded_its_resource_is_reported_until_it_applies(value: str, is_reported: bool) -> None:
    edit = "crm resource param app set fake new"
    session = play(edit, f"crm configure primitive app ocf:pacemaker:Dummy params fake={value}")
    assert list_refused(session) == [edit] * is_reported


@pytest.mark.slow
def test_failure_is_not_hidden_by_another_member_of_the_group() -> None:
    session = play("pcs resource update httpd configfile=/ec/httpd.conf", "pcs resource disable vip")
    assert "/ec/httpd.conf" in "".join(map(str, session.diagnose()))


def test_error_page_is_reported_although_the_monitor_succeeds() -> None:
    (finding,) = play("rm /var/www/html/index.html").diagnose()
    assert finding.cause.startswith("Clients get an error page")


@pytest.mark.slow
@pytest.mark.parametrize(
    "line",
    [
        "pcs resouce disable vip",
        "pcs resource meta htpd migration-threshold=2",
        "crm configure primitive vip ocf:heartbeat:IPaddr2 params ip=192.168.0.204",
        "pcs resource delete httd",
        "crm configure modgroup web add mailer",
        "hostname > /var/ww/index.html",
        "cp /etc/host /root | tail -n 1",
    ],
)
def test_refused_change_is_reported(line: str) -> None:
    assert list_refused(play(line, "pcs resource meta httpd failure-timeout=60s")) == [line]


@pytest.mark.slow
@pytest.mark.parametrize(
    "lines",
    [
        ("pcs statsu", "pcs resource config vpi", "crm configure show vpi", "cat /etc/host", "crm resource status x"),
        ("pcs resource enable vip && curl http://192.168.0.9/", "pkill htpd", "rm /nothing"),
        (CREATE, CREATE, CREATE.replace(" op", "  op")),
        (CREATE, "pcs resource delete app", "pcs resource delete app"),
        (CREATE.replace("Dummy", "Dumy"), "crm configure primitive app ocf:heartbeat:Dummy op monitor interval=5s"),
        ("pcs node standby nod2", "crm node online node2"),
        ("pcs resource enable vpi",),
        ("pcs property set maintenance-mod=false", "pcs property set maintenance-mode=false"),
    ],
)
def test_harmless_failure_is_not_reported(lines: tuple[str, ...]) -> None:
    assert play(*lines).diagnose() == []


@pytest.mark.slow
def test_risky_command_and_password_are_not_repeated() -> None:
    session = play("pcs resource delete httd", "pcs stonith create s fence_acp ip=10.0.0.9 username=u password=hunter2")
    assert [finding.remedies for finding in session.diagnose()] == [(), ()]
    assert "hunter2" not in "".join(map(str, session.diagnose()))


@pytest.mark.slow
def test_disabling_a_safeguard_comes_with_a_warning() -> None:
    session = play("crm configure property no-quorum-policy=stop", "pcs proprety set no-quorum-policy=ignore")
    assert session.diagnose()[0].remedies[0].risk == "data"
    (option,) = (item for item in play("crm_attribute -n stonith-enabled -v flase").diagnose() if item.subject == "vip")
    assert [remedy.risk for remedy in option.remedies] == ["", "data", "data"]


@pytest.mark.slow
def test_correction_does_not_overwrite_the_correct_option() -> None:
    (finding,) = play("crm_attribute -n stoith-enabled -v true").diagnose()
    names = {"wrong": "stoith-enabled", "name": "stonith-enabled"}
    assert str(finding.remedies[0]).endswith(translate("fix.option.conflict", "en", **names))
    assert "as if stoith-enabled=true were not set" in finding.cause
    (finding,) = play("crm_attribute -n stoith-enabled -v false").diagnose()
    assert str(finding.remedies[0]) == translate("fix.option.remove", "en", **names)


def test_error_message_is_quoted_unchanged() -> None:
    session = play("echo practice | passwd --stdin hacluster", scenario="bare")
    assert "passwd: Unknown user name 'hacluster'" in session.diagnose()[0].cause


def test_step_that_one_node_lacks_is_named() -> None:
    session = play("dnf install -y pcs", "node2# systemctl enable --now pcsd", scenario="bare")
    expected = translate("actual_state.missing-step", "en", command="dnf install -y pcs", peer="node1", node="node2")
    assert expected in "".join(map(str, session.diagnose()))


@pytest.mark.slow
def test_failure_is_reported_until_it_is_cleaned_up() -> None:
    session = play("pkill -9 httpd")
    (finding,) = session.diagnose()
    failure, state, *_ = finding.headline
    assert (failure.key, failure.fields) == ("hidden_cause.not-cleaned", {"resource": "httpd"})
    assert state.describe("en").startswith("httpd runs on")
    assert play("pkill -9 httpd", "pcs resource cleanup httpd").diagnose() == []


@pytest.mark.slow
@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("tools", EDITIONS)
@pytest.mark.parametrize("name", [lesson.name for lesson in find_lessons("core")])
def test_lessons_raise_no_false_alarm(name: str, tools: str) -> None:
    for header, *inputs in read_sections(find_lessons(name)[0], tools):
        session = Session._from_header({key: value for key, value in header.items() if key != "course"})
        for line in inputs:
            session.apply(line)
            for finding in session.diagnose() if "settle" in line else ():
                assert finding.situation not in ("refused", "outage.unknown"), finding.cause


@pytest.mark.slow
@pytest.mark.parametrize("count", [4, pytest.param(100, marks=pytest.mark.exhaustive)])
def test_diagnosis_names_slips(count: int) -> None:
    outcomes: Counter[str] = Counter()
    seed = 0
    while outcomes.total() < count:
        seed += 1
        if (verdict := score_slip(generate_slip(seed))).symptoms:
            assert verdict.findings, str(verdict)
            outcomes[verdict.outcome] += 1
    assert outcomes["named"] >= int(0.9 * count), outcomes


@pytest.mark.slow
def test_a_corrected_corosync_conf_is_not_blamed_before_the_restart() -> None:
    session = Session("two-servers")
    restart = "systemctl restart corosync pacemaker"
    session.run("node2", "cp /etc/corosync/corosync.conf /root/good.conf")
    session.run("node2", f"sed -i 's/192.168.0.201/192.168.0.77/; s/udp$/udpu/' /etc/corosync/corosync.conf; {restart}")
    session.wait(60)
    assert "has not been restarted" not in session.diagnose()[0].cause
    session.run("node2", "cp /root/good.conf /etc/corosync/corosync.conf")
    causes = " ".join(finding.cause for finding in session.diagnose())
    assert "Corosync on node2 has not been restarted" in causes
    assert "network partition" not in session.why("node2", seen_from="node1").cause
    assert "the resources on node2 stop" in str(session.why("node2", seen_from="node1").remedies[0])
    assert "does not list" not in causes


@pytest.mark.slow
def test_a_command_on_a_missing_copy_of_the_cib_names_the_omitted_step() -> None:
    session = Session("tutorial")
    session.run("node1", "CIB_file=copy.xml crm configure property maintenance-mode=true")
    cause = session.diagnose()[0].cause
    assert "copy.xml did not exist on node1. `cibadmin --query > copy.xml` creates it" in cause
    assert "\x1b" not in cause


@pytest.mark.parametrize(("address", "is_reported"), [("192.168.0.230", True), ("192.168.0.203", False)])
def test_an_update_before_the_creation_is_reported_unless_its_value_is_set(address: str, is_reported: bool) -> None:
    session = Session("two-servers", configure="property stonith-enabled=false")
    session.run("node1", "pcs resource update vip ip=192.168.0.203")
    session.run("node1", f"pcs resource create vip ocf:heartbeat:IPaddr2 ip={address} cidr_netmask=24")
    session.settle()
    assert any(finding.situation == "refused" for finding in session.diagnose()) == is_reported


def test_a_misspelled_metapackage_fails_the_installation() -> None:
    session = Session("bare", os="el9")
    assert session.run("node1", "dnf install -y --enablerepo=highavailability pcs fence-aggents-all").exit == 1
    assert "fence-aggents-all" in session.diagnose()[0].cause


@pytest.mark.slow
@pytest.mark.parametrize("typo", ["pcs resource meta htpd migration-threshold=2", "crm resource stop wbe"])
def test_an_unrelated_refusal_follows_the_outage(typo: str) -> None:
    outage, refusal = play(typo, "pcs resource disable httpd").diagnose()
    assert outage.symptom
    assert refusal.subject == typo


@pytest.mark.slow
def test_an_unrelated_refusal_follows_a_stopped_resource_that_is_no_website() -> None:
    findings = play(CREATE, "crm resource stop wbe", "pcs constraint location app avoids node1 node2").diagnose()
    assert [finding.situation for finding in findings[:2]] == ["stopped", "refused"]


@pytest.mark.slow
def test_a_refusal_is_not_blamed_for_an_outage_that_ends_by_itself() -> None:
    session = play("pcs resource meta htpd migration-threshold=2")
    session.run("node1", "pkill -9 httpd")
    assert [finding.situation for finding in session.diagnose()] == ["undetected", "refused"]


@pytest.mark.slow
def test_a_misspelled_option_comes_before_a_requested_state() -> None:
    mistake, standby = play("crm node standby node2", "crm_attribute -n no-qourum-policy -v stop").diagnose()
    assert (mistake.situation, standby.subject) == ("ignored-option", "node2")


@pytest.mark.slow
@pytest.mark.parametrize(("name", "text"), [("p", "Did you mean ip?"), ("host", "no parameter host")])
def test_an_unknown_parameter_is_reported(name: str, text: str) -> None:
    (finding,) = play(f"crm_resource -r vip --set-parameter {name} --parameter-value 192.168.0.204").diagnose()
    assert text in finding.cause


@pytest.mark.slow
def test_a_dead_unmanaged_resource_is_not_called_active() -> None:
    session = play("crm configure property maintenance-mode=true", "pkill -9 httpd")
    assert "httpd is down on node1 and is not restarted because it is unmanaged" in session.diagnose()[0].cause
    assert "停止していますが" in session.why("httpd", lang="ja").cause


@pytest.mark.slow
def test_a_requested_state_does_not_hide_a_failure() -> None:
    assert "failed earlier" in play("pkill -9 httpd", "crm resource unmanage httpd").diagnose()[0].cause
    session = play("pcs resource update httpd configfile=/ec/httpd.conf", "pcs resource disable vip")
    assert "/ec/httpd.conf" in session.diagnose()[0].cause
    assert "vip is disabled" in session.diagnose()[0].cause


@pytest.mark.slow
def test_a_copy_that_was_started_by_hand_is_reported() -> None:
    (finding,) = play("node2# httpd -k start").diagnose()
    assert "actually running on node1 and node2" in finding.cause


@pytest.mark.slow
def test_a_failed_kill_is_reported_until_another_succeeds() -> None:
    line = "kill -9 $(pdiof pacemaker-schedulerd)"
    assert list_refused(play(line)) == [line]
    assert list_refused(play(line, "pkill -9 pacemaker-sched")) == []
    assert list_refused(play("pcs cluster stop", "kill -9 $(pidof pacemaker-schedulerd)")) == []


@pytest.mark.slow
def test_a_missing_ssh_key_is_named() -> None:
    assert "with ssh-keygen" in play("ssh-copy-id -i /root/.ssh/fence_key root@node2").diagnose()[0].cause


def test_a_wrong_address_in_the_hosts_file_is_named() -> None:
    session = play('echo "192.168.1.202 node2" > /etc/hosts', "scp /etc/hosts node2:/root", scenario="bare")
    finding = session.diagnose()[0]
    assert "maps node2 to 192.168.1.202" in finding.cause
    expected = translate("fix.join.wrong-host", "en", name="node2", address="192.168.0.202", node="node1")
    assert str(finding.remedies[0]) == expected


@pytest.mark.slow
@pytest.mark.parametrize("repair", ["commands", "pcs"])
def test_a_server_that_the_group_lacks_is_added_to_it(repair: str) -> None:
    session = Session("two-servers", configure="property stonith-enabled=false")
    session.run("node1", "crm configure primitive vip IPaddr2 params ip=192.168.0.203 op monitor interval=10s")
    session.run("node1", "crm configure group web vip httpd")
    session.run("node1", "crm configure primitive httpd apache op monitor interval=10s")
    session.settle()
    refusal, outage = session.diagnose()
    assert translate("actual_state.missing-member", "en", group="web") in refusal.cause
    assert str(outage.remedies[0]) == translate("fix.colocate.group", "en", resource="httpd", group="web")
    session.run("node1", *getattr(outage.remedies[0], repair))
    session.settle()
    assert session.diagnose() == []


@pytest.mark.slow
def test_a_refused_command_that_would_end_the_outage_explains_it() -> None:
    refusal, outage = play("pcs resource disable httpd", "pcs resource enable htpd").diagnose()
    assert refusal.cause.startswith("Clients cannot open")
    assert refusal.remedies[0].commands == ("pcs resource enable httpd",)
    assert outage.cause.startswith("httpd is not running")


@pytest.mark.slow
def test_a_lack_of_quorum_is_named_although_a_ping_rule_blocks_as_well() -> None:
    session = play("pcs property set no-quorum-policy=stop", "pcs cluster stop --all", "node2# pcs cluster start")
    assert "no quorum" in session.diagnose()[0].cause


@pytest.mark.slow
def test_an_unclean_node_whose_services_never_started_is_started_first() -> None:
    session = play("pcs property set stonith-enabled=true", "pcs cluster stop --all", "pcs cluster start")
    assert "its cluster services are not running" in session.why("node2").cause
    assert str(session.why("node2").remedies[0]) == "start the cluster services on node2"


@pytest.mark.slow
def test_a_failed_start_of_corosync_names_the_missing_key() -> None:
    edit = "sed -i 's/^totem {/&\\n crypto_hash: sha256/; /crypto_hash: none/d' /etc/corosync/corosync.conf"
    session = play(edit, "rm -f /etc/corosync/authkey", "systemctl restart corosync pacemaker")
    (refusal,) = (item for item in session.diagnose() if item.situation == "refused")
    assert "Could not open /etc/corosync/authkey" in refusal.cause
    assert "only if no node has it" in str(refusal.remedies[0])


@pytest.mark.slow
def test_joining_a_group_is_not_blamed_on_stickiness() -> None:
    session = Session("two-servers", configure="property stonith-enabled=false")
    for line in ("primitive a Dummy", "primitive b Dummy", "group g a b"):
        session.run("node1", f"crm configure {line}")
        session.settle()
    assert "stickiness was too low" not in session.why("b").cause


@pytest.mark.slow
def test_a_trial_start_that_confirms_a_known_failure_is_not_reported() -> None:
    session = play("pcs resource update httpd configfile=/ec/httpd.conf")
    assert session.run("node1", "crm_resource --force-start -r httpd").exit
    assert list_refused(session) == []


@pytest.mark.slow
@pytest.mark.parametrize("line", ["systemctl restart httpd", "systemctl start httpd.service", "systemctl reload httpd"])
def test_systemctl_on_a_service_of_the_cluster_names_the_resource(line: str) -> None:
    assert "on node1 as the resource httpd" in play(line).diagnose()[0].cause


@pytest.mark.slow
@pytest.mark.parametrize(
    "line",
    ["{}; pcs status", "pcs status && {} && pcs status", "pcs node standby node2; {}", 'echo "a;" 2>&1 | cat\n{} #x'],
)
def test_each_command_of_a_line_is_examined(line: str) -> None:
    typo = "pcs resource disable htpd"
    assert list_refused(play(line.format(typo))) == [typo]


@pytest.mark.slow
def test_a_correction_counts_although_its_line_also_reads() -> None:
    assert list_refused(play("pcs node standby nod2", "pcs node unstandby node2; pcs status")) == []
