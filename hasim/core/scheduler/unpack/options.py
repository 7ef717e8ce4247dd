"""Unpack the cluster options.

Corresponds to `unpack_config` in Pacemaker.
"""

from collections.abc import Mapping

from hasim.core.cib.document import Cib
from hasim.core.cib.duration import parse_duration, to_seconds
from hasim.core.cib.rule import RuleContext
from hasim.core.cib.score import INFINITY, parse_score
from hasim.core.cib.value_parsing import parse_boolean, parse_integer
from hasim.core.properties import DEFAULTS, get_flag, get_property, read_properties
from hasim.core.scheduler.working_set import ClusterOptions
from hasim.util.caching import cache_by_value

_QUORUM_POLICIES = {name: name for name in ("stop", "freeze", "ignore", "demote", "fence")} | {"suicide": "fence"}
_PLACEMENTS = ("default", "utilization", "balanced", "minimal")
_HEALTH_STRATEGIES = ("none", "migrate-on-red", "only-green", "progressive", "custom")


def read_options(cib: Cib, context: RuleContext) -> ClusterOptions:
    """Return the cluster options of a CIB, using the defaults for missing or invalid values."""
    values = read_properties(cib, context)
    had_quorum = parse_boolean(cib.root.get("have-quorum")) or parse_integer(cib.root.get("no-quorum-panic"))
    return _parse_options(tuple(values.items()), bool(had_quorum))


@cache_by_value(64)
def _parse_options(pairs: tuple[tuple[str, str], ...], had_quorum: bool) -> ClusterOptions:
    """Parse the cluster options. Results are cached, because the options rarely change between scheduler runs."""
    values = dict(pairs)

    def get_choice(name: str, choices: tuple[str, ...]) -> str:
        value = get_property(values, name).lower()
        return value if value in choices else DEFAULTS[name]

    fencing = get_flag(values, "stonith-enabled")
    colors = _get_health_scores(values)
    return ClusterOptions(
        values=values,
        symmetric=get_flag(values, "symmetric-cluster"),
        fencing_enabled=fencing,
        have_watchdog=get_flag(values, "have-watchdog"),
        startup_fencing=fencing and get_flag(values, "startup-fencing"),
        no_quorum_policy=_read_quorum_policy(get_property(values, "no-quorum-policy"), fencing and had_quorum),
        maintenance_mode=get_flag(values, "maintenance-mode"),
        stop_all_resources=get_flag(values, "stop-all-resources"),
        stop_removed_resources=get_flag(values, "stop-orphan-resources"),
        placement_strategy=get_choice("placement-strategy", _PLACEMENTS),
        shutdown_lock=get_flag(values, "shutdown-lock"),
        shutdown_lock_limit=to_seconds(parse_duration(get_property(values, "shutdown-lock-limit"))),
        node_pending_timeout=to_seconds(parse_duration(get_property(values, "node-pending-timeout"))),
        health_strategy=get_choice("node-health-strategy", _HEALTH_STRATEGIES),
        health_base=parse_score(get_property(values, "node-health-base")),
        health_green=colors["green"],
        health_yellow=colors["yellow"],
        health_red=colors["red"],
        start_failure_is_fatal=get_flag(values, "start-failure-is-fatal"),
        enable_startup_probes=get_flag(values, "enable-startup-probes"),
        concurrent_fencing=get_flag(values, "concurrent-fencing"),
        fence_remote_without_quorum=get_flag(values, "fence-remote-without-quorum"),
        fencing_action=get_property(values, "stonith-action"),
    )


def _read_quorum_policy(text: str, may_fence: bool) -> str:
    """Return the effective no-quorum-policy. ``fence`` becomes ``stop`` without fencing or before the first quorum."""
    policy = _QUORUM_POLICIES.get(text.lower(), DEFAULTS["no-quorum-policy"])
    return "stop" if policy == "fence" and not may_fence else policy


def _get_health_scores(values: Mapping[str, str]) -> dict[str, int]:
    """Return the score of each health color under the configured node-health-strategy."""
    strategy = get_property(values, "node-health-strategy").lower()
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
