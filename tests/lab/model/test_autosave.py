"""Tests for autosaving and resuming sessions."""

import re
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from hasim.course.questions.predictions import Prediction, PredictionLog
from hasim.course.questions.question import ClusterQuestion
from hasim.i18n import LANGUAGES
from hasim.lab import Board, autosave_folder
from hasim.lab import notebook as output
from hasim.lab.model import autosave as autosave_module
from hasim.lab.model.autosave import Autosave, _autosaves_by_path, build_saved_state, choose_autosave_path
from hasim.lab.model.controller import BoardController
from hasim.session import Session


@pytest.fixture
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> str:
    monkeypatch.setattr(autosave_module, "_boards_per_cell", {})
    return str(tmp_path)


def create_board(folder: str, scenario: str = "bare", lang: str = "en") -> Board:
    """Create a Board as if in a new kernel."""
    autosave_module._boards_per_cell.clear()
    return Board(Session(scenario, lang=lang), autosave=folder)


def list_files(folder: str) -> list[str]:
    return sorted(path.name for path in Path(folder).iterdir())


def get_status_text(board: Board) -> str:
    if board.view._autosave_bar is None:
        return ""
    return str(board.view._autosave_bar._text.value)


def test_autosave_is_off_by_default_outside_notebook(folder: str) -> None:
    assert Board(Session("bare")).controller.autosave is None


@pytest.mark.slow
def test_each_input_is_saved_immediately(folder: str) -> None:
    board = create_board(folder)
    assert list_files(folder) == []
    board.session.run("node1", "hostname")
    (name,) = list_files(folder)
    assert Session.load(f"{folder}/{name}").dumps() == board.session.dumps()
    board.power("node1", False)
    assert Session.load(f"{folder}/{name}").dumps() == board.session.dumps()
    board.undo()
    assert Session.load(f"{folder}/{name}").dumps() == board.session.dumps()


@pytest.mark.slow
@pytest.mark.parametrize("lang", LANGUAGES)
def test_new_board_offers_to_resume(folder: str, lang: str) -> None:
    board = create_board(folder, lang=lang)
    board.session.wait(1)
    board.session.wait(2)
    board.undo()
    again = create_board(folder, lang=lang)
    assert again.session.history == ()
    assert {"en": "(2 steps)", "ja": "操作 2 件"}[lang] in get_status_text(again)
    assert again.view._autosave_bar is not None
    again.view._autosave_bar._resume()
    assert get_status_text(again) == ""
    assert (len(again.session.history), len(again.session.replay.redo_stack)) == (1, 1)
    assert again.session.dumps() == board.session.dumps()
    again.session.wait(3)
    (name,) = list_files(folder)
    assert Session.load(f"{folder}/{name}").dumps() == again.session.dumps()


@pytest.mark.slow
def test_resume_restores_all_branches(folder: str) -> None:
    board = create_board(folder)
    for seconds in (1, 2, 3):
        board.session.wait(seconds)
    board.controller.seek(1)
    board.controller.fork_branch("other")
    board.session.wait(9)
    board.controller.seek(1)
    board.controller.switch_branch("main")
    again = create_board(folder)
    assert again.view._autosave_bar is not None
    again.view._autosave_bar._resume()
    assert again.controller.branches.names == ("main", "other")
    for name in ("main", "other"):
        again.controller.switch_branch(name)
        board.controller.switch_branch(name)
        assert again.session.dumps() == board.session.dumps()
        assert [step.input for step in again.session.replay.redo_stack] == [
            step.input for step in board.session.replay.redo_stack
        ]
    again.session.wait(5)
    third = create_board(folder)
    assert third.controller.autosave is not None
    assert third.controller.autosave.resumable is not None
    assert third.controller.autosave.resumable.current_name == "other"


@pytest.mark.slow
def test_resume_restores_predictions(folder: str) -> None:
    board = create_board(folder, "tutorial")
    board.session.wait(1)
    prediction = Prediction(ClusterQuestion("where", "httpd"), "node2", 0.0)
    board.controller.prediction_log.add(prediction.grade(board.session))
    again = create_board(folder, "tutorial")
    assert again.view._autosave_bar is not None
    again.view._autosave_bar._resume()
    assert again.controller.prediction_log.graded == board.controller.prediction_log.graded != []
    again.open(Session("bare"))
    assert again.controller.prediction_log.graded == []


def test_invalid_saved_predictions_are_ignored() -> None:
    log = PredictionLog()
    log.load_json([1, [], ["where", "a"], ["where", "a", "", "n", "late"], ["where", "b", "", "n", 2], None])
    log.load_json([["where", "a", "", "n", 2, "n", 3], ["who", "c", "", "n", 2, "n", 3], [[], "d", "", "n", 2, "n", 3]])
    log.load_json("x")
    assert [each.prediction.question.resource for each in log.graded] == ["a"]


@pytest.mark.slow
def test_declining_resume_backs_up_previous_session(folder: str) -> None:
    board = create_board(folder)
    board.session.wait(1)
    again = create_board(folder)
    assert again.view._autosave_bar is not None
    again.view._autosave_bar._decline()
    again.session.wait(7)
    first, second = list_files(folder)
    assert "earlier-1" in second or "earlier-1" in first
    saved = {Path(folder, name).read_text(encoding="utf-8") for name in list_files(folder)}
    assert saved == {board.session.dumps(), again.session.dumps()}
    assert "earlier-1" in get_status_text(again)


@pytest.mark.slow
def test_ignoring_resume_offer_backs_up_previous_session(folder: str) -> None:
    board = create_board(folder)
    board.session.wait(1)
    again = create_board(folder)
    again.session.wait(2)
    assert {Path(folder, name).read_text(encoding="utf-8") for name in list_files(folder)} == {
        board.session.dumps(),
        again.session.dumps(),
    }


@pytest.mark.slow
def test_rerunning_same_inputs_creates_no_backup(folder: str) -> None:
    board = create_board(folder)
    for seconds in (1, 2):
        board.session.wait(seconds)
    again = create_board(folder)
    again.session.wait(1)
    assert again.controller.autosave is not None
    assert again.controller.autosave.resumable is not None
    again.session.wait(2)
    again.controller.refresh()
    assert get_status_text(again) == ""
    again.session.wait(3)
    (name,) = list_files(folder)
    assert Session.load(f"{folder}/{name}").dumps() == again.session.dumps()


@pytest.mark.slow
def test_session_with_different_setup_is_offered_and_backed_up(folder: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(autosave_module, "_identify_cell", lambda head: ("cell", "run"))
    board = create_board(folder)
    board.session.wait(1)
    other = create_board(folder, "two-servers")
    assert "different initial setup" in get_status_text(other)
    other.session.wait(2)
    other.controller.refresh()
    assert "earlier-1" in get_status_text(other)
    assert {Path(folder, name).read_text(encoding="utf-8") for name in list_files(folder)} == {
        board.session.dumps(),
        other.session.dumps(),
    }


@pytest.mark.slow
def test_resume_restores_nodes_of_different_setup(folder: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(autosave_module, "_identify_cell", lambda head: ("cell", "run"))
    board = create_board(folder)
    board.open(Session("two-servers", nodes=["a", "b", "c"]))
    board.power("b", False)
    again = create_board(folder)
    assert again.view._autosave_bar is not None
    again.view._autosave_bar._resume()
    assert again.session.nodes == ("a", "b", "c")
    assert again.session.history[0].input.to_json() == {"fault": "power-off", "node": "b"}
    again.power("b", True)
    assert again.controller.outcome.error == ""


def test_opening_session_backs_up_current_session(folder: str) -> None:
    board = create_board(folder)
    board.session.wait(1)
    before = board.session.dumps()
    other = Session("two-servers")
    other.wait(5)
    board.open(other)
    assert {Path(folder, name).read_text(encoding="utf-8") for name in list_files(folder)} == {before, other.dumps()}
    assert "earlier-1" in get_status_text(board)


@pytest.mark.slow
@pytest.mark.parametrize("damage", ["nonsense\n", '{"hasim": 1, "scenario": "bare"}\n{"wait": "x"\n{"wait": 1}\n'])
def test_unreadable_file_is_backed_up(folder: str, damage: str) -> None:
    board = create_board(folder)
    board.session.wait(1)
    (name,) = list_files(folder)
    Path(folder, name).write_text(damage, encoding="utf-8")
    again = create_board(folder)
    assert "could not be read" in get_status_text(again)
    again.session.wait(2)
    assert damage in {Path(folder, name).read_text(encoding="utf-8") for name in list_files(folder)}


@pytest.mark.slow
def test_file_with_invalid_inputs_is_backed_up(folder: str) -> None:
    board = create_board(folder)
    board.session.wait(1)
    (name,) = list_files(folder)
    text = '{"hasim": 1, "scenario": "bare", "lang": "en"}\n{"at": "nobody", "run": "ls"}\n'
    Path(folder, name).write_text(text, encoding="utf-8")
    again = create_board(folder)
    assert again.view._autosave_bar is not None
    again.view._autosave_bar._resume()
    assert "nobody" in get_status_text(again)
    assert again.session.history == ()
    again.session.wait(2)
    assert text in {Path(folder, name).read_text(encoding="utf-8") for name in list_files(folder)}


@pytest.mark.slow
def test_truncated_last_line_is_skipped_and_reported(folder: str) -> None:
    board = create_board(folder)
    board.session.wait(1)
    (name,) = list_files(folder)
    with Path(folder, name).open("a") as file:
        file.write('{"at": "node1", "ru')
    again = create_board(folder)
    assert again.view._autosave_bar is not None
    again.view._autosave_bar._resume()
    assert "stopped before it finished" in get_status_text(again)
    assert again.session.dumps() == board.session.dumps()


def test_notice_replaces_the_previous_one_and_ends_with_the_next_step(folder: str) -> None:
    board = create_board(folder)
    for _ in range(2):
        board.power("node1", False)
        board.open(Session("two-servers"))
    assert re.findall(r"earlier-\d", get_status_text(board)) == ["earlier-2"]
    board.power("node1", False)
    assert get_status_text(board) == ""


def test_unwritable_folder_disables_autosave_with_message(folder: str) -> None:
    board = create_board(f"{folder}/missing")
    board.power("node1", False)
    assert "Autosave is off" in get_status_text(board)
    assert len(board.session.history) == 2


@pytest.mark.slow
@settings(max_examples=25, deadline=None)
@given(st.lists(st.tuples(st.integers(0, 2), st.sampled_from(["run", "wait", "undo", "fork", "resume", "afresh"]))))
def test_concurrent_kernels_do_not_overwrite_each_other(steps: list[tuple[int, str]]) -> None:
    """For any interleaving of actions, each kernel's session is saved completely in some file."""
    with TemporaryDirectory() as folder:
        path = f"{folder}/notebook.cell.hasim.jsonl"
        kernels = [start_kernel(path) for _ in range(3)]
        for number, what in steps:
            controller, autosave = kernels[number]
            match what:
                case "run":
                    controller.session.run(f"node{number % 2 + 1}", "true")
                case "wait":
                    controller.session.wait(number + 1)
                case "undo":
                    controller.undo()
                case "fork":
                    controller.fork_branch(f"{number} {len(controller.branches.names)}")
                    autosave.watch_branches()
                case "resume":
                    autosave.resume(lambda done, of: None)
                    autosave.watch_branches()
                case "afresh":
                    autosave.decline_resume()
        for controller, autosave in kernels:
            now = build_saved_state(controller.branches, controller.session.replay.header)
            if autosave.resumable is None and now.current.done:
                assert autosave.error == ""
                assert now.dumps() in [each.read_text(encoding="utf-8") for each in Path(folder).iterdir()]


def start_kernel(path: str) -> tuple[BoardController, Autosave]:
    """Create a controller and its autosave as if in a separate kernel."""
    _autosaves_by_path.clear()
    controller = BoardController(Session("bare"), "en")
    return controller, Autosave(controller, path, PredictionLog())


@pytest.mark.parametrize("lang", LANGUAGES)
def test_file_conflict_with_other_kernel_is_reported(folder: str, lang: str) -> None:
    board = create_board(folder, lang=lang)
    _autosaves_by_path.clear()
    other = create_board(folder, lang=lang)
    board.session.wait(1)
    other.session.wait(2)
    other.controller.refresh()
    (name,) = {Path(str(other.controller.autosave and other.controller.autosave.journal.path)).name} - {
        list_files(folder)[0]
    }
    assert name.endswith(".other-1.hasim.jsonl")
    assert name in get_status_text(other)
    assert get_status_text(board) == ""


def test_resume_stops_at_invalid_step_and_reports_it(folder: str) -> None:
    """The steps before the invalid one are replayed, and the original file is preserved."""
    board = create_board(folder)
    for seconds in (1, 2, 3):
        board.session.wait(seconds)
    (name,) = list_files(folder)
    file = Path(folder, name)
    file.write_text(file.read_text(encoding="utf-8").replace('"wait": 2', '"wait": "two"'), encoding="utf-8")
    text = file.read_text(encoding="utf-8")
    again = create_board(folder)
    assert again.view._autosave_bar is not None
    again.view._autosave_bar._resume()
    assert [step.input.to_json() for step in again.session.history] == [{"wait": 1}]
    assert "up to step 1" in get_status_text(again)
    assert text in [Path(folder, each).read_text(encoding="utf-8") for each in list_files(folder)]


def test_diverging_replay_is_reported(folder: str) -> None:
    board = create_board(folder)
    board.session.wait(1)
    board.session.wait(2)
    (name,) = list_files(folder)
    file = Path(folder, name)
    first, second, third = file.read_text(encoding="utf-8").splitlines()
    file.write_text("\n".join([first, second, third.replace(third[-10:-2], "00000000"), ""]), encoding="utf-8")
    again = create_board(folder)
    assert again.view._autosave_bar is not None
    again.view._autosave_bar._resume()
    assert "Starting at step 2" in get_status_text(again)


def test_each_board_has_separate_file(folder: str) -> None:
    first = create_board(folder)
    second = Board(Session("bare"), autosave=folder)
    first.session.wait(1)
    second.session.wait(2)
    assert len(list_files(folder)) == 2


class Shell:
    """A stub of the IPython shell that provides the working directory and the current cell."""

    kernel = object()

    def __init__(self, cell: str | None, run: str, folder: str) -> None:
        self.starting_dir, self._cell, self._run = folder, cell, run
        self.user_ns: dict[str, Any] = {}

    def get_parent(self) -> dict[str, Any]:
        return {"metadata": {"cellId": self._cell} if self._cell else {}, "header": {"msg_id": self._run}}


HEAD = {"hasim": 1, "scenario": "bare"}


def get_autosave_path(
    monkeypatch: pytest.MonkeyPatch, folder: str, notebook: str, cell: str | None, run: str
) -> str | None:
    for module in (autosave_folder, output):
        monkeypatch.setattr(module, "get_ipython", lambda: Shell(cell, run, folder))
    monkeypatch.setenv("JPY_SESSION_NAME", notebook)
    return choose_autosave_path(None, HEAD)


def test_autosave_path_depends_on_notebook_and_cell(folder: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv("HASIM_AUTOSAVE", raising=False)
    first = get_autosave_path(monkeypatch, folder, "en/01-failover.ipynb", "a", "1")
    assert first is not None
    assert Path(first).parent == Path(folder) / ".hasim"
    assert Path(first).with_name(".gitignore").read_text(encoding="utf-8") == "*\n"
    assert Path(first).name.startswith("01-failover.")
    assert (
        get_autosave_path(monkeypatch, folder, "en/01-failover.ipynb", "a", "2") == first
    )  # The same cell is run again.
    others = [
        get_autosave_path(monkeypatch, folder, "en/01-failover.ipynb", "a", "2"),  # A second Board in the same cell.
        get_autosave_path(monkeypatch, folder, "en/01-failover.ipynb", "b", "3"),
        get_autosave_path(monkeypatch, folder, "en/02-quorum.ipynb", "a", "4"),
    ]
    assert len({first, *others}) == 4
    monkeypatch.setattr(autosave_module, "_boards_per_cell", {})  # Simulate a kernel restart.
    assert get_autosave_path(monkeypatch, folder, "en/01-failover.ipynb", "a", "9") == first


def test_notebook_does_not_take_over_the_file_of_a_missing_one(folder: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv("HASIM_AUTOSAVE", raising=False)
    other = Path(str(get_autosave_path(monkeypatch, folder, "hanako.ipynb", "a", "1")))
    other.touch()
    assert not Path(str(get_autosave_path(monkeypatch, folder, "taro.ipynb", "a", "2"))).exists()
    assert other.exists()


def test_same_named_notebooks_do_not_collide_in_shared_folder(folder: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("HASIM_AUTOSAVE", folder)
    paths = {get_autosave_path(monkeypatch, f"/somewhere/{lang}", f"{lang}/01.ipynb", "a", lang) for lang in LANGUAGES}
    assert len(paths) == 2
    assert {Path(str(path)).parent for path in paths} == {Path(folder)}


@pytest.mark.parametrize("setting", ["off", "0", "No"])
def test_environment_variable_disables_autosave(folder: str, monkeypatch: pytest.MonkeyPatch, setting: str) -> None:
    monkeypatch.setenv("HASIM_AUTOSAVE", setting)
    assert get_autosave_path(monkeypatch, folder, "a.ipynb", "a", "1") is None
    assert choose_autosave_path(False, HEAD) is None
    assert choose_autosave_path(True, HEAD) is not None


def test_autosave_is_off_by_default_in_voila(folder: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv("HASIM_AUTOSAVE", raising=False)
    monkeypatch.setenv("SERVER_SOFTWARE", "voila/0.5")
    assert get_autosave_path(monkeypatch, folder, "a.ipynb", "a", "1") is None
    monkeypatch.setenv("HASIM_AUTOSAVE", "on")
    assert get_autosave_path(monkeypatch, folder, "a.ipynb", "a", "1") is not None
