"""Every exercise has a solution that is accepted, and every slip a wrong answer that meets its hint."""

from collections.abc import Mapping

import pytest

from hasim.course import QuizExercise, TaskExercise, get_exercise, load_exercises
from hasim.course.exercise import Exercise
from hasim.course.predicates import find_tied_nodes
from hasim.i18n import LANGUAGES
from hasim.session import Session
from tests.support.exercise_cases import SETTLE, Inputs, cases

CASES = cases()
TASKS = [each for each in load_exercises().values() if isinstance(each, TaskExercise)]
QUESTIONS = [each for each in load_exercises().values() if isinstance(each, QuizExercise)]


def tried(task: TaskExercise, inputs: Inputs) -> Session:
    """The task's session after these inputs."""
    session = task.setup.create_session()
    for each in inputs:
        session.apply(each)
    return session


def ids(exercise: Exercise) -> str:
    return exercise.name


@pytest.mark.parametrize("task", TASKS, ids=ids)
def test_the_solution_is_accepted_and_the_start_is_not(task: TaskExercise) -> None:
    assert task.evaluate(task.setup.create_session()).done is False
    verdict = task.evaluate(tried(task, CASES[task.name].right))
    assert [] == [text for text, met in verdict.goals if not met]
    assert (True, "") == (verdict.done, verdict.hint)


@pytest.mark.parametrize("exercise", load_exercises().values(), ids=ids)
def test_nothing_goes_back_behind_the_start(exercise: Exercise) -> None:
    session = exercise.setup.create_session()
    assert not session.can_undo
    for number, node in enumerate(session.nodes, 1):
        assert session.run(node, "history").stdout == "    1  history\n"
        assert len(session.history) == number
    session.reset()
    assert exercise.setup.is_origin_of(session)
    assert session.world == session.initial_world


@pytest.mark.slow
@pytest.mark.parametrize("task", TASKS, ids=ids)
def test_other_ways_that_are_as_right_are_accepted(task: TaskExercise) -> None:
    ways = CASES[task.name].also_right
    assert len(ways) >= 2 or task.name.startswith("exam/")
    assert {way: (True, []) for way in ways} == {way: verdict_of(task, inputs) for way, inputs in ways.items()}


def verdict_of(task: TaskExercise, inputs: Inputs) -> tuple[bool | None, list[str]]:
    """Whether it is done, and what is not reached."""
    verdict = task.evaluate(tried(task, inputs))
    return verdict.done, [text for text, met in verdict.goals if not met]


DISASTERS: Mapping[str, Inputs] = {
    "nobody there": ({"fault": "power-off", "node": 0}, {"fault": "power-off", "node": 1}, SETTLE),
    "nothing configured": (
        {"at": 0, "run": "for n in $(crm_node -l | cut -d' ' -f2); do crm node standby $n; done; sleep 60"},
        SETTLE,
        {"at": 0, "run": "crm configure erase"},
        SETTLE,
    ),
    "no resources": ({"at": 0, "run": "cibadmin -R -o resources -X '<resources/>' --force"}, SETTLE),
    "cut off": ({"fault": "unplug", "node": 0}, {"wait": 30}),
    "half stopped": ({"at": 0, "run": "systemctl stop pacemaker corosync"}, {"wait": 5}),
}


@pytest.mark.slow
@pytest.mark.parametrize("disaster", DISASTERS)
@pytest.mark.parametrize("task", TASKS, ids=ids)
def test_no_state_is_too_bad_to_be_judged(task: TaskExercise, disaster: str) -> None:
    session = task.setup.create_session()
    for each in DISASTERS[disaster]:
        nodes = {key: session.nodes[value] for key, value in each.items() if key in ("at", "node")}
        session.apply({**each, **nodes})
    assert task.evaluate(session).done is False


@pytest.mark.parametrize("task", TASKS, ids=ids)
@pytest.mark.parametrize("lang", LANGUAGES)
def test_each_wrong_answer_to_a_task_meets_its_hint(task: TaskExercise, lang: str) -> None:
    expected = {slip.name: slip.hint.render(lang) for slip in task.misconceptions}
    verdicts = {name: task.evaluate(tried(task, inputs), "", lang) for name, inputs in CASES[task.name].wrong.items()}
    assert expected == {verdict.misconception: verdict.hint for verdict in verdicts.values()}
    assert list(verdicts) == [verdict.misconception for verdict in verdicts.values()]
    assert not any(verdict.done for verdict in verdicts.values())
    assert len(expected) >= 2


@pytest.mark.parametrize("question", QUESTIONS, ids=ids)
def test_a_question_takes_the_models_answer_and_what_is_as_good(question: QuizExercise) -> None:
    before = question.setup.create_session()
    after = question.apply_inputs(before)
    options = question.list_choices(before)
    assert len(options) >= 3
    right = {question.solve()}
    if question.question.kind == "where":
        right |= find_tied_nodes(after, question.question.resource, before.time)
    assert right == {each for each in options if question.evaluate(before, each).done}
    assert question.evaluate(before, "").done is None


SAID = {
    "screens/truth": {"httpd": ["node1"]},
    "screens/soon": {"httpd": ["node1"]},
    "scores/sum": {"db": ["node1"]},
    "failures/both-broken": {"httpd": ["node1"]},
    "network/flicker": {"vip": ["node1"]},
    "quorum/five": {"db": ["node1"]},
    "fencing/unreachable": {"vip": ["node1"]},
    "maintenance/software": {"httpd": ["node1"]},
    "clones/returns": {"vip": ["node1"]},
    "moving/weekend": {"httpd": ["node1"]},
    "own/backup": {"vip": ["alpha"], "backup": ["beta"]},
}
"""Where the text of a question says that things run."""


@pytest.mark.parametrize("name", SAID)
def test_a_question_begins_where_its_text_says(name: str) -> None:
    running = get_exercise(name).setup.create_session().running()
    assert SAID[name] == {each: running[each] for each in SAID[name]}


@pytest.mark.parametrize("question", QUESTIONS, ids=ids)
@pytest.mark.parametrize("lang", LANGUAGES)
def test_each_misreading_of_a_question_meets_its_hint(question: QuizExercise, lang: str) -> None:
    before = question.setup.create_session()
    after = question.apply_inputs(before)
    answers = {slip.name: slip.answer(before, after) for slip in question.distractors}
    assert len(set(answers.values())) == len(answers) >= 2
    assert set(answers.values()) <= set(question.list_choices(before)) - {question.solve()}
    seen = {name: question.evaluate(before, answer, lang) for name, answer in answers.items()}
    assert {slip.name: (slip.name, slip.hint.render(lang)) for slip in question.distractors} == {
        name: (verdict.misconception, verdict.hint) for name, verdict in seen.items()
    }


def test_every_exercise_is_tested_and_every_case_has_its_exercise() -> None:
    assert {task.name for task in TASKS} == set(CASES)


@pytest.mark.parametrize("exercise", load_exercises().values(), ids=ids)
@pytest.mark.parametrize("lang", LANGUAGES)
def test_no_text_of_an_exercise_shows_the_solution(exercise: TaskExercise | QuizExercise, lang: str) -> None:
    mistakes = exercise.misconceptions if isinstance(exercise, TaskExercise) else exercise.distractors
    texts = [exercise.text, *(mistake.hint for mistake in mistakes)]
    texts += [goal.text for goal in exercise.goals] if isinstance(exercise, TaskExercise) else []
    right = CASES[exercise.name].right if exercise.name in CASES else ()
    lines = [line for each in right if " " in (line := str(each.get("run", "")))]  # one word alone may be the wish
    assert [] == [line for line in lines for text in texts if line in text.render(lang)]
