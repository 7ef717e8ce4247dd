"""The IPaddr2 agent, which adds an address to an interface. It does not detect duplicates on other machines."""

from __future__ import annotations

import ipaddress
from collections.abc import Mapping
from dataclasses import replace

from hasim.cib.value_parsing import is_true
from hasim.cluster.agents import ActionOutcome, ActionResult, AgentCall, ResourceAgent, register_agent
from hasim.cluster.agents.ocf import ERROR, NOT_CONFIGURED, NOT_RUNNING, OK
from hasim.linux.machine import InterfaceAddress, Machine, NetworkInterface

START_MS, MONITOR_MS, STOP_MS, PROBE_MS = 150, 80, 110, 100


def list_shares(machine: Machine, ip: str) -> list[str]:
    """Return the instances of a globally unique clone that share an address on a machine, as CLUSTERIP does."""
    file = machine.find_file(_get_share_file(ip))
    return str(file.content).split() if file is not None else []


def _get_share_file(ip: str) -> str:
    return f"/run/resource-agents/CLUSTERIP-{ip}"


def _select_instance(parameters: Mapping[str, str], resource: str) -> tuple[Mapping[str, str], str]:
    """Return the parameters of a clone instance, and its number if it shares the address with other instances.

    With ``unique_clone_address``, the number is added to the address instead.
    """
    number = resource.partition(":")[2]
    network, _, host = parameters.get("ip", "").rpartition(".")
    if number.isdecimal() and host.isdecimal() and is_true(parameters.get("unique_clone_address")):
        return {**parameters, "ip": f"{network}.{int(host[:4]) + int(number)}"}, ""
    return parameters, number


@register_agent("ocf:heartbeat:IPaddr2", "ocf:heartbeat:IPaddr")
class IPaddr2(ResourceAgent):
    """ocf:heartbeat:IPaddr2: an additional address on an interface. Duplicate addresses are not detected."""

    def is_running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether an interface has the address or, in a unique clone, whether this instance is sharing it."""
        parameters, share = _select_instance(parameters, parameters.get("#id", ""))
        if share and share not in list_shares(machine, parameters.get("ip", "")):
            return False
        return self._find_holder(machine, parameters) is not None

    def execute(self, call: AgentCall) -> ActionOutcome:
        """Run an action. A shared address stays on a machine until its last instance stops there."""
        if ":" not in call.request.resource or not self._valid(call):
            return super().execute(call)
        parameters, share = _select_instance(call.parameters, call.request.resource)
        call, ip = replace(call, request=replace(call.request, parameters=parameters)), parameters["ip"]
        shares, action = list_shares(call.machine, ip), call.request.operation
        if share and action == "monitor" and share not in shares:
            return ActionResult(NOT_RUNNING, after=PROBE_MS)
        if share and action in ("start", "stop"):
            shares = [other for other in shares if other != share] + [share] * (action == "start")
            call.set_machine(call.machine.with_file(_get_share_file(ip), " ".join(shares), now=call.sim.now))
            if shares and action == "stop":
                return ActionResult(OK, after=STOP_MS)
        return super().execute(call)

    def _find_holder(self, machine: Machine, parameters: Mapping[str, str]) -> NetworkInterface | None:
        wanted, nic = parameters.get("ip", ""), parameters.get("nic", "")
        for interface in machine.interfaces:
            if any(address.ip == wanted for address in interface.addresses) and nic in ("", interface.name):
                return interface
        return None

    def _find_interface(self, machine: Machine, parameters: Mapping[str, str]) -> NetworkInterface | None:
        """Return the interface named by `nic`, or else the one whose network contains the address."""
        nic = parameters.get("nic", "")
        if nic:
            return machine.find_interface(nic)
        wanted = ipaddress.IPv4Address(parameters["ip"])
        for interface in machine.interfaces:
            for own in interface.addresses:
                if own.permanent and wanted in ipaddress.IPv4Network(f"{own.ip}/{own.prefix}", strict=False):
                    return interface
        return None

    def _valid(self, call: AgentCall) -> bool:
        try:
            ipaddress.IPv4Address(call.parameters.get("ip", ""))
        except ValueError:
            return False
        return True

    def monitor(self, call: AgentCall) -> ActionOutcome:
        """Check whether an interface has the address."""
        if not self._valid(call):
            return ActionResult(NOT_CONFIGURED, "IP address (the ip parameter) is mandatory", PROBE_MS)
        there = self._find_holder(call.machine, call.parameters) is not None
        return ActionResult(OK if there else NOT_RUNNING, after=PROBE_MS if call.probe else MONITOR_MS)

    def start(self, call: AgentCall) -> ActionOutcome:
        """Add and announce the address.

        If the interface is missing, return NOT_CONFIGURED if `nic` is set, or ERROR otherwise.
        """
        if not self._valid(call):
            return ActionResult(NOT_CONFIGURED, "IP address (the ip parameter) is mandatory")
        if self._find_holder(call.machine, call.parameters) is not None:
            return ActionResult(OK, after=START_MS)
        interface = self._find_interface(call.machine, call.parameters)
        if interface is None:
            return ActionResult(NOT_CONFIGURED if call.parameters.get("nic") else ERROR, "[findif] failed", START_MS)
        try:
            address = self._address(interface, call.parameters)
        except ValueError:
            return ActionResult(NOT_CONFIGURED, "[findif] failed", START_MS)
        call.set_machine(call.machine.with_address(interface.name, address))
        return ActionResult(OK, after=START_MS)

    def _address(self, interface: NetworkInterface, parameters: Mapping[str, str]) -> InterfaceAddress:
        """Return the address to add. Raises ValueError unless the netmask is a prefix length or a dotted mask."""
        mask = parameters.get("cidr_netmask") or (interface.addresses[0].prefix if interface.addresses else 24)
        network = ipaddress.IPv4Network(f"{parameters['ip']}/{mask}", strict=False)
        broadcast = parameters.get("broadcast") or str(network.broadcast_address)
        label = f"{interface.name}:{parameters['iflabel']}" if parameters.get("iflabel") else ""
        return InterfaceAddress(parameters["ip"], network.prefixlen, broadcast, label)

    def stop(self, call: AgentCall) -> ActionOutcome:
        """Remove the address. Succeeds if it is already absent."""
        if self._find_holder(call.machine, call.parameters) is not None:
            call.set_machine(call.machine.without_address(call.parameters["ip"]))
        return ActionResult(OK, after=STOP_MS)
