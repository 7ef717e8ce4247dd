"""Describe how a session and its alternative ended, and why they differ or do not."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping, Sequence
from typing import Any, Final

from hasim.core.cib.score import format_score
from hasim.explain.cause import format_names
from hasim.i18n import format_list, translate
from hasim.i18n.display import format_duration, format_seconds, truncate
from hasim.replay.editing.alternative import COMMAND, AlternativeBuilder, SettingChange, get_alternative_settings
from hasim.replay.editing.settings import has_fence_device, read_setting
from hasim.replay.history.actions import Action
from hasim.replay.history.outage_phases import PHASES
from hasim.replay.history.timeline import Timeline
from hasim.replay.serialization import ReplayT
from hasim.views import difference_reasons as reasons
from hasim.views.differences import (
    TOLERANCE_SECONDS,
    ResourceSummary,
    choose_member,
    choose_subject,
    compare_phases,
    list_differences,
    summarize_resources,
)
from hasim.views.timeline_series import ResourceSelection, choose_resource, format_action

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


def _name_action(builder: AlternativeBuilder[Any], action: Action, lang: str) -> str:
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
    before, after : ResourceSummary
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
        points to the last primitive with clients that failed. Otherwise, it is the one that the timeline follows.
        """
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

    def _describe_state(self, prefix: str, summary: ResourceSummary, timeline: Timeline) -> str:
        """Return where and how a resource ends up running. `prefix` selects the group of messages."""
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
        """Return sentences that say what differs most, why, and what else changes. Some may be empty or repeated."""
        builder = self._builder
        is_unchanged = not builder.commands and builder.original.nodes == builder.alternative.nodes
        if is_unchanged:
            return [self._say("unchanged")]
        kinds = [difference.kind for difference in list_differences(self.before, self.after)]
        fencing, others = self._describe_fencing(), self._list_others()
        if not kinds:
            return self._explain_sameness(fencing, others)

        sentences = self._explain_differences(kinds)
        sentences += [self._warn_about_duplicates(), *fencing, *self._list_facts(kinds)]
        if others:
            others_with_clients = [name for name in others if name in self._with_clients]
            sentences.append(self._say("others", names=format_names(others_with_clients or others, self._lang)))
        return sentences

    def _explain_differences(self, kinds: Sequence[str]) -> list[str]:
        """Describe each kind of difference of `resource`, and say why it ends elsewhere or takes another course."""
        sentences = []
        if "placement" in kinds:
            sentences += [self._describe_difference(self.resource, "placement"), *self._list_facts(kinds)]
            sentences += self._explain_end(self.primitive, self.before, self.after)
        for kind in ("duplicated", "outages"):
            if kind in kinds:
                sentences.append(self._describe_difference(self.resource, kind))
        if "downtime" in kinds:
            sentences += self._explain_downtime()
        if "placement" not in kinds:
            sentences.append(self._explain_course())
        return sentences

    def _explain_course(self) -> str:
        """Say why a resource fares differently although it ends in the same place, or return ""."""
        builder, lang = self._builder, self._lang
        added_seconds = self.after.downtime - self.before.downtime
        return (
            self._explain_shared_problem()
            or reasons.explain_longest_outage(builder.alternative, self.resource, added_seconds, lang)
            or reasons.explain_last_decision(builder, self.primitive, lang)
        )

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
            sentences += [self.explain()[0], *self._describe_fencing()[:1]]
        trial_outcome = self._describe_outcome(enforced, trial_timeline)
        return [*sentences, self._say("why.quorum.enforced", outcome=trial_outcome)]

    def _explain_end(self, primitive: str, before: ResourceSummary, after: ResourceSummary) -> list[str]:
        """Say why a resource ends as it does in the alternative, and what kept it down in the original.

        As in `explain`, a sentence is empty if its reason is unknown.
        """
        builder, lang = self._builder, self._lang
        if "absent" in (before.state, after.state):  # Only one session has the resource.
            return []
        if not after.is_healthy:
            return [reasons.explain_problem(builder.alternative, primitive, builder.changes, lang)]

        decision = reasons.explain_last_decision(builder, primitive, lang, must_be_final=True)
        if before.is_healthy:  # It works in both sessions, so only its place needs a reason.
            return [decision or reasons.explain_place(builder.alternative, primitive, lang)]

        # It works only in the alternative. In the original, it either ran twice or was kept down.
        sentences = [decision]
        if before.state != "duplicated":
            obstacle = reasons.explain_problem(builder.original, primitive, builder.changes, lang)
            sentences.append(self._say("why.original", text=obstacle) if obstacle else "")
        return sentences

    def _explain_shared_problem(self) -> str:
        """Say what keeps the resource down if it ends that way in both sessions."""
        if self.after.state not in ("stopped", "blocked"):
            return ""
        return reasons.explain_problem(self._builder.alternative, self.primitive, self._builder.changes, self._lang)

    def _explain_downtime(self) -> list[str]:
        """Give the two downtimes, and the one part that makes the difference or the figures of each part that does."""
        parts = compare_phases(self._builder, self.resource)
        added_seconds = {part: new - old for part, (old, new) in parts.items()}
        total_added = self.after.downtime - self.before.downtime
        notable = self._list_notable_parts(added_seconds, total_added)
        is_single_phase = len(notable) == 1 and notable[0] in PHASES
        if is_single_phase and abs(total_added - added_seconds[notable[0]]) <= TOLERANCE_SECONDS:
            # This phase accounts for the whole difference, so one sentence is enough.
            direction = "longer" if total_added > 0 else "shorter"
            sentences = [self._describe_difference(self.resource, "downtime", suffix=f".{notable[0]}.{direction}")]
        else:
            sentences = [self._describe_difference(self.resource, "downtime")]
            for part in notable:
                old, new = self._format_durations(*parts[part])
                sentences.append(self._say(f"part.{part}", before=old, after=new))
        added_nodes = len(self._second.nodes) - len(self._first.nodes)
        # The token timeout grows with the number of nodes, which explains a change in the same direction.
        if "detection" in notable and added_nodes * added_seconds["detection"] > 0:
            sentences.append(self._say("why.token"))
        return sentences

    def _list_notable_parts(self, added_seconds: Mapping[str, float], total_added: float) -> list[str]:
        """Return the parts of the downtime that have changed enough to be mentioned, in the order of mention."""
        min_seconds = max(TOLERANCE_SECONDS / 2, abs(total_added) / 10)
        notable = [part for part, seconds in added_seconds.items() if abs(seconds) > min_seconds]
        changed_settings = {change.name for change in self._builder.changes}
        if changed_settings.isdisjoint(("monitor_interval", "node_count", COMMAND)):
            # No other change affects detection. The outage has only begun at another moment.
            notable = [part for part in notable if part != "detection"]
        # The largest change comes first, and the parts that no setting decides come last.
        return sorted(notable, key=lambda part: (part in ("pause", "chance"), -abs(added_seconds[part])))

    def _explain_sameness(self, fencing: Sequence[str], others: Sequence[str]) -> list[str]:
        """Explain a comparison in which no resource with clients differs.

        `fencing` has the sentences about differences in fencing, and `others` the other resources that differ.
        """
        builder, lang = self._builder, self._lang
        sentences = [self._say("same.services" if others or fencing else "same"), *fencing]
        sentences.append(self._explain_shared_problem())
        if others:
            return [*sentences, *self._explain_others(others)]
        changes_preference = any(change.name == "preferred_node" for change in builder.changes)
        if not builder.actions and not changes_preference:  # Nothing happened that could have tested the change.
            return [*sentences, self._say("no_actions")]
        decision = reasons.explain_last_decision(builder, self.primitive, lang)
        if decision:  # The resource reached the same end by another path.
            return [*sentences, self._say("why.path"), decision, *self._list_facts(["placement"])]
        return [*sentences, *self._list_facts([])]

    def _explain_others(self, others: Sequence[str]) -> list[str]:
        """Explain the largest difference of the first of the resources, and only name the rest."""
        name, *rest = others
        before, after = self._summaries[name]
        largest, *_ = list_differences(before, after)
        sentences = [self._describe_difference(name, largest.kind)]
        if largest.kind == "placement":
            sentences += self._explain_end(name, before, after)
        if rest:
            sentences.append(self._say("others", names=format_names(rest, self._lang)))
        return [*sentences, *self._list_facts([largest.kind])]

    def _list_facts(self, kinds: Sequence[str]) -> list[str]:
        """Return facts about the changed settings, except those that the reason for a placement names anyway.

        `kinds` are the kinds of the differences that are being explained.
        """
        already_named = []
        if "placement" in kinds:
            already_named += ["stickiness", "preferred_node", "migration_threshold"]
        if self.before.is_healthy and not self.after.is_healthy:
            already_named += ["no_quorum_policy", "node_count"]
        builder, lang = self._builder, self._lang
        changes = [change for change in builder.changes if change.name not in already_named]
        return [reasons.describe_setting(builder, each, self.primitive, lang, self._is_on_board) for each in changes]

    def _describe_difference(self, name: str, kind: str, suffix: str = "") -> str:
        """Return a sentence with the two figures of a difference. `suffix` selects a message that has the reason."""
        before, after = self._summaries[name]
        if kind == "placement":
            old = self._describe_state("state", before, self._first)
            new = self._describe_state("state", after, self._second)
        elif kind == "outages":
            old, new = str(before.outages), str(after.outages)
        else:  # "downtime" and "duplicated" are also the fields of a summary that hold the seconds.
            old, new = self._format_durations(getattr(before, kind), getattr(after, kind))
        return self._say(f"differs.{kind}{suffix}", resource=name, before=old, after=new, count=after.outages)

    def _format_durations(self, *seconds: float) -> list[str]:
        """Format durations for comparison, in seconds if they would otherwise look the same."""
        texts = [format_duration(number, self._lang) for number in seconds]
        if len(set(texts)) > 1:
            return texts
        # The unit is too large to show the difference.
        return [translate("duration.seconds", self._lang, number=format_seconds(number)) for number in seconds]

    def _warn_about_duplicates(self) -> str:
        """Keep the session in which a resource ran twice from looking better because it had less downtime."""
        if self.before.state == "duplicated" and self.after.is_healthy and self.after.duplicated:
            # The alternative ends the duplication, but does not prevent it.
            return self._say("why.overlap", time=format_duration(self.after.duplicated, self._lang))
        shorter, longer = sorted((self.before, self.after), key=lambda summary: summary.downtime)
        only_shorter_ends_duplicated = shorter.state == "duplicated" and longer.state != "duplicated"
        only_shorter_ran_twice = shorter.duplicated and not longer.duplicated
        if shorter.downtime < longer.downtime and (only_shorter_ends_duplicated or only_shorter_ran_twice):
            return self._say("why.duplicates")
        return ""

    def _describe_fencing(self) -> list[str]:
        """Say which nodes are fenced and why, if that differs."""
        lang = self._lang
        old_counts = Counter(event.node for event in self._first.fencings)
        new_counts = Counter(event.node for event in self._second.fencings)
        if old_counts == new_counts:
            return []
        before, after = _format_counts(old_counts, lang), _format_counts(new_counts, lang)
        if not new_counts:
            return [self._say("differs.fenced.removed", before=before)]
        key = "differs.fenced" if old_counts else "differs.fenced.added"
        sentences = [self._say(key, before=before, after=after), reasons.explain_added_fencing(self._builder, lang)]
        cib = self._builder.original.cib()
        had_no_device = cib and not has_fence_device(cib)
        if had_no_device and SettingChange("fencing", True) in self._builder.changes:
            # Enabling fencing has added a device. With two nodes, it has a delay so that they do not fence each other.
            sentences.append(self._say("why.device.delayed" if len(self._second.nodes) == 2 else "why.device"))
        return sentences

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
