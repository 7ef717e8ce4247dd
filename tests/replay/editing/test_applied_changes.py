"""What if? makes the change that it names, and credits a change only with its own effect."""

import pytest

from hasim import Session
from hasim.lab.lesson.demo import demo, list_demos

pytestmark = [pytest.mark.slow, pytest.mark.filterwarnings("ignore")]

PROPERTIES = {"fencing": ("stonith-enabled", "true"), "no_quorum_policy": ("no-quorum-policy", "stop")}
CHANGES = [{"fencing": False}, {"no_quorum_policy": "stop"}, {"fencing": True, "no_quorum_policy": "freeze"}]
PLACEBOS = ["crm_attribute --name note --update unused", "crm_attribute --type nodes --node {} --name rack --update 7"]


def list_scenes(name: str) -> list[Session]:
    """Return the session after each scene of a demo that has acted."""
    board = demo(name, lang="en")
    scenes: dict[str, Session] = {}
    for _ in range(20):
        board.controller.lecture.next_scene()
        scenes.setdefault(board.session.dumps(), board.session.fork())
    board.close()
    return list(scenes.values())


def compare(session: Session, **change):
    try:
        return session.what_if(**change)
    except ValueError:
        return None


def check_applied(session: Session, change: dict) -> None:
    comparison = compare(session, **change)
    for setting, value in change.items() if comparison else ():
        name, default = PROPERTIES[setting]
        query = f"crm_attribute -G -q -n {name} -d {default}"
        answers = (comparison.alternative.fork().run(node, query) for node in session.nodes)
        answer = next((each for each in answers if not each.exit), None)
        assert answer is None or answer.stdout.strip() == str(value).lower()


def check_placebo(session: Session, command: str) -> None:
    if comparison := compare(session, command=command.format(session.nodes[0])):
        before, after = comparison.summary()["downtime"]
        assert after == pytest.approx(before, abs=0.05)


@pytest.mark.exhaustive
@pytest.mark.parametrize("name", list_demos())
def test_every_scene(name: str) -> None:
    for session in list_scenes(name):
        for change in CHANGES:
            check_applied(session, change)
        for command in PLACEBOS:
            check_placebo(session, command)


def test_fencing_brings_its_agent_along_with_another_change() -> None:
    session = list_scenes("22-centos7-walkthrough")[3]
    commands = session.what_if(fencing=True, no_quorum_policy="freeze").commands
    assert "yum install -y fence-agents" in commands
    assert all(any(pair in line for line in commands) for pair in ("stonith-enabled=true", "no-quorum-policy=freeze"))


def test_kill_keeps_its_point_in_the_monitor_interval() -> None:
    session = list_scenes("10-final-project")[3]
    before, after = session.what_if(command=PLACEBOS[0]).summary()["downtime"]
    assert after == pytest.approx(before, abs=0.005)
