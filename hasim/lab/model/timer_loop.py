"""A timer loop for the real-time clock and for background work."""

import asyncio
from collections.abc import Callable

from traitlets import Bool, HasTraits


class TimerLoop(HasTraits):
    """A timer that repeats a step in the kernel's event loop, without threads."""

    playing = Bool()

    def __init__(self, interval: float) -> None:
        super().__init__()
        self.interval = interval
        self._task: asyncio.Task[None] | None = None

    def play(self, tick: Callable[[], bool]) -> None:
        """Call `tick` every `interval` seconds until it returns False. Raises RuntimeError without an event loop."""
        self.stop()
        self._task = asyncio.get_running_loop().create_task(self._run(tick))
        self.playing = True

    async def _run(self, tick: Callable[[], bool]) -> None:
        while tick():
            await asyncio.sleep(self.interval)
        self._task = None
        self.stop()

    def stop(self) -> None:
        """Stop the playback, if there is one."""
        if self._task is not None:
            self._task.cancel()
            self._task = None
        self.playing = False
