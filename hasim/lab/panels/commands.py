"""The panel with all verbs: choose a target and a verb, read the commands for it, and run one of them."""

from collections.abc import Mapping

import ipywidgets as widgets

from hasim.i18n import translate
from hasim.lab.model import command_arguments
from hasim.lab.model.controller import BoardController
from hasim.lab.model.kill_and_move_targets import list_movable
from hasim.lab.model.user_actions import UserAction, create_run_action
from hasim.lab.widgets.base import PANEL_STYLE, add_description, create_button, set_options, update_traits
from hasim.lab.widgets.equivalent_commands import CommandList
from hasim.linux.programs.registry import lookup
from hasim.session.verbs import require_admin_node
from hasim.tools.equivalents.verbs import LOW, PCS, VERBS, Verb

KINDS: Mapping[str, tuple[Verb, ...]] = {scope: VERBS[scope] for scope in ("node", "resource", "cluster")}
SIGNALS = (("KILL", "9"), ("TERM", "15"), ("STOP", "STOP"), ("CONT", "CONT"))
WIDTHS = {"lifetime": "12em", "name": "11em", "value": "9em"}

Target = tuple[str, str]
"""A key of `KINDS`, and the name of a node or resource."""


class CommandsPanel:
    """The target, the verb and its arguments; the commands, each with a copy button; and a button to run one."""

    def __init__(self, controller: BoardController, lang: str) -> None:
        self._controller, self._lang = controller, lang
        self._fitting = False
        self._target = widgets.Dropdown(options=[], layout=widgets.Layout(width="13em", margin="2px"))
        self._verb = widgets.Dropdown(options=[], layout=widgets.Layout(width="16em", margin="2px"))
        more = translate("panel.operate.more", lang)
        self._more = widgets.Checkbox(description=more, indent=False, layout=widgets.Layout(width="auto"))
        self._words = self._inputs()
        self._tool = widgets.Dropdown(options=[], layout=widgets.Layout(width="7em", margin="2px"))
        self._do = create_button(translate("panel.operate.do", lang), self._act, style="primary", icon="play")
        self._tip = widgets.HTML()
        self._commands = CommandList(lang)
        self._commands.add_class("hasim-operate-commands")
        self._parts = {"target": self._target, "verb": self._verb, "more": self._more, "tool": self._tool}
        for key, made in {**self._parts, **self._words, "do": self._do}.items():
            made.add_class(f"hasim-operate-{key}")
        for made in (self._target, self._verb, self._more, *self._words.values()):
            made.observe(lambda _: self._fit(), "value")
        for key in ("target", "verb", "tool"):
            add_description(translate(f"panel.operate.{key}", lang), self._parts[key])
        rows = [[self._target, self._verb, self._more], [*self._words.values(), self._tool, self._do]]
        self.widget = widgets.VBox([*map(widgets.HBox, rows), self._tip, self._commands])

    def _inputs(self) -> dict[str, widgets.Widget]:
        nodes = [
            (translate("panel.operate.any", self._lang), ""),
            *((name, name) for name in self._controller.session.nodes),
        ]
        small = {"margin": "2px"}
        made: dict[str, widgets.Widget] = {
            "node": widgets.Dropdown(options=nodes, layout=widgets.Layout(width="8em", **small)),
            "process": widgets.Dropdown(options=[], layout=widgets.Layout(width="16em", **small)),
            "signal": widgets.Dropdown(options=SIGNALS, layout=widgets.Layout(width="6em", **small)),
        }
        for name in ("node", "process", "signal"):
            add_description(translate(f"panel.operate.{name}_field", self._lang), made[name])
        for name, width in WIDTHS.items():
            hint = translate(f"panel.operate.{name}", self._lang)
            made[name] = widgets.Text(placeholder=hint, layout=widgets.Layout(width=width, **small))
        return made

    @property
    def _chosen(self) -> tuple[Target, Verb] | None:
        target, key = self._target.value, self._verb.value
        found = next((each for each in KINDS[target[0]] if each.key == key), None) if target else None
        return (target, found) if found is not None else None

    def _lines(self) -> dict[str, str]:
        """The commands for the selection, by family of tools."""
        if self._chosen is None:
            return {}
        (_, name), command = self._chosen
        words = {key: str(made.value or "").strip() for key, made in self._words.items() if key in command.arguments}
        words |= {"target": name}
        session = self._controller.session
        return command.format_all(
            words | command_arguments.derive_arguments(session, command.key, words), session.dialect
        )

    def refresh(self) -> None:
        """Update the list of nodes and resources."""
        session, lang = self._controller.session, self._lang
        nodes = [(translate("panel.operate.node", lang, name=name), ("node", name)) for name in session.nodes]
        resources = [
            (translate("panel.operate.resource", lang, name=name), ("resource", name)) for name in list_movable(session)
        ]
        cluster = (translate("panel.operate.cluster", lang), ("cluster", ""))
        set_options(self._target, (*resources, *nodes, cluster))
        self._fit()

    def _fit(self) -> None:
        """Update the list of verbs, the fields for their arguments, and the commands."""
        if self._fitting:
            return  # triggered by a change that is made below
        self._fitting = True
        try:
            self._fit_all()
        finally:
            self._fitting = False

    def _fit_all(self) -> None:
        kind, name = self._target.value or ("cluster", "")
        session = self._controller.session
        verbs = [each for each in KINDS[kind] if (each.is_common or self._more.value) and self._fits(each, name)]
        set_options(self._verb, tuple((translate(f"verb.{kind}.{each.key}", self._lang), each.key) for each in verbs))
        needs = self._chosen[1].arguments if self._chosen else ()
        for key, made in self._words.items():
            update_traits(made.layout, display=None if key in needs else "none")
        if "process" in needs:
            set_options(self._words["process"], command_arguments.list_processes(session, name))
        self._show(kind)

    def _fits(self, command: Verb, name: str) -> bool:
        return command_arguments.is_applicable(self._controller.session, command.key, name)

    def _show(self, kind: str) -> None:
        lines = self._lines()
        tip = translate(f"verb.{kind}.{self._verb.value}.tip", self._lang) if self._verb.value else ""
        if not lines and self._chosen:
            made = "line" in self._chosen[1].required_arguments
            tip += " " + translate("panel.operate.nothing" if made else "panel.operate.missing", self._lang)
        update_traits(
            self._tip, value=f'<div class="hasim-operate-tip" lang="{self._lang}" style="{PANEL_STYLE}">{tip}</div>'
        )
        self._commands.show(lines.items())
        runnable = [tool for tool in lines if tool != PCS or lookup(PCS) is not None]
        set_options(self._tool, tuple((translate(f"command.tool.{tool}", self._lang), tool) for tool in runnable))
        update_traits(self._do, disabled=not lines)

    def _act(self) -> None:
        self._controller.run_actions(self._deed)

    def _deed(self) -> UserAction | None:
        lines = self._lines()
        if self._chosen is None or not lines:
            return None
        (_, name), command = self._chosen
        line = lines.get(self._tool.value) or lines.get(LOW) or next(iter(lines.values()))
        if not command.runs_on:
            return create_run_action(require_admin_node(self._controller.session.world, self._controller.lang), line)
        return create_run_action(name if command.runs_on == "target" else str(self._words[command.runs_on].value), line)
