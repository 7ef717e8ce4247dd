"""Create corosync.conf, and update its node list and quorum device."""

from functools import partial

from hasim.core.cib import Dialect
from hasim.simulator.linux.network.interface_limits import reject_other_interface
from hasim.simulator.linux.network.reachability import can_ping, resolve
from hasim.simulator.stack.corosync.conf import AUTHKEY, PATH, ConfError, read_conf
from hasim.simulator.tools.crm.bootstrap.dialog import Dialog
from hasim.simulator.tools.crm.command_tree import CommandError
from hasim.simulator.tools.crm.hosts import Host
from hasim.simulator.tools.crm.levels.corosync import CorosyncConf, CorosyncConfError

_PORTS = ("5405", "5407")
_TIMING = {"token": "5000", "join": "60", "max_messages": "20", "token_retransmits_before_loss_const": "10"}
"""The settings of crmsh's default profile."""
_LOGGING = {"to_stderr": "no", "to_logfile": "no", "to_syslog": "yes", "debug": "off", "timestamp": "on"}


def load_conf(host: Host) -> CorosyncConf:
    """Return the editable corosync.conf of a host. Raises CommandError if it is missing or malformed."""
    try:
        return CorosyncConf(host.files.read(PATH))
    except OSError, CorosyncConfError:
        raise CommandError(f"{PATH} is not readable on {host.name}") from None


def apply_conf(conf: CorosyncConf, hosts: list[Host], *, reload: bool = True) -> None:
    """Update the vote settings, write corosync.conf to all hosts, and trigger a reload from the first host."""
    nodes, has_device = conf.count("nodelist.node"), bool(conf.count("quorum.device"))
    if nodes:
        if has_device:
            votes = nodes - 1 if conf.get_all("quorum.device.net.algorithm") == ["lms"] else 1
        else:
            votes = 0
        conf.set("quorum.device.votes", str(votes))
        conf.set("quorum.expected_votes", str(nodes + votes))
        conf.set("quorum.two_node", str(int(nodes == 2 and not has_device)))
    hosts[0].write(PATH, conf.to_text())
    hosts[0].copy_to(hosts, PATH)
    if reload:
        hosts[0].check("corosync-cfgtool", "-R")


def get_failure_detection_time(host: Host) -> int:
    """Return the sum of the token and consensus timeouts in seconds."""
    try:
        conf = read_conf(host.files.read(PATH), host.machine.dialect)
    except (OSError, ConfError) as error:
        raise CommandError(f"{PATH}: {error}") from None
    return conf.token // 1000 + conf.consensus // 1000


def can_ping_host(host: Host, name: str) -> bool:
    """Return whether a name or address answers a ping from a host."""
    address = resolve(host.context.sim, host.name, name)
    return address is not None and can_ping(host.context.sim, host.name, address)


def list_default_addresses(dialog: Dialog) -> list[str]:
    """Return the addresses that ``-i`` selects by interface or address, followed by the other local addresses."""
    interfaces = dialog.local.machine.interfaces
    own = {item.name: item.addresses[0].ip for item in interfaces if item.name != "lo" and item.addresses}
    chosen = [own.get(name, name) for name in dialog.get_list("interface")]
    for name in chosen:
        if name not in own.values():
            reject_other_interface(dialog.local.machine, name)
            known = ", ".join(map(repr, own))
            raise CommandError(f"argument -i/--interface: invalid choice: {name!r} (choose from {known})")
    if len(set(chosen)) < len(chosen):
        raise CommandError("Duplicated input for -i/--interface option")
    return list(dict.fromkeys([*chosen, *own.values()]))


def ask_ring_address(dialog: Dialog, ring: int, used: list[str]) -> str:
    """Ask for the local address of a ring. Addresses in `used` are not accepted."""
    free = [address for address in list_default_addresses(dialog) if address not in used]
    if not free:
        raise CommandError(f"No value for ring{ring}")
    return dialog.ask(f"Address for ring{ring}", free[0], partial(_validate_address, free))


def _validate_address(choices: list[str], address: str) -> None:
    if address not in choices:
        raise CommandError(f"Address must be a local address (one of {choices})")


def _validate_port(port: str) -> None:
    if not port.isdecimal() or not 1024 < int(port) < 65536:
        raise CommandError("Valid port range should be 1025-65535")


def add_node(conf: CorosyncConf, name: str, addresses: list[str]) -> None:
    """Add a node with one address per ring to the node list."""
    rings = {f"ring{ring}_addr": address for ring, address in enumerate(addresses)}
    conf.add_section("nodelist.node", {**rings, "name": name, "nodeid": str(conf.find_unused_node_id())})


def init_corosync(dialog: Dialog) -> None:
    """Write the key and the corosync.conf of a one-node cluster."""
    local, options = dialog.local, dialog.options
    if not local.files.exists(AUTHKEY) or dialog.confirm(f"{AUTHKEY} already exists - overwrite"):
        local.check("corosync-keygen", "-l")
    if local.files.exists(PATH) and not dialog.confirm(f"{PATH} already exists - overwrite"):
        return
    multicast = "multicast" in options and "unicast" not in options
    dialog.inform(f"Configuring corosync ({'multicast' if multicast else 'unicast'})")
    rings: dict[str, str] = {}
    for ring, port in enumerate(_PORTS):
        address = ask_ring_address(dialog, ring, list(rings))
        rings[address] = dialog.ask(f"Port for ring{ring}", port, _validate_port)
        wants_two = "multi-heartbeats" in options or len(dialog.get_list("interface")) > 1
        if ring or not wants_two or not dialog.confirm("Add another heartbeat line"):
            break
    conf = _build_conf(options.get("name", "hacluster"), rings, local.machine.dialect, multicast=multicast)
    add_node(conf, local.name, list(rings))
    apply_conf(conf, [local], reload=False)


def _build_conf(name: str, rings: dict[str, str], dialect: Dialect, *, multicast: bool) -> CorosyncConf:
    """Return a configuration without nodes. `rings` maps each local address to its port."""
    if multicast:
        transport = "udp"
    elif dialect.has_corosync_2:
        transport = "udpu"
    else:
        transport = "knet"
    totem = {"version": "2", "cluster_name": name, "clear_node_high_bit": "yes", "transport": transport, **_TIMING}
    if dialect.has_corosync_2 or not multicast:  # Corosync 3 encrypts only with knet.
        totem |= {"crypto_hash": "sha1", "crypto_cipher": "aes256"}
    if dialect.has_corosync_2 and len(rings) > 1:
        totem["rrp_mode"] = "passive"
    conf = CorosyncConf("")
    conf.add_section("totem", totem)
    for ring, port in enumerate(rings.values()):
        group = {"mcastaddr": f"239.255.1.{ring + 1}"} if multicast else {}
        conf.add_section("totem.interface", {"ringnumber": str(ring), **group, "mcastport": port, "ttl": "1"})
    conf.add_section("logging", _LOGGING)
    conf.add_section("nodelist", {})
    conf.add_section("quorum", {"provider": "corosync_votequorum"})
    conf.add_section("resources", {"watchdog_device": "off"})
    return conf
