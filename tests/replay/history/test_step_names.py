"""No step of a lesson, a demo, or a sample solution is labeled with only the words of a tool."""

import pytest

from hasim import Session
from hasim.course import load_task
from hasim.course.lessons.checkpoints import get_builtin_path, parse_cells
from hasim.course.lessons.compiled import LESSONS
from hasim.course.lessons.registry import list_ids
from hasim.data import load_toml
from hasim.i18n import has_message
from hasim.lab.lesson.demo import list_demos
from hasim.replay.log.verbs import get_verb_specs
from scripts.compare_demos import play_scenes

RECORDINGS = [
    (lesson.name, edition)
    for lesson in LESSONS
    for edition in ("crm", "pcs")
    if get_builtin_path(lesson.name, edition).exists()
]


def list_unnamed(session: Session) -> list[str]:
    verbs = [step.verb for step in session.replay.timeline().steps]
    return [verb for verb in verbs if verb != "setup" and not has_message(f"plot.action.{verb}")]


def test_every_verb_of_a_step_has_a_label() -> None:
    only_calls = {"kill_corosync", "freeze_sbd", "power"}
    verbs = {*get_verb_specs(), *load_toml("chores")} - only_calls
    assert [verb for verb in verbs if not has_message(f"plot.action.{verb}")] == []


@pytest.mark.slow
@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize(("lesson", "edition"), RECORDINGS)
def test_steps_of_a_lesson_have_names(lesson: str, edition: str) -> None:
    sessions = []
    for cell in parse_cells(get_builtin_path(lesson, edition).read_text(encoding="utf-8")):
        if cell.header:
            sessions.append(Session._from_header(cell.header))
        for data in cell.inputs:
            sessions[-1].apply(data)
    assert [verb for session in sessions for verb in list_unnamed(session)] == []


@pytest.mark.slow
@pytest.mark.exhaustive(sample=2)
@pytest.mark.filterwarnings("ignore")
@pytest.mark.parametrize("name", list_demos())
def test_steps_of_a_demo_have_names(name: str) -> None:
    assert [verb for _, board in play_scenes([name], "en") for verb in list_unnamed(board.session)] == []


@pytest.mark.slow
@pytest.mark.exhaustive(sample=4)
@pytest.mark.parametrize("name", [*list_ids("exercise"), *list_ids("incident")])
def test_steps_of_a_sample_solution_have_names(name: str) -> None:
    attempt = load_task(name)
    attempt.solve()
    assert list_unnamed(attempt.session) == []
