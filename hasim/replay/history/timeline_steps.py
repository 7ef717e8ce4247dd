"""The steps of the timeline: what the user did, and what the cluster did by itself."""

from bisect import bisect_left
from collections.abc import Iterable, Iterator, Sequence
from itertools import accumulate, pairwise, zip_longest
from math import inf
from operator import attrgetter
from typing import Final, NamedTuple

from hasim.replay.history.actions import HistoryAction
from hasim.replay.history.command_names import name_program
from hasim.replay.history.episodes import LIFETIME_END, Episode
from hasim.replay.history.kinds import EffectKind
from hasim.replay.log.inputs import NEXT_EVENT_KEY, SKIPPED_KEY, RunAction, WaitAction
from hasim.replay.log.partitions import read_sides
from hasim.replay.log.steps import Step
from hasim.replay.log.verbs import get_actions, get_verb_specs
from hasim.simulator.stack import World
from hasim.simulator.stack.status.records import FailCountRecord
from hasim.simulator.tools.runtime.program_runs import ProgramRun

_PAUSE_SECONDS: Final = 2
"""A pause of this length makes a repeated command a new step."""
_EPSILON_SECONDS: Final = 1e-6
_VERBS_BY_TRIGGER: Final[dict[EffectKind, str]] = {
    "expired": "expired",
    LIFETIME_END: "expired",
    "crashed": "crash",
    "monitor_failed": "failure",
}


class TimelineStep(NamedTuple):
    """An action, a wait that the user chose, or something that the cluster did by itself.

    Attributes
    ----------
    time : float
        Simulated seconds. The step lasts until the next one.
    verb, targets, is_skipped
        As in `HistoryAction`, but a refused command also counts as skipped.
        The other verbs are "wait", "expired", "failure", and "reaction".
    nodes : tuple of str
        The nodes that it concerned, even if the user did not name them.
    seconds : float
        The length of a wait.
    repeats : int
        The number of steps that it stands for.
    is_immediate : bool
        Whether it changed the cluster at `time`. Otherwise, any change at that time belongs to the step before it.
    is_automatic : bool
        Whether the cluster did it by itself.
    is_early : bool
        Whether it began while the cluster was still reacting to an earlier step.
    shares_column : bool
        Whether an effect of the previous step may begin after this one, so that they need a common column.
    is_quiet : bool
        Whether it is a command that is no action on the cluster, and during which nothing changed in the timeline.
    is_setup : bool
        Whether it came before any service had run or failed.
    commands : tuple of TimelineStep
        The steps that it stands for, if its verb is "commands" or "setup".
    source : tuple
        Its inputs or the words of its command, which tell apart steps with the same label. They are never shown.
        A kill has none, because its process ID makes no difference.
    """

    time: float
    verb: str
    targets: tuple[str, ...] = ()
    nodes: tuple[str, ...] = ()
    seconds: float = 0
    is_skipped: bool = False
    repeats: int = 1
    is_immediate: bool = True
    is_automatic: bool = False
    is_early: bool = False
    shares_column: bool = False
    is_quiet: bool = False
    is_setup: bool = False
    commands: tuple[TimelineStep, ...] = ()
    source: tuple[object, ...] = ()


def list_user_steps(before: World, steps: Sequence[Step], action: HistoryAction | None) -> list[TimelineStep]:
    """Return the steps of the timeline for the inputs of one action, or for a wait if `action` is None."""
    step = steps[0]
    if action is None:
        return _list_waits(before, step) + _list_refusals(before, step)
    changes = [program for program in step.programs if program.has_intervened]
    has_different_commands = len(set(map(_strip_numbers, changes))) > 1
    if has_different_commands and not step.input.call:  # The name of the action fits only one of the commands.
        first, *others = (_describe_program(before, step, program) for program in changes)
        return [first._replace(time=action.time), *others]

    named = tuple(name for name in action.targets if name in before.machines)
    nodes = named or _find_nodes(action, steps, changes)
    source = () if action.is_kill or action.is_skipped else tuple(each.input.action for each in steps)
    result = [
        TimelineStep(action.time, action.verb, action.targets, nodes, is_skipped=action.is_skipped, source=source)
    ]
    for previous, program in pairwise(changes):
        if program.start - previous.end >= _PAUSE_SECONDS and not step.input.call:
            repeat = result[0]._replace(time=program.start)
            if action.is_kill:
                repeat = repeat._replace(nodes=(program.node,))
            elif program.arguments != changes[0].arguments:
                repeat = repeat._replace(source=tuple(program.arguments))
            result.append(repeat)
    return result


def _describe_program(before: World, step: Step, program: ProgramRun) -> TimelineStep:
    verb, *targets = name_program(before, step, program)
    nodes = tuple(name for name in targets if name in before.machines)
    if verb == "cleanup":
        nodes = nodes or _find_cleaned_nodes([step])
    source = () if verb == "kill" else tuple(program.arguments)
    return TimelineStep(program.start, verb, tuple(targets), nodes, is_early=program.is_early, source=source)


def _list_refusals(before: World, step: Step) -> list[TimelineStep]:
    """Return the step of a command that tried to act on a resource or a node, and failed without any change."""
    failed = [program for program in step.programs if program.status]
    if not failed or step.input.is_initial or step.input.is_instant:
        return []
    refusal = _describe_program(before, step, failed[-1])
    return [refusal._replace(is_skipped=True, is_immediate=False)] if refusal.verb in get_actions() else []


def _strip_numbers(program: ProgramRun) -> tuple[str, ...]:
    """Return the words of a program without numbers, such as the ID of a process."""
    return program.name, *(word for word in program.arguments if not word.isdigit())


def _find_nodes(action: HistoryAction, steps: Sequence[Step], changes: Sequence[ProgramRun]) -> tuple[str, ...]:
    """Return the nodes of an action that names none."""
    if action.is_kill and changes:
        # A call that kills every instance of a clone has a command for each node.
        later = (step.input.action for step in steps[1:])
        others = (command.node for command in later if isinstance(command, RunAction))
        return tuple(dict.fromkeys((changes[0].node, *others)))
    if action.verb == "partition":
        sides = sorted(read_sides(steps[-1].world), key=len)
        return tuple(sides[0]) if len(sides) == 2 else ()
    return _find_cleaned_nodes(steps)


def _find_cleaned_nodes(steps: Sequence[Step]) -> tuple[str, ...]:
    counts = [record for step in steps for record in step.records if isinstance(record, FailCountRecord)]
    return tuple(dict.fromkeys(record.node for record in counts if record.cause == "cleanup"))


def _list_waits(before: World, step: Step) -> list[TimelineStep]:
    """Return the waits of a call, a click, or a typed ``sleep``."""
    recorded = step.input
    # Skip the waits that hasim added, or whose length it chose.
    if recorded.is_initial or recorded.is_tick or recorded.is_pause:
        return []
    if SKIPPED_KEY in recorded.metadata or NEXT_EVENT_KEY in recorded.metadata:
        return []
    periods = [(program.start, program.end) for program in step.programs if program.name == "sleep"]
    if isinstance(recorded.action, WaitAction):
        periods.append((before.time / 1000, step.world.time / 1000))
    return [
        TimelineStep(start, "wait", seconds=round(end - start, 3), is_immediate=False)
        for start, end in periods
        if start < end
    ]


def _list_cluster_steps(episode: Episode) -> Iterator[TimelineStep]:
    """Yield the expiries and failures of an episode, or the episode itself if its cause is unknown."""
    for trigger in episode.triggers:
        # A failed monitor that is not the first trigger has only detected an earlier one.
        is_consequence = trigger.kind == "monitor_failed" and trigger is not episode.triggers[0]
        if trigger.kind in _VERBS_BY_TRIGGER and not is_consequence:
            verb = _VERBS_BY_TRIGGER[trigger.kind]
            yield TimelineStep(trigger.time / 1000, verb, trigger.resources, trigger.nodes, is_automatic=True)
    if not episode.triggers and episode.outcomes:
        yield TimelineStep(episode.start / 1000, "reaction", is_automatic=True)


def join_steps(
    user_steps: Iterable[TimelineStep],
    episodes: Iterable[Episode],
    changes: Sequence[float],
    setup_end: float,
    hidden: frozenset[str] = frozenset(),
) -> tuple[TimelineStep, ...]:
    """Return the steps of the user and of the cluster in order of time. Consecutive waits become one.

    `changes` are the sorted times at which the timeline changes, and `setup_end` is when the first service ran or
    failed. The failures and expiries of the `hidden` resources are no steps.
    """
    # An episode can repeat the trigger of an earlier one.
    cluster_steps = dict.fromkeys(step for episode in episodes for step in _list_cluster_steps(episode))
    shown = [step for step in cluster_steps if not step.targets or not hidden.issuperset(step.targets)]
    joined: list[TimelineStep] = []
    for step in _split_waits(sorted([*user_steps, *shown], key=attrgetter("time"))):
        if joined and joined[-1].verb == step.verb == "wait":
            joined[-1] = joined[-1]._replace(seconds=round(joined[-1].seconds + step.seconds, 3))
        else:
            joined.append(step)
    return tuple(_mark_steps(joined, changes, setup_end))


def _mark_steps(steps: Sequence[TimelineStep], changes: Sequence[float], setup_end: float) -> Iterator[TimelineStep]:
    """Yield the steps with `is_quiet`, `is_setup` and `shares_column` set."""
    actions = {*get_verb_specs()} - {"edit"}
    earlier_counts = [bisect_left(changes, time) for time in (*list_boundaries(steps), inf)]
    is_pending = False  # Whether an effect of the previous column may be yet to begin.
    action_time = -inf
    for step, (before, after) in zip(steps, pairwise(earlier_counts), strict=True):
        has_changes = before < after
        is_action = step.verb in actions
        is_wait = step.verb == "wait"
        is_simultaneous = step.time == action_time and not step.is_automatic
        shares_column = not is_wait and (is_simultaneous or (is_pending and step.is_early))
        is_quiet = not (is_action or has_changes)
        yield step._replace(is_quiet=is_quiet, is_setup=step.time < setup_end, shares_column=shares_column)

        # The changes during an early step may all be due to the steps before it. A new resource counts as a change,
        # but is drawn only once it has started.
        has_taken_effect = has_changes and not step.is_early and step.verb != "create"
        is_cause = not (is_wait or step.is_skipped)
        is_pending = shares_column or (is_cause and not has_taken_effect)
        if is_cause and is_action:
            action_time = step.time


def list_boundaries(steps: Sequence[TimelineStep]) -> list[float]:
    """Return the time from which changes belong to each step."""
    times = [step.time if step.is_immediate else step.time + 2 * _EPSILON_SECONDS for step in steps]
    # Of simultaneous steps, the last one with an immediate effect takes the changes.
    return list(accumulate(reversed(times), min))[::-1]


def _split_waits(steps: Sequence[TimelineStep]) -> Iterator[TimelineStep]:
    """Yield the steps, with a wait that others interrupt divided into its parts before the first and after the last.

    Otherwise, an hour's wait would seem to have ended before an expiry that came after a minute.
    """
    end = -inf
    for step, following in zip_longest(steps, steps[1:]):
        next_time = following.time if following else inf
        if step.verb != "wait":
            yield step
            # The column of the step must show the reaction to it, so the rest of the wait is placed at its end.
            if next_time >= end >= step.time + _PAUSE_SECONDS:
                yield TimelineStep(end, "wait", seconds=round(end - step.time, 3), is_immediate=False)
            continue
        end = round(step.time + step.seconds, 3)
        if next_time >= end:
            yield step
        elif next_time >= step.time + _PAUSE_SECONDS:
            yield step._replace(seconds=round(next_time - step.time, 3))
