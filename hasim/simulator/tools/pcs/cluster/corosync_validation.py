"""Validate the Corosync options given on the command line."""

import ipaddress
import re
from collections.abc import Callable, Iterable, Mapping

from hasim.simulator.stack.corosync.conf import ConfSection
from hasim.simulator.tools.pcs.error_messages import format_invalid_options, format_invalid_value
from hasim.simulator.tools.pcs.invocation import Invocation, format_quoted_list

Kind = tuple[Callable[[str], bool], str]
_NUMBER = re.compile(r"\d+")


def _make_choice_type(*values: str) -> Kind:
    """Create an option type that accepts one of these values."""
    return (lambda value: value in values), format_quoted_list(values)


def _make_number_type(low: int, high: int | None, hint: str) -> Kind:
    """Create an option type that accepts an integer within these limits."""

    def is_valid(value: str) -> bool:
        return _NUMBER.fullmatch(value) is not None and int(value) >= low and (high is None or int(value) <= high)

    return is_valid, hint


def _is_address(value: str) -> bool:
    try:
        ipaddress.ip_address(value)
    except ValueError:
        return False
    return True


_ANY = _make_number_type(0, None, "a non-negative integer")
_POSITIVE = _make_number_type(1, None, "a positive integer")
_PORT = _make_number_type(1, 65535, "a port number (1..65535)")
_BYTE = _make_number_type(0, 255, "an integer in range 0..255")
_FLAG = _make_choice_type("0", "1")
_ADDRESS: Kind = (_is_address, "an IP address")
_VERSIONS = _make_choice_type("ipv4", "ipv6", "ipv4-6", "ipv6-4")
_TIMES = (
    *("consensus", "downcheck", "fail_recv_const", "heartbeat_failures_allowed", "hold", "join", "max_messages"),
    *("max_network_delay", "merge", "miss_count_const", "send_join", "seqno_unchanged_const", "token"),
    *("token_coefficient", "token_retransmit", "token_retransmits_before_loss_const", "window_size"),
)
_PINGS = dict.fromkeys(("ping_interval", "ping_precision", "ping_timeout", "pong_count"), _ANY)
_LINK = {"link_priority": _BYTE, "mcastport": _PORT, **_PINGS, "transport": _make_choice_type("sctp", "udp")}
KINDS: dict[str, dict[str, Kind]] = {
    "totem": {"block_unlisted_ips": _make_choice_type("yes", "no"), **dict.fromkeys(_TIMES, _ANY)},
    "knet transport": {
        "ip_version": _VERSIONS,
        "knet_pmtud_interval": _ANY,
        "link_mode": _make_choice_type("active", "passive", "rr"),
    },
    "udp/udpu transport": {"ip_version": _VERSIONS, "netmtu": _POSITIVE},
    "compression": {
        "level": _ANY,
        "model": (bool, "a compression model e.g. zlib, lz4 or bzip2"),
        "threshold": _ANY,
    },
    "crypto": {
        "cipher": _make_choice_type("none", "aes256", "aes192", "aes128"),
        "hash": _make_choice_type("none", "md5", "sha1", "sha256", "sha384", "sha512"),
        "model": _make_choice_type("nss", "openssl"),
    },
    "quorum": {
        "auto_tie_breaker": _FLAG,
        "last_man_standing": _FLAG,
        "last_man_standing_window": _POSITIVE,
        "wait_for_all": _FLAG,
    },
    "quorum device": {"sync_timeout": _POSITIVE, "timeout": _POSITIVE},
    "quorum device model": {
        "algorithm": _make_choice_type("ffsplit", "lms"),
        "connect_timeout": _make_number_type(1000, 120_000, "1000..120000"),
        "force_ip_version": _make_choice_type("0", "4", "6"),
        "host": (bool, "a qdevice host address"),
        "port": _PORT,
        "tie_breaker": (
            lambda value: value in ("lowest", "highest") or value.isdecimal(),
            "'highest', 'lowest' or a node ID",
        ),
    },
    "link": {**_LINK, "linknumber": _make_number_type(0, 7, "an integer in range 0..7")},
    "present link": _LINK,
    "udp link": {
        "bindnetaddr": _ADDRESS,
        "broadcast": _FLAG,
        "mcastaddr": _ADDRESS,
        "mcastport": _PORT,
        "ttl": _BYTE,
    },
}
"""The validator and the description of valid values for each option, by section."""


def check_options(run: Invocation, kind: str, given: Mapping[str, str], *, empty: bool = False) -> None:
    """Report unknown names and invalid values; with `empty`, empty values are allowed and delete an option."""
    known = KINDS[kind]
    label = "link" if kind.endswith("link") else kind
    report = run.error_unless_forced if kind.startswith("quorum device") else run.error
    unknown = [name for name in given if name not in known]
    if unknown:
        report(format_invalid_options(unknown, known, label))
    for name, (is_valid, hint) in known.items():
        value = given.get(name)
        if value is None or (empty and not value) or is_valid(value):
            continue
        report(f"{name} cannot be empty, use {hint}" if not value else format_invalid_value(name, value, hint))


def check_crypto(run: Invocation, cipher: str, hash: str) -> None:
    """Report an error if there is a cipher but no hash."""
    if cipher not in ("none", "") and hash in ("none", ""):
        run.error("If crypto option 'cipher' is enabled, crypto option 'hash' must be enabled as well")


def check_window(run: Invocation, given: Mapping[str, str], standing: str) -> None:
    """Report an error if `last_man_standing_window` is set without `last_man_standing`."""
    if given.get("last_man_standing_window", "0") != "0" and given.get("last_man_standing", standing) == "0":
        run.error(
            "If quorum option 'last_man_standing_window' is enabled, quorum option 'last_man_standing' must be enabled "
            "as well"
        )


def check_pings(run: Invocation, options: Mapping[str, str]) -> None:
    """Report an error if only one of a link's `ping_interval` and `ping_timeout` is set."""
    for name, other in (("ping_interval", "ping_timeout"), ("ping_timeout", "ping_interval")):
        if name in options and other not in options:
            run.error(f"If link option '{name}' is specified, link option '{other}' must be specified as well")


def check_unused_addresses(run: Invocation, addresses: Iterable[str], nodes: Iterable[ConfSection]) -> None:
    """Report the addresses that one of these nodes already has."""
    taken = {value for node in nodes for key, value in node.keys.items() if key.startswith("ring")}
    if again := taken & set(addresses):
        plural = len(again) > 1
        run.error(
            f"Node address{'es' * plural} {format_quoted_list(again)} {'are' if plural else 'is'} already used by "
            f"existing nodes; please, use other address{'es' * plural}"
        )
