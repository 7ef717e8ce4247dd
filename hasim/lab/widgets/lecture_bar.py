"""The bar for lectures: Back and Next, the position in the script, and the way back to the notebook's text."""

from html import escape
from typing import TYPE_CHECKING

import ipywidgets as widgets

from hasim.i18n import say
from hasim.lab.widgets.base import button, change

if TYPE_CHECKING:
    from hasim.lab.board import Board


class ScriptBar:
    """Back, and one button that goes on: to the next scene, to the hidden outcome, or back to the script."""

    def __init__(self, board: "Board") -> None:
        self._board, lang, lecture = board, board.lang, board.lecture
        self._back = button(say("teach.back", lang), lecture.back, icon="chevron-left")
        self._next = button(say("teach.next", lang), lecture.go_on, style="primary", icon="chevron-right")
        self._reveal = button(say("teach.reveal", lang), lecture.go_on, style="success", icon="eye")
        self._resume = button(say("teach.resume", lang), lecture.go_on, style="warning", icon="reply")
        self._both = button(say("teach.both", lang), lecture.speak_both, icon="language")
        self._text = button(say("teach.text", lang), self._give_text, icon="times")
        parts = {
            "back": self._back, "next": self._next, "reveal": self._reveal, "resume": self._resume,
            "both": self._both, "text": self._text,
        }  # fmt: skip
        for key, made in parts.items():
            made.add_class(f"hasim-script-{key}")
        self._where = widgets.HTML()
        self._where.add_class("hasim-script-where")
        forth = [self._back, self._next, self._reveal, self._resume, self._where]
        self.widget = widgets.HBox([*forth, self._both, self._text])
        self.widget.add_class("hasim-script")

    def _give_text(self) -> None:
        self._board.large = False

    def refresh(self) -> None:
        """Update the position, and show the buttons that apply."""
        lecture, board = self._board.lecture, self._board
        position, last = lecture.position, len(lecture.scenes)
        astray = lecture.astray and not board.hidden
        shown = {
            self._back: last, self._next: last and not board.hidden and not astray, self._reveal: board.hidden,
            self._resume: astray, self._where: last, self._both: last and board.large, self._text: board.large,
            self.widget: last or board.hidden or board.large,
        }  # fmt: skip
        for made, wanted in shown.items():
            change(made.layout, display=None if wanted else "none")
        change(self._back, disabled=not position and not astray)
        change(self._next, disabled=position == last)
        where = say("teach.where", board.lang, position=position, last=last)
        lost = f"<b>{escape(say('teach.astray', board.lang))}</b> " if astray else ""
        change(self._where, value=lost + escape(where))
