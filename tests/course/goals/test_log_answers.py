"""The questions of post-mortems."""

from __future__ import annotations

from functools import cache

import pytest

from hasim import Session
from hasim.course import TaskAttempt, get_exercise, load_incident
from hasim.course.authoring.schema import compile_activity
from hasim.course.authoring.self_test import verify_activity
from hasim.course.errors import TableError
from hasim.replay.sandbox import simulate

TABLE = {"title": "t", "text": "t", "kind": "post-mortem", "trigger": "pkill -9 httpd", "solution": "true"}


@cache
def open_incident() -> tuple[TaskAttempt, Session]:
    """Return a post-mortem, and its cluster after a repair without an answer."""
    attempt = load_incident("idle-node-reboot")
    return attempt, simulate(attempt.session, {"at": attempt.values["peer"], "run": "systemctl disable httpd"})


@pytest.mark.slow
def test_repair_alone_does_not_pass() -> None:
    attempt, repaired = open_incident()
    result = attempt.exercise.evaluate(repaired)
    assert [met for _, met in result.goals] == [True, False, True, True]
    assert "`echo HH:MM:SS NAME`" in result.hint
    assert "`echo HH:MM:SS NAME`" in attempt.exercise.text.render("ja")


TIME = "$(journalctl | grep -m 1 'active on 2' | cut -d ' ' -f 3)"


@pytest.mark.parametrize(
    ("line", "is_correct"),
    [
        (f"echo {TIME} pe-error-0", True),
        (f"echo $(ls /var/lib/pacemaker/pengine/pe-error-0*), {TIME}", True),
        (f"echo 00:00:00 x\necho {TIME} pe-error-0", True),
        (f"echo {TIME} pe-error-0\necho $?\ndate", True),
        (f"echo {TIME} pe-error-0\necho 00:00:00 x", False),
        (f"echo {TIME} pe-input-0", False),
        (f"echo {TIME}", False),
        (f"echo {TIME} $(ls /var/lib/pacemaker/pengine)", False),
        ("echo $(date +%T) pe-error-0", False),
        ("echo $(journalctl)", False),
        ("journalctl", False),
    ],
)
def test_only_the_exact_answer_is_accepted(line: str, is_correct: bool) -> None:
    attempt, repaired = open_incident()
    runs = [{"at": attempt.values["home"], "run": command} for command in line.splitlines()]
    assert attempt.exercise.goals[1].is_met(simulate(repaired, *runs, settle=False)) is is_correct


def test_evidence_shows_the_line_of_the_answer_once() -> None:
    incident = open_incident()[0].exercise.incident
    assert incident
    assert incident.answer
    assert [line for _, _, lines in incident.collect_evidence() for line in lines].count(incident.answer.line) == 1


def test_post_mortem_requires_a_question() -> None:
    with pytest.raises(TableError, match="missing key 'question'"):
        compile_activity("test/late", TABLE)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("match", "error"), [("Result of monitor.*not running", "crm_mon also shows"), ("nosuch", "no line of the")]
)
def test_answer_must_be_in_the_logs_only(match: str, error: str) -> None:
    table = compile_activity("test/late", TABLE | {"question": "When?", "answer": {"match": match}})
    with pytest.raises(TableError, match=f"answer: {error}"):
        verify_activity("test/late", table)


def test_time_follows_neither_from_the_ticket_nor_from_the_clock() -> None:
    """The ticket gives the minute of the trigger, and the clock is a fixed time ahead of it unless the wait varies."""
    setups = [get_exercise("incidents/idle-node-reboot", seed).setup for seed in range(10)]
    assert len({setup.settings["start"][-2:] for setup in setups}) == 10
    assert len({setup.inputs[-1]["wait"] for setup in setups}) == 10
