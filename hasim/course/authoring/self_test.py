"""Test an activity on the simulator: its names exist, doing nothing fails, and its solutions pass."""

import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import replace
from typing import Final

from hasim.core.cib import CibError
from hasim.course.activities.diagnosis import list_words
from hasim.course.activities.factory import Activity, build_activity
from hasim.course.activities.incidents import Incident
from hasim.course.activities.task import Task
from hasim.course.authoring.requirements import (
    find_unchecked_values,
    find_unfounded_hints,
    find_untested_prohibitions,
    list_wrong_answers,
)
from hasim.course.authoring.schema import validate_names
from hasim.course.errors import KeyPath, TableError, describe_unknown
from hasim.course.goals.conditions import ConditionChecker
from hasim.course.goals.log_answers import is_same_time
from hasim.course.lessons.setup_errors import MAX_CAUSES, apply_inputs, create_session, find_broken_line, list_causes
from hasim.course.questions.question import is_correct
from hasim.course.questions.quiz import Question
from hasim.course.solutions import Solution
from hasim.course.variants import TOOLS, Table, select_variant
from hasim.i18n import LANGUAGES, translate
from hasim.replay.log.admin_node import read_resources
from hasim.replay.log.inputs import RunAction
from hasim.replay.log.steps import Step
from hasim.replay.sandbox import Sandbox, hide_history, simulate
from hasim.session import Session
from hasim.simulator.stack.status.cluster_status import find_running
from hasim.simulator.stack.support.settings import SETTINGS
from hasim.simulator.stack.world import World

START_OVER: Final = "start over"
"""The repair of a wrong answer that cannot be corrected, so that its hint must offer Start over or Undo."""


def verify_activity(
    name: str,
    table: Table,
    tools: Sequence[str] = TOOLS,
    start: Session | None = None,
    thorough: bool = True,
    seeds: Sequence[int] = (1, 0),
    warn: Callable[[TableError], None] | None = None,
) -> None:
    """Raise TableError if a compiled activity does not work.

    A step needs `start`, the lesson's session before it, which is not modified. `thorough` also tests the alternative
    solutions, the wrong ones, and the examples of misconceptions, with the first seed. It then looks for requirements
    of the text that are not checked, and for unfounded hints. If `warn` is given, it gets those errors instead.
    """
    has_variants = "values" in table or "one_of" in table
    if not has_variants:
        seeds = seeds[:1]
    for seed in seeds:
        with _locate_errors(("setup",)):
            activity = build_activity(name, table, seed)
        try:
            for gap in _verify_variant(activity, tools, start, thorough=thorough and seed == seeds[0]):
                if warn is None:
                    raise gap
                warn(gap)
        except TableError as error:
            note = _describe_placeholders(activity, error.quote)
            if not note:
                raise
            raise TableError(error.path, f"{error.reason}\n{note}", error.quote) from None


def _describe_placeholders(activity: Activity, faulty_line: str) -> str:
    """Return a note on how placeholders may have caused an error, or ""."""
    if "values" not in activity.table:  # The author may have expected a placeholder to be filled in.
        # Find {name}, but not the shell's ${name} or curl's %{name}.
        braces = re.search(r"(?<![$%])\{\w+\}", faulty_line)
        if not braces:
            return ""
        return f"{braces[0]} is not replaced: only incidents and tasks with 'values' have placeholders."

    # A common cause is a literal name where the variant needs a placeholder.
    values = activity.variant["values"]
    is_incident = "trigger" in activity.table
    keys = ("home", "peer", "group", "vip", "server") if is_incident else values
    names = ", ".join(f"{{{key}}} is {values[key]!r}" for key in keys)
    return f"In variant {activity.seed}, {names}."


def _verify_variant(
    activity: Activity, tools: Sequence[str], start: Session | None, thorough: bool
) -> list[TableError]:
    """Raise TableError if one variant of a question or a task does not work. Return its lesser faults."""
    if isinstance(activity, Question):
        _verify_question(activity, _create_session(activity))
        return []
    if start is not None and activity.is_step:
        session = hide_history(start, len(start.history))
    else:
        session = _create_session(activity)
    with _locate_errors(("goals",)):
        _verify_task(activity, session, tools)
        if not thorough:
            return []
        _verify_other_answers(activity, session, tools[0])
        _verify_repairs(activity, session, tools[0])
        return [
            *find_unfounded_hints(activity, session),
            *find_untested_prohibitions(activity),
            *find_unchecked_values(activity, session, tools[0]),
        ]


@contextmanager
def _locate_errors(path: KeyPath) -> Iterator[None]:
    """Report invalid input at `path`."""
    try:
        yield
    except TableError:
        raise
    except (ValueError, CibError) as error:
        raise TableError(path, str(error)) from None


@contextmanager
def _prefer_unknown_node(activity: Activity, start: Session | None = None) -> Iterator[None]:
    """Replace an error with that of a misspelled node in `activity`, if there is one."""
    try:
        yield
    except TableError:
        start = start or create_session(replace(activity.setup, inputs=()), ("setup",))
        validate_names(activity.variant, {"node": start.world.machines})
        raise


def _create_session(activity: Activity) -> Session:
    """Create an activity's initial cluster. Raise TableError if an input of its setup fails."""
    incident = activity.incident if isinstance(activity, Task) else None

    def locate(index: int) -> KeyPath:
        """Return the key of the author's table from which the setup input at `index` comes."""
        if incident:
            return ("history" if index < incident.trigger_index else "trigger",)
        return "setup", "inputs"

    with _prefer_unknown_node(activity):
        session = create_session(activity.setup, ("setup",), locate)
    for index, step in enumerate(session.replay.setup_steps):
        _require_success(locate(index), [step])
    if incident:
        incident.start = session  # Fill the cached property, so that the setup is not simulated twice.
        with _locate_errors(("answer",)):
            _verify_answer(incident)
    return session


def _verify_answer(incident: Incident) -> None:
    """Require that the answer to an incident's question is in the logs, and that the status does not show its time."""
    answer = incident.answer
    if answer is None:
        return
    status = Sandbox(incident.start.world).run(answer.node, "crm_mon -1rfA --fence-history=3").stdout
    answer_time = answer.words[0]
    shown_times = re.findall(r"\d\d:\d\d:\d\d", status)
    if any(is_same_time(time, answer_time) for time in shown_times):
        raise TableError(("answer",), f"crm_mon also shows the time of this line: {answer.line}")


def _find_failures(steps: Iterable[Step]) -> dict[str, str]:
    """Describe each command that has failed, by its line."""
    failures = {}
    for step in steps:
        action = step.input.action
        if step.result.exit and isinstance(action, RunAction):
            output = (step.result.stderr or step.result.stdout).strip()
            failures[action.line] = f"{action.line!r} fails: {output or 'no output'}"
    return failures


def _require_success(path: KeyPath, steps: Iterable[Step]) -> None:
    """Raise TableError for the first command that has failed, if any."""
    for line, failure in _find_failures(steps).items():
        raise TableError(path, failure, line)


def _collect_names(worlds: Sequence[World]) -> dict[str, set[str]]:
    """Return the names of the nodes, primitives, and resources that exist in any of the worlds, by kind."""
    nodes: set[str] = set()
    primitives: set[str] = set()
    resources: set[str] = set()
    for world in worlds:
        nodes.update(world.machines)
        primitives.update(find_running(world))
        resources.update(read_resources(world))
    return {"node": nodes, "primitive": primitives, "resource": primitives | resources}


def _list_options() -> dict[str, set[str]]:
    return {scope.value: {name.partition("=")[0] for name in names} for scope, names in SETTINGS.items()}


def _verify_question(quiz: Question, before: Session) -> None:
    """Raise TableError unless a question's names exist, a choice is correct, and each distractor is a wrong choice."""
    with _prefer_unknown_node(quiz, before):
        after = apply_inputs(before, quiz.inputs, lambda _: ("inputs",))
    _require_success(("inputs",), after.history)
    question = quiz.question
    names = _collect_names([before.world, after.world])
    # A question about downtime can name any resource, such as a group. The others need a primitive.
    resource_kind = "resource" if question.kind == "downtime" else "primitive"
    for kind, name in ((resource_kind, question.resource), ("node", question.node)):
        if name and name not in names[kind]:
            raise TableError(("ask",), describe_unknown(kind, name, sorted(names[kind])))
    truth = question.solve(after, before)
    choices = quiz.list_choices(before)
    if not any(is_correct(choice, truth) for choice in choices):
        reason = f"the correct answer {truth!r} is not among the choices: {', '.join(choices)}"
        raise TableError(("choices",), "\n".join([reason, *list_causes(after)]))
    for mistake in quiz.misconceptions:
        path = ("misconceptions", mistake.name, "answer")
        if mistake.answer not in choices:
            raise TableError(path, describe_unknown("choice", mistake.answer, choices))
        if is_correct(mistake.answer, truth):
            raise TableError(path, f"{mistake.answer!r} is the correct answer")


def _apply_answer(task: Task, start: Session, path: KeyPath, answer: Solution, tools: str) -> Session:
    with _prefer_unknown_node(task, start), _locate_errors(path):
        return apply_inputs(start, task.parse_inputs(answer, tools, start.nodes), lambda _: path)


def _verify_task(task: Task, start: Session, tools: Sequence[str]) -> None:
    """Raise TableError unless a task's names exist, doing nothing fails, and the solution for each tool passes."""
    solution = task.variant["solution"]
    # Tools with identical solutions are tested only once.
    tool_by_solution = {repr(task.list_solution(tool, start.nodes)): tool for tool in tools}
    solved: list[tuple[KeyPath, Session]] = []
    for tool in tool_by_solution.values():
        has_own_solution = isinstance(solution, dict) and tool in solution
        path = ("solution", tool) if has_own_solution else ("solution",)
        solved.append((path, _apply_answer(task, start, path, solution, tool)))
    steps = [step for _, session in solved for step in session.history]
    try:
        validate_names(task.variant, _collect_names([start.world, *(step.world for step in steps)]))
    except TableError as error:  # A failed command may be the reason why a resource is missing.
        raise TableError(error.path, "\n".join([error.reason, *_find_failures(steps).values()])) from None
    if task.incident:
        _require_success(("solution",), steps)
        _verify_incident(task.incident, task.variant, tools)
    _require_action(task, start)
    for place, session in solved:
        _require_pass(task, place, session)


def _require_action(task: Task, start: Session) -> None:
    """Raise TableError if a task's goals are met without any action."""
    untouched = [start]
    if not task.is_step:  # Letting the cluster settle can be the whole point of a step.
        untouched.append(simulate(start, {"settle": True}, settle=False))
    for session in untouched:
        if all(goal.is_met(session) for goal in task.goals):
            raise TableError(("trigger" if task.incident else "goals",), "the task is solved without any action")


def _require_pass(task: Task, path: KeyPath, session: Session) -> None:
    """Raise TableError, with what was observed, unless the answer at `path` has solved the task in a session."""
    result = task.evaluate(session)
    if result.done:
        for caution in task.list_cautions(session, "en"):
            raise TableError(path, f"this solution gets a caution: {caution}")
        return
    validate_names(task.variant, _list_options())  # No solution meets a goal with a misspelled option.
    # The author also gets the observations that an opaque goal hides from learners.
    observed = [replace(goal, is_opaque=False).examine(session, "en").text for goal in task.goals]
    notes = [*observed, result.hint]  # Harm adds a last goal to the result, which the hint describes.
    unmet = []
    for (text, met), note in zip(result.goals, notes, strict=False):
        if not met:
            unmet.append(f"* {text.rstrip('.')}. {note}".rstrip())
    failures = _find_failures(session.history)
    causes = [*list_causes(session), *_list_placements(task, session)]
    lines = ["this solution does not meet these goals:", *unmet, *failures.values(), *causes]
    # If every command has succeeded, the setup may be to blame.
    line = None if failures else find_broken_line(task.setup, session)
    if line is not None:
        lines[0] = "a resource never starts in this cluster, so the solution does not meet these goals:"
        raise TableError(("setup", "configure"), "\n".join(lines), line)
    first_failed_command = next(iter(failures), "")
    raise TableError(path, "\n".join(lines), first_failed_command)


def _list_placements(task: Task, session: Session) -> list[str]:
    """Return the answer of `Session.why` for each resource that an unmet goal names, if it adds to the diagnosis."""
    if session.view() is None:
        return []
    conditions = [goal.condition for goal in task.goals if not goal.examine(session, "en").met]
    resources = read_resources(session.world)
    names = [word for word in dict.fromkeys(list_words(conditions)) if word in resources]
    known = " ".join(list_causes(session))
    answers = dict.fromkeys(session.why(name, lang="en").cause for name in names[:MAX_CAUSES])
    return [f"Why: {answer}" for answer in answers if answer not in known]


def _verify_incident(incident: Incident, variant: Table, tools: Sequence[str]) -> None:
    """Raise TableError unless an incident shows its symptom, still needs its repair, and has all its evidence."""
    checker = ConditionChecker(incident.start, "en")
    symptom = checker.evaluate(variant.get("symptom", {}))
    if not symptom.met:
        raise TableError(("symptom",), f"the symptom is absent: {symptom.text}")
    if "repaired" in variant and checker.evaluate(variant["repaired"]).met:
        raise TableError(("repaired",), "the condition is met before the repair")
    first_index = -1 if incident.answer else 0  # The line with the answer is listed before the author's evidence.
    for tool in tools:
        for index, item in enumerate(incident.collect_evidence(tool), first_index):
            if not item.lines:
                raise TableError(("evidence", index), f"no line of the output of {item.command!r} matches")


def _verify_other_answers(task: Task, start: Session, tools: str) -> None:
    """Raise TableError unless alternatives pass, wrong answers do not, and each example shows its misconception."""
    path: KeyPath
    for name, answer in task.variant.get("alternatives", {}).items():
        path = ("alternatives", name)
        _require_pass(task, path, _apply_answer(task, start, path, answer, tools))
    for name, answer in task.variant.get("wrong", {}).items():
        answered = _apply_answer(task, start, ("wrong", name), answer, tools)
        result = task.evaluate(answered)
        # A caution is enough to reject a wrong answer. In a step, so is any other warning.
        if result.done and not (result.warnings if task.is_step else task.list_cautions(answered, "en")):
            raise TableError(("wrong", name), "this answer meets every goal")
    for mistake in task.misconceptions:
        if "example" in mistake.table:
            path = ("misconceptions", mistake.name, "example")
            example = _apply_answer(task, start, path, mistake.table["example"], tools)
            present = (each.name for each in task.misconceptions if each.is_present(example, task.goals, "en"))
            is_solved = all(goal.examine(example, "en").met for goal in task.goals)
            found = "" if is_solved else next(present, "")
            if found != mistake.name:
                reason = f"this example is detected as {found!r}" if found else "this example is not detected"
                raise TableError(path, reason)


def _verify_repairs(task: Task, start: Session, tools: str) -> None:
    """Raise TableError unless each repair works after its wrong answer, and then solves the task or gets a new hint."""
    answers = list_wrong_answers(task)
    for name, repair in task.variant.get("repairs", {}).items():
        path = ("repairs", name)
        if name not in answers:
            raise TableError(path, describe_unknown("wrong answer", name, answers))
        wrong = _apply_answer(task, start, path, answers[name], tools)
        advice = _read_advice(task, wrong)
        if select_variant(repair, tools=tools) == START_OVER:
            # A lesson may have its hints in only one language.
            buttons = (translate(key, lang) for key in ("exercise.restart", "board.undo") for lang in LANGUAGES)
            if not any(button.lower() in advice.lower() for button in buttons):
                raise TableError(path, f"the hint offers neither Start over nor Undo: {advice}")
            continue
        repaired = _apply_answer(task, wrong, path, repair, tools)
        _require_success(path, repaired.history[len(wrong.history) :])
        if _read_advice(task, repaired) == advice:
            raise TableError(path, f"after this repair, the hint is still the same: {advice}")


def _read_advice(task: Task, session: Session) -> str:
    """Return what the card says about an attempt without a click on Hint. It is "" for a pass without a warning."""
    result = task.add_hints(task.evaluate(session), session, "en")
    return " ".join([result.hint, *result.warnings]).strip()
