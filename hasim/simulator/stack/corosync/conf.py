"""Parsing and validation of corosync.conf, as Corosync performs them at startup.

Only keys that change the behavior of the simulated cluster are interpreted; all others are kept for
``corosync-cmapctl``. See corosync.conf(5) and votequorum(5).
"""

import ipaddress
import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field

from hasim.core.cib import Dialect, is_number

PATH = "/etc/corosync/corosync.conf"
AUTHKEY = "/etc/corosync/authkey"
LOOPBACK = "127.0.0.1"
"""The address that Corosync 2 falls back to if no interface matches `bindnetaddr`, which isolates the node."""
CONFIG_ERROR, SERVICE_ERROR = 8, 20
"""Corosync's exit statuses for an invalid configuration, and for a service that fails to load."""
DEFAULT_QNETD_PORT = 5403
DEFAULT_TOKEN_WARNING_PERCENT = 75
DEFAULT_TOKEN_COEFFICIENT_MS = 650
MIN_TIMEOUT_MS = 30


def is_loopback(address: str) -> bool:
    """Return whether an address is a loopback address."""
    return address.startswith("127.")


class ConfError(Exception):
    """A configuration error, with Corosync's message and exit status."""

    def __init__(self, text: str, status: int = CONFIG_ERROR) -> None:
        super().__init__(text)
        self.status = status


@dataclass(frozen=True, slots=True)
class ConfSection:
    """A ``name { ... }`` section with its keys and subsections, in file order."""

    name: str
    keys: Mapping[str, str] = field(default_factory=dict)
    sections: tuple[ConfSection, ...] = ()

    def first(self, name: str) -> ConfSection:
        """Return the first subsection with the given name, or an empty section."""
        return next((section for section in self.sections if section.name == name), ConfSection(name))

    def all(self, name: str) -> list[ConfSection]:
        """Return all subsections with the given name."""
        return [section for section in self.sections if section.name == name]

    def number(self, key: str, default: int = 0) -> int:
        """Return a key's integer value, or the default if it is absent. Raise ConfError for a non-integer value."""
        text = self.keys.get(key)
        if text is None:
            return default
        if not is_number(text):
            raise ConfError(f"parse error in config: Value of {key} must be a number, got '{text}'")
        return int(text)


@dataclass(frozen=True, slots=True)
class NodeEntry:
    """An entry of the nodelist.

    ``node_id`` is 0 if the id is derived from the address. ``second`` is the address in the second ring, or "".
    """

    name: str
    address: str
    node_id: int = 0
    votes: int = 1
    second: str = ""


@dataclass(frozen=True, slots=True)
class DeviceConf:
    """The settings of a ``net`` quorum device, including its votes, its qnetd address, and its timeouts in ms."""

    votes: int
    host: str
    algorithm: str = "ffsplit"
    tie_breaker: str = "lowest"
    port: int = DEFAULT_QNETD_PORT
    timeout: int = 10000
    sync_timeout: int = 30000


@dataclass(frozen=True, slots=True)
class CorosyncConf:
    """The settings read from corosync.conf. Times are in ms, and ``expected`` is 0 if expected_votes is unset."""

    transport: str
    token: int
    consensus: int
    nodes: tuple[NodeEntry, ...] = ()
    group: str = ""
    network: str = ""
    cipher: str = "none"
    hash: str = "none"
    cluster_name: str = ""
    provider: str = ""
    expected: int = 0
    two_node: bool = False
    wait_for_all: bool = False
    last_man_standing: bool = False
    last_man_standing_window: int = 10000
    auto_tie_breaker: bool = False
    auto_tie_breaker_node: str = "lowest"
    allow_downscale: bool = False
    device: DeviceConf | None = None
    watchdog_device: str = ""
    logfile: str = ""
    keyfile: str = AUTHKEY
    links: int = 1
    """The number of rings or knet links."""
    warning: int = DEFAULT_TOKEN_WARNING_PERCENT
    """The percentage of the token timeout after which a late token is logged, or 0 to disable the warning."""
    tree: ConfSection = ConfSection("")

    @property
    def encrypted(self) -> bool:
        """Whether messages are encrypted or signed, so that the authkey is needed."""
        return self.cipher != "none" or self.hash != "none"

    @property
    def peers(self) -> tuple[NodeEntry, ...]:
        """The unicast destinations: the nodelist or, in the older syntax, the members of the first interface."""
        members = self.tree.first("totem").first("interface").all("member")
        return self.nodes or tuple(NodeEntry("", member.keys.get("memberaddr", "")) for member in members)

    @property
    def votes(self) -> int:
        """The expected votes, taken from `expected_votes` or else summed over the nodelist and the quorum device."""
        return self.expected or sum(node.votes for node in self.nodes) + (self.device.votes if self.device else 0)


def parse(text: str, *, words: bool = False) -> ConfSection:
    """Parse corosync.conf into sections. Raise ConfError for a line that is not a key or a section delimiter.

    If ``words`` is true, also raise ConfError for a key or a keyword value that Corosync 3 does not accept.
    """
    return _parse_section("", iter(enumerate(text.splitlines(), 1)), "", words)


def _parse_section(name: str, lines: Iterator[tuple[int, str]], prefix: str, is_strict: bool) -> ConfSection:
    """Consume lines up to the section's closing brace. `prefix` is its dotted path, or "" at the top level."""
    # Corosync 3 treats other white space, such as a non-breaking space, as part of a key.
    blanks = " \t" if is_strict else None
    keys: dict[str, str] = {}
    subsections: list[ConfSection] = []
    is_top_level = not prefix
    line_number = 0
    for line_number, raw in lines:
        line = raw.strip(blanks)
        if not line or line.startswith("#"):
            continue
        if line == "}":
            if is_top_level:
                raise ConfError(f"parser error: {PATH}:{line_number}: Unexpected closing brace")
            return ConfSection(name, keys, tuple(subsections))
        if line.endswith("{"):
            child = line[:-1].strip(blanks)
            index = f"{len(subsections)}." if child == "node" else ""  # Nodes are numbered, as in nodelist.node.0.name.
            subsections.append(_parse_section(child, lines, f"{prefix}{child}.{index}", is_strict))
        elif ":" in line:
            key, _, value = (part.strip(blanks) for part in line.partition(":"))
            keys[key] = value
            _check_number(name, key, value, line_number)
            if is_strict:
                _check_keyword(name, key, value, line_number, prefix)
        else:
            text = "Line is not opening or closing section or key value"
            raise ConfError(f"parser error: {PATH}:{line_number}: {text}")
    if not is_top_level:
        raise ConfError(f"parser error: {PATH}:{line_number}: Missing closing brace")
    return ConfSection(name, keys, tuple(subsections))


_BYTE_KEYS = frozenset({"two_node", "wait_for_all", "last_man_standing", "auto_tie_breaker", "allow_downscale"})
_NUMERIC_KEYS = {
    "totem": frozenset({"version", "token", "token_coefficient", "consensus", "join", "merge", "token_warning"}),
    "quorum": frozenset({"expected_votes", "votes", "last_man_standing_window"}) | _BYTE_KEYS,
    "device": frozenset({"votes", "timeout", "sync_timeout"}),
}
_PATHS = {"device": "quorum.device"}


def _check_number(section: str, key: str, value: str, line: int) -> None:
    """Raise ConfError if the value of a numeric key is not a number or is too large."""
    maximum = 255 if key in _BYTE_KEYS else 4294967295
    if key in _NUMERIC_KEYS.get(section, ()) and not (is_number(value) and int(value) <= maximum):
        text = f'Value of key "{_PATHS.get(section, section)}.{key}" is expected to be integer in range (0..{maximum})'
        raise ConfError(f'parser error: {PATH}:{line}: {text}, but "{value}" was given')


_CIPHERS, _HASHES = ("none", "aes256", "aes192", "aes128"), ("none", "md5", "sha1", "sha256", "sha384", "sha512")
_ALLOWED_VALUES = {
    "crypto_cipher": (_CIPHERS, "Invalid cipher type. Should be none, aes256, aes192 or aes128"),
    "crypto_hash": (_HASHES, "Invalid hash type. Should be none, md5, sha1, sha256, sha384 or sha512"),
    "crypto_model": (("nss", "openssl"), "Invalid crypto model. Should be nss or openssl"),
    "ip_version": (("ipv4", "ipv6", "ipv4-6", "ipv6-4"), "Invalid ip_version type"),
}


def _check_keyword(section: str, key: str, value: str, line: int, prefix: str) -> None:
    """Raise ConfError if Corosync 3 rejects the value of a keyword option, or the characters of a key."""
    if section == "totem" and key in _ALLOWED_VALUES:
        allowed, text = _ALLOWED_VALUES[key]
        if value not in allowed:
            raise ConfError(f"parser error: {PATH}:{line}: {text}")
    if re.search(r"[^\w./:-]", prefix + key, re.ASCII):  # For example, a non-breaking space.
        text = f'Can\'t store key "{prefix}{key}" into icmap, returned error is CS_ERR_NAME_TOO_LONG'
        raise ConfError(f"parser error: {PATH}:{line}: {text}")


_MINIMUM_CHECKED_TIMEOUTS = {"join": "join timeout", "merge": "merge timeout", "downcheck": "downcheck timeout"}


def _check_corosync_3(totem: ConfSection) -> None:
    """Run the checks that are specific to Corosync 3."""
    if totem.keys.get("transport", "knet") not in ("udp", "udpu", "knet"):
        raise ConfError("Invalid transport type. Should be udpu, udp or knet")
    mode, warning = totem.keys.get("link_mode", "passive"), totem.number("token_warning", DEFAULT_TOKEN_WARNING_PERCENT)
    if mode not in ("passive", "active", "rr"):
        text = f'The Knet link mode "{mode}" specified is invalid.  It must be active, passive or rr.'
        raise ConfError(f"parse error in config: {text}")
    if warning > 100:
        text = f"The token warning parameter ({warning}%) must be between 0 (disabled) and 100."
        raise ConfError(f"parse error in config: {text}")
    for key, name in _MINIMUM_CHECKED_TIMEOUTS.items():
        if 0 < totem.number(key) < MIN_TIMEOUT_MS:
            text = f"The {name} parameter ({totem.number(key)} ms) may not be less than ({MIN_TIMEOUT_MS} ms)."
            raise ConfError(f"parse error in config: {text}")


def read_conf(text: str, dialect: Dialect, *, checks_quorum: bool = True) -> CorosyncConf:
    """Interpret a configuration file. Raises ConfError with corosync's message if corosync would not start.

    If ``checks_quorum`` is false, the errors that only the quorum service detects are ignored.
    """
    tree = parse(text, words=not dialect.has_corosync_2)
    totem, quorum = tree.first("totem"), tree.first("quorum")
    _check_totem(totem, dialect)
    if not dialect.has_corosync_2:
        _check_corosync_3(totem)
    nodes = tuple(_read_node_entry(node) for node in tree.first("nodelist").all("node"))
    interface = totem.first("interface")
    token = _read_token(totem, len(nodes), dialect)
    two_node = quorum.number("two_node") == 1
    is_corosync_2 = dialect.has_corosync_2
    secauth = totem.keys.get("secauth") == "on"
    provider = quorum.keys.get("provider", "")
    if checks_quorum and provider not in ("", "corosync_votequorum"):
        raise ConfError(
            "Service engine 'corosync_quorum' failed to load for reason 'Invalid quorum provider'", SERVICE_ERROR
        )
    device = _read_device(quorum, nodes)
    if checks_quorum:
        _check_quorum(quorum, device, nodes)
    _check_nodes(nodes)
    two_node = two_node and quorum.number("auto_tie_breaker") != 1  # If both are set, the tie breaker wins.
    return CorosyncConf(
        transport=totem.keys.get("transport", "udp" if is_corosync_2 else "knet"),
        token=token,
        consensus=totem.number("consensus", token * 12 // 10),
        nodes=nodes,
        group=_read_multicast_group(totem, interface),
        network=interface.keys.get("bindnetaddr", ""),
        cipher=totem.keys.get("crypto_cipher", "aes256" if secauth else "none"),
        hash=totem.keys.get("crypto_hash", ("sha1" if is_corosync_2 else "sha256") if secauth else "none"),
        cluster_name=totem.keys.get("cluster_name", ""),
        provider=provider,
        expected=quorum.number("expected_votes"),
        two_node=two_node,
        wait_for_all=quorum.number("wait_for_all", int(two_node)) == 1,  # two_node turns it on by default.
        last_man_standing=quorum.number("last_man_standing") == 1,
        last_man_standing_window=quorum.number("last_man_standing_window", 10000),
        auto_tie_breaker=quorum.number("auto_tie_breaker") == 1,
        auto_tie_breaker_node=quorum.keys.get("auto_tie_breaker_node", "lowest"),
        allow_downscale=quorum.number("allow_downscale") == 1,
        device=device,
        watchdog_device=tree.first("resources").keys.get("watchdog_device", ""),
        logfile=read_logfile(tree.first("logging")),
        keyfile=totem.keys.get("keyfile", AUTHKEY),
        links=_count_links(totem, nodes, dialect),
        warning=DEFAULT_TOKEN_WARNING_PERCENT
        if is_corosync_2
        else totem.number("token_warning", DEFAULT_TOKEN_WARNING_PERCENT),
        tree=tree,
    )


def _count_links(totem: ConfSection, nodes: tuple[NodeEntry, ...], dialect: Dialect) -> int:
    """Return the number of rings or links. Raise ConfError if the nodes or the transport do not support that many."""
    nodes_with_two_links = [node for node in nodes if node.second]
    if nodes_with_two_links:
        count = 2
    elif nodes:
        count = 1
    else:
        count = max(len(totem.all("interface")), 1)
    if dialect.has_corosync_2:
        mode = totem.keys.get("rrp_mode", "none")
        if mode not in ("none", "active", "passive"):
            text = f'The RRP mode "{mode}" specified is invalid.  It must be none, active, or passive.'
            raise ConfError(f"parse error in config: {text}")
        if count > 1 and mode == "none":
            text = f"{count} is too many configured interfaces for the rrp_mode setting {mode}."
            raise ConfError(f"parse error in config: {text}")
        return count
    if len(nodes_with_two_links) not in (0, len(nodes)):
        raise ConfError("parse error in config: Not all nodes have the same number of links")
    if count > 1 and totem.keys.get("transport", "knet") != "knet":
        text = f"{count} is too many configured interfaces for non-Knet transport."
        raise ConfError(f"parse error in config: {text}")
    if nodes_with_two_links and not all(node.name for node in nodes):
        text = "for a multi-link configuration, all nodes must have a 'name' attribute"
        raise ConfError(f"parse error in config: {text}")
    return count


def _read_device(quorum: ConfSection, nodes: tuple[NodeEntry, ...]) -> DeviceConf | None:
    """Return the quorum device settings. By default, the device has one vote fewer than all nodes combined."""
    section = quorum.first("device")
    if not section.keys.get("model"):
        return None
    net = section.first("net")
    return DeviceConf(
        votes=section.number("votes", max(sum(node.votes for node in nodes) - 1, 0)),
        host=net.keys.get("host", ""),
        algorithm=net.keys.get("algorithm", "ffsplit"),
        tie_breaker=net.keys.get("tie_breaker", "lowest"),
        port=net.number("port", DEFAULT_QNETD_PORT),
        timeout=section.number("timeout", 10000),
        sync_timeout=section.number("sync_timeout", 30000),
    )


def read_logfile(logging: ConfSection) -> str:
    """Return the log file, or "" if corosync does not write to one."""
    return logging.keys.get("logfile", "") if logging.keys.get("to_logfile") == "yes" else ""


def _check_nodes(nodes: tuple[NodeEntry, ...]) -> None:
    """Raise ConfError if two nodes have the same id."""
    ids = [node.node_id for node in nodes if node.node_id]
    duplicate = next((number for number in ids if ids.count(number) > 1), 0)
    if duplicate:
        raise ConfError(f"Nodeid {duplicate} appears twice in corosync.conf")


def _check_quorum(quorum: ConfSection, device: DeviceConf | None, nodes: tuple[NodeEntry, ...]) -> None:
    """Raise ConfError if a quorum device is combined with votequorum settings that are incompatible with it."""
    last_man_standing = quorum.number("last_man_standing") == 1
    auto_tie_breaker = quorum.number("auto_tie_breaker") == 1
    if device is None:
        return
    two_node, expected = quorum.number("two_node") == 1, quorum.number("expected_votes")
    reason = ""
    if two_node:
        reason = "two_node and quorum device cannot be configured at the same time!"
    elif last_man_standing:
        reason = "quorum.device is not compatible with last_man_standing"
    elif auto_tie_breaker:
        reason = "quorum.device is not compatible with auto_tie_breaker"
    elif expected and expected - device.votes < sum(node.votes for node in nodes):
        reason = "quorum.device.votes is too high or expected_votes is too low"
    if reason:
        text = f"Service engine 'corosync_quorum' failed to load for reason 'configuration error: {reason}'"
        raise ConfError(text, SERVICE_ERROR)


def get_default_token(dialect: Dialect) -> int:
    """Return the default token timeout of Corosync 2.4 or 3.1 in ms."""
    return 1000 if dialect.has_corosync_2 else 3000


def _read_token(totem: ConfSection, node_count: int, dialect: Dialect) -> int:
    """Return the effective token timeout in ms, adding the coefficient for each node beyond the second."""
    token = totem.number("token") or get_default_token(dialect)
    if token < MIN_TIMEOUT_MS:
        text = f"The token timeout parameter ({token} ms) may not be less than ({MIN_TIMEOUT_MS} ms)."
        raise ConfError(f"parse error in config: {text}")
    return token + max(0, node_count - 2) * totem.number("token_coefficient", DEFAULT_TOKEN_COEFFICIENT_MS)


def _read_multicast_group(totem: ConfSection, interface: ConfSection) -> str:
    """Return the multicast group, which must match for nodes to communicate.

    The group consists of the address or cluster name, and the port.
    """
    address = interface.keys.get("mcastaddr") or totem.keys.get("cluster_name", "")
    if interface.keys.get("broadcast") == "yes":
        address = "255.255.255.255"
    return f"{address}:{interface.keys.get('mcastport', '5405')}"


def _read_node_entry(node: ConfSection) -> NodeEntry:
    address = node.keys.get("ring0_addr", "")
    if not address:
        raise ConfError("parse error in config: No ring0_addr in a node of the nodelist")
    votes, second = node.number("quorum_votes", 1), node.keys.get("ring1_addr", "")
    return NodeEntry(node.keys.get("name", ""), address, node.number("nodeid"), votes, second)


def _check_totem(totem: ConfSection, dialect: Dialect) -> None:
    """Raise ConfError for a wrong version or invalid encryption settings."""
    version = totem.keys.get("version")
    if version != "2":
        raise ConfError("parse error in config: This totem parser can only parse version 2 configurations.")
    cipher, hash_ = totem.keys.get("crypto_cipher", "none"), totem.keys.get("crypto_hash", "none")
    ciphers = (*_CIPHERS, "3des") if dialect.has_corosync_2 else _CIPHERS
    if cipher not in ciphers:
        raise ConfError("parse error in config: Invalid cipher type. Should be none, aes256, aes192 or aes128")
    if hash_ not in _HASHES:
        text = "Invalid hash type. Should be none, md5, sha1, sha256, sha384 or sha512"
        raise ConfError(f"parse error in config: {text}")
    if cipher != "none" and "crypto_hash" in totem.keys and hash_ == "none":
        raise ConfError("crypto_cipher requires crypto_hash with value other than none")


def derive_node_id(address: str) -> int:
    """Return the node id that corosync derives from an IPv4 address: its 32 bits as a number.

    >>> derive_node_id("192.168.0.201")
    3232235721
    """
    return int(ipaddress.IPv4Address(address))
