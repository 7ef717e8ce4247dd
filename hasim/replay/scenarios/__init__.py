"""Scenarios: registered functions that build a session's initial world from `ScenarioOptions`."""

from hasim.replay.scenarios import bare_servers, imported, running_cluster
from hasim.replay.scenarios.header_validation import ScenarioOptions, build_initial_world, register_scenario

_BUILDERS = (bare_servers, imported, running_cluster)
"""Modules that must be imported because they register scenarios."""

__all__ = ["ScenarioOptions", "build_initial_world", "register_scenario"]
