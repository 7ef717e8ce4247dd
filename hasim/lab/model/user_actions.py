"""The session inputs that clicks trigger, and the log of a step."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from hasim.i18n import translate
from hasim.replay.terminal.shell_input import format_prompt
from hasim.simulator.stack import World


@dataclass(frozen=True, slots=True)
class UserAction:
    """A session input, with the text to log if it is not a command."""

    data: Mapping[str, Any]
    note: str = ""

    def describe(self, world: World) -> str:
        """Return the note, or else the prompt and the command."""
        if self.note:
            return self.note
        return format_prompt(world, self.data["at"]) + str(self.data["run"])


def create_run_action(node: str, line: str) -> UserAction:
    """Return the action that runs a command line on a node."""
    return UserAction({"at": node, "run": line})


def create_write_action(node: str, path: str, text: str, lang: str) -> UserAction:
    """Return the action that saves a file on a node."""
    return UserAction({"at": node, "write": path, "text": text}, translate("board.saved", lang, node=node, path=path))


def create_power_action(node: str, on: bool, lang: str) -> UserAction:
    """Return the action that switches a node on or cuts its power."""
    verb = "on" if on else "off"
    key = "board.power_on.command" if on else "board.power_off.command"
    return UserAction({"fault": f"power-{verb}", "node": node}, translate(key, lang, node=node))


@dataclass(slots=True)
class StepOutcome:
    """The log of a step: its commands, the output of the last one, and an error message from hasim."""

    lines: list[str] = field(default_factory=list)
    printed: str = ""
    error: str = ""
    failed: bool = False
    """Whether the last command was rejected, in which case `printed` holds the reason."""
    is_remark: bool = False
    """Whether `lines` say how a session was opened, and so must be shown whole."""
    warning: str = ""
    """A short remark about the cluster after a step that did not raise an error."""
    earlier_output: dict[int, str] = field(default_factory=dict)
    """The output of the commands before the last one, by their index in `lines`."""
    reply: str = ""
    """The caption of an action that has no events of its own, until the diagram has shown it."""

    def add_command(self, line: str) -> None:
        """Log another command, and keep the output so far with the previous one."""
        if self.lines:
            self.earlier_output[len(self.lines) - 1] = self.printed
            self.printed = ""
        self.lines.append(line)
