"""The panel for editing the cluster configuration, with a form or as text. Text must be previewed first."""

from html import escape

import ipywidgets as widgets

from hasim.analysis.dry_run import (
    UPDATE_COMMAND,
    DryRun,
    NodeRoles,
    ResourceImpact,
    dry_run_config,
    find_error_lines,
    read_configuration,
)
from hasim.export.templating import render_table
from hasim.i18n import format_list, translate
from hasim.i18n.notices import translate_notices
from hasim.lab.model.controller import BoardController
from hasim.lab.model.user_actions import UserAction, create_write_action
from hasim.lab.widgets.base import ALERT_STYLE, PANEL_STYLE, add_classes, add_description, create_button, set_disabled
from hasim.lab.widgets.cluster_builder import ClusterBuilder
from hasim.lab.widgets.equivalent_commands import CommandList
from hasim.lab.widgets.text_diff import MONOSPACE_STYLE, diff_lines, render_diff
from hasim.replay.log.inputs import CALL_KEY
from hasim.simulator.stack.status.viewpoint import find_viewpoint
from hasim.simulator.tools.equivalents.verbs import CRM, LOW
from hasim.views.palette import THEME

OUTPUT_STYLE = (
    f"{MONOSPACE_STYLE};background:{THEME.surface};border:1px solid {THEME.divider};border-radius:4px;margin:2px 0;"
    f"padding:4px 8px;"
    "white-space:pre-wrap;overflow-wrap:anywhere"
)
CELL = "text-align:left;vertical-align:top;padding:1px 12px 1px 0"
PLAIN_ROLES = ("Started",)


def render_dry_run(dry_run: DryRun, lang: str) -> str:
    """Render the complete report of a dry run."""
    body = _render_accepted(dry_run, lang) if dry_run.accepted else _render_rejected(dry_run, lang)
    return f'<div class="hasim-dry-run" lang="{lang}" style="{PANEL_STYLE}">{body}</div>'


def _render_rejected(dry_run: DryRun, lang: str) -> str:
    """Render the error and the lines that caused it."""
    alert = escape(translate("panel.configure.rejected", lang))
    for number, text in find_error_lines(dry_run):
        label = translate("panel.configure.line", lang, number=number)
        alert += f"<div>{escape(label)}: <code>{escape(text.strip())}</code></div>"
    html = f'<div role="alert" style="{ALERT_STYLE}">{alert}</div>'
    html += _render_output("output", dry_run.output, lang)
    if dry_run.path.endswith(".crm"):  # `before` is in crm syntax, so it cannot be compared with XML.
        diff = render_diff(diff_lines(dry_run.before, dry_run.text))
        html += _render_section("changes", diff, lang)
    return html


def _render_accepted(dry_run: DryRun, lang: str) -> str:
    """Render the diff and its effects."""
    diff = render_diff(diff_lines(dry_run.before, dry_run.after))
    html = _render_section("changes", diff or escape(translate("panel.configure.unchanged", lang)), lang)
    if dry_run.impacts:
        html += _render_section("impacts", _render_impacts(dry_run.impacts, lang), lang)
    html += _render_output("transition", dry_run.transition, lang)
    html += _render_output("verdict", dry_run.verify_output or translate("panel.configure.valid", lang), lang)
    return html + _render_output("output", dry_run.output, lang)


def _render_impacts(impacts: tuple[ResourceImpact, ...], lang: str) -> str:
    """Render a table of each resource's placement before and after, and the actions on it."""
    names = [translate(f"panel.configure.{name}", lang) for name in ("resource", "before", "after", "action")]
    rows, styles = zip(*(_format_impact(impact, lang) for impact in impacts), strict=True)
    return render_table(names, rows, cell_style=CELL, row_attributes=[{"style": style} for style in styles])


def _format_impact(impact: ResourceImpact, lang: str) -> tuple[list[str], str]:
    """Return the cells and the style of a row."""
    text = _describe_actions(impact, lang)
    style = ""
    if impact.before != impact.after:
        style = "font-weight:bold"
    elif not text:
        text = translate("panel.configure.no_change", lang)
        style = f"color:{THEME.muted}"
    cells = [impact.resource, _format_roles(impact.before, lang), _format_roles(impact.after, lang), text]
    return cells, style


def _describe_actions(impact: ResourceImpact, lang: str) -> str:
    """Return the actions on a resource, their reasons, and the nodes on which it fails, or ""."""
    actions: list[str] = []
    for action in impact.actions:
        nodes = " → ".join(filter(None, (action.origin, action.destination)))
        actions.append(f"{action.verb} {nodes}".strip())
    text = ", ".join(dict.fromkeys(actions))
    if reasons := format_list(impact.list_reasons(lang), lang):
        text += f" ({reasons})"
    if impact.failed:
        failure = translate("panel.configure.fails", lang, nodes=format_list(list(impact.failed), lang))
        text = f"{text}; {failure}" if text else failure
    return text


def _format_roles(places: NodeRoles, lang: str) -> str:
    shown = [node if role in PLAIN_ROLES else f"{node} ({role})" for node, role in sorted(places.items())]
    return ", ".join(shown) or translate("panel.configure.stopped", lang)


def _render_section(title: str, body: str, lang: str) -> str:
    return f'<div style="margin-top:6px"><b>{escape(translate(f"panel.configure.{title}", lang))}</b>{body}</div>'


def _render_output(title: str, text: str, lang: str) -> str:
    """Render the output of a tool, or "" if there is none."""
    printed = translate_notices(text, lang).strip("\n")
    if not printed.strip():
        return ""
    return _render_section(title, f'<pre style="{OUTPUT_STYLE}">{escape(printed)}</pre>', lang)


class ConfigurationPanel:
    """A configuration editor with a preview area and buttons to preview, apply, and discard changes."""

    def __init__(self, controller: BoardController, lang: str) -> None:
        self._controller = controller
        self._lang = lang
        self._loaded_text = ""
        self._dry_run: DryRun | None = None
        forms = [(translate(f"panel.configure.{form}", lang), form) for form in ("crm", "xml")]
        self._form = widgets.Dropdown(options=forms, layout=widgets.Layout(width="13em", margin="2px"))
        self._text = widgets.Textarea(
            description=translate("panel.configuration", lang), layout=widgets.Layout(width="auto")
        )
        self._text.add_class("hasim-unlabeled")
        self._preview = create_button(translate("panel.configure.preview", lang), self._show_preview, icon="search")
        self._apply = create_button(
            translate("panel.configure.apply", lang), self._apply_text, style="primary", icon="check"
        )
        self._discard = create_button(translate("panel.configure.discard", lang), self._reload, icon="undo")
        buttons = {"preview": self._preview, "apply": self._apply, "discard": self._discard}
        add_classes("hasim-configure", {"form": self._form, "text": self._text, **buttons})
        self._note = widgets.HTML()
        self._report = widgets.HTML()
        self._commands = CommandList(lang)
        self._form.observe(lambda _: self._reload(), "value")
        self._text.observe(lambda _: self._on_edit(), "value")
        add_description(translate("panel.configure.format", lang), self._form)
        row = widgets.HBox([self._form, self._preview, self._apply, self._discard])
        self.builder = ClusterBuilder(controller)
        builder = widgets.VBox([self.builder.widget, self.builder.message]).add_class("hasim-builder")
        self.widget = widgets.VBox([builder, row, self._note, self._report, self._commands, self._text])
        self.widget.add_class("hasim-fill")

    @property
    def _xml(self) -> bool:
        return bool(self._form.value == "xml")

    @property
    def _node(self) -> str | None:
        """Return the node whose configuration is edited, or None if there is no cluster."""
        viewpoint = find_viewpoint(self._controller.session.world)
        return viewpoint.node if viewpoint else None

    def refresh(self) -> None:
        """Reload the configuration unless there are edits that have not been applied or discarded."""
        self.builder.refresh()
        current = read_configuration(self._controller.session, self._node, xml=self._xml) if self._node else ""
        has_edits = self._text.value not in (self._loaded_text, current)
        # The cluster's configuration has changed since the user began editing.
        is_outdated = has_edits and current != self._loaded_text
        if not has_edits:
            self._fill(current)
        if self._dry_run is not None and (is_outdated or not has_edits):
            self._clear_preview()
        self._note.value = self._render_note(is_outdated)
        self._update_buttons()

    def _render_note(self, is_outdated: bool) -> str:
        """Render a note if there is no cluster, or if its configuration has changed since the edits began."""
        if self._node is None:
            key = "panel.configure.no_cluster"
        elif is_outdated:
            key = "panel.configure.outdated"
        else:
            return ""
        note = translate(key, self._lang)
        return f'<div class="hasim-configure-note" lang="{self._lang}" style="{PANEL_STYLE}">{note}</div>'

    def _fill(self, text: str) -> None:
        self._loaded_text = text
        self._text.value = text

    def _update_buttons(self) -> None:
        set_disabled(self._preview, "" if self._node else translate("panel.configure.no_cluster", self._lang))
        is_accepted = self._dry_run is not None and self._dry_run.accepted
        set_disabled(self._apply, "" if is_accepted else translate("disabled.apply", self._lang))

    def _on_edit(self) -> None:
        self._clear_preview()
        self._update_buttons()

    def _clear_preview(self) -> None:
        """Drop the result of the preview, because the text or the configuration has changed."""
        self._dry_run = None
        self._report.value = ""
        self._commands.show(())

    def _reload(self) -> None:
        """Discard the edits and read the configuration again."""
        self._fill("")
        self._clear_preview()
        self.refresh()

    def _show_preview(self) -> None:
        """Apply the edited text to a copy of the cluster, and show what would happen."""
        if self._node is None:
            return
        self._dry_run = dry_run_config(self._controller.session, self._node, self._text.value, xml=self._xml)
        page = render_dry_run(self._dry_run, self._lang)
        tool = CRM if self._dry_run.command == UPDATE_COMMAND else LOW
        if self._dry_run.accepted:
            path = translate("panel.configure.commands", self._lang, path=self._dry_run.path)
            page += f'<div style="{PANEL_STYLE}">{escape(path)}</div>'
        self._report.value = page
        self._commands.show([(tool, self._dry_run.command)] if self._dry_run.accepted else ())
        self._update_buttons()

    def _apply_text(self) -> None:
        """Save the text on the node and apply it, in one step."""
        trial = self._dry_run
        if trial is None or not trial.accepted:
            return
        save = create_write_action(trial.node, trial.path, trial.text, self._lang)
        load = UserAction({"at": trial.node, "run": trial.command, CALL_KEY: True})
        self._controller.run_actions(save, load)
        if self._node and trial.after == read_configuration(self._controller.session, self._node, xml=False):
            self._reload()  # The text has been applied, so it is no longer an edit.
