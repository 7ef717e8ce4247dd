"""The machines that belong to the cluster, as opposed to the server of its quorum device."""

import re

from hasim.simulator.linux.machine import Machine
from hasim.simulator.stack.corosync.conf import LOOPBACK, PATH
from hasim.simulator.stack.corosync.qdevice import QNETD
from hasim.simulator.stack.world import Simulation, World


def list_cluster_nodes(world: World | Simulation) -> tuple[str, ...]:
    """Return `world.nodes` without the quorum servers.

    A quorum server has qnetd, and has been left out of a cluster that is configured on other machines. On Debian and
    Ubuntu, it can still run the one-node cluster that the packages start, which is not a partition of that cluster.
    """
    machines = world.machines
    servers = [name for name in world.nodes if QNETD in machines[name].packages and not _is_configured(machines[name])]
    if not servers or not any(_is_configured(machines[name]) for name in world.nodes):
        return world.nodes
    return tuple(name for name in world.nodes if name not in servers)


def has_packaged_conf(machine: Machine) -> bool:
    """Return whether a machine has the corosync.conf of Debian's package, which describes a one-node cluster."""
    if (file := machine.find_file(PATH)) is None:
        return False
    text = str(file.content)
    return "cluster_name: debian" in text and re.findall(r"ring0_addr: *(\S+)", text) == [LOOPBACK]


def _is_configured(machine: Machine) -> bool:
    return machine.find_file(PATH) is not None and not has_packaged_conf(machine)
