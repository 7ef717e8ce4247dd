"""The tree of crm levels and commands, used for dispatch, help and completion."""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from hasim.tools.crm.shell import CrmShell

Function = Callable[["CrmShell", list[str]], bool | None]


class CommandError(Exception):
    """A command failed; the text is printed after the command's name."""


@dataclass(frozen=True, slots=True)
class CrmCommand:
    """A command of crm. `usage` lists its arguments as ``a [b] [rest ...]``; `aliases` are other, older names.

    `waits` marks a command after which ``crm -w`` waits until the cluster is idle again.
    """

    name: str
    usage: str
    function: Function
    aliases: tuple[str, ...] = ()
    waits: bool = False
    help: str = ""
    newer: tuple[str, ...] = ()
    """The names and aliases that crmsh lacks in dialect 1.1."""
    modelled: bool = True
    """False for a command of the real crm that is refused here."""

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
    """A level of crm (such as ``resource``) with its commands and the levels below it."""

    name: str
    help: str = ""
    needs_cib: bool = False
    """Whether it can only be entered if the CIB can be read."""
    on_leave: Callable[[CrmShell], bool] | None = None
    """Called when the level is left; returns False if that failed."""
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
        modelled: bool = True,
    ) -> Callable[[Function], Function]:
        """Decorator: add a function as a command of this level; `help`, or else its docstring, is the help text."""

        def register(function: Function) -> Function:
            text = help or (function.__doc__ or "").strip()
            self.commands[name] = CrmCommand(name, usage, function, aliases, waits, text, newer, modelled)
            return function

        return register

    def get_entries(self, *, old: bool = False) -> dict[str, CrmCommand | CommandLevel]:
        """Return the levels and commands here by name and alias; with `old` only those names that crmsh of 1.1 has."""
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
        begins = re.escape(word)
        for pattern in (begins,) if old else (begins, ".*".join(re.escape(letter) for letter in word)):
            matches = [entry for name, entry in names.items() if re.match(pattern, name, re.I)]
            if len(matches) == 1 or (old and matches and all(entry is matches[0] for entry in matches)):
                return matches[0]
        return None
