"""Tests that the autosave file is always a valid session file with all completed inputs."""

import json
from pathlib import Path

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from hasim.cli import main
from hasim.host_files import HostStorage
from hasim.replay.files import autosave_journal
from hasim.replay.files.autosave_journal import AutosaveJournal, BranchLog, JournalConflictError, SavedState
from hasim.session import Session, SessionError


def capture_state(session: Session) -> SavedState:
    done = tuple(step.input for step in session.history)
    return SavedState(
        session.replay.header, BranchLog("", done, tuple(step.input for step in session.replay.redo_stack))
    )


def test_file_can_be_replayed(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    session, file = Session("bare"), AutosaveJournal(str(tmp_path / "x.hasim.jsonl"), HostStorage())
    for name in ("node1", "node2"):
        session.run(name, "hostname")
        file.save(capture_state(session))
    assert Path(file.path).read_text(encoding="utf-8") == session.dumps()
    assert main(["play", file.path]) == 0
    assert "node2" in capsys.readouterr().out


def test_inputs_append_to_file_and_undo_rewrites_it(tmp_path: Path) -> None:
    seen: list[str] = []

    class Spy(HostStorage):
        def write(self, path: str, text: str) -> None:
            seen.append("write")
            super().write(path, text)

        def append(self, path: str, text: str) -> None:
            seen.append("append")
            super().append(path, text)

    session, file = Session("bare"), AutosaveJournal(str(tmp_path / "x"), Spy())
    session.replay.add_listener(lambda: file.save(capture_state(session)))
    session.wait(1)
    session.wait(2)
    session.undo()
    session.redo()
    session.undo()
    session.wait(3)
    session.wait(4)
    session.reset()
    assert seen == ["write", "append", "write", "write", "write", "write", "append", "write"]


def test_undone_inputs_and_branches_are_restored(tmp_path: Path) -> None:
    session = Session("bare")
    for seconds in (1, 2, 3):
        session.wait(seconds)
    other = session.fork("other")
    other.wait(9)
    session.replay.seek(1)
    file = AutosaveJournal(str(tmp_path / "x"), HostStorage())
    others = (BranchLog("other", tuple(step.input for step in other.history)),)
    done, undone = (tuple(step.input for step in steps) for steps in (session.history, session.replay.redo_stack))
    file.save(SavedState(session.replay.header, BranchLog("main", done, undone), others))
    contents = file.read()
    assert contents is not None
    assert contents.branches == {
        "main": (({"wait": 1},), ({"wait": 2}, {"wait": 3})),
        "other": (({"wait": 1}, {"wait": 2}, {"wait": 3}, {"wait": 9}), ()),
    }
    assert contents.header == session.replay.header
    assert contents.input_count == 7
    assert [step.input for step in Session.load(file.path).history] == list(done)


LINES = ['{"hasim": 1, "scenario": "bare"}', '{"wait": 1}', '{"at": "node1", "run": "echo 日本"}', '{"wait": 3}']


@pytest.mark.parametrize("cut", range(len("\n".join(LINES).encode()) + 2))
def test_truncated_file_keeps_complete_lines(tmp_path: Path, cut: int) -> None:
    """The file may be truncated in the middle of a multi-byte character."""
    data = ("\n".join(LINES) + "\n").encode()[:cut]
    (tmp_path / "x").write_bytes(data)
    contents = AutosaveJournal(str(tmp_path / "x"), HostStorage()).read()
    lines = [line for line in LINES if f"{line}".encode() in data]
    if not lines:
        assert contents is None
        return
    assert contents is not None
    assert list(contents.done) == [json.loads(line) for line in lines[1:]]


def test_play_warns_about_truncated_line(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    path = tmp_path / "x.jsonl"
    text = '{"hasim": 1, "scenario": "bare"}\n{"at": "node1", "run": "hostname"}\n{"at": "node1", "run": "echo 日'
    path.write_bytes(text.encode()[:-1])
    assert main(["play", str(path)]) == 0
    output = capsys.readouterr()
    assert "node1" in output.out
    assert "the last line is truncated" in output.err


def test_corrupt_middle_line_raises() -> None:
    with pytest.raises(SessionError, match="line 2"):
        autosave_journal.parse_journal('{"hasim": 1}\n{"wait": \n{"wait": 1}\n')


@pytest.mark.parametrize("extra", [7, [], {"undone": 3}, {"others": [1, {"done": 2}]}])
def test_invalid_autosave_data_is_ignored(extra: object) -> None:
    contents = autosave_journal.parse_journal(json.dumps({"hasim": 1, "kept": extra}) + '\n{"wait": 1}\n')
    assert contents is not None
    assert contents.done == ({"wait": 1},)


def test_file_is_rewritten_after_error(tmp_path: Path) -> None:
    folder = tmp_path / "gone"
    session, file = Session("bare"), AutosaveJournal(str(folder / "x"), HostStorage())
    session.wait(1)
    with pytest.raises(OSError, match="gone"):
        file.save(capture_state(session))
    folder.mkdir()
    session.wait(2)
    file.save(capture_state(session))
    assert Session.load(file.path).dumps() == session.dumps()


def test_identical_backup_is_reused(tmp_path: Path) -> None:
    file = AutosaveJournal(str(tmp_path / "n.c.hasim.jsonl"), HostStorage())
    Path(file.path).write_text("one\n")
    assert [file.back_up(), file.back_up()] == [str(tmp_path / "n.c.earlier-1.hasim.jsonl")] * 2
    Path(file.path).write_text("two\n")
    assert file.back_up() == str(tmp_path / "n.c.earlier-2.hasim.jsonl")
    assert (tmp_path / "n.c.earlier-1.hasim.jsonl").read_text(encoding="utf-8") == "one\n"


def test_save_raises_if_another_writer_changed_file(tmp_path: Path) -> None:
    one, other = Session("bare"), Session("bare")
    mine, yours = (
        AutosaveJournal(str(tmp_path / "x.hasim.jsonl"), HostStorage()),
        AutosaveJournal(str(tmp_path / "x.hasim.jsonl"), HostStorage()),
    )
    one.run("node1", "true")
    mine.save(capture_state(one))
    other.run("node2", "true")  # This line has the same length as the first session's line.
    with pytest.raises(JournalConflictError):
        yours.save(capture_state(other))
    assert Session.load(mine.path).dumps() == one.dumps()
    assert yours.back_up() == str(tmp_path / "x.earlier-1.hasim.jsonl")
    yours.save(capture_state(other))  # Allowed now that the file is backed up.
    one.wait(1)
    with pytest.raises(JournalConflictError):
        mine.save(capture_state(one))
    assert Session.load(yours.path).dumps() == other.dumps()
    assert Session.load(mine.save_to_sibling(capture_state(one)).path).dumps() == one.dumps()


def test_deleted_file_is_rewritten(tmp_path: Path) -> None:
    session, file = Session("bare"), AutosaveJournal(str(tmp_path / "x"), HostStorage())
    session.wait(1)
    file.save(capture_state(session))
    Path(file.path).unlink()
    session.wait(2)
    file.save(capture_state(session))
    assert Session.load(file.path).dumps() == session.dumps()


def test_has_same_start_ignores_language() -> None:
    header = {"hasim": 1, "scenario": "bare", "lang": "en"}
    assert autosave_journal.has_same_start(header, {**header, "lang": "ja", "kept": {}})
    assert not autosave_journal.has_same_start(header, {**header, "scenario": "tutorial"})


@pytest.mark.slow
@settings(max_examples=40, deadline=None)
@given(st.lists(st.sampled_from(["wait", "wait", "undo", "redo", "reset", "seek"]), max_size=12), st.integers(0, 9))
def test_file_matches_session_after_any_navigation(walk: list[str], moment: int) -> None:
    memory: dict[str, str] = {}

    class Memory:
        def read(self, path: str) -> str:
            if path not in memory:
                raise FileNotFoundError(path)
            return memory[path]

        def write(self, path: str, text: str) -> None:
            memory[path] = text

        def append(self, path: str, text: str) -> None:
            memory[path] += text

    session, file = Session("bare"), AutosaveJournal("x", Memory())
    session.replay.add_listener(lambda: file.save(capture_state(session)))
    for number, action in enumerate(walk):
        if action == "wait":
            session.wait(number)
        elif action == "seek":
            session.replay.seek(moment)
        else:
            getattr(session, action)()
    if memory:
        contents = file.read()
        assert contents is not None
        assert contents.branches[""] == (
            tuple(step.input.to_json() for step in session.history),
            tuple(step.input.to_json() for step in session.replay.redo_stack),
        )
    else:
        assert session.dumps() == Session("bare").dumps()


@pytest.mark.parametrize("missing", [2, 10, 30])
def test_load_skips_a_torn_last_line_and_says_so(tmp_path: Path, missing: int) -> None:
    session = Session("bare")
    session.wait(5)
    session.run("node1", "echo あいう")
    path = tmp_path / "torn.jsonl"
    path.write_bytes(session.dumps().encode()[:-missing])
    with pytest.warns(UserWarning, match="torn.jsonl: the last line is truncated"):
        assert [step.input.to_json()["wait"] for step in Session.load(path).history] == [5]
