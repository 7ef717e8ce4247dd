"""Tests that the steps of lessons 2 and 4 to 6 accept equivalent solutions and reject typical mistakes."""

from functools import cache

import pytest

from hasim import Session
from hasim.course.lessons.checkpoints import get_builtin_path, parse_cells
from hasim.course.lessons.registry import load_step

LOG = "/var/log/pacemaker/pacemaker.log"
APACHE = "httpd apache params configfile=/etc/httpd/conf/httpd.conf statusurl=http://localhost/server-status"
CREATE_HTTPD = f"crm configure primitive {APACHE} op monitor interval=10"
DELETE_HTTPD = "crm -w resource stop httpd; crm configure delete httpd"
DELETE_DB_CONSTRAINTS = "crm configure delete db-not-on-node3 db-prefers-node3"
ATTEMPTS = [
    ("screens/start-httpd", "systemctl start httpd", False),
    ("screens/start-httpd", "crm resource meta httpd delete target-role", True),
    ("screens/remove-address", "crm resource restart vip", False),
    ("screens/save-failure", f"grep 'vip.*not running' {LOG} | head -1 > failure.txt", False),  # The probe at boot.
    ("screens/save-failure", f"grep 'vip.*not running' {LOG} | head -2 > failure.txt", True),
    ("screens/save-failure", f"cp {LOG} failure.txt", False),
    ("screens/save-failure", f"grep 'but got' {LOG} | head -1 > failure.txt", False),
    ("screens/save-failure", "crm_mon -1 | grep 'not running' > failure.txt", False),
    ("screens/save-failure", f"grep 'Unexpected result.*vip' {LOG} | tail -1 > failure.txt", True),
    ("screens/restore", "crm node online node1", False),
    ("resources/fix-address", "crm resource restart vip", False),
    ("resources/fix-address", "pcs resource delete vip; pcs resource create vip IPaddr2 ip=192.168.0.203", True),
    ("resources/create-httpd", f"crm configure primitive {APACHE}", False),
    ("resources/create-httpd", CREATE_HTTPD, True),
    ("resources/create-httpd", f"crm configure primitive {APACHE}; {DELETE_HTTPD}; {CREATE_HTTPD}", True),
    ("resources/group", "crm configure group web httpd vip", False),
    (
        "resources/group",
        "crm configure group web httpd vip; crm configure delete web; crm configure group web vip httpd",
        True,
    ),
    (
        "resources/group",
        "pcs resource group add web httpd vip; pcs resource ungroup web; pcs resource group add web vip httpd",
        True,
    ),
    ("resources/threshold", "crm resource start vip; crm resource param httpd set migration-threshold 3", False),
    ("resources/threshold", "crm resource start vip; crm configure rsc_defaults migration-threshold=3", True),
    ("resources/fix-typo", "crm resource cleanup httpd", False),
    ("resources/create-mailer", "pcs resource create mailer systemd:mailer --group web --before httpd", False),
    ("resources/create-mailer", "pcs resource create mailer systemd:mailer.service --group web", True),
    ("resources/disable-unit", "ssh node2 systemctl disable mailer", False),
    ("resources/disable-unit", "ssh node2 systemctl stop mailer", False),
    ("resources/delete", "crm resource stop mailer", False),
    ("resources/delete", "pcs resource delete web", False),
    ("constraints/remove", DELETE_DB_CONSTRAINTS, False),
    ("constraints/remove", f"{DELETE_DB_CONSTRAINTS} mail-prefers-node2 app-prefers-node1", False),
    ("constraints/remove", f"{DELETE_DB_CONSTRAINTS}; pcs constraint location mail prefers node2=100", True),
    ("constraints/colocation", "crm configure colocation near 1000: app db", False),
    ("constraints/order-mail", "crm configure order db-first Optional: db mail", False),
    ("failures/policy", "pcs resource meta httpd migration-threshold=2 failure-timeout=P2D", True),
    ("failures/policy", "pcs resource meta httpd migration-threshold=2 failure-timeout=1439min", False),
    ("failures/policy", "pcs resource meta httpd migration-threshold=2 failure-timeout=1440min", True),
    ("failures/stray-copy", "pkill httpd", False),
    ("failures/on-fail", "crm node online node1; crm resource meta httpd set on-fail standby", False),
    ("failures/return-node", "crm node online node2", False),
    ("failures/return-node", "crm resource refresh httpd", True),
]


@cache
def replay_lessons() -> dict[str, Session]:
    """Return the cluster at the start of each step, by step id."""
    starts = {}
    for lesson in ("02-status-and-logs", "04-resources-and-groups", "05-scores-and-constraints", "06-failure-handling"):
        for cell in parse_cells(get_builtin_path(lesson, "crm").read_text("utf-8")):
            if cell.header:
                session = Session._from_header(cell.header)
            if cell.source.startswith("your_turn"):
                starts[cell.source.split('"')[1]] = session.fork(cell.id)
            for data in cell.inputs:
                session.apply(data)
    return starts


@pytest.mark.slow
@pytest.mark.exhaustive
@pytest.mark.parametrize(("step_id", "command", "is_accepted"), ATTEMPTS)
def test_step_judges_attempt(step_id: str, command: str, is_accepted: bool) -> None:
    session = replay_lessons()[step_id].fork("attempt")
    since = len(session.history)
    session.run("node1", command)
    session.settle()
    result = load_step(step_id).evaluate_since(session, since)
    assert result.done is is_accepted
    assert is_accepted or result.hint


@pytest.mark.slow
@pytest.mark.exhaustive
def test_website_goal_is_met_while_mailer_is_only_stopped() -> None:
    session = replay_lessons()["resources/delete"].fork("attempt")
    session.run("node1", "crm resource stop mailer")
    session.settle()
    assert [met for _, met in load_step("resources/delete").evaluate(session).goals] == [False, True]


@pytest.mark.slow
@pytest.mark.exhaustive
def test_feedback_names_only_the_node_with_the_extra_copy() -> None:
    session = replay_lessons()["resources/disable-unit"].fork("attempt")
    session.run("node2", "systemctl disable mailer")
    hint = load_step("resources/disable-unit").evaluate(session).hint
    assert "node2" in hint
    assert "node1" not in hint


@pytest.mark.slow
@pytest.mark.exhaustive
def test_correcting_parameter_clears_failures() -> None:
    session = replay_lessons()["resources/fix-typo"].fork("attempt")
    before = session.view()
    session.run("node1", "crm resource param httpd set configfile /etc/httpd/conf/httpd.conf")
    session.settle()
    after = session.view()
    assert before is not None
    assert after is not None
    assert set(before.failcounts["httpd"]) == {"node1", "node2"}
    assert not after.failcounts
