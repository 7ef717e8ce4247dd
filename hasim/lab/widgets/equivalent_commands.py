"""Find the crm, pcs and low-level equivalents of a command, and list them with copy buttons."""

import json
from collections.abc import Iterable
from html import escape
from typing import Any, TypedDict

import ipywidgets as widgets

from hasim.core.cib import Cib, Dialect
from hasim.i18n import translate
from hasim.lab.model.controller import BoardController
from hasim.lab.model.history import list_worlds
from hasim.lab.notebook import find_variable_name
from hasim.lab.widgets.base import create_label
from hasim.lab.widgets.frontend_widget import FrontendWidget, create_json_trait
from hasim.replay.log.inputs import FaultAction, RunAction, WriteAction
from hasim.session import Session, Step
from hasim.simulator.linux.shell.quoting import quote_command
from hasim.simulator.stack import World
from hasim.simulator.stack.status.cluster_status import get_node_cib
from hasim.simulator.tools.equivalents import CommandLanguage, ShellCommand, translate_change, translate_runtime_command
from hasim.simulator.tools.equivalents.verbs import CRM, LOW, PCS

SHELL, PYTHON = "shell", "python"
TOOLS = {CommandLanguage.CRM: CRM, CommandLanguage.PCS: PCS, CommandLanguage.LOW_LEVEL: LOW}

ToolCommands = tuple[tuple[str, str], ...]
"""A tuple of (syntax, command line) pairs."""


def find_last_equivalents(session: Session, name: str = "session") -> ToolCommands:
    """Return the equivalents of the last command. A fault is returned as a Python call on the variable `name`."""
    worlds = list_worlds(session)
    for before, step in reversed(list(zip(worlds, session.history, strict=False))):
        match step.input.action:
            case RunAction(at, line):
                return find_equivalents(before, at, line, step)
            case FaultAction(kind, where):
                keywords = [f"{key}={json.dumps(value)}" for key, value in where.items()]
                arguments = ", ".join([f'"{kind}"', *keywords])
                return ((PYTHON, f"{name}.fault({arguments})"),)
            case WriteAction():
                return ()
    return ()


def find_equivalents(before: World, node: str, line: str, step: Step) -> ToolCommands:
    """Return the equivalents of the command line that `step` ran, or the line itself if there are none."""
    commands = _flatten(translate_runtime_command(line, before.dialect).items())
    if not commands:
        commands = _derive_from_cib_change(get_node_cib(before, node), get_node_cib(step.world, node), before.dialect)
    return commands or ((SHELL, line),)


def _derive_from_cib_change(before: Cib | None, after: Cib | None, dialect: Dialect) -> ToolCommands:
    if before is None or after is None or before.configuration is after.configuration:
        return ()
    return _flatten(translate_change(before, after, dialect).items())


def _flatten(by_language: Iterable[tuple[CommandLanguage, list[ShellCommand]]]) -> ToolCommands:
    return tuple((TOOLS[language], command.line) for language, commands in by_language for command in commands)


class CommandRow(TypedDict):
    """A command line and the name of its tool family."""

    tool: str
    text: str


class CommandLabels(TypedDict):
    """The labels of the copy button."""

    copy: str
    copied: str


class CommandList(FrontendWidget):
    """A widget that lists equivalent command lines for each tool family (``crm``, ``pcs``, ``low``)."""

    view = "command_list"
    lines: list[CommandRow] | None = create_json_trait()
    labels: CommandLabels | None = create_json_trait()

    def __init__(self, lang: str, **traits: Any) -> None:
        labels: CommandLabels = {"copy": translate("command.copy", lang), "copied": translate("command.copied", lang)}
        super().__init__(labels=labels, **traits)
        self._lang = lang

    def show(self, lines: Iterable[tuple[str, str]]) -> None:
        """Show command lines, each labeled with its tool family.

        A terminal would execute a line break or other control character as soon as it is pasted. Lines that contain
        such characters are therefore replaced by an equivalent printable line.
        """
        rows: list[CommandRow] = []
        for tool, line in lines:
            text = line if line.isprintable() else quote_command("eval", line)
            rows.append({"tool": translate(f"command.tool.{tool}", self._lang), "text": text})
        self.lines = rows


class EquivalentCommandsPanel:
    """A panel that shows the output of the last step, and its command in crm, pcs and low-level syntax."""

    def __init__(self, controller: BoardController, lang: str) -> None:
        self._controller = controller
        self._lang = lang
        self._label = create_label("")
        self.commands = CommandList(lang).add_class("hasim-equivalents")
        self._output = widgets.HTML()
        self.widget = widgets.VBox([self._label, self.commands, self._output])

    def refresh(self) -> None:
        """Show the equivalents of the last command."""
        session = self._controller.session
        commands = find_last_equivalents(session, find_variable_name(session, "session"))
        self.commands.show(commands)
        label = translate("panel.commands.last" if commands else "panel.commands.none", self._lang)
        self._label.value = escape(label)
        printed = escape(self._controller.outcome.printed)
        self._output.value = f'<pre class="hasim-printed">{printed}</pre>' if printed else ""
