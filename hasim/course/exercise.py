"""The exercise interface, and tasks that are evaluated against the cluster's state."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Any, Protocol

from hasim.i18n import Message, translate
from hasim.pacemaker.cluster_status import get_current_cib
from hasim.pacemaker.primitive_lookup import list_primitives
from hasim.pacemaker.world import World
from hasim.session import Session, SessionError
from hasim.session.inputs import FORMAT_VERSION
from hasim.session.steps import SETUP_KEY

Inputs = tuple[Mapping[str, Any], ...]
"""Session inputs in file format, such as ``{"at": "node1", "run": "..."}`` or ``{"settle": True}``."""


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
        """Return whether `session` started from this setup.

        The initial worlds are compared rather than the headers, which a learner can edit.
        """
        return session.initial_world == self.create_session().initial_world


SessionPredicate = Callable[[Session], bool]
"""A condition on a session's state or history."""


@dataclass(frozen=True, slots=True)
class ExerciseResult:
    """The result of evaluating an exercise.

    Attributes
    ----------
    done : bool or None
        Whether the exercise is solved. None if a quiz has not been answered.
    goals : tuple of (str, bool)
        The description of each goal and whether it is met. A quiz has one entry, which repeats the answer.
    misconception : str
        The id of the detected misconception, or ``""``.
    hint : str
        The hint for that misconception, or ``""``.

    Examples
    --------
    >>> ExerciseResult(False, (("the site runs", True), ("no failures", False))).goals_met
    1
    """

    done: bool | None
    goals: tuple[tuple[str, bool], ...] = ()
    misconception: str = ""
    hint: str = ""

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
        """Evaluate `session` (a task) or `answer` (a quiz), with feedback in the language `lang`."""


@dataclass(frozen=True, slots=True)
class TaskGoal:
    """A condition that the learner's cluster must satisfy.

    Parameters
    ----------
    text : Message
        Describes the required state without saying how to reach it.
    predicate : callable
        ``predicate(session)`` returns whether the goal is met. It counts as False if it raises `KeyError`,
        `IndexError` or `SessionError`, or if no node can report the cluster status.

    Examples
    --------
    >>> from hasim.course import get_exercise
    >>> goal = get_exercise("failover/bring-back").goals[0]
    >>> goal.predicate(Session("tutorial"))
    True
    """

    text: Message
    predicate: SessionPredicate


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
    hint : Message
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


@dataclass(frozen=True, slots=True)
class TaskExercise:
    """An exercise that asks the learner to bring a cluster into a given state.

    Parameters
    ----------
    name : str
        The exercise id, such as ``"scores/home"``.
    title, text : Message
        The heading and the Markdown description.
    goals : tuple of TaskGoal
        The conditions that must all hold.
    misconceptions : tuple of Misconception
        Checked in order while the task is unsolved. The first match provides the hint.
    setup : ExerciseSetup, optional
        The initial cluster. Defaults to the tutorial scenario.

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
    setup: ExerciseSetup = field(default_factory=ExerciseSetup)

    def evaluate(self, session: Session, answer: str = "", lang: str = "en") -> ExerciseResult:
        """Evaluate the goals against a session.

        Removing one of the initial resources, or changing its agent, adds an unmet goal.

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
            The state of each goal, and a hint if a misconception was detected.
        """
        goals = tuple((goal.text.render(lang), _evaluate(goal.predicate, session)) for goal in self.goals)
        if names := _find_replaced_resources(session):
            goals += ((translate("exercise.replaced", lang, names=", ".join(names)), False),)
        done = all(met for _, met in goals)
        detected = (
            None
            if done
            else next((candidate for candidate in self.misconceptions if _evaluate(candidate.predicate, session)), None)
        )
        hint = detected.hint.render(lang) if detected is not None else ""
        return ExerciseResult(done, goals, detected.name if detected is not None else "", hint)


def _evaluate(predicate: SessionPredicate, session: Session) -> bool:
    """Call a predicate, treating unknown names and an unreachable cluster as False."""
    try:
        return bool(predicate(session))
    except (KeyError, IndexError, NoClusterError, SessionError):
        return False


def _find_replaced_resources(session: Session) -> list[str]:
    """List the initial resources that were removed or given another agent.

    A Dummy agent would satisfy most goals. Fence devices are exempt, because goals test their effect.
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
