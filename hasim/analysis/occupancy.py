"""The expected time that a continuous-time Markov chain spends in each state during a period."""

import sys
from collections.abc import Sequence
from contextlib import AbstractContextManager, nullcontext
from functools import cache
from typing import Any, Final, NamedTuple

import numpy as np
from numpy.typing import NDArray

Vector = NDArray[np.float64]
Indexes = NDArray[np.intp]

UNKNOWN: Final = -1
"""The absorbing state that stands for everything that has not been explored."""
MAX_DENSE_STATES: Final = 1000
"""The limit that keeps the dense linear algebra within a second."""
_DOUBLINGS: Final = 10
"""The period is divided into 2**10 steps, which changes the result by about 0.1% at most."""
_MAX_SPARSE_OPERATIONS: Final = 10**9
"""The limit on the steps times the transitions of a large chain. It takes a few seconds."""
_PRECISE_SPARSE_OPERATIONS: Final = 2 * 10**8
"""The work that may go into steps that are shorter than every state, which makes the result precise."""


class ChainFlow(NamedTuple):
    """The mean rate of each event per second, and the expected seconds in each state, ending with `UNKNOWN`.

    `error` is the seconds of downtime by which the approximation of the failure timeouts can be off.
    """

    rates: Vector
    occupancy: Vector
    error: float = 0


def compute_occupancy(
    state_count: int, sources: Sequence[int], targets: Sequence[int], rates: Vector, duration: float
) -> Vector:
    """Return the expected seconds in each state, followed by those in `UNKNOWN`. The chain starts in state 0.

    Examples
    --------
    >>> compute_occupancy(2, [0, 1], [1, 0], np.array([1.0, 3.0]), 1000).round().tolist()
    [750.0, 250.0, 0.0]
    """
    size = state_count + 1
    starts = np.array(sources, dtype=np.intp)
    ends = np.array(targets, dtype=np.intp) % size
    leaves = starts != ends
    solve = _solve_dense if state_count <= MAX_DENSE_STATES else _solve_sparse
    return np.maximum(solve(size, starts[leaves], ends[leaves], rates[leaves], duration), 0)


def _solve_dense(size: int, sources: Indexes, targets: Indexes, rates: Vector, duration: float) -> Vector:
    generator = np.zeros((size, size))
    np.add.at(generator, (sources, targets), rates)
    np.fill_diagonal(generator, -generator.sum(axis=1))

    # An implicit Euler step is stable however much the rates differ, and keeps tiny probabilities accurate.
    step = duration / 2**_DOUBLINGS
    with _use_one_thread():
        transition = np.linalg.inv(np.eye(size) - step * generator)
        occupancy: Vector = step * transition[0]
        for _ in range(_DOUBLINGS):
            occupancy = occupancy + occupancy @ transition
            transition = transition @ transition
    return occupancy


def _solve_sparse(size: int, sources: Indexes, targets: Indexes, rates: Vector, duration: float) -> Vector:
    """Take explicit Euler steps. A state that lasts less than a step is left entirely, and counts for its mean time."""
    exit_rates = np.bincount(sources, rates, size)
    affordable = _PRECISE_SPARSE_OPERATIONS / len(rates) / duration
    steps_per_second = max(2**_DOUBLINGS / duration, 4 * exit_rates[0], min(exit_rates.max(), affordable))
    step_seconds = 1 / np.maximum(exit_rates, steps_per_second)
    probabilities = np.zeros(size)
    probabilities[0] = 1
    occupancy = np.zeros(size)
    remaining = duration
    for _ in range(_MAX_SPARSE_OPERATIONS // len(rates)):
        seconds = probabilities * step_seconds
        elapsed = seconds.sum()
        if elapsed >= remaining:
            occupancy += seconds * remaining / elapsed
            return occupancy
        occupancy += seconds
        remaining -= elapsed
        probabilities += np.bincount(targets, seconds[sources] * rates, size) - seconds * exit_rates
    occupancy[UNKNOWN] += remaining
    return occupancy


def _use_one_thread() -> AbstractContextManager[object]:
    """Limit BLAS to one thread. For such small matrices, more threads are slower and keep the other cores busy."""
    if sys.platform == "emscripten":
        return nullcontext()
    limiter: AbstractContextManager[object] = _load_thread_controller().limit(limits=1, user_api="blas")
    return limiter


@cache
def _load_thread_controller() -> Any:
    from threadpoolctl import ThreadpoolController

    return ThreadpoolController()
