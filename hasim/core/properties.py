"""Cluster properties: the options in ``crm_config``, with their newer names and their defaults.

The scheduler, the simulated daemons, and `hasim.core.settings` all read a property here, by its older name. A
command-line tool has its own reader only where the real program has one, and therefore can be wrong in the same way.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from hasim.core.cib.document import Cib
from hasim.core.cib.ids import ElementIdIndex
from hasim.core.cib.nvset import BOOTSTRAP, unpack_nvpairs
from hasim.core.cib.rule import RuleContext
from hasim.core.cib.value_parsing import is_true, parse_boolean

NEWER_NAMES: Final = {
    "stonith-action": "fencing-action",
    "stonith-enabled": "fencing-enabled",
    "stonith-max-attempts": "fencing-max-attempts",
    "stonith-timeout": "fencing-timeout",
    "stonith-watchdog-timeout": "fencing-watchdog-timeout",
    "fence-reaction": "fencing-reaction",
    "stop-orphan-actions": "cancel-removed-actions",
    "stop-orphan-resources": "stop-removed-resources",
}
"""The names that later releases of Pacemaker 3.0 prefer. If both names are set, the newer one wins."""

DEFAULTS: Final = {
    "batch-limit": "0",
    "cluster-delay": "60s",
    "cluster-recheck-interval": "15min",
    "concurrent-fencing": "true",
    "crmd-transition-delay": "0",
    "dc-deadtime": "20s",
    "enable-startup-probes": "true",
    "fence-reaction": "stop",
    "fence-remote-without-quorum": "false",
    "have-watchdog": "false",
    "maintenance-mode": "false",
    "migration-limit": "-1",
    "no-quorum-policy": "stop",
    "node-action-limit": "0",
    "node-health-base": "0",
    "node-health-strategy": "none",
    "node-pending-timeout": "0",
    "placement-strategy": "default",
    "priority-fencing-delay": "0",
    "shutdown-escalation": "20min",
    "shutdown-lock": "false",
    "shutdown-lock-limit": "0",
    "start-failure-is-fatal": "true",
    "startup-fencing": "true",
    "stonith-action": "reboot",
    "stonith-enabled": "true",
    "stonith-max-attempts": "10",
    "stonith-timeout": "60s",
    "stonith-watchdog-timeout": "0",
    "stop-all-resources": "false",
    "stop-orphan-actions": "true",
    "stop-orphan-resources": "true",
    "symmetric-cluster": "true",
}
"""The value of each property while it is not set, as in Pacemaker 3.0."""


def read_properties(cib: Cib, context: RuleContext | None = None) -> dict[str, str]:
    """Return the properties that are set, by name. Without a `context`, date rules are evaluated at Unix time 0."""
    if context is None:
        context = RuleContext(0, ElementIdIndex(cib.root))
    return unpack_nvpairs(cib.crm_config, "cluster_property_set", context, first=BOOTSTRAP)


def list_names(name: str) -> list[str]:
    """Return the names under which a property can be set, in order of precedence.

    >>> list_names("stonith-enabled"), list_names("no-quorum-policy")
    (['fencing-enabled', 'stonith-enabled'], ['no-quorum-policy'])
    """
    if name in NEWER_NAMES:
        return [NEWER_NAMES[name], name]
    return [name]


def find_effective_name(values: Mapping[str, str], name: str) -> str:
    """Return the name under which a property has its effective value, or `name` if it is not set.

    >>> find_effective_name({"fencing-timeout": "5s", "stonith-timeout": "9s"}, "stonith-timeout")
    'fencing-timeout'
    """
    for each in list_names(name):
        if values.get(each):
            return each
    return name


def get_property(values: Mapping[str, str], name: str, default: str | None = None) -> str:
    """Return a property from the result of `read_properties`. If unset, return `default`, its own default, or "".

    >>> get_property({"fencing-timeout": "5s", "stonith-timeout": "9s"}, "stonith-timeout")
    '5s'
    >>> get_property({}, "stonith-timeout")
    '60s'
    """
    if value := values.get(find_effective_name(values, name)):
        return value
    return DEFAULTS.get(name, "") if default is None else default


def get_flag(values: Mapping[str, str], name: str) -> bool:
    """Return a Boolean property. An invalid value means the default.

    >>> get_flag({"stonith-enabled": "off"}, "stonith-enabled"), get_flag({"stonith-enabled": "of"}, "stonith-enabled")
    (False, True)
    """
    flag = parse_boolean(get_property(values, name))
    return is_true(DEFAULTS[name]) if flag is None else flag
