"""Exercises: what is asked, and how the result is judged by the state of the model."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Protocol

from hasim.course.start import Start
from hasim.i18n import say
from hasim.i18n.message import Message
from hasim.pacemaker.cluster_status import configuration
from hasim.pacemaker.primitives import primitives
from hasim.pacemaker.world import World
from hasim.session import Session, SessionError

Fact = Callable[[Session], bool]
"""A condition on a session: on its state and its history, never on the text that was typed."""


@dataclass(frozen=True, slots=True)
class Verdict:
    """The result of judging an exercise.

    `done` is None if there is nothing to judge yet. `marks` are the goals in words, each with whether it is met. `slip`
    is the name of a misconception that was recognised, "" for none, and `hint` is the hint about it.
    """

    done: bool | None
    marks: tuple[tuple[str, bool], ...] = ()
    slip: str = ""
    hint: str = ""

    @property
    def met(self) -> int:
        """The number of goals that are met."""
        return sum(met for _, met in self.marks)


class Exercise(Protocol):
    """A :class:`Task` or a :class:`~hasim.course.question.Question`."""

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
    def start(self) -> Start:
        """The cluster on which it begins."""

    def judge(self, session: Session, answer: str = "", lang: str = "en") -> Verdict:
        """Judge the present state of the session or, for a question, the answer."""


@dataclass(frozen=True, slots=True)
class Goal:
    """A condition for the final state, and its description, which does not say how to reach it."""

    text: Message
    met: Fact


@dataclass(frozen=True, slots=True)
class Slip:
    """A known misconception: the condition by which it is recognised, and its hint."""

    name: str
    seen: Fact
    hint: Message


@dataclass(frozen=True, slots=True)
class Task:
    """Asks to bring the cluster into a state. While a goal is not met, the first slip that is seen gives the hint."""

    name: str
    title: Message
    text: Message
    goals: tuple[Goal, ...]
    slips: tuple[Slip, ...]
    start: Start = field(default_factory=Start)

    def judge(self, session: Session, answer: str = "", lang: str = "en") -> Verdict:
        """Judge whether all goals are met, with the resources that were there at the start."""
        marks = tuple((goal.text.render(lang, {}), holds(goal.met, session)) for goal in self.goals)
        if names := replaced(session):
            marks += ((say("exercise.replaced", lang, names=", ".join(names)), False),)
        done = all(met for _, met in marks)
        slip = None if done else next((each for each in self.slips if holds(each.seen, session)), None)
        hint = slip.hint.render(lang, {}) if slip is not None else ""
        return Verdict(done, marks, slip.name if slip is not None else "", hint)


def holds(fact: Fact, session: Session) -> bool:
    """Whether a fact is true. It counts as false if it cannot be determined: unknown names, no view of the cluster."""
    try:
        return bool(fact(session))
    except (KeyError, IndexError, NoCluster, SessionError):
        return False


def replaced(session: Session) -> list[str]:
    """The resources that were removed, or given another agent, since the session began.

    An agent that does nothing starts anywhere and never fails, so it would reach most goals. Fence devices may be
    replaced, because the goals try out what they do.
    """
    now = _agents(session.world)
    return [name for name, agent in _agents(session.origin).items() if agent[0] != "stonith" and now.get(name) != agent]


def _agents(world: World) -> dict[str, tuple[str, str, str]]:
    found = configuration(world)
    return {
        each.id: (each.get("class") or "", each.get("provider") or "", each.get("type") or "")
        for each in (primitives(found) if found is not None else ())
    }


class NoCluster(LookupError):
    """Raised when no node has a view of the cluster or a CIB."""
