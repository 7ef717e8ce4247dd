"""Tests for the ``%%on`` and ``%%write`` cell magics."""

import pytest
from IPython.core.error import UsageError
from IPython.core.interactiveshell import InteractiveShell

from hasim.lab import Board, use
from hasim.lab.kernel import CURRENT, NoSessionError
from hasim.lab.magics import shell as magics
from hasim.session import Session


@pytest.fixture
def session(start: Session) -> Session:
    fork = start.fork("test")
    use(fork)
    return fork


def test_on_runs_commands_on_node(session: Session, capsys: pytest.CaptureFixture[str]) -> None:
    magics.on("node2", "hostname\n# a note\ncd /tmp\npwd\n")
    assert capsys.readouterr().out == (
        "[root@node2 ~]# hostname\nnode2\n[root@node2 ~]# cd /tmp\n[root@node2 tmp]# pwd\n/tmp\n"
    )
    assert [step.input.to_json() for step in session.history] == [
        {"at": "node2", "run": "hostname"},
        {"at": "node2", "run": "cd /tmp", "joined": True},
        {"at": "node2", "run": "pwd", "joined": True},
        {"settle": True, "joined": True},
    ]


def test_on_accepts_multiple_nodes(session: Session, capsys: pytest.CaptureFixture[str]) -> None:
    magics.on("node1 node2", "hostname")
    assert capsys.readouterr().out == "[root@node1 ~]# hostname\nnode1\n[root@node2 ~]# hostname\nnode2\n"


def test_write_saves_cell_as_file(session: Session, capsys: pytest.CaptureFixture[str]) -> None:
    magics.write("node1 node2 /etc/motd", "hello\nthere\n")
    assert capsys.readouterr().out == "node1: saved /etc/motd (2 lines)\nnode2: saved /etc/motd (2 lines)\n"
    assert session.run("node2", "cat /etc/motd").stdout == "hello\nthere\n"


@pytest.mark.slow
def test_boards_refresh_after_session_changes_in_cell(start: Session) -> None:
    boards = [Board(start.fork("")) for _ in range(2)]
    boards[0].session.run("node1", "hostname")
    boards[1].session.fault("power-off", node="node2")
    assert [each.controller.is_stale for each in boards] == [True, True]
    magics.post_run_cell()
    assert [each.controller.is_stale for each in boards] == [False, False]
    magics.on("node1", "crm node standby node1")
    assert (boards[1].controller.is_stale, boards[1].controller.outcome.lines) == (False, [])


@pytest.mark.slow
@pytest.mark.parametrize(
    ("cell", "hinted"),
    [
        ("\uff43\uff52\uff4d\u3000status", True),
        ("# again\ncrm node standby node1\n", True),
        ("crm_mon", True),
        ("crm_mon -Af1", True),
        ("corosync-cfgtool -s", True),
        ("date = session.clock(", False),
        ("date = undefined", False),
        ("undefined", False),
        ("1 + 1", False),
    ],
)
def test_shell_command_in_python_cell_gets_hint(
    session: Session, capsys: pytest.CaptureFixture[str], cell: str, hinted: bool
) -> None:
    assert session.history == ()
    shell = InteractiveShell()
    result = shell.run_cell(cell)
    capsys.readouterr()
    magics.post_run_cell(result)
    assert ("%%on node1" in capsys.readouterr().out) == hinted


@pytest.mark.parametrize("line", ["", "node9", "node1 node9"])
def test_on_rejects_missing_or_unknown_node(session: Session, line: str) -> None:
    with pytest.raises(UsageError, match=r"node1, node2|Usage"):
        magics.on(line, "hostname")
    assert session.history == ()


def test_write_requires_path(session: Session) -> None:
    with pytest.raises(UsageError, match=r"%%write NODE"):
        magics.write("node1", "text")


def test_on_without_session_raises(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(CURRENT, "session", None)
    with pytest.raises(NoSessionError):
        magics.on("node1", "hostname")
