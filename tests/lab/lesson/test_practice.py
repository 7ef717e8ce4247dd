"""Exercises come back after days, with less help; the short test says nothing before its end."""

from datetime import date, timedelta
from pathlib import Path

import pytest

from hasim.course.grading.autograde import grade_session
from hasim.course.grading.gradebook import LearnerGrades, summarize_learning_gain
from hasim.course.pre_post_test import AFTER, BEFORE, PHASES
from hasim.course.pre_post_test import build_test as questions
from hasim.course.spaced_repetition import (
    INTERVAL_DAYS,
    LOG_FILE,
    PracticeAttempt,
    read_attempts,
    record_attempt,
    schedule_reviews,
)
from hasim.lab.lesson.exercise import ExercisePanel, FeedbackLevel
from hasim.lab.lesson.practice import practice
from hasim.lab.lesson.pre_post_test import short_test
from hasim.lab.model import autosave_path

MONDAY = date(2026, 3, 2)
NAME = "failover/one-more"


@pytest.fixture(autouse=True)
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setenv("HASIM_AUTOSAVE", str(tmp_path))
    return tmp_path


def after(day: int) -> date:
    return MONDAY + timedelta(day)


def test_the_days_grow_while_it_is_solved_and_begin_anew_after_a_mistake() -> None:
    checks = [PracticeAttempt(NAME, MONDAY, True)]
    assert schedule_reviews(checks)[0].day == after(INTERVAL_DAYS[0])
    checks.append(PracticeAttempt(NAME, after(1), True))
    assert schedule_reviews(checks)[0].day == after(1 + INTERVAL_DAYS[1])
    checks += [
        PracticeAttempt(NAME, after(4), False),
        PracticeAttempt(NAME, after(4), True),
    ]  # found only at the second attempt
    assert schedule_reviews(checks)[0].day == after(4 + INTERVAL_DAYS[0])


def test_checks_survive_a_damaged_file(folder: Path) -> None:
    record_attempt(folder, PracticeAttempt(NAME, MONDAY, True))
    with (folder / LOG_FILE).open("a") as file:
        file.write('{"exercise": 1\n[]\n{"exercise": "a", "day": "soon", "good": true}\n')
    record_attempt(folder, PracticeAttempt(NAME, after(1), False))
    assert [each.solved for each in read_attempts(folder)] == [True, False]


def test_what_is_due_comes_with_less_help_each_time(folder: Path) -> None:
    for day, help in ((0, FeedbackLevel.GOALS), (1, FeedbackLevel.NONE)):
        record_attempt(folder, PracticeAttempt(NAME, after(day), True))
        panel = practice(lang="en", today=after(60))
        assert (panel.exercise.name, panel.feedback) == (NAME, help)


def run_again(day: date) -> ExercisePanel:
    """The panel when the cell is run on that day, perhaps again."""
    autosave_path._boards_per_cell.clear()
    return practice(lang="en", today=day)


def test_what_comes_back_on_another_day_begins_on_a_new_cluster(folder: Path) -> None:
    today = date.today()
    record_attempt(folder, PracticeAttempt(NAME, MONDAY, True))
    run_again(today).session.run("node1", "true")
    begun = run_again(today)
    assert len(begun.session.history) == 1
    assert begun._answers is not None
    begun._answers.value = "node2"
    begun.check()
    later = run_again(today + timedelta(60))
    assert (later.exercise.name, later.result, later.answer) == (NAME, None, "")
    assert (later.session.history, later.session.redo_stack) == ((), ())


def test_a_check_is_noted_and_with_nothing_due_there_is_a_new_task(folder: Path) -> None:
    panel = practice(lang="en", today=MONDAY)
    assert panel.feedback is FeedbackLevel.ALL
    panel.check()
    assert [(each.exercise, each.solved) for each in read_attempts(folder)] == [(panel.exercise.name, False)]


@pytest.mark.parametrize("lang", ["en", "ja"])
@pytest.mark.slow
def test_the_short_test_tells_nothing_before_its_end(lang: str, folder: Path) -> None:
    for moment in PHASES:
        test = short_test(moment, lang=lang)
        for number, asked in enumerate(questions(moment)):
            start = asked.setup.create_session(lang)
            truth = asked.solve()
            wrong = next(each for each in asked.list_choices(start) if each != truth)
            assert "✔" not in test.widget.children[0].value
            test.answer(truth if moment == AFTER or number < 3 else wrong)
        page = test.widget.children[0].value
        assert page.count("✔") == (8 if moment == AFTER else 3)
    assert {"en": "Before the course it was 3.", "ja": "コース前の正解は 3 問でした。"}[lang] in page
    grades = [grade_session("", path.read_text(encoding="utf-8")) for path in sorted(folder.glob("short-test.*"))]
    assert sum(each.done for each in grades) == 11
    assert {each.exercise.partition("/")[0] for each in grades} == {BEFORE, AFTER}
    class_ = [LearnerGrades("hanako", tuple(grades)), LearnerGrades("taro", tuple(grades[:5]))]
    summary = summarize_learning_gain(class_, lang)
    assert {"en": "38 % right before the course, 100 % after it", "ja": "コース前 38 %、コース後 100 %"}[
        lang
    ] in summary


def test_another_word_is_refused() -> None:
    with pytest.raises(ValueError, match="'before' or 'after'"):
        short_test("during")
