"""Tests that autosave preserves every completed input when the process is killed at a random time."""

import json
import os
import random
import signal
import sys
import time
from pathlib import Path
from typing import Any

import pytest

from hasim.lab import Board
from hasim.lab.model import autosave as autosave_module
from hasim.lab.model.autosave import is_prefix_of
from hasim.replay.files import autosave_journal
from hasim.session import Session

pytestmark = [
    pytest.mark.slow,
    pytest.mark.skipif(not hasattr(os, "fork"), reason="not applicable: needs fork and SIGKILL"),
]

SEED = 20260503
KILLS, KERNEL_KILLS = 80, 4
State = tuple[tuple[Any, ...], tuple[Any, ...]]
"""A session state, as the inputs in its history and the inputs on its redo stack."""


def generate_actions(seed: int) -> list[tuple[str, int]]:
    """Return a seeded random sequence of actions and their arguments."""
    rng = random.Random(seed)
    words = ["run", "write", "wait", "wait", "undo", "redo", "travel"]
    return [(rng.choice(words), rng.randrange(1, 30)) for _ in range(400)]


def apply_action(session: Session, action: str, number: int) -> None:
    if action == "run":
        session.run("node1", f"echo {'あ' * number}")
    elif action == "write":
        session.write("node2", "/root/notes", "a line\n" * number * 40)
    elif action == "wait":
        session.wait(number)
    elif action == "travel":
        session.replay.seek(number)
    else:
        getattr(session, action)()


def get_state(session: Session) -> State:
    done, undone = ([step.input.to_json() for step in steps] for steps in (session.history, session.replay.redo_stack))
    return tuple(done), tuple(undone)


def run_child(start: Session, folder: str, seed: int, progress: int) -> None:
    """Run actions in the child process, and write one byte to a pipe after each has completed."""
    autosave_module._boards_per_cell.clear()
    board = Board(start.fork(""), autosave=folder)
    for action, number in generate_actions(seed):
        apply_action(board.session, action, number)
        os.write(progress, b".")
    time.sleep(60)


@pytest.mark.exhaustive
def test_killed_process_loses_no_completed_input(tmp_path: Path) -> None:
    print(f"seed {SEED}")
    rng = random.Random(SEED)
    start = Session("bare")
    truncated = 0
    for number in range(KILLS):
        folder = tmp_path / str(number)
        folder.mkdir()
        seed = rng.randrange(2**32)
        finished = _run_and_kill(start, str(folder), seed, rng.uniform(0.0, 0.25))
        before = _compute_state(start, seed, finished)
        next_one = _compute_state(start, seed, finished + 1)
        found = _read_journal(folder)
        truncated += found is not None and found.is_truncated
        done = ((), ()) if found is None else found.branches[found.current_name]
        assert done in (before, next_one), f"kill {number}, seed {seed}: {finished} interventions were finished"
        if number % 20 == 0 and found is not None:
            _check_resume(start, str(folder), done)
    print(f"{truncated} of {KILLS} files ended in a piece of a line")


def _run_and_kill(start: Session, folder: str, seed: int, after: float) -> int:
    """Start a child process, kill it after a delay, and return the number of actions that it completed."""
    listen, progress = os.pipe()
    child = os.fork()
    if child == 0:
        try:
            os.close(listen)
            run_child(start, folder, seed, progress)
        finally:
            os._exit(1)
    os.close(progress)
    time.sleep(after)
    os.kill(child, signal.SIGKILL)
    os.waitpid(child, 0)
    with os.fdopen(listen, "rb") as pipe:
        return len(pipe.read())


def _compute_state(start: Session, seed: int, count: int) -> State:
    session = start.fork("")
    for action, number in generate_actions(seed)[:count]:
        apply_action(session, action, number)
    return get_state(session)


def _read_journal(folder: Path) -> autosave_journal.JournalContents | None:
    files = list(folder.rglob("*.hasim.jsonl"))
    assert len(files) <= 1
    return autosave_journal.parse_journal(files[0].read_text(encoding="utf-8")) if files else None


def _check_resume(start: Session, folder: str, expected: State) -> None:
    """Check that a new Board resumes to the expected state."""
    autosave_module._boards_per_cell.clear()
    board = Board(start.fork(""), autosave=folder)
    if expected == ((), ()):
        return
    assert board.view._autosave_bar is not None
    board.view._autosave_bar._resume()
    assert get_state(board.session) == expected


PREPARE = """
import os
from hasim.lab import Board
from hasim.session import Session

board = Board(Session("bare"))
"""
RUN_ACTIONS = """
progress = os.open({progress!r}, os.O_WRONLY | os.O_CREAT | os.O_APPEND)
for number in range(1, 10_000):
    if number % 7 == 0:
        board.undo()
    else:
        board.session.run("node1", f"echo {{number}}")
    os.write(progress, b".")
"""
RESUME = """
offer = board.controller.autosave.resumable
board.view._autosave_bar._resume()
import json
stacks = board.session.history, board.session.replay.redo_stack
print(json.dumps([[step.input.to_json() for step in steps] for steps in stacks]))
"""


@pytest.mark.exhaustive
def test_killed_kernel_loses_no_completed_input(tmp_path: Path) -> None:
    manager_module = pytest.importorskip("jupyter_client.manager")
    print(f"seed {SEED}")
    rng = random.Random(SEED)
    for number in range(KERNEL_KILLS):
        folder = tmp_path / str(number)
        folder.mkdir()
        progress = folder / "progress"
        manager = manager_module.KernelManager(kernel_name="python3")
        environment = os.environ | {"JPY_SESSION_NAME": "lesson.ipynb", "PYTHONPATH": os.pathsep.join(sys.path)}
        environment.pop("HASIM_AUTOSAVE", None)
        manager.start_kernel(cwd=str(folder), env=environment)
        client = manager.blocking_client()
        client.start_channels()
        client.wait_for_ready(timeout=120)
        _execute(client, PREPARE)
        client.execute(RUN_ACTIONS.format(progress=str(progress)))
        _wait_for(progress)
        time.sleep(rng.uniform(0.0, 0.6))
        manager.signal_kernel(signal.SIGKILL)
        manager.restart_kernel(now=True, cwd=str(folder), env=environment)
        client.wait_for_ready(timeout=120)
        finished = progress.stat().st_size
        _execute(client, PREPARE)
        answer = json.loads(_execute(client, RESUME))
        client.stop_channels()
        manager.shutdown_kernel(now=True)
        assert answer in (_expected(finished), _expected(finished + 1)), f"kill {number}: {finished} were finished"


def _expected(count: int) -> list[list[Any]]:
    done: list[Any] = []
    undone: list[Any] = []
    for number in range(1, count + 1):
        if number % 7 == 0:
            undone.insert(0, done.pop())
        else:
            done.append({"at": "node1", "run": f"echo {number}"})
            undone.clear()
    return [done, undone]


def _wait_for(file: Path) -> None:
    for _ in range(2400):
        if file.exists() and file.stat().st_size > 5:
            return
        time.sleep(0.05)
    pytest.fail("the kernel did not begin")


def _execute(client: Any, code: str) -> str:
    """Run code in the kernel and return what it printed."""
    printed: list[str] = []

    def collect_output(message: dict[str, Any]) -> None:
        if message["msg_type"] == "stream":
            printed.append(message["content"]["text"])

    reply = client.execute_interactive(code, output_hook=collect_output, timeout=120)
    assert reply["content"]["status"] == "ok", reply["content"]
    return "".join(printed)


def test_crash_comparison_distinguishes_states() -> None:
    """Successive actions must produce different states, or the crash tests above could never fail."""
    start = Session("bare")
    states = [_compute_state(start, 1, count) for count in range(12)]
    assert len({json.dumps(each) for each in states}) > 6
    assert not is_prefix_of(
        autosave_journal.SavedState({}, autosave_journal.BranchLog("")),
        autosave_journal.JournalContents({}, "", {"": ((), ())}),
    )
