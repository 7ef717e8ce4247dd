"""A timer loop for the real-time clock and for background work."""

import asyncio
from collections.abc import Callable

from traitlets import HasTraits, Unicode

Tick = Callable[[], bool]
"""A function that performs one playback step and returns False after the last step."""


class TimerLoop(HasTraits):
    """A timer that repeats a step in the kernel's event loop, without threads."""

    playing = Unicode()
    """The name of the running playback, or ""."""

    def __init__(self, interval: float = 1.0) -> None:
        super().__init__()
        self.interval = interval
        self._task: asyncio.Task[None] | None = None

    def play(self, name: str, tick: Tick) -> None:
        """Call `tick` every `interval` seconds. Raises RuntimeError if no event loop is running."""
        self.stop()
        self._task = asyncio.get_running_loop().create_task(self._run(tick))
        self.playing = name

    async def _run(self, tick: Tick) -> None:
        while tick():
            await asyncio.sleep(self.interval)
        self._task = None
        self.stop()

    def stop(self) -> None:
        """Stop the playback, if there is one."""
        if self._task is not None:
            self._task.cancel()
            self._task = None
        self.playing = ""
