"""Describe how a session and its alternative ended, and why they differ or do not."""

from __future__ import annotations

from typing import Any, Final

from hasim.core.cib.score import format_score
from hasim.explain.cause import format_names
from hasim.i18n import format_list, translate
from hasim.i18n.display import format_duration, format_seconds, truncate
from hasim.replay.editing.alternative import COMMAND, AlternativeBuilder, SettingChange, get_alternative_settings
from hasim.replay.editing.divergence import Branch, find_divergence
from hasim.replay.editing.settings import has_fence_device, read_setting
from hasim.replay.history.actions import HistoryAction
from hasim.replay.history.timeline import Timeline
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
from hasim.views.timeline_series import choose_resource, format_action

_MAX_COMMAND_CHARACTERS: Final = 60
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
    """Return an unstarted builder with `ENFORCE_QUORUM` if the finished one has more nodes but ignored quorum."""
    alternative = builder.alternative
    if len(alternative.nodes) <= len(builder.original.nodes):
        return None
    policy = read_setting(alternative.world, ENFORCE_QUORUM.name).get("")
    if policy != "ignore":
        return None
    if not reasons.list_inquorate(alternative.replay.timeline()):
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
    has_more_nodes = len(builder.alternative.nodes) > len(builder.original.nodes)
    if has_more_nodes and any(each.action.verb == "broken" for each in builder.actions):
        notes.append(translate("what_if.added_nodes_never_fail", lang))
    return notes


def _name_action(builder: AlternativeBuilder[Any], action: HistoryAction, lang: str) -> str:
    """Return the name of an action, with its number if the same action was taken several times."""
    label = " ".join([format_action(action, lang), *action.targets])
    actions = [each.action for each in builder.actions]
    same = [other for other in actions if other.verb == action.verb and other.targets == action.targets]
    if len(same) > 1 and action in same:
        return translate("what_if.action.numbered", lang, action=label, number=same.index(action) + 1)
    return translate("what_if.action.single", lang, action=label)


class ComparisonWriter:
    """Words the results of a finished `AlternativeBuilder`.

    Attributes
    ----------
    resource, primitive : str
        The resource that differs most, and the primitive that represents it.
    before, after : ResourceOutcome
        What became of `resource` in the original and in the alternative.
    """

    def __init__(self, builder: AlternativeBuilder[Any], lang: str, *, is_on_board: bool = False) -> None:
        self._builder, self._lang, self._is_on_board = builder, lang, is_on_board
        self._first, self._second = builder.original.replay.timeline(), builder.alternative.replay.timeline()
        configuration = self._first.configuration
        self._with_clients = {name for service in configuration.services for name in configuration.members[service]}
        preferred = self._choose_preferred()
        self._summaries = summarize_resources(builder.original, builder.alternative, preferred)
        self.resource = choose_subject(self._summaries, self._first, preferred)
        self.primitive = choose_member(self._summaries, self._first, self.resource, preferred)
        self.before, self.after = self._summaries[self.resource]

    def _choose_preferred(self) -> str:
        """Return the primitive that the question is most likely about.

        The first change that points to one decides: it names a resource, or it is a setting about failures, which
        points to the last primitive with clients that failed. Otherwise, it is the one that changed last,
        unless only others were ever down.
        """
        failures = [row.resource for row in self._first.fail_counts if row.cause == "failure"]
        failed: list[str] = [name for name in failures if name in self._with_clients]
        for change in self._builder.changes:
            if change.resource:
                return choose_resource(self._first, change.resource)
            if change.name in reasons.FAILURE_SETTINGS and failed:
                return failed[-1]
        followed = choose_resource(self._first)
        interrupted = [outage.resource for outage in self._first.select_outages(self._with_clients)]
        return interrupted[-1] if interrupted and followed not in interrupted else followed

    def _say(self, key: str, **fields: object) -> str:
        return translate(f"what_if.{key}", self._lang, **fields)

    def describe_outcomes(self) -> tuple[str, str]:
        """Return a line for each session, such as "httpd runs on node2, down for 19.1 s (3 outages)"."""
        return self._describe_outcome(self.before, self._first), self._describe_outcome(self.after, self._second)

    def _describe_outcome(self, summary: ResourceOutcome, timeline: Timeline) -> str:
        """Return a resource's final state, followed by its duplication, its downtime and the fenced nodes."""
        if not summary.resource:
            return self._say("outcome.empty")
        lang = self._lang
        parts = [self._describe_state("outcome", summary, timeline)]
        if summary.duplicated:
            key = "outcome.still_duplicated" if summary.state == "duplicated" else "outcome.overlap"
            parts.append(self._say(key, time=format_duration(summary.duplicated, lang)))
        outages = timeline.select_outages([summary.resource])
        if outages:
            key = "outcome.still_down" if outages[-1].end is None else "outcome.down"
            parts.append(self._say(key, time=format_duration(summary.downtime, lang), count=summary.outages))
        elif summary.is_healthy:  # For an unhealthy resource, "no downtime" would read as a success.
            parts.append(self._say("outcome.no_downtime"))
        if summary.fenced:
            parts.append(self._say("outcome.fenced", nodes=format_list(summary.fenced, lang)))
        return translate("list.separator", lang).join(parts)

    def _describe_state(self, prefix: str, summary: ResourceOutcome, timeline: Timeline) -> str:
        """Return where and how a resource ends up running. `prefix` selects the group of messages."""
        state = summary.state
        is_partitioned = any(row.state in ("split", "inquorate") and row.end is None for row in timeline.node_states)
        if state == "duplicated" and is_partitioned:
            state = "split.promoted" if len(summary.promoted) > 1 else "split"
        nodes = format_list(summary.promoted or summary.nodes, self._lang)
        unpromoted = format_list([node for node in summary.nodes if node not in summary.promoted], self._lang)
        if state == "promoted" and unpromoted:
            state = "promoted.partly"
        return self._say(f"{prefix}.{state}", resource=summary.resource, nodes=nodes, others=unpromoted)

    def explain(self) -> list[str]:
        """Return sentences that say what differs most, why, and what else changes. Some may be empty or repeated."""
        builder = self._builder
        is_unchanged = not builder.commands and builder.original.nodes == builder.alternative.nodes
        if is_unchanged:
            return [self._say("unchanged")]
        kinds = [difference.kind for difference in list_differences(self.before, self.after)]
        others = self._list_others()
        sentences = [self._describe_difference(kind) for kind in kinds]
        if not kinds:
            old_nodes, new_nodes = (
                sorted(event.node for event in each.fencings) for each in (self._first, self._second)
            )
            sentences.append(self._say("same.services" if others or old_nodes != new_nodes else "same"))

        members = self._first.list_members(self.resource)
        branches = find_divergence(builder, [self.primitive]) or find_divergence(builder, members)
        if "downtime" in kinds and self.before.outages == self.after.outages:
            sentences += self._explain_downtime(has_diverged=bool(branches))
        sentences += self._warn()  # A risk directly follows the gain, because a small panel shows only a few lines.
        if branches and "absent" not in (self.before.state, self.after.state):
            sentences += self._explain_divergence(*branches)
        else:
            sentences += self._explain_same_decisions()
        sentences.append(self._describe_added_device())
        if others_with_clients := [name for name in others if name in self._with_clients]:
            sentences.append(self._say("others", names=format_names(others_with_clients, self._lang)))
        return sentences

    def _explain_divergence(self, original: Branch, alternative: Branch) -> list[str]:
        """Say what each session did where they first differ and why, and what is wrong at its end."""
        sentences = [reasons.locate_divergence(original, alternative, self._lang)]
        sides = ("alternative", alternative, original, self.after), ("original", original, alternative, self.before)
        for side, branch, other, summary in sides:
            text = reasons.explain_branch(branch, other, self.primitive, self._lang)
            problem = "" if summary.is_healthy else reasons.explain_problem(branch.session, self.primitive, self._lang)
            if problem and problem not in text:
                text = self._say("why.end", text=text, problem=problem) if text else problem
            if text:
                sentences.append(self._say(f"why.{side}", text=text))
        has_more_nodes = len(self._second.nodes) > len(self._first.nodes)
        if has_more_nodes and reasons.list_inquorate(self._first) and not reasons.list_inquorate(self._second):
            sentences.append(self._say("why.quorum.kept"))
        return sentences

    def _explain_same_decisions(self) -> list[str]:
        """Say why the changes have altered no decision, and what keeps the resource down nevertheless."""
        builder, lang = self._builder, self._lang
        sentences = []
        if self.after.state in ("stopped", "blocked"):
            sentences.append(reasons.explain_problem(builder.alternative, self.primitive, lang))
        changes_preference = any(change.name == "preferred_node" for change in builder.changes)
        if not builder.actions and not changes_preference:  # Nothing happened that could have tested the change.
            return [*sentences, self._say("no_actions")]
        for change in builder.changes:
            sentences.append(reasons.describe_setting(builder, change, self.primitive, lang, self._is_on_board))
        return sentences if any(sentences) else [self._say("why.same_decisions", resource=self.resource)]

    def explain_ignored_quorum(self, trial: AlternativeBuilder[Any]) -> list[str]:
        """Return what replaces `explain` if the finished `create_quorum_trial` turned out safer, or else nothing."""
        lang, trial_timeline = self._lang, trial.alternative.replay.timeline()
        # `self.after` is the result of ignoring the loss of quorum, and `enforced` is that of the trial.
        _, enforced = summarize_resources(trial.original, trial.alternative, self.resource)[self.resource]
        ends_split = self.after.state == "duplicated"
        overlaps_less = ends_split or enforced.duplicated < self.after.duplicated - TOLERANCE_SECONDS
        fences_fewer = len(enforced.fenced) < len(self.after.fenced)
        is_trial_safer = enforced.is_healthy and (overlaps_less or fences_fewer)
        if not is_trial_safer:
            return []
        added_count = len(self._second.nodes) - len(self._first.nodes)
        inquorate = format_list(reasons.list_inquorate(self._second), lang)
        sentences = [self._say("why.quorum.defeats", count=added_count, nodes=inquorate)]
        # If both end in a split brain, its duration depends only on when they happen to end.
        both_end_split = ends_split and self.before.state == "duplicated"
        if not both_end_split or not list_differences(self.before, self.after):
            # Keep only what differs. The reason has been given above.
            sentences.append(self.explain()[0])
        trial_outcome = self._describe_outcome(enforced, trial_timeline)
        return [*sentences, self._say("why.quorum.enforced", outcome=trial_outcome)]

    def _explain_downtime(self, *, has_diverged: bool) -> list[str]:
        """Give the figures of each part of the downtime that has changed, except those that other decisions explain."""
        parts = compare_phases(self._first, self._second, self.resource)
        added_seconds = {part: new - old for part, (old, new) in parts.items()}
        min_seconds = max(TOLERANCE_SECONDS / 2, abs(self.after.downtime - self.before.downtime) / 10)
        notable = [part for part, seconds in added_seconds.items() if abs(seconds) > min_seconds]
        # Waiting is no reason, because it depends on what ends it, which may be the user's next action.
        ignored = ("waiting", "recovery", "chance") if has_diverged else ("waiting",)
        notable = [part for part in notable if part not in ignored]
        changed_settings = {change.name for change in self._builder.changes}
        if changed_settings.isdisjoint(("monitor_interval", "node_count", COMMAND)):
            # No other change affects detection. The outage has only begun at another moment.
            notable = [part for part in notable if part != "detection"]
        sentences = []
        # The largest change comes first, and the part that no setting decides comes last.
        for part in sorted(notable, key=lambda part: (part == "chance", -abs(added_seconds[part]))):
            old, new = self._format_durations(*parts[part])
            sentences.append(self._say(f"part.{part}", before=old, after=new))
        if "detection" in notable:
            sentences.append(reasons.describe_intervals(self._first, self._second, self._lang))
        added_nodes = len(self._second.nodes) - len(self._first.nodes)
        # The token timeout grows with the number of nodes, which explains a change in the same direction.
        if "detection" in notable and added_nodes * added_seconds["detection"] > 0:
            sentences.append(self._say("why.token"))
        return sentences

    def _describe_difference(self, kind: str) -> str:
        """Return a sentence with the two figures of a difference."""
        before, after = self.before, self.after
        if kind == "placement":
            old = self._describe_state("state", before, self._first)
            new = self._describe_state("state", after, self._second)
        elif kind == "outages":
            old, new = str(before.outages), str(after.outages)
        else:  # "downtime" and "duplicated" are also the fields of a summary that hold the seconds.
            old, new = self._format_durations(getattr(before, kind), getattr(after, kind))
        return self._say(f"differs.{kind}", resource=self.resource, before=old, after=new, count=after.outages)

    def _format_durations(self, *seconds: float) -> list[str]:
        """Format durations for comparison, in seconds if they would otherwise look the same."""
        texts = [format_duration(number, self._lang) for number in seconds]
        if len(set(texts)) > 1:
            return texts
        # The unit is too large to show the difference.
        return [translate("duration.seconds", self._lang, number=format_seconds(number)) for number in seconds]

    def _warn(self) -> list[str]:
        """Keep a session from looking better because it ran a resource twice, or did without a safeguard."""
        original, alternative, lang = self._builder.original, self._builder.alternative, self._lang
        before, after = self.before, self.after
        sentences = []
        old_nodes, new_nodes = map(reasons.list_acting_without_quorum, (original, alternative))
        if bool(old_nodes) != bool(new_nodes):
            side = "alternative" if new_nodes else "original"
            sentences.append(self._say(f"risk.quorum.{side}", nodes=format_list(old_nodes or new_nodes, lang)))
        is_split_in_one = (before.state == "duplicated") != (after.state == "duplicated")
        if before.state == "duplicated" and after.is_healthy and after.duplicated:
            # The alternative ends the duplication, but does not prevent it.
            sentences.append(self._say("why.overlap", time=format_duration(after.duplicated, lang)))
        elif is_split_in_one or any(each.kind == "duplicated" for each in list_differences(before, after)):
            sentences.append(self._say("why.duplicates"))
        looks_safe = before.is_healthy and not before.duplicated and reasons.is_unprotected(original, alternative)
        if looks_safe or (after.is_healthy and reasons.is_unprotected(alternative, original)):
            sentences.append(self._say("risk.fencing"))
        return sentences

    def _describe_added_device(self) -> str:
        """Say that a node was fenced with a device that enabling fencing has added, or return ""."""
        cib = self._builder.original.cib()
        had_no_device = cib and not has_fence_device(cib)
        if not had_no_device or not self.after.fenced or SettingChange("fencing", True) not in self._builder.changes:
            return ""
        # With two nodes, it has a delay so that they do not fence each other.
        return self._say("why.device.delayed" if len(self._second.nodes) == 2 else "why.device")

    def _list_others(self) -> list[str]:
        """Return the other resources that differ. A group or clone is left out if a member stands for it."""
        differing = [name for name, pair in self._summaries.items() if list_differences(*pair)]
        others = []
        for name in differing:
            members = set(self._second.configuration.members.get(name, ())) - {name}
            if name != self.resource and members.isdisjoint(differing):
                others.append(name)
        return others
