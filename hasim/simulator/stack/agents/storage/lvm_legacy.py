"""The LVM and clvm agents, which preceded LVM-activate and lvmlockd."""

from collections.abc import Mapping
from dataclasses import replace

from hasim.core.cib.value_parsing import is_true
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.process import TERM, find_pids, kill, spawn
from hasim.simulator.linux.storage import lvm
from hasim.simulator.linux.storage.device_paths import list_reachable_groups
from hasim.simulator.linux.storage.disks import VolumeGroup
from hasim.simulator.linux.storage.lvm_conf import VOLUME_LIST
from hasim.simulator.stack.agents import ActionOutcome, ActionResult, AgentCall, ResourceAgent, register_agent
from hasim.simulator.stack.agents.ocf import ERROR, NOT_RUNNING, OK
from hasim.simulator.stack.agents.storage.lvm_activate import CHECK_MS, START_MS, STOP_MS, check_volume_list

CLVMD = "clvmd"


def _deactivate(call: AgentCall, group: VolumeGroup) -> bool:
    """Deactivate the volumes of a group; return False if one is in use."""
    try:
        for volume in group.volumes:
            lvm.deactivate(call.sim, call.node, group, volume)
    except lvm.LvmError:
        return False
    return True


@register_agent("ocf:heartbeat:LVM")
class Lvm(ResourceAgent):
    """ocf:heartbeat:LVM: a volume group. With `exclusive`, a tag reserves it for one node."""

    checks = "LVM"
    fits_any_server = False

    def is_running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether a volume of the group is active."""
        return lvm.has_active_volumes(machine, parameters.get("volgrpname", ""))

    def _find_group(self, call: AgentCall) -> VolumeGroup | None:
        groups = list_reachable_groups(call.sim, call.node)
        return next((group for group in groups if group.name == call.parameters.get("volgrpname")), None)

    def _get_tag(self, call: AgentCall, group: VolumeGroup) -> str:
        """Return the tag that marks the group as owned, or "" if activation does not use tags."""
        is_tagged = is_true(call.parameters.get("exclusive")) and not group.clustered
        return (call.parameters.get("tag") or "pacemaker") if is_tagged else ""

    def monitor(self, call: AgentCall) -> ActionOutcome:
        """Check that the group is active and, if it is exclusive, has the cluster's tag."""
        if not self.is_running(call.machine, call.parameters):
            return ActionResult(NOT_RUNNING, after=CHECK_MS)
        group = self._find_group(call)
        if group and (tag := self._get_tag(call, group)) and tag not in group.tags:
            return ActionResult(ERROR, f'WARNING: {group.name} is active without the cluster tag, "{tag}"', CHECK_MS)
        return ActionResult(OK, after=CHECK_MS)

    def check_group(self, call: AgentCall) -> ActionResult | None:
        """Check that the volume group is visible and not owned by another machine."""
        group = self._find_group(call)
        reason = f"Volume group [{call.parameters['volgrpname']}] does not exist or contains error!"
        return ActionResult(ERROR, reason, CHECK_MS) if group is None or lvm.is_foreign(call.machine, group) else None

    def start(self, call: AgentCall) -> ActionOutcome:
        """Tag the group if it is exclusive, and activate its volumes."""
        group = self._find_group(call)
        assert group is not None, "check_group has found it"
        if tag := self._get_tag(call, group):
            if problem := check_volume_list(call.machine, group, tag):
                return ActionResult(ERROR, problem, CHECK_MS)
            call.sim.storage = call.sim.storage.with_group(replace(group, tags=frozenset({tag})))
        if not group.lock_type:  # A group that uses lvmlockd stays inactive, so the start fails.
            for volume in group.volumes:
                if tag or lvm.is_listed(call.machine, VOLUME_LIST, group, volume):
                    lvm.activate(call.sim, call.node, group, volume)
        if not self.is_running(call.machine, call.parameters):
            return ActionResult(ERROR, f"LVM: {group.name} did not activate correctly", START_MS)
        return ActionResult(OK, after=START_MS)

    def stop(self, call: AgentCall) -> ActionOutcome:
        """Deactivate the volumes and remove the tag; fails if a volume is in use."""
        group = self._find_group(call)
        if group and not _deactivate(call, group):
            return ActionResult(ERROR, f"LVM: {group.name} did not stop correctly", STOP_MS)
        if group and self._get_tag(call, group):
            call.sim.storage = call.sim.storage.with_group(replace(group, tags=frozenset()))
        return ActionResult(OK, after=STOP_MS)


@register_agent("ocf:heartbeat:clvm")
class Clvm(ResourceAgent):
    """ocf:heartbeat:clvm: the daemon that keeps clustered volume groups active on all nodes."""

    checks = "clvm"
    fits_any_server = False

    def is_running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether the daemon is running."""
        return bool(machine.processes.find_by_name(CLVMD))

    def _list_groups(self, call: AgentCall) -> list[VolumeGroup]:
        return [group for group in list_reachable_groups(call.sim, call.node) if group.clustered]

    def monitor(self, call: AgentCall) -> ActionOutcome:
        """Check that the daemon is running."""
        return ActionResult(OK if self.is_running(call.machine, call.parameters) else NOT_RUNNING, after=CHECK_MS)

    def start(self, call: AgentCall) -> ActionOutcome:
        """Start the daemon, which needs the lock manager, and activate the clustered groups."""
        if not find_pids(call.sim, call.node, "dlm_controld"):
            return ActionResult(ERROR, after=START_MS)
        if not self.is_running(call.machine, call.parameters):
            spawn(call.sim, call.node, CLVMD, f"/usr/sbin/{CLVMD}")
        if is_true(call.parameters.get("activate_vgs", "true")):
            for group in self._list_groups(call):
                for volume in group.volumes:
                    lvm.activate(call.sim, call.node, group, volume)
        return ActionResult(OK, after=START_MS)

    def stop(self, call: AgentCall) -> ActionOutcome:
        """Deactivate the clustered groups and stop the daemon; fails if a volume is in use."""
        if not all(_deactivate(call, group) for group in self._list_groups(call)):
            return ActionResult(ERROR, after=STOP_MS)
        for pid in find_pids(call.sim, call.node, CLVMD):
            kill(call.sim, call.node, pid, TERM)
        return ActionResult(OK, after=STOP_MS)
