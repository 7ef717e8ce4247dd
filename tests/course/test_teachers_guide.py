"""Tests that the instructor's guide matches the lessons and misconceptions, and that its course plans are feasible."""

import re

import pytest

from docs.generators.misconceptions import EXAM_PREFIXES, GUIDES, PLANS, TOPICS, CoursePlan, render_guide
from hasim.course import Task, get_exercise
from hasim.course.lessons import get_lesson
from tests.support.lesson_runner import LESSONS

LANGUAGES = pytest.mark.parametrize("lang", GUIDES)


@LANGUAGES
def test_tables_are_up_to_date(lang: str) -> None:
    """If this test fails, regenerate the tables with ``python -m docs.update``."""
    text = GUIDES[lang].read_text(encoding="utf-8")
    assert render_guide(text, lang) == text


@LANGUAGES
def test_every_lesson_has_a_row(lang: str) -> None:
    numbers = re.findall(r"(?m)^\| (\d+) \|", GUIDES[lang].read_text(encoding="utf-8"))
    assert {int(lesson[:2]) for lesson in LESSONS} == set(map(int, numbers))


@pytest.mark.parametrize("plan", PLANS, ids=lambda plan: plan.name["en"])
def test_plan_fits_its_time_and_includes_prerequisites(plan: CoursePlan) -> None:
    lessons = [get_lesson(number) for number in plan.lessons]
    assert sum(lesson.minutes for lesson in lessons) <= plan.minutes
    for index, lesson in enumerate(lessons):
        assert lesson.prerequisite in (None, *plan.lessons[:index])


def test_certification_topics_name_existing_tasks_of_their_lessons() -> None:
    for topic in TOPICS:
        assert topic.keys() <= {"en", "ja", "exams", "lessons", "tasks"}
        assert all(name.startswith(EXAM_PREFIXES) for name in topic["exams"])
        prefixes = {prefix for number in topic.get("lessons", ()) for prefix in get_lesson(number).topics}
        incidents = {f"incidents/{name}" for n in topic.get("lessons", ()) for name in get_lesson(n).incidents}
        for name in set(topic.get("tasks", ())) - incidents:
            assert isinstance(get_exercise(name), Task), name
            assert name.partition("/")[0] in prefixes, name
