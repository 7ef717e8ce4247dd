"""Tests for the What if panel and its model."""

import gc
import weakref
from collections.abc import Callable
from unittest.mock import patch

import pytest

from hasim import Cluster
from hasim.lab import Board
from hasim.lab.magics import predict
from hasim.lab.panels.what_if import ComparisonReply, WhatIfPanel
from hasim.replay.editing.alternative import AlternativeBuilder
from hasim.replay.sandbox import hide_history
from hasim.session import Session

pytestmark = pytest.mark.slow


def open_panel(board: Board) -> WhatIfPanel:
    panel: WhatIfPanel = board.view.panels.open("what_if")
    return panel


def request(panel: WhatIfPanel) -> ComparisonReply:
    return panel.create_reply({"width": 640, "height": 380, "dark": False, "version": panel.plot.version})


def finish(panel: WhatIfPanel) -> Session:
    """Do the pending work, and return the alternative."""
    while panel.model.is_pending:
        request(panel)
    assert panel.model.comparison, panel.model.error
    return panel.model.comparison.alternative


def choose(panel: WhatIfPanel, setting: str, label: str) -> None:
    panel.setting.value = setting
    panel.slider.value = label


@pytest.fixture
def panel(board: Board) -> WhatIfPanel:
    for _ in range(3):
        board.kill("httpd")
    return open_panel(board)


def test_prepared_failure_is_said_not_to_be_repeated() -> None:
    session = Session("tutorial")
    session.kill("httpd")
    panel = open_panel(Board(hide_history(session, len(session.history))))
    for label in ("3", "1"):
        panel.slider.value = label
        finish(panel)
        assert "are not repeated" in panel.explanation.value
        assert "Nothing has happened" not in panel.explanation.value


@pytest.mark.parametrize("tools", ["crm", "pcs"])
def test_looking_shows_the_command_and_changes_nothing(board: Board, tools: str) -> None:
    board.controller.tools = tools
    board.kill("httpd")
    saved, panel = board.session.dumps(), open_panel(board)
    assert (panel.slider.value, panel.adopt.disabled) == ("3", True)
    panel.slider.value = "1"
    finish(panel)
    assert "web runs on node2" in request(panel)["svg"]
    assert f"# {tools} " in panel.commands.value
    assert board.session.dumps() == saved


@pytest.mark.parametrize("fencing", ["off", "on"])
def test_one_click_enforces_the_quorum_that_an_added_node_needs(board: Board, fencing: str) -> None:
    board.session.partition(["node1"], ["node2"])
    panel = open_panel(board)
    choose(panel, "fencing", fencing)
    choose(panel, "node_count", "3")
    with patch("hasim.lab.panels.what_if.TIME_SLICE_SECONDS", 0):
        finish(panel)
    assert "ignore" in panel.unchanged.value
    assert panel.enforce_quorum.layout.display is None
    reason = panel.explanation.value
    panel.enforce_quorum.click()
    assert finish(panel).running()["httpd"] == ["node2"]
    assert panel.model.comparison
    assert "The added node does not help" in reason
    assert "does not help" not in panel.model.comparison.explanation
    assert panel.enforce_quorum.layout.display == "none"


def test_enforcing_quorum_is_not_offered_if_it_would_stop_the_service() -> None:
    session = Session("tutorial").what_if(node_count=3).alternative
    for node in ("node1", "node2"):
        session.power(node, on=False)
    comparison = session.what_if(node_count=4)
    assert "does not help" not in comparison.explanation
    assert not comparison.needs_quorum


def test_buttons_update_both_timelines(board: Board, panel: WhatIfPanel) -> None:
    panel.slider.value = "4"
    last = next(step for step in reversed(finish(panel).history) if step.input.call)
    board.kill("httpd")
    assert finish(panel).running()["httpd"] == ["node2"]
    assert any(step is last for step in finish(panel).history)  # Only the new action was repeated.
    board.undo()
    assert finish(panel).running()["httpd"] == ["node1"]


def test_changes_are_combined_kept_and_removed(board: Board, panel: WhatIfPanel) -> None:
    panel.slider.value, panel.resource.value = "1", "httpd"
    choose(panel, "node_count", "4")
    board.controller.dismiss()
    buttons = open_panel(board).changes.children
    assert [each.description for each in buttons] == ["Migration threshold (httpd): 3 → 1", "Number of nodes: 2 → 4"]
    assert finish(panel).running()["httpd"] == ["node4"]
    buttons[1].click()
    assert (panel.slider.value, finish(panel).running()["httpd"]) == ("2", [])
    assert "was not possible" in panel.explanation.value


def test_adopting_can_be_undone(board: Board, panel: WhatIfPanel) -> None:
    world = board.session.world
    choose(panel, "node_count", "3")
    finish(panel)
    panel.adopt.click()
    assert (len(board.session.nodes), board.controller.panel) == (3, "")
    assert not open_panel(board).model.changes
    board.undo()
    assert board.session.world is world
    assert len(finish(open_panel(board)).nodes) == 2


def test_first_value_stays_in_force_despite_a_later_command(board: Board) -> None:
    board.session.configure(migration_threshold=1)
    board.kill("httpd")
    panel = open_panel(board)
    assert panel.slider.value == "as is"
    panel.slider.value = "3"
    assert finish(panel).running()["httpd"] == ["node1"]
    assert "stays in force" in panel.explanation.value


def test_value_that_was_changed_and_restored_is_not_called_actual() -> None:
    cluster = Cluster(3, no_quorum_policy="stop")
    cluster.add_resource("db")
    cluster.configure(no_quorum_policy="ignore")
    cluster.partition(["node1"], ["node2", "node3"])
    cluster.heal()
    cluster.configure(no_quorum_policy="stop")
    panel = open_panel(Board(cluster))
    panel.setting.value = "no_quorum_policy"
    assert panel.slider.value == "as is"
    finish(panel)
    assert "Fencing" in panel.unchanged.value
    assert "stop" not in panel.unchanged.value
    panel.slider.value = "stop"
    finish(panel)
    assert panel.model.comparison
    original, alternative = panel.model.comparison.summary()["duplicated"]
    assert original > 1 > alternative


def test_command_is_combined_with_settings_removed_and_adopted(board: Board, panel: WhatIfPanel) -> None:
    line = "crm resource meta httpd set migration-threshold 1"
    panel.command.value = f" {line} "
    assert finish(panel).running()["httpd"] == []
    choose(panel, "node_count", "4")
    assert finish(panel).running()["httpd"] == ["node4"]
    panel.changes.children[0].click()
    assert (panel.command.value, finish(panel).running()["httpd"]) == ("", ["node2"])
    panel.command.value = line
    finish(panel)
    panel.adopt.click()
    assert board.session.running()["httpd"] == ["node4"]
    caption = "Your actions were repeated with the changes. vip and httpd are running on node4."
    assert board.view.animator.caption == caption
    assert open_panel(board).command.value == ""


def test_failing_command_shows_its_error_and_changes_nothing(board: Board, panel: WhatIfPanel) -> None:
    saved = board.session.dumps()
    panel.command.value = "crm configure bogus"
    while panel.model.is_pending:  # The command is tried again after each action.
        request(panel)
    assert "No such command" in request(panel)["text"]
    assert (panel.adopt.disabled, panel.command.value, board.session.dumps()) == (True, "crm configure bogus", saved)
    panel.command.value = ""
    assert finish(panel).running() == board.session.running()


def test_only_the_panel_refers_to_a_menu(board: Board, panel: WhatIfPanel) -> None:
    choose(panel, "failure_timeout", "600 s")
    finish(panel)
    assert "menu" in panel.explanation.value
    assert board.session.what_if(failure_timeout=600).explanation.endswith("call wait(600).")


@pytest.mark.parametrize(
    ("act", "setting"),
    [
        (lambda board: board.kill("httpd"), "migration_threshold"),
        (lambda board: board.partition(["node1"], ["node2"]), "fencing"),
        (lambda board: [board.power("node1", on) for on in (False, True)], "stickiness"),
    ],
)
def test_first_setting_follows_the_last_action(board: Board, act: Callable[[Board], object], setting: str) -> None:
    open_panel(board).setting.value = "node_count"
    board.controller.dismiss()
    act(board)
    assert open_panel(board).setting.value == setting


def test_inapplicable_setting_gives_the_reason() -> None:
    panel = open_panel(Board(Session("bare")))
    assert "node_count" not in dict(panel.setting.options).values()
    choose(panel, "fencing", "on")
    request(panel)
    assert request(panel)["text"] == "“Fencing” cannot be tried until the cluster is running."
    assert panel.adopt.disabled


def test_dragging_builds_only_the_last_value_and_frees_the_previous_one(panel: WhatIfPanel) -> None:
    previous = weakref.ref(finish(panel))
    with patch("hasim.lab.model.what_if.AlternativeBuilder", wraps=AlternativeBuilder) as create:
        for label in "4542" * 25:
            panel.slider.value = label
        finish(panel)
    gc.collect()
    assert (create.call_count, previous()) == (1, None)


@patch("hasim.lab.panels.what_if.TIME_SLICE_SECONDS", 0)
def test_long_work_shows_progress_and_can_be_canceled(board: Board, panel: WhatIfPanel) -> None:
    panel.slider.value = "2"
    request(panel)
    assert (panel.progress.value, panel.progress.max) == (1, len(board.session.history))
    panel.cancel.click()
    assert "canceled" in request(panel)["text"]
    panel.cancel.click()
    assert finish(panel).dumps() == board.session.what_if(migration_threshold=2).alternative.dumps()


@pytest.mark.parametrize("mode", ["hidden", "predicting", "graded"])
def test_panel_is_unavailable_while_it_could_reveal_an_answer(board: Board, mode: str) -> None:
    board.controller.toggle_what_if()
    board.controller.toggle(mode)
    assert (board.controller.panel, board.view.toolbar._what_if.disabled) == ("", True)
    board.view._handle_input({"key": "i"})
    assert board.controller.panel == ""
    board.controller.toggle(mode)
    assert not board.view.toolbar._what_if.disabled


@patch("hasim.lab.magics.predict._pending", [])
def test_open_prediction_is_an_obstacle(board: Board) -> None:
    prompt = predict.PredictionPrompt(predict.parse_question("where httpd", "en"), "")
    prompt.display()
    assert "prediction" in board.controller.what_if_obstacle
    prompt.stop_watching()
    assert not board.controller.what_if_obstacle


def test_next_scene_uncovers_the_diagram(start: Session) -> None:
    board = Board(start.fork(), script=[{"note": "Time passes.", "wait": 1}])
    open_panel(board)
    board.controller.lecture.advance()
    assert board.controller.panel == ""


def test_adopted_cluster_is_the_one_in_the_lower_timeline(board: Board, panel: WhatIfPanel) -> None:
    panel.slider.value = "1"
    shown = finish(panel).dumps()
    panel.adopt.click()
    assert board.session.dumps() == shown
