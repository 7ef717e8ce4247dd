"""Tests that the hints of a task respond to the learner's attempt."""

import re
from dataclasses import replace
from functools import cache
from itertools import permutations
from typing import Any, NamedTuple

import pytest

from hasim.course import ExerciseResult, TaskAttempt, load_task
from hasim.course.activities.goal import link_goals
from hasim.course.lessons.registry import list_ids, load_step
from hasim.course.solutions import is_wait
from hasim.replay.sandbox import simulate

pytestmark = pytest.mark.slow

HOST_MAP = "node1:1;node2:2"
CORE_TOPICS = (
    *("failover", "screens", "installation", "resources", "constraints"),
    *("failures", "quorum", "fencing", "maintenance", "project"),
)


class Slip(NamedTuple):
    """A task's solution in which `pattern` is replaced, what the hint must say, and what its command must print.

    The pattern is applied to each command in the form ``node1# command``.
    """

    task: str
    pattern: str
    replacement: str
    cause: str
    evidence: str = ""


SLIPS = {
    "fence password": Slip("project/fencing", "password=apc", "password=acp", "rejects the username", "acp"),
    "fence password at the end": Slip("project/acceptance", "password=apc", "password=acp", "rejects the", "acp"),
    "fence address": Slip("project/fencing", "0.250", "0.25", "a fence device at 192.168.0.25.", "ip=192.168.0.25 "),
    "crossed outlets": Slip("fencing/device", HOST_MAP, "node1:2;node2:1", "switch node2 when it is", "node1:2"),
    "node without an outlet": Slip("project/fencing", HOST_MAP, "node1:1", "unable to fence node2", "node1:1"),
    "refused parameter": Slip("project/fencing", "host_map", "hostmap", '"pcmk_hostmap" is not known'),
    "virtual address": Slip("project/website", "0.203", "0.230", "192.168.0.230, but", "0.230"),
    "package on one node": Slip("project/website", "node2# apt.*", "", "unit apache2 not found", "Not installed"),
    "no reload": Slip("project/website", " && firewall-cmd --reload", "", "only after `firewall-cmd --re", "services"),
    "firewall on one node": Slip("project/cluster", "node2# firewall.*", "", "firewall on node2 blocks", "services"),
    "key on one node": Slip("project/cluster", "/etc/corosync/authkey ", "", "cannot start on node2", "authkey"),
    "misspelled default": Slip("project/kill", "threshold", "treshold", "mean migration-threshold?", "treshold"),
    "typed on the other node": Slip("installation/firewall", "node2#", "node1#", "not on node2"),
    "other node named": Slip("screens/standby", "standby node1", "standby node2", "names node2"),
    "other resource named": Slip("resources/threshold", "meta httpd", "meta vip", "names vip"),
    "status page": Slip("resources/create-httpd", "server-status", "status", "404 Not Found"),
    "status port": Slip("resources/create-httpd", "/server-status", ":81/server-status", "could not connect"),
    "file name": Slip("resources/create-httpd", "httpd[.]conf", "http.conf", "http.conf not found", "not found"),
    "misplaced option": Slip("constraints/stickiness", "rsc_defaults", "property", "as a cluster property", "=200"),
    "unknown node": Slip("scores/home", ": node1", ": node01", "no node named node01", "node01"),
    "reversed colocation": Slip("constraints/colocation", "app db", "db app", "wrong way around", "inf: db app"),
    "reversed order": Slip("constraints/order-mail", "db mail", "mail db", "wrong way around", "mail db"),
    "misspelled id": Slip("fencing/device", "primitive switch", "primitive swich", "asks for switch", "swich"),
    "wrong node in an exercise": Slip("installation/silence", "node2# fire", "node1# fire", "not on node2"),
    "started by hand": Slip("screens/start-httpd", "crm resource", "systemctl", "actually running on node1"),
}


@cache
def load_start(name: str, lang: str = "en") -> TaskAttempt:
    return load_task(name, lang=lang)


def attempt_task(name: str, *inputs: str | dict[str, Any], lang: str = "en") -> TaskAttempt:
    """Return an attempt with inputs. A string is a command on node1."""
    start = load_start(name, lang)
    entries = ({"at": "node1", "run": data} if isinstance(data, str) else data for data in inputs)
    return TaskAttempt(start.exercise, simulate(start.session, *entries))


def list_solution(name: str, pattern: str = "", replacement: str = "") -> list[dict[str, Any]]:
    start, inputs = load_start(name), []
    for data in start.exercise.list_solution("crm", start.session.nodes):
        if "run" not in data:
            inputs += [] if is_wait(data) else [dict(data)]
        elif line := re.sub(pattern, replacement, f"{data['at']}# {data['run']}"):
            node, _, command = line.partition("# ")
            inputs.append({"at": node, "run": command})
    return inputs


@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize("slip", SLIPS.values(), ids=list(SLIPS))
def test_hint_names_the_cause_and_its_command_shows_it(slip: Slip) -> None:
    attempt = attempt_task(slip.task, *list_solution(slip.task, slip.pattern, slip.replacement))
    result = attempt.check()
    assert result.is_diagnosed
    assert slip.cause in result.hint
    advice = re.search(r"To see this, run `(.+)`(?: on (\w+))?\.$", result.hint)
    assert bool(advice) == bool(slip.evidence)
    if advice:
        output = attempt.session.run(advice[2] or "node1", advice[1])
        assert slip.evidence in output.stdout + output.stderr


REFUSED_POLICIES = {
    "crm configure property no_quorum_policy=stop": "unknown attribute 'no_quorum_policy'",
    "crm configure property no-quorum-policy=stpo": "'stpo' is invalid",
    "crm configure property no-quorum-policy\uff1dstop": "U+FF1D",
    "crm configure location home wbe 100: node1": "resource wbe does not exist",
}
"""Commands that are refused, with the words of the error that name the mistake."""


@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize(("first", "second"), list(permutations(REFUSED_POLICIES, 2)))
def test_hint_quotes_the_mistake_of_the_latest_attempt(first: str, second: str) -> None:
    hint = attempt_task("quorum/policy", first, second, "crm status").check().hint
    assert REFUSED_POLICIES[second] in hint
    assert first not in hint
    assert not re.search("schema|Relax-NG|Blind faith", hint)


def test_refusal_is_no_hint_after_another_change() -> None:
    first = next(iter(REFUSED_POLICIES))
    assert (
        not attempt_task("quorum/policy", first, "crm configure property no-quorum-policy=freeze").check().is_diagnosed
    )


@pytest.mark.parametrize("lang", ["en", "ja"])
def test_hint_names_a_full_width_space(lang: str) -> None:
    hint = attempt_task("failover/kill", "pkill -9\u3000httpd", lang=lang).check().hint
    assert "U+3000" in hint
    assert ("replace it" in hint) == (lang == "en")


def test_command_that_shows_a_ban_runs_in_the_partition_that_has_it() -> None:
    ban = {"at": "node2", "run": "crm resource ban web node2"}
    attempt = attempt_task("quorum/run-alone", ban)
    # The first goal is to take node2 out of the cluster, which the ban does not explain.
    task = replace(attempt.exercise, goals=link_goals(attempt.exercise.goals[-1:]))
    attempt = TaskAttempt(task, attempt.session)
    advice = re.search(r"To see this, run `(.+)` on (\w+)\.$", attempt.check().hint)
    assert advice
    assert "cli-ban-web-on-node2" in attempt.session.run(advice[2], advice[1]).stdout


def test_right_command_at_the_wrong_time_is_not_blamed_on_its_node() -> None:
    hint = attempt_task("maintenance/rolling-reboot", "crm node standby node2").check().hint
    assert "click Start over. A reboot is safe only after the website has finished moving" in hint


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize(("pattern", "replacement"), [("10s", "10m"), (r" statusurl=\S+", ""), (" op .*", "")])
def test_cause_that_the_solution_leaves_is_not_a_hint(pattern: str, replacement: str) -> None:
    name = "resources/create-httpd"  # The next step puts httpd on the node of vip.
    result = attempt_task(name, *list_solution(name, pattern, replacement)).check()
    assert not result.is_diagnosed
    assert result.next_hints[0].startswith("Follow the command that created vip")


@pytest.mark.parametrize(
    ("command", "done", "remaining"),
    [("crm node online node1", "node online", "Clean up"), ("crm resource cleanup", "Clean up", "node online")],
)
def test_hints_leave_out_the_finished_half_of_a_step(command: str, done: str, remaining: str) -> None:
    general, specific = attempt_task("screens/restore", command).check().next_hints
    assert "crm_mon" in general
    assert remaining in specific
    assert done not in specific


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("tools", ["crm", "pcs"])
@pytest.mark.parametrize("name", ["screens/start-httpd", "screens/remove-address", "screens/standby"])
def test_lookup_in_the_first_hint_shows_what_the_task_leaves_out(name: str, tools: str) -> None:
    expected = {
        "screens/start-httpd": r"(?m)^ +(start|enable) ",
        "screens/remove-address": r"ip=192.168.0.203\s+nic=ens33",
        "screens/standby": "Current DC: node1",
    }
    attempt = attempt_task(name)
    hint = load_step(name, tools).list_hints("en")[0]
    (command,) = re.findall("`(.*?)`", hint)
    assert re.search(expected[name], attempt.session.run("node1", command).stdout)


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize(
    ("name", "command"),
    [
        ("clones/reports", "crm configure colocation c -inf: reports vip"),  # The swap misses another goal.
        ("clones/reports", "crm configure colocation c -inf: vip reports"),
        ("failover/kill-node2", "ssh node2 pkill -9 httpd"),  # It has to be repeated, on whichever node.
    ],
)
def test_command_is_not_blamed_unless_its_correction_solves_the_task(name: str, command: str) -> None:
    result = attempt_task(name, command).check()
    assert (result.done, result.is_diagnosed) == (False, False), result.hint


@pytest.mark.parametrize(("option", "is_advised"), [("", True), ("--add-service=ftp", False)])
def test_command_is_advised_for_another_node_only_if_it_does_no_harm_there(option: str, is_advised: bool) -> None:
    command = f"firewall-cmd --permanent --add-service=high-availability {option}; firewall-cmd --reload"
    assert ("but not on node2" in attempt_task("installation/firewall", command).check().hint) is is_advised


def test_evidence_of_a_failed_stop_does_not_start_the_resource() -> None:
    result = attempt_task("failures/timeout", "crm configure set slow.stop.timeout 15s", "crm resource cleanup").check()
    assert not result.done
    assert "--force-start" not in " ".join([result.hint, *result.next_hints])


def test_uncommitted_change_is_named() -> None:
    typed = ["property stonith-enabled=false", "quit", "n"]
    result = attempt_task("installation/valid", {"at": "node1", "run": "crm configure", "typed": typed}).check()
    assert "`property stonith-enabled=false` has not been committed" in result.hint


def test_rejected_password_meets_no_goal_about_the_login_and_skips_the_hints_to_create_a_device() -> None:
    assert "needs a fence device" in attempt_task("project/fencing").check().next_hints[0]
    result = attempt_task("project/fencing", *list_solution("project/fencing", "password=apc", "password=acp")).check()
    assert [met for text, met in result.goals if re.search("log ?in|password", text)] == [False]
    assert not [hint for hint in result.next_hints if re.search("needs a fence device|Create", hint)]


def test_cause_that_the_step_leads_to_waits_for_the_hint_button() -> None:
    result = attempt_task("resources/fix-typo", list_solution("resources/fix-typo")[0]).check()
    assert "not found" not in result.hint
    assert "shop.conf not found" in result.next_hints[0]


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize(
    ("name", "commands"),
    [
        ("installation/silence", ["touch /root/notes"]),  # The task started with the cause.
        ("resources/threshold", ["crm configure property batch-limt=5"]),  # No goal is about this typo.
        ("project/website", ["apt-get install -y apache", "apt-get install -y apache2"]),  # It has been corrected.
        ("exam/protect", ["crm resource start nothing"]),
    ],
)
def test_attempt_is_not_diagnosed(name: str, commands: list[str]) -> None:
    node = load_start(name).session.nodes[0]
    result = attempt_task(name, *({"at": node, "run": line} for line in commands)).check()
    assert (result.done, result.is_diagnosed) == (False, False), result.hint


@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize("name", [name for name in list_ids("step") if name.partition("/")[0] in CORE_TOPICS])
def test_unfinished_solution_is_not_called_a_mistake(name: str) -> None:
    inputs = list_solution(name)
    for count in range(1, len(inputs)):
        result = attempt_task(name, *inputs[:count]).check()
        assert not result.is_diagnosed or re.search("but not on|only after|is in standby", result.hint), result.hint


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("name", ["project/website", "project/acceptance"])
def test_home_page_on_one_node_passes_with_a_warning(name: str) -> None:
    result = attempt_task(name, *list_solution(name, r"(node2# .*)hostname > \S+", r"\1true")).check()
    assert result.done
    assert "default page on node2" in result.warnings[0]


@pytest.mark.parametrize(("seconds", "is_mentioned"), [(0, False), (600, True)])
def test_downtime_far_beyond_that_of_the_solution_is_mentioned(seconds: int, is_mentioned: bool) -> None:
    commands = (f"move web node1 force; sleep {seconds}", "cleanup httpd", "clear web")
    result = attempt_task("failover/bring-back", *(f"crm resource {command}" for command in commands)).check()
    assert result.done
    assert any("was down for 6" in warning for warning in result.warnings) == is_mentioned == bool(result.warnings)


def test_exported_cib_file_is_named() -> None:
    result = attempt_task("moving/preview", "export CIB_file=change.xml", "cibadmin --replace -x change.xml").check()
    assert "`unset CIB_file`" in result.hint


def test_setting_that_the_task_requires_is_not_blamed() -> None:
    lines = ("crm resource unmanage httpd", "crm configure property maintenance-mode=false")
    hint = attempt_task("maintenance/unmanage", *lines).check().hint
    assert "is-managed" not in hint
    assert "does not start a resource that it does not manage" in hint


def test_opaque_goal_does_not_give_the_answer_away() -> None:
    result = attempt_task("maintenance/dry-run", *list_solution("maintenance/dry-run")[:-1]).check()
    assert [met for _, met in result.goals] == [True, True, True, False]
    assert "constraint" not in result.hint


def test_expired_move_is_no_obstacle_to_a_failover() -> None:
    lines = ("crm resource clear web", "crm node online node1", "crm resource move web node1 PT1H")
    assert not attempt_task("maintenance/restore", *lines).check().done
    assert attempt_task("maintenance/restore", *lines, {"wait": 3700}).check().done


def check_after(task: str, *lines: str) -> ExerciseResult:
    attempt = load_task(task)
    for line in lines:
        attempt.session.run("node1", line)
        attempt.session.settle()
    return attempt.check()


@pytest.mark.parametrize("timeout", ["10s", "5s"])
def test_timeout_that_the_task_asks_for_is_no_fault(timeout: str) -> None:
    create = f"crm configure primitive slow ocf:pacemaker:Dummy params op_sleep=15 op stop timeout={timeout}"
    hint = check_after("failures/create-slow", create, "crm -w resource stop slow", "crm configure delete slow").hint
    assert "too short" not in hint
    assert "Start over" in hint


@pytest.mark.parametrize("line", ["crm resource stop vip", "crm resource ban web node1; crm resource ban web node2"])
def test_stopped_resource_is_no_fault_if_the_solution_stops_it(line: str) -> None:
    result = check_after("building/stop-all", line)
    assert not result.is_diagnosed
    assert "ping" in result.hint
