"""The columns of the timeline: which steps share one, and their labels."""

from bisect import bisect_left, bisect_right
from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from difflib import SequenceMatcher
from itertools import groupby, takewhile, zip_longest
from operator import attrgetter
from typing import Final, NamedTuple

from hasim.i18n import translate
from hasim.i18n.display import format_duration
from hasim.replay.history.timeline_steps import TimelineStep, list_boundaries
from hasim.replay.log.verbs import format_verb, get_verb_specs
from hasim.views.labels import join_with_commas

SKIPPED_SYMBOL: Final = "∅"
OTHER_SYMBOL: Final = "•"
"""The mark of a step that has no symbol of its own."""
SETUP_VERB: Final = "setup"
"""The verb of the column that the steps before the first service share."""
_LONG_RUN_STEPS: Final = 5
_get_identity = attrgetter("verb", "targets", "nodes", "seconds", "is_skipped", "source")


class StepLabel(NamedTuple):
    """The words of a step, and its symbol if it has one. `details` are its targets, its node, or a wait's length."""

    symbol: str
    verb: str
    repeats: str = ""
    details: tuple[str, ...] = ()

    def __str__(self) -> str:
        return " ".join(filter(None, [self.verb, self.repeats, *self.details]))


def label_steps(steps: Iterable[TimelineStep], lang: str) -> list[StepLabel]:
    """Return the label of each step, such as "kill httpd on node1"."""
    labels = []
    for step in steps:
        if step.verb == SETUP_VERB:
            labels.append(StepLabel("", translate("plot.setup", lang)))
            continue
        if step.commands:
            count = StepLabel("", translate("plot.commands", lang, count=step.repeats))
            labels.append(count if step.is_quiet else _join_labels(step.commands, lang))
            continue
        spec = get_verb_specs().get(step.verb)
        symbol = spec.symbol if spec else ""
        verb = format_verb(step.verb, lang)
        if step.is_skipped:
            symbol = SKIPPED_SYMBOL if symbol else ""
            verb = translate("plot.skipped", lang, verb=verb)
        repeats = f"×{step.repeats}" if step.repeats > 1 else ""
        labels.append(StepLabel(symbol, verb, repeats, _list_details(step, lang)))
    return labels


def _join_labels(steps: Sequence[TimelineStep], lang: str) -> StepLabel:
    """Return one label with the words and the distinct symbols of several steps."""
    labels = label_steps(steps, lang)
    symbols = {label.symbol or OTHER_SYMBOL: None for label in labels}
    return StepLabel("".join(symbols), count_texts(map(str, labels), lang))


def count_texts(texts: Iterable[str], lang: str) -> str:
    """Join the distinct texts, with the number of each that repeats, as in "kill ×2, cleanup"."""
    counts = Counter(texts)
    return join_with_commas((f"{text} ×{count}" if count > 1 else text for text, count in counts.items()), lang)


def _list_details(step: TimelineStep, lang: str) -> tuple[str, ...]:
    """Return the object of a step, followed by the node on which it happened unless that is the object."""
    if step.seconds:
        return (format_duration(step.seconds, lang),)
    if len(step.nodes) != 1:
        return step.targets
    (node,) = step.nodes
    objects = [name for name in step.targets if name != node]
    spec = get_verb_specs().get(step.verb)
    if spec and spec.target != "resource" and not objects:
        return (node,)
    if step.verb == "location":  # Its node is an argument, and not where it happened.
        return *objects, node
    key = "plot.to_node" if step.verb in ("move", "force-move") else "plot.on_node"
    return *objects, translate(key, lang, node=node)


def describe_step(step: TimelineStep, lang: str) -> str:
    """Return all words of a step, with a list of the commands that it stands for."""
    (label,) = label_steps([step], lang)
    if step.verb == SETUP_VERB or (step.commands and step.is_quiet):
        return f"{label}: {_join_labels(step.commands, lang)}"
    return f"{label}"


def merge_repeats(*sessions: Sequence[TimelineStep]) -> list[list[TimelineStep]]:
    """Return the aligned steps of each session, with one step for each run that all of them have.

    A run consists of quiet commands, or of many identical steps. Steps whose effects overlap in any session also become
    one, because an effect would otherwise seem to be that of the next step. So does the setup, once it is over.
    """
    columns: list[tuple[TimelineStep, ...]] = []
    for column in zip(*sessions, strict=True):
        if any(step.shares_column for step in column):
            columns[-1] = tuple(map(_merge_commands, columns[-1], column, strict=False))
        else:
            columns.append(column)

    merged: list[tuple[TimelineStep, ...]] = []
    for identities, group in groupby(_merge_setup(columns), key=_identify_column):
        run = list(group)
        if not identities:
            run = [tuple(map(_merge_commands, *run, strict=False))]
        elif len(run) >= _LONG_RUN_STEPS:
            run = [tuple(step._replace(repeats=len(run)) if step.verb else step for step in run[0])]
        merged += run
    return [[column[side] for column in merged] for side in range(len(sessions))]


def _merge_setup(columns: list[tuple[TimelineStep, ...]]) -> list[tuple[TimelineStep, ...]]:
    """Join the columns before the first service ran, if anything has happened since. A single step keeps its name."""
    setup = list(takewhile(lambda column: all(step.is_setup for step in column if step.verb), columns))
    later = columns[len(setup) :]
    if not setup or not any(map(_identify_column, later)):
        return columns
    joined = map(_merge_commands, *setup, strict=False)
    return [tuple(step._replace(verb=SETUP_VERB, is_quiet=False) if step.commands else step for step in joined), *later]


def _identify_column(column: Sequence[TimelineStep]) -> list[object]:
    """Return what the columns of a run have in common, which is nothing for quiet commands."""
    for step in column:
        if step.verb and not step.is_quiet:
            return list(map(_get_identity, column))
    return []


def _merge_commands(*run: TimelineStep) -> TimelineStep:
    commands = tuple(part for step in run for part in step.commands or [step] if part.verb)
    if len(commands) < 2:
        return commands[0] if commands else run[0]
    time = commands[0].time
    return TimelineStep(
        time,
        "commands",
        repeats=len(commands),
        is_immediate=list_boundaries(commands)[0] == time,
        is_quiet=all(step.is_quiet for step in commands),
        is_setup=commands[0].is_setup,
        commands=commands,
        source=commands,
    )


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
