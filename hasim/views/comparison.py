"""Describe how a session and its alternative ended, and why they differ or do not."""

from __future__ import annotations

import re
from collections.abc import Sequence
from functools import partial
from typing import Any, Final, NamedTuple, TypeVar

from hasim.core.cib.score import format_score
from hasim.explain.explanation import MAX_SUMMARY_WORDS
from hasim.explain.summary import count_words
from hasim.i18n import format_list, join_sentences, translate
from hasim.i18n.display import format_downtime_parts, format_duration, truncate
from hasim.replay.editing.alternative import COMMAND, AlternativeBuilder, SettingChange, get_alternative_settings
from hasim.replay.editing.divergence import Branch, find_divergence
from hasim.replay.editing.observation import observe_runs
from hasim.replay.editing.settings import read_setting
from hasim.replay.history.actions import HistoryAction
from hasim.replay.history.timeline import Timeline
from hasim.replay.history.timeline_steps import TimelineStep
from hasim.replay.log.verbs import format_verb
from hasim.replay.replay import Replay
from hasim.replay.serialization import ReplayT
from hasim.views import difference_reasons as reasons
from hasim.views.differences import (
    TOLERANCE_SECONDS,
    ResourceOutcome,
    choose_member,
    choose_subject,
    compare_phases,
    find_longest_interval,
    list_differences,
    summarize_resources,
)
from hasim.views.labels import join_with_commas
from hasim.views.timeline_series import choose_resource, find_service, list_with_clients

_MAX_COMMAND_CHARACTERS: Final = 60
_MIN_PHASE_SHARE: Final = 0.25
"""The least share of a difference in downtime that a phase needs to explain it."""
_RUN_NAMES: Final = ("original", "changed")
_StepT = TypeVar("_StepT", HistoryAction, TimelineStep)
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
    if not builder.added_nodes:
        return None
    policy = read_setting(alternative.world, ENFORCE_QUORUM.name).get("")  # A cluster property has the key "".
    if policy != "ignore" or not reasons.list_inquorate(alternative.replay.timeline()):
        return None
    others = [change for change in builder.changes if change.name != ENFORCE_QUORUM.name]
    return AlternativeBuilder(builder.original, [*others, ENFORCE_QUORUM], logs=False)


def list_notes(builder: AlternativeBuilder[Any], lang: str) -> list[str]:
    """Return a sentence for each way in which the alternative does not simply repeat what the user did."""
    notes = []
    added = builder.added_nodes
    for node in builder.joined_sides:
        notes.append(
            translate("what_if.joined_side", lang, nodes=format_list(added, lang), node=node, count=len(added))
        )
    for change, command in builder.overrides.items():
        notes.append(translate("what_if.enforced", lang, command=command, change=format_change(change, lang)))
    actions = [each.action for each in builder.actions]
    for action, reason in builder.skipped:
        notes.append(translate("what_if.skipped", lang, action=_name_step(action, actions, lang), reason=reason))
    # Hardware failures are replayed only on the original nodes, which favors a larger cluster.
    if added and any(each.action.verb == "broken" for each in builder.actions):
        notes.append(translate("what_if.added_nodes_never_fail", lang))
    return notes


def _name_step(step: _StepT, steps: Sequence[_StepT], lang: str) -> str:
    """Return the name of an action or a step, with its number if `steps` has several like it."""
    label = " ".join([format_verb(step.verb, lang), *step.targets])
    same = [other for other in steps if other.verb == step.verb and other.targets == step.targets]
    if len(same) > 1 and step in same:
        return translate("what_if.action.numbered", lang, action=label, number=same.index(step) + 1)
    return translate("what_if.action.single", lang, action=label)


class _Finding(NamedTuple):
    """Something that happens in only one run, and why. `side` is 0 for the original, and 1 for the alternative."""

    side: int
    event: str
    reason: reasons.Reason
    is_later: bool = False
    """Whether the reason describes a state that further actions have led to, after the runs first differed."""


class ComparisonWriter:
    """Describes the results of a finished `AlternativeBuilder` in sentences.

    Every explanation has one form: how each run ends, the first step at which they differ, and a reason that holds in
    only one of them.

    Attributes
    ----------
    resource, primitive : str
        The resource that differs most, and the primitive that represents it.
    before, after : ResourceOutcome
        What became of `resource` in the original and in the alternative.
    """

    def __init__(
        self, builder: AlternativeBuilder[Any], runs: tuple[Replay, Replay], lang: str, *, is_on_board: bool = False
    ) -> None:
        """Compare the `runs` that `observe_runs` has returned for the builder."""
        self._builder = builder
        self._runs = runs
        self._lang = lang
        self._is_on_board = is_on_board
        self._original_timeline, self._alternative_timeline = (run.replay.timeline() for run in runs)
        self._with_clients = list_with_clients(self._original_timeline)
        preferred = self._choose_preferred()
        self._summaries = summarize_resources(*runs, preferred)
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
        is_ongoing = timeline.is_down(summary.resource)
        if summary.duplicated:
            time = format_downtime_parts(summary.downtime, summary.duplicated, lang)
            parts.append(self._translate("outcome.so_far", time=time) if is_ongoing else time)
        elif summary.outages:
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

    def explain(self, quorum_advice: Sequence[str] = ()) -> str:
        """Return the fullest explanation that is short enough. `quorum_advice` replaces its step and its reason."""
        builder = self._builder
        if not builder.commands and builder.original.nodes == builder.alternative.nodes:
            return self._translate("unchanged")
        members = self._original_timeline.list_members(self.resource)
        # Look for the first decision that differs, for the main primitive or else for any member of its resource.
        branches = find_divergence(self._runs, builder.actions, [self.primitive])
        branches = branches or find_divergence(self._runs, builder.actions, members)
        findings = self._list_findings(branches) if branches else []
        findings += filter(None, [self._explain_downtime()])
        endings = [self._describe_endings(has_branches=bool(branches)), self._describe_other_outages()]
        if self.before.is_healthy and self.after.is_healthy and list_differences(self.before, self.after):
            endings.reverse()  # A service that stays down matters more than a difference in one that runs.
        ending = join_sentences(endings, self._lang)
        step = self._describe_first_step(branches) if findings else ""

        def fits(version: Sequence[str]) -> bool:
            return count_words(join_sentences([ending, *version], self._lang), self._lang) <= MAX_SUMMARY_WORDS

        def rank(finding: _Finding) -> tuple[bool, bool, bool]:
            # A shortened reason can lose the very clause that holds in only one run.
            is_whole = fits([step, self._tell(finding, "", finding.reason.full)]) if finding.reason.full else False
            is_about_change = self._is_about_change(finding.reason)
            return is_about_change, bool(finding.reason.full), is_about_change and is_whole

        if quorum_advice:
            versions = [list(quorum_advice), [quorum_advice[0]]]
        elif findings:
            versions = self._list_wordings(step, max(findings, key=rank))
        else:
            versions = [[self._explain_same_decisions()], []]
        return join_sentences([ending, *next(filter(fits, versions), versions[-1])], self._lang)

    # How each run ends

    def _describe_endings(self, *, has_branches: bool) -> str:
        """Say how both runs end, starting with the one that has a problem."""
        problems = [self._describe_problem(side) for side in (0, 1)]
        if problems[0] != problems[1]:
            worse = self._find_worse_side()
            other = (self.before, self.after)[1 - worse]
            nodes = format_list(other.promoted or other.nodes, self._lang)
            second = problems[1 - worse] or self._translate(f"end.{other.state}", nodes=nodes)
            key = f"end.{_RUN_NAMES[worse]}"
            return self._translate(key, resource=self.resource, first=problems[worse], second=second)

        shared = self._translate("end.both", resource=self.resource, problem=problems[0]) if problems[0] else ""
        if not list_differences(self.before, self.after):
            return join_sentences([self._describe_sameness(), shared], self._lang)
        if self.after.state == "duplicated":  # Its length is beside the point.
            return shared
        is_chance = not has_branches and self._is_chance()
        return join_sentences([shared, self._contrast_results(is_chance=is_chance)], self._lang)

    def _describe_other_outages(self) -> str:
        """Name the services other than that of `resource` that end down, and the runs in which they do."""
        own_service = find_service(self._original_timeline, self.resource)
        down = []
        for side, timeline in enumerate((self._original_timeline, self._alternative_timeline)):
            names = filter(timeline.is_down, timeline.configuration.services)
            down.append({name for name in names if self._summaries[name][side].state != "duplicated"} - {own_service})
        old, new = down
        sentences = []
        for runs, services in (("changed", new - old), ("original", old - new), ("both", old & new)):
            if services:
                listed = format_list(sorted(services), self._lang)
                sentences.append(self._translate(f"down.{runs}", resources=listed, count=len(services)))
        return join_sentences(sentences, self._lang)

    def _describe_problem(self, side: int) -> str:
        """Return the predicate of a sentence about a run's risk to data or its lasting outage, or "" for neither."""
        outcome, other_outcome = self._summaries[self.resource][side], self._summaries[self.resource][1 - side]
        run, other = self._runs[side], self._runs[1 - side]
        nodes = format_list(outcome.promoted or outcome.nodes, self._lang)
        if not self.resource:
            return ""
        if outcome.state == "duplicated":
            return self._translate("end.duplicated.promoted" if outcome.promoted else "end.duplicated", nodes=nodes)
        if outcome.state == "blocked" and not run.replay.timeline().is_down(self.resource):
            return self._translate("end.blocked.serving", nodes=nodes)
        if not outcome.is_healthy:
            key = outcome.state if outcome.state in ("blocked", "absent") else "down"
            return self._translate(f"end.{key}", nodes=nodes)
        margin = TOLERANCE_SECONDS if other_outcome.duplicated else 0
        if outcome.duplicated > other_outcome.duplicated + margin:
            return self._translate("end.was_duplicated", time=format_duration(outcome.duplicated, self._lang))
        if reasons.has_acted_without_quorum(run) and not reasons.has_acted_without_quorum(other):
            return self._translate("end.inquorate")
        if reasons.is_unprotected(run, other):
            return self._translate("end.unfenced")
        return ""

    def _find_worse_side(self) -> int:
        """Return the run that risks data, or else is still down, or else was down for longer. A tie gives 1."""

        def rank(side: int) -> tuple[bool, bool, bool, float]:
            outcome = self._summaries[self.resource][side]
            has_problem = bool(self._describe_problem(side))
            has_risk = has_problem and outcome.is_healthy
            return outcome.state == "duplicated", has_risk, has_problem, round(outcome.downtime)

        return max((1, 0), key=rank)

    def _describe_sameness(self) -> str:
        """Say that the results are the same. The wording is narrower if other resources or the fencings differ."""
        has_other_difference = any(list_differences(*pair) for pair in self._summaries.values())
        old_fenced = sorted(event.node for event in self._original_timeline.fencings)
        new_fenced = sorted(event.node for event in self._alternative_timeline.fencings)
        if has_other_difference or old_fenced != new_fenced:
            return self._translate("same.services")
        return self._translate("same.by_chance" if self._is_chance() else "same")

    def _contrast_results(self, *, is_chance: bool) -> str:
        """Give the final nodes and the downtime of two runs with the same problem or none, as far as they differ."""
        before, after = self.before, self.after
        # The promoted instance of a clone matters most, unless only another instance differs.
        old_nodes, new_nodes = before.promoted, after.promoted
        if old_nodes == new_nodes:
            old_nodes, new_nodes = before.nodes, after.nodes
        parts = []
        if old_nodes and new_nodes and old_nodes != new_nodes:
            parts.append("nodes")
        if abs(after.downtime - before.downtime) > TOLERANCE_SECONDS or not parts:
            parts.append("chance" if is_chance and not parts else "downtime")
        return self._translate(
            f"end.{'.'.join(parts)}",
            resource=self.resource,
            old_nodes=format_list(old_nodes, self._lang),
            new_nodes=format_list(new_nodes, self._lang),
            before=format_duration(before.downtime, self._lang),
            after=format_duration(after.downtime, self._lang),
        )

    # The first step at which the runs differ

    def _describe_first_step(self, branches: tuple[Branch, Branch] | None) -> str:
        """Name the step before the first decision that differs or, without one, before the first outage that does."""
        moments = []  # Each has a run and a time in seconds.
        if branches:
            moments = [(each.session, each.decision.event.time / 1000) for each in branches if each.decision]
            if not moments:
                return self._translate("first.start")
        else:
            old, new = (run.replay.timeline().list_unavailable_periods([self.resource]) for run in self._runs)
            for (start, end), (new_start, new_end) in zip(old, new, strict=False):
                if abs((end - start) - (new_end - new_start)) > TOLERANCE_SECONDS:
                    moments.append((self._runs[0], start))
        if not moments:
            return ""
        run, seconds = moments[0]
        steps = run.replay.timeline().steps
        earlier = [step for step in steps if step.time <= seconds and step.verb != "wait"]
        return self._translate("first.step", step=_name_step(earlier[-1], steps, self._lang)) if earlier else ""

    # The reason

    def _list_findings(self, branches: tuple[Branch, Branch]) -> list[_Finding]:
        """Return what keeps only one run down, and what each did where they first differ, the worse one first."""
        lang = self._lang
        worse = self._find_worse_side()
        outcomes = self._summaries[self.resource]
        findings = []
        for side in (worse, 1 - worse):
            state = outcomes[side].state
            if state in ("running", "promoted", "duplicated", outcomes[1 - side].state):
                continue
            obstacle = reasons.explain_state(self._runs[side], self.primitive, lang)
            # Any other obstacle exists in both runs, but only here does it leave no node.
            is_shared = state == "stopped" and not self._is_about_change(obstacle)
            status = self._runs[side].view()
            needs_node = not (status and status.resources.get(self.primitive))  # on-fail=ignore keeps it "Started".
            event = self._translate("decision.nowhere", resource=self.primitive) if is_shared and needs_node else ""
            if obstacle.full:
                is_later = any(each.positions[side] >= branches[side].end for each in self._builder.actions)
                findings.append(_Finding(side, event, obstacle, is_later))

        members = self._original_timeline.list_members(self.resource)
        decided = [reasons.explain_branch(branches[side], branches[1 - side], self.primitive, lang) for side in (0, 1)]
        first = worse if any(branch.decision for branch in branches) else 1  # Only the change can alter the start.
        for side in (first, 1 - first):
            event, reason = decided[side]
            _, other_reason = decided[1 - side]
            expiry = reasons.explain_expiry(branches[side], branches[1 - side], members, lang)
            if self._is_about_change(expiry):
                reason = expiry
            findings.append(_Finding(side, event, reasons.Reason() if reason.full == other_reason.full else reason))
        return findings

    def _is_about_change(self, reason: reasons.Reason) -> bool:
        """Return whether a reason is about the Pacemaker option of a changed setting, or one that a command names."""
        specs = get_alternative_settings()
        options: set[str] = set()
        for change in self._builder.changes:
            if change.name == COMMAND:
                options.update(re.findall(r"[\w-]+", change.value))
            else:
                options.add(specs[change.name].option)
        return not options.isdisjoint(reason.settings)

    def _tell(self, finding: _Finding, event: str, reason: str) -> str:
        """Return a sentence about the run of a finding, with an event, a reason, or both."""
        reason = self._continue_sentence(reason)
        text = self._translate("why.event", event=event, reason=reason) if event and reason else reason
        text = text or event + translate("sentence.end", self._lang)
        suffix = ".later" if finding.is_later else ""
        return self._translate(f"why.{_RUN_NAMES[finding.side]}{suffix}", text=text)

    def _list_wordings(self, step: str, finding: _Finding) -> list[list[str]]:
        """Return the ways to tell the first step and a finding, from long to short."""
        tell = partial(self._tell, finding)
        event, (full, brief, _) = finding.event, finding.reason
        wordings = []
        for reason in filter(None, [full, brief]):
            wordings += [[step, tell(event, reason)], [step, tell("", reason)]]
        if full:
            wordings.append([tell("", full)])
        if event:
            wordings.append([step, tell(event, "")])
        return [*wordings, [step], []]

    def _continue_sentence(self, text: str) -> str:
        """Return a sentence without its initial capital, unless that belongs to a name."""
        word = text.partition(" ")[0]
        is_name = word in ("Corosync", "Pacemaker", *self._runs[0].nodes, *self._summaries)
        return text if is_name or not word.istitle() else text[0].lower() + text[1:]

    def _explain_same_decisions(self) -> str:
        """Say why the changes have altered no decision, or else what keeps the resource down."""
        builder = self._builder
        lang = self._lang
        changes_preference = any(change.name == "preferred_node" for change in builder.changes)
        if not builder.actions and not changes_preference:  # Nothing happened that could have tested the change.
            return self._translate("no_actions")
        start = builder.actions[0].positions[1] if builder.actions else None
        for change in builder.changes:
            fact = reasons.describe_setting(self._runs, start, change, self.primitive, lang, self._is_on_board)
            if fact:
                return fact
        obstacle = "" if self.after.is_healthy else reasons.explain_state(self._runs[1], self.primitive, lang).full
        return obstacle or self._translate("why.same_decisions", resource=self.resource)

    def advise_quorum(self, trial: AlternativeBuilder[Any]) -> list[str]:
        """Return sentences on how enforcing quorum would have been safer, or none if it would not.

        `trial` is the finished builder from `create_quorum_trial`.
        """
        lang = self._lang
        runs = observe_runs(trial)
        # `self.after` is the result of ignoring the loss of quorum, and `enforced` is that of the trial.
        _, enforced = summarize_resources(*runs, self.resource)[self.resource]
        ends_split = self.after.state == "duplicated"
        overlaps_less = ends_split or enforced.duplicated < self.after.duplicated - TOLERANCE_SECONDS
        fences_fewer = len(enforced.fenced) < len(self.after.fenced)
        is_trial_safer = enforced.is_healthy and (overlaps_less or fences_fewer)
        if not is_trial_safer:
            return []
        added_count = len(self._builder.added_nodes)
        inquorate = format_list(reasons.list_inquorate(self._alternative_timeline), lang)
        return [
            self._translate("why.quorum.defeats", count=added_count, nodes=inquorate),
            self._translate("why.quorum.enforced", outcome=self._describe_outcome(enforced, runs[1].replay.timeline())),
        ]

    # The phases of the downtime

    def _find_main_phase(self) -> tuple[str, float, float]:
        """Return the phase that accounts for most of a difference in downtime, or "", and its seconds in each run."""
        added_downtime = self.after.downtime - self.before.downtime
        phases = compare_phases(self._original_timeline, self._alternative_timeline, self.resource)
        # Waiting is no reason, because it depends on what ends it, which may be the user's next action.
        phases.pop("waiting", None)
        if not any(change.name in ("monitor_interval", "node_count", COMMAND) for change in self._builder.changes):
            phases.pop("detection", None)  # No other change affects it. The outage has only begun at another moment.
        if abs(added_downtime) <= TOLERANCE_SECONDS or not phases:
            return "", 0, 0
        shares = {phase: (new - old) / added_downtime for phase, (old, new) in phases.items()}
        main_phase = max(shares, key=lambda phase: shares[phase])
        old, new = phases[main_phase]
        return (main_phase, old, new) if shares[main_phase] >= _MIN_PHASE_SHARE else ("", 0, 0)

    def _compare_intervals(self) -> tuple[float, float] | None:
        """Return the intervals in seconds of the monitors that found failures in each run, if they differ."""
        old, new = (find_longest_interval(run.replay.timeline()) for run in self._runs)
        return (old, new) if old and new and old != new else None

    def _is_chance(self) -> bool:
        """Return whether the moment of a failure has made a difference, or has hidden that of two monitor intervals."""
        intervals = self._compare_intervals()
        if not intervals or not self._has_chosen_moment():
            return self._find_main_phase()[0] == "chance"
        added_downtime = self.after.downtime - self.before.downtime
        return (added_downtime if intervals[1] > intervals[0] else -added_downtime) <= TOLERANCE_SECONDS

    def _has_chosen_moment(self) -> bool:
        """Return whether a kill has struck at a moment of the user's, instead of halfway between two monitors."""
        history = self._builder.original.history
        starts = [each.positions[0] for each in self._builder.actions if each.action.is_kill]
        return any(not start or history[start - 1].input.call.get("verb") != "pause" for start in starts)

    def _explain_downtime(self) -> _Finding | None:
        """Return the phase of the outages that takes another time in the alternative, and the reason if it is known."""
        lang = self._lang
        phase, old, new = self._find_main_phase()
        intervals = self._compare_intervals()
        before, after = format_duration(old, lang), format_duration(new, lang)
        outage_count = max(self.before.outages, self.after.outages)
        if outage_count > 1:
            after = self._translate("part.total", time=after)
        if intervals and (phase == "detection" or self._is_chance()):
            text = self._translate("part.detection", before=before, after=after)
            if self._has_chosen_moment():
                before, after = (format_duration(interval / 2, lang) for interval in intervals)
                text = self._translate("part.average", before=before, after=after)
            event = self._translate("decision.monitors", interval=format_duration(intervals[1], lang))
            return _Finding(1, event, reasons.Reason(text, settings=("interval",)))
        if not phase:
            return None
        if phase == "fencing" and not min(old, new):
            text = self._translate("part.fencing.only", time=format_duration(max(old, new), lang))
            return _Finding(int(new > old), "", reasons.Reason(text, settings=("stonith-enabled",)))
        # The token timeout grows with the number of nodes, which explains a change in the same direction.
        added_nodes = len(self._alternative_timeline.nodes) - len(self._original_timeline.nodes)
        if phase == "detection" and added_nodes * (new - old) > 0:
            phase = "token"
        return _Finding(1, "", reasons.Reason(self._translate(f"part.{phase}", before=before, after=after)))
