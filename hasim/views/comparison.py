"""Tell a session and its alternative with the same facts, and say why they differ or do not."""

import re
from collections import Counter, defaultdict
from collections.abc import Sequence
from itertools import product
from typing import Any, Final, NamedTuple

from hasim.core.cib.score import format_score
from hasim.explain.explanation import MAX_SUMMARY_WORDS
from hasim.explain.summary import count_words
from hasim.i18n import format_list, join_sentences, translate
from hasim.i18n.display import format_duration, format_seconds, truncate
from hasim.replay.editing.alternative import AlternativeBuilder
from hasim.replay.editing.divergence import Branch, find_divergence
from hasim.replay.editing.observation import observe_runs
from hasim.replay.editing.setting_changes import COMMAND, SettingChange, get_alternative_settings
from hasim.replay.editing.settings import read_setting
from hasim.replay.history.timeline import Timeline, sum_periods
from hasim.replay.replay import Replay
from hasim.simulator.linux.shell.command_secrets import mask_command
from hasim.views import difference_reasons as reasons
from hasim.views.differences import (
    TOLERANCE_SECONDS,
    CountDifference,
    Fact,
    ServiceOutcome,
    choose_service,
    compare_fail_counts,
    compare_phases,
    find_lead,
    find_longest_interval,
    list_acted_on,
    list_blocked_nodes,
    list_differences,
    summarize_services,
)
from hasim.views.labels import join_with_commas
from hasim.views.missed_actions import RUN_NAMES, describe_misses, name_step
from hasim.views.timeline_series import choose_resource, find_service, list_with_clients

_MAX_FACTS: Final = 3
_MAX_FACTS_WORDS: Final = 32
"""How long a text with that many facts may be without its reason, which would otherwise have to be shortened."""
_COUNTED_FACTS: Final = ("unfenced_takeovers", "fencings", "skipped")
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
    """Return a label such as "Migration threshold: 1", or the line of a command without its passwords."""
    if change.name == COMMAND:
        return truncate(mask_command(change.value), _MAX_COMMAND_CHARACTERS)
    return f"{format_setting(change, lang)}: {format_value(change.name, change.value, lang)}"


def create_quorum_trial[ReplayT: Replay](builder: AlternativeBuilder[ReplayT]) -> AlternativeBuilder[ReplayT] | None:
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


def _list_notes(builder: AlternativeBuilder[Any], lang: str) -> list[str]:
    """Return a sentence for each way in which the alternative does not simply repeat what the user did."""
    notes = []
    added = builder.added_nodes
    for node in builder.joined_sides:
        notes.append(
            translate("what_if.joined_side", lang, nodes=format_list(added, lang), node=node, count=len(added))
        )
    for change, command in builder.overrides.items():
        label = format_change(change, lang)
        notes.append(translate("what_if.enforced", lang, command=mask_command(command), change=label))
    actions = [each.action for each in builder.actions]
    skipped_by_reason = defaultdict(list)
    for action, reason in builder.skipped:
        skipped_by_reason[reason].append(action)
    for reason, skipped in skipped_by_reason.items():
        if len(skipped) == 1:
            name = name_step(skipped[0], actions, lang)
            notes.append(translate("what_if.skipped", lang, action=name, reason=reason))
        else:
            names = format_list(list(dict.fromkeys(name_step(action, (), lang) for action in skipped)), lang)
            notes.append(translate("what_if.skipped.several", lang, number=len(skipped), actions=names, reason=reason))
    # Hardware failures are replayed only on the original nodes, which favors a larger cluster.
    if added and any(each.action.verb == "broken" for each in builder.actions):
        notes.append(translate("what_if.added_nodes_never_fail", lang))
    return notes


def _prefer_acted_on(timeline: Timeline, primitive: str, interrupted: Sequence[str]) -> str:
    """Return `primitive`, unless the user acted only on other services, of which one was `interrupted`."""
    acted_on = list_acted_on(timeline)
    if find_service(timeline, primitive) in acted_on:
        return primitive
    were_down = {find_service(timeline, name) for name in interrupted}
    return next((choose_resource(timeline, name) for name in acted_on if name in were_down), primitive)


class _Finding(NamedTuple):
    """Something that happens in only one run, and why. `side` is 0 for the original, and 1 for the alternative."""

    side: int
    event: str
    reason: reasons.Reason
    step: str | None = None
    """The name of the step after which it happens, "" for the start, or None for a final state or a total."""
    is_decision: bool = False
    """Whether the event is something that the cluster did, as opposed to a state."""


class ComparisonWriter:
    """Describes the results of a finished `AlternativeBuilder` in sentences.

    Every explanation has one form: the outages in which both runs end; an action that hit nothing in one of them; the
    first facts that differ, each with its value in both runs; the other services that do not end up running; and
    a reason.

    Attributes
    ----------
    resource : str
        The service to lead with.
    primitive : str
        The member whose placement is explained and plotted.
    before, after : ServiceOutcome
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
        self._risk = self._translate("fact.risk")
        self._timelines = [run.replay.timeline() for run in runs]
        self._original_timeline, self._alternative_timeline = self._timelines
        self._outcomes = summarize_services(*runs)
        preferred = self._choose_preferred()
        most_different = choose_service(self._outcomes, self._original_timeline, preferred)
        self.resource = find_lead(self._outcomes, self._timelines, most_different)
        self._members = self._original_timeline.list_members(self.resource)
        self.primitive = self._choose_primitive(preferred)
        self.before, self.after = self._outcomes[self.resource]
        self._contrasted = self.resource if list_differences(self.before, self.after) else most_different
        """The service whose facts are told. It is another one only if `resource` has none that differ."""
        self._facts = list_differences(*self._outcomes[self._contrasted])
        count = compare_fail_counts(self._original_timeline, self._alternative_timeline, self._members)
        self._count = None if self._facts else count
        self._misses = describe_misses(
            builder, self._members, (self.before, self.after), self._name_service(self.resource), lang
        )
        self._opening_misses = self._misses[:1]
        # With many services down, the explanation has no room for it, and it becomes the first note.
        if self._misses and count_words(self.describe_facts()[-1], lang) > MAX_SUMMARY_WORDS:
            self._opening_misses = []

    def _choose_preferred(self) -> str:
        """Return the primitive that the question is most likely about.

        The first change that points to one decides: it names a resource, or it is a setting about failures, which
        points to the last primitive with clients that failed. Otherwise, it is the one that changed last,
        unless only others were ever down. A service that was down and that the user acted on precedes the others.
        """
        timeline = self._builder.original.replay.timeline()  # Unlike a run, it is the same for every change.
        with_clients = list_with_clients(timeline)
        failures = [row.resource for row in timeline.fail_counts if row.cause == "failure"]
        failed: list[str] = [name for name in failures if name in with_clients]
        for change in self._builder.changes:
            if change.resource:
                return choose_resource(timeline, change.resource)
            if change.name in reasons.FAILURE_SETTINGS and failed:
                return failed[-1]
        last_changed = choose_resource(timeline)
        interrupted: list[str] = [outage.resource for outage in timeline.select_outages(with_clients)]
        latest = interrupted[-1] if interrupted and last_changed not in interrupted else last_changed
        return _prefer_acted_on(timeline, latest, interrupted)

    def _choose_primitive(self, preferred: str) -> str:
        """Return the member of the service that best shows a difference, or else `preferred`."""
        last_changed = choose_resource(self._original_timeline, self.resource)
        old, new = (Counter(row.resource for row in each.fail_counts if row.fail_count) for each in self._timelines)

        def rank(name: str) -> tuple[bool, ...]:
            ends_down = any(timeline.is_down(name) for timeline in self._timelines)
            has_other_failures = old[name] != new[name]
            return ends_down, has_other_failures, name == preferred, name == last_changed

        return max(self._members, key=rank, default="")

    def _translate(self, key: str, **fields: object) -> str:
        return translate(f"what_if.{key}", self._lang, **fields)

    def _name_service(self, service: str) -> str:
        """Return the name that a service has in the plot, where a clone has that of its only primitive."""
        members = self._original_timeline.list_members(service)
        return members[0] if len(members) == 1 else service

    def list_notes(self) -> list[str]:
        """Return a sentence for each way in which the runs differ in what was done, unless the explanation has it."""
        return [*self._misses[len(self._opening_misses) :], *_list_notes(self._builder, self._lang)]

    # The headings

    def describe_outcomes(self) -> tuple[str, str]:
        """Return a line for each session, such as "web runs on node2, down for 19.1 s (3 outages)"."""
        original = self._describe_outcome(self.before, self.after, self._runs[0])
        alternative = self._describe_outcome(self.after, self.before, self._runs[1])
        return original, alternative

    def _describe_outcome(self, outcome: ServiceOutcome, other: ServiceOutcome, run: Replay) -> str:
        """Return the final state, the downtime and the fencings. A field is left out only if `other` lacks it too."""
        if not outcome.resource:
            return self._translate("outcome.empty")
        lang = self._lang
        parts = [self._describe_state(outcome, run)]
        total = format_duration(outcome.downtime, lang)
        suffix = ".so_far" if outcome.has_open_outage else ""
        if outcome.duplicated or other.duplicated:
            down, duplicated = format_duration(outcome.down, lang), format_duration(outcome.duplicated, lang)
            parts.append(self._translate(f"outcome.parts{suffix}", total=total, down=down, duplicated=duplicated))
        elif outcome.outages or other.outages:
            parts.append(self._translate(f"outcome.down{suffix}", time=total, count=outcome.outages))
        elif outcome.is_healthy and other.is_healthy:  # Otherwise, "no downtime" would read as a success.
            parts.append(self._translate("outcome.no_downtime"))
        if outcome.fencings or other.fencings:
            parts.append(self._translate("outcome.fencings", count=outcome.fencings))
        return join_with_commas(parts, lang)

    def _describe_state(self, outcome: ServiceOutcome, run: Replay) -> str:
        """Return where and how a service ends up running."""
        timeline = run.replay.timeline()
        state = outcome.state
        is_partitioned = any(row.state in ("split", "inquorate") and row.end is None for row in timeline.node_states)
        if state == "duplicated" and is_partitioned:
            state = "split.promoted" if len(outcome.promoted) > 1 else "split"
        nodes = format_list(outcome.promoted or outcome.nodes, self._lang)
        if state == "blocked":  # The other instances of a clone are not.
            nodes = format_list(list_blocked_nodes(run, timeline.list_members(outcome.resource)), self._lang)
        unpromoted = format_list([node for node in outcome.nodes if node not in outcome.promoted], self._lang)
        if state == "promoted" and unpromoted:
            state = "promoted.partly"
        name = self._name_service(outcome.resource)
        return self._translate(f"outcome.{state}", resource=name, nodes=nodes, others=unpromoted)

    # The explanation

    def explain(self, quorum_advice: Sequence[str] = ()) -> str:
        """Return the facts and the fullest reason that is short enough. `quorum_advice` replaces the reason."""
        builder = self._builder
        if not builder.commands and not builder.overrides and builder.original.nodes == builder.alternative.nodes:
            return self._translate("unchanged")
        # Look for the first decision that differs, for the main primitive or else for any member of its service.
        branches = find_divergence(self._runs, builder.actions, [self.primitive])
        branches = branches or find_divergence(self._runs, builder.actions, self._members)
        findings = self._list_findings(branches) if branches else []
        findings += filter(None, [self._explain_downtime()])
        if self._count:  # Why the resource runs where it does in both runs says nothing about its fail count.
            findings = [each for each in findings if each.is_decision or self._is_about_change(each.reason)]
        leads = self.describe_facts(is_chance=not branches and self._is_chance())

        def fits(*sentences: str) -> bool:
            return count_words(join_sentences(sentences, self._lang), self._lang) <= MAX_SUMMARY_WORDS

        def rank(finding: _Finding) -> tuple[bool, ...]:
            # A shortened reason can lose the very clause that holds in only one run.
            full = finding.reason.full
            wordings = self._list_wordings(finding._replace(reason=reasons.Reason(full)))
            is_about_change = self._is_about_change(finding.reason)
            is_whole = is_about_change and any(fits(leads[-1], text) for text in wordings)
            # How the runs start out may have had no effect on what followed.
            return is_about_change, bool(full), is_whole, is_about_change and finding.step != ""

        events = []
        if quorum_advice:
            wordings = [join_sentences(quorum_advice, self._lang), quorum_advice[0]]
        elif findings:
            wordings = self._list_wordings(max(findings, key=rank))
            for finding in filter(lambda each: each.is_decision, findings):  # If no reason fits, the event may.
                events += [self._tell(finding, ""), self._tell(finding._replace(step=None), "")]
        elif self._count:
            wordings = [self._explain_count(self._count)]
        else:
            wordings = [self._explain_same_decisions()]
        # Facts give way to the reason, because the headings have the figures too.
        versions = [*product(leads, wordings), *product(leads, events)]
        if self._facts and "ending" not in self._facts:
            opening, _, closing = self._describe_endings()
            versions += product([self._join(opening + closing)], wordings)
        return join_sentences(next((each for each in versions if fits(*each)), leads[-1:]), self._lang)

    # The facts

    def describe_facts(self, *, is_chance: bool = False) -> list[str]:
        """Return the ways to give the facts that differ and the services that do not end up running, longest first."""
        opening, alike, closing = self._describe_endings()
        if not self._facts:
            return [self._join([*opening, self._describe_sameness(), *self._contrast_counts(), *closing])]
        if self._contrasted != self.resource:
            opening.append(self._translate("same.subject", resource=self._name_service(self.resource)))
        clauses = self._contrast_facts(alike)
        texts = []
        # A recovery that is faster without fencing must not be told without its risk.
        risks = [index for index, fact in enumerate(self._facts[:_MAX_FACTS]) if fact == "unfenced_takeovers"]
        is_gain = self.after.unfenced_takeovers > self.before.unfenced_takeovers and self.after.is_healthy
        fewest = risks[0] + 1 if risks and is_gain and self._facts[0] == "ending" else 1
        for count in range(len(clauses), fewest - 1, -1):
            key = "differs.chance" if is_chance and self._facts == ["down"] else f"differs.{count}"
            fields = dict(zip(("first", "second", "third"), clauses, strict=False))
            text = self._join([*opening, self._translate(key, **fields), *closing])
            if count < _MAX_FACTS or count == fewest or count_words(text, self._lang) <= _MAX_FACTS_WORDS:
                texts.append(text)
        return texts

    def _describe_endings(self) -> tuple[list[str], list[str], list[str]]:
        """Return the sentences before the facts, the services that share the first fact, and the later sentences."""
        services_by_endings = self._group_by_endings()
        alike = services_by_endings.pop((self.before.ending, self.after.ending), []) if "ending" in self._facts else []
        opening = [self._translate("not_repeated")] if self._builder.skips_failures else []
        closing: list[str] = []
        for (old, new), names in services_by_endings.items():
            # An outage in which both runs end comes first, or its two lengths would read as a gain or a loss.
            key, sentences = ("end.same", opening) if old == new else ("end.other", closing)
            before, after = (self._translate(f"ending.{ending}", risk=self._risk) for ending in (old, new))
            resources = format_list(names, self._lang)
            sentences.append(self._translate(key, count=len(names), resources=resources, before=before, after=after))
        return opening + self._opening_misses, alike, closing

    def _join(self, sentences: Sequence[str]) -> str:
        """Join sentences, and keep only their first mention of the risk to data."""
        head, risk, tail = join_sentences(sentences, self._lang).partition(self._risk)
        return head + risk + tail.replace(self._risk, "")

    def _contrast_facts(self, alike: Sequence[str]) -> list[str]:
        """Return a clause for each of the first facts with both of its values.

        `alike` names all services that have the same two endings.
        """
        is_promotable = self.primitive in self._original_timeline.configuration.promotable
        old, new = self._outcomes[self._contrasted]
        clauses = []
        subject_key = "fact.subject"
        for fact in self._facts[:_MAX_FACTS]:
            key = "duplicated.promoted" if fact == "duplicated" and is_promotable else fact
            before = self._format_fact(fact, old, new)
            after = self._format_fact(fact, new, old)
            names = alike if fact == "ending" and alike else [self._name_service(self._contrasted)]
            subject = self._translate(subject_key, resource=format_list(names, self._lang))
            count = after if fact in _COUNTED_FACTS else len(names)
            fields = {"subject": subject, "before": before, "after": after, "count": count}
            # If the change brings the value to 0, only the original has the risk.
            risk = self._risk if getattr(new, fact) else ""
            clauses.append(self._translate(f"fact.{key}", risk=risk, old_risk=self._risk, **fields))
            # A pronoun is clear only after a clause about this service alone.
            subject_key = "fact.subject" if fact in _COUNTED_FACTS or len(names) > 1 else "fact.subject.again"
        return clauses

    def _contrast_counts(self) -> list[str]:
        """Return the sentence about a fail count that differs although the services do not, if there is one."""
        if not self._count:
            return []
        kind, resource, node, *values = self._count
        before, after = (
            format_duration(each, self._lang) if kind == "expiry" else format_score(int(each)) for each in values
        )
        return [self._translate(f"count.{kind}", resource=resource, node=node, before=before, after=after)]

    def _format_fact(self, fact: Fact, outcome: ServiceOutcome, other: ServiceOutcome) -> str:
        """Return the value of a fact in one run, precisely enough to tell it from that in the `other`."""
        value = getattr(outcome, fact)
        match fact:
            case "ending":
                return self._translate(f"ending.{value}", risk=self._risk)
            case "duplicated" | "down":
                time = format_duration(value, self._lang)
                if time == format_duration(getattr(other, fact), self._lang):
                    time = translate("duration.seconds", self._lang, number=format_seconds(value))
                is_growing = outcome.has_open_outage and outcome.ending == fact
                return self._translate("fact.at_least", time=time) if is_growing else time
            case "promoted" | "nodes":
                return format_list(value, self._lang)
        return str(value)

    def _group_by_endings(self) -> dict[tuple[str, str], list[str]]:
        """Return the names of the services that do not end up running in both runs, by their two endings."""
        names_by_endings = defaultdict(list)
        enabled = {name for timeline in self._timelines for name in timeline.services}
        for name in sorted(self._outcomes, key=lambda name: name != self.resource):
            before, after = self._outcomes[name]
            if name in enabled and not (before.is_healthy and after.is_healthy):
                names_by_endings[before.ending, after.ending].append(self._name_service(name))
        return names_by_endings

    def _describe_sameness(self) -> str:
        """Say that the results are the same. The wording is narrower if anything that is no service differs."""
        if self._builder.skips_failures:  # "No difference" would be taken to include those failures.
            return self._translate("same.since")
        if self.before.fenced != self.after.fenced or any(map(self._has_other_result, self._list_primitives())):
            return self._translate("same.services")
        if self._is_chance():
            return self._translate("same.by_chance")
        # The headings show a difference that is too small to count.
        before, after = (format_duration(each.downtime, self._lang) for each in (self.before, self.after))
        return self._translate("same" if before == after else "same.nearly")

    def _list_primitives(self) -> set[str]:
        """Return the primitives of both runs, except a fence device that only one has."""
        old, new = (timeline.configuration for timeline in self._timelines)
        return {*old.primitives, *new.primitives} - (old.fence_devices ^ new.fence_devices)

    def _has_other_result(self, primitive: str) -> bool:
        """Return whether a primitive, such as a ping or a member of a group, has other nodes or another downtime."""
        old_nodes, new_nodes = (run.running().get(primitive) for run in self._runs)
        old, new = (sum_periods(timeline.list_unavailable_periods([primitive])) for timeline in self._timelines)
        return old_nodes != new_nodes or abs(new - old) > TOLERANCE_SECONDS

    # The reason

    def _name_first_step(self, branches: tuple[Branch, Branch]) -> str:
        """Name the step before the first decision that differs, or return "" if the runs differ from the start."""
        for branch in branches:
            if branch.decision:
                steps = branch.session.replay.timeline().steps
                seconds = branch.decision.event.time / 1000
                earlier = [step for step in steps if step.time <= seconds and step.verb != "wait"]
                return name_step(earlier[-1], steps, self._lang) if earlier else ""
        return ""

    def _list_findings(self, branches: tuple[Branch, Branch]) -> list[_Finding]:
        """Return what keeps only one run down, and what each did where they first differ, the alternative first."""
        lang = self._lang
        outcomes = self.before, self.after
        findings = []
        for side in (1, 0):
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
                findings.append(_Finding(side, event, obstacle))

        step = self._name_first_step(branches)
        decided = [reasons.explain_branch(branches[side], branches[1 - side], self.primitive, lang) for side in (0, 1)]
        for side in (1, 0):
            event, reason = decided[side]
            _, other_reason = decided[1 - side]
            expiry = reasons.explain_expiry(branches[side], branches[1 - side], self._members, lang)
            if self._is_about_change(expiry):
                reason = expiry
            is_shared = reason.full == other_reason.full
            is_decision = branches[side].decision is not None
            findings.append(_Finding(side, event, reasons.Reason() if is_shared else reason, step, is_decision))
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

    def _tell(self, finding: _Finding, reason: str) -> str:
        """Return a sentence about the run of a finding, with its event, a wording of its reason, or both."""
        event = finding.event
        reason = self._continue_sentence(reason)
        text = self._translate("why.event", event=event, reason=reason) if event and reason else reason
        text = text or event + translate("sentence.end", self._lang)
        suffix = {None: "", "": ".start"}.get(finding.step, ".after")
        return self._translate(f"why.{RUN_NAMES[finding.side]}{suffix}", step=finding.step, text=text)

    def _list_wordings(self, finding: _Finding) -> list[str]:
        """Return the ways to tell a finding with its reason, from long to short.

        The event always stays, because its reason alone may be true of both runs. A state keeps its step, because it
        would otherwise read as the end of the run.
        """
        variants = [finding, finding._replace(step=None)] if finding.is_decision else [finding]
        full, brief, _ = finding.reason
        return [self._tell(variant, text) for text in (full, brief) if text for variant in variants]

    def _continue_sentence(self, text: str) -> str:
        """Return a sentence without its initial capital, unless that belongs to a name."""
        word = text.partition(" ")[0]
        is_name = word in ("Corosync", "Pacemaker", *self._runs[0].nodes, *self._original_timeline.resources)
        return text if is_name or not word.istitle() else text[0].lower() + text[1:]

    def _explain_count(self, count: CountDifference) -> str:
        """Say that a fail count has expired only in the run in which it is lower, or return "" if that is not so."""
        expired = [
            any(
                (row.resource, row.node, row.cause) == (count.resource, count.node, "expired")
                for row in each.fail_counts
            )
            for each in self._timelines
        ]
        side = int(count.after < count.before)
        if not expired[side] or expired[1 - side]:
            return ""
        text = self._translate("why.had_expired", resource=count.resource, nodes=count.node)
        return text if side else self._translate("why.original", text=self._continue_sentence(text))

    def _explain_same_decisions(self) -> str:
        """Say why the changes have altered no decision, or else what keeps the resource down."""
        builder = self._builder
        if builder.skips_failures:  # A reason would seem to cover the failures that were not repeated.
            return ""
        if self.after.is_healthy and not self.before.is_healthy:  # The change matters, through another resource.
            return ""
        changes_preference = any(change.name == "preferred_node" for change in builder.changes)
        if not builder.actions and not changes_preference:  # Nothing happened that could have tested the change.
            return self._translate("no_actions")
        before, after = self._explain_run(0), self._explain_run(1)
        if after and after != before:  # It is true of only one run.
            return self._translate("why.changed", text=self._continue_sentence(after))
        if after or not self.resource:
            return after
        return self._translate("why.same_decisions", resource=self._name_service(self.resource))

    def _explain_run(self, side: int) -> str:
        """Say why a changed setting does not matter in one run, or else what keeps the resource down there."""
        builder = self._builder
        run = self._runs[side]
        start = builder.actions[0].positions[side] if builder.actions else None
        for change in builder.changes:
            fact = reasons.describe_setting(run, start, change, self.primitive, self._lang, self._is_on_board)
            if fact:
                return fact
        return "" if self.after.is_healthy else reasons.explain_state(run, self.primitive, self._lang).full

    def advise_quorum(self, trial: AlternativeBuilder[Any]) -> list[str]:
        """Return sentences on how enforcing quorum would have been safer, or none if it would not.

        `trial` is the finished builder from `create_quorum_trial`.
        """
        lang = self._lang
        runs = observe_runs(trial)
        # `self.after` is the result of ignoring the loss of quorum, and `enforced` is that of the trial.
        _, enforced = summarize_services(*runs).get(self.resource, (self.before, self.after))
        ends_split = self.after.state == "duplicated"
        overlaps_less = ends_split or enforced.duplicated < self.after.duplicated - TOLERANCE_SECONDS
        fences_fewer = len(enforced.fenced) < len(self.after.fenced)
        is_trial_safer = enforced.is_healthy and (overlaps_less or fences_fewer)
        if not is_trial_safer:
            return []
        added_count = len(self._builder.added_nodes)
        inquorate = format_list(reasons.list_inquorate(self._alternative_timeline), lang)
        outcome = self._describe_outcome(enforced, enforced, runs[1])
        return [
            self._translate("why.quorum.defeats", count=added_count, nodes=inquorate),
            self._translate("why.quorum.enforced", outcome=outcome),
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
