"""The button "Find what takes it down": it searches a copy of the Board's cluster, and plays what was found."""

from __future__ import annotations

from itertools import count
from typing import TYPE_CHECKING

import ipywidgets as widgets

from hasim.i18n import say
from hasim.lab.widgets.base import button, change, dispose

if TYPE_CHECKING:
    from hasim.analysis import Finding
    from hasim.lab.board import Board
    from hasim.lab.model.background_search import Hunt
    from hasim.lab.weakness.box import Box


class Finder:
    """`button` stands among the Board's buttons, `widget` is the place for the box with what was found.

    A finding that is played happens in a branch of its own; `back` returns to where the Board was.
    """

    def __init__(self, board: Board) -> None:
        self.board = board
        self.hunt: Hunt | None = None
        self.visiting = ""
        """The branch in which a finding is looked at, "" for none."""
        self.offered = True
        """Whether there is a button, and a key."""
        self._home = ""
        self._box: Box | None = None
        self.button = button(say("weak.find", board.lang), self.press, icon="search")
        self.button.tooltip = say("weak.find.tip", board.lang)
        self.button.add_class("hasim-weak-find")
        self.widget = widgets.VBox(layout=widgets.Layout(display="none"))
        self.widget.add_class("hasim-weak")

    def withhold(self) -> None:
        """Take the button away, as where finding it is the exercise."""
        self.offered = False
        self.refresh()

    def press(self) -> None:
        """Search the cluster as it is at this moment, or stop the search that runs."""
        if self.hunt is not None and self.hunt.busy:
            self.hunt.stop()
        elif self.offered and not self.board.hidden:
            self.search()

    def search(self) -> None:
        """Begin anew; what was found before is forgotten."""
        from hasim.lab.model.background_search import Hunt
        from hasim.lab.weakness.box import Box

        self.close()
        self.hunt = Hunt(self.board.session, self.board.lang, self._moved)
        self._box = Box(self, self.hunt)
        self.widget.children = (self._box.widget,)
        self.refresh()
        self.hunt.go_on()

    def close(self) -> None:
        """End the search and remove the box; a finding that is looked at is left first."""
        if self.visiting == self.board.branches.name:
            self.back()
        if self.hunt is not None:
            self.hunt.stop()
        box, self.hunt, self._box, self.visiting = self._box, None, None, ""
        self.widget.children = ()
        if box is not None:
            dispose(box.widget)
        self._moved()
        self.refresh()

    def _moved(self) -> None:
        """The search has tried something, or rests."""
        busy = self.hunt is not None and self.hunt.busy
        change(self.button, description=say("weak.stop" if busy else "weak.find", self.board.lang))
        change(self.button, icon="stop" if busy else "search")
        if self._box is not None:
            self._box.follow()

    def refresh(self) -> None:
        """Follow the Board; while the outcome of a step is hidden, nothing here may tell it."""
        change(self.widget.layout, display="none" if self._box is None or self.board.hidden else None)
        change(self.button, disabled=self.board.hidden)
        change(self.button.layout, display=None if self.offered else "none")
        if self.visiting not in ("", self.board.branches.name):
            self.visiting = ""
        if self._box is not None:
            self._box.refresh()

    # -- looking at a finding ---------------------------------------------------------------------------------------

    def play(self, finding: Finding, words: str) -> None:
        """Let it happen on the Board, in a branch from the moment that was searched; `words` are for the log."""
        if self.hunt is None:
            return
        branches = self.board.branches
        names = (say("weak.branch", self.board.lang, number=number) for number in count(1))
        name = next(each for each in names if each not in branches.names)
        self._home = branches.name
        inputs = [each for event in finding.way.inputs for each in event]
        self.board.visit(name, self.hunt.session.fork(name), inputs, words)
        self.visiting = name
        self.refresh()

    def back(self) -> None:
        """Return to where the Board was before, and forget the branch."""
        self.board.leave(self.visiting, self._home)
