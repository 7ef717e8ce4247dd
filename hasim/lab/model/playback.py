"""Playback: repeats a step, such as redoing an input or waiting for an event, at a chosen pace until it is stopped."""

import asyncio
from collections.abc import Callable

Tick = Callable[[], bool]
"""One step of a playback; returns False if there is no further one."""


class PlaybackLoop:
    """Repeats a step in the event loop that serves the widgets; never two at a time, and without threads.

    `changed` is called when playback begins or ends. Every other action calls `stirred`, which stops the playback.
    """

    def __init__(self, changed: Callable[[], None]) -> None:
        self._changed = changed
        self._task: asyncio.Task[None] | None = None
        self._ticking = False
        self.playing = ""
        self.interval = 1.0

    def play(self, what: str, tick: Tick) -> None:
        """Repeat `tick` every `pace` seconds; `what` names it. Raises RuntimeError if no event loop is running."""
        self.stop()
        self.playing = what
        self._task = asyncio.get_running_loop().create_task(self._run(tick))
        self._changed()

    async def _run(self, tick: Tick) -> None:
        while self._tick(tick):
            await asyncio.sleep(self.interval)
        self._task = None
        self.stop()

    def _tick(self, tick: Tick) -> bool:
        self._ticking = True
        try:
            return tick()
        finally:
            self._ticking = False

    def stop(self) -> None:
        """Stop the playback, if there is one."""
        if self._task is not None:
            self._task.cancel()
            self._task = None
        if self.playing:
            self.playing = ""
            self._changed()

    def interrupt(self) -> None:
        """Stop the playback, unless the playback itself caused the change."""
        if self.playing and not self._ticking:
            self.stop()
