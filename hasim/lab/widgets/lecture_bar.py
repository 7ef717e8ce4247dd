"""The bar for lectures: Back and Next, the position in the script, and the way back to the notebook's text."""

from html import escape
from typing import TYPE_CHECKING

import ipywidgets as widgets

from hasim.i18n import translate
from hasim.lab.widgets.base import create_button, update_traits

if TYPE_CHECKING:
    from hasim.lab.board import Board


class LectureBar:
    """Back, and one button that goes on: to the next scene, to the hidden outcome, or back to the script."""

    def __init__(self, board: "Board") -> None:
        self._board, lang, lecture = board, board.lang, board.lecture
        self._back = create_button(translate("teach.back", lang), lecture.previous_scene, icon="chevron-left")
        self._next = create_button(
            translate("teach.next", lang), lecture.advance, style="primary", icon="chevron-right"
        )
        self._reveal = create_button(translate("teach.reveal", lang), lecture.advance, style="success", icon="eye")
        self._resume = create_button(translate("teach.resume", lang), lecture.advance, style="warning", icon="reply")
        self._both = create_button(translate("teach.both", lang), lecture.toggle_bilingual, icon="language")
        self._text = create_button(translate("teach.text", lang), self._leave_large_mode, icon="times")
        parts = {
            "back": self._back, "next": self._next, "reveal": self._reveal, "resume": self._resume,
            "both": self._both, "text": self._text,
        }  # fmt: skip
        for key, made in parts.items():
            made.add_class(f"hasim-script-{key}")
        self._position = widgets.HTML()
        self._position.add_class("hasim-script-where")
        forth = [self._back, self._next, self._reveal, self._resume, self._position]
        self.widget = widgets.HBox([*forth, self._both, self._text])
        self.widget.add_class("hasim-script")

    def _leave_large_mode(self) -> None:
        self._board.large = False

    def refresh(self) -> None:
        """Update the position, and show the buttons that apply."""
        lecture, board = self._board.lecture, self._board
        position, last = lecture.position, len(lecture.scenes)
        astray = lecture.is_off_script and not board.hidden
        shown = {
            self._back: last, self._next: last and not board.hidden and not astray, self._reveal: board.hidden,
            self._resume: astray, self._position: last, self._both: last and board.large, self._text: board.large,
            self.widget: last or board.hidden or board.large,
        }  # fmt: skip
        for made, wanted in shown.items():
            update_traits(made.layout, display=None if wanted else "none")
        update_traits(self._back, disabled=not position and not astray)
        update_traits(self._next, disabled=position == last)
        where = translate("teach.where", board.lang, position=position, last=last)
        lost = f"<b>{escape(translate('teach.astray', board.lang))}</b> " if astray else ""
        update_traits(self._position, value=lost + escape(where))
