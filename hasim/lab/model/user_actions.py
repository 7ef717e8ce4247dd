"""Deeds: the command, saved file or fault that a click stands for."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from hasim.i18n import say
from hasim.pacemaker import World


@dataclass(frozen=True, slots=True)
class Deed:
    """An action on the session: the data of an input, and the text for the log if it is not a command.

    `first` are deeds to be done before it, such as saving a file. If one of them fails, the rest is not done, unless
    `always` is set, as for lines that are typed one after the other.
    """

    data: Mapping[str, Any]
    note: str = ""
    first: tuple["Deed", ...] = ()
    always: bool = False

    def shown(self, world: World) -> str:
        """The text for the log: the note, or else the prompt and the command."""
        if self.note:
            return self.note
        return prompt(world, self.data["at"]) + str(self.data["run"])


def prompt(world: World, node: str) -> str:
    """The prompt of the node's login shell."""
    cwd = world.machines[node].shell.cwd
    return f"[root@{node} {'~' if cwd == '/root' else cwd.rsplit('/', 1)[-1] or '/'}]# "


def run(node: str, line: str) -> Deed:
    """A command line typed on a node."""
    return Deed({"at": node, "run": line})


def save(node: str, path: str, text: str, lang: str) -> Deed:
    """Save a file on a node, as an editor does."""
    return Deed({"at": node, "write": path, "text": text}, say("board.saved", lang, node=node, path=path))


def power(node: str, on: bool, lang: str) -> Deed:
    """Switch a machine on, or cut its power."""
    verb = "on" if on else "off"
    key = "board.power_on.command" if on else "board.power_off.command"
    return Deed({"fault": f"power-{verb}", "node": node}, say(key, lang, node=node))


@dataclass(slots=True)
class Outcome:
    """The log of a step: the commands, the output of the last one, and an error of hasim itself."""

    lines: list[str] = field(default_factory=list)
    printed: str = ""
    error: str = ""
