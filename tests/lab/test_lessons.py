"""Tests that the lessons are consistent across languages and run with both crmsh and pcs."""

import json
from typing import Any

import pytest

from hasim.course.notebooks import resolve_lesson_language
from hasim.i18n import LANGUAGES
from tests.support.lesson_runner import NOTEBOOKS, LessonRunner, get_cell_output

LESSONS = sorted(path.name for path in (NOTEBOOKS / "en").glob("*.ipynb"))


def read(lang: str, lesson: str) -> dict[str, Any]:
    data: dict[str, Any] = json.loads((NOTEBOOKS / lang / lesson).read_text(encoding="utf-8"))
    return data


STATED_RESULTS = {
    "16-storage": {
        "standby": "store was down for 1.2 seconds",
        "lost": "node1 was fenced",
        "cut": "fs runs on node1 and node2",
    },
    "17-watchdog": {"unplug": "db was down for 14.6 seconds", "frozen": "node2 was fenced"},
    "18-links": {
        "first": "node1 reports node1 and node2 as online",
        "second": "node1 and node2 each act as the DC of a partition",
        "power": "vip was down for 3.2 seconds",
    },
    "19-remote": {
        "wish": "app runs on web1",
        "web-dies": "app was down for 64.2 seconds",
        "web-back": "node1 reports node1 and node2 as online",
        "host-dies": "web1 was stopped or restarted",
    },
}
"""The prediction results that each lesson's text relies on. The other lessons have separate tests."""
LESSON_LANGUAGES = [lang for lang in LANGUAGES if resolve_lesson_language(lang) == lang]
FOLDERS = [f"{lang}{tools}" for lang in LESSON_LANGUAGES for tools in ("", "-pcs")]


def code(lang: str, lesson: str) -> list[tuple[str, str]]:
    return [(c["id"], "".join(c["source"])) for c in read(lang, lesson)["cells"] if c["cell_type"] == "code"]


@pytest.mark.parametrize("lesson", LESSONS)
def test_each_language_has_the_same_code(lesson: str) -> None:
    for lang in LESSON_LANGUAGES:
        assert code(lang, lesson) == code("en", lesson)
        assert code(f"{lang}-pcs", lesson) == code("en-pcs", lesson)


@pytest.mark.parametrize("lesson", LESSONS)
def test_every_text_cell_is_translated(lesson: str) -> None:
    english, japanese = (read(lang, lesson)["cells"] for lang in ("en", "ja"))
    assert [cell["id"] for cell in japanese] == [cell["id"] for cell in english]
    same = [cell["id"] for cell, other in zip(english, japanese, strict=True) if _text(cell) == _text(other) != ""]
    assert same == []
    assert [cell["id"] for cell in japanese if _text(cell).isascii() and _text(cell)] == []


def _text(cell: dict[str, Any]) -> str:
    return "".join(cell["source"]) if cell["cell_type"] == "markdown" else ""


@pytest.mark.parametrize("lang", FOLDERS)
@pytest.mark.parametrize("lesson", LESSONS)
def test_lessons_are_shipped_without_outputs(lesson: str, lang: str) -> None:
    cells = [cell for cell in read(lang, lesson)["cells"] if cell["cell_type"] == "code"]
    assert [cell["id"] for cell in cells if cell["outputs"] or cell["execution_count"]] == []


@pytest.mark.slow
@pytest.mark.parametrize("lang", LESSON_LANGUAGES)
@pytest.mark.parametrize("lesson", LESSONS)
def test_lesson_runs_with_the_same_results_in_crm_and_pcs(lesson: str, lang: str, lessons: LessonRunner) -> None:
    """The "ja" run also compares the plots with the tools after every step."""
    answers = []
    for edition in (lang, f"{lang}-pcs"):
        notebook = lessons.run(edition, lesson)
        asked = [cell.id for cell in notebook.cells if cell.source.startswith("%%predict")]
        answers.append({cell: get_cell_output(notebook, cell).splitlines()[-1] for cell in asked})
    assert answers[0] == answers[1]
    stated = STATED_RESULTS.get(lesson.removesuffix(".ipynb"), {}) if lang == "en" else {}
    assert [] == [cell for cell, truth in stated.items() if not answers[0][cell].endswith(f"? {truth}")]
