"""The cluster's command-line tools: crm, pcs, crm_mon and the other programs that an administrator types on a node.

Importing this package registers the name of every tool, so that a simulated shell can find its module.
"""

from hasim.data import load_toml
from hasim.simulator.linux.packages.executables import BOOTSTRAP_SCRIPTS
from hasim.simulator.linux.programs.registry import register_module

PROGRAMS = {name: f"hasim.simulator.tools.{module}" for name, module in load_toml("programs")["tools"].items()}
"""Maps each tool name to the module that implements it."""

for _name, _module in PROGRAMS.items():
    register_module(_module, [_name])
register_module("hasim.simulator.tools.crm.main", BOOTSTRAP_SCRIPTS)
