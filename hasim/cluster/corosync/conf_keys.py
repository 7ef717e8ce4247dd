"""All known keys of corosync.conf, and what each does in a simulated cluster.

A key is *honored* if hasim implements it, and *harmless* if it has no visible effect on membership, quorum or logs. A
key is *refused* if some of its values change behavior that hasim does not simulate; such values prevent startup.
Keys and sections that are not listed are ignored, as Corosync itself does. See corosync.conf(5) and votequorum(5).
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from enum import Enum

from hasim.cib import Dialect
from hasim.cluster.corosync.conf import ConfSection


class KeySupport(Enum):
    """How hasim treats a key."""

    HONORED = "honored"
    HARMLESS = "harmless"
    REFUSED = "refused"


@dataclass(frozen=True, slots=True)
class ConfKey:
    """A key's support level. A refused key also lists its allowed values and the dialects that refuse it."""

    part: KeySupport
    allowed: frozenset[str] = frozenset()
    dialects: frozenset[Dialect] = frozenset(Dialect)

    def is_unsupported(self, value: str, dialect: Dialect) -> bool:
        """Return whether hasim does not model this value of the key."""
        return self.part is KeySupport.REFUSED and dialect in self.dialects and value not in self.allowed


def _all(part: KeySupport, section: str, words: str) -> dict[str, ConfKey]:
    return {f"{section}.{word}": ConfKey(part) for word in words.split()}


def _unless(*allowed: str, dialects: frozenset[Dialect] = frozenset(Dialect)) -> ConfKey:
    return ConfKey(KeySupport.REFUSED, frozenset(allowed), dialects)


_COROSYNC_3_DIALECTS = frozenset(Dialect) - {Dialect.V1_1}
_LOGGER = "debug syslog_facility syslog_priority logfile_priority"
KEYS: dict[str, ConfKey] = {
    **_all(KeySupport.HONORED, "totem", "version transport token token_coefficient consensus cluster_name"),
    **_all(KeySupport.HONORED, "totem", "crypto_cipher crypto_hash secauth keyfile token_warning config_version"),
    # The packet rate, packet size, and transport library have no visible effect.
    **_all(
        KeySupport.HARMLESS, "totem", "token_retransmit token_retransmits_before_loss_const hold join send_join merge"
    ),
    **_all(
        KeySupport.HARMLESS, "totem", "downcheck fail_recv_const seqno_unchanged_const max_network_delay window_size"
    ),
    **_all(
        KeySupport.HARMLESS, "totem", "max_messages miss_count_const netmtu threads vsftype crypto_model crypto_type"
    ),
    **_all(KeySupport.HARMLESS, "totem", "knet_compression_model knet_compression_threshold knet_compression_level"),
    **_all(KeySupport.HARMLESS, "totem", "knet_pmtud_interval knet_mtu cancel_token_hold_on_retransmit link_mode"),
    # The second ring takes over as soon as the first ring fails, and the first is used again once repaired.
    **_all(KeySupport.HARMLESS, "totem", "rrp_problem_count_timeout rrp_problem_count_threshold"),
    **_all(KeySupport.HARMLESS, "totem", "rrp_problem_count_mcast_threshold rrp_token_expired_timeout"),
    **_all(KeySupport.HARMLESS, "totem", "rrp_autorecovery_check_timeout"),
    **_all(KeySupport.HONORED, "totem", "rrp_mode"),
    **_all(KeySupport.HONORED, "totem", "nodeid clear_node_high_bit"),
    "totem.key": _unless(),
    "totem.ip_version": _unless("ipv4", "ipv4-6", "ipv6-4"),
    "totem.heartbeat_failures_allowed": _unless("0"),
    "totem.block_unlisted_ips": _unless("yes", dialects=_COROSYNC_3_DIALECTS),
    **_all(KeySupport.HONORED, "totem.interface", "bindnetaddr mcastaddr mcastport"),
    **_all(KeySupport.HARMLESS, "totem.interface", "ttl knet_link_priority knet_ping_interval knet_ping_timeout"),
    **_all(KeySupport.HARMLESS, "totem.interface", "knet_ping_precision knet_pong_count knet_transport"),
    "totem.interface.ringnumber": _unless("0", "1"),
    "totem.interface.linknumber": _unless("0", "1"),
    **_all(KeySupport.HONORED, "totem.interface", "broadcast member.memberaddr"),
    **_all(KeySupport.HONORED, "nodelist.node", "ring0_addr ring1_addr name nodeid quorum_votes"),
    **{f"nodelist.node.ring{link}_addr": _unless() for link in range(2, 8)},
    **_all(
        KeySupport.HONORED, "quorum", "provider expected_votes two_node wait_for_all auto_tie_breaker allow_downscale"
    ),
    **_all(KeySupport.HONORED, "quorum", "auto_tie_breaker_node last_man_standing last_man_standing_window"),
    **_all(KeySupport.HARMLESS, "quorum", "leaving_timeout quorumdev_poll"),
    "quorum.votes": _unless("1"),
    "quorum.expected_votes_tracking": _unless("0"),
    "quorum.device.model": ConfKey(KeySupport.REFUSED, frozenset({"net", ""})),
    "quorum.device.master_wins": _unless("0"),
    **_all(KeySupport.HONORED, "quorum.device", "votes timeout sync_timeout"),
    **_all(KeySupport.HONORED, "quorum.device.net", "host algorithm tie_breaker port"),
    **_all(KeySupport.HARMLESS, "quorum.device.net", "tls connect_timeout force_ip_version"),
    "quorum.device.net.keep_active_partition_tie_breaker": _unless("off", "no", "0"),
    "quorum.device.heuristics.mode": _unless("off"),
    **_all(KeySupport.HONORED, "logging", "to_logfile to_syslog logfile"),
    **_all(KeySupport.HARMLESS, "logging", f"{_LOGGER} to_stderr timestamp fileline function_name blackbox"),
    **_all(KeySupport.HARMLESS, "logging.logger_subsys", f"{_LOGGER} subsys logfile to_logfile to_syslog to_stderr"),
    **_all(KeySupport.HARMLESS, "system", "qb_ipc_type sched_rr priority move_to_root_cgroup state_dir"),
    **_all(KeySupport.HARMLESS, "system", "allow_knet_handle_fallback"),
    **_all(KeySupport.HONORED, "resources", "watchdog_device"),
    "resources.watchdog_timeout": _unless("6000"),
    **{f"resources.system.{what}.max": _unless() for what in ("memory_used", "load_15min")},
    **{f"resources.process.{what}.max": _unless() for what in ("memory_used",)},
    **_all(KeySupport.HARMLESS, "nozzle", "name ipaddr ipprefix macaddr"),
    **_all(KeySupport.HARMLESS, "uidgid", "uid gid"),
    **_all(KeySupport.HARMLESS, "service", "name ver"),
    **_all(KeySupport.HARMLESS, "aisexec", "user group"),
    **_all(KeySupport.HARMLESS, "amf", "mode"),
}
"""All known keys, by path. The paths omit node and interface numbers."""


def find_unsupported_settings(tree: ConfSection, dialect: Dialect) -> Iterator[str]:
    """Yield the settings that hasim does not simulate, such as ``totem.rrp_mode: active``, in file order."""
    for path, value in iter_settings(tree):
        key = KEYS.get(path)
        if key is not None and key.is_unsupported(value, dialect):
            yield f"{path}: {value}"


def iter_settings(section: ConfSection, prefix: str = "") -> Iterator[tuple[str, str]]:
    """Yield the path and the value of every setting."""
    for key, value in section.keys.items():
        yield f"{prefix}{key}", value
    for inner in section.sections:
        yield from iter_settings(inner, f"{prefix}{inner.name}.")
