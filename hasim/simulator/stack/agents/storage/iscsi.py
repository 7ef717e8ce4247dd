"""The iSCSITarget and iSCSILogicalUnit agents, which export devices over the network. Initiators are not simulated."""

from collections.abc import Mapping

from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.storage.iscsi import add_target, get_luns, has_target, remove_target, set_lun
from hasim.simulator.linux.storage.mount_table import is_block_device
from hasim.simulator.stack.agents import ActionOutcome, ActionResult, AgentCall, ResourceAgent, register_agent
from hasim.simulator.stack.agents.ocf import ERROR, NOT_RUNNING, OK
from hasim.simulator.stack.agents.validation import has_program

CHECK_MS, CHANGE_MS = 100, 700
PROGRAMS = {"iet": "ietadm", "tgt": "tgtadm", "lio": "lio_node", "lio-t": "targetcli"}
"""The program of each implementation, in the order in which the agents look for them."""


class IscsiAgent(ResourceAgent):
    """Base class of the iSCSI agents, which detects the installed target implementation."""

    fits_any_server = False

    def get_defaults(self, call: AgentCall) -> Mapping[str, str]:
        """Return the first implementation that is installed, and the program of the selected one."""
        installed = next((kind for kind, name in PROGRAMS.items() if has_program(call.machine, name)), "")
        selected = call.parameters.get("implementation") or installed
        return {"implementation": installed, "#program": PROGRAMS.get(selected, "")}


@register_agent("ocf:heartbeat:iSCSITarget")
class IscsiTarget(IscsiAgent):
    """ocf:heartbeat:iSCSITarget: an iSCSI target that exports devices."""

    checks = "iSCSITarget"

    def is_running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether the target exists on the machine."""
        return has_target(machine, parameters.get("iqn", ""))

    def monitor(self, call: AgentCall) -> ActionOutcome:
        """Check that the target exists."""
        up = self.is_running(call.machine, call.parameters)
        return ActionResult(OK if up else NOT_RUNNING, after=CHECK_MS)

    def start(self, call: AgentCall) -> ActionOutcome:
        """Create the target."""
        if not self.is_running(call.machine, call.parameters):
            add_target(call.sim, call.node, call.parameters["iqn"])
        return ActionResult(OK, after=CHANGE_MS)

    def stop(self, call: AgentCall) -> ActionOutcome:
        """Remove the target."""
        if self.is_running(call.machine, call.parameters):
            remove_target(call.sim, call.node, call.parameters["iqn"])
        return ActionResult(OK, after=CHANGE_MS)


@register_agent("ocf:heartbeat:iSCSILogicalUnit")
class IscsiLogicalUnit(IscsiAgent):
    """ocf:heartbeat:iSCSILogicalUnit: a device that an iSCSI target exports. Both must already exist."""

    checks = "iSCSILogicalUnit"

    def is_running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether the target exports the device under the configured LUN."""
        path = parameters.get("path", "")
        return bool(path) and get_luns(machine, parameters.get("target_iqn", "")).get(parameters.get("lun", "")) == path

    def monitor(self, call: AgentCall) -> ActionOutcome:
        """Check that the device and the logical unit exist."""
        has_device = call.machine.find_file(call.parameters.get("path", "")) is not None
        up = has_device and self.is_running(call.machine, call.parameters)
        return ActionResult(OK if up else NOT_RUNNING, after=CHECK_MS)

    def start(self, call: AgentCall) -> ActionOutcome:
        """Export the device."""
        iqn, path = call.parameters["target_iqn"], call.parameters["path"]
        if not has_target(call.machine, iqn) or not is_block_device(call.machine, path):
            return ActionResult(ERROR, after=CHANGE_MS)
        set_lun(call.sim, call.node, iqn, call.parameters["lun"], path)
        return ActionResult(OK, after=CHANGE_MS)

    def stop(self, call: AgentCall) -> ActionOutcome:
        """Remove the logical unit."""
        if self.is_running(call.machine, call.parameters):
            set_lun(call.sim, call.node, call.parameters["target_iqn"], call.parameters["lun"], "")
        return ActionResult(OK, after=CHANGE_MS)
