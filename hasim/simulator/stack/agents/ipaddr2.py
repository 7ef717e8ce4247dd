"""The IPaddr2 agent, which adds an address to an interface. It does not detect duplicates on other machines."""

from collections.abc import Mapping
from dataclasses import replace
from ipaddress import IPv4Network

from hasim.core.cib import is_number
from hasim.core.cib.value_parsing import is_true
from hasim.simulator.linux.events import NetworkChanged
from hasim.simulator.linux.machine import InterfaceAddress, Machine, NetworkInterface
from hasim.simulator.stack.agents import ActionOutcome, ActionResult, AgentCall, ResourceAgent, register_agent
from hasim.simulator.stack.agents.ocf import ERROR, NOT_CONFIGURED, NOT_RUNNING, OK
from hasim.simulator.stack.observation import Observation

START_MS, MONITOR_MS, STOP_MS, PROBE_MS = 150, 80, 110, 100
MAX_LABEL_LENGTH = 15
HOST_PREFIX = 32
"""The prefix length of a single address, which adds no route to a network."""
LOOKUP_FAILED = "[findif] failed"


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
    if is_number(number) and is_number(host) and is_true(parameters.get("unique_clone_address")):
        return {**parameters, "ip": f"{network}.{int(host[:4]) + int(number)}"}, ""
    return parameters, number


def _get_netmask(parameters: Mapping[str, str]) -> str:
    return parameters.get("cidr_netmask") or parameters.get("netmask", "")


def split_nic(parameters: Mapping[str, str]) -> tuple[str, str]:
    """Return the interface and the label, which can also be written as part of ``nic``, as in ``eth0:web``."""
    nic, _, label = parameters.get("nic", "").partition(":")
    return nic, label or parameters.get("iflabel", "")


def _parse_network(ip: str, netmask: str | int) -> IPv4Network | None:
    try:
        return IPv4Network(f"{ip}/{netmask}", strict=False)
    except ValueError:
        return None


def _find_route(machine: Machine, parameters: Mapping[str, str]) -> tuple[str, str] | None:
    """Return the interface and netmask for the address, or None if they cannot be determined.

    Unless both are configured, they come from the most specific local route that covers the address and its netmask.
    An interface that is down has no routes.
    """
    nic, netmask = split_nic(parameters)[0], _get_netmask(parameters)
    if nic and netmask:
        return nic, netmask
    wanted = _parse_network(parameters.get("ip", ""), netmask or HOST_PREFIX)
    routes = [
        (interface.name, address.prefix)
        for interface in machine.interfaces
        for address in interface.addresses
        if wanted and interface.up and nic in ("", interface.name) and address.prefix < HOST_PREFIX
        if wanted.subnet_of(IPv4Network((address.ip, address.prefix), strict=False))
    ]
    name, prefix = max(routes, key=lambda route: route[1], default=("", 0))
    return (name, netmask or str(prefix)) if name else None


@register_agent("ocf:heartbeat:IPaddr2", "ocf:heartbeat:IPaddr")
class IPaddr2(ResourceAgent):
    """ocf:heartbeat:IPaddr2: an additional address on an interface. Duplicate addresses are not detected."""

    checks = "IPaddr2"

    def is_running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether an interface has the address or, in a unique clone, whether this instance is sharing it."""
        parameters, share = _select_instance(parameters, parameters.get("#id", ""))
        if share and share not in list_shares(machine, parameters.get("ip", "")):
            return False
        return self._find_holder(machine, parameters) is not None

    def execute(self, call: AgentCall) -> ActionOutcome:
        """Run an action. A shared address stays on a machine until its last instance stops there."""
        is_unique_instance = ":" in call.request.resource
        if not is_unique_instance or not _parse_network(call.parameters.get("ip", ""), HOST_PREFIX):
            return super().execute(call)
        parameters, share = _select_instance(call.parameters, call.request.resource)
        call = replace(call, request=replace(call.request, parameters=parameters))
        ip = parameters["ip"]
        shares, action = list_shares(call.machine, ip), call.request.operation
        if share and action == "monitor" and share not in shares:
            return ActionResult(NOT_RUNNING, after=PROBE_MS)
        if share and action in ("start", "stop"):
            shares = [other for other in shares if other != share]
            if action == "start":
                shares.append(share)
            call.set_machine(call.machine.with_file(_get_share_file(ip), " ".join(shares), now=call.sim.now))
            if shares and action == "stop":  # Other instances still use the address.
                return ActionResult(OK, after=STOP_MS)
        return super().execute(call)

    def _find_holder(self, machine: Machine, parameters: Mapping[str, str]) -> NetworkInterface | None:
        """Return the interface that has the address. If ``nic`` is set, other interfaces do not count."""
        wanted, nic = parameters.get("ip", ""), split_nic(parameters)[0]
        for interface in machine.interfaces:
            if any(address.ip == wanted for address in interface.addresses) and nic in ("", interface.name):
                return interface
        return None

    def get_defaults(self, call: AgentCall) -> Mapping[str, str]:
        """Accept ``netmask``, the former name of ``cidr_netmask``."""
        return {"cidr_netmask": _get_netmask(call.parameters)}

    def check_nic(self, call: AgentCall) -> ActionResult | None:
        """Check that the configured interface exists."""
        nic = split_nic(call.parameters)[0]
        if not nic or call.machine.find_interface(nic):
            return None
        error = f'ERROR: Invalid interface name [{nic}]: Device "{nic}" does not exist.'
        return ActionResult(NOT_CONFIGURED, LOOKUP_FAILED, START_MS, log=(error,))

    def check_route(self, call: AgentCall) -> ActionResult | None:
        """Check that the interface and netmask are known.

        Unlike the real agent, a stop then still removes the address, which would otherwise become a duplicate.
        """
        is_removable = call.request.operation == "stop" and self._find_holder(call.machine, call.parameters)
        if is_removable or _find_route(call.machine, call.parameters):
            return None
        address = "/".join(filter(None, (call.parameters.get("ip"), _get_netmask(call.parameters))))
        is_misplaced = all(interface.up for interface in call.machine.interfaces)  # Otherwise, a route may be missing.
        observation = Observation("subnet", address) if is_misplaced else None
        log = ("ERROR: Unable to find nic or netmask.",)
        return ActionResult(ERROR, LOOKUP_FAILED, PROBE_MS, log=log, observation=observation)

    def check_label(self, call: AgentCall) -> ActionResult | None:
        """Check that the label fits in an interface name."""
        route = _find_route(call.machine, call.parameters)
        label = f"{route[0]}:{split_nic(call.parameters)[1]}" if route else ""
        reason = f"Interface label [{label}] exceeds maximum character limit of {MAX_LABEL_LENGTH}"
        return ActionResult(NOT_CONFIGURED, reason, PROBE_MS) if len(label) > MAX_LABEL_LENGTH else None

    def monitor(self, call: AgentCall) -> ActionOutcome:
        """Check whether an interface has the address, even if that interface is down."""
        is_assigned = self._find_holder(call.machine, call.parameters) is not None
        return ActionResult(OK if is_assigned else NOT_RUNNING, after=PROBE_MS if call.probe else MONITOR_MS)

    def start(self, call: AgentCall) -> ActionOutcome:
        """Add the address and bring its interface up."""
        if self._find_holder(call.machine, call.parameters) is not None:
            return ActionResult(OK, after=START_MS)
        ip, label = call.parameters["ip"], split_nic(call.parameters)[1]
        nic, netmask = _find_route(call.machine, call.parameters) or ("", "")
        network, interface = _parse_network(ip, netmask), call.machine.find_interface(nic)
        if network is None or interface is None:
            return ActionResult(ERROR, "not simulated by hasim: IPv6 addresses", START_MS)
        # To ip, "+" means setting the host bits and "-" clearing them. The model sets them in both cases.
        broadcast = call.parameters.get("broadcast", "").strip("+-") or str(network.broadcast_address)
        address = InterfaceAddress(ip, network.prefixlen, broadcast, label and f"{nic}:{label}")
        call.set_machine(call.machine.with_interface(replace(interface, up=True)).with_address(nic, address))
        if not interface.up:
            call.sim.emit(NetworkChanged(), call.node)
        return ActionResult(OK, after=START_MS)

    def stop(self, call: AgentCall) -> ActionOutcome:
        """Remove the address. Succeeds if it is already absent."""
        if self._find_holder(call.machine, call.parameters) is not None:
            call.set_machine(call.machine.without_address(call.parameters["ip"]))
        return ActionResult(OK, after=STOP_MS)
