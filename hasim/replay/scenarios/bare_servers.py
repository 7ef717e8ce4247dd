"""The ``bare`` scenario: servers with Apache but no cluster software."""

from dataclasses import replace

from hasim.replay.scenarios.header_validation import ScenarioOptions
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.network.state import POWER_SWITCH, POWER_SWITCH_LOGIN
from hasim.simulator.linux.packages.base_image import SECOND_INTERFACE, create_bare_server
from hasim.simulator.linux.storage.layout import create_storage, prepare_disks, with_stable_names
from hasim.simulator.linux.storage.mount_table import with_device
from hasim.simulator.stack.daemons.daemon_state import NodeDaemonStates
from hasim.simulator.stack.sbd.disk import STORAGE_HOSTS, create_shared_disks
from hasim.simulator.stack.world import World


def build_machines(options: ScenarioOptions) -> dict[str, Machine]:
    """Return one machine per node."""
    network = options.network
    hosts = options.addresses | dict(network.hardware_names)
    machines = {}
    for name, address in options.addresses.items():
        second = options.second_addresses.get(name, "")
        machine = create_bare_server(
            name,
            address,
            options.dialect,
            hosts=hosts,
            os=options.os,
            gateway=network.gateway,
            interface=network.interface,
            prefix=network.prefix,
            second=second,
            second_interface=network.second_interface or SECOND_INTERFACE,
            second_prefix=network.second_prefix,
            now=options.start,
        )
        # Attach the shared disks, which every machine sees.
        for path in STORAGE_HOSTS:
            machine = with_device(machine, path)
        machine = with_stable_names(machine, STORAGE_HOSTS, options.start)
        machines[name] = prepare_disks(machine, options.system_vg, options.start)
    return machines


def build_world(options: ScenarioOptions, machines: dict[str, Machine], time: int = 0) -> World:
    """Return a world with these machines. `time` is in milliseconds since the session start."""
    network = options.network.build_network(options.second_addresses)
    # Only the default power switch has a fixed login. A shared device in the header also acts as the hypervisor.
    if network.power_switch == POWER_SWITCH and network.hypervisor != POWER_SWITCH:
        network = replace(network, power_switch_login=POWER_SWITCH_LOGIN)
    return World(
        start=options.start,
        timezone=options.timezone,
        dialect=options.dialect,
        nodes=options.nodes,
        network=network,
        machines=machines,
        stacks={name: NodeDaemonStates() for name in options.nodes},
        time=time,
        storage=create_storage(machines.values(), options.system_vg),
        disks=create_shared_disks(),
    )


def apply_edition(world: World, options: ScenarioOptions) -> World:
    """Return a world whose machines follow the edition of the simulator that `options` selects."""
    if not options.is_first_edition:
        return world
    machines = {name: replace(machine, is_first_edition=True) for name, machine in world.machines.items()}
    return replace(world, machines=machines)


def build_bare(options: ScenarioOptions) -> World:
    """Build the ``bare`` scenario."""
    return apply_edition(build_world(options, build_machines(options)), options)
