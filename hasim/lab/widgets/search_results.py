"""The box that shows the progress and the findings of an outage search."""

from __future__ import annotations

import time
from collections.abc import Callable
from typing import Final, Protocol

import ipywidgets as widgets

from hasim.analysis import OutageFinding
from hasim.analysis.formatters.outages_text import describe_finding
from hasim.analysis.outage_report import ExplainedFinding
from hasim.i18n import translate
from hasim.lab.model.background_search import BackgroundSearch
from hasim.lab.model.controller import BoardController
from hasim.lab.widgets.base import create_button, dispose, update_traits
from hasim.lab.widgets.outage_report import render_failover_table, render_finding, render_search_status
from hasim.linux.time_formats import to_local_time

REFRESH_INTERVAL: Final = 0.3
"""Seconds between two changes of the numbers."""


class SearchActions(Protocol):
    """What the buttons of the box do."""

    replay_branch: str

    def replay(self, finding: OutageFinding, words: str) -> None: ...
    def leave_replay(self) -> None: ...
    def close(self) -> None: ...


class _FindingRow:
    """A finding, and the button that plays it."""

    def __init__(self, box: SearchResultsBox, told: ExplainedFinding) -> None:
        self._box, self._told = box, told
        self._text = widgets.HTML()
        play = box.create_button("play", lambda: box.play(self._told), "play")
        self.widget = widgets.HBox([self._text, play])
        self.widget.add_class("hasim-outages-finding")

    def show(self, told: ExplainedFinding) -> None:
        """Show what is known of it by now."""
        self._told = told
        update_traits(self._text, value=render_finding(told, self._box.lang))


class SearchResultsBox:
    """Follows a search. While a finding is looked at, only that finding and the way back are shown."""

    def __init__(self, controller: BoardController, finder: SearchActions, hunt: BackgroundSearch) -> None:
        self._controller, self.lang = controller, controller.lang
        self._control, self._search = finder, hunt
        self._rows: dict[object, _FindingRow] = {}
        self._last = time.monotonic()
        self._in_view = False
        self._state, self._effects, self._seen = widgets.HTML(), widgets.HTML(), widgets.HTML()
        self._effects.add_class("hasim-outages-effects")
        self._stop = self.create_button("stop", self._toggle, "stop")
        self._table = widgets.ToggleButton(description=translate("weak.table", self.lang), icon="table")
        self._table.layout = widgets.Layout(width="auto", margin="2px")
        self._table.add_class("hasim-outages-table")
        self._table.observe(lambda _: self.refresh(), "value")
        close = create_button(translate("why.close", self.lang), finder.close, icon="times")
        self._found = widgets.VBox()
        self._found.add_class("hasim-outages-results")
        buttons = widgets.HBox([self._stop, self._table, close])
        self._all = widgets.VBox([self._state, buttons, self._effects, self._found])
        self._back = self.create_button("back", self._return, "undo")
        self._visit = widgets.VBox([self._seen, self._back])
        self.widget = widgets.VBox([self._visit, self._all])

    def create_button(self, key: str, press: Callable[[], None], icon: str) -> widgets.Button:
        """A button of the box."""
        made = create_button(translate(f"weak.{key}", self.lang), press, icon=icon)
        made.add_class(f"hasim-outages-{key}")
        return made

    def _toggle(self) -> None:
        (self._search.stop if self._search.is_running else self._search.resume)()

    def play(self, told: ExplainedFinding) -> None:
        """Let a finding happen on the Board."""
        update_traits(self._seen, value=render_finding(told, self.lang))
        self._control.replay(told.finding, describe_finding(told.finding, self.lang))
        self._back.focus()

    def _return(self) -> None:
        self._control.leave_replay()
        self._stop.focus()

    def show_progress(self) -> None:
        """Show how the search goes on; while it runs, the page is told now and then only."""
        if self._search.is_running and time.monotonic() - self._last < REFRESH_INTERVAL:
            return
        if not self._in_view:  # by now the page has the box: the focus brings it into view, and the keyboard to it
            self._in_view = True
            self._stop.focus()
        self.refresh()

    def refresh(self) -> None:
        """Show what is new."""
        self._last = time.monotonic()
        visiting = bool(self._control.replay_branch)
        update_traits(self._visit.layout, display=None if visiting else "none")
        update_traits(self._all.layout, display="none" if visiting else None)
        self._show_state()
        self._show_findings()
        check = self._search.analysis
        rows = check.failover_table if self._table.value and check is not None else ()
        update_traits(self._effects, value=render_failover_table(rows, self.lang) if rows else "")
        update_traits(self._found.layout, display="none" if rows else None)

    def _show_state(self) -> None:
        hunt, controller = self._search, self._controller
        error = translate("board.error", self.lang, error=hunt.error) if hunt.error else ""
        earlier = ""
        if not self._control.replay_branch and controller.session.world is not hunt.initial_world:
            clock = f"{to_local_time(hunt.initial_world.now, hunt.initial_world.timezone):%H:%M:%S}"
            earlier = translate("weak.earlier", self.lang, clock=clock)
        update_traits(self._state, value=render_search_status(hunt, self.lang, error, earlier))
        key, icon = ("stop", "stop") if hunt.is_running else ("go_on", "search")
        update_traits(self._stop, description=translate(f"weak.{key}", self.lang), icon=icon, disabled=hunt.is_finished)

    def _show_findings(self) -> None:
        """Keep the buttons of what was found before, so that the focus stays where it is."""
        found = {each.finding.trace.events: each for each in self._search.findings}
        for key in set(self._rows) - set(found):
            dispose(self._rows.pop(key).widget)
        for key, told in found.items():
            if key not in self._rows:
                self._rows[key] = _FindingRow(self, told)
            self._rows[key].show(told)
        update_traits(self._found, children=tuple(self._rows[key].widget for key in found))
