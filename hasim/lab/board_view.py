"""The widget tree of a Board, and the handling of clicks and keys on its diagram."""

from collections.abc import Callable
from functools import cached_property
from html import escape
from typing import Any
from uuid import uuid4

import ipywidgets as widgets
import traitlets

from hasim.i18n import translate
from hasim.lab.model.context_menu import MenuItem, format_menu_title, list_cleanup_items, list_menu_items
from hasim.lab.model.controller import BoardController
from hasim.lab.model.errors import report_error
from hasim.lab.model.kill_and_move_targets import list_movable
from hasim.lab.model.overflow_menu import list_overflow_items
from hasim.lab.model.state import CAPTION
from hasim.lab.model.user_actions import StepOutcome
from hasim.lab.notebook import get_cell_id, wait_for_delivery
from hasim.lab.panels.area import MENU_PANELS, BoardPanel, PanelArea
from hasim.lab.panels.plots import PlotsPanel
from hasim.lab.panels.shortcuts import DIGITS, HANDLED_KEYS, PANEL_KEYS, handle_key
from hasim.lab.widgets.base import create_button, dispose, set_class
from hasim.lab.widgets.cluster_view import ClusterAnimator, ClusterWidget
from hasim.lab.widgets.html_fragments import render_lecture_note, render_log
from hasim.lab.widgets.input_listener import InputListener
from hasim.lab.widgets.terminal_slot import TerminalSlot
from hasim.lab.widgets.toolbar import AutosaveBar, LectureBar, Toolbar
from hasim.replay.files.autosave_journal import has_same_start
from hasim.replay.log.admin_node import read_resources
from hasim.simulator.stack import World
from hasim.views.cluster import Selection

OVERFLOW = "overflow"
"""The pseudo-selection that identifies the toolbar's overflow menu button."""
CLEANUP = "cleanup"
"""The pseudo-selection that identifies the toolbar's Clean up button."""


class BoardView:
    """A view that creates and arranges the widgets that observe one controller."""

    def __init__(self, controller: BoardController, title: str) -> None:
        self.controller = controller
        self.title = title
        self.name = f"board-{uuid4().hex[:12]}"
        self.cell_id = get_cell_id()
        self.cluster_widget = ClusterWidget(board=self.name)
        self.cluster_widget.add_class("hasim-diagram-pane")
        self.is_wide = False
        """Whether the dock takes most of the window while it shows this Board."""
        self.is_task = False
        """Whether `title` is the name of a task."""
        self.animator = ClusterAnimator(self.cluster_widget, controller.lang)
        self._log = widgets.HTML().add_class("hasim-output")
        self._listener = InputListener(self.name, HANDLED_KEYS, self._handle_input)
        self._autosave_bar: AutosaveBar | None = None
        # The cache of `_list_items`.
        self._menu_key: tuple[str, int] | None = None
        self._menu_world: World | None = None
        self._menu_items: list[MenuItem] = []
        self.plots = PlotsPanel(controller, self.animator)
        self.cluster_widget.on_msg(lambda _, content, __: self.animator.seek(controller.session, **content))
        self.panels = PanelArea(controller, self._create_panel)
        controller.observe(lambda _: self._update_scores(), ["scored", "ticks"])
        traitlets.dlink((controller, "selected"), (self.cluster_widget, "selected"))
        controller.observe(self._on_refresh, "revision")  # Update the diagram before the controls.
        self.toolbar = Toolbar(controller, self._toggle_terminal, self._clean_up)
        controller.observe(lambda _: self.panels.refresh(), "revision")
        pictures = [self.cluster_widget, self.plots.widget.add_class("hasim-plots-pane"), self.panels.widget]
        layout = self.panels.widget.layout
        self._pictures = widgets.Box(pictures, layout=layout).add_class("hasim-pictures")
        self._status = widgets.HBox([self._log], layout=layout).add_class("hasim-status-bar")
        self._lecture_rows = widgets.VBox(layout=layout).add_class("hasim-lecture-rows")
        self.widget = widgets.VBox().add_class("hasim-controls").add_class(f"hasim-{self.name}")
        self._arrange_rows()
        controller.observe(self._on_progress, "progress")
        controller.observe(self._on_tick, "ticks")
        controller.observe(self._on_branches_replaced, "branches")
        controller.observe(lambda _: self.panels.reset(), "nodes")
        controller.observe(self._on_mode_change, ["large", "investigating", "panel"])
        controller.observe(self._on_investigating, "investigating")
        controller.observe(self._on_project, "is_project")
        self._listener.observe(lambda _: self.refresh_if_stale(), "visible")

    @cached_property
    def _note(self) -> widgets.HTML:
        return widgets.HTML().add_class("hasim-note-bar")

    @cached_property
    def _lecture_bar(self) -> LectureBar:
        return LectureBar(self.controller)

    @cached_property
    def _investigation_note(self) -> widgets.HTML:
        text = escape(translate("board.investigating", self.controller.lang))
        return widgets.HTML(text).add_class("hasim-investigation-note")

    @cached_property
    def _terminal_slot(self) -> TerminalSlot:
        return TerminalSlot(board=self.name)

    def _arrange_rows(self) -> None:
        """Set the rows. An investigation omits those that would reveal the true state of the cluster."""
        if self.controller.investigating:
            rows = [self._terminal_slot, self._investigation_note, self.panels.widget]
        else:
            rows = [self._lecture_rows, self._pictures]
        self.widget.children = (self.toolbar.widget, *rows, self._status, self._listener)

    def _on_investigating(self, change: dict[str, bool]) -> None:
        """Rearrange the Board when an investigation hides the diagram, or ends and reveals it."""
        if change["new"]:
            self.controller.large = self.controller.hidden = False
        else:
            self.animator.forget()
            self._on_refresh(None)
        self.controller.panel = ""
        self._arrange_rows()

    def _on_project(self, _: object) -> None:
        """Offer the place of the plots to the terminals of the project's cards."""
        self._pictures.children = (self.cluster_widget, self.plots.widget, self._terminal_slot, self.panels.widget)
        self._on_mode_change(None)
        self.controller.observe(self._on_mode_change, "revision")

    @property
    def has_nothing_to_plot(self) -> bool:
        """Whether this is the Board of a project that has no service yet."""
        if not self.controller.is_project:
            return False
        resources = read_resources(self.controller.session.world).values()
        return all(leaf.is_fence_device for resource in resources for leaf in resource.leaves())

    def show_autosave_notices(self) -> None:
        """Add the autosave bar to the status line once it has something to report."""
        autosave = self.controller.autosave
        if autosave and not self._autosave_bar and autosave.has_notice:
            self._autosave_bar = AutosaveBar(self.controller, autosave)
            self._status.children = (self._log, self._autosave_bar.widget)

    def _create_panel(self, key: str) -> BoardPanel:
        from hasim.lab.panels.registry import PANEL_CLASSES

        return PANEL_CLASSES[key](self.controller, self.controller.lang)

    def add_projector_panel(self, key: str, panel: BoardPanel) -> None:
        """Add a panel, with a button in the bottom row of projector mode that opens and closes it."""

        def toggle() -> None:
            self._open_panel("" if self.controller.panel == key else key)

        self.panels.add(key, panel)
        button = create_button(translate(f"panel.{key}", self.controller.lang), toggle, icon="sliders")
        bar = self._lecture_bar.widget
        bar.children = (button.add_class("hasim-lecture-panel"), *bar.children)

    def observe_embedding(self, callback: Callable[[], None]) -> None:
        """Call `callback` when the page first shows the Board inside an ipywidgets container."""
        self._listener.observe(lambda _: callback(), "embedded")

    def close(self) -> None:
        """Close the widgets, which ipywidgets would otherwise keep alive."""
        self.panels.close()
        dispose(self.widget)

    def refresh_if_stale(self) -> None:
        """Refresh the Board if it is on screen and its session was changed elsewhere."""
        if self._listener.visible and self.controller.is_stale:
            self.controller.show_outside_change()

    def open_menu(self, pick: str) -> None:
        """Open the overflow menu, or the context menu of a selection in the diagram, such as "node:node1"."""
        controller = self.controller
        lang = self.controller.lang
        self._menu_key = None  # Invalidate the cached items.
        if pick == OVERFLOW:
            self._listener.show_menu(pick, translate("toolbar.more", lang), self._list_items(pick), lang)
        elif not controller.has_hidden_steps:  # The menu items would reveal the result.
            selection = Selection.parse(pick)
            if selection.kind == "resource" and selection.names[0] in list_movable(controller.session):
                controller.select(selection.names[0])
            title = format_menu_title(controller, selection)
            self._listener.show_menu(pick, title, self._list_items(pick), lang)

    def run_menu_item(self, pick: str, key: str) -> None:
        """Run the item `key` of the menu for `pick`, such as "node:node1", or open its submenu.

        Nothing happens if the cluster has changed so that the menu no longer has the item.
        """
        items = self._list_items(pick)
        submenu_items = [child for parent in items for child in parent.submenu]
        for item in items + submenu_items:
            if item.key != key:
                continue
            if item.submenu:
                title = item.warning or item.label.removesuffix("…")
                self._listener.show_menu(pick, title, item.submenu, self.controller.lang)
            else:
                self.controller.call_from_widget(item.action)

    def _list_items(self, pick: str) -> list[MenuItem]:
        """Return the menu items for a toolbar button or for a selection in the diagram."""
        if pick == OVERFLOW:
            return list_overflow_items(self.controller, MENU_PANELS, self._open_panel)
        if pick == CLEANUP:
            return list_cleanup_items(self.controller, self.controller.selected)
        # Reuse the items of the open menu, because listing them inspects every process and would delay the click.
        key, world = (pick, self.controller.revision), self.controller.session.world
        if self._menu_key != key or self._menu_world is not world:
            self._menu_items = list_menu_items(self.controller, Selection.parse(pick))
            self._menu_key = key
            self._menu_world = world
        return self._menu_items

    def _clean_up(self) -> None:
        """Clean up the selected resource, or ask where if it has failed on several nodes."""
        controller = self.controller
        items = self._list_items(CLEANUP)
        if controller.has_hidden_steps:  # The failed nodes would reveal the result.
            controller.call_from_widget(controller.cleanup, controller.selected)
        elif len(items) == 1:
            controller.call_from_widget(items[0].action)
        else:
            self._listener.show_menu(CLEANUP, controller.selected, items, controller.lang)

    def _open_panel(self, key: str) -> None:
        self.panels.open(key)
        self.panels.focus()

    def _toggle_terminal(self) -> None:
        self._open_panel("" if self.controller.terminal_open else "terminal")

    def _follow_link(self, link: str) -> None:
        """Open the panel for a clicked link: "why", "commands", or a setting such as "what_if:fencing"."""
        panel, _, setting = link.partition(":")
        if panel == "why":
            self.controller.explain(CAPTION)
        elif panel == "what_if":
            if not self.controller.what_if_obstacle and (what_if := self.panels.open(panel)):
                what_if.setting.value = setting
        else:
            self.panels.open("commands")

    def _handle_input(self, message: dict[str, str]) -> None:
        """Handle a click or a key, such as ``{"selection": "node:node1", "item": "reboot"}`` or ``{"key": "u"}``."""
        if self.controller.investigating:
            return
        try:
            if "item" in message:
                self.run_menu_item(message["selection"], message["item"])
            elif "selection" in message:
                self.open_menu(message["selection"])
            elif "link" in message:
                self._follow_link(message["link"])
            elif "key" in message:
                self._handle_key(message["key"])
        except Exception as error:
            self.controller.show_outcome(StepOutcome(error=self.controller.handle_error(error)))

    def _handle_key(self, key: str) -> None:
        nodes = dict(zip(DIGITS, self.controller.session.nodes, strict=False))
        if key in nodes:
            self.open_menu(f"node:{nodes[key]}")
        elif key in PANEL_KEYS:
            self._open_panel(PANEL_KEYS[key])
        else:
            handle_key(self.controller, key)

    def _on_refresh(self, _: object) -> None:
        """Update the lecture note, the diagram, and the log."""
        controller, lang = self.controller, self.controller.lang
        self._update_lecture_rows()
        previous_animation = self.cluster_widget.number
        reply = controller.outcome.reply
        controller.outcome.reply = ""  # A reply is shown only once.
        self.animator.second_language = controller.lecture.second_language
        try:
            self._update_diagram(reply)
        except Exception as error:
            self.animator.show_message(controller.session, self.title, controller.handle_error(error))
        controller.captioned_steps = self.animator.captioned_steps
        if self.cluster_widget.number != previous_animation and not controller.is_ticking:
            wait_for_delivery()  # Let the page start the new animation before the other widgets update.
        self._log.value = render_log(lang, controller.outcome, hidden=controller.hidden)

    def _update_lecture_rows(self) -> None:
        """Show the note of the scene or of a test copy. The rows are created when they are first needed."""
        controller, lang = self.controller, self.controller.lang
        note = controller.lecture.note
        # The temporary branch on which a test or a solution plays is recognized by its name.
        if controller.branches.name == translate("exercise.trial_branch", lang):
            warning = translate("exercise.trial_warning", lang, button=translate("exercise.return", lang))
            note = {lang: controller.trial_note or warning}
        needs_rows = note or controller.lecture.scenes or controller.hidden or controller.large
        if self._lecture_rows.children or needs_rows:
            self._note.value = render_lecture_note(note)
            self._lecture_rows.children = (self._note, self._lecture_bar.widget)
            self._on_mode_change(None)

    def _update_diagram(self, reply: str) -> None:
        """Show the new steps, unless they are concealed. A non-empty `reply` replaces the caption."""
        controller = self.controller
        if controller.hidden:
            self.animator.show_question(controller.session, translate("lecture.placeholder", controller.lang))
        elif not controller.investigating:
            with self.cluster_widget.hold_sync():
                if controller.clock_running:
                    self.animator.show_present(controller.session, self.title)
                else:
                    self.animator.show(controller.session, self.title, controller.lecture.scene_starts)
                self.animator.show_reply(reply)
                self._update_scores()

    def _update_scores(self) -> None:
        """Show the scores of the chosen resource, unless they would reveal a hidden result."""
        controller, resource = self.controller, self.controller.scored
        if not resource:
            self.cluster_widget.scores = None
        elif not controller.has_hidden_steps:
            from hasim.views.diagram.score_overlay import build_score_overlay  # not needed for the first view

            self.cluster_widget.scores = build_score_overlay(controller.session.world, resource, controller.lang)

    def _on_tick(self, _: object) -> None:
        if not (self.controller.hidden or self.controller.investigating):
            self.animator.show_present(self.controller.session, self.title)

    def _on_progress(self, _: object) -> None:
        if not (self.controller.hidden or self.controller.investigating or self.controller.clock_running):
            try:
                self.animator.show_first_frame(self.controller.session, self.title)
            except Exception as error:  # Let the step continue. The refresh that follows it displays the error.
                report_error(error)

    def _on_branches_replaced(self, change: dict[str, Any]) -> None:
        """Show only the last step of the new session, and discard the panels if it may have other nodes."""
        controller = self.controller
        self.animator.show_as_opened()
        self.cluster_widget.opened_count += 1
        controller.scored = ""
        if has_same_start(change["old"].current.replay.header, controller.session.replay.header):
            return
        self.panels.reset()

    def _on_mode_change(self, _: object) -> None:
        """Give the Board a CSS class for each mode that is on."""
        controller = self.controller
        self._listener.large = controller.large
        modes = {
            "large": controller.large,
            "investigating": controller.investigating,
            "terminal-open": controller.terminal_open,
            "what-if-open": controller.what_if_open,
            "project": controller.is_project,
            "nothing-to-plot": self.has_nothing_to_plot,
            "scripted": bool(controller.lecture.scenes),
            "bilingual": controller.lecture.bilingual,
            "on-script": bool(controller.lecture.scene_starts),
        }
        for name, is_on in modes.items():
            set_class(self.widget, f"hasim-{name}", is_on)
