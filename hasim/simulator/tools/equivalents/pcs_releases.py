"""Convert generated pcs commands from 0.11 syntax to the syntax of a dialect's pcs release."""

import re

from hasim.core.cib import Dialect
from hasim.data import load_table


def adapt_pcs_command(line: str, dialect: Dialect) -> str:
    """Return a pcs command in the syntax of a dialect's pcs, or "" if that release has no such command.

    Examples
    --------
    >>> adapt_pcs_command("pcs resource cleanup vip node=node1", Dialect.V1_1)
    'pcs resource cleanup vip --node node1'
    """
    from hasim.simulator.tools.pcs.releases import PcsRelease  # Loads the pcs program.

    for pattern, replacement in load_table("pcs", "rewrites").get(dialect.value, ()):
        line = re.sub(pattern, replacement, line)
    is_missing = line.startswith("pcs ") and PcsRelease.from_dialect(dialect).lacks(line.removeprefix("pcs "))
    return "" if is_missing else line
