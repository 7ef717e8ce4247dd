"""What a learner writes in cells: commands on a node, files, predictions, answers."""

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


def test_commands_are_typed_on_the_node(session: Session, capsys: pytest.CaptureFixture[str]) -> None:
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


def test_the_same_can_be_typed_on_several_nodes(session: Session, capsys: pytest.CaptureFixture[str]) -> None:
    magics.on("node1 node2", "hostname")
    assert capsys.readouterr().out == "[root@node1 ~]# hostname\nnode1\n[root@node2 ~]# hostname\nnode2\n"


def test_a_cell_is_saved_as_a_file(session: Session, capsys: pytest.CaptureFixture[str]) -> None:
    magics.write("node1 node2 /etc/motd", "hello\nthere\n")
    assert capsys.readouterr().out == "node1: saved /etc/motd (2 lines)\nnode2: saved /etc/motd (2 lines)\n"
    assert session.run("node2", "cat /etc/motd").stdout == "hello\nthere\n"


def test_a_command_given_in_any_way_moves_the_board_of_its_session(start: Session) -> None:
    boards = [Board(start.fork("")) for _ in range(2)]
    boards[0].session.run("node1", "hostname")
    boards[1].session.fault("power-off", node="node2")
    assert [each.controller.is_stale for each in boards] == [True, True]
    magics.post_run_cell()
    assert [each.controller.is_stale for each in boards] == [False, False]
    magics.on("node1", "crm node standby node1")
    assert (boards[1].controller.is_stale, boards[1].controller.outcome.lines) == (False, [])


@pytest.mark.parametrize(
    ("cell", "hinted"),
    [("# again\ncrm node standby node1\n", True), ("date = session.clock(", False), ("1 + 1", False)],
)
def test_a_command_that_python_does_not_understand_is_told_its_place(
    session: Session, capsys: pytest.CaptureFixture[str], cell: str, hinted: bool
) -> None:
    assert session.history == ()
    shell = InteractiveShell()
    result = shell.run_cell(cell)
    capsys.readouterr()
    magics.post_run_cell(result)
    assert ("%%on node1" in capsys.readouterr().out) == hinted


@pytest.mark.parametrize("line", ["", "node9", "node1 node9"])
def test_a_wrong_node_is_named(session: Session, line: str) -> None:
    with pytest.raises(UsageError, match=r"node1, node2|Usage"):
        magics.on(line, "hostname")
    assert session.history == ()


def test_a_file_needs_a_path(session: Session) -> None:
    with pytest.raises(UsageError, match=r"%%write NODE"):
        magics.write("node1", "text")


def test_without_a_session_the_learner_is_told(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(CURRENT, "session", None)
    with pytest.raises(NoSessionError):
        magics.on("node1", "hostname")
