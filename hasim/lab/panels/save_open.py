"""The panel for saving a session as a file, link or report, and for opening a session."""

from html import escape
from typing import Any

import ipywidgets as widgets

from hasim.core.cib import CibError
from hasim.core.cib.encoding import UnknownEncodingError, decode_bytes
from hasim.export.report import PredictionRow, render_report
from hasim.i18n import translate
from hasim.lab.model.autosave import describe_replay_mismatch
from hasim.lab.model.controller import BoardController
from hasim.lab.widgets.base import PANEL_STYLE, create_button, create_upload
from hasim.lab.widgets.html_fragments import render_download_link
from hasim.replay.files.autosave_journal import drop_partial_line
from hasim.replay.files.share_link import MAX_CHARACTERS, LinkError, decode_link, is_link
from hasim.session import ReplayError, Session

MAX_MEBIBYTES = 16
"""The maximum size of a session file that can be opened."""


class SaveOpenPanel:
    """A panel with controls for saving the session and for opening another session."""

    def __init__(self, controller: BoardController, lang: str) -> None:
        self._controller, self._lang = controller, lang
        self._shown = ""
        self._file, self._report, self._note = widgets.HTML(), widgets.HTML(), widgets.HTML()
        self._link = widgets.Textarea(
            description=translate("save.link.label", lang), rows=3, layout=widgets.Layout(width="98%", display="none"),
            style={"description_width": "initial"},
        )  # fmt: skip
        self._hint = widgets.HTML()
        self._paste = widgets.Textarea(
            description=translate("save.paste", lang), rows=3, layout=widgets.Layout(width="98%"),
            style={"description_width": "initial"},
        )  # fmt: skip
        self._upload = create_upload(translate("save.upload", lang), ".jsonl,.txt", self._on_upload)
        as_link = create_button(translate("save.link", lang), self._make_link, icon="link")
        as_report = create_button(translate("save.report", lang), self._make_report, icon="file-text-o")
        opens = create_button(translate("save.open", lang), self._open_pasted, icon="folder-open-o")
        named = {"link": as_link, "link-text": self._link, "report": as_report, "paste": self._paste, "open": opens}
        for key, made in {**named, "upload": self._upload}.items():
            made.add_class(f"hasim-save-{key}")
        out = widgets.HBox([self._file, as_link, as_report, self._report])
        into = widgets.HBox([self._upload, opens])
        self._where = widgets.HTML()
        self.widget = widgets.VBox([self._where, out, self._link, self._hint, self._paste, into, self._note])

    def refresh(self) -> None:
        """Offer the current session for download, and hide any link or report generated from an earlier state."""
        text = self._controller.session.dumps()
        if text == self._shown:
            return
        self._shown = text
        self._file.value = render_download_link(
            text, "session.jsonl", "text/plain", translate("save.export", self._lang), "save-file"
        )
        self._link.layout.display = "none"
        self._hint.value = ""
        self._report.value = ""
        autosave = self._controller.autosave
        where = (
            translate("save.location", self._lang, file=autosave.file_name)
            if autosave
            else translate("save.disabled", self._lang)
        )
        self._where.value = self._sheet(where)

    def _sheet(self, text: str, role: str = "status") -> str:
        return f'<div role="{role}" lang="{self._lang}" style="{PANEL_STYLE}">{escape(text)}</div>' if text else ""

    def _make_link(self) -> None:
        try:
            link = self._controller.session.to_link()
        except LinkError:
            self._link.layout.display = "none"
            self._hint.value = self._sheet(translate("save.link.too_large", self._lang, most=MAX_CHARACTERS), "alert")
            return
        self._link.value = link
        self._link.layout.display = None
        hint = translate("save.link.hint", self._lang, count=len(link), most=MAX_CHARACTERS)
        self._hint.value = self._sheet(hint)

    def _make_report(self) -> None:
        predictions = [PredictionRow(*judged.to_row()) for judged in self._controller.prediction_log.graded]
        page = render_report(
            self._controller.session, self._lang, predictions=predictions, progress=self._progress("report.progress")
        )
        name, label = f"{self._controller.session.replay.scenario}.html", translate("save.report.download", self._lang)
        self._report.value = render_download_link(page, name, "text/html", label, "save-report-file")
        self._note.value = ""

    def _progress(self, key: str) -> Any:
        def tell(done: int, of: int) -> None:
            if done % 10 == 0 or done == of:
                self._note.value = self._sheet(translate(key, self._lang, done=done, all=of))

        return tell

    def _on_upload(self, content: bytes) -> None:
        try:
            text = decode_bytes(content)
        except UnknownEncodingError:
            self._show_error(translate("save.not_text", self._lang))
        else:
            self._open(text)

    def _open_pasted(self) -> None:
        if self._paste.value.strip():
            self._open(self._paste.value)
        else:
            self._note.value = self._sheet(translate("save.empty", self._lang), "alert")

    def _open(self, text: str) -> None:
        """Replay as much of a session as possible and show it. If the replay fails entirely, nothing changes."""
        if len(text) > MAX_MEBIBYTES * 2**20:
            self._show_error(translate("save.too_large", self._lang, most=MAX_MEBIBYTES))
            return
        try:
            kept = decode_link(text) if is_link(text) else drop_partial_line(text.strip() + "\n")
            session = Session.loads(kept, self._progress("save.opening"))
            opened = translate("save.opened", self._lang, count=len(session.history))
        except ReplayError as error:
            session = error.partial_session
            if not session.history:
                self._show_error(str(error))
                return
            opened = translate("save.opened.partial", self._lang, count=len(session.history), error=error)
        except (ValueError, CibError) as error:
            self._show_error(str(error))
            return
        self._controller.open(session, note="\n".join([opened, *describe_replay_mismatch(session, self._lang)]))

    def _show_error(self, reason: str) -> None:
        self._note.value = self._sheet(translate("save.unreadable", self._lang, error=reason), "alert")
