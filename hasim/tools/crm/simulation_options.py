"""The arguments with which commands of crm choose the output of a simulation."""

from __future__ import annotations

import re

from hasim.tools.crm.shell import CrmShell

_VERBOSE = re.compile("v+")


def parse_simulation_options(shell: CrmShell, words: list[str]) -> list[str] | None:
    """The options of ``crm_simulate`` for these words; prints an error and returns None if one is unknown."""
    known = {"nograph": [], "actions": [], "scores": ["-s"], "utilization": ["-U"]}
    found: list[str] = []
    for word in words:
        if word not in known and not _VERBOSE.fullmatch(word):
            shell.console.error(f"Bad usage: '{shell.command_name} {' '.join(words)}'")
            return None
    for word in ("scores", "utilization"):
        found += known[word] if word in words else []
    return found
