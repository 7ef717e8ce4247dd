"""The files and interfaces that Corosync reads at startup, and the resulting errors."""

from collections.abc import Iterable
from ipaddress import AddressValueError, IPv4Address, ip_interface

from hasim.core.cib import Unsupported
from hasim.simulator.linux.machine import InterfaceAddress, Machine
from hasim.simulator.linux.network.reachability import lookup_hosts_file, resolve
from hasim.simulator.linux.services.systemd import before_start
from hasim.simulator.stack.corosync.conf import (
    CONFIG_ERROR,
    LOOPBACK,
    PATH,
    SERVICE_ERROR,
    ConfError,
    CorosyncConf,
    NodeEntry,
    derive_node_id,
    is_loopback,
    parse,
    read_conf,
)
from hasim.simulator.stack.corosync.conf_keys import find_unsupported_settings
from hasim.simulator.stack.corosync.totem import is_entry_for
from hasim.simulator.stack.daemons.daemon_state import CorosyncState
from hasim.simulator.stack.world import Simulation

_KNET_ONLY = "parse error in config: crypto_cipher & crypto_hash are only valid for the Knet transport."
_NO_LOCAL_NAME = "parse error in config: No valid name found for local host"
_KNET_ID_LIMIT = 65536


class StartupError(Exception):
    """A startup failure, with Corosync's error message."""


def read_files(sim: Simulation, node: str, pid: int) -> CorosyncState:
    """Return the initial Corosync state from a machine's files, or raise ConfError or StartupError."""
    conf = _load_conf(sim, node)
    for unsupported in _find_unsupported(sim, node, conf):
        raise StartupError(str(unsupported))
    key = _check_host(sim, node, conf)
    if conf.provider and not conf.nodes and not conf.expected:
        raise StartupError("configuration error: nodelist or quorum.expected_votes must be configured!")
    bind_address = _find_bind_address(sim, node, conf)
    return CorosyncState(
        pid,
        conf,
        node_id=_choose_node_id(sim, node, conf, bind_address),
        key=key,
        bind_address=bind_address,
        waiting=conf.wait_for_all,
        expected=conf.votes,
        watchdog=_has_watchdog(sim, node, conf),
    )


def check_files(sim: Simulation, node: str) -> None:
    """Raise the ConfError or StartupError that ``corosync -t`` reports. It does not load the quorum service."""
    _check_host(sim, node, read_conf(read_text(sim, node), sim.dialect, checks_quorum=False))


def _check_host(sim: Simulation, node: str, conf: CorosyncConf) -> str:
    """Raise StartupError unless the configuration suits the machine. Return the key, or "" if none is needed."""
    if not sim.dialect.has_corosync_2:
        _check_nodelist(sim, node, conf)
    key = _read_authkey(sim, node, conf) if conf.encrypted else ""
    if key and not sim.dialect.has_corosync_2 and conf.transport != "knet":
        raise StartupError(_KNET_ONLY)
    return key


def list_exit_messages(error: ConfError | StartupError) -> list[str]:
    """Return the messages that Corosync logs before it exits because of an error."""
    status = get_exit_status(error)
    if status == SERVICE_ERROR:
        source_line = "service.c:356"
    else:
        source_line = "main.c:1445" if str(error).startswith(("parse error in config", "Nodeid ")) else "main.c:1417"
    return [str(error), f"Corosync Cluster Engine exiting with status {status} at {source_line}."]


def get_exit_status(error: ConfError | StartupError) -> int:
    """Return the status with which Corosync exits because of an error."""
    return error.status if isinstance(error, ConfError) else CONFIG_ERROR


@before_start("corosync.service")
def reject_unsupported(sim: Simulation, node: str) -> None:
    """Raise Unsupported if corosync.conf uses a feature that is not simulated. An invalid file is ignored."""
    try:
        conf = _load_conf(sim, node)
    except ConfError, StartupError:
        return
    for unsupported in _find_unsupported(sim, node, conf):
        raise unsupported


def _find_unsupported(sim: Simulation, node: str, conf: CorosyncConf) -> Iterable[Unsupported]:
    """Yield an error for each part of a valid configuration that this session cannot simulate."""
    for unsupported in find_unsupported_settings(conf.tree, sim.dialect):
        yield Unsupported(f"the setting {unsupported} in corosync.conf")
    simulated_addresses = LOOPBACK, sim.network.addresses[node]
    if _is_bound_by_interface(sim, conf) and _find_bind_address(sim, node, conf) not in simulated_addresses:
        yield Unsupported(f"a bindnetaddr outside the cluster's network ({conf.network}) in corosync.conf")
    local_entry = _find_local_entry(sim, node, conf)
    listed_name = local_entry.name if local_entry is not None else ""
    names_another_host = listed_name and listed_name.partition(".")[0] != node.partition(".")[0]  # Ignore the domain.
    if names_another_host:
        names = ", ".join(f'"{_find_listed_name(sim, node, conf, machine)}"' for machine in sim.nodes)
        yield Unsupported(
            f"the node name {listed_name} in corosync.conf for the host {node}; use the same name for both, "
            f"or create the session with nodes=[{names}]"
        )
    if _find_entry_by_address(sim, node, conf) is None and sim.machines[node].os.is_stock:
        for entry in conf.nodes:
            address = resolve(sim, node, entry.address)
            if entry.name == node and address and not is_loopback(address) and not _is_in_first_network(sim, address):
                yield Unsupported(
                    f"a first ring or link on another network ({address}) in corosync.conf; "
                    "create the session with these addresses first in addresses=[...]"
                )
    if conf.links > len(sim.network.links):
        yield Unsupported(
            "a second ring or link without a second network between the machines in corosync.conf; "
            "create the session with links=2"
        )
    versions = [_read_config_version(machine) for machine in sim.machines.values()]
    if len(set(versions) - {None}) > 1:
        yield Unsupported("different values of totem.config_version in corosync.conf")


def _find_listed_name(sim: Simulation, reader: str, conf: CorosyncConf, machine: str) -> str:
    """Return the name that the nodelist gives a machine, or else its host name."""
    return next(
        (entry.name for entry in conf.nodes if entry.name and is_entry_for(sim, reader, entry, machine)), machine
    )


def _is_in_first_network(sim: Simulation, address: str) -> bool:
    own = next(iter(sim.network.addresses.values()))
    return _subnet_contains(InterfaceAddress(own, sim.network.prefix), address)


def _read_config_version(machine: Machine) -> str | None:
    """Return the config_version in a machine's corosync.conf; None if the file is missing or invalid."""
    file = machine.find_file(PATH)
    try:
        return None if file is None else parse(str(file.content)).first("totem").keys.get("config_version", "0")
    except ConfError:
        return None


def _load_conf(sim: Simulation, node: str) -> CorosyncConf:
    return read_conf(read_text(sim, node), sim.dialect)


def read_text(sim: Simulation, node: str) -> str:
    """Return the contents of a machine's corosync.conf, or raise StartupError."""
    file = sim.machines[node].find_file(PATH)
    if file is None:
        raise StartupError(f"Can't read file {PATH}: No such file or directory")
    return str(file.content)


def _check_nodelist(sim: Simulation, node: str, conf: CorosyncConf) -> None:
    """Raise StartupError unless Corosync 3 can find the local node in the nodelist."""
    if not conf.nodes:
        raise StartupError("parse error in config: No interfaces defined")
    for entry in conf.nodes:
        if resolve(sim, node, entry.address) is None:
            raise StartupError(f"failed to parse node address '{entry.address}'")
    own = _find_local_entry(sim, node, conf)
    if conf.transport == "knet":
        _check_ids(conf, own)
    if own is None:
        raise StartupError(_NO_LOCAL_NAME)


def _check_ids(conf: CorosyncConf, own: NodeEntry | None) -> None:
    """Raise StartupError unless every node has an ID that knet accepts. `own` is the local node's entry."""
    if own is not None and not own.node_id:
        raise StartupError("Knet requires an explicit nodeid for the local node")
    for entry in conf.nodes:
        if not entry.node_id:
            raise StartupError(f"Knet requires an explicit nodeid to be specified for address '{entry.address}'.")
        if entry.node_id >= _KNET_ID_LIMIT:
            raise StartupError(f"Knet requires nodeid to be less than {_KNET_ID_LIMIT} for address '{entry.address}'.")


def _read_authkey(sim: Simulation, node: str, conf: CorosyncConf) -> str:
    file = sim.machines[node].find_file(conf.keyfile)
    if file is None:
        raise StartupError(f"Could not open {conf.keyfile}: No such file or directory")
    if not (key := str(file.content)):  # Simulated keys are stand-ins, so their length is not checked otherwise.
        raise StartupError(f"Could only read 0 bits of minimum 1024 bits from {conf.keyfile}.")
    return key


def _find_local_entry(sim: Simulation, node: str, conf: CorosyncConf) -> NodeEntry | None:
    """Return a machine's own entry. Corosync 3 also finds it by name if its address belongs to no machine."""
    found = _find_entry_by_address(sim, node, conf)
    if found is not None or sim.dialect.has_corosync_2:
        return found
    for entry in conf.nodes:
        if entry.name.partition(".")[0] == node.partition(".")[0]:
            address = resolve(sim, node, entry.address)
            if not any(address in machine.addresses for machine in sim.machines.values()):
                return entry
    return None


def _find_entry_by_address(sim: Simulation, node: str, conf: CorosyncConf) -> NodeEntry | None:
    return next((candidate for candidate in conf.nodes if is_entry_for(sim, node, candidate, node)), None)


def _choose_node_id(sim: Simulation, node: str, conf: CorosyncConf, bind_address: str) -> int:
    """Return the configured node ID, or else one derived from the bind address."""
    entry = _find_local_entry(sim, node, conf)
    if entry and entry.node_id:
        return entry.node_id
    totem = conf.tree.first("totem")
    if sim.dialect.has_corosync_2 and totem.number("nodeid"):  # Corosync 3 ignores this key.
        return totem.number("nodeid")
    mask = 0x7FFFFFFF if totem.keys.get("clear_node_high_bit") == "yes" else 0xFFFFFFFF
    return derive_node_id(bind_address) & mask


def _is_bound_by_interface(sim: Simulation, conf: CorosyncConf) -> bool:
    """Return whether the local address is taken from an interface, as in Corosync 2 without a nodelist."""
    return sim.dialect.has_corosync_2 and not conf.nodes


def _find_bind_address(sim: Simulation, node: str, conf: CorosyncConf) -> str:
    """Return the local address that Corosync binds to, taken from the nodelist or an interface matching bindnetaddr.

    The result is a loopback address if no interface matches, or if /etc/hosts maps the machine's own name to loopback.
    """
    node_address = sim.network.addresses[node]
    if not _is_bound_by_interface(sim, conf):
        entry = _find_local_entry(sim, node, conf)
        if entry is not None and not is_entry_for(sim, node, entry, node):
            return resolve(sim, node, entry.address) or entry.address
        hosts_address = lookup_hosts_file(sim, node, entry.address) if entry is not None else None
        if hosts_address is None or not is_loopback(hosts_address):
            return node_address
        return LOOPBACK if sim.dialect.has_corosync_2 else hosts_address
    machine = sim.machines[node]
    addresses = [
        address for interface in machine.interfaces if interface.name != "lo" for address in interface.addresses
    ]
    matching = [address.ip for address in addresses if _subnet_contains(address, conf.network)]
    if node_address in matching:
        return node_address
    return matching[0] if matching else LOOPBACK


def _subnet_contains(interface_address: InterfaceAddress, ip: str) -> bool:
    try:
        return IPv4Address(ip) in ip_interface(f"{interface_address.ip}/{interface_address.prefix}").network
    except AddressValueError:
        return False


def _has_watchdog(sim: Simulation, node: str, conf: CorosyncConf) -> bool:
    """Return whether Corosync opens a watchdog. Unlike Corosync 2, Corosync 3 opens only a configured device."""
    wanted = sim.dialect.has_corosync_2 or bool(conf.watchdog_device)
    return wanted and conf.watchdog_device != "off" and "softdog" in sim.machines[node].modules
