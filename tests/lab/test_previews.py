"""Tests of the previews that make the lessons readable without a kernel."""

import re
from pathlib import Path
from typing import Any

import nbformat
import pytest

from docs import previews
from docs.lessons import LANGUAGES, PREVIEWED
from hasim.course.lessons.notebooks import copy_lessons
from hasim.course.lessons.previews import PREVIEW_KEY
from hasim.lab.lesson.project import PROJECT_FILE
from tests.support.lesson_runner import NOTEBOOKS, LessonRunner

MAX_LESSON_BYTES = 320_000


def read_cells(lang: str, name: str) -> list[Any]:
    return nbformat.v4.reads((NOTEBOOKS / lang / f"{name}.ipynb").read_text("utf-8")).cells


def read_text(outputs: list[Any]) -> str:
    """Return the HTML of the outputs, with a placeholder for each picture."""
    return re.sub("<p><img .*?></p>", "[picture]", "".join(map(previews.render_preview, outputs)), flags=re.DOTALL)


def remove_folds(html: str) -> str:
    return re.sub("<details.*?</details>", "", html, flags=re.DOTALL)


@pytest.mark.parametrize("lang", LANGUAGES)
@pytest.mark.parametrize("name", PREVIEWED)
def test_preview_shows_headings_and_tasks_but_no_answers(lang: str, name: str) -> None:
    content = (NOTEBOOKS / lang / f"{name}.ipynb").read_bytes()
    assert len(content) < MAX_LESSON_BYTES
    assert not re.search(rb"application/vnd|data-hasim-card|<script|<style", content)  # Records and progress
    for cell in read_cells(lang, name):
        kind = cell.metadata.get("hasim", {}).get("kind")
        text = read_text(cell.get("outputs", []))
        assert remove_folds(cell.source).count("## ") == cell.source.count("## ")
        assert not re.search(r"(?m)^## .*\n\n\Z", remove_folds(cell.source)), "a whole section is folded"
        assert cell.source.count('<details class="hasim-') <= 1
        if kind in ("step", "question", "exercise"):
            assert remove_folds(text), cell.id
        if kind == "question":
            assert remove_folds(text).count("<p>") == 1 < text.count("<p>")
        if kind == "exercise" or f"{name}.ipynb" == PROJECT_FILE:
            assert "[root@" not in text


@pytest.mark.parametrize("lang", LANGUAGES)
@pytest.mark.parametrize("name", PREVIEWED)
def test_first_and_last_visible_results_have_a_picture(lang: str, name: str) -> None:
    results = []
    for cell in read_cells(lang, name):
        text = read_text(cell.get("outputs", []))
        if f"<b>{previews.TEXTS[lang]['result']}</b>" in text and cell.metadata["hasim"]["kind"] != "question":
            results.append(text)
    for text in results[:1] + results[-1:]:
        assert "[picture]" in text


@pytest.mark.parametrize("lang", LANGUAGES)
@pytest.mark.parametrize("name", ["23-exam", "25-short-test"])
def test_exams_have_no_preview(lang: str, name: str) -> None:
    assert not any(cell.get("outputs") for cell in read_cells(lang, name))


def test_learner_copy_has_no_preview(tmp_path: Path) -> None:
    copy_lessons(tmp_path)
    assert PREVIEW_KEY not in (tmp_path / "en" / "01-failover.ipynb").read_text("utf-8")


@pytest.mark.slow
@pytest.mark.parametrize("lang", ["en", pytest.param("ja", marks=pytest.mark.exhaustive)])
@pytest.mark.parametrize("name", PREVIEWED)
def test_preview_is_up_to_date(lang: str, name: str, lessons: LessonRunner, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(previews, "_read_plot", lambda _: previews.Plot("", "", 1))  # Most figures are left empty.
    file = f"{name}.ipynb"
    current = previews.build_previews(lessons.run(lang, file), lang, is_graded=file == PROJECT_FILE)
    for cell in read_cells(lang, name):
        if cell.cell_type == "code":
            assert read_text(cell.outputs) == read_text(current[cell.id]), f"run python -m docs.lessons {name[:2]}"
