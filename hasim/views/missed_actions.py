"""Say which actions of a comparison hit nothing in one of its two runs."""

from collections.abc import Collection, Sequence
from typing import Any, Final

from hasim.i18n import translate
from hasim.replay.editing.alternative import AlternativeBuilder
from hasim.replay.editing.misses import find_misses
from hasim.replay.history.actions import HistoryAction
from hasim.replay.history.timeline_steps import TimelineStep
from hasim.replay.log.verbs import format_verb
from hasim.views.differences import TOLERANCE_SECONDS, OutcomePair, is_better

RUN_NAMES: Final = ("original", "changed")
"""The part of a message key that stands for each run."""


def describe_misses(
    builder: AlternativeBuilder[Any], members: Collection[str], outcomes: OutcomePair, service: str, lang: str
) -> list[str]:
    """Return a sentence for each fault that hit nothing in one run, first for those of a run that looks better.

    `members` and `outcomes` are those of the compared `service`.
    """
    actions = [each.action for each in builder.actions]
    skipped = [action for action, _ in builder.skipped]
    before, after = outcomes
    looks_better = is_better(before, after), is_better(after, before)
    misses = [miss for miss in find_misses(builder.actions, members) if miss.action not in skipped]
    sentences = []
    for action, side, node, state in sorted(misses, key=lambda miss: not looks_better[miss.side]):
        # That the service runs on another node is an ordinary result of a change, unless it was lucky there.
        if state != "idle" or looks_better[side]:
            key = f"what_if.missed.{state}"
            text = translate(key, lang, action=name_step(action, actions, lang), node=node, resource=service)
            sentences.append(translate(f"what_if.why.{RUN_NAMES[side]}", lang, text=text))
    for resource, node in dict.fromkeys(builder.added_kills):
        name = name_step(HistoryAction(0, "kill", (resource,)), (), lang)
        text = translate("what_if.missed.kill", lang, action=name, node=node, resource=resource)
        sentences.append(translate("what_if.why.original", lang, text=text))
    # The number of skipped actions is a fact of its own, but it follows these two.
    is_safer = (after.is_healthy and not before.is_healthy) or after.duplicated < before.duplicated - TOLERANCE_SECONDS
    faults = [action for action in skipped if action.is_fault]
    if is_safer and faults and not sentences:
        text = translate("what_if.missed.skipped", lang, action=name_step(faults[0], actions, lang))
        sentences.append(translate("what_if.why.changed", lang, text=text))
    return sentences


def name_step[StepT: (HistoryAction, TimelineStep)](step: StepT, steps: Sequence[StepT], lang: str) -> str:
    """Return the name of an action or a step, with its number if `steps` has several like it."""
    label = " ".join([format_verb(step.verb, lang), *step.targets])
    same = [other for other in steps if other.verb == step.verb and other.targets == step.targets]
    if len(same) > 1 and step in same:
        return translate("what_if.action.numbered", lang, action=label, number=same.index(step) + 1)
    return translate("what_if.action.single", lang, action=label)
