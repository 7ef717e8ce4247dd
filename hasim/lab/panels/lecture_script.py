"""The dialog that lists the scenes of a lecture and loads another script."""

from html import escape
from typing import Any

import ipywidgets as widgets

from hasim.i18n import translate
from hasim.lab.model.controller import BoardController
from hasim.lab.widgets.base import ALERT_STYLE, PANEL_STYLE, update_traits
from hasim.replay.inputs import SessionError


class LectureScriptPanel:
    """A panel that lists the scenes of the script and lets the user upload another script."""

    def __init__(self, controller: BoardController, lang: str) -> None:
        self._controller, self._lang = controller, lang
        self._upload = widgets.FileUpload(
            accept=".jsonl,.json,.txt", multiple=False, description=translate("lecture.load", lang),
            layout=widgets.Layout(width="auto", margin="2px"),
        )  # fmt: skip
        self._upload.add_class("hasim-lecture-file")
        self._upload.observe(self._on_upload, "value")
        self._error = widgets.HTML()
        self._list = widgets.HTML()
        self.widget = widgets.VBox([widgets.HBox([self._upload]), self._error, self._list])

    def refresh(self) -> None:
        """Update the scenes from the Board."""
        update_traits(self._list, value=self._render_scenes())

    def _render_scenes(self) -> str:
        lecture, lang = self._controller.lecture, self._lang
        if not lecture.scenes:
            return f'<div style="{PANEL_STYLE}">{escape(translate("lecture.none", lang))}</div>'
        rows = []
        for number, scene in enumerate(lecture.scenes, 1):
            now = number == lecture.position
            text = scene.get_note(lang) or ", ".join(str(each.get("run", next(iter(each)))) for each in scene.inputs)
            mark = f" <b>◀ {escape(translate('panel.history.now', lang))}</b>" if now else ""
            current = ' aria-current="step"' if now else ""
            rows.append(f"<li{current}>{escape(text)}{mark}</li>")
        page = f'<ol style="margin:2px 0">{"".join(rows)}</ol>'
        return f'<div class="hasim-scenes" lang="{lang}" style="{PANEL_STYLE}">{page}</div>'

    def _on_upload(self, event: dict[str, Any]) -> None:
        """Load an uploaded script. On failure, show the error and keep the current script."""
        if not event["new"]:
            return
        text = ""
        try:
            self._controller.lecture.loads(bytes(event["new"][0]["content"]).decode("utf-8"))
        except (SessionError, UnicodeDecodeError) as error:
            message = translate("lecture.invalid_script", self._lang, error=error)
            text = f'<div role="alert" style="{ALERT_STYLE}">{escape(message)}</div>'
        update_traits(self._error, value=text)
        self._upload.value = ()
        self._controller.refresh()
