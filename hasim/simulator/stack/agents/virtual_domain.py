"""The VirtualDomain agent, which manages a libvirt virtual machine and supports live migration."""

from collections.abc import Mapping

from hasim.core.cib.value_parsing import is_true
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.services import libvirt
from hasim.simulator.linux.services.libvirt import DomainError, find_process, parse_disks, parse_name
from hasim.simulator.stack.agents import (
    ActionOutcome,
    ActionPending,
    ActionResult,
    AgentCall,
    ResourceAgent,
    register_agent,
)
from hasim.simulator.stack.agents.ocf import ERROR, NOT_RUNNING, OK
from hasim.simulator.stack.remote.guest import GUEST_SPEC_KEY, read_guest_spec
from hasim.simulator.stack.status.records import DoubleMountRecord

CHECK_MS, START_MS, MIGRATION_MS = 150, 2500, 3500
POLL_INTERVAL_MS = 1000
FORCE_STOP_MARGIN_MS = 5000
"""Time in ms before the stop timeout at which the agent forcibly powers off the guest."""


@register_agent("ocf:heartbeat:VirtualDomain")
class VirtualDomain(ResourceAgent):
    """A virtual machine, with live migration (allow-migrate) and guest nodes (remote-node)."""

    checks = "VirtualDomain"
    fits_any_server = False

    def _read_xml(self, machine: Machine, parameters: Mapping[str, str]) -> str:
        path = parameters.get("config", "")
        return machine.files.read(path) if machine.files.is_file(path) else ""

    def is_running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether the domain defined in the configuration file is running."""
        return find_process(machine, parse_name(self._read_xml(machine, parameters))) is not None

    def get_defaults(self, call: AgentCall) -> Mapping[str, str]:
        """Return the name of the domain in the configuration file."""
        return {"#domain": self._read_domain_name(call)}

    def _read_domain_name(self, call: AgentCall) -> str:
        return parse_name(self._read_xml(call.machine, call.parameters))

    def monitor(self, call: AgentCall) -> ActionOutcome:
        """Query the domain's state. A paused domain counts as running."""
        up = find_process(call.machine, self._read_domain_name(call)) is not None
        return ActionResult(OK if up else NOT_RUNNING, after=CHECK_MS)

    def start(self, call: AgentCall) -> ActionOutcome:
        """Create the domain from its configuration file."""
        if find_process(call.machine, self._read_domain_name(call)) is not None:
            return ActionResult(OK, after=CHECK_MS)
        try:
            guest = read_guest_spec(call.request.meta)
            process_data = {GUEST_SPEC_KEY: guest} if guest is not None else {}
            libvirt.start(call.sim, call.node, self._read_xml(call.machine, call.parameters), process_data)
        except DomainError:
            return ActionResult(ERROR, f"Failed to start virtual domain {self._read_domain_name(call)}.", START_MS)
        self._record_duplicate(call)
        return ActionResult(OK, after=START_MS)

    def _record_duplicate(self, call: AgentCall) -> None:
        """Record an event if the virtual machine is running on two hosts, both of which write to its disk."""
        name = self._read_domain_name(call)
        others = [
            node for node, machine in call.sim.machines.items() if node != call.node and find_process(machine, name)
        ]
        for other in others:
            disk = next(iter(parse_disks(self._read_xml(call.machine, call.parameters))), name)
            text = f"{disk} was mounted on {other} and {call.node} at the same time, corrupting its data"
            call.sim.record(DoubleMountRecord(call.sim.time, call.node, text, device=disk, nodes=[other, call.node]))

    def stop(self, call: AgentCall) -> ActionOutcome:
        """Shut down the guest, powering it off shortly before the timeout or if force_stop is set."""
        name = self._read_domain_name(call)
        process = find_process(call.machine, name)
        if process is None:
            return ActionResult(OK, after=CHECK_MS)
        is_out_of_time = call.elapsed >= call.request.timeout - FORCE_STOP_MARGIN_MS
        has_shut_down = call.elapsed >= libvirt.SHUTDOWN_MS and not process.stopped
        if is_out_of_time or has_shut_down or is_true(call.parameters.get("force_stop")):
            libvirt.destroy(call.sim, call.node, name)
            return ActionResult(OK, after=CHECK_MS)
        return ActionPending("shutdown", POLL_INTERVAL_MS)

    def migrate_to(self, call: AgentCall) -> ActionOutcome:
        """Migrate the running domain. If the target rejects it, it keeps running on the source node."""
        name = self._read_domain_name(call)
        target = call.request.meta.get("CRM_meta_migrate_target", "")
        if find_process(call.machine, name) is None:
            return ActionResult(ERROR, f"{name}: migrate_to: Not active locally!", CHECK_MS)
        if not call.phase:
            return ActionPending("copied", MIGRATION_MS)
        try:
            libvirt.migrate(call.sim, call.node, name, target)
        except DomainError:
            return ActionResult(ERROR, f"{name}: live migration to {target} failed: 1", CHECK_MS)
        return ActionResult(OK, after=CHECK_MS)

    def migrate_from(self, call: AgentCall) -> ActionOutcome:
        """Wait until the domain is running on this node."""
        up = find_process(call.machine, self._read_domain_name(call)) is not None
        return ActionResult(OK, after=CHECK_MS) if up else ActionPending("wait", POLL_INTERVAL_MS)
