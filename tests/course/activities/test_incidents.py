"""The properties that every built-in incident must have."""

import re
from functools import lru_cache

import pytest

from hasim import Session
from hasim.course import TaskAttempt, list_incidents, load_incident
from hasim.course.activities.incidents import HINT_STAGES, LEVELS, TOPICS
from hasim.course.authoring.self_test import verify_activity
from hasim.course.lessons.registry import get_table
from hasim.course.lessons.selections import list_incident_ids
from hasim.course.solutions import Solution, list_items
from hasim.replay.sandbox import simulate

IDS = list_incident_ids()
SEEDS = [pytest.param(seed, marks=pytest.mark.exhaustive(sample=0 if seed else 18)) for seed in range(6)]
"""Consecutive seeds go through all options of a value. Only names and numbers have more than six."""
CLEANUP = {"at": "all", "run": "crm_resource --cleanup"}
GENERIC_ATTEMPTS: dict[str, Solution] = {
    "cleanup": [CLEANUP],
    "restart": [
        {"at": "all", "run": "systemctl stop pacemaker corosync"},
        {"at": "all", "run": "systemctl start pacemaker"},
    ],
    "fencing-off": [{"at": "all", "run": "crm_attribute --name stonith-enabled --update false"}, CLEANUP],
}
REAL_FIXES: dict[str, set[str]] = {}
"""The generic attempts that remove the cause of an incident."""

open_incident = lru_cache(maxsize=2)(load_incident)


def attempt(incident: TaskAttempt, solution: Solution, start: Session | None = None) -> Session:
    return simulate(start or incident.session, *incident.exercise.parse_inputs(solution), settle=False)


def meets_goals(incident: TaskAttempt, session: Session) -> bool:
    """Evaluate the goals, but stop at the first unmet one."""
    task = incident.exercise
    return all(goal.is_met(session) for goal in task.goals) and bool(task.evaluate(session))


@pytest.mark.exhaustive(sample=2)
@pytest.mark.slow
@pytest.mark.parametrize("seed", SEEDS, ids="seed{:02}".format)
@pytest.mark.parametrize("name", IDS)
def test_solution_passes_and_generic_attempts_fail(name: str, seed: int) -> None:
    incident = open_incident(name, seed)
    task, tools = incident.exercise, "pcs" if seed % 2 else "crm"
    verify_activity(task.name, task.table, [tools], thorough=False, seeds=[seed])
    passed = {key for key, inputs in GENERIC_ATTEMPTS.items() if meets_goals(incident, attempt(incident, inputs))}
    assert passed <= REAL_FIXES.get(name, set())


@pytest.mark.slow
@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("name", IDS)
def test_alternatives_pass_and_partial_repairs_fail(name: str) -> None:
    incident = open_incident(name, 0)
    for key, inputs in incident.exercise.variant.get("alternatives", {}).items():
        result = incident.exercise.evaluate(attempt(incident, inputs))
        assert result, (key, result.hint)
    for key, inputs in incident.exercise.variant["wrong"].items():
        session = attempt(incident, inputs)
        assert not [step.result for step in session.history if step.result.exit], key
        result = incident.exercise.evaluate(session)
        assert not result, key
        assert result.hint


@pytest.mark.slow
@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("name", IDS)
def test_memorized_solution_fails_in_another_variant(name: str) -> None:
    """Run the same commands on the nodes in the same positions, so that node names alone cannot cause the failure."""
    original = load_incident(name)

    def is_solved(other: TaskAttempt) -> bool:
        nodes = dict(zip(original.session.nodes, other.session.nodes, strict=True))
        inputs = [
            item | {"at": nodes[item["at"]]} if "at" in item else item for item in original.exercise.list_solution()
        ]
        return meets_goals(other, simulate(other.session, *inputs, settle=False))

    assert not all(is_solved(load_incident(name, seed)) for seed in (1, 2))


def test_library_covers_every_level_and_topic() -> None:
    frame = list_incidents()
    causes = [get_table(f"incidents/{name}")["causes"][0] for name in frame.query("level < 3")["id"]]
    assert len(causes) == len(set(causes)) >= 40
    assert (frame["kind"] == "post-mortem").sum() >= 8
    assert (set(frame["level"]), set(frame["topic"])) == (set(LEVELS), set(TOPICS))


@pytest.mark.parametrize("name", IDS)
def test_definition_covers_both_languages_and_tools(name: str) -> None:
    table = get_table(f"incidents/{name}")
    assert table.keys() >= {"symptom", "repaired"}
    assert tuple(table["hints"]) == HINT_STAGES
    for key, texts in {"title": table["title"], "text": table["text"], **table["hints"]}.items():
        text = texts["en"]
        assert set(re.findall(r"{\w+}", text)) == set(re.findall(r"{\w+}", texts["ja"])), key
        assert not re.search(r"`(crm|pcs) ", text + texts["ja"]) or {"`crm", "`pcs"} <= set(text.split()), key
    assert "{" not in table["title"]["en"]
    commands = [table["solution"], *(item["run"] for item in table["evidence"])]
    for tools, other in (("crm", "pcs"), ("pcs", "crm")):
        assert not re.search(rf"(\b|\\n){other} ", str(list_items(commands, tools=tools)))
    assert len(table["causes"]) == (2 if table["level"] == 3 else 1)
