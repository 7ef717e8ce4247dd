"""Tests for the course index, the links between lessons, and the learner's progress."""

import json
import os
import re
from dataclasses import replace
from datetime import date
from pathlib import Path

import nbformat
import pytest

from hasim.course import load_exercises
from hasim.course.authoring.notebook import PREVIEW_NOTE
from hasim.course.learner.record import RECORD_SUFFIX, STEP_PREFIX, NotebookRecord
from hasim.course.learner.spaced_repetition import PracticeAttempt
from hasim.course.lessons.compiled import LESSONS, Lesson, get_lesson
from hasim.course.lessons.navigation import format_progress, format_title
from hasim.lab import exercise, show_progress, start_lesson
from tests.support.lesson_runner import NOTEBOOKS

EDITIONS = pytest.mark.parametrize("edition", ["en", "ja", "en-pcs", "ja-pcs"])
EACH_LESSON = pytest.mark.parametrize("lesson", LESSONS, ids=lambda lesson: lesson.name)
LINK = re.compile(r"\]\(([^)]+)\.ipynb\)")
OBJECTIVES = {"en": "In this lesson, you will learn how to:", "ja": "このレッスンでは、次のことを学びます。"}


def read_cells(edition: str, name: str, kind: str) -> list[str]:
    notebook = nbformat.reads((NOTEBOOKS / edition / f"{name}.ipynb").read_text(encoding="utf-8"), 4)
    return [cell.source for cell in notebook.cells if cell.cell_type == kind]


def solve(*topics: str) -> list[PracticeAttempt]:
    names = [name for name in load_exercises() if name.startswith(topics)]
    lessons = (lesson for lesson in LESSONS if any(f"{topic}/".startswith(topics) for topic in lesson.topics))
    names += [f"incidents/{name}" for lesson in lessons for name in lesson.incidents]
    return [PracticeAttempt(name, date(2026, 1, 1), True) for name in names]


@pytest.mark.slow
@EDITIONS
def test_index_lists_all_notebooks_and_links_are_valid(edition: str) -> None:
    names = {path.stem for path in (NOTEBOOKS / edition).glob("*.ipynb")}
    links = {name: set(LINK.findall("\n".join(read_cells(edition, name, "markdown")))) for name in names}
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


def test_progress_suggests_the_core_path_before_optional_lessons() -> None:
    text = format_progress(load_exercises(), solve("failover/", "remote/"), {}, "en")
    assert "1 of 11 core lessons and 1 of" in text
    assert LINK.findall(text) == ["01-failover", "19-remote", "02-status-and-logs"]
    core = solve(*(f"{topic}/" for lesson in LESSONS if lesson.is_core for topic in lesson.topics))
    assert LINK.findall(format_progress(load_exercises(), core, {}, "en"))[-1] == "12-clones"
    assert "Continue" not in format_progress(load_exercises(), solve(""), {}, "en")


def test_progress_shows_first_answers_to_quizzes() -> None:
    wrong = PracticeAttempt("failover/one-more", date(2026, 3, 2), False)
    solved = solve("failover/")
    assert "✔ | 1 (0 correct) |" in format_progress(load_exercises(), [wrong, *solved], {}, "en")
    assert "✔ | 1 (1 correct) |" in format_progress(load_exercises(), [*solved, wrong], {}, "en")


def test_an_unsolved_exercise_in_an_earlier_lesson_does_not_hold_the_learner_back() -> None:
    attempts = [*solve("failover/")[1:], *solve("screens/", "installation/")]
    assert LINK.findall(format_progress(load_exercises(), attempts, {}, "en"))[-1] == "04-resources-and-groups"


@pytest.mark.parametrize(("count", "expected"), [(1, "02-status-and-logs"), (11, "12-clones")])
def test_learner_who_has_done_the_steps_continues_with_the_next_lesson(count: int, expected: str) -> None:
    lessons, records = [lesson for lesson in LESSONS if lesson.is_core][:count], {}
    for lesson in lessons:
        steps = re.findall(r'your_turn\("(.*)"\)', "\n".join(read_cells("en", lesson.name, "code")))
        records[lesson.name] = NotebookRecord(answers={STEP_PREFIX + name: True for name in steps})
    text = format_progress(load_exercises(), [], records, "en")
    assert LINK.findall(text) == [*[lesson.name for lesson in lessons] * 2, expected]
    assert len(re.findall(r"\| (\d+) / \1 \| 0 / ", text)) == count
    assert "Quizzes" not in text


def test_progress_shows_predictions_and_recommends_the_latest_unfinished_lesson(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    answers = {"predict:a:1": {"correct": True}, "predict:b:2": {"correct": False}, "other": {"correct": True}}
    for time, name in enumerate(["07-quorum", "01-failover-0badcafe", "04-resources-and-groups"]):
        path = tmp_path / f"{name}{RECORD_SUFFIX}"
        path.write_text(json.dumps(NotebookRecord(answers=answers).to_json()), encoding="utf-8")
        os.utime(path, (time, time))
    (tmp_path / f"08-fencing{RECORD_SUFFIX}").write_text("{damaged", encoding="utf-8")
    monkeypatch.setenv("HASIM_AUTOSAVE", str(tmp_path))
    show_progress(lang="en")
    text = capsys.readouterr().out
    assert text.count("| 2 (1 correct) |") == 3
    assert LINK.findall(text) == ["01-failover", "04-resources-and-groups", "07-quorum", "04-resources-and-groups"]


@pytest.mark.slow
def test_progress_counts_only_solved_exercises(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    def read_progress() -> str:
        capsys.readouterr()
        show_progress(lang="en")
        return capsys.readouterr().out

    monkeypatch.setenv("HASIM_AUTOSAVE", str(tmp_path))
    assert "Start with [Lesson 1" in read_progress()
    panel = exercise("tuning/threshold", lang="en")
    panel.check()
    assert "(20-tuning.ipynb) | 0 / 3 |" in read_progress()
    panel.session.run("node1", "crm resource meta httpd set migration-threshold 2")
    assert panel.check().done
    assert "(20-tuning.ipynb) | 1 / 3 |" in read_progress()


def test_start_lesson_rejects_invalid_number() -> None:
    with pytest.raises(ValueError, match="Give a number from 1 to"):
        start_lesson(0)


def test_start_lesson_rejects_lesson_without_cluster(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("hasim.lab.lesson.course.read_lesson", lambda *_: replace(get_lesson(1), setups={}))
    with pytest.raises(ValueError, match="Lesson week3 has no initial cluster"):
        start_lesson("week3", lang="en", tools="crm")
