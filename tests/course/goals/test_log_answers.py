"""The questions of post-mortems."""

from functools import cache

import pytest

from hasim import Session
from hasim.course import TaskAttempt, get_exercise, load_incident
from hasim.course.authoring.schema import compile_activity
from hasim.course.authoring.self_test import verify_activity
from hasim.course.errors import TableError
from hasim.course.goals.log_answers import LogAnswer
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
    assert "not submitted an answer" in result.hint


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


@cache
def get_answer(name: str) -> LogAnswer:
    incident = load_incident(name, seed=1).exercise.incident
    assert incident
    assert incident.answer
    return incident.answer


STOP, RACE = "standby-ends-in-reboot", "active-node-lost"
REQUEST = "Mar 11 02:47:43 {} pacemaker-controld[1211]:  notice: Requesting fencing (reboot) of node {}"
REPORT = "Mar 22 {} front1 pacemaker-schedulerd[1210]: ... for stop of events-queue on front2 at Mar 22 {} 2026"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "fields", "is_correct"),
    [
        (STOP, "03:27:26|stop|events-queue", True),
        (STOP, "03:27:16|stop|events-queue", True),
        (STOP, "3:27:16 AM|Stop operation|`events-queue`", True),
        (STOP, "2026-03-22T03:27:26.120+00:00|events-queue_stop_0|", True),
        (STOP, "last-rc-change='Sun Mar 22 03:27:16 2026'|events-queue|stop", True),
        (STOP, "０３：２７：２６|ｓｔｏｐ|ｅｖｅｎｔｓーｑｕｅｕｅ", True),
        (STOP, "午前3時27分26秒|停止|events-queueです", True),
        (STOP, "032726|stop|events-queue on front2", True),
        (STOP, REPORT.format("03:27:50", "03:27:16"), True),
        (STOP, REPORT.format("03:27:26", "03:20:00"), False),
        (STOP, REPORT.format("03:27:26", "03:27:16") + "|monitor|", False),
        (STOP, "03:27:18|stop|events-queue", False),
        (STOP, "03:27:38|stop|events-queue", False),
        (STOP, "3:27:26 PM|stop|events-queue", False),
        (STOP, "03:27|stop|events-queue", False),
        (STOP, "03:27:26|stop|", False),
        (STOP, "03:27:26|start stop|events-queue", False),
        (STOP, "03:27:26|stop|events-ip events-queue", False),
        (RACE, REQUEST.format("srv1", "srv2"), True),
        (RACE, REQUEST.format("srv2", "srv1"), False),
        (RACE, "02:47:43|srv10", False),
        ("brief-dropouts", "04:40:33|monitoring", True),
        ("setting-has-no-effect", "02:47:35|support-httpd", False),
    ],
)
def test_fields_must_identify_the_event(name: str, fields: str, is_correct: bool) -> None:
    assert get_answer(name).matches(fields.split("|")) is is_correct


@pytest.mark.slow
def test_every_line_about_the_failed_stop_can_be_pasted() -> None:
    machines = load_incident(STOP, seed=1).session.world.machines.values()
    lines = [line for machine in machines for line in str(machine.journal).splitlines()]
    lines = [line for line in lines if "events-queue" in line and "stop" in line]
    assert len(lines) >= 10
    assert [line for line in lines if not get_answer(STOP).matches([line])] == []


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
