"""Tests that a session that a Board has read from a private file is saved as a private file."""

import os
import stat
import sys
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from hasim import Session
from hasim.lab import import_cluster, open_playground
from hasim.lab.dock import DOCK

pytestmark = [pytest.mark.slow, pytest.mark.skipif(sys.platform == "win32", reason="not applicable: needs POSIX modes")]

SOURCE = Path("source")


@pytest.fixture(autouse=True)
def private_source(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    monkeypatch.chdir(tmp_path)
    session = Session("tutorial")
    session.run("node1", "mysql -u root -phunter2")
    session.save(SOURCE)
    SOURCE.chmod(0o600)
    umask = os.umask(0o022)
    yield
    os.umask(umask)


def save_and_read_mode(session: Session) -> int:
    copy = Path("copy.jsonl")
    copy.unlink(missing_ok=True)
    session.save(copy)
    return stat.S_IMODE(copy.stat().st_mode)


@pytest.mark.parametrize("mode", [0o600, 0o644])
def test_playground_keeps_the_mode_of_its_file(mode: int) -> None:
    SOURCE.chmod(mode)
    board = open_playground(session=SOURCE).board
    assert save_and_read_mode(board.session) == mode
    board.controller.fork_branch("other")
    board.controller.undo()
    assert save_and_read_mode(board.session) == mode


def test_resumed_playground_keeps_the_mode_of_its_file(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setenv("HASIM_AUTOSAVE", str(tmp_path / "autosave"))
    monkeypatch.setattr("hasim.lab.board.choose_autosave_path", lambda *_: str(tmp_path / "a.cell.hasim.jsonl"))
    open_playground(session=SOURCE).board.session.run("node1", "echo later")
    monkeypatch.setattr(type(DOCK), "resuming", True)
    session = open_playground(session=SOURCE).board.session
    assert "echo later" in session.dumps()
    assert save_and_read_mode(session) == 0o600


def test_imported_cluster_keeps_the_mode_of_its_file() -> None:
    SOURCE.write_text("primitive db ocf:pacemaker:Dummy\n", encoding="utf-8")
    board = import_cluster(SOURCE).board
    assert board is not None
    assert save_and_read_mode(board.session) == 0o600


def adopt(other: Session) -> Session:
    session = Session("tutorial")
    session.replay.adopt(other)
    return session


@pytest.mark.parametrize(
    "derive", [Session.mask_secrets, adopt, lambda session: session.what_if(node_count=3).alternative]
)
def test_derived_session_keeps_the_mode(derive: Callable[[Session], Session]) -> None:
    assert save_and_read_mode(derive(Session.load(SOURCE))) == 0o600
