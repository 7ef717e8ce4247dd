"""The panel for saving a session as a file, link or report, and for opening a session."""

import os
import sys
from html import escape
from urllib.parse import urlsplit

import ipywidgets as widgets

from hasim.core.cib import CibError
from hasim.course.lessons.compiled import Edition
from hasim.course.lessons.shared_session import build_session_url
from hasim.export.report import PredictionRow, render_report
from hasim.i18n import join_sentences, translate
from hasim.lab.model.autosave import ProgressCallback
from hasim.lab.model.controller import BoardController
from hasim.lab.notebook import PAGE
from hasim.lab.panels.session_opener import SessionOpener
from hasim.lab.widgets.base import PANEL_STYLE, add_classes, create_button, create_upload
from hasim.lab.widgets.equivalent_commands import CommandList
from hasim.lab.widgets.html_fragments import render_download_link
from hasim.replay.files.share_link import LinkError
from hasim.session import Session, SessionError
from hasim.util.decoding import UnknownEncodingError, decode_saved

LOOPBACK_HOSTS = ("localhost", "127.0.0.1", "::1")


def _locate_service() -> tuple[str, str]:
    """Return the service that runs this kernel and its URL, which is empty in a page without the extension."""
    host = os.environ.get("BINDER_LAUNCH_HOST")
    request = os.environ.get("BINDER_PERSISTENT_REQUEST")
    if host and request:  # This server is private and temporary, so the link launches the same commit again.
        return "binder", f"{host.rstrip('/')}/{request}"
    service = "lite" if sys.platform == "emscripten" else PAGE.service
    return service, PAGE.server_url


class SaveOpenPanel:
    """A panel with controls for saving the session and for opening another session."""

    def __init__(self, controller: BoardController, lang: str) -> None:
        self._controller = controller
        self._lang = lang
        self._offered_text = ""
        self._file = widgets.HTML()
        self._report = widgets.HTML()
        self._note = widgets.HTML()
        self._link = CommandList(lang)
        self._hint = widgets.HTML()
        self._upload = create_upload(translate("save.upload", lang), ".jsonl,.txt", self._on_upload)
        link_button = create_button(translate("save.link", lang), self._make_link, icon="link")
        report_button = create_button(translate("save.report", lang), self._make_report, icon="file-text-o")
        add_classes(
            "hasim-save", {"link": link_button, "url": self._link, "report": report_button, "upload": self._upload}
        )
        save_row = widgets.HBox([self._file, link_button, report_button, self._report])
        open_row = widgets.HBox([self._upload])
        self._location = widgets.HTML()
        self._opening = widgets.VBox()
        rows = self._location, save_row, self._link, self._hint, open_row, self._opening, self._note
        self.widget = widgets.VBox(rows)

    def refresh(self) -> None:
        """Offer the current session for download, and hide any link or report generated from an earlier state."""
        text = self._controller.session.dumps()
        if text == self._offered_text:
            return
        self._offered_text = text
        self._file.value = render_download_link(
            text, "session.jsonl", "text/plain", translate("save.export", self._lang), "save-file"
        )
        self._link.lines = []
        self._hint.value = ""
        self._report.value = ""
        autosave = self._controller.autosave
        if autosave:
            location = translate("save.location", self._lang, file=autosave.file_name)
        else:
            location = translate("save.disabled", self._lang)
        self._location.value = self._render_message(location)

    def _render_message(self, text: str, role: str = "status") -> str:
        return f'<div role="{role}" lang="{self._lang}" style="{PANEL_STYLE}">{escape(text)}</div>' if text else ""

    def _make_link(self) -> None:
        """Show a link that opens the session, or the reason why there is none."""
        service, base_url = _locate_service()
        if not base_url:
            self._offer_file(translate("save.link.unavailable", self._lang))
            return
        try:
            encoded = self._controller.session.to_link()
            url = build_session_url(service, base_url, encoded, Edition(self._lang, self._controller.tools))
        except LinkError:
            self._offer_file(translate("save.link.too_large", self._lang))
        except SessionError:
            self._offer_file(translate("save.link.cannot_mask", self._lang))
        else:
            self._link.lines = [{"tool": "", "text": url}]
            is_private = urlsplit(url).hostname in LOOPBACK_HOSTS
            self._hint.value = self._render_message(
                translate("save.link.local" if is_private else "save.link.hint", self._lang)
            )

    def _offer_file(self, reason: str) -> None:
        message = join_sentences([reason, translate("save.link.use_file", self._lang)], self._lang)
        self._hint.value = self._render_message(message, "alert")

    def _make_report(self) -> None:
        """Render the session as an HTML report, and offer it for download."""
        predictions = [PredictionRow(*judged.to_row()) for judged in self._controller.prediction_log.graded]
        try:
            page = render_report(
                self._controller.session,
                self._lang,
                predictions=predictions,
                progress=self._create_progress_callback("report.progress"),
            )
        except SessionError:
            self._offer_file(translate("save.report.cannot_mask", self._lang))
            return
        name = f"{self._controller.session.replay.scenario}.html"
        label = translate("save.report.download", self._lang)
        self._report.value = render_download_link(page, name, "text/html", label, "save-report-file")
        self._note.value = ""

    def _create_progress_callback(self, key: str) -> ProgressCallback:
        def show_progress(done: int, total: int) -> None:
            if done % 10 == 0 or done == total:
                self._note.value = self._render_message(translate(key, self._lang, done=done, all=total))

        return show_progress

    def _on_upload(self, content: bytes) -> None:
        try:
            text = decode_saved(content)
        except UnknownEncodingError:
            self._show_error(translate("save.not_text", self._lang))
        else:
            self._open(text)

    def _open(self, text: str) -> None:
        """Replay as much of a session as possible and show it. If the replay fails entirely, nothing changes."""

        def show_session(session: Session, notes: list[str]) -> None:
            self._opening.children = ()
            self._controller.open(session, note="\n".join(notes))

        self._note.value = ""
        try:
            opener = SessionOpener(text, self._lang, show_session)
            self._opening.children = (opener.widget,)
            opener.replay()
        except (ValueError, CibError) as error:
            self._show_error(str(error))
        else:
            if not opener.is_paused:
                opener.open()

    def _show_error(self, reason: str) -> None:
        self._opening.children = ()
        self._note.value = self._render_message(translate("save.unreadable", self._lang, error=reason), "alert")
