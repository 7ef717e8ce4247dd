"""The banner that shows autosave messages and offers to resume an earlier session."""

from html import escape

import ipywidgets as widgets

from hasim.i18n import translate
from hasim.lab.model.autosave import Autosave
from hasim.lab.model.controller import BoardController
from hasim.lab.widgets.base import ObservingView, create_button, update_traits
from hasim.views.palette import LIGHT

NOTE_STYLE = (
    f"background:{LIGHT.accent_surface};color:{LIGHT.text};border-left:4px solid {LIGHT.accent};"
    f"margin:4px 0;padding:4px 10px;font-size:14px"
)


class AutosaveBar(ObservingView):
    """The messages and buttons; hidden while there is nothing to report."""

    def __init__(self, controller: BoardController, autosave: Autosave) -> None:
        super().__init__(controller)
        lang = controller.lang
        self._autosave, self._lang = autosave, lang
        self._text = widgets.HTML()
        resume = create_button(translate("keep.resume", lang), self._resume, style="primary", icon="play")
        afresh = create_button(translate("keep.afresh", lang), self._decline, icon="file-o")
        resume.add_class("hasim-resume")
        afresh.add_class("hasim-afresh")
        self._buttons = widgets.HBox([resume, afresh])
        self.widget = widgets.VBox([self._text, self._buttons])
        self.widget.add_class("hasim-autosave")
        self.refresh()

    def refresh(self) -> None:
        """Update the messages and buttons."""
        lines = list(self._autosave.messages)
        resumable = self._autosave.resumable
        if resumable is not None:
            key = "keep.offer.other" if self._autosave.has_other_start else "keep.offer"
            lines.append(
                translate(key, self._lang, count=resumable.input_count) + " " + translate("keep.offer.hint", self._lang)
            )
        if self._autosave.error:
            lines.append(translate("keep.stopped", self._lang, reason=self._autosave.error))
        self._show(lines, resumable is not None)

    def _show(self, lines: list[str], buttons: bool) -> None:
        text = "<br>".join(map(escape, lines))
        update_traits(
            self._text,
            value=f'<div role="status" lang="{self._lang}" style="{NOTE_STYLE}">{text}</div>' if text else "",
        )
        update_traits(self._buttons.layout, display=None if buttons else "none")
        update_traits(self.widget.layout, display=None if text else "none")

    def _resume(self) -> None:
        def progress(done: int, of: int) -> None:
            if done % 10 == 0 or done == of:
                self._show([translate("keep.resuming", self._lang, done=done, all=of)], False)

        self._autosave.resume(progress)
        self.refresh()

    def _decline(self) -> None:
        self._autosave.decline_resume()
        self.refresh()
