"""The ``bare`` scenario: servers with Apache but no cluster software."""

from __future__ import annotations

from hasim.linux.machine import Machine
from hasim.linux.mount_table import with_device
from hasim.linux.network import Network
from hasim.linux.packages.base_image import SECOND_INTERFACE, create_bare_server
from hasim.pacemaker.daemon_state import NodeDaemonStates
from hasim.pacemaker.fencing.hardware import list_hardware_hosts
from hasim.pacemaker.sbd.disk import STORAGES, create_shared_disks
from hasim.pacemaker.world import World
from hasim.session.scenarios.header_validation import GATEWAY, QNETD_ADDRESS, ScenarioOptions, register_scenario


def build_machines(options: ScenarioOptions) -> dict[str, Machine]:
    """Return one machine per node."""
    hosts = dict(options.addresses)
    machines = {}
    for name, address in options.addresses.items():
        second = options.second_addresses.get(name, "")
        machine = create_bare_server(
            name, address, options.dialect, hosts=hosts, gateway=GATEWAY, second=second, now=options.start
        )
        for path in STORAGES:
            machine = with_device(machine, path)
        machines[name] = machine
    return machines


def build_world(options: ScenarioOptions, machines: dict[str, Machine], time: int = 0) -> World:
    """Return a world with these machines. `time` is in milliseconds since the session start."""
    second = Network(dict(options.second_addresses), interface=SECOND_INTERFACE) if options.second_addresses else None
    hosts = list_hardware_hosts(options.addresses.values()) | {GATEWAY, QNETD_ADDRESS, *STORAGES.values()}
    return World(
        start=options.start,
        timezone=options.timezone,
        dialect=options.dialect,
        nodes=options.nodes,
        network=Network(dict(options.addresses), hosts=hosts, second=second),
        machines=machines,
        stacks={name: NodeDaemonStates() for name in options.nodes},
        time=time,
        disks=create_shared_disks(),
    )


@register_scenario("bare")
def build_bare(options: ScenarioOptions) -> World:
    """Build the ``bare`` scenario."""
    return build_world(options, build_machines(options))
