"""The buttons for time, nodes and resources."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from html import escape

import ipywidgets as widgets

from hasim.i18n import translate
from hasim.lab.model.controller import BoardController
from hasim.lab.model.kill_and_move_targets import list_killable, list_movable
from hasim.lab.widgets.base import ClickHandler, create_button, update_traits


@dataclass(frozen=True, slots=True)
class NodeButtonState:
    """The state that a node's buttons depend on. `member` is whether the cluster runs on any node."""

    powered: bool
    state: str
    member: bool
    killable: Sequence[str] = ()


@dataclass(slots=True)
class NodeButtons:
    """The buttons of one machine."""

    name: str
    lang: str
    kill: Callable[[str], None]
    power: Callable[[bool], None]
    standby: Callable[[bool], None]
    widget: widgets.HBox = field(init=False)

    def __post_init__(self) -> None:
        self._powered = self._in_standby = False
        label = widgets.HTML(f"<b>{self.name}</b>", layout=widgets.Layout(width="5em", margin="2px"))
        self._kill_target = widgets.Dropdown(options=[], layout=widgets.Layout(width="9em", margin="2px"))
        self._kill_target.observe(lambda _: self._update_kill_button(), "value")
        self._kill = create_button("", lambda: self.kill(self._kill_target.value), style="danger", icon="bolt")
        self._power = create_button("", lambda: self.power(not self._powered), style="warning", icon="power-off")
        self._standby = create_button("", lambda: self.standby(not self._in_standby), icon="pause")
        for button, kind in ((self._kill, "kill"), (self._power, "power"), (self._standby, "standby")):
            button.add_class(f"hasim-{kind}-{self.name}")
        self.widget = widgets.HBox([label, self._kill_target, self._kill, self._power, self._standby])

    _powered: bool = field(init=False)
    _in_standby: bool = field(init=False)
    _kill_target: widgets.Dropdown = field(init=False)
    _kill: widgets.Button = field(init=False)
    _power: widgets.Button = field(init=False)
    _standby: widgets.Button = field(init=False)

    def refresh(self, state: NodeButtonState) -> None:
        """Update the buttons to the state of the machine."""
        self._powered, self._in_standby = state.powered, state.state == "standby"
        if tuple(self._kill_target.options) != tuple(state.killable):
            chosen = self._kill_target.value
            self._kill_target.options = tuple(state.killable)
            self._kill_target.value = chosen if chosen in state.killable else next(iter(state.killable), None)
        self._kill_target.layout.display = None if len(state.killable) > 1 else "none"
        self._update_kill_button()
        update_traits(
            self._power, description=translate("board.power_off" if state.powered else "board.power_on", self.lang)
        )
        update_traits(
            self._standby,
            description=translate("board.online" if self._in_standby else "board.standby", self.lang),
            icon="play" if self._in_standby else "pause",
            disabled=not state.member,
        )

    def _update_kill_button(self) -> None:
        resource = self._kill_target.value
        if resource:
            text = translate("board.kill", self.lang, resource=resource)
            tip = translate("board.kill.tip", self.lang, resource=resource, node=self.name)
        else:
            text, tip = translate("board.kill.nothing", self.lang), translate("board.kill.nothing.tip", self.lang)
        update_traits(self._kill, description=text, tooltip=tip, disabled=not resource)


@dataclass(slots=True)
class ResourceButtons:
    """Buttons that act on a selected resource, and the node to move it to."""

    lang: str
    nodes: Sequence[str]
    verbs: Mapping[str, Callable[[str, str], None]]
    widget: widgets.HBox = field(init=False)
    _resource: widgets.Dropdown = field(init=False)
    _node: widgets.Dropdown = field(init=False)
    _buttons: list[widgets.Button] = field(init=False)

    def __post_init__(self) -> None:
        label = widgets.HTML(translate("board.resource", self.lang), layout=widgets.Layout(width="5em", margin="2px"))
        self._resource = widgets.Dropdown(options=[], layout=widgets.Layout(width="9em", margin="2px"))
        self._node = widgets.Dropdown(options=list(self.nodes), layout=widgets.Layout(width="7em", margin="2px"))
        self._buttons = [self._create_button(key, act) for key, act in self.verbs.items()]
        to = widgets.HTML(translate("board.to", self.lang), layout=widgets.Layout(margin="2px"))
        self.widget = widgets.HBox([label, self._resource, self._buttons[0], *self._buttons[1:], to, self._node])

    def _create_button(self, key: str, action: Callable[[str, str], None]) -> widgets.Button:
        button = create_button(
            translate(f"board.{key}", self.lang), lambda: action(self._resource.value, self._node.value)
        )
        button.add_class(f"hasim-{key}")
        return button

    def refresh(self, resources: Sequence[str]) -> None:
        """Offer these resources, keeping the selection if it still exists."""
        if tuple(self._resource.options) != tuple(resources):
            chosen = self._resource.value
            self._resource.options = tuple(resources)
            self._resource.value = chosen if chosen in resources else next(iter(resources), None)
        for button in self._buttons:
            update_traits(button, disabled=not resources)


def _create_button_row(
    keys: Mapping[str, tuple[str, ClickHandler]], lang: str
) -> tuple[widgets.HBox, dict[str, widgets.Button]]:
    """Create a row from {message key: (icon, callback)} and return it with its buttons by key."""
    buttons = {
        key: create_button(translate(f"board.{key}", lang), on_click, icon=icon)
        for key, (icon, on_click) in keys.items()
    }
    for key, button in buttons.items():
        button.add_class(f"hasim-{key}")
    return widgets.HBox(list(buttons.values())), buttons


class ClusterControls:
    """All buttons above the panels: time and undo, a row for each machine, a row for the resources."""

    def __init__(self, controller: BoardController) -> None:
        self._controller, lang = controller, controller.lang
        text = translate("board.auto", lang)
        self._auto = widgets.Checkbox(
            value=controller.auto, description=text, indent=False, layout=widgets.Layout(width="auto")
        )
        self._auto.observe(lambda event: setattr(controller, "auto", event["new"]), "value")
        steps: dict[str, tuple[str, ClickHandler]] = {
            "next": ("step-forward", controller.step),
            "settle": ("fast-forward", controller.settle),
            "undo": ("undo", controller.undo),
            "redo": ("repeat", controller.redo),
            "reset": ("fast-backward", lambda: self._show_confirmation(True)),
        }
        tools, self._tools = _create_button_row(steps, lang)
        sure: dict[str, tuple[str, ClickHandler]] = {
            "reset.yes": ("fast-backward", self._reset),
            "reset.no": ("", lambda: self._show_confirmation(False)),
        }
        buttons, self._answers = _create_button_row(sure, lang)
        self._question = widgets.HTML()
        self._confirmation = widgets.HBox([self._question, buttons], layout=widgets.Layout(display="none"))
        self._rows = {name: self._create_node_buttons(name) for name in controller.session.nodes}
        verbs: dict[str, Callable[[str, str], None]] = {
            "cleanup": lambda resource, _: controller.call_from_widget(controller.cleanup, resource),
            "unmove": lambda resource, _: controller.call_from_widget(controller.unmove, resource),
            "move": lambda resource, node: controller.call_from_widget(controller.move, resource, node),
            "force": lambda resource, node: controller.call_from_widget(controller.move, resource, node, True),
        }
        self._resources = ResourceButtons(lang, controller.session.nodes, verbs)
        rows = [row.widget for row in self._rows.values()]
        self.widget = widgets.VBox(
            [widgets.HBox([tools, self._auto]), self._confirmation, *rows, self._resources.widget]
        )

    def _create_node_buttons(self, name: str) -> NodeButtons:
        controller = self._controller
        return NodeButtons(
            name,
            controller.lang,
            lambda resource: controller.call_from_widget(controller.kill, resource, name),
            lambda on: controller.power(name, on),
            lambda on: controller.call_from_widget(controller.standby if on else controller.online, name),
        )

    def _show_confirmation(self, asking: bool) -> None:
        """Show or hide the confirmation of a reset."""
        count = len(self._controller.session.history)
        update_traits(self._question, value=escape(translate("board.reset.sure", self._controller.lang, count=count)))
        update_traits(self._confirmation.layout, display=None if asking and count else "none")

    def _reset(self) -> None:
        self._show_confirmation(False)
        self._controller.reset()

    def refresh(self, *, hidden: bool = False) -> None:
        """Update the buttons; with `hidden`, those that would reveal the outcome of a step stay as they are."""
        session = self._controller.session
        update_traits(self._auto, value=self._controller.auto)
        update_traits(self._tools["undo"], disabled=not session.can_undo)
        update_traits(self._tools["reset"], disabled=not session.can_undo)
        update_traits(self._tools["redo"], disabled=not session.can_redo)
        if hidden:
            return
        views = {name: session.view(name) for name in session.nodes}
        cluster_view = next((view for view in views.values() if view is not None), None)
        for name, row in self._rows.items():
            state = cluster_view.nodes.get(name, "offline") if cluster_view else "stopped"
            powered = session.world.machines[name].power != "off"
            row.refresh(NodeButtonState(powered, state, cluster_view is not None, tuple(list_killable(session, name))))
        self._resources.refresh(list_movable(session) if cluster_view else ())
