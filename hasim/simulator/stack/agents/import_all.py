"""Register all agents by importing every module in this package and its subpackages."""

from importlib import import_module
from pkgutil import walk_packages

from hasim.simulator.stack import agents
from hasim.simulator.stack.agents import list_agents

__all__ = ["list_agents"]

for _module in sorted(info.name for info in walk_packages(agents.__path__, f"{agents.__name__}.")):
    import_module(_module)
import_module("hasim.simulator.stack.remote.agent")
