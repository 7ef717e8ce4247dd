"""What was done to a cluster before a session begins, as for an exercise that starts with a broken one."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any, Final

from hasim.linux.execution_budget import spend
from hasim.pacemaker.world import World
from hasim.session.inputs import SessionError, parse_input
from hasim.session.steps import Step, run_step

SETUP_KEY: Final = "prepared"
"""The key of a session's head for the inputs that belong to its starting point.

They are no part of its history: nothing that goes back takes them back, and nothing that lists what was done has them.
"""


def run_setup_steps(world: World, head: Mapping[str, Any]) -> tuple[Step, ...]:
    """The steps of that key, played from `world`. Raises SessionError.

    After the last one, the shells do not remember the commands: whoever typed them was somebody else.
    """
    given = head.get(SETUP_KEY) or []
    if not isinstance(given, list):
        raise SessionError(f"{SETUP_KEY} must be a list of inputs")
    steps: list[Step] = []
    for each in given:
        steps.append(run_step(world, parse_input(each, world.machines)))
        world = steps[-1].world
        spend()
    return (*steps[:-1], replace(steps[-1], world=_clear_shell_histories(world))) if steps else ()


def _clear_shell_histories(world: World) -> World:
    machines = {
        name: replace(machine, shell=replace(machine.shell, history=())) for name, machine in world.machines.items()
    }
    return replace(world, machines=machines)
