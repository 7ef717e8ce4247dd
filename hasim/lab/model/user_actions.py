"""Deeds: the command, saved file or fault that a click stands for."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from hasim.i18n import translate
from hasim.pacemaker import World


@dataclass(frozen=True, slots=True)
class UserAction:
    """An action on the session: the data of an input, and the text for the log if it is not a command.

    `first` are deeds to be done before it, such as saving a file. If one of them fails, the rest is not done, unless
    `always` is set, as for lines that are typed one after the other.
    """

    data: Mapping[str, Any]
    note: str = ""
    first: tuple["UserAction", ...] = ()
    always: bool = False

    def describe(self, world: World) -> str:
        """The text for the log: the note, or else the prompt and the command."""
        if self.note:
            return self.note
        return format_prompt(world, self.data["at"]) + str(self.data["run"])


def format_prompt(world: World, node: str) -> str:
    """The prompt of the node's login shell."""
    cwd = world.machines[node].shell.cwd
    return f"[root@{node} {'~' if cwd == '/root' else cwd.rsplit('/', 1)[-1] or '/'}]# "


def create_run_action(node: str, line: str) -> UserAction:
    """A command line typed on a node."""
    return UserAction({"at": node, "run": line})


def create_write_action(node: str, path: str, text: str, lang: str) -> UserAction:
    """Save a file on a node, as an editor does."""
    return UserAction({"at": node, "write": path, "text": text}, translate("board.saved", lang, node=node, path=path))


def create_power_action(node: str, on: bool, lang: str) -> UserAction:
    """Switch a machine on, or cut its power."""
    verb = "on" if on else "off"
    key = "board.power_on.command" if on else "board.power_off.command"
    return UserAction({"fault": f"power-{verb}", "node": node}, translate(key, lang, node=node))


@dataclass(slots=True)
class StepOutcome:
    """The log of a step: the commands, the output of the last one, and an error of hasim itself."""

    lines: list[str] = field(default_factory=list)
    printed: str = ""
    error: str = ""
