"""Tests of the merge of a learner's notebook with a newer version of its lesson."""

import json
from copy import deepcopy
from random import Random

import nbformat
import pytest

from hasim.course.learner.record import MIME_TYPE, NotebookRecord
from hasim.course.lessons.notebooks import find_lessons_folder
from hasim.course.lessons.registry import get_table
from hasim.course.lessons.updates import NOTE_KEY, Cell, Notebook, merge_lesson

OUTPUT = {"output_type": "stream", "name": "stdout", "text": "done"}


@pytest.fixture
def lesson() -> Notebook:
    return dict(json.loads((find_lessons_folder() / "en" / "01-failover.ipynb").read_bytes()))


@pytest.fixture
def saved(lesson: Notebook) -> Notebook:
    """A copy of the lesson in which every code cell has run."""
    notebook = deepcopy(merge_lesson(lesson, lesson, {}).notebook)
    for cell in notebook["cells"]:
        if cell["cell_type"] == "code":
            cell["outputs"] = [OUTPUT]
    return notebook


def find_cell(notebook: Notebook, cell_id: str) -> Cell:
    return next(cell for cell in notebook["cells"] if cell["id"] == cell_id)


def list_sources(notebook: Notebook, prefix: str = "") -> list[str]:
    sources = ("".join(cell["source"]) for cell in notebook["cells"])
    return [source for source in sources if source.startswith(prefix)]


def edit_at_random(notebook: Notebook, author: str, random: Random) -> None:
    cells = notebook["cells"]
    for number in range(6):
        name = f"{author}-{number}"
        del cells[random.randrange(len(cells))]
        random.choice(cells)["source"] = f"{name} edited"
        added = {"id": name, "cell_type": "markdown", "metadata": {}, "source": f"{name} added"}
        cells.insert(random.randrange(len(cells)), added)


@pytest.mark.parametrize("seed", range(20))
def test_merge_has_the_changes_of_both_sides(lesson: Notebook, saved: Notebook, seed: int) -> None:
    random = Random(seed)
    edit_at_random(saved, "learner", random)
    edit_at_random(lesson, "instructor", random)
    merged = merge_lesson(saved, lesson, {}).notebook
    nbformat.validate(merged)
    assert list_sources(merged, "learner") == list_sources(saved, "learner")
    assert list_sources(merged, "instructor") == list_sources(lesson, "instructor")
    untouched = [cell for cell in saved["cells"] if "".join(cell["source"]) in list_sources(lesson)]
    assert [cell for cell in merged["cells"] if isinstance(cell["source"], list)] == untouched
    assert merge_lesson(merged, lesson, {}).notebook == merged


@pytest.mark.parametrize(("change", "asked"), [({"text": "Reworded"}, []), ({"goals": [{"served": {}}]}, ["kill-2"])])
def test_task_is_asked_again_only_if_its_meaning_changed(
    lesson: Notebook, saved: Notebook, change: dict[str, object], asked: list[str]
) -> None:
    cells = merge_lesson(saved, lesson, {"failover/kill": {**get_table("failover/kill"), **change}}).notebook["cells"]
    assert [cell["id"] for cell in cells if cell.get("outputs") == []] == asked
    assert [cell["id"] for cell in cells if NOTE_KEY in cell["metadata"]] == asked


def test_passed_task_is_not_asked_again_if_its_goals_change(lesson: Notebook, saved: Notebook) -> None:
    saved["metadata"]["hasim_record"] = NotebookRecord(answers={"done:01-failover:kill-2": True}).to_json()
    changed = {"failover/kill": {**get_table("failover/kill"), "goals": [{"served": {}}]}}
    assert merge_lesson(saved, lesson, changed).notebook["cells"] == saved["cells"]


@pytest.mark.parametrize("change", [{"source": "exercise('other')"}, {"id": "other"}])
def test_attempt_in_an_output_survives_its_cell(lesson: Notebook, saved: Notebook, change: dict[str, str]) -> None:
    record = NotebookRecord(attempts={"failover/bring-back": "passed"})
    find_cell(saved, "exercise-bring-back")["outputs"] = [{"data": {MIME_TYPE: record.to_json()}}]
    find_cell(lesson, "exercise-bring-back").update(change)
    assert NotebookRecord.from_notebook(merge_lesson(saved, lesson, {}).notebook) == record


def test_change_that_git_has_merged_is_no_conflict(lesson: Notebook, saved: Notebook) -> None:
    for notebook in (lesson, saved):
        find_cell(notebook, "about-title")["source"] = "Corrected"
    assert list_sources(merge_lesson(saved, lesson, {}).notebook) == list_sources(lesson)


def test_change_that_git_has_merged_under_the_old_id_is_no_conflict(lesson: Notebook, saved: Notebook) -> None:
    """``git merge -Xours`` keeps the ID of a cell that has run, because that line is next to the execution count."""
    corrected = "%%predict where vip\n%%on node1\npkill -9 httpd"
    find_cell(saved, "kill-3")["source"] = corrected
    find_cell(lesson, "kill-3").update(id="run-f7f8de8a", source=corrected)
    cells = merge_lesson(saved, lesson, {}).notebook["cells"]
    assert [cell["id"] for cell in cells] == [cell["id"] for cell in lesson["cells"]]


def test_edit_that_equals_an_unchanged_cell_is_kept(lesson: Notebook, saved: Notebook) -> None:
    find_cell(saved, "kill-3")["source"] = find_cell(saved, "kill-node2-3")["source"]
    find_cell(lesson, "kill-3")["source"] = "corrected"
    cells = merge_lesson(saved, lesson, {}).notebook["cells"]
    assert [cell["metadata"].get(NOTE_KEY) for cell in cells].count("edited") == 1


def test_edit_before_the_first_merge_is_kept(lesson: Notebook) -> None:
    saved = deepcopy(lesson)
    find_cell(saved, "kill-1")["source"] = "mine"
    assert merge_lesson(saved, lesson, {}).notebook["cells"] == saved["cells"]


def test_exam_number_is_kept_without_a_merge_base() -> None:
    text = (find_lessons_folder() / "en" / "23-exam.ipynb").read_text(encoding="utf-8")
    saved = json.loads(text.replace("NUMBER = 1", "NUMBER = 7"))
    del saved["metadata"]["hasim"]["version"]
    merge = merge_lesson(saved, json.loads(text), {})
    assert list_sources(merge.notebook, "from hasim") == ["from hasim.lab import exercise; NUMBER = 7"]
    assert merge.replaced_sources == []


@pytest.mark.parametrize("is_trusted", [False, True])
def test_outputs_keep_their_trust(lesson: Notebook, saved: Notebook, is_trusted: bool) -> None:
    for cell in saved["cells"]:
        cell["metadata"]["trusted"] = is_trusted
    for cell in lesson["cells"]:
        cell["metadata"]["trusted"] = not is_trusted
    find_cell(saved, "kill-1").update(source="mine", outputs=[{"data": {MIME_TYPE: {}}}])
    find_cell(lesson, "kill-1")["source"] = "corrected"
    cells = merge_lesson(saved, lesson, {}).notebook["cells"]
    assert {cell["metadata"].get("trusted") for cell in cells if cell.get("outputs")} == {is_trusted}


def test_new_cell_cannot_declare_itself_trusted(lesson: Notebook, saved: Notebook) -> None:
    find_cell(lesson, "kill-1").update(id="new", metadata={"trusted": True})
    assert find_cell(merge_lesson(saved, lesson, {}).notebook, "new")["metadata"] == {}
