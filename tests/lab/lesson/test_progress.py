"""The count of finished cards, in every place that shows it."""

import json
import os
import re
from pathlib import Path
from typing import Any
from unittest.mock import patch

import pytest

from hasim.cli import main
from hasim.course import Question
from hasim.course.learner.record import METADATA_KEY
from hasim.course.lessons.compiled import GUIDED_NOTEBOOKS, Lesson, get_lesson
from hasim.course.lessons.progress import list_cards
from hasim.lab import show_progress
from hasim.lab.lesson.exercise_panel import ExercisePanel
from hasim.lab.lesson.step import StepPanel, _apply_input
from hasim.lab.magics.predict import PredictionPrompt
from hasim.lab.record import RECORD
from tests.support.lesson_kernel import LessonKernel, open_kernel, read_code_cells

PANELS: dict[str, Any] = {"your_turn(": StepPanel, "%%predict": PredictionPrompt}
PANELS |= dict.fromkeys(["exercise(", "incident(", "on_call("], ExercisePanel)
COUNT = re.compile(r"\b[1-9]\d* of \d+ done")


def find_cards(cells: dict[str, str]) -> list[str]:
    return [name for name, source in cells.items() if source.startswith(tuple(PANELS))]


def finish_card(lesson: LessonKernel, cell_id: str) -> str:
    """Answer or solve a card, and return its HTML."""
    kind = next(kind for start, kind in PANELS.items() if lesson.cells[cell_id].startswith(start))
    spy = patch.object(kind, "__init__", autospec=True, side_effect=kind.__init__)
    with patch.dict(os.environ, HASIM_PREDICT="off" if kind is ExercisePanel else "on"), spy as created:
        lesson.run(cell_id)
    panel = created.call_args.args[0]
    if kind is PredictionPrompt:
        panel.card.click(next(iter(panel.card.actions)))
    elif kind is StepPanel:
        for data in panel._solution:
            _apply_input(data, lesson.board.controller)
    elif isinstance(panel.exercise, Question):
        assert any(panel.select(choice) or panel.check() for choice in panel._choices)
    else:
        before = COUNT.findall(panel.card.html)
        assert not panel.check()
        assert COUNT.findall(panel.card.html) == before
        for data in panel._resolve_solution():
            panel.session.apply(data)
        assert panel.check()
    return str(panel.card.html)


@pytest.mark.parametrize("lesson", GUIDED_NOTEBOOKS, ids=lambda lesson: lesson.name)
def test_every_edition_has_the_counted_cards(lesson: Lesson) -> None:
    for edition in lesson.editions:
        assert find_cards(read_code_cells(str(edition), lesson.name)) == list(list_cards(lesson)) != []


@pytest.mark.exhaustive
@pytest.mark.slow
@pytest.mark.parametrize(("number", "solves_last"), [(1, True), (15, True), (30, False)])
def test_half_finished_notebook_has_the_same_progress_everywhere(
    number: int, solves_last: bool, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.chdir(tmp_path)
    name = get_lesson(number).name
    cells = read_code_cells("en", name)
    cards = find_cards(cells)
    finished = cards[: len(cards) // 2] + cards[-1:] * solves_last
    with open_kernel(cells, autosave=tmp_path / "autosave") as lesson:
        lesson.run("start")
        places = {"lesson": [finish_card(lesson, card) for card in finished][-1]}
        with patch("hasim.lab.lesson.course_index.display_markdown") as display:
            show_progress(lang="en")
        places["index"] = display.call_args.args[0]
        record = RECORD._record.to_json()
    Path("class").mkdir()
    for learner, metadata in {"ann": {METADATA_KEY: record}, "absent": {}}.items():
        Path(f"class/{learner}.ipynb").write_text(json.dumps({"cells": [], "metadata": metadata}), "utf-8")
    capsys.readouterr()
    main(["class", "class"])
    places["hasim class"] = capsys.readouterr().out
    main(["grade", "class", "-o", "grades.csv"])
    for file in ["grades.html", "grades-feedback/ann.html"] + ["grades.csv"] * (not solves_last):
        places[file] = Path(file).read_text("utf-8")
    expected = f"{len(finished)} of {len(cards)} done"
    assert {place: COUNT.findall(text) for place, text in places.items()} == {place: [expected] for place in places}
    assert not COUNT.search(Path("grades-feedback/absent.html").read_text("utf-8"))
