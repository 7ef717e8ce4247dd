"""Multiple-choice exercises that ask what the cluster will do after given inputs."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field

from hasim.course.exercise import ExerciseResult, ExerciseSetup, Inputs
from hasim.course.question import NOWHERE, ClusterQuestion, format_answer, is_correct
from hasim.i18n import Message, translate
from hasim.session import Session
from hasim.session.sandbox import simulate


@dataclass(frozen=True, slots=True)
class Distractor:
    """A wrong answer to a quiz that reveals a known misconception.

    Parameters
    ----------
    name : str
        The id of the misconception, as reported in the gradebook.
    answer : callable
        ``answer(before, after)`` computes the wrong answer from the sessions before and after the quiz's inputs.
    hint : Message
        Shown to a learner who gives that answer.

    Examples
    --------
    >>> from hasim.course import get_exercise
    >>> [distractor.name for distractor in get_exercise("failover/one-more").distractors]
    ['restarted-in-place', 'other-node-is-fresh']
    """

    name: str
    answer: Callable[[Session, Session], str]
    hint: Message


@dataclass(frozen=True, slots=True)
class QuizExercise:
    """An exercise that asks a question about the cluster's state after a sequence of inputs.

    The correct answer is not stored. It is computed by simulating the inputs.

    Parameters
    ----------
    name : str
        The exercise id, such as ``"scores/sum"``.
    title, text : Message
        The heading and the Markdown description.
    inputs : tuple of dict
        The session inputs whose effect the learner predicts.
    question : ClusterQuestion
        What is asked about the resulting state.
    distractors : tuple of Distractor
        The wrong answers that have a hint.
    setup : ExerciseSetup, optional
        The initial cluster. Defaults to the tutorial scenario.
    choices : tuple of str, optional
        The answers offered. Defaults to each node and ``"nowhere"``.
    labels : mapping of str to Message, optional
        Translatable labels for choices that are not names.

    Examples
    --------
    >>> from hasim.course import get_exercise
    >>> quiz = get_exercise("failover/one-more")
    >>> session = quiz.setup.create_session()
    >>> quiz.list_choices(session)
    ('node1', 'node2', 'nowhere')
    >>> quiz.solve()
    'nowhere'
    >>> quiz.evaluate(session, "node2").misconception
    'restarted-in-place'
    """

    name: str
    title: Message
    text: Message
    inputs: Inputs
    question: ClusterQuestion
    distractors: tuple[Distractor, ...]
    setup: ExerciseSetup = field(default_factory=ExerciseSetup)
    choices: tuple[str, ...] = ()
    labels: Mapping[str, Message] = field(default_factory=dict)

    def list_choices(self, session: Session) -> tuple[str, ...]:
        """Return the answers offered for `session`, a session of this exercise."""
        return self.choices or (*session.nodes, NOWHERE)

    def format_choice(self, answer: str, lang: str) -> str:
        """Return the label of `answer` in the language `lang`."""
        if answer in self.labels:
            return self.labels[answer].render(lang)
        return format_answer(answer, lang) if answer == NOWHERE else answer

    def apply_inputs(self, before: Session) -> Session:
        """Return a fork of `before` with the quiz's inputs applied."""
        return simulate(before, *self.inputs, settle=False)

    def solve(self) -> str:
        """Simulate the inputs on a new session and return the correct answer."""
        before = self.setup.create_session()
        return self.question.solve(self.apply_inputs(before), before)

    def evaluate(self, session: Session, answer: str = "", lang: str = "en") -> ExerciseResult:
        """Evaluate an answer.

        A node that lost only a scheduler tie-break is accepted, unless it is a distractor.

        Parameters
        ----------
        session : Session
            Ignored. The question always refers to the initial cluster.
        answer : str, optional
            One of `list_choices`.
        lang : str, default "en"
            The language of the feedback.

        Returns
        -------
        ExerciseResult
            Its `done` is None if `answer` is empty.
        """
        if not answer:
            return ExerciseResult(None)
        before = self.setup.create_session(lang)
        after = self.apply_inputs(before)
        truth = self.question.solve(after, before)
        feedback = translate("exercise.said", lang, answer=self.format_choice(answer, lang))
        if is_correct(answer, truth):
            return ExerciseResult(True, ((feedback, True),))
        for distractor in self.distractors:
            if distractor.answer(before, after) == answer:
                return ExerciseResult(False, ((feedback, False),), distractor.name, distractor.hint.render(lang))
        if self.question.is_tied(answer, after, before.time):
            return ExerciseResult(True, ((translate("exercise.as_good", lang, answer=answer, node=truth), True),))
        return ExerciseResult(False, ((feedback, False),))
