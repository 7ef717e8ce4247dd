"""Convert generated pcs commands from 0.11 syntax to the syntax of a dialect's pcs release."""

from __future__ import annotations

import re
from typing import Final

from hasim.cib import Dialect

_SCORE: Final = r"[+-]?(?:\d+|INFINITY)"
_REWRITES: Final[dict[Dialect, tuple[tuple[str, str], ...]]] = {
    Dialect.V1_1: (
        (r"^(pcs resource (?:op )?defaults) update", r"\1"),
        (r"^pcs resource move-with-constraint", "pcs resource move"),
        (r"^(pcs resource move .*)--promoted$", r"\1--master"),
        (r"^(pcs resource (?:cleanup|refresh) \S+) node=", r"\1 --node "),
        (r"^(pcs resource failcount show \S+) node=", r"\1 "),
        (r"^pcs resource (?:status$|config\b)", "pcs resource show"),
        (r"^pcs stonith (meta|op)\b", r"pcs resource \1"),
        (r"^(pcs resource clone (\S+)) \2-clone(?!\S)", r"\1"),
        (r"^pcs stonith level delete (\S+) target (\S+) stonith", r"pcs stonith level remove \1 \2"),
        (r"^(pcs constraint .*) -- ", r"\1 "),
    ),
    Dialect.V3_0: (
        (
            rf"^(pcs constraint (?:colocation|location) add .*?) (?:-- )?({_SCORE})((?: \S+=\S+| --force)*)$",
            r"\1 score=\2\3",
        ),
        (r"^(pcs stonith confirm \S+) --force", r"\1 --yes"),
        (r"(^pcs constraint .*? |(?<= )role=)Master(?!\S)", r"\1Promoted"),
        (r"(^pcs constraint .*? |(?<= )role=)Slave(?!\S)", r"\1Unpromoted"),
    ),
}


def adapt_pcs_command(line: str, dialect: Dialect) -> str:
    """Return a pcs command in the syntax of a dialect's pcs, or "" if that release has no such command.

    Examples
    --------
    >>> adapt_pcs_command("pcs resource cleanup vip node=node1", Dialect.V1_1)
    'pcs resource cleanup vip --node node1'
    """
    from hasim.tools.pcs.releases import PcsRelease  # Loads the pcs program.

    for pattern, replacement in _REWRITES.get(dialect, ()):
        line = re.sub(pattern, replacement, line)
    is_missing = line.startswith("pcs ") and PcsRelease.from_dialect(dialect).lacks(line.removeprefix("pcs "))
    return "" if is_missing else line
