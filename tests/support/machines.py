"""Helpers that create two bare servers without cluster software, for machine and shell tests."""

from dataclasses import replace
from functools import cache

from hasim.replay.scenarios import build_initial_world
from hasim.simulator.stack import Simulation, World
from hasim.simulator.tools.runtime.shell_runner import CommandResult, run_line


@cache
def bare_world(dialect: str = "1.1") -> World:
    """Return a world with two booted servers and a gateway, at 2020-05-03 00:00 UTC."""
    return build_initial_world(
        {"scenario": "bare", "dialect": dialect, "timezone": "UTC", "start": "2020-05-03T00:00:00+00:00"}
    )


def create_simulation(dialect: str = "1.1") -> Simulation:
    """Return a mutable copy of the bare world."""
    return Simulation(bare_world(dialect))


def run_shell(sim: Simulation, line: str, node: str = "node1") -> CommandResult:
    """Run a line on a node."""
    return run_line(sim, node, line)


def in_folder(files: dict[str, str]) -> Simulation:
    """Return a mutable world in which node1's working directory contains only these files."""
    sim = create_simulation()
    machine = sim.machines["node1"]
    machine = replace(machine, files=machine.files.mkdir("/root/work"))
    for name, text in files.items():
        machine = machine.with_file(f"/root/work/{name}", text)
    sim.machines["node1"] = replace(machine, shell=replace(machine.shell, cwd="/root/work"))
    return sim


def output(line: str, files: dict[str, str] | None = None) -> tuple[str, int]:
    """Run a command line in a directory with the given files and return its standard output and exit status."""
    result = run_shell(in_folder(files or {}), line)
    return result.stdout, result.exit
