"""What a step keeps must not grow with the length of the session."""

import gc
import tracemalloc

import pytest

from hasim import Session
from hasim.simulator.linux.command_history import CommandHistory
from hasim.util.caching import clear_identity_caches


def measure_bytes_per_step(session: Session) -> float:
    count = 60
    gc.collect()  # This also empties the free lists, whose reuse is not traced.
    tracemalloc.start()
    for number in range(count):
        session.run("node1", f"echo {number} >> /root/notes")
    clear_identity_caches()
    gc.collect()
    size, _ = tracemalloc.get_traced_memory()
    tracemalloc.stop()
    return size / count


@pytest.mark.slow
def test_step_does_not_copy_all_files_or_commands() -> None:
    session = Session("bare")
    measure_bytes_per_step(session)  # The first commands import their programs.
    early = measure_bytes_per_step(session)
    for number in range(1500):
        session.run("node1", f"touch /root/{number}")
    assert measure_bytes_per_step(session) < early + 2000


def test_long_command_history_keeps_every_line() -> None:
    history, lines = CommandHistory(), []
    for number in range(300):
        lines.append(f"echo {number}")
        history = history.append(lines[-1])
        assert (list(history), len(history), history.last) == (lines, len(lines), lines[-1])
