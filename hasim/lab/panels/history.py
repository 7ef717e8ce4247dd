"""The panel for navigating the history: a slider, playback, jumps to notable events, and branches."""

from collections.abc import Callable
from html import escape

import ipywidgets as widgets

from hasim.i18n import translate
from hasim.lab.model.controller import BoardController
from hasim.lab.model.history import NOTABLE_KINDS, NotableEventIndex, can_split_wait, describe_input
from hasim.lab.widgets.base import PANEL_STYLE, create_button, create_label, set_options, update_traits
from hasim.pacemaker import World
from hasim.pacemaker.event_text import describe_record
from hasim.session import Session, Step
from hasim.views.palette import LIGHT

CONTEXT_INPUTS = 8
"""The number of inputs listed before and after the current position."""
MAX_EVENTS = 100

MONO = "font-family:'DejaVu Sans Mono','Noto Sans Mono CJK JP',monospace;font-size:12.5px;overflow-wrap:anywhere"
ROW = "padding:1px 6px;border-left:5px solid {edge};color:{ink};{mono}"


def render_history(session: Session, lang: str, index: NotableEventIndex) -> str:
    """Render the nearby inputs and the events of the last applied one."""
    steps = (*session.history, *session.redo_stack)
    now = len(session.history)
    first, last = max(0, now - CONTEXT_INPUTS), min(len(steps), now + CONTEXT_INPUTS)
    begin = [_render_row(0, translate("panel.travel.start", lang), now, lang)] if first == 0 else ["<div>…</div>"]
    worlds = [session.initial_world, *(step.world for step in steps)]
    index.prune(steps)
    rows = []
    for i in range(first, last):
        notable = index.get_events(worlds[i], steps[i])
        text = _describe_with_time(steps[i], worlds[i], lang) + "".join(
            f"  ● {translate(f'moment.{kind}', lang)}" for kind in notable
        )
        rows.append(_render_row(i + 1, text, now, lang))
    end = ["<div>…</div>"] if last < len(steps) else []
    events = _render_events(session.history[-1], lang) if now else ""
    note = f'<div style="margin-top:4px;color:{LIGHT.muted}">{escape(translate("panel.travel.note", lang))}</div>'
    body = "".join([*begin, *rows, *end, events, note])
    return f'<div class="hasim-inputs" lang="{lang}" style="{PANEL_STYLE}">{body}</div>'


def _render_row(position: int, text: str, now: int, lang: str) -> str:
    """Render one input. The current and the undone ones are also marked in text."""
    edge, color, mark = LIGHT.background, LIGHT.text, ""
    if position == now:
        edge, mark = LIGHT.accent, f" ◀ {translate('panel.travel.now', lang)}"
    elif position > now:
        color, mark = LIGHT.muted, f" ({translate('panel.travel.future', lang)})"
    style = ROW.format(edge=edge, ink=color, mono=MONO)
    current = ' aria-current="step"' if position == now else ""
    return f'<div{current} style="{style}">{position}. {escape(text)}<b>{escape(mark)}</b></div>'


def _render_events(step: Step, lang: str) -> str:
    records = step.records[:MAX_EVENTS]
    rows = "".join(
        f"<li>{record.time / 1000:.1f} s: {escape(describe_record(record, lang))}</li>" for record in records
    )
    return f'<ul tabindex="0" style="margin:4px 0;max-height:180px;overflow:auto">{rows}</ul>' if rows else ""


def _describe_with_time(step: Step, before: World, lang: str) -> str:
    """An input in words, with the simulated time at which it began."""
    return f"{before.time / 1000:.1f} s  {describe_input(step, before, lang)}"


PLAYBACK_INTERVALS = (2.0, 1.0, 0.5, 0.2)
"""The paces of playback to choose from: seconds between two steps."""


class HistoryPanel:
    """A row to move in time, one for playback, one for branches, and the inputs around the present moment."""

    def __init__(self, controller: BoardController, lang: str) -> None:
        self._controller, self._lang = controller, lang
        self._following = False
        rows = [self._moving(), self._playing(), self._branching()]
        self._list = widgets.HTML()
        self.widget = widgets.VBox([*rows, self._list])

    def _button(self, key: str, on_click: Callable[[], None], icon: str = "") -> widgets.Button:
        button = create_button(translate(f"panel.travel.{key}", self._lang), on_click, icon=icon)
        button.add_class(f"hasim-{key}")
        return button

    def _moving(self) -> widgets.HBox:
        self._slider = widgets.IntSlider(
            0, 0, 0, description=translate("panel.travel.moment", self._lang), continuous_update=False,
            layout=widgets.Layout(width="480px"),
        )  # fmt: skip
        self._slider.add_class("hasim-moment")
        self._slider.observe(self._moved, "value")
        self._back = self._button("back", lambda: self._controller.seek_by(-1), "step-backward")
        self._forth = self._button("forth", lambda: self._controller.seek_by(1), "step-forward")
        self._unfold = self._button("unfold", self._controller.split_last_wait, "search-plus")
        self._unfold.tooltip = translate("panel.travel.unfold.tip", self._lang)
        return widgets.HBox([self._slider, self._back, self._forth, self._unfold])

    def _playing(self) -> widgets.HBox:
        controller, lang = self._controller, self._lang
        self._play = self._button("play", controller.toggle_replay, "play")
        paces = [(translate("panel.travel.pace", lang, seconds=f"{pace:g}"), pace) for pace in PLAYBACK_INTERVALS]
        self._pace = widgets.Dropdown(options=paces, value=1.0, layout=_width("9em"))
        self._pace.observe(lambda event: setattr(controller.player, "interval", event["new"]), "value")
        self._pace.add_class("hasim-pace")
        kinds = [
            (translate("moment.any", lang), ""),
            *((translate(f"moment.{kind}", lang), kind) for kind in NOTABLE_KINDS),
        ]
        self._kind = widgets.Dropdown(options=kinds, layout=_width("13em"))
        self._kind.add_class("hasim-interest")
        earlier = self._button("earlier", lambda: controller.seek_notable(False, self._kind.value), "fast-backward")
        later = self._button("later", lambda: controller.seek_notable(True, self._kind.value), "fast-forward")
        pace = create_label(translate("panel.travel.every", lang))
        return widgets.HBox([self._play, pace, self._pace, earlier, self._kind, later])

    def _branching(self) -> widgets.HBox:
        controller, lang = self._controller, self._lang
        self._branch = widgets.Dropdown(options=[], layout=_width("11em"))
        self._branch.observe(self._switched, "value")
        self._branch.add_class("hasim-branches")
        self._name = widgets.Text(placeholder=translate("panel.travel.name", lang), layout=widgets.Layout(width="11em"))
        self._name.add_class("hasim-branch")
        self._fork = self._button("fork", lambda: self._with_name(controller.fork_branch), "code-fork")
        rename = self._button("rename", lambda: self._with_name(controller.rename_branch))
        self._delete = self._button("delete", controller.delete_branch, "times")
        return widgets.HBox(
            [
                create_label(translate("panel.travel.branch", lang)),
                self._branch,
                self._delete,
                self._name,
                self._fork,
                rename,
            ]
        )

    def refresh(self) -> None:
        """Update the panel to the present moment of the session."""
        controller, lang = self._controller, self._lang
        past, future = controller.session.history, controller.session.redo_stack
        self._following = True
        try:
            update_traits(self._slider, max=len(past) + len(future))
            update_traits(self._slider, value=len(past))
            set_options(self._branch, controller.branches.names)
            update_traits(self._branch, value=controller.branches.name)
            if controller.player.interval in PLAYBACK_INTERVALS:
                update_traits(self._pace, value=controller.player.interval)
        finally:
            self._following = False
        update_traits(self._back, disabled=not past)
        update_traits(self._forth, disabled=not future)
        update_traits(self._unfold, disabled=not can_split_wait(controller.session))
        update_traits(self._delete, disabled=len(controller.branches.names) == 1)
        self._refresh_playing(bool(future))
        update_traits(self._list, value=render_history(controller.session, lang, controller.notable_events))

    def _refresh_playing(self, future: bool) -> None:
        """Let the button that started the playback stop it."""
        playing = self._controller.player.playing
        text = translate("panel.travel.stop" if playing else "panel.travel.play", self._lang)
        update_traits(self._play, description=text, icon="pause" if playing else "play")
        update_traits(self._play, disabled=not future and not playing)

    def _moved(self, event: dict[str, int]) -> None:
        if not self._following:
            self._controller.seek(event["new"])

    def _with_name(self, act: Callable[[str], None]) -> None:
        act(self._name.value)
        self._name.value = ""

    def _switched(self, event: dict[str, str]) -> None:
        if not self._following and event["new"]:
            self._controller.switch_branch(event["new"])


def _width(width: str) -> widgets.Layout:
    return widgets.Layout(width=width, margin="2px")
