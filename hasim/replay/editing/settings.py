"""The parts of the settings that need a simulated world: their values in it, and a fence device for its machines."""

from typing import Any, Final

from hasim.core import configuration
from hasim.core.cib import Cib, Element
from hasim.core.cib.duration import read_duration
from hasim.core.cib.edits.nvpairs import build_set
from hasim.core.settings import get_settings, list_targets, read_property, read_resource_setting
from hasim.replay.log.admin_node import read_resources
from hasim.simulator.linux.network.state import POWER_SWITCH_LOGIN
from hasim.simulator.linux.packages.fence_programs import COMMON_PACKAGE, get_fence_package, lacks_fence_agent
from hasim.simulator.stack import World
from hasim.simulator.stack.primitive_lookup import has_stonith_primitive, list_primitives
from hasim.simulator.stack.sbd.watchdog_checks import read_configured_timeout
from hasim.simulator.stack.status.cluster_status import get_current_cib

SWITCH_AGENT: Final = "fence_apc"
FENCE_DELAY_SECONDS: Final = 5
"""The delay that keeps the two nodes of a split cluster from fencing each other at once."""


def read_setting(world: World, name: str, resource: str | None = None) -> dict[str, Any]:
    """Return the effective value of a setting for each primitive that it concerns, or under "" for a property.

    The result is empty if the cluster or the resource does not exist yet.
    """
    setting = get_settings()[name]
    cib = get_current_cib(world)
    if cib is None:
        return {}
    if setting.scope == "property":
        return {"": read_property(cib, name)}
    resources = read_resources(world)
    targets = [resources[element.id] for element in list_targets(cib, setting, resource) if element.id in resources]
    values = {}
    for target in targets:
        for leaf in target.leaves():
            if not leaf.removed:
                values[leaf.configured_id] = read_resource_setting(cib, leaf, name)
    return values


def has_fence_device(cib: Cib) -> bool:
    """Return whether the configuration has a fence device or relies on watchdogs."""
    watchdog_timeout = read_configured_timeout(cib)
    if watchdog_timeout and read_duration(watchdog_timeout) != 0:
        return True
    return has_stonith_primitive(cib)


def list_agent_installations(world: World, cib: Cib) -> list[tuple[str, str]]:
    """Return a node and a command for each running node that lacks the agent of one of the fence devices in `cib`."""
    types = {each.get("type") or "" for each in list_primitives(cib) if each.get("class") == "stonith"}
    agents = [name for name in types if name.startswith("fence_") and f"stonith:{name}" not in world.stub_agents]
    installations = []
    for node in world.nodes:
        machine = world.machines[node]
        packages = {get_fence_package(machine.os, agent) for agent in agents if lacks_fence_agent(machine, agent)}
        names = sorted("fence-agents" if name == COMMON_PACKAGE else name for name in packages)
        if names and machine.on:
            repository = " --enablerepo=highavailability" if machine.os.installer == "dnf" else ""
            installations.append((node, f"{machine.os.installer} install -y{repository} {' '.join(names)}"))
    return installations


def choose_fence_delay(world: World, favored: str, other: str) -> tuple[str, str]:
    """Return the name and value of the device parameter that keeps two nodes from fencing each other at once."""
    if world.dialect.has_corosync_2:  # This release has no delay for a single node.
        return "pcmk_delay_max", f"{3 * FENCE_DELAY_SECONDS}s"
    return "pcmk_delay_base", f"{favored}:{FENCE_DELAY_SECONDS}s;{other}:0s"


def build_switch_parameters(world: World) -> dict[str, str]:
    """Return the parameters with which `SWITCH_AGENT` can fence every simulated machine."""
    user, password = world.network.power_switch_login or POWER_SWITCH_LOGIN
    parameters = {
        "ip": world.network.power_switch,
        "username": user,
        "password": password,
        "pcmk_host_map": ";".join(f"{node}:{outlet}" for outlet, node in enumerate(world.nodes, 1)),
        # A rebooted node that is still cut off and ignores quorum would fence the survivor in turn.
        "pcmk_reboot_action": "off",
    }
    if len(world.nodes) == 2:
        name, value = choose_fence_delay(world, *world.nodes)
        parameters[name] = value
    return parameters


def add_fence_device(cib: Cib, world: World, *, is_placed_last: bool = False) -> Cib:
    """Add a device for the power switch to which all simulated machines are connected.

    A tie goes to the node with the fewest resources, so only a device that `is_placed_last` cannot push another away.
    """
    id = configuration.choose_id(cib, "power-switch")
    parameters = build_switch_parameters(world)
    sets = [build_set("instance_attributes", f"{id}-instance_attributes", parameters)]
    if is_placed_last:
        sets += [build_set("meta_attributes", f"{id}-meta_attributes", {"priority": "-1"})]
    operations = Element("operations", {}, (configuration.build_monitor(id, 60),))
    device = Element("primitive", {"id": id, "class": "stonith", "type": SWITCH_AGENT}, (*sets, operations))
    return configuration.append(cib, "resources", device)
