"""The form for importing a configuration, with its import notes and the scheduler's forecast."""

from collections.abc import Callable, Iterable, Mapping
from html import escape

import ipywidgets as widgets

from hasim.core.cib import CibError
from hasim.export.templating import render_table
from hasim.i18n import format_list, translate
from hasim.importers import ConfigImportError, ImportedConfig, ImportMode, SchedulerForecast, parse_config
from hasim.importers.cib_explainer import CibExplainer
from hasim.lab.widgets.base import ALERT_STYLE, PANEL_STYLE, add_classes, create_button, create_label, create_upload
from hasim.views.palette import THEME

CELL = f"border:1px solid {THEME.divider};padding:3px 8px;text-align:left;vertical-align:top"

MAX_CAUSES = 5
"""The maximum number of stopped resources to explain, because each explanation is slow."""


def render_import_notes(config: ImportedConfig, lang: str) -> str:
    """Render the format of a configuration, whether it can be simulated, and its import notes."""
    mode = "import.summary.live" if config.mode is ImportMode.LIVE else "import.summary.static"
    nodes = translate("import.count.nodes", lang, count=len(config.nodes))
    resources = translate("import.count.resources", lang, count=config.resource_count)
    summary = translate(f"import.format.{config.format}", lang)
    summary += " " + translate(mode, lang, nodes=nodes, resources=resources)
    names = [translate(f"import.column.{name}", lang) for name in ("element", "handling", "consequence")]
    rows = [(item.kind, item.describe(lang), item.describe_reason(lang)) for item in config.differences]
    rows += [
        (note.describe_elements(lang), note.describe_handling(lang), note.describe_consequence(lang))
        for note in config.notes
    ]
    title = translate("import.differences", lang)
    table = _render_table(names, rows)
    body = f"<p><b>{escape(summary)}</b></p><details open><summary>{escape(title)}</summary>{table}</details>"
    return f'<div class="hasim-import-findings" role="status" lang="{lang}" style="{PANEL_STYLE}">{body}</div>'


def render_forecast(forecast: SchedulerForecast, lang: str) -> str:
    """Render the scheduler's actions, the resulting placement, and why resources would stay stopped."""
    actions = "".join(f"<li><code>{escape(line)}</code></li>" for line in forecast.actions)
    action_list = f"<ul>{actions}</ul>" if actions else f"<p>{escape(translate('import.actions.none', lang))}</p>"
    body = f"<p><b>{escape(translate('import.actions', lang))}</b></p>{action_list}"
    body += f"<p><b>{escape(translate('import.placement', lang))}</b></p>{_render_placement(forecast, lang)}"
    return f'<div class="hasim-import-forecast" role="status" lang="{lang}" style="{PANEL_STYLE}">{body}</div>'


def _render_placement(forecast: SchedulerForecast, lang: str) -> str:
    """Render a table of each resource's nodes before and after. Those that move or stay stopped come first."""
    headers = [translate(f"import.placement.{name}", lang) for name in ("resource", "before", "after", "change")]
    remarks = {name: translate("import.placement.changed", lang) for name in forecast.moved}
    if forecast.stopped:
        explainer = CibExplainer(forecast.cib, lang)
        for name in forecast.stopped[:MAX_CAUSES]:
            remarks[name] = explainer.why(name).cause
    rows: list[list[str]] = []
    for name in sorted(forecast.before, key=lambda name: (name not in remarks, name)):
        before = _format_roles(forecast.before[name], lang)
        after = _format_roles(forecast.after.get(name, {}), lang)
        rows.append([name, before, after, remarks.get(name, "")])
    return _render_table(headers, rows)


def _format_roles(roles: Mapping[str, str], lang: str) -> str:
    shown = [node if role == "Started" else f"{node} ({role})" for node, role in sorted(roles.items())]
    return format_list(shown, lang) if shown else translate("import.not_running", lang)


def _render_table(names: Iterable[str], rows: Iterable[Iterable[str]]) -> str:
    """Render a scrollable table with column headings."""
    table = render_table(names, rows, cell_style=CELL, style="border-collapse:collapse")
    return f'<div tabindex="0" style="max-height:360px;overflow:auto">{table}</div>'


NOTHING, DEAD, DOWN = "no_change", "failure", "shutdown"


class ConfigUpload:
    """A form that imports a pasted or uploaded configuration and calls `on_import` if it can be simulated."""

    def __init__(self, lang: str, on_import: Callable[[ImportedConfig], None]) -> None:
        self._lang = lang
        self._on_import = on_import
        self._config: ImportedConfig | None = None
        self._text = widgets.Textarea(
            description=translate("import.paste", lang), rows=6, layout=widgets.Layout(width="98%"),
            style={"description_width": "initial"},
        )  # fmt: skip
        self._upload = create_upload(translate("import.upload", lang), ".xml,.txt,.crm,.cib,.conf", self.load)
        button = create_button(translate("import.submit", lang), self._on_paste, style="primary", icon="sign-in")
        add_classes("hasim-import", {"text": self._text, "upload": self._upload, "submit": button})
        intro = widgets.HTML(
            f'<div lang="{lang}" style="{PANEL_STYLE}">{escape(translate("import.intro", lang))}</div>'
        )
        self._notes = widgets.HTML()
        self._forecast_form = self._create_forecast_form()
        self._answer = widgets.HTML()
        self.widget = widgets.VBox(
            [intro, self._text, widgets.HBox([self._upload, button]), self._notes, self._forecast_form, self._answer]
        )

    def _create_forecast_form(self) -> widgets.HBox:
        lang = self._lang
        self._node = widgets.Dropdown(options=[], layout=widgets.Layout(width="14em", margin="2px"))
        events = [(translate(f"import.what_if.{key}", lang), key) for key in (DEAD, DOWN, NOTHING)]
        self._event = widgets.Dropdown(options=events, layout=widgets.Layout(width="16em", margin="2px"))
        button = create_button(translate("import.what_if.run", lang), self._forecast, style="primary", icon="question")
        add_classes("hasim-import", {"node": self._node, "event": self._event, "predict": button})
        event_label = create_label(translate("import.what_if", lang))
        node_label = create_label(translate("import.what_if.node", lang))
        layout = widgets.Layout(display="none", flex_flow="row wrap")
        return widgets.HBox([event_label, self._event, node_label, self._node, button], layout=layout)

    def _on_paste(self) -> None:
        if self._text.value.strip():
            self.load(self._text.value)
        else:
            self._show_error(translate("import.empty", self._lang))

    def load(self, data: str | bytes) -> None:
        """Load a configuration, showing any errors in the form."""
        try:
            config = parse_config(data)
        except ConfigImportError as error:
            self._show_error(translate("import.error.unsupported", self._lang, error=error.describe(self._lang)))
        except (CibError, ValueError) as error:
            self._show_error(translate("import.error.unsupported", self._lang, error=error))
        else:
            self.show_notes(config)
            if self._text.value == data:  # Keep the secrets in pasted text out of the page and the notebook.
                self._text.value = config.dump_sanitized() or data
            if config.mode is ImportMode.LIVE:
                self._on_import(config)

    def _show_error(self, reason: str) -> None:
        self._notes.value = f'<div role="alert" lang="{self._lang}" style="{ALERT_STYLE}">{escape(reason)}</div>'

    def show_notes(self, config: ImportedConfig) -> None:
        """Show the import notes of a configuration."""
        self._config = config
        self._notes.value = render_import_notes(config, self._lang)
        self._answer.value = ""

        # A configuration that cannot be simulated gets a form for the scheduler's forecast instead.
        static = config.mode is ImportMode.STATIC
        self._node.options = config.nodes if static else ()
        self._node.value = config.nodes[0] if static and config.nodes else None
        self._forecast_form.layout.display = None if static else "none"

    def _forecast(self) -> None:
        """Show what the scheduler would do after the selected event on the selected node."""
        if self._config is None:
            return
        nodes = (self._node.value,) if self._node.value else ()
        dead = nodes if self._event.value == DEAD else ()
        down = nodes if self._event.value == DOWN else ()
        self._answer.value = render_forecast(self._config.forecast(dead=dead, down=down), self._lang)
