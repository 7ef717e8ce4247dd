"""Tests for editing, previewing, and applying the configuration on the Board."""

import pytest

from hasim.i18n import LANGUAGES, translate
from hasim.lab import Board
from hasim.lab.panels.configuration import ConfigurationPanel
from hasim.session import Session

pytestmark = pytest.mark.slow


def open_panel(board: Board) -> ConfigurationPanel:
    panel: ConfigurationPanel = board.view.panels.open("configuration")
    return panel


def edit(panel: ConfigurationPanel, old: str, new: str) -> None:
    assert old in panel._text.value
    panel._text.value = panel._text.value.replace(old, new)


def test_edit_is_stored_only_after_preview_and_apply(board: Board) -> None:
    panel = open_panel(board)
    edit(panel, "migration-threshold=3", "migration-threshold=2")
    assert panel._apply.disabled
    panel._preview.click()
    assert board.session.history == ()
    assert not panel._apply.disabled
    assert "<b>2</b>" in panel._report.value
    assert panel._commands.lines[0]["text"] == "crm configure load update /root/cluster.crm"
    panel._apply.click()
    assert "migration-threshold=2" in board.session.run("node1", "crm configure show").stdout
    assert open_panel(board)._report.value == ""
    assert panel._apply.disabled


def test_apply_is_recorded_as_single_undo_step(board: Board) -> None:
    panel = open_panel(board)
    edit(panel, "group web vip httpd", "group web vip httpd meta target-role=Stopped")
    panel._preview.click()
    panel._apply.click()
    assert board.session.running()["httpd"] == []
    assert board.controller.outcome.lines == [
        "(save /root/cluster.crm on node1)",
        "[root@node1 ~]# crm configure load update /root/cluster.crm",
    ]
    again = Session.loads(board.session.dumps())
    assert again.running() == board.session.running()
    board.undo()
    open_panel(board)
    assert board.session.history == ()
    assert "target-role" not in panel._text.value


def test_invalid_edit_disables_apply_and_keeps_text(board: Board) -> None:
    panel = open_panel(board)
    edit(panel, "group web", "grupe web")
    panel._preview.click()
    assert panel._apply.disabled
    assert 'role="alert"' in panel._report.value
    assert "grupe" in panel._text.value
    panel._discard.click()
    assert "grupe" not in panel._text.value
    assert panel._report.value == ""


def test_edit_after_preview_disables_apply(board: Board) -> None:
    panel = open_panel(board)
    edit(panel, "migration-threshold=3", "migration-threshold=2")
    panel._preview.click()
    edit(panel, "migration-threshold=2", "migration-threshold=1")
    assert panel._apply.disabled


def test_unsaved_edit_survives_cluster_changes(board: Board) -> None:
    panel = open_panel(board)
    edit(panel, "migration-threshold=3", "migration-threshold=2")
    board.kill("httpd", "node1")
    open_panel(board)
    assert "migration-threshold=2" in panel._text.value
    assert panel._note.value == ""
    board.standby("node2")
    open_panel(board)
    assert "migration-threshold=2" in panel._text.value
    assert translate("panel.configure.outdated", "en") in panel._note.value
    panel._discard.click()
    assert "standby=on" in panel._text.value
    board.online("node2")
    open_panel(board)
    assert "standby=off" in panel._text.value


def test_xml_can_be_edited_and_applied(board: Board) -> None:
    panel = open_panel(board)
    panel._form.value = "xml"
    edit(panel, 'name="migration-threshold" value="3"', 'name="migration-threshold" value="2"')
    panel._preview.click()
    panel._apply.click()
    assert "migration-threshold=2" in board.session.run("node1", "crm configure show").stdout


@pytest.mark.parametrize("lang", LANGUAGES)
def test_editing_is_disabled_without_cluster(lang: str) -> None:
    board = Board(Session("bare", dialect="1.1"), lang=lang)
    panel = open_panel(board)
    assert panel._text.value == ""
    assert panel._preview.disabled
    assert translate("panel.configure.no_cluster", lang) in panel._note.value
