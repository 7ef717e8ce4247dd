"""The registry that maps program names to their implementations.

A program is a function `(context, arguments) -> exit status`, decorated with `@program("name")`. Its module is
imported on first use, through `hasim.simulator.linux.programs.module_index` for the base system and
`hasim.simulator.tools.PROGRAMS` for the cluster tools.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from importlib import import_module
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from hasim.simulator.linux.programs.context import ProgramContext


Program = Callable[["ProgramContext", list[str]], int]

_modules: dict[str, str] = {}
_programs: dict[str, Program] = {}


def program(*program_names: str) -> Callable[[Program], Program]:
    """Register a function as the program with these names."""

    def register(function: Program) -> Program:
        for name in program_names:
            _programs[name] = function
        return function

    return register


def register_module(module: str, program_names: Iterable[str]) -> None:
    """Register the module (a full dotted name) to import when one of the given programs is looked up."""
    for name in program_names:
        _modules[name] = module


def lookup(name: str) -> Program | None:
    """Return the program with the given name, or None if there is none."""
    if name not in _programs and name in _modules:
        import_module(_modules[name])
    return _programs.get(name)


def run_program(context: ProgramContext, name: str, arguments: list[str]) -> int:
    """Run a program in a context and return its exit status; 127 if there is no such program."""
    function = lookup(name)
    if function is None:
        return context.fail(f"{name}: command not found", 127)
    return function(context, arguments)


def list_programs() -> list[str]:
    """Return the sorted names of all known programs."""
    return sorted(_modules.keys() | _programs.keys())
