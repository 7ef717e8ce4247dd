"""The checks that apply to every task: the fence loop, and what an answer does behind the cluster's back."""

import json
from dataclasses import replace

import pytest

from hasim import Session
from hasim.course import load_task
from hasim.course.activities.factory import build_task
from hasim.course.lessons.registry import find_revisions
from hasim.i18n import translate

pytestmark = pytest.mark.slow

SWITCH = (
    "crm configure primitive switch stonith:fence_apc params ip=192.168.0.250 username=apc password=apc "
    "pcmk_host_map='{node1}:1;{node2}:2;{node3}:3' pcmk_delay_base={delay} op monitor interval=60s"
)


def answer(name, *lines):
    attempt = load_task(name)
    for line in lines:
        attempt.session.run(attempt.session.nodes[0], line.format_map(attempt.values))
        attempt.session.settle()
    return attempt


def check_as_earlier_release(attempt):
    header, _, inputs = attempt.session.dumps().partition("\n")
    earlier = {key: value for key, value in json.loads(header).items() if key != "rules"}
    return attempt.exercise.evaluate(Session.loads(f"{json.dumps(earlier)}\n{inputs}"))


def test_fence_loop_fails_new_work_but_not_that_of_an_earlier_release():
    attempt = answer("exam/protect", SWITCH, "crm configure property stonith-enabled=true")
    assert [text for text, is_met in attempt.check().goals if not is_met] == [
        "a fenced node that boots while it is still cut off does not fence the others"
    ]
    # The earlier revisions leave this requirement to the shared goal.
    tables = [table for table in find_revisions("exam/protect").values() if "no-fence-loop" not in str(table)]
    attempt = replace(attempt, exercise=build_task("exam/protect", tables[-1]))
    result = attempt.check()
    assert result.goals[-1] == (translate("harm.goal", "en"), False)
    assert translate("harm.quorum_ignored", "en") in result.hint
    assert check_as_earlier_release(attempt)


def test_other_quorum_policy_than_the_samples_is_accepted():
    assert answer("exam/protect", SWITCH, "crm configure property stonith-enabled=true no-quorum-policy=freeze").check()


def test_newer_property_name_counts_only_in_work_of_an_earlier_release():
    attempt = answer("exam/protect", SWITCH, "crm configure property fencing-enabled=true no-quorum-policy=stop")
    assert not attempt.check()
    assert check_as_earlier_release(attempt)


@pytest.mark.parametrize(
    ("name", "lines", "key", "resource"),
    [
        ("screens/start-httpd", ["systemctl start httpd", "crm resource start httpd"], "started_by_hand", "httpd"),
        ("screens/start-httpd", ["sudo service httpd restart; crm resource start httpd"], "started_by_hand", "httpd"),
        ("screens/start-httpd", ["systemctl status httpd", "crm resource start httpd"], "", ""),
        ("screens/start-httpd", ["systemctl restart sshd", "crm resource start httpd"], "", ""),
        ("screens/standby", ["systemctl stop httpd", "crm node standby node1"], "stopped_by_hand", "httpd"),
        ("screens/standby", ["pkill -9 httpd; crm node standby node1"], "taken_down", "httpd"),
        ("screens/standby", ["crm_resource --force-stop -r ping; crm node standby node1"], "taken_down", "ping"),
        ("failover/cleanup", ["crm resource cleanup", "crm_resource --fail -r ping -N node2"], "left_failed", "ping"),
        ("failover/kill-node2", ["ssh node2 pkill -9 httpd"] * 2, "", ""),
    ],
)
def test_needless_intervention_gets_a_warning(name, lines, key, resource):
    attempt = answer(name, *lines)
    result = attempt.check()
    assert result, result.hint
    assert list(result.warnings) == ([translate(f"harm.{key}", "en", name=resource)] if key else [])


@pytest.mark.parametrize(("seconds", "is_warned"), [(5, True), (6, False)])
def test_wait_must_be_longer_than_the_watchdog_timeout(seconds, is_warned):
    attempt = load_task("watchdog/enable")
    attempt.solve()
    attempt.session.run("node1", f"crm_attribute -n stonith-watchdog-timeout -v {seconds}")
    result = attempt.check()
    assert result
    assert (translate("harm.watchdog_margin", "en", name="node3") in result.warnings) is is_warned


def test_property_name_of_a_later_release_gets_a_warning():
    result = answer("screens/standby", "crm_attribute -n fencing-timeout -v 90s", "crm node standby node1").check()
    (warning,) = result.warnings
    assert "Did you mean stonith-timeout?" in warning
