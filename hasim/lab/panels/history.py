"""The panel for navigating the history: a slider, the list of inputs, and branches."""

from collections.abc import Callable
from html import escape

import ipywidgets as widgets

from hasim.i18n import translate
from hasim.i18n.display import UNIT_SECONDS, format_duration
from hasim.lab.model.controller import BoardController
from hasim.lab.model.history import describe_input
from hasim.lab.widgets.base import PANEL_STYLE, create_button, create_label, set_disabled, set_options
from hasim.session import Session, Step
from hasim.simulator.stack import World
from hasim.views.palette import THEME

CONTEXT_INPUTS = 8
"""The number of inputs listed up to the current position."""
UNDONE_INPUTS = 3
"""The number listed after it. They come first, so more would push the current one out of a small panel."""

MONO = "font-family:'DejaVu Sans Mono','Noto Sans Mono CJK JP',monospace;font-size:12.5px;overflow-wrap:anywhere"
ROW = "padding:1px 6px;border-left:5px solid {edge};color:{ink};{mono}"


def render_history(session: Session, lang: str) -> str:
    """Render the inputs around the current position, newest first, because the panel may fit only a few."""
    steps = (*session.history, *session.replay.redo_stack)
    now = len(session.history)
    first = max(0, now - CONTEXT_INPUTS)
    last = min(len(steps), now + UNDONE_INPUTS)
    # `worlds[i]` is the state before `steps[i]`. Row 0 is the initial state, so that step is row i + 1.
    worlds = [session.replay.initial_world, *(step.world for step in steps)]
    ellipsis = "<div>…</div>"
    body = ellipsis if last < len(steps) else ""
    for index in reversed(range(first, last)):
        text = _describe_with_time(steps[index], worlds[index], lang)
        body += _render_row(index + 1, text, now, lang)
    if first == 0:
        body += _render_row(0, translate("panel.history.start", lang), now, lang)
    else:
        body += ellipsis
    body += f'<div style="margin-top:4px;color:{THEME.muted}">{escape(translate("panel.history.note", lang))}</div>'
    return f'<div class="hasim-inputs" lang="{lang}" style="{PANEL_STYLE}">{body}</div>'


def _render_row(position: int, text: str, now: int, lang: str) -> str:
    """Render one input. Current and undone inputs are marked with text as well as styling."""
    edge = THEME.background
    color = THEME.text
    mark = ""
    if position == now:
        edge = THEME.accent
        mark = f" ◀ {translate('panel.history.now', lang)}"
    elif position > now:
        color = THEME.muted
        mark = f" ({translate('panel.history.undone', lang)})"
    style = ROW.format(edge=edge, ink=color, mono=MONO)
    current = ' aria-current="step"' if position == now else ""
    return f'<div{current} style="{style}">{position}. {escape(text)}<b>{escape(mark)}</b></div>'


def _describe_with_time(step: Step, before: World, lang: str) -> str:
    """Describe an input, including the simulated time at which it began."""
    seconds = before.time / 1000
    time = format_duration(seconds, lang) if seconds > UNIT_SECONDS["hours"] else f"{seconds:.1f} s"
    return f"{time}  {describe_input(step, before, lang)}"


class HistoryPanel:
    """A panel with history and branch controls, and a list of the inputs around the current position."""

    def __init__(self, controller: BoardController, lang: str) -> None:
        self._controller = controller
        self._lang = lang
        self._is_refreshing = False
        self._list = widgets.HTML()
        self.widget = widgets.VBox([self._create_slider_row(), self._create_branch_row(), self._list])

    def _create_button(self, key: str, on_click: Callable[[], None], icon: str = "") -> widgets.Button:
        button = create_button(translate(f"panel.history.{key}", self._lang), on_click, icon=icon)
        button.add_class(f"hasim-{key}")
        return button

    def _create_slider_row(self) -> widgets.HBox:
        self._slider = widgets.IntSlider(
            value=0,
            min=0,
            max=0,
            description=translate("panel.history.step", self._lang),
            continuous_update=False,
            layout=widgets.Layout(width="auto", flex="1 1 12em"),
            style={"description_width": "initial"},
        )
        self._slider.add_class("hasim-history-slider")
        self._slider.observe(self._on_slider_change, "value")
        return widgets.HBox([self._slider])

    def _create_branch_row(self) -> widgets.HBox:
        controller, lang = self._controller, self._lang
        self._branch = widgets.Dropdown(options=[], layout=widgets.Layout(width="8em", margin="2px"))
        self._branch.observe(self._on_branch_change, "value")
        self._branch.add_class("hasim-branches")
        self._name = widgets.Text(placeholder=translate("panel.history.name", lang), layout=widgets.Layout(width="8em"))
        self._name.add_class("hasim-branch")
        self._fork = self._create_button("fork", self._on_fork, "code-fork")
        self._delete = self._create_button("delete", controller.delete_branch, "times")
        return widgets.HBox(
            [
                create_label(translate("panel.history.branch", lang)),
                self._branch,
                self._delete,
                self._name,
                self._fork,
            ]
        )

    def refresh(self) -> None:
        """Update the panel to the session's current position."""
        controller, lang = self._controller, self._lang
        past, future = controller.session.history, controller.session.replay.redo_stack
        self._is_refreshing = True
        try:
            self._slider.max = len(past) + len(future)
            self._slider.value = len(past)
            set_options(self._branch, controller.branches.names)
            self._branch.value = controller.branches.name
        finally:
            self._is_refreshing = False
        only_branch = translate("panel.history.only_branch", lang, name=controller.branches.name)
        set_disabled(self._delete, only_branch if len(controller.branches.names) == 1 else "")
        self._list.value = render_history(controller.session, lang)

    def _on_slider_change(self, event: dict[str, int]) -> None:
        if not self._is_refreshing:
            self._controller.seek(event["new"])

    def _on_fork(self) -> None:
        self._controller.fork_branch(self._name.value)
        self._name.value = ""

    def _on_branch_change(self, event: dict[str, str]) -> None:
        if not self._is_refreshing and event["new"]:
            self._controller.switch_branch(event["new"])
