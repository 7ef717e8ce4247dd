"""Opening a session file or a link. A long one pauses, so that the user decides whether to wait."""

from collections.abc import Callable
from html import escape
from math import ceil
from time import monotonic
from typing import Final

import ipywidgets as widgets

from hasim.i18n import translate
from hasim.lab.model.autosave import describe_replay_mismatch
from hasim.lab.widgets.base import PANEL_STYLE, add_classes, create_button
from hasim.replay.files.autosave_journal import drop_partial_line
from hasim.replay.log.size import MAX_FILE_BYTES
from hasim.replay.serialization import SessionLoader
from hasim.session import ReplayError, Session, SessionError

PAUSE_STEPS: Final = 20_000_000
"""The work after which a replay pauses, which is about ten seconds."""


class SessionOpener:
    """The replay of a file, with its progress and the buttons that appear when it pauses.

    `on_open` receives the session and the notes about it. Raises ValueError or CibError if the file cannot be read.
    """

    def __init__(self, text: str, lang: str, on_open: Callable[[Session, list[str]], None]) -> None:
        if len(text) > MAX_FILE_BYTES:
            raise SessionError(translate("save.too_large", lang, most=MAX_FILE_BYTES // 2**20))
        complete = drop_partial_line(text) or text
        self.loader = SessionLoader(Session, complete.strip())
        self.is_paused = False
        self._lang = lang
        self._on_open = on_open
        self._problems = [translate("save.opened.truncated", lang)] if complete != text else []
        self._status = widgets.HTML()
        resume = create_button(translate("save.paused.continue", lang), self._resume, style="primary")
        stop = create_button(translate("save.paused.open", lang), self.open)
        add_classes("hasim-save", {"continue": resume, "stop": stop})
        self._buttons = widgets.HBox([resume, stop], layout={"display": "none"})
        self.widget = widgets.VBox([self._status, self._buttons])

    def replay(self, steps: float = 0) -> None:
        """Replay for `steps` of work, or at least `PAUSE_STEPS`. Raises ReplayError if the first input fails."""
        loader = self.loader
        self.is_paused = False
        self._buttons.layout.display = "none"
        started_at, spent = monotonic(), loader.spent_steps
        try:
            with loader.session._sample_inputs():  # Otherwise the Board's timeline would replay each input again.
                loader.advance(max(steps, PAUSE_STEPS), self._show_progress)
        except ReplayError as error:
            if not loader.done:
                raise
            self._problems.append(translate("save.opened.partial", self._lang, count=loader.done, error=error))
            return
        if loader.done < loader.total:
            self.is_paused = True
            seconds_per_step = (monotonic() - started_at) / (loader.spent_steps - spent)
            minutes = max(1, ceil(loader.estimate_remaining_steps() * seconds_per_step / 60))
            self._show_status(translate("save.paused", self._lang, done=loader.done, all=loader.total, minutes=minutes))
            self._buttons.layout.display = None

    def open(self) -> None:
        """Hand over the session as far as it has been replayed."""
        self._show_status("")
        self._buttons.layout.display = "none"
        self._on_open(self.loader.session, self.list_notes())

    def list_notes(self) -> list[str]:
        """Return what the user should know about the session as far as it has been replayed."""
        loader = self.loader
        notes = [*self._problems, *describe_replay_mismatch(loader.session, self._lang)]
        if self.is_paused:
            notes.append(translate("save.opened.paused", self._lang, done=loader.done, all=loader.total))
        return notes

    def _resume(self) -> None:
        if not self.is_paused:  # This is the second click of a double click.
            return
        self.replay(2 * self.loader.estimate_remaining_steps())  # It asks again if the estimate was far too low.
        if not self.is_paused:
            self.open()

    def _show_progress(self, done: int, total: int) -> None:
        if done % 10 == 0:
            self._show_status(translate("save.opening", self._lang, done=done, all=total))

    def _show_status(self, text: str) -> None:
        html = f'<div role="status" lang="{self._lang}" style="{PANEL_STYLE}">{escape(text)}</div>'
        self._status.value = html if text else ""
