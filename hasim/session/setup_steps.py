"""Inputs that run before a session's history starts, such as the fault of a troubleshooting exercise."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any, Final

from hasim.linux.execution_budget import spend
from hasim.pacemaker.world import World
from hasim.session.inputs import SessionError, parse_input
from hasim.session.steps import Step, run_step

SETUP_KEY: Final = "prepared"
"""The header key for setup inputs. They are not part of the history and cannot be undone."""


def run_setup_steps(world: World, header: Mapping[str, Any]) -> tuple[Step, ...]:
    """Run the header's setup inputs, then clear the shell histories. Raises SessionError."""
    inputs = header.get(SETUP_KEY) or []
    if not isinstance(inputs, list):
        raise SessionError(f"{SETUP_KEY} must be a list of inputs")
    steps: list[Step] = []
    for session_input in inputs:
        steps.append(run_step(world, parse_input(session_input, world.machines)))
        world = steps[-1].world
        spend()
    return (*steps[:-1], replace(steps[-1], world=_clear_shell_histories(world))) if steps else ()


def _clear_shell_histories(world: World) -> World:
    machines = {
        name: replace(machine, shell=replace(machine.shell, history=())) for name, machine in world.machines.items()
    }
    return replace(world, machines=machines)
