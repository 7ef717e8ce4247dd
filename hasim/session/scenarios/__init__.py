"""Scenarios: the initial worlds of sessions, with servers, installed software and a configuration.

A scenario is a function from a :class:`ScenarioOptions` to a :class:`~hasim.linux.world.World`, registered by name with
:func:`register_scenario`. The simulation itself brings the world into its initial state.
"""

from hasim.session.scenarios import bare_servers, imported, running_cluster
from hasim.session.scenarios.options import ScenarioOptions, build_initial_world, register_scenario

_BUILDERS = (bare_servers, imported, running_cluster)
"""Modules that must be imported because they register scenarios."""

__all__ = ["ScenarioOptions", "build_initial_world", "register_scenario"]
