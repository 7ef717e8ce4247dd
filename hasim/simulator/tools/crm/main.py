"""Registration of `crm` and its bootstrap scripts as programs."""

from functools import partial

from hasim.simulator.linux.packages.executables import BOOTSTRAP_SCRIPTS
from hasim.simulator.linux.programs import registry
from hasim.simulator.linux.programs.context import ProgramContext
from hasim.simulator.tools.crm.program import run
from hasim.simulator.tools.crm.root_level import ROOT


@registry.program("crm")
def crm(context: ProgramContext, arguments: list[str]) -> int:
    """Run crm. The exit status is 0 on success, 1 if a command failed, and 2 for a usage error."""
    return run(context, arguments, ROOT)


def _run_bootstrap_script(command: str, context: ProgramContext, arguments: list[str]) -> int:
    return run(context, ["cluster", command, *arguments], ROOT)


for _name in BOOTSTRAP_SCRIPTS:
    registry.program(_name)(partial(_run_bootstrap_script, _name.rpartition("-")[2]))
