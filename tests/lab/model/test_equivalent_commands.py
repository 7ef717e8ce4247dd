"""Tests for translating the last command into equivalent commands for other tools."""

import pytest

from hasim.lab import Board
from hasim.lab.widgets.equivalent_commands import find_last_equivalents
from hasim.session import Session


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        (
            "crm node standby node1",
            (
                ("crm", "crm node standby node1"),
                ("pcs", "pcs node standby node1"),
                ("low", "crm_standby --node node1 --update on"),
            ),
        ),
        (
            "crm_resource -C -r httpd",
            (
                ("crm", "crm resource cleanup httpd"),
                ("pcs", "pcs resource cleanup httpd"),
                ("low", "crm_resource --cleanup --resource httpd"),
            ),
        ),
        ("kill -9 $(pidof httpd)", (("shell", "kill -9 $(pidof httpd)"),)),
    ],
)
def test_command_is_translated_to_all_tools(start: Session, line: str, expected: tuple[tuple[str, str], ...]) -> None:
    session = start.fork("")
    session.run("node1", line)
    session.settle()
    assert find_last_equivalents(session) == expected


def test_fault_has_python_equivalent_but_file_write_has_none(start: Session) -> None:
    session = start.fork("")
    assert find_last_equivalents(session) == ()
    session.run("node1", "hostname")
    session.fault("cut", between=["node1", "node2"])
    assert find_last_equivalents(session) == (("python", 'session.fault("cut", between=["node1", "node2"])'),)
    session.write("node1", "/root/a", "b")
    assert find_last_equivalents(session) == ()


@pytest.mark.slow
def test_commands_panel_updates_after_click_and_undo(board: Board) -> None:
    commands = board.view.panels.open("commands").commands
    assert commands.lines == []
    board.standby("node1")
    board.view._handle_input({"link": "commands"})
    assert [each["text"] for each in commands.lines][:2] == ["crm node standby node1", "pcs node standby node1"]
    board.undo()
    assert board.view.panels.open("commands").commands.lines == []
