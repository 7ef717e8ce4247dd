"""Questions about what will happen: the model plays it on a branch, and so finds the right answer."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field

from hasim.course.exercise import ExerciseResult, ExerciseSetup, Inputs
from hasim.course.predicates import find_tied_nodes
from hasim.i18n import Message, translate
from hasim.session import Session

NOWHERE = "nowhere"


def where(session: Session) -> Sequence[str]:
    """The possible answers to "where will it run?": each node, or nowhere."""
    return (*session.nodes, NOWHERE)


@dataclass(frozen=True, slots=True)
class Distractor:
    """A misconception, the answer that it leads to on this cluster, and its hint."""

    name: str
    answer: Callable[[Session, Session], str]
    hint: Message


@dataclass(frozen=True, slots=True)
class QuizExercise:
    """Asks what will be true after the inputs `then`.

    `options` gives the answers to choose from, `truth` finds the right one. Like a misreading, `truth` is given the
    session before and the one after, so that no answer is written down. `words` gives an answer in the learner's
    language, if it is not a name or a number. `about` is the resource, if the question is where one will run: then a
    node that was as good as the right one is a right answer, too.
    """

    name: str
    title: Message
    text: Message
    inputs: Inputs
    options: Callable[[Session], Sequence[str]]
    truth: Callable[[Session, Session], str]
    distractors: tuple[Distractor, ...]
    setup: ExerciseSetup = field(default_factory=ExerciseSetup)
    about: str = ""
    words: Callable[[str, str], str] = lambda answer, lang: (
        translate("check.nowhere", lang) if answer == NOWHERE else answer
    )

    def apply_inputs(self, before: Session) -> Session:
        """The session after the inputs, on a branch; `before` is not changed."""
        branch = before.fork(self.name)
        for each in self.inputs:
            branch.apply(each)
        return branch

    def evaluate(self, session: Session, answer: str = "", lang: str = "en") -> ExerciseResult:
        """Judge the answer. The question is about the cluster at its start, whatever was tried since."""
        if not answer:
            return ExerciseResult(None)
        before = self.setup.create_session(lang)
        after = self.apply_inputs(before)
        truth = self.truth(before, after)
        done = answer == truth
        said = translate("exercise.said", lang, answer=self.words(answer, lang))
        slip = None if done else next((each for each in self.distractors if each.answer(before, after) == answer), None)
        if not done and slip is None and self.about and answer in find_tied_nodes(after, self.about, before.time):
            done, said = True, translate("exercise.as_good", lang, answer=answer, node=truth)
        hint = slip.hint.render(lang) if slip is not None else ""
        return ExerciseResult(done, ((said, done),), slip.name if slip is not None else "", hint)
