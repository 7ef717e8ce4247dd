"""The button "Find what takes it down": it searches a copy of the Board's cluster, and plays what was found."""

from __future__ import annotations

from itertools import count
from typing import TYPE_CHECKING

import ipywidgets as widgets

from hasim.i18n import translate
from hasim.lab.model.controller import BoardController
from hasim.lab.widgets.base import ObservingView, create_button, dispose, update_traits

if TYPE_CHECKING:
    from hasim.analysis import OutageFinding
    from hasim.lab.model.background_search import BackgroundSearch
    from hasim.lab.widgets.search_results import SearchResultsBox


class OutageSearchControl(ObservingView):
    """`create_button` stands among the Board's buttons, `widget` is the place for the box with what was found.

    A finding that is played happens in a branch of its own; `back` returns to where the Board was.
    """

    def __init__(self, controller: BoardController) -> None:
        super().__init__(controller)
        self.search: BackgroundSearch | None = None
        self.replay_branch = ""
        """The branch in which a finding is looked at, "" for none."""
        self.enabled = True
        """Whether there is a button, and a key."""
        self._home = ""
        self._box: SearchResultsBox | None = None
        self.button = create_button(translate("weak.find", controller.lang), self.toggle, icon="search")
        self.button.tooltip = translate("weak.find.tip", controller.lang)
        self.button.add_class("hasim-outages-find")
        self.widget = widgets.VBox(layout=widgets.Layout(display="none"))
        self.widget.add_class("hasim-outages")

    def disable(self) -> None:
        """Take the button away, as where finding it is the exercise."""
        self.enabled = False
        self.refresh()

    def toggle(self) -> None:
        """Search the cluster as it is at this moment, or stop the search that runs."""
        if self.search is not None and self.search.is_running:
            self.search.stop()
        elif self.enabled and not self._controller.hidden:
            self.start()

    def start(self) -> None:
        """Begin anew; what was found before is forgotten."""
        from hasim.lab.model.background_search import BackgroundSearch
        from hasim.lab.widgets.search_results import SearchResultsBox

        self.close()
        self.search = BackgroundSearch(self._controller.session, self._controller.lang, self._on_progress)
        self._box = SearchResultsBox(self._controller, self, self.search)
        self.widget.children = (self._box.widget,)
        self.refresh()
        self.search.resume()

    def close(self) -> None:
        """End the search and remove the box; a finding that is looked at is left first."""
        if self.replay_branch == self._controller.branches.name:
            self.leave_replay()
        if self.search is not None:
            self.search.stop()
        box, self.search, self._box, self.replay_branch = self._box, None, None, ""
        self.widget.children = ()
        if box is not None:
            dispose(box.widget)
        self._on_progress()
        self.refresh()

    def _on_progress(self) -> None:
        """The search has tried something, or rests."""
        busy = self.search is not None and self.search.is_running
        update_traits(self.button, description=translate("weak.stop" if busy else "weak.find", self._controller.lang))
        update_traits(self.button, icon="stop" if busy else "search")
        if self._box is not None:
            self._box.show_progress()

    def refresh(self) -> None:
        """Follow the Board; while the outcome of a step is hidden, nothing here may tell it."""
        update_traits(self.widget.layout, display="none" if self._box is None or self._controller.hidden else None)
        update_traits(self.button, disabled=self._controller.hidden)
        update_traits(self.button.layout, display=None if self.enabled else "none")
        if self.replay_branch not in ("", self._controller.branches.name):
            self.replay_branch = ""
        if self._box is not None:
            self._box.refresh()

    # -- looking at a finding ---------------------------------------------------------------------------------------

    def replay(self, finding: OutageFinding, words: str) -> None:
        """Let it happen on the Board, in a branch from the moment that was searched; `words` are for the log."""
        if self.search is None:
            return
        branches = self._controller.branches
        names = (translate("weak.branch", self._controller.lang, number=number) for number in count(1))
        name = next(each for each in names if each not in branches.names)
        self._home = branches.name
        inputs = [each for event in finding.trace.inputs for each in event]
        self._controller.replay_on_branch(name, self.search.session.fork(name), inputs, words)
        self.replay_branch = name
        self.refresh()

    def leave_replay(self) -> None:
        """Return to where the Board was before, and forget the branch."""
        self._controller.discard_branch(self.replay_branch, self._home)
