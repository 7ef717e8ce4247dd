"""The terminal widget, and the panel with a terminal for each node."""

import re
from collections.abc import Callable
from typing import Any

import anywidget
import ipywidgets as widgets
import traitlets

from hasim.i18n import translate
from hasim.lab.model.controller import BoardController
from hasim.lab.model.user_actions import UserAction, create_run_action, format_prompt
from hasim.lab.widgets.base import STATIC, add_description, create_label, load_css, update_traits
from hasim.session import Session
from hasim.session.inputs import RunAction
from hasim.session.terminal.shell_input import complete_line, is_complete_command, split_commands


class TerminalWidget(anywidget.AnyWidget):
    """Shows `screen` above `prompt`; the arrow keys walk through `history`, oldest first.

    `run` is called with the typed text, `complete` with the text and the cursor position when Tab is pressed, `clear`
    when Ctrl+L is pressed.
    """

    _esm = STATIC / "terminal.js"
    _css = load_css("terminal")
    screen = traitlets.Unicode().tag(sync=True)
    prompt = traitlets.Unicode().tag(sync=True)
    history = traitlets.List(traitlets.Unicode()).tag(sync=True)
    label = traitlets.Unicode().tag(sync=True)

    def __init__(
        self, run: Callable[[str], None], complete: Callable[[str, int], None], clear: Callable[[], None]
    ) -> None:
        super().__init__()
        self._run, self._complete, self._clear = run, complete, clear
        self.on_msg(lambda _, content, __: self.hear(content))

    def hear(self, content: Any) -> None:
        """Handle a message from the browser."""
        if "run" in content:
            self._run(str(content["run"]))
        elif "complete" in content:
            self._complete(str(content["complete"]), int(content["at"]))
        elif "clear" in content:
            self._clear()

    def set_input(self, line: str, at: int | None = None) -> None:
        """Replace the text on the input line and place the cursor, by default at its end."""
        self.send({"line": line, "at": len(line) if at is None else at})


MAX_COMMANDS = 50
"""The greatest number of commands that are shown with their output."""
MAX_OUTPUT_LENGTH = 20_000
"""The greatest number of characters of an output that are shown; a longer one is shown without its middle."""
COLOURS = re.compile(r"\x1b\[[0-9;]*[a-zA-Z]")


class TerminalPanel:
    """A node to select, and its terminal; the arrow keys recall earlier commands."""

    def __init__(self, controller: BoardController, lang: str) -> None:
        self._controller, self._lang = controller, lang
        self._cleared: dict[str, int] = {}
        self._offers: tuple[str, ...] = ()
        self._node = widgets.Dropdown(
            options=controller.session.nodes, layout=widgets.Layout(width="9em", margin="2px")
        )
        self._node.observe(lambda _: self.refresh(), "value")
        self._node.add_class("hasim-terminal-node")
        self.terminal = TerminalWidget(self._enter, self._complete, self._clear)
        keys = create_label(translate("panel.terminal.keys", lang))
        row = widgets.HBox([add_description(translate("panel.terminal.node", lang), self._node), keys])
        self.widget = widgets.VBox([row, self.terminal])

    def refresh(self) -> None:
        """Show the commands of the selected node and their output, and update the history."""
        session, node = self._controller.session, self._node.value
        since = self._cleared[node] = min(self._cleared.get(node, 0), len(session.history))
        shown = format_transcript(session, node, since, self._lang)
        if self._offers:
            shown = "\n".join(filter(None, [shown, format_columns(self._offers)]))
        with self.terminal.hold_sync():  # history and screen must change together
            update_traits(
                self.terminal,
                screen=shown,
                prompt=format_prompt(session.world, node).rstrip(),
                history=list(list_command_history(session, node)),
                label=translate("panel.terminal.label", self._lang, node=node),
            )

    def _enter(self, text: str) -> None:
        """Run the typed or pasted commands; if the last one is incomplete, let the learner continue it."""
        self._offers = ()
        node, lines = self._node.value, split_commands(text)
        if not lines:
            self.refresh()
        elif not is_complete_command(lines[-1]):
            self.terminal.set_input(text if text.endswith("\n") else f"{text}\n")
        else:
            self._controller.run_actions(lambda: _combine_lines(node, lines))

    def _complete(self, text: str, cursor: int) -> None:
        completion = complete_line(self._controller.session.world, self._node.value, text, cursor)
        self._offers = completion.candidates if completion.line == text else ()
        if completion.line != text:
            self.terminal.set_input(completion.line, completion.cursor)
        self.refresh()

    def _clear(self) -> None:
        """Clear the screen; the session keeps the output."""
        self._offers = ()
        self._cleared[self._node.value] = len(self._controller.session.history)
        self.refresh()


def _combine_lines(node: str, lines: list[str]) -> UserAction:
    """Combine lines into one action that runs all of them, even after a failure."""
    return UserAction(
        create_run_action(node, lines[-1]).data,
        first=tuple(create_run_action(node, line) for line in lines[:-1]),
        always=True,
    )


def list_command_history(session: Session, node: str) -> tuple[str, ...]:
    """Return the distinct commands typed on a node, including undone ones, latest last."""
    steps = (*session.history, *session.redo_stack)
    lines = [
        step.input.action.line
        for step in steps
        if isinstance(step.input.action, RunAction) and step.input.action.node == node
    ]
    return tuple(reversed(dict.fromkeys(reversed(lines))))


def format_transcript(session: Session, node: str, since: int = 0, lang: str = "en") -> str:
    """Return the last commands on a node with their output, skipping the first `since` inputs."""
    worlds = [session.initial_world, *(step.world for step in session.history)]
    entries = []
    for before, step in list(zip(worlds, session.history, strict=False))[since:]:
        action = step.input.action
        if isinstance(action, RunAction) and action.node == node:
            printed = truncate_middle(COLOURS.sub("", step.result.stdout + step.result.stderr), lang)
            entries.append(f"{format_prompt(before, node)}{action.line}\n{printed.rstrip(chr(10))}".rstrip("\n"))
    return "\n".join(entries[-MAX_COMMANDS:])


def truncate_middle(text: str, lang: str) -> str:
    """Shorten a long text by removing its middle."""
    if len(text) <= MAX_OUTPUT_LENGTH:
        return text
    half = MAX_OUTPUT_LENGTH // 2
    left_out = translate("panel.terminal.left_out", lang, count=len(text) - 2 * half)
    return f"{text[:half]}\n{left_out}\n{text[-half:]}"


def format_columns(words: tuple[str, ...], width: int = 100) -> str:
    """Arrange words in columns, as a shell lists completions."""
    column_width = max(map(len, words)) + 2
    count = max(width // column_width, 1)
    rows = [words[start : start + count] for start in range(0, len(words), count)]
    return "\n".join("".join(word.ljust(column_width) for word in row).rstrip() for row in rows)
