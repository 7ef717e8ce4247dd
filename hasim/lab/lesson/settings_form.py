"""The playground's controls for the settings of `Session.configure`."""

from collections.abc import Callable
from typing import Any

import ipywidgets as widgets

from hasim.core.settings import SettingSpec, get_settings
from hasim.i18n import translate
from hasim.lab.model.controller import BoardController
from hasim.lab.widgets.base import set_disabled, set_options
from hasim.replay.editing.setting_changes import list_possible_values
from hasim.replay.editing.settings import read_setting
from hasim.session import Session
from hasim.views.comparison import format_value


class SettingsForm:
    """A dropdown for each setting, which applies to all resources. Its owner calls `refresh` after each step.

    `edit` applies a change to the Board's session, and shows its commands.
    """

    def __init__(self, controller: BoardController, edit: Callable[[Callable[[Session], None]], object]) -> None:
        self._controller = controller
        self._edit = edit
        self._lang = controller.lang
        self._is_refreshing = False
        # The options are labels, because None is a value of some settings, but means "no selection" to a dropdown.
        self._values_by_label: dict[str, dict[str, Any]] = {}
        self.controls = {name: self._create_control(name) for name in get_settings()}
        cluster_wide = [name for name, setting in get_settings().items() if setting.scope == "property"]
        per_resource = [name for name in self.controls if name not in cluster_wide]
        names = [*reversed(cluster_wide), *per_resource]
        self.widget = widgets.VBox([self.controls[name] for name in names])

    def _create_control(self, name: str) -> widgets.Dropdown:
        control = widgets.Dropdown(description=translate(f"setting.name.{name}", self._lang))
        control.add_class("hasim-setting").add_class(f"hasim-setting-{name}")
        control.observe(lambda change: self._apply(name, change["new"]), "value")
        return control

    def refresh(self) -> None:
        """Show the values in force. The form is hidden while no cluster is running."""
        if self._controller.session.cib() is None:
            self.widget.layout.display = "none"
            return
        self.widget.layout.display = None
        self._is_refreshing = True
        try:
            for setting in get_settings().values():
                self._show_setting(setting)
        finally:
            self._is_refreshing = False

    def _show_setting(self, setting: SettingSpec) -> None:
        """Update the choices and the value of a setting's dropdown."""
        session = self._controller.session
        name = setting.name
        lang = self._lang
        values = {format_value(name, value, lang): value for value in list_possible_values(session, name)}
        self._values_by_label[name] = values
        # A per-resource setting has one value for each resource, so there can be none or several.
        in_force = {format_value(name, value, lang) for value in read_setting(session.world, name).values()}
        obstacle = ""
        if not in_force:
            current = "-"
            obstacle = translate("builder.needs_resource", lang)
        elif len(in_force) > 1:
            current = translate("playground.settings.mixed", lang)
        else:
            (current,) = in_force
        control = self.controls[name]
        set_options(control, tuple(dict.fromkeys([*values, current])))
        control.value = current
        set_disabled(control, obstacle, tip=setting.option)

    def _apply(self, name: str, label: str) -> None:
        values = self._values_by_label[name]
        if not self._is_refreshing and label in values:
            self._edit(lambda session: session.configure(**{name: values[label]}))
