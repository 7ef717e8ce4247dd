"""Build a task or a question from its compiled table and a seed.

The result depends on nothing else, so that an archived table still grades the attempts that were made with it.
"""

from dataclasses import replace
from functools import partial
from typing import Final, Literal

from hasim.course.activities.goal import Goal, Misconception, build_incident_goals, link_goals
from hasim.course.activities.incidents import INCIDENT_PREFIX, Incident
from hasim.course.activities.revisions import compute_revision
from hasim.course.activities.task import Task
from hasim.course.exercise import ExerciseSetup
from hasim.course.questions.quiz import Distractor, Question, parse_question
from hasim.course.solutions import is_wait, list_items, parse_script
from hasim.course.variants import Table, Text, build_variant, draw_option

Activity = Task | Question
TASK_POINTS: Final = 100
QUESTION_POINTS: Final = 20
"""The default points. A question is worth less, because it takes a minute and can be guessed."""


def get_max_points(table: Table) -> int:
    """Return the points that a graded activity is worth."""
    return int(table.get("points", QUESTION_POINTS if "ask" in table else TASK_POINTS))


def classify_table(table: Table) -> Literal["step", "exercise", "incident", "quiz"]:
    """Return how a notebook presents an activity, which follows from the keys of its table."""
    if "ask" in table:
        return "quiz"
    if "trigger" in table:
        return "incident"
    return "exercise" if table.keys() & {"setup", "one_of"} else "step"


def build_activity(name: str, table: Table, seed: int = 0, tools: str = "crm") -> Activity:
    """Build one variant of an activity. `tools` affects only its texts."""
    if "ask" in table:
        return build_question(name, table, seed, tools)
    return build_task(name, table, seed, tools)


def build_task(name: str, table: Table, seed: int = 0, tools: str = "crm") -> Task:
    """Build one variant of a step, an exercise, or an incident."""
    variant = _choose_variant(name, table, seed)
    if "trigger" in variant:  # Only an incident has a trigger.
        incident = Incident(variant, tools)
        title = Text(partial(incident.format_text, variant["title"]))
        text = Text(incident.format_ticket)
        setup = _identify_setup(incident.setup, table, seed)
        return Task(name, title, text, setup, table, seed, variant, build_incident_goals(variant), incident=incident)
    title = Text(variant.get("title", variant["text"]), tools)
    text = Text(variant["text"], tools)
    goal_defaults = {"text": variant["text"]}
    goals = link_goals(Goal.from_table(goal_defaults | goal, tools) for goal in list_items(variant["goals"]))
    mistake_tables = variant.get("misconceptions", {})
    mistakes = tuple(Misconception(key, Text(item["hint"], tools), item) for key, item in mistake_tables.items())
    setup = _identify_setup(_build_setup(variant), table, seed)
    cautions = tuple(Goal.from_table(caution, tools) for caution in list_items(variant.get("cautions", [])))
    return Task(name, title, text, setup, table, seed, variant, goals, mistakes, cautions=cautions)


def build_question(name: str, table: Table, seed: int = 0, tools: str = "crm") -> Question:
    """Build one variant of a question."""
    variant = _choose_variant(name, table, seed)
    setup = _identify_setup(_build_setup(variant), table, seed)
    inputs = tuple(parse_script(variant["inputs"], setup.nodes, variant.get("node", "")))
    if not (inputs and is_wait(inputs[-1])):
        inputs = (*inputs, {"settle": True})
    mistakes = variant.get("misconceptions", {})
    distractors = tuple(Distractor(key, item["answer"], Text(item["hint"], tools)) for key, item in mistakes.items())
    return Question(
        name,
        Text(variant["title"], tools),
        Text(variant["text"], tools),
        setup,
        table,
        seed,
        variant,
        inputs=inputs,
        question=parse_question(variant["ask"]),
        misconceptions=distractors,
        choices=tuple(variant.get("choices", ())),
        labels={answer: Text(label, tools) for answer, label in variant.get("labels", {}).items()},
        explanation=Text(variant.get("explanation", ""), tools),
    )


def _choose_variant(name: str, table: Table, seed: int) -> Table:
    """Return the variant of a table for a seed. With ``one_of``, the seed also selects one of several incidents."""
    if not isinstance(seed, int):
        raise TypeError(f"seed must be an integer, not {type(seed).__name__}")
    if "one_of" in table:
        _, _, short_name = name.rpartition("/")  # An id is "TOPIC/NAME".
        name = draw_option(list(table["one_of"]), seed, short_name)
        table = table["one_of"][name] | {"title": table["title"]}
    return build_variant(name.removeprefix(INCIDENT_PREFIX), table, seed)


def _build_setup(variant: Table) -> ExerciseSetup:
    return ExerciseSetup.from_table(variant.get("setup", {}), variant.get("node", ""))


def _identify_setup(setup: ExerciseSetup, table: Table, seed: int) -> ExerciseSetup:
    """Add the header keys from which grading rebuilds the variant."""
    metadata = {}
    if table.get("exam"):
        metadata["exam"] = seed
    elif table.keys() & {"values", "one_of"}:
        metadata["seed"] = seed
    return replace(setup, metadata=metadata, revision=compute_revision(table))
