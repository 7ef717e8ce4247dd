"""The executors of ``hasim check``: a local process pool or a Dask cluster."""

import gc
import os
import signal
import sys
from collections.abc import Iterator
from concurrent.futures import Executor, ProcessPoolExecutor
from contextlib import ExitStack, contextmanager
from multiprocessing import parent_process
from threading import Thread
from typing import Final

from hasim.cli.console import CommandError, ExitStatus

DASK_TIMEOUT_SECONDS: Final = 30
"""Seconds to wait for the Dask scheduler, and then for its first worker."""
GC_THRESHOLDS: Final = (20_000, 10, 10)
"""Thresholds for `gc.set_threshold`. With the defaults, garbage collection takes an eighth of the search time."""


@contextmanager
def open_executor(workers: int | None = None, dask_scheduler: str = "") -> Iterator[Executor | None]:
    """Yield an executor, by default with one worker per CPU.

    Yield None if there is only one worker or if processes cannot be started.
    """
    previous = gc.get_threshold()
    gc.set_threshold(*GC_THRESHOLDS)
    workers = workers or os.process_cpu_count() or 1
    try:
        with _connect_to_dask(dask_scheduler) if dask_scheduler else _open_pool(workers) as executor:
            yield executor
    finally:
        gc.set_threshold(*previous)


@contextmanager
def _connect_to_dask(address: str) -> Iterator[Executor]:
    try:
        from distributed import Client
    except ImportError:
        raise CommandError(
            "--dask-scheduler needs the package 'distributed'; install hasim with its 'dask' extra",
            ExitStatus.UNAVAILABLE,
        ) from None
    with ExitStack() as stack:
        try:
            client = stack.enter_context(Client(address, timeout=DASK_TIMEOUT_SECONDS, set_as_default=False))  # type: ignore[no-untyped-call]
            if not client.nthreads():
                print(f"Waiting up to {DASK_TIMEOUT_SECONDS} s for a Dask worker ...", file=sys.stderr)
            client.wait_for_workers(1, timeout=DASK_TIMEOUT_SECONDS)
        except (OSError, ValueError) as error:
            raise CommandError(
                f"cannot use the Dask scheduler at {address}: {error}", ExitStatus.UNAVAILABLE
            ) from error
        yield client.get_executor()


@contextmanager
def _open_pool(workers: int) -> Iterator[Executor | None]:
    if workers < 2 or sys.platform in ("emscripten", "wasi"):
        yield None
        return
    try:
        executor = ProcessPoolExecutor(workers, initializer=_initialize_worker)
    except ImportError, NotImplementedError, OSError:  # a system without semaphores
        yield None
        return
    try:
        yield executor
    finally:
        executor.terminate_workers()  # Their pending results are no longer needed.


def _initialize_worker() -> None:
    """Make a worker ignore Ctrl-C, because the parent still needs it to diagnose findings after an interrupt."""
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    gc.set_threshold(*GC_THRESHOLDS)
    Thread(target=_exit_with_parent, daemon=True).start()


def _exit_with_parent() -> None:
    """Terminate this worker when its parent exits, even if the parent is killed and cannot clean up."""
    if (parent := parent_process()) is not None:
        parent.join()
        os._exit(1)
