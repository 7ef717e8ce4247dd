"""The Board: a picture of a session's cluster, and buttons that operate, break and repair it."""

from __future__ import annotations

from contextlib import suppress
from pathlib import Path
from typing import TYPE_CHECKING
from uuid import uuid4

import ipywidgets as widgets

from hasim.course.predictions import PredictionLog
from hasim.i18n import translate
from hasim.lab import kernel
from hasim.lab.dock import DOCK, PLACEHOLDER_MIME_TYPE, find_variable_name, rebind_variables
from hasim.lab.model.autosave import Autosave
from hasim.lab.model.autosave_path import choose_autosave_path
from hasim.lab.model.branches import BranchSet
from hasim.lab.model.context_menu import format_menu_title, list_menu_items
from hasim.lab.model.controller import BoardController
from hasim.lab.model.lecture import Lecture, ScriptRows
from hasim.lab.model.playback import PlaybackLoop, Tick
from hasim.lab.notebook import display_output, get_cell_id
from hasim.lab.panels.advanced_controls import AdvancedControls
from hasim.lab.panels.shortcuts import HANDLED_KEYS, handle_key
from hasim.lab.widgets.autosave_bar import AutosaveBar
from hasim.lab.widgets.base import dispose, update_traits
from hasim.lab.widgets.cluster_view import ClusterAnimator, ClusterWidget
from hasim.lab.widgets.explanation_card import ExplanationCard
from hasim.lab.widgets.html_fragments import render_lecture_note, render_log
from hasim.lab.widgets.input_listener import InputListener
from hasim.lab.widgets.lecture_bar import LectureBar
from hasim.lab.widgets.outage_search import OutageSearchControl
from hasim.lab.widgets.toolbar import Toolbar
from hasim.session import Session
from hasim.views.selection import Selection

if TYPE_CHECKING:
    import pandas as pd

    from hasim.importers import ImportedConfig
    from hasim.lab.widgets.base import ClusterControls, PanelDrawer


class Board(BoardController):
    """A live picture of a session's cluster, the most used buttons, and one that opens all other controls.

    Make it the last expression of a cell to display it. `lang` is "en" or "ja", by default the session's. `%%on` and
    the checks of a lesson work on the session of the newest Board. Each click is one step for Undo, including the time
    in which the cluster settles after it. What it can do are the methods of `BoardController`.

    `autosave` says where the session is saved: True for beside the notebook, a folder, or False for nowhere; see
    `hasim.lab.model.autosave_path`. `script` is the script of a lecture, as session inputs or the path of a session file; see
    `hasim.lab.model.lecture`. `format_menu_title` names the Board among those of the notebook, by default after the variable
    that holds the session.
    """

    def __init__(
        self,
        session: Session,
        *,
        lang: str | None = None,
        autosave: bool | str | None = None,
        script: ScriptRows | str | Path | None = None,
        title: str = "",
    ) -> None:
        super().__init__(session, lang or session.lang)
        self.title = title or find_variable_name(session, session.name or session.scenario)
        self.cell = get_cell_id()
        """The id of the notebook's cell that made the Board, "" where that is not known."""
        self._large = self._hidden = False
        self._veiled = session.world
        self.lecture: Lecture = Lecture(self)
        if script is not None:
            self.lecture.load(script)
        self.prediction_log = PredictionLog(self._predicted)
        self.autosave: Autosave | None = None
        self.name = f"board-{uuid4().hex[:12]}"
        self.cluster_widget = ClusterWidget(board=self.name)
        self.cluster_widget.add_class("hasim-live")
        self.animator = ClusterAnimator(self.cluster_widget, self.lang)
        self._log = widgets.HTML()
        self._note = widgets.HTML()
        self._log.add_class("hasim-output")
        self.player = PlaybackLoop(self._played)
        self.imported_config: ImportedConfig | None = None
        """The user's own configuration that the Board shows, None for any other session."""
        self.outage_search: OutageSearchControl = OutageSearchControl(self)
        self._build()
        self._lecture_bar = LectureBar(self)
        self.explanation_card = ExplanationCard(self)
        self._listener = InputListener(self.name, HANDLED_KEYS, self._handle_input)
        self.autosave = (
            Autosave(self, path, self.prediction_log)
            if (path := choose_autosave_path(autosave, session.header))
            else None
        )
        self._autosave_bar = AutosaveBar(self.autosave, self.lang) if self.autosave else None
        self.widget = widgets.VBox()
        self._arrange()
        for name in ("hasim-controls", f"hasim-{self.name}"):
            self.widget.add_class(name)
        self._listener.observe(lambda _: self._came_into_sight(), "visible")
        kernel.use(session, self)
        kernel.BOARDS.add(self)
        if DOCK.resuming and self.autosave:
            self.autosave.resume(lambda done, of: None)
        self.refresh()
        DOCK.add(self)

    def _build(self) -> None:
        """Create the controls for the machines of the present session."""
        self.advanced_controls = AdvancedControls(self)
        self.toolbar = Toolbar(self)

    def _arrange(self) -> None:
        top = [self.toolbar.widget, *([self._autosave_bar.widget] if self._autosave_bar else [])]
        parts = [
            self._note,
            self._lecture_bar.widget,
            self.explanation_card.widget,
            self.outage_search.widget,
            self.cluster_widget,
            self._log,
            self.advanced_controls.widget,
            self._listener,
        ]
        self.widget.children = (*top, *parts)

    @property
    def controls(self) -> ClusterControls:
        """The buttons for time, machines and resources."""
        return self.advanced_controls.controls

    @property
    def drawer(self) -> PanelDrawer:
        """The drawer that holds the panels."""
        return self.advanced_controls.drawer

    def reveal(self, part: str) -> None:
        """Scroll to controls that were just opened below the picture; `part` is their CSS class."""
        self._listener.scroll_to(f".{part}")

    def why(self, name: str) -> None:
        """Show above the picture why a resource or a node is in its present state, unless the picture is hidden."""
        if not self._hidden:
            self.explanation_card.ask(name)

    # -- for teaching -----------------------------------------------------------------------------------------------

    @property
    def large(self) -> bool:
        """Whether the Board fills the window in large type, as for a projector."""
        return self._large

    @large.setter
    def large(self, large: bool) -> None:
        if large != self._large:
            self._large = self._listener.large = large
            (self.widget.add_class if large else self.widget.remove_class)("hasim-large")
            self.refresh()
            DOCK.send_state()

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
        self.advanced_controls.veil(hidden)

    def dismiss(self) -> None:
        """Close the open panel; in large mode, close all other controls too, or leave the mode if they are closed."""
        if self._large and not self.advanced_controls.opened:
            self.large = False
            return
        self.drawer.open("")
        if self._large:
            self.advanced_controls.open(False)

    # -- playing time -----------------------------------------------------------------------------------------------

    def toggle_replay(self) -> None:
        """Redo the undone inputs one by one. A second call, or any other step, stops it."""
        self._toggle("play", self._play_on)

    def toggle_live(self) -> None:
        """Advance from event to event until nothing more happens. A second call, or any other step, stops it."""
        self._toggle("live", self._live_on)

    def _toggle(self, what: str, tick: Tick) -> None:
        if self.player.playing == what:
            self.player.stop()
        else:
            self.player.play(what, tick)

    def _play_on(self) -> bool:
        self.seek_by(1)
        return self.session.can_redo

    def _live_on(self) -> bool:
        before = len(self.session.history)
        self.step()
        return len(self.session.history) > before

    def _played(self) -> None:
        """Update the buttons after playback has begun or ended."""
        self.advanced_controls.refresh()

    # -- what is chosen in the pictures -----------------------------------------------------------------------------

    def open_menu(self, pick: str) -> None:
        """Select something in the pictures, such as "node:node1", and open the menu of actions for it."""
        chosen = Selection.parse(pick)
        if self._hidden and self.session.world is not self._veiled:
            return  # the menu would reveal the outcome of the last step
        found = [(offer.key, offer.label) for offer in list_menu_items(self, chosen)]
        self._listener.show_menu(pick, format_menu_title(self, chosen), found, self.lang)

    def run_menu_item(self, pick: str, key: str) -> None:
        """Carry out the action `key` from the menu of the selection `pick`, if it is still possible."""
        for offer in list_menu_items(self, Selection.parse(pick)):
            if offer.key == key:
                self.call_from_widget(offer.action)

    def _handle_input(self, told: dict[str, str]) -> None:
        """Handle a click or key that the page reports; errors are shown as for any other step."""
        try:
            if "item" in told:
                self.run_menu_item(told["selection"], told["item"])
            elif "selection" in told:
                self.open_menu(told["selection"])
            elif "key" in told:
                handle_key(self, told["key"])
        except Exception as error:
            self.show_error(error)

    def predictions(self) -> pd.DataFrame:
        """All revealed predictions as a pandas table, one row each; times in simulated seconds."""
        return self.prediction_log.to_frame()

    def open(self, session: Session, *, own: ImportedConfig | None = None, note: str = "") -> None:
        """Show another session; the file of the present one is first copied to another name, if sessions are saved."""
        if self.autosave:
            self.autosave.archive()
        self.prediction_log.reset()
        self.imported_config = own
        self.replace_branches(
            BranchSet(session, self.lang), note or translate("keep.opened", self.lang, count=len(session.history))
        )

    def _predicted(self) -> None:
        if self.autosave:
            self.autosave.save()

    def replace_branches(self, branches: BranchSet, note: str = "") -> None:
        """Continue with other branches, and rebind the notebook's variables that held the session."""
        before = self.session
        super().replace_branches(branches, note)
        rebind_variables(before, self.session)

    def _moved_in(self) -> None:
        self.player.stop()
        self.outage_search.close()
        old = (self.toolbar.widget, self.advanced_controls.widget)
        self._build()
        self._arrange()
        for widget in old:
            dispose(widget)

    def _take(self, branch: Session) -> None:
        super()._take(branch)
        kernel.use(branch, self)
        if self.autosave:
            self.autosave.watch_branches()

    # -- showing ----------------------------------------------------------------------------------------------------

    @property
    def is_stale(self) -> bool:
        """Whether the session has changed since the Board was last refreshed."""
        return self._shown is not self.session.world

    @property
    def visible(self) -> bool:
        """Whether the Board is on the screen or near it, as last reported by the page."""
        return bool(self._listener.visible)

    def _came_into_sight(self) -> None:
        if self.visible and self.is_stale:
            self.refresh()

    def show_progress(self) -> None:
        """Show the first frame of a step while the rest of it is still being computed."""
        if self.advanced_controls.opened and kernel.CURRENT.in_cell:
            self._listener.scroll_to(
                ".hasim-live", beside=True
            )  # whoever runs a cell looks at the picture, not at the rest
        if not self._hidden:
            with suppress(Exception):  # an error must not stop the step; `refresh` reports it
                self.animator.show_first_frame(self.session, self.title)

    def refresh(self) -> None:
        """Show the present state of the session, and what happened since the last refresh."""
        self.player.interrupt()
        update_traits(self._note, value=render_lecture_note(self.lecture.note))
        update_traits(self._log, value=render_log(self.lang, self.outcome, hidden=self._hidden))
        self.explanation_card.refresh()
        self.outage_search.refresh()
        self.toolbar.refresh(hidden=self._hidden)
        self.advanced_controls.refresh()
        self._lecture_bar.refresh()
        self._film()
        self._shown = self.session.world
        if self._autosave_bar:
            self._autosave_bar.refresh()
        DOCK.show(self)
        kernel.schedule_refresh(self)

    def _film(self) -> None:
        """Play the film of the new steps or, while the picture is hidden, keep the old one under a question."""
        try:
            if self._hidden:
                self.animator.show_question(translate("teach.veil", self.lang))
            else:
                self.animator.show(self.session, self.title)
        except Exception as error:
            self.animator.show_message(self.session, self.title, self.fault_of_ours(error))

    def _ipython_display_(self) -> None:
        DOCK.add(self)
        text = translate("live.beside", self.lang)
        view = {"version_major": 2, "version_minor": 0, "model_id": self.widget.model_id}
        seat = {"key": self.name, "cell": self.cell, "lang": self.lang, "text": text}
        display_output(
            {PLACEHOLDER_MIME_TYPE: seat, "application/vnd.jupyter.widget-view+json": view, "text/plain": text}
        )
