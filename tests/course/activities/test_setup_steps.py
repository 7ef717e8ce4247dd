"""Tests that the set-up lesson and the final project reject common mistakes."""

from functools import cache

import pytest

from hasim import Session
from hasim.course import get_exercise
from hasim.course.lessons.checkpoints import get_builtin_path, parse_cells
from hasim.course.lessons.registry import load_step

pytestmark = pytest.mark.slow
LESSONS = {"installation": "03-cluster-setup", "project": "10-final-project"}
DEVICE = "pcs stonith create s fence_apc ip=192.168.0.250 username=apc password=apc pcmk_delay_base=node1:9s "
DEVICE += "'pcmk_host_map=node1:1;node2:2'"


@cache
def replay_lesson(topic: str) -> dict[str, Session]:
    """Return the session before each cell of the pcs edition, by the cell's source."""
    cells = parse_cells(get_builtin_path(LESSONS[topic], "pcs").read_text(encoding="utf-8"))
    session, states = Session._from_header(cells[0].header), {}
    for cell in cells:
        states[cell.source] = session.fork()
        for data in cell.inputs:
            session.apply(data)
    return states


def attempt(name: str, command: str) -> tuple[Session, int]:
    """Run a command on node2 at the start of a step or task. Return the session and its previous length."""
    states = replay_lesson(name.partition("/")[0])
    session = next(state for source, state in states.items() if f'"{name}"' in source).fork()
    since = len(session.history)
    session.run("node2", command)
    session.settle()
    return session, since


STEP_MISTAKES = [
    ("installation/stop", "pcs cluster stop", "neither node"),
    ("installation/firewall", "firewall-cmd --add-service=high-availability", "saved"),
    ("installation/firewall", "firewall-cmd --permanent --add-service=high-availability", "running firewall"),
    ("installation/boot", "pcs cluster start --all; pcs cluster enable; reboot", "at boot"),
    ("installation/same-key", "scp node1:/etc/corosync/authkey /etc/corosync", "online"),
    ("project/fencing", DEVICE.replace("password=apc", "password=abc"), "log in"),
    ("project/fencing", DEVICE.replace("node1:1;node2:2", "node1:2;node2:1"), "either node"),
    ("project/fencing", DEVICE.replace("pcmk_delay_base=node1:9s", ""), "delay"),
    ("project/kill", "pcs resource defaults update migration-threshold=2; pcs resource restart httpd", "crashes"),
    ("project/kill", "pcs resource defaults update migration-threshold=1; pkill -9 httpd", "exactly one"),
    ("project/power", "reboot", "lost power"),
    ("project/partition", "pcs stonith fence node1", "partition"),
]


@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize(("name", "command", "goal"), STEP_MISTAKES)
def test_step_rejects_mistake(name: str, command: str, goal: str) -> None:
    result = load_step(name).evaluate_since(*attempt(name, command))
    assert goal in next(text for text, met in result.goals if not met)
    assert result.hint


PROJECT_MISTAKES = [
    ("pcs resource ungroup web; pcs resource defaults update resource-stickiness=100", "Apache breaks"),
    ("pcs cluster disable", "reboot"),
    (
        "firewall-cmd --permanent --remove-service=http; ssh node1 firewall-cmd --permanent --remove-service=http",
        "reboot",
    ),
    ("rm /var/www/html/index.html", "survives"),
    ("systemctl enable httpd", "only the cluster"),
    ("pcs stonith update switch pcmk_delay_base=", "delay"),
    ("pcs property set stonith-enabled=false", "survives"),
]


@pytest.mark.exhaustive
@pytest.mark.parametrize(("command", "goal"), PROJECT_MISTAKES)
def test_acceptance_test_rejects_mistake(command: str, goal: str) -> None:
    result = get_exercise("project/acceptance").evaluate(attempt("project/acceptance", command)[0])
    assert any(goal in text for text, met in result.goals if not met)
    assert result.hint
