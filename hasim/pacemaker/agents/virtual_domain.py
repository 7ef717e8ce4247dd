"""VirtualDomain: a virtual machine of libvirt, which can move to another node while it runs."""

from __future__ import annotations

from collections.abc import Mapping

from hasim.cib.values import is_true
from hasim.linux import libvirt
from hasim.linux.libvirt import DomainError, disks_in, name_in, process_of
from hasim.linux.machine import Machine
from hasim.pacemaker.agents.base import (
    ERROR,
    NOT_CONFIGURED,
    NOT_INSTALLED,
    NOT_RUNNING,
    OK,
    Again,
    Agent,
    Call,
    Done,
    Outcome,
    agent,
)
from hasim.pacemaker.remote.guest import INSIDE, guest_in

QUICK, START, MIGRATION = 150, 2500, 3500
RESERVE = 5000
"""Ms before the timeout of a stop at which the agent no longer waits for the guest, but switches it off."""


@agent("ocf:heartbeat:VirtualDomain")
class VirtualDomain(Agent):
    """A virtual machine, which migrates alive if allow-migrate is set. With remote-node it is a node of the cluster."""

    fits_any_server = False
    parameters = ("config", "hypervisor", "force_stop", "migration_transport")
    required = ("config",)

    def _xml(self, machine: Machine, parameters: Mapping[str, str]) -> str:
        path = parameters.get("config", "")
        return machine.files.read(path) if machine.files.is_file(path) else ""

    def running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Whether the domain of the configuration file runs."""
        return process_of(machine, name_in(self._xml(machine, parameters))) is not None

    def _lacking(self, call: Call) -> Done | None:
        """The error for a missing parameter, program or configuration file; a stop without a file is right."""
        if "config" not in call.parameters:
            return Done(NOT_CONFIGURED, "config: required parameter not set", QUICK)
        if call.machine.file("/usr/bin/virsh") is None:
            return self._invalid(call, "virsh: required binary not installed")
        if not self._xml(call.machine, call.parameters):
            path = call.parameters["config"]
            return self._invalid(call, f"Configuration file {path} does not exist or not readable.")
        if not name_in(self._xml(call.machine, call.parameters)):
            return self._invalid(call, "Unable to determine domain name.")
        return None

    def _invalid(self, call: Call, reason: str) -> Done:
        if call.request.operation == "stop":
            return Done(OK, after=QUICK)
        if call.request.operation == "monitor":
            return Done(NOT_RUNNING, after=QUICK) if call.probe else Done(ERROR, reason, QUICK)
        return Done(NOT_INSTALLED, reason, QUICK)

    def _name(self, call: Call) -> str:
        return name_in(self._xml(call.machine, call.parameters))

    def monitor(self, call: Call) -> Outcome:
        """Ask for the domain's state; a paused one counts as running."""
        up = process_of(call.machine, self._name(call)) is not None
        return self._lacking(call) or Done(OK if up else NOT_RUNNING, after=QUICK)

    def start(self, call: Call) -> Outcome:
        """Create the domain from its configuration file."""
        lacking = self._lacking(call)
        if lacking or process_of(call.machine, self._name(call)) is not None:
            return lacking or Done(OK, after=QUICK)
        try:
            guest = guest_in(call.request.meta)
            inside = {INSIDE: guest} if guest is not None else {}
            libvirt.start(call.stage, call.node, self._xml(call.machine, call.parameters), inside)
        except DomainError:
            return Done(ERROR, f"Failed to start virtual domain {self._name(call)}.", START)
        self._note_sharing(call)
        return Done(OK, after=START)

    def _note_sharing(self, call: Call) -> None:
        """Record it if the same virtual machine now runs on two hosts: both write to its disk."""
        name = self._name(call)
        others = [
            node for node, machine in call.stage.machines.items() if node != call.node and process_of(machine, name)
        ]
        for other in others:
            disk = next(iter(disks_in(self._xml(call.machine, call.parameters))), name)
            text = f"{disk} is mounted on {other} and {call.node} at the same time: its data is destroyed"
            call.stage.record("double-mount", call.node, text, device=disk, nodes=[other, call.node])

    def stop(self, call: Call) -> Outcome:
        """Ask the guest to shut down; switch it off if that lasts nearly as long as the timeout, or with force_stop."""
        lacking, name = self._lacking(call), self._name(call)
        process = process_of(call.machine, name)
        if lacking or process is None:
            return lacking or Done(OK, after=QUICK)
        late = call.elapsed >= call.request.timeout - RESERVE
        done = call.elapsed >= libvirt.SHUTDOWN and not process.stopped
        if late or done or is_true(call.parameters.get("force_stop")):
            libvirt.destroy(call.stage, call.node, name)
            return Done(OK, after=QUICK)
        return Again("shutdown", 1000)

    def migrate_to(self, call: Call) -> Outcome:
        """Move the running domain to the other node; if that does not take it, it goes on here."""
        lacking, name = self._lacking(call), self._name(call)
        target = call.request.meta.get("CRM_meta_migrate_target", "")
        if lacking:
            return lacking
        if process_of(call.machine, name) is None:
            return Done(ERROR, f"{name}: migrate_to: Not active locally!", QUICK)
        if not call.phase:
            return Again("copied", MIGRATION)
        try:
            libvirt.migrate(call.stage, call.node, name, target)
        except DomainError:
            return Done(ERROR, f"{name}: live migration to {target} failed: 1", QUICK)
        return Done(OK, after=QUICK)

    def migrate_from(self, call: Call) -> Outcome:
        """Wait until the domain is here."""
        up = process_of(call.machine, self._name(call)) is not None
        return self._lacking(call) or (Done(OK, after=QUICK) if up else Again("wait", 1000))
