"""Tests that a clue describes the present state of the cluster, and is what keeps the goal from being met."""

import pytest

from hasim.course import ExerciseResult, load_task

pytestmark = pytest.mark.slow

SAVE_RULE = "firewall-cmd --permanent --add-service=high-availability"
COPY_CONF = "scp node1:/etc/corosync/corosync.conf /etc/corosync/"


def check_after(task: str, *lines: str, lang: str = "en") -> ExerciseResult:
    """Check a task after some commands, each of which may begin with a prompt such as ``node2# ``."""
    attempt = load_task(task, lang=lang)
    for line in lines:
        node, _, command = line.rpartition("# ")
        attempt.session.run(node or attempt.session.nodes[0], command)
        attempt.session.settle()
    result = attempt.check()
    assert not result
    return result


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("other", [SAVE_RULE, "firewall-cmd --permanent --add-service=ftp", "firewall-cmd --reload"])
def test_only_the_node_that_needs_a_reload_is_named(other: str) -> None:
    hint = check_after("installation/firewall", f"node2# {SAVE_RULE}", other).hint
    assert "saved on node2, but" in hint
    assert "node1" not in hint


def test_rule_that_was_saved_without_firewall_cmd_needs_a_reload() -> None:
    copy = "node2# mkdir -p /etc/firewalld/zones; scp node1:/etc/firewalld/zones/public.xml /etc/firewalld/zones/"
    assert "saved on node2, but" in check_after("installation/firewall", copy).hint


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize(("lang", "fencing"), [("en", "fenc"), ("ja", "フェン")])
def test_stopped_node_is_told_what_would_keep_it_out(lang: str, fencing: str) -> None:
    lines = (COPY_CONF, "systemctl restart corosync pacemaker", "corosync-keygen")
    hint = check_after("installation/join", *(f"node2# {line}" for line in lines), lang=lang).hint
    assert "authkey" in hint
    assert fencing not in hint


def test_earlier_constraint_is_blamed_instead_of_its_correction() -> None:
    wrong = "crm configure colocation first -inf: reports pgs:Master"
    hint = check_after("clones/reports", wrong, "crm configure colocation second -100: reports pgs:Master").hint
    assert wrong in hint
    assert "second" not in hint


def test_disabled_resource_is_named_only_if_starting_it_is_enough() -> None:
    stop, correct = "crm resource stop vip", "crm resource param vip set ip 192.168.0.203"
    result = check_after("resources/fix-address", correct, stop)
    assert "vip is disabled" in result.hint
    assert not result.next_hints
    assert "disabled" not in check_after("resources/fix-address", stop).hint


def test_node_that_does_not_return_from_the_test_is_explained() -> None:
    lines = ("modprobe softdog; systemctl enable sbd; systemctl stop pacemaker corosync", "systemctl start pacemaker")
    commands = [f"node{number}# {line}" for line in lines for number in (1, 2, 3)]
    hint = check_after("watchdog/enable", *commands, "crm configure property stonith-watchdog-timeout=10").hint
    assert "no watchdog device" in hint


def test_running_cluster_is_not_asked_to_start() -> None:
    lines = ("crm cluster start --all", "node2# systemctl disable pacemaker corosync; reboot")
    assert "cluster enable" in check_after("installation/boot", *lines).next_hints[0]


def test_device_is_corrected_in_the_parameter_that_it_has() -> None:
    hint = check_after(
        "own/sign", "crm resource clear erp", "crm resource param st-alpha set pcmk_host_list 'alpha beta'"
    ).hint
    assert "Correct its pcmk_host_list." in hint


def test_deleted_address_is_called_missing() -> None:
    assert "vip has no parameter ip" in check_after("screens/remove-address", "crm resource param vip delete ip").hint


@pytest.mark.parametrize(("value", "is_bare"), [("48", True), ("48min", False)])
def test_duration_without_a_unit_is_said_to_be_seconds(value: str, is_bare: bool) -> None:
    lines = (f"crm resource meta httpd set {pair}" for pair in ("migration-threshold 2", f"failure-timeout {value}"))
    assert ("in seconds" in check_after("failures/policy", *lines).hint) is is_bare


def test_resource_that_runs_twice_is_said_to_run_on_both_nodes() -> None:
    attempt = load_task("failures/stray-copy")
    assert attempt.exercise.goals[1].explain(attempt.session, "en") == "httpd is running on node1 and node2."
