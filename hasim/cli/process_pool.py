"""A process pool for CPU-bound subcommands, with one worker per CPU."""

from __future__ import annotations

import gc
import os
import signal
import sys
from collections.abc import Iterator
from concurrent.futures import Executor, ProcessPoolExecutor
from contextlib import contextmanager
from multiprocessing import active_children
from typing import Final


def count_cpus() -> int:
    """Return the number of CPUs that this process may use."""
    return len(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else os.cpu_count() or 1


GC_THRESHOLDS: Final = (20_000, 10, 10)
"""Thresholds for `gc.set_threshold`. With the defaults, collections take an eighth of a search's time."""


@contextmanager
def open_process_pool() -> Iterator[Executor | None]:
    """Yield an executor, or None if there is one CPU or processes cannot be started."""
    previous = gc.get_threshold()
    gc.set_threshold(*GC_THRESHOLDS)
    try:
        with _open_executor() as executor:
            yield executor
    finally:
        gc.set_threshold(*previous)


@contextmanager
def _open_executor() -> Iterator[Executor | None]:
    if count_cpus() < 2 or sys.platform in ("emscripten", "wasi"):
        yield None
        return
    try:
        executor = ProcessPoolExecutor(count_cpus(), initializer=_initialize_worker)
    except (ImportError, NotImplementedError, OSError):  # a system without semaphores
        yield None
        return
    existing = active_children()
    try:
        yield executor
    finally:
        executor.shutdown(wait=False, cancel_futures=True)
        for process in active_children():
            if process not in existing:  # Its pending results are no longer needed.
                process.terminate()


def _initialize_worker() -> None:
    """Ignore Ctrl-C in workers: after an interrupt, the parent still needs them to explain its findings."""
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    gc.set_threshold(*GC_THRESHOLDS)
