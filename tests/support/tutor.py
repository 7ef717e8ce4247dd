"""Compare the cards with a tutor whose answers were written before the conditions of the tasks were read.

    python -m tests.support.tutor show crm|pcs LESSON_OR_TASK ...   what a learner sees, and nothing else
    python -m tests.support.tutor run FILE [TASK ...]               the verdicts, and every text of each rejection
    python -m tests.support.tutor follow FILE [TASK ...]            the later cells after each clean pass of a step

A file has a table of answers for each task. An answer has `steps`, a `verdict` ("pass", "warn", or "fail"), and
`tools = "pcs"` if it is given in that edition. A step is a command, which runs on the card's node or on the one after
"@", a session input, or an action of the Board such as ``{ kill = "httpd" }``. The verdicts are model-labelled.
"""

import json
import sys
import tomllib
from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import suppress
from functools import lru_cache
from pathlib import Path
from typing import Any, NamedTuple

from hasim.course import ExerciseResult, Task, load_task
from hasim.course.activities.factory import build_task
from hasim.course.activities.task import list_observations
from hasim.course.lessons.checkpoints import get_builtin_path, parse_cells
from hasim.course.lessons.registry import get_table, list_ids, load_builtin, load_step
from hasim.course.solutions import is_wait
from hasim.replay.log.board_actions import resolve_input
from hasim.replay.sandbox import hide_history, simulate
from hasim.session import Session, SessionError
from tests.support import ROOT
from tests.support.detours import Place, Walk, take_detour
from tests.support.exercise_cases import parse_answer

FOLDER = ROOT / "tests/course/tutor"
SEED = 11


class Answer(NamedTuple):
    """An answer to a task, and the verdict that it deserves."""

    task: str
    name: str
    steps: list[Any]
    verdict: str
    tools: str = "crm"

    def __str__(self) -> str:
        return f"{self.task}:{self.name}"


class Trial(NamedTuple):
    """The attempt at the moment of its result, and the inputs that failed."""

    task: Task
    session: Session
    result: ExerciseResult
    errors: list[str]

    @property
    def verdict(self) -> str:
        """The verdict of the card."""
        if not self.result:
            return "fail"
        return "warn" if self.result.warnings else "pass"


def read_answers(path: Path) -> list[Answer]:
    """Return the answers in a file."""
    tables = tomllib.loads(path.read_text(encoding="utf-8"))
    return [Answer(task, name, **answer) for task, answers in tables.items() for name, answer in answers.items()]


def find_lesson(task: str) -> str:
    """Return the name of the lesson that defines a task."""
    return next(name for name, lesson in load_builtin().items() if task in lesson["activities"])


def find_place(step: str, tools: str) -> Place:
    """Return the cell of a step in an edition."""
    lesson = find_lesson(step)
    cells = parse_cells(get_builtin_path(lesson, tools).read_text("utf-8"))
    return Place(lesson, tools, step, next(index for index, cell in enumerate(cells) if f'("{step}")' in cell.source))


@lru_cache(maxsize=2)
def open_task(name: str, tools: str) -> tuple[Task, Session]:
    """Return a task and the cluster on which it begins in an edition."""
    if name not in list_ids("step"):
        return build_task(name, get_table(name), SEED, tools), load_task(name, SEED).session
    session = Walk(find_place(name, tools)).session
    return load_step(name, tools), hide_history(session, len(session.history))


def list_inputs(answer: Answer) -> list[dict[str, Any]]:
    """Return the inputs of an answer. The cluster settles after each."""
    task, start = open_task(answer.task, answer.tools)
    return [dict(data) for data in task.parse_inputs(parse_answer(answer.steps), answer.tools, start.nodes)]


def try_answer(answer: Answer) -> Trial:
    """Enter an answer. As on the card, a step closes as soon as it is done without a warning."""
    task, session = open_task(answer.task, answer.tools)
    errors = []
    result = None
    for data in list_inputs(answer):
        result = None
        try:
            session = simulate(session, resolve_input(data, session.world, answer.tools), settle=False)
        except SessionError as error:
            errors.append(f"{data}: {error}")
            continue
        if session.history[-1].result.exit:
            errors.append(f"{data.get('run')}: {session.history[-1].result.stderr.strip()}")
        if task.is_step and is_wait(data) and all(goal.is_met(session) for goal in task.goals):
            result = task.evaluate(session)
            if not result.warnings:
                break
    result = task.evaluate(session) if result is None else result
    return Trial(task, session, task.add_hints(result, session, "en"), errors)


def describe_trial(trial: Trial) -> Iterator[str]:
    """Yield all that the card, the Hint button, and the feedback page say."""
    task, session, result, errors = trial
    yield from (f"input failed: {error[:300]}" for error in errors)
    yield from (f"warning: {warning}" for warning in result.warnings)
    if result:
        return
    yield f"running: {session.running()}"
    observations = list_observations(task, session, result, "en")
    for number, ((text, is_met), observation) in enumerate(zip(result.goals, observations, strict=True), 1):
        mark = "?" if number in result.untested else "x" if is_met else " "
        yield f"[{mark}] {text} {observation and f'<{observation}>'}"
    message, *advice = task.list_advice(session, result, "en") or [""]
    yield f"message: {result.misconception and f'({result.misconception}) '}{message}"
    yield from (f"hint: {hint}" for hint in result.next_hints[:1])
    yield from (f"feedback: {text}" for text in advice)


def describe_task(name: str, tools: str) -> Iterator[str]:
    """Yield the prose before a task, its text and goals, the status, and the configuration."""
    task, session = open_task(name, tools)
    yield f"\n===== {name} ({'step' if task.is_step else 'exercise'}, {tools}) on {', '.join(session.nodes)}"
    path = ROOT / "notebooks" / ("en" if tools == "crm" else "en-pcs") / f"{find_lesson(name)}.ipynb"
    cells = ["".join(cell["source"]) for cell in json.loads(path.read_bytes())["cells"]]
    with suppress(StopIteration):
        index = next(index for index, source in enumerate(cells) if f'"{name}"' in source)
        yield from cells[max(0, index - 3) : index]
    yield f"TASK: {task.text.render('en')}"
    yield from (f"GOAL: {goal.text.render('en')}" for goal in task.goals)
    node = next((node for node in session.nodes if session.view(node)), None)
    for line in ("crm_mon -1rAf", "crm configure show") if node else ():
        yield session.fork().run(node, line).stdout.replace("\n\n", "\n").replace("\\\n\t", "")


def show_tasks(tools: str, names: Sequence[str]) -> None:
    """Print the tasks that have one of the names, or are in a lesson whose name begins with one."""
    tasks = list_ids("step", "exercise")
    for lesson, compiled in load_builtin().items():
        for name in compiled["activities"]:
            if name in tasks and (name in names or lesson.startswith(tuple(names))):
                print(*describe_task(name, tools), sep="\n")


def run_answers(answers: Sequence[Answer]) -> None:
    """Print each verdict with its texts, and how often each deserved verdict met each of the card."""
    totals: Counter[str] = Counter()
    for answer in answers:
        trial = try_answer(answer)
        totals[f"{answer.verdict}->{trial.verdict}"] += 1
        difference = "" if trial.verdict == answer.verdict else f"  DIFFERS from {answer.verdict}"
        print(f"{answer}: {trial.verdict}{difference}", *describe_trial(trial), sep="\n    ", flush=True)
    print(dict(totals))


def follow_answer(answer: Answer) -> list[str]:
    """Return what goes wrong in the later cells after a step has passed without a warning. A reset counts too."""
    outcome = take_detour(find_place(answer.task, answer.tools), "answer", list_inputs(answer))
    assert outcome, f"{answer} does not pass"
    if outcome.warnings:
        return []
    return [*outcome.problems, f"reset: {outcome.reset}"] if outcome.reset else outcome.problems


def main(command: str, subject: str, *names: str) -> None:
    """Run one of the commands in the module's docstring."""
    if command == "show":
        show_tasks(subject, names)
        return
    answers = [answer for answer in read_answers(Path(subject)) if answer.task in names or not names]
    if command == "run":
        run_answers(answers)
        return
    for answer in answers:
        if answer.verdict == "pass" and answer.task in list_ids("step"):
            print(answer, follow_answer(answer) or "ok", flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
