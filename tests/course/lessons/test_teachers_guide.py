"""Tests that the instructor's guide matches the lessons and misconceptions, and that its course plans are feasible."""

import json
import re
from itertools import accumulate

import pytest

from docs.generators.misconceptions import (
    CERTIFICATIONS,
    EXAM_PREFIXES,
    GUIDES,
    PLANS,
    REFERENCES,
    TOPICS,
    WORKSHOP_MINUTES,
    CoursePlan,
    render_guide,
)
from hasim.course import Task, get_exercise
from hasim.course.lessons.compiled import get_lesson
from hasim.course.lessons.registry import expand_id, get_table
from tests.support.lesson_runner import LESSONS, NOTEBOOKS

LANGUAGES = pytest.mark.parametrize("lang", GUIDES)


@LANGUAGES
def test_tables_are_up_to_date(lang: str) -> None:
    """If this test fails, regenerate the tables with ``python -m docs.update``."""
    for page in (GUIDES[lang], REFERENCES[lang], CERTIFICATIONS[lang]):
        text = page.read_text(encoding="utf-8")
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


@LANGUAGES
def test_workshop_schedule_fills_two_hours_with_the_sections_of_the_notebook(lang: str) -> None:
    notes = GUIDES[lang].with_name(GUIDES[lang].name.replace("teach", "run-the-workshop")).read_text(encoding="utf-8")
    rows = re.findall(r"(?m)^\| (\d):(\d\d) \| (\d+) \| (.+?) \|", notes)
    starts = [int(hour) * 60 + int(minute) for hour, minute, _, _ in rows]
    assert [*starts, 120] == list(accumulate((int(row[2]) for row in rows), initial=0))
    sections = {title: int(minutes) for _, _, minutes, title in rows if title[0].isdecimal()}
    assert list(sections) == re.findall(r"(?m)^## (\d\. .+)", read_workshop(lang))
    assert sum(sections.values()) == WORKSHOP_MINUTES <= 100


def test_workshop_steps_do_not_refer_to_the_lessons_that_define_them() -> None:
    names = re.findall(r'your_turn\("(.+)"\)', read_workshop("en"))
    assert names
    for name in names:
        assert not re.search(r"(?i)(lesson|section) \d", json.dumps(get_table(expand_id(name)))), name


def read_workshop(lang: str) -> str:
    cells = json.loads((NOTEBOOKS / lang / "30-workshop.ipynb").read_bytes())["cells"]
    return "\n".join("".join(cell["source"]) for cell in cells)


def test_certification_topics_name_existing_tasks_of_their_lessons() -> None:
    for topic in TOPICS:
        assert topic.keys() <= {"en", "ja", "exams", "lessons", "tasks"}
        assert all(name.startswith(EXAM_PREFIXES) for name in topic["exams"])
        prefixes = {prefix for number in topic.get("lessons", ()) for prefix in get_lesson(number).topics}
        incidents = {f"incidents/{name}" for n in topic.get("lessons", ()) for name in get_lesson(n).incidents}
        for name in set(topic.get("tasks", ())) - incidents:
            assert isinstance(get_exercise(name), Task), name
            assert name.partition("/")[0] in prefixes, name
