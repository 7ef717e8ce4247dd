"""Tests for lecture scenes, hidden results, and keyboard shortcuts."""

import re
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from hasim.core.errors import SessionError
from hasim.i18n import LANGUAGES, translate
from hasim.lab import Board
from hasim.lab.dock import DOCK
from hasim.lab.model.lecture import parse_scenes
from hasim.lab.panels.registry import PANEL_CLASSES
from hasim.lab.panels.shortcuts import DIGITS, HANDLED_KEYS, PANEL_KEYS, SHORTCUTS
from hasim.session import Session
from tests.lab.board_inspection import get_items, get_widget_states

pytestmark = pytest.mark.slow

KILL = "kill -9 $(cat /var/run/httpd/httpd.pid)"
SCRIPT: list[dict[str, Any]] = [
    {"note": {"en": "Here is a web server.", "ja": "これが Web サーバです。"}},
    {"note": {"en": "It dies.", "ja": "落ちます。"}, "hide": True, "at": "node1", "run": KILL},
    {"settle": True},
    {"note": "node1 loses power.", "fault": "power-off", "node": "node1"},
    {"settle": True},
]


@pytest.fixture
def board(start: Session) -> Board:
    return Board(start.fork(""), script=SCRIPT)


def test_next_and_previous_scene_apply_and_revert_inputs(board: Board) -> None:
    assert [len(scene.inputs) for scene in board.controller.lecture.scenes] == [0, 2, 2]
    board.controller.lecture.next_scene()
    assert "Here is a web server." in board.view._note.value
    assert board.session.history == ()
    board.controller.lecture.next_scene()
    assert "It dies." in board.view._note.value
    assert board.controller.lecture.position == 2
    board.controller.lecture.next_scene()
    assert board.session.running()["httpd"] == ["node2"]
    after = board.session.world
    board.controller.lecture.next_scene()
    assert board.controller.outcome.lines == [translate("lecture.end", "en")]
    assert board.session.world is after
    board.controller.lecture.previous_scene()
    assert len(board.session.history) == 2
    assert board.controller.lecture.position == 2
    board.controller.lecture.next_scene()
    assert board.session.world == after


@pytest.mark.parametrize("has_detour", [False, True])
def test_back_restores_caption_and_log(board: Board, has_detour: bool) -> None:
    lecture, view = board.controller.lecture, board.view
    for _ in range(3):
        lecture.advance()
    caption, log = view.cluster_widget.view_data["summary"], view._log.value
    assert "httpd failed" in caption
    if has_detour:
        board.standby("node1")
    else:
        lecture.advance()
    lecture.previous_scene()
    assert (view.cluster_widget.view_data["summary"], view._log.value) == (caption, log)
    assert view.cluster_widget.view_data["skip_animation"]


def test_undo_reverts_whole_scene_and_updates_position(board: Board) -> None:
    for _ in range(3):
        board.controller.lecture.next_scene()
    board.undo()
    assert board.controller.lecture.position == 2
    assert len(board.session.history) == 2
    board.controller.seek(0)
    assert board.controller.lecture.position == 1


def test_page_down_advances_reveals_and_returns_to_script(board: Board) -> None:
    """Presentation remotes typically send only Page Up and Page Down."""

    def press() -> tuple[int, bool, bool]:
        board.view._handle_input({"key": "PageDown"})
        return board.controller.lecture.position, board.hidden, board.controller.lecture.is_off_script

    assert press() == (1, False, False)
    assert press() == (2, True, False)
    assert press() == (2, False, False)
    then = board.session.world
    board.standby("node1")
    board.kill("httpd", "node2")
    assert board.controller.lecture.is_off_script
    assert not board.view._note.value
    assert press() == (2, False, False)
    assert board.session.world is then
    assert press() == (3, False, False)


DETOURS: dict[str, Callable[[Board], object]] = {
    "action": lambda board: board.standby("node1"),
    "threshold": lambda board: board.controller.adopt(board.session.what_if(migration_threshold=1).alternative),
    "nodes": lambda board: board.controller.adopt(board.session.what_if(node_count=3).alternative),
    "open": lambda board: board.open(Session("bare")),
}


@pytest.mark.parametrize("position", [1, 2])
@pytest.mark.parametrize("detour", DETOURS)
def test_detour_hides_note_until_scene_is_restored(board: Board, detour: str, position: int) -> None:
    lecture = board.controller.lecture
    for _ in range(position):
        lecture.next_scene()
    board.hidden = False
    note, world = board.view._note.value, board.session.world
    DETOURS[detour](board)
    assert (lecture.position, lecture.note) == (position, {})
    lecture.advance()
    assert board.view._note.value == note
    assert board.session.world is world
    lecture.advance()
    assert (lecture.position, lecture.is_off_script) == (position + 1, False)


@pytest.mark.parametrize("move", ["resume", "next_scene", "previous_scene"])
def test_what_if_changes_do_not_outlive_the_scene(board: Board, move: str) -> None:
    board.controller.lecture.next_scene()
    panel = board.view.panels.open("what_if")
    panel.slider.value = "1"
    assert panel.model.changes
    getattr(board.controller.lecture, move)()
    assert not board.view.panels.open("what_if").model.changes


def test_each_command_is_followed_by_its_own_output(start: Session) -> None:
    board = Board(start.fork(), autosave=False)
    lines = ["echo one | tr a-z A-Z", "true", "echo two | tr a-z A-Z"]
    rows = [{"at": "node1", "run": line} for line in lines]
    board.controller.lecture.load([{"note": "Three commands", "hide": True}, *rows])
    board.controller.lecture.advance()
    assert re.findall("one|ONE|true|two|TWO", board.view._log.value) == ["one", "true", "two"]
    board.controller.lecture.advance()
    assert re.findall("one|ONE|true|two|TWO", board.view._log.value) == ["one", "ONE", "true", "two", "TWO"]


def test_page_up_without_script_keeps_history(start: Session) -> None:
    board = Board(start.fork(""))
    board.standby("node1")
    board.view._handle_input({"key": "PageUp"})
    assert (board.session.running()["httpd"], board.controller.outcome.error) == (["node2"], "")


def test_previous_scene_first_reverts_off_script_steps(board: Board) -> None:
    board.controller.lecture.next_scene()
    board.controller.lecture.next_scene()
    board.hidden = False
    then = board.session.world
    board.standby("node1")
    board.controller.lecture.previous_scene()
    assert board.session.world is then
    board.controller.lecture.previous_scene()
    assert board.session.history == ()
    assert board.controller.lecture.position == 1


def test_redoing_step_clears_off_script_state(board: Board) -> None:
    for _ in range(3):
        board.controller.lecture.next_scene()
    board.controller.seek(len(board.session.history) - 1)
    assert (board.controller.lecture.position, board.controller.lecture.is_off_script) == (2, True)
    board.controller.seek(len(board.session.history) + 1)
    assert (board.controller.lecture.position, board.controller.lecture.is_off_script) == (3, False)


def test_bilingual_mode_shows_notes_and_captions_in_both_languages(board: Board) -> None:
    board.controller.lecture.next_scene()
    board.view._handle_input({"key": "b"})
    assert "Here is" in board.view._note.value
    assert "これが" in board.view._note.value
    board.controller.lecture.advance()
    board.controller.lecture.advance()
    assert "httpd failed" in board.view.cluster_widget.view_data["summary"]
    assert "故障" in board.view.cluster_widget.view_data["translation"]


def test_animation_marks_moved_resources_unless_hidden(board: Board) -> None:
    board.move("web", "node2", force=True)
    assert board.view.cluster_widget.view_data["moved"] == {"vip": "node1", "httpd": "node1"}
    board.hidden = True
    assert board.view.cluster_widget.view_data["moved"] == {}


def test_escape_closes_panel_then_leaves_large_mode(board: Board) -> None:
    board.large = True
    assert DOCK.get_state()["large"]
    board.view._handle_input({"key": "w"})
    assert board.controller.panel == "why"
    board.view._handle_input({"key": "Escape"})
    assert (board.large, board.controller.panel) == (True, "")
    board.view._handle_input({"key": "Escape"})
    assert not DOCK.get_state()["large"]


def test_hidden_result_does_not_leak_and_is_animated_on_reveal(board: Board) -> None:
    """No widget state contains the result, so it cannot be found by inspecting the DOM."""
    board.controller.lecture.next_scene()
    assert "httpd" in get_items(board)["node1"]
    board.view.panels.open("keys")
    before, seen = get_widget_states(board), board.view.cluster_widget.view_data
    board.controller.lecture.next_scene()
    assert board.hidden
    assert board.view.cluster_widget.view_data["question"] == translate("lecture.placeholder", board.lang)
    hidden_view = board.view.cluster_widget.view_data
    assert hidden_view["frames"] == [seen["frames"][-1] | {"events": []}]
    assert (hidden_view["summary"], hidden_view["translation"], hidden_view["moved"]) == ("", "", {})
    for key in PANEL_CLASSES:
        board.view.panels.open(key)
    board.view.panels.open("events")
    assert "results are hidden" in board.view.panels._pages["events"].children[0].value
    new_states = "\n".join(each for each in get_widget_states(board) - before if '"frames"' not in each)
    assert "It dies." in new_states
    for secret in ("httpd@", "fail", "monitor", "noticed", "isitors", "Full List of Resources"):
        assert secret not in new_states, secret
    board.view._lecture_bar._reveal.click()
    assert not board.hidden
    assert "fail count of httpd" in board.view.panels.open("events")._table.html
    shown = board.view.cluster_widget.view_data
    assert not shown["skip_animation"]
    assert "httpd was killed on node1" in shown["frames"][0]["text"]
    assert len(shown["frames"]) > 2


def test_hidden_result_disables_menus_and_commands_panel(board: Board, monkeypatch: pytest.MonkeyPatch) -> None:
    opened: list[str] = []
    monkeypatch.setattr(board.view._listener, "show_menu", lambda selection, *_: opened.append(selection))
    board.hidden = True
    board.view.open_menu("node:node1")
    assert opened == ["node:node1"]  # The state has not changed since it was last visible.
    board.move("httpd", "node2")
    board.view.open_menu("node:node1")
    assert opened == ["node:node1"]
    assert board.view.panels.open("commands") is None
    board.hidden = False
    board.view.open_menu("node:node2")
    assert opened == ["node:node1", "node:node2"]
    assert board.view.panels.open("commands").commands.lines


def test_failed_kill_is_reported_only_after_reveal(board: Board) -> None:
    board.hidden = True
    board.controller.call_from_widget(board.kill, "httpd", "node2")
    absent = translate("session.not_running_on", board.lang, resource="httpd", node="node2")
    assert translate("board.kill.command", board.lang, resource="httpd") in board.view._log.value
    assert absent not in "".join(get_widget_states(board))
    board.hidden = False
    assert absent in board.view._log.value


def test_toolbar_does_not_reveal_hidden_placement(board: Board) -> None:
    target = board.view.toolbar._move
    board.hidden = True
    board.standby("node1")
    assert target.description == "Move to node2"
    board.hidden = False
    assert target.description == "Move to node1"


@pytest.mark.parametrize("lang", LANGUAGES)
def test_notes_use_board_language(start: Session, lang: str) -> None:
    board = Board(start.fork(""), lang=lang, script=SCRIPT)
    board.controller.lecture.next_scene()
    assert {"en": "Here is", "ja": "これが"}[lang] in board.view._note.value


def test_session_file_without_notes_is_split_into_scenes(start: Session, tmp_path: Path) -> None:
    session = start.fork("")
    session.run("node1", "crm node standby node1")
    session.settle()
    session.wait(5)
    session.run("node1", "crm node online node1")
    path = tmp_path / "session.jsonl"
    session.save(str(path))
    board = Board(start.fork(""), script=str(path))
    assert [len(scene.inputs) for scene in board.controller.lecture.scenes] == [3, 1]


def test_invalid_script_file_is_rejected(board: Board) -> None:
    head = '{"hasim": 1, "scenario": "tutorial"}\n'
    for text, why in (
        ("nonsense", "not JSON"),
        ('{"hasim": 1, "scenario": "bare"}\n', "scenario"),
        (head + '{"note": 3, "settle": true}\n', "note"),
    ):
        with pytest.raises(SessionError, match=why):
            board.controller.lecture.loads(text)


def test_failing_scene_shows_error(board: Board, monkeypatch: pytest.MonkeyPatch) -> None:
    def broken(data: object) -> None:
        raise RuntimeError("injected error")

    board.controller.lecture.next_scene()
    monkeypatch.setattr(board.session, "apply", broken)
    board.controller.lecture.next_scene()
    assert "injected error" in board.view._log.value


def test_invalid_script_error_includes_line_number() -> None:
    with pytest.raises(SessionError, match=r"2: .*node7"):
        parse_scenes([{"settle": True}, {"at": "node7", "run": "true"}], ("node1", "node2"))


def test_large_mode_toggles_css_class(board: Board) -> None:
    board.large = True
    assert "hasim-large" in board.view.widget._dom_classes
    board.large = False
    assert "hasim-large" not in board.view.widget._dom_classes


def test_shortcut_keys_are_unique(board: Board) -> None:
    assert len(HANDLED_KEYS) == len(set(HANDLED_KEYS))
    assert set(PANEL_KEYS.values()) <= set(PANEL_CLASSES)
    assert all(len(each.keys) for each in SHORTCUTS)


@pytest.mark.parametrize("lang", LANGUAGES)
def test_every_key_works_and_is_listed(start: Session, lang: str) -> None:
    board = Board(start.fork(""), lang=lang, script=SCRIPT)
    listed = board.view.panels.open("keys").widget.value
    for key in HANDLED_KEYS:
        if key in ("l", "x"):
            continue  # These keys need an event loop.
        assert key in DIGITS or f">{key}<" in listed or f"{key} " in listed or f" {key}" in listed
        board.view._handle_input({"key": key})
        assert board.controller.outcome.error == "", key


def test_shortcuts_trigger_board_actions(board: Board) -> None:
    board.standby("node1")
    for key, done in (("u", 0), ("r", 2)):
        board.view._handle_input({"key": key})
        assert len(board.session.history) == done
    board.view._handle_input({"key": "t"})
    board.view._handle_input({"key": "?"})
    assert board.controller.panel == "keys"
    board.view._handle_input({"key": "Escape"})
    assert board.controller.panel == ""
    board.large = True
    board.view._handle_input({"key": "-"})
    assert not board.large
    board.view._handle_input({"key": "h"})
    assert board.hidden
