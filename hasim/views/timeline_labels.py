"""The words under the columns of the timeline, which leave out what its title and its lanes already say."""

from collections.abc import Collection, Sequence
from itertools import pairwise
from math import inf
from typing import Final, NamedTuple

from hasim.replay.history.timeline_steps import TimelineStep, list_boundaries
from hasim.views.timeline_blocks import Lane, ServiceBlock
from hasim.views.timeline_columns import SETUP_VERB, StepLabel, count_texts, label_steps

_VERBS_THAT_NEED_NODE: Final = ("unreachable", "reachable")
"""Their words end in a preposition."""
_MAX_LISTED_ACTIONS: Final = 4


class Wording(NamedTuple):
    """One way to label a column. A line may break within the verb, but only between the details."""

    verb: str
    details: tuple[str, ...] = ()


class ColumnLabel(NamedTuple):
    """The `wordings` of a column, from the fullest to the shortest.

    `needs_details` is False for an action of the Board on what the timeline is about, whose verb is enough.
    """

    wordings: tuple[Wording, ...]
    needs_details: bool


class LabelContext(NamedTuple):
    """What a timeline shows apart from its labels. `subject` is the resource that its title names."""

    blocks: Sequence[ServiceBlock]
    resources: Collection[str]
    subject: str = ""


def label_columns(steps: Sequence[TimelineStep], lang: str, context: LabelContext) -> list[ColumnLabel]:
    """Return the label of each step, such as "kill" if the title names the resource and a lane counts the failure."""
    services = [block.service for block in context.blocks if block.lanes]
    other_resources = set(context.resources).difference(services if len(services) == 1 else ())
    columns = []
    for step, period in zip(steps, pairwise([*list_boundaries(steps), inf]), strict=True):
        if step.commands and not step.is_quiet and step.verb != SETUP_VERB:
            labels = label_steps(step.commands, lang)  # The lanes cannot tell which of them had which effect.
        else:
            labels = [_label_action(step, period, lang, context)]
        needs_details = bool(step.verb) and any(
            not each.symbol or other_resources.intersection(each.details) for each in labels
        )
        columns.append(ColumnLabel(_list_wordings(labels, lang), needs_details))
    return columns


def _label_action(action: TimelineStep, period: tuple[float, float], lang: str, context: LabelContext) -> StepLabel:
    """Return the label of an action whose column covers a period, without the names that the context has."""
    (label,) = label_steps([action], lang)
    objects = tuple(name for name in action.targets if name not in action.nodes)
    lanes = [lane for block in context.blocks for lane in block.find_lanes(action, context.resources)]
    counted = [lane for lane in lanes if _has_time(lane.fail_count.times, period)]
    # Other changes may be the cluster's reaction, so they need the symbol that marks the lane as that of the action.
    changed = [lane for lane in lanes if label.symbol and _has_time(lane.list_changes(), period)]
    shown_nodes = {lane.node for lane in counted + changed}
    if action.nodes and shown_nodes.issuperset(action.nodes) and action.verb not in _VERBS_THAT_NEED_NODE:
        (label,) = label_steps([action._replace(targets=objects, nodes=())], lang)
    if len(objects) == 1 and objects[0] in _list_shown_resources(counted, context):
        return label._replace(details=tuple(text for text in label.details if text not in objects))
    return label


def _has_time(times: Sequence[float], period: tuple[float, float]) -> bool:
    start, end = period
    return any(start <= time < end for time in times)


def _list_shown_resources(counted: Sequence[Lane], context: LabelContext) -> list[str]:
    """Return the resources that the title names, or the rows in which a step has changed a fail count."""
    has_named_rows = sum(bool(block.lanes) for block in context.blocks) > 1
    return [lane.resource for lane in counted] if has_named_rows else [context.subject]


def _list_wordings(labels: Sequence[StepLabel], lang: str) -> tuple[Wording, ...]:
    """Return the wordings of the actions in one column."""
    first, *others = labels
    if not others:
        verb = f"{first.verb} {first.repeats}".strip()
        return tuple(Wording(verb, first.details[:count]) for count in range(len(first.details), -1, -1))
    wordings = [count_texts(map(str, labels), lang)] if len(set(labels)) <= _MAX_LISTED_ACTIONS else []
    beginnings = [" ".join([label.verb, *label.details[:1]]) for label in labels]
    if len(set(beginnings)) == 1:  # They differ only in their nodes, as in "start cluster ×2".
        wordings.append(count_texts(beginnings, lang))
    wordings.append(count_texts((label.verb for label in labels), lang))
    if any(label.verb != first.verb for label in others):
        # Only the actions of the Board have symbols, and they matter more than the commands around them.
        main = max(reversed(labels), key=lambda label: bool(label.symbol))
        wordings.append(f"{main.verb} +{len(others)}")
    return tuple(map(Wording, wordings))
