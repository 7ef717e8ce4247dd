"""Tell a learner what remains of the repair of an incident that they have begun, or what they have broken.

The repair is finished on a copy: first the steps that belong to the touched causes, and then the others. Whatever is
still wrong on that copy is the learner's own doing, and so can be shown without giving a cause away. Of an untouched
cause, only a symptom is shown.
"""

from collections.abc import Callable, Sequence
from dataclasses import replace
from itertools import takewhile
from typing import Final

from hasim.core.cib import Unsupported
from hasim.core.cib.secrets import mask_text
from hasim.course.activities import loose_ends, slips
from hasim.course.activities import repair_wording as wording
from hasim.course.activities.clues import FindingReader
from hasim.course.activities.goal import Goal
from hasim.course.activities.loose_ends import LooseEnd, describe_loose_ends
from hasim.course.activities.repair_progress import RepairProgress
from hasim.course.activities.site_settings import SiteSetting
from hasim.explain.live.refusals import describe_refusal
from hasim.i18n import join_sentences, translate
from hasim.session import Session, SessionError
from hasim.simulator.stack.world import World

_STOPPED_KEYS: Final = ("active", "power", "standby", "target-role", "switch", "cluster_switch")


class RepairDiagnoser:
    """Describes an attempt at an incident in terms of the learner's own changes.

    Parameters
    ----------
    progress : RepairProgress
        The attempt.
    goals : sequence of Goal
        The goals of the incident without its question. The failover test is the last one.
    describe_harm : callable
        Returns the harm that a repaired cluster has suffered, or "".
    lang : str
        The language of the texts.
    """

    def __init__(
        self, progress: RepairProgress, goals: Sequence[Goal], describe_harm: Callable[[Session], str], lang: str
    ) -> None:
        self._progress = progress
        self._session = progress.session
        self._describe_harm = describe_harm
        self._lang = lang
        self._trial_goals: dict[int, tuple[World, list[Goal]]] = {}
        *self._goals, self._failover = goals
        if self._find_unmet(self._session) is None:  # The slow test is repeated only if it is the one that fails.
            self._goals.append(self._failover)

    def describe(self, default: str) -> str:
        """Return what Check says. `default` is the text of the first unmet goal, or of the harm."""
        if self._find_unmet(self._session) is None:
            return join_sentences([default, self._describe_deviations()], self._lang)
        try:
            sentences = self._describe_changes(default)
        except SessionError, Unsupported:  # The rest of the repair does not fit the learner's cluster.
            sentences = [default]
        return join_sentences([self._describe_failed_command(), *sentences], self._lang)

    def _describe_failed_command(self) -> str:
        """Quote a command that was refused or had no effect, or return ""."""
        if refused := self._progress.find_refusal():
            return describe_refusal(refused, self._lang)
        if idle := self._progress.find_idle_edit():
            return self._translate("idle", command=mask_text(idle.line), node=idle.node)
        missed = self._progress.find_missed_command()
        return describe_loose_ends([missed], self._lang)[0] if missed else ""

    def _describe_changes(self, default: str) -> list[str]:
        progress = self._progress
        ends = progress.list_loose_ends()
        if ends and progress.has_begun and not progress.deviations and not progress.hidden:
            return self._describe_unfinished(ends)  # The solution itself has shown that they are what is missing.
        finished = progress.finish(self._session, progress.named) if progress.named or ends else self._session
        if self._find_unmet(finished) is None:
            return [*self._describe_unfinished(ends), *self._describe_coming_harm(finished)]
        is_better = self._count_met(finished) > self._count_met(self._session)
        if not progress.has_begun and not is_better:  # Those steps would lead nowhere.
            return self._describe_obstacle(self._session, [], default)
        # A cleanup is no step forward if the resource fails again, or may have failed for an untouched cause.
        failing = {end.name for end in loose_ends.find_failures(finished.world)}
        doubtful = set() if is_better else {setting.place for setting in progress.hidden if setting.is_lasting}
        ends = [end for end in ends if end.key != "failure" or not (end.name in failing or end.node in doubtful)]
        return self._describe_obstacle(finished, ends, default)

    def _describe_obstacle(self, finished: Session, ends: Sequence[LooseEnd], default: str) -> list[str]:
        """Say why the copy `finished`, on which the learner's repair is complete, does not meet the goals."""
        progress = self._progress
        if not progress.sample.steps:  # A student copy has no solution.
            return self._describe_unfinished(ends) if ends else [default]
        # Without a setting to blame, it may be the order of the steps that makes the rest of the solution fail.
        is_to_blame = progress.deviations or not any(setting.is_lasting for setting in progress.hidden)
        if ends and not is_to_blame:
            return self._describe_unfinished(ends)
        whole = finished
        if progress.hidden or not progress.has_begun:
            whole = progress.finish(finished, progress.sample.settings, done=progress.named)
        unmet = self._find_unmet(whole)
        if unmet and is_to_blame and progress.is_repaired(whole):
            return [*self._describe_mistake(unmet, whole), *describe_loose_ends(progress.list_unedited(), self._lang)]
        if ends:
            return self._describe_unfinished(ends)
        if unmet:
            return [self._translate("only_symptom"), self._describe_near_miss(), *self._describe_symptom(default)]
        return self._describe_remaining_cause(whole, default)

    def _describe_unfinished(self, ends: Sequence[LooseEnd]) -> list[str]:
        missing = describe_loose_ends(ends, self._lang) or [self._translate("no_effect_yet")]
        return [self._translate("unfinished"), *missing]

    def _describe_coming_harm(self, finished: Session) -> list[str]:
        """Warn if a repair that still differs from the solution when it is `finished` would be rejected."""
        harm = self._describe_harm(finished) if self._progress.has_deviations_on(finished) else ""
        return [self._translate("would_harm"), harm] if harm else []

    def _translate(self, key: str, **fields: object) -> str:
        return translate(f"repair.{key}", self._lang, **fields)

    def _get_goals(self, session: Session) -> Sequence[Goal]:
        """Return copies of the goals that keep their results for one session."""
        if session.world is self._session.world:
            return self._goals
        # The entry keeps the world alive, so that no other world can get its id.
        entry = session.world, [replace(goal) for goal in self._goals]
        return self._trial_goals.setdefault(id(session.world), entry)[1]

    def _find_unmet(self, session: Session) -> Goal | None:
        return next((goal for goal in self._get_goals(session) if not goal.examine(session, self._lang).met), None)

    def _count_met(self, session: Session) -> int:
        """Count the goals before the first unmet one."""
        return len(list(takewhile(lambda goal: goal.examine(session, self._lang).met, self._get_goals(session))))

    def _name_changes(self, settings: Sequence[SiteSetting]) -> str:
        """Name some of the learner's changes, those on the topics of the solution first."""
        topics = {setting.topic for setting in self._progress.named}
        ordered = sorted(settings, key=lambda setting: setting.topic not in topics)
        return wording.name_changes(ordered, self._progress.now, self._lang)

    def _quote_edit(self) -> str:
        progress = self._progress
        return wording.quote_edit(progress.deviations, progress.sample.start, progress.now, self._lang)

    def _describe_deviations(self) -> str:
        """Name the edited files among which the cause of harm is, because its text names only the effect."""
        files = [setting for setting in self._progress.deviations if setting.kind == "file"]
        if not files:
            return ""
        lead = self._translate("deviations", changes=self._name_changes(files))
        return join_sentences([lead, self._quote_edit()], self._lang)

    def _describe_remaining_cause(self, copy: Session, default: str) -> list[str]:
        """Say that a cause remains. `copy` has the learner's changes and the whole repair, and meets the goals."""
        progress = self._progress
        own = [own for setting in progress.named for own in progress.list_relatives(setting) if own.is_lasting]
        if progress.has_begun and own:
            lead = self._translate("other_cause", changes=self._name_changes(own))
        elif progress.edits:
            lead = self._translate("beside_cause", changes=self._name_changes(progress.edits))
        else:
            lead = self._translate("only_symptom")
        if progress.deviations and (harm := self._describe_harm(copy)) and self._keeps_secret(harm):
            return [lead, self._translate("also_harms"), harm]
        if default and self._find_unmet(self._session) is self._goals[0]:  # The copy shows that no data is lost.
            default = self._translate("down")
        return [lead, self._describe_near_miss(), *self._describe_symptom(default)]

    def _describe_near_miss(self) -> str:
        """Say what to check about a change that resembles the repair but has not touched the cause, or return ""."""
        progress = self._progress
        found = [
            *slips.find_ignored_files(progress.edits, progress.sample.start, progress.now),
            *slips.find_wrong_targets(progress.edits, progress.sample),
            *slips.find_wrong_types(progress.edits, progress.sample, progress.now),
        ]
        return next(iter(describe_loose_ends(found, self._lang)), "")

    def _describe_symptom(self, default: str) -> list[str]:
        """Say what still goes wrong in the attempt, without saying why."""
        session, lang = self._session, self._lang
        # What the learner has stopped distorts the tests.
        stopped = [end for end in self._progress.find_follow_ups(session, ()) if end.key in _STOPPED_KEYS]
        if stopped:
            return describe_loose_ends(stopped, lang)
        failed = self._progress.find_relapse()
        relapse = self._translate("relapse", name=failed) if failed else ""
        goal = self._find_unmet(session)
        if goal is None or goal is self._failover:
            return [relapse, default]
        part, finding = goal.observe(session, lang)
        symptom = wording.describe_symptom(part, finding, session.nodes, lang)
        if goal is self._goals[0]:  # The service is down.
            return [relapse, symptom, default]
        failover = self._failover.examine(session, lang)
        if not (symptom and finding.trial) and not failover.met:
            return [relapse, wording.describe_failover(failover, lang)]
        return [relapse, symptom if symptom and finding.trial else default]

    def _describe_mistake(self, goal: Goal, copy: Session) -> list[str]:
        """Say what is wrong on a copy on which nothing but the learner's own changes can be at fault."""
        faults, hazards = self._list_new_faults(copy)
        part, finding = goal.observe(copy, self._lang)
        if goal.is_opaque:
            observation = wording.describe_observation(part, finding, copy.nodes, self._lang)
        else:  # The failover test would repeat a hazard.
            observation = "" if hazards else finding.text
        evidence = faults[:1] or [*hazards[:1], *filter(self._keeps_secret, [observation])]
        deviations = self._progress.deviations
        if not deviations:
            return [self._translate("damaged"), *evidence, self._translate("start_over")]
        key = "insufficient" if self._progress.has_begun else "harmful"
        slip = "" if faults else self._describe_slip()
        advice = "" if faults or hazards or slip else self._translate("reread")
        lead = self._translate(key, changes=self._name_changes(deviations))
        return [lead, self._quote_edit(), slip, *evidence, advice]

    def _describe_slip(self) -> str:
        """Say how a change with which the repair fails differs from one that works, or return ""."""
        progress = self._progress
        found = list(slips.find_ignored_files(progress.deviations, progress.sample.start, progress.now))
        if progress.has_begun:
            found += slips.find_wrong_properties(progress.deviations, progress.sample)
            found += slips.find_wrong_rules(progress.deviations, progress.sample, progress.now)
            found += slips.find_constraint_slips(progress.deviations, progress.sample, progress.now)
        return next(iter(describe_loose_ends(found, self._lang)), "")

    def _list_new_faults(self, copy: Session) -> tuple[list[str], list[str]]:
        """List the faults and the hazards that the diagnosis finds on a copy, but not after the solution."""
        reader = FindingReader(self._lang)
        known = reader.list_keys(self._progress.sample.session)
        faults: list[str] = []
        hazards: list[str] = []
        for finding in copy.diagnose(lang=self._lang):
            if finding.situation == "refused":
                continue
            # A notice is about the limits of the simulation, which an incident does not reach.
            statements = tuple(item for item in finding.statements if not item.key.startswith("agent-notice."))
            clues = reader.list_clues(replace(finding, statements=statements), copy.world)
            texts = [clue.text for clue in clues if clue.key not in known and self._keeps_secret(clue.text)]
            (hazards if finding.situation == "hazard" else faults).extend(texts)
        return faults, hazards

    def _keeps_secret(self, text: str) -> bool:
        """Return whether a text names no setting of an untouched cause."""
        return not any(setting.name in text for setting in self._progress.hidden if setting.is_lasting)
