"""The Filesystem agent, which mounts a device and detects concurrent mounts of a non-cluster file system."""

from collections.abc import Mapping
from dataclasses import replace

from hasim.core.cib import is_number
from hasim.core.cib.value_parsing import is_true
from hasim.simulator.linux.log import syslog
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.process import KILL, TERM, kill
from hasim.simulator.linux.storage.device_paths import can_reach, get_volume_key
from hasim.simulator.linux.storage.mount_table import (
    MountEntry,
    find_mount,
    is_block_device,
    is_local,
    list_mounts,
    list_submounts,
)
from hasim.simulator.linux.storage.mounting import MountError, find_holders, mount, unmount_all
from hasim.simulator.stack.agents import (
    ActionOutcome,
    ActionPending,
    ActionResult,
    AgentCall,
    ResourceAgent,
    register_agent,
)
from hasim.simulator.stack.agents.ocf import ERROR, NOT_CONFIGURED, NOT_INSTALLED, NOT_RUNNING, OK
from hasim.simulator.stack.observation import Observation
from hasim.simulator.stack.status.records import DoubleMountRecord

START_MS, MONITOR_MS, STOP_MS = 180, 60, 120
UNMOUNT_TIMEOUT_MS = 6000
"""Time in ms for which the agent retries unmounting a busy file system."""
CLUSTER_AWARE = frozenset({"gfs2", "ocfs2", "nfs", "nfs4", "cifs", "smbfs", "glusterfs", "ceph", "tmpfs", "none"})
"""File system types that several machines may mount at the same time."""
SINGLE_NODE_TYPES = frozenset({"ext4", "ext4dev", "ext3", "reiserfs", "reiser4", "xfs", "jfs"})
"""File system types that the agent refuses to mount on several machines."""


def fail_missing_device(device: str) -> ActionResult:
    """Return the result of a start whose device does not exist."""
    return ActionResult(NOT_INSTALLED, f"Couldn't find device [{device}]. Expected /dev/??? to exist", after=40)


def fail_mount(device: str, directory: str) -> ActionResult:
    """Return the result of a start whose device cannot be mounted."""
    return ActionResult(ERROR, f"Couldn't mount device [{device}] as {directory}", START_MS)


@register_agent("ocf:heartbeat:Filesystem")
class Filesystem(ResourceAgent):
    """ocf:heartbeat:Filesystem: a mounted file system. In a split brain, two nodes can write to the same disk."""

    checks = "Filesystem"
    fits_any_server = False

    def is_running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether something is mounted on the directory."""
        return find_mount(machine, parameters.get("directory", "")) is not None

    def monitor(self, call: AgentCall) -> ActionOutcome:
        """Check the mount table; with OCF_CHECK_LEVEL 10 or 20, the block device must also be readable."""
        mount = find_mount(call.machine, call.parameters["directory"])
        if mount is None:
            return ActionResult(NOT_RUNNING, after=MONITOR_MS)
        level = call.parameters.get("OCF_CHECK_LEVEL", "0")
        if is_number(level) and level.lstrip("0") not in ("", "10", "20"):
            return ActionResult(NOT_CONFIGURED, f"unsupported monitor level {level}", MONITOR_MS)
        reads_device = level in ("10", "20") and is_local(mount.device, mount.fstype)
        if reads_device and not self._is_readable(call, mount.device):
            return ActionResult(ERROR, f"Failed to read device {mount.device}", MONITOR_MS)
        return ActionResult(OK, after=MONITOR_MS)

    def _is_readable(self, call: AgentCall, device: str) -> bool:
        """Return whether the device is readable. A mounted disk may have become inaccessible."""
        volume = get_volume_key(call.sim, call.node, device)
        return is_block_device(call.machine, device) and can_reach(call.sim, call.node, volume)

    def start(self, call: AgentCall) -> ActionOutcome:
        """Mount the device. Fails if it is missing, read-only, inaccessible, or lacks the configured file system."""
        device, directory = call.parameters["device"], call.parameters["directory"].rstrip("/") or "/"
        fstype = call.parameters.get("fstype") or "auto"
        if find_mount(call.machine, directory):
            return ActionResult(OK, after=START_MS)
        if list_submounts(call.machine, directory):
            return ActionResult(NOT_CONFIGURED, after=START_MS, observation=Observation("submount", directory))
        if is_local(device, fstype) and not is_block_device(call.machine, device):
            return fail_missing_device(device)
        try:
            if not call.machine.files.is_dir(directory):
                files = call.machine.files.mkdir(directory, now=call.sim.now, parents=True)
                call.set_machine(replace(call.machine, files=files))
        except OSError:
            return ActionResult(
                NOT_INSTALLED, f"Couldn't find directory  [{directory}] to use as a mount point", after=40
            )
        try:
            mount(call.sim, call.node, MountEntry(device, directory, fstype, call.parameters.get("options") or "rw"))
        except MountError as error:
            syslog(call.sim, call.node, "Filesystem", f"mount: {directory}: {error}")
            observation = Observation("error", f"mount: {directory}: {error}".partition("\n")[0].rstrip("."))
            return replace(fail_mount(device, directory), observation=observation)
        mounted = find_mount(call.machine, directory)
        if mounted is not None:
            self._record_double_mount(call, mounted)
        return ActionResult(OK, after=START_MS)

    def _record_double_mount(self, call: AgentCall, mount: MountEntry) -> None:
        """Record a "double-mount" event if another machine has mounted the same disk without a cluster file system."""
        if mount.fstype in CLUSTER_AWARE or not is_local(mount.device, mount.fstype):
            return
        others = [name for name, machine in call.sim.machines.items() if name != call.node and machine.on]
        volume = get_volume_key(call.sim, call.node, mount.device)
        # The same path may refer to different data on another machine.
        os_profile = call.machine.os.name
        if "drbd" in mount.device or os_profile:
            others = [name for name in others if get_volume_key(call.sim, name, mount.device) == volume]
        for name in others:
            if any(other.device == mount.device for other in list_mounts(call.sim.machines[name])):
                text = f"{mount.device} was mounted on {name} and {call.node} at the same time, corrupting its data"
                call.sim.record(
                    DoubleMountRecord(call.sim.time, call.node, text, device=mount.device, nodes=[name, call.node])
                )

    def stop(self, call: AgentCall) -> ActionOutcome:
        """Unmount the directory and its submounts, killing the processes that use them unless force_unmount is false.

        A file system exported over NFS stays busy regardless of signals, so the agent gives up after 6 seconds.
        """
        directory = call.parameters.get("directory", "").rstrip("/") or "/"
        if find_mount(call.machine, directory) is None:
            return ActionResult(OK, after=STOP_MS)
        if is_true(call.parameters.get("force_unmount") or "yes"):
            # PID 0 stands for an export or a bind mount, which no signal can end.
            for pid in filter(None, find_holders(call.machine, directory)):
                kill(call.sim, call.node, pid, KILL if call.phase else TERM)
        if not find_holders(call.machine, directory):
            unmount_all(call.sim, call.node, directory)
            return ActionResult(OK, after=STOP_MS)
        if call.elapsed < UNMOUNT_TIMEOUT_MS:
            return ActionPending("again", after=1000)
        return ActionResult(ERROR, f"Couldn't unmount {directory}, giving up!", STOP_MS)

    def notify(self, call: AgentCall) -> ActionOutcome:
        """Ignore notifications."""
        return ActionResult(OK, after=20)
