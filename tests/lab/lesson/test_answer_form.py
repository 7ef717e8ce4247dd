"""The form for the answer to a question about the logs."""

import pytest

from hasim import Session
from hasim.lab.lesson.incident import IncidentPanel
from hasim.lab.lesson.task_card import format_inputs

pytestmark = pytest.mark.slow


def open_panel(lang: str = "en") -> IncidentPanel:
    return IncidentPanel("incidents/standby-ends-in-reboot", lang, seed=1)


def read_fields(panel: IncidentPanel) -> dict[str, str]:
    assert panel.card.content
    assert panel.card.content["form"]
    return {field["label"]: field["value"] for field in panel.card.content["form"]["fields"]}


def test_answer_is_an_input_that_later_commands_do_not_replace() -> None:
    panel = open_panel()
    panel.card.form.submit(["03:27:16", "stop", "events-queue"])
    assert read_fields(panel) == {"Time": "03:27:16", "Operation": "stop", "Resource": "events-queue"}
    panel.session.run("front1", "echo $(date)")
    assert panel.exercise.goals[1].is_met(Session.loads(panel.session.dumps()))
    panel.restart()
    assert not any(read_fields(panel).values())


def test_fields_are_not_run_as_commands() -> None:
    panel, fields = open_panel("ja"), ["it's $(touch /x) !!", "", "; touch /x > /x # 停止"]
    panel.card.form.submit(fields)
    assert list(read_fields(panel).values()) == fields
    assert panel.session.run("front1", "test -e /x").exit


def test_answer_needs_no_running_node() -> None:
    panel = open_panel()
    for node in panel.session.nodes:
        panel.session.apply({"fault": "power-off", "node": node})
    panel.card.form.submit(["03:27:26", "stop", "events-queue"])
    assert panel.exercise.goals[1].is_met(panel.session)


def test_solution_shows_the_answer_without_its_command() -> None:
    assert format_inputs(open_panel().exercise.list_solution(), "en").startswith("Answer: 03:27:26, stop, events-queue")
