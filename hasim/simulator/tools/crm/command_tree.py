"""The tree of crm levels and commands, used for dispatch, help and completion."""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from hasim.simulator.tools.crm.shell import CrmShell

Function = Callable[["CrmShell", list[str]], bool | None]


class CommandError(Exception):
    """Raised when a command fails. The message is printed after the command name."""


@dataclass(frozen=True, slots=True)
class CrmCommand:
    """A crm command. `usage` lists its arguments as ``a [b] [rest ...]``, and `aliases` lists its older names.

    If `waits` is true, ``crm -w`` waits for the cluster to become idle after the command.
    """

    name: str
    usage: str
    function: Function
    aliases: tuple[str, ...] = ()
    waits: bool = False
    help: str = ""
    newer: tuple[str, ...] = ()
    """The command names and aliases that are not available in dialect 1.1."""
    simulated: bool = True
    """False for a real crm command that is not simulated."""

    def check_argument_count(self, arguments: list[str]) -> None:
        """Raise CommandError if the number of arguments does not fit the usage."""
        words = re.findall(r"\[[^]]*\]|\S+", self.usage)
        least = sum(not word.startswith("[") for word in words)
        endless = bool(words) and words[-1].endswith("...]")
        given = len(arguments)
        if least == len(words) and given != least:
            raise CommandError(f"Expected ({self.usage}), takes exactly {least} arguments ({given} given)")
        if given < least:
            raise CommandError(f"Expected ({self.usage}), takes at least {least} arguments ({given} given)")
        if not endless and given > len(words):
            raise CommandError(f"Expected ({self.usage}), takes at most {len(words)} arguments ({given} given)")


@dataclass
class CommandLevel:
    """A crm level, such as ``resource``, with its commands and sublevels."""

    name: str
    help: str = ""
    needs_cib: bool = False
    """Whether entering the level requires a readable CIB."""
    on_leave: Callable[[CrmShell], bool] | None = None
    """A hook that is called when leaving the level and returns False on failure."""
    commands: dict[str, CrmCommand] = field(default_factory=dict)
    levels: dict[str, CommandLevel] = field(default_factory=dict)

    def command(
        self,
        name: str,
        usage: str = "",
        *,
        aliases: tuple[str, ...] = (),
        waits: bool = False,
        newer: tuple[str, ...] = (),
        help: str = "",
        simulated: bool = True,
    ) -> Callable[[Function], Function]:
        """Return a decorator that registers a command. `help` defaults to the docstring as a lowercase phrase."""

        def register(function: Function) -> Function:
            summary = (function.__doc__ or "").replace("``", "").removesuffix(".")
            text = help or summary[:1].lower() + summary[1:]
            self.commands[name] = CrmCommand(name, usage, function, aliases, waits, text, newer, simulated)
            return function

        return register

    def get_entries(self, *, old: bool = False) -> dict[str, CrmCommand | CommandLevel]:
        """Return the sublevels and commands by name and alias. With `old`, omit entries missing from dialect 1.1."""
        entries: dict[str, CrmCommand | CommandLevel] = {**self.levels}
        for command in self.commands.values():
            newer = command.newer if old else ()
            entries |= {name: command for name in (command.name, *command.aliases) if name not in newer}
        return entries

    def find(self, word: str, *, old: bool) -> CrmCommand | CommandLevel | None:
        """Find a level or command by name or unambiguous abbreviation, or return None."""
        names = self.get_entries(old=old)
        if word in names:
            return names[word]
        patterns = [re.escape(word)]
        if not old:
            # If the word is not a unique prefix, other letters may come between its letters.
            patterns.append(".*".join(re.escape(letter) for letter in word))
        for pattern in patterns:
            matches = [entry for name, entry in names.items() if re.match(pattern, name, re.I)]
            if len(matches) == 1 or (old and matches and all(entry is matches[0] for entry in matches)):
                return matches[0]
        return None
