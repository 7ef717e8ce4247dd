"""The goals of a task, with their hints, and the misconceptions that explain why one is unmet.

A written hint states a rule or names a tool, and is shown only while its goal is the first unmet one. What is the case
comes from the observation that the goal's conditions generate.
"""

from collections.abc import Iterable, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from functools import partial
from itertools import zip_longest
from typing import Final, NamedTuple

from hasim.course.activities.revisions import GOAL_TEXT_KEYS
from hasim.course.goals.conditions import ConditionChecker, ConditionResult, FaultTrial
from hasim.course.goals.queries import run_trial
from hasim.course.solutions import list_items
from hasim.course.variants import Table, Text, omit_keys
from hasim.i18n import join_sentences, translate
from hasim.session import Session, SessionError
from hasim.simulator.stack.world import World

_LEARNER_ERRORS: Final = (LookupError, SessionError)
"""The errors of conditions that indicate a missing or stopped part of the learner's cluster."""


@dataclass(slots=True)
class Goal:
    """A condition that the learner's cluster must satisfy. An opaque goal does not say what was observed."""

    text: Text
    condition: Table
    hint: Text
    is_opaque: bool = False
    hint_if: Table = field(default_factory=dict)
    """The conditions that show the cause that `hint` names."""
    trial_names: tuple[Text, ...] = ()
    """The name of each ``after`` trial in an acceptance test."""
    prefer_hint: bool = False
    """Whether `hint`, while it applies, is shown instead of a diagnosis of the learner's changes."""
    needs: tuple[int, ...] = ()
    """The numbers, from 1, of the earlier goals that must be met before this one can be tested."""
    earlier: tuple[Goal, ...] = field(default=(), repr=False, compare=False)
    """The goals before this one in its task. `link_goals` sets them."""
    _trials: Sequence[FaultTrial] = field(default=(), init=False, repr=False, compare=False)
    _observed: tuple[Table, ConditionResult] = field(
        default=({}, ConditionResult(False)), init=False, repr=False, compare=False
    )
    _cached: tuple[World, tuple[str, int], ConditionResult] | None = field(
        default=None, init=False, repr=False, compare=False
    )

    @classmethod
    def from_table(cls, table: Table, tools: str = "crm") -> Goal:
        """Return the goal for a table with conditions, and optionally ``needs`` and the `GOAL_TEXT_KEYS`."""
        condition = omit_keys(table, "needs", *GOAL_TEXT_KEYS)
        text = Text(table.get("text", ""), tools)
        hint = Text(table.get("hint", ""), tools)
        names = tuple(Text(name, tools) for name in table.get("trial_names", ()))
        is_opaque, prefer_hint = table.get("is_opaque", False), table.get("prefer_hint", False)
        needs = tuple(list_items(table.get("needs", [])))
        return cls(text, condition, hint, is_opaque, table.get("hint_if", {}), names, prefer_hint, needs)

    def can_be_tested(self, session: Session, lang: str) -> bool:
        """Return whether the goals that this one needs are met."""
        return all(self.earlier[number - 1].examine(session, lang).met for number in self.needs)

    def examine(self, session: Session, lang: str) -> ConditionResult:
        """Return whether the goal is met, what was observed, and the inputs of a failed trial."""
        # The explanation is requested right after the result, and a trial on a copy is too slow to repeat.
        key = lang, len(session.history)
        if self._cached is not None:
            world, last_key, finding = self._cached
            if world is session.world and last_key == key:
                return finding
        checker = ConditionChecker(session, lang)
        self._trials = checker.trials
        finding = ConditionResult(False)
        part = self.condition
        if self.can_be_tested(session, lang):
            for part in _split_condition(self.condition) or [{}]:
                finding = ConditionResult(False)
                with suppress(*_LEARNER_ERRORS):
                    finding = checker.evaluate(part)
                if not finding.met:
                    break
        self._observed = part, finding
        if self.is_opaque:  # Drop what was observed, which would reveal the answer.
            finding = ConditionResult(finding.met)
        self._cached = session.world, key, finding
        return finding

    def observe(self, session: Session, lang: str) -> tuple[Table, ConditionResult]:
        """Return the first unmet part of the condition, and what it has observed, even if the goal is opaque."""
        self.examine(session, lang)
        return self._observed

    def list_trials(self, session: Session, lang: str) -> list[FaultTrial]:
        """List the trials that decide the goal. One without a name is named after the goal."""
        self.examine(session, lang)
        names = iter(self.trial_names)
        trials = []
        for trial in self._trials:
            name = trial.name or next(names, self.text).render(lang)
            trials.append(trial._replace(name=name))
        return trials

    def is_met(self, session: Session) -> bool:
        """Return whether a session meets the goal."""
        return self.examine(session, session.lang).met

    def has_hint_for(self, session: Session) -> bool:
        """Return whether the conditions of the hint hold."""
        return not self.hint_if or Goal.from_table(self.hint_if).is_met(session)

    def explain(self, session: Session, lang: str) -> str:
        """Return what was observed and, if this is the goal to work on, its hint. The result may be ""."""
        finding = self.examine(session, lang)
        if finding.is_about_form:
            return finding.text
        is_next = all(goal.examine(session, lang).met for goal in self.earlier)
        hint = self.hint.render(lang) if is_next and self.has_hint_for(session) else ""
        return join_sentences([finding.text, hint], lang)


def _split_condition(condition: Table) -> list[Table]:
    """Return the conditions that must all be met, in their order."""
    parts: list[Table] = []
    for key, value in condition.items():
        parts += value if key == "all" else [{key: value}]
    return parts


def link_goals(goals: Iterable[Goal]) -> tuple[Goal, ...]:
    """Return copies of a task's goals, each of which knows the earlier ones. They have no cached results."""
    linked: tuple[Goal, ...] = ()
    for goal in goals:
        linked += (replace(goal, earlier=linked),)
    return linked


class StepHint(NamedTuple):
    """A text that the Hint button of a step reveals."""

    text: str
    goal_number: int | None
    """The goal that it belongs to, from 1. Only an instructor's lesson can have a hint without a goal."""
    skip_if: Table

    def applies(self, session: Session, next_goal_number: int | None) -> bool:
        """Return whether the hint helps with the goal to work on, and asks for nothing that is done."""
        if self.goal_number not in (None, next_goal_number):
            return False
        return not (self.skip_if and Goal.from_table(self.skip_if).is_met(session))


def read_step_hints(step: Table, lang: str, tools: str) -> list[StepHint]:
    """Return the ``hints`` of a step's table, followed by those of its goals."""
    goals = list_items(step.get("goals", []))
    tables = [(1 if len(goals) == 1 else None, step), *enumerate(goals, 1)]
    hints = []
    for number, table in tables:
        texts = list_items(table.get("hints", []), lang, tools)
        # Each hint can have the number of its goal, or a condition, at the same position.
        for text, skip_if in zip_longest(texts, table.get("skip_hint_if", ())[: len(texts)]):
            if isinstance(skip_if, int):
                hints.append(StepHint(text, skip_if, {}))
            else:
                hints.append(StepHint(text, number, skip_if or {}))
    return hints


def build_incident_goals(variant: Table) -> tuple[Goal, ...]:
    """Build an incident's goals. Check explains only the first unmet one, so their order keeps the cause hidden."""
    base = variant["base"]
    failover = {"failover": base["failover"] | variant.get("failover", {})}
    if inputs := variant.get("before_failover"):
        # Test the failover on a copy to which these inputs have been applied.
        failover = {"after": {"inputs": inputs, **failover}}
    # An incident without an answer or a repair condition does not get that goal.
    conditions = {
        "up": base["up"],
        "answer": {"answer": variant["answer"]} if variant.get("answer") else None,
        "repaired": variant.get("repaired"),
        "failover": failover,
    }
    hints = {key: partial(translate, f"incident.unmet.{key}") for key in ("up", "answer", "repaired")}
    goals = []
    for key, condition in conditions.items():
        if condition:
            text = Text(partial(translate, f"incident.goal.{key}"))
            hint = Text(hints.get(key, ""))
            would_reveal_cause = key in ("up", "repaired")
            goals.append(Goal(text, condition, hint, is_opaque=would_reveal_cause))
    return link_goals(goals)


@dataclass(frozen=True, slots=True)
class Misconception:
    """A known mistake in solving a task. The gradebook reports its `name`, and the learner sees its `hint`."""

    name: str
    hint: Text
    table: Table

    def is_present(self, session: Session, goals: Sequence[Goal], lang: str) -> bool:
        """Return whether the learner has made the mistake. The results of the goals and their trials are reused."""
        if "problem" in self.table and not self._has_failover_problem(session, goals):
            return False
        # The author refers to goals by their numbers from 1, as in ``met = [1]`` and ``unmet = [2, 3]``.
        must_be_met = [goals[number - 1] for number in self.table.get("met", ())]
        must_be_unmet = [goals[number - 1] for number in self.table.get("unmet", ())]
        if not all(goal.examine(session, lang).met for goal in must_be_met):
            return False
        # A goal that has not been tested is no evidence.
        if any(goal.examine(session, lang).met or not goal.can_be_tested(session, lang) for goal in must_be_unmet):
            return False
        # The remaining keys form a condition, which is evaluated like a goal.
        condition = omit_keys(self.table, "example", "met", "unmet", "problem")
        return Goal.from_table(condition).examine(session, lang).met

    def _has_failover_problem(self, session: Session, goals: Sequence[Goal]) -> bool:
        """Return whether the failover trial of a goal ends with one of the errors under ``problem``."""
        for goal in goals:
            if "failover" not in goal.condition:
                continue
            try:
                error = run_trial(session, **goal.condition["failover"]).error
            except _LEARNER_ERRORS:
                return False
            if error and error.key in self.table["problem"]:
                return True
        return False
