"""Run simulations on the worlds that sequences of events reach, in this process or on an executor.

Worlds are too large to send between processes. Workers receive the session text and event paths, replay what they have
not cached, and return only summaries.
"""

from abc import ABC, abstractmethod
from collections import OrderedDict, deque
from collections.abc import Callable, Hashable, Iterable, Iterator
from concurrent.futures import Executor, Future, wait
from threading import Lock
from typing import Any, Final

from hasim._version import __version__
from hasim.replay.replay import Replay
from hasim.replay.serialization import dumps, loads
from hasim.simulator.stack.world import World

MAX_CACHED_WORLDS: Final = 1000
"""Cache size per process. Eviction is first in, first out, which matches the search order."""
DEFAULT_PREFETCH: Final = 8
"""The number of tasks submitted ahead of the first awaited result."""


class WorldCache[EventT: Hashable](ABC):
    """A cache of the worlds reachable from an initial world, indexed by event path."""

    def __init__(self, start: World) -> None:
        self.start = start
        self._cache: OrderedDict[tuple[EventT, ...], World] = OrderedDict()

    @abstractmethod
    def _simulate_last_event(self, path: tuple[EventT, ...]) -> World | None:
        """Return the world after a path that is not cached, or None if one of its events does not apply."""

    def get_world(self, path: tuple[EventT, ...]) -> World | None:
        """Return the world after a path, or None if one of its events does not apply."""
        if not path:
            return self.start
        if path not in self._cache and (world := self._simulate_last_event(path)) is not None:
            self._store(path, world)
        return self._cache.get(path)

    def _store(self, path: tuple[EventT, ...], world: World) -> None:
        self._cache[path] = world
        if len(self._cache) > MAX_CACHED_WORLDS:
            self._cache.popitem(last=False)


_process_cache: dict[tuple[type, str], Any] = {}
"""The most recent state space, by its class and session text. Forked workers inherit it."""
_process_lock: Final = Lock()
"""Serializes the tasks of a multithreaded worker, because the caches are not thread-safe."""


def _run_in_worker[SpaceT: WorldCache[Any], TaskT, ResultT](
    version: str, space_type: type[SpaceT], text: str, function: Callable[[SpaceT, TaskT], ResultT], task: TaskT
) -> ResultT:
    """Run a task against the state space of the serialized session."""
    if version != __version__:
        raise RuntimeError(f"the worker has hasim {__version__}, but {version} is required")
    with _process_lock:
        if (space_type, text) not in _process_cache:
            _process_cache.clear()
            _process_cache[space_type, text] = space_type(loads(Replay, text).world)
        return function(_process_cache[space_type, text], task)


class TaskRunner[SpaceT: WorldCache[Any]]:
    """A runner for tasks on a state space, which uses this process if there is no working executor.

    Results are returned in request order, so they do not depend on the number of workers.
    """

    def __init__(self, space_type: type[SpaceT], session: Replay, executor: Executor | None = None) -> None:
        self.state_space = space_type(session.world)
        self.executor = executor
        self.on_wait: Callable[[], None] = lambda: None
        """Called once a second while waiting for a worker; may raise to abort."""
        self.worker_error = ""
        """The first failure of a worker. The remaining tasks then run in this process."""
        self._text = dumps(session)
        if executor is not None:
            _process_cache.clear()
            _process_cache[space_type, self._text] = self.state_space

    def map[TaskT, ResultT](
        self, function: Callable[[SpaceT, TaskT], ResultT], tasks: Iterable[TaskT], prefetch: int = DEFAULT_PREFETCH
    ) -> Iterator[ResultT]:
        """Yield the result of each task in order, submitting up to `prefetch` tasks in advance."""
        pending: deque[tuple[TaskT, Future[ResultT] | None]] = deque()
        try:
            for task in tasks:
                pending.append((task, self._submit(function, task)))
                if len(pending) > prefetch or self.executor is None:
                    yield self._await_result(function, *pending.popleft())
            while pending:
                yield self._await_result(function, *pending.popleft())
        finally:
            for _, future in pending:
                if future is not None:
                    future.cancel()

    def _submit[TaskT, ResultT](
        self, function: Callable[[SpaceT, TaskT], ResultT], task: TaskT
    ) -> Future[ResultT] | None:
        if self.executor is None:
            return None
        try:
            space_type = type(self.state_space)
            return self.executor.submit(_run_in_worker, __version__, space_type, self._text, function, task)
        except OSError:  # No worker process can be started, so fall back to running the tasks in this process.
            self.executor = None
        except Exception as error:
            self._abandon_executor(error)
        return None

    def _await_result[TaskT, ResultT](
        self, function: Callable[[SpaceT, TaskT], ResultT], task: TaskT, future: Future[ResultT] | None
    ) -> ResultT:
        while future is not None and self.executor is not None:
            if future.done():
                try:
                    return future.result()
                # Exception types vary by executor. An error in the task itself is raised again below.
                except Exception as error:
                    self._abandon_executor(error)
            elif wait([future], 1).not_done:
                self.on_wait()
        return function(self.state_space, task)

    def _abandon_executor(self, error: Exception) -> None:
        self.executor = None
        self.worker_error = self.worker_error or f"{type(error).__name__}: {error}"
