"""What was done to a cluster before a session begins, as for an exercise that starts with a broken one."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any, Final

from hasim.linux.execution_budget import spend
from hasim.pacemaker.world import World
from hasim.session.inputs import SessionError, read_input
from hasim.session.steps import Step, play

PREPARED: Final = "prepared"
"""The key of a session's head for the inputs that belong to its starting point.

They are no part of its history: nothing that goes back takes them back, and nothing that lists what was done has them.
"""


def prepared(world: World, head: Mapping[str, Any]) -> tuple[Step, ...]:
    """The steps of that key, played from `world`. Raises SessionError.

    After the last one, the shells do not remember the commands: whoever typed them was somebody else.
    """
    given = head.get(PREPARED) or []
    if not isinstance(given, list):
        raise SessionError(f"{PREPARED} must be a list of inputs")
    steps: list[Step] = []
    for each in given:
        steps.append(play(world, read_input(each, world.machines)))
        world = steps[-1].world
        spend()
    return (*steps[:-1], replace(steps[-1], world=_without_histories(world))) if steps else ()


def _without_histories(world: World) -> World:
    machines = {
        name: replace(machine, shell=replace(machine.shell, history=())) for name, machine in world.machines.items()
    }
    return replace(world, machines=machines)
