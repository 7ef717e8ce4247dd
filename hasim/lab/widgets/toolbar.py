"""The toolbar above the diagram. Its buttons keep their positions when the cluster changes."""

from __future__ import annotations

import ipywidgets as widgets

from hasim.cib import INFINITY
from hasim.i18n import translate
from hasim.lab.model.context_menu import find_top_level_id
from hasim.lab.model.controller import BoardController
from hasim.lab.model.resource_choices import choose_resource, find_kill_node, list_movable
from hasim.lab.widgets.base import ObservingView, create_button, update_traits
from hasim.session import SessionError
from hasim.session.verbs import read_resources
from hasim.views.scheduler_input import find_scheduler_input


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
        active_nodes = {node for nodes in (session.running().get(self._selected, ()),) for node in nodes}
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
