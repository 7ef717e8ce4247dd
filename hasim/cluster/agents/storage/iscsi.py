"""The iSCSITarget and iSCSILogicalUnit agents, which export devices over the network. Initiators are not simulated."""

from __future__ import annotations

from collections.abc import Mapping

from hasim.cluster.agents import ActionOutcome, ActionResult, AgentCall, ResourceAgent, register_agent
from hasim.cluster.agents.ocf import ERROR, NOT_CONFIGURED, NOT_INSTALLED, NOT_RUNNING, OK
from hasim.linux.machine import Machine
from hasim.linux.storage.iscsi import add_target, get_luns, has_target, remove_target, set_lun
from hasim.linux.storage.mount_table import is_block_device

CHECK_MS, CHANGE_MS = 100, 700
PROGRAMS = {"iet": "ietadm", "tgt": "tgtadm", "lio": "lio_node", "lio-t": "targetcli"}
"""The program of each implementation, in the order in which the agents look for them."""


class IscsiAgent(ResourceAgent):
    """Base class of the iSCSI agents, which detects the installed target implementation."""

    fits_any_server = False

    def _validate(self, call: AgentCall) -> ActionResult | None:
        """Return an error if a required parameter is missing or no target implementation is installed."""
        if missing := [name for name in self.required if not call.parameters.get(name)]:
            return ActionResult(NOT_CONFIGURED, f'Missing resource parameter "{missing[0]}"!', CHECK_MS)
        there = (kind for kind, name in PROGRAMS.items() if self._program(call.machine, name))
        chosen = call.parameters.get("implementation") or next(there, "")
        if not chosen:
            return ActionResult(NOT_INSTALLED, "Undefined iSCSI target implementation", CHECK_MS)
        if chosen not in PROGRAMS:
            return ActionResult(NOT_CONFIGURED, f'Unsupported iSCSI target implementation "{chosen}"!', CHECK_MS)
        if not call.probe and not self._program(call.machine, PROGRAMS[chosen]):
            return ActionResult(NOT_INSTALLED, f"Setup problem: couldn't find command: {PROGRAMS[chosen]}", CHECK_MS)
        return None

    def _program(self, machine: Machine, name: str) -> bool:
        return any(machine.find_file(f"{folder}/{name}") is not None for folder in ("/usr/bin", "/usr/sbin"))


@register_agent("ocf:heartbeat:iSCSITarget")
class IscsiTarget(IscsiAgent):
    """ocf:heartbeat:iSCSITarget: an iSCSI target that exports devices."""

    required = ("iqn",)

    def is_running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether the target exists on the machine."""
        return has_target(machine, parameters.get("iqn", ""))

    def monitor(self, call: AgentCall) -> ActionOutcome:
        """Check that the target exists."""
        up = self.is_running(call.machine, call.parameters)
        return self._validate(call) or ActionResult(OK if up else NOT_RUNNING, after=CHECK_MS)

    def start(self, call: AgentCall) -> ActionOutcome:
        """Create the target."""
        lacking = self._validate(call)
        if not lacking and not self.is_running(call.machine, call.parameters):
            add_target(call.sim, call.node, call.parameters["iqn"])
        return lacking or ActionResult(OK, after=CHANGE_MS)

    def stop(self, call: AgentCall) -> ActionOutcome:
        """Remove the target."""
        lacking = self._validate(call)
        if not lacking and self.is_running(call.machine, call.parameters):
            remove_target(call.sim, call.node, call.parameters["iqn"])
        return lacking or ActionResult(OK, after=CHANGE_MS)


@register_agent("ocf:heartbeat:iSCSILogicalUnit")
class IscsiLogicalUnit(IscsiAgent):
    """ocf:heartbeat:iSCSILogicalUnit: a device that an iSCSI target exports. Both must already exist."""

    required = ("target_iqn", "lun", "path")

    def is_running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether the target exports the device under the configured LUN."""
        path = parameters.get("path", "")
        return bool(path) and get_luns(machine, parameters.get("target_iqn", "")).get(parameters.get("lun", "")) == path

    def monitor(self, call: AgentCall) -> ActionOutcome:
        """Check that the device and the logical unit exist."""
        there = call.machine.find_file(call.parameters.get("path", "")) is not None
        up = there and self.is_running(call.machine, call.parameters)
        return self._validate(call) or ActionResult(OK if up else NOT_RUNNING, after=CHECK_MS)

    def start(self, call: AgentCall) -> ActionOutcome:
        """Export the device."""
        lacking = self._validate(call)
        if lacking:
            return lacking
        iqn, path = call.parameters["target_iqn"], call.parameters["path"]
        if not has_target(call.machine, iqn) or not is_block_device(call.machine, path):
            return ActionResult(ERROR, after=CHANGE_MS)
        set_lun(call.sim, call.node, iqn, call.parameters["lun"], path)
        return ActionResult(OK, after=CHANGE_MS)

    def stop(self, call: AgentCall) -> ActionOutcome:
        """Remove the logical unit."""
        lacking = self._validate(call)
        if not lacking and self.is_running(call.machine, call.parameters):
            set_lun(call.sim, call.node, call.parameters["target_iqn"], call.parameters["lun"], "")
        return lacking or ActionResult(OK, after=CHANGE_MS)
