"""Parse the arguments that select the output of a simulation in crm."""

from __future__ import annotations

import re

from hasim.tools.crm.shell import CrmShell

_VERBOSE = re.compile("v+")


def parse_simulation_options(shell: CrmShell, words: list[str]) -> list[str] | None:
    """Return the options of ``crm_simulate`` for these words; prints an error and returns None if one is unknown."""
    known = {"nograph": [], "actions": [], "scores": ["-s"], "utilization": ["-U"]}
    options: list[str] = []
    for word in words:
        if word not in known and not _VERBOSE.fullmatch(word):
            shell.console.error(f"Bad usage: '{shell.command_name} {' '.join(words)}'")
            return None
    for word in ("scores", "utilization"):
        options += known[word] if word in words else []
    return options
