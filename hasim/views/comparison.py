"""Describe how a session and its alternative ended, and why they differ or do not."""

from __future__ import annotations

from typing import Any, Final

from hasim.core.cib.score import format_score
from hasim.explain.explanation import MAX_SUMMARY_WORDS
from hasim.explain.summary import count_words
from hasim.i18n import format_list, join_sentences, translate
from hasim.i18n.display import format_downtime_parts, format_duration, format_seconds, truncate
from hasim.replay.editing.alternative import COMMAND, AlternativeBuilder, SettingChange, get_alternative_settings
from hasim.replay.editing.divergence import Branch, find_divergence
from hasim.replay.editing.settings import read_setting
from hasim.replay.history.actions import HistoryAction
from hasim.replay.history.timeline import Timeline
from hasim.replay.log.verbs import format_verb
from hasim.replay.serialization import ReplayT
from hasim.views import difference_reasons as reasons
from hasim.views.differences import (
    TOLERANCE_SECONDS,
    ResourceOutcome,
    choose_member,
    choose_subject,
    compare_phases,
    list_differences,
    summarize_resources,
)
from hasim.views.labels import join_with_commas
from hasim.views.timeline_series import choose_resource, list_with_clients

_MAX_COMMAND_CHARACTERS: Final = 60
_MIN_PHASE_SHARE: Final = 0.25
"""The least share of a difference in downtime that a phase needs to explain it."""
ENFORCE_QUORUM: Final = SettingChange("no_quorum_policy", "stop")
"""The change that is tried if a cluster with more nodes ignores the loss of quorum."""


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


def create_quorum_trial(builder: AlternativeBuilder[ReplayT]) -> AlternativeBuilder[ReplayT] | None:
    """Return a builder for the same alternative with ``no-quorum-policy=stop``, or None if that is not worth trying.

    It is worth trying if the alternative has added nodes, but ignored a loss of quorum.
    """
    alternative = builder.alternative
    if len(alternative.nodes) <= len(builder.original.nodes):
        return None
    policy = read_setting(alternative.world, ENFORCE_QUORUM.name).get("")  # A cluster property has the key "".
    if policy != "ignore" or not reasons.list_inquorate(alternative.replay.timeline()):
        return None
    others = [change for change in builder.changes if change.name != ENFORCE_QUORUM.name]
    return AlternativeBuilder(builder.original, [*others, ENFORCE_QUORUM], logs=False)


def list_notes(builder: AlternativeBuilder[Any], lang: str) -> list[str]:
    """Return a sentence for each command that would have undone a change, and each action that was not possible."""
    notes = []
    for change, command in builder.overrides.items():
        notes.append(translate("what_if.enforced", lang, command=command, change=format_change(change, lang)))
    for action, reason in builder.skipped:
        notes.append(translate("what_if.skipped", lang, action=_name_action(builder, action, lang), reason=reason))
    # Hardware failures are replayed only on the original nodes, which favors a larger cluster.
    has_more_nodes = len(builder.alternative.nodes) > len(builder.original.nodes)
    if has_more_nodes and any(each.action.verb == "broken" for each in builder.actions):
        notes.append(translate("what_if.added_nodes_never_fail", lang))
    return notes


def _name_action(builder: AlternativeBuilder[Any], action: HistoryAction, lang: str) -> str:
    """Return the name of an action, with its number if the same action was taken several times."""
    label = " ".join([format_verb(action.verb, lang), *action.targets])
    actions = [each.action for each in builder.actions]
    same = [other for other in actions if other.verb == action.verb and other.targets == action.targets]
    if len(same) > 1 and action in same:
        return translate("what_if.action.numbered", lang, action=label, number=same.index(action) + 1)
    return translate("what_if.action.single", lang, action=label)


class ComparisonWriter:
    """Describes the results of a finished `AlternativeBuilder` in sentences.

    Attributes
    ----------
    resource, primitive : str
        The resource that differs most, and the primitive that represents it.
    before, after : ResourceOutcome
        What became of `resource` in the original and in the alternative.
    """

    def __init__(self, builder: AlternativeBuilder[Any], lang: str, *, is_on_board: bool = False) -> None:
        self._builder = builder
        self._lang = lang
        self._is_on_board = is_on_board
        self._original_timeline = builder.original.replay.timeline()
        self._alternative_timeline = builder.alternative.replay.timeline()
        self._with_clients = list_with_clients(self._original_timeline)
        preferred = self._choose_preferred()
        self._summaries = summarize_resources(builder.original, builder.alternative, preferred)
        self.resource = choose_subject(self._summaries, self._original_timeline, preferred)
        self.primitive = choose_member(self._summaries, self._original_timeline, self.resource, preferred)
        self.before, self.after = self._summaries[self.resource]

    def _choose_preferred(self) -> str:
        """Return the primitive that the question is most likely about.

        The first change that points to one decides: it names a resource, or it is a setting about failures, which
        points to the last primitive with clients that failed. Otherwise, it is the one that changed last,
        unless only others were ever down.
        """
        failures = [row.resource for row in self._original_timeline.fail_counts if row.cause == "failure"]
        failed: list[str] = [name for name in failures if name in self._with_clients]
        for change in self._builder.changes:
            if change.resource:
                return choose_resource(self._original_timeline, change.resource)
            if change.name in reasons.FAILURE_SETTINGS and failed:
                return failed[-1]
        last_changed = choose_resource(self._original_timeline)
        interrupted: list[str] = [
            outage.resource for outage in self._original_timeline.select_outages(self._with_clients)
        ]
        if interrupted and last_changed not in interrupted:
            return interrupted[-1]
        return last_changed

    def _translate(self, key: str, **fields: object) -> str:
        return translate(f"what_if.{key}", self._lang, **fields)

    def describe_outcomes(self) -> tuple[str, str]:
        """Return a line for each session, such as "httpd runs on node2, down for 19.1 s (3 outages)"."""
        original = self._describe_outcome(self.before, self._original_timeline)
        alternative = self._describe_outcome(self.after, self._alternative_timeline)
        return original, alternative

    def _describe_outcome(self, summary: ResourceOutcome, timeline: Timeline) -> str:
        """Return a resource's final state, followed by its duplication, its downtime and the fenced nodes."""
        if not summary.resource:
            return self._translate("outcome.empty")
        lang = self._lang
        parts = [self._describe_state(summary, timeline)]
        outages = timeline.select_outages([summary.resource])
        is_ongoing = bool(outages) and outages[-1].end is None
        if summary.duplicated:
            time = format_downtime_parts(summary.downtime, summary.duplicated, lang)
            parts.append(self._translate("outcome.so_far", time=time) if is_ongoing else time)
        elif outages:
            key = "outcome.still_down" if is_ongoing else "outcome.down"
            parts.append(self._translate(key, time=format_duration(summary.downtime, lang), count=summary.outages))
        elif summary.is_healthy:  # For an unhealthy resource, "no downtime" would read as a success.
            parts.append(self._translate("outcome.no_downtime"))
        if summary.fenced:
            parts.append(self._translate("outcome.fenced", nodes=format_list(summary.fenced, lang)))
        return join_with_commas(parts, lang)

    def _describe_state(self, summary: ResourceOutcome, timeline: Timeline) -> str:
        """Return where and how a resource ends up running."""
        state = summary.state
        is_partitioned = any(row.state in ("split", "inquorate") and row.end is None for row in timeline.node_states)
        if state == "duplicated" and is_partitioned:
            state = "split.promoted" if len(summary.promoted) > 1 else "split"
        nodes = format_list(summary.promoted or summary.nodes, self._lang)
        unpromoted = format_list([node for node in summary.nodes if node not in summary.promoted], self._lang)
        if state == "promoted" and unpromoted:
            state = "promoted.partly"
        return self._translate(f"outcome.{state}", resource=summary.resource, nodes=nodes, others=unpromoted)

    def explain(self) -> list[str]:
        """Return the fullest explanation that is short enough."""
        versions = self._list_explanations()
        for version in versions:
            if count_words(join_sentences(version, self._lang), self._lang) <= MAX_SUMMARY_WORDS:
                return version
        return versions[-1]

    def _list_explanations(self) -> list[list[str]]:
        """Return the ways to explain the first difference, from long to short. Some of their sentences are empty."""
        builder = self._builder
        if not builder.commands and builder.original.nodes == builder.alternative.nodes:
            return [[self._translate("unchanged")]]
        same_result = self._describe_sameness()
        risk = self._describe_risk()
        members = self._original_timeline.list_members(self.resource)
        # Look for the first decision that differs, for the main primitive or else for any member of its resource.
        branches = find_divergence(builder, [self.primitive]) or find_divergence(builder, members)
        if not branches:
            reason = self._explain_downtime() or self._explain_same_decisions()
            fallback = self._translate("why.same_decisions", resource=self.resource)
            return [[same_result, reason or fallback, risk], [same_result, fallback, risk]]
        return self._list_divergence_explanations(*branches, same_result, risk)

    def _list_divergence_explanations(
        self, original: Branch, alternative: Branch, same: str, risk: str
    ) -> list[list[str]]:
        """Return the ways to describe two different decisions, each between the sentences `same` and `risk`."""
        members = self._original_timeline.list_members(self.resource)
        has_new_timeout = any(change.name in ("failure_timeout", COMMAND) for change in self._builder.changes)
        expiry = reasons.describe_expiry(original, alternative, members, self._lang) if has_new_timeout else ""
        lead = expiry or reasons.locate_divergence(original, alternative, self._lang)
        first, second, reason = self._contrast_decisions(original, alternative)
        short_reason = reason.brief or reason.full
        is_ending_told = same or self._is_stopped_by_change(original, alternative)
        ending = "" if is_ending_told else reasons.describe_ending(alternative, self.primitive, self._lang)
        if not ending and any(each.decision and each.decision.kind == "fenced" for each in (original, alternative)):
            ending = self._explain_downtime()  # The resource ends up in the same place, so say what fencing costs.
        return [
            [same, lead, first, second, reason.full, ending, risk],
            [same, expiry, first, second, reason.full, ending, risk],
            [same, expiry, first, second, short_reason, ending, risk],
            [same, expiry, first, second, ending, risk],
        ]

    def _contrast_decisions(self, original: Branch, alternative: Branch) -> tuple[str, str, reasons.Reason]:
        """Return a sentence on what each session did, and the reason for the one that is told second.

        The reason is printed after both sentences, so the session that it explains comes second. A branch has no
        `decision` if it merely did not do what the other did.
        """
        old, old_reason = reasons.explain_branch(original, alternative, self.primitive, self._lang)
        new, new_reason = reasons.explain_branch(alternative, original, self.primitive, self._lang)
        new_sentence = self._translate("why.alternative", text=new)
        # Do not say the same twice: both sessions may fence the same node, for different reasons.
        old_sentence = "" if old == new else self._translate("why.original", text=old)

        # If only the alternative ends with the resource stopped, explain what keeps it stopped.
        if self._is_stopped_by_change(original, alternative):
            decided_to_stop = alternative.decision and alternative.decision.key[0] == "stopped"
            if not decided_to_stop:
                new_sentence = self._translate("why.ends_stopped", text=new, resource=self.primitive)
            obstacle = reasons.explain_state(self._builder.alternative, self.primitive, self._lang)
            return old_sentence, new_sentence, obstacle

        # A reason that is not about a changed setting usually holds in both sessions.
        if self._is_about_change(new_reason):
            return old_sentence, new_sentence, new_reason
        # What kept the original down matters more than how the alternative chose a node.
        was_left_down = original.decision is None or original.decision.kind == "stopped"
        if was_left_down and not self.before.nodes and self.after.is_healthy:
            obstacle = reasons.explain_stop(original, self.primitive, self._lang)
            if obstacle.full:
                return new_sentence, old_sentence, obstacle
        if self._is_about_change(old_reason) or not new_reason.full:
            return new_sentence, old_sentence, old_reason
        return old_sentence, new_sentence, new_reason

    def _is_about_change(self, reason: reasons.Reason) -> bool:
        """Return whether a reason is about the Pacemaker option of a changed setting."""
        specs = get_alternative_settings()
        options = {specs[change.name].option for change in self._builder.changes if change.name != COMMAND}
        options.discard("failure-timeout")  # The first sentence tells what it has changed.
        return bool(reason.full) and not options.isdisjoint(filter(None, reason.settings))

    def _is_stopped_by_change(self, original: Branch, alternative: Branch) -> bool:
        """Return whether only the alternative ends with the resource stopped, and not merely by staying idle."""
        only_original_acted = original.decision and not alternative.decision
        return self.after.state == "stopped" and self.before.is_healthy and not only_original_acted

    def _describe_sameness(self) -> str:
        """Say that the results are the same, or return ""."""
        if list_differences(self.before, self.after):
            return ""
        # The compared resource fares the same. Use a narrower wording if other resources or the fencings differ.
        has_other_difference = any(list_differences(*pair) for pair in self._summaries.values())
        old_fenced = sorted(event.node for event in self._original_timeline.fencings)
        new_fenced = sorted(event.node for event in self._alternative_timeline.fencings)
        return self._translate("same.services" if has_other_difference or old_fenced != new_fenced else "same")

    def _explain_same_decisions(self) -> str:
        """Say why the changes have altered no decision, or else what keeps the resource down, or return ""."""
        builder = self._builder
        lang = self._lang
        changes_preference = any(change.name == "preferred_node" for change in builder.changes)
        if not builder.actions and not changes_preference:  # Nothing happened that could have tested the change.
            return self._translate("no_actions")
        for change in builder.changes:
            fact = reasons.describe_setting(builder, change, self.primitive, lang, self._is_on_board)
            if fact:
                return fact
        if self.after.is_healthy:
            return ""
        return reasons.explain_state(builder.alternative, self.primitive, lang).full

    def explain_ignored_quorum(self, trial: AlternativeBuilder[Any]) -> list[str]:
        """Return sentences on how enforcing quorum would have been safer, or none if it would not.

        `trial` is the finished builder from `create_quorum_trial`. The sentences replace those of `explain`.
        """
        lang = self._lang
        trial_timeline = trial.alternative.replay.timeline()
        # `self.after` is the result of ignoring the loss of quorum, and `enforced` is that of the trial.
        _, enforced = summarize_resources(trial.original, trial.alternative, self.resource)[self.resource]
        ends_split = self.after.state == "duplicated"
        overlaps_less = ends_split or enforced.duplicated < self.after.duplicated - TOLERANCE_SECONDS
        fences_fewer = len(enforced.fenced) < len(self.after.fenced)
        is_trial_safer = enforced.is_healthy and (overlaps_less or fences_fewer)
        if not is_trial_safer:
            return []
        added_count = len(self._alternative_timeline.nodes) - len(self._original_timeline.nodes)
        inquorate = format_list(reasons.list_inquorate(self._alternative_timeline), lang)
        return [
            self._translate("why.quorum.defeats", count=added_count, nodes=inquorate),
            self._translate("why.quorum.enforced", outcome=self._describe_outcome(enforced, trial_timeline)),
        ]

    def _explain_downtime(self) -> str:
        """Return the durations of the phase that accounts for most of a difference in downtime, or ""."""
        added_downtime = self.after.downtime - self.before.downtime
        phases = compare_phases(self._original_timeline, self._alternative_timeline, self.resource)
        # Waiting is no reason, because it depends on what ends it, which may be the user's next action.
        phases.pop("waiting", None)
        if not any(change.name in ("monitor_interval", "node_count", COMMAND) for change in self._builder.changes):
            phases.pop("detection", None)  # No other change affects it. The outage has only begun at another moment.
        if abs(added_downtime) <= TOLERANCE_SECONDS or not phases:
            return ""

        # Find the phase that contributes the largest fraction of the difference.
        shares = {phase: (new - old) / added_downtime for phase, (old, new) in phases.items()}
        main_phase = max(shares, key=lambda phase: shares[phase])
        if shares[main_phase] < _MIN_PHASE_SHARE:
            return ""
        numbers = map(format_seconds, phases[main_phase])
        before, after = (translate("duration.seconds", self._lang, number=number) for number in numbers)
        reason = self._explain_detection(added_downtime) if main_phase == "detection" else ""
        outage_count = max(self.before.outages, self.after.outages)
        if outage_count > 1:
            after = self._translate("part.total", time=after, number=outage_count)
        return join_sentences([self._translate(f"part.{main_phase}", before=before, after=after), reason], self._lang)

    def _explain_detection(self, added_downtime: float) -> str:
        """Return why the alternative detected failures sooner or later, or "" if the reason is unknown."""
        intervals = reasons.describe_intervals(self._original_timeline, self._alternative_timeline, self._lang)
        if intervals:
            return intervals
        # The token timeout grows with the number of nodes, which explains a change in the same direction.
        added_nodes = len(self._alternative_timeline.nodes) - len(self._original_timeline.nodes)
        is_same_direction = added_nodes * added_downtime > 0
        return self._translate("why.token") if is_same_direction else ""

    def _describe_risk(self) -> str:
        """Return a warning if only one session ran a resource twice, or acted without quorum or fencing, or ""."""
        original = self._builder.original
        alternative = self._builder.alternative
        if bool(self.before.duplicated) != bool(self.after.duplicated):
            return self._translate("risk.duplicates.original" if self.before.duplicated else "risk.duplicates.changed")
        if reasons.has_acted_without_quorum(original) != reasons.has_acted_without_quorum(alternative):
            return self._translate("risk.quorum")
        if self.before.is_healthy and reasons.is_unprotected(original, alternative):
            return self._translate("risk.fencing")
        if self.after.is_healthy and reasons.is_unprotected(alternative, original):
            return self._translate("risk.fencing")
        return ""
