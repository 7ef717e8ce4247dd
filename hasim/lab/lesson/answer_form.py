"""The form in which the learner answers a question about the logs."""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from typing import Any

from hasim.course import ExerciseError, Task
from hasim.course.goals.log_answers import find_answer, format_command, parse_command, read_answer
from hasim.i18n import translate
from hasim.lab.board_view import BoardView
from hasim.lab.dock import DOCK
from hasim.lab.model.user_actions import UserAction
from hasim.lab.widgets.card import Card, CardField, CardForm
from hasim.replay.log.inputs import RunAction
from hasim.replay.log.steps import Step
from hasim.replay.sandbox import hide_history
from hasim.session import Session
from hasim.simulator.linux.time_formats import find_time_of_day


class AnswerForm:
    """The form of a card. Its values are an input of the session, so they are saved, undone, and graded with it."""

    def __init__(self, card: Card, view: BoardView, lang: str) -> None:
        self._card = card
        self._view = view
        self._lang = lang
        self._task: Task | None = None
        self._kinds: list[str] = []
        card.on_msg(lambda _, message, __: self.submit(message.get("fields", ())))

    def build(self, task: Task, since: int = 0, *, needs_check: bool = False) -> CardForm | None:
        """Return the form of a task that began after `since` inputs, or None if the task has no question.

        `needs_check` says that the learner still has to click Check for the answer to be graded.
        """
        session, lang = self._view.controller.session, self._lang
        if task is not self._task:
            self._kinds = self._list_kinds(task, since)
            self._task = task
        if not self._kinds:
            return None
        given = read_answer(session.history[since:])
        fields: list[CardField] = [
            {
                "label": translate(f"answer_form.{kind}", lang),
                "placeholder": translate("answer_form.time.example", lang) if kind == "time" else "",
                "value": given[index] if index < len(given) else "",
            }
            for index, kind in enumerate(self._kinds)
        ]
        note = ""
        # The first field is always the time of the event.
        if given and find_time_of_day(given[0]) is None:
            note = translate("answer_form.no_time", lang)
        elif given and needs_check:
            note = translate("answer_form.recorded", lang)
        return {"fields": fields, "submit": translate("answer_form.submit", lang), "note": note}

    def _list_kinds(self, task: Task, since: int) -> list[str]:
        """Return the kind of each field of the task's first question, or an empty list if it has none."""
        for arguments in _iter_questions([goal.condition for goal in task.goals]):
            with suppress(ExerciseError):  # Checking the goal reports the error.
                task_session = hide_history(self._view.controller.session, since)
                answer = find_answer(task_session.replay.initial_world, **arguments)
                # An answer consists of a time followed by names, such as those of nodes.
                return ["time", *map(answer.get_kind, answer.words[1:])]
        return []

    def submit(self, values: Sequence[str]) -> None:
        """Record an answer, unless it is empty or the card no longer shows the form."""
        fields = [" ".join(value.split()) for value in values]
        is_form_shown = self._card.content and self._card.content["form"]
        if not any(fields) or not is_form_shown:
            return
        controller = self._view.controller
        # The answer is stored as an `echo` command, so that it is saved and undone like any input.
        node = choose_running_node(controller.session)
        action = UserAction({"at": node, "run": format_command(fields)}, format_answer(fields, self._lang))
        DOCK.activate(self._view)
        controller.run_actions(action)


def choose_running_node(session: Session) -> str:
    """Return the first node that is powered on or, if all are off, the first node."""
    return max(session.nodes, key=lambda node: session.world.machines[node].on)


def format_answer(fields: Sequence[str], lang: str) -> str:
    """Return the line that stands for an answer in a transcript."""
    return translate("answer_form.transcript", lang, answer=", ".join(filter(None, fields)))


def is_answer(step: Step) -> bool:
    """Return whether a step records the values of the form."""
    return isinstance(step.input.action, RunAction) and bool(parse_command(step.input.action.line))


def _iter_questions(conditions: Sequence[Mapping[str, Any]]) -> Iterator[Mapping[str, Any]]:
    """Yield the arguments of each ``answer`` condition."""
    for condition in conditions:
        if value := condition.get("answer"):
            yield value if isinstance(value, Mapping) else {"match": value}
        yield from _iter_questions([*condition.get("all", ()), *condition.get("any", ())])
