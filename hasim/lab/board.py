"""The Board: a picture of a session's cluster, and buttons that operate, break and repair it."""

from __future__ import annotations

from contextlib import suppress
from pathlib import Path
from typing import TYPE_CHECKING
from uuid import uuid4

import ipywidgets as widgets

from hasim.course.predictions import Ledger
from hasim.i18n import say
from hasim.lab import kernel
from hasim.lab.dock import DOCK, SEAT, rebind, title_of
from hasim.lab.model.autosave import Autosave
from hasim.lab.model.autosave_path import place
from hasim.lab.model.branches import Branches
from hasim.lab.model.context_menu import offers, title
from hasim.lab.model.controller import Verbs
from hasim.lab.model.lecture import Lecture, Rows
from hasim.lab.model.playback import Player, Tick
from hasim.lab.notebook import cell_id, show
from hasim.lab.panels.advanced_controls import Rest
from hasim.lab.panels.shortcuts import KNOWN, press
from hasim.lab.widgets.autosave_bar import AutosaveBar
from hasim.lab.widgets.base import change, dispose
from hasim.lab.widgets.cluster_view import Live, Reel
from hasim.lab.widgets.explanation_card import AnswerCard
from hasim.lab.widgets.html_fragments import log, said
from hasim.lab.widgets.input_listener import Touch
from hasim.lab.widgets.lecture_bar import ScriptBar
from hasim.lab.widgets.outage_search import Finder
from hasim.lab.widgets.toolbar import Actions
from hasim.session import Session
from hasim.views.selection import Selection

if TYPE_CHECKING:
    import pandas as pd

    from hasim.importers import Taken
    from hasim.lab.panels.base import Drawer
    from hasim.lab.widgets.base import Controls


class Board(Verbs):
    """A live picture of a session's cluster, the most used buttons, and one that opens all other controls.

    Make it the last expression of a cell to display it. `lang` is "en" or "ja", by default the session's. `%%on` and
    the checks of a lesson work on the session of the newest Board. Each click is one step for Undo, including the time
    in which the cluster settles after it. What it can do are the methods of `Verbs`.

    `autosave` says where the session is saved: True for beside the notebook, a folder, or False for nowhere; see
    `hasim.lab.model.autosave_path`. `script` is the script of a lecture, as session inputs or the path of a session file; see
    `hasim.lab.model.lecture`. `title` names the Board among those of the notebook, by default after the variable
    that holds the session.
    """

    def __init__(
        self,
        session: Session,
        *,
        lang: str | None = None,
        autosave: bool | str | None = None,
        script: Rows | str | Path | None = None,
        title: str = "",
    ) -> None:
        super().__init__(session, lang or session.lang)
        self.title = title or title_of(session, session.name or session.scenario)
        self.cell = cell_id()
        """The id of the notebook's cell that made the Board, "" where that is not known."""
        self._large = self._hidden = False
        self._veiled = session.world
        self.lecture: Lecture = Lecture(self)
        if script is not None:
            self.lecture.load(script)
        self.ledger = Ledger(self._predicted)
        self.autosave: Autosave | None = None
        self.name = f"board-{uuid4().hex[:12]}"
        self.picture = Live(board=self.name)
        self.picture.add_class("hasim-live")
        self.reel = Reel(self.picture, self.lang)
        self._log = widgets.HTML()
        self._note = widgets.HTML()
        self._log.add_class("hasim-printed")
        self.player = Player(self._played)
        self.own: Taken | None = None
        """The user's own configuration that the Board shows, None for any other session."""
        self.finder: Finder = Finder(self)
        self._build()
        self._script = ScriptBar(self)
        self.answer = AnswerCard(self)
        self._touch = Touch(self.name, KNOWN, self._touched)
        self.autosave = Autosave(self, path, self.ledger) if (path := place(autosave, session.head)) else None
        self._bar = AutosaveBar(self.autosave, self.lang) if self.autosave else None
        self.widget = widgets.VBox()
        self._arrange()
        for name in ("hasim-controls", f"hasim-{self.name}"):
            self.widget.add_class(name)
        self._touch.observe(lambda _: self._came_into_sight(), "visible")
        kernel.use(session, self)
        kernel.BOARDS.add(self)
        if DOCK.resuming and self.autosave:
            self.autosave.resume(lambda done, of: None)
        self.refresh()
        DOCK.add(self)

    def _build(self) -> None:
        """Create the controls for the machines of the present session."""
        self.rest = Rest(self)
        self.actions = Actions(self)

    def _arrange(self) -> None:
        top = [self.actions.widget, *([self._bar.widget] if self._bar else [])]
        parts = [
            self._note,
            self._script.widget,
            self.answer.widget,
            self.finder.widget,
            self.picture,
            self._log,
            self.rest.widget,
            self._touch,
        ]
        self.widget.children = (*top, *parts)

    @property
    def controls(self) -> Controls:
        """The buttons for time, machines and resources."""
        return self.rest.controls

    @property
    def drawer(self) -> Drawer:
        """The drawer that holds the panels."""
        return self.rest.drawer

    def reveal(self, part: str) -> None:
        """Scroll to controls that were just opened below the picture; `part` is their CSS class."""
        self._touch.reveal(f".{part}")

    def why(self, name: str) -> None:
        """Show above the picture why a resource or a node is in its present state, unless the picture is hidden."""
        if not self._hidden:
            self.answer.ask(name)

    # -- for teaching -----------------------------------------------------------------------------------------------

    @property
    def large(self) -> bool:
        """Whether the Board fills the window in large type, as for a projector."""
        return self._large

    @large.setter
    def large(self, large: bool) -> None:
        if large != self._large:
            self._large = self._touch.large = large
            (self.widget.add_class if large else self.widget.remove_class)("hasim-large")
            self.refresh()
            DOCK.tell()

    @property
    def hidden(self) -> bool:
        """Whether the picture stays at an earlier state, so that a class can first predict the outcome."""
        return self._hidden

    @hidden.setter
    def hidden(self, hidden: bool) -> None:
        if hidden != self._hidden:
            self.veil(hidden)
            self.refresh()

    def veil(self, hidden: bool) -> None:
        """Freeze the picture, or let it follow the session again, from the next refresh on."""
        if hidden and not self._hidden:
            self._veiled = self.session.world
        self._hidden = hidden
        self.rest.veil(hidden)

    def close(self) -> None:
        """Close the open panel; in large mode, close all other controls too, or leave the mode if they are closed."""
        if self._large and not self.rest.opened:
            self.large = False
            return
        self.drawer.open("")
        if self._large:
            self.rest.open(False)

    # -- playing time -----------------------------------------------------------------------------------------------

    def play(self) -> None:
        """Redo the undone inputs one by one. A second call, or any other step, stops it."""
        self._toggle("play", self._play_on)

    def live(self) -> None:
        """Advance from event to event until nothing more happens. A second call, or any other step, stops it."""
        self._toggle("live", self._live_on)

    def _toggle(self, what: str, tick: Tick) -> None:
        if self.player.playing == what:
            self.player.stop()
        else:
            self.player.play(what, tick)

    def _play_on(self) -> bool:
        self.hop(1)
        return self.session.can_redo

    def _live_on(self) -> bool:
        before = len(self.session.history)
        self.next()
        return len(self.session.history) > before

    def _played(self) -> None:
        """Update the buttons after playback has begun or ended."""
        self.rest.refresh()

    # -- what is chosen in the pictures -----------------------------------------------------------------------------

    def pick(self, pick: str) -> None:
        """Select something in the pictures, such as "node:node1", and open the menu of actions for it."""
        chosen = Selection.parse(pick)
        if self._hidden and self.session.world is not self._veiled:
            return  # the menu would reveal the outcome of the last step
        found = [(offer.key, offer.label) for offer in offers(self, chosen)]
        self._touch.menu(pick, title(self, chosen), found, self.lang)

    def take(self, pick: str, key: str) -> None:
        """Carry out the action `key` from the menu of the selection `pick`, if it is still possible."""
        for offer in offers(self, Selection.parse(pick)):
            if offer.key == key:
                self.click(offer.act)

    def _touched(self, told: dict[str, str]) -> None:
        """Handle a click or key that the page reports; errors are shown as for any other step."""
        try:
            if "offer" in told:
                self.take(told["pick"], told["offer"])
            elif "pick" in told:
                self.pick(told["pick"])
            elif "key" in told:
                press(self, told["key"])
        except Exception as error:
            self.failed(error)

    def predictions(self) -> pd.DataFrame:
        """All revealed predictions as a pandas table, one row each; times in simulated seconds."""
        return self.ledger.table()

    def open(self, session: Session, *, own: Taken | None = None, note: str = "") -> None:
        """Show another session; the file of the present one is first copied to another name, if sessions are saved."""
        if self.autosave:
            self.autosave.put_away()
        self.ledger.begin_anew()
        self.own = own
        self.take_up(Branches(session, self.lang), note or say("keep.opened", self.lang, count=len(session.history)))

    def _predicted(self) -> None:
        if self.autosave:
            self.autosave.changed()

    def take_up(self, branches: Branches, note: str = "") -> None:
        """Continue with other branches, and rebind the notebook's variables that held the session."""
        before = self.session
        super().take_up(branches, note)
        rebind(before, self.session)

    def _moved_in(self) -> None:
        self.player.stop()
        self.finder.close()
        old = (self.actions.widget, self.rest.widget)
        self._build()
        self._arrange()
        for widget in old:
            dispose(widget)

    def _take(self, branch: Session) -> None:
        super()._take(branch)
        kernel.use(branch, self)
        if self.autosave:
            self.autosave.follow()

    # -- showing ----------------------------------------------------------------------------------------------------

    @property
    def behind(self) -> bool:
        """Whether the session has changed since the Board was last refreshed."""
        return self._shown is not self.session.world

    @property
    def visible(self) -> bool:
        """Whether the Board is on the screen or near it, as last reported by the page."""
        return bool(self._touch.visible)

    def _came_into_sight(self) -> None:
        if self.visible and self.behind:
            self.refresh()

    def begin(self) -> None:
        """Show the first frame of a step while the rest of it is still being computed."""
        if self.rest.opened and kernel.CURRENT.in_cell:
            self._touch.reveal(".hasim-live", beside=True)  # whoever runs a cell looks at the picture, not at the rest
        if not self._hidden:
            with suppress(Exception):  # an error must not stop the step; `refresh` reports it
                self.reel.begin(self.session, self.title)

    def refresh(self) -> None:
        """Show the present state of the session, and what happened since the last refresh."""
        self.player.stirred()
        change(self._note, value=said(self.lecture.note))
        change(self._log, value=log(self.lang, self.outcome, hidden=self._hidden))
        self.answer.refresh()
        self.finder.refresh()
        self.actions.refresh(hidden=self._hidden)
        self.rest.refresh()
        self._script.refresh()
        self._film()
        self._shown = self.session.world
        if self._bar:
            self._bar.refresh()
        DOCK.show(self)
        kernel.catch_up_soon(self)

    def _film(self) -> None:
        """Play the film of the new steps or, while the picture is hidden, keep the old one under a question."""
        try:
            if self._hidden:
                self.reel.wait(say("teach.veil", self.lang))
            else:
                self.reel.show(self.session, self.title)
        except Exception as error:
            self.reel.cover(self.session, self.title, self.fault_of_ours(error))

    def _ipython_display_(self) -> None:
        DOCK.add(self)
        text = say("live.beside", self.lang)
        view = {"version_major": 2, "version_minor": 0, "model_id": self.widget.model_id}
        seat = {"key": self.name, "cell": self.cell, "lang": self.lang, "beside": text}
        show({SEAT: seat, "application/vnd.jupyter.widget-view+json": view, "text/plain": text})
