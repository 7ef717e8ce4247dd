"""Tests for the Board's actions, command log, and undo."""

import gc
from typing import Any

import pytest
from ipywidgets.widgets import widget
from traitlets import TraitError

from hasim.lab import Board, kernel
from hasim.lab.magics import shell
from hasim.lab.widgets.html_fragments import render_log
from hasim.session import Session
from tests.lab.board_inspection import get_items, get_restrictions
from tests.support.plot_oracle import assert_plots_match


def where(board: Board, resource: str) -> list[str]:
    return board.session.running()[resource]


def test_change_by_a_cell_clears_the_log_of_the_last_click(board: Board) -> None:
    board.standby("node1")
    board.undo()
    assert board.controller.outcome.lines == ["(undo the last step)"]
    board.session.standby("node2")
    kernel.refresh_pending_boards()
    assert board.controller.outcome.lines == []


def test_opened_session_does_not_inherit_the_selection(board: Board) -> None:
    board.controller.select("vip")
    board.open(Session("tutorial"))
    assert (board.controller.selected, board.controller.followed) == ("httpd", "")


def test_three_kills_fail_over_and_undo_reverts_each(board: Board) -> None:
    assert where(board, "httpd") == ["node1"]
    for count in (1, 2, 3):
        board.kill("httpd", "node1")
        assert board.session.view().failcounts == {"httpd": {"node1": count}}  # type: ignore[union-attr]
    assert where(board, "httpd") == where(board, "vip") == ["node2"]
    assert get_restrictions(board) == {"node1": ["httpd: migration threshold reached"]}
    for count in (2, 1):
        board.undo()
        assert board.session.view().failcounts == {"httpd": {"node1": count}}  # type: ignore[union-attr]
    board.undo()
    assert where(board, "httpd") == ["node1"]
    assert board.session.history == ()
    for _ in range(3):
        board.redo()
    assert where(board, "httpd") == ["node2"]


def test_kill_clean_up_and_move_buttons_change_cluster_and_both_plots(board: Board) -> None:
    toolbar, session = board.view.toolbar, board.session
    for button, node, count in [
        (toolbar._kill, "node1", 1),
        (toolbar._kill, "node1", 2),
        (toolbar._kill, "node2", 3),
        (toolbar._cleanup, "node2", 0),
        (toolbar._move, "node2", 0),
        (toolbar._move, "node1", 0),
    ]:
        button.click()
        assert where(board, "httpd") == [node]
        assert session.to_dataframe()["fail_count"].sum() == count
        assert_plots_match(session)


def test_every_click_shows_its_command(board: Board) -> None:
    board.kill("httpd", "node1")
    assert board.controller.outcome.lines == ["[root@node1 ~]# pkill -9 -x httpd"]
    board.cleanup("httpd")
    assert board.controller.outcome.lines == ["[root@node1 ~]# crm resource cleanup httpd"]
    assert "Cleaned up httpd on node1" in board.controller.outcome.printed
    assert board.session.view().failcounts == {}  # type: ignore[union-attr]


@pytest.mark.slow
def test_resources_do_not_fail_back_after_standby(board: Board) -> None:
    board.standby("node1")
    assert where(board, "httpd") == ["node2"]
    board.online("node1")
    assert where(board, "httpd") == ["node2"]


@pytest.mark.slow
def test_power_off_fails_over_and_power_on_rejoins(board: Board) -> None:
    board.power("node1", on=False)
    view = board.session.view()
    assert view is not None
    assert view.nodes == {"node1": "offline", "node2": "online"}
    assert where(board, "vip") == ["node2"]
    board.power("node1", on=True)
    assert board.session.view("node2").nodes["node1"] == "online"  # type: ignore[union-attr]


@pytest.mark.slow
@pytest.mark.parametrize("resource", ["web", "httpd"])
def test_ban_is_drawn_and_is_cleared_from_its_menu(board: Board, resource: str) -> None:
    board.move(resource, "node2", force=True)
    assert get_restrictions(board) == {
        "node1": [f"{resource}: banned by cli-ban-{resource}-on-node1"],
        "node2": [f"{resource}: move constraint"],
    }
    board.view.run_menu_item(f"resource:{resource}@node1", "unmove")
    assert get_restrictions(board) == {}
    assert "cli-" not in board.session.run("node1", "cibadmin -Q").stdout


@pytest.mark.slow
def test_ban_of_a_fence_device_is_not_drawn() -> None:
    text = "primitive st stonith:fence_ipmilan params ip=10.0.0.9 pcmk_host_list=a\nlocation not-a st -inf: a"
    assert get_restrictions(Board(Session.from_config(text, nodes=["a", "b"]))) == {}


def test_move_button_names_an_online_node_without_the_resource() -> None:
    text = "primitive app Dummy\ngroup all app\nproperty stonith-enabled=false"
    board = Board(Session.from_config(text, nodes=["a", "b", "c"]))
    board.controller.selected = "all"
    assert board.view.toolbar._move.description == "Move to b"
    board.standby("b")
    assert board.view.toolbar._move.description == "Move to c"


def test_move_button_skips_the_node_of_a_partly_running_group(board: Board) -> None:
    board.session.run("node1", "crm resource stop httpd")
    board.session.settle()
    board.controller.selected = "httpd"
    board.view.toolbar.refresh()
    assert (where(board, "vip"), where(board, "httpd")) == (["node1"], [])
    assert board.view.toolbar._move.description == "Move to node2"


def test_move_button_is_disabled_for_a_clone_that_runs_on_every_node(board: Board) -> None:
    button = board.view.toolbar._move
    board.controller.select("ping")
    assert (button.disabled, button.tooltip) == (True, "clone_ping already runs on every node")
    board.controller.select("httpd")
    assert not button.disabled


@pytest.mark.slow
def test_step_advances_one_event_when_auto_settle_is_off(board: Board) -> None:
    board.auto = False
    board.kill("httpd", "node1")
    assert where(board, "httpd") == []
    assert get_items(board)["node1"]["httpd"] == "down, undetected"
    before = board.session.time
    board.step()
    assert "connection refused" in board.controller.outcome.printed
    board.step()
    assert board.session.time > before
    assert board.controller.outcome.printed.startswith("monitor of httpd on node1: not running")
    board.settle()
    assert where(board, "httpd") == ["node1"]


@pytest.mark.slow
def test_overflow_menu_offers_redo_only_after_undo(board: Board) -> None:
    board.standby("node1")
    assert "redo" not in [item.key for item in board.view._list_items("overflow")]
    board.undo()
    board.view.run_menu_item("overflow", "redo")
    assert where(board, "httpd") == ["node2"]


def test_toolbar_and_controller_share_the_selected_resource(board: Board) -> None:
    dropdown = board.view.toolbar._resource
    dropdown.value = "vip"
    assert board.controller.selected == "vip"
    board.controller.selected = "web"
    assert dropdown.value == "web"


@pytest.mark.slow
def test_failed_command_is_marked_in_the_status_bar(board: Board) -> None:
    board.kill("httpd")
    assert "hasim-failed" not in board.view._log.value
    board.controller.call_from_widget(board.kill, "httpd", "node2")
    assert "hasim-failed" in board.view._log.value


def test_error_is_shown_and_traceback_is_logged(
    board: Board, monkeypatch: pytest.MonkeyPatch, caplog: pytest.LogCaptureFixture
) -> None:
    def broken(node: str, **options: object) -> None:
        raise RuntimeError("injected error")

    monkeypatch.setattr(board.session, "standby", broken)
    board.standby("node1")
    assert "RuntimeError: injected error" in board.view._log.value
    assert 'role="alert"' in board.view._log.value
    assert "in broken" in caplog.text


@pytest.mark.slow
def test_opening_another_cluster_replaces_the_controls(board: Board) -> None:
    old_panel = board.view.panels.open("logs")
    board.open(Session.from_config("primitive app Dummy\nproperty cluster-name=c", nodes=["a", "b"]))
    assert (board.view.toolbar._target in ("a", "b"), board.controller.selected) == (True, "app")
    assert board.view.panels.open("logs")._node.options == ("a", "b")
    assert old_panel.widget.comm is None


def test_unsettled_cluster_is_a_warning() -> None:
    slow = "primitive app ocf:pacemaker:Dummy params op_sleep=700 op monitor interval=0 timeout=900"
    board = Board(Session("two-servers", configure="property stonith-enabled=false"))
    board.session.run("node1", f"crm configure {slow}")
    board.standby("node2")
    outcome = board.controller.outcome
    assert outcome.error == ""
    assert "has not settled" in render_log("en", outcome)
    assert "has not settled" not in render_log("en", outcome, hidden=True)


def test_action_without_cluster_raises() -> None:
    board = Board(Session("bare", dialect="1.1"))
    with pytest.raises(ValueError, match="not running on any node"):
        board.standby("node1")
    assert "not running on any node" in board.controller.outcome.error
    assert get_items(board) == {"node1": {}, "node2": {}}


@pytest.mark.slow
def test_board_refreshes_after_cell_changes_session(board: Board) -> None:
    board.session.run("node1", "crm node standby node1")
    board.session.settle()
    assert board.controller.is_stale
    shell.post_run_cell()
    assert not board.controller.is_stale
    assert "httpd" in get_items(board)["node2"]


def test_refresh_does_not_modify_session(board: Board) -> None:
    before = board.session.world
    board.controller.refresh()
    assert board.session.world is before
    assert board.session.history == ()


@pytest.mark.slow
def test_actions_do_not_leak_widgets(board: Board) -> None:
    board.kill("httpd", "node1")
    board.undo()
    gc.collect()
    count = len(widget._instances)
    for _ in range(5):
        board.standby("node1")
        board.undo()
    gc.collect()
    assert len(widget._instances) == count


def test_rejected_action_raises_in_python_and_is_logged_on_click(board: Board) -> None:
    with pytest.raises(ValueError, match="Did you mean 'web'"):
        board.kill("wbe", "a")
    board.view.toolbar._target = "node1"
    board.view.toolbar._on_move()
    assert "web is already running on node1" in board.view._log.value
    assert board.session.history == ()


@pytest.mark.slow
def test_rejected_move_names_maintenance_mode(board: Board) -> None:
    board.controller.set_maintenance_mode(True)
    board.view.toolbar._move.click()
    assert "maintenance mode" in board.caption


@pytest.mark.slow
def test_power_off_fault_causes_failover(board: Board) -> None:
    board.fault("power-off", node="node1")
    assert (board.controller.outcome.error, where(board, "httpd")) == ("", ["node2"])


@pytest.mark.slow
def test_first_frame_is_shown_before_settling(board: Board) -> None:
    frames: list[list[str]] = []
    board.controller.observe(lambda _: frames.append(where(board, "httpd")), "progress")
    assert board.view.toolbar._selected == "httpd"
    board.view.toolbar._kill.click()
    assert (frames, where(board, "httpd")) == ([[]], ["node1"])


@pytest.mark.slow
def test_toolbar_does_not_default_to_a_fence_device() -> None:
    text = "primitive fence stonith:fence_ipmilan params ip=10.0.0.1\nprimitive app Dummy op monitor interval=5"
    actions = Board(Session.from_config(text)).view.toolbar
    assert (actions._selected, actions._kill.disabled) == ("app", False)


@pytest.mark.parametrize(
    ("command", "node", "is_forced"),
    [
        ("true", "node2", True),
        ("crm resource meta web set resource-stickiness 1", "node2", False),
        ("crm node standby node2", "node1", False),
        ("crm configure property maintenance-mode=true", "node1", False),
        ("crm configure location never httpd -inf: node2", "node1", False),
    ],
)
def test_force_is_offered_only_if_it_helps(board: Board, command: str, node: str, is_forced: bool) -> None:
    board.session.run("node1", command)
    board.session.settle()
    board.view.toolbar._on_move()
    assert "cli-ban" not in board.session.run("node1", "cibadmin -Q").stdout
    assert (board.view.toolbar._move.description == "Force move") == is_forced
    assert ("force:node2" in [item.key for item in board.view._list_items("resource:web")]) == is_forced
    if is_forced:
        board.view.toolbar._on_move()
    assert board.session.running()["httpd"] == [node]
    assert ("cli-ban" in board.session.run("node1", "cibadmin -Q").stdout) == is_forced


@pytest.mark.slow
def test_undo_button_is_enabled_only_after_a_step(board: Board) -> None:
    button = board.view.toolbar._undo
    assert button.disabled
    board.kill("httpd")
    assert not button.disabled
    button.click()
    assert button.disabled
    assert not board.session.history


@pytest.mark.parametrize("value", ["tutorial", None, ["node1", "node2"], Session])
def test_board_says_that_it_needs_a_cluster(value: Any) -> None:
    with pytest.raises(TypeError, match=r"needs a cluster, such as Cluster\(3\)"):
        Board(value)


def test_board_takes_the_keywords_of_a_box(start: Session) -> None:
    board = Board(start.fork(), layout={"width": "50%"}, box_style="info")
    assert (board.layout.width, board.box_style) == ("50%", "info")


@pytest.mark.parametrize("keyword", ["auto_save", "children", "revision"])
def test_board_rejects_other_keywords(start: Session, keyword: str) -> None:
    keywords: dict[str, Any] = {keyword: ()}
    with pytest.raises(TypeError, match=keyword):
        Board(start, **keywords)


def test_revision_changes_once_after_each_change_of_the_session(board: Board) -> None:
    seen = []
    board.observe(lambda _: seen.append(board.session.fail_count("httpd", "node1")), "revision")
    board.undo()  # There is nothing to undo.
    board.view.toolbar._kill.click()
    board.large = board.hidden = True
    board.large = board.hidden = False
    board.kill("httpd")
    board.why("httpd")
    board.undo()
    board.redo()
    board.session.cleanup("httpd")
    shell.post_run_cell()
    assert seen == [1, 2, 1, 2, 0]
    with pytest.raises(TraitError, match="read-only"):
        board.revision = 0
