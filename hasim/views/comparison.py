"""Describe how a session and its alternative ended, and why they differ or do not."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from typing import Any, Final

from hasim.cib.score import format_score
from hasim.explain.cause import format_names
from hasim.i18n import format_list, translate
from hasim.i18n.display import format_duration, format_seconds, truncate
from hasim.replay.actions import Action
from hasim.replay.alternative import COMMAND, AlternativeBuilder, SettingChange, get_alternative_settings
from hasim.replay.timeline import Timeline
from hasim.views import difference_reasons as reasons
from hasim.views.differences import (
    TOLERANCE_SECONDS,
    ResourceSummary,
    choose_member,
    choose_subject,
    list_differences,
    summarize_resources,
)
from hasim.views.timeline_series import ResourceSelection, choose_resource, format_action

_MAX_COMMAND_CHARACTERS: Final = 60
_DETECTION_SETTINGS: Final = ("monitor_interval", "node_count", COMMAND)
"""The changes that can affect how soon a failure is detected."""


def format_value(name: str, value: Any, lang: str) -> str:
    """Return the value of a setting as a control shows it.

    >>> [format_value(*pair, "en") for pair in [("failure_timeout", 0), ("stickiness", 1_000_000), ("fencing", True)]]
    ['never', 'INFINITY', 'on']
    """
    unit = get_alternative_settings()[name].unit
    if value is None or isinstance(value, bool):
        return translate(f"setting.value.{str(value).lower()}", lang)
    if unit == "seconds":
        return translate("setting.value.seconds" if value else "setting.value.never", lang, seconds=value)
    return format_score(value) if unit else str(value)


def format_setting(change: SettingChange, lang: str) -> str:
    """Return a label such as "Migration threshold (httpd)"."""
    label = translate(f"setting.name.{change.name}", lang)
    if change.resource and get_alternative_settings()[change.name].scope != "property":
        label = f"{label} ({change.resource})"
    return label


def format_change(change: SettingChange, lang: str) -> str:
    """Return a label such as "Migration threshold: 1", or the line of a command."""
    if change.name == COMMAND:
        return truncate(change.value, _MAX_COMMAND_CHARACTERS)
    return f"{format_setting(change, lang)}: {format_value(change.name, change.value, lang)}"


def list_notes(builder: AlternativeBuilder[Any], lang: str) -> list[str]:
    """Return a sentence for each command that would have undone a change, and each action that was not possible."""
    notes = []
    for change, command in builder.overrides.items():
        notes.append(translate("what_if.enforced", lang, command=command, change=format_change(change, lang)))
    for action, reason in builder.skipped:
        notes.append(translate("what_if.skipped", lang, action=_name_action(builder, action, lang), reason=reason))
    return notes


def _name_action(builder: AlternativeBuilder[Any], action: Action, lang: str) -> str:
    label = " ".join([format_action(action, lang), *action.targets])
    same = [each.action for each in builder.actions if each.action[1:3] == action[1:3]]
    if len(same) > 1 and action in same:
        return translate("what_if.action.numbered", lang, action=label, number=same.index(action) + 1)
    return translate("what_if.action.single", lang, action=label)


class ComparisonWriter:
    """Words the results of a finished `AlternativeBuilder`.

    Attributes
    ----------
    resource, primitive : str
        The resource that differs most, and the primitive that represents it.
    before, after : ResourceSummary
        What became of `resource` in the original and in the alternative.
    """

    def __init__(self, builder: AlternativeBuilder[Any], lang: str, *, is_on_board: bool = False) -> None:
        self._builder, self._lang, self._is_on_board = builder, lang, is_on_board
        self._first, self._second = builder.original.timeline(), builder.alternative.timeline()
        configuration = self._first.configuration
        self._with_clients = {name for service in configuration.services for name in configuration.members[service]}
        preferred = self._choose_preferred()
        self._summaries = summarize_resources(builder.original, builder.alternative, preferred)
        self.resource = choose_subject(self._summaries, self._first, preferred)
        self.primitive = choose_member(self._summaries, self._first, self.resource, preferred)
        self.before, self.after = self._summaries[self.resource]

    def _choose_preferred(self) -> str:
        """Return the primitive that the question is most likely about."""
        failures = [row.resource for row in self._first.fail_counts if row.cause == "failure"]
        failed: list[str] = [name for name in failures if name in self._with_clients]
        for change in self._builder.changes:
            if change.resource:
                return choose_resource(self._first, ResourceSelection(change.resource))
            if change.name in reasons.FAILURE_SETTINGS and failed:
                return failed[-1]
        return choose_resource(self._first)

    def _say(self, key: str, **fields: object) -> str:
        return translate(f"what_if.{key}", self._lang, **fields)

    def describe_outcomes(self) -> tuple[str, str]:
        """Return a line for each session, such as "httpd runs on node2, down for 19.1 s (3 outages)"."""
        return self._describe_outcome(self.before, self._first), self._describe_outcome(self.after, self._second)

    def _describe_outcome(self, summary: ResourceSummary, timeline: Timeline) -> str:
        if not summary.resource:
            return self._say("outcome.empty")
        lang, parts = self._lang, [self._describe_state("outcome", summary, timeline)]
        if summary.duplicated:
            key = "outcome.still_duplicated" if summary.state == "duplicated" else "outcome.overlap"
            parts.append(self._say(key, time=format_duration(summary.duplicated, lang)))
        if outages := timeline.select_outages([summary.resource]):
            key = "outcome.still_down" if outages[-1].end is None else "outcome.down"
            parts.append(self._say(key, time=format_duration(summary.downtime, lang), count=summary.outages))
        elif summary.is_healthy:  # Otherwise, it would read as a success.
            parts.append(self._say("outcome.no_downtime"))
        if summary.fenced:
            parts.append(self._say("outcome.fenced", nodes=format_list(summary.fenced, lang)))
        return translate("list.separator", lang).join(parts)

    def _describe_state(self, prefix: str, summary: ResourceSummary, timeline: Timeline) -> str:
        state = summary.state
        is_partitioned = any(row.state in ("split", "inquorate") and row.end is None for row in timeline.node_states)
        if state == "duplicated" and is_partitioned:
            state = "split"
        nodes = format_list(summary.promoted or summary.nodes, self._lang)
        unpromoted = format_list([node for node in summary.nodes if node not in summary.promoted], self._lang)
        if state == "promoted" and unpromoted:
            state = "promoted.partly"
        return self._say(f"{prefix}.{state}", resource=summary.resource, nodes=nodes, others=unpromoted)

    def explain(self) -> list[str]:
        """Return sentences that say what differs most, why, and what else changes. Some may be empty."""
        builder, lang = self._builder, self._lang
        if not builder.commands and builder.original.nodes == builder.alternative.nodes:
            return [self._say("unchanged")]
        kinds = [difference.kind for difference in list_differences(self.before, self.after)]
        turn = reasons.explain_first_difference(builder, self.primitive, lang)
        fencing, others = self._describe_fencing(), self._list_others()
        if not kinds:
            return self._explain_sameness(turn, fencing, others)

        phase = reasons.find_differing_phase(self._first, self._second, self.resource) if "downtime" in kinds else ""
        if phase == "waiting" and not turn:  # The cluster did the same, so it waited for the same action of the user.
            phase = ""
        if phase == "detection" and all(change.name not in _DETECTION_SETTINGS for change in builder.changes):
            phase = ""
        sentences = [self._describe_difference(self.resource, kind, phase) for kind in kinds]
        sentences += [self._warn_about_duplicates(), fencing, *self._list_reasons(kinds, phase, turn, fencing)]

        has_same_counts = all(old.fail_count == new.fail_count for old, new in self._summaries.values())
        if others:
            named = [name for name in others if name in self._with_clients] or others
            sentences.append(self._say("others", names=format_names(named, lang)))
        elif has_same_counts and not (turn or fencing or builder.skipped or "placement" in kinds):
            sentences.append(self._say("nothing_else"))
        return sentences

    def _list_reasons(self, kinds: Sequence[str], phase: str, turn: str, fencing: str) -> list[str]:
        """Return the reasons for the differences. `turn` describes the first placement that differs."""
        builder, lang = self._builder, self._lang
        if "absent" in (self.before.state, self.after.state):
            return []
        if self.before.state != self.after.state and not self.after.is_healthy:
            return [reasons.explain_final_state(builder.alternative, self.primitive, lang)]
        has_timing_reason = kinds == ["downtime"] and phase not in ("", "waiting")
        if turn and not has_timing_reason and self.before.state != "duplicated":
            return [turn, *self._list_facts(is_idle=False)]
        if fencing:
            return [reasons.explain_added_fencing(builder, lang), *self._list_facts(is_idle=False)]
        if "placement" in kinds and self.before.is_healthy:
            return [reasons.explain_staying(builder.alternative, self.primitive, lang)]
        if not phase and self._can_pauses_explain(kinds[0]):
            return [self._say("why.pauses"), *self._list_facts(is_idle=not turn)]
        if phase == "detection" and [change.name for change in builder.changes] == ["node_count"]:
            is_larger = len(self._second.nodes) > len(self._first.nodes)
            return [self._say("why.token")] if is_larger == (self.after.downtime > self.before.downtime) else []
        return self._list_facts(is_idle=phase == "chance" and not turn)

    def _explain_sameness(self, turn: str, fencing: str, others: Sequence[str]) -> list[str]:
        """Explain a comparison in which no resource with clients differs."""
        if others or fencing:
            sentences = [self._say("same.services"), fencing, reasons.explain_added_fencing(self._builder, self._lang)]
        else:
            sentences = [self._say("same")]
        for name in others[:1]:
            largest, *_ = list_differences(*self._summaries[name])
            sentences.append(self._describe_difference(name, largest.kind, ""))
        if others[1:]:
            sentences.append(self._say("others", names=format_names(others[1:], self._lang)))
        if not self._builder.actions and all(change.name != "preferred_node" for change in self._builder.changes):
            return [*sentences, self._say("no_actions")]
        if turn:
            return [*sentences, self._say("why.path"), turn]
        return [*sentences, *self._list_facts(is_idle=not fencing)]

    def _list_facts(self, *, is_idle: bool) -> list[str]:
        """Return facts about the changed settings. `is_idle` means that they have changed no decision."""
        facts = []
        for change in self._builder.changes:
            # An outcome does not tell how long detection can take, or who had quorum.
            has_detected = change.name == "monitor_interval" and self._second.fail_counts
            if is_idle or has_detected or change.name in ("no_quorum_policy", "node_count"):
                fact = reasons.describe_setting(self._builder, change, self.primitive, self._lang, self._is_on_board)
                facts.append(fact)
        return list(dict.fromkeys(facts))

    def _describe_difference(self, name: str, kind: str, phase: str) -> str:
        """Return a sentence with the two figures of a difference. `phase` is the reason for one in downtime."""
        (before, after), key = self._summaries[name], kind
        old: object
        new: object
        if kind == "placement":
            old = self._describe_state("state", before, self._first)
            new = self._describe_state("state", after, self._second)
        elif kind == "outages":
            old, new = before.outages, after.outages
        else:
            old, new = (format_duration(getattr(summary, kind), self._lang) for summary in (before, after))
            if old == new:  # The unit is too large to show the difference.
                seconds = (format_seconds(getattr(summary, kind)) for summary in (before, after))
                old, new = (translate("duration.seconds", self._lang, number=number) for number in seconds)
        if kind == "downtime" and phase == "chance":
            key = "downtime.chance"
        elif kind == "downtime" and phase:
            direction = "longer" if after.downtime > before.downtime else "shorter"
            key = f"downtime.{phase}.{direction}"
        return self._say(f"differs.{key}", resource=name, before=old, after=new, count=after.outages)

    def _warn_about_duplicates(self) -> str:
        """Keep the session in which a resource ran twice from looking better because it had less downtime."""
        if self.before.state == "duplicated" and self.after.is_healthy and self.after.duplicated:
            return self._say("why.overlap", time=format_duration(self.after.duplicated, self._lang))
        shorter, longer = sorted((self.before, self.after), key=lambda summary: summary.downtime)
        ends_worse = shorter.state == "duplicated" and longer.state != "duplicated"
        is_riskier = ends_worse or (shorter.duplicated and not longer.duplicated)
        return self._say("why.duplicates") if is_riskier and shorter.downtime < longer.downtime else ""

    def _can_pauses_explain(self, kind: str) -> bool:
        """Return whether a duration differs by no more than the lengths of the sessions do."""
        if kind not in ("downtime", "duplicated") or not self._builder.actions:
            return False
        start = self._builder.actions[0]
        delay: float = (self._second.end - start.alternative.time / 1000) - (
            self._first.end - start.original.time / 1000
        )
        seconds: float = getattr(self.after, kind) - getattr(self.before, kind)
        return seconds * delay > 0 and abs(seconds) <= abs(delay) + TOLERANCE_SECONDS

    def _describe_fencing(self) -> str:
        """Say which nodes are fenced, if that differs."""
        old, new = (Counter(event.node for event in timeline.fencings) for timeline in (self._first, self._second))
        if old == new:
            return ""
        before, after = _format_counts(old, self._lang), _format_counts(new, self._lang)
        if not old:
            return self._say("differs.fenced.added", after=after)
        if not new:
            return self._say("differs.fenced.removed", before=before)
        return self._say("differs.fenced", before=before, after=after)

    def _list_others(self) -> list[str]:
        """Return the other resources that differ. A group or clone is left out if a member stands for it."""
        differing = [name for name, pair in self._summaries.items() if list_differences(*pair)]
        others = []
        for name in differing:
            members = set(self._second.configuration.members.get(name, ())) - {name}
            if name != self.resource and members.isdisjoint(differing):
                others.append(name)
        return others


def _format_counts(counts: Counter[str], lang: str) -> str:
    return format_list([name if count == 1 else f"{name} (×{count})" for name, count in counts.items()], lang)
