"""Exercises: what is asked, and how the result is judged by the state of the model."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Any, Protocol

from hasim.i18n import Message, translate
from hasim.pacemaker.cluster_status import get_current_cib
from hasim.pacemaker.primitives import list_primitives
from hasim.pacemaker.world import World
from hasim.session import Session, SessionError
from hasim.session.inputs import FORMAT_VERSION
from hasim.session.setup_steps import SETUP_KEY

Inputs = tuple[Mapping[str, Any], ...]
"""Inputs as the lines of a session file: ``{"at": "node1", "run": "..."}``, ``{"settle": True}``, ..."""


@dataclass(frozen=True, slots=True)
class ExerciseSetup:
    """A scenario, the settings for :class:`~hasim.session.Session`, and inputs that are done before it begins.

    These inputs are part of the session's starting point: no Undo takes them back, and no list of what was done shows
    them.
    `remarks` are added to the head of the session beside the exercise's name, such as the number of an exam.
    """

    scenario: str = "tutorial"
    inputs: Inputs = ()
    settings: Mapping[str, Any] = field(default_factory=dict)
    metadata: Mapping[str, Any] = field(default_factory=dict)

    def create_session(self, lang: str = "en", name: str = "") -> Session:
        """A new session at the start; `name` is that of the exercise, and is saved with the session."""
        head = {"hasim": FORMAT_VERSION, "scenario": self.scenario, "lang": lang, **self.settings}
        session = Session.from_header(head | ({SETUP_KEY: [dict(each) for each in self.inputs]} if self.inputs else {}))
        if name:
            session.header.update(self.metadata, exercise=name)
        return session

    def is_origin_of(self, session: Session) -> bool:
        """Whether the session began at this start.

        The worlds themselves are compared, because the head of a session file can contain anything, even a
        configuration.
        """
        return session.initial_world == self.create_session().initial_world


SessionPredicate = Callable[[Session], bool]
"""A condition on a session: on its state and its history, never on the text that was typed."""


@dataclass(frozen=True, slots=True)
class ExerciseResult:
    """The result of judging an exercise.

    `done` is None if there is nothing to judge yet. `marks` are the goals in words, each with whether it is met. `slip`
    is the name of a misconception that was recognised, "" for none, and `hint` is the hint about it.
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
    """A :class:`TaskExercise` or a :class:`~hasim.course.question.QuizExercise`."""

    @property
    def name(self) -> str:
        """Its name: the lesson and the exercise, such as ``scores/prefer``."""

    @property
    def title(self) -> Message:
        """A short title."""

    @property
    def text(self) -> Message:
        """What is asked, as Markdown."""

    @property
    def setup(self) -> ExerciseSetup:
        """The cluster on which it begins."""

    def evaluate(self, session: Session, answer: str = "", lang: str = "en") -> ExerciseResult:
        """Judge the present state of the session or, for a question, the answer."""


@dataclass(frozen=True, slots=True)
class TaskGoal:
    """A condition for the final state, and its description, which does not say how to reach it."""

    text: Message
    predicate: SessionPredicate


@dataclass(frozen=True, slots=True)
class Misconception:
    """A known misconception: the condition by which it is recognised, and its hint."""

    name: str
    predicate: SessionPredicate
    hint: Message


@dataclass(frozen=True, slots=True)
class TaskExercise:
    """Asks to bring the cluster into a state. While a goal is not met, the first slip that is seen gives the hint."""

    name: str
    title: Message
    text: Message
    goals: tuple[TaskGoal, ...]
    misconceptions: tuple[Misconception, ...]
    setup: ExerciseSetup = field(default_factory=ExerciseSetup)

    def evaluate(self, session: Session, answer: str = "", lang: str = "en") -> ExerciseResult:
        """Judge whether all goals are met, with the resources that were there at the start."""
        marks = tuple((goal.text.render(lang), _evaluate(goal.predicate, session)) for goal in self.goals)
        if names := _find_replaced_resources(session):
            marks += ((translate("exercise.replaced", lang, names=", ".join(names)), False),)
        done = all(met for _, met in marks)
        slip = (
            None if done else next((each for each in self.misconceptions if _evaluate(each.predicate, session)), None)
        )
        hint = slip.hint.render(lang) if slip is not None else ""
        return ExerciseResult(done, marks, slip.name if slip is not None else "", hint)


def _evaluate(fact: SessionPredicate, session: Session) -> bool:
    """Whether a fact is true. It counts as false if it cannot be determined: unknown names, no view of the cluster."""
    try:
        return bool(fact(session))
    except (KeyError, IndexError, NoClusterError, SessionError):
        return False


def _find_replaced_resources(session: Session) -> list[str]:
    """The resources that were removed, or given another agent, since the session began.

    An agent that does nothing starts anywhere and never fails, so it would reach most goals. Fence devices may be
    replaced, because the goals try out what they do.
    """
    now = _list_agents(session.world)
    return [
        name
        for name, agent in _list_agents(session.initial_world).items()
        if agent[0] != "stonith" and now.get(name) != agent
    ]


def _list_agents(world: World) -> dict[str, tuple[str, str, str]]:
    found = get_current_cib(world)
    return {
        each.id: (each.get("class") or "", each.get("provider") or "", each.get("type") or "")
        for each in (list_primitives(found) if found is not None else ())
    }


class NoClusterError(LookupError):
    """Raised when no node has a view of the cluster or a CIB."""
