"""The columns of the timeline: their labels, and the history as it was at the end of each step.

Column n is centered on x = n. Column 0 has the state before the first step.
"""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from difflib import SequenceMatcher
from itertools import accumulate, cycle, groupby, pairwise, zip_longest
from math import inf
from operator import attrgetter
from string import ascii_uppercase
from typing import Final, NamedTuple, TypeVar

from hasim.i18n import translate
from hasim.i18n.display import format_duration
from hasim.replay.history.timeline_steps import TimelineStep
from hasim.replay.log.verbs import format_verb, get_verb_specs
from hasim.views.timeline_blocks import Lane, ServiceBlock
from hasim.views.timeline_series import ClientSeries, Outage, StepSeries

SKIPPED_SYMBOL: Final = "∅"
_ABSENCE_RANKS: Final = {"stopped": 1, "offline": 1, "off": 2, "fenced": 3}
_LONG_RUN_STEPS: Final = 5
_MIN_OUTAGE_COLUMNS: Final = 0.08
_EPSILON_SECONDS: Final = 1e-6
_get_identity = attrgetter("verb", "targets", "nodes", "seconds", "is_skipped")
_V = TypeVar("_V")


class StepLabel(NamedTuple):
    """The symbol and the words of a step. `details` are its targets, its node, or the length of a wait."""

    symbol: str
    verb: str
    repeats: str = ""
    details: tuple[str, ...] = ()

    def __str__(self) -> str:
        return " ".join(filter(None, [self.verb, self.repeats, *self.details]))


def label_steps(steps: Iterable[TimelineStep], lang: str, implied: Collection[str] = ()) -> list[StepLabel]:
    """Return the label of each step, without the `implied` targets. A command that is no verb gets a letter."""
    symbols = {name: verb.symbol for name, verb in get_verb_specs().items()} | {"": ""}
    letters = cycle(ascii_uppercase)
    labels = []
    for step in steps:
        if step.verb not in symbols:
            symbols[step.verb] = next(letters)
        details = [name for name in step.targets if name not in implied]
        if len(step.nodes) == 1 and step.nodes[0] not in details:
            details += step.nodes
        if step.seconds:
            details.append(format_duration(step.seconds, lang))
        repeats = f"×{step.repeats}" if step.repeats > 1 else ""
        label = StepLabel(symbols[step.verb], format_verb(step.verb, lang), repeats, tuple(details))
        if step.is_skipped:
            label = label._replace(symbol=SKIPPED_SYMBOL, verb=translate("plot.skipped", lang, verb=label.verb))
        labels.append(label)
    return labels


def merge_repeats(*sessions: Sequence[TimelineStep]) -> list[list[TimelineStep]]:
    """Return the aligned steps of each session, with one step for each long run that is identical in all of them."""
    merged: list[tuple[TimelineStep, ...]] = []
    for _, group in groupby(zip(*sessions, strict=True), key=lambda column: list(map(_get_identity, column))):
        run = list(group)
        if len(run) >= _LONG_RUN_STEPS:
            run = [tuple(step._replace(repeats=len(run)) if step.verb else step for step in run[0])]
        merged += run
    return [[column[side] for column in merged] for side in range(len(sessions))]


def align_steps(
    sessions: Sequence[Sequence[TimelineStep]], action_times: Sequence[tuple[float, float]], ends: Sequence[float]
) -> list[list[TimelineStep]]:
    """Give two sessions the same columns. A step that only one of them has faces a step without a verb or a length.

    `action_times` has the time of each of the user's actions in both sessions, and `ends` has the end of each session.
    """
    original, alternative = sessions
    upper_keys = _number_steps(original, [pair[0] for pair in action_times], {})
    verbs = dict(reversed(upper_keys))  # The first step with a number is the action.
    lower_keys = _number_steps(alternative, [pair[1] for pair in action_times], verbs)
    aligned: list[list[TimelineStep | None]] = [[], []]
    for _, start, stop, other_start, other_stop in SequenceMatcher(
        None, upper_keys, lower_keys, autojunk=False
    ).get_opcodes():
        for upper, lower in zip_longest(original[start:stop], alternative[other_start:other_stop]):
            aligned[0].append(upper)
            aligned[1].append(lower)
    return [_fill_gaps(columns, end) for columns, end in zip(aligned, ends, strict=True)]


def _number_steps(
    steps: Sequence[TimelineStep], action_times: Sequence[float], verbs: Mapping[int, str]
) -> list[tuple[int, str]]:
    """Return the number of the action that each step is or follows, with the verb of the step."""
    keys = []
    number = 0
    for step in steps:
        number = max(number, bisect_left(action_times, step.time))
        simultaneous = range(number + 1, bisect_right(action_times, step.time) + 1)
        if simultaneous and step.verb != "wait":
            # Prefer the same verb, because the change may have overridden one of the actions.
            number = next((each for each in simultaneous if verbs.get(each) == step.verb), simultaneous[0])
        keys.append((number, step.verb))
    return keys


def _fill_gaps(columns: Sequence[TimelineStep | None], end: float) -> list[TimelineStep]:
    steps = []
    time = end
    for step in reversed(columns):
        steps.append(step or TimelineStep(time, "", is_immediate=False))
        time = steps[-1].time
    return steps[::-1]


def list_boundaries(steps: Sequence[TimelineStep]) -> list[float]:
    """Return the time from which changes belong to each step."""
    times = [step.time if step.is_immediate else step.time + 2 * _EPSILON_SECONDS for step in steps]
    # Of simultaneous steps, the last one with an immediate effect takes the changes.
    return list(accumulate(reversed(times), min))[::-1]


def sample_block(block: ServiceBlock, times: Sequence[float]) -> ServiceBlock:
    """Convert a block from seconds to columns. `times` is the result of `list_boundaries`."""
    service, status, reason = block.client
    client = ClientSeries(service, _sample(status, times), _sample(reason, times))
    return block._replace(client=client, lanes=tuple(_sample_lane(lane, times) for lane in block.lanes))


def _sample_lane(lane: Lane, times: Sequence[float]) -> Lane:
    return lane._replace(
        role=_sample(lane.role, times, rank=lambda role: role == "workers"),
        fail_count=_sample(lane.fail_count, times, rank=int),
        threshold=_sample(lane.threshold, times),
        state=_sample(lane.state, times, rank=lambda state: _ABSENCE_RANKS.get(state, 0)),
    )


def _sample(series: StepSeries[_V], times: Sequence[float], rank: Callable[[_V], int] | None = None) -> StepSeries[_V]:
    """Return the value at the end of each column.

    A value that came and went within a step takes the first half of its column if its `rank` is higher than that of
    the values before and after the step. An example is a fenced node that has already rejoined.
    """
    values = series.values
    if len(values) == 1:
        return StepSeries.from_changes(series.current, [])
    change_times = series.times
    ends = [bisect_right(change_times, time - _EPSILON_SECONDS) for time in (*times, inf)]
    changes: list[tuple[float, _V]] = []
    for column, (before, after) in enumerate(pairwise(ends), 1):
        x = column - 0.5
        if rank:
            peak = max(values[before : after + 1], key=rank)
            if rank(peak) > max(rank(values[before]), rank(values[after])):
                changes.append((x, peak))
                x = column
        changes.append((x, values[after]))
    return StepSeries.from_changes(values[ends[0]], changes)


def measure_longest(outages: Iterable[Outage], times: Sequence[float]) -> float:
    """Return the most seconds that an outage took of the step in which it ended."""
    return max((_measure_last_part(outage, times) for outage in outages if outage.end < inf), default=0)


def _measure_last_part(outage: Outage, times: Sequence[float]) -> float:
    """Return the seconds of an outage since the start of the step in which it ended."""
    column = bisect_right(times, outage.end)
    return outage.end - max(outage.start, times[column - 1] if column else -inf)


def sample_outages(outages: Iterable[Outage], times: Sequence[float], columns_per_second: float) -> list[Outage]:
    """Convert outages from seconds to columns.

    An outage fills each column that ends during it. In its last column, it is as wide as it was long. Outages of the
    same kind within one column become one bar.
    """
    bars: list[Outage] = []
    for outage in outages:
        first = bisect_right(times, outage.start)
        last = bisect_right(times, outage.end)
        start = max(first - 0.5, bars[-1].end if bars else -inf)
        if outage.end == inf:
            bars.append(outage._replace(start=start))
            continue
        width = columns_per_second * _measure_last_part(outage, times)
        follows_in_column = bool(bars) and first == last and bars[-1].end > first - 0.5
        if follows_in_column and bars[-1].state == outage.state:
            previous = bars.pop()
            end = min(previous.end + width, last + 0.45)
            bars.append(previous._replace(end=end, periods=previous.periods + outage.periods))
        else:
            end = max(start, last - 0.5) + max(width, _MIN_OUTAGE_COLUMNS)
            bars.append(outage._replace(start=start, end=min(end, last + 0.45)))
    return bars
