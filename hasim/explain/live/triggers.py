"""Select and word the triggers of an episode."""

from collections.abc import Sequence
from dataclasses import replace
from operator import attrgetter

from hasim.explain.cause import format_names
from hasim.i18n import translate
from hasim.replay.history.effects import Effect


def describe_trigger(trigger: Effect, lang: str) -> str:
    """Return a trigger as a clause, in the words of the captions."""
    return _format_clause(trigger, lang).replace("|", "")


def _format_clause(trigger: Effect, lang: str) -> str:
    """Return the caption's clause for a trigger, in which "|" may separate the stem from a remark."""
    fields = dict(trigger.values)
    for name, value in fields.items():
        if isinstance(value, tuple):
            fields[name] = format_names(value, lang)
    defaults = {
        "what": format_names(trigger.resources, lang),
        "node": format_names(trigger.nodes, lang),
        "count": len(trigger.resources or trigger.nodes),
    }
    return translate(f"caption.{trigger.kind}", lang, **{**defaults, **fields})


def describe_triggers(triggers: Sequence[Effect], lang: str) -> str:
    """Return the last triggers as a statement that can stand alone, such as in a table, or "" if there are none."""
    if not triggers:
        return ""
    # Japanese completes the last verb, so its ending must come before the remark.
    stem, _, remark = _join_clauses(merge_triggers(triggers), lang).partition("|")
    return translate("reaction.trigger", lang, trigger=stem) + remark


def join_triggers(triggers: Sequence[Effect], lang: str) -> str:
    """Join the clauses of the last one or two distinct triggers."""
    return _join_clauses(triggers, lang).replace("|", "")


def _join_clauses(triggers: Sequence[Effect], lang: str) -> str:
    """Join the last one or two distinct clauses, keeping the "|" of only the last."""
    texts = list(dict.fromkeys(_format_clause(each, lang) for each in triggers))[-2:]
    if len(texts) == 1:
        return texts[0]
    return translate("reaction.both", lang, first=texts[0].replace("|", ""), second=texts[1])


def select_triggers(triggers: Sequence[Effect], about: Sequence[str], count: int) -> list[Effect]:
    """Return the triggers to name, in their order: preferably those that concern `about`, and then the latest."""

    def rank(trigger: Effect) -> tuple[bool, int]:
        is_relevant = any(name in about for name in (*trigger.resources, *trigger.nodes))
        return is_relevant, trigger.time

    best = sorted(triggers, key=rank)[-count:]
    # `triggers` may be out of order, because a killed process is only added once the cluster detects it.
    return sorted((trigger for trigger in triggers if trigger in best), key=attrgetter("time"))


def merge_triggers(triggers: Sequence[Effect]) -> list[Effect]:
    """Merge consecutive triggers that differ only in their nodes, such as the start of the cluster on each."""
    merged: list[Effect] = []
    for trigger in triggers:
        if merged and _can_merge(merged[-1], trigger):
            nodes = sorted({*merged[-1].nodes, *trigger.nodes})
            merged[-1] = replace(trigger, nodes=tuple(nodes))
        else:
            merged.append(trigger)
    return merged


def _can_merge(first: Effect, second: Effect) -> bool:
    if second.kind.startswith(("fault.cut", "fault.heal")):  # Its nodes are the two ends of one link.
        return False
    return (first.kind, first.resources, first.values) == (second.kind, second.resources, second.values)
