"""Configuration errors that only a running cluster reveals. `hasim.explain.checks` finds the others."""

from __future__ import annotations

from typing import Final

from hasim.cib import Cib
from hasim.cib.duration import parse_duration
from hasim.cluster.primitive_lookup import list_primitives
from hasim.cluster.sbd.state import read_sysconfig
from hasim.cluster.sbd.watchdog_checks import read_configured_timeout
from hasim.cluster.world import World
from hasim.core.scheduler.unpack.cib import unpack_cluster
from hasim.explain.checks import ConfigError

UNFENCED_MESSAGE: Final = "check.error.unfenced"


def build_unfenced_error(node: str) -> ConfigError:
    """Return the error for a node that the cluster does not fence after it loses power."""
    return ConfigError(f"node:{node} unfenced", node, frozenset(), UNFENCED_MESSAGE)


def find_watchdog_errors(world: World, cib: Cib) -> tuple[ConfigError, ...]:
    """Return an error if ``stonith-watchdog-timeout`` is below the SBD timeout, or unset when only SBD can fence."""
    name, value = "stonith-watchdog-timeout", read_configured_timeout(cib).strip()
    if value in ("", "0", "0s") and len(world.nodes) > 1 and all(world.stacks[node].sbd for node in world.nodes):
        has_device = any(primitive.get("class") == "stonith" for primitive in list_primitives(cib))
        if not has_device and unpack_cluster(cib, int(world.now)).options.fencing_enabled:
            return (ConfigError(f"property:{name} unset", name, frozenset(), "check.error.watchdog.unset"),)
    settings = (read_sysconfig(world.machines[node].files) for node in world.nodes)
    longest = max((parse_duration(item.get("SBD_WATCHDOG_TIMEOUT")) for item in settings), default=0)
    if value.startswith("-") or not 0 < parse_duration(value) < longest:
        return ()
    fields = {"value": value, "seconds": str(longest // 1000)}
    return (ConfigError(f"property:{name} short", name, frozenset(), "check.error.watchdog", fields),)
