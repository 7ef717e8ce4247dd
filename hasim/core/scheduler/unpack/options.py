"""Unpack the cluster options.

Corresponds to `unpack_config` in Pacemaker.
"""

from __future__ import annotations

from collections.abc import Mapping
from functools import lru_cache

from hasim.core.cib.document import Cib
from hasim.core.cib.duration import parse_duration, to_seconds
from hasim.core.cib.nvset import BOOTSTRAP, unpack_nvpairs
from hasim.core.cib.rule import RuleContext
from hasim.core.cib.score import INFINITY, parse_score
from hasim.core.cib.value_parsing import parse_boolean, parse_integer
from hasim.core.scheduler.working_set import ClusterOptions

_LEGACY_NAMES = {"fencing-enabled": "stonith-enabled", "stop-removed-resources": "stop-orphan-resources"}
_QUORUM_POLICIES = {name: name for name in ("stop", "freeze", "ignore", "demote", "fence")} | {"suicide": "fence"}
_PLACEMENTS = ("default", "utilization", "balanced", "minimal")
_HEALTH_STRATEGIES = ("none", "migrate-on-red", "only-green", "progressive", "custom")


def read_options(cib: Cib, context: RuleContext) -> ClusterOptions:
    """Return the cluster options of a CIB, using the defaults for missing or invalid values."""
    values = unpack_nvpairs(cib.crm_config, "cluster_property_set", context, first=BOOTSTRAP)
    had_quorum = parse_boolean(cib.root.get("have-quorum")) or parse_integer(cib.root.get("no-quorum-panic"))
    return _parse_options(tuple(values.items()), bool(had_quorum))


@lru_cache(maxsize=64)
def _parse_options(pairs: tuple[tuple[str, str], ...], had_quorum: bool) -> ClusterOptions:
    """Parse the cluster options. Results are cached, because the options rarely change between scheduler runs."""
    values = dict(pairs)

    def get_text(name: str) -> str | None:
        return values.get(name, values.get(_LEGACY_NAMES.get(name, name)))

    def get_flag(name: str, default: bool) -> bool:
        value = parse_boolean(get_text(name))
        return default if value is None else value

    def get_choice(name: str, choices: tuple[str, ...]) -> str:
        value = (get_text(name) or "").lower()
        return value if value in choices else choices[0]

    fencing = get_flag("fencing-enabled", True)
    colors = _get_health_scores(values)
    return ClusterOptions(
        values=values,
        symmetric=get_flag("symmetric-cluster", True),
        fencing_enabled=fencing,
        have_watchdog=get_flag("have-watchdog", False),
        startup_fencing=fencing and get_flag("startup-fencing", True),
        no_quorum_policy=_read_quorum_policy(get_text("no-quorum-policy"), fencing and had_quorum),
        maintenance_mode=get_flag("maintenance-mode", False),
        stop_all_resources=get_flag("stop-all-resources", False),
        stop_removed_resources=get_flag("stop-removed-resources", True),
        placement_strategy=get_choice("placement-strategy", _PLACEMENTS),
        shutdown_lock=get_flag("shutdown-lock", False),
        shutdown_lock_limit=to_seconds(parse_duration(get_text("shutdown-lock-limit"))),
        node_pending_timeout=to_seconds(parse_duration(get_text("node-pending-timeout"))),
        health_strategy=get_choice("node-health-strategy", _HEALTH_STRATEGIES),
        health_base=parse_score(get_text("node-health-base")),
        health_green=colors["green"],
        health_yellow=colors["yellow"],
        health_red=colors["red"],
        start_failure_is_fatal=get_flag("start-failure-is-fatal", True),
        enable_startup_probes=get_flag("enable-startup-probes", True),
        concurrent_fencing=get_flag("concurrent-fencing", True),
        fence_remote_without_quorum=get_flag("fence-remote-without-quorum", False),
        fencing_action=get_text("fencing-action") or values.get("stonith-action") or "reboot",
    )


def _read_quorum_policy(text: str | None, may_fence: bool) -> str:
    """Return the effective no-quorum-policy. ``fence`` becomes ``stop`` without fencing or before the first quorum."""
    policy = _QUORUM_POLICIES.get((text or "").lower(), "stop")
    return "stop" if policy == "fence" and not may_fence else policy


def _get_health_scores(values: Mapping[str, str]) -> dict[str, int]:
    """Return the score of each health color under the configured node-health-strategy."""
    strategy = values.get("node-health-strategy", "none").lower()
    if strategy == "migrate-on-red":
        return {"green": 0, "yellow": 0, "red": -INFINITY}
    if strategy == "only-green":
        return {"green": 0, "yellow": -INFINITY, "red": -INFINITY}
    if strategy not in ("progressive", "custom"):
        return {"green": 0, "yellow": 0, "red": 0}
    return {
        "green": parse_score(values.get("node-health-green")),
        "yellow": parse_score(values.get("node-health-yellow")),
        "red": parse_score(values.get("node-health-red"), -INFINITY),
    }
