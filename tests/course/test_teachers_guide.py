"""The teacher's guide matches the lessons and misconceptions, and its schedules are consistent."""

import re
from datetime import datetime
from itertools import pairwise

import pytest

from docs.generators import misconceptions
from tests.support.lesson_runner import LESSONS

LANGUAGES = pytest.mark.parametrize("lang", misconceptions.GUIDES)


@LANGUAGES
def test_the_table_of_misconceptions_is_up_to_date(lang: str) -> None:
    text = misconceptions.GUIDES[lang].read_text(encoding="utf-8")
    assert misconceptions.render_guide(text, lang) == text  # python -m docs.generators.misconceptions


def minutes(lang: str) -> dict[int, int]:
    """Return each lesson's duration in minutes from the guide's table."""
    text = misconceptions.GUIDES[lang].read_text(encoding="utf-8")
    return {int(number): int(time) for number, time in re.findall(r"^\| (\d+) [^|]*\| (\d+) \|", text, re.MULTILINE)}


@LANGUAGES
def test_every_lesson_has_its_row(lang: str) -> None:
    assert {int(lesson[:2]) for lesson in LESSONS} == set(minutes(lang))


@LANGUAGES
def test_schedules_allow_each_lessons_duration(lang: str) -> None:
    text = misconceptions.GUIDES[lang].read_text(encoding="utf-8")
    rows = re.findall(r"^\| (\d\d:\d\d) \| (?:(\d+) )?", text, re.MULTILINE)
    need = minutes(lang)
    planned = [(datetime.strptime(time, "%H:%M"), int(lesson or 0)) for time, lesson in rows]
    gaps = [((after - time).total_seconds() / 60, lesson) for (time, lesson), (after, _) in pairwise(planned)]
    assert [] == [(gap, lesson) for gap, lesson in gaps if lesson and not need[lesson] <= gap <= need[lesson] + 15]
    assert {lesson for _, lesson in planned} >= set(need)  # the longest plan has them all
