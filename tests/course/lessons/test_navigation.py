"""Tests for the course index, the links between lessons, and the learner's progress."""

import json
import os
import re
from ast import literal_eval
from dataclasses import replace
from pathlib import Path

import nbformat
import pytest

from hasim.course import load_exercises
from hasim.course.authoring.notebook import PREVIEW_NOTE
from hasim.course.learner.record import RECORD_SUFFIX, NotebookRecord
from hasim.course.lessons.compiled import LESSONS, Lesson, get_lesson
from hasim.course.lessons.navigation import format_index, format_title
from hasim.course.lessons.notebooks import find_lessons_folder
from hasim.course.lessons.progress import list_cards
from hasim.lab import show_progress, start_lesson
from tests.support.lesson_runner import NOTEBOOKS

EDITIONS = pytest.mark.parametrize("edition", ["en", "ja", "en-pcs", "ja-pcs"])
EACH_LESSON = pytest.mark.parametrize("lesson", LESSONS, ids=lambda lesson: lesson.name)
LINK = re.compile(r"\]\(([^)]+)\.ipynb\)")
OBJECTIVES = {"en": "In this lesson, you will learn how to:", "ja": "このレッスンでは、次のことを学びます。"}


def read_cells(edition: str, name: str, kind: str) -> list[str]:
    notebook = nbformat.reads((NOTEBOOKS / edition / f"{name}.ipynb").read_text(encoding="utf-8"), 4)
    return [cell.source for cell in notebook.cells if cell.cell_type == kind]


def finish(*numbers: int) -> list[str]:
    return [key for number in numbers for key in list_cards(get_lesson(number)).values()]


@pytest.mark.slow
@EDITIONS
def test_index_lists_all_notebooks_and_links_are_valid(edition: str) -> None:
    names = {path.stem for path in (NOTEBOOKS / edition).glob("*.ipynb")}
    links = {name: set(LINK.findall("\n".join(read_cells(edition, name, "markdown")))) for name in names}
    index = nbformat.reads((NOTEBOOKS / edition / "00-index.ipynb").read_text(encoding="utf-8"), 4)
    (table,) = (output.data["text/html"] for cell in index.cells for output in cell.get("outputs", ()))
    links["00-index"].update(re.findall(r'href="([^"]+)\.ipynb"', table))
    assert links["00-index"] == names - {"00-index"}
    assert set().union(*links.values()) == names


@pytest.mark.parametrize(
    ("edition", "options"), [("en", ""), ("ja", " --lang ja"), ("ja-pcs", " --lang ja --tools pcs")]
)
def test_notebook_with_code_says_below_its_title_how_to_run_it(edition: str, options: str) -> None:
    for path in (NOTEBOOKS / edition).glob("*.ipynb"):
        cells = json.loads(path.read_bytes())["cells"]
        line = cells[0]["source"][2]
        is_noted = bool(PREVIEW_NOTE.match(line)) and f"<code>hasim lab {path.stem}{options}</code>" in line
        assert is_noted == any(cell["cell_type"] == "code" for cell in cells), path


@pytest.mark.parametrize("lang", OBJECTIVES)
@EACH_LESSON
def test_lesson_opens_with_its_title_and_objectives(lesson: Lesson, lang: str) -> None:
    first = read_cells(lang, lesson.name, "markdown")[0]
    assert first.startswith(f"# {format_title(lesson, lang)}\n")
    assert re.search(rf"{OBJECTIVES[lang]}\s+[*-] ", first)


@EACH_LESSON
def test_lesson_has_setup_visualization_and_exercises(lesson: Lesson) -> None:
    cells = read_cells("en", lesson.name, "code")
    code = "\n".join(cells)
    assert len(cells[0].splitlines()) == 1
    assert (f"start_lesson({lesson.number})" in cells[0]) == bool(lesson.setups)
    has_comparison = any("**What if?**" in text for text in read_cells("en", lesson.name, "markdown"))
    has_python_view = re.search(r"\.(plot\b|(downtime|failcounts|scores|events|placement)\()", code)
    has_prediction = lesson.is_core and "%%predict" in code  # A result has a figure.
    has_acceptance_test = "board=board" in cells[-1]
    assert has_comparison or has_python_view or has_prediction or has_acceptance_test
    expected = {name for name in load_exercises() if name.partition("/")[0] in lesson.topics}
    assert expected or lesson.incidents
    assert lesson.incidents == re.findall(r'\bincident\("([^"]+)"', code)
    if 6 <= lesson.number <= 9:
        assert cells[-1].startswith("incident(")
    assert expected <= set(re.findall(r'exercise\("([^"]+)"', code))


def test_next_lesson_link_follows_core_path() -> None:
    path = ["01-failover"]
    while "Next on the core path" in (last := read_cells("en", path[-1], "markdown")[-1]):
        path.append(LINK.findall(last)[0])
    assert [int(name[:2]) for name in path] == list(range(1, 12))
    assert LINK.findall(last)[0] == "12-clones"


def test_prerequisites_are_ordered_and_core_is_self_contained() -> None:
    for lesson in LESSONS[1:]:
        assert lesson.prerequisite is not None
        assert lesson.prerequisite < lesson.number
        assert get_lesson(lesson.prerequisite).is_core or not lesson.is_core


@pytest.mark.parametrize(
    ("done_keys", "expected"),
    [
        pytest.param([], 1, id="new learner"),
        pytest.param(finish(1)[:-1], 1, id="last exercise remains"),
        pytest.param(finish(1)[1:], 2, id="skipped card"),
        pytest.param(finish(1)[:-1] + finish(2, 3), 4, id="earlier lesson unfinished"),
        pytest.param(finish(1, 19), 2, id="core path first"),
        pytest.param(finish(*range(1, 12)), 12, id="core path complete"),
        pytest.param(finish(30)[:1], 30, id="workshop"),
    ],
)
def test_continue_button(done_keys: list[str], expected: int) -> None:
    button, _ = format_index(LESSONS, "en", done_keys).split("\n\n")
    assert LINK.findall(button) == [get_lesson(expected).name]


def test_complete_course_has_no_continue_button() -> None:
    text = format_index(LESSONS, "en", finish(*(lesson.number for lesson in LESSONS)))
    assert (text.count("✔"), "Continue" in text) == (len(LESSONS), False)


def test_index_reads_all_records_and_continues_with_the_latest(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    for time, number in enumerate([7, 1, 4]):
        answers = dict.fromkeys([f"{finish(number)[0]}-removed", *finish(number)[:2]], True)
        path = tmp_path / f"renamed-{number}{RECORD_SUFFIX}"
        path.write_text(json.dumps(NotebookRecord(answers=answers).to_json()), encoding="utf-8")
        os.utime(path, (time, time))
    (tmp_path / f"08-fencing{RECORD_SUFFIX}").write_text("{damaged", encoding="utf-8")
    monkeypatch.setenv("HASIM_AUTOSAVE", str(tmp_path))
    show_progress(lang="en")
    text = literal_eval(capsys.readouterr().out)["text/plain"]
    assert text.count("**2 of ") == 3
    assert LINK.findall(text)[0] == get_lesson(4).name


@pytest.mark.parametrize(
    ("edition", "url"), [("en", "my%20%28work%29.ipynb"), ("ja-pcs", "../ja-pcs/my%20%28work%29.ipynb")]
)
def test_index_links_to_the_work_under_any_name_and_in_any_edition(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], edition: str, url: str
) -> None:
    for folder in {"en", edition}:
        (tmp_path / folder).mkdir()
    blank = (find_lessons_folder() / edition / "07-quorum.ipynb").read_bytes()
    notebook = json.loads(blank)
    notebook["metadata"]["hasim_record"] = NotebookRecord(answers=dict.fromkeys(finish(7)[:2], True)).to_json()
    (tmp_path / edition / "07-quorum.ipynb").write_bytes(blank)
    (tmp_path / edition / "my (work).ipynb").write_text(json.dumps(notebook), encoding="utf-8")
    monkeypatch.chdir(tmp_path / "en")
    monkeypatch.setenv("HASIM_AUTOSAVE", "on")
    show_progress(lang="en")
    button, *rows = literal_eval(capsys.readouterr().out)["text/plain"].splitlines()
    (row,) = (row for row in rows if "2 of " in row)
    assert f"]({url})" in button
    assert f"]({url})" in row


@pytest.mark.parametrize(
    ("edition", "name", "answers", "url"),
    [
        ("en", "07-quorum", ["predict:07-quorum:split"], "07-quorum"),
        ("en", "23-exam", ["number"], "23-exam"),
        ("ja-pcs", "23-exam", ["number"], "../ja-pcs/23-exam"),
        ("en", "25-short-test", ["number"], "01-failover"),
        ("en", "02-status-and-logs", finish(2), "03-cluster-setup"),
    ],
)
def test_index_continues_the_last_work_even_without_a_finished_card(
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
    edition: str,
    name: str,
    answers: list[str],
    url: str,
) -> None:
    for folder in {"en", edition}:
        (tmp_path / folder / ".hasim").mkdir(parents=True)
    for time, (stem, keys) in enumerate([("01-failover", finish(1)[:1]), (name, answers)], 1):
        record = NotebookRecord(answers=dict.fromkeys(keys, True), changed_at=time).to_json()
        notebook = json.loads((find_lessons_folder() / edition / f"{stem}.ipynb").read_bytes())
        notebook["metadata"]["hasim_record"] = record
        (tmp_path / edition / f"{stem}.ipynb").write_text(json.dumps(notebook), encoding="utf-8")
        journal = tmp_path / edition / ".hasim" / f"{stem}.kernel{RECORD_SUFFIX}"
        journal.write_text(json.dumps(record), encoding="utf-8")
        os.utime(journal, (time, time))
    monkeypatch.chdir(tmp_path / "en")
    monkeypatch.setenv("HASIM_AUTOSAVE", "on")
    show_progress(lang="en")
    assert LINK.findall(literal_eval(capsys.readouterr().out)["text/plain"])[0] == url


def test_start_lesson_rejects_invalid_number() -> None:
    with pytest.raises(ValueError, match="Give a number from 1 to"):
        start_lesson(0)


def test_start_lesson_rejects_lesson_without_cluster(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("hasim.lab.lesson.course.read_lesson", lambda *_: replace(get_lesson(1), setups={}))
    with pytest.raises(ValueError, match="Lesson week3 has no initial cluster"):
        start_lesson("week3", lang="en", tools="crm")
