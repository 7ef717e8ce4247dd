"""Continue a session and its alternative, so that their totals cover the same time."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from hasim.replay.editing.alternative import AlternativeBuilder
from hasim.replay.history.timeline import sum_periods
from hasim.replay.log.inputs import JOINED_KEY, PAUSE_KEY, SessionInput, SettleAction
from hasim.replay.replay import Replay
from hasim.replay.serialization import ReplayT

STILL_DOWN_SECONDS: Final = 60
"""How much longer both runs are observed if only one of them is still down."""
_TIMER_SECONDS: Final = 660
"""A run is not at rest if a timer ends an outage within this time. It covers a failure timeout of ten minutes."""


def observe_runs(builder: AlternativeBuilder[ReplayT]) -> tuple[ReplayT, ReplayT]:
    """Return copies of the original and the finished alternative that end equally long after the last action.

    They continue until both have come to rest. If a service is then down in only one of them, they continue for another
    minute, counted from when that run has been down for as long as the other. An outage without an end therefore never
    has the smaller total.
    """
    sources = builder.original, builder.alternative
    for source in sources:
        source.replay.timeline()  # The copies inherit the samples, and so do those after the builder has continued.
    original, alternative = runs = builder.original.fork(), builder.alternative.fork()
    if not builder.actions:
        return runs
    last = builder.actions[-1]
    starts_ms = last.original.time, last.alternative.time
    _rest_together(runs, starts_ms)
    seconds = max(_measure_extension(original, alternative), _measure_extension(alternative, original))
    if seconds:
        for run in runs:
            _pause(run, seconds)
        _rest_together(runs, starts_ms)  # A failure may have just expired.
    return runs


def _rest_together(runs: Sequence[Replay], starts_ms: Sequence[int]) -> None:
    """Let the runs come to rest, and the faster one wait until as much time has passed since its start."""
    for _ in range(2):  # A timer can run out while the faster one waits.
        for run in runs:
            _settle(run)
        elapsed_ms = [run.world.time - start for run, start in zip(runs, starts_ms, strict=True)]
        for run, own_ms in zip(runs, elapsed_ms, strict=True):
            _pause(run, (max(elapsed_ms) - own_ms) / 1000)


def _settle(run: Replay) -> None:
    """Let a run finish its reaction, and recover if it soon does so by itself."""
    if not _finish_reaction(run):
        return
    timeline = run.replay.timeline()
    down = [service for service in timeline.services if timeline.is_down(service)]
    if not down:
        return
    later = run.fork()
    _pause(later, _TIMER_SECONDS)
    outages = later.replay.timeline().select_outages(down)
    recoveries = [outage.end for outage in outages if outage.end is not None and outage.end > run.time]
    if recoveries:
        _pause(run, min(recoveries) - run.time)
        _finish_reaction(run)


def _finish_reaction(run: Replay) -> bool:
    """Let a run react, and return whether it has come to rest. One that has already failed to is not tried again."""
    last = next((step for step in reversed(run.history) if not step.input.is_pause), None)
    if last and isinstance(last.input.action, SettleAction) and not last.settled:
        return False
    settle = SessionInput(SettleAction(is_quick=True), {JOINED_KEY: True}).to_json()
    has_reaction = bool(run.fork().apply(settle).records)
    return not has_reaction or run.apply(settle).settled


def _pause(run: Replay, seconds: float) -> None:
    """Let time pass without a step in the timeline."""
    if seconds > 0:
        run.apply({"wait": round(seconds, 3), PAUSE_KEY: True, JOINED_KEY: True})


def _measure_extension(run: Replay, other: Replay) -> float:
    """Return for how many more seconds to observe the resources that are down only in `run`, or 0 if there are none."""
    timeline, other_timeline = run.replay.timeline(), other.replay.timeline()
    seconds = 0.0
    for service in set(timeline.services) & set(other_timeline.services):
        for name in (service, *timeline.list_members(service)):
            if timeline.is_down(name) and not other_timeline.is_down(name):
                own = sum_periods(timeline.list_unavailable_periods([name]))
                others = sum_periods(other_timeline.list_unavailable_periods([name]))
                seconds = max(seconds, STILL_DOWN_SECONDS + max(others - own, 0))
    return seconds
