"""The bars above the diagram: the toolbar, the lecture controls and the autosave messages."""

from __future__ import annotations

from html import escape

import ipywidgets as widgets

from hasim.cib import INFINITY
from hasim.i18n import translate
from hasim.lab.model.autosave import Autosave
from hasim.lab.model.context_menu import find_top_level_id
from hasim.lab.model.controller import BoardController
from hasim.lab.model.kill_and_move_targets import choose_resource, find_kill_node, list_movable
from hasim.lab.widgets.base import ObservingView, create_button, update_traits
from hasim.session import SessionError
from hasim.session.verbs import read_resources
from hasim.views.palette import LIGHT
from hasim.views.session_protocol import find_scheduler_input


class Toolbar(ObservingView):
    """Buttons that kill, clean up or move the selected resource, and that undo the last step."""

    def __init__(self, controller: BoardController, search_button: widgets.Button) -> None:
        super().__init__(controller)
        lang = controller.lang
        layout = widgets.Layout(width="auto", margin="2px")
        self._resource = widgets.Dropdown(options=[], layout=widgets.Layout(width="8em", margin="2px"))
        self._resource.observe(lambda _: self._update_buttons(), "value")
        self._node = widgets.Dropdown(options=list(controller.session.nodes), layout=layout)
        self._kill = create_button(translate("live.kill", lang), self._on_kill, style="danger", icon="bolt")
        self._cleanup = create_button(
            translate("live.cleanup", lang),
            lambda: controller.call_from_widget(controller.cleanup, self._selected),
            icon="eraser",
        )
        self._move = create_button(translate("live.move", lang), self._on_move, icon="arrow-right")
        self._undo = create_button(translate("board.undo", lang), controller.undo, icon="undo")
        self._more = widgets.ToggleButton(description=translate("live.more", lang), icon="ellipsis-h", layout=layout)
        self._more.observe(lambda event: setattr(controller, "expanded", event["new"]), "value")
        self._observe(controller, "expanded", self.refresh)
        for control, key in (
            (self._resource, "resource"), (self._kill, "kill"), (self._cleanup, "cleanup"), (self._move, "move"),
            (self._node, "target"), (self._undo, "undo"), (self._more, "more"),
        ):  # fmt: skip
            control.add_class(f"hasim-act-{key}")
        move = widgets.HBox([self._move, self._node])
        self._verbs = widgets.HBox([self._resource, self._kill, self._cleanup, move])
        self.widget = widgets.HBox([self._undo, self._verbs, self._more, search_button])
        self.widget.add_class("hasim-toolbar")

    @property
    def _selected(self) -> str:
        return str(self._resource.value or "")

    def _on_kill(self) -> None:
        self._controller.call_from_widget(
            self._controller.kill, self._selected, find_kill_node(self._controller.session, self._selected)
        )

    def _on_move(self) -> None:
        cib = self._controller.session.cib()
        resource = find_top_level_id(cib, self._selected) if cib is not None else self._selected
        node = str(self._node.value)
        self._controller.call_from_widget(self._controller.move, resource, node, self._needs_force(resource, node))

    def _needs_force(self, name: str, node: str) -> bool:
        """Return whether stickiness would defeat a plain move, and a forced one (which leaves a ban) would succeed."""
        trial = self._controller.session.fork()
        resource = read_resources(trial.world).get(name)
        if resource is None or sum(leaf.stickiness for leaf in resource.leaves()) < INFINITY:
            return False
        if any(active.name == node for active in resource.active_on):
            return False
        try:
            trial.move(name, node, force=True, settle=False, tools=self._controller.tools)
        except SessionError:
            return False
        scheduled = find_scheduler_input(trial)
        moved = scheduled.decision.cluster.resource(name) if scheduled else None
        return moved is not None and any(assigned.name == node for assigned in moved.assigned_nodes)

    def _update_buttons(self) -> None:
        """Adapt the buttons to the selected resource, unless that would reveal a hidden result."""
        if self._controller.hidden:
            return
        session = self._controller.session
        update_traits(self._kill, disabled=find_kill_node(session, self._selected) is None)
        active_nodes = session.running().get(self._selected, ())
        target = next((node for node in session.nodes if node not in active_nodes), session.nodes[0])
        update_traits(self._node, value=target)

    def dispose(self) -> None:
        """Close all widgets except the search button, which the next toolbar reuses."""
        self.widget.children = self.widget.children[:-1]
        super().dispose()

    def refresh(self) -> None:
        """Update the buttons, except those that would reveal a hidden result."""
        session = self._controller.session
        update_traits(self._undo, disabled=not session.can_undo)
        update_traits(self._more, value=self._controller.expanded)
        if self._controller.hidden:
            return
        resources = list_movable(session)
        if tuple(self._resource.options) != resources:
            chosen = choose_resource(session, self._selected)
            self._resource.options = resources
            self._resource.value = chosen
        update_traits(self._verbs.layout, display=None if resources else "none")
        self._update_buttons()


NOTE_STYLE = (
    f"background:{LIGHT.accent_surface};color:{LIGHT.text};border-left:4px solid {LIGHT.accent};"
    f"margin:4px 0;padding:4px 10px;font-size:14px"
)


class AutosaveBar(ObservingView):
    """The messages and buttons; hidden while there is nothing to report."""

    def __init__(self, controller: BoardController, autosave: Autosave) -> None:
        super().__init__(controller)
        lang = controller.lang
        self._autosave, self._lang = autosave, lang
        self._text = widgets.HTML()
        resume = create_button(translate("keep.resume", lang), self._resume, style="primary", icon="play")
        afresh = create_button(translate("keep.afresh", lang), self._decline, icon="file-o")
        resume.add_class("hasim-resume")
        afresh.add_class("hasim-afresh")
        self._buttons = widgets.HBox([resume, afresh])
        self.widget = widgets.VBox([self._text, self._buttons])
        self.widget.add_class("hasim-autosave")
        self.refresh()

    def refresh(self) -> None:
        """Update the messages and buttons."""
        lines = list(self._autosave.messages)
        resumable = self._autosave.resumable
        if resumable is not None:
            key = "keep.offer.other" if self._autosave.has_other_start else "keep.offer"
            lines.append(
                translate(key, self._lang, count=resumable.input_count) + " " + translate("keep.offer.hint", self._lang)
            )
        if self._autosave.error:
            lines.append(translate("keep.stopped", self._lang, reason=self._autosave.error))
        self._show(lines, resumable is not None)

    def _show(self, lines: list[str], buttons: bool) -> None:
        text = "<br>".join(map(escape, lines))
        update_traits(
            self._text,
            value=f'<div role="status" lang="{self._lang}" style="{NOTE_STYLE}">{text}</div>' if text else "",
        )
        update_traits(self._buttons.layout, display=None if buttons else "none")
        update_traits(self.widget.layout, display=None if text else "none")

    def _resume(self) -> None:
        def progress(done: int, of: int) -> None:
            if done % 10 == 0 or done == of:
                self._show([translate("keep.resuming", self._lang, done=done, all=of)], False)

        self._autosave.resume(progress)
        self.refresh()

    def _decline(self) -> None:
        self._autosave.decline_resume()
        self.refresh()


class LectureBar(ObservingView):
    """Back, the position, and one forward button: next scene, reveal the result, or return to the script."""

    def __init__(self, controller: BoardController) -> None:
        super().__init__(controller)
        lang, lecture = controller.lang, controller.lecture
        self._back = create_button(translate("teach.back", lang), lecture.previous_scene, icon="chevron-left")
        self._next = create_button(
            translate("teach.next", lang), lecture.advance, style="primary", icon="chevron-right"
        )
        self._reveal = create_button(translate("teach.reveal", lang), lecture.advance, style="success", icon="eye")
        self._resume = create_button(translate("teach.resume", lang), lecture.advance, style="warning", icon="reply")
        self._both = create_button(translate("teach.both", lang), lecture.toggle_bilingual, icon="language")
        self._text = create_button(translate("teach.text", lang), self._leave_large_mode, icon="times")
        parts = {
            "back": self._back, "next": self._next, "reveal": self._reveal, "resume": self._resume,
            "both": self._both, "text": self._text,
        }  # fmt: skip
        for key, button in parts.items():
            button.add_class(f"hasim-script-{key}")
        self._position = widgets.HTML()
        self._position.add_class("hasim-script-where")
        navigation = [self._back, self._next, self._reveal, self._resume, self._position]
        self.widget = widgets.HBox([*navigation, self._both, self._text])
        self.widget.add_class("hasim-script")

    def _leave_large_mode(self) -> None:
        self._controller.large = False

    def refresh(self) -> None:
        """Update the position, and show the buttons that apply."""
        lecture, controller = self._controller.lecture, self._controller
        position, last = lecture.position, len(lecture.scenes)
        off_script = lecture.is_off_script and not controller.hidden
        shown = {
            self._back: last,
            self._next: last and not controller.hidden and not off_script,
            self._reveal: controller.hidden,
            self._resume: off_script,
            self._position: last,
            self._both: last and controller.large,
            self._text: controller.large,
            self.widget: last or controller.hidden or controller.large,
        }
        for control, visible in shown.items():
            update_traits(control.layout, display=None if visible else "none")
        update_traits(self._back, disabled=not position and not off_script)
        update_traits(self._next, disabled=position == last)
        where = translate("teach.where", controller.lang, position=position, last=last)
        warning = f"<b>{escape(translate('teach.astray', controller.lang))}</b> " if off_script else ""
        update_traits(self._position, value=warning + escape(where))
