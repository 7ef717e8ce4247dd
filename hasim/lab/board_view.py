"""The widget tree of a Board, and the handling of clicks and keys on its diagram."""

from typing import Any
from uuid import uuid4

import ipywidgets as widgets

from hasim.i18n import translate
from hasim.lab.model.context_menu import format_menu_title, list_menu_items
from hasim.lab.model.controller import BoardController
from hasim.lab.model.errors import report_error
from hasim.lab.model.user_actions import StepOutcome
from hasim.lab.notebook import CELL, get_cell_id
from hasim.lab.panels.advanced_controls import AdvancedControls
from hasim.lab.panels.drawer import PanelDrawer
from hasim.lab.panels.shortcuts import DIGITS, HANDLED_KEYS, SEARCH_KEY, handle_key
from hasim.lab.widgets.base import update_traits
from hasim.lab.widgets.cluster_view import ClusterAnimator, ClusterWidget
from hasim.lab.widgets.explanation_card import ExplanationCard
from hasim.lab.widgets.html_fragments import render_lecture_note, render_log
from hasim.lab.widgets.input_listener import InputListener
from hasim.lab.widgets.outage_search import OutageSearchControl
from hasim.lab.widgets.toolbar import AutosaveBar, LectureBar, Toolbar
from hasim.session.autosave_journal import has_same_start
from hasim.views.cluster import Selection


class BoardView:
    """Creates and arranges the widgets that observe one controller."""

    def __init__(self, controller: BoardController, title: str) -> None:
        self.controller, self.title = controller, title
        self.name = f"board-{uuid4().hex[:12]}"
        self.cell_id = get_cell_id()
        self.cluster_widget = ClusterWidget(board=self.name)
        self.cluster_widget.add_class("hasim-live")
        self.animator = ClusterAnimator(self.cluster_widget, controller.lang)
        self._note, self._log = widgets.HTML(), widgets.HTML()
        self._log.add_class("hasim-output")
        self._listener = InputListener(self.name, HANDLED_KEYS, self._handle_input)
        self._lecture_bar = LectureBar(controller)
        self._autosave_bar = AutosaveBar(controller, controller.autosave) if controller.autosave else None
        self.explanation_card = ExplanationCard(controller, self._show_scores)
        self.outage_search = OutageSearchControl(controller)
        self.widget = widgets.VBox()
        self.widget.add_class("hasim-controls").add_class(f"hasim-{self.name}")
        self._create_controls()
        controller.observe(self._on_refresh, "revision")
        controller.observe(self._on_progress, "progress")
        controller.observe(self._on_branches_replaced, "branches")
        controller.observe(self._on_large, "large")
        self._listener.observe(lambda _: self.refresh_if_stale(), "visible")

    @property
    def drawer(self) -> PanelDrawer:
        """The container of the panels."""
        return self.advanced_controls.drawer

    def refresh_if_stale(self) -> None:
        """Refresh the Board if it is on screen and its session was changed elsewhere."""
        if self._listener.visible and self.controller.is_stale:
            self.controller.refresh()

    def open_menu(self, pick: str) -> None:
        """Open the context menu of a selection in the diagram, such as "node:node1"."""
        controller, selection = self.controller, Selection.parse(pick)
        if not controller.has_hidden_steps:  # The menu items would reveal the result.
            items = [(item.key, item.label) for item in list_menu_items(controller, selection)]
            self._listener.show_menu(pick, format_menu_title(controller, selection), items, controller.lang)

    def run_menu_item(self, pick: str, key: str) -> None:
        """Run an item of the context menu of a selection, if it still applies."""
        for item in list_menu_items(self.controller, Selection.parse(pick)):
            if item.key == key:
                self.controller.call_from_widget(item.action)

    def _create_controls(self) -> None:
        """Create the widgets that depend on the nodes of the cluster, and lay out all widgets."""
        self.toolbar = Toolbar(self.controller, self.outage_search.button)
        self.advanced_controls = AdvancedControls(self.controller, self._listener.scroll_to)
        self.widget.children = (
            self.toolbar.widget,
            *([self._autosave_bar.widget] if self._autosave_bar else []),
            self._note,
            self._lecture_bar.widget,
            self.explanation_card.widget,
            self.outage_search.widget,
            self.cluster_widget,
            self._log,
            self.advanced_controls.widget,
            self._listener,
        )

    def _show_scores(self, resource: str) -> None:
        self.drawer.open("why")
        self.drawer.panel("why").ask(resource)

    def _handle_input(self, message: dict[str, str]) -> None:
        """Handle a click or key press that the page reports."""
        try:
            if "item" in message:
                self.run_menu_item(message["selection"], message["item"])
            elif "selection" in message:
                self.open_menu(message["selection"])
            elif "key" in message:
                self._handle_key(message["key"])
        except Exception as error:
            self.controller.show_outcome(StepOutcome(error=self.controller.handle_error(error)))

    def _handle_key(self, key: str) -> None:
        nodes = dict(zip(DIGITS, self.controller.session.nodes, strict=False))
        if key in nodes:
            self.open_menu(f"node:{nodes[key]}")
        elif key == SEARCH_KEY:
            self.outage_search.toggle()
        else:
            handle_key(self.controller, key)

    def _on_refresh(self, _: object) -> None:
        controller, lang = self.controller, self.controller.lang
        update_traits(self._note, value=render_lecture_note(controller.lecture.note))
        update_traits(self._log, value=render_log(lang, controller.outcome, hidden=controller.hidden))
        self.animator.second_language = controller.lecture.second_language
        try:
            if controller.hidden:
                self.animator.show_question(translate("teach.veil", lang))
            else:
                self.animator.show(controller.session, self.title)
        except Exception as error:
            self.animator.show_message(controller.session, self.title, controller.handle_error(error))

    def _on_progress(self, _: object) -> None:
        if self.controller.expanded and CELL.is_running:
            self._listener.scroll_to(".hasim-live", docked_only=True)
        if not self.controller.hidden:
            try:
                self.animator.show_first_frame(self.controller.session, self.title)
            except Exception as error:  # The step must go on; the refresh after it displays the error.
                report_error(error)

    def _on_branches_replaced(self, change: dict[str, Any]) -> None:
        """Rebuild the controls if the new session may have other nodes."""
        controller = self.controller
        if has_same_start(change["old"].current.header, controller.session.header):
            return
        self.toolbar.dispose()
        self.advanced_controls.dispose()
        controller.player.stop()
        self.outage_search.close()
        controller.panel, controller.expanded = "", False
        self._create_controls()

    def _on_large(self, change: dict[str, bool]) -> None:
        self._listener.large = change["new"]
        (self.widget.add_class if change["new"] else self.widget.remove_class)("hasim-large")
