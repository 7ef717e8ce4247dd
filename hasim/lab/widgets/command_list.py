"""A list of command lines, each with a button that copies it."""

from collections.abc import Iterable
from pathlib import Path
from typing import Any

import anywidget
import traitlets

from hasim.i18n import translate
from hasim.lab.model.controller import BoardController
from hasim.lab.model.equivalent_commands import ToolCommands, find_last_equivalents
from hasim.lab.model.errors import report_error
from hasim.lab.notebook import find_variable_name
from hasim.lab.styles import load_css
from hasim.lab.widgets.base import update_traits
from hasim.linux.shell_quoting import quote_command

STATIC = Path(__file__).parents[1] / "static"


class CommandList(anywidget.AnyWidget):
    """Equivalent command lines, one or more for each family of tools (``crm``, ``pcs``, ``low``)."""

    _esm = STATIC / "command_list.js"
    _css = load_css("command_list")
    lines = traitlets.List(traitlets.Dict()).tag(sync=True)
    labels = traitlets.Dict().tag(sync=True)

    def __init__(self, lang: str, **traits: Any) -> None:
        labels = {"copy": translate("command.copy", lang), "copied": translate("command.copied", lang)}
        super().__init__(labels=labels, **traits)
        self._lang = lang

    def show(self, lines: Iterable[tuple[str, str]]) -> None:
        """Show these command lines, each with the family of tools that it belongs to.

        A line with a line break or another control character, which a terminal would execute as soon as it is pasted,
        is replaced by a single printable line that does the same.
        """
        plain = [(tool, line if line.isprintable() else quote_command("eval", line)) for tool, line in lines]
        rows = [{"tool": translate(f"command.tool.{tool}", self._lang), "text": line} for tool, line in plain]
        update_traits(self, lines=rows)


class EquivalentCommandsBar:
    """The last command in crm, pcs and low-level syntax."""

    def __init__(self, controller: BoardController) -> None:
        self._controller = controller
        self.widget = CommandList(controller.lang)
        self.widget.add_class("hasim-equivalents")

    def refresh(self) -> None:
        """Show the equivalents of the last command, unless they would reveal a hidden result."""
        try:
            session = self._controller.session
            commands: ToolCommands = (
                ()
                if self._controller.hidden
                else find_last_equivalents(session, find_variable_name(session, "session"))
            )
        except Exception as error:
            report_error(error)
            commands = ()
        self.widget.show(commands)
        update_traits(self.widget.layout, display=None if commands else "none")
