"""Processes that share the work of a long command, as many as there are processors."""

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
    """How many this process may use."""
    return len(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else os.cpu_count() or 1


GC_THRESHOLDS: Final = (20_000, 10, 10)
"""How often Python looks for unused objects, see :func:`gc.set_threshold`.

These commands keep many objects, which it would go through in vain for an eighth of the time.
"""


@contextmanager
def open_process_pool() -> Iterator[Executor | None]:
    """An executor for the block; None where one process is as good, or no other can be started, as in a browser."""
    usual = gc.get_threshold()
    gc.set_threshold(*GC_THRESHOLDS)
    try:
        with _open_executor() as executor:
            yield executor
    finally:
        gc.set_threshold(*usual)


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
    others = active_children()
    try:
        yield executor
    finally:
        executor.shutdown(wait=False, cancel_futures=True)
        for process in active_children():
            if process not in others:  # what it still works on nobody needs
                process.terminate()


def _initialize_worker() -> None:
    """Ctrl-C is for the command, which still needs these processes to explain what it has found."""
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    gc.set_threshold(*GC_THRESHOLDS)
