"""The bars above the diagram: the toolbar, the lecture controls and the autosave messages."""

from functools import cached_property
from html import escape
from typing import Final

import ipywidgets as widgets

from hasim.i18n import join_sentences, translate
from hasim.lab.model.autosave import Autosave
from hasim.lab.model.controller import BoardController
from hasim.lab.model.kill_and_move_targets import (
    choose_move_target,
    choose_resource,
    find_active_nodes,
    find_forcible_target,
    find_kill_node,
    find_top_level_id,
    list_movable,
)
from hasim.lab.widgets.base import (
    ClickHandler,
    ObservingView,
    add_classes,
    create_button,
    set_class,
    set_disabled,
    set_options,
)
from hasim.views.palette import THEME

_MOVE_WIDTH_EM: Final = 8.7
"""The width of the Move button for a node name of up to `_SHORT_NAME_LENGTH` characters, and for a forced move."""
_SHORT_NAME_LENGTH: Final = 5
_CHARACTER_WIDTH_EM: Final = 0.55
_MAX_SHORT_NAMES_LENGTH: Final = 15
"""The characters of the longest resource and node names together, beyond which other buttons lose some width."""


class Toolbar(ObservingView):
    """A toolbar for killing, cleaning up or moving the selected resource, with undo, terminal and menu buttons."""

    def __init__(self, controller: BoardController, toggle_terminal: ClickHandler, clean_up: ClickHandler) -> None:
        super().__init__(controller)
        self._is_refreshing = False
        self._target = controller.session.nodes[0]
        self._is_forced = False
        # Each layout and style is a model that the page must load, so the controls share them.
        self._layout = widgets.Layout()
        self._style = widgets.ButtonStyle()
        self._resource = self._create_dropdown("resource")
        self._resource.observe(self._on_resource_chosen, "value")
        self._kill = self._create_button("toolbar.kill", self._on_kill, button_style="danger", icon="bolt")
        self._cleanup = self._create_button("toolbar.cleanup", clean_up)
        self._move = self._create_button("toolbar.move", self._on_move)
        self._move.layout = widgets.Layout()
        self._what_if = self._create_button("panel.what_if", controller.toggle_what_if)
        self._undo = self._create_button("board.undo", controller.undo, icon="undo")
        self._terminal = self._create_button("panel.terminal", toggle_terminal, icon="terminal")
        # The page handles this button, because it opens and closes the menu.
        self._more = self._create_button("toolbar.more", lambda: None, icon="ellipsis-h")
        self.widget = widgets.HBox(layout=self._layout).add_class("hasim-toolbar")
        for trait in ("investigating", "selected", "clock_running", "predicting", "graded"):
            self._observe(controller, trait, self.refresh)

    def _create_button(self, key: str, on_click: ClickHandler, **traits: str) -> widgets.Button:
        text = translate(key, self._controller.lang, node=self._target)
        button = widgets.Button(description=text, tooltip=text, layout=self._layout, style=self._style, **traits)
        button.on_click(lambda _: on_click())
        return button.add_class(f"hasim-action-{key.partition('.')[2]}")

    def _create_dropdown(self, name: str) -> widgets.Dropdown:
        dropdown = widgets.Dropdown(
            description=translate(f"toolbar.{name}", self._controller.lang), layout=self._layout
        )
        return dropdown.add_class("hasim-unlabeled").add_class(f"hasim-action-{name}")

    @cached_property
    def _pause(self) -> widgets.Button:
        return self._create_button("toolbar.pause", self._controller.toggle_clock, icon="pause")

    @cached_property
    def _node(self) -> widgets.Dropdown:
        return self._create_dropdown("node")

    @cached_property
    def _investigation_controls(self) -> tuple[widgets.Widget, ...]:
        """The controls that look the same in every state of the cluster."""
        controller = self._controller
        actions: dict[str, ClickHandler] = {
            "board.power_on": lambda: controller.call_from_widget(controller.power, self._node.value, True),
            "board.power_off": lambda: controller.call_from_widget(controller.power, self._node.value, False),
            "toolbar.wait": lambda: controller.wait(60),
        }
        return (self._node, *(self._create_button(key, action) for key, action in actions.items()))

    @property
    def _selected(self) -> str:
        return self._controller.selected

    def _on_resource_chosen(self, change: dict[str, str]) -> None:
        if not self._is_refreshing:
            self._controller.select(change["new"] or "")

    def _on_kill(self) -> None:
        self._controller.call_from_widget(
            self._controller.kill, self._selected, find_kill_node(self._controller.session, self._selected)
        )

    def _on_move(self) -> None:
        resource = find_top_level_id(self._controller.session, self._selected)
        self._controller.call_from_widget(self._controller.move, resource, self._target, self._is_forced)

    def refresh(self) -> None:
        """Update the controls, except those that would reveal a hidden result."""
        controller, lang = self._controller, self._controller.lang
        # An obstacle is the reason why a control is disabled, or "" if it is enabled.
        undo_obstacle = "" if controller.session.replay.can_undo else translate("disabled.undo", lang)
        set_disabled(self._undo, undo_obstacle, tip=translate("board.undo", lang))
        set_disabled(self._what_if, controller.what_if_obstacle, tip=translate("toolbar.what_if.tip", lang))
        time_buttons = (self._pause, self._undo) if controller.clock_running else (self._undo,)
        if controller.investigating:
            set_options(self._node, tuple(controller.session.world.machines))
            self.widget.children = (*self._investigation_controls, *time_buttons, self._terminal)
            return
        self.widget.children = (
            self._resource,
            self._kill,
            self._cleanup,
            self._move,
            self._what_if,
            *time_buttons,
            self._terminal,
            self._more,
        )
        if controller.hidden or self._is_refreshing:
            return
        self._is_refreshing = True
        try:
            self._update_resources()
        finally:
            self._is_refreshing = False
        selection_obstacle = "" if self._selected else translate("disabled.resource", lang)
        for control in (self._resource, self._cleanup):
            set_disabled(control, selection_obstacle)
        self._update_move(selection_obstacle)
        is_killable = find_kill_node(controller.session, self._selected) is not None
        kill_obstacle = "" if is_killable else translate("disabled.kill", lang, resource=self._selected)
        set_disabled(self._kill, selection_obstacle or kill_obstacle)

    def _update_resources(self) -> None:
        controller, session = self._controller, self._controller.session
        resources = list_movable(session)
        if tuple(self._resource.options) != resources or self._selected not in resources:
            controller.selected = choose_resource(session, self._selected) or ""
        set_options(self._resource, resources)
        self._resource.value = self._selected or None
        self._fit_names(resources)

    def _fit_names(self, resources: tuple[str, ...]) -> None:
        """Make room for the longest names, so that the buttons keep their places whichever names they show."""
        node_length = max(map(len, self._controller.session.nodes))
        resource_length = max(map(len, resources), default=0)
        width_em = _MOVE_WIDTH_EM + _CHARACTER_WIDTH_EM * max(0, node_length - _SHORT_NAME_LENGTH)
        self._move.layout.min_width = f"calc({width_em:.2f} * var(--jp-widgets-font-size))"
        set_class(self.widget, "hasim-long-names", node_length + resource_length > _MAX_SHORT_NAMES_LENGTH)

    def _update_move(self, selection_obstacle: str) -> None:
        """Make the Move button offer a move, or a forced move if the last one has had no effect.

        `selection_obstacle` is the reason to disable the button because no resource is selected, or "".
        """
        session, lang = self._controller.session, self._controller.lang
        moved = find_top_level_id(session, self._selected)
        forced_target = find_forcible_target(session, moved)
        self._is_forced = forced_target is not None
        self._target = forced_target or choose_move_target(session, moved)
        key = "toolbar.force" if forced_target else "toolbar.move"
        self._move.description = translate(key, lang, node=self._target)
        self._move.button_style = "warning" if forced_target else ""
        is_everywhere = not forced_target and self._target in find_active_nodes(session, moved)
        target_obstacle = translate("disabled.move", lang, resource=moved) if is_everywhere else ""
        tip_key = "toolbar.force.tip" if forced_target else "toolbar.move.tip"
        set_disabled(self._move, selection_obstacle or target_obstacle, tip=translate(tip_key, lang, node=self._target))


NOTE_STYLE = (
    f"background:{THEME.accent_surface};color:{THEME.text};border-left:4px solid {THEME.accent};"
    f"margin:4px 0;padding:4px 10px;font-size:14px"
)


class AutosaveBar(ObservingView):
    """One line with the autosave notice and its buttons, which is hidden while there is nothing to report."""

    def __init__(self, controller: BoardController, autosave: Autosave) -> None:
        super().__init__(controller)
        lang = controller.lang
        self._autosave = autosave
        self._lang = lang
        self._text = widgets.HTML()
        resume = create_button(translate("save.resume", lang), self._resume, style="primary")
        start_over = create_button(translate("save.start_new", lang), self._decline)
        start_over.tooltip = translate("save.offer.hint", lang)
        resume.add_class("hasim-resume")
        start_over.add_class("hasim-start-over")
        self._buttons = widgets.HBox([resume, start_over])
        self.widget = widgets.HBox([self._text, self._buttons])
        self.widget.add_class("hasim-autosave")
        self.refresh()

    def refresh(self) -> None:
        """Update the notice and the buttons."""
        autosave, lang = self._autosave, self._lang
        sentences = [] if autosave.is_quiet else [autosave.message]
        if autosave.resumable is not None:
            key = "save.offer.other" if autosave.has_other_start else "save.offer"
            sentences.append(translate(key, lang, count=autosave.resumable.input_count))
        if autosave.error:
            sentences.append(translate("save.stopped", lang, reason=autosave.error))
        if autosave.is_only_in_file:
            sentences.append(translate("save.only_in_file", lang))
        self._show(join_sentences(sentences, lang), autosave.resumable is not None)

    def _show(self, notice: str, has_buttons: bool) -> None:
        text = escape(notice)
        self._text.value = f'<div role="status" lang="{self._lang}" tabindex="0">{text}</div>' if text else ""
        self._buttons.layout.display = None if has_buttons else "none"
        self.widget.layout.display = None if text else "none"
        set_class(self.widget, "hasim-offer", has_buttons)

    def _resume(self) -> None:
        def progress(done: int, total: int) -> None:
            if done % 10 == 0 or done == total:
                self._show(translate("save.resuming", self._lang, done=done, all=total), False)

        self._autosave.resume(progress)
        self.refresh()

    def _decline(self) -> None:
        self._autosave.decline_resume()
        self.refresh()


class LectureBar(ObservingView):
    """The lecture controls. The forward button shows the next scene, reveals the result, or returns to the script."""

    def __init__(self, controller: BoardController) -> None:
        super().__init__(controller)
        lang, lecture = controller.lang, controller.lecture
        self._back = create_button(translate("lecture.back", lang), lecture.previous_scene, icon="chevron-left")
        self._next = create_button(
            translate("lecture.next", lang), lecture.advance, style="primary", icon="chevron-right"
        )
        self._reveal = create_button(translate("lecture.reveal", lang), lecture.advance, style="success", icon="eye")
        self._resume = create_button(translate("lecture.resume", lang), lecture.advance, style="warning", icon="reply")
        self._bilingual = create_button(translate("lecture.bilingual", lang), lecture.toggle_bilingual, icon="language")
        self._exit = create_button(translate("lecture.exit_projector", lang), self._leave_large_mode, icon="times")
        buttons = {
            "back": self._back,
            "next": self._next,
            "reveal": self._reveal,
            "resume": self._resume,
            "both": self._bilingual,
            "text": self._exit,
        }
        add_classes("hasim-lecture", buttons)
        for button in (self._bilingual, self._exit):  # They show only their icons.
            button.tooltip = button.description
        self._position = widgets.HTML()
        self._position.add_class("hasim-lecture-position")
        navigation = [self._back, self._next, self._reveal, self._resume, self._position]
        self.widget = widgets.HBox([*navigation, self._bilingual, self._exit])
        self.widget.add_class("hasim-lecture")
        self.refresh()

    def _leave_large_mode(self) -> None:
        self._controller.large = False

    def refresh(self) -> None:
        """Update the position, and show the buttons that apply."""
        lecture, controller = self._controller.lecture, self._controller
        position = lecture.position
        last = len(lecture.scenes)
        off_script = lecture.is_off_script and not controller.hidden
        has_script = last > 0
        shown = {
            self._back: has_script,
            self._next: has_script and not controller.hidden and not off_script,
            self._reveal: controller.hidden,
            self._resume: off_script,
            self._position: has_script,
            self._bilingual: has_script and controller.large,
            self._exit: controller.large,
            self.widget: has_script or controller.hidden or controller.large,
        }
        for control, visible in shown.items():
            control.layout.display = None if visible else "none"
        back_obstacle = "" if position or off_script else translate("disabled.first_scene", controller.lang)
        set_disabled(self._back, back_obstacle, tip=self._back.description)
        set_disabled(self._next, translate("disabled.last_scene", controller.lang) if position == last else "")
        where = translate("lecture.position", controller.lang, position=position, last=last)
        self._position.value = escape(where)
