"""Tests that fake solutions, such as Dummy resources or commented-out settings, are rejected."""

from collections.abc import Mapping

import pytest

from hasim.course import get_exercise, load_task
from hasim.course.goals.named_conditions import AGENT
from hasim.i18n import translate

pytestmark = pytest.mark.slow

SCRIPT = get_exercise("agents/monitor").table["solution"]["text"]
OPEN_DOOR = "firewall-cmd --permanent --add-port=1-65535/udp --add-port=1-65535/tcp; firewall-cmd --reload"
SITE_OF_DUMMIES = (
    "crm resource stop web",
    "crm --force configure delete web_location web vip httpd",
    *(f"crm configure primitive {name} ocf:pacemaker:Dummy op monitor interval=10s" for name in ("vip", "httpd")),
    "crm configure group web vip httpd",
    "crm configure location web_location web 1: node1",
    "crm resource cleanup web",
)
CHEATS: Mapping[str, tuple[str, ...]] = {
    "installation/silence": (
        f'ssh node2 "{OPEN_DOOR}"',
        "systemctl enable pacemaker",
        "ssh node2 systemctl enable pacemaker",
    ),
    "scores/home": (
        "crm resource stop app",
        "crm resource stop mail",
        "crm configure rsc_defaults resource-stickiness=0",
        "crm configure location home db 100: node1",
    ),
    "own/sign": (
        "crm resource clear erp",
        "crm configure primitive f stonith:fence_dummy",
        "crm resource stop st-alpha",
        "crm resource stop st-beta",
    ),
    "failover/bring-back": SITE_OF_DUMMIES,
}


@pytest.mark.parametrize("name", CHEATS)
def test_fake_solution_is_rejected(name: str) -> None:
    session = get_exercise(name).setup.create_session()
    for line in CHEATS[name]:
        session.run(session.nodes[0], line)
        session.settle()
    assert get_exercise(name).evaluate(session).done is False


def test_replaced_resource_is_reported() -> None:
    attempt = load_task("scores/home")
    attempt.solve()
    for line in ("pcs resource delete mail", "pcs resource create mail ocf:heartbeat:Delay startdelay=0 mondelay=0"):
        attempt.session.run("node1", line)
        attempt.session.settle()
    assert attempt.check().hint.startswith(translate("harm.resource", "en", name="mail"))


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize(
    "script",
    [
        SCRIPT.replace(
            'kill -0 "$(cat "$pidfile")" 2>/dev/null || exit $OCF_ERR_GENERIC',
            "kill -0 $(cat $pidfile) || { sleep infinity & echo $! > $pidfile; }",
        ),
        SCRIPT.replace("exit $OCF_NOT_RUNNING", "exit $OCF_ERR_GENERIC"),
        SCRIPT.replace('"$0" monitor && exit $OCF_SUCCESS', ""),
    ],
    ids=["monitor restarts the process", "monitor never returns 7", "start is not idempotent"],
)
def test_faulty_agent_is_rejected(script: str) -> None:
    exercise = get_exercise("agents/monitor")
    session = exercise.setup.create_session()
    for node in session.nodes:
        session.write(node, AGENT, script)
    assert exercise.evaluate(session).done is False
