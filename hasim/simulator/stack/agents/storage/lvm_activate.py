"""The LVM-activate agent, which activates a volume group exclusively or, with lvmlockd, on several nodes."""

from collections.abc import Mapping
from dataclasses import replace

from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.process import find_pids
from hasim.simulator.linux.storage import lvm
from hasim.simulator.linux.storage.device_paths import can_reach, get_mapper_path, list_reachable_groups
from hasim.simulator.linux.storage.disks import VolumeGroup
from hasim.simulator.linux.storage.lvm_conf import USE_LVMLOCKD, VOLUME_LIST, read_setting
from hasim.simulator.stack.agents import ActionOutcome, ActionResult, AgentCall, ResourceAgent, register_agent
from hasim.simulator.stack.agents.ocf import ERROR, INVALID_ARGUMENTS, NOT_CONFIGURED, NOT_RUNNING, OK

CHECK_MS, START_MS, STOP_MS = 120, 450, 300
ACCESS_MODES = ("lvmlockd", "clvmd", "system_id", "tagging")


def check_volume_list(machine: Machine, group: VolumeGroup, tag: str) -> str:
    """Return an error message unless ``volume_list`` in lvm.conf restricts the group to activation by tag."""
    listed = read_setting(machine, VOLUME_LIST)
    if not listed:
        return "The volume_list filter must be initialized in lvm.conf for exclusive activation without clvmd"
    if f'"@{tag}"' in listed or f'"{group.name}"' in listed:
        return f'The volume_list in lvm.conf must not contain the cluster tag, "{tag}", or volume group, {group.name}'
    return ""


@register_agent("ocf:heartbeat:LVM-activate")
class LvmActivate(ResourceAgent):
    """A volume group that is active on one node (system_id, tagging) or on all (lvmlockd)."""

    checks = "LVM-activate"
    fits_any_server = False

    def is_running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether the named logical volume, or any volume in the group if none is named, is active."""
        group, volume = parameters.get("vgname", ""), parameters.get("lvname", "")
        if volume:
            return machine.find_file(get_mapper_path(group, volume)) is not None
        return lvm.has_active_volumes(machine, group)

    def _is_active(self, call: AgentCall) -> bool:
        return self.is_running(call.machine, call.parameters)

    def monitor(self, call: AgentCall) -> ActionOutcome:
        """Check for active volumes. At depth 10, also read from the first one.

        The read uses the page cache, so it succeeds without a path to the disk as long as that volume is in use.
        """
        if not self._is_active(call):
            return ActionResult(NOT_RUNNING if call.probe else ERROR, after=CHECK_MS)
        level = call.parameters.get("OCF_CHECK_LEVEL", "0")
        if level not in ("0", "10"):
            return ActionResult(NOT_CONFIGURED, f"unsupported monitor level {level}", CHECK_MS)
        groups = call.sim.storage.groups.values()
        group = next((candidate for candidate in groups if candidate.name == call.parameters["vgname"]), None)
        is_disk_lost = group is None or not all(can_reach(call.sim, call.node, place) for place in group.places)
        if level != "10" or not is_disk_lost:
            return ActionResult(OK, after=CHECK_MS)
        return ActionResult(OK if group and self._is_cached(call, group) else ERROR, after=CHECK_MS)

    def _is_cached(self, call: AgentCall, group: VolumeGroup) -> bool:
        """Return whether the first active volume is in use, so that reading it does not touch the disk."""
        active = sorted(name for name in group.volumes if lvm.is_active(call.machine, group, name))
        return any(lvm.is_open(call.sim, call.node, group, name) for name in active[:1])

    def _find_usable_group(self, call: AgentCall) -> VolumeGroup | ActionResult:
        """Return the volume group to activate, or the error that prevents its activation."""
        name, wanted = call.parameters["vgname"], call.parameters.get("vg_access_mode", "")
        try:
            group = lvm.get_group(call.sim, call.node, name, others=True)
        except lvm.LvmError:
            return ActionResult(ERROR, f"Volume group[{name}] doesn't exist, or not visible on this node!", CHECK_MS)
        # An invalid mode matches only a group without a mode, and is then rejected by `_check_setup`.
        known_mode = wanted if wanted in ACCESS_MODES else ""
        # A group gets its tag only when it is activated, so that mode cannot be compared.
        if wanted != "tagging" and known_mode != self._detect_access_mode(group):
            text = "The specified vg_access_mode doesn't match the lock_type on VG metadata!"
            return ActionResult(NOT_CONFIGURED, text, CHECK_MS)
        if not group.volumes:
            return ActionResult(NOT_CONFIGURED, f"Volume group [{name}] doesn't contain any logical volume!", CHECK_MS)
        volume = call.parameters.get("lvname")
        if volume and volume not in group.volumes:
            return ActionResult(NOT_CONFIGURED, f"LV ({volume}) is not in the given VG ({name}).", CHECK_MS)
        return self._check_setup(call, group) or group

    def _detect_access_mode(self, group: VolumeGroup) -> str:
        if group.lock_type:
            return "lvmlockd"
        if group.system_id:
            return "system_id"
        return "tagging" if group.tags else ""

    def _check_setup(self, call: AgentCall, group: VolumeGroup) -> ActionResult | None:
        """Return an error if lvm.conf or the daemons do not match the access mode."""
        mode, machine = call.parameters.get("vg_access_mode", ""), call.machine
        if mode not in ACCESS_MODES:
            return ActionResult(NOT_CONFIGURED, "Incorrect VG access mode detected!", CHECK_MS)
        if mode == "system_id" and not lvm.get_system_id(machine):
            return ActionResult(INVALID_ARGUMENTS, "system_id_source in lvm.conf is not set correctly!", CHECK_MS)
        if mode == "lvmlockd" and read_setting(machine, USE_LVMLOCKD, "0") != "1":
            real = read_setting(machine, USE_LVMLOCKD, "0")
            return ActionResult(
                INVALID_ARGUMENTS, f"config item global/use_lvmlockd: expect=1 but real={real}", CHECK_MS
            )
        if mode == "lvmlockd" and not find_pids(call.sim, call.node, "lvmlockd"):
            return ActionResult(ERROR, "lvmlockd daemon is not running!", CHECK_MS)
        if mode == "tagging" and (text := check_volume_list(machine, group, call.parameters.get("tag") or "pacemaker")):
            return ActionResult(INVALID_ARGUMENTS, text, CHECK_MS)
        return None

    def start(self, call: AgentCall) -> ActionOutcome:
        """Take ownership of the group or start its lockspace, and activate its volumes."""
        group = self._find_usable_group(call)
        if isinstance(group, ActionResult):
            return group
        if self._is_active(call):
            return ActionResult(OK, after=CHECK_MS)
        group = self._claim_group(call, group)
        shared = call.parameters.get("activation_mode") == "shared"
        label = self._format_label(call, group.name)
        try:
            for volume in self._list_volumes(call, group):
                lvm.activate(call.sim, call.node, group, volume, shared=shared)
        except lvm.LvmError:
            return ActionResult(ERROR, f"{label}: failed to activate.", START_MS)
        return ActionResult(OK, after=START_MS)

    def _format_label(self, call: AgentCall, group: str) -> str:
        """Return the name of the managed volume or group for an exit reason."""
        return f"{group}/{call.parameters['lvname']}" if call.parameters.get("lvname") else group

    def _list_volumes(self, call: AgentCall, group: VolumeGroup) -> list[str]:
        return [call.parameters["lvname"]] if call.parameters.get("lvname") else list(group.volumes)

    def _claim_group(self, call: AgentCall, group: VolumeGroup) -> VolumeGroup:
        """Set the group's system ID or tag, or start its lockspace, and return the updated group."""
        mode = call.parameters.get("vg_access_mode")
        changed = group
        if mode == "system_id":
            changed = replace(group, system_id=lvm.get_system_id(call.machine), autoactivation=False)
        elif mode == "tagging":
            changed = replace(group, tags=group.tags | {call.parameters.get("tag") or "pacemaker"})
        elif mode == "lvmlockd":
            lvm.start_locks(call.sim, call.node, group)
        if changed != group:
            call.sim.storage = call.sim.storage.with_group(changed)
        return changed

    def stop(self, call: AgentCall) -> ActionOutcome:
        """Deactivate the volumes. Fails if one is in use, or the group is inaccessible or owned by another node."""
        if not self._is_active(call):
            return ActionResult(OK, after=CHECK_MS)
        name = call.parameters["vgname"]
        group = next(
            (candidate for candidate in list_reachable_groups(call.sim, call.node) if candidate.name == name), None
        )
        label = self._format_label(call, name)
        if group is None or lvm.is_foreign(call.machine, group):
            return ActionResult(ERROR, f"{label}: failed to deactivate.", STOP_MS)
        try:
            for volume in self._list_volumes(call, group):
                lvm.deactivate(call.sim, call.node, group, volume)
        except lvm.LvmError:
            return ActionResult(ERROR, f"{label}: failed to deactivate.", STOP_MS)
        self._release_group(call, group)
        return ActionResult(OK, after=STOP_MS)

    def _release_group(self, call: AgentCall, group: VolumeGroup) -> None:
        """Remove the group's tag, or stop its lockspace if no volume is active any more."""
        if call.parameters.get("vg_access_mode") == "tagging":
            tags = group.tags - {call.parameters.get("tag") or "pacemaker"}
            call.sim.storage = call.sim.storage.with_group(replace(group, tags=tags))
        elif group.lock_type and not self.is_running(call.machine, {"vgname": group.name}):
            lvm.start_locks(call.sim, call.node, group, start=False)

    def validate_all(self, call: AgentCall) -> ActionOutcome:
        """Run the same checks as the start action."""
        result = self._find_usable_group(call)
        return result if isinstance(result, ActionResult) else ActionResult(OK, after=CHECK_MS)
