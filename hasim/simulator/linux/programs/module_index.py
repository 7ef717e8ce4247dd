"""An index of the modules that implement the base system's programs. Importing it registers them."""

from hasim.data import load_toml
from hasim.simulator.linux.packages.executables import NO_EFFECT_PROGRAMS, POSTGRES_SETUP_PROGRAMS
from hasim.simulator.linux.programs.registry import register_module

for _module, _names in load_toml("programs")["modules"].items():
    register_module(f"hasim.simulator.linux.programs.{_module}", _names)
register_module("hasim.simulator.linux.programs.system.postgres", list(POSTGRES_SETUP_PROGRAMS.values()))
register_module("hasim.simulator.linux.programs.system.no_effect", NO_EFFECT_PROGRAMS)
