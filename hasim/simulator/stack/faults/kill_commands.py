"""Find the running instances of a resource and build the shell commands that take them down."""

import re
from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

from hasim.core.cib import Element
from hasim.core.resource import Bundle, Primitive, Resource
from hasim.core.scheduler.working_set import WorkingSet
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.process import Process
from hasim.simulator.linux.shell.quoting import quote_command
from hasim.simulator.linux.storage import drbd
from hasim.simulator.linux.storage.device_paths import get_mapper_path, resolve_device
from hasim.simulator.linux.storage.mount_table import list_mounts
from hasim.simulator.stack.agents import find_agent, is_running
from hasim.simulator.stack.agents.drbd import Drbd
from hasim.simulator.stack.agents.servers import MysqlAgent
from hasim.simulator.stack.agents.storage.iscsi import IscsiAgent
from hasim.simulator.stack.agents.storage.lvm_activate import LvmActivate
from hasim.simulator.stack.agents.storage.lvm_legacy import Lvm
from hasim.simulator.stack.agents.storage.nfs import Exportfs, NfsServer
from hasim.simulator.stack.agents.stub import StubAgent
from hasim.simulator.stack.agents.systemd import SystemdUnit
from hasim.simulator.stack.daemons.daemon_state import list_internal_resources
from hasim.simulator.stack.faults.targets import (
    build_break_command,
    build_signal_command,
    build_tree_kill,
    find_fault_target,
)
from hasim.simulator.stack.status.cluster_status import read_node_parameters
from hasim.simulator.stack.world import World


class RunningPrimitive(NamedTuple):
    """A primitive and a node on which it is running."""

    primitive: Primitive
    node: str

    @property
    def element(self) -> Element:
        """The primitive's configuration, with the ID that is passed to its agent."""
        return self.primitive.element.with_attributes({"id": self.primitive.name})


def index_resources(cluster: WorkingSet) -> dict[str, Resource]:
    """Map resource ids to resources; the first instance of a clone represents all of them."""
    resources: dict[str, Resource] = {}
    for top in cluster.resources:
        for resource in top.walk():
            resources.setdefault(resource.configured_id, resource)
    return resources


def find_kill_targets(world: World, resource: Resource, nodes: Sequence[str] = ()) -> Iterator[RunningPrimitive]:
    """Yield a resource's running primitives in stop order, or a bundle's containers, optionally only on `nodes`."""
    leaves = [replica.container for replica in resource.replicas] if isinstance(resource, Bundle) else resource.leaves()
    if resource.in_clone is not None:  # The resource stands for its counterparts in all instances of the clone.
        members = {leaf.configured_id for leaf in leaves}
        leaves = [leaf for leaf in resource.in_clone.leaves() if leaf.configured_id in members]
    by_name = {leaf.name: leaf for leaf in leaves}  # The instances of an anonymous clone share one name.
    for primitive in reversed(by_name.values()):
        targets = (RunningPrimitive(primitive, node) for node in nodes or world.machines)
        yield from (target for target in targets if can_kill(world, target))


def can_kill(world: World, target: RunningPrimitive) -> bool:
    """Return whether the target is running and is not a fence device."""
    primitive, node = target
    agent = find_agent(primitive.agent_class, primitive.provider, primitive.type, world.stub_agents)
    if agent is None or primitive.is_fence_device:
        return False
    if primitive.is_remote_connection:
        return (
            primitive.id in list_internal_resources(world.stacks[node])
            and _find_remote_daemon(world, primitive.id) is not None
        )
    return is_running(world.machines[node], agent, read_node_parameters(world, node, target.element))


def measure_time_to_mid_interval(world: World, target: RunningPrimitive, *, after: float = 0) -> float:
    """Return the seconds until a target is halfway between two runs of its monitor, or 0 if it has none.

    They are counted from `after` seconds from now.
    """
    executor = world.stacks[target.node].executor if target.node in world.stacks else None
    if executor is None:
        return 0
    for key, monitor in executor.recurring.items():
        if key.startswith(f"{target.primitive.name}_monitor_"):
            interval_ms = int(key.rpartition("_")[2])
            # The skipped runs of a dormant monitor take time, too.
            events = (*world.dormant.values(), *world.agenda)
            period_ms = next((event.period for event in events if event.number == monitor.event), 0) or interval_ms
            midpoint_ms = monitor.last_run_at + interval_ms // 2
            start_ms = world.time + round(1000 * after)
            return (midpoint_ms - start_ms) % period_ms / 1000
    return 0


def build_kill_command(world: World, target: RunningPrimitive) -> tuple[str, str]:
    """Return the machine and the command line that take a target down without notifying Pacemaker."""
    name = target.primitive.id
    if target.primitive.is_remote_connection and (daemon := _find_remote_daemon(world, name)):
        return name, build_signal_command(daemon, world.machines[name], "9")
    force_stop = quote_command("crm_resource", "--force-stop", "--resource", target.primitive.configured_id)
    return target.node, _build_native_command(world, target) or force_stop


def _find_remote_daemon(world: World, node: str) -> Process | None:
    daemon = world.stacks[node].remoted if node in world.stacks else None
    return world.machines[node].find_process(daemon.pid) if daemon else None


def _build_native_command(world: World, target: RunningPrimitive) -> str | None:
    """Return an operating system command that stops the target, or None if only its agent can stop it."""
    primitive, node = target
    machine, parameters = world.machines[node], read_node_parameters(world, node, target.element)
    agent = find_agent(primitive.agent_class, primitive.provider, primitive.type, world.stub_agents)
    match agent:
        case Drbd():
            name = parameters.get("drbd_resource", "")
            device_pattern = "|".join(map(re.escape, drbd.list_devices(machine, name)))
            return _prepend_unmount(machine, device_pattern, quote_command("drbdadm", "down", name))
        case LvmActivate() | Lvm():
            group, volume = parameters.get("vgname") or parameters.get("volgrpname", ""), parameters.get("lvname", "")
            device_pattern = re.escape(get_mapper_path(group, volume))
            if volume:
                command = quote_command("lvchange", "-an", f"{group}/{volume}")
            else:
                command = quote_command("vgchange", "-an", group)
                device_pattern += "[^-].*"  # Any volume. A second hyphen would belong to the name of another group.
            return _prepend_unmount(machine, device_pattern, command)
        case Exportfs() | IscsiAgent() | NfsServer():
            return None  # This is kernel state, not a process.
        case StubAgent() if not isinstance(agent, MysqlAgent):  # MysqlAgent extends the stub, but runs a server.
            owned = (
                process
                for process in machine.processes.by_pid.values()
                if str(process.data.get("resource", "")).partition(":")[0] == primitive.configured_id
            )
            return _join(build_tree_kill(machine, process) for process in owned)
    if isinstance(process := find_fault_target(world, node, target.element), Process):
        return build_tree_kill(machine, process)
    if isinstance(agent, SystemdUnit):
        return quote_command("systemctl", "stop", primitive.type)
    return build_break_command(target.element, node, world)


def _prepend_unmount(machine: Machine, pattern: str, command: str) -> str:
    """Unmount the matching devices before `command`, because a mounted device cannot be deactivated."""
    busy = (
        mount
        for mount in reversed(list_mounts(machine))
        if re.fullmatch(pattern, resolve_device(machine, mount.device))
    )
    return _join([*(quote_command("umount", "-l", mount.directory) for mount in busy), command])


def _join(commands: Iterable[str]) -> str:
    return " && ".join(commands)
