"""``bare``: servers with Apache, but without cluster software."""

from __future__ import annotations

from hasim.linux.machine import Machine
from hasim.linux.mount_table import with_device
from hasim.linux.network import Network
from hasim.linux.packages.base_image import SECOND_INTERFACE, bare_server
from hasim.pacemaker.daemon_state import NodeStack
from hasim.pacemaker.fencing.hardware import hardware_hosts
from hasim.pacemaker.sbd.disk import STORAGES, shared_disks
from hasim.pacemaker.world import World
from hasim.session.scenarios.options import ARBITER, GATEWAY, Plan, scenario


def machines(plan: Plan) -> dict[str, Machine]:
    """A server for each node."""
    hosts = dict(plan.addresses)
    built = {}
    for name, address in plan.addresses.items():
        second = plan.second.get(name, "")
        machine = bare_server(name, address, plan.dialect, hosts=hosts, gateway=GATEWAY, second=second, now=plan.start)
        for path in STORAGES:
            machine = with_device(machine, path)
        built[name] = machine
    return built


def world_of(plan: Plan, built: dict[str, Machine], time: int = 0) -> World:
    """A world with these machines switched on; ``time`` is in ms since the session's start."""
    second = Network(dict(plan.second), interface=SECOND_INTERFACE) if plan.second else None
    hosts = hardware_hosts(plan.addresses.values()) | {GATEWAY, ARBITER, *STORAGES.values()}
    return World(
        start=plan.start,
        timezone=plan.timezone,
        dialect=plan.dialect,
        nodes=plan.nodes,
        network=Network(dict(plan.addresses), hosts=hosts, second=second),
        machines=built,
        stacks={name: NodeStack() for name in plan.nodes},
        time=time,
        disks=shared_disks(),
    )


@scenario("bare")
def bare(plan: Plan) -> World:
    """Servers with Apache but without cluster software."""
    return world_of(plan, machines(plan))
