"""`short_test`: the eight-question test taken before and after the course."""

from functools import partial
from itertools import takewhile

from hasim.course.lessons.notebooks import language
from hasim.course.lessons.selections import AFTER, BEFORE, PHASES, build_test
from hasim.course.questions.quiz import Question
from hasim.i18n import join_sentences, translate
from hasim.lab.lesson.recorded_attempts import find_answered_revision, get_first_answer, keep_first_answer
from hasim.lab.record import RECORD
from hasim.lab.widgets.card import (
    Card,
    CardAction,
    render_checklist,
    render_instruction,
    render_note,
)


def short_test(phase: str, *, lang: str | None = None) -> PrePostTestPanel:
    """Show the test taken before or after the course.

    The eight questions are asked one at a time, and the results are shown at the end. The answers are saved in the
    notebook for ``hasim grade`` and cannot be changed. Running the cell again continues the test.

    Parameters
    ----------
    phase : {"before", "after"}
        Which test to show. The "after" test waits for a click on its button. It also reports the score of
        the "before" test.
    lang : str, optional
        The interface language. Defaults to the notebook's language.

    Returns
    -------
    PrePostTestPanel
        A displayable panel.

    Raises
    ------
    ValueError
        If `phase` is neither "before" nor "after".

    Examples
    --------
    >>> test = short_test("before", lang="en")
    >>> test.answer("node2")
    >>> test.answers
    ['node2']
    """
    if phase not in PHASES:
        raise ValueError(f"phase must be {' or '.join(map(repr, PHASES))}, not {phase!r}")
    return PrePostTestPanel(phase, lang or language())


class PrePostTestPanel:
    """A panel that asks the questions in turn and gives feedback only after the last answer."""

    def __init__(self, phase: str, lang: str) -> None:
        self.phase = phase
        self.lang = lang
        self.answers = _list_first_answers(phase)
        self._questions = _list_questions(phase)
        self.card = Card("test", lang)
        if phase == AFTER and not self.answers:
            self._offer_start()
        else:
            self._advance()

    def _offer_start(self) -> None:
        """Show a button in place of the first question, which a learner could take for one of the first test."""
        start = CardAction("start", translate("quiz.start_after", self.lang), self._advance)
        self.card.show("open", render_note(translate("quiz.after_course", self.lang)), actions=[start])

    def _ask(self) -> None:
        """Show the first unanswered question."""
        number = len(self.answers)
        quiz = self._questions[number]
        position = translate("quiz.position", self.lang, number=number + 1, all=len(self._questions))
        title = f"{position}: {quiz.title.render(self.lang)}"
        # The number in the key keeps a double click from answering the next question too.
        choices = [
            CardAction(f"choice:{number}:{choice}", quiz.format_choice(choice, self.lang), partial(self.answer, choice))
            for choice in quiz.list_choices(quiz.setup.create_session(self.lang))
        ]
        self.card.show("open", render_instruction(title, quiz.text.render(self.lang)), actions=choices)

    def answer(self, answer: str) -> None:
        """Record an answer, then show the next question or the results."""
        quiz = self._questions[len(self.answers)]
        keep_first_answer(quiz, quiz.setup.create_session(self.lang, quiz.name).replay.header, answer)
        self.answers.append(get_first_answer(quiz) or answer)
        self._advance()

    def _advance(self) -> None:
        if len(self.answers) < len(self._questions):
            self._ask()
            return
        self.card.show("open", render_note(translate("quiz.running", self.lang)))
        self._show_result()

    def _show_result(self) -> None:
        """Show the score, and the correct answer and the explanation of each question."""
        rows = []
        notes = []
        score = 0
        for quiz, answer in zip(self._questions, self.answers, strict=True):
            truth = quiz.solve()
            is_correct = answer == truth
            if is_correct:
                score += 1
            feedback = translate(
                "quiz.correct_answer",
                self.lang,
                answer=quiz.format_choice(answer, self.lang),
                truth=quiz.format_choice(truth, self.lang),
            )
            sentences = [feedback, quiz.explanation.render(self.lang)]
            if not is_correct:
                sentences.append(translate("quiz.lesson", self.lang, number=quiz.table["lesson"]))
            rows.append((quiz.title.render(self.lang), is_correct))
            notes.append(join_sentences(sentences, self.lang))
        heading = translate("quiz.score", self.lang, right=score, all=len(rows))
        if self.phase == AFTER and (earlier := _score_pre_test()) is not None:
            heading += " " + translate("quiz.previous_score", self.lang, right=earlier)
        self.card.show("done", render_instruction(heading), feedback=render_checklist(rows, notes, self.lang))

    def _ipython_display_(self) -> None:
        self.card.display()
        RECORD.attach(f"{self.phase}/")


def _list_questions(phase: str) -> list[Question]:
    return list(map(find_answered_revision, build_test(phase)))


def _list_first_answers(phase: str) -> list[str]:
    """Return the saved answers to a test, up to the first unanswered question."""
    return list(takewhile(bool, map(get_first_answer, _list_questions(phase))))


def _score_pre_test() -> int | None:
    """Count the correct pre-test answers, or return None if that test is incomplete."""
    questions = _list_questions(BEFORE)
    answers = _list_first_answers(BEFORE)
    if len(answers) < len(questions):
        return None
    return sum(answer == quiz.solve() for quiz, answer in zip(questions, answers, strict=True))
