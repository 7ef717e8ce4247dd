"""The packages that install fence agents.

Enterprise Linux has a package for each agent or family of agents. Elsewhere, one package has all of them.
"""

from functools import cache
from typing import Final

from hasim.data import load_toml
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.os_profile import OsProfile

COMMON_PACKAGE: Final = "fence-agents-common"
_PACEMAKER_AGENTS: Final = ("fence_dummy", "fence_watchdog")
_AGENTS: Final = tuple(name for entry in load_toml("fence_agents")["class"] for name in entry["agents"])
_PROGRAMS: Final = frozenset(name for name in _AGENTS if name.startswith("fence_") and name not in _PACEMAKER_AGENTS)
_PLUGINS: Final = frozenset(name for name in _AGENTS if not name.startswith("fence_"))


@cache
def get_fence_package(os: OsProfile, agent: str) -> str:
    """Return the package of a fence agent, or `COMMON_PACKAGE` if the agent has none of its own.

    Examples
    --------
    >>> from hasim.simulator.linux.os_profile import PROFILES
    >>> get_fence_package(PROFILES["el9"], "fence_idrac")
    'fence-agents-ipmilan'
    """
    if not _is_enterprise_linux(os):
        return COMMON_PACKAGE
    table = load_toml("distributions")["rhel"]
    name: str = table["fence_packages"].get(agent, agent.replace("fence_", "fence-agents-").replace("_", "-"))
    return name if any(name in entry["names"] for entry in table["metapackages"]) else COMMON_PACKAGE


def list_fence_programs(os: OsProfile, package: str) -> tuple[str, ...]:
    """Return the paths of the fence agents that a package installs."""
    agents = sorted(_PROGRAMS) if package.startswith("fence-") else ()
    return tuple(f"/usr/sbin/{agent}" for agent in agents if get_fence_package(os, agent) == package)


def lacks_fence_agent(machine: Machine, agent: str) -> bool:
    """Return whether a known fence agent is not installed on a machine.

    The plugins of cluster-glue have no files in the simulation. Only Enterprise Linux installs Pacemaker without them.
    """
    if agent in _PLUGINS:
        return _is_enterprise_linux(machine.os) and "cluster-glue" not in machine.packages
    return agent in _PROGRAMS and machine.find_file(f"/usr/sbin/{agent}") is None


def _is_enterprise_linux(os: OsProfile) -> bool:
    return os.is_stock and os.family == "rhel"
