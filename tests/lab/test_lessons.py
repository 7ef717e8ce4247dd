"""Tests that the lessons are consistent across languages and run with both crmsh and pcs."""

import json
import re
from typing import Any

import pytest
from nbformat import NotebookNode

from hasim.course.lessons.notebooks import resolve_lesson_language
from hasim.course.lessons.previews import remove_previews
from hasim.course.questions.question import KINDS, is_correct
from hasim.i18n import LANGUAGES
from tests.support.lesson_runner import NOTEBOOKS, LessonRunner, get_cell_output
from tests.support.snapshots import Snapshots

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
    "17-watchdog": {"unplug": "db was down for 20.6 seconds", "frozen": "node2 was fenced"},
    "18-links": {
        "first": "node1 reports node1 and node2 as online",
        "second": "node1 and node2 each act as the DC of a partition",
        "power": "vip was down for 3.3 seconds",
    },
    "19-remote": {
        "wish": "app runs on web1",
        "web-dies": "app is still down, and will have been down for 964.2 seconds when it recovers",
        "web-back": "node1 reports node1 and node2 as online",
        "host-dies": "web1 was stopped or restarted",
    },
    "30-workshop": {
        "failure-3": "httpd runs on node2",
        "cut-link": "vip runs on node1 and node2",
        "cut-again": "node2 was fenced",
    },
}
"""The prediction results that the lesson texts rely on. Lessons not listed here have their own tests."""
LESSON_LANGUAGES = [lang for lang in LANGUAGES if resolve_lesson_language(lang) == lang]
FOLDERS = [f"{lang}{tools}" for lang in LESSON_LANGUAGES for tools in ("", "-pcs")]


def code(lang: str, lesson: str) -> list[tuple[str, str]]:
    return [(c["id"], "".join(c["source"])) for c in read(lang, lesson)["cells"] if c["cell_type"] == "code"]


def remove_plot_labels(cells: list[tuple[str, str]]) -> list[tuple[str, str]]:
    labels = re.compile(r"^(ax\.(set|legend)\(|import matplotlib_fontja).*\n", re.MULTILINE)
    return [(cell_id, labels.sub("", source).strip()) for cell_id, source in cells]


@pytest.mark.parametrize("lesson", LESSONS)
def test_each_language_has_the_same_code_except_for_plot_labels(lesson: str) -> None:
    for folder in FOLDERS:
        original = "en-pcs" if folder.endswith("-pcs") else "en"
        assert remove_plot_labels(code(folder, lesson)) == remove_plot_labels(code(original, lesson))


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
def test_lessons_are_shipped_without_outputs_except_previews(lesson: str, lang: str) -> None:
    cells = [cell for cell in remove_previews(read(lang, lesson))["cells"] if cell["cell_type"] == "code"]
    expected = ["progress"] if lesson == "00-index.ipynb" else []  # The table of lessons must show without a kernel.
    assert [cell["id"] for cell in cells if cell["outputs"] or cell["execution_count"]] == expected


def read_answers(notebook: NotebookNode) -> dict[str, str]:
    """Return the last output line of each prediction cell, by cell ID."""
    cells = [cell.id for cell in notebook.cells if cell.source.startswith("%%predict")]
    return {cell: get_cell_output(notebook, cell).splitlines()[-1] for cell in cells}


def format_transcript(notebook: NotebookNode) -> str:
    """Return the commands of a lesson and their output, without the answers to predictions."""
    answers = read_answers(notebook)
    text = ""
    for cell in notebook.cells:
        if cell.cell_type == "code" and "%%on " in cell.source:
            lines = get_cell_output(notebook, cell.id).splitlines()
            text += "\n".join([f"## {cell.id}", *(lines[:-1] if cell.id in answers else lines), "\n"])
    return text


SAMPLED_PCS_LESSONS = ("01", "03", "10")
SNAPSHOT_CASES = [
    pytest.param(
        lesson,
        edition,
        tools,
        id=f"{lesson}-{tools}",
        marks=() if tools == "crm" or lesson.startswith(SAMPLED_PCS_LESSONS) else pytest.mark.exhaustive,
    )
    for lesson in LESSONS
    for edition, tools in (("en", "crm"), ("ja-pcs", "pcs"))
]


@pytest.mark.slow
@pytest.mark.parametrize(("lesson", "edition", "tools"), SNAPSHOT_CASES)
def test_lesson_runs_and_matches_snapshot(
    lesson: str, edition: str, tools: str, lessons: LessonRunner, snapshots: Snapshots
) -> None:
    transcript = format_transcript(lessons.run(edition, lesson))
    snapshots.check(f"lessons-{tools}/{lesson.removesuffix('.ipynb')}", transcript)


@pytest.mark.slow
@pytest.mark.parametrize("lesson", STATED_RESULTS)
def test_predictions_match_text(lesson: str, lessons: LessonRunner) -> None:
    answers = read_answers(lessons.run("en", f"{lesson}.ipynb"))
    assert [] == [cell for cell, result in STATED_RESULTS[lesson].items() if not answers[cell].endswith(f"? {result}")]


@pytest.mark.slow
@pytest.mark.parametrize(
    "lesson", [pytest.param(name, marks=() if name.startswith("01") else pytest.mark.exhaustive) for name in LESSONS]
)
def test_lesson_runs_with_the_same_results_in_crm_and_pcs(lesson: str, lessons: LessonRunner) -> None:
    """All languages have the same code. The "ja" run also compares the plots with the tools after every step.

    The answers must be identical, except for the website's downtime. crmsh and pcs take slightly different times to
    apply a change, which shifts later monitors. The same choice must still be correct in both editions.
    """
    notebook = lessons.run("ja", lesson)
    crm, pcs = read_answers(notebook), read_answers(lessons.run("ja-pcs", lesson))
    for cell in notebook.cells:
        if cell.source.startswith("%%predict downtime\n") and crm[cell.id] != pcs[cell.id]:
            (crm_seconds,), (pcs_seconds,) = (re.findall(r"\d+(?:\.\d+)?", each.pop(cell.id)) for each in (crm, pcs))
            assert abs(float(crm_seconds) - float(pcs_seconds)) < 0.25
            for choice in KINDS["downtime"].labels:
                assert is_correct(choice, crm_seconds) == is_correct(choice, pcs_seconds)
    assert crm == pcs


@pytest.mark.parametrize(("lang", "label"), [("en", "On call"), ("ja", "オンコール")])
def test_index_links_to_a_page_that_starts_with_the_incidents(lang: str, label: str) -> None:
    text = "".join("".join(cell["source"]) for cell in read(lang, "00-index.ipynb")["cells"])
    (name,) = re.findall(rf"\[{label}\]\((.+?)\)", text)
    first = next(cell for cell in read(lang, name)["cells"] if cell["cell_type"] == "code")
    assert "".join(first["source"]).endswith("; on_call()")


def test_incident_library_does_not_withhold_the_end_of_its_lesson() -> None:
    """The page waits at the open card of any code cell other than an exercise."""
    (library,) = (cell for cell in read("en", "15-incidents.ipynb")["cells"] if cell["id"] == "library")
    assert library["metadata"] == {"hasim": {"kind": "exercise"}, "hasim_title": "On call"}
