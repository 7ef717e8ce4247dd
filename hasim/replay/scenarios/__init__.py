"""Scenarios: functions that build a session's initial world from `ScenarioOptions`."""

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from hasim.data import load_toml
from hasim.replay.editions import has_first_rules
from hasim.replay.scenarios.bare_servers import build_bare
from hasim.replay.scenarios.handlers import register_subsystems
from hasim.replay.scenarios.header_validation import parse_header
from hasim.replay.scenarios.imported import build_imported
from hasim.replay.scenarios.running_cluster import build_tutorial, build_two_servers
from hasim.simulator.stack.status.http_client import start_client
from hasim.simulator.stack.world import World

_BUILDERS = {"bare": build_bare, "own": build_imported, "tutorial": build_tutorial, "two-servers": build_two_servers}


def build_initial_world(header: Mapping[str, Any]) -> World:
    """Build the world that a header describes. Raises ValueError or CibError."""
    register_subsystems()
    options = parse_header(header, _BUILDERS)
    world = _BUILDERS[options.scenario](options)
    if header.get("revision") in load_toml("saved_attempts")["ignore_owners"]:
        machines = {name: replace(machine, checks_owners=False) for name, machine in world.machines.items()}
        world = replace(world, machines=machines)
    if has_first_rules(header) and not options.dialect.accepts_fencing_enabled:  # The attempt may rely on them.
        machines = {name: replace(machine, respells_properties=True) for name, machine in world.machines.items()}
        world = replace(world, machines=machines)
    return start_client(world)
