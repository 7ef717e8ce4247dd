"""The panel of an exercise that makes its own clusters: it remembers what has happened, and makes another one."""

from __future__ import annotations

from collections.abc import Mapping
from html import escape
from typing import Any, Final

from hasim.course import Exercise, ExerciseResult
from hasim.course.generated import TASK_GENERATORS
from hasim.course.generated.injected_faults import record_faults
from hasim.i18n import translate
from hasim.lab.lesson.exercise import ExercisePanel, FeedbackLevel
from hasim.session import Session

REQUESTED_KEY: Final = "asked"
"""The remark of a session with the number that its cell asks for, if *Another one* has gone on from there."""


class GeneratedExercisePanel(ExercisePanel):
    """An exercise with the button *Another one*, which goes on to the next number."""

    def __init__(self, asked: Exercise, lang: str, *, help: FeedbackLevel = FeedbackLevel.ALL) -> None:
        super().__init__(asked, lang, help=help)
        self._watched: Session | None = None
        self._observe_session()
        self.buttons.children = (*self.buttons.children, self._create_button("another", self.next_variant, "random"))

    def _observe_session(self) -> None:
        """Watch the Board's session, so that Undo does not take back what was found.

        A session that was resumed may have another number than the cell.
        """
        if self._watched is not None:
            self._watched.remove_listener(self._record_faults)
        self._watched = self.session
        self._watched.add_listener(self._record_faults)
        if (number := self._watched.header.get("exam")) != self.number:
            self.exercise = TASK_GENERATORS[self.exercise.name](int(str(number)))

    def _is_same_exercise(self, head: Mapping[str, Any]) -> bool:
        """Also one that *Another one* has gone on to from the cell's own number."""
        mine = (head.get("exercise"), head.get(REQUESTED_KEY)) == (self.exercise.name, self.number)
        return mine or (super()._is_same_exercise(head) and REQUESTED_KEY not in head)

    @property
    def number(self) -> int:
        """The number from which the cluster was made."""
        return int(self.exercise.setup.metadata["exam"])

    def _record_faults(self) -> None:
        record_faults(self.session)

    def check(self) -> ExerciseResult:
        """Judge the present state of the cluster."""
        self._observe_session()
        self._record_faults()
        self._set_html(escape(translate("exercise.tries", self.lang)))  # it takes a moment
        return super().check()

    def restart(self) -> None:
        """Go back to the start of the exercise."""
        self._observe_session()
        super().restart()

    def next_variant(self) -> None:
        """Show the exercise of the next number on the same Board."""
        self._observe_session()
        number, asked = self.number + 1, self.session.header.get(REQUESTED_KEY, self.number)
        self.exercise = TASK_GENERATORS[self.exercise.name](number)
        self.open_new_session(translate("exercise.number", self.lang, number=number))
        self._observe_session()
        self.session.set_metadata(REQUESTED_KEY, asked)
