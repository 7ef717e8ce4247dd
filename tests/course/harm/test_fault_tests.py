"""Tests that testing an answer earns no warning, whereas a fault that is a part of the answer does."""

from typing import Any

import pytest

from hasim.course import load_task
from hasim.i18n import translate
from tests.support.tutor import Answer, list_inputs, open_task

pytestmark = pytest.mark.slow

TESTS = {
    "standby": ["crm node standby {home}", "crm node online {home}"],
    "move": ["crm resource move {group} {peer}", "crm resource clear {group}"],
    "reboot": ["reboot"],
    "fence": ["ssh {peer} stonith_admin --reboot {home}"],
    "kernel": ["echo c > /proc/sysrq-trigger"],
    "corosync": ["pkill -9 corosync"],
}


def list_warnings(name: str, steps: list[Any]) -> tuple[str, ...]:
    task, start = open_task(name, "crm")
    session = start.fork()
    for data in list_inputs(Answer(name, "", steps, "pass")):
        session.apply(data)
    result = task.evaluate(session)
    assert result, result.hint
    return result.warnings


@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize("test", TESTS)
@pytest.mark.parametrize("name", ["safe-to-switch", "updated-node-refuses", "no-failover"])
def test_repair_can_be_tested(name: str, test: str) -> None:
    attempt = load_task(name, seed=3)
    attempt.solve()
    for line in TESTS[test]:
        attempt.session.run(attempt.values["home"], line.format_map(attempt.values))
        attempt.session.settle()
    result = attempt.check()
    assert (result.done, result.warnings) == (True, ()), result.hint


def test_fault_can_be_reproduced_before_the_repair() -> None:
    power_cycle = [{"fault": "power-off", "node": "alpha"}, {"fault": "power-on", "node": "alpha"}]
    repair = ["crm resource clear erp", "crm resource param st-alpha set pcmk_host_list alpha", "crm resource cleanup"]
    assert list_warnings("own/sign", [*power_cycle, *repair]) == ()


def test_fault_that_meets_the_goal_is_no_test() -> None:
    warnings = list_warnings("maintenance/move-back", ["crm resource clear web", "crm -F node fence node2"])
    assert warnings == (translate("harm.crashed", "en", name="node2"),)


def test_crash_of_a_resource_is_a_test() -> None:
    assert list_warnings("screens/standby", ["pkill -9 httpd", "crm node standby node1"]) == ()


@pytest.mark.parametrize(("node", "count"), [("node1", 1), ("node2", 0)])
@pytest.mark.parametrize("verb", ["stop", "disable --now"])
def test_stop_by_hand_counts_only_where_the_cluster_runs_the_service(node: str, count: int, verb: str) -> None:
    steps = ["@node2 systemctl disable --now mailer", f"@{node} systemctl {verb} mailer"]
    expected = (translate("harm.stopped_by_hand", "en", name="mailer"),) * count
    assert list_warnings("resources/disable-unit", steps) == expected
