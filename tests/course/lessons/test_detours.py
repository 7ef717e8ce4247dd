"""Tests that a lesson still fits after a repaired mistake, and with the learner's own names."""

import pytest

from hasim.course.lessons.checkpoints import get_builtin_path, parse_cells
from hasim.course.lessons.registry import load_step
from tests.support.detours import CLAIMS, Place, Walk, list_places, take_detour, take_detours

pytestmark = pytest.mark.slow

PLACES = list(list_places())
FIRST_PLACES = list({(place.lesson, place.tools): place for place in reversed(PLACES)}.values())


@pytest.mark.exhaustive(sample=5)
@pytest.mark.parametrize("place", PLACES, ids=str)
def test_lesson_fits_after_detours(place: Place, request: pytest.FixtureRequest) -> None:
    if str(place) == "project/kill-crm":
        reason = "the sample solution of project/power assumes which node serves the website"
        request.applymarker(pytest.mark.xfail(reason=reason, strict=True))
    outcomes = list(take_detours(place))
    assert outcomes
    assert [outcome for outcome in outcomes if outcome.problems] == []


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("place", FIRST_PLACES, ids=str)
def test_own_names_and_another_pace_need_no_reset(place: Place) -> None:
    solution = Walk(place).list_own_solution(load_step(place.name, place.tools))
    outcome = take_detour(place, "own-names", [{"wait": 73}, *solution])
    assert outcome is not None
    assert (outcome.reset, outcome.problems) == ("", [])


@pytest.mark.parametrize(
    ("name", "mistake", "reason"),
    [
        ("constraints/stickiness", "crm resource meta db set resource-stickiness 20", "output of “crm_simulate"),
        ("screens/start-httpd", "ip addr del 192.168.0.203/24 dev ens33\ncrm resource cleanup vip", "output of “grep"),
        (
            "fencing/enable",
            "systemctl restart pacemaker\ncrm resource move web node1 force\ncrm resource clear web",
            "the DC is node2 instead of node1",
        ),
    ],
)
def test_reset_names_the_difference(name: str, mistake: str, reason: str) -> None:
    place, step = next(place for place in PLACES if place.name == name), load_step(name)
    inputs = step.parse_inputs([mistake, step.variant["solution"]], nodes=["node1"])
    outcome = take_detour(place, "by-hand", [dict(data) for data in inputs])
    assert outcome is not None
    assert reason in outcome.reset
    assert not outcome.problems


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize(
    ("tools", "node", "line"),
    [
        ("crm", "node1", "stonith_admin --reboot node1"),
        ("crm", "node2", "stonith_admin --reboot node1"),
        ("pcs", "node1", "pcs stonith fence node1"),
    ],
)
def test_sender_of_a_fencing_request_needs_no_reset(tools: str, node: str, line: str) -> None:
    place = next(place for place in PLACES if (place.name, place.tools) == ("fencing/test", tools))
    outcome = take_detour(place, "by-hand", [{"at": node, "run": line}])
    assert outcome is not None
    assert (outcome.reset, outcome.problems) == ("", [])


def test_another_dc_needs_no_reset_unless_the_lesson_mentions_it() -> None:
    place, step = (
        next(place for place in PLACES if place.name == "resources/threshold"),
        load_step("resources/threshold"),
    )
    inputs = step.parse_inputs(["reboot", step.variant["solution"]], nodes=["node1"])
    outcome = take_detour(place, "by-hand", [dict(data) for data in inputs])
    assert outcome is not None
    assert (outcome.reset, outcome.problems) == ("", [])


@pytest.mark.parametrize("lesson", CLAIMS)
def test_claims_are_about_worked_examples(lesson: str) -> None:
    cells = parse_cells(get_builtin_path(lesson, "crm").read_text("utf-8"))
    assert CLAIMS[lesson].keys() <= {cell.id for cell in cells if cell.kind in ("shell", "question")}
