"""The exercise interface, and tasks that are evaluated against the cluster's state."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from functools import partial
from typing import Any, Protocol, TypeVar

from hasim.cluster.primitive_lookup import list_primitives
from hasim.cluster.status.cluster_status import get_current_cib
from hasim.cluster.world import World
from hasim.core.errors import UnknownNameError, VerbError
from hasim.course.name_checks import CheckedSession, ValidNames
from hasim.i18n import Message, translate
from hasim.replay.admin_node import read_resources
from hasim.replay.autosave_journal import LEARNER_KEYS
from hasim.replay.inputs import FORMAT_VERSION, SessionInput
from hasim.replay.steps import SETUP_KEY
from hasim.session import Session, SessionError

Inputs = tuple[Mapping[str, Any], ...]
"""Session inputs in file format, such as ``{"at": "node1", "run": "..."}`` or ``{"settle": True}``."""

Item = TypeVar("Item")


class ExerciseError(ValueError):
    """Raised if an exercise is defined incorrectly. It indicates a mistake by the author, not the learner."""


class _PlainText(Message):
    """An instructor's text, which is neither translated nor formatted."""

    def render(self, lang: str) -> str:
        return self.text


def convert_text(text: Message | str, argument: str) -> Message:
    """Convert a string or Message to a Message. For any other type, raise a TypeError that names the argument."""
    if not isinstance(text, Message | str):
        raise TypeError(f"{argument} must be a string, not {type(text).__name__}")
    return text if isinstance(text, Message) else _PlainText(text)


def convert_items(items: object, kind: type[Item], argument: str) -> tuple[Item, ...]:
    """Return one item or a collection of items as a tuple. Raise TypeError if an item has another type."""
    result: tuple[Any, ...] = tuple(items) if isinstance(items, Iterable) and not isinstance(items, kind) else (items,)
    for item in result:
        if not isinstance(item, kind):
            raise TypeError(f"{argument} must be a list of {kind.__name__} objects, but contains {item!r}")
    return result


def convert_common_fields(
    name: str, title: Message | str, text: Message | str, setup: ExerciseSetup | Session | str
) -> dict[str, Any]:
    """Check and convert the arguments that tasks and quizzes share."""
    if not isinstance(name, str):
        raise TypeError(f"name must be a string such as 'my-course/standby', not {type(name).__name__}")
    if not name.strip():
        raise ExerciseError("name must not be empty; use an id such as 'my-course/standby'")
    if not isinstance(setup, ExerciseSetup | Session | str):
        raise TypeError(f"setup must be a Session or a scenario name, not {type(setup).__name__}")
    if not isinstance(setup, ExerciseSetup):
        setup = ExerciseSetup(setup) if isinstance(setup, str) else ExerciseSetup.from_session(setup)
    return {"name": name, "title": convert_text(title, "title"), "text": convert_text(text, "text"), "setup": setup}


def set_fields(instance: object, **values: object) -> None:
    """Initialize the fields of a frozen dataclass."""
    for name, value in values.items():
        object.__setattr__(instance, name, value)


def _require_callable(predicate: SessionPredicate) -> SessionPredicate:
    if not callable(predicate):
        raise TypeError(f"predicate must be a function such as 'lambda session: ...', not {type(predicate).__name__}")
    return predicate


@dataclass(frozen=True, slots=True)
class ExerciseSetup:
    """The initial state of an exercise.

    Parameters
    ----------
    scenario : str, default "tutorial"
        A scenario name accepted by `Session`.
    inputs : tuple of dict, optional
        Session inputs applied before the exercise begins. They are hidden from the history and cannot be undone.
    settings : mapping, optional
        Further keys of the session header, such as ``nodes`` or ``configure``.
    metadata : mapping, optional
        Header keys that identify the variant of the exercise, such as ``exam``.
    alternatives : tuple of ExerciseSetup, optional
        Other initial states that grading accepts, such as the same servers with another distribution.

    Examples
    --------
    >>> setup = ExerciseSetup(inputs=({"fault": "power-off", "node": "node1"}, {"settle": True}))
    >>> session = setup.create_session()
    >>> session.running()["httpd"], session.can_undo
    (['node2'], False)
    >>> setup.is_origin_of(session), setup.is_origin_of(Session("tutorial"))
    (True, False)
    """

    scenario: str = "tutorial"
    inputs: Inputs = ()
    settings: Mapping[str, Any] = field(default_factory=dict)
    metadata: Mapping[str, Any] = field(default_factory=dict)
    alternatives: tuple[ExerciseSetup, ...] = ()

    @classmethod
    def from_session(cls, session: Session) -> ExerciseSetup:
        """Return a setup that reproduces a session's current state. Later changes to the session do not affect it."""
        excluded = ("hasim", "scenario", "lang", "exercise", SETUP_KEY, *LEARNER_KEYS)
        settings = {key: value for key, value in session.header.items() if key not in excluded}
        steps = (*session.setup_steps, *session.history)
        return cls(session.scenario, tuple(SessionInput(step.input.action).to_json() for step in steps), settings)

    @classmethod
    def from_table(cls, table: Mapping[str, Any]) -> ExerciseSetup:
        """Return the setup for a TOML table with a ``scenario``, ``inputs``, ``alternatives``, and header keys."""
        settings = dict(table)
        alternatives = tuple(map(cls.from_table, settings.pop("alternatives", ())))
        return cls(settings.pop("scenario"), tuple(settings.pop("inputs", ())), settings, alternatives=alternatives)

    def create_session(self, lang: str = "en", name: str = "") -> Session:
        """Create a session in the initial state.

        Parameters
        ----------
        lang : str, default "en"
            The session's language.
        name : str, optional
            The exercise id. If given, it is stored in the header together with `metadata`, which allows grading.

        Returns
        -------
        Session
            A new session with an empty history.
        """
        header = {"hasim": FORMAT_VERSION, "scenario": self.scenario, "lang": lang, **self.settings}
        session = Session.from_header(
            header | ({SETUP_KEY: [dict(entry) for entry in self.inputs]} if self.inputs else {})
        )
        if name:
            session.header.update(self.metadata, exercise=name)
        return session

    def is_origin_of(self, session: Session) -> bool:
        """Return whether `session` started from this setup or one of its alternatives.

        The initial worlds are compared rather than the headers, which a learner can edit.
        """
        return any(session.initial_world == each.create_session().initial_world for each in (self, *self.alternatives))


SessionPredicate = Callable[[Session], bool]
"""A condition on a session's state or history."""


@dataclass(frozen=True, slots=True)
class ExerciseResult:
    """The result of evaluating an exercise. It is true if the exercise is solved.

    Attributes
    ----------
    done : bool or None
        Whether the exercise is solved. None if a quiz has not been answered.
    goals : tuple of (str, bool)
        The description of each goal and whether it is met. A quiz has one entry, which repeats the answer.
    misconception : str
        The id of the detected misconception, or ``""``.
    hint : str
        The hint for that misconception, or else what was observed for an unmet goal. An unsolved task always has one.
    trial : tuple of dict
        The session inputs that reproduce a failed test when applied to a fork of the evaluated session, if any.

    Examples
    --------
    >>> ExerciseResult(False, (("the site runs", True), ("no failures", False))).goals_met
    1
    """

    done: bool | None
    goals: tuple[tuple[str, bool], ...] = ()
    misconception: str = ""
    hint: str = ""
    trial: Inputs = field(default=(), repr=False, compare=False)

    def __bool__(self) -> bool:
        return bool(self.done)

    @property
    def goals_met(self) -> int:
        """The number of goals that are met."""
        return sum(met for _, met in self.goals)


class Exercise(Protocol):
    """The interface shared by `TaskExercise` and `QuizExercise`."""

    @property
    def name(self) -> str:
        """The exercise id in the form ``topic/name``, such as ``scores/home``."""

    @property
    def title(self) -> Message:
        """The heading."""

    @property
    def text(self) -> Message:
        """The description, as Markdown."""

    @property
    def setup(self) -> ExerciseSetup:
        """The initial cluster."""

    def evaluate(self, session: Session, answer: str = "", lang: str = "en") -> ExerciseResult:
        """Evaluate `session` for a task or `answer` for a quiz, with feedback in the language `lang`."""

    def validate(self, lang: str = "en") -> None:
        """Raise ExerciseError if the exercise is defined incorrectly."""


@dataclass(frozen=True, slots=True)
class TaskGoal:
    """A condition that the learner's cluster must satisfy.

    Parameters
    ----------
    text : str or Message
        Describes the required state without saying how to reach it.
    predicate : callable
        ``predicate(session)`` returns whether the goal is met. It gets a fork, so it can inject faults to test the
        learner's configuration. The goal is unmet if the predicate needs a resource that the learner has deleted or
        not yet created, or the status of a cluster that is down. Any other exception becomes an `ExerciseError`.
    explain : callable, optional
        ``explain(session, lang)`` returns what was observed and what to do next, or "". If the goal is unmet and no
        misconception applies, this is the hint. The function must not modify the session.
    reproduce : callable, optional
        ``reproduce(session)`` returns the inputs of the test that failed, which the learner can then watch.

    Examples
    --------
    >>> from hasim.course import get_exercise
    >>> goal = get_exercise("failover/bring-back").goals[0]
    >>> goal.predicate(Session("tutorial"))
    True
    """

    text: Message
    predicate: SessionPredicate
    explain: Callable[[Session, str], str] | None
    reproduce: Callable[[Session], Inputs] | None

    def __init__(
        self,
        text: Message | str,
        predicate: SessionPredicate,
        explain: Callable[[Session, str], str] | None = None,
        reproduce: Callable[[Session], Inputs] | None = None,
    ) -> None:
        text, predicate = convert_text(text, "text"), _require_callable(predicate)
        set_fields(self, text=text, predicate=predicate, explain=explain, reproduce=reproduce)


@dataclass(frozen=True, slots=True)
class Misconception:
    """A known mistake in solving a task, detected from the cluster's state.

    Parameters
    ----------
    name : str
        The id reported in the gradebook.
    predicate : callable
        ``predicate(session)`` returns whether the learner has made the mistake. Errors are handled as in
        `TaskGoal`.
    hint : str or Message
        Shown to the learner when the mistake is detected.

    Examples
    --------
    >>> from hasim.course import get_exercise
    >>> get_exercise("failover/bring-back").misconceptions[1].name
    'move-without-clear'
    """

    name: str
    predicate: SessionPredicate
    hint: Message

    def __init__(self, name: str, predicate: SessionPredicate, hint: Message | str) -> None:
        set_fields(self, name=name, predicate=_require_callable(predicate), hint=convert_text(hint, "hint"))


@dataclass(frozen=True, slots=True)
class TaskExercise:
    """An exercise that asks the learner to bring a cluster into a given state.

    Parameters
    ----------
    name : str
        The exercise id, such as ``"scores/home"``.
    title, text : str or Message
        The heading and the Markdown description. A string is shown unchanged in every language.
    goals : list of TaskGoal
        The conditions that must all hold.
    misconceptions : list of Misconception, optional
        Checked in order while the task is unsolved. The first match provides the hint.
    setup : Session, str or ExerciseSetup, default "tutorial"
        The initial cluster: a session in the state in which the learner starts, or the name of a scenario.
    creates : list of str, optional
        The resources and other names that the goals use but the initial cluster lacks. Any other unknown name is
        reported as a typo.
    removes : list of str, optional
        The initial primitives that the learner may delete or replace.

    Examples
    --------
    >>> from hasim.course import get_exercise
    >>> task = get_exercise("failover/bring-back")
    >>> session = task.setup.create_session()
    >>> task.evaluate(session).misconception
    'counted-forever'
    >>> session.cleanup("httpd")
    >>> session.standby("node2")
    >>> session.online("node2")
    >>> task.evaluate(session).done
    True
    """

    name: str
    title: Message
    text: Message
    goals: tuple[TaskGoal, ...]
    misconceptions: tuple[Misconception, ...]
    setup: ExerciseSetup
    creates: tuple[str, ...]
    removes: tuple[str, ...]

    def __init__(
        self,
        name: str,
        title: Message | str,
        text: Message | str,
        goals: Iterable[TaskGoal],
        misconceptions: Iterable[Misconception] = (),
        setup: ExerciseSetup | Session | str = "tutorial",
        creates: Iterable[str] = (),
        removes: Iterable[str] = (),
    ) -> None:
        set_fields(
            self,
            **convert_common_fields(name, title, text, setup),
            goals=convert_items(goals, TaskGoal, "goals"),
            misconceptions=convert_items(misconceptions, Misconception, "misconceptions"),
            creates=convert_items(creates, str, "creates"),
            removes=convert_items(removes, str, "removes"),
        )
        if not self.goals:
            raise ExerciseError(f"{name} has no goals; add at least one TaskGoal")

    def validate(self, lang: str = "en") -> None:
        """Check the goals and misconceptions against the initial cluster.

        `verify`, `hasim.lab.exercise`, and grading call this method automatically.

        Parameters
        ----------
        lang : str, default "en"
            The language of error messages.

        Raises
        ------
        ExerciseError
            If a predicate uses an unknown resource or node, or raises an exception, or if `removes` has a name that
            is not an initial primitive.
        """
        start = self.setup.create_session(lang)
        try:
            for name in self.removes:
                ValidNames.collect(start, (), lang).check("resource", name)
        except UnknownNameError as error:
            raise ExerciseError(translate("author.invalid_removes", lang, name=self.name, reason=error)) from None
        items: list[TaskGoal | Misconception] = [*self.goals, *self.misconceptions]
        for item in items:
            if not _is_built_in(item.predicate):
                self._test(item, start, lang)

    def verify(self, solution: str | Callable[[Session], object], *, lang: str = "en") -> Session:
        """Check that the task is unsolved at the start and that a solution meets every goal.

        Parameters
        ----------
        solution : str or callable
            Shell commands for the first node, one per line, or a function that changes the session it is given.
            The cluster settles after each command and after the function.
        lang : str, default "en"
            The language of error messages.

        Returns
        -------
        Session
            The solved session. Save it to get a sample submission for ``hasim grade``.

        Raises
        ------
        ExerciseError
            If `validate` fails, if the goals are met without any action, or if the solution does not meet them.

        Examples
        --------
        >>> goal = TaskGoal("httpd runs on node2", lambda session: session.running()["httpd"] == ["node2"])
        >>> task = TaskExercise("my-course/move", "Move the website", "Move it to node2.", [goal])
        >>> task.verify("crm node standby node1").running()["httpd"]
        ['node2']
        """
        if not (isinstance(solution, str) or callable(solution)):
            raise TypeError(f"solution must be a string of commands or a function, not {type(solution).__name__}")
        self.validate(lang)
        session = self.setup.create_session(lang, self.name)
        untouched = session.fork()
        untouched.settle()
        if any(self.evaluate(state, lang=lang).done for state in (session, untouched)):
            raise ExerciseError(translate("author.already_solved", lang, name=self.name))
        if isinstance(solution, str):
            self._run_commands(session, solution, lang)
        else:
            solution(session)
            session.settle()
        if unmet := [f"* {text}" for text, met in self.evaluate(session, lang=lang).goals if not met]:
            raise ExerciseError("\n".join([translate("author.unsolved", lang, name=self.name), *unmet]))
        return session

    def _run_commands(self, session: Session, commands: str, lang: str) -> None:
        for line in filter(None, map(str.strip, commands.replace("\\\n", "").splitlines())):
            result = session.run(session.nodes[0], line)
            if result.exit:
                message = translate("author.command_failed", lang, name=self.name, command=line)
                raise ExerciseError(f"{message}\n{result.stdout}{result.stderr}".rstrip())
            session.settle()

    def evaluate(self, session: Session, answer: str = "", lang: str = "en") -> ExerciseResult:
        """Evaluate the goals against a session.

        Removing one of the initial resources, or changing its agent, adds an unmet goal unless it is in `removes`.

        Parameters
        ----------
        session : Session
            The learner's session. It is not modified.
        answer : str, optional
            Ignored.
        lang : str, default "en"
            The language of the goal descriptions and the hint.

        Returns
        -------
        ExerciseResult
            The state of each goal, and a hint if the task is unsolved.

        Raises
        ------
        ExerciseError
            If a predicate uses an unknown resource or node, or raises an exception.
        """
        goals = tuple((goal.text.render(lang), self._test(goal, session, lang)) for goal in self.goals)
        if names := [name for name in _find_replaced_resources(session) if name not in self.removes]:
            goals += ((translate("exercise.replaced", lang, names=", ".join(names)), False),)
        if all(met for _, met in goals):
            return ExerciseResult(True, goals)
        unmet = [goal for goal, (_, met) in zip(self.goals, goals, strict=False) if not met]
        trial: Inputs = ()
        for goal in unmet:
            with suppress(*_LEARNER_ERRORS):
                trial = trial or (goal.reproduce(session) if goal.reproduce else ())
        for mistake in self.misconceptions:
            if self._test(mistake, session, lang):
                return ExerciseResult(False, goals, mistake.name, mistake.hint.render(lang), trial)
        if names:
            return ExerciseResult(False, goals, hint=translate("exercise.replaced.hint", lang, names=", ".join(names)))
        return ExerciseResult(False, goals, hint=_explain_goals(unmet, session, lang), trial=trial)

    def _test(self, item: TaskGoal | Misconception, session: Session, lang: str) -> bool:
        """Call a predicate. Return False if it fails because of the learner's cluster rather than a defect."""
        if _is_built_in(item.predicate):
            with suppress(*_LEARNER_ERRORS):
                return bool(item.predicate(session))
            return False
        names = ValidNames.collect(session, self.creates, lang)
        try:
            return bool(item.predicate(CheckedSession.wrap(session, names, item.predicate)))
        except MemoryError:
            raise
        except Exception as error:
            if _is_caused_by_learner(error, session, names):
                return False
            raise self._create_error(item, error, names) from error

    def _create_error(self, item: TaskGoal | Misconception, error: Exception, names: ValidNames) -> ExerciseError:
        lang = names.lang
        label = item.text.render(lang) if isinstance(item, TaskGoal) else item.name
        if isinstance(error, UnknownNameError):
            key = "author.wrong_kind" if error.name in names.by_kind["subject"] else "author.unknown_name"
            return ExerciseError(translate(key, lang, name=self.name, goal=label, reason=error))
        reason = f"{type(error).__name__}: {error}"
        return ExerciseError(translate("author.goal_failed", lang, name=self.name, goal=label, reason=reason))


def list_observations(task: TaskExercise, session: Session, result: ExerciseResult, lang: str) -> list[str]:
    """Return what was observed for each goal, without advice. It is "" if the goal is met or would repeat another."""
    observations: list[str] = []
    for goal, (_, is_met) in zip(task.goals, result.goals, strict=False):
        text = ""
        with suppress(*_LEARNER_ERRORS):
            if goal.explain and not is_met:
                count = 2 if goal.reproduce and goal.reproduce(session) else 1  # A test is described before its result.
                text = "".join(re.split(r"(?<=\. )|(?<=。)", goal.explain(session, lang))[:count]).strip()
        observations.append("" if any(text in earlier for earlier in observations) else text)
    return observations


def _explain_goals(unmet: list[TaskGoal], session: Session, lang: str) -> str:
    """Return the first available hint, falling back to the first unmet goal and the resource placement."""
    for goal in unmet:
        with suppress(*_LEARNER_ERRORS):
            if goal.explain and (hint := goal.explain(session, lang)):
                return hint
    places = ", ".join(f"{name} ({', '.join(nodes)})" for name, nodes in session.running().items() if nodes)
    running = places or translate("exercise.none", lang)
    return translate("exercise.unmet", lang, goal=unmet[0].text.render(lang), running=running)


def _is_built_in(predicate: SessionPredicate) -> bool:
    """Return whether a predicate belongs to the built-in course. The test suite validates the names that these use."""
    function = predicate.func if isinstance(predicate, partial) else predicate
    return str(getattr(function, "__module__", "")).startswith("hasim.course.")


def _is_caused_by_learner(error: Exception, session: Session, names: ValidNames) -> bool:
    """Return whether a predicate's error is due to a missing or stopped part of the learner's cluster."""
    if isinstance(error, UnknownNameError):
        exists = error.name in (*read_resources(session.world), *session.machines)
        return error.name in names.by_kind["subject"] and not exists
    if isinstance(error, KeyError):
        return bool(error.args) and error.args[0] in names.by_kind["subject"]
    if isinstance(error, AttributeError) and error.obj is None and error.name:
        return any(session.view(node) is None for node in session.nodes)  # The predicate used `view` or `cib`.
    return isinstance(error, IndexError | NoClusterError | VerbError)


def _find_replaced_resources(session: Session) -> list[str]:
    """List the initial resources that were removed or given another agent.

    Otherwise, a Dummy agent would satisfy most goals. Fence devices are exempt, because goals test their effect.
    """
    current = _list_agents(session.world)
    return [
        name
        for name, agent in _list_agents(session.initial_world).items()
        if agent[0] != "stonith" and current.get(name) != agent
    ]


def _list_agents(world: World) -> dict[str, tuple[str, str, str]]:
    config = get_current_cib(world)
    return {
        primitive.id: (primitive.get("class") or "", primitive.get("provider") or "", primitive.get("type") or "")
        for primitive in (list_primitives(config) if config is not None else ())
    }


class NoClusterError(LookupError):
    """Raised when no node can report the cluster status or the CIB."""


_LEARNER_ERRORS = (KeyError, IndexError, NoClusterError, SessionError)
"""The errors of built-in goals that indicate a missing or stopped part of the learner's cluster."""
