"""Tests that Check in an incident responds to the learner's own changes, and keeps the untouched causes hidden."""

import re
from collections import Counter
from dataclasses import replace
from itertools import permutations
from typing import Any

import pytest

from hasim.course import ExerciseResult, TaskAttempt, load_incident, load_task
from hasim.course.activities.sample_repair import SampleRepair
from hasim.course.activities.task import Task
from hasim.course.lessons.selections import list_incident_ids
from hasim.course.variants import omit_keys
from hasim.i18n import translate
from hasim.replay.sandbox import simulate
from tests.support.half_repairs import HalfRepair, enter_answer, read_half_repairs

pytestmark = pytest.mark.slow

IDS = list_incident_ids()
ANSWERS = read_half_repairs()
PROGRAMS = (
    *("crm_mon", "crm_simulate", "corosync-quorumtool", "stonith_admin", "cibadmin", "journalctl", "systemctl"),
    *("firewall-cmd", "drbdadm", "curl", "httpd", "psql", "mysql", "ss", "ps", "pgrep", "ip", "df", "last", "lvm"),
)
"""The programs of the complete command lines in the tickets and the hints."""
SWITCHOVER = ["crm node standby {home}", "crm node online {home}"]
PROSE_TESTS: dict[str, list[str]] = {
    "fenced-but-still-up": ["stonith_admin --reboot {peer}"],
    "red-lines-in-status": ["fence_apc -a 192.168.0.250 -l apc -p apc -o monitor"],
    "safe-to-switch": SWITCHOVER,
    "updated-node-refuses": SWITCHOVER,
    "standby-falls-behind": ["ssh {peer} \"psql -h {home_ip} -U postgres -c 'select pg_is_in_recovery()'\""],
    "review-before-launch": ["stonith_admin --reboot {home}"],
}
"""The tests that a ticket or a hint asks for without giving their commands."""


def apply_steps(attempt: TaskAttempt, *steps: Any) -> TaskAttempt:
    """Return a copy of an attempt after steps that are written like a solution, with the variant's placeholders."""
    filled = [step.format_map(attempt.values) if isinstance(step, str) else step for step in steps]
    incident = attempt.exercise.incident
    assert incident is not None
    return TaskAttempt(attempt.exercise, simulate(attempt.session, *incident.parse_inputs(filled), settle=False))


def check_after(name: str, *steps: Any) -> ExerciseResult:
    return apply_steps(load_incident(name), *steps).check()


def test_every_incident_has_two_answers() -> None:
    counts = Counter(answer.incident for answer in ANSWERS)
    assert sorted(counts) == sorted(IDS)
    assert min(counts.values()) >= 2


@pytest.mark.exhaustive(sample=4)
@pytest.mark.parametrize("answer", ANSWERS, ids=lambda answer: answer.incident)
def test_message_leads_to_what_is_missing(answer: HalfRepair) -> None:
    result = enter_answer(answer).check()
    assert not result
    assert answer.says in result.hint
    assert bool(answer.hides) == bool(answer.untouched)
    assert not answer.hides or answer.hides not in result.hint


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("answer", ANSWERS[::3], ids=lambda answer: answer.incident)
def test_message_is_japanese(answer: HalfRepair) -> None:
    hint = enter_answer(answer, "ja").check().hint
    assert "。" in hint
    assert not re.search(r"\b(Your|You|still|the cluster)\b", hint)


@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize("name", IDS)
def test_start_of_the_solution_is_progress_and_no_mistake(name: str) -> None:
    start = load_incident(name, 1)
    inputs = start.exercise.list_solution()
    ends = [index for index, data in enumerate(inputs) if "run" in data and "# answer" not in data["run"]]
    for end in ends[1:]:
        result = TaskAttempt(start.exercise, simulate(start.session, *inputs[:end])).check()
        assert result or result.is_diagnosed, inputs[end]
        assert not re.search("does not solve|in the way|even the sample|made something worse", result.hint), inputs[end]


@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize("name", IDS)
def test_cause_is_not_called_removed_while_a_node_has_it(name: str) -> None:
    start = load_incident(name, 2)
    task = start.exercise
    steps = SampleRepair(start.session, task.list_solution()).steps
    (repaired,) = (goal for goal in task.goals if goal.text.render("en") == translate("incident.goal.repaired", "en"))
    for omitted in steps:
        if any(setting.is_lasting and setting.is_local for setting in omitted.settings):
            inputs = [data for step in steps if step is not omitted for data in step.inputs]
            session = simulate(start.session, *inputs, settle=False)
            # DRBD needs its port on only one side, so that repair is complete.
            assert not repaired.is_met(session) or name == "one-disk-is-idle", omitted.inputs[0]


@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize("name", IDS)
def test_commands_of_the_ticket_and_the_hints_pass_without_a_warning(name: str) -> None:
    attempt = load_incident(name, 3)
    incident = attempt.exercise.incident
    assert incident is not None
    texts = [incident.format_ticket("en"), *(incident.format_hint(stage, "en") for stage in incident.hint_stages)]
    quotes = dict.fromkeys(re.findall(r"`([^`]+ [^`]+)`", " ".join(texts)))
    looks = [{"at": "all", "run": line} for line in quotes if line.split()[0] in PROGRAMS]
    attempt = apply_steps(attempt, *(look | {"at": node} for look in looks for node in list_powered(attempt)))
    attempt.solve()
    attempt = apply_steps(attempt, *(look | {"at": node} for look in looks for node in list_powered(attempt)))
    result = apply_steps(attempt, *PROSE_TESTS.get(name, ())).check()
    assert (bool(result), result.hint, result.warnings) == (True, "", ())


def list_powered(attempt: TaskAttempt) -> list[str]:
    return [node for node in attempt.session.nodes if attempt.session.world.machines[node].on]


def test_looking_and_waiting_are_not_diagnosed() -> None:
    start = load_incident("after-housekeeping")
    result = apply_steps(start, "crm_mon -1rf", "httpd -t", "cat /etc/missing", {"wait": 60}).check()
    assert (result.hint, result.is_diagnosed) == (start.check().hint, False)


def test_command_on_the_wrong_node_is_named() -> None:
    attempt = load_incident("safe-to-switch")
    hint = apply_steps(attempt, "systemctl unmask mariadb").check().hint
    assert "changed nothing on {home}, and you have not run it on {peer}".format_map(attempt.values) in hint


def test_edit_that_matches_nothing_is_named() -> None:
    hint = check_after("one-node-is-not-enough", "sed -i s/twonode/two_node/ /etc/corosync/corosync.conf").hint
    assert re.match("`sed .*` changed nothing on", hint)


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize(
    ("name", "line"),
    [
        ("works-only-locally", "firewall-cmd --permanent --add-service=https; firewall-cmd --reload"),
        ("strangers-after-reboot", "echo '# A note' >> /etc/corosync/corosync.conf"),
        ("half-alive", "rm -r /etc/httpd"),
    ],
)
def test_unrelated_change_to_the_same_file_does_not_point_to_the_cause(name: str, line: str) -> None:
    assert not re.search("still as (it|they)", check_after(name, line).hint)


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize(
    ("name", "line", "culprit"),
    [
        ("standby-ends-in-reboot", "crm configure set orders-httpd.stop.timeout 120s", "orders-cache"),
        ("brief-dropouts", "crm configure set orders-ip.monitor.timeout 90s", "orders-httpd"),
        ("reboot-out-of-nowhere", "crm configure set news-httpd.monitor.on-fail restart", "news-ip"),
        ("setting-has-no-effect", "crm resource meta maps-httpd set migration-threshold 1", "maps-ip"),
    ],
)
def test_same_setting_of_another_primitive_does_not_point_to_the_cause(name: str, line: str, culprit: str) -> None:
    attempt = load_incident(name, 7)
    assert culprit in str(attempt.exercise.list_solution())
    hint = apply_steps(attempt, line).check().hint
    assert "does not remove the cause" in hint
    assert culprit not in hint


@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize(
    ("name", "line", "words"),
    [
        ("after-housekeeping", "scp front2:/etc/httpd/conf/support.inc /etc/httpd/suport.inc", "in the wrong folder"),
        ("fenced-and-gone", "echo softdog > /etc/modules-load.d/softdog", "does not end in `.conf`"),
        ("brief-dropouts", "crm resource meta orders-httpd set timeout 70s", "Set it on the operation"),
        ("review-before-launch", "crm configure location spare museum 0: west2", "spare is about west2"),
        ("updated-node-refuses", "ssh {peer} 'echo system_id_source=uname > /etc/lvm.conf'", "wrong folder"),
        ("whole-group-down", "crm resource param {vip} set interface ens33", "not changed the parameter nic"),
        ("started-but-refused", "crm configure order both Mandatory: {vip} {server}", "but not where they run"),
        ("active-node-lost", "crm configure property pcmk_delay_base=10s", "not a cluster property"),
        ("reboot-out-of-nowhere", "crm resource param {vip} set on-fail restart", "Set it on the operation"),
        ("works-only-locally", "ssh {peer} firewall-cmd --permanent --add-port=80/udp", "opens 80/udp in the zone"),
        ("no-failover", "crm resource cleanup support-pdu", "names a resource that had no failure"),
    ],
)
def test_near_miss_is_named(name: str, line: str, words: str) -> None:
    attempt = load_incident(name, 7)
    assert (
        words
        in apply_steps(attempt, {"at": attempt.session.nodes[0], "run": line.format_map(attempt.values)}).check().hint
    )


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("folder", ["/tmp", "/root"])
def test_file_that_is_fetched_for_a_comparison_is_no_repair(folder: str) -> None:
    copies = [
        f"scp {{{source}}}:/etc/corosync/authkey {{{target}}}:{folder}/"
        for source, target in permutations(("home", "peer"))
    ]
    assert "authkey" not in check_after("node-stays-offline", *copies, "crm resource cleanup").hint


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("line", ["stonith_admin --confirm {home}", "crm configure property stonith-enabled=false"])
def test_node_that_only_fencing_would_power_on_is_no_evidence(line: str) -> None:
    attempt = load_incident("crash-without-takeover")
    hint = apply_steps(attempt, {"at": attempt.values["peer"], "run": line.format_map(attempt.values)}).check().hint
    assert not re.search("powered off|destroyed data", hint)


def test_file_may_be_copied_in_either_direction() -> None:
    hint = check_after("strangers-after-reboot", "scp {peer}:/etc/corosync/corosync.conf /etc/corosync/").hint
    assert "has not been restarted" in hint
    assert "still as it was" not in hint


def test_refusal_is_quoted_without_its_reason() -> None:
    hint = check_after("fenced-and-gone", "ssh {peer} systemctl start pacemaker").hint
    assert "A dependency job for pacemaker.service failed" in hint
    assert not re.search("watchdog|softdog", hint)


def test_other_way_to_repair_is_followed() -> None:
    hint = check_after("down-after-audit", "echo 'Listen 127.0.0.1:80' > /etc/httpd/conf.d/local.conf").hint
    assert "local.conf does not exist on" in hint
    assert "httpd.conf" not in hint


def test_repair_is_diagnosed_before_the_question_is_answered() -> None:
    hint = check_after("taking-turns", "sed -i /wait_for_all/d /etc/corosync/corosync.conf").hint
    assert hint.startswith("You have not submitted an answer yet.")
    assert "is still as it was" in hint


def test_undone_change_is_forgotten() -> None:
    attempt = load_incident("node-stays-offline")
    before = attempt.check().hint
    attempt.session.run(
        attempt.values["home"], "scp /etc/corosync/authkey {peer}:/etc/corosync/".format_map(attempt.values)
    )
    assert "has not been restarted" in attempt.check().hint
    attempt.session.reset()
    assert attempt.check().hint == before


def test_student_copy_names_only_steps_that_help() -> None:
    start = load_incident("works-only-locally")
    student = TaskAttempt(replace(start.exercise, variant=omit_keys(start.exercise.variant, "solution")), start.session)
    save = "ssh {peer} firewall-cmd --permanent --add-service="
    assert "--reload" in apply_steps(student, save + "http").check().hint
    assert not apply_steps(student, save + "ftp").check().is_diagnosed


def test_incident_of_an_exam_is_not_diagnosed() -> None:
    assert not apply_steps(load_task("exam/find"), "crm resource cleanup").check().is_diagnosed


def test_unfinished_repair_that_would_do_harm_says_so() -> None:
    edit = r"sed -i 's/two_node: 1/two_node: 1\n    wait_for_all: 0/' /etc/corosync/corosync.conf"
    attempt = load_incident("alone-after-blackout")
    (node,) = (name for name, machine in attempt.session.world.machines.items() if machine.on)
    assert translate("repair.would_harm", "en") in apply_steps(attempt, {"at": node, "run": edit}).check().hint


def test_deviation_that_the_rest_of_the_repair_replaces_is_not_tested_for_harm(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(Task, "_describe_harm", lambda *_, **__: pytest.fail("The slow test for harm has run."))
    result = check_after("stopped-one-lost-all", "crm configure delete link-checker-placement")
    assert "no other constraint has taken its place" in result.hint


@pytest.mark.parametrize("name", ["whole-group-down", "standby-falls-behind", "one-disk-is-idle"])
def test_service_on_both_sides_of_a_split_is_not_available_from_one_node(name: str) -> None:
    attempt = load_incident(name)
    attempt.solve()
    session, goal = attempt.session, attempt.exercise.goals[0]
    assert goal.is_met(session)
    session.configure(fencing=False)
    session.partition(*([node] for node in session.nodes))
    session.wait(120)
    assert len(session.running()[attempt.values["vip"]]) == 2
    assert not goal.is_met(session)
