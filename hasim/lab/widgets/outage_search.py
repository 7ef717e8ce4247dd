"""The panel that searches for outages, and the replay of a finding on a temporary branch."""

from __future__ import annotations

from html import escape
from itertools import count
from typing import TYPE_CHECKING

import ipywidgets as widgets

from hasim.i18n import translate
from hasim.lab.model.controller import BoardController
from hasim.lab.widgets.base import create_button, create_label, dispose, set_disabled

if TYPE_CHECKING:
    from hasim.analysis import OutageFinding
    from hasim.lab.model.background_search import BackgroundSearch
    from hasim.lab.widgets.search_results import SearchResultsBox


class OutageSearchPanel:
    """A panel with a button that starts the outage search and an area for its results."""

    def __init__(self, controller: BoardController) -> None:
        self._controller = controller
        self.search: BackgroundSearch | None = None
        self.replay_branch = ""
        """The branch on which a finding is being replayed, or ""."""
        self._home = ""
        self._box: SearchResultsBox | None = None
        self.button = create_button(translate("outage_search.find", controller.lang), self.toggle, icon="search")
        self.button.add_class("hasim-outages-find")
        self._hint = create_label("")
        self._start = widgets.VBox([self._hint, self.button])
        self.widget = widgets.VBox([self._start]).add_class("hasim-outages")

    def dispose(self) -> None:
        """Stop the search and close the widgets."""
        self.close()
        dispose(self.widget)

    def toggle(self) -> None:
        """Start a search from the current state, or stop the running one."""
        if self.search is not None and self.search.is_running:
            self.search.stop()
        elif self._controller.can_search and not self._controller.hidden:
            self.start()

    def start(self) -> None:
        """Discard earlier findings and start a search."""
        from hasim.lab.model.background_search import BackgroundSearch
        from hasim.lab.widgets.search_results import SearchResultsBox

        self.close()
        self.search = BackgroundSearch(self._controller.session, self._controller.lang, self._on_progress)
        self._box = SearchResultsBox(self._controller, self, self.search)
        self.widget.children = (self._box.widget,)
        self.refresh()
        self.search.resume()

    def close(self) -> None:
        """Leave any replay, stop the search and remove the results."""
        if self.replay_branch == self._controller.branches.name:
            self.leave_replay()
        if self.search is not None:
            self.search.stop()
        box, self.search, self._box, self.replay_branch = self._box, None, None, ""
        self.widget.children = (self._start,)
        if box is not None:
            dispose(box.widget)
        self.refresh()

    def _on_progress(self) -> None:
        """Update the results after the search advanced or paused."""
        if self._box is not None:
            self._box.show_progress()

    def refresh(self) -> None:
        """Update the button and the results."""
        lang = self._controller.lang
        reason = "" if self._controller.can_search else translate("disabled.search", lang)
        set_disabled(self.button, reason)
        self._hint.value = escape(reason or translate("outage_search.find.tip", lang))
        if self.replay_branch not in ("", self._controller.branches.name):
            self.replay_branch = ""
        if self._box is not None:
            self._box.refresh()

    def replay(self, finding: OutageFinding, note: str) -> None:
        """Replay a finding on a new branch from the state that was searched."""
        if self.search is None:
            return
        branches = self._controller.branches
        names = (translate("outage_search.branch", self._controller.lang, number=number) for number in count(1))
        name = next(item for item in names if item not in branches.names)
        self._home = branches.name
        inputs = [item for event in finding.trace.inputs for item in event]
        self._controller.replay_on_branch(name, self.search.session.fork(name), inputs, note)
        self.replay_branch = name
        self.refresh()

    def leave_replay(self) -> None:
        """Delete the replay branch and return to the previous one."""
        self._controller.discard_branch(self.replay_branch, self._home)
