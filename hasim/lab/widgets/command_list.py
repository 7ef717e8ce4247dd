"""A list of command lines, each with a button that copies it."""

from collections.abc import Iterable
from pathlib import Path
from typing import Any

import anywidget
import traitlets

from hasim.i18n import say
from hasim.lab.styles import load_css
from hasim.lab.widgets.base import change
from hasim.tools.quoting import typed

STATIC = Path(__file__).parents[1] / "static"


class CommandList(anywidget.AnyWidget):
    """Equivalent command lines, one or more for each family of tools (``crm``, ``pcs``, ``low``)."""

    _esm = STATIC / "commands.js"
    _css = load_css("commands")
    lines = traitlets.List(traitlets.Dict()).tag(sync=True)
    words = traitlets.Dict().tag(sync=True)

    def __init__(self, lang: str, **traits: Any) -> None:
        words = {"copy": say("command.copy", lang), "copied": say("command.copied", lang)}
        super().__init__(words=words, **traits)
        self._lang = lang

    def show(self, lines: Iterable[tuple[str, str]]) -> None:
        """Show these command lines, each with the family of tools that it belongs to.

        A line with a line break or another control character, which a terminal would execute as soon as it is pasted,
        is replaced by a single printable line that does the same.
        """
        plain = [(tool, line if line.isprintable() else typed("eval", line)) for tool, line in lines]
        rows = [{"tool": say(f"command.tool.{tool}", self._lang), "text": line} for tool, line in plain]
        change(self, lines=rows)
