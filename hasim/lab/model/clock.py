"""Advance the simulated time of a Board in real time."""

import asyncio
from time import monotonic
from typing import Final

from hasim.i18n import translate
from hasim.lab.model.state import ObservableBoardState
from hasim.lab.model.user_actions import StepOutcome
from hasim.lab.notebook import CELL
from hasim.plotting.rendering import RENDER_LOCK

TICK_INTERVAL_SECONDS: Final = 0.5
"""Seconds between two ticks."""
MAX_TICK_SECONDS: Final = 2.0
"""The maximum simulated seconds per tick, so that time does not jump after a long cell or a suspended computer."""
REFRESH_INTERVAL_SECONDS: Final = 10.0
"""Seconds after which all widgets and the autosave file are updated even if nothing has happened."""
IDLE_MINUTES: Final = 10
"""The number of minutes without a command after which the clock pauses, in case the page was closed."""


class RealTimeClock:
    """A clock that calls `ReplayAccessor.tick` in the kernel's event loop while ``state.clock_running`` is set."""

    def __init__(self, state: ObservableBoardState) -> None:
        self._state = state
        self._task: asyncio.Task[None] | None = None
        self._ticked_at = self._refreshed_at = self._used_at = 0.0
        state.observe(self._on_toggle, "clock_running")
        state.observe(self._on_refresh, "revision")
        state.observe(self._pause, ["session", "hidden"])

    def _on_toggle(self, change: dict[str, bool]) -> None:
        if self._task is not None:
            self._task.cancel()
            self._task = None
        if change["new"]:
            self._ticked_at = self._refreshed_at = self._used_at = monotonic()
            self._start_task()

    def _start_task(self) -> None:
        self._task = asyncio.get_running_loop().create_task(self._tick_repeatedly())

    async def _tick_repeatedly(self) -> None:
        while self.tick():
            await asyncio.sleep(TICK_INTERVAL_SECONDS)

    def _pause(self, _: object = None) -> None:
        self._state.clock_running = False

    def _on_refresh(self, _: object) -> None:
        if self._state.session.replay.can_redo:
            self._pause()
        if not self._state.is_ticking:
            self._used_at = monotonic()

    def tick(self) -> bool:
        """Advance the session by the real time since the last tick, and return whether the clock is still running."""
        state = self._state
        with RENDER_LOCK:  # Keeps a cell from starting in the kernel's other thread.
            if CELL.is_running:
                return True
            if state.session.replay.can_redo:  # A cell has called undo; a tick would discard the undone inputs.
                self._pause()
            elif monotonic() - self._used_at > IDLE_MINUTES * 60:
                self._stop(StepOutcome(error=translate("clock.idle", state.lang, minutes=IDLE_MINUTES)))
            else:
                try:
                    self._advance()
                except Exception as error:
                    self._stop(StepOutcome(error=state.handle_error(error)))
        return state.clock_running

    def _stop(self, outcome: StepOutcome) -> None:
        self._pause()
        self._state.show_outcome(outcome)

    def _advance(self) -> None:
        """Let the time since the last tick pass in the session, in multiples of 0.1 seconds."""
        now = monotonic()
        elapsed = round(now - self._ticked_at, 1)
        self._ticked_at += elapsed  # The rounding error carries over to the next tick.
        if elapsed <= 0:
            return
        is_refresh_due = now - self._refreshed_at >= REFRESH_INTERVAL_SECONDS
        has_refreshed = self._state.tick(min(elapsed, MAX_TICK_SECONDS), refresh=is_refresh_due)
        if has_refreshed:
            self._refreshed_at = now
