"""The panel of an exercise that makes its own clusters: it remembers what has happened, and makes another one."""

from __future__ import annotations

from collections.abc import Mapping
from html import escape
from typing import Any, Final

from hasim.course import Exercise, Verdict
from hasim.course.generated import SUPPLY
from hasim.course.generated.injected_faults import remember
from hasim.i18n import say
from hasim.lab.lesson.exercise import ExercisePanel, Help
from hasim.session import Session

ASKED: Final = "asked"
"""The remark of a session with the number that its cell asks for, if *Another one* has gone on from there."""


class AnotherPanel(ExercisePanel):
    """An exercise with the button *Another one*, which goes on to the next number."""

    def __init__(self, asked: Exercise, lang: str, *, help: Help = Help.ALL) -> None:
        super().__init__(asked, lang, help=help)
        self._watched: Session | None = None
        self._follow()
        self.row.children = (*self.row.children, self._button("another", self.another, "random"))

    def _follow(self) -> None:
        """Watch the Board's session, so that Undo does not take back what was found.

        A session that was resumed may have another number than the cell.
        """
        if self._watched is not None:
            self._watched.unwatch(self._remember)
        self._watched = self.session
        self._watched.watch(self._remember)
        if (number := self._watched.head.get("exam")) != self.number:
            self.exercise = SUPPLY[self.exercise.name](int(str(number)))

    def _continues(self, head: Mapping[str, Any]) -> bool:
        """Also one that *Another one* has gone on to from the cell's own number."""
        mine = (head.get("exercise"), head.get(ASKED)) == (self.exercise.name, self.number)
        return mine or (super()._continues(head) and ASKED not in head)

    @property
    def number(self) -> int:
        """The number from which the cluster was made."""
        return int(self.exercise.start.remarks["exam"])

    def _remember(self) -> None:
        remember(self.session)

    def check(self) -> Verdict:
        """Judge the present state of the cluster."""
        self._follow()
        self._remember()
        self._put(escape(say("exercise.tries", self.lang)))  # it takes a moment
        return super().check()

    def again(self) -> None:
        """Go back to the start of the exercise."""
        self._follow()
        super().again()

    def another(self) -> None:
        """Show the exercise of the next number on the same Board."""
        self._follow()
        number, asked = self.number + 1, self.session.head.get(ASKED, self.number)
        self.exercise = SUPPLY[self.exercise.name](number)
        self.renew(say("exercise.number", self.lang, number=number))
        self._follow()
        self.session.remark(ASKED, asked)
