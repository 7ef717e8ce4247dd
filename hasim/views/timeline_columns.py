"""The columns of the timeline: their labels, and the history as it was at the end of each step.

Column n is centered on x = n. Column 0 has the state before the first step.
"""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from collections import Counter
from collections.abc import Callable, Iterable, Mapping, Sequence
from difflib import SequenceMatcher
from itertools import groupby, pairwise, zip_longest
from math import inf
from operator import attrgetter
from typing import Final, NamedTuple, TypeVar

from hasim.i18n import translate
from hasim.i18n.display import format_duration
from hasim.replay.history.timeline_steps import TimelineStep
from hasim.replay.log.verbs import format_verb, get_verb_specs
from hasim.views.labels import join_with_commas
from hasim.views.timeline_blocks import Lane, ServiceBlock
from hasim.views.timeline_series import ClientSeries, Outage, StepSeries

SKIPPED_SYMBOL: Final = "∅"
OTHER_SYMBOL: Final = "•"
"""The mark of a step that has no symbol of its own."""
HANDOVER_SECONDS: Final = 10
"""A resource that leaves a node this early in a step has no bar there in the step's column."""
_ABSENCE_RANKS: Final = {"stopped": 1, "offline": 1, "off": 2, "fenced": 3, "unfenced": 4}
_LONG_RUN_STEPS: Final = 5
_MIN_OUTAGE_COLUMNS: Final = 0.08
_EPSILON_SECONDS: Final = 1e-6
_get_identity = attrgetter("verb", "targets", "nodes", "seconds", "is_skipped")
_V = TypeVar("_V")


class StepLabel(NamedTuple):
    """The words of a step, and its symbol if it has one. `details` are its targets, its node, or a wait's length."""

    symbol: str
    verb: str
    repeats: str = ""
    details: tuple[str, ...] = ()

    def __str__(self) -> str:
        return " ".join(filter(None, [self.verb, self.repeats, *self.details]))


def label_steps(steps: Iterable[TimelineStep], lang: str, node_names: Mapping[str, str] = {}) -> list[StepLabel]:
    """Return the label of each step, such as "kill httpd on node1". `node_names` has shorter names for nodes."""
    labels = []
    for step in steps:
        if step.commands:
            labels.append(StepLabel("", translate("plot.commands", lang, count=step.repeats)))
            continue
        spec = get_verb_specs().get(step.verb)
        symbol = spec.symbol if spec else ""
        verb = format_verb(step.verb, lang)
        if step.is_skipped:
            symbol = SKIPPED_SYMBOL if symbol else ""
            verb = translate("plot.skipped", lang, verb=verb)
        repeats = f"×{step.repeats}" if step.repeats > 1 else ""
        labels.append(StepLabel(symbol, verb, repeats, _list_details(step, lang, node_names)))
    return labels


def _list_details(step: TimelineStep, lang: str, node_names: Mapping[str, str]) -> tuple[str, ...]:
    """Return the object of a step, followed by the node on which it happened unless that is the object."""
    if step.seconds:
        return (format_duration(step.seconds, lang),)
    if len(step.nodes) != 1:
        return tuple(node_names.get(name, name) for name in step.targets)
    (node,) = step.nodes
    objects = [name for name in step.targets if name != node]
    name = node_names.get(node, node)
    spec = get_verb_specs().get(step.verb)
    if spec and spec.target != "resource" and not objects:
        return (name,)
    key = "plot.to_node" if step.verb in ("move", "force-move") else "plot.on_node"
    return *objects, translate(key, lang, node=name)


def describe_step(step: TimelineStep, lang: str) -> str:
    """Return all words of a step, with a list of the commands that it stands for."""
    (label,) = label_steps([step], lang)
    if not step.commands:
        return str(label)
    counts = Counter(map(str, label_steps(step.commands, lang)))
    commands = [f"{text} ×{count}" if count > 1 else text for text, count in counts.items()]
    return f"{label}: {join_with_commas(commands, lang)}"


def merge_repeats(*sessions: Sequence[TimelineStep]) -> list[list[TimelineStep]]:
    """Return the aligned steps of each session, with one step for each run that all of them have.

    A run consists of quiet commands, or of many identical steps.
    """
    merged: list[tuple[TimelineStep, ...]] = []
    for identities, group in groupby(zip(*sessions, strict=True), key=_identify_column):
        run = list(group)
        if not identities:
            run = [tuple(map(_merge_commands, zip(*run, strict=True)))]
        elif len(run) >= _LONG_RUN_STEPS:
            run = [tuple(step._replace(repeats=len(run)) if step.verb else step for step in run[0])]
        merged += run
    return [[column[side] for column in merged] for side in range(len(sessions))]


def _identify_column(column: Sequence[TimelineStep]) -> list[object]:
    """Return what the columns of a run have in common, which is nothing for quiet commands."""
    for step in column:
        if step.verb and not step.is_quiet:
            return list(map(_get_identity, column))
    return []


def _merge_commands(run: Sequence[TimelineStep]) -> TimelineStep:
    commands = tuple(step for step in run if step.verb)
    if len(commands) < 2:
        return commands[0] if commands else run[0]
    time = commands[0].time
    return TimelineStep(time, "commands", repeats=len(commands), is_immediate=False, is_quiet=True, commands=commands)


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


def sample_block(block: ServiceBlock, times: Sequence[float]) -> ServiceBlock:
    """Convert a block from seconds to columns. `times` is the result of `list_boundaries`."""
    service, status, reason = block.client
    client = ClientSeries(service, _sample(status, times), _sample(reason, times))
    roles: dict[tuple[str, str], StepSeries[str]] = {}
    for resource in {lane.resource for lane in block.lanes}:
        by_lane = {(resource, lane.node): lane.role for lane in block.lanes if lane.resource == resource}
        roles.update(zip(by_lane, _sample_roles(list(by_lane.values()), times), strict=True))
    lanes = tuple(_sample_lane(lane, roles[lane.resource, lane.node], times) for lane in block.lanes)
    return block._replace(client=client, lanes=lanes)


def _sample_lane(lane: Lane, role: StepSeries[str], times: Sequence[float]) -> Lane:
    return lane._replace(
        role=role,
        fail_count=_sample(lane.fail_count, times, rank=int),
        threshold=_sample(lane.threshold, times),
        is_banned=_sample(lane.is_banned, times, rank=int),
        state=_sample_states(lane.state, times),
    )


def _sample_states(states: StepSeries[str], times: Sequence[float]) -> StepSeries[str]:
    """Convert the states of a node. What comes after the hand-over takes the second half of a column, as bars do."""
    if not states.times:
        return StepSeries.from_changes(states.current, [])
    halves = []
    for start, end in pairwise([*times, inf]):
        halves += [start, min(start + HANDOVER_SECONDS, end)]
    sampled = _sample(states, halves, rank=lambda state: _ABSENCE_RANKS.get(state, 0))
    return StepSeries.from_changes(sampled.values[0], [(x / 2 + 0.25, state) for x, state in sampled.changes[1:]])


def _sample_roles(roles: Sequence[StepSeries[str]], times: Sequence[float]) -> list[StepSeries[str]]:
    """Convert the roles of a primitive on several nodes. The placements of a step share its column equally."""
    change_times = sorted({time for role in roles for time in role.times})
    placements = [tuple(role.get(time) for role in roles) for time in (-inf, *change_times)]
    ends = [bisect_right(change_times, time - _EPSILON_SECONDS) for time in (*times, inf)]
    changes = []
    for index, (before, after) in enumerate(pairwise(ends)):
        if before == after:
            continue
        during = placements[before : after + 1]
        # A hand-over can pass through several placements, as when the instances of a clone stop one by one.
        early_count = bisect_right(change_times, times[index] + HANDOVER_SECONDS, before, after) - before
        while early_count and _is_part_of(during[0], placements[before]):
            del during[0]
            early_count -= 1
        shown = _select_placements(during)
        changes += [(index + 0.5 + part / len(shown), placement) for part, placement in enumerate(shown)]
    return [
        StepSeries.from_changes(initial, [(x, placement[lane]) for x, placement in changes])
        for lane, initial in enumerate(placements[ends[0]])
    ]


def _select_placements(placements: Sequence[tuple[str, ...]]) -> list[tuple[str, ...]]:
    """Return the last of some placements, after the earlier ones that show something that no later one does."""
    selected: list[tuple[str, ...]] = []
    for placement in reversed(placements):
        if not any(_is_part_of(placement, later) for later in selected):
            selected.insert(0, placement)
    return selected


def _is_part_of(placement: Sequence[str], other: Sequence[str]) -> bool:
    """Return whether a placement has no role that another one lacks. Every promotion begins unpromoted."""
    pairs = zip(placement, other, strict=True)
    return all(role in ("", other_role) or (role == "unpromoted" and other_role) for role, other_role in pairs)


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
    """Return the seconds of an outage since the start of the step in which it ended, or 0 if it preceded all steps."""
    column = bisect_right(times, outage.end)
    return outage.end - max(outage.start, times[column - 1]) if column else 0


def sample_outages(
    outages: Iterable[Outage], times: Sequence[float], columns_per_second: float, left: float = -0.5
) -> list[Outage]:
    """Convert outages from seconds to columns.

    An outage fills each column that ends during it. In its last column, it is as wide as it was long. Outages of the
    same kind within one column become one bar. Column 0 begins at `left`, and what ended in it has the least width.
    """
    bars: list[Outage] = []
    for outage in outages:
        first = bisect_right(times, outage.start)
        last = bisect_right(times, outage.end)
        start = max(first - 0.5 if first else left, bars[-1].end if bars else -inf)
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
