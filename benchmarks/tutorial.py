"""Seconds for the whole tutorial, from two bare servers to the last screen, as played in the first lesson.

    python benchmarks/tutorial.py [SESSION_FILE]

Without a file, the commands of the English lesson are played.
"""

from __future__ import annotations

import statistics
import sys
import time
from pathlib import Path

from benchmarks.lesson_inputs import convert_lesson
from hasim.host_files import read_text
from hasim.session import Session

RUNS = 5


def main() -> None:
    """Play the session several times, and print the time that it took and the time per input."""
    text = read_text(sys.argv[1]) if len(sys.argv) > 1 else convert_lesson(Path("notebooks/en/01-failover.ipynb"))
    seconds = []
    for _ in range(RUNS):
        begin = time.perf_counter()
        session = Session.loads(text)
        seconds.append(time.perf_counter() - begin)
    inputs = len(session.history)
    print(f"inputs {inputs}, simulated {session.time / 60:.0f} minutes")
    print(f"seconds: median {statistics.median(seconds):.2f}, best {min(seconds):.2f}, worst {max(seconds):.2f}")
    print(f"milliseconds an input: {1000 * statistics.median(seconds) / inputs:.1f}")


if __name__ == "__main__":
    main()
