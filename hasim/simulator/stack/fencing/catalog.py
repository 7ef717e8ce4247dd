"""The classification of fence agents by what they need and what they do.

The table covers fence-agents 4.12 and the stonith plugins of cluster-glue 1.0.12, according to their metadata, manual
pages and source code, and a few agents that are packaged separately.
"""

from collections.abc import Mapping
from enum import StrEnum
from typing import Final, NamedTuple

from hasim.data import load_toml


class FenceDependency(StrEnum):
    """The component that must be available for a fence agent to succeed."""

    BMC = "bmc"
    NETWORK_DEVICE = "device"
    API = "api"
    CABLE = "cable"
    TARGET_OS = "os"
    SHARED_STORAGE = "storage"
    WATCHDOG = "watchdog"
    CRASH_KERNEL = "crash-kernel"
    OPERATOR = "operator"
    NOTHING = "nothing"


class FenceEffect(StrEnum):
    """The effect of a successful fence agent on its target."""

    POWER = "power"
    STORAGE = "storage"
    CONFIRM = "confirm"
    NONE = "none"


class FenceAgentClass(NamedTuple):
    """The dependency and the effect that a group of fence agents has in common."""

    dependency: FenceDependency
    effect: FenceEffect


AGENT_CLASSES: Final[Mapping[str, FenceAgentClass]] = {
    name: FenceAgentClass(FenceDependency(entry["dependency"]), FenceEffect(entry["effect"]))
    for entry in load_toml("fence_agents")["class"]
    for name in entry["agents"]
}
"""The class of each known agent, by its name in the configuration (``stonith:NAME``)."""
ASSUMED_CLASS: Final = FenceAgentClass(FenceDependency.NETWORK_DEVICE, FenceEffect.POWER)
"""The class that is assumed for any other agent. The import reports this assumption."""


def classify_agent(name: str) -> FenceAgentClass:
    """Return the class of a fence agent, or `ASSUMED_CLASS` if the agent is unknown.

    >>> tuple(map(str, classify_agent("fence_gce")))
    ('api', 'power')
    """
    return AGENT_CLASSES.get(name, ASSUMED_CLASS)
