"""Continue a session and its alternative, so that their totals cover the same time."""

from collections.abc import Sequence
from math import inf
from typing import Final

from hasim.replay.editing.alternative import AlternativeBuilder
from hasim.replay.editing.settings import read_setting
from hasim.replay.history.timeline import sum_periods
from hasim.replay.log.inputs import JOINED_KEY, PAUSE_KEY, SessionInput, SettleAction
from hasim.replay.replay import Replay
from hasim.simulator.stack.daemons.transition_engine import DEFAULT_RECHECK_INTERVAL_MS

STILL_DOWN_SECONDS: Final = 60
"""How much longer both runs are observed if only one of them is still down."""
_TIMER_SECONDS: Final = 660
"""How long to wait for any timer to end an outage that both runs have. Only failure timeouts can extend it."""


def observe_runs[ReplayT: Replay](builder: AlternativeBuilder[ReplayT]) -> tuple[ReplayT, ReplayT]:
    """Return copies of the original and the finished alternative that end equally long after the last action.

    They continue until both have come to rest or, if a service is down in both, until a timer ends that in one.
    If it is then down in only one of them, they continue for another minute, counted from when that run has been down
    for as long as the other. An outage without an end therefore never has the smaller total.

    If the alternative has not repeated earlier failures, the timelines of both copies begin after them.
    """
    sources = builder.original, builder.alternative
    for source in sources:
        source.replay.timeline()  # The copies inherit the samples, and so do those after the builder has continued.
    original, alternative = runs = builder.original.fork(), builder.alternative.fork()
    original._state.hides_setup = alternative._state.hides_setup = builder.skips_failures
    if not builder.actions:
        return runs
    last = builder.actions[-1]
    starts_ms = last.original.time, last.alternative.time
    _rest_together(runs, starts_ms)
    if recoveries := _list_timed_recoveries(runs):
        _extend(runs, min(recoveries), starts_ms)
    seconds = max(_measure_extension(original, alternative), _measure_extension(alternative, original))
    if seconds:
        _extend(runs, seconds, starts_ms)
    return runs


def has_added_downtime(source: Replay, observed: Replay) -> bool:
    """Return whether a service is down in the time by which `observe_runs` has continued a session."""
    timeline = observed.replay.timeline()
    return any(end > source.time for _, end in timeline.list_unavailable_periods(timeline.services))


def _extend(runs: Sequence[Replay], seconds: float, starts_ms: Sequence[int]) -> None:
    """Observe both runs for some more seconds, and then until they rest again."""
    for run in runs:
        _pause(run, seconds)
    _rest_together(runs, starts_ms)


def _rest_together(runs: Sequence[Replay], starts_ms: Sequence[int]) -> None:
    """Let the runs come to rest, and the faster one wait until as much time has passed since its start."""
    for _ in range(2):  # A timer can run out while the faster one waits.
        for run in runs:
            _settle(run)
        elapsed_ms = [run.world.time - start for run, start in zip(runs, starts_ms, strict=True)]
        for run, own_ms in zip(runs, elapsed_ms, strict=True):
            _pause(run, (max(elapsed_ms) - own_ms) / 1000)


def _settle(run: Replay) -> None:
    """Let a run finish its reaction, if it has one."""
    settle = SessionInput(SettleAction(is_quick=True), {JOINED_KEY: True}).to_json()
    if not _is_restless(run) and run.fork().apply(settle).records:
        run.apply(settle)


def _is_restless(run: Replay) -> bool:
    """Return whether a run has just failed to settle, as in a crash loop. More time would not change that."""
    last = next((step for step in reversed(run.history) if not step.input.is_pause), None)
    return last is not None and isinstance(last.input.action, SettleAction) and not last.settled


def _list_timed_recoveries(runs: Sequence[Replay]) -> list[float]:
    """Return the seconds after which a service that is down in all runs recovers by itself in one of them."""
    timelines = [run.replay.timeline() for run in runs]
    down = [service for service in timelines[0].services if all(each.is_down(service) for each in timelines)]
    if not down or any(map(_is_restless, runs)):
        return []
    first, second = (_find_recoveries(run, down) for run in runs)
    recoveries = []
    for service in down:
        earlier, later = sorted([first.get(service, inf), second.get(service, inf)])
        # A distant recovery is worth the wait only if it tells the runs apart.
        if earlier <= _TIMER_SECONDS or later > earlier + STILL_DOWN_SECONDS:
            recoveries.append(earlier)
    return recoveries


def _find_recoveries(run: Replay, services: Sequence[str]) -> dict[str, float]:
    """Return the seconds after which each of some services first recovers by itself, if it does."""
    later = run.fork()
    _pause(later, _TIMER_SECONDS)
    timeout = max(read_setting(run.world, "failure_timeout").values(), default=0)
    if timeout and any(map(later.replay.timeline().is_down, services)):
        # Pacemaker 1.1 notices an expiry only at the next recheck.
        _pause(later, timeout + DEFAULT_RECHECK_INTERVAL_MS / 1000)
    recoveries: dict[str, float] = {}
    for outage in later.replay.timeline().select_outages(services):
        if outage.end is not None and outage.end > run.time:
            recoveries.setdefault(outage.resource, outage.end - run.time)
    return recoveries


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
