"""Tasks, which ask the learner to bring a cluster into a given state."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from typing import TYPE_CHECKING, Any

from hasim.core.cib import Unsupported
from hasim.course.activities.goal import Goal, Misconception, link_goals, read_step_hints
from hasim.course.activities.incidents import Incident
from hasim.course.activities.stray_copies import describe_stray_copy
from hasim.course.exercise import ExerciseResult, ExerciseSetup, Inputs
from hasim.course.goals.log_answers import format_command
from hasim.course.goals.queries import fork_at_start, list_inputs
from hasim.course.solutions import Solution, adapt_constraint_ids, is_wait, list_items, parse_solution
from hasim.course.variants import TOOLS, Table, Text
from hasim.i18n import join_sentences, translate
from hasim.replay.editions import has_first_rules
from hasim.replay.sandbox import hide_history
from hasim.session import Session, SessionError
from hasim.simulator.stack.world import World

if TYPE_CHECKING:
    from hasim.course.activities.diagnosis import AttemptDiagnoser
    from hasim.course.activities.sample_repair import SampleRepair
    from hasim.course.harm.advice import HarmWarning
    from hasim.course.harm.rules import Harm
    from hasim.course.harm.survey import Survey

_SENTENCE = re.compile(r"(?:“[^”]*”|「[^」]*」|`[^`]*`|.)+?(?:\. |。|$)", re.DOTALL)
"""Matches a sentence. A period in a quoted command does not end it."""


@dataclass(frozen=True, slots=True, repr=False)
class Task:
    """An activity that asks the learner to bring a cluster into a given state.

    A step uses the lesson's cluster. An exercise, an exam task, and an incident have their own, and are graded.

    Attributes
    ----------
    name : str
        The id, such as ``"scores/home"``.
    title, text : object
        ``render(lang)`` returns the heading and the Markdown description.
    setup : ExerciseSetup
        The initial cluster. A step does not use it.
    table : dict
        The definition, as compiled by ``hasim build``.
    seed : int
        The number of the variant or of the exam.
    variant : dict
        The definition with its placeholders filled in.
    goals : tuple
        The conditions that must all hold.
    misconceptions : tuple
        Checked in order while the task is unsolved. The first match provides the hint. One that also matches
        the initial cluster is not reported by name.
    incident : object or None
        The history, the hints, and the evidence, if the task is an incident.
    cautions : tuple
        Further conditions. A solved task shows the text of each unmet one as a warning.

    Examples
    --------
    >>> from hasim.course import get_exercise
    >>> task = get_exercise("failover/bring-back")
    >>> session = task.setup.create_session()
    >>> _ = session.run("node1", "crm resource move web node1")
    >>> task.evaluate(session).misconception
    'move-before-cleanup'
    """

    name: str
    title: Text
    text: Text
    setup: ExerciseSetup
    table: Table
    seed: int
    variant: Table
    goals: tuple[Goal, ...]
    misconceptions: tuple[Misconception, ...] = ()
    incident: Incident | None = None
    cautions: tuple[Goal, ...] = ()
    _surveys: dict[str, Survey] = field(default_factory=dict, init=False, compare=False)
    _samples: list[SampleRepair] = field(default_factory=list, init=False, compare=False)
    _initial_goals: list[Goal] = field(default_factory=list, init=False, compare=False)
    _initial_marks: list[bool] = field(default_factory=list, init=False, compare=False)

    def __repr__(self) -> str:
        return f"<Task {self.name!r}>"

    @property
    def values(self) -> dict[str, str]:
        """The names and values that the seed has selected."""
        return dict(self.variant.get("values", {}))

    @property
    def is_step(self) -> bool:
        """Whether the task uses the lesson's cluster."""
        return self.incident is None and "setup" not in self.table

    @property
    def is_exam(self) -> bool:
        """Whether the seed is the instructor's exam number, and the solution stays hidden."""
        return bool(self.table.get("exam"))

    @property
    def has_solution(self) -> bool:
        """Whether the task has a sample solution, which a student copy omits."""
        return "solution" in self.variant

    @property
    def checks_commands(self) -> bool:
        """Whether a goal asks for a command to be run, so that a read-only command can be an attempt."""
        return any(_has_key(goal.condition, "ran") for goal in self.goals)

    def list_hints(self, lang: str, session: Session | None = None) -> list[str]:
        """Return the hints of a step in the language `lang`. Given `session`, they are those for its next goal."""
        hints = read_step_hints(self.variant, lang, self.text.tools)
        if session is None:
            return [hint.text for hint in hints]
        unmet = (number for number, goal in enumerate(self.goals, 1) if not goal.examine(session, lang).met)
        next_number = next(unmet, None)
        return [hint.text for hint in hints if hint.applies(session, next_number)]

    def list_inputs(
        self, session: Session, tools: str = "crm", checkpoint: World | None = None
    ) -> list[dict[str, Any]]:
        """Return the commands and faults of a step's solution for `tools` on the nodes of `session`.

        Given `checkpoint`, the lesson's own cluster at the start of the step, they use the constraint IDs of `session`.
        """
        inputs = list(parse_solution(self.variant["solution"], session.nodes, self.variant.get("node", ""), tools))
        return adapt_constraint_ids(inputs, checkpoint, session.world) if checkpoint else inputs

    def list_solution(self, tools: str = "crm", nodes: Sequence[str] = ()) -> Inputs:
        """Return the solution for `tools`, with the waits between its inputs. `nodes` defaults to the setup's."""
        return self.parse_inputs(self.variant["solution"], tools, nodes) if self.has_solution else ()

    def parse_inputs(self, answer: Solution, tools: str = "crm", nodes: Sequence[str] = ()) -> Inputs:
        """Convert `answer`, which is written like a solution, to the session inputs for `tools` and `nodes`.

        If an incident has a question, the inputs begin with the command that answers it.
        """
        if tools not in TOOLS:
            raise ValueError(f"tools must be 'crm' or 'pcs', not {tools!r}")
        if self.incident:
            reply = [format_command(self.incident.answer.words)] if self.incident.answer else []
            return self.incident.parse_inputs([*reply, *list_items(answer, tools=tools)], tools)
        inputs: list[Mapping[str, Any]] = []
        for entry in parse_solution(answer, nodes or self.setup.nodes, self.variant.get("node", ""), tools):
            inputs += [entry, {"settle": True}]
        return tuple(inputs)

    def evaluate(
        self,
        session: Session,
        answer: str = "",
        lang: str = "en",
        *,
        checkpoint: World | None = None,
        warn: bool = True,
    ) -> ExerciseResult:
        """Evaluate the goals against a session.

        A cluster that meets them is also compared with the initial and the solved cluster. Harm causes a warning in a
        step, and adds an unmet goal to any other task. Testing it last keeps the cause of an incident hidden.

        Parameters
        ----------
        session : Session
            The learner's session. It is not modified.
        answer : str, optional
            Ignored.
        lang : str, default "en"
            The language of the goal descriptions and the hint.
        checkpoint : World, optional
            The lesson's own cluster at the start of a step. Returning a setting to its value there is not harm.
        warn : bool, default True
            Whether to look for the warnings of a passed attempt, which can take another replay.

        Returns
        -------
        ExerciseResult
            The state of each goal, and a hint if the task is unsolved.
        """
        goals = tuple((goal.text.render(lang), goal.examine(session, lang).met) for goal in self.goals)
        if all(met for _, met in goals):
            return self._review(session, goals, lang, checkpoint, warn=warn)
        # A known misconception takes precedence over the hints of the unmet goals.
        unmet = self._select_goals(goals, met=False)
        findings = (goal.examine(session, lang) for goal in unmet)
        trial: Inputs = next((finding.trial for finding in findings if finding.trial), ())
        untested = tuple(number for number, goal in enumerate(self.goals, 1) if not goal.can_be_tested(session, lang))
        result = ExerciseResult(False, goals, trial=trial, untested=untested)
        for mistake in self.misconceptions:
            if mistake.is_present(session, self.goals, lang):
                # What holds before the learner has done anything says nothing about the learner.
                is_initial = mistake.is_present(*self._rewind_goals(session), "en")
                return replace(result, misconception="" if is_initial else mistake.name, hint=mistake.hint.render(lang))
        # A copy that was started by hand distorts what the goals observe, so their own hints may not apply.
        hint = describe_stray_copy(session, lang) or _explain_goals(unmet, session, lang)
        return replace(result, hint=hint)

    def _rewind_goals(self, session: Session) -> tuple[Session, list[Goal]]:
        """Return the start of an attempt, and copies of the goals that keep their results for it."""
        if not self._initial_goals:
            self._initial_goals.extend(link_goals(self.goals))
        return fork_at_start(session), self._initial_goals

    def _review(
        self, session: Session, goals: tuple[tuple[str, bool], ...], lang: str, checkpoint: World | None, *, warn: bool
    ) -> ExerciseResult:
        """Return the result of an attempt that meets the task's own goals."""
        if self.is_step and (stray := describe_stray_copy(session, lang, is_only_copy=True)):
            return ExerciseResult(False, (*goals, (translate("stray.goal", lang), False)), hint=stray)
        cautions = self.list_cautions(session, lang)
        if not self.has_solution:
            return ExerciseResult(True, goals, warnings=(*cautions, translate("warning.no_solution", lang)))
        # Harm fails graded work. In a step, it is only a warning.
        if not self.is_step and (harm := next(self._find_harm(session), None)):
            goals = (*goals, (translate("harm.goal", lang), False))
            return ExerciseResult(False, goals, hint=harm.describe(lang), trial=harm.trial)
        if not warn:
            return ExerciseResult(True, goals)
        return ExerciseResult(True, goals, warnings=(*cautions, *self._list_warnings(session, lang, checkpoint)))

    def list_cautions(self, session: Session, lang: str) -> list[str]:
        """Return a warning in the language `lang` for each of the `cautions` that `session` does not meet."""
        warnings = []
        for caution in self.cautions:
            finding = caution.examine(session, lang)
            if not finding.met:
                warnings.append(join_sentences([finding.text, caution.text.render(lang)], lang))
        return warnings

    def compute_partial_percentage(self, session: Session, result: ExerciseResult) -> int:
        """Return the share of the points that an unsolved attempt earns.

        Parameters
        ----------
        session : Session
            The attempt. Its history begins with the task. It is not modified.
        result : ExerciseResult
            The result for `session`.

        Returns
        -------
        int
            The percentage of the initially unmet goals that are now met, from 0 to 99. If they all are, one of them
            counts half.

        Examples
        --------
        >>> from hasim.course import load_task
        >>> attempt = load_task("failover/bring-back")
        >>> attempt.session.cleanup("httpd")
        >>> attempt.exercise.compute_partial_percentage(attempt.session, attempt.check())
        50
        """
        if not self._initial_marks:
            start, goals = self._rewind_goals(session)
            self._initial_marks.extend([goal.examine(start, "en").met for goal in goals])
        pairs = zip(self._initial_marks, result.goals, strict=False)
        outcomes = [is_met for was_met, (_, is_met) in pairs if not was_met]
        if not outcomes:
            return 0
        # Count in percent of a goal, so that all the arithmetic is in integers.
        earned = 100 * outcomes.count(True)
        if all(outcomes):  # Something else is broken, so one goal counts half.
            earned -= 50
        return earned // len(outcomes)

    def add_hints(self, result: ExerciseResult, session: Session, lang: str) -> ExerciseResult:
        """Adapt the hints in the result of `evaluate` to the learner's attempt. This never changes a grade.

        Parameters
        ----------
        result : ExerciseResult
            The result for `session`.
        session : Session
            The attempt. Its history begins with the task. It is not modified.
        lang : str
            The language of the hints.

        Returns
        -------
        ExerciseResult
            If a change of the learner explains the first unmet goal, its ``hint`` names that change. In an
            incident, it says what remains of the repair that the learner has begun. An exam task is not diagnosed.
        """
        unmet = self._select_goals(result.goals, met=False)
        if result.done or self.is_exam:
            return result
        if self.incident:
            return self._diagnose_repair(result, session, lang)
        if not unmet:
            return result
        result = replace(result, next_hints=tuple(self.list_hints(lang, session)))
        # If the learner has only waited, there is no change to diagnose.
        if all(is_wait(step.input.to_json()) for step in session.history):
            return result
        if unmet[0].prefer_hint and unmet[0].has_hint_for(session):
            return result
        diagnoser = self._create_diagnoser(unmet[0], result, session, lang)
        # The author's hint for a misconception is better than a finding, but not better than a proven correction.
        trial = unmet[0].examine(session, lang).trial
        clue = diagnoser.find_tested_clue() if result.misconception else diagnoser.find_clue(trial)
        if clue is None:
            return result
        if self.is_step and diagnoser.is_expected(clue):  # The step may want the learner to find this cause.
            return replace(result, next_hints=(clue.describe(lang), *result.next_hints))
        return replace(result, hint=clue.describe(lang), is_diagnosed=True)

    def _diagnose_repair(self, result: ExerciseResult, session: Session, lang: str) -> ExerciseResult:
        """Return the result of an incident with a hint about the learner's changes, if there are any."""
        from hasim.course.activities.interventions import has_intervened  # Not needed for the first cluster view.

        if not has_intervened(session) or describe_stray_copy(session, lang):
            return result
        from hasim.course.activities.repair_diagnosis import RepairDiagnoser  # Not needed before the first change.
        from hasim.course.activities.repair_progress import RepairProgress
        from hasim.course.activities.sample_repair import SampleRepair

        if not self._samples or self._samples[0].session.replay.initial_world is not session.replay.initial_world:
            self._samples[:] = [SampleRepair(fork_at_start(session), self.list_solution())]
        progress = RepairProgress(session, self._samples[0], has_one_cause=len(self.variant.get("causes", ())) == 1)
        goals = [goal for goal in self.goals if "answer" not in goal.condition]
        diagnoser = RepairDiagnoser(progress, goals, partial(self._describe_harm, lang=lang), lang)
        unmet = self._select_goals(result.goals, met=False)
        if not unmet or "answer" not in unmet[0].condition:
            hint = diagnoser.describe(result.hint)
        else:  # The repair need not wait for the answer.
            hint = join_sentences([result.hint, diagnoser.describe("") if unmet[1:] else ""], lang)
        return replace(result, hint=hint, is_diagnosed=hint != result.hint)

    def _describe_harm(self, session: Session, lang: str) -> str:
        return next((harm.describe(lang) for harm in self._find_harm(session)), "")

    def list_advice(self, session: Session, result: ExerciseResult, lang: str) -> list[str]:
        """Return what the card says in `lang` about the unmet goals of `result`, the result for `session`.

        For an incident, the hints that stop short of the solution follow.
        """
        texts = [result.hint]
        if not self.incident:
            texts += [goal.explain(session, lang) for goal in self._select_goals(result.goals, met=False)]
        elif not self.is_exam:
            texts.append(translate("incident.hints_describe_start", lang))
            texts += [self.incident.format_hint(stage, lang) for stage in self.incident.hint_stages[:-1]]
        return [text for text in dict.fromkeys(texts) if text]

    def _select_goals(self, outcomes: Sequence[tuple[str, bool]], *, met: bool) -> list[Goal]:
        """Return the met or the unmet goals, according to the ``goals`` of a result."""
        return [goal for goal, (_, is_met) in zip(self.goals, outcomes, strict=False) if is_met == met]

    def _create_diagnoser(self, goal: Goal, result: ExerciseResult, session: Session, lang: str) -> AttemptDiagnoser:
        """Create the diagnoser for an unmet goal."""
        from hasim.course.activities.diagnosis import AttemptDiagnoser  # Not needed for the first cluster view.

        met = self._select_goals(result.goals, met=True)
        unmet = self._select_goals(result.goals, met=False)
        tools = self._choose_tools(session)
        # Most corrections miss an unmet goal, so testing those first saves the trials of the others.
        return AttemptDiagnoser(
            session,
            goal.condition,
            self.list_solution(tools, session.nodes),
            right_lines={data.get("run", "") for each in TOOLS for data in self.list_solution(each, session.nodes)},
            is_improved=partial(_meets_all, [goal, *met]),
            meets_goals=partial(_meets_all, [*unmet, *met]),
            has_new_harm=partial(self._has_new_harm, session),
            lang=lang,
            tools=tools,
        )

    def _choose_tools(self, session: Session) -> str:
        return session.replay.tools if session.replay.tools in TOOLS else self.text.tools

    def _has_new_harm(self, attempt: Session, corrected: Session) -> bool:
        """Return whether a corrected version of an attempt does harm that the attempt does not."""
        solution = self.list_solution(self._choose_tools(attempt), attempt.nodes)
        if not solution or _follows_solution(corrected, solution):  # Harm is measured against the solution.
            return False
        try:
            keys = [harm.key for harm in self._find_harm(corrected)]
            known = [harm.key for harm in self._find_harm(attempt)] if keys else []
        except SessionError, Unsupported:  # The correction cannot be shown to be harmless.
            return True
        return any(key not in known for key in keys)

    def _find_harm(self, session: Session) -> Iterator[Harm]:
        """Return an iterator over the harm that a session has done in comparison with the solution."""
        from hasim.course.harm.rules import FIRST_GRADED_RULES, find_harm  # Not needed for the first cluster view.
        from hasim.course.harm.survey import Survey, apply_inputs

        surveys = self._surveys
        start = session.replay.initial_world
        # The surveys of the reference clusters are cached for as long as the initial world is the same.
        if not surveys or (surveys["start"].world is not start and surveys["start"].world != start):
            solved = apply_inputs(start, self.list_solution(nodes=session.nodes))
            surveys.update(start=Survey(start), solved=Survey(solved))
            # An incident starts out broken, so it is also compared with the cluster before the cause was planted.
            if self.incident:
                surveys["healthy"] = Survey(session.replay.setup_steps[self.incident.history_index].world)
        attempt = Survey(apply_inputs(session.world))  # Without inputs, this only lets the cluster settle.
        removable = self.variant.get("removes", ())
        healthy = surveys.get("healthy")
        is_earlier_work = not self.is_step and has_first_rules(session.replay.header)
        return find_harm(
            surveys["start"],
            surveys["solved"],
            attempt,
            healthy=healthy,
            removable=removable,
            is_step=self.is_step,
            is_exam=self.is_exam,
            rules=FIRST_GRADED_RULES if is_earlier_work else (),
        )

    def _list_warnings(self, session: Session, lang: str, checkpoint: World | None) -> tuple[str, ...]:
        """Return the warnings for an attempt that meets the goals."""
        from hasim.course.harm import advice  # Not needed for the first cluster view.

        tools = self._choose_tools(session)
        start = fork_at_start(session)
        solution = tuple(self.list_inputs(start, tools, checkpoint))
        if _follows_solution(session, solution):
            return ()
        if self.is_step:
            warnings = advice.StepReview(session, solution, self._meets_goals, checkpoint).list_warnings(lang, tools)
        else:
            solve = partial(advice.apply_solution, session, solution)
            warnings = advice.describe_detours(session, solve, self._meets_goals, lang)
        return (*advice.describe_missing_pages(session, lang), *warnings)

    def list_remaining_warnings(self, attempt: Session, later: World, lang: str) -> list[HarmWarning]:
        """Return the warnings of a passed `attempt` at a step that still apply to the cluster `later`, in `lang`."""
        from hasim.course.harm.advice import StepReview  # Not needed for the first cluster view.

        if not self._meets_goals(attempt):
            return []
        tools = self._choose_tools(attempt)
        review = StepReview(attempt, tuple(self.list_inputs(attempt, tools)), self._meets_goals, checkpoint=None)
        return review.list_remaining_warnings(later, lang, tools)

    def _meets_goals(self, session: Session) -> bool:
        return _meets_all(self.goals, session)

    def evaluate_since(self, session: Session, since: int, checkpoint: World | None = None) -> ExerciseResult:
        """Evaluate a step that began when the history of `session` had the length `since`.

        See `evaluate` for `checkpoint`.
        """
        return self.evaluate(hide_history(session, since), lang=session.lang, checkpoint=checkpoint)


def list_observations(task: Task, session: Session, result: ExerciseResult, lang: str) -> list[str]:
    """Return what was observed for each goal, without advice. It is "" if the goal is met or would repeat another."""
    observations = list_basic_observations(task, result, lang)
    for index, (goal, (_, is_met)) in enumerate(zip(task.goals, result.goals, strict=False)):
        if is_met or observations[index]:
            continue
        # The observation is the first sentence. After a trial on a copy, it takes two: the test and its result.
        count = 2 if goal.examine(session, lang).trial else 1
        sentences = _SENTENCE.findall(goal.explain(session, lang))
        text = "".join(sentences[:count]).strip()
        is_repeated = any(text in earlier for earlier in observations[:index])
        observations[index] = "" if is_repeated else text
    return observations


def list_basic_observations(task: Task, result: ExerciseResult, lang: str) -> list[str]:
    """Return the texts below the goals that even an exam shows: which are untested, and what was harmed."""
    untested = translate("exercise.untested", lang)
    own = [untested if number in result.untested else "" for number in range(1, len(task.goals) + 1)]
    harm_count = len(result.goals) - len(task.goals)  # Harm adds a goal to the result, which its hint describes.
    return own + [result.hint] * harm_count


def _meets_all(goals: Sequence[Goal], session: Session) -> bool:
    """Return whether a session meets some goals, which include all those that they need."""
    # The copies leave the attempt's results cached.
    return all(replace(goal, needs=()).is_met(session) for goal in goals)


def _follows_solution(session: Session, solution: Inputs) -> bool:
    """Return whether the inputs of a session are those of a solution, or the first of them. Waits are ignored."""
    commands = [data for data in solution if not is_wait(data)]
    applied = [data for data in list_inputs(session.history) if not is_wait(data)]
    if len(applied) > len(commands):
        return False
    # An applied input matches a command if it has all its items. It may have further ones.
    return all(command.items() <= given.items() for given, command in zip(applied, commands, strict=False))


def _has_key(value: object, key: str) -> bool:
    """Return whether a key occurs at any level of nested tables and lists."""
    if isinstance(value, Mapping):
        return key in value or _has_key(list(value.values()), key)
    return isinstance(value, list | tuple) and any(_has_key(item, key) for item in value)


def _explain_goals(unmet: list[Goal], session: Session, lang: str) -> str:
    """Return the first available explanation, falling back to the first unmet goal and the resource placement."""
    for goal in unmet:
        if hint := goal.explain(session, lang):
            return hint
    places = ", ".join(f"{name} ({', '.join(nodes)})" for name, nodes in session.running().items() if nodes)
    running = places or translate("exercise.none", lang)
    return translate("exercise.unmet", lang, goal=unmet[0].text.render(lang), running=running)
