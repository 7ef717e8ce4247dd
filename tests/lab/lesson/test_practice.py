"""Tests for spaced repetition and for the pre-test and post-test panel."""

from datetime import date, timedelta
from pathlib import Path

import pytest

from hasim.course.grading.autograde import grade_session
from hasim.course.grading.gradebook import LearnerGrades, summarize_learning_gain
from hasim.course.learner.spaced_repetition import (
    INTERVAL_DAYS,
    LOG_FILE,
    PracticeAttempt,
    read_attempts,
    record_attempt,
    schedule_reviews,
)
from hasim.course.lessons.selections import AFTER, BEFORE, PHASES, build_test
from hasim.export.markdown import render_code_spans
from hasim.i18n import translate
from hasim.lab.lesson.exercise_controller import FeedbackLevel
from hasim.lab.lesson.exercise_panel import ExercisePanel
from hasim.lab.lesson.practice import practice
from hasim.lab.lesson.pre_post_test import short_test
from hasim.lab.lesson.recorded_attempts import get_first_answer, identify_attempt
from hasim.lab.model import autosave
from hasim.lab.record import RECORD

MONDAY = date(2026, 3, 2)
NAME = "failover/one-more"


@pytest.fixture(autouse=True)
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setenv("HASIM_AUTOSAVE", str(tmp_path))
    return tmp_path


def after(day: int) -> date:
    return MONDAY + timedelta(day)


def test_review_interval_grows_and_resets() -> None:
    attempts = [PracticeAttempt(NAME, MONDAY, True)]
    assert schedule_reviews(attempts)[0].day == after(INTERVAL_DAYS[0])
    attempts.append(PracticeAttempt(NAME, after(1), True))
    assert schedule_reviews(attempts)[0].day == after(1 + INTERVAL_DAYS[1])
    attempts += [
        PracticeAttempt(NAME, after(4), False),
        PracticeAttempt(NAME, after(4), True),
    ]  # Solved only on the second attempt.
    assert schedule_reviews(attempts)[0].day == after(4 + INTERVAL_DAYS[0])


def test_corrupt_log_lines_are_skipped(folder: Path) -> None:
    record_attempt(folder, PracticeAttempt(NAME, MONDAY, True))
    with (folder / LOG_FILE).open("a") as file:
        file.write('{"exercise": 1\n[]\n{"exercise": "a", "day": "soon", "good": true}\n')
    record_attempt(folder, PracticeAttempt(NAME, after(1), False))
    assert [attempt.solved for attempt in read_attempts(folder)] == [True, False]


@pytest.mark.slow
def test_feedback_decreases_after_consecutive_successes(folder: Path) -> None:
    for day, feedback in ((0, FeedbackLevel.GOALS), (1, FeedbackLevel.NONE)):
        record_attempt(folder, PracticeAttempt(NAME, after(day), True))
        panel = practice(lang="en", today=after(60))
        assert (panel.exercise.name, panel.feedback) == (NAME, feedback)


def run_again(day: date) -> ExercisePanel:
    """Simulate running the practice cell on a given day."""
    autosave._boards_per_cell.clear()
    return practice(lang="en", today=day)


@pytest.mark.slow
def test_later_review_starts_new_session(folder: Path) -> None:
    today = date.today()
    record_attempt(folder, PracticeAttempt(NAME, MONDAY, True))
    run_again(today).session.run("node1", "true")
    begun = run_again(today)
    assert len(begun.session.history) == 1
    begun.select("node2")
    begun.check()
    later = run_again(today + timedelta(60))
    assert (later.exercise.name, later.result, later.answer) == (NAME, None, "")
    assert get_first_answer(later.exercise) == ""
    assert (later.session.history, later.session.replay.redo_stack) == ((), ())


@pytest.mark.slow
def test_new_task_is_logged_when_nothing_is_due(folder: Path) -> None:
    panel = practice(lang="en", today=MONDAY)
    assert panel.feedback is FeedbackLevel.ALL
    panel.check()
    assert [(attempt.exercise, attempt.solved) for attempt in read_attempts(folder)] == [(panel.exercise.name, False)]


@pytest.mark.parametrize("lang", ["en", "ja"])
@pytest.mark.slow
@pytest.mark.exhaustive(sample=1)
def test_short_test_withholds_feedback_until_end(lang: str, folder: Path) -> None:
    for phase in PHASES:
        test = short_test(phase, lang=lang)
        for number, quiz in enumerate(build_test(phase)):
            start = quiz.setup.create_session(lang)
            truth = quiz.solve()
            wrong = next(item for item in quiz.list_choices(start) if item != truth)
            assert "✔" not in test.card.html
            assert render_code_spans(quiz.explanation.render(lang)) not in test.card.html
            test.answer(truth if phase == AFTER or number < 3 else wrong)
        page = test.card.html
        assert page.count("✔") == (8 if phase == AFTER else 3)
        assert all(render_code_spans(quiz.explanation.render(lang)) in page for quiz in build_test(phase))
    assert translate("quiz.previous_score", lang, right=3) in page
    grades = [
        grade_session("", RECORD.get_attempt(identify_attempt(quiz))) for phase in PHASES for quiz in build_test(phase)
    ]
    assert sum(item.done for item in grades) == 11
    assert {item.exercise.partition("/")[0] for item in grades} == {BEFORE, AFTER}
    learners = [LearnerGrades("hanako", tuple(grades)), LearnerGrades("taro", tuple(grades[:5]))]
    summary = summarize_learning_gain(learners, lang)
    assert {"en": "38% correct before the course and 100% after it", "ja": "受講前が 38%、受講後が 100%"}[
        lang
    ] in summary


@pytest.mark.slow
def test_short_test_continues_after_restart() -> None:
    short_test(BEFORE, lang="en").answer("node2")
    RECORD.reset()
    assert short_test(BEFORE, lang="en").answers == ["node2"]


def test_invalid_phase_raises() -> None:
    with pytest.raises(ValueError, match="'before' or 'after'"):
        short_test("during")
