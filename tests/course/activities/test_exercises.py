"""Tests that every exercise has an accepted solution and that every misconception is detected."""

from collections.abc import Mapping

import pytest

from hasim.course import Question, Task, get_exercise, load_exercises
from hasim.course.activities.factory import Activity
from hasim.course.goals.queries import find_tied_nodes
from hasim.i18n import LANGUAGES
from hasim.session import Session
from tests.support.exercise_cases import SETTLE, Inputs, list_other_solutions

TASKS = [exercise for exercise in load_exercises().values() if isinstance(exercise, Task)]
QUIZZES = [exercise for exercise in load_exercises().values() if isinstance(exercise, Question)]


def apply_inputs(task: Task, inputs: Inputs) -> Session:
    """Start the task, apply the inputs, and return the session."""
    session = task.setup.create_session()
    for entry in inputs:
        session.apply(entry)
    return session


def ids(exercise: Activity) -> str:
    return exercise.name


@pytest.mark.slow
@pytest.mark.parametrize("task", TASKS, ids=ids)
def test_solution_passes_and_initial_state_fails(task: Task) -> None:
    assert task.evaluate(task.setup.create_session()).done is False
    verdict = task.evaluate(apply_inputs(task, task.list_solution()))
    assert [] == [text for text, met in verdict.goals if not met]
    assert (True, "") == (verdict.done, verdict.hint)


@pytest.mark.slow
@pytest.mark.parametrize("exercise", load_exercises().values(), ids=ids)
def test_setup_is_hidden_from_history(exercise: Activity) -> None:
    session = exercise.setup.create_session()
    assert not session.replay.can_undo
    for number, node in enumerate(session.nodes, 1):
        assert session.run(node, "history").stdout == "    1  history\n"
        assert len(session.history) == number
    session.reset()
    assert exercise.setup.is_origin_of(session)
    assert session.world == session.replay.initial_world


@pytest.mark.slow
@pytest.mark.parametrize("task", TASKS, ids=ids)
def test_alternative_solutions_are_accepted(task: Task) -> None:
    solutions = list_other_solutions(task)
    assert len(solutions) >= 2 or task.name.startswith("exam/")
    assert {name: (True, []) for name in solutions} == {
        name: evaluate_inputs(task, inputs) for name, inputs in solutions.items()
    }


def evaluate_inputs(task: Task, inputs: Inputs) -> tuple[bool | None, list[str]]:
    """Apply the inputs, and return whether the task is solved and which goals are unmet."""
    result = task.evaluate(apply_inputs(task, inputs))
    return result.done, [text for text, met in result.goals if not met]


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
@pytest.mark.exhaustive(sample=33)
@pytest.mark.parametrize("disaster", DISASTERS)
@pytest.mark.parametrize("task", TASKS, ids=ids)
def test_broken_cluster_can_be_evaluated(task: Task, disaster: str) -> None:
    session = task.setup.create_session()
    for entry in DISASTERS[disaster]:
        nodes = {key: session.nodes[value] for key, value in entry.items() if key in ("at", "node")}
        session.apply({**entry, **nodes})
    assert task.evaluate(session).done is False


@pytest.mark.exhaustive(sample=2)
@pytest.mark.slow
@pytest.mark.parametrize("task", [task for task in TASKS if not task.incident], ids=ids)
@pytest.mark.usefixtures("memoized_trials")
def test_each_misconception_is_detected(task: Task) -> None:
    mistakes = {mistake.name: mistake for mistake in task.misconceptions}
    assert len(mistakes) >= 2
    for name, mistake in mistakes.items():
        session = apply_inputs(task, task.parse_inputs(mistake.table["example"]))
        for lang in LANGUAGES:
            result = task.evaluate(session, "", lang)
            assert (result.misconception, result.hint) == (name, mistakes[name].hint.render(lang))
            assert not result.done


@pytest.mark.slow
@pytest.mark.parametrize("quiz", QUIZZES, ids=ids)
@pytest.mark.usefixtures("memoized_trials")
def test_quiz_accepts_correct_and_tied_answers(quiz: Question) -> None:
    before = quiz.setup.create_session()
    after = quiz.apply_inputs(before)
    options = quiz.list_choices(before)
    assert len(options) >= 3
    right = {quiz.solve()}
    if quiz.question.kind == "where":
        right |= find_tied_nodes(after, quiz.question.resource, before.time)
    assert right == {choice for choice in options if quiz.evaluate(before, choice).done}
    assert quiz.evaluate(before, "").done is None


@pytest.mark.parametrize("quiz", QUIZZES, ids=ids)
def test_quiz_explains_its_answer_in_each_language(quiz: Question) -> None:
    texts = {quiz.explanation.render(lang) for lang in LANGUAGES}
    assert len(texts - {""}) == len(LANGUAGES)


@pytest.mark.slow
@pytest.mark.parametrize("quiz", QUIZZES, ids=ids)
def test_quiz_answer_stays_true_as_time_passes(quiz: Question) -> None:
    before = quiz.setup.create_session()
    after = quiz.apply_inputs(before)
    truth = quiz.question.solve(after, before)
    after.wait(600)
    assert quiz.question.solve(after, before) == truth


INITIAL_PLACEMENTS = {
    "screens/truth": {"httpd": ["node1"]},
    "failures/both-broken": {"httpd": ["node1"]},
    "network/flicker": {"vip": ["node1"]},
    "quorum/five": {"db": ["node1"]},
    "fencing/unreachable": {"vip": ["node1"]},
    "maintenance/software": {"httpd": ["node1"]},
    "clones/returns": {"vip": ["node1"]},
    "own/backup": {"vip": ["alpha"], "backup": ["beta"]},
}
"""The initial placement that each quiz's text describes."""


@pytest.mark.slow
@pytest.mark.parametrize("name", INITIAL_PLACEMENTS)
def test_quiz_setup_matches_its_text(name: str) -> None:
    running = get_exercise(name).setup.create_session().running()
    assert INITIAL_PLACEMENTS[name] == {resource: running[resource] for resource in INITIAL_PLACEMENTS[name]}


@pytest.mark.exhaustive(sample=2)
@pytest.mark.slow
@pytest.mark.parametrize("quiz", QUIZZES, ids=ids)
@pytest.mark.usefixtures("memoized_trials")
def test_each_distractor_is_detected(quiz: Question) -> None:
    before = quiz.setup.create_session()
    answers = {distractor.name: distractor.answer for distractor in quiz.misconceptions}
    assert len(set(answers.values())) == len(answers) >= 2
    assert set(answers.values()) <= set(quiz.list_choices(before)) - {quiz.solve()}
    for distractor in quiz.misconceptions:
        for lang in LANGUAGES:
            result = quiz.evaluate(before, answers[distractor.name], lang)
            assert result.misconception == distractor.name
            assert result.hint.endswith(distractor.hint.render(lang))


@pytest.mark.parametrize("exercise", load_exercises().values(), ids=ids)
@pytest.mark.parametrize("lang", LANGUAGES)
def test_texts_do_not_reveal_solution(exercise: Task | Question, lang: str) -> None:
    mistakes = exercise.misconceptions
    texts = [exercise.text, *(mistake.hint for mistake in mistakes)]
    texts += [goal.text for goal in exercise.goals] if isinstance(exercise, Task) else []
    solution = exercise.list_solution() if isinstance(exercise, Task) else ()
    lines = [
        line for entry in solution if " " in (line := str(entry.get("run", "")))
    ]  # A one-word command may appear in the task itself.
    assert [] == [line for line in lines for text in texts if line in text.render(lang)]
