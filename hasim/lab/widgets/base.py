"""The Board's buttons. The widgets are created once; a refresh sends only what has changed to the browser."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from html import escape
from types import MappingProxyType
from typing import Any, Protocol

import ipywidgets as widgets

from hasim.i18n import translate
from hasim.lab.model.controller import BoardController
from hasim.lab.model.resource_choices import list_killable, list_movable
from hasim.session import Session
from hasim.views.palette import LIGHT

ClickHandler = Callable[[], None]

COMPACT_LAYOUT = {"width": "auto", "margin": "2px"}


def create_button(text: str, press: ClickHandler, *, style: str = "", tip: str = "", icon: str = "") -> widgets.Button:
    """A button that calls `press` when it is clicked."""
    made = widgets.Button(
        description=text, button_style=style, tooltip=tip, icon=icon, layout=widgets.Layout(**COMPACT_LAYOUT)
    )
    made.on_click(lambda _: press())
    return made


def dispose(widget: widgets.Widget) -> None:
    """Close a widget and all its children, in the kernel and in the page."""
    for child in getattr(widget, "children", ()):
        dispose(child)
    widget.close()


def update_traits(widget: widgets.Widget, **traits: object) -> None:
    """Set only the traits whose values differ, because each change is a message to the browser."""
    for name, value in traits.items():
        if getattr(widget, name) != value:
            setattr(widget, name, value)


@dataclass(frozen=True, slots=True)
class NodeButtonState:
    """What determines the buttons of a node.

    `state` is the node's state in the cluster, `member` whether any node has a view of the cluster (if not, standby is
    impossible), `list_killable` the resources that can be killed on the node.
    """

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
        for made, kind in ((self._kill, "kill"), (self._power, "power"), (self._standby, "standby")):
            made.add_class(f"hasim-{kind}-{self.name}")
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
        victim = self._kill_target.value
        if victim:
            text = translate("board.kill", self.lang, resource=victim)
            tip = translate("board.kill.tip", self.lang, resource=victim, node=self.name)
        else:
            text, tip = translate("board.kill.nothing", self.lang), translate("board.kill.nothing.tip", self.lang)
        update_traits(self._kill, description=text, tooltip=tip, disabled=not victim)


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

    def _create_button(self, key: str, act: Callable[[str, str], None]) -> widgets.Button:
        made = create_button(translate(f"board.{key}", self.lang), lambda: act(self._resource.value, self._node.value))
        made.add_class(f"hasim-{key}")
        return made

    def refresh(self, resources: Sequence[str]) -> None:
        """Offer these resources, keeping the selection if it still exists."""
        if tuple(self._resource.options) != tuple(resources):
            chosen = self._resource.value
            self._resource.options = tuple(resources)
            self._resource.value = chosen if chosen in resources else next(iter(resources), None)
        for made in self._buttons:
            update_traits(made, disabled=not resources)


def _create_button_row(
    keys: Mapping[str, tuple[str, ClickHandler]], lang: str
) -> tuple[widgets.HBox, dict[str, widgets.Button]]:
    """A row of buttons, and the buttons by key, from {message key after "board.": (icon, callback)}."""
    made = {
        key: create_button(translate(f"board.{key}", lang), press, icon=icon) for key, (icon, press) in keys.items()
    }
    for key, each in made.items():
        each.add_class(f"hasim-{key}")
    return widgets.HBox(list(made.values())), made


class ClusterControls:
    """All buttons above the panels: time and undo, a row for each machine, a row for the resources."""

    def __init__(self, board: BoardController) -> None:
        self._board, lang = board, board.lang
        text = translate("board.auto", lang)
        self._auto = widgets.Checkbox(
            value=board.auto, description=text, indent=False, layout=widgets.Layout(width="auto")
        )
        self._auto.observe(lambda event: setattr(board, "auto", event["new"]), "value")
        steps: dict[str, tuple[str, ClickHandler]] = {
            "next": ("step-forward", board.step),
            "settle": ("fast-forward", board.settle),
            "undo": ("undo", board.undo),
            "redo": ("repeat", board.redo),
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
        self._rows = {name: self._create_node_buttons(name) for name in board.session.nodes}
        verbs: dict[str, Callable[[str, str], None]] = {
            "cleanup": lambda resource, _: board.call_from_widget(board.cleanup, resource),
            "unmove": lambda resource, _: board.call_from_widget(board.unmove, resource),
            "move": lambda resource, node: board.call_from_widget(board.move, resource, node),
            "force": lambda resource, node: board.call_from_widget(board.move, resource, node, True),
        }
        self._resources = ResourceButtons(lang, board.session.nodes, verbs)
        rows = [row.widget for row in self._rows.values()]
        self.widget = widgets.VBox(
            [widgets.HBox([tools, self._auto]), self._confirmation, *rows, self._resources.widget]
        )

    def _create_node_buttons(self, name: str) -> NodeButtons:
        board = self._board
        return NodeButtons(
            name,
            board.lang,
            lambda resource: board.call_from_widget(board.kill, resource, name),
            lambda on: board.power(name, on),
            lambda on: board.call_from_widget(board.standby if on else board.online, name),
        )

    def _show_confirmation(self, asking: bool) -> None:
        """Show or hide the confirmation of a reset."""
        count = len(self._board.session.history)
        update_traits(self._question, value=escape(translate("board.reset.sure", self._board.lang, count=count)))
        update_traits(self._confirmation.layout, display=None if asking and count else "none")

    def _reset(self) -> None:
        self._show_confirmation(False)
        self._board.reset()

    def refresh(self, *, hidden: bool = False) -> None:
        """Update the buttons; with `hidden`, those that would reveal the outcome of a step stay as they are."""
        session = self._board.session
        update_traits(self._auto, value=self._board.auto)
        update_traits(self._tools["undo"], disabled=not session.can_undo)
        update_traits(self._tools["reset"], disabled=not session.can_undo)
        update_traits(self._tools["redo"], disabled=not session.can_redo)
        if hidden:
            return
        views = {name: session.view(name) for name in session.nodes}
        told = next((view for view in views.values() if view is not None), None)
        for name, row in self._rows.items():
            state = told.nodes.get(name, "offline") if told else "stopped"
            powered = session.world.machines[name].power != "off"
            row.refresh(NodeButtonState(powered, state, told is not None, tuple(list_killable(session, name))))
        self._resources.refresh(list_movable(session) if told else ())


PANEL_STYLE = (
    f"background:{LIGHT.background};color:{LIGHT.text};padding:6px 8px;font-family:sans-serif;"
    f"font-size:14px;line-height:1.45"
)
ALERT_STYLE = (
    f"background:{LIGHT.error_surface};color:{LIGHT.text};border-left:4px solid {LIGHT.error};"
    f"margin:4px 0;padding:4px 10px"
)


SPOILER_FREE_PANELS = ("predict", "teach", "keys")
"""Panels that stay visible while the pictures are hidden, because they do not reveal the outcome."""


class DrawerPanel(Protocol):
    """What every panel provides."""

    widget: widgets.Widget

    def refresh(self) -> None:
        """Show the session as it is now."""


class SessionProvider(Protocol):
    """What a panel that only displays things needs of a Board."""

    @property
    def session(self) -> Session:
        """The Board's session, which can change."""


class PanelDrawer:
    """A row of buttons and, below them, the panel that is open."""

    def __init__(
        self,
        makers: Mapping[str, Callable[[], DrawerPanel]],
        lang: str,
        groups: Mapping[str, str] = MappingProxyType({}),
        uncover: Callable[[], None] = lambda: None,
    ) -> None:
        """`groups` maps the first panel of each group of buttons to the name of the group.

        `uncover` is called when a panel was opened, to bring the drawer into sight.
        """
        self._factories, self._lang, self._uncover = makers, lang, uncover
        self._panels: dict[str, DrawerPanel] = {}
        self.opened = ""
        self._buttons = {key: self._create_button(key) for key in makers}
        self._error = widgets.HTML(layout=widgets.Layout(display="none"))
        self._container = widgets.VBox([])
        self._hidden = False
        self.widget = widgets.VBox([widgets.HBox(self._group_buttons(groups)), self._error, self._container])
        self.widget.add_class("hasim-drawer")

    def _group_buttons(self, groups: Mapping[str, str]) -> list[widgets.HBox]:
        """The buttons in groups, each after the group's name."""
        rows: list[list[widgets.Widget]] = [[]]
        for key, each in self._buttons.items():
            if key in groups:
                rows.append([create_label(translate(f"drawer.{groups[key]}", self._lang))])
            rows[-1].append(each)
        boxes = [widgets.HBox(row) for row in rows if row]
        for box in boxes:
            box.add_class("hasim-group")
        return boxes

    def _create_button(self, key: str) -> widgets.ToggleButton:
        made = widgets.ToggleButton(
            description=translate(f"panel.{key}", self._lang), layout=widgets.Layout(**COMPACT_LAYOUT)
        )
        made.add_class(f"hasim-open-{key}")
        made.observe(lambda event: self._on_toggle(key, event["new"]), "value")
        return made

    def _on_toggle(self, key: str, down: bool) -> None:
        if down and self.opened != key:
            self.open(key)
        elif not down and self.opened == key:
            self.open("")

    def open(self, key: str) -> None:
        """Open a panel and close the one that is open; "" closes it."""
        self.opened = key
        for other, each in self._buttons.items():
            update_traits(each, value=other == key)
        if not key:
            self._container.children = ()
        self._update_visibility()
        self.refresh()
        if key:
            self._uncover()

    @property
    def keys(self) -> tuple[str, ...]:
        """The names of the panels, in the order of their buttons."""
        return tuple(self._factories)

    def set_hidden(self, hidden: bool) -> None:
        """Hide the open panel while the pictures are hidden, if it would reveal the outcome of a step."""
        self._hidden = hidden
        self._update_visibility()

    @property
    def _is_panel_visible(self) -> bool:
        return not self._hidden or self.opened in SPOILER_FREE_PANELS

    def _update_visibility(self) -> None:
        update_traits(self._container.layout, display=None if self._is_panel_visible else "none")

    def panel(self, key: str) -> Any:
        """A panel that was opened before."""
        return self._panels[key]

    def refresh(self) -> None:
        """Bring the open panel up to date, unless it is hidden; an error in it is shown in its place."""
        text = ""
        if self.opened and self._is_panel_visible:
            try:
                self._refresh_open()
            except Exception as error:
                text = translate("panel.error", self._lang, error=f"{type(error).__name__}: {error}")
        update_traits(
            self._error, value=f'<div role="alert" style="{ALERT_STYLE}">{escape(text)}</div>' if text else ""
        )
        update_traits(self._error.layout, display=None if text else "none")

    def _refresh_open(self) -> None:
        if self.opened not in self._panels:
            self._container.children = ()
            self._panels[self.opened] = self._factories[self.opened]()
        panel = self._panels[self.opened]
        update_traits(self._container, children=(panel.widget,))
        panel.refresh()


def set_options(widget: widgets.Widget, options: tuple[Any, ...]) -> None:
    """Offer other options in a dropdown, keeping the choice where it still exists."""
    if tuple(widget.options) == options:
        return
    chosen = widget.value
    values = [option[1] if isinstance(option, tuple) else option for option in options]
    widget.options = options
    widget.value = chosen if chosen in values else next(iter(values), None)


def create_label(text: str) -> widgets.HTML:
    """A text before a control."""
    return widgets.HTML(escape(text), layout=widgets.Layout(margin="2px 4px"))


def add_description(text: str, widget: widgets.Widget) -> widgets.Widget:
    """Label a control, also for screen readers; a width in em is that of the control without the label."""
    widget.description = text
    widget.style.description_width = "initial"
    width = widget.layout.width
    if width is not None and width.endswith("em"):
        room = sum(1.1 if ord(letter) > 0xFF else 0.6 for letter in text) + 1
        widget.layout.width = f"calc({width} + {room:.1f}em)"
    return widget
