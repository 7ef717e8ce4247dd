"""The navigation bar of a lecture."""

from html import escape

import ipywidgets as widgets

from hasim.i18n import translate
from hasim.lab.model.controller import BoardController
from hasim.lab.widgets.base import ObservingView, create_button, update_traits


class LectureBar(ObservingView):
    """Back, the position, and one forward button: next scene, reveal the result, or return to the script."""

    def __init__(self, controller: BoardController) -> None:
        super().__init__(controller)
        lang, lecture = controller.lang, controller.lecture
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
        for key, button in parts.items():
            button.add_class(f"hasim-script-{key}")
        self._position = widgets.HTML()
        self._position.add_class("hasim-script-where")
        navigation = [self._back, self._next, self._reveal, self._resume, self._position]
        self.widget = widgets.HBox([*navigation, self._both, self._text])
        self.widget.add_class("hasim-script")

    def _leave_large_mode(self) -> None:
        self._controller.large = False

    def refresh(self) -> None:
        """Update the position, and show the buttons that apply."""
        lecture, controller = self._controller.lecture, self._controller
        position, last = lecture.position, len(lecture.scenes)
        off_script = lecture.is_off_script and not controller.hidden
        shown = {
            self._back: last,
            self._next: last and not controller.hidden and not off_script,
            self._reveal: controller.hidden,
            self._resume: off_script,
            self._position: last,
            self._both: last and controller.large,
            self._text: controller.large,
            self.widget: last or controller.hidden or controller.large,
        }
        for control, visible in shown.items():
            update_traits(control.layout, display=None if visible else "none")
        update_traits(self._back, disabled=not position and not off_script)
        update_traits(self._next, disabled=position == last)
        where = translate("teach.where", controller.lang, position=position, last=last)
        warning = f"<b>{escape(translate('teach.astray', controller.lang))}</b> " if off_script else ""
        update_traits(self._position, value=warning + escape(where))
