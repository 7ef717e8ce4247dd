"""Tests that a task passes after a detour from its sample solution, or that its hint names what is left.

What is left is found without the diagnosis, by trying each of `REMAINING_STEPS` on a copy.
"""

import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from typing import Any

import pytest

from hasim.course import ExerciseResult, TaskAttempt, load_task
from hasim.course.goals.named_conditions import is_one_cluster
from hasim.course.lessons.registry import list_ids
from hasim.course.solutions import is_wait
from hasim.lab.model.kill_and_move_targets import list_killable
from hasim.replay.sandbox import simulate
from hasim.session import SessionError

pytestmark = pytest.mark.slow

TASKS = [name for name in list_ids("step", "exercise") if not name.startswith("exam/")]
REMAINING_STEPS = {
    "crm_resource --cleanup": r"(?i)clean",
    "systemctl start corosync pacemaker": r"systemctl start",
    "systemctl restart corosync pacemaker": r"systemctl start|(?i:restart)|only (when they start|together with)",
}
"""Commands that can finish a task when they run on every node, and the words with which a hint names them."""
BLAME = r"wrong way around|needs another (node|resource)|task asks for"
EVIDENCE = {
    "journalctl -u corosync": r"\((.+)\)\. To see",
    "crm_mon -1rf": r"(standby|maintenance|not installed|timed out)",
}
"""For each command that a hint recommends, the part of the hint that its output must contain."""


def take_detour(start: TaskAttempt, inputs: Sequence[Mapping[str, Any]], killed: str = "") -> TaskAttempt:
    session = start.session.fork()
    if killed:
        session.kill(killed)
    for data in inputs:
        with suppress(SessionError):  # For example, a stopped resource cannot be killed.
            session.apply(data)
        session.settle()
    return TaskAttempt(start.exercise, session)


def iter_detours(name: str) -> Iterator[tuple[str, TaskAttempt]]:
    """Yield an attempt for each command that is entered last instead of in its place, and one that begins with Kill."""
    start = load_task(name)
    nodes = start.session.nodes
    solution = [data for data in start.exercise.list_solution("crm", nodes) if "settle" not in data]
    for index, data in enumerate(solution[:-1]):
        if not is_wait(data) and "fault" not in data:
            inputs = [*solution[:index], *solution[index + 1 :], data, {"wait": 30}]
            yield f"forgot {data}", take_detour(start, inputs)
    for resource in list_killable(start.session, *nodes)[:1]:
        yield f"killed {resource}", take_detour(start, solution, resource)


def list_faults(attempt: TaskAttempt, result: ExerciseResult) -> list[str]:
    """List what is wrong with the hint for an unsolved attempt."""
    session, hint, faults = attempt.session, result.hint, []
    if not hint or re.search(BLAME, hint):
        faults.append("has no hint, or blames a command of the sample solution")
    nodes = [node for node in session.nodes if session.world.machines[node].on]
    for command, words in REMAINING_STEPS.items():
        if "restart" in command and is_one_cluster(session):  # It would help only by moving resources.
            continue
        finished = simulate(session, *({"at": node, "run": command} for node in nodes))
        if all(goal.is_met(finished) for goal in attempt.exercise.goals):
            # A step keeps a cause that its own solution passes through for the first click on Hint.
            if not re.search(words, " ".join([hint, *result.next_hints[:1]])):
                faults.append(f"does not name {command}")
            break
    if advice := re.search(r"To see this, run `(.+)`(?: on (\w+))?\.$", hint):
        quoted = re.search(EVIDENCE.get(advice[1], "()"), hint)
        prompts = [advice[2]] if advice[2] else nodes
        for node in prompts:
            output = session.fork().run(node, advice[1])
            if output.exit or (quoted and quoted[1].lower() not in output.stdout.lower()):
                faults.append(f"{advice[1]} does not show it on {node}")
    return faults


@pytest.mark.exhaustive(sample=3)
@pytest.mark.parametrize("name", TASKS)
def test_task_passes_after_a_detour_or_its_hint_names_what_is_left(name: str) -> None:
    for detour, attempt in iter_detours(name):
        result = attempt.check()
        assert result.done or not list_faults(attempt, result), (detour, result.hint)


def run_commands(name: str, *commands: str) -> TaskAttempt:
    """Return an attempt with commands of the form ``node1# command``."""
    inputs = [dict(zip(("at", "run"), command.split("# "), strict=True)) for command in commands]
    return take_detour(load_task(name), inputs)


def test_missing_start_is_named_instead_of_the_old_error() -> None:
    copy = "node2# scp node1:/etc/corosync/{} /etc/corosync/"
    restart = "node2# systemctl restart corosync pacemaker"
    attempt = run_commands("installation/join", copy.format("corosync.conf"), restart, copy.format("authkey"))
    (command,) = re.findall("`(.+?)`", attempt.check().hint)
    attempt.session.run("node2", command)
    attempt.session.settle()
    assert attempt.check()


def test_command_of_the_other_sample_solution_is_not_called_wrong() -> None:
    start = load_task("storage/nfs")
    solution = start.exercise.list_solution("pcs")
    forgotten = next(data for data in solution if " create nfs " in data.get("run", ""))
    result = take_detour(start, [*(data for data in solution if data is not forgotten), forgotten]).check()
    assert not result.done
    assert not re.search(BLAME, result.hint)


def test_cleanup_that_the_task_asks_for_is_not_given_away() -> None:
    assert not run_commands("failover/cleanup", "node1# crm status", "node1# date").check().is_diagnosed


@pytest.mark.parametrize("count", [1, 2])
def test_repeated_command_on_the_wrong_node_is_named(count: int) -> None:
    hint = run_commands("failover/kill-node2", *["node1# pkill -9 httpd"] * count).check().hint
    assert hint == "You ran `pkill -9 httpd`, but not on node2, where it would help."


def test_kill_ends_a_process_that_the_monitor_does_not_watch() -> None:
    attempt = load_task("agents/monitor")
    (node,) = attempt.session.running()["worker"]
    attempt.session.kill("worker")
    assert attempt.session.run(node, "pgrep -x sleep").exit == 1
    assert attempt.session.running()["worker"] == []
    attempt.session.wait(60)
    assert "monitor action reports success" in str(attempt.session.why("worker"))
    with pytest.raises(SessionError):
        attempt.session.kill("worker")
    assert attempt.session.fail_count("worker", node) == 0
    attempt.solve()
    (outage,) = attempt.session.downtime("worker").itertuples()
    assert outage.seconds > 60  # It began with the kill, not with the repair of the monitor.
    assert attempt.check()


@pytest.mark.exhaustive(sample=3)
@pytest.mark.parametrize(
    ("delay", "excluded", "is_passed"),
    [
        ("pcmk_delay_base=node1:10s", "", True),
        ("pcmk_delay_base='node1:20s;node2:5s'", "", True),
        ("pcmk_delay_base=node2:10s", "", False),
        ("pcmk_delay_base=10s", "", False),
        ("delay=10", "", False),
        ("pcmk_delay_max=15s", "", False),
        ("", "node2", True),
        ("", "node1", False),
    ],
)
def test_delay_passes_only_if_it_favors_node1(delay: str, excluded: str, is_passed: bool) -> None:
    login = "ip=192.168.0.251 username=root identity_file=/root/.ssh/fence_key"
    lines = [
        f"primitive hypervisor stonith:fence_virsh params {login} pcmk_host_map='node1:vm-b;node2:vm-a' {delay}",
        "property stonith-enabled=true no-quorum-policy=stop",
    ]
    if excluded:  # The other node has the resource with the priority.
        lines += [
            "property priority-fencing-delay=15s",
            "primitive marker ocf:pacemaker:Dummy meta priority=10",
            f"location away marker -inf: {excluded}",
        ]
    attempt = run_commands("machines/device", *(f"node1# crm configure {line}" for line in lines))
    assert attempt.check().done is is_passed


@pytest.mark.parametrize("action", ["off", "reboot"])
def test_power_cut_at_the_switch_is_a_power_loss(action: str) -> None:
    cut = f"fence_apc -a 192.168.0.250 -l apc -p apc -o {action} -n"
    commands = "node1# crm resource cleanup", f"node1# {cut} 2", "node1# sleep 120", f"node2# {cut} 1"
    attempt = run_commands("project/power", *commands, "node2# sleep 120")
    assert attempt.check()
    assert "node2 lost power" in attempt.session.downtime("web")["trigger"].tolist()


@pytest.mark.slow
def test_file_server_passes_at_any_point_of_the_monitor_interval() -> None:
    attempt = load_task("storage/nfs")
    attempt.solve()
    for _ in range(3):
        attempt.session.wait(6)
        assert attempt.check()


def test_status_is_not_said_to_show_the_error_of_a_fence_agent() -> None:
    attempt = load_task("machines/both")
    attempt.session.run("node2", 'ssh-keygen -q -t ed25519 -N "" -f /root/.ssh/fence_key')
    hint = attempt.check().next_hints[0]
    assert "Unable to connect" in hint
    assert "Unable to connect" not in attempt.session.run("node1", "crm_mon -1rf").stdout
    assert "crm_mon" not in hint


def test_failover_trial_does_not_quote_an_error_that_has_been_corrected() -> None:
    lines = ["crm resource cleanup httpd", "crm resource param httpd set configfile /etc/httpd/conf/shop.conf"]
    attempt = take_detour(load_task("resources/fix-typo"), [{"at": "node1", "run": line} for line in lines])
    assert "shop.cnf" in attempt.session.run("node2", "journalctl").stdout
    hint = attempt.check().hint
    assert "httpd failed on node2" in hint
    assert "shop.cnf" not in hint
