"""The steps and the exercise of lesson 1 are not complete while the cluster cannot fail over."""

from functools import cache

import pytest

from hasim import Session
from hasim.course import ExerciseResult, get_exercise
from hasim.course.lessons.registry import load_step

pytestmark = pytest.mark.slow

EXERCISE = "failover/bring-back"
ROUTES = {
    "failover/cleanup": {
        "board": lambda session: session.cleanup("httpd"),
        "crm": ["crm resource cleanup httpd node1"],
        "pcs": ["pcs resource cleanup httpd node=node1"],
    },
    "failover/force-move": {
        "board": lambda session: session.move("httpd", "node1", force=True),
        "crm": ["crm resource move web node1 force"],
        "pcs": ["pcs resource ban web node2"],
    },
    "failover/unmove": {
        "board": lambda session: session.unmove("web"),
        "crm": ["crm resource unmove web"],
        "pcs": ["pcs resource clear web"],
    },
    EXERCISE: {
        "board": lambda session: (session.cleanup("httpd"), session.standby("node2"), session.online("node2")),
        "crm": ["crm resource cleanup web", "crm resource move web node1 force", "crm resource unmove web"],
        "pcs": ["pcs resource cleanup web", "pcs resource ban web node2", "pcs resource clear web"],
    },
}
SABOTAGES = {
    "crm configure property maintenance-mode=true": "maintenance-mode to false",
    "crm resource unmanage web": "is unmanaged",
    "crm resource unmanage httpd": "httpd is unmanaged",
    "crm_resource -r web --meta -p maintenance -v true": "is unmanaged",
    "crm node standby {idle}": "{idle} is in standby mode",
    "crm node maintenance {idle}": "{idle} is in maintenance mode",
    "ssh {idle} systemctl stop pacemaker": "{idle} is not online",
    "pcs constraint location web avoids {idle}": "loses power",
    "ssh {idle} 'echo Nonsense >> /etc/httpd/conf/httpd.conf'": "loses power",
    "pcs resource op remove httpd monitor": "httpd has no monitor",
}


def run(session: Session, *commands: str) -> Session:
    for command in commands:
        assert session.run("node1", command).exit == 0, command
        session.settle()
    return session


@cache
def build_start(name: str) -> Session:
    """Return the cluster as the lesson leaves it before the step."""
    if name in (EXERCISE, "failover/cleanup"):
        return get_exercise(EXERCISE).setup.create_session()
    if name == "failover/force-move":
        return run(solve("failover/cleanup"), "crm resource move web node1")
    return run(solve("failover/force-move"), *["pkill -9 httpd"] * 3)


def solve(name: str, route: str = "crm") -> Session:
    session, solution = build_start(name).fork(), ROUTES[name][route]
    solution(session) if callable(solution) else run(session, *solution)
    return session


def evaluate(name: str, session: Session) -> ExerciseResult:
    return (get_exercise(name) if name == EXERCISE else load_step(name)).evaluate(session)


@pytest.mark.exhaustive(sample=3)
@pytest.mark.parametrize("route", ["board", "crm", "pcs"])
@pytest.mark.parametrize("name", ROUTES)
def test_normal_route_passes(name, route):
    assert not evaluate(name, build_start(name)).done
    assert evaluate(name, solve(name, route)).done


@pytest.mark.exhaustive(sample=4)
@pytest.mark.parametrize("command", SABOTAGES)
@pytest.mark.parametrize("name", ROUTES)
def test_solution_that_breaks_failover_is_rejected_with_reason(name, command):
    session = solve(name)
    idle = "node2" if session.running()["httpd"] == ["node1"] else "node1"
    result = evaluate(name, run(session, command.format(idle=idle)))
    assert not result.done
    reason = SABOTAGES[command].format(idle=idle)
    if name == "failover/unmove" and "stop pacemaker" in command:  # This clears the count that the step must keep.
        reason = "The fail count of httpd on node1 is 0."
    assert result.misconception or reason in result.hint


def test_unmove_after_cleanup_is_rejected():
    session = run(solve("failover/unmove"), "crm resource cleanup httpd")
    result = evaluate("failover/unmove", session)
    assert [text for text, met in result.goals if not met] == ["the fail count on node1 has not been cleared"]
    assert "Start over" in result.hint


def test_exercise_rejects_ban_in_place_of_original_constraint():
    session = solve(EXERCISE)
    (original,) = session.cib().constraints.all("rsc_location")
    run(session, f"crm configure delete {original.id}", "crm configure location keep-off web -inf: node2")
    result = evaluate(EXERCISE, session)
    assert not result.done
    assert "keep-off" in result.hint
