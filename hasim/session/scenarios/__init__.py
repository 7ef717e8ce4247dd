"""Scenarios: the initial worlds of sessions, with servers, installed software and a configuration.

A scenario is a function from a :class:`Plan` to a :class:`~hasim.linux.world.World`, registered by name with
:func:`scenario`. The simulation itself brings the world into its initial state.
"""

from hasim.session.scenarios import bare_servers, imported, running_cluster
from hasim.session.scenarios.options import Plan, scenario, start_world

_BUILDERS = (bare_servers, imported, running_cluster)
"""Modules that must be imported because they register scenarios."""

__all__ = ["Plan", "scenario", "start_world"]
