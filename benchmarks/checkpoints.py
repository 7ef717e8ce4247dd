"""Measure the CPU time that a lesson cell spends on returning to its checkpoint.

python benchmarks/checkpoints.py [LESSON_NUMBER ...]

Before each cell, a node loses power. The cells are visited in random order. The exit status is 1 if a return exceeds
the limit. "Background" is the work that the kernel does in small pieces while the learner reads the first section.
"""

import random
import statistics
import sys
import tempfile
import time
from collections.abc import Callable
from functools import partial
from pathlib import Path

from IPython.utils.capture import capture_output

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from hasim.course.lessons.checkpoints import get_builtin_path, parse_cells
from hasim.course.lessons.compiled import LESSONS
from hasim.lab import kernel
from hasim.lab.lesson.follower import LessonFollower
from hasim.lab.notebook import impersonate_cell
from tests.support.lesson_kernel import open_kernel

LIMIT_MS = 300


def measure_ms(work: Callable[[], object]) -> float:
    """Return the CPU time of a call."""
    start = time.process_time()
    work()
    return 1000 * (time.process_time() - start)


def measure_lesson(name: str) -> float:
    """Print the measurements for a lesson, and return its slowest return in milliseconds."""
    cells = parse_cells(get_builtin_path(name, "crm").read_text(encoding="utf-8"))
    with (
        tempfile.TemporaryDirectory() as folder,
        open_kernel({cell.id: cell.source for cell in cells}, autosave=Path(folder)) as lesson,
    ):
        setup = measure_ms(lambda: lesson.run("start"))
        follower = kernel.CURRENT.lesson
        assert isinstance(follower, LessonFollower)
        background = measure_ms(lambda: all(True for _ in iter(follower.compute_checkpoint, False)))
        returns = []
        for cell in random.Random(1).sample(cells, len(cells)):
            if cell.uses_lesson_cluster:
                lesson.session.power(lesson.session.nodes[0], on=False)
                with impersonate_cell(cell.id), capture_output():
                    returns.append(measure_ms(partial(follower.enter_cell, cell.source)))
    median = statistics.median(returns)
    print(f"{name:18}{setup:8.0f}{background:12.0f}{median:15.0f}{max(returns):16.0f}")
    return max(returns)


def main() -> int:
    """Measure the given lessons, or all of them."""
    names = [each.name for each in LESSONS if each.setups and (str(each.number) in sys.argv or not sys.argv[1:])]
    print("CPU time in ms      Set-up  Background  Median return  Slowest return")
    return int(max(map(measure_lesson, names)) > LIMIT_MS)


if __name__ == "__main__":
    sys.exit(main())
