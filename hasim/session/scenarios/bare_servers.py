"""``build_bare``: servers with Apache, but without cluster software."""

from __future__ import annotations

from hasim.linux.machine import Machine
from hasim.linux.mount_table import with_device
from hasim.linux.network import Network
from hasim.linux.packages.base_image import SECOND_INTERFACE, create_bare_server
from hasim.pacemaker.daemon_state import NodeStack
from hasim.pacemaker.fencing.hardware import list_hardware_hosts
from hasim.pacemaker.sbd.disk import STORAGES, create_shared_disks
from hasim.pacemaker.world import World
from hasim.session.scenarios.options import GATEWAY, QNETD_ADDRESS, ScenarioOptions, register_scenario


def build_machines(plan: ScenarioOptions) -> dict[str, Machine]:
    """A server for each node."""
    hosts = dict(plan.addresses)
    built = {}
    for name, address in plan.addresses.items():
        second = plan.second_addresses.get(name, "")
        machine = create_bare_server(
            name, address, plan.dialect, hosts=hosts, gateway=GATEWAY, second=second, now=plan.start
        )
        for path in STORAGES:
            machine = with_device(machine, path)
        built[name] = machine
    return built


def build_world(plan: ScenarioOptions, built: dict[str, Machine], time: int = 0) -> World:
    """A world with these machines switched on; ``time`` is in ms since the session's start."""
    second = Network(dict(plan.second_addresses), interface=SECOND_INTERFACE) if plan.second_addresses else None
    hosts = list_hardware_hosts(plan.addresses.values()) | {GATEWAY, QNETD_ADDRESS, *STORAGES.values()}
    return World(
        start=plan.start,
        timezone=plan.timezone,
        dialect=plan.dialect,
        nodes=plan.nodes,
        network=Network(dict(plan.addresses), hosts=hosts, second=second),
        machines=built,
        stacks={name: NodeStack() for name in plan.nodes},
        time=time,
        disks=create_shared_disks(),
    )


@register_scenario("bare")
def build_bare(plan: ScenarioOptions) -> World:
    """Servers with Apache but without cluster software."""
    return build_world(plan, build_machines(plan))
