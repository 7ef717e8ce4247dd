"""Update the tables of lessons, course plans, exam topics and misconceptions for instructors.

Run ``python -m docs.generators.misconceptions``, or ``python -m docs.update`` to update all pages.
"""

import re
import tomllib
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path

from hasim.course import load_exercises
from hasim.course.lessons.compiled import LESSONS, get_lesson
from hasim.i18n import translate

DOCS = Path(__file__).resolve().parents[2] / "docs"
GUIDES = {"en": DOCS / "how-to/teach.md", "ja": DOCS / "how-to/teach-ja.md"}
REFERENCES = {"en": DOCS / "reference/misconceptions.md", "ja": DOCS / "reference/misconceptions-ja.md"}
CERTIFICATIONS = {"en": DOCS / "reference/certification.md", "ja": DOCS / "reference/certification-ja.md"}
HEADERS = {
    "lessons": {
        "en": "Lesson | Title | Type | Duration | Prerequisite",
        "ja": "レッスン | タイトル | 区分 | 所要時間 | 前提",
    },
    "plans": {"en": "Format | Lessons | Duration", "ja": "日程 | レッスン | 所要時間"},
    "certification": {
        "en": "Topic | EX436 | LPIC-3 306 | LinuC 304 | Lessons | Graded tasks",
        "ja": "分野 | EX436 | LPIC-3 306 | LinuC 304 | レッスン | 採点される課題",
    },
    "misconceptions": {"en": "Exercise | Misconception | Hint", "ja": "演習 | 誤解 | ヒント"},
}
TOPICS = tomllib.loads(Path(__file__).with_name("certification.toml").read_text(encoding="utf-8"))["topics"]
EXAM_PREFIXES = ("EX436", "36", "33")
"""How the objectives of each exam begin, in the order of the columns."""
SECTION = re.compile(r"(?s)(<!-- (\w+) -->\n).*?(<!-- /\2 -->)")


@dataclass(frozen=True, slots=True)
class CoursePlan:
    """A course plan: the numbers of the lessons to teach in a class that lasts `minutes`."""

    name: dict[str, str]
    minutes: int
    lessons: tuple[int, ...]


PLANS = (
    CoursePlan({"en": "One hour", "ja": "1 時間"}, 60, (1,)),
    CoursePlan({"en": "Half a day", "ja": "半日"}, 240, (1, 2, 3, 4)),
    CoursePlan({"en": "Two days", "ja": "2 日"}, 840, tuple(lesson.number for lesson in LESSONS if lesson.is_core)),
    CoursePlan({"en": "Four days", "ja": "4 日"}, 1680, tuple(lesson.number for lesson in LESSONS)),
)
WORKSHOP_MINUTES = 90
"""The estimated duration of the workshop's sections, without the start and the break."""
WORKSHOP_PLAN = {
    "en": ("Two hours", "[Workshop](run-the-workshop.md)"),
    "ja": ("2 時間", "[ワークショップ](run-the-workshop-ja.md)"),
}


def _list_lessons(lang: str) -> Iterable[tuple[object, ...]]:
    for lesson in LESSONS:
        kind = translate("course.core" if lesson.is_core else "course.optional", lang)
        duration = translate("course.minutes", lang, count=lesson.minutes)
        yield lesson.number, lesson.title.render(lang), kind, duration, lesson.prerequisite or ""


def _list_plans(lang: str) -> Iterable[tuple[object, ...]]:
    separator, everything = {"en": (", ", "All"), "ja": ("、", "すべて")}[lang]
    rows = [(WORKSHOP_MINUTES, *WORKSHOP_PLAN[lang])]
    for plan in PLANS:
        numbers = everything if len(plan.lessons) == len(LESSONS) else separator.join(map(str, plan.lessons))
        rows.append((sum(get_lesson(number).minutes for number in plan.lessons), plan.name[lang], numbers))
    for minutes, name, content in sorted(rows):
        yield name, content, translate("course.minutes", lang, count=minutes)


def _list_topics(lang: str) -> Iterable[tuple[object, ...]]:
    separator, no_task, absent = {
        "en": (", ", "No task", "**Not covered**"),
        "ja": ("、", "課題なし", "**扱いません**"),
    }[lang]
    for topic in TOPICS:
        exams = (separator.join(name for name in topic["exams"] if name.startswith(each)) for each in EXAM_PREFIXES)
        lessons = separator.join(map(str, topic.get("lessons", ())))
        tasks = separator.join(f"`{name}`" for name in topic.get("tasks", ())) or (no_task if lessons else absent)
        yield topic[lang], *(cell.replace("EX436", "✓") for cell in exams), lessons, tasks


def _list_misconceptions(lang: str) -> Iterable[tuple[object, ...]]:
    for exercise in load_exercises().values():
        for mistake in exercise.misconceptions:
            yield f"`{exercise.name}`", f"`{mistake.name}`", mistake.hint.render(lang).replace("|", r"\|")


def render_table(name: str, lang: str) -> str:
    """Return the Markdown table called `name`, which is a key of `HEADERS`."""
    rows = {
        "lessons": _list_lessons,
        "plans": _list_plans,
        "certification": _list_topics,
        "misconceptions": _list_misconceptions,
    }[name](lang)
    header = HEADERS[name][lang]
    lines = [header, " | ".join("---" for _ in header.split("|")), *(" | ".join(map(str, row)) for row in rows)]
    return "".join(f"| {line} |\n" for line in lines)


def render_guide(text: str, lang: str) -> str:
    """Return the guide with its tables updated."""
    return SECTION.sub(lambda match: f"{match[1]}\n{render_table(match[2], lang)}\n{match[3]}", text)


if __name__ == "__main__":
    for lang, path in (*GUIDES.items(), *REFERENCES.items(), *CERTIFICATIONS.items()):
        path.write_text(render_guide(path.read_text(encoding="utf-8"), lang), encoding="utf-8")
