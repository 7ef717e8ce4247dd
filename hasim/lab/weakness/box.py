"""The box above the picture: how far the search is, what it has found, and the failover table."""

from __future__ import annotations

import time
from collections.abc import Callable
from typing import TYPE_CHECKING, Final

import ipywidgets as widgets

from hasim.analysis.formatters.outages_text import sentence
from hasim.i18n import say
from hasim.lab.widgets.base import button, change, dispose
from hasim.lab.widgets.outage_report import finding_html, state_html, table_html
from hasim.linux.time_formats import local

if TYPE_CHECKING:
    from hasim.lab.model.background_search import Hunt, Told
    from hasim.lab.widgets.outage_search import Finder

CALM: Final = 0.3
"""Seconds between two changes of the numbers."""


class _Row:
    """A finding, and the button that plays it."""

    def __init__(self, box: Box, told: Told) -> None:
        self._box, self._told = box, told
        self._text = widgets.HTML()
        play = box.button("play", lambda: box.play(self._told), "play")
        self.widget = widgets.HBox([self._text, play])
        self.widget.add_class("hasim-weak-finding")

    def show(self, told: Told) -> None:
        """Show what is known of it by now."""
        self._told = told
        change(self._text, value=finding_html(told, self._box.lang))


class Box:
    """Follows a search. While a finding is looked at, only that finding and the way back are shown."""

    def __init__(self, finder: Finder, hunt: Hunt) -> None:
        self.lang = finder.board.lang
        self._finder, self._hunt = finder, hunt
        self._rows: dict[object, _Row] = {}
        self._last = time.monotonic()
        self._in_view = False
        self._state, self._effects, self._seen = widgets.HTML(), widgets.HTML(), widgets.HTML()
        self._effects.add_class("hasim-weak-effects")
        self._stop = self.button("stop", self._toggle, "stop")
        self._table = widgets.ToggleButton(description=say("weak.table", self.lang), icon="table")
        self._table.layout = widgets.Layout(width="auto", margin="2px")
        self._table.add_class("hasim-weak-table")
        self._table.observe(lambda _: self.refresh(), "value")
        close = button(say("why.close", self.lang), finder.close, icon="times")
        self._found = widgets.VBox()
        self._found.add_class("hasim-weak-found")
        buttons = widgets.HBox([self._stop, self._table, close])
        self._all = widgets.VBox([self._state, buttons, self._effects, self._found])
        self._back = self.button("back", self._return, "undo")
        self._visit = widgets.VBox([self._seen, self._back])
        self.widget = widgets.VBox([self._visit, self._all])

    def button(self, key: str, press: Callable[[], None], icon: str) -> widgets.Button:
        """A button of the box."""
        made = button(say(f"weak.{key}", self.lang), press, icon=icon)
        made.add_class(f"hasim-weak-{key}")
        return made

    def _toggle(self) -> None:
        (self._hunt.stop if self._hunt.busy else self._hunt.go_on)()

    def play(self, told: Told) -> None:
        """Let a finding happen on the Board."""
        change(self._seen, value=finding_html(told, self.lang))
        self._finder.play(told.finding, sentence(told.finding, self.lang))
        self._back.focus()

    def _return(self) -> None:
        self._finder.back()
        self._stop.focus()

    def follow(self) -> None:
        """Show how the search goes on; while it runs, the page is told now and then only."""
        if self._hunt.busy and time.monotonic() - self._last < CALM:
            return
        if not self._in_view:  # by now the page has the box: the focus brings it into view, and the keyboard to it
            self._in_view = True
            self._stop.focus()
        self.refresh()

    def refresh(self) -> None:
        """Show what is new."""
        self._last = time.monotonic()
        visiting = bool(self._finder.visiting)
        change(self._visit.layout, display=None if visiting else "none")
        change(self._all.layout, display="none" if visiting else None)
        self._show_state()
        self._show_found()
        check = self._hunt.check
        rows = check.table if self._table.value and check is not None else ()
        change(self._effects, value=table_html(rows, self.lang) if rows else "")
        change(self._found.layout, display="none" if rows else None)

    def _show_state(self) -> None:
        hunt, board = self._hunt, self._finder.board
        error = board.fault_of_ours(hunt.error) if hunt.error is not None else ""
        earlier = ""
        if not self._finder.visiting and board.session.world is not hunt.begun:
            clock = f"{local(hunt.begun.now, hunt.begun.timezone):%H:%M:%S}"
            earlier = say("weak.earlier", self.lang, clock=clock)
        change(self._state, value=state_html(hunt, self.lang, error, earlier))
        key, icon = ("stop", "stop") if hunt.busy else ("go_on", "search")
        change(self._stop, description=say(f"weak.{key}", self.lang), icon=icon, disabled=hunt.ended)

    def _show_found(self) -> None:
        """Keep the buttons of what was found before, so that the focus stays where it is."""
        found = {each.finding.way.events: each for each in self._hunt.found}
        for key in set(self._rows) - set(found):
            dispose(self._rows.pop(key).widget)
        for key, told in found.items():
            if key not in self._rows:
                self._rows[key] = _Row(self, told)
            self._rows[key].show(told)
        change(self._found, children=tuple(self._rows[key].widget for key in found))
