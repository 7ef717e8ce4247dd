"""The panel for generated exercises."""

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
"""The session header key that stores the cell's original number once the learner has advanced past it."""


class GeneratedExercisePanel(ExercisePanel):
    """An exercise panel that records injected faults and can advance to the next generated cluster."""

    def __init__(self, exercise: Exercise, lang: str, *, feedback: FeedbackLevel = FeedbackLevel.ALL) -> None:
        super().__init__(exercise, lang, feedback=feedback)
        self._watched: Session | None = None
        self._observe_session()
        self.buttons.children = (*self.buttons.children, self._create_button("another", self.next_variant, "random"))

    def _observe_session(self) -> None:
        """Observe the Board's current session, and adopt its number, which may differ after resuming."""
        if self._watched is not None:
            self._watched.remove_listener(self._record_faults)
        self._watched = self.session
        self._watched.add_listener(self._record_faults)
        if (number := self._watched.header.get("exam")) != self.number:
            self.exercise = TASK_GENERATORS[self.exercise.name](int(str(number)))

    def _is_same_exercise(self, header: Mapping[str, Any]) -> bool:
        """Also accept later variants that were reached from the cell's number."""
        is_successor = (header.get("exercise"), header.get(REQUESTED_KEY)) == (self.exercise.name, self.number)
        return is_successor or (super()._is_same_exercise(header) and REQUESTED_KEY not in header)

    @property
    def number(self) -> int:
        """The number that the cluster was generated from."""
        return int(self.exercise.setup.metadata["exam"])

    def _record_faults(self) -> None:
        record_faults(self.session)

    def check(self) -> ExerciseResult:
        """Record the injected faults and evaluate the cluster."""
        self._observe_session()
        self._record_faults()
        self._set_html(
            escape(translate("exercise.tries", self.lang))
        )  # Evaluation is slow enough to need a status message.
        return super().check()

    def restart(self) -> None:
        """Rewind to the initial state."""
        self._observe_session()
        super().restart()

    def next_variant(self) -> None:
        """Load the exercise for the next number on the same Board."""
        self._observe_session()
        number, requested = self.number + 1, self.session.header.get(REQUESTED_KEY, self.number)
        self.exercise = TASK_GENERATORS[self.exercise.name](number)
        self.open_new_session(translate("exercise.number", self.lang, number=number))
        self._observe_session()
        self.session.set_metadata(REQUESTED_KEY, requested)
