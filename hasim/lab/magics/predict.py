"""The ``%%predict`` cell magic, which asks for a prediction before it runs the cell."""

import re
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from functools import partial
from html import escape
from io import StringIO
from typing import Any
from uuid import uuid4

import ipywidgets as widgets
from IPython.core.error import UsageError
from IPython.core.getipython import get_ipython
from IPython.utils.io import Tee

from hasim.core.errors import UnknownNameError, check_name
from hasim.course.errors import TableError
from hasim.course.learner.record import PREDICTION_PREFIX
from hasim.course.lessons.cell_parser import ACTIONS, CellSyntaxError, Magic, parse_actions
from hasim.course.lessons.continuation import Credit
from hasim.course.questions import quiz
from hasim.course.questions.predictions import GradedPrediction, Prediction
from hasim.course.questions.question import KINDS, ClusterQuestion, describe_truth, format_question, list_choices
from hasim.explain.summary import split_lead
from hasim.i18n import join_sentences, translate
from hasim.lab import kernel
from hasim.lab.autosave_folder import hash_text
from hasim.lab.card_progress import CardProgress
from hasim.lab.dock import DOCK
from hasim.lab.magics.cell_output import mirror_results
from hasim.lab.magics.shell import post_run_cell, pre_run_cell, run_shell_magic
from hasim.lab.model.controller import BoardController
from hasim.lab.notebook import (
    CELL,
    display_output,
    get_cell_id,
    get_namespace,
    get_request_metadata,
    is_batch_run,
    is_unattended,
)
from hasim.lab.record import RECORD
from hasim.lab.widgets.base import render_more
from hasim.lab.widgets.card import (
    Card,
    CardAction,
    CardStatus,
    render_credit,
    render_instruction,
    render_note,
)
from hasim.session import Session
from hasim.views.palette import THEME

USAGE = "%%predict " + " | ".join(f"{name.replace('_', '-')} {kind.arguments}".strip() for name, kind in KINDS.items())
_NEXT_TEXT = ":is({0}, {0} + :is(.jp-CodeCell, .code_cell)) + :is(.jp-MarkdownCell, .text_cell)"
_FIRST_TEXT = _NEXT_TEXT.format(":is(.jp-Cell, .code_cell):has(.hasim-answered)")  # JupyterLab or nbclassic
_EXPLANATION = f":is({_FIRST_TEXT} .hasim-explanation, {_NEXT_TEXT.format(f'{_FIRST_TEXT} + *')} .hasim-follow-up)"
SHOW_EXPLANATION = f"""<style class="hasim-answered">@supports selector(::details-content) {{
{_EXPLANATION}::details-content {{ content-visibility: visible; }}
{_EXPLANATION} > summary {{ display: none; }} }}</style>"""
"""HTML that unfolds the explanation and its follow-up. It needs no script, so it also works in an exported notebook."""
RIGHT, WRONG, OPEN = THEME.ok, THEME.error, THEME.muted
SKIPPED = {"skipped": True}
"""Recorded in place of the first answer, because a learner who answers later has seen the result."""


def predict(line: str, cell: str) -> None:
    """Ask for a prediction, then run the cell and show whether it was correct (``%%predict``).

    The cell runs as soon as an answer is selected. A wrong answer is followed by the reason for the result, and the
    first answer is saved with the notebook. If another cell is run first, this one runs just before it, and a later
    answer is only practice. With the environment variable ``HASIM_PREDICT=off``, the cell runs immediately and the
    correct answer is printed.

    Parameters
    ----------
    line : str
        The question about the state after the cell:

        * ``where RESOURCE``, ``promoted RESOURCE``: the nodes on which a primitive runs, or is promoted.
        * ``fail-count RESOURCE NODE``, ``score RESOURCE NODE``, ``role RESOURCE NODE``: that property on one node.
        * ``highest-score RESOURCE``: the node with the highest score.
        * ``online NODE``: the nodes that one node reports as online.
        * ``quorum``, ``dc``: the nodes that have quorum, or act as DC.
        * ``fenced``: the nodes that are fenced while the cell runs, including self-fencing.
        * ``restarted``: the primitives that are stopped or restarted while the cell runs, except fence devices.
        * ``downtime [RESOURCE]``: the total downtime of a resource or, by default, of the website for its client.
    cell : str
        ``%%on`` or ``%%write`` with its lines, or calls with literal arguments on a Board or a session, such as
        ``board.power("node1", on=False)``. It cannot be other Python code, because it may run without being asked.

    Raises
    ------
    IPython.core.error.UsageError
        If the question is invalid, if it names a resource or node that neither exists nor appears in the cell, or if
        the cell contains other Python code.

    Examples
    --------
    In a notebook, write ``%%predict where httpd`` on the first line of a cell.

    >>> from hasim import Session
    >>> from hasim.lab import use
    >>> _ = use(Session("tutorial"))
    >>> predict("who httpd", "")
    Traceback (most recent call last):
    IPython.core.error.UsageError: ...%%predict where RESOURCE | fail-count RESOURCE NODE | online NODE | ...
    """
    question = parse_question(line, kernel.get_session().lang)
    check_actions(cell, kernel.get_session().lang)
    run_pending_cell(line)
    check_names(question, kernel.get_session(), cell)
    events = getattr(get_ipython(), "events", None)
    if events is not None and run_pending_cell not in events.callbacks["pre_run_cell"]:
        events.register("pre_run_cell", run_pending_cell)
    if is_unattended():
        before = kernel.get_session().fork("")
        _run(cell)
        session = kernel.get_session()
        truth = question.solve(session, before)
        print(format_question(question, session.lang), describe_truth(question, truth, session.lang, session))
        display_output({"text/plain": "", "text/html": SHOW_EXPLANATION})
        return
    if not (kernel.CURRENT.lesson and kernel.CURRENT.lesson.show_deferral()):
        PredictionPrompt(question, cell).display()


_answered: list[PredictionPrompt] = []
"""The prompts that have run their cells since the page last connected."""
_pending: list[PredictionPrompt] = []
"""The unanswered prompts. There are several if the learner has gone back to an earlier question of a lesson."""


def run_pending_cell(next_cell: object = None) -> None:
    """Run the cell of an unanswered prompt before another cell starts, unless it is the same cell.

    IPython passes `next_cell` before each cell. Without it, the cells of all unanswered prompts are due.
    """
    lesson = kernel.CURRENT.lesson
    due = list(_pending)
    if next_cell and lesson:
        due = [prompt for prompt in due if not lesson.can_wait(prompt.cell_id)]
    for prompt in due:
        prompt.stop_watching()
    if DOCK.resuming:  # The page will ask the question again.
        return
    for prompt in reversed(due):
        if not prompt.cell_id or prompt.cell_id != get_cell_id():
            prompt.submit(answer="")


def restore_outputs() -> None:
    """Show what the cells of prompts have printed during a reload. An Output widget needs a page to capture it."""
    for prompt in _answered:
        prompt.restore_output()
    _answered.clear()


class _OpenBuffer(StringIO):
    def close(self) -> None:
        """Stay readable, although each `Tee` closes its file."""


@contextmanager
def _copy_streams() -> Iterator[StringIO]:
    """Yield a buffer that receives a copy of the standard output and the standard error."""
    buffer = _OpenBuffer()
    with closing(Tee(buffer, channel="stdout")), closing(Tee(buffer, channel="stderr")):
        yield buffer


def _run(cell: str) -> None:
    """Apply the actions of a prediction, and show their result or their error as that of a cell."""
    shell: Any = get_ipython()
    in_cell = CELL.is_running
    pre_run_cell()
    try:
        apply_actions(cell)
    except UsageError as error:
        shell.show_usage_error(error)
    except Exception:
        shell.showtraceback()
    finally:
        post_run_cell()
        if kernel.CURRENT.lesson:
            kernel.CURRENT.lesson.leave_cell()
        CELL.is_running = in_cell


def apply_actions(cell: str) -> None:
    """Apply the simulated commands or the calls of a prediction, whose text `check_actions` has accepted."""
    actions = parse_actions(cell)
    if isinstance(actions, Magic):
        run_shell_magic(actions)
        return
    for call in actions:
        target = get_namespace().get(call.target)
        is_board = isinstance(getattr(target, "controller", None), BoardController)
        if not (is_board or isinstance(target, Session)):
            raise UsageError(translate("lesson.no_variable", kernel.get_session().lang, name=call.target))
        getattr(target, call.function)(*call.arguments, **call.keywords)


def check_actions(cell: str, lang: str) -> None:
    """Raise UsageError if the text below a question is Python code, and not a list of actions."""
    try:
        parse_actions(cell)
    except CellSyntaxError as error:
        raise UsageError(translate("predict.not_action", lang, line=error, names=", ".join(ACTIONS))) from None


def parse_question(line: str, lang: str) -> ClusterQuestion:
    """Parse the first line of a ``%%predict`` cell, or raise UsageError."""
    with suppress(TableError):
        return quiz.parse_question(line)
    raise UsageError(translate("magic.usage", lang, usage=USAGE))


def check_names(question: ClusterQuestion, session: Session, cell: str) -> None:
    """Raise UsageError for an unknown node or resource, unless the cell mentions it and so may create it."""
    resource = question.resource
    # The cell cannot create a node or resource with a name that is already in use.
    new_names = set(re.findall(r"[\w.-]+", cell)) - {*session.nodes, *session.running()}
    try:
        if question.node and question.node not in new_names:
            check_name("node", question.node, session.world.machines, session.lang)
        if not resource or resource in session.running():
            return
        timeline = session.replay.timeline()
        if resource not in timeline.resources and resource not in new_names:
            check_name("resource", resource, timeline.resources, session.lang)
    except UnknownNameError as error:
        raise UsageError(str(error)) from None

    # Only a downtime question can be about a group or a clone.
    if resource in timeline.resources and resource not in timeline.primitives and question.kind != "downtime":
        names = ", ".join(timeline.primitives)
        raise UsageError(translate("predict.not_primitive", session.lang, resource=resource, names=names))


class PredictionPrompt:
    """The question, answer buttons and result for one ``%%predict`` cell."""

    def __init__(self, question: ClusterQuestion, cell: str) -> None:
        self._question = question
        self._cell = cell
        view, lesson = kernel.CURRENT.view, kernel.CURRENT.lesson
        self._lesson = lesson.bind_question() if lesson else kernel.QuestionHooks()
        assert view is not None
        controller = view.controller
        self._view = view
        self._controller = controller
        self._lang = controller.lang
        self._choices = list_choices(question, controller.session, self._lang)
        self._result_id = uuid4().hex
        self._verdict = ""
        self._progress = CardProgress()
        self._note = render_note(translate("predict.about_cell", self._lang))
        self._is_observation = False
        # None while the question is open, and "" if it was closed without an answer.
        self._answer: str | None = None
        self.cell_id = get_cell_id()
        """The ID of the notebook cell that contains the prompt, or "" if it is unknown."""
        self._key = f"{PREDICTION_PREFIX}{self.cell_id}:{hash_text(f'{question}{cell}')}"
        self._first_answer = RECORD.get_answer(self._key)
        # A learner who skipped the question earlier has seen the result.
        self._is_practice = self._first_answer == SKIPPED
        self.card = Card("predict", self._lang)
        self._out = widgets.Output()
        self._printed = ""
        self._render()

    def display(self) -> None:
        """Display the prompt, its static copy, and an output for the figure that the cell will produce."""
        if credit := kernel.get_credit():  # The learner has already done what the cell does.
            self._show_observation(credit)
        else:
            _pending.append(self)
            self._controller.predicting = True
            self._controller.observe(self._on_refresh, "revision")
        self.card.display(widgets.VBox([self.card, self._out]).add_class("hasim-prediction"))
        display_output({"text/plain": ""}, display_id=self._result_id)
        RECORD.attach(self._key, *self._progress.keys)
        # If a page reload has interrupted an answer, the page sends it again with the cell.
        answer = str(get_request_metadata().get("hasim_answer"))
        if self in _pending and answer in self._choices:
            self.submit(answer)

    def restore_output(self) -> None:
        """Show the cell's printed text, if the page has missed some of it."""
        captured = "".join(output.get("text", "") for output in self._out.outputs)
        if len(captured) < len(self._printed):
            self._out.outputs = ({"output_type": "stream", "name": "stdout", "text": self._printed},)

    def stop_watching(self) -> None:
        """Stop waiting for an answer, or for the learner to do what the cell does."""
        if self in _pending:
            _pending.remove(self)
            self._controller.predicting = any(other._controller is self._controller for other in _pending)
            self._controller.unobserve(self._on_refresh, "revision")

    def _on_refresh(self, _: object) -> None:
        """Close the question if the learner has done by hand what its cell does."""
        is_latest_prompt = self in _pending[-1:]
        if not is_latest_prompt or self._answer is not None or CELL.is_running:
            return
        if credit := self._lesson.claim_credit():
            self.stop_watching()
            self._show_observation(credit)

    def _show_observation(self, credit: Credit) -> None:
        """State the result instead of asking for it, because the learner has seen it. No answer is recorded."""
        self._progress.mark_done()
        lang = self._lang
        truth = self._question.solve(credit.after, credit.before)
        fact = describe_truth(self._question, truth, lang, credit.after)
        html = render_credit(credit.steps, lang) + escape(translate("predict.observed", lang, fact=fact))
        self._answer = ""
        self._is_observation = True
        self._verdict = self._hide_until_animated(html) + SHOW_EXPLANATION
        self._render()

    def _hide_until_animated(self, html: str, style: str = "") -> str:
        """Wrap a result, which the page then hides until the diagram has shown it."""
        shown = self._view.cluster_widget.view_data
        animation = shown["animation_id"] if shown else ""
        return f'<div class="hasim-result" data-hasim-animation="{animation}" role="status" {style}>{html}</div>'

    def _render(self) -> None:
        """Update the card."""
        lang = self._lang
        status: CardStatus = "open"
        if self._verdict:
            status = "done" if self._answer or self._is_observation else "skipped"
        title = translate("predict.title_practice" if self._is_practice else "predict.title", lang)
        self.card.show(
            status,
            render_instruction(title, format_question(self._question, lang), self._progress.render(lang)),
            feedback=self._verdict or self._note,
            actions=[] if self._is_observation else self._list_actions(),
            saved=self._render_saved(),
        )

    def _list_actions(self) -> list[CardAction]:
        """Return a button for each choice. They are disabled once the question is answered or skipped."""
        actions: list[CardAction] = []
        for answer, label in self._choices.items():
            callback = partial(self.submit, answer) if self._answer is None else None
            actions.append(CardAction(f"choice:{answer}", label, callback, is_selected=answer == self._answer))
        return actions

    def _render_saved(self) -> str:
        """Render the answer and the cell's output for the copy of the card that is saved with the notebook."""
        if self._answer is None:
            return render_note(translate("predict.open", self._lang)) + self._render_first_answer()
        html = ""
        if self._answer:
            label = self._choices.get(self._answer, self._answer)
            html = render_note(translate("predict.answer", self._lang, answer=label))
        if self._printed:
            html += f"<pre>{escape(self._printed)}</pre>"
        return html

    def _render_first_answer(self) -> str:
        """Render the answer from an earlier run of the cell, or return "" if there is none."""
        match self._first_answer:
            case {"answer": str(answer), "correct": bool(was_correct)} if answer in self._choices:
                text = translate("predict.first_answer", self._lang, answer=self._choices[answer])
                return f"<div>{escape(text)} {'✔' if was_correct else '✘'}</div>"
        return ""

    @RECORD.batch()  # A notebook with only the command would ask about a result that the Board already shows.
    def submit(self, answer: str) -> None:
        """Record the answer ("" to skip), run the cell, and show the result after the animation."""
        self._answer = answer
        self._note = ""
        self._render()
        controller = self._controller
        controller.clock_running = False  # The verdict needs the cluster to settle.
        is_valid = True  # The Output widget can swallow an exception before the assignment below.
        with self._out:
            is_valid = self._lesson.prepare(answer)
        if not is_valid:  # The answer is about a cluster that is no longer there.
            self._answer = None
            self._note = render_note(translate("predict.ask_again", self._lang))
            self._render()
            return
        self.stop_watching()
        prediction = Prediction(self._question, answer, controller.session.time, controller.session.fork())
        with self._out, mirror_results(self._result_id), _copy_streams() as printed:
            _run(self._cell)
        self._printed = printed.getvalue()
        _answered.append(self)
        self._lesson.finish()
        result = prediction.grade(controller.session)
        html, color = self._render_verdict(result)
        if answer and not self._is_practice:
            self._record_answer(result, is_correct=color == RIGHT)
        if answer:
            self._progress.mark_done()
        elif not is_batch_run():
            RECORD.keep_answer(self._key, SKIPPED)
        style = f'style="border-left:3px solid {color};padding-left:8px"'
        self._verdict = self._hide_until_animated(html + self._render_first_answer(), style) + SHOW_EXPLANATION
        self._render()

    def _record_answer(self, result: GradedPrediction, *, is_correct: bool) -> None:
        """Add a graded answer to the Board's predictions and to the notebook's record."""
        self._controller.prediction_log.add(result)
        answer = result.prediction.answer
        commands = [line for line in self._cell.splitlines() if line and not line.startswith("%%")]
        entry = {
            "question": format_question(self._question, self._lang),
            "cell": "; ".join(commands),
            "label": self._choices.get(answer, answer),
            "truth": self._choices.get(result.truth, result.truth),
            "answer": answer,
            "correct": is_correct,
        }
        RECORD.keep_answer(self._key, entry)

    def _render_verdict(self, result: GradedPrediction) -> tuple[str, str]:
        """Return the HTML of the verdict and its color. Only the start of a long reason is shown at first."""
        answer = result.prediction.answer
        if not result.truth:  # Without a cluster, there is no correct answer.
            key, color = "check.no_cluster", OPEN
        elif not answer:
            key, color = "predict.skipped", OPEN
        elif result.hit:
            key, color = "predict.correct", RIGHT
        elif result.prediction.is_tied(self._controller.session):
            key, color = "predict.also_correct", RIGHT
        else:
            key, color = "predict.incorrect", WRONG
        session = self._controller.session
        lang = self._lang
        reason = ""
        text = translate(key, lang, fact=describe_truth(self._question, result.truth, lang, session), node=answer)
        before = result.prediction.before
        if color == WRONG and before is not None:
            from hasim.course.questions.feedback import explain_answer  # Not needed for the first cluster view.

            reason = explain_answer(self._question, answer, before, session, lang)
        lead, rest = split_lead(reason, lang)
        return escape(join_sentences([text, lead], lang)) + render_more(escape(rest), lang), color
