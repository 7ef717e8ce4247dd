"""Multiple-choice questions that ask what the cluster will do after given inputs."""

from collections.abc import Mapping
from dataclasses import dataclass

from hasim.course.errors import TableError, describe_unknown
from hasim.course.exercise import ExerciseResult, ExerciseSetup, Inputs
from hasim.course.questions.question import KINDS, NOWHERE, ClusterQuestion, format_choice, is_correct
from hasim.course.variants import Table, Text
from hasim.i18n import join_sentences, translate
from hasim.replay.sandbox import simulate
from hasim.session import Session


def parse_question(text: str) -> ClusterQuestion:
    """Parse the value of ``ask``, such as ``"fail-count httpd node1"``. Raise TableError if it is invalid."""
    word, *values = text.split() or [""]
    kind = word.replace("-", "_")
    if kind not in KINDS:
        raise TableError(("ask",), describe_unknown("question", word, (name.replace("_", "-") for name in KINDS)))
    arguments = KINDS[kind].arguments.split()  # Such as ["RESOURCE", "NODE"] or ["[RESOURCE]"].
    required = [name for name in arguments if "[" not in name]  # An optional one is in brackets.
    if not len(required) <= len(values) <= len(arguments):
        raise TableError(("ask",), f"expected {' '.join([word, *arguments])!r}")
    fields = [name.strip("[]").lower() for name in arguments]
    return ClusterQuestion(kind, **dict(zip(fields, values, strict=False)))


@dataclass(frozen=True, slots=True)
class Distractor:
    """A known wrong answer. The gradebook reports its `name`, and the learner sees its `hint`."""

    name: str
    answer: str
    hint: Text


@dataclass(frozen=True, slots=True, repr=False)
class Question:
    """An activity that asks about the cluster's state after a sequence of inputs.

    The correct answer is not stored. It is computed by simulating the inputs.

    Attributes
    ----------
    name, title, text, setup, table, seed, variant : object
        As for `Task`.
    inputs : tuple of dict
        The session inputs whose effect the learner predicts.
    question : ClusterQuestion
        What is asked about the resulting state.
    misconceptions : tuple
        The wrong answers that have a hint.
    choices : tuple of str
        The answers offered. If it is empty, they depend on the kind of question.
    labels : mapping
        Labels for choices that are not names.
    explanation : Text
        Why the correct answer is correct. It may be empty.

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
    title: Text
    text: Text
    setup: ExerciseSetup
    table: Table
    seed: int
    variant: Table
    inputs: Inputs
    question: ClusterQuestion
    misconceptions: tuple[Distractor, ...]
    choices: tuple[str, ...]
    labels: Mapping[str, Text]
    explanation: Text

    def __repr__(self) -> str:
        return f"<Question {self.name!r}>"

    def list_choices(self, session: Session) -> tuple[str, ...]:
        """Return the answers offered for `session`, a session of this exercise."""
        if self.choices:
            return self.choices
        if self.question.kind == "where":
            return (*session.nodes, NOWHERE)
        return tuple(KINDS[self.question.kind].list_answers(self.question, session))

    def format_choice(self, answer: str, lang: str) -> str:
        """Return the label of `answer` in the language `lang`."""
        if answer in self.labels:
            return self.labels[answer].render(lang)
        if self.choices and answer != NOWHERE and "," not in answer:
            return answer
        return format_choice(self.question, answer, lang)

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
            Its `done` is None if `answer` is empty. The `hint` for a wrong answer says why the result differs.
        """
        if not answer:
            return ExerciseResult(None)
        before = self.setup.create_session(lang)
        after = self.apply_inputs(before)
        truth = self.question.solve(after, before)
        feedback = translate("exercise.answer", lang, answer=self.format_choice(answer, lang))
        if is_correct(answer, truth):
            return ExerciseResult(True, goals=((feedback, True),))
        distractor = next((each for each in self.misconceptions if each.answer == answer), None)
        if distractor is None and self.question.is_tied(answer, after, before.time):
            feedback = translate("exercise.also_correct", lang, answer=answer, node=truth)
            return ExerciseResult(True, goals=((feedback, True),))
        from hasim.course.questions.feedback import explain_answer  # Not needed for the first cluster view.
        from hasim.explain.summary import split_lead

        is_choice = answer in self.list_choices(before)
        reason = explain_answer(self.question, answer, before, after, lang) if is_choice else ""
        lead, _ = split_lead(reason, lang)
        distractor_hint = distractor.hint.render(lang) if distractor else ""
        hint = join_sentences([lead, distractor_hint], lang)
        misconception = distractor.name if distractor else ""
        return ExerciseResult(False, goals=((feedback, False),), misconception=misconception, hint=hint)
