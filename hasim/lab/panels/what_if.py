"""The What if panel, which shows the user's own actions under other settings."""

from collections.abc import Callable, Sequence
from functools import partial
from html import escape
from typing import Any, Final, TypedDict

import ipywidgets as widgets
import traitlets

from hasim.comparison import Comparison
from hasim.i18n import join_sentences, translate
from hasim.lab.libraries import call_when_loaded, get_plot_status
from hasim.lab.model.controller import BoardController
from hasim.lab.model.errors import report_error
from hasim.lab.model.state import pause_garbage_collection
from hasim.lab.model.what_if import Choice, WhatIfModel, suggest_setting
from hasim.lab.notebook import CELL
from hasim.lab.widgets.base import ClickableHtml, create_button, dispose, render_more, set_disabled, set_options
from hasim.lab.widgets.frontend_widget import FrontendWidget
from hasim.plotting.rendering import RENDER_LOCK, render_comparison
from hasim.replay.editing.setting_changes import COMMAND, get_alternative_settings, list_actual_values
from hasim.session import Session
from hasim.views.cluster_builder import build_cluster_view
from hasim.views.diagram.mechanism_labels import serialize_settings
from hasim.views.palette import DARK, LIGHT
from hasim.views.timeline_series import LOST_STATES

TIME_SLICE_SECONDS: Final = 0.25
"""The work after which the kernel reports its progress and handles other input."""
MAX_COMMANDS: Final = 2
MAX_COMMAND_CHARACTERS: Final = 100
"""The number of commands, and the length of all but the last one, up to which they are shown without folding."""
MAX_NOTES: Final = 2
"""The number of notes that are shown in full. The timeline marks every action that was not possible."""
DETAILS_STYLE: Final = "margin:0;max-height:8em;overflow:auto;white-space:pre-wrap;line-height:1.3"


class ComparisonRequest(TypedDict):
    """The page's request for a plot. The size is in CSS pixels."""

    width: float
    height: float
    dark: bool
    version: int


class ComparisonReply(TypedDict):
    """An image, or a `text` to show instead. Without either, the page asks again."""

    request: ComparisonRequest
    svg: str
    text: str


class ComparisonWidget(FrontendWidget):
    """A widget that requests the image for `version` while its container is in view, one request at a time."""

    view = "comparison_plot"
    version = traitlets.Int().tag(sync=True)


class WhatIfPanel:
    """The controls of a `WhatIfModel`. Each request from the page advances it by one time slice."""

    def __init__(self, controller: BoardController, lang: str) -> None:
        self._controller = controller
        self._lang = lang
        self._is_refreshing = False
        self.model = model = WhatIfModel(controller)
        self._choices: list[Choice] = []
        self.setting = widgets.Dropdown(description=translate("what_if.panel.setting", lang))
        self.resource = widgets.Dropdown(description=translate("toolbar.resource", lang))
        self.slider = widgets.SelectionSlider(options=[""])
        self.command = widgets.Text(
            description=translate("setting.name.command", lang),
            placeholder=translate("what_if.panel.command", lang),
            tooltip=translate("what_if.panel.command.tip", lang),
            continuous_update=False,
        )
        self.setting.observe(lambda change: self._update_model(model.select_setting, change["new"]), "value")
        self.resource.observe(lambda change: self._update_model(model.select_resource, change["new"] or None), "value")
        self.command.observe(lambda change: self._update_model(model.set_command, change["new"]), "value")
        self._ticks = ClickableHtml(self._on_tick_clicked)
        self.adopt = create_button(translate("what_if.panel.adopt", lang), model.adopt)
        self.cancel = create_button(
            "", lambda: self._update_model(model.restart if model.is_canceled else model.cancel)
        )
        self.enforce_quorum = create_button(
            translate("what_if.panel.enforce_quorum", lang),
            partial(self._update_model, model.enforce_quorum),
            style="primary",
        )
        self.enforce_quorum.layout.display = "none"
        self.unchanged = widgets.HTML().add_class("hasim-what-if-unchanged")
        tip = translate("what_if.panel.remove", lang)
        self._remove_buttons = {
            name: create_button("", partial(self._update_model, model.remove, name), tip=tip, icon="times")
            for name in (*get_alternative_settings(), COMMAND)
        }
        self.changes = widgets.HBox()
        self.commands = widgets.HTML()
        self.explanation = widgets.HTML()
        self.progress = widgets.IntProgress(style={"description_width": "initial"})
        self._progress_row = widgets.HBox([self.progress, self.cancel])
        self.plot = ComparisonWidget()
        self.plot.on_msg(lambda _, request, __: self.plot.send(self.create_reply(request)))
        self.widget = self._arrange()
        controller.observe(self._on_panel_change, "panel")
        controller.observe(self._on_reset, "what_if_resets")

    def _arrange(self) -> widgets.Box:
        for control in (self.setting, self.resource, self.command):
            control.add_class("hasim-unlabeled")
        self._scale = widgets.Box()
        parts = {
            "setting": self.setting,
            "resource": self.resource,
            "scale": self._scale,
            "command": self.command,
            "summary": widgets.HBox([self.changes.add_class("hasim-what-if-changes"), self.unchanged, self.commands]),
            "plot": self.plot,
            "work": self._progress_row,
            "result": widgets.HBox([self.explanation, self.enforce_quorum]),
            "adopt": self.adopt,
        }
        children = [part.add_class(f"hasim-what-if-{name}") for name, part in parts.items()]
        return widgets.Box(children).add_class("hasim-what-if")

    def dispose(self) -> None:
        """Stop observing and close the widgets."""
        self._controller.unobserve(self._on_panel_change, "panel")
        self._controller.unobserve(self._on_reset, "what_if_resets")
        for widget in (self.widget, *self._remove_buttons.values()):
            dispose(widget)

    def refresh(self) -> None:
        """Follow the session."""
        self._update_model(self.model.follow_session)

    def _on_panel_change(self, _: object) -> None:
        if self._controller.what_if_open and not self.model.changes:
            self._update_model(self.model.select_setting, suggest_setting(self._controller.session))

    def _on_reset(self, _: object) -> None:
        self._update_model(self.model.clear)

    def _on_tick_clicked(self, label: str) -> None:
        if label in self.slider.options:
            self.slider.value = label

    def _update_model(self, command: Callable[..., None], *arguments: Any) -> None:
        """Call a method of the model and show its state. Changes that this makes to the controls are ignored."""
        if self._is_refreshing:
            return
        self._is_refreshing = True
        try:
            command(*arguments)
            self._show_controls()
            self._show_progress()
            if not self.model.is_pending:  # Until then, the page grays out the previous result.
                self._show_result()
            self.plot.version = self.model.version
        finally:
            self._is_refreshing = False

    def _show_controls(self) -> None:
        """Update the dropdowns, the slider, the list of changes, and the Adopt button from the model."""
        model, lang = self.model, self._lang
        settings = tuple((translate(f"setting.name.{name}", lang), name) for name in model.list_settings())
        set_options(self.setting, settings)
        self.setting.value = model.setting
        resources = [(name, name) for name in model.list_resources()]
        set_options(self.resource, ((translate("what_if.panel.all", lang), ""), *resources))
        self.resource.value = model.resource or ""
        self.resource.layout.visibility = None if resources else "hidden"
        self._choices = choices = model.list_choices()
        current_change = model.changes.get(model.setting)
        index = [choice.change for choice in choices].index(current_change)
        self._show_slider(tuple(choice.label for choice in choices), index)
        # Two columns for each label let the track start and end at the center of one.
        self._scale.layout.grid_template_columns = f"repeat({2 * len(choices)}, minmax(0, 1fr))"
        self._ticks.html = "".join(_render_tick(choice, choice is choices[index], lang) for choice in choices)
        for name, change in model.changes.items():
            label = self.command.description if name == COMMAND else model.describe_change(change)
            self._remove_buttons[name].description = label
        self.changes.children = [self._remove_buttons[name] for name in model.changes]
        command = model.changes.get(COMMAND)
        self.command.value = command.value if command else ""
        reason = "" if model.changes and model.comparison else translate("what_if.panel.no_result", lang)
        set_disabled(self.adopt, reason, tip=translate("what_if.panel.adopt.tip", lang))

    def _show_slider(self, labels: tuple[str, ...], index: int) -> None:
        """Move the slider to `index`, or replace it if its labels have changed.

        If only its options were changed, the page would send back an index within the old range.
        """
        previous = self.slider
        if previous.options == labels:
            previous.index = index
            return
        self.slider = widgets.SelectionSlider(
            options=labels,
            value=labels[index],
            readout=False,
            description=translate("what_if.panel.value", self._lang),
            layout=previous.layout,
            style=previous.style,
        ).add_class("hasim-unlabeled")
        self.slider.observe(lambda change: self._update_model(self.model.choose, self._choices[change["new"]]), "index")
        self._scale.children = (self.slider, self._ticks)
        previous.close()

    def _show_progress(self) -> None:
        """Show the progress bar and its button while the model is working or has been canceled."""
        model = self.model
        done, total = model.progress
        is_working = model.is_pending and done > 0
        if is_working:
            text = translate("what_if.panel.progress", self._lang, done=done, total=total)
            self.progress.max = total
            self.progress.value = done
            self.progress.description = text
        key = "what_if.panel.retry" if model.is_canceled else "what_if.panel.cancel"
        self.cancel.description = translate(key, self._lang)
        self.progress.layout.display = None if is_working else "none"
        self._progress_row.layout.display = None if is_working or model.is_canceled else "none"

    def _show_result(self) -> None:
        """Show the commands and the explanation of the comparison, or clear them if there is none."""
        comparison, lang = self.model.comparison, self._lang
        self.enforce_quorum.layout.display = None if comparison and comparison.needs_quorum else "none"
        if comparison is None:
            self.commands.value = self.unchanged.value = ""
            details = escape(self.model.error_details)
            self.explanation.value = render_more(details and f'<pre style="{DETAILS_STYLE}">{details}</pre>', lang)
            return
        self.unchanged.value = _render_unchanged_settings(comparison, lang)
        self.commands.value = _render_commands(comparison.commands, lang)
        hint = "what_if.panel.hint" if comparison.action_times else "what_if.no_actions"
        if comparison.skips_failures:
            hint = "what_if.not_repeated"
        lead = comparison.explanation if comparison.changes else translate(hint, lang)
        notes = list(comparison.notes[:MAX_NOTES])
        if rest := comparison.notes[MAX_NOTES:]:
            notes.append(translate("what_if.panel.more", lang, number=len(rest)))
        text = escape(join_sentences([lead, *notes], lang))
        self.explanation.value = f'<div role="status" lang="{lang}">{text}</div>'

    def _restart(self) -> None:
        self._update_model(self.model.restart)

    def create_reply(self, request: ComparisonRequest) -> ComparisonReply:
        """Work for one time slice, or return the finished image or the reason why there is none.

        The image takes a request of its own, because the texts of the result determine how much room it has.
        """
        model = self.model
        reply = ComparisonReply(request=request, svg="", text="")
        # An empty reply makes the page ask again.
        if CELL.is_running or request["version"] != model.version:
            return reply
        with RENDER_LOCK, pause_garbage_collection():
            if model.is_pending:
                self._update_model(model.advance, TIME_SLICE_SECONDS)
            elif model.comparison is None:
                reply["text"] = model.error
            elif status := get_plot_status(self._lang):
                call_when_loaded(self._restart)
                reply["text"] = "\n".join([*model.comparison.titles, status])
            else:
                size = (request["width"], request["height"])
                palette = DARK if request["dark"] else LIGHT
                try:
                    reply["svg"] = render_comparison(model.comparison, size, palette)
                except Exception as error:  # Otherwise the page would wait forever.
                    reply["text"] = translate("report.failed", self._lang, error=report_error(error))
        return reply


def _render_unchanged_settings(comparison: Comparison[Session], lang: str) -> str:
    """Render the fencing state and the quorum policy that both clusters share, if either one has lost a node."""
    sessions = comparison.original, comparison.alternative
    states = (row.state for session in sessions for row in session.replay.timeline().node_states)
    if not any(state in LOST_STATES for state in states):
        return ""
    before, after = (serialize_settings(build_cluster_view(session), lang) for session in sessions)
    # A value that has changed on the way would be blamed for what happened under the earlier one.
    specs = get_alternative_settings()
    names = ("fencing", "no_quorum_policy")
    varying = [specs[name].option for name in names if len(list_actual_values(comparison.original, name)) > 1]
    html = ""
    for setting in after:
        option, _, _ = setting["option"].partition("=")
        if setting in before and option not in varying:
            text = f"{escape(setting['label'])}: <b>{escape(setting['value'])}</b>"
            html += f'<span class="hasim-setting {setting["tone"]}">{text}</span>'
    return html


def _render_commands(commands: Sequence[str], lang: str) -> str:
    """Render the commands. A long list is folded under the last one, which completes the newest change."""
    lines = [f"<div># {escape(command)}</div>" for command in commands]
    if len(lines) <= MAX_COMMANDS and all(len(command) <= MAX_COMMAND_CHARACTERS for command in commands[:-1]):
        return "".join(lines)
    rest = translate("what_if.panel.more", lang, number=len(lines) - 1)
    return f"<details><summary># {escape(commands[-1])} {escape(rest)}</summary>{''.join(lines)}</details>"


def _render_tick(choice: Choice, is_current: bool, lang: str) -> str:
    label = escape(choice.label)
    mark = "" if choice.change else f"<small>{escape(translate('what_if.panel.actual', lang))}</small>"
    return f'<span data-value="{label}" aria-current="{str(is_current).lower()}">{label}{mark}</span>'
