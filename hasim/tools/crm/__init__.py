"""The program `crm` (crmsh): runs one command, the lines of a file (``-f``), or lines from standard input.

=========== ==============================================================================
program     the options of crm, and where its lines are read from
shell       the state of one run: the current level, the configuration that is being edited
tree        the classes `Level` and `Command`
root        the top level, and the tree of all levels
levels      one module per level: resource, node, cluster, cib, options ...
configure   `crm configure`: editing, checking and committing the configuration
history     `crm history`: events and transitions, read from the logs of all nodes
preferences the settings of `crm options`
=========== ==============================================================================
"""

from __future__ import annotations

from hasim.linux.programs import registry
from hasim.linux.programs.context import ProgramContext
from hasim.tools.crm.program import run
from hasim.tools.crm.root_level import ROOT


@registry.program("crm")
def crm(context: ProgramContext, arguments: list[str]) -> int:
    """Run crm. The exit status is 0, 1 if a command failed, 2 for a wrong command line."""
    return run(context, arguments, ROOT)
